//! Tests that feed short input sequences to one server and check its outputs. The tested server is
//! server 0, and its peers are servers 1 and 2. A *round* is one request for help, numbered from 1,
//! and a *helper* is a peer that takes the fax over. A *diagnosis* is the server's check of its own
//! parts, such as its lines and modem.

use super::super::PatentServer;
use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::protocol::*;

/// The `patent` policy.
const PATENT: Policy = Policy::Patent(PatentSettings {
    answer_time: Span::from_secs(30),
    when_congested: WhenCongested::Everything,
    choose: SelectionStrategy::FirstOffer,
    waits_at: WaitsAt::Home,
    waiting_threshold: 0,
});
const JOB: JobId = JobId(1);
const CLIENT_NODE: Node = Node::Client(ClientId(0));
const REMOTE_FAX: FacsimileId = FacsimileId(0);
const ONE_IDLE_LINE: FreeCapacity = FreeCapacity {
    memory: Bytes::ZERO,
    memory_in_all: Bytes::ZERO,
    lines: 1,
    lines_in_all: 1,
    places: 0,
    waiting: 0,
};
const ALL_USABLE: DiagnosisResult =
    DiagnosisResult { unusable: Parts::NONE, fits: true, free: ONE_IDLE_LINE, size: Bytes::ZERO };
const HEADER: Header = Header::of_client(ClientId(0));
/// The metadata of a document that is handed over in round 1.
const HANDOVER_HEADER: Header = Header { round: 1, ..HEADER };

fn peer(id: u32) -> Node {
    Node::Server(ServerId(id))
}

struct Harness {
    server: PatentServer,
    policy: Policy,
}

impl Harness {
    fn new(policy: Policy) -> Self {
        let peers = vec![ServerId(1), ServerId(2)];
        let near = Vec::new();
        let waiting_room = None;
        let proxy = None;
        let call_cost = Span::ZERO;
        let setup = ServerSetup {
            id: ServerId(0),
            peers,
            near,
            proxy,
            call_cost,
            waiting_room,
            retries: RetryPolicy { dials: 2, tries: 2, ..RetryPolicy::default() },
        };
        Self { server: PatentServer::new(setup), policy }
    }

    fn step(&mut self, input: Input) -> Vec<Output> {
        let mut outputs = Vec::new();
        self.server.step(&self.policy, input, &mut outputs);
        outputs
    }

    fn receive(&mut self, from: Node, message: Message) -> Vec<Output> {
        self.step(Input::Received { from, message })
    }

    /// Submits a fax from a client while no line is idle.
    fn submit_with_lines_busy(&mut self) -> Vec<Output> {
        self.receive(
            CLIENT_NODE,
            Message::Image { job: JOB, request: Request::Send(REMOTE_FAX), header: HEADER },
        );
        let diagnosis = DiagnosisResult { unusable: Parts::of(&[Part::Line]), ..ALL_USABLE };
        self.step(Input::Diagnosed { subject: DiagnosisReason::Job(JOB), findings: diagnosis })
    }

    /// Delivers peer `from`'s answer to the request for help in `round`. `usable` says whether the
    /// peer offers a line to send the fax.
    fn receive_answer(&mut self, from: u32, usable: bool, round: HandoverId) -> Vec<Output> {
        let shortage = Part::Line;
        let message =
            Message::Answer { trouble: shortage, usable, job: JOB, round, free: ONE_IDLE_LINE };
        self.receive(peer(from), message)
    }
}

/// Returns the one-letter type codes of the messages sent in `outputs` (see [`Message::letter`]).
/// Here `i` asks for help because no line is idle, and `p` offers a working modem. `n` asks a
/// helper for a line on which to receive the document over the PSTN.
fn sent_letters(outputs: &[Output]) -> String {
    let letter = |output: &Output| match output {
        Output::Send { message, .. } => Some(message.letter()),
        _ => None,
    };
    outputs.iter().filter_map(letter).collect()
}

#[test]
fn busy_line_sends_request_to_all_peers_and_arms_timer() {
    let mut harness = Harness::new(PATENT);
    let outputs = harness.submit_with_lines_busy();
    assert_eq!(sent_letters(&outputs), "ii");
    let span = Span::from_secs(30);
    assert!(outputs.contains(&Output::Arm { timer: Timer::Answers(JOB), span }));
}

