//! `faxsim compare`: runs a scenario and its variations many times under several policies, and
//! reports which differences are significant.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::{Args, ValueEnum, value_parser};

use crate::cli::exit::{Exit, Failure};
use crate::cli::options::policy_names::resolve;
use crate::cli::output::busy_signals::BusySignalMetrics;
use crate::cli::output::output_file::OutputFile;
use crate::cli::output::scenario_notes;
use crate::cli::output::{queue_warning, screen};
use crate::cli::study::figure_options::FigureArguments;
use crate::cli::study::{
    StudyArguments, StudyDir, StudyRunner, check_replications, fax_records, output, shard,
    to_failure, units_between,
};
use crate::cli::{file_name, help_footer, load, option_args, runner};
use crate::experiment::Source;
use crate::experiment::design::{Design, path_of, variations};
use crate::experiment::stopping::{Precision, StoppingRule};
use crate::experiment::warm_up::WarmUp;
use crate::record::metrics::canonical_name;
use crate::record::revision::REVISION;
use crate::record::study::{Finding, StudyPlan, Variation};
use crate::report::origin::Command;
use crate::report::page::FILE;
use crate::report::{comparison, format, json};
use crate::scenario::{Axis, Combine, Constraint, LoadedScenario, Overrides, Scenario, Study};
use crate::statistics::interval::DEFAULT_CONFIDENCE;
use crate::study_store::manifest::{self, StudyManifest};
use crate::study_store::pooling::StoredFindings;
use crate::study_store::results::ReportContext;
use crate::study_store::shard::Shard;
use crate::units::Span;

const EXAMPLES: &str = "  faxsim compare office.toml
  faxsim compare office.toml --policy conventional,hardened --vary load=0.5..2:0.25
  faxsim compare office.toml --vary server1.lines=1..4 --vary server2.lines=1..4 \\
      --only \"server1.lines <= server2.lines\" --list
  faxsim compare office.toml --metric lost,delivery_time.p95 --precision delivery_time.p95=5%
  faxsim compare office.toml --set length=\"1000 h\" --warm-up \"10 h\" --batches 30
  faxsim compare office.toml --replications 1000 --out study    # can be interrupted and resumed
  faxsim compare office.toml --vary load=0.5..2:0.5 --report study --open
  faxsim compare office.toml --vary load=0.5..2:0.5 --report study --figure-size 85x60
  faxsim compare office.toml --out study --shard 0/4            # then faxsim merge study";

/// `seed` is the internal name of the `patent` policy, not a random seed.
const DEFAULT_POLICIES: [&str; 4] = ["conventional", "seed", "hardened", "ideal-pool"];

/// The metrics shown by default. `doubled` counts duplicated faxes.
const DEFAULT_METRICS: [&str; 9] = [
    "refused",
    "abandoned",
    "lost",
    "doubled",
    "late",
    "takeovers",
    "delivery_time.p95",
    "jain.carried",
    "jain.line_utilisation",
];

/// The value of `--warm-up` that estimates the warm-up from pilot runs, using the Marginal Standard
/// Error Rule with batches of 5.
const MSER_5: &str = "mser-5";

const DEFAULT_REPLICATIONS: u32 = 20;

/// The limit on replications with `--precision`, unless `--replications` is given.
const DEFAULT_MAX_REPLICATIONS: u32 = 10_000;

