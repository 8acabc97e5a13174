//! Read-only observation of a run.

use crate::base::engine::Digest;
use crate::base::ids::ServerId;
use crate::base::units::Time;
use crate::models::network::facsimile::Coding;
use crate::protocol::{DispatcherAction, Input, Medium};
use crate::record::causes::LatencyBreakdown;
use crate::record::events::Annotation;
pub use crate::record::events::{
    CallParties, Departure, DialAttempt, DialOutcome, FinishedCall, Settlement, Takeover,
    TraceEvent,
};

/// One step of a protocol node (a server's state machine): an input and the actions it caused.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Step<'a> {
    /// The server, or the shared queue, that took the step.
    pub server: ServerId,
    /// The input that the node handled.
    pub input: &'a Input,
    /// The random choices that the node made, in order.
    pub drawn: &'a [u32],
    /// The node's actions, in order.
    pub acts: &'a [DispatcherAction],
    /// The number of actions executed: all of them, unless the server crashes during the step.
    pub done: usize,
    /// `(document type, page types)` of the job that the input concerns. The document type is an
    /// index into the scenario's documents, and each page type is an index into that document's
    /// pages. The page list is empty if the input concerns no job.
    pub kinds: (u32, &'a [u16]),
    /// If the input is a page from a facsimile (a remote fax machine), the zero-based index of that
    /// page in the document.
    pub page: u32,
    /// The encoding of the page that `page` refers to.
    pub coding: Coding,
}

impl Step<'_> {
    /// Returns the number of crash points in this step. A crash point is an action just before
    /// which a [`FaultSchedule::Outputs`](crate::scenario::FaultSchedule) fault can crash the
    /// server. Every action is one, except those related to heartbeats.
    pub fn numbered(&self) -> usize {
        self.acts.iter().filter(|action| is_crash_point(action)).count()
    }
}

/// Whether a fault can crash a server just before `action`. Heartbeat actions do not count, because
/// the simulator skips them during idle periods.
pub(super) fn is_crash_point(action: &DispatcherAction) -> bool {
    !matches!(action, DispatcherAction::At(_, output) if output.is_heartbeat_related())
}

/// Receives the events of a run. After the run's length, these are only the events that tell how its
/// unfinished faxes turn out.
pub trait Observer {
    /// Called for every trace event.
    fn see(&mut self, now: Time, event: &TraceEvent);

    /// Called when `from` sends a heartbeat over the LAN to each of `peers`, `repeats` times over.
    /// By default, reports each one as a [`TraceEvent::Heartbeat`].
    #[doc(hidden)]
    fn heartbeats(&mut self, now: Time, from: ServerId, peers: &[ServerId], repeats: u64) {
        for _ in 0..repeats {
            for &to in peers {
                self.see(now, &TraceEvent::Heartbeat { from, to, way: Medium::Lan });
            }
        }
    }

    /// Whether the observer wants to see each step of a node, through [`Observer::step`].
    #[doc(hidden)]
    fn follows_steps(&self) -> bool {
        false
    }

    /// Called after a node has handled an input and before its actions are executed.
    #[doc(hidden)]
    fn step(&mut self, _now: Time, _step: &Step<'_>) {}

    /// Whether each heartbeat must be reported at the time it is sent. If not, all heartbeats of an
    /// idle period are reported at the start of that period, which is much faster.
    fn needs_heartbeats_in_order(&self) -> bool {
        true
    }

    /// Called with a job's latency breakdown when the job settles (reaches its outcome), or when the
    /// run stops following it.
    #[doc(hidden)]
    fn reckon(&mut self, _now: Time, _job: &Settlement, _breakdown: &LatencyBreakdown) {}

    /// Called with internal details from which faxsim derives its findings, the report of what went
    /// wrong in a run and why.
    #[doc(hidden)]
    fn annotate(&mut self, _now: Time, _annotation: &Annotation) {}

    /// Called after an event and all the work it triggers at the same instant, with the number of
    /// events so far and the run's digest (its fingerprint) so far.
    #[doc(hidden)]
    fn after_event(&mut self, _now: Time, _events: u64, _digest: &Digest) {}

    /// Whether the simulation may leave out all notifications. Asked once, when a run starts.
    #[doc(hidden)]
    fn ignores_everything(&self) -> bool {
        false
    }
}

/// Ignores all events.
impl Observer for () {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn ignores_everything(&self) -> bool {
        true
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }
}

/// Forwards to a borrowed observer.
impl<O: Observer + ?Sized> Observer for &mut O {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        (**self).see(now, event);
    }

    fn heartbeats(&mut self, now: Time, from: ServerId, peers: &[ServerId], repeats: u64) {
        (**self).heartbeats(now, from, peers, repeats);
    }

    fn follows_steps(&self) -> bool {
        (**self).follows_steps()
    }

    fn step(&mut self, now: Time, step: &Step<'_>) {
        (**self).step(now, step);
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        (**self).needs_heartbeats_in_order()
    }

    fn reckon(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        (**self).reckon(now, job, breakdown);
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        (**self).annotate(now, annotation);
    }

    fn after_event(&mut self, now: Time, events: u64, digest: &Digest) {
        (**self).after_event(now, events, digest);
    }

    fn ignores_everything(&self) -> bool {
        (**self).ignores_everything()
    }
}

/// Forwards to both observers.
impl<A: Observer, B: Observer> Observer for (A, B) {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        self.0.see(now, event);
        self.1.see(now, event);
    }

    fn heartbeats(&mut self, now: Time, from: ServerId, peers: &[ServerId], repeats: u64) {
        self.0.heartbeats(now, from, peers, repeats);
        self.1.heartbeats(now, from, peers, repeats);
    }

    fn follows_steps(&self) -> bool {
        self.0.follows_steps() || self.1.follows_steps()
    }

    fn step(&mut self, now: Time, step: &Step<'_>) {
        self.0.step(now, step);
        self.1.step(now, step);
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        self.0.needs_heartbeats_in_order() || self.1.needs_heartbeats_in_order()
    }

    fn reckon(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        self.0.reckon(now, job, breakdown);
        self.1.reckon(now, job, breakdown);
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        self.0.annotate(now, annotation);
        self.1.annotate(now, annotation);
    }

    fn after_event(&mut self, now: Time, events: u64, digest: &Digest) {
        self.0.after_event(now, events, digest);
        self.1.after_event(now, events, digest);
    }
}

/// Forwards to the observer, if there is one.
impl<O: Observer> Observer for Option<O> {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if let Some(observer) = self {
            observer.see(now, event);
        }
    }

    fn heartbeats(&mut self, now: Time, from: ServerId, peers: &[ServerId], repeats: u64) {
        if let Some(observer) = self {
            observer.heartbeats(now, from, peers, repeats);
        }
    }

    fn follows_steps(&self) -> bool {
        self.as_ref().is_some_and(Observer::follows_steps)
    }

    fn step(&mut self, now: Time, step: &Step<'_>) {
        if let Some(observer) = self {
            observer.step(now, step);
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        self.as_ref().is_some_and(Observer::needs_heartbeats_in_order)
    }

    fn reckon(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        if let Some(observer) = self {
            observer.reckon(now, job, breakdown);
        }
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        if let Some(observer) = self {
            observer.annotate(now, annotation);
        }
    }

    fn after_event(&mut self, now: Time, events: u64, digest: &Digest) {
        if let Some(observer) = self {
            observer.after_event(now, events, digest);
        }
    }
}
