//! The capacity planning page, which answers whether a site has enough lines or channels. It shows
//! the verdict and the required and available capacity for each situation. A situation is the
//! scenario as written (the baseline) or a variant of it, such as one with an outage. The page has no
//! script, and fits on one printed sheet without the site's diagram.
//!
//! The less obvious CSS classes are:
//!
//! - `said`: text for screen readers only.
//! - `need`, `spare`, `miss`: capacity that is needed, spare or missing.
//! - `n`: a numeric table cell.

use std::fmt::Write as _;

use maud::{Html, html};

use super::capacity_charts::{hourly_usage_chart, other_target_chart, target_chart};
use crate::base::statistics::interval::DEFAULT_CONFIDENCE;
use crate::base::words::{capitalise, lowercase_first};
use crate::record::causes::MIN_NOTICEABLE_DELAY;
use crate::record::sizing::TargetVerdict;
use crate::report::diagram::Diagram;
use crate::report::format::{self, spell_out_span};
use crate::report::origin::Command;
use crate::report::page;
use crate::report::page::{
    page_header, prose, render_page_with_head, site_figure, warnings_link, what_if_link,
};
use crate::sizing::report::capacity::details::{self, describe_formula, describe_main_wait};
use crate::sizing::report::capacity::verdict::{describe_needed, headline, warnings};
use crate::sizing::report::capacity::{
    TargetLabels, capacity_scope, costs, format_questions, format_volume, has_baseline_targets,
    parts, situation_label, situation_name, verdict,
};
use crate::sizing::results::capacity::{
    CapacityPlan, CostAnalysis, Counter, SituationResult, TargetResult,
};
use crate::sizing::results::plan_advice::PlanAdvice;

pub(crate) const STYLE: &str = include_str!("capacity.css");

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
    advice: &PlanAdvice,
    source: &ScenarioSource<'_>,
    command: &Command,
    files: &[&str],
) -> String {
    let baseline = &plan.situations[0];
    let resource = plan.resource;
    let title = if source.title.is_empty() { source.name } else { source.title };
    let context = html! { b { (title) } span { "Capacity plan" } span { (format_volume(plan, baseline)) } (warnings_link(warnings(plan).len())) (what_if_link(files)) };
    let body = html! {
        (render_header(&context, [headline(plan, advice), verdict::remarks(plan)].concat()))
        div.answer {
            (situations_table(plan))
            div.overview {
                @if baseline.curve.len() > 1 { (target_chart(plan)) }
                @if let Some(chart) = other_target_chart(plan) { (chart) }
                @if let Some(chart) = hourly_usage_chart(plan) { (chart) }
            }
        }
        div #warnings { @for warning in warnings(plan) { (page::render_warning(&warning)) } }
        @for situation in &plan.situations {
            @let notes = details::notes_with_windows(plan, situation);
            @if !notes.is_empty() { p.effects { b { (situation_name(plan, situation)) "." } " " (prose(&notes.join(" "))) } }
        }
        div.more {
            @if let Some(analysis) = &plan.costs { section { (costs_table(plan, analysis)) } }
            @if let Some(waits) = waits_table(plan) { section { (waits) } }
            @if !baseline.headroom.is_empty() { section { (headroom_table(plan)) } }
            @if let Some([heading, text]) = describe_formula(plan) { section { h2 { (heading) } p { (prose(&text)) } } }
            section {
                h2 { "Reproduce this result" }
                p.question { (format_questions(plan)) }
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
    let head = html! { style { (Html::from_already_escaped_const(STYLE)) } };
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
pub(super) fn render_header(context_line: &Html, mut sentences: Vec<String>) -> Html {
    let mut first = if sentences.is_empty() { String::new() } else { sentences.remove(0) };
    if let Some((verdict, reason)) =
        first.split_once(": ").filter(|_| first.len() > LONG_HEADLINE_BYTES)
    {
        // A reason may start with a name, whose case must not change.
        sentences.insert(0, format!("In detail: {reason}"));
        first = format!("{verdict}.");
    }
    html! { div.long[first.len() > LONG_HEADLINE_BYTES] { (page_header(context_line, &first, &sentences.join(" "), &[])) } }
}

/// Encodes `text` as a `data:` URL.
pub(super) fn data_url(text: &str) -> String {
    let mut url = "data:text/plain;charset=utf-8,".to_owned();
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
            url.push(byte.into());
        } else {
            let _ = write!(url, "%{byte:02X}");
        }
    }
    url
}

/// Renders the main table: for each situation, the required capacity and the result for each
/// target.
fn situations_table(plan: &CapacityPlan) -> Html {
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
                td { small { "With " (parts::name_equipment(plan.equipment)) } }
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
fn headroom_table(plan: &CapacityPlan) -> Html {
    html! {
        h2 { "Headroom in the baseline" }
        table.list {
            thead { tr { th { "Assumption" } th { "Headroom with " (parts::name_equipment(plan.equipment)) } } }
            @for entry in &plan.situations[0].headroom {
                @let [assumption, headroom_text] = details::describe_headroom(plan, entry);
                tr { td { (capitalise(&assumption)) } td { (headroom_text) } }
            }
        }
    }
}

fn legend_swatch(class: &str) -> Html {
    html! { svg.swatch viewBox="0 0 11 18" aria-hidden="true" { path class=(class) d="M1 1h9v16h-9z" {} } }
}

/// Renders the measured value for a target, with its verdict as an icon and as text.
pub(crate) fn render_target_result(result: &TargetResult) -> Html {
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
fn capacity_boxes(current: u32, situation: &SituationResult, max_capacity: u32) -> Html {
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

/// Builds SVG path data by concatenating the `subpath` of each item.
pub(crate) fn concat_paths<T>(
    items: impl IntoIterator<Item = T>,
    subpath: impl Fn(T) -> String,
) -> String {
    items.into_iter().map(subpath).collect::<Vec<_>>().concat()
}

/// Renders the costs of the capacities near the cheapest one.
fn costs_table(plan: &CapacityPlan, costs: &CostAnalysis) -> Html {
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
pub(crate) fn waits_table(plan: &CapacityPlan) -> Option<Html> {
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
