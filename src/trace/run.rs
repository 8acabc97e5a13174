//! A run of a scenario as the source of a trace, with progress and cancellation supplied by the
//! caller.

use super::json;
use super::listener::TraceObserver;
use super::rows::{ChartRow, RowBuilder};
use super::story::Narrator;
use super::triggers::TriggerFinder;
use super::{TraceError, TraceSource, WriteErrorSlot};
use crate::base::ids::JobId;
use crate::base::units::{Span, Time};
use crate::record::state_history::StateHistory;
use crate::report::format::Timestamp;
use crate::report::story::Sentence;
use crate::scenario::{Scenario, ScenarioError};
use crate::simulation::{Observer, Progress, RunStopped, Settlement, Simulation, TraceEvent};
use std::io::Write;

/// The number of events between progress callbacks.
const PROGRESS_INTERVAL: u64 = 4_096;

/// A run that is given its progress callback.
pub(crate) type DrivenRun<'r> = &'r mut dyn FnMut(Progress) -> Result<(), RunStopped>;

/// Supplies simulation runs with progress reporting and cancellation.
pub(crate) trait RunDriver {
    /// Calls `run` once, passing it a progress callback. The callback returns `false` to cancel the
    /// run of `scenario`. A run that cancels itself is no error.
    fn drive(&self, scenario: &Scenario, run: DrivenRun<'_>) -> Result<(), RunError>;
}

/// Why a [`RunDriver`] did not complete a run.
#[derive(Debug)]
pub(crate) enum RunError {
    /// The user cancelled the run.
    Interrupted,
    /// The run exceeded a limit.
    LimitExceeded(ScenarioError),
    /// The driver could not be set up, for this reason.
    Setup(String),
}

impl From<RunStopped> for RunError {
    fn from(stopped: RunStopped) -> Self {
        stopped.into_limit_error().map_or(Self::Interrupted, Self::LimitExceeded)
    }
}

/// A run of a scenario, which is simulated again each time it is used.
pub(crate) struct ScenarioRun<'s> {
    pub(super) scenario: &'s Scenario,
    driver: &'s dyn RunDriver,
}

impl<'s> ScenarioRun<'s> {
    /// Creates the source without simulating. Each use runs the scenario from the start, through
    /// `driver`.
    pub(crate) fn new(scenario: &'s Scenario, driver: &'s dyn RunDriver) -> Self {
        Self { scenario, driver }
    }

    /// Runs the scenario with `observer`. If the observer stores an error in `write_error`, stops
    /// and returns that error.
    pub(super) fn observe(
        &self,
        observer: &mut dyn Observer,
        write_error: &WriteErrorSlot,
    ) -> Result<(), TraceError> {
        self.observe_while(observer, &|| write_error.borrow().is_none())?;
        write_error.take().map(TraceError::Write).map_or(Ok(()), Err)
    }

    /// Runs the scenario with `observer` while `should_continue` returns true.
    pub(crate) fn observe_while(
        &self,
        observer: &mut dyn Observer,
        should_continue: &dyn Fn() -> bool,
    ) -> Result<(), RunError> {
        self.driver.drive(self.scenario, &mut |progress| {
            Simulation::new(self.scenario, &mut *observer)
                .run(&mut |now| progress(now) && should_continue())
                .map(drop)
        })
    }

    /// Like [`Self::observe_while`], but goes on until the unfinished faxes have an outcome.
    pub(crate) fn follow_while(
        &self,
        observer: &mut dyn Observer,
        should_continue: &dyn Fn() -> bool,
    ) -> Result<(), RunError> {
        self.driver.drive(self.scenario, &mut |progress| {
            Simulation::new(self.scenario, &mut *observer)
                .run_and_follow(&mut |now| progress(now) && should_continue())
        })
    }

    /// Observes the length of the run, or follows `job` to its end if one is given.
    fn observe_job(
        &self,
        job: Option<JobId>,
        observer: &mut dyn Observer,
        should_continue: &dyn Fn() -> bool,
    ) -> Result<(), RunError> {
        match job {
            Some(_) => self.follow_while(observer, should_continue),
            None => self.observe_while(observer, should_continue),
        }
    }

