//! Searches for the cheapest permitted changes with which the targets hold in every single failure.
//!
//! 1. `structure` chooses among the `actions`, `reservations` and `new_parts`, with ample capacity. A structural miss
//!    is gross, so a few runs show it.
//! 2. `sizing` lowers lines and channels against the failures that limit them, and `reservation_sizing`
//!    further, by keeping the right number of each part for callers. The settings that the sized design does not need are then dropped.
//! 3. The design is confirmed in every failure, with `runs` that the search has not used. A failure
//!    that misses becomes a goal of its own, and the search is repeated, mostly from saved runs.
//!
//! `acceptance` judges a `candidate`, and `changes` describes the result. `remedies` picks from the same
//! actions those that may help in one failure, and `bottlenecks` those for a plan.

mod acceptance;
mod actions;
mod bottlenecks;
mod candidate;
mod changes;
mod new_parts;
mod remedies;
mod reservation_sizing;
mod reservations;
mod runs;
mod sizing;
mod structure;

use self::acceptance::{GROSS_SLACK, Goal, Tolerance};
use self::actions::Action;
pub(crate) use self::bottlenecks::{add_changes, change_for};
use self::candidate::{Candidate, Site, Structure};
pub(crate) use self::remedies::{Remedy, RemedyList};
pub(crate) use self::runs::SearchRun;
use self::runs::{Runs, SearchRuns};
use super::design::{FailoverDesign, FailureQuery};
use crate::experiment::capacity::missing_targets;
use crate::experiment::cases::CaseError;
use crate::ordering::{CompactMap, StableSort as _};
use crate::record::capacity::TargetResult;
use crate::record::failover::{Impact, PolicyFindings};
use crate::record::proposal::{ChangeKind, Item, Miss, PriceList, Proposal};
use crate::record::sizing::TargetVerdict;
use crate::scenario::{CrashRecovery, DesignOptions, ScenarioError, display_policy_name};

/// The number of times that confirmation may reject a design.
const MAX_REJECTIONS: usize = 6;

