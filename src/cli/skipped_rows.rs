//! Describes the rows of a call log that are not replayed.

/// Formats `(record type, count)` pairs as a list that explains each type.
pub(super) fn summarize(rows: &[(&'static str, u32)]) -> String {
    let descriptions = rows.iter().map(|&(kind, count)| {
        let s = if count == 1 { "" } else { "s" };
        format!("{count} {}", describe(kind, s))
    });
    descriptions.collect::<Vec<_>>().join(", ")
}

/// Describes a record type. Upper-case types come from the log itself, and lower-case ones are
/// assigned by the log reader. `s` is the plural suffix.
fn describe(kind: &str, s: &str) -> String {
    let record = |explanation: &str| format!("{kind} record{s} ({explanation})");
    match kind {
        "CALL" => record("incoming calls; received faxes have their own records"),
        "POLL" => record("polled faxes"),
        "PAGE" => record("pager messages"),
        "UNSENT" | "KILLED" => record("jobs that ended without a call"),
        "PROXY" => record("faxes sent by another server"),
        "inside" => format!("internal call{s} (between the site's own numbers)"),
        "other calls" => {
            format!("other call{s} (on the site's other numbers, or not logged as fax)")
        }
        "other rows" => format!("trailing row{s} (after the last call)"),
        "legs" => format!("extra call leg{s} (of calls already counted)"),
        "doubles" => format!("duplicate row{s} (present in two files)"),
        "cut off" => format!("truncated row{s} (at the end of a file)"),
        _ => format!("other record{s} (unknown record type)"),
    }
}
