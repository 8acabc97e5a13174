//! Words the sizes of single servers and trunks.

use super::designs::format_cost;
use super::verdict::describe_bottleneck;
use super::{RunClock, describe_condition};
use crate::base::words::{format_count, join_with_and};
use crate::record::sizing::TargetVerdict;
use crate::scenario::equipment::{Equipment, PartSize};
use crate::sizing::report::failover::set_options;
use crate::sizing::results::capacity::{CapacityPlan, SituationKind};
use crate::sizing::results::designs::SizesByPart;

/// Returns a phrase such as "23 channels and 4 lines", with the totals of a site.
pub(crate) fn name_equipment(Equipment { servers, lines, channels }: Equipment) -> String {
    let lines = format_count(lines, "line") + if servers > 1 { " in all" } else { "" };
    if channels == 0 { lines } else { format!("{} and {lines}", format_count(channels, "channel")) }
}

/// Returns a phrase such as "11 lines on north and 8 on south".
pub(crate) fn name(parts: &[PartSize]) -> String {
    let mut phrases = Vec::new();
    let mut last_key = "";
    for alike in parts.chunk_by(|first, next| (first.key, first.size) == (next.key, next.size)) {
        let PartSize { key, size, .. } = alike[0];
        let amount = if key == last_key {
            size.to_string()
        } else {
            format_count(size, key.trim_end_matches('s'))
        };
        let each = if alike.len() > 1 { " each" } else { "" };
        let names: Vec<_> = alike.iter().map(|part| part.name.clone()).collect();
        phrases.push(format!("{amount}{each} on {}", join_with_and(&names)));
        last_key = key;
    }
    join_with_and(&phrases)
}

/// Like [`name`], followed by "is" or "are".
fn name_with_verb(parts: &[PartSize]) -> String {
    let is_singular = parts.iter().all(|part| part.size == 1 && part.key == parts[0].key);
    let verb = if is_singular { "is" } else { "are" };
    format!("{} {verb}", name(parts))
}

/// Returns the sentences on the `sizes` of `plan`, which follow the verdict on the present site.
pub(super) fn sentences(plan: &CapacityPlan, sizes: &SizesByPart) -> Vec<String> {
    let SizesByPart { changed, set, design, are_listed, .. } = sizes;
    let total = |equipment: Equipment| equipment.lines + equipment.channels;
    let is_smaller = total(design.equipment) < total(plan.equipment);
    let sentence = match design.verdict {
        TargetVerdict::No if !is_smaller => return describe_failure(plan, sizes),
        TargetVerdict::Yes if changed.is_empty() && sizes.is_least_for_sale => {
            "No smaller size can be bought.".to_owned()
        }
        TargetVerdict::Yes if changed.is_empty() && *are_listed => {
            "No smaller size that can be bought was shown to be enough.".to_owned()
        }
        TargetVerdict::Yes if !changed.is_empty() => {
            let too = if is_smaller { " too" } else { "" };
            let costs = design.cost.zip(sizes.current_cost);
            let cost = costs.map_or_else(String::new, |(new, old)| {
                format!(
                    ", and the site then costs {} instead of {}",
                    format_cost(new),
                    format_cost(old)
                )
            });
            let doubt = if sizes.is_rough { " That search was brief, so less may do." } else { "" };
            let options = set_options(set);
            format!("{} enough{too}{cost}: `{options}`.{doubt}", name_with_verb(changed))
        }
        TargetVerdict::Undecided if !changed.is_empty() => format!(
            "It is inconclusive whether {} enough; increase --replications.",
            name_with_verb(changed)
        ),
        _ => return Vec::new(),
    };
    vec![sentence]
}

/// Says that even the largest `sizes` miss a target, and why.
fn describe_failure(plan: &CapacityPlan, sizes: &SizesByPart) -> Vec<String> {
    let limit = if sizes.are_listed { " that can be bought" } else { "" };
    let mut sentences = vec![format!("No larger size{limit} was found to be enough.")];
    for (kind, _, bottleneck) in &sizes.situations {
        let Some(bottleneck) = bottleneck else { continue };
        let condition = match kind {
            SituationKind::Baseline => String::new(),
            _ if kind.is_further_time() => continue,
            _ => format!(", {}", describe_condition(RunClock::for_plan(plan), kind)),
        };
        sentences.push(format!(
            "Even with {}{condition}, {}.",
            name_equipment(sizes.design.equipment),
            describe_bottleneck(bottleneck, &plan.changes)
        ));
    }
    sentences
}
