//! Checks liveness invariants for protocols that [declare](crate::protocol::Guarantees) them:
//! progress that stays possible must eventually happen. The run is sampled at fixed intervals. A
//! violation is reported only if its condition holds at every sample throughout a grace period.
//! Each grace period is long enough for the timeouts that could delay that progress in a generated
//! run.
//!
//! A job's owner is the server responsible for it, its mirror is the peer that stores its second
//! copy, and a helper is a peer to which the owner has handed it over.

use std::collections::BTreeMap;

use super::coverage_points::{CoverageCounts, Situation};
use super::invariants::waste::{NO_IDLE_LINE, SharedQueueMonitor};
use super::invariants::{self, ObservedRun};
use crate::ids::{JobId, ServerId};
use crate::simulation::JobFacts;
use crate::units::{Span, Time};
use crate::verify::invariants::{NO_JOB_LOST, Violation};

const DRAINS_END: &str = "every drain comes to an end";
const RESTORES_COPIES: &str = "lost copies are restored";
const SHARES_RESOURCES: &str = "no fax starves beside an idle peer";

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
    pub(super) next_sample_at: Time,
    /// When each wait began. The key is (job, server at which it waits, peer that could take it).
    starving_since: BTreeMap<(JobId, ServerId, ServerId), Time>,
    /// When each job entered its replication state. The key is (job, `true`) if the job has all its
    /// copies, or (job, `false`) if it lacks one that could be made.
    copy_state_since: BTreeMap<(JobId, bool), Time>,
    /// For each draining server: since when it could have finished.
    drainable_since: BTreeMap<ServerId, Time>,
    /// For each job: the number of disks lost when it was last known to have all its copies.
    disks_lost_at_restore: BTreeMap<JobId, u32>,
    shared_queue: SharedQueueMonitor,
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

/// Returns whether `job` is in doubt (it is unknown whether it was delivered) under at-most-once
/// delivery. Such a job must not be sent again, so it waits for a server that knows the result, or
/// is abandoned.
fn is_blocked_in_doubt(run: &ObservedRun<'_>, job: JobId) -> bool {
    // `may_doubt` means that delivery is at-least-once.
    !run.observer().may_doubt && run.observer().in_doubt.contains(&job)
}

fn to_result(invariant: &'static str, description: Option<String>) -> Result<(), Violation> {
    description.map_or(Ok(()), |description| Err(Violation { law: invariant, what: description }))
}

