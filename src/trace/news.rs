//! What happens in a run, with what is said of it: one observer makes it, and the story, the charts, the trace for
//! Perfetto and the film are made from it. Never knows how any of them looks.

use std::collections::HashSet;

use crate::ids::JobId;
use crate::protocol::Node;
use crate::record::causes::LatencyBreakdown;
use crate::record::events::{Annotation, AnnotationKind};
use crate::report::story::{Sentence, StoryContext, sentence_for_event};
use crate::scenario::Scenario;
use crate::simulation::{Departure, Observer, Settlement, TraceEvent};
use crate::units::Time;

/// Something that happens.
#[derive(Clone, Debug)]
pub(crate) struct News<'s> {
    pub(crate) at: Time,
    pub(crate) what: TraceEvent,
    /// What a story says of it, if anything.
    pub(crate) said: Option<Sentence<'s>>,
}

/// Makes something of what happens.
pub(crate) trait Listener<'s> {
    /// The next thing happens.
    fn hear(&mut self, news: &News<'s>);

    /// A job has come to its end: what its time went to.
    fn reckoned(&mut self, _at: Time, _job: JobId, _reckoning: &LatencyBreakdown) {}
}

impl<'s, L: Listener<'s> + ?Sized> Listener<'s> for &mut L {
    fn hear(&mut self, news: &News<'s>) {
        (**self).hear(news);
    }

    fn reckoned(&mut self, at: Time, job: JobId, reckoning: &LatencyBreakdown) {
        (**self).reckoned(at, job, reckoning);
    }
}

impl<'s, A: Listener<'s>, B: Listener<'s>> Listener<'s> for (A, B) {
    fn hear(&mut self, news: &News<'s>) {
        self.0.hear(news);
        self.1.hear(news);
    }

    fn reckoned(&mut self, at: Time, job: JobId, reckoning: &LatencyBreakdown) {
        self.0.reckoned(at, job, reckoning);
        self.1.reckoned(at, job, reckoning);
    }
}

/// Watches a run for a listener.
pub(crate) struct Watch<'s, L> {
    scene: StoryContext<'s>,
    /// Faxes in calls that were told of when the call began; `None` if each is told when its first page leaves.
    announced: Option<HashSet<JobId>>,
    pub(crate) listener: L,
}

impl<'s, L> Watch<'s, L> {
    /// Each message is told when it leaves. Stored stories have this form.
    pub(crate) fn new(scenario: &'s Scenario, listener: L) -> Self {
        Self { scene: StoryContext::new(scenario), announced: None, listener }
    }

    /// The same, but a fax whose call has a given length is told of when that call begins.
    pub(crate) fn for_reading(scenario: &'s Scenario, listener: L) -> Self {
        Self { announced: Some(HashSet::new()), ..Self::new(scenario, listener) }
    }
}

impl<'s, L: Listener<'s>> Observer for Watch<'s, L> {
    fn see(&mut self, at: Time, happening: &TraceEvent) {
        self.scene.observe(happening);
        let is_told = self.announced.as_mut().is_some_and(|announced| match *happening {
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
        let said = if is_told { None } else { sentence_for_event(&self.scene, at, happening) };
        self.listener.hear(&News { at, what: *happening, said });
    }

    fn annotate(&mut self, at: Time, annotation: &Annotation) {
        if let (AnnotationKind::TimedCall(departure), Some(announced)) =
            (annotation.0, &mut self.announced)
        {
            announced.extend(departure.message.job());
            let what = TraceEvent::Departure(departure);
            self.listener.hear(&News {
                at,
                what,
                said: sentence_for_event(&self.scene, at, &what),
            });
        }
    }

    fn reckon(&mut self, at: Time, job: &Settlement, reckoning: &LatencyBreakdown) {
        self.listener.reckoned(at, job.job, reckoning);
    }
}
