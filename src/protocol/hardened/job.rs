//! The state of a job (one fax): where its document is and what the job is waiting for. The
//! transitions are in the sibling modules, and [`Job`] describes the roles of owner and helper.
//! An *inquiry* is one round of asking the peers for help, and a
//! *diagnosis* is a server's check of its own parts, such as its disk and lines. In a *handover*, a
//! server transfers a document to a peer. A server that has taken over a dead server's job *claims*
//! it: it asks which peer is processing the job. Bold letters such as **d** name messages.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::protocol::interface::Medium;
use crate::protocol::job_table::{JobEntry, first_violation};
use crate::protocol::message::{
    CallResult, FreeCapacity, HandoverId, HandoverPurpose, HandoverSide, Header, JobOptions,
    Message, Request, Term,
};
use crate::protocol::parts::Part;
use crate::protocol::retries::FailedAttempts;
use crate::protocol::selection::Peers;

/// Identifies one handover between this server and a peer. `round` was issued by the sending side.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct HandoverLink {
    pub(super) peer: ServerId,
    pub(super) round: HandoverId,
}

/// One fax, as known to this server.
///
/// A server holds a job in one or more roles:
///
/// | Field | Role of this server |
/// |---|---|
/// | `is_owner` | owner: deals with the client |
/// | `delegator` | helper: processes the job for a peer |
///
/// [`Job::violated_invariant`] checks these invariants after each step:
///
/// - Only the owner can have a pending acceptance or a claim on a dead server's job.
/// - A claimed job has an open inquiry about the claim, or is [suspended](Self::suspended).
/// - An outbound document is stored locally, unless a helper has it or is receiving it, or a peer
///   that may have it is being queried.
/// - An outbound document is encoded before it is dialled or queued for a line.
/// - An inquiry outlasts the choice of a helper only during encoding and the handover.
/// - Only the owner receives a document by a call. After a dropped call, the stored pages wait and
///   the job is otherwise inactive.
/// - A client retrieves only complete documents.
/// - An ended job has no inquiry.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Job {
    pub(super) id: JobId,
    /// The client that the job belongs to, whichever server processes it.
    pub(super) client: ClientId,
    #[serde(rename = "handling")]
    pub(super) options: JobOptions,
    /// The job expired during an operation that has to finish before the job can time out.
    #[serde(rename = "overdue")]
    pub(super) expired: bool,
    /// This server deals with the client.
    pub(super) is_owner: bool,
    /// The latest known term (ownership number; the highest wins). It names this server if
    /// `is_owner` is set.
    pub(super) term: Term,
    /// The peer for which this server processes the job.
    pub(super) delegator: Option<HandoverLink>,
    /// The submitter has been told that the job is accepted.
    pub(super) accepted: bool,
    /// While the job is being claimed: its former owner. This is either a dead server, or this
    /// server itself if a crash interrupted its acceptance of the job.
    pub(super) claimed_from: Option<ServerId>,
    /// The job is on hold until a peer (the server that sent it here, or one with a spare copy) confirms that
    /// this server may continue. This happens, for example, after a restart.
    #[serde(rename = "checking")]
    pub(super) suspended: bool,
    pub(super) task: Task,
    /// The document's size when it was last diagnosed.
    pub(super) size: Bytes,
    /// The current inquiry and its remaining offers. Boxed because it is large and rare.
    pub(super) inquiry: Option<Box<PeerInquiry>>,
    /// A former helper that died with the whole inbound document, and may restart with it.
    #[serde(default)]
    pub(super) spare_copy: Option<HandoverLink>,
    /// The handover by which this server adopted an outbound fax, until the former owner confirms
    /// it. The request may have waited through a pause, during which that server sent the fax.
    #[serde(default)]
    pub(super) unconfirmed_adoption: Option<HandoverLink>,
    /// The delay of the retry timer, while that timer is armed.
    #[serde(rename = "armed")]
    pub(super) armed_retry: Option<Span>,
}

/// The direction of a job, with the state specific to that direction.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Task {
    Send(OutboundState),
    Receive(InboundState),
}

