//! The ranking of one group of alternatives.

use super::contest::{Contrast, StudyContest};
use super::criteria::{Aspect, StudyCriteria, StudyCriterion};
use super::differences::{Differences, Gap, Shortfall};
use super::gate::{self, Judgement};
use super::rule::{self, Contest as _, Pair, Placing};
use super::series::AlternativeRuns;
use crate::base::ordering::CompactMap;
use crate::base::statistics::interval::{Interval, MeanEstimate};
use crate::record::alternatives::{Alternative, Group};
use crate::record::conclusion::FindingsTable;

/// Returns the runs of each of some alternatives, or `None` if they are not at hand.
pub(crate) type ReadRuns<'r> = &'r mut dyn FnMut(&[Alternative]) -> Option<Vec<AlternativeRuns>>;

/// The win of one alternative over another, by their means.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Win {
    /// The loser against the winner, in the criterion that separates them.
    pub(crate) reason: Contrast,
    /// `None` if the win is sure.
    pub(crate) doubt: Option<Doubt>,
}

impl Win {
    pub(crate) const fn winner(&self) -> Alternative {
        self.reason.other
    }

    pub(crate) const fn loser(&self) -> Alternative {
        self.reason.own
    }

    pub(crate) const fn metric(&self) -> usize {
        self.reason.criterion.metric
    }
}

/// Why a win is not sure.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Doubt {
    /// The winner against the loser, in the criterion that could overturn the win.
    pub(crate) contrast: Contrast,
    /// The multiple of the runs that may make the win sure.
    pub(crate) multiple_needed: Option<u32>,
}

#[derive(Clone, Debug)]
pub(crate) struct Place {
    pub(crate) member: Alternative,
    /// Counted from 1. Alternatives share a place if they have the same means, or beat each other in a circle.
    pub(crate) number: usize,
    /// The win of the previous alternative over this one, if there is any.
    pub(crate) step: Option<Win>,
}

/// The value of an alternative in a criterion that is no plain mean: a target, or the coverage of a time.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CriterionValue {
    pub(crate) criterion: StudyCriterion,
    pub(crate) mean: MeanEstimate,
    pub(crate) is_of_peak_hour: bool,
}

impl CriterionValue {
    pub(crate) fn is_met(&self) -> bool {
        self.criterion.is_met(self.mean.value)
    }

