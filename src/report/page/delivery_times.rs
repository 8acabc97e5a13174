//! Two charts of a run's delivery times: their distribution, and their breakdown by cause. In every
//! function, `histograms` holds the delivery times as `[outgoing, incoming]`.

use maud::{Html, html};

use crate::record::causes::Cause;
use crate::record::events::Direction;
use crate::record::findings::RunFindings;
use crate::record::timeline::LatencyHistogram;
use crate::report::chart::lines::HEIGHT;
use crate::report::chart::svg::{LegendEntry, SvgChart, css_percent};
use crate::report::figure::Size;
use crate::report::figure::distributions::{TIME_TICKS, render_cdfs};
use crate::report::file_names::{DELIVERY_TIME_CHART, TIME_SPENT_CHART};
use crate::report::format;
use crate::report::headline;
use crate::report::model::{Chart, Number, PlottedValue, Unit, Width};

/// The segments of a breakdown bar, as `(CSS class, label, causes covered)`. The class is a colour,
/// or `out` for hatching.
const CAUSE_GROUPS: [(&str, &str, &[Cause]); 5] = [
    ("work", "in calls", &[Cause::Call]),
    ("bad", "waiting for a line", &[Cause::Line, Cause::Channel]),
    ("slow", "retries", &[Cause::Number, Cause::Pause, Cause::Caller]),
    ("out", "outages", &[Cause::Down]),
    (
        "rest",
        "other",
        &[
            Cause::Transfer,
            Cause::Coding,
            Cause::Later,
            Cause::Disk,
            Cause::Peers,
            Cause::SecondCopy,
        ],
    ),
];

/// Sums `seconds` over the causes in each of the [`CAUSE_GROUPS`].
fn sum_by_group(seconds: &dyn Fn(Cause) -> f64) -> [f64; 5] {
    CAUSE_GROUPS.map(|(.., causes)| causes.iter().map(|&cause| seconds(cause)).sum())
}

/// Returns the chart of delivery time by cause, whose title names the main delay. Returns
/// `None` if there is no delivery time to show.
pub(in crate::report) fn breakdown_chart(
    findings: &RunFindings,
    histograms: &[LatencyHistogram; 2],
    size: Size,
) -> Option<Chart> {
    let mut body = String::new();
    // Each bar is a label, the overall mean (`None` for a bar of the slowest faxes), and the
    // seconds spent in each group of causes.
    let mut bars = Vec::new();
    for breakdown in &findings.times {
        let name = match breakdown.direction {
            Direction::Outgoing => "Outgoing, until delivered",
            Direction::Incoming => "Incoming, until stored",
            Direction::Internal => "Internal, until stored",
        };
        bars.push((name, Some(breakdown.mean), sum_by_group(&|cause| breakdown.seconds(cause))));
        // The mean time by cause for the slowest 1 in 20 faxes. Internal faxes have no histogram,
        // so they get no such bar.
        let slowest = histograms
            .get(breakdown.direction as usize)
            .and_then(|histogram| histogram.slowest_mean(20));
        bars.extend(slowest.map(|seconds_by_cause| {
            ("slowest 5 %", None, sum_by_group(&|cause| seconds_by_cause[cause as usize]))
        }));
    }
    let longest = bars.iter().map(|(.., groups)| groups.iter().sum::<f64>()).fold(0.0, f64::max);
    if longest <= 0.0 {
        return None;
    }
    let mut y = 0;
    let mut values = Vec::new();
    let mut direction = "";
    for (name, mean, groups) in &bars {
        let is_overall_mean = mean.is_some();
        let total = mean.unwrap_or_else(|| groups.iter().sum());
        let group = if is_overall_mean {
            direction = name;
            direction.to_owned()
        } else {
            format!("{direction}, {name}")
        };
        values.push(PlottedValue::new(&group, "total", total, Unit::Seconds));
        for (&seconds, (_, label, _)) in groups.iter().zip(CAUSE_GROUPS) {
            values.push(PlottedValue::new(&group, label, seconds, Unit::Seconds));
        }
        y += if is_overall_mean && y > 0 { 12 } else { 0 };
        body += &html! {
            text class=[is_overall_mean.then_some("b")] y=(y + 11) { (name) }
            text.e x="100%" y=(y + 11) { (Number::seconds(total).to_string()) }
        }
        .into_string();
        let mut segment_x = 0.0;
        for (seconds, (colour, ..)) in groups.iter().zip(CAUSE_GROUPS) {
            let width = seconds / longest;
            let class = if colour == "out" { "out" } else { &format!("f {colour}") };
            if width > 0.002 {
                body += &html! {
                    rect.seam.(class) x=(css_percent(segment_x)) y=(y + 17) width=(css_percent(width)) height="16" {}
                }.into_string();
            }
            segment_x += width;
        }
        y += 40;
    }
    let is_visible = |group: usize| bars.iter().any(|(.., groups)| groups[group] > longest * 0.002);
    let visible_groups = CAUSE_GROUPS.iter().enumerate().filter(|(group, _)| is_visible(*group));
    let legend = visible_groups.map(|(_, (colour, label, _))| match *colour {
        "out" => LegendEntry::hatched(label),
        colour => LegendEntry::swatch(colour, label),
    });
    let chart = SvgChart {
        width: None,
        title: "Breakdown of delivery time".to_owned(),
        alt_text: "Breakdown of delivery time for outgoing and incoming faxes: the mean and the slowest 5 %"
            .to_owned(),
        legend: legend.collect(),
        height: y,
        body: Html::from_already_escaped(body),
        values,
    };
    let chart = Chart::of_svg(TIME_SPENT_CHART, chart, Width::Third, size)
        .with_caption("Mean time per delivered fax, by cause.");
    Some(Chart { title: headline::main_delay_heading(findings), ..chart })
}