/// Compare policies and variations of a scenario over many runs
///
/// In each replication, all policies get the same faxes, pages and faults. For each metric, a table shows the mean, the
/// difference from the baseline, and whether that is significant. --out saves all values as CSV and JSON. Options that
/// you leave out are taken from the scenario's `[study]` table.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
#[expect(clippy::struct_excessive_bools, reason = "each bool is a command-line flag")]
pub(in crate::cli) struct Compare {
    /// The scenario file
    #[arg(value_name = "FILE")]
    file: PathBuf,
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
    /// or answers.rate=10..60:10 /h. If repeated, all combinations are run
    #[arg(long, value_name = "PATH=VALUES")]
    vary: Vec<String>,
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
    /// Print the findings as JSON: the worst cases and the best policy, plus everything in `--format json`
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
        plan: &StudyPlan,
        summaries: &[Finding],
        warnings: &[String],
    ) -> Result<String, Failure> {
        Ok(match self {
            Self::Table => comparison::tables(plan, summaries),
            Self::Json => json::study::render(revision, plan, summaries, warnings),
            Self::Csv => {
                let mut out = Vec::new();
                comparison::csv(plan, summaries, &mut out)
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

impl Compare {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        runner::listen_for_interrupts()?;
        let chart_options = self.figures.resolve()?;
        let overrides = Overrides { seed: None, set: self.overrides_with_warm_up() };
        let loaded = load(&self.file, &overrides)?;
        let study = &loaded.scenario.study;
        let mut design = self.design(&loaded, study, &[])?;
        let mut warnings = print_notes(&design.all_scenarios());
        let policies = design.plan.rules.iter().map(String::as_str);
        let queue_warning = queue_warning::for_policies(&loaded.scenario, policies);
        warnings.extend(queue_warning.iter().map(|warning| format!("{warning}.")));
        if self.warm_up.as_deref() == Some(MSER_5) && !self.list {
            let warm_ups = estimate_warm_ups(&design, self.study.jobs)?;
            design = self.design(&loaded, study, &warm_ups)?;
        }
        let metrics = design.plan.metrics.iter().map(|it| &*it.name);
        let busy_signal_metrics = BusySignalMetrics::new(metrics, &loaded.scenario);
        design.request_extra_metrics(busy_signal_metrics.metrics());
        design.request_extra_metrics(&StoredFindings::further_metrics(&design.plan));
        // `stopping.most` is the maximum number of replications.
        let stopping = self.stopping_rule(study, &design.plan)?;
        if self.list {
            return screen::print(&self.format_plan(&design.plan, &stopping));
        }
        if self.precision.is_none() || self.shard.is_some() {
            check_replications(u64::from(stopping.most) * design.plan.variations.len() as u64)?;
        }
        let precision = self.precision.clone();
        let (plan, command) = (&design.plan, self.command_line());
        let mut study_manifest =
            StudyManifest::new(&self.file, &loaded, plan, stopping.most, precision, &command);
        study_manifest.warnings.clone_from(&warnings);
        let study_dir =
            self.study.open_dir(self.report.as_deref(), study_manifest.clone(), &loaded)?;
        let mut runner = StudyRunner::new(&design, &study_dir, self.shard, self.study.jobs)?;
        let fax_file = self.create_fax_file(plan, runner.journal.revision())?;
        if let Some(shard) = self.shard {
            return run_shard(&mut runner, shard, stopping.most, &study_dir);
        }
        let (stored, replications) = runner.run_to_completion(&stopping)?;
        scenario_notes::print_new(&stored.warnings());
        warnings.extend(stored.warnings());
        let revision = runner.journal.revision();
        let summaries: Vec<_> = stored.findings.all(DEFAULT_CONFIDENCE).collect();
        if summaries.iter().all(|summary| summary.mean.is_none()) {
            return Err(Failure::new(Exit::Vacuous, "these metrics have no value in any run"));
        }
        if let StudyDir::Persistent(folder, ..) = &study_dir {
            // A manifest describes the study, and the journal holds the result of every run.
            study_dir.write_pending_manifest()?;
            output::write_tables(
                folder,
                plan,
                &mut runner.journal,
                &replications,
                &summaries,
                &warnings,
            )?;
        }
        if let Some(folder) = &self.report {
            output::write_report(
                folder,
                (plan, &summaries),
                (&mut runner.journal, &replications),
                &ReportContext {
                    provenance: study_manifest.provenance(plan, &replications, revision),
                    warnings: &warnings,
                    design: Some(&design),
                },
                chart_options,
            )?;
            if self.open {
                screen::open(&folder.join(FILE))?;
            }
        }
        let mut text = self.format.render(revision, plan, &summaries, &warnings)?;

        if self.json {
            text = json::study::render_with_conclusion(revision, plan, &summaries, &warnings);
        } else if self.format == OutputFormat::Table {
            text = comparison::headline(plan, &summaries)
                + &describe_study(&loaded.scenario, plan, &replications)
                + &text;
            let busy_signal_notes = busy_signal_metrics.format_notes(&study_dir, plan);
            if !busy_signal_notes.is_empty() {
                text = format!("{}\n\n{busy_signal_notes}", text.trim_end());
            }
            let warning = queue_warning.map(|warning| format!("{warning}.\n"));
            for paragraph in
                warning.into_iter().chain(self.report.as_deref().map(output::report_location))
            {
                text = format!("{}\n\n{paragraph}", text.trim_end());
            }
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
    fn command_line(&self) -> Command {
        let comma_list_args = |name: &str, values: &[String]| {
            let joined = (!values.is_empty()).then(|| values.join(","));
            option_args(name, joined).collect::<Vec<_>>()
        };
        let words = ["compare".to_owned(), file_name(&self.file)].into_iter();
        let words = words
            .chain(option_args("--set", &self.set))
            .chain(comma_list_args("--rules", &self.rules))
            .chain(option_args("--baseline", &self.baseline))
            .chain(option_args("--vary", &self.vary))
            .chain(self.lockstep.then(|| "--lockstep".to_owned()))
            .chain(option_args("--only", &self.only))
            .chain(comma_list_args("--metric", &self.metrics))
            .chain(option_args("--warm-up", &self.warm_up))
            .chain(option_args("--replications", self.replications))
            .chain(option_args("--batches", self.batches))
            .chain(option_args("--precision", &self.precision));
        Command::new(words, None)
    }

    /// Builds the study's design: its variations, policies and metrics. `warm_ups` holds one
    /// warm-up period for each variation, or is empty.
    fn design(
        &self,
        loaded: &LoadedScenario,
        study: &Study,
        warm_ups: &[Span],
    ) -> Result<Design, Failure> {
        let usage = |message: String| Failure::new(Exit::Usage, message);
        let resolve_policy = |option: &str, name: &str| {
            let define_hint =
                "define a selection strategy with --set \"policies.NAME.highest=EXPRESSION\"";
            resolve(option, name, &loaded.scenario, define_hint)
        };
        let policies: Vec<&str> = if self.rules.is_empty() {
            study.rules.as_deref().unwrap_or(&DEFAULT_POLICIES).to_vec()
        } else {
            self.rules
                .iter()
                .map(|name| resolve_policy("--policy", name))
                .collect::<Result<_, _>>()?
        };
        if let Some(duplicate_index) =
            (1..policies.len()).find(|&it| policies[..it].contains(&policies[it]))
        {
            return Err(usage(format!(
                "the policy `{}` is listed twice",
                format::policy_name(policies[duplicate_index])
            )));
        }
        let baseline = match &self.baseline {
            Some(name) => resolve_policy("--baseline", name)?,
            None => study.baseline.filter(|_| self.rules.is_empty()).unwrap_or(policies[0]),
        };
        let baseline_index = policies.iter().position(|it| *it == baseline).ok_or_else(|| {
            let baseline = format::policy_name(baseline);
            usage(format!(
                "the baseline `{baseline}` is not among the policies; add it to --policy"
            ))
        })?;
        let requested = for_each_server(&self.metrics, &loaded.scenario);
        let metrics: Vec<&str> = if !requested.is_empty() {
            requested.iter().map(String::as_str).collect()
        } else if let Some(metrics) = &study.metrics {
            metrics.iter().map(String::as_str).collect()
        } else {
            DEFAULT_METRICS.to_vec()
        };
        if let Some(duplicate_index) =
            (1..metrics.len()).find(|&it| metrics[..it].contains(&metrics[it]))
        {
            return Err(usage(format!(
                "the metric `{}` is listed twice",
                metrics[duplicate_index]
            )));
        }
        let mut variations = self.variations(study).map_err(usage)?;
        if self.set.iter().any(|option| path_of(option) == "rules") {
            return Err(usage(
                "choose the policies to compare with --policy, not with --set".to_owned(),
            ));
        }
        for (variation, warm_up) in variations.iter_mut().zip(warm_ups) {
            variation.set.push(format!("warm-up={warm_up}"));
        }
        if variations.is_empty() {
            return Err(usage(
                "no variation satisfies the conditions of --only or `only`".to_owned(),
            ));
        }
        let name = self.file.display().to_string();
        let source = Source { name: &name, text: loaded.text() };
        let to_load = if self.list { validation_sample(&variations) } else { variations.clone() };
        let mut design = Design::new(source, to_load, &policies, baseline_index, &metrics)
            .map_err(to_failure)?;
        design.plan.variations = variations;
        design.plan.batches = self.batches.or(study.batches).unwrap_or(1);
        Ok(design)
    }

    /// Returns the overrides for all runs: `--set`, plus `--warm-up` if it is a duration.
    fn overrides_with_warm_up(&self) -> Vec<String> {
        let duration = self.warm_up.as_ref().filter(|duration| *duration != MSER_5);
        let warm_up = duration.map(|warm_up| format!("warm-up={warm_up}"));
        self.set.iter().cloned().chain(warm_up).collect()
    }

    /// Returns the variations given by `--vary` or, without that option, by the scenario's
    /// `[study]` table.
    fn variations(&self, study: &Study) -> Result<Vec<Variation>, String> {
        let parse_axis = |text: &String| {
            Axis::parse(text).map_err(|message| format!("--vary {text}: {message}"))
        };
        let parse_constraint = |text: &String| {
            Constraint::parse(text).map_err(|message| format!("--only {text}: {message}"))
        };
        let axes: Vec<_> = self.vary.iter().map(parse_axis).collect::<Result<_, _>>()?;
        for (axis, text) in axes.iter().zip(&self.vary) {
            if let Some(last) = axis.truncated_range_end(text) {
                let _ = writeln!(
                    io::stderr(),
                    "note: --vary {text} has a step of 1, so it ends at {last}; give another step after a colon, as in load=0.5..2:0.5"
                );
            }
        }
        let mut constraints: Vec<_> =
            self.only.iter().map(parse_constraint).collect::<Result<_, _>>()?;
        if !axes.is_empty() {
            let combine = if self.lockstep { Combine::Lockstep } else { Combine::Cartesian };
            return variations(&axes, combine, &constraints, &self.overrides_with_warm_up());
        }
        constraints.extend(study.only.iter().cloned());
        let combine = if self.lockstep { Combine::Lockstep } else { study.combine };
        variations(&study.vary, combine, &constraints, &self.overrides_with_warm_up())
    }

    fn stopping_rule(&self, study: &Study, plan: &StudyPlan) -> Result<StoppingRule, Failure> {
        let requested = self.replications;
        let Some(text) = &self.precision else {
            let default = if plan.batches > 1 { 1 } else { DEFAULT_REPLICATIONS };
            let max_replications = requested.or(study.replications).unwrap_or(default);
            if max_replications == 1 && plan.batches == 1 {
                let message = "a single run gives no confidence interval; raise --replications, or use --batches";
                return Err(Failure::new(Exit::Usage, message));
            }
            return Ok(StoppingRule { most: max_replications, precision: None });
        };
        let invalid = |reason: String| {
            Failure::new(Exit::Usage, format_args!("--precision {text}: {reason}"))
        };
        let Some((metric, percent_text)) = text.split_once('=') else {
            return Err(invalid("write METRIC=PERCENT, such as delivery_time.p95=5%".to_owned()));
        };
        let metric_index = plan
            .metrics
            .iter()
            .position(|it| it.name == canonical_name(metric.trim()))
            .ok_or_else(|| {
                invalid(format!("`{metric}` is not among the metrics; add it with --metric"))
            })?;
        let percent =
            percent_text.trim().strip_suffix('%').and_then(|it| it.trim().parse::<f64>().ok());
        let fraction = percent.map(|percent| percent / 100.0).filter(|fraction| *fraction > 0.0);
        let fraction = fraction
            .ok_or_else(|| invalid("the precision must be a percentage, such as 5%".to_owned()))?;
        let max_replications = requested.unwrap_or(DEFAULT_MAX_REPLICATIONS);
        Ok(StoppingRule {
            most: max_replications,
            precision: Some(Precision { metric: metric_index, share: fraction }),
        })
    }

    fn format_plan(&self, plan: &StudyPlan, stopping: &StoppingRule) -> String {
        let mut text = String::new();
        for (index, variation) in plan.variations.iter().enumerate() {
            let _ = writeln!(text, "{:>6}  {}", index + 1, variation.name);
        }
        let metrics: Vec<_> = plan.metrics.iter().map(|metric| metric.name.as_str()).collect();
        let policies: Vec<_> = plan.rules.iter().map(|name| format::policy_name(name)).collect();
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

/// Replaces each of `metrics` that starts with `SERVER.` with that metric of every server.
fn for_each_server(metrics: &[String], scenario: &Scenario) -> Vec<String> {
    let mut expanded = Vec::new();
    for metric in metrics {
        match metric.strip_prefix("SERVER.") {
            Some(rest) => {
                expanded.extend(scenario.servers.iter().map(|it| format!("{}.{rest}", it.name)));
            }
            None => expanded.push(metric.clone()),
        }
    }
    expanded
}

/// Selects the variations that `--list` loads to validate the study. A variation is selected if it
/// is the first to use some override, up to a limit. The last variation is always selected. Loading
/// an override once suffices, because an invalid value is invalid in every variation.
fn validation_sample(variations: &[Variation]) -> Vec<Variation> {
    const MAX_VARIATIONS: usize = 200;
    let mut seen_overrides = BTreeSet::new();
    // Uses `count` rather than `any`, so that all overrides of a variation are marked as seen.
    let sample = variations
        .iter()
        .filter(|it| it.set.iter().filter(|setting| seen_overrides.insert(*setting)).count() > 0);
    let mut sample: Vec<_> = sample.take(MAX_VARIATIONS).cloned().collect();
    sample.extend(variations.last().filter(|last| sample.last() != Some(last)).cloned());
    sample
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
    let policies = match &plan.rules[..] {
        [policy] => format!("policy {}", format::policy_name(policy)),
        several => format!("{} policies", several.len()),
    };
    let variations = pluralize(plan.variations.len(), "variation");
    format!("{title}{variations}, {policies}, {replications_text} each\n\n")
}
