//! Formats counts for the messages of violated invariants.

use crate::base::ids::JobId;
use crate::base::words::join_with;

/// The most jobs that a message lists.
const MAX_LISTED_JOBS: usize = 4;

/// Names jobs, as in "job 1" or "job 1, job 2 or job 5". Without any, it says "no job".
pub(super) fn format_job_ids(jobs: impl IntoIterator<Item = JobId>, conjunction: &str) -> String {
    let mut names: Vec<_> = jobs.into_iter().map(|job| format!("job {}", job.0)).collect();
    if names.len() > MAX_LISTED_JOBS {
        let others = names.split_off(MAX_LISTED_JOBS - 1);
        names.push(format!("{} others", others.len()));
    }
    if names.is_empty() { "no job".to_owned() } else { join_with(&names, conjunction) }
}

/// Formats a job count: "a job" or "2 jobs".
pub(super) fn format_jobs(count: usize) -> String {
    if count == 1 { "a job".to_owned() } else { format!("{count} jobs") }
}

/// Formats a repetition count: "once", "twice" or "3 times".
pub(super) fn format_times(count: impl Into<u64>) -> String {
    match count.into() {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        count => format!("{count} times"),
    }
}
