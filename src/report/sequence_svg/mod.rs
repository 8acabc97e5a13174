//! Renders sequence charts as standalone SVG, with selectable text and support for light and dark
//! themes.
//!
//! - `axis`: name boxes, lifelines and state bars (the periods of calls and outages).
//! - `rows`: messages and other events.
//! - `labels`: the additions to a [`SequenceChart`], such as notes on what a server has found.

mod axis;
mod labels;
mod rows;

use maud::{Html, html};

pub(crate) use self::labels::{ArrowLabel, CallBar, ChartLabels, Note, NoteTone, Tint};
use super::chart::size::Size;
use super::chart::svg::{self, SvgChart};
use super::format::{Timestamp, display_width};
use super::sequence::MarkKind;

/// The contents of a sequence chart.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SequenceChart<'a> {
    /// The title above the chart.
    pub title: &'a str,
    /// The names of the lifelines, from left to right.
    pub names: &'a [String],
    /// The rows, from top to bottom.
    pub rows: &'a [Row],
    /// The state bars, in any order.
    pub bars: &'a [StateBar],
}

/// A row of a chart.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Row {
    /// A message is sent.
    Arrow(Arrow),
    /// A message from an earlier row arrives or is lost at this time. That message's [`Arrow::end`]
    /// holds the index of this row.
    End(Timestamp),
    /// An event other than a message.
    Mark {
        /// The time of the event.
        at: Timestamp,
        /// The index of the lifeline, or `None` if the event concerns no participant in the chart.
        on: Option<usize>,
        /// The kind of marker to draw.
        sign: MarkKind,
        /// A description of the event.
        words: String,
    },
    /// Skipped time before the next row, as a formatted duration.
    Gap(String),
    /// A closing remark below the chart.
    Closing(String),
}

/// A message in a chart.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Arrow {
    /// The send time, if known.
    pub at: Option<Timestamp>,
    /// The index of the sender's lifeline.
    pub from: usize,
    /// The index of the receiver's lifeline.
    pub to: usize,
    /// The single letter that abbreviates the message type in traces.
    pub letter: Option<char>,
    /// The label that describes the message.
    pub words: String,
    /// Whether the message is sent over the PSTN.
    pub pstn: bool,
    /// Where and how the arrow ends.
    pub end: ArrowEnd,
}

impl Arrow {
    /// Returns the estimated width of the label, including padding at both ends.
    fn label_width(&self) -> usize {
        // The three extra characters are the message's letter and the two spaces after it.
        (display_width(&self.words) + 3) * LABEL_CHAR_WIDTH + 16
    }
}

/// Where and how the arrow of a message ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ArrowEnd {
    /// The arrow is horizontal, regardless of when the message arrives.
    Level,
    /// The message arrives in the row with this index.
    Arrives(usize),
    /// The message is lost in the row with this index.
    Lost(usize),
    /// The message is still in transit when the chart ends.
    Open,
}

/// The state of a participant that a bar shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum BarState {
    /// The participant is in a call.
    Call,
    /// The participant is down, or one of its components has failed.
    Broken,
}

/// A period during which a participant is in some state.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct StateBar {
    /// The index of the participant's lifeline.
    pub on: usize,
    /// The state shown.
    pub state: BarState,
    /// The start, in rows: 2.5 is halfway between the centres of rows 2 and 3.
    pub from: f64,
    /// The end, in rows.
    pub to: f64,
}

