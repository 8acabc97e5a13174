//! A protocol as a program may write it: it overrides every method of the trait.

use crate::ids::{JobId, ServerId};
use crate::protocol::{
    Assumptions, ClusterLayout, HandoverId, Input, Message, NodeView, Outbox, Part, Protocol, Term,
    ideal_pool, shared_queue,
};

use super::{Registered, Rules};

/// A node that leaves everything to another protocol's.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Wrapped<P>(P);

/// A system in which one queue or dispatcher serves all, written by a program.
pub(crate) fn wrapped(rules: Rules) -> Rules {
    Rules::Registered(match rules {
        Rules::SharedQueue(it) => {
            Registered::new::<Wrapped<shared_queue::SharedQueueNode>>("queue", it)
        }
        _ => Registered::new::<Wrapped<ideal_pool::Dispatcher>>("pool", ()),
    })
}

impl<P: Protocol> Protocol for Wrapped<P> {
    type Settings = P::Settings;

    fn nodes(settings: &P::Settings, layout: &ClusterLayout<'_>) -> Vec<Self> {
        P::nodes(settings, layout).into_iter().map(Self).collect()
    }

    fn step(&mut self, settings: &P::Settings, input: Input, out: &mut impl Outbox) {
        self.0.step(settings, input, out);
    }

    fn view(&self) -> NodeView {
        self.0.view()
    }

    fn assumptions(settings: &P::Settings) -> Assumptions {
        P::assumptions(settings)
    }

    fn waiting_for_line(&self) -> Option<usize> {
        self.0.waiting_for_line()
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        self.0.next_for_line()
    }

    fn counts_on(&self, job: JobId) -> Option<ServerId> {
        self.0.counts_on(job)
    }

    fn step_for(&mut self, settings: &P::Settings, of: ServerId, it: Input, out: &mut impl Outbox) {
        self.0.step_for(settings, of, it, out);
    }

    fn view_of(&self, server: ServerId) -> NodeView {
        self.0.view_of(server)
    }

    fn foresee(&mut self, server: ServerId, part: Option<Part>, out: &mut impl Outbox) {
        self.0.foresee(server, part, out);
    }

    fn timeless(settings: P::Settings) -> P::Settings {
        P::timeless(settings)
    }

    fn heartbeat(&self) -> Option<Message> {
        self.0.heartbeat()
    }

    fn heeds(&self, peer: ServerId, heartbeat: &Message) -> bool {
        self.0.heeds(peer, heartbeat)
    }

    fn owns(&self, job: JobId) -> bool {
        self.0.owns(job)
    }

    fn stays_idle(&self, of: &P::Settings, from: ServerId, it: &Message, is_named: bool) -> bool {
        self.0.stays_idle(of, from, it, is_named)
    }

    fn begin_anew(&mut self) {
        self.0.begin_anew();
    }

    fn forget(&mut self) {
        self.0.forget();
    }

    fn heard(&self, peer: ServerId) -> HandoverId {
        self.0.heard(peer)
    }

    fn forget_heard(&mut self, peer: ServerId) {
        self.0.forget_heard(peer);
    }

    fn ignores_call_to(&self, peer: ServerId) -> bool {
        self.0.ignores_call_to(peer)
    }

    fn renumbers(&self) -> bool {
        self.0.renumbers()
    }

    fn rounds_mut(&mut self, own: ServerId, each: &mut impl FnMut(ServerId, &mut HandoverId)) {
        self.0.rounds_mut(own, each);
    }

    fn rounds(&self, own: ServerId, each: &mut impl FnMut(ServerId, &HandoverId)) {
        self.0.rounds(own, each);
    }

    fn last_round(&self) -> Option<HandoverId> {
        self.0.last_round()
    }

    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        self.0.last_round_mut()
    }

    fn take_place_of(&mut self, other: &Self, name: &impl Fn(ServerId) -> ServerId) {
        self.0.take_place_of(&other.0, name);
    }

    fn terms(&self, each: &mut impl FnMut(Term)) {
        self.0.terms(each);
    }
}
