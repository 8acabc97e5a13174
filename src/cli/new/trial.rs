//! How good a model is that is made from a log: one of the log's first days is tried on its last ones.

use std::collections::HashMap;
use std::fmt::Write;

use super::super::exit::Failure;
use super::super::running;
use crate::call_logs::{CallOutcome, Direction, LogCapabilities, ObservedCall};
use crate::protocol::CallEnd;
use crate::report::{format, tables};
use crate::scenario::{Overrides, SiteLog, SiteSummary, parse};
use crate::simulation::{self, Observer, Simulation, TraceEvent};
use crate::statistics::interval;
use crate::units::Time;

/// Runs of the model.
const RUNS: u64 = 10;
/// By chance a good model is off in one of so many numbers.
const LEVEL: f64 = 0.99;

/// What was understood of a log, and what it doesn't know.
pub(super) fn understood(site: &SiteLog) -> String {
    let (log, known) = (&site.log, site.recorded_details());
    let all = site.summary();
    let busy = log.calls.iter().filter(|call| call.outcome == CallOutcome::Busy).count();
    let count = |number: usize, one: &str, many: &str| {
        format!("{number} {}", if number == 1 { one } else { many })
    };
    let mut text = format!(
        "Read {} ({}): {}",
        log.formats.join(", "),
        log.fields.join(", "),
        count(all.total_faxes() as usize, "fax", "faxes")
    );
    if known.has_failures {
        let _ = write!(text, ", {} to a busy number", count(busy, "call", "calls"));
    }
    let failed = site.failed_receptions();
    if failed > 0 {
        let calls = count(failed, "incoming call", "incoming calls");
        let _ = write!(text, ", {calls} that failed before the first page");
    }
    if !log.other_calls.is_empty() {
        let calls = count(log.other_calls.len(), "other call", "other calls");
        let _ = write!(text, ", {calls} on the same trunk");
    }
    text.push('\n');
    if log.fax_numbers.len() > 1 {
        let shown = log
            .fax_numbers
            .iter()
            .take(3)
            .map(|(number, calls)| format!("{number} ({})", count(*calls, "call", "calls")));
        let _ = writeln!(
            text,
            "Your fax numbers: {}{}. If some of these are voice numbers, list only the fax numbers with --fax-numbers.",
            shown.collect::<Vec<_>>().join(", "),
            if log.fax_numbers.len() > 3 {
                format!(" and {} more", log.fax_numbers.len() - 3)
            } else {
                String::new()
            },
        );
    }
    if known.is_utc {
        text += "The log's times are in UTC. For local time, add an option such as --time-zone Europe/Berlin.\n";
    }
    let lacks = [
        (known.has_failures, "busy calls and delivery times (it has only answered calls)"),
        (known.has_pages, "page counts (call durations are used instead)"),
        (known.has_durations, "call durations (estimated from page counts)"),
        (known.has_submissions, "queueing time before the first attempt"),
        (false, "incoming calls blocked because all lines were busy"),
    ];
    let lacks = lacks.into_iter().filter(|(is_known, _)| !is_known).map(|(_, what)| what);
    let _ = write!(text, "Not in the log: {}\n\n", lacks.collect::<Vec<_>>().join("; "));
    text
}

