//! Specifications of the jobs in the untimed model, and their text form, such as
//! `2 pages from t0, priority 3`.

use std::fmt;
use std::str::FromStr;

use crate::base::ids::ClientId;
use crate::base::words::by_count;
use crate::protocol::JobOptions;

/// The specification of a job to be submitted. Each `u32` is a page count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum JobSpec {
    /// A fax from the given client to a remote fax machine.
    Outgoing(ClientId, u32, JobOptions),
    /// An outgoing fax that sends the previous job's document to another recipient. If the previous
    /// job has a different client or page count, or no client sends it, this is an ordinary
    /// outgoing fax.
    Again(ClientId, u32, JobOptions),
    /// A fax from another client to the given client.
    Internal(ClientId, u32, JobOptions),
    /// A fax from a remote fax machine to the given client.
    Incoming(ClientId, u32),
    /// A placeholder that preserves the IDs of the other jobs when a counterexample is shrunk.
    Nothing,
}

impl JobSpec {
    /// Returns the client named in the specification: the sender of an outgoing fax, and otherwise
    /// the recipient. `None` for a placeholder.
    pub const fn client(&self) -> Option<ClientId> {
        match *self {
            Self::Outgoing(client, ..)
            | Self::Again(client, ..)
            | Self::Internal(client, ..)
            | Self::Incoming(client, _) => Some(client),
            Self::Nothing => None,
        }
    }
}

/// The text that marks a job as sharing the previous job's document.
const SAME_DOCUMENT: &str = ", the same document";

/// Displays job options as a suffix, such as ", priority 3, deferred".
struct OptionsSuffix(JobOptions);

impl fmt::Display for OptionsSuffix {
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

impl fmt::Display for JobSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (pages, preposition, client, options) = match *self {
            Self::Outgoing(from, pages, options) | Self::Again(from, pages, options) => {
                (pages, "from", from, options)
            }
            Self::Internal(to, pages, options) => (pages, "to", to, options),
            Self::Incoming(to, pages) => (pages, "for", to, JobOptions::PLAIN),
            Self::Nothing => return f.write_str("none"),
        };
        let noun = by_count(pages, "page", "pages");
        let same_document_suffix = if matches!(self, Self::Again(..)) { SAME_DOCUMENT } else { "" };
        write!(
            f,
            "{pages} {noun} {preposition} t{}{same_document_suffix}{}",
            client.0,
            OptionsSuffix(options)
        )
    }
}

impl FromStr for JobSpec {
    type Err = &'static str;

    /// Parses the `Display` format. The error describes the expected syntax.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        const SYNTAX_HINT: &str = "expected `none`, or a fax such as `2 pages from t0` (outgoing), \
                              `2 pages to t0` (internal) or `2 pages for t0` (incoming)";
        const OPTIONS_HINT: &str = "an outgoing or internal fax may be followed by `, priority 3`, \
                                `, deferred` and `, expires`; an outgoing one also by \
                                `, the same document`, if it shares the previous job's document";
        let (text, is_same_document) = match text.split_once(SAME_DOCUMENT) {
            Some((before, after)) => (format!("{before}{after}"), true),
            None => (text.to_owned(), false),
        };
        if text == "none" {
            return Ok(Self::Nothing);
        }
        let mut clauses = text.split(", ");
        let words: Vec<_> = clauses.next().unwrap_or_default().split(' ').collect();
        let [pages, "page" | "pages", preposition, client] = words[..] else {
            return Err(SYNTAX_HINT);
        };
        let pages = pages.parse().ok().filter(|&pages| pages > 0).ok_or(SYNTAX_HINT)?;
        let client = client.strip_prefix('t').and_then(|number| number.parse().ok());
        let client = ClientId(client.ok_or(SYNTAX_HINT)?);
        let mut options = JobOptions::PLAIN;
        for clause in clauses {
            match clause.split_once(' ') {
                Some(("priority", priority)) => {
                    options.priority = priority.parse().map_err(|_| OPTIONS_HINT)?;
                }
                None if clause == "deferred" => options.deferred = true,
                None if clause == "expires" => options.expires = true,
                _ => return Err(OPTIONS_HINT),
            }
        }
        match preposition {
            "from" if is_same_document => Ok(Self::Again(client, pages, options)),
            "from" => Ok(Self::Outgoing(client, pages, options)),
            _ if is_same_document => Err(OPTIONS_HINT),
            "to" => Ok(Self::Internal(client, pages, options)),
            "for" if options == JobOptions::PLAIN => Ok(Self::Incoming(client, pages)),
            "for" => Err(OPTIONS_HINT),
            _ => Err(SYNTAX_HINT),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn job_specs_round_trip_and_reject_bad_syntax() {
        let options = JobOptions { priority: 3, deferred: true, expires: true };
        let deferred = JobOptions { deferred: true, ..JobOptions::PLAIN };
        for (spec, text) in [
            (JobSpec::Outgoing(ClientId(0), 1, JobOptions::PLAIN), "1 page from t0"),
            (
                JobSpec::Outgoing(ClientId(12), 2, options),
                "2 pages from t12, priority 3, deferred, expires",
            ),
            (
                JobSpec::Again(ClientId(0), 2, deferred),
                "2 pages from t0, the same document, deferred",
            ),
            (JobSpec::Internal(ClientId(1), 3, deferred), "3 pages to t1, deferred"),
            (JobSpec::Incoming(ClientId(1), 3), "3 pages for t1"),
            (JobSpec::Nothing, "none"),
        ] {
            assert_eq!(spec.to_string(), text);
            assert_eq!(text.parse(), Ok(spec));
        }
        for text in ["", "pages from t0", "0 pages from t0", "2 pages by t0", "2 pages from s0"] {
            assert!(JobSpec::from_str(text).is_err_and(|hint| hint.contains("2 pages from t0")));
        }
        for text in [
            "1 page from t0, prio 3",
            "1 page for t0, the same document",
            "1 page from t0,deferred",
            "1 page for t0, expires",
        ] {
            assert!(JobSpec::from_str(text).is_err(), "{text}");
        }
    }
}
