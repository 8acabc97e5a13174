//! Fits a scenario to the call log of a site (a real installation of fax servers), and writes it as
//! a commented file that the user can edit. In that scenario, one `facsimiles` entry stands for
//! many remote fax machines, and one `clients` entry for all client PCs of a server.

use std::iter;

use toml::Value;

use super::rates::{self, FittedStage, fit_stages};
use super::retries::RetryLimits;
use super::sizes::{self, SizeClass};
use super::variation::FittedDays;
use super::{HOUR, HOURS_PER_DAY, HOURS_PER_WEEK, SiteLog};
use crate::base::ordering::CompactMap;
use crate::base::units::{Date, Span, Time};
use crate::scenario::calendar::Clock;
use crate::scenario::call_logs::{Call, LoggedFax};
use crate::scenario::sections::era::{POST_SELECTION_DELAY, RING_CYCLE};
use crate::scenario::sections::traffic::Direction;
use crate::scenario::{DESCRIPTION, ScenarioWriter};

/// The name of the facsimile that represents most remote fax machines. Dead numbers have their own
/// facsimile, and callers may have one too ([`CALLERS_NAME`]).
pub(super) const REMOTE_NAME: &str = "others";
/// The name of the separate facsimile for incoming calls. It is used when each direction needs its
/// own failure rate.
pub(super) const CALLERS_NAME: &str = "callers";
/// The name of the trunk that carries the calls that are not faxes.
pub(super) const TRUNK_NAME: &str = "trunk";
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
            self.log.calls.iter().filter(|it| it.outcome.is_call() && !self.log.is_continuation(it)).count(),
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
        self.write_equipment(&names, self.retry_limits().as_ref(), &mut writer);
        let dead_numbers = self.dead_numbers();
        self.write_facsimiles(&dead_numbers, &mut writer);
        let classes = self.write_documents(&mut writer);
        self.write_traffic(&names, &dead_numbers, &classes, &mut writer);
        self.write_faults(&names, &mut writer);
        writer.finish()
    }

    /// Writes the servers with `names` and retry `limits`, and the trunk.
    pub(super) fn write_equipment(
        &self,
        names: &[String],
        limits: Option<&RetryLimits>,
        writer: &mut ScenarioWriter,
    ) {
        self.write_servers(names, limits, writer);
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
                let reserved = ["lan", REMOTE_NAME, CALLERS_NAME, "dead", TRUNK_NAME, "queue"];
                !reserved.contains(&name.as_str())
                    && !name.starts_with("outage")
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
    fn write_servers(
        &self,
        names: &[String],
        limits: Option<&RetryLimits>,
        writer: &mut ScenarioWriter,
    ) {
        let intervals = self.retry_intervals();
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
            if let Some(limits) = limits {
                limits.write(writer);
            }
            intervals.write(turnaround.map_or(0.0, |it| it.before_dial_secs), writer);
            writer.table(&["clients", &clients_name(name)]).key("server", name.as_str());
        }
    }

    /// Returns the start and duration of each call that a model has as non-fax traffic.
    fn non_fax_calls(&self) -> Vec<(Date, Span)> {
        let mut calls = self.log.other_calls.clone();
        // Failed receptions are normally modelled as failed attempts of incoming faxes. Without any
        // incoming fax, they count as non-fax calls.
        if self.faxes(Direction::Incoming).next().is_none() {
            let failed = self.ordinary_failed_receptions();
            calls.extend(failed.map(|call| (call.start, call.duration.unwrap_or_default())));
        }
        calls
    }

    pub(super) fn has_trunk(&self) -> bool {
        self.non_fax_calls().iter().any(|(_, duration)| *duration > Span::ZERO)
    }

    /// Writes a trunk that carries the non-fax traffic, such as voice calls, if there is any.
    fn write_trunk(&self, writer: &mut ScenarioWriter) {
        let calls = self.non_fax_calls();
        let Some(mean_call_secs) = mean_secs(calls.iter().map(|call| call.1)) else { return };
        let writer = writer.table(&["trunks", TRUNK_NAME]);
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
        // A call that an outage dropped before its first page adds nothing to the size of a fax.
        let is_transfer = |call: &&Call| {
            call.outcome.is_connected() && (call.pages > 0 || self.is_ordinary(call))
        };
        let mut answered_calls = self.calls_of(fax).filter(is_transfer);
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
pub(super) fn mean_secs(times: impl Iterator<Item = Span>) -> Option<f64> {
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
