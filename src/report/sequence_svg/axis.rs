//! Draws the vertical elements of a sequence chart: name boxes, lifelines (dashed where time is
//! skipped) and state bars, which show when a participant is in a call or has an outage.

use std::fmt::Write;

use super::{
    BarState, CallBar, ChartLabels, GAP_HEIGHT, Layout, NAME_BOX_WIDTH, Row, SequenceChart,
    StateBar, TOP_MARGIN,
};
use crate::report::format::escape_xml;

/// The y coordinate at which the lifelines start, below their names.
const LIFELINE_TOP: usize = TOP_MARGIN - 28;
const BAR_WIDTH: usize = 8;
/// Distance of an outage bar to the left of its lifeline.
const OUTAGE_BAR_OFFSET: usize = 14;
/// Further simultaneous calls of a lifeline share this lane.
const LAST_LANE: usize = 3;
const MIN_BAR_HEIGHT: f64 = 6.0;

/// Draws the name boxes, lifelines and state bars.
pub(super) fn draw(
    svg: &mut String,
    chart: &SequenceChart<'_>,
    labels: &ChartLabels,
    layout: &Layout,
) {
    let roles = &labels.roles;
    let box_height = if roles.is_empty() { 28 } else { 42 };
    let gaps = chart.rows.iter().zip(&layout.row_centres);
    let gaps = gaps.filter(|(row, _)| matches!(row, Row::Gap(_)));
    let gaps: Vec<_> = gaps.map(|(_, y)| (y - GAP_HEIGHT / 2, y + GAP_HEIGHT / 2)).collect();
    for (index, name) in chart.names.iter().enumerate() {
        draw_lifeline(svg, layout.lifeline_x(index), layout.lifeline_bottom, &gaps);
        let x = layout.lifeline_x(index);
        let left = layout.lifeline_x(index) - NAME_BOX_WIDTH / 2;
        // CSS classes: `card` is a name box, `b` is bold and `m` is centred.
        let _ = write!(
            svg,
            "<rect class=\"card\" x=\"{left}\" y=\"{}\" width=\"{NAME_BOX_WIDTH}\" height=\"{box_height}\" rx=\"4\"/>\n\
             <text class=\"b m\" x=\"{x}\" y=\"{}\">{}</text>\n",
            LIFELINE_TOP - 28,
            LIFELINE_TOP - 9,
            escape_xml(name),
        );
        if let Some(role) = roles.get(index) {
            let _ = writeln!(
                svg,
                "<text class=\"s m\" x=\"{x}\" y=\"{}\">{role}</text>",
                LIFELINE_TOP + 8
            );
        }
    }
    for bar in chart.bars {
        let x = layout.lifeline_x(bar.on);
        // The CSS class `out` is the hatching for outages.
        match bar.state {
            BarState::Call => draw_bar(svg, bar, "call", x - BAR_WIDTH / 2, layout),
            BarState::Broken => draw_bar(svg, bar, "out", x - OUTAGE_BAR_OFFSET, layout),
        }
    }
    for CallBar { bar, lane, is_handover } in &labels.calls {
        let left =
            layout.lifeline_x(bar.on) - BAR_WIDTH / 2 + lane.min(&LAST_LANE) * (BAR_WIDTH + 1);
        draw_bar(svg, bar, if *is_handover { "f help" } else { "call" }, left, layout);
    }
}

/// Draws a lifeline down to `bottom_y`. It is dashed within `gaps`, each a `(top, bottom)` pair.
fn draw_lifeline(svg: &mut String, x: usize, bottom_y: usize, gaps: &[(usize, usize)]) {
    let mut solid = format!("M{x},{LIFELINE_TOP}");
    let mut dashed = String::new();
    for (top, bottom) in gaps {
        let _ = write!(solid, " V{top} M{x},{bottom}");
        let _ = write!(dashed, "M{x},{top} V{bottom} ");
    }
    let _ = writeln!(svg, "<path class=\"life\" d=\"{solid} V{bottom_y}\"/>");
    if !dashed.is_empty() {
        let _ = writeln!(svg, "<path class=\"gap\" d=\"{}\"/>", dashed.trim_end());
    }
}

fn draw_bar(svg: &mut String, bar: &StateBar, class: &str, left: usize, layout: &Layout) {
    let [from_y, to_y] = [bar.from, bar.to]
        .map(|row_position| layout.row_y(row_position).min(layout.lifeline_bottom as f64));
    let height = (to_y - from_y).max(MIN_BAR_HEIGHT);
    let top = (from_y + to_y - height) / 2.0;
    let _ = writeln!(
        svg,
        "<rect class=\"{class}\" x=\"{left}\" y=\"{top:.1}\" width=\"{BAR_WIDTH}\" height=\"{height:.1}\"/>"
    );
}
