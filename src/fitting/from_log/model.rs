//! Fits a scenario to the call log of a site (a real installation of fax servers), and writes it as
//! a commented file that the user can edit. In that scenario, one `facsimiles` entry stands for
//! many remote fax machines, and one `clients` entry for all client PCs of a server.

use std::iter;

use toml::Value;

use super::rates::{self, FittedStage, fit_stages};
use super::sizes::{self, SizeClass};
use super::variation::FittedDays;
use super::{HOUR, HOURS_PER_DAY, HOURS_PER_WEEK, SiteLog};
use crate::base::ordering::{CompactMap, CompactSet};
use crate::base::units::{Span, Time};
use crate::scenario::calendar::Clock;
use crate::scenario::call_logs::{Call, CallOutcome, LoggedFax, StringId};
use crate::scenario::sections::era::{POST_SELECTION_DELAY, RING_CYCLE};
use crate::scenario::sections::traffic::Direction;
use crate::scenario::{DESCRIPTION, ScenarioWriter};

/// The minimum number of observed retries needed to estimate a retry interval.
const MIN_RETRY_SAMPLES: usize = 5;
/// A phone number is considered dead if it was called at least this often and never answered.
const DEAD_NUMBER_MIN_CALLS: usize = 3;
/// The name of the facsimile that represents most remote fax machines. Dead numbers have their own
/// facsimile, and callers may have one too ([`CALLERS_NAME`]).
pub(super) const REMOTE_NAME: &str = "others";
/// The name of the separate facsimile for incoming calls. It is used when each direction needs its
/// own failure rate.
const CALLERS_NAME: &str = "callers";
/// Each direction with the label used for it in the names of documents and traffic.
pub(super) const DIRECTIONS: [(Direction, &str); 2] =
    [(Direction::Outgoing, "sent"), (Direction::Incoming, "received")];

