//! Validates a scenario fitted to a call log: fits a model to the log's first days and compares it
//! with the last days. Also summarizes what the log contains and lacks.

use std::collections::HashMap;
use std::fmt::Write;

use super::super::exit::Failure;
use super::super::runner;
use crate::call_logs::{CallOutcome, Direction, LogCapabilities, ObservedCall};
use crate::protocol::CallEnd;
use crate::report::{format, tables};
use crate::scenario::{Overrides, SiteLog, SiteSummary, parse};
use crate::simulation::{self, Observer, Simulation, TraceEvent};
use crate::statistics::interval;
use crate::units::Time;

/// The number of runs of the model.
const RUNS: u64 = 10;
/// The confidence level of the comparisons. At this level, a correct model differs significantly
/// from the log in one comparison out of a hundred.
const CONFIDENCE_LEVEL: f64 = 0.99;

/// Summarizes the contents of a log and lists the information that it lacks. A log's capabilities
/// are the details that it records.
pub(super) fn summarize_log(site: &SiteLog) -> String {
    let (log, capabilities) = (&site.log, site.recorded_details());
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
    if capabilities.has_failures {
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
    // Each entry is (whether the log records this detail, its description). No log records the last
    // one.
    let details = [
        (capabilities.has_failures, "busy calls and delivery times (it has only answered calls)"),
        (capabilities.has_pages, "page counts (call durations are used instead)"),
        (capabilities.has_durations, "call durations (estimated from page counts)"),
        (capabilities.has_submissions, "queueing time before the first attempt"),
        (false, "incoming calls blocked because all lines were busy"),
    ];
    let missing =
        details.into_iter().filter(|(is_known, _)| !is_known).map(|(_, description)| description);
    let _ = write!(text, "Not in the log: {}\n\n", missing.collect::<Vec<_>>().join("; "));
    text
}

/// Formats a table of the log's statistics next to those of the model. If the log is long enough,
/// the model is fitted to its first days and compared with its last days.
pub(super) fn compare(site: &SiteLog) -> Result<String, Failure> {
    let split = site.split_holdout();
    let (training, validation) =
        split.as_ref().map_or((site, site), |(training, validation)| (training, validation));
    let runs = simulate(training, validation)?;
    let overall = site.summary();
    let observed = validation.summary();
    let length_secs = |period: &SiteLog| period.start_and_length().1.as_secs_f64();
    let period_ratio = length_secs(validation) / length_secs(training);
    let capabilities = site.recorded_details();
    // A row has the label, the value in the whole log, the value in the validation period (if the
    // log was split), the model's mean, and a verdict on the difference.
    let build_row = |label: &str,
                     value: fn(&SiteSummary) -> f64,
                     format_value: fn(f64) -> String,
                     has_verdict: bool| {
        let sample: Vec<_> = runs.iter().map(value).filter(|value| !value.is_nan()).collect();
        let Some(mean) = interval::mean(&sample, CONFIDENCE_LEVEL) else {
            return vec![label.to_owned(), format_value(value(&overall))];
        };
        // Widen the mean's confidence interval to a prediction interval. The difference between log
        // and model has three sources of variance. In units of one run's variance, the observed
        // validation period contributes 1, the mean of the runs `1 / count`, and the fit to a
        // finite training period `period_ratio`.
        let count = sample.len() as f64;
        let half_width = mean.interval.map_or(0.0, |it| (it.high - it.low) / 2.0) * count.sqrt();
        let half_width = half_width * (1.0 + 1.0 / count + period_ratio).sqrt();
        let (logged, simulated) = (value(&observed), mean.value);
        let verdict = if logged.is_nan() || !has_verdict {
            String::new()
        } else if (logged - simulated).abs() <= half_width.max(1e-9) {
            "no significant difference".to_owned()
        } else if logged == 0.0 {
            "differs".to_owned()
        } else {
            let percent = (simulated / logged - 1.0) * 100.0;
            format!("differs by {percent:+.*} %", usize::from(percent.abs() < 1.0))
        };
        let mut row = vec![label.to_owned(), format_value(value(&overall))];
        if split.is_some() {
            row.push(format_value(logged));
        }
        row.extend([format_value(simulated), verdict]);
        row
    };
    let row_with_verdict =
        |label: &str, value: fn(&SiteSummary) -> f64, format_value: fn(f64) -> String| {
            build_row(label, value, format_value, true)
        };
    let all_busy_label = match site.total_lines {
        1 => "time with the line busy".to_owned(),
        lines => format!("time with all {lines} lines busy"),
    };
    let format_minutes = |value: f64| format::span(value * 60.0);
    let mut rows = vec![
        row_with_verdict("faxes", SiteSummary::total_faxes, format::count),
        row_with_verdict("sent", |it| it.sent, format::count),
        row_with_verdict("received", |it| it.received, format::count),
    ];
    if capabilities.has_pages {
        rows.push(row_with_verdict("pages", |it| it.pages, format::count));
    }
    rows.extend([
        row_with_verdict("line minutes", |it| it.line_minutes, format::count),
        row_with_verdict("faxes in the busy hour", |it| it.busy_hour_faxes, format::count),
        // The next two rows get no verdict: they depend on rare events and vary too much for a
        // significance test.
        build_row("peak concurrent calls", |it| it.peak_calls, format::count, false),
        build_row(&all_busy_label, |it| it.all_busy_minutes, format_minutes, false),
    ]);
    if capabilities.has_failures && overall.sent > 0.0 {
        let since = if capabilities.has_submissions { "submission" } else { "first attempt" };
        rows.extend([
            row_with_verdict("far-end busy", |it| it.busy_fraction, format::percentage),
            row_with_verdict(
                "delivered within 5 min",
                |it| it.on_time_fraction,
                format::percentage,
            ),
            row_with_verdict(
                &format!("{since} to delivery, median"),
                |it| it.delivery_percentiles[0],
                format::span,
            ),
            row_with_verdict("95th percentile", |it| it.delivery_percentiles[1], format::span),
        ]);
    }
    let days = (length_secs(validation) / 86_400.0).ceil();
    let holdout_heading =
        format!("last {}", if days > 1.0 { format!("{days} days") } else { "day".to_owned() });
    let mut header = vec!["", "log"];
    if split.is_some() {
        header.push(&holdout_heading);
    }
    header.extend(["model", ""]);
    let column_count = header.len();
    // Right-align the numeric columns, which are all but the first and the last.
    let table =
        tables::render_table(header, |column| column > 0 && column + 1 < column_count, rows, None);
    let note = if split.is_some() {
        "For this comparison, the model was fitted to the earlier days only."
    } else {
        "The log is too short to hold back days for validation, so the model is compared with the data it was \
         fitted to."
    };
    Ok(format!("{table}{note}\n"))
}

/// Fits a model to `training`, runs it [`RUNS`] times over the period of `validation`, and returns
/// the statistics of each run.
fn simulate(training: &SiteLog, validation: &SiteLog) -> Result<Vec<SiteSummary>, Failure> {
    let (start, length) = validation.start_and_length();
    let overrides = vec![format!("start={start}"), format!("length={length}")];
    let loaded = parse(
        "model.toml",
        &training.fit_scenario(false),
        &Overrides { set: overrides, ..Overrides::default() },
    )?;
    let seeds: Vec<u64> = (1..=RUNS).collect();
    runner::run_parallel(&seeds, None, "runs", |&seed, progress: &mut dyn FnMut(Time) -> bool| {
        let mut scenario = loaded.scenario.clone();
        scenario.seed = seed;
        let mut recorder = CallRecorder::new(validation);
        Simulation::new(&scenario, &mut recorder as &mut dyn Observer).run(progress)?;
        let simulated_log = validation.with_simulated_calls(recorder.calls.into_iter());
        Some(simulated_log.map_or_else(SiteSummary::default, |log| log.summary()))
    })
}

/// Records the calls of a run as the site's log would: details that the log lacks are omitted.
struct CallRecorder<'r> {
    site: &'r SiteLog,
    capabilities: LogCapabilities,
    /// The submission time of each job, by job number.
    submitted: HashMap<u32, Time>,
    calls: Vec<ObservedCall>,
}

