//! Splits the text of a table into rows and cells.
//!
//! Cells are quoted as in RFC 4180. Unlike a general CSV parser, this one confines the damage of an
//! unclosed quote to its own line, so that the rows below it are not swallowed.

use super::words::trim_padding;

/// The most lines that a row with line breaks in its cells may span.
const MAX_LINES_PER_ROW: usize = 20;

/// The way in which a line is divided into cells.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Splitter {
    Delimiter(u8),
    /// The 0-based character position at which each column starts.
    FixedWidth(Vec<usize>),
}

/// A row of a table. One value is reused for all rows, to avoid allocations.
#[derive(Debug, Default)]
pub(crate) struct Row<'t> {
    /// The text of all cells, back to back.
    text: String,
    /// The offset in `text` at which each cell ends.
    ends: Vec<usize>,
    /// The row as the file has it.
    pub(crate) source: &'t str,
    /// The number of the row's first line, starting at 1.
    pub(crate) line: u32,
    pub(crate) has_unclosed_quote: bool,
}

impl Row<'_> {
    pub(crate) fn len(&self) -> usize {
        self.ends.len()
    }

    /// Returns a cell without its padding, or an empty string if the row is too short.
    pub(crate) fn cell(&self, index: usize) -> &str {
        let Some(&end) = self.ends.get(index) else { return "" };
        let start = index.checked_sub(1).map_or(0, |previous| self.ends[previous]);
        trim_padding(&self.text[start..end])
    }

    pub(crate) fn cells(&self) -> impl Iterator<Item = &str> {
        (0..self.len()).map(|index| self.cell(index))
    }

    pub(crate) fn to_vec(&self) -> Vec<String> {
        self.cells().map(str::to_owned).collect()
    }

    fn clear(&mut self) {
        self.text.clear();
        self.ends.clear();
        self.has_unclosed_quote = false;
    }

    fn push(&mut self, rest_of_cell: &str) {
        self.text.push_str(rest_of_cell);
        self.ends.push(self.text.len());
    }

    fn split_at_delimiters(&mut self, mut rest: &str, delimiter: u8) {
        let find = |text: &str, wanted: u8| text.bytes().position(|byte| byte == wanted);
        self.clear();
        loop {
            if let Some(quoted) = rest.trim_start_matches([' ', '\0']).strip_prefix('"') {
                rest = quoted;
                loop {
                    let Some(quote) = find(rest, b'"') else {
                        self.has_unclosed_quote = true;
                        return self.push(rest);
                    };
                    self.text.push_str(&rest[..quote]);
                    rest = &rest[quote + 1..];
                    let Some(after_escape) = rest.strip_prefix('"') else { break };
                    self.text.push('"');
                    rest = after_escape;
                }
            }
            let Some(end) = find(rest, delimiter) else { return self.push(rest) };
            self.push(&rest[..end]);
            rest = &rest[end + 1..];
        }
    }

    fn split_at_positions(&mut self, line: &str, starts: &[usize]) {
        self.clear();
        let mut offsets = line.char_indices().map(|(offset, _)| offset);
        let mut cell_start = 0;
        let mut next_position = 0;
        for &position in &starts[1..] {
            let mut end = offsets.nth(position - next_position).unwrap_or(line.len());
            next_position = position + 1;
            // A right-aligned value may be wider than its column. It then stays in one piece.
            if line[end..].starts_with(|c: char| c != ' ') {
                end = line[cell_start..end].rfind(' ').map_or(end, |space| cell_start + space + 1);
            }
            self.push(&line[cell_start..end]);
            cell_start = end;
        }
        self.push(&line[cell_start..]);
    }
}

/// A place in a text at which a line starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LineStart {
    pub(crate) offset: usize,
    /// The line number, starting at 1.
    pub(crate) line: u32,
}

impl LineStart {
    pub(crate) const FIRST: Self = Self { offset: 0, line: 1 };
}

/// Reads the rows of a text in order.
pub(crate) struct RowReader<'t> {
    text: &'t str,
    splitter: &'t Splitter,
    /// The number of cells in a complete row.
    width: usize,
    /// The start of the next line to read.
    pub(crate) position: LineStart,
}

impl<'t> RowReader<'t> {
    /// Creates a reader. `width` is the number of cells in a complete row, if that is known.
    pub(crate) fn new(
        text: &'t str,
        position: LineStart,
        splitter: &'t Splitter,
        width: Option<usize>,
    ) -> Self {
        Self { text, splitter, width: width.unwrap_or(usize::MAX), position }
    }

