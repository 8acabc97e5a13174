//! `faxsim compare`: runs alternatives many times, and ranks them. An alternative is a policy, a value
//! of a varied key, or a file.

mod gate;
mod revision;

use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum, value_parser};

use self::revision::Subject;
use crate::analysis::Analysis;
use crate::analysis::CompareRequest;
use crate::analysis::compare::Study;
use crate::analysis::compare::added_runs::Question;
use crate::analysis::compare::results::StudyResults;
use crate::analysis::store::folder::Storage;
use crate::analysis::study_store::shard::Shard;
use crate::base::statistics::interval::DEFAULT_CONFIDENCE;
use crate::cli::exit::{Exit, Failure};
use crate::cli::help_footer;
use crate::cli::output::{github, scenario_notes, screen};
use crate::cli::study::figure_options::FigureArguments;
use crate::cli::study::output::ReportRequest;
use crate::cli::study::{StudyArguments, fax_records, output, shard};
use crate::node::systems;
use crate::ranking::RankedStudy;
use crate::record::file_changes::FileChanges;
use crate::record::study::{SAVED_AND_CURRENT, SAVED_SUFFIX};
use crate::record::verdict::{CheckRecord, CheckVerdict};
use crate::report;
use crate::report::model::Report;
use crate::report::origin::file_name;
use crate::report::page::FILE;

const EXAMPLES: &str = "  faxsim compare office.toml
  faxsim compare old.toml new.toml
  faxsim compare old.toml new.toml --fail-if-worse
  faxsim compare office.toml --against main --fail-if-worse
  faxsim compare office.toml --node \"ring=python3 node.py\" --against main --fail-if-worse
  faxsim compare office.toml --policy conventional,hardened --vary load=0.5..2:0.25
  faxsim compare office.toml --vary server1.lines=1..4 --vary server2.lines=1..4 \\
      --only \"server1.lines <= server2.lines\" --list
  faxsim compare office.toml --precision outgoing.delivery_time.p95=5%
  faxsim compare office.toml --set length=\"1000 h\" --warm-up \"10 h\" --batches 30
  faxsim compare office.toml --replications 1000 --out study    # can be interrupted and resumed
  faxsim compare office.toml --vary load=0.5..2:0.5 --report study --open
  faxsim compare office.toml --vary load=0.5..2:0.5 --report study --figure-size 85x60
  faxsim compare office.toml --out study --shard 0/4            # then faxsim merge study";

