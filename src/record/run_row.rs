//! The values that a run gives for a list of metrics.

use std::fmt::{self, Write as _};
use std::ops::Deref;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::base::statistics::histogram::{Histogram, InvalidHistogram};

/// Follows each cell in the text of a row.
const CELL_END: char = ',';

/// The content of one column.
#[derive(Clone, Debug)]
pub(crate) enum Cell {
    Number(Option<f64>),
    /// The durations behind a percentile. Their count is its [weight](super::metrics::weight_of).
    Durations(Histogram),
}

/// A number has the shortest text that gives it again, and a missing one has none.
impl fmt::Display for Cell {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(None) => Ok(()),
            Self::Number(Some(number)) => number.fmt(formatter),
            Self::Durations(histogram) => histogram.fmt(formatter),
        }
    }
}

impl FromStr for Cell {
    type Err = InvalidHistogram;

    fn from_str(text: &str) -> Result<Self, InvalidHistogram> {
        if text.is_empty() {
            return Ok(Self::Number(None));
        }
        match text.parse() {
            Ok(number) => Ok(Self::Number(Some(number))),
            Err(_) => text.parse().map(Self::Durations),
        }
    }
}

/// A number for each column, unless the run has no value for it. The weight of a percentile also has a histogram.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(crate) struct RunRow {
    pub(crate) numbers: Vec<Option<f64>>,
    /// Each with its column.
    pub(crate) histograms: Vec<(usize, Histogram)>,
}

impl RunRow {
    /// Splits the `text` of a row, as it is stored.
    pub(crate) fn cell_texts(text: &str) -> impl Iterator<Item = &str> {
        text.split_terminator(CELL_END)
    }

    pub(crate) fn from_texts<'t>(
        cells: impl Iterator<Item = &'t str>,
    ) -> Result<Self, InvalidHistogram> {
        cells.map(str::parse::<Cell>).collect()
    }

    pub(crate) fn without_values(columns: usize) -> Self {
        Self { numbers: vec![None; columns], histograms: Vec::new() }
    }

    pub(crate) fn histogram(&self, column: usize) -> Option<&Histogram> {
        self.histograms.iter().find(|(own, _)| *own == column).map(|(_, histogram)| histogram)
    }

    pub(crate) fn cell(&self, column: usize) -> Cell {
        self.histogram(column).cloned().map_or(Cell::Number(self.numbers[column]), Cell::Durations)
    }

    pub(crate) fn cells(&self) -> impl Iterator<Item = Cell> {
        (0..self.numbers.len()).map(|column| self.cell(column))
    }

    /// Fills a `column` that has no histogram yet.
    pub(crate) fn fill(&mut self, column: usize, cell: Cell) {
        self.numbers[column] = match cell {
            Cell::Number(number) => number,
            Cell::Durations(histogram) => {
                Some(self.histograms.push_mut((column, histogram)).1.count() as f64)
            }
        };
    }

    pub(crate) fn truncate(&mut self, columns: usize) {
        self.numbers.truncate(columns);
        self.histograms.retain(|(column, _)| *column < columns);
    }

    /// Returns a row of these `columns`. `None` gives one without a value.
    pub(crate) fn select(&self, columns: impl IntoIterator<Item = Option<usize>>) -> Self {
        let cell = |column: Option<usize>| column.map_or(Cell::Number(None), |at| self.cell(at));
        columns.into_iter().map(cell).collect()
    }
}

impl Deref for RunRow {
    type Target = [Option<f64>];

    fn deref(&self) -> &Self::Target {
        &self.numbers
    }
}

impl AsRef<Self> for RunRow {
    fn as_ref(&self) -> &Self {
        self
    }
}

impl FromIterator<Cell> for RunRow {
    fn from_iter<I: IntoIterator<Item = Cell>>(cells: I) -> Self {
        let mut row = Self::default();
        for (column, cell) in cells.into_iter().enumerate() {
            row.numbers.push(None);
            row.fill(column, cell);
        }
        row
    }
}

impl FromIterator<Option<f64>> for RunRow {
    fn from_iter<I: IntoIterator<Item = Option<f64>>>(numbers: I) -> Self {
        Self { numbers: numbers.into_iter().collect(), histograms: Vec::new() }
    }
}

impl TryFrom<String> for RunRow {
    type Error = InvalidHistogram;

    fn try_from(text: String) -> Result<Self, InvalidHistogram> {
        Self::from_texts(Self::cell_texts(&text))
    }
}

impl From<RunRow> for String {
    fn from(row: RunRow) -> Self {
        let mut text = Self::new();
        for cell in row.cells() {
            let _ = write!(text, "{cell}{CELL_END}");
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn number() -> impl Strategy<Value = f64> {
        prop::num::f64::ANY.prop_filter("a number", |number| !number.is_nan())
    }

    proptest! {
        #[test]
        fn stored_row_has_the_same_numbers(numbers in prop::collection::vec(prop::option::of(number()), 0..6)) {
            let row: RunRow = numbers.into_iter().collect();
            let stored = serde_json::to_string(&row).unwrap();
            prop_assert_eq!(serde_json::from_str::<RunRow>(&stored).unwrap(), row);
        }
    }
}
