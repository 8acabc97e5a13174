//! Formats counts for the messages of violated invariants.

/// Formats a job count: "a job" or "2 jobs".
pub(super) fn format_jobs(count: usize) -> String {
    if count == 1 { "a job".to_owned() } else { format!("{count} jobs") }
}

/// Formats a count with its noun: "1 page" or "2 pages".
pub(super) fn format_count(count: impl Into<u64>, noun: &str) -> String {
    let count = count.into();
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Formats a repetition count: "once", "twice" or "3 times".
pub(super) fn format_times(count: impl Into<u64>) -> String {
    match count.into() {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        count => format!("{count} times"),
    }
}