#[derive(Debug, thiserror::Error)]
pub(crate) enum SearchError {
    /// The source supplies no more runs, and knows why.
    #[error("the search was stopped")]
    Stopped,
    #[error("the proposed design is invalid: {0}")]
    Scenario(#[from] ScenarioError),
    #[error("the proposed design cannot be analysed: {0}")]
    Case(#[from] CaseError),
}

type MissReporter<'r> = &'r dyn Fn(&[Miss]);

/// Returns the changes for the site of `request`, whose first policy has the cases `design` and the
/// `findings`. If `source` stops, they are those of the last design that was sized, and have no outcome.
/// Before any sizing, `on_unreachable` gets the cases that no permitted structure passes.
pub(crate) fn propose(
    (request, design): (&FailureQuery<'_>, &FailoverDesign<'_>),
    replications: Option<u32>,
    findings: &PolicyFindings,
    source: SearchRuns<'_>,
    on_unreachable: MissReporter<'_>,
) -> Result<Proposal, SearchError> {
    let mut findings = findings.clone();
    findings.failures.retain(|failure| !failure.is_pair());
    let loaded = request.source.load(design.options(design.policies[0].baseline[0]).to_vec())?;
    let policy =
        request.policies.first().map(|policy| format!("rules={}", display_policy_name(policy)));
    let mut servers_that_fail_faxes = Vec::new();
    for (index, server) in loaded.scenario.servers.iter().enumerate() {
        if loaded.scenario.behaviour_of(index.into()).after_crash == CrashRecovery::Hylafax {
            servers_that_fail_faxes.push(server.name.clone());
        }
    }
    let mut proposal = Proposal {
        servers_that_fail_faxes,
        changes: Vec::new(),
        set: Vec::from_iter(policy),
        prices: price_list(&loaded.design),
        outcome: None,
        kept: loaded.design.keep.clone().unwrap_or_default(),
        has_listed_sizes: loaded.design.sizes.is_some(),
        allows_queue: loaded.design.allows_queue(),
        has_chosen_time: request.at.is_some(),
        hardened_gain: None,
    };
    if matches!(findings.verdict(), None | Some(TargetVerdict::Yes)) {
        return Ok(Proposal { outcome: Some(findings), ..proposal });
    }
    let outages: Vec<_> =
        design.measurements.iter().map(|measurement| measurement.outage).collect();
    let erlang_size = sizing::erlang_size(&loaded.scenario, &outages);
    let counts_all_calls = missing_targets(&loaded.scenario, &request.targets.claims).is_empty();
    let least_new_size = if counts_all_calls { 1 } else { erlang_size };
    let site = Site { loaded, chosen_parts: request.parts.clone(), least_new_size };
    let set = [&request.set[..], &proposal.set].concat();
    let request = FailureQuery {
        set,
        policies: Vec::new(),
        tries_pairs: false,
        tries_remedies: false,
        compares_times: false,
        ..request.clone()
    };
    let mut search = Search {
        best_so_far: Candidate::new(&Structure::new(&site, Vec::new()), 0),
        site,
        findings,
        prices: proposal.prices.clone(),
        erlang_size,
        ample_size: sizing::ample_sizes(erlang_size)[0],
        sizing_goals: Vec::new(),
        needed_for: CompactMap::new(),
        runs: Runs::new(request, design, replications, source),
        rejections: Vec::new(),
        incurable: CompactMap::new(),
        on_unreachable: Some(on_unreachable),
    };
    match search.complete(&mut proposal) {
        Err(SearchError::Stopped) => {
            let changes = search.list_changes(&search.best_so_far)?;
            proposal.changes = changes.into_iter().map(|(change, _)| change).collect();
        }
        result => result?,
    }
    proposal.set.extend(search.best_so_far.options());
    Ok(proposal)
}

fn price_list(options: &DesignOptions) -> PriceList {
    PriceList::new(&|item| match item {
        Item::Server => options.server_cost,
        Item::Trunk => options.trunk_cost,
        Item::Bridge => options.bridge_cost,
        Item::Balancer => options.load_balancer_cost,
        Item::Disk => options.disk_cost,
        Item::Line => options.line_cost,
        Item::Channel => options.channel_cost,
    })
}

/// The goals in which a candidate is tried.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Coverage {
    /// Those that have decided a size or a purchase. They can only rule a candidate out.
    Known,
    All,
}

struct Search<'a, 's> {
    site: Site,
    /// Those of the unchanged site.
    findings: PolicyFindings,
    prices: PriceList,
    /// The lines that all calls would need together, by Erlang B.
    erlang_size: u32,
    /// The lines and channels with which structures are compared.
    ample_size: u32,
    /// The goals that have decided a size, or are likely to.
    sizing_goals: Vec<Goal>,
    /// The goal that last showed a purchase to be needed. It is the first to try again.
    needed_for: CompactMap<Action, Goal>,
    runs: Runs<'a, 's>,
    /// The goals in which confirmation has rejected a design.
    rejections: Vec<Goal>,
    /// For each part that is assumed redundant, what its failure misses despite all other changes.
    incurable: CompactMap<String, Miss>,
    best_so_far: Candidate,
    /// Taken at its only use.
    on_unreachable: Option<MissReporter<'s>>,
}

impl Search<'_, '_> {
    /// Fills in `proposal`, and leaves its design in `best_so_far`.
    fn complete(&mut self, proposal: &mut Proposal) -> Result<(), SearchError> {
        let design = loop {
            let design = self.best_design()?;
            if self.rule_out_harm(&design)? {
                continue;
            }
            self.best_so_far = design.clone();
            match self.rejection(&design)? {
                Some(goal) if self.rejections.len() < MAX_REJECTIONS => {
                    // Chance does not hide a gross miss from screening, but another outage time does.
                    if self
                        .runs
                        .unmet(&design, &goal)?
                        .iter()
                        .any(|(_, result)| result.slack < GROSS_SLACK)
                    {
                        self.add_times_of(&design)?;
                    }
                    self.rejections.push(goal);
                }
                _ => break design,
            }
        };
        let outcome = self.runs.findings(&design)?;
        self.runs.stage = "finding the reasons";
        for (mut change, reverted) in self.list_changes(&design)? {
            change.reason = self.reason(&change.kind, &reverted, &design)?;
            if let ChangeKind::NewPart(part) = &mut change.kind {
                let moved =
                    outcome.failures.iter().flat_map(|failure| &failure.impact.moved_numbers);
                part.numbers.extend(
                    moved
                        .filter(|moved| moved.trunk == part.name)
                        .map(|moved| moved.number.clone()),
                );
                part.numbers.stable_sort();
                part.numbers.dedup();
            }
            proposal.changes.push(change);
        }
        proposal.hardened_gain = self.hardened_gain(&design)?;
        proposal.outcome = Some(outcome);
        Ok(())
    }

