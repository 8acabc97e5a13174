//! `faxsim replay`: what a log says happens again, and every law is looked at.

mod lived;
mod network;

use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::path::PathBuf;

use clap::{Args, ValueEnum};

use super::exit::{Exit, Failure};
use super::trace;
use super::{examples, screen};
use crate::ids::JobId;
use crate::report::invariants;
use crate::scenario::{ActionLog, LogLine, ScenarioError};
use crate::trace::replay::recorder::ReplayRecorder;
use crate::trace::replay::source::{self, RecordedReplay};
use crate::trace::{TraceSource, chart_image, story};
use crate::verify::invariants::Violation;
use crate::verify::log::{self, ActionLine, LogStart};
use crate::verify::replay::{RandomTail, ReplayResult, SkippedLine, ViolationPoint, replay};

const EXAMPLES: &str = "  faxsim replay found/27.log
  faxsim replay found/27.log --format story
  faxsim replay found/27.log --tail 7 --steps 50
  faxsim replay live-run --format animation > live-run.svg";

/// Replay a log of `check` or `fuzz`, or the journals of `live`, and check every invariant
///
/// Actions that are not possible are skipped and reported. If the log violates no invariant, all faults are
/// then repaired, and every job must complete.
#[derive(Debug, Args)]
#[command(after_help = examples(EXAMPLES))]
pub(super) struct Replay {
    /// Log from `faxsim check --out DIR` or `faxsim fuzz`, which you may edit, or a folder from `faxsim live
    /// --keep`
    #[arg(value_name = "LOG")]
    log: PathBuf,
    /// Continue after the log with random actions, using this random seed
    #[arg(long, value_name = "SEED")]
    tail: Option<u64>,
    /// Number of random actions
    #[arg(long, value_name = "N", default_value_t = 100, requires = "tail")]
    steps: u32,
    /// Show only this job
    #[arg(long, value_name = "ID", requires = "format")]
    job: Option<u32>,
    /// Show the run in this format
    #[arg(long, value_enum)]
    format: Option<Format>,
}

/// As those of `faxsim trace`, and one more.
#[derive(Clone, Copy, Debug)]
enum Format {
    Chart(trace::Format),
    Log,
    Animation,
}

impl ValueEnum for Format {
    fn value_variants<'a>() -> &'a [Self] {
        &[
            Self::Chart(trace::Format::Text),
            Self::Chart(trace::Format::Story),
            Self::Chart(trace::Format::Letters),
            Self::Chart(trace::Format::Json),
            Self::Chart(trace::Format::Svg),
            Self::Chart(trace::Format::Mermaid),
            Self::Log,
            Self::Animation,
        ]
    }

    fn to_possible_value(&self) -> Option<clap::builder::PossibleValue> {
        match self {
            Self::Chart(format) => format.to_possible_value(),
            Self::Log => Some(
                clap::builder::PossibleValue::new("log")
                    .help("An action log of the replay, including any random actions"),
            ),
            Self::Animation => Some(
                clap::builder::PossibleValue::new("animation")
                    .help("An SVG animation of the run on a map of the network"),
            ),
        }
    }
}

impl Replay {
    pub(super) fn run(&self) -> Result<(), Failure> {
        if let (Some(Format::Log), Some(_)) = (self.format, self.job) {
            let message =
                "--job cannot be used with --format log, because a log always covers all jobs";
            return Err(Failure::new(Exit::Usage, message));
        }
        if self.log.is_dir() {
            return lived::replay(self, &self.log);
        }
        let log = ActionLog::load(&self.log)?;
        if let Some(head) = log.network()? {
            return network::replay(self, &log, head);
        }
        let (start, lines) = read(&log)?;
        let tail = self.tail.map(|seed| RandomTail { seed, steps: self.steps });
        let title = self.log.file_stem().unwrap_or_default().to_string_lossy();
        let scenario = source::naming_scenario(&title, &start.setting);
        let mut entries = ReplayRecorder::new(&scenario);
        let outcome = replay(&start, &lines, tail, &mut entries);
        for skipped in &outcome.skipped {
            say_skipped(&log, &lines, skipped);
        }
        match self.format {
            None => screen::print(&summary(&log, &outcome))?,
            Some(Format::Log) => screen::print(&again(&log, &lines, &start, &outcome))?,
            Some(Format::Animation) => {
                let message = "an animation needs times, and a log of `check` has only steps; choose another format";
                return Err(Failure::new(Exit::Usage, message));
            }
            Some(Format::Chart(format)) => {
                let broken = outcome.broken.as_ref().map(|(_, violation)| described(violation));
                let played = RecordedReplay::new(&scenario, entries.into_entries(), broken);
                self.show(&played, format)?;
            }
        }
        match &outcome.broken {
            None => all_was_done(outcome.skipped.is_empty()),
            Some((place, violation)) => {
                let by = match place {
                    ViolationPoint::Line(line) => format!("at {}", named(&log, *line)),
                    ViolationPoint::Tail => {
                        let last = outcome.taken.last().map(ToString::to_string);
                        format!("by the random action `{}`", last.unwrap_or_default())
                    }
                    ViolationPoint::WayToRest => "during recovery".to_owned(),
                    ViolationPoint::Rest => "in the final state".to_owned(),
                };
                let message =
                    format_args!("an invariant is violated {by}: {}", described(violation));
                Err(Failure::new(Exit::CheckFailed, message))
            }
        }
    }

