//! Tells whether a computation depends on its seed. One that draws no random number does not.

use std::cell::Cell;

thread_local! {
    /// A run stays on one thread, and its streams are too many to pass a flag to each.
    static HAS_DRAWN: Cell<bool> = const { Cell::new(false) };
}

/// Notes that the current computation depends on its seed.
pub(crate) fn note_draw() {
    HAS_DRAWN.set(true);
}

/// Returns the result of `work`, and whether it has drawn from a stream that it created. Calls can
/// be nested.
pub(crate) fn detect<T>(work: impl FnOnce() -> T) -> (T, bool) {
    let before = HAS_DRAWN.replace(false);
    let result = work();
    let has_drawn = HAS_DRAWN.get();
    HAS_DRAWN.set(before || has_drawn);
    (result, has_drawn)
}
