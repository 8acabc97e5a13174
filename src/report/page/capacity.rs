//! The capacity planning page, which answers whether a site has enough lines or channels. It shows
//! the verdict and the required and available capacity for each situation. A situation is the
//! scenario as written (the baseline) or a variant of it, such as one with an outage. The page has no
//! script, and fits on one printed sheet without the site's diagram.
//!
//! The less obvious CSS classes are:
//!
//! - `asked`: the question at the top. `said`: text for screen readers only.
//! - `need`, `spare`, `miss`: capacity that is needed, spare or missing.
//! - `you`: the line that marks the current capacity. `top`: an hourly peak.
//! - `m`, `e`: text anchored at its middle or its end. `s`: text in the strong colour.
//! - `n`: a numeric table cell.

use std::fmt::Write as _;

use maud::{Markup, PreEscaped, html};

use super::{prose, render_page_with_head, site_figure, what_if_link};
use crate::record::capacity::{CapacityPlan, CostAnalysis, Counter, SituationResult, TargetResult};
use crate::record::causes::MIN_NOTICEABLE_DELAY;
use crate::record::sizing::TargetVerdict;
use crate::report::capacity::details::{
    self, describe_formula, describe_main_wait, describe_peak_hours,
};
use crate::report::capacity::verdict;
use crate::report::capacity::verdict::{describe_needed, headline, warnings};
use crate::report::capacity::{
    TargetLabels, capacity_scope, costs, format_approx, format_questions, format_volume,
    has_baseline_targets, situation_label, situation_name, spell_out_span, trunks,
};
use crate::report::diagram::Diagram;
use crate::report::format::{self, capitalise};
use crate::report::origin::Command;
use crate::statistics::interval::DEFAULT_CONFIDENCE;

pub(super) const STYLE: &str = include_str!("capacity.css");

/// A longer headline ends at its colon, if it has one.
const LONG_HEADLINE_BYTES: usize = 90;

/// The scenario file that the plan is based on.
pub(crate) struct ScenarioSource<'s> {
    /// The scenario's title.
    pub(crate) title: &'s str,
    /// The file name.
    pub(crate) name: &'s str,
    /// The file's contents.
    pub(crate) text: &'s str,
    pub(crate) diagram: Diagram,
}

/// Renders the page. `files` are the names of the files written beside it.
pub(crate) fn html(
    plan: &CapacityPlan,
    source: &ScenarioSource<'_>,
    command: &Command,
    files: &[&str],
) -> String {
    let baseline = &plan.situations[0];
    let resource = plan.resource;
    let title = if source.title.is_empty() { source.name } else { source.title };
    let body = html! {
        header {
            p.asked { (title) ": " (format_volume(plan, baseline)) ". " (format_questions(plan)) }
            (render_headline([headline(plan), verdict::remarks(plan)].concat()))
        }
        @for warning in warnings(plan) { (super::render_warning(&warning)) }
        (situations_table(plan))
        (what_if_link(files))
        @for situation in &plan.situations {
            @let notes = details::notes_with_windows(plan, situation);
            @if !notes.is_empty() { p.effects { b { (situation_name(plan, situation)) "." } " " (prose(&notes.join(" "))) } }
        }
        div.more {
            @if let Some(analysis) = &plan.costs { section { (costs_table(plan, analysis)) } }
            @if baseline.curve.len() > 1 { section { (target_chart(plan)) } }
            @if let Some(situation) = missed_for_other_target(plan) { section { (chart_of_target(plan, situation)) } }
            @if let Some(chart) = hourly_usage_chart(plan) { section { (chart) } }
            @if let Some(waits) = waits_table(plan) { section { (waits) } }
            @if !baseline.headroom.is_empty() { section { (headroom_table(plan)) } }
            @if let Some([heading, text]) = describe_formula(plan) { section { h2 { (heading) } p { (prose(&text)) } } }
            section {
                h2 { "Reproduce this result" }
                code { (command.line()) " --report DIR" }
                p.pale {
                    "Produced from " a download=(source.name) href=(data_url(source.text)) { (source.name) }
                    @if let Some(blake3) = &command.blake3 { " (" (blake3.get(..8).unwrap_or_default()) ")" }
                    " with faxsim " (command.version) ". "
                    @if let Some(runs) = sampled_runs(plan) {
                        "Each result in the first table is the mean of at least " (runs) " simulated runs; verdicts have "
                        (DEFAULT_CONFIDENCE * 100.0) " % confidence."
                    } @else {
                        "Each result in the first table is that of one run, which chance cannot change."
                    }
                }
            }
        }
        section.wiring { (site_figure(&source.diagram, "")) }
    };
    let head = html! { style { (PreEscaped(STYLE)) } };
    let current = plan.current;
    let scope = capacity_scope(plan);
    render_page_with_head(&format!("Are {current} {resource}{scope} enough? {title}"), &head, &body)
}

