//! Feeds scripted inputs to one server and checks its outputs. Each test covers a case that the
//! patent leaves unspecified. The tested server, `node`, is server 0, and its peers are servers 1
//! and 2.
//!
//! A job's *owner* deals with the client. A *helper* processes the job for another server, its
//! *delegator*. A *term* numbers the job's owners. A *round* number identifies a request for help
//! and its handover, or a claim. Each server numbers its own rounds from 1. Ownership with two
//! copies involves several servers, and is tested by the model checker and by stored logs.
//!
//! Each message type has a one-letter code, and the tests compare the codes of the messages sent:
//!
//! | Letter | Message |
//! |---|---|
//! | `a`, `k` | document: unencoded, encoded |
//! | `d` | document received |
//! | `e` | a fax has been received (to the client) |
//! | `g` | forwarded image request |
//! | `i` | no line: a request for help, or a negative answer |
//! | `j` | offer of a line |
//! | `m` | result |
//! | `n` | request for help, for a failed modem or image processor, or for a drain |
//! | `r` | status request |
//! | `t` | heartbeat |
//! | `u` | claim: which peer is processing this dead server's job? |
//! | `v` | assignment of a new role to a helper |
//! | `x` | the handover is void: refused, withdrawn or unknown |
//! | `y` | acknowledgement |
//! | `z` | takeover notice |

mod peers;
mod results;

use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::protocol::*;

const JOB: JobId = JobId(1);
const CLIENT: ClientId = ClientId(0);
const CLIENT_NODE: Node = Node::Client(CLIENT);
const REMOTE_FAX: FacsimileId = FacsimileId(0);
const PEER_1: ServerId = ServerId(1);
/// The metadata of a document that a peer hands over in round 1.
const HEADER: Header = Header { round: 1, ..Header::of_client(CLIENT) };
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

struct TestServer {
    server: Server,
    policy: Policy,
}

impl TestServer {
    /// Creates server 0, with servers 1 and 2 as peers.
    fn new(settings: HardenedSettings) -> Self {
        let policy = Policy::Hardened(settings);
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
        let mut node = Self { server: Server::new(setup, &policy), policy };
        node.step(Input::Restarted);
        node
    }

    /// Creates a server that keeps each job on `copies` disks; 2 turns mirroring on.
    fn with_copies(copies: u32, delivery: Delivery) -> Self {
        Self::new(HardenedSettings { copies, delivery, ..HardenedSettings::default() })
    }

    fn step(&mut self, input: Input) -> Vec<Output> {
        let mut outputs = Vec::new();
        self.server.step(&self.policy, input, &mut outputs);
        outputs
    }

    /// Delivers `message` from the server with the number `from`.
    fn receive(&mut self, from: u32, message: Message) -> Vec<Output> {
        self.step(Input::Received { from: Node::Server(ServerId(from)), message })
    }

    /// Makes the client submit `JOB`, an outbound fax.
    fn submit(&mut self) -> Vec<Output> {
        let header = Header::of_client(CLIENT);
        let message = Message::Image { job: JOB, request: Request::Send(REMOTE_FAX), header };
        self.step(Input::Received { from: CLIENT_NODE, message })
    }

    /// Completes the server's check of the parts (line, modem and so on) that `JOB` needs,
    /// reporting the `unusable` ones.
    fn finish_diagnosis(&mut self, unusable: &[Part]) -> Vec<Output> {
        let diagnosis = DiagnosisResult { unusable: Parts::of(unusable), ..ALL_USABLE };
        self.step(Input::Diagnosed { subject: DiagnosisReason::Job(JOB), findings: diagnosis })
    }

    /// Delivers both peers' answers to the request for help in round 1, which was made for lack of
    /// a line. Each flag says whether that peer offers a line. Returns the outputs for the second
    /// answer.
    fn receive_answers(&mut self, peer_1_offers: bool, peer_2_offers: bool) -> Vec<Output> {
        let answer = |usable| Message::Answer {
            trouble: Part::Line,
            usable,
            job: JOB,
            round: 1,
            free: ONE_IDLE_LINE,
        };
        self.receive(1, answer(peer_1_offers));
        self.receive(2, answer(peer_2_offers))
    }

