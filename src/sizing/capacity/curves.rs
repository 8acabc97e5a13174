//! Measures the targets of a row at several numbers of lines or channels, for a chart.

use super::candidates::CandidateError;
use super::judging::PlanJudge;
use crate::sizing::results::capacity::SituationKind;
use crate::sizing::results::plan::Condition;

/// The runs for each point of a curve.
pub(crate) const CURVE_RUNS: u32 = 10;
/// The approximate number of points.
const CURVE_POINTS: u32 = 12;

/// Returns the sizes to plot around those that are `marked`, which are among them.
pub(crate) fn sizes_around(marked: [u32; 2]) -> Vec<u32> {
    let padding = (marked[1] / 3).max(3);
    let low = marked[0].min(marked[1]).saturating_sub(padding).max(1);
    let high = marked[0].max(marked[1]) + padding / 2;
    let step = (high - low).div_ceil(CURVE_POINTS).max(1);
    (low..=high).filter(|size| (size - low).is_multiple_of(step) || marked.contains(size)).collect()
}

impl<E: From<CandidateError>> PlanJudge<'_, '_, E> {
    /// Returns for each target its worst value at each of `sizes`, from so many `runs`. All other keys are as in
    /// `design`. Sizes that its reservations rule out are left out.
    pub(crate) fn curves(
        &mut self,
        design: &[String],
        condition: Condition,
        kind: &SituationKind,
        sizes: &[u32],
        runs: u32,
    ) -> Result<Vec<Vec<(u32, f64)>>, E> {
        let mut curves = Vec::new();
        for &size in sizes {
            let resized = [design, &self.candidates.axes[0].options(&size.to_string())].concat();
            let Ok(situation) = self.candidates.situation_like(&resized, condition, kind) else {
                continue;
            };
            let results = situation.measure(runs, &|_| {}, self.source, "chart")?;
            curves.resize(results.len(), Vec::new());
            for (curve, result) in curves.iter_mut().zip(results) {
                curve.extend(result.mean.map(|mean| (size, mean.value)));
            }
        }
        Ok(curves)
    }
}