    /// Returns whether the confidence interval contains the limit. A value that could not be better is taken
    /// at its word, although few calls or faxes leave it a wide interval.
    pub(crate) fn is_borderline(&self) -> bool {
        let straddles = |interval: Interval| {
            self.criterion.is_met(interval.low.max(0.0)) != self.criterion.is_met(interval.high)
        };
        self.criterion.harm(self.mean.value) != 0.0 && self.mean.interval.is_some_and(straddles)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Ranking {
    pub(crate) group: Group,
    /// The number of replications that all members have.
    pub(crate) replications: usize,
    /// From the best down. References have no place.
    pub(crate) places: Vec<Place>,
    /// The alternatives that no other significantly beats, in order. If all are beaten, those in the first place.
    pub(crate) leaders: Vec<Alternative>,
    /// A win over each leader that further runs may yet remove. If there is any, the result is undecided.
    pub(crate) open_contests: Vec<Win>,
    /// For each of the others in order, the win of the nearest alternative that significantly beats it.
    pub(crate) behind: Vec<Win>,
    /// Whether any of those is behind only by wins that are not [firm](rule::FIRM_MULTIPLE).
    pub(super) is_marginal: bool,
    /// The sure win of the first leader over the group's baseline, if there is one.
    pub(crate) over_baseline: Option<Win>,
    /// The first leader against the best alternative in each criterion in which it is significantly worse.
    pub(crate) trade_offs: Vec<Contrast>,
    pub(crate) shortfall: Option<Shortfall>,
    /// By alternative, in the order of the criteria.
    pub(super) values: CompactMap<Alternative, Vec<CriterionValue>>,
    /// How each ranked alternative stands against the group's baseline.
    pub(crate) judgements: Vec<Judgement>,
    /// The differences from the group's baseline, by alternative and metric.
    pub(crate) from_baseline: CompactMap<(Alternative, usize), Gap>,
}

impl Ranking {
    /// `family_size` is the number of differences from a baseline in all groups.
    pub(super) fn new(
        table: FindingsTable<'_>,
        group: Group,
        criteria: &StudyCriteria,
        family_size: usize,
        read_runs: ReadRuns<'_>,
    ) -> Self {
        let (mut members, references): (Vec<_>, Vec<_>) =
            group.members.iter().partition(|&&member| !group.is_reference(member, table.plan));
        let ranked_count = members.len();
        members.extend(references);
        let baseline = members.iter().position(|&member| member == group.baseline);
        let baseline = baseline.expect("the baseline is a member");
        let runs = read_runs(&members);
        let runs = runs.as_deref();

        let contest = StudyContest::new(table, criteria, &members, ranked_count, runs);
        let order = rule::order(&contest);
        let (leaders, behind) = split_leaders(&contest, &order);
        let differences =
            Differences { table, criteria, group: &group, members: &members, runs, family_size };
        let mut judgements = Vec::new();
        for own in (0..ranked_count).filter(|&own| own != baseline) {
            judgements.extend(gate::judge(&contest, Pair { own, other: baseline }));
        }
        Self {
            replications: shared_replications(table, &members, runs),
            places: places(&contest, &order),
            leaders: leaders.iter().map(|&leader| members[leader]).collect(),
            open_contests: open_contests(&contest, &order, &leaders),
            behind,
            is_marginal: (0..ranked_count)
                .any(|other| !leaders.contains(&other) && !is_firmly_beaten(&contest, other)),
            over_baseline: win(&contest, Pair { own: leaders[0], other: baseline })
                .filter(|win| win.doubt.is_none()),
            trade_offs: trade_offs(&contest, leaders[0]),
            shortfall: differences
                .shortfall(&leaders, ranked_count)
                .filter(|_| criteria.ranked_count > 0),
            values: criterion_values(&contest),
            judgements,
            from_baseline: differences.gaps_from(baseline),
            group,
        }
    }

    /// Returns all members from the best down. References come last.
    pub(crate) fn order(&self, table: FindingsTable<'_>) -> Vec<Alternative> {
        let mut order: Vec<_> = self.places.iter().map(|place| place.member).collect();
        let members = self.group.members.iter();
        order.extend(members.filter(|&&member| self.group.is_reference(member, table.plan)));
        order
    }

    /// Returns the baseline, followed by the best of the other members if there is one.
    pub(crate) fn baseline_and_best_rival(&self, table: FindingsTable<'_>) -> Vec<Alternative> {
        let baseline = self.group.baseline;
        let rival = self.order(table).into_iter().find(|&member| member != baseline);
        [baseline].into_iter().chain(rival).collect()
    }

    /// Returns the metrics that explain the top of the order, the most important first.
    pub(crate) fn deciding_metrics(&self) -> Vec<usize> {
        let mut metrics = Vec::new();
        if let Some(win) = self.open_contests.first() {
            metrics.push(win.metric());
            metrics.extend(win.doubt.map(|doubt| doubt.contrast.criterion.metric));
        }
        metrics.extend(self.over_baseline.iter().chain(self.behind.first()).map(Win::metric));
        metrics
    }

    /// Returns the leaders, and any alternative that may yet beat one of them, from the best down.
    pub(crate) fn contenders(&self) -> Vec<Alternative> {
        let mut contenders: Vec<_> = self.places.iter().map(|place| place.member).collect();
        contenders.retain(|member| {
            self.leaders.contains(member)
                || self.open_contests.iter().any(|win| win.winner() == *member)
        });
        contenders
    }

    /// Returns the [contenders](Self::contenders), or none if no alternative is clearly behind them.
    pub(crate) fn winners(&self) -> Vec<Alternative> {
        let contenders = self.contenders();
        if contenders.len() < self.places.len() { contenders } else { Vec::new() }
    }
}

fn shared_replications(
    table: FindingsTable<'_>,
    members: &[Alternative],
    runs: Option<&[AlternativeRuns]>,
) -> usize {
    let count = |member: &Alternative| table.get(member.at(0)).mean.map_or(0, |mean| mean.count);
    let fewest = match runs {
        Some(runs) => runs.iter().map(|runs| runs.undelivered.len()).min(),
        None => members.iter().map(count).min(),
    };
    fewest.unwrap_or(0) / table.plan.batches as usize
}

/// Returns the win of `own` over `other`, if there is one.
fn win(contest: &StudyContest<'_>, pair: Pair) -> Option<Win> {
    let reason = rule::reason(contest, pair)?;
    let mut win = Win { reason: contest.contrast(pair.reversed(), reason)?, doubt: None };
    if let Some(criterion) = rule::doubt(contest, pair, reason) {
        let is_enough =
            |multiple| rule::doubt_with_more_runs(contest, pair, reason, multiple).is_none();
        win.doubt = Some(Doubt {
            contrast: contest.contrast(pair, criterion)?,
            multiple_needed: rule::multiple_needed(is_enough),
        });
    }
    Some(win)
}

fn places(contest: &StudyContest<'_>, order: &[Placing]) -> Vec<Place> {
    let mut places = Vec::new();
    let mut previous = None;
    for &Placing { alternative, place } in order {
        let step = previous.and_then(|own| win(contest, Pair { own, other: alternative }));
        places.push(Place { member: contest.members[alternative], number: place, step });
        previous = Some(alternative);
    }
    places
}

/// Returns the values for [`Ranking::leaders`] and [`Ranking::behind`].
fn split_leaders(contest: &StudyContest<'_>, order: &[Placing]) -> (Vec<usize>, Vec<Win>) {
    let winners: Vec<_> = (0..order.len())
        .map(|position| rule::nearest_sure_winner(contest, order, position))
        .collect();
    let is_everybody_beaten = winners.iter().all(Option::is_some);
    let mut leaders = Vec::new();
    let mut behind = Vec::new();
    for (&Placing { alternative, place }, winner) in order.iter().zip(winners) {
        match winner {
            Some(own) if place > 1 || !is_everybody_beaten => {
                behind.extend(win(contest, Pair { own, other: alternative }));
            }
            _ => leaders.push(alternative),
        }
    }
    (leaders, behind)
}

/// A sure win in load balance counts, because that adds no runs.
fn is_firmly_beaten(contest: &StudyContest<'_>, other: usize) -> bool {
    for own in (0..contest.alternative_count()).filter(|&own| own != other) {
        let pair = Pair { own, other };
        let Some(reason) = rule::reason(contest, pair) else { continue };
        let is_balance = contest.criteria.all[reason].aspect == Aspect::TieBreaker;
        let multiple = if is_balance { 1.0 } else { rule::FIRM_MULTIPLE };
        if rule::doubt_with_more_runs(contest, pair, reason, multiple).is_none() {
            return true;
        }
    }
    false
}

fn open_contests(contest: &StudyContest<'_>, order: &[Placing], leaders: &[usize]) -> Vec<Win> {
    let is_open =
        |win: &Win| win.doubt.is_some() && win.reason.criterion.aspect != Aspect::TieBreaker;
    let mut contests = Vec::new();
    for &other in leaders {
        let pairs = order.iter().map(|rival| Pair { own: rival.alternative, other });
        contests.extend(pairs.filter_map(|pair| win(contest, pair)).find(is_open));
    }
    contests
}

fn trade_offs(contest: &StudyContest<'_>, leader: usize) -> Vec<Contrast> {
    let mut trade_offs: Vec<Contrast> = Vec::new();
    for (index, criterion) in contest.criteria.ranked().iter().enumerate() {
        let mut strongest = None;
        let mut least_harm = f64::INFINITY;
        for own in (0..contest.alternative_count()).filter(|&own| own != leader) {
            let pair = Pair { own, other: leader };
            if let Some([harm, leaders_harm]) = contest.harms(pair, index)
                && harm < least_harm.min(leaders_harm)
                && !contest.leaves_out_more(pair, index)
                && criterion.rule.is_worse(leaders_harm, harm + contest.margin(pair, index))
            {
                strongest = Some(pair.reversed());
                least_harm = harm;
            }
        }
        if trade_offs.iter().all(|known| known.criterion.metric != criterion.metric) {
            trade_offs.extend(strongest.and_then(|pair| contest.contrast(pair, index)));
        }
    }
    trade_offs
}

fn criterion_values(contest: &StudyContest<'_>) -> CompactMap<Alternative, Vec<CriterionValue>> {
    let mut values = CompactMap::<_, Vec<_>>::new();
    for (position, &member) in contest.members.iter().enumerate() {
        for (index, &criterion) in contest.criteria.ranked().iter().enumerate() {
            if let Aspect::Target(_) | Aspect::Coverage = criterion.aspect
                && let Some(mean) = contest.estimate(position, index)
            {
                let is_of_peak_hour = contest.is_of_peak_hour(position, index);
                values.entry(member).or_default().push(CriterionValue {
                    criterion,
                    mean,
                    is_of_peak_hour,
                });
            }
        }
    }
    values
}
