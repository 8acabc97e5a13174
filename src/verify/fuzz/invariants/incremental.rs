//! Checks the safety invariants after each event, at a cost that grows neither with the backlog nor with
//! the number of servers.
//!
//! Only the jobs that the event has touched are checked, and all jobs after a failure, a repair or a drain.
//! Waste is a lasting state that takes a scan of the waiting faxes to find, so a large backlog is scanned
//! only every few events. The scan leaves out the servers at which no fax waits.

use std::collections::BTreeSet;

use super::{CheckScope, ObservedRun, check_scope, durability, waste};
use crate::base::ids::{JobId, ServerId};
use crate::simulation::WaitFacts;
use crate::verify::exemptions::ExemptionUses;
use crate::verify::invariants::Violation;

/// The mean number of jobs that the scans for waste may look at for each event.
const SCANNED_JOBS_PER_EVENT: u64 = 25;

/// With up to this many jobs, waste is looked for after every event.
const ALWAYS_SCANNED_JOBS: u64 = 100;

/// Checks the safety invariants of one run, event by event.
#[derive(Debug, Default)]
pub struct SafetyChecker {
    /// The jobs of the latest check.
    jobs: Vec<JobId>,
    /// The open jobs of which no copy remains. Such a job is lost as soon as its result is no longer in
    /// transit, which does not touch it.
    jobs_without_copy: Vec<JobId>,
    /// The servers that the latest event has touched.
    servers: Vec<ServerId>,
    /// The servers at which a fax may wait for a line.
    queueing_servers: BTreeSet<ServerId>,
    /// The lengths that the observer's lists had at the latest check.
    known_lost: usize,
    known_unreported: usize,
    known_doubts: usize,
    known_changes: u64,
    events_since_scan: u64,
}

impl SafetyChecker {
    /// Checks the state after an event, and adds the exemptions that it needs to `uses`.
    pub fn check_event(
        &mut self,
        run: &mut ObservedRun<'_>,
        uses: &mut ExemptionUses,
    ) -> Result<(), Violation> {
        run.take_changed_jobs(&mut self.jobs);
        run.take_changed_servers(&mut self.servers);
        self.update_queueing_servers(run);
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
            queueing_servers: self.has_scanned().then_some(&self.queueing_servers),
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

    fn update_queueing_servers(&mut self, run: &ObservedRun<'_>) {
        let facts = WaitFacts::of(run);
        for &server in &self.servers {
            // The queue of a pool changes without touching the servers that could serve it.
            let is_queueing = server != run.scenario().queue_id()
                && (run.observer().is_pool || facts.may_have_faxes_awaiting_line(server));
            if is_queueing {
                self.queueing_servers.insert(server);
            } else {
                self.queueing_servers.remove(&server);
            }
        }
    }

    /// Returns the servers at which a fax may wait for a line.
    pub const fn queueing_servers(&self) -> &BTreeSet<ServerId> {
        &self.queueing_servers
    }

    /// Audits the accounts of the servers that the latest event has touched. Panics if they are wrong.
    pub(in crate::verify::fuzz) fn audit_event(&self, run: &ObservedRun<'_>) {
        run.audit(&self.servers);
    }

    /// Returns whether the latest check has looked for waste.
    pub(in crate::verify::fuzz) const fn has_scanned(&self) -> bool {
        self.events_since_scan == 0
    }

    /// Checks all jobs and servers, at the end of a run.
    pub fn check_all(run: &ObservedRun<'_>, uses: &mut ExemptionUses) -> Result<(), Violation> {
        let servers = waste::servers(run).collect();
        let scope = CheckScope {
            jobs: None,
            known_lost: 0,
            known_unreported: 0,
            queueing_servers: Some(&servers),
        };
        check_scope(run, &scope, uses)
    }
}
