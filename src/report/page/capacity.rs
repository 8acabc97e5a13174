//! The capacity planning page, which answers whether a site has enough lines or channels. It shows
//! the verdict, the required and available capacity, and the confidence in the result. It fits on
//! one printed sheet and has no script.

use std::fmt::Write as _;

use maud::{Markup, PreEscaped, html};

use super::{render_page_with_head, what_if_link};
use crate::record::capacity::{CapacityPlan, CostAnalysis, Counter, SituationResult, TargetResult};
use crate::record::causes::MIN_NOTICEABLE_DELAY;
use crate::record::sizing::TargetVerdict;
use crate::report::capacity::details::{
    self, describe_formula, describe_main_wait, describe_peak_hours,
};
use crate::report::capacity::verdict::{describe_needed, headline, warnings};
use crate::report::capacity::{
    TargetLabels, costs, format_approx, format_question, format_volume, has_baseline_targets,
    situation_label, situation_name, spell_out_span,
};
use crate::report::format::{self, capitalise};
use crate::report::origin::Command;
use crate::statistics::interval::DEFAULT_CONFIDENCE;

pub(super) const STYLE: &str = include_str!("capacity.css");

/// A headline with more characters is set in smaller type.
const LONG_HEADLINE: usize = 110;

/// The scenario file that the plan is based on.
pub(crate) struct ScenarioSource<'s> {
    /// The scenario's title.
    pub(crate) title: &'s str,
    /// The file name.
    pub(crate) name: &'s str,
    /// The file's contents.
    pub(crate) text: &'s str,
}

/// Renders the page.
pub(crate) fn html(
    answer: &CapacityPlan,
    source: &ScenarioSource<'_>,
    command: &Command,
    files: &[&str],
) -> String {
    let baseline = &answer.situations[0];
    let noun = answer.resource;
    let title = if source.title.is_empty() { source.name } else { source.title };
    let body = html! {
        header {
            p.asked { (title) ": " (format_volume(answer, baseline)) ". " (format_question(answer)) }
            @let verdicts = headline(answer);
            h1.long[verdicts.concat().len() > LONG_HEADLINE] { @for sentence in verdicts { span { (sentence) } " " } }
        }
        @for warning in warnings(answer) { p.note { b { (warning) } } }
        (situations_table(answer))
        (what_if_link(files))
        @for result in &answer.situations {
            @let notes = details::notes(answer, result);
            @if !notes.is_empty() { p.effects { b { (situation_name(answer, result)) "." } " " (notes.join(" ")) } }
        }
        div.more {
            @if let Some(estimates) = &answer.costs { section { (costs_table(answer, estimates)) } }
            @if baseline.curve.len() > 1 { section { (target_chart(answer)) } }
            @if let Some(hours) = hourly_usage_chart(answer) { section { (hours) } }
            @if let Some(waits) = waits_table(answer) { section { (waits) } }
            @if !baseline.headroom.is_empty() { section { (headroom_table(answer)) } }
            @if let Some([heading, text]) = describe_formula(answer) { section { h2 { (heading) } p { (text) } } }
            section {
                h2 { "Reproduce this result" }
                code { (command.line()) " --report DIR" }
                p.pale {
                    "Produced from " a download=(source.name) href=(data_url(source.text)) { (source.name) }
                    @if let Some(blake3) = &command.blake3 { " (" (blake3.get(..8).unwrap_or_default()) ")" }
                    " with faxsim " (command.version) ". Each result in the first table is the mean of at least "
                    (answer.situations.iter().map(|estimates| estimates.at_current_capacity.runs).min().unwrap_or(0)) " simulated runs; verdicts have "
                    (DEFAULT_CONFIDENCE * 100.0) " % confidence."
                }
            }
        }
    };
    let head = html! { style { (PreEscaped(STYLE)) } };
    let have = answer.current;
    let per_server = if answer.servers > 1 { " per server" } else { "" };
    render_page_with_head(&format!("Are {have} {noun}{per_server} enough? {title}"), &head, &body)
}

/// Encodes `text` as a `data_url:` URL.
pub(super) fn data_url(text: &str) -> String {
    let mut url = "data:text/plain;charset=utf-8,".to_owned();
    for octet in text.bytes() {
        if octet.is_ascii_alphanumeric() || b"-._~".contains(&octet) {
            url.push(octet.into());
        } else {
            let _ = write!(url, "%{octet:02X}");
        }
    }
    url
}

