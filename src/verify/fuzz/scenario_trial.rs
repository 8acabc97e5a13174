//! Checks invariants in the run of a scenario as its author wrote it.
//!
//! Unlike a generated run, it may have endless traffic, faults that are never repaired, and any
//! timeouts. Traffic and faults therefore stop at its end, completion is judged only if everything is
//! repaired, and the guarantees with deadlines are not checked.

use super::invariants::incremental::SafetyChecker;
use super::invariants::{self, ObservedRun};
use super::monitor::LivenessMonitor;
use super::trial::{self, MarkedTrial, Settling};
use crate::base::units::{Span, Time};
use crate::protocol::PropertyKind;
use crate::scenario::Scenario;
use crate::simulation::{Progress, RunStopped};
use crate::verify::invariants::Violation;

/// How long faxes may all stand still, waiting for a weekly send window or for their reader.
const LONGEST_WAIT: Span = Span::from_secs(15 * 86_400);
const EVENTS_PER_PROGRESS_CHECK: u64 = 256;

/// The invariants to check. A crash counts in every scope.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Scope {
    None,
    /// Those that the protocol declares.
    Own,
    /// The built-in ones too.
    All,
}

pub(crate) struct ScenarioTrial {
    pub(crate) trial: MarkedTrial,
    /// Whether the invariants for the end were left out, because the system never came to rest.
    pub(crate) is_unsettled: bool,
}

/// Runs `scenario`. Fails if `progress` cancels the run, or if it exceeds a limit.
pub(crate) fn run(
    scenario: &Scenario,
    scope: Scope,
    progress: Progress,
) -> Result<ScenarioTrial, RunStopped> {
    let mut checker = Checker { scope, progress, stopped: None, is_unsettled: false };
    let trial = trial::run_checked(scenario, |run, monitor, _| checker.check(run, monitor));
    match checker.stopped {
        Some(reason) => Err(reason),
        None => Ok(ScenarioTrial { trial, is_unsettled: checker.is_unsettled }),
    }
}

struct Checker<'p> {
    scope: Scope,
    progress: Progress<'p>,
    stopped: Option<RunStopped>,
    is_unsettled: bool,
}

impl Checker<'_> {
    fn check(
        &mut self,
        run: &mut ObservedRun<'_>,
        monitor: &mut LivenessMonitor,
    ) -> Result<(), Violation> {
        let end = Time::ZERO + run.scenario().length;
        run.end_traffic_and_faults_at(end);
        self.check_state(run, monitor)?;
        while self.advance(run, monitor, end)? {}
        match self.scope {
            Scope::All => {
                SafetyChecker::check_all(run, &mut monitor.exemptions)?;
                self.settle(run, monitor, end)?;
                SafetyChecker::check_all(run, &mut monitor.exemptions)
            }
            Scope::Own if invariants::declares(run, PropertyKind::Eventually) => {
                self.settle(run, monitor, end)
            }
            Scope::Own | Scope::None => Ok(()),
        }
    }

    fn check_state(
        &self,
        run: &mut ObservedRun<'_>,
        monitor: &mut LivenessMonitor,
    ) -> Result<(), Violation> {
        match self.scope {
            Scope::None => Ok(()),
            Scope::Own => {
                monitor.record_situations(run);
                invariants::check_own(run, PropertyKind::Always)
            }
            Scope::All => monitor.after_event(run),
        }
    }

    /// Handles the next event up to `end`. Returns whether there was one.
    fn advance(
        &mut self,
        run: &mut ObservedRun<'_>,
        monitor: &mut LivenessMonitor,
        end: Time,
    ) -> Result<bool, Violation> {
        let events_before = run.events();
        while run.events() == events_before {
            if self.stopped.is_some() {
                return Ok(false);
            }
            if !run.advance(end) {
                self.stopped = run.check_limits().err();
                return Ok(false);
            }
        }
        if run.events().is_multiple_of(EVENTS_PER_PROGRESS_CHECK) && !(self.progress)(run.now()) {
            self.stopped = Some(RunStopped::Cancelled);
        }
        self.check_state(run, monitor).map(|()| true)
    }

    /// Continues after `end` until the system is at rest, or stands still.
    fn settle(
        &mut self,
        run: &mut ObservedRun<'_>,
        monitor: &mut LivenessMonitor,
        end: Time,
    ) -> Result<(), Violation> {
        let last_due = run.jobs().map(|job| run.due_time(job.id)).fold(end, Time::max);
        let mut last_progress = last_due.max(trial::last_action_time(run.scenario()));
        let mut deadline = last_progress;
        let mut settling = Settling::default();
        let mut unsettled = None;
        loop {
            deadline = deadline + trial::stall_timeout(run);
            while self.advance(run, monitor, deadline)? {
                if run.observer().is_all_repaired() && settling.is_complete(run) {
                    return Ok(());
                }
            }
            let now_unsettled = invariants::unsettled_jobs(run);
            let may_be_waiting = self.scope == Scope::All
                && !now_unsettled.is_empty()
                && run.observer().is_all_repaired()
                && deadline < last_progress + LONGEST_WAIT;
            if settling.is_progressing(deadline) || unsettled.as_ref() != Some(&now_unsettled) {
                (unsettled, last_progress) = (Some(now_unsettled), deadline);
            } else if !may_be_waiting {
                break;
            }
        }
        self.is_unsettled = !run.observer().is_all_repaired()
            || self.scope == Scope::Own && !invariants::unsettled_jobs(run).is_empty();
        match self.scope {
            _ if self.is_unsettled => Ok(()),
            Scope::All => invariants::check_quiescent_with(run, &mut monitor.exemptions),
            Scope::Own | Scope::None => invariants::check_own(run, PropertyKind::Eventually),
        }
    }
}
