//! `faxsim plan`: checks whether a site has enough capacity, finds the minimum that meets the
//! targets, and compares it with queueing theory and rules of thumb.

mod answer;
mod designs;
mod early_verdict;
mod executor;
mod prices;
mod search;
mod study;

use std::path::PathBuf;

use clap::{Args, value_parser};

use self::prices::PriceOptions;
use crate::cli::exit::{Failure, usage};
use crate::cli::output::what_if::SliderArguments;
use crate::cli::study::{StudyArguments, check_replications};
use crate::cli::{file_name, help_footer, load, option_args, runner};
use crate::experiment::capacity::candidates::{CandidateError, Candidates};
use crate::experiment::capacity::designs::MissingPrice;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::cases::{CaseError, CaseRules, Requirements};
use crate::report::origin::Command;
use crate::scenario::{Axis, Overrides};
use crate::units::Span;

const EXAMPLES: &str = "  faxsim plan site.toml --report answer --open
  faxsim plan site.toml --also \"40 % more\" --also \"server down at 10:00\"
  faxsim plan office.toml --target \"late < 1\" --choose server1.lines=1..8
  faxsim plan office.toml --target \"rejected < 1\" --choose server1.disk=\"2..32:2 MiB\"
  faxsim plan site.toml --choose fax.count=2..6 --choose fax.lines=1..20 --also \"server down\" \\
      --server-cost 100 --line-cost 20";

/// Check whether there are enough lines, or find the minimum that meets a target
///
/// Without --choose, reports whether the scenario has enough lines or channels, and how many are needed. With --choose,
/// tries the largest value first and then bisects the range. Each value is run until its result is clear with 95 %
/// confidence, and any smaller value that could not be ruled out is listed. The search assumes that more is never worse,
/// except where lines compete for a trunk's channels.
/// With several --choose, lists the minimal designs that meet the targets or, given prices, the cheapest.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Plan {
    /// The scenario file
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// A target for the mean over many runs: a metric, `<`, `<=`, `>` or `>=`, and a limit. Can be repeated; all targets
    /// must be met. Replaces the scenario's `targets`. Default: 99 % of incoming calls are answered, 95 % of outgoing
    /// faxes are delivered within 10 minutes, and 95 % of incoming faxes within 1 hour, even in the busy hour
    #[arg(long = "target", value_name = "COMPARISON")]
    targets: Vec<String>,
    /// The value to size and its range, such as server1.lines=1..8. Can be repeated to search all combinations.
    /// Default: check the lines or channels that the scenario has
    #[arg(long, value_name = "PATH=VALUES")]
    choose: Vec<String>,
    /// Another situation to check: "40 % more", "server down at 10:00 for 4 h", "provider down for 30 min" (a carrier
    /// outage), "2 servers down", named parts as in "fax1 and sip down", or changed scenario values such as
    /// remote.busy=0.2. Join several with "and". Its own targets can follow a colon: "server down:
    /// outgoing.within(1 h) >= 95 %". An outage is evaluated over its duration, and in its first and its busy hour.
    /// Without a time, it is tried at each peak of traffic. Can be repeated
    #[arg(long, value_name = "SITUATION")]
    also: Vec<String>,
    /// Meet the targets even if one server fails in the busy hour (N+1 redundancy)
    ///
    /// Each server fails in separate runs, and the worst case counts. The targets must also hold over the outage alone,
    /// and in its first and its busy hour. The server fails 15 minutes into each peak, when it has work in progress. By default it
    /// stays down until the end of the run, so that the result does not depend on the repair time. With a duration,
    /// such as --survive-server="4 h", it restarts after that time.
    #[arg(long, value_name = "TIME", num_args = 0..=1, require_equals = true, value_parser = parse_span)]
    #[expect(
        clippy::option_option,
        reason = "the option is absent, given without a duration, or given with one"
    )]
    #[arg(hide = true)]
    survive_server: Option<Option<Span>>,
    #[command(flatten)]
    prices: PriceOptions,
    /// Override a scenario value in all runs, such as `server1.lines=6`; can be repeated
    #[arg(long, value_name = "PATH=VALUE")]
    pub(in crate::cli) set: Vec<String>,
    /// Maximum number of runs for each value. Default: as many as the verdict needs, within a budget of simulated faxes
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(2..))]
    replications: Option<u32>,
    #[command(flatten)]
    study: StudyArguments,
    /// Write a one-page report to this folder: index.html. A build with the feature `what-if` adds
    /// what-if.html, where readers can change the inputs
    #[arg(long, value_name = "DIR", group = "folder")]
    report: Option<PathBuf>,
    #[command(flatten)]
    sliders: SliderArguments,
    /// Open the report in your browser
    #[arg(long, requires = "report")]
    open: bool,
    /// Print the findings as JSON instead of text
    #[arg(long)]
    json: bool,
}

