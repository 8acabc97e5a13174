//! Finds the smallest sufficient value of one scenario key.

use super::candidates::{CandidateError, Candidates, Evaluation, TriedCandidates};
use super::contention;
use super::trial::{PlanRuns, Trial};
use crate::scenario::{Axis, unquote};
use crate::sizing::capacity::search::Search;
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::results::capacity::BusyDaySizing;

/// A finished search along the only axis of some candidates.
pub(crate) struct Bisection {
    pub(crate) search: Search,
    /// The number of values, from the first, that `search` covers.
    pub(crate) count: usize,
    /// The index of each value that was tried, in order. The first is the largest.
    pub(crate) tried: Vec<(usize, Evaluation)>,
    /// Set if the largest value is too large.
    pub(crate) warning: Option<String>,
}

/// Searches within `limit` for each case.
pub(crate) fn search<E: From<CandidateError>>(
    candidates: Candidates<'_>,
    limit: RunLimit,

    source: PlanRuns<'_, E>,
) -> Result<Bisection, E> {
    let axis = &candidates.axes[0];
    let mut evaluator = TriedCandidates::new(candidates, limit, source);
    let (largest, ceiling) = (candidates.largest(), evaluator.find_ceiling()?);
    let search = Search::among(ceiling[0] + 1).run::<E>(&mut |index, search| {
        Ok(evaluator.evaluate(&[index], &describe_progress(search, axis))?.verdict)
    })?;
    let warning = (ceiling != largest).then(|| {
        contention::warning(&candidates.options(&largest)[0], &candidates.options(&ceiling)[0])
    });
    let tried = evaluator.tried.into_iter().map(|(point, it)| (point[0], it)).collect();
    Ok(Bisection { search, count: ceiling[0] + 1, tried, warning })
}

/// Repeats the search for a busy day among the first `count` values, if the volume varies from day
/// to day.
pub(crate) fn search_busy_day<E: From<CandidateError>>(
    candidates: Candidates<'_>,
    count: usize,
    limit: RunLimit,
    source: PlanRuns<'_, E>,
) -> Result<Option<BusyDaySizing>, E> {
    let Some(factor) = candidates.loaded.scenario.busy_day_factor() else { return Ok(None) };
    let search = Search::among(count).run(&mut |index, _| {
        let situation = candidates.busy_day(&[index], factor)?;
        Trial::new(&situation, situation.judge(limit), &|_| {}).decide(source, "busy day")
    })?;
    let value = |index: usize| unquote(&candidates.axes[0].values[index]).to_owned();
    Ok(Some(BusyDaySizing {
        factor,
        min_sufficient: search.answer().map(value),
        undecided: search
            .answer()
            .map_or_else(Vec::new, |_| search.undecided().map(value).collect()),
        max_insufficient: search.last_miss().map(value),
    }))
}

/// Describes the progress of a search, such as "fax.lines = 6 is enough, 4 is not".
fn describe_progress(search: &Search, axis: &Axis) -> String {
    let value = |index: usize| unquote(&axis.values[index]);
    let too_small = search.last_miss().map(value);
    match (search.best_so_far().map(value), too_small) {
        (None, None) => String::new(),
        (None, Some(too_small)) => format!("{} = {too_small} is not enough", axis.path),
        (Some(sufficient), None) => format!("{} = {sufficient} is enough", axis.path),
        (Some(sufficient), Some(too_small)) => {
            format!("{} = {sufficient} is enough, {too_small} is not", axis.path)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::sizing::TargetVerdict;

    #[test]
    fn progress_names_the_bounds_found_so_far() {
        let axis = Axis::parse("fax.lines=1..8").unwrap();
        let mut search = Search::new(8, 100);
        assert_eq!(describe_progress(&search, &axis), "");
        // `record` takes an index into the values, so 7 stands for 8 lines and 3 for 4 lines.
        search.record(7, TargetVerdict::Yes);
        assert_eq!(describe_progress(&search, &axis), "fax.lines = 8 is enough");
        search.record(3, TargetVerdict::No);
        assert_eq!(describe_progress(&search, &axis), "fax.lines = 8 is enough, 4 is not");
    }
}
