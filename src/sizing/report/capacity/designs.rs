//! Phrases the result of a search among designs, for the console and the HTML page. A design gives
//! one value to each `--choose` option.

use std::fmt::Write as _;

use super::terminal::BOLD;
use super::{RunClock, TargetLabels, advice, describe_condition, details, kind_label, verdict};
use crate::base::statistics::interval::DEFAULT_CONFIDENCE;
use crate::base::words::{by_count, capitalise, format_thousands, join_with_and, pluralise};
use crate::record::sizing::TargetVerdict;
use crate::report::format;
use crate::sizing::report::text_table::render_table;
use crate::sizing::results::capacity::{Assessment, Bottleneck, SituationKind, TargetResult};
use crate::sizing::results::designs::{Design, DesignPlan, SearchedRange};
use crate::sizing::results::plan_advice::PlanAdvice;

/// The most inconclusive designs that the table lists.
const MAX_UNDECIDED_ROWS: usize = 8;

pub(super) const fn clock(plan: &DesignPlan) -> RunClock {
    RunClock { start: plan.start, end: plan.end }
}

pub(crate) fn format_cost(cost: f64) -> String {
    let cents = (cost * 100.0).round();
    let whole = format_thousands((cents / 100.0) as u64);
    if cents % 100.0 == 0.0 { whole } else { format!("{whole}.{:02.0}", cents % 100.0) }
}

/// Returns a phrase such as "fax.count = 3 and fax.lines = 9".
pub(crate) fn name(plan: &DesignPlan, design: &Design) -> String {
    let settings = plan.ranges.iter().zip(&design.values);
    let settings = settings.map(|(range, value)| format!("{} = {value}", range.path));
    join_with_and(&settings.collect::<Vec<_>>())
}

/// Returns the question that the search answers, with the prices if there are any.
pub(crate) fn question(plan: &DesignPlan) -> String {
    let Some(prices) = plan.prices else {
        return "Which are the smallest designs that meet the targets?".to_owned();
    };
    let items = prices.items(plan.assessed().equipment).into_iter();
    let prices = items.filter_map(|(noun, _, price)| Some(format!("a {noun} costs {}", price?)));
    let prices = capitalise(&join_with_and(&prices.collect::<Vec<_>>()));
    format!("{prices}. Which is the cheapest design that meets the targets?")
}

pub(crate) fn headline(plan: &DesignPlan, advice: &PlanAdvice) -> Vec<String> {
    advice::around_choice(advice, describe_answer(plan))
}

/// Returns the answer, and a sentence on the designs that could not be ruled out, if any.
fn describe_answer(plan: &DesignPlan) -> Vec<String> {
    let design = plan.assessed();
    let name = name(plan, design);
    if design.verdict != TargetVerdict::Yes {
        return describe_failure(plan, &name);
    }
    let evaluated = plan
        .situations
        .iter()
        .skip(1)
        .filter(|(kind, assessment, _)| !assessment.is_vacuous() && !kind.is_further_time());
    let conditions: Vec<_> =
        evaluated.map(|(kind, ..)| describe_condition(clock(plan), kind)).collect();
    let even = if conditions.is_empty() {
        String::new()
    } else {
        format!(", even {}", conditions.join(" or "))
    };
    let verb = by_count(plan.ranges.len(), "is", "are");
    let answer = match (design.cost, plan.sufficient.len()) {
        (Some(cost), _) => {
            format!("{name} {verb} enough{even}, at a cost of {}.", format_cost(cost))
        }
        (None, 1) => format!("{name} {verb} enough{even}."),
        (None, count) => format!("{count} minimal designs are enough{even}."),
    };
    let others = if plan.undecided.is_empty() {
        let adjective = if plan.prices.is_some() { "cheaper" } else { "smaller" };
        format!("Of the values given, no {adjective} design is.")
    } else {
        let noun = if plan.prices.is_some() { "cheaper design" } else { "other design" };
        format!(
            "{} could not be ruled out; more replications may decide.",
            pluralise(plan.undecided.len() as u64, noun, &format!("{noun}s"))
        )
    };
    vec![answer, others]
}

