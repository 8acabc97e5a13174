//! The rule that orders alternatives, in `compare` and in `failover`. It keeps the order apart from its
//! certainty.
//!
//! Every value is a *harm*, of which less is better. Two alternatives are compared by their means, one
//! criterion after the other, and the first difference that matters is the *reason* for a win. The win is
//! *sure* if it survives moving every difference to its unfavourable bound.
//!
//! 1. Each alternative stands above those that it beats. If neither of two beats the other, the
//!    faster is listed first. A third alternative never swaps two others.
//! 2. The unfavourable bound is Student's one-sided 95 % bound for the paired differences, or for
//!    the setbacks alone if that is lower. A winner must pass every such test, so they need no
//!    Bonferroni correction.
//! 3. A study is undecided if an alternative that nobody significantly beats is beaten in its
//!    means. Load balance leaves no study undecided.
//!
//! Significance decides no order, because with enough runs even a tiny difference is significant,
//! and with few runs a large one is not. `criteria.rs` has the criteria and their thresholds.

use std::cmp::Reverse;

use crate::base::ordering::StableSort as _;

/// Keeps rounding errors from deciding a value that is exactly at a threshold or a limit.
const ROUNDING: f64 = 1e-12;

/// The multiples of a study's runs that advice considers.
const RUN_MULTIPLES: [u32; 6] = [2, 5, 10, 20, 50, 100];

/// Every look at the runs is another chance of a false verdict, so a study stops early only on stronger evidence
/// (the boundary of Haybittle and Peto). A verdict is *firm* if this multiple of the runs would give it too.
pub(super) const FIRM_MULTIPLE: f64 = 0.5;

/// The smallest difference that matters.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Threshold {
    pub(super) absolute: f64,
    /// The difference must also reach this fraction of the larger value.
    pub(super) relative: f64,
}

impl Threshold {
    pub(crate) const FAXES: Self = Self { absolute: 1.0, relative: 0.05 };
    /// For a whole number, in which any difference matters.
    pub(crate) const ONE: Self = Self { absolute: 1.0, relative: 0.0 };

    /// Returns whether the harm `own` is above `other` by `multiple` times this threshold.
    pub(super) fn is_exceeded(self, own: f64, other: f64, multiple: f64) -> bool {
        let amount = self.absolute.max(self.relative * own.abs().max(other.abs()));
        own - other >= multiple * amount - ROUNDING
    }
}

/// The most harm that a target allows.
#[derive(Clone, Copy, Debug)]
pub(super) struct HarmLimit {
    pub(super) harm: f64,
    /// Whether the limit itself is a miss, as in `lost < 1`.
    pub(super) is_strict: bool,
}

/// One respect in which alternatives are compared.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Criterion {
    pub(super) threshold: Threshold,
    pub(super) limit: Option<HarmLimit>,
}

impl Criterion {
    pub(crate) const fn new(threshold: Threshold) -> Self {
        Self { threshold, limit: None }
    }

    /// Returns whether this is a target, and `harm` meets it.
    pub(super) fn is_met(self, harm: f64) -> bool {
        match self.limit {
            Some(HarmLimit { harm: limit, is_strict: true }) => harm < limit - ROUNDING,
            Some(HarmLimit { harm: limit, is_strict: false }) => harm <= limit + ROUNDING,
            None => false,
        }
    }

    /// Returns whether the harm `own` is worse than `other` by an amount that matters. A target that both
    /// meet decides nothing, and meeting it always beats missing it.
    pub(super) fn is_worse(self, own: f64, other: f64) -> bool {
        !self.is_met(own) && (self.is_met(other) || self.threshold.is_exceeded(own, other, 1.0))
    }
}

/// Two alternatives of a [`Contest`], by their indices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pair {
    pub(crate) own: usize,
    pub(crate) other: usize,
}

impl Pair {
    pub(crate) const fn reversed(self) -> Self {
        Self { own: self.other, other: self.own }
    }
}

/// Some alternatives with their harms. Criteria are numbered from the most severe down. What a contest says
/// about a pair must not depend on its other alternatives.
pub(crate) trait Contest {
    fn alternative_count(&self) -> usize;

    fn criterion_count(&self) -> usize;

    fn criterion(&self, index: usize) -> Criterion;

    /// Returns the criteria in the order in which they list two alternatives of which neither wins.
    fn listing_order(&self) -> &[usize];

    /// Returns the mean harms of `own` and `other`, unless the two cannot be compared in this criterion.
    fn harms(&self, pair: Pair, criterion: usize) -> Option<[f64; 2]>;

