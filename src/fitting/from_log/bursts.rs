//! Fits bursts to arrival times alone.
//!
//! Some faxes arrive singly, and the others in bursts that start at random. The sizes of the bursts
//! have a gamma distribution, and their faxes follow each other at regular or at random intervals.
//! For each shape of that distribution, weighted least squares find the combination whose `bunching`
//! is closest to that of the log. Bunching says little about the rare large bursts, so the shape is
//! then chosen by the lines that the arrivals need.

use std::sync::{LazyLock, Mutex, PoisonError};

use super::arrivals::{Arrivals, DAY_SECS};
use super::bunching::{Bunching, HOUR_SECS, MEASURES, Measures, ORDERS, WIDTHS, measure_hour};
use crate::base::engine::{RandomStream, RandomStreams, choose_weighted};

/// The sizes that a burst can have.
const SIZES: [u32; 29] = [
    2, 3, 4, 5, 6, 7, 8, 10, 12, 14, 17, 20, 24, 29, 35, 42, 50, 60, 72, 86, 100, 120, 150, 180,
    220, 270, 330, 400, 500,
];
/// The shape parameters of the sizes, from widely scattered to nearly constant.
const SHAPES: [f64; 7] = [0.5, 1.0, 2.0, 4.0, 10.0, 40.0, 200.0];
/// The ratio between the mean sizes that are tried.
const MEAN_SIZE_STEP: f64 = 1.07;
/// The mean intervals that are tried, in seconds.
const INTERVALS: [f64; 26] = [
    0.5, 1.0, 1.5, 2.0, 2.5, 3.0, 4.0, 5.0, 6.0, 7.0, 8.0, 10.0, 12.0, 15.0, 18.0, 21.0, 25.0,
    30.0, 36.0, 43.0, 50.0, 60.0, 75.0, 90.0, 120.0, 180.0,
];
/// A longer burst is a change of the hourly rate.
const MAX_BURST_SECS: f64 = 3_600.0;
/// A size with a smaller share of the faxes in bursts is left out.
const MIN_SIZE_SHARE: f64 = 0.005;
/// The relative error of the measures that are computed from samples of bursts.
const SAMPLE_ERROR: f64 = 0.02;
/// Bunching is significant from this many standard deviations of that of Poisson arrivals.
const MIN_DEVIATIONS: f64 = 4.0;
/// For two widths of bin, the fewest extra neighbours per fax that matter. A rate that rises or
/// falls within the hour gives fewer.
const MIN_NEIGHBOURS: [(u32, f64); 2] = [(60, 0.1), (240, 0.3)];
/// Fewer faxes do not show a pattern.
const MIN_FAXES: usize = 50;
/// The fewest faxes that are generated for that comparison.
const MIN_GENERATED_FAXES: usize = 100_000;
/// Bursts that overlapped in a queue look like one. A fit is corrected for that this many times, by
/// comparing the log with what it would show of the fitted bursts.
const QUEUE_CORRECTIONS: u32 = 2;

/// The time between consecutive faxes of a burst.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Spacing {
    pub(super) mean_secs: f64,
    /// Whether it is exponential rather than constant.
    pub(super) is_random: bool,
}

impl Spacing {
    fn sample(self, stream: &mut RandomStream) -> f64 {
        self.mean_secs * if self.is_random { -libm::log(stream.unit_open()) } else { 1.0 }
    }
}

/// Bursts, of which single faxes are a special case.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct FittedBursts {
    /// Each size with the number of bursts that have it, in a log such as the fitted one.
    pub(super) sizes: Vec<(u32, f64)>,
    pub(super) spacing: Spacing,
}

/// The fits that have been made for a log. Its model, its test and its warnings need the same ones, and they take nearly
/// all the time of fitting.
#[derive(Default)]
pub(super) struct BurstFits(Mutex<Vec<(Arrivals, Option<FittedBursts>)>>);

