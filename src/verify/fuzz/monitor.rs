//! Invariants about progress, for protocols that [declare](crate::protocol::Guarantees) them: something that could happen all the
//! time must happen in the end. The run is sampled at fixed intervals, and a condition has to hold at every sample for a grace period
//! that is longer than all timeouts of a drawn run together.

use std::collections::BTreeMap;

use super::laws::{self, Run};
use super::marks::{Marks, Situation};
use crate::ids::{JobId, ServerId};
use crate::simulation::JobFacts;
use crate::units::{Span, Time};
use crate::verify::invariants::{NONE_IS_LOST, Violation};

const DRAINS_END: &str = "every drain comes to an end";
const RESTORES_COPIES: &str = "lost copies are restored";
const SHARES_RESOURCES: &str = "no fax starves beside an idle peer";

const BETWEEN_SAMPLES: Span = Span::from_secs(60);
/// A helper asks for a line again after `check-after`: 15 minutes at most, by a clock of half the speed.
const STARVATION: Span = Span::from_secs(45 * 60);
/// A dead peer may be noticed only after `check-after`, and then a new owner and a new copy may be needed.
const RESTORATION: Span = Span::from_secs(90 * 60);
/// A server finishes the redials of faxes that it sends for peers, which can take an hour, by a clock of half the speed.
const DRAIN: Span = Span::from_secs(150 * 60);

/// Follows a run.
#[derive(Debug, Default)]
pub(super) struct Monitor {
    pub(super) marks: Marks,
    /// The time of the next sample.
    pub(super) next: Time,
    /// Since when a job has waited at one server while this peer could have helped.
    starving: BTreeMap<(JobId, ServerId, ServerId), Time>,
    /// Since when a job has lacked a copy that could be made, or has had all its copies.
    copies: BTreeMap<(JobId, bool), Time>,
    /// Since when a server could have finished its drain.
    draining: BTreeMap<ServerId, Time>,
    /// How many storages had been lost when a job last had all its copies for certain.
    restored_after: BTreeMap<JobId, u32>,
}

/// Keeps the start times of the conditions that still hold, and returns those that have held for `grace`.
fn track<K: Ord + Copy>(
    since: &mut BTreeMap<K, Time>,
    holding: Vec<K>,
    now: Time,
    grace: Span,
) -> Vec<K> {
    let before = std::mem::take(since);
    for key in holding {
        since.insert(key, before.get(&key).copied().unwrap_or(now));
    }
    since.iter().filter(|(_, start)| now.since(**start) >= grace).map(|(key, _)| *key).collect()
}

/// At most once, a fax that may have been sent waits for whoever can tell, and is then given up.
fn is_on_hold(run: &Run<'_>, job: JobId) -> bool {
    !run.observer().may_doubt && run.observer().in_doubt.contains(&job)
}

fn verdict(law: &'static str, what: Option<String>) -> Result<(), Violation> {
    what.map_or(Ok(()), |what| Err(Violation { law, what }))
}

impl Monitor {
    /// Takes the next sample. All events until its time have been handled.
    pub(super) fn sample(&mut self, run: &Run<'_>) -> Result<(), Violation> {
        let now = self.next;
        self.next = now + BETWEEN_SAMPLES;
        self.mark(run);
        let guarantees = run.observer().guarantees;
        let is_calm =
            run.is_fault_free(now) && now.since(run.observer().last_change) > BETWEEN_SAMPLES;
        if guarantees.restores_copies && run.observer().copies > 1 {
            self.check_losses(run)?;
            verdict(RESTORES_COPIES, self.unrestored(run, now, is_calm))?;
        }
        if guarantees.drains_end {
            verdict(DRAINS_END, self.endless_drain(run, now, is_calm))?;
        }
        if guarantees.shares_resources {
            verdict(SHARES_RESOURCES, self.starved(run, now))?;
        }
        Ok(())
    }

