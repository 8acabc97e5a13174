//! Words the result of `compare --fail-if-worse`.

use super::measures::Measure;
use super::verdict::{advise_runs, answer};
use crate::base::ordering::StableSort as _;
use crate::base::words::{join_with_and, pluralise};
use crate::ranking::{Aspect, Judgement, RankedStudy, Ranking, Standing};
use crate::record::metrics::DELIVERED_SHARE;
use crate::report::model::{Cell, Report, Table, Tone, Unit};

/// The most rows of a table, and the most judgements that a message lists.
const MAX_LISTED: usize = 16;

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

fn measure_of(judgement: &Judgement) -> Measure {
    judgement
        .contrast
        .map_or(Measure::mean(judgement.metric), |contrast| Measure::of(contrast.criterion))
}

const fn word(standing: Standing) -> (&'static str, Tone) {
    match standing {
        Standing::NotWorse => ("PASS", Tone::Good),
        Standing::Undecided => ("UNDECIDED", Tone::Doubtful),
        Standing::Incomparable => ("NOT JUDGED", Tone::Doubtful),
        Standing::Worse => ("FAIL", Tone::Bad),
    }
}

/// Returns a report that has only the verdict and the next step of a gate with this `standing`.
pub(super) fn verdict(study: &RankedStudy<'_>, standing: Standing) -> Report {
    let listed = with_standing(study, standing);
    let (Ranking { group, .. }, judgement) =
        *listed.iter().find(|(_, own)| !is_minor(study, own)).unwrap_or(&listed[0]);
    let (word, tone) = word(standing);
    let measure = measure_of(judgement);
    let result = if standing == Standing::NotWorse {
        format!("nothing is clearly worse than {}", study.name(group, group.baseline))
    } else {
        format!(
            "{} {}, against {} {}{}",
            study.describe_value(judgement.member, measure),
            study.under(group, judgement.member),
            study.format_value(group.baseline, measure),
            study.under(group, group.baseline),
            study.condition(group)
        )
    };
    let next_step = (standing == Standing::Undecided).then(|| advice(study, &listed));
    Report { tone, ..answer(format!("{word}: {result}."), next_step) }
}

/// Returns whether `judgement` only supports another: what a time covers, whether it ever comes, or the share delivered.
/// So does the load balance of one server.
fn is_minor(study: &RankedStudy<'_>, judgement: &Judgement) -> bool {
    let table = study.table;
    is_of_coverage(judgement)
        || study.context.has_one_server && table.is_load_balance(judgement.metric)
        || table.has_default_metrics() && table.position(DELIVERED_SHARE) == Some(judgement.metric)
        || table.is_default_of_failover(judgement.metric)
            && study.unit(measure_of(judgement)) != Unit::Seconds
}

/// Lists what was judged. Of several alternatives, it lists only what did not pass, and returns `None` if all did.
pub(super) fn table(study: &RankedStudy<'_>) -> Option<Table> {
    let mut listed = judgements(study);
    let &(Ranking { group, .. }, first) = listed.first()?;
    let is_pair = listed.iter().all(|(_, judgement)| judgement.member == first.member);
    listed
        .retain(|(_, own)| own.standing != Standing::NotWorse || is_pair && !is_minor(study, own));
    listed.first()?;
    let sides = if is_pair {
        [group.baseline, first.member].map(|side| study.name(group, side))
    } else {
        ["baseline", "value"].map(str::to_owned)
    };
    let mut table =
        Table { text_columns: vec![1], ..Table::new(["", "", &sides[0], &sides[1], "difference"]) };
    table.optional_columns = 1;
    let mut subject = None;
    for (ranking @ Ranking { group, .. }, judgement) in listed {
        let Judgement { member, standing, .. } = *judgement;
        if !is_pair && subject.replace(member) != Some(member) {
            table.push_title(study.name(group, member) + &study.condition(group));
        }
        let measure = measure_of(judgement);
        let (word, tone) = word(standing);
        let difference = ranking.difference(member, measure);
        table.push([
            Cell::new(if standing == Standing::NotWorse { "ok" } else { word }, tone),
            study.label(measure).into(),
            study.format_value(group.baseline, measure).into(),
            study.format_value(member, measure).into(),
            difference.map_or_default(|own| {
                study.format_difference([member, group.baseline], measure, own).into()
            }),
        ]);
    }
    if !is_pair {
        table.truncate(MAX_LISTED);
    }
    let left_out = unjudged_metrics(study);
    table
        .notes
        .extend((!left_out.is_empty()).then(|| format!("not judged: {}", left_out.join(", "))));
    Some(table)
}

/// Returns the metrics that the user has named, and that lack a value or a better direction.
fn unjudged_metrics<'s>(study: &'s RankedStudy<'_>) -> Vec<&'s str> {
    if study.table.has_default_metrics() {
        return Vec::new();
    }
    let judgements = judgements(study);
    let metrics = study.table.plan.metrics.iter().enumerate();
    let unjudged = metrics
        .filter(|(index, _)| judgements.iter().all(|(_, judgement)| judgement.metric != *index));
    unjudged.map(|(_, metric)| metric.name.as_str()).collect()
}

/// Says how many runs may decide the `undecided` judgements.
fn advice(study: &RankedStudy<'_>, undecided: &[(&Ranking, &Judgement)]) -> String {
    let multiples: Option<Vec<_>> =
        undecided.iter().map(|(_, judgement)| judgement.multiple_needed).collect();
    advise_runs(study, undecided[0].0, multiples.and_then(|multiples| multiples.into_iter().max()))
}

/// Returns a line for each of the first judgements with this `standing`, for output that has no table. There must be one.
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
    let Judgement { member, metric, standing, .. } = *judgement;
    let group = &ranking.group;
    let relation = match standing {
        Standing::NotWorse => "is not clearly worse than",
        Standing::Undecided => "may be worse than",
        Standing::Incomparable => "cannot be compared with",
        Standing::Worse => "is clearly worse than",
    };
    let values = [member, group.baseline]
        .map(|side| study.format_value(side, measure_of(judgement)))
        .join(" against ");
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
    let left_out = unjudged_metrics(study);
    for (index, metric) in study.table.plan.metrics.iter().enumerate() {
        if judgements.iter().any(|(_, judgement)| judgement.metric == index) {
            judged.push(metric.name.as_str());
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
