//! Summary metrics of a site (an installation of fax servers). They are computed in the same way
//! from a real call log and from a run of the scenario fitted to it, so that the two can be
//! compared.

use super::blocking::{BlockingCurve, assign_lines};
use super::{HOUR, HOURS_PER_DAY, SiteLog};
use crate::base::ordering::StableSort as _;
use crate::base::units::{Date, Span};
use crate::scenario::call_logs::{Call, CallOutcome};
use crate::scenario::logs::replay::start_offsets;
use crate::scenario::sections::traffic::Direction;

/// A fax is on time if it is delivered within this time of its submission, or of its first call if
/// the submission time is unknown.
const ON_TIME_LIMIT: Span = Span::from_secs(300);

/// The hours of a working day.
const DAYTIME: std::ops::Range<u64> = 7..19;

/// Summary metrics of a site. The fractions and percentiles of outgoing faxes are NaN if there are
/// no such faxes.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct SiteSummary {
    /// Outgoing faxes, including those that failed.
    pub(crate) sent: f64,
    /// Incoming faxes.
    pub(crate) received: f64,
    /// The faxes, sent and received, that followed another in the same call. `sent` and `received`
    /// leave them out.
    pub(crate) further_faxes: [f64; 2],
    /// Pages transferred.
    pub(crate) pages: f64,
    /// Total duration of all calls, in minutes.
    pub(crate) line_minutes: f64,
    /// The largest number of faxes that arrived in one clock hour.
    pub(crate) busy_hour_faxes: f64,
    /// The same for the hours of the day from [`DAYTIME`], and for the others.
    pub(crate) busy_hour_by_day: f64,
    pub(crate) busy_hour_at_night: f64,
    pub(crate) outgoing_calls: f64,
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
    /// The blocking of the calls that took line time, if all servers shared their lines.
    pub(crate) blocking: BlockingCurve,
    /// The same for each day that has calls.
    pub(crate) daily_blocking: Vec<BlockingCurve>,
}

/// The part of a log that is summarised.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Selection {
    All,
    /// The included hours, without the site's own failures and the delays that these caused.
    Ordinary,
}

impl SiteLog {
    /// Computes the summary metrics of the whole log.
    pub(crate) fn summary(&self) -> SiteSummary {
        self.summary_of(Selection::All)
    }

    /// Computes the summary metrics of the hours and calls in which the log is compared with a model.
    pub(crate) fn summary_of_included_hours(&self) -> SiteSummary {
        self.summary_of(Selection::Ordinary)
    }