/// Renders the main table: for each situation, the required capacity and the result for each
/// target.
fn situations_table(answer: &CapacityPlan) -> Markup {
    let noun = answer.resource;
    let conclusive = answer
        .situations
        .iter()
        .filter(|it| it.at_current_capacity.verdict != TargetVerdict::Undecided);
    let max_needed = conclusive.filter_map(|it| it.needed.min_sufficient).max().unwrap_or(0);
    let scale = max_needed.max(answer.current);
    let targets = &answer.situations[0].at_current_capacity.targets;
    html! {
        table.main {
            thead { tr {
                td {}
                th scope="col" {
                    (capitalise(noun)) " needed " (legend_swatch("need")) " and to spare " (legend_swatch("spare"))
                    @if max_needed > answer.current { ", too few " (legend_swatch("miss")) }
                }
                @for outcome in targets {
                    @let target = TargetLabels::new(&outcome.target);
                    th scope="col" { (target.heading) " " b { "target " (target.threshold) } }
                }
            } }
            tbody { @for result in &answer.situations {
                @let [name, detail] = situation_label(answer, result);
                @let [needed, spare] = describe_needed(answer, result);
                tr {
                    th scope="row" { (name) @if !detail.is_empty() { " " small { (detail) } } }
                    td {
                        (capacity_boxes(answer.current, result, scale)) (needed)
                        @if !spare.is_empty() { ", " b { (spare) } }
                    }
                    @if has_baseline_targets(answer, result) {
                        @for outcome in &result.at_current_capacity.targets { td { (target_result(outcome)) } }
                    } @else {
                        td colspan=(targets.len()) { @for outcome in &result.at_current_capacity.targets {
                            @let target = TargetLabels::new(&outcome.target);
                            (target_result(outcome)) small { (lowercase_first(&target.heading)) ": target " (target.threshold) }
                        } }
                    }
                }
            } }
        }
    }
}

/// Renders how far each input of the baseline can change before a target is missed.
fn headroom_table(answer: &CapacityPlan) -> Markup {
    html! {
        h2 { "Headroom in the baseline" }
        table.list {
            thead { tr { th { "Assumption" } th { "Headroom with " (answer.current) " " (answer.resource) } } }
            @for entry in &answer.situations[0].headroom {
                @let [assumption, limit] = details::describe_headroom(answer, entry);
                tr { td { (capitalise(&assumption)) } td { (limit) } }
            }
        }
    }
}

fn legend_swatch(class: &str) -> Markup {
    html! { svg.key viewBox="0 0 11 18" aria-hidden="true" { path class=(class) d="M1 1h9v16h-9z" {} } }
}

/// Renders the measured value for a target, with its verdict as an icon and as text.
pub(super) fn target_result(outcome: &TargetResult) -> Markup {
    let target = TargetLabels::new(&outcome.target);
    let mean = outcome
        .mean
        .map_or_else(|| "-".to_owned(), |it| target.format_value(&outcome.target, it.value));
    let verdict = outcome.verdict_label();
    let (class, path) = match outcome.verdict {
        TargetVerdict::Yes => ("sign", "M1 6.5 4.5 10 11 2"),
        TargetVerdict::No => ("sign no", "M2 2 10 10M10 2 2 10"),
        TargetVerdict::Undecided => ("sign unclear", "M1 7q2.5-4 5-1t5-1"),
    };
    html! {
        (mean) svg class=(class) viewBox="0 0 12 12" aria-hidden="true" { path d=(path) {} } span.said { " (" (verdict) ")" }
        small.short { (target.short_label) }
    }
}

/// Renders a box for each line or channel, in groups of ten, coloured as needed, spare or missing.
/// Draws a continuous bar instead if `scale` is too large for boxes.
fn capacity_boxes(have: u32, result: &SituationResult, scale: u32) -> Markup {
    const MAX_BOXES: u32 = 60;
    let Some(needed) = result.needed.min_sufficient else { return html! {} };
    // If the result is inconclusive, the current capacity may be enough, so show none as missing.
    let needed = if result.at_current_capacity.verdict == TargetVerdict::Undecided {
        needed.min(have)
    } else {
        needed
    };
    let segments = [
        ("need", 0..needed.min(have)),
        ("spare", needed.min(have)..have),
        ("miss", have..needed.max(have)),
    ];
    let (left, width) = if scale > MAX_BOXES {
        (
            Box::new(|at: u32| f64::from(at) * 429.0 / f64::from(scale)) as Box<dyn Fn(u32) -> f64>,
            None,
        )
    } else {
        (Box::new(|at: u32| f64::from(at * 14 + at / 10 * 5)) as Box<dyn Fn(u32) -> f64>, Some(11))
    };
    let end = if width.is_some() { left(scale.max(30) - 1) + 14.0 } else { 431.0 };
    let outline = |range: std::ops::Range<u32>| match width {
        _ if range.is_empty() => String::new(),
        None => {
            format!("M{:.1} 1H{:.1}V25H{0:.1}z", left(range.start) + 1.0, left(range.end) + 1.0)
        }
        Some(width) => {
            concat_paths(range, |at| format!("M{} 1h{width}v24h-{width}z", left(at) + 1.0))
        }
    };
    html! {
        svg.cells viewBox=(format!("0 0 {end} 26")) aria-hidden="true" {
            @for (class, range) in segments { @if !range.is_empty() { path class=(class) d=(outline(range)) {} } }
        }
    }
}

