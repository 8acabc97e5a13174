//! `faxsim failover`: fails each part in turn, ranks the failures, and proposes changes.

mod output;
mod proposed_files;

use std::path::PathBuf;

use clap::{Args, value_parser};

use super::compare::OutputFormat;
use super::merge::Merge;
use crate::analysis::experiment::design::path_of;
use crate::analysis::study_store::proposed_file::name_in_report;
use crate::analysis::study_store::shard::Shard;
use crate::analysis::{self, Analysis, FailoverRequest};
use crate::base::user_files::staging::is_read_only;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::output::{folder, scenario_notes, screen};
use crate::cli::study::figure_options::FigureArguments;
use crate::cli::study::output::report_outputs;
use crate::cli::study::{StudyArguments, shard};
use crate::cli::{help_footer, interrupts};
use crate::record::sizing::TargetVerdict;
use crate::report::origin::{Command, Origin};
use crate::report::page;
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
    /// combines the shards
    #[arg(long, value_name = "K/N", requires = "folder", value_parser = shard::parse)]
    shard: Option<Shard>,
    /// Print the findings as JSON instead of text
    #[arg(long, conflicts_with = "shard")]
    json: bool,
    /// Print every failure, and the reasons for any changes
    #[arg(long)]
    all: bool,
}

/// The options that determine the results of single runs.
#[derive(Clone, Debug, Args)]
struct AnalysisOptions {
    /// When the outage starts, such as 14:00, "Tue 09:30" or "90 min". Default: the worst time for each part
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
    /// How long the outage lasts, such as "4 h". Default: 1 h
    #[arg(long = "for", value_name = "TIME")]
    duration: Option<String>,
    /// Fail only these parts, named as in `[[faults]]`, and try single remedies for them; separated by commas or repeated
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
        self.execute(if self.json { OutputFormat::Json } else { OutputFormat::Table }, false)
    }

    /// Finishes this analysis, which `merge` has found in its folder.
    pub(super) fn merge(self, merge: &Merge) -> Result<(), Failure> {
        let command = Self {
            files: merge.check_copies(&self.files, &self.options.set)?,
            study: merge.study_arguments(),
            report: merge.report_folder(),
            figures: merge.figures.clone(),
            all: merge.all,
            propose: None,
            open: false,
            shard: None,
            ..self
        };
        command.execute(merge.format, true)
    }

    /// If `is_merge` is set, the runs that shards make must exist already.
    fn execute(&self, format: OutputFormat, is_merge: bool) -> Result<(), Failure> {
        if self.propose.is_some() && self.files.len() > 1 {
            return Err(usage("--propose changes one scenario; name only that file"));
        }
        let outputs = report_outputs(self.figures.resolve()?);
        let storage = self.study.storage(self.report.as_ref(), outputs, self.shard);
        let analysis = self.study.analysis(&self.files, &self.options.set, storage)?;
        if self.options.set.iter().any(|option| path_of(option).trim() == "seed") {
            let note = "--set seed has no effect, since each run has its number as its seed; for further runs, raise --replications";
            scenario_notes::print_new(&[note.to_owned()]);
        }
        let mut request = self.request(is_merge);
        let command = request.command_line(&analysis.files);
        let studies = analysis.failure_studies(&request)?;
        if let Some(shard) = self.shard {
            let count = FailureStudy::run_shard(&studies, shard, &request)?;
            analysis.note_saved_runs();
            return shard::finish(&analysis.store, shard, &format!("{count} runs"));
        }
        if let Some(path) = &self.propose {
            proposed_files::check(path, analysis.storage.folder.as_deref())?;
        }
        let proposed_file = self
            .propose
            .clone()
            .or_else(|| Self::proposal_in_folder(&analysis, self.report.is_some(), is_merge));
        request.proposed_file = proposed_file.map(|path| path.display().to_string());
        let mut result = analysis.judge_failures(&request, &studies)?;
        let mut opening = String::new();
        if format == OutputFormat::Table && request.proposed_file.is_some() {
            opening = output::render_opening(&result);
            screen::print(&opening)?;
        }
        analysis.add_proposal(&request, &studies, &mut result)?;
        self.present(&analysis, &command, result, format, &opening)
    }

    fn request(&self, is_merge: bool) -> FailoverRequest {
        let AnalysisOptions { at, duration, parts, pairs, policies, targets, set } =
            self.options.clone();
        FailoverRequest {
            options: CaseOptions { at, duration, parts, pairs, policies, targets, set },
            replications: self.replications,
            proposed_file: None,
            is_merge,
        }
    }

    /// Returns the path of the proposal in the study's folder. A report gets one, and `merge` repeats one that is there.
    fn proposal_in_folder(analysis: &Analysis, is_report: bool, is_merge: bool) -> Option<PathBuf> {
        let ([file], Some(folder)) = (&analysis.files[..], &analysis.storage.folder) else {
            return None;
        };
        let path = folder.join(name_in_report(&file.name));
        let is_repeated = is_merge && path.exists();
        (is_repeated || is_report && !is_read_only(folder)).then_some(path)
    }

    fn write_folder(
        &self,
        analysis: &Analysis,
        command: &Command,
        result: &analysis::Failover,
    ) -> Result<(), Failure> {
        let Some((path, manifest)) = analysis.store.finish_folder()? else { return Ok(()) };
        let Some(mut files) = folder::start_results(&path, &manifest, self.report.is_some())?
        else {
            return Ok(());
        };
        output::stage_data(&mut files, result, command)?;
        if self.report.is_some() {
            output::stage_page(&mut files, analysis, result, command, self.figures.resolve()?)?;
            if let Some(decision) = &result.decision {
                let name = name_in_report(&result.file);
                let text =
                    proposed_files::text(analysis.site(), &decision.proposal, &path.join(name))?;
                files.write_bytes(name, text.as_bytes())?;
            }
        }
        folder::publish(files, Origin::default())
    }

    /// Prints `result` after its `opening`, which is on the screen already, and writes its files.
    fn present(
        &self,
        analysis: &Analysis,
        command: &Command,
        mut result: analysis::Failover,
        format: OutputFormat,
        opening: &str,
    ) -> Result<(), Failure> {
        let text = output::render(&result, format, self.all, self.report.as_deref());
        let finished = analysis.check_finished(&result);
        let status = check_targets(&result);
        // The files of a folder refer to the copies beside them.
        result.file.clone_from(&analysis.files[analysis.files.len() - 1].name);
        if let Some(decision) = &mut result.decision
            && (self.report.is_some() || self.propose.is_none())
        {
            name_in_report(&result.file).clone_into(&mut decision.file);
        }
        let deferral = interrupts::defer_exit();
        self.write_folder(analysis, command, &result)?;
        if let (Some(path), Some(decision)) = (&self.propose, &result.decision) {
            proposed_files::write(analysis.site(), &decision.proposal, path)?;
        }
        drop(deferral);
        screen::print(text.trim_prefix(opening))?;
        finished?;
        if let Some(folder) = self.report.as_ref().filter(|_| self.open) {
            screen::open(&folder.join(page::FILE))?;
        }
        status
    }
}

/// Succeeds if the targets hold under every policy, in every failure.
fn check_targets(result: &analysis::Failover) -> Result<(), Failure> {
    let findings = result.findings();
    let has_changes =
        result.decision.iter().any(|decision| !decision.proposal.design.changes.is_empty());
    let on_miss = if findings.policies.len() > 1 {
        "a target is missed under at least one of the policies"
    } else if has_changes {
        "a target is missed without the changes"
    } else {
        "a target is missed"
    };
    status_of(findings.verdict(), on_miss)
}

/// Returns the status for the `verdict` of an analysis. `on_miss` is the message for a missed target.
pub(super) fn status_of(verdict: Option<TargetVerdict>, on_miss: &str) -> Result<(), Failure> {
    let (exit, message) = match verdict {
        Some(TargetVerdict::Yes) => return Ok(()),
        Some(TargetVerdict::No) => (Exit::CheckFailed, on_miss),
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
