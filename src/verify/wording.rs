//! Formats counts for the messages of violated invariants.

/// So many jobs, in words.
pub(super) fn jobs(count: usize) -> String {
    if count == 1 { "a job".to_owned() } else { format!("{count} jobs") }
}

/// "1 page" or "2 pages".
pub(super) fn counted(count: impl Into<u64>, noun: &str) -> String {
    let count = count.into();
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// "once", "twice" or "3 times".
pub(super) fn times(count: impl Into<u64>) -> String {
    match count.into() {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        count => format!("{count} times"),
    }
}
