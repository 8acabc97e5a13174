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
pub(crate) mod sweep_ranges;

use std::collections::BTreeMap;

pub(crate) use self::contest::Contrast;
use self::criteria::StudyCriteria;
pub(crate) use self::criteria::{Aspect, StudyCriterion};
pub(crate) use self::differences::{Gap, Shortfall};
pub(crate) use self::gate::{Judgement, Standing};
use self::group::ReadRuns;
pub(crate) use self::group::{CriterionValue, Place, Ranking, Win};
use crate::base::ordering::CompactSet;
use crate::record::alternatives::{
    self, Alternative, Dimension, Focus, Group, Grouping, Setting, Sweep,
};
use crate::record::conclusion::{Conclusion, FindingIndex, FindingsTable};
use crate::record::metrics::{Better, DELIVERED_SHARE};
use crate::record::study_context::StudyContext;
use crate::record::tuning::Tuning;

/// The rankings of the alternatives that differ in one dimension.
#[derive(Clone, Debug)]
struct RankedDimension {
    criteria: StudyCriteria,
    rankings: Vec<Ranking>,
}

impl RankedDimension {
    fn new(
        table: FindingsTable<'_>,
        groups: Vec<Group>,
        criteria: StudyCriteria,
        read_runs: ReadRuns<'_>,
    ) -> Self {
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
    pub(crate) tuning: Tuning<'a>,
    /// See [`Focus::counted`].
    pub(crate) counted: BTreeMap<String, String>,
    pub(crate) x_axis: Option<Sweep>,
    /// The dimension that the user asks about.
    pub(crate) subject: Dimension,
    /// The policy under which variations are shown.
    pub(crate) main_policy: usize,
    /// The file's policy, if the user asks about variations and the other policies are only defaults.
    only_policy: Option<usize>,
    pub(crate) context: StudyContext,
    of_policies: RankedDimension,
    of_variations: RankedDimension,
}

impl<'a> RankedStudy<'a> {
    pub(crate) fn new(table: FindingsTable<'a>, focus: &Focus, read_runs: ReadRuns<'_>) -> Self {
        let plan = table.plan;
        let grouping = Grouping::new(plan, focus);
        let tuning = Tuning::new(plan, &focus.tuned);
        let groups = alternatives::groups_of_policies(plan, &tuning);
        let criteria = StudyCriteria::new(table, Dimension::Policy);
        let of_policies = RankedDimension::new(table, groups, criteria, read_runs);
        // Conditions are not ranked, because nobody chooses them.
        let criteria = if grouping.is_like_for_like {
            StudyCriteria::new(table, Dimension::Variation)
        } else {
            StudyCriteria::default()
        };
        let groups = alternatives::groups_of_variations(plan, &grouping);
        let of_variations = RankedDimension::new(table, groups, criteria, read_runs);
        let own_policy =
            plan.policies.iter().position(|policy| Some(policy) == focus.policy.as_ref());
        let is_about_variations = plan.variations.len() > 1
            && tuning.is_empty()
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
            tuning,
            counted: focus.counted.clone(),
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

    /// Returns the ranking of the policies under the condition of `variation`.
    pub(crate) fn ranking_of_policies(&self, variation: usize) -> &Ranking {
        let first = self.tuning.first_of_condition(variation);
        let rankings = &self.of_policies.rankings;
        &rankings[rankings.partition_point(|ranking| ranking.group.baseline.variation < first)]
    }

    /// Returns the values of `variation` in the keys that are not tuned.
    pub(crate) fn conditions_of(&self, variation: usize) -> Vec<Setting> {
        let varied = self.table.plan.variations[variation].varied();
        let untuned = varied.filter(|(path, _)| !self.tuning.is_tuned(path));
        untuned
            .map(|(path, value)| Setting { path: path.to_owned(), value: value.to_owned() })
            .collect()
    }

    /// Returns the only ranking, if it compares values of tuned settings.
    pub(crate) fn ranking_of_settings(&self) -> Option<&Ranking> {
        if self.tuning.is_empty() { None } else { self.sole_ranking() }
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
        let member = self.tuning.original(Alternative { variation, policy });
        let gap = self.ranking_of_policies(variation).from_baseline.get(&(member, metric));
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
        self.ranking_of_policies(member.variation)
            .values
            .get(&self.tuning.original(member))
            .into_iter()
            .flatten()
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

    /// Returns whether there are several policies, or several settings of one.
    pub(crate) const fn compares_policies(&self) -> bool {
        self.table.plan.policies.len() > 1 || !self.tuning.is_empty()
    }

    /// Returns the dimension whose members are the rows and curves of tables and charts.
    pub(crate) const fn series(&self) -> Dimension {
        if self.compares_policies() { Dimension::Policy } else { self.subject }
    }

    /// Returns the ranking for the charts and tables that can show only one: that of the worst variation.
    pub(crate) fn detailed(&self, dimension: Dimension) -> &Ranking {
        let worst =
            Alternative { variation: self.conclusion.worst_variation, policy: self.main_policy };
        if dimension == Dimension::Policy {
            return self.ranking_of_policies(worst.variation);
        }
        let mut rankings = self.rankings(dimension).iter();
        rankings
            .find(|ranking| ranking.group.members.contains(&worst))
            .expect("every alternative has a group")
    }
}
