//! The part of a manifest that describes a study of `faxsim compare`. With the runs, it gives all results, even if the
//! scenario can no longer be loaded.

use serde::{Deserialize, Serialize};

use crate::record::alternatives::Focus;
use crate::record::file_changes::FileChanges;
use crate::record::metrics;
use crate::record::study::{ExactValues, StudyMetric, StudyPlan, Variation};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedComparison {
    /// The scenario's title.
    pub(crate) title: String,
    policies: Vec<String>,
    /// The policy that the others are compared with.
    baseline: String,
    metrics: Vec<MetricEntry>,
    variations: Vec<VariationEntry>,
    /// Replications of each variation, with any that an undecided study got, or the maximum if `precision` is set.
    pub(crate) replications: u32,
    /// The value of `--precision`.
    pub(crate) precision: Option<String>,
    /// The number of batches into which each run is split.
    batches: u32,
    /// The sentences that accompany the results.
    #[serde(default)]
    pub(crate) warnings: Vec<String>,
    #[serde(default)]
    pub(crate) file_changes: Vec<FileChanges>,
    #[serde(default)]
    pub(crate) focus: Focus,
    /// The key of the runs of each variation under each policy, with the policy varying fastest.
    #[serde(default)]
    pub(crate) cases: Vec<String>,
    /// For `--against`: the hash of each case, apart from its protocol and that protocol's settings.
    #[serde(default)]
    pub(crate) sites: Vec<String>,
    /// The names of the values of each run. They are more than the `metrics`, so that a later command can ask for others.
    ///
    /// `weight:METRIC` is the denominator of a pooled metric, or the histogram of a percentile. `peak1:METRIC`,
    /// `peak2:METRIC` and so on are a target in the peak hours of its variation.
    #[serde(default)]
    pub(crate) columns: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct MetricEntry {
    name: String,
    unit: String,
    /// The analytic result, if there is one: the formula's name and its value for each variation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    exact: Option<(String, Vec<Option<f64>>)>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct VariationEntry {
    name: String,
    /// The overrides that define the variation, as arguments of `--set`.
    set: Vec<String>,
}

impl SavedComparison {
    pub(crate) fn new(title: &str, plan: &StudyPlan, replications: u32) -> Self {
        let metrics = plan.metrics.iter().map(|metric| MetricEntry {
            name: metric.name.clone(),
            unit: metric.unit.to_owned(),
            exact: metric.exact.clone().map(|ExactValues { formula, values }| (formula, values)),
        });
        let variations = plan.variations.iter().map(|variation| VariationEntry {
            name: variation.name.clone(),
            set: variation.set.clone(),
        });
        Self {
            title: title.to_owned(),
            policies: plan.policies.clone(),
            baseline: plan.baseline().to_owned(),
            metrics: metrics.collect(),
            variations: variations.collect(),
            replications,
            precision: None,
            batches: plan.batches,
            warnings: Vec::new(),
            file_changes: Vec::new(),
            focus: Focus::default(),
            cases: Vec::new(),
            sites: Vec::new(),
            columns: Vec::new(),
        }
    }

    pub(crate) fn metric_names(&self) -> impl Iterator<Item = &str> {
        self.metrics.iter().map(|metric| metric.name.as_str())
    }

    /// Names the first difference from `saved` in the alternatives or the batches.
    pub(super) fn difference_from(&self, saved: &Self) -> Option<&'static str> {
        if self.policies != saved.policies {
            Some("different policies")
        } else if self.variations != saved.variations {
            Some("different variations")
        } else if self.batches != saved.batches {
            Some("a different number of batches")
        } else {
            None
        }
    }

    /// Returns the study's plan, or `None` if a unit or the baseline is unknown.
    pub(crate) fn plan(&self) -> Option<StudyPlan> {
        let mut study_metrics = Vec::new();
        for MetricEntry { name, unit, exact } in &self.metrics {
            study_metrics.push(StudyMetric {
                name: name.clone(),
                unit: metrics::all().find(|known| known.unit == unit)?.unit,
                better: metrics::better(name),
                exact: exact.clone().map(|(formula, values)| ExactValues { formula, values }),
            });
        }
        let variations = self
            .variations
            .iter()
            .map(|VariationEntry { name, set }| Variation { name: name.clone(), set: set.clone() });
        Some(StudyPlan {
            variations: variations.collect(),
            policies: self.policies.clone(),
            baseline: self.policies.iter().position(|policy| *policy == self.baseline)?,
            metrics: study_metrics,
            batches: self.batches,
        })
    }
}
