//! Analyses the call log of a site (a real installation of fax servers). `summary` and
//! `blocking` compute its metrics, and `model` fits a scenario to it, replacing the records with arrival rates (`rates`),
//! their variation from day to day (`variation`), bursts (`bursts`, `bunching`, `arrivals`, `backlogs`), `mailings` and size
//! distributions (`sizes`), which `traffic` combines into sources. `unusual` finds the periods that
//! the model leaves out, and `notes` names them. `outages` and `silences` find the site's own failures,
//! and `faults` names them. The other failures give the `retries` and the `far_ends`. `turnaround`
//! estimates the time between the calls of a HylaFAX modem. `replay` writes a scenario with the logged
//! faxes instead of the fitted ones.

use std::path::PathBuf;

use smallvec::SmallVec;

mod arrivals;
mod backlogs;
mod blocking;
mod bunching;
mod bursts;
mod far_ends;
mod faults;
mod hours;
mod lines;
mod mailings;
mod model;
mod notes;
mod outages;
mod rates;
mod replay;
mod retries;
mod silences;
mod sizes;
mod summary;
#[cfg(test)]
mod tests;
mod traffic;
mod turnaround;
mod unusual;
mod variation;

pub(crate) use blocking::BlockingCurve;
pub(crate) use summary::SiteSummary;

use self::bursts::BurstFits;
use self::hours::{HourlyCounts, pool_business_days};
use self::lines::fewest_lines;
use self::outages::{Outages, Scope};
use self::unusual::UnusualPeriods;
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::base::units::{Date, Span, Time};
use crate::scenario::calendar::Clock;
use crate::scenario::call_logs::{
    Call, CallLog, CallOutcome, LogCapabilities, LogServers, LoggedFax, ObservedCall, ReadOptions,
    StringId,
};
use crate::scenario::sections::traffic::Direction;
use crate::scenario::syntax::error::ScenarioError;

const HOUR: Span = Span::from_secs(3_600);
const MINUTE: Span = Span::from_secs(60);
const HOURS_PER_DAY: u64 = 24;
const HOURS_PER_WEEK: u64 = 7 * HOURS_PER_DAY;
/// The largest plausible ratio of a server's modem names to its peak number of concurrent calls.
/// Above this ratio, the modem names in a log are assumed not to identify real modems.
const MAX_MODEMS_PER_LINE: usize = 16;

/// A site's call records, with the faxes, servers and time range derived from them.
pub(crate) struct SiteLog {
    pub(crate) log: CallLog,
    /// The outgoing and incoming faxes, excluding `failed_receptions`. Those that shared a call
    /// count as one, since they needed one line and one dial.
    faxes: Vec<LoggedFax>,
    /// Incoming calls that ended before the first page.
    failed_receptions: Vec<LoggedFax>,
    servers: LogServers,
    /// The start of the log's first hour.
    start: Date,
    /// The length of the log from `start`, rounded up to whole hours.
    hours: u64,
    /// For each hour, whether it counts in a model and in a comparison with one.
    is_included: Vec<bool>,
    /// Empty for a part of a log.
    unusual: UnusualPeriods,
    outages: Outages,
    /// The number of lines of each server.
    lines: Vec<u32>,
    /// Whether any outgoing call has a duration, and whether any incoming one has.
    is_timed: [bool; 2],
    burst_fits: BurstFits,
}

impl SiteLog {
    /// Reads the files at `paths` as one log.
    pub(crate) fn open(paths: &[PathBuf], options: &ReadOptions) -> Result<Self, ScenarioError> {
        let mut log = CallLog::open(paths, options)?;
        log.extend_to_full_durations();
        let first_arrival = log.calls.iter().map(call_arrival).min().expect("a log has calls");
        let start = first_arrival
            - Span::from_nanos(first_arrival.since_monday().as_nanos() % HOUR.as_nanos());
        let last_call_start = log.calls[log.calls.len() - 1].start;
        let hours = last_call_start.since(start).as_nanos() / HOUR.as_nanos() + 1;
        let mut site = Self::new(log, start, vec![true; hours as usize], Vec::new());
        site.outages = Outages::find(&site);
        site.lines = site.lines_per_server();
        site.leave_out_outages();
        let without_outages = site.is_included.clone();
        let counts = site.hourly_batches(site.faxes.iter());
        site.leave_out(UnusualPeriods::find(&counts), &without_outages);
        // An hour with a burst is no rush if the other hours have such bursts too.
        if site.has_unmodelled_rushes() {
            let unusual = UnusualPeriods::find_among_bursts(&counts, site.dispersion());
            site.leave_out(unusual, &without_outages);
        }
        Ok(site)
    }

