//! `faxsim fuzz`: simulates a network many times with random faults. For each violated invariant,
//! shrinks one failing run to a minimal counterexample.

use std::fmt::Write as _;
use std::num::NonZeroUsize;
use std::path::{self, PathBuf};
use std::time::{Duration, Instant};

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Args, value_parser};
use indicatif::{HumanDuration, ProgressBar, ProgressDrawTarget, ProgressStyle};

use crate::base::units::Span;
use crate::base::words::pluralise;
use crate::cli::exit::{Exit, Failure};
use crate::cli::output::reporting::{ReportArguments, ReportWriter};
use crate::cli::output::{checker_findings, counterexample_files, progress_lines, screen};
use crate::cli::{file_name, help_footer, load, option_args, runner};
use crate::node::external;
use crate::protocol::hardened::Mutant;
use crate::report::format::{self, shell_quote};
use crate::report::invariants;
use crate::report::json;
use crate::report::json::checks::{FuzzJson, ProtocolJson, ViolationJson};
use crate::report::origin::Command;
use crate::report::page::campaign as page;
use crate::report::page::violation::ViolationReport;
use crate::scenario::{FaultClass, LoadedScenario, Overrides, Scenario};
use crate::trace::counterexample;
use crate::verify::fuzz::campaign::{self, CampaignConfig, CampaignResult, DETERMINISM};
use crate::verify::fuzz::omissions::Omissions;
use crate::verify::fuzz::plan::BaseNetwork;
use crate::verify::invariants::Violation;
use crate::verify::mutants;
use crate::verify::own_marks::{MarkKind, OwnMarks};

const EXAMPLES: &str = "  faxsim fuzz office.toml
  faxsim fuzz office.toml --policy hardened --runs 100000
  faxsim fuzz office.toml --for \"10 min\" --policy hardened --require-marks
  faxsim fuzz office.toml --seed 100001 --runs 100000
  faxsim fuzz office.toml --report random --open";

/// Maximum number of additional failing seeds to print for each invariant.
const MAX_SEEDS_LISTED: usize = 8;
/// With up to this many servers, the runs in progress at Ctrl-C end soon enough by themselves.
const MAX_SERVERS_FOR_SHORT_RUNS: usize = 10;

/// Simulate a network many times with random faults, to find lost or duplicated faxes
///
/// Each run has random faxes, settings and faults. The invariants are checked after every event, among them: no
/// fax is lost, at most one result per fax, and no undetected duplicates. Once all faults have ended, every job
/// must complete. The first run that violates each invariant is shrunk to a minimal counterexample and saved as
/// a log for `faxsim replay`, a scenario for `faxsim run` and a sequence chart.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Fuzz {
    /// Scenario file that defines the network; its traffic and faults are ignored
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Number of runs
    #[arg(long, value_name = "N", default_value_t = 1_000, value_parser = value_parser!(u64).range(1..))]
    runs: u64,
    /// Run for this duration instead, such as "10 min"
    #[arg(long = "for", value_name = "TIME", conflicts_with = "runs")]
    time: Option<Span>,
    /// Random seed of the first run; later runs use consecutive seeds
    #[arg(long, value_name = "S", default_value_t = 1, value_parser = value_parser!(u64).range(..1 << 62))]
    seed: u64,
    /// Number of parallel runs; does not affect the results
    #[arg(long, value_name = "J")]
    jobs: Option<NonZeroUsize>,
    /// Fail unless every coverage mark (a kind of event worth testing) is reached; `hardened` only
    #[arg(long)]
    require_marks: bool,
    /// Inject this bug into `hardened`, and stop when it is found; `faxsim mutants` lists the names
    #[arg(long, value_name = "NAME", value_parser = super::mutants::name_parser(), hide_possible_values = true)]
    mutant: Option<Mutant>,
    /// Override a scenario value, such as `server1.lines=6`, which no run then varies; can be repeated
    #[arg(long, value_name = "PATH=VALUE")]
    pub(in crate::cli) set: Vec<String>,
    /// Leave out these kinds of fault, which the protocol is not meant to survive
    #[arg(long, value_name = "KIND,...", value_delimiter = ',', value_parser = fault_class_parser())]
    without: Vec<FaultClass>,
    /// Folder for counterexamples; with --report they go to the report's folder
    #[arg(long, value_name = "DIR", default_value = "found", conflicts_with = "report")]
    out: PathBuf,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    report: ReportArguments,
}

