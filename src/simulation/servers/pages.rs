//! The pages of a call: how long their sender waits, and their way to a helper. The station says what becomes of each.

use crate::ids::{JobId, ServerId};
use crate::protocol::{CallEnd, Output};
use crate::record::causes::Cause;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::observer::{Observer, TraceEvent};
use crate::simulation::telephony::calls::{Call, Far, Kind, Stage};
use crate::simulation::{Event, Simulation};
use crate::station::{self, PageState};
use crate::units::{Octets, Span};

impl<O: Observer> Simulation<'_, O> {
    /// The size of the page that this call sends, or holds.
    pub(crate) fn page_size(&self, call: &Call) -> Octets {
        let page = self.faxes.get(call.job()).page(&self.scenario.documents, call.confirmed);
        page.coded(call.coding)
    }

    pub(crate) fn hold(&mut self, id: u32) {
        let call = &self.telephony[id];
        let limit = self.now + call.times.longest_hold();
        let key = self.queue.push_cancellable(limit, Event::HoldLimit { call: id });
        let call = &mut self.telephony[id];
        call.stage = Stage::Holding;
        call.hold_limit = Some(key);
    }

    /// A page of a hand-over is stored at the helper as soon as there is room.
    pub(crate) fn page_tries_again(&mut self, id: u32) {
        let Some(call) = self.telephony.call(id) else { return };
        let (Kind::HandOver(_), Stage::Holding, Far::Server(to, _)) =
            (call.kind, call.stage, call.far)
        else {
            return;
        };
        let (job, from, octets) = (call.job(), call.server, self.page_size(call));
        if self.take_in(to, job, Some(from), octets) {
            self.confirm(id);
        } else {
            self.sites[to.index()].waiting_pages.push(id);
        }
    }

    /// A helper has stored a page of a call between servers: perhaps the one that waits.
    pub(crate) fn relayed_page(&mut self, server: ServerId, job: JobId, page: u32) {
        if self.faxes.get(job).pages_received < page {
            self.befalls(server, station::Event::RelayComplete(job));
        }
    }

    /// The server confirms the page that waits. A call that hands the document over may have waited for that.
    pub(crate) fn confirm_page(&mut self, server: ServerId, job: JobId) {
        let Some(call) = self.held_call(server, job) else { return };
        self.confirm(call);
        if let Some(call) =
            self.faxes.get(job).passed_on_by(server).and_then(|hand_over| hand_over.call)
            && self.telephony[call].stage == Stage::Starving
        {
            self.page_begins(call, Span::ZERO);
        }
    }

    pub(crate) fn stop_holding(&mut self, id: u32) {
        let call = &mut self.telephony[id];
        if let Some(key) = call.hold_limit.take() {
            self.queue.cancel(key);
            if std::mem::take(&mut call.told_held) {
                let (server, job) = (call.server, call.job());
                self.goes_to(job, Cause::Call);
                self.tell_of(job, TraceEvent::HeldNoMore { server, job });
            }
        }
    }

    /// The sender will not wait any longer.
    pub(crate) fn hold_limit_reached(&mut self, id: u32) {
        self.attribute_drop(id);
        self.break_call(id, CallEnd::Broken);
    }

    /// The call of this job in which a page waits to be confirmed.
    pub(crate) fn held_call(&self, server: ServerId, job: JobId) -> Option<u32> {
        let id = self.faxes.get(job).call?;
        let call = &self.telephony[id];
        (call.server == server && call.hold_limit.is_some()).then_some(id)
    }

    /// A page that still waits after its diagnosis is told of as held.
    pub(crate) fn held_if_waiting(&mut self, server: ServerId, job: JobId) {
        if let Some(call) = self.held_call(server, job)
            && !std::mem::replace(&mut self.telephony[call].told_held, true)
        {
            let is_stored = self.faxes.get(job).whole_at.contains(&server);
            let needs_copy = is_stored && self.assumes.copies > 1;
            self.goes_to_at(
                server,
                job,
                if needs_copy { Cause::SecondCopy } else { Cause::Storage },
            );
            self.tell_of(job, TraceEvent::Held { server, job });
        }
    }

    /// The server has stored the page that waits. If the document is being handed over, the page follows the others.
    pub(crate) fn page_is_stored(&mut self, server: ServerId, job: JobId, octets: Octets) {
        self.set_aside_in_store(server, job, octets);
        let page = self.held_call(server, job).map(|call| self.telephony[call].confirmed);
        let this = self.faxes.get_mut(job);
        this.pages_stored += u32::from(Some(this.pages_stored) == page);
        if this.pages_stored == this.page_count() {
            self.whole_copy_at(server, job);
        }
        if let Some(hand_over) =
            self.faxes.get(job).passed_on_by(server).filter(|it| it.call.is_none())
        {
            self.relay_over_lan(&hand_over, job, octets);
        }
    }

    /// Whether the pages of a broken call wait here for the next one, in which the facsimile sends the rest. The literal rules
    /// forget such a call, and would delete them.
    pub(crate) fn keeps_pages_for_next_call(&self, server: ServerId, id: JobId) -> bool {
        let job = self.faxes.get(id);
        job.direction == Direction::Incoming
            && job.outcome.is_none()
            && job.call.is_none()
            && job.receiver == Some(server)
            && !job.whole_at.contains(&server)
            && !self.sessions_tell()
            && self.resumes(id)
    }

    /// A facsimile sends its whole document to this server: what is here of an earlier call, before
    /// it called another server, is of no use.
    pub(crate) fn begins_anew_at(&mut self, server: ServerId, job: JobId) {
        let this = self.faxes.get_mut(job);
        let former = this.receiver.replace(server);
        if let Some(former) = former.filter(|_| !self.sessions_tell() && self.resumes(job)) {
            self.perform(former, Output::Discard(job));
        }
        let this = self.faxes.get_mut(job);
        this.pages_stored = 0;
        if self.sessions_tell() && !self.faxes.get(job).whole_at.contains(&server) {
            self.perform(server, Output::Discard(job));
        }
    }

    /// The server passes the page that waits on. The helper may have no room yet, or the call to it may be behind.
    pub(crate) fn relay_page(&mut self, server: ServerId, job: JobId, octets: Octets) {
        let Some(hand_over) = self.faxes.get(job).passed_on_by(server) else { return };
        match hand_over.call {
            Some(call) if self.telephony[call].stage == Stage::Starving => self.relay_goes_on(job),
            Some(_) => {}
            None => self.relay_over_lan(&hand_over, job, octets),
        }
        self.befalls(server, station::Event::RelayDelayed(job));
    }

    /// The way to the helper is free for a page that is to be relayed.
    pub(crate) fn relay_goes_on(&mut self, job: JobId) {
        let Some(call) = self.faxes.get(job).call else { return };
        let server = self.telephony[call].server;
        let by_call = self.faxes.get(job).passed_on_by(server).and_then(|hand_over| hand_over.call);
        match (self.sites[server.index()].station.page_state(job), by_call) {
            (Some(PageState::Relaying { confirm: false }), Some(call)) => {
                self.page_goes(call, Span::ZERO);
            }
            _ => self.befalls(server, station::Event::RelayStarted(job)),
        }
    }
}