    /// Leaves out the hours of outages, unless no other day shows the traffic at that time.
    fn leave_out_outages(&mut self) {
        let outage_hours = self.outage_hours();
        let counts = self.hourly_counts([].into_iter());
        let slot = |hour: usize| pool_business_days(counts.hour_of_week(hour));
        let other_hours = (0..counts.len()).filter(|hour| !outage_hours.contains(hour));
        let covered: CompactSet<usize> = other_hours.map(slot).collect();
        for &hour in &outage_hours {
            self.is_included[hour] = !covered.contains(&slot(hour));
        }
    }

    /// Includes the hours for which `is_usable` is true, apart from the `unusual` ones.
    fn leave_out(&mut self, unusual: UnusualPeriods, is_usable: &[bool]) {
        self.is_included.copy_from_slice(is_usable);
        for hour in unusual.left_out() {
            self.is_included[hour] = false;
        }
        self.unusual = unusual;
    }

    /// Groups the calls of `log` into faxes, and separates these from the failed receptions.
    fn new(log: CallLog, start: Date, is_included: Vec<bool>, lines: Vec<u32>) -> Self {
        let is_fax = |fax: &LoggedFax| {
            let first = &log.calls[fax.first_call()];
            first.direction == Direction::Outgoing || fax.is_completed || fax.pages.is_some()
        };
        let (faxes, failed) = log.transmissions().into_iter().partition(is_fax);
        let is_timed = [Direction::Outgoing, Direction::Incoming].map(|direction| {
            log.calls.iter().any(|it| it.direction == direction && it.duration > Some(Span::ZERO))
        });
        Self {
            is_timed,
            burst_fits: BurstFits::default(),
            faxes,
            failed_receptions: failed,
            servers: LogServers::new(&log),
            log,
            start,
            hours: is_included.len() as u64,
            is_included,
            unusual: UnusualPeriods::default(),
            outages: Outages::default(),
            lines,
        }
    }

    /// Splits the log at a midnight into an earlier part to fit a model to, and a later part to
    /// test the model against. The later part is the last seven days if the log touches at least 14
    /// calendar days, and otherwise about two fifths of the days. The later part includes only
    /// the hours for which the earlier part has the same time on the same kind of day. Returns
    /// `None` if either part would be empty.
    pub(crate) fn split_holdout(&self) -> Option<(Self, Self)> {
        let hours_to_midnight = (HOURS_PER_DAY
            - self.start.since_monday().as_nanos() / HOUR.as_nanos() % HOURS_PER_DAY)
            % HOURS_PER_DAY;
        // The number of calendar days that the log touches, including partial ones.
        let days = (self.hours + HOURS_PER_DAY - 1 - hours_to_midnight) / HOURS_PER_DAY
            + u64::from(hours_to_midnight > 0);
        let late_days = if days >= 14 { 7 } else { (days * 2 + 2) / 5 };
        let early_days =
            days.checked_sub(late_days).filter(|early_days| *early_days > 0 && late_days > 0)?;
        let early_hours = if hours_to_midnight > 0 {
            hours_to_midnight + (early_days - 1) * HOURS_PER_DAY
        } else {
            early_days * HOURS_PER_DAY
        };
        let split_date = self.start + HOUR * early_hours;
        let part = |is_early: bool| {
            let is_in_part = |call: &Call| (call.start < split_date) == is_early;
            let calls =
                self.log.calls.iter().filter(|it| is_in_part(it)).copied().collect::<Vec<_>>();
            let non_fax_calls =
                self.log.other_calls.iter().filter(|it| (it.0 < split_date) == is_early);
            (!calls.is_empty())
                .then(|| self.log.with_calls(calls, non_fax_calls.copied().collect()))
        };
        let early = part(true)?;
        let late = part(false)?;
        let (in_early, in_late) = self.is_included.split_at(early_hours as usize);
        let mut early = Self::new(early, self.start, in_early.to_vec(), self.lines.clone());
        early.outages = self.outages.for_part();
        if early.servers.names != self.servers.names {
            early.lines = early.lines_per_server();
        }
        let early_counts = early.hourly_counts([].into_iter());
        let slot = |hour: usize| pool_business_days(early_counts.hour_of_week(hour));
        let covered: CompactSet<usize> =
            early_counts.observed().map(|(hour, _)| slot(hour)).collect();
        let is_compared =
            |(hour, is_included): (usize, &bool)| *is_included && covered.contains(&slot(hour));
        let in_late: Vec<_> = (in_early.len()..).zip(in_late).map(is_compared).collect();
        if !in_late.contains(&true) {
            return None;
        }
        let mut late = Self::new(late, split_date, in_late, self.lines.clone());
        late.outages = self.outages.for_part();
        Some((early, late))
    }

