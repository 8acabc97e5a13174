//! Searches for the cheapest permitted changes with which the targets hold in every single failure.
//!
//! A *case* is a failure at a time. Few cases decide a design, so the search tries its candidates only in a
//! list of `binding` ones, as constraint generation does in optimisation. [`Search::find_design`] is that loop:
//!
//! 1. `repair` adds the cheapest of the `actions`, `reservations` and `new_parts` that helps, until the binding
//!    cases pass with ample lines and channels.
//! 2. `sizing` and its `sizer` find the least lines and channels with which they pass, and which do not harm
//!    `voice` calls. Short runs try that design in every case.
//! 3. `cheapen` swaps and drops while the binding cases pass, with the help of `reservation_sizing`.
//! 4. `confirmation` tries the result in every case, with other seeds and full confidence.
//!
//! Any `missed_cases` of steps 2 and 4 become binding, and the loop is repeated, mostly from known runs. Once
//! [`COST_REDUCTION_FAXES`] are spent, no more alternatives are tried, and [`Search::fix_missed_cases`] replaces
//! steps 1 to 3.
//!
//! `screening` makes the short `runs` of a `candidate`, and `acceptance` judges them. `changes` describes the
//! result, `steps` orders it, and `carriers` finds an alternative to its new trunks. `remedies` picks from the same
//! actions those that may help in one failure, and `bottlenecks` tests them for a plan. `for_plan` runs the loop
//! without new parts, in the rows of a plan.

mod acceptance;
mod actions;
mod binding;
mod bottlenecks;
mod candidate;
mod carriers;
mod changes;
mod cheapen;
mod confirmation;
mod for_plan;
mod missed_cases;
mod new_parts;
mod remedies;
mod repair;
mod reservation_sizing;
mod reservations;
mod runs;
mod screening;
mod settling;
mod sizer;
mod sizing;
mod steps;
#[cfg(test)]
mod tests;
mod voice;

use std::rc::Rc;

use self::acceptance::Tolerance;
use self::actions::Action;
use self::binding::{BindingCases, Case};
pub(crate) use self::bottlenecks::find_bottlenecks;
use self::candidate::{Candidate, Site, Structure};
use self::cheapen::CheapenedDesign;
use self::confirmation::Confirmer;
pub(crate) use self::for_plan::{DesignJudge, PlanDesigner, resizing_changes};
pub(crate) use self::remedies::{Remedy, RemedyList};
pub(crate) use self::runs::SearchRun;
use self::runs::{SearchRuns, SearchSource};
use self::screening::Screener;
use self::sizing::SizedDesign;
pub(crate) use self::voice::VoiceGuard;
use crate::base::ordering::CompactMap;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{CrashRecovery, DesignOptions, ScenarioError};
use crate::sizing::capacity::missing_targets;
use crate::sizing::cases::CaseError;
use crate::sizing::cases::evaluation::FaxBudget;
use crate::sizing::impacts::design::{FailoverDesign, FailureQuery};
use crate::sizing::results::design::Design;
use crate::sizing::results::failover::PolicyFindings;
use crate::sizing::results::proposal::{ChangeKind, Item, Miss, PriceList, Proposal};

/// Each design has its own outage times, so new cases could appear without end. The last design stands then,
/// with whatever verdict confirmation gives it.
const MAX_ROUNDS: usize = 16;

