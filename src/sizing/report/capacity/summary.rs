//! Summarises the answers of `faxsim plan` for one screen. Each has a table with one row per target.

use super::{
    RunClock, TargetLabels, advice, capacity_scope, costs, describe_change, designs, details,
    trunks, verdict,
};
use crate::record::sizing::{Sizing, TargetVerdict};
use crate::report::model::{Cell, Table, Tone};
use crate::sizing::report::sizing;
use crate::sizing::report::summary::Summary;
use crate::sizing::results::capacity::{
    Assessment, Bottleneck, CapacityPlan, SituationKind, TargetResult, keep_worse_results,
};
use crate::sizing::results::designs::{DesignPlan, SizesByPart};
use crate::sizing::results::plan_advice::{PlanAdvice, PresentSite};

const MAX_DESIGN_ROWS: usize = 5;

/// The results of the targets in one situation, or at one size.
#[derive(Clone, Debug)]
pub(crate) struct ResultColumn {
    pub(crate) heading: String,
    pub(crate) results: Vec<TargetResult>,
}

/// Summarises the lines or channels that a site needs.
pub(crate) fn of_capacity(plan: &CapacityPlan, advice: &PlanAdvice) -> Summary {
    let clock = RunClock::for_plan(plan);
    let mut columns = Vec::new();
    let mut needed = vec![format!("{}{} needed", plan.resource, capacity_scope(plan))];
    for situation in &plan.situations {
        let heading = match &situation.kind {
            SituationKind::Baseline if plan.busy_day_factor.is_some() => {
                "now, on average".to_owned()
            }
            SituationKind::Baseline => "now".to_owned(),
            kind => format!("now, {}", name_situation(clock, kind)),
        };
        columns
            .push(ResultColumn { heading, results: situation.at_current_capacity.targets.clone() });
        needed.push(verdict::format_needed(&situation.needed).unwrap_or_default());
    }
    if let Some(sizes) = plan.sufficient_parts().filter(|sizes| !sizes.changed.is_empty()) {
        columns.push(worst_column(sizes));
    }
    let mut table = target_table(&columns);
    if plan.by_part.is_none() && needed[1..].iter().any(|size| !size.is_empty()) {
        table.push(needed);
    }
    let mut tables = vec![table];
    if let Some(analysis) = &plan.costs {
        let mut table = Table::new(costs::columns(plan));
        for estimate in &analysis.by_capacity {
            table.push(costs::row(analysis, estimate));
        }
        table
            .notes
            .push(costs::heading(analysis) + ". " + costs::redial_note(analysis).unwrap_or(""));
        tables.push(table);
    }
    let verdicts = plan.situations.iter().map(|situation| &situation.at_current_capacity);
    let verdicts = verdicts.filter(|own| !own.is_vacuous()).map(|own| own.verdict);
    let tone = TargetVerdict::worst(verdicts).map_or(Tone::Neutral, Tone::from);
    Summary {
        tables,
        findings: verdict::remarks(plan),
        details: capacity_details(plan),
        warnings: verdict::warnings(plan),
        ..start(verdict::headline(plan, advice), tone)
    }
}

fn capacity_details(plan: &CapacityPlan) -> Vec<String> {
    let clock = RunClock::for_plan(plan);
    let mut sentences = Vec::new();
    for situation in &plan.situations {
        let mut own = Vec::from_iter(trunks::describe_sizes(plan, situation));
        own.extend(details::outage_effects(&situation.kind, &situation.at_current_capacity));
        own.extend(details::findings(plan, situation));
        sentences.extend(introduce(clock, &situation.kind, &own));
    }
    let baseline = &plan.situations[0];
    if baseline.at_current_capacity.main_wait.is_some() {
        sentences.extend(details::describe_main_wait(baseline).map(|wait| wait + "."));
    }
    sentences.extend(details::baseline_headroom(plan));
    sentences.extend(details::describe_peak_use(plan));
    sentences
}

/// Summarises a search among the values of several keys.
pub(crate) fn of_designs(plan: &DesignPlan, advice: &PlanAdvice) -> Summary {
    let clock = designs::clock(plan);
    let mut tables = Vec::new();
    if plan.sufficient.len() > 1 && plan.prices.is_none() {
        let mut table = Table::new(designs::columns(plan));
        for row in designs::rows(plan) {
            table.push(row);
        }
        table.truncate(MAX_DESIGN_ROWS);
        tables.push(table);
    }
    let mut columns = Vec::new();
    let mut details = designs::search_notes(plan);
    for (kind, assessment, _) in worst_times(&plan.situations) {
        let heading = match kind {
            SituationKind::Baseline if tables.is_empty() => "with that design".to_owned(),
            SituationKind::Baseline => "with the first design".to_owned(),
            kind => name_situation(clock, kind),
        };
        columns.push(ResultColumn { heading, results: assessment.targets.clone() });
        details.extend(introduce(clock, kind, &details::outage_effects(kind, assessment)));
    }
    tables.push(target_table(&columns));
    Summary {
        tables,
        details,
        warnings: designs::warnings(plan),
        ..start(designs::headline(plan, advice), tone_of(advice, plan.assessed().verdict))
    }
}