/// State of a fax to be sent to a remote fax machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct OutboundState {
    pub(super) to: FacsimileId,
    #[serde(rename = "coded")]
    pub(super) encoded: bool,
    /// The document is on the local disk.
    #[serde(rename = "here")]
    pub(super) stored: bool,
    /// Failed calls so far.
    pub(super) failures: FailedAttempts,
    /// With one copy, the calls that this server has started, counted before each dial so that a
    /// crash cannot hide one. With two, the calls that have ended at any server.
    #[serde(default)]
    pub(super) calls: u32,
    /// The fax may have been delivered, so it must not be reported as not sent.
    #[serde(default)]
    pub(super) in_doubt: bool,
    pub(super) phase: SendPhase,
    /// While the job is queued for a line: the number of `ask-again-after` intervals to skip before
    /// it asks the peers again.
    #[serde(default)]
    #[serde(rename = "left_out")]
    pub(super) intervals_to_skip: u32,
    /// The job has already joined a queue for a line. Set only under the `shortest-queue` setting,
    /// which lets a job choose its queue only once.
    #[serde(default)]
    #[serde(rename = "has_waited")]
    pub(super) has_queued: bool,
    /// With two copies: the job has been handed over into this server's queue.
    #[serde(default)]
    pub(super) has_queue_slot: bool,
    /// With two copies: the record says that the job may be in a call.
    #[serde(default)]
    pub(super) has_intent: bool,
    /// The result of the last call, until the retry interval has passed.
    #[serde(default)]
    pub(super) pending_retry: Option<CallResult>,
    /// With two copies: the former owner, which may have more faxes for this line.
    #[serde(default)]
    pub(super) handed_over_by: Option<ServerId>,
}

/// The phase of an outbound job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum SendPhase {
    /// Waiting for the second copy, without which the job is not accepted.
    #[serde(rename = "Accepting")]
    AwaitingAcceptance,
    /// The server's parts are being diagnosed.
    Diagnosing,
    /// The document is being encoded, for a local call or for a helper.
    #[serde(rename = "Coding")]
    Encoding,
    /// The driver has been asked to dial. With one copy, the call may be in progress.
    Calling,
    /// With two copies: the driver could dial, and the intent is being committed.
    Committing { holds_line: bool },
    /// With two copies: the call is in progress.
    InCall,
    /// Waiting for the redial timer: either a retry interval or the job's `send-at`.
    #[serde(rename = "Redialling")]
    AwaitingDial,
    /// The peers are being asked; see [`Job::inquiry`].
    #[serde(rename = "Asking")]
    AskingPeers,
    /// The document is in transit to a helper.
    #[serde(rename = "Handing")]
    HandingOver(Handover),
    /// A helper has confirmed the document.
    #[serde(rename = "With")]
    AtHelper(HandoverLink),
    /// Waiting for this local part to become usable, or for the next inquiry.
    ///
    /// [`Part::Modem`] (the fax modem) is a special case: the driver had delayed a dial, and has
    /// cancelled it without making a call. That dial is retried at once, unless this server is a
    /// draining helper that has asked its delegator to take the fax back.
    #[serde(rename = "Waiting")]
    WaitingFor(Part),
    /// The job has ended, and its result is being reported.
    Ended(CallResult),
}

/// State of a fax received for a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct InboundState {
    pub(super) reception: ReceptionState,
    pub(super) page: PageState,
    /// At least one page is on the local disk.
    pub(super) stored: bool,
    /// At least one page was relayed to a helper without being stored locally.
    pub(super) relayed: bool,
    #[serde(rename = "place")]
    pub(super) location: DocumentLocation,
    /// The client has acknowledged the notification (**e**).
    #[serde(rename = "told")]
    pub(super) notified: bool,
    #[serde(rename = "showing")]
    pub(super) retrieval: RetrievalState,
}

/// Progress of the call that delivers an inbound document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum ReceptionState {
    #[serde(rename = "GoesOn")]
    InProgress,
    /// The last page has arrived. The call continues until the caller hangs up.
    LastPage,
    /// The call dropped. The pages received so far are kept for the caller's retry.
    #[serde(rename = "Broken")]
    Dropped,
    /// The call is complete, or the document came from a peer.
    #[serde(rename = "Over")]
    Complete,
}

