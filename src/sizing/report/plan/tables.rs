//! The tables in the answer of a plan.

use super::names;
use crate::record::sizing::TargetVerdict;
use crate::report::format::spell_out_span;
use crate::report::model::{Cell, INDENT, Number, Table};
use crate::sizing::report::failover::proposal::amount;
use crate::sizing::report::failover::tables::{explain_marks, marked_by_verdict};
use crate::sizing::report::failover::{MIN_NAMED_FAXES, changes, set_options};
use crate::sizing::report::targets::TargetLabels;
use crate::sizing::results::capacity::{Assessment, Counter, TargetResult};
use crate::sizing::results::plan::{Choice, Condition, Plan, Row};

const MAX_DESIGNS: usize = 5;

/// Returns a row for each situation as the site is now, each followed by one with the design of the plan.
pub(super) fn situations(plan: &Plan) -> Table {
    let columns = ResultColumns::of(plan);
    let mut headings = vec![String::new(), needed_heading(plan)];
    headings.extend(columns.headings());
    let mut table = Table { optional_columns: columns.counts.len(), ..Table::new(headings) };
    let limits = columns.targets.iter().map(|result| TargetLabels::new(&result.target).threshold);
    table.push(["target".to_owned(), String::new()].into_iter().chain(limits));
    let label = match (&plan.chosen[..], plan.sizes.enough.first().or(plan.sizes.largest.as_ref()))
    {
        ([], _) => "after the changes".to_owned(),
        ([_], Some(choice)) => format!("with {}", choice.values[0].1),
        _ => "with that design".to_owned(),
    };
    for row in &plan.rows {
        let mut name = names::row(plan, row);
        let outage = row.assessments().find_map(|assessment| assessment.kind.outage());
        name.extend(outage.map(|outage| {
            format!(" at {}", names::clock(plan).format_instant(outage.window.from))
        }));
        if !row.has_traffic() {
            table.notes.push(format!("no traffic to judge with {name}"));
            continue;
        }
        let needed = needed_cell(plan, row);
        let now = row.now.as_ref().map_or_default(|now| columns.cells(now));
        table.push([name.into(), needed.into()].into_iter().chain(now));
        if let Some(after) = &row.after {
            table.push(
                [format!("{INDENT}{label}").into(), Cell::default()]
                    .into_iter()
                    .chain(columns.cells(after)),
            );
        }
    }
    explain_marks(&mut table);
    if (plan.with_free_changes.is_some() || plan.sizes.is_by_part)
        && plan.rows.iter().any(|row| row.needed.is_some())
    {
        table.notes.push("needed: if nothing else changes".to_owned());
    }
    let keeps_faults = |row: &Row| {
        matches!(row.condition, Condition::Also(_))
            && row.assessments().all(|assessment| assessment.kind.outage().is_none())
    };
    if plan.site.has_incidents && plan.rows.iter().any(keeps_faults) {
        table.notes.push("other loads and settings include the file's outages".to_owned());
    }
    table
}

fn needed_cell(plan: &Plan, row: &Row) -> String {
    let Some(needed) = &row.needed else { return String::new() };
    names::needed(needed).unwrap_or_else(|| match &needed.too_small {
        Some(value)
            if row.bottlenecks.is_empty()
                && value.starts_with(|letter: char| letter.is_ascii_digit()) =>
        {
            format!("over {value}")
        }
        Some(_) if plan.advice().is_some() => "not alone".to_owned(),
        Some(_) => "none helps".to_owned(),
        None => "unknown".to_owned(),
    })
}

fn needed_heading(plan: &Plan) -> String {
    match (&plan.chosen[..], &plan.resource) {
        ([], Some(resource)) => format!("{}{} needed", resource.noun, names::size_scope(resource)),
        ([key], _) => format!("{key} needed"),
        _ => String::new(),
    }
}

/// A heading, and the counters whose sum its column shows.
type CountColumn = (&'static str, &'static [Counter]);

/// The targets of all rows, and the harm that some row has.
struct ResultColumns<'p> {
    /// The first result of each target.
    targets: Vec<&'p TargetResult>,
    counts: Vec<CountColumn>,
}

impl<'p> ResultColumns<'p> {
    fn of(plan: &'p Plan) -> Self {
        let assessments = || plan.rows.iter().flat_map(Row::assessments);
        let mut targets: Vec<&TargetResult> = Vec::new();
        for result in assessments().flat_map(|assessment| &assessment.targets) {
            if result.applies && targets.iter().all(|known| known.target != result.target) {
                targets.push(result);
            }
        }
        let mut counts: Vec<CountColumn> = vec![
            ("undelivered", &[Counter::Undelivered]),
            ("unreadable", &[Counter::Unread, Counter::Unreadable]),
        ];
        counts.retain(|(_, counters)| {
            assessments().any(|assessment| sum(assessment, counters) >= MIN_NAMED_FAXES)
        });
        Self { targets, counts }
    }

