//! `faxsim replay`: repeats the actions in a log and checks every invariant. This module replays
//! the logs of `faxsim check`. Its submodules handle the logs of `faxsim fuzz` (`network`) and the
//! recorded inputs of `faxsim live` (`journals`).

mod journals;
mod network;

use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::path::PathBuf;

use clap::{Args, ValueEnum};

use super::trace;
use crate::base::ids::JobId;
use crate::base::words::format_count;
use crate::cli::exit::{Exit, Failure};
use crate::cli::help_footer;
use crate::cli::output::screen;
use crate::node::systems::Policy;
use crate::node::systems::step_log::{Detail, StepLog};
use crate::record::revision::REVISION;
use crate::report::invariants;
use crate::scenario::{ActionLog, LogLine, Scenario};
use crate::trace::TraceSource;
use crate::trace::replay::recorder::ReplayRecorder;
use crate::trace::replay::source::{self, RecordedReplay};
use crate::verify::exemptions::ExemptionCounts;
use crate::verify::invariants::Violation;
use crate::verify::log::{self, ActionLine, LogStart};
use crate::verify::replay::replay_and_count;
use crate::verify::replay::{RandomTail, ReplayResult, SkippedLine, ViolationPoint};

const EXAMPLES: &str = "  faxsim replay found/27.log
  faxsim replay found/27.log --format story
  faxsim replay found/27.log --tail 7 --steps 50
  faxsim replay live-run --format animation > live-run.svg";

const LOG_HELP: &str = "\
Log from `faxsim check --out DIR` or `faxsim fuzz`, which you may edit, or a folder from \
`faxsim live --keep`.

In a log of `check`, each of the `jobs` is `for` a client (incoming), `from` it (outgoing) or `to` \
it (internal). The last two may be followed by `, priority 3`, `, deferred` and `, expires`, and an \
outgoing job by `, the same document`. `none` is a placeholder. Below `---` is one action per line:

  submit, arrive         An upload begins, ends
  call, page, end, hang  An incoming call begins, has a page, ends, drops
  give-up, read          A caller stops retrying; a client fetches a fax
  deliver, lose, double  A message arrives, is lost, is repeated
  begin, pass, carry     A transfer begins, relays a page, completes
  break, learn-broken    A transfer is interrupted; its sender learns so
  diagnose, code         A diagnosis ends; rendering ends
  keep-lines             A peer keeps its lines for its own clients
  dial                   A fax that waited for its number is dialled
  confirm, call-ends     The last page is confirmed; the call ends
  probe, elapse          A probe call ends; a timer fires
  stop, restart, die     A server crashes, restarts, fails permanently
  pause, resume          A server freezes, resumes
  fail, repair           A part fails, is repaired
  congest, clear         Congestion begins, ends
  drain, use             A drain begins, ends
  start-clock, wait      The log is timed; time passes to the next deadline

`stop s1 before output 2` and `stop s1 before input` crash a server within the next action. After \
an action, `(2 of 3)` selects among equal actions, and `(by chance: [0, 2])` gives random choices. \
A first action `start` gives the choices with which the servers start.";

/// Replay a log of `check` or `fuzz`, or the journals of `live`, and check every invariant
///
/// Actions that are not possible are skipped and reported. If the log violates no invariant, all faults are
/// then repaired, and every job must complete.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Replay {
    /// Log from `faxsim check --out DIR` or `faxsim fuzz`, which you may edit, or a folder from `faxsim live
    /// --keep`
    #[arg(value_name = "LOG", long_help = LOG_HELP)]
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
    format: Option<ReplayFormat>,
    /// With `--format story` and a custom protocol: show each node's state when it changes, and its standard
    /// error
    #[arg(long, requires = "format")]
    states: bool,
}

/// The values of `--format`: those shared with `faxsim trace`, plus an action log and an animation.
#[derive(Clone, Copy, Debug)]
enum ReplayFormat {
    Trace(trace::TraceFormat),
    Log,
    Animation,
}

impl ValueEnum for ReplayFormat {
    fn value_variants<'a>() -> &'a [Self] {
        &[
            Self::Trace(trace::TraceFormat::Text),
            Self::Trace(trace::TraceFormat::Story),
            Self::Trace(trace::TraceFormat::Letters),
            Self::Trace(trace::TraceFormat::Json),
            Self::Trace(trace::TraceFormat::Svg),
            Self::Trace(trace::TraceFormat::Mermaid),
            Self::Log,
            Self::Animation,
        ]
    }

