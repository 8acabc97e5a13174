//! Pairs each event of a run with the sentence that describes it in the story (the event log in
//! sentences), and passes both to a listener. Stories, charts and animations are
//! all built by such listeners.

use std::collections::HashSet;

use crate::base::ids::{JobId, ServerId};
use crate::base::units::Time;
use crate::protocol::Node;
use crate::record::causes::LatencyBreakdown;
use crate::record::events::Annotation;
use crate::report::story::{Sentence, StoryContext, sentence_for_event};
use crate::scenario::Scenario;
use crate::simulation::{Departure, Observer, Settlement, TraceEvent};

/// A trace event with its time and story sentence.
#[derive(Clone, Debug)]
pub(crate) struct TraceNotification<'s> {
    pub(crate) at: Time,
    pub(crate) event: TraceEvent,
    /// The story sentence for the event, if it has one.
    pub(crate) sentence: Option<Sentence<'s>>,
}

/// A consumer of trace events.
pub(crate) trait TraceListener<'s> {
    /// Returns whether the listener needs the events of `job`. If not, they may be left out.
    fn follows(&self, _job: JobId) -> bool {
        true
    }

    /// Handles the next event. Heartbeats over the LAN may be left out.
    fn on_event(&mut self, notification: &TraceNotification<'s>);

    /// Handles a detail that has no sentence.
    fn on_annotation(&mut self, _at: Time, _annotation: &Annotation) {}

    /// Handles the latency breakdown of a job that has settled, that is, reached its final outcome.
    fn on_job_settled(&mut self, _at: Time, _job: JobId, _breakdown: &LatencyBreakdown) {}
}

impl<'s, L: TraceListener<'s> + ?Sized> TraceListener<'s> for &mut L {
    fn follows(&self, job: JobId) -> bool {
        (**self).follows(job)
    }

    fn on_event(&mut self, notification: &TraceNotification<'s>) {
        (**self).on_event(notification);
    }

    fn on_annotation(&mut self, at: Time, annotation: &Annotation) {
        (**self).on_annotation(at, annotation);
    }

    fn on_job_settled(&mut self, at: Time, job: JobId, breakdown: &LatencyBreakdown) {
        (**self).on_job_settled(at, job, breakdown);
    }
}

impl<'s, A: TraceListener<'s>, B: TraceListener<'s>> TraceListener<'s> for (A, B) {
    fn follows(&self, job: JobId) -> bool {
        self.0.follows(job) || self.1.follows(job)
    }

    fn on_event(&mut self, notification: &TraceNotification<'s>) {
        self.0.on_event(notification);
        self.1.on_event(notification);
    }

    fn on_annotation(&mut self, at: Time, annotation: &Annotation) {
        self.0.on_annotation(at, annotation);
        self.1.on_annotation(at, annotation);
    }

    fn on_job_settled(&mut self, at: Time, job: JobId, breakdown: &LatencyBreakdown) {
        self.0.on_job_settled(at, job, breakdown);
        self.1.on_job_settled(at, job, breakdown);
    }
}

/// Adapts a [`TraceListener`] to the simulation's [`Observer`] interface.
pub(crate) struct TraceObserver<'s, L> {
    story_context: StoryContext<'s>,
    /// The jobs whose fax was reported when its call began. The simulation reports that fax again
    /// later, and the repeat gets no sentence. `None` if early reporting is off.
    reported_early: Option<HashSet<JobId>>,
    duplicated_job: Option<JobId>,
    pub(crate) listener: L,
}

impl<'s, L> TraceObserver<'s, L> {
    /// Creates an observer that reports each message when the simulation does. Golden `.story`
    /// files use this form.
    pub(crate) fn new(scenario: &'s Scenario, listener: L) -> Self {
        Self {
            story_context: StoryContext::new(scenario),
            reported_early: None,
            duplicated_job: None,
            listener,
        }
    }

    /// Like `new`, but reports the fax of a fixed-duration call when the call begins. The
    /// simulation itself reports that fax only when the duration has passed.
    pub(crate) fn with_early_call_reports(scenario: &'s Scenario, listener: L) -> Self {
        Self { reported_early: Some(HashSet::new()), ..Self::new(scenario, listener) }
    }
}

impl<'s, L: TraceListener<'s>> Observer for TraceObserver<'s, L> {
    fn heartbeats(&mut self, _: Time, _: ServerId, _: &[ServerId], _: u64) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn see(&mut self, at: Time, event: &TraceEvent) {
        if event.job().is_some_and(|job| !self.listener.follows(job)) {
            return;
        }
        self.story_context.observe(event);
        if let TraceEvent::Duplicated(job) = *event {
            // The annotation that follows says what was duplicated.
            self.duplicated_job = Some(job);
            return;
        }
        let already_reported =
            self.reported_early.as_mut().is_some_and(|reported_early| match *event {
                TraceEvent::Departure(Departure { from, to, message, .. }) => {
                    let is_fax =
                        [from, to].iter().any(|endpoint| matches!(endpoint, Node::Facsimile(_)));
                    is_fax && message.job().is_some_and(|job| reported_early.contains(&job))
                }
                TraceEvent::CallOver(call) => {
                    reported_early.remove(&call.job);
                    false
                }
                _ => false,
            });
        let sentence = if already_reported {
            None
        } else {
            sentence_for_event(&self.story_context, at, event)
        };
        self.listener.on_event(&TraceNotification { at, event: *event, sentence });
    }

    fn annotate(&mut self, at: Time, annotation: &Annotation) {
        self.listener.on_annotation(at, annotation);
        if let Annotation::Duplicate { is_result_only, .. } = *annotation
            && let Some(job) = self.duplicated_job.take()
        {
            let sentence = Some(Sentence::duplicate(job.0, is_result_only));
            self.listener.on_event(&TraceNotification {
                at,
                event: TraceEvent::Duplicated(job),
                sentence,
            });
        }
        if let (Annotation::TimedCall(departure), Some(reported_early)) =
            (*annotation, &mut self.reported_early)
            && departure.message.job().is_none_or(|job| self.listener.follows(job))
        {
            reported_early.extend(departure.message.job());
            let event = TraceEvent::Departure(departure);
            self.listener.on_event(&TraceNotification {
                at,
                event,
                sentence: sentence_for_event(&self.story_context, at, &event),
            });
        }
    }

    fn reckon(&mut self, at: Time, settlement: &Settlement, breakdown: &LatencyBreakdown) {
        self.listener.on_job_settled(at, settlement.job, breakdown);
    }
}
