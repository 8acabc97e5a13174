//! Batching: several faxes for one number in one call.
//!
//! Each fax of a batch is simulated as a [`Call`] of its own, which takes over the lines and
//! channels of the one before it without a dial. Until then, the fax waits in the station's queue
//! for its destination. A failure ends the batch, and the faxes that were not tried stay queued.

use super::calls::{Call, CallKind, ChannelSource, RemoteEnd};
use super::trunks::ChannelGrant;
use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::base::units::{Span, Time};
use crate::models::network::facsimile::V34Rate;
use crate::node::station;
use crate::protocol::CallEnd;
use crate::simulation::servers::Servers;
use crate::simulation::telephony::dial_order::dial_waiting_faxes_for;
use crate::simulation::telephony::schedules::next_window_opening;
use crate::simulation::{Context, Core};

/// HylaFAX's scheduler runs this long after a fax becomes ready, so that faxes that are submitted
/// together share a call (`faxQueueApp::setReady`).
pub(super) const SCHEDULER_DELAY: Span = Span::from_secs(1);

/// The conditions for further faxes to join a call.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Batch {
    /// Faxes that become due later need another call.
    closes_at: Time,
    /// The number of faxes that may follow the current one.
    remaining: u32,
}

/// The parts of a call that the next fax of its batch takes over.
#[derive(Clone, Copy, Debug)]
pub(super) struct Continuation {
    pub(super) near: (ServerId, u32),
    pub(super) remote: RemoteEnd,
    pub(super) channels: [Option<ChannelGrant>; 2],
    pub(super) batch: Option<Batch>,
    pub(super) v34: Option<V34Rate>,
}

impl Core<'_, '_> {
    /// Collects the faxes that have become ready since the batch of the call was opened. Called
    /// when the last page of the current fax is confirmed.
    pub(crate) fn refill_batch(&mut self, call_id: u32) {
        self.fetch_following_fax(call_id);
        let call = &self.telephony[call_id];
        if call.batch.is_some_and(|batch| batch.remaining > 0) {
            dial_waiting_faxes_for(
                &mut self.servers,
                &mut self.context,
                call.server,
                self.faxes.get(call.job()).facsimile,
            );
        }
    }

    /// Completes the current fax of a call, and starts the next one of its batch or hangs up.
    pub(super) fn complete_fax(&mut self, call_id: u32) {
        let job = self.telephony[call_id].try_job();
        let is_logged = job.is_some_and(|job| self.faxes.logged_calls(job).is_some());
        if is_logged && self.continue_logged_call(call_id) {
            return;
        }
        let Some((job, batch)) = self.next_in_batch(&self.telephony[call_id]) else {
            return self.end_call(call_id, CallEnd::Complete);
        };
        let call = &mut self.telephony[call_id];
        call.is_continued = true;
        let server = call.server;
        let line = call.line;
        let remote = call.remote;
        let channels = call.channels;
        let v34 = call.times.v34();
        self.end_call(call_id, CallEnd::Complete);
        assert_eq!(self.telephony.next_call_id(), call_id, "the line's token stays valid");
        self.dispatch_event(server, station::Event::Batched(job));
        let kind = if self.context.assumptions.confirms_dials {
            CallKind::Held
        } else {
            CallKind::Outgoing
        };
        let call = Continuation { near: (server, line), remote, channels, batch: Some(batch), v34 };
        self.continue_call(kind, job, call);
    }

    /// Continues `call` with `job`, either to send it or to hold the line for it.
    pub(super) fn continue_call(&mut self, kind: CallKind, job: JobId, call: Continuation) {
        let Continuation { near: near @ (server, _), remote, channels, batch, v34 } = call;
        if kind == CallKind::Held {
            self.ask_to_confirm_dial(server, job);
        } else {
            self.record_dial(server, job);
        }
        let capabilities = self.capabilities_for(server, job);
        let call_id = self.start_or_continue_call(
            kind,
            Some(job),
            capabilities,
            near,
            remote,
            ChannelSource::Continued(channels),
        );
        let call = &mut self.telephony[call_id];
        call.batch = batch;
        // The whole call reaches one machine, whatever was drawn for the later faxes.
        call.times = call.times.with_v34(v34);
    }

    /// Returns the fax that follows the current one in `call`, if any, and the rest of the batch.
    fn next_in_batch(&self, call: &Call) -> Option<(JobId, Batch)> {
        let batch = call.batch?;
        let rest = Batch { remaining: batch.remaining.checked_sub(1)?, ..batch };
        let current = self.faxes.get(call.job());
        let channels = |source: u32| self.context.scenario.traffic[source as usize].channels;
        let can_join = |&(job, (server, _)): &(JobId, &(ServerId, _))| {
            let job = self.faxes.get(job);
            *server == call.server
                && !self.has_wrong_number(job.id)
                && job.due.max(job.arrived) <= batch.closes_at
                && job.expires.is_none_or(|at| at > self.context.now)
                && channels(job.source) == channels(current.source)
                && next_window_opening(self.context.scenario, job, self.context.now).is_none()
        };
        let destinations = &self.servers.controlling_host(call.server).station.destinations;
        destinations.queued_for(current.facsimile).find(can_join).map(|(job, _)| (job, rest))
    }
}

/// Opens a batch for a call to `to` that has just got a line, if `server` batches such calls.
#[inline]
pub(crate) fn open_batch(
    servers: &mut Servers<'_>,
    context: &mut Context<'_>,
    server: ServerId,
    to: FacsimileId,
) -> Option<Batch> {
    let remaining = servers[server].config.behaviour().faxes_per_call - 1;
    if remaining == 0 || context.scenario.facsimiles[to.index()].lines > 1 {
        return None;
    }
    dial_waiting_faxes_for(servers, context, server, to);
    Some(Batch { closes_at: context.now + SCHEDULER_DELAY, remaining })
}
