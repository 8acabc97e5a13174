//! The metrics of a comparison for which the user names none.

use super::targets;
use crate::analysis::experiment::StudyError;
use crate::analysis::experiment::design::Design;
use crate::record::conclusion::DEFAULT_METRICS;
use crate::record::events::Direction;
use crate::record::metrics::DELIVERED_SHARE;
use crate::scenario::canonical_metric_name;
use crate::scenario::{LoadedScenario, Traffic};

/// Returns the default metrics for `site` that follow the [`DEFAULT_METRICS`].
fn site_metrics(site: &LoadedScenario) -> Vec<String> {
    let mut names = vec![DELIVERED_SHARE.to_owned()];
    for name in targets::metric_names(site).into_iter().chain([delivery_time(site).to_owned()]) {
        if !names.contains(&name) && !DEFAULT_METRICS.contains(&name.as_str()) {
            names.push(name);
        }
    }
    names
}

/// Returns the design that `build` makes for the `listed` metrics and the further ones of `site`.
pub(super) fn with_site_metrics(
    site: &LoadedScenario,
    listed: &[&str],
    build: &dyn Fn(&[&str]) -> Result<Design, StudyError>,
) -> Result<Design, StudyError> {
    let mut added = site_metrics(site);
    added.retain(|name| !listed.iter().any(|other| canonical_metric_name(other) == *name));
    loop {
        let all: Vec<_> = listed.iter().copied().chain(added.iter().map(String::as_str)).collect();
        match build(&all) {
            // A variation can remove the part that a target names.
            Err(StudyError::NoMetric(name, _)) if added.contains(&name) => {
                added.retain(|other| *other != name);
            }
            design => return design,
        }
    }
}

/// Returns the time that ranks alternatives. The delivery time of an incoming fax mostly measures its
/// reader.
fn delivery_time(site: &LoadedScenario) -> &'static str {
    let directions: Vec<_> = site.scenario.active_traffic().flat_map(Traffic::directions).collect();
    if directions.contains(&Direction::Outgoing) {
        "outgoing.delivery_time.p95"
    } else if directions.contains(&Direction::Incoming) {
        "incoming.stored_time.p95"
    } else {
        "internal.delivery_time.p95"
    }
}
