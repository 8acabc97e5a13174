//! What lines or channels and lost faxes cost, in words: which number costs least, and a table of those beside it.

use super::target::span_in_words;
use super::{about, money, some};
use crate::record::capacity::{CapacityPlan, CostAnalysis, CostEstimate};

/// Which number costs least.
pub(super) fn cheapest(answer: &CapacityPlan, costs: &CostAnalysis) -> String {
    let Some(cheapest) = costs.cheapest else {
        let most =
            costs.by_capacity.iter().map(|cost| cost.capacity).max().unwrap_or(answer.current);
        return format!(
            "The cheapest number of {} is unknown: it may be more than {most}.",
            answer.resource
        );
    };
    let cost = if cheapest == 1 { "costs" } else { "cost" };
    match &costs.undecided[..] {
        [] => format!("{} {cost} least.", some(answer, cheapest)),
        [fewest, ..] => format!("{fewest} to {} {cost} least.", some(answer, cheapest)),
    }
}

/// What the costs are about, as a heading.
pub(crate) fn heading(costs: &CostAnalysis) -> String {
    format!("Costs over {}", span_in_words(costs.prices.period))
}

/// The columns of the table of costs.
pub(crate) fn columns(answer: &CapacityPlan) -> [String; 5] {
    let noun = answer.resource;
    let each = if answer.servers > 1 { " per server" } else { "" };
    let cost = format!("cost of {noun}");
    [&format!("{noun}{each}"), &cost, "lost faxes", "cost of lost faxes", "total"]
        .map(str::to_owned)
}

/// What a number costs.
pub(crate) fn row(costs: &CostAnalysis, cost: &CostEstimate) -> [String; 5] {
    let CostEstimate {
        capacity: number,
        capacity_price: lines,
        lost_faxes: faxes,
        loss_price: lost,
    } = *cost;
    let highest = costs.by_capacity.iter().map(|cost| cost.capacity_price).fold(0.0, f64::max);
    let money = |amount| money(amount, highest);
    [number.to_string(), money(lines), about(faxes), money(lost), money(lines + lost)]
}

/// What is left out of the costs.
pub(crate) fn note(costs: &CostAnalysis) -> Option<&'static str> {
    costs.callers_redial.then_some(
        "Blocked callers redial, and count as lost only when they give up. If they go elsewhere at once, set redials = 0.",
    )
}
