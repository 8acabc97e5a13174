//! Tests of the registry, and a property test of the nodes (protocol state machines) of the shared
//! queue and the ideal pool. These nodes must accept any input in any state: no step panics,
//! whatever the order of inputs, and every dispatcher action is addressed to an existing node.

use proptest::prelude::*;

use serde_json::json;

use super::registered::RegisteredProtocol;
use super::{BUILT_IN_POLICIES, DispatcherAction, DynNode, Policy, SharedQueueSettings, entries};
use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::protocol::{
    CallEnd, CallResult, ClusterLayout, DiagnosisReason, DiagnosisResult, FreeCapacity,
    HandoverSide, Header, Input, Message, Node, Outbox, Output, Part, Parts, Request, RetryPolicy,
    ServerSetup, Timer, shared_queue,
};

const SERVER_COUNT: u32 = 3;
const CLIENT: ClientId = ClientId(0);

/// Records the actions of a dispatcher and discards other outputs. At every random choice it picks
/// the last option.
#[derive(Default)]
struct RecordingOutbox(Vec<DispatcherAction>);

impl Outbox for RecordingOutbox {
    fn put(&mut self, _: Output) {}

    fn act(&mut self, act: DispatcherAction) {
        self.0.push(act);
    }

    fn choose(&mut self, n: u32) -> u32 {
        n - 1
    }
}

fn create_nodes(policy: &Policy) -> Vec<DynNode> {
    let setup = |id: u32| ServerSetup {
        id: ServerId(id),
        peers: (0..SERVER_COUNT).filter(|&peer| peer != id).map(ServerId).collect(),
        near: Vec::new(),
        waiting_room: None,
        proxy: None,
        call_cost: Span::ZERO,
        retries: RetryPolicy { dials: 2, tries: 2, ..RetryPolicy::default() },
    };
    let setups: Vec<ServerSetup> = (0..SERVER_COUNT).map(setup).collect();
    // The only client has server 0 as its home server.
    policy.nodes(&ClusterLayout::new(&setups, &[ServerId(0)]))
}

/// Generates one of the three job IDs 1, 2 and 3.
fn any_job() -> impl Strategy<Value = JobId> {
    (1..4_u32).prop_map(JobId)
}

/// Generates the ID of a server or of the shared queue, whose ID comes after those of the servers.
fn any_node() -> impl Strategy<Value = ServerId> {
    (0..=SERVER_COUNT).prop_map(ServerId)
}

fn any_message() -> impl Strategy<Value = Message> {
    let result = prop::sample::select(vec![CallResult::Sent, CallResult::Busy, CallResult::Broken]);
    let request = prop::sample::select(vec![Request::Send(FacsimileId(0)), Request::Keep(CLIENT)]);
    let side = prop::sample::select(vec![HandoverSide::Giver, HandoverSide::Taker]);
    prop_oneof![
        4 => (any_job(), request, 0..4_u32).prop_map(|(job, request, round)| Message::Image {
            job,
            request,
            header: Header { round, ..Header::of_client(CLIENT) },
        }),
        1 => (any_job(), 0..4_u32)
            .prop_map(|(job, round)| Message::ReceptionComplete { job, round }),
        1 => any_job().prop_map(Message::ImageRequest),
        1 => any_job().prop_map(|job| Message::ForwardedRequest { job, client: CLIENT }),
        3 => (any_job(), 0..4_u32, result)
            .prop_map(|(job, round, result)| Message::Result { job, round, result }),
        1 => (any_job(), 0..4_u32).prop_map(|(job, round)| Message::Acknowledged { job, round }),
        1 => (any_job(), 0..4_u32, side)
            .prop_map(|(job, round, side)| Message::Void { job, round, side }),
        1 => Just(Message::Heartbeat { open_from: 0 }),
        3 => (0..3_u32, 0..4_u32, 0..9_u32)
            .prop_map(|(lines, taken, number)| Message::CanTake { lines, taken, number }),
        1 => Just(Message::QueueRuns),
        1 => Just(Message::Search(CLIENT)),
    ]
}

/// Generates a part: a component of a server that can fail.
fn any_part() -> impl Strategy<Value = Part> {
    prop::sample::select(vec![Part::Disk, Part::Line, Part::Modem, Part::Imaging])
}

fn any_call_end() -> impl Strategy<Value = CallEnd> {
    prop::sample::select(vec![
        CallEnd::Complete,
        CallEnd::NotDialled,
        CallEnd::ModemFailed,
        CallEnd::Busy,
        CallEnd::Broken,
        CallEnd::Unconfirmed,
    ])
}

fn any_timer() -> impl Strategy<Value = Timer> {
    prop_oneof![
        any_job().prop_map(Timer::Retry),
        any_job().prop_map(Timer::Redial),
        any_node().prop_map(Timer::Silence),
        Just(Timer::Heartbeat),
    ]
}

