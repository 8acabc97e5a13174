//! A run that is judged, to be shown: its messages and what else happens, until a law is broken.

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::news::Watch;
use super::rows::{Row, Rows};
use super::story::Teller;
use super::{Play, TraceError, WriteErrorSlot};
use crate::ids::JobId;
use crate::report::format::Timestamp;
use crate::report::invariants;
use crate::report::story::{NetworkEvent, Sentence};
use crate::scenario::Scenario;
use crate::simulation::{Observer, Simulation};
use crate::units::Time;
use crate::verify::fuzz::trial::TrialResult;

/// A run that is judged.
pub(crate) struct Judged<'s> {
    scenario: &'s Scenario,
    /// When it is over.
    end: Time,
    /// The law that it breaks then, and how.
    broken: Option<String>,
}

impl<'s> Judged<'s> {
    /// The run of a scenario of which this has come.
    pub(crate) fn new(scenario: &'s Scenario, trial: &TrialResult) -> Self {
        let broken = trial.broken.as_ref().map(|it| invariants::format_violation(it.law, &it.what));
        Self { scenario, end: trial.end, broken }
    }

    fn run(&self, observer: &mut dyn Observer, wanted: &dyn Fn() -> bool) {
        let play = AssertUnwindSafe(|| {
            let mut run = Simulation::new(self.scenario, observer);
            while run.advance(self.end) && wanted() {}
        });
        // A run that panics does so again, and its end is told by the law that it breaks.
        let _ = catch_unwind(play);
    }
}

impl Play for Judged<'_> {
    const LESS: &'static str = "fewer actions";

    fn scenario(&self) -> &Scenario {
        self.scenario
    }

    fn at(now: Time) -> Timestamp {
        Timestamp::Instant(now)
    }

    fn rows(
        &self,
        job: Option<JobId>,
        see: &mut dyn FnMut(Time, &Row),
        wanted: &dyn Fn() -> bool,
    ) -> Result<(), TraceError> {
        let mut rows = Rows::new(self.scenario, job, false, see);
        self.run(&mut Watch::new(self.scenario, &mut rows), wanted);
        let last = rows.finish();
        if let Some(law) = &self.broken {
            see(last, &Row::violation(law));
        }
        Ok(())
    }

    fn tell<'t>(
        &'t self,
        teller: &mut Teller<'t, impl FnMut(Time, &Sentence<'t>)>,
        trouble: &WriteErrorSlot,
    ) -> Result<(), TraceError> {
        let mut watch = Watch::new(self.scenario, &mut *teller);
        self.run(&mut watch, &|| trouble.borrow().is_none());
        if let Some(law) = &self.broken {
            teller.say(self.end, Sentence::Network(NetworkEvent::LawBroken(law)));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{self, Overrides};
    use crate::simulation::TraceEvent;

    /// Panics with the third thing that happens.
    struct Fuse(u32);

    impl Observer for Fuse {
        fn see(&mut self, _: Time, _: &TraceEvent) {
            self.0 += 1;
            assert!(self.0 < 3, "the third");
        }
    }

    #[test]
    fn a_run_that_panics_is_shown_up_to_there() {
        let loaded = scenario::parse("template", scenario::template(), &Overrides::default());
        let scenario = loaded.expect("the template").scenario;
        let end = Time::ZERO + scenario.length;
        let judged = Judged { scenario: &scenario, end, broken: None };
        let mut fuse = Fuse(0);
        judged.run(&mut fuse, &|| true);
        assert_eq!(fuse.0, 3);
    }
}
