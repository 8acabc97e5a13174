//! Pairs each event of a run with its story sentence and passes both to a listener. Stories,
//! charts, Perfetto traces and animations are all built by such listeners.

use std::collections::HashSet;

use crate::ids::JobId;
use crate::protocol::Node;
use crate::record::causes::LatencyBreakdown;
use crate::record::events::{Annotation, AnnotationKind};
use crate::report::story::{Sentence, StoryContext, sentence_for_event};
use crate::scenario::Scenario;
use crate::simulation::{Departure, Observer, Settlement, TraceEvent};
use crate::units::Time;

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
    /// Handles the next event.
    fn on_event(&mut self, notification: &TraceNotification<'s>);

    /// Handles the latency breakdown of a job that has settled.
    fn on_job_settled(&mut self, _at: Time, _job: JobId, _breakdown: &LatencyBreakdown) {}
}

impl<'s, L: TraceListener<'s> + ?Sized> TraceListener<'s> for &mut L {
    fn on_event(&mut self, notification: &TraceNotification<'s>) {
        (**self).on_event(notification);
    }

    fn on_job_settled(&mut self, at: Time, job: JobId, breakdown: &LatencyBreakdown) {
        (**self).on_job_settled(at, job, breakdown);
    }
}

impl<'s, A: TraceListener<'s>, B: TraceListener<'s>> TraceListener<'s> for (A, B) {
    fn on_event(&mut self, notification: &TraceNotification<'s>) {
        self.0.on_event(notification);
        self.1.on_event(notification);
    }

    fn on_job_settled(&mut self, at: Time, job: JobId, breakdown: &LatencyBreakdown) {
        self.0.on_job_settled(at, job, breakdown);
        self.1.on_job_settled(at, job, breakdown);
    }
}

/// Adapts a [`TraceListener`] to the simulation's [`Observer`] interface.
pub(crate) struct TraceObserver<'s, L> {
    scene: StoryContext<'s>,
    /// Jobs whose fax message was already reported when their call began. `None` if each is
    /// reported when its first page is sent.
    announced: Option<HashSet<JobId>>,
    pub(crate) listener: L,
}

impl<'s, L> TraceObserver<'s, L> {
    /// Creates an observer that reports each message when it is sent. Stored stories use this form.
    pub(crate) fn new(scenario: &'s Scenario, listener: L) -> Self {
        Self { scene: StoryContext::new(scenario), announced: None, listener }
    }

    /// Like `new`, but reports a fax with a fixed call duration when its call begins.
    pub(crate) fn with_early_call_reports(scenario: &'s Scenario, listener: L) -> Self {
        Self { announced: Some(HashSet::new()), ..Self::new(scenario, listener) }
    }
}

impl<'s, L: TraceListener<'s>> Observer for TraceObserver<'s, L> {
    fn see(&mut self, at: Time, event: &TraceEvent) {
        self.scene.observe(event);
        let already_reported = self.announced.as_mut().is_some_and(|announced| match *event {
            TraceEvent::Departure(Departure { from, to, message, .. }) => {
                let is_fax = [from, to].iter().any(|end| matches!(end, Node::Facsimile(_)));
                is_fax && message.job().is_some_and(|job| announced.contains(&job))
            }
            TraceEvent::CallOver(call) => {
                announced.remove(&call.job);
                false
            }
            _ => false,
        });
        let narration =
            if already_reported { None } else { sentence_for_event(&self.scene, at, event) };
        self.listener.on_event(&TraceNotification { at, event: *event, sentence: narration });
    }

    fn annotate(&mut self, at: Time, annotation: &Annotation) {
        if let (AnnotationKind::TimedCall(departure), Some(announced)) =
            (annotation.0, &mut self.announced)
        {
            announced.extend(departure.message.job());
            let event = TraceEvent::Departure(departure);
            self.listener.on_event(&TraceNotification {
                at,
                event,
                sentence: sentence_for_event(&self.scene, at, &event),
            });
        }
    }

    fn reckon(&mut self, at: Time, settlement: &Settlement, breakdown: &LatencyBreakdown) {
        self.listener.on_job_settled(at, settlement.job, breakdown);
    }
}
