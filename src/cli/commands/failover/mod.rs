//! `faxsim failover`: fails each part in turn, ranks the failures, and proposes changes.

mod comparison;
mod decision;
mod output;
mod proposed_files;
mod runs;
mod search_runs;

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use clap::{Args, value_parser};
use serde::{Deserialize, Serialize};

use self::runs::RunStore;
use super::compare::OutputFormat;
use super::plan::parse_span;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::options::compared_files::ComparedFile;
use crate::cli::options::policy_names;
use crate::cli::output::scenario_notes;
use crate::cli::output::screen;
use crate::cli::study::figure_options::FigureArguments;
use crate::cli::study::output::report_location;
use crate::cli::study::{StudyArguments, StudyDir, check_replications, shard};
use crate::cli::{help_footer, load, option_args, runner};
use crate::experiment::cases::{CaseRules, Requirements};
use crate::experiment::failover::{
    DEFAULT_REPLICATIONS, FailoverDesign, FailoverRequest, analyse, failure_runs,
};
use crate::experiment::year;
use crate::record::failover::FailoverFindings;
use crate::record::failover_comparison::FailoverComparison;
use crate::record::revision::REVISION;
use crate::record::sizing::TargetVerdict;
use crate::record::year::Year;
use crate::report::origin::Command;
use crate::report::page::failover::ComparisonView;
use crate::report::{format, page};
use crate::scenario::{LoadedScenario, Overrides, Scenario, ScenarioFile};
use crate::simulation;
use crate::study_store::fingerprint::fingerprint;
use crate::study_store::manifest::{FailoverEntry, StudyManifest};
use crate::study_store::ownership::Outputs;
use crate::study_store::proposed_file::name_in_report;
use crate::study_store::shard::Shard;
use crate::units::Span;

const EXAMPLES: &str = "  faxsim failover office.toml --report failures --open
  faxsim failover office.toml --propose better.toml
  faxsim failover old.toml new.toml
  faxsim failover office.toml --at 09:00 --for \"2 h\" --target \"recovery_time < 1 h\"
  faxsim failover office.toml --part server1 --part server2.disk --pairs
  faxsim failover office.toml --policy conventional,patent,hardened
  faxsim failover office.toml --pairs --out study --shard 0/4   # then faxsim merge study";

/// Fail each part in turn: find single points of failure, rank the harm, and propose changes
///
/// Fails each server, disk, modem, trunk, LAN, bridge, shared queue and failure domain (N-1 analysis), and compares the
/// runs with the same traffic without the failure. Identical parts are tried once. The scenario's own faults, drains and
/// disturbances are switched off. Exits with 1 if a target is missed.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Failover {
    /// The scenario file. Several files are compared with the first, and the last decides the exit code
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    #[command(flatten)]
    options: AnalysisOptions,
    /// Number of runs of each failure. Default: 20, and more until its verdict is clear
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(2..=100_000))]
    replications: Option<u32>,
    #[command(flatten)]
    study: StudyArguments,
    /// Search for the cheapest changes with which the targets hold, and write your scenario with them to this file. Its
    /// table `[design]` says what may change, and at which prices
    #[arg(long, value_name = "FILE", conflicts_with = "shard")]
    propose: Option<PathBuf>,
    /// Like --out and --propose DIR/proposed.toml, and also write index.html: one page with the changes, their reasons
    /// and the assumptions
    #[arg(long, value_name = "DIR", group = "folder")]
    report: Option<PathBuf>,
    #[command(flatten)]
    figures: FigureArguments,
    /// Open the report in your browser
    #[arg(long, requires = "report")]
    open: bool,
    /// Run one shard of the failures: K/N with K from 0, or `slurm` or `kubernetes/N` in an array job. `faxsim merge`
    /// combines the shards and tries the remedies
    #[arg(long, value_name = "K/N", requires = "folder", value_parser = shard::parse)]
    shard: Option<Shard>,
    /// Print the findings as JSON instead of text
    #[arg(long, conflicts_with = "shard")]
    json: bool,
    /// On a terminal, print every failure and remedy, as piped output does
    #[arg(long)]
    all: bool,
}

