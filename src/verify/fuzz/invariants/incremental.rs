//! Checks the safety invariants after each event, at a cost that does not grow with the backlog.
//!
//! Only the jobs that the event has touched are checked, and all jobs after a failure, a repair or a drain.
//! Waste is a lasting state that takes a scan of the waiting faxes to find, so a large backlog is scanned
//! only every few events.

use super::{CheckScope, ObservedRun, check_scope, durability};
use crate::base::ids::JobId;
use crate::verify::exemptions::ExemptionUses;
use crate::verify::invariants::Violation;

/// The mean number of jobs that the scans for waste may look at for each event.
const SCANNED_JOBS_PER_EVENT: u64 = 25;

/// With up to this many jobs, waste is looked for after every event.
const ALWAYS_SCANNED_JOBS: u64 = 100;

#[derive(Debug, Default)]
pub(in crate::verify::fuzz) struct SafetyChecker {
    /// The jobs of the latest check.
    jobs: Vec<JobId>,
    /// The open jobs of which no copy remains. Such a job is lost as soon as its result is no longer in
    /// transit, which does not touch it.
    jobs_without_copy: Vec<JobId>,
    /// The lengths that the observer's lists had at the latest check.
    known_lost: usize,
    known_unreported: usize,
    known_doubts: usize,
    known_changes: u64,
    events_since_scan: u64,
}

impl SafetyChecker {
    /// Checks the state after an event, and adds the exemptions that it needs to `uses`.
    pub(in crate::verify::fuzz) fn check_event(
        &mut self,
        run: &mut ObservedRun<'_>,
        uses: &mut ExemptionUses,
    ) -> Result<(), Violation> {
        run.take_changed_jobs(&mut self.jobs);
        let observer = run.observer();
        let has_site_changed = self.known_changes != observer.change_count;
        if has_site_changed {
            self.jobs.extend(run.jobs().map(|job| job.id));
        }
        self.jobs.append(&mut self.jobs_without_copy);
        self.jobs.extend(&observer.doubts[self.known_doubts..]);
        self.jobs.sort_unstable();
        self.jobs.dedup();

        self.events_since_scan += 1;
        let job_count = run.job_count();
        if has_site_changed
            || job_count <= ALWAYS_SCANNED_JOBS
            || job_count <= self.events_since_scan * SCANNED_JOBS_PER_EVENT
        {
            self.events_since_scan = 0;
        }
        let scope = CheckScope {
            jobs: Some(&self.jobs),
            known_lost: self.known_lost,
            known_unreported: self.known_unreported,
            includes_waste: self.has_scanned(),
        };
        check_scope(run, &scope, uses)?;

        for job in self.jobs.iter().filter_map(|&id| run.job_facts(id)) {
            if durability::depends_on_result(run, &job) {
                self.jobs_without_copy.push(job.id);
            }
        }
        self.known_lost = observer.lost_jobs.len();
        self.known_unreported = observer.unreported_jobs.len();
        self.known_doubts = observer.doubts.len();
        self.known_changes = observer.change_count;
        Ok(())
    }

    /// Returns whether the latest check has looked for waste.
    pub(in crate::verify::fuzz) const fn has_scanned(&self) -> bool {
        self.events_since_scan == 0
    }

    /// Checks all jobs, at the end of a run.
    pub(in crate::verify::fuzz) fn check_all(
        run: &ObservedRun<'_>,
        uses: &mut ExemptionUses,
    ) -> Result<(), Violation> {
        check_scope(run, &CheckScope::EVERYTHING, uses)
    }
}
