//! Fits the retry limits and intervals of a site to the calls of its outgoing faxes.
//!
//! A server has several limits, and a fax that one of them has ended says nothing about the others.
//! The limit that explains the most abandoned faxes is therefore fitted first, and the next one to
//! the faxes that remain. No limit is below the calls that a delivered fax needed, unless the log has
//! no job numbers: such calls may then be those of several faxes to one number.

use super::model::format_seconds;
use super::{HOUR, SiteLog};
use crate::base::ordering::CompactMap;
use crate::base::units::Span;
use crate::base::words::join_with_and;
use crate::protocol::RetryPolicy;
use crate::scenario::ScenarioWriter;
use crate::scenario::call_logs::{Call, CallOutcome, Direction, LoggedFax};
use crate::scenario::sections::server_behaviour::HYLAFAX_DIALS_TO_PERSON;

/// The minimum number of observed retries needed to estimate a retry interval.
const MIN_RETRY_SAMPLES: usize = 5;
/// The fewest abandoned faxes that show a limit. A single one may have been cancelled.
const MIN_ABANDONED: usize = 2;
/// A limit may have exceptions, such as a fax with limits of its own, or one that its sender
/// submitted again. Each outweighs this many faxes that the limit ended.
const ABANDONED_PER_EXCEPTION: usize = 2;
/// The limit for all calls claims more than that for one cause, so it must explain clearly more faxes.
const GENERAL_LIMIT_WEIGHT: f64 = 0.75;
/// A fax whose last call is this close to the end of the log may have been retried later.
const RETRY_HORIZON: Span = Span::from_secs(3 * 3_600);
/// The largest value of a limit that a scenario accepts.
const MAX_LIMIT: usize = 1_000;

/// A retry limit, by the failed calls that count against it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Limit {
    All,
    Dropped,
    Busy,
    Unanswered,
    /// All calls count, but only one without a carrier ends the fax.
    WrongNumber,
}

impl Limit {
    /// The limits that compete for the abandoned faxes.
    const COMPETING: [Self; 4] = [Self::All, Self::Dropped, Self::Busy, Self::Unanswered];

    /// Returns the key of the limit in a scenario, and its meaning.
    const fn key_and_meaning(self) -> (&'static str, &'static str) {
        match self {
            Self::All => ("dials", "call attempts before a fax fails"),
            Self::Dropped => ("tries", "dropped calls before a fax fails"),
            Self::Busy => ("dials-if-busy", "busy signals before a fax fails"),
            Self::Unanswered => ("dials-if-no-answer", "unanswered calls before a fax fails"),
            Self::WrongNumber => ("dials-to-person", "call attempts at a wrong number"),
        }
    }

    /// Returns whether a call that fails with `outcome` can be the one that reaches this limit.
    fn applies_to(self, outcome: CallOutcome) -> bool {
        match self {
            Self::All => true,
            Self::Dropped => outcome == CallOutcome::Dropped,
            Self::Busy => outcome == CallOutcome::Busy,
            Self::Unanswered => matches!(outcome, CallOutcome::NoAnswer | CallOutcome::NoCarrier),
            Self::WrongNumber => outcome == CallOutcome::NoCarrier,
        }
    }
}

/// How the calls of an outgoing fax ended.
struct History {
    /// The outcomes of its failed calls, in order.
    failures: Vec<CallOutcome>,
    is_delivered: bool,
    /// Whether the log shows that all these calls belong to one fax.
    has_job_number: bool,
}

impl History {
    /// Returns the count against `limit` after each failure that it applies to.
    fn counts(&self, limit: Limit) -> Vec<usize> {
        let mut counts = Vec::new();
        for (index, outcome) in self.failures.iter().enumerate() {
            if limit.applies_to(*outcome) {
                counts.push(if limit == Limit::WrongNumber { index + 1 } else { counts.len() + 1 });
            }
        }
        counts
    }

    /// Returns the count against `limit` with which the fax ended, if that limit can have ended it.
    fn final_count(&self, limit: Limit) -> Option<usize> {
        if self.is_delivered || !limit.applies_to(*self.failures.last()?) {
            return None;
        }
        self.counts(limit).pop()
    }

    /// Returns the counts against `limit` after which the fax was retried.
    fn retried_counts(&self, limit: Limit) -> Vec<usize> {
        let mut counts = self.counts(limit);
        if self.final_count(limit).is_some() {
            counts.pop();
        }
        counts
    }

