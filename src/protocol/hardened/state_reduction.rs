//! What of a server can't matter any more, for a search that must not tell apart what differs in nothing
//! else (dead variables: Bozga, Fernandez and Ghirvu, SAS 1999). Nothing here is used by a step.
//!
//! These messages never change anything later, where they change nothing when they come now:
//!
//! | message | why |
//! |---|---|
//! | notice | Its receiver has heard of that round or a later one, and the last that it has heard of only grows. |
//! | answer to a notice, or about a line | It counts once, in its own round of asking, while that peer is waited for. Nobody is asked twice in a round, and no number is used twice. |
//! | void, from the taker | The giver has no hand-over, copy or claim of that number with that peer. A number is given once, and a helper that has had its turn in a round is not asked again in it. Where a tie passes on its number, it does so at once. |
//! | void, from the giver | The taker would answer that there is nothing of that number, and no document, **v** or **u** that names it is on its way there. A giver that says so has broken off what was coming before. |
//! | wanted, from the taker | Nobody ever does anything about it. |

use super::{Server, Settings};
use crate::ids::ServerId;
use crate::protocol::Protocol;
use crate::protocol::interface::{DynOutbox, Input, Node, Output};
use crate::protocol::message::{Message, Side};

impl Server {
    /// Whether this message of a peer's, if it changes nothing now, never will; `is_named` says whether something on
    /// its way here names the hand-over that it calls void.
    pub(super) fn ignores_for_good(
        &self,
        settings: &Settings,
        from: ServerId,
        message: &Message,
        is_named: bool,
    ) -> bool {
        match *message {
            Message::Notice { .. }
            | Message::Answer { .. }
            | Message::LineUseAnswer { .. }
            | Message::Wanted { side: Side::Taker, .. }
            | Message::Void { side: Side::Taker, .. } => true,
            Message::Void { job, round, side: Side::Giver } => {
                let question = Message::StatusRequest { job, round, side: Side::Giver };
                let nothing = Message::Void { job, round, side: Side::Taker };
                let mut says = Vec::new();
                !is_named && {
                    let input = Input::Received { from: Node::Server(from), message: question };
                    self.clone().step(settings, input, &mut DynOutbox(&mut says));
                    matches!(says[..], [Output::Send { message, .. }] if message == nothing)
                }
            }
            _ => false,
        }
    }
}
