//! Pictures of studies: means with their intervals over what is varied, and single runs side by side. A filled mark is told
//! apart from the baseline, a hollow one may be chance.

use std::fmt::Write as _;

use maud::{Markup, PreEscaped, html};

use super::picture::{Picture, Sign, along, percent, stretched};
use super::study::look;
use crate::ordering::StableSort as _;
use crate::report::better::{BOUND, Found, heading, is_told};
use crate::report::figure::{labels, ticks};
use crate::report::words::abridged;

/// Colours and marks of the baseline, of others, and of the bound.
const LOOKS: [(&str, &str); 7] = [
    ("slow", "M-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0z"),
    ("help", "M-3-3h6v6h-6z"),
    ("work", "M0-4l4 7h-8z"),
    ("other", "M0 4l4-7h-8z"),
    ("bad", "M-4-1.5h8v3h-8z"),
    ("rest", "M-1.5-4h3v8h-3z"),
    ("good", "M0-4.5l4 4.5l-4 4.5l-4-4.5z"),
];

/// How some rules look in all pictures of a study.
pub(super) fn looks(found: Found<'_>, rules: usize) -> (&'static str, &'static str) {
    LOOKS[look(found.plan, rules)]
}

/// The mark of some rules beside their name.
pub(super) fn mark_of(found: Found<'_>, rules: usize) -> Markup {
    html! { svg width="12" height="9" viewBox="-6 -5 12 9" aria-hidden="true" { (mark(looks(found, rules), true)) } " " }
}

fn mark((colour, path): (&str, &str), is_filled: bool) -> Markup {
    let face = if is_filled { "var(--c)" } else { "var(--bg)" };
    html! { path.(colour) d=(path) stroke="var(--c)" stroke-width="1.3" fill=(face) {} }
}

/// The rules, each with its mark, and what marks say.
pub(super) fn legend(found: Found<'_>) -> Vec<Sign> {
    let rules = found.plan.rules.iter().enumerate().map(|(rules, name)| {
        let name = if name == BOUND { format!("{name}, the best possible") } else { name.clone() };
        Sign::centred(&mark(looks(found, rules), true), &name)
    });
    let mut signs: Vec<_> = rules.collect();
    if signs.len() > 1 {
        let differs = format!("surely differs from {}", found.plan.baseline());
        let any = |is_filled| mark(("ink", LOOKS[0].1), is_filled);
        signs.push(Sign::centred(&any(true), &differs));
        signs.push(Sign::centred(&any(false), "may be chance"));
    }
    signs.push(Sign::face("rest", "95 % interval of the mean"));
    let exact = found.plan.metrics.iter().find_map(|metric| metric.exact.as_ref());
    signs.extend(exact.map(|exact| Sign::centred(&PreEscaped(EXACT), &exact.formula)));
    signs
}

/// Where things stand from left to right: by what is varied, or one after the other.
fn places(found: Found<'_>) -> (Vec<f64>, Vec<String>) {
    let plan = found.plan;
    let count = plan.variations.len();
    if let Some(scale) = plan.scale() {
        let (first, last) = (scale.values[0], scale.values[count - 1]);
        let places =
            scale.values.iter().map(|value| 0.01 + 0.98 * (value - first) / (last - first));
        let value = |name: &str| name.split_once('=').map_or("", |(_, value)| value).to_owned();
        return (places.collect(), plan.variations.iter().map(|it| value(&it.name)).collect());
    }
    let count = count.min(MOST);
    let places = (0..count).map(|it| (it as f64 + 0.5) / count as f64);
    (
        places.collect(),
        plan.variations.iter().take(count).map(|it| abridged(&it.name, 24)).collect(),
    )
}

/// Variations side by side, at most.
const MOST: usize = 12;

/// What theory knows.
const EXACT: &str = "<path class=\"l ink\" stroke-width=\"1.5\" d=\"M-4-4l8 8M4-4l-8 8\"/>";

/// How high a picture of means is.
const HIGH: f64 = 150.0;

