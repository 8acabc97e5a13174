//! Sees to it that the runs of a study are of one revision of the model. Files of runs that are older than such numbers are
//! taken for runs of this program's revision if some of them come out the same when they are made again.

use std::collections::BTreeSet;
use std::path::Path;

use super::StoreError;
use super::journal::Journal;
use crate::experiment::design::WorkUnit;
use crate::ordering::CollectByInsertion as _;
use crate::record::revision::REVISION;
use crate::record::study::ReplicationValues;

/// Values that differ by a smaller share are the same: another order of summation may do that.
const SAME: f64 = 1e-6;

/// A finished unit, the names of its metrics, and its outcome in the journal.
pub(crate) type StoredRun = (WorkUnit, Vec<String>, ReplicationValues);

/// Runs stored units again, and returns their new outcomes in the same order.
pub(crate) type Rerun<'a, E> = &'a dyn Fn(&[StoredRun]) -> Result<Vec<ReplicationValues>, E>;

/// Whether the files of a journal say different things of their revision.
pub(crate) fn differ(journal: &Journal) -> bool {
    let files = journal.files();
    files.iter().any(|(.., head)| head.revision != files[0].2.revision)
}

/// Refuses runs of several revisions, and to add runs to those of another revision than this program's. Without `rerun`
/// nothing can be run again.
pub(crate) fn are_one<E: From<StoreError>>(
    journal: &mut Journal,
    folder: &Path,
    is_adding: bool,
    rerun: Option<Rerun<'_, E>>,
) -> Result<(), E> {
    let own = is_adding.then_some(REVISION);
    let all = |journal: &Journal| {
        let revisions = journal.files().into_iter().map(|(.., head)| head.revision);
        revisions.chain(own).collect_by_insertion::<BTreeSet<_>>()
    };
    if all(journal).len() <= 1 {
        return Ok(());
    }
    if let Some(rerun) = rerun {
        let files = journal.files().into_iter();
        let unsaid = files.filter(|(.., head)| !head.is_said && head.revision != REVISION);
        for file in unsaid.map(|(file, ..)| file).collect::<Vec<_>>() {
            if repeats(journal, file, rerun)? {
                journal.repeats(file);
            }
        }
    }
    if all(journal).len() <= 1 {
        return Ok(());
    }
    let folder = folder.display();
    let files = journal.files();
    let of_first = files.first().map_or(REVISION, |(.., head)| head.revision);
    let message = if files.iter().all(|(.., head)| head.revision == of_first) {
        format!(
            "{folder} has runs of model revision {of_first}, but this faxsim has revision {REVISION}, which gives \
             different results; request no additional runs, continue with the original faxsim, choose another \
             folder, or start over with --force"
        )
    } else {
        let files =
            files.iter().map(|(_, name, head)| format!("{name} has revision {}", head.revision));
        format!(
            "{folder} mixes model revisions that give different results: {}; keep the files of one \
             revision, and make the missing runs with the faxsim of that revision",
            files.collect::<Vec<_>>().join(", ")
        )
    };
    Err(StoreError::unusable(message).into())
}

/// Whether the first, the middle and the last unit of a file come out the same again.
fn repeats<E: From<StoreError>>(
    journal: &mut Journal,
    file: usize,
    rerun: Rerun<'_, E>,
) -> Result<bool, E> {
    let units = journal.units_of(file);
    let some: BTreeSet<_> =
        [0, units.len() / 2, units.len() - 1].into_iter().collect_by_insertion();
    let mut kept = Vec::new();
    for unit in some.into_iter().map(|at| units[at]) {
        let (metrics, outcome) = journal.whole(unit)?;
        kept.push((unit, metrics, outcome));
    }
    let again = rerun(&kept)?;
    let repeats = |(outcome, (_, metrics, kept)): (_, &(_, Vec<String>, _))| {
        let values = |outcome: &Vec<Vec<Option<f64>>>| outcome.concat();
        let pairs = values(&outcome).into_iter().zip(values(kept)).zip(metrics.iter().cycle());
        // How many events there are is the engine's affair.
        pairs.filter(|(_, metric)| *metric != "events").all(|((one, other), _)| {
            match (one, other) {
                (Some(one), Some(other)) => {
                    (one - other).abs() <= SAME * f64::max(one.abs(), other.abs())
                }
                (one, other) => one == other,
            }
        })
    };
    Ok(again.into_iter().zip(&kept).all(repeats))
}