fn fault_class_parser() -> impl TypedValueParser<Value = FaultClass> {
    let kinds = FaultClass::NAMES.map(|(name, kind)| PossibleValue::new(name).help(describe(kind)));
    PossibleValuesParser::new(kinds).map(|text| {
        FaultClass::NAMES.iter().find(|(name, _)| *name == text).expect("it is a possible value").1
    })
}

const fn describe(kind: FaultClass) -> &'static str {
    match kind {
        FaultClass::Crash => "Any crash of a server, including the next two kinds",
        FaultClass::PermanentCrash => "A server never restarts",
        FaultClass::CrashWithinStep => "A server crashes between the outputs of a step",
        FaultClass::Pause => "A server freezes, and then resumes",
        FaultClass::Drain => "A server is drained",
        FaultClass::Modem => "A modem fails",
        FaultClass::Line => "A line fails",
        FaultClass::Disk => "A disk fails",
        FaultClass::Rendering => "A renderer fails",
        FaultClass::SlowServer => "A server is slow to render, store or diagnose",
        FaultClass::Lan => "A LAN or bridge fails",
        FaultClass::Congestion => "A LAN has other traffic",
        FaultClass::Partition => "Anything that stops all messages between servers",
        FaultClass::MessageLoss => "A working LAN loses messages",
        FaultClass::MessageDuplication => "A message arrives twice",
        FaultClass::MessageDelay => "A message arrives late",
        FaultClass::Trunk => "A trunk fails, or its calls do",
        FaultClass::FaxMachine => "A remote fax machine fails, or its calls do",
        FaultClass::Office => "A whole office fails",
        FaultClass::ClockSkew => "A clock runs at 0.5 to 4 times the true rate",
        FaultClass::AddedServer => "A standby is added to the scenario",
    }
}

