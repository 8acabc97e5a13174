//! A forest plot: groups of rows, each showing a value as a dot with its confidence interval.

use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, VPos};

use super::Size;
use crate::report::chart::axis::{linear_ticks, tick_labels};
use crate::report::chart::plotting::{
    DRAWING_CANNOT_FAIL, GRID, INK, LINE_HEIGHT, PALE, SERIES_COLOURS, draw_text_lines, line_style,
    render_svg, scaled, text_style, text_width, wrap_to_width,
};

#[doc(hidden)]
#[deprecated]
pub use crate::compat::report_figure_intervals::*;

/// One row of the plot: a value with its confidence interval.
#[derive(Clone, Debug)]
pub struct Dot<'a> {
    /// The row's label.
    pub name: &'a str,
    /// The index of the dot's colour in the palette. It wraps around at the end of the palette.
    #[doc(alias = "colour_index")]
    pub place: usize,
    /// The value and its confidence interval as `[value, low, high]`, or `None` if there is no
    /// data.
    pub value: Option<[f64; 3]>,
    /// The annotation shown at the end of the row.
    #[doc(alias = "annotation")]
    pub said: &'a str,
    /// Whether the dot is filled rather than hollow.
    #[doc(alias = "filled")]
    pub full: bool,
}

// Layout lengths, in the drawing units of `Size`.
const RIGHT_MARGIN: i32 = 122;
const ROW_HEIGHT: i32 = 24;
const HEADING_HEIGHT: i32 = 28;
const TOP_MARGIN: i32 = 10;
const BOTTOM_MARGIN: i32 = 32;

