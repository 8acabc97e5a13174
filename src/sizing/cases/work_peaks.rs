//! Measures the moments at which a server, or the whole site, holds most faxes while nothing fails, and
//! those at which [backlogs](super::backlogs) go out. They can lie well after a peak of traffic, such as at
//! the end of an overload or of a slow upload.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::backlogs::{Backlog, Delivery, middle_of_largest_batch};
use super::times::{TimeHints, length_for, outage_starts};
use crate::analysis::experiment::run_source::{KeyedRun, Measured, ShouldContinue};
use crate::base::ids::JobId;
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::record::causes::LatencyBreakdown;
use crate::record::run_row::RunRow;
use crate::record::window::Window;
use crate::scenario::content_hash::{SimulatedSite, hash_of};
use crate::scenario::traffic_load::peaks::Peaks;
use crate::scenario::{Arrivals, Scenario};
use crate::simulation::{self, Observer, RunStopped, Settlement, TraceEvent};

const HOUR: Span = Span::from_secs(3_600);
/// A time of a backlog is left out if another candidate is at most this much earlier.
const MIN_SPACING: Span = Span::from_secs(600);
/// The interval at which the work is sampled.
const STEP: Span = Span::from_secs(15);
/// Two runs find a peak, and two others confirm it. No run that judges a target has these seeds.
const SEEDS: [u64; 4] = [3_000_001, 3_000_002, 3_000_003, 3_000_004];
/// A peak must exceed the work at the other candidates by this many standard deviations of a Poisson count.
const MIN_DEVIATIONS: f64 = 3.0;
/// Scheduled faxes vary far less. Their peak must exceed the others by this many faxes and this share.
const MIN_EXCESS: f64 = 2.0;
const MIN_EXCESS_SHARE: f64 = 0.05;

/// The runs that find the peaks of work. Their output has the seconds of each since the start.
pub(crate) struct WorkPeaks(Scenario);

impl WorkPeaks {
    /// Returns `None` if every moment is like any other.
    pub(crate) fn of(scenario: &Scenario) -> Option<Self> {
        let mut scenario =
            (!scenario.with_timed_batches().has_constant_traffic()).then(|| scenario.clone())?;
        scenario.remove_incidents();
        Some(Self(scenario))
    }

    pub(crate) fn times(output: &[Option<f64>]) -> Vec<Time> {
        output
            .iter()
            .flatten()
            .map(|&seconds| Time::ZERO + Span::from_secs(seconds as u64))
            .collect()
    }

    /// Returns the length of the runs, given the `starts` that need no measurement. Later days of a long run
    /// repeat these, so only chance could put a peak there.
    fn length(&self, starts: &[Time]) -> Span {
        let outages: Vec<_> =
            starts.iter().map(|&from| Window { from, until: from + HOUR }).collect();
        length_for(&self.0, &outages).unwrap_or(self.0.length).min(self.0.length)
    }

    fn observe(
        &self,
        seed: u64,
        length: Span,
        should_continue: ShouldContinue<'_>,
    ) -> Result<HeldFaxes, RunStopped> {
        let scenario = Scenario { seed, length, ..self.0.clone() };
        let mut observer = HeldFaxes {
            holders: BTreeMap::new(),
            is_random: scenario
                .traffic
                .iter()
                .map(|traffic| !matches!(traffic.arrivals, Arrivals::At { .. }))
                .collect(),
            series: vec![WorkSeries::default(); scenario.hosts().len() + 1],
            deliveries: vec![Vec::new(); scenario.traffic.len()],
        };
        simulation::measure_probes(&scenario, &[], None, &mut observer, &mut |_| {
            should_continue()
        })?;
        Ok(observer)
    }

    /// Adds to the `known` times those of each source's largest backlogs that both `runs` have, and one
    /// while its largest batch goes out.
    fn add_backlogs(&self, runs: [&HeldFaxes; 2], known: &mut Vec<Time>) {
        let bursts = Peaks::of(&self.0).largest_bursts();
        for source in 0..self.0.traffic.len() {
            let [mut backlogs, confirming] = runs.map(|run| Backlog::all(&run.deliveries[source]));
            let confirming: Vec<_> = confirming.iter().map(Backlog::window).collect();
            backlogs.retain(|backlog| overlaps_any(backlog.window(), &confirming));
            for backlog in Backlog::largest(&backlogs) {
                for start in backlog.outage_starts() {
                    let minute = whole_minute(start);
                    if !known.iter().any(|&time| (time..=time + MIN_SPACING).contains(&minute)) {
                        known.push(minute);
                    }
                }
            }
            let own_bursts = bursts.iter().filter(|(owner, _)| *owner == source);
            let due = own_bursts.map(|(_, burst)| burst.window).min_by_key(|window| window.from);
            if let Some(middle) = middle_of_largest_batch(&runs[0].deliveries[source], due) {
                let minute =
                    whole_minute(middle.from + Span::from_nanos(middle.length().as_nanos() / 2));
                // A longer batch is a backlog, which has a time in every hour.
                if !known.iter().any(|time| (middle.from..=minute).contains(time))
                    && middle.length() < HOUR
                {
                    known.push(minute);
                }
            }
        }
    }
}

impl KeyedRun for WorkPeaks {
    type Output = RunRow;

    fn case_key(&self) -> String {
        hash_of(&[&"work peaks", &SimulatedSite(&self.0)])
    }

    fn seed(&self) -> u64 {
        SEEDS[0]
    }

