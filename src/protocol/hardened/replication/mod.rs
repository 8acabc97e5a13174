//! Ownership with two copies. `../README.md` states the rule in full:
//!
//! 1. Each fax has a [`Record`]. Only its *owner* changes it, and a change is *committed* once one
//!    other server has voted for it. A server votes for no term older than the latest it has seen.
//! 2. The owner commits `Dialling` before it dials, and `Ended` before it reports a result.
//! 3. A takeover (*claim*) gets the vote of every peer that is not dead, under a new term. With at
//!    most one dead server, it thus meets every commit, and blocks all later ones of the old owner.
//! 4. A server forgets a fax only when all other servers with a record know that it is over.
//!
//! A server whose peers are all dead commits and claims alone. With `accept-one-copy`, so does one that
//! has no peer on the LAN, except for claims.
//!
//! A [`Replica`] is one server's state for one fax. Only the owner also has a [`Job`], which does
//! the work and can be rebuilt from the replica. Handlers only note facts. After each step,
//! [`StepContext::reconcile`] compares the replica with the rule and sends what is missing.
//!
//! - `record`: the record and the messages.
//! - `voter`: handling of messages.
//! - `members`: the owner's knowledge of the other servers, and its commits.
//! - `owner`: starting, stopping and ending the work.
//! - `takeover`: claims and appointments.
//! - `placement`: the choice of the *mirror*, the peer with the second copy.
//! - `bypass`: commits without a peer that has a copy but is cut off.
//! - `verification`: what an owner does if it may have missed a commit.
//! - `intents`: the commit before each call.
//! - `isolation`: the faxes that a server has committed alone.
//! - `relay`: calls to a server that has no disk space.

mod bypass;
mod intents;
mod isolation;
mod members;
mod owner;
mod placement;
mod record;
mod relay;
mod takeover;
#[cfg(test)]
mod tests;
mod timers;
mod verification;
mod voter;

use serde::{Deserialize, Serialize};

use super::job::Job;
use super::peers::PeerState;
use super::{Server, StepContext};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::protocol::Delivery;
use crate::protocol::NodeView;
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::job_table::JobEntry;
use crate::protocol::message::{HandoverId, Message, Request, Term};
pub(super) use bypass::Bypass;
pub(super) use intents::Intents;
pub(super) use isolation::{Isolation, NOT_VOUCHING};
use members::Ownership;
use placement::CopyDeadline;
pub(crate) use record::RecordMessage;
use record::{Appointment, Phase, Record};
use takeover::Claim;
use timers::{acceptance_timer, record_timer};
use verification::SendTimeCheck;

/// One server's state for one fax.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct Replica {
    id: JobId,
    /// The latest term seen. Its server is the *leader*: the owner, or a claimant.
    promise: Term,
    record: Record,
    /// The metadata of the document, once this server has received it.
    header: Option<Message>,
    has_document: bool,
    /// The size of the copy for which the disk is being diagnosed, if known.
    requested_space: Bytes,
    /// This voter has lost its copy, and has had no request from the owner since.
    has_unreported_loss: bool,
    /// This voter has asked the owner to confirm a withdrawal, and has had no update since.
    #[serde(default)]
    has_queried_withdrawal: bool,
    /// The leader is not a peer, and has not answered this voter's poll.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    awaits_leader: bool,
    /// No peer can have acted on the fax unknown to this server. A restart clears this, and a
    /// message from a server for which it holds sets it again.
    is_verified: bool,
    /// The owner that has sent its record since this server's restart, while neither was verified.
    #[serde(default)]
    unverified_owner: Option<ServerId>,
    /// A client or a calling fax machine is waiting here for the acceptance.
    has_waiting_sender: bool,
    role: Role,
    #[serde(default)]
    send_time_check: SendTimeCheck,
    #[serde(default)]
    copy_deadline: CopyDeadline,
    /// The delay of the replica's timer, while that is armed.
    armed: Option<Span>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Role {
    /// Votes, and may hold a copy.
    Voter {
        /// The owner has found no other peer for this draining server's copy.
        may_stop: bool,
    },
    Claimant(Box<Claim>),
    Owner(Box<Ownership>),
    /// Has appointed this peer as the owner, and has yet to hear from it.
    Predecessor(ServerId, Box<Appointment>),
}

impl Role {
    const VOTER: Self = Self::Voter { may_stop: false };
}

impl JobEntry for Replica {
    fn id(&self) -> JobId {
        self.id
    }
}

impl Replica {
    const fn new(id: JobId) -> Self {
        Self {
            id,
            promise: Term::NONE,
            record: Record::NONE,
            header: None,
            has_document: false,
            requested_space: Bytes::ZERO,
            has_unreported_loss: false,
            has_queried_withdrawal: false,
            awaits_leader: false,
            is_verified: false,
            unverified_owner: None,
            has_waiting_sender: false,
            role: Role::VOTER,
            send_time_check: SendTimeCheck::NotStarted,
            copy_deadline: CopyDeadline::Unset,
            armed: None,
        }
    }

