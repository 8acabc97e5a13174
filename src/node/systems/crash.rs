//! Turns a panic or an exception in a protocol's step into a value, so that a checker can report the
//! steps that led to it.

use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use super::step_log;

thread_local! {
    static IS_CAUGHT: Cell<bool> = const { Cell::new(false) };
}

/// The message of a crash, in one line.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Crash(pub Box<str>);

/// Calls `operation`, which may leave its data half changed if it crashes.
pub fn catch<T>(operation: impl FnOnce() -> T) -> Result<T, Crash> {
    let was_caught = IS_CAUGHT.replace(true);
    let result = catch_unwind(AssertUnwindSafe(operation));
    IS_CAUGHT.set(was_caught);
    result.map_err(|payload| {
        step_log::fail_step();
        let text = payload.downcast_ref::<String>().map(String::as_str);
        let text = text.or(payload.downcast_ref::<&str>().copied()).unwrap_or("unknown cause");
        Crash(text.split_whitespace().collect::<Vec<_>>().join(" ").into())
    })
}

/// Returns whether a crash on this thread would end in [`catch`].
pub(crate) fn is_caught() -> bool {
    IS_CAUGHT.get()
}

/// Ends the innermost [`catch`] with `message`.
pub(crate) fn raise(message: String) -> ! {
    resume_unwind(Box::new(message))
}
