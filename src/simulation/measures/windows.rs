//! Metrics of the calls and faxes that are offered in given windows of one run.

use std::ops::RangeInclusive;

use super::{Measures, PartMeasures};
use crate::ids::{JobId, ServerId};
use crate::record::causes::Reckoning;
use crate::record::events::{Annotation, Detail, Takeover};
use crate::record::metrics::{self, Value};
use crate::record::window::{Probe, Window};
use crate::scenario::Scenario;
use crate::simulation::observer::{Observer, Settlement, TraceEvent};
use crate::simulation::{Progress, Simulation};
use crate::units::{Span, Time};

/// Runs a scenario and returns the value of each probe. Means over time, such as busy lines, are those of the `outage` if one is given.
pub(crate) fn measure(
    scenario: &Scenario,
    probes: &[Probe],
    outage: Option<Window>,
    observer: &mut dyn Observer,
    progress: Progress,
) -> Option<Vec<Option<f64>>> {
    let scope_of = |probe: &Probe| match probe.window {
        None => Scope::ALL,
        Some(window) if metrics::is_number(&probe.metric) => Scope { window, earliest: Time::ZERO },
        Some(window) => Scope { window, earliest: window.from },
    };
    let (first, mut filters) = (Measures::new(scenario), Filters(Vec::new()));
    let mut place = |scope: Scope| {
        filters.0.iter().position(|filter| filter.scope == scope).unwrap_or_else(|| {
            filters.0.push(Filter { scope, jobs: None, measures: first.anew(scenario) });
            filters.0.len() - 1
        })
    };
    let places: Vec<_> = probes.iter().map(|probe| place(scope_of(probe))).collect();
    let mut both = (&mut filters, observer);
    let mut run = Simulation::new(scenario, &mut both as &mut dyn Observer);
    let mut parts = None;
    if let Some(Window { from, until }) = outage.and_then(|it| it.within(scenario.measured())) {
        run.run_until(from, progress)?;
        run.measure_anew();
        run.run_until(until, progress)?;
        parts = Some(PartMeasures::read(&run));
    }
    let finished = run.run(progress)?;
    let (parts, events, digest) =
        (parts.unwrap_or(finished.parts), finished.events, finished.digest);
    let values =
        |filter: &Filter| filter.measures.results(&parts, scenario, events, &digest).values();
    let values: Vec<Vec<Value>> = filters.0.iter().map(values).collect();
    let value = |(probe, place): (&Probe, usize)| {
        values[place].iter().find(|it| it.name == probe.metric)?.value
    };
    Some(probes.iter().zip(places).map(value).collect())
}

/// What is measured: events from the window's opening on, of faxes that were offered between `earliest` and its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Scope {
    window: Window,
    earliest: Time,
}

impl Scope {
    const ALL: Self =
        Self { window: Window { from: Time::ZERO, until: Time::MAX }, earliest: Time::ZERO };

    fn has_arrival(self, arrived: Time) -> bool {
        (self.earliest..self.window.until).contains(&arrived)
    }
}

/// Measures that see only the events of a scope.
struct Filter {
    scope: Scope,
    /// The faxes of the scope so far: they are numbered in order of arrival.
    jobs: Option<RangeInclusive<JobId>>,
    measures: Measures,
}

impl Filter {
    fn has_job(&self, job: JobId) -> bool {
        self.jobs.as_ref().is_some_and(|jobs| jobs.contains(&job))
    }

    /// An event that names neither a fax nor its age counts by when it happens.
    fn is_in_scope(&self, now: Time, event: &TraceEvent) -> bool {
        let Scope { window, .. } = self.scope;
        let is_of_age = |age: Span| {
            self.scope.has_arrival(Time::from_nanos(now.as_nanos().saturating_sub(age.as_nanos())))
        };
        match *event {
            TraceEvent::WarmUpOver => true,
            _ if now < window.from => false,
            TraceEvent::Settled(ref job) => self.scope.has_arrival(job.arrived),
            TraceEvent::Delivered(_, age)
            | TraceEvent::Result(_, age)
            | TraceEvent::FirstDialled { waited: age, .. } => is_of_age(age),
            TraceEvent::NoResult(age) if age < Span::MAX => is_of_age(age),
            TraceEvent::Doubled(job)
            | TraceEvent::GivenUp(job)
            | TraceEvent::InDoubt { job, .. }
            | TraceEvent::Adopted { job, .. }
            | TraceEvent::Takeover(Takeover { job, .. }) => self.has_job(job),
            TraceEvent::RunsAgain { .. } => now <= window.until,
            _ => now < window.until,
        }
    }

    fn see(&mut self, now: Time, event: &TraceEvent) {
        if let TraceEvent::Offered { job, .. } = *event
            && self.scope.has_arrival(now)
        {
            let (first, last) = self.jobs.take().map_or((job, job), RangeInclusive::into_inner);
            self.jobs = Some(first.min(job)..=last.max(job));
        }
        if self.is_in_scope(now, event) {
            self.measures.see(now, event);
        } else if let TraceEvent::Settled(job) = event
            && self.scope.window.contains(self.measures.in_time.due(job))
        {
            // A deferred fax is offered to the lines when it becomes due.
            self.measures.goes_on(now, job);
        }
    }
}

struct Filters(Vec<Filter>);

impl Observer for Filters {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        self.0.iter_mut().for_each(|filter| filter.see(now, event));
    }

    fn heartbeats(&mut self, now: Time, from: ServerId, peers: &[ServerId]) {
        for filter in self.0.iter_mut().filter(|it| it.scope.window.contains(now)) {
            filter.measures.heartbeats(now, from, peers);
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn reckon(&mut self, now: Time, job: &Settlement, reckoning: &Reckoning) {
        for filter in &mut self.0 {
            if filter.is_in_scope(now, &TraceEvent::Settled(*job)) {
                filter.measures.reckon(now, job, reckoning);
            }
        }
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        let Detail::Unanswered(call) = &annotation.0 else { return };
        for filter in self.0.iter_mut().filter(|it| it.scope.window.contains(call.dialled)) {
            filter.measures.annotate(now, annotation);
        }
    }
}