/// Returns the fewest runs behind a result that is not exact.
fn sampled_runs(plan: &CapacityPlan) -> Option<u32> {
    let assessments = plan.situations.iter().map(|situation| &situation.at_current_capacity);
    assessments.filter(|assessment| !assessment.is_exact()).map(|assessment| assessment.runs).min()
}

/// Renders the first of `sentences` as the headline, and the others below it.
pub(super) fn render_headline(mut sentences: Vec<String>) -> Markup {
    let mut first = if sentences.is_empty() { String::new() } else { sentences.remove(0) };
    if let Some((verdict, reason)) =
        first.split_once(": ").filter(|_| first.len() > LONG_HEADLINE_BYTES)
    {
        // A reason may start with a name, whose case must not change.
        sentences.insert(0, format!("In detail: {reason}"));
        first = format!("{verdict}.");
    }
    html! {
        h1.long[first.len() > LONG_HEADLINE_BYTES] { (prose(&first)) }
        @for sentence in sentences { p.lead { (prose(&sentence)) } }
    }
}

/// Encodes `text` as a `data:` URL.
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
fn situations_table(plan: &CapacityPlan) -> Markup {
    let resource = plan.resource;
    let conclusive = plan
        .situations
        .iter()
        .filter(|it| it.at_current_capacity.verdict != TargetVerdict::Undecided);
    let max_needed = conclusive.filter_map(|it| it.needed.min_sufficient).max().unwrap_or(0);
    let max_capacity = max_needed.max(plan.current);
    let targets = &plan.situations[0].at_current_capacity.targets;
    html! {
        table.main {
            thead { tr {
                td {}
                th scope="col" {
                    (capitalise(resource)) @if !plan.trunks.is_empty() { (capacity_scope(plan)) } " needed " (legend_swatch("need")) " and to spare " (legend_swatch("spare"))
                    @if max_needed > plan.current { ", too few " (legend_swatch("miss")) }
                }
                @for result in targets {
                    @let labels = TargetLabels::new(&result.target);
                    th scope="col" { (labels.heading) " " b { "target " (labels.threshold) } }
                }
            } }
            tbody { @for situation in &plan.situations {
                @let [name, detail] = situation_label(plan, situation);
                @let [needed_text, spare_text] = describe_needed(plan, situation);
                tr {
                    th scope="row" { (name) @if !detail.is_empty() { " " small { (detail) } } }
                    td {
                        (capacity_boxes(plan.current, situation, max_capacity)) (needed_text)
                        @if !spare_text.is_empty() { ", " b { (spare_text) } }
                    }
                    // A situation whose targets differ from the baseline's does not fit the column
                    // headings, so its
                    // results share one cell and carry their own labels.
                    @if has_baseline_targets(plan, situation) {
                        @for result in &situation.at_current_capacity.targets { td { (render_target_result(result)) } }
                    } @else {
                        td colspan=(targets.len()) { @for result in &situation.at_current_capacity.targets {
                            @let labels = TargetLabels::new(&result.target);
                            (render_target_result(result)) small { (lowercase_first(&labels.heading)) ": target " (labels.threshold) }
                        } }
                    }
                }
            } }
        }
    }
}

/// Renders how far each input of the baseline can change before a target is missed.
fn headroom_table(plan: &CapacityPlan) -> Markup {
    html! {
        h2 { "Headroom in the baseline" }
        table.list {
            thead { tr { th { "Assumption" } th { "Headroom with " (plan.current) " " (plan.resource) } } }
            @for entry in &plan.situations[0].headroom {
                @let [assumption, headroom_text] = details::describe_headroom(plan, entry);
                tr { td { (capitalise(&assumption)) } td { (headroom_text) } }
            }
        }
    }
}

