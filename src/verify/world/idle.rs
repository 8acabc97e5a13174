//! Messages between servers that change nothing, whenever they come. A search delivers them at
//! once, without a step of their own. Such a message changes nothing at its receiver now, and the
//! protocol says that it will not do so later
//! ([`Protocol::stays_idle`](crate::protocol::Protocol::stays_idle)).
//!
//! This adds no behaviour, since any message may come at once. It hides no broken law either. Take
//! a path on which such a message comes later or never, and deliver it at once. Then all servers do
//! the same as before. Slow actions have fewer messages to wait for, so they cost no more losses.
//! Lost copies are excused while the giver's void is on its way (`keep_count_of_copies`), and that
//! time gets shorter. So a law that is broken at the end of the path is still broken, in as many
//! steps or fewer. And if the state without the message leads to rest, so does the state with it.
//!
//! Other messages may change nothing now and something later, such as a terminal's confirmation
//! that it has been told.

use smallvec::SmallVec;

use super::{Mail, Parcel, World};
use crate::ids::{JobId, ServerId};
use crate::protocol::{HandoverId, HandoverSide, Input, Message, Node, Output};
use crate::systems::DynNode;

impl World {
    /// Delivers the messages that change nothing, whenever they come.
    pub fn deliver_idle_messages(&mut self) {
        let idle: SmallVec<[bool; 16]> = self.mail.iter().map(|it| self.is_idle(it)).collect();
        if idle.contains(&true) {
            let mut idle = idle.into_iter();
            self.mail.retain(|_| idle.next() == Some(false));
            self.keep_count_of_copies();
        }
    }

    /// Whether a message that is on its way changes nothing now, and never will.
    pub fn is_idle(&self, it: &Mail) -> bool {
        let Some((from, to, message)) = between_servers(it) else { return false };
        let is_named = match message {
            Message::Void { job, round, side: HandoverSide::Giver } => {
                self.is_named_to(to, from, job, round)
            }
            _ => false,
        };
        self.site(to).logic().stays_idle(from, &message, is_named) && {
            let (after, outputs) = self.given(to, from, message);
            outputs.is_empty() && after == *self.site(to).logic()
        }
    }

    /// Whether a document or a message that names this hand-over of `from` is on its way to `to`.
    fn is_named_to(&self, to: ServerId, from: ServerId, job: JobId, round: HandoverId) -> bool {
        let mut ties = self.transfers.iter().map(|transfer| transfer.tie);
        let mut mail = self.mail.iter().filter_map(between_servers);
        ties.any(|tie| (tie.from, tie.to, tie.job, tie.round) == (from, to, job, round))
            || mail.any(|(sender, receiver, message)| match message {
                Message::Assigned { job: of, round: number, .. }
                | Message::Claim { job: of, round: number, .. } => {
                    (sender, receiver, of, number) == (from, to, job, round)
                }
                _ => false,
            })
    }

    /// The state of a server after this message, and its outputs.
    fn given(&self, id: ServerId, from: ServerId, message: Message) -> (DynNode, Vec<Output>) {
        let mut server = self.site(id).logic().clone();
        let mut out = Vec::new();
        let from = Node::Server(from);
        server.step(Input::Received { from, message }, &mut out);
        (server, out)
    }
}

/// The sender, the receiver and the message, if both are servers.
const fn between_servers(it: &Mail) -> Option<(ServerId, ServerId, Message)> {
    match *it {
        Mail { from: Node::Server(from), to: Node::Server(to), parcel: Parcel::Message(it) } => {
            Some((from, to, it))
        }
        _ => None,
    }
}
