//! Renders the results of `faxsim compare` as JSON.
//!
//! A study runs each variation (a set of overrides to the scenario file) under each policy. A
//! finding is the result for one metric in one variation under one policy. The policies are listed
//! in `plan.policies`.

use serde_json::{Value as Json, json};

use super::{
    estimator_name, interval_json, pretty_print, round_portably, verdict_name, with_warnings,
};
use crate::record::alternatives::{Alternative, Dimension};
use crate::record::conclusion::{Comparison, Conclusion, FindingIndex, FindingsTable};
use crate::record::file_changes::FileChanges;
use crate::record::metrics::Better;
use crate::record::ranking::{Aspect, Contrast, CriterionValue, Gap, Place, RankedStudy, Ranking};
use crate::record::study::{Finding, StudyMetric, StudyPlan};
use crate::report::comparison::partial_values_warning;
use crate::statistics::interval::DEFAULT_CONFIDENCE;
use crate::statistics::significance::Difference;

/// Renders every mean, every difference from the baseline policy, and the differences between
/// variations. `revision` is the model revision that produced the runs.
pub(crate) fn render(revision: u32, study: &RankedStudy<'_>, warnings: &[String]) -> String {
    pretty_print(&with_variation_differences(revision, study, warnings))
}

fn with_variation_differences(revision: u32, study: &RankedStudy<'_>, warnings: &[String]) -> Json {
    let plan = study.table.plan;
    let mut document = build_document(revision, study.table, &|at| study.better(at), warnings);
    if plan.variations.len() > 1 {
        let gaps = study
            .rankings(Dimension::Variation)
            .iter()
            .flat_map(|ranking| ranking.from_baseline.values());
        document["variation_differences"] = gaps.map(|gap| gap_json(plan, gap)).collect();
    }
    document
}

fn alternative_json(plan: &StudyPlan, Alternative { variation, policy }: Alternative) -> Json {
    json!({ "variation": plan.variations[variation].name, "policy": plan.policy(variation, policy) })
}

fn gap_json(plan: &StudyPlan, gap: &Gap) -> Json {
    let (mut object, metric) = (alternative_json(plan, gap.own), &plan.metrics[gap.metric]);
    object["metric"] = json!(metric.name);
    object["against"] = alternative_json(plan, gap.other);
    object["difference"] = difference_json(gap.difference, gap.better);
    object["negligible"] = json!(gap.is_negligible);
    object
}

pub(crate) fn difference_json(difference: Difference, better: Option<Better>) -> Json {
    json!({
        "mean": round_portably(difference.value),
        "interval": interval_json(difference.interval),
        "verdict": verdict_name(difference.verdict, better),
    })
}

/// Has the fields of [`gap_json`], for the values that the ranking judges.
fn contrast_json(plan: &StudyPlan, contrast: &Contrast) -> Json {
    let Contrast { own, other, criterion, values, difference } = *contrast;
    let is_negligible = contrast.is_negligible();
    let better = Some(criterion.better);
    let gap = Gap { own, other, metric: criterion.metric, difference, is_negligible, better };
    let mut object = gap_json(plan, &gap);
    if criterion.aspect == Aspect::Coverage {
        object["coverage"] = json!(true);
    }
    if values.iter().any(|value| value.is_of_peak_hour) {
        object["peak_hour"] = json!(true);
    }
    object
}

fn target_json(plan: &StudyPlan, value: &CriterionValue) -> Json {
    json!({
        "metric": plan.metrics[value.criterion.metric].name,
        "mean": round_portably(value.mean.value),
        "peak_hour": value.is_of_peak_hour,
        "met": value.is_met(),
    })
}

fn place_json(study: &RankedStudy<'_>, place: &Place) -> Json {
    let plan = study.table.plan;
    let mut object = alternative_json(plan, place.member);
    object["place"] = json!(place.number);
    object["reason"] = json!(place.step.map(|win| contrast_json(plan, &win.reason)));
    object["sure"] = json!(place.step.is_some_and(|win| win.doubt.is_none()));
    let targets = study.target_values(place.member);
    object["targets"] = targets.map(|value| target_json(plan, value)).collect();
    object
}

