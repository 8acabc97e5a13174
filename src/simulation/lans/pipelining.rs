//! Decides when a session sends its next transfer, and when the receiver takes delivery.
//!
//! As with TCP (RFC 9293 §3.8.6), a sender does not wait for a transfer to arrive. The next one starts
//! once the previous one has been transmitted, so a link's delay does not limit its throughput. The
//! receiver takes them in order. If it is slow or paused, its buffer fills and the sender stops: here,
//! once a complete transfer waits behind the one that the receiver is working on.
//!
//! Most transfers are alone in their session. The end of a transmission becomes an event only if
//! another transfer waits for it.

use super::sessions::{Payload, Stage, Transfer, server_id};
use crate::base::ids::LanId;
use crate::base::units::{Span, Time};
use crate::models::network::lan::fluid::MAX_SEGMENT_SIZE;
use crate::models::network::transport::Direction;
use crate::protocol::{Medium, Node};
use crate::simulation::observer::Departure;
use crate::simulation::{Core, SimEvent};

impl Core<'_, '_> {
    /// Starts whatever a session can send or deliver now. It is harmless to call this too often.
    #[inline(never)]
    pub(super) fn advance_session(&mut self, session_id: Direction) {
        if let (&[first, ..], _) = self.lans.sessions.sent_and_waiting(session_id) {
            let transfer = self.lans.sessions.get(first);
            if transfer.stage == Stage::Arrived && transfer.write_event.is_none() {
                let write_time = self.write_time(transfer).unwrap_or(Span::ZERO);
                self.schedule_delivery(first, self.context.now + write_time);
            }
        }
        while let (sent, &[next, ..]) = self.lans.sessions.sent_and_waiting(session_id) {
            let is_buffer_full = sent
                .get(1)
                .is_some_and(|&second| self.lans.sessions.get(second).stage == Stage::Arrived);
            let previous = sent.last().copied();
            if is_buffer_full || previous.is_some_and(|token| self.await_transmission(token)) {
                return;
            }
            self.lans.sessions.mark_sent(session_id, self.context.now);
            self.transmit(next);
        }
    }

    /// Returns whether `token`, the last that its session has sent, is still being transmitted. If so,
    /// the session advances afterwards.
    fn await_transmission(&mut self, token: u32) -> bool {
        let transfer = self.lans.sessions.get(token);
        if transfer.stage != Stage::UnderWay {
            return transfer.stage == Stage::Awaited;
        }
        let &Transfer { bytes, session_id, .. } = transfer;
        let shares_bandwidth = bytes > MAX_SEGMENT_SIZE || transfer.message().is_custom();
        let lans = self.lans_of(transfer);
        // From an ideal LAN, the arrival is the end of the transmission.
        if !self.lans.model.is_ideal(lans[0]) && !self.lans.model.watch(token) {
            let sent_at = self.lans.sessions.last_sent_at(session_id);
            let end = sent_at + self.lans.model.short_message_spacing(lans, bytes);
            if shares_bandwidth || end <= self.context.now {
                return false;
            }
            self.context.queue.push(end, SimEvent::Transmitted { transfer: token });
        }
        self.lans.sessions.get_mut(token).stage = Stage::Awaited;
        true
    }

    /// Handles the end of a transmission for which another transfer has waited. The transfer may have
    /// been dropped since, and `token` reused.
    pub(crate) fn on_transmitted(&mut self, token: u32) {
        if self.lans.sessions.contains(token)
            && self.lans.sessions.get(token).stage == Stage::Awaited
        {
            self.enter_stage(token, Stage::UnderWay);
        }
    }

    /// Moves a transfer to `stage`, and lets the next one start if it has been waiting.
    fn enter_stage(&mut self, token: u32, stage: Stage) {
        let transfer = self.lans.sessions.get_mut(token);
        let session_id = transfer.session_id;
        if std::mem::replace(&mut transfer.stage, stage) == Stage::Awaited {
            self.advance_session(session_id);
        }
    }

    /// Hands a transfer, whose turn in its session has come, to the LAN model.
    #[inline(never)]
    pub(super) fn transmit(&mut self, token: u32) {
        let transfer = self.lans.sessions.get(token);
        let &Transfer { from, to, bytes, ref payload, header_only, .. } = transfer;
        let is_custom = payload.as_message().is_custom();
        let [from_lan, to_lan] = self.lans_of(transfer);
        if !matches!(payload, Payload::Pages { first: false, .. }) {
            self.record_departure(Departure {
                from,
                to,
                way: Medium::Lan,
                message: payload.message(),
                header_only,
            });
        }
        self.lans.with_lan_model(&mut self.context, |lans, now, sink| {
            if is_custom {
                lans.start_shared(now, token, [from_lan, to_lan], bytes, sink);
            } else {
                lans.start(now, token, from_lan, to_lan, bytes, sink);
            }
        });
    }

    #[inline(always)]
    fn lans_of(&self, transfer: &Transfer) -> [LanId; 2] {
        let scenario = self.context.scenario;
        let from_lan = self.servers.lan_of(scenario, transfer.from);
        let to_lan = self.servers.lan_of(scenario, transfer.to);
        if from_lan != to_lan
            && let Some(dispatcher) = self.servers.dispatcher()
            && let Node::Client(client) = transfer.from
            && transfer.is_document()
        {
            return [from_lan, dispatcher.entry_lan(self, client).unwrap_or(to_lan)];
        }
        [from_lan, to_lan]
    }

    /// Handles a transfer that has crossed the LANs. It may still have to wait for earlier ones, and a
    /// document to be written to the receiver's disk.
    pub(crate) fn on_transfer_arrived(&mut self, token: u32) {
        if !self.lans.sessions.is_first(token) {
            return self.enter_stage(token, Stage::Arrived);
        }
        match self.write_time(self.lans.sessions.get(token)) {
            Some(write_time) => self.schedule_delivery(token, self.context.now + write_time),
            None => self.complete_transfer(token),
        }
    }

    /// Returns how long the receiver takes to write a transfer, if its disk limits that.
    #[inline(always)]
    fn write_time(&self, transfer: &Transfer) -> Option<Span> {
        let rate = self.servers[server_id(transfer.to)?].config.disk_rate()?;
        transfer.is_document().then(|| rate.time_for(transfer.bytes))
    }

    /// Lets the receiver take delivery of the first transfer of a session `at` a later time.
    pub(super) fn schedule_delivery(&mut self, token: u32, at: Time) {
        let event = SimEvent::TransferWritten { transfer: token };
        let key = self.context.queue.push_cancellable(at, event);
        self.lans.sessions.get_mut(token).write_event = Some(key);
        self.enter_stage(token, Stage::Arrived);
    }
}
