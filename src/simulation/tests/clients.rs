//! Tests of clients: they keep a document until it is accepted, ignore repeated
//! results, and acknowledge notifications.
//!
//! `S14` and `S15` are servers. By second 20, the client has submitted `OUTGOING_JOB` to `S14`.
//! `Input::Told` tells a server that the client has acknowledged its message.

use super::*;
use crate::protocol::CallResult;

#[test]
fn document_is_accepted_only_on_the_accept_output() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    assert_eq!(script.holders(OUTGOING_JOB), [S14]);
    assert!(!script.sim.state.faxes.get(OUTGOING_JOB).accepted);
    script.execute(S14, Output::Accept(OUTGOING_JOB));
    assert!(script.sim.state.faxes.get(OUTGOING_JOB).accepted);
    script.inputs.clear();
    script.fail(ids::Part::Server(S14));
    script.repair(ids::Part::Server(S14));
    script.run_until(60);
    let is_resubmission = |(_, input): &(_, Input)| matches!(input, Input::Received { .. });
    assert!(
        !script.take_inputs().iter().any(is_resubmission),
        "an accepted document is not resubmitted"
    );
}

#[test]
fn unaccepted_document_is_resubmitted_after_a_crash() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    let bytes = script.stored_bytes(S14, OUTGOING_JOB);
    script.inputs.clear();
    script.fail(ids::Part::Server(S14));
    script.run_until(30);
    script.repair(ids::Part::Server(S14));
    script.execute(S14, Output::Discard(OUTGOING_JOB));
    assert_eq!(script.stored_bytes(S14, OUTGOING_JOB), 0);
    script.run_until(60);
    let is_resubmission = |(to, input): &(ServerId, Input)| {
        *to == S14 && matches!(input, Input::Received { from: Node::Client(_), .. })
    };
    assert_eq!(script.take_inputs().iter().filter(|input| is_resubmission(input)).count(), 1);
    assert_eq!(script.stored_bytes(S14, OUTGOING_JOB), bytes);
}

#[test]
fn unaccepted_document_is_resubmitted_after_a_disk_failure() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    script.fail(ids::Part::Disk(S14));
    script.run_until(30);
    assert_eq!(script.stored_bytes(S14, OUTGOING_JOB), 0);
    script.repair(ids::Part::Disk(S14));
    script.run_until(60);
    assert_eq!(script.holders(OUTGOING_JOB), [S14]);
}

#[test]
fn unaccepted_document_is_not_lost_with_its_server() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    script.fail(ids::Part::Server(S14));
    // Server 14 (index 0) never restarts. The job is not lost, because the client still has the
    // document.
    script.sim.state.servers[S14].lifecycle.mark_permanently_down();
    script.sim.core_mut().unpin_journal_jobs(S14);
    script.sim.core_mut().accounts().settle_lost_jobs();
    assert_eq!(script.sim.state.faxes.get(OUTGOING_JOB).outcome, None);
}

/// Returns the output with which a server reports `result` for `OUTGOING_JOB` to the client.
fn report_result(result: CallResult) -> Output {
    let message = Message::Result { job: OUTGOING_JOB, round: 0, result };
    Output::Send { to: Node::Client(PC), message, way: Medium::Lan }
}

fn duplicate_count(script: &ScriptedRun) -> usize {
    let events = script.sim.state.observer.0.iter();
    events.filter(|event| **event == TraceEvent::Duplicated(OUTGOING_JOB)).count()
}

#[test]
fn repeated_result_counts_once() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    script.execute(S14, Output::Accept(OUTGOING_JOB));
    script.inputs.clear();
    for at in [30, 40] {
        script.execute(S14, report_result(CallResult::Sent));
        script.run_until(at);
        assert_eq!(script.take_inputs(), [(S14, Input::Told(OUTGOING_JOB))]);
    }
    script.execute(S15, report_result(CallResult::Sent));
    script.run_until(50);
    assert_eq!(duplicate_count(&script), 0, "the same result from another server is ignored");
    script.execute(S14, report_result(CallResult::Busy));
    script.run_until(60);
    assert_eq!(duplicate_count(&script), 1, "a different result counts as a duplicate");
}

#[test]
fn fax_with_unknown_result_is_in_doubt_and_abandoned() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    script.execute(S14, Output::Accept(OUTGOING_JOB));
    script.execute(S14, Output::InDoubt(OUTGOING_JOB));
    script.execute(S14, report_result(CallResult::Unknown));
    script.run_until(30);
    let events = &script.sim.state.observer.0;
    assert!(events.contains(&TraceEvent::InDoubt { server: S14, job: OUTGOING_JOB }));
    assert!(events.contains(&TraceEvent::GivenUp(OUTGOING_JOB)));
}

#[test]
fn client_acknowledges_a_received_fax_notification() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(0);
    script.run_until(300);
    script.inputs.clear();
    let to = Node::Client(PC);
    let message = Message::ImageReceived(INCOMING_JOB);
    script.execute(S15, Output::Send { to, message, way: Medium::Lan });
    script.run_until(310);
    assert_eq!(script.take_inputs(), [(S15, Input::Told(INCOMING_JOB))]);
}

/// The journal (durable log) of a stopped server may mention any job, so the simulator keeps even a
/// finished job in memory ("alive") until that server has restarted.
#[test]
fn job_stays_alive_while_a_journal_may_mention_it() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    script.execute(S14, Output::Accept(OUTGOING_JOB));
    script.execute(S14, report_result(CallResult::Sent));
    script.run_until(30);
    script.sim.core_mut().record_delivery(OUTGOING_JOB, None);
    script.fail(ids::Part::Server(S15));
    script.execute(S14, Output::Discard(OUTGOING_JOB));
    assert!(script.sim.state.faxes.is_alive(OUTGOING_JOB));
    script.repair(ids::Part::Server(S15));
    assert!(!script.sim.state.faxes.is_alive(OUTGOING_JOB));
}
