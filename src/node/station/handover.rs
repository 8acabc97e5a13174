//! Identifies a document transfer between two servers, and builds the inputs that notify the
//! protocol state machines at both ends.

use crate::base::ids::{JobId, ServerId};
use crate::protocol::{HandoverId, HandoverPurpose, HandoverSide, Input};

/// Identifies the transfer of a document between two servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TransferKey {
    /// The sending server.
    pub from: ServerId,
    /// The receiving server.
    pub to: ServerId,
    /// The job of the document.
    pub job: JobId,
    /// The number that the sender assigned to this attempt to hand the document over.
    pub round: HandoverId,
    /// The reason for the transfer.
    pub(crate) purpose: HandoverPurpose,
}

impl TransferKey {
    /// Returns the input for the receiver when the document starts to arrive.
    pub(crate) const fn start_input(&self) -> Input {
        let Self { from, job, round, .. } = *self;
        Input::Arriving { from, job, round }
    }

    /// Returns the inputs that report the end of the transfer, each with the server to notify. The
    /// sender is always notified. The receiver is notified only if the transfer had `started` but
    /// is not `complete`; a complete document arrives as a message instead.
    pub(crate) fn end_inputs(
        &self,
        started: bool,
        complete: bool,
    ) -> impl Iterator<Item = (ServerId, Input)> + use<> {
        let Self { from, to, job, round, .. } = *self;
        let ended = |peer, side| Input::TransferEnded { peer, job, round, side, whole: complete };
        let receiver_input = (started && !complete).then(|| (to, ended(from, HandoverSide::Taker)));
        [(from, ended(to, HandoverSide::Giver))].into_iter().chain(receiver_input)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn receiver_is_notified_only_of_a_partial_transfer() {
        let from = ServerId(1);
        let to = ServerId(2);
        let transfer =
            TransferKey { from, to, job: JobId(3), round: 4, purpose: HandoverPurpose::Help };
        let notified = |started, complete| {
            transfer.end_inputs(started, complete).map(|(server, _)| server).collect::<Vec<_>>()
        };
        assert_eq!(notified(false, false), [from]);
        assert_eq!(notified(true, false), [from, to]);
        assert_eq!(notified(true, true), [from]);
    }
}
