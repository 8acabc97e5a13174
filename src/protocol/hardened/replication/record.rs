//! The replicated record of a fax, and the messages that carry it.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::protocol::custom::CustomValue;
use crate::protocol::message::{CallResult, Message, Term};
use crate::protocol::retries::FailedAttempts;

/// The facts about a fax that a takeover needs. Only the server named in `term` writes them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Record {
    /// Owners have even term numbers, and claims odd ones.
    #[serde(rename = "term")]
    pub(super) term: Term,
    /// Counts the changes within the term.
    #[serde(rename = "version")]
    pub(super) version: u32,
    #[serde(rename = "progress")]
    pub(super) progress: Progress,
}

impl Record {
    /// The record of a fax of which this server knows nothing yet.
    pub(super) const NONE: Self = Self { term: Term::NONE, version: 0, progress: Progress::NEW };

    /// Returns whether this record replaces `other`. Normally the later one does. But a term that
    /// began without knowing of the acceptance has done nothing, and may yet be withdrawn.
    pub(super) fn outranks(&self, other: &Self) -> bool {
        let own = self.progress;
        let theirs = other.progress;
        let is_final = own.phase.is_final() || theirs.phase.is_final();
        if self.term != other.term && own.is_accepted != theirs.is_accepted && !is_final {
            own.is_accepted
        } else {
            (self.term, self.version) > (other.term, other.version)
        }
    }
}

/// The state of the work on a fax.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Progress {
    #[serde(rename = "phase")]
    pub(super) phase: Phase,
    /// The calls that have ended, at all servers together.
    #[serde(rename = "calls")]
    pub(super) calls: u32,
    #[serde(rename = "failures")]
    pub(super) failures: FailedAttempts,
    /// An earlier call may have delivered the fax.
    #[serde(rename = "in_doubt")]
    pub(super) in_doubt: bool,
    /// The sender has been told that the fax is accepted. Peers learn this with the next change.
    #[serde(rename = "is_accepted")]
    pub(super) is_accepted: bool,
    /// A takeover has found that a dead server may know of later calls.
    #[serde(rename = "may_be_outdated", default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) may_be_outdated: bool,
}

impl Progress {
    pub(super) const NEW: Self = Self {
        phase: Phase::Queued,
        calls: 0,
        failures: FailedAttempts::NONE,
        in_doubt: false,
        is_accepted: false,
        may_be_outdated: false,
    };
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) enum Phase {
    /// No call is in progress or about to start. A received fax stays in this phase until its
    /// client has it.
    #[serde(rename = "Queued")]
    Queued,
    /// Waiting for the retry interval that follows this result.
    #[serde(rename = "Retrying")]
    Retrying(CallResult),
    /// The intent to dial: the owner may be in a call.
    #[serde(rename = "Dialling")]
    Dialling,
    /// The client has yet to confirm this result.
    #[serde(rename = "Ended")]
    Ended(CallResult),
    /// The tombstone: the client has the result or the image.
    #[serde(rename = "Closed")]
    Closed,
}

impl Phase {
    pub(super) const fn is_over(self) -> bool {
        matches!(self, Self::Ended(_) | Self::Closed)
    }

    /// Returns whether the phase is a fact in any term, because the fax has reached its recipient
    /// or the client has its result. The document is then no longer needed.
    pub(super) const fn is_final(self) -> bool {
        matches!(self, Self::Ended(CallResult::Sent) | Self::Closed)
    }
}

impl fmt::Display for Phase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Queued => "queued",
            Self::Retrying(_) => "to be retried",
            Self::Dialling => "dialling",
            Self::Ended(CallResult::Sent) => "sent",
            Self::Ended(CallResult::Unknown) => "outcome unknown",
            Self::Ended(_) => "failed",
            Self::Closed => "closed",
        })
    }
}

/// The request that comes with an owner's record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Errand {
    /// Only vote.
    #[serde(rename = "Note")]
    Note,
    /// Also say whether the disk could take a copy of at least this size.
    #[serde(rename = "Store")]
    Store(Bytes),
    /// No other peer can take the copy, so a drain need not wait for that.
    #[serde(rename = "Keep")]
    Keep,
    /// Like `Store`, for a copy that has been sent and may be queued for disk space.
    #[serde(rename = "StoreOverdue")]
    StoreOverdue,
}

impl Errand {
    /// Returns the request to store a document. Its size is rounded down to five significant bits,
    /// so that the number of different messages stays small (see [`Conversions`]).
    pub(super) const fn store(size: Bytes) -> Self {
        let dropped_bits = size.get().bit_width().saturating_sub(5);
        Self::Store(Bytes::new(size.get() >> dropped_bits << dropped_bits))
    }