/// State of the received page that has not been confirmed to the caller yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum PageState {
    None,
    /// Waiting for disk space or for the disk diagnosis.
    #[serde(rename = "Waits")]
    Pending,
    /// The last page is stored, but cannot be confirmed until the second copy exists.
    Stored,
    /// In transit to the helper.
    Relaying,
    /// The last page is on the helper's disk, but the helper has not confirmed the document (**d**)
    /// yet.
    Relayed,
}

/// Where an inbound document is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum DocumentLocation {
    #[serde(rename = "Here")]
    Local,
    /// In transit to a helper.
    #[serde(rename = "Handing")]
    HandingOver(Handover),
    /// On a helper's disk.
    #[serde(rename = "At")]
    AtHelper(HandoverLink),
}

/// Progress of the client's retrieval of an inbound document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum RetrievalState {
    #[serde(rename = "NotAsked")]
    NotRequested,
    /// Requested, but on hold because the document is in transit or its owner is uncertain.
    #[serde(rename = "Asked")]
    Requested,
    /// Being decoded, locally or by a helper after a handover.
    Decoding,
    /// Image processing has failed, and no peer offered help.
    WaitingForImaging,
    /// In transit to the client.
    Sent,
    /// The image may have reached the client, but nothing has confirmed that. It can be requested
    /// again. A client that has the image reports so when it is notified (**e**) again.
    #[serde(rename = "Unsure")]
    Unconfirmed,
    /// The client has the image. A helper reports this to its delegator (**h**).
    Done,
}

/// A handover that the helper has not confirmed yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Handover {
    pub(super) link: HandoverLink,
    pub(super) purpose: HandoverPurpose,
    #[serde(rename = "way")]
    pub(super) medium: Medium,
    /// The whole document has been transferred.
    #[serde(rename = "gone")]
    pub(super) transferred: bool,
    /// How many times the helper has been queried during the transfer.
    #[serde(rename = "asked")]
    pub(super) status_queries: u32,
}

/// One round of asking the peers for help, from the request to the helper's confirmation (**d**). A
/// claim uses the same state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct PeerInquiry {
    pub(super) round: HandoverId,
    /// The part that this server lacks.
    #[serde(rename = "trouble")]
    pub(super) shortage: Part,
    pub(super) stage: InquiryStage,
    /// Peers that have not been asked yet. They are asked one at a time, until one makes an offer.
    pub(super) unasked: Peers,
    /// Peers that missed the answer timeout. An offer from one of them still counts.
    pub(super) late: Peers,
    /// Peers whose answers are outstanding.
    #[serde(rename = "waiting")]
    pub(super) awaited: SmallVec<ServerId, 4>,
    /// Offers that have not been tried yet.
    pub(super) offers: SmallVec<HelpOffer, 4>,
    /// This server's free resources, for comparison with the peers under the `shortest-queue`
    /// setting.
    #[serde(default)]
    #[serde(rename = "home")]
    pub(super) local_free: FreeCapacity,
}

/// A peer's offer to help.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct HelpOffer {
    #[serde(rename = "helper")]
    pub(super) helper: ServerId,
    pub(super) free: FreeCapacity,
    /// No line is available for a PSTN transfer to this helper.
    pub(super) no_line: bool,
}

/// The progress of an inquiry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum InquiryStage {
    /// Waiting for the peers' answers.
    #[serde(rename = "Collecting")]
    CollectingOffers,
    /// A helper has been found, and the document is being encoded before the handover, as in the
    /// patent's second embodiment.
    #[serde(rename = "Coding")]
    Encoding,
    /// The local line and fax modem are being diagnosed for a call to the helper.
    #[serde(rename = "DiagnosingWay")]
    DiagnosingLine,
    /// This helper has been asked to provide a line for a transfer over the PSTN (message **n** in
    /// the patent's fourth embodiment).
    #[serde(rename = "AskingLine")]
    RequestingLine(ServerId),
    /// The document is in transit. Other offers of space are kept in case the helper refuses.
    #[serde(rename = "Handing")]
    HandingOver,
    /// No peer helped. A late offer still counts.
    #[serde(rename = "InVain")]
    NoHelper,
    /// The peers are being asked which of them is processing a dead server's job.
    Claiming,
}