fn ranking_json(study: &RankedStudy<'_>, ranking: &Ranking) -> Json {
    let plan = study.table.plan;
    let doubts = ranking.open_contests.iter().filter_map(|win| win.doubt);
    json!({
        "best": ranking.leaders.iter().map(|&member| alternative_json(plan, member)).collect::<Json>(),
        "behind": ranking.behind.iter().map(|win| contrast_json(plan, &win.reason)).collect::<Json>(),
        "delivers_fewer": ranking.shortfall.map(|shortfall| json!({
            "leader": alternative_json(plan, shortfall.leader),
            "against": alternative_json(plan, shortfall.other),
            "fraction": round_portably(shortfall.amount),
        })),
        "trade_offs": ranking.trade_offs.iter().map(|contrast| contrast_json(plan, contrast)).collect::<Json>(),
        "undecided": doubts.map(|doubt| contrast_json(plan, &doubt.contrast)).collect::<Json>(),
        "places": ranking.places.iter().map(|place| place_json(study, place)).collect::<Json>(),
        "replications": ranking.replications,
    })
}

/// Like [`render`], but adds the study's conclusion. Despite its name, the key `findings` holds the
/// conclusion; the findings themselves are under `found`.
pub(crate) fn render_with_conclusion(
    revision: u32,
    study: &RankedStudy<'_>,
    changes: &[FileChanges],
    warnings: &[String],
) -> String {
    let (table, plan) = (study.table, study.table.plan);
    let Conclusion { worst_findings, near_worst, worst_variation, comparison } =
        study.conclusion.clone();
    let finding_json = |&at @ [variation, policy, metric]: &FindingIndex| {
        json!({
            "variation": plan.variations[variation].name,
            "policy": plan.policy(variation, policy),
            "metric": plan.metrics[metric].name,
            "mean": table.get(at).mean.map(|mean| round_portably(mean.value)),
        })
    };
    let findings_to_json =
        |indices: &[FindingIndex]| indices.iter().map(finding_json).collect::<Json>();
    let comparison = comparison.map(|comparison| match comparison {
        Comparison::Better { at, worse } => {
            json!({ "result": "better", "best": finding_json(&at), "worse": findings_to_json(&worse) })
        }
        Comparison::Different(indices) => {
            json!({ "result": "different", "differences": findings_to_json(&indices) })
        }
        Comparison::NotSignificant => json!({ "result": "not_significant" }),
        Comparison::Identical => json!({ "result": "identical" }),
    });
    let variation_name = |variation: &usize| &plan.variations[*variation].name;
    let mut object = with_variation_differences(revision, study, warnings);
    object["findings"] = json!({
        "worst_variation": variation_name(&worst_variation),
        "near_worst": near_worst.iter().map(variation_name).collect::<Vec<_>>(),
        "worst": findings_to_json(&worst_findings),
        "comparison": comparison,
    });
    object["rankings"] =
        study.rankings(study.subject).iter().map(|ranking| ranking_json(study, ranking)).collect();
    if let Some(warm_up) = plan.warm_up() {
        object["warm_up_s"] = json!(warm_up.as_secs_f64());
    }
    if !changes.is_empty() {
        object["file_changes"] = json!(changes);
    }
    pretty_print(&object)
}

/// Builds the JSON object without the conclusion. The key `found` holds one row per finding. `better`
/// returns the preferred direction of a finding's difference.
fn build_document(
    revision: u32,
    table: FindingsTable<'_>,
    better: &dyn Fn(FindingIndex) -> Option<Better>,
    warnings: &[String],
) -> Json {
    let FindingsTable { plan, findings, .. } = table;
    let rows: Vec<_> = findings
        .iter()
        .map(|&Finding { at, mean, difference, correlation }| {
            let [variation, policy, metric] = at;
            let StudyMetric { name, unit, .. } = &plan.metrics[metric];
            let difference = difference.map(|difference| difference_json(difference, better(at)));
            let mut row = json!({
                "variation": plan.variations[variation].name,
                "policy": plan.policy(variation, policy),
                "metric": name,
                "unit": unit,
                "estimator": estimator_name(name),
                "replications": mean.map_or(0, |mean| mean.count),
                "mean": mean.map(|mean| round_portably(mean.value)),
                "interval": mean.map_or(Json::Null, |mean| interval_json(mean.interval)),
                "difference": difference,
                "correlation": correlation.map(|it| round_portably(it.value)),
            });
            if let Some(fraction) = table.left_out(at) {
                row["left_out"] = json!(round_portably(fraction));
            }
            row
        })
        .collect();
    let document = json!({
        "revision": revision,
        "baseline": plan.baseline(),
        "level": DEFAULT_CONFIDENCE,
        "comparisons": plan.comparisons(),
        "found": rows,
    });
    let mut warnings = warnings.to_vec();
    warnings.extend(partial_values_warning(table));
    with_warnings(document, &warnings)
}
