//! Orders the alternatives of a failure analysis by [the rule of `compare`](crate::ranking::rule). Each is
//! judged by its own failures, so that no value depends on the parts of another.

use super::failover::{Impact, PolicyFindings};
use super::failure_changes::{FailoverAlternative, Respect, redefined_respects};
use crate::ranking::rule::{self, Contest, Criterion, Pair, Placing, Threshold};
use crate::ranking::series::StudentBounds;
use crate::record::sizing::TargetVerdict;

/// The failures that miss a target, and then the most undelivered, lost, duplicated and late faxes.
const RESPECTS: [Respect; 5] =
    [Respect::Targets, Respect::UNDELIVERED, Respect::LOST, Respect::DUPLICATED, Respect::LATE];
const LISTING_ORDER: [usize; 5] = [0, 1, 2, 3, 4];

impl PolicyFindings {
    /// Returns the failure and time with the highest mean of the `count` with this index.
    fn worst_impact(&self, count: usize) -> &Impact {
        let mut worst = &self.baseline;
        for failure in &self.failures {
            for impact in std::iter::once(&failure.impact).chain(&failure.impact.by_time) {
                if impact.total(count) > worst.total(count) {
                    worst = impact;
                }
            }
        }
        worst
    }

    pub(crate) fn highest_total(&self, count: usize) -> f64 {
        self.worst_impact(count).total(count)
    }
}

/// The lead of the only alternative that beats every other.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FailoverLead {
    pub(crate) winner: usize,
    pub(crate) runner_up: usize,
    /// The respect that separates the two.
    pub(crate) respect: Respect,
    /// Whether the winner significantly beats every other alternative.
    pub(crate) is_sure: bool,
}

#[derive(Debug)]
pub(crate) struct FailoverRanking {
    /// From the best down.
    pub(crate) order: Vec<Placing>,
    /// The first alternative, and those that it does not beat.
    pub(crate) leaders: Vec<usize>,
    pub(crate) lead: Option<FailoverLead>,
}

impl FailoverRanking {
    /// There must be at least two `alternatives`.
    pub(super) fn new(alternatives: &[FailoverAlternative<'_>]) -> Self {
        let contest = FailoverContest::new(alternatives);
        let order = rule::order(&contest);
        let winner = order[0].alternative;
        let mut leaders = vec![winner];
        let mut reasons = Vec::new();
        let mut is_sure = true;
        for &Placing { alternative: other, .. } in &order[1..] {
            let pair = Pair { own: winner, other };
            match rule::reason(&contest, pair) {
                Some(reason) => {
                    is_sure &= rule::doubt(&contest, pair, reason).is_none();
                    reasons.push(RESPECTS[reason]);
                }
                None => leaders.push(other),
            }
        }
        let runner_up = order[1].alternative;
        let lead = (leaders.len() == 1).then(|| FailoverLead {
            winner,
            runner_up,
            respect: reasons[0],
            is_sure,
        });
        Self { order, leaders, lead }
    }
}

struct FailoverContest<'a> {
    alternatives: &'a [FailoverAlternative<'a>],
    bounds: StudentBounds,
}

impl<'a> FailoverContest<'a> {
    fn new(alternatives: &'a [FailoverAlternative<'a>]) -> Self {
        Self { alternatives, bounds: StudentBounds::default() }
    }

    const fn sides(&self, pair: Pair) -> [&'a FailoverAlternative<'a>; 2] {
        [&self.alternatives[pair.own], &self.alternatives[pair.other]]
    }
}

impl Contest for FailoverContest<'_> {
    fn alternative_count(&self) -> usize {
        self.alternatives.len()
    }

    fn criterion_count(&self) -> usize {
        RESPECTS.len()
    }

    fn criterion(&self, index: usize) -> Criterion {
        let is_of_faxes = matches!(RESPECTS[index], Respect::Count(_));
        Criterion::new(if is_of_faxes { Threshold::FAXES } else { Threshold::ONE })
    }

    fn listing_order(&self) -> &[usize] {
        &LISTING_ORDER
    }

    fn harms(&self, pair: Pair, criterion: usize) -> Option<[f64; 2]> {
        let sides = self.sides(pair);
        let respect = RESPECTS[criterion];
        let redefined =
            redefined_respects(sides.map(|side| side.findings), sides.map(|side| side.design));
        if redefined.contains(&respect) {
            return None;
        }
        Some(sides.map(|side| match respect {
            Respect::Count(count) => side.design.highest_total(count),
            _ => side.design.count(TargetVerdict::No) as f64,
        }))
    }

    fn margin(&self, pair: Pair, criterion: usize) -> f64 {
        let sides @ [own_side, _] = self.sides(pair);
        let Respect::Count(count) = RESPECTS[criterion] else {
            return own_side.design.count(TargetVerdict::Undecided) as f64;
        };
        let [own, other] = sides.map(|side| &side.design.worst_impact(count).totals);
        let differences: Vec<_> = own
            .iter()
            .zip(other)
            .map(|(own, other)| f64::from(own[count] - other[count]))
            .collect();
        match differences.len() {
            2.. => self.bounds.margin(&differences),
            _ if sides.iter().all(|side| side.findings.is_exact) => 0.0,
            _ => f64::INFINITY,
        }
    }
}
