//! A histogram of durations that is small enough to be saved with every run.
//!
//! No bucket is wider than 2 % of its values. A bucket includes its upper edge, and the edges are round decimal
//! numbers of seconds, so that the count within a limit such as 30 min is exact.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// Each duration up to this many nanoseconds has a bucket of its own.
const LAST_EXACT: u64 = 100;

/// The three leading digits advance by 2 up to 200, by 4 up to 500, and by 10 up to 1,000.
const BUCKETS_PER_DECADE: u64 = 50 + 75 + 50;

/// Starts a number of empty buckets in the text of a histogram.
const GAP_MARK: char = '>';

/// A range of durations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Bucket(u16);

impl Bucket {
    pub(crate) const fn of_nanos(nanos: u64) -> Self {
        if nanos <= LAST_EXACT {
            return Self(nanos as u16);
        }
        let decade = (nanos - 1).ilog10() - 2;
        let position = match (nanos - 1) / 10_u64.pow(decade) {
            digits @ ..200 => (digits - 100) / 2,
            digits @ 200..500 => 50 + (digits - 200) / 4,
            digits => 125 + (digits - 500) / 10,
        };
        Self((LAST_EXACT + 1 + decade as u64 * BUCKETS_PER_DECADE + position) as u16)
    }

    pub(crate) fn of_seconds(seconds: f64) -> Self {
        Self::of_nanos((seconds * 1e9).round() as u64)
    }

    /// Returns the longest duration in the bucket, in seconds.
    pub(crate) fn upper_edge(self) -> f64 {
        let Some(index) = u64::from(self.0).checked_sub(LAST_EXACT + 1) else {
            return f64::from(self.0) / 1e9;
        };
        let digits = match index % BUCKETS_PER_DECADE + 1 {
            steps @ ..=50 => 100 + 2 * steps,
            steps @ 51..=125 => 200 + 4 * (steps - 50),
            steps => 500 + 10 * (steps - 125),
        };
        (u128::from(digits) * 10_u128.pow((index / BUCKETS_PER_DECADE) as u32)) as f64 / 1e9
    }

    pub(crate) fn lower_edge(self) -> f64 {
        Self(self.0.saturating_sub(1)).upper_edge()
    }
}

/// The buckets that have durations, in order, each with the count up to and including it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub(crate) struct Histogram(Arc<[(Bucket, u64)]>);

impl Histogram {
    /// Returns `None` if there are no `counts`. They may have any order, and repeat a bucket.
    pub(crate) fn from_counts(mut counts: Vec<(Bucket, u64)>) -> Option<Self> {
        counts.sort_unstable();
        let mut totals = Vec::new();
        let mut total: u64 = 0;
        for same_bucket in counts.chunk_by(|first, second| first.0 == second.0) {
            for (_, count) in same_bucket {
                total = total.checked_add(*count)?;
            }
            totals.push((same_bucket[0].0, total));
        }
        (total > 0).then(|| Self(totals.into()))
    }

    pub(crate) fn count(&self) -> u64 {
        self.0[self.0.len() - 1].1
    }

    /// Returns the number of durations before `bucket`, and the number up to its end.
    pub(crate) fn counts_around(&self, bucket: Bucket) -> [u64; 2] {
        let position = self.0.partition_point(|&(own, _)| own < bucket);
        let before = position.checked_sub(1).map_or(0, |previous| self.0[previous].1);
        match self.0.get(position) {
            Some(&(own, total)) if own == bucket => [before, total],
            _ => [before, before],
        }
    }

    /// Returns a number of seconds that no duration exceeds.
    pub(crate) fn upper_edge(&self) -> f64 {
        self.0[self.0.len() - 1].0.upper_edge()
    }
}

/// Writes the count of each bucket, as in `>1612 3 5 >2 1`. The text starts with a gap, even an empty one.
impl fmt::Display for Histogram {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Bucket(mut next) = self.0[0].0;
        write!(formatter, "{GAP_MARK}{next}")?;
        let mut before = 0;
        for &(Bucket(index), total) in self.0.iter() {
            if index > next {
                write!(formatter, " {GAP_MARK}{}", index - next)?;
            }
            write!(formatter, " {}", total - before)?;
            next = index + 1;
            before = total;
        }
        Ok(())
    }
}

#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error("this is not a histogram")]
pub(crate) struct InvalidHistogram;

impl FromStr for Histogram {
    type Err = InvalidHistogram;

    fn from_str(text: &str) -> Result<Self, InvalidHistogram> {
        if !text.starts_with(GAP_MARK) {
            return Err(InvalidHistogram);
        }
        let mut counts = Vec::new();
        let mut next = Bucket(0);
        for word in text.split(' ') {
            if next > Bucket::of_nanos(u64::MAX) {
                return Err(InvalidHistogram);
            }
            if let Some(gap) = word.strip_prefix(GAP_MARK) {
                next.0 = next.0.saturating_add(gap.parse().map_err(|_| InvalidHistogram)?);
            } else {
                counts.push((next, word.parse().map_err(|_| InvalidHistogram)?));
                next.0 += 1;
            }
        }
        Self::from_counts(counts).ok_or(InvalidHistogram)
    }
}

impl From<Histogram> for String {
    fn from(histogram: Histogram) -> Self {
        histogram.to_string()
    }
}

impl TryFrom<String> for Histogram {
    type Error = InvalidHistogram;

    fn try_from(text: String) -> Result<Self, InvalidHistogram> {
        text.parse()
    }
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _};
    use rand_chacha::ChaCha8Rng;

    use super::*;

    /// Returns up to 13 days in nanoseconds, with every magnitude equally likely.
    fn random_nanos(random: &mut ChaCha8Rng) -> u64 {
        random.random::<u64>() >> random.random_range(14..64)
    }

    #[test]
    fn bucket_holds_its_duration_and_is_at_most_two_percent_wide() {
        let random = &mut ChaCha8Rng::seed_from_u64(1);
        for _ in 0..5_000 {
            let nanos = random_nanos(random).max(LAST_EXACT + 1);
            let bucket = Bucket::of_nanos(nanos);
            let seconds = nanos as f64 / 1e9;
            assert!(bucket.lower_edge() < seconds && seconds <= bucket.upper_edge(), "{nanos}");
            assert!(bucket.upper_edge() <= 1.020_001 * bucket.lower_edge(), "{nanos}");
        }
    }

    #[test]
    fn usual_limits_are_edges() {
        for seconds in [0.0, 20.0, 30.0, 90.0, 120.0, 240.0, 300.0, 600.0, 1_800.0, 3_600.0] {
            assert_eq!(Bucket::of_seconds(seconds).upper_edge().to_bits(), seconds.to_bits());
        }
    }

    #[test]
    fn text_gives_the_histogram_again() {
        let random = &mut ChaCha8Rng::seed_from_u64(1);
        for size in [1, 2, 50, 3_000] {
            let counts = (0..size).map(|_| (Bucket::of_nanos(random_nanos(random)), 1));
            let histogram = Histogram::from_counts(counts.collect()).unwrap();
            assert_eq!(histogram.count(), size);
            assert_eq!(histogram.to_string().parse::<Histogram>().unwrap(), histogram);
        }
        for text in ["", "3 4", ">2", ">2 x", ">2 0", ">65535 1", ">1 1  1"] {
            assert!(text.parse::<Histogram>().is_err(), "{text}");
        }
    }
}