/// The edges of the plot area, in a chart of 400 by 190 units.
const LEFT: f64 = 48.0;
const RIGHT: f64 = 392.0;
const TOP: f64 = 14.0;
const BOTTOM: f64 = 156.0;

/// Returns the smallest of 1, 2, 5, 10, 20, ... times `unit` that is at least `value`.
fn round_up(value: f64, mut unit: f64) -> f64 {
    loop {
        for factor in [1.0, 2.0, 5.0] {
            if factor * unit >= value {
                return factor * unit;
            }
        }
        unit *= 10.0;
    }
}

/// More curves than this are hard to tell apart.
const MAX_CURVES: usize = 4;

/// Renders the metric of the limiting target against the number of lines or channels.
pub(super) fn target_chart(answer: &CapacityPlan) -> Markup {
    let baseline = &answer.situations[0];
    let outcome = &baseline.at_current_capacity.targets[baseline.limiting_target];
    let target = TargetLabels::new(&outcome.target);
    let noun = answer.resource;
    let is_fraction = outcome.target.unit == "1" && outcome.target.limit <= 1.0;
    let limit = target.curve_value(outcome.target.limit);
    let comparable = answer
        .situations
        .iter()
        .filter(|it| it.at_current_capacity.targets[it.limiting_target].target == outcome.target);
    // Skip situations in which no capacity reaches the limit: their curves would lie outside the
    // chart.
    let comparable = comparable.filter(|it| {
        std::ptr::eq(*it, baseline) || !it.needed.is_out_of_reach() && !it.curve.is_empty()
    });
    let curves: Vec<_> =
        comparable.map(|result| (result, &result.curve)).take(MAX_CURVES).collect();
    let points = || curves.iter().flat_map(|(_, curve)| curve.iter());
    let highest = points().map(|(_, value)| target.curve_value(*value)).fold(0.0, f64::max);
    let lowest =
        baseline.curve.iter().map(|(_, value)| target.curve_value(*value)).fold(highest, f64::min);
    let visible_max = highest.min((limit * 10.0).max(lowest * 2.0)).max(limit * 1.5);
    let y_max = round_up(visible_max, if is_fraction { 1e-4 } else { 1e-3 });
    let low = points().map(|(number, _)| *number).min().unwrap_or(0);
    let high = points().map(|(number, _)| *number).max().unwrap_or(1).max(low + 1);
    let x = |number: u32| LEFT + (RIGHT - LEFT) * f64::from(number - low) / f64::from(high - low);
    let y = |value: f64| BOTTOM - (BOTTOM - TOP) * value / y_max;
    let unit = if is_fraction { " %" } else { "" };
    let ticks = [0.0, y_max / 2.0, y_max];
    let y_title = match outcome.target.unit {
        "1" if is_fraction => "Percentage".to_owned(),
        "1" => "Mean".to_owned(),
        unit => format!("Mean ({unit})"),
    };
    let x_title = if answer.servers > 1 {
        format!("{} per server", capitalise(noun))
    } else {
        capitalise(noun)
    };
    let label = |value: f64| {
        if is_fraction {
            format!("{}", round_to_thousandths(value * 100.0))
        } else {
            format!("{}", round_to_thousandths(value))
        }
    };
    let step = (round_up(f64::from(high - low) / 6.0, 1.0) as u32).max(1);
    let x_ticks = (low..=high).filter(|number| number.is_multiple_of(step));
    html! {
        h2 { (target.curve_title) }
        p.pale {
            @if curves.len() > 1 {
                @for (number, (result, _)) in curves.iter().enumerate() {
                    (line_legend(&format!("dash{number}"), &situation_name(answer, result))) " "
                }
            } @else { (line_legend("dash0", &situation_name(answer, baseline))) " " }
            (line_legend("limit", &if is_fraction { format!("limit: {} %", label(limit)) } else { "limit".into() }))
        }
        svg.plot viewBox="0 -10 400 200" role="img" {
            title { (target.curve_title) " by number of " (noun) }
            clipPath id="c" { path d=(format!("M{LEFT} 14H400V190H{LEFT}z")) {} }
            @for tick in ticks {
                path.grid d=(format!("M{LEFT} {:.1}H{RIGHT}", y(tick))) {}
                text.e x=(LEFT - 6.0) y=(format!("{:.1}", y(tick) + 4.0)) { (label(tick)) (unit) }
            }
            @for number in x_ticks { text.m x=(format!("{:.1}", x(number))) y="172" { (number) } }
            text.e x="392" y="187" { (x_title) }
            text x="0" y="2" { (y_title) }
            path.limit d=(format!("M{LEFT} {:.1}H{RIGHT}", y(limit))) {}
            @for (number, (result, curve)) in curves.iter().enumerate() {
                path class=(format!("curve dash{number}")) clip-path="url(#c)" d=(polyline(curve.iter().map(|(number, value)| (x(*number), y(target.curve_value(*value)))))) {}
                @if let Some(needed) = result.needed.min_sufficient {
                    @if let Some((_, value)) = curve.iter().find(|(number, _)| *number == needed) {
                        circle.dot cx=(format!("{:.1}", x(needed))) cy=(format!("{:.1}", y(target.curve_value(*value)))) r="4" {}
                    }
                }
            }
            path.you d=(format!("M{:.1} 30V156", x(answer.current))) {}
            text.m.s x=(format!("{:.1}", x(answer.current).clamp(LEFT + 30.0, RIGHT - 30.0))) y="24" { "you have " (answer.current) @if answer.servers > 1 { " each" } }
        }
    }
}

