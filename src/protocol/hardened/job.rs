//! The table of jobs: for each document where it stands, and what it waits for. Values only; the
//! steps that move a job on are in the modules beside this one.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::ids::{FacsimileId, JobId, ServerId, TerminalId};
use crate::protocol::choice::Peers;
use crate::protocol::interface::Way;
use crate::protocol::message::{
    CallResult, Free, Handling, HandoverId, Header, Message, Purpose, Request, Side, Term,
};
use crate::protocol::parts::Part;
use crate::protocol::retries::Failures;
use crate::protocol::table::{Entry, first_broken};
use crate::units::{Octets, Span};

/// A job's tie to a peer: one hand-over, by the number of the server that handed over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Link {
    pub(super) peer: ServerId,
    pub(super) round: HandoverId,
}

/// One document on its way.
///
/// A server has it for one reason or for several:
///
/// | field | this server |
/// |---|---|
/// | `is_owner` | deals with its client |
/// | `delegator` | works on it for a peer |
/// | `replica_of` | keeps the second copy of a peer's |
///
/// [`Job::contradiction`] looks after each step at what goes together:
///
/// - Only its owner has still to accept it, has it copied, or has claimed it from a dead server.
/// - A claim is being asked about, or is [checked](Self::checking) first.
/// - What is nothing but a second copy rests here, whole. (The result of a sending is kept like it.)
/// - A document that is to be sent is here, unless a helper has it or is getting it, or somebody is asked who may.
/// - It is coded before it is dialled for, or waits for a line.
/// - Helpers that were found are kept while it is coded for them and while it is on its way, in case it is refused; no
///   longer.
/// - A call brings a document to its owner, and to nobody else. When it breaks, the pages that are here wait, and
///   nothing else is going on.
/// - A terminal gets what has come whole.
/// - What has ended asks nobody, and gets no further copy.
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Job {
    pub(super) id: JobId,
    /// The client in the end, whoever works on it.
    pub(super) terminal: TerminalId,
    pub(super) handling: Handling,
    /// Its time was over while something else had to end first.
    pub(super) overdue: bool,
    /// This server is the one that the client deals with.
    pub(super) is_owner: bool,
    /// Whose it is, as far as is known here: this server's own where it is the owner.
    pub(super) term: Term,
    /// The peer that this server works for.
    pub(super) delegator: Option<Link>,
    /// The peer whose second copy this is.
    pub(super) replica_of: Option<Link>,
    /// The client's side has been told that the job is accepted.
    pub(super) accepted: bool,
    /// It was this dead server's, and the peers are asked who works on it.
    pub(super) claimed_from: Option<ServerId>,
    /// After a restart: nothing goes on until the other side has said that it is to.
    pub(super) checking: bool,
    pub(super) task: Task,
    /// The document's size when it was last diagnosed.
    pub(super) size: Octets,
    /// The round of asking that is under way, with the offers that are left. (Few jobs have one, and it is large.)
    pub(super) inquiry: Option<Box<Inquiry>>,
    /// Where the second copy is.
    pub(super) copy: Copy,
    /// A mirror was replaced without a reply. It may still have its copy, and take the job over.
    #[serde(default)]
    pub(super) has_former_mirror: bool,
    /// The confirmed copy of a dead mirror, until its replacement has confirmed. The mirror may come back with it.
    #[serde(default)]
    pub(super) former_copy: Option<Link>,
    /// How many transfers of the second copy were aborted for taking too long, since one was last confirmed.
    #[serde(default)]
    pub(super) aborted_copies: u8,
    /// How long the retry timer was set for, while it is armed.
    pub(super) armed: Option<Span>,
}

/// What is to be done with the document.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Task {
    Send(Sending),
    Receive(Inbound),
}

