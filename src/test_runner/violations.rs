//! Reports a violated invariant as a failed check: the cause, the events, and how to see it again.

use std::path::Path;

use super::cases::TestSuite;
use super::evaluate::{CaseResult, Evidence, run_arguments};
use super::{Host, TestError};
use crate::base::units::Time;
use crate::node::systems::Policy;
use crate::record::verdict::CheckVerdict;
use crate::report::page::violation::ViolationReport;
use crate::report::{format, invariants};
use crate::scenario::Scenario;
use crate::trace::checked_run::CheckedRun;
use crate::trace::counterexample;
use crate::verify::check::CounterexampleTrace;
use crate::verify::fuzz::plan::BaseNetwork;
use crate::verify::fuzz::shrink::Counterexample;
use crate::verify::fuzz::trial::TrialResult;
use crate::verify::invariants::Violation;
use crate::verify::world::Setting;

/// The lines of `details` come before the `events`, and `closing` after them.
fn failure(
    Violation { invariant, what }: &Violation,
    details: Vec<String>,
    events: Vec<String>,
    closing: String,
) -> CaseResult {
    let mut lines = vec![format!("expected  {}", invariant), format!("seen      {what}")];
    lines.extend(details.into_iter().chain(["events".to_owned()]).chain(events).chain([closing]));
    let summary = format!("violated: {}", invariants::format_violation(invariant, what));
    CaseResult::new(CheckVerdict::Failed, summary, lines.join("\n") + "\n")
}

fn story_options(policy: &Policy) -> &'static str {
    if policy.is_custom() { "--format story --states" } else { "--format story" }
}

fn replay_line(log: &Path, policy: &Policy) -> String {
    let command = format::command("replay");
    let log = format::path_argument(log);
    format!("replay    {command} {log} {}", story_options(policy))
}

/// Saves the log of `report`, and says what to do with it.
fn save(host: &dyn Host, report: &ViolationReport, policy: &Policy) -> String {
    match host.save_log(&report.files[0]) {
        Some(path) => format!(
            "{}\nto keep   move that log to a folder under version control, and name the folder in `counterexamples` of an [[expect]] table",
            replay_line(&path, policy)
        ),
        None => "log       could not be written; choose another folder with --out".to_owned(),
    }
}

/// Returns the failure for a run of a scenario, if `trial` has a violation. A `seed` of `None` is the
/// scenario's own.
pub(super) fn in_scenario(
    suite: &TestSuite,
    variant: Option<usize>,
    seed: Option<u64>,
    trial: &TrialResult,
) -> Result<Option<CaseResult>, TestError> {
    let Some(violation) = &trial.broken else { return Ok(None) };
    let scenario = suite.scenario(variant);
    let scenario = Scenario { seed: seed.unwrap_or(scenario.seed), ..scenario.clone() };
    let story = counterexample::story_of_run(&CheckedRun::as_written(&scenario, trial), violation)?;
    let mut when =
        format!("seed      {}, after {}", scenario.seed, format::span(trial.end.as_secs_f64()));
    if trial.end > Time::ZERO + scenario.length {
        when += "; the run continued past its end without new traffic";
    }
    let is_own = scenario.configured_policy().own_invariants().contains(&violation.invariant);
    let invariants = if is_own { "own" } else { "all" };
    let command = format!(
        "replay    {} {} {} --invariants {invariants}",
        format::command("trace"),
        run_arguments(&suite.file, seed, &suite.options(variant)),
        story_options(&scenario.configured_policy())
    );
    Ok(Some(failure(violation, vec![when], counterexample::shortened_events(&story), command)))
}

/// Returns the jobs and steps of a search's counterexample, whose `story` is given.
pub(super) fn search_events(setting: &Setting, story: &[String]) -> Vec<String> {
    let jobs = (1..).zip(&setting.jobs).map(|(number, job)| format!("       job {number}  {job}"));
    jobs.chain(counterexample::shortened_events(story)).collect()
}

pub(super) fn in_search(
    host: &dyn Host,
    trace: &CounterexampleTrace,
    policy_name: &str,
) -> Result<CaseResult, TestError> {
    let report = counterexample::of_search(trace, policy_name)?;
    let legend = "names     s0 is a server, t0 a client and f0 a remote fax machine".to_owned();
    let events = search_events(&trace.setting, &report.story);
    let hints = report.told[1..].iter().map(|hint| format!("note      {hint}"));
    let details = hints.chain([legend]).collect();
    let result =
        failure(&trace.violation, details, events, save(host, &report, &trace.setting.policy));
    Ok(CaseResult { evidence: report.chart.map(Evidence::Chart), ..result })
}

pub(super) fn in_fuzzed_run(
    host: &dyn Host,
    network: (&BaseNetwork, &[String]),
    run: Counterexample,
    violation: &Violation,
    should_continue: &dyn Fn() -> bool,
) -> Result<CaseResult, TestError> {
    let report = counterexample::of_fuzzed_run(network, run, violation, should_continue)?;
    // The labels of a check's report are one character wider.
    let notes = report.told.iter().map(|note| note.replacen(' ', "  ", 1));
    let details = notes.chain(report.actions.iter().map(|action| format!("  {action}"))).collect();
    let closing = save(host, &report, &network.0.scenario.configured_policy());
    let violation = Violation { invariant: report.invariant, what: report.what };
    let result =
        failure(&violation, details, counterexample::shortened_events(&report.story), closing);
    Ok(CaseResult { evidence: report.chart.map(Evidence::Chart), ..result })
}

pub(super) fn in_saved_log(
    path: &Path,
    policy: &Policy,
    violation: &Violation,
    events: Vec<String>,
) -> CaseResult {
    let name = format!("policy    {}", policy.name());
    failure(violation, vec![name], events, replay_line(path, policy))
}