    /// Builds a log from the calls of a simulated run. The new log has the hours and the line count
    /// of this one. It keeps only the kinds of detail that this log records; for example, failed
    /// calls are dropped if this log omits them.
    pub(crate) fn with_simulated_calls(&self, calls: impl Iterator<Item = ObservedCall>) -> Self {
        let is_recorded = |call: &ObservedCall| {
            self.log.capabilities.has_failures || call.outcome == CallOutcome::Completed
        };
        let as_logged = |call: ObservedCall| ObservedCall {
            duration: call.duration.filter(|_| self.is_timed(call.direction)),
            ..call
        };
        let log =
            CallLog::from_observed(calls.filter(is_recorded).map(as_logged), self.log.capabilities);
        Self::new(log, self.start, self.is_included.clone(), self.lines.clone())
    }

    /// Returns the name of each server in the log, which is empty if it has none.
    pub(crate) fn logged_server_names(&self) -> &[String] {
        &self.servers.names
    }

    pub(crate) const fn has_faxes(&self) -> bool {
        !self.faxes.is_empty()
    }

    /// Returns the number of lines of all servers together.
    pub(crate) fn total_lines(&self) -> u32 {
        self.lines.iter().sum()
    }

    /// Returns whether the log has durations for calls in `direction`.
    pub(crate) fn is_timed(&self, direction: Direction) -> bool {
        self.is_timed[usize::from(direction == Direction::Incoming)]
    }

    /// Returns the number of hours that count in a model and in a comparison with one.
    pub(crate) fn included_hours(&self) -> usize {
        self.is_included.iter().filter(|is_included| **is_included).count()
    }

    /// Returns the number of this log's included hours that `holdout`, its later part, leaves out.
    pub(crate) fn uncovered_hours(&self, holdout: &Self) -> usize {
        let hours = self.is_included.iter().rev().zip(holdout.is_included.iter().rev());
        hours.filter(|(in_log, in_holdout)| **in_log && !**in_holdout).count()
    }

    /// Returns whether the hour of `date` counts in a model and in a comparison with one.
    fn includes(&self, date: Date) -> bool {
        self.is_included.get(self.hour_of(date)) == Some(&true)
    }

    /// Returns the number of whole hours from the start of the log to `date`.
    fn hour_of(&self, date: Date) -> usize {
        (date.since(self.start).as_nanos() / HOUR.as_nanos()) as usize
    }

    fn hourly_counts(&self, dates: impl Iterator<Item = Date>) -> HourlyCounts {
        HourlyCounts::new(dates, self.start, &self.is_included)
    }

