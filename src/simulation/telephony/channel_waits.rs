//! Turnaround at a server that waits for trunk channels.
//!
//! A fax goes through its turnaround whether or not a channel is idle. If none is idle afterwards,
//! the fax returns to the protocol's queue and frees the line, and the server keeps a *credit*: one
//! later dial needs no turnaround. For faxes that are queued without a credit, spare lines go
//! through their turnaround in advance. Each dial thus costs one turnaround of line time, and a
//! freed channel is used at once.

use super::Telephony;
use super::turnaround::Purpose;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Span;
use crate::models::network::pstn::TrunkGroup;
use crate::protocol::{Input, Message, Timer};
use crate::simulation::Core;

/// A server's turnarounds before dials.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct DialPreparations {
    /// Turnarounds in progress for a particular fax.
    pub(crate) pending: u32,
    /// Turnarounds in progress for whichever fax gets the next channel.
    pub(super) in_advance: u32,
    pub(super) credits: u32,
}

/// A server's view of its trunks, if its dials need a turnaround.
pub(crate) struct TurnaroundAdmission<'a> {
    pub(crate) server: ServerId,
    pub(crate) telephony: &'a Telephony,
    pub(crate) lines: &'a TrunkGroup,
    pub(crate) preparations: DialPreparations,
}

impl TurnaroundAdmission<'_> {
    /// Returns the spare lines that are needed neither for the dials that have a credit nor for the
    /// idle channels that are reserved for callers.
    fn surplus_lines(&self) -> u32 {
        let for_callers = self.telephony.trunks.idle_inbound_only_channels(self.server);
        self.lines.spare().saturating_sub(self.preparations.credits + for_callers)
    }

    /// Whether all idle channels are about to be used, and a further turnaround would take a line
    /// from callers.
    fn is_overcommitted(&self) -> bool {
        self.is_overcommitted_with(self.telephony.idle_channels(self.server))
    }

    #[inline]
    fn is_overcommitted_with(&self, idle_channels: u32) -> bool {
        let DialPreparations { pending, in_advance, credits } = self.preparations;
        in_advance + credits == 0 && idle_channels <= pending && self.surplus_lines() == 0
    }

    /// Returns the idle channels that the server reports to its protocol node. A worker of a shared
    /// queue has no queue of its own, so it does not report those that it is about to use.
    pub(crate) fn idle_channels(&self, is_worker: bool) -> u32 {
        match self.telephony.idle_channels(self.server) {
            u32::MAX => u32::MAX,
            idle if is_worker || self.is_overcommitted_with(idle) => {
                idle.saturating_sub(self.preparations.pending)
            }
            idle => idle,
        }
    }

    /// Whether a fax that needs `channels` must wait for them before it gets a line. A fax that
    /// `was_queued` has a credit or a turnaround in advance, if there was a line for it.
    pub(crate) fn must_wait(&self, channels: u32, was_queued: bool) -> bool {
        if self.telephony.trunks_are_full(self.server, channels) {
            let is_cut_off = self.telephony.trunks.first_working(self.server).is_none();
            was_queued || is_cut_off || self.surplus_lines() == 0
        } else {
            self.is_overcommitted()
        }
    }
}

impl Core<'_, '_> {
    fn admission(&self, server: ServerId) -> TurnaroundAdmission<'_> {
        let host = &self.servers[server];
        let lines = &host.lines;
        let preparations = host.dial_preparations;
        TurnaroundAdmission { server, telephony: &self.telephony, lines, preparations }
    }

    /// Whether `server` cannot start a dial although it has an idle line and an idle channel.
    pub(super) fn is_overcommitted(&self, server: ServerId) -> bool {
        self.servers[server].dial_preparations.pending > 0
            && self.admission(server).is_overcommitted()
    }

    /// Spends a credit on the dial of `job`, for which a channel is idle, and returns whether it
    /// did. No fax is dialled sooner than one turnaround after it became due.
    pub(super) fn spend_credit(&mut self, server: ServerId, job: JobId) -> bool {
        let host = &self.servers[server];
        if host.dial_preparations.credits == 0 {
            return false;
        }
        let fax = self.faxes.get(job);
        let has_waited = fax.due.max(fax.arrived)
            + host.config.behaviour().turnaround.before_dial.duration
            <= self.context.now;
        // Credits are left over if their faxes have expired or gone to a peer.
        let still_needed = self.servers.queued_faxes(&self.context, server);
        let credits = &mut self.servers[server].dial_preparations.credits;
        *credits = if has_waited { *credits - 1 } else { still_needed.min(*credits) };
        has_waited
    }

    /// Starts the turnarounds that a step of `node` may have made necessary under a shared queue. The queue's
    /// faxes wait for any server. Heartbeats change nothing, so that a run may skip them.
    pub(crate) fn prepare_dials_for_queue(&mut self, node: ServerId, input: &Input) {
        let scenario = self.context.scenario;
        let is_heartbeat = matches!(
            input,
            Input::Elapsed(Timer::Heartbeat)
                | Input::Received { message: Message::Heartbeat { .. }, .. }
        );
        if is_heartbeat || scenario.trunks.is_empty() {
            return;
        }
        if node == scenario.queue_id() {
            for server in 0..scenario.servers.len() {
                self.start_advance_turnarounds(server.into());
            }
        } else {
            self.start_advance_turnarounds(node);
        }
    }

    /// Starts turnarounds in advance for the faxes that are waiting for a trunk channel.
    pub(crate) fn start_advance_turnarounds(&mut self, server: ServerId) {
        let host = &self.servers[server];
        let duration = host.config.behaviour().turnaround.before_dial.duration;
        if duration == Span::ZERO || !host.can_call() || !self.telephony.trunks_are_full(server, 1)
        {
            return;
        }
        let DialPreparations { in_advance, credits, .. } = host.dial_preparations;
        let unprepared =
            self.servers.queued_faxes(&self.context, server).saturating_sub(in_advance + credits);
        for _ in 0..unprepared.min(self.admission(server).surplus_lines()) {
            self.servers[server].dial_preparations.in_advance += 1;
            self.start_turnaround_on_idle_line(server, duration, Purpose::InAdvance);
        }
    }
}