    /// Reads the next row that is not empty into `row`. Returns false at the end of the text.
    pub(crate) fn read(&mut self, row: &mut Row<'t>) -> bool {
        loop {
            let start = self.position;
            let Some(line) = self.next_line() else { return false };
            (row.source, row.line) = (line, start.line);
            match self.splitter {
                Splitter::FixedWidth(starts) => row.split_at_positions(line, starts),
                Splitter::Delimiter(delimiter) => {
                    row.split_at_delimiters(line, *delimiter);
                    if row.has_unclosed_quote {
                        self.continue_row(row, start, *delimiter);
                    }
                }
            }
            // Spreadsheets write empty rows as delimiters alone.
            if !trim_padding(&row.text).is_empty() {
                return true;
            }
        }
    }

    fn next_line(&mut self) -> Option<&'t str> {
        let line = self.text[self.position.offset..].split_inclusive('\n').next()?;
        self.position.offset += line.len();
        self.position.line = self.position.line.saturating_add(1);
        Some(line.trim_suffix('\n'))
    }

    /// Extends `row` to the line that closes its quote, unless a line on the way has enough cells
    /// to be a row of its own.
    fn continue_row(&mut self, row: &mut Row<'t>, start: LineStart, delimiter: u8) {
        let second_line = self.position;
        for _ in 1..MAX_LINES_PER_ROW {
            let Some(line) = self.next_line() else { break };
            if line.split(char::from(delimiter)).count() >= self.width {
                break;
            }
            if line.contains('"') {
                let source = self.text[start.offset..self.position.offset].trim_end_matches('\n');
                row.split_at_delimiters(source, delimiter);
                if !row.has_unclosed_quote {
                    row.source = source;
                    return;
                }
            }
        }
        self.position = second_line;
        row.split_at_delimiters(row.source, delimiter);
    }
}

impl Splitter {
    /// Returns the 1-based character column at which the cell with `index` starts in `source`.
    pub(crate) fn start_column(&self, source: &str, index: usize) -> usize {
        match self {
            Self::Delimiter(delimiter) => field_start_column(source, index, *delimiter),
            Self::FixedWidth(starts) => starts.get(index).map_or(1, |start| start + 1),
        }
    }
}

/// Returns the 1-based character column at which the field with index `field` starts in `record`.
pub(crate) fn field_start_column(record: &str, field: usize, delimiter: u8) -> usize {
    let mut delimiters_seen = 0;
    let mut in_quotes = false;
    for (column, character) in (1..).zip(record.chars()) {
        if delimiters_seen == field {
            return column;
        }
        in_quotes ^= character == '"';
        delimiters_seen += usize::from(character == char::from(delimiter) && !in_quotes);
    }
    1
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    fn read_all(text: &str, width: Option<usize>) -> Vec<(u32, Vec<String>, bool)> {
        let splitter = Splitter::Delimiter(b',');
        let mut reader = RowReader::new(text, LineStart::FIRST, &splitter, width);
        let mut row = Row::default();
        let mut rows = Vec::new();
        while reader.read(&mut row) {
            rows.push((row.line, row.to_vec(), row.has_unclosed_quote));
        }
        rows
    }

    #[test]
    fn unclosed_quote_damages_only_its_own_line() {
        let rows = read_all("a,\"b,c\n\nd,e,f\ng,\"h\",i\n", Some(3));
        let summary: Vec<_> =
            rows.iter().map(|(line, row, bad)| (*line, row.len(), *bad)).collect();
        assert_eq!(summary, [(1, 2, true), (3, 3, false), (4, 3, false)]);
    }

    #[test]
    fn nuls_around_a_cell_are_padding() {
        let rows = read_all("\0\0\"a\",b\0\0\n\0\0\n", Some(2));
        assert_eq!(rows, [(1, vec!["a".to_owned(), "b".to_owned()], false)]);
    }

    proptest! {
        #[test]
        fn rows_written_by_the_csv_crate_are_read_back(
            rows in vec(vec("[aé]([a ,\"\n]{0,4}b)?", 3), 1..5),
        ) {
            let mut writer = csv::Writer::from_writer(Vec::new());
            for row in &rows {
                writer.write_record(row).unwrap();
            }
            let text = String::from_utf8(writer.into_inner().unwrap()).unwrap();
            let read: Vec<_> = read_all(&text, None).into_iter().map(|it| it.1).collect();
            prop_assert_eq!(read, rows);
        }
    }
}