/// The options that determine the results of single runs. A study's folder stores them.
#[derive(Clone, Debug, Args, Serialize, Deserialize)]
struct AnalysisOptions {
    /// When the outage starts, such as 14:00, "Tue 09:30" or "90 min". Default: the worst time for its duration, and
    /// any other peak of traffic
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
    /// How long the outage lasts, such as "4 h". Default: 1 h
    #[arg(long = "for", value_name = "TIME")]
    duration: Option<String>,
    /// Fail only these parts, named as in `[[faults]]`; separated by commas or repeated
    #[arg(long = "part", value_name = "PART", value_delimiter = ',')]
    parts: Vec<String>,
    /// Also fail two parts at a time (N-2)
    #[arg(long)]
    pairs: bool,
    /// Compare these policies, separated by commas. Details and remedies are for the first
    #[arg(long = "policy", alias = "rules", value_name = "POLICY", value_delimiter = ',')]
    rules: Vec<String>,
    /// A target that must hold during each outage, as for `faxsim plan`; repeatable. Replaces the scenario's
    /// `targets`. Default: 99 % of incoming calls are answered, 95 % of outgoing faxes are delivered within 10 minutes,
    /// and 95 % of incoming faxes within 1 hour
    #[arg(long = "target", value_name = "COMPARISON")]
    targets: Vec<String>,
    /// Override a scenario value in all runs, such as `failover=true`; repeatable
    #[arg(long, value_name = "PATH=VALUE")]
    set: Vec<String>,
}

