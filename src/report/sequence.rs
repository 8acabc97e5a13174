//! Renders sequence charts as text, with a lifeline per participant and an arrow per message. Rows
//! are rendered one at a time, so a chart of any length needs constant memory.

use super::format::Timestamp;

/// A message in a chart.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Arrow<'a> {
    /// The send time.
    pub at: Timestamp,
    /// The single letter that abbreviates the message type in traces.
    pub letter: Option<char>,
    /// Whether the message is sent over the PSTN. If so, the arrow is drawn with `=` instead of
    /// `-`.
    pub double: bool,
    /// Whether the message is lost. If so, a cross replaces the arrowhead.
    pub lost: bool,
    /// The text to the right of the chart.
    pub note: &'a str,
}

/// The kind of marker for an event other than a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MarkKind {
    /// Any event other than a timer expiry.
    News,
    /// A timer expiry.
    Timer,
}

impl MarkKind {
    const fn symbol(self) -> char {
        match self {
            Self::News => '*',
            Self::Timer => 'o',
        }
    }
}

/// Width of a timestamp below 100 hours, in characters.
const TIMESTAMP_WIDTH: usize = 12;

/// Width left of the lifelines: a timestamp and two spaces.
const LEFT_MARGIN: usize = TIMESTAMP_WIDTH + 2;

/// Minimum distance between lifelines: enough for an arrow with its message's letter.
const MIN_LIFELINE_SPACING: usize = 8;

/// Spaces after the last name.
const RIGHT_PADDING: usize = 2;

/// Maximum number of spaces between two names.
const MAX_NAME_GAP: usize = 6;

/// The horizontal layout of a text sequence chart.
#[derive(Clone, Debug)]
pub(crate) struct TextChart {
    names: Vec<String>,
    /// The column of each lifeline.
    lifeline_columns: Vec<usize>,
    /// The column at which notes start.
    note_column: usize,
}

impl TextChart {
    /// Creates the widest chart that fits into `width` columns, leaving `note_width` columns for
    /// notes. `names` labels the lifelines from left to right. Returns `None` if no layout fits.
    pub(crate) fn fitting(names: &[String], note_width: usize, width: usize) -> Option<Self> {
        let charts = (1..=MAX_NAME_GAP).rev().map(|gap| Self::new(names.to_vec(), gap));
        charts.into_iter().find(|chart| chart.note_column + note_width <= width)
    }

    /// Creates a chart with at least `gap` columns between names.
    fn new(names: Vec<String>, gap: usize) -> Self {
        let mut lifeline_columns = Vec::with_capacity(names.len());
        let mut next_name_column = LEFT_MARGIN;
        for name in &names {
            let width = name.chars().count();
            let centred = next_name_column + width / 2;
            let lifeline = lifeline_columns
                .last()
                .map_or(centred, |last| centred.max(last + MIN_LIFELINE_SPACING));
            next_name_column = lifeline - width / 2 + width + gap;
            lifeline_columns.push(lifeline);
        }
        Self { names, lifeline_columns, note_column: next_name_column - gap + RIGHT_PADDING }
    }

    /// Renders the header, with each name above its lifeline.
    pub(crate) fn head(&self) -> String {
        let mut header = String::new();
        for (name, lifeline) in self.names.iter().zip(&self.lifeline_columns) {
            let start = lifeline - name.chars().count() / 2;
            header.extend(std::iter::repeat_n(' ', start - header.chars().count()));
            header.push_str(name);
        }
        header
    }

    /// Renders an arrow between the lifelines with indices `from` and `to`.
    pub(crate) fn row(&self, from: usize, to: usize, arrow: &Arrow<'_>) -> String {
        let mut row = self.blank_row(arrow.at);
        let from_column = self.lifeline_columns[from];
        let to_column = self.lifeline_columns[to];
        let left = from_column.min(to_column);
        let right = from_column.max(to_column);
        let middle = usize::midpoint(left, right);
        let stroke = stroke(arrow.double);
        // The first value is whether the arrow points to the right.
        match (from_column < to_column, arrow.lost) {
            (true, false) => {
                row[left + 1..right].fill(stroke);
                row[right - 1] = '>';
            }
            (false, false) => {
                row[left + 1..right].fill(stroke);
                row[left + 1] = '<';
            }
            (true, true) => {
                row[left + 1..middle + 2].fill(stroke);
                row[middle + 2] = 'x';
            }
            (false, true) => {
                row[middle - 1..right].fill(stroke);
                row[middle - 2] = 'x';
            }
        }
        row[middle] = arrow.letter.unwrap_or(stroke);
        row.into_iter().chain(arrow.note.chars()).collect()
    }

    /// Renders an event, with a marker on the lifeline with index `lifeline`, if any.
    pub(crate) fn mark(
        &self,
        lifeline: Option<usize>,
        kind: MarkKind,
        at: Timestamp,
        note: &str,
    ) -> String {
        let mut row = self.blank_row(at);
        if let Some(lifeline) = lifeline {
            row[self.lifeline_columns[lifeline]] = kind.symbol();
        }
        row.into_iter().chain(note.chars()).collect()
    }

