//! The model revision: a number that is incremented whenever the same scenarios give different
//! results. All stored results carry it, so that results of different models are never mixed.
//! `tests/revisions.rs` fails when it must be incremented.

/// The current model revision.
///
/// | revision | released with commit |
/// |---|---|
/// | 1 | `bd33768` |
/// | 2 | `ce3e518` |
/// | 3 | `46c1795` |
/// | 4 | not yet |
pub const REVISION: u32 = 4;
