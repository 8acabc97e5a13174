//! Tests that the result of an outbound fax survives until the client has it. The parent module
//! explains the roles (owner, helper, mirror), claims, and the one-letter message codes; `m` is the
//! result.

use super::*;

#[test]
fn result_is_kept_until_acknowledged() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    node.reserve_line(1);
    node.receive(1, ENCODED_FAX);
    let outputs = node.step(Input::CallEnded { job: JOB, end: CallEnd::Complete });
    assert_eq!(sent_letters(&outputs), "m");
    assert_eq!(sent_letters(&node.step(Input::Elapsed(Timer::Retry(JOB)))), "m");
    node.step(Input::Restarted);
    let status_request = Message::StatusRequest { job: JOB, round: 1, side: HandoverSide::Giver };
    assert_eq!(sent_letters(&node.receive(1, status_request)), "m");
    node.receive(1, Message::Acknowledged { job: JOB, round: 1 });
    assert_eq!(node.server.view().jobs, 0);
}

/// The tested server is the helper of the dead server 1, whose mirror is server 2. If the mirror
/// were not given the result, it would leave the job to the tested server, which could die before
/// the client has the result.
#[test]
fn helper_reports_result_to_mirror_of_dead_owner() {
    let mut node = TestServer::with_copies(2, Delivery::AtLeastOnce);
    node.reserve_line(1);
    node.receive(1, ENCODED_FAX);
    node.step(Input::CallEnded { job: JOB, end: CallEnd::Complete });
    node.kill_peer_1();
    let outputs = node.step(Input::Elapsed(Timer::Retry(JOB)));
    assert!(
        outputs.contains(&Output::TakenOver(JOB)) && sent_letters(&outputs) == "m",
        "{outputs:?}"
    );
    let term = Term { number: 1, server: ServerId(2) };
    let claim = Message::Claim { job: JOB, of: PEER_1, round: 7, term };
    let result = Message::Result { job: JOB, round: 7, result: CallResult::Sent };
    let (to, medium) = (Node::Server(ServerId(2)), Medium::Lan);
    assert_eq!(node.receive(2, claim), [Output::Send { to, message: result, way: medium }]);
    let header = Header { round: 8, purpose: HandoverPurpose::Mirror, ..HEADER };
    let after_copy = node.receive(2, Message::CodedData { job: JOB, to: REMOTE_FAX, header });
    assert_eq!(sent_letters(&after_copy), "m", "a second copy is also answered with the result");
}

/// The mirror's side of `helper_reports_result_to_mirror_of_dead_owner`.
#[test]
fn mirror_accepts_result_in_reply_to_second_copy() {
    let mut node = TestServer::with_copies(2, Delivery::AtLeastOnce);
    let header = Header { purpose: HandoverPurpose::Mirror, ..HEADER };
    node.receive(1, Message::CodedData { job: JOB, to: REMOTE_FAX, header });
    let outputs = node.kill_peer_1();
    let copy_round = outputs.iter().find_map(|output| match output {
        Output::Send { message: Message::CodedData { header, .. }, .. } => Some(header.round),
        _ => None,
    });
    assert_eq!(sent_letters(&outputs), "ku", "a new second copy and a claim");
    let round = copy_round.expect("a second copy was sent");
    let outputs = node.receive(2, Message::Result { job: JOB, round, result: CallResult::Busy });
    let message = Message::Result { job: JOB, round: 0, result: CallResult::Busy };
    assert!(
        outputs.contains(&Output::Send { to: TERMINAL_NODE, message, way: Medium::Lan }),
        "{outputs:?}"
    );
}

#[test]
fn ended_job_does_not_wait_for_aborted_resubmission() {
    for fault in [Input::StorageFailed, Input::Restarted] {
        let mut node = server_with_open_claim(Request::Send(REMOTE_FAX));
        node.receive(2, Message::Void { job: JOB, round: 2, side: HandoverSide::Taker });
        node.finish_diagnosis(&[]);
        node.step(Input::Coded(JOB));
        let after_call = node.step(Input::CallEnded { job: JOB, end: CallEnd::Complete });
        assert!(sent_letters(&after_call).contains('m'));
        // The terminal resubmits the job, and `fault` aborts that submission.
        assert_eq!(node.submit(), [], "the terminal is about to get the result");
        node.step(fault);
        let after_copy = node.receive(1, second_copy(Request::Send(REMOTE_FAX), 5));
        assert_eq!(sent_letters(&after_copy), "m", "the terminal has failed over to server 1");
        assert!(!after_copy.contains(&Output::Accept(JOB)));
    }
}

/// The terminal's request for the image ends the claim, so a restart does not repeat it.
#[test]
fn retrieval_cancels_open_claim() {
    let mut node = server_with_open_claim(Request::Keep(TERMINAL));
    let outputs =
        node.step(Input::Received { from: TERMINAL_NODE, message: Message::ImageRequest(JOB) });
    assert!(outputs.contains(&Output::Code(JOB)));
    let is_claim =
        |output: &Output| matches!(output, Output::Send { message: Message::Claim { .. }, .. });
    assert!(!node.step(Input::Restarted).iter().any(is_claim));
}