/// Draws `groups`, each a name and its rows, as SVG at screen size. If there are several groups,
/// their names are shown as headings. If `has_zero_line` is set, the axis includes 0 and a vertical
/// line marks it.
pub fn draw(
    title: &str,
    x_title: &str,
    has_zero_line: bool,
    groups: &[(&str, Vec<Dot<'_>>)],
) -> String {
    draw_sized(Size::SCREEN, title, x_title, has_zero_line, groups)
}

/// Returns a range that covers `values`, and zero if `has_zero_line`, with a margin at both ends.
fn axis_range(values: &[f64], has_zero_line: bool) -> [f64; 2] {
    let x_min = values.iter().copied().fold(f64::INFINITY, f64::min);
    let x_max = values.iter().copied().fold(f64::NEG_INFINITY, f64::max);
    let [x_min, x_max] = match (x_min <= x_max, has_zero_line) {
        (false, _) => [0.0, 1.0],
        (true, true) => [x_min.min(0.0), x_max.max(0.0)],
        (true, false) => [x_min, x_max],
    };
    let margin = if x_max > x_min { (x_max - x_min) * 0.05 } else { 0.5 };
    [x_min - margin, x_max + margin]
}

/// Like [`draw`], with the width of `size`. The height depends on the number of rows.
pub fn draw_sized(
    size: Size,
    title: &str,
    x_title: &str,
    has_zero_line: bool,
    groups: &[(&str, Vec<Dot<'_>>)],
) -> String {
    // `units` is `[width, height]` in drawing units, which `scaled` converts to canvas units. The
    // recurring argument 12 is the font size.
    let width = size.units[0] as i32;
    let has_headings = groups.len() > 1;
    let dots = || groups.iter().flat_map(|(_, dots)| dots);
    let name_width = dots().map(|dot| text_width(dot.name, 12)).max().unwrap_or(0);
    let left_margin = (name_width + 24).clamp(84, 240).min(width * 3 / 10);
    // Long headings and names wrap onto several lines.
    let heading_lines = |group_name: &str| {
        if has_headings { wrap_to_width(group_name, width - 16, 12) } else { Vec::new() }
    };
    let name_lines = |dot: &Dot<'_>| wrap_to_width(dot.name, left_margin - 20, 12);
    let height_of = |lines: &[String], first_line_height: i32| {
        if lines.is_empty() {
            0
        } else {
            first_line_height + (lines.len() as i32 - 1) * LINE_HEIGHT
        }
    };
    let heading_heights =
        groups.iter().map(|(group_name, _)| height_of(&heading_lines(group_name), HEADING_HEIGHT));
    let rows_height: i32 =
        heading_heights.chain(dots().map(|dot| height_of(&name_lines(dot), ROW_HEIGHT))).sum();
    let x_title_lines = wrap_to_width(x_title, width - 16, 12);
    let values: Vec<_> = dots().filter_map(|dot| dot.value).flatten().collect();
    let [x_min, x_max] = axis_range(&values, has_zero_line);
    let has_no_annotations = dots().all(|dot| dot.said.is_empty());
    let right_margin = if has_no_annotations && size.is_narrow() { 14 } else { RIGHT_MARGIN };
    let (left, right) = (scaled(left_margin), scaled(width - right_margin));
    let x =
        |value: f64| left + ((value - x_min) / (x_max - x_min) * f64::from(right - left)) as i32;
    let plot_bottom = scaled(TOP_MARGIN + rows_height);
    let size = size.with_height(
        (TOP_MARGIN + rows_height + BOTTOM_MARGIN + x_title_lines.len() as i32 * LINE_HEIGHT)
            as u32,
    );
    render_svg(title, size, |area| {
        let stroke = |points: Vec<(i32, i32)>, style: ShapeStyle| {
            area.draw(&PathElement::new(points, style)).expect(DRAWING_CANNOT_FAIL);
        };
        let draw_text = |label: &str, at: (i32, i32), style: TextStyle<'_>| {
            area.draw(&Text::new(label, at, style)).expect(DRAWING_CANNOT_FAIL);
        };
        let x_ticks = linear_ticks(x_min, x_max, ((right - left) / scaled(75)).clamp(3, 6) as u32);
        // Omit any label that would overlap the previous one.
        let mut occupied_until = i32::MIN;
        for (&tick, label) in x_ticks.iter().zip(tick_labels(&x_ticks)) {
            stroke(
                vec![(x(tick), scaled(TOP_MARGIN)), (x(tick), plot_bottom + scaled(4))],
                line_style(GRID, 1.0),
            );
            let half_width = scaled(text_width(&label, 12)) / 2;
            if x(tick) - half_width >= occupied_until {
                draw_text(
                    &label,
                    (x(tick), plot_bottom + scaled(7)),
                    text_style(12, PALE, HPos::Center, VPos::Top),
                );
                occupied_until = x(tick) + half_width + scaled(2);
            }
        }
        if has_zero_line {
            stroke(vec![(x(0.0), scaled(TOP_MARGIN)), (x(0.0), plot_bottom)], line_style(INK, 1.0));
        }
        stroke(vec![(left, plot_bottom), (right, plot_bottom)], line_style(PALE, 1.0));
        let style = text_style(12, PALE, HPos::Center, VPos::Top);
        let x_title_origin = (scaled(width / 2), plot_bottom + scaled(25));
        draw_text_lines(area, &x_title_lines, x_title_origin, &style);
        let mut y = TOP_MARGIN;
        for (group_name, dots) in groups {
            let heading = heading_lines(group_name);
            draw_text_lines(
                area,
                &heading,
                (scaled(8), scaled(y + HEADING_HEIGHT - 9)),
                &text_style(12, INK, HPos::Left, VPos::Center),
            );
            y += height_of(&heading, HEADING_HEIGHT);
            for dot in dots {
                let label_lines = name_lines(dot);
                let height = height_of(&label_lines, ROW_HEIGHT);
                let middle = scaled(y + height / 2);
                draw_text_lines(
                    area,
                    &label_lines,
                    (left - scaled(10), scaled(y + ROW_HEIGHT / 2)),
                    &text_style(12, PALE, HPos::Right, VPos::Center),
                );
                if let Some([value, low, high]) = dot.value {
                    let colour = SERIES_COLOURS[dot.place % SERIES_COLOURS.len()];
                    stroke(vec![(x(low), middle), (x(high), middle)], line_style(colour, 2.0));
                    let style = if dot.full { colour.filled() } else { line_style(colour, 2.0) };
                    area.draw(&Circle::new((x(value), middle), scaled(5), style))
                        .expect(DRAWING_CANNOT_FAIL);
                }
                let style = text_style(12, INK, HPos::Left, VPos::Center);
                draw_text(dot.said, (right + scaled(12), middle), style);
                y += height;
            }
        }
    })
}
