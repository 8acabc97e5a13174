//! Shows the progress and the notes of an analysis on standard error, and cancels it on Ctrl-C.

use std::any::Any;
use std::io::{self, IsTerminal as _};
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::analysis::monitor::Monitor;
use crate::cli::interrupts;
use crate::cli::output::progress_lines;
use crate::cli::output::{scenario_notes, screen};
use crate::cli::runner::CountProgress;

#[derive(Default)]
pub(in crate::cli) struct Console(Mutex<Display>);

#[derive(Default)]
struct Display {
    bar: Option<CountProgress>,
    scope: BarScope,
    /// An interim result for a pipe or a log, which gets it only if the rest takes a while.
    announcement: Option<String>,
}

/// The work that the progress bar measures.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum BarScope {
    /// The runs of one batch.
    #[default]
    Batch,
    /// The runs of all batches of a search.
    Search,
    /// The budget of a search.
    Budget,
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
            self.display().bar.iter().for_each(|bar| bar.suspend(|| screen::print_message(text)));
        } else {
            self.display().announcement = Some(text.to_owned());
        }
    }

    fn should_continue(&self) -> bool {
        if let Display { bar: Some(bar), announcement, .. } = &mut *self.display() {
            if let Some(text) = announcement.take_if(|_| bar.is_due()) {
                progress_lines::print(&text);
            }
            bar.show_if_due();
        }
        !interrupts::is_interrupted()
    }

    fn begin_batch(&self, count: usize, label: &str) {
        let Display { bar, scope, .. } = &mut *self.display();
        if *scope != BarScope::Budget {
            bar.get_or_insert_with(|| CountProgress::new(count, label)).set_stage(label);
        }
    }

    fn finish_run(&self) {
        let Display { bar, scope, .. } = &*self.display();
        if *scope != BarScope::Budget {
            bar.iter().for_each(CountProgress::increment);
        }
    }

    fn end_batch(&self) {
        let Display { bar, scope, .. } = &mut *self.display();
        bar.take_if(|_| *scope == BarScope::Batch).iter().for_each(CountProgress::clear);
    }

    fn set_searching(&self, is_searching: bool) {
        self.display().scope = if is_searching { BarScope::Search } else { BarScope::Batch };
        self.end_batch();
        if is_searching {
            interrupts::allow_finishing();
            self.display().bar = Some(CountProgress::open_ended("Searching for a design"));
        }
    }

    fn show_budget(&self, spent: f64, status: &str) {
        let Display { bar, scope, .. } = &mut *self.display();
        *scope = BarScope::Budget;
        let bar = bar.get_or_insert_with(CountProgress::of_budget);
        bar.set_spent(spent);
        bar.set_stage(status);
    }

    fn end_budget(&self) {
        self.display().scope = BarScope::Batch;
        self.end_batch();
    }

    fn defer_exit(&self) -> Box<dyn Any> {
        Box::new(interrupts::defer_exit())
    }
}
