//! Describes how a call log was read: which column was read as what, and what became of each row.

use std::fmt::Write;

use crate::base::words::{by_count, format_count};
use crate::cli::output::skipped_rows;
use crate::report::format;
use crate::scenario::call_logs::{Aspect, CallLog, CallOutcome, LogServers, Origin, Reading};

/// The width at which the list of columns is wrapped.
const LINE_WIDTH: usize = 100;

const INFERRED: &[Origin] = &[Origin::Inferred, Origin::Guessed];

/// Says what rests on inference, and warns if the log can be read in two ways.
pub(super) fn describe_inference(reading: &Reading) -> String {
    let mut parts = Vec::new();
    for (aspect, subject) in
        [(Aspect::Direction, "the direction of"), (Aspect::Kind, "fax or voice for")]
    {
        let calls = reading.mapping.rules.calls(aspect, INFERRED);
        parts.extend((calls > 0).then(|| format!("{subject} {}", format_count(calls, "call"))));
    }
    if parts.is_empty() {
        return String::new();
    }
    let mut text = format!(
        "Inferred, since the records do not state it: {}. --write-mapping FILE shows the rules.\n",
        parts.join(", and ")
    );
    if let Some(ambiguity) = &reading.ambiguity {
        let _ = writeln!(text, "{}\n", format::warning(&ambiguity.to_string()));
    }
    text
}

/// Formats the account of `log`, followed by an empty line.
pub(super) fn summarize(log: &CallLog) -> String {
    let reading = &*log.reading;
    let mut text = String::new();
    for columns in &reading.layouts {
        let entries = columns.iter().map(|it| format!("{} = {}", it.column, it.meaning));
        text += &wrap_list("Columns:", entries);
    }
    text += &describe_rules(reading);
    text += &describe_files(log);
    let [first, last] = [0, log.calls.len() - 1].map(|index| log.calls[index].start.format_day());
    let period =
        if first == last { format!("on {first}") } else { format!("from {first} to {last}") };
    let plural = |count: u32| by_count(count, "", "s");
    let _ = writeln!(text, "{} row{}:", reading.rows, plural(reading.rows));
    let width = reading.rows.to_string().len() + 2;
    let mut add_row = |count: u32, description: &str| {
        if count > 0 {
            let _ = writeln!(text, "{count:width$} {description}");
        }
    };
    let count_with = |outcome| log.calls.iter().filter(|it| it.outcome == outcome).count() as u32;
    let locked = count_with(CallOutcome::Locked);
    let expired = count_with(CallOutcome::Expired);
    let fax_calls = log.calls.len() as u32 - locked - expired;
    add_row(fax_calls, &format!("fax call{} {period}", plural(fax_calls)));
    add_row(locked, &format!("attempt{} on a locked modem", plural(locked)));
    add_row(expired, &format!("job{} that expired before any call", plural(expired)));
    let supplements = reading.supplements;
    add_row(supplements, &format!("row{} with further times of those calls", plural(supplements)));
    for (reason, count) in log.skipped_rows() {
        add_row(count, &skipped_rows::describe(reason, plural(count)));
    }
    if let Some((from, to)) = log.long_gap() {
        let _ = writeln!(
            text,
            "Warning: there are no calls between {} and {}. If records are missing or misdated, fit one period alone.",
            from.format_day(),
            to.format_day()
        );
    }
    text + "\n"
}

/// Says how directions were found, and how faxes were told from voice calls.
fn describe_rules(reading: &Reading) -> String {
    let inferred_kind = if !reading.mapping.fax_numbers.is_empty() {
        "inferred, since they show none of your fax numbers"
    } else if reading.has_voice_calls() {
        "inferred from the marked calls; to correct that, pass --fax-numbers"
    } else {
        "taken to be faxes; if some are voice, pass --fax-numbers"
    };
    let mut text = String::new();
    for (aspect, label, inferred) in [
        (Aspect::Direction, "Direction:", "inferred"),
        (Aspect::Kind, "Fax or voice:", inferred_kind),
    ] {
        let sources = [
            (&[Origin::User, Origin::Confirmed][..], "by your rules"),
            (&[Origin::FaxNumbers], "from your fax numbers"),
            (&[Origin::Vendor, Origin::Record], "as the record states"),
            (INFERRED, inferred),
        ];
        let mut entries = Vec::new();
        for (origins, source) in sources {
            let calls = reading.mapping.rules.calls(aspect, origins);
            entries.extend((calls > 0).then(|| format!("{calls} {source}")));
        }
        if !entries.is_empty() {
            text += &wrap_list(label, entries.into_iter());
        }
    }
    text
}

/// Says how many servers a log of several files has.
fn describe_files(log: &CallLog) -> String {
    let files = log.file_count();
    let servers = LogServers::new(log).names.len();
    if files == 1 {
        return String::new();
    }
    let plural = by_count(servers, "", "s");
    format!(
        "Files: {files}, from {servers} server{plural}; to correct that, edit `[servers]` in the mapping\n"
    )
}

/// Joins `entries` with commas after `label`, and breaks lines only between entries.
fn wrap_list(label: &str, entries: impl Iterator<Item = String>) -> String {
    let mut text = label.to_owned();
    let mut column = label.len();
    for (index, entry) in entries.enumerate() {
        let length = entry.chars().count() + 2;
        if index > 0 {
            text.push(',');
            if column + length > LINE_WIDTH {
                text += "\n ";
                column = 1;
            }
        }
        let _ = write!(text, " {entry}");
        column += length;
    }
    text + "\n"
}
