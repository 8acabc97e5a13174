//! Describes the costs of lines or channels and of lost faxes: the cheapest capacity (number of
//! lines or channels), and a table of nearby capacities.

use super::{capacity_scope, format_approx, format_capacity, format_money};
use crate::base::words::by_count;
use crate::report::format::spell_out_span;
use crate::sizing::results::capacity::{CapacityPlan, CostAnalysis, CostEstimate};

/// Returns a sentence that names the number of lines or channels with the lowest total cost. If the
/// runs are inconclusive, it names a range, or says that the number is unknown.
pub(super) fn describe_cheapest(plan: &CapacityPlan, costs: &CostAnalysis) -> String {
    let Some(cheapest) = costs.cheapest else {
        let max_tried = costs
            .by_capacity
            .iter()
            .map(|estimate| estimate.capacity)
            .max()
            .unwrap_or(plan.current);
        return format!(
            "The cheapest number of {} is unknown: it may be more than {max_tried}.",
            plan.resource
        );
    };
    let verb = by_count(cheapest, "costs", "cost");
    let fewest = costs.undecided.first().copied().unwrap_or(cheapest);
    let is_listed = |capacity: u32| costs.by_capacity.iter().any(|it| it.capacity == capacity);
    let has_neighbours = (fewest <= 1 || is_listed(fewest - 1)) && is_listed(cheapest + 1);
    let scope = if has_neighbours { "" } else { "Of the numbers tried, " };
    let from = if fewest < cheapest { format!("{fewest} to ") } else { String::new() };
    format!("{scope}{from}{} {verb} least.", format_capacity(plan, cheapest))
}

/// Returns the heading of the cost table.
pub(crate) fn heading(costs: &CostAnalysis) -> String {
    format!("Costs over {}", spell_out_span(costs.prices.period))
}

/// Returns the column headings of the cost table.
pub(crate) fn columns(plan: &CapacityPlan) -> [String; 5] {
    let noun = plan.resource;
    let scope = capacity_scope(plan);
    let cost_heading = format!("cost of {noun}");
    [&format!("{noun}{scope}"), &cost_heading, "lost faxes", "cost of lost faxes", "total"]
        .map(str::to_owned)
}

/// Returns the table row for one capacity.
pub(crate) fn row(costs: &CostAnalysis, estimate: &CostEstimate) -> [String; 5] {
    let CostEstimate { capacity, capacity_cost, lost_faxes, loss_cost } = *estimate;
    let highest_capacity_cost =
        costs.by_capacity.iter().map(|other| other.capacity_cost).fold(0.0, f64::max);
    let money = |amount| format_money(amount, highest_capacity_cost);
    [
        capacity.to_string(),
        money(capacity_cost),
        format_approx(lost_faxes),
        money(loss_cost),
        money(capacity_cost + loss_cost),
    ]
}

/// Returns a caveat for scenarios in which blocked callers redial, so that few faxes count as lost.
pub(crate) fn redial_note(costs: &CostAnalysis) -> Option<&'static str> {
    costs.callers_redial.then_some(
        "Blocked callers redial, and count as lost only when they give up. If they go elsewhere at once, set redials = 0.",
    )
}