/// Describes the largest design, called `name`, which is not known to meet the targets.
fn describe_failure(plan: &DesignPlan, name: &str) -> Vec<String> {
    if plan.assessed().verdict == TargetVerdict::Undecided {
        return vec![format!(
            "It is inconclusive whether even the largest design, {name}, meets the targets."
        )];
    }
    let missed = plan.situations.iter().filter(|(_, it, _)| it.verdict == TargetVerdict::No);
    let reasons = missed.map(|(kind, _, bottleneck)| {
        let reason =
            bottleneck.as_ref().map(|cause| verdict::describe_bottleneck(cause, &plan.changes));
        let reason = reason.unwrap_or_else(|| "a target is missed".to_owned());
        format!("{}, {reason}.", capitalise(&describe_condition(clock(plan), kind)))
    });
    let answer = format!("None of these designs meets the targets, not even the largest, {name}.");
    let assumption =
        "This assumes that more is never worse, except where lines compete for channels.";
    std::iter::once(answer).chain(reasons).chain([assumption.to_owned()]).collect()
}

/// Returns the scenario's caveats, and the warnings on each situation of the assessed design.
pub(crate) fn warnings(plan: &DesignPlan) -> Vec<String> {
    let mut warnings = plan.caveats.clone();
    for (kind, assessment, _) in &plan.situations {
        if assessment.is_vacuous() {
            let condition = describe_condition(clock(plan), kind);
            warnings.push(format!(
                "{condition}, there is no traffic, so the targets cannot be evaluated."
            ));
        }
        warnings.extend(verdict::design_warnings(clock(plan), kind, assessment));
    }
    warnings
}

/// Returns the headings of the table of designs. All columns but the last hold values.
pub(crate) fn columns(plan: &DesignPlan) -> Vec<String> {
    let paths = plan.ranges.iter().map(|range| range.path.as_str());
    paths.chain(plan.prices.map(|_| "cost")).chain(["targets"]).map(str::to_owned).collect()
}

/// Returns the rows of the table of designs: the sufficient ones, then the inconclusive ones.
pub(crate) fn rows(plan: &DesignPlan) -> Vec<Vec<String>> {
    let row = |design: &Design| {
        let verdict = if design.verdict == TargetVerdict::Yes { "met" } else { "inconclusive" };
        let cost = design.cost.map(format_cost);
        design.values.iter().cloned().chain(cost).chain([verdict.to_owned()]).collect()
    };
    plan.sufficient.iter().chain(plan.undecided.iter().take(MAX_UNDECIDED_ROWS)).map(row).collect()
}

/// Returns the costs, and the limits of the ranges.
pub(super) fn search_notes(plan: &DesignPlan) -> Vec<String> {
    let Some(best) = plan.sufficient.first() else { return Vec::new() };
    let mut notes = Vec::new();
    if let Some(more @ 1..) = plan.undecided.len().checked_sub(MAX_UNDECIDED_ROWS) {
        notes.push(format!(
            "--json lists {}.",
            pluralise(more as u64, "more inconclusive design", "more inconclusive designs")
        ));
    }
    if let (Some(prices), Some(current)) = (plan.prices, plan.current_cost) {
        let items = prices.items(best.equipment).into_iter().filter_map(|(noun, count, price)| {
            let cost = format_cost(f64::from(count) * price?);
            Some(format!("{} for {cost}", pluralise(count.into(), noun, &format!("{noun}s"))))
        });
        notes.push(format!(
            "The cheapest design has {}. The scenario as written costs {}.",
            join_with_and(&items.collect::<Vec<_>>()),
            format_cost(current)
        ));
        for (range, value) in plan.ranges.iter().zip(&best.values) {
            let SearchedRange { path, lowest, highest, has_gaps } = range;
            if *has_gaps {
                notes.push(format!(
                    "The values of {path} have gaps, and a number in between may give a cheaper design."
                ));
            }
            // A higher value pays only if it lowers another. Nothing lies below one server, line or
            // channel.
            let is_at_end =
                value == highest && plan.ranges.len() > 1 || value == lowest && lowest != "1";
            if is_at_end && lowest != highest && value.parse::<f64>().is_ok() {
                notes.push(format!(
                    "{path} = {value} is at the end of its range, so a wider range may hold a cheaper design."
                ));
            }
        }
    }
    if plan.days_differ {
        notes.push("The targets hold on average over all days, not on every busy day.".to_owned());
    }
    notes
}

