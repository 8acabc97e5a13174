//! The findings of `faxsim compare`.

use serde_json::{Value as Json, json};

use super::{ends, printed, rounded, verdict_name};
use crate::record::conclusion::{Comparison, Conclusion, FindingIndex, FindingsTable};
use crate::record::study::{Finding, StudyMetric, StudyPlan};
use crate::statistics::interval::DEFAULT_CONFIDENCE;
use crate::statistics::significance::Difference;

/// Every mean and difference, of runs that were made with this revision of the model.
pub(crate) fn table(revision: u32, plan: &StudyPlan, found: &[Finding]) -> String {
    printed(&document(revision, plan, found))
}

/// The same with the study's conclusion.
pub(crate) fn with_conclusion(revision: u32, plan: &StudyPlan, findings: &[Finding]) -> String {
    let table = FindingsTable { plan, findings };
    let Conclusion { worst, near_worst, variation, comparison } = Conclusion::new(table);
    let finding = |&at @ [variation, policy, metric]: &FindingIndex| {
        json!({
            "variation": plan.variations[variation].name,
            "rules": plan.rules[policy],
            "metric": plan.metrics[metric].name,
            "mean": table.get(at).mean.map(|mean| rounded(mean.value)),
        })
    };
    let list = |places: &[FindingIndex]| places.iter().map(finding).collect::<Json>();
    let comparison = comparison.map(|comparison| match comparison {
        Comparison::Better { at, worse } => {
            json!({ "result": "better", "best": finding(&at), "worse": list(&worse) })
        }
        Comparison::Different(places) => {
            json!({ "result": "different", "differences": list(&places) })
        }
        Comparison::NotSignificant(_) => json!({ "result": "not_significant" }),
        Comparison::Identical => json!({ "result": "identical" }),
    });
    let name = |variation: &usize| &plan.variations[*variation].name;
    let mut all = document(revision, plan, findings);
    all["findings"] = json!({
        "worst_variation": name(&variation),
        "near_worst": near_worst.iter().map(name).collect::<Vec<_>>(),
        "worst": list(&worst),
        "comparison": comparison,
    });
    printed(&all)
}

fn document(revision: u32, plan: &StudyPlan, found: &[Finding]) -> Json {
    let rows: Vec<_> = found
        .iter()
        .map(|&Finding { at: [variation, rules, metric], mean, difference, correlation }| {
            let StudyMetric { name, unit, better, .. } = &plan.metrics[metric];
            let difference = difference.map(|Difference { value, interval, verdict }| {
                json!({
                    "mean": rounded(value),
                    "interval": ends(interval),
                    "verdict": verdict_name(verdict, *better),
                })
            });
            json!({
                "variation": plan.variations[variation].name,
                "rules": plan.rules[rules],
                "metric": name,
                "unit": unit,
                "replications": mean.map_or(0, |mean| mean.count),
                "mean": mean.map(|mean| rounded(mean.value)),
                "interval": mean.map_or(Json::Null, |mean| ends(mean.interval)),
                "difference": difference,
                "correlation": correlation.map(|it| rounded(it.value)),
            })
        })
        .collect();
    json!({
        "revision": revision,
        "baseline": plan.baseline(),
        "level": DEFAULT_CONFIDENCE,
        "comparisons": plan.comparisons(),
        "found": rows,
    })
}
