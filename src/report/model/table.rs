//! The contents of a table, without its layout.

use super::{Number, Tone};
use crate::base::words::format_thousands;

/// Precedes a value that misses its target.
pub(crate) const MISS_MARK: &str = "✗";
/// Precedes the name of a row that belongs to the row above. Its spaces do not break.
pub(crate) const INDENT: &str = "\u{a0}\u{a0}";

#[derive(Clone, Debug, Default)]
pub(crate) struct Cell {
    pub(crate) text: String,
    pub(crate) tone: Tone,
    /// Whether this is the best value of those that it is compared with.
    pub(crate) is_best: bool,
    /// The length of a bar, from 0 to 1.
    pub(crate) bar: Option<f64>,
    /// Whether this is a title, which takes its whole row.
    pub(crate) is_title: bool,
}

impl Cell {
    pub(crate) fn new(text: impl Into<String>, tone: Tone) -> Self {
        Self { text: text.into(), tone, ..Self::default() }
    }

    /// Shows `fraction` as a bar and a percentage.
    pub(crate) fn gauge(fraction: f64) -> Self {
        Self { bar: Some(fraction.clamp(0.0, 1.0)), ..Number::fraction(fraction).into() }
    }

    /// Puts `mark` before the text.
    pub(crate) fn marked(self, mark: &str, tone: Tone) -> Self {
        Self { text: format!("{mark}\u{a0}{}", self.text), tone, ..self }
    }
}

impl From<String> for Cell {
    fn from(text: String) -> Self {
        Self::new(text, Tone::Neutral)
    }
}

impl From<&str> for Cell {
    fn from(text: &str) -> Self {
        Self::new(text, Tone::Neutral)
    }
}

impl From<Number> for Cell {
    fn from(number: Number) -> Self {
        number.to_string().into()
    }
}

impl From<u64> for Cell {
    fn from(count: u64) -> Self {
        format_thousands(count).into()
    }
}

/// The first row holds the headings, and the first column the names of the rows. Renderers leave out headings that are
/// all empty, and a column without any text below its heading.
#[derive(Clone, Debug, Default)]
pub(crate) struct Table {
    pub(crate) rows: Vec<Vec<Cell>>,
    /// The number of columns at the right that a narrow screen may drop, the last one first.
    pub(crate) optional_columns: usize,
    /// The columns after the first that hold words, even if these have digits.
    pub(crate) text_columns: Vec<usize>,
    /// Whether rows and columns may change places.
    pub(crate) may_turn: bool,
    /// A line above the table.
    pub(crate) caption: String,
    /// The phrases below the table, such as the meanings of its marks.
    pub(crate) notes: Vec<String>,
}

impl Table {
    pub(crate) fn new<T: Into<Cell>>(headings: impl IntoIterator<Item = T>) -> Self {
        Self { rows: vec![headings.into_iter().map(Into::into).collect()], ..Self::default() }
    }

    /// Starts a table without headings, whose rows are a label and a text.
    pub(crate) fn of_facts(caption: impl Into<String>) -> Self {
        Self { text_columns: vec![1], caption: caption.into(), ..Self::new(["", ""]) }
    }

    /// Adds a row. Missing cells at its end are empty.
    pub(crate) fn push<T: Into<Cell>>(&mut self, cells: impl IntoIterator<Item = T>) {
        let mut row: Vec<_> = cells.into_iter().map(Into::into).collect();
        row.resize(self.column_count(), Cell::default());
        self.rows.push(row);
    }

    pub(crate) fn with_rows<R: IntoIterator<Item: Into<Cell>>>(
        mut self,
        rows: impl IntoIterator<Item = R>,
    ) -> Self {
        for row in rows {
            self.push(row);
        }
        self
    }

    pub(crate) fn push_fact(&mut self, label: &str, value: impl Into<Cell>) {
        self.push([label.into(), value.into()]);
    }

    /// Adds a title for the rows that follow.
    pub(crate) fn push_title(&mut self, title: impl Into<String>) {
        self.push([Cell { is_title: true, ..Cell::new(title, Tone::Neutral) }]);
    }

    /// Keeps `count` rows, and notes how many are missing.
    pub(crate) fn truncate(&mut self, count: usize) {
        let hidden = self.row_count().saturating_sub(count);
        self.rows.truncate(count + 1);
        self.note_hidden_rows(hidden);
    }

    pub(crate) fn note_hidden_rows(&mut self, count: usize) {
        if count > 0 {
            self.notes.insert(0, format!("{} more", format_thousands(count as u64)));
        }
    }

    /// Returns the number of rows below the headings.
    pub(crate) const fn row_count(&self) -> usize {
        self.rows.len() - 1
    }

    /// Returns whether any cell below the headings contains `text`.
    pub(crate) fn contains(&self, text: &str) -> bool {
        self.rows[1..].iter().flatten().any(|cell| cell.text.contains(text))
    }

    pub(in crate::report) fn column_count(&self) -> usize {
        self.rows[0].len()
    }

    pub(in crate::report) fn has_headings(&self) -> bool {
        self.rows[0].iter().any(|heading| !heading.text.is_empty())
    }

    /// Returns the cells of `column` below its heading, apart from titles.
    pub(in crate::report) fn cells(&self, column: usize) -> impl Iterator<Item = &Cell> {
        self.rows[1..].iter().map(move |row| &row[column]).filter(|cell| !cell.is_title)
    }

    /// Returns whether `column` holds numbers, which are aligned to the right.
    pub(in crate::report) fn is_numeric(&self, column: usize) -> bool {
        let has_digit = |cell: &Cell| cell.text.contains(|letter: char| letter.is_ascii_digit());
        column > 0 && !self.text_columns.contains(&column) && self.cells(column).any(has_digit)
    }

    pub(in crate::report) fn without_empty_columns(&self) -> Self {
        let mut table = self.clone();
        for column in (1..self.column_count()).rev() {
            if self.cells(column).all(|cell| cell.text.is_empty()) {
                table.remove_column(column);
            }
        }
        table
    }

    pub(in crate::report) fn remove_column(&mut self, column: usize) {
        if column + self.optional_columns >= self.column_count() {
            self.optional_columns -= 1;
        }
        self.text_columns.retain(|&other| other != column);
        for other in self.text_columns.iter_mut().filter(|other| **other > column) {
            *other -= 1;
        }
        for row in &mut self.rows {
            row.remove(column);
        }
    }
}