/// The faxes that the search may simulate after its first design has passed the screening, before it stops
/// looking for cheaper ones. Only `reservation_sizing` may exceed them, by a third.
const COST_REDUCTION_FAXES: f64 = 3_000_000.0;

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
    source: SearchSource<'_>,
    on_unreachable: MissReporter<'_>,
) -> Result<Proposal, SearchError> {
    let mut findings = findings.clone();
    findings.failures.retain(|failure| !failure.is_pair());
    let loaded = request.source.load(design.options(design.policies[0].baseline[0]).to_vec())?;
    let policy = request.policies.first().map(|policy| format!("policy={policy}"));
    let mut servers_that_fail_faxes = Vec::new();
    for (index, server) in loaded.scenario.servers.iter().enumerate() {
        if loaded.scenario.behaviour_of(index.into()).after_crash == CrashRecovery::Hylafax {
            servers_that_fail_faxes.push(server.name.clone());
        }
    }
    let mut proposal = Proposal {
        servers_that_fail_faxes,
        design: Design { changes: Vec::new(), set: Vec::from_iter(policy) },
        steps: Vec::new(),
        prices: price_list(&loaded.scenario.design),
        outcome: None,
        kept: loaded.scenario.design.keep.clone().unwrap_or_default(),
        has_listed_sizes: loaded.scenario.design.sizes.is_some(),
        allows_queue: loaded.scenario.design.allows_queue(),
        has_chosen_time: request.at.is_some(),
        existing_carriers: None,
        is_unsettled: false,
        is_cut_short: false,
    };
    if matches!(findings.verdict(), None | Some(TargetVerdict::Yes)) {
        return Ok(Proposal { outcome: Some(findings), ..proposal });
    }
    let outages: Vec<_> =
        design.measurements.iter().map(|measurement| measurement.outage).collect();
    let erlang_size = sizing::erlang_size(&loaded.scenario, &outages);
    let counts_all_calls = missing_targets(&loaded.scenario, &request.targets.claims).is_empty();
    let least_new_size = if counts_all_calls { 1 } else { erlang_size };
    let site = Site {
        loaded,
        set: Vec::new(),
        chosen_parts: request.parts.clone(),
        least_new_size,
        keeps_equal_sizes: false,
    };
    let set = [&request.set[..], &proposal.design.set].concat();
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
        voice: VoiceGuard::of(&site.loaded),
        site,
        findings,
        prices: proposal.prices.clone(),
        erlang_size,
        ample_size: sizing::ample_sizes(erlang_size)[0],
        binding: BindingCases::default(),
        screener: Screener::new(design, replications),
        confirmer: Confirmer::new(request, replications),
        runs: SearchRuns { source, stage: "", budget: FaxBudget::new(f64::INFINITY) },
        incurable: CompactMap::new(),
        is_cut_short: false,
        on_unreachable: Some(on_unreachable),
    };
    match search.complete(&mut proposal) {
        Err(SearchError::Stopped) => {
            let changes = search.list_changes(&search.best_so_far)?;
            proposal.design.changes = changes.into_iter().map(|listed| listed.change).collect();
        }
        result => result?,
    }
    proposal.design.set.extend(search.best_so_far.options());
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

struct Search<'a, 's> {
    site: Site,
    /// The failover results of the unchanged site.
    findings: PolicyFindings,
    prices: PriceList,
    /// The lines that all calls would need together, by Erlang B.
    erlang_size: u32,
    /// The lines and channels with which structures are compared.
    ample_size: u32,
    binding: BindingCases,
    voice: Option<VoiceGuard>,
    screener: Screener,
    confirmer: Confirmer<'a>,
    runs: SearchRuns<'s>,
    /// For each part that is assumed redundant, what its failure misses despite all other changes.
    incurable: CompactMap<String, Miss>,
    /// The design that an interrupted search reports.
    best_so_far: Candidate,
    /// Whether the budget has kept the search from trying a cheaper design.
    is_cut_short: bool,
    /// Taken at its only use.
    on_unreachable: Option<MissReporter<'s>>,
}

impl Search<'_, '_> {
    /// Fills in `proposal`, and leaves its design in `best_so_far`.
    fn complete(&mut self, proposal: &mut Proposal) -> Result<(), SearchError> {
        let design = self.find_design()?;
        proposal.is_cut_short = self.is_cut_short;
        let outcome = self.confirmer.findings(&design, &mut self.runs)?;
        let settled = self.settle(design, outcome)?;
        proposal.is_unsettled = settled.is_unsettled;
        self.best_so_far = settled.design.clone();
        self.runs.stage = "finding the reasons";
        let changes = self.explained_changes(&settled.design, &settled.outcome)?;
        self.runs.stage = "ordering the changes";
        let steps = self.steps(&settled.design, &changes, &settled.outcome)?;
        let changes: Vec<_> = changes.into_iter().map(|listed| listed.change).collect();
        proposal.existing_carriers = self.carrier_alternative(&settled.design, &changes)?;
        proposal.design.changes = changes;
        proposal.steps = steps;
        proposal.outcome = Some(settled.outcome);
        Ok(())
    }

