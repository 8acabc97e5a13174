//! Checks liveness invariants for protocols that [declare](crate::protocol::Guarantees) them:
//! progress that stays possible must eventually happen. The run is sampled at fixed intervals. A
//! violation is reported only if its condition holds at every sample throughout a grace period.
//! Each grace period is long enough for the timeouts that could delay that progress in a generated
//! run. Peers with very slow disks or skewed clocks are ignored, and time outside a fax's send window
//! does not count.
//!
//! A job's owner is the server responsible for it, its mirror is the peer that stores its second
//! copy, and a helper is a peer to which the owner has handed it over.

use std::collections::BTreeMap;

use super::coverage_points::{CoverageCounts, CoveragePoint};
use super::invariants::durability::lost_copy_count;
use super::invariants::incremental::SafetyChecker;
use super::invariants::starvation;
use super::invariants::waste::{NO_IDLE_LINE, SharedQueueMonitor};
use super::invariants::{self, ObservedRun};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Span, Time};
use crate::simulation::JobFacts;
use crate::verify::exemptions::{Exemption, ExemptionUses};
use crate::verify::invariants::to_result;
use crate::verify::invariants::{NO_JOB_LOST, Violation};
use crate::verify::own_marks::OwnMarks;

const DRAINS_END: &str = "every drain completes";
const RESTORES_COPIES: &str = "lost copies are restored";
const SHARES_RESOURCES: &str = "no fax starves while a peer is idle";

const SAMPLE_INTERVAL: Span = Span::from_secs(60);
/// How long a job may wait although a peer could take it. A helper asks for a line again after the
/// `check-after` setting, which generated plans keep within 15 minutes. The helper's clock may run
/// at half speed, which makes that 30 minutes. The rest is a margin.
const STARVATION_GRACE: Span = Span::from_secs(45 * 60);
/// How long a job may lack a copy that could be made. A dead peer may be detected only after
/// `check-after`, and the job may then need a new owner and a new copy.
const RESTORATION_GRACE: Span = Span::from_secs(90 * 60);
/// How long a server may keep draining although it could finish. A draining server first finishes
/// redialling the faxes that it sends for peers. That can take an hour by its own clock, which may
/// run at half speed.
const DRAIN_GRACE: Span = Span::from_secs(150 * 60);

/// Samples a run and tracks how long each liveness condition has held.
#[derive(Debug, Default)]
pub(super) struct LivenessMonitor {
    pub(super) coverage: CoverageCounts,
    /// The situations that a custom protocol has reached.
    pub(super) own_marks: OwnMarks,
    pub(super) next_sample_at: Time,
    pub(super) exemptions: ExemptionUses,
    /// When each exempt wait began: for a resource, and for a new copy.
    excused_waits_since: BTreeMap<(JobId, Exemption), Time>,
    excused_copies_since: BTreeMap<(JobId, Exemption), Time>,
    /// When each wait began. The key is (job, server at which it waits, peer that could take it).
    starving_since: BTreeMap<(JobId, ServerId, ServerId), Time>,
    /// When each job entered its replication state. The key is (job, `true`) if the job has all its
    /// copies, or (job, `false`) if it lacks one that could be made.
    copy_state_since: BTreeMap<(JobId, bool), Time>,
    /// For each draining server: since when it could have finished.
    drainable_since: BTreeMap<ServerId, Time>,
    /// For each job: the number of copies that it had lost when it last had them all.
    copies_lost_at_restore: BTreeMap<JobId, u32>,
    shared_queue: SharedQueueMonitor,
    pub(super) safety: SafetyChecker,
}

/// Updates `since`, which maps each condition to the time since which it has held, so that it has
/// exactly the conditions in `true_now`. Returns those that have held for at least `grace`.
fn track_conditions<K: Ord + Copy>(
    since: &mut BTreeMap<K, Time>,
    true_now: Vec<K>,
    now: Time,
    grace: Span,
) -> Vec<K> {
    let previous = std::mem::take(since);
    for key in true_now {
        since.insert(key, previous.get(&key).copied().unwrap_or(now));
    }
    since.iter().filter(|(_, start)| now.since(**start) >= grace).map(|(key, _)| *key).collect()
}

impl LivenessMonitor {
    /// Checks the safety invariants, and the conditions that must be followed from event to event.
    pub(super) fn after_event(&mut self, run: &mut ObservedRun<'_>) -> Result<(), Violation> {
        self.safety.check_event(run, &mut self.exemptions)?;
        self.record_situations(run);
        if self.safety.has_scanned() || self.shared_queue.has_idle_server() {
            to_result(NO_IDLE_LINE, self.shared_queue.find_idle_line(run))?;
        }
        Ok(())
    }