    /// Returns a row with only the timestamp and the lifelines, up to the column at which notes
    /// start.
    fn blank_row(&self, at: Timestamp) -> Vec<char> {
        let mut row: Vec<char> = format!("{at:>TIMESTAMP_WIDTH$}").chars().collect();
        row.resize(self.note_column, ' ');
        for &lifeline in &self.lifeline_columns {
            row[lifeline] = '|';
        }
        row
    }
}

/// Renders a message without lifelines, for traces with too many participants for a chart. Names
/// are padded to `name_width` columns.
pub(crate) fn arrow_line(from: &str, to: &str, name_width: usize, arrow: &Arrow<'_>) -> String {
    let Arrow { at, letter, double: is_pstn, lost, note } = *arrow;
    let letter = letter.unwrap_or(stroke(is_pstn));
    let half_shaft = String::from_iter([stroke(is_pstn); 2]);
    let arrowhead = if lost { 'x' } else { '>' };
    format!(
        "{at:>TIMESTAMP_WIDTH$}  {from:>name_width$} {half_shaft}{letter}{half_shaft}{arrowhead} {to:name_width$}  {note}"
    )
}

/// Renders an event without lifelines, with a marker next to its `participant`, if any. Names are
/// padded to `name_width` columns.
pub(crate) fn mark_line(
    participant: Option<&str>,
    kind: MarkKind,
    name_width: usize,
    at: Timestamp,
    note: &str,
) -> String {
    let symbol = if participant.is_some() { kind.symbol() } else { ' ' };
    format!(
        "{at:>TIMESTAMP_WIDTH$}  {:>name_width$} {symbol}      {:name_width$}  {note}",
        participant.unwrap_or_default(),
        ""
    )
}

/// Returns the character of an arrow's shaft.
const fn stroke(is_pstn: bool) -> char {
    if is_pstn { '=' } else { '-' }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::base::units::Time;

    fn arrow(is_pstn: bool) -> Arrow<'static> {
        let at = Timestamp::Instant(Time::from_nanos(43_210_000_000));
        Arrow { at, letter: Some('b'), double: is_pstn, lost: false, note: "job 1" }
    }

    fn chart(names: &[&str]) -> TextChart {
        TextChart::new(names.iter().map(|&name| name.to_owned()).collect(), 1)
    }

    #[test]
    fn arrows_go_from_lifeline_to_lifeline() {
        let chart = chart(&["server14", "server15", "fax57"]);
        let rows = [
            chart.head(),
            chart.row(0, 1, &arrow(false)),
            chart.row(2, 1, &arrow(true)),
            chart.row(2, 0, &arrow(false)),
        ];
        let expected = [
            "              server14 server15  fax57",
            "00:00:43.210      |---b--->|       |    job 1",
            "00:00:43.210      |        |<==b===|    job 1",
            "00:00:43.210      |<------b--------|    job 1",
        ];
        assert_eq!(rows, expected);
    }

    #[test]
    fn lost_message_ends_in_a_cross() {
        let chart = chart(&["t0", "s0", "s1"]);
        let lost = Arrow { at: Timestamp::Step(7), lost: true, ..arrow(false) };
        let rows = [
            chart.row(0, 1, &lost),
            chart.row(2, 0, &Arrow { double: true, ..lost }),
            chart.mark(Some(1), MarkKind::News, Timestamp::Step(12), "s0 stops."),
            chart.mark(Some(0), MarkKind::Timer, Timestamp::Step(13), "The timer runs out."),
            chart.mark(None, MarkKind::News, Timestamp::Step(14), "lan11 fails."),
        ];
        let expected = [
            "      step 7   |---b-x |       |  job 1",
            "      step 7   |     x=b=======|  job 1",
            "     step 12   |       *       |  s0 stops.",
            "     step 13   o       |       |  The timer runs out.",
            "     step 14   |       |       |  lan11 fails.",
        ];
        assert_eq!(rows, expected);
        let lines = [
            arrow_line("t0", "s0", 2, &lost),
            mark_line(Some("s0"), MarkKind::News, 2, Timestamp::Step(12), "s0 stops."),
            mark_line(None, MarkKind::News, 2, Timestamp::Step(12), "lan11 fails."),
        ];
        let expected = [
            "      step 7  t0 --b--x s0  job 1",
            "     step 12  s0 *          s0 stops.",
            "     step 12                lan11 fails.",
        ];
        assert_eq!(lines, expected);
    }

    #[test]
    fn arrow_line_shows_a_message_without_lifelines() {
        let line = arrow_line("pc52", "server14", 8, &arrow(true));
        assert_eq!(line, "00:00:43.210      pc52 ==b==> server14  job 1");
    }

    proptest! {
        #[test]
        fn names_never_overlap_and_rows_have_equal_width(
            names in prop::collection::vec("[a-zö]{1,20}", 2..8),
            (from, to) in (0_usize..8, 0_usize..8),
        ) {
            let from = from % names.len();
            let to = to % names.len();
            prop_assume!(from != to);
            let chart = TextChart::new(names.clone(), 1);
            let header = chart.head();
            prop_assert_eq!(header.split_whitespace().collect::<Vec<_>>(), names);
            let row = chart.row(from, to, &arrow(false));
            prop_assert_eq!(row.chars().count(), chart.note_column + "job 1".len());
            prop_assert_eq!(row.matches(['>', '<']).count(), 1);
        }
    }
}
