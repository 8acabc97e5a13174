//! Describes what a call log contains and lacks, and how the model fitted to it did in its holdout
//! test.

use std::fmt::Write;

use crate::base::units::{Span, Time};
use crate::base::words::format_count;
use crate::cli::exit::Failure;
use crate::cli::runner;
use crate::fitting::from_log::{SiteLog, SiteSummary};
use crate::fitting::holdout::{
    Comparison, HoldoutTest, MarginCheck, SEEDS, Shortfall, Statistic, TARGET_BLOCKING, Unit,
    Verdict,
};
use crate::report::format;
use crate::report::model::Table;
use crate::scenario::call_logs::{CallOutcome, Direction, FailureGap};

/// The name that advice gives to a scenario that replays the log.
pub(super) const REPLAY_FILE: &str = "replay.toml";

/// Summarizes the contents of a log and lists the information that it lacks. A log's capabilities
/// are the details that it records.
pub(super) fn summarize_log(site: &SiteLog) -> String {
    let log = &site.log;
    let capabilities = site.recorded_details();
    let overall = site.summary();
    let busy_calls = log.calls.iter().filter(|call| call.outcome == CallOutcome::Busy).count();
    let pluralize = |number: usize, singular: &str, plural: &str| {
        format!("{number} {}", if number == 1 { singular } else { plural })
    };
    let mut text = format!(
        "Read {} ({}): {}",
        log.formats.join(", "),
        log.fields.join(", "),
        pluralize(overall.total_faxes() as usize, "fax", "faxes")
    );
    let missing_failures = describe_missing_failures(site);
    if missing_failures.is_none() || busy_calls > 0 {
        let _ = write!(text, ", {} to a busy number", pluralize(busy_calls, "call", "calls"));
    }
    let failed = site.failed_reception_count();
    if failed > 0 {
        let calls = pluralize(failed, "incoming call", "incoming calls");
        let _ = write!(text, ", {calls} that failed before the first page");
    }
    if !log.other_calls.is_empty() {
        let calls = pluralize(log.other_calls.len(), "other call", "other calls");
        let _ = write!(text, ", {calls} on the same trunk");
    }
    text.push('\n');
    if log.fax_numbers.len() > 1 {
        let listed =
            log.fax_numbers.iter().take(3).map(|(number, calls)| {
                format!("{number} ({})", pluralize(*calls, "call", "calls"))
            });
        let _ = writeln!(
            text,
            "Your fax numbers: {}{}. If some of these are voice numbers, list only the fax numbers with --fax-numbers.",
            listed.collect::<Vec<_>>().join(", "),
            if log.fax_numbers.len() > 3 {
                format!(" and {} more", log.fax_numbers.len() - 3)
            } else {
                String::new()
            },
        );
    }
    if capabilities.is_utc {
        text += "The log's times are in UTC. For local time, add an option such as --time-zone Europe/Berlin.\n";
    }
    let is_timed = |direction| {
        let mut completed = log.calls.iter().filter(|it| it.outcome == CallOutcome::Completed);
        !capabilities.has_durations
            || site.is_timed(direction)
            || completed.all(|it| it.direction != direction)
    };
    // Each entry is (whether the log records this detail, its description). No log records the last
    // one.
    let details = [
        (missing_failures.is_none(), missing_failures.as_deref().unwrap_or_default()),
        (
            capabilities.has_pages || !capabilities.has_durations,
            "page counts (call durations are used instead)",
        ),
        (
            capabilities.has_durations || !capabilities.has_pages,
            "call durations (estimated from page counts)",
        ),
        (
            capabilities.has_durations || capabilities.has_pages,
            "page counts and call durations (each fax counts as one page)",
        ),
        (is_timed(Direction::Outgoing), "durations of outgoing calls (estimated from page counts)"),
        (is_timed(Direction::Incoming), "durations of incoming calls (estimated from page counts)"),
        (
            !has_whole_minutes(site),
            "exact durations (all are whole minutes; if a bill has rounded them up, the load is too high)",
        ),
        (capabilities.has_submissions, "queueing time before the first attempt"),
        (false, "incoming calls blocked because all lines were busy"),
    ];
    let missing =
        details.into_iter().filter(|(is_known, _)| !is_known).map(|(_, description)| description);
    let _ = write!(text, "Not in the log: {}\n\n", missing.collect::<Vec<_>>().join("; "));
    text
}

/// Says what the log lacks about failed calls, if anything.
fn describe_missing_failures(site: &SiteLog) -> Option<String> {
    let reason = match &site.log.reading.failure_gap {
        Some(FailureGap::Causes) => {
            return Some("busy calls (they count as unanswered)".to_owned());
        }
        Some(FailureGap::Calls { reason }) => reason,
        None if site.recorded_details().has_failures => return None,
        None => "it has only answered calls",
    };
    Some(format!("busy calls and delivery times ({reason})"))
}