    fn scenario(&self) -> Cow<'_, Scenario> {
        Cow::Borrowed(&self.0)
    }

    fn simulate(&self, should_continue: ShouldContinue<'_>) -> Result<Self::Output, RunStopped> {
        let mut known = outage_starts(&self.0, Some(HOUR), TimeHints::default());
        let length = self.length(&known);
        let first = Measured::by(|| self.observe(SEEDS[0], length, should_continue))?;
        let mut observe = |seed: u64| {
            if first.is_exact {
                Ok(first.value.clone())
            } else {
                self.observe(seed, length, should_continue)
            }
        };
        let second = observe(SEEDS[1])?;
        let mut confirming = Vec::new();
        let count = known.len();
        for (index, pair) in first.value.series.iter().zip(&second.series).enumerate() {
            let peak = common_peak(pair.into(), self.0.measured_window());
            let Some(peak) = peak.filter(|&peak| is_higher(pair.into(), peak, &known)) else {
                continue;
            };
            if confirming.is_empty() {
                confirming = vec![observe(SEEDS[2])?.series, observe(SEEDS[3])?.series];
            }
            if is_higher([&confirming[0][index], &confirming[1][index]], peak, &known) {
                known.push(peak);
            }
        }
        self.add_backlogs([&first.value, &second], &mut known);
        known[count..].stable_sort();
        Ok(known[count..].iter().map(|time| Some(time.as_secs_f64())).collect())
    }
}

fn whole_minute(time: Time) -> Time {
    Time::ZERO + Span::from_secs(time.as_secs_f64() as u64 / 60 * 60)
}

fn overlaps_any(window: Window, others: &[Window]) -> bool {
    others.iter().any(|other| other.intersection(window).is_some())
}

/// Returns the first time in `run` at which the lower of two `series` is highest.
fn common_peak(series: [&WorkSeries; 2], run: Window) -> Option<Time> {
    let times = series.iter().flat_map(|series| &series.0).map(|&(time, _)| time);
    let level = |time: Time| series[0].level_at(time).all.min(series[1].level_at(time).all);
    times.filter(|&time| run.contains(time)).max_by_key(|&time| (level(time), Reverse(time)))
}

/// Returns whether the mean of two `series` is clearly higher at `peak` than at all `known` times.
fn is_higher(series: [&WorkSeries; 2], peak: Time, known: &[Time]) -> bool {
    let level =
        |time: Time| f64::from(series[0].level_at(time).all + series[1].level_at(time).all) / 2.0;
    let random = f64::from(series[0].level_at(peak).random + series[1].level_at(peak).random) / 2.0;
    let margin = (MIN_DEVIATIONS * random.sqrt())
        .max(MIN_EXCESS)
        .max(MIN_EXCESS_SHARE * (level(peak) - random));
    known.iter().all(|&time| level(peak) - level(time) > margin)
}

/// A number of faxes.
#[derive(Clone, Copy, Default)]
struct WorkLevel {
    all: u32,
    /// Those that arrive at random times.
    random: u32,
}

/// The level at each multiple of [`STEP`] before which it has changed.
#[derive(Clone, Default)]
struct WorkSeries(Vec<(Time, WorkLevel)>);

impl WorkSeries {
    fn change(&mut self, now: Time, difference: i32, is_random: bool) {
        let sample = Time::ZERO + STEP * (now.as_nanos() / STEP.as_nanos() + 1);
        let mut level = self.0.last().map_or_default(|&(_, level)| level);
        level.all = level.all.saturating_add_signed(difference);
        if is_random {
            level.random = level.random.saturating_add_signed(difference);
        }
        self.0.pop_if(|(time, _)| *time == sample);
        self.0.push((sample, level));
    }

    fn level_at(&self, time: Time) -> WorkLevel {
        self.0[..self.0.partition_point(|&(sample, _)| sample <= time)]
            .last()
            .map_or_default(|&(_, level)| level)
    }
}

/// Counts the unfinished faxes that each server has accepted, and last those of the whole site.
#[derive(Clone)]
struct HeldFaxes {
    /// The index of the server of each unfinished fax, once it has one, and whether its source is random.
    holders: BTreeMap<JobId, (Option<usize>, bool)>,
    /// Whether the faxes of each source arrive at random times.
    is_random: Vec<bool>,
    series: Vec<WorkSeries>,
    /// The faxes of each source that have arrived.
    deliveries: Vec<Vec<Delivery>>,
}

impl Observer for HeldFaxes {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        let site = self.series.len() - 1;
        match *event {
            TraceEvent::Offered { job, source, counted: true, .. } => {
                let is_random = self.is_random[source as usize];
                self.holders.insert(job, (None, is_random));
                self.series[site].change(now, 1, is_random);
            }
            TraceEvent::Accepted { server, job } => {
                if let Some((holder @ None, is_random)) = self.holders.get_mut(&job) {
                    self.series[*holder.insert(server.index())].change(now, 1, *is_random);
                }
            }
            TraceEvent::Settled(job) if job.outcome.is_some() => {
                let Some((holder, is_random)) = self.holders.remove(&job.job) else { return };
                for index in holder.into_iter().chain([site]) {
                    self.series[index].change(now, -1, is_random);
                }
            }
            _ => {}
        }
    }

    fn reckon(&mut self, _: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        if let Some(spent) = &breakdown.spent_until_destination {
            let at = (job.arrived + spent.total()).max(breakdown.due);
            self.deliveries[job.source as usize]
                .push(Delivery { at, delay: at.since(breakdown.due) });
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }
}
