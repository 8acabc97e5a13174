//! A situation with its criteria, the runs of one configuration in it, and what these say.

use super::blind_spots::BlindSpotProbes;
use super::situations::{Case, cases};
use super::supply::Supply;
use super::watch::{Focus, Seen, Watcher};
use crate::experiment::busy_hour::busy_hour;
use crate::experiment::criteria::{Criteria, Period, Targets};
use crate::experiment::sampling::{self, Sampler};
use crate::experiment::sizing::Search;
use crate::record::capacity::{
    Assessment, Counter, Counters, ServiceTarget, SituationKind, TargetResult,
};
use crate::record::findings::Component;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{MetricClaim, Scenario};
use crate::simulation;
use crate::statistics::interval::{self, DEFAULT_CONFIDENCE};
use crate::units::{Span, Time};

/// Runs behind the figures that are shown, at least.
pub(super) const SHOWN: u32 = 20;
/// A wait that fewer of the sent faxes have is not named.
const NOTABLE_SHARE: f64 = 0.005;
/// The deadline of faxes if no target has one.
const DEFAULT_DEADLINE: Span = Span::from_secs(600);

/// Runs scenarios, each with `work`; the text says what is known so far.
pub(crate) type Runs<'r, E> = &'r mut dyn FnMut(&str, &[Run], Work<'_>) -> Result<Vec<Seen>, E>;

/// What is done with each run, for as long as the closure says so.
pub(crate) type Work<'w> = &'w (dyn Fn(&Run, &mut dyn FnMut() -> bool) -> Option<Seen> + Sync);

/// A run that is to be made.
pub(crate) struct Run {
    pub(super) case: usize,
    pub(super) scenario: Scenario,
}

/// A situation in which targets have to hold.
#[derive(Clone, Debug)]
pub(crate) struct Situation {
    pub(super) kind: SituationKind,
    pub(super) cases: Vec<Case>,
    pub(super) criteria: Criteria,
    /// The lines or channels that are asked about, if any.
    pub(super) supply: Option<Supply>,
    /// When the day begins whose hours are shown.
    pub(super) day: Time,
    blind_spots: BlindSpotProbes,
}

impl Situation {
    pub(crate) fn new(
        kind: SituationKind,
        mut scenario: Scenario,
        targets: &Targets,
        supply: Option<Supply>,
    ) -> Result<Self, String> {
        let outage = kind.outage().map(|outage| outage.window);
        let mut criteria =
            Criteria::new(&scenario, targets, outage.map_or(Period::WholeRun, Period::Outage));
        let blind_spots = BlindSpotProbes::new(&mut criteria, &scenario, outage);
        // Runs have a metric such as `within(10 min)` only if their scenario names it.
        scenario.study.metrics = Some(criteria.probes.iter().map(|it| it.metric.clone()).collect());
        let day = day_of_busy_hour(&scenario);
        Ok(Self { cases: cases(&kind, scenario)?, kind, criteria, supply, day, blind_spots })
    }

    /// The scenario of its first case.
    pub(super) fn scenario(&self) -> &Scenario {
        &self.cases[0].scenario
    }

    /// A search among so many values, each of which has to pass all checks in all cases.
    pub(super) fn search(&self, values: usize, max_runs: u32) -> Search {
        Search::new(values, max_runs).with_questions(self.criteria.checks.len() * self.cases.len())
    }

    /// Makes a run.
    pub(super) fn watch(&self, run: &Run, go_on: &mut dyn FnMut() -> bool) -> Option<Seen> {
        let scenario = &run.scenario;
        let outage = self.kind.outage().map(|outage| outage.window);
        let window = outage.unwrap_or_else(|| scenario.measured_window());
        let deadline =
            self.criteria.claims.iter().filter_map(deadline).min().unwrap_or(DEFAULT_DEADLINE);
        let focus = Focus { window, failed: self.cases[run.case].failed, day: self.day, deadline };
        let mut watcher = Watcher::new(scenario, self.supply.as_ref(), focus);
        let values = simulation::measure_probes(
            scenario,
            &self.criteria.probes,
            outage,
            &mut watcher,
            &mut |_| go_on(),
        )?;
        Some(watcher.finish(scenario.measured_window().until, values))
    }

    /// The part that is down in a case.
    pub(super) fn failed(&self, case: usize) -> Option<Component> {
        let Case { scenario, failed } = &self.cases[case];
        failed.map(|part| scenario.component(part))
    }
}

/// The time that a target allows a fax.
fn deadline(claim: &MetricClaim) -> Option<Span> {
    let of_time =
        (claim.unit == "s" && claim.is_upper_bound()).then(|| Span::from_secs_f64(claim.limit));
    metrics::span(&claim.measure).or(of_time)
}

/// When the day of the busy hour begins, or the run if that is later.
fn day_of_busy_hour(scenario: &Scenario) -> Time {
    const DAY: u64 = 86_400_000_000_000;
    let begin = busy_hour(scenario).begin;
    let clock = scenario.start.after(begin).since_monday().as_nanos() % DAY;
    Time::from_nanos(begin.as_nanos().saturating_sub(clock))
}

/// The runs of one configuration in a situation.
pub(super) struct Trial<'s> {
    pub(super) situation: &'s Situation,
    /// The situation's cases that are run, each with its scenario.
    cases: Vec<(usize, Scenario)>,
    pub(super) sampled: sampling::Trial<'s, Seen>,
}

