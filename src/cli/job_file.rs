//! The file of jobs, written while they settle, so that memory stays flat however many there are.

use std::fs::File;
use std::path::PathBuf;

use super::exit::Failure;
use super::folder::Folder;
use super::running::Trouble;
use crate::record::causes::{Cause, LatencyBreakdown};
use crate::report::csv::{JobCauses, JobRow, JobWriter};
use crate::scenario::Scenario;
use crate::simulation::{Observer, Outcome, Settlement, TraceEvent, classify_harm};
use crate::units::Time;

const NAME: &str = "jobs.csv";

/// Watches a run and writes its jobs.
pub(super) struct JobFile<'r> {
    rows: JobWriter<File>,
    path: PathBuf,
    scenario: &'r Scenario,
    trouble: &'r Trouble,
}

impl<'r> JobFile<'r> {
    /// The file in `folder`, with no job yet.
    pub(super) fn new(
        folder: &Folder<'_>,
        scenario: &'r Scenario,
        trouble: &'r Trouble,
    ) -> Result<Self, Failure> {
        let path = folder.final_path(NAME);
        let rows = JobWriter::with_causes(folder.create(NAME)?)
            .map_err(|error| Failure::writing(&path, error))?;
        Ok(Self { rows, path, scenario, trouble })
    }

    /// There will be no more.
    pub(super) fn finish(self) -> Result<(), Failure> {
        self.rows.finish().map_err(|error| Failure::writing(&self.path, error))
    }

    fn write(
        &mut self,
        now: Time,
        settlement: &Settlement,
        reckoning: &LatencyBreakdown,
    ) -> ::csv::Result<()> {
        let path = |part| self.scenario.component(part).path();
        let harm = classify_harm(settlement, reckoning, self.scenario.late_after);
        let causes = JobCauses {
            due_s: reckoning.due.as_secs_f64(),
            stored_s: settlement.stored.map(Time::as_secs_f64),
            reason: harm.map(|(_, reason)| reason.name()),
            failed_part: harm.and(reckoning.failed_part).map(path),
            outage_delay_s: reckoning.spent.on(Cause::Down).as_secs_f64(),
            delayed_by: reckoning.outage.map(|outage| path(outage.part)),
        };
        let job = JobRow {
            job: settlement.job.0,
            direction: settlement.direction.name(),
            terminal: &self.scenario.terminals[settlement.terminal.index()].name,
            server: &self.scenario.servers[settlement.home.index()].name,
            pages: settlement.pages,
            arrived_s: settlement.arrived.as_secs_f64(),
            ended_s: settlement.outcome.map(|_| now.as_secs_f64()),
            outcome: match settlement.outcome {
                Some(Outcome::Delivered) => "delivered",
                Some(Outcome::Refused) => "refused",
                Some(Outcome::Abandoned) => "abandoned",
                Some(Outcome::Lost) => "lost",
                None => "in_flight",
            },
            dials: settlement.dials,
        };
        self.rows.write_with_causes(&job, &causes)
    }
}

impl Observer for JobFile<'_> {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn reckon(&mut self, now: Time, settlement: &Settlement, reckoning: &LatencyBreakdown) {
        if let Err(error) = self.write(now, settlement, reckoning) {
            let failure = Failure::writing(&self.path, error);
            self.trouble.borrow_mut().get_or_insert(failure);
        }
    }
}
