//! `faxsim trace`: prints every message of a run in the order sent. The text formats stream their
//! output while the run proceeds.

mod report;

use std::io::{self, Write};

use clap::builder::PossibleValue;
use clap::{Args, ValueEnum};

use crate::base::ids::JobId;
use crate::base::words::pluralise;
use crate::cli::exit::{Exit, Failure};
use crate::cli::output::reporting::ReportArguments;
use crate::cli::output::screen;
use crate::cli::runner::ConsoleDriver;
use crate::cli::{ScenarioArguments, help_footer};
use crate::node::systems::Policy;
use crate::node::systems::step_log::{Detail, StepLog};
use crate::simulation::{Outcome, Settlement};
use crate::trace::animation::{self, AnimatedSvg};
use crate::trace::chart_image::{self, ChartImage, MAX_IMAGE_ROWS};
use crate::trace::checked_run::CheckedRun;
use crate::trace::{ScenarioRun, TraceError, TraceSource, chrome, story, text};
use crate::verify::fuzz::scenario_trial::{self, Scope};

const EXAMPLES: &str = "  faxsim trace office.toml --job 1
  faxsim trace office.toml --job 1 --format story
  faxsim trace office.toml --format letters | sort | uniq -c
  faxsim trace office.toml --format json --set server1.lines=1
  faxsim trace office.toml --format chrome > office.json    # open it in Perfetto
  faxsim trace office.toml --job 1 --format animation > job-1.svg
  faxsim trace office.toml --job 1 --report job-1 --open";

/// Show every message of one run as a sequence chart, an event log or data
///
/// Charts also show failures, servers that are drained or presumed dead, waiting remote fax machines,
/// dropped calls and transfers, and timeouts.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Trace {
    #[command(flatten)]
    pub(in crate::cli) scenario: ScenarioArguments,
    /// Show only this job's messages; charts also show network events during the job. Jobs are numbered
    /// from 1 in the order in which they are offered
    #[arg(long, value_name = "ID")]
    job: Option<u32>,
    /// Output format
    #[arg(long, value_enum, default_value_t, conflicts_with = "report")]
    format: RunFormat,
    /// With `--format story` and a custom protocol: show each node's state when it changes, and its standard
    /// error
    #[arg(long, requires = "format")]
    states: bool,
    /// Check the protocol's own invariants or all, as `test` does, and end at the first violation
    #[arg(long, value_name = "WHICH", value_parser = ["own", "all"], conflicts_with = "report")]
    invariants: Option<String>,
    #[command(flatten)]
    report: ReportArguments,
}

/// The values of `--format`: those of `TraceFormat`, which work for any trace, and two that need a
/// timed simulation.
#[derive(Clone, Copy, Debug)]
enum RunFormat {
    Common(TraceFormat),
    Chrome,
    Animation,
}

impl Default for RunFormat {
    fn default() -> Self {
        Self::Common(TraceFormat::default())
    }
}

impl ValueEnum for RunFormat {
    fn value_variants<'a>() -> &'a [Self] {
        &[
            Self::Common(TraceFormat::Text),
            Self::Common(TraceFormat::Story),
            Self::Common(TraceFormat::Letters),
            Self::Common(TraceFormat::Json),
            Self::Common(TraceFormat::Svg),
            Self::Common(TraceFormat::Mermaid),
            Self::Chrome,
            Self::Animation,
        ]
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        match self {
            Self::Common(format) => format.to_possible_value(),
            Self::Chrome => {
                Some(PossibleValue::new("chrome").help(
                    "Chrome trace events for Perfetto: calls per line, messages and failures",
                ))
            }
            Self::Animation => Some(
                PossibleValue::new("animation")
                    .help("An animated SVG of the run on a network map; it also plays in a README"),
            ),
        }
    }
}

#[derive(Clone, Copy, Debug, Default, ValueEnum)]
pub(in crate::cli) enum TraceFormat {
    /// A sequence chart, or a list if the chart would be too wide
    #[default]
    Text,
    /// An event log with one sentence per line: who does what and why, and any failures
    Story,
    /// One line per message: sender, receiver, message letter, and lan or pstn
    Letters,
    /// One JSON object per event: messages, failures, repairs, calls and outcomes
    Json,
    /// A sequence chart of the first 1,000 rows, as SVG
    Svg,
    /// The same chart in Mermaid syntax, which editors and code hosts render in Markdown
    Mermaid,
}

