//! Summarises the findings of `faxsim failover` for one screen.

use super::accounts;
use super::{
    Conclusions, changes, clock, describe_assumptions, describe_uncounted, list, proposal,
    remedy_notes, set_options, tables,
};
use crate::base::ordering::StableSort as _;
use crate::base::words::pluralise;
use crate::record::file_changes::FileChanges;
use crate::record::sizing::TargetVerdict;
use crate::report::model::{Cell, Table, Tone};
use crate::report::outage::comparison::OutageComparison;
use crate::sizing::report::capacity::designs::format_cost;
use crate::sizing::report::numbers;
use crate::sizing::report::summary::{Budget, Summary};
use crate::sizing::report::year;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::decision::Decision;
use crate::sizing::results::failover::{FailoverFindings, FailureFinding, Impact, PolicyFindings};
use crate::sizing::results::failover_comparison::FailoverComparison;
use crate::sizing::results::failure_changes::FailoverAlternative;
use crate::sizing::results::proposal::{ChangeKind, Proposal};

const MAX_FAILURES: usize = 5;
const MAX_FAILURES_BESIDE_PROPOSAL: usize = 2;
const MAX_REMEDIES: usize = 3;

/// Summarises the `findings` of one file, or else the `comparison` of several policies or files.
pub(crate) fn summary<'a>(
    findings: &'a FailoverFindings,
    comparison: Option<&FailoverComparison<'a>>,
    decision: Option<&Decision>,
) -> Summary {
    let mut summary = match comparison {
        Some(comparison) => of_comparison(comparison),
        None => of_failures(findings, decision.map(|decision| &decision.proposal)),
    };
    summary.outages = accounts::of_chosen_parts(findings, comparison)
        .first()
        .map(OutageComparison::to_full_table);
    summary.findings.extend(describe_assumptions(findings));
    summary.findings.extend(findings.year.iter().map(|own| year::summary(own).join(" ")));
    summary.warnings.clone_from(&findings.caveats);
    let mut is_undecided = findings.verdict() == Some(TargetVerdict::Undecided);
    if let Some(decision) = decision {
        add_proposal(&mut summary, findings, decision);
        let outcome = decision.proposal.outcome.as_ref();
        is_undecided = outcome.and_then(PolicyFindings::verdict) == Some(TargetVerdict::Undecided);
    } else if comparison.is_none() {
        add_remedies(&mut summary, findings.main());
        if findings.verdict() == Some(TargetVerdict::No) {
            summary.next_steps.push("`--propose FILE` finds the cheapest changes.".to_owned());
        }
    }
    summary
        .next_steps
        .extend(is_undecided.then(|| "More `--replications` may decide it.".to_owned()));
    summary
}

fn of_failures(findings: &FailoverFindings, proposal: Option<&Proposal>) -> Summary {
    let Conclusions { verdicts, risks, .. } = Conclusions::of(findings);
    let mut summary = Summary::new(verdicts, findings.verdict().map_or(Tone::Neutral, Tone::from));
    // Once the site changes, only the risks of the new design matter.
    if let Some(outcome) = proposal.and_then(Proposal::changed_outcome) {
        let mut table = failure_table(findings, MAX_FAILURES_BESIDE_PROPOSAL);
        if let Some(worst) = outcome.failures.first() {
            table.push(impact_row("worst, after the changes", &worst.impact, "+"));
        }
        summary.tables.push(table);
        return summary;
    }
    summary.tables.push(failure_table(findings, MAX_FAILURES));
    summary.findings = risks;
    let is_missed = findings.verdict() == Some(TargetVerdict::No);
    let harms = if is_missed { &mut summary.details } else { &mut summary.findings };
    harms.extend(describe_uncounted(findings.main()));
    summary
}

/// Groups the failures that do the same harm. Returns at most `limit` groups: the worst ones, and the one
/// with the most late faxes.
fn listed_groups(policy: &PolicyFindings, limit: usize) -> Vec<Vec<&FailureFinding>> {
    let mut groups: Vec<Vec<&FailureFinding>> = Vec::new();
    for failure in &policy.failures {
        match groups.iter_mut().find(|group| group[0].impact.is_like(&failure.impact)) {
            Some(group) => group.push(failure),
            None => groups.push(vec![failure]),
        }
    }
    let late_faxes = |index: usize| groups[index][0].impact.faxes.late.value;
    let latest = (0..groups.len()).rev().max_by(|&a, &b| late_faxes(a).total_cmp(&late_faxes(b)));
    if let Some(latest) = latest.filter(|&index| index >= limit && late_faxes(index) >= 1.0) {
        groups.swap(limit - 1, latest);
    }
    groups.truncate(limit);
    groups
}

fn failure_table(findings: &FailoverFindings, limit: usize) -> Table {
    let main = findings.main();
    let outage = findings.outages[0];
    let subject = match findings.outages.len() {
        1 => format!("down {}", clock(findings).format_times(outage)),
        _ => format!("down for {}", outage.length()),
    };
    let mut table = Table::new([&subject, "undelivered", "late", "targets", "worst result", "at"]);
    table.optional_columns = 1;
    table.push(impact_row("nothing", &main.baseline, ""));
    let mut hidden = main.failure_count();
    let mut hidden_misses = main.count(TargetVerdict::No);
    for group in listed_groups(main, limit) {
        let impact = &group[0].impact;
        let names: Vec<_> = group.iter().flat_map(|failure| failure.all_names()).collect();
        hidden -= names.len();
        if impact.verdict() == Some(TargetVerdict::No) {
            hidden_misses -= names.len();
        }
        let mut row = impact_row(&list(names, 2), impact, "+");
        if findings.outages.len() > 1 {
            let at = impact.other_time_of_worst_target().or(impact.missed_only_at);
            row.push(clock(findings).format_instant(at.unwrap_or(impact.outage.from)).into());
        }
        table.push(row);
    }
    if hidden > 0 {
        let failures = pluralise(hidden as u64, "more failure", "more failures");
        table.notes.push(format!("not shown: {failures}, with a missed target in {hidden_misses}"));
    }
    table
}