/// Returns whether the durations differ, but only by whole minutes.
fn has_whole_minutes(site: &SiteLog) -> bool {
    const MINUTE_NANOS: u64 = 60_000_000_000;
    let durations = || site.log.calls.iter().filter_map(|call| call.duration).map(Span::as_nanos);
    durations().min() != durations().max()
        && durations().all(|nanos| nanos.is_multiple_of(MINUTE_NANOS))
}

/// The comparison of a model with its log.
pub(super) struct Validation {
    /// The table of statistics, followed by notes and the warnings.
    pub(super) report: String,
    /// The reasons to doubt the model, as sentences.
    pub(super) warnings: Vec<String>,
}

/// Runs the holdout test. `replay_command` writes a scenario that replays the log.
pub(super) fn compare(site: &SiteLog, replay_command: &str) -> Result<Validation, Failure> {
    let test = HoldoutTest::new(site)?;
    let run = |&seed: &u64, progress: &mut dyn FnMut(Time) -> bool| test.run(seed, progress);
    let runs = runner::run_parallel(&SEEDS, None, "runs", run)?;
    let overall = site.summary();
    let holdout = test.holdout();
    let comparisons = test.compare(&overall, &runs);
    let mut rows = Vec::new();
    let mut failures = Vec::new();
    for comparison in &comparisons {
        let statistic = comparison.statistic;
        let label = label(comparison.statistic, site);
        let [whole, logged, simulated] =
            [statistic.value(&overall), comparison.logged, comparison.simulated]
                .map(|value| format_value(statistic, value));
        if comparison.verdict == Verdict::Fails {
            failures.push(format!("{label}: {simulated} instead of {logged}"));
        }
        let mut row = vec![label, whole];
        row.extend(holdout.map(|_| logged));
        row.extend([simulated, describe_verdict(comparison)]);
        rows.push(row);
    }
    let tested = holdout.unwrap_or(site);
    let days = (tested.start_and_length().1.as_secs_f64() / 86_400.0).ceil();
    let last_days = if days > 1.0 { format!("last {days} days") } else { "last day".to_owned() };
    let mut header = vec!["", "log"];
    header.extend(holdout.is_some().then_some(last_days.as_str()));
    header.extend(["model", ""]);
    let table =
        Table { text_columns: vec![header.len() - 1], ..Table::new(header) }.with_rows(rows);
    let mut report = table.render_list(usize::MAX);
    let mut warnings = site.fit_warnings();
    if !failures.is_empty() {
        let verdict = if holdout.is_some() {
            format!(
                "failed its holdout test. Fitted to the earlier days, it missed the {last_days}"
            )
        } else {
            "does not reproduce the log that it was fitted to".to_owned()
        };
        warnings.insert(0, format!("The model {verdict} ({}).", failures.join("; ")));
    }
    let misses_lines =
        comparisons.iter().any(|it| it.verdict == Verdict::Fails && it.statistic.concerns_lines());
    let shortfall = find_shortfall(site)?;
    if let Some(Shortfall { model_lines, max_lines }) = shortfall {
        warnings.push(format!(
            "The model needs {} for {} % blocking, but the days of the log are consistent with up to \
             {max_lines}. Allow a margin, or use a longer log.",
            format_count(model_lines, "line"),
            TARGET_BLOCKING * 100.0
        ));
    }
    if misses_lines || shortfall.is_some() || site.has_unmodelled_rushes() {
        warnings.push(replay_advice(site, &overall, replay_command));
    }
    let notes = comparison_notes(site, holdout, &overall);
    for line in notes.into_iter().chain(warnings.iter().map(|it| format::warning(it))) {
        let _ = writeln!(report, "{line}");
    }
    Ok(Validation { report, warnings })
}

fn find_shortfall(site: &SiteLog) -> Result<Option<Shortfall>, Failure> {
    let Some(check) = MarginCheck::new(site)? else { return Ok(None) };
    let run = |&seed: &u64, progress: &mut dyn FnMut(Time) -> bool| check.run(seed, progress);
    Ok(check.shortfall(&runner::run_parallel(&check.seeds(), None, "runs", run)?))
}

