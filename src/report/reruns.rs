//! Describes the reruns that tested the causes of a run's harm.

use super::format::shell_quote;
use super::headline::component_name;
use super::observations::failed_domain;
use crate::base::words::{capitalise, format_thousands, join_truncated, join_with_and, pluralise};
use crate::record::findings::{PartState, RunFindings};
use crate::record::reruns::{
    Effect, EffectVerdict, HarmOutcome, Relief, ReliefKind, Rerun, TestStatus,
};
use crate::scenario::{ACCEPT_ONE_COPY, TWO_COPIES};

/// The most parts or changes that a sentence names.
const MAX_NAMES: usize = 4;

/// Returns one sentence for each rerun, those that help most first.
pub(super) fn sentences(findings: &RunFindings) -> Vec<String> {
    findings.causes.reruns.iter().map(|rerun| sentence(rerun, findings)).collect()
}

/// Returns the sentence on a second copy of each fax, if that helps.
pub(super) fn sentence_on_two_copies(findings: &RunFindings) -> Option<String> {
    let mut helpful = findings.causes.reruns.iter().filter(|rerun| rerun.gain() > 0);
    let rerun = helpful
        .find(|rerun| matches!(&rerun.reliefs[..], [relief] if relief.names == [TWO_COPIES]))?;
    Some(sentence(rerun, findings))
}

fn sentence(rerun: &Rerun, findings: &RunFindings) -> String {
    format!("{}, {}.", label(rerun, findings), describe_effects(rerun))
}

/// Says what is missing from the tests, if anything.
pub(super) fn status(findings: &RunFindings) -> Option<&'static str> {
    let reruns = &findings.causes.reruns;
    match findings.causes.status {
        _ if findings.harms.is_empty() => None,
        TestStatus::ExternalNodes => {
            Some("Causes are not tested with `--node`, unless you add `--causes all`.")
        }
        TestStatus::OverBudget if reruns.is_empty() => Some(
            "This run is too large for a quick test of the causes; `--causes all` makes the reruns.",
        ),
        TestStatus::OverBudget => {
            Some("There was time for only some reruns; `--causes all` makes the others.")
        }
        _ if reruns.iter().any(needs_sizing) => {
            Some("The reruns try 32 times the lines or channels. `faxsim plan` sizes them.")
        }
        TestStatus::NotRequested | TestStatus::Complete => None,
    }
}

fn needs_sizing(rerun: &Rerun) -> bool {
    rerun.gain() > 0
        && rerun
            .reliefs
            .iter()
            .any(|relief| matches!(relief.kind, ReliefKind::Lines | ReliefKind::Channels))
}

/// Returns the changes of `rerun`, as the start of a sentence.
pub(super) fn label(rerun: &Rerun, findings: &RunFindings) -> String {
    capitalise(&join_truncated(
        rerun.reliefs.iter().map(|relief| describe_relief(relief, findings)).collect(),
        MAX_NAMES,
    ))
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

fn describe_effects(rerun: &Rerun) -> String {
    let [helped, open, same, harmed] = [
        EffectVerdict::Helps,
        EffectVerdict::Inconclusive,
        EffectVerdict::NoHelp,
        EffectVerdict::Harms,
    ]
    .map(|verdict| describe_counts(rerun, verdict));
    let mut clauses = Vec::new();
    if let Some(helped) = helped {
        let usual: Option<f64> =
            rerun.with_verdict(EffectVerdict::Helps).map(|effect| effect.usual_gain).sum();
        clauses.push(match usual.filter(|usual| 2.0 * usual < rerun.gain() as f64) {
            Some(usual) => {
                format!("{helped} (with other seeds, only {:.0} fewer on average)", usual.max(0.0))
            }
            None => helped,
        });
    } else {
        clauses.extend(same);
    }
    let open_gain: u64 = rerun
        .with_verdict(EffectVerdict::Inconclusive)
        .map(|effect| effect.before.saturating_sub(effect.after))
        .sum();
    if open_gain >= rerun.gain() {
        clauses.extend(open.map(|open| format!("{open}, which chance may explain")));
    }
    let text = clauses.join("; ");
    match harmed {
        Some(harmed) if text.is_empty() => harmed,
        Some(harmed) => {
            format!("{text}{} {harmed}", if rerun.gain() > 0 { ", but" } else { ";" })
        }
        None => text,
    }
}

/// Describes the effects with one `verdict`. A direction is named only if another has a different one.
fn describe_counts(rerun: &Rerun, verdict: EffectVerdict) -> Option<String> {
    let mut phrases = Vec::new();
    for outcome in HarmOutcome::ALL {
        let (own, others): (Vec<&Effect>, Vec<_>) = rerun
            .effects
            .iter()
            .filter(|effect| effect.class.outcome == outcome)
            .partition(|effect| effect.verdict == verdict);
        let before: u64 = own.iter().map(|effect| effect.before).sum();
        let after = own.iter().map(|effect| effect.after).sum();
        if own.is_empty() || before == 0 && verdict == EffectVerdict::NoHelp {
            continue;
        }
        let directions: Vec<_> =
            own.iter().map(|effect| effect.class.direction.name().to_owned()).collect();
        let kind = if others.is_empty() { String::new() } else { join_with_and(&directions) + " " };
        let faxes = pluralise(after, &format!("{kind}fax is"), &format!("{kind}faxes are"));
        phrases.push(if verdict == EffectVerdict::NoHelp && after > 0 {
            let other =
                (after != before).then(|| format!(" (against {})", format_thousands(before)));
            format!("{faxes} still {}{}", outcome.name(), other.unwrap_or_default())
        } else {
            format!("{faxes} {} instead of {}", outcome.name(), format_thousands(before))
        });
    }
    (!phrases.is_empty()).then(|| join_with_and(&phrases))
}
