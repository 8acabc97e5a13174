//! Words the result of `compare --fail-if-worse`.

use super::format;
use crate::record::ranking::RankedStudy;
use crate::record::regressions::{Judgement, Standing};

/// The most judgements that a message lists.
const MAX_LISTED: usize = 10;

/// Returns a line for each of the first `judgements`.
pub(crate) fn list(study: &RankedStudy<'_>, judgements: &[&Judgement<'_>]) -> String {
    let listed = judgements.iter().take(MAX_LISTED);
    let mut lines: Vec<_> = listed.map(|judgement| describe(study, judgement)).collect();
    if judgements.len() > MAX_LISTED {
        lines.push(format!("and {} more", judgements.len() - MAX_LISTED));
    }
    lines.join("\n       ")
}

fn describe(study: &RankedStudy<'_>, judgement: &Judgement<'_>) -> String {
    let Judgement { group, member, metric, standing } = *judgement;
    let (relation, reason) = match standing {
        Standing::NotWorse => ("is not clearly worse than", ""),
        Standing::Worse => ("is clearly worse than", ""),
        Standing::NoValue => ("cannot be compared with", ""),
        Standing::CoversFewerFaxes => ("cannot be compared with", ", but of fewer faxes"),
    };
    format!(
        "{} {relation} {}{} in {}: {} against {}{reason}",
        study.name(group, member),
        study.name(group, group.baseline),
        study.condition(group),
        study.table.plan.metrics[metric].name,
        study.format_mean(member.at(metric)),
        study.format_mean(group.baseline.at(metric)),
    )
}

/// Says what a study without a regression was held against. There must be `judgements`.
pub(crate) fn describe_pass(study: &RankedStudy<'_>, judgements: &[Judgement<'_>]) -> String {
    let mut judged = Vec::new();
    let mut left_out = Vec::new();
    for (index, metric) in study.table.plan.metrics.iter().enumerate() {
        if judgements.iter().any(|judgement| judgement.metric == index) {
            judged.push(metric.name.clone());
        } else if !study.table.has_default_metrics() {
            left_out.push(metric.name.clone());
        }
    }
    let group = judgements[0].group;
    let baseline = study.name(group, group.baseline);
    let mut text =
        format!("nothing is clearly worse than {baseline} in {}", format::join_with_and(&judged));
    if !left_out.is_empty() {
        text += "; not judged, for lack of a value or a better direction: ";
        text += &left_out.join(", ");
    }
    text
}
