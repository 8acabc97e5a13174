//! Every policy survives a hard day. Each [stressed site](super::stressed_sites) runs with its outages,
//! without them, and with a trivial fault. A fax is *harmed* if it is undelivered or late. The properties are:
//!
//! 1. Every fax ends.
//! 2. Long after the last repair, new faxes do about as well as without the outages.
//! 3. A trivial fault does trivial harm.
//!
//! In addition, no expired fax is dialled, and no utilisation exceeds 100 %.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use faxsim::ids::{JobId, ServerId};
use faxsim::internals::record::causes::LatencyBreakdown;
use faxsim::internals::systems::BUILT_IN_POLICIES;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation::{self, Direction, Observer, Outcome, Settlement, TraceEvent};
use faxsim::units::{Span, Time};

use super::TWO_COPIES;
use super::stressed_sites::StressedSite;
use crate::support::seeds::experiment_seeds;
use crate::support::size::quick_or_full;

const HOUR: u64 = 3_600;
/// The default of `late-after`.
const LATE_AFTER: Span = Span::from_secs(HOUR / 2);
/// The default of `expires-after`.
const EXPIRES_AFTER: Span = Span::from_secs(3 * HOUR);
/// Faxes that are submitted after this time are new. The last repair was six hours earlier.
const RECOVERY_TIME: Span = Span::from_secs(13 * HOUR);

/// The utilisation of a link that is busy for 90 % of the 16 hours with traffic, in a run of 20.
const SATURATED_LINK: f64 = 0.72;

const UTILISATION_SUFFIXES: [&str; 5] =
    [".utilisation", ".load", "_busy.share", ".disk.share", ".imaging_busy"];

struct Fax {
    submitted: Time,
    direction: Direction,
    was_handed_over: bool,
    has_ended: bool,
    is_harmed: bool,
}

/// The fax outcomes and metrics of one run.
#[derive(Default)]
pub(super) struct Day {
    faxes: Vec<Fax>,
    expiry_times: BTreeMap<JobId, Time>,
    handed_over: BTreeSet<JobId>,
    pub(super) expired_dials: usize,
    metrics: BTreeMap<String, f64>,
}

impl Observer for Day {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match event {
            TraceEvent::Offered { job, direction: Direction::Outgoing, .. } => {
                self.expiry_times.insert(*job, now + EXPIRES_AFTER);
            }
            TraceEvent::CallBegins(call) if call.peer.is_none() => {
                let has_expired = self.expiry_times.get(&call.job).is_some_and(|&at| at < now);
                self.expired_dials += usize::from(has_expired);
            }
            TraceEvent::Takeover(takeover) => _ = self.handed_over.insert(takeover.job),
            _ => {}
        }
    }

    fn heartbeats(&mut self, _: Time, _: ServerId, _: &[ServerId], _: u64) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn reckon(&mut self, now: Time, job: &Settlement, _: &LatencyBreakdown) {
        // How soon a client reads its fax is not up to the servers.
        let end = if job.direction == Direction::Incoming { job.stored } else { Some(now) };
        let is_late = end.is_none_or(|end| end.since(job.arrived) > LATE_AFTER);
        self.faxes.push(Fax {
            submitted: job.arrived,
            direction: job.direction,
            was_handed_over: self.handed_over.contains(&job.job),
            has_ended: job.outcome.is_some(),
            is_harmed: job.outcome != Some(Outcome::Delivered) || is_late,
        });
    }
}

impl Day {
    pub(super) fn run(text: &str, settings: &[&str]) -> Self {
        let set = settings.iter().map(ToString::to_string).collect();
        let loaded = scenario::parse("site.toml", text, &Overrides { seed: None, set });
        let scenario = loaded.unwrap_or_else(|error| panic!("{error}\n{text}")).scenario;
        let mut day = Self::default();
        let run = simulation::run(&scenario, &mut day, &mut |_| true).expect("the run ends");
        for metric in run.results(&scenario).values() {
            day.metrics.insert(metric.name.clone(), metric.value.unwrap_or_default());
        }
        day
    }

    pub(super) fn metric(&self, name: &str) -> f64 {
        self.metrics[name]
    }

    pub(super) fn count(&self, name: &str) -> u64 {
        self.metric(name) as u64
    }

    /// Returns whether every unfinished fax is a received one that was being handed over.
    fn has_only_stuck_handovers(&self) -> bool {
        let mut unfinished = self.faxes.iter().filter(|fax| !fax.has_ended);
        unfinished.all(|fax| fax.direction == Direction::Incoming && fax.was_handed_over)
    }

    pub(super) fn unfinished(&self) -> usize {
        self.faxes.iter().filter(|fax| !fax.has_ended).count()
    }

    pub(super) fn harmed(&self) -> usize {
        self.faxes.iter().filter(|fax| fax.is_harmed).count()
    }