fn any_input() -> impl Strategy<Value = Input> {
    let from = prop_oneof![Just(Node::Client(CLIENT)), any_node().prop_map(Node::Server)];
    let any_side = prop::sample::select(vec![HandoverSide::Giver, HandoverSide::Taker]);
    let subject =
        prop_oneof![Just(DiagnosisReason::Work), any_job().prop_map(DiagnosisReason::Job)];
    prop_oneof![
        8 => (from, any_message()).prop_map(|(from, message)| Input::Received { from, message }),
        2 => any_job().prop_map(|job| Input::Ringing { job, client: CLIENT }),
        2 => (any_job(), any::<bool>()).prop_map(|(job, last)| Input::Page { job, last }),
        3 => (any_job(), any_call_end()).prop_map(|(job, end)| Input::CallEnded { job, end }),
        3 => (subject, any::<bool>(), 0..3_u32).prop_map(|(subject, fits, idle_lines)| {
            let free = FreeCapacity { lines: idle_lines, ..FreeCapacity::default() };
            let findings =
                DiagnosisResult { unusable: Parts::NONE, fits, free, size: Bytes::ZERO };
            Input::Diagnosed { subject, findings }
        }),
        3 => any_job().prop_map(Input::Coded),
        1 => any_job().prop_map(Input::CodingFailed),
        1 => any_job().prop_map(Input::Shown),
        2 => any_job().prop_map(Input::Told),
        1 => (any_node(), any_job(), 0..4_u32)
            .prop_map(|(from, job, round)| Input::Arriving { from, job, round }),
        2 => ((0..SERVER_COUNT).prop_map(ServerId), any_job(), 0..4_u32, any_side, any::<bool>()).prop_map(
            |(peer, job, round, side, whole)| {
                Input::TransferEnded { peer, job, round, side, whole }
            }
        ),
        2 => any_part().prop_map(Input::Usable),
        1 => Just(Input::DiskFailed),
        2 => any_timer().prop_map(Input::Elapsed),
        1 => Just(Input::Restarted),
        1 => any::<bool>().prop_map(Input::Drain),
    ]
}

/// Generates an event at a node. The `Result` serves as an either type: `Ok` is an input, and `Err`
/// is a warning that a part is about to fail (the whole server for `None`).
fn any_event() -> impl Strategy<Value = (ServerId, Result<Input, Option<Part>>)> {
    let failing_part = prop::option::of(any_part());
    (any_node(), prop_oneof![9 => any_input().prop_map(Ok), 1 => failing_part.prop_map(Err)])
}

#[test]
fn every_built_in_policy_is_in_the_registry() {
    assert!(
        BUILT_IN_POLICIES.iter().all(|policy| entries().any(|entry| entry.name() == policy.name))
    );
    for entry in entries() {
        let defaults = entry.default_policy();
        assert_eq!((defaults.name(), defaults.with_default_settings()), (entry.name(), defaults));
        assert_eq!(
            entry.policy(&defaults.settings()),
            Ok(defaults),
            "settings survive a round trip through JSON"
        );
        assert!(entry.policy(&json!({ "no-setting": 1 })).is_err(), "{}", entry.name());
    }
    // The entry at index 2 is `hardened`. Its setting `misses` is a number of missed heartbeats.
    let hardened_with_misses =
        |misses: u32| entries().nth(2).unwrap().policy(&json!({ "misses": misses }));
    assert_eq!(hardened_with_misses(7).unwrap().hardened().unwrap().misses, 7);
}

#[test]
fn registered_protocols_compare_by_their_settings() {
    let queue = |misses| {
        let settings = SharedQueueSettings { misses, ..SharedQueueSettings::default() };
        RegisteredProtocol::new::<shared_queue::SharedQueueNode>("queue", settings)
    };
    assert_eq!(queue(3), queue(3));
    assert_ne!(queue(3), queue(4));
    // The default for `misses` is 3.
    assert_eq!(queue(4).with_default_settings(), queue(3));
    // Normalizing the timing also resets `misses`.
    assert_eq!(queue(4).without_timing(), queue(5).without_timing());
}

proptest! {
    #[test]
    fn nodes_accept_any_input_in_any_state(events in prop::collection::vec(any_event(), 0..60)) {
        for policy in [Policy::SharedQueue(SharedQueueSettings::default()), Policy::IdealPool] {
            let mut nodes = create_nodes(&policy);
            // In an ideal pool, a single dispatcher node handles the events of all servers.
            let node_index = |node: u32| if policy.are_ideal() { 0 } else { node as usize };
            let id_count = SERVER_COUNT + u32::from(policy.have_queue());
            for &(node, event) in events.iter().filter(|(node, _)| node.0 < id_count) {
                let mut outbox = RecordingOutbox::default();
                match event {
                    Ok(input) => nodes[node_index(node.0)].step_for(node, input, &mut outbox),
                    Err(part) => nodes[node_index(node.0)].foresee(node, part, &mut outbox),
                }
                for action in outbox.0 {
                    let (DispatcherAction::At(at, _) | DispatcherAction::Move { from: at, .. }) =
                        action;
                    prop_assert!(at.0 < id_count, "{:?}", action);
                }
                // No node counts more jobs than the three that exist.
                (0..id_count).for_each(|node| {
                    assert!(nodes[node_index(node)].view_of(ServerId(node)).jobs <= 3);
                });
            }
        }
    }
}
