//! `faxsim merge`: combines the shards of a study into the same output that a single machine would
//! produce.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use clap::Args;

use super::compare::OutputFormat;
use super::failover::{self, Failover};
use crate::analysis::compare::results::StudyResults;
use crate::analysis::compare::targets;
use crate::analysis::experiment::design::WorkUnit;
use crate::analysis::store::RunStore;
use crate::analysis::store::folder::StudyDir;
use crate::analysis::store::study::{StudyRuns, check_replications, units_between};
use crate::analysis::study_store::journal::Journal;
use crate::analysis::study_store::manifest::{FailoverEntry, StudyManifest};
use crate::analysis::study_store::ownership::{self, Outputs};
use crate::analysis::study_store::pooling::StoredFindings;
use crate::analysis::study_store::run_log;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::help_footer;
use crate::cli::output::{scenario_notes, screen};
use crate::cli::study::answers::{self, AnswerFile};
use crate::cli::study::console::Console;
use crate::cli::study::figure_options::FigureArguments;
use crate::cli::study::output::{self, ReportRequest};
use crate::cli::study::stored_runs;
use crate::migrate::folder::state_folder;
use crate::record::ranking::RankedStudy;
use crate::record::revision::REVISION;
use crate::report::{format, page};

const EXAMPLES: &str = "  faxsim merge study
  faxsim merge study --format csv";

const HOLDS_SEARCH: &str = "holds a search of `faxsim plan`, which has no shards; repeat that \
                            command to continue it or see its answer";

/// Maximum number of missing replications to list in the error message.
const MAX_MISSING_LISTED: usize = 10;

/// Combine the shards of a study that ran on several machines
///
/// Writes summary.json and the tables into the folder, exactly as `faxsim compare` does on one machine. Missing
/// runs are listed, and shards that contradict each other are rejected. For `faxsim failover`, also tries the remedies.
#[derive(Debug, Args)]
#[command(after_help = help_footer(EXAMPLES))]
pub(in crate::cli) struct Merge {
    /// The study folder that the machines share
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Also write plots and a report, index.html
    #[arg(long)]
    report: bool,
    #[command(flatten)]
    figures: FigureArguments,
    /// Show every table, instead of one screen
    #[arg(long)]
    all: bool,
    /// Output format
    #[arg(long, value_name = "FORMAT", default_value = "table")]
    format: OutputFormat,
    /// Number of parallel runs; results do not depend on it
    #[arg(long, value_name = "J")]
    jobs: Option<NonZeroUsize>,
}

impl Merge {
    pub(in crate::cli) fn run(&self) -> Result<(), Failure> {
        let chart_options = self.figures.resolve()?;
        let folder = &self.folder;
        let Some(mut manifest) = StudyManifest::read(folder)? else {
            return Err(self.refusal(if state_folder(folder).join(run_log::FILE).exists() {
                HOLDS_SEARCH
            } else {
                "holds no study; give the folder of `faxsim compare --out`"
            }));
        };
        if let Some(entry) = &manifest.failover {
            return self.merge_failure_analysis(&manifest, entry);
        }
        if manifest.precision.is_some() {
            return Err(self.refusal(
                "holds a study with --precision, which has no shards; continue it with `faxsim compare`",
            ));
        }
        let plan = manifest
            .plan()
            .ok_or_else(|| self.refusal("holds a study of another version of faxsim"))?;
        let outputs =
            if self.report { output::report_outputs(chart_options) } else { Outputs::Tables };
        ownership::check_results(folder, &manifest, outputs)?;
        let design = manifest.design(folder, &plan);
        if design.as_ref().is_some_and(|design| manifest.differs_from(design)) {
            return Err(self.refusal(
                "has runs of a scenario, log, image or node that has changed since; restore it, or \
                 repeat the study's commands with --force",
            ));
        }
        // A search measures its runs in another way.
        let simulator = design.as_ref().filter(|_| !manifest.is_search());
        let store = RunStore::new(self.jobs, Box::<Console>::default());
        let mut runs = StudyRuns::open(
            &store,
            (StudyDir::of_study(folder, &manifest), None),
            plan.clone(),
            &[],
            simulator.map(|design| design as _),
        )?;
        if simulator.is_none() && manifest.is_repeatable() {
            self.accept_without_sample(&manifest, &runs.journal)?;
        }
        runs.note_revision();
        check_replications(u64::from(manifest.replications) * plan.variations.len() as u64)?;
        let replications = vec![manifest.replications; plan.variations.len()];
        // A unit is one replication of one variation under all policies.
        let units = units_between(&vec![0; plan.variations.len()], &replications);
        let missing = runs.missing(&units);
        if !missing.is_empty() && manifest.is_search() {
            return stored_runs::print(folder, &manifest, self.format);
        }
        if !missing.is_empty() {
            return Err(missing_runs_failure(&missing, units.len()));
        }
        runs.count_as_used(&units);
        store.note_saved_runs();
        restore_limits(&mut manifest, folder);
        let mut stored = StoredFindings::new(&plan, &manifest.focus.limits, &runs.journal);
        stored.add(&mut runs.journal, &units)?;
        let results = StudyResults::new(&manifest, stored, replications, runs.journal.revision());
        scenario_notes::print_new(&results.warnings);
        results.check_has_content()?;
        let study = results.rank_for_reports(&mut runs.journal, design.as_ref())?;
        let report = self
            .report
            .then_some(ReportRequest { design: design.as_ref(), figures: chart_options });
        output::write_results(&mut runs, &results, &study, report, &Ok(()))?;
        self.print(&results, &study)
    }