/// Gives the lines that the logged calls need, and the commands that size by replay.
fn replay_advice(site: &SiteLog, overall: &SiteSummary, replay_command: &str) -> String {
    let lines = overall.blocking.lines_for(TARGET_BLOCKING);
    let percent = TARGET_BLOCKING * 100.0;
    let names = site.replay_server_names();
    // Calls that are spread evenly over their minute overlap differently than they did.
    let about = if site.recorded_details().has_seconds { "" } else { "about " };
    let (sharing, options) = match &names[..] {
        [name] => {
            let no_waiting = (overall.sent > 0.0).then(|| format!(" --set {name}.waiting-room=0"));
            let max_lines = site.total_lines().max(lines as u32) + 1;
            ("", format!(" --choose {name}.lines=1..{max_lines}{}", no_waiting.unwrap_or_default()))
        }
        _ => (", if all servers share them", String::new()),
    };
    format!(
        "The logged calls need {about}{} for {percent} % blocking{sharing}. To size their peak hours too, run \
         `{replay_command}`, then `faxsim plan {REPLAY_FILE} --target \"blocked < {percent} %\"{options}`.",
        format_count(lines, "line")
    )
}

fn label(statistic: Statistic, site: &SiteLog) -> String {
    let has_submissions = site.recorded_details().has_submissions;
    match statistic {
        Statistic::Faxes => "faxes",
        Statistic::Sent => "sent",
        Statistic::Received => "received",
        Statistic::Transmissions => "transmissions",
        Statistic::Pages => "pages",
        Statistic::LineMinutes => "line minutes",
        Statistic::BusyHourFaxes => "faxes in the busy hour",
        Statistic::BusyHourByDay => "faxes in the busy hour, 07:00 to 19:00",
        Statistic::BusyHourAtNight => "faxes in the busy hour, at night",
        Statistic::PeakCalls => "peak concurrent calls",
        Statistic::AllBusyTime if site.total_lines() == 1 => "time with the line busy",
        Statistic::AllBusyTime => {
            return format!("time with all {} lines busy", site.total_lines());
        }
        Statistic::BlockedOn(lines) => {
            return format!("blocked on {}", format_count(lines, "line"));
        }
        Statistic::LinesNeeded => {
            return format!("lines for {} % blocking", TARGET_BLOCKING * 100.0);
        }
        Statistic::FarEndBusy => "far-end busy",
        Statistic::OnTime if has_submissions => "delivered within 5 min",
        Statistic::OnTime => "delivered within 5 min of first attempt",
        Statistic::MedianDelivery if has_submissions => "submission to delivery, median",
        Statistic::MedianDelivery => "first attempt to delivery, median",
        Statistic::SlowDelivery => "95th percentile",
    }
    .to_owned()
}

fn format_value(statistic: Statistic, value: f64) -> String {
    match statistic.unit() {
        _ if value.is_nan() => "-".to_owned(),
        Unit::Count | Unit::Total | Unit::Lines => format::count(value),
        Unit::Fraction => format::percentage(value),
        Unit::Seconds => format::span(value),
    }
}

fn describe_verdict(comparison: &Comparison) -> String {
    let difference = comparison.simulated - comparison.logged;
    match comparison.verdict {
        Verdict::Untested => String::new(),
        Verdict::Agrees => "no significant difference".to_owned(),
        Verdict::Inconclusive => "too little data to tell".to_owned(),
        _ if comparison.statistic.unit() == Unit::Fraction => {
            format!("differs by {:+.1} points", difference * 100.0)
        }
        _ if comparison.logged == 0.0 => "differs".to_owned(),
        Verdict::Differs | Verdict::Fails => {
            let percent = difference / comparison.logged * 100.0;
            format!("differs by {percent:+.*} %", usize::from(percent.abs() < 1.0))
        }
    }
}

/// Says what the comparison covers. `holdout` is the part of `site` that was held back, if any.
fn comparison_notes(
    site: &SiteLog,
    holdout: Option<&SiteLog>,
    overall: &SiteSummary,
) -> Vec<String> {
    let mut notes = vec![match holdout {
        Some(_) => "For this comparison, the model was fitted to the earlier days only.",
        None => {
            "The log is too short to hold back days for validation, so the model is compared with the \
             data it was fitted to."
        }
    }
    .to_owned()];
    if let Some(holdout) = holdout {
        let compared = holdout.included_hours();
        let uncovered = site.uncovered_hours(holdout);
        if uncovered > 0 {
            notes.push(format!(
                "It covers {compared} h. For the other {uncovered} h, the earlier days have no weekend \
                 or no such time of day."
            ));
        }
    }
    if overall.total_faxes() > overall.transmissions() {
        notes.push(
            "The faxes of one call are one transmission, which the model treats as one long fax."
                .to_owned(),
        );
    }
    if !site.recorded_details().has_submissions && overall.sent > 0.0 {
        notes.push(
            "The log does not show how long faxes waited for their first attempt, so this comparison \
             does not confirm the delivery times that senders see."
                .to_owned(),
        );
    }
    notes.extend(site.quiet_days_note());
    notes.extend(site.outage_notes());
    notes.extend(site.retry_limit_note());
    notes.extend(site.turnaround_notes());
    notes
}