#[test]
fn conventional_server_asks_no_peers() {
    let mut harness = Harness::new(Policy::Conventional);
    let outputs = harness.receive(
        CLIENT_NODE,
        Message::Image { job: JOB, request: Request::Send(REMOTE_FAX), header: HEADER },
    );
    assert_eq!(outputs, [Output::Code(JOB)]);
    assert_eq!(harness.step(Input::Coded(JOB)), [Output::Dial { job: JOB, to: REMOTE_FAX }]);
    assert_eq!(harness.step(Input::CallEnded { job: JOB, end: CallEnd::NotDialled }), []);
    assert_eq!(
        harness.step(Input::Usable(Part::Line)),
        [Output::Dial { job: JOB, to: REMOTE_FAX }]
    );
}

#[test]
fn first_positive_answer_to_arrive_wins() {
    let mut harness = Harness::new(PATENT);
    harness.submit_with_lines_busy();
    harness.receive_answer(2, true, 1);
    harness.receive_answer(1, true, 1);
    let outputs = harness.step(Input::Coded(JOB));
    let message = Message::CodedData { job: JOB, to: REMOTE_FAX, header: HANDOVER_HEADER };
    assert_eq!(outputs, [Output::Send { to: peer(2), message, way: Medium::Lan }]);
}

#[test]
fn requester_waits_for_all_answers() {
    let mut harness = Harness::new(PATENT);
    harness.submit_with_lines_busy();
    assert_eq!(harness.receive_answer(1, true, 1), []);
    let outputs = harness.receive_answer(2, false, 1);
    assert_eq!(outputs, [Output::Disarm(Timer::Answers(JOB)), Output::Code(JOB)]);
}

#[test]
fn timeout_concludes_round_with_answers_received() {
    let mut harness = Harness::new(PATENT);
    harness.submit_with_lines_busy();
    harness.receive_answer(1, true, 1);
    assert_eq!(harness.step(Input::Elapsed(Timer::Answers(JOB))), [Output::Code(JOB)]);
    assert_eq!(harness.receive_answer(2, true, 1), [], "a late answer is ignored");
}

#[test]
fn answer_for_another_round_is_ignored() {
    let mut harness = Harness::new(PATENT);
    harness.submit_with_lines_busy();
    harness.receive_answer(1, true, 2);
    harness.receive_answer(2, true, 0);
    let outputs = harness.step(Input::Elapsed(Timer::Answers(JOB)));
    assert_eq!(outputs, [Output::Unhelped(JOB), Output::Code(JOB)]);
}

#[test]
fn request_starts_diagnosis_but_answer_does_not() {
    let mut harness = Harness::new(PATENT);
    let shortage = Part::Modem;
    let job = JobId(9);
    let round = 1;
    let outputs = harness
        .receive(peer(1), Message::Notice { trouble: shortage, job, round, room: Bytes::ZERO });
    let subject = DiagnosisReason::Peer {
        asker: ServerId(1),
        about: RequestTopic::Trouble(shortage),
        job,
        round,
    };
    let parts = Parts::of(&[Part::Line, Part::Modem]);
    assert_eq!(outputs, [Output::Diagnose { parts, subject }]);
    let after_diagnosis = harness.step(Input::Diagnosed { subject, findings: ALL_USABLE });
    assert_eq!(sent_letters(&after_diagnosis), "p");
    assert_eq!(harness.receive_answer(1, false, 1), []);
}

/// The harness allows two dials, so the second busy signal ends the job.
#[test]
fn client_is_notified_after_last_attempt() {
    let mut harness = Harness::new(PATENT);
    harness.receive(
        CLIENT_NODE,
        Message::Image { job: JOB, request: Request::Send(REMOTE_FAX), header: HEADER },
    );
    harness.step(Input::Diagnosed { subject: DiagnosisReason::Job(JOB), findings: ALL_USABLE });
    harness.step(Input::Coded(JOB));
    let busy = Input::CallEnded { job: JOB, end: CallEnd::Busy };
    let span = Span::from_secs(180);
    assert_eq!(harness.step(busy), [Output::Arm { timer: Timer::Redial(JOB), span }]);
    harness.step(Input::Elapsed(Timer::Redial(JOB)));
    harness.step(Input::Diagnosed { subject: DiagnosisReason::Job(JOB), findings: ALL_USABLE });
    let message = Message::Result { job: JOB, round: 0, result: CallResult::Busy };
    let notification = Output::Send { to: CLIENT_NODE, message, way: Medium::Lan };
    assert_eq!(harness.step(busy), [notification, Output::Discard(JOB)]);
    assert_eq!(harness.server.view(), NodeView::default());
}

