//! `faxsim trace`: every message of a run in the order in which they leave, written while it runs.

mod report;

use std::io::{self, Write};

use clap::builder::PossibleValue;
use clap::{Args, ValueEnum};

use super::exit::{Exit, Failure};
use super::reporting::ReportArguments;
use super::running::Console;
use super::{ScenarioArguments, examples, screen};
use crate::ids::JobId;
use crate::report::headline::pluralise;
use crate::report::sequence_mermaid;
use crate::simulation::{Outcome, Settlement};
use crate::trace::animation::{self, AnimatedSvg};
use crate::trace::chart_image::{self, ChartImage, MAX_IMAGE_ROWS, RenderFn};
use crate::trace::{ScenarioRun, TraceError, TraceSource, chrome, story, text};

const EXAMPLES: &str = "  faxsim trace office.toml --job 1
  faxsim trace office.toml --job 1 --format story
  faxsim trace office.toml --format letters | sort | uniq -c
  faxsim trace office.toml --format json --set server1.lines=1
  faxsim trace office.toml --format chrome > office.json    # open it in Perfetto
  faxsim trace office.toml --job 1 --format animation > job-1.svg
  faxsim trace office.toml --job 1 --report job-1 --open";

/// Columns where nobody says how many there are.
const USUAL_WIDTH: u16 = 100;

/// Show every message of one run as a sequence chart, an event log or data
///
/// Charts also show failures, servers that are drained or presumed dead, waiting remote fax machines,
/// dropped calls and transfers, and timeouts.
#[derive(Debug, Args)]
#[command(after_help = examples(EXAMPLES))]
pub(super) struct Trace {
    #[command(flatten)]
    scenario: ScenarioArguments,
    /// Show only this job's messages; charts also show network events during the job. Jobs are numbered
    /// from 1 in the order in which they are offered
    #[arg(long, value_name = "ID")]
    job: Option<u32>,
    /// Output format
    #[arg(long, value_enum, default_value_t, conflicts_with = "report")]
    format: OfRun,
    #[command(flatten)]
    report: ReportArguments,
}

/// As those of all that can be played, and one of runs only.
#[derive(Clone, Copy, Debug)]
enum OfRun {
    Shown(Format),
    Chrome,
    Animation,
}

impl Default for OfRun {
    fn default() -> Self {
        Self::Shown(Format::default())
    }
}

impl ValueEnum for OfRun {
    fn value_variants<'a>() -> &'a [Self] {
        &[
            Self::Shown(Format::Text),
            Self::Shown(Format::Story),
            Self::Shown(Format::Letters),
            Self::Shown(Format::Json),
            Self::Shown(Format::Svg),
            Self::Shown(Format::Mermaid),
            Self::Chrome,
            Self::Animation,
        ]
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        match self {
            Self::Shown(format) => format.to_possible_value(),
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
pub(super) enum Format {
    /// A sequence chart, or a list if the chart would be too wide
    #[default]
    Text,
    /// An event log with one sentence per line: who does what and why, and any failures
    Story,
    /// One line per message: sender, receiver, message letter, and lan or pstn
    Letters,
    /// One JSON object per line
    Json,
    /// A sequence chart of the first 1,000 rows, as SVG
    Svg,
    /// The same chart in Mermaid syntax, which editors and code hosts render in Markdown
    Mermaid,
}

impl Trace {
    pub(super) fn run(&self) -> Result<(), Failure> {
        let loaded = self.scenario.load()?;
        let run = ScenarioRun::new(&loaded.scenario, &Console);
        let job = self.job.map(JobId);
        let shown = match (self.report.place(), self.format) {
            (Some(_), _) => self.write_report(&loaded)?,
            (None, OfRun::Shown(format)) => show(&run, job, format)?,
            (None, OfRun::Chrome) => chrome::write(&run, job, &mut screen::stream())?,
            (None, OfRun::Animation) => animate(&run, job)?,
        };
        if shown == 0 { Err(self.vacuous(&run)?) } else { self.report.show() }
    }

    /// Says why there was nothing to show.
    fn vacuous(&self, run: &ScenarioRun<'_>) -> Result<Failure, Failure> {
        let message = match self.job {
            Some(number) => match run.settlement(JobId(number))? {
                Some(Settlement { outcome: Some(Outcome::Refused), dials, .. }) => format!(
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

/// Plays and shows it; how much of it there was of what was asked for.
pub(super) fn show<P: TraceSource>(
    play: &P,
    job: Option<JobId>,
    format: Format,
) -> Result<u64, Failure> {
    Ok(match format {
        Format::Text => {
            let width = usize::from(screen::width().unwrap_or(USUAL_WIDTH));
            text::write_chart(play, job, width, &mut screen::stream())?
        }
        Format::Story => story::write(play, job, &mut screen::stream())?,
        Format::Svg => picture(play, job, chart_image::render_svg)?,
        Format::Mermaid => picture(play, job, sequence_mermaid::write_truncated)?,
        Format::Letters => text::write_letters(play, job, &mut screen::stream())?,
        Format::Json => text::write_json(play, job, &mut screen::stream())?,
    })
}

/// Prints the run as an animated SVG, unless nothing moves in it. Returns the number of moves.
pub(super) fn animate(run: &ScenarioRun<'_>, job: Option<JobId>) -> Result<u64, Failure> {
    let Some(AnimatedSvg { moves, svg }) = animation::animate(run, job)? else { return Ok(0) };
    screen::print(&svg).map(|()| moves)
}

fn picture<P: TraceSource>(play: &P, job: Option<JobId>, draw: RenderFn) -> Result<u64, Failure> {
    let ChartImage { total_rows: count, text } = chart_image::draw_with(play, job, draw)?;
    if count > 0 {
        screen::print(&text)?;
        say_what_is_left_out::<P>(count);
    }
    Ok(count)
}

/// Says on standard error, as far as that can be written, that a picture has not all rows.
fn say_what_is_left_out<P: TraceSource>(count: u64) {
    if count > MAX_IMAGE_ROWS {
        let _ = writeln!(
            io::stderr(),
            "note: the chart shows the first {MAX_IMAGE_ROWS} of {count} rows; choose one job with --job, or {}",
            P::FEWER_ROWS_HINT
        );
    }
}

impl From<TraceError> for Failure {
    fn from(error: TraceError) -> Self {
        let too_large = |what: String| {
            let message = format!(
                "{what}; choose one job with --job, shorten the run with --set length=..., or use --report"
            );
            Self::new(Exit::Usage, message)
        };
        match error {
            TraceError::Run(error) => error.into(),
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
