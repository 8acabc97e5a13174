//! Compares and ranks the alternatives of a study. [`rule`] orders them and says how sure the order is, and
//! [`gate`] holds each against its baseline.

mod contest;
mod criteria;
mod differences;
mod gate;
mod group;
#[cfg(test)]
mod properties;
pub(crate) mod rule;
pub(crate) mod series;

pub(crate) use self::contest::Contrast;
use self::criteria::StudyCriteria;
pub(crate) use self::criteria::{Aspect, StudyCriterion};
pub(crate) use self::differences::{Gap, Shortfall};
pub(crate) use self::gate::{Judgement, Standing};
use self::group::ReadRuns;
pub(crate) use self::group::{CriterionValue, Place, Ranking, Win};
use super::alternatives::{self, Alternative, Dimension, Focus, Grouping, Sweep};
use super::conclusion::{Conclusion, FindingIndex, FindingsTable};
use super::metrics::{Better, DELIVERED_SHARE};
use super::study_context::StudyContext;
use crate::base::ordering::CompactSet;

/// The rankings of the alternatives that differ in one dimension.
#[derive(Clone, Debug)]
struct RankedDimension {
    criteria: StudyCriteria,
    rankings: Vec<Ranking>,
}

impl RankedDimension {
    fn new(
        table: FindingsTable<'_>,
        grouping: &Grouping,
        dimension: Dimension,
        read_runs: ReadRuns<'_>,
    ) -> Self {
        // Conditions are not ranked, because nobody chooses them.
        let criteria = if dimension == Dimension::Variation && !grouping.is_like_for_like {
            StudyCriteria::default()
        } else {
            StudyCriteria::new(table, dimension)
        };
        let groups = alternatives::groups(table.plan, grouping, dimension);
        let pairs: usize = groups.iter().map(|group| group.members.len() - 1).sum();
        let family_size = pairs * table.plan.metrics.len();
        let mut rankings = Vec::new();
        for group in groups {
            rankings.push(Ranking::new(table, group, &criteria, family_size, read_runs));
        }
        Self { criteria, rankings }
    }
}

/// The findings of a study with all comparisons between them.
#[derive(Clone, Debug)]
pub(crate) struct RankedStudy<'a> {
    pub(crate) table: FindingsTable<'a>,
    pub(crate) conclusion: Conclusion,
    pub(crate) grouping: Grouping,
    pub(crate) x_axis: Option<Sweep>,
    /// The dimension that the user asks about.
    pub(crate) subject: Dimension,
    /// The policy under which variations are shown.
    pub(crate) main_policy: usize,
    /// The file's policy, if the user asks about variations and the other policies are only defaults.
    pub(super) only_policy: Option<usize>,
    pub(crate) context: StudyContext,
    of_policies: RankedDimension,
    of_variations: RankedDimension,
}

impl<'a> RankedStudy<'a> {
    pub(crate) fn new(table: FindingsTable<'a>, focus: &Focus, read_runs: ReadRuns<'_>) -> Self {
        let plan = table.plan;
        let grouping = Grouping::new(plan, focus);
        let of_policies = RankedDimension::new(table, &grouping, Dimension::Policy, read_runs);
        let of_variations = RankedDimension::new(table, &grouping, Dimension::Variation, read_runs);
        let own_policy =
            plan.policies.iter().position(|policy| Some(policy) == focus.policy.as_ref());
        let is_about_variations = plan.variations.len() > 1
            && (plan.policies.len() == 1 || own_policy.is_some() || plan.compares_files());
        let mut indecisive = CompactSet::new();
        for gap in of_policies.rankings.iter().flat_map(|ranking| ranking.from_baseline.values()) {
            let is_share = plan.metrics[gap.metric].name == DELIVERED_SHARE;
            if gap.better.is_none() || is_share && gap.is_negligible {
                indecisive.insert(gap.own.at(gap.metric));
            }
        }
        Self {
            table,
            conclusion: Conclusion::new(table, &indecisive),
            grouping,
            x_axis: Sweep::new(plan, focus),
            subject: if is_about_variations { Dimension::Variation } else { Dimension::Policy },
            main_policy: own_policy.unwrap_or(plan.baseline),
            only_policy: if is_about_variations { own_policy } else { None },
            context: StudyContext::default(),
            of_policies,
            of_variations,
        }
    }