impl<'r> CallRecorder<'r> {
    fn new(site: &'r SiteLog) -> Self {
        Self {
            site,
            capabilities: site.recorded_details(),
            submitted: HashMap::new(),
            calls: Vec::new(),
        }
    }
}

impl Observer for CallRecorder<'_> {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match event {
            TraceEvent::Offered { job, .. } if self.capabilities.has_submissions => {
                self.submitted.insert(job.0, now);
            }
            TraceEvent::CallOver(call) => {
                let is_outgoing = call.direction == simulation::Direction::Outgoing;
                let includes_call_setup = if is_outgoing {
                    self.capabilities.includes_dialling
                } else {
                    self.capabilities.includes_ringing
                };
                let Some(start) =
                    (if includes_call_setup { Some(call.dialled) } else { call.answered })
                else {
                    return;
                };
                let date = |at: Time| self.site.date_at(at);
                let is_complete = call.end == CallEnd::Complete;
                self.calls.push(ObservedCall {
                    start: date(start),
                    submitted: self.submitted.get(&call.job.0).map(|at| date(*at)),
                    duration: self.capabilities.has_durations.then(|| now.since(start)),
                    direction: if is_outgoing { Direction::Outgoing } else { Direction::Incoming },
                    outcome: match call.end {
                        CallEnd::Complete => CallOutcome::Completed,
                        CallEnd::Busy => CallOutcome::Busy,
                        CallEnd::Broken | CallEnd::Unconfirmed => CallOutcome::Dropped,
                        _ => CallOutcome::NoAnswer,
                    },
                    pages: if is_complete { call.pages } else { 0 },
                    job: call.job.0,
                    server_and_line: (call.server.0, call.line),
                });
            }
            _ => {}
        }
    }
}