impl BurstFits {
    /// Fits bursts to `arrivals`. Returns `None` if they are no more bunched than Poisson arrivals.
    pub(super) fn of(&self, arrivals: &Arrivals) -> Option<FittedBursts> {
        let mut fits = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, fit)) = fits.iter().find(|(known, _)| known == arrivals) {
            return fit.clone();
        }
        let fit = FittedBursts::fit(arrivals);
        fits.push((arrivals.clone(), fit.clone()));
        fit
    }
}

impl FittedBursts {
    fn fit(arrivals: &Arrivals) -> Option<Self> {
        let hours = arrivals.steady_hours();
        let bunching = Bunching::new(&hours);
        if hours.iter().map(Vec::len).sum::<usize>() < MIN_FAXES || !is_significant(&bunching) {
            return None;
        }
        let weights: Measures = std::array::from_fn(|index| {
            let error = SAMPLE_ERROR * bunching.measures[index];
            let variance = bunching.variances[index].max(bunching.poisson_variances[index]);
            let is_resolved = arrivals.has_seconds || WIDTHS[index / ORDERS] >= 60;
            f64::from(is_resolved) / (variance + error * error)
        });
        let max_size = 2 * hours.iter().map(Vec::len).max()? as u32;
        let faxes = arrivals.seconds.len() as f64;
        let corrections = if arrivals.queue_lines.is_some() { QUEUE_CORRECTIONS } else { 0 };
        let fit_shape = |distributions: &Vec<Shares>| {
            let mut target = bunching.measures;
            let mut fit = Self::closest(distributions, (&target, &weights), max_size, faxes)?;
            for _ in 0..corrections {
                let logged =
                    Bunching::new(&arrivals.as_logged(fit.generate(arrivals)).steady_hours());
                for ((target, wanted), got) in
                    target.iter_mut().zip(bunching.measures).zip(logged.measures)
                {
                    *target *= if wanted > 0.0 && got > 0.0 {
                        (wanted / got).clamp(0.25, 4.0)
                    } else {
                        1.0
                    };
                }
                let weights = std::array::from_fn(|index| {
                    let ratio = bunching.measures[index] / target[index];
                    weights[index] * if ratio > 0.0 { ratio * ratio } else { 1.0 }
                });
                fit = Self::closest(distributions, (&target, &weights), max_size, faxes)?;
            }
            Some(fit)
        };
        let fits = SIZE_DISTRIBUTIONS.iter().filter_map(fit_shape);
        let logged = arrivals.lines_needed();
        let rated = fits.map(|fit| {
            let generated = arrivals.as_logged(fit.generate(arrivals)).lines_needed();
            (generated.iter().zip(logged).map(|(a, b)| (a - b) * (a - b)).sum::<f64>(), fit)
        });
        rated.min_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, fit)| fit)
    }

    /// Returns the bursts with one of `distributions` whose measures are closest to `observed`, in a
    /// log of `faxes` faxes.
    fn closest(
        distributions: &[Shares],
        (observed, weights): (&Measures, &Measures),
        max_size: u32,
        faxes: f64,
    ) -> Option<Self> {
        let mut best: Option<(f64, f64, Shares, Spacing)> = None;
        for sample in SAMPLES.iter() {
            let size_count =
                SIZES.partition_point(|size| *size <= max_size).min(sample.by_size.len());
            for mut shares in distributions.iter().copied() {
                shares[size_count..].fill(0.0);
                let Some(expected) = sample.mixture(&mut shares) else { continue };
                let (fraction, distance) = scale_to(&expected, observed, weights);
                if best.is_none_or(|best| distance < best.0) {
                    best = Some((distance, fraction, shares, sample.spacing));
                }
            }
        }
        let (_, fraction, shares, spacing) = best?;
        let in_bursts = SIZES.into_iter().zip(shares).map(|(size, share)| (size, fraction * share));
        let count = |(size, share): (u32, f64)| {
            (size, (faxes * share / f64::from(size) * 100.0).round() / 100.0)
        };
        let sizes = [(1, 1.0 - fraction)].into_iter().chain(in_bursts).map(count);
        let bursts = Self { sizes: sizes.filter(|it| it.1 > 0.0).collect(), spacing };
        (bursts.mean_size() > 1.0).then_some(bursts)
    }

    /// Generates arrival times with these bursts, for several copies of the days of `arrivals`. Each
    /// day has its logged volume, and the log's mean pattern of hours.
    fn generate(&self, arrivals: &Arrivals) -> Vec<u64> {
        let mut stream = RandomStreams::new(1, 0).stream("generated bursts");
        let days = arrivals.seconds.chunk_by(|a, b| a / DAY_SECS == b / DAY_SECS).map(<[_]>::len);
        let copies = MIN_GENERATED_FAXES.div_ceil(arrivals.seconds.len());
        let mut seconds = Vec::new();
        for (day, volume) in (0..).zip(std::iter::repeat_n(days, copies).flatten()) {
            let first = seconds.len();
            while seconds.len() < first + volume {
                let example =
                    arrivals.seconds[stream.below(arrivals.seconds.len() as u32) as usize];
                let hour = day * DAY_SECS + example % DAY_SECS - example % u64::from(HOUR_SECS);
                let mut at = hour as f64 + stream.unit_open() * f64::from(HOUR_SECS);
                for _ in 0..choose_weighted(&self.sizes, &mut stream) {
                    seconds.push(at as u64);
                    at += self.spacing.sample(&mut stream);
                }
            }
            // A burst of the day before may last past midnight.
            let first_of_day = seconds[..first].partition_point(|&second| second < day * DAY_SECS);
            seconds[first_of_day..].sort_unstable();
        }
        seconds
    }

    /// Returns the mean of `value` over the sizes.
    fn mean(&self, value: fn(f64) -> f64) -> f64 {
        let sum = self.sizes.iter().map(|(size, count)| value(f64::from(*size)) * count);
        sum.sum::<f64>() / self.sizes.iter().map(|it| it.1).sum::<f64>()
    }

    pub(super) fn mean_size(&self) -> f64 {
        self.mean(|size| size)
    }

    /// Returns the ratio of the variance to the mean of the number of faxes in a long period.
    pub(super) fn dispersion(&self) -> f64 {
        self.mean(|size| size * size) / self.mean_size()
    }
}

