//! `faxsim failover`: fails each part in turn, ranks the failures, and proposes changes.

mod output;
mod proposed_files;
pub(super) mod saved;

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use clap::{Args, value_parser};
use serde::Deserialize;

use self::proposed_files::ProposedFile;
use super::compare::OutputFormat;
use crate::analysis::experiment::design::path_of;
use crate::analysis::store::study::restart_note;
use crate::analysis::study_store::manifest::{FailoverEntry, StudyManifest};
use crate::analysis::study_store::ownership::Outputs;
use crate::analysis::study_store::proposed_file::name_in_report;
use crate::analysis::study_store::result_files::ResultFiles;
use crate::analysis::study_store::shard::Shard;
use crate::analysis::{self, Analysis, FailoverRequest};
use crate::base::user_files::staging::is_read_only;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::options::arguments::load_for_study;
use crate::cli::output::{scenario_notes, screen};
use crate::cli::study::answers::{self, AnswerFile};
use crate::cli::study::figure_options::FigureArguments;
use crate::cli::study::output::publish;
use crate::cli::study::{StudyArguments, shard};
use crate::cli::{help_footer, interrupts};
use crate::record::sizing::TargetVerdict;
use crate::report::origin::Command;
use crate::report::page;
use crate::sizing::failover::migrate::FailoverResults;
use crate::sizing::failover::{CaseOptions, FailureStudy};

const EXAMPLES: &str = "  faxsim failover office.toml --report failures --open
  faxsim failover office.toml --propose better.toml
  faxsim failover old.toml new.toml
  faxsim failover office.toml --at 09:00 --for \"2 h\" --target \"recovery_time < 1 h\"
  faxsim failover office.toml --part server1 --part server2.disk --pairs
  faxsim failover office.toml --policy conventional,patent,hardened
  faxsim failover office.toml --pairs --out study --shard 0/4   # then faxsim merge study";

/// Fail each part in turn: find single points of failure, rank the harm, and propose changes
///
/// Fails each server, disk, modem, trunk, LAN, bridge, shared queue, failure domain and load balancer with a `lan`
/// (N-1 analysis), and compares the runs with the same traffic without the failure. Identical parts are tried once. The scenario's own faults, drains and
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
    /// Open the report in your browser. Without --report, it goes to the folder of --out or a temporary one
    #[arg(long, requires = "report")]
    open: bool,
    /// Run one shard of the failures: K/N with K from 0, or `slurm` or `kubernetes/N` in an array job. `faxsim merge`
    /// combines the shards and tries the remedies
    #[arg(long, value_name = "K/N", requires = "folder", value_parser = shard::parse)]
    shard: Option<Shard>,
    /// Print the findings as JSON instead of text
    #[arg(long, conflicts_with = "shard")]
    json: bool,
    /// Print every failure, and try single remedies for the worst
    #[arg(long)]
    all: bool,
}