/// Returns the chart of the delivery time distribution, whose title summarises it. Returns
/// `None` if there is nothing to plot.
pub(in crate::report) fn distribution_chart(
    histograms: &[LatencyHistogram; 2],
    size: Size,
) -> Option<Chart> {
    let points = histograms.each_ref().map(LatencyHistogram::cdf);
    if points.iter().all(Vec::is_empty) {
        return None;
    }
    let curves = [("outgoing", &points[0][..]), ("incoming", &points[1][..])];
    let (body, legend) = render_cdfs(&curves);
    let mut values = Vec::new();
    for (name, steps) in curves {
        values.extend(steps.iter().map(|&(seconds, share)| {
            PlottedValue::new("", name, share, Unit::Fraction).at(seconds)
        }));
    }
    let chart = SvgChart {
        width: None,
        title: "Percentage of faxes delivered within a given time".to_owned(),
        alt_text: "Percentage of outgoing and incoming faxes delivered within a given time"
            .to_owned(),
        legend,
        height: HEIGHT,
        body,
        values,
    };
    let caption = format!("{}.", chart.title);
    let chart = Chart::of_svg(DELIVERY_TIME_CHART, chart, Width::Third, size).with_caption(caption);
    Some(Chart { title: distribution_heading(histograms), ..chart })
}

/// Formats a heading such as "93 % delivered within 5 min". The duration is the shortest round one
/// within which at least 90 % of the faxes were delivered. If there is none, the threshold is 50 %.
fn distribution_heading(histograms: &[LatencyHistogram; 2]) -> String {
    let total: u64 =
        histograms.iter().map(|histogram| histogram.delivered_count() + histogram.failed).sum();
    let fraction_within = |limit: f64| {
        let delivered_within_limit = |histogram: &LatencyHistogram| {
            let last_point =
                histogram.cdf().into_iter().take_while(|(seconds, _)| *seconds <= limit).last();
            last_point.map_or(0.0, |(_, fraction)| fraction)
                * (histogram.delivered_count() + histogram.failed) as f64
        };
        histograms.iter().map(delivered_within_limit).sum::<f64>() / total.max(1) as f64
    };
    let limits = || {
        TIME_TICKS
            .into_iter()
            .filter(|tick| *tick >= 1.0)
            .map(|limit| (limit, fraction_within(limit)))
    };
    let chosen = limits()
        .find(|(_, fraction)| *fraction >= 0.9)
        .or_else(|| limits().find(|(_, fraction)| *fraction >= 0.5));
    chosen.map_or_else(
        || "Most faxes were undelivered".to_owned(),
        |(limit, fraction)| {
            let percentage = if fraction >= 1.0 {
                "All".to_owned()
            } else {
                Number::fraction(fraction).to_string()
            };
            format!("{percentage} delivered within {}", format::short_span(limit))
        },
    )
}
