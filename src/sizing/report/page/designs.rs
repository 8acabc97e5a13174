//! The page of a search among designs: the cheapest or smallest ones, and how the first of them
//! fares in each situation. It shares the style of the capacity page, and has no script.

use std::ops::Range;

use maud::{Html, html};

use super::capacity::{STYLE, ScenarioSource, data_url, render_header, render_target_result};
use crate::base::ordering::StableSort as _;
use crate::record::sizing::TargetVerdict;
use crate::report::origin::Command;
use crate::report::page;
use crate::report::page::{prose, render_page_with_head, site_figure, what_if_link};
use crate::sizing::report::capacity::designs;
use crate::sizing::results::designs::{Design, DesignPlan};
use crate::sizing::results::plan_advice::PlanAdvice;

/// Keeps the columns of the tables close together.
const TABLE_STYLE: &str = ".list{width:auto;margin:.6rem 0}.list td,.list th{padding-right:1.6rem}\
    .list td:first-child{min-width:0}.list .short{display:none}section{margin-top:1.8rem}\
    .tried{margin-bottom:1.5rem}.tried table{width:auto}.tried td.cell{text-align:center;width:4.5rem;padding:.4rem .2rem;\
    border:2px solid var(--bg);background:color-mix(in srgb,var(--c,var(--line)) 25%,transparent)}\
    .tried thead th+th{text-align:center;padding-right:0}.tried td.chosen{font-weight:650;outline:2px solid;outline-offset:-3px}";

/// The number of designs in the chart.
const MAX_CHARTED: usize = 10;

/// Renders the page. `files` are the names of the files written beside it.
pub(crate) fn html(
    plan: &DesignPlan,
    advice: &PlanAdvice,
    source: &ScenarioSource<'_>,
    command: &Command,
    files: &[&str],
) -> String {
    let title = if source.title.is_empty() { source.name } else { source.title };
    let columns = designs::columns(plan);
    let is_numeric = |column: usize| column + 1 < columns.len();
    let context = html! { b { (title) } span { "Capacity plan" } span { (plan.tried.len()) " of " (plan.candidates) " designs simulated" } (what_if_link(files)) };
    let body = html! {
        (render_header(&context, designs::headline(plan, advice)))
        (nearest_designs(plan))
        @for warning in designs::warnings(plan) { (page::render_warning(&warning)) }
        @if !plan.sufficient.is_empty() {
            table.list {
                thead { tr { @for (column, heading) in columns.iter().enumerate() {
                    th.n[is_numeric(column)] scope="col" { (heading) }
                } } }
                @for (index, row) in designs::rows(plan).iter().enumerate() {
                    tr.chosen[index == 0 && plan.prices.is_some()] {
                        @for (column, cell) in row.iter().enumerate() { td.n[is_numeric(column)] { (cell) } }
                    }
                }
            }
            p.effects { (prose(&designs::notes(plan).join(" "))) }
        }
        section {
            h2 { "With " (designs::name(plan, plan.assessed())) }
            table.list {
                thead { tr { th scope="col" { "situation" } th scope="col" { "target" } th.n scope="col" { "result" } } }
                @for (kind, assessment, _) in &plan.situations { @for result in &assessment.targets {
                    tr {
                        td { (designs::situation_name(plan, kind)) }
                        td { (designs::requirement(result)) }
                        td.n { (render_target_result(result)) }
                    }
                } }
            }
            @for (name, notes) in designs::outage_notes(plan) { p.effects { b { (name) "." } " " (prose(&notes.join(" "))) } }
        }
        section.wiring { (site_figure(&source.diagram, "As the scenario has it, before any change.")) }
        section {
            h2 { "Reproduce this result" }
            code { (command.line()) " --report DIR" }
            p.pale {
                "Produced from " a download=(source.name) href=(data_url(source.text)) { (source.name) }
                @if let Some(blake3) = &command.blake3 { " (" (blake3.get(..8).unwrap_or_default()) ")" }
                " with faxsim " (command.version) "."
            }
        }
    };
    let head = html! { style { (Html::from_already_escaped_const(STYLE)) (Html::from_already_escaped_const(TABLE_STYLE)) } };
    render_page_with_head(&format!("Which design? {title}"), &head, &body)
}

/// Returns the cost of `design`, or else its lines and channels.
fn size(design: &Design) -> f64 {
    design.cost.unwrap_or_else(|| f64::from(design.equipment.lines + design.equipment.channels))
}

/// Renders a map of the simulated designs that are nearest to the answer in [`size`]. It has a column for
/// each value of the last key.
fn nearest_designs(plan: &DesignPlan) -> Html {
    let answer = plan.assessed();
    let distance = |design: &Design| (size(design) - size(answer)).abs();
    let mut shown = vec![answer];
    shown.extend(plan.tried.iter().filter(|design| design.values != answer.values));
    shown.stable_sort_by(|first, second| distance(first).total_cmp(&distance(second)));
    shown.truncate(MAX_CHARTED);
    let last = plan.ranges.len() - 1;
    let paths: Vec<_> = plan.ranges.iter().map(|range| range.path.as_str()).collect();
    let rows = distinct_values(&shown, 0..last);
    let columns = distinct_values(&shown, last..paths.len());
    html! { figure.tried {
        h2 { "The designs around the answer" }
        p { (designs::question(plan)) }
        div.wide { table {
            thead {
                tr { th {} th colspan=(columns.len()) { (paths[last]) } }
                tr { th { (paths[..last].join(", ")) } @for column in &columns { th scope="col" { (column[0]) } } }
            }
            @for &row in &rows { tr {
                th scope="row" { (row.join(", ")) }
                @for &column in &columns { (design_cell(plan, &[row, column].concat())) }
            } }
        } }
        p.pale { "✓ targets met, ✕ missed, ? inconclusive. Empty cells were not simulated." }
    } }
}

/// Returns the combinations of values that `designs` have for these `keys`, with numbers in ascending order.
fn distinct_values<'a>(designs: &[&'a Design], keys: Range<usize>) -> Vec<&'a [String]> {
    let mut combinations: Vec<_> =
        designs.iter().map(|design| &design.values[keys.clone()]).collect();
    for key in (0..keys.len()).rev() {
        combinations.stable_sort_by_key(|values| (values[key].len(), values[key].clone()));
    }
    combinations.dedup();
    combinations
}

fn design_cell(plan: &DesignPlan, values: &[String]) -> Html {
    let mut known = plan.sufficient.iter().chain(plan.tried.iter().rev());
    let Some(design) = known.find(|design| design.values == values) else {
        return html! { td.cell {} };
    };
    let (colour, sign) = match design.verdict {
        TargetVerdict::Yes => ("good", "✓"),
        TargetVerdict::No => ("bad", "✕"),
        TargetVerdict::Undecided => ("rest", "?"),
    };
    html! { td.cell.(colour).chosen[values == plan.assessed().values] {
        (sign) @if let Some(cost) = design.cost { " " (designs::format_cost(cost)) }
    } }
}
