//! Simulates only the lead-in, the outage and the recovery, and takes the rest of a run from its baseline,
//! the run with the same seed and no failure.
//!
//! The run starts empty, shortly before the first window of its targets. It must have as much work as the
//! baseline by then, or else it is repeated from the start. It ends once the backlog has cleared and it has
//! the baseline's faxes again. Its values differ from those of a full run only by chance, where turns or
//! random choices give a fax another server.
//!
//! A run that only serves the targets needs no baseline. It has the lead-in that is enough for other seeds.

use std::cell::RefCell;
use std::ops::ControlFlow;

use super::harm::{HarmCounts, HarmTally};
use super::measurement::{Measurement, RunValues};
use crate::analysis::experiment::backlog::BacklogSeries;
use crate::base::units::{Span, Time};
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::Scenario;
use crate::simulation::{self, Checkpoints, RunStopped, StateSummary};

/// Traffic starts this long before the oldest fax that the outage meets.
const LEAD_IN: Span = Span::from_secs(1_200);
/// A run goes on for this long after the repair, and then until peers and load balancers have noticed it.
const MIN_AFTERMATH: Span = Span::from_secs(600);
/// A lead-in is enough for all seeds if it builds up this share of the work of some baselines.
const MIN_WORK: f64 = 0.98;

