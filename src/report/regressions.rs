//! Words the result of `compare --fail-if-worse`.

use super::conclusion::advise_runs;
use crate::record::ranking::{Aspect, Judgement, RankedStudy, Ranking, Standing};
use crate::words::{join_with_and, pluralise};

/// The most judgements that a message lists.
const MAX_LISTED: usize = 10;

fn judgements<'s>(study: &'s RankedStudy<'_>) -> Vec<(&'s Ranking, &'s Judgement)> {
    let mut judgements = Vec::new();
    for ranking in study.asked_rankings() {
        judgements.extend(ranking.judgements.iter().map(|judgement| (ranking, judgement)));
    }
    judgements
}

/// Returns a line for each of the first judgements with this `standing`. There must be one.
pub(crate) fn list(study: &RankedStudy<'_>, standing: Standing) -> String {
    let mut listed = judgements(study);
    listed.retain(|(_, judgement)| judgement.standing == standing);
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
        let multiples: Option<Vec<_>> =
            listed.iter().map(|(_, judgement)| judgement.multiple_needed).collect();
        let multiple = multiples.and_then(|multiples| multiples.into_iter().max());
        lines.push(advise_runs(listed[0].0, multiple));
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
            .map(|side| study.format_mean(side.at(metric)))
            .join(" against "),
    };
    let is_coverage =
        contrast.is_some_and(|contrast| contrast.criterion.aspect == Aspect::Coverage);
    format!(
        "{} {relation} {}{} in {}: {}",
        study.name(group, member),
        study.name(group, group.baseline),
        study.condition(group),
        study.table.plan.metrics[metric].name,
        if is_coverage { format!("its time covers {values} of the faxes") } else { values },
    )
}

/// Says what a study without a regression was held against. The gate must have judged something.
pub(crate) fn describe_pass(study: &RankedStudy<'_>) -> String {
    let judgements = judgements(study);
    let mut judged = Vec::new();
    let mut left_out = Vec::new();
    for (index, metric) in study.table.plan.metrics.iter().enumerate() {
        if judgements.iter().any(|(_, judgement)| judgement.metric == index) {
            judged.push(metric.name.clone());
        } else if !study.table.has_default_metrics() {
            left_out.push(metric.name.clone());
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
