//! `faxsim compare`: runs alternatives many times, and ranks them. An alternative is a policy, a value
//! of a varied key, or a file.

mod definition;

use std::fmt::Write as _;
use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::{Args, ValueEnum, value_parser};

use crate::cli::exit::{Exit, Failure};
use crate::cli::options::compared_files::ComparedFile;
use crate::cli::output::busy_signals::BusySignalMetrics;
use crate::cli::output::output_file::OutputFile;
use crate::cli::output::scenario_notes;
use crate::cli::output::{queue_warning, screen};
use crate::cli::study::figure_options::{FigureArguments, FigureOptions};
use crate::cli::study::{
    StudyArguments, StudyDir, StudyRunner, check_replications, fax_records, output, shard,
    units_between,
};
use crate::cli::{help_footer, option_args, runner};
use crate::experiment::design::Design;
use crate::experiment::stopping::StoppingRule;
use crate::experiment::warm_up::WarmUp;
use crate::record::conclusion::FindingsTable;
use crate::record::file_changes::FileChanges;
use crate::record::ranking::RankedStudy;
use crate::record::revision::REVISION;
use crate::record::study::{StudyPlan, Variation};
use crate::report::origin::Command;
use crate::report::page::FILE;
use crate::report::{comparison, format, json};
use crate::scenario::Scenario;
use crate::statistics::interval::DEFAULT_CONFIDENCE;
use crate::study_store::manifest::{self, StudyManifest};
use crate::study_store::ownership::Outputs;
use crate::study_store::pooling::StoredFindings;
use crate::study_store::results::ReportContext;
use crate::study_store::shard::Shard;
use crate::units::Span;

const EXAMPLES: &str = "  faxsim compare office.toml
  faxsim compare old.toml new.toml
  faxsim compare office.toml --policy conventional,hardened --vary load=0.5..2:0.25
  faxsim compare office.toml --vary server1.lines=1..4 --vary server2.lines=1..4 \\
      --only \"server1.lines <= server2.lines\" --list
  faxsim compare office.toml --metric lost,delivery_time.p95 --precision delivery_time.p95=5%
  faxsim compare office.toml --set length=\"1000 h\" --warm-up \"10 h\" --batches 30
  faxsim compare office.toml --replications 1000 --out study    # can be interrupted and resumed
  faxsim compare office.toml --vary load=0.5..2:0.5 --report study --open
  faxsim compare office.toml --vary load=0.5..2:0.5 --report study --figure-size 85x60
  faxsim compare office.toml --out study --shard 0/4            # then faxsim merge study";

/// The value of `--warm-up` that estimates the warm-up from pilot runs, using the Marginal Standard
/// Error Rule with batches of 5.
const MSER_5: &str = "mser-5";

