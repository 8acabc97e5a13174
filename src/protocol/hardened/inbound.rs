//! Main control (59) of documents received for terminals: storing page by page (64), passing on to
//! a helper, keeping the confirmed pages of a call that broke, showing on request.

use super::job::{Copy, Inbound, Inquiry, Job, Page, Reception, Showing, Task, Whereabouts};
use super::{Mutant, Step};
use crate::ids::{JobId, TerminalId};
use crate::protocol::choice::Peers;
use crate::protocol::interface::{CallEnd, Findings, Outbox, Output};
use crate::protocol::message::{Handling, Message, Side};
use crate::protocol::parts::Part;

impl<O: Outbox> Step<'_, O> {
    pub(super) fn inbound(&mut self, id: JobId) -> Option<&mut Inbound> {
        self.job(id).and_then(Job::as_inbound)
    }

    /// A facsimile calls with a document, or with the rest of one whose call broke.
    pub(super) fn ring(&mut self, id: JobId, terminal: TerminalId) {
        if self.server.draining {
            return self.out.put(Output::HangUp(id));
        }
        let is_here = self.has_document_of_earlier_call(id);
        match self.inbound(id).map(|inbound| &mut inbound.reception) {
            Some(reception) if *reception == Reception::Broken => *reception = Reception::GoesOn,
            Some(_) if is_here => {}
            Some(_) => return self.out.put(Output::HangUp(id)),
            None => {
                let mut job = Job::inbound(id, terminal, Handling::PLAIN, Reception::GoesOn);
                job.is_owner = true;
                job.term = job.term.after(self.server.setup.id);
                job.accepted = false;
                if !self.server.jobs.insert(job) {
                    return self.out.put(Output::HangUp(id));
                }
            }
        }
        self.out.put(Output::Answer(id));
    }

    /// A facsimile has sent the whole document before, and did not learn that it was taken: it was taken over from the
    /// server that was called. T.30 has no name for a document, so it comes as a new one.
    fn has_document_of_earlier_call(&mut self, id: JobId) -> bool {
        self.job(id).is_some_and(|job| {
            let is_own = job.is_owner && job.accepted && job.delegator.is_none() && !job.checking;
            is_own
                && matches!(
                    job.task,
                    Task::Receive(Inbound {
                        reception: Reception::Over,
                        place: Whereabouts::Here,
                        stored: true,
                        ..
                    })
                )
        })
    }

    /// A page has come: whether it fits is looked at.
    pub(super) fn page_has_come(&mut self, id: JobId, last: bool) {
        if self.has_document_of_earlier_call(id) {
            // Like any other fax, it is accepted only with its second copy.
            let confirms = !last || self.is_safe_here(id) || self.accepts_alone();
            return self.out.put(if confirms {
                Output::Store { job: id, confirm: true }
            } else {
                Output::HangUp(id)
            });
        }
        let Some(inbound) = self.inbound(id) else { return };
        if matches!(inbound.reception, Reception::Broken | Reception::Over) {
            return;
        }
        inbound.page = Page::Waits;
        inbound.reception = if last { Reception::LastPage } else { Reception::GoesOn };
        self.diagnose(id);
    }

    /// Passes the page that waits, if one does, on to the helper.
    pub(super) fn relay_waiting_page(&mut self, id: JobId) {
        let confirm = self.is(Mutant::LastPageConfirmedEarly);
        if let Some(inbound) = self.inbound(id)
            && inbound.page == Page::Waits
        {
            inbound.page = Page::Relaying;
            self.out.put(Output::Relay { job: id, confirm });
        }
    }

    /// The page is in the helper's storage. The last one is confirmed when the helper has said that
    /// the document is whole.
    pub(super) fn page_is_relayed(&mut self, id: JobId) {
        let Some(inbound) = self.inbound(id) else { return };
        if inbound.page != Page::Relaying {
            return;
        }
        inbound.relayed = true;
        if inbound.reception == Reception::LastPage {
            inbound.page = Page::Relayed;
        } else {
            inbound.page = Page::None;
            self.out.put(Output::Confirm(id));
        }
    }

    /// The storage has been diagnosed, for a waiting page or for a document from a peer.
    pub(super) fn inbound_diagnosed(&mut self, id: JobId, findings: Findings) {
        let low = findings.unusable.has(Part::Storage);
        let Some(job) = self.job(id) else { return };
        // Late offers of the last round may still come.
        let awaits = |inquiry: &Inquiry| !inquiry.waiting.is_empty() && findings.fits;
        let is_open = job.is_asking() || job.inquiry.as_deref().is_some_and(awaits);
        let asks = low && !is_open && !job.is_only_mirror();
        let Some(inbound) = job.as_inbound() else { return };
        if inbound.place != Whereabouts::Here {
            // Where a page fits it is stored, and follows the others; else it, and what comes after
            // it, is only passed on.
            return if inbound.page == Page::Waits && findings.fits && !inbound.relayed {
                self.store_page(id);
            } else {
                self.relay_waiting_page(id);
            };
        }
        let page_waits = inbound.page == Page::Waits;
        let rests = self.job(id).is_some_and(|job| job.is_idle());
        let has_copy = self.who_has_copy(id).is_some();
        if page_waits && !findings.fits && self.is(Mutant::PageConfirmedUnstored) {
            return self.out.put(Output::Confirm(id));
        }
        if page_waits && findings.fits {
            self.store_page(id);
        }
        // With second copies a document moves when it is whole, and has one.
        let moves = if self.mirrors() { rests && has_copy } else { page_waits || rests };
        if asks && moves {
            self.in_trouble(id, Part::Storage);
        } else if page_waits && !findings.fits {
            self.make_room();
        }
    }

    /// A page does not fit. The oldest document that nobody is looking at moves to a peer.
    fn make_room(&mut self) {
        let can_move = |job: &&Job| {
            let is_open = job.checking || job.inquiry.is_some();
            // A helper would have to keep the document: the owner does not know the next helper, and would not notice its death.
            let stays = self.mirrors() && !job.is_owner && !matches!(job.copy, Copy::At(_));
            job.is_idle() && job.accepted && !job.is_only_mirror() && !is_open && !stays
        };
        let oldest = self.server.jobs.iter().find(can_move).map(|job| job.id);
        if let Some(id) = oldest {
            self.in_trouble(id, Part::Storage);
            self.rearm_retry_timer(id);
        }
    }

    /// Stores the page that waits. The last one is confirmed, and so the job accepted, when there
    /// are as many copies as there are to be.
    fn store_page(&mut self, id: JobId) {
        let Some(inbound) = self.inbound(id) else { return };
        inbound.stored = true;
        inbound.page = Page::None;
        if inbound.reception == Reception::LastPage {
            inbound.page = Page::Stored;
            self.out.put(Output::Store { job: id, confirm: false });
            if !self.want_copy(id) {
                self.accept(id);
            }
        } else {
            self.out.put(Output::Store { job: id, confirm: true });
        }
    }

    /// Room has become free: pages that wait for it are diagnosed anew.
    pub(super) fn room_is_free(&mut self) {
        for id in self.ids() {
            if self
                .inbound(id)
                .is_some_and(|it| it.page == Page::Waits && it.place == Whereabouts::Here)
            {
                self.diagnose(id);
            }
        }
    }

    /// The call that brings the document is over. When it broke, the pages that are here wait for
    /// the redial.
    pub(super) fn reception_ended(&mut self, id: JobId, end: CallEnd) {
        let Some(job) = self.job(id) else { return };
        let accepted = job.accepted;
        let Some(inbound) = job.as_inbound() else { return };
        if matches!(inbound.reception, Reception::Broken | Reception::Over) {
            return;
        }
        if end == CallEnd::Complete || accepted {
            inbound.reception = Reception::Over;
            self.rests(id);
            if self.mirrors() {
                self.diagnose(id);
            }
            return;
        }
        self.reception_breaks(id);
    }

    pub(super) fn reception_breaks(&mut self, id: JobId) {
        self.stop_inquiry(id);
        self.drop_copy(id);
        self.withdraw(id);
        let Some(inbound) = self.inbound(id) else { return };
        inbound.place = Whereabouts::Here;
        inbound.page = Page::None;
        inbound.reception = Reception::Broken;
        if inbound.relayed || !inbound.stored {
            self.forget_and_discard(id);
        }
    }

    /// The document can't be received: the sender is told so by the end of the call.
    pub(super) fn reception_fails(&mut self, id: JobId) {
        self.out.put(Output::HangUp(id));
        self.drop_copy(id);
        self.forget_and_discard(id);
    }

    /// The document is whole, and stays where it is. The terminal is told (**e**), or gets the image if it has asked.
    pub(super) fn rests(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let is_settled = !job.checking && !job.is_asking() && job.handing().is_none();
        match job.as_inbound() {
            Some(Inbound { showing: Showing::Asked, .. }) if is_settled => self.goes_on_showing(id),
            Some(Inbound { told: false, .. }) => self.remind(id),
            _ => {}
        }
    }

    /// Tells the terminal (**e**) once more. It may have the image already, and says so then.
    pub(super) fn remind(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let (has_come, terminal) = (job.has_come(), job.terminal);
        let Some(inbound) = job.as_inbound() else { return };
        let is_not_shown =
            matches!(inbound.showing, Showing::NotAsked | Showing::Asked | Showing::Unsure);
        if has_come && (!inbound.told || is_not_shown) {
            self.out.put(Output::tell_of(terminal, id));
        }
    }

    /// The terminal asks what has come for it (**S**), and is told of each document (**e**). After a restart, jobs are left
    /// out until it is clear whose they are.
    pub(super) fn searched(&mut self, terminal: TerminalId) {
        let is_its = |job: &&Job| {
            job.terminal == terminal && job.has_come() && !job.checking && !job.is_ended()
        };
        let its: Vec<_> = self.server.jobs.iter().filter(is_its).map(|job| job.id).collect();
        for id in its {
            self.out.put(Output::tell_of(terminal, id));
        }
    }

    /// The terminal asks for its image (**f**). A peer may have taken the job over, from this server or from a dead one
    /// that has the document: then all living peers are asked to show it (**g**), too.
    pub(super) fn terminal_asks(&mut self, terminal: TerminalId, id: JobId) {
        self.image_requested(id);
        let is_anothers = |job: &mut Job| job.checking || job.is_only_mirror();
        if !self.job(id).is_none_or(is_anothers) && !self.is_with_the_dead(id) {
            return;
        }
        for peer in self.living().collect::<Peers>() {
            self.send(peer, Message::ForwardedRequest { job: id, terminal });
        }
    }

    /// The terminal wants its image: **f** from itself, or **g** from its server. While the document moves, or it is not
    /// clear whose it is, the request waits.
    pub(super) fn image_requested(&mut self, id: JobId) {
        let Some(job) = self.job(id).filter(|job| !job.is_only_mirror()) else { return };
        let is_open = job.checking || job.handing().is_some();
        let Some(inbound) = job.as_inbound().filter(|it| it.reception == Reception::Over) else {
            return;
        };
        // After a storage failure the peers are being asked who has the document.
        let is_missing = inbound.place == Whereabouts::Here && !inbound.stored;
        if !(is_open || is_missing) {
            self.show(id);
        } else if matches!(inbound.showing, Showing::NotAsked | Showing::Unsure) {
            inbound.showing = Showing::Asked;
        }
    }

    /// Decodes the image for the terminal, or passes the request on to where it is (**g**).
    fn show(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let terminal = job.terminal;
        let Some(inbound) = job.as_inbound() else { return };
        match inbound.place {
            Whereabouts::At(link) => {
                inbound.showing = Showing::Sent;
                self.send(link.peer, Message::ForwardedRequest { job: id, terminal });
            }
            Whereabouts::Here if matches!(inbound.showing, Showing::NotAsked | Showing::Unsure) => {
                self.decode(id);
            }
            Whereabouts::Here | Whereabouts::Handing(_) => {}
        }
    }

    /// Decodes the image for its terminal.
    fn decode(&mut self, id: JobId) {
        self.stop_inquiry(id);
        if let Some(job) = self.job(id) {
            job.claimed_from = None;
        }
        if let Some(inbound) = self.inbound(id) {
            inbound.showing = Showing::Decoding;
        }
        self.out.put(Output::Code(id));
    }

    /// The document has moved while its terminal was waiting for it.
    pub(super) fn goes_on_showing(&mut self, id: JobId) {
        if let Some(inbound) = self.inbound(id)
            && !matches!(inbound.showing, Showing::NotAsked | Showing::Unsure)
        {
            inbound.showing = Showing::NotAsked;
            self.show(id);
        }
    }

    /// The image is decoded: it goes straight to the terminal.
    pub(super) fn inbound_decoded(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let terminal = job.terminal;
        let Some(inbound) = job.as_inbound().filter(|k| k.showing == Showing::Decoding) else {
            return;
        };
        inbound.showing = Showing::Sent;
        if inbound.place != Whereabouts::Here {
            // It is shown from where it has gone.
            return;
        }
        self.out.put(Output::show(terminal, id));
    }

    /// Image processing failed while it decoded the image: a peer may take it over (the patent \[0015\]).
    pub(super) fn inbound_not_decoded(&mut self, id: JobId) {
        match self.inbound(id).filter(|inbound| inbound.showing == Showing::Decoding) {
            Some(inbound) if inbound.place == Whereabouts::Here => {
                self.in_trouble(id, Part::Imaging);
            }
            // It is shown from where it has gone.
            Some(inbound) => inbound.showing = Showing::Sent,
            None => {}
        }
    }

    /// Image processing works again.
    pub(super) fn decode_again(&mut self, id: JobId) {
        if let Some(inbound) = self.inbound(id)
            && inbound.showing == Showing::WaitingForImaging
            && inbound.place == Whereabouts::Here
        {
            self.decode(id);
        }
    }

    /// The image has arrived at the terminal, though it may have been given up for lost.
    pub(super) fn shown(&mut self, id: JobId) {
        if self.inbound(id).is_some_and(|inbound| inbound.showing != Showing::Done) {
            self.is_needed_no_more(id);
        }
    }

    /// A received document expires. If the terminal may be getting it just now, it is kept until that is known.
    pub(super) fn inbound_expires(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let is_own = job.is_owner && job.delegator.is_none();
        let was_unsure = std::mem::replace(&mut job.overdue, true);
        let Some(inbound) = job.as_inbound() else { return };
        let has_not_got_it = match inbound.showing {
            Showing::NotAsked | Showing::Asked | Showing::WaitingForImaging => true,
            Showing::Unsure => was_unsure,
            Showing::Decoding | Showing::Sent | Showing::Done => false,
        };
        if !is_own || inbound.reception != Reception::Over {
            return;
        }
        if has_not_got_it {
            self.out.put(Output::Expired(id));
            self.is_needed_no_more(id);
        } else {
            // A terminal that has it says so; any other takes the reminder.
            self.remind(id);
        }
    }

    /// The terminal has the image, or will not have it: whoever works on it is told.
    fn is_needed_no_more(&mut self, id: JobId) {
        self.withdraw(id);
        self.image_is_shown(id);
    }

    /// A received document exists nowhere any more, unless a former mirror has it.
    pub(super) fn is_lost(&mut self, id: JobId) {
        if self.relies_on_former_copy(id) {
            return;
        }
        self.hand_back(id);
        let Some(job) = self.job(id) else { return };
        let delegator = job.delegator;
        self.withdraw(id);
        if let Some(link) = delegator {
            self.say_void(id, link, Side::Taker);
        }
        self.drop_copy(id);
        self.forget_and_discard(id);
    }
}
