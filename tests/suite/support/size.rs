//! Tests that need many runs have two sizes. The quick one is the default, and `FAXSIM_FULL=1`
//! selects the full one. Both sizes have the same limits. The unit tests include this file too.

use std::env;

/// Returns the value for the selected size, such as a number of seeds.
pub(crate) fn quick_or_full<T>(quick: T, full: T) -> T {
    if env::var_os("FAXSIM_FULL").is_some() { full } else { quick }
}

/// Returns the first `count` of `cases` at the quick size, and all at the full size.
pub(crate) fn first_if_quick<T>(count: usize, cases: impl IntoIterator<Item = T>) -> Vec<T> {
    cases.into_iter().take(quick_or_full(count, usize::MAX)).collect()
}