fn legend_swatch(class: &str) -> Markup {
    html! { svg.key viewBox="0 0 11 18" aria-hidden="true" { path class=(class) d="M1 1h9v16h-9z" {} } }
}

/// Renders the measured value for a target, with its verdict as an icon and as text.
pub(super) fn render_target_result(result: &TargetResult) -> Markup {
    let labels = TargetLabels::new(&result.target);
    let mean = result
        .mean
        .map_or_else(|| "-".to_owned(), |it| labels.format_value(&result.target, it.value));
    let verdict = result.verdict_label();
    // A check mark, a cross or a tilde.
    let (class, path) = match result.verdict {
        TargetVerdict::Yes => ("sign", "M1 6.5 4.5 10 11 2"),
        TargetVerdict::No => ("sign no", "M2 2 10 10M10 2 2 10"),
        TargetVerdict::Undecided => ("sign unclear", "M1 7q2.5-4 5-1t5-1"),
    };
    html! {
        (mean) svg class=(class) viewBox="0 0 12 12" aria-hidden="true" { path d=(path) {} } span.said { " (" (verdict) ")" }
        small.short { (labels.short_label) }
    }
}

/// Renders a box for each line or channel, in groups of ten, coloured as needed, spare or missing.
/// `max_capacity` is the largest number that any row shows. If it is too large for boxes, a
/// continuous bar is drawn instead.
fn capacity_boxes(current: u32, situation: &SituationResult, max_capacity: u32) -> Markup {
    const MAX_BOXES: u32 = 60;
    let Some(needed) = situation.needed.min_sufficient else { return html! {} };
    // If the result is inconclusive, the current capacity may be enough, so show none as missing.
    let needed = if situation.at_current_capacity.verdict == TargetVerdict::Undecided {
        needed.min(current)
    } else {
        needed
    };
    let segments = [
        ("need", 0..needed.min(current)),
        ("spare", needed.min(current)..current),
        ("miss", current..needed.max(current)),
    ];
    // `box_x` maps a box's index to its x coordinate. `box_width` is `None` for a continuous bar.
    let (box_x, box_width) = if max_capacity > MAX_BOXES {
        (
            Box::new(|index: u32| f64::from(index) * 429.0 / f64::from(max_capacity))
                as Box<dyn Fn(u32) -> f64>,
            None,
        )
    } else {
        (
            Box::new(|index: u32| f64::from(index * 14 + index / 10 * 5))
                as Box<dyn Fn(u32) -> f64>,
            Some(11),
        )
    };
    let total_width =
        if box_width.is_some() { box_x(max_capacity.max(30) - 1) + 14.0 } else { 431.0 };
    let outline = |range: std::ops::Range<u32>| match box_width {
        _ if range.is_empty() => String::new(),
        None => {
            format!("M{:.1} 1H{:.1}V25H{0:.1}z", box_x(range.start) + 1.0, box_x(range.end) + 1.0)
        }
        Some(box_width) => concat_paths(range, |index| {
            format!("M{} 1h{box_width}v24h-{box_width}z", box_x(index) + 1.0)
        }),
    };
    html! {
        svg.cells viewBox=(format!("0 0 {total_width} 26")) aria-hidden="true" {
            @for (class, range) in segments { @if !range.is_empty() { path class=(class) d=(outline(range)) {} } }
        }
    }
}

/// The left edge of the plot area, in a chart of 400 by 190 units. The next three constants are its
/// other edges.
const LEFT: f64 = 48.0;
const RIGHT: f64 = 392.0;
const TOP: f64 = 14.0;
const BOTTOM: f64 = 156.0;

