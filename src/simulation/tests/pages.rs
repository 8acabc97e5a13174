//! Tests of the pages of an incoming call: storing them, or relaying them to a peer, before they
//! are confirmed to the caller; and resending them after a redial.
//!
//! The fax has three pages, and its caller redials after a minute. A `Help` transfer hands the fax
//! over to a peer, and pages can be relayed only during such a transfer.

use super::*;
use crate::protocol::CallEnd;

#[test]
fn stored_page_waits_for_confirmation() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    assert!(script.await_page());
    let bytes_before = script.stored_bytes(S14, INCOMING_JOB);
    script.execute(S14, Output::Store { job: INCOMING_JOB, confirm: false });
    assert!(script.stored_bytes(S14, INCOMING_JOB) > bytes_before);
    assert_eq!(script.holders(INCOMING_JOB), [S14], "every page is stored");
    assert!(
        !script.sim.state.faxes.get(INCOMING_JOB).accepted,
        "the last page is not confirmed yet"
    );
    let caller_kept_waiting = TraceEvent::Held { server: S14, job: INCOMING_JOB };
    assert!(script.sim.state.observer.0.contains(&caller_kept_waiting));
    script.execute(S14, Output::Confirm(INCOMING_JOB));
    assert!(script.sim.state.faxes.get(INCOMING_JOB).accepted);
    assert_eq!(script.holders(INCOMING_JOB), [S14]);
}

#[test]
fn redial_resends_only_unconfirmed_pages() {
    let scenario = network(&["facsimiles.fax57.resumes=true"]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    script.await_page();
    script.execute(S14, Output::Store { job: INCOMING_JOB, confirm: false });
    let bytes_before_redial = script.stored_bytes(S14, INCOMING_JOB);
    script.inputs.clear();
    script.execute(S14, Output::HangUp(INCOMING_JOB));
    assert_eq!(
        script.take_inputs(),
        [(S14, Input::CallEnded { job: INCOMING_JOB, end: CallEnd::Broken })]
    );
    let now_secs = script.sim.state.context.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
    script.run_until(now_secs + 70);
    assert!(matches!(script.take_inputs()[..], [(S14, Input::Ringing { .. })]));
    script.execute(S14, Output::Answer(INCOMING_JOB));
    assert!(script.await_page(), "the call resumes at the last page");
    script.execute(S14, Output::Store { job: INCOMING_JOB, confirm: true });
    assert_eq!(
        script.stored_bytes(S14, INCOMING_JOB),
        bytes_before_redial,
        "no byte is counted twice"
    );
    script.run_until(now_secs + 300);
    assert_eq!(
        script.take_inputs(),
        [(S14, Input::CallEnded { job: INCOMING_JOB, end: CallEnd::Complete })]
    );
    assert!(script.sim.state.faxes.get(INCOMING_JOB).accepted);
}

#[test]
fn redial_resends_all_pages_if_none_were_kept() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    script.execute(S14, Output::HangUp(INCOMING_JOB));
    script.execute(S14, Output::Discard(INCOMING_JOB));
    let now_secs = script.sim.state.context.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
    script.run_until(now_secs + 70);
    script.inputs.clear();
    script.execute(S14, Output::Answer(INCOMING_JOB));
    for is_last_page in [false, false, true] {
        assert_eq!(script.await_page(), is_last_page);
        script.execute(S14, Output::Store { job: INCOMING_JOB, confirm: true });
    }
    assert_eq!(script.holders(INCOMING_JOB), [S14]);
}

#[test]
fn page_relayed_over_the_lan_waits_for_explicit_confirmation() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    script.await_page();
    let stored_locally = script.stored_bytes(S14, INCOMING_JOB);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Lan);
    script.inputs.clear();
    script.execute(S14, Output::Relay { job: INCOMING_JOB, confirm: false });
    let now_secs = script.sim.state.context.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
    script.run_until(now_secs + 5);
    let inputs = script.take_inputs();
    assert_eq!(inputs[0], (S14, Input::Relayed(INCOMING_JOB)));
    assert_eq!(inputs[1], (S14, transfer_ended(S15, INCOMING_JOB, 1, true)));
    assert!(matches!(inputs[2], (S15, Input::Received { .. })));
    assert_eq!(
        script.stored_bytes(S14, INCOMING_JOB),
        stored_locally,
        "a relayed page is not stored locally"
    );
    assert_eq!(script.holders(INCOMING_JOB), [S15]);
    assert!(!script.sim.state.faxes.get(INCOMING_JOB).accepted);
    script.execute(S14, Output::Confirm(INCOMING_JOB));
    assert!(script.sim.state.faxes.get(INCOMING_JOB).accepted);
}

#[test]
fn pages_are_relayed_in_a_handover_call() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(2);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Pstn);
    for last in [false, true] {
        assert_eq!(script.await_page(), last);
        script.inputs.clear();
        script.execute(S14, Output::Relay { job: INCOMING_JOB, confirm: false });
        let now_secs = script.sim.state.context.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
        script.run_until(now_secs + 50);
        assert!(script.take_inputs().contains(&(S14, Input::Relayed(INCOMING_JOB))), "{last}");
        script.execute(S14, Output::Confirm(INCOMING_JOB));
    }
    assert_eq!(script.holders(INCOMING_JOB), [S15]);
}

#[test]
fn page_stays_pending_when_its_relay_is_aborted() {
    let scenario = network(&["lan11.rate=10 kbit/s"]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    script.await_page();
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Lan);
    script.execute(S14, Output::Relay { job: INCOMING_JOB, confirm: false });
    script.fail(ids::Part::Server(S15));
    assert!(script.take_inputs().contains(&(S14, transfer_ended(S15, INCOMING_JOB, 1, false))));
    script.execute(S14, Output::Store { job: INCOMING_JOB, confirm: true });
    assert_eq!(script.holders(INCOMING_JOB), [S14]);
}

#[test]
fn document_size_in_a_diagnosis_counts_the_pending_page_once() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    script.await_page();
    // A diagnosis is the server's check of its resources, and also reports the document's size. Run
    // one before the last page is stored, and one after.
    let parts = Parts::of(&[Part::Disk]);
    let mut sizes = Vec::new();
    for _ in 0..2 {
        script.inputs.clear();
        script
            .execute(S14, Output::Diagnose { parts, subject: DiagnosisReason::Job(INCOMING_JOB) });
        let now_secs = script.sim.state.context.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
        script.run_until(now_secs + 1);
        sizes.extend(script.take_inputs().iter().filter_map(|(_, input)| match input {
            Input::Diagnosed { findings, .. } => Some(findings.size.get()),
            _ => None,
        }));
        script.execute(S14, Output::Store { job: INCOMING_JOB, confirm: false });
    }
    assert_eq!(sizes, [script.stored_bytes(S14, INCOMING_JOB); 2]);
}
