//! Data preparation for charts of a study's means, shared by HTML pages and standalone figures.

use super::axis::ValueAxis;
use crate::record::conclusion::IDEAL_POLICY;
use crate::record::study::{StudyPlan, SweepAxis};
use crate::statistics::interval::Interval;

/// Returns the index of the colour and marker for the policy with index `policy` in the plan. The
/// baseline gets 0, the idealised reference policy gets 6, and the other policies cycle through 1
/// to 5.
pub(in crate::report) fn style_index(plan: &StudyPlan, policy: usize) -> usize {
    if policy == plan.baseline {
        return 0;
    }
    let is_regular = |it: &usize| *it != plan.baseline && plan.rules[*it] != IDEAL_POLICY;
    if is_regular(&policy) { 1 + (0..policy).filter(is_regular).count() % 5 } else { 6 }
}

/// Returns `[value, low, high]`. Without an `interval`, both bounds equal `value`.
pub(in crate::report) fn with_bounds(value: f64, interval: Option<Interval>) -> [f64; 3] {
    let Interval { low, high } = interval.unwrap_or(Interval { low: value, high: value });
    [value, low, high]
}

/// Returns the axis title for the parameter that a study varies.
pub(in crate::report) fn sweep_axis_title(sweep: &SweepAxis) -> String {
    match sweep.unit.trim() {
        "" if sweep.path == "load" => "load (1 = the scenario\u{2019}s traffic)".to_owned(),
        "" => sweep.path.clone(),
        unit => format!("{} in {unit}", sweep.path),
    }
}

/// Returns an axis that covers the `means`, each given as `[mean, low, high]`, and the `exact`
/// values from theory. If `may_zoom` is set, the axis need not start at 0.
pub(in crate::report) fn value_axis(
    means: impl Iterator<Item = [f64; 3]>,
    exact: impl Iterator<Item = f64>,
    may_zoom: bool,
) -> ValueAxis {
    let points: Vec<_> = means.chain(exact.map(|value| [value; 3])).collect();
    ValueAxis::new(&points, may_zoom)
}
