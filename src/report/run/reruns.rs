//! The reruns that tested the causes of a run's harm.

use std::io::Write;

use super::harms::{self, failed_domain};
use crate::base::words::{capitalise, join_truncated};
use crate::record::findings::{PartState, RunFindings};
use crate::record::reruns::{EffectVerdict, HarmOutcome, Relief, ReliefKind, Rerun};
use crate::report::format::shell_quote;
use crate::report::headline::component_name;
use crate::report::model::{Cell, Number, Table, Tone};
use crate::scenario::{ACCEPT_ONE_COPY, TWO_COPIES};

/// The most parts or changes that a label names.
const MAX_NAMES: usize = 4;

/// Returns the harm of the run itself, in the order of [`HarmOutcome::ALL`].
const fn own_harm(findings: &RunFindings) -> [u64; 3] {
    [findings.faxes.undelivered(), findings.faxes.late, findings.faxes.duplicates]
}

/// Returns the run's harm beside that of the `limit` reruns that help most, or `None` without any harm. A second copy
/// is always among them if it helps, because nothing else prevents a loss.
pub(super) fn confirmed_table(findings: &RunFindings, limit: usize) -> Option<Table> {
    let reason = harms::main_reason(findings)?;
    let mut confirmed: Vec<_> =
        findings.causes.reruns.iter().filter(|rerun| rerun.gain() > 0).collect();
    let is_second_copy =
        |rerun: &&Rerun| matches!(&rerun.reliefs[..], [relief] if relief.names == [TWO_COPIES]);
    let further = confirmed.split_off(limit.min(confirmed.len()));
    confirmed.extend(further.into_iter().find(is_second_copy));

    let corner = if confirmed.is_empty() { "observed" } else { "cause, confirmed by a rerun" };
    let outcomes = &HarmOutcome::ALL[..if findings.faxes.duplicates > 0 { 3 } else { 2 }];
    let mut table =
        Table::new([corner].into_iter().chain(outcomes.iter().map(|outcome| outcome.name())));
    table.push(
        [Cell::from(format!("as it is: {reason}"))]
            .into_iter()
            .chain(own_harm(findings).map(Cell::from)),
    );
    for rerun in confirmed {
        table.push(row(rerun, findings));
    }
    Some(table)
}

/// Returns all reruns, those that help most first, or `None` if there are none.
pub(super) fn table(findings: &RunFindings) -> Option<Table> {
    findings.causes.reruns.first()?;
    let headings =
        ["rerun", "undelivered", "late", "duplicated", "effect", "saved with other seeds"];
    let mut table = Table { text_columns: vec![0, 4], ..Table::new(headings) };
    for rerun in &findings.causes.reruns {
        let helped = rerun.with_verdict(EffectVerdict::Helps);
        let usual_gain =
            helped.filter_map(|effect| effect.usual_gain).reduce(|sum, gain| sum + gain);
        let mut cells = row(rerun, findings);
        cells.extend([
            effect_name(rerun).into(),
            usual_gain.map_or_default(|gain| Number::count(gain).into()),
        ]);
        table.push(cells);
    }
    table.notes.push("\"more lines\" and \"more channels\" are 32 times as many".to_owned());
    Some(table)
}

fn row(rerun: &Rerun, findings: &RunFindings) -> Vec<Cell> {
    let mut cells = vec![Cell::from(label(rerun, findings))];
    for outcome in HarmOutcome::ALL {
        let is_worse =
            rerun.with_verdict(EffectVerdict::Harms).any(|effect| effect.class.outcome == outcome);
        cells.push(Cell {
            tone: if is_worse { Tone::Bad } else { Tone::Neutral },
            ..rerun.remaining(outcome).into()
        });
    }
    cells
}

fn effect_name(rerun: &Rerun) -> &'static str {
    let has = |verdict| rerun.with_verdict(verdict).next().is_some();
    match (has(EffectVerdict::Helps), has(EffectVerdict::Harms)) {
        (true, true) => "helps and harms",
        (true, false) => "helps",
        (false, true) => "harms",
        (false, false) if has(EffectVerdict::Inconclusive) => "may be chance",
        (false, false) => "no help",
    }
}