/// Rank policies, variations or scenario files over many runs
///
/// In each replication, all alternatives get the same faxes, pages and faults. The answer is the verdict and one table.
/// With --all, each metric has a table of the means, the differences from the baseline, and whether they are
/// significant. Intervals have 95 % confidence. Green and red mark what is clearly better or worse than the baseline. --out saves all values as CSV and JSON. Options that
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
    /// The policies to compare, separated by commas, or `all` built-in ones [default: conventional, patent, hardened, ideal-pool, the file's
    /// own and each --node]
    #[arg(id = "policy", long = "policy", value_name = "POLICY", value_delimiter = ',')]
    policies: Vec<String>,
    /// The policy that the others are compared with [default: the first]
    #[arg(long, value_name = "POLICY")]
    baseline: Option<String>,
    /// The baseline: your protocol as it is in this Git revision, or without a protocol the scenario file. It may also
    /// be a folder that another version has saved with --out
    #[arg(long, value_name = "REVISION|DIR", conflicts_with_all = ["baseline", "precision", "shard", "fax_records"])]
    against: Option<PathBuf>,
    /// The shell command that builds a compiled node in the old tree of --against
    #[arg(long, value_name = "COMMAND", requires_all = ["against", "node"])]
    build: Option<String>,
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
    /// The metrics to show, separated by commas; `faxsim metrics` lists them. +NAME adds to the default ones, and SERVER stands for every server
    #[arg(long = "metric", value_name = "NAME", value_delimiter = ',')]
    metrics: Vec<String>,
    /// Exclude a warm-up period from every run: a duration, or `mser-5` to estimate it from pilot runs
    #[arg(long, value_name = "TIME")]
    warm_up: Option<String>,
    /// Number of runs per combination; with --precision, the maximum [default: 20, and up to 200 while undecided]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..))]
    replications: Option<u32>,
    /// Use batch means: split one long run into N batches, each of which counts as a replication
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(2..=10_000))]
    batches: Option<u32>,
    /// Add replications until this metric's confidence interval is this narrow, such as `outgoing.delivery_time.p95=5%`
    #[arg(long, value_name = "METRIC=PERCENT")]
    precision: Option<String>,
    /// Exit with 1 if an alternative is clearly worse than the baseline in a ranked or named metric or in its failover, and with 5 if the
    /// runs cannot rule that out. If you name a count of messages, more are worse
    #[arg(long, conflicts_with = "shard")]
    fail_if_worse: bool,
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
    /// Open the report in your browser. Without --report, it goes to the folder of --out or a temporary one
    #[arg(long, requires = "report")]
    open: bool,
    /// Run one shard of the study: K/N with K from 0, or `slurm` or `kubernetes/N` in an array job. `faxsim merge`
    /// combines the shards
    #[arg(long, value_name = "K/N", requires = "folder", conflicts_with = "precision", value_parser = shard::parse)]
    shard: Option<Shard>,
    /// List the planned runs without running them
    #[arg(long)]
    list: bool,
    /// Show every metric with its intervals, instead of one screen
    #[arg(long)]
    all: bool,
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
    pub(in crate::cli) fn render(
        self,
        results: &StudyResults<'_>,
        study: &RankedStudy<'_>,
    ) -> Result<String, Failure> {
        Ok(match self {
            Self::Table => screen::render(&results.answer(study).report(), true, None),
            Self::Json => results.to_json(study),
            Self::Csv => {
                let mut out = Vec::new();
                report::study_csv::summary(study, &mut out)
                    .map_err(|error| Failure::new(Exit::Unwritable, error))?;
                String::from_utf8_lossy(&out).into_owned()
            }
        })
    }
}

/// Names the baseline after its revision, if the `subject` has one.
fn name_old_protocols(study: &mut RankedStudy<'_>, subject: Option<&Subject<'_>>) {
    let Some(Subject::Protocols(baseline)) = subject else { return };
    let revision = &baseline.revision.name;
    let labels = &mut study.context.policy_labels;
    labels.insert(SAVED_AND_CURRENT[0].to_owned(), revision.clone());
    for policy in &baseline.policies {
        labels.insert(format!("{policy}{SAVED_SUFFIX}"), format!("{policy} ({revision})"));
    }
}

fn imprecision_failure(replications: u32) -> Failure {
    let message = format_args!(
        "{replications} replications did not reach this precision; raise --replications, or relax --precision"
    );
    Failure::new(Exit::Undecided, message)
}

