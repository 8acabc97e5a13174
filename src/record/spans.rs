//! Collects the spans of a run, and gives their statistics.

use super::{ByDirection, Times};
use crate::statistics::quantiles::QuantileSketch;
use crate::units::Span;

/// Spans, in nanoseconds.
#[derive(Clone, Debug, Default)]
pub(crate) struct Spans {
    sample: QuantileSketch,
    total: u128,
    longest: Span,
    /// The sum of the squares, in seconds.
    squares: f64,
}

/// Points of a distribution, from none to all.
const POINTS: usize = 200;

impl Spans {
    pub(crate) fn record(&mut self, span: Span) {
        self.sample.add(span.as_nanos());
        self.total += u128::from(span.as_nanos());
        self.longest = self.longest.max(span);
        self.squares += span.as_secs_f64() * span.as_secs_f64();
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.sample.count() == 0
    }

    pub(crate) fn times(&self) -> Times {
        let count = self.sample.count();
        if count == 0 {
            return Times::default();
        }
        let mean = self.total as f64 / 1e9 / count as f64;
        let quantiles = self.sample.quantiles([0, 5_000, 9_500, 9_900]);
        let [min, p50, p95, p99] = quantiles.map(seconds);
        Times {
            count,
            mean,
            sd: (self.squares / count as f64 - mean * mean).max(0.0).sqrt(),
            min,
            p50,
            p95,
            p99,
            max: self.longest.as_secs_f64(),
        }
    }

    /// Spans in seconds, each with the share of all that are no longer.
    pub(crate) fn distribution(&self) -> Vec<(f64, f64)> {
        let shares: [u32; POINTS + 1] =
            std::array::from_fn(|point| (point * 10_000 / POINTS) as u32);
        let quantiles = self.sample.quantiles(shares).map(seconds);
        quantiles.into_iter().zip(shares.map(|share| f64::from(share) / 10_000.0)).collect()
    }
}

fn seconds(nanos: u64) -> f64 {
    Span::from_nanos(nanos).as_secs_f64()
}

/// The statistics for each direction, and for all jobs.
pub(crate) fn by_direction(spans: &[Spans; 3]) -> ByDirection {
    let [outgoing, incoming, internal] = spans.each_ref().map(Spans::times);
    let mut all = Spans::default();
    for spans in spans {
        all.sample.add_all(&spans.sample);
        all.total += spans.total;
        all.longest = all.longest.max(spans.longest);
        all.squares += spans.squares;
    }
    ByDirection { all: all.times(), outgoing, incoming, internal }
}
