//! Removes calls that cannot be real: those that were never cleared, and those that a wrong clock
//! has dated far from all others. A single one can distort the whole model.

use std::mem;
use std::ops::RangeInclusive;

use crate::base::units::{Date, Span};
use crate::scenario::call_logs::reading::{OTHER_CALLS, STRAY_DATES, STUCK_CALLS, tolerated_count};
use crate::scenario::call_logs::{Call, CallLog, DAY};

/// A call that lasts a day is stuck. So is a fax call that exceeds all of the following three.
const MIN_STUCK_FAX: Span = Span::from_secs(2 * 3_600);
const MIN_STUCK_MEDIANS: u64 = 20;
const MIN_STUCK_TIME_PER_PAGE: Span = Span::from_secs(5 * 60);
/// A shorter time without calls may be a holiday.
const MIN_GAP: Span = Span::from_secs(14 * 86_400);
/// A submission that precedes all calls by more than this has a wrong date.
const MAX_QUEUEING_TIME: Span = Span::from_secs(31 * 86_400);

impl CallLog {
    /// Removes stuck calls and calls with stray dates, and counts them as bad rows.
    pub(crate) fn remove_outliers(&mut self) {
        let mut fax_calls = mem::take(&mut self.calls);
        let mut voice_calls = mem::take(&mut self.reading_mut().voice_calls);
        let mut durations: Vec<_> = fax_calls.iter().filter_map(|call| call.duration).collect();
        durations.sort_unstable();
        let median = durations.get(durations.len() / 2).copied().unwrap_or_default();
        let mut starts: Vec<_> = fax_calls.iter().chain(&voice_calls).map(|it| it.start).collect();
        starts.sort_unstable();
        let Some(period) = main_period(&starts) else { return };
        fax_calls.retain(|call| {
            let pages = call.pages.max(call.total_pages.unwrap_or(0));
            let limit =
                (median * MIN_STUCK_MEDIANS).max(MIN_STUCK_TIME_PER_PAGE * u64::from(pages));
            self.keeps(call, &period, limit.clamp(MIN_STUCK_FAX, DAY))
        });
        voice_calls.retain(|call| self.keeps(call, &period, DAY));
        self.count_skipped(OTHER_CALLS, voice_calls.len() as u32);
        self.other_calls = voice_calls
            .iter()
            .map(|call| (call.start, call.duration.unwrap_or_default()))
            .collect();
        (self.calls, self.reading_mut().voice_calls) = (fax_calls, voice_calls);
        self.forget_stray_submissions(*period.start() - MAX_QUEUEING_TIME);
    }

    /// Returns whether `call` is plausible, and counts it as a bad row otherwise.
    fn keeps(&mut self, call: &Call, period: &RangeInclusive<Date>, max_duration: Span) -> bool {
        let place = (call.file, call.line, 1);
        if !period.contains(&call.start) {
            let [day, first, last] =
                [call.start, *period.start(), *period.end()].map(Date::format_day);
            let message =
                format!("the call is dated {day}, far from the others ({first} to {last})");
            self.skip_bad_row(STRAY_DATES, place, &message);
            return false;
        }
        let Some(duration) = call.duration.filter(|it| *it > max_duration) else { return true };
        let hours = duration.as_secs_f64() / 3_600.0;
        let message =
            format!("the call lasts {hours:.1} hours, so it seems never to have been cleared");
        self.skip_bad_row(STUCK_CALLS, place, &message);
        false
    }

    /// Forgets submission times before `earliest`. The calls themselves are kept.
    fn forget_stray_submissions(&mut self, earliest: Date) {
        let mut count = 0;
        let mut first = None;
        for call in &mut self.calls {
            if call.submitted.take_if(|date| *date < earliest).is_some() {
                count += 1;
                first = first.or(Some((call.file, call.line)));
            }
        }
        if let Some((file, line)) = first {
            let warning = format!(
                "ignored submission times that are over a month before the first call: {count}, first for {}:{line}",
                self.files[file as usize]
            );
            self.reading_mut().warnings.push(warning);
        }
    }

    /// Returns the days around the longest time without fax calls, if that is most of the log.
    /// There were then too many calls on either side for them to count as strays.
    pub(crate) fn long_gap(&self) -> Option<(Date, Date)> {
        let neighbours = self.calls.windows(2).map(|pair| (pair[0].start, pair[1].start));
        let (from, to) = neighbours.max_by_key(|(from, to)| to.since(*from))?;
        let length = self.calls.last()?.start.since(self.calls[0].start);
        (to.since(from) > MIN_GAP && to.since(from) * 2 > length).then_some((from, to))
    }
}

/// Returns the first and the last of the sorted `starts` that are not strays. Only the outermost
/// few can be strays. They are if a gap separates them from the others that is longer than
/// [`MIN_GAP`], than half of the time that the others cover, and than five of their longest gaps.
fn main_period(starts: &[Date]) -> Option<RangeInclusive<Date>> {
    let margin = tolerated_count(starts.len());
    let mut first = margin;
    let mut last = starts.len().checked_sub(margin + 1)?;
    let gap_after = |index: usize| starts[index + 1].since(starts[index]);
    let half_length = Span::from_nanos(starts[last].since(starts[first]).as_nanos() / 2);
    let longest_gap = (first..last).map(gap_after).max().unwrap_or_default();
    let max_gap = MIN_GAP.max(half_length).max(longest_gap * 5);
    while first > 0 && gap_after(first - 1) <= max_gap {
        first -= 1;
    }
    while last + 1 < starts.len() && gap_after(last) <= max_gap {
        last += 1;
    }
    Some(starts[first]..=starts[last])
}
