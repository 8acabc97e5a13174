//! Estimates the faxes that failures cost in a year. Each sampled outage is simulated at its time of
//! the week, and compared with the same traffic without it.

use std::borrow::Cow;

use super::chain::FaultChain;
use super::outages::{Outage, OutageSampler};
use crate::analysis::experiment::run_source::{KeyedRun, Measured, ShouldContinue};
use crate::base::engine::{RandomStream, RandomStreams};
use crate::base::statistics::interval::{self, DEFAULT_CONFIDENCE, Interval};
use crate::base::units::{Span, Time};
use crate::record::outage_account::OutageTime;
use crate::scenario::calendar::{DAY, Moment, WEEK};
use crate::scenario::content_hash::{SimulatedSite, hash_of};
use crate::scenario::{Arrivals, Fault, FaultSchedule, RateStage, Scenario};
use crate::simulation::{self, RunStopped, ServiceModel};
use crate::sizing::results::year::{Obstacle, PartShare, YEAR, YearlyMissed};

const HOUR: f64 = 3_600.0;
/// Outages are added until their runs take this many simulated days.
const BUDGET_DAYS: f64 = 240.0;
/// Fewer outages than this give no useful interval, so the budget yields to it.
const MIN_OUTAGES: usize = 24;
const MAX_DAYS: f64 = 600.0;
/// If all parts work for less than this fraction of the time, outages merge into each other.
const MIN_ALL_UP: f64 = 0.2;

/// Checks that all traffic is defined for every week of a year.
pub(super) fn check_traffic_repeats(scenario: &Scenario) -> Result<(), Obstacle> {
    let is_once = |moment: Moment| matches!(moment, Moment::Since(span) if span > Span::ZERO);
    let faxes = scenario.traffic.iter().filter(|traffic| {
        let repeats = match &traffic.arrivals {
            Arrivals::Poisson { stages, period, .. } => stages.len() == 1 || period.is_some(),
            Arrivals::Renewal { .. } | Arrivals::Sources { .. } => true,
            Arrivals::At { .. } | Arrivals::Log(_) => false,
        };
        traffic.active
            && (!repeats || traffic.at_most.is_some() || traffic.send_at.is_some_and(is_once))
    });
    let lans =
        scenario.lans.iter().filter(|lan| lan.other_traffic.iter().any(|it| it.at > Time::ZERO));
    let trunks =
        scenario.trunks.iter().filter(|trunk| trunk.other_traffic.iter().any(|it| is_once(it.at)));
    let mut names =
        (faxes.map(|it| &it.name)).chain(lans.map(|it| &it.name)).chain(trunks.map(|it| &it.name));
    names.next().map_or(Ok(()), |name| Err(Obstacle::FiniteTraffic(name.clone())))
}

/// The outages to simulate.
pub(super) struct Plan {
    outages: Vec<Outage>,
    /// Two runs for each outage: one without it, and one with it.
    pub(super) runs: Vec<Scenario>,
    offered: f64,
    simulated_days: f64,
}

/// Samples outages until the budget is spent. `all_up` is the probability that all parts work.
pub(super) fn plan<'a>(
    scenario: &Scenario,
    chain: &'a FaultChain,
    model: &'a ServiceModel<'a>,
    all_up: f64,
) -> Result<Plan, Obstacle> {
    if all_up < MIN_ALL_UP {
        return Err(Obstacle::TooManyFailures);
    }
    let mut sampler = OutageSampler::new(scenario, chain, model, all_up);
    let mut random = RandomStreams::new(scenario.seed, 0).stream("outages of a year");
    let offered = sampler.arrivals_until(WEEK.as_secs_f64()) * YEAR / WEEK.as_secs_f64();
    let mut plan = Plan { outages: Vec::new(), runs: Vec::new(), offered, simulated_days: 0.0 };
    while plan.outages.len() < MIN_OUTAGES || plan.simulated_days < BUDGET_DAYS {
        let outage = sampler.draw(&mut random);
        let [lead, tail] = margins(scenario, &mut random);
        plan.simulated_days += 2.0 * (lead + outage.duration + tail) / DAY.as_secs_f64();
        if plan.simulated_days > MAX_DAYS {
            return Err(Obstacle::LongRepairs);
        }
        let week = WEEK.as_secs_f64();
        let mut run =
            starting_at(scenario, Span::from_secs(((outage.start - lead).rem_euclid(week)) as u64));
        (run.seed, run.length) =
            (random.next_u64() >> 1, Span::from_secs_f64(lead + outage.duration + tail));
        plan.runs.push(run.clone());
        run.set_faults(scheduled_faults(chain, &outage, lead));
        plan.runs.push(run);
        plan.outages.push(outage);
    }
    Ok(plan)
}

/// Returns the seconds to simulate before an outage, so that queues and disks fill as usual, and
/// after it, so that its faxes reach their outcomes.
fn margins(scenario: &Scenario, random: &mut RandomStream) -> [f64; 2] {
    let day = DAY.as_secs_f64();
    let traffic = || scenario.traffic.iter().filter(|it| it.active);
    let is_deferred = traffic().any(|it| it.send_at.is_some() || it.hours.is_some());
    let deferral = if is_deferred { day } else { 0.0 };
    let gaps = traffic().map(|it| match &it.arrivals {
        Arrivals::Renewal { interval: gap, .. } | Arrivals::Sources { think_time: gap, .. } => {
            gap.mean()
        }
        _ => 0.0,
    });
    let reading_delays = scenario.clients.iter().map(|it| it.read_after.mean());
    let memory = gaps.chain(reading_delays).fold(0.0, f64::max);
    let expiry = traffic().filter_map(|it| it.expires_after).max().map_or(0.0, Span::as_secs_f64);
    // The random part keeps a failure from always meeting regular arrivals in the same phase.
    let lead = (2.0 * memory).clamp(HOUR, day) * (1.0 + random.unit_open());
    [deferral + lead, deferral + expiry.clamp(3.0 * HOUR, day) + 2.0 * HOUR]
}

