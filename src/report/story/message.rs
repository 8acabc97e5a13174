//! Phrases protocol messages as sentences that give the sender, the content, the receivers and the
//! letter that abbreviates the message type in traces.
//!
//! A job is one fax, and a facsimile is a remote fax machine. In a
//! handover, one server passes a job to another. A second copy is a replica that a peer keeps in
//! case the job's server fails.

use crate::base::units::{Bytes, DotsPerInch};
use crate::protocol::hardened::RecordMessage;
use crate::protocol::{CallResult, Message};
pub(crate) use crate::protocol::{HandoverPurpose, Part};
use crate::report::format;

/// The reason why a server asks its peer to continue a handover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ContinueReason {
    /// The receiver of the message should keep working on the job.
    Work,
    /// The receiver of the message should keep its second copy.
    Copy,
    /// The sender of the message is still waiting for the document.
    OnItsWay,
}

/// The reason why a handover is cancelled or does not exist. "Sender" and "receiver" refer to the
/// cancellation message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CancelReason {
    /// The sender no longer needs the receiver's second copy.
    CopyNotNeeded,
    /// The sender takes back the job that it handed over.
    TakenBack,
    /// The sender no longer needs anything from the receiver.
    NotNeeded,
    /// The sender refuses the job that the receiver is handing over.
    Rejected,
    /// The sender does not have the job that the receiver handed over.
    NotHere,
    /// The sender cannot send the job and returns it to the shared queue.
    GivenBack,
    /// The sender keeps no second copy for the receiver.
    NoCopy,
    /// The sender is not working on the job that the receiver claims.
    NotAtWork,
}

