//! Lays out the results of `faxsim plan` as text for the console. A situation is a condition under
//! which the targets must hold: the baseline (the scenario as written, always first), or a variant
//! such as an outage.

use std::fmt::Write as _;

use anstyle::Style;

use super::{
    RunClock, TargetLabels, capacity_scope, costs, designs, details, has_baseline_targets, parts,
    situation_name, verdict,
};
use crate::report::format;
use crate::sizing::report::text_table::render_table;
use crate::sizing::results::capacity::{
    CapacityPlan, SituationKind, SituationResult, TargetResult,
};
use crate::sizing::results::plan_advice::PlanAdvice;

pub(super) const BOLD: Style = Style::new().bold();

/// Renders the verdicts and warnings, a table of the situations, the costs if prices are given, and
/// the notes on each situation.
pub(crate) fn render_text(plan: &CapacityPlan, advice: &PlanAdvice) -> String {
    let mut text = String::new();
    for sentence in verdict::headline(plan, advice) {
        let _ = writeln!(text, "{BOLD}{sentence}{BOLD:#}");
    }

    for warning in verdict::warnings(plan) {
        let _ = writeln!(text, "{}", format::warning(&warning));
    }
    for remark in verdict::remarks(plan) {
        let _ = writeln!(text, "{remark}");
    }
    let present = parts::name_equipment(plan.equipment);
    let _ = write!(
        text,
        "\n{BOLD}With the present {present}{BOLD:#}\n{}",
        situation_table(plan, advice)
    );
    if let Some(sizes) = plan.sufficient_parts().filter(|sizes| !sizes.changed.is_empty()) {
        let name = parts::name(&sizes.changed);
        text += &designs::results_table(&name, RunClock::for_plan(plan), &sizes.situations);
    }
    if let Some(costs) = &plan.costs {
        let _ = writeln!(text, "\n{BOLD}{}{BOLD:#}", costs::heading(costs));
        let columns = costs::columns(plan);
        let rows = costs.by_capacity.iter().map(|cost| costs::row(costs, cost).to_vec());
        text += &render_table(columns.iter().map(String::as_str), |_| true, rows, None);
        if let Some(note) = costs::redial_note(costs) {
            let _ = writeln!(text, "{note}");
        }
    }
    for situation in &plan.situations {
        let notes = situation_notes(plan, situation);
        if !notes.is_empty() {
            let _ = writeln!(text, "\n{BOLD}{}{BOLD:#}", situation_name(plan, situation));
        }
        for note in notes {
            let _ = writeln!(text, "  {note}");
        }
    }
    text
}

/// Renders one row per situation: the capacity needed and the result of each target.
fn situation_table(plan: &CapacityPlan, advice: &PlanAdvice) -> String {
    let targets = plan.situations[0].at_current_capacity.targets.iter();
    let headings: Vec<_> =
        targets.map(|result| TargetLabels::new(&result.target).requirement()).collect();
    let mut named: Vec<_> =
        plan.situations.iter().map(|result| (situation_name(plan, result), result)).collect();
    if let Some(result) = advice.without_faults.as_ref().and_then(|size| size.baseline.as_ref()) {
        named.push(("Without the file\u{2019}s faults".to_owned(), result));
    }
    let rows = named.into_iter().map(|(name, situation)| {
        let same_targets = has_baseline_targets(plan, situation);
        let format_cell = |result: &TargetResult| {
            let labels = TargetLabels::new(&result.target);
            let prefix =
                if same_targets { String::new() } else { format!("{}: ", labels.requirement()) };
            let value = result
                .mean
                .map_or_else(|| "-".to_owned(), |it| labels.format_value(&result.target, it.value));
            format!("{prefix}{value} ({})", result.verdict_label())
        };
        let mut values: Vec<_> =
            situation.at_current_capacity.targets.iter().map(format_cell).collect();
        // The column headings name the baseline's targets. If this situation has different targets,
        // their results all go into one cell.
        if !same_targets {
            values = vec![values.join("; ")];
            values.resize(headings.len(), String::new());
        }
        let [needed, difference] = verdict::describe_needed(plan, situation);
        let needed = if difference.is_empty() { needed } else { format!("{needed}, {difference}") };
        [name, needed].into_iter().chain(values).collect()
    });
    let scope = if plan.trunks.is_empty() { String::new() } else { capacity_scope(plan) };
    let resource = format!("{}{scope}", plan.resource);
    let columns = ["", &resource].into_iter().chain(headings.iter().map(String::as_str));
    // The closure selects the columns to align to the right.
    render_table(columns, |column| column > 1, rows, None)
}

/// Returns the notes on a situation. Only the baseline gets notes on the busy hour and the
/// analytical estimate. Its headroom is added here, whereas `details::notes` covers the headroom
/// during an outage. The main wait is omitted if it is the same as the baseline's.
fn situation_notes(plan: &CapacityPlan, situation: &SituationResult) -> Vec<String> {
    let mut notes = details::notes_with_windows(plan, situation);
    let is_baseline = situation.kind == SituationKind::Baseline;
    if is_baseline
        || situation.at_current_capacity.main_wait
            != plan.situations[0].at_current_capacity.main_wait
    {
        notes.extend(details::describe_main_wait(situation).map(|it| it + "."));
    }
    if !is_baseline {
        return notes;
    }
    notes.extend(details::describe_peak_use(plan));
    notes.extend(details::baseline_headroom(plan));
    notes.extend(details::describe_formula(plan).map(|[_, description]| description));
    notes
}
