//! What lines or channels and lost faxes cost, in words: which number costs least, and a table of those beside it.

use super::target::span_in_words;
use super::{about, money, some};
use crate::record::answer::{Answer, Cost, Costs};

/// Which number costs least.
pub(super) fn cheapest(answer: &Answer, costs: &Costs) -> String {
    let Some(cheapest) = costs.cheapest else {
        let most = costs.of.iter().map(|cost| cost.number).max().unwrap_or(answer.have);
        return format!(
            "The cheapest number of {} is unknown: it may be more than {most}.",
            answer.noun
        );
    };
    let cost = if cheapest == 1 { "costs" } else { "cost" };
    match &costs.perhaps[..] {
        [] => format!("{} {cost} least.", some(answer, cheapest)),
        [fewest, ..] => format!("{fewest} to {} {cost} least.", some(answer, cheapest)),
    }
}

/// What the costs are about, as a heading.
pub(crate) fn heading(costs: &Costs) -> String {
    format!("Costs over {}", span_in_words(costs.prices.time))
}

/// The columns of the table of costs.
pub(crate) fn columns(answer: &Answer) -> [String; 5] {
    let noun = answer.noun;
    let each = if answer.servers > 1 { " per server" } else { "" };
    let cost = format!("cost of {noun}");
    [&format!("{noun}{each}"), &cost, "lost faxes", "cost of lost faxes", "total"]
        .map(str::to_owned)
}

/// What a number costs.
pub(crate) fn row(costs: &Costs, cost: &Cost) -> [String; 5] {
    let Cost { number, lines, faxes, lost } = *cost;
    let highest = costs.of.iter().map(|cost| cost.lines).fold(0.0, f64::max);
    let money = |amount| money(amount, highest);
    [number.to_string(), money(lines), about(faxes), money(lost), money(lines + lost)]
}

/// What is left out of the costs.
pub(crate) fn note(costs: &Costs) -> Option<&'static str> {
    costs.dial_again.then_some(
        "Blocked callers redial, and count as lost only when they give up. If they go elsewhere at once, set redials = 0.",
    )
}