/// Returns the smallest of 1, 2, 5, 10, 20, ... times `unit` that is at least `value`.
fn round_up_to_1_2_5(value: f64, mut unit: f64) -> f64 {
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

/// Renders a chart of one metric against the number of lines or channels. The metric is that of the
/// baseline's limiting target, which is the target that rules out a smaller capacity. Other
/// situations with the same limiting target get a curve too.
pub(super) fn target_chart(plan: &CapacityPlan) -> Markup {
    chart_of_target(plan, &plan.situations[0])
}

fn limiting_target(situation: &SituationResult) -> &TargetResult {
    &situation.at_current_capacity.targets[situation.limiting_target]
}

/// Returns the first situation that misses a target which [`target_chart`] does not show.
fn missed_for_other_target(plan: &CapacityPlan) -> Option<&SituationResult> {
    let shown = &limiting_target(&plan.situations[0]).target;
    plan.situations.iter().find(|it| {
        it.at_current_capacity.verdict == TargetVerdict::No
            && it.curve.len() > 1
            && limiting_target(it).target != *shown
    })
}

/// Like [`target_chart`], for the limiting target of the situation `first`.
fn chart_of_target(plan: &CapacityPlan, first: &SituationResult) -> Markup {
    let result = limiting_target(first);
    let labels = TargetLabels::new(&result.target);
    let resource = plan.resource;
    // The unit "1" means dimensionless.
    let is_fraction = result.target.unit == "1" && result.target.limit <= 1.0;
    let limit = labels.curve_value(result.target.limit);
    let comparable = plan.situations.iter().filter(|it| {
        std::ptr::eq(*it, first)
            || !it.curve.is_empty() && limiting_target(it).target == result.target
    });
    let curves: Vec<_> =
        comparable.map(|situation| (situation, &situation.curve)).take(MAX_CURVES).collect();
    let points = || curves.iter().flat_map(|(_, curve)| curve.iter());
    let highest = points().map(|(_, value)| labels.curve_value(*value)).fold(0.0, f64::max);
    // The best point of every curve is visible.
    let lowest_of = |curve: &[(u32, f64)]| {
        curve.iter().map(|(_, it)| labels.curve_value(*it)).fold(highest, f64::min)
    };
    let lowest = curves.iter().map(|(_, curve)| lowest_of(curve)).fold(0.0, f64::max);
    // Zoom in on the region around the limit, even if that clips the highest values.
    let visible_max = highest.min((limit * 10.0).max(lowest * 2.0)).max(limit * 1.5);
    let y_max = round_up_to_1_2_5(visible_max, if is_fraction { 1e-4 } else { 1e-3 });
    let min_capacity = points().map(|(capacity, _)| *capacity).min().unwrap_or(0);
    let max_capacity =
        points().map(|(capacity, _)| *capacity).max().unwrap_or(1).max(min_capacity + 1);
    let x = |capacity: u32| {
        LEFT + (RIGHT - LEFT) * f64::from(capacity - min_capacity)
            / f64::from(max_capacity - min_capacity)
    };
    let y = |value: f64| BOTTOM - (BOTTOM - TOP) * value / y_max;
    let tick_suffix = if is_fraction { " %" } else { "" };
    let y_ticks = [0.0, y_max / 2.0, y_max];
    let y_title = match result.target.unit {
        "1" if is_fraction => "Percentage".to_owned(),
        "1" => "Mean".to_owned(),
        unit => format!("Mean ({unit})"),
    };
    let x_title = capitalise(resource) + &capacity_scope(plan);
    let format_tick = |value: f64| {
        if is_fraction {
            format!("{}", round_to_thousandths(value * 100.0))
        } else {
            format!("{}", round_to_thousandths(value))
        }
    };
    let x_tick_step =
        (round_up_to_1_2_5(f64::from(max_capacity - min_capacity) / 6.0, 1.0) as u32).max(1);
    let x_ticks =
        (min_capacity..=max_capacity).filter(|capacity| capacity.is_multiple_of(x_tick_step));
    html! {
        h2 { (labels.curve_title) }
        p.pale {
            @if curves.len() > 1 {
                @for (index, (situation, _)) in curves.iter().enumerate() {
                    (line_legend(&format!("dash{index}"), &situation_name(plan, situation))) " "
                }
            } @else { (line_legend("dash0", &situation_name(plan, first))) " " }
            (line_legend("limit", &if is_fraction { format!("limit: {} %", format_tick(limit)) } else { "limit".into() }))
        }
        svg.plot viewBox="0 -10 400 200" role="img" {
            title { (labels.curve_title) " by number of " (resource) }
            clipPath id="c" { path d=(format!("M{LEFT} 14H400V190H{LEFT}z")) {} }
            @for tick in y_ticks {
                path.grid d=(format!("M{LEFT} {:.1}H{RIGHT}", y(tick))) {}
                text.e x=(LEFT - 6.0) y=(format!("{:.1}", y(tick) + 4.0)) { (format_tick(tick)) (tick_suffix) }
            }
            @for capacity in x_ticks { text.m x=(format!("{:.1}", x(capacity))) y="172" { (capacity) } }
            text.e x="392" y="187" { (x_title) }
            text x="0" y="2" { (y_title) }
            path.limit d=(format!("M{LEFT} {:.1}H{RIGHT}", y(limit))) {}
            @for (index, (situation, curve)) in curves.iter().enumerate() {
                path class=(format!("curve dash{index}")) clip-path="url(#c)" d=(polyline(curve.iter().map(|(capacity, value)| (x(*capacity), y(labels.curve_value(*value)))))) {}
                @if let Some(needed) = situation.needed.min_sufficient {
                    @if let Some((_, value)) = curve.iter().find(|(capacity, _)| *capacity == needed) {
                        circle.dot cx=(format!("{:.1}", x(needed))) cy=(format!("{:.1}", y(labels.curve_value(*value)))) r="4" {}
                    }
                }
            }
            path.you d=(format!("M{:.1} 30V156", x(plan.current))) {}
            text.m.s x=(format!("{:.1}", x(plan.current).clamp(LEFT + 30.0, RIGHT - 30.0))) y="24" { "you have " (plan.current) @if (plan.servers > 1 || plan.trunks.len() > 1) && plan.trunks.iter().all(|trunk| trunk.floor == 0) { " each" } }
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

/// Renders the mean and peak number of lines or channels in use in each hour of the baseline.
/// Returns `None` if the period from the first to the last hour of use is shorter than three hours.
pub(super) fn hourly_usage_chart(plan: &CapacityPlan) -> Option<Markup> {
    const SECS_PER_HOUR: f64 = 3_600.0;
    let baseline = &plan.situations[0].at_current_capacity;
    // Each hour is `[mean, peak]`.
    let is_used = |hour: &[f64; 2]| hour[1] >= 0.05;
    let first_hour = baseline.in_use.iter().position(is_used)?;
    let end_hour = baseline.in_use.iter().rposition(is_used)? + 1;
    if end_hour - first_hour < 3 {
        return None;
    }
    let resource = plan.resource;
    let total_capacity = f64::from(trunks::current_total(plan));
    let y_max = baseline.in_use.iter().map(|hour| hour[1]).fold(total_capacity, f64::max);
    let tick_step = round_up_to_1_2_5(y_max / 3.0, 1.0);
    let x = |hour: f64| {
        LEFT + (RIGHT - LEFT) * (hour - first_hour as f64) / (end_hour - first_hour) as f64
    };
    let y = |value: f64| BOTTOM - (BOTTOM - TOP - 8.0) * value / y_max;
    let ticks = (0..)
        .map(|tick| f64::from(tick) * tick_step)
        .take_while(|tick| *tick < total_capacity - tick_step / 4.0);
    let clock_offset_hours =
        (plan.start.as_secs_f64() + plan.shown_day_start.as_secs_f64()) / SECS_PER_HOUR;
    let hours_per_label = if end_hour - first_hour > 12 { 3 } else { 2 };
    let labelled_hours = (first_hour..=end_hour)
        .filter(|hour| (*hour + clock_offset_hours as usize).is_multiple_of(hours_per_label));
    let heading =
        describe_peak_hours(plan).unwrap_or_else(|| format!("{} in use", capitalise(resource)));
    let [highest_mean, highest_peak] = baseline.peak_use();
    let bar_edges = |hour: usize| [x(hour as f64) + 1.5, x(hour as f64 + 1.0) - 1.5];
    let bars = concat_paths(first_hour..end_hour, |hour| {
        let [left, right] = bar_edges(hour);
        format!("M{left:.1} 156V{:.1}H{right:.1}V156z", y(baseline.in_use[hour][0]))
    });
    let peaks = concat_paths(first_hour..end_hour, |hour| {
        let [left, right] = bar_edges(hour);
        format!("M{left:.1} {:.1}H{right:.1}", y(baseline.in_use[hour][1]))
    });
    Some(html! {
        h2 { (heading) }
        p.pale {
            (situation_label(plan, &plan.situations[0])[0]) ": " (legend_swatch("need")) " hourly mean, up to " (format_approx(highest_mean)) "; "
            svg.key viewBox="0 0 11 18" aria-hidden="true" { path.top d="M0 9h11" {} }
            " hourly peak, up to " (format_approx(highest_peak))
        }
        svg.plot viewBox="0 -10 400 200" role="img" {
            title { (capitalise(resource)) " in use over the day" }
            text x="0" y="2" { (capitalise(resource)) " in use" }
            text.e x="392" y="187" { "Time of day" }
            @for tick in ticks {
                path.grid d=(format!("M{LEFT} {:.1}H{RIGHT}", y(tick))) {}
                text.e x=(LEFT - 6.0) y=(format!("{:.1}", y(tick) + 4.0)) { (tick) }
            }
            path.need d=(bars) {}
            path.top d=(peaks) {}
            path.you d=(format!("M{LEFT} {:.1}H{RIGHT}", y(total_capacity))) {}
            text.e.s x=(LEFT - 6.0) y=(format!("{:.1}", y(total_capacity) + 4.0)) { (total_capacity) }
            text.e.s x="392" y=(format!("{:.1}", y(total_capacity) - 5.0)) { "you have " (total_capacity) @if plan.servers > 1 || plan.trunks.len() > 1 { " in all" } }
            @for hour in labelled_hours {
                @let (class, label_x) = if hour == end_hour { ("e", RIGHT + 6.0) } else { ("m", x(hour as f64)) };
                text class=(class) x=(format!("{label_x:.1}")) y="172" { ((hour + clock_offset_hours as usize) % 24) ":00" }
            }
        }
    })
}

/// Renders the costs of the capacities near the cheapest one.
fn costs_table(plan: &CapacityPlan, costs: &CostAnalysis) -> Markup {
    let may_be_cheapest =
        |capacity| Some(capacity) == costs.cheapest || costs.undecided.contains(&capacity);
    html! {
        h2 { (costs::heading(costs)) }
        table.list {
            thead { tr { @for heading in costs::columns(plan) { th.n { (heading) } } } }
            @for cost in &costs.by_capacity {
                tr.chosen[may_be_cheapest(cost.capacity)] { @for cell in costs::row(costs, cost) { td.n { (cell) } } }
            }
        }
        @if let Some(note) = costs::redial_note(costs) { p.pale { (note) } }
    }
}

/// Renders the causes of delay for outgoing faxes in each situation. Returns `None` if the baseline
/// has no outgoing faxes.
pub(super) fn waits_table(plan: &CapacityPlan) -> Option<Markup> {
    let baseline = &plan.situations[0];
    let heading = describe_main_wait(baseline)?;
    let heading = if plan.situations.len() > 1 { "What outgoing faxes wait for" } else { &heading };
    // The fraction of all outgoing faxes, delivered or not, that had this kind of wait.
    let fraction = |situation: &SituationResult, kind| {
        situation.at_current_capacity.counts.get(kind)
            / situation.at_current_capacity.counts.get(Counter::OutboundOffered)
    };
    let situations_with_outgoing = || {
        plan.situations.iter().filter(|situation| {
            situation.at_current_capacity.counts.get(Counter::OutboundOffered) > 0.0
        })
    };
    let is_shown = |kind: &Counter| {
        *kind == Counter::WaitedForLine
            || situations_with_outgoing().any(|situation| fraction(situation, *kind) > 0.0)
    };
    let kinds: Vec<_> = Counter::WAITS.into_iter().filter(is_shown).collect();
    Some(html! {
        h2 { (heading) }
        p.pale { "Outgoing faxes delayed by " (spell_out_span(MIN_NOTICEABLE_DELAY)) " or more" }
        table.list {
            thead { tr { th {} @for kind in &kinds { th.n { (details::wait_cause(*kind)) } } } }
            @for situation in situations_with_outgoing() {
                tr {
                    td { (situation_name(plan, situation)) }
                    @for kind in &kinds { td.n { (format::short_percentage(fraction(situation, *kind))) } }
                }
            }
        }
    })
}
