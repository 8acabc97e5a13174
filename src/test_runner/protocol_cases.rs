//! Lists the checks of a protocol: those that an expectation asks for, and those that the protocol
//! declares itself.

use std::path::{Path, PathBuf};

use super::Host;
use super::cases::{CaseKind, TestSuite};
use super::find::logs_in;
use super::runs::{runs_of, seeds};
use crate::base::ordering::{CompactMap, CompactSet};
use crate::base::words::pluralise;
use crate::node::systems::Policy;
use crate::protocol::PropertyKind;
use crate::scenario::{FaultClass, FuzzCampaign, LoadedScenario, ScenarioError, SearchBounds};
use crate::verify::check::{ExtraFaults, Reductions, SearchSpace, System, TimerOrder};
use crate::verify::fuzz::scenario_trial::Scope;

/// The situation without which no "eventually" is ever tested.
pub(super) const SETTLED: &str = "the faults end and the system settles";

/// A `variant` is an index into the suite's variants, or `None` for the unmodified scenario.
pub(super) enum ProtocolCase {
    /// Runs of the scenario violate no invariant.
    Invariants {
        variant: Option<usize>,
        seeds: Vec<Option<u64>>,
        scope: Scope,
    },
    Search {
        variant: Option<usize>,
        bounds: SearchBounds,
    },
    Fuzz {
        variant: Option<usize>,
        campaign: FuzzCampaign,
    },
    /// A saved counterexample stays fixed.
    SavedLog(PathBuf),
    /// A folder that should have saved counterexamples has none.
    NoLogs(PathBuf),
    /// Some run or search of the policy, in any file, reaches the situation.
    Sometimes {
        policy: &'static str,
        situation: &'static str,
    },
}

pub(super) fn search_space(policy: Policy, bounds: &SearchBounds) -> SearchSpace {
    let &SearchBounds { servers, faxes, faults, losses, room, services, pauses, .. } = bounds;
    let order = TimerOrder::timed_if(bounds.timed);
    let policy = order.prepare(policy);
    let room = room.unwrap_or(faxes + 1);
    let reductions = Reductions::ALL;
    let system = System { policy, servers, faxes, services, room, faults, losses, reductions };
    SearchSpace::new(
        system,
        ExtraFaults { stops_within_steps: bounds.stop_within_steps, pauses },
        order,
    )
}

fn describe_bounds(policy: Policy, bounds: &SearchBounds) -> String {
    let mut text = search_space(policy, bounds).system.describe();
    text.extend(bounds.room.map(|pages| format!(", room {pages}")));
    text.extend(bounds.services.then_some(", services"));
    text.extend(bounds.stop_within_steps.then_some(", crashes within steps"));
    text.extend(bounds.pauses.then_some(", pauses"));
    text.extend(bounds.timed.then_some(", timed"));
    text
}

impl TestSuite {
    /// Adds the checks of expectation `index` that depend on the policy, which `overrides` select.
    pub(super) fn add_protocol_checks(
        &mut self,
        host: &dyn Host,
        (loaded, index): (&LoadedScenario, usize),
        overrides: &[String],
    ) {
        let checks = &loaded.scenario.expect[index].checks;
        if !checks.use_policy() {
            return;
        }
        let line_of = |key| loaded.line_in_expectation(index, key);
        let variant = match self.ensure_variant(host, overrides, false) {
            Ok(variant) => variant,
            Err(problem) => {
                return self.add_case("protocol", line_of("set"), CaseKind::Invalid(problem));
            }
        };
        let scenario = if variant.is_some() { self.scenario(variant) } else { &loaded.scenario };
        let policy = scenario.configured_policy();
        let suffix = self.name_suffix(variant, scenario.policy);
        let mut cases = Vec::new();
        if checks.invariants == Some(true) {
            let replications = loaded.scenario.expect[index].replications;
            let runs = replications
                .filter(|&count| count > 1)
                .map(|count| format!(", in each of {count} runs"));
            let case =
                ProtocolCase::Invariants { variant, seeds: seeds(replications), scope: Scope::All };
            cases.push(("invariants", runs.unwrap_or_default(), case));
        }
        if let Some(bounds) = checks.check.clone() {
            let details = format!(" of {}", describe_bounds(policy, &bounds));
            cases.push(("check", details, ProtocolCase::Search { variant, bounds }));
        }
        if let Some(campaign) = checks.fuzz.clone() {
            let runs = pluralise(campaign.runs.into(), "run", "runs");
            let mut details = format!(", {runs} from seed {}", campaign.seed);
            details.extend(
                campaign
                    .without
                    .as_deref()
                    .map(|kinds| format!(", without {}", FaultClass::list(kinds))),
            );
            cases.push(("fuzz", details, ProtocolCase::Fuzz { variant, campaign }));
        }
        for (key, details, case) in cases {
            self.add_case(
                &format!("{key}{details}{suffix}"),
                line_of(key),
                CaseKind::Protocol(case),
            );
        }
    }

