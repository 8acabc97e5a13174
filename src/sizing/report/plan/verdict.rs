//! Words the verdict of a plan. A size is called enough only for the rows that the sentence names.

use super::{causes, names};
use crate::base::words::{by_count, capitalise, join_with_and, pluralise};
use crate::record::sizing::TargetVerdict;
use crate::sizing::report::failover::proposal::amount;
use crate::sizing::results::capacity::CostAnalysis;
use crate::sizing::results::plan::{Choice, Needed, Plan, ResourceFacts, Row};

pub(crate) fn verdict(plan: &Plan) -> String {
    if let (Some(costs), Some(resource)) = (&plan.costs, &plan.resource) {
        return describe_cheapest(costs, resource);
    }
    if plan.required_rows().next().is_none() {
        return "There is no traffic that the targets cover.".to_owned();
    }
    if plan.chosen.is_empty() { of_site(plan) } else { of_chosen_keys(plan) }
}

/// Returns the verdict on the site as it is, before any search.
pub(crate) fn describe_present(plan: &Plan) -> Option<String> {
    let (subject, verb) = present_size(plan);
    let verdict = plan.present_verdict()?;
    let scope = scope_with(plan, verdict);
    Some(match verdict {
        TargetVerdict::Yes => format!("{subject} {verb} enough {scope}."),
        TargetVerdict::No => format!("With {subject}, a target is missed {scope}."),
        TargetVerdict::Undecided => {
            format!("It is inconclusive whether {subject} {verb} enough {scope}.")
        }
    })
}

/// Names the least design that is enough, for a sentence.
pub(crate) fn name_least_design(plan: &Plan) -> Option<String> {
    match &plan.with_free_changes {
        Some(design) if plan.chosen.is_empty() => {
            Some(format!("`{}`", super::set_options(&design.set)))
        }
        _ => Some(names::choice(plan, plan.sizes.enough.first()?)),
    }
}

/// Returns the present size with its verb, such as "4 lines per server" and "are".
fn present_size(plan: &Plan) -> (String, &'static str) {
    match uniform_resource(plan) {
        Some(resource) => {
            (names::size(resource, resource.current), by_count(resource.current, "is", "are"))
        }
        None => (
            names::equipment(plan.site.equipment),
            by_count(plan.site.equipment.total(), "is", "are"),
        ),
    }
}

/// Returns the resource if one number describes all its parts.
fn uniform_resource(plan: &Plan) -> Option<&ResourceFacts> {
    let resource = plan.resource.as_ref().filter(|resource| !resource.has_unequal_servers)?;
    (!plan.sizes.is_by_part && resource.trunks.iter().all(|trunk| trunk.floor == 0))
        .then_some(resource)
}

/// Names the rows in which the site as it is has this `verdict`.
fn scope_with(plan: &Plan, verdict: TargetVerdict) -> String {
    names::scope(
        plan,
        plan.required_rows()
            .filter(|row| row.now.as_ref().is_some_and(|now| now.verdict == verdict)),
    )
}

fn of_site(plan: &Plan) -> String {
    let (subject, verb) = present_size(plan);
    let scope = names::scope(plan, plan.required_rows());
    let present = plan.present_verdict().unwrap_or(TargetVerdict::Undecided);
    let needed = uniform_resource(plan)
        .zip(plan.sizes.needed.as_ref().filter(|needed| needed.enough.is_some()));
    if present == TargetVerdict::Yes {
        let spare = needed.map_or_default(|(resource, needed)| describe_spare(resource, needed));
        return format!("{subject} {verb} enough {scope}{spare}.");
    }
    let opening = describe_present(plan).unwrap_or_default();
    let opening = opening.trim_end_matches('.');
    if let Some((resource, needed)) = needed
        && plan.with_free_changes.is_none()
    {
        let enough = needed.enough.as_deref().unwrap_or_default();
        return match names::needed(needed).unwrap_or_default() {
            _ if present == TargetVerdict::Undecided => {
                format!("{opening}; {enough} are enough {scope}.")
            }
            _ if enough.parse().is_ok_and(|size: u32| size < resource.current) => format!(
                "{subject} {verb} too many, because their calls compete for channels: {enough} are enough {scope}."
            ),
            range => format!("{subject} {verb} too few: {range} are needed {scope}."),
        };
    }
    if let Some(shown) = plan.advice() {
        let changes = pluralise(shown.design.changes.len() as u64, "change", "changes");
        let purchase = if shown.design.has_purchase() { "" } else { " and no purchase" };
        let rows =
            if scope == scope_with(plan, present) { String::new() } else { format!(" {scope}") };
        return format!("{opening}; with {changes}{purchase}, all are met{rows}.");
    }
    let state = if plan.verdict() == TargetVerdict::No { "is" } else { "is known to be" };
    let cause = causes::main(plan).map_or_default(|cause| format!(": {cause}"));
    let has_size = |row: &Row| row.needed.as_ref().is_some_and(|needed| needed.enough.is_some());
    let size = match uniform_resource(plan) {
        _ if plan.required_rows().all(has_size) => "size that can be bought".to_owned(),
        Some(resource) => format!("number of {}", resource.noun),
        None => "size".to_owned(),
    };
    format!("{opening}, and no {size} {state} enough{cause}.")
}