    const fn of_dimension(&self, dimension: Dimension) -> &RankedDimension {
        match dimension {
            Dimension::Policy => &self.of_policies,
            Dimension::Variation => &self.of_variations,
        }
    }

    pub(crate) fn rankings(&self, dimension: Dimension) -> &[Ranking] {
        &self.of_dimension(dimension).rankings
    }

    /// Returns the rankings that answer the user's question.
    pub(crate) fn asked_rankings(&self) -> impl Iterator<Item = &Ranking> + Clone {
        self.rankings(self.subject).iter().filter(|ranking| {
            self.only_policy.is_none_or(|policy| policy == ranking.group.baseline.policy)
        })
    }

    /// Returns whether further runs may remove a leader.
    pub(crate) fn is_undecided(&self) -> bool {
        self.asked_rankings().any(|ranking| !ranking.open_contests.is_empty())
    }

    /// Returns whether further runs may well add a leader.
    pub(crate) fn is_ranking_marginal(&self) -> bool {
        self.asked_rankings().any(|ranking| ranking.is_marginal)
    }

    /// Returns the most alarming standing of any alternative, or `None` if the gate has nothing to judge.
    pub(crate) fn gate_standing(&self) -> Option<Standing> {
        let judgements = self.asked_rankings().flat_map(|ranking| &ranking.judgements);
        judgements.map(|judgement| judgement.standing).max()
    }

    /// Returns whether further runs may well change the gate's standing.
    pub(crate) fn is_gate_marginal(&self) -> bool {
        let standing = self.gate_standing();
        let judgements = self.asked_rankings().flat_map(|ranking| &ranking.judgements);
        let mut deciding = judgements.filter(|judgement| Some(judgement.standing) == standing);
        match standing {
            Some(Standing::Worse) => deciding.all(|judgement| judgement.is_marginal),
            _ => deciding.any(|judgement| judgement.is_marginal),
        }
    }

    /// Returns the [preferred direction](Gap::better) of a finding's difference from the baseline policy.
    pub(crate) fn better(&self, [variation, policy, metric]: FindingIndex) -> Option<Better> {
        let member = Alternative { variation, policy };
        let gap = self.of_policies.rankings[variation].from_baseline.get(&(member, metric));
        gap.map_or(self.table.plan.metrics[metric].better, |gap| gap.better)
    }

    /// Returns the criteria that can make one alternative better than another in `dimension`.
    pub(crate) fn criteria_of(&self, dimension: Dimension) -> &[StudyCriterion] {
        self.of_dimension(dimension).criteria.ranked()
    }

    /// Returns the ranking that answers the user's question, unless there is one for each of several conditions.
    pub(crate) fn sole_ranking(&self) -> Option<&Ranking> {
        let mut rankings = self.asked_rankings();
        let first = rankings.next()?;
        rankings.next().is_none().then_some(first)
    }

    fn criterion_values(&self, member: Alternative) -> impl Iterator<Item = &CriterionValue> {
        self.of_policies.rankings[member.variation].values.get(&member).into_iter().flatten()
    }

    /// Returns the value of `member` in `criterion`, if that is a target or the coverage of a time.
    pub(crate) fn judged_value(
        &self,
        member: Alternative,
        criterion: StudyCriterion,
    ) -> Option<&CriterionValue> {
        self.criterion_values(member).find(|value| value.criterion.is_same(criterion))
    }

    /// Returns the value of `member` for each target that has one.
    pub(crate) fn target_values(
        &self,
        member: Alternative,
    ) -> impl Iterator<Item = &CriterionValue> {
        self.criterion_values(member).filter(|value| value.criterion.limit().is_some())
    }

    /// Returns the dimension whose members are the rows and curves of tables and charts.
    pub(crate) const fn series(&self) -> Dimension {
        if self.table.plan.policies.len() > 1 { Dimension::Policy } else { self.subject }
    }

    /// Returns the ranking for the charts and tables that can show only one: that of the worst variation.
    pub(crate) fn detailed(&self, dimension: Dimension) -> &Ranking {
        let worst =
            Alternative { variation: self.conclusion.worst_variation, policy: self.main_policy };
        let mut rankings = self.rankings(dimension).iter();
        rankings
            .find(|ranking| ranking.group.members.contains(&worst))
            .expect("every alternative has a group")
    }
}
