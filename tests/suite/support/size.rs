//! Tests that need many runs have two sizes. The quick one is the default, and `FAXSIM_FULL=1`
//! selects the full one. Both sizes have the same limits. The unit tests include this file too.

use std::sync::LazyLock;
use std::{env, fs, thread};

use super::repository;

/// Returns the value for the selected size, such as a number of seeds.
pub(crate) fn quick_or_full<T>(quick: T, full: T) -> T {
    assert_current_test_has_tier();
    if env::var_os("FAXSIM_FULL").is_some() { full } else { quick }
}

/// Returns the first `count` of `cases` at the quick size, and all at the full size.
pub(crate) fn first_if_quick<T>(count: usize, cases: impl IntoIterator<Item = T>) -> Vec<T> {
    cases.into_iter().take(quick_or_full(count, usize::MAX)).collect()
}

/// Fails a test that `tests/tiers.txt` lacks, because nothing would run it at its full size.
fn assert_current_test_has_tier() {
    static TIERS: LazyLock<String> = LazyLock::new(|| {
        fs::read_to_string(repository().join("tests/tiers.txt")).expect("the tiers are readable")
    });
    // The test harness names each thread after its test.
    let thread = thread::current();
    let test = thread.name().expect("the size is chosen on the test's own thread");
    assert!(
        TIERS.contains(&format!(" {test}\n")),
        "{test} has two sizes: add it to tests/tiers.txt"
    );
}