    fn mark(&mut self, run: &Run<'_>) {
        if run.has_postponed_dials() {
            self.marks.meet(Situation::SendWindow);
        }
        let fills = |job: &JobFacts<'_>, server: ServerId| {
            let disk = run.scenario().servers.get(server.index()).map(|it| it.storage);
            disk.is_some_and(|disk| run.bitmap_size(job.id).get() * 4 >= disk.get() * 3)
        };
        if run.jobs().any(|job| job.whole_at.iter().any(|&server| fills(&job, server))) {
            self.marks.meet(Situation::LargeFax);
        }
    }

    /// No job that had all its copies again is lost with fewer storages than these.
    pub(super) fn check_losses(&mut self, run: &Run<'_>) -> Result<(), Violation> {
        verdict(NONE_IS_LOST, self.lost_after_restoration(run))
    }

    fn lost_after_restoration(&mut self, run: &Run<'_>) -> Option<String> {
        let (watch, storages_lost) = (run.observer(), laws::kept::storages_lost(run));
        let must_be_kept = |job: &JobId| {
            self.restored_after
                .get(job)
                .is_some_and(|&before| storages_lost - before < watch.copies)
        };
        let is_gone = |job: &JobFacts<'_>| {
            job.outcome.is_none()
                && laws::kept::nobody_has(run, job)
                && !run.is_result_in_transit(job.id)
        };
        let gone = run.jobs().filter(is_gone).map(|job| job.id);
        let job = gone.chain(watch.all_lost.iter().copied()).find(must_be_kept);
        let has_survived = |job: JobFacts<'_>| {
            let before = self.restored_after.get(&job.id);
            job.outcome.is_none()
                && before.is_some_and(|&before| before > 0 && before < storages_lost)
        };
        if run.jobs().any(has_survived) {
            self.marks.meet(Situation::SecondDeath);
        }
        job.map(|job| format!("job {} was lost after its copies had been restored", job.0))
    }

    fn unrestored(&mut self, run: &Run<'_>, now: Time, is_calm: bool) -> Option<String> {
        let watch = run.observer();
        let state = |job: JobFacts<'_>| {
            let holders = || job.whole_at.iter().copied().filter(|&it| run.is_responsive(it));
            if holders().count() as u32 >= watch.copies {
                return Some((job.id, true));
            }
            // At most once, a mirror waits for a dead owner until the fax is due, and then gives it up.
            let owner =
                run.owner_of(job.id).or_else(|| holders().next().filter(|_| watch.may_doubt))?;
            let holder = holders().next()?;
            let could_take = |peer: ServerId| {
                peer != holder
                    && run.are_connected(now, holder, peer)
                    && (peer == owner || run.peers_of(owner).contains(&peer))
                    && run.has_spare_space(peer, run.bitmap_size(job.id))
            };
            run.peers_of(holder).into_iter().any(could_take).then_some((job.id, false))
        };
        let open = run.jobs().filter(|job| {
            is_calm && job.accepted && job.outcome.is_none() && !is_on_hold(run, job.id)
        });
        let lasting = track(&mut self.copies, open.filter_map(state).collect(), now, RESTORATION);
        for (job, has_all) in lasting {
            if !has_all {
                return Some(format!(
                    "job {} still has one copy, although a peer has space for another",
                    job.0
                ));
            }
            self.restored_after.insert(job, laws::kept::storages_lost(run));
        }
        None
    }

    fn endless_drain(&mut self, run: &Run<'_>, now: Time, is_calm: bool) -> Option<String> {
        let could_end = |&server: &ServerId| {
            let all = run
                .jobs()
                .filter(|job| run.stores_any_of(server, job.id))
                .map(|job| run.bitmap_size(job.id))
                .sum();
            let can_help =
                |peer: &ServerId| run.has_spare_space(*peer, all) && run.has_spare_line(*peer);
            let peers = run.peers_of(server);
            // With only one peer left, nothing new has a second copy.
            peers.iter().filter(|peer| can_help(peer)).count() as u32 >= run.observer().copies
        };
        let servers = (0..run.scenario().servers.len()).map(ServerId::from);
        let draining =
            servers.filter(|&it| is_calm && run.is_draining(it) && run.is_responsive(it));
        let server =
            *track(&mut self.draining, draining.filter(could_end).collect(), now, DRAIN).first()?;
        Some(format!(
            "{} has not finished draining, although its peers have free lines and space",
            run.name_of(server)
        ))
    }

    fn starved(&mut self, run: &Run<'_>, now: Time) -> Option<String> {
        let mut waiting = Vec::new();
        for job in run.jobs().filter(|_| run.are_lans_healthy()) {
            let Some(server) = run
                .server_lacking_resource(job.id)
                .filter(|&it| run.is_responsive(it) && run.has_fast_disk(it))
            else {
                continue;
            };
            // After a restart or a refusal, only its mirror can tell an owner whether the fax is still its own.
            let hears_mirror = |owner| {
                run.mirror_of(owner, job.id).is_none_or(|it| run.are_connected(now, owner, it))
            };
            // Without failover, a client waits for its server to be back in service, whatever the peers have.
            let is_turned_away = !run.scenario().failover
                && run.is_draining(server)
                && !job.accepted
                && !job.whole_at.contains(&server);
            if is_on_hold(run, job.id)
                || is_turned_away
                || job.accepted && !run.owner_of(job.id).is_none_or(hears_mirror)
            {
                continue;
            }
            let octets = run.bitmap_size(job.id);
            let has_space = |one: ServerId, peer: ServerId| {
                run.has_spare_space(peer, octets) && run.are_connected(now, one, peer)
            };
            let can_copy = |owner: ServerId| {
                run.observer().copies == 1
                    || run.peers_of(owner).into_iter().any(|it| has_space(owner, it))
            };
            let could_help = |&peer: &ServerId| {
                has_space(server, peer)
                    && if job.accepted {
                        // A helper gives no fax back to its owner, nor on to a server that is no peer of the owner.
                        let is_owners_peer = |owner| run.peers_of(owner).contains(&peer);
                        run.has_spare_line(peer)
                            && run.is_in_send_window(job.id, now)
                            && run.owner_of(job.id).is_none_or(is_owners_peer)
                    } else {
                        job.whole_at.contains(&server) || can_copy(peer) && run.can_call(peer)
                    }
            };
            let peers = run.peers_of(server).into_iter().filter(could_help);
            waiting.extend(peers.map(|peer| (job.id, server, peer)));
        }
        let (job, server, peer) = *track(&mut self.starving, waiting, now, STARVATION).first()?;
        let (server, peer) = (run.name_of(server), run.name_of(peer));
        Some(format!(
            "job {} waits at {server}, although {peer} had the capacity for it throughout",
            job.0
        ))
    }
}
