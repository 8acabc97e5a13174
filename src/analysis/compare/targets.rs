//! The targets that a comparison ranks by.

use crate::analysis::experiment::default_targets::{default_targets, with_deadline_targets};
use crate::record::metrics;
use crate::record::study_targets::{Bound, StudyTarget};
use crate::scenario::canonical_metric_name;
use crate::scenario::{Comparison, LoadedScenario};

/// Returns the targets of `site`, without peak hours. Targets that do not fit the site are left to the
/// commands that judge them.
pub(crate) fn of_site(site: &LoadedScenario) -> Vec<StudyTarget> {
    let scenario = &site.scenario;
    let texts = if scenario.targets().is_empty() {
        default_targets(scenario)
    } else {
        with_deadline_targets(scenario.targets(), scenario)
    };
    let claims: Result<Vec<_>, _> = texts.iter().map(|text| site.claim(text)).collect();
    let mut targets = Vec::new();
    for claim in claims.unwrap_or_default() {
        let comparison = match claim.comparison {
            Comparison::Less => Bound::Below,
            Comparison::AtMost => Bound::AtMost,
            Comparison::More => Bound::Above,
            Comparison::AtLeast => Bound::AtLeast,
            Comparison::Equal | Comparison::Unequal | Comparison::Agrees => return Vec::new(),
        };
        let metric = canonical_metric_name(metrics::without_busy_hour(&claim.measure));
        let metric = metrics::for_target(&metric);
        // A run in which the time never comes misses the target, whatever the mean of the others.
        if let Some(flag) = metrics::never_flag(&metric)
            && claim.is_upper_bound()
            && scenario.has_permanent_fault()
        {
            let metric = flag.to_owned();
            targets.push(StudyTarget {
                metric,
                comparison: Bound::AtMost,
                limit: 0.0,
                peak_hours: 0,
            });
        }
        targets.push(StudyTarget { metric, comparison, limit: claim.limit, peak_hours: 0 });
    }
    targets
}

/// Returns the metrics of the targets of `site`, each once.
pub(super) fn metric_names(site: &LoadedScenario) -> Vec<String> {
    let mut names = Vec::new();
    for StudyTarget { metric, .. } in of_site(site) {
        if !names.contains(&metric) {
            names.push(metric);
        }
    }
    names
}
