//! Simulates only the part of a run that a failure changes, and takes the rest from its baseline,
//! the run with the same seed and no failure.
//!
//! The run starts empty, shortly before the outage. It must have reached the baseline's state when
//! the outage begins, or else it is repeated from the start. It ends once it has the baseline's
//! state again. So its values are those of a full run, except that the calls and transfers which
//! a failure ends in the same instant may end in another order. That order is arbitrary in any run.

use std::cell::RefCell;
use std::ops::ControlFlow;

use super::harm::{BacklogSeries, HarmCounts, HarmTally};
use super::measurement::{Measurement, RunValues};
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::Scenario;
use crate::simulation::{self, Checkpoints, RunStopped, StateSummary};
use crate::units::{Span, Time};

/// Traffic starts this long before the oldest fax that the outage meets.
const LEAD_IN: Span = Span::from_secs(1_200);
/// A run goes on for this long after the repair, and then until heartbeats have been exchanged.
const MIN_AFTERMATH: Span = Span::from_secs(600);

/// Most runs have the baseline's state again within this time after the repair.
const USUAL_AFTERMATH: Span = Span::from_secs(3_600);

/// The run without a failure.
#[derive(Debug)]
pub(super) struct Baseline {
    pub(super) values: RunValues,
    /// The state and the harm just before the outage.
    before: Option<(StateSummary, HarmTally)>,
    /// The checkpoints after the outage. They are the starts of the last intervals of the backlog.
    after: Vec<Checkpoint>,
    final_counts: HarmCounts,
}

#[derive(Debug)]
struct Checkpoint {
    time: Time,
    state: Option<StateSummary>,
    counts: HarmCounts,
    /// The highest backlog from here to the next checkpoint, or to the end of the run.
    peak_backlog: u64,
}

/// The runs of one design and outage time with one seed.
pub(super) struct Replication<'r> {
    pub(super) measurement: &'r Measurement,
    /// The probes of the run without a failure.
    pub(super) normal_probes: &'r [WindowedMetric],
    pub(super) seed: u32,
    pub(super) should_continue: &'r mut dyn FnMut() -> bool,
}

