//! Distributions of spans as steps (empirical distribution functions) over the logarithm of time.

use std::fmt::Write as _;

use maud::{Markup, html};

use crate::record::time_series::DeliveryTimeCdf;
use crate::report::chart::picture::{FILE, Sign, alone, along, percent, stretched};
use crate::report::words;

/// Instants that may stand on the axis, in seconds.
pub(in crate::report) const STEPS: [f64; 19] = [
    0.001, 0.01, 0.1, 1.0, 5.0, 10.0, 30.0, 60.0, 120.0, 300.0, 600.0, 1_200.0, 3_600.0, 7_200.0,
    18_000.0, 43_200.0, 86_400.0, 604_800.0, 3.1536e7,
];

/// How high the steps are with their axis.
pub(in crate::report) const HEIGHT: i32 = 209;

/// The picture.
pub fn draw(title: &str, distributions: &[DeliveryTimeCdf]) -> String {
    let all: Vec<_> = distributions.iter().map(|it| (it.direction, &*it.points)).collect();
    let (body, legend) = steps(&all);
    alone(title, title, &legend, [FILE, HEIGHT], false, &body)
}

/// Curves with their names, and what they look like: of so many seconds, the share that took no longer.
pub(in crate::report) fn steps(curves: &[(&str, &[(f64, f64)])]) -> (Markup, Vec<Sign>) {
    let all = || curves.iter().flat_map(|(_, points)| points.iter().map(|(seconds, _)| *seconds));
    let (low, high) = (all().fold(f64::INFINITY, f64::min), all().fold(0.0, f64::max));
    let low = STEPS.iter().copied().filter(|step| *step <= low).fold(STEPS[0], f64::max);
    let high = STEPS.iter().rev().copied().filter(|step| *step >= high).fold(STEPS[18], f64::min);
    let place = |seconds: f64| {
        (libm::log(seconds.max(low) / low) / libm::log(high / low).max(0.1)).min(1.0)
    };
    let marks = STEPS.into_iter().filter(|step| (low..=high).contains(step));
    let marks: Vec<_> = marks.map(|step| (place(step), words::round_span(step))).collect();
    let line = |colour: &str, dashes: &str, path: &str| {
        html! { path.l.n.(colour) stroke-width="2.2" stroke-dasharray=(dashes) d=(path) {} }
    };
    let curve = |points: &[(f64, f64)]| {
        let begin = place(points[0].0) * 1_000.0;
        let path = points.iter().fold(format!("M{begin:.0} 168"), |mut path, (seconds, share)| {
            let _ = write!(path, "H{:.0}V{:.1}", place(*seconds) * 1_000.0, 168.0 * (1.0 - share));
            path
        });
        path + "H1000"
    };
    let looks = [("work", "none"), ("ink", "5 3"), ("slow", "1 3")].into_iter().cycle();
    let curves = curves.iter().zip(looks).filter(|((_, points), _)| !points.is_empty());
    let curves: Vec<_> = curves
        .map(|((name, points), (colour, dashes))| (name, curve(points), colour, dashes))
        .collect();
    let body = html! {
        @for y in [8, 92, 176] { line.g x2="100%" y1=(y) y2=(y) {} }
        @for (at, _) in &marks { line.g x1=(percent(*at)) x2=(percent(*at)) y1="8" y2="176" {} }
        (along(190, true, marks.iter().map(|(at, words)| (*at, words.as_str()))))
        @for (_, path, colour, dashes) in &curves {
            (stretched(8, 168, 1_000, &line(colour, dashes, path)))
        }
        text.s y="20" { "100 % of faxes" } text.s y="104" { "50 %" } text.s y="172" { "0 %" }
        text.s.m x="50%" y="205" { "Completed within (log scale)" }
    };
    let signs = curves
        .iter()
        .map(|(name, _, colour, dashes)| Sign::new(line(colour, dashes, "M0 5h14"), name));
    (body, signs.collect())
}