    fn headings(&self) -> impl Iterator<Item = String> {
        let counts = self.counts.iter().map(|(heading, _)| (*heading).to_owned());
        self.targets.iter().map(|result| result.heading()).chain(counts)
    }

    fn cells(&self, assessment: &Assessment) -> Vec<Cell> {
        let mut cells = Vec::new();
        for column in &self.targets {
            let result = assessment
                .targets
                .iter()
                .find(|result| result.applies && result.target == column.target);
            cells.push(result.map_or_default(result_cell));
        }
        cells.extend(
            self.counts
                .iter()
                .map(|(_, counters)| Cell::from(Number::count(sum(assessment, counters)))),
        );
        cells
    }
}

fn sum(assessment: &Assessment, counters: &[Counter]) -> f64 {
    counters.iter().map(|&counter| assessment.counts.get(counter)).sum()
}

pub(super) fn result_cell(result: &TargetResult) -> Cell {
    marked_by_verdict(result.rounded_value().as_deref().unwrap_or("no value"), Some(result.verdict))
}

/// Returns the numbered changes of the advised design. The verdict names those of `--choose`.
pub(super) fn changes(plan: &Plan) -> Option<Table> {
    if !plan.chosen.is_empty() {
        return None;
    }
    let shown = plan.advice()?;
    let mut table = Table::new([""]);
    for (number, change) in (1..).zip(&shown.design.changes) {
        let condition =
            changes::describe_condition(change).map_or_default(|condition| format!(" {condition}"));
        table.push([format!("{number}. {}{condition}", changes::describe(change))]);
    }
    table.notes.push(format!("`{}`", set_options(&shown.design.set)));
    if let Some(prices) = plan.prices
        && shown.design.has_purchase()
    {
        let [now, after] =
            [plan.site.equipment, shown.equipment].map(|equipment| amount(prices.cost(equipment)));
        table.notes.push(format!("cost {now} now, {after} after"));
    }
    Some(table)
}

/// Returns the designs that are enough, if the verdict can name only one of several.
pub(super) fn minimal_designs(plan: &Plan) -> Option<Table> {
    let mut table = (plan.sizes.enough.len() > 1).then(|| choices(plan, &plan.sizes.enough))?;
    table.truncate(MAX_DESIGNS);
    Some(table)
}

/// Returns a row for each of `choices`, with its size and its worst result.
pub(super) fn choices(plan: &Plan, choices: &[Choice]) -> Table {
    let mut table = Table {
        text_columns: vec![4],
        ..Table::new(["design", "lines", "channels", "cost", "worst result"])
    };
    for choice in choices {
        let count = |count: u32| if count == 0 { String::new() } else { count.to_string() };
        // The verdict may follow from another size, in a row in which this one was not tried.
        let worst =
            TargetResult::worst(&choice.targets).filter(|result| result.verdict == choice.verdict);
        let result = worst.and_then(TargetResult::rounded_result);
        let word = match choice.verdict {
            TargetVerdict::Yes => "met",
            TargetVerdict::No => "missed",
            TargetVerdict::Undecided => "inconclusive",
        };
        table.push([
            names::choice(plan, choice).into(),
            count(choice.equipment.lines).into(),
            count(choice.equipment.channels).into(),
            plan.prices.map_or_default(|prices| amount(prices.cost(choice.equipment))).into(),
            marked_by_verdict(result.as_deref().unwrap_or(word), Some(choice.verdict)),
        ]);
    }
    table
}

/// Returns the costs of the sizes near the cheapest one.
pub(super) fn costs(plan: &Plan) -> Option<Table> {
    let (costs, resource) = plan.costs.as_ref().zip(plan.resource.as_ref())?;
    let noun = resource.noun;
    let size = format!("{noun}{}", names::size_scope(resource));
    let mut table = Table::new([
        &size,
        &format!("cost of {noun}"),
        "lost faxes",
        "cost of lost faxes",
        "total",
    ]);
    table.caption = format!("Costs over {}", spell_out_span(costs.prices.period));
    for estimate in &costs.by_capacity {
        let mut total = Cell::from(Number::count(estimate.capacity_cost + estimate.loss_cost));
        total.is_best = costs.cheapest == Some(estimate.capacity);
        let figures = [estimate.capacity_cost, estimate.lost_faxes, estimate.loss_cost]
            .map(|value| Number::count(value).into());
        table
            .push([estimate.capacity.to_string().into()].into_iter().chain(figures).chain([total]));
    }
    if costs.callers_redial {
        table.notes.push(
            "Blocked callers redial, and count as lost only when they give up. If they go elsewhere at once, set `redials = 0`.".to_owned(),
        );
    }
    Some(table)
}
