//! Any input in any state of a node is legal: no step panics, whatever comes in whatever order, and
//! what is done is done at nodes that there are.

use proptest::prelude::*;

use serde_json::json;

use super::registered::Registered;
use super::{ALL, DispatcherAction, Logic, Rules, SharedQueueSettings, entries};
use crate::ids::{FacsimileId, JobId, ServerId, TerminalId};
use crate::protocol::{
    CallEnd, CallResult, ClusterLayout, DiagnosisReason, DiagnosisResult, FreeCapacity,
    HandoverSide, Header, Input, Message, Node, Outbox, Output, Part, Parts, Request, RetryPolicy,
    ServerSetup, Timer, shared_queue,
};
use crate::units::{Octets, Span};

const SERVERS: u32 = 3;
const TERMINAL: TerminalId = TerminalId(0);

/// What a dispatcher has done.
#[derive(Default)]
struct Acts(Vec<DispatcherAction>);

impl Outbox for Acts {
    fn put(&mut self, _: Output) {}

    fn act(&mut self, act: DispatcherAction) {
        self.0.push(act);
    }

    fn choose(&mut self, n: u32) -> u32 {
        n - 1
    }
}

fn nodes(rules: &Rules) -> Vec<Logic> {
    let setup = |id: u32| ServerSetup {
        id: ServerId(id),
        peers: (0..SERVERS).filter(|&peer| peer != id).map(ServerId).collect(),
        near: Vec::new(),
        waiting_room: None,
        proxy: None,
        call_cost: Span::ZERO,
        retries: RetryPolicy { dials: 2, tries: 2, ..RetryPolicy::default() },
    };
    let setups: Vec<ServerSetup> = (0..SERVERS).map(setup).collect();
    rules.nodes(&ClusterLayout::new(&setups, &[ServerId(0)]))
}

fn job() -> impl Strategy<Value = JobId> {
    (1..4_u32).prop_map(JobId)
}

fn node() -> impl Strategy<Value = ServerId> {
    (0..=SERVERS).prop_map(ServerId)
}

fn message() -> impl Strategy<Value = Message> {
    let result = prop::sample::select(vec![CallResult::Sent, CallResult::Busy, CallResult::Broken]);
    let request =
        prop::sample::select(vec![Request::Send(FacsimileId(0)), Request::Keep(TERMINAL)]);
    let side = prop::sample::select(vec![HandoverSide::Giver, HandoverSide::Taker]);
    prop_oneof![
        4 => (job(), request, 0..4_u32).prop_map(|(job, request, round)| Message::Image {
            job,
            request,
            header: Header { round, ..Header::of_client(TERMINAL) },
        }),
        1 => (job(), 0..4_u32).prop_map(|(job, round)| Message::ReceptionComplete { job, round }),
        1 => job().prop_map(Message::ImageRequest),
        1 => job().prop_map(|job| Message::ForwardedRequest { job, terminal: TERMINAL }),
        3 => (job(), 0..4_u32, result)
            .prop_map(|(job, round, result)| Message::Result { job, round, result }),
        1 => (job(), 0..4_u32).prop_map(|(job, round)| Message::Acknowledged { job, round }),
        1 => (job(), 0..4_u32, side)
            .prop_map(|(job, round, side)| Message::Void { job, round, side }),
        1 => Just(Message::Heartbeat { open_from: 0 }),
        3 => (0..3_u32, 0..4_u32, 0..9_u32)
            .prop_map(|(lines, taken, number)| Message::CanTake { lines, taken, number }),
        1 => Just(Message::QueueRuns),
        1 => Just(Message::Search(TERMINAL)),
    ]
}

fn part() -> impl Strategy<Value = Part> {
    prop::sample::select(vec![Part::Storage, Part::Line, Part::Unit, Part::Imaging])
}

fn end() -> impl Strategy<Value = CallEnd> {
    prop::sample::select(vec![
        CallEnd::Complete,
        CallEnd::NotDialled,
        CallEnd::UnitFailed,
        CallEnd::Busy,
        CallEnd::Broken,
        CallEnd::Unconfirmed,
    ])
}

fn timer() -> impl Strategy<Value = Timer> {
    prop_oneof![
        job().prop_map(Timer::Retry),
        job().prop_map(Timer::Redial),
        node().prop_map(Timer::Silence),
        Just(Timer::Heartbeat),
    ]
}

