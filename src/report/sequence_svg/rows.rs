//! Draws the rows of a sequence chart: messages and other events.
//!
//! Among the CSS classes, `at` is a timestamp, `said` a message label, `news` the text of an event,
//! and `b` bold text.

use std::fmt::Write;

use super::{
    Arrow, ArrowEnd, ChartLabels, Layout, NAME_BOX_WIDTH, PADDING, ROW_HEIGHT, Row, TEXT_OFFSET,
};
use crate::report::format::escape_xml;
use crate::report::sequence::MarkKind;

/// Half the width of the cross that marks a lost message.
const CROSS_RADIUS: usize = 6;

/// The CSS classes of the colours that faxes take in turn. Orange is kept for handovers.
const JOB_COLOURS: [&str; 4] = ["slow", "work", "good", "other"];

/// Draws all rows. If there are several faxes, each arrow has the number and the colour of its own.
pub(super) fn draw(svg: &mut String, rows: &[Row], labels: &ChartLabels, layout: &Layout) {
    // Slanted arrows cross other rows, so draw all arrows first, underneath the text.
    let has_several_faxes = labels.has_several_faxes();
    let mut arrow_labels = labels.arrows.iter();
    for (row, &y) in rows.iter().zip(&layout.row_centres) {
        let Row::Arrow(arrow) = row else { continue };
        let label = arrow_labels.next().cloned().unwrap_or_default();
        let shown_job = if has_several_faxes { label.job } else { None };
        let colour = match shown_job {
            _ if label.is_handover => "help",
            Some(job) => JOB_COLOURS[job as usize % JOB_COLOURS.len()],
            None => {
                draw_arrow(svg, arrow, y, layout);
                continue;
            }
        };
        let _ = write!(svg, "<g class=\"fax {colour}\">");
        if label.is_handover && arrow.end == ArrowEnd::Level {
            draw_highlight(svg, arrow, y, layout);
        }
        draw_arrow(svg, arrow, y, layout);
        if let Some(job) = shown_job {
            draw_job_number(svg, job, layout.lifeline_x(arrow.from), y);
        }
        svg.push_str("</g>\n");
    }
    for (row, &y) in rows.iter().zip(&layout.row_centres) {
        match row {
            Row::Arrow(arrow) => {
                if let Some(at) = arrow.at {
                    draw_timestamp(svg, &at.to_string(), y, layout);
                }
                draw_label(svg, arrow, y, layout);
            }
            Row::End(at) => draw_timestamp(svg, &at.to_string(), y, layout),
            Row::Gap(text) => draw_timestamp(svg, text, y, layout),
            Row::Mark { at, on: lifeline, sign: kind, words: text } => {
                draw_timestamp(svg, &at.to_string(), y, layout);
                draw_mark(svg, *lifeline, *kind, text, y, layout);
            }
            Row::Closing(text) => {
                let text = escape_xml(text);
                let y = y + 10;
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

/// Draws a band behind a level `arrow`, so that it also stands out without colour.
fn draw_highlight(svg: &mut String, arrow: &Arrow, y: usize, layout: &Layout) {
    let from = layout.lifeline_x(arrow.from);
    let to = layout.lifeline_x(arrow.to);
    let _ = write!(
        svg,
        "<path class=\"l\" stroke-width=\"10\" opacity=\".3\" d=\"M{from},{y} H{to}\"/>"
    );
}

/// Draws the number of a fax at the start of its arrow, and below the arrow's label.
fn draw_job_number(svg: &mut String, job: u32, x: usize, y: usize) {
    let width = 10 + job.to_string().len() * 8;
    let _ = write!(
        svg,
        "<rect class=\"job\" x=\"{}\" y=\"{}\" width=\"{width}\" height=\"16\" rx=\"8\"/>\
         <text class=\"b m\" x=\"{x}\" y=\"{}\">{job}</text>",
        x - width / 2,
        y - 5,
        y + 7
    );
}

/// Draws the arrow of a message. It is slanted unless it arrives in the row in which it is sent.
fn draw_arrow(svg: &mut String, arrow: &Arrow, y: usize, layout: &Layout) {
    let class = medium_class(arrow);
    let from = layout.lifeline_x(arrow.from);
    let to = layout.lifeline_x(arrow.to);
    // Halfway, the arrow could end on a third lifeline, and seem to be addressed to it.
    let half_column = layout.column_width.min(from.abs_diff(to)) / 2;
    let short_of_receiver = if to > from { to - half_column } else { to + half_column };
    let (end_x, end_y) = match arrow.end {
        ArrowEnd::Level => return draw_level_arrow(svg, class, [from, to], y),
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
            let left = end_x - CROSS_RADIUS;
            let right = end_x + CROSS_RADIUS;
            let top = end_y - CROSS_RADIUS;
            let bottom = end_y + CROSS_RADIUS;
            let _ = writeln!(
                svg,
                "<path class=\"cross\" d=\"M{left},{top} L{right},{bottom} M{left},{bottom} \
                 L{right},{top}\"/>"
            );
        }
        ArrowEnd::Level | ArrowEnd::Open => {}
    }
}

fn draw_level_arrow(svg: &mut String, class: &str, [from, to]: [usize; 2], y: usize) {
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

/// Draws the arrowhead of a line that runs from `from` to `tip`.
fn draw_arrowhead(svg: &mut String, class: &str, from: (usize, usize), tip: (usize, usize)) {
    let x = tip.0 as f64;
    let y = tip.1 as f64;
    let dx = x - from.0 as f64;
    let dy = y - from.1 as f64;
    let length = (dx * dx + dy * dy).sqrt();
    let dx = dx / length;
    let dy = dy / length;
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
    let x = layout.left - NAME_BOX_WIDTH / 2 - TEXT_OFFSET;
    let y = y + 4;
    let _ = writeln!(svg, "<text class=\"at\" x=\"{x}\" y=\"{y}\">{text}</text>");
}

/// Draws the label of a message.
fn draw_label(svg: &mut String, arrow: &Arrow, y: usize, layout: &Layout) {
    let from = layout.lifeline_x(arrow.from);
    let to = layout.lifeline_x(arrow.to);
    let half_width = arrow.label_width() / 2;
    // The label goes beside the sender, clear of the lifelines and bars that the arrow crosses.
    // A label that is wider than its column starts at the left lifeline, so that no bar hides its letter.
    let offset = half_width.max(layout.column_width / 2);
    let label_x = match arrow.end {
        ArrowEnd::Level if to == from => from,
        _ if to > from => from + offset,
        _ => from - layout.column_width + offset,
    };
    let label_x = label_x.clamp(half_width, (layout.width - half_width).max(half_width));
    let letter =
        arrow.letter.map_or_default(|letter| format!("<tspan class=\"b\">{letter}</tspan>  "));
    let _ = writeln!(
        svg,
        "<text class=\"said\" x=\"{label_x}\" y=\"{}\">{letter}{}</text>",
        y - 9,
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
    let (x, class) = if layout.is_text_on_left(lifeline.unwrap_or(0), text) {
        (x - 2 * TEXT_OFFSET, "news e")
    } else {
        (x + TEXT_OFFSET, "news")
    };
    let y = y + 4;
    let text = escape_xml(text);
    let _ = writeln!(svg, "<text class=\"{class}\" x=\"{x}\" y=\"{y}\">{text}</text>");
}