/// The runs after which a plain `--choose` search gives up on a value that is near its limit.
const DEFAULT_SEARCH_REPLICATIONS: u32 = 1_000;

impl Plan {
    /// Returns whether only the smallest sufficient value of `--choose` is requested, without
    /// `--also` or costs.
    fn is_plain_search(&self) -> bool {
        self.choose.len() == 1 && self.also.is_empty() && !self.prices.are_given()
    }

    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        runner::listen_for_interrupts()?;
        check_replications(self.replications.unwrap_or(0).into())?;
        let overrides = Overrides { seed: None, set: self.set.clone() };
        let loaded = load(&self.file, &overrides)?;
        if let Some(program) = loaded.scenario.policy().program() {
            program.mark_as_used();
        }
        self.requirements().targets(&loaded)?;
        let parse_axis = |choose: &String| {
            Axis::parse(choose).map_err(|message| usage(format!("--choose {choose}: {message}")))
        };
        let ranges = self.choose.iter().map(parse_axis).collect::<Result<Vec<_>, _>>()?;
        let ends = ends_of(&ranges);
        crate::cli::output::scenario_notes::print_for_choices(&loaded, &ends);
        if self.is_plain_search() {
            let rules = self.study.case_rules(None);
            let requirements = Requirements { rules, ..self.requirements() };
            return self.search(Candidates {
                loaded: &loaded,
                axes: &ranges,
                requirements,
                search_judge: None,
            });
        }
        // Lines and channels also get formulas, curves and headroom.
        match &ranges[..] {
            _ if self.prices.are_for_equipment() => self.search_designs(&loaded, ranges),
            [] => {
                let resource = SizedResource::from_scenario(&loaded.scenario).map_err(usage)?;
                self.assess_capacity(&loaded, &resource, None)
            }
            [axis] => match SizedResource::from_axis(&loaded, axis) {
                Some(resource) => self.assess_capacity(&loaded, &resource, Some(axis)),
                None if self.prices.are_given() => Err(usage(format_args!(
                    "--lost-fax-cost can size only lines or channels, not {}",
                    axis.path
                ))),
                None => self.search_designs(&loaded, ranges),
            },
            _ => self.search_designs(&loaded, ranges),
        }
    }

    fn requirements(&self) -> Requirements<'_> {
        Requirements {
            targets: &self.targets,
            situations: &self.also,
            survives_server: self.survive_server.is_some(),
            server_downtime: self.survive_server.flatten(),
            rules: CaseRules::Current,
        }
    }

    /// Returns the command line with only the options that define the results and the report's
    /// contents. Options such as `--out`, `--jobs` and `--json` are omitted.
    fn command_line(&self) -> Command {
        let survive_arg = self.survive_server.map(|duration| {
            let duration = duration.map_or_else(String::new, |duration| format!("={duration}"));
            format!("--survive-server{duration}")
        });
        let words = ["plan".to_owned(), file_name(&self.file)].into_iter();
        let words = words
            .chain(option_args("--target", &self.targets))
            .chain(option_args("--choose", &self.choose))
            .chain(option_args("--also", &self.also))
            .chain(survive_arg)
            .chain(self.prices.to_args())
            .chain(option_args("--set", &self.set))
            .chain(option_args("--vary", &self.sliders.vary))
            .chain(option_args("--replications", self.replications));
        Command::new(words, None)
    }
}

impl From<CaseError> for Failure {
    fn from(error: CaseError) -> Self {
        usage(error)
    }
}

impl From<CandidateError> for Failure {
    fn from(error: CandidateError) -> Self {
        usage(error)
    }
}

impl From<MissingPrice> for Failure {
    fn from(error: MissingPrice) -> Self {
        usage(error)
    }
}

pub(super) fn parse_span(text: &str) -> Result<Span, String> {
    text.parse().map_err(|error: crate::units::text::QuantityError| error.explain::<Span>())
}

/// Returns the overrides that choose the first value of every range, and those for the last.
fn ends_of(ranges: &[Axis]) -> [Vec<String>; 2] {
    let (mut first, mut last) = (Vec::new(), Vec::new());
    for Axis { path, values } in ranges {
        first.extend(values.first().map(|value| format!("{path}={value}")));
        last.extend(values.last().map(|value| format!("{path}={value}")));
    }
    [first, last]
}