    /// Returns the word for this request in charts and action logs.
    const fn label(self) -> &'static str {
        match self {
            Self::Note => "Note",
            Self::Store(_) | Self::StoreOverdue => "Store",
            Self::Keep => "Keep",
        }
    }
}

/// A voter's relation to the document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) enum Custody {
    #[serde(rename = "Holds")]
    Holds,
    #[serde(rename = "Lacks")]
    Lacks,
    // The others answer `Errand::Store`, and imply `Lacks`.
    #[serde(rename = "Ready")]
    Ready,
    #[serde(rename = "Receiving")]
    Receiving,
    #[serde(rename = "Full")]
    Full,
    /// The disk has failed, or the server is draining.
    #[serde(rename = "Unavailable")]
    Unavailable,
}

impl Custody {
    /// Returns the word for this relation in charts and action logs.
    const fn label(self) -> &'static str {
        match self {
            Self::Holds => "holds",
            Self::Lacks => "lacks",
            Self::Ready => "ready",
            Self::Receiving => "receiving",
            Self::Full => "full",
            Self::Unavailable => "unavailable",
        }
    }
}

/// A server's knowledge of a fax, sent in reply to a record or claim, or to poll the owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Vote {
    #[serde(rename = "promise")]
    pub(super) promise: Term,
    #[serde(rename = "record")]
    pub(super) record: Record,
    #[serde(rename = "custody")]
    pub(super) custody: Custody,
    #[serde(rename = "is_verified")]
    pub(super) is_verified: bool,
    /// The voter would be verified, had it not been cut off from the owner.
    #[serde(rename = "is_only_bypassed", default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_only_bypassed: bool,
    #[serde(rename = "is_draining")]
    pub(super) is_draining: bool,
    /// No peer of the voter has yet to vouch, so none has a fax that it committed alone.
    #[serde(rename = "vouches_for_peers", default)]
    pub(super) vouches_for_peers: bool,
}

/// An owner's instruction to delete the document. It does not apply to a later record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Release {
    #[serde(rename = "term")]
    pub(super) term: Term,
    #[serde(rename = "version")]
    pub(super) version: u32,
    /// If false, the record is deleted too.
    #[serde(rename = "keeps_record")]
    pub(super) keeps_record: bool,
    /// The sender has no record of the fax any more, and will not repeat this.
    #[serde(rename = "is_withdrawal", default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_withdrawal: bool,
}

/// The transfer of ownership to a peer that has the document.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Appointment {
    #[serde(rename = "record")]
    pub(super) record: Record,
    /// The other servers that may have a record, each with whether it has the document.
    #[serde(rename = "members")]
    pub(super) members: SmallVec<(ServerId, bool), 2>,
    #[serde(rename = "is_verified")]
    pub(super) is_verified: bool,
    /// The former owner is draining or has lost the document, rather than short of a resource.
    #[serde(rename = "is_takeover")]
    pub(super) is_takeover: bool,
    /// The successor's announcements of bypasses may date from before the fax was due.
    #[serde(rename = "needs_renewal", default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) needs_renewal: bool,
}

/// A message about the record of a fax. `by_phone` asks for the reply to go over the PSTN too.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum RecordMessage {
    #[serde(rename = "Update")]
    Update {
        #[serde(rename = "record")]
        record: Record,
        #[serde(rename = "errand")]
        errand: Errand,
        #[serde(rename = "is_verified")]
        is_verified: bool,
        #[serde(rename = "by_phone")]
        by_phone: bool,
    },
    #[serde(rename = "Claim")]
    Claim {
        #[serde(rename = "term")]
        term: Term,
        #[serde(rename = "by_phone")]
        by_phone: bool,
    },
    #[serde(rename = "Vote")]
    Vote(Vote),
    #[serde(rename = "Poll")]
    Poll(Vote),
    #[serde(rename = "Appoint")]
    Appoint(Appointment),
    #[serde(rename = "Release")]
    Release {
        #[serde(rename = "release")]
        release: Release,
        #[serde(rename = "by_phone")]
        by_phone: bool,
    },
    #[serde(rename = "Released")]
    Released(Release),
    /// The fax that the receiver has handed over no longer needs its line.
    #[serde(rename = "LineFreed")]
    LineFreed,
}

impl RecordMessage {
    /// Returns a release whose reply takes the usual route.
    pub(super) const fn release(release: Release) -> Self {
        Self::Release { release, by_phone: false }
    }
}