/// Returns a clause on the fewest lines or channels that would do.
fn describe_spare(resource: &ResourceFacts, needed: &Needed) -> String {
    match needed.range() {
        Some([_, enough]) if enough != resource.current.to_string() => {
            format!("; {enough} would do")
        }
        Some([first, enough]) if first == enough && needed.is_minimum() => {
            ", with none to spare".to_owned()
        }
        _ => String::new(),
    }
}

fn of_chosen_keys(plan: &Plan) -> String {
    let scope = names::scope(plan, plan.required_rows());
    let Some(best) = plan.sizes.enough.first() else { return describe_largest(plan) };
    let design = names::choice(plan, best);
    let cost = plan
        .prices
        .map_or_default(|prices| format!(", at a cost of {}", amount(prices.cost(best.equipment))));
    let doubts = describe_undecided(plan, &plan.sizes.undecided);
    let rank = match (&plan.sizes.needed, plan.sizes.enough.len()) {
        (Some(needed), _) if !needed.undecided.is_empty() => {
            return format!("{design} meets the targets {scope}{cost}{doubts}.");
        }
        (Some(needed), _) if needed.is_minimum() => "the minimum".to_owned(),
        (Some(_), _) => "the smallest of the values given".to_owned(),
        (None, _) if plan.prices.is_some() => "the cheapest of the designs given".to_owned(),
        (None, 1) => "the smallest of the designs given".to_owned(),
        (None, count) => {
            return format!(
                "{count} minimal designs meet the targets {scope}, such as {design}{doubts}."
            );
        }
    };
    format!("{design} is {rank} that meets the targets {scope}{cost}{doubts}.")
}

/// Returns a clause on the smaller or cheaper choices that may be enough too.
fn describe_undecided(plan: &Plan, undecided: &[Choice]) -> String {
    let subject = match (&plan.sizes.needed, undecided.len()) {
        (_, 0) => return String::new(),
        (Some(needed), ..=3) => join_with_and(&needed.undecided),
        (Some(needed), count) => {
            format!("{} to {}", needed.undecided[0], needed.undecided[count - 1])
        }
        (None, count) => pluralise(count as u64, "other design", "other designs"),
    };
    format!("; {subject} {} inconclusive", by_count(undecided.len(), "is", "are"))
}

/// Words a search in which no choice is known to be enough.
fn describe_largest(plan: &Plan) -> String {
    let design = plan.sizes.largest.as_ref().map_or_default(|largest| names::choice(plan, largest));
    let verdict = plan.verdict();
    let rows = plan
        .required_rows()
        .filter(|row| row.latest().is_some_and(|results| results.verdict == verdict));
    let scope = names::scope(plan, rows);
    if verdict != TargetVerdict::No {
        return format!("It is inconclusive whether {design} meets the targets {scope}.");
    }
    let cause = causes::main(plan).map_or_default(|cause| format!(": {cause}"));
    format!("Even with {design}, a target is missed {scope}{cause}.")
}

/// Names the size with the lowest total cost, or the range in which it lies.
fn describe_cheapest(costs: &CostAnalysis, resource: &ResourceFacts) -> String {
    let Some(cheapest) = costs.cheapest else {
        let largest = costs
            .by_capacity
            .iter()
            .map(|estimate| estimate.capacity)
            .max()
            .unwrap_or(resource.current);
        return format!(
            "The cheapest number of {} is unknown: it may be more than {largest}.",
            resource.noun
        );
    };
    let fewest = costs.undecided.first().copied().unwrap_or(cheapest);
    let is_listed =
        |capacity: u32| costs.by_capacity.iter().any(|estimate| estimate.capacity == capacity);
    let has_neighbours = (fewest <= 1 || is_listed(fewest - 1)) && is_listed(cheapest + 1);
    let scope = if has_neighbours { "" } else { "of the numbers tried, " };
    let from = if fewest < cheapest { format!("{fewest} to ") } else { String::new() };
    let verb = by_count(cheapest, "costs", "cost");
    capitalise(&format!("{scope}{from}{} {verb} least.", names::size(resource, cheapest)))
}