/// Rank policies, variations or scenario files over many runs
///
/// In each replication, all alternatives get the same faxes, pages and faults. For each metric, a table shows the mean, the
/// difference from the baseline, and whether that is significant. --out saves all values as CSV and JSON. Options that
/// you leave out are taken from the scenario's `[study]` table.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
#[expect(clippy::struct_excessive_bools, reason = "each bool is a command-line flag")]
pub(in crate::cli) struct Compare {
    /// The scenario file. Several files are compared with the first, each under its own policy
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// Override a scenario value in all runs, such as `server1.lines=6`; repeatable
    #[arg(long, value_name = "PATH=VALUE")]
    set: Vec<String>,
    /// The policies to compare, separated by commas
    #[arg(long = "policy", alias = "rules", value_name = "POLICY", value_delimiter = ',')]
    rules: Vec<String>,
    /// The policy that the others are compared with [default: the first]
    #[arg(long, value_name = "POLICY")]
    baseline: Option<String>,
    /// Vary a scenario value over a list such as load=0.5,1,2, or a range such as server1.lines=1..8
    /// or answers.rate="10..60:10 /h". If repeated, all combinations are run
    #[arg(long, value_name = "PATH=VALUES")]
    vary: Vec<String>,
    /// The varied key on the x axis; other keys form the curves [default: the traffic, or else the last numeric key]
    #[arg(long, value_name = "KEY")]
    x: Option<String>,
    /// Pair the values of the --vary options by position instead of running all combinations
    #[arg(long)]
    lockstep: bool,
    /// Run only the combinations that satisfy this, such as "server1.lines <= server2.lines"; repeatable
    #[arg(long, value_name = "COMPARISON")]
    only: Vec<String>,
    /// The metrics to show, separated by commas; `faxsim metrics` lists them. SERVER stands for every server
    #[arg(long = "metric", value_name = "NAME", value_delimiter = ',')]
    metrics: Vec<String>,
    /// Exclude a warm-up period from every run: a duration, or `mser-5` to estimate it from pilot runs
    #[arg(long, value_name = "TIME")]
    warm_up: Option<String>,
    /// Number of runs per combination; with --precision, the maximum
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..))]
    replications: Option<u32>,
    /// Use batch means: split one long run into N batches, each of which counts as a replication
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(2..=10_000))]
    batches: Option<u32>,
    /// Add replications until this metric's confidence interval is this narrow, such as `delivery_time.p95=5%`
    #[arg(long, value_name = "METRIC=PERCENT")]
    precision: Option<String>,
    #[command(flatten)]
    study: StudyArguments,
    /// Like --out, and also write plots and a report, index.html
    #[arg(long, value_name = "DIR", group = "folder")]
    report: Option<PathBuf>,
    #[command(flatten)]
    figures: FigureArguments,
    /// Write one CSV row for each fax of each run to this file, for a notebook. The runs are simulated a second time
    #[arg(long, value_name = "FILE", conflicts_with_all = ["shard", "list"])]
    fax_records: Option<PathBuf>,
    /// Open the report in your browser
    #[arg(long, requires = "report")]
    open: bool,
    /// Run one shard of the study: K/N with K from 0, or `slurm` or `kubernetes/N` in an array job. `faxsim merge`
    /// combines the shards
    #[arg(long, value_name = "K/N", requires = "folder", conflicts_with = "precision", value_parser = shard::parse)]
    shard: Option<Shard>,
    /// List the planned runs without running them
    #[arg(long)]
    list: bool,
    /// Output format
    #[arg(long, value_name = "FORMAT", default_value = "table")]
    format: OutputFormat,
    /// Print the findings as JSON: the ranking and the worst cases, plus everything in `--format json`
    #[arg(long, conflicts_with_all = ["format", "list", "shard"])]
    json: bool,
}

/// The output format of a study's results.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(in crate::cli) enum OutputFormat {
    /// Human-readable tables
    Table,
    /// One row per variation, policy and metric
    Csv,
    /// The same rows as JSON
    Json,
}

impl OutputFormat {
    /// Formats the results of a study. `revision` is the version of the simulation model that
    /// produced them.
    pub(in crate::cli) fn render(
        self,
        revision: u32,
        study: &RankedStudy<'_>,
        warnings: &[String],
    ) -> Result<String, Failure> {
        Ok(match self {
            Self::Table => comparison::render_tables(study, true),
            Self::Json => json::study::render(revision, study, warnings),
            Self::Csv => {
                let mut out = Vec::new();
                comparison::csv(study.table.plan, study.table.findings, &mut out)
                    .map_err(|error| Failure::new(Exit::Unwritable, error))?;
                String::from_utf8_lossy(&out).into_owned()
            }
        })
    }
}

/// Prints the notes and warnings about the scenarios of a study, and returns the warnings.
fn print_notes(variations: &[&Scenario]) -> Vec<String> {
    scenario_notes::print(variations);
    scenario_notes::print_new(&Scenario::caveats_of(variations));
    Scenario::warnings_of(variations)
}

fn imprecision_failure(replications: u32) -> Failure {
    let message = format_args!(
        "{replications} replications did not reach this precision; raise --replications, or relax --precision"
    );
    Failure::new(Exit::Undecided, message)
}