impl Failover {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        if self.figures.is_given() && self.files.len().max(self.options.rules.len()) == 1 {
            return Err(usage(
                "--figure-size and --figure-format are for the charts of a comparison; name several policies or files",
            ));
        }
        self.figures.resolve()?;
        self.execute(if self.json { OutputFormat::Json } else { OutputFormat::Table }, false)
    }

    /// Finishes the analysis whose shards are in `folder`. `entry` is its definition, and `file`
    /// the folder's copy of the scenario.
    pub(in crate::cli) fn merge(
        (folder, file): (&Path, PathBuf),
        entry: &FailoverEntry,
        has_report: bool,
        figures: &FigureArguments,
        format: OutputFormat,
    ) -> Result<(), Failure> {
        let options = AnalysisOptions::deserialize(&entry.options).map_err(|_| {
            usage(format_args!("{} holds a study of another version of faxsim", folder.display()))
        })?;
        if let Err(error) = load(&file, &Overrides { seed: None, set: options.set.clone() }) {
            return Err(usage(format_args!(
                "{error}\nthe folder's copy of the scenario cannot be loaded, for example because \
                 logs are not copied; to combine the shards, repeat `faxsim failover` without --shard"
            )));
        }
        let mut files = Vec::new();
        for earlier in entry.earlier_files.iter().map(|name| folder.join(name)) {
            let manifest = StudyManifest::read(&earlier)?.ok_or_else(|| {
                Failure::new(
                    Exit::Undecided,
                    format_args!("{} has no runs; rerun the shards", earlier.display()),
                )
            })?;
            files.push(manifest.scenario_path(&earlier));
        }
        files.push(file);
        let command = Self {
            files,
            options,
            replications: entry.replications,
            study: StudyArguments { jobs: None, out: Some(folder.to_owned()), force: false },
            report: has_report.then(|| folder.to_owned()),
            propose: None,
            figures: figures.clone(),
            open: false,
            shard: None,
            json: false,
            all: true,
        };
        command.execute(format, true)
    }

    /// If `is_merge` is set, the runs that shards make must exist already.
    fn execute(&self, format: OutputFormat, is_merge: bool) -> Result<(), Failure> {
        runner::listen_for_interrupts()?;
        if self.propose.is_some() && self.files.len() > 1 {
            return Err(usage("--propose changes one scenario; name only that file"));
        }
        let files = ComparedFile::load_all(&self.files, &self.options.set)?;
        let policies: Vec<_> =
            self.options.rules.iter().map(|name| vec![format!("rules={name}")]).collect();
        for file in &files {
            scenario_notes::print_for_choices(&file.loaded, &policies);
        }
        let findings = match &files[..] {
            [file] => self.analyse_one(file, format, is_merge)?,
            files => self.compare(files, format, is_merge)?,
        };
        let Some(findings) = findings else { return Ok(()) };
        if let Some(folder) = &self.report {
            if format == OutputFormat::Table {
                screen::print(&format!("\n{}", report_location(folder)))?;
            }
            if self.open {
                screen::open(&folder.join(page::FILE))?;
            }
        }
        check_targets(&findings)
    }

    /// Analyses and reports a single file. A shard has no findings.
    fn analyse_one(
        &self,
        file: &ComparedFile,
        format: OutputFormat,
        is_merge: bool,
    ) -> Result<Option<FailoverFindings>, Failure> {
        let (ComparedFile { name, loaded, .. }, source) = (file, file.loaded.file());
        let request =
            self.options.request(source, loaded, self.study.case_rules(self.report.as_deref()))?;
        let design = plan_cases(&request, &loaded.scenario, self.first_replications())?;
        let command = self.command_line(&self.options, std::slice::from_ref(file));
        let manifest = self.manifest(file, &design, &command, Vec::new())?;
        let dir =
            self.study.open_dir(self.report.as_deref(), manifest, &[loaded], self.outputs())?;
        if let Some(shard) = self.shard {
            return self.run_shard(shard, &[(&design, &dir)]).map(|()| None);
        }
        let proposed_files = self.proposed_files(name, request.targets.rules)?;
        let mut findings = self.findings(&design, &dir, is_merge)?;
        findings.year = self.average_year(&loaded.scenario, findings.main().policy)?;
        let mut decision = None;
        if !proposed_files.is_empty() && findings.revision == REVISION {
            decision = Some(self.decide(
                (&request, &design),
                (loaded, &findings),
                &dir,
                &proposed_files,
            )?);
        }
        let text = output::render(
            (&findings, decision.as_ref()),
            None,
            request.source.name,
            format,
            screen::is_brief(self.all),
        );
        if let Some(decision) = decision.as_mut().filter(|_| self.report.is_some()) {
            name_in_report(name).clone_into(&mut decision.file);
        }
        let is_written = output::write_data(&dir, (&findings, decision.as_ref()), None, name)?;
        screen::print(&text)?;
        if let Some(folder) = self.report.as_ref().filter(|_| is_written) {
            let changed = loaded
                .with_overrides(decision.as_ref().map_or(&[], |decision| &decision.proposal.set))?;
            let sites = [&design.baseline(), &changed.scenario];
            let options = self.figures.resolve()?;
            let policies = FailoverComparison::of(std::slice::from_ref(&findings), &[]);
            let view =
                policies.as_ref().map(|policies| ComparisonView::new(policies, options.size));
            let files = page::failover::files(
                &findings,
                decision.as_ref(),
                view.as_ref(),
                sites,
                name,
                &command,
            );
            output::write_page(folder, files, view.as_ref(), options)?;
        }
        if runner::is_interrupted() {
            return Err(Failure::interrupted_with(match &dir {
                StudyDir::Persistent(folder, ..) => format!(
                    "the runs are saved in {}; run the same command to resume",
                    folder.display()
                ),
                StudyDir::Temporary(_) => {
                    "no runs were saved; use --out to make a search resumable".to_owned()
                }
            }));
        }
        Ok(Some(findings))
    }

    const fn outputs(&self) -> Outputs {
        match (self.shard, &self.report) {
            (Some(_), _) => Outputs::Runs,
            (None, None) => Outputs::Tables,
            (None, Some(_)) => Outputs::Report(None),
        }
    }

    /// Returns the number of runs that every failure gets.
    fn first_replications(&self) -> u32 {
        self.replications.unwrap_or(DEFAULT_REPLICATIONS)
    }

    fn manifest(
        &self,
        file: &ComparedFile,
        design: &FailoverDesign<'_>,
        command: &Command,
        earlier_files: Vec<String>,
    ) -> Result<StudyManifest, Failure> {
        let (plan, replications) = (design.study_plan(), self.first_replications());
        check_replications(u64::from(replications) * plan.variations.len() as u64)?;
        let options = serde_json::to_value(&self.options).expect("the options are serializable");
        let manifest = StudyManifest::new(
            file.name.as_ref(),
            &file.loaded,
            &plan,
            replications,
            None,
            command,
        );
        Ok(manifest.for_failover(FailoverEntry {
            options,
            replications: self.replications,
            earlier_files,
        }))
    }

    /// Runs a shard of each of `studies`. The folder of the last holds the others.
    fn run_shard(
        &self,
        shard: Shard,
        studies: &[(&FailoverDesign<'_>, &StudyDir)],
    ) -> Result<(), Failure> {
        let mut count = 0;
        for (design, dir) in studies {
            let runs = (0_u64..).zip(failure_runs(design, self.first_replications()));
            let own: Vec<_> =
                runs.filter_map(|(index, run)| shard.contains(index).then_some(run)).collect();
            RunStore::new(design, &design.study_plan(), dir, Some(shard), self.study.jobs)?
                .run_missing("failures", &own)?;
            count += own.len();
        }
        screen::print(&format!(
            "shard {} of {} is done ({count} runs); combine the shards with `{} {}`\n",
            shard.number,
            shard.count,
            format::command("merge"),
            format::path_argument(studies[studies.len() - 1].1.path())
        ))
    }

    fn findings(
        &self,
        design: &FailoverDesign<'_>,
        dir: &StudyDir,
        is_merge: bool,
    ) -> Result<FailoverFindings, Failure> {
        let plan = design.study_plan();
        let mut store = RunStore::new(design, &plan, dir, None, self.study.jobs)?;
        if is_merge {
            store.require(&failure_runs(design, self.first_replications()))?;
        }
        let findings = analyse(design, self.replications, &mut store)?;
        Ok(FailoverFindings { revision: store.revision(), ..findings })
    }

    /// Estimates a year of the scenario's own random failures under the policy `rules`.
    fn average_year(
        &self,
        scenario: &Scenario,
        rules: &'static str,
    ) -> Result<Option<Year>, Failure> {
        year::analyse(&Scenario { rules, ..scenario.clone() }, &mut |runs| {
            runner::run_parallel(runs, self.study.jobs, "runs (a year)", |run, progress| {
                Some(simulation::run(run, &mut (), progress)?.results(run))
            })
        })
    }

    /// Returns the command line with only the options that define the results.
    fn command_line(&self, options: &AnalysisOptions, files: &[ComparedFile]) -> Command {
        let words = std::iter::once("failover".to_owned())
            .chain(files.iter().map(|file| file.name.clone()));
        Command::new(
            words.chain(self.option_words(options)),
            files.last().map(|file| fingerprint(&file.loaded, "")),
        )
    }

    fn option_words(&self, options: &AnalysisOptions) -> impl Iterator<Item = String> {
        let AnalysisOptions { at, duration, parts, pairs, rules, targets, set } = options;
        option_args("--at", at)
            .chain(option_args("--for", duration))
            .chain(option_args("--part", parts))
            .chain(pairs.then(|| "--pairs".to_owned()))
            .chain(option_args("--rules", (!rules.is_empty()).then(|| rules.join(","))))
            .chain(option_args("--target", targets))
            .chain(option_args("--set", set))
            .chain(option_args("--replications", self.replications))
    }
}

impl AnalysisOptions {
    fn request<'a>(
        &'a self,
        source: ScenarioFile<'a>,
        loaded: &LoadedScenario,
        rules: CaseRules,
    ) -> Result<FailoverRequest<'a>, Failure> {
        let scenario = &loaded.scenario;
        if !scenario.has_traffic(scenario.measured_window(), None) {
            let message = "the scenario has no traffic, so no failure can do harm";
            return Err(Failure::new(Exit::Vacuous, message));
        }
        let mut policies = Vec::new();
        for name in &self.rules {
            let hint = "define the strategy in a table [policies.NAME]";
            let policy = policy_names::resolve("--policy", name, scenario, hint)?;
            if policies.contains(&policy) {
                return Err(usage(format_args!("--policy names {name} twice; remove one")));
            }
            policies.push(policy);
        }
        let parse_start = |text: &String| {
            let message = match text.parse() {
                Ok(moment) => return Ok(moment),
                Err(_) if text.parse::<u32>().is_ok_and(|hour| hour < 24) => {
                    format!(
                        "write a time of day as {text:0>2}:00, or a time since the start as \"{text} h\""
                    )
                }
                Err(message) => message,
            };
            Err(usage(format_args!("--at {text}: {message}")))
        };
        let parse_duration = |text: &String| match parse_span(text) {
            Ok(duration) if duration >= Span::from_secs(1) => Ok(duration),
            Ok(_) => Err(usage(format_args!("--for {text}: an outage must last at least 1 s"))),
            Err(message) => Err(usage(format_args!("--for {text}: {message}"))),
        };
        Ok(FailoverRequest {
            source,
            set: self.set.clone(),
            policies,
            parts: &self.parts,
            tries_pairs: self.pairs,
            at: self.at.as_ref().map(parse_start).transpose()?,
            duration: self.duration.as_ref().map(parse_duration).transpose()?,
            targets: Requirements { targets: &self.targets, rules, ..Requirements::default() }
                .targets(loaded)?,
        })
    }
}

