//! Replay of a log of what is done to a network with the models, as `faxsim fuzz` writes it.

use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use super::super::exit::{Exit, Failure};
use super::super::running::Console;
use super::super::{screen, trace};
use super::{Format, Replay};
use crate::cli::load;
use crate::ids::JobId;
use crate::report::format;
use crate::scenario::{ActionLog, LogLine, NetworkHeader, Overrides};
use crate::trace::ScenarioRun;
use crate::trace::checked_run::CheckedRun;
use crate::verify::fuzz::generator;
use crate::verify::fuzz::plan::{BaseNetwork, FuzzPlan, PlanAction, PlanActionKind};
use crate::verify::fuzz::trial::{self, TrialResult};
use crate::verify::log::format_comment;

/// Replays a log whose head this is.
pub(super) fn replay(replay: &Replay, log: &ActionLog, head: NetworkHeader) -> Result<(), Failure> {
    let NetworkHeader { scenario, set, seed, length } = head;
    let overrides = Overrides { seed: None, set: set.clone() };
    let file = found(&scenario, &replay.log).ok_or_else(|| {
        let message = "scenario not found in the current folder, the log's folder or any folder above the log; \
                       correct the path, or run the command from where the path is valid";
        log.problem_of_key("scenario", message)
    })?;
    let network = BaseNetwork::new(&scenario, &load(&file, &overrides)?);
    let read = |line: &LogLine| {
        let problem = |message| log.problem_of_line(line, 0..line.text.len(), message);
        PlanAction::parse(&line.text).map_err(problem)
    };
    let actions = log.lines().iter().map(read).collect::<Result<Vec<_>, _>>()?;
    let mut plan = FuzzPlan { seed, length, actions };
    let mut skipped = Vec::new();
    if network.apply_plan(&plan).is_err() {
        // They make no scenario together: each is taken that makes one with those before it.
        for (line, action) in log.lines().iter().zip(std::mem::take(&mut plan.actions)) {
            plan.actions.push(action);
            if let Err(problem) = network.apply_plan(&plan) {
                plan.actions.pop();
                let what = format!("line {}, `{}`: {}", line.number, line.text, problem.message());
                let _ = writeln!(io::stderr(), "{}: skipped {what}", log.name());
                skipped.push(what);
            }
        }
    }
    let of_log = plan.actions.len();
    if let Some(seed) = replay.tail {
        generator::append_random_actions(&network, &mut plan, seed, replay.steps)?;
    }
    let loaded = network.apply_plan(&plan)?;
    let trial = trial::run_scenario(&loaded);
    match replay.format {
        None => screen::print(&summary(&plan, of_log, &skipped, &trial))?,
        Some(Format::Log) => {
            let law = trial.broken.as_ref().map_or(String::new(), format_comment);
            screen::print(&(law + &plan.log(&scenario, &set)))?;
        }
        Some(Format::Animation) => {
            trace::animate(&ScenarioRun::new(&loaded, &Console), replay.job.map(JobId))?;
        }
        Some(Format::Chart(format)) => replay.show(&CheckedRun::new(&loaded, &trial), format)?,
    }
    match &trial.broken {
        None => super::all_was_done(skipped.is_empty()),
        Some(law) => {
            let after = format::span(trial.end.as_secs_f64());
            let message =
                format_args!("an invariant is violated after {after}: {}", super::described(law));
            Err(Failure::new(Exit::CheckFailed, message))
        }
    }
}

/// The log's scenario file: seen from here, or else from the log's folder or one above that.
fn found(scenario: &str, log: &Path) -> Option<PathBuf> {
    let log = log.canonicalize().unwrap_or_default();
    let others = log.ancestors().skip(1).map(|folder| folder.join(scenario));
    std::iter::once(PathBuf::from(scenario)).chain(others).find(|path| path.exists())
}

fn summary(plan: &FuzzPlan, of_log: usize, skipped: &[String], trial: &TrialResult) -> String {
    let mut text = format!("{} replayed", super::actions(of_log));
    if skipped.is_empty() {
        text.push_str(", none skipped\n");
    } else {
        let _ = writeln!(text, ", {} skipped:", skipped.len());
        for what in skipped {
            let _ = writeln!(text, "  {what}");
        }
    }
    if plan.actions.len() > of_log {
        let _ = writeln!(text, "{} added at random", super::actions(plan.actions.len() - of_log));
    }
    let disturbances =
        plan.actions.iter().filter(|action| action.kind == PlanActionKind::Disturbance);
    for (action, _) in disturbances.zip(&trial.disturbed).filter(|&(_, &count)| count == 0) {
        let _ = writeln!(text, "had no effect: {action}");
    }
    if trial.broken.is_none() {
        text.push_str("The system is idle. No invariant is violated.\n");
    }
    text
}
