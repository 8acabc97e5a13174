//! `faxsim compare --fax-records`: one CSV file with a row for each fax of each run. A journal holds
//! only metrics, so the runs are simulated again.

use std::num::NonZeroUsize;
use std::path::Path;

use crate::cli::exit::Failure;
use crate::cli::output::job_file::job_row;
use crate::cli::output::output_file::OutputFile;
use crate::cli::runner;
use crate::experiment::design::Design;
use crate::record::causes::LatencyBreakdown;
use crate::report::csv::{CAUSE_COLUMNS, JOB_COLUMNS, SOURCE_COLUMN, text_cell};
use crate::scenario::Scenario;
use crate::simulation::{self, Observer, Settlement, TraceEvent};
use crate::units::Time;
use crate::user_files::Signature;

/// The columns that identify a run, as in `runs.csv`.
const RUN_COLUMNS: [&str; 3] = ["variation", "policy", "replication"];

/// The rows of this many runs for each thread are kept in memory.
const RUNS_PER_THREAD: usize = 8;

/// Prepares to write the records to `path`.
pub(in crate::cli) fn create(path: &Path) -> Result<OutputFile, Failure> {
    OutputFile::create(path, "table of fax records", Signature::HashBeside)
}

/// Writes the faxes of all `replications` of each variation.
pub(in crate::cli) fn write(
    mut file: OutputFile,
    design: &Design,
    replications: &[u32],
    jobs: Option<NonZeroUsize>,
) -> Result<(), Failure> {
    let plan = &design.plan;
    let columns =
        [&RUN_COLUMNS[..], &JOB_COLUMNS, &CAUSE_COLUMNS, &plan.varied(), &[SOURCE_COLUMN]].concat();
    let mut header = csv::Writer::from_writer(Vec::new());
    header.write_record(columns).expect("writing to memory succeeds");
    file.append(&into_bytes(header))?;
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
        let (policy, variation) = (plan.policy(variation, policy), &plan.variations[variation]);
        let varied =
            variation.varied().take(plan.varied().len()).map(|(_, value)| text_cell(value));
        let mut rows = FaxRows {
            scenario: &scenario,
            run: (text_cell(&variation.name), policy, replication),
            varied: varied.collect(),
            out: csv::WriterBuilder::new().has_headers(false).from_writer(Vec::new()),
        };
        simulation::try_run(&scenario, &mut rows, progress)?;
        Ok(into_bytes(rows.out))
    };
    for batch in runs.chunks(RUNS_PER_THREAD * runner::thread_count(jobs).get()) {
        for rows in runner::run_parallel(batch, jobs, "runs (fax records)", simulate)? {
            file.append(&rows)?;
        }
    }
    file.publish()
}

fn into_bytes(writer: csv::Writer<Vec<u8>>) -> Vec<u8> {
    writer.into_inner().expect("writing to memory succeeds")
}

/// An observer that collects the rows of one run.
struct FaxRows<'r> {
    scenario: &'r Scenario,
    run: (String, &'r str, u32),
    /// The values of the varied keys.
    varied: Vec<String>,
    out: csv::Writer<Vec<u8>>,
}

impl Observer for FaxRows<'_> {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn reckon(&mut self, now: Time, settlement: &Settlement, breakdown: &LatencyBreakdown) {
        let (job, causes) = job_row(self.scenario, now, settlement, breakdown);
        let source = text_cell(&self.scenario.traffic[settlement.flow as usize].name);
        self.out
            .serialize((&self.run, job, causes, &self.varied, source))
            .expect("writing to memory succeeds");
    }
}