/// Width of the timestamp column, left of the name boxes. All lengths here are in pixels.
const TIMESTAMP_WIDTH: usize = 76;
/// Distance between lifelines, unless a label needs more, or the page has less.
const MIN_COLUMN_WIDTH: usize = 168;
/// Maximum distance between lifelines.
const MAX_COLUMN_WIDTH: usize = 210;
/// The width of a page's contents in a window of 1,200 pixels. Lifelines move closer to fit it.
const PAGE_WIDTH: usize = 1_110;
/// Space to the right of the last lifeline.
const RIGHT_MARGIN: usize = NAME_BOX_WIDTH / 2 + PADDING;
/// Space above the first row.
const TOP_MARGIN: usize = 58;
const ROW_HEIGHT: usize = 34;
/// Height of a [`Row::Gap`].
const GAP_HEIGHT: usize = 24;
/// Extra height of a row whose arrow has a note.
const NOTE_HEIGHT: usize = 28;
/// Width of the margin for the numbers of paragraphs.
const PARAGRAPH_WIDTH: usize = 44;
const NAME_BOX_WIDTH: usize = 120;
/// Approximate width of a character in an arrow's label.
const LABEL_CHAR_WIDTH: usize = 6;
/// Width of a character in a name, which a phone enlarges.
const NAME_CHAR_WIDTH: usize = 15;
/// Upper bound on the mean character width of any text.
const MAX_CHAR_WIDTH: usize = 7;
/// Distance from a lifeline to the text of a marker on it.
const TEXT_OFFSET: usize = 10;
/// Space between text and the edge of the image.
const PADDING: usize = 24;
/// Length by which lifelines extend below the last row.
const LIFELINE_TAIL: usize = 2;

/// The coordinates of a chart's elements, in pixels.
struct Layout {
    /// The x coordinate of the first lifeline.
    left: usize,
    /// The distance between adjacent lifelines.
    column_width: usize,
    /// The y coordinate of each row's centre.
    row_centres: Vec<usize>,
    /// The y coordinate at which the lifelines end, above any closing remarks.
    lifeline_bottom: usize,
    /// The y coordinate of the bottom of the last row.
    bottom: usize,
    width: usize,
}

impl Layout {
    fn new(chart: &SequenceChart<'_>, labels: &ChartLabels) -> Self {
        let SequenceChart { names, rows, .. } = chart;
        let is_untimed = |row: &Row| matches!(row, Row::Arrow(Arrow { at: None, .. }));
        let timestamp_width = if rows.iter().all(is_untimed) { 0 } else { TIMESTAMP_WIDTH };
        let mut bottom = TOP_MARGIN;
        let mut arrow_labels = labels.arrows.iter();
        let row_centres = rows.iter().map(|row| {
            if matches!(row, Row::Arrow(_))
                && arrow_labels.next().is_some_and(|label| label.note.is_some())
            {
                bottom += NOTE_HEIGHT;
            }
            let height = if matches!(row, Row::Gap(_)) { GAP_HEIGHT } else { ROW_HEIGHT };
            bottom += height;
            bottom - height / 2
        });
        let row_centres = row_centres.collect();
        let left = PADDING + timestamp_width + NAME_BOX_WIDTH / 2;
        let closing_rows =
            rows.iter().rev().take_while(|row| matches!(row, Row::Closing(_))).count();
        let lifeline_bottom = bottom - closing_rows * ROW_HEIGHT + LIFELINE_TAIL;
        let label_widths = rows.iter().map(|row| match row {
            Row::Arrow(arrow) => arrow.label_width(),
            _ => 0,
        });
        let column_width = label_widths.fold(MIN_COLUMN_WIDTH, usize::max).min(MAX_COLUMN_WIDTH);
        let longest_name = names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
        let narrowest = (longest_name * NAME_CHAR_WIDTH).max(NAME_BOX_WIDTH + 3);
        let right_margin = RIGHT_MARGIN + if labels.has_paragraphs() { PARAGRAPH_WIDTH } else { 0 };
        let available = (PAGE_WIDTH - left - right_margin) / (names.len().max(2) - 1);
        let column_width = column_width.min(available.max(narrowest));
        let layout = Self { left, column_width, row_centres, lifeline_bottom, bottom, width: 0 };
        let lifelines_width = layout.lifeline_x(names.len().max(2) - 1) + right_margin;
        let width =
            rows.iter().map(|row| layout.required_width(row)).fold(lifelines_width, usize::max);
        Self { width, ..layout }
    }

    fn lifeline_x(&self, index: usize) -> usize {
        self.left + index * self.column_width
    }

