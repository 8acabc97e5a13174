//! Sequence charts as pictures: SVG that stands alone, with text as text, for light and dark
//! surroundings. Knows names and letters, never what they mean.
//!
//! - `axis`: names, lifelines with the time that passes on them, and states of their parts;
//! - `rows`: messages, and what else happens.

mod axis;
mod rows;

use maud::{PreEscaped, html};

use super::chart::picture::{self, alone};
use super::sequence::Sign;
use super::words::At;

/// A chart.
#[derive(Clone, Copy, Debug)]
pub struct Drawing<'a> {
    /// What stands above it.
    pub title: &'a str,
    /// Names of the lifelines, from the left.
    pub names: &'a [String],
    /// From above.
    pub rows: &'a [Row],
    /// States of parts, in no order.
    pub bars: &'a [Bar],
}

/// A row of a chart.
#[derive(Clone, Debug, PartialEq)]
pub enum Row {
    /// A message leaves.
    Arrow(Arrow),
    /// One that left before ends here, as its arrow says.
    End(At),
    /// Something else happens.
    Mark {
        /// When.
        at: At,
        /// The number of the lifeline, from the left; none for what happens to nobody here.
        on: Option<usize>,
        /// How it is drawn.
        sign: Sign,
        /// What, in words.
        words: String,
    },
    /// So much time passes before the next row.
    Gap(String),
    /// What there is to say in the end.
    Closing(String),
}

/// A message in a chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// When it leaves, where that is known.
    pub at: Option<At>,
    /// The number of its sender's lifeline, from the left.
    pub from: usize,
    /// The number of its receiver's.
    pub to: usize,
    /// Its letter.
    pub letter: char,
    /// What it says.
    pub words: String,
    /// It goes by the public line.
    pub pstn: bool,
    /// What becomes of it.
    pub end: End,
}

impl Arrow {
    /// The width of its label, with room at both ends.
    fn label(&self) -> usize {
        (self.words.chars().count() + 3) * LETTER + 16
    }
}

/// What becomes of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// It is drawn level, whenever it arrives.
    Level,
    /// It arrives in the row of this number.
    Arrives(usize),
    /// It gets lost in the row of this number.
    Lost(usize),
    /// It is still on its way in the last row.
    Open,
}

/// How a part is for a while.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    /// It has a call.
    Call,
    /// Something of it is out of use, or all.
    Broken,
}

/// A state of a part.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Bar {
    /// The number of the lifeline, from the left.
    pub on: usize,
    /// Which.
    pub state: State,
    /// Where it begins, in rows: 2.5 lies half way between the middles of rows 2 and 3.
    pub from: f64,
    /// Where it ends.
    pub to: f64,
}

/// Room for the instants, left of the names.
const INSTANTS: usize = 76;
/// From one lifeline to the next, where no label needs more.
const COLUMN: usize = 168;
/// The most that a label gets: five lifelines fit on a usual screen then.
const WIDE_COLUMN: usize = 210;
/// Right of the last lifeline.
const RIGHT: usize = BOX / 2 + EDGE;
/// Above the first row.
const TOP: usize = 58;
/// Height of a row.
const ROW: usize = 34;
/// Height of a row in which only time passes.
const GAP: usize = 24;
/// Width of a box with a name.
const BOX: usize = 120;
/// About the width of a letter in a label.
const LETTER: usize = 6;
/// No letter in a text is wider, on average.
const WIDE_LETTER: usize = 7;
/// From a lifeline to the text of a mark on it.
const BESIDE: usize = 10;
/// Beside texts.
const EDGE: usize = 24;
/// Lifelines go on below the last row.
const TAIL: usize = 2;

/// Where everything stands.
struct Layout {
    /// The first lifeline.
    left: usize,
    /// From one lifeline to the next.
    column: usize,
    /// The middle of each row.
    middles: Vec<usize>,
    /// Where the lifelines end: above what there is to say in the end.
    lives: usize,
    /// Where the rows end.
    bottom: usize,
    width: usize,
}

impl Layout {
    fn new(drawing: &Drawing<'_>) -> Self {
        let Drawing { names, rows, .. } = drawing;
        let timeless = |row: &Row| matches!(row, Row::Arrow(Arrow { at: None, .. }));
        let instants = if rows.iter().all(timeless) { 0 } else { INSTANTS };
        let mut bottom = TOP;
        let middles = rows.iter().map(|row| {
            let height = if matches!(row, Row::Gap(_)) { GAP } else { ROW };
            bottom += height;
            bottom - height / 2
        });
        let middles = middles.collect();
        let left = EDGE + instants + BOX / 2;
        let closing = rows.iter().rev().take_while(|row| matches!(row, Row::Closing(_))).count();
        let lives = bottom - closing * ROW + TAIL;
        let labels = rows.iter().map(|row| match row {
            Row::Arrow(arrow) => arrow.label(),
            _ => 0,
        });
        let column = labels.fold(COLUMN, usize::max).min(WIDE_COLUMN);
        let layout = Self { left, column, middles, lives, bottom, width: 0 };
        let base = layout.lifeline(names.len().max(2) - 1) + RIGHT;
        let width = rows.iter().map(|row| layout.room(row)).fold(base, usize::max);
        Self { width, ..layout }
    }

