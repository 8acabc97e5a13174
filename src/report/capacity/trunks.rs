//! Explains what a capacity means if several trunks are sized together.

use crate::record::capacity::{CapacityPlan, SituationKind, SituationResult};
use crate::report::format::{self, shell_quote};

/// Returns the channels of all servers or trunks being sized, at their present size.
pub(crate) fn current_total(plan: &CapacityPlan) -> u32 {
    match &plan.trunks[..] {
        [] => plan.current * plan.servers,
        trunks => trunks.iter().map(|trunk| trunk.channels(plan.current)).sum(),
    }
}

/// Returns the notes on the trunks in `situation`: the size of each if they differ, and for the
/// baseline, how they were sized.
pub(super) fn notes(plan: &CapacityPlan, situation: &SituationResult) -> Vec<String> {
    if plan.trunks.len() < 2 {
        return Vec::new();
    }
    let are_equal = plan.trunks.iter().all(|trunk| trunk.floor == 0);
    let mut notes = Vec::new();
    if let Some(enough) = situation.needed.min_sufficient.filter(|_| !are_equal) {
        let sizes = plan.trunks.iter().map(|trunk| {
            let (channels, current) = (trunk.channels(enough), trunk.channels(plan.current));
            let change =
                if channels == current { "as now".to_owned() } else { format!("now {current}") };
            format!("{channels} on {} ({change})", trunk.name)
        });
        let sizes = format::join_with_and(&sizes.collect::<Vec<_>>());
        notes.push(format!("These channels are enough: {sizes}."));
    }
    if situation.kind == SituationKind::Baseline {
        let method = if are_equal {
            "All trunks get the same number of channels, so one with less traffic may need fewer."
        } else {
            "Only the smallest trunk is sized. The others keep their channels or grow with it, and may need fewer."
        };
        let needed = plan.situations.iter().filter_map(|it| it.needed.min_sufficient);
        let highest = needed.fold(plan.current, u32::max);
        let options = plan.trunks.iter().map(|trunk| {
            let range = format!("{}.channels=1..{}", trunk.name, trunk.channels(highest));
            format!("--choose {}", shell_quote(&range))
        });
        let options = options.collect::<Vec<_>>().join(" ");
        // Without a number that is enough, no range is known to contain an answer.
        notes.push(
            if plan
                .situations
                .iter()
                .any(|other| other.remedy.is_some() || other.needed.is_out_of_reach())
            {
                method.to_owned()
            } else {
                format!("{method} To size each on its own, add `{options}`.")
            },
        );
    }
    notes
}
