//! `faxsim merge`: shows the study in a folder. It combines shards into the same output that a single machine would
//! produce, and opens the folders of other model revisions.

use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::{Args, FromArgMatches};

use super::compare::OutputFormat;
use super::failover::{self, Failover};
use super::plan::Plan;
use crate::analysis::compare::results::StudyResults;
use crate::analysis::experiment::design::{Design, WorkUnit};
use crate::analysis::store::RunStore;
use crate::analysis::store::study::{check_replications, units_between};
use crate::analysis::study_store::comparison::SavedComparison;
use crate::analysis::study_store::log_files;
use crate::analysis::study_store::manifest::{Manifest, Request, SavedStudy};
use crate::analysis::study_store::output_folder::OutputFolder;
use crate::analysis::study_store::outputs::Outputs;
use crate::analysis::study_store::pooling::StoredFindings;
use crate::analysis::study_store::run_log::RunLog;
use crate::analysis::study_store::study_runs::StudyRuns;
use crate::base::user_files::staging::is_read_only;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::options::arguments::load_for_study;
use crate::cli::output::{scenario_notes, screen};
use crate::cli::study::StudyArguments;
use crate::cli::study::console::Console;
use crate::cli::study::figure_options::FigureArguments;
use crate::cli::study::output::{self, ReportRequest};
use crate::cli::{help_footer, runner};
use crate::migrate::saved_folder::{self, Contents, Ending, SavedAnswer, StoredStudy};
use crate::record::revision::REVISION;
use crate::report::{format, page};

const EXAMPLES: &str = "  faxsim merge study
  faxsim merge study --format csv";

const OTHER_VERSION: &str = "holds a study of another version of faxsim";

/// Maximum number of missing replications to list in the error message.
const MAX_MISSING_LISTED: usize = 10;

/// Show a saved study, or combine its shards from several machines
///
/// Writes summary.json and the tables into the folder, exactly as the study's command does on one machine. Missing
/// runs are listed, and shards that contradict each other are rejected.
/// The runs of another model revision are shown, and never changed.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Merge {
    /// The folder of `compare`, `plan` or `failover`
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Also write plots and a report, index.html
    #[arg(long)]
    report: bool,
    #[command(flatten)]
    pub(super) figures: FigureArguments,
    /// Show every table, instead of one screen
    #[arg(long)]
    pub(super) all: bool,
    /// Output format
    #[arg(long, value_name = "FORMAT", default_value = "table")]
    pub(super) format: OutputFormat,
    /// Number of parallel runs; results do not depend on it
    #[arg(long, value_name = "J")]
    jobs: Option<NonZeroUsize>,
}

