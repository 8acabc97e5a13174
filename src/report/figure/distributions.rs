//! A step plot of the empirical distribution functions of durations, on a logarithmic time axis.

use maud::Html;

use crate::report::chart::lines::{Line, LineChart, Stroke};
use crate::report::chart::svg::LegendEntry;
use crate::report::format;

/// Candidate ticks for the time axis, in seconds: from a millisecond to a year.
pub(in crate::report) const TIME_TICKS: [f64; 19] = [
    0.001, 0.01, 0.1, 1.0, 5.0, 10.0, 30.0, 60.0, 120.0, 300.0, 600.0, 1_200.0, 3_600.0, 7_200.0,
    18_000.0, 43_200.0, 86_400.0, 604_800.0, 3.1536e7,
];

/// Renders named distribution functions and returns the plot and its legend. Each point is a
/// duration in seconds and the fraction of faxes that took no longer.
pub(in crate::report) fn render_cdfs(curves: &[(&str, &[(f64, f64)])]) -> (Html, Vec<LegendEntry>) {
    let durations =
        || curves.iter().flat_map(|(_, points)| points.iter().map(|(seconds, _)| *seconds));
    let low = durations().fold(f64::INFINITY, f64::min);
    let high = durations().fold(0.0, f64::max);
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
    let y_ticks = [(0.0, "0 %"), (0.5, "50 %"), (1.0, "100 % of faxes")];
    let mut chart = LineChart {
        x_ticks: ticks.map(|tick| (position(tick), format::short_span(tick))).collect(),
        y_ticks: y_ticks.map(|(at, label)| (at, label.to_owned())).to_vec(),
        x_title: "Completed within (log scale)".to_owned(),
        ..LineChart::default()
    };
    for (&(name, steps), stroke) in curves.iter().zip(Stroke::CURVES.into_iter().cycle()) {
        let mut points = Vec::new();
        let mut level = 0.0;
        for &(seconds, fraction) in steps {
            points.extend([[position(seconds), level], [position(seconds), fraction]]);
            level = fraction;
        }
        if !points.is_empty() {
            points.push([1.0, level]);
            chart.lines.push(Line { name: name.to_owned(), stroke, points });
        }
    }
    (chart.body(), chart.legend())
}
