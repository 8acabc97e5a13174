//! The revision of the model: a number that rises when the same scenarios give other results.
//! Everything stored of runs has it, so that results of two models are never mixed.
//! `tests/revisions.rs` says when it has to rise.

/// The revision of this program.
///
/// | revision | released with commit |
/// |---|---|
/// | 1 | `bd33768` |
/// | 2 | `ce3e518` |
/// | 3 | `46c1795` |
/// | 4 | not yet |
pub const REVISION: u32 = 4;