impl Merge {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        self.figures.resolve()?;
        runner::listen_for_interrupts()?;
        match SavedStudy::read(&self.folder)? {
            SavedStudy::None => Err(self.refusal(
                "holds no study; give the folder of `faxsim compare`, `plan` or `failover` with --out",
            )),
            SavedStudy::OtherRevision(revision) => self.show_other_revision(revision),
            SavedStudy::Current(manifest) => match &manifest.request {
                Request::Compare(comparison) => self.merge_comparison(&manifest, comparison),
                Request::Failover => self.saved_command::<Failover>(&manifest)?.merge(self),
                Request::Plan => self.saved_command::<Plan>(&manifest)?.merge(self),
            },
        }
    }

    fn merge_comparison(
        &self,
        manifest: &Manifest,
        comparison: &SavedComparison,
    ) -> Result<(), Failure> {
        if comparison.precision.is_some() {
            return Err(self.refusal(
                "holds a study with --precision, which has no shards; continue it with `faxsim compare`",
            ));
        }
        let plan = comparison.plan().ok_or_else(|| self.refusal(OTHER_VERSION))?;
        self.check_outputs(manifest)?;
        let design = manifest.design(&self.folder, &plan);
        if design.as_ref().is_some_and(|design| design.content_hash() != manifest.content) {
            return Err(self.refusal(
                "has runs of a scenario, log, image or node that has changed since; restore it, or \
                 repeat the study's commands with --force",
            ));
        }
        let store = RunStore::new(self.jobs, Box::<Console>::default());
        *store.log.lock() = RunLog::read(REVISION, &log_files::list(&self.folder)?)?;
        let runs = StudyRuns::new(store.log.clone(), comparison, &plan);
        check_replications(u64::from(comparison.replications) * plan.variations.len() as u64)?;
        let replications = vec![comparison.replications; plan.variations.len()];
        let units = units_between(&vec![0; replications.len()], &replications);
        let missing = runs.missing(&units);
        if !missing.is_empty() {
            return Err(missing_runs_failure(&missing, units.len()));
        }
        match &design {
            Some(design) => store.complete_units(design, &runs, &units)?,
            None => self.accept_without_sample(manifest, &runs)?,
        }
        store.note_saved_runs();
        let mut stored = StoredFindings::new(&plan, &comparison.focus.limits, &runs);
        stored.add(&runs, &units)?;
        let results = StudyResults::new(manifest, stored, replications);
        results.check_has_content()?;
        screen::print(&self.write_results(&results, &runs, design.as_ref(), Some(&store))?)
    }

    fn show_other_revision(&self, revision: u32) -> Result<(), Failure> {
        let contents =
            saved_folder::read(&self.folder, self.report || self.format == OutputFormat::Csv)?;
        scenario_notes::print_new(&[format!(
            "the results are from the runs of model revision {revision} in {}, and revision {REVISION} may give \
             others; to simulate again, run the study with --force",
            self.folder.display()
        )]);
        match contents {
            Contents::Study { study, answer } => {
                let text = self.write_stored_study(&study)?;
                match answer {
                    Some(answer) if self.format != OutputFormat::Csv => self.show_answer(answer),
                    _ => screen::print(&text),
                }
            }
            Contents::Answer(answer) => self.show_answer(answer),
        }
    }

    /// Returns the text of its results.
    fn write_stored_study(&self, study: &StoredStudy) -> Result<String, Failure> {
        let StoredStudy { manifest, plan, runs, replications, .. } = study;
        self.check_outputs(manifest)?;
        let limits = manifest.comparison().map_or(&[][..], |comparison| &comparison.focus.limits);
        let mut stored = StoredFindings::new(plan, limits, runs);
        stored.add(runs, &study.all_units())?;
        let results = StudyResults::new(manifest, stored, replications.clone());
        self.write_results(&results, runs, study.design(&self.folder).as_ref(), None)
    }

    /// Prints `answer`, and ends as its command did.
    fn show_answer(&self, answer: SavedAnswer) -> Result<(), Failure> {
        if self.report && !self.folder.join(page::FILE).exists() {
            scenario_notes::print_new(&[
                "no page can be made from these runs of another model revision",
            ]);
        }
        screen::print(match self.format {
            OutputFormat::Table => &answer.text,
            OutputFormat::Json => &answer.json,
            OutputFormat::Csv => answer
                .csv
                .as_ref()
                .ok_or_else(|| self.refusal("has no table; use --format json"))?,
        })?;
        match answer.ending {
            Ending::Found | Ending::Recorded { exit_code: 0, .. } => Ok(()),
            Ending::Recorded { exit_code, message } => {
                let exit = Exit::ALL.into_iter().find(|exit| exit.code() == exit_code);
                Err(Failure { exit: exit.unwrap_or(Exit::CheckFailed), message })
            }
            Ending::Judged(verdict) => failover::status_of(verdict, "a target is missed"),
            Ending::Unknown => Err(Failure::result(
                Exit::Undecided,
                format_args!("{} has these runs, but no verdict", self.folder.display()),
            )),
        }
    }

    /// Returns the command that made the study of `manifest`, as it is given in its folder.
    fn saved_command<C: Args + FromArgMatches>(&self, manifest: &Manifest) -> Result<C, Failure> {
        if let Some(node) = manifest.missing_node() {
            let node = format::shell_quote(&node);
            return Err(self.refusal(&format!(
                "needs further runs of a program; to allow that, add --node {node}"
            )));
        }
        // The command of a node is never taken from a folder. Some options need `--report`.
        let words =
            manifest.command.words.iter().map(String::as_str).take_while(|word| *word != "--node");
        let matches = C::augment_args(clap::Command::new("faxsim"))
            .try_get_matches_from(words.chain(["--report", "."]));
        matches
            .and_then(|matches| C::from_arg_matches(&matches))
            .map_err(|_| self.refusal(OTHER_VERSION))
    }

    /// Returns the paths of the folder's copies of the scenarios with these `names`. Fails if one cannot be loaded.
    pub(super) fn check_copies(
        &self,
        names: &[PathBuf],
        set: &[String],
    ) -> Result<Vec<PathBuf>, Failure> {
        let paths: Vec<_> = names.iter().map(|name| self.folder.join(name)).collect();
        for path in &paths {
            load_for_study(path, set).map_err(|error| {
                usage(format_args!(
                    "{error}\nthe folder's copy of the scenario cannot be loaded, for example because the folder was \
                     moved without its logs; repeat the study's command, without --shard"
                ))
            })?;
        }
        Ok(paths)
    }

    pub(super) fn study_arguments(&self) -> StudyArguments {
        StudyArguments { jobs: self.jobs, out: Some(self.folder.clone()), force: false }
    }

    pub(super) fn report_folder(&self) -> Option<PathBuf> {
        self.report.then(|| self.folder.clone())
    }

    fn check_outputs(&self, manifest: &Manifest) -> Result<(), Failure> {
        if is_read_only(&self.folder) {
            return Ok(());
        }
        let outputs = if self.report {
            output::report_outputs(self.figures.resolve()?)
        } else {
            Outputs::Tables
        };
        Ok(outputs.check(&OutputFolder::open(&self.folder)?, &self.folder, manifest)?)
    }

    /// Writes the `results` of a comparison, and returns their text. A `store` can repeat runs of its `design`.
    fn write_results(
        &self,
        results: &StudyResults<'_>,
        runs: &StudyRuns,
        design: Option<&Design>,
        store: Option<&RunStore>,
    ) -> Result<String, Failure> {
        scenario_notes::print_new(&results.warnings);
        let study = results.rank_for_reports(runs, design)?;
        let report = ReportRequest { design, store, figures: self.figures.resolve()? };
        output::write_results(&self.folder, runs, results, &study, self.report.then_some(report))?;
        Ok(match self.format {
            OutputFormat::Table => screen::render(
                &results.answer(&study).report(),
                self.all,
                self.report_folder().as_deref(),
            ),
            format => format.render(results, &study)?,
        })
    }

    /// Returns the failure for a folder that cannot be merged. `reason` continues its name.
    fn refusal(&self, reason: &str) -> Failure {
        Failure::new(Exit::Usage, format_args!("{} {reason}", self.folder.display()))
    }

    /// Accepts runs that cannot be repeated here, if one build made them all. A note says that they are
    /// unchecked, unless they need no check.
    fn accept_without_sample(&self, manifest: &Manifest, runs: &StudyRuns) -> Result<(), Failure> {
        let builds = runs.log.lock().builds();
        let is_certain = builds.iter().all(|build| build.is_current()) && !manifest.has_nodes();
        if is_certain {
            return Ok(());
        }
        let remedy = match manifest.missing_node() {
            Some(node) => format!("add --node {}", format::shell_quote(&node)),
            None => "repeat the study's command without --shard".to_owned(),
        };
        let folder = self.folder.display();
        if builds.len() > 1 {
            return Err(usage(format_args!(
                "{folder} has runs of several builds of faxsim, and cannot repeat any to compare them; {remedy}"
            )));
        }
        scenario_notes::print_new(&[format!(
            "the results are those of the code that made the runs in {folder}; to check that it is \
             unchanged, {remedy}"
        )]);
        Ok(())
    }
}

fn missing_runs_failure(missing: &[WorkUnit], total: usize) -> Failure {
    let listed: Vec<_> = missing.iter().take(MAX_MISSING_LISTED).map(ToString::to_string).collect();
    let more_suffix = match missing.len().saturating_sub(MAX_MISSING_LISTED) {
        0 => String::new(),
        unlisted => format!(", and {unlisted} more"),
    };
    let message = format_args!(
        "{} of {} replications are missing: {}{more_suffix}; repeat the study's command, or their shards",
        missing.len(),
        total,
        listed.join(", "),
    );
    Failure::new(Exit::Undecided, message)
}