    /// Submits a job while no line is idle, and hands it over to server 1, which confirms it.
    fn hand_over(&mut self) {
        self.submit();
        self.finish_diagnosis(&[Part::Line]);
        self.receive_answers(true, true);
        self.step(Input::Coded(JOB));
        self.step(Input::TransferEnded {
            peer: PEER_1,
            job: JOB,
            round: 1,
            side: HandoverSide::Giver,
            whole: true,
        });
        self.receive(1, Message::ReceptionComplete { job: JOB, round: 1 });
    }

    /// Makes the failure detector declare server 1 dead.
    fn kill_peer_1(&mut self) -> Vec<Output> {
        self.step(Input::Elapsed(Timer::Silence(PEER_1)));
        self.step(Input::PeerCalled { peer: PEER_1, end: CallEnd::Broken })
    }

    /// Makes server 1 request help with `JOB` in `round`, so that the tested server reserves a line
    /// for it. Returns the outputs that include the offer.
    fn reserve_line(&mut self, round: HandoverId) -> Vec<Output> {
        let shortage = Part::Line;
        let job = JOB;
        let space = Bytes::ZERO;
        self.receive(1, Message::Notice { trouble: shortage, job, round, room: space });
        let about = RequestTopic::Trouble(shortage);
        let subject = DiagnosisReason::Peer { asker: PEER_1, about, job, round };
        self.step(Input::Diagnosed { subject, findings: ALL_USABLE })
    }
}

/// Returns the one-letter codes of the sent messages, in order; see the table at the top of this
/// file.
fn sent_letters(outputs: &[Output]) -> String {
    let letter = |output: &Output| match output {
        Output::Send { message, .. } => Some(message.letter()),
        _ => None,
    };
    outputs.iter().filter_map(letter).collect()
}

fn is_armed(outputs: &[Output], timer: Timer) -> bool {
    outputs
        .iter()
        .any(|output| matches!(output, Output::Arm { timer: armed, .. } if *armed == timer))
}

/// Builds a takeover notice (**z**) that names `server` as the owner in term `number`.
fn takeover_notice(server: u32, number: u32) -> Message {
    Message::Adopted { job: JOB, term: Term { number, server: ServerId(server) } }
}

/// The document of `JOB`, as a peer hands it over in round 1 to be sent.
const ENCODED_FAX: Message = Message::CodedData { job: JOB, to: REMOTE_FAX, header: HEADER };

#[test]
fn document_is_accepted_once_and_only_with_reservation() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    assert_eq!(sent_letters(&node.receive(1, ENCODED_FAX)), "x", "no reservation exists");
    assert_eq!(sent_letters(&node.reserve_line(1)), "j");
    let outputs = node.receive(1, ENCODED_FAX);
    assert_eq!(sent_letters(&outputs), "d");
    assert!(outputs.contains(&Output::Dial { job: JOB, to: REMOTE_FAX }));
    assert_eq!(node.receive(1, ENCODED_FAX).len(), 1, "a duplicate is only confirmed again");
    node.step(Input::CallEnded { job: JOB, end: CallEnd::Complete });
    node.receive(1, Message::Acknowledged { job: JOB, round: 1 });
    assert_eq!(
        sent_letters(&node.receive(1, ENCODED_FAX)),
        "x",
        "a duplicate after the job has ended is refused"
    );
    let shortage = Part::Line;
    let space = Bytes::ZERO;
    let after_stale_notice =
        node.receive(1, Message::Notice { trouble: shortage, job: JOB, round: 1, room: space });
    assert_eq!(after_stale_notice, [], "a stale notice is ignored");
}

