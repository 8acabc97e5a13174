//! Data preparation shared by the charts of a study's means, in pages and in figures.

use super::axis::ValueAxis;
use crate::record::conclusion::IDEAL_POLICY;
use crate::record::study::{StudyPlan, SweepAxis};
use crate::statistics::interval::Interval;

/// The number of the colour and mark of some rules: the baseline has the first, the ideal pool the last.
pub(in crate::report) fn look(plan: &StudyPlan, rules: usize) -> usize {
    if rules == plan.baseline {
        return 0;
    }
    let is_other = |it: &usize| *it != plan.baseline && plan.rules[*it] != IDEAL_POLICY;
    if is_other(&rules) { 1 + (0..rules).filter(is_other).count() % 5 } else { 6 }
}

/// A value with the ends of its interval.
pub(in crate::report) fn with_ends(value: f64, interval: Option<Interval>) -> [f64; 3] {
    let Interval { low, high } = interval.unwrap_or(Interval { low: value, high: value });
    [value, low, high]
}

/// The title of an axis of what is varied.
pub(in crate::report) fn scale_title(scale: &SweepAxis) -> String {
    match scale.unit.trim() {
        "" if scale.path == "load" => "load (1 = the scenario\u{2019}s traffic)".to_owned(),
        "" => scale.path.clone(),
        unit => format!("{} in {unit}", scale.path),
    }
}

/// An axis that holds the means with their intervals, and the exact values from theory.
pub(in crate::report) fn value_axis(
    means: impl Iterator<Item = [f64; 3]>,
    exact: impl Iterator<Item = f64>,
    may_zoom: bool,
) -> ValueAxis {
    let points: Vec<_> = means.chain(exact.map(|value| [value; 3])).collect();
    ValueAxis::new(&points, may_zoom)
}