impl Replication<'_> {
    fn prepare(&self, scenario: &Scenario) -> Scenario {
        let mut scenario = Scenario { seed: self.seed.into(), ..scenario.clone() };
        // A run has a metric with a parameter, such as `within(10 min)`, only if it is listed here.
        let probes = self.measurement.probes().iter();
        scenario.study.metrics = Some(probes.map(|it| it.metric.clone()).collect());
        scenario
    }

    fn simulate(
        &mut self,
        (scenario, probes): (&Scenario, &[WindowedMetric]),
        mut tally: &RefCell<HarmTally>,
        checkpoints: Checkpoints<'_>,
    ) -> Result<RunValues, RunStopped> {
        let (probes, progress) =
            ((probes, Some(self.measurement.outage)), &mut |_| (self.should_continue)());
        simulation::measure_with_checkpoints(scenario, probes, &mut tally, checkpoints, progress)
    }

    /// Returns the last instant before the outage, if there is one, and the checkpoints after it.
    fn checkpoint_times(&self, scenario: &Scenario) -> Vec<Time> {
        let Measurement { criteria, outage, .. } = self.measurement;
        // The number of events is the only metric that covers the whole run, whatever its window.
        if !scenario.allows_excerpts() || criteria.probes.iter().any(|it| it.metric == "events") {
            return Vec::new();
        }
        let heartbeat = scenario.rules_of(scenario.rules).and_then(|it| it.assumptions().heartbeat);
        let detection =
            heartbeat.map_or(Span::ZERO, |(interval, misses)| interval * u64::from(misses + 1));
        let earliest_end = outage.until + MIN_AFTERMATH + detection;
        let before = outage.from.as_nanos().checked_sub(1).map(Time::from_nanos);
        let starts = BacklogSeries::interval_starts(scenario.measured_window());
        before.into_iter().chain(starts.filter(|time| *time >= earliest_end)).collect()
    }

    /// Runs `scenario` in full, without the checkpoints that splicing needs.
    pub(super) fn run_alone(
        &mut self,
        scenario: &Scenario,
        probes: &[WindowedMetric],
    ) -> Result<RunValues, RunStopped> {
        let tally = RefCell::new(HarmTally::new(scenario, self.measurement.outage));
        let checkpoints = Checkpoints {
            times: &[],
            dense_until: Time::MAX,
            visit: &mut |_, _| ControlFlow::Continue(()),
        };
        let values = self.simulate((&self.prepare(scenario), probes), &tally, checkpoints)?;
        Ok(self.measurement.row(values, tally.into_inner()))
    }

    /// Runs `scenario` in full.
    pub(super) fn run_baseline(&mut self, scenario: &Scenario) -> Result<Baseline, RunStopped> {
        let (scenario, outage) = (self.prepare(scenario), self.measurement.outage);
        let (times, tally) =
            (self.checkpoint_times(&scenario), RefCell::new(HarmTally::new(&scenario, outage)));
        let (mut before, mut after) = (None, Vec::<Checkpoint>::new());
        let mut visit = |time: Time, state: Option<StateSummary>| {
            let mut tally = tally.borrow_mut();
            if time < outage.from {
                before = state.map(|state| (state, tally.clone()));
            } else {
                end_interval(&mut after, tally.backlog.take_peak(time));
                after.push(Checkpoint { time, state, counts: tally.counts, peak_backlog: 0 });
            }
            ControlFlow::Continue(())
        };
        let probes = self.simulate(
            (&scenario, self.normal_probes),
            &tally,
            Checkpoints {
                times: &times,
                dense_until: outage.until + USUAL_AFTERMATH,
                visit: &mut visit,
            },
        )?;
        let mut tally = tally.into_inner();
        end_interval(&mut after, tally.backlog.take_peak(Time::MAX));
        Ok(Baseline {
            before,
            after,
            final_counts: tally.counts,
            values: self.measurement.row(probes, tally),
        })
    }

    /// Returns the values of `scenario`, which is that of `baseline` with an outage.
    pub(super) fn run_failure(
        &mut self,
        scenario: &Scenario,
        baseline: &Baseline,
    ) -> Result<RunValues, RunStopped> {
        let scenario = self.prepare(scenario);
        // The state at the outage says nothing about the faxes that have ended by then.
        let mut windows = self.measurement.criteria.probes.iter().filter_map(|probe| probe.window);
        let covers_earlier_faxes = windows.any(|window| window.from < self.measurement.outage.from);
        if let Some((state, _)) = baseline.before.as_ref().filter(|_| !covers_earlier_faxes) {
            let from = Time::from_nanos(
                state.oldest_arrival.as_nanos().saturating_sub(LEAD_IN.as_nanos()),
            );
            let faxes = |from, until| scenario.expected_faxes_in(Window { from, until });
            // The attempt must not cost more than it can save.
            if faxes(Time::ZERO, from) > faxes(from, self.measurement.outage.from) {
                let mut excerpt = scenario.clone();
                excerpt.restrict_traffic_to(&[Window { from, until: Time::MAX }]);
                if let Some(values) = self.run_until_rejoined(&excerpt, baseline)? {
                    return Ok(values);
                }
            }
        }
        Ok(self
            .run_until_rejoined(&scenario, baseline)?
            .expect("only an excerpt can start wrongly"))
    }

    /// Returns `None` if `scenario` is an excerpt that lacks the baseline's state at the outage.
    fn run_until_rejoined(
        &mut self,
        scenario: &Scenario,
        baseline: &Baseline,
    ) -> Result<Option<RunValues>, RunStopped> {
        let outage = self.measurement.outage;
        let (times, tally) =
            (self.checkpoint_times(scenario), RefCell::new(HarmTally::new(scenario, outage)));
        let mut rejoined = None;
        let mut visit = |time: Time, state: Option<StateSummary>| {
            if time < outage.from {
                match &baseline.before {
                    _ if scenario.excerpt().is_empty() => {}
                    Some((expected, harm)) if state == Some(*expected) => {
                        tally.borrow_mut().clone_from(harm);
                    }
                    _ => return ControlFlow::Break(()),
                }
                return ControlFlow::Continue(());
            }
            let rest = &baseline.after[baseline.after.partition_point(|it| it.time < time)..];
            // Targets follow the faxes of the outage to their end.
            let state = state.filter(|it| it.oldest_arrival > outage.until);
            if state
                .zip(rest[0].state)
                .is_none_or(|(own, other)| own.fingerprint != other.fingerprint)
            {
                return ControlFlow::Continue(());
            }
            rejoined = Some((tally.borrow().clone(), rest));
            ControlFlow::Break(())
        };
        let mut probes = self.simulate(
            (scenario, &self.measurement.criteria.probes),
            &tally,
            Checkpoints {
                times: &times,
                dense_until: outage.until + USUAL_AFTERMATH,
                visit: &mut visit,
            },
        )?;
        let Some((mut tally, rest)) = rejoined else {
            return Ok(
                (!probes.is_empty()).then(|| self.measurement.row(probes, tally.into_inner()))
            );
        };
        for (index, count) in tally.counts.iter_mut().enumerate() {
            *count += baseline.final_counts[index] - rest[0].counts[index];
        }
        let later_peak = rest.iter().map(|it| it.peak_backlog).max().unwrap_or(0);
        let peak = &mut probes[self.measurement.backlog_probe];
        *peak = peak.map(|peak| peak.max(later_peak as f64));
        let mut values = self.measurement.row(probes, tally);
        let first_copied = values.len() - rest.len();
        values[first_copied..].copy_from_slice(&baseline.values[first_copied..]);
        Ok(Some(values))
    }
}

