//! Shows that a long command is at work where no progress bar can be drawn, as in a pipe or a job's log.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use crate::report::format;

const INTERVAL: Duration = Duration::from_secs(15);

/// One timer serves the whole command, which may consist of many short batches.
static TIMER: LazyLock<Option<LineTimer>> = LazyLock::new(|| {
    let timer = LineTimer { started: Instant::now(), last_line_s: AtomicU64::new(0) };
    (!io::stderr().is_terminal()).then_some(timer)
});

struct LineTimer {
    started: Instant,
    last_line_s: AtomicU64,
}

impl LineTimer {
    /// Returns whether a line is due after `elapsed`. Of several threads that ask, one gets to print it.
    fn takes_turn(&self, elapsed: Duration) -> bool {
        let last = self.last_line_s.load(Ordering::Relaxed);
        let now = elapsed.as_secs();
        now >= last + INTERVAL.as_secs()
            && self
                .last_line_s
                .compare_exchange(last, now, Ordering::Relaxed, Ordering::Relaxed)
                .is_ok()
    }
}

/// Prints the text of `describe` on standard error, if that is no terminal and a line is due.
pub(in crate::cli) fn print_if_due(describe: &dyn Fn() -> String) {
    let Some(timer) = &*TIMER else { return };
    let elapsed = timer.started.elapsed();
    if timer.takes_turn(elapsed) {
        let time = format::span(elapsed.as_secs() as f64);
        print(&format!("{}, after {time}", describe()));
    }
}

/// Prints `text` as a line of progress.
pub(in crate::cli) fn print(text: &str) {
    let _ = io::stderr().write_all(format!("progress: {text}\n").as_bytes());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_an_interval_apart_even_after_a_pause() {
        let timer = LineTimer { started: Instant::now(), last_line_s: AtomicU64::new(0) };
        let seconds = (0..40).chain(100..120).flat_map(|second| [second, second]);
        let due: Vec<_> =
            seconds.filter(|&second| timer.takes_turn(Duration::from_secs(second))).collect();
        assert_eq!(due, [15, 30, 100, 115]);
    }
}
