//! A test protocol that wraps a built-in one, so that tests can register it as downstream code
//! would. It forwards every method of [`Protocol`].

use crate::base::ids::{JobId, ServerId};
use crate::protocol::{
    Assumptions, ClusterLayout, HandoverId, Input, Invariant, Message, NodeView, Outbox, Part,
    Protocol, Term, ideal_pool, shared_queue,
};

use super::{Policy, RegisteredProtocol};

/// A node that delegates every method to a node of protocol `P`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct DelegatingNode<P>(P);

/// Returns `policy` as a registered protocol, as if downstream code had added it. `policy` must be
/// the shared queue or the ideal pool; any other policy yields the ideal pool.
pub(crate) fn wrap_as_registered(policy: Policy) -> Policy {
    Policy::Registered(match policy {
        Policy::SharedQueue(settings) => RegisteredProtocol::new::<
            DelegatingNode<shared_queue::SharedQueueNode>,
        >("queue", settings),
        _ => RegisteredProtocol::new::<DelegatingNode<ideal_pool::Dispatcher>>("pool", ()),
    })
}

impl<P: Protocol> Protocol for DelegatingNode<P> {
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

    fn invariants(settings: &P::Settings) -> Vec<Invariant<Self>> {
        P::invariants(settings)
            .into_iter()
            .map(|it| it.for_wrapper(|node: &Self| &node.0))
            .collect()
    }

    fn waiting_for_line(&self) -> Option<usize> {
        self.0.waiting_for_line()
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        self.0.next_for_line()
    }

    fn waits_for_line(&self, job: JobId) -> bool {
        self.0.waits_for_line(job)
    }

    fn counts_on(&self, job: JobId) -> Option<ServerId> {
        self.0.counts_on(job)
    }

    fn step_for(
        &mut self,
        settings: &P::Settings,
        server: ServerId,
        input: Input,
        out: &mut impl Outbox,
    ) {
        self.0.step_for(settings, server, input, out);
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

    fn stays_idle(
        &self,
        settings: &P::Settings,
        from: ServerId,
        message: &Message,
        is_named: bool,
    ) -> bool {
        self.0.stays_idle(settings, from, message, is_named)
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

    fn rounds_mut(&mut self, own_id: ServerId, visit: &mut impl FnMut(ServerId, &mut HandoverId)) {
        self.0.rounds_mut(own_id, visit);
    }

    fn rounds(&self, own_id: ServerId, visit: &mut impl FnMut(ServerId, &HandoverId)) {
        self.0.rounds(own_id, visit);
    }

    fn last_round(&self) -> Option<HandoverId> {
        self.0.last_round()
    }

    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        self.0.last_round_mut()
    }

    fn take_place_of(&mut self, other: &Self, map_id: &impl Fn(ServerId) -> ServerId) {
        self.0.take_place_of(&other.0, map_id);
    }

    fn terms(&self, visit: &mut impl FnMut(Term)) {
        self.0.terms(visit);
    }
}
