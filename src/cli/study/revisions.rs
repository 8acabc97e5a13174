//! Sees to it that the runs of a study are of one revision of the model. Files of runs that are older than such numbers are
//! taken for runs of this program's revision if some of them come out the same when they are made again.

use std::collections::BTreeSet;
use std::num::NonZeroUsize;
use std::path::Path;

use super::journal::Journal;
use crate::cli::exit::{Exit, Failure};
use crate::cli::running;
use crate::experiment::design::Design;
use crate::ordering::CollectByInsertion as _;
use crate::record::revision::REVISION;

/// Values that differ by a smaller share are the same: another order of summation may do that.
const SAME: f64 = 1e-6;

/// Whether the files of a journal say different things of their revision.
pub(in crate::cli) fn differ(journal: &Journal) -> bool {
    let files = journal.files();
    files.iter().any(|(.., head)| head.revision != files[0].2.revision)
}

/// Refuses runs of several revisions, and to add runs to those of another revision than this program's. Without a `design`
/// nothing can be run again.
pub(in crate::cli) fn are_one(
    journal: &mut Journal,
    folder: &Path,
    is_adding: bool,
    design: Option<&Design>,
    jobs: Option<NonZeroUsize>,
) -> Result<(), Failure> {
    let own = is_adding.then_some(REVISION);
    let all = |journal: &Journal| {
        let revisions = journal.files().into_iter().map(|(.., head)| head.revision);
        revisions.chain(own).collect_by_insertion::<BTreeSet<_>>()
    };
    if all(journal).len() <= 1 {
        return Ok(());
    }
    if let Some(design) = design {
        let files = journal.files().into_iter();
        let unsaid = files.filter(|(.., head)| !head.is_said && head.revision != REVISION);
        for file in unsaid.map(|(file, ..)| file).collect::<Vec<_>>() {
            if repeats(journal, file, design, jobs)? {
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
    Err(Failure::new(Exit::Usage, message))
}

/// Whether the first, the middle and the last unit of a file come out the same again.
fn repeats(
    journal: &mut Journal,
    file: usize,
    design: &Design,
    jobs: Option<NonZeroUsize>,
) -> Result<bool, Failure> {
    let units = journal.units_of(file);
    let some: BTreeSet<_> =
        [0, units.len() / 2, units.len() - 1].into_iter().collect_by_insertion();
    let mut kept = Vec::new();
    for unit in some.into_iter().map(|at| units[at]) {
        let (metrics, outcome) = journal.whole(unit)?;
        kept.push((unit, metrics, outcome));
    }
    let again = running::all(&kept, jobs, "replications repeated", |(unit, metrics, _), go_on| {
        design.run_for(metrics, *unit, &mut || go_on(()))
    })?;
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
