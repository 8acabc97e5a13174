//! Tells the ledger which faxes each fault, loss or delay has touched.

use super::{Action, Envelope, Payload, World};
use crate::base::ids::{JobId, ServerId};
use crate::protocol::{CallEnd, Node, Timer};

impl World {
    pub(super) fn record_evidence(&mut self, action: &Action) {
        match *action {
            Action::Submit(job, server) => {
                self.calls.on_submission(job);
                self.record_transfer(job, server);
            }
            Action::Call(job) => self.record_transfer(job, self.job(job).home()),
            Action::Hang(job) | Action::GiveUp(job) | Action::CallEnds(_, job, CallEnd::Broken) => {
                self.calls.on_disruption(job);
            }
            Action::Break(key) => self.calls.on_loss(key.job),
            Action::LearnBroken(key) => self.calls.on_lasting_fault(key.job),
            Action::Lose(envelope) | Action::Double(envelope) => {
                self.record_message_fault(envelope);
            }
            Action::Pause(server) => {
                self.calls.on_outage(server, self.lines_per_server);
                self.record_server_fault(server);
            }
            Action::Fail(server, _)
            | Action::Die(server)
            | Action::Congest(server, true)
            | Action::Drain(server, true) => self.record_server_fault(server),
            Action::Elapse(server, Timer::Silence(peer)) => {
                self.record_server_fault(server);
                self.record_server_fault(peer);
            }
            Action::Elapse(server, timer) if self.overtakes_work(timer) => match timer.job() {
                Some(job) => self.calls.on_loss(job),
                None => self.record_server_fault(server),
            },
            _ => {}
        }
    }

    /// Returns whether a timeout now means that a message or a diagnosis is late.
    fn overtakes_work(&self, timer: Timer) -> bool {
        let has_work = !self.in_flight.is_empty()
            || !self.transfers.is_empty()
            || self.hosts.iter().any(|host| !host.diagnoses.is_empty());
        has_work && !matches!(timer, Timer::Heartbeat | Timer::State)
    }

    fn record_message_fault(&mut self, envelope: Envelope) {
        let job = match envelope.parcel {
            Payload::Message(message) => message.job(),
            Payload::Told(job) | Payload::Shown(job) => Some(job),
        };
        if let Some(job) = job {
            return self.calls.on_loss(job);
        }
        for node in [envelope.from, envelope.to] {
            if let Node::Server(server) = node {
                self.record_server_fault(server);
            }
        }
    }

    /// Returns the servers that take part in the faxes of `server`. With two copies, every peer can
    /// be asked for its disk or its vote.
    fn participants(&self, server: ServerId) -> impl Iterator<Item = ServerId> + use<> {
        let indices = if self.copies() > 1 {
            0..self.hosts.len()
        } else {
            server.index()..server.index() + 1
        };
        indices.map(ServerId::from)
    }

    pub(super) fn record_server_fault(&mut self, server: ServerId) {
        for participant in self.participants(server) {
            self.calls.on_server_fault(participant);
        }
    }

    pub(super) fn record_transfer(&mut self, job: JobId, to: ServerId) {
        self.calls.on_transfer(job, to);
        if self.participants(to).any(|server| self.is_impaired(server)) {
            self.calls.on_recent_fault(job);
        }
    }

    pub(super) fn record_dial(&mut self, job: JobId, server: ServerId) {
        let is_in_fault = self.policy.is_custom()
            && self.calls.holders(job).iter().any(|&holder| self.is_impaired(holder));
        self.calls.on_dial(job, server, is_in_fault);
    }

    fn is_impaired(&self, id: ServerId) -> bool {
        let host = self.host(id);
        let parts_work =
            host.station.modem_works && host.imaging_works && host.station.disk.is_up();
        !self.is_responsive(id)
            || !parts_work
            || host.congested
            || host.draining
            || self.copies() > 1 && self.is_heartbeat_missed(id)
    }

    fn is_heartbeat_missed(&self, id: ServerId) -> bool {
        let Some(heartbeat) = self.host(id).logic().heartbeat() else { return false };
        self.hosts.iter().any(|peer| peer.logic().heeds(id, &heartbeat))
    }
}