/// `sign` precedes the counts, unless they are 0 or less.
fn impact_row(name: &str, impact: &Impact, sign: &str) -> Vec<Cell> {
    let mut row = vec![Cell::from(name)];
    for count in [impact.faxes.missed, impact.faxes.late] {
        let amount = numbers::mean_amount(count);
        let sign = if amount == "0" || amount.starts_with('-') { "" } else { sign };
        row.push(format!("{sign}{amount}").into());
    }
    row.push(Cell::new(
        tables::verdict(impact),
        impact.verdict().map_or(Tone::Neutral, Tone::from),
    ));
    row.push(impact.worst_target().and_then(TargetResult::short_result).unwrap_or_default().into());
    row
}

/// Returns one row for each policy or file, from the best down.
fn of_comparison(comparison: &FailoverComparison<'_>) -> Summary {
    let mut table =
        Table::new(["", "targets missed in", "inconclusive", "most undelivered", "most late"]);
    for index in comparison.order() {
        let FailoverAlternative { name, design, .. } = &comparison.alternatives[index];
        let missed = design.count(TargetVerdict::No);
        let all = pluralise(design.failure_count() as u64, "failure", "failures");
        let undecided = match design.count(TargetVerdict::Undecided) {
            0 => String::new(),
            count => count.to_string(),
        };
        let tone = design.verdict().map_or(Tone::Neutral, Tone::from);
        let mut row = vec![
            name.clone().into(),
            Cell::new(format!("{missed} of {all}"), tone),
            undecided.into(),
        ];
        row.extend([0, 1].map(|count| Cell::from(numbers::amount(design.highest_total(count)))));
        table.push(row);
    }
    let findings = comparison.reservations();
    let mut details = comparison.details();
    details.retain(|sentence| !findings.contains(sentence));
    details.extend(comparison.file_changes.iter().map(FileChanges::to_sentence));
    Summary {
        tables: vec![table],
        findings,
        details,
        ..Summary::new(comparison.conclusions(), Tone::Neutral)
    }
}

/// Adds the best remedies for the worst failure that has any.
fn add_remedies(summary: &mut Summary, policy: &PolicyFindings) {
    let has_remedies =
        |failure: &&FailureFinding| failure.remedies.iter().flatten().next().is_some();
    let Some(failure) = policy.failures.iter().find(has_remedies) else { return };
    let mut remedies: Vec<_> = failure.remedies.iter().flatten().collect();
    remedies.stable_sort_by(|first, second| {
        let [first, second] = [&first.impact, &second.impact];
        let is_unmet = |impact: &Impact| impact.verdict() != Some(TargetVerdict::Yes);
        is_unmet(first)
            .cmp(&is_unmet(second))
            .then(first.harmed_faxes().total_cmp(&second.harmed_faxes()))
    });
    let subject = format!("one remedy for {}", failure.name());
    let mut table = Table::new([&subject, "undelivered", "late", "targets", "worst result"]);
    let mut options = Vec::new();
    for remedy in remedies.into_iter().take(MAX_REMEDIES) {
        table.push(impact_row(&remedy.description, &remedy.impact, "+"));
        options.push(format!("For {}: `{}`", remedy.description, set_options(&remedy.set)));
    }
    summary.details.splice(0..0, options);
    summary.tables.push(table);
    summary.findings.extend(remedy_notes(failure));
}

fn add_proposal(summary: &mut Summary, findings: &FailoverFindings, decision: &Decision) {
    let Decision { proposal, file, .. } = decision;
    summary.budget = Budget::PROPOSAL;
    summary.lead.push(proposal::short_heading(findings, proposal) + ".");
    summary.findings.extend(proposal::added_harms(findings, proposal));
    for risk in proposal::open_risks(findings, proposal) {
        if !summary.findings.contains(&risk) {
            summary.findings.push(risk);
        }
    }
    summary.findings.extend(proposal::policy_note(proposal));
    let mut conditions: Vec<_> =
        proposal.changes.iter().filter_map(changes::describe_condition).collect();
    conditions.dedup();
    summary.findings.extend(conditions.into_iter().map(str::to_owned));
    summary.details.extend(proposal::describe_existing_carriers(proposal));
    if proposal.changes.is_empty() {
        summary.next_steps.push(format!("{file} has the site as it is."));
        return;
    }
    summary.tables.push(change_table(proposal));
    summary.next_steps.push(format!("The design is in {file}."));
    let check = proposal::check_command(decision);
    summary.next_steps.extend(check.map(|command| format!("`{command}` repeats its test.")));
}

fn change_table(proposal: &Proposal) -> Table {
    let mut table = Table::new(["change", "cost"]);
    for (number, change) in (1..).zip(&proposal.changes) {
        let text = changes::describe_order(change).unwrap_or_else(|| changes::describe(change));
        table.push(match change.kind {
            ChangeKind::Redundant { .. } => {
                [format!("{number}. {text} This is assumed, not tested."), "?".to_owned()]
            }
            _ => [format!("{number}. {text}"), format_cost(change.cost)],
        });
    }
    if proposal.cost() > 0.0 {
        let unit = if proposal.has_assumed_prices() {
            ", at assumed prices; `[design]` takes yours"
        } else {
            ""
        };
        table.push([format!("total{unit}"), format_cost(proposal.cost())]);
    }
    table
}