    /// Counts the arrivals of `faxes`, in which a batch counts once.
    fn hourly_batches<'f>(&self, faxes: impl Iterator<Item = &'f LoggedFax>) -> HourlyCounts {
        let batches = self.group_into_batches(&faxes.collect::<Vec<_>>());
        self.hourly_counts(batches.iter().map(|batch| self.arrival(batch[0])))
    }

    /// Groups `faxes` into batches, each with one sender and one submission time. A fax without a
    /// submission time forms its own batch.
    fn group_into_batches<'f>(&self, faxes: &[&'f LoggedFax]) -> Vec<SmallVec<&'f LoggedFax, 1>> {
        let mut batches: Vec<SmallVec<_, _>> = Vec::with_capacity(faxes.len());
        let mut indices = CompactMap::new();
        for fax in faxes {
            let Call { submitted, near, .. } = self.first_call(fax);
            let next = batches.len();
            let index =
                submitted.map_or(next, |at| *indices.entry((at, near.name)).or_insert(next));
            if index == next {
                batches.push(SmallVec::new());
            }
            batches[index].push(*fax);
        }
        batches
    }

    /// Returns which details the records contain.
    pub(crate) fn recorded_details(&self) -> LogCapabilities {
        self.log.capabilities
    }

    /// Returns the number of incoming calls that ended before the first page.
    pub(crate) fn failed_reception_count(&self) -> usize {
        self.failed_receptions.len()
    }

    /// Converts the simulation time `at` to a date, truncated to the resolution of the records.
    pub(crate) fn date_at(&self, at: Time) -> Date {
        let at = at.since(Time::ZERO);
        let resolution =
            if self.recorded_details().has_seconds { Span::from_secs(1) } else { MINUTE };
        self.start + Span::from_nanos(at.as_nanos() / resolution.as_nanos() * resolution.as_nanos())
    }

    /// Returns the weekday and time of day at which the log starts, and its length.
    pub(crate) fn start_and_length(&self) -> (Clock, Span) {
        (Clock::default().after(Time::ZERO + self.start.since_monday()), HOUR * self.hours)
    }

    /// Returns the dates of the first and the last call.
    pub(crate) fn date_range(&self) -> (Date, Date) {
        (self.log.calls[0].start, self.log.calls[self.log.calls.len() - 1].start)
    }

    /// Returns the date of the last call if the log evidently stops there: at the pace of its last
    /// hour, several more calls would have followed in that hour.
    pub(crate) fn early_end(&self) -> Option<Date> {
        /// A Poisson count with this mean is zero in less than 1 % of cases.
        const MIN_MISSING_CALLS: f64 = 5.0;
        let last = self.date_range().1;
        let end = self.start + HOUR * self.hours;
        let recent = self.log.calls.iter().rev().take_while(|call| last.since(call.start) < HOUR);
        let missing = recent.count() as f64 * end.since(last).as_secs_f64() / HOUR.as_secs_f64();
        (missing >= MIN_MISSING_CALLS).then_some(last)
    }

    fn first_call(&self, fax: &LoggedFax) -> &Call {
        &self.log.calls[fax.first_call()]
    }

    fn calls_of<'s>(&'s self, fax: &'s LoggedFax) -> impl Iterator<Item = &'s Call> {
        fax.calls().map(|index| &self.log.calls[index])
    }

    /// Returns when `fax` was submitted, or the date of its first call if that is unknown.
    fn arrival(&self, fax: &LoggedFax) -> Date {
        call_arrival(self.first_call(fax))
    }

    /// Returns the faxes in `direction`.
    fn faxes(&self, direction: Direction) -> impl Iterator<Item = &LoggedFax> {
        self.faxes.iter().filter(move |it| self.first_call(it).direction == direction)
    }

    /// Returns the faxes in `direction` that arrived in the included hours.
    fn included_faxes(&self, direction: Direction) -> impl Iterator<Item = &LoggedFax> {
        self.faxes(direction).filter(|fax| self.includes(self.arrival(fax)))
    }

    fn outgoing_calls(&self) -> impl Iterator<Item = &Call> {
        self.log.calls.iter().filter(|it| it.direction == Direction::Outgoing)
    }

    /// Estimates the number of lines of each server: the peak number of overlapping calls is found
    /// for each of its modems, and these peaks are summed. If the log has implausibly many modem
    /// names, the peak of the whole server is used instead. If the records have only minute
    /// resolution, a peak is the fewest lines with which every call could start within its minute.
    /// A modem that never worked does not count.
    fn lines_per_server(&self) -> Vec<u32> {
        let slack = self.start_slack();
        let mut per_modem = vec![CompactMap::<StringId, Vec<_>>::new(); self.servers.names.len()];
        let mut per_server = vec![Vec::new(); self.servers.names.len()];
        let dead_modems = self.outages.list.iter().filter(|outage| self.is_dead_modem(outage));
        let dead_modems: CompactSet<Scope> = dead_modems.map(|outage| outage.scope).collect();
        for call in &self.log.calls {
            let server = self.servers.index_of(call);
            let times = (call.start, self.line_time(call));
            if !call.outcome.is_call() || dead_modems.contains(&Scope::Modem(server, call.modem)) {
                continue;
            }
            per_modem[server].entry(call.modem).or_default().push(times);
            per_server[server].push(times);
        }
        let lines = per_modem.into_iter().zip(per_server).map(|(modems, whole_server)| {
            let server_peak = fewest_lines(&whole_server, slack).max(1);
            // Some programs log a different modem name for every call.
            let has_real_modems = modems.len() <= server_peak as usize * MAX_MODEMS_PER_LINE;
            let modem_lines = modems.values().map(|calls| fewest_lines(calls, slack)).sum::<u32>();
            if has_real_modems { modem_lines.max(1) } else { server_peak }
        });
        lines.collect()
    }

    /// Returns how much later than its recorded date a call may have started.
    fn start_slack(&self) -> Span {
        if self.recorded_details().has_seconds { Span::ZERO } else { Span::from_secs(59) }
    }

    /// Returns the number of trunk channels needed to carry all calls, fax and non-fax.
    fn channels_needed(&self) -> u32 {
        let fax_calls =
            self.log.calls.iter().map(|call| (call.start, call.duration.unwrap_or_default()));
        let mut calls: Vec<_> = self.log.other_calls.iter().copied().chain(fax_calls).collect();
        calls.stable_sort_by_key(|(start, _)| *start);
        fewest_lines(&calls, self.start_slack())
    }

    /// Returns the duration of `call`. If the log has none in its direction, that is estimated as 30 s
    /// per page plus 30 s of overhead.
    fn line_time(&self, call: &Call) -> Span {
        let half_minute = Span::from_secs(30);
        let estimate = half_minute + half_minute * u64::from(call.pages.max(1));
        call.duration.or((!self.is_timed(call.direction)).then_some(estimate)).unwrap_or_default()
    }
}

/// Returns when the fax of `call` was submitted, or the start of the call if that is unknown.
fn call_arrival(call: &Call) -> Date {
    call.submitted.unwrap_or(call.start)
}
