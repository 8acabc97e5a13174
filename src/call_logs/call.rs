//! A call as a log records it, independent of the format of the log.

use super::interner::Text;
use crate::units::{Date, Span};

/// Which way a document goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Direction {
    /// From a terminal to a facsimile.
    Outgoing,
    /// From a facsimile to a terminal.
    Incoming,
}

/// How a call ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum End {
    /// All pages got through. If nothing is known of pages: the call was answered.
    Through,
    /// The number was busy.
    Busy,
    /// There was no connection for another reason.
    NoAnswer,
    /// There was a connection, and not all pages got through.
    Broken,
}

/// A call with a fax, or an attempt at one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Call {
    pub(crate) date: Date,
    /// When its fax was submitted, if that is known.
    pub(crate) submitted: Option<Date>,
    /// How long it took, if that is known.
    pub(crate) time: Option<Span>,
    pub(crate) direction: Direction,
    pub(crate) end: End,
    /// Pages that got through in it.
    pub(crate) pages: u32,
    /// The fax's pages, where they are known.
    pub(crate) all_pages: Option<u32>,
    pub(crate) modem: Text,
    /// The job's number, or the file of what was received; perhaps nothing.
    pub(crate) job: Text,
    pub(crate) near: NamedEnd,
    pub(crate) far: NamedEnd,
    /// The file's number and the line, from 1, of its row.
    pub(super) file: u32,
    pub(super) line: u32,
}

/// One end of a call as a row names it, and the column of the name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NamedEnd {
    pub(crate) text: Text,
    pub(super) column: u32,
}

/// What records know of calls.
#[allow(clippy::struct_excessive_bools)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Known {
    /// Calls begin at a second; otherwise at a minute.
    pub(crate) seconds: bool,
    pub(crate) durations: bool,
    pub(crate) pages: bool,
    /// Calls that failed, and why.
    pub(crate) failures: bool,
    /// The time before the answer of calls that went out, and of those that came in.
    pub(crate) dialling: bool,
    pub(crate) ringing: bool,
    /// When faxes were submitted.
    pub(crate) submissions: bool,
    /// Whether dates are by UTC, and not by the site's clock.
    pub(crate) utc: bool,
}

impl Known {
    /// What two records both know.
    pub(super) fn both(self, other: Self) -> Self {
        Self {
            seconds: self.seconds && other.seconds,
            durations: self.durations && other.durations,
            pages: self.pages && other.pages,
            failures: self.failures && other.failures,
            dialling: self.dialling && other.dialling,
            ringing: self.ringing && other.ringing,
            submissions: self.submissions && other.submissions,
            utc: self.utc || other.utc,
        }
    }
}