    const fn phase(&self) -> Phase {
        self.record.progress.phase
    }

    fn is_outbound(&self) -> bool {
        let document = self.header.as_ref().and_then(Message::as_document);
        matches!(document, Some((_, Request::Send(_), ..)))
    }

    /// Returns whether this server could take the fax over: it has the document, or the result.
    const fn can_continue(&self) -> bool {
        self.has_document || matches!(self.phase(), Phase::Ended(_)) && self.header.is_some()
    }

    const fn ownership(&self) -> Option<&Ownership> {
        if let Role::Owner(ownership) = &self.role { Some(ownership) } else { None }
    }

    const fn ownership_mut(&mut self) -> Option<&mut Ownership> {
        if let Role::Owner(ownership) = &mut self.role { Some(ownership) } else { None }
    }

    /// Returns whether a draining server has to keep running for this replica.
    fn blocks_drain(&self, peers: &[PeerState]) -> bool {
        match &self.role {
            Role::Voter { may_stop } => self.has_document && !may_stop,
            Role::Claimant(_) | Role::Predecessor(..) => true,
            Role::Owner(ownership) => {
                self.has_document
                    || matches!(self.phase(), Phase::Ended(_))
                    || ownership.has_uninformed_holder(peers)
            }
        }
    }

    /// Returns the round number of the copy that is being sent to a peer.
    pub(super) fn copy_round(&self) -> Option<&HandoverId> {
        Some(&self.ownership()?.search.transfer()?.round)
    }

    pub(super) fn copy_round_mut(&mut self) -> Option<&mut HandoverId> {
        Some(&mut self.ownership_mut()?.search.transfer_mut()?.round)
    }
}

impl Server {
    /// Adds the replicas that have no job to `view`.
    pub(super) fn count_replicas(&self, view: &mut NodeView) {
        for replica in self.replicas.iter().filter(|it| self.jobs.get(it.id).is_none()) {
            let is_passive =
                matches!(replica.role, Role::Voter { .. }) || replica.phase() == Phase::Closed;
            view.jobs += 1;
            view.mirrored +=
                usize::from(is_passive && !self.draining || !replica.blocks_drain(&self.peers));
        }
    }

    /// Returns whether this server is the owner of the record of job `id`.
    pub(super) fn owns_record(&self, id: JobId) -> bool {
        self.replicas.get(id).is_some_and(|it| it.ownership().is_some())
    }

    /// Returns the peer that this server, as owner, relies on for the second copy.
    pub(super) fn mirror(&self, id: JobId) -> Option<ServerId> {
        Some(self.replicas.get(id)?.ownership()?.mirror(&self.peers)?.id)
    }

    /// Returns whether this server, as owner, knows `peer` to have the document.
    pub(super) fn has_copy_at(&self, id: JobId, peer: ServerId) -> bool {
        let Some(ownership) = self.replicas.get(id).and_then(Replica::ownership) else {
            return false;
        };
        ownership.members.iter().any(|member| member.id == peer && member.has_document)
    }

    /// Returns whether the replica of job `id` has the document.
    pub(super) fn stores_copy(&self, id: JobId) -> bool {
        self.replicas.get(id).is_some_and(|it| it.has_document)
    }

    /// Returns whether this server may take job `id` from a peer: it is not in charge of it.
    pub(super) fn is_bystander(&self, id: JobId) -> bool {
        self.replicas.get(id).is_none_or(|it| matches!(it.role, Role::Voter { .. }))
    }
}

