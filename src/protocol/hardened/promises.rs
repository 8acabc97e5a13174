//! The helper's side of a takeover: what it sets aside for a peer, and for how long. There is one promise for a round, and
//! it is used once. So a document that arrives late or twice finds none, and is refused.

use serde::{Deserialize, Serialize};

use super::Step;
use super::job::{Link, Sending, Task};
use super::places::parts_to_wait;
use crate::ids::{JobId, ServerId};
use crate::protocol::choice::Peers;
use crate::protocol::interface::{About, DiagnosisReason, Findings, Outbox, Output, Timer};
use crate::protocol::message::{Free, HandoverId, Message, Side};
use crate::protocol::parts::{Part, Parts};
use crate::units::Octets;

/// An offer that was made to a peer and still holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Promise {
    pub(super) asker: ServerId,
    job: JobId,
    pub(super) round: HandoverId,
    state: State,
}

impl Promise {
    /// Its asker has closed the round.
    pub(super) fn is_over(&self, asker: ServerId, open_from: HandoverId) -> bool {
        self.asker == asker && self.round < open_from && self.state == State::Offered
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum State {
    /// Until the lease ends.
    Offered,
    /// The document is coming: the driver says when it has come or has broken off.
    Arriving,
    /// The document is here; a line stays set aside until it is dialled.
    Taken,
    /// A second copy is coming, for which nothing was promised.
    Copy,
}

impl<O: Outbox> Step<'_, O> {
    fn promise(&mut self, asker: ServerId, job: JobId) -> Option<&mut Promise> {
        let mut promises = self.server.promises.iter_mut();
        promises.find(|promise| promise.asker == asker && promise.job == job)
    }

    /// What was set aside for this peer's job is free again.
    pub(super) fn drop_promise(&mut self, asker: ServerId, job: JobId) {
        let is_this = |promise: &Promise| promise.asker == asker && promise.job == job;
        let Some(at) = self.server.promises.iter().position(is_this) else { return };
        let promise = self.server.promises.remove(at);
        if promise.state == State::Offered {
            self.out.put(Output::Disarm(Timer::Lease { asker, job }));
        }
        self.out.put(Output::Free { asker, job });
    }

    /// The promised document has arrived. Returns whether there was such a promise.
    pub(super) fn use_promise(&mut self, id: JobId, link: Link) -> bool {
        let Some(promise) = self.promise(link.peer, id).filter(|it| it.round == link.round) else {
            return false;
        };
        if !matches!(promise.state, State::Offered | State::Arriving) {
            return false;
        }
        if std::mem::replace(&mut promise.state, State::Taken) == State::Offered {
            let timer = Timer::Lease { asker: link.peer, job: id };
            self.out.put(Output::Disarm(timer));
        }
        self.drop_offers_for(id);
        true
    }

    /// The document is here, so that all other offers for it end.
    fn drop_offers_for(&mut self, job: JobId) {
        let is_offer = |promise: &&Promise| promise.job == job && promise.state == State::Offered;
        while let Some(asker) = self.server.promises.iter().find(is_offer).map(|it| it.asker) {
            self.drop_promise(asker, job);
        }
    }

    /// The peer has closed all rounds before this one, so that offers for them end. (Documents on their way, or here, belong
    /// to open rounds.)
    pub(super) fn drop_promises_before(&mut self, asker: ServerId, open_from: HandoverId) {
        let is_over = |promise: &&Promise| promise.is_over(asker, open_from);
        while let Some(job) = self.server.promises.iter().find(is_over).map(|it| it.job) {
            self.drop_promise(asker, job);
        }
    }

    /// A peer tells that a part of its own has dropped out: what it would need here is looked at
    /// and set aside. An earlier round than the last one that was heard of is stale.
    pub(super) fn peer_in_trouble(
        &mut self,
        asker: ServerId,
        trouble: Part,
        job: JobId,
        round: HandoverId,
        room: Octets,
    ) {
        if let Some(&mut promise) = self.promise(asker, job)
            && promise.round == round
        {
            // The notice has come twice.
            return;
        }
        let Some(peer) = self.peer(asker).filter(|peer| peer.heard < round) else { return };
        peer.heard = round;
        self.drop_promise(asker, job);
        self.take_from_helper(asker, trouble, job);
        let about = About::Trouble(trouble);
        let subject = DiagnosisReason::Peer { asker, about, job, round };
        if self.can_promise(asker, trouble, job) {
            let parts = about.needs().with(Part::Storage);
            self.out.put(Output::Reserve { parts, subject, room });
        } else if self.has_place_for(asker, trouble, job) {
            self.out.put(Output::Reserve { parts: parts_to_wait(), subject, room });
        } else {
            let free = Free::default();
            self.send(asker, Message::Answer { trouble, usable: false, job, round, free });
        }
    }

    /// A helper in trouble with this server's own job may give it back, where the document is here, and
    /// there are as many copies without the helper's: it says whether it has.
    ///
    /// A helper that is being drained, or whose unit has failed, must get rid of the job. If the owner can't take it back,
    /// the helper becomes the owner. A server that has only passed the job on always takes it back: its owner keeps the copies.
    fn take_from_helper(&mut self, helper: ServerId, trouble: Part, id: JobId) {
        let lacks_copy = self.mirrors() && self.who_has_copy(id).is_none();
        let Some(job) = self.job(id) else { return };
        let link = job.helper().filter(|link| link.peer == helper);
        let (Some(link), Task::Send(Sending { here, .. })) = (link, &job.task) else { return };
        let must_leave = trouble == Part::Unit;
        if *here && !lacks_copy || must_leave && !job.is_owner {
            self.say_void(id, link, Side::Giver);
        } else if must_leave && job.is_movable() {
            self.give_away(id, link);
        }
    }

    /// Whether this server may help, if its parts allow it. It may if it has the second copy of the asker's job, but not for
    /// want of storage.
    fn can_promise(&mut self, asker: ServerId, trouble: Part, job: JobId) -> bool {
        let own_jobs_wait = trouble != Part::Storage && !self.server.waiting_for_line.is_empty();
        !own_jobs_wait && self.may_help_with(asker, trouble, job)
    }

    /// As [`Self::can_promise`], whoever waits for a line.
    pub(super) fn may_help_with(&mut self, asker: ServerId, trouble: Part, job: JobId) -> bool {
        !self.server.draining
            && self.job(job).is_none_or(|job| {
                let mirrors_it = job.replica_of.is_some_and(|link| link.peer == asker);
                job.is_only_mirror() && mirrors_it && trouble != Part::Storage
            })
    }

    /// A peer wants to use the line to this server (**n** of embodiment 4), for what it was promised.
    pub(super) fn peer_wants_line(&mut self, asker: ServerId, job: JobId, round: HandoverId) {
        let promised = self.promise(asker, job).is_some_and(|promise| promise.round == round);
        if promised {
            let about = About::LineUse;
            let subject = DiagnosisReason::Peer { asker, about, job, round };
            self.out.put(Output::Reserve { parts: about.needs(), subject, room: Octets::ZERO });
        } else {
            self.send(asker, Message::LineUseAnswer { usable: false, job, round });
        }
    }

    /// The parts that a peer needs have been diagnosed, and set aside if all of them are usable.
    pub(super) fn reserved(
        &mut self,
        asker: ServerId,
        about: About,
        job: JobId,
        round: HandoverId,
        findings: Findings,
    ) {
        let mut usable = findings.unusable.is_empty();
        match about {
            About::LineUse => {
                let promised = self.promise(asker, job).is_some_and(|it| it.round == round);
                if usable && !promised {
                    self.out.put(Output::Free { asker, job });
                }
                let usable = usable && promised;
                self.send(asker, Message::LineUseAnswer { usable, job, round });
            }
            About::Trouble(trouble) => {
                let has_place = self.has_place_for(asker, trouble, job);
                if has_place && findings.unusable == Parts::of(&[Part::Line]) {
                    // Room for it is let in when it comes.
                    let subject = DiagnosisReason::Peer { asker, about, job, round };
                    let (parts, room) = (parts_to_wait(), Octets::ZERO);
                    return self.out.put(Output::Reserve { parts, subject, room });
                }
                let is_place = has_place && findings.free.lines == 0;
                if usable && !is_place && !self.can_promise(asker, trouble, job) {
                    self.out.put(Output::Free { asker, job });
                    usable = false;
                }
                if usable {
                    let state = State::Offered;
                    let promise = Promise { asker, job, round, state };
                    match self.promise(asker, job) {
                        // This notice was overtaken by that of a later round, whose document uses
                        // what was set aside for it already.
                        Some(later) if later.round > round => {
                            if later.state != State::Offered {
                                self.out.put(Output::Free { asker, job });
                            }
                            return;
                        }
                        Some(earlier) => *earlier = promise,
                        None => self.server.promises.push(promise),
                    }
                    let timer = Timer::Lease { asker, job };
                    self.out.put(Output::Arm { timer, span: self.settings.lease });
                }
                let free = self.told_of(&findings, trouble);
                self.send(asker, Message::Answer { trouble, usable, job, round, free });
            }
        }
    }

    /// An offer has expired.
    pub(super) fn lease_is_over(&mut self, asker: ServerId, job: JobId) {
        let is_this = |promise: &Promise| promise.asker == asker && promise.job == job;
        self.server.promises.retain(|promise| !is_this(promise));
        self.out.put(Output::Free { asker, job });
    }

    /// The document begins to come.
    pub(super) fn arriving(&mut self, asker: ServerId, job: JobId, round: HandoverId) {
        if let Some(promise) = self.promise(asker, job)
            && (promise.round, promise.state) == (round, State::Offered)
        {
            promise.state = State::Arriving;
            self.out.put(Output::Disarm(Timer::Lease { asker, job }));
        } else if self.promise(asker, job).is_none()
            && self.peer(asker).is_some_and(|peer| peer.mirrored < round)
        {
            self.server.promises.push(Promise { asker, job, round, state: State::Copy });
        }
    }

    /// The peers from which a second copy of this job is coming.
    pub(super) fn copies_coming(&self, job: JobId) -> Peers {
        let is_copy = |promise: &&Promise| promise.job == job && promise.state == State::Copy;
        self.server.promises.iter().filter(is_copy).map(|promise| promise.asker).collect()
    }

    /// A document that was coming from this peer has come or broken off; says whether one was.
    pub(super) fn arriving_has_ended(
        &mut self,
        asker: ServerId,
        job: JobId,
        round: HandoverId,
    ) -> bool {
        let was_coming = self.promise(asker, job).is_some_and(|promise| {
            promise.round == round && matches!(promise.state, State::Arriving | State::Copy)
        });
        if was_coming {
            self.drop_promise(asker, job);
        }
        was_coming
    }

    /// Whether the document of this hand-over is on its way here. If not, its promise is dropped, so that it can't come
    /// later.
    pub(super) fn awaits(&mut self, id: JobId, link: Link) -> bool {
        let Some(&mut promise) = self.promise(link.peer, id) else { return false };
        if promise.round != link.round || promise.state == State::Taken {
            return false;
        }
        if promise.state == State::Offered {
            self.drop_promise(link.peer, id);
        }
        matches!(promise.state, State::Arriving | State::Copy)
    }
}
