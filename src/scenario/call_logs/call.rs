//! A call as a log records it, independent of the format of the log.

use super::interner::StringId;
use crate::base::units::{Date, Span};

/// The direction in which a fax travels, as seen from the site (the organisation that runs the fax
/// servers).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Direction {
    /// From a client to a remote fax machine.
    Outgoing,
    /// From a remote fax machine to a client.
    Incoming,
}

/// How a call ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CallOutcome {
    /// All pages were transferred or, if the log has no page counts, the call was answered.
    Completed,
    /// The number was busy.
    Busy,
    /// The call did not connect, for a reason that has no variant of its own.
    NoAnswer,
    /// The call connected, but not all pages were transferred.
    Dropped,
    /// No fax machine could be heard, as when a person answers at a wrong number.
    NoCarrier,
    /// The site's own modem or line failed to dial.
    ModemFailure,
    /// No call was made, because another program had locked the modem.
    Locked,
    /// No call was ever made, because the fax expired in the queue. The start is its submission.
    Expired,
}

impl CallOutcome {
    /// Returns whether the attempt took a line. Only such attempts count against a retry limit.
    pub(crate) const fn is_call(self) -> bool {
        !matches!(self, Self::Locked | Self::Expired)
    }

    /// Returns whether a fax machine answered.
    pub(crate) const fn is_connected(self) -> bool {
        matches!(self, Self::Completed | Self::Dropped)
    }

    /// Returns whether the log blames the site's own modem or line.
    pub(crate) const fn is_local_failure(self) -> bool {
        matches!(self, Self::ModemFailure | Self::Locked)
    }

    /// Returns whether a call was made, and got neither a busy signal nor a fax machine.
    pub(crate) const fn is_unanswered(self) -> bool {
        matches!(self, Self::NoAnswer | Self::NoCarrier | Self::ModemFailure)
    }
}

/// A fax call or call attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Call {
    pub(crate) start: Date,
    /// When the fax was submitted, if known.
    pub(crate) submitted: Option<Date>,
    pub(crate) duration: Option<Span>,
    pub(crate) direction: Direction,
    pub(crate) outcome: CallOutcome,
    /// Pages transferred in this call.
    pub(crate) pages: u32,
    /// The page count of the whole fax, if known.
    pub(crate) total_pages: Option<u32>,
    /// The name of the modem that handled the call. Empty if the log does not name modems.
    pub(crate) modem: StringId,
    /// The job number of a sent fax, or the file name of a received fax. May be empty.
    pub(crate) job: StringId,
    /// The site's end of the call.
    pub(crate) near: CallParty,
    /// The remote end of the call.
    pub(crate) far: CallParty,
    /// Index, among the log's files, of the file that contains the call's row.
    pub(super) file: u32,
    /// Line number of the row, starting at 1.
    pub(super) line: u32,
}

/// The calling or called party of a call, as a row names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct CallParty {
    /// The party's phone number, address or station ID. Empty if unknown.
    pub(crate) name: StringId,
    /// The 1-based character position of `name` in the row, for error messages.
    pub(super) column: u32,
}

/// The information that a log provides about its calls.
#[allow(clippy::struct_excessive_bools)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LogCapabilities {
    /// Whether start times have a resolution of seconds rather than minutes.
    pub(crate) has_seconds: bool,
    pub(crate) has_durations: bool,
    pub(crate) has_pages: bool,
    /// Whether the log includes failed calls and their causes.
    pub(crate) has_failures: bool,
    /// Whether the duration of an outgoing call includes the time before the answer.
    pub(crate) includes_dialling: bool,
    /// Whether the duration of an incoming call includes the time before the answer.
    pub(crate) includes_ringing: bool,
    /// Whether the log records when faxes were submitted.
    pub(crate) has_submissions: bool,
    /// Whether timestamps are in UTC rather than the site's local time.
    pub(crate) is_utc: bool,
}

impl LogCapabilities {
    /// Returns the capabilities that both logs have. As an exception, `is_utc` is set if either log
    /// is in UTC.
    pub(super) fn intersect(self, other: Self) -> Self {
        Self {
            has_seconds: self.has_seconds && other.has_seconds,
            has_durations: self.has_durations && other.has_durations,
            has_pages: self.has_pages && other.has_pages,
            has_failures: self.has_failures && other.has_failures,
            includes_dialling: self.includes_dialling && other.includes_dialling,
            includes_ringing: self.includes_ringing && other.includes_ringing,
            has_submissions: self.has_submissions && other.has_submissions,
            is_utc: self.is_utc || other.is_utc,
        }
    }
}
