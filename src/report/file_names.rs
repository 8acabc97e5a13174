//! The names of the tables and charts in the folder of a study.

use super::page::load_balance;

pub(crate) const SUMMARY_JSON_FILE: &str = "summary.json";
pub(crate) const RUNS_FILE: &str = "runs.csv";
pub(crate) const SUMMARY_FILE: &str = "summary.csv";
pub(crate) const DIFFERENCES_FILE: &str = "differences.csv";
pub(crate) const LOAD_FILE: &str = "load-balance.csv";
pub(crate) const PERCENTILES_NAME: &str = "delivery-percentiles";
pub(crate) const PERCENTILES_FILE: &str = "delivery-percentiles.csv";
pub(crate) const FIRST_RUN_NAME: &str = "first-run-backlog";
pub(crate) const FIRST_RUN_FILE: &str = "first-run-backlog.csv";
pub(crate) const LOSSES_NAME: &str = "undelivered-causes";
pub(crate) const LOSSES_FILE: &str = "undelivered-causes.csv";
pub(crate) const TIMES_NAME: &str = "time-causes";
pub(crate) const TIMES_FILE: &str = "time-causes.csv";
pub(crate) const RANGES_NAME: &str = "ranges";
pub(crate) const RANGES_FILE: &str = "ranges.csv";
/// Follows a chart's name, with a number, in the file names of its further parts.
pub(crate) const PART_SUFFIX: &str = "-part";

pub(super) fn chart_name(metric_index: usize, metric: &str, kind: &str) -> String {
    format!("{:02}-{metric}-{kind}", metric_index + 1)
}

/// Returns the names of all charts that a study of `metrics` may have, without the extension.
pub(crate) fn chart_names(metrics: &[String]) -> Vec<String> {
    let mut names = vec![load_balance::NAME.to_owned()];
    for (index, metric) in metrics.iter().enumerate() {
        names.extend(
            ["means", "differences", "variation-differences", "runs"]
                .map(|kind| chart_name(index, metric, kind)),
        );
    }
    names
}

pub(crate) const FAILURES_FILE: &str = "failures.csv";
pub(crate) const BACKLOG_FILE: &str = "backlog.csv";
pub(crate) const FAILOVER_JSON_FILE: &str = "failover.json";

/// The name of the map's file. A study's charts start with a number.
pub(crate) const MAP_NAME: &str = "00-network";
pub(crate) const PROPOSED_MAP_NAME: &str = "00-proposed";
pub(crate) const OUTCOMES_NAME: &str = "comparison";
pub(crate) const BACKLOG_NAME: &str = "comparison-backlog";

/// Returns the names of the charts of an analysis of `failures` failures, without the extension.
pub(crate) fn failover_chart_names(failures: usize) -> Vec<String> {
    (0..failures)
        .map(backlog_chart_name)
        .chain([MAP_NAME, PROPOSED_MAP_NAME, OUTCOMES_NAME, BACKLOG_NAME].map(str::to_owned))
        .collect()
}

/// Returns the file name, without the extension, for the failure with the 0-based `rank`.
pub(crate) fn backlog_chart_name(rank: usize) -> String {
    format!("{:02}-backlog", rank + 1)
}
