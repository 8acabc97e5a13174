//! A scatter plot of how far simulated means deviate from the exact values of theory. The
//! deviations are sorted, and measured relative to each mean's confidence interval.

use maud::html;

use crate::base::ordering::StableSort as _;
use crate::report::chart::svg::{SvgChart, css_percent};
use crate::report::model::PlottedValue;

/// The distance from the centre line (the exact value) to the top and bottom edges, in pixels.
const HALF_HEIGHT: f64 = 90.0;

/// Draws `deviations`. Each is in half-widths of its confidence interval, so a deviation
/// between -1 and 1 means that the interval contains the exact value.
pub(crate) fn draw(title: &str, x_title: &str, mut deviations: Vec<PlottedValue>) -> SvgChart {
    deviations.stable_sort_by(|first, second| first.value.total_cmp(&second.value));
    let sorted: Vec<_> = deviations.iter().map(|deviation| deviation.value).collect();
    let y_limit = sorted.iter().fold(1.3, |limit: f64, it| limit.max(it.abs() * 1.08));
    // The y coordinate in pixels, rounded to one decimal.
    let to_y =
        |deviation: f64| libm::round(10.0 * HALF_HEIGHT * (1.0 - deviation / y_limit)) / 10.0;
    let count = sorted.len().max(1) as f64;
    let levels =
        [(1.0, "upper confidence limit"), (0.0, "exact value"), (-1.0, "lower confidence limit")];
    // The CSS classes are explained in `chart::svg`.
    let body = html! {
        rect.lane y=(to_y(1.0)) width="100%" height=(to_y(-1.0) - to_y(1.0)) {}
        line.l.ink x2="100%" y1=(HALF_HEIGHT) y2=(HALF_HEIGHT) {}
        @for (index, deviation) in sorted.iter().enumerate() {
            circle.f.(if deviation.abs() > 1.0 { "bad" } else { "work" }) r="3" cx=(css_percent((index as f64 + 0.5) / count)) cy=(to_y(*deviation)) {}
        }
        @for (level, label) in levels {
            @if level > 0.0 { text.s y=(to_y(level) + 12.0) { (label) } } @else { text.s.e x="100%" y=(to_y(level) - 4.0) { (label) } }
        }
        text.s.m x="50%" y=(HALF_HEIGHT * 2.0 + 14.0) { (x_title) }
    };
    SvgChart {
        width: None,
        title: title.to_owned(),
        alt_text: title.to_owned(),
        legend: Vec::new(),
        height: HALF_HEIGHT as i32 * 2 + 18,
        body,
        values: deviations,
    }
}
