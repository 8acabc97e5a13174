//! `faxsim compare --fax-records`: one CSV file with a row for each fax of each run. A saved run holds
//! only metrics, so the runs are simulated again.

use std::num::NonZeroUsize;
use std::path::Path;

use crate::analysis::experiment::design::Design;
use crate::base::user_files::Signature;
use crate::cli::exit::Failure;
use crate::cli::output::fax_table::{self, FaxTable};
use crate::cli::output::output_file::OutputFile;
use crate::cli::runner;
use crate::record::alternatives::Alternative;
use crate::report::study_csv::KeyColumns;
use crate::scenario::Scenario;
use crate::simulation::{self};

/// The rows of this many runs for each thread are kept in memory.
const RUNS_PER_THREAD: usize = 8;

const KIND: &str = "table of fax records";

/// Fails if the records cannot be written to `path`, which may be in the study's `folder`.
pub(in crate::cli) fn check(path: &Path, folder: Option<&Path>) -> Result<(), Failure> {
    OutputFile::check_writable(path, KIND, Signature::HashBeside, folder)
}

/// Writes the faxes of all `replications` of each variation.
pub(in crate::cli) fn write(
    path: &Path,
    design: &Design,
    replications: &[u32],
    jobs: Option<NonZeroUsize>,
) -> Result<(), Failure> {
    let mut file = OutputFile::after_check(path, KIND, Signature::HashBeside)?;
    let plan = &design.plan;
    let keys = KeyColumns::of(plan);
    let mut header = csv::Writer::from_writer(Vec::new());
    header
        .write_record(keys.run_headings(&fax_table::COLUMNS))
        .expect("writing to memory succeeds");
    file.append(&header.into_inner().expect("writing to memory succeeds"))?;
    let mut runs = Vec::new();
    for (variation, &count) in replications.iter().enumerate() {
        for replication in 1..=count {
            runs.extend((0..plan.policies.len()).map(|policy| (variation, policy, replication)));
        }
    }
    let simulate = |&(variation, policy, replication): &(usize, usize, u32),
                    progress: &mut dyn FnMut(_) -> bool| {
        let scenario =
            Scenario { seed: replication.into(), ..design.scenario(variation, policy).clone() };
        let mut table = FaxTable::new(&scenario);
        simulation::try_run(&scenario, &mut table, progress)?;
        let mut rows = Vec::new();
        let cells = keys.run_cells(Alternative { variation, policy }, replication);
        table.write_rows(&cells, &mut rows).expect("writing to memory succeeds");
        Ok(rows)
    };
    for batch in runs.chunks(RUNS_PER_THREAD * runner::thread_count(jobs).get()) {
        for rows in runner::run_parallel(batch, jobs, "runs (fax records)", simulate)? {
            file.append(&rows)?;
        }
    }
    file.publish()
}