    fn lifeline(&self, number: usize) -> usize {
        self.left + number * self.column
    }

    /// Where something stands that is so many rows from the first, between two of them too.
    fn height_of(&self, rows: f64) -> f64 {
        let Some(last) = self.middles.len().checked_sub(1) else { return TOP as f64 };
        let above = (rows.max(0.0) as usize).min(last);
        let y = self.middles[above] as f64;
        let next = self.middles.get(above + 1).filter(|_| rows >= 0.0);
        y + (rows - above as f64) * next.map_or(ROW as f64, |next| *next as f64 - y)
    }

    /// The width that a row's text needs.
    fn room(&self, row: &Row) -> usize {
        let wide = |words: &str| words.chars().count() * WIDE_LETTER + EDGE;
        match row {
            Row::Arrow(arrow) => wide(&arrow.words),
            Row::End(_) | Row::Gap(_) => 0,
            Row::Mark { on, words, .. } => self.lifeline(on.unwrap_or(0)) + BESIDE + wide(words),
            Row::Closing(words) => EDGE + wide(words),
        }
    }
}

/// A chart as a picture.
pub fn draw(drawing: &Drawing<'_>) -> String {
    let layout = Layout::new(drawing);
    let mut svg = String::new();
    axis::draw(&mut svg, drawing, &layout);
    rows::draw(&mut svg, drawing.rows, &layout);
    let text = format!("{}: sequence chart", drawing.title);
    let size = [layout.width, layout.bottom + TAIL].map(|length| length as i32);
    alone(&text, drawing.title, &legend(&svg), size, true, &PreEscaped(svg))
}