/// What the log says, and beside it how a model of its first days does on its last ones.
pub(super) fn compare(site: &SiteLog) -> Result<String, Failure> {
    let parts = site.split_holdout();
    let (early, late) = parts.as_ref().map_or((site, site), |(early, late)| (early, late));
    let runs = runs(early, late)?;
    let all = site.summary();
    let tried = late.summary();
    let hours = |part: &SiteLog| part.start_and_length().1.as_secs_f64();
    let doubt = hours(late) / hours(early);
    let known = site.recorded_details();
    let shown =
        |what: &str, value: fn(&SiteSummary) -> f64, words: fn(f64) -> String, is_judged: bool| {
            let sample: Vec<_> = runs.iter().map(value).filter(|value| !value.is_nan()).collect();
            let Some(mean) = interval::mean(&sample, LEVEL) else {
                return vec![what.to_owned(), words(value(&all))];
            };
            // The mean has this reach; a single week has that of a run, and so has the one that the model is made from.
            let count = sample.len() as f64;
            let reach = mean.interval.map_or(0.0, |it| (it.high - it.low) / 2.0) * count.sqrt();
            let reach = reach * (1.0 + 1.0 / count + doubt).sqrt();
            let (log, model) = (value(&tried), mean.value);
            let verdict = if log.is_nan() || !is_judged {
                String::new()
            } else if (log - model).abs() <= reach.max(1e-9) {
                "no significant difference".to_owned()
            } else if log == 0.0 {
                "differs".to_owned()
            } else {
                let percent = (model / log - 1.0) * 100.0;
                format!("differs by {percent:+.*} %", usize::from(percent.abs() < 1.0))
            };
            let mut row = vec![what.to_owned(), words(value(&all))];
            if parts.is_some() {
                row.push(words(log));
            }
            row.extend([words(model), verdict]);
            row
        };
    let row = |what: &str, value: fn(&SiteSummary) -> f64, words: fn(f64) -> String| {
        shown(what, value, words, true)
    };
    let all_busy = match site.total_lines {
        1 => "time with the line busy".to_owned(),
        lines => format!("time with all {lines} lines busy"),
    };
    let minutes = |value: f64| format::span(value * 60.0);
    let mut rows = vec![
        row("faxes", SiteSummary::total_faxes, format::count),
        row("sent", |it| it.sent, format::count),
        row("received", |it| it.received, format::count),
    ];
    if known.has_pages {
        rows.push(row("pages", |it| it.pages, format::count));
    }
    rows.extend([
        row("line minutes", |it| it.line_minutes, format::count),
        row("faxes in the busy hour", |it| it.busy_hour_faxes, format::count),
        // What is rare differs too much by chance to tell anything.
        shown("peak concurrent calls", |it| it.peak_calls, format::count, false),
        shown(&all_busy, |it| it.all_busy_minutes, minutes, false),
    ]);
    if known.has_failures && all.sent > 0.0 {
        let since = if known.has_submissions { "submission" } else { "first attempt" };
        rows.extend([
            row("far-end busy", |it| it.busy_fraction, format::percentage),
            row("delivered within 5 min", |it| it.on_time_fraction, format::percentage),
            row(
                &format!("{since} to delivery, median"),
                |it| it.delivery_percentiles[0],
                format::span,
            ),
            row("95th percentile", |it| it.delivery_percentiles[1], format::span),
        ]);
    }
    let days = (hours(late) / 86_400.0).ceil();
    let last =
        format!("last {}", if days > 1.0 { format!("{days} days") } else { "day".to_owned() });
    let mut header = vec!["", "log"];
    if parts.is_some() {
        header.push(&last);
    }
    header.extend(["model", ""]);
    let count = header.len();
    let table = tables::render_table(header, |column| column > 0 && column + 1 < count, rows, None);
    let note = if parts.is_some() {
        "For this comparison, the model was fitted to the earlier days only."
    } else {
        "The log is too short to hold back days for validation, so the model is compared with the data it was \
         fitted to."
    };
    Ok(format!("{table}{note}\n"))
}

/// What runs of a model of `early` say that are as long as `late`.
fn runs(early: &SiteLog, late: &SiteLog) -> Result<Vec<SiteSummary>, Failure> {
    let (start, length) = late.start_and_length();
    let set = vec![format!("start={start}"), format!("length={length}")];
    let loaded = parse(
        "model.toml",
        &early.fit_scenario(false),
        &Overrides { set, ..Overrides::default() },
    )?;
    let seeds: Vec<u64> = (1..=RUNS).collect();
    running::all(&seeds, None, "runs", |&seed, progress: &mut dyn FnMut(Time) -> bool| {
        let mut scenario = loaded.scenario.clone();
        scenario.seed = seed;
        let mut watch = Watch::new(late);
        Simulation::new(&scenario, &mut watch as &mut dyn Observer).run(progress)?;
        let run = late.with_simulated_calls(watch.calls.into_iter());
        Some(run.map_or_else(SiteSummary::default, |run| run.summary()))
    })
}

/// Sees the calls of a run as the log's records would have them.
struct Watch<'r> {
    site: &'r SiteLog,
    known: LogCapabilities,
    /// When faxes were submitted.
    submitted: HashMap<u32, Time>,
    calls: Vec<ObservedCall>,
}

impl<'r> Watch<'r> {
    fn new(site: &'r SiteLog) -> Self {
        Self { site, known: site.recorded_details(), submitted: HashMap::new(), calls: Vec::new() }
    }
}

impl Observer for Watch<'_> {
    fn see(&mut self, now: Time, happening: &TraceEvent) {
        match happening {
            TraceEvent::Offered { job, .. } if self.known.has_submissions => {
                self.submitted.insert(job.0, now);
            }
            TraceEvent::CallOver(over) => {
                let is_sent = over.direction == simulation::Direction::Outgoing;
                let has_setup = if is_sent {
                    self.known.includes_dialling
                } else {
                    self.known.includes_ringing
                };
                let Some(begun) = (if has_setup { Some(over.dialled) } else { over.answered })
                else {
                    return;
                };
                let date = |at: Time| self.site.date_at(at);
                let is_through = over.end == CallEnd::Complete;
                self.calls.push(ObservedCall {
                    start: date(begun),
                    submitted: self.submitted.get(&over.job.0).map(|at| date(*at)),
                    duration: self.known.has_durations.then(|| now.since(begun)),
                    direction: if is_sent { Direction::Outgoing } else { Direction::Incoming },
                    outcome: match over.end {
                        CallEnd::Complete => CallOutcome::Completed,
                        CallEnd::Busy => CallOutcome::Busy,
                        CallEnd::Broken | CallEnd::Unconfirmed => CallOutcome::Dropped,
                        _ => CallOutcome::NoAnswer,
                    },
                    pages: if is_through { over.pages } else { 0 },
                    job: over.job.0,
                    line: (over.server.0, over.line),
                });
            }
            _ => {}
        }
    }
}
