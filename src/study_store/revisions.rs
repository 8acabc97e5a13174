//! Ensures that all runs of a study come from one revision of the simulation model. A journal file
//! (a file of finished runs) that does not record its revision is accepted as current if a sample
//! of its runs can be reproduced.

use std::path::Path;

use super::StoreError;
use super::journal::Journal;
use crate::experiment::design::WorkUnit;
use crate::ordering::CompactSet;
use crate::record::revision::REVISION;
use crate::record::study::ReplicationValues;

/// Values within this relative difference count as equal, because the order of summation can change
/// the last digits.
const RELATIVE_TOLERANCE: f64 = 1e-6;

/// The number of units that are repeated to test a file without a revision. Revisions differ in
/// almost every run.
const REVISION_SAMPLE: usize = 3;

/// A finished work unit (one replication of one variation under all policies), the names of its
/// metrics, and their values in the journal.
pub(crate) type StoredRun = (WorkUnit, Vec<String>, ReplicationValues);

/// Runs stored units again, and returns their new outcomes in the same order.
pub(crate) type Rerun<'a, E> = &'a dyn Fn(&[StoredRun]) -> Result<Vec<ReplicationValues>, E>;

/// Returns an error if the journal mixes revisions, or if `will_add_runs` is set and the journal's
/// revision is not the current one.
///
/// If `rerun` is given, it is used before failing: a file that does not record its revision counts
/// as current if running some of its units again gives the same results.
pub(crate) fn ensure_single_revision<E: From<StoreError>>(
    journal: &mut Journal,
    folder: &Path,
    will_add_runs: bool,
    rerun: Option<Rerun<'_, E>>,
) -> Result<(), E> {
    let revision_of_new_runs = will_add_runs.then_some(REVISION);
    let distinct_revisions = |journal: &Journal| {
        let revisions = journal.files().into_iter().map(|(.., header)| header.revision);
        revisions.chain(revision_of_new_runs).collect::<CompactSet<_>>()
    };
    if distinct_revisions(journal).len() <= 1 {
        return Ok(());
    }
    if let Some(rerun) = rerun {
        let files = journal.files().into_iter();
        let without_stated_revision = files
            .filter(|(.., header)| !header.is_revision_explicit && header.revision != REVISION);
        for file in without_stated_revision.map(|(file, ..)| file).collect::<Vec<_>>() {
            let sample = evenly_spaced(&journal.units_of(file), REVISION_SAMPLE);
            if is_reproducible(journal, &sample, rerun)? {
                journal.accept_as_current(file);
            }
        }
    }
    if distinct_revisions(journal).len() <= 1 {
        return Ok(());
    }
    let folder = folder.display();
    let files = journal.files();
    let first_revision = files.first().map_or(REVISION, |(.., header)| header.revision);
    let message = if files.iter().all(|(.., header)| header.revision == first_revision) {
        format!(
            "{folder} has runs of model revision {first_revision}, but this faxsim has revision {REVISION}, which gives \
             different results; request no additional runs, continue with the original faxsim, choose another \
             folder, or start over with --force"
        )
    } else {
        let file_revisions = files
            .iter()
            .map(|(_, name, header)| format!("{name} has revision {}", header.revision));
        format!(
            "{folder} mixes model revisions that give different results: {}; keep the files of one \
             revision, and make the missing runs with the faxsim of that revision",
            file_revisions.collect::<Vec<_>>().join(", ")
        )
    };
    Err(StoreError::unusable(message).into())
}

/// Returns up to `count` of `items`. If these are two or more, they include the first and the last.
pub(crate) fn evenly_spaced<T: Copy>(items: &[T], count: usize) -> Vec<T> {
    if items.len() <= count {
        return items.to_vec();
    }
    let gaps = count.saturating_sub(1).max(1);
    (0..count).map(|step| items[(step * (items.len() - 1)).div_ceil(gaps)]).collect()
}

/// Returns whether `units` give the same results when run again.
fn is_reproducible<E: From<StoreError>>(
    journal: &mut Journal,
    units: &[WorkUnit],
    rerun: Rerun<'_, E>,
) -> Result<bool, E> {
    let mut stored = Vec::new();
    for &unit in units {
        let (metrics, outcome) = journal.full_outcome(unit)?;
        stored.push((unit, metrics, outcome));
    }
    let new_outcomes = rerun(&stored)?;
    let is_match = |(outcome, (_, metrics, stored_outcome)): (_, &(_, Vec<String>, _))| {
        let values = |outcome: &Vec<Vec<Option<f64>>>| outcome.concat();
        let pairs =
            values(&outcome).into_iter().zip(values(stored_outcome)).zip(metrics.iter().cycle());
        // The event count depends on the engine's implementation, not on the model.
        pairs.filter(|(_, metric)| *metric != "events").all(|(values, _)| match values {
            (Some(new), Some(old)) => {
                (new - old).abs() <= RELATIVE_TOLERANCE * f64::max(new.abs(), old.abs())
            }
            (new, old) => new == old,
        })
    };
    Ok(new_outcomes.into_iter().zip(&stored).all(is_match))
}
