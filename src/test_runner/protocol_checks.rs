//! Executes the checks of a protocol, and collects the situations that they reach.

use std::path;

use super::cases::TestSuite;
use super::evaluate::CaseResult;
use super::protocol_cases::{ProtocolCase, SETTLED, search_space};
use super::runs::RunOutput;
use super::{Host, TestError, saved_logs, violations};
use crate::base::ordering::CompactMap;
use crate::base::words::pluralise;
use crate::node::systems::Policy;
use crate::record::verdict::CheckVerdict;
use crate::scenario::{FuzzCampaign, Overrides};
use crate::trace::RunError;
use crate::verify::check::{self, SearchSpace, SizeLimit};
use crate::verify::exemptions::ExemptionCounts;
use crate::verify::fuzz::campaign::{self, CampaignConfig, DETERMINISM};
use crate::verify::fuzz::omissions::Omissions;
use crate::verify::fuzz::plan::BaseNetwork;
use crate::verify::fuzz::scenario_trial::Scope;
use crate::verify::own_marks::{MarkKind, OwnMarks};

/// The limit of a `check` without `max-states`.
const DEFAULT_LIMIT: SizeLimit = SizeLimit::with_default_memory(5_000_000);

/// The coverage of one policy in the checks so far.
#[derive(Default)]
struct Evidence {
    marks: OwnMarks,
    has_searched: bool,
    /// The end of some run of a scenario was checked.
    has_settled: bool,
    /// A check has stopped early, and might otherwise have reached more.
    is_incomplete: bool,
}

pub(super) struct ProtocolChecker<'h> {
    host: &'h dyn Host,
    evidence: CompactMap<&'static str, Evidence>,
}

impl<'h> ProtocolChecker<'h> {
    pub(super) fn new(host: &'h dyn Host) -> Self {
        Self { host, evidence: CompactMap::new() }
    }

    /// Executes one check. `runs` are those of the scenario that it needs, each with its seed.
    pub(super) fn check(
        &mut self,
        suite: &TestSuite,
        case: &ProtocolCase,
        runs: &[(Option<u64>, &RunOutput)],
    ) -> Result<CaseResult, TestError> {
        let (variant, (result, marks)) = match *case {
            ProtocolCase::Invariants { variant, scope, .. } => {
                (variant, check_runs(suite, variant, scope, runs)?)
            }
            ProtocolCase::Search { variant, ref bounds } => {
                let scenario = suite.scenario(variant);
                let space = search_space(scenario.configured_policy(), bounds);
                let limit = bounds.max_states.map_or(DEFAULT_LIMIT, SizeLimit::of_states);
                (variant, search(self.host, &space, scenario.policy, limit)?)
            }
            ProtocolCase::Fuzz { variant, ref campaign } => {
                (variant, fuzz(self.host, suite, variant, campaign)?)
            }
            ProtocolCase::SavedLog(ref path) => return saved_logs::check(self.host, path),
            ProtocolCase::NoLogs(ref folder) => {
                let summary = format!("{} has no .log file", folder.display());
                let advice =
                    "move a counterexample there, or remove the folder from `counterexamples`";
                return Ok(CaseResult::with_advice(CheckVerdict::Vacuous, summary, advice));
            }
            ProtocolCase::Sometimes { policy, situation } => {
                return Ok(self.evidence.entry(policy).or_default().judge(situation));
            }
        };
        let evidence =
            self.evidence.entry(suite.scenario(variant).configured_policy().name()).or_default();
        evidence.marks.add(&marks);
        evidence.has_searched |= !matches!(case, ProtocolCase::Invariants { .. });
        let mut trials = runs.iter().filter_map(|(_, output)| output.checked.as_ref());
        evidence.has_settled |= trials.any(|checked| !checked.is_unsettled);
        evidence.is_incomplete |= result.verdict > CheckVerdict::Vacuous;
        Ok(result)
    }
}

impl Evidence {
    fn judge(&self, situation: &'static str) -> CaseResult {
        if situation == SETTLED && (self.has_settled || self.has_searched) {
            return CaseResult::passed("reached, so \"eventually\" was tested".to_owned());
        }
        let (verdict, advice) = match self.marks.count(MarkKind::Situation, situation) {
            0 if self.is_incomplete => {
                (CheckVerdict::Undecided, "make the other checks pass; they stopped early")
            }
            0 if self.has_searched => (
                CheckVerdict::Failed,
                "see which messages and timers never occurred; if the protocol is right, it needs a \
                 larger `check` or another scenario",
            ),
            0 => (
                CheckVerdict::Vacuous,
                "test a scenario that reaches it too, or add `fuzz = {}` to an [[expect]] table",
            ),
            count => {
                let count = pluralise(count.into(), "run or search", "runs and searches");
                return CaseResult::passed(format!("reached in {count}"));
            }
        };
        CaseResult::with_advice(verdict, "never reached".to_owned(), advice)
    }
}

/// Returns the result of a check that has passed after this much `work`.
fn passed(mut work: String, marks: &OwnMarks, policy: &Policy) -> CaseResult {
    if policy.is_custom() {
        let [messages, timers] =
            [MarkKind::Message, MarkKind::Timer].map(|kind| marks.describe(kind, policy));
        work = format!("{work}; messages: {messages}; timers: {timers}");
    }
    CaseResult::passed(work)
}

