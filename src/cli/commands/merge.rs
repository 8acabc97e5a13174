//! `faxsim merge`: combines the shards of a study into the same output that a single machine would
//! produce.

use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::Args;

use super::compare::OutputFormat;
use super::failover::Failover;
use crate::analysis::compare::results::StudyResults;
use crate::analysis::compare::simulator;
use crate::analysis::store::RunStore;
use crate::analysis::store::folder::StudyDir;
use crate::analysis::store::study::{StudyRuns, check_replications, units_between};
use crate::cli::exit::{Exit, Failure};
use crate::cli::help_footer;
use crate::cli::options::spelling;
use crate::cli::output::scenario_notes;
use crate::cli::output::screen;
use crate::cli::study::answers::{self, AnswerFile};
use crate::cli::study::console::Console;
use crate::cli::study::figure_options::FigureArguments;
use crate::cli::study::output;
use crate::experiment::design::WorkUnit;
use crate::report::{comparison, format};
use crate::study_store::journal::read_headers;
use crate::study_store::manifest::StudyManifest;
use crate::study_store::ownership::{self, Outputs};
use crate::study_store::pooling::StoredFindings;
use crate::study_store::run_log;

const EXAMPLES: &str = "  faxsim merge study
  faxsim merge study --format csv";

const HOLDS_SEARCH: &str = "holds a search of `faxsim plan`, which has no shards; repeat that \
                            command to continue it or see its answer";

/// Maximum number of missing replications to list in the error message.
const MAX_MISSING_LISTED: usize = 10;

/// Combine the shards of a study that ran on several machines
///
/// Writes runs.csv, summary.csv and summary.json into the folder, exactly as `faxsim compare` does on one machine. Missing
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
        let refuse =
            |reason: &str| Failure::new(Exit::Usage, format_args!("{} {reason}", folder.display()));
        let Some(manifest) = StudyManifest::read(folder)? else {
            return Err(refuse(if folder.join(run_log::FILE).exists() {
                HOLDS_SEARCH
            } else {
                "holds no study; give the folder of `faxsim compare --out`"
            }));
        };
        if let Some(entry) = &manifest.failover {
            let saved = AnswerFile::of_study(folder, manifest.request.as_ref());
            if self.format != OutputFormat::Csv
                && let Some(answer) = saved.of_other_revision(self.report.then_some(folder))
            {
                return answers::print(answer, self.format == OutputFormat::Json);
            }
            if let Some(node) = manifest.missing_node() {
                let node = format::shell_quote(&node);
                return Err(refuse(&format!(
                    "needs further runs of a program; to allow that, add --node {node}"
                )));
            }
            spelling::adopt_from_study(&manifest, folder);
            let files = (&**folder, manifest.scenario_path(folder));
            return Failover::merge(
                files,
                entry,
                self.report,
                &self.figures,
                self.format,
                self.jobs,
            );
        }
        if manifest.precision.is_some() {
            return Err(refuse(
                "holds a study with --precision, which has no shards; continue it with `faxsim compare`",
            ));
        }
        spelling::adopt_from_study(&manifest, folder);
        let plan =
            manifest.plan().ok_or_else(|| refuse("holds a study of another version of faxsim"))?;
        let outputs =
            if self.report { output::report_outputs(chart_options) } else { Outputs::Tables };
        ownership::check_results(folder, &manifest, outputs)?;
        let metrics = manifest.default_journal_metrics();
        // If the journals differ in their model revision, some runs may have to be repeated to find
        // out which wrote them.
        let is_mixed = read_headers(folder, &metrics)?
            .windows(2)
            .any(|pair| pair[0].revision != pair[1].revision);
        let design = if is_mixed || self.report { manifest.design(folder, &plan) } else { None };
        let (repeat, store) =
            (design.as_ref().map(simulator), RunStore::new(self.jobs, Box::<Console>::default()));
        let dir = StudyDir::Persistent(folder.clone(), metrics, None);
        let mut runs = StudyRuns::open(
            &store,
            (dir, None),
            plan.clone(),
            &[],
            repeat.as_ref().map(|repeat| repeat as _),
        )?;
        runs.note_revision();
        check_replications(u64::from(manifest.replications) * plan.variations.len() as u64)?;
        let replications = vec![manifest.replications; plan.variations.len()];
        // A unit is one replication of one variation under all policies.
        let units = units_between(&vec![0; plan.variations.len()], &replications);
        let missing = runs.missing(&units);
        if !missing.is_empty() && manifest.is_search() {
            let message = format_args!("{} {HOLDS_SEARCH}", folder.display());
            return Err(Failure::new(Exit::Undecided, message));
        }
        if !missing.is_empty() {
            return Err(missing_runs_failure(&missing, units.len()));
        }
        let mut stored = StoredFindings::new(&plan, &runs.journal);
        for unit in units {
            stored.add(&mut runs.journal, unit)?;
        }
        let results = StudyResults::new(&manifest, stored, replications, runs.journal.revision());
        scenario_notes::print_new(&results.warnings);
        let study = results.rank(&mut runs.journal)?;
        output::write_tables(&mut runs, &results, &study, &Ok(()))?;
        if self.report {
            output::write_report(&mut runs, &results, &study, design.as_ref(), chart_options)?;
        }
        let headline = match self.format {
            OutputFormat::Table if !manifest.is_search() => {
                comparison::headline(&study, &manifest.file_changes)
            }
            _ => String::new(),
        };
        screen::print(
            &(headline + &self.format.render(results.revision, &study, &results.warnings)?),
        )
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