fn input() -> impl Strategy<Value = Input> {
    let from = prop_oneof![Just(Node::Terminal(TERMINAL)), node().prop_map(Node::Server)];
    let which = prop::sample::select(vec![HandoverSide::Giver, HandoverSide::Taker]);
    let subject = prop_oneof![Just(DiagnosisReason::Work), job().prop_map(DiagnosisReason::Job)];
    prop_oneof![
        8 => (from, message()).prop_map(|(from, message)| Input::Received { from, message }),
        2 => job().prop_map(|job| Input::Ringing { job, terminal: TERMINAL }),
        2 => (job(), any::<bool>()).prop_map(|(job, last)| Input::Page { job, last }),
        3 => (job(), end()).prop_map(|(job, end)| Input::CallEnded { job, end }),
        3 => (subject, any::<bool>(), 0..3_u32).prop_map(|(subject, fits, idle_lines)| {
            let free = FreeCapacity { lines: idle_lines, ..FreeCapacity::default() };
            let findings = DiagnosisResult { unusable: Parts::NONE, fits, free, size: Octets::ZERO };
            Input::Diagnosed { subject, findings }
        }),
        3 => job().prop_map(Input::Coded),
        1 => job().prop_map(Input::CodingFailed),
        1 => job().prop_map(Input::Shown),
        2 => job().prop_map(Input::Told),
        1 => (node(), job(), 0..4_u32)
            .prop_map(|(from, job, round)| Input::Arriving { from, job, round }),
        2 => ((0..SERVERS).prop_map(ServerId), job(), 0..4_u32, which, any::<bool>()).prop_map(
            |(peer, job, round, side, whole)| {
                Input::TransferEnded { peer, job, round, side, whole }
            }
        ),
        2 => part().prop_map(Input::Usable),
        1 => Just(Input::StorageFailed),
        2 => timer().prop_map(Input::Elapsed),
        1 => Just(Input::Restarted),
        1 => any::<bool>().prop_map(Input::Drain),
    ]
}

/// What happens: an input of a node, or a fault that is foreseen.
fn event() -> impl Strategy<Value = (ServerId, Result<Input, Option<Part>>)> {
    let foreseen = prop::option::of(part());
    (node(), prop_oneof![9 => input().prop_map(Ok), 1 => foreseen.prop_map(Err)])
}

#[test]
fn every_shipped_system_is_in_the_registry() {
    assert!(ALL.iter().all(|system| entries().any(|entry| entry.name() == system.name)));
    for entry in entries() {
        let usual = entry.usual();
        assert_eq!((usual.name(), usual.usual()), (entry.name(), usual));
        assert_eq!(entry.rules(&usual.settings()), Ok(usual), "settings are written and read");
        assert!(entry.rules(&json!({ "no-setting": 1 })).is_err(), "{}", entry.name());
    }
    let misses = |misses: u32| entries().nth(2).unwrap().rules(&json!({ "misses": misses }));
    assert_eq!(misses(7).unwrap().hardened().unwrap().misses, 7);
}

#[test]
fn protocols_of_programs_are_told_apart_by_their_settings() {
    let queue = |misses| {
        let settings = SharedQueueSettings { misses, ..SharedQueueSettings::default() };
        Registered::new::<shared_queue::SharedQueueNode>("queue", settings)
    };
    assert_eq!(queue(3), queue(3));
    assert_ne!(queue(3), queue(4));
    assert_eq!(queue(4).usual(), queue(3));
    assert_eq!(queue(4).timeless(), queue(5).timeless());
}

proptest! {
    #[test]
    fn every_step_is_total(events in prop::collection::vec(event(), 0..60)) {
        for rules in [Rules::SharedQueue(SharedQueueSettings::default()), Rules::IdealPool] {
            let mut nodes = nodes(&rules);
            let of = |node: u32| if rules.are_ideal() { 0 } else { node as usize };
            let sites = SERVERS + u32::from(rules.have_queue());
            for &(node, event) in events.iter().filter(|(node, _)| node.0 < sites) {
                let mut acts = Acts::default();
                match event {
                    Ok(input) => nodes[of(node.0)].step_for(node, input, &mut acts),
                    Err(part) => nodes[of(node.0)].foresee(node, part, &mut acts),
                }
                for act in acts.0 {
                    let (DispatcherAction::At(at, _) | DispatcherAction::Move { from: at, .. }) = act;
                    prop_assert!(at.0 < sites, "{:?}", act);
                }
                (0..sites).for_each(|node| assert!(nodes[of(node)].view_of(ServerId(node)).jobs <= 3));
            }
        }
    }
}
