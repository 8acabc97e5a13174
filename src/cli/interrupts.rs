//! Stops a command early, on Ctrl-C, when one of its runs exceeds a limit, or when the program of a
//! node fails.
//!
//! Commands poll [`is_interrupted`] and wind down by themselves. Some work cannot poll, such as
//! setting up a large network. If a command is still busy [`GRACE_PERIOD`] after Ctrl-C, its
//! temporary folders are removed and the process exits. Files stay whole, because output is staged
//! and renamed, and the exit waits for steps that must not be split.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, Once, PoisonError};
use std::time::{Duration, Instant};
use std::{process, thread};

use super::exit::Failure;
use super::output::check_results;
use crate::base::user_files::temporary;

/// The time that a command has for winding down, so that Ctrl-C is answered within a second.
const GRACE_PERIOD: Duration = Duration::from_millis(700);
const MAX_DEFERRAL: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

static INTERRUPTED: AtomicBool = AtomicBool::new(false);
static STATE: Mutex<State> = Mutex::new(State { deferrals: 0, is_finishing: false });

struct State {
    /// The number of [`ExitDeferral`]s that exist.
    deferrals: usize,
    /// Whether the command may take as long as it needs.
    is_finishing: bool,
}

fn state() -> MutexGuard<'static, State> {
    STATE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Makes Ctrl-C cancel the command instead of terminating the process. Only the first call has an
/// effect.
pub(super) fn install_handler() -> io::Result<()> {
    static INSTALLED: Once = Once::new();
    let mut result = Ok(());
    INSTALLED.call_once(|| result = super::signals::listen(on_interrupt));
    result
}

/// Runs on the handler's own thread.
fn on_interrupt() {
    INTERRUPTED.store(true, Ordering::Relaxed);
    thread::sleep(GRACE_PERIOD);
    if !state().is_finishing {
        check_results::end_with_error(Failure::interrupted());
    }
    loop {
        let state = state();
        if state.is_finishing {
            return;
        }
        if state.deferrals == 0 {
            exit(&state, Failure::interrupted());
        }
        drop(state);
        thread::sleep(POLL_INTERVAL);
    }
}

/// Ends the process with `failure`, from any thread. The wait for steps that must not be split is
/// limited, because the failing thread may be in one itself.
pub(super) fn exit_with(failure: Failure) -> ! {
    let deadline = Instant::now() + MAX_DEFERRAL;
    loop {
        let state = state();
        if state.deferrals == 0 || Instant::now() >= deadline {
            exit(&state, failure);
        }
        drop(state);
        thread::sleep(POLL_INTERVAL);
    }
}

/// The caller holds the lock on the state, so the command can neither write more nor report an error.
fn exit(_state: &State, failure: Failure) -> ! {
    temporary::remove_own();
    if io::stderr().is_terminal() {
        // Leave the line of any progress bar.
        let _ = writeln!(io::stderr());
    }
    process::exit(failure.report().code().into());
}

/// Returns whether the user has pressed Ctrl-C.
pub(super) fn is_interrupted() -> bool {
    INTERRUPTED.load(Ordering::Relaxed)
}

/// Runs `command`. Ctrl-C can end the process only until it returns.
pub(super) fn supervise(command: impl FnOnce() -> Result<(), Failure>) -> Result<(), Failure> {
    state().is_finishing = false;
    let result = command();
    allow_finishing();
    result
}

/// Lets the command take as long as it needs after Ctrl-C, because it has findings to report or
/// processes to end.
pub(super) fn allow_finishing() {
    state().is_finishing = true;
}

/// Keeps Ctrl-C from ending the process for as long as it exists.
#[must_use]
pub(super) struct ExitDeferral(());

pub(super) fn defer_exit() -> ExitDeferral {
    state().deferrals += 1;
    ExitDeferral(())
}

impl Drop for ExitDeferral {
    fn drop(&mut self) {
        state().deferrals -= 1;
    }
}
