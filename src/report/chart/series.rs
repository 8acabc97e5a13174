//! Data preparation for charts of a study's means, shared by HTML pages and standalone figures.

use super::axis::ValueAxis;
use crate::ordering::StableSort as _;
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

/// Two markers coincide if they are fewer pixels apart than this.
const MARKER_SIZE: f64 = 9.0;

/// Returns horizontal offsets that put the markers at `heights` side by side where they would hide
/// each other. Both are in pixels, with one entry for each curve.
pub(in crate::report) fn marker_offsets(heights: &[Option<f64>]) -> Vec<f64> {
    let mut markers: Vec<_> =
        heights.iter().enumerate().filter_map(|(curve, it)| Some((curve, (*it)?))).collect();
    markers.stable_sort_by(|a, b| a.1.total_cmp(&b.1));
    let mut offsets = vec![0.0; heights.len()];
    for cluster in markers.chunk_by_mut(|a, b| b.1 - a.1 < MARKER_SIZE * 0.7) {
        cluster.stable_sort_by_key(|(curve, _)| *curve);
        let centre = (cluster.len() - 1) as f64 / 2.0;
        for (position, (curve, _)) in cluster.iter().enumerate() {
            offsets[*curve] = (position as f64 - centre) * MARKER_SIZE;
        }
    }
    offsets
}

/// Returns the lengths of the dashes and gaps of a style's curve, in pixels, or `None` for a solid
/// line. A curve shows through the gaps of one that coincides with it.
pub(in crate::report) const fn dashes(style_index: usize) -> Option<[i32; 2]> {
    [None, Some([13, 3]), Some([6, 6]), Some([3, 6]), Some([9, 9]), Some([2, 8]), Some([2, 3])]
        [style_index]
}

/// Returns `[value, low, high]`. Without an `interval`, both bounds equal `value`.
pub(in crate::report) fn with_bounds(value: f64, interval: Option<Interval>) -> [f64; 3] {
    let Interval { low, high } = interval.unwrap_or(Interval { low: value, high: value });
    [value, low, high]
}

/// Returns the axis title for the parameter that a study varies.
pub(in crate::report) fn sweep_axis_title(sweep: &SweepAxis) -> String {
    match sweep.unit.trim() {
        "" if sweep.path == "load" => "Load (1 = the scenario\u{2019}s traffic)".to_owned(),
        "" => sweep.path.clone(),
        unit => format!("{} in {unit}", sweep.path),
    }
}

/// Returns an axis that covers the `means`, each given as `[mean, low, high]`, and the `exact`
/// values from theory. It need not start at 0.
pub(in crate::report) fn value_axis(
    means: impl Iterator<Item = [f64; 3]>,
    exact: impl Iterator<Item = f64>,
) -> ValueAxis {
    let points: Vec<_> = means.chain(exact.map(|value| [value; 3])).collect();
    ValueAxis::new(&points, true)
}