    /// Returns whether `limit` can have ended the fax, and no retry has exceeded its `value`.
    fn is_ended_within(&self, limit: Limit, value: usize) -> bool {
        self.final_count(limit).is_some()
            && self.retried_counts(limit).iter().all(|count| *count < value)
    }
}

/// The value of a limit, and the number of faxes that were abandoned there.
#[derive(Clone, Copy, Debug)]
struct FittedLimit {
    value: usize,
    abandoned: usize,
}

/// The retry limits that a log shows.
pub(super) struct RetryLimits(CompactMap<Limit, FittedLimit>);

impl RetryLimits {
    /// Fits the limits to `all` faxes with failed calls. Of those, `abandoned` had no further call.
    fn fit(all: &[&History], mut abandoned: Vec<&History>) -> Self {
        let mut limits = Self(CompactMap::new());
        if let Some(limit) = fit_wrong_number_limit(all, &abandoned) {
            limits.0.insert(Limit::WrongNumber, limit);
        }
        abandoned.retain(|fax| !limits.is_wrong_number(fax));
        while let Some((limit, fitted)) = limits.best_remaining(all, &abandoned) {
            abandoned.retain(|fax| fax.final_count(limit) < Some(fitted.value));
            limits.0.insert(limit, fitted);
        }
        let certain: Vec<_> = all.iter().copied().filter(|fax| fax.has_job_number).collect();
        limits.raise_for(&certain);
        limits
    }

    /// Returns the limit, among those not yet fitted, at which the faxes that were abandoned most
    /// outweigh those that were retried.
    fn best_remaining(
        &self,
        all: &[&History],
        abandoned: &[&History],
    ) -> Option<(Limit, FittedLimit)> {
        let mut best = None;
        let mut best_score = 0.0;
        for limit in Limit::COMPETING.into_iter().filter(|limit| !self.0.contains_key(limit)) {
            let weight = if limit == Limit::All { GENERAL_LIMIT_WEIGHT } else { 1.0 };
            let retried = tally(all.iter().flat_map(|fax| fax.retried_counts(limit)));
            for (value, faxes) in tally(abandoned.iter().filter_map(|fax| fax.final_count(limit))) {
                let exceptions = retried.get(&value).copied().unwrap_or(0);
                let score =
                    weight * faxes.saturating_sub(exceptions * ABANDONED_PER_EXCEPTION) as f64;
                if faxes >= MIN_ABANDONED && score > best_score {
                    best = Some((limit, FittedLimit { value, abandoned: faxes }));
                    best_score = score;
                }
            }
        }
        best
    }

    /// Raises the limits so that `all` these faxes get their calls, and removes those that `dials`
    /// makes needless.
    fn raise_for(&mut self, all: &[&History]) {
        for (limit, fitted) in self.0.iter_mut().filter(|(limit, _)| **limit != Limit::WrongNumber)
        {
            fitted.value = fitted.value.max(needed_for_delivery(all, *limit));
        }
        for (limit, default) in default_limits() {
            let most_failures = all.iter().map(|fax| fax.counts(limit).len()).max().unwrap_or(0);
            let value = most_failures.max(needed_for_delivery(all, limit));
            if value > default {
                self.0.entry(limit).or_insert(FittedLimit { value, abandoned: 0 });
            }
        }
        let [(_, default_dials), _] = default_limits();
        let dials = self.0.get(&Limit::All).map_or(default_dials, |limit| limit.value);
        for limit in [Limit::Busy, Limit::Unanswered] {
            if let Some(&FittedLimit { value, abandoned }) = self.0.get(&limit)
                && value >= dials
            {
                self.0.remove(&limit);
                let all_calls = FittedLimit { value: dials, abandoned: 0 };
                self.0.entry(Limit::All).or_insert(all_calls).abandoned += abandoned;
            }
        }
    }

    fn is_wrong_number(&self, fax: &History) -> bool {
        let fitted = self.0.get(&Limit::WrongNumber);
        let value = fitted.map_or(HYLAFAX_DIALS_TO_PERSON, |limit| limit.value);
        fax.is_ended_within(Limit::WrongNumber, value)
            && !fax.failures.contains(&CallOutcome::Dropped)
    }

    /// Writes the limits into the current table. A default is written as such.
    pub(super) fn write(&self, writer: &mut ScenarioWriter) {
        for (limit, default) in default_limits() {
            if !self.0.contains_key(&limit) {
                let (key, meaning) = limit.key_and_meaning();
                let note = format!("{meaning}; the default, because the log does not show it");
                writer.key_with_note(key, default as i64, &note);
            }
        }
        for (limit, fitted) in &self.0 {
            let (key, meaning) = limit.key_and_meaning();
            let note = match fitted.abandoned {
                0 => format!("{meaning}; at least this, as the log shows"),
                faxes => format!("{meaning}; {faxes} faxes in the log ended so"),
            };
            writer.key_with_note(key, fitted.value.min(MAX_LIMIT) as i64, &note);
        }
    }

