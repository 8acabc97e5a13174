//! Prints notes and warnings about a scenario's values and image files to standard error.

use std::io::{self, Write};
use std::sync::{Mutex, PoisonError};

use crate::ordering::CompactSet;
use crate::scenario::{self, LoadedScenario, Scenario};

/// The notes printed so far. A command may load one file many times, with different overrides.
static PRINTED: Mutex<CompactSet<String>> = Mutex::new(CompactSet::new());

/// Prints the new notes and warnings about the values of `variations`.
pub(in crate::cli) fn print(variations: &[&Scenario]) {
    print_new(&scenario::notes(variations));
    print_labelled("warning", &scenario::warnings(variations));
    print_new(&variations.iter().filter_map(|it| it.availability_warning()).collect::<Vec<_>>());
}

/// Like [`print()`], for a command that runs `loaded` only with one of `choices`, which are further
/// overrides. Those may answer a note, for example by choosing the policy.
pub(in crate::cli) fn print_for_choices(loaded: &LoadedScenario, choices: &[Vec<String>]) {
    let base = &loaded.scenario;
    if scenario::notes(&[base]).is_empty() && scenario::warnings(&[base]).is_empty() {
        return;
    }
    let mut variations = Vec::new();
    for choice in choices.iter().filter(|choice| !choice.is_empty()) {
        // The command itself reports a choice that is invalid.
        variations.extend(loaded.with_overrides(choice).ok().map(|variation| variation.scenario));
    }
    if variations.is_empty() { print(&[base]) } else { print(&Vec::from_iter(&variations)) }
}

/// Prints those of `notes` that have not been printed yet.
pub(in crate::cli) fn print_new(notes: &[impl ToString]) {
    print_labelled("note", notes);
}

/// Removes the `warnings` that have been printed with their place in the file, so that a terminal
/// shows each only once.
pub(in crate::cli) fn remove_printed(warnings: &mut Vec<String>) {
    for note in PRINTED.lock().unwrap_or_else(PoisonError::into_inner).iter() {
        warnings.retain(|warning| note == warning || !note.contains(warning));
    }
}

fn print_labelled(label: &str, notes: &[impl ToString]) {
    let mut printed = PRINTED.lock().unwrap_or_else(PoisonError::into_inner);
    for note in notes.iter().map(ToString::to_string).filter(|note| printed.insert(note.clone())) {
        let _ = writeln!(io::stderr(), "{label}: {note}");
    }
}