    pub(super) fn record_situations(&mut self, run: &ObservedRun<'_>) {
        if let Some(protocol) = run.observer().custom_protocol {
            self.own_marks.record_situations(protocol, run.node_states());
        }
    }

    /// Takes the next sample. All events up to its time must have been handled.
    pub(super) fn sample(&mut self, run: &ObservedRun<'_>) -> Result<(), Violation> {
        let now = self.next_sample_at;
        self.next_sample_at = now + SAMPLE_INTERVAL;
        self.record_coverage(run);
        let guarantees = run.observer().guarantees;
        let is_stable =
            run.is_fault_free(now) && now.since(run.observer().last_change) > SAMPLE_INTERVAL;
        if guarantees.restores_copies && run.observer().copies > 1 {
            self.check_restored_jobs_survive(run)?;
            to_result(RESTORES_COPIES, self.find_unrestored_copy(run, now, is_stable))?;
        }
        if guarantees.drains_end {
            to_result(DRAINS_END, self.find_stuck_drain(run, now, is_stable))?;
        }
        if guarantees.shares_resources {
            to_result(SHARES_RESOURCES, self.find_starved_job(run, now))?;
        }
        Ok(())
    }

    fn record_coverage(&mut self, run: &ObservedRun<'_>) {
        if run.has_postponed_dials() {
            self.coverage.record(CoveragePoint::SendWindow);
        }
        // A fax counts as large if it fills at least three quarters of a disk.
        let fills_disk = |job: &JobFacts<'_>, server: ServerId| {
            let capacity = run.scenario().servers.get(server.index()).map(|it| it.disk);
            capacity.is_some_and(|capacity| run.bitmap_size(job.id).get() * 4 >= capacity.get() * 3)
        };
        if run.jobs().any(|job| job.whole_at.iter().any(|&server| fills_disk(&job, server))) {
            self.coverage.record(CoveragePoint::LargeFax);
        }
    }

    /// Checks that restoring a job's copies also restores its fault tolerance: afterwards, the job
    /// may be lost only once as many further disks have failed as a job has copies.
    pub(super) fn check_restored_jobs_survive(
        &mut self,
        run: &ObservedRun<'_>,
    ) -> Result<(), Violation> {
        to_result(NO_JOB_LOST, self.find_loss_after_restore(run))
    }

    /// Describes a job that was lost too soon after its copies were restored, if any. Also records
    /// coverage if a restored job has survived a further disk loss.
    fn find_loss_after_restore(&mut self, run: &ObservedRun<'_>) -> Option<String> {
        let observer = run.observer();
        let must_survive = |job: &JobId| {
            self.copies_lost_at_restore.get(job).is_some_and(|&lost_at_restore| {
                lost_copy_count(run, *job) - lost_at_restore < observer.copies
            })
        };
        let is_gone = |job: &JobFacts<'_>| {
            job.outcome.is_none()
                && invariants::durability::has_no_copy(run, job)
                && !run.is_result_in_transit(job.id)
        };
        let gone_jobs = run.jobs().filter(is_gone).map(|job| job.id);
        let lost_job = gone_jobs.chain(observer.lost_jobs.iter().copied()).find(must_survive);
        let has_survived_further_disk_loss = |job: JobFacts<'_>| {
            let lost_at_restore = self.copies_lost_at_restore.get(&job.id);
            job.outcome.is_none()
                && lost_at_restore.is_some_and(|&lost_at_restore| {
                    lost_at_restore > 0 && lost_at_restore < lost_copy_count(run, job.id)
                })
        };
        if run.jobs().any(has_survived_further_disk_loss) {
            self.coverage.record(CoveragePoint::SecondDeath);
        }
        lost_job.map(|job| format!("job {} was lost after its copies had been restored", job.0))
    }

    /// Describes a job that has lacked a copy for too long, if any. Also records which jobs have
    /// had all their copies for the grace period. `is_stable` means that no fault is active and
    /// that no fault or drain has just begun or ended.
    fn find_unrestored_copy(
        &mut self,
        run: &ObservedRun<'_>,
        now: Time,
        is_stable: bool,
    ) -> Option<String> {
        let observer = run.observer();
        let mut excused = Vec::new();
        // Returns the job's key in `copy_state_since`, or `None` if it lacks a copy that cannot be
        // made.
        let copy_state = |job: JobFacts<'_>| {
            let holders = || job.whole_at.iter().copied().filter(|&it| run.is_responsive(it));
            if holders().count() as u32 >= observer.copies {
                return Some((job.id, true));
            }
            // If the job has no owner, a holder of a copy is expected to become one, but only with
            // at-least-once delivery (`may_doubt`). With at-most-once delivery, a mirror waits for
            // a dead owner until the fax is due, and then abandons the fax.
            let owner =
                run.owner_of(job.id).or_else(|| holders().next().filter(|_| observer.may_doubt))?;
            let holder = holders().next()?;

            let could_take = |peer: ServerId| {
                peer != holder
                    && run.are_connected(now, holder, peer)
                    && (peer == owner || run.peers_of(owner).contains(&peer))
                    && run.has_spare_space(peer, run.bitmap_size(job.id))
            };
            run.peers_of(holder).into_iter().find(|&peer| could_take(peer))?;
            let exemption = starvation::at_most_once_exemption(run, job.id, owner);
            let exemption = exemption
                .filter(|&cause| cause == Exemption::HeldInDoubt || run.has_restarted(owner))
                .or((!run.has_fast_disk(holder)).then_some(Exemption::SlowDisk));
            excused.extend(exemption.map(|exemption| (job.id, exemption)));
            exemption.is_none().then_some((job.id, false))
        };
        let unsettled = run.jobs().filter(|job| is_stable && job.accepted && job.outcome.is_none());
        let persistent = track_conditions(
            &mut self.copy_state_since,
            unsettled.filter_map(copy_state).collect(),
            now,
            RESTORATION_GRACE,
        );
        for (job, exemption) in
            track_conditions(&mut self.excused_copies_since, excused, now, RESTORATION_GRACE)
        {
            self.exemptions.excuse(job, Some(exemption));
        }
        for (job, has_all_copies) in persistent {
            if !has_all_copies {
                return Some(format!(
                    "job {} still has one copy, although a peer has space for another",
                    job.0
                ));
            }
            self.copies_lost_at_restore.insert(job, lost_copy_count(run, job));
        }
        None
    }

    /// Describes a server that has kept draining for too long although its peers could take its
    /// jobs, if any.
    fn find_stuck_drain(
        &mut self,
        run: &ObservedRun<'_>,
        now: Time,
        is_stable: bool,
    ) -> Option<String> {
        let could_finish = |&server: &ServerId| {
            let total_size = run
                .jobs()
                .filter(|job| run.stores_any_of(server, job.id))
                .map(|job| run.bitmap_size(job.id))
                .sum();
            let has_capacity = |peer: &ServerId| {
                run.has_spare_space(*peer, total_size) && run.has_spare_line(*peer)
            };
            let peers = run.peers_of(server);
            // Require one such peer per copy. With two copies, a single remaining peer is not
            // enough, because it would have nowhere to put the second copy of a new job.
            peers.iter().filter(|peer| has_capacity(peer)).count() as u32 >= run.observer().copies
        };
        let servers = (0..run.scenario().servers.len()).map(ServerId::from);
        let draining =
            servers.filter(|&it| is_stable && run.is_draining(it) && run.is_responsive(it));
        let server = *track_conditions(
            &mut self.drainable_since,
            draining.filter(could_finish).collect(),
            now,
            DRAIN_GRACE,
        )
        .first()?;
        Some(format!(
            "{} has not finished draining, although its peers have free lines and space",
            run.name_of(server)
        ))
    }

    /// Describes a job that has waited too long for a resource although a peer could have helped,
    /// if any.
    fn find_starved_job(&mut self, run: &ObservedRun<'_>, now: Time) -> Option<String> {
        let mut waiting = Vec::new();
        let mut excused = Vec::new();
        for job in run.jobs() {
            let Some(wait) = starvation::Wait::of(run, job, now) else { continue };
            let helpers = wait.possible_helpers();
            if !helpers.is_empty()
                && let Some(exemption) = wait.exemption()
            {
                excused.push((job.id, exemption));
            } else {
                waiting.extend(helpers.into_iter().map(|peer| (job.id, wait.server, peer)));
            }
        }
        for (job, exemption) in
            track_conditions(&mut self.excused_waits_since, excused, now, STARVATION_GRACE)
        {
            self.exemptions.excuse(job, Some(exemption));
        }
        let (job, server, peer) =
            *track_conditions(&mut self.starving_since, waiting, now, STARVATION_GRACE).first()?;
        let server = run.name_of(server);
        let peer = run.name_of(peer);
        Some(format!(
            "job {} waits at {server}, although {peer} had the capacity for it throughout",
            job.0
        ))
    }
}
