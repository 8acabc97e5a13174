//! Tells whether a fax waits for a resource that a peer has to spare.

use super::ObservedRun;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Time;
use crate::simulation::JobFacts;
use crate::verify::exemptions::Exemption;

/// A fax that waits at a server for a line, a trunk, disk space or a second copy.
pub(in crate::verify::fuzz) struct Wait<'r, 's> {
    run: &'r ObservedRun<'s>,
    job: JobFacts<'r>,
    now: Time,
    pub(in crate::verify::fuzz) server: ServerId,
}

/// Returns why `at-most-once` delivery may keep `job` waiting at `server`.
pub(in crate::verify::fuzz) fn at_most_once_exemption(
    run: &ObservedRun<'_>,
    job: JobId,
    server: ServerId,
) -> Option<Exemption> {
    let observer = run.observer();
    if observer.may_doubt {
        return None;
    }
    if observer.in_doubt.contains(&job) {
        return Some(Exemption::HeldInDoubt);
    }
    let has_dead_peer = run.peers_of(server).into_iter().any(|peer| !run.is_responsive(peer));
    (observer.copies > 1 && has_dead_peer && observer.ledger.may_need_takeover(job))
        .then_some(Exemption::AwaitsDeadPeer)
}

impl<'r, 's> Wait<'r, 's> {
    pub(in crate::verify::fuzz) fn of(
        run: &'r ObservedRun<'s>,
        job: JobFacts<'r>,
        now: Time,
    ) -> Option<Self> {
        let server = run.server_lacking_resource(job.id)?;
        // A former owner may have recorded the wait before it gave the job up.
        let has_job = (!job.accepted || job.whole_at.contains(&server))
            && (run.observer().copies == 1
                || run.owner_of(job.id).is_none_or(|owner| owner == server));
        (has_job && run.is_responsive(server) && !run.is_result_in_transit(job.id))
            .then_some(Self { run, job, now, server })
    }

    pub(in crate::verify::fuzz) fn possible_helpers(&self) -> Vec<ServerId> {
        let mut peers = self.run.peers_of(self.server);
        peers.retain(|&peer| self.can_store_at(self.server, peer) && self.could_help(peer));
        peers
    }

    fn reaches(&self, from: ServerId, to: ServerId) -> bool {
        self.run.are_connected(self.now, from, to) && self.run.has_clear_path(from, to)
    }

    fn can_store_at(&self, sender: ServerId, peer: ServerId) -> bool {
        self.run.has_spare_space(peer, self.run.bitmap_size(self.job.id))
            && self.reaches(sender, peer)
    }

    fn could_help(&self, peer: ServerId) -> bool {
        let Self { run, job, now, server } = *self;
        if job.accepted {
            // A helper never hands a fax back to its owner, or to a server that is not its peer.
            return run.has_spare_line(peer)
                && run.is_in_send_window(job.id, now)
                && run.owner_of(job.id).is_none_or(|owner| run.peers_of(owner).contains(&peer));
        }
        let could_accept = run.observer().copies == 1
            || run.peers_of(peer).into_iter().any(|mirror| self.can_store_at(peer, mirror));
        job.whole_at.contains(&server)
            || could_accept && run.can_call(peer) && run.does_sender_reach(job.id, peer)
    }

    /// Returns whether a vote of `peer` can neither reach `server` over the LAN nor be done without.
    fn blocks_votes(&self, server: ServerId, peer: ServerId) -> bool {
        let run = self.run;
        if !run.is_responsive(peer) {
            // Under `at-most-once`, only a call can show that a peer is dead.
            return !run.has_working_trunk(server)
                || !run.observer().may_doubt && !run.can_call(server);
        }
        !self.reaches(server, peer)
    }

    /// Returns whether the server lacks a vote or, if the fax has no owner, a holder that may claim it.
    fn lacks_vote(&self) -> bool {
        let Self { run, job, server, .. } = *self;
        let is_ownerless = run.owner_of(job.id).is_none();
        let claimants = job
            .whole_at
            .iter()
            .copied()
            .filter(|&holder| is_ownerless && run.is_responsive(holder));
        claimants.chain([server]).any(|claimant| {
            run.peers_of(claimant).into_iter().any(|peer| self.blocks_votes(claimant, peer))
        })
    }

    pub(in crate::verify::fuzz) fn exemption(&self) -> Option<Exemption> {
        let Self { run, job, server, .. } = *self;
        let observer = run.observer();
        let needs_votes = observer.copies > 1
            && (observer.ledger.is_disrupted(job.id) || observer.ledger.may_need_takeover(job.id));
        if !run.has_fast_disk(server) {
            Some(Exemption::SlowDisk)
        } else if needs_votes && self.lacks_vote() {
            Some(Exemption::AwaitsVote)
        } else if !job.accepted {
            let is_turned_away = !run.scenario().failover
                && run.is_draining(server)
                && !job.whole_at.contains(&server);
            let is_held = !observer.may_doubt && observer.in_doubt.contains(&job.id);
            is_turned_away
                .then_some(Exemption::DrainingServer)
                .or(is_held.then_some(Exemption::HeldInDoubt))
        } else if let Some(owner) = run.owner_of(job.id)
            && let Some(mirror) = run.mirror_of(owner, job.id)
            && !self.reaches(owner, mirror)
        {
            Some(Exemption::UnreachableMirror)
        } else {
            at_most_once_exemption(run, job.id, server)
        }
    }
}
