//! Keeps a job's second copy: replaces a mirror that is dead, slow or does not answer.
//!
//! Only a job's owner makes copies. An owner that does not have the document lets its helper adopt the job.

use super::Step;
use super::job::{Copy, Job, Link, SendingPhase, Task};
use super::peers::Peer;
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::Outbox;
use crate::protocol::message::Side;

/// After so many aborted transfers of a second copy, the next one may take as long as it needs.
const MAX_ABORTED_COPIES: u8 = 16;

/// How an accepted job gets its second copy back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Repair {
    /// The owner copies the document to another peer.
    NewMirror,
    /// Only the helper has the document, so it becomes the owner.
    NewOwner,
}

impl<O: Outbox> Step<'_, O> {
    /// The repair that a job needs and that is possible now.
    pub(super) fn copy_repair(&self, job: &Job) -> Option<Repair> {
        if !self.mirrors() || !job.is_owner {
            return None;
        }
        let is_open = job.checking || job.claimed_from.is_some() || job.delegator.is_some();
        let helper = job.given_to().map(|link| link.peer);
        if is_open || !job.accepted || job.is_ended() || helper.is_some_and(|it| self.is_dead(it)) {
            return None;
        }
        let mirror = match job.copy {
            Copy::Wanted(_) | Copy::Sending { .. } => return None,
            Copy::At(link) => Some(link.peer).filter(|&peer| !self.is_dead(peer)),
            Copy::None => None,
        };
        if job.has_document() {
            // Until another peer can take the copy, the dead mirror's counts: it may come back.
            let is_candidate = |peer: &Peer| peer.is_on_lan() && Some(peer.id) != helper;
            (mirror.is_none() && self.server.peers.iter().any(is_candidate))
                .then_some(Repair::NewMirror)
        } else {
            (job.helper().is_some() && (mirror.is_none() || mirror == helper))
                .then_some(Repair::NewOwner)
        }
    }

    /// Whether the job's helper is to become its owner: to make a second copy, or since this server is being drained.
    pub(super) fn wants_adoption(&self, job: &Job) -> bool {
        job.is_owner
            && job.helper().is_some_and(|link| !self.is_dead(link.peer))
            && (self.gives_away(job) || self.copy_repair(job) == Some(Repair::NewOwner))
    }

    /// The mirror of a job that may rest here for hours. The owner asks it every `check-after` whether it still has the copy, since its report of a lost copy may itself be lost.
    pub(super) fn mirror_to_poll(&self, job: &Job) -> Option<Link> {
        let Copy::At(link) = job.copy else { return None };
        let rests = match &job.task {
            Task::Send(sending) => {
                matches!(sending.phase, SendingPhase::Redialling | SendingPhase::Calling)
            }
            Task::Receive(_) => {
                job.is_safe() && job.helper().is_none_or(|it| !self.is_dead(it.peer))
            }
        };
        (rests && job.is_owner && job.accepted && self.mirrors() && !self.is_dead(link.peer))
            .then_some(link)
    }

    /// Makes a new second copy if the mirror is dead.
    pub(super) fn replace_dead_mirror(&mut self, id: JobId) {
        if self.server.jobs.get(id).and_then(|job| self.copy_repair(job)) != Some(Repair::NewMirror)
        {
            return;
        }
        if let Some(job) = self.job(id) {
            job.has_former_mirror |= job.copy != Copy::None;
            job.former_copy = job.copy_link().or(job.former_copy);
        }
        self.want_copy(id);
    }

    /// The document was lost before a new mirror had it. The former mirror gets the job, with its copy. Returns whether there
    /// is one.
    pub(super) fn relies_on_former_copy(&mut self, id: JobId) -> bool {
        let Some(link) = self.job(id).and_then(|job| job.former_copy.take()) else { return false };
        self.stop_inquiry(id);
        self.drop_copy(id);
        self.rely_on_copy(id, link);
        true
    }

    /// The retry timer has run out, and the mirror has not confirmed the copy. Asks for its status, and replaces the mirror after repeated timeouts.
    pub(super) fn copy_is_overdue(&mut self, id: JobId) {
        let (settings, has_document) = (self.settings, self.has_document(id));
        let Some(job) = self.job(id) else { return };
        let (checking, helper) = (job.checking, job.given_to().map(|link| link.peer));
        let (may_renew, aborted) = (has_document && !job.is_ended(), job.aborted_copies);
        let Copy::Sending { link, tried, gone, timeouts } = &mut job.copy else { return };
        let (link, tried, gone) = (*link, *tried, *gone);
        // The first timeout may be that of an earlier wait.
        let was_asked = *timeouts > 0;
        // A slow mirror can't be told from one that does not hear this server. So a transfer is aborted with exponential
        // backoff: other peers are tried again, and a transfer still completes if all are slow.
        let timeout = settings.check_after * if gone { 1 } else { 1 << (aborted / 2) };
        let is_long_overdue = was_asked && settings.confirm_after * u64::from(*timeouts) >= timeout;
        *timeouts += u32::from(!is_long_overdue);
        if let Some(peer) = self.peer(link.peer) {
            peer.is_slow = true;
        }
        let is_better = |peer: &&Peer| match (gone, peer.is_slow) {
            (true, false) => was_asked,
            (true, true) => is_long_overdue,
            (false, _) => is_long_overdue && aborted < MAX_ABORTED_COPIES,
        };
        // After a restart only this mirror knows who owns the job.
        let next = self
            .next_mirror(link.peer, helper)
            .filter(is_better)
            .filter(|_| !checking)
            .map(|peer| peer.id);
        if !may_renew || next.is_none() && !(gone && is_long_overdue) {
            return self.ask_status(id, link, Side::Giver);
        }
        if let Some(job) = self.job(id) {
            job.has_former_mirror |= gone;
            job.aborted_copies += u8::from(!gone);
        }
        if let Some(peer) = next {
            // If this peer refuses, others come before the former mirror again. Off the LAN, that comes last anyway.
            let is_as_good = self.peer(peer).is_some_and(|peer| peer.is_slow)
                && self.peer(link.peer).is_some_and(|mirror| mirror.is_on_lan());
            let tried = if is_as_good { self.place_after_slow_peer(peer) } else { 0 };
            if let Some(peer) = self.peer(peer) {
                // Counts as slow until it confirms, so that another peer is tried next if it refuses.
                peer.is_slow |= !gone;
            }
            self.drop_copy(id);
            self.send_copy_to(id, peer, tried);
        } else {
            // The copy may have been lost in a stop. Only a copy carries the term: without it, two servers that have taken the job
            // over from each other would each wait for the other.
            self.send_copy_to(id, link.peer, tried);
        }
    }

    /// The next peer after this mirror that is heard on the LAN, if possible one that is not slow.
    fn next_mirror(&self, mirror: ServerId, helper: Option<ServerId>) -> Option<&Peer> {
        let is_candidate =
            |peer: &&Peer| peer.is_on_lan() && peer.id != mirror && Some(peer.id) != helper;
        self.server
            .peers
            .iter()
            .filter(is_candidate)
            .min_by_key(|peer| (peer.is_slow, peer.id < mirror))
    }
}