impl Compare {
    /// Lets `--open` write its page into the folder of `--out`.
    pub(in crate::cli) fn add_report_to_open(&mut self) {
        if self.open && self.report.is_none() {
            self.report = self.study.out.take();
        }
    }

    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        self.check_baseline_is_named()?;
        match &self.against {
            Some(revision) if !revision.is_dir() => self.run_against_revision(revision),
            _ => self.run_study(None),
        }
    }

    /// `subject` is present in a comparison with a revision.
    fn run_study(&self, subject: Option<&Subject<'_>>) -> Result<(), Failure> {
        let figures = self.figures.resolve()?;
        let request = self.request(subject);
        let storage =
            self.study.storage(self.report.as_ref(), output::report_outputs(figures), self.shard);
        let analysis =
            self.analysis(subject, &request.overrides_with_warm_up(&self.set), storage)?;
        let mut study = analysis.define_study(&request)?;
        if self.list {
            return screen::print(&self.format_plan(&study));
        }
        if self.format == OutputFormat::Csv {
            let warnings =
                study.comparison().file_changes.iter().filter_map(FileChanges::traffic_warning);
            scenario_notes::print_new(&warnings.collect::<Vec<_>>());
        }
        let store = &analysis.store;
        let runs = analysis.open_study(&mut study)?;
        self.check_other_outputs(&study, analysis.storage.folder.as_deref())?;
        if let Some(shard) = self.shard {
            let count = study.run_shard(store, &runs, shard)?;
            return shard::finish(store, shard, &format!("{count} replications"));
        }
        let results = study.run(store, &runs)?;
        scenario_notes::print_new(&results.stored.warnings());
        let mut ranked = results.rank_for_reports(&runs, Some(&study.design))?;
        name_old_protocols(&mut ranked, subject);
        let is_precise = study.stopping.is_met(&results.stored.findings, DEFAULT_CONFIDENCE);
        let status =
            if is_precise { Ok(()) } else { Err(imprecision_failure(study.stopping.most)) };
        if let Some((folder, _)) = store.finish_folder()? {
            let report = ReportRequest { design: Some(&study.design), store: Some(store), figures };
            output::write_results(
                &folder,
                &runs,
                &results,
                &ranked,
                self.report.is_some().then_some(report),
            )?;
        }
        // A folder has copies of the files, but a command on the screen needs their paths.
        for ((_, path), given) in ranked.context.files.iter_mut().rev().zip(self.files.iter().rev())
        {
            *path = given.to_string_lossy().into_owned();
        }
        let mut verdict = None;
        if self.fail_if_worse {
            let gate = verdict.insert(self.judge(&study, &ranked, subject)?);
            // The study must not pass on the screen if further runs do not.
            ranked.context.is_gate = gate.standing == ranked.gate_standing();
        } else {
            self.complete_baseline(&study)?;
        }
        if let Some(folder) = &self.report
            && self.open
        {
            screen::open(&folder.join(FILE))?;
        }
        let of_forced_faults = verdict.as_mut().and_then(|verdict| verdict.report.take());
        let shows_gate = of_forced_faults.is_some()
            || ranked.context.is_gate && ranked.gate_standing().is_some();
        let mut report = of_forced_faults.unwrap_or_else(|| results.answer(&ranked).report());
        study.add_remarks(&mut report, &runs, &results.replications)?;
        let has_table = !self.json && self.format == OutputFormat::Table;
        screen::print(&match self.format {
            _ if self.json => results.to_json(&ranked),
            OutputFormat::Table => screen::render(&report, self.all, self.report.as_deref()),
            format => format.render(&results, &ranked)?,
        })?;
        if let Some(path) = &self.fax_records {
            fax_records::write(path, &study.design, &results.replications, self.study.jobs)?;
        }
        let Some(verdict) = verdict else {
            self.report_to_github(&report, &status);
            return status;
        };
        let is_told = has_table && shows_gate && status.is_ok();
        let status = verdict.into_result(status, is_told);
        self.report_to_github(&report, &status);
        status.map_err(|failure| if is_told { Failure::silent(failure.exit()) } else { failure })
    }

    /// Writes the job summary, and an annotation for a failure. Standard output may be for a program.
    fn report_to_github(&self, answer: &Report, status: &Result<(), Failure>) {
        let mut message = "";
        if let Err(failure) = status {
            message = &failure.message;
            let is_undecided = failure.exit() == Exit::Undecided;
            let check = CheckRecord {
                file: self.files[0].display().to_string(),
                line: None,
                name: "compare".to_owned(),
                verdict: if is_undecided { CheckVerdict::Undecided } else { CheckVerdict::Failed },
                seen: String::new(),
                report: message.trim_start_matches("error: ").to_owned(),
                exact: None,
            };
            let _ = write!(io::stderr(), "{}", github::annotations(&[check]));
        }
        github::append_summary(&|| report::github::study_summary(answer, message));
    }

    /// Refuses to hold two nodes against a default baseline, which a slower version would still beat.
    fn check_baseline_is_named(&self) -> Result<(), Failure> {
        let nodes = systems::entries().filter(|entry| entry.default_policy().program().is_some());
        let is_named = !self.policies.is_empty()
            || self.baseline.is_some()
            || self.against.is_some()
            || self.files.len() > 1;
        if self.fail_if_worse && !is_named && nodes.count() > 1 {
            let message =
                "--fail-if-worse needs to know which node is the baseline; add --policy OLD,NEW";
            return Err(Failure::new(Exit::Usage, message));
        }
        Ok(())
    }

    /// Loads the files with the overrides `set`, after the old version of a file that is the `subject`.
    fn analysis(
        &self,
        subject: Option<&Subject<'_>>,
        set: &[String],
        storage: Storage,
    ) -> Result<Analysis, Failure> {
        let Some(Subject::File(revision, old)) = subject else {
            return self.study.analysis(&self.files, set, storage);
        };
        let file = &self.files[0];
        let mut analysis = self.study.analysis(&[old.clone(), file.clone()], set, storage)?;
        analysis.files[0].name = revision.name_of_old(file);
        analysis.files[1].name = file_name(file);
        Ok(analysis)
    }

    fn request(&self, subject: Option<&Subject<'_>>) -> CompareRequest {
        let mut request = CompareRequest {
            policies: self.policies.clone(),
            baseline: self.baseline.clone(),
            against: self.against.clone(),
            revision: None,
            vary: self.vary.clone(),
            x: self.x.clone(),
            only: self.only.clone(),
            metrics: self.metrics.clone(),
            warm_up: self.warm_up.clone(),
            precision: self.precision.clone(),
            lockstep: self.lockstep,
            replications: self.replications,
            batches: self.batches,
            is_listing: self.list,
            question: if self.fail_if_worse { Question::Gate } else { Question::Ranking },
        };
        match subject {
            None => {}
            Some(Subject::File(..)) => request.against = None,
            Some(Subject::Protocols(baseline)) => {
                request.against = Some(baseline.folder());
                request.revision = Some(baseline.revision.name.clone());
                request.policies.clone_from(&baseline.policies);
            }
        }
        request
    }

    /// Fails if `study` cannot write what it writes besides the results in its `folder`.
    fn check_other_outputs(&self, study: &Study, folder: Option<&Path>) -> Result<(), Failure> {
        if let Some(folder) = folder
            && self.shard.is_none()
        {
            self.check_forced_folder(study, folder)?;
        }
        let Some(path) = &self.fax_records else { return Ok(()) };
        if study.design.plan.batches > 1 {
            let refusal =
                "--fax-records cannot assign faxes to batches; use --replications instead";
            return Err(Failure::new(Exit::Usage, refusal));
        }
        fax_records::check(path, folder)
    }

    fn format_plan(&self, study: &Study) -> String {
        let Study { design, stopping, added_runs, .. } = study;
        let plan = &design.plan;
        let mut text = String::new();
        for (index, variation) in plan.variations.iter().enumerate() {
            let _ = writeln!(text, "{:>6}  {}", index + 1, variation.name);
        }
        let metrics: Vec<_> = plan.metrics.iter().map(|metric| metric.name.as_str()).collect();
        let policies = plan.policies();
        let variation_count = plan.variations.len();
        let runs = variation_count as u64 * plan.policies.len() as u64 * u64::from(stopping.most);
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
            plan.baseline(),
            metrics.join(", "),
            stopping.most,
        );
        if let Some(added_runs) = added_runs {
            let _ = writeln!(text, "if undecided, up to {} replications of each", added_runs.most);
        }
        text
    }
}
