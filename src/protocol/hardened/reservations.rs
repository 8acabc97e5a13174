//! The helping side of a request for help. A peer that has a *shortage* (an unusable part, such as
//! a line or its disk) is the *requester*, and sends a notice with a new *round* number. This
//! server diagnoses (checks) its own parts, and offers help by reserving them under a lease. The
//! *driver*, the simulator or live server that runs the protocol, performs the diagnosis and holds
//! the resources.
//!
//! Each round has one reservation, which can be used once, so a late or duplicate document is
//! refused.

use serde::{Deserialize, Serialize};

use super::StepContext;
use super::job::{HandoverLink, OutboundState, Task};
use super::shortest_queue::parts_for_queueing;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::protocol::interface::{
    DiagnosisReason, DiagnosisResult, Outbox, Output, RequestTopic, Timer,
};
use crate::protocol::message::{FreeCapacity, HandoverId, HandoverSide, Message};
use crate::protocol::parts::{Part, Parts};

/// Resources reserved for one job of a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Reservation {
    #[serde(rename = "asker")]
    pub(super) requester: ServerId,
    job: JobId,
    pub(super) round: HandoverId,
    state: ReservationState,
}

impl Reservation {
    /// Returns whether this is an unused offer to `requester` from a round that is over.
    /// `open_from` is the requester's earliest round that is still open.
    pub(super) fn is_obsolete(&self, requester: ServerId, open_from: HandoverId) -> bool {
        self.requester == requester
            && self.round < open_from
            && self.state == ReservationState::Offered
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum ReservationState {
    /// Offered to the requester until the lease expires.
    Offered,
    /// The document is in transit. The driver reports when the transfer completes or fails.
    Arriving,
    /// The document has arrived. A reserved line is held until the job dials.
    #[serde(rename = "Taken")]
    Received,
    /// A second copy (a peer's replica) is in transit. No resources were reserved; the entry only
    /// tracks the transfer.
    #[serde(rename = "Copy")]
    CopyArriving,
    /// With two copies: the whole of a relayed call has arrived, and awaits its second copy.
    Relayed,
}

impl<O: Outbox> StepContext<'_, O> {
    fn find_reservation(&mut self, requester: ServerId, job: JobId) -> Option<&mut Reservation> {
        let mut reservations = self.server.reservations.iter_mut();
        reservations
            .find(|reservation| reservation.requester == requester && reservation.job == job)
    }

    /// Releases the resources reserved for the requester's job.
    pub(super) fn release_reservation(&mut self, requester: ServerId, job: JobId) {
        let is_match = |reservation: &Reservation| {
            reservation.requester == requester && reservation.job == job
        };
        let Some(index) = self.server.reservations.iter().position(is_match) else { return };
        let state = self.server.reservations.remove(index).state;
        if state == ReservationState::Offered
            || state == ReservationState::Received && self.is_replicating()
        {
            self.out.put(Output::Disarm(Timer::Lease { asker: requester, job }));
        }
        self.out.put(Output::Free { asker: requester, job });
    }

    fn reservation_in_state(&self, id: JobId, state: ReservationState) -> Option<HandoverLink> {
        let is_match = |it: &&Reservation| it.job == id && it.state == state;
        let reservation = self.server.reservations.iter().find(is_match)?;
        Some(HandoverLink { peer: reservation.requester, round: reservation.round })
    }

    /// Stops waiting for a second copy. The transfer of a fax that is over can end without notice.
    pub(super) fn forget_arriving_copy(&mut self, id: JobId) {
        while let Some(link) = self.reservation_in_state(id, ReservationState::CopyArriving) {
            self.release_reservation(link.peer, id);
        }
    }

    /// Returns the reservation under which the document of job `id` has arrived.
    pub(super) fn used_reservation(&self, id: JobId) -> Option<HandoverLink> {
        self.reservation_in_state(id, ReservationState::Received)
    }

    /// Returns the link to the peer that has relayed job `id`, and is waiting for its acceptance.
    pub(super) fn relay_link(&self, id: JobId) -> Option<HandoverLink> {
        self.reservation_in_state(id, ReservationState::Relayed)
    }

    pub(super) fn mark_relayed(&mut self, id: JobId, link: HandoverLink) {
        if let Some(reservation) = self.find_reservation(link.peer, id) {
            reservation.state = ReservationState::Relayed;
        }
    }

    /// Returns whether the document of this handover has arrived, and its reservation still holds.
    pub(super) fn has_received(&self, id: JobId, link: HandoverLink) -> bool {
        self.used_reservation(id) == Some(link)
    }

    pub(super) fn release_used_reservation(&mut self, id: JobId) {
        if let Some(link) = self.used_reservation(id) {
            self.release_reservation(link.peer, id);
        }
    }

    pub(super) fn arm_lease(&mut self, requester: ServerId, job: JobId) {
        let timer = Timer::Lease { asker: requester, job };
        self.out.put(Output::Arm { timer, span: self.settings.lease });
    }

    /// Consumes the reservation for a document that has arrived. Returns whether a matching
    /// reservation existed.
    pub(super) fn try_use_reservation(&mut self, id: JobId, link: HandoverLink) -> bool {
        let Some(reservation) =
            self.find_reservation(link.peer, id).filter(|it| it.round == link.round)
        else {
            return false;
        };
        if !matches!(reservation.state, ReservationState::Offered | ReservationState::Arriving) {
            return false;
        }
        if std::mem::replace(&mut reservation.state, ReservationState::Received)
            == ReservationState::Offered
        {
            let timer = Timer::Lease { asker: link.peer, job: id };
            self.out.put(Output::Disarm(timer));
        }
        self.release_offers_for(id);
        true
    }

    /// Consumes any offer to `owner`, which has passed the job on without sending its document.
    pub(super) fn use_offer_for_copy(&mut self, owner: ServerId, id: JobId) {
        if let Some(reservation) = self.find_reservation(owner, id)
            && reservation.state == ReservationState::Offered
        {
            reservation.state = ReservationState::Received;
        }
    }

    /// Releases all other offers for a job whose document has arrived.
    fn release_offers_for(&mut self, job: JobId) {
        let is_offer = |reservation: &&Reservation| {
            reservation.job == job && reservation.state == ReservationState::Offered
        };
        while let Some(requester) =
            self.server.reservations.iter().find(is_offer).map(|it| it.requester)
        {
            self.release_reservation(requester, job);
        }
    }

    /// Releases the unused offers for rounds before `open_from`, the requester's earliest round
    /// that is still open. A reservation whose document is in transit or has arrived is kept.
    pub(super) fn release_offers_before(&mut self, requester: ServerId, open_from: HandoverId) {
        let is_obsolete =
            |reservation: &&Reservation| reservation.is_obsolete(requester, open_from);
        while let Some(job) = self.server.reservations.iter().find(is_obsolete).map(|it| it.job) {
            self.release_reservation(requester, job);
        }
    }

    /// Handles a peer's notice of a shortage by diagnosing and reserving the resources that its job
    /// needs. Ignores a notice unless its round is later than the peer's last known one.
    pub(super) fn on_shortage_notice(
        &mut self,
        requester: ServerId,
        shortage: Part,
        job: JobId,
        round: HandoverId,
        document_size: Bytes,
    ) {
        if let Some(&mut reservation) = self.find_reservation(requester, job)
            && reservation.round == round
        {
            // Duplicate notice.
            return;
        }
        let Some(peer) = self.peer(requester).filter(|peer| peer.last_notice_round < round) else {
            return;
        };
        peer.last_notice_round = round;
        if self.relay_link(job).is_some_and(|link| link.peer == requester) {
            // The call that the peer had relayed is over.
            self.on_sender_gone(job);
        }
        self.release_reservation(requester, job);
        self.reclaim_from_helper(requester, shortage, job);
        let topic = RequestTopic::Trouble(shortage);
        let subject = DiagnosisReason::Peer { asker: requester, about: topic, job, round };
        let lacks_mirror = shortage == Part::Disk && !self.can_copy_without(requester);
        if self.can_offer(shortage, job) && !lacks_mirror {
            let parts = topic.required_parts().with(Part::Disk);
            self.out.put(Output::Reserve { parts, subject, room: document_size });
        } else if self.can_offer_queue_slot(shortage, job) {
            self.out.put(Output::Reserve {
                parts: parts_for_queueing(),
                subject,
                room: document_size,
            });
        } else {
            let free = FreeCapacity::default();
            self.send(
                requester,
                Message::Answer { trouble: shortage, usable: false, job, round, free },
            );
        }
    }

    /// Takes an outbound job back from a helper (the peer that is processing it) that reports a
    /// shortage. This requires that the document is stored locally. The
    /// helper replies whether it has given the job back.
    ///
    /// A helper that is draining, or whose fax modem has failed, reports a shortage of `Part::Modem`
    /// and must get rid of the job. If this server owns the job and cannot take it back, the helper
    /// is asked to become the owner. If this server merely passed the job on for another owner, it
    /// always takes the job back from such a helper.
    fn reclaim_from_helper(&mut self, helper: ServerId, shortage: Part, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let link = job.confirmed_helper().filter(|link| link.peer == helper);
        let (Some(link), Task::Send(OutboundState { stored, .. })) = (link, &job.task) else {
            return;
        };
        let must_move = shortage == Part::Modem;
        if *stored || must_move && !job.is_owner {
            self.send_void(id, link, HandoverSide::Giver);
        } else if must_move && job.is_movable() {
            self.request_adoption(id, link);
        }
    }

    /// Returns whether this server may make an offer, provided that its parts are usable. It makes
    /// none while its own jobs are queued for a line, unless the requester only needs disk space.
    fn can_offer(&mut self, shortage: Part, job: JobId) -> bool {
        let has_queued_jobs = shortage != Part::Disk && !self.server.waiting_for_line.is_empty();
        !has_queued_jobs && self.can_help_with(shortage, job)
    }

    /// Like [`Self::can_offer`], but ignores the local line queue. A draining server does not help.
    /// Nor does one that has the job, or a copy if the shortage is of disk space.
    pub(super) fn can_help_with(&mut self, shortage: Part, job: JobId) -> bool {
        !self.server.draining
            && self.job(job).is_none()
            && self.server.is_bystander(job)
            && !(shortage == Part::Disk && self.server.stores_copy(job))
    }

    /// Handles a peer's request for a line, over which it wants to transfer a document by a PSTN
    /// call (message **n** in the patent's embodiment 4). The request is granted only if the
    /// document has a reservation here.
    pub(super) fn on_line_request(&mut self, requester: ServerId, job: JobId, round: HandoverId) {
        let has_reservation = self
            .find_reservation(requester, job)
            .is_some_and(|reservation| reservation.round == round);
        if has_reservation {
            let topic = RequestTopic::LineUse;
            let subject = DiagnosisReason::Peer { asker: requester, about: topic, job, round };
            self.out.put(Output::Reserve {
                parts: topic.required_parts(),
                subject,
                room: Bytes::ZERO,
            });
        } else {
            self.send(requester, Message::LineUseAnswer { usable: false, job, round });
        }
    }

    /// Answers a peer's request once the parts that it needs have been diagnosed. If all are
    /// usable, the driver has already reserved them. They therefore have to be freed again if the
    /// request is refused for another reason.
    pub(super) fn on_reservation_diagnosed(
        &mut self,
        requester: ServerId,
        topic: RequestTopic,
        job: JobId,
        round: HandoverId,
        diagnosis: DiagnosisResult,
    ) {
        if self.settings.copies > 1 {
            self.server.intents.set_lines(diagnosis.free.lines_in_all);
        }
        let mut usable = diagnosis.unusable.is_empty();
        match topic {
            RequestTopic::LineUse => {
                let has_reservation =
                    self.find_reservation(requester, job).is_some_and(|it| it.round == round);
                if usable && !has_reservation {
                    self.out.put(Output::Free { asker: requester, job });
                }
                let usable = usable && has_reservation;
                self.send(requester, Message::LineUseAnswer { usable, job, round });
            }
            RequestTopic::Trouble(shortage) => {
                if diagnosis.unusable == Parts::of(&[Part::Disk])
                    && shortage != Part::Disk
                    && self.server.stores_copy(job)
                {
                    // Copies may fill the disk, and sending this one is what frees space.
                    let subject =
                        DiagnosisReason::Peer { asker: requester, about: topic, job, round };
                    let parts = topic.required_parts().with(Part::Imaging);
                    return self.out.put(Output::Reserve { parts, subject, room: Bytes::ZERO });
                }
                // Without a working line, the queue cannot move.
                let can_offer_slot =
                    diagnosis.free.lines_in_all > 0 && self.can_offer_queue_slot(shortage, job);
                if can_offer_slot && diagnosis.unusable == Parts::of(&[Part::Line]) {
                    // Only an idle line is missing, so offer a slot in the queue for a line
                    // instead. Disk space is allocated when the document arrives.
                    let subject =
                        DiagnosisReason::Peer { asker: requester, about: topic, job, round };
                    let has_copy = self.server.stores_copy(job);
                    let parts =
                        if has_copy { Parts::of(&[Part::Modem]) } else { parts_for_queueing() };
                    return self.out.put(Output::Reserve { parts, subject, room: Bytes::ZERO });
                }
                let is_slot_offer = can_offer_slot && diagnosis.free.lines == 0;
                if usable && !is_slot_offer && !self.can_offer(shortage, job) {
                    self.out.put(Output::Free { asker: requester, job });
                    usable = false;
                }
                if usable {
                    let state = ReservationState::Offered;
                    let reservation = Reservation { requester, job, round, state };
                    match self.find_reservation(requester, job) {
                        // A notice from a later round has overtaken this one, so this one is not
                        // answered. If that round's document is in transit or has arrived, it needs
                        // no more resources, so those just reserved are freed.
                        Some(later) if later.round > round => {
                            if later.state != ReservationState::Offered {
                                self.out.put(Output::Free { asker: requester, job });
                            }
                            return;
                        }
                        Some(earlier) => *earlier = reservation,
                        None => self.server.reservations.push(reservation),
                    }
                    self.arm_lease(requester, job);
                }
                let free = self.advertised_resources(&diagnosis, shortage);
                self.send(
                    requester,
                    Message::Answer { trouble: shortage, usable, job, round, free },
                );
            }
        }
    }

    pub(super) fn on_lease_expired(&mut self, requester: ServerId, job: JobId) {
        let is_match = |reservation: &Reservation| {
            reservation.requester == requester && reservation.job == job
        };
        self.server.reservations.retain(|reservation| !is_match(reservation));
        self.out.put(Output::Free { asker: requester, job });
    }

    /// Handles the start of a transfer from a peer. This stops the lease of a matching offer. A
    /// transfer without a reservation is tracked as a second copy.
    pub(super) fn on_incoming_transfer_started(
        &mut self,
        requester: ServerId,
        job: JobId,
        round: HandoverId,
    ) {
        if let Some(reservation) = self.find_reservation(requester, job)
            && (reservation.round, reservation.state) == (round, ReservationState::Offered)
        {
            reservation.state = ReservationState::Arriving;
            self.out.put(Output::Disarm(Timer::Lease { asker: requester, job }));
        } else if self.find_reservation(requester, job).is_none()
            && self.peer(requester).is_some()
            && (!self.is_replicating() || self.server.replicas.get(job).is_some())
        {
            self.server.reservations.push(Reservation {
                requester,
                job,
                round,
                state: ReservationState::CopyArriving,
            });
        }
    }

    /// Returns whether a document of `job` is in transit from `sender`.
    pub(super) fn is_receiving_copy(&mut self, sender: ServerId, job: JobId) -> bool {
        self.find_reservation(sender, job)
            .is_some_and(|it| it.state == ReservationState::CopyArriving)
    }

    /// Releases the reservation of a transfer from `requester` that has completed or failed.
    /// Returns whether such a transfer was in progress.
    pub(super) fn end_incoming_transfer(
        &mut self,
        requester: ServerId,
        job: JobId,
        round: HandoverId,
    ) -> bool {
        let was_in_transit = self.find_reservation(requester, job).is_some_and(|reservation| {
            reservation.round == round
                && matches!(
                    reservation.state,
                    ReservationState::Arriving | ReservationState::CopyArriving
                )
        });
        if was_in_transit {
            self.release_reservation(requester, job);
        }
        was_in_transit
    }

    /// Returns whether the document of this handover is in transit, or is a relayed call that awaits
    /// its acceptance. If its transfer has not started, releases the reservation, so that the
    /// document is refused should it arrive later.
    pub(super) fn check_in_transit(&mut self, id: JobId, link: HandoverLink) -> bool {
        let Some(&mut reservation) = self.find_reservation(link.peer, id) else { return false };
        if reservation.round != link.round || reservation.state == ReservationState::Received {
            return false;
        }
        if reservation.state == ReservationState::Offered {
            self.release_reservation(link.peer, id);
        }
        reservation.state != ReservationState::Offered
    }
}