impl Fuzz {
    fn omitted_kinds(&self) -> Option<String> {
        (!self.without.is_empty()).then(|| FaultClass::list(&self.without))
    }

    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        runner::listen_for_interrupts()?;
        let (loaded, overrides) = self.load()?;
        if loaded.scenario.servers.len() <= MAX_SERVERS_FOR_SHORT_RUNS {
            // The runs in progress may have found violations, and are worth the wait.
            crate::cli::interrupts::allow_finishing();
        }
        // Logs contain this file name and may be read on other operating systems, so always use
        // `/`.
        let name = self.file.display().to_string().replace(path::MAIN_SEPARATOR, "/");
        let mut network = BaseNetwork::new(&name, &loaded);
        network.omissions = Omissions::new(&self.without, &loaded, &self.set);
        network.check_fuzzable().map_err(|problem| Failure::new(Exit::Usage, problem))?;
        let policy = loaded.scenario.configured_policy();
        if !policy.has_setting("mutant") && (self.require_marks || self.mutant.is_some()) {
            let message = format_args!(
                "--require-marks and --mutant apply only to `hardened`, not to `{}`",
                loaded.scenario.policy
            );
            return Err(Failure::new(Exit::Usage, message));
        }
        let config = CampaignConfig {
            seed: self.seed,
            // With a time limit, the number of runs is in effect unlimited.
            runs: if self.time.is_some() { u64::MAX >> 2 } else { self.runs },
            threads: runner::thread_count(self.jobs),
            only_first: self.mutant.is_some(),
        };
        let command = self.command_line(&loaded);
        let report_writer = self.report.start(&command)?;
        let (campaign_result, marks) = self.run_campaign(&network, config)?;
        let mut counterexamples = Vec::new();
        for (violation, seeds) in campaign_result.by_invariant() {
            counterexamples.push(self.shrink_failure((&network, &overrides), violation, &seeds)?);
        }
        external::audit()?;
        let written_paths: Result<Vec<_>, _> = match (report_writer, self.report.folder()) {
            (Some(report_writer), Some(folder)) => {
                let write_result = self.write_report(
                    report_writer,
                    &loaded.scenario,
                    (&campaign_result, &marks),
                    &counterexamples,
                );
                let paths_of = |counterexample: &ViolationReport| {
                    counterexample
                        .files
                        .iter()
                        .map(|(name, _)| folder.join(name))
                        .collect::<Vec<_>>()
                };
                write_result.map(|()| counterexamples.iter().map(paths_of).collect())
            }
            _ => counterexamples
                .iter()
                .map(|it| counterexample_files::write(&self.out, &it.files))
                .collect(),
        };
        let verdict = self.verdict(&campaign_result).and_then(|()| {
            checker_findings::require_situations(
                &policy,
                &marks,
                "try more --runs, or another network",
            )
        });
        let paths = written_paths.as_deref().unwrap_or_default();
        let mut text = String::new();
        if self.json {
            let start = checker_findings::protocol_json(
                (loaded.scenario.policy, &policy),
                &marks,
                &verdict,
            );
            text = self.format_json(start, &campaign_result, &counterexamples, paths);
        } else {
            for (index, counterexample) in counterexamples.iter().enumerate() {
                text += &(format_counterexample(counterexample, paths.get(index)) + "\n");
            }
            text += &self.format_summary(&campaign_result, loaded.scenario.policy);
            text += &checker_findings::describe_protocol(&policy, &marks);
        }
        screen::print(&text)?;
        written_paths?;
        if !self.json {
            self.report.print_location()?;
        }
        self.report.open_if_requested()?;
        verdict
    }

    /// Returns the scenario and its overrides. If nothing names a policy, a single node is the policy.
    fn load(&self) -> Result<(LoadedScenario, Vec<String>), Failure> {
        let mut overrides = Overrides { seed: None, set: self.overrides_with_mutant() };
        let mut loaded = load(&self.file, &overrides)?;
        if let Some(node) = external::only_policy().filter(|_| !loaded.names_policy()) {
            overrides.set.insert(0, format!("policy={node}"));
            loaded = load(&self.file, &overrides)?;
        }
        Ok((loaded, overrides.set))
    }

    fn command_line(&self, loaded: &LoadedScenario) -> Command {
        let marks_flag = self.require_marks.then(|| "--require-marks".to_owned());
        let words = ["fuzz".to_owned(), file_name(&self.file)].into_iter();
        let words = match self.time {
            Some(time) => words.chain(option_args("--for", Some(time.to_string()))),
            None => words.chain(option_args("--runs", Some(self.runs.to_string()))),
        };
        let words = words
            .chain(option_args("--seed", Some(self.seed)))
            .chain(marks_flag)
            .chain(option_args("--without", self.omitted_kinds()))
            .chain(option_args("--mutant", self.mutant.map(Mutant::name)))
            .chain(option_args("--set", &self.set));
        Command::new(words, Some(loaded.input_hash("")))
    }

    /// Returns the scenario overrides: those that the mutant (an injected bug) needs, followed by
    /// `--set`.
    fn overrides_with_mutant(&self) -> Vec<String> {
        let mutant_overrides = self.mutant.map(mutants::scenario_overrides);
        mutant_overrides.into_iter().flatten().chain(self.set.clone()).collect()
    }

    /// Runs the campaign (the whole series of random runs) with a progress bar.
    fn run_campaign(
        &self,
        network: &BaseNetwork,
        config: CampaignConfig,
    ) -> Result<(CampaignResult, OwnMarks), Failure> {
        let started = Instant::now();
        let time_limit = self.time.map(|span| Duration::from_nanos(span.as_nanos()));
        let bar = ProgressBar::with_draw_target(None, ProgressDrawTarget::stderr());
        let template = match time_limit {
            Some(_) => "{pos} runs, {per_sec}, {msg}",
            None => "{wide_bar} {pos} of {len} runs, {per_sec}, {eta} left{msg}",
        };
        bar.set_style(ProgressStyle::with_template(template).expect("the template is valid"));
        if time_limit.is_none() {
            bar.set_length(config.runs);
        }
        let campaign_result = campaign::run_marked(network, config, &mut |so_far| {
            if !so_far.broken.is_empty() || runner::is_interrupted() {
                crate::cli::interrupts::allow_finishing();
            }
            let failed = match so_far.broken.len() {
                0 => String::new(),
                count => format!(", {count} failed"),
            };
            let remaining =
                time_limit.map(|time_limit| time_limit.saturating_sub(started.elapsed()));
            let remaining = remaining
                .map_or(String::new(), |remaining| format!("{} left", HumanDuration(remaining)));
            bar.set_message(remaining + &failed);
            bar.set_position(so_far.runs);
            progress_lines::print_if_due(&|| format!("{} runs{failed}", so_far.runs));
            !runner::is_interrupted()
                && time_limit.is_none_or(|time_limit| started.elapsed() < time_limit)
        });
        bar.finish_and_clear();
        Ok(campaign_result?)
    }

    /// Shrinks the first run that violated an invariant, and builds its description and files.
    /// `seeds` are the random seeds of all runs that violated it.
    fn shrink_failure(
        &self,
        network: (&BaseNetwork, &[String]),
        violation: &Violation,
        seeds: &[u64],
    ) -> Result<ViolationReport, Failure> {
        let seed = seeds[0];
        let others = &seeds[1..];
        let original = campaign::run_seed(network.0, seed)?;
        let mut report = counterexample::of_fuzzed_run(network, original, violation, &|| {
            !runner::is_interrupted()
        })?;
        if !others.is_empty() {
            let listed: Vec<_> =
                others.iter().take(MAX_SEEDS_LISTED).map(ToString::to_string).collect();
            let ellipsis = if others.len() > MAX_SEEDS_LISTED { ", ..." } else { "" };
            let _ = write!(
                report.told[0],
                " (and {} more: {}{ellipsis})",
                others.len(),
                listed.join(", ")
            );
        }
        if runner::is_interrupted() {
            report.told.push(format!("finish   {}", self.rerun_command(seed)));
        }
        Ok(report)
    }

    /// Returns the command that repeats only the run with this `seed`.
    fn rerun_command(&self, seed: u64) -> String {
        let file = format::path_argument(&self.file);
        let set = self.overrides_with_mutant();
        let set = set.iter().flat_map(|option| [" --set ".to_owned(), shell_quote(option)]);
        let set = set.chain(self.omitted_kinds().map(|kinds| format!(" --without {kinds}")));
        format!(
            "{} {file} --seed {seed} --runs 1{}",
            format::command("fuzz"),
            set.collect::<String>()
        )
    }

    fn write_report(
        &self,
        mut report_writer: ReportWriter<'_>,
        scenario: &Scenario,
        (campaign_result, own_marks): (&CampaignResult, &OwnMarks),
        counterexamples: &[ViolationReport],
    ) -> Result<(), Failure> {
        let title = &scenario.title;
        let diagram = report_writer.add_diagram(scenario)?;
        let &CampaignResult { runs, twice: repeated_runs, ref marks, broken: ref failures } =
            campaign_result;
        let own_marks =
            MarkKind::ALL.map(|kind| own_marks.counts(kind, &scenario.configured_policy()));
        let marks = marks.counts().chain(own_marks.into_iter().flatten()).collect();
        let stopped = self.time.is_some() || runner::is_interrupted();
        let seed = self.seed;
        let failed_runs = failures.len();
        let campaign = page::Campaign {
            title,
            seed,
            runs,
            stopped,
            twice: repeated_runs,
            broken: failed_runs,
            marks,
        };
        report_writer.add(page::COVERAGE_FILE, &|out| page::write_coverage_csv(&campaign, out))?;
        for (name, text) in counterexamples.iter().flat_map(|counterexample| &counterexample.files)
        {
            report_writer.add_text(name, text)?;
        }
        let figures = page::figures(&campaign);
        report_writer.finish(&figures, |provenance| {
            page::html_with_diagram(
                &campaign,
                counterexamples,
                &figures,
                Some(&diagram),
                provenance,
            )
        })
    }

    /// `paths` has the written files of each counterexample.
    fn format_json(
        &self,
        protocol: ProtocolJson,
        campaign_result: &CampaignResult,
        counterexamples: &[ViolationReport],
        paths: &[Vec<PathBuf>],
    ) -> String {
        let mut violations = Vec::new();
        for (index, (_, seeds)) in campaign_result.by_invariant().into_iter().enumerate() {
            let log = paths.get(index).map(|files| files[0].as_path());
            let violation = checker_findings::violation_json(&counterexamples[index], log);
            violations.push(ViolationJson { seeds, ..violation });
        }
        json::pretty_print(&FuzzJson {
            protocol,
            first_seed: self.seed,
            runs: campaign_result.runs,
            without: self.without.iter().map(|kind| kind.name()).collect(),
            failed_runs: campaign_result.broken.len(),
            marks: campaign_result.marks.counts().collect(),
            exemptions: campaign_result.marks.exemptions.used().collect(),
            violations,
        })
    }

    fn format_summary(&self, campaign_result: &CampaignResult, policy: &str) -> String {
        // `twice` counts the runs that were repeated to check determinism. `marks` counts, for each
        // coverage point, the runs that reached it. `broken` lists the runs that failed.
        let CampaignResult { runs, twice, marks, broken } = campaign_result;
        let last_seed = self.seed + runs.saturating_sub(1);
        let mut text = match *runs {
            0 => "no run finished\n".to_owned(),
            1 => format!("1 run with seed {}; {} failed\n", self.seed, broken.len()),
            _ => format!(
                "{runs} runs with seeds {} to {last_seed}; {twice} repeated to check determinism; {} failed\n",
                self.seed,
                broken.len()
            ),
        };
        let missing: Vec<_> =
            marks.counts().filter(|(_, runs)| *runs == 0).map(|(name, _)| name).collect();
        let total = marks.counts().count();
        let _ = writeln!(text, "{} of {total} coverage marks reached", total - missing.len());
        if !missing.is_empty() {
            let _ = writeln!(text, "not reached: {}", missing.join("; "));
        }
        let _ = writeln!(text, "Policy {policy}.");
        text.extend(self.omitted_kinds().map(|kinds| format!("Left out: {kinds}.\n")));
        let fixed: Vec<_> = self
            .set
            .iter()
            .map(String::as_str)
            .filter(|option| !option.starts_with("policy="))
            .collect();
        if !fixed.is_empty() {
            let _ = writeln!(text, "The same in every run: {}.", fixed.join(", "));
        }
        text += &marks.exemptions.describe("faxes");
        if *runs > 0 && runner::is_interrupted() {
            let _ = writeln!(text, "to continue: --seed {}", last_seed + 1);
        }
        text
    }

    /// Returns the failure that determines the command's exit status, if any.
    fn verdict(&self, campaign_result: &CampaignResult) -> Result<(), Failure> {
        if runner::is_interrupted() {
            return Err(Failure::interrupted());
        }
        if campaign_result.broken.iter().any(|(_, violation)| violation.invariant == DETERMINISM) {
            return Err(Failure::new(
                Exit::Nondeterminism,
                "a run is not deterministic: the same seed gave two different results",
            ));
        }
        match campaign_result.by_invariant().len() {
            0 => {}
            count => {
                return Err(Failure::new(
                    Exit::CheckFailed,
                    invariants::format_violation_count(count),
                ));
            }
        }
        if campaign_result.runs == 0 {
            return Err(Failure::new(Exit::Vacuous, "no run finished"));
        }
        let missing = campaign_result.marks.counts().filter(|(_, runs)| *runs == 0).count();
        if self.require_marks && missing > 0 {
            let message = format_args!(
                "{} not reached; try more --runs, or a network with more servers",
                pluralise(missing as u64, "coverage mark was", "coverage marks were")
            );
            return Err(Failure::new(Exit::Vacuous, message));
        }
        Ok(())
    }
}

/// Formats a counterexample for the console. `files` are the paths of its log, scenario and chart,
/// in that order, if they were written.
fn format_counterexample(counterexample: &ViolationReport, files: Option<&Vec<PathBuf>>) -> String {
    let mut text = format!(
        "FAIL  {}\n",
        invariants::format_verdict(counterexample.invariant, &counterexample.what)
    );
    // `told` holds notes such as the seed.
    for line in &counterexample.told {
        let _ = writeln!(text, "  {line}");
    }
    for action in &counterexample.actions {
        let _ = writeln!(text, "    {action}");
    }
    text += "  events\n";
    for line in counterexample::shortened_events(&counterexample.story) {
        let _ = writeln!(text, "  {line}");
    }
    if let Some(files) = files {
        let paths: Vec<_> = files.iter().map(format::path_argument).collect();
        let _ = writeln!(text, "  written  {}", paths.join(", "));
        let _ = writeln!(text, "  replay   {} {}", format::command("replay"), paths[0]);
        let _ = writeln!(text, "  run      {} {}", format::command("run"), paths[1]);
    }
    text
}