/// The options that determine the results of single runs. A study's folder stores them.
#[derive(Clone, Debug, Args, Deserialize)]
struct AnalysisOptions {
    /// When the outage starts, such as 14:00, "Tue 09:30" or "90 min". Default: the worst time for each part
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
    /// Compare these policies, separated by commas, or `all` built-in ones but ideal-pool. Details and remedies are for the first
    #[arg(id = "policy", long = "policy", value_name = "POLICY", value_delimiter = ',')]
    policies: Vec<String>,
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
    /// Lets `--open` write its page into the folder of `--out`.
    pub(in crate::cli) fn add_report_to_open(&mut self) {
        if self.open && self.report.is_none() {
            self.report = self.study.out.take();
        }
    }

    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        if self.figures.is_given() && self.files.len().max(self.options.policies.len()) == 1 {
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
        all: bool,
        jobs: Option<NonZeroUsize>,
    ) -> Result<(), Failure> {
        let options = AnalysisOptions::deserialize(&entry.options).map_err(|_| {
            usage(format_args!("{} holds a study of another version of faxsim", folder.display()))
        })?;
        if let Err(error) = load_for_study(&file, &options.set) {
            return Err(usage(format_args!(
                "{error}\nthe folder's copy of the scenario cannot be loaded, for example because \
                 the folder was moved without its logs; to combine the shards, repeat `faxsim failover` without --shard"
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
            study: StudyArguments { jobs, out: Some(folder.to_owned()), force: false },
            report: has_report.then(|| folder.to_owned()),
            propose: None,
            figures: figures.clone(),
            open: false,
            shard: None,
            json: false,
            all,
        };
        command.execute(format, true)
    }

    /// If `is_merge` is set, the runs that shards make must exist already.
    fn execute(&self, format: OutputFormat, is_merge: bool) -> Result<(), Failure> {
        if self.propose.is_some() && self.files.len() > 1 {
            return Err(usage("--propose changes one scenario; name only that file"));
        }
        let storage = self.study.storage(self.report.as_ref(), Outputs::Report(None), self.shard);
        let analysis = self.study.analysis(&self.files, &self.options.set, storage)?;
        if self.options.set.iter().any(|option| path_of(option).trim() == "seed") {
            let note = "--set seed has no effect, since each run has its number as its seed; for further runs, raise --replications";
            scenario_notes::print_new(&[note.to_owned()]);
        }
        let mut request = self.request(is_merge);
        let command = request.command_line(&analysis.files);
        let folder = analysis.storage.folder.as_deref();
        if !is_merge && let Some(status) = self.show_saved(&analysis, &request, &command) {
            return status;
        }
        if let Some((revision, folder)) = analysis.storage.other_revision() {
            return self.start_again(revision, folder, format);
        }
        let mut studies = analysis.failure_studies(&request)?;
        if let (Some(shard), Some(folder)) = (self.shard, folder) {
            let count = FailureStudy::run_shard(&mut studies, shard, &request)?;
            analysis.note_saved_runs();
            return shard::print_done(shard, &format!("{count} runs"), folder);
        }
        let files = self.proposed_files(&analysis.files[0].name)?;
        request.proposed_file = files.first().map(|file| file.path.display().to_string());
        let result = analysis.judge_failures(&request, studies)?;
        if let Some(proposal) = result.decision.as_ref().map(|decision| &decision.proposal) {
            for file in &files {
                file.write(analysis.site(), &proposal.set, proposal.outcome.is_some())?;
            }
        }
        self.present(&analysis, &command, result, &files, format)
    }

    /// Shows the answer that another model revision has saved for this request, and returns its status.
    /// Returns `None` if there is none, or if it lacks a requested page or proposal.
    fn show_saved(
        &self,
        analysis: &Analysis,
        request: &FailoverRequest,
        command: &Command,
    ) -> Option<Result<(), Failure>> {
        let folder = analysis.storage.folder.as_deref()?;
        let results = FailoverResults::read(folder);
        let proposal = results.as_ref().and_then(FailoverResults::proposal);
        if self.propose.is_some() && proposal.is_none() {
            return None;
        }
        let restore_proposal =
            || match (&self.propose, &proposal) {
                (Some(path), Some(saved)) if !path.exists() => ProposedFile::new(path.clone())?
                    .write(analysis.site(), &saved.set, saved.is_confirmed),
                _ => Ok(()),
            };
        if let Some(answer) = AnswerFile::of(analysis, command).final_answer(self.report.as_deref())
        {
            return Some(restore_proposal().and_then(|()| answers::print(answer, self.json)));
        }
        let study = analysis.storage.outdated_study()?;
        let lacks_page = self.report.is_some() && !folder.join(page::FILE).exists();
        if study.request.is_some()
            || lacks_page
            || self.shard.is_some()
            || !analysis.repeats_failover(request, &study, folder)
        {
            return None;
        }
        let results = results.as_ref()?;
        let format = if self.json { OutputFormat::Json } else { OutputFormat::Table };
        Some(restore_proposal().and_then(|()| saved::print(results, folder, format)))
    }

    /// Answers from new runs, and leaves the `folder` of another model `revision` as it is.
    fn start_again(
        &self,
        revision: u32,
        folder: &Path,
        format: OutputFormat,
    ) -> Result<(), Failure> {
        if self.shard.is_some() {
            return Err(usage(
                "the folder has runs of another model revision; choose another folder, or start over with --force",
            ));
        }
        scenario_notes::print_new(&[restart_note(revision, folder)]);
        let without_folder = Self {
            files: self.files.clone(),
            options: self.options.clone(),
            study: StudyArguments { jobs: self.study.jobs, out: None, force: false },
            report: None,
            propose: self.propose.clone(),
            figures: self.figures.clone(),
            open: false,
            ..*self
        };
        without_folder.execute(format, false)
    }

    fn request(&self, is_merge: bool) -> FailoverRequest {
        let AnalysisOptions { at, duration, parts, pairs, policies, targets, set } =
            self.options.clone();
        let has_folder = self.report.is_some() || self.study.out.is_some();
        FailoverRequest {
            options: CaseOptions { at, duration, parts, pairs, policies, targets, set },
            replications: self.replications,
            proposed_file: None,
            is_merge,
            skips_remedies: !(self.all || self.json || has_folder) && self.options.parts.is_empty(),
        }
    }

    /// Returns the files that get the proposal. `name` is that of the scenario.
    fn proposed_files(&self, name: &str) -> Result<Vec<ProposedFile>, Failure> {
        let report =
            self.report.iter().filter(|folder| self.files.len() == 1 && !is_read_only(folder));
        let paths = self
            .propose
            .iter()
            .cloned()
            .chain(report.map(|folder| folder.join(name_in_report(name))));
        paths.map(ProposedFile::new).collect()
    }

    /// Prints `result`, and writes it to the folder. The `proposals` have been written.
    fn present(
        &self,
        analysis: &Analysis,
        command: &Command,
        mut result: analysis::Failover,
        proposals: &[ProposedFile],
        format: OutputFormat,
    ) -> Result<(), Failure> {
        let text = output::render(&result, format, self.all, self.report.as_deref());
        let finished = analysis.check_finished(&result);
        let status = check_targets(&result);
        // The files of a folder refer to the copies beside them.
        result.file.clone_from(&analysis.files[analysis.files.len() - 1].name);
        if let Some(decision) = result.decision.as_mut().filter(|_| self.report.is_some()) {
            name_in_report(&result.file).clone_into(&mut decision.file);
        }
        let mut folder = analysis.storage.folder.as_deref();
        if let Some(folder) = folder.take_if(|folder| is_read_only(folder)) {
            scenario_notes::print_new(&[format!(
                "{} is read-only; its files are unchanged",
                folder.display()
            )]);
        }
        if let Some(folder) = folder {
            let _deferral = interrupts::defer_exit();
            let mut files = ResultFiles::open(folder)?;
            output::stage_data(&mut files, &result, command)?;
            if self.report.is_some() {
                output::stage_page(
                    &mut files,
                    analysis,
                    &result,
                    command,
                    self.figures.resolve()?,
                )?;
            }
            let proposals: Vec<_> = proposals.iter().map(|file| file.path.as_path()).collect();
            publish(folder, files, &proposals)?;
        }
        screen::print(&text)?;
        finished?;
        let render = || [output::text(&result, result.findings()), result.render_json()];
        AnswerFile::of(analysis, command).save(&render, &status)?;
        if let Some(folder) = self.report.as_ref().filter(|_| self.open) {
            screen::open(&folder.join(page::FILE))?;
        }
        status
    }
}

/// Succeeds if the targets hold under every policy, in every failure.
fn check_targets(result: &analysis::Failover) -> Result<(), Failure> {
    let findings = result.findings();
    let has_changes = result.decision.iter().any(|decision| !decision.proposal.changes.is_empty());
    let (exit, message) = match findings.verdict() {
        Some(TargetVerdict::Yes) => return Ok(()),
        Some(TargetVerdict::No) if findings.policies.len() > 1 => {
            (Exit::CheckFailed, "a target is missed under at least one of the policies")
        }
        Some(TargetVerdict::No) if has_changes => {
            (Exit::CheckFailed, "a target is missed without the changes")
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
