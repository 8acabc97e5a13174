//! Searches in two passes, so that full runs are spent only where the answer is. The first pass
//! finds the likely answer from cheap runs and proves nothing. The second starts there and decides
//! each candidate with the confidence of the search.

use crate::record::sizing::TargetVerdict;
use crate::sizing::capacity::search::Search;

/// How a candidate is evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pass {
    /// From excerpts or a few runs. The verdict only tells where to look.
    Locate,
    /// Until the verdict is conclusive or the replication limit is reached.
    Confirm,
}

/// Evaluates the candidate at an index, in a pass of the given search.
pub(super) type TestFn<'e, E> = &'e mut dyn FnMut(usize, Pass, &Search) -> Result<TargetVerdict, E>;

/// Completes `search`, which may hold verdicts already. The first candidate tried is `start`.
pub(super) fn run<E>(search: &Search, start: usize, evaluate: TestFn<'_, E>) -> Result<Search, E> {
    let located = search
        .clone()
        .expecting(start..start)
        .run(&mut |index, search| evaluate(index, Pass::Locate, search))?;
    search
        .clone()
        .expecting(located.undecided())
        .run(&mut |index, search| evaluate(index, Pass::Confirm, search))
}