#[test]
fn reservation_is_released_when_lease_expires() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    let lease = Timer::Lease { asker: PEER_1, job: JOB };
    assert!(is_armed(&node.reserve_line(1), lease));
    assert_eq!(node.step(Input::Elapsed(lease)), [Output::Free { asker: PEER_1, job: JOB }]);
    assert_eq!(sent_letters(&node.receive(1, ENCODED_FAX)), "x");
    assert_eq!(node.server.view(), NodeView::default());
}

/// Without this release, two servers could both keep space reserved for a third server's document.
/// Both would then run short of space, and pass the document back and forth.
#[test]
fn arriving_document_releases_other_reservations_for_its_job() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    node.reserve_line(1);
    let requester = ServerId(2);
    let shortage = Part::Line;
    let job = JOB;
    let round = 1;
    let space = Bytes::ZERO;
    node.receive(2, Message::Notice { trouble: shortage, job, round, room: space });
    let subject = DiagnosisReason::Peer {
        asker: requester,
        about: RequestTopic::Trouble(shortage),
        job,
        round,
    };
    node.step(Input::Diagnosed { subject, findings: ALL_USABLE });
    assert!(node.receive(1, ENCODED_FAX).contains(&Output::Free { asker: requester, job }));
}

#[test]
fn refusal_starts_new_round_because_other_offers_were_declined() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    node.submit();
    node.finish_diagnosis(&[Part::Line]);
    node.receive_answers(true, true);
    node.step(Input::Coded(JOB));
    let void = Message::Void { job: JOB, round: 1, side: HandoverSide::Taker };
    let outputs = node.receive(1, void);
    assert_eq!(sent_letters(&outputs), "", "server 2 has freed its line");
    assert!(
        outputs.contains(&Output::Dial { job: JOB, to: REMOTE_FAX }),
        "the server dials locally" // No line is idle, so the dial fails and the job queues.
    );
    let after_queueing = node.step(Input::CallEnded { job: JOB, end: CallEnd::NotDialled });
    assert!(is_armed(&after_queueing, Timer::Retry(JOB)), "a queued job has a retry timer");
    node.step(Input::Elapsed(Timer::Retry(JOB)));
    assert_eq!(sent_letters(&node.finish_diagnosis(&[Part::Line])), "ii");
}

#[test]
fn late_offer_is_used() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    node.submit();
    node.finish_diagnosis(&[Part::Line]);
    let outputs = node.step(Input::Elapsed(Timer::Answers(JOB)));
    assert!(outputs.contains(&Output::Unhelped(JOB)));
    node.step(Input::Coded(JOB));
    node.step(Input::CallEnded { job: JOB, end: CallEnd::NotDialled });
    // Server 1's late offer starts the handover at once. The outputs checked are those for server
    // 2's answer.
    assert_eq!(
        sent_letters(&node.receive_answers(true, false)),
        "",
        "the first offer was already used"
    );
    assert_eq!(node.server.view().waiting_for_line, 0, "the job went to server 1");
}

#[test]
fn at_least_once_resends_job_of_dead_helper() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    node.hand_over();
    let outputs = node.kill_peer_1();
    assert!(outputs.contains(&Output::InDoubt(JOB)));
    assert!(outputs.iter().any(|output| matches!(output, Output::Diagnose { .. })));
    // The helper restarts and asks for the status. The void tells it not to send the fax.
    let side = HandoverSide::Taker;
    let outputs = node.receive(1, Message::StatusRequest { job: JOB, round: 1, side });
    assert_eq!(sent_letters(&outputs), "x");
}

#[test]
fn at_most_once_abandons_job_of_dead_helper() {
    let mut node = TestServer::with_copies(1, Delivery::AtMostOnce);
    node.hand_over();
    let outputs = node.kill_peer_1();
    assert!(outputs.contains(&Output::InDoubt(JOB)));
    let outputs = node.step(Input::Elapsed(Timer::Retry(JOB)));
    let message = Message::Result { job: JOB, round: 0, result: CallResult::Unknown };
    assert!(outputs.contains(&Output::Send { to: CLIENT_NODE, message, way: Medium::Lan }));
}

