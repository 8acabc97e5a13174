//! Chooses the alternatives that the tables and charts of a large study show.

use crate::ranking::{RankedStudy, Ranking};
use crate::record::alternatives::{Alternative, Dimension};

/// The most conditions, and the most alternatives in each, that a chart shows.
pub(super) const MAX_SHOWN: usize = 12;

/// Returns the alternatives to show, from the best down: the baseline, the best and the worst.
pub(crate) fn shown_in_order(study: &RankedStudy<'_>, ranking: &Ranking) -> Vec<Alternative> {
    let mut members = ranking.order(study.table);
    if members.len() > MAX_SHOWN && ranking.group.dimension == Dimension::Variation {
        let mut others = members.clone();
        others.retain(|member| *member != ranking.group.baseline);
        let hidden = &others[MAX_SHOWN / 2..others.len() + 1 - MAX_SHOWN / 2];
        members.retain(|member| !hidden.contains(member));
    }
    members
}
