//! The plan and the findings of a study, as plain data. A study compares policies over replicated
//! runs of one or more variations of a scenario. A finding is the result for one metric in one
//! variation under one policy. This module does not depend on how runs are executed.

use super::metrics::Better;
use super::run_row::RunRow;
pub(crate) use super::variation::Variation;
use crate::base::statistics::autocorrelation::Correlation;
pub use crate::base::statistics::interval::{Interval, MeanEstimate};
pub use crate::base::statistics::significance::{Difference, PairedVerdict};
use crate::base::units::Span;

/// Starts the name and the first override of each variation in a study of several files.
pub(crate) const FILE_PREFIX: &str = "file=";

/// Ends the name of a policy whose runs another version has saved.
pub(crate) const SAVED_SUFFIX: &str = " (saved)";

/// The policies of a study that compares each of several policies with its saved version.
pub(crate) const SAVED_AND_CURRENT: [&str; 2] = ["saved", "current"];

/// The variations, policies and metrics that a study compares.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct StudyPlan {
    /// The variations.
    pub variations: Vec<Variation>,
    /// The names of the policies.
    pub policies: Vec<String>,
    /// The index in `policies` of the baseline policy, with which the others are compared.
    pub baseline: usize,
    /// The metrics to compare.
    pub metrics: Vec<StudyMetric>,
    /// The number of consecutive periods into which each run is divided for the method of batch
    /// means; 1 if runs are measured as a whole.
    pub batches: u32,
}

/// A metric that a study compares.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct StudyMetric {
    /// The metric's name.
    pub name: String,
    /// The metric's unit.
    pub unit: &'static str,
    /// Whether lower or higher values are better, if either is.
    pub better: Option<Better>,
    /// The exact values from theory, if known.
    pub exact: Option<ExactValues>,
}

/// The exact values of a metric according to theory.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ExactValues {
    /// The formula that gives the values.
    pub formula: String,
    /// The value in each variation, where the formula applies.
    pub values: Vec<Option<f64>>,
}

impl StudyPlan {
    /// Returns whether the first policy stands for the runs of another study, as with `--against`.
    pub(crate) fn has_saved_baseline(&self) -> bool {
        self.policies == SAVED_AND_CURRENT || self.policies[0].ends_with(SAVED_SUFFIX)
    }

    /// Returns the key paths of the parameters that the study varies, or an empty list if the
    /// variations do not all vary the same ones.
    pub(crate) fn varied(&self) -> Vec<&str> {
        let paths = |variation: &'_ Variation| {
            variation.varied().map(|(path, _)| path.to_owned()).collect::<Vec<_>>()
        };
        let Some(first) = self.variations.first() else { return Vec::new() };
        let all_same = self.variations.iter().all(|it| paths(it) == paths(first));
        if all_same { first.varied().map(|(path, _)| path).collect() } else { Vec::new() }
    }

    pub(crate) fn has_several_values(&self, key: &str) -> bool {
        let assignments = self.variations.iter().flat_map(Variation::varied);
        let mut values = assignments.filter(|(path, _)| *path == key).map(|(_, value)| value);
        let first = values.next();
        values.any(|value| Some(value) != first)
    }

    /// Returns the policy that a variation runs in place `policy`. A file may bring its own.
    pub(crate) fn policy(&self, variation: usize, policy: usize) -> &str {
        let variation = &self.variations[variation];
        let own = variation.set.iter().find_map(|option| option.strip_prefix("policy="));
        own.filter(|_| variation.file().is_some()).unwrap_or(&self.policies[policy])
    }

    /// Returns every policy that the study runs.
    pub(crate) fn policies(&self) -> Vec<&str> {
        let mut policies: Vec<_> = self.policies.iter().map(String::as_str).collect();
        for own in (0..self.variations.len()).map(|variation| self.policy(variation, 0)) {
            if !policies.contains(&own) {
                policies.push(own);
            }
        }
        policies
    }

    /// Returns the warm-up that the command gave to all variations, or estimated for them.
    pub(crate) fn warm_up(&self) -> Option<Span> {
        let own_warm_up = |variation: &Variation| {
            let text =
                variation.set.iter().rev().find_map(|option| option.strip_prefix("warm-up="))?;
            text.trim().trim_matches('"').parse::<Span>().ok()
        };
        let first = own_warm_up(self.variations.first()?)?;
        self.variations
            .iter()
            .all(|variation| own_warm_up(variation) == Some(first))
            .then_some(first)
    }

    pub(crate) fn compares_files(&self) -> bool {
        self.variations.iter().any(|variation| variation.file().is_some())
    }

    /// Returns the name of the baseline policy.
    pub(crate) fn baseline(&self) -> &str {
        &self.policies[self.baseline]
    }

    /// Returns the number of comparisons with the baseline: one for each combination of a metric, a
    /// variation and a policy other than the baseline.
    pub(crate) fn comparisons(&self) -> usize {
        self.variations.len() * (self.policies.len() - 1) * self.metrics.len()
    }
}

/// A single numeric quantity that a study sweeps.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SweepAxis {
    /// The quantity's path, as in `--set`.
    pub path: String,
    /// The suffix of the values: a space and a unit, or empty.
    pub unit: String,
    /// The value in each variation, in ascending order.
    pub values: Vec<f64>,
}

impl SweepAxis {
    /// Reads `texts` as numbers in one unit, in any order.
    pub(crate) fn parse(path: &str, texts: &[&str]) -> Option<Self> {
        let mut values = Vec::new();
        let mut common_unit = None;
        for text in texts {
            let unit = text.trim_start_matches(|symbol: char| {
                symbol.is_ascii_digit() || ".-".contains(symbol)
            });
            values.push(text[..text.len() - unit.len()].parse().ok()?);
            if *common_unit.get_or_insert(unit) != unit || unit.contains('=') {
                return None;
            }
        }
        Some(Self { path: path.to_owned(), unit: common_unit?.to_owned(), values })
    }
}

/// The results of one replication of a variation. There is one row per batch and policy, with the
/// policy varying fastest, and one value per metric in each row. A value is `None` if there were no
/// observations.
pub(crate) type ReplicationValues = Vec<RunRow>;

/// The result for one metric in one variation under one policy.
#[derive(Clone, Debug, PartialEq)]
pub struct Finding {
    /// The position in the plan, as the indices `[variation, policy, metric]`.
    pub(crate) at: [usize; 3],
    /// The mean over the replications in which the metric has a value.
    pub mean: Option<MeanEstimate>,
    /// The mean difference from the baseline, over the replications that have a value under both
    /// policies. `None` for the baseline itself.
    pub difference: Option<Difference>,
    /// The autocorrelation of consecutive batch means, or `None` if runs are not divided into
    /// enough batches.
    pub(crate) correlation: Option<Correlation>,
}
