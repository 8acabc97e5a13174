//! Quantiles of a growing sample, in bounded memory. They are exact up to a sample size that most
//! simulation runs stay below. For larger samples, they are approximated by a logarithmic
//! histogram.

use std::collections::BTreeMap;

use super::histogram;

/// The maximum number of values that are stored individually. When another value is added, the
/// stored ones are moved into buckets.
pub(crate) const MAX_EXACT_VALUES: usize = 1 << 17;

/// The number of quantiles up to which selecting each is faster than sorting all values.
const MAX_SELECTIONS: usize = 4;

/// The number of leading significant bits that determine a value's bucket.
const SIGNIFICANT_BITS: u32 = 13;

/// The maximum width of a bucket relative to its values. This bounds the relative error of a
/// quantile when there are more than [`MAX_EXACT_VALUES`] values.
pub(crate) const MAX_RELATIVE_ERROR: f64 = 1.0 / (1 << (SIGNIFICANT_BITS - 1)) as f64;

/// Collects integer values and estimates their quantiles.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct QuantileSketch {
    exact_values: Vec<u64>,
    buckets: BTreeMap<u64, Bucket>,
}

/// A summary of the values in one narrow range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Bucket {
    count: u64,
    min: u64,
    max: u64,
}

impl QuantileSketch {
    /// Returns the number of values.
    pub(crate) fn count(&self) -> u64 {
        self.exact_values.len() as u64
            + self.buckets.values().map(|bucket| bucket.count).sum::<u64>()
    }

    /// Returns the values as counts for a histogram of nanoseconds.
    pub(crate) fn counts(&self) -> impl Iterator<Item = (histogram::Bucket, u64)> {
        let exact = self.exact_values.iter().map(|&value| (value, 1));
        let merged = self.buckets.values().map(|bucket| (bucket.min, bucket.count));
        exact.chain(merged).map(|(value, count)| (histogram::Bucket::of_nanos(value), count))
    }

    /// Adds a value.
    pub(crate) fn add(&mut self, value: u64) {
        if self.exact_values.len() == MAX_EXACT_VALUES {
            self.flush_to_buckets();
        }
        self.exact_values.push(value);
    }

    /// Adds all values of `other`.
    pub(crate) fn add_all(&mut self, other: &Self) {
        for (&key, bucket) in &other.buckets {
            self.merge_bucket(key, *bucket);
        }
        if self.exact_values.len() + other.exact_values.len() <= MAX_EXACT_VALUES {
            self.exact_values.extend(&other.exact_values);
        } else {
            other.exact_values.iter().for_each(|&value| self.add(value));
        }
    }

    /// Moves the individually stored values into buckets. Sorts them first, so that each bucket is
    /// looked up only once.
    fn flush_to_buckets(&mut self) {
        let mut values = std::mem::take(&mut self.exact_values);
        values.sort_unstable();
        for chunk in values.chunk_by(|&a, &b| bucket_key(a) == bucket_key(b)) {
            let min = chunk[0];
            let max = chunk[chunk.len() - 1];
            self.merge_bucket(bucket_key(min), Bucket { count: chunk.len() as u64, min, max });
        }
        values.clear();
        self.exact_values = values;
    }

    fn merge_bucket(&mut self, key: u64, other: Bucket) {
        let bucket = self.buckets.entry(key).or_insert(Bucket { count: 0, ..other });
        bucket.count += other.count;
        bucket.min = bucket.min.min(other.min);
        bucket.max = bucket.max.max(other.max);
    }

    /// Returns the quantile at each level in `basis_points` (hundredths of a percent): the smallest
    /// value such that at least that fraction of all values is less than or equal to it. Returns
    /// zeros for an empty sample.
    pub(crate) fn quantiles<const N: usize>(&self, basis_points: [u32; N]) -> [u64; N] {
        let count = self.count();
        let rank = |level: u32| (u128::from(count) * u128::from(level)).div_ceil(10_000) as u64;
        let mut sketch = self.clone();
        if sketch.buckets.is_empty() {
            let indices = basis_points.map(|level| rank(level).saturating_sub(1) as usize);
            sort_positions(&mut sketch.exact_values, &indices);
            return indices
                .map(|index| sketch.exact_values.get(index).copied().unwrap_or_default());
        }
        sketch.flush_to_buckets();
        basis_points.map(|level| {
            // `offset` starts as the zero-based rank, and ends as the position within the bucket
            // found.
            let mut offset = rank(level).max(1) - 1;
            let contains_rank = |bucket: &&Bucket| {
                let is_in_bucket = offset < bucket.count;
                offset -= if is_in_bucket { 0 } else { bucket.count };
                is_in_bucket
            };
            let bucket =
                sketch.buckets.values().find(contains_rank).expect("the rank is at most the count");
            bucket.interpolate(offset)
        })
    }
}