#[test]
fn restarted_helper_requests_status_before_resuming() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    node.reserve_line(1);
    node.receive(1, ENCODED_FAX);
    let outputs = node.step(Input::Restarted);
    assert_eq!(sent_letters(&outputs), "ttr", "two heartbeats and a status request");
    assert!(!outputs.iter().any(|output| matches!(output, Output::Dial { .. })));
    let void = Message::Void { job: JOB, round: 1, side: HandoverSide::Giver };
    let outputs = node.receive(1, void);
    assert!(outputs.contains(&Output::Discard(JOB)), "the withdrawn job is discarded");
}

#[test]
fn confirmed_pages_are_kept_for_redial() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    let ring = Input::Ringing { job: JOB, client: CLIENT };
    assert_eq!(node.step(ring), [Output::Answer(JOB)]);
    node.step(Input::Page { job: JOB, last: false });
    assert!(node.finish_diagnosis(&[]).contains(&Output::Store { job: JOB, confirm: true }));
    let outputs = node.step(Input::CallEnded { job: JOB, end: CallEnd::Broken });
    assert!(is_armed(&outputs, Timer::Retry(JOB)), "kept pages have a timeout");
    assert!(!outputs.contains(&Output::Discard(JOB)));
    assert!(node.step(ring).contains(&Output::Answer(JOB)));
}

#[test]
fn draining_server_refuses_work_and_evacuates_jobs() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    node.submit();
    assert_eq!(sent_letters(&node.step(Input::Drain(true))), "", "the fax is measured first");
    assert_eq!(sent_letters(&node.finish_diagnosis(&[])), "nn");
    // The only output for an incoming call is to hang up.
    assert_eq!(node.step(Input::Ringing { job: JobId(9), client: CLIENT }).len(), 1);
    let shortage = Part::Line;
    let job = JobId(8);
    let space = Bytes::ZERO;
    let after_notice =
        node.receive(2, Message::Notice { trouble: shortage, job, round: 1, room: space });
    assert_eq!(sent_letters(&after_notice), "i");
}

#[test]
fn late_offer_from_previously_asked_peer_is_used() {
    // This strategy asks the two peers one at a time.
    let strategy = SelectionStrategy::Threshold(2);
    let mut node =
        TestServer::new(HardenedSettings { choose: strategy, ..HardenedSettings::default() });
    node.submit();
    assert_eq!(sent_letters(&node.finish_diagnosis(&[Part::Line])), "i");
    assert_eq!(sent_letters(&node.step(Input::Elapsed(Timer::Answers(JOB)))), "i");
    let answer = |usable| Message::Answer {
        trouble: Part::Line,
        usable,
        job: JOB,
        round: 1,
        free: ONE_IDLE_LINE,
    };
    assert!(node.receive(1, answer(true)).is_empty(), "server 2 has not answered yet");
    node.receive(2, answer(false));
    assert!(
        sent_letters(&node.step(Input::Coded(JOB))).contains('k'),
        "the offer of server 1 is used"
    );
}

#[test]
fn helper_notifies_delegator_of_takeover_until_acknowledged() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    node.reserve_line(1);
    node.receive(1, ENCODED_FAX);
    // Server 2 has taken the job over. The tested server informs its delegator, server 1, and
    // acknowledges the notice.
    assert_eq!(sent_letters(&node.receive(2, takeover_notice(2, 2))), "zy");
    assert_eq!(node.server.view().jobs, 0);
    let status_request = Message::StatusRequest { job: JOB, round: 1, side: HandoverSide::Giver };
    assert_eq!(sent_letters(&node.receive(1, status_request)), "z", "a lost notice is repeated");
    node.receive(1, Message::Acknowledged { job: JOB, round: 0 });
    assert_eq!(sent_letters(&node.receive(1, status_request)), "x");
}

#[test]
fn job_taken_over_by_helper_is_dropped() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    node.hand_over();
    let after_notice = node.receive(1, takeover_notice(1, 0));
    assert_eq!(sent_letters(&after_notice), "y", "a takeover by the helper counts with any term");
    assert_eq!(node.server.view().jobs, 0);
}