    /// Returns the y coordinate of `position`, a fractional row index, by interpolating between row
    /// centres.
    fn row_y(&self, position: f64) -> f64 {
        let Some(last) = self.row_centres.len().checked_sub(1) else { return TOP_MARGIN as f64 };
        let row_above = (position.max(0.0) as usize).min(last);
        let y = self.row_centres[row_above] as f64;
        let next_centre = self.row_centres.get(row_above + 1).filter(|_| position >= 0.0);
        y + (position - row_above as f64)
            * next_centre.map_or(ROW_HEIGHT as f64, |next_centre| *next_centre as f64 - y)
    }

    /// Returns whether the `text` of a marker fits the page only to the left of its `lifeline`.
    fn is_text_on_left(&self, lifeline: usize, text: &str) -> bool {
        let x = self.lifeline_x(lifeline);
        let width = text_width(text);
        x + TEXT_OFFSET + width > PAGE_WIDTH && width <= x + NAME_BOX_WIDTH / 2 - self.left
    }

    /// Returns the image width that the text of `row` needs.
    fn required_width(&self, row: &Row) -> usize {
        match row {
            Row::Arrow(arrow) => text_width(&arrow.words),
            Row::End(_) | Row::Gap(_) => 0,
            Row::Mark { on, words: text, .. } if self.is_text_on_left(on.unwrap_or(0), text) => 0,
            Row::Mark { on, words: text, .. } => {
                self.lifeline_x(on.unwrap_or(0)) + TEXT_OFFSET + text_width(text)
            }
            Row::Closing(text) => PADDING + text_width(text),
        }
    }
}

fn text_width(text: &str) -> usize {
    display_width(text) * MAX_CHAR_WIDTH + PADDING
}

/// Renders a chart with its `labels` as an SVG document.
pub(crate) fn draw_labelled(chart: &SequenceChart<'_>, labels: &ChartLabels) -> String {
    let layout = Layout::new(chart, labels);
    let mut svg = String::new();
    labels.draw_tints(&mut svg, &layout);
    axis::draw(&mut svg, chart, labels, &layout);
    rows::draw(&mut svg, chart.rows, labels, &layout);
    labels.draw_notes_and_paragraphs(&mut svg, chart.rows, &layout);
    SvgChart {
        title: chart.title.to_owned(),
        alt_text: format!("{}: sequence chart", chart.title),
        legend: legend(&svg),
        width: Some(layout.width as i32),
        height: (layout.bottom + LIFELINE_TAIL) as i32,
        body: Html::from_already_escaped(svg),
        values: Vec::new(),
    }
    .to_svg(Size::SCREEN)
}

/// Returns whether a page must shrink `chart`, a document from [`draw_labelled`].
pub(super) fn is_wider_than_page(chart: &str) -> bool {
    let view_box = chart.split_once("viewBox=\"0 0 ").unwrap_or_default().1;
    view_box.split(' ').next().and_then(|width| width.parse().ok()) > Some(PAGE_WIDTH)
}

/// Renders the `document` of a sequence chart for a page, with its legend and a switch that enlarges it.
pub(crate) fn to_html(document: &str) -> Html {
    html! {
        (svg::render_legend(&legend(document)))
        label.enlarge.shrunk[is_wider_than_page(document)] { input type="checkbox"; " Enlarge" }
        div.wide { (svg::inline_svg(document)) }
    }
}

