//! The metrics of a comparison for which the user names none.

use crate::experiment::cases::Requirements;
use crate::record::conclusion::DEFAULT_METRICS;
use crate::record::events::Direction;
use crate::record::metrics::{self, DELIVERED_SHARE};
use crate::scenario::LoadedScenario;

/// Returns the metrics of the targets of `site`, over the whole run. Targets that do not fit the site are
/// left to the commands that judge them.
pub(super) fn target_metrics(site: &LoadedScenario) -> Vec<String> {
    let targets = Requirements::default().targets(site);
    let mut names = Vec::new();
    for claim in targets.map(|targets| targets.claims).unwrap_or_default() {
        let name = metrics::canonical_name(metrics::without_busy_hour(&claim.measure));
        if !names.contains(&name) {
            names.push(name);
        }
    }
    names
}

/// Returns the default metrics for `site` that follow the [`DEFAULT_METRICS`].
pub(super) fn site_metrics(site: &LoadedScenario) -> Vec<String> {
    let mut names = vec![DELIVERED_SHARE.to_owned()];
    for name in target_metrics(site).into_iter().chain([delivery_time(site).to_owned()]) {
        if !names.contains(&name) && !DEFAULT_METRICS.contains(&name.as_str()) {
            names.push(name);
        }
    }
    names
}

/// Returns the time that ranks alternatives. The delivery time of an incoming fax mostly measures its
/// reader.
fn delivery_time(site: &LoadedScenario) -> &'static str {
    let directions: Vec<_> =
        site.scenario.active_traffic().flat_map(|traffic| traffic.directions()).collect();
    if directions.contains(&Direction::Outgoing) {
        "outgoing.delivery_time.p95"
    } else if directions.contains(&Direction::Incoming) {
        "incoming.stored_time.p95"
    } else {
        "internal.delivery_time.p95"
    }
}
