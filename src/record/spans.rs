//! Collects durations during a run and computes their statistics.

use super::{TimeStats, TimesByDirection};
use crate::base::statistics::quantiles::QuantileSketch;
use crate::base::units::Span;

/// A sample of durations, kept as running totals and a quantile sketch of nanoseconds.
#[derive(Clone, Debug, Default)]
pub(crate) struct SpanSample {
    sketch: QuantileSketch,
    /// The sum of the durations, in nanoseconds.
    total: u128,
    longest: Span,
    /// The sum of the squared durations, in seconds squared.
    sum_of_squares: f64,
}

impl SpanSample {
    #[inline(never)]
    pub(crate) fn record(&mut self, span: Span) {
        self.sketch.add(span.as_nanos());
        self.total += u128::from(span.as_nanos());
        self.longest = self.longest.max(span);
        self.sum_of_squares += span.as_secs_f64() * span.as_secs_f64();
    }

    pub(crate) fn durations(&self) -> QuantileSketch {
        self.sketch.clone()
    }

    pub(crate) fn statistics(&self) -> TimeStats {
        let count = self.sketch.count();
        if count == 0 {
            return TimeStats::default();
        }
        let mean = self.total as f64 / 1e9 / count as f64;
        // The quantile levels are in basis points (hundredths of a percent).
        let quantiles = self.sketch.quantiles([0, 5_000, 9_500, 9_900]);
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
}

fn nanos_to_seconds(nanos: u64) -> f64 {
    Span::from_nanos(nanos).as_secs_f64()
}

/// Returns the statistics for each direction, and for all directions combined. `samples` holds the
/// outgoing, incoming and internal durations, in that order.
pub(crate) fn by_direction(samples: [&SpanSample; 3]) -> TimesByDirection {
    let [outgoing, incoming, internal] = samples.map(SpanSample::statistics);
    let count = outgoing.count + incoming.count + internal.count;
    if let Some(all) = [outgoing, incoming, internal].into_iter().find(|own| own.count == count) {
        return TimesByDirection { all, outgoing, incoming, internal };
    }
    let mut combined = SpanSample::default();
    for sample in samples {
        combined.sketch.add_all(&sample.sketch);
        combined.total += sample.total;
        combined.longest = combined.longest.max(sample.longest);
        combined.sum_of_squares += sample.sum_of_squares;
    }
    TimesByDirection { all: combined.statistics(), outgoing, incoming, internal }
}
