//! Repeats a run with one change, and with the same seed. A single run shows what its faxes waited
//! for, but not what would have happened otherwise.

use crate::cli::{option_args, runner};
use crate::record::findings::{FaxCounts, RunFindings};
use crate::report::format::{join_with_and, shell_quote};
use crate::report::headline::{format_thousands, pluralise};
use crate::scenario::{LoadedScenario, Scenario};

/// Returns sentences on the net effect of the outages, and on that of `own-lines`, if the
/// `findings` raise these questions. A control run that cannot finish gives no sentence.
pub(super) fn describe(loaded: &LoadedScenario, findings: &RunFindings) -> Vec<String> {
    let mut sentences = Vec::new();
    if !findings.harms.is_empty() && !findings.outages.is_empty() {
        sentences.extend(without_outages(&loaded.scenario));
    }
    if findings.has_lost_callers() && findings.blocked_by_peer_faxes > 0 {
        sentences.extend(with_more_own_lines(loaded, undelivered(&findings.faxes)));
    }
    sentences
}

fn without_outages(scenario: &Scenario) -> Option<String> {
    let mut healthy = scenario.clone();
    healthy.set_faults(Vec::new());
    healthy.drains.clear();
    Some(format!("Without faults and drains, {}.", describe_counts(&simulate(&healthy)?)))
}

/// Tries one line, half the lines and all lines of the largest server. A higher value is named only
/// if it saves over a tenth of the remaining undelivered faxes, and more than one.
fn with_more_own_lines(loaded: &LoadedScenario, mut fewest: u64) -> Vec<String> {
    let servers = &loaded.scenario.servers;
    let lines = servers.iter().map(|server| server.lines).max().unwrap_or(1);
    let mut values = vec![1, lines.div_ceil(2), lines];
    values.dedup();
    values.retain(|&value| servers.iter().any(|server| server.own_lines < value));
    let (mut sentences, mut tried) = (Vec::new(), Vec::new());
    for value in values {
        let mut changed = loaded.scenario.clone();
        for server in &mut changed.servers {
            server.spec.own_lines = server.own_lines.max(value);
        }
        let Some(faxes) = simulate(&changed) else { break };
        tried.push(value.to_string());
        if undelivered(&faxes) + (fewest / 10).max(1) < fewest {
            fewest = undelivered(&faxes);
            let options = own_lines_options(loaded, value);
            let remark = if value == lines { " (no lines are lent)" } else { "" };
            sentences.push(format!("With `{options}`, {}{remark}.", describe_counts(&faxes)));
        }
    }
    if sentences.is_empty() && !tried.is_empty() {
        let tried = join_with_and(&tried);
        sentences.push(format!(
            "Raising `own-lines` does not clearly help in this run (tried: {tried})."
        ));
    }
    sentences
}

/// Returns the options that raise `own-lines` to `value` wherever it is lower.
fn own_lines_options(loaded: &LoadedScenario, value: u32) -> String {
    let servers = loaded.scenario.servers.iter().filter(|server| server.own_lines < value);
    let names: Vec<_> = servers.map(|server| server.name.clone()).collect();
    let tables = loaded.tables_for("servers", &names);
    let settings =
        tables.iter().map(|table| shell_quote(&format!("servers.{table}.own-lines={value}")));
    option_args("--set", settings).collect::<Vec<_>>().join(" ")
}

fn simulate(scenario: &Scenario) -> Option<FaxCounts> {
    Some(runner::run(scenario).ok()?.run.findings.faxes)
}

const fn undelivered(faxes: &FaxCounts) -> u64 {
    faxes.failed + faxes.lost
}

fn describe_counts(faxes: &FaxCounts) -> String {
    format!(
        "the same run leaves {} undelivered, {} late and {} in progress",
        pluralise(undelivered(faxes), "fax", "faxes"),
        format_thousands(faxes.late),
        format_thousands(faxes.in_flight)
    )
}
