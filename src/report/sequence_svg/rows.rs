//! Draws the rows of a sequence chart: messages and other events.
//!
//! Among the CSS classes, `at` is a timestamp, `said` a message label, `news` the text of an event,
//! and `b` bold text.

use std::fmt::Write;

use super::{Arrow, ArrowEnd, Layout, NAME_BOX_WIDTH, PADDING, ROW_HEIGHT, Row, TEXT_OFFSET};
use crate::report::format::escape_xml;
use crate::report::sequence::MarkKind;

/// Half the width of the cross that marks a lost message.
const CROSS_RADIUS: usize = 6;

/// Draws all rows.
pub(super) fn draw(svg: &mut String, rows: &[Row], layout: &Layout) {
    // Slanted arrows cross other rows, so draw them first, underneath the text.
    for (row, y) in rows.iter().zip(&layout.row_centres) {
        if let Row::Arrow(arrow) = row {
            draw_slanted_arrow(svg, arrow, *y, layout);
        }
    }
    for (row, &y) in rows.iter().zip(&layout.row_centres) {
        match row {
            Row::Arrow(arrow) => {
                if let Some(at) = arrow.at {
                    draw_timestamp(svg, &at.to_string(), y, layout);
                }
                draw_message(svg, arrow, y, layout);
            }
            Row::End(at) => draw_timestamp(svg, &at.to_string(), y, layout),
            Row::Gap(text) => draw_timestamp(svg, text, y, layout),
            Row::Mark { at, on: lifeline, sign: kind, words: text } => {
                draw_timestamp(svg, &at.to_string(), y, layout);
                draw_mark(svg, *lifeline, *kind, text, y, layout);
            }
            Row::Closing(text) => {
                let (text, y) = (escape_xml(text), y + 10);
                let _ = writeln!(
                    svg,
                    "<text class=\"closing\" x=\"{PADDING}\" y=\"{y}\">{text}</text>"
                );
            }
        }
    }
}

/// Returns the CSS class for the network that carries `arrow`.
fn medium_class(arrow: &Arrow) -> &'static str {
    if arrow.pstn { "pstn" } else { "lan" }
}

/// Draws the arrow of a message that does not arrive in the row in which it is sent. Does nothing
/// for a horizontal arrow.
fn draw_slanted_arrow(svg: &mut String, arrow: &Arrow, y: usize, layout: &Layout) {
    let class = medium_class(arrow);
    let (from, to) = (layout.lifeline_x(arrow.from), layout.lifeline_x(arrow.to));
    // Halfway, the arrow could end on a third lifeline, and seem to be addressed to it.
    let half_column = layout.column_width.min(from.abs_diff(to)) / 2;
    let short_of_receiver = if to > from { to - half_column } else { to + half_column };
    let (end_x, end_y) = match arrow.end {
        ArrowEnd::Level => return,
        ArrowEnd::Arrives(row) => {
            (if to > from { to - 2 } else { to + 2 }, layout.row_centres[row])
        }
        ArrowEnd::Lost(row) => (short_of_receiver, layout.row_centres[row]),
        ArrowEnd::Open => (short_of_receiver, y + ROW_HEIGHT / 3),
    };
    let _ = writeln!(
        svg,
        "<line class=\"{class}\" x1=\"{from}\" y1=\"{y}\" x2=\"{end_x}\" y2=\"{end_y}\"/>"
    );
    match arrow.end {
        ArrowEnd::Arrives(_) => draw_arrowhead(svg, class, (from, y), (end_x, end_y)),
        ArrowEnd::Lost(_) => {
            let (left, right, top, bottom) = (
                end_x - CROSS_RADIUS,
                end_x + CROSS_RADIUS,
                end_y - CROSS_RADIUS,
                end_y + CROSS_RADIUS,
            );
            let _ = writeln!(
                svg,
                "<path class=\"cross\" d=\"M{left},{top} L{right},{bottom} M{left},{bottom} \
                 L{right},{top}\"/>"
            );
        }
        ArrowEnd::Level | ArrowEnd::Open => {}
    }
}

