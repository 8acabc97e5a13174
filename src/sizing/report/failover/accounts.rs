//! Sets the accounts of the failures that the user has named side by side.

use super::clock;
use crate::report::outage::comparison::OutageComparison;
use crate::sizing::results::failover::{FailoverFindings, Impact, PolicyFindings};
use crate::sizing::results::failover_comparison::FailoverComparison;

/// Returns a table for each failure, the worst first, unless all parts were tried. It has a column for each policy or
/// file of the `comparison`, or else for the only policy.
pub(crate) fn of_chosen_parts<'a>(
    findings: &'a FailoverFindings,
    comparison: Option<&FailoverComparison<'a>>,
) -> Vec<OutageComparison<'a>> {
    if !findings.has_chosen_parts {
        return Vec::new();
    }
    let designs: Vec<(String, &PolicyFindings)> = match comparison {
        Some(comparison) => comparison
            .alternatives
            .iter()
            .map(|alternative| (alternative.name.clone(), alternative.design))
            .collect(),
        None => vec![(findings.main().policy.to_owned(), findings.main())],
    };
    let mut tables = Vec::new();
    for failure in &findings.main().failures {
        let name = failure.name();
        let outage = failure.impact.outage;
        let mut alternatives = Vec::new();
        for (heading, design) in &designs {
            // The worst time may differ between the alternatives.
            let mut impacts = design.impact_of(&name).into_iter().flat_map(at_all_times);
            let account = impacts
                .find(|impact| impact.outage == outage)
                .and_then(|impact| impact.account.as_ref());
            alternatives.extend(account.map(|account| (heading.clone(), Some(account))));
        }
        if !alternatives.is_empty() {
            let subject = format!("{name} down {}", clock(findings).format_times(outage));
            tables.push(OutageComparison { subject, alternatives });
        }
    }
    tables
}

fn at_all_times(impact: &Impact) -> impl Iterator<Item = &Impact> {
    std::iter::once(impact).chain(&impact.by_time)
}
