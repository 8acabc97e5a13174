//! The results of `faxsim compare` as JSON.

use serde::Serialize;

use super::{
    CensoringJson, Keyed, bounds, estimator_name, pretty_print, round_portably, verdict_name,
};
use crate::base::statistics::interval::DEFAULT_CONFIDENCE;
use crate::base::statistics::significance::Difference;
use crate::ranking::{Aspect, Contrast, CriterionValue, Gap, Place, RankedStudy, Ranking};
use crate::record::alternatives::{Alternative, Dimension};
use crate::record::conclusion::{Comparison, FindingIndex, FindingsTable};
use crate::record::file_changes::FileChanges;
use crate::record::metrics::{self, Better};
use crate::record::outage_means::{OutageFigure, OutageMeans};
use crate::record::study::{Finding, StudyMetric, StudyPlan};
use crate::report::comparison::partial_values_warning;

/// The output of `faxsim compare --json`. A study runs each variation of the scenario under each policy.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct StudyJson<'a> {
    /// The revision of the model that made the runs.
    revision: u32,
    /// The policy from which differences are taken.
    baseline: &'a str,
    /// The confidence of the intervals.
    level: f64,
    /// The number of differences for which that confidence holds jointly.
    comparisons: usize,
    /// Every mean, and its difference from the baseline.
    found: Vec<FindingJson<'a>>,
    /// With several variations, the difference of each from the first.
    #[serde(skip_serializing_if = "Option::is_none")]
    variation_differences: Option<Vec<GapJson<'a>>>,
    findings: ConclusionJson<'a>,
    /// One for each condition under which the alternatives are ranked.
    rankings: Vec<RankingJson<'a>>,
    /// The account of each alternative that has an outage in some run.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    outages: Vec<OutagesJson<'a>>,
    /// The warm-up, if the command gave or estimated one.
    #[serde(skip_serializing_if = "Option::is_none")]
    warm_up_s: Option<f64>,
    /// One for each file after the first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    file_changes: Vec<&'a FileChanges>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct AlternativeJson<'a> {
    variation: &'a str,
    policy: &'a str,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct FindingJson<'a> {
    #[serde(flatten)]
    alternative: AlternativeJson<'a>,
    metric: &'a str,
    unit: &'static str,
    /// `pooled` or `mean of runs`.
    estimator: &'static str,
    /// The runs with a value.
    replications: usize,
    mean: Option<f64>,
    interval: Option<[f64; 2]>,
    difference: Option<DifferenceJson>,
    /// The correlation with the runs of the baseline.
    correlation: Option<f64>,
    /// The value that queueing theory gives, where a formula applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    exact: Option<f64>,
    /// The fraction of its faxes that the mean leaves out, if it is over 0.05.
    #[serde(skip_serializing_if = "Option::is_none")]
    left_out: Option<f64>,
    #[serde(flatten)]
    censoring: CensoringJson,
}

/// The outages of one alternative.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct OutagesJson<'a> {
    #[serde(flatten)]
    alternative: AlternativeJson<'a>,
    replications: usize,
    /// The number of outages in all runs, on which the times rest.
    outages: usize,
    /// `recovery_time`, its flags and the `outage` metrics, by their names.
    metrics: Keyed<OutageMeanJson>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct OutageMeanJson {
    /// The runs with a value: all for a count, and for a time those with an outage in which it came.
    replications: usize,
    mean: Option<f64>,
    interval: Option<[f64; 2]>,
    #[serde(flatten)]
    censoring: CensoringJson,
}

/// A paired difference.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct DifferenceJson {
    mean: Option<f64>,
    interval: Option<[f64; 2]>,
    /// `better`, `worse` or `not told apart`; for a metric without a preferred direction, `more` or `less`.
    verdict: &'static str,
}

/// The difference between two alternatives. In a ranking, it is that of the judged values, and each end of its
/// interval is a one-sided bound.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct GapJson<'a> {
    #[serde(flatten)]
    alternative: AlternativeJson<'a>,
    metric: &'a str,
    against: AlternativeJson<'a>,
    difference: DifferenceJson,
    /// Whether it is too small to matter.
    negligible: bool,
    /// Whether the value is the share of the faxes that the metric's time covers.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    coverage: bool,
    /// Whether a peak hour gave a value.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    peak_hour: bool,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ConclusionJson<'a> {
    worst_variation: &'a str,
    near_worst: Vec<&'a str>,
    /// The worst mean of each outcome.
    worst: Vec<MeanJson<'a>>,
    comparison: Option<ComparisonJson<'a>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct MeanJson<'a> {
    #[serde(flatten)]
    alternative: AlternativeJson<'a>,
    metric: &'a str,
    mean: Option<f64>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "result", rename_all = "snake_case")]