pub(crate) fn write_csv(findings: &RunFindings, out: impl Write) -> csv::Result<()> {
    let mut rows = vec![("This run".to_owned(), own_harm(findings), false)];
    for rerun in &findings.causes.reruns {
        let change = capitalise(&label(rerun, findings)).replace('`', "");
        rows.push((
            change,
            HarmOutcome::ALL.map(|outcome| rerun.remaining(outcome)),
            rerun.gain() > 0,
        ));
    }
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["change", "undelivered", "late", "duplicated", "helps"])?;
    for (change, faxes, helps) in rows {
        out.write_record(
            [change]
                .into_iter()
                .chain(faxes.map(|count| count.to_string()))
                .chain([helps.to_string()]),
        )?;
    }
    Ok(out.flush()?)
}

fn label(rerun: &Rerun, findings: &RunFindings) -> String {
    join_truncated(
        rerun.reliefs.iter().map(|relief| describe_relief(relief, findings)).collect(),
        MAX_NAMES,
    )
}

fn describe_relief(relief: &Relief, findings: &RunFindings) -> String {
    let owners =
        join_truncated(relief.parts.iter().map(|part| part.owner.clone()).collect(), MAX_NAMES);
    match relief.kind {
        ReliefKind::Fault => {
            format!("without {}{}", describe_fault(relief, findings), distinction(relief, findings))
        }
        ReliefKind::Drain => {
            format!("without the drain of {owners}{}", distinction(relief, findings))
        }
        ReliefKind::Disturbance => format!("without the disturbance {}", relief.names[0]),
        ReliefKind::Batch => format!("without the batch {}", relief.names[0]),
        ReliefKind::SendWindow => {
            format!("with {} sent at once (no `hours` or `send-at`)", relief.names[0])
        }
        ReliefKind::Voice => format!("without the voice calls on {owners}"),
        ReliefKind::TrunkErrors => format!("without errors or a time limit on {owners}"),
        ReliefKind::CallRate => format!("without a limit on the call rate of {owners}"),
        ReliefKind::FarEnd => format!("with {owners} never busy and always answering"),
        ReliefKind::Rendering => format!("with faster rendering on {owners}"),
        ReliefKind::Network => format!("with more bandwidth on {owners}"),
        ReliefKind::Lines => format!("with more lines on {owners}"),
        ReliefKind::Channels => format!("with more channels on {owners}"),
        ReliefKind::Disk => format!("with more disk space on {owners}"),
        ReliefKind::Setting => {
            let options: Vec<_> = relief
                .names
                .iter()
                .map(|option| format!("--set {}", shell_quote(option)))
                .collect();
            let risk = if relief.names == [ACCEPT_ONE_COPY] {
                " (at the risk of losing an only copy)"
            } else {
                ""
            };
            format!("with `{}`{risk}", options.join(" "))
        }
    }
}

fn describe_fault(relief: &Relief, findings: &RunFindings) -> String {
    let first = &relief.parts[0];
    let outage = findings.outages.iter().find(|outage| outage.component == *first);
    let noun = match outage.map(|outage| outage.downtime.state) {
        Some(PartState::Slow) => "slowdown",
        Some(PartState::Paused) => "pause",
        _ => "outage",
    };
    match failed_domain(first, findings) {
        Some(domain) => format!("the outage of {domain}"),
        None => format!(
            "the {noun} of {}",
            join_truncated(relief.parts.iter().map(component_name).collect(), MAX_NAMES)
        ),
    }
}

/// Returns the name of a fault or drain in brackets, if its parts have another.
fn distinction(relief: &Relief, findings: &RunFindings) -> String {
    let mut all = findings.causes.reruns.iter().flat_map(|rerun| &rerun.reliefs);
    if all.any(|other| other.kind == relief.kind && other.parts == relief.parts && other != relief)
    {
        format!(" ({})", relief.names[0])
    } else {
        String::new()
    }
}
