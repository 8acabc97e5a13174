//! The metrics of a comparison for which the user names none.

use super::targets;
use crate::analysis::experiment::StudyError;
use crate::analysis::experiment::design::Design;
use crate::record::conclusion::DEFAULT_METRICS;
use crate::record::events::Direction;
use crate::record::metrics::{self, DELIVERED_SHARE, FAILOVER_TIMES};
use crate::scenario::canonical_metric_name;
use crate::scenario::{LoadedScenario, Scenario, Traffic};

/// Returns the default metrics for `site` that follow the [`DEFAULT_METRICS`], with those that the user has `added`.
/// The last delivery time among them ranks.
pub(super) fn of_site(site: &LoadedScenario, added: &[String]) -> Vec<String> {
    let mut own = targets::metric_names(site);
    own.push(delivery_time(site).to_owned());
    let mut names = vec![DELIVERED_SHARE.to_owned()];
    for name in added.iter().filter(|name| !own.contains(name)).chain(&own) {
        if !names.contains(name) && !DEFAULT_METRICS.contains(&name.as_str()) {
            names.push(name.clone());
        }
    }
    names
}

/// Returns the times that the gate holds for the faults of `site`.
pub(super) fn of_failover(site: &Scenario) -> Vec<String> {
    let directions: Vec<_> = site.active_traffic().flat_map(Traffic::directions).collect();
    let mut names = Vec::new();
    for name in FAILOVER_TIMES {
        if metrics::direction(name).is_none_or(|direction| directions.contains(&direction)) {
            names.push(name.to_owned());
        }
    }
    names
}

/// Returns the design that `build` makes for the `listed` metrics and the `further` ones of the site. Those that
/// the user has `named` must exist.
pub(super) fn with_further_metrics(
    listed: &[&str],
    mut further: Vec<String>,
    named: &[String],
    build: &dyn Fn(&[&str]) -> Result<Design, StudyError>,
) -> Result<Design, StudyError> {
    further.retain(|name| !listed.iter().any(|other| canonical_metric_name(other) == *name));
    loop {
        let all: Vec<_> =
            listed.iter().copied().chain(further.iter().map(String::as_str)).collect();
        match build(&all) {
            // A variation can remove the part that a target names.
            Err(StudyError::NoMetric(name, _))
                if further.contains(&name) && !named.contains(&name) =>
            {
                further.retain(|other| *other != name);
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
