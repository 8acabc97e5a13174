//! The laws for runs with the models: those that hold after each event ([`always`]), and those that
//! hold once every fault is over and the run has had its time ([`at_rest`]). Each law has its
//! module. They are the [laws of worlds without time](crate::verify::invariants), as far as a run
//! shows them.

mod calls;
mod delivered_once;
pub(super) mod kept;
mod reached;
mod settled;
mod sound;
mod told;
mod told_once;

pub use super::watch::Run;
use crate::ids::JobId;
use crate::simulation::JobFacts;
use crate::verify::invariants::{
    ASKS_FOR_WHAT_IS, COMES_TO_AN_END, DELIVERED_ONCE, KEEPS_SEND_TIMES, LIMITS_DIALS,
    NONE_IS_LOST, NOTHING_IS_LEFT, TOLD_ONCE, Violation,
};

/// Says what is wrong with a job, if anything.
type OfJob = fn(&Run<'_>, &JobFacts<'_>) -> Option<String>;

const OF_JOBS: [(&str, OfJob); 7] = [
    (NONE_IS_LOST, kept::broken),
    (TOLD_ONCE, told_once::broken),
    (DELIVERED_ONCE, delivered_once::broken),
    (ASKS_FOR_WHAT_IS, sound::broken),
    (KEEPS_SEND_TIMES, calls::outside_window),
    (LIMITS_DIALS, calls::surplus),
    ("no fax is in doubt without a call", calls::groundless_doubt),
];

/// Says what is wrong with the run or with jobs that are no longer known, if anything.
type OfRun = fn(&Run<'_>) -> Option<String>;

const OF_RUNS: [(&str, OfRun); 3] = [
    (NONE_IS_LOST, kept::lost),
    ("every client is told in the end", told::broken),
    ("nobody who runs is taken for dead", reached::broken),
];

/// The laws that hold after every event.
pub fn always(run: &Run<'_>) -> Result<(), Violation> {
    for (law, broken) in OF_RUNS {
        if let Some(what) = broken(run) {
            return Err(Violation { law, what });
        }
    }
    for job in run.jobs() {
        for (law, broken) in OF_JOBS {
            if let Some(what) = broken(run, &job) {
                return Err(Violation { law, what });
            }
        }
    }
    Ok(())
}

/// Checks the laws that hold in the end. The violation says what is pending, and why.
pub fn at_rest(run: &Run<'_>) -> Result<(), Violation> {
    if let Some(what) = settled::unsettled(run) {
        return Err(Violation { law: COMES_TO_AN_END, what });
    }
    match settled::left_behind(run) {
        Some(what) => Err(Violation { law: NOTHING_IS_LEFT, what }),
        None => Ok(()),
    }
}

/// The jobs that have not come to their ends yet.
pub fn open(run: &Run<'_>) -> Vec<JobId> {
    run.jobs().filter(|job| !settled::is_settled(run, job)).map(|job| job.id).collect()
}

/// Whether the laws for the end of a run hold already.
pub fn is_at_rest(run: &Run<'_>) -> bool {
    run.jobs().all(|job| settled::is_settled(run, &job)) && settled::left_behind(run).is_none()
}