/// Returns legend entries for the symbols that occur in `markup`, the SVG of one or more charts.
pub(crate) fn legend(markup: &str) -> Vec<svg::LegendEntry> {
    use svg::LegendEntry;
    let line_sample = |class: &str| html! { path.(class) d="M0 4.5h14" {} };
    let timer = html! { circle.timer r="4" {} };
    // Each entry is paired with the CSS class of the elements that it explains.
    let entries = [
        ("lan", LegendEntry::new(line_sample("lan"), "over the LAN")),
        ("pstn", LegendEntry::new(line_sample("pstn"), "over the PSTN")),
        ("call", LegendEntry::swatch("work", "in a call")),
        ("fax help", LegendEntry::swatch("help", "handover to a peer")),
        ("out", LegendEntry::hatched("down or partly failed")),
        ("timer", LegendEntry::centred(&timer, "timeout")),
        (
            "job",
            LegendEntry::new(
                html! { rect.l.ink width="14" height="9" rx="4.5" {} },
                "number of the fax",
            ),
        ),
    ];
    let is_used = |class: &str| markup.contains(&format!("class=\"{class}\""));
    entries.into_iter().filter(|(class, _)| is_used(class)).map(|(_, entry)| entry).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::units::Time;

    fn arrow(from: usize, to: usize, pstn: bool, end: ArrowEnd) -> Row {
        let at = Some(Timestamp::Instant(Time::from_nanos(43_210_000_000)));
        let words = "memory none".to_owned();
        Row::Arrow(Arrow { at, from, to, letter: Some('b'), words, pstn, end })
    }

    fn mark(step: u32, on: Option<usize>, sign: MarkKind, words: &str) -> Row {
        Row::Mark { at: Timestamp::Step(step), on, sign, words: words.to_owned() }
    }

    fn render(title: &str, rows: &[Row], bars: &[StateBar]) -> String {
        let names: Vec<_> = ["server14", "server15"].map(str::to_owned).into();
        draw_labelled(&SequenceChart { title, names: &names, rows, bars }, &ChartLabels::default())
    }

    /// Returns the values of `attribute` for all elements of `class`.
    fn attribute_values(svg: &str, class: &str, attribute: &str) -> Vec<String> {
        let elements =
            svg.split('<').filter(|element| element.contains(&format!("class=\"{class}\"")));
        let value = |element: &str| {
            element.split(&format!(" {attribute}=\"")).nth(1)?.split('"').next().map(str::to_owned)
        };
        elements.filter_map(value).collect()
    }

    #[test]
    fn messages_show_medium_letter_and_label() {
        let svg = render(
            "Two",
            &[arrow(0, 1, false, ArrowEnd::Level), arrow(1, 0, true, ArrowEnd::Level)],
            &[],
        );
        // `said` is a message label. `lanhead` and `pstnhead` are arrowheads.
        assert_eq!(svg.matches("class=\"said\"").count(), 2);
        assert_eq!(svg.matches("class=\"lanhead\"").count(), 1);
        assert_eq!(svg.matches("class=\"pstnhead\"").count(), 1);
        assert!(svg.contains(">b</tspan>  memory none<"));
        assert!(svg.contains("00:00:43.210"));
        assert_eq!(svg.matches(" by the ").count(), 0);
        assert_eq!(svg.matches(">over the ").count(), 2, "the legend lists both media: {svg}");
    }

    #[test]
    fn delayed_lost_and_pending_messages_are_distinguished() {
        let rows = [
            arrow(0, 1, false, ArrowEnd::Arrives(2)),
            arrow(1, 0, false, ArrowEnd::Lost(3)),
            Row::End(Timestamp::Step(2)),
            Row::End(Timestamp::Step(3)),
            arrow(0, 1, true, ArrowEnd::Open),
            mark(4, Some(1), MarkKind::News, "s1 stops."),
            Row::Closing("A law is broken.".to_owned()),
        ];
        let svg = render("Two", &rows, &[]);
        assert_eq!(svg.matches("class=\"lanhead\"").count(), 1);
        assert_eq!(svg.matches("class=\"pstnhead\"").count(), 0);
        assert_eq!(svg.matches("class=\"cross\"").count(), 1);
        assert_eq!(svg.matches("class=\"mark\"").count(), 1);
        assert!(svg.contains(">step 3<") && svg.contains(">s1 stops.<"), "{svg}");
        assert!(svg.contains(">A law is broken.<"), "{svg}");
    }

    #[test]
    fn timers_are_hollow_markers_and_global_events_have_none() {
        let rows = [
            mark(1, Some(1), MarkKind::Timer, "The timer runs out."),
            mark(2, None, MarkKind::News, "lan11 fails."),
        ];
        let svg = render("Two", &rows, &[]);
        // 328 is the x coordinate of the second lifeline.
        assert_eq!(attribute_values(&svg, "timer", "cx"), ["328"]);
        assert_eq!(svg.matches("class=\"mark\"").count(), 0);
        assert!(svg.contains(">lan11 fails.<") && svg.contains(">timeout<"), "{svg}");
    }

    #[test]
    fn time_gaps_are_dashed_and_labelled() {
        let row = || arrow(0, 1, false, ArrowEnd::Level);
        let without_gap = render("Two", &[row(), row()], &[]);
        assert_eq!(without_gap.matches("class=\"gap\"").count(), 0);
        let svg = render("Two", &[row(), Row::Gap("1 min 32 s".to_owned()), row()], &[]);
        assert!(svg.contains(">1 min 32 s</text>"), "{svg}");
        // The lifelines are at x = 160 and x = 328, and the gap runs from y = 92 to y = 116.
        assert_eq!(attribute_values(&svg, "gap", "d"), ["M160,92 V116", "M328,92 V116"]);
        assert_eq!(attribute_values(&svg, "life", "d")[0], "M160,30 V92 M160,116 V152");
        let second_arrow_ys =
            [without_gap, svg].map(|svg| attribute_values(&svg, "lan", "y1")[1].parse::<usize>());
        assert_eq!(second_arrow_ys, [Ok(109), Ok(133)], "the gap takes a short row");
    }

    #[test]
    fn state_bars_span_their_rows() {
        let row = || arrow(0, 1, false, ArrowEnd::Level);
        let bars = [
            StateBar { on: 0, state: BarState::Call, from: 0.0, to: 1.0 },
            StateBar { on: 1, state: BarState::Broken, from: -0.5, to: 0.5 },
            StateBar { on: 1, state: BarState::Call, from: 1.0, to: 1.0 },
        ];
        let svg = render("Two", &[row(), row()], &bars);
        // The x, y and height of the two call bars.
        let call_bar_geometry =
            ["x", "y", "height"].map(|it| attribute_values(&svg, "call", it)[..2].join(" "));
        assert_eq!(
            call_bar_geometry,
            ["156 324", "75.0 106.0", "34.0 6.0"],
            "short bars get the minimum height"
        );
        let outage_bar = "<rect class=\"out\" x=\"314\" y=\"58.0\" width=\"8\" height=\"34.0\"/>";
        assert!(svg.contains(outage_bar), "{svg}");
        assert!(svg.contains(">in a call<") && svg.contains(">down or partly failed<"));
        let without_bars = render("Two", &[row()], &[]);
        assert!(!without_bars.contains(">in a call<"));
        assert!(!without_bars.contains(">down or partly failed<"));
    }

    #[test]
    fn untimed_chart_has_no_timestamp_column() {
        let Row::Arrow(timed) = arrow(0, 1, false, ArrowEnd::Level) else { return };
        let svg = render("Two", &[Row::Arrow(Arrow { at: None, ..timed })], &[]);
        assert_eq!(svg.matches("class=\"at\"").count(), 0);
        // With the timestamp column, the first lifeline would be at x = 160.
        assert_eq!(attribute_values(&svg, "lan", "x1")[0], "84");
    }

    #[test]
    fn image_is_wide_enough_for_its_text() {
        let text = "word ".repeat(40);
        let text_width = text.len() * MAX_CHAR_WIDTH;
        let image_width = |row: Row| {
            let svg = render("Two", &[row], &[]);
            let image_width = svg.split("width=\"").nth(1).and_then(|rest| rest.split('"').next());
            image_width
                .and_then(|image_width| image_width.parse::<usize>().ok())
                .expect("the SVG has a numeric width")
        };
        assert!(image_width(Row::Closing(text.clone())) > PADDING + text_width);
        // 328 is the x coordinate of the second lifeline.
        assert!(
            image_width(mark(1, Some(1), MarkKind::News, &text)) > 328 + TEXT_OFFSET + text_width
        );
    }

    #[test]
    fn markup_in_the_title_is_escaped() {
        let svg = render("a < b & \"c\"", &[], &[]);
        assert!(svg.contains("a &lt; b &amp; &quot;c&quot;"));
    }
}
