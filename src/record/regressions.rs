//! Holds each alternative of a study against its baseline, for `compare --fail-if-worse`.

use super::alternatives::{Alternative, Dimension, Group};
use super::metrics::Better;
use super::ranking::{Gap, RankedStudy, Ranking};

/// These metrics rank nothing, since a better policy may need more messages. A new version of the
/// same policy should not.
const MESSAGE_COUNTS: [&str; 3] = ["messages.lan", "messages.pstn", "heartbeats"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Standing {
    NotWorse,
    /// The difference is adverse, significant and not negligible.
    Worse,
    /// Only the baseline has a value.
    NoValue,
    /// A time is shorter than that of the baseline, but leaves out more faxes.
    CoversFewerFaxes,
}

/// How one alternative stands against the baseline of its group in one metric.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Judgement<'a> {
    pub(crate) group: &'a Group,
    pub(crate) member: Alternative,
    pub(crate) metric: usize,
    pub(crate) standing: Standing,
}

/// Judges the alternatives that the study is about, in each ranked or named metric that has a preferred
/// direction and a value for the baseline.
pub(crate) fn judge<'a>(study: &'a RankedStudy<'_>) -> Vec<Judgement<'a>> {
    let mut judgements = Vec::new();
    // A site is no worse for having more traffic.
    if study.subject == Dimension::Variation && !study.grouping.is_like_for_like {
        return judgements;
    }
    for metric in judged_metrics(study) {
        for ranking in study.rankings(study.subject) {
            let group = &ranking.group;
            if study.only_policy.is_some_and(|policy| policy != group.baseline.policy) {
                continue;
            }
            for &member in &group.members {
                if member != group.baseline
                    && !group.is_reference(member, study.table.plan)
                    && let Some(standing) = standing(study, ranking, member, metric)
                {
                    judgements.push(Judgement { group, member, metric, standing });
                }
            }
        }
    }
    judgements
}

/// Returns the metrics in which an alternative can be worse, most severe first.
fn judged_metrics(study: &RankedStudy<'_>) -> Vec<usize> {
    if study.table.has_default_metrics() {
        return study.ranking_metrics();
    }
    let mut metrics = study.table.directed_metrics();
    let all = 0..study.table.plan.metrics.len();
    metrics.extend(all.filter(|&metric| counts_messages(study, metric)));
    metrics
}

fn counts_messages(study: &RankedStudy<'_>, metric: usize) -> bool {
    MESSAGE_COUNTS.contains(&study.table.plan.metrics[metric].name.as_str())
}

fn standing(
    study: &RankedStudy<'_>,
    ranking: &Ranking,
    member: Alternative,
    metric: usize,
) -> Option<Standing> {
    study.table.get(ranking.group.baseline.at(metric)).mean?;
    let Some(&gap) = ranking.from_baseline.get(&(member, metric)) else {
        return Some(Standing::NoValue);
    };
    let better = if counts_messages(study, metric) { Some(Better::Less) } else { gap.better };
    let gap = Gap { better, ..gap };
    Some(if gap.is_clear() && gap.is_adverse() {
        Standing::Worse
    } else if better.is_none() && gap.difference.value < 0.0 {
        Standing::CoversFewerFaxes
    } else {
        Standing::NotWorse
    })
}