impl<O: Outbox> StepContext<'_, O> {
    /// Returns whether faxes are replicated: the settings require it, and the server has peers.
    pub(super) fn is_replicating(&self) -> bool {
        self.settings.copies > 1 && !self.server.peers.is_empty()
    }

    /// Returns whether this server commits without any vote.
    fn is_alone(&self) -> bool {
        self.live_peers().next().is_none()
            || self.settings.accept_one_copy && !self.has_peer_on_lan()
    }

    /// Returns whether `peer` is known to be cut off, has no part in any fax, and is not needed for
    /// new ones.
    pub(super) fn is_dispensable(&self, peer: ServerId) -> bool {
        let involves_peer = |replica: &Replica| match replica.ownership() {
            Some(ownership) => ownership.members.iter().any(|member| member.id == peer),
            None => replica.promise.server == peer || replica.awaits_verdict(peer),
        };
        self.is_replicating()
            && !self.settings.accept_one_copy
            && !self.settings.fences_rivals()
            && !self.has_lan_to(peer)
            && self.has_peer_on_lan()
            && !self.server.replicas.iter().any(involves_peer)
    }

    /// Returns whether any replica needs to know if the silent `peer` is alive.
    pub(super) fn replication_depends_on(&self, peer: ServerId) -> bool {
        // New faxes need a live peer, and a claim that skips one that has restarted risks a duplicate.
        let is_dead = self.is_dead(peer);
        if !self.settings.accept_one_copy
            || is_dead && self.settings.delivery == Delivery::AtMostOnce
        {
            return true;
        }
        let is_known_cut_off = !self.has_lan_to(peer);
        self.server.replicas.iter().any(|replica| match &replica.role {
            Role::Voter { .. } | Role::Claimant(_) | Role::Predecessor(..) => {
                replica.awaits_verdict(peer)
            }
            Role::Owner(_) if self.awaited_arbiter(replica.id).is_some() => true,
            Role::Owner(ownership)
                if self.result_awaits_probe(replica.id)
                    && ownership.live_mirror(&self.server.peers).is_none() =>
            {
                !is_dead
            }
            Role::Owner(ownership) => {
                let Some(member) = ownership.members.iter().find(|member| member.id == peer) else {
                    return false;
                };
                let is_stalled = replica.needs_verification()
                    || !replica.has_document && !replica.phase().is_over();
                // A server that hears no peer works alone, whatever has become of the mirror.
                let could_replace_mirror =
                    self.has_peer_on_lan() && (replica.has_document || !is_known_cut_off);
                is_stalled
                    || !is_dead
                        && member.may_hold()
                        && (could_replace_mirror || !self.is_committed(replica.id))
            }
        })
    }

    fn replica(&mut self, id: JobId) -> Option<&mut Replica> {
        self.server.replicas.get_mut(id)
    }

    fn replica_or_new(&mut self, id: JobId) -> &mut Replica {
        if self.replica(id).is_none() {
            self.server.replicas.insert(Replica::new(id));
        }
        self.replica(id).expect("the replica exists")
    }

    fn ownership(&mut self, id: JobId) -> Option<&mut Ownership> {
        self.replica(id)?.ownership_mut()
    }

    pub(super) fn replica_ids(&self) -> Vec<JobId> {
        self.server.replicas.iter().map(|it| it.id).collect()
    }

    /// Returns the job, unless it is only the first pages of a call, which no record covers.
    fn recorded_job(&mut self, id: JobId) -> Option<&mut Job> {
        let has_waiting_sender = self.replica(id)?.has_waiting_sender;
        self.job(id).filter(|job| job.accepted || has_waiting_sender)
    }

    fn send_record(&mut self, peer: ServerId, id: JobId, message: RecordMessage) {
        self.send(peer, message.encode(id));
    }

    fn delete_copy(&mut self, id: JobId) {
        if self.replica(id).is_some_and(|it| std::mem::take(&mut it.has_document)) {
            self.out.put(Output::Discard(id));
        }
    }

    fn remove_replica(&mut self, id: JobId) {
        self.delete_copy(id);
        self.forget_arriving_copy(id);
        self.cancel_send_time_check(id);
        self.clear_copy_deadline(id);
        self.server.isolation.remove_unshared(id);
        if let Some(Some(_)) = self.server.replicas.remove(id, |it| it.armed) {
            self.out.put(Output::Disarm(record_timer(id)));
        }
    }

    /// Returns whether faxes are accepted without a verdict on `peer`, and no takeover waits for it.
    pub(super) fn can_defer_verdict(&self, peer: ServerId) -> bool {
        self.is_replicating()
            && self.settings.accept_one_copy
            && !self.server.replicas.iter().any(|replica| replica.awaits_verdict(peer))
    }

    /// Takes every step for fax `id` that the rule calls for, and arms the replica's timer.
    pub(super) fn reconcile(&mut self, id: JobId) {
        self.advance_claim(id);
        self.advance_ownership(id);
        self.review_send_time_check(id);
        let Some(replica) = self.server.replicas.get(id) else { return };
        if replica.phase() == Phase::Closed {
            self.server.isolation.remove_unshared(id);
        } else if replica.ownership().is_some() && self.is_alone() {
            self.server.isolation.add_unshared(id);
        }
        let delay = match &replica.role {
            Role::Voter { .. } if replica.has_waiting_sender || replica.awaits_leader => {
                Some(self.settings.confirm_after)
            }
            Role::Voter { .. } => Some(self.poll_interval(replica)),
            Role::Claimant(_) | Role::Predecessor(..) => Some(self.settings.confirm_after),
            Role::Owner(ownership) => self.owner_timeout(replica, ownership),
        };
        if let Some(replica) = self.replica(id).filter(|it| it.armed != delay) {
            replica.armed = delay;
            let timer = record_timer(id);
            self.out.put(delay.map_or(Output::Disarm(timer), |span| Output::Arm { timer, span }));
        }
    }

    /// Returns the interval at which a voter checks that it is still needed. A voter that has lost
    /// the document needs the owner to know that.
    fn poll_interval(&self, replica: &Replica) -> Span {
        let has_lost_document =
            replica.header.is_some() && !replica.has_document && !replica.phase().is_over();
        let check_after = self.settings.check_after;
        let delays_drain = self.server.draining && replica.blocks_drain(&self.server.peers);
        if delays_drain && !self.has_lan_to(replica.promise.server) {
            // At the interval of the probes, a probe could take the line of every reply.
            Span::from_nanos(check_after.as_nanos() / 4).max(self.settings.confirm_after)
        } else if has_lost_document || delays_drain {
            check_after
        } else {
            self.stretched(check_after)
        }
    }

    /// Repeats whatever the replica is waiting for.
    pub(super) fn on_record_timeout(&mut self, id: JobId) {
        let Some(replica) = self.replica(id) else { return };
        let elapsed = replica.armed.take();
        match replica.role {
            Role::Voter { .. } => self.on_voter_timeout(id),
            Role::Claimant(_) => self.on_claim_timeout(id),
            Role::Predecessor(..) => self.send_appointment(id, true),
            Role::Owner(_) => self.on_owner_timeout(id, elapsed),
        }
    }

    fn on_voter_timeout(&mut self, id: JobId) {
        let Some(replica) = self.server.replicas.get_mut(id) else { return };
        let leader = replica.promise.server;
        let was_unanswered = std::mem::take(&mut replica.awaits_leader);
        if replica.has_waiting_sender {
            return self.start_record_claim(id);
        }
        if replica.can_continue()
            && leader != self.server.setup.id
            && !self.server.setup.peers.contains(&leader)
        {
            // Nothing but an unanswered poll would report the death of such a leader.
            replica.awaits_leader = !was_unanswered;
            if was_unanswered { self.start_record_claim(id) } else { self.poll_leader(id) }
        } else if replica.has_unreported_loss {
            // The owner may be counting on the lost copy because the LAN loses the polls.
            self.pstn_fallback_peer = Some(leader);
            self.poll_leader(id);
        } else if self.has_lan_to(leader) || self.server.draining {
            self.poll_leader(id);
        }
    }

    /// Resumes the replicas from the journal. A peer may have taken over in the meantime.
    pub(super) fn recover_replicas(&mut self) {
        for id in self.replica_ids() {
            let drops_copies = self.has_mutant(super::Mutant::CopiesDroppedAtRestart);
            let Some(replica) = self.replica(id) else { continue };
            (replica.is_verified, replica.unverified_owner, replica.armed) = (false, None, None);
            replica.send_time_check = SendTimeCheck::NotStarted;
            match replica.role {
                Role::Voter { .. } if drops_copies => self.remove_replica(id),
                Role::Voter { .. } => {
                    self.on_sender_gone(id);
                    self.poll_leader(id);
                }
                Role::Claimant(_) => {
                    self.on_sender_gone(id);
                    self.send_claims(id, false);
                }
                Role::Predecessor(..) => self.send_appointment(id, false),
                Role::Owner(_) => self.recover_ownership(id),
            }
        }
    }

    /// Handles the loss of all documents on the local disk. The records survive in the journal.
    pub(super) fn on_copies_lost(&mut self) {
        for id in self.replica_ids() {
            self.on_sender_gone(id);
            let Some(replica) = self.replica(id).filter(|it| it.has_document) else { continue };
            replica.has_document = false;
            if !replica.phase().is_over() {
                replica.has_unreported_loss = matches!(replica.role, Role::Voter { .. });
                replica.poll_members();
            }
            match replica.role {
                Role::Voter { .. } => self.poll_leader(id),
                _ => self.cancel_copy_search(id),
            }
        }
    }

    /// Tells the leaders that this server has begun or ceased to drain.
    pub(super) fn announce_drain(&mut self) {
        for id in self.replica_ids() {
            if let Some(Replica { role: Role::Voter { may_stop }, has_document: true, .. }) =
                self.replica(id)
            {
                *may_stop = false;
                self.poll_leader(id);
            }
        }
    }

    /// Resumes the exchanges with a peer that is no longer dead, or is back on the LAN.
    pub(super) fn on_member_returned(&mut self, peer: ServerId) {
        self.review_bypasses();
        for id in self.replica_ids() {
            let Some(replica) = self.replica(id) else { continue };
            let is_leader = replica.promise.server == peer;
            match &mut replica.role {
                Role::Voter { .. } if is_leader => self.poll_leader(id),
                Role::Owner(ownership) => ownership.on_peer_returned(peer),
                _ => {}
            }
        }
    }
}
