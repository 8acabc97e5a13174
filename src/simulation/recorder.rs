//! Passes the events of a run to its metrics collector and its observer.

use super::{MetricsCollector, Observer, Settlement};
use crate::base::ids::JobId;
use crate::base::units::{Span, Time};
use crate::record::causes::LatencyBreakdown;
use crate::record::events::{Annotation, TraceEvent};
use crate::simulation::Core;
use crate::simulation::faxes::Faxes;
use crate::simulation::faxes::jobs::Job;

/// The state of a run's reporting, apart from the observer, which must be the last field of the run.
pub(crate) struct Reporting {
    /// Sees each event before the observer does, without the cost of a dynamic call. It gets no calls of
    /// [`Observer::step`] and [`Observer::after_event`], and nothing that is
    /// [only for observers](TraceEvent::is_only_for_observers).
    pub(super) collector: Option<Box<MetricsCollector>>,
    /// Whether the observer or the state recorder needs to be called at all.
    pub(super) is_observed: bool,
    /// Whether only the outcomes of faxes are reported, because traffic is measured over the run's length.
    pub(super) hides_traffic: bool,
    /// The length of the run.
    pub(super) length: Span,
}

/// A view of the run that can report events, and nothing else.
pub(crate) struct Recorder<'r> {
    pub(super) now: Time,
    pub(super) reporting: &'r mut Reporting,
    pub(super) observer: &'r mut dyn Observer,
}

impl Recorder<'_> {
    #[inline(always)]
    pub(crate) fn emit(&mut self, event: &TraceEvent) {
        if !event.is_about_outcome() && self.reporting.hides_traffic {
            return;
        }
        if !event.is_only_for_observers()
            && let Some(collector) = &mut self.reporting.collector
        {
            collector.see(self.now, event);
        }
        if self.reporting.is_observed {
            self.observer.see(self.now, event);
        }
    }

    #[inline(always)]
    pub(crate) fn emit_annotation(&mut self, annotation: &Annotation) {
        if self.reporting.hides_traffic && !annotation.is_about_outcome(self.reporting.length) {
            return;
        }
        if !annotation.is_only_for_observers()
            && let Some(collector) = &mut self.reporting.collector
        {
            collector.annotate(self.now, annotation);
        }
        if self.reporting.is_observed {
            self.observer.annotate(self.now, annotation);
        }
    }

    #[inline(always)]
    pub(crate) fn emit_latency(&mut self, job: &Settlement, breakdown: &LatencyBreakdown) {
        if let Some(collector) = &mut self.reporting.collector {
            collector.reckon(self.now, job, breakdown);
        }
        if self.reporting.is_observed {
            self.observer.reckon(self.now, job, breakdown);
        }
    }

    /// Reports `event` if `job` is measured, that is, if it arrived after the warm-up.
    #[inline(always)]
    pub(crate) fn emit_for_job(&mut self, job: &Job, event: &TraceEvent) {
        if job.counted {
            self.emit(event);
        }
    }

    /// Like [`Self::emit_for_job`], for an annotation.
    #[inline(always)]
    pub(crate) fn annotate_job(&mut self, job: &Job, annotation: &Annotation) {
        if job.counted {
            self.emit_annotation(annotation);
        }
    }

    /// Like [`Self::emit_for_job`], for an event that gives a duration without naming its job.
    #[inline(always)]
    pub(crate) fn emit_duration(&mut self, job: &Job, event: &TraceEvent) {
        if job.counted {
            let deferral = job.due.since(job.arrived);
            self.emit_annotation(&Annotation::TimedFax { source: job.source, deferral });
            self.emit(event);
        }
    }
}

/// The methods of the [`Recorder`], for events whose fields are read from the run.
impl Core<'_, '_> {
    /// Returns the recorder, and the jobs that an event may concern.
    #[inline(always)]
    fn recorder(&mut self) -> (Recorder<'_>, &Faxes) {
        let Self { context, reporting, observer, faxes, .. } = self;
        (Recorder { now: context.now, reporting, observer }, faxes)
    }

    #[inline(always)]
    pub(crate) fn emit(&mut self, event: &TraceEvent) {
        let (mut recorder, _) = self.recorder();
        recorder.emit(event);
    }

    #[inline(always)]
    pub(crate) fn emit_annotation(&mut self, annotation: Annotation) {
        let (mut recorder, _) = self.recorder();
        recorder.emit_annotation(&annotation);
    }

    /// Reports `event` if its job is `counted`, for callers that have the job at hand.
    #[inline]
    pub(crate) fn emit_if_counted(&mut self, counted: bool, event: TraceEvent) {
        if counted {
            self.emit(&event);
        }
    }

    /// Callers pass a known variant, so an event that nobody needs is not even built.
    #[inline(always)]
    pub(crate) fn emit_for_job(&mut self, id: JobId, event: TraceEvent) {
        if self.reporting.is_observed || !event.is_only_for_observers() {
            self.record_event(id, &event);
        }
    }

    fn record_event(&mut self, id: JobId, event: &TraceEvent) {
        let (mut recorder, faxes) = self.recorder();
        recorder.emit_for_job(faxes.get(id), event);
    }

    /// Like [`Self::emit_for_job`], for an annotation.
    #[inline(always)]
    pub(crate) fn annotate(&mut self, id: JobId, annotation: Annotation) {
        if self.reporting.is_observed || !annotation.is_only_for_observers() {
            self.record_annotation(id, &annotation);
        }
    }

    fn record_annotation(&mut self, id: JobId, annotation: &Annotation) {
        let (mut recorder, faxes) = self.recorder();
        recorder.annotate_job(faxes.get(id), annotation);
    }

    pub(crate) fn emit_duration(&mut self, id: JobId, event: &TraceEvent) {
        let (mut recorder, faxes) = self.recorder();
        recorder.emit_duration(faxes.get(id), event);
    }
}
