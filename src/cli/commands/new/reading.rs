//! Describes how a call log was read: which column was read as what, and what became of each row.

use std::fmt::Write;

use crate::call_logs::{CallLog, FaxRule, Reading};
use crate::cli::output::skipped_rows;

/// The width at which the list of columns is wrapped.
const LINE_WIDTH: usize = 100;

/// Formats the account of `log`, followed by an empty line.
pub(super) fn summarize(log: &CallLog) -> String {
    let reading = &*log.reading;
    let mut text = String::new();
    for columns in &reading.layouts {
        let entries = columns.iter().map(|it| format!("{} = {}", it.column, it.meaning));
        text += &wrap_list("Columns:", entries);
    }
    text += &describe_rules(reading);
    let [first, last] = [0, log.calls.len() - 1].map(|index| log.calls[index].start.format_day());
    let period =
        if first == last { format!("on {first}") } else { format!("from {first} to {last}") };
    let plural = |count: u32| if count == 1 { "" } else { "s" };
    let _ = writeln!(text, "{} row{}:", reading.rows, plural(reading.rows));
    let width = reading.rows.to_string().len() + 2;
    let mut add_row = |count: u32, description: &str| {
        if count > 0 {
            let _ = writeln!(text, "{count:width$} {description}");
        }
    };
    let fax_calls = log.calls.len() as u32;
    add_row(fax_calls, &format!("fax call{} {period}", plural(fax_calls)));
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
    let Some(fax_rule) = reading.fax_rule else { return String::new() };
    let counts = reading.directions;
    let sources = [
        (counts.stated, "as the record states"),
        (counts.routed, "from channel, context or type"),
        (counts.by_numbers, "from your numbers"),
        (
            counts.assumed,
            "assumed to be outgoing; if a column gives it, pass --columns direction=N",
        ),
    ];
    let sources: Vec<_> = sources.into_iter().filter(|(count, _)| *count > 0).collect();
    let describe = |(count, source): &(u32, &str)| {
        if sources.len() == 1 { (*source).to_owned() } else { format!("{source} ({count})") }
    };
    let fax_calls = match fax_rule {
        FaxRule::All => "all, since the record marks none; if some are voice, pass --fax-numbers",
        FaxRule::Numbers => "those of --fax-numbers",
        FaxRule::Type => {
            "those whose type or application says so; to correct that, pass --fax-numbers"
        }
        FaxRule::Names => {
            "those of numbers with `Fax` in their name; to correct that, pass --fax-numbers"
        }
    };
    wrap_list("Direction:", sources.iter().map(describe)) + &format!("Fax calls: {fax_calls}\n")
}

/// Joins `entries` with commas after `label`, and breaks lines only between entries.
fn wrap_list(label: &str, entries: impl Iterator<Item = String>) -> String {
    let (mut text, mut column) = (label.to_owned(), label.len());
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
