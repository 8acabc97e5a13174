//! Progress reports, notes and cancellation of an analysis.

use std::any::Any;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::scenario::{self, LoadedScenario, Scenario};

/// Without any of these methods, an analysis is silent and runs to its end.
pub(crate) trait Monitor: Send + Sync {
    /// Shows `text` after a `label` such as "note: ", unless it has been shown already.
    fn message(&self, _label: &str, _text: &str) {}

    /// Shows an interim result to a user who is waiting for the rest.
    fn announce(&self, _text: &str) {}

    /// Called often, from any thread.
    fn should_continue(&self) -> bool {
        true
    }

    fn begin_batch(&self, _count: usize, _label: &str) {}

    fn finish_run(&self) {}

    fn end_batch(&self) {}

    /// Brackets the search for a design, which has many batches, and a result even if it is cancelled.
    fn set_searching(&self, _is_searching: bool) {}

    /// Shows the `spent` fraction of a search's budget and its `status`, instead of the progress of single
    /// batches.
    fn show_budget(&self, _spent: f64, _status: &str) {}

    fn end_budget(&self) {}

    /// Returns a value that keeps the process from being ended for as long as it exists.
    fn defer_exit(&self) -> Box<dyn Any> {
        Box::new(())
    }

    fn note(&self, text: &str) {
        self.message("note: ", text);
    }

    /// Shows the notes and warnings about the values of `variations`.
    fn scenario_notes(&self, variations: &[&Scenario]) {
        for note in scenario::notes(variations) {
            self.note(&note.to_string());
        }
        for warning in scenario::warnings(variations) {
            self.message("warning: ", &warning.to_string());
        }
        for note in variations.iter().filter_map(|scenario| scenario.heartbeat_warning()) {
            self.note(&note);
        }
    }

    /// Like [`Self::scenario_notes`], for a command that runs `loaded` only with one of `choices`, which are further
    /// overrides. Those may answer a note, for example by choosing the policy.
    fn notes_for_choices(&self, loaded: &LoadedScenario, choices: &[Vec<String>]) {
        let base = &loaded.scenario;
        for note in base.unused_seed_note().into_iter().chain(base.availability_warning()) {
            self.note(&note);
        }
        if scenario::notes(&[base]).is_empty() && scenario::warnings(&[base]).is_empty() {
            return;
        }
        let mut variations = Vec::new();
        for choice in choices.iter().filter(|choice| !choice.is_empty()) {
            // The command itself reports a choice that is invalid.
            variations
                .extend(loaded.with_overrides(choice).ok().map(|variation| variation.scenario));
        }
        if variations.is_empty() {
            self.scenario_notes(&[base]);
        } else {
            self.scenario_notes(&Vec::from_iter(&variations));
        }
    }
}

impl Monitor for () {}

/// Passes the number of finished runs to a function that can cancel the analysis.
pub(super) struct Callback<F> {
    pub(super) function: F,
    pub(super) runs: AtomicU64,
}

impl<F: Fn(u64) -> bool + Send + Sync> Monitor for Callback<F> {
    fn should_continue(&self) -> bool {
        (self.function)(self.runs.load(Ordering::Relaxed))
    }

    fn finish_run(&self) {
        self.runs.fetch_add(1, Ordering::Relaxed);
    }
}
