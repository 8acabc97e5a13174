//! The jobs that there will be in a world, and how they are written: "2 pages from t0, priority 3".

use std::fmt;
use std::str::FromStr;

use crate::ids::TerminalId;
use crate::protocol::JobOptions;

/// A job that there will be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Offered {
    /// A document of this many pages from a terminal to a facsimile, to be handled so.
    Outgoing(TerminalId, u32, JobOptions),
    /// The document of the job before once more, for another receiver. If that job is none of the same terminal and length, a
    /// document like any other.
    Again(TerminalId, u32, JobOptions),
    /// A document of this many pages from a terminal to this terminal, to be handled so.
    Internal(TerminalId, u32, JobOptions),
    /// A document of this many pages from a facsimile to a terminal.
    Incoming(TerminalId, u32),
    /// No job. It keeps the numbers of the others where a case is made smaller.
    Nothing,
}

impl Offered {
    /// The terminal that it is from or for.
    pub const fn terminal(&self) -> Option<TerminalId> {
        match *self {
            Self::Outgoing(terminal, ..)
            | Self::Again(terminal, ..)
            | Self::Internal(terminal, ..)
            | Self::Incoming(terminal, _) => Some(terminal),
            Self::Nothing => None,
        }
    }
}

/// How a document is written that is that of the job before.
const SAME: &str = ", the same document";

/// What a sender wants, as it is written.
struct Handled(JobOptions);

impl fmt::Display for Handled {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let JobOptions { priority, deferred, expires } = self.0;
        if priority != JobOptions::PLAIN.priority {
            write!(f, ", priority {priority}")?;
        }
        if deferred {
            f.write_str(", deferred")?;
        }
        if expires { f.write_str(", expires") } else { Ok(()) }
    }
}

impl fmt::Display for Offered {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (pages, way, terminal, handling) = match *self {
            Self::Outgoing(from, pages, handling) | Self::Again(from, pages, handling) => {
                (pages, "from", from, handling)
            }
            Self::Internal(to, pages, handling) => (pages, "to", to, handling),
            Self::Incoming(to, pages) => (pages, "for", to, JobOptions::PLAIN),
            Self::Nothing => return f.write_str("none"),
        };
        let noun = if pages == 1 { "page" } else { "pages" };
        let same = if matches!(self, Self::Again(..)) { SAME } else { "" };
        write!(f, "{pages} {noun} {way} t{}{same}{}", terminal.0, Handled(handling))
    }
}

impl FromStr for Offered {
    type Err = &'static str;

    /// Reads the text that it is displayed as. The error says what would be right.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        const WANTED: &str = "expected `none`, or a fax such as `2 pages from t0` (outgoing), \
                              `2 pages to t0` (internal) or `2 pages for t0` (incoming)";
        const HANDLING: &str = "an outgoing or internal fax may be followed by `, priority 3`, \
                                `, deferred` and `, expires`; an outgoing one also by \
                                `, the same document`, if it shares the previous job's document";
        let (text, is_same) = match text.split_once(SAME) {
            Some((before, after)) => (format!("{before}{after}"), true),
            None => (text.to_owned(), false),
        };
        if text == "none" {
            return Ok(Self::Nothing);
        }
        let mut parts = text.split(", ");
        let words: Vec<_> = parts.next().unwrap_or_default().split(' ').collect();
        let [pages, "page" | "pages", way, terminal] = words[..] else { return Err(WANTED) };
        let pages = pages.parse().ok().filter(|&pages| pages > 0).ok_or(WANTED)?;
        let terminal = terminal.strip_prefix('t').and_then(|number| number.parse().ok());
        let terminal = TerminalId(terminal.ok_or(WANTED)?);
        let mut handling = JobOptions::PLAIN;
        for part in parts {
            match part.split_once(' ') {
                Some(("priority", priority)) => {
                    handling.priority = priority.parse().map_err(|_| HANDLING)?;
                }
                None if part == "deferred" => handling.deferred = true,
                None if part == "expires" => handling.expires = true,
                _ => return Err(HANDLING),
            }
        }
        match way {
            "from" if is_same => Ok(Self::Again(terminal, pages, handling)),
            "from" => Ok(Self::Outgoing(terminal, pages, handling)),
            _ if is_same => Err(HANDLING),
            "to" => Ok(Self::Internal(terminal, pages, handling)),
            "for" if handling == JobOptions::PLAIN => Ok(Self::Incoming(terminal, pages)),
            "for" => Err(HANDLING),
            _ => Err(WANTED),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn jobs_read_back_as_the_same() {
        let handling = JobOptions { priority: 3, deferred: true, expires: true };
        let deferred = JobOptions { deferred: true, ..JobOptions::PLAIN };
        for (offered, text) in [
            (Offered::Outgoing(TerminalId(0), 1, JobOptions::PLAIN), "1 page from t0"),
            (
                Offered::Outgoing(TerminalId(12), 2, handling),
                "2 pages from t12, priority 3, deferred, expires",
            ),
            (
                Offered::Again(TerminalId(0), 2, deferred),
                "2 pages from t0, the same document, deferred",
            ),
            (Offered::Internal(TerminalId(1), 3, deferred), "3 pages to t1, deferred"),
            (Offered::Incoming(TerminalId(1), 3), "3 pages for t1"),
            (Offered::Nothing, "none"),
        ] {
            assert_eq!(offered.to_string(), text);
            assert_eq!(text.parse(), Ok(offered));
        }
        for text in ["", "pages from t0", "0 pages from t0", "2 pages by t0", "2 pages from s0"] {
            assert!(
                Offered::from_str(text).is_err_and(|wanted| wanted.contains("2 pages from t0"))
            );
        }
        for text in [
            "1 page from t0, prio 3",
            "1 page for t0, the same document",
            "1 page from t0,deferred",
            "1 page for t0, expires",
        ] {
            assert!(Offered::from_str(text).is_err(), "{text}");
        }
    }
}