    /// Finishes or shows the failure analysis `entry` of the folder.
    fn merge_failure_analysis(
        &self,
        manifest: &StudyManifest,
        entry: &FailoverEntry,
    ) -> Result<(), Failure> {
        let folder = self.folder.as_path();
        if self.report
            && !folder.join(page::FILE).exists()
            && manifest.other_revision(folder).is_some()
        {
            scenario_notes::print_new(&[
                "no page can be made from the runs of another model revision",
            ]);
        }
        let saved = AnswerFile::of_study(folder, manifest.request.as_ref());
        if self.format != OutputFormat::Csv
            && let Some(answer) = saved.final_answer(None)
        {
            return answers::print(answer, self.format == OutputFormat::Json);
        }
        if let Some(revision) = manifest.other_revision(folder) {
            return failover::saved::show_folder(folder, manifest, revision, self.format);
        }
        if let Some(node) = manifest.missing_node() {
            let node = format::shell_quote(&node);
            return Err(self.refusal(&format!(
                "needs further runs of a program; to allow that, add --node {node}"
            )));
        }
        let files = (folder, manifest.scenario_path(folder));
        Failover::merge(files, entry, self.report, &self.figures, self.format, self.all, self.jobs)
    }

    /// Returns the failure for a folder that cannot be merged. `reason` continues its name.
    fn refusal(&self, reason: &str) -> Failure {
        Failure::new(Exit::Usage, format_args!("{} {reason}", self.folder.display()))
    }

    fn print(&self, results: &StudyResults<'_>, study: &RankedStudy<'_>) -> Result<(), Failure> {
        let is_comparison = self.format == OutputFormat::Table && !results.manifest.is_search();
        screen::print(&if !is_comparison {
            self.format.render(results, study)?
        } else if self.all {
            results.to_text(study)
        } else {
            screen::render_summary(results.summary(study), self.report.then_some(&self.folder))
        })
    }

    /// Accepts runs that cannot be repeated here, if one build made them all. A note says that they are
    /// unchecked, unless they need no check.
    fn accept_without_sample(
        &self,
        manifest: &StudyManifest,
        journal: &Journal,
    ) -> Result<(), Failure> {
        let builds = journal.builds();
        let is_certain = builds.iter().all(|build| build.is_current()) && !manifest.has_nodes();
        if journal.revision() != REVISION || is_certain {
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
        "{} of {} replications are missing: {}{more_suffix}; rerun their shards",
        missing.len(),
        total,
        listed.join(", "),
    );
    Failure::new(Exit::Undecided, message)
}

/// Reads the limits of the targets from the scenario in `folder`, if the manifest has only their metrics.
fn restore_limits(manifest: &mut StudyManifest, folder: &Path) {
    if manifest.focus.limits.is_empty()
        && let Some(site) = manifest.load_copy(folder)
    {
        let mut limits = targets::of_site(&site);
        limits.retain(|target| manifest.focus.targets.contains(&target.metric));
        manifest.focus.limits = limits;
    }
}