fn is_significant(bunching: &Bunching) -> bool {
    MIN_NEIGHBOURS.into_iter().any(|(width, min_neighbours)| {
        let index = WIDTHS.partition_point(|it| *it < width) * ORDERS;
        let chance = MIN_DEVIATIONS * bunching.poisson_variances[index].sqrt();
        bunching.measures[index] >= chance.max(min_neighbours)
    })
}

/// Returns the factor from 0 to 1 that brings `expected` closest to `observed`, and the remaining
/// squared distance.
fn scale_to(expected: &Measures, observed: &Measures, weights: &Measures) -> (f64, f64) {
    let product = |a: &Measures, b: &Measures| {
        (0..MEASURES).map(|index| weights[index] * a[index] * b[index]).sum::<f64>()
    };
    let cross = product(expected, observed);
    let own = product(expected, expected);
    let factor = (cross / own).clamp(0.0, 1.0);
    (factor, product(observed, observed) - 2.0 * factor * cross + factor * factor * own)
}

/// For each of [`SIZES`], its share of the faxes in bursts.
type Shares = [f64; SIZES.len()];

/// For each of [`SHAPES`], the distributions with each mean.
static SIZE_DISTRIBUTIONS: LazyLock<[Vec<Shares>; SHAPES.len()]> = LazyLock::new(|| {
    let max_mean = f64::from(SIZES[SIZES.len() - 1]);
    let means = std::iter::successors(Some(1.5), |mean| Some(mean * MEAN_SIZE_STEP));
    let means = means.take_while(|mean| *mean < max_mean);
    SHAPES.map(|shape| means.clone().map(|mean| gamma_shares(mean, shape)).collect())
});

