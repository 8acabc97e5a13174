//! What a scenario is recognised by, in folders of studies and runs. Its bytes never change: these folders are
//! found again by them.

use std::fmt::{self, Write as _};

use crate::ids::{FacsimileId, TerminalId};
use crate::scenario::{self, Arrivals, Direction, LoadedScenario};
use crate::units::{Span, Time};

/// BLAKE3 of a scenario file, of what else is read beside it, and of the rows of its logs.
pub(crate) fn fingerprint(loaded: &LoadedScenario, beside: &str) -> String {
    fingerprint_as(loaded.text(), loaded, beside)
}

/// The fingerprint that a scenario would have if its file had this text.
pub(super) fn fingerprint_as(text: &str, loaded: &LoadedScenario, beside: &str) -> String {
    let mut hash = blake3::Hasher::new();
    hash.update(text.as_bytes());
    hash.update(beside.as_bytes());
    for traffic in &loaded.scenario.traffic {
        if let Arrivals::Log(replay) = &traffic.arrivals {
            let _ = write!(Hashed(&mut hash), "{:?}", Rows(&replay.rows));
        }
    }
    hash.finalize().to_hex().to_string()
}

/// Text that is hashed as it is written.
struct Hashed<'h>(&'h mut blake3::Hasher);

impl fmt::Write for Hashed<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.update(text.as_bytes());
        Ok(())
    }
}

struct Rows<'r>(&'r [scenario::LogRow]);

impl fmt::Debug for Rows<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let rows = self.0.iter().map(|row| {
            let &scenario::LogRow { at, direction, terminal, facsimile, document, pages, .. } = row;
            LogRow { at, direction, terminal, facsimile, document, pages }
        });
        f.debug_list().entries(rows).finish()?;
        // Times of calls count where they are replayed.
        let times: Vec<Span> = self.0.iter().filter_map(|row| row.call_time).collect();
        if times.is_empty() { Ok(()) } else { write!(f, "{times:?}") }
    }
}

/// A row as the first release had it.
#[derive(Debug)]
#[expect(dead_code, reason = "its text is what counts")]
struct LogRow {
    at: Time,
    direction: Direction,
    terminal: TerminalId,
    facsimile: FacsimileId,
    document: usize,
    pages: Option<u32>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_are_hashed_as_in_the_first_release() {
        let row = scenario::LogRow {
            at: Time::ZERO,
            direction: Direction::Outgoing,
            terminal: TerminalId(1),
            facsimile: FacsimileId(2),
            document: 3,
            pages: Some(4),
            call_time: None,
        };
        let expected = "[LogRow { at: Time(0), direction: Outgoing, terminal: TerminalId(1), facsimile: \
                        FacsimileId(2), document: 3, pages: Some(4) }]";
        assert_eq!(format!("{:?}", Rows(&[row])), expected);
    }
}
