//! A site by its log: what can be measured of it (`measures`), and a scenario that behaves like it (`model`),
//! with rates (`rates`) and distributions (`sizes`) in the place of the log's rows.

use std::collections::BTreeMap;
use std::path::PathBuf;

mod measures;
mod model;
mod rates;
mod sizes;

pub(crate) use measures::Measures;

use super::calendar::Clock;
use super::problem::Problem;
use super::traffic::Direction;
use crate::call_logs::{
    Call, CallLog, CallOutcome, LogCapabilities, LogServers, LoggedFax, ObservedCall, ReadOptions,
    StringId,
};
use crate::units::{Date, Span, Time};

const HOUR: Span = Span::from_secs(3_600);
const MINUTE: Span = Span::from_secs(60);
const DAY: u64 = 24;
/// Hours of a week.
const WEEK: u64 = 7 * DAY;
/// Servers have no more modems than this that are busy for each that is.
const MOST_IDLE: usize = 16;

/// Records of calls, and what is known of the site that they are from.
pub(crate) struct SiteLog {
    pub(crate) log: CallLog,
    faxes: Vec<LoggedFax>,
    /// Calls that came in and ended before there was a page.
    failed: Vec<LoggedFax>,
    servers: LogServers,
    /// The beginning of its first hour.
    begin: Date,
    /// Whole hours from there to its end.
    hours: u64,
    /// The lines of its site.
    pub(crate) all_lines: u32,
}

impl SiteLog {
    /// Reads these files as one log.
    pub(crate) fn open(paths: &[PathBuf], reading: &ReadOptions) -> Result<Self, Problem> {
        let log = CallLog::open(paths, reading)?;
        let first = log.calls.iter().map(arrival).min().expect("a log has calls");
        let begin = first - Span::from_nanos(first.since_monday().as_nanos() % HOUR.as_nanos());
        let last = log.calls[log.calls.len() - 1].start;
        let mut site = Self::new(log, begin, last.since(begin).as_nanos() / HOUR.as_nanos() + 1, 0);
        site.all_lines = site.lines().iter().sum();
        Ok(site)
    }

    fn new(log: CallLog, begin: Date, hours: u64, all_lines: u32) -> Self {
        let is_fax = |fax: &LoggedFax| {
            let first = &log.calls[fax.first_call()];
            first.direction == Direction::Outgoing || fax.is_completed || fax.pages.is_some()
        };
        let (faxes, failed) = log.faxes().into_iter().partition(is_fax);
        Self { faxes, failed, servers: LogServers::new(&log), log, begin, hours, all_lines }
    }

    /// Its first days and its last ones, where it has several: a week of at least two, or else the last two fifths.
    pub(crate) fn parts(&self) -> Option<(Self, Self)> {
        let to_midnight =
            (DAY - self.begin.since_monday().as_nanos() / HOUR.as_nanos() % DAY) % DAY;
        let days = (self.hours + DAY - 1 - to_midnight) / DAY + u64::from(to_midnight > 0);
        let last = if days >= 14 { 7 } else { (days * 2 + 2) / 5 };
        let first = days.checked_sub(last).filter(|first| *first > 0 && last > 0)?;
        let cut = if to_midnight > 0 { to_midnight + (first - 1) * DAY } else { first * DAY };
        let date = self.begin + HOUR * cut;
        let part = |is_first: bool| {
            let is_in = |call: &Call| (call.start < date) == is_first;
            let calls = self.log.calls.iter().filter(|it| is_in(it)).copied().collect::<Vec<_>>();
            let others = self.log.other_calls.iter().filter(|it| (it.0 < date) == is_first);
            (!calls.is_empty()).then(|| self.log.with_calls(calls, others.copied().collect()))
        };
        let (early, late) = (part(true)?, part(false)?);
        let lines = self.all_lines;
        Some((
            Self::new(early, self.begin, cut, lines),
            Self::new(late, date, self.hours - cut, lines),
        ))
    }

    /// What a run of a model has seen that was as long as this log and began as it does, as these records would have it.
    pub(crate) fn of_run(&self, calls: impl Iterator<Item = ObservedCall>) -> Option<Self> {
        let is_kept = |seen: &ObservedCall| {
            self.log.capabilities.has_failures || seen.outcome == CallOutcome::Completed
        };
        let log = CallLog::from_observed(calls.filter(is_kept), self.log.capabilities);
        (!log.calls.is_empty()).then(|| Self::new(log, self.begin, self.hours, self.all_lines))
    }

    /// What these records know.
    pub(crate) fn known(&self) -> LogCapabilities {
        self.log.capabilities
    }

    /// How many calls came in and ended before there was a page.
    pub(crate) fn failed_receptions(&self) -> usize {
        self.failed.len()
    }