/// Draws the arrowhead of a line that runs from `from` to `tip`.
fn draw_arrowhead(svg: &mut String, class: &str, from: (usize, usize), tip: (usize, usize)) {
    let (x, y) = (tip.0 as f64, tip.1 as f64);
    let (dx, dy) = (x - from.0 as f64, y - from.1 as f64);
    let length = (dx * dx + dy * dy).sqrt();
    let (dx, dy) = (dx / length, dy / length);
    // The point that lies `along` pixels behind the tip and `across` pixels to the side of the
    // line.
    let point = |along: f64, across: f64| {
        format!("{:.1},{:.1}", x - along * dx - across * dy, y - along * dy + across * dx)
    };
    let _ = writeln!(
        svg,
        "<polygon class=\"{class}head\" points=\"{} {} {}\"/>",
        point(0.0, 0.0),
        point(10.0, 5.0),
        point(10.0, -5.0)
    );
}

/// Draws a timestamp or duration in the left margin.
fn draw_timestamp(svg: &mut String, text: &str, y: usize, layout: &Layout) {
    let (x, y) = (layout.left - NAME_BOX_WIDTH / 2 - TEXT_OFFSET, y + 4);
    let _ = writeln!(svg, "<text class=\"at\" x=\"{x}\" y=\"{y}\">{text}</text>");
}

/// Draws the label of a message. Also draws the arrow if it is horizontal.
fn draw_message(svg: &mut String, arrow: &Arrow, y: usize, layout: &Layout) {
    let (from, to) = (layout.lifeline_x(arrow.from), layout.lifeline_x(arrow.to));
    let class = medium_class(arrow);
    let half_width = arrow.label_width() / 2;
    // The label goes beside the sender, clear of the lifelines and bars that the arrow crosses.
    let label_x = match arrow.end {
        ArrowEnd::Level if to == from => from,
        _ if to > from => from + layout.column_width / 2,
        _ => from - layout.column_width / 2,
    };
    let label_x = label_x.clamp(half_width, (layout.width - half_width).max(half_width));
    if arrow.end == ArrowEnd::Level {
        // The base of the arrowhead is closer to the sender than its tip.
        let (tip, base) = if to > from { (to - 2, to - 12) } else { (to + 2, to + 12) };
        let _ = write!(
            svg,
            "<line class=\"{class}\" x1=\"{from}\" y1=\"{y}\" x2=\"{base}\" y2=\"{y}\"/>\n\
             <polygon class=\"{class}head\" points=\"{tip},{y} {base},{} {base},{}\"/>\n",
            y - 5,
            y + 5,
        );
    }
    let _ = writeln!(
        svg,
        "<text class=\"said\" x=\"{label_x}\" y=\"{}\"><tspan class=\"b\">{}</tspan>  {}</text>",
        y - 9,
        arrow.letter,
        escape_xml(&arrow.words),
    );
}

/// Draws the text of an event, and a marker on its `lifeline`, if any.
fn draw_mark(
    svg: &mut String,
    lifeline: Option<usize>,
    kind: MarkKind,
    text: &str,
    y: usize,
    layout: &Layout,
) {
    let x = layout.lifeline_x(lifeline.unwrap_or(0));
    if lifeline.is_some() {
        let class = match kind {
            MarkKind::News => "mark",
            MarkKind::Timer => "timer",
        };
        let _ = writeln!(svg, "<circle class=\"{class}\" cx=\"{x}\" cy=\"{y}\" r=\"4\"/>");
    }
    let (x, y, text) = (x + TEXT_OFFSET, y + 4, escape_xml(text));
    let _ = writeln!(svg, "<text class=\"news\" x=\"{x}\" y=\"{y}\">{text}</text>");
}
