//! A step plot of the empirical distribution functions of durations, on a logarithmic time axis.

use std::fmt::Write as _;

use maud::{Markup, html};

use crate::record::time_series::DeliveryTimeCdf;
use crate::report::chart::svg::{
    FILE_WIDTH, LegendEntry, css_percent, label_row, standalone_svg, stretch_to_width,
};
use crate::report::format;

/// Candidate ticks for the time axis, in seconds: from a millisecond to a year.
pub(in crate::report) const TIME_TICKS: [f64; 19] = [
    0.001, 0.01, 0.1, 1.0, 5.0, 10.0, 30.0, 60.0, 120.0, 300.0, 600.0, 1_200.0, 3_600.0, 7_200.0,
    18_000.0, 43_200.0, 86_400.0, 604_800.0, 3.1536e7,
];

/// The height of the chart, including its axis labels, in pixels.
pub(in crate::report) const HEIGHT: i32 = 209;

/// Draws `distributions` as SVG, with one curve for each direction of traffic.
pub fn draw(title: &str, distributions: &[DeliveryTimeCdf]) -> String {
    let curves: Vec<_> = distributions.iter().map(|it| (it.direction, &*it.points)).collect();
    let (body, legend) = render_cdfs(&curves);
    standalone_svg(title, title, &legend, [FILE_WIDTH, HEIGHT], false, &body)
}

/// Renders named distribution functions and returns the plot and its legend. Each point is a
/// duration in seconds and the fraction of faxes that took no longer.
pub(in crate::report) fn render_cdfs(
    curves: &[(&str, &[(f64, f64)])],
) -> (Markup, Vec<LegendEntry>) {
    let durations =
        || curves.iter().flat_map(|(_, points)| points.iter().map(|(seconds, _)| *seconds));
    let (low, high) = (durations().fold(f64::INFINITY, f64::min), durations().fold(0.0, f64::max));
    // Widen the range to the next tick below and the next tick above.
    let low = TIME_TICKS.iter().copied().filter(|tick| *tick <= low).fold(TIME_TICKS[0], f64::max);
    let high = TIME_TICKS
        .iter()
        .rev()
        .copied()
        .filter(|tick| *tick >= high)
        .fold(TIME_TICKS[18], f64::min);
    // Maps a duration to its position along the logarithmic axis, from 0 to 1.
    let position = |seconds: f64| {
        (libm::log(seconds.max(low) / low) / libm::log(high / low).max(0.1)).min(1.0)
    };
    let ticks = TIME_TICKS.into_iter().filter(|tick| (low..=high).contains(tick));
    let ticks: Vec<_> = ticks.map(|tick| (position(tick), format::short_span(tick))).collect();
    let stroked_path = |colour: &str, dashes: &str, path: &str| {
        html! { path.l.n.(colour) stroke-width="2.2" stroke-dasharray=(dashes) d=(path) {} }
    };
    // Paths are drawn in a box 1,000 wide and 168 high, which is then stretched to the chart's
    // width.
    let step_path = |points: &[(f64, f64)]| {
        let start_x = position(points[0].0) * 1_000.0;
        let path =
            points.iter().fold(format!("M{start_x:.0} 168"), |mut path, (seconds, fraction)| {
                let _ = write!(
                    path,
                    "H{:.0}V{:.1}",
                    position(*seconds) * 1_000.0,
                    168.0 * (1.0 - fraction)
                );
                path
            });
        path + "H1000"
    };
    // Each style is a colour class and a dash pattern. The abbreviated CSS classes in this function
    // are explained in `chart::svg`.
    let styles = [("work", "none"), ("ink", "5 3"), ("slow", "1 3")].into_iter().cycle();
    let curves = curves.iter().zip(styles).filter(|((_, points), _)| !points.is_empty());
    let curves: Vec<_> = curves
        .map(|((name, points), (colour, dashes))| (name, step_path(points), colour, dashes))
        .collect();
    let body = html! {
        @for y in [8, 92, 176] { line.g x2="100%" y1=(y) y2=(y) {} }
        @for (at, _) in &ticks { line.g x1=(css_percent(*at)) x2=(css_percent(*at)) y1="8" y2="176" {} }
        (label_row(190, true, ticks.iter().map(|(at, label)| (*at, label.as_str()))))
        @for (_, path, colour, dashes) in &curves {
            (stretch_to_width(8, 168, 1_000, &stroked_path(colour, dashes, path)))
        }
        text.s y="20" { "100 % of faxes" } text.s y="104" { "50 %" } text.s y="172" { "0 %" }
        text.s.m x="50%" y="205" { "Completed within (log scale)" }
    };
    let legend = curves.iter().map(|(name, _, colour, dashes)| {
        LegendEntry::new(stroked_path(colour, dashes, "M0 5h14"), name)
    });
    (body, legend.collect())
}