/// Size classes, keyed by direction label and class index.
pub(super) type SizeClasses = CompactMap<(&'static str, usize), SizeClass>;

impl SiteLog {
    /// Returns the text of the fitted scenario. If `keep_names` is set, servers are named as in the
    /// log; otherwise they are numbered. The file carries `warnings` to the commands that use it.
    pub(crate) fn fit_scenario(&self, keep_names: bool, warnings: &[String]) -> String {
        let names = self.server_names(keep_names);
        let mut writer = ScenarioWriter::default();
        let (first, last) = self.date_range();
        let quiet_days = self.quiet_days_note().map_or_default(|note| format!("\n{note}"));
        writer.comment(&format!(
            "A model of a fax site, fitted to its call log from {} to {} (faxes: {}, calls: {}). It contains \
             rates and distributions, not the log's records. `faxsim explain` prints every key with its value.{quiet_days}",
            first.format_day(), last.format_day(), self.faxes.iter().map(|it| 1 + it.further_faxes).sum::<u32>(),
            self.log.calls.iter().filter(|it| !self.log.is_continuation(it)).count(),
        ));
        let (start, length) = match self.hours {
            HOURS_PER_WEEK.. => (Clock::default(), "7 d".to_owned()),
            hours => (self.start_and_length().0, (HOUR * hours).to_string()),
        };
        writer.key("title", "Site fitted to its call records");
        if !warnings.is_empty() {
            writer.list("fit-warnings", warnings.iter().map(|it| Value::from(it.as_str())), "");
        }
        writer.key("start", start.to_string()).key("length", length);
        writer.key_with_note("load", 1.0, "traffic multiplier: 2 doubles the fax volume");
        self.write_equipment(&names, &mut writer);
        let dead_numbers = self.dead_numbers();
        self.write_facsimiles(&dead_numbers, &mut writer);
        let classes = self.write_documents(&mut writer);
        self.write_traffic(&names, &dead_numbers, &classes, &mut writer);
        writer.finish()
    }

    /// Writes the servers with `names`, and the trunk.
    pub(super) fn write_equipment(&self, names: &[String], writer: &mut ScenarioWriter) {
        self.write_servers(names, writer);
        self.write_trunk(writer);
    }

    /// Returns a valid, unique scenario name for each server.
    pub(super) fn server_names(&self, keep_names: bool) -> Vec<String> {
        let mut names: Vec<String> = Vec::new();
        for name in &self.servers.names {
            let sanitize = |c: char| if c.is_ascii_alphanumeric() { c } else { '-' };
            let sanitized: String = name.chars().map(sanitize).collect();
            let sanitized = sanitized.trim_matches('-').to_owned();
            // A name must start with a letter and must not clash with a key or another entity.
            let is_available = |name: &String| {
                let reserved = ["lan", REMOTE_NAME, CALLERS_NAME, "dead", "trunk", "queue"];
                !reserved.contains(&name.as_str())
                    && DESCRIPTION.key(name).is_none()
                    && !names.contains(name)
            };
            let may_keep_name =
                keep_names && sanitized.starts_with(|c: char| c.is_ascii_alphabetic());
            let kept_name = Some(sanitized).filter(|name| may_keep_name && is_available(name));
            let numbered = || {
                (names.len() + 1..=usize::MAX)
                    .map(|number| format!("server{number}"))
                    .find(is_available)
            };
            let name = kept_name.or_else(numbered).expect("some numbered name is unused");
            names.push(name);
        }
        names
    }

    /// Writes each server, with its line count and retry settings, and one entry for its clients.
    fn write_servers(&self, names: &[String], writer: &mut ScenarioWriter) {
        let retry_keys = [
            ("redial-after-busy", CallOutcome::Busy),
            ("redial-after-no-answer", CallOutcome::NoAnswer),
            ("redial-after-broken", CallOutcome::Dropped),
        ];
        let intervals = retry_keys.map(|(key, outcome)| (key, self.retry_interval(outcome)));
        let note = "peak concurrent calls, or the modems named in the log";
        let turnarounds = self.fit_turnarounds();
        for (index, (name, lines)) in names.iter().zip(self.lines.iter().copied()).enumerate() {
            writer.table(&["servers", name]);
            writer.key_with_note("lines", i64::from(lines), note);
            writer.key_with_note("disk", "1000 GiB", "assumed");
            let turnaround = turnarounds.get(index);
            match turnaround {
                Some(turnaround) => turnaround.write(writer),
                None => super::turnaround::write_unknown_turnaround(writer),
            }
            if let Some(max_attempts) = self.failure_limit(|_| true) {
                writer.key_with_note(
                    "dials",
                    max_attempts as i64,
                    "call attempts before a fax fails",
                );
            }
            if let Some(max_dropped_calls) =
                self.failure_limit(|call| call.outcome == CallOutcome::Dropped)
            {
                writer.key_with_note(
                    "tries",
                    max_dropped_calls as i64,
                    "dropped calls before a fax fails",
                );
            }
            for (key, interval) in intervals {
                if let Some(interval) = interval {
                    // A logged interval ends at the dial, so it includes the turnaround before it.
                    let interval = interval - turnaround.map_or(0.0, |it| it.before_dial_secs);
                    writer.key(key, format_seconds(interval.round().max(1.0)));
                }
            }
            writer.table(&["clients", &clients_name(name)]).key("server", name.as_str());
        }
    }

    /// Writes a trunk that carries the non-fax traffic, such as voice calls, if there is any.
    fn write_trunk(&self, writer: &mut ScenarioWriter) {
        // The start and duration of each call.
        let mut calls = self.log.other_calls.clone();
        // Failed receptions are normally modelled as failed attempts of incoming faxes. Without any
        // incoming fax, they count as non-fax calls.
        if self.faxes(Direction::Incoming).next().is_none() {
            let failed = self.failed_receptions.iter().map(|fax| self.first_call(fax));
            calls.extend(failed.map(|call| (call.start, call.duration.unwrap_or_default())));
        }
        let Some(mean_call_secs) = mean_secs(calls.iter().map(|call| call.1)) else { return };
        let writer = writer.table(&["trunks", "trunk"]);
        writer.key_with_note(
            "channels",
            i64::from(self.channels_needed()),
            "peak concurrent calls",
        );
        let stages = fit_stages(
            &self.hourly_counts(calls.iter().map(|call| call.0)),
            FittedDays::ALIKE.weekday_excess,
        );
        let every = period_name(self.hours);
        let load_stage = |it: FittedStage| {
            let erlangs = it.rate() * mean_call_secs / HOUR.as_secs_f64();
            stage_table(it, every, ("load", format!("{} erlang", (erlangs * 1e3).round() / 1e3)))
        };
        writer.key_with_note(
            "other-traffic",
            stages.into_iter().map(load_stage).collect::<Vec<_>>(),
            "non-fax calls",
        );
        writer.key("other-call-time", format_seconds(mean_call_secs.max(1.0)));
    }

    /// Estimates after how many failed calls the site abandons a fax. Only calls that match
    /// `is_counted` are counted. The result is the smallest count after which more faxes were
    /// abandoned than retried, or `None` if there is no such count.
    fn failure_limit(&self, is_counted: impl Fn(&Call) -> bool) -> Option<usize> {
        // A fax whose last call is in the final three hours may have been retried after the log
        // ends, so it does not count as abandoned.
        let cutoff = self.start + HOUR * self.hours.saturating_sub(3);
        // For each number of failures, how many faxes were then retried and how many abandoned.
        let (mut retried, mut abandoned) =
            (CompactMap::<usize, usize>::new(), CompactMap::<usize, usize>::new());
        for fax in self.faxes(Direction::Outgoing) {
            let calls = fax.calls().map(|call| &self.log.calls[call]);
            let failures = calls
                .filter(|call| call.outcome != CallOutcome::Completed && is_counted(call))
                .count();
            let last = &self.log.calls[fax.last_call()];
            let ends_in_failure = !fax.is_completed && is_counted(last);
            for failure_count in 1..=failures - usize::from(ends_in_failure) {
                *retried.entry(failure_count).or_default() += 1;
            }
            if ends_in_failure && last.start < cutoff {
                *abandoned.entry(failures).or_default() += 1;
            }
        }
        let has_mostly_failed = |&(failure_count, faxes): &(&usize, &usize)| {
            retried.get(failure_count).is_none_or(|it| it < faxes)
        };
        abandoned
            .iter()
            .find(has_mostly_failed)
            .map(|(failure_count, _)| (*failure_count).min(1_000))
    }

    /// Estimates the mean time, in seconds, from the end of a call with `outcome` to the next call
    /// for the same fax. Intervals more than a minute above the median are excluded, because those
    /// retries presumably also waited for a line. Returns `None` if there are too few retries.
    fn retry_interval(&self, outcome: CallOutcome) -> Option<f64> {
        let mut intervals = Vec::new();
        for fax in self.faxes(Direction::Outgoing) {
            let pairs = fax.calls().zip(fax.calls().skip(1));
            for (call, next) in pairs {
                let [call, next]: [&Call; 2] = [call, next].map(|it| &self.log.calls[it]);
                if call.outcome == outcome {
                    let duration = call.duration.unwrap_or_default().as_secs_f64();
                    intervals.push(next.start.since(call.start).as_secs_f64() - duration);
                }
            }
        }
        intervals.sort_unstable_by(f64::total_cmp);
        let median =
            *intervals.get(intervals.len() / 2).filter(|_| intervals.len() >= MIN_RETRY_SAMPLES)?;
        intervals.retain(|interval| *interval <= median + 60.0);
        Some(intervals.iter().sum::<f64>() / intervals.len() as f64)
    }

    /// Returns the numbers that were called repeatedly and never answered.
    pub(super) fn dead_numbers(&self) -> CompactSet<StringId> {
        // For each dialled number: how often it was called, and whether it ever answered.
        let mut calls: CompactMap<StringId, (usize, bool)> = CompactMap::new();
        for call in self.outgoing_calls().filter(|it| !self.log.resolve(it.far.name).is_empty()) {
            let (count, has_answered) = calls.entry(call.far.name).or_default();
            *count += 1;
            *has_answered |= matches!(call.outcome, CallOutcome::Completed | CallOutcome::Dropped);
        }
        let number_if_dead = |(number, (count, has_answered)): (StringId, (usize, bool))| {
            (count >= DEAD_NUMBER_MIN_CALLS && !has_answered).then_some(number)
        };
        let dead: CompactSet<_> = calls.into_iter().filter_map(number_if_dead).collect();
        // If every number looks dead, the fault is more likely at the site than at the remote ends,
        // so no number is reported as dead.
        if self.outgoing_calls().all(|it| dead.contains(&it.far.name)) {
            CompactSet::new()
        } else {
            dead
        }
    }

    /// Writes the remote fax machines: recipients, callers and dead numbers.
    fn write_facsimiles(&self, dead: &CompactSet<StringId>, writer: &mut ScenarioWriter) {
        // Round down, so that the probabilities sum to at most 1.
        let fraction =
            |count: usize, total: usize| (count as f64 / total.max(1) as f64 * 1e4).floor() / 1e4;
        let count_with_outcome = |calls: &[&Call], outcome: CallOutcome| {
            calls.iter().filter(|it| it.outcome == outcome).count()
        };
        let (to_dead, to_live): (Vec<&Call>, Vec<&Call>) =
            self.outgoing_calls().partition(|call| dead.contains(&call.far.name));
        writer.table(&["facsimiles", REMOTE_NAME]).key_with_note(
            "lines",
            1_000,
            "all remote fax machines, as one group",
        );
        if self.recorded_details().has_failures {
            let total = to_live.iter().filter(|it| !self.log.is_continuation(it)).count();
            writer.key_with_note(
                "busy",
                fraction(count_with_outcome(&to_live, CallOutcome::Busy), total),
                "probability that the far end is busy",
            );
            writer.key(
                "no-answer",
                fraction(count_with_outcome(&to_live, CallOutcome::NoAnswer), total),
            );
        } else {
            writer.key_with_note("busy", 0.0, "the log contains only answered calls");
        }
        let dropped = count_with_outcome(&to_live, CallOutcome::Dropped);
        if dropped > 0 {
            let pages: usize = to_live
                .iter()
                .map(|it| it.pages.max(u32::from(it.outcome == CallOutcome::Completed)) as usize)
                .sum();
            writer.key_with_note(
                "fails-in-page",
                fraction(dropped, pages + dropped),
                "probability per page that the call drops; the retry resumes at that page",
            );
        }
        if self.caller_name() != REMOTE_NAME {
            let facsimile = writer.table(&["facsimiles", CALLERS_NAME]);
            facsimile.key_with_note("lines", 1_000, "the remote fax machines that call this site");
            if let Some(probability) = self.reception_failure_probability() {
                let note =
                    "probability per call, fitted to the line time of failed calls in the log";
                facsimile.key_with_note("fails-before-page", probability, note);
            }
        }
        if !to_dead.is_empty() {
            let busy = fraction(count_with_outcome(&to_dead, CallOutcome::Busy), to_dead.len());
            let facsimile = writer.table(&["facsimiles", "dead"]);
            facsimile.key_with_note(
                "lines",
                1_000,
                &format!("numbers that never answer ({} in the log)", dead.len()),
            );
            facsimile.key("busy", busy).key("no-answer", 1.0 - busy);
        }
    }

    /// Returns the name of the facsimile that originates incoming calls. It differs from the one
    /// that receives outgoing calls if the log has failed receptions or dropped outgoing calls, so
    /// that each direction has its own failure rate.
    pub(super) fn caller_name(&self) -> &'static str {
        let has_incoming = self.faxes(Direction::Incoming).next().is_some();
        let has_failures = !self.failed_receptions.is_empty()
            || self.outgoing_calls().any(|it| it.outcome == CallOutcome::Dropped);
        if has_incoming && has_failures { CALLERS_NAME } else { REMOTE_NAME }
    }

    /// Returns the probability that an incoming call fails before the first page, if any did.
    ///
    /// In the simulation, such a call takes on average half as long as a successful one, whereas
    /// the logged ones may be shorter or longer. The probability is therefore fitted to the total
    /// line time of the failed calls, not to their number.
    pub(super) fn reception_failure_probability(&self) -> Option<f64> {
        let failed_calls = self.failed_receptions.len() as f64;
        let duration_of = |fax: &LoggedFax| self.first_call(fax).duration;
        let received = self.faxes(Direction::Incoming);
        let mean_success_secs =
            mean_secs(received.filter_map(|fax| self.log.calls[fax.last_call()].duration));
        let mean_failure_secs = mean_secs(self.failed_receptions.iter().filter_map(duration_of));
        let equivalent_failures = match (mean_failure_secs, mean_success_secs) {
            (Some(mean_failure_secs), Some(mean_success_secs)) => {
                failed_calls * mean_failure_secs * 2.0 / mean_success_secs
            }
            _ => failed_calls,
        };
        let received_count = self.faxes(Direction::Incoming).count() as f64;
        let probability = (equivalent_failures / (equivalent_failures + received_count)).min(0.99);
        let probability = (probability * 1e4).round() / 1e4;
        (0.0 < probability && received_count > 0.0).then_some(probability)
    }

    /// Writes a document type for each direction and size class, and returns the classes.
    fn write_documents(&self, writer: &mut ScenarioWriter) -> SizeClasses {
        let mut classes = SizeClasses::new();
        for (direction, label) in DIRECTIONS {
            for fax in self.included_faxes(direction) {
                let Some((pages, time)) = self.pages_and_duration(fax) else { continue };
                classes.entry((label, self.class_index(pages))).or_default().add(pages, time);
            }
        }
        writer.comment(if self.recorded_details().has_pages {
            "Faxes grouped by page count, with call durations from the log. The listed durations are equally likely."
        } else {
            "The log has no page counts, so call durations stand in for fax size. The listed durations are \
             equally likely."
        });
        for ((label, index), class) in &classes {
            writer
                .table(&["documents", &self.class_name(label, *index)])
                .key("pages", vec!["itu1"]);
            let histogram: Vec<_> = class.page_histogram.iter().collect();
            let page_count = if let [(pages, _)] = histogram[..] {
                Value::from(i64::from(*pages))
            } else {
                let pair =
                    |&(pages, count): &(&u32, &u32)| [*pages, *count].map(i64::from).to_vec();
                empirical_distribution(histogram.iter().map(pair))
            };
            writer.key("count", page_count);
            match class.binned_durations(!self.recorded_details().has_pages)[..] {
                [] => {}
                [time] => drop(writer.key("holding-time", format_seconds(time))),
                ref times => drop(writer.key(
                    "holding-time",
                    empirical_distribution(times.iter().copied().map(format_seconds)),
                )),
            }
        }
        classes
    }

    /// Returns the size class for a page count. All faxes share one class if the log has no page
    /// counts.
    pub(super) fn class_index(&self, pages: u32) -> usize {
        if self.recorded_details().has_pages { sizes::class_index(pages) } else { 0 }
    }

    pub(super) fn class_name(&self, label: &str, class: usize) -> String {
        if self.recorded_details().has_pages {
            sizes::class_name(label, class)
        } else {
            format!("fax-{label}")
        }
    }

    /// Returns the page count of `fax` and, if known, the total duration of the calls that carried
    /// its pages. Returns `None` for an outgoing fax that was not delivered.
    pub(super) fn pages_and_duration(&self, fax: &LoggedFax) -> Option<(u32, Option<Span>)> {
        let is_incoming = self.first_call(fax).direction == Direction::Incoming;
        if !fax.is_completed && !is_incoming {
            return None;
        }
        let calls = fax.calls().map(|call| &self.log.calls[call]);
        let mut answered_calls = calls
            .filter(|call| matches!(call.outcome, CallOutcome::Completed | CallOutcome::Dropped));
        let duration = answered_calls.try_fold(Span::ZERO, |sum, call| Some(sum + call.duration?));
        // A line is also occupied while it rings and while the server dials. Add that time if the
        // logged durations exclude it.
        let details = self.recorded_details();
        let setup = match (is_incoming, details.includes_ringing, details.includes_dialling) {
            (true, false, _) => RING_CYCLE,
            (false, _, false) => POST_SELECTION_DELAY + RING_CYCLE,
            _ => Span::ZERO,
        };
        let time = duration.filter(|time| *time > Span::ZERO).map(|time| time + setup);
        Some((fax.pages.unwrap_or(1), time))
    }
}

