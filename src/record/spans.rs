//! Collects durations during a run and computes their statistics.

use super::{TimeStats, TimesByDirection};
use crate::statistics::quantiles::QuantileSketch;
use crate::units::Span;

/// A sample of durations, stored in nanoseconds.
#[derive(Clone, Debug, Default)]
pub(crate) struct SpanSample {
    sample: QuantileSketch,
    total: u128,
    longest: Span,
    /// The sum of the squared durations, in seconds squared.
    sum_of_squares: f64,
}

/// The number of steps in which a cumulative distribution rises from 0 to 1.
const CDF_STEPS: usize = 200;

impl SpanSample {
    pub(crate) fn record(&mut self, span: Span) {
        self.sample.add(span.as_nanos());
        self.total += u128::from(span.as_nanos());
        self.longest = self.longest.max(span);
        self.sum_of_squares += span.as_secs_f64() * span.as_secs_f64();
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.sample.count() == 0
    }

    pub(crate) fn statistics(&self) -> TimeStats {
        let count = self.sample.count();
        if count == 0 {
            return TimeStats::default();
        }
        let mean = self.total as f64 / 1e9 / count as f64;
        let quantiles = self.sample.quantiles([0, 5_000, 9_500, 9_900]);
        let [min, p50, p95, p99] = quantiles.map(nanos_to_seconds);
        TimeStats {
            count,
            mean,
            sd: (self.sum_of_squares / count as f64 - mean * mean).max(0.0).sqrt(),
            min,
            p50,
            p95,
            p99,
            max: self.longest.as_secs_f64(),
        }
    }

    /// Returns the cumulative distribution: durations in seconds, each with the fraction of the
    /// sample that is no longer.
    pub(crate) fn cdf(&self) -> Vec<(f64, f64)> {
        let basis_points: [u32; CDF_STEPS + 1] =
            std::array::from_fn(|point| (point * 10_000 / CDF_STEPS) as u32);
        let quantiles = self.sample.quantiles(basis_points).map(nanos_to_seconds);
        quantiles.into_iter().zip(basis_points.map(|level| f64::from(level) / 10_000.0)).collect()
    }
}

fn nanos_to_seconds(nanos: u64) -> f64 {
    Span::from_nanos(nanos).as_secs_f64()
}

/// Returns the statistics for each direction, and for all directions combined.
pub(crate) fn by_direction(spans: &[SpanSample; 3]) -> TimesByDirection {
    let [outgoing, incoming, internal] = spans.each_ref().map(SpanSample::statistics);
    let mut combined = SpanSample::default();
    for spans in spans {
        combined.sample.add_all(&spans.sample);
        combined.total += spans.total;
        combined.longest = combined.longest.max(spans.longest);
        combined.sum_of_squares += spans.sum_of_squares;
    }
    TimesByDirection { all: combined.statistics(), outgoing, incoming, internal }
}