/// The meaning of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MessageKind<'a> {
    /// A client submits a document for the named facsimile or client.
    Submission(&'a str),
    /// A server hands a document over to another server.
    HandOver(HandoverPurpose),
    /// A server forwards a document to the shared queue.
    IntoQueue,
    /// The shared queue gives a server a document to send.
    FromQueue,
    /// A facsimile sends a document for the named client.
    Reception(&'a str),
    /// A server sends a document to the destination facsimile.
    Sending,
    /// A server sends a client the image of a received fax, optionally scaled to the given
    /// resolution.
    Image(Option<DotsPerInch>),
    /// A server lacks the given part (a resource such as a line or disk space) and asks its peers
    /// for help.
    Question(Part),
    /// A draining server (one that is being taken out of service) looks for a peer to take a job.
    Leaving,
    /// The sender offers the requested resource: `(resource, free disk space, idle lines)`. The
    /// number of idle lines is 0 if it is not reported.
    Offer(Part, Bytes, u32),
    /// The sender cannot provide the requested resource.
    Refusal,
    /// A server asks for a peer's line, to hand a document over through the PSTN.
    LineWanted,
    /// The peer grants the use of its line.
    LineGranted,
    /// The peer refuses the use of its line.
    LineRefused,
    /// The sender has stored the whole document that was handed over for the given purpose.
    Stored(HandoverPurpose),
    /// Arrival notification: a server notifies a client of a received document.
    HasCome,
    /// A client requests the image of a received fax.
    Request,
    /// A server forwards the named client's request for an image.
    PassedOn(&'a str),
    /// The sender reports that the client has received the image that it requested.
    Shown,
    /// The result of sending a fax.
    Report(CallResult),
    /// The sender acknowledges a message from the receiver.
    Acknowledgement,
    /// A request for the status of a handover.
    StatusRequest,
    /// The handover should continue.
    Wanted(ContinueReason),
    /// The handover is cancelled.
    Void(CancelReason),
    /// The receiver already holds a copy of the document, and is to use it for the given purpose.
    Assignment(HandoverPurpose),
    /// The sender claims a job of the named dead server, and asks which peer is working on the job.
    Claim(&'a str),
    /// The sender has permanently taken over one of the receiver's jobs.
    Adopted,
    /// A client notifies another that a circulated document has been read or sent. A circulated
    /// document is one that goes to several recipients, one after another.
    Read,
    /// A message defined by a custom protocol, whose meaning the story does not know.
    Own,
    /// A custom message with this label.
    Custom(&'static str),
    /// This message of `hardened` about the record of a fax.
    Record(Message),
}

/// A message in a story, without its receivers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct StoryMessage<'a> {
    /// The sender's name.
    pub from: &'a str,
    /// The number of the job that the message concerns, or 0 if a custom message concerns none.
    pub job: u32,
    /// The kind of message.
    pub what: MessageKind<'a>,
    /// The single letter that abbreviates the message type in traces.
    pub letter: char,
    /// The number that distinguishes the successive queries or handovers of a job, or `None` if the
    /// sentence does not show it.
    pub round: Option<u32>,
    /// Whether only the job's metadata (its header) is sent, because the receiver already has the
    /// pages.
    pub(crate) header_only: bool,
    /// Whether the message is sent over the PSTN rather than the LAN.
    pub(crate) public_line: bool,
}

impl StoryMessage<'_> {
    /// Returns whether the message is a query, which is sent separately to each of several servers.
    pub(super) const fn is_peer_query(&self) -> bool {
        matches!(self.what, MessageKind::Question(_) | MessageKind::Leaving | MessageKind::Claim(_))
    }

    /// Returns the full sentence. `to` is the formatted list of receivers.
    pub(super) fn sentence(&self, to: &str) -> String {
        let pstn_note = if self.public_line { " via the PSTN" } else { "" };
        let medium_note = match self.what {
            // For these kinds the medium is implied, or the clause already names it.
            MessageKind::HandOver(_)
            | MessageKind::IntoQueue
            | MessageKind::FromQueue
            | MessageKind::Reception(_)
            | MessageKind::Sending => "",
            _ => pstn_note,
        };
        let round = self.round.map_or_else(String::new, |round| format!(", round {round}"));
        format!("{} ({}{medium_note}{round}).", self.clause(to), self.letter)
    }

    /// Returns the sentence without the letter, medium, round and full stop.
    pub(super) fn clause(&self, to: &str) -> String {
        let header_note =
            if self.header_only { ": only the header, as the pages are already there" } else { "" };
        format!("{} {}{header_note}", self.from, self.predicate(to))
    }

    /// Returns the part of the sentence that follows the sender's name.
    fn predicate(&self, to: &str) -> String {
        let job = self.job;
        match self.what {
            MessageKind::Submission(recipient) => {
                format!("submits job {job} to {to}, a fax for {recipient}")
            }
            MessageKind::HandOver(purpose) => {
                let medium = if self.public_line { "the PSTN" } else { "the LAN" };
                match purpose {
                    HandoverPurpose::Help => format!("hands job {job} over to {to} via {medium}"),
                    HandoverPurpose::Mirror => {
                        format!("gives {to} a second copy of job {job} via {medium}")
                    }
                    HandoverPurpose::Adopt => {
                        format!("transfers job {job} to {to} permanently, via {medium}")
                    }
                }
            }
            MessageKind::IntoQueue => format!("passes job {job} on to {to}"),
            MessageKind::FromQueue => format!("gives {to} job {job} to send"),
            MessageKind::Reception(client) => {
                format!("starts sending job {job} to {to}, a fax for {client}")
            }
            MessageKind::Sending => format!("starts sending job {job} to {to}"),
            MessageKind::Image(None) => format!("sends {to} the image of job {job}"),
            MessageKind::Image(Some(resolution)) => {
                format!("sends {to} the image of job {job}, scaled to {resolution}")
            }
            MessageKind::Question(part) => {
                format!("{} for job {job} and asks {to}", describe_shortage(part))
            }
            MessageKind::Offer(part, free_space, lines) => {
                format!(
                    "{}offers {to} {} for job {job}",
                    describe_spare_capacity(part, free_space, lines),
                    describe_offered_part(part)
                )
            }
            MessageKind::Leaving => {
                format!("looks for a server to take job {job} and asks {to}")
            }
            MessageKind::Refusal => format!("can't help {to} with job {job}"),
            MessageKind::LineWanted => {
                format!("asks {to} for a line, to hand job {job} over in a call")
            }
            MessageKind::LineGranted => format!("lets {to} use its line for job {job}"),
            MessageKind::LineRefused => format!("can't let {to} use its line for job {job}"),
            MessageKind::Stored(HandoverPurpose::Mirror) => {
                format!("confirms to {to} that it has the second copy of job {job} on disk")
            }
            MessageKind::Stored(_) => format!("confirms to {to} that it has job {job} on disk"),
            MessageKind::HasCome => format!("notifies {to} that job {job} has been received"),
            MessageKind::Request => format!("asks {to} for the image of job {job}"),
            MessageKind::PassedOn(client) => {
                format!("forwards {client}'s request for the image of job {job} to {to}")
            }
            MessageKind::Shown => {
                format!("tells {to} that the client has the image of job {job}")
            }
            MessageKind::Report(result) => {
                format!("tells {to} that {}", describe_call_result(result, job))
            }
            MessageKind::Acknowledgement => format!("acknowledges {to}'s message about job {job}"),
            MessageKind::StatusRequest => format!("asks {to} for the status of job {job}"),
            MessageKind::Wanted(reason) => reason.predicate(to, job),
            MessageKind::Void(reason) => reason.predicate(to, job),
            MessageKind::Assignment(HandoverPurpose::Help) => {
                format!("tells {to} to process job {job}")
            }
            MessageKind::Assignment(HandoverPurpose::Mirror) => {
                format!("tells {to} to keep job {job} as a second copy only")
            }
            MessageKind::Assignment(HandoverPurpose::Adopt) => {
                format!("transfers job {job} to {to} permanently")
            }
            MessageKind::Claim(dead_server) => {
                format!("asks {to} who is working on job {job}, which was {dead_server}'s")
            }
            MessageKind::Read => {
                format!("tells {to} that circulated job {job} has been read or sent")
            }
            MessageKind::Own => format!("sends {to} a custom message about job {job}"),
            MessageKind::Custom(label) => format!("sends {label} to {to}{}", about_job(job)),
            MessageKind::Record(message) => RecordMessage::decode(&message)
                .expect("the message is about a record")
                .describe(to, job),
            MessageKind::Adopted => {
                format!("tells {to} that it has taken job {job} over permanently")
            }
        }
    }
}

/// Returns the phrase that names the job of a message, or nothing for job 0.
pub(super) fn about_job(job: u32) -> String {
    if job == 0 { String::new() } else { format!(" about job {job}") }
}

/// Returns the phrase for a server that lacks `part`.
const fn describe_shortage(part: Part) -> &'static str {
    match part {
        Part::Disk => "needs disk space",
        Part::Line => "finds no idle line",
        Part::Modem => "needs a fax modem",
        Part::Imaging => "needs rendering",
    }
}

/// Returns the phrase for `part` when it is offered to another server.
pub(super) const fn describe_offered_part(part: Part) -> &'static str {
    match part {
        Part::Disk => "disk space",
        Part::Line => "a line",
        Part::Modem => "its fax modem",
        Part::Imaging => "its rendering",
    }
}

