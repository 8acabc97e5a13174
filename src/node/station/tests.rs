//! Tests of a single station (a server's protocol node plus its resources): events go in, and the
//! emitted effects are checked.
//!
//! In the protocol's names, `Code` and `Coded` refer to encoding a document, and

use super::*;
use crate::base::ids::{ClientId, FacsimileId};
use crate::base::units::{Bytes, Span};
use crate::node::systems::Policy;
use crate::protocol::{
    self, CallResult, ClusterLayout, DiagnosisReason, Header, Medium, Message, Node, Part, Parts,
    Request, RequestTopic, RetryPolicy, ServerSetup,
};

const LOCAL: ServerId = ServerId(0);
const PEER: ServerId = ServerId(1);
const FAX: FacsimileId = FacsimileId(0);
const CLIENT: ClientId = ClientId(0);
const JOB: JobId = JobId(1);
const OTHER_JOB: JobId = JobId(2);
const PAGE_SIZE: Bytes = Bytes::new(40);
const READINGS: ResourceReadings = ResourceReadings {
    imaging: ImagingState::Ready,
    lines_in_service: 1,
    client_only_lines: 0,
    spares_last_line: false,
    withheld_space: Bytes::ZERO,
};

#[derive(Default)]
struct TestEnvironment {
    effects: Vec<StationEffect<u32>>,
    outputs: Vec<Output>,
    busy_lines: u32,
    is_handing_over: bool,
    /// Whether all documents share the image of `JOB`.
    is_broadcast: bool,
}

impl Environment for TestEnvironment {
    type TimerKey = u32;
    type JobHandle = ();
    const HEADER_SIZE: Bytes = Bytes::new(1);
    const SIZE_ROUNDING: Bytes = Bytes::ZERO;

    fn push_effect(&mut self, effect: StationEffect<u32>) {
        if !matches!(effect, StationEffect::UsageChanged(_)) {
            self.effects.push(effect);
        }
    }

    fn queue_output(&mut self, action: DispatcherAction) {
        self.outputs.act(action);
    }

    fn choose(&mut self, _: u32) -> u32 {
        0
    }

    fn server(&self) -> ServerId {
        LOCAL
    }

    fn job_handle(&self, _: JobId) {}

    fn document(&self, job: JobId) -> DocumentInfo {
        let (image, is_shared) = if self.is_broadcast { (JOB, true) } else { (job, false) };
        DocumentInfo {
            image,
            is_shared,
            is_outgoing: true,
            to: FAX,
            priority: 127,
            is_overdue: false,
        }
    }

    fn has_page(&self, _: JobId) -> bool {
        false
    }

    fn is_handing_over(&self, _: JobId) -> bool {
        self.is_handing_over
    }

    fn shared_store_space(&self) -> Option<Bytes> {
        None
    }

    fn imaging_works(&self) -> bool {
        true
    }

    fn idle_lines(&self) -> u32 {
        1 - self.busy_lines
    }
}

/// A server with one line and space for two and a half pages. Its policy is `conventional`, which
/// has no load sharing. The destination `FAX` accepts one call at a time.
struct Fixture {
    station: Station<u32>,
    env: TestEnvironment,
}

impl Fixture {
    fn new() -> Self {
        let setup = ServerSetup {
            id: LOCAL,
            peers: Vec::new(),
            near: Vec::new(),
            proxy: None,
            call_cost: Span::ZERO,
            waiting_room: None,
            retries: RetryPolicy::default(),
        };
        let policy = Policy::from(protocol::Policy::Conventional);
        let node = policy.nodes(&ClusterLayout::new(&[setup], &[LOCAL])).pop();
        let station = Station::new(node, Disk::new(Bytes::new(100), Bytes::ZERO), None);
        Self { station, env: TestEnvironment::default() }
    }

    /// Handles `event`, executes the resulting outputs of the node, and returns all effects except
    /// `UsageChanged`.
    fn handle(&mut self, event: Event<'_, u32>) -> Vec<StationEffect<u32>> {
        self.station.handle_event(event, &mut self.env);
        for output in std::mem::take(&mut self.env.outputs) {
            self.station.handle_event(Event::Output(&output), &mut self.env);
        }
        std::mem::take(&mut self.env.effects)
    }

    fn execute(&mut self, output: Output) -> Vec<StationEffect<u32>> {
        self.handle(Event::Output(&output))
    }