    /// The date so long after its begin, as these records have dates.
    pub(crate) fn date(&self, at: Time) -> Date {
        let at = at.since(Time::ZERO);
        let unit = if self.known().has_seconds { Span::from_secs(1) } else { MINUTE };
        self.begin + Span::from_nanos(at.as_nanos() / unit.as_nanos() * unit.as_nanos())
    }

    /// When it begins by the clock, and how long it is.
    pub(crate) fn span(&self) -> (Clock, Span) {
        (Clock::default().after(Time::ZERO + self.begin.since_monday()), HOUR * self.hours)
    }

    /// Its first and its last date.
    pub(crate) fn dates(&self) -> (Date, Date) {
        (self.log.calls[0].start, self.log.calls[self.log.calls.len() - 1].start)
    }

    /// The first call of a fax.
    fn first(&self, fax: &LoggedFax) -> &Call {
        &self.log.calls[fax.first_call()]
    }

    /// When a fax came: when it was submitted, or first called for.
    fn arrival(&self, fax: &LoggedFax) -> Date {
        arrival(self.first(fax))
    }

    /// The call in which a fax got through, if one did.
    fn success(&self, fax: &LoggedFax) -> Option<&Call> {
        fax.is_completed.then(|| &self.log.calls[fax.last_call()])
    }

    /// The faxes that went this way.
    fn faxes(&self, direction: Direction) -> impl Iterator<Item = &LoggedFax> {
        self.faxes.iter().filter(move |it| self.first(it).direction == direction)
    }

    /// The calls to facsimiles.
    fn dials(&self) -> impl Iterator<Item = &Call> {
        self.log.calls.iter().filter(|it| it.direction == Direction::Outgoing)
    }

    /// The lines of each server: as many as calls overlapped on each of its modems. Where calls begin at a minute, it is
    /// the fewest with which all could begin in theirs.
    fn lines(&self) -> Vec<u32> {
        let slack = self.slack();
        let mut modems = vec![BTreeMap::<StringId, Lines>::new(); self.servers.names.len()];
        let mut all = vec![Lines::default(); self.servers.names.len()];
        for call in &self.log.calls {
            let server = self.servers.index_of(call);
            let time = call.duration.or(self.usual_time(call)).unwrap_or_default();
            modems[server].entry(call.modem).or_default().take(call.start, time, slack);
            all[server].take(call.start, time, slack);
        }
        let lines = modems.into_iter().zip(all).map(|(modems, all)| {
            let needed = all.count.max(1);
            // Some programs give each call a name of its own.
            let is_named = modems.len() <= needed as usize * MOST_IDLE;
            let named = modems.into_values().map(|lines| lines.count).sum();
            if is_named { named } else { needed }
        });
        lines.collect()
    }

    /// How much later than its date a call may have begun.
    fn slack(&self) -> Span {
        if self.known().has_seconds { Span::ZERO } else { Span::from_secs(59) }
    }

    /// How many channels all calls needed, those with faxes and others.
    fn channels(&self) -> u32 {
        let faxes =
            self.log.calls.iter().map(|call| (call.start, call.duration.unwrap_or_default()));
        let mut calls: Vec<_> = self.log.other_calls.iter().copied().chain(faxes).collect();
        calls.sort_unstable();
        let mut channels = Lines::default();
        for (date, time) in calls {
            channels.take(date, time, self.slack());
        }
        channels.count
    }

    /// How long a call is that records have no duration of: a page takes half a minute, and what comes before and after
    /// the same.
    fn usual_time(&self, call: &Call) -> Option<Span> {
        let half = Span::from_secs(30);
        (!self.known().has_durations).then(|| half + half * u64::from(call.pages.max(1)))
    }
}

fn arrival(call: &Call) -> Date {
    call.submitted.unwrap_or(call.start)
}

/// Lines that calls take one after the other.
#[derive(Clone, Default)]
struct Lines {
    count: u32,
    /// How many are free from which date on.
    free: BTreeMap<Date, u32>,
}

impl Lines {
    /// A call that begins so much later at most takes a line that is free by then, or one more. The line that is free last
    /// leaves the others for calls that come sooner.
    fn take(&mut self, date: Date, time: Span, slack: Span) {
        let fitting = self.free.range(..=date + slack).next_back().map(|(free, _)| *free);
        let begin = if let Some(free) = fitting {
            let lines = self.free.get_mut(&free).expect("it was found");
            *lines -= 1;
            if *lines == 0 {
                self.free.remove(&free);
            }
            free.max(date)
        } else {
            self.count += 1;
            date
        };
        *self.free.entry(begin + time).or_default() += 1;
    }
}