fn check_runs(
    suite: &TestSuite,
    variant: Option<usize>,
    scope: Scope,
    runs: &[(Option<u64>, &RunOutput)],
) -> Result<(CaseResult, OwnMarks), TestError> {
    let mut marks = OwnMarks::default();
    let mut unsettled = 0;
    let mut excused = ExemptionCounts::default();
    for &(seed, output) in runs {
        let checked = output.checked.as_ref().expect("the invariants were requested for this run");
        marks.add(&checked.trial.own_marks);
        excused.add(&checked.trial.result.marks.exemptions);
        unsettled += u64::from(checked.is_unsettled);
        if let Some(failure) = violations::in_scenario(suite, variant, seed, &checked.trial.result)?
        {
            return Ok((failure, marks));
        }
    }
    if scope == Scope::All && !runs.iter().any(|(_, output)| output.has_jobs) {
        let summary = "no faxes were submitted".to_owned();
        return Ok((
            CaseResult::with_advice(CheckVerdict::Vacuous, summary, "add [[traffic]]"),
            marks,
        ));
    }
    let mut work = pluralise(runs.len() as u64, "run", "runs");
    if unsettled > 0 {
        work = format!("{work} (the end of {unsettled} is not checked: a fault or a fax remains)");
    }
    if scope == Scope::All {
        work.extend(excused.explain("faxes"));
    }
    Ok((passed(work, &marks, &suite.scenario(variant).configured_policy()), marks))
}

/// Searches `space` up to its first violation.
pub(super) fn search(
    host: &dyn Host,
    space: &SearchSpace,
    policy_name: &str,
    limit: SizeLimit,
) -> Result<(CaseResult, OwnMarks), TestError> {
    let policy = &space.system.policy;
    if policy.are_ideal() {
        let problem =
            format!("{policy_name} can't be checked: it is an idealised reference, not a protocol");
        return Ok((CaseResult::invalid_file(problem), OwnMarks::default()));
    }
    if space.system.servers < policy.assumptions().copies {
        let problem = "a second copy needs a second server; raise `servers` in `check`";
        return Ok((CaseResult::invalid_file(problem), OwnMarks::default()));
    }
    if space.has_hidden_state() {
        return Err(TestError::HiddenState(policy.name()));
    }
    let should_continue = host.start_task(format!("searching {}", space.system.describe()));
    let (report, marks) = check::explore(space, limit, host.threads(), &mut |progress| {
        progress.broken == 0 && should_continue()
    });
    if !should_continue() {
        return Err(RunError::Interrupted.into());
    }
    let states = pluralise(report.states.into(), "state", "states");
    let result = match report.broken.first() {
        Some(trace) => violations::in_search(host, trace, policy_name)?,
        None if report.is_exhausted => {
            let excused = report.reached.exemptions.explain("faxes, over all states");
            passed(states + &excused.unwrap_or_default(), &marks, policy)
        }
        None => CaseResult::with_advice(
            CheckVerdict::Undecided,
            format!(
                "stopped after {states}{}; the search is complete only below depth {}",
                limit.memory_note(report.states),
                report.depth
            ),
            "use smaller bounds or a `check` with more `max-states`, and let no counter grow for ever",
        ),
    };
    Ok((result, marks))
}

/// Runs a campaign up to its first violation.
fn fuzz(
    host: &dyn Host,
    suite: &TestSuite,
    variant: Option<usize>,
    &FuzzCampaign { runs, seed, ref without }: &FuzzCampaign,
) -> Result<(CaseResult, OwnMarks), TestError> {
    let mut options = suite.options(variant);
    let scenario = suite.scenario(variant);
    if !options.iter().any(|option| option.starts_with("policy=")) {
        // The log must keep its policy if the file gets another.
        options.push(format!("policy={}", scenario.policy));
    }
    let loaded = host.load(&suite.path, &Overrides { seed: None, set: options.clone() })?;
    let mut network = BaseNetwork::new(&suite.file.replace(path::MAIN_SEPARATOR, "/"), &loaded);
    network.omissions = Omissions::new(without.as_deref().unwrap_or_default(), &loaded, &options);
    if let Err(problem) = network.check_fuzzable() {
        return Ok((CaseResult::invalid_file(problem), OwnMarks::default()));
    }
    let should_continue = host.start_task(format!("fuzzing {}", suite.file));
    let config =
        CampaignConfig { seed, runs: runs.into(), threads: host.threads(), only_first: true };
    let (outcome, marks) = campaign::run_marked(&network, config, &mut |_| should_continue())?;
    let result = match outcome.broken.first() {
        Some((_, violation)) if violation.invariant == DETERMINISM => {
            return Err(TestError::HiddenState(scenario.policy));
        }
        Some((seed, violation)) => {
            let run = campaign::run_seed(&network, *seed)?;
            violations::in_fuzzed_run(host, (&network, &options), run, violation, &should_continue)?
        }
        None => {
            let excused = outcome.marks.exemptions.explain("faxes").unwrap_or_default();
            passed(
                pluralise(outcome.runs, "run", "runs") + &excused,
                &marks,
                &scenario.configured_policy(),
            )
        }
    };
    if should_continue() { Ok((result, marks)) } else { Err(RunError::Interrupted.into()) }
}