    /// Says in a sentence which limits the log shows, and which are defaults.
    fn describe(&self) -> String {
        let setting = |limit: Limit, value| format!("`{} = {value}`", limit.key_and_meaning().0);
        let fitted: Vec<_> = self.0.iter().map(|(limit, it)| setting(*limit, it.value)).collect();
        let mut defaults = Vec::new();
        for (limit, default) in default_limits() {
            if !self.0.contains_key(&limit) {
                defaults.push(setting(limit, default));
            }
        }
        let mut clauses = Vec::new();
        if !fitted.is_empty() {
            clauses.push(format!("{} from the log", join_with_and(&fitted)));
        }
        if !defaults.is_empty() {
            clauses.push(format!(
                "{} by default, which the log cannot confirm",
                join_with_and(&defaults)
            ));
        }
        format!("Retry limits: {}.", clauses.join("; "))
    }
}

/// Returns the limits that every server has, each with its default.
fn default_limits() -> [(Limit, usize); 2] {
    let defaults = RetryPolicy::default();
    [(Limit::All, defaults.dials as usize), (Limit::Dropped, defaults.tries as usize)]
}

/// Returns the lowest value of `limit` with which every delivered fax is delivered.
fn needed_for_delivery(all: &[&History], limit: Limit) -> usize {
    let delivered = all.iter().filter(|fax| fax.is_delivered);
    delivered.map(|fax| fax.counts(limit).len() + 1).max().unwrap_or(1)
}

/// Returns the most common number of calls among faxes that ended without a carrier. They had wrong
/// numbers only if fewer faxes were delivered after as many calls; otherwise they were just unlucky.
fn fit_wrong_number_limit(all: &[&History], abandoned: &[&History]) -> Option<FittedLimit> {
    let limit = Limit::WrongNumber;
    let final_counts = tally(abandoned.iter().filter_map(|fax| fax.final_count(limit)));
    let (value, faxes) = final_counts.into_iter().max_by_key(|(_, faxes)| *faxes)?;
    let is_delivered_late =
        |fax: &&&History| fax.is_delivered && fax.counts(limit).len() + 1 >= value.max(2);
    let delivered = all.iter().filter(is_delivered_late).count();
    (faxes >= MIN_ABANDONED && faxes > delivered).then_some(FittedLimit { value, abandoned: faxes })
}

/// Counts how often each of `values` occurs.
fn tally(values: impl Iterator<Item = usize>) -> CompactMap<usize, usize> {
    let mut counts = CompactMap::new();
    for value in values {
        *counts.entry(value).or_default() += 1;
    }
    counts
}

impl SiteLog {
    /// Returns the retry limits, unless the log has no outgoing calls, or omits those that failed.
    pub(super) fn retry_limits(&self) -> Option<RetryLimits> {
        if !self.recorded_details().has_failures || self.outgoing_calls().next().is_none() {
            return None;
        }
        let cutoff = self.start + (HOUR * self.hours).saturating_sub(RETRY_HORIZON);
        let mut histories = Vec::new();
        for fax in self.faxes(Direction::Outgoing) {
            if !self.shows_limits(fax) {
                continue;
            }
            let history = self.history(fax);
            let last = &self.log.calls[fax.last_call()];
            // In an outage, HylaFAX's limit for calls without a carrier spares known numbers. Such
            // faxes therefore end at either of two limits.
            let is_unclear = last.outcome == CallOutcome::NoCarrier && self.is_own_failure(last);
            let is_abandoned = !fax.is_completed && last.start < cutoff && !is_unclear;
            if !history.failures.is_empty() {
                histories.push((history, is_abandoned));
            }
        }
        let all: Vec<_> = histories.iter().map(|(history, _)| history).collect();
        let abandoned = histories.iter().filter(|(_, is_abandoned)| *is_abandoned);
        Some(RetryLimits::fit(&all, abandoned.map(|(history, _)| history).collect()))
    }

    /// Returns the limits for a replay, in which every fax must get the calls that it had in the log.
    pub(super) fn replay_limits(&self) -> Option<RetryLimits> {
        let mut histories = Vec::new();
        for fax in self.faxes(Direction::Outgoing) {
            let mut history = self.history(fax);
            for outcome in history.failures.iter_mut().filter(|outcome| outcome.is_unanswered()) {
                *outcome = CallOutcome::NoAnswer;
            }
            histories.push(history);
        }
        let mut limits = self.retry_limits()?;
        limits.raise_for(&Vec::from_iter(&histories));
        Some(limits)
    }

