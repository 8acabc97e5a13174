//! Explains what a capacity means if several trunks are sized together.

use crate::base::words::join_with_and;
use crate::sizing::results::capacity::{CapacityPlan, SituationKind, SituationResult};

/// Names the size of each trunk that is enough in `situation`, if they differ.
pub(super) fn describe_sizes(plan: &CapacityPlan, situation: &SituationResult) -> Option<String> {
    if plan.by_part.is_some() || plan.trunks.iter().all(|trunk| trunk.floor == 0) {
        return None;
    }
    let enough = situation.needed.min_sufficient?;
    let sizes = plan.trunks.iter().map(|trunk| {
        let (channels, current) = (trunk.channels(enough), trunk.channels(plan.current));
        let change =
            if channels == current { "as now".to_owned() } else { format!("now {current}") };
        format!("{channels} on {} ({change})", trunk.name)
    });
    let sizes = join_with_and(&sizes.collect::<Vec<_>>());
    Some(format!("These channels are enough: {sizes}."))
}

/// Returns the notes on the trunks in `situation`: the size of each if they differ, and for the
/// baseline, how they were sized.
pub(super) fn notes(plan: &CapacityPlan, situation: &SituationResult) -> Vec<String> {
    if plan.trunks.len() < 2 || plan.by_part.is_some() {
        return Vec::new();
    }
    let are_equal = plan.trunks.iter().all(|trunk| trunk.floor == 0);
    let mut notes = Vec::from_iter(describe_sizes(plan, situation));
    if situation.kind == SituationKind::Baseline {
        let method = if are_equal {
            "All trunks get the same number of channels, so one with less traffic may need fewer."
        } else {
            "Only the smallest trunk is sized. The others keep their channels or grow with it, and may need fewer."
        };
        notes.push(method.to_owned());
    }
    notes
}