/// The run without a failure.
#[derive(Debug)]
pub(super) struct Baseline {
    pub(super) values: RunValues,
    /// The state and the harm just before the first window.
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
        let probes = (probes, Some(self.measurement.outage));
        let progress = &mut |_| (self.should_continue)();
        simulation::measure_with_checkpoints(scenario, probes, &mut tally, checkpoints, progress)
    }

    /// Returns the last instant before the first window, if there is one, and the checkpoints after the last.
    fn checkpoint_times(&self, scenario: &Scenario) -> Vec<Time> {
        let Measurement { criteria, outage, .. } = self.measurement;
        let judged = self.measurement.judged_period();
        // The number of events is the only metric that covers the whole run, whatever its window.
        if !scenario.has_separable_faxes()
            || criteria.probes.iter().any(|probe| probe.metric == "events")
        {
            return Vec::new();
        }
        let heartbeat = scenario
            .policy_named(scenario.policy)
            .and_then(|policy| policy.assumptions().heartbeat);
        let detection =
            heartbeat.map_or(Span::ZERO, |(interval, misses)| interval * u64::from(misses + 1));
        let returns = scenario.load_balancers().map(|(_, balancer)| balancer.return_delay);
        let earliest_end =
            judged.until.max(outage.until + MIN_AFTERMATH + returns.fold(detection, Span::max));
        // Servers remember the machines that they have called, which a lead-in cannot make up for.
        let can_start_late = scenario.facsimiles.iter().all(|remote| remote.in_directory);
        let before =
            judged.from.as_nanos().checked_sub(1).map(Time::from_nanos).filter(|_| can_start_late);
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
        let checkpoints = Checkpoints { times: &[], visit: &mut |_, _| ControlFlow::Continue(()) };
        let values = self.simulate((&self.prepare(scenario), probes), &tally, checkpoints)?;
        Ok(self.measurement.row(values, tally.into_inner()))
    }

    /// Runs `scenario` in full.
    pub(super) fn run_baseline(&mut self, scenario: &Scenario) -> Result<Baseline, RunStopped> {
        let scenario = self.prepare(scenario);
        let outage = self.measurement.outage;
        let times = self.checkpoint_times(&scenario);
        let tally = RefCell::new(HarmTally::new(&scenario, outage));
        let mut before = None;
        let mut after = Vec::<Checkpoint>::new();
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
            Checkpoints { times: &times, visit: &mut visit },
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
        if let Some((state, _)) = &baseline.before {
            let from = state.oldest_arrival.earlier_by(LEAD_IN);
            let faxes = |from, until| scenario.expected_faxes_in(Window { from, until });
            // The attempt must not cost more than it can save.
            if faxes(Time::ZERO, from) > faxes(from, self.measurement.judged_period().from) {
                let excerpt = starting_at(scenario.clone(), from);
                if let Some(values) = self.run_until_rejoined(&excerpt, baseline)? {
                    return Ok(values);
                }
            }
        }
        Ok(self
            .run_until_rejoined(&scenario, baseline)?
            .expect("only an excerpt can start wrongly"))
    }

    /// Returns the start of a lead-in that builds up the work of the `baselines` of `scenario`, whose seeds
    /// count from 1.
    pub(super) fn common_lead_in(
        &mut self,
        scenario: &Scenario,
        baselines: &[&Baseline],
    ) -> Result<Time, RunStopped> {
        let states: Option<Vec<_>> =
            baselines.iter().map(|baseline| Some(baseline.before.as_ref()?.0)).collect();
        let states = states.unwrap_or_default();
        let from = states.iter().map(|state| state.oldest_arrival.earlier_by(LEAD_IN)).min();
        let Some(from) = from.filter(|&from| from > Time::ZERO) else { return Ok(Time::ZERO) };
        let mut excerpt = starting_at(self.prepare(scenario), from);
        let times = self.checkpoint_times(scenario);
        let mut work = 0;
        let tally = RefCell::new(HarmTally::new(scenario, self.measurement.outage));
        let mut visit = |_, state: Option<StateSummary>| {
            work += state.map_or(0, |state| state.faxes);
            ControlFlow::Break(())
        };
        for seed in 1..=states.len() as u64 {
            excerpt.seed = seed;
            self.simulate(
                (&excerpt, &[]),
                &tally,
                Checkpoints { times: &times, visit: &mut visit },
            )?;
        }
        let expected: usize = states.iter().map(|state| state.faxes).sum();
        Ok(if work as f64 >= MIN_WORK * expected as f64 { from } else { Time::ZERO })
    }

    /// Returns only the values that the targets need, from a run whose traffic starts at `from`.
    pub(super) fn run_for_targets(
        &mut self,
        scenario: &Scenario,
        from: Time,
    ) -> Result<RunValues, RunStopped> {
        let scenario = starting_at(self.prepare(scenario), from);
        let until = self.measurement.judged_period().until;
        let times = self.checkpoint_times(&scenario);
        let tally = RefCell::new(HarmTally::new(&scenario, self.measurement.outage));
        let mut visit = |_, state: Option<StateSummary>| match state {
            Some(state) if state.oldest_arrival > until => ControlFlow::Break(()),
            _ => ControlFlow::Continue(()),
        };
        let probes = self.measurement.criteria.checked_probes();
        self.simulate((&scenario, probes), &tally, Checkpoints { times: &times, visit: &mut visit })
    }

    /// Returns `None` if `scenario` is an excerpt that lacks the baseline's work at the first window.
    fn run_until_rejoined(
        &mut self,
        scenario: &Scenario,
        baseline: &Baseline,
    ) -> Result<Option<RunValues>, RunStopped> {
        let outage = self.measurement.outage;
        let judged = self.measurement.judged_period();
        let times = self.checkpoint_times(scenario);
        let tally = RefCell::new(HarmTally::new(scenario, outage));
        let mut rejoined = None;
        let mut visit = |time: Time, state: Option<StateSummary>| {
            if time < outage.from {
                match &baseline.before {
                    _ if scenario.excerpt.is_empty() => {}
                    Some((expected, harm)) if has_work_of(state, expected) => {
                        tally.borrow_mut().clone_from(harm);
                    }
                    _ => return ControlFlow::Break(()),
                }
                return ControlFlow::Continue(());
            }
            let rest = &baseline.after[baseline.after.partition_point(|it| it.time < time)..];
            // Targets follow the faxes of the outage to their end.
            let state = state.filter(|state| state.oldest_arrival > judged.until);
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
            Checkpoints { times: &times, visit: &mut visit },
        )?;
        let at_end = tally.into_inner();
        let Some((mut tally, rest)) = rejoined else {
            return Ok((!probes.is_empty()).then(|| self.measurement.row(probes, at_end)));
        };
        tally.include_losses(&at_end);
        for (index, count) in tally.counts.iter_mut().enumerate() {
            *count += baseline.final_counts[index] - rest[0].counts[index];
        }
        let later_peak = rest.iter().map(|it| it.peak_backlog).max().unwrap_or(0);
        let peak = &mut probes.numbers[self.measurement.backlog_probe];
        *peak = peak.map(|peak| peak.max(later_peak as f64));
        let mut values = self.measurement.row(probes, tally);
        let first_copied = values.len() - rest.len();
        values.numbers[first_copied..].copy_from_slice(&baseline.values[first_copied..]);
        Ok(Some(values))
    }
}

