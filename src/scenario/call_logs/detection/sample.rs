//! The rows by which the columns of a table are judged.

use crate::base::ordering::StableSort as _;
use crate::scenario::call_logs::input::date_order::DateOrder;
use crate::scenario::call_logs::input::dates::{self, ParsedDate, Timestamp};
use crate::scenario::call_logs::input::rows::{LineStart, Row, RowReader, Splitter};
use crate::scenario::call_logs::input::values::{self, DirectionWord};
use crate::scenario::call_logs::mapping::column::Column;

/// How many different values of each column are sampled.
const SAMPLE_VALUES: usize = 24;
/// How many rows are sampled at each end of a table.
const SAMPLE_ROWS: usize = 200;
/// If this many timestamps or more are all at midnight, they are dates without a time of day.
const MIN_MIDNIGHTS: usize = 3;

/// Some rows of a table.
pub(crate) struct Sample {
    /// The rows, each padded to the width of the table.
    rows: Vec<Vec<String>>,
    /// The median number of cells in a row.
    pub(crate) usual_width: usize,
}

impl Sample {
    /// Takes the first and the last rows.
    pub(super) fn of_ends(text: &str, start: LineStart, splitter: &Splitter, width: usize) -> Self {
        let mut rows = Vec::new();
        let mut row = Row::default();
        let mut reader = RowReader::new(text, start, splitter, Some(width));
        while rows.len() < SAMPLE_ROWS && reader.read(&mut row) {
            rows.push(row.to_vec());
        }
        let tail = text.rmatch_indices('\n').nth(SAMPLE_ROWS).map_or(0, |(offset, _)| offset + 1);
        reader.position.offset = reader.position.offset.max(tail);
        while reader.read(&mut row) {
            rows.push(row.to_vec());
        }
        let mut widths: Vec<_> = rows.iter().map(Vec::len).collect();
        widths.stable_sort();
        let usual_width = widths.get(widths.len().saturating_sub(1) / 2).copied().unwrap_or(0);
        for row in &mut rows {
            row.resize(row.len().max(width).max(usual_width), String::new());
        }
        Self { rows, usual_width }
    }

    /// Adds rows at even intervals, and each row with a new value in a column that has few, so that
    /// no rare type or result is missed. `parts` are the files of the table, each with its first row.
    pub(super) fn add_variety(
        &mut self,
        parts: &[(&str, LineStart)],
        splitter: &Splitter,
        width: usize,
    ) {
        if parts.len() == 1 && self.rows.len() < 2 * SAMPLE_ROWS {
            return;
        }
        let mut seen: Vec<Vec<String>> = (0..width)
            .map(|index| self.distinct_cells(index).into_iter().map(str::to_owned).collect())
            .collect();
        let interval = parts.iter().map(|part| part.0.len()).sum::<usize>() / SAMPLE_ROWS;
        let mut row = Row::default();
        let mut skipped_bytes = 0;
        for (text, start) in parts {
            let mut reader = RowReader::new(text, *start, splitter, Some(width));
            while reader.read(&mut row) {
                skipped_bytes += row.source.len();
                let mut is_wanted = skipped_bytes > interval;
                for (index, values) in
                    seen.iter_mut().enumerate().filter(|entry| entry.1.len() < SAMPLE_VALUES)
                {
                    let cell = row.cell(index);
                    if !cell.is_empty() && !values.iter().any(|value| value == cell) {
                        values.push(cell.to_owned());
                        is_wanted = true;
                    }
                }
                if is_wanted {
                    self.rows.push(
                        (0..width.max(self.usual_width))
                            .map(|index| row.cell(index).to_owned())
                            .collect(),
                    );
                    skipped_bytes = 0;
                }
            }
        }
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = &[String]> {
        self.rows.iter().map(Vec::as_slice)
    }

    /// Returns the cells of a column that are not empty.
    pub(super) fn cells(&self, index: usize) -> impl Iterator<Item = &str> {
        self.rows
            .iter()
            .filter_map(move |row| row.get(index))
            .map(String::as_str)
            .filter(|cell| !cell.is_empty())
    }

    pub(super) fn distinct_cells(&self, index: usize) -> Vec<&str> {
        let mut cells: Vec<_> = self.cells(index).collect();
        cells.stable_sort();
        cells.dedup();
        cells
    }

    /// Returns whether a column has non-empty cells and at least half of them satisfy `predicate`.
    pub(super) fn mostly(&self, index: usize, predicate: &dyn Fn(&str) -> bool) -> bool {
        let matching = self.cells(index).filter(|cell| predicate(cell)).count();
        matching > 0 && matching * 2 >= self.cells(index).count()
    }

    /// Returns whether `column` holds dates without a time of day.
    pub(crate) fn has_only_dates(&self, column: &Column) -> bool {
        let is_date_only = |cell: &str| match Timestamp::parse(cell) {
            Some(Timestamp::Text(date)) => !date.has_time(),
            Some(Timestamp::Serial(_)) => cell.len() == 5,
            Some(Timestamp::Epoch(_)) => false,
            None => dates::is_day_without_year(cell),
        };
        let mut timestamps = self.cells(column.index).filter_map(ParsedDate::parse);
        let midnights =
            timestamps.try_fold(0_usize, |count, date| date.is_midnight().then_some(count + 1));
        column.digit_order.is_some()
            || self.mostly(column.index, &is_date_only)
            || midnights >= Some(MIN_MIDNIGHTS)
    }

    pub(super) fn digit_order(
        &self,
        index: usize,
        date_order: Option<DateOrder>,
    ) -> Option<DateOrder> {
        DateOrder::of_digits(&self.cells(index).collect::<Vec<_>>(), date_order)
    }

    pub(super) fn is_epoch(&self, column: &Column) -> bool {
        self.mostly(column.index, &|cell| {
            matches!(Timestamp::parse(cell), Some(Timestamp::Epoch(_)))
        })
    }

    pub(super) fn direction_words(&self, column: &Column) -> impl Iterator<Item = DirectionWord> {
        self.cells(column.index).filter_map(|cell| values::parse_direction(cell, column.is_boolean))
    }
}
