//! Second copies of this server's jobs: one is accepted when a mirror has its document and header on disk, too.

use super::job::{Copy, HandOver, Link, Page, Reception, SendingPhase, Showing, Task};
use super::peers::{Peer, Reach};
use super::{Mutant, Step};
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::{Outbox, Output, Way};
use crate::protocol::message::{Purpose, Side};
use crate::protocol::options::Delivery;

impl<O: Outbox> Step<'_, O> {
    /// Whether jobs have a second copy: the settings ask for one, and there are peers.
    pub(super) fn mirrors(&self) -> bool {
        self.settings.copies > 1 && !self.server.peers.is_empty()
    }

    /// Starts to make a second copy. Returns whether there is to be one.
    pub(super) fn want_copy(&mut self, id: JobId) -> bool {
        let wanted = self.mirrors() && self.has_document(id);
        if let Some(job) = self.job(id)
            && wanted
        {
            job.copy = Copy::wanted();
            self.send_copy(id);
        }
        wanted && !self.is(Mutant::AcceptedBeforeMirrored)
    }

    /// Sends a copy to the next peer, beginning with the one after this server, that is not dead and does not work on the
    /// job. Peers that are slow or not heard on the LAN come after the others.
    pub(super) fn send_copy(&mut self, id: JobId) {
        let own = self.server.setup.id;
        let Some(job) = self.job(id) else { return };
        let Copy::Wanted(tried) = job.copy else { return };
        if job.claimed_from == Some(own) {
            // The client may have turned to a peer. A mirror keeps a job for one owner, so this copy could displace the peer's.
            return;
        }
        let helper = job.given_to().map(|link| link.peer);
        // The server that gives the job away may keep the second copy, if no other takes it.
        let last = job.delegator.map(|link| link.peer);
        let peers = &self.server.peers;
        let first = self.start_of_ring();
        // The ring is gone through once for each rank. So a peer that turns out slow does not move the others.
        let rank = |peer: &Peer| match (Some(peer.id) == last, peer.reach, peer.is_slow) {
            (true, ..) => 3,
            (_, Reach::Pstn, _) => 2,
            (.., is_slow) => usize::from(is_slow),
        };
        let ring = peers[first..].iter().chain(&peers[..first]).enumerate();
        let candidates =
            ring.filter(|(_, peer)| peer.reach != Reach::Dead && Some(peer.id) != helper);
        let places = candidates.map(|(at, peer)| (rank(peer) * peers.len() + at, peer.id));
        let Some((at, peer)) = places.filter(|&(at, _)| at >= tried).min() else {
            // All have been tried: again when the retry timer runs out.
            let accepts_alone = self.accepts_alone();
            let Some(job) = self.job(id) else { return };
            job.copy = Copy::wanted();
            if accepts_alone && !job.accepted {
                return self.accept(id);
            }
            return self.may_refuse(id);
        };
        self.send_copy_to(id, peer, at + 1);
    }

    /// The index of the peer that is asked first for a copy.
    fn start_of_ring(&self) -> usize {
        self.server.peers.iter().position(|peer| peer.id > self.server.setup.id).unwrap_or(0)
    }

    /// The place at which [`Self::send_copy`] goes on after this slow peer.
    pub(super) fn place_after_slow_peer(&self, slow: ServerId) -> usize {
        let count = self.server.peers.len();
        let index = self.server.peers.iter().position(|peer| peer.id == slow).unwrap_or(0);
        count + (index + count - self.start_of_ring()) % count + 1
    }

    /// Sends a copy in a new round, and goes on at the place `tried` of the ring if that is refused.
    pub(super) fn send_copy_to(&mut self, id: JobId, peer: ServerId, tried: usize) {
        let round = self.next_round();
        let Some(job) = self.job(id) else { return };
        job.copy = Copy::Sending { link: Link { peer, round }, tried, gone: false, timeouts: 0 };
        let message = job.document(round, Purpose::Mirror);
        self.send(peer, message);
    }

    /// Whether jobs are accepted with one copy, since no peer is left.
    pub(super) fn accepts_alone(&self) -> bool {
        self.settings.accept_one_copy && self.living().next().is_none()
    }

    /// The copy has left whole, or has broken off.
    pub(super) fn copy_has_left(&mut self, id: JobId, whole: bool) {
        match self.job(id).map(|job| &mut job.copy) {
            Some(Copy::Sending { gone, timeouts, .. }) if whole => {
                (*gone, *timeouts) = (true, (*timeouts).min(1));
            }
            Some(Copy::Sending { link, .. }) => {
                let link = *link;
                self.say_void(id, link, Side::Giver);
                self.copy_is_void(id);
            }
            _ => {}
        }
    }

    /// The peer has no copy, and will not take it: the next peer is tried.
    pub(super) fn copy_is_void(&mut self, id: JobId) {
        let sent_once = self.is(Mutant::CopySentOnce);
        let Some(job) = self.job(id) else { return };
        if sent_once {
            return job.copy = Copy::None;
        }
        let checking = std::mem::take(&mut job.checking);
        match job.copy {
            Copy::Sending { link, tried, .. } => {
                job.copy = Copy::Wanted(tried);
                self.out.put(Output::Abort { job: id, to: link.peer });
            }
            _ => job.copy = Copy::wanted(),
        }
        let mirrors = self.mirrors();
        if self.job(id).is_some_and(|job| job.is_ended() || !mirrors) {
            if let Some(job) = self.job(id) {
                job.copy = Copy::None;
            }
        } else if self.has_document(id) {
            self.send_copy(id);
        } else if let Some(job) = self.job(id) {
            job.copy = Copy::None;
        }
        if checking {
            // It may have taken the job over, and lost it.
            self.is_unsure(id);
            self.resume(id);
        }
    }

    /// The peer has the copy on disk: the job may be accepted.
    pub(super) fn copy_is_there(&mut self, id: JobId, link: Link) {
        let Some(job) = self.job(id) else { return };
        let is_prompt = matches!(job.copy, Copy::Sending { timeouts: 0, .. });
        (job.copy, job.former_copy, job.aborted_copies) = (Copy::At(link), None, 0);
        let checking = std::mem::take(&mut job.checking);
        if let Some(peer) = self.peer(link.peer).filter(|_| is_prompt) {
            peer.is_slow = false;
        }
        if checking {
            self.resume(id);
        }
        if self.job(id).is_some_and(|job| !job.accepted) {
            self.accept(id);
        }
        self.tell_adopted(|it| it.job == id);
    }

    /// The client's side is told that the job is accepted.
    pub(super) fn accept(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        if let Some(link) = job.delegator {
            return self.has_taken(id, link);
        }
        match &mut job.task {
            Task::Send(sending) => {
                let begins =
                    matches!(sending.phase, SendingPhase::Accepting | SendingPhase::Resting);
                job.accepted = true;
                self.out.put(Output::Accept(id));
                if begins {
                    self.start_sending(id);
                }
            }
            Task::Receive(inbound) if inbound.page == Page::Stored => {
                inbound.page = Page::None;
                job.accepted = true;
                self.out.put(Output::Confirm(id));
            }
            // From a terminal.
            Task::Receive(inbound) if inbound.reception == Reception::Over => {
                job.accepted = true;
                self.out.put(Output::Accept(id));
                self.rests(id);
                self.diagnose(id);
            }
            Task::Receive(_) => {}
        }
    }

    /// No peer has taken the second copy of a document. Two servers can block each other with documents that their
    /// terminals have just submitted. So each gives its document back with probability 1/2, and the terminal submits it
    /// again.
    fn may_refuse(&mut self, id: JobId) {
        let has_peers = self.living().next().is_some();
        let is_only_submitted = self.job(id).is_some_and(|job| job.is_only_submitted());
        if !(has_peers && is_only_submitted && self.out.choose(2) == 0) {
            return;
        }
        self.drop_copy(id);
        self.let_go(id);
        self.out.put(Output::Refuse(id));
    }

    pub(super) fn copy_holder_is_dead(&mut self, id: JobId, peer: ServerId) {
        let Some(job) = self.job(id) else { return };
        match job.copy {
            Copy::Sending { link, gone, .. } if link.peer == peer => {
                job.has_former_mirror |= gone;
                self.copy_is_void(id);
            }
            Copy::At(link) if link.peer == peer && job.checking && job.is_owner => {
                if job.as_send().is_some() {
                    // It may have taken the job over, and sent it.
                    self.out.put(Output::InDoubt(id));
                    if self.settings.delivery == Delivery::AtMostOnce {
                        return;
                    }
                }
                self.is_unsure(id);
                self.resume(id);
            }
            _ => {}
        }
    }

    /// The second copy is not needed any more.
    pub(super) fn drop_copy(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let link = job.copy_link();
        let on_its_way = matches!(job.copy, Copy::Sending { .. });
        job.copy = Copy::None;
        if let Some(link) = link {
            if on_its_way {
                self.out.put(Output::Abort { job: id, to: link.peer });
            }
            self.say_void(id, link, Side::Giver);
        }
    }

    /// The document is lost here. The mirror gets the job, with its copy.
    pub(super) fn rely_on_copy(&mut self, id: JobId, link: Link) {
        let purpose = Purpose::Help;
        // Without second copies it is what a helper had been given that was lost from sight.
        let assigned = self.mirrors().then_some(link.round);
        let round = if assigned.is_some() { self.next_round() } else { link.round };
        let link = Link { round, ..link };
        let hand_over = HandOver { link, purpose, way: Way::Lan, gone: true, asked: 0, assigned };
        let Some(job) = self.job(id) else { return };
        job.copy = Copy::None;
        job.hand(hand_over);
        self.ask_helper(id);
    }

    /// Whether the former server of this job may be told that it has been taken over: it deletes
    /// its copy then, so there must be as many without it.
    pub(super) fn is_safe_here(&mut self, id: JobId) -> bool {
        let Some(job) = self.job(id) else { return true };
        let helped = job.helper().is_some_and(|link| !self.is_dead(link.peer));
        helped || !self.mirrors() || self.who_has_copy(id).is_some()
    }

    /// Whether only a dead peer has a received document.
    pub(super) fn is_with_the_dead(&mut self, id: JobId) -> bool {
        let helper = self.job(id).and_then(|job| job.given_to());
        helper.is_some_and(|link| self.is_dead(link.peer))
            && self.who_has_copy(id).is_none()
            && self.inbound(id).is_some_and(|inbound| !inbound.stored)
    }

    /// The living peer that has confirmed a second copy of this job.
    pub(super) fn who_has_copy(&mut self, id: JobId) -> Option<ServerId> {
        let copy = self.job(id)?.copy;
        match copy {
            Copy::At(link) if !self.is_dead(link.peer) => Some(link.peer),
            _ => None,
        }
    }

    /// Another server may have shown the image, or the terminal may not know whom to ask.
    pub(super) fn is_unsure(&mut self, id: JobId) {
        if let Some(inbound) = self.inbound(id)
            && inbound.showing == Showing::NotAsked
        {
            inbound.showing = Showing::Unsure;
        }
    }
}
