//! The details of a plan: each result with its interval, the harm and the waits, the headroom, the formula and the method.

use super::{names, tables};
use crate::base::words::{join_with_and, pluralise};
use crate::record::causes::MIN_NOTICEABLE_DELAY;
use crate::record::metrics;
use crate::report::format::{self, spell_out_span};
use crate::report::metric_labels::describe_late_limits;
use crate::report::model::{Cell, INDENT, Number, Report, Table};
use crate::sizing::report::failover::MIN_NAMED_FAXES;
use crate::sizing::report::targets::TargetLabels;
use crate::sizing::results::capacity::{Assessment, Counter, Headroom, PlanningInput};
use crate::sizing::results::plan::{Condition, Plan, Row};

/// The title of the section to which the page adds.
pub(super) const METHOD: &str = "Method";

const HARMS: [(Counter, &str); 10] = [
    (Counter::Lost, "lost"),
    (Counter::Unread, "unread on the failed server"),
    (Counter::Unreadable, "unreadable during the outage"),
    (Counter::Duplicates, "duplicates"),
    (Counter::CallerGaveUp, "callers who give up"),
    (Counter::CallerDropped, "callers cut off"),
    (Counter::SendFailed, "never sent"),
    (Counter::Expired, "expired"),
    (Counter::TooLarge, "larger than a disk"),
    (Counter::Delayed, "delayed by an outage"),
];
const WAITS: [(Counter, &str); 4] = [
    (Counter::WaitedForLine, "a free line or channel"),
    (Counter::WaitedForDestination, "a busy number or a retry"),
    (Counter::WaitedForOutage, "an outage"),
    (Counter::WaitedForServer, "rendering or disk space"),
];

pub(super) fn add_to(report: &mut Report, plan: &Plan) {
    report.add_details("Each target", [targets(plan)]);
    report.add_details("Harm and waits", harms(plan).into_iter().chain(waits(plan)));
    let tried = &plan.sizes.tried;
    let title = if plan.with_free_changes.is_some() {
        "Sizes tried without the free changes"
    } else {
        "Sizes tried"
    };
    report.add_details(title, (!tried.is_empty()).then(|| tables::choices(plan, tried)));
    report.add_details("Headroom", headroom(plan));
    report.add_details("Formula", formula(plan));
    report.add_details(METHOD, [method(plan)]);
}

/// Returns the results of each row, now and after the changes, with their names.
fn named_assessments(plan: &Plan) -> Vec<(String, &Assessment)> {
    let mut named = Vec::new();
    for row in plan.rows.iter().filter(|row| row.has_traffic()) {
        let name = names::row(plan, row);
        named.extend(row.now.as_ref().map(|now| (name.clone(), now)));
        named.extend(row.after.as_ref().map(|after| (format!("{name}, after the changes"), after)));
    }
    named
}

fn targets(plan: &Plan) -> Table {
    let clock = names::clock(plan);
    let headings = ["target", "result", "95 % interval", "runs", "worst window", "worst case"];
    let mut table = Table { text_columns: vec![4, 5], ..Table::new(headings) };
    for (name, assessment) in named_assessments(plan) {
        let outage = assessment
            .kind
            .outage()
            .map_or_default(|outage| format!(", {}", clock.format_window(outage.window)));
        table.push_title(name + &outage);
        for result in assessment.targets.iter().filter(|result| result.applies) {
            let labels = TargetLabels::new(&result.target);
            let period = if metrics::is_of_busy_hour(&result.metric) {
                "the busy hour"
            } else {
                "the whole run"
            };
            table.push([
                format!("{INDENT}{}", labels.requirement()).into(),
                tables::result_cell(result),
                result
                    .mean
                    .and_then(|mean| labels.format_interval(&result.target, &mean))
                    .unwrap_or_default()
                    .into(),
                result.mean.map_or_default(|mean| Cell::from(mean.count as u64)),
                result
                    .window
                    .map_or_else(|| period.to_owned(), |window| clock.format_times(window))
                    .into(),
                result.failed_part.as_ref().map_or_default(|parts| names::parts(parts)).into(),
            ]);
        }
    }
    table
}

/// Returns the faxes that come to harm in a run, unless none do.
pub(crate) fn harms(plan: &Plan) -> Option<Table> {
    let mut table =
        Table::new(["faxes in a run"].into_iter().chain(HARMS.map(|(_, heading)| heading)));
    for (name, assessment) in named_assessments(plan) {
        let counts = HARMS.map(|(counter, _)| assessment.counts.get(counter));
        if counts.iter().any(|&count| count >= MIN_NAMED_FAXES) {
            let cells = counts.map(|count| {
                if count < MIN_NAMED_FAXES { Cell::default() } else { Number::count(count).into() }
            });
            table.push([name.into()].into_iter().chain(cells));
        }
    }
    (table.row_count() > 0).then_some(table)
}

/// Returns the share of the outgoing faxes that waits for each cause, if there are any.
pub(crate) fn waits(plan: &Plan) -> Option<Table> {
    let mut table = Table::new([""].into_iter().chain(WAITS.map(|(_, heading)| heading)));
    table.caption =
        format!("Outgoing faxes that wait {} or more for", spell_out_span(MIN_NOTICEABLE_DELAY));
    for (name, Assessment { counts, .. }) in named_assessments(plan) {
        let offered = counts.get(Counter::OutboundOffered);
        if offered > 0.0 {
            let cells = WAITS
                .map(|(counter, _)| Cell::from(Number::fraction(counts.get(counter) / offered)));
            table.push([name.into()].into_iter().chain(cells));
        }
    }
    (table.row_count() > 0).then_some(table)
}