impl<'s> Trial<'s> {
    /// All cases, each changed like this.
    pub(super) fn new(situation: &'s Situation, change: &dyn Fn(&mut Scenario)) -> Self {
        Self::of_cases(situation, 0..situation.cases.len(), change)
    }

    pub(super) fn of_cases(
        situation: &'s Situation,
        cases: std::ops::Range<usize>,
        change: &dyn Fn(&mut Scenario),
    ) -> Self {
        let changed = |case: usize| {
            let mut scenario = situation.cases[case].scenario.clone();
            change(&mut scenario);
            (case, scenario)
        };
        let sampled = sampling::Trial::new(&situation.criteria, cases.len());
        Self { situation, cases: cases.map(changed).collect(), sampled }
    }

    fn sample<T, E>(
        &mut self,
        runs: Runs<'_, E>,
        known: &str,
        act: impl FnOnce(&mut sampling::Trial<'s, Seen>, Sampler<'_, Seen, E>) -> Result<T, E>,
    ) -> Result<T, E> {
        let Self { situation, cases, sampled } = self;
        act(sampled, &mut |wanted| {
            let run = |&(number, seed): &(usize, u32)| {
                let (case, scenario) = &cases[number];
                Run { case: *case, scenario: Scenario { seed: seed.into(), ..scenario.clone() } }
            };
            runs(known, &wanted.iter().map(run).collect::<Vec<_>>(), &|run, go_on| {
                situation.watch(run, go_on)
            })
        })
    }

    /// Brings each of these cases up to so many runs.
    pub(super) fn extend<E>(
        &mut self,
        cases: &[usize],
        count: u32,
        runs: Runs<'_, E>,
        known: &str,
    ) -> Result<(), E> {
        self.sample(runs, known, |sampled, sampler| sampled.extend(cases, count, sampler))
    }

    /// Brings all cases up to so many runs.
    pub(super) fn extend_all<E>(
        &mut self,
        count: u32,
        runs: Runs<'_, E>,
        known: &str,
    ) -> Result<(), E> {
        self.extend(&(0..self.cases.len()).collect::<Vec<_>>(), count, runs, known)
    }

    /// Runs until the configuration is decided, or has had all its replications.
    pub(super) fn decide<E>(
        &mut self,
        search: &Search,
        runs: Runs<'_, E>,
        known: &str,
    ) -> Result<TargetVerdict, E> {
        self.sample(runs, known, |sampled, sampler| sampled.decide(search, sampler))
    }