/// A document to be sent to a facsimile.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Sending {
    pub(super) to: FacsimileId,
    pub(super) coded: bool,
    /// The server's own storage has it.
    pub(super) here: bool,
    /// Calls so far that got it nowhere.
    pub(super) failures: Failures,
    /// Calls that this server has begun. They are counted before they are dialled, so that a stop can't hide one.
    #[serde(default)]
    pub(super) calls: u32,
    pub(super) phase: SendingPhase,
    /// While it waits for a line: so many rounds of asking are left to others before its next one.
    #[serde(default)]
    pub(super) left_out: u32,
    /// It has waited for a line, where documents may join the queues of peers: once.
    #[serde(default)]
    pub(super) has_waited: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum SendingPhase {
    /// It is not accepted before a second copy exists.
    Accepting,
    /// It is a second copy, and nothing is to be done with it.
    Resting,
    /// The server's parts are being diagnosed.
    Diagnosing,
    /// The document is being coded, for a call of the server's own or for a helper's.
    Coding,
    /// The facsimile is being called.
    Calling,
    /// It is called, again or at last, when the timer runs out.
    Redialling,
    /// The peers are asked (see the job's inquiry).
    Asking,
    /// It is on its way to a helper.
    Handing(HandOver),
    /// A helper has it.
    With(Link),
    /// Waiting for a local part, or for the next request to the peers. [`Part::Unit`] marks a dial that the driver has returned
    /// without a call, which is retried at once, unless a draining helper has offered the fax back.
    Waiting(Part),
    /// It is over: its client is being told.
    Ended(CallResult),
}

/// A document received for a terminal.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Inbound {
    pub(super) reception: Reception,
    pub(super) page: Page,
    /// A page has been stored here.
    pub(super) stored: bool,
    /// A page was passed on without being stored here.
    pub(super) relayed: bool,
    pub(super) place: Whereabouts,
    /// The terminal knows that it is here (**e**).
    pub(super) told: bool,
    pub(super) showing: Showing,
}

/// How far the call is that brings a document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Reception {
    GoesOn,
    /// The last page has come; the call goes on until the sender hangs up.
    LastPage,
    /// The call broke; the pages so far wait for the redial.
    Broken,
    /// The document is here whole, or came from a peer.
    Over,
}

/// The page of a call that is not confirmed yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Page {
    None,
    /// It has come, and its fate hangs on the storage.
    Waits,
    /// It is stored; the second copy is missing before the last page may be confirmed.
    Stored,
    /// It is on its way to the helper.
    Relaying,
    /// It is the last, and in the helper's storage; the helper's **d** is missing.
    Relayed,
}

/// Where a received document is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Whereabouts {
    Here,
    /// On its way to a helper.
    Handing(HandOver),
    /// In a helper's storage.
    At(Link),
}

/// What the terminal has asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Showing {
    NotAsked,
    /// The terminal has asked, while the document moves or it is not clear whose it is.
    Asked,
    /// It is being decoded, here or after it has been handed over.
    Decoding,
    /// Image processing has failed and nobody else could be found.
    WaitingForImaging,
    /// It is on its way to the terminal.
    Sent,
    /// It was sent, and nobody has said that it has arrived. It may be asked for again; a terminal
    /// that has it says so when it is told of it (**e**) once more.
    Unsure,
    /// The terminal has it; the asking server is being told (**h**).
    Done,
}

/// A document on its way to a helper.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct HandOver {
    pub(super) link: Link,
    pub(super) purpose: Purpose,
    pub(super) way: Way,
    /// It has left whole.
    pub(super) gone: bool,
    /// How often the helper has been asked for it.
    pub(super) asked: u32,
    /// The helper was its mirror, by this hand-over of the copy: nothing but the word has to go.
    pub(super) assigned: Option<HandoverId>,
}

/// A round of asking the peers, from the notice to the helper's **d**.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Inquiry {
    pub(super) round: HandoverId,
    pub(super) trouble: Part,
    pub(super) stage: Stage,
    /// Who is asked next, one by one, as long as nobody can take over.
    pub(super) unasked: Peers,
    /// Who was asked before those that are waited for, and has not answered: an offer counts still.
    pub(super) late: Peers,
    /// Who is waited for.
    pub(super) waiting: SmallVec<[ServerId; 4]>,
    /// Who can take over and has not been tried.
    pub(super) offers: SmallVec<[Offer; 4]>,
    /// What is free at the server itself, where documents may join the queues of peers.
    #[serde(default)]
    pub(super) home: Free,
}

