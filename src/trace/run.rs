//! A run of a scenario as the source of a trace, with progress and cancellation supplied by the caller.

use super::news::Watch;
use super::rows::{Row, Rows};
use super::story::Teller;
use super::{Play, TraceError, WriteErrorSlot};
use crate::ids::JobId;
use crate::report::format::Timestamp;
use crate::report::story::Sentence;
use crate::scenario::Scenario;
use crate::simulation::{Observer, Progress, Settlement, Simulation, TraceEvent};
use crate::units::{Span, Time};

/// Events between two looks at the clock.
const STEPS_BETWEEN_LOOKS: u64 = 4_096;

/// Reports the progress of runs, and may cancel them.
pub(crate) trait Driver {
    /// Calls `run` once, with a progress callback that returns `false` to cancel the run of `scenario`.
    fn drive(&self, scenario: &Scenario, run: &mut dyn FnMut(Progress)) -> Result<(), RunError>;
}

/// Why a [`Driver`] did not complete a run.
#[derive(Debug)]
pub(crate) enum RunError {
    /// The user cancelled the run.
    Interrupted,
    /// The driver could not be set up, for this reason.
    Setup(String),
}

/// A run of a scenario.
pub(crate) struct Run<'s> {
    pub(super) scenario: &'s Scenario,
    driver: &'s dyn Driver,
}

impl<'s> Run<'s> {
    /// Nothing is simulated yet: each use runs the scenario from its start, through `driver`.
    pub(crate) fn new(scenario: &'s Scenario, driver: &'s dyn Driver) -> Self {
        Self { scenario, driver }
    }

    /// Runs the scenario before an observer, unless there is trouble.
    pub(super) fn play(
        &self,
        observer: &mut dyn Observer,
        trouble: &WriteErrorSlot,
    ) -> Result<(), TraceError> {
        self.look(observer, &|| trouble.borrow().is_none())?;
        trouble.take().map(TraceError::Write).map_or(Ok(()), Err)
    }

    /// Runs the scenario for as long as the observer wants to see more.
    pub(crate) fn look(
        &self,
        observer: &mut dyn Observer,
        wanted: &dyn Fn() -> bool,
    ) -> Result<(), RunError> {
        self.driver.drive(self.scenario, &mut |progress| {
            Simulation::new(self.scenario, &mut *observer)
                .run(&mut |now| progress(now) && wanted());
        })
    }

    /// Runs the scenario before an observer, and has `look` see after every event how things stand, for as long as it
    /// wants to see more.
    pub(super) fn look_at_all(
        &self,
        observer: &mut dyn Observer,
        look: &mut dyn FnMut(&Simulation<'_, &mut dyn Observer>) -> bool,
    ) -> Result<(), RunError> {
        self.driver.drive(self.scenario, &mut |progress| {
            let mut run = Simulation::new(self.scenario, observer as &mut dyn Observer);
            let end = Time::ZERO + self.scenario.length;
            let mut steps = 0_u64;
            while look(&run) {
                if !run.advance(end) {
                    run.run(progress);
                    return;
                }
                steps += 1;
                if steps.is_multiple_of(STEPS_BETWEEN_LOOKS) && !progress(run.now()) {
                    return;
                }
            }
        })
    }

    /// Runs the scenario and returns the settlement of one job, if it has one.
    pub(crate) fn settlement(&self, job: JobId) -> Result<Option<Settlement>, RunError> {
        let mut end = JobEnd { job, settlement: None };
        self.look(&mut end, &|| true)?;
        Ok(end.settlement)
    }
}

impl Play for Run<'_> {
    const LESS: &'static str = "a shorter run with --set length=...";

    fn scenario(&self) -> &Scenario {
        self.scenario
    }

    fn at(now: Time) -> Timestamp {
        Timestamp::Instant(now)
    }

    fn start(&self) -> Option<Span> {
        self.scenario.known_start()
    }

    fn rows(
        &self,
        job: Option<JobId>,
        see: &mut dyn FnMut(Time, &Row),
        wanted: &dyn Fn() -> bool,
    ) -> Result<(), TraceError> {
        let mut rows = Rows::new(self.scenario, job, true, see);
        self.look(&mut Watch::new(self.scenario, &mut rows), wanted)?;
        rows.finish();
        Ok(())
    }

    fn tell<'s>(
        &'s self,
        teller: &mut Teller<'s, impl FnMut(Time, &Sentence<'s>)>,
        trouble: &WriteErrorSlot,
    ) -> Result<(), TraceError> {
        self.play(&mut Watch::for_reading(self.scenario, teller), trouble)
    }
}

/// Watches for the end of one job.
struct JobEnd {
    job: JobId,
    settlement: Option<Settlement>,
}

impl Observer for JobEnd {
    fn see(&mut self, _: Time, happening: &TraceEvent) {
        if let TraceEvent::Settled(settlement) = happening
            && settlement.job == self.job
        {
            self.settlement = Some(*settlement);
        }
    }
}