    fn to_possible_value(&self) -> Option<clap::builder::PossibleValue> {
        match self {
            Self::Trace(format) => format.to_possible_value(),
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
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        if let (Some(ReplayFormat::Log), Some(_)) = (self.format, self.job) {
            let message =
                "--job cannot be used with --format log, because a log always covers all jobs";
            return Err(Failure::new(Exit::Usage, message));
        }
        if self.log.is_dir() {
            return journals::replay(self, &self.log);
        }
        let log = ActionLog::load(&self.log)?;
        if let Some(header) = log.network()? {
            return network::replay(self, &log, header);
        }
        let (start, lines) = log::parse(&log)?;
        let steps = self.start_step_log(&start.setting.policy)?;
        let tail = self.tail.map(|seed| RandomTail { seed, steps: self.steps });
        let title = self.log.file_stem().unwrap_or_default().to_string_lossy();
        // The model has no scenario, so build one just to name its nodes in the trace.
        let scenario = source::naming_scenario(&title, &start.setting);
        let mut recorder = ReplayRecorder::new(&scenario);
        let (outcome, exemptions) = replay_and_count(&start, &lines, tail, &mut recorder);
        for skipped in &outcome.skipped {
            warn_skipped(&log, &lines, skipped);
        }
        match self.format {
            None => screen::print(&format_summary(&log, &outcome, exemptions))?,
            Some(ReplayFormat::Log) => screen::print(&format_log(&log, &lines, &start, &outcome))?,
            Some(ReplayFormat::Animation) => {
                let message = "an animation needs times, and a log of `check` has only steps; choose another format";
                return Err(Failure::new(Exit::Usage, message));
            }
            Some(ReplayFormat::Trace(format)) => {
                let violation = outcome.broken.as_ref().map(|(_, violation)| violation);
                let titled = titled_by(violation, &scenario);
                let recording = RecordedReplay::new(
                    &titled,
                    recorder.into_entries(),
                    violation.map(describe_violation),
                );
                self.print_trace(&recording, format, steps)?;
            }
        }
        // `broken` is the invariant violation, if any. After the last action, the replay repairs
        // all faults and runs until the system is idle: `WayToRest` is that recovery, and `Rest`
        // its final state.
        match &outcome.broken {
            None => check_nothing_skipped(&log, outcome.skipped.is_empty()),
            Some((point, violation)) => {
                let location = match point {
                    ViolationPoint::Line(line) => format!("at {}", describe_line(&log, *line)),
                    ViolationPoint::Tail => {
                        let last = outcome.taken.last().map(ToString::to_string);
                        format!("by the random action `{}`", last.unwrap_or_default())
                    }
                    ViolationPoint::WayToRest => "during recovery".to_owned(),
                    ViolationPoint::Rest => "in the final state".to_owned(),
                };
                let message = format_args!(
                    "an invariant is violated {location}: {}",
                    describe_violation(violation)
                );
                Err(Failure::new(Exit::CheckFailed, message))
            }
        }
    }

    /// Starts recording inside the nodes, if the story of a custom protocol is to be printed.
    fn start_step_log(&self, policy: &Policy) -> Result<Option<StepLog>, Failure> {
        let is_story = matches!(self.format, Some(ReplayFormat::Trace(trace::TraceFormat::Story)));
        if self.states {
            trace::check_states_option(is_story, policy)?;
        }
        let detail = if self.states { Detail::StandardError } else { Detail::Deletions };
        Ok((is_story && policy.is_custom()).then(|| StepLog::start(detail)))
    }

    /// Prints the trace of `source`. A broken pipe is ignored, so that the exit code still shows
    /// whether an invariant was violated.
    fn print_trace(
        &self,
        source: &impl TraceSource,
        format: trace::TraceFormat,
        steps: Option<StepLog>,
    ) -> Result<(), Failure> {
        let printed = match steps {
            Some(steps) => trace::print_story(source, self.job.map(JobId), steps),
            None => trace::print_trace(source, self.job.map(JobId), format),
        };
        match (printed, self.job) {
            (Err(failure), _) if !failure.is_broken_pipe() => return Err(failure),
            (Ok(0), Some(job)) => {
                let _ = writeln!(io::stderr(), "job {job} exchanged no message");
            }
            _ => {}
        }
        Ok(())
    }
}

/// Formats the invariant's display name and the details of the violation.
fn describe_violation(violation: &Violation) -> String {
    invariants::format_violation(violation.invariant, &violation.what)
}

/// Fails with the exit status `Vacuous` if any action was skipped, because the absence of
/// violations then proves little.
fn check_nothing_skipped(log: &ActionLog, nothing_skipped: bool) -> Result<(), Failure> {
    if nothing_skipped {
        return Ok(());
    }
    let origin = match log.revision() {
        Some(REVISION) => String::new(),
        Some(revision) => format!(". {}", describe_other_revision(Some(revision))),
        None => ". The log names no model revision: unless you wrote it, an earlier revision did, \
                 whose protocols may have taken other steps"
            .to_owned(),
    };
    let message = format_args!(
        "no invariant is violated, but part of the log was skipped; correct those lines, or search \
         again with `faxsim test` on this log{origin}"
    );
    Err(Failure::new(Exit::Vacuous, message))
}

/// Says which other model revision wrote a recording. `None` is one from before recordings named it.
fn describe_other_revision(revision: Option<u32>) -> String {
    let writer = match revision {
        Some(revision) if revision > REVISION => format!("A later model revision ({revision})"),
        Some(revision) => format!("An earlier model revision ({revision})"),
        None => "An earlier model revision".to_owned(),
    };
    format!("{writer} wrote it; revision {REVISION} takes other steps")
}

/// Returns `scenario` with the violated invariant, if any, as its title. The name of a log would be
/// a second name for that invariant.
fn titled_by(violation: Option<&Violation>, scenario: &Scenario) -> Scenario {
    let title = violation
        .map_or_else(|| scenario.title.clone(), |it| invariants::chart_title(it.invariant));
    Scenario { title, ..scenario.clone() }
}

/// Formats a reference to a log line, such as "line 12, `stop s0`".
fn describe_line(log: &ActionLog, index: usize) -> String {
    let LogLine { number, text, .. } = &log.lines()[index];
    format!("line {number}, `{text}`")
}

fn skip_reason(line: &ActionLine, skipped: &SkippedLine) -> String {
    match &skipped.near {
        // The line names a possible action, so only its suffix, such as `(2 of 2)`, is wrong.
        Some(closest) if *closest == line.action => {
            "possible here, but not with the choice in parentheses".to_owned()
        }
        Some(closest) => format!("not possible here; the closest possible action is `{closest}`"),
        None => "not possible here".to_owned(),
    }
}

fn warn_skipped(log: &ActionLog, lines: &[ActionLine], skipped: &SkippedLine) {
    let LogLine { number, text, .. } = &log.lines()[skipped.line];
    let reason = skip_reason(&lines[skipped.line], skipped);
    let _ = writeln!(io::stderr(), "{}:{number}: skipped `{text}`: {reason}", log.name());
}

fn format_summary(log: &ActionLog, outcome: &ReplayResult, exemptions: ExemptionCounts) -> String {
    let ReplayResult { taken, of_log: log_action_count, skipped, calm: recovery, broken } = outcome;
    let mut text = format!("{} replayed", format_count(*log_action_count, "action"));
    match skipped.len() {
        0 => text.push_str(", none skipped\n"),
        count => {
            let _ = writeln!(text, ", {count} skipped:");
            for SkippedLine { line, .. } in skipped {
                let _ = writeln!(text, "  {}", describe_line(log, *line));
            }
        }
    }
    if taken.len() > *log_action_count {
        let _ = writeln!(
            text,
            "{} added at random",
            format_count(taken.len() - log_action_count, "action")
        );
    }
    if matches!(broken, None | Some((ViolationPoint::WayToRest | ViolationPoint::Rest, _))) {
        let _ = writeln!(
            text,
            "{} during recovery, with all faults repaired",
            format_count(recovery.len(), "action")
        );
    }
    text += &exemptions.describe("faxes");
    if broken.is_none() {
        text.push_str("The system is idle. No invariant is violated.\n");
    }
    text
}

/// Formats the replayed actions as a new log, with comments for skipped lines and for the outcome.
fn format_log(
    log: &ActionLog,
    lines: &[ActionLine],
    start: &LogStart,
    outcome: &ReplayResult,
) -> String {
    let ReplayResult { taken, of_log: log_action_count, skipped, calm: recovery, broken } = outcome;
    let mut text = start.to_string();
    let mut skipped = skipped.iter().peekable();
    for index in 0..=taken.len() {
        // `after` is the number of actions that were applied before the skipped line.
        while let Some(skipped_line) = skipped.next_if(|skipped| skipped.after == index) {
            let reason = skip_reason(&lines[skipped_line.line], skipped_line);
            let note = format_args!("Skipped: {}: {reason}", describe_line(log, skipped_line.line));
            text.push_str(&log::format_comment(note));
        }
        if index == *log_action_count && taken.len() > *log_action_count {
            text.push_str(&log::format_comment("Random actions:"));
        }
        if let Some(line) = taken.get(index) {
            let _ = writeln!(text, "{line}");
        }
    }
    text.push_str(&log::format_quiescence_comment(recovery));
    text.push_str(&match broken {
        Some((_, violation)) => log::format_violation_comment(violation),
        None => log::format_comment("The system is idle. No invariant is violated."),
    });
    text
}