/// A peer that can take over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Offer {
    pub(super) helper: ServerId,
    pub(super) free: Free,
    /// It has no line for a call between the servers.
    pub(super) no_line: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Stage {
    /// Answers are collected.
    Collecting,
    /// A helper is found; the document is coded before it is handed over (embodiment 2).
    Coding,
    /// The server's own line and unit are being diagnosed for a call to the helper.
    DiagnosingWay,
    /// The helper has been asked for the line (**n** of embodiment 4).
    AskingLine(ServerId),
    /// The document is on its way; the other offers are kept in case it is refused.
    Handing,
    /// Nobody helped; an offer that comes late counts still.
    InVain,
    /// The job was a dead server's: who works on it?
    Claiming,
}

/// Where the second copy of a job is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Copy {
    /// There is none, and none is wanted.
    None,
    /// A copy is needed. The search for a mirror continues at this position in the ring.
    Wanted(usize),
    /// It is on its way.
    Sending {
        link: Link,
        tried: usize,
        /// The transfer is complete, or a restart has ended it.
        gone: bool,
        /// Retry timeouts without a confirmation.
        #[serde(default)]
        timeouts: u32,
    },
    /// It is in the peer's storage.
    At(Link),
}

impl Inquiry {
    /// A round of asking `waiting`.
    pub(super) fn new(round: HandoverId, trouble: Part, waiting: SmallVec<[ServerId; 4]>) -> Self {
        let (unasked, late, offers) = (Peers::new(), Peers::new(), SmallVec::new());
        let (stage, home) = (Stage::Collecting, Free::default());
        Self { round, trouble, stage, unasked, late, waiting, offers, home }
    }
}

impl Entry for Job {
    fn id(&self) -> JobId {
        self.id
    }
}

impl Job {
    fn new(id: JobId, terminal: TerminalId, handling: Handling, task: Task) -> Self {
        Self {
            id,
            terminal,
            handling,
            overdue: false,
            is_owner: false,
            term: Term::NONE,
            delegator: None,
            replica_of: None,
            accepted: true,
            claimed_from: None,
            checking: false,
            task,
            size: Octets::ZERO,
            inquiry: None,
            copy: Copy::None,
            has_former_mirror: false,
            former_copy: None,
            aborted_copies: 0,
            armed: None,
        }
    }

    pub(super) fn sending(
        id: JobId,
        terminal: TerminalId,
        handling: Handling,
        (to, coded): (FacsimileId, bool),
        phase: SendingPhase,
    ) -> Self {
        let failures = Failures::default();
        let (calls, left_out, has_waited) = (0, 0, false);
        let sending =
            Sending { to, coded, here: true, failures, calls, phase, left_out, has_waited };
        Self::new(id, terminal, handling, Task::Send(sending))
    }

    pub(super) fn inbound(
        id: JobId,
        terminal: TerminalId,
        handling: Handling,
        reception: Reception,
    ) -> Self {
        let inbound = Inbound {
            reception,
            page: Page::None,
            stored: reception == Reception::Over,
            relayed: false,
            place: Whereabouts::Here,
            told: false,
            showing: Showing::NotAsked,
        };
        Self::new(id, terminal, handling, Task::Receive(inbound))
    }

    /// What the message of a document makes of it at its receiver.
    pub(super) fn handed_over(message: Message, phase: SendingPhase) -> Option<Self> {
        let (id, request, coded, header) = message.as_document()?;
        let Header { terminal, handling, term, .. } = header;
        let job = match request {
            Request::Send(to) => Self::sending(id, terminal, handling, (to, coded), phase),
            Request::Keep(terminal) => Self::inbound(id, terminal, handling, Reception::Over),
        };
        Some(Self { term, ..job })
    }

