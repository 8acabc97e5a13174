//! Charts of the backlog before, during and after each failure.

use std::fmt::Write as _;
use std::ops::Range;

use maud::html;

use crate::record::window::Window;
use crate::report::chart::svg::{LegendEntry, SvgChart, css_percent, label_row, stretch_to_width};
use crate::report::figure::over_time::{TimeAxis, time_ticks};
use crate::report::format;
use crate::sizing::results::failover::{FailoverFindings, FailureFinding};

/// The position and height of the plot area, in pixels.
const TOP: i32 = 16;
const HEIGHT: i32 = 84;

pub(super) fn legend() -> Vec<LegendEntry> {
    vec![
        LegendEntry::swatch("bad", "with the failure"),
        LegendEntry::new(html! { path.l.ink d="M0 4.5h14" {} }, "without it"),
        LegendEntry::hatched("outage"),
    ]
}

/// Returns the intervals to show: from shortly before the outage until well after the slowest
/// recovery. `step` is the length of an interval in seconds.
fn shown_intervals(findings: &FailoverFindings, outage: Window, step: f64) -> Range<usize> {
    let measured = findings.measured;
    let recoveries = findings.main().failures.iter().map(|failure| failure.impact.recovery);
    let slowest = recoveries.map(|it| it.map_or(f64::INFINITY, |it| it.value)).fold(0.0, f64::max);
    let margin = (outage.length().as_secs_f64() / 2.0).max(4.0 * step);
    let [from, until] = [outage.from, outage.until].map(|it| it.since(measured.from).as_secs_f64());
    let last = ((until + 1.5 * slowest + 2.0 * margin) / step).ceil() as usize;
    ((from - margin) / step) as usize..last.min(findings.main().baseline.backlog.len())
}

/// Returns the SVG path of `values`, one unit wide each, on a scale from 0 to `top`.
fn step_path(values: &[f64], top: f64) -> String {
    let y = |value: f64| f64::from(HEIGHT) * (1.0 - value / top);
    let mut path = format!("M0 {:.1}", y(values[0]));
    for (index, value) in values.iter().enumerate() {
        let _ = write!(path, "V{:.1}H{}", y(*value), index + 1);
    }
    path
}

/// Returns one chart for each failure of the first policy, in the order of the ranking.
pub(super) fn charts(findings: &FailoverFindings) -> Vec<SvgChart> {
    let (main, measured) = (findings.main(), findings.measured);
    let step = measured.length().as_secs_f64() / main.baseline.backlog.len() as f64;
    let shown_for =
        |failure: &FailureFinding| shown_intervals(findings, failure.impact.outage, step);
    let values = main.failures.iter().flat_map(|failure| {
        [&failure.impact, &main.baseline].map(|impact| &impact.backlog[shown_for(failure)])
    });
    let top = values.flatten().copied().fold(1.0, f64::max).ceil();
    let charts = main.failures.iter().map(|failure| {
        let (shown, outage) = (shown_for(failure), failure.impact.outage);
        let [from, until] =
            [shown.start, shown.end].map(|index| measured.from.as_secs_f64() + step * index as f64);
        let position = |seconds: f64| ((seconds - from) / (until - from)).clamp(0.0, 1.0);
        let path = |backlog: &[f64]| step_path(&backlog[shown.clone()], top);
        let ticks = time_ticks(TimeAxis { from, until, start: Some(findings.start) }, 6.0);
        let [outage_from, outage_until] = [outage.from, outage.until].map(|it| position(it.as_secs_f64()));
        let curves = html! {
            path.f.bad d={ (path(&failure.impact.backlog)) "V" (HEIGHT) "H0z" } {}
            path.l.ink.n d=(path(&main.baseline.backlog)) {}
        };
        let peak = format::number(failure.impact.peak_backlog.value);
        let body = html! {
            text.s y="11" { "scale 0 to " (top) " faxes" }
            text.s.e x="100%" y="11" { "peak " (peak) }
            rect.lane y=(TOP) width="100%" height=(HEIGHT) {}
            (stretch_to_width(TOP, HEIGHT, shown.len(), &curves))
            rect.out x=(css_percent(outage_from)) y=(TOP + HEIGHT + 2) width=(css_percent((outage_until - outage_from).max(0.002))) height="6" {}
            (label_row(TOP + HEIGHT + 22, true, ticks.iter().map(|(at, label)| (position(*at), label.as_str()))))
        };
        SvgChart {
            title: format!("Backlog without {}", failure.name()),
            alt_text: format!("Without {}, the backlog peaks at {peak} faxes", failure.name()),
            legend: legend(),
            height: TOP + HEIGHT + 26,
            body,
            values: Vec::new(),
        }
    });
    charts.collect()
}
