//! Locates the columns of a complete mapping in a file. Only the delimiter and the place of the
//! header are detected.

use super::guess;
use super::layout::{Candidate, TableLayout, find_candidates, find_start_column};
use super::sample::Sample;
use crate::base::ordering::StableSort as _;
use crate::scenario::call_logs::CallLogError;
use crate::scenario::call_logs::input::rows::LineStart;
use crate::scenario::call_logs::input::words::shorten;
use crate::scenario::call_logs::mapping::TableMapping;
use crate::scenario::call_logs::mapping::column::{Column, ColumnSpec};
use crate::scenario::call_logs::mapping::systems::{Format, UNKNOWN_TABLE};

/// Returns the layout of the file `name` under the one of `tables` that fits it best. JSON omits
/// empty fields, so it may lack columns.
pub(super) fn bind(
    name: &str,
    text: &str,
    is_json: bool,
    tables: &[TableMapping],
) -> Result<TableLayout, CallLogError> {
    let candidates = find_candidates(text);
    let mut fits = Vec::new();
    for (index, table) in tables.iter().enumerate() {
        for candidate in &candidates {
            let Some((header, columns)) = locate(table, candidate) else { continue };
            let missing = table.columns.len() - columns.len();
            if missing == 0 || is_json && missing <= columns.len() {
                fits.push((
                    (usize::MAX - columns.len(), missing),
                    index,
                    candidate,
                    header,
                    columns,
                ));
                break;
            }
        }
    }
    let Some((_, index, candidate, header, mut columns)) = fits.into_iter().min_by_key(|fit| fit.0)
    else {
        let message = "the mapping has no `start`, `answer` or `end` column with the dates of this file; \
                       correct its `[columns]`, or remove `detect = false`";
        return Err(find_missing(name, tables, &candidates)
            .unwrap_or_else(|| CallLogError::in_file(name, message.to_owned())));
    };
    columns.stable_sort_by_key(|column| column.field);
    let format = tables[index].system.and_then(Format::named).unwrap_or(&UNKNOWN_TABLE);
    let start = if header.is_empty() { LineStart::FIRST } else { candidate.next };
    let sample = Sample::of_ends(text, start, &candidate.splitter, candidate.cells.len());
    let layout = TableLayout::new(format, candidate, start, header, columns, &sample);
    layout.check_time_of_day(name, text)?;
    Ok(TableLayout {
        table: index,
        entry: index,
        legs: tables[index].legs.unwrap_or(layout.legs),
        ..layout
    })
}

/// Returns the index of the one of `tables` that has most of the columns of `text`.
pub(super) fn best_entry(text: &str, tables: &[TableMapping]) -> usize {
    let candidates = find_candidates(text);
    let mut ranks = Vec::new();
    for (index, table) in tables.iter().enumerate() {
        let found = candidates.iter().find_map(|candidate| locate(table, candidate));
        ranks.push((
            usize::MAX - found.map_or(0, |(_, columns)| columns.len()),
            table.columns.len(),
            index,
        ));
    }
    ranks.into_iter().min().map_or(0, |rank| rank.2)
}

/// Returns the header and the columns that are found, if `candidate` is the header of `table`, or
/// one of its rows if it has only positions.
fn locate<'c>(
    table: &TableMapping,
    candidate: &'c Candidate,
) -> Option<(&'c [String], Vec<Column>)> {
    let cells = &candidate.cells[..];
    let has_names = table.columns.iter().any(|spec| spec.resolve(&[], usize::MAX).is_none());
    let header = if has_names { cells } else { &[] };
    let columns: Vec<_> =
        table.columns.iter().filter_map(|spec| spec.resolve(header, cells.len())).collect();
    find_start_column(&columns)?;
    let cell = |index: usize| cells[index].as_str();
    let has_date = columns
        .iter()
        .any(|column| column.field.is_timestamp() && guess::is_date(&column.text(cell)));
    (has_names || has_date).then_some((header, columns))
}

/// Returns the error for a column of a mapping file that the log's file `name` lacks, if there is one.
pub(super) fn find_missing(
    name: &str,
    tables: &[TableMapping],
    candidates: &[Candidate],
) -> Option<CallLogError> {
    let mut attempts: Vec<Vec<&ColumnSpec>> = Vec::new();
    for table in tables {
        for Candidate { cells, .. } in candidates {
            attempts.push(
                table
                    .columns
                    .iter()
                    .filter(|spec| spec.resolve(cells, cells.len()).is_none())
                    .collect(),
            );
        }
    }
    let spec = *attempts.iter().min_by_key(|missing| missing.len())?.first()?;
    let message = format!(
        "{name} has no column `{}`; give a heading or a position from 1, and after a colon only a unit or a known option",
        shorten(&spec.text)
    );
    Some(CallLogError::Content { location: spec.location.clone()?, message })
}

/// Returns a note for each column of `table` that none of the files with `layouts` has.
pub(super) fn missing_fields(table: &TableMapping, layouts: &[TableLayout]) -> Vec<String> {
    let mut notes = Vec::new();
    for spec in &table.columns {
        if layouts.iter().all(|layout| spec.resolve(&layout.header, layout.width).is_none()) {
            notes.push(format!(
                "no call has the field `{}`, which the mapping names for `{}`",
                shorten(&spec.text),
                spec.field.name()
            ));
        }
    }
    notes
}