    pub(super) fn as_send(&mut self) -> Option<&mut Sending> {
        match &mut self.task {
            Task::Send(sending) => Some(sending),
            Task::Receive(_) => None,
        }
    }

    pub(super) fn as_inbound(&mut self) -> Option<&mut Inbound> {
        match &mut self.task {
            Task::Receive(inbound) => Some(inbound),
            Task::Send(_) => None,
        }
    }

    /// It came whole, and not by a call: whoever sent it has it until it is accepted.
    const fn came_whole(&self) -> bool {
        matches!(
            self.task,
            Task::Send(_) | Task::Receive(Inbound { reception: Reception::Over, .. })
        )
    }

    /// A terminal has submitted it here, and has not been told yet that it is accepted.
    pub(super) const fn awaits_acceptance(&self) -> bool {
        self.is_owner && !self.accepted && self.came_whole()
    }

    /// As [`Self::awaits_acceptance`], and nothing else has been done with it.
    pub(super) const fn is_only_submitted(&self) -> bool {
        let is_untouched = match &self.task {
            Task::Send(sending) => matches!(sending.phase, SendingPhase::Accepting),
            Task::Receive(inbound) => matches!(inbound.showing, Showing::NotAsked),
        };
        self.awaits_acceptance() && self.delegator.is_none() && is_untouched
    }

    /// It is this server's own, and not over.
    pub(super) const fn is_about_to_be_sent(&self) -> bool {
        let is_own = self.is_owner && self.accepted && self.delegator.is_none();
        is_own && matches!(self.task, Task::Send(_)) && !self.is_ended()
    }

    /// Whether the server's own storage has the document.
    pub(super) const fn has_document(&self) -> bool {
        match &self.task {
            Task::Send(sending) => sending.here,
            Task::Receive(inbound) => inbound.stored,
        }
    }

    /// Whether the job is deferred and its timer for `send-at` has not fired.
    pub(super) const fn awaits_send_time(&self) -> bool {
        self.handling.deferred
            && matches!(self.task, Task::Send(Sending { phase: SendingPhase::Redialling, .. }))
    }

    /// Whether a drain can move the job now. A fax that is being sent for a peer is finished here.
    pub(super) fn is_movable(&self) -> bool {
        let sends_for_peer = self.delegator.is_some() && matches!(self.task, Task::Send(_));
        let is_unsettled = self.checking || self.is_asking() || !self.accepted;
        !(is_unsettled || sends_for_peer || self.is_only_mirror())
    }

    /// The server's own storage has the document from now on.
    pub(super) fn mark_stored(&mut self) {
        match &mut self.task {
            Task::Send(sending) => sending.here = true,
            Task::Receive(inbound) => inbound.stored = true,
        }
    }

    /// The hand-over that is on its way to a helper.
    pub(super) const fn handing(&self) -> Option<HandOver> {
        match &self.task {
            Task::Send(Sending { phase: SendingPhase::Handing(hand_over), .. })
            | Task::Receive(Inbound { place: Whereabouts::Handing(hand_over), .. }) => {
                Some(*hand_over)
            }
            _ => None,
        }
    }

    /// The helper that has the document, and has said so.
    pub(super) const fn helper(&self) -> Option<Link> {
        match &self.task {
            Task::Send(Sending { phase: SendingPhase::With(link), .. })
            | Task::Receive(Inbound { place: Whereabouts::At(link), .. }) => Some(*link),
            _ => None,
        }
    }

    /// As [`Self::handing`], to be changed.
    pub(super) const fn handing_mut(&mut self) -> Option<&mut HandOver> {
        match &mut self.task {
            Task::Send(Sending { phase: SendingPhase::Handing(hand_over), .. })
            | Task::Receive(Inbound { place: Whereabouts::Handing(hand_over), .. }) => {
                Some(hand_over)
            }
            _ => None,
        }
    }

    /// The document goes to a helper.
    pub(super) const fn hand(&mut self, hand_over: HandOver) {
        match &mut self.task {
            Task::Send(sending) => sending.phase = SendingPhase::Handing(hand_over),
            Task::Receive(inbound) => inbound.place = Whereabouts::Handing(hand_over),
        }
    }

