//! `faxsim merge`: what the shards of a study have run, put together as if one machine had run it all.

use std::path::PathBuf;

use clap::Args;

use super::compare::Format;
use super::exit::{Exit, Failure};
use super::study::paper::Paper;
use super::study::{check_revisions, output, units};
use super::{examples, screen, spelling};
use crate::experiment::findings::Findings;
use crate::report::comparison;
use crate::statistics::interval::DEFAULT_CONFIDENCE;
use crate::study_store::journal::Journal;
use crate::study_store::manifest::StudyManifest;
use crate::study_store::revisions;

const EXAMPLES: &str = "  faxsim merge study
  faxsim merge study --format csv";

/// Missing replications that are named.
const MOST_MISSING: usize = 10;

/// Combine the shards of a study that ran on several machines
///
/// Writes runs.csv, summary.csv and summary.json into the folder, exactly as `faxsim compare` does on one machine. Missing
/// runs are listed, and shards that contradict each other are rejected.
#[derive(Debug, Args)]
#[command(after_help = examples(EXAMPLES))]
pub(super) struct Merge {
    /// The study folder that the machines share
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Also write plots and a report, index.html
    #[arg(long)]
    report: bool,
    #[command(flatten)]
    paper: Paper,
    /// Output format
    #[arg(long, value_name = "FORMAT", default_value = "table")]
    format: Format,
}

impl Merge {
    pub(super) fn run(&self) -> Result<(), Failure> {
        let drawing = self.paper.drawing()?;
        let folder = &self.folder;
        let refuse =
            |why: &str| Failure::new(Exit::Usage, format_args!("{} {why}", folder.display()));
        let origin = StudyManifest::read(folder)?
            .ok_or_else(|| refuse("holds no study; give the folder of `faxsim compare --out`"))?;
        if origin.precision.is_some() {
            return Err(refuse(
                "holds a study with --precision, which has no shards; continue it with `faxsim compare`",
            ));
        }
        spelling::follow_study(&origin, folder);
        let plan =
            origin.plan().ok_or_else(|| refuse("holds a study of another version of faxsim"))?;
        let mut journal = Journal::read(folder, &plan, &origin.default_journal_metrics())?;
        let design = revisions::has_mixed_revisions(&journal)
            .then(|| origin.design(folder, &plan))
            .flatten();
        check_revisions(&mut journal, folder, false, design.as_ref(), None)?;
        let revision = journal.revision();
        let made = vec![origin.replications; plan.variations.len()];
        let units = units(&vec![0; plan.variations.len()], &made);
        let missing: Vec<_> = units.iter().filter(|unit| !journal.contains(**unit)).collect();
        if !missing.is_empty() {
            let named: Vec<_> =
                missing.iter().take(MOST_MISSING).map(ToString::to_string).collect();
            let more = match missing.len().saturating_sub(MOST_MISSING) {
                0 => String::new(),
                more => format!(", and {more} more"),
            };
            let message = format_args!(
                "{} of {} replications are missing: {}{more}; rerun their shards",
                missing.len(),
                units.len(),
                named.join(", "),
            );
            return Err(Failure::new(Exit::Undecided, message));
        }
        let mut findings = Findings::new(plan.clone());
        for unit in units {
            findings.add(unit.variation as usize, &journal.outcome(unit)?);
        }
        let found: Vec<_> = findings.all(DEFAULT_CONFIDENCE).collect();
        output::write_tables(folder, &plan, &mut journal, &made, &found)?;
        if self.report {
            output::write_report(
                folder,
                (&plan, &found),
                (&mut journal, &made),
                &origin.report_source(&plan, &made, revision),
                drawing,
            )?;
        }
        let headline = match self.format {
            Format::Table => comparison::headline(&plan, &found),
            _ => String::new(),
        };
        screen::print(&(headline + &self.format.text(revision, &plan, &found)?))
    }
}