/// The means of a metric.
pub(super) fn means(found: Found<'_>, metric: usize, name: String) -> Picture {
    let plan = found.plan;
    let unit = found.unit(metric);
    let (places, names) = places(found);
    let of = |variation: usize, rules: usize| {
        let mean = found.at(variation, rules, metric).mean?;
        let interval = mean.interval.map_or([mean.value; 2], |it| [it.low.max(0.0), it.high]);
        Some([mean.value, interval[0], interval[1]].map(|value| value / unit.size))
    };
    // Of each of the rules where it is known: the variation, its place, and the mean with its interval.
    let points = |rules: usize| {
        let places = places.iter().copied().enumerate();
        places.filter_map(|(it, place)| Some((it, place, of(it, rules)?))).collect::<Vec<_>>()
    };
    let points: Vec<_> = (0..plan.rules.len()).map(points).collect();
    let all = || points.iter().flatten().map(|(_, _, values)| values);
    let high = all().map(|it| it[2]).fold(0.0, f64::max);
    let low = all().map(|it| it[1]).fold(f64::INFINITY, f64::min);
    // An axis begins at 0 unless all that matters is far from there.
    let low = if low < high * 0.6 { 0.0 } else { low - (high - low) * 0.1 };
    let span = (high - low).max(f64::MIN_POSITIVE);
    let y = |value: f64| tenth(16.0 + HIGH * (1.0 - (value - low) / span));
    let path = |points: &mut dyn Iterator<Item = (f64, f64)>| {
        let points = points.map(|(x, value)| format!("{:.0} {}", x * 1_000.0, y(value)));
        points.collect::<Vec<_>>().join("L")
    };
    let has_scale = plan.scale().is_some();
    let curve = |rules: usize| {
        let points = &points[rules];
        let above = path(&mut points.iter().map(|(_, x, it)| (*x, it[2])));
        let below = path(&mut points.iter().rev().map(|(_, x, it)| (*x, it[1])));
        let line = path(&mut points.iter().map(|(_, x, it)| (*x, it[0])));
        let dashes = (plan.rules[rules] == BOUND).then_some("4 3");
        let (colour, _) = looks(found, rules);
        html! {
            path.f.(colour) opacity=".16" d={ "M" (above) "L" (below) "z" } {}
            path.l.n.(colour) stroke-width="1.5" stroke-dasharray=[dashes] d={ "M" (line) } {}
        }
    };
    let point = |rules: usize, (variation, x, [value, low, high]): (usize, f64, [f64; 3])| {
        let finding = found.at(variation, rules, metric);
        let mark = mark(looks(found, rules), rules == plan.baseline || is_told(finding));
        // Side by side where there are no curves.
        let aside =
            if has_scale { 0.0 } else { rules as f64 * 9.0 - (plan.rules.len() - 1) as f64 * 4.5 };
        let reach = format!("M0 {}V{}", tenth(y(low) - y(value)), tenth(y(high) - y(value)));
        html! { svg x=(percent(x)) y=(y(value)) overflow="visible" { g transform={ "translate(" (aside) " 0)" } {
            @if !has_scale { path.l.(looks(found, rules).0) d=(reach) {} }
            (mark)
        } } }
    };
    let exact = plan.metrics[metric].exact.iter().flat_map(|exact| &exact.values);
    let exact = places.iter().zip(exact).filter_map(|(x, value)| Some((x, (*value)? / unit.size)));
    let levels = ticks(low, high, 4);
    let words = labels(&levels);
    let height = HIGH as i32 + 20;
    let body = html! {
        @for &level in &levels { line.g x2="100%" y1=(y(level)) y2=(y(level)) {} }
        @if has_scale {
            (stretched(0, height, 1_000, &html! { @for rules in 0..plan.rules.len() { (curve(rules)) } }))
        }
        @for (rules, points) in points.iter().enumerate() { @for it in points { (point(rules, *it)) } }
        @for (x, value) in exact {
            svg x=(percent(*x)) y=(y(value.clamp(low, high))) overflow="visible" { (PreEscaped(EXACT)) }
        }
        @for (place, &level) in levels.iter().enumerate().filter(|(_, level)| **level > 0.0) {
            text.s y=(tenth(y(level) - 4.0)) { (words[place]) @if place + 1 == levels.len() { (unit.name()) } }
        }
        (along(height + 12, true, places.iter().copied().zip(names.iter().map(String::as_str))))
    };
    let title = heading(&plan.metrics[metric].name);
    let text = format!("{title}: means by variation and rules");
    Picture {
        name,
        text,
        title,
        legend: legend(found),
        height: height + 16,
        body,
        values: "summary.csv",
    }
}

/// As exact as a picture needs it.
fn tenth(value: f64) -> f64 {
    libm::round(value * 10.0) / 10.0
}

/// Single runs of the usual variation: of each of the rules the values of a metric.
pub(super) fn runs(found: Found<'_>, metric: usize, name: String, values: &[Vec<f64>]) -> Picture {
    let plan = found.plan;
    let unit = found.unit(metric);
    let all = || values.iter().flatten().map(|value| value / unit.size);
    let (low, high) = (all().fold(f64::INFINITY, f64::min), all().fold(0.0, f64::max));
    let low = if low < high * 0.6 { 0.0 } else { low };
    let place = |value: f64| ((value - low) / (high - low).max(f64::MIN_POSITIVE)).clamp(0.0, 1.0);
    let bottom = values.len() as i32 * 38 + 4;
    let levels = ticks(low, high, 5);
    let levels: Vec<_> = levels.iter().map(|it| place(*it)).zip(labels(&levels)).collect();
    let row = |rules: usize, values: &[f64]| {
        let y = rules as i32 * 38;
        let mut sorted = values.to_vec();
        sorted.stable_sort_by(f64::total_cmp);
        let path = sorted.iter().fold(String::new(), |mut path, value| {
            let _ = write!(path, "M{:.0} 0v13", place(value / unit.size) * 1_000.0);
            path
        });
        let marks =
            html! { path.l.n.(looks(found, rules).0) stroke-width="2" opacity=".75" d=(path) {} };
        html! {
            text.b y=(y + 11) { (abridged(&plan.rules[rules], 24)) }
            @if let Some(median) = sorted.get(sorted.len() / 2) {
                text.s.e x="100%" y=(y + 11) { "half up to " (unit.value(*median, None)) (unit.name()) }
            }
            (stretched(y + 16, 13, 1_000, &marks))
        }
    };
    let body = html! {
        @for (at, _) in &levels { line.g x1=(percent(*at)) x2=(percent(*at)) y1="14" y2=(bottom) {} }
        @for (rules, values) in values.iter().enumerate() { (row(rules, values)) }
        (along(bottom + 12, true, levels.iter().map(|(at, words)| (*at, words.as_str()))))
    };
    let title = heading(&plan.metrics[metric].name);
    let text = format!("{title}: single runs by rules");
    Picture { name, text, title, legend: Vec::new(), height: bottom + 16, body, values: "runs.csv" }
}