    /// Stores a one-page document of `job`, as if a client had sent it. The node is not notified.
    fn submit(&mut self, job: JobId) {
        self.handle(Event::ChunkReceived((job, None), PAGE_SIZE));
        self.handle(Event::TransferComplete { document: (job, None), is_encoded: false });
    }

    /// Requests a line and space for one page on behalf of the peer. Returns whether they were
    /// reserved.
    fn reserve(&mut self, job: JobId) -> bool {
        let parts = Parts::of(&[Part::Line, Part::Disk]);
        let topic = RequestTopic::Trouble(Part::Line);
        let subject = DiagnosisReason::Peer { asker: PEER, about: topic, job, round: 1 };
        let diagnosis = DiagnosisRequest { parts, subject, reserve: Some(PAGE_SIZE) };
        let effects = self.handle(Event::Diagnosed(diagnosis, READINGS));
        effects.contains(&StationEffect::Reserved { requester: PEER, job, parts })
    }
}

fn queued_input(input: Input) -> StationEffect<u32> {
    StationEffect::QueueInput(LOCAL, input)
}

#[test]
fn fax_is_stored_encoded_dialled_reported_and_deleted() {
    let mut fixture = Fixture::new();
    fixture.submit(JOB);
    let request = Request::Send(FAX);
    let header = Header::of_client(CLIENT);
    let from = Node::Client(CLIENT);
    let message = Message::Image { job: JOB, request, header };
    assert_eq!(
        fixture.handle(Event::Input(&Input::Received { from, message })),
        [StationEffect::Encode(JOB)]
    );
    assert_eq!(fixture.handle(Event::Encoded(JOB)), [queued_input(Input::Coded(JOB))]);
    assert_eq!(
        fixture.handle(Event::Input(&Input::Coded(JOB))),
        [StationEffect::PlaceCall(JOB, FAX)]
    );
    assert_eq!(fixture.handle(Event::OutboundCallEnded(FAX)), []);
    let effects =
        fixture.handle(Event::Input(&Input::CallEnded { job: JOB, end: CallEnd::Complete }));
    let message = Message::Result { job: JOB, round: 0, result: CallResult::Sent };
    assert!(
        effects.contains(&StationEffect::Send { to: from, message, medium: Medium::Lan }),
        "{effects:?}"
    );
    // Once the client has acknowledged the result, nothing of the fax remains.
    fixture.handle(Event::Input(&Input::Told(JOB)));
    assert_eq!(fixture.station.state, Fixture::new().station.state);
}

#[test]
fn reserved_line_is_unavailable_to_other_jobs() {
    let mut fixture = Fixture::new();
    assert!(fixture.reserve(JOB) && !fixture.reserve(OTHER_JOB));
    assert!(fixture.reserve(JOB), "a repeated request gets the same line");
    let effects = fixture.execute(Output::Dial { job: OTHER_JOB, to: FAX });
    assert_eq!(
        effects[1],
        queued_input(Input::CallEnded { job: OTHER_JOB, end: CallEnd::NotDialled })
    );
    assert_eq!(
        fixture.execute(Output::Dial { job: JOB, to: FAX }),
        [StationEffect::PlaceCall(JOB, FAX)]
    );
    assert_eq!(fixture.station.volatile.reservations.lines(), 0);
}

#[test]
fn node_is_notified_of_a_released_line() {
    let mut fixture = Fixture::new();
    fixture.reserve(JOB);
    let requester = PEER;
    let job = JOB;
    let release_effects = [
        StationEffect::Released { requester, job },
        queued_input(Input::Usable(Part::Line)),
        StationEffect::SpaceFreed,
    ];
    assert_eq!(fixture.execute(Output::Free { asker: requester, job }), release_effects);
    assert_eq!(fixture.execute(Output::Free { asker: requester, job }), []);
}

#[test]
fn queued_document_waits_until_its_destination_is_free_or_it_expires() {
    let mut fixture = Fixture::new();
    fixture.execute(Output::Dial { job: JOB, to: FAX });
    for job in [OTHER_JOB, JobId(3)] {
        let effects = fixture.execute(Output::Dial { job, to: FAX });
        assert_eq!(effects, [StationEffect::QueuedForDestination(job), StationEffect::LineFreed]);
    }
    assert_eq!(fixture.handle(Event::DestinationAvailable(FAX)), []);
    let effects = fixture.handle(Event::TimerElapsed(Timer::Expiry(OTHER_JOB)));
    assert_eq!(effects[1], queued_input(Input::CallEnded { job: OTHER_JOB, end: CallEnd::Broken }));
    assert_eq!(
        fixture.handle(Event::OutboundCallEnded(FAX)),
        [StationEffect::DestinationFreed(FAX)]
    );
    assert_eq!(
        fixture.handle(Event::DestinationAvailable(FAX))[0],
        StationEffect::PlaceCall(JobId(3), FAX)
    );
}

