//! Calls from server to server while the LAN is congested: for a short message, and for a document that is handed
//! over.

use super::calls::{Far, Kind};
use crate::ids::{JobId, ServerId};
use crate::network::facsimile::{Capabilities, negotiate};
use crate::protocol::{Medium, Message, Node};
use crate::simulation::Simulation;
use crate::simulation::observer::Observer;
use crate::station::Event;

impl<O: Observer> Simulation<'_, O> {
    /// Seizes a line at both servers, if both can call and have one to spare, or the called one has
    /// set one aside for this document.
    fn seize_both(
        &mut self,
        from: ServerId,
        to: ServerId,
        document: Option<JobId>,
    ) -> Option<((ServerId, u32), Far)> {
        let token = self.next_call();
        let now = self.now;
        if [from, to].iter().any(|server| !self.sites[server.index()].can_call())
            || !self.channels_for_both(from, to)
        {
            return None;
        }
        let promises = &self.sites[to.index()].station.volatile.promises;
        let awaited = document.filter(|&job| promises.get(from, job).to_be_called);
        let far_lines = &self.sites[to.index()].lines;
        let far_idle = if awaited.is_some() { far_lines.idle() } else { far_lines.spare() };
        if far_idle == 0 {
            return None;
        }
        let line = self.sites[from.index()].lines.seize(now, token)?;
        if let Some(job) = awaited {
            self.befalls(to, Event::PeerCallAnswered(from, job));
        }
        let far_line = self.sites[to.index()].lines.seize_lowest(now, token);
        Some(((from, line), Far::Server(to, far_line)))
    }

    pub(crate) fn between_servers(&self, from: ServerId, to: ServerId) -> Capabilities {
        negotiate(self.sites[from.index()].capabilities, self.sites[to.index()].capabilities)
    }

    /// Sends a short message in a call of its own; false when no line can be had.
    pub(crate) fn control_call(&mut self, from: ServerId, to: ServerId, message: Message) -> bool {
        let Some((near, far)) = self.seize_both(from, to, None) else { return false };
        let capabilities = self.between_servers(from, to);
        self.new_call(Kind::Control(message), message.job(), capabilities, near, far);
        self.depart(Node::Server(from), Node::Server(to), Medium::Pstn, message);
        true
    }

    /// Hands a document over in a call; none when no line can be had.
    pub(crate) fn hand_over_call(
        &mut self,
        from: ServerId,
        to: ServerId,
        job: JobId,
        message: Message,
    ) -> Option<u32> {
        let (near, far) = self.seize_both(from, to, Some(job))?;
        let capabilities = self.between_servers(from, to);
        let call = self.new_call(Kind::HandOver(message), Some(job), capabilities, near, far);
        self.depart(Node::Server(from), Node::Server(to), Medium::Pstn, message);
        Some(call)
    }
}