fn append_paragraphs(text: &mut String, paragraphs: [Option<String>; 3]) {
    for paragraph in paragraphs.into_iter().flatten().filter(|paragraph| !paragraph.is_empty()) {
        *text = format!("{}\n\n{paragraph}", text.trim_end());
    }
}

impl Compare {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        runner::listen_for_interrupts()?;
        let chart_options = self.figures.resolve()?;
        let files = ComparedFile::load_all(&self.files, &self.overrides_with_warm_up())?;
        let loaded = &files[0].loaded;
        let mut design = self.design(&files, &[])?;
        let mut warnings = print_notes(&design.all_scenarios());
        let focus = self.focus(loaded, &design.plan)?;
        let queue_warning = queue_warning::for_policies(&loaded.scenario, design.plan.policies());
        warnings.extend(queue_warning.iter().map(|warning| format!("{warning}.")));
        if self.warm_up.as_deref() == Some(MSER_5) && !self.list {
            let warm_ups = estimate_warm_ups(&design, self.study.jobs)?;
            design = self.design(&files, &warm_ups)?;
        }
        let metrics = design.plan.metrics.iter().map(|it| &*it.name);
        let busy_signal_metrics = BusySignalMetrics::new(metrics, &loaded.scenario);
        design.request_extra_metrics(busy_signal_metrics.metrics());
        design.request_extra_metrics(&StoredFindings::further_metrics(&design.plan));
        // `stopping.most` is the maximum number of replications.
        let stopping = self.stopping_rule(&loaded.scenario.study, &design.plan)?;
        if self.list {
            return screen::print(&self.format_plan(&design.plan, &stopping));
        }
        if self.precision.is_none() || self.shard.is_some() {
            check_replications(u64::from(stopping.most) * design.plan.variations.len() as u64)?;
        }
        let plan = &design.plan;
        let mut study_manifest = self.manifest(&files, plan, stopping.most, warnings);
        study_manifest.focus = focus;
        let scenarios: Vec<_> = files.iter().map(|file| &file.loaded).collect();
        let (report, outputs) = (self.report.as_deref(), self.outputs(chart_options));
        let study_dir = self.study.open_dir(report, study_manifest.clone(), &scenarios, outputs)?;
        let mut runner = StudyRunner::new(&design, &study_dir, self.shard, self.study.jobs)?;
        let fax_file = self.create_fax_file(plan, runner.journal.revision())?;
        if let Some(shard) = self.shard {
            return run_shard(&mut runner, shard, stopping.most, &study_dir);
        }
        let (stored, replications) = runner.run_to_completion(&stopping)?;
        scenario_notes::print_new(&stored.warnings());
        let warnings = [study_manifest.warnings.clone(), stored.warnings()].concat();
        let revision = runner.journal.revision();
        let summaries: Vec<_> = stored.findings.all(DEFAULT_CONFIDENCE).collect();
        if summaries.iter().all(|summary| summary.mean.is_none()) {
            return Err(Failure::new(Exit::Vacuous, "these metrics have no value in any run"));
        }
        let (table, changes) =
            (FindingsTable { plan, findings: &summaries }, &study_manifest.file_changes);
        let study =
            stored.rank(table, &study_manifest.focus, &mut runner.journal, &replications)?;
        if let StudyDir::Persistent(folder, ..) = &study_dir {
            // A manifest describes the study, and the journal holds the result of every run.
            study_dir.write_pending_manifest()?;
            output::write_tables(folder, &study, &mut runner.journal, &replications, &warnings)?;
        }
        if let Some(folder) = &self.report {
            let provenance = study_manifest.provenance(plan, &replications, revision);
            let context =
                ReportContext { provenance, warnings: &warnings, changes, design: Some(&design) };
            let runs = (&mut runner.journal, &replications[..]);
            output::write_report(folder, &study, runs, &context, chart_options)?;
            if self.open {
                screen::open(&folder.join(FILE))?;
            }
        }
        let mut text = self.format.render(revision, &study, &warnings)?;

