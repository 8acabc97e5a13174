//! Prints notes and warnings about a scenario's values and image files to standard error.

use std::sync::{Mutex, PoisonError};

use super::screen;
use crate::analysis::monitor::Monitor as _;
use crate::base::ordering::CompactSet;
use crate::cli::study::console::Console;
use crate::scenario::Scenario;

/// The notes printed so far. A command may load one file many times, with different overrides.
static PRINTED: Mutex<CompactSet<String>> = Mutex::new(CompactSet::new());

/// Prints the new notes and warnings about the values of `variations`.
pub(in crate::cli) fn print(variations: &[&Scenario]) {
    Console::default().scenario_notes(variations);
}

/// Prints those of `notes` that have not been printed yet.
pub(in crate::cli) fn print_new(notes: &[impl ToString]) {
    print_labelled("note: ", notes);
}

/// Removes the `warnings` that have been printed with their place in the file, so that a terminal
/// shows each only once.
pub(in crate::cli) fn remove_printed(warnings: &mut Vec<String>) {
    for note in PRINTED.lock().unwrap_or_else(PoisonError::into_inner).iter() {
        warnings.retain(|warning| note == warning || !note.contains(warning));
    }
}

pub(in crate::cli) fn print_labelled(label: &str, notes: &[impl ToString]) {
    let mut printed = PRINTED.lock().unwrap_or_else(PoisonError::into_inner);
    for note in notes.iter().map(ToString::to_string).filter(|note| printed.insert(note.clone())) {
        screen::print_message(&format!("{label}{note}"));
    }
}