/// Describes the spare capacity that an offering server reports, if any.
fn describe_spare_capacity(part: Part, free_space: Bytes, lines: u32) -> String {
    match (part, lines) {
        (Part::Disk, _) => format!("has {} free and ", format::bytes(free_space.get() as f64)),
        (_, 0) => String::new(),
        (_, 1) => "has an idle line and ".to_owned(),
        (_, lines) => format!("has {lines} idle lines and "),
    }
}

impl ContinueReason {
    /// Returns the part of the sentence that follows the sender's name.
    fn predicate(self, to: &str, job: u32) -> String {
        match self {
            Self::Work => format!("tells {to} to continue with job {job}"),
            Self::Copy => format!("tells {to} that its second copy of job {job} is still needed"),
            Self::OnItsWay => format!("tells {to} that it is still waiting for job {job}"),
        }
    }
}

impl CancelReason {
    /// Returns the part of the sentence that follows the sender's name.
    fn predicate(self, to: &str, job: u32) -> String {
        match self {
            Self::CopyNotNeeded => {
                format!("tells {to} that its second copy of job {job} is no longer needed")
            }
            Self::TakenBack => format!("takes job {job} back from {to}"),
            Self::NotNeeded => {
                format!("tells {to} that its help with job {job} is no longer needed")
            }
            Self::Rejected => format!("refuses to take job {job} from {to}"),
            Self::NotHere => format!("tells {to} that it does not have job {job}"),
            Self::GivenBack => format!("gives job {job} back to {to}"),
            Self::NoCopy => format!("tells {to} that it keeps no second copy of job {job}"),
            Self::NotAtWork => format!("tells {to} that it is not working on job {job}"),
        }
    }
}