    /// Shows what was played. A reader who goes has seen enough, but not yet been told whether a law is broken.
    fn show(&self, play: &impl TraceSource, format: trace::Format) -> Result<(), Failure> {
        match (trace::show(play, self.job.map(JobId), format), self.job) {
            (Err(failure), _) if !failure.is_reader_gone() => return Err(failure),
            (Ok(0), Some(job)) => {
                let _ = writeln!(io::stderr(), "job {job} exchanged no message");
            }
            _ => {}
        }
        Ok(())
    }
}

/// The invariant's display name and what violates it.
fn described(violation: &Violation) -> String {
    invariants::format_violation(violation.law, &violation.what)
}

/// A log in which no law is broken says little where not all of it could happen.
fn all_was_done(it_was: bool) -> Result<(), Failure> {
    let message = "no invariant is violated, but part of the log was skipped; correct those lines";
    if it_was { Ok(()) } else { Err(Failure::new(Exit::Vacuous, message)) }
}

/// The sequence chart of a log, if it is not too large, and what happens as a story.
pub(super) fn shown(name: &str, text: &str) -> Result<(Option<String>, Vec<String>), Failure> {
    let log = ActionLog::parse(name, text)?;
    let (start, lines) = read(&log)?;
    let title = name.strip_suffix(".log").unwrap_or(name);
    let scenario = source::naming_scenario(title, &start.setting);
    let mut entries = ReplayRecorder::new(&scenario);
    let outcome = replay(&start, &lines, None, &mut entries);
    let broken = outcome.broken.as_ref().map(|(_, violation)| described(violation));
    let played = RecordedReplay::new(&scenario, entries.into_entries(), broken);
    Ok((
        chart_image::draw_svg(&played, None)?.into_complete_text(),
        story::lines(&played, None, None)?,
    ))
}

/// Where a log begins, and its lines.
fn read(log: &ActionLog) -> Result<(LogStart, Vec<ActionLine>), ScenarioError> {
    let start = LogStart::read(log)?;
    let lines = log.lines().iter().map(|line| ActionLine::read(log, line, &start.setting));
    let lines = lines.collect::<Result<_, _>>()?;
    Ok((start, lines))
}

/// "line 12, `stop s0`".
fn named(log: &ActionLog, line: usize) -> String {
    let LogLine { number, text, .. } = &log.lines()[line];
    format!("line {number}, `{text}`")
}

/// Why a line was skipped.
fn reason(line: &ActionLine, skipped: &SkippedLine) -> String {
    match &skipped.near {
        Some(near) if *near == line.action => {
            "possible here, but not with the choice in parentheses".to_owned()
        }
        Some(near) => format!("not possible here; the closest possible action is `{near}`"),
        None => "not possible here".to_owned(),
    }
}

fn say_skipped(log: &ActionLog, lines: &[ActionLine], skipped: &SkippedLine) {
    let LogLine { number, text, .. } = &log.lines()[skipped.line];
    let reason = reason(&lines[skipped.line], skipped);
    let _ = writeln!(io::stderr(), "{}:{number}: skipped `{text}`: {reason}", log.name());
}

fn actions(count: usize) -> String {
    if count == 1 { "1 action".to_owned() } else { format!("{count} actions") }
}

fn summary(log: &ActionLog, outcome: &ReplayResult) -> String {
    let ReplayResult { taken, of_log, skipped, calm, broken } = outcome;
    let mut text = format!("{} replayed", actions(*of_log));
    match skipped.len() {
        0 => text.push_str(", none skipped\n"),
        count => {
            let _ = writeln!(text, ", {count} skipped:");
            for SkippedLine { line, .. } in skipped {
                let _ = writeln!(text, "  {}", named(log, *line));
            }
        }
    }
    if taken.len() > *of_log {
        let _ = writeln!(text, "{} added at random", actions(taken.len() - of_log));
    }
    if matches!(broken, None | Some((ViolationPoint::WayToRest | ViolationPoint::Rest, _))) {
        let _ = writeln!(text, "{} during recovery, with all faults repaired", actions(calm.len()));
    }
    if broken.is_none() {
        text.push_str("The system is idle. No invariant is violated.\n");
    }
    text
}

/// The log of what has happened.
fn again(
    log: &ActionLog,
    lines: &[ActionLine],
    start: &LogStart,
    outcome: &ReplayResult,
) -> String {
    let ReplayResult { taken, of_log, skipped, calm, broken } = outcome;
    let mut text = start.to_string();
    let mut skipped = skipped.iter().peekable();
    for number in 0..=taken.len() {
        while let Some(out) = skipped.next_if(|skipped| skipped.after == number) {
            let reason = reason(&lines[out.line], out);
            let what = format_args!("Skipped: {}: {reason}", named(log, out.line));
            text.push_str(&log::format_comment(what));
        }
        if number == *of_log && taken.len() > *of_log {
            text.push_str(&log::format_comment("Random actions:"));
        }
        if let Some(line) = taken.get(number) {
            let _ = writeln!(text, "{line}");
        }
    }
    text.push_str(&log::format_quiescence_comment(calm));
    text.push_str(&match broken {
        Some((_, violation)) => log::format_violation_comment(violation),
        None => log::format_comment("The system is idle. No invariant is violated."),
    });
    text
}
