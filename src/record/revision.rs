//! The model revision: a number that is incremented whenever a change to the simulator alters the
//! results of existing scenarios. All stored results carry it, so that results of different models
//! are never mixed. The tests in `tests/suite/compatibility/revisions.rs` fail if the results
//! change and the number does not.

/// The current model revision.
///
/// | revision | released with commit |
/// |---|---|
/// | 1 | `bd33768` |
/// | 2 | `ce3e518` |
/// | 3 | `46c1795` |
/// | 4 | `69334d15` |
/// | 5 | `980094f6` |
/// | 6 | `852759ee` |
/// | 7 | `478abab4` |
/// | 8 | `e5eba6e1` |
/// | 9 | `e2e835d8` |
/// | 10 | `da12d7c2` |
/// | 11 | not yet |
pub const REVISION: u32 = 11;
