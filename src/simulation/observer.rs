//! What can be watched in a run. An observer is a type parameter of the simulation: a run that
//! nobody watches pays nothing. An observer can't change the run.

use crate::engine::Digest;
use crate::ids::ServerId;
use crate::network::facsimile::Coding;
use crate::protocol::{DispatcherAction, Input, Medium};
use crate::record::causes::Reckoning;
use crate::record::events::Annotation;
pub use crate::record::events::{
    CallOver, Caller, Departure, Dial, Finds, Settlement, Takeover, TraceEvent,
};
use crate::units::Time;

/// A step of a server, or of the queue.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Step<'a> {
    /// Whose.
    pub server: ServerId,
    /// What it is told.
    pub input: &'a Input,
    /// What it has drawn by chance, in order.
    pub drawn: &'a [u32],
    /// What it does about it, in order.
    pub acts: &'a [DispatcherAction],
    /// How many of these it carries out: all, unless it stops before one of them.
    pub done: usize,
    /// Of the document that the input is about: its kind, and that of each page, by their places in the scenario. Without pages it is
    /// about none.
    pub kinds: (u32, &'a [u16]),
    /// Of a page that a facsimile has sent, its number in the document, from 0.
    pub page: u32,
    /// How that is coded.
    pub coding: Coding,
}

impl Step<'_> {
    /// How many of its acts have numbers, by which [`When::Outputs`](crate::scenario::When) names them.
    pub fn numbered(&self) -> usize {
        self.acts.iter().filter(|act| has_number(act)).count()
    }
}

/// Whether an act has a number. Heartbeats have none: where all is quiet, a run passes them over.
pub(super) fn has_number(act: &DispatcherAction) -> bool {
    !matches!(act, DispatcherAction::At(_, output) if output.is_heartbeat_related())
}

/// Watches a run.
pub trait Observer {
    /// Something has happened.
    fn see(&mut self, now: Time, happening: &TraceEvent);

    /// Heartbeats leave over the LANs, one to each of these peers. Unless this says otherwise, each is a
    /// [`TraceEvent::Heartbeat`].
    fn heartbeats(&mut self, now: Time, from: ServerId, peers: &[ServerId]) {
        for &to in peers {
            self.see(now, &TraceEvent::Heartbeat { from, to, way: Medium::Lan });
        }
    }

    /// Whether [`Observer::step`] is to be called.
    fn follows_steps(&self) -> bool {
        false
    }

    /// A server has taken an input. What it does about it happens next.
    fn step(&mut self, _now: Time, _step: &Step<'_>) {}

    /// Whether each heartbeat must be told at its time. Where it need not, those of a quiet time are all told when
    /// it begins, and cost next to nothing.
    fn needs_heartbeats_in_order(&self) -> bool {
        true
    }

    /// A job has come to its end, or is in flight when the run ends: what its time went to.
    fn reckon(&mut self, _now: Time, _job: &Settlement, _reckoning: &Reckoning) {}

    /// A detail for faxsim's own findings.
    #[doc(hidden)]
    fn annotate(&mut self, _now: Time, _annotation: &Annotation) {}

    /// An event has been handled, with what followed from it at its instant: how many there were
    /// so far, and the digest of them all.
    fn after_event(&mut self, _now: Time, _events: u64, _digest: &Digest) {}
}

/// Nobody watches.
impl Observer for () {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }
}

/// Somebody watches who is kept elsewhere. As a `&mut dyn Observer` that can be anybody, and the simulation
/// is compiled once for all of them.
impl<O: Observer + ?Sized> Observer for &mut O {
    fn see(&mut self, now: Time, happening: &TraceEvent) {
        (**self).see(now, happening);
    }

    fn heartbeats(&mut self, now: Time, from: ServerId, peers: &[ServerId]) {
        (**self).heartbeats(now, from, peers);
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

    fn reckon(&mut self, now: Time, job: &Settlement, reckoning: &Reckoning) {
        (**self).reckon(now, job, reckoning);
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        (**self).annotate(now, annotation);
    }

    fn after_event(&mut self, now: Time, events: u64, digest: &Digest) {
        (**self).after_event(now, events, digest);
    }
}

/// Two watch.
impl<A: Observer, B: Observer> Observer for (A, B) {
    fn see(&mut self, now: Time, happening: &TraceEvent) {
        self.0.see(now, happening);
        self.1.see(now, happening);
    }

    fn heartbeats(&mut self, now: Time, from: ServerId, peers: &[ServerId]) {
        self.0.heartbeats(now, from, peers);
        self.1.heartbeats(now, from, peers);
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

    fn reckon(&mut self, now: Time, job: &Settlement, reckoning: &Reckoning) {
        self.0.reckon(now, job, reckoning);
        self.1.reckon(now, job, reckoning);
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

/// Somebody watches, or nobody.
impl<O: Observer> Observer for Option<O> {
    fn see(&mut self, now: Time, happening: &TraceEvent) {
        if let Some(observer) = self {
            observer.see(now, happening);
        }
    }

    fn heartbeats(&mut self, now: Time, from: ServerId, peers: &[ServerId]) {
        if let Some(observer) = self {
            observer.heartbeats(now, from, peers);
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

    fn reckon(&mut self, now: Time, job: &Settlement, reckoning: &Reckoning) {
        if let Some(observer) = self {
            observer.reckon(now, job, reckoning);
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
