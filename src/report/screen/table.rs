//! Fits a table into a terminal. If it is too wide, it wraps its headings, turns, drops its bars and its optional
//! columns, and then wraps its cells.

use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use super::wrap::{phrases, wrap};
use super::{BOLD, join_blocks, style_of};
use crate::base::words::pluralise;
use crate::report::model::{Cell, INDENT, Table};

const GAP: &str = "  ";
/// Separates the notes that share a line.
const NOTE_GAP: &str = "   ";
const MAX_HEADING_LINES: usize = 3;
/// Cells are not wrapped into narrower columns.
const MIN_WRAPPED_WIDTH: usize = 12;
/// A word up to this width is taken for a name.
const MAX_NAME_WIDTH: usize = 20;
const BAR_WIDTH: usize = 10;

impl Table {
    fn turned(&self) -> Self {
        let mut rows = vec![Vec::new(); self.column_count()];
        for row in &self.rows {
            for (turned_row, cell) in rows.iter_mut().zip(row) {
                turned_row.push(cell.clone());
            }
        }
        Self { rows, ..Self::default() }
    }

    /// Writes the bars into the texts of their cells.
    fn with_bars(&self) -> Self {
        let mut table = self.clone();
        for column in 1..self.column_count() {
            let text_width = self.cell_width(column);
            for cell in table.rows[1..].iter_mut().map(|row| &mut row[column]) {
                let Some(fraction) = cell.bar else { continue };
                let filled = (fraction * BAR_WIDTH as f64).round() as usize;
                let bar = "█".repeat(filled) + &"░".repeat(BAR_WIDTH - filled);
                cell.text = format!("{bar} {:>text_width$}", cell.text).replace(' ', "\u{a0}");
            }
        }
        table
    }

    /// Returns the lines of the table, none wider than `width`. A table without rows has only its caption and notes.
    pub(crate) fn render(&self, width: usize) -> Vec<String> {
        let mut table = self.without_empty_columns();
        if table.with_bars().fits(width) {
            table = table.with_bars();
        } else if table.may_turn && !table.fits(width) && table.turned().fits(width) {
            table = table.turned();
        }
        while table.optional_columns > 0 && !table.fits(width) {
            table.remove_column(table.column_count() - 1);
        }
        let mut hidden = 0;
        while table.column_count() > 2 && total(&table.column_widths(width)) > width {
            table.remove_column(table.column_count() - 1);
            hidden += 1;
        }
        let mut notes = self.notes.clone();
        notes.extend((hidden > 0).then(|| pluralise(hidden, "more column", "more columns")));
        [wrap(&self.caption, width), table.lay_out(width), note_lines(&notes, width)].concat()
    }

    /// Like [`Self::render`], but exceeds `width` rather than drop a column or split a name.
    pub(crate) fn render_whole(&self, width: usize) -> Vec<String> {
        let table = self.without_empty_columns().with_bars();
        let mut widths = table.narrow_widths();
        for &column in &table.text_columns {
            widths[column] =
                widths[column].min(table.unsplit_width(column).max(3 * MIN_WRAPPED_WIDTH));
        }
        let rows = table.lay_out_unsplit(width.max(total(&widths)));
        [wrap(&self.caption, width), rows, note_lines(&self.notes, width)].concat()
    }

    /// Returns the rows of a reference list as text. Names are never split, and no column is dropped.
    pub(crate) fn render_list(&self, width: usize) -> String {
        join_blocks(&[self.lay_out_unsplit(width)])
    }

    /// Lays out the rows, and wraps only columns of words to make them fit.
    fn lay_out_unsplit(&self, width: usize) -> Vec<String> {
        let mut widths = self.narrow_widths();
        for longest_word in [usize::MAX, MIN_WRAPPED_WIDTH] {
            let mut least = widths.clone();
            for &column in &self.text_columns {
                least[column] = self.unsplit_width(column).min(longest_word);
            }
            narrow(&mut widths, &least, width);
        }
        self.lines(&self.widen_for_headings(widths, width), width)
    }

    fn lay_out(&self, width: usize) -> Vec<String> {
        self.lines(&self.column_widths(width), width)
    }

    /// Returns the width of the widest cell of `column`, below its heading.
    fn cell_width(&self, column: usize) -> usize {
        self.cells(column).map(|cell| cell.text.width()).max().unwrap_or(0)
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

    /// Returns the least width to which `column` can be wrapped without splitting a word.
    fn unsplit_width(&self, column: usize) -> usize {
        let words = self.cells(column).flat_map(|cell| phrases(&cell.text));
        let indent = if column == 0 { INDENT.len() } else { 0 };
        words.map(|word| word.width() + indent).fold(MIN_WRAPPED_WIDTH, usize::max)
    }

    /// Returns whether no cell needs to be wrapped.
    pub(in crate::report) fn fits(&self, width: usize) -> bool {
        total(&self.narrow_widths()) <= width
    }

    /// Narrows the widest columns until the table fits, or gives any spare room to the tallest headings.
    fn column_widths(&self, width: usize) -> Vec<usize> {
        let mut widths = self.narrow_widths();
        // A long word is split only if wrapping between words does not make enough room, and a name only if no column is
        // left to drop.
        let longest_words = if widths.len() > 2 {
            &[usize::MAX, MAX_NAME_WIDTH][..]
        } else {
            &[usize::MAX, MIN_WRAPPED_WIDTH]
        };
        for &longest_word in longest_words {
            let least: Vec<_> = (0..widths.len())
                .map(|column| self.unsplit_width(column).min(longest_word))
                .collect();
            narrow(&mut widths, &least, width);
        }
        if total(&widths) > width {
            return widths;
        }
        self.widen_for_headings(widths, width)
    }

    fn widen_for_headings(&self, mut widths: Vec<usize>, width: usize) -> Vec<usize> {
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

    fn lines(&self, widths: &[usize], width: usize) -> Vec<String> {
        let mut lines = Vec::new();
        if self.row_count() == 0 {
            return lines;
        }
        for (index, row) in self.rows.iter().enumerate() {
            if row[0].is_title {
                lines.extend(row[0].lines(width));
                continue;
            }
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
                let style = match &row[column] {
                    _ if is_heading => BOLD,
                    cell if cell.is_best => style_of(cell.tone).bold(),
                    cell => style_of(cell.tone),
                };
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

/// Puts as many `notes` on each line as fit.
fn note_lines(notes: &[String], width: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for note in notes {
        match lines.last_mut() {
            Some(line) if line.width() + NOTE_GAP.len() + note.width() <= width => {
                line.push_str(NOTE_GAP);
                line.push_str(note);
            }
            _ => lines.extend(wrap(note, width)),
        }
    }
    lines
}

/// Narrows the widest columns until all fit into `width`, but none below its `least`.
fn narrow(widths: &mut [usize], least: &[usize], width: usize) {
    while total(widths) > width {
        let columns = widths.iter_mut().zip(least).filter(|(own, least)| **own > **least);
        let Some(widest) = columns.map(|(own, _)| own).max() else { break };
        *widest -= 1;
    }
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