impl Trace {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let loaded = self.scenario.load()?;
        let run = ScenarioRun::new(&loaded.scenario, &ConsoleDriver);
        let job = self.job.map(JobId);
        let items_shown = match (self.report.folder(), self.format) {
            _ if self.states || self.invariants.is_some() => self.print_checked(&run, job)?,
            (Some(_), _) => self.write_report(&loaded)?,
            (None, RunFormat::Common(format)) => print_trace(&run, job, format)?,
            (None, RunFormat::Chrome) => chrome::write(&run, job, &mut screen::stream())?,
            (None, RunFormat::Animation) => animate(&run, job)?,
        };
        if items_shown == 0 {
            Err(self.empty_trace_failure(&run)?)
        } else {
            self.report.print_location()?;
            self.report.open_if_requested()
        }
    }

    /// If the protocol crashes or violates an invariant, this prints the trace up to there, and fails.
    fn print_checked(&self, run: &ScenarioRun<'_>, job: Option<JobId>) -> Result<u64, Failure> {
        if self.states {
            let is_story = matches!(self.format, RunFormat::Common(TraceFormat::Story));
            check_states_option(is_story, &run.scenario().configured_policy())?;
        }
        let (scope, exit) = match self.invariants.as_deref() {
            None => (Scope::None, Exit::Usage),
            Some("own") => (Scope::Own, Exit::CheckFailed),
            Some(_) => (Scope::All, Exit::CheckFailed),
        };
        let checked = scenario_trial::run(run.scenario(), scope, &mut |_| true);
        let trial = checked?.trial.result;
        let Some(violation) = &trial.broken else { return self.print(run, job) };
        self.print(&CheckedRun::as_written(run.scenario(), &trial), job)?;
        Err(Failure::new(exit, &violation.what))
    }

    fn print(&self, source: &impl TraceSource, job: Option<JobId>) -> Result<u64, Failure> {
        match self.format {
            _ if self.states => print_story(source, job, StepLog::start(Detail::StandardError)),
            RunFormat::Common(format) => print_trace(source, job, format),
            RunFormat::Chrome | RunFormat::Animation => {
                Err(Failure::new(Exit::Usage, "--invariants needs another --format, such as story"))
            }
        }
    }

    /// Returns `Ok` with a failure that explains why there was nothing to show. Returns `Err` if
    /// the run that looks up the job's outcome itself fails.
    fn empty_trace_failure(&self, run: &ScenarioRun<'_>) -> Result<Failure, Failure> {
        let message = match self.job {
            Some(number) => match run.settlement(JobId(number))? {
                Some(Settlement { outcome: Some(Outcome::Rejected), dials, .. }) => format!(
                    "job {number} exchanged no messages: it was rejected after {}",
                    pluralise(dials.into(), "call attempt", "call attempts")
                ),
                Some(_) => format!("job {number} exchanged no messages"),
                None => format!(
                    "job {number} was not offered after the warm-up; jobs are numbered from 1 \
                     in the order in which they are offered"
                ),
            },
            None => "no messages were sent in this run".to_owned(),
        };
        Ok(Failure::new(Exit::Vacuous, message))
    }
}

/// Fails unless `--states` applies.
pub(super) fn check_states_option(is_story: bool, policy: &Policy) -> Result<(), Failure> {
    let problem = match (is_story, policy.is_custom()) {
        (true, true) => return Ok(()),
        (false, _) => "--states needs --format story",
        (_, false) => "--states shows only the nodes of a custom protocol; omit it, or select one",
    };
    Err(Failure::new(Exit::Usage, problem))
}

/// Prints the story of `source` with what `steps` records. Returns the number of lines.
pub(super) fn print_story(
    source: &impl TraceSource,
    job: Option<JobId>,
    steps: StepLog,
) -> Result<u64, Failure> {
    let lines = story::lines_with_steps(source, job, steps)?;
    screen::print(&lines.iter().flat_map(|line| [line, "\n"]).collect::<String>())?;
    Ok(lines.len() as u64)
}

/// Runs `source` and prints its trace in `format`. Returns the number of rows in the trace,
/// including any that a chart omits.
pub(super) fn print_trace<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    format: TraceFormat,
) -> Result<u64, Failure> {
    Ok(match format {
        TraceFormat::Text => {
            let width = usize::from(screen::width());
            text::write_chart(source, job, width, &mut screen::stream())?
        }
        TraceFormat::Story => story::write(source, job, &mut screen::stream())?,
        TraceFormat::Svg => print_chart::<P>(&chart_image::draw_svg(source, job)?)?,
        TraceFormat::Mermaid => print_chart::<P>(&chart_image::draw_mermaid(source, job)?)?,
        TraceFormat::Letters => text::write_letters(source, job, &mut screen::stream())?,
        TraceFormat::Json => source.write_json(job, &mut screen::stream())?,
    })
}

/// Prints the run as an animated SVG, unless there are no transfers to animate. Returns the number
/// of animated transfers.
pub(super) fn animate(run: &ScenarioRun<'_>, job: Option<JobId>) -> Result<u64, Failure> {
    let Some(AnimatedSvg { transfer_count, svg }) = animation::animate(run, job)? else {
        return Ok(0);
    };
    screen::print(&svg).map(|()| transfer_count)
}

fn print_chart<P: TraceSource>(chart: &ChartImage) -> Result<u64, Failure> {
    if chart.total_rows > 0 {
        screen::print(&chart.text)?;
        warn_if_truncated::<P>(chart.total_rows);
    }
    Ok(chart.total_rows)
}

/// Prints a note to standard error if a chart cannot show all of its `total_rows`.
fn warn_if_truncated<P: TraceSource>(total_rows: u64) {
    if total_rows > MAX_IMAGE_ROWS {
        let _ = writeln!(
            io::stderr(),
            "note: the chart shows the first {MAX_IMAGE_ROWS} of {total_rows} rows; choose one job with --job, or {}",
            P::FEWER_ROWS_HINT
        );
    }
}

impl From<TraceError> for Failure {
    fn from(error: TraceError) -> Self {
        let too_large = |problem: String| {
            let message = format!(
                "{problem}; choose one job with --job, shorten the run with --set length=..., or use --report"
            );
            Self::new(Exit::Usage, message)
        };
        match error {
            TraceError::Run(error) => error.into(),
            TraceError::Scenario(error) => error.into(),
            TraceError::Write(error) => Self::printing(&error),
            TraceError::TooManyServers { max } => {
                too_large(format!("an animation can show at most {max} servers"))
            }
            TraceError::TooManyMessages { count, max } => {
                too_large(format!("{count} messages are too many for an animation (at most {max})"))
            }
        }
    }
}