        if self.json {
            text = json::study::render_with_conclusion(revision, &study, changes, &warnings);
        } else if self.format == OutputFormat::Table {
            text = comparison::headline(&study, changes)
                + &describe_study(&loaded.scenario, plan, &replications)
                + &text;
            let busy_signal_notes = busy_signal_metrics.format_notes(&study_dir, plan);
            let warning = queue_warning.map(|warning| format!("{warning}.\n"));
            let location = self.report.as_deref().map(output::report_location);
            append_paragraphs(&mut text, [Some(busy_signal_notes), warning, location]);
        }
        screen::print(&text)?;
        if let Some(file) = fax_file {
            fax_records::write(file, &design, &replications, self.study.jobs)?;
        }
        if stopping.is_met(&stored.findings, DEFAULT_CONFIDENCE) {
            return Ok(());
        }
        Err(imprecision_failure(stopping.most))
    }

    fn outputs(&self, figures: FigureOptions) -> Outputs {
        match (self.shard, &self.report) {
            (Some(_), _) => Outputs::Runs,
            (None, None) => Outputs::Tables,
            (None, Some(_)) => output::report_outputs(figures),
        }
    }

    fn manifest(
        &self,
        files: &[ComparedFile],
        plan: &StudyPlan,
        replications: u32,
        warnings: Vec<String>,
    ) -> StudyManifest {
        let (first, command) = (&files[0], self.command_line(files));
        let mut manifest = StudyManifest::new(
            first.name.as_ref(),
            &first.loaded,
            plan,
            replications,
            self.precision.clone(),
            &command,
        );
        manifest.warnings = warnings;
        let varied = plan.variations[0].varied().skip(1);
        let mut set: Vec<_> = varied.map(|(path, value)| format!("{path}={value}")).collect();
        set.extend((!self.rules.is_empty()).then(|| format!("rules={}", plan.rules[0])));
        for file in &files[1..] {
            manifest.add_file(&file.loaded, file.changes_from(first, &set));
        }
        if self.format == OutputFormat::Csv {
            let warnings = manifest.file_changes.iter().filter_map(FileChanges::traffic_warning);
            scenario_notes::print_new(&warnings.collect::<Vec<_>>());
        }
        manifest
    }

    /// Prepares the file of `--fax-records`, for a study whose runs are from this model `revision`.
    fn create_fax_file(
        &self,
        plan: &StudyPlan,
        revision: u32,
    ) -> Result<Option<OutputFile>, Failure> {
        let Some(path) = &self.fax_records else { return Ok(None) };
        let refusal = if plan.batches > 1 {
            "--fax-records cannot assign faxes to batches; use --replications instead"
        } else if revision != REVISION {
            "--fax-records would not match the stored runs of another model revision; add --force"
        } else {
            return fax_records::create(path).map(Some);
        };
        Err(Failure::new(Exit::Usage, refusal))
    }

    /// Returns the command line that defines the study, without the options for storage and output
    /// format.
    fn command_line(&self, files: &[ComparedFile]) -> Command {
        let comma_list_args = |name: &str, values: &[String]| {
            let joined = (!values.is_empty()).then(|| values.join(","));
            option_args(name, joined).collect::<Vec<_>>()
        };
        let words =
            std::iter::once("compare".to_owned()).chain(files.iter().map(|file| file.name.clone()));
        let words = words
            .chain(option_args("--set", &self.set))
            .chain(comma_list_args("--rules", &self.rules))
            .chain(option_args("--baseline", &self.baseline))
            .chain(option_args("--vary", &self.vary))
            .chain(option_args("--x", &self.x))
            .chain(self.lockstep.then(|| "--lockstep".to_owned()))
            .chain(option_args("--only", &self.only))
            .chain(comma_list_args("--metric", &self.metrics))
            .chain(option_args("--warm-up", &self.warm_up))
            .chain(option_args("--replications", self.replications))
            .chain(option_args("--batches", self.batches))
            .chain(option_args("--precision", &self.precision));
        Command::new(words, None)
    }

    fn format_plan(&self, plan: &StudyPlan, stopping: &StoppingRule) -> String {
        let mut text = String::new();
        for (index, variation) in plan.variations.iter().enumerate() {
            let _ = writeln!(text, "{:>6}  {}", index + 1, variation.name);
        }
        let metrics: Vec<_> = plan.metrics.iter().map(|metric| metric.name.as_str()).collect();
        let policies: Vec<_> = plan.policies().into_iter().map(format::policy_name).collect();
        let variation_count = plan.variations.len();
        let runs = variation_count as u64 * plan.rules.len() as u64 * u64::from(stopping.most);
        let (at_most, until) = match &self.precision {
            Some(precision) => ("at most ", format!(", until {precision}")),
            None => ("", String::new()),
        };
        let in_batches = match plan.batches {
            1 => String::new(),
            batches => format!(", each in {batches} batches"),
        };
        let _ = write!(
            text,
            "variations  {variation_count}\npolicies    {}\nbaseline    {}\nmetrics     {}\n\
             replications of each  {at_most}{}{in_batches}{until}\nruns        {at_most}{runs}\n",
            policies.join(", "),
            format::policy_name(plan.baseline()),
            metrics.join(", "),
            stopping.most,
        );
        text
    }
}