/// Reorders `values` so that each of `indices` holds the value that it would hold after sorting.
fn sort_positions(values: &mut [u64], indices: &[usize]) {
    if indices.len() > MAX_SELECTIONS || !indices.is_sorted() {
        return values.sort_unstable();
    }
    let mut start = 0;
    for &index in indices {
        if (start..values.len()).contains(&index) {
            values[start..].select_nth_unstable(index - start);
            start = index + 1;
        }
    }
}

/// Returns the key of the bucket for `value`. Keys are ordered like the values.
fn bucket_key(value: u64) -> u64 {
    let dropped_bits = value.bit_width().saturating_sub(SIGNIFICANT_BITS);
    (u64::from(dropped_bits) << SIGNIFICANT_BITS) + (value >> dropped_bits)
}

impl Bucket {
    /// Estimates the value at position `offset` in the bucket, assuming that its values are evenly
    /// spaced.
    fn interpolate(&self, offset: u64) -> u64 {
        let steps = u128::from(self.count - 1).max(1);
        let above_min = u128::from(self.max - self.min) * u128::from(offset) / steps;
        self.min + above_min as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sketch_of(values: impl IntoIterator<Item = u64>) -> QuantileSketch {
        let mut sketch = QuantileSketch::default();
        values.into_iter().for_each(|value| sketch.add(value));
        sketch
    }

    /// Returns `count` pseudo-random values of up to 10^12.
    fn scattered(count: usize) -> impl Iterator<Item = u64> {
        (1..=count as u64).map(|value| value * 999_999_937 % 1_000_000_000_039)
    }

    #[test]
    fn small_sample_quantiles_are_exact() {
        let one_to_ten = sketch_of((1..=10).rev());
        assert_eq!(
            one_to_ten.quantiles([0, 1, 1_000, 1_001, 5_000, 9_500, 10_000]),
            [1, 1, 1, 2, 5, 10, 10]
        );
        assert_eq!(sketch_of([]).quantiles([5_000]), [0]);
        let mut sorted: Vec<_> = scattered(MAX_EXACT_VALUES).collect();
        sorted.sort_unstable();
        assert_eq!(
            sketch_of(scattered(MAX_EXACT_VALUES)).quantiles([9_500]),
            [sorted[(MAX_EXACT_VALUES * 95).div_ceil(100) - 1]]
        );
    }

    #[test]
    fn large_sample_quantiles_are_close_and_exact_for_equal_values() {
        let count = 2 * MAX_EXACT_VALUES + 7;
        let added_one_by_one = sketch_of(scattered(count));
        let mut merged = sketch_of(scattered(count).take(MAX_EXACT_VALUES + 1));
        merged.add_all(&sketch_of(scattered(count).skip(MAX_EXACT_VALUES + 1)));
        let mut sorted: Vec<_> = scattered(count).collect();
        sorted.sort_unstable();
        for basis_points in [1, 100, 5_000, 9_500, 9_999, 10_000] {
            let exact = sorted[(count * basis_points).div_ceil(10_000) - 1] as f64;
            for sketch in [&added_one_by_one, &merged] {
                let [estimate] = sketch.quantiles([basis_points as u32]);
                assert!(
                    (estimate as f64 - exact).abs() <= exact * MAX_RELATIVE_ERROR,
                    "{estimate} is not {exact}"
                );
            }
        }
        assert_eq!((added_one_by_one.count(), merged.count()), (count as u64, count as u64));
        let equal = sketch_of(std::iter::repeat_n(30_000_000_000, count));
        assert_eq!(equal.quantiles([5_000, 9_900]), [30_000_000_000; 2]);
    }
}
