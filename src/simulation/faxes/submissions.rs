//! What terminals do about documents that a server does not accept in the end. Where it knows its jobs, a
//! terminal keeps a document until a server has accepted it, and submits it anew when that server stops before.

use super::jobs::Submission;
use crate::ids::{JobId, ServerId};
use crate::protocol::Node;
use crate::simulation::lans::sessions::Transfer;
use crate::simulation::observer::Observer;
use crate::simulation::{Simulation, Todo};
use crate::units::Octets;

impl<O: Observer> Simulation<'_, O> {
    /// What a terminal can submit to this server at all: it must fit into every storage on its way,
    /// and where a second copy is kept into that of a peer.
    pub(crate) fn largest_document(&self, server: ServerId) -> Octets {
        let capacity = |server: ServerId| self.storage(server).capacity();
        let own = capacity(server);
        if self.assumes.has_queue {
            own.min(capacity(self.scenario.queue_id()))
        } else if self.assumes.copies > 1 {
            own.min(self.sites[server.index()].largest_peer)
        } else {
            own
        }
    }

    /// The terminal does not keep the document any longer.
    pub(crate) fn client_lets_go(&mut self, id: JobId) {
        if self.faxes.set_submission(id, Submission::Over) != Submission::Over {
            self.faxes.get_mut(id).brought = None;
        }
    }

    /// The terminal aborts its upload of this document, if one is under way or waits for room.
    pub(crate) fn abort_upload(&mut self, id: JobId) {
        let upload = self.lans.sessions().documents(id).find(|(_, it)| it.is_submission());
        let Some((token, &Transfer { to: Node::Server(server), .. })) = upload else { return };
        self.drop_transfers(vec![token]);
        // Others may have waited behind this one.
        self.frees_room(server);
    }

    /// A server has lost a document that it had not accepted yet, or has stopped: the terminal will submit it anew.
    pub(crate) fn submission_failed(&mut self, server: ServerId, id: JobId) {
        self.goes_back(server, id, Submission::KeptAgain);
    }

    /// A server will not accept a document that it has received.
    pub(crate) fn goes_back(&mut self, server: ServerId, id: JobId, why: Submission) {
        if self.faxes.get(id).submission() == Submission::ReceivedBy(server) {
            self.faxes.set_submission(id, why);
            self.todo.push_back(Todo::Submit(id));
        }
    }

    /// Whether the terminal has to submit this document anew.
    pub(crate) fn has_gone_back(&self, id: JobId) -> bool {
        matches!(self.faxes.get(id).submission(), Submission::KeptAgain | Submission::Refused)
    }

    pub(crate) fn submits_anew(&mut self, id: JobId) {
        if self.has_gone_back(id) {
            self.submit_document(id);
        }
    }

    /// A server has stopped.
    pub(crate) fn submissions_fail(&mut self, server: ServerId) {
        for id in self.faxes.received_by(server) {
            self.submission_failed(server, id);
        }
    }
}