/// What the signs mean that are in these charts.
pub(crate) fn legend(charts: &str) -> Vec<picture::Sign> {
    use picture::Sign;
    let way = |class: &str| html! { path.(class) d="M0 4.5h14" {} };
    let timer = html! { circle.timer r="4" {} };
    let signs = [
        ("lan", Sign::new(way("lan"), "over the LAN")),
        ("pstn", Sign::new(way("pstn"), "over the PSTN")),
        ("call", Sign::face("work", "in a call")),
        ("out", Sign::broken("down or partly failed")),
        ("timer", Sign::centred(&timer, "timeout")),
    ];
    let is_there = |class: &str| charts.contains(&format!("class=\"{class}\""));
    signs.into_iter().filter(|(class, _)| is_there(class)).map(|(_, sign)| sign).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::units::Time;

    fn arrow(from: usize, to: usize, pstn: bool, end: End) -> Row {
        let at = Some(At::Instant(Time::from_nanos(43_210_000_000)));
        let words = "memory none".to_owned();
        Row::Arrow(Arrow { at, from, to, letter: 'b', words, pstn, end })
    }

    fn mark(step: u32, on: Option<usize>, sign: Sign, words: &str) -> Row {
        Row::Mark { at: At::Step(step), on, sign, words: words.to_owned() }
    }

    fn drawn(title: &str, rows: &[Row], bars: &[Bar]) -> String {
        let names: Vec<_> = ["server14", "server15"].map(str::to_owned).into();
        draw(&Drawing { title, names: &names, rows, bars })
    }

    /// The values of an attribute of all elements of a class.
    fn values(svg: &str, class: &str, attribute: &str) -> Vec<String> {
        let elements = svg.split('<').filter(|it| it.contains(&format!("class=\"{class}\"")));
        let value = |it: &str| {
            it.split(&format!(" {attribute}=\"")).nth(1)?.split('"').next().map(str::to_owned)
        };
        elements.filter_map(value).collect()
    }

    #[test]
    fn every_message_is_drawn_with_its_way_letter_and_words() {
        let svg =
            drawn("Two", &[arrow(0, 1, false, End::Level), arrow(1, 0, true, End::Level)], &[]);
        assert_eq!(svg.matches("class=\"said\"").count(), 2);
        assert_eq!(svg.matches("class=\"lanhead\"").count(), 1);
        assert_eq!(svg.matches("class=\"pstnhead\"").count(), 1);
        assert!(svg.contains(">b</tspan>  memory none<"));
        assert!(svg.contains("00:00:43.210"));
        assert_eq!(svg.matches(" by the ").count(), 0);
        assert_eq!(svg.matches(">over the ").count(), 2, "the legend says what there is: {svg}");
    }

    #[test]
    fn what_arrives_later_or_never_is_drawn_so() {
        let rows = [
            arrow(0, 1, false, End::Arrives(2)),
            arrow(1, 0, false, End::Lost(3)),
            Row::End(At::Step(2)),
            Row::End(At::Step(3)),
            arrow(0, 1, true, End::Open),
            mark(4, Some(1), Sign::News, "s1 stops."),
            Row::Closing("A law is broken.".to_owned()),
        ];
        let svg = drawn("Two", &rows, &[]);
        assert_eq!(svg.matches("class=\"lanhead\"").count(), 1);
        assert_eq!(svg.matches("class=\"pstnhead\"").count(), 0);
        assert_eq!(svg.matches("class=\"cross\"").count(), 1);
        assert_eq!(svg.matches("class=\"mark\"").count(), 1);
        assert!(svg.contains(">step 3<") && svg.contains(">s1 stops.<"), "{svg}");
        assert!(svg.contains(">A law is broken.<"), "{svg}");
    }

    #[test]
    fn timers_are_open_marks_and_what_happens_to_nobody_has_none() {
        let rows = [
            mark(1, Some(1), Sign::Timer, "The timer runs out."),
            mark(2, None, Sign::News, "lan11 fails."),
        ];
        let svg = drawn("Two", &rows, &[]);
        assert_eq!(values(&svg, "timer", "cx"), ["328"]);
        assert_eq!(svg.matches("class=\"mark\"").count(), 0);
        assert!(svg.contains(">lan11 fails.<") && svg.contains(">timeout<"), "{svg}");
    }

    #[test]
    fn where_time_passes_lifelines_are_dashed_and_it_is_said_how_much() {
        let row = || arrow(0, 1, false, End::Level);
        let without = drawn("Two", &[row(), row()], &[]);
        assert_eq!(without.matches("class=\"gap\"").count(), 0);
        let svg = drawn("Two", &[row(), Row::Gap("1 min 32 s".to_owned()), row()], &[]);
        assert!(svg.contains(">1 min 32 s</text>"), "{svg}");
        assert_eq!(values(&svg, "gap", "d"), ["M160,92 V116", "M328,92 V116"]);
        assert_eq!(values(&svg, "life", "d")[0], "M160,30 V92 M160,116 V152");
        let heads = [without, svg].map(|svg| values(&svg, "lan", "y1")[1].parse::<usize>());
        assert_eq!(heads, [Ok(109), Ok(133)], "the gap takes a short row");
    }

    #[test]
    fn states_are_bars_from_where_they_begin_to_where_they_end() {
        let row = || arrow(0, 1, false, End::Level);
        let bars = [
            Bar { on: 0, state: State::Call, from: 0.0, to: 1.0 },
            Bar { on: 1, state: State::Broken, from: -0.5, to: 0.5 },
            Bar { on: 1, state: State::Call, from: 1.0, to: 1.0 },
        ];
        let svg = drawn("Two", &[row(), row()], &bars);
        let calls = ["x", "y", "height"].map(|it| values(&svg, "call", it)[..2].join(" "));
        assert_eq!(calls, ["156 324", "75.0 106.0", "34.0 6.0"], "short ones are seen, too");
        let broken = "<rect class=\"out\" x=\"314\" y=\"58.0\" width=\"8\" height=\"34.0\"/>";
        assert!(svg.contains(broken), "{svg}");
        assert!(svg.contains(">in a call<") && svg.contains(">down or partly failed<"));
        let none = drawn("Two", &[row()], &[]);
        assert!(!none.contains(">in a call<") && !none.contains(">out of order"));
    }

    #[test]
    fn a_chart_without_times_leaves_no_room_for_them() {
        let Row::Arrow(timed) = arrow(0, 1, false, End::Level) else { return };
        let svg = drawn("Two", &[Row::Arrow(Arrow { at: None, ..timed })], &[]);
        assert_eq!(svg.matches("class=\"at\"").count(), 0);
        assert_eq!(values(&svg, "lan", "x1")[0], "84");
    }

    #[test]
    fn a_picture_is_wide_enough_for_its_texts() {
        let words = "word ".repeat(40);
        let length = words.len() * WIDE_LETTER;
        let width = |row: Row| {
            let svg = drawn("Two", &[row], &[]);
            let width = svg.split("width=\"").nth(1).and_then(|rest| rest.split('"').next());
            width.and_then(|width| width.parse::<usize>().ok()).expect("a width")
        };
        assert!(width(Row::Closing(words.clone())) > EDGE + length);
        assert!(width(mark(1, Some(1), Sign::News, &words)) > 328 + BESIDE + length);
    }

    #[test]
    fn markup_in_a_title_is_text() {
        let svg = drawn("a < b & \"c\"", &[], &[]);
        assert!(svg.contains("a &lt; b &amp; &quot;c&quot;"));
    }
}