impl LivenessMonitor {
    /// Checks the conditions that must be followed from event to event.
    pub(super) fn after_event(&mut self, run: &ObservedRun<'_>) -> Result<(), Violation> {
        to_result(NO_IDLE_LINE, self.shared_queue.find_idle_line(run))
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
            self.coverage.record_situation(Situation::SendWindow);
        }
        // A fax counts as large if it fills at least three quarters of a disk.
        let fills_disk = |job: &JobFacts<'_>, server: ServerId| {
            let capacity = run.scenario().servers.get(server.index()).map(|it| it.storage);
            capacity.is_some_and(|capacity| run.bitmap_size(job.id).get() * 4 >= capacity.get() * 3)
        };
        if run.jobs().any(|job| job.whole_at.iter().any(|&server| fills_disk(&job, server))) {
            self.coverage.record_situation(Situation::LargeFax);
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
        let (observer, disks_lost) = (run.observer(), invariants::durability::lost_disk_count(run));
        let must_survive = |job: &JobId| {
            self.disks_lost_at_restore
                .get(job)
                .is_some_and(|&lost_at_restore| disks_lost - lost_at_restore < observer.copies)
        };
        let is_gone = |job: &JobFacts<'_>| {
            job.outcome.is_none()
                && invariants::durability::has_no_copy(run, job)
                && !run.is_result_in_transit(job.id)
        };
        let gone_jobs = run.jobs().filter(is_gone).map(|job| job.id);
        let lost_job = gone_jobs.chain(observer.lost_jobs.iter().copied()).find(must_survive);
        let has_survived_further_disk_loss = |job: JobFacts<'_>| {
            let lost_at_restore = self.disks_lost_at_restore.get(&job.id);
            job.outcome.is_none()
                && lost_at_restore.is_some_and(|&lost_at_restore| {
                    lost_at_restore > 0 && lost_at_restore < disks_lost
                })
        };
        if run.jobs().any(has_survived_further_disk_loss) {
            self.coverage.record_situation(Situation::SecondDeath);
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
            // Under at-most-once delivery, a restarted owner does nothing but wait for a dead peer.
            let has_dead_peer = !run.peers_of(owner).into_iter().all(|it| run.is_responsive(it));
            if !observer.may_doubt && has_dead_peer && run.has_restarted(owner) {
                return None;
            }
            let could_take = |peer: ServerId| {
                peer != holder
                    && run.are_connected(now, holder, peer)
                    && (peer == owner || run.peers_of(owner).contains(&peer))
                    && run.has_spare_space(peer, run.bitmap_size(job.id))
            };
            run.peers_of(holder).into_iter().any(could_take).then_some((job.id, false))
        };
        let unsettled = run.jobs().filter(|job| {
            is_stable && job.accepted && job.outcome.is_none() && !is_blocked_in_doubt(run, job.id)
        });
        let persistent = track_conditions(
            &mut self.copy_state_since,
            unsettled.filter_map(copy_state).collect(),
            now,
            RESTORATION_GRACE,
        );
        for (job, has_all_copies) in persistent {
            if !has_all_copies {
                return Some(format!(
                    "job {} still has one copy, although a peer has space for another",
                    job.0
                ));
            }
            self.disks_lost_at_restore.insert(job, invariants::durability::lost_disk_count(run));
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
        for job in run.jobs().filter(|_| run.are_lans_healthy()) {
            let Some(server) = run
                .server_lacking_resource(job.id)
                .filter(|&it| run.is_responsive(it) && run.has_fast_disk(it))
                // A former owner may have recorded the wait before it gave the job up.
                .filter(|it| !job.accepted || job.whole_at.contains(it))
                .filter(|&it| {
                    run.observer().copies == 1
                        || run.owner_of(job.id).is_none_or(|owner| owner == it)
                })
            else {
                continue;
            };
            // After the owner has restarted, or after a refusal, the owner must ask its mirror
            // whether the fax has been taken over. It cannot proceed while the mirror is
            // unreachable.
            let can_reach_mirror = |owner| {
                run.mirror_of(owner, job.id).is_none_or(|it| run.are_connected(now, owner, it))
            };
            // Without failover, a client waits for its own server to return to service, even if
            // peers have capacity.
            let is_turned_away = !run.scenario().failover
                && run.is_draining(server)
                && !job.accepted
                && !job.whole_at.contains(&server);
            // Under at-most-once delivery, a restarted owner waits for a dead peer that may have
            // taken the fax over.
            let may_await_dead_peer = job.accepted
                && !run.observer().may_doubt
                && run.observer().copies > 1
                && !run.peers_of(server).into_iter().all(|it| run.is_responsive(it));
            // A claim waits for every live peer, even one that neither the LAN nor a call reaches.
            let is_out_of_reach = |peer| {
                run.is_responsive(peer)
                    && !run.are_connected(now, server, peer)
                    && !(run.can_probe_by_call(server, peer)
                        && run.can_probe_by_call(peer, server)
                        && run.has_channels_between(server, peer))
            };
            // Without a trunk, a server may be unable to establish that a peer is dead.
            let is_unconfirmed = |peer| !run.is_responsive(peer) && !run.has_working_trunk(server);
            let may_await_vote = run.observer().copies > 1
                && run
                    .peers_of(server)
                    .into_iter()
                    .any(|it| is_out_of_reach(it) || is_unconfirmed(it));
            if is_blocked_in_doubt(run, job.id)
                || may_await_dead_peer
                || may_await_vote
                || is_turned_away
                || job.accepted && !run.owner_of(job.id).is_none_or(can_reach_mirror)
            {
                continue;
            }
            let octets = run.bitmap_size(job.id);
            let can_store_at = |sender: ServerId, peer: ServerId| {
                run.has_spare_space(peer, octets) && run.are_connected(now, sender, peer)
            };
            let can_make_second_copy = |owner: ServerId| {
                run.observer().copies == 1
                    || run.peers_of(owner).into_iter().any(|it| can_store_at(owner, it))
            };
            let could_help = |&peer: &ServerId| {
                can_store_at(server, peer)
                    && if job.accepted {
                        // A helper never hands a fax back to its owner, or to a server that is not
                        // one of the owner's peers.
                        let is_owners_peer = |owner| run.peers_of(owner).contains(&peer);
                        run.has_spare_line(peer)
                            && run.is_in_send_window(job.id, now)
                            && run.owner_of(job.id).is_none_or(is_owners_peer)
                    } else {
                        job.whole_at.contains(&server)
                            || can_make_second_copy(peer) && run.can_call(peer)
                    }
            };
            let peers = run.peers_of(server).into_iter().filter(could_help);
            waiting.extend(peers.map(|peer| (job.id, server, peer)));
        }
        let (job, server, peer) =
            *track_conditions(&mut self.starving_since, waiting, now, STARVATION_GRACE).first()?;
        let (server, peer) = (run.name_of(server), run.name_of(peer));
        Some(format!(
            "job {} waits at {server}, although {peer} had the capacity for it throughout",
            job.0
        ))
    }
}