    /// Runs the scenario with `observer`, calling `inspect` at the start and after every event.
    /// Stops when `inspect` returns false.
    pub(super) fn observe_each_step(
        &self,
        observer: &mut dyn Observer,
        inspect: &mut dyn FnMut(&Simulation<'_, &mut dyn Observer>) -> bool,
    ) -> Result<(), RunError> {
        self.driver.drive(self.scenario, &mut |progress| {
            let mut simulation = Simulation::new(self.scenario, observer as &mut dyn Observer);
            let end = Time::ZERO + self.scenario.length;
            let mut steps = 0_u64;
            while inspect(&simulation) {
                if !simulation.advance(end) {
                    // No event is left before `end`; let the simulation finish the run.
                    return simulation.run(progress).map(drop);
                }
                steps += 1;
                if steps.is_multiple_of(PROGRESS_INTERVAL) && !progress(simulation.now()) {
                    return Err(RunStopped::Cancelled);
                }
            }
            Ok(())
        })
    }

    /// Runs the scenario and returns the history of its state, unless it has too many servers.
    pub(super) fn state_history(&self) -> Result<Option<StateHistory>, RunError> {
        let mut history = None;
        self.driver.drive(self.scenario, &mut |progress| {
            let mut simulation = Simulation::new(self.scenario, ());
            simulation.record_state();
            let end = Time::ZERO + self.scenario.length;
            let mut steps = 0_u64;
            while simulation.is_recording_state() && simulation.advance(end) {
                steps += 1;
                if steps.is_multiple_of(PROGRESS_INTERVAL) && !progress(simulation.now()) {
                    return Err(RunStopped::Cancelled);
                }
            }
            history = simulation.take_state_history();
            simulation.check_limits()
        })?;
        Ok(history)
    }

    /// Runs the scenario and returns the settlement of `job`, the record of how the job ended.
    /// Returns `None` if the run reports none.
    pub(crate) fn settlement(&self, job: JobId) -> Result<Option<Settlement>, RunError> {
        let mut finder = SettlementFinder { job, settlement: None };
        self.follow_while(&mut finder, &|| true)?;
        Ok(finder.settlement)
    }
}

impl TraceSource for ScenarioRun<'_> {
    const FEWER_ROWS_HINT: &'static str = "a shorter run with --set length=...";

    fn scenario(&self) -> &Scenario {
        self.scenario
    }

    fn position(now: Time) -> Timestamp {
        Timestamp::Instant(now)
    }

    fn clock_start(&self) -> Option<Span> {
        self.scenario.known_start()
    }

    fn for_each_row(
        &self,
        job: Option<JobId>,
        on_row: &mut dyn FnMut(Time, &ChartRow),
        should_continue: &dyn Fn() -> bool,
    ) -> Result<(), TraceError> {
        // With `true`, a run without messages yields no rows.
        let mut row_builder = RowBuilder::new(self.scenario, job, true, on_row);
        self.observe_job(
            job,
            &mut TraceObserver::new(self.scenario, &mut row_builder),
            should_continue,
        )?;
        row_builder.finish();
        Ok(())
    }

    fn write_json(&self, job: Option<JobId>, out: &mut dyn Write) -> Result<u64, TraceError> {
        json::write(self.scenario, job, out, &mut |observer, should_continue| {
            self.follow_while(observer, should_continue)
        })
    }

    fn find_triggers(&self, finder: &mut TriggerFinder, until: Time) -> Result<(), TraceError> {
        Ok(self.observe_each_step(finder, &mut |simulation| simulation.now() <= until)?)
    }

    fn narrate<'s>(
        &'s self,
        narrator: &mut Narrator<'s, impl FnMut(Time, &Sentence<'s>)>,
        write_error: &WriteErrorSlot,
    ) -> Result<(), TraceError> {
        self.observe_job(
            narrator.selected_job(),
            &mut TraceObserver::with_early_call_reports(self.scenario, narrator),
            &|| write_error.borrow().is_none(),
        )?;
        write_error.take().map(TraceError::Write).map_or(Ok(()), Err)
    }
}

/// Captures the settlement of one job.
struct SettlementFinder {
    job: JobId,
    settlement: Option<Settlement>,
}

impl Observer for SettlementFinder {
    fn see(&mut self, _: Time, event: &TraceEvent) {
        if let TraceEvent::Settled(settlement) = event
            && settlement.job == self.job
        {
            self.settlement = Some(*settlement);
        }
    }
}
