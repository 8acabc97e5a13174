//! The stopping rule of a study: a fixed number of replications, or as many as a given relative
//! precision requires.

use super::findings::Findings;
use crate::base::statistics::interval::MeanEstimate;

/// The required relative precision of a metric's mean.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Precision {
    /// The index of the metric in the plan.
    pub metric: usize,
    /// The maximum half-width of the confidence interval, as a fraction of the mean's magnitude.
    pub share: f64,
    /// The replications before the precision is first checked.
    pub least_replications: u32,
}

/// The number of replications to run before precision is first checked. With fewer, confidence
/// intervals are often far too narrow.
pub(crate) const MIN_REPLICATIONS: u32 = 10;

/// Decides how many replications each variation gets.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct StoppingRule {
    /// The maximum number of replications, or the exact number if `precision` is `None`.
    pub most: u32,
    /// If set, each variation stops once the mean of the chosen metric has this precision under
    /// every policy.
    pub precision: Option<Precision>,
}

impl StoppingRule {
    /// Returns the total number of replications that `variation` should reach, given that
    /// `completed` of them have been run. The result equals `completed` when the variation is
    /// finished. `level` is the confidence level.
    ///
    /// Precision is checked only at a few fixed counts, each 1.5 times the previous one, because an
    /// interval that is checked after every replication sooner or later becomes narrow by luck (Law
    /// 2015, Simulation Modeling and Analysis, section 9.4.1).
    pub(crate) fn target_replications(
        &self,
        findings: &Findings,
        variation: usize,
        completed: u32,
        level: f64,
    ) -> u32 {
        let Some(precision) = &self.precision else { return self.most };
        if completed == 0 {
            return precision.least_replications.min(self.most);
        }
        if is_precise(findings, variation, precision, level) {
            completed
        } else {
            (completed + completed / 2).min(self.most)
        }
    }

    /// Returns whether every variation has reached the required precision, or `true` if none is
    /// required.
    pub(crate) fn is_met(&self, findings: &Findings, level: f64) -> bool {
        self.precision.as_ref().is_none_or(|precision| {
            let variation_count = findings.plan().variations.len();
            (0..variation_count).all(|it| is_precise(findings, it, precision, level))
        })
    }
}

/// Returns whether a variation's mean has the `required` precision under every policy.
fn is_precise(findings: &Findings, variation: usize, required: &Precision, level: f64) -> bool {
    (0..findings.plan().policies.len()).all(|policy| {
        let mean = findings.finding_at([variation, policy, required.metric], level).mean;
        let reached = mean.as_ref().and_then(relative_half_width);
        reached.is_some_and(|half_width| half_width <= required.share)
    })
}

/// Returns the interval's half-width as a fraction of the mean's magnitude; `None` without an
/// interval.
fn relative_half_width(mean: &MeanEstimate) -> Option<f64> {
    let half_width = mean.interval?.margin_around(mean.value);
    // A metric that is 0 in every run has no relative error that more runs could reduce.
    Some(if half_width == 0.0 || mean.value == 0.0 { 0.0 } else { half_width / mean.value.abs() })
}
