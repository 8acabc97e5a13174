//! Words the result of `compare --fail-if-worse`.

use super::conclusion::advise_runs;
use super::metric_labels::metric_title;
use crate::base::ordering::StableSort as _;
use crate::base::words::{join_with_and, pluralise};
use crate::record::alternatives::Alternative;
use crate::record::ranking::{Aspect, Judgement, RankedStudy, Ranking, Standing};

/// The most judgements that a message lists.
const MAX_LISTED: usize = 10;

fn judgements<'s>(study: &'s RankedStudy<'_>) -> Vec<(&'s Ranking, &'s Judgement)> {
    let mut judgements = Vec::new();
    for ranking in study.asked_rankings() {
        judgements.extend(ranking.judgements.iter().map(|judgement| (ranking, judgement)));
    }
    judgements
}

/// Returns the judgements with this `standing`. What a time covers comes after the time itself.
fn with_standing<'s>(
    study: &'s RankedStudy<'_>,
    standing: Standing,
) -> Vec<(&'s Ranking, &'s Judgement)> {
    let mut listed = judgements(study);
    listed.retain(|(_, judgement)| judgement.standing == standing);
    listed.stable_sort_by_key(|(_, judgement)| is_of_coverage(judgement));
    listed
}

fn is_of_coverage(judgement: &Judgement) -> bool {
    judgement.contrast.is_some_and(|contrast| contrast.criterion.aspect == Aspect::Coverage)
}

/// Returns the sentences that open the result of a gate with this `standing`.
pub(super) fn verdict(study: &RankedStudy<'_>, standing: Standing) -> Vec<String> {
    const MAX_SENTENCES: usize = 4;
    let listed = with_standing(study, standing);
    let (label, relation) = match standing {
        Standing::NotWorse => {
            let group = &listed[0].0.group;
            return vec![format!(
                "PASS: nothing is clearly worse than {}.",
                study.name(group, group.baseline)
            )];
        }
        Standing::Undecided => ("UNDECIDED", "may be worse than"),
        Standing::Incomparable => ("NOT JUDGED", "cannot be compared with"),
        Standing::Worse => ("FAIL", "is worse than"),
    };
    let (mut sentences, mut previous_subject) = (Vec::new(), String::new());
    for &(Ranking { group, .. }, judgement) in &listed {
        let [own, baseline] =
            [judgement.member, group.baseline].map(|side| study.name(group, side));
        let subject = format!("{own} {relation} {baseline}{}", study.condition(group));
        let change = describe_change(study, group.baseline, judgement);
        if sentences.iter().any(|known: &String| known.contains(&change)) {
            continue;
        }
        sentences.push(if sentences.is_empty() {
            format!("{label}: {subject} in {change}.")
        } else if subject == previous_subject {
            format!("Also in {change}.")
        } else {
            format!("{subject} in {change}.")
        });
        previous_subject = subject;
    }
    sentences.truncate(MAX_SENTENCES);
    sentences.extend((standing == Standing::Undecided).then(|| advice(study, &listed) + "."));
    sentences
}

/// Returns a phrase such as "late faxes: from 2 to 31".
fn describe_change(
    study: &RankedStudy<'_>,
    baseline: Alternative,
    judgement: &Judgement,
) -> String {
    let Judgement { member, metric, contrast, .. } = *judgement;
    if let Some(contrast) = &contrast {
        return format!(
            "{}: from {}",
            study.criterion_title(contrast),
            study.join_judged(contrast, baseline, "to")
        );
    }
    let [before, after] = [baseline, member].map(|side| study.format_whole_run(side, metric));
    format!("{}: from {before} to {after}", metric_title(&study.table.plan.metrics[metric].name))
}

/// Says how many runs may decide the `undecided` judgements.
fn advice(study: &RankedStudy<'_>, undecided: &[(&Ranking, &Judgement)]) -> String {
    let multiples: Option<Vec<_>> =
        undecided.iter().map(|(_, judgement)| judgement.multiple_needed).collect();
    advise_runs(study, undecided[0].0, multiples.and_then(|multiples| multiples.into_iter().max()))
}

/// Returns a line for each of the first judgements with this `standing`. There must be one.
pub(crate) fn list(study: &RankedStudy<'_>, standing: Standing) -> String {
    let listed = with_standing(study, standing);
    let mut lines = Vec::new();
    for (ranking, judgement) in &listed {
        let line = describe(study, ranking, judgement);
        if lines.last() != Some(&line) {
            lines.push(line);
        }
    }
    if lines.len() > MAX_LISTED {
        let omitted = lines.split_off(MAX_LISTED).len();
        lines.push(format!("and {omitted} more"));
    }
    if standing == Standing::Undecided {
        lines.push(advice(study, &listed));
    }
    lines.join("\n       ")
}

fn describe(study: &RankedStudy<'_>, ranking: &Ranking, judgement: &Judgement) -> String {
    let Judgement { member, metric, standing, contrast, .. } = *judgement;
    let group = &ranking.group;
    let relation = match standing {
        Standing::NotWorse => "is not clearly worse than",
        Standing::Undecided => "may be worse than",
        Standing::Incomparable => "cannot be compared with",
        Standing::Worse => "is clearly worse than",
    };
    let values = match &contrast {
        Some(contrast) => study.format_judged(contrast, member),
        None => [member, group.baseline]
            .map(|side| study.format_whole_run(side, metric))
            .join(" against "),
    };
    format!(
        "{} {relation} {}{} in {}: {}",
        study.name(group, member),
        study.name(group, group.baseline),
        study.condition(group),
        study.table.plan.metrics[metric].name,
        if is_of_coverage(judgement) {
            format!("its time covers {values} of the faxes")
        } else {
            values
        },
    )
}

/// Says what a study without a regression was held against. The gate must have judged something.
pub(crate) fn describe_pass(study: &RankedStudy<'_>) -> String {
    let judgements = judgements(study);
    let mut judged = Vec::new();
    let mut left_out = Vec::new();
    for (index, metric) in study.table.plan.metrics.iter().enumerate() {
        if judgements.iter().any(|(_, judgement)| judgement.metric == index) {
            judged.push(metric.name.as_str());
        } else if !study.table.has_default_metrics() {
            left_out.push(metric.name.as_str());
        }
    }
    let (Ranking { group, replications, .. }, _) = judgements[0];
    let mut text = format!(
        "in {}, nothing is clearly worse than {} in {}",
        pluralise(*replications as u64, "replication", "replications"),
        study.name(group, group.baseline),
        join_with_and(&judged)
    );
    if !left_out.is_empty() {
        text += "; not judged, for lack of a value or a better direction: ";
        text += &left_out.join(", ");
    }
    text
}