fn starting_at(mut scenario: Scenario, from: Time) -> Scenario {
    scenario.restrict_traffic_to(&[Window { from, until: Time::MAX }]);
    scenario
}

fn has_work_of(state: Option<StateSummary>, expected: &StateSummary) -> bool {
    state.is_some_and(|state| {
        state.faxes >= expected.faxes && state.normal_backlog == expected.normal_backlog
    })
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
    use crate::analysis::experiment::outage::Outage;
    use crate::base::statistics::moments::Moments;
    use crate::scenario::{Overrides, parse};
    use crate::sizing::cases::Requirements;
    use crate::tests::seeds::first_seed;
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
        ["fax1", "fax2.modem", "fax1.disk", "fax2.line", "fax1.imaging", "sip", "lan", "fax"];
    const FEATURES: [&str; 9] = [
        "",
        "warm-up = '30 min'",
        "settings.hardened.copies = 2",
        "servers.spare = { lines = 2, standby-for = 'fax1', switchover-time = '5 min' }",
        "load-balancers.main = { servers = ['fax'], routing = 'round-robin', return-delay = '40 min' }\n\
         clients.pc = { count = 2, server = 'fax', number = 'main' }",
        "trunks.sip.other-traffic = '2 erlang'",
        "facsimiles.remote = { lines = 50, busy = 0.2, fails-in-page = 0.05 }",
        "facsimiles.remote = { lines = 50, in-directory = false }",
        "clients.pc = { count = 2, server = 'fax', read-after = '40 min' }",
    ];

    fn generate_site(random: &mut ChaCha8Rng) -> String {
        let policy = POLICIES.choose(random).unwrap();
        let feature = FEATURES.choose(random).unwrap();
        let [rate, lines, channels] = [5..90, 1..6, 3..12].map(|range| random.random_range(range));
        let disk = ["1 GiB", "1 GiB", "1 MiB"].choose(random).unwrap();
        let batch = [1, 15].choose(random).unwrap();
        let deferral = ["", ", send-at = '04:00'", ", hours = '02:30-10:00'"][rate as usize % 3];
        format!(
            "policy = '{policy}'\nlength = '12 h'\nfailover = {}\nlans.lan.rate = '100 Mbit/s'\n{feature}\n\
             servers.fax = {{ count = 2, lines = {lines}, disk = '{disk}' }}\ntrunks.sip.channels = {channels}\n\
             traffic = [{{ rate = '{rate} /h' }}, {{ from = 'remote', rate = '{rate} /h' }}, \
             {{ at = ['1 h', '9 h'], batch = {batch}, deadline = '2 h'{deferral} }}]\n",
            random.random_bool(0.5)
        )
    }

    /// Asserts that the mean of each value in the `short` runs is within 2 % and four standard errors of that
    /// in the `full` ones. Single intervals of the backlog are too many for such a test.
    fn assert_same_means(names: &[String], short: &[RunValues], full: &[RunValues], site: &str) {
        for (index, name) in names.iter().enumerate().take(short[0].len()) {
            let pairs = short
                .iter()
                .zip(full)
                .map(|(own, other)| (own[index].unwrap_or(0.0), other[index].unwrap_or(0.0)));
            let differences: Moments = pairs.clone().map(|(own, other)| own - other).collect();
            let mean = pairs.map(|(_, other)| other).sum::<f64>() / full.len() as f64;
            let scale = if mean <= 1.0 { mean.min(1.0 - mean) } else { mean };
            let tolerance = 0.02 * scale + 4.0 * differences.standard_error().unwrap() + 1e-6;
            assert!(
                name.starts_with("backlog:") || differences.mean().unwrap().abs() <= tolerance,
                "{name}: {differences:?}\n{site}"
            );
        }
    }

    /// Compares the targets and the harm with those of full runs. Returns the number of sites whose runs
    /// leave out their beginning, and of those whose first run rejoins its baseline.
    fn compare_with_full_runs(seeds: std::ops::Range<u32>) -> [usize; 2] {
        let mut savings = [0; 2];
        for seed in seeds {
            let random = &mut ChaCha8Rng::seed_from_u64(seed.into());
            let text = generate_site(random);
            let part = PARTS.choose(random).unwrap();
            let loaded = parse("site", &text, &Overrides::default()).unwrap();
            let at = random.random_range(3_600..20_000);
            let duration = random.random_range(1..4_000);
            let at = Time::ZERO + Span::from_secs(at);
            let duration = Some(Span::from_secs(duration));
            let outage =
                Outage::new(&loaded.scenario, loaded.parts_named(part).unwrap(), at, duration);
            let mut failed = loaded.scenario.clone();
            outage.add_to(&mut failed);
            let window = failed.outage_window(at, duration);
            let targets = Requirements::default().targets(&loaded).unwrap();
            let measurement = Measurement::new(&loaded.scenario, &targets, window.unwrap(), &[]);
            let mut runs = Replication {
                measurement: &measurement,
                normal_probes: measurement.probes(),
                seed,
                should_continue: &mut || true,
            };
            let mut baselines = Vec::new();
            let mut full = Vec::new();
            let mut spliced = Vec::new();
            let mut short = Vec::new();
            let count = quick_or_full(4, 20);
            for seed in 1..=count {
                runs.seed = seed;
                baselines.push(runs.run_baseline(&loaded.scenario).unwrap());
                full.push(runs.run_baseline(&failed).unwrap());
                spliced.push(runs.run_failure(&failed, &baselines[baselines.len() - 1]).unwrap());
            }
            // The other half of the seeds is new to the lead-in.
            let first_half: Vec<_> = baselines.iter().take(count as usize / 2).collect();
            let from = runs.common_lead_in(&loaded.scenario, &first_half).unwrap();
            for seed in 1..=count {
                runs.seed = seed;
                short.push(runs.run_for_targets(&failed, from).unwrap());
            }
            let values: Vec<_> = full.iter().map(|run| run.values.clone()).collect();
            for shortened in [spliced, short] {
                assert_same_means(
                    &measurement.names(),
                    &shortened,
                    &values,
                    &format!("seed {seed}, {outage:?}\n{text}"),
                );
            }
            savings[0] += usize::from(from > Time::ZERO);
            let fingerprint = |checkpoint: &Checkpoint| Some(checkpoint.state?.fingerprint);
            let mut pairs = full[0]
                .after
                .iter()
                .map(fingerprint)
                .zip(baselines[0].after.iter().map(fingerprint));
            savings[1] += usize::from(pairs.any(|(own, other)| own.is_some() && own == other));
        }
        savings
    }

    fn check_sites(sites: usize) {
        let first = u32::try_from(first_seed(0)).expect("the seed must be below 2^32");
        let savings = compare_with_full_runs(first..first + sites as u32);
        assert!(savings.iter().all(|&count| count >= sites.div_ceil(20)), "{savings:?}");
    }

    #[test]
    #[ignore = "makes full runs in unoptimised code"]
    fn short_runs_have_the_means_of_full_runs_on_a_few_sites() {
        check_sites(3);
    }

    mod experiments {
        use super::*;

        #[test]
        #[ignore = "takes minutes"]
        fn short_runs_have_the_means_of_full_runs() {
            check_sites(80);
        }
    }
}
