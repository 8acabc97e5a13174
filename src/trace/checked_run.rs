//! A trace source that repeats a run of the fuzzer. If that run violated an invariant, the trace
//! ends with the violation.

use super::json;
use super::listener::TraceObserver;
use super::rows::{ChartRow, RowBuilder};
use super::story::Narrator;
use super::triggers::TriggerFinder;
use super::{TraceError, TraceSource, WriteErrorSlot};
use crate::base::ids::JobId;
use crate::base::units::Time;
use crate::node::systems::crash;
use crate::record::causes::LatencyBreakdown;
use crate::record::events::Annotation;
use crate::report::format::Timestamp;
use crate::report::invariants;
use crate::report::story::{NetworkEvent, Sentence};
use crate::scenario::Scenario;
use crate::simulation::{Observer, Settlement, Simulation, Step, TraceEvent};
use crate::verify::fuzz::trial::TrialResult;
use crate::verify::invariants::NO_CRASH;
use std::io::Write;

/// The most events that are shown of the instant of a crash, which may be an endless loop.
const MAX_EVENTS_AT_CRASH: u32 = 300;

/// A run that the fuzzer has checked against the invariants. It is simulated again for each trace.
pub(crate) struct CheckedRun<'s> {
    scenario: &'s Scenario,
    /// The time at which the run ended.
    end: Time,
    /// A description of the invariant violated at `end`, if any.
    violation: Option<String>,
    has_crashed: bool,
    /// No fax arrives and no fault begins after this time.
    traffic_end: Time,
}

impl<'s> CheckedRun<'s> {
    /// Creates a source that repeats a fuzzed run of `scenario`. `trial` is the result of that run.
    pub(crate) fn new(scenario: &'s Scenario, trial: &TrialResult) -> Self {
        let violation =
            trial.broken.as_ref().map(|it| invariants::format_violation(it.invariant, &it.what));
        let has_crashed = trial.broken.as_ref().is_some_and(|broken| broken.invariant == NO_CRASH);
        Self { scenario, end: trial.end, violation, has_crashed, traffic_end: Time::MAX }
    }

    /// Like [`Self::new`], for a [scenario trial](crate::verify::fuzz::scenario_trial).
    pub(crate) fn as_written(scenario: &'s Scenario, trial: &TrialResult) -> Self {
        Self { traffic_end: Time::ZERO + scenario.length, ..Self::new(scenario, trial) }
    }

    fn run(&self, observer: &mut dyn Observer, should_continue: &dyn Fn() -> bool) {
        let from = if self.has_crashed { self.end } else { Time::MAX };
        let observer: &mut dyn Observer =
            &mut EventLimit { observer, from, left: MAX_EVENTS_AT_CRASH };
        // A run that crashed in the fuzzer crashes again here, and `self.violation` describes that.
        let _ = crash::catch(|| {
            let mut simulation = Simulation::new(self.scenario, observer);
            simulation.end_traffic_and_faults_at(self.traffic_end);
            while simulation.advance(self.end) && should_continue() {}
        });
    }
}

/// Passes on a limited number of events `from` a time on.
struct EventLimit<'o> {
    observer: &'o mut dyn Observer,
    from: Time,
    left: u32,
}

impl Observer for EventLimit<'_> {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if self.left > 0 {
            self.left -= u32::from(now >= self.from);
            self.observer.see(now, event);
        }
    }

    fn follows_steps(&self) -> bool {
        self.observer.follows_steps()
    }

    fn step(&mut self, now: Time, step: &Step<'_>) {
        self.observer.step(now, step);
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        self.observer.annotate(now, annotation);
    }

    fn reckon(&mut self, now: Time, settlement: &Settlement, breakdown: &LatencyBreakdown) {
        self.observer.reckon(now, settlement, breakdown);
    }
}

impl TraceSource for CheckedRun<'_> {
    const FEWER_ROWS_HINT: &'static str = "fewer actions";

    fn scenario(&self) -> &Scenario {
        self.scenario
    }

    fn position(now: Time) -> Timestamp {
        Timestamp::Instant(now)
    }

    fn for_each_row(
        &self,
        job: Option<JobId>,
        on_row: &mut dyn FnMut(Time, &ChartRow),
        should_continue: &dyn Fn() -> bool,
    ) -> Result<(), TraceError> {
        // With `false`, rows are emitted even if the run has no messages.
        let mut row_builder = RowBuilder::new(self.scenario, job, false, on_row);
        self.run(&mut TraceObserver::new(self.scenario, &mut row_builder), should_continue);
        let last_row_time = row_builder.finish();
        if let Some(description) = &self.violation {
            on_row(last_row_time, &ChartRow::violation(description));
        }
        Ok(())
    }

    fn write_json(&self, job: Option<JobId>, out: &mut dyn Write) -> Result<u64, TraceError> {
        json::write(self.scenario, job, out, &mut |observer, should_continue| {
            self.run(observer, should_continue);
            Ok(())
        })
    }

    fn find_triggers(&self, finder: &mut TriggerFinder, _: Time) -> Result<(), TraceError> {
        self.run(finder, &|| true);
        Ok(())
    }

    fn narrate<'t>(
        &'t self,
        narrator: &mut Narrator<'t, impl FnMut(Time, &Sentence<'t>)>,
        write_error: &WriteErrorSlot,
    ) -> Result<(), TraceError> {
        let mut observer = TraceObserver::new(self.scenario, &mut *narrator);
        self.run(&mut observer, &|| write_error.borrow().is_none());
        if let Some(description) = &self.violation {
            narrator
                .push(self.end, Sentence::Network(NetworkEvent::InvariantViolated(description)));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{self, Overrides};

    /// Counts events, and panics on the third.
    struct PanickingObserver(u32);

    impl Observer for PanickingObserver {
        fn see(&mut self, _: Time, _: &TraceEvent) {
            self.0 += 1;
            assert!(self.0 < 3, "deliberate panic on the third event");
        }
    }

    #[test]
    fn panicking_run_is_traced_up_to_the_panic() {
        let loaded = scenario::parse("template", scenario::template(), &Overrides::default());
        let scenario = loaded.expect("the template is valid").scenario;
        let end = Time::ZERO + scenario.length;
        let checked_run =
            CheckedRun::new(&scenario, &TrialResult { end, ..TrialResult::default() });
        let mut observer = PanickingObserver(0);
        checked_run.run(&mut observer, &|| true);
        assert_eq!(observer.0, 3);
    }
}
