//! A percentile of all durations of several runs. The mean of the runs' own percentiles can be several times too
//! high or too low if the runs differ, as they do with outages or busy days.
//!
//! Everything follows from the share of the durations within a limit, which is [pooled](super::estimate) like any
//! other fraction, with whole runs as the independent units. The interval has the limits that this share cannot
//! decide (Francisco and Fuller 1991, Annals of Statistics 19, 454-469). A limit on a percentile and the equivalent
//! limit on a share therefore always agree.

use super::estimate::{Estimate, Observation, PooledSample};
use super::histogram::{Bucket, Histogram};
use super::interval::{Interval, MeanEstimate};

const NANOS_PER_SECOND: f64 = 1e9;

/// The slope of the percentile against the share is taken over this many standard errors on either side (Woodruff
/// 1952, Journal of the American Statistical Association 47, 635-646).
const SLOPE_ERRORS: f64 = 2.0;

/// The durations of one run.
#[derive(Clone, Copy, Debug)]
struct Run<'h> {
    percentile: f64,
    histogram: &'h Histogram,
}

/// A number of seconds with its bucket.
#[derive(Clone, Copy)]
struct Limit {
    seconds: f64,
    bucket: Bucket,
    edges: [f64; 2],
    /// Whether a duration that equals the limit is within it.
    is_inclusive: bool,
}

impl Limit {
    fn new(seconds: f64, is_inclusive: bool) -> Self {
        let bucket = Bucket::of_seconds(seconds);
        Self { seconds, bucket, edges: [bucket.lower_edge(), bucket.upper_edge()], is_inclusive }
    }
}

impl Run<'_> {
    /// Returns the share of the durations within `limit`. Those of a bucket count as evenly spread on either side of
    /// the run's own percentile, which has the share `level`.
    fn share_within(self, limit: Limit, level: f64) -> Observation {
        let count = self.histogram.count() as f64;
        let [mut before, mut after] =
            self.histogram.counts_around(limit.bucket).map(|total| total as f64 / count);
        let [mut from, mut until] = limit.edges;
        let value = if self.percentile.total_cmp(&limit.seconds).is_eq() {
            if limit.is_inclusive { after } else { before }
        } else {
            if from < self.percentile && self.percentile < limit.seconds {
                from = self.percentile;
                before = level.clamp(before, after);
            } else if limit.seconds < self.percentile && self.percentile <= until {
                until = self.percentile;
                after = level.clamp(before, after);
            }
            if limit.seconds < until {
                before + (after - before) * (limit.seconds - from) / (until - from)
            } else {
                after
            }
        };
        Observation { value, weight: Some(count) }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct PooledPercentile<'h> {
    /// The share of the durations that do not exceed the percentile, such as 0.95.
    level: f64,
    /// `None` for a run without durations. At least one run has some.
    runs: Vec<Option<Run<'h>>>,
}

impl<'h> PooledPercentile<'h> {
    /// Takes the own percentile and the histogram of each run. Returns `None` if no run has a percentile, or if
    /// one lacks its histogram.
    pub(crate) fn new(
        level: f64,
        runs: impl IntoIterator<Item = (Option<f64>, Option<&'h Histogram>)>,
    ) -> Option<Self> {
        let mut pooled = Self { level, runs: Vec::new() };
        for (percentile, histogram) in runs {
            pooled.runs.push(match percentile {
                Some(percentile) => Some(Run { percentile, histogram: histogram? }),
                None => None,
            });
        }
        pooled.runs.iter().any(Option::is_some).then_some(pooled)
    }

    /// Estimates the share of the durations up to `seconds`, or below that unless it `is_inclusive`.
    pub(crate) fn share_within(&self, seconds: f64, is_inclusive: bool) -> Estimate {
        let limit = Limit::new(seconds, is_inclusive);
        let shares = self.runs.iter().flatten().map(|run| run.share_within(limit, self.level));
        shares.collect::<PooledSample>().estimate(true)
    }

    /// Returns the lowest and the highest of the runs' own percentiles. The pooled one lies between them.
    fn own_range(&self) -> Interval {
        let percentiles = self.runs.iter().flatten().map(|run| run.percentile);
        Interval {
            low: percentiles.clone().fold(f64::INFINITY, f64::min),
            high: percentiles.fold(0.0, f64::max),
        }
    }

    fn whole_range(&self) -> Interval {
        let edges = self.runs.iter().flatten().map(|run| run.histogram.upper_edge());
        Interval { low: 0.0, high: edges.fold(0.0, f64::max) }
    }

    /// Returns the least duration in `range` within which the pooled share reaches `level`.
    fn duration_at(&self, level: f64, range: Interval) -> f64 {
        first_in(range, &|seconds| self.share_within(seconds, true).value() >= Some(level))
    }

    pub(crate) fn value(&self) -> f64 {
        self.duration_at(self.level, self.own_range())
    }

    fn do_runs_agree(&self) -> bool {
        let Interval { low, high } = self.own_range();
        low.total_cmp(&high).is_eq()
    }

    /// Returns the value with its confidence interval. That ends at the longest duration if the runs have too few
    /// to bound the percentile.
    pub(crate) fn at_confidence(&self, confidence: f64) -> MeanEstimate {
        let count = self.runs.iter().flatten().count();
        let value = self.value();
        let mean = MeanEstimate { count, value, interval: None };
        if count == 1 {
            return mean;
        }
        if self.do_runs_agree() {
            return mean.without_error();
        }
        let share_bounds = |seconds| {
            let share = self.share_within(seconds, true).at_confidence(confidence);
            share.and_then(|share| share.interval).expect("several runs have durations")
        };
        let below = Interval { high: value, ..self.whole_range() };
        let above = Interval { low: value, ..self.whole_range() };
        let low = first_in(below, &|seconds| share_bounds(seconds).high >= self.level);
        let high = first_in(above, &|seconds| share_bounds(seconds).low >= self.level);
        // Many faxes may take exactly the same time, anywhere in a bucket.
        let interval = Interval {
            low: Bucket::of_seconds(low).lower_edge(),
            high: Bucket::of_seconds(high).upper_edge(),
        };
        MeanEstimate { interval: Some(interval), ..mean }
    }

    /// Returns a stand-in for each run. Pooled, these have the value and the standard error of the percentile, so
    /// alternatives can be paired run by run as in any other metric.
    pub(crate) fn linearised(&self) -> Vec<Option<Observation>> {
        let value = self.value();
        let pooled = self.share_within(value, true);
        let share = pooled.value().expect("a run has durations");
        let slope = self.slope(pooled.moments.standard_error().unwrap_or(0.0));
        let limit = Limit::new(value, true);
        let stand_in = |run: Run<'_>| {
            let own = run.share_within(limit, self.level);
            Observation { value: value + slope * (share - own.value), ..own }
        };
        self.runs.iter().map(|run| run.map(stand_in)).collect()
    }

