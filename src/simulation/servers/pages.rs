//! Pages in a call: waiting for their confirmation, and relaying them to a helper (a peer that is
//! taking over the fax). The server's station (its protocol node plus its resources) decides what
//! happens to each page.
//!
//! A handover call is a call between two servers that carries the fax to the helper. A facsimile is
//! a remote fax machine.

use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::node::station::{self, PageState};
use crate::protocol::{CallEnd, Output};
use crate::record::causes::Cause;
use crate::simulation::Core;
use crate::simulation::observer::TraceEvent;
use crate::simulation::telephony::calls::{CallKind, CallStage, RemoteEnd};

impl Core<'_, '_> {
    /// Stores and confirms the current page of a handover call at the helper, or queues the call
    /// until there is space.
    pub(crate) fn try_store_handover_page(&mut self, call_id: u32) {
        let Some(call) = self.telephony.call(call_id) else { return };
        let (CallKind::Handover(_), CallStage::AwaitingConfirmation, RemoteEnd::Server(to, _)) =
            (call.kind, call.stage, call.remote)
        else {
            return;
        };
        let job = call.job();
        let from = call.server;
        let bytes = self.faxes.page_size(self.context.scenario, call);
        if self.try_store(to, job, Some(from), bytes) {
            self.send_page_confirmation(call_id);
        } else {
            self.servers[to].calls_awaiting_space.push(call_id);
        }
    }

    /// Handles the helper's confirmation of `page` in a handover call. Notifies the station if the
    /// calling facsimile is still waiting for the confirmation of the same page.
    pub(crate) fn on_handover_page_confirmed(&mut self, server: ServerId, job: JobId, page: u32) {
        if self.faxes.get(job).pages_received < page {
            self.dispatch_event(server, station::Event::RelayComplete(job));
        }
    }

    /// Confirms the pending page of an incoming call, and resumes a handover call that was waiting
    /// for that page.
    pub(crate) fn confirm_incoming_page(&mut self, server: ServerId, job: JobId) {
        let Some(call) = self.call_awaiting_confirmation(server, job) else { return };
        self.send_page_confirmation(call);
        if let Some(handover_call) =
            self.faxes.get(job).handover_from(server).and_then(|handover| handover.call)
            && self.telephony[handover_call].stage == CallStage::AwaitingNextPage
        {
            self.start_page_if_available(handover_call, Span::ZERO);
        }
    }

    /// Cancels the timeout for the current page's confirmation. If the confirmation was reported as
    /// withheld, reports that it no longer is.
    #[inline(always)]
    pub(crate) fn end_confirmation_wait(&mut self, call_id: u32) {
        let call = &mut self.telephony[call_id];
        if let Some(key) = call.confirmation_timeout.take() {
            self.context.queue.cancel(key);
            if call.hold_reported {
                self.report_page_released(call_id);
            }
        }
    }

    #[inline(never)]
    fn report_page_released(&mut self, call_id: u32) {
        let call = &mut self.telephony[call_id];
        call.hold_reported = false;
        let server = call.server;
        let job = call.job();
        self.accounts().charge_time_to(job, Cause::Call);
        self.emit_for_job(job, TraceEvent::HeldNoMore { server, job });
    }

    /// Drops a call whose sender has timed out waiting for a page confirmation.
    pub(crate) fn on_confirmation_timeout(&mut self, call_id: u32) {
        self.record_drop_cause(call_id);
        self.drop_call(call_id, CallEnd::Broken);
    }

    /// Returns the call of `job` at `server`, if one of its pages is awaiting confirmation.
    pub(crate) fn call_awaiting_confirmation(&self, server: ServerId, job: JobId) -> Option<u32> {
        let call_id = self.faxes.get(job).call?;
        let call = &self.telephony[call_id];
        (call.server == server && call.confirmation_timeout.is_some()).then_some(call_id)
    }

    /// If the server is withholding the confirmation of a page of `job`, reports this, at most once
    /// per page.
    pub(crate) fn report_if_page_held(&mut self, server: ServerId, job: JobId) {
        if let Some(call) = self.call_awaiting_confirmation(server, job)
            && !std::mem::replace(&mut self.telephony[call].hold_reported, true)
        {
            let is_stored = self.faxes.get(job).holders.contains(&server);
            let needs_copy = is_stored && self.context.assumptions.copies > 1;
            self.accounts().set_time_cause_at(
                server,
                job,
                if needs_copy { Cause::SecondCopy } else { Cause::Disk },
            );
            self.emit_for_job(job, TraceEvent::Held { server, job });
        }
    }

    /// Records that `server` has stored the pending page, and forwards the page if a LAN handover
    /// is in progress.
    pub(crate) fn on_page_stored(&mut self, server: ServerId, job: JobId, bytes: Bytes) {
        self.reserve_store_space(server, job, bytes);
        let page_index = self
            .call_awaiting_confirmation(server, job)
            .map(|call| self.telephony[call].pages_confirmed);
        let fax = self.faxes.get_mut(job);
        // Count the page only if it directly follows the pages already stored.
        fax.pages_stored += u32::from(Some(fax.pages_stored) == page_index);
        if fax.pages_stored == fax.page_count() {
            self.record_complete_copy(server, job);
        }
        if let Some(handover) =
            self.faxes.get(job).handover_from(server).filter(|it| it.call.is_none())
        {
            self.relay_over_lan(&handover, job, bytes);
        }
    }

    /// Restarts the reception of `job` from its first page at `server`, and discards the pages left
    /// by earlier calls.
    pub(crate) fn restart_reception_at(&mut self, server: ServerId, job: JobId) {
        let fax = self.faxes.get_mut(job);
        let previous_receiver = fax.receiver.replace(server);
        if let Some(previous_receiver) = previous_receiver
            && !self.context.reports_how_transfers_end()
            && self.faxes.caller_can_resume(self.context.scenario, job)
        {
            self.execute_output(previous_receiver, Output::Discard(job));
        }
        let fax = self.faxes.get_mut(job);
        fax.pages_stored = 0;
        if self.context.reports_how_transfers_end()
            && !self.faxes.get(job).holders.contains(&server)
        {
            self.execute_output(server, Output::Discard(job));
        }
    }

    /// Relays the pending page to the helper. The page may be delayed if the helper has no space
    /// yet or the handover call is still sending earlier pages.
    pub(crate) fn relay_page(&mut self, server: ServerId, job: JobId, bytes: Bytes) {
        let Some(handover) = self.faxes.get(job).handover_from(server) else { return };
        match handover.call {
            Some(call) if self.telephony[call].stage == CallStage::AwaitingNextPage => {
                self.resume_relay(job);
            }
            Some(_) => {}
            None => self.relay_over_lan(&handover, job, bytes),
        }
        self.dispatch_event(server, station::Event::RelayDelayed(job));
    }

    /// Continues relaying the job's pages. Called when the link to the helper is free for the next
    /// page.
    pub(crate) fn resume_relay(&mut self, job: JobId) {
        let Some(call) = self.faxes.get(job).call else { return };
        let server = self.telephony[call].server;
        let handover_call =
            self.faxes.get(job).handover_from(server).and_then(|handover| handover.call);
        match (self.servers[server].station.page_state(job), handover_call) {
            (Some(PageState::Relaying { confirm: false }), Some(call)) => {
                self.transmit_page(call, Span::ZERO);
            }
            _ => self.dispatch_event(server, station::Event::RelayStarted(job)),
        }
    }
}
