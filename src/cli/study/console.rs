//! Shows the progress and the notes of an analysis on standard error, and cancels it on Ctrl-C.

use std::any::Any;
use std::io::{self, IsTerminal as _};
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::analysis::monitor::Monitor;
use crate::cli::interrupts;
use crate::cli::output::{scenario_notes, screen};
use crate::cli::runner::CountProgress;

#[derive(Default)]
pub(in crate::cli) struct Console(Mutex<Display>);

#[derive(Default)]
struct Display {
    bar: Option<CountProgress>,
    /// Whether the bar belongs to a search, and so outlasts a batch.
    is_searching: bool,
}

impl Console {
    fn display(&self) -> MutexGuard<'_, Display> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Monitor for Console {
    fn message(&self, label: &str, text: &str) {
        scenario_notes::print_labelled(label, &[text]);
    }

    fn announce(&self, text: &str) {
        if io::stderr().is_terminal() {
            screen::print_message(text);
        }
    }

    fn should_continue(&self) -> bool {
        self.display().bar.iter().for_each(CountProgress::show_if_due);
        !interrupts::is_interrupted()
    }

    fn begin_batch(&self, count: usize, label: &str) {
        self.display().bar.get_or_insert_with(|| CountProgress::new(count, label)).set_stage(label);
    }

    fn finish_run(&self) {
        self.display().bar.iter().for_each(CountProgress::increment);
    }

    fn end_batch(&self) {
        let Display { bar, is_searching } = &mut *self.display();
        bar.take_if(|_| !*is_searching).iter().for_each(CountProgress::clear);
    }

    fn set_searching(&self, is_searching: bool) {
        self.display().is_searching = is_searching;
        self.end_batch();
        if is_searching {
            interrupts::allow_finishing();
            self.display().bar = Some(CountProgress::open_ended("Searching for a design"));
        }
    }

    fn defer_exit(&self) -> Box<dyn Any> {
        Box::new(interrupts::defer_exit())
    }

    fn remove_on_exit(&self, path: &Path) {
        interrupts::remove_on_exit(path);
    }
}
