//! Finds the changes that help only together, as lines and channels do if both are short.

use crate::record::reruns::Relief;

/// A change that removes less than this fraction of a harm does not help.
pub(crate) const MIN_RELIEF: f64 = 0.1;

/// Returns the fraction of a harm that some changes remove, or `None` if their runs cannot be made.
pub(crate) type ReliefTest<'t, E> = &'t mut dyn FnMut(&[Relief]) -> Result<Option<f64>, E>;

/// Tries all `suspects` at once, and returns none unless they remove the fraction `least`. Then leaves out
/// each that the others can do without, from the last and least likely. So a pair takes one test for each
/// suspect, instead of one for each pair.
pub(crate) fn needed_together<E>(
    suspects: &[Relief],
    least: f64,
    test: ReliefTest<'_, E>,
) -> Result<Vec<Relief>, E> {
    let Some(best) = test(suspects)?.filter(|&removed| removed >= least) else {
        return Ok(Vec::new());
    };
    let mut needed = suspects.to_vec();
    let enough = least.max(best - MIN_RELIEF);
    for index in (0..suspects.len()).rev() {
        let mut others = needed.clone();
        others.remove(index);
        if !others.is_empty() && test(&others)?.is_some_and(|removed| removed >= enough) {
            needed = others;
        }
    }
    Ok(needed)
}