    /// The message by which its document goes to a peer.
    pub(super) const fn document(&self, round: HandoverId, purpose: Purpose) -> Message {
        let Self { id, terminal, handling, term, .. } = *self;
        let header = Header { terminal, round, purpose, handling, term };
        match &self.task {
            Task::Send(it) => Message::document(id, Request::Send(it.to), it.coded, header),
            Task::Receive(_) => Message::document(id, Request::Keep(terminal), false, header),
        }
    }

    /// The helper that has the document, or is getting it.
    pub(super) fn given_to(&self) -> Option<Link> {
        self.handing().map(|hand_over| hand_over.link).or(self.helper())
    }

    /// Who may have decided something about it while this server was down, and on which side of that this server is.
    pub(super) fn other_side(&self) -> Option<(Link, Side)> {
        if self.is_owner {
            self.copy_link().map(|link| (link, Side::Giver))
        } else {
            self.delegator.or(self.replica_of).map(|link| (link, Side::Taker))
        }
    }

    /// The document has gone whole to this peer to work on: it may have taken the job over, by a term
    /// that follows from the one that it knew.
    pub(super) fn is_given_to(&self, peer: ServerId) -> bool {
        let handing = self.handing().filter(|it| it.gone).map(|hand_over| hand_over.link);
        handing.or(self.helper()).is_some_and(|link| link.peer == peer)
    }

    /// The link to the peer that has, or is being sent, the second copy.
    pub(super) const fn copy_link(&self) -> Option<Link> {
        match self.copy {
            Copy::Sending { link, .. } | Copy::At(link) => Some(link),
            Copy::None | Copy::Wanted(_) => None,
        }
    }

    /// Nothing is to be done with it but to keep it for a peer.
    pub(super) const fn is_only_mirror(&self) -> bool {
        self.replica_of.is_some() && !self.is_owner && self.delegator.is_none()
    }

    /// The job is over, and only the telling is left.
    pub(super) const fn is_ended(&self) -> bool {
        matches!(
            self.task,
            Task::Send(Sending { phase: SendingPhase::Ended(_), .. })
                | Task::Receive(Inbound { showing: Showing::Done, .. })
        )
    }

    /// The document rests here, and nobody is looking at it.
    pub(super) fn is_idle(&self) -> bool {
        let not_looked_at = |inbound: &Inbound| {
            inbound.page == Page::None
                && matches!(inbound.showing, Showing::NotAsked | Showing::Unsure)
        };
        self.rests_here() && matches!(&self.task, Task::Receive(inbound) if not_looked_at(inbound))
    }

    /// A received document that a peer has as well, or alone: it goes on there when this server stops.
    pub(super) fn is_safe(&self) -> bool {
        let is_copied = matches!(self.copy, Copy::At(_)) && self.is_idle();
        matches!(self.task, Task::Receive(_)) && (is_copied || self.helper().is_some())
    }

    /// The peers are being asked; after that the inquiry only keeps offers in reserve.
    pub(super) fn is_asking(&self) -> bool {
        let only_keeps = |stage| matches!(stage, Stage::Handing | Stage::InVain);
        self.inquiry.as_ref().is_some_and(|inquiry| !only_keeps(inquiry.stage))
    }

    /// The peers were asked since the last time that everything was tried, and nobody helped.
    pub(super) fn asked_in_vain(&self) -> bool {
        self.inquiry.as_ref().is_some_and(|inquiry| inquiry.stage == Stage::InVain)
    }

    /// The document is whole, rests here, and nothing about its place is open.
    pub(super) fn rests_here(&self) -> bool {
        matches!(
            self.task,
            Task::Receive(Inbound { reception: Reception::Over, place: Whereabouts::Here, .. })
        ) && !self.is_asking()
    }