    /// Returns the cheapest design that was found to pass every case that any design can pass.
    fn find_design(&mut self) -> Result<Candidate, SearchError> {
        let mut missed = self.missed_by_site();
        // There is one structure for each permitted policy.
        let mut structures = self.free_structures();
        let mut last: Option<CheapenedDesign> = None;
        let mut screened_cost = f64::INFINITY;
        for _ in 0..MAX_ROUNDS {
            for case in missed.iter().rev() {
                self.binding.put_first(case);
            }
            let (cheapened, screened) = match last.take() {
                Some(last) if self.must_stop_reducing_cost() => {
                    (self.fix_missed_cases(&last, &missed, screened_cost)?, last.design)
                }
                _ => {
                    let sized = self.repair_and_size(&mut structures)?;
                    let screened = sized[0].design.clone();
                    missed = self.missed_in_screening(&screened)?;
                    if !missed.is_empty() {
                        continue;
                    }
                    self.runs.budget.limit_to(COST_REDUCTION_FAXES);
                    screened_cost = screened.cost(&self.prices);
                    (self.cheapen(sized)?, screened)
                }
            };
            self.best_so_far = cheapened.design.clone();
            if self.rule_out_harm(&cheapened.design)? {
                structures = self.free_structures();
                continue;
            }
            missed = self.missed_by(&cheapened.design, &screened)?;
            if missed.is_empty() {
                break;
            }
            last = Some(cheapened);
        }
        Ok(self.best_so_far.clone())
    }

    /// Repairs each of the `structures`, and sizes the best.
    fn repair_and_size(
        &mut self,
        structures: &mut [Rc<Structure>],
    ) -> Result<Vec<SizedDesign>, SearchError> {
        for structure in &mut *structures {
            *structure = self.repair(structure)?;
        }
        self.report_unreachable(structures)?;
        self.size_best(structures)
    }

    /// Call this only before a step that could make the design cheaper.
    fn must_stop_reducing_cost(&mut self) -> bool {
        self.is_cut_short |= self.runs.budget.is_spent();
        self.is_cut_short
    }

    /// Reports the misses of the one of `structures` that has fewest, the first time that it is called.
    fn report_unreachable(&mut self, structures: &[Rc<Structure>]) -> Result<(), SearchError> {
        let Some(report) = self.on_unreachable.take() else { return Ok(()) };
        let mut misses_by_structure = Vec::new();
        for structure in structures {
            let mut misses = self.open_targets(structure)?;
            misses.retain(|miss| miss.result.verdict == TargetVerdict::No);
            misses.dedup_by(|next, first| next.failure == first.failure);
            misses_by_structure.push(misses);
        }
        let fewest = misses_by_structure.into_iter().min_by_key(Vec::len).unwrap_or_default();
        if !fewest.is_empty() {
            report(&fewest);
        }
        Ok(())
    }

    /// If `design` is much worse than the unchanged site while nothing fails, keeps the keys that are to
    /// blame, and returns `true`. More channels on a poor trunk, for example, carry more poor calls.
    fn rule_out_harm(&mut self, design: &Candidate) -> Result<bool, SearchError> {
        // Retries over another trunk would hide the harm from the targets, but not undo it for callers.
        let plain = actions::without(&design.structure.actions, &Action::RetryOnNextTrunk);
        let design = &design.with_structure(&Structure::new(&self.site, plain));
        if !self.is_harmful(design)? {
            return Ok(false);
        }
        for listed in self.list_changes(design)? {
            // A key that is still permitted can be kept, so the search is repeated only so often.
            let is_reservation = matches!(listed.change.kind, ChangeKind::Reserved { .. });
            let key = listed.change.keys.into_iter().find(|key| {
                (is_reservation || key.before.is_some()) && self.site.loaded.permits(&key.path)
            });
            if let Some(key) = key
                && !self.is_harmful(&listed.reverted)?
            {
                self.site
                    .loaded
                    .scenario
                    .design
                    .keep
                    .get_or_insert_default()
                    .push(key.path.clone());
                return Ok(!self.site.loaded.permits(&key.path));
            }
        }
        Ok(false)
    }

    fn is_harmful(&mut self, candidate: &Candidate) -> Result<bool, SearchError> {
        let unchanged = Candidate::new(&Structure::new(&self.site, Vec::new()), 0);
        let miss = self.shortfall(candidate, &unchanged, &Case::NO_FAILURE, Tolerance::Large)?;
        Ok(miss.is_some_and(|miss| miss.result.verdict == TargetVerdict::No)
            || self.harm_to_voice(candidate)?.is_some())
    }

    fn harm_to_voice(&mut self, candidate: &Candidate) -> Result<Option<Miss>, SearchError> {
        let Some(guard) = &self.voice else { return Ok(None) };
        let harm = guard.harm(&candidate.scenario(), &mut self.runs)?;
        Ok(harm.map(|result| Case::NO_FAILURE.miss(result)))
    }
}