enum ComparisonJson<'a> {
    Better { best: MeanJson<'a>, worse: Vec<MeanJson<'a>> },
    Different { differences: Vec<MeanJson<'a>> },
    NotSignificant,
    Identical,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct RankingJson<'a> {
    /// The alternatives that no other significantly beats.
    best: Vec<AlternativeJson<'a>>,
    /// Each other alternative, against the nearest one that significantly beats it.
    behind: Vec<GapJson<'a>>,
    delivers_fewer: Option<ShortfallJson<'a>>,
    /// The metrics in which the winner is worse.
    trade_offs: Vec<GapJson<'a>>,
    /// The differences that could overturn a win over one of the best. Empty if the result is decided.
    undecided: Vec<GapJson<'a>>,
    /// All ranked alternatives, from the best down.
    places: Vec<PlaceJson<'a>>,
    replications: usize,
}

/// A leader that delivers fewer faxes than another alternative.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct ShortfallJson<'a> {
    leader: AlternativeJson<'a>,
    against: AlternativeJson<'a>,
    fraction: f64,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct PlaceJson<'a> {
    #[serde(flatten)]
    alternative: AlternativeJson<'a>,
    place: usize,
    /// Why it is behind the previous one, or null if by nothing that matters.
    reason: Option<GapJson<'a>>,
    /// Whether that step is certain.
    sure: bool,
    targets: Vec<JudgedTargetJson<'a>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct JudgedTargetJson<'a> {
    metric: &'a str,
    mean: Option<f64>,
    /// Whether the mean is that of a peak hour.
    peak_hour: bool,
    met: bool,
}

pub(crate) fn render(
    revision: u32,
    study: &RankedStudy<'_>,
    changes: &[FileChanges],
    warnings: &[String],
) -> String {
    let table = study.table;
    let plan = study.table.plan;
    let by_variation = study.rankings(Dimension::Variation).iter();
    let gaps = by_variation.flat_map(|ranking| ranking.from_baseline.values());
    let rankings = study.rankings(study.subject).iter();
    let outages = study.context.outages.iter();
    pretty_print(&StudyJson {
        revision,
        baseline: plan.baseline(),
        level: DEFAULT_CONFIDENCE,
        comparisons: plan.comparisons(),
        found: table.findings.iter().map(|finding| finding_json(study, finding)).collect(),
        variation_differences: (plan.variations.len() > 1)
            .then(|| gaps.map(|gap| gap_json(plan, gap)).collect()),
        findings: conclusion_json(study),
        rankings: rankings.map(|ranking| ranking_json(study, ranking)).collect(),
        outages: outages.map(|(&member, means)| outages_json(plan, member, means)).collect(),
        warm_up_s: plan.warm_up().map(crate::base::units::Span::as_secs_f64),
        file_changes: changes.iter().collect(),
        warnings: warnings.iter().cloned().chain(partial_values_warning(table)).collect(),
    })
}

fn alternative_json(plan: &StudyPlan, alternative: Alternative) -> AlternativeJson<'_> {
    let Alternative { variation, policy } = alternative;
    AlternativeJson {
        variation: &plan.variations[variation].name,
        policy: plan.policy(variation, policy),
    }
}

fn finding_json<'a>(study: &RankedStudy<'a>, finding: &Finding) -> FindingJson<'a> {
    let Finding { at, mean, difference, correlation } = *finding;
    let [variation, policy, metric] = at;
    let plan = study.table.plan;
    let StudyMetric { name, exact, .. } = &plan.metrics[metric];
    FindingJson {
        alternative: alternative_json(plan, Alternative { variation, policy }),
        metric: name,
        unit: metrics::unit_name(name),
        estimator: estimator_name(name),
        replications: mean.map_or(0, |mean| mean.count),
        mean: mean.map(|mean| round_portably(mean.value)),
        interval: bounds(mean.and_then(|mean| mean.interval)),
        difference: difference.map(|difference| difference_json(difference, study.better(at))),
        correlation: correlation.map(|it| round_portably(it.value)),
        exact: exact.as_ref().and_then(|exact| exact.values[variation]).map(round_portably),
        left_out: study.table.left_out(at).map(round_portably),
        censoring: study.censoring(at).into(),
    }
}

fn outages_json<'a>(
    plan: &'a StudyPlan,
    alternative: Alternative,
    means: &OutageMeans,
) -> OutagesJson<'a> {
    let mut metrics = Vec::new();
    for figure in OutageFigure::ALL {
        let mean = means.get(figure);
        let json = OutageMeanJson {
            replications: mean.map_or(0, |mean| mean.count),
            mean: mean.map(|mean| round_portably(mean.value)),
            interval: bounds(mean.and_then(|mean| mean.interval)),
            censoring: means.censoring(figure.metric()).into(),
        };
        metrics.push((figure.metric(), json));
    }
    OutagesJson {
        alternative: alternative_json(plan, alternative),
        replications: means.runs,
        outages: means.total(OutageFigure::Outages),
        metrics: metrics.into_iter().collect(),
    }
}