/// Renders a legend entry for the line style `class`.
fn line_legend(class: &str, text: &str) -> Markup {
    html! {
        span.named {
            svg.dashes viewBox="0 0 32 8" aria-hidden="true" { path class=(class) d="M0 4h32" {} }
            (text)
        }
    }
}

fn lowercase_first(text: &str) -> String {
    let (first, rest) = text.split_at(1);
    first.to_lowercase() + rest
}

fn round_to_thousandths(value: f64) -> f64 {
    (value * 1_000.0).round() / 1_000.0
}

/// Builds SVG path data by concatenating the `subpath` of each item.
pub(super) fn concat_paths<T>(
    items: impl IntoIterator<Item = T>,
    subpath: impl Fn(T) -> String,
) -> String {
    items.into_iter().map(subpath).collect::<Vec<_>>().concat()
}

fn polyline(points: impl Iterator<Item = (f64, f64)>) -> String {
    let mut path = String::new();
    for (x, y) in points {
        let _ = write!(path, "{}{x:.1} {y:.1}", if path.is_empty() { "M" } else { "L" });
    }
    path
}

/// Renders the mean and peak number of lines or channels in use in each hour. Returns `None` if
/// they are in use over fewer than three hours.
pub(super) fn hourly_usage_chart(answer: &CapacityPlan) -> Option<Markup> {
    const SECS_PER_HOUR: f64 = 3_600.0;
    let baseline = &answer.situations[0].at_current_capacity;
    let is_used = |hour: &[f64; 2]| hour[1] >= 0.05;
    let first = baseline.in_use.iter().position(is_used)?;
    let last = baseline.in_use.iter().rposition(is_used)? + 1;
    if last - first < 3 {
        return None;
    }
    let noun = answer.resource;
    let have = f64::from(answer.current * answer.servers);
    let y_max = baseline.in_use.iter().map(|hour| hour[1]).fold(have, f64::max);
    let tick_step = round_up(y_max / 3.0, 1.0);
    let x = |hour: f64| LEFT + (RIGHT - LEFT) * (hour - first as f64) / (last - first) as f64;
    let y = |value: f64| BOTTOM - (BOTTOM - TOP - 8.0) * value / y_max;
    let ticks = (0..)
        .map(|tick| f64::from(tick) * tick_step)
        .take_while(|tick| *tick < have - tick_step / 4.0);
    let start_hour =
        (answer.start.as_secs_f64() + answer.shown_day_start.as_secs_f64()) / SECS_PER_HOUR;
    let step = if last - first > 12 { 3 } else { 2 };
    let labels = (first..=last).filter(|hour| (*hour + start_hour as usize).is_multiple_of(step));
    let heading =
        describe_peak_hours(answer).unwrap_or_else(|| format!("{} in use", capitalise(noun)));
    let [mean, peak] = baseline.peak_use();
    let bar_edges = |hour: usize| [x(hour as f64) + 1.5, x(hour as f64 + 1.0) - 1.5];
    let bars = concat_paths(first..last, |hour| {
        let [left, right] = bar_edges(hour);
        format!("M{left:.1} 156V{:.1}H{right:.1}V156z", y(baseline.in_use[hour][0]))
    });
    let peaks = concat_paths(first..last, |hour| {
        let [left, right] = bar_edges(hour);
        format!("M{left:.1} {:.1}H{right:.1}", y(baseline.in_use[hour][1]))
    });
    Some(html! {
        h2 { (heading) }
        p.pale {
            (situation_label(answer, &answer.situations[0])[0]) ": " (legend_swatch("need")) " hourly mean, up to " (format_approx(mean)) "; "
            svg.key viewBox="0 0 11 18" aria-hidden="true" { path.top d="M0 9h11" {} }
            " hourly peak, up to " (format_approx(peak))
        }
        svg.plot viewBox="0 -10 400 200" role="img" {
            title { (capitalise(noun)) " in use over the day" }
            text x="0" y="2" { (capitalise(noun)) " in use" }
            text.e x="392" y="187" { "Time of day" }
            @for tick in ticks {
                path.grid d=(format!("M{LEFT} {:.1}H{RIGHT}", y(tick))) {}
                text.e x=(LEFT - 6.0) y=(format!("{:.1}", y(tick) + 4.0)) { (tick) }
            }
            path.need d=(bars) {}
            path.top d=(peaks) {}
            path.you d=(format!("M{LEFT} {:.1}H{RIGHT}", y(have))) {}
            text.e.s x=(LEFT - 6.0) y=(format!("{:.1}", y(have) + 4.0)) { (have) }
            text.e.s x="392" y=(format!("{:.1}", y(have) - 5.0)) { "you have " (have) }
            @for hour in labels {
                @let (class, at) = if hour == last { ("e", RIGHT + 6.0) } else { ("m", x(hour as f64)) };
                text class=(class) x=(format!("{at:.1}")) y="172" { ((hour + start_hour as usize) % 24) ":00" }
            }
        }
    })
}

