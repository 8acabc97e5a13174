//! Lines that are held for a dial until the node [confirms](crate::protocol::Assumptions::confirms_dials)
//! it. A held line is a [`Call`] without events of its own, so that it occupies
//! its trunk channels and ends with any fault that would drop a call.

use super::Telephony;
use super::batches::{Batch, Continuation};
use super::calls::{Call, CallKind, RemoteEnd};
use super::schedules::next_window_opening;
use crate::base::ids::{JobId, ServerId};
use crate::protocol::{CallEnd, Input, Timer};
use crate::record::causes::Cause;
use crate::record::events::{Annotation, CallFact};
use crate::simulation::Core;

impl Core<'_, '_> {
    /// Dials `job` on a line that is seized for the next call, or holds the line for it.
    pub(crate) fn dial_or_hold(&mut self, near: (ServerId, u32), job: JobId, batch: Option<Batch>) {
        if !self.context.assumptions.confirms_dials {
            return self.dial_facsimile(near, job, batch, None);
        }
        self.ask_to_confirm_dial(near.0, job);
        let capabilities = self.capabilities_for(near.0, job);
        let call =
            self.start_call(CallKind::Held, Some(job), capabilities, near, RemoteEnd::Absent);
        self.telephony[call].batch = batch;
    }

    pub(super) fn ask_to_confirm_dial(&mut self, server: ServerId, job: JobId) {
        self.accounts().set_time_cause_at(server, job, Cause::Peers);
        self.annotate(job, Annotation::Call(job, CallFact::LineHeld(server)));
        self.context.enqueue_input(server, Input::Elapsed(Timer::LineUse(job)));
    }

    /// Makes the call for which `server` holds a line, unless the fax's hours have ended since.
    pub(crate) fn make_held_call(&mut self, server: ServerId, job: JobId) {
        let Some(call_id) = self.telephony.held_call(server, job) else { return };
        if next_window_opening(self.context.scenario, self.faxes.get(job), self.context.now)
            .is_some()
        {
            return self.end_call(call_id, CallEnd::NotDialled);
        }
        self.telephony[call_id].is_continued = true;
        let held = self.close_call(call_id);
        assert_eq!(self.telephony.next_call_id(), call_id, "the line's token stays valid");
        let Call { line, remote, channels, batch, .. } = held;
        let near = (server, line);
        if matches!(remote, RemoteEnd::Facsimile(..)) {
            let call = Continuation { near, remote, channels, batch, v34: held.times.v34() };
            return self.continue_call(CallKind::Outgoing, job, call);
        }
        self.dial_facsimile(near, job, batch, channels[0]);
    }
}

impl Telephony {
    pub(super) fn held_call(&self, server: ServerId, job: JobId) -> Option<u32> {
        let is_held = |call: &Call| call.kind == CallKind::Held && call.try_job() == Some(job);
        self.calls.ids_of_server_where(server, is_held).first().copied()
    }
}