    /// Returns whether the calls of `fax` can be compared with the limits. Servers differ in whether
    /// they count a call that they dropped themselves, and in whether their counts survive a restart.
    /// Without job numbers, the many retries in an outage cannot be told from further faxes.
    fn shows_limits(&self, fax: &LoggedFax) -> bool {
        let first = self.first_call(fax);
        let last = &self.log.calls[fax.last_call()];
        let has_job_number = !self.log.resolve(first.job).is_empty();
        let is_unclear = |call: &Call| {
            self.is_own_failure(call) && (call.outcome == CallOutcome::Dropped || !has_job_number)
        };
        !self.outages.has_silence_between(first.start, last.start)
            && !self.calls_of(fax).any(is_unclear)
    }

    fn history(&self, fax: &LoggedFax) -> History {
        let mut failures = Vec::new();
        for call in self.calls_of(fax) {
            match call.outcome {
                CallOutcome::Completed | CallOutcome::Locked | CallOutcome::Expired => {}
                // This says nothing about the number, so it counts only against `dials`.
                CallOutcome::NoCarrier if self.is_own_failure(call) => {
                    failures.push(CallOutcome::ModemFailure);
                }
                outcome => failures.push(outcome),
            }
        }
        let has_job_number = !self.log.resolve(self.first_call(fax).job).is_empty();
        History { failures, is_delivered: fax.is_completed, has_job_number }
    }

    /// Says which retry limits the log shows.
    pub(crate) fn retry_limit_note(&self) -> Option<String> {
        self.retry_limits().map(|limits| limits.describe())
    }

    /// Returns the outgoing faxes that failed at a wrong number.
    pub(super) fn faxes_to_wrong_numbers(&self) -> Vec<&LoggedFax> {
        let Some(limits) = self.retry_limits() else { return Vec::new() };
        let has_wrong_number = |fax: &&LoggedFax| {
            limits.is_wrong_number(&self.history(fax))
                && self.is_ordinary(&self.log.calls[fax.last_call()])
        };
        self.faxes(Direction::Outgoing).filter(has_wrong_number).collect()
    }

    /// Returns the retry intervals that the log shows.
    pub(super) fn retry_intervals(&self) -> RetryIntervals {
        let keys = [
            ("redial-after-busy", Limit::Busy),
            ("redial-after-no-answer", Limit::Unanswered),
            ("redial-after-broken", Limit::Dropped),
        ];
        let intervals =
            keys.into_iter().filter_map(|(key, it)| Some((key, self.retry_interval(it)?)));
        RetryIntervals(intervals.collect())
    }

    /// Estimates the mean time, in seconds, from the end of a call that counts against `limit` to
    /// the next call for the same fax. Intervals more than a minute above the median are excluded,
    /// because those retries presumably also waited for a line. Returns `None` if there are too few
    /// retries.
    fn retry_interval(&self, limit: Limit) -> Option<f64> {
        let mut intervals = Vec::new();
        for fax in self.faxes(Direction::Outgoing) {
            for (call, next) in fax.calls().zip(fax.calls().skip(1)) {
                let [call, next] = [call, next].map(|index| &self.log.calls[index]);
                if limit.applies_to(call.outcome) && self.is_ordinary(call) {
                    let duration = call.duration.unwrap_or_default().as_secs_f64();
                    intervals.push(next.start.since(call.start).as_secs_f64() - duration);
                }
            }
        }
        if intervals.len() < MIN_RETRY_SAMPLES {
            return None;
        }
        intervals.sort_unstable_by(f64::total_cmp);
        let median = intervals[intervals.len() / 2];
        intervals.retain(|interval| *interval <= median + 60.0);
        Some(intervals.iter().sum::<f64>() / intervals.len() as f64)
    }
}

/// The keys of the retry intervals that a log shows, each with its seconds.
pub(super) struct RetryIntervals(Vec<(&'static str, f64)>);

impl RetryIntervals {
    /// Writes the intervals into the current table. A logged interval ends at the dial, so it
    /// includes the turnaround before it.
    pub(super) fn write(&self, turnaround_secs: f64, writer: &mut ScenarioWriter) {
        for (key, seconds) in &self.0 {
            writer.key(key, format_seconds((seconds - turnaround_secs).round().max(1.0)));
        }
    }
}
