//! The runs that another version of a policy has saved, which take the place of a study's baseline.

use crate::base::engine::chance;
use crate::base::ordering::CompactMap;
use crate::record::study::{
    ReplicationValues, SAVED_AND_CURRENT, SAVED_SUFFIX, StudyPlan, Variation,
};
use crate::scenario::content_hash::has_content;

/// Precedes the policy in the variations of a study that compares several with their saved versions.
pub(crate) const POLICY_CHOICE: &str = "policy=";

/// The runs of one policy in one variation.
#[derive(Clone, Debug)]
pub(crate) struct SavedVersion {
    /// The name of each column of the runs.
    pub(crate) metrics: Vec<String>,
    /// The runs from replication 1 on, each with a row for each batch.
    pub(crate) runs: Vec<ReplicationValues>,
    /// Whether chance cannot change the runs.
    pub(crate) is_exact: bool,
}

has_content!(struct SavedVersion { metrics, runs, is_exact });

impl SavedVersion {
    /// Returns the rows of `replication`, with the values of `metrics`. Those that were not saved are `None`.
    pub(super) fn rows(&self, replication: u32, metrics: &[String]) -> ReplicationValues {
        if !self.is_exact {
            chance::note_draw();
        }
        let columns: CompactMap<_, _> = self.metrics.iter().zip(0..).collect();
        let mut rows = Vec::new();
        for row in self.runs.get(replication as usize - 1).into_iter().flatten() {
            rows.push(row.select(metrics.iter().map(|name| columns.get(&name).copied())));
        }
        rows
    }
}

/// Returns the plan that compares each policy of `plan` with its saved version, which is the baseline. Several
/// policies become conditions: each variation is repeated for each of them.
pub(super) fn pair_with_saved(plan: &StudyPlan) -> StudyPlan {
    let mut paired = StudyPlan { baseline: 0, ..plan.clone() };
    if let [policy] = &plan.policies[..] {
        paired.policies = vec![format!("{policy}{SAVED_SUFFIX}"), policy.clone()];
        return paired;
    }
    paired.policies = SAVED_AND_CURRENT.map(str::to_owned).into();
    paired.variations.clear();
    for variation in &plan.variations {
        for policy in &plan.policies {
            let choice = format!("{POLICY_CHOICE}{policy}");
            let name = match variation.varied().next() {
                Some(_) => format!("{}, {choice}", variation.name),
                None => choice.clone(),
            };
            paired
                .variations
                .push(Variation { name, set: [&variation.set[..], &[choice]].concat() });
        }
    }
    for metric in &mut paired.metrics {
        metric.exact = None;
    }
    paired
}

/// Returns the policies that the study of `plan` has simulated itself.
pub(crate) fn simulated_policies(plan: &StudyPlan) -> Vec<&str> {
    let mut policies = plan.policies();
    if plan.policies == SAVED_AND_CURRENT {
        policies.clear();
        for variation in &plan.variations {
            let policy = variation.set.last().and_then(|choice| choice.strip_prefix(POLICY_CHOICE));
            policies.extend(policy.filter(|policy| !policies.contains(policy)));
        }
    } else if plan.has_saved_baseline() {
        policies.remove(0);
    }
    policies
}