/// Renders the costs of the capacities near the cheapest one.
fn costs_table(answer: &CapacityPlan, costs: &CostAnalysis) -> Markup {
    let is_cheapest = |number| Some(number) == costs.cheapest || costs.undecided.contains(&number);
    html! {
        h2 { (costs::heading(costs)) }
        table.list {
            thead { tr { @for heading in costs::columns(answer) { th.n { (heading) } } } }
            @for cost in &costs.by_capacity {
                tr.chosen[is_cheapest(cost.capacity)] { @for it in costs::row(costs, cost) { td.n { (it) } } }
            }
        }
        @if let Some(note) = costs::redial_note(costs) { p.pale { (note) } }
    }
}

/// Renders the causes of delay for outgoing faxes in each situation. Returns `None` if no fax is
/// sent.
pub(super) fn waits_table(answer: &CapacityPlan) -> Option<Markup> {
    let first = &answer.situations[0];
    let heading = describe_main_wait(first)?;
    let heading =
        if answer.situations.len() > 1 { "What outgoing faxes wait for" } else { &heading };
    let fraction = |result: &SituationResult, kind| {
        result.at_current_capacity.counts.get(kind)
            / result.at_current_capacity.counts.get(Counter::OutboundOffered)
    };
    let with_outgoing = || {
        answer
            .situations
            .iter()
            .filter(|result| result.at_current_capacity.counts.get(Counter::OutboundOffered) > 0.0)
    };
    let is_shown = |kind: &Counter| {
        *kind == Counter::WaitedForLine
            || with_outgoing().any(|result| fraction(result, *kind) > 0.0)
    };
    let kinds: Vec<_> = Counter::WAITS.into_iter().filter(is_shown).collect();
    Some(html! {
        h2 { (heading) }
        p.pale { "Outgoing faxes delayed by " (spell_out_span(MIN_NOTICEABLE_DELAY)) " or more" }
        table.list {
            thead { tr { th {} @for kind in &kinds { th.n { (details::wait_cause(*kind)) } } } }
            @for result in with_outgoing() {
                tr {
                    td { (situation_name(answer, result)) }
                    @for kind in &kinds { td.n { (format::short_percentage(fraction(result, *kind))) } }
                }
            }
        }
    })
}
