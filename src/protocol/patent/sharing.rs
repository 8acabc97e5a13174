//! The load-sharing state of one fax: which peers are being asked for help, and which have offered
//! it. The peer that takes the fax over is its *helper*.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::protocol::interface::Timer;
use crate::protocol::job_table::first_violation;
use crate::protocol::message::{CallResult, FreeCapacity, HandoverId};
use crate::protocol::parts::Part;
use crate::protocol::selection::Peers;
use crate::protocol::spooler::{self, FaxLocation, FaxPhase};

/// A spooled fax together with its load-sharing state.
pub(super) type Fax = spooler::SpooledFax<FaxSharing>;

/// The load-sharing state of one fax.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct FaxSharing {
    /// The number of the latest round of asking the peers or forwarding to one, or 0 before the
    /// first.
    pub(super) round: HandoverId,
    /// The round in progress, if any.
    pub(super) inquiry: Option<Box<Inquiry>>,
    /// The part (such as a line or the modem) that was unusable when the fax was last forwarded
    /// without asking. `None` if it was forwarded only because the peer is cheaper, or never
    /// forwarded.
    #[serde(rename = "given_for")]
    pub(super) forwarded_for: Option<Part>,
    /// The result that a forgotten helper has reported during this server's own call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) helper_result: Option<CallResult>,
    /// Whether the local image processor has the document because no peer would take it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_converting_unhelped: bool,
    /// Whether an outgoing fax with an expiry time has been handed over, but has not arrived yet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_in_transit: bool,
    /// The document's size when the server last checked its parts for this fax. Recorded only by the
    /// policies that forward without asking, and under a custom selection strategy.
    pub(super) size: Bytes,
}

/// One round of asking the peers for help.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Inquiry {
    /// The part that is unusable on this server.
    #[serde(rename = "trouble")]
    pub(super) shortage: Part,
    pub(super) stage: InquiryStage,
    /// The peers still to be asked, one at a time, until one can take over.
    pub(super) unasked: Peers,
    /// The peers that have no idle line but have a free queue slot, with their reported capacity.
    #[serde(rename = "places")]
    pub(super) queue_offers: SmallVec<(ServerId, FreeCapacity), 4>,
    /// The peers whose answers are outstanding.
    #[serde(rename = "waiting")]
    pub(super) awaited: Peers,
    /// The peers that have answered, used to ignore duplicate answers.
    pub(super) answered: SmallVec<ServerId, 4>,
    /// The peers that can take over, with their reported capacity. In arrival order until all
    /// answers are in, and then in order of preference.
    pub(super) offers: SmallVec<(ServerId, FreeCapacity), 4>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum InquiryStage {
    /// Waiting for the peers' answers.
    Collecting,
    /// A helper has been found, and the document is being encoded before the handover (the patent's
    /// embodiment 2).
    #[serde(rename = "Coding")]
    Encoding,
    /// The LAN is congested, so the server is checking its own line and modem for a PSTN transfer.
    #[serde(rename = "DiagnosingWay")]
    CheckingOwnLine,
    /// The peer at index `offer_index` in `offers` has been asked for a line on which to receive
    /// the document over the PSTN (message **n** in the patent's embodiment 4).
    #[serde(rename = "AskingLine")]
    RequestingLine {
        #[serde(rename = "offer")]
        offer_index: usize,
    },
}

impl spooler::SharingState for FaxSharing {
    fn has_open_request(&self) -> bool {
        self.inquiry.is_some()
    }

    fn timer(&self, id: JobId) -> Option<Timer> {
        match self.inquiry.as_ref()?.stage {
            InquiryStage::Collecting => Some(Timer::Answers(id)),
            InquiryStage::RequestingLine { .. } => Some(Timer::LineUse(id)),
            InquiryStage::Encoding | InquiryStage::CheckingOwnLine => None,
        }
    }
}

impl Fax {
    /// Marks an outgoing fax as handed over to `helper`.
    pub(super) const fn delegate_to(&mut self, helper: ServerId) {
        self.phase = FaxPhase::Delegated;
        self.location = FaxLocation::At(helper);
        self.sharing.is_in_transit = self.options.expires;
    }

    /// Returns the first violated invariant, if any. These must hold after each step:
    ///
    /// - A fax received from a peer stays here, and no help is requested for it.
    /// - The document is stored locally unless a helper has it.
    /// - No request for help is open for an outgoing fax (one with a `destination`) that a helper
    ///   has.
    /// - A fax is encoded before it is dialled or queued for a line.
    /// - A fax is in the `Delegated` phase only while a request for help is open or a helper has
    ///   it.
    /// - A received page waits to be stored only while the fax is local; otherwise it is relayed to
    ///   the helper.
    pub(super) fn invariant_violation(&self) -> Option<&'static str> {
        let has_inquiry = self.sharing.inquiry.is_some();
        let is_handed_over = self.location != FaxLocation::Local;
        let involves_peer = is_handed_over || has_inquiry;
        let must_be_encoded = matches!(self.phase, FaxPhase::Calling | FaxPhase::WaitingForLine);
        let page_pending = matches!(self.phase, FaxPhase::Receiving { page_pending: true, .. });
        first_violation(&[
            (self.requester.is_none() || !involves_peer, "a peer's fax is handed over again"),
            (self.stored || is_handed_over, "no server has the document"),
            (
                self.destination.is_none() || !(is_handed_over && has_inquiry),
                "peers are asked although a helper has the fax",
            ),
            (self.encoded || !must_be_encoded, "the fax is dialled before it is encoded"),
            (
                involves_peer || self.phase != FaxPhase::Delegated,
                "the fax is delegated without a request or a helper",
            ),
            (!(is_handed_over && page_pending), "a page is pending that should be relayed"),
        ])
    }
}