    /// Decides the configuration by itself, and makes enough runs to show its figures.
    pub(super) fn settle<E>(
        &mut self,
        max_runs: u32,
        runs: Runs<'_, E>,
        known: &str,
    ) -> Result<Assessment, E> {
        let search = self.situation.search(1, max_runs);
        let met = self.decide(&search, runs, known)?;
        self.extend_all(SHOWN.min(max_runs), runs, known)?;
        if met == TargetVerdict::No {
            // One missed check ends the sampling; the others are shown, too.
            self.sampled.judge(&search);
        }
        Ok(self.assess(&search))
    }

    /// What the runs so far say. Every case has had some.
    pub(super) fn assess(&self, search: &Search) -> Assessment {
        let Self { situation, sampled, .. } = self;
        let criteria = &situation.criteria;
        let held = |(number, claim): (usize, &MetricClaim)| {
            let worst = sampled.worst_of(number);
            let probe = worst.map(|(_, check)| criteria.probe_of(check));
            TargetResult {
                target: target(claim),
                applies: worst.is_some(),
                mean: worst.and_then(|(case, check)| {
                    interval::mean_from_moments(&sampled.moments(case, check), DEFAULT_CONFIDENCE)
                }),
                met: worst.map_or(TargetVerdict::Undecided, |(case, check)| {
                    sampled.verdict_of(case, check)
                }),
                margin: worst.and_then(|(case, check)| sampled.margin(case, check, search)),
                metric: probe.map_or(&claim.measure, |probe| &probe.metric).clone(),
                window: probe.and_then(|probe| probe.window),
                failed: worst.and_then(|(case, _)| situation.failed(case)),
            }
        };
        let case = sampled.worst_case();
        let seen = sampled.runs(case);
        let counts = Counters::mean(&seen.iter().map(|run| run.counts).collect::<Vec<_>>());
        let in_hour = |hour: usize| {
            [0, 1].map(|which| {
                seen.iter().map(|run| run.in_use[hour][which]).sum::<f64>() / seen.len() as f64
            })
        };
        let outage = situation.kind.outage().map(|outage| outage.window);
        let mut busy_hours = Vec::new();
        for window in (0..criteria.checks.len()).filter_map(|check| criteria.probe_of(check).window)
        {
            if outage.is_some_and(|outage| outage != window) && !busy_hours.contains(&window) {
                busy_hours.push(window);
            }
        }
        let mut assessment = Assessment {
            met: sampled.verdict(),
            targets: criteria.claims.iter().enumerate().map(held).collect(),
            failed: situation.failed(case),
            busy_hours,
            blind_spots: situation.blind_spots.find(self),
            counts,
            main_wait: None,
            in_use: (0..seen[0].in_use.len()).map(in_hour).collect(),
            runs: seen.len() as u32,
        };
        assessment.main_wait = self.main_wait(&assessment);
        assessment
    }

    fn main_wait(&self, assessment: &Assessment) -> Option<Counter> {
        /// From this share of the lines in use on, they hold faxes up.
        const SATURATED: f64 = 0.95;
        let counts = &assessment.counts;
        let most = Counter::WAITS
            .into_iter()
            .max_by(|one, other| counts.get(*one).total_cmp(&counts.get(*other)))?;
        let (_, scenario) = &self.cases[0];
        let capacity = self.situation.supply.as_ref().map(|it| it.have(scenario) * it.servers());
        let is_saturated =
            capacity.is_some_and(|all| assessment.peak_use()[0] >= SATURATED * f64::from(all));
        // Where all lines are busy, disks fill up with faxes that wait for them.
        let root =
            if most == Counter::HeldByServer && is_saturated { Counter::HeldByLines } else { most };
        (counts.get(most) > NOTABLE_SHARE * counts.get(Counter::Sent)).then_some(root)
    }
}

fn target(claim: &MetricClaim) -> ServiceTarget {
    let MetricClaim { measure, unit, comparison, limit, limit_text } = claim;
    let text = format!("{comparison} {limit_text}");
    ServiceTarget {
        metric: measure.clone(),
        unit,
        is_upper_bound: claim.is_upper_bound(),
        limit: *limit,
        text,
    }
}
