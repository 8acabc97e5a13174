//! Measures the calls and faxes offered in given time windows of one run.

use std::ops::RangeInclusive;

use super::{MetricsCollector, ResourceMetrics};
use crate::ids::{JobId, ServerId};
use crate::record::causes::LatencyBreakdown;
use crate::record::events::{Annotation, AnnotationKind, Takeover};
use crate::record::metrics::{self, MetricValue};
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::Scenario;
use crate::simulation::observer::{Observer, Settlement, TraceEvent};
use crate::simulation::{Progress, Simulation};
use crate::units::{Span, Time};

/// Runs a scenario and returns the value of each of `probes`. A probe is a metric with an optional
/// time window. Returns `None` if `progress` cancels the run.
///
/// If `outage` is given, time-weighted means such as the number of busy lines cover only that
/// window.
pub(crate) fn measure_probes(
    scenario: &Scenario,
    probes: &[WindowedMetric],
    outage: Option<Window>,
    observer: &mut dyn Observer,
    progress: Progress,
) -> Option<Vec<Option<f64>>> {
    let scope_of = |probe: &WindowedMetric| match probe.window {
        None => MetricScope::ALL,
        // A metric that is a count also includes the faxes that are already in flight when the
        // window opens.
        Some(window) if metrics::is_count(&probe.metric) => {
            MetricScope { window, earliest_arrival: Time::ZERO }
        }
        Some(window) => MetricScope { window, earliest_arrival: window.from },
    };
    let (template, mut collectors) =
        (MetricsCollector::new(scenario), ScopedCollectors(Vec::new()));
    let mut collector_index = |scope: MetricScope| {
        collectors.0.iter().position(|scoped| scoped.scope == scope).unwrap_or_else(|| {
            collectors.0.push(ScopedCollector {
                scope,
                jobs: None,
                metrics: template.fresh(scenario),
            });
            collectors.0.len() - 1
        })
    };
    let indices: Vec<_> = probes.iter().map(|probe| collector_index(scope_of(probe))).collect();
    let mut observers = (&mut collectors, observer);
    let mut simulation = Simulation::new(scenario, &mut observers as &mut dyn Observer);
    let mut resources = None;
    if let Some(Window { from, until }) =
        outage.and_then(|it| it.intersection(scenario.measured_window()))
    {
        simulation.run_until(from, progress)?;
        simulation.reset_all_metrics();
        simulation.run_until(until, progress)?;
        resources = Some(ResourceMetrics::read(&simulation));
    }
    let finished = simulation.run(progress)?;
    let (resources, events, digest) =
        (resources.unwrap_or(finished.parts), finished.events, finished.digest);
    let metric_values_of = |scoped: &ScopedCollector| {
        scoped.metrics.results(&resources, scenario, events, &digest).values()
    };
    let values_by_collector: Vec<Vec<MetricValue>> =
        collectors.0.iter().map(metric_values_of).collect();
    let probe_value = |(probe, index): (&WindowedMetric, usize)| {
        values_by_collector[index].iter().find(|it| it.name == probe.metric)?.value
    };
    Some(probes.iter().zip(indices).map(probe_value).collect())
}

/// Selects events by two conditions. The event must occur at or after the start of `window`, and
/// its fax must have been offered between `earliest_arrival` and the end of `window`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct MetricScope {
    window: Window,
    earliest_arrival: Time,
}

impl MetricScope {
    const ALL: Self = Self {
        window: Window { from: Time::ZERO, until: Time::MAX },
        earliest_arrival: Time::ZERO,
    };

    fn includes_arrival(self, arrived: Time) -> bool {
        (self.earliest_arrival..self.window.until).contains(&arrived)
    }
}

/// A metrics collector that receives only the events in its scope.
struct ScopedCollector {
    scope: MetricScope,
    /// The IDs of the jobs in scope so far. They form a range because jobs are numbered in order of
    /// arrival.
    jobs: Option<RangeInclusive<JobId>>,
    metrics: MetricsCollector,
}

impl ScopedCollector {
    fn has_job(&self, job: JobId) -> bool {
        self.jobs.as_ref().is_some_and(|jobs| jobs.contains(&job))
    }

    /// Returns whether `event` is in scope. An event that identifies neither a job nor a job's age
    /// is in scope if it occurs within the window.
    fn is_in_scope(&self, now: Time, event: &TraceEvent) -> bool {
        let MetricScope { window, .. } = self.scope;
        let is_age_in_scope = |age: Span| {
            self.scope
                .includes_arrival(Time::from_nanos(now.as_nanos().saturating_sub(age.as_nanos())))
        };
        match *event {
            TraceEvent::WarmUpOver => true,
            _ if now < window.from => false,
            TraceEvent::Settled(ref job) => self.scope.includes_arrival(job.arrived),
            TraceEvent::Delivered(_, age)
            | TraceEvent::Result(_, age)
            | TraceEvent::FirstDialled { waited: age, .. } => is_age_in_scope(age),
            // `Span::MAX` is not an age. It means that the result will never come.
            TraceEvent::NoResult(age) if age < Span::MAX => is_age_in_scope(age),
            TraceEvent::Doubled(job)
            | TraceEvent::GivenUp(job)
            | TraceEvent::InDoubt { job, .. }
            | TraceEvent::Adopted { job, .. }
            | TraceEvent::Takeover(Takeover { job, .. }) => self.has_job(job),
            TraceEvent::RunsAgain { .. } => now <= window.until,
            _ => now < window.until,
        }
    }

    fn on_event(&mut self, now: Time, event: &TraceEvent) {
        if let TraceEvent::Offered { job, .. } = *event
            && self.scope.includes_arrival(now)
        {
            let (first, last) = self.jobs.take().map_or((job, job), RangeInclusive::into_inner);
            self.jobs = Some(first.min(job)..=last.max(job));
        }
        if self.is_in_scope(now, event) {
            self.metrics.see(now, event);
        } else if let TraceEvent::Settled(job) = event
            && self.scope.window.contains(self.metrics.on_time.due_time(job))
        {
            // The fax was offered outside the scope but became due inside the window. The on-time
            // metrics select faxes by due time, so they still count it.
            self.metrics.record_on_time_only(now, job);
        }
    }
}

/// Forwards the events of a run to several scoped collectors.
struct ScopedCollectors(Vec<ScopedCollector>);

impl Observer for ScopedCollectors {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        self.0.iter_mut().for_each(|scoped| scoped.on_event(now, event));
    }

    fn heartbeats(&mut self, now: Time, from: ServerId, peers: &[ServerId]) {
        for scoped in self.0.iter_mut().filter(|it| it.scope.window.contains(now)) {
            scoped.metrics.heartbeats(now, from, peers);
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn reckon(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        for scoped in &mut self.0 {
            if scoped.is_in_scope(now, &TraceEvent::Settled(*job)) {
                scoped.metrics.reckon(now, job, breakdown);
            }
        }
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        let AnnotationKind::Unanswered(call) = &annotation.0 else { return };
        for scoped in self.0.iter_mut().filter(|it| it.scope.window.contains(call.dialled_at)) {
            scoped.metrics.annotate(now, annotation);
        }
    }
}
