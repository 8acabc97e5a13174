//! Holds each alternative of a study against its baseline, for `compare --fail-if-worse`. Unlike in the
//! ranking, every criterion counts, and no gain makes up for a setback.
//!
//! The gate fails if a setback matters and is significant at 99 %. For lost faxes and duplicates,
//! significance is enough. It passes once every bound meets its target or is within the tolerated
//! thresholds. Load balance can fail the gate, but never leaves it undecided. The times of a
//! baseline that delivers fewer faxes are ignored.

use super::contest::{Contrast, StudyContest};
use super::criteria::{Aspect, StudyCriterion, tolerates_no_rise};
use super::rule::{Contest as _, FIRM_MULTIPLE, Pair, multiple_needed, narrowed};
use crate::record::alternatives::Alternative;

/// The gate passes once it can rule out a setback of this many thresholds. To rule out a single one, even
/// an unchanged protocol would often need thousands of runs.
const TOLERATED_THRESHOLDS: f64 = 3.0;

/// From the least alarming to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Standing {
    NotWorse,
    /// The runs neither show a setback, nor rule out a large one.
    Undecided,
    /// Only the baseline has a value, or a time leaves out clearly more faxes than that of the baseline.
    Incomparable,
    /// The setback matters, and is significant.
    Worse,
}

/// How one alternative stands against the baseline of its group in one criterion.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Judgement {
    pub(crate) member: Alternative,
    pub(crate) metric: usize,
    pub(crate) standing: Standing,
    /// `None` if the two have no values to compare.
    pub(crate) contrast: Option<Contrast>,
    /// If undecided, the multiple of the runs that may decide it.
    pub(crate) multiple_needed: Option<u32>,
    /// Whether further runs may well change the standing. Either a setback matters without being significant, or
    /// it is not [firm](FIRM_MULTIPLE).
    pub(crate) is_marginal: bool,
}

/// Judges `own` against the baseline `other`, in each criterion in which that has a value.
pub(super) fn judge(contest: &StudyContest<'_>, pair: Pair) -> Vec<Judgement> {
    let mut judgements = Vec::new();
    for (index, criterion) in contest.criteria.all.iter().enumerate() {
        // Nobody has asked for the times of an alternative that does without the fault.
        let is_spared = contest.table.is_default_of_failover(criterion.metric)
            && (contest.estimate(pair.own, index).is_none()
                || contest.lacks_outages(pair.own, index));
        if contest.estimate(pair.other, index).is_none()
            || contest.lacks_outages(pair.other, index)
            || is_spared
        {
            continue;
        }
        let mut judgement = Judgement {
            member: contest.members[pair.own],
            metric: criterion.metric,
            standing: Standing::NotWorse,
            contrast: contest.contrast(pair, index),
            multiple_needed: None,
            is_marginal: false,
        };
        if contest.estimate(pair.own, index).is_none() {
            judgement.standing = Standing::Incomparable;
        } else if !contest.leaves_out_more(pair.reversed(), index)
            && let Some(setback) = Setback::of(contest, pair, index)
        {
            judgement.standing = setback.standing(1.0);
            judgement.is_marginal = setback.is_marginal();
            if judgement.standing == Standing::Undecided {
                judgement.multiple_needed =
                    multiple_needed(|multiple| setback.standing(multiple) != Standing::Undecided);
            }
        }
        judgements.push(judgement);
    }
    judgements
}

/// The mean harms of an alternative and its baseline, with the bounds of their difference.
struct Setback {
    criterion: StudyCriterion,
    own: f64,
    baseline: f64,
    /// Whether the rise of the mean is a regression, provided that it is significant.
    matters: bool,
    significant_rise: f64,
    margin: f64,
}

impl Setback {
    fn of(contest: &StudyContest<'_>, pair: Pair, index: usize) -> Option<Self> {
        let criterion = contest.criteria.all[index];
        let [own, baseline] = contest.harms(pair, index)?;
        let name = &contest.table.plan.metrics[criterion.metric].name;
        Some(Self {
            criterion,
            own,
            baseline,
            matters: criterion.rule.is_worse(own, baseline)
                || contest.has_slower_failover(pair, index) == Some(true)
                || tolerates_no_rise(name),
            significant_rise: contest.significant_setback(pair, index),
            margin: contest.margin(pair, index),
        })
    }

    fn is_marginal(&self) -> bool {
        let StudyCriterion { rule, aspect, .. } = self.criterion;
        match self.standing(1.0) {
            Standing::Worse => self.standing(FIRM_MULTIPLE) != Standing::Worse,
            Standing::NotWorse => {
                aspect != Aspect::TieBreaker && rule.is_worse(self.own, self.baseline)
            }
            Standing::Undecided | Standing::Incomparable => false,
        }
    }

    /// Returns the standing if `multiple` times as many runs gave the same means.
    fn standing(&self, multiple: f64) -> Standing {
        let StudyCriterion { rule, aspect, .. } = self.criterion;
        if self.matters && self.own - self.baseline > narrowed(self.significant_rise, multiple) {
            return if aspect == Aspect::Coverage {
                Standing::Incomparable
            } else {
                Standing::Worse
            };
        }
        let own_at_worst = self.own + narrowed(self.margin, multiple);
        let is_ruled_out = self.margin.is_finite()
            && (rule.is_met(own_at_worst)
                || !rule.threshold.is_exceeded(own_at_worst, self.baseline, TOLERATED_THRESHOLDS));
        if is_ruled_out || aspect == Aspect::TieBreaker {
            Standing::NotWorse
        } else {
            Standing::Undecided
        }
    }
}