    fn new_faxes(&self) -> impl Iterator<Item = &Fax> {
        self.faxes.iter().filter(|fax| fax.submitted >= Time::ZERO + RECOVERY_TIME)
    }

    pub(super) fn harmed_new_faxes(&self) -> usize {
        self.new_faxes().filter(|fax| fax.is_harmed).count()
    }

    fn highest_utilisation(&self) -> f64 {
        let mut highest = 0.0_f64;
        for (name, &value) in &self.metrics {
            if UTILISATION_SUFFIXES.iter().any(|suffix| name.ends_with(suffix)) {
                highest = highest.max(value);
            }
        }
        highest
    }
}

/// The three runs of one site under one policy.
struct Trial {
    calm: Day,
    with_outages: Day,
    with_trivial_fault: Day,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Property {
    EveryFaxEnds,
    NewFaxesRecover,
    TrivialFaultIsTrivial,
    NoExpiredFaxIsDialled,
    UtilisationIsAFraction,
}

impl Trial {
    fn run(site: &StressedSite, policy: &[&str]) -> Self {
        let run_with = |faults: &str| Day::run(&(site.without_faults.clone() + faults), policy);
        Self {
            calm: run_with(""),
            with_outages: run_with(&site.outages),
            with_trivial_fault: run_with(&site.trivial_fault),
        }
    }

    fn days(&self) -> [&Day; 3] {
        [&self.calm, &self.with_outages, &self.with_trivial_fault]
    }

    fn broken_properties(&self) -> Vec<Property> {
        let Self { calm, with_outages, with_trivial_fault } = self;
        let days = self.days();
        let new_faxes = with_outages.new_faxes().count();
        let recovery_limit = 2 * calm.harmed_new_faxes() + 3 * new_faxes / 100 + 5;
        let checks = [
            (Property::EveryFaxEnds, days.iter().all(|day| day.unfinished() == 0)),
            (Property::NewFaxesRecover, with_outages.harmed_new_faxes() <= recovery_limit),
            (
                Property::TrivialFaultIsTrivial,
                with_trivial_fault.harmed() <= 3 * calm.harmed() / 2 + 10,
            ),
            (Property::NoExpiredFaxIsDialled, days.iter().all(|day| day.expired_dials == 0)),
            (
                Property::UtilisationIsAFraction,
                days.iter().all(|day| day.highest_utilisation() <= 1.0),
            ),
        ];
        checks.into_iter().filter(|(_, holds)| !holds).map(|(property, _)| property).collect()
    }
}

/// A documented reason for which a policy breaks a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Gap {
    /// Under `patent`, nothing repeats or ends the handover of a received fax that is interrupted, or
    /// for which the peer has no space. See `tests/fixtures/violations`.
    ReceivedFaxStuckInHandover,
    /// A shared queue or a second copy takes most faxes across the link, which is saturated even
    /// without faults. See "Thin links" in `docs/policies.md`.
    LinkTooThinForPolicy,
}

impl Trial {
    /// Returns the gap that explains why `policy` breaks `property` in this trial, if there is one.
    fn gap(&self, policy: &[&str], property: Property) -> Option<Gap> {
        let crosses_link = policy == ["policy=shared-queue"] || policy == TWO_COPIES;
        let is_link_saturated = self.calm.metrics.get("link.utilisation") > Some(&SATURATED_LINK);
        match property {
            Property::EveryFaxEnds if policy == ["policy=patent"] => {
                let is_explained = self.days().iter().all(|day| day.has_only_stuck_handovers());
                is_explained.then_some(Gap::ReceivedFaxStuckInHandover)
            }
            Property::EveryFaxEnds | Property::NewFaxesRecover
                if crosses_link && is_link_saturated =>
            {
                Some(Gap::LinkTooThinForPolicy)
            }
            _ => None,
        }
    }
}

fn assert_properties_hold(seeds: Range<u64>) {
    let names = BUILT_IN_POLICIES.iter().map(|policy| format!("policy={}", policy.name));
    let names: Vec<_> = names.collect();
    let mut policies: Vec<_> = names.iter().map(|name| vec![name.as_str()]).collect();
    policies.push(TWO_COPIES.to_vec());
    let mut failures = 0;
    for seed in seeds {
        let site = StressedSite::generate(seed);
        for policy in &policies {
            let trial = Trial::run(&site, policy);
            for property in trial.broken_properties() {
                if let Some(gap) = trial.gap(policy, property) {
                    println!("# site {seed}, {policy:?}: {property:?} has the gap {gap:?}");
                } else {
                    failures += 1;
                    println!("# site {seed}, {policy:?}: {property:?} is broken\n{site}");
                }
            }
        }
    }
    assert_eq!(failures, 0);
}

#[test]
fn every_policy_survives_a_hard_day() {
    assert_properties_hold(0..quick_or_full(1, 20));
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn every_policy_survives_a_hard_day_on_many_sites() {
        assert_properties_hold(experiment_seeds(1_000..1_090));
    }
}