/// Says how far the volume of the scenario as written can grow.
pub(super) fn main_headroom(plan: &Plan) -> Option<String> {
    let row = plan.row(Condition::AsWritten)?;
    let [input, limit] = describe_headroom(
        plan,
        row.headroom.first().filter(|own| own.input == PlanningInput::Faxes)?,
    );
    Some(format!("Headroom {}: the {input} {limit}.", names::scope(plan, [row])))
}

fn headroom(plan: &Plan) -> Option<Table> {
    let mut table = Table::of_facts(format!("With {}", names::equipment(plan.site.equipment)));
    for row in plan.rows.iter().filter(|row| !row.headroom.is_empty()) {
        table.push_title(names::row(plan, row));
        for entry in &row.headroom {
            let [input, limit] = describe_headroom(plan, entry);
            table.push_fact(&format!("{INDENT}{input}"), limit);
        }
    }
    (table.row_count() > 0).then_some(table)
}

/// Returns a label for an input, such as "fax length (3.0 pages)", and a phrase for how far it can change.
fn describe_headroom(plan: &Plan, headroom: &Headroom) -> [String; 2] {
    let scaled = |factor: f64| match headroom.input {
        PlanningInput::Faxes => names::volume(plan, factor * headroom.current),
        PlanningInput::Pages => format!("{:.1} pages", factor * headroom.current),
        PlanningInput::CallTime => format::span(factor * headroom.current),
    };
    let name = match headroom.input {
        PlanningInput::Faxes => "volume",
        PlanningInput::Pages => "fax length",
        PlanningInput::CallTime => "call duration",
    };
    let percent = |factor: f64| ((factor - 1.0).abs() * 100.0).round();
    let met_percent = percent(headroom.met_at);
    let met_value = scaled(headroom.met_at);
    let limit = match headroom.missed_at {
        _ if headroom.met_at < 1.0 => format!(
            "is too high; the targets are met at {met_value}, which is {met_percent} % less"
        ),
        Some(missed_at) if met_percent == 0.0 => {
            format!("can grow by less than {} %", percent(missed_at))
        }
        Some(missed_at) => format!("can grow by {met_percent} to {} %", percent(missed_at)),
        None if met_percent == 0.0 => {
            "may have no room to grow; the runs were inconclusive".to_owned()
        }
        None => format!("can grow by {met_percent} % or more"),
    };
    [format!("{name} ({})", scaled(1.0)), limit]
}

/// States what a formula gives for the first row, and from which figures.
fn formula(plan: &Plan) -> Option<String> {
    let (formula, resource) = plan.formula.as_ref().zip(plan.resource.as_ref())?;
    let mut size = names::size(resource, formula.required);
    if formula.other_lines > 0 {
        size = format!("{size}, in addition to the {} on other servers", formula.other_lines);
    }
    let mut calls =
        format!("{} calls of {}", Number::count(formula.calls), format::span(formula.call_seconds));
    if formula.turnaround_seconds > 0.0 {
        calls = format!(
            "{calls} (including {} of line turnaround)",
            format::span(formula.turnaround_seconds)
        );
    }
    let groups = if formula.groups > 1 {
        format!(", split between {} groups of lines", formula.groups)
    } else {
        String::new()
    };
    let mut text = match formula.bulk_deadline {
        Some(deadline) => {
            format!("Finishing {calls} within {} requires {size}.", spell_out_span(deadline))
        }
        None => format!(
            "{calls} in one hour are {:.1} erlangs{groups}. For this traffic, {} gives {size}.",
            formula.erlangs(),
            formula.name
        ),
    };
    let ignored: Vec<_> =
        formula.ignored_features.iter().map(|&feature| feature.to_owned()).collect();
    if !ignored.is_empty() {
        text = format!("{text} The formula ignores {}.", join_with_and(&ignored));
    }
    Some(text)
}

fn method(plan: &Plan) -> String {
    let assessments = || plan.rows.iter().flat_map(Row::assessments);
    let mut sentences = vec![
        "Each target is evaluated over the whole run and in its peak hours. With an outage, it is evaluated over the \
         outage, in its first hour and in its busy hour. The worst result is shown. Verdicts have 95 % confidence."
            .to_owned(),
    ];
    if assessments().all(|assessment| assessment.runs == 1) {
        sentences.push("Chance plays no part in these runs, so the results are exact, but only for this very traffic.".to_owned());
    }
    if let Some(limits) = assessments().find_map(|assessment| assessment.late_limits.as_ref()) {
        sentences.push(format!("A fax is `late` after {}.", describe_late_limits(limits)));
    }
    if let Some(factor) =
        plan.row(Condition::BusyDay).and_then(|row| row.latest()?.kind.load_factor())
    {
        let excess = Number::fraction(factor - 1.0);
        sentences.push(format!(
            "A busy day has {excess} more faxes than the average. The targets need not hold on it. A verdict on the average needs enough runs to include busy days."
        ));
    }
    if plan.chosen.len() > 1 {
        let designs = pluralise(plan.sizes.candidates as u64, "design", "designs");
        sentences.push(format!(
            "Of {designs}, {} were simulated, since more is assumed to be no worse.",
            plan.sizes.tried.len()
        ));
    }
    if plan.sizes.is_by_part {
        sentences.push(
            "Each part has its own size. These sizes are enough, but need not be the fewest."
                .to_owned(),
        );
    }
    sentences.join(" ")
}
