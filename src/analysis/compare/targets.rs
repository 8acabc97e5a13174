//! The targets that a comparison ranks by.

use crate::experiment::cases::Requirements;
use crate::record::metrics;
use crate::record::study_targets::{Bound, StudyTarget};
use crate::scenario::{Comparison, LoadedScenario};

/// Returns the targets of `site`, without peak hours. Targets that do not fit the site are left to the
/// commands that judge them.
pub(crate) fn of_site(site: &LoadedScenario) -> Vec<StudyTarget> {
    let claims = Requirements::default().targets(site).map(|targets| targets.claims);
    let mut targets = Vec::new();
    for claim in claims.unwrap_or_default() {
        let comparison = match claim.comparison {
            Comparison::Less => Bound::Below,
            Comparison::AtMost => Bound::AtMost,
            Comparison::More => Bound::Above,
            Comparison::AtLeast => Bound::AtLeast,
            Comparison::Equal | Comparison::Unequal | Comparison::Agrees => continue,
        };
        let metric = metrics::canonical_name(metrics::without_busy_hour(&claim.measure));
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