/// The LAN is congested, so the server asks each helper in turn to receive the document over the
/// PSTN. When both refuse, it uses the LAN after all.
#[test]
fn refused_pstn_transfer_tries_next_helper_then_lan() {
    let mut harness = Harness::new(PATENT);
    harness.step(Input::Congestion(true));
    harness.submit_with_lines_busy();
    harness.receive_answer(1, true, 1);
    harness.receive_answer(2, true, 1);
    let outputs = harness.step(Input::Coded(JOB));
    let subject = DiagnosisReason::WayOf(JOB);
    let parts = Parts::of(&[Part::Line, Part::Modem]);
    assert_eq!(outputs, [Output::Diagnose { parts, subject }]);
    let after_diagnosis = harness.step(Input::Diagnosed { subject, findings: ALL_USABLE });
    assert_eq!(sent_letters(&after_diagnosis), "n");
    let refusal = Message::LineUseAnswer { usable: false, job: JOB, round: 1 };
    assert_eq!(sent_letters(&harness.receive(peer(1), refusal)), "n", "the next helper is asked");
    let outputs = harness.receive(peer(2), refusal);
    let message = Message::CodedData { job: JOB, to: REMOTE_FAX, header: HANDOVER_HEADER };
    let send_to_first_helper = Output::Send { to: peer(1), message, way: Medium::Lan };
    assert_eq!(outputs, [Output::Disarm(Timer::LineUse(JOB)), send_to_first_helper]);
}

#[test]
fn pending_page_is_retried_when_space_is_freed() {
    let mut harness = Harness::new(Policy::Conventional);
    harness.step(Input::Ringing { job: JOB, client: ClientId(0) });
    harness.step(Input::Page { job: JOB, last: true });
    let disk_full =
        DiagnosisResult { unusable: Parts::of(&[Part::Disk]), fits: false, ..ALL_USABLE };
    let subject = DiagnosisReason::Job(JOB);
    assert_eq!(harness.step(Input::Diagnosed { subject, findings: disk_full }), []);
    let parts = Parts::of(&[Part::Disk]);
    assert_eq!(harness.step(Input::Usable(Part::Disk)), [Output::Diagnose { parts, subject }]);
    let outputs = harness.step(Input::Diagnosed { subject, findings: ALL_USABLE });
    assert_eq!(outputs, [Output::Store { job: JOB, confirm: true }]);
}

#[test]
fn outgoing_fax_starts_over_after_restart() {
    let mut harness = Harness::new(PATENT);
    harness.submit_with_lines_busy();
    harness.receive_answer(1, true, 1);
    harness.receive_answer(2, true, 1);
    harness.step(Input::Coded(JOB));
    let outputs = harness.step(Input::Restarted);
    let parts = Parts::of(&[Part::Line, Part::Modem]);
    assert_eq!(outputs, [Output::Diagnose { parts, subject: DiagnosisReason::Job(JOB) }]);
}

/// The `Threshold` strategy asks the peers one at a time.
#[test]
fn late_answer_does_not_end_wait_for_next_peer() {
    let mut harness = Harness::new(Policy::Patent(PatentSettings {
        choose: SelectionStrategy::Threshold(2),
        ..PatentSettings::default()
    }));
    assert_eq!(sent_letters(&harness.submit_with_lines_busy()), "i");
    let after_timeout = harness.step(Input::Elapsed(Timer::Answers(JOB)));
    assert_eq!(
        sent_letters(&after_timeout),
        "i",
        "the second peer is asked after the first times out"
    );
    assert!(harness.receive_answer(1, false, 1).is_empty(), "the second peer is still awaited");
    assert!(harness.receive_answer(2, true, 1).contains(&Output::Code(JOB)));
}
