//! A table that fits any terminal. If it is too wide, it wraps its headings, turns, drops its optional
//! columns, and then wraps its cells.

use anstyle::Style;
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use super::Tone;
use super::wrap::{phrases, wrap};
use crate::base::words::pluralise;

const GAP: &str = "  ";
/// Precedes the further lines of a row's name.
const INDENT: &str = "  ";
const MAX_HEADING_LINES: usize = 3;
/// Cells are not wrapped into narrower columns.
const MIN_WRAPPED_WIDTH: usize = 12;

#[derive(Clone, Debug, Default)]
pub(crate) struct Cell {
    text: String,
    tone: Tone,
}

impl Cell {
    pub(crate) fn new(text: impl Into<String>, tone: Tone) -> Self {
        Self { text: text.into(), tone }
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

/// The first row holds the headings, and the first column the names of the rows. A column without any text
/// below its heading is left out.
#[derive(Clone, Debug, Default)]
pub(crate) struct Table {
    rows: Vec<Vec<Cell>>,
    /// The number of columns at the right that may be dropped, the last one first.
    pub(crate) optional_columns: usize,
    /// A column of remarks, which is the first to be dropped.
    pub(crate) remark_column: Option<usize>,
    /// Whether rows and columns may change places.
    pub(crate) may_turn: bool,
    /// Lines above the table.
    pub(crate) caption: String,
    /// Lines below the table.
    pub(crate) note: String,
}

impl Table {
    pub(crate) fn new<T: Into<Cell>>(headings: impl IntoIterator<Item = T>) -> Self {
        Self { rows: vec![headings.into_iter().map(Into::into).collect()], ..Self::default() }
    }

    /// Adds a row. Missing cells at its end are empty.
    pub(crate) fn push<T: Into<Cell>>(&mut self, cells: impl IntoIterator<Item = T>) {
        let mut row: Vec<_> = cells.into_iter().map(Into::into).collect();
        row.resize(self.column_count(), Cell::default());
        self.rows.push(row);
    }

    /// Keeps about `count` rows, and says how many are missing.
    pub(crate) fn truncate(&mut self, count: usize) {
        // The note takes a line too.
        if let Some(hidden @ 2..) = self.rows.len().checked_sub(count + 1) {
            self.rows.truncate(count + 1);
            self.note = format!("and {hidden} more rows\n{}", self.note);
        }
    }

    /// Returns whether any cell below the headings contains `text`.
    pub(crate) fn contains(&self, text: &str) -> bool {
        self.rows[1..].iter().flatten().any(|cell| cell.text.contains(text))
    }

    fn turned(&self) -> Self {
        let mut rows = vec![Vec::new(); self.column_count()];
        for row in &self.rows {
            for (turned_row, cell) in rows.iter_mut().zip(row) {
                turned_row.push(cell.clone());
            }
        }
        Self { rows, note: self.note.clone(), ..Self::default() }
    }

    fn column_count(&self) -> usize {
        self.rows[0].len()
    }

    fn remove_column(&mut self, column: usize) {
        self.remark_column.take_if(|remarks| *remarks >= column);
        for row in &mut self.rows {
            row.remove(column);
        }
    }

    /// Returns the lines of the table, none wider than `width`. A table without rows has only its caption.
    pub(crate) fn render(&self, width: usize) -> Vec<String> {
        [fit_lines(&self.caption, width), self.render_rows(width)].concat()
    }

    fn render_rows(&self, width: usize) -> Vec<String> {
        if self.rows.len() == 1 {
            return Vec::new();
        }
        let mut table = self.clone();
        if let Some(column) = self.remark_column
            && !self.fits(width)
        {
            table.remove_column(column);
        }
        if self.may_turn && !self.fits(width) && self.turned().fits(width) {
            table = self.turned();
        }
        for column in (1..table.column_count()).rev() {
            if table.cell_width(column) == 0 {
                if column + table.optional_columns >= table.column_count() {
                    table.optional_columns -= 1;
                }
                table.remove_column(column);
            }
        }
        while table.optional_columns > 0 && !table.fits(width) {
            table.optional_columns -= 1;
            table.remove_column(table.column_count() - 1);
        }
        let mut hidden = 0;
        while table.column_count() > 2 && total(&table.column_widths(width)) > width {
            table.remove_column(table.column_count() - 1);
            hidden += 1;
        }
        let mut lines = table.lay_out(&table.column_widths(width));
        lines.extend(fit_lines(&table.note, width));
        if hidden > 0 {
            lines.push(format!("and {}", pluralise(hidden, "more column", "more columns")));
        }
        lines
    }

    /// Returns the width of the widest cell of `column`, below its heading.
    fn cell_width(&self, column: usize) -> usize {
        self.rows[1..].iter().map(|row| row[column].text.width()).max().unwrap_or(0)
    }

    /// Returns the widths at which only headings wrap.
    fn narrow_widths(&self) -> Vec<usize> {
        let mut widths = Vec::new();
        for (column, heading) in self.rows[0].iter().enumerate() {
            let longest_word = phrases(&heading.text).iter().map(|word| word.width()).max();
            let mut width = self.cell_width(column).max(longest_word.unwrap_or(0));
            while heading.lines(width).len() > MAX_HEADING_LINES {
                width += 1;
            }
            widths.push(width);
        }
        widths
    }

    fn fits(&self, width: usize) -> bool {
        total(&self.narrow_widths()) <= width
    }

    /// Narrows the widest columns until the table fits, or gives any spare room to the tallest headings.
    fn column_widths(&self, width: usize) -> Vec<usize> {
        let mut widths = self.narrow_widths();
        while total(&widths) > width {
            match widths.iter_mut().max() {
                Some(widest) if *widest > MIN_WRAPPED_WIDTH => *widest -= 1,
                _ => return widths,
            }
        }
        let headings = &self.rows[0];
        let heights = headings.iter().zip(&widths).map(|(cell, &own)| cell.lines(own).len());
        for height in (1..heights.max().unwrap_or(1)).rev() {
            let mut wider = widths.clone();
            for (heading, own) in headings.iter().zip(&mut wider) {
                while heading.lines(*own).len() > height {
                    *own += 1;
                }
            }
            if total(&wider) <= width {
                widths = wider;
            }
        }
        widths
    }

    fn lay_out(&self, widths: &[usize]) -> Vec<String> {
        let mut lines = Vec::new();
        for (index, row) in self.rows.iter().enumerate() {
            let is_heading = index == 0;
            let mut texts: Vec<_> =
                row.iter().zip(widths).map(|(cell, &own)| cell.lines(own)).collect();
            if !is_heading && texts[0].len() > 1 {
                texts[0] = row[0].lines(widths[0].saturating_sub(INDENT.len()));
                texts[0][1..].iter_mut().for_each(|line| line.insert_str(0, INDENT));
            }
            let height = texts.iter().map(Vec::len).max().unwrap_or(0);
            let mut parts = vec![Vec::new(); height];
            for (column, mut own) in texts.into_iter().enumerate() {
                // The last line of a heading is directly above its column.
                let blanks = vec![String::new(); height - own.len()];
                own = if is_heading { [blanks, own].concat() } else { [own, blanks].concat() };
                let style = if is_heading { Style::new().bold() } else { row[column].tone.style() };
                for (line, text) in parts.iter_mut().zip(own) {
                    let padding = " ".repeat(widths[column].saturating_sub(text.width()));
                    let text =
                        if text.is_empty() { text } else { format!("{style}{text}{style:#}") };
                    line.push(if self.is_numeric(column) {
                        padding + &text
                    } else {
                        text + &padding
                    });
                }
            }
            lines.extend(parts.iter().map(|line| line.join(GAP).trim_end().replace('\u{a0}', " ")));
        }
        lines
    }

    /// Returns whether `column` holds numbers, which are aligned to the right.
    fn is_numeric(&self, column: usize) -> bool {
        let mut cells = self.rows[1..].iter().map(|row| &row[column].text);
        column > 0
            && Some(column) != self.remark_column
            && cells.any(|text| text.contains(|letter: char| letter.is_ascii_digit()))
    }
}

impl Cell {
    /// Wraps the text into `width` columns, within a word if need be.
    fn lines(&self, width: usize) -> Vec<String> {
        let mut lines = Vec::new();
        for whole in wrap(&self.text, width) {
            if whole.width() <= width {
                lines.push(whole);
                continue;
            }
            let mut line = String::new();
            for letter in whole.chars() {
                if !line.is_empty() && line.width() + letter.width().unwrap_or(0) > width {
                    lines.push(std::mem::take(&mut line));
                }
                line.push(letter);
            }
            lines.push(line);
        }
        lines
    }
}

/// Wraps the lines of `text`. One that fits keeps its spaces, which align it or separate the entries of a legend.
fn fit_lines(text: &str, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    for line in text.lines() {
        lines.extend(if line.width() <= width { vec![line.to_owned()] } else { wrap(line, width) });
    }
    lines
}

fn total(widths: &[usize]) -> usize {
    widths.iter().sum::<usize>() + GAP.len() * (widths.len() - 1)
}

#[cfg(test)]
mod tests {
    use anstream::adapter::strip_str;
    use proptest::prelude::*;

    use super::*;

    fn plain_lines(table: &Table, width: usize) -> Vec<String> {
        table.render(width).iter().map(|line| strip_str(line).to_string()).collect()
    }

    #[test]
    fn a_wide_table_wraps_its_headings_and_then_turns_or_drops_a_column() {
        let mut table = Table::new(["", "sent faxes", "b", "c"]);
        table.push(["north", "1000", "2000", "3000"]);
        assert_eq!(plain_lines(&table, 80)[0], "       sent faxes     b     c");
        assert_eq!(plain_lines(&table, 24)[..2], ["        sent", "       faxes     b     c"]);
        table.optional_columns = 1;
        assert_eq!(plain_lines(&table, 23)[1], "north        1000  2000");
        table.may_turn = true;
        assert_eq!(plain_lines(&table, 23)[..2], ["            north", "sent faxes   1000"]);
    }

    proptest! {
        #[test]
        fn every_table_fits_and_keeps_its_rows(
            rows in prop::collection::vec(prop::collection::vec("[a-c1東][a-c1東 ]{0,30}", 7), 2..6),
            optional_columns in 0..4_usize,
            width in 30..120_usize,
        ) {
            let mut table = Table { optional_columns, ..Table::new(rows[0].clone()) };
            for row in &rows[1..] {
                table.push([format!("#{}", row[0])].into_iter().chain(row[1..].to_vec()));
            }
            let lines = plain_lines(&table, width);
            for line in &lines {
                prop_assert!(line.chars().count() + line.matches('東').count() <= width, "{line}");
            }
            prop_assert_eq!(lines.concat().matches('#').count(), rows.len() - 1);
        }
    }
}