/// Lists the cases of `request`. With pairs, which may take hours, says how many runs they need.
fn plan_cases<'a>(
    request: &FailoverRequest<'a>,
    scenario: &Scenario,
    replications: u32,
) -> Result<FailoverDesign<'a>, Failure> {
    const MANY_RUNS: u64 = 50_000;
    let pairs = request.max_pairs(scenario);
    let most_runs = pairs * u64::from(replications) * request.policies.len().max(1) as u64;
    if most_runs > MANY_RUNS {
        let _ = writeln!(
            io::stderr(),
            "warning: there are up to {pairs} pairs, which need {most_runs} runs unless some are \
             identical; choose parts with --part, or divide the work with --shard"
        );
    }
    let design = FailoverDesign::new(request, scenario)?;
    if request.tries_pairs {
        let runs = design.run_count(replications);
        let _ = writeln!(io::stderr(), "note: the failures and their pairs need {runs} runs");
    }
    Ok(design)
}

/// Succeeds if the targets hold under every policy, in every failure.
fn check_targets(findings: &FailoverFindings) -> Result<(), Failure> {
    let (exit, message) = match findings.verdict() {
        Some(TargetVerdict::Yes) => return Ok(()),
        Some(TargetVerdict::No) if findings.policies.len() > 1 => {
            (Exit::CheckFailed, "a target is missed under at least one of the policies")
        }
        Some(TargetVerdict::No) => (Exit::CheckFailed, "a target is missed"),
        Some(TargetVerdict::Undecided) => (
            Exit::Undecided,
            "a target is inconclusive; add capacity, or increase --replications or --for",
        ),
        None => (
            Exit::Vacuous,
            "no traffic that the targets cover is offered during the outage; change --at",
        ),
    };
    Err(if exit == Exit::Vacuous {
        Failure::new(exit, message)
    } else {
        Failure::result(exit, message)
    })
}