const fn end_interval(checkpoints: &mut [Checkpoint], peak_backlog: u64) {
    if let Some(last) = checkpoints.last_mut() {
        last.peak_backlog = peak_backlog;
    }
}

#[cfg(test)]
mod tests {
    use rand::seq::IndexedRandom as _;
    use rand::{RngExt as _, SeedableRng as _};
    use rand_chacha::ChaCha8Rng;

    use super::*;
    use crate::experiment::cases::{Outage, Requirements};
    use crate::record::metrics::{self, MetricSpec};
    use crate::scenario::{Overrides, parse};
    use crate::tests::size::quick_or_full;

    const POLICIES: [&str; 7] = [
        "conventional",
        "patent",
        "patent/random",
        "ranked",
        "hardened",
        "shared-queue",
        "ideal-pool",
    ];
    const PARTS: [&str; 8] =
        ["fax1", "fax2.unit", "fax1.storage", "fax2.line", "fax1.imaging", "sip", "lan", "fax"];
    const FEATURES: [&str; 9] = [
        "",
        "warm-up = '30 min'",
        "settings.hardened.copies = 2",
        "servers.spare = { lines = 2, standby-for = 'fax1', switchover-time = '5 min' }",
        "hunt-groups.main = { servers = ['fax'], routing = 'round-robin', return-delay = '40 min' }\n\
         terminals.pc = { count = 2, server = 'fax', number = 'main' }",
        "trunks.sip.other-traffic = '2 erlang'",
        "facsimiles.remote = { lines = 50, busy = 0.2, fails-in-page = 0.05 }",
        "facsimiles.remote = { lines = 50, in-directory = false }",
        "terminals.pc = { count = 2, server = 'fax', read-after = '40 min' }",
    ];

    fn generate_site(random: &mut ChaCha8Rng) -> String {
        let (policy, feature) =
            (POLICIES.choose(random).unwrap(), FEATURES.choose(random).unwrap());
        let [rate, lines, channels] = [5..90, 1..6, 3..12].map(|range| random.random_range(range));
        let storage = ["1 GiB", "1 GiB", "1 MiB"].choose(random).unwrap();
        let batch = [1, 15].choose(random).unwrap();
        format!(
            "rules = '{policy}'\nlength = '12 h'\nfailover = {}\nlans.lan.rate = '100 Mbit/s'\n{feature}\n\
             servers.fax = {{ count = 2, lines = {lines}, storage = '{storage}' }}\ntrunks.sip.channels = {channels}\n\
             traffic = [{{ rate = '{rate} /h' }}, {{ from = 'remote', rate = '{rate} /h' }}, \
             {{ at = ['1 h', '9 h'], batch = {batch}, deadline = '2 h' }}]\n",
            random.random_bool(0.5)
        )
    }