    /// Returns the seconds by which the percentile rises with its level, around a share with this standard error.
    fn slope(&self, share_error: f64) -> f64 {
        let lower = (self.level - SLOPE_ERRORS * share_error).max(0.0);
        let upper = (self.level + SLOPE_ERRORS * share_error).min(1.0);
        if upper <= lower || self.do_runs_agree() {
            return 0.0;
        }
        let range = self.whole_range();
        (self.duration_at(upper, range) - self.duration_at(lower, range)) / (upper - lower)
    }
}

/// Returns the point of `range` from which `holds` is true, or else its end. The search is over whole nanoseconds, so
/// that equal percentiles come out equal whatever their ranges.
fn first_in(range: Interval, holds: &dyn Fn(f64) -> bool) -> f64 {
    if range.low >= range.high || holds(range.low) {
        return range.low;
    }
    let mut low = (range.low * NANOS_PER_SECOND) as u64;
    let mut high = (range.high * NANOS_PER_SECOND).ceil() as u64;
    while high - low > 1 {
        let middle = u64::midpoint(low, high);
        if holds(middle as f64 / NANOS_PER_SECOND) { high = middle } else { low = middle }
    }
    (high as f64 / NANOS_PER_SECOND).min(range.high)
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _};
    use rand_chacha::ChaCha8Rng;

    use super::*;

    fn exact_percentile(mut nanos: Vec<u64>, level: f64) -> f64 {
        nanos.sort_unstable();
        nanos[(level * nanos.len() as f64).ceil() as usize - 1] as f64 / 1e9
    }

    fn summarise(runs: &[Vec<u64>], level: f64) -> Vec<(f64, Histogram)> {
        let mut summaries = Vec::new();
        for nanos in runs {
            let counts = nanos.iter().map(|&nanos| (Bucket::of_nanos(nanos), 1)).collect();
            let histogram = Histogram::from_counts(counts).unwrap();
            summaries.push((exact_percentile(nanos.clone(), level), histogram));
        }
        summaries
    }

    fn pool(summaries: &[(f64, Histogram)], level: f64) -> PooledPercentile<'_> {
        let runs = summaries.iter().map(|(own, histogram)| (Some(*own), Some(histogram)));
        PooledPercentile::new(level, runs).unwrap()
    }

    /// Returns runs of different sizes, whose exponential durations have means from 10 s to 1,000 s.
    fn uneven_runs(seed: u64) -> Vec<Vec<u64>> {
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let mut runs = Vec::new();
        for _ in 0..random.random_range(1..12) {
            let mean = libm::pow(10.0, random.random_range(10.0..12.0));
            let count = random.random_range(1..300);
            let durations = (0..count).map(|_| -mean * libm::log(random.random::<f64>()));
            runs.push(durations.map(|nanos| nanos as u64).collect());
        }
        runs
    }

    #[test]
    fn value_is_within_two_percent_of_a_recount() {
        for seed in 0..30 {
            let runs = uneven_runs(seed);
            for level in [0.5, 0.95, 0.99] {
                let summaries = summarise(&runs, level);
                let pooled = pool(&summaries, level);
                let error = pooled.value() / exact_percentile(runs.concat(), level) - 1.0;
                assert!(error.abs() <= 0.02, "seed {seed}, level {level}: {error}");

                let stand_ins: PooledSample = pooled.linearised().into_iter().flatten().collect();
                let mean = stand_ins.estimate(false).value().unwrap();
                assert!((mean / pooled.value() - 1.0).abs() < 1e-9, "seed {seed}, level {level}");
            }
        }
    }

    #[test]
    fn constant_duration_is_exact_and_meets_any_limit_above_it() {
        let summaries = summarise(&vec![vec![120_300_000_000; 100]; 5], 0.95);
        let pooled = pool(&summaries, 0.95);
        let interval = pooled.at_confidence(0.95).interval;
        assert_eq!(interval, Some(Interval { low: 120.3, high: 120.3 }));
        let is_met = |seconds, is_inclusive| {
            pooled.share_within(seconds, is_inclusive).value() >= Some(0.95)
        };
        assert!(is_met(120.3, true) && is_met(120.4, false));
        assert!(!is_met(120.3, false) && !is_met(120.2, true));
    }
}
