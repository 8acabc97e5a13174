//! The paths of the tables in an output folder, and the names of its charts.

use crate::record::metrics::LOAD_BALANCE;

pub(crate) const SUMMARY_JSON_FILE: &str = "summary.json";

pub(crate) const CALLS_FILE: &str = "data/xferfaxlog";
pub(crate) const COMPARED_TIMELINE_FILE: &str = "data/comparison-timeline.csv";
pub(crate) const COMPARISON_FILE: &str = "data/comparison.csv";
pub(crate) const FAILURES_FILE: &str = "data/failures.csv";
pub(crate) const FAXES_FILE: &str = "data/faxes.csv";
pub(crate) const METRICS_FILE: &str = "data/metrics.csv";
pub(crate) const OUTAGES_FILE: &str = "data/outages.csv";
pub(crate) const RERUNS_FILE: &str = "data/reruns.csv";
pub(crate) const RUNS_FILE: &str = "data/runs.csv";
pub(crate) const SERVERS_FILE: &str = "data/servers.csv";
pub(crate) const SUMMARY_FILE: &str = "data/summary.csv";
pub(crate) const TAKEOVERS_FILE: &str = "data/takeovers.csv";
pub(crate) const TARGETS_FILE: &str = "data/targets.csv";
pub(crate) const TIMELINE_FILE: &str = "data/timeline.csv";

pub(crate) const CAPACITY_CHART: &str = "capacity";
pub(crate) const DELIVERY_TIME_CHART: &str = "delivery-time";
pub(crate) const FIRST_RUN_CHART: &str = "first-run";
pub(crate) const LOSSES_CHART: &str = "undelivered-causes";
pub(crate) const LOAD_BALANCE_CHART: &str = "load-balance";
pub(crate) const OUTAGE_CHART: &str = "outage";
pub(crate) const PROPOSED_SITE_CHART: &str = "proposed-site";
pub(crate) const RANKING_CHART: &str = "ranking";
pub(crate) const SERVER_LOAD_CHART: &str = "server-load";
pub(crate) const SITE_CHART: &str = "site";
pub(crate) const TIME_SPENT_CHART: &str = "time-spent";
pub(crate) const TIMELINE_CHART: &str = "timeline";
pub(crate) const USE_CHART: &str = "use";

/// Follows a chart's name, with a number, in the file names of its further parts.
pub(crate) const PART_SUFFIX: &str = "-part";

// These follow the name of a metric's chart, in the names of its further charts.
pub(crate) const DIFFERENCES_SUFFIX: &str = "-differences";
pub(crate) const RUNS_SUFFIX: &str = "-runs";
pub(crate) const VARIATION_DIFFERENCES_SUFFIX: &str = "-variation-differences";

/// Returns the name of the chart of the means of `metric`.
pub(crate) fn metric_chart(metric: &str) -> &str {
    if metric == LOAD_BALANCE { LOAD_BALANCE_CHART } else { metric }
}

/// Returns whether `stem` names the file of `chart`, or of one of its further parts.
pub(crate) fn is_file_of_chart(stem: &str, chart: &str) -> bool {
    let part = stem.strip_prefix(chart).and_then(|rest| rest.strip_prefix(PART_SUFFIX));
    stem == chart || part.is_some_and(|number| number.parse::<u32>().is_ok())
}

/// Returns the names of all charts that a study of `metrics` may have.
pub(crate) fn study_charts<'m>(metrics: impl Iterator<Item = &'m str>) -> Vec<String> {
    let fixed = [
        RANKING_CHART,
        SERVER_LOAD_CHART,
        DELIVERY_TIME_CHART,
        TIME_SPENT_CHART,
        LOSSES_CHART,
        FIRST_RUN_CHART,
        OUTAGE_CHART,
        SITE_CHART,
    ];
    let mut names = fixed.map(str::to_owned).to_vec();
    for chart in metrics.map(metric_chart) {
        names.extend(
            ["", DIFFERENCES_SUFFIX, VARIATION_DIFFERENCES_SUFFIX, RUNS_SUFFIX]
                .map(|suffix| format!("{chart}{suffix}")),
        );
    }
    names
}

/// The names of all charts that a failure analysis may have.
pub(crate) const FAILOVER_CHARTS: [&str; 4] =
    [SITE_CHART, PROPOSED_SITE_CHART, RANKING_CHART, TIMELINE_CHART];

/// The charts that a report of `plan` may have.
pub(crate) const PLAN_CHARTS: [&str; 3] = [SITE_CHART, CAPACITY_CHART, USE_CHART];