    /// Adds a check for each saved counterexample of expectation `index`.
    pub(super) fn add_saved_logs(&mut self, loaded: &LoadedScenario, index: usize) {
        let line = loaded.line_in_expectation(index, "counterexamples");
        let folder = self.path.parent().unwrap_or(Path::new("")).to_owned();
        for name in loaded.scenario.expect[index].checks.counterexamples.iter().flatten() {
            let path = folder.join(name);
            if !path.exists() && path.extension().is_none() {
                let message =
                    "no such folder; create it, and move the logs that you want to keep there";
                let error = ScenarioError::new(path.display().to_string(), message);
                self.add_case(&format!("{name} stays fixed"), line, CaseKind::Invalid(error));
                continue;
            }
            let logs = if path.is_dir() { logs_in(&path) } else { vec![path.clone()] };
            if logs.is_empty() {
                let case = CaseKind::Protocol(ProtocolCase::NoLogs(path));
                self.add_case(&format!("{name} stays fixed"), line, case);
            }
            for log in logs {
                let name = format!("{} stays fixed", log.trim_prefix(&folder).display());
                self.add_case(&name, line, CaseKind::Protocol(ProtocolCase::SavedLog(log)));
            }
        }
    }

    pub(crate) fn saved_logs(&self) -> impl Iterator<Item = &PathBuf> {
        self.cases.iter().filter_map(|case| match &case.kind {
            CaseKind::Protocol(ProtocolCase::SavedLog(path)) => Some(path),
            _ => None,
        })
    }

    /// Adds a check of the protocol's own invariants for the runs that no other check of invariants
    /// covers.
    pub(super) fn add_own_invariants(&mut self) {
        let mut runs = CompactSet::new();
        let mut covered = CompactSet::new();
        for case in &self.cases {
            let Some((variant, seeds)) = runs_of(&case.kind) else { continue };
            let set =
                if matches!(case.kind, CaseKind::Protocol(_)) { &mut covered } else { &mut runs };
            set.extend(seeds.into_iter().map(|seed| (variant, seed)));
        }
        let mut seeds_by_variant: CompactMap<_, Vec<_>> = CompactMap::new();
        for &(variant, seed) in runs.iter().filter(|run| !covered.contains(run)) {
            seeds_by_variant.entry(variant).or_default().push(seed);
        }
        for (variant, seeds) in seeds_by_variant {
            let scenario = self.scenario(variant);
            let policy = scenario.configured_policy();
            if policy.own_invariants().is_empty()
                && policy.own_properties(PropertyKind::Sometimes).is_empty()
            {
                continue;
            }
            let name = format!("own invariants{}", self.name_suffix(variant, scenario.policy));
            let case = ProtocolCase::Invariants { variant, seeds, scope: Scope::Own };
            self.add_case(&name, None, CaseKind::Protocol(case));
        }
    }

    /// Returns the end of a check's name, which tells the variants apart and names the `policy`.
    fn name_suffix(&self, variant: Option<usize>, policy: &str) -> String {
        let mut options = self.options(variant);
        options.retain(|option| !option.starts_with("policy=") && !self.overrides.contains(option));
        options.push(format!("under {policy}"));
        format!(", {}", options.join(", "))
    }

    /// Returns the policy whose situations the check can reach, if it looks for any.
    pub(super) fn observed_policy(&self, kind: &CaseKind) -> Option<Policy> {
        match *kind {
            CaseKind::Protocol(
                ProtocolCase::Invariants { variant, .. }
                | ProtocolCase::Search { variant, .. }
                | ProtocolCase::Fuzz { variant, .. },
            ) => Some(self.scenario(variant).configured_policy()),
            _ => None,
        }
    }
}

/// Adds a check for each situation that a policy must reach sometimes. It goes at the end of the last
/// suite with that policy, so that all the evidence comes before it.
pub(crate) fn add_situations(suites: &mut [TestSuite]) {
    let mut last_suites = CompactMap::new();
    let mut situations = Vec::new();
    for (index, suite) in suites.iter().enumerate() {
        for policy in suite.cases.iter().filter_map(|case| suite.observed_policy(&case.kind)) {
            last_suites.insert(policy.name(), index);
            let mut needed = policy.own_properties(PropertyKind::Sometimes);
            if !policy.own_properties(PropertyKind::Eventually).is_empty() {
                needed.push(SETTLED);
            }
            for situation in needed {
                if !situations.contains(&(policy.name(), situation)) {
                    situations.push((policy.name(), situation));
                }
            }
        }
    }
    for (policy, situation) in situations {
        let case = CaseKind::Protocol(ProtocolCase::Sometimes { policy, situation });
        let name = format!("sometimes {situation}, under {policy}");
        suites[last_suites[policy]].add_case(&name, None, case);
    }
}
