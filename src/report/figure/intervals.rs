//! A forest plot: groups of rows, each showing a value as a dot with its confidence interval.

use super::Size;
use super::row_plot::{Marks, Row, RowPlot};

/// One row of the plot: a value with its confidence interval.
#[derive(Clone, Debug)]
pub struct Dot<'a> {
    /// The row's label.
    pub name: &'a str,
    /// The index of the dot's colour in the palette. It wraps around at the end of the palette.
    pub place: usize,
    /// The value and its confidence interval as `[value, low, high]`, or `None` if there is no
    /// data.
    pub value: Option<[f64; 3]>,
    /// The annotation shown at the end of the row.
    pub said: &'a str,
    /// Whether the dot is filled rather than hollow.
    pub full: bool,
}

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

/// Like [`draw`], with the width of `size`. The height depends on the number of rows.
pub fn draw_sized(
    size: Size,
    title: &str,
    x_title: &str,
    has_zero_line: bool,
    groups: &[(&str, Vec<Dot<'_>>)],
) -> String {
    let mut rows = Vec::new();
    for (heading, dots) in groups {
        rows.extend(dots.iter().map(|dot| Row {
            heading: if groups.len() > 1 { (*heading).to_owned() } else { String::new() },
            name: dot.name.to_owned(),
            style: dot.place,
            value: dot.value,
            annotation: dot.said.to_owned(),
            is_minor: !dot.full,
            ..Row::default()
        }));
    }
    RowPlot {
        size,
        alt_text: title,
        x_title,
        marks: Marks::linear_dots(&rows, has_zero_line),
        rows: &rows,
    }
    .draw_whole()
}
