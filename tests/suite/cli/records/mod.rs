//! Tests of replaying call records, and of fitting scenarios to them.

mod bursts;
mod busy_days;
mod call_records;
mod from_log;
mod gaps;
mod hylafax_logs;
mod log_replay;
mod mailings;
mod mappings;
mod own_failures;
mod projects;
mod round_trip;

/// Removes the warning that fax or voice was inferred, which depends on the format of a log and not on its calls.
fn without_inference(text: &str) -> String {
    let others: String = text
        .split_inclusive('\n')
        .filter(|line| !line.contains("Fax or voice was inferred"))
        .collect();
    others.replace("fit-warnings = [\n]\n", "")
}
