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
