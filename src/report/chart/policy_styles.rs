//! The style of each policy, which is the same in every chart and every study.

use super::series::{COLOUR_COUNT, NEUTRAL_STYLE};
use crate::record::conclusion::IDEAL_POLICY;
use crate::record::study::{SAVED_AND_CURRENT, SAVED_SUFFIX};

const BUILT_IN: [(&str, usize); 8] = [
    ("conventional", 0),
    ("patent", 1),
    ("hardened", 2),
    ("shared-queue", 3),
    ("static-proxy", 5),
    (IDEAL_POLICY, 6),
    ("ordered-list", 10),
    ("ranked", 9),
];

/// The styles of other policies. No built-in one without a strategy has their colours.
const FURTHER_STYLES: [usize; 4] = [4, 7, 8, 11];

/// The built-in selection strategies. They avoid the colours of `conventional` and of their protocol for as long as
/// possible.
const STRATEGIES: [(&str, usize); 10] = [
    ("first-offer", 9),
    ("nearest", 10),
    ("most-free", 4),
    ("least-loaded", 7),
    ("round-robin", 8),
    ("random", 5),
    ("listed-order", 11),
    ("d-peers", 3),
    ("threshold", 6),
    ("gossip", 0),
];

/// Returns the style of each of a study's `policies`. The name of a user's policy chooses its style, unless an earlier
/// policy has that.
pub(in crate::report) fn styles_of(policies: &[&str]) -> Vec<usize> {
    let mut styles = Vec::new();
    for policy in policies {
        let style = built_in_style(policy).unwrap_or_else(|| free_style(policy, &styles));
        styles.push(style);
    }
    styles
}

/// Returns the style of the curve at this `position` among those of one policy with different settings. All have its
/// colour.
pub(in crate::report) const fn variant_of(style: usize, position: usize) -> usize {
    style + position * COLOUR_COUNT
}

fn built_in_style(policy: &str) -> Option<usize> {
    let find = |table: &[(&str, usize)], wanted: &str| {
        table.iter().find(|(name, _)| *name == wanted).map(|&(_, style)| style)
    };
    match policy.split_once('/') {
        _ if policy == SAVED_AND_CURRENT[0] || policy.ends_with(SAVED_SUFFIX) => {
            Some(NEUTRAL_STYLE)
        }
        Some(("patent", strategy)) => Some(variant_of(find(&STRATEGIES, strategy)?, 1)),
        Some(("hardened", strategy)) => Some(variant_of(find(&STRATEGIES, strategy)?, 2)),
        _ => find(&BUILT_IN, policy),
    }
}

fn free_style(policy: &str, taken: &[usize]) -> usize {
    let count = FURTHER_STYLES.len();
    let preferred = usize::from(blake3::hash(policy.as_bytes()).as_bytes()[0]);
    let mut attempt = 0;
    loop {
        let colour = FURTHER_STYLES[(preferred + attempt) % count];
        // The first two variants of each colour belong to the strategies.
        let style = if attempt < count { colour } else { variant_of(colour, 2 + attempt / count) };
        if !taken.contains(&style) {
            return style;
        }
        attempt += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ordering::CompactSet;

    #[test]
    fn no_two_policies_of_a_study_share_a_style() {
        let mut names: Vec<_> = BUILT_IN.iter().map(|(name, _)| (*name).to_owned()).collect();
        for (strategy, _) in STRATEGIES {
            names.extend([format!("patent/{strategy}"), format!("hardened/{strategy}")]);
        }
        names.extend((0..20).map(|number| format!("node{number}")));
        let styles = styles_of(&names.iter().map(String::as_str).collect::<Vec<_>>());
        assert_eq!(styles.iter().collect::<CompactSet<_>>().len(), names.len());
    }
}
