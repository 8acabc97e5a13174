//! Replays a log of `faxsim fuzz`. Its actions apply to the timed simulation of a scenario's
//! network, unlike those of `faxsim check`, which apply to an untimed model.

use std::fmt::Write as _;
use std::io::{self, Write as _};

use super::super::trace;
use super::{Replay, ReplayFormat};
use crate::base::ids::JobId;
use crate::base::words::format_count;
use crate::cli::exit::{Exit, Failure};
use crate::cli::load;
use crate::cli::output::screen;
use crate::cli::runner::ConsoleDriver;
use crate::report::format;
use crate::scenario::{ActionLog, NetworkHeader};
use crate::trace::ScenarioRun;
use crate::trace::checked_run::CheckedRun;
use crate::verify::fuzz::generator;
use crate::verify::fuzz::plan::{FuzzPlan, PlanActionKind};
use crate::verify::fuzz::saved_run::SavedRun;
use crate::verify::fuzz::trial::{self, TrialResult};
use crate::verify::log::format_comment;

/// Replays `log`, given its parsed `header`.
pub(super) fn replay(
    replay: &Replay,
    log: &ActionLog,
    header: NetworkHeader,
) -> Result<(), Failure> {
    let SavedRun { network, overrides, mut plan, skipped } =
        SavedRun::read(&replay.log, log, header, &load)?;
    for description in &skipped {
        let _ = writeln!(io::stderr(), "{}: skipped {description}", log.name());
    }
    let log_action_count = plan.actions.len();
    if let Some(seed) = replay.tail {
        generator::append_random_actions(&network, &mut plan, seed, replay.steps)?;
    }
    let loaded = network.apply_plan(&plan)?;
    let checked_run = trial::run_scenario(&loaded);
    let loaded = super::titled_by(checked_run.broken.as_ref(), &loaded);
    let steps = replay.start_step_log(&loaded.configured_policy())?;
    match replay.format {
        None => screen::print(&format_summary(&plan, log_action_count, &skipped, &checked_run))?,
        Some(ReplayFormat::Log) => {
            let violation_comment =
                checked_run.broken.as_ref().map_or(String::new(), format_comment);
            screen::print(&(violation_comment + &plan.log(&network, &overrides)))?;
        }
        Some(ReplayFormat::Animation) => {
            trace::animate(&ScenarioRun::new(&loaded, &ConsoleDriver), replay.job.map(JobId))?;
        }
        Some(ReplayFormat::Trace(format)) => {
            replay.print_trace(&CheckedRun::new(&loaded, &checked_run), format, steps)?;
        }
    }
    // `broken` is the first invariant violation, if any.
    match &checked_run.broken {
        None => super::check_nothing_skipped(log, skipped.is_empty()),
        Some(violation) => {
            let elapsed = format::span(checked_run.end.as_secs_f64());
            let message = format_args!(
                "an invariant is violated after {elapsed}: {}",
                super::describe_violation(violation)
            );
            Err(Failure::new(Exit::CheckFailed, message))
        }
    }
}

/// Summarizes a replay. The first `log_action_count` actions of `plan` came from the log, and the
/// rest are random.
fn format_summary(
    plan: &FuzzPlan,
    log_action_count: usize,
    skipped: &[String],
    checked_run: &TrialResult,
) -> String {
    let mut text = format!("{} replayed", format_count(log_action_count, "action"));
    if skipped.is_empty() {
        text.push_str(", none skipped\n");
    } else {
        let _ = writeln!(text, ", {} skipped:", skipped.len());
        for description in skipped {
            let _ = writeln!(text, "  {description}");
        }
    }
    if plan.actions.len() > log_action_count {
        let _ = writeln!(
            text,
            "{} added at random",
            format_count(plan.actions.len() - log_action_count, "action")
        );
    }
    let disturbances =
        plan.actions.iter().filter(|action| action.kind == PlanActionKind::Disturbance);
    // `disturbed` holds the number of messages that each disturbance affected.
    for (action, _) in disturbances.zip(&checked_run.disturbed).filter(|&(_, &count)| count == 0) {
        let _ = writeln!(text, "had no effect: {action}");
    }
    text += &checked_run.marks.exemptions.describe("faxes");
    if checked_run.broken.is_none() {
        text.push_str("The system is idle. No invariant is violated.\n");
    }
    text
}