#[test]
fn page_without_space_keeps_the_caller_waiting() {
    let mut fixture = Fixture::new();
    fixture.handle(Event::ChunkStored(OTHER_JOB, Bytes::new(70)));
    assert_eq!(fixture.handle(Event::SpaceAvailable), [], "the node is not waiting for space");
    let page_notification =
        fixture.handle(Event::PageReceived { job: JOB, bytes: PAGE_SIZE, last: true });
    let store_page = Output::Store { job: JOB, confirm: true };
    // The page does not fit, so the node is only notified of it again.
    assert_eq!(fixture.execute(store_page), page_notification);
    assert_eq!(
        fixture.execute(Output::Discard(OTHER_JOB)),
        [StationEffect::SpaceFreed, StationEffect::Deleted(OTHER_JOB)]
    );
    assert_eq!(fixture.handle(Event::SpaceAvailable), [queued_input(Input::Usable(Part::Disk))]);
    let confirm = StationEffect::Confirm { job: JOB, is_safe: true };
    assert_eq!(fixture.execute(store_page), [StationEffect::PageStored(JOB, PAGE_SIZE), confirm]);
    assert_eq!(fixture.execute(store_page), []);
}

#[test]
fn page_is_stored_once_unless_it_was_deleted() {
    let mut fixture = Fixture::new();
    fixture.handle(Event::PageReceived { job: JOB, bytes: PAGE_SIZE, last: true });
    let store_page = Output::Store { job: JOB, confirm: false };
    for _ in 0..2 {
        fixture.execute(Output::Discard(JOB));
        assert_eq!(
            fixture.execute(store_page),
            [StationEffect::PageStored(JOB, PAGE_SIZE), StationEffect::HoldCaller(JOB)]
        );
        assert_eq!(fixture.execute(store_page), [StationEffect::HoldCaller(JOB)]);
    }
    fixture.env.is_handing_over = true;
    let effects = fixture.execute(Output::Relay { job: JOB, confirm: true });
    assert_eq!(
        effects,
        [
            StationEffect::RelayPage(JOB, PAGE_SIZE),
            StationEffect::Confirm { job: JOB, is_safe: true }
        ]
    );
}

#[test]
fn dropping_all_calls_empties_the_destination_queues() {
    let mut fixture = Fixture::new();
    fixture.execute(Output::Dial { job: JOB, to: FAX });
    fixture.execute(Output::Dial { job: OTHER_JOB, to: FAX });
    let end = CallEnd::ModemFailed;
    assert_eq!(
        fixture.handle(Event::AllCallsDropped(end)),
        [queued_input(Input::CallEnded { job: OTHER_JOB, end })]
    );
    assert!(!fixture.station.destinations.has(OTHER_JOB));
}

#[test]
fn relayed_page_becomes_unsafe_to_confirm_when_no_handover_remains() {
    for is_handing_over in [true, false] {
        let mut fixture = Fixture::new();
        fixture.env.is_handing_over = true;
        fixture.handle(Event::PageReceived { job: JOB, bytes: PAGE_SIZE, last: false });
        assert_eq!(
            fixture.execute(Output::Relay { job: JOB, confirm: false }),
            [StationEffect::RelayPage(JOB, PAGE_SIZE)]
        );
        assert_eq!(fixture.handle(Event::RelayComplete(JOB)), [queued_input(Input::Relayed(JOB))]);
        // One handover is aborted. `is_handing_over` says whether another is still in progress.
        fixture.env.is_handing_over = is_handing_over;
        fixture.handle(Event::HandoverAborted(JOB));
        let confirm = StationEffect::Confirm { job: JOB, is_safe: is_handing_over };
        assert_eq!(fixture.execute(Output::Confirm(JOB)), [confirm]);
    }
}