/// Set in the term number of a document's header if the fax is in doubt. A header has no other
/// spare field.
const IN_DOUBT_FLAG: u32 = 1 << 31;

impl PeerInquiry {
    /// Creates an inquiry that collects offers from the `awaited` peers.
    pub(super) fn new(round: HandoverId, shortage: Part, awaited: SmallVec<ServerId, 4>) -> Self {
        let unasked = Peers::new();
        let late = Peers::new();
        let offers = SmallVec::new();
        let stage = InquiryStage::CollectingOffers;
        let local_free = FreeCapacity::default();
        Self { round, shortage, stage, unasked, late, awaited, offers, local_free }
    }
}

impl JobEntry for Job {
    fn id(&self) -> JobId {
        self.id
    }
}

impl Job {
    fn new(id: JobId, client: ClientId, options: JobOptions, task: Task) -> Self {
        Self {
            id,
            client,
            options,
            expired: false,
            is_owner: false,
            term: Term::NONE,
            delegator: None,
            accepted: true,
            claimed_from: None,
            suspended: false,
            task,
            size: Bytes::ZERO,
            inquiry: None,
            spare_copy: None,
            unconfirmed_adoption: None,
            armed_retry: None,
        }
    }

    pub(super) fn outbound(
        id: JobId,
        client: ClientId,
        options: JobOptions,
        (to, encoded): (FacsimileId, bool),
        phase: SendPhase,
    ) -> Self {
        let failures = FailedAttempts::default();
        let calls = 0;
        let intervals_to_skip = 0;
        let has_queued = false;
        let outbound = OutboundState {
            to,
            encoded,
            stored: true,
            failures,
            calls,
            in_doubt: false,
            phase,
            intervals_to_skip,
            has_queued,
            has_queue_slot: false,
            has_intent: false,
            pending_retry: None,
            handed_over_by: None,
        };
        Self::new(id, client, options, Task::Send(outbound))
    }

    pub(super) fn inbound(
        id: JobId,
        client: ClientId,
        options: JobOptions,
        reception: ReceptionState,
    ) -> Self {
        let inbound = InboundState {
            reception,
            page: PageState::None,
            stored: reception == ReceptionState::Complete,
            relayed: false,
            location: DocumentLocation::Local,
            notified: false,
            retrieval: RetrievalState::NotRequested,
        };
        Self::new(id, client, options, Task::Receive(inbound))
    }

    /// Creates the receiver's job from a message that carries a document. An outbound job starts in
    /// `phase`. Returns `None` for any other message.
    pub(super) fn from_message(message: Message, phase: SendPhase) -> Option<Self> {
        let (id, request, encoded, header) = message.as_document()?;
        let Header { client, handling, term, .. } = header;
        let mut job = match request {
            Request::Send(to) => Self::outbound(id, client, handling, (to, encoded), phase),
            Request::Keep(client) => Self::inbound(id, client, handling, ReceptionState::Complete),
        };
        if let Some(outbound) = job.as_outbound() {
            outbound.in_doubt = term.number & IN_DOUBT_FLAG != 0;
        }
        Some(Self { term: Term { number: term.number & !IN_DOUBT_FLAG, ..term }, ..job })
    }

    pub(super) const fn outbound_state(&self) -> Option<&OutboundState> {
        if let Task::Send(outbound) = &self.task { Some(outbound) } else { None }
    }

    pub(super) fn is_in_doubt(&self) -> bool {
        self.outbound_state().is_some_and(|it| it.in_doubt)
    }

    pub(super) fn was_given_queue_slot(&self) -> bool {
        self.outbound_state().is_some_and(|it| it.has_queue_slot)
    }

    /// Returns whether the job can be stopped without dropping a call, a transfer or a retrieval.
    pub(super) const fn is_interruptible(&self) -> bool {
        let is_busy = match &self.task {
            Task::Send(outbound) => matches!(outbound.phase, SendPhase::InCall),
            Task::Receive(it) => {
                matches!(it.retrieval, RetrievalState::Decoding | RetrievalState::Sent)
            }
        };
        self.is_complete() && !is_busy && self.pending_handover().is_none()
    }

    pub(super) fn as_outbound(&mut self) -> Option<&mut OutboundState> {
        match &mut self.task {
            Task::Send(outbound) => Some(outbound),
            Task::Receive(_) => None,
        }
    }