/// Summarises a search along one key. `columns` hold the values that decide it, in order.
pub(crate) fn of_key_search(
    search: &Sizing,
    columns: &[ResultColumn],
    advice: &PlanAdvice,
) -> Summary {
    let results = columns.last().map_or(&[][..], |column| &column.results);
    let verdict = results.iter().filter(|result| result.applies).map(|result| result.verdict);
    let verdict = TargetVerdict::worst(verdict).unwrap_or(TargetVerdict::Undecided);
    let sentences = advice::around_choice(advice, sizing::minimum_sentences(search));
    Summary { tables: vec![target_table(columns)], ..start(sentences, tone_of(advice, verdict)) }
}

/// Starts a summary with its first `sentences` and its next step.
fn start(sentences: Vec<String>, tone: Tone) -> Summary {
    let step = match tone {
        Tone::Doubtful => "More `--replications` may decide it.",
        _ => "`faxsim failover` takes each part down in turn.",
    };
    Summary { next_steps: vec![step.to_owned()], ..Summary::new(sentences, tone) }
}

/// The verdict on the present site comes first, if there is one. Otherwise it is that on the `answer`.
fn tone_of(advice: &PlanAdvice, answer: TargetVerdict) -> Tone {
    advice.present.as_ref().map_or(answer, PresentSite::verdict).into()
}

type AssessedSituation = (SituationKind, Assessment, Option<Bottleneck>);

/// Returns the `situations`, each outage only at the time with its worst result.
fn worst_times(situations: &[AssessedSituation]) -> Vec<&AssessedSituation> {
    let worst_rank = |(_, assessment, _): &AssessedSituation| {
        let ranks = assessment.targets.iter().map(TargetResult::rank);
        ranks.reduce(|worst, rank| if rank < worst { rank } else { worst })
    };
    let mut kept: Vec<&AssessedSituation> = Vec::new();
    for situation in situations {
        match kept.iter_mut().find(|(kind, ..)| kind.is_same_outage(&situation.0)) {
            Some(earlier) if worst_rank(situation) < worst_rank(earlier) => *earlier = situation,
            Some(_) => {}
            None => kept.push(situation),
        }
    }
    kept
}

/// Returns the worst result of each target with the new `sizes`, in any situation.
fn worst_column(sizes: &SizesByPart) -> ResultColumn {
    let mut results: Vec<TargetResult> = Vec::new();
    for (_, assessment, _) in &sizes.situations {
        let own = &assessment.targets;
        if results.iter().zip(own).all(|(known, result)| known.target == result.target) {
            keep_worse_results(&mut results, own.clone());
        }
    }
    let scope = if sizes.situations.len() > 1 { ", at worst" } else { "" };
    ResultColumn { heading: format!("with the new sizes{scope}"), results }
}

fn name_situation(clock: RunClock, kind: &SituationKind) -> String {
    match kind.outage() {
        Some(outage) => {
            format!("{} at {}", describe_change(kind), clock.format_instant(outage.window.from))
        }
        None => describe_change(kind),
    }
}

/// Joins the `sentences` on a situation into a paragraph that names it.
fn introduce(clock: RunClock, kind: &SituationKind, sentences: &[String]) -> Option<String> {
    sentences.first()?;
    Some(match kind {
        SituationKind::Baseline => sentences.join(" "),
        _ => format!("With {}: {}", name_situation(clock, kind), sentences.join(" ")),
    })
}

fn target_table(columns: &[ResultColumn]) -> Table {
    let mut targets = Vec::new();
    for result in columns.iter().flat_map(|column| &column.results) {
        if result.applies && !targets.contains(&&result.target) {
            targets.push(&result.target);
        }
    }
    let headings = columns.iter().map(|column| column.heading.as_str());
    let mut table = Table::new(["target, at its worst"].into_iter().chain(headings));
    for target in targets {
        let mut row = vec![Cell::from(TargetLabels::new(target).requirement())];
        for column in columns {
            let result = column.results.iter().find(|result| result.target == *target);
            row.push(result.filter(|result| result.applies).map_or_default(result_cell));
        }
        table.push(row);
    }
    table.may_turn = true;
    table
}

/// A target that is met needs no word.
fn result_cell(result: &TargetResult) -> Cell {
    let word = match result.verdict {
        TargetVerdict::Yes => "",
        TargetVerdict::No => "missed: ",
        TargetVerdict::Undecided => "in doubt: ",
    };
    let value = result.short_value().unwrap_or_else(|| "no value".to_owned());
    Cell::new(format!("{word}{value}"), result.verdict.into())
}
