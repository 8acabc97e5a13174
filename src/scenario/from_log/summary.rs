//! Summary metrics of a site (an installation of fax servers). They are computed in the same way
//! from a real call log and from a run of the scenario fitted to it, so that the two can be
//! compared.

use super::{HOUR, SiteLog};
use crate::call_logs::CallOutcome;
use crate::scenario::traffic::Direction;
use crate::units::{Date, Span};

/// A fax is on time if it is delivered within this time of its submission, or of its first call if
/// the submission time is unknown.
const ON_TIME_LIMIT: Span = Span::from_secs(300);

/// Summary metrics of a site. The fractions and percentiles of outgoing faxes are NaN if there are
/// no such faxes.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct SiteSummary {
    /// Outgoing faxes, including those that failed.
    pub(crate) sent: f64,
    /// Incoming faxes.
    pub(crate) received: f64,
    /// Pages transferred.
    pub(crate) pages: f64,
    /// Total duration of all calls, in minutes.
    pub(crate) line_minutes: f64,
    /// The largest number of faxes that arrived in one clock hour.
    pub(crate) busy_hour_faxes: f64,
    /// Fraction of outgoing calls that got a busy signal.
    pub(crate) busy_fraction: f64,
    /// Fraction of outgoing faxes delivered within [`ON_TIME_LIMIT`].
    pub(crate) on_time_fraction: f64,
    /// Median and 95th percentile of the delivery time of delivered faxes, in seconds.
    pub(crate) delivery_percentiles: [f64; 2],
    /// Peak number of concurrent calls.
    pub(crate) peak_calls: f64,
    /// Minutes in which all lines were busy.
    pub(crate) all_busy_minutes: f64,
}

impl SiteLog {
    /// Computes the summary metrics.
    pub(crate) fn summary(&self) -> SiteSummary {
        let calls = &self.log.calls;
        let pages: u64 = calls.iter().map(|it| u64::from(it.pages)).sum();
        let line_secs: f64 = calls.iter().filter_map(|it| it.duration).map(Span::as_secs_f64).sum();

        let mut arrivals_by_hour = vec![0_u32; self.hours as usize + 1];
        for fax in &self.faxes {
            let hour = self.arrival(fax).since(self.start).as_nanos() / HOUR.as_nanos();
            arrivals_by_hour[hour.min(self.hours) as usize] += 1;
        }

        let (mut outgoing_calls, mut busy_signals) = (0, 0);
        for call in self.outgoing_calls() {
            outgoing_calls += 1;
            busy_signals += u32::from(call.outcome == CallOutcome::Busy);
        }
        let sent = self.faxes(Direction::Outgoing).count();
        let starts = self.call_starts();
        let mut delivery_secs: Vec<_> = self
            .faxes(Direction::Outgoing)
            .filter_map(|fax| {
                let delivered_at = starts[fax.last_call()] + self.successful_call(fax)?.duration?;
                let arrival = self.first_call(fax).submitted.unwrap_or(starts[fax.first_call()]);
                Some(delivered_at.since(arrival).as_secs_f64())
            })
            .collect();
        delivery_secs.sort_unstable_by(f64::total_cmp);
        let quantile = |fraction: f64| {
            let rank = (fraction * delivery_secs.len() as f64).ceil() as usize;
            delivery_secs.get(rank.max(1) - 1).copied().unwrap_or(f64::NAN)
        };
        let on_time = delivery_secs.partition_point(|secs| *secs <= ON_TIME_LIMIT.as_secs_f64());
        let (peak_calls, all_busy_minutes) = self.line_occupancy(&starts);
        SiteSummary {
            sent: sent as f64,
            received: (self.faxes.len() - sent) as f64,
            pages: pages as f64,
            line_minutes: line_secs / 60.0,
            busy_hour_faxes: f64::from(arrivals_by_hour.iter().max().copied().unwrap_or(0)),
            busy_fraction: f64::from(busy_signals) / f64::from(outgoing_calls),
            on_time_fraction: on_time as f64 / sent as f64,
            delivery_percentiles: [quantile(0.5), quantile(0.95)],
            peak_calls,
            all_busy_minutes,
        }
    }

    /// Returns the start time of each call. If the records have only minute resolution, this is
    /// halfway between the earliest and the latest time at which the call can have started.
    fn call_starts(&self) -> Vec<Date> {
        let middle = |(earliest, latest): (Span, Span)| {
            Span::from_nanos(u64::midpoint(earliest.as_nanos(), latest.as_nanos()))
        };
        let calls = self.log.calls.iter().zip(self.log.start_windows());
        calls.map(|(call, window)| call.start + middle(window)).collect()
    }

    /// Returns the peak number of concurrent calls, and the minutes during which all lines were
    /// busy. `starts` holds the start time of each call.
    fn line_occupancy(&self, starts: &[Date]) -> (f64, f64) {
        let mut changes = Vec::with_capacity(2 * self.log.calls.len());
        for (call, &start) in self.log.calls.iter().zip(starts) {
            let duration = call.duration.or(self.estimated_duration(call)).unwrap_or_default();
            if duration > Span::ZERO {
                changes.extend([(start, 1), (start + duration, -1)]);
            }
        }
        // At equal times, call ends (-1) sort before call starts (+1).
        changes.sort_unstable();
        let (mut active_calls, mut peak, mut all_busy) = (0, 0, Span::ZERO);
        for (index, (date, change)) in changes.iter().enumerate() {
            active_calls += change;
            peak = peak.max(active_calls);
            if active_calls >= self.total_lines as i32
                && let Some((next, _)) = changes.get(index + 1)
            {
                all_busy += next.since(*date);
            }
        }
        (f64::from(peak), all_busy.as_secs_f64() / 60.0)
    }
}

impl SiteSummary {
    pub(crate) fn total_faxes(&self) -> f64 {
        self.sent + self.received
    }
}
