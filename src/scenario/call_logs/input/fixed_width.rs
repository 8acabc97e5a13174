//! Finds the columns of a table that is aligned with spaces, such as the station message detail
//! recording (SMDR) that a PBX sends to a printer.

/// How many lines below the header are examined.
const SAMPLE_LINES: usize = 2_000;
/// A position belongs to a column if more than one in this many rows has a character there.
const MIN_USE_RATIO: usize = 50;

/// A run of positions at which the header or the rows have characters.
#[derive(Clone, Copy)]
struct Segment {
    start: usize,
    end: usize,
    has_heading: bool,
    has_data: bool,
}

/// Returns the character position at which each column starts, given the line with the headings and
/// the text below it. Returns `None` if there are fewer than three columns.
pub(crate) fn column_starts(header: &str, below: &str) -> Option<Vec<usize>> {
    let rows = below.lines().take(SAMPLE_LINES);
    let rows = rows.filter(|line| line.bytes().any(|byte| byte.is_ascii_digit()));
    let header: Vec<_> = header.chars().collect();
    let mut uses = vec![0_usize; header.len()];
    let mut row_count = 0;
    for row in rows {
        row_count += 1;
        for (count, character) in uses.iter_mut().zip(row.chars()) {
            *count += usize::from(character != ' ');
        }
    }
    let mut segments: Vec<Segment> = Vec::new();
    for (position, (&character, &count)) in header.iter().zip(&uses).enumerate() {
        let has_heading = character != ' ';
        let has_data = count * MIN_USE_RATIO > row_count;
        let segment = Segment { start: position, end: position + 1, has_heading, has_data };
        match segments.last_mut() {
            _ if !has_heading && !has_data => {}
            Some(last) if last.end == position => last.extend(segment),
            _ => segments.push(segment),
        }
    }
    let mut columns: Vec<Segment> = Vec::new();
    for (index, &segment) in segments.iter().enumerate() {
        let next_has_data = segments.get(index + 1).is_none_or(|next| next.has_data);
        // Short values may end before their centred heading starts.
        let belongs_to_last = |last: &Segment| match (segment.has_heading, segment.has_data) {
            _ if !last.has_heading => true,
            (false, _) => next_has_data,
            // The second word of a heading such as `Dial Number`.
            (true, false) => last.end + 1 == segment.start && header[last.end - 1] != ' ',
            (true, true) => false,
        };
        match columns.last_mut() {
            Some(last) if belongs_to_last(last) => last.extend(segment),
            _ => columns.push(segment),
        }
    }
    let later_starts = columns.iter().skip(1).map(|column| column.start);
    (columns.len() >= 3).then(|| [0].into_iter().chain(later_starts).collect())
}

impl Segment {
    fn extend(&mut self, next: Self) {
        self.end = next.end;
        self.has_heading |= next.has_heading;
        self.has_data |= next.has_data;
    }
}