/// Describes the result of sending `job`.
fn describe_call_result(result: CallResult, job: u32) -> String {
    let reason = match result {
        CallResult::Sent => return format!("job {job} has been sent"),
        CallResult::Unknown => return format!("the outcome of job {job} is unknown"),
        CallResult::Busy => "the number was busy",
        CallResult::NoAnswer => "there was no answer",
        CallResult::TimedOut => "it has expired",
        CallResult::Broken => "the call dropped",
        CallResult::NoLine => "no line was idle, and the queue was full",
        CallResult::DiskFailed => "it was lost in a disk failure",
    };
    format!("job {job} has not been sent: {reason}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::migrate::story::in_earlier_wording;

    /// Returns a message from server14 about job 7. Its letter is arbitrary.
    fn message(kind: MessageKind<'_>) -> StoryMessage<'_> {
        let letter = 'y';
        let round = None;
        let header_only = false;
        let public_line = false;
        StoryMessage {
            from: "server14",
            job: 7,
            what: kind,
            letter,
            round,
            header_only,
            public_line,
        }
    }

    /// Returns the sentence as stored stories have it. The golden stories show the current wording.
    fn sentence_for(kind: MessageKind<'_>) -> String {
        in_earlier_wording(&message(kind).sentence("server15"))
    }

    #[test]
    fn offers_state_the_spare_capacity() {
        let sentences = [
            MessageKind::Offer(Part::Disk, Bytes::new(3 << 20), 9),
            MessageKind::Offer(Part::Line, Bytes::ZERO, 0),
            MessageKind::Offer(Part::Line, Bytes::ZERO, 1),
            MessageKind::Offer(Part::Modem, Bytes::ZERO, 2),
        ]
        .map(sentence_for);
        let expected = [
            "server14 has 3.00 MiB left and offers server15 room for job 7 (y).",
            "server14 offers server15 a line for job 7 (y).",
            "server14 has an idle line and offers server15 a line for job 7 (y).",
            "server14 has 2 idle lines and offers server15 its FAX unit for job 7 (y).",
        ];
        assert_eq!(sentences, expected);
    }

    #[test]
    fn pstn_is_mentioned_at_most_once() {
        let via_pstn =
            |kind| StoryMessage { public_line: true, ..message(kind) }.sentence("server15");
        let sentences = [
            via_pstn(MessageKind::HandOver(HandoverPurpose::Mirror)),
            via_pstn(MessageKind::Sending),
            via_pstn(MessageKind::Report(CallResult::Unknown)),
        ];
        let expected = [
            "server14 gives server15 a second copy of job 7 via the PSTN (y).",
            "server14 starts sending job 7 to server15 (y).",
            "server14 tells server15 that the outcome of job 7 is unknown (y via the PSTN).",
        ];
        assert_eq!(sentences, expected);
    }

    #[test]
    fn server_messages_match_stored_stories() {
        let sentences = [
            MessageKind::HandOver(HandoverPurpose::Help),
            MessageKind::HandOver(HandoverPurpose::Adopt),
            MessageKind::IntoQueue,
            MessageKind::FromQueue,
            MessageKind::Void(CancelReason::GivenBack),
            MessageKind::Report(CallResult::Busy),
            MessageKind::Acknowledgement,
            MessageKind::StatusRequest,
            MessageKind::Leaving,
            MessageKind::Refusal,
            MessageKind::Stored(HandoverPurpose::Help),
            MessageKind::Stored(HandoverPurpose::Mirror),
            MessageKind::Wanted(ContinueReason::Work),
            MessageKind::Wanted(ContinueReason::Copy),
            MessageKind::Wanted(ContinueReason::OnItsWay),
            MessageKind::Assignment(HandoverPurpose::Help),
            MessageKind::Assignment(HandoverPurpose::Mirror),
            MessageKind::Assignment(HandoverPurpose::Adopt),
            MessageKind::Claim("server58"),
            MessageKind::Adopted,
        ]
        .map(sentence_for);
        let expected = [
            "server14 hands job 7 over to server15 by the LAN (y).",
            "server14 leaves job 7 to server15 for good, by the LAN (y).",
            "server14 passes job 7 on to server15 (y).",
            "server14 gives server15 job 7 to send (y).",
            "server14 gives job 7 back to server15 (y).",
            "server14 tells server15 that job 7 has not been sent: the facsimile was busy (y).",
            "server14 acknowledges what server15 told it of job 7 (y).",
            "server14 asks server15 how job 7 stands (y).",
            "server14 looks for a server that takes job 7 and asks server15 (y).",
            "server14 can't help server15 with job 7 (y).",
            "server14 confirms to server15 that it has job 7 on disk (y).",
            "server14 confirms to server15 that it has the second copy of job 7 on disk (y).",
            "server14 tells server15 to go on with job 7 (y).",
            "server14 tells server15 that its second copy of job 7 is still wanted (y).",
            "server14 tells server15 that it still waits for job 7 (y).",
            "server14 has server15 do the work of job 7 (y).",
            "server14 has server15 keep job 7 as a second copy only (y).",
            "server14 leaves job 7 to server15 for good (y).",
            "server14 asks server15 who works on job 7, which was server58's (y).",
            "server14 tells server15 that it has taken job 7 over for good (y).",
        ];
        assert_eq!(sentences, expected);
    }

    #[test]
    fn cancelled_handover_states_the_reason() {
        let sentences = [
            CancelReason::CopyNotNeeded,
            CancelReason::TakenBack,
            CancelReason::NotNeeded,
            CancelReason::Rejected,
            CancelReason::NotHere,
            CancelReason::NoCopy,
            CancelReason::NotAtWork,
        ]
        .map(|reason| sentence_for(MessageKind::Void(reason)));
        let expected = [
            "server14 tells server15 that its second copy of job 7 is needed no longer (y).",
            "server14 takes job 7 back from server15 (y).",
            "server14 tells server15 that it needs nothing of it for job 7 any more (y).",
            "server14 refuses to take job 7 from server15 (y).",
            "server14 tells server15 that it does not have job 7 (y).",
            "server14 tells server15 that it keeps no second copy of job 7 (y).",
            "server14 tells server15 that it does not work on job 7 (y).",
        ];
        assert_eq!(sentences, expected);
    }
}
