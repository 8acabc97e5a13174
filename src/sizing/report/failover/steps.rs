//! Lays out a proposal as a table of steps, so that a buyer can stop at any of them.

use super::changes::label;
use super::proposal::amount;
use super::tables::marked_by_verdict;
use crate::record::sizing::TargetVerdict;
use crate::report::model::{Cell, Number, Table};
use crate::sizing::results::failover::FailoverFindings;
use crate::sizing::results::proposal::{Change, ChangeKind, Proposal, Step};

const ESTIMATE_MARK: &str = "~";

/// Returns the changes of each step. If the search was interrupted, each change is a step.
pub(super) fn changes_by_step(proposal: &Proposal) -> Vec<Vec<&Change>> {
    let changes = &proposal.design.changes;
    if proposal.steps.is_empty() {
        return changes.iter().map(|change| vec![change]).collect();
    }
    proposal
        .steps
        .iter()
        .map(|step| step.changes.iter().map(|&index| &changes[index]).collect())
        .collect()
}

pub(super) fn table(findings: &FailoverFindings, proposal: &Proposal) -> Table {
    let headings = ["step", "total cost", "ordinary day", "undelivered", "worst failure"];
    let mut table = Table { text_columns: vec![4], ..Table::new(headings) };
    if !proposal.steps.is_empty() {
        let now = Step::confirmed(Vec::new(), 0.0, findings.main());
        table.push(["now".into(), "0".into()].into_iter().chain(figures(&now)));
    }
    let mut cost_so_far = 0.0;
    let mut has_assumption = false;
    for (index, changes) in changes_by_step(proposal).into_iter().enumerate() {
        let step = proposal.steps.get(index);
        cost_so_far += changes.iter().map(|change| change.cost).sum::<f64>();
        has_assumption |=
            changes.iter().any(|change| matches!(change.kind, ChangeKind::Redundant { .. }));
        let cost = amount(step.map_or(cost_so_far, |step| step.total_cost))
            + if has_assumption { "*" } else { "" };
        let labels: Vec<_> = changes.into_iter().map(label).collect();
        let name = format!("{}. {}", index + 1, labels.join(", "));
        table.push([name.into(), cost.into()].into_iter().chain(step.map_or_default(figures)));
    }
    if proposal.steps.iter().any(|step| step.is_estimate) {
        table.notes.push(format!("{ESTIMATE_MARK} estimate from short runs"));
    }
    if has_assumption {
        table.notes.push("* without the redundancy, which is assumed, not tested".to_owned());
    }
    if proposal.cost() > 0.0 && proposal.has_assumed_prices() {
        table.notes.push("prices are assumed; `[design]` takes yours".to_owned());
    }
    table
}

/// Returns the result of an ordinary day, and the undelivered faxes that the worst failure adds, with its name.
fn figures(step: &Step) -> Vec<Cell> {
    let mark = if step.is_estimate { ESTIMATE_MARK } else { "" };
    let ordinary_day =
        step.ordinary_day.as_ref().map_or_default(|result| match result.rounded_value() {
            Some(value) if result.verdict != TargetVerdict::Yes => {
                marked_by_verdict(&format!("{mark}{value}"), Some(result.verdict))
            }
            _ => marked_by_verdict(&format!("{mark}met"), Some(result.verdict)),
        });
    let mut cells = vec![ordinary_day];
    if let Some((name, undelivered)) = &step.worst_failure {
        let count = Number::count(*undelivered).to_string();
        let name = if count == "0" { "" } else { name };
        cells.extend([format!("{mark}{count}").into(), name.into()]);
    }
    cells
}