    /// Compares every metric of the outage, the harm and the backlog with those of a full run. Returns
    /// the number of runs that left out their beginning, and of those that rejoined their baseline.
    fn compare_with_full_runs(seeds: std::ops::Range<u32>) -> [usize; 2] {
        let mut savings = [0; 2];
        for seed in seeds {
            let random = &mut ChaCha8Rng::seed_from_u64(seed.into());
            let (text, part) = (generate_site(random), PARTS.choose(random).unwrap());
            let loaded = parse("site", &text, &Overrides::default()).unwrap();
            let (at, duration) =
                (random.random_range(3_600..20_000), random.random_range(1..4_000));
            let (at, duration) =
                (Time::ZERO + Span::from_secs(at), Some(Span::from_secs(duration)));
            let outage =
                Outage::new(&loaded.scenario, loaded.parts_named(part).unwrap(), at, duration);
            let mut failed = loaded.scenario.clone();
            outage.add_to(&mut failed);
            let (window, targets) = (
                failed.outage_window(at, duration),
                Requirements::default().targets(&loaded).unwrap(),
            );
            let mut measurement =
                Measurement::new(&loaded.scenario, &targets, window.unwrap(), &[]);
            let all = simulation::run(&loaded.scenario, &mut (), &mut |_| true).unwrap();
            for value in all.results(&loaded.scenario).values() {
                if value.name != "events" && metrics::without_busy_hour(&value.name) == value.name {
                    measurement.criteria.ensure_probe(&value.name, window);
                }
            }
            let mut runs = Replication {
                measurement: &measurement,
                normal_probes: measurement.probes(),
                seed,
                should_continue: &mut || true,
            };
            let (baseline, full) =
                (runs.run_baseline(&loaded.scenario).unwrap(), runs.run_baseline(&failed).unwrap());
            let spliced = runs.run_failure(&failed, &baseline).unwrap();
            for (name, pair) in measurement.names().iter().zip(spliced.iter().zip(&full.values)) {
                // The backlog is rounded, and another order of broken calls shifts times by milliseconds.
                let metric = name.split('@').next().unwrap();
                let is_time = MetricSpec::find(metric).is_some_and(|it| it.metric.unit == "s");
                let tolerance = if is_time || name.starts_with("backlog:") { 0.011 } else { 1e-5 };
                let is_close = |(a, b): (f64, f64)| (a - b).abs() <= tolerance + 1e-4 * b.abs();
                let is_equal = pair.0 == pair.1 || pair.0.zip(*pair.1).is_some_and(is_close);
                assert!(is_equal, "seed {seed}, {name}: {pair:?}\n{outage:?}\n{text}");
            }
            let mut excerpt = runs.prepare(&failed);
            excerpt.restrict_traffic_to(&[Window { from: Time::ZERO + LEAD_IN, until: Time::MAX }]);
            savings[0] +=
                usize::from(runs.run_until_rejoined(&excerpt, &baseline).unwrap().is_some());
            let fingerprint = |it: &Checkpoint| it.state.map(|state| state.fingerprint);
            let mut pairs =
                full.after.iter().map(fingerprint).zip(baseline.after.iter().map(fingerprint));
            savings[1] += usize::from(pairs.any(|(own, other)| own.is_some() && own == other));
        }
        savings
    }

    #[test]
    fn spliced_runs_have_the_values_of_full_runs() {
        let sites = quick_or_full(6_usize, 80);
        let savings = compare_with_full_runs(0..sites as u32);
        assert!(
            savings.iter().all(|count| (sites.div_ceil(20)..sites).contains(count)),
            "{savings:?}"
        );
    }

    #[test]
    #[ignore = "takes minutes"]
    fn spliced_runs_have_the_values_of_full_runs_on_many_sites() {
        println!("{:?}", compare_with_full_runs(80..1_000));
    }
}