/// Returns `scenario` without any failures, starting `offset` later in its week.
fn starting_at(scenario: &Scenario, offset: Span) -> Scenario {
    let mut shifted = Scenario {
        start: scenario.start.after(Time::ZERO + offset),
        faults: Vec::new(),
        drains: Vec::new(),
        disturbances: Vec::new(),
        // The sampled outages already include the waits for a crew.
        repair_crews: None,
        ..scenario.clone()
    };
    for traffic in &mut shifted.traffic {
        if let Arrivals::Poisson { stages, period: Some(period), .. } = &mut traffic.arrivals {
            *stages = rotate(stages, *period, offset);
        }
    }
    shifted
}

/// Returns the repeating `stages` as seen from `offset` into their `period`.
fn rotate(stages: &[RateStage], period: Span, offset: Span) -> Vec<RateStage> {
    let offset = offset.as_nanos() % period.as_nanos();
    let period = period.as_nanos();
    let (past, future) = stages.split_at(stages.partition_point(|it| it.at.as_nanos() <= offset));
    let current = past.last().map(|stage| RateStage { at: Time::ZERO, ..*stage });
    let shift = |stage: &RateStage| RateStage {
        at: Time::from_nanos((stage.at.as_nanos() + period - offset) % period),
        ..*stage
    };
    let later = future.iter().chain(past).map(shift).filter(|stage| stage.at > Time::ZERO);
    current.into_iter().chain(later).collect()
}

/// Returns the failures of `outage` as faults at fixed times, `lead` seconds into a run.
fn scheduled_faults(chain: &FaultChain, outage: &Outage, lead: f64) -> Vec<Fault> {
    let mut faults = Vec::new();
    for (number, failure) in outage.failures.iter().enumerate() {
        let when = FaultSchedule::At {
            instants: vec![Time::ZERO + Span::from_secs_f64(lead + failure.from)],
            repair_after: Some(
                Span::from_secs_f64(failure.until - failure.from).max(Span::from_millis(1)),
            ),
        };
        for fault in &chain.processes[failure.process].faults {
            faults.push(Fault {
                name: format!("failure{number}"),
                when: when.clone(),
                ..fault.clone()
            });
        }
    }
    faults
}

/// A run that counts the faxes which never arrive.
pub(crate) struct YearRun<'s>(pub(super) &'s Scenario);

impl KeyedRun for YearRun<'_> {
    /// Their number, and whether the backlog outlasts the run.
    type Output = (f64, bool);

    fn case_key(&self) -> String {
        hash_of(&[&"year", &SimulatedSite(self.0)])
    }

    fn seed(&self) -> u64 {
        self.0.seed
    }

    fn scenario(&self) -> Cow<'_, Scenario> {
        Cow::Borrowed(self.0)
    }

    fn simulate(&self, should_continue: ShouldContinue<'_>) -> Result<Self::Output, RunStopped> {
        let run = simulation::try_run(self.0, &mut (), &mut |_| should_continue())?;
        let results = run.results(self.0);
        let jobs = results.record.jobs();
        Ok((
            (jobs.rejected + jobs.failed + jobs.lost) as f64,
            !matches!(
                results.record.service.outages.backlog_gone_after,
                OutageTime::Exact(_) | OutageTime::Undefined
            ),
        ))
    }
}

impl Plan {
    /// Combines the `results` of the runs, and sets the missed faxes in each process's entry of
    /// `shares`.
    pub(super) fn estimate(
        &self,
        results: &[Measured<(f64, bool)>],
        shares: &mut [PartShare],
    ) -> YearlyMissed {
        let count = self.outages.len() as f64;
        let mut estimates = Vec::new();
        let mut unrecovered = 0;
        for (outage, pair) in self.outages.iter().zip(results.chunks(2)) {
            let (usual, _) = pair[0].value;
            let (missed, has_backlog) = pair[1].value;
            let estimate = outage.weight * (missed - usual);
            for failure in &outage.failures {
                let share = failure.guessed_harm / outage.guessed_harm();
                shares[failure.process].missed += estimate * share / count;
            }
            unrecovered += usize::from(has_backlog);
            estimates.push(estimate);
        }
        let mean = interval::mean(&estimates, DEFAULT_CONFIDENCE).expect("there are outages");
        let Interval { low, high } = mean.interval.expect("there are several outages");
        // Seeing no missed fax does not prove that there are none. By the rule of three, up to
        // three in this many outages might have had one.
        let unseen = 3.0 * self.outages.iter().map(|it| it.weight).sum::<f64>() / count / count;
        let faxes = mean.value.max(0.0);
        YearlyMissed {
            faxes,
            interval: Interval { low: low.max(0.0), high: high.max(faxes + unseen) },
            offered: self.offered,
            outages: self.outages.len(),
            unrecovered,
            simulated_days: self.simulated_days,
        }
    }
}
