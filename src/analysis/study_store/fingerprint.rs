//! The fingerprint: a hash that identifies a scenario in the output folders of studies and runs.
//! The hashed bytes must stay the same across releases, or existing folders would no longer be
//! recognised.

use std::fmt;

use crate::scenario::{Arrivals, Direction, LoadedScenario, LogRow};

/// Returns the BLAKE3 hash of the scenario file, of `extra_input` (any further text that affects
/// the results, usually empty), and of the rows of the call logs that the scenario replays.
/// The failed and shared calls of those rows are left out.
pub(crate) fn fingerprint(loaded: &LoadedScenario, extra_input: &str) -> String {
    fingerprint_with_text(loaded.text(), loaded, extra_input)
}

/// Returns the fingerprint that `loaded` would have if its file contained `text`.
pub(super) fn fingerprint_with_text(
    text: &str,
    loaded: &LoadedScenario,
    extra_input: &str,
) -> String {
    let mut hash = blake3::Hasher::new();
    hash.update(text.as_bytes());
    hash.update(extra_input.as_bytes());
    for traffic in &loaded.scenario.traffic {
        if let Arrivals::Log(replay) = &traffic.arrivals {
            let _ = write_rows(&mut HashWriter(&mut hash), &replay.rows);
        }
    }
    hash.finalize().to_hex().to_string()
}

/// Feeds formatted text into a hasher.
struct HashWriter<'h>(&'h mut blake3::Hasher);

impl fmt::Write for HashWriter<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.update(text.as_bytes());
        Ok(())
    }
}

/// Writes the text that is hashed for `rows`. It is a stored format, and does not follow the Rust names.
fn write_rows(out: &mut dyn fmt::Write, rows: &[LogRow]) -> fmt::Result {
    out.write_str("[")?;
    for (index, row) in rows.iter().enumerate() {
        if index > 0 {
            out.write_str(", ")?;
        }
        write_row(out, row)?;
    }
    out.write_str("]")?;
    // The rows have durations only if the scenario replays them.
    let durations = rows.iter().filter_map(|row| row.call_time);
    let durations: Vec<_> = durations.map(|span| format!("Span({})", span.as_nanos())).collect();
    if durations.is_empty() { Ok(()) } else { write!(out, "[{}]", durations.join(", ")) }
}

fn write_row(out: &mut dyn fmt::Write, row: &LogRow) -> fmt::Result {
    let direction = match row.direction {
        Direction::Outgoing => "Outgoing",
        Direction::Incoming => "Incoming",
    };
    let pages = row.pages.map_or_else(|| "None".to_owned(), |pages| format!("Some({pages})"));
    write!(
        out,
        "LogRow {{ at: Time({}), direction: {direction}, terminal: TerminalId({}), facsimile: \
         FacsimileId({}), document: {}, pages: {pages} }}",
        row.at.as_nanos(),
        row.client.0,
        row.facsimile.0,
        row.document
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::{ClientId, FacsimileId};
    use crate::base::units::{Span, Time};

    #[test]
    fn rows_are_hashed_in_their_stored_form() {
        let row = LogRow {
            at: Time::ZERO,
            direction: Direction::Outgoing,
            client: ClientId(1),
            facsimile: FacsimileId(2),
            document: 3,
            pages: Some(4),
            call_time: None,
        };
        let timed = LogRow {
            at: Time::from_nanos(5),
            direction: Direction::Incoming,
            pages: None,
            call_time: Some(Span::from_nanos(6)),
            ..row
        };
        let mut text = String::new();
        write_rows(&mut text, &[row, timed]).unwrap();
        let expected = "[LogRow { at: Time(0), direction: Outgoing, terminal: TerminalId(1), facsimile: \
                        FacsimileId(2), document: 3, pages: Some(4) }, LogRow { at: Time(5), direction: \
                        Incoming, terminal: TerminalId(1), facsimile: FacsimileId(2), document: 3, pages: \
                        None }][Span(6)]";
        assert_eq!(text, expected);
    }
}
