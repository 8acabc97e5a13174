//! Writes `jobs.csv`, which has one row for each job (fax). A row is written as soon as the job's
//! outcome is known, so memory use stays constant.

use std::fs::File;
use std::path::PathBuf;

use super::folder::StagedFolder;
use crate::cli::exit::Failure;
use crate::cli::runner::ErrorSlot;
use crate::record::causes::{Cause, LatencyBreakdown};
use crate::report::csv::{JobCauses, JobRow, JobWriter};
use crate::scenario::Scenario;
use crate::simulation::{Observer, Outcome, Settlement, TraceEvent, classify_harm};
use crate::units::Time;

const FILE_NAME: &str = "jobs.csv";

/// An observer that writes one row for each job.
pub(in crate::cli) struct JobCsvWriter<'r> {
    writer: JobWriter<File>,
    path: PathBuf,
    scenario: &'r Scenario,
    /// Receives the first write error, which stops the run.
    error_slot: &'r ErrorSlot,
}

impl<'r> JobCsvWriter<'r> {
    /// Creates the file in `folder`, with only the header row.
    pub(in crate::cli) fn new(
        folder: &StagedFolder,
        scenario: &'r Scenario,
        error_slot: &'r ErrorSlot,
    ) -> Result<Self, Failure> {
        let path = folder.final_path(FILE_NAME);
        let writer = JobWriter::with_causes(folder.create(FILE_NAME)?)
            .map_err(|error| Failure::writing(&path, error))?;
        Ok(Self { writer, path, scenario, error_slot })
    }

    /// Flushes the file.
    pub(in crate::cli) fn finish(self) -> Result<(), Failure> {
        self.writer.finish().map_err(|error| Failure::writing(&self.path, error))
    }
}

/// Returns a job's row. `settlement` is its final record, and `breakdown` splits its latency by
/// cause.
pub(in crate::cli) fn job_row<'s>(
    scenario: &'s Scenario,
    now: Time,
    settlement: &Settlement,
    breakdown: &LatencyBreakdown,
) -> (JobRow<'s>, JobCauses<'s>) {
    let component_path = |part| scenario.component(part).path();
    // `harm` is set, with its reason, if the fax was lost, failed or late.
    let harm = classify_harm(settlement, breakdown, scenario.late_limit(settlement.flow));
    let causes = JobCauses {
        due_s: breakdown.due.as_secs_f64(),
        stored_s: settlement.stored.map(Time::as_secs_f64),
        reason: harm.map(|(_, reason)| reason.name()),
        failed_part: harm.and(breakdown.failed_part).map(component_path),
        outage_delay_s: breakdown.spent.on(Cause::Down).as_secs_f64(),
        delayed_by: breakdown.outage.map(|outage| component_path(outage.part)),
    };
    let row = JobRow {
        job: settlement.job.0,
        direction: settlement.direction.name(),
        client: &scenario.clients[settlement.client.index()].name,
        server: &scenario.servers[settlement.home.index()].name,
        pages: settlement.pages,
        arrived_s: settlement.arrived.as_secs_f64(),
        ended_s: settlement.outcome.map(|_| now.as_secs_f64()),
        outcome: match settlement.outcome {
            Some(Outcome::Delivered) => "delivered",
            Some(Outcome::Rejected) => "rejected",
            Some(Outcome::Failed) => "failed",
            Some(Outcome::Lost) => "lost",
            None => "in_flight",
        },
        dials: settlement.dials,
    };
    (row, causes)
}

impl Observer for JobCsvWriter<'_> {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn reckon(&mut self, now: Time, settlement: &Settlement, breakdown: &LatencyBreakdown) {
        let (row, causes) = job_row(self.scenario, now, settlement, breakdown);
        let source = &self.scenario.traffic[settlement.flow as usize].name;
        if let Err(error) = self.writer.write_with_causes(&row, &causes, source) {
            let failure = Failure::writing(&self.path, error);
            self.error_slot.borrow_mut().get_or_insert(failure);
        }
    }
}