/// Returns the notes below the table of designs: the [`search_notes`] and the method.
pub(crate) fn notes(plan: &DesignPlan) -> Vec<String> {
    if plan.sufficient.is_empty() {
        return Vec::new();
    }
    let mut notes = search_notes(plan);
    let rest = if plan.prices.is_some() { "cost more or follow" } else { "follow" };
    let rest = if plan.tried.len() < plan.candidates {
        format!("; the others {rest} from them, assuming that more is never worse")
    } else {
        String::new()
    };
    notes.push(format!(
        "Simulated {} of {}{rest}. All verdicts together have {} % confidence.",
        plan.tried.len(),
        pluralise(plan.candidates as u64, "design", "designs"),
        DEFAULT_CONFIDENCE * 100.0
    ));
    notes
}

/// Returns the name of a situation with its times.
pub(crate) fn situation_name(plan: &DesignPlan, kind: &SituationKind) -> String {
    name_with_times(clock(plan), kind)
}

fn name_with_times(clock: RunClock, kind: &SituationKind) -> String {
    let [name, details] = kind_label(clock, kind);
    if details.is_empty() { name } else { format!("{name}, {details}") }
}

/// Returns a target in short form, such as "99 % of calls answered".
pub(crate) fn requirement(result: &TargetResult) -> String {
    TargetLabels::new(&result.target).requirement()
}

/// Returns the name and the notes of each outage of the assessed design.
pub(crate) fn outage_notes(plan: &DesignPlan) -> Vec<(String, Vec<String>)> {
    let outages =
        plan.situations.iter().filter(|(kind, it, _)| kind.outage().is_some() && !it.is_vacuous());
    outages
        .map(|(kind, it, _)| {
            (situation_name(plan, kind), details::outage_notes(clock(plan), kind, it))
        })
        .collect()
}

/// Renders the result of each target in each of the `situations` of the design called `name`.
pub(super) fn results_table(
    name: &str,
    clock: RunClock,
    situations: &[(SituationKind, Assessment, Option<Bottleneck>)],
) -> String {
    let mut rows = Vec::new();
    for (kind, assessment, _) in situations {
        for result in &assessment.targets {
            let labels = TargetLabels::new(&result.target);
            let value = result.mean.map(|mean| labels.format_value(&result.target, mean.value));
            let value = format!("{} ({})", value.as_deref().unwrap_or("-"), result.verdict_label());
            rows.push(vec![name_with_times(clock, kind), requirement(result), value]);
        }
    }
    let table = render_table(["situation", "target", "result"], |column| column == 2, rows, None);
    format!("\n{BOLD}With {name}{BOLD:#}\n{table}")
}

/// Renders the answer, the table of designs, and the results of the assessed design as text.
pub(crate) fn render_text(plan: &DesignPlan, advice: &PlanAdvice) -> String {
    let mut text = String::new();
    for sentence in headline(plan, advice) {
        let _ = writeln!(text, "{BOLD}{sentence}{BOLD:#}");
    }
    for warning in warnings(plan) {
        let _ = writeln!(text, "{}", format::warning(&warning));
    }
    if !plan.sufficient.is_empty() {
        let columns = columns(plan);
        let is_numeric = |column| column + 1 < columns.len();
        let table = render_table(columns.iter().map(String::as_str), is_numeric, rows(plan), None);
        let _ = write!(text, "\n{table}\n{}\n", notes(plan).join("\n"));
    }
    text += &results_table(&name(plan, plan.assessed()), clock(plan), &plan.situations);
    for (name, notes) in outage_notes(plan) {
        let _ = writeln!(text, "\n{BOLD}{name}{BOLD:#}\n  {}", notes.join("\n  "));
    }
    text
}