    fn summary_of(&self, selection: Selection) -> SiteSummary {
        let is_all = selection == Selection::All;
        let is_selected = &|call: &Call| {
            call.outcome.is_call()
                && (is_all || self.includes(call.start) && self.is_ordinary(call))
        };
        let calls = || self.log.calls.iter().filter(|call| is_selected(call));
        let faxes = || self.faxes.iter().filter(|fax| is_all || self.includes(self.arrival(fax)));
        let sent_faxes =
            || faxes().filter(|it| self.first_call(it).direction == Direction::Outgoing);
        let pages: u64 = calls().map(|it| u64::from(it.pages)).sum();
        let line_time = calls().filter_map(|it| it.duration).fold(Span::ZERO, |sum, it| sum + it);

        let mut arrivals_by_hour = vec![0_u32; self.hours as usize + 1];
        for fax in faxes() {
            let hour = self.arrival(fax).since(self.start).as_nanos() / HOUR.as_nanos();
            arrivals_by_hour[hour.min(self.hours) as usize] += 1;
        }

        let first_hour = self.start.since_monday().as_nanos() / HOUR.as_nanos();
        let mut busiest = [0; 2];
        for (hour, &count) in (first_hour..).zip(&arrivals_by_hour) {
            let most = &mut busiest[usize::from(DAYTIME.contains(&(hour % HOURS_PER_DAY)))];
            *most = count.max(*most);
        }
        let [busy_hour_at_night, busy_hour_by_day] = busiest.map(f64::from);

        let mut outgoing_calls = 0;
        let mut busy_signals = 0;
        let is_dial = |call: &&Call| is_selected(call) && !self.log.is_continuation(call);
        for call in self.outgoing_calls().filter(is_dial) {
            outgoing_calls += 1;
            busy_signals += u32::from(call.outcome == CallOutcome::Busy);
        }
        let sent = sent_faxes().count();
        let starts = self.call_starts();
        let mut delivery_secs = Vec::new();
        let mut timed_faxes = 0;
        for fax in sent_faxes() {
            if !is_all && self.calls_of(fax).any(|call| self.is_own_failure(call)) {
                continue;
            }
            timed_faxes += 1 + fax.further_faxes;
            // If several faxes shared a call, each has a completed row of its own.
            for index in fax.calls() {
                let call = &self.log.calls[index];
                if let (CallOutcome::Completed, Some(duration)) = (call.outcome, call.duration) {
                    let arrival = call.submitted.or(self.first_call(fax).submitted);
                    let arrival = arrival.unwrap_or(starts[fax.first_call()]);
                    delivery_secs.push((starts[index] + duration).since(arrival).as_secs_f64());
                }
            }
        }
        let further_faxes = [Direction::Outgoing, Direction::Incoming].map(|direction| {
            let faxes = faxes().filter(|it| self.first_call(it).direction == direction);
            faxes.map(|it| f64::from(it.further_faxes)).sum::<f64>()
        });
        delivery_secs.sort_unstable_by(f64::total_cmp);
        let quantile = |fraction: f64| {
            let rank = (fraction * delivery_secs.len() as f64).ceil() as usize;
            delivery_secs.get(rank.max(1) - 1).copied().unwrap_or(f64::NAN)
        };
        let on_time = delivery_secs.partition_point(|secs| *secs <= ON_TIME_LIMIT.as_secs_f64());
        let (peak_calls, all_busy_minutes) = self.line_occupancy(&starts, is_selected);
        let daily_blocking = self.daily_blocking(is_selected);
        SiteSummary {
            blocking: BlockingCurve::sum(daily_blocking.iter()),
            daily_blocking,
            sent: sent as f64,
            received: (faxes().count() - sent) as f64,
            further_faxes,
            pages: pages as f64,
            line_minutes: line_time.as_secs_f64() / 60.0,
            busy_hour_faxes: busy_hour_by_day.max(busy_hour_at_night),
            busy_hour_by_day,
            busy_hour_at_night,
            outgoing_calls: f64::from(outgoing_calls),
            busy_fraction: f64::from(busy_signals) / f64::from(outgoing_calls),
            on_time_fraction: on_time as f64 / f64::from(timed_faxes),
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

    fn daily_blocking(&self, is_selected: &dyn Fn(&Call) -> bool) -> Vec<BlockingCurve> {
        let calls = self.log.calls.iter().zip(start_offsets(&self.log));
        let calls = calls.filter(|(call, _)| is_selected(call));
        let mut calls: Vec<_> =
            calls.map(|(call, offset)| (call.start + offset, self.line_time(call))).collect();
        calls.retain(|(_, duration)| *duration > Span::ZERO);
        calls.stable_sort_by_key(|(start, _)| *start);
        let weekday =
            |date: Date| date.since_monday().as_nanos() / (HOUR * HOURS_PER_DAY).as_nanos();
        let mut lines = assign_lines(calls.iter().copied()).into_iter();
        let days = calls.chunk_by(|a, b| weekday(a.0) == weekday(b.0));
        days.map(|day| BlockingCurve::new(lines.by_ref().take(day.len()))).collect()
    }

    /// Returns the peak number of concurrent calls, and the minutes during which all lines were
    /// busy. `starts` holds the start time of each call. Only selected calls count.
    fn line_occupancy(&self, starts: &[Date], is_selected: &dyn Fn(&Call) -> bool) -> (f64, f64) {
        let mut changes = Vec::with_capacity(2 * self.log.calls.len());
        for (call, &start) in self.log.calls.iter().zip(starts) {
            let duration = self.line_time(call);
            if duration > Span::ZERO && is_selected(call) {
                changes.extend([(start, 1), (start + duration, -1)]);
            }
        }
        // At equal times, call ends (-1) sort before call starts (+1).
        changes.sort_unstable();
        let mut active_calls = 0;
        let mut peak = 0;
        let mut all_busy = Span::ZERO;
        for (index, (date, change)) in changes.iter().enumerate() {
            active_calls += change;
            peak = peak.max(active_calls);
            if active_calls >= self.total_lines() as i32
                && let Some((next, _)) = changes.get(index + 1)
            {
                all_busy += next.since(*date);
            }
        }
        // Starts that are cut to the minute make calls overlap that one line carried in turn.
        if !self.recorded_details().has_seconds {
            peak = peak.min(self.total_lines() as i32);
        }
        (f64::from(peak), all_busy.as_secs_f64() / 60.0)
    }
}

impl SiteSummary {
    pub(crate) fn total_faxes(&self) -> f64 {
        self.transmissions() + self.further_faxes[0] + self.further_faxes[1]
    }

    /// Returns the number of faxes if those that shared a call count as one.
    pub(crate) fn transmissions(&self) -> f64 {
        self.sent + self.received
    }
}