    pub(super) fn as_inbound(&mut self) -> Option<&mut InboundState> {
        match &mut self.task {
            Task::Receive(inbound) => Some(inbound),
            Task::Send(_) => None,
        }
    }

    /// Returns whether the whole document has arrived: it is outbound, or its inbound call has
    /// completed.
    const fn is_complete(&self) -> bool {
        matches!(
            self.task,
            Task::Send(_) | Task::Receive(InboundState { reception: ReceptionState::Complete, .. })
        )
    }

    /// Returns whether a client has submitted the job here and is still waiting for the
    /// acceptance.
    pub(super) const fn is_awaiting_acceptance(&self) -> bool {
        self.is_owner && !self.accepted && self.is_complete()
    }

    /// Returns whether the job is [awaiting acceptance](Self::is_awaiting_acceptance) and no work
    /// on it has started.
    pub(super) const fn is_fresh_submission(&self) -> bool {
        let is_untouched = match &self.task {
            Task::Send(outbound) => matches!(outbound.phase, SendPhase::AwaitingAcceptance),
            Task::Receive(inbound) => matches!(inbound.retrieval, RetrievalState::NotRequested),
        };
        self.is_awaiting_acceptance() && self.delegator.is_none() && is_untouched
    }

    /// Returns whether this is an accepted outbound job that this server owns and that has not
    /// ended.
    pub(super) const fn is_owned_active_outbound(&self) -> bool {
        let is_owned = self.is_owner && self.accepted && self.delegator.is_none();
        is_owned && matches!(self.task, Task::Send(_)) && !self.is_ended()
    }

    /// Returns whether the document is on the local disk.
    pub(super) const fn has_document(&self) -> bool {
        match &self.task {
            Task::Send(outbound) => outbound.stored,
            Task::Receive(inbound) => inbound.stored,
        }
    }

    /// Returns whether the job has a `send-at` time and is waiting for the redial timer, which also
    /// signals that time.
    pub(super) const fn is_awaiting_send_time(&self) -> bool {
        self.options.deferred
            && matches!(self.task, Task::Send(OutboundState { phase: SendPhase::AwaitingDial, .. }))
    }

    /// Whether the job can be moved off a draining server now. A fax that is being sent for a peer
    /// cannot, because it is finished here.
    pub(super) fn is_movable(&self) -> bool {
        let sends_for_peer = self.delegator.is_some() && matches!(self.task, Task::Send(_));
        let is_in_transition = self.suspended || self.is_asking_peers() || !self.accepted;
        !(is_in_transition || sends_for_peer)
    }

    /// Returns the handover that a helper has not confirmed yet, if any.
    pub(super) const fn pending_handover(&self) -> Option<Handover> {
        match &self.task {
            Task::Send(OutboundState { phase: SendPhase::HandingOver(handover), .. })
            | Task::Receive(InboundState {
                location: DocumentLocation::HandingOver(handover),
                ..
            }) => Some(*handover),
            _ => None,
        }
    }

    /// Returns the link to the helper that has confirmed the document.
    pub(super) const fn confirmed_helper(&self) -> Option<HandoverLink> {
        match &self.task {
            Task::Send(OutboundState { phase: SendPhase::AtHelper(link), .. })
            | Task::Receive(InboundState { location: DocumentLocation::AtHelper(link), .. }) => {
                Some(*link)
            }
            _ => None,
        }
    }

    pub(super) const fn pending_handover_mut(&mut self) -> Option<&mut Handover> {
        match &mut self.task {
            Task::Send(OutboundState { phase: SendPhase::HandingOver(handover), .. })
            | Task::Receive(InboundState {
                location: DocumentLocation::HandingOver(handover),
                ..
            }) => Some(handover),
            _ => None,
        }
    }

    pub(super) const fn set_pending_handover(&mut self, handover: Handover) {
        match &mut self.task {
            Task::Send(outbound) => outbound.phase = SendPhase::HandingOver(handover),
            Task::Receive(inbound) => inbound.location = DocumentLocation::HandingOver(handover),
        }
    }

