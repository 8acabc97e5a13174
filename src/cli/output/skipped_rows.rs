//! Describes the rows of a call log that do not become fax calls.

use crate::base::words::by_count;

/// Formats `(record type, count)` pairs as a list that explains each type.
pub(in crate::cli) fn summarize(rows: &[(&'static str, u32)]) -> String {
    let descriptions = rows.iter().map(|&(kind, count)| {
        let s = by_count(count, "", "s");
        format!("{count} {}", describe(kind, s))
    });
    descriptions.collect::<Vec<_>>().join(", ")
}

/// Describes a record type. Upper-case types come from the log itself, and lower-case ones are
/// assigned by the log reader. `plural` is the suffix for the noun: "s" or empty.
pub(in crate::cli) fn describe(kind: &str, plural: &str) -> String {
    let record = |explanation: &str| format!("{kind} record{plural} ({explanation})");
    match kind {
        "CALL" => record("incoming calls that were not answered, or are already counted"),
        "POLL" => record("polled faxes"),
        "PAGE" => record("pager messages"),
        "UNSENT" | "KILLED" => record("jobs that were cancelled, or are already counted"),
        "PROXY" => record("faxes sent by another server"),
        "inside" => format!("internal call{plural} (between the site's own numbers)"),
        "other calls" => {
            format!("other call{plural} (on the site's other numbers, or not logged as fax)")
        }
        "messages" => format!("row{plural} of text messages or mobile data (not calls)"),
        "ignored" => format!("ignored row{plural} (unfinished, or left out by a rule)"),
        "other rows" => format!("trailing row{plural} (after the last call)"),
        "legs" => format!("extra call leg{plural} (of calls already counted)"),
        "doubles" => format!("duplicate row{plural} (present in two files)"),
        "cut off" => format!("truncated row{plural} (at the end of a file)"),
        "invalid" => format!("invalid row{plural}"),
        "stray" => format!("misdated call{plural} (far from all others)"),
        "stuck" => format!("stuck call{plural} (too long to be real)"),
        "unclear" => format!("unclear call{plural} (neither end is known to be the site)"),
        _ => format!("other record{plural} (unknown record type)"),
    }
}
