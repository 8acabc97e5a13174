//! Tests that the result of an outbound fax survives until the client has it. The parent module
//! explains the roles (owner, helper) and the one-letter message codes; `m` is the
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

const ASSIGNMENT: Message =
    Message::Assigned { job: JOB, copy: 1, round: 1, purpose: HandoverPurpose::Adopt };

#[test]
fn failure_of_adopted_fax_is_certain_only_after_the_former_owner_confirms() {
    let header = Header { purpose: HandoverPurpose::Adopt, ..HEADER };
    let transfer = Message::CodedData { job: JOB, to: REMOTE_FAX, header };
    for messages in [&[ENCODED_FAX, ASSIGNMENT][..], &[transfer]] {
        for (round, is_late) in [(1, false), (1, true), (0, false), (0, true)] {
            let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
            node.reserve_line(1);
            for &message in messages {
                node.receive(1, message);
            }
            node.step(Input::Elapsed(Timer::Expiry(JOB)));
            let message = Message::Acknowledged { job: JOB, round };
            let mut inputs = [
                Input::Received { from: Node::Server(PEER_1), message },
                Input::CallEnded { job: JOB, end: CallEnd::Busy },
                Input::Elapsed(Timer::Retry(JOB)),
            ];
            inputs.swap(0, is_late.into());
            let outputs = inputs.map(|input| node.step(input)).concat();
            let reported = [CallResult::TimedOut, CallResult::Unknown]
                .map(|result| outputs.contains(&Output::notify_result(CLIENT, JOB, result)));
            assert_eq!(reported, [round == 1, round == 0], "{outputs:?}");
        }
    }
}

#[test]
fn owner_confirms_an_adoption_unless_it_has_taken_the_fax_back() {
    for (is_taken_back, round) in [(false, 1), (true, 0)] {
        let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
        node.hand_over();
        if is_taken_back {
            node.kill_peer_1();
        }
        let reply = Message::Acknowledged { job: JOB, round };
        let outputs = node.receive(1, takeover_notice(1, 2));
        let is_reply =
            |output: &Output| matches!(output, Output::Send { message, .. } if *message == reply);
        assert!(outputs.iter().any(is_reply), "{outputs:?}");
    }
}