/// Runs the part of a study with this many `replications` that belongs to `shard`.
fn run_shard(
    runner: &mut StudyRunner<'_>,
    shard: Shard,
    replications: u32,
    study_dir: &StudyDir,
) -> Result<(), Failure> {
    let variation_count = runner.design.plan.variations.len();
    // A work unit is one replication of one variation under all policies.
    let units = units_between(&vec![0; variation_count], &vec![replications; variation_count]);
    let units = (0_u64..).zip(units).filter(|(index, _)| shard.contains(*index));
    let units: Vec<_> = units.map(|(_, unit)| unit).collect();
    runner.run_units(&units)?;
    screen::print(&format!(
        "shard {} of {} is done ({} replications); combine the shards with `faxsim merge {}`\n",
        shard.number,
        shard.count,
        units.len(),
        format::path_argument(study_dir.path()),
    ))
}

/// Estimates the warm-up period of each variation from pilot runs.
fn estimate_warm_ups(design: &Design, jobs: Option<NonZeroUsize>) -> Result<Vec<Span>, Failure> {
    let variation_indices: Vec<_> = (0..design.plan.variations.len()).collect();
    let estimates =
        runner::run_parallel(&variation_indices, jobs, "pilots", |&variation, should_continue| {
            design.warm_up(variation, &mut || should_continue(()))
        })?;
    let warm_up_period = |(estimate, variation): (WarmUp, &Variation)| match estimate {
        WarmUp::Lasts(span) => Ok(span),
        WarmUp::NotOver => {
            let message = format_args!(
                "the pilot runs of the variation {} are too short to reach a steady state; raise `length`, or give \
                 --warm-up as a duration",
                variation.name
            );
            Err(Failure::new(Exit::Undecided, message))
        }
    };
    estimates.into_iter().zip(&design.plan.variations).map(warm_up_period).collect()
}

/// Describes the study in one line: title, variations, policies and replications.
fn describe_study(scenario: &Scenario, plan: &StudyPlan, replications: &[u32]) -> String {
    let title = match scenario.title.as_str() {
        "" => String::new(),
        title => format!("{title}: "),
    };
    let replications_text = manifest::format_replications(plan, replications);
    let pluralize = |count: usize, noun: &str| match count {
        1 => format!("1 {noun}"),
        _ => format!("{count} {noun}s"),
    };
    let policies = match &plan.policies()[..] {
        [policy] => format!("policy {}", format::policy_name(policy)),
        _ if plan.rules.len() == 1 => "each under its own policy".to_owned(),
        several => format!("{} policies", several.len()),
    };
    let variations = pluralize(plan.variations.len(), "variation");
    format!("{title}{variations}, {policies}, {replications_text} each\n\n")
}
