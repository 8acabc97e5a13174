//! Proposes the direction of lists that name only one party, such as an inbox or a carrier's bill.

use super::layout::TableLayout;
use super::own_numbers::{self, CLEAR_RATIO};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::scenario::call_logs::assembly::leg::Leg;
use crate::scenario::call_logs::assembly::routing::{CALLEE, CALLER};
use crate::scenario::call_logs::assembly::table::CdrTable;
use crate::scenario::call_logs::input::values::{self, CallDirection, DirectionWord};
use crate::scenario::call_logs::input::words;
use crate::scenario::call_logs::mapping::field::CallField;
use crate::scenario::call_logs::mapping::rule::{Meaning, Origin, Rule, Subject};

/// Returns rules for `legs`, which have no direction yet.
pub(super) fn infer(table: &CdrTable, legs: &[&Leg]) -> Vec<Rule> {
    let mut rules = Vec::new();
    let mut by_table: CompactMap<usize, Vec<&Leg>> = CompactMap::new();
    for file in legs.chunk_by(|a, b| a.file == b.file) {
        let layout = table.layout_of(file[0]);
        // Unknown words in a direction column are asked about.
        if layout.has(CallField::Direction) {
            continue;
        }
        let name = words::file_name(path_of(table, file));
        match named_direction(&[words::sheet_name(name).unwrap_or(name)])
            .filter(|_| by_headings(layout).is_none())
        {
            Some(meaning) => {
                rules.push(Rule::new([Subject::File.is(vec![name])], meaning, Origin::Inferred));
            }
            None => by_table.entry(layout.table).or_default().extend(file),
        }
    }
    for (index, legs) in by_table {
        let (meaning, origin) = by_columns(table, &legs);
        let files: Vec<_> = legs.chunk_by(|a, b| a.file == b.file).collect();
        if origin == Origin::Guessed && are_concurrent(&files) {
            // One list may hold the sent faxes and another the received, so each needs its own answer.
            for file in files {
                rules.push(Rule::new(
                    [Subject::File.is(vec![path_of(table, file)])],
                    meaning,
                    origin,
                ));
            }
        }
        rules.extend(table.confine(Rule::new([], meaning, origin), &[index]));
    }
    rules
}

fn path_of<'t>(table: &'t CdrTable, file: &[&Leg]) -> &'t str {
    table
        .texts
        .resolve(table.texts.first(file[0].labels, Subject::File).unwrap_or(table.texts.empty))
}

/// Returns whether the periods of any two `files` overlap.
fn are_concurrent(files: &[&[&Leg]]) -> bool {
    let mut periods = Vec::new();
    for file in files {
        let starts = file.iter().map(|leg| leg.start);
        periods.push((starts.clone().min(), starts.max()));
    }
    periods.stable_sort();
    periods.windows(2).any(|pair| pair[1].0 < pair[0].1)
}

fn by_columns(table: &CdrTable, legs: &[&Leg]) -> (Meaning, Origin) {
    let layout = table.layout_of(legs[0]);
    let end = if layout.has(CallField::Caller) { CALLER } else { CALLEE };
    // A list usually names the remote parties, but these may be few enough to be the site.
    let spread = own_numbers::spread(&own_numbers::at_end(table, legs, end), &[]);
    let origin = if spread >= CLEAR_RATIO { Origin::Inferred } else { Origin::Guessed };
    match by_headings(layout) {
        // An inbox may say when its faxes were sent.
        Some(Meaning::OUTGOING) if end == CALLER => (Meaning::OUTGOING, Origin::Guessed),
        Some(meaning) => (meaning, Origin::Record),
        None if end == CALLEE => (Meaning::OUTGOING, origin),
        None if spread <= 1.0 || layout.has(CallField::RemoteNumber) && spread < CLEAR_RATIO => {
            (Meaning::OUTGOING, Origin::Guessed)
        }
        None => (Meaning::INCOMING, origin),
    }
}

/// Returns the direction that headings such as `Received` or `Pages sent` give.
fn by_headings(layout: &TableLayout) -> Option<Meaning> {
    let columns = layout.columns.iter().filter(|column| !column.field.is_party());
    named_direction(
        &columns
            .filter_map(|column| layout.header.get(column.index))
            .map(String::as_str)
            .collect::<Vec<_>>(),
    )
}

/// Returns the direction that `names` mention, unless they mention both.
fn named_direction(names: &[&str]) -> Option<Meaning> {
    let mut found = Vec::new();
    for word in names.iter().flat_map(|name| words::split(name)) {
        // Shorter words, as in `Duration in seconds`, mostly mean something else.
        if word.len() > "out".len()
            && let Some(DirectionWord::Direction(direction @ CallDirection::External(_))) =
                values::parse_direction(&word, false)
        {
            found.push(Meaning::Direction(direction));
        }
    }
    found.dedup();
    found.pop().filter(|_| found.is_empty())
}