    /// A document for a client of the server's own has come whole, and is not about to move: it is here, at
    /// a helper, or where its second copy is.
    pub(super) fn has_come(&self) -> bool {
        let whole = matches!(self.task, Task::Receive(Inbound { reception: Reception::Over, .. }));
        let moves = self.handing().is_some_and(|hand_over| hand_over.assigned.is_none());
        whole && self.is_owner && self.accepted && !self.is_asking() && !moves
    }

    /// What of the [list above](Job) does not hold, if anything.
    pub(super) fn contradiction(&self) -> Option<&'static str> {
        let stage = self.inquiry.as_ref().map(|inquiry| inquiry.stage);
        let is_free = self.accepted && self.copy == Copy::None && self.claimed_from.is_none();
        let is_claimed = self.claimed_from.is_some();
        let is_claiming = stage == Some(Stage::Claiming);
        let is_wanted = self.is_owner || self.delegator.is_some() || self.replica_of.is_some();
        let gets_copy = matches!(self.copy, Copy::Wanted(_));
        let of_all = first_broken(&[
            (is_wanted, "nobody wants it"),
            (self.is_owner || is_free, "it is accepted, copied or claimed for another"),
            (!is_claimed || is_claiming || self.checking, "a claim is forgotten"),
            (!is_claiming || is_claimed, "nothing is claimed"),
            (!self.is_ended() || stage.is_none() && !gets_copy, "it goes on after its end"),
        ]);
        of_all.or_else(|| match &self.task {
            Task::Send(sending) => self.contradiction_of_sending(sending, stage),
            Task::Receive(inbound) => self.contradiction_of_inbound(inbound, stage),
        })
    }

    fn contradiction_of_sending(
        &self,
        sending: &Sending,
        stage: Option<Stage>,
    ) -> Option<&'static str> {
        use SendingPhase::{
            Accepting, Asking, Calling, Coding, Ended, Handing, Resting, Waiting, With,
        };
        let phase = sending.phase;
        let is_elsewhere =
            matches!(phase, Handing(_) | With(_)) || self.checking || self.claimed_from.is_some();
        let needs_code = matches!(phase, Calling | Waiting(Part::Line));
        let keeps_offers = match stage {
            None => true,
            Some(Stage::Coding) => phase == Coding,
            Some(Stage::Handing) => matches!(phase, Handing(_)) || phase == Asking && self.checking,
            Some(_) => !matches!(phase, With(_)),
        };
        first_broken(&[
            (
                !self.is_only_mirror() || matches!(phase, Resting | Ended(_)),
                "a second copy is sent",
            ),
            (self.replica_of.is_some() || !self.accepted || phase != Resting, "it is forgotten"),
            (!self.accepted || phase != Accepting, "it is accepted, and does not begin"),
            (sending.here || is_elsewhere || self.is_ended(), "it is nowhere"),
            (sending.coded || !needs_code, "it is called for uncoded"),
            (keeps_offers, "helpers are kept for nothing"),
        ])
    }

    fn contradiction_of_inbound(
        &self,
        inbound: &Inbound,
        stage: Option<Stage>,
    ) -> Option<&'static str> {
        let Inbound { reception, page, stored, place, showing, .. } = *inbound;
        let is_whole = reception == Reception::Over;
        let rests = place == Whereabouts::Here && stored && showing == Showing::NotAsked;
        let is_quiet = rests && page == Page::None && self.copy == Copy::None && stage.is_none();
        let is_own = self.is_owner && self.delegator.or(self.replica_of).is_none();
        let is_asked_for = !matches!(showing, Showing::NotAsked | Showing::Unsure);
        let is_on_its_way = matches!(place, Whereabouts::Handing(_));
        first_broken(&[
            (!self.is_only_mirror() || is_whole && rests, "a second copy is worked on"),
            (is_whole || is_own && !self.checking, "a call brings it to another than its owner"),
            (reception != Reception::Broken || is_quiet, "it goes on without its call"),
            (is_whole || !is_asked_for, "it is shown in part"),
            (stage != Some(Stage::Handing) || is_on_its_way, "helpers are kept for nothing"),
        ])
    }
}
