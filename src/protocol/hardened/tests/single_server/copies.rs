//! Tests for second copies (replicas) that the tested server receives from its peer, server 1. Each
//! transfer has a round number, and a `Void` message declares that round cancelled.

use super::*;

const OTHER_JOB: JobId = JobId(2);

/// Builds a second copy of `job` from server 1.
fn second_copy(job: JobId, round: HandoverId) -> Message {
    let header = Header { round, purpose: HandoverPurpose::Mirror, ..HEADER };
    Message::Image { job, request: Request::Send(REMOTE_FAX), header }
}

/// Makes server 1 ask for the status of its transfer in `round`. The tested server voids a round
/// that it does not know.
fn request_status(node: &mut TestServer, job: JobId, round: HandoverId) -> Vec<Output> {
    node.receive(1, Message::StatusRequest { job, round, side: HandoverSide::Giver })
}

fn reply_to_peer_1(message: Message) -> Output {
    Output::Send { to: Node::Server(PEER_1), message, way: Medium::Lan }
}

#[test]
fn copy_in_transit_is_accepted_after_later_round_was_voided() {
    let mut node = TestServer::with_copies(2, Delivery::AtLeastOnce);
    node.step(Input::Arriving { from: PEER_1, job: JOB, round: 5 });
    let void =
        reply_to_peer_1(Message::Void { job: OTHER_JOB, round: 6, side: HandoverSide::Taker });
    assert_eq!(request_status(&mut node, OTHER_JOB, 6), [void]);
    let confirmation = reply_to_peer_1(Message::ReceptionComplete { job: JOB, round: 5 });
    assert!(node.receive(1, second_copy(JOB, 5)).contains(&confirmation));
}

#[test]
fn copy_is_refused_after_its_round_was_voided() {
    let mut node = TestServer::with_copies(2, Delivery::AtLeastOnce);
    let void = reply_to_peer_1(Message::Void { job: JOB, round: 5, side: HandoverSide::Taker });
    assert_eq!(request_status(&mut node, JOB, 5), [void]);
    node.step(Input::Arriving { from: PEER_1, job: JOB, round: 5 });
    assert_eq!(request_status(&mut node, JOB, 5), [void]);
    assert!(node.receive(1, second_copy(JOB, 5)).contains(&void));
}