impl CustomValue for RecordMessage {
    fn stored_type_name() -> &'static str {
        "faxsim::protocol::hardened::replication::record::RecordMessage"
    }

    /// A record fits in the segment of an ordinary control message.
    fn size(&self) -> Bytes {
        Bytes::ZERO
    }

    fn is_idempotent(&self) -> bool {
        true
    }
}

/// The label in charts and logs. Replay logs identify a message by it.
impl fmt::Debug for RecordMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state =
            |it: &Record| format!("{}, {}.{}", it.progress.phase, it.term.number, it.version);
        let vote = |it: &Vote| {
            let custody = it.custody.label();
            format!("{} in term {}, {custody}", state(&it.record), it.promise.number)
        };
        let scope = |it: &Release| {
            let what = if it.keeps_record { "copy" } else { "all" };
            format!("{what}, {}.{}", it.term.number, it.version)
        };
        match self {
            Self::Update { record, errand, .. } => {
                write!(f, "{}: {}", errand.label(), state(record))
            }
            Self::Claim { term, .. } => write!(f, "Claim: term {}", term.number),
            Self::Vote(it) => write!(f, "Vote: {}", vote(it)),
            Self::Poll(it) => write!(f, "Poll: {}", vote(it)),
            Self::Appoint(it) => write!(f, "Appoint: {}", state(&it.record)),
            Self::Release { release: it, .. } => write!(f, "Release: {}", scope(it)),
            Self::Released(it) => write!(f, "Done: {}", scope(it)),
            Self::LineFreed => f.write_str("Line freed"),
        }
    }
}

/// Remembers conversions in both directions, because those of custom values go through JSON and
/// the same few records recur for every fax.
#[derive(Default)]
struct Conversions {
    messages: BTreeMap<RecordMessage, Message>,
    values: BTreeMap<u64, Option<RecordMessage>>,
}

thread_local! {
    static CONVERSIONS: RefCell<Conversions> = RefCell::default();
}

impl RecordMessage {
    pub(super) fn encode(self, id: JobId) -> Message {
        let mut message = CONVERSIONS.with_borrow_mut(|known| {
            *known.messages.entry(self).or_insert_with_key(|value| Message::custom(None, value))
        });
        if let Message::Own { job, .. } = &mut message {
            *job = id;
        }
        message
    }

    pub(crate) fn decode(message: &Message) -> Option<Self> {
        let Message::Own { value: handle, .. } = *message else { return None };
        if !message.is_custom() {
            return None;
        }
        CONVERSIONS.with_borrow_mut(|known| {
            known.values.entry(handle).or_insert_with(|| message.as_custom()).clone()
        })
    }

    /// Describes the message as the predicate of a sentence whose subject is the sender.
    pub(crate) fn describe(&self, receiver: &str, job: u32) -> String {
        match self {
            Self::Update { errand: Errand::Store(_) | Errand::StoreOverdue, .. } => {
                format!("asks {receiver} to store a second copy of job {job}")
            }
            Self::Update { errand: Errand::Keep, .. } => {
                format!("tells {receiver} that no other peer can take its copy of job {job}")
            }
            Self::Update { record, .. } => {
                format!("asks {receiver} to record job {job} as {}", record.progress.phase)
            }
            Self::Claim { .. } => format!("claims job {job}, and asks {receiver} for its record"),
            Self::Vote(vote) => match vote.custody {
                Custody::Ready => format!("tells {receiver} that it has space for job {job}"),
                Custody::Receiving => format!("tells {receiver} that job {job} is still arriving"),
                Custody::Full | Custody::Unavailable => {
                    format!("tells {receiver} that it cannot store job {job}")
                }
                Custody::Holds | Custody::Lacks => {
                    let copy = if vote.custody == Custody::Holds { "with" } else { "without" };
                    let phase = vote.record.progress.phase;
                    format!(
                        "confirms to {receiver} that it has job {job} as {phase}, {copy} a copy"
                    )
                }
            },
            Self::LineFreed => format!("tells {receiver} that the line of job {job} is free again"),
            Self::Poll(_) => format!("asks {receiver} whether it is still needed for job {job}"),
            Self::Appoint(_) => format!("makes {receiver} the owner of job {job}"),
            Self::Release { release: Release { keeps_record: true, .. }, .. } => {
                format!("tells {receiver} to delete its copy of job {job}")
            }
            Self::Release { .. } => format!("tells {receiver} to forget job {job}"),
            Self::Released(_) => format!("tells {receiver} that it has dropped job {job}"),
        }
    }
}
