//! Repeats a run with one change, and with the same seed. A single run shows what its faxes waited
//! for, but not what would have happened otherwise.

use crate::cli::{option_args, runner};
use crate::record::findings::{FaxCounts, RunFindings};
use crate::report::format::shell_quote;
use crate::report::headline::{format_thousands, pluralise};
use crate::scenario::{LoadedScenario, Scenario};

/// Returns a sentence on the net effect of the outages, and one on that of `own-lines`, if the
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
    healthy.faults.clear();
    healthy.drains.clear();
    Some(format!("Without faults and drains, {}.", describe_counts(&simulate(&healthy)?)))
}

/// Tries one line, half the lines and all lines of the largest server. A higher value wins only if
/// it saves over a tenth of the undelivered faxes, and more than one.
fn with_more_own_lines(loaded: &LoadedScenario, mut fewest: u64) -> Option<String> {
    let servers = &loaded.scenario.servers;
    let lines = servers.iter().map(|server| server.lines).max()?;
    let mut values = vec![1, lines.div_ceil(2), lines];
    values.dedup();
    values.retain(|&value| servers.iter().any(|server| server.own_lines < value));
    let mut best = None;
    for &value in &values {
        let mut changed = loaded.scenario.clone();
        for server in &mut changed.servers {
            server.spec.own_lines = server.own_lines.max(value);
        }
        let faxes = simulate(&changed)?;
        if undelivered(&faxes) + (fewest / 10).max(1) < fewest {
            fewest = undelivered(&faxes);
            best = Some((value, faxes));
        }
    }
    if let Some((value, faxes)) = best {
        let options = own_lines_options(loaded, value);
        return Some(format!("With `{options}`, {}.", describe_counts(&faxes)));
    }
    let values = Vec::from_iter(values.iter().map(u32::to_string)).join(" or ");
    (!values.is_empty())
        .then(|| format!("Raising `own-lines` to {values} does not clearly help in this run."))
}

/// Returns the options that raise `own-lines` to `value` wherever it is lower.
fn own_lines_options(loaded: &LoadedScenario, value: u32) -> String {
    let servers = loaded.scenario.servers.iter().filter(|server| server.own_lines < value);
    let names: Vec<_> = servers.map(|server| server.name.clone()).collect();
    let tables = loaded.tables_for("servers", &names);
    let settings =
        tables.iter().map(|table| shell_quote(&format!("servers.{table}.own-lines={value}")));
    Vec::from_iter(option_args("--set", settings)).join(" ")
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