/// Returns the shares for sizes that exceed 1 by a gamma variable.
fn gamma_shares(mean: f64, shape: f64) -> Shares {
    let size_at = |index: usize| f64::from(SIZES[index.min(SIZES.len() - 1)]);
    let mut shares: Shares = std::array::from_fn(|index| {
        let below = index.checked_sub(1).map_or(1.0, size_at);
        let excess = (size_at(index) - 1.0) / (mean - 1.0);
        let density = libm::exp((shape - 1.0) * libm::log(excess) - shape * (excess - 1.0));
        density * (size_at(index + 1) - below) * size_at(index)
    });
    let sum: f64 = shares.iter().sum();
    for share in &mut shares {
        *share = Some(*share / sum).filter(|it| *it >= MIN_SIZE_SHARE).unwrap_or(0.0);
    }
    shares
}

/// The measures per fax of bursts with one spacing.
struct Sample {
    spacing: Spacing,
    /// For the first of [`SIZES`], as far as a burst is not too long.
    by_size: Vec<Measures>,
}

static SAMPLES: LazyLock<Vec<Sample>> = LazyLock::new(|| {
    let spaced = INTERVALS.into_iter().flat_map(|secs| [(secs, false), (secs, true)]);
    let spacings = [(0.0, false)].into_iter().chain(spaced);
    spacings.map(|(mean_secs, is_random)| Sample::new(Spacing { mean_secs, is_random })).collect()
});

impl Sample {
    fn new(spacing: Spacing) -> Self {
        let sizes =
            SIZES.into_iter().filter(|size| f64::from(*size) * spacing.mean_secs <= MAX_BURST_SECS);
        Self { spacing, by_size: sizes.map(|size| measure_bursts(size, spacing)).collect() }
    }

    /// Scales `shares` to a sum of 1, and returns the measures of bursts with these shares. Returns
    /// `None` if most of the shares are missing.
    fn mixture(&self, shares: &mut Shares) -> Option<Measures> {
        let sum = Some(shares.iter().sum::<f64>()).filter(|sum| *sum > 0.5)?;
        let mut mixture = [0.0; MEASURES];
        for (share, measures) in shares.iter_mut().zip(&self.by_size).filter(|it| *it.0 > 0.0) {
            *share /= sum;
            mixture.iter_mut().zip(measures).for_each(|(sum, measure)| *sum += *share * measure);
        }
        Some(mixture)
    }
}

/// Returns the measures per fax of bursts of `size` that start at times spread over the hour.
fn measure_bursts(size: u32, spacing: Spacing) -> Measures {
    /// Its multiples spread evenly over any interval.
    const GOLDEN_RATIO: f64 = 0.618_033_988_749_895;
    let bursts = (6_000 / size).max(64);
    // Every spacing gets the same random numbers, so that chance favours none.
    let mut stream = RandomStreams::new(1, 0).stream("bursts");
    let mut sums = [0.0; MEASURES];
    let mut seconds = Vec::new();
    for burst in 0..bursts {
        let mut at =
            (f64::from(burst) * GOLDEN_RATIO).fract() * f64::from(HOUR_SECS) + stream.unit_open();
        seconds.clear();
        for _ in 0..size {
            seconds.push(at as u32);
            at += spacing.sample(&mut stream);
        }
        for hour in seconds.chunk_by_mut(|a, b| a / HOUR_SECS == b / HOUR_SECS) {
            for second in hour.iter_mut() {
                *second %= HOUR_SECS;
            }
            sums.iter_mut().zip(measure_hour(hour)).for_each(|(sum, measure)| *sum += measure);
        }
    }
    sums.map(|sum| sum / f64::from(bursts * size))
}