pub(crate) fn difference_json(difference: Difference, better: Option<Better>) -> DifferenceJson {
    DifferenceJson {
        mean: Some(round_portably(difference.value)),
        interval: bounds(difference.interval),
        verdict: verdict_name(difference.verdict, better),
    }
}

fn gap_json<'a>(plan: &'a StudyPlan, gap: &Gap) -> GapJson<'a> {
    GapJson {
        alternative: alternative_json(plan, gap.own),
        metric: &plan.metrics[gap.metric].name,
        against: alternative_json(plan, gap.other),
        difference: difference_json(gap.difference, gap.better),
        negligible: gap.is_negligible,
        coverage: false,
        peak_hour: false,
    }
}

fn contrast_json<'a>(plan: &'a StudyPlan, contrast: &Contrast) -> GapJson<'a> {
    let Contrast { own, other, criterion, values, difference } = *contrast;
    let is_negligible = contrast.is_negligible();
    let better = Some(criterion.better);
    let gap = Gap { own, other, metric: criterion.metric, difference, is_negligible, better };
    GapJson {
        coverage: criterion.aspect == Aspect::Coverage,
        peak_hour: values.iter().any(|value| value.is_of_peak_hour),
        ..gap_json(plan, &gap)
    }
}

fn mean_json(table: FindingsTable<'_>, at: FindingIndex) -> MeanJson<'_> {
    let [variation, policy, metric] = at;
    MeanJson {
        alternative: alternative_json(table.plan, Alternative { variation, policy }),
        metric: &table.plan.metrics[metric].name,
        mean: table.get(at).mean.map(|mean| round_portably(mean.value)),
    }
}

fn conclusion_json<'a>(study: &RankedStudy<'a>) -> ConclusionJson<'a> {
    let table = study.table;
    let conclusion = &study.conclusion;
    let means = |indices: &[FindingIndex]| indices.iter().map(|&at| mean_json(table, at)).collect();
    let name = |variation: &usize| table.plan.variations[*variation].name.as_str();
    ConclusionJson {
        worst_variation: name(&conclusion.worst_variation),
        near_worst: conclusion.near_worst.iter().map(name).collect(),
        worst: means(&conclusion.worst_findings),
        comparison: conclusion.comparison.as_ref().map(|comparison| match comparison {
            Comparison::Better { at, worse } => {
                ComparisonJson::Better { best: mean_json(table, *at), worse: means(worse) }
            }
            Comparison::Different(indices) => {
                ComparisonJson::Different { differences: means(indices) }
            }
            Comparison::NotSignificant => ComparisonJson::NotSignificant,
            Comparison::Identical => ComparisonJson::Identical,
        }),
    }
}

fn target_json<'a>(plan: &'a StudyPlan, value: &CriterionValue) -> JudgedTargetJson<'a> {
    JudgedTargetJson {
        metric: &plan.metrics[value.criterion.metric].name,
        mean: Some(round_portably(value.mean.value)),
        peak_hour: value.is_of_peak_hour,
        met: value.is_met(),
    }
}

fn place_json<'a>(study: &RankedStudy<'a>, place: &Place) -> PlaceJson<'a> {
    let plan = study.table.plan;
    PlaceJson {
        alternative: alternative_json(plan, place.member),
        place: place.number,
        reason: place.step.map(|win| contrast_json(plan, &win.reason)),
        sure: place.step.is_some_and(|win| win.doubt.is_none()),
        targets: study.target_values(place.member).map(|value| target_json(plan, value)).collect(),
    }
}

fn ranking_json<'a>(study: &RankedStudy<'a>, ranking: &Ranking) -> RankingJson<'a> {
    let plan = study.table.plan;
    let doubts = ranking.open_contests.iter().filter_map(|win| win.doubt);
    RankingJson {
        best: ranking.leaders.iter().map(|&member| alternative_json(plan, member)).collect(),
        behind: ranking.behind.iter().map(|win| contrast_json(plan, &win.reason)).collect(),
        delivers_fewer: ranking.shortfall.map(|shortfall| ShortfallJson {
            leader: alternative_json(plan, shortfall.leader),
            against: alternative_json(plan, shortfall.other),
            fraction: round_portably(shortfall.amount),
        }),
        trade_offs: ranking
            .trade_offs
            .iter()
            .map(|contrast| contrast_json(plan, contrast))
            .collect(),
        undecided: doubts.map(|doubt| contrast_json(plan, &doubt.contrast)).collect(),
        places: ranking.places.iter().map(|place| place_json(study, place)).collect(),
        replications: ranking.replications,
    }
}
