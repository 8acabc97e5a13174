//! The data for the timeline chart of a run. Its size is bounded, however long the run is.

use std::collections::BTreeMap;

use super::causes::Cause;

/// Classifies a fax by whether and how quickly it was delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeliveryClass {
    /// Delivered in at most [`SLOW_AFTER_SECS`].
    Fast,
    /// Delivered, but took longer than [`SLOW_AFTER_SECS`].
    Slow,
    /// Not delivered, or the outcome is unknown.
    Failed,
    /// Still in flight when the run ended.
    InFlight,
}

/// A fax that takes longer than this counts as slow.
pub(crate) const SLOW_AFTER_SECS: f64 = 300.0;

/// The timeline of a run, in the same intervals as its
/// [`TimeSeries`](super::time_series::TimeSeries).
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct RunTimeline {
    /// For each interval, the number of faxes offered in each [`DeliveryClass`].
    pub(crate) faxes: Vec<[u32; 4]>,
    /// One entry per server, in the scenario's order.
    pub(crate) servers: Vec<ServerTimeline>,
    /// For each trunk and interval, the mean number of channels in calls that are no faxes.
    pub(crate) voice_channels: Vec<Vec<f64>>,
    /// Every call on a server's line; `None` if there are too many to show.
    pub(crate) calls: Option<Vec<LineOccupancy>>,
    /// Two histograms: first the delivery times of outbound faxes, then the times until inbound
    /// faxes were stored on a server.
    pub(crate) latencies: [LatencyHistogram; 2],
}

/// A server's figures for each interval.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ServerTimeline {
    /// The peak number of busy lines.
    pub(crate) peak_busy_lines: Vec<u32>,
    /// The mean number of lines busy on behalf of peers.
    pub(crate) lines_for_peers: Vec<f64>,
    /// Inbound calls that got a busy signal for lack of an idle line or of an idle trunk channel.
    pub(crate) blocked_calls: Vec<u32>,
    /// Callers who gave up.
    pub(crate) gave_up: Vec<u32>,
}

/// A period in which a server's line was busy.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct LineOccupancy {
    /// The server's index.
    pub(crate) server: usize,
    /// The zero-based line number.
    pub(crate) line: usize,
    /// The start and end, in seconds since the start of the run.
    pub(crate) times: [f64; 2],
    /// Whether the call carried a peer's fax, or connected to a peer.
    pub(crate) for_peer: bool,
}

/// Seconds by [`Cause`], in the order of [`Cause::ALL`].
pub(crate) type SecondsByCause = [f64; Cause::ALL.len()];

/// A histogram of delivery times, with each bucket's time broken down by cause.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct LatencyHistogram {
    /// The number of faxes that were not delivered.
    pub(crate) failed: u64,
    /// The delivered faxes, in logarithmic buckets that are 2 % wide. A key is the natural
    /// logarithm of the bucket's upper bound in seconds, times [`BUCKETS_PER_LOG_UNIT`]. A value is
    /// the number of faxes in the bucket and their total time by cause.
    buckets: BTreeMap<i32, (u64, SecondsByCause)>,
}

/// The number of buckets per unit of the natural logarithm of time.
const BUCKETS_PER_LOG_UNIT: f64 = 50.0;

impl LatencyHistogram {
    /// Adds a fax that was delivered after `seconds`.
    pub(crate) fn add(&mut self, seconds: f64, by_cause: SecondsByCause) {
        let bucket = libm::ceil(libm::log(seconds.max(1e-3)) * BUCKETS_PER_LOG_UNIT) as i32;
        let (count, sum) = self.buckets.entry(bucket).or_default();
        *count += 1;
        sum.iter_mut().zip(by_cause).for_each(|(sum, addend)| *sum += addend);
    }

    pub(crate) fn delivered_count(&self) -> u64 {
        self.buckets.values().map(|(count, _)| count).sum()
    }

    /// Returns the cumulative distribution: ascending times in seconds, each with the fraction of
    /// faxes delivered by then. Failed faxes count in the denominator, so the fraction may stay
    /// below 1.
    pub(crate) fn cdf(&self) -> Vec<(f64, f64)> {
        let total = (self.delivered_count() + self.failed).max(1) as f64;
        let mut cumulative_count = 0;
        let points = self.buckets.iter().map(|(bucket, (count, _))| {
            cumulative_count += count;
            (libm::exp(f64::from(*bucket) / BUCKETS_PER_LOG_UNIT), cumulative_count as f64 / total)
        });
        points.collect()
    }

    /// Returns the mean time by cause of the slowest `1 / one_in` of the delivered faxes, such as
    /// the slowest 5 % if `one_in` is 20. Returns `None` if fewer than `one_in` faxes were
    /// delivered.
    pub(crate) fn slowest_mean(&self, one_in: u64) -> Option<SecondsByCause> {
        let tail_count = self.delivered_count() / one_in;
        let mut remaining = tail_count;
        let mut mean = [0.0; Cause::ALL.len()];
        for (count, sum) in self.buckets.values().rev() {
            let taken = remaining.min(*count);
            let weight = taken as f64 / *count as f64 / tail_count.max(1) as f64;
            mean.iter_mut().zip(sum).for_each(|(mean, sum)| *mean += sum * weight);
            remaining -= taken;
        }
        (tail_count > 0).then_some(mean)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slowest_mean_averages_the_longest_delivery_times() {
        let mut histogram = LatencyHistogram { failed: 20, ..LatencyHistogram::default() };
        let by_cause = |cause: Cause, seconds| {
            let mut by_cause = [0.0; Cause::ALL.len()];
            by_cause[cause as usize] = seconds;
            by_cause
        };
        (0..19).for_each(|_| histogram.add(60.0, by_cause(Cause::Call, 60.0)));
        assert_eq!(histogram.slowest_mean(20), None);
        histogram.add(600.0, by_cause(Cause::Line, 600.0));
        assert_eq!(histogram.slowest_mean(20), Some(by_cause(Cause::Line, 600.0)));
        // The mean over all 20 delivered faxes: 19 * 60 s / 20.
        assert_eq!(histogram.slowest_mean(1).map(|mean| mean[Cause::Call as usize]), Some(57.0));
        // The distribution ends at 0.5, because 20 of the 40 faxes failed.
        let points = histogram.cdf();
        assert!(
            points.len() == 2 && points[0].0 < 62.0 && (points[1].1 - 0.5).abs() < 1e-9,
            "{points:?}"
        );
    }
}
