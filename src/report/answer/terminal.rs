//! The findings of `plan` for a terminal.

use std::fmt::Write as _;

use anstyle::Style;

use super::{Words, about, asks_the_same, costs, effects, situation_name, verdict};
use crate::record::capacity::{CapacityPlan, SituationKind, SituationResult, TargetResult};
use crate::report::plain::plain;

const BOLD: Style = Style::new().bold();

/// The verdicts, a table of the situations, and the figures of each.
pub(crate) fn text(answer: &CapacityPlan) -> String {
    let mut text = String::new();
    for sentence in verdict::headline(answer) {
        let _ = writeln!(text, "{BOLD}{sentence}{BOLD:#}");
    }
    for warning in verdict::warnings(answer) {
        let _ = writeln!(text, "{warning}");
    }
    let _ = write!(text, "\n{}", table(answer));
    if let Some(costs) = &answer.costs {
        let _ = writeln!(text, "\n{BOLD}{}{BOLD:#}", costs::heading(costs));
        let columns = costs::columns(answer);
        let rows = costs.by_capacity.iter().map(|cost| costs::row(costs, cost).to_vec());
        text += &plain(columns.iter().map(String::as_str), |_| true, rows, None);
        if let Some(note) = costs::note(costs) {
            let _ = writeln!(text, "{note}");
        }
    }
    for found in &answer.situations {
        let notes = notes(answer, found);
        if !notes.is_empty() {
            let _ = writeln!(text, "\n{BOLD}{}{BOLD:#}", situation_name(answer, found));
        }
        for note in notes {
            let _ = writeln!(text, "  {note}");
        }
    }
    text
}

/// A row for each situation: what is needed, and the result of each target.
fn table(answer: &CapacityPlan) -> String {
    let targets = answer.situations[0].present.targets.iter();
    let headings: Vec<_> = targets.map(|held| Words::new(&held.target).asks()).collect();
    let rows = answer.situations.iter().map(|found| {
        let is_same = asks_the_same(answer, found);
        let value = |held: &TargetResult| {
            let target = Words::new(&held.target);
            let own = if is_same { String::new() } else { format!("{}: ", target.asks()) };
            let shown =
                held.mean.map_or_else(|| "-".to_owned(), |it| target.shown(&held.target, it.value));
            format!("{own}{shown} ({})", held.verdict_in_words())
        };
        let mut values: Vec<_> = found.present.targets.iter().map(value).collect();
        if !is_same {
            values = vec![values.join("; ")];
            values.resize(headings.len(), String::new());
        }
        let [needed, spare] = verdict::needed(answer, found);
        let needed = if spare.is_empty() { needed } else { format!("{needed}, {spare}") };
        [situation_name(answer, found), needed].into_iter().chain(values).collect()
    });
    let columns = ["", answer.resource].into_iter().chain(headings.iter().map(String::as_str));
    plain(columns, |column| column > 1, rows, None)
}

fn notes(answer: &CapacityPlan, found: &SituationResult) -> Vec<String> {
    let mut notes = effects::notes(answer, found);
    let is_baseline = found.kind == SituationKind::Baseline;
    if is_baseline || found.present.main_wait != answer.situations[0].present.main_wait {
        notes.extend(effects::main_wait(found).map(|it| it + "."));
    }
    if !is_baseline {
        return notes;
    }
    notes.extend(effects::busiest(answer).map(|busiest| {
        let [mean, most] = found.present.peak_use().map(about);
        let all = if answer.servers > 1 { ", across all servers" } else { "" };
        let noun =
            if mean == "1" { answer.resource.trim_end_matches('s') } else { answer.resource };
        format!("{busiest}: {mean} {noun} in use on average, {most} at most{all}.")
    }));
    let is_alone = answer.situations.iter().all(|it| it.kind.outage().is_none());
    let only = if is_alone { "" } else { " without an outage" };
    let headroom = found.headroom.iter().map(|it| effects::headroom(answer, it));
    notes.extend(headroom.map(|[what, limit]| format!("Headroom{only}: {what} {limit}.")));
    notes.extend(effects::formula(answer).map(|[_, formula]| formula));
    notes
}
