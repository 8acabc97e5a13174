//! Checks that a saved counterexample stays fixed. A fix often makes some of its steps impossible.
//! The rest then proves nothing, so the behaviours around the log are searched again.

use std::path::Path;

use super::evaluate::CaseResult;
use super::{Host, TestError, protocol_checks, violations};
use crate::base::words::pluralise;
use crate::record::verdict::CheckVerdict;
use crate::scenario::ActionLog;
use crate::trace::checked_run::CheckedRun;
use crate::trace::{RunError, counterexample};
use crate::verify::check::{SearchSpace, SizeLimit};
use crate::verify::fuzz::saved_run::SavedRun;
use crate::verify::fuzz::shrink::Counterexample;
use crate::verify::fuzz::{retiming, trial};
use crate::verify::log;
use crate::verify::replay::replay;

/// The most runs in which the faults of a fuzzing log are tried at other times.
const RETIMED_RUNS: usize = 300;

pub(super) fn check(host: &dyn Host, path: &Path) -> Result<CaseResult, TestError> {
    let log = ActionLog::load(path)?;
    let Some(header) = log.network()? else { return check_search_log(host, path, &log) };
    let saved = SavedRun::read(path, &log, header, &|file, overrides| host.load(file, overrides))?;
    check_fuzzing_log(host, path, &saved)
}

fn check_search_log(
    host: &dyn Host,
    path: &Path,
    log: &ActionLog,
) -> Result<CaseResult, TestError> {
    let (start, lines) = log::parse(log)?;
    let policy = start.setting.policy;
    let outcome = replay(&start, &lines, None, &mut ());
    if let Some((_, violation)) = &outcome.broken {
        let story = counterexample::tell_log(&start, &lines, violation)?.story;
        let events = violations::search_events(&start.setting, &story);
        return Ok(violations::in_saved_log(path, &policy, violation, events));
    }
    let name = policy.name();
    let steps = pluralise(lines.len() as u64, "step", "steps");
    if outcome.skipped.is_empty() {
        return Ok(CaseResult::passed(format!("{steps} replayed under {name}")));
    }
    let space = SearchSpace::around_log(&start, &lines);
    let (mut result, _) = protocol_checks::search(host, &space, name, SizeLimit::DEFAULT)?;
    result.summary = format!(
        "{} of {steps} skipped under {name}, so searched {} again: {}",
        outcome.skipped.len(),
        space.system.describe(),
        result.summary
    );
    Ok(result)
}

fn check_fuzzing_log(
    host: &dyn Host,
    path: &Path,
    saved: &SavedRun,
) -> Result<CaseResult, TestError> {
    let scenario = saved.network.apply_plan(&saved.plan)?;
    let replayed = trial::run_scenario(&scenario);
    if let Some(violation) = &replayed.broken {
        let story =
            counterexample::story_of_run(&CheckedRun::new(&scenario, &replayed), violation)?;
        let events = counterexample::shortened_events(&story);
        return Ok(violations::in_saved_log(
            path,
            &scenario.configured_policy(),
            violation,
            events,
        ));
    }
    if let Some(skipped) = saved.skipped.first() {
        let advice = format!("correct that line, which does not fit {}", saved.network.name);
        return Ok(CaseResult::with_advice(
            CheckVerdict::Vacuous,
            format!("skipped {skipped}"),
            &advice,
        ));
    }
    let actions = pluralise(saved.plan.actions.len() as u64, "action", "actions");
    let summary = format!("{actions} replayed under {}", scenario.policy);
    let mut plans = retiming::retimed_plans(&saved.plan, &scenario, replayed.end, RETIMED_RUNS);
    plans.retain(|plan| saved.network.apply_plan(plan).is_ok());
    let runs = pluralise(plans.len() as u64, "run", "runs");
    if plans.is_empty() {
        return Ok(CaseResult::passed(summary));
    }
    // A change in the protocol's timing can make a fault miss a bug that is still there.
    let summary = format!("{summary}, then with the faults at other times");
    let should_continue = host.start_task(format!("varying {}", path.display()));
    for plan in plans {
        if !should_continue() {
            return Err(RunError::Interrupted.into());
        }
        let trial = trial::run(&saved.network, &plan)?;
        if let Some(violation) = trial.broken.clone() {
            let network = (&saved.network, &saved.overrides[..]);
            let run = Counterexample { plan, trial };
            let result =
                violations::in_fuzzed_run(host, network, run, &violation, &should_continue)?;
            return Ok(CaseResult { summary: format!("{summary}: {}", result.summary), ..result });
        }
    }
    Ok(CaseResult::passed(format!("{summary}: {runs}")))
}