#[test]
fn shared_image_is_stored_and_encoded_once() {
    let mut fixture = Fixture::new();
    fixture.env.is_broadcast = true;
    fixture.submit(JOB);
    fixture.submit(OTHER_JOB);
    assert_eq!(fixture.station.disk.used(), PAGE_SIZE + TestEnvironment::HEADER_SIZE);
    assert_eq!(fixture.execute(Output::Code(JOB)), [StationEffect::Encode(JOB)]);
    assert_eq!(fixture.execute(Output::Code(OTHER_JOB)), []);
    fixture.handle(Event::ImageReplaced(JOB, Bytes::new(5)));
    assert_eq!(
        fixture.handle(Event::Encoded(JOB)),
        [JOB, OTHER_JOB].map(Input::Coded).map(queued_input)
    );
    fixture.execute(Output::Discard(JOB));
    assert_eq!(fixture.station.disk.stored_size(OTHER_JOB), Bytes::new(5));
    assert_eq!(fixture.execute(Output::Code(OTHER_JOB)), [queued_input(Input::Coded(OTHER_JOB))]);
}

#[test]
fn crash_clears_everything_except_documents() {
    let mut fixture = Fixture::new();
    fixture.submit(JOB);
    let before = fixture.station.clone();
    fixture.reserve(OTHER_JOB);
    fixture.handle(Event::PageReceived { job: JobId(3), bytes: PAGE_SIZE, last: true });
    // 7 and 8 are timer keys. Arming the same timer again cancels the earlier one.
    fixture.handle(Event::TimerArmed(Timer::Heartbeat, 7));
    assert_eq!(
        fixture.handle(Event::TimerArmed(Timer::Heartbeat, 8)),
        [StationEffect::CancelTimer(7)]
    );
    assert_eq!(
        fixture.handle(Event::Stopped),
        [StationEffect::CancelTimer(8), StationEffect::DropAllCalls(CallEnd::Broken)]
    );
    fixture.handle(Event::Restarted { congested: false, draining: false });
    assert_eq!(fixture.station, before);
}

#[test]
fn restarted_node_receives_missed_inputs_first() {
    let mut fixture = Fixture::new();
    fixture.submit(JOB);
    fixture.handle(Event::AcceptInterrupted(JOB));
    fixture.handle(Event::Stopped);
    assert_eq!(fixture.handle(Event::DiskFailed), [StationEffect::Lost(JOB)]);
    let effects = fixture.handle(Event::Restarted { congested: true, draining: false });
    assert_eq!(
        effects[..2],
        [Input::Unheard(JOB), Input::DiskFailed].map(StationEffect::QueueInputFirst)
    );
    assert_eq!(
        effects[2..],
        [Input::Restarted, Input::Congestion(true), Input::Drain(false)].map(queued_input)
    );
}

#[test]
fn failure_of_an_empty_disk_is_reported_only_with_a_pending_page() {
    let mut fixture = Fixture::new();
    assert_eq!(fixture.handle(Event::DiskFailed), []);
    fixture.handle(Event::DiskRepaired);
    fixture.handle(Event::PageReceived { job: JOB, bytes: PAGE_SIZE, last: true });
    assert_eq!(
        fixture.handle(Event::DiskFailed),
        [StationEffect::QueueInputFirst(Input::DiskFailed)]
    );
}

#[test]
fn modem_repair_announces_idle_lines() {
    let mut fixture = Fixture::new();
    assert_eq!(
        fixture.handle(Event::ModemFailed),
        [StationEffect::DropAllCalls(CallEnd::ModemFailed)]
    );
    let effects = fixture.execute(Output::Dial { job: JOB, to: FAX });
    assert_eq!(effects[0], StationEffect::NotDialled { job: JOB, is_overdue: false });
    assert_eq!(fixture.handle(Event::ModemRepaired), [queued_input(Input::Usable(Part::Line))]);
    fixture.env.busy_lines = 1;
    assert_eq!(fixture.handle(Event::ModemRepaired), []);
}

#[test]
fn remapping_covers_queues_reservations_and_timers() {
    let mut fixture = Fixture::new();
    fixture.execute(Output::Dial { job: JOB, to: FAX });
    fixture.execute(Output::Dial { job: OTHER_JOB, to: FAX });
    fixture.reserve(JobId(3));
    fixture.handle(Event::TimerArmed(Timer::Silence(PEER), 1));
    // Swap `LOCAL` and `PEER`.
    fixture.station.remap_servers(&|id| ServerId(1 - id.0));
    assert_eq!(
        fixture.station.destinations.jobs_where(|(dialler, ())| *dialler == PEER),
        [OTHER_JOB]
    );
    assert_eq!(fixture.station.volatile.reservations.line_to_dial(JobId(3)), Some(LOCAL));
    assert!(fixture.station.volatile.timers.contains_key(&Timer::Silence(LOCAL)));
}
