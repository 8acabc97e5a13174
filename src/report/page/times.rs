//! How soon faxes arrived, and what their time went to: two pictures of a run.

use maud::{PreEscaped, html};

use crate::record::causes::Cause;
use crate::record::events::Direction;
use crate::record::findings::RunFindings;
use crate::record::timeline::LatencyHistogram;
use crate::report::chart::picture::{Picture, Sign, percent};
use crate::report::figure::distributions::{HEIGHT, STEPS, steps};
use crate::report::headline;
use crate::report::words::{self, span};

/// The file that has how soon faxes arrived.
pub(crate) const ARRIVALS: &str = "arrivals.csv";

/// What the time of faxes goes to, as colours.
const GROUPS: [(&str, &str, &[Cause]); 5] = [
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
            Cause::Storage,
            Cause::Peers,
            Cause::SecondCopy,
        ],
    ),
];

/// Seconds by group.
fn grouped(seconds: &dyn Fn(Cause) -> f64) -> [f64; 5] {
    GROUPS.map(|(.., causes)| causes.iter().map(|&cause| seconds(cause)).sum())
}

/// What the time of faxes went to until they arrived, with the main delay as its heading.
pub(super) fn spent(
    findings: &RunFindings,
    took: &[LatencyHistogram; 2],
) -> Option<(Picture, String)> {
    let mut body = String::new();
    let mut bars = Vec::new();
    for times in &findings.times {
        let name = match times.direction {
            Direction::Outgoing => "Outgoing, until delivered",
            Direction::Incoming => "Incoming, until stored",
            Direction::Internal => "Internal, until stored",
        };
        bars.push((name, Some(times.mean), grouped(&|cause| times.seconds(cause))));
        let slowest = took.get(times.direction as usize).and_then(|took| took.slowest_mean(20));
        bars.extend(slowest.map(|it| ("slowest 5 %", None, grouped(&|cause| it[cause as usize]))));
    }
    let longest = bars.iter().map(|(.., groups)| groups.iter().sum::<f64>()).fold(0.0, f64::max);
    if longest <= 0.0 {
        return None;
    }
    let mut y = 0;
    for (name, mean, groups) in &bars {
        let is_first = mean.is_some();
        y += if is_first && y > 0 { 12 } else { 0 };
        body += &html! {
            text class=[is_first.then_some("b")] y=(y + 11) { (name) }
            text.e x="100%" y=(y + 11) { (span(mean.unwrap_or_else(|| groups.iter().sum()))) }
        }
        .0;
        let mut from = 0.0;
        for (seconds, (colour, ..)) in groups.iter().zip(GROUPS) {
            let width = seconds / longest;
            let face = if colour == "out" { "out" } else { &format!("f {colour}") };
            if width > 0.002 {
                body += &html! {
                    rect.(face) x=(percent(from)) y=(y + 17) width=(percent(width)) height="16" stroke="var(--bg)" {}
                }.0;
            }
            from += width;
        }
        y += 40;
    }
    let is_there = |group: usize| bars.iter().any(|(.., groups)| groups[group] > longest * 0.002);
    let signs = GROUPS.iter().enumerate().filter(|(group, _)| is_there(*group));
    let legend = signs.map(|(_, (colour, words, _))| match *colour {
        "out" => Sign::broken(words),
        colour => Sign::face(colour, words),
    });
    let picture = Picture {
        name: "spent".to_owned(),
        title: "Breakdown of delivery time".to_owned(),
        text: "Breakdown of delivery time for outgoing and incoming faxes: the mean and the slowest 5 %"
            .to_owned(),
        legend: legend.collect(),
        height: y,
        body: PreEscaped(body),
        values: "metrics.csv",
    };
    Some((picture, headline::main_delay(findings)))
}

/// How soon faxes arrived, with that as its heading.
pub(super) fn soon(took: &[LatencyHistogram; 2]) -> Option<(Picture, String)> {
    let points = took.each_ref().map(LatencyHistogram::cdf);
    if points.iter().all(Vec::is_empty) {
        return None;
    }
    let (body, legend) = steps(&[("outgoing", &points[0]), ("incoming", &points[1])]);
    let picture = Picture {
        name: "soon".to_owned(),
        title: "Percentage of faxes delivered within a given time".to_owned(),
        text: "Percentage of outgoing and incoming faxes delivered within a given time".to_owned(),
        legend,
        height: HEIGHT,
        body,
        values: ARRIVALS,
    };
    Some((picture, most_within(took)))
}

/// A round time within which most arrived, and how many.
fn most_within(took: &[LatencyHistogram; 2]) -> String {
    let all: u64 = took.iter().map(|took| took.delivered_count() + took.failed).sum();
    let share = |limit: f64| {
        let of = |took: &LatencyHistogram| {
            let by_then =
                took.cdf().into_iter().take_while(|(seconds, _)| *seconds <= limit).last();
            by_then.map_or(0.0, |(_, share)| share) * (took.delivered_count() + took.failed) as f64
        };
        took.iter().map(of).sum::<f64>() / all.max(1) as f64
    };
    let limits =
        || STEPS.into_iter().filter(|step| *step >= 1.0).map(|limit| (limit, share(limit)));
    let found = limits()
        .find(|(_, share)| *share >= 0.9)
        .or_else(|| limits().find(|(_, share)| *share >= 0.5));
    found.map_or_else(
        || "Most faxes were not delivered".to_owned(),
        |(limit, share)| {
            let share = if share >= 1.0 { "All".to_owned() } else { words::percent(share) };
            format!("{share} delivered within {}", words::round_span(limit))
        },
    )
}