    /// Builds the message that carries the document to a peer.
    pub(super) fn document_message(
        &self,
        round: HandoverId,
        purpose: HandoverPurpose,
        carries_doubt: bool,
    ) -> Message {
        let Self { id, client, options: handling, mut term, .. } = *self;
        // With two copies, the record carries the doubt.
        if carries_doubt && self.is_in_doubt() {
            term.number |= IN_DOUBT_FLAG;
        }
        let header = Header { client, round, purpose, handling, term };
        match &self.task {
            Task::Send(outbound) => {
                Message::document(id, Request::Send(outbound.to), outbound.encoded, header)
            }
            Task::Receive(_) => Message::document(id, Request::Keep(client), false, header),
        }
    }

    /// Returns the link to the helper that has the document or is receiving it.
    pub(super) fn helper_link(&self) -> Option<HandoverLink> {
        self.pending_handover().map(|handover| handover.link).or(self.confirmed_helper())
    }

    /// Returns the link to the peer that may have made a decision about the job while this server
    /// was down, and this server's side of that link. For an owner, that peer has a spare copy.
    /// Otherwise it is the server that sent the job here.
    pub(super) fn recovery_link(&self) -> Option<(HandoverLink, HandoverSide)> {
        if self.is_owner {
            self.spare_copy.map(|link| (link, HandoverSide::Giver))
        } else {
            self.delegator.map(|link| (link, HandoverSide::Taker))
        }
    }

    /// Returns whether the whole document has been transferred to `peer` as a helper. If so, `peer`
    /// may have taken the job over, with a term derived from the last one it knew.
    pub(super) fn is_transferred_to(&self, peer: ServerId) -> bool {
        let pending_link =
            self.pending_handover().filter(|it| it.transferred).map(|handover| handover.link);
        pending_link.or(self.confirmed_helper()).is_some_and(|link| link.peer == peer)
    }

    /// Returns whether the job has ended, so that only its outcome remains to be reported.
    pub(super) const fn is_ended(&self) -> bool {
        matches!(
            self.task,
            Task::Send(OutboundState { phase: SendPhase::Ended(_), .. })
                | Task::Receive(InboundState { retrieval: RetrievalState::Done, .. })
        )
    }

    /// Returns whether this is a local inbound document with no pending page, inquiry or retrieval.
    pub(super) fn is_idle(&self) -> bool {
        let is_inactive = |inbound: &InboundState| {
            inbound.page == PageState::None
                && matches!(
                    inbound.retrieval,
                    RetrievalState::NotRequested | RetrievalState::Unconfirmed
                )
        };
        self.is_parked_locally()
            && matches!(&self.task, Task::Receive(inbound) if is_inactive(inbound))
    }

    /// Returns whether this is an inbound document that remains available if this server stops.
    /// Either a helper holds it, or it is idle and has a spare copy.
    pub(super) fn is_held_by_peer(&self) -> bool {
        let is_idle_and_copied = self.spare_copy.is_some() && self.is_idle();
        matches!(self.task, Task::Receive(_))
            && (is_idle_and_copied || self.confirmed_helper().is_some())
    }

    /// Returns whether an inquiry is actively looking for a helper. An inquiry that has started a
    /// handover, or has found no helper, only keeps or collects spare offers.
    pub(super) fn is_asking_peers(&self) -> bool {
        let is_passive =
            |stage| matches!(stage, InquiryStage::HandingOver | InquiryStage::NoHelper);
        self.inquiry.as_ref().is_some_and(|inquiry| !is_passive(inquiry.stage))
    }

    /// Returns whether the job's current inquiry found no helper.
    pub(super) fn has_failed_inquiry(&self) -> bool {
        self.inquiry.as_ref().is_some_and(|inquiry| inquiry.stage == InquiryStage::NoHelper)
    }

    /// Returns whether this is a complete, local inbound document for which no helper is being
    /// sought.
    pub(super) fn is_parked_locally(&self) -> bool {
        matches!(
            self.task,
            Task::Receive(InboundState {
                reception: ReceptionState::Complete,
                location: DocumentLocation::Local,
                ..
            })
        ) && !self.is_asking_peers()
    }

