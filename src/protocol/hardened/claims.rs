//! Claims: the mirror that takes over a dead server's job asks all living peers who works on it. The helper goes on, and
//! reports to the mirror from then on.

use super::job::{Inquiry, Job, Link, SendingPhase, Stage, Task};
use super::{Mutant, Step};
use crate::ids::{JobId, ServerId};
use crate::protocol::choice::Peers;
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::message::{CallResult, Message, Side, Term};
use crate::protocol::options::Delivery;
use crate::protocol::parts::Part;

impl<O: Outbox> Step<'_, O> {
    /// Asks the living peers who works on a dead server's job.
    pub(super) fn claim(&mut self, id: JobId, of: ServerId) {
        if self.is(Mutant::ClaimNotMade) {
            return self.start_sending(id);
        }
        let waiting: Peers = self.living().collect();
        let peers = waiting.clone();
        let round = self.next_round();
        let Some(job) = self.job(id) else { return };
        if let Task::Send(sending) = &mut job.task {
            sending.phase = SendingPhase::Asking;
        }
        job.claimed_from = Some(of);
        let inquiry = Inquiry::new(round, Part::Line, waiting);
        self.begin_inquiry(id, Inquiry { stage: Stage::Claiming, ..inquiry });
        if peers.is_empty() {
            return self.nobody_works_on(id);
        }
        self.claim_again(id);
    }

    /// Asks again those that have not answered.
    pub(super) fn claim_again(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let Some(inquiry) = &job.inquiry else { return };
        let (round, peers, term) = (inquiry.round, inquiry.waiting.clone(), job.term);
        let Some(of) = job.claimed_from else { return };
        self.out.put(Output::Arm { timer: Timer::Answers(id), span: self.settings.confirm_after });
        for peer in peers {
            self.send(peer, Message::Claim { job: id, of, round, term });
        }
    }

    /// A peer has answered that it does not work on the job.
    pub(super) fn claim_is_answered(&mut self, id: JobId, peer: ServerId) {
        let Some(inquiry) = self.inquiry(id) else { return };
        inquiry.waiting.retain(|other| *other != peer);
        if inquiry.waiting.is_empty() {
            self.nobody_works_on(id);
        }
    }

    /// Nobody works on a dead server's job. Whether it was sent is in doubt.
    pub(super) fn nobody_works_on(&mut self, id: JobId) {
        self.stop_inquiry(id);
        if self.job(id).and_then(|job| job.claimed_from.take()) == Some(self.server.setup.id) {
            // A second copy may have waited for the answers.
            self.send_copy(id);
        }
        let Some(job) = self.job(id) else { return };
        if job.as_send().is_none() {
            return if self.has_document(id) { self.rests(id) } else { self.is_lost(id) };
        }
        self.out.put(Output::InDoubt(id));
        match self.settings.delivery {
            Delivery::AtMostOnce if self.is(Mutant::MirrorSendsAgain) => self.start_sending(id),
            Delivery::AtLeastOnce => self.start_sending(id),
            Delivery::AtMostOnce => self.end(id, CallResult::Unknown),
        }
    }

    /// A peer has taken over the job of a dead server, or of this one, which it took for dead. If this server works on the
    /// job, it reports to that peer from now on. Or it is the peer's own job `of` which the client may not know that it was accepted.
    pub(super) fn claimed(&mut self, id: JobId, of: ServerId, link: Link, term: Term) {
        let own = self.server.setup.id;
        let is_for_client = of == link.peer;
        // A takeover waits for every living peer. If the claim is repeated, the LAN may lose all answers of this server.
        let is_repeated = self.peer(link.peer).is_some_and(|peer| peer.mirrored >= link.round)
            || self.server.jobs.get(id).is_some_and(|job| job.delegator == Some(link));
        if is_repeated && !is_for_client && of != own {
            self.deaf_peer = Some(link.peer);
        }
        if let Some(job) = self.job(id)
            && is_for_client
            && job.is_owner
            && job.accepted
            && job.claimed_from != Some(own)
        {
            if job.is_given_to(of) {
                // It has heard the answer, and helps by now.
                return;
            }
            // Its client has not heard that it had accepted the job, and has turned here since.
            job.term = job.term.max(term.after(own));
        }
        let is_former = of == own;
        let comes_too_late = |job: &mut Job| {
            let is_earlier = job.checking && job.term < term;
            job.is_owner && !is_former && (job.is_given_to(of) || is_earlier)
        };
        if self.job(id).is_some_and(comes_too_late) {
            // Its mirror or helper had taken the job over before it died.
            self.leave_to(id, term);
            return self.say_void(id, link, Side::Taker);
        }
        if is_for_client && self.untold_result(id).is_some() {
            // The client has turned here, and gets its result from here alone.
            let term = Term::over(own);
            self.is_to_know(id, link.peer, term);
            return self.send(link.peer, Message::Adopted { job: id, term });
        }
        let is_own = self.job(id).is_some_and(|job| job.is_owner && job.accepted);
        if is_own || is_former {
            // (Where its own copy is needed no longer it will be told so.)
            if !(is_own && self.keeps_from(id, link, term)) {
                self.say_void(id, link, Side::Taker);
            }
            return;
        }
        let is_renamed = |former: Link| former.peer == link.peer && former.round < link.round;
        if let Some(job) = self.job(id)
            && job
                .delegator
                .is_some_and(|former| former.peer == of && !is_for_client || is_renamed(former))
        {
            job.delegator = Some(link);
            job.term = job.term.max(term);
            let checking = std::mem::take(&mut job.checking);
            self.drop_promise(of, id);
            if checking {
                self.resume(id);
            }
        }
        self.answer_giver(id, link);
    }
}