/// Returns the name of the entry that represents the clients of `server`.
pub(super) fn clients_name(server: &str) -> String {
    format!("clients-of-{server}")
}

/// Formats a duration in seconds, rounded to a tenth.
pub(super) fn format_seconds(seconds: f64) -> String {
    format!("{} s", (seconds * 10.0).round() / 10.0)
}

/// Returns the TOML table for an empirical distribution over `values`.
pub(super) fn empirical_distribution<V: Into<Value>>(values: impl Iterator<Item = V>) -> Value {
    let values = Value::Array(values.map(Into::into).collect());
    Value::Table(iter::once(("empirical".to_owned(), values)).collect())
}

/// Returns the mean of `times` in seconds, or `None` if their sum is zero.
fn mean_secs(times: impl Iterator<Item = Span>) -> Option<f64> {
    let (count, sum) =
        times.fold((0.0, 0.0), |(count, sum), time| (count + 1.0, sum + time.as_secs_f64()));
    (sum > 0.0).then(|| sum / count)
}

/// Returns the value of the `every` key for a log of `hours` hours.
pub(super) fn period_name(hours: u64) -> &'static str {
    if rates::period_hours(hours) == HOURS_PER_DAY { "day" } else { "week" }
}

/// Returns the TOML table for a stage: its start time and `key = value`. `every` is the period with
/// which the stages repeat, `day` or `week`.
pub(super) fn stage_table(stage: FittedStage, every: &str, (key, value): (&str, String)) -> Value {
    let clock = Clock::default().after(Time::ZERO + HOUR * stage.start_hour).to_string();
    // `clock` has the form "Mon 08:00". Daily stages omit the weekday.
    let at = if every == "day" { clock[4..].to_owned() } else { clock };
    let pairs = [("at", at), (key, value)];
    Value::Table(
        pairs.into_iter().map(|(key, value)| (key.to_owned(), Value::from(value))).collect(),
    )
}