    /// Returns the best design under any permitted policy. The site's own wins a tie.
    fn best_design(&mut self) -> Result<Candidate, SearchError> {
        let mut ample = self.choose_structure(None)?;
        // The search buys capacity to approach an unreachable target, so it needs the worst times of the larger site.
        if self.grade(&ample)?[0] > 0 && self.add_times_of(&ample)? {
            ample = self.choose_structure(None)?;
        }
        let mut policies = self.site.loaded.design.policies.clone().unwrap_or_default();
        policies
            .retain(|&policy| policy != self.findings.policy && self.site.loaded.permits("rules"));
        self.report_unreachable(&ample, &policies)?;
        let (mut grade, mut best) = (self.grade(&ample)?, self.cheapest(ample)?);
        for policy in policies {
            if grade == [0, 0] && best.cost(&self.prices) == 0.0 {
                break;
            }
            let ample = self.choose_structure(Some(policy))?;
            let other_grade = self.grade(&ample)?;
            if other_grade <= grade {
                let other = self.cheapest(ample)?;
                if other_grade < grade || other.cost(&self.prices) < best.cost(&self.prices) {
                    (grade, best) = (other_grade, other);
                }
            }
        }
        self.without_needless_settings(&best)
    }

    /// Like [`Runs::add_times_of`]. What was decided at a single time no longer counts, since another may be worse.
    fn add_times_of(&mut self, candidate: &Candidate) -> Result<bool, SearchError> {
        let has_new = self.runs.add_times_of(candidate)?;
        if has_new {
            (self.needed_for, self.sizing_goals) = (CompactMap::new(), Vec::new());
        }
        Ok(has_new)
    }