    /// Returns by how much the true difference of `own` from `other` may exceed that of their harms.
    fn margin(&self, pair: Pair, criterion: usize) -> f64;
}

/// Returns the criterion in which `own` beats `other`, if it does.
pub(crate) fn reason(contest: &dyn Contest, pair: Pair) -> Option<usize> {
    for index in 0..contest.criterion_count() {
        let Some([own, other]) = contest.harms(pair, index) else { continue };
        let criterion = contest.criterion(index);
        if criterion.is_worse(own, other) {
            return None;
        }
        if criterion.is_worse(other, own) {
            return Some(index);
        }
    }
    None
}

/// Returns the criterion that could overturn the win of `own`, or `None` if that win is sure.
pub(crate) fn doubt(contest: &dyn Contest, pair: Pair, reason: usize) -> Option<usize> {
    doubt_with_more_runs(contest, pair, reason, 1.0)
}

/// Like [`doubt`], if `multiple` times as many runs gave the same means.
pub(super) fn doubt_with_more_runs(
    contest: &dyn Contest,
    pair: Pair,
    reason: usize,
    multiple: f64,
) -> Option<usize> {
    for index in 0..contest.criterion_count() {
        let Some([own, other]) = contest.harms(pair, index) else { continue };
        let criterion = contest.criterion(index);
        let own_at_worst = own + narrowed(contest.margin(pair, index), multiple);
        if criterion.is_worse(own_at_worst, other) {
            return Some(index.min(reason));
        }
        if criterion.is_worse(other, own_at_worst) {
            return None;
        }
    }
    Some(reason)
}

/// Returns what `multiple` times as many runs would make of a `margin`.
pub(super) fn narrowed(margin: f64, multiple: f64) -> f64 {
    margin / multiple.sqrt()
}

/// Returns the smallest multiple of the runs so far that `is_enough`, unless it is out of reach.
pub(super) fn multiple_needed(is_enough: impl Fn(f64) -> bool) -> Option<u32> {
    RUN_MULTIPLES.into_iter().find(|&multiple| is_enough(multiple.into()))
}

fn is_sure_win(contest: &dyn Contest, pair: Pair) -> bool {
    reason(contest, pair).is_some_and(|reason| doubt(contest, pair, reason).is_none())
}

/// Returns whether `own` beats `other`, or is listed before it because neither wins.
fn is_above(contest: &dyn Contest, pair: Pair) -> bool {
    if reason(contest, pair).is_some() {
        return true;
    }
    if reason(contest, pair.reversed()).is_some() {
        return false;
    }
    for &criterion in contest.listing_order() {
        if let Some([own, other]) = contest.harms(pair, criterion)
            && (own - other).abs() > ROUNDING
        {
            return own < other;
        }
    }
    false
}

/// The place of one alternative.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Placing {
    pub(crate) alternative: usize,
    /// Counted from 1. Alternatives share a place if they have the same means, or beat each other in a circle.
    pub(crate) place: usize,
}

/// Returns the alternatives from the best down.
pub(crate) fn order(contest: &dyn Contest) -> Vec<Placing> {
    let count = contest.alternative_count();
    let mut scores = vec![0_usize; count];
    for (own, score) in scores.iter_mut().enumerate() {
        for other in (0..count).filter(|&other| other != own) {
            *score += usize::from(is_above(contest, Pair { own, other }));
        }
    }
    let mut sorted: Vec<_> = (0..count).collect();
    sorted.stable_sort_by_key(|&alternative| Reverse(scores[alternative]));

    let mut placings = Vec::new();
    let mut place = 1;
    // The last position that some earlier alternative does not stand above.
    let mut end_of_place = 0;
    for (position, &own) in sorted.iter().enumerate() {
        if position > end_of_place {
            place = position + 1;
            end_of_place = position;
        }
        placings.push(Placing { alternative: own, place });
        let is_level = |&later: &usize| !is_above(contest, Pair { own, other: sorted[later] });
        end_of_place = (end_of_place + 1..count).rfind(is_level).unwrap_or(end_of_place);
    }
    placings
}

/// Returns the nearest alternative in `order` that significantly beats the one at `position`. In a circle, that
/// may be a later one.
pub(super) fn nearest_sure_winner(
    contest: &dyn Contest,
    order: &[Placing],
    position: usize,
) -> Option<usize> {
    let other = order[position].alternative;
    let rivals = order[..position].iter().rev().chain(&order[position + 1..]);
    rivals.map(|rival| rival.alternative).find(|&own| is_sure_win(contest, Pair { own, other }))
}