    /// Returns whether this server can announce the inbound document to its client: the job is
    /// owned, accepted and complete, and the document is not about to move. The document may be
    /// local or at a helper.
    pub(super) fn is_ready_for_retrieval(&self) -> bool {
        let is_complete = matches!(
            self.task,
            Task::Receive(InboundState { reception: ReceptionState::Complete, .. })
        );
        let is_moving = self.pending_handover().is_some();
        is_complete && self.is_owner && self.accepted && !self.is_asking_peers() && !is_moving
    }

    /// Returns a description of the first violated [invariant](Job), if any.
    pub(super) fn violated_invariant(&self) -> Option<&'static str> {
        let stage = self.inquiry.as_ref().map(|inquiry| inquiry.stage);
        let has_no_owner_state = self.accepted && self.claimed_from.is_none();
        let is_claimed = self.claimed_from.is_some();
        let is_claiming = stage == Some(InquiryStage::Claiming);
        let has_role = self.is_owner || self.delegator.is_some();
        // Each entry is a condition that must hold, and the description of its violation.
        let common_violation = first_violation(&[
            (has_role, "the server has no role in the job"),
            (self.is_owner || has_no_owner_state, "a non-owner has a pending acceptance or claim"),
            (
                !is_claimed || is_claiming || self.suspended,
                "a claimed job has no inquiry and is not suspended",
            ),
            (!is_claiming || is_claimed, "a claim inquiry has no former owner"),
            (!self.is_ended() || stage.is_none(), "an ended job has an inquiry"),
        ]);
        common_violation.or_else(|| match &self.task {
            Task::Send(outbound) => self.violated_outbound_invariant(outbound, stage),
            Task::Receive(inbound) => self.violated_inbound_invariant(inbound, stage),
        })
    }

    fn violated_outbound_invariant(
        &self,
        outbound: &OutboundState,
        stage: Option<InquiryStage>,
    ) -> Option<&'static str> {
        use SendPhase::{
            AskingPeers, AtHelper, AwaitingAcceptance, Calling, Encoding, HandingOver, WaitingFor,
        };
        let phase = outbound.phase;
        let may_be_elsewhere = matches!(phase, HandingOver(_) | AtHelper(_))
            || self.suspended
            || self.claimed_from.is_some();
        let must_be_encoded = matches!(phase, Calling | WaitingFor(Part::Line));
        let stage_matches_phase = match stage {
            None => true,
            Some(InquiryStage::Encoding) => phase == Encoding,
            Some(InquiryStage::HandingOver) => {
                matches!(phase, HandingOver(_)) || phase == AskingPeers && self.suspended
            }
            Some(_) => !matches!(phase, AtHelper(_)),
        };
        first_violation(&[
            (
                !self.accepted || phase != AwaitingAcceptance,
                "an accepted job is still awaiting acceptance",
            ),
            (
                outbound.stored || may_be_elsewhere || self.is_ended(),
                "the document is neither local nor at a peer",
            ),
            (outbound.encoded || !must_be_encoded, "an unencoded document is dialled or queued"),
            (stage_matches_phase, "the inquiry stage does not match the job's state"),
        ])
    }

    fn violated_inbound_invariant(
        &self,
        inbound: &InboundState,
        stage: Option<InquiryStage>,
    ) -> Option<&'static str> {
        let InboundState { reception, page, stored, location, retrieval, .. } = *inbound;
        let is_complete = reception == ReceptionState::Complete;
        let is_stored_and_unrequested = location == DocumentLocation::Local
            && stored
            && retrieval == RetrievalState::NotRequested;
        let is_inactive = is_stored_and_unrequested && page == PageState::None && stage.is_none();
        let is_owned = self.is_owner && self.delegator.is_none();
        let is_requested =
            !matches!(retrieval, RetrievalState::NotRequested | RetrievalState::Unconfirmed);
        let is_in_transit = matches!(location, DocumentLocation::HandingOver(_));
        first_violation(&[
            (is_complete || is_owned && !self.suspended, "a non-owner is receiving a call"),
            (
                reception != ReceptionState::Dropped || is_inactive,
                "the job is active after its call dropped",
            ),
            (is_complete || !is_requested, "an incomplete document is being retrieved"),
            (
                stage != Some(InquiryStage::HandingOver) || is_in_transit,
                "the inquiry stage does not match the job's state",
            ),
        ])
    }
}