    /// Reports the misses of `ample`, or those under the one of the other `policies` that has fewest.
    fn report_unreachable(
        &mut self,
        ample: &Candidate,
        policies: &[&'static str],
    ) -> Result<(), SearchError> {
        let Some(report) = self.on_unreachable.take() else { return Ok(()) };
        let mut misses = self.misses(ample)?;
        for &policy in policies {
            if !misses.is_empty() {
                let other = self.choose_structure(Some(policy))?;
                misses = std::cmp::min_by_key(misses, self.misses(&other)?, Vec::len);
            }
        }
        if !misses.is_empty() {
            report(&misses);
        }
        Ok(())
    }

    fn misses(&mut self, candidate: &Candidate) -> Result<Vec<Miss>, SearchError> {
        let mut misses = Vec::new();
        for goal in self.goals(&candidate.structure) {
            let mut unmet =
                self.runs.unmet(candidate, &goal)?.into_iter().map(|(_, result)| goal.miss(result));
            misses.extend(unmet.find(|miss| miss.result.verdict == TargetVerdict::No));
        }
        Ok(misses)
    }

    /// If `design` is much worse than the unchanged site while nothing fails, keeps the keys that are to
    /// blame, and returns `true`. More channels on a poor trunk, for example, carry more poor calls.
    fn rule_out_harm(&mut self, design: &Candidate) -> Result<bool, SearchError> {
        // Retries over another trunk would hide the harm from the targets, but not undo it for callers.
        let plain = actions::without(&design.structure.actions, &Action::RetryOnNextTrunk);
        let design = &design.with_structure(&Structure::new(&self.site, plain));
        let (unchanged, normal) =
            (Candidate::new(&Structure::new(&self.site, Vec::new()), 0), [Goal::screened(None)]);
        let is_harmful = |runs: &mut Runs<'_, '_>, candidate: &Candidate| {
            let miss =
                runs.first_clear_shortfall(candidate, &unchanged, &normal, Tolerance::Large)?;
            Ok::<_, SearchError>(miss.is_some_and(|miss| miss.result.verdict == TargetVerdict::No))
        };
        if !is_harmful(&mut self.runs, design)? {
            return Ok(false);
        }
        for (change, reverted) in self.list_changes(design)? {
            // A key that is still permitted can be kept, so the search is repeated only so often.
            let key = change
                .keys
                .into_iter()
                .find(|key| key.before.is_some() && self.site.loaded.permits(&key.path));
            if let Some(key) = key
                && !is_harmful(&mut self.runs, &reverted)?
            {
                self.site.loaded.design.keep.get_or_insert_default().push(key.path.clone());
                return Ok(!self.site.loaded.permits(&key.path));
            }
        }
        Ok(false)
    }

    /// Counts the failures with unmet targets, and the assumptions. Less is better.
    fn grade(&mut self, ample: &Candidate) -> Result<[usize; 2], SearchError> {
        let mut unmet = 0;
        for goal in self.goals(&ample.structure) {
            let alike =
                goal.failure.as_ref().map_or(1, |name| ample.structure.failures_like(name).len());
            unmet += alike * self.runs.unmet(ample, &goal)?.len();
        }
        let actions = ample.structure.applied();
        Ok([
            unmet,
            actions.iter().filter(|action| matches!(action, Action::AssumeRedundant(..))).count(),
        ])
    }

    /// Returns a new goal in which `design` misses a target that screening has found within reach.
    fn rejection(&mut self, design: &Candidate) -> Result<Option<Goal>, SearchError> {
        self.runs.stage = "confirming the design";
        // The closest results come first, so that a rejection wastes few runs.
        let mut order = Vec::new();
        for goal in
            self.goals(&design.structure).into_iter().filter(|goal| !goal.needs_confirmation)
        {
            let results = self.runs.screen(design, &goal)?.results;
            let slacks = results.iter().filter(|result| result.applies).map(|result| result.slack);
            order.push((slacks.fold(f64::MAX, f64::min), goal));
        }
        order.stable_sort_by(|a, b| a.0.total_cmp(&b.0));
        let ample = Candidate::new(&design.structure, self.ample_size);
        for (_, screened) in order {
            let failures = match &screened.failure {
                Some(name) => design
                    .structure
                    .failures_like(name)
                    .iter()
                    .map(|failure| Some(failure.names[0].clone()))
                    .collect(),
                None => vec![None],
            };
            for failure in failures {
                let goal = Goal { failure, time: None, needs_confirmation: true };
                for (target, _) in self.runs.unmet(design, &goal)? {
                    if !self.rejections.contains(&goal)
                        && self
                            .runs
                            .unmet(&ample, &screened)?
                            .iter()
                            .all(|(other, _)| *other != target)
                    {
                        return Ok(Some(goal));
                    }
                }
            }
        }
        Ok(None)
    }

    /// Returns one goal for each set of failures that are alike. Those that the unchanged site misses by
    /// most come first, after the site without a failure if that misses too.
    fn goals(&self, structure: &Structure) -> Vec<Goal> {
        let names = structure.failures.iter().map(|alike| Some(alike[0].names[0].clone()));
        let mut goals = Vec::new();
        for goal in names.chain([None]).map(Goal::screened) {
            let slack = self
                .original_impact(goal.failure.as_deref())
                .and_then(Impact::worst_target)
                .map_or(0.0, |result| result.slack);
            goals
                .push((if goal.failure.is_none() && slack < 0.0 { f64::MIN } else { slack }, goal));
        }
        goals.stable_sort_by(|a, b| a.0.total_cmp(&b.0));
        // The failure of a part that is yet to be bought must not count against buying it.
        let mut rejections = self.rejections.clone();
        rejections.retain(|goal| {
            goal.failure.as_deref().and_then(|name| structure.failure(name)).is_some()
                || goal.failure.is_none()
        });
        goals.into_iter().map(|(_, goal)| goal).chain(rejections).collect()
    }

    /// Returns those of the [goals](Self::goals) that have decided a size, each at the times at which it did.
    fn known_goals(&self, structure: &Structure) -> Vec<Goal> {
        let mut known = Vec::new();
        for goal in self.goals(structure) {
            let is_same = |other: &&Goal| Goal { time: None, ..(*other).clone() } == goal;
            known.extend(self.sizing_goals.iter().filter(is_same).cloned());
        }
        known
    }

    fn original_impact(&self, failure: Option<&str>) -> Option<&Impact> {
        failure.map_or(Some(&self.findings.baseline), |name| self.findings.impact_of(name))
    }

    /// Returns the result of the unchanged site for the target and failure of `miss`.
    fn original_result(&self, miss: &Miss) -> Option<&TargetResult> {
        self.original_impact(miss.failure.as_deref())?
            .targets
            .iter()
            .find(|result| result.target == miss.result.target)
    }

    /// Returns whether screening only doubts a target that the unchanged site meets. That justifies no
    /// change, unless confirmation agrees.
    fn is_chance(&self, miss: &Miss) -> bool {
        miss.result.verdict == TargetVerdict::Undecided
            && self.original_result(miss).is_some_and(|result| result.verdict == TargetVerdict::Yes)
    }

    /// Like [`Runs::first_shortfall`], without those that may be [chance](Self::is_chance).
    fn first_new_shortfall(
        &mut self,
        candidate: &Candidate,
        reference: &Candidate,
        goals: &[Goal],
    ) -> Result<Option<Miss>, SearchError> {
        for goal in goals {
            let miss = self.runs.shortfall(candidate, reference, goal, Tolerance::Small)?;
            if miss.as_ref().is_some_and(|miss| goal.needs_confirmation || !self.is_chance(miss)) {
                return Ok(miss);
            }
        }
        Ok(None)
    }
}
