//! Tests of the pages of an incoming call: storing or relaying them before confirmation, and
//! resending them after a redial.

use super::*;
use crate::protocol::CallEnd;

#[test]
fn stored_page_waits_for_confirmation() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    assert!(script.await_page());
    let before = script.stored_octets(S14, RECEIVED);
    script.execute(S14, Output::Store { job: RECEIVED, confirm: false });
    assert!(script.stored_octets(S14, RECEIVED) > before);
    assert_eq!(script.holders(RECEIVED), [S14], "every page is stored");
    assert!(!script.sim.faxes.get(RECEIVED).accepted, "the last page is not confirmed yet");
    let held = TraceEvent::Held { server: S14, job: RECEIVED };
    assert!(script.sim.observer.0.contains(&held));
    script.execute(S14, Output::Confirm(RECEIVED));
    assert!(script.sim.faxes.get(RECEIVED).accepted);
    assert_eq!(script.holders(RECEIVED), [S14]);
}

#[test]
fn redial_resends_only_unconfirmed_pages() {
    let scenario = network(&["facsimiles.fax57.resumes=true"]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    script.await_page();
    script.execute(S14, Output::Store { job: RECEIVED, confirm: false });
    let octets = script.stored_octets(S14, RECEIVED);
    script.inputs.clear();
    script.execute(S14, Output::HangUp(RECEIVED));
    assert_eq!(
        script.take_inputs(),
        [(S14, Input::CallEnded { job: RECEIVED, end: CallEnd::Broken })]
    );
    let at = script.sim.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
    script.run_until(at + 70);
    assert!(matches!(script.take_inputs()[..], [(S14, Input::Ringing { .. })]));
    script.execute(S14, Output::Answer(RECEIVED));
    assert!(script.await_page(), "the call resumes at the last page");
    script.execute(S14, Output::Store { job: RECEIVED, confirm: true });
    assert_eq!(script.stored_octets(S14, RECEIVED), octets, "no octet is counted twice");
    script.run_until(at + 300);
    assert_eq!(
        script.take_inputs(),
        [(S14, Input::CallEnded { job: RECEIVED, end: CallEnd::Complete })]
    );
    assert!(script.sim.faxes.get(RECEIVED).accepted);
}

#[test]
fn redial_resends_all_pages_if_none_were_kept() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    script.execute(S14, Output::HangUp(RECEIVED));
    script.execute(S14, Output::Discard(RECEIVED));
    let at = script.sim.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
    script.run_until(at + 70);
    script.inputs.clear();
    script.execute(S14, Output::Answer(RECEIVED));
    for last in [false, false, true] {
        assert_eq!(script.await_page(), last);
        script.execute(S14, Output::Store { job: RECEIVED, confirm: true });
    }
    assert_eq!(script.holders(RECEIVED), [S14]);
}

#[test]
fn page_relayed_over_the_lan_waits_for_explicit_confirmation() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    script.await_page();
    let stored_locally = script.stored_octets(S14, RECEIVED);
    script.send_document(S14, S15, RECEIVED, (1, HandoverPurpose::Help), Medium::Lan);
    script.inputs.clear();
    script.execute(S14, Output::Relay { job: RECEIVED, confirm: false });
    let at = script.sim.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
    script.run_until(at + 5);
    let inputs = script.take_inputs();
    assert_eq!(inputs[0], (S14, Input::Relayed(RECEIVED)));
    assert_eq!(inputs[1], (S14, transfer_ended(S15, RECEIVED, 1, true)));
    assert!(matches!(inputs[2], (S15, Input::Received { .. })));
    assert_eq!(
        script.stored_octets(S14, RECEIVED),
        stored_locally,
        "a relayed page is not stored locally"
    );
    assert_eq!(script.holders(RECEIVED), [S15]);
    assert!(!script.sim.faxes.get(RECEIVED).accepted);
    script.execute(S14, Output::Confirm(RECEIVED));
    assert!(script.sim.faxes.get(RECEIVED).accepted);
}

#[test]
fn pages_are_relayed_in_a_handover_call() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(2);
    script.send_document(S14, S15, RECEIVED, (1, HandoverPurpose::Help), Medium::Pstn);
    for last in [false, true] {
        assert_eq!(script.await_page(), last);
        script.inputs.clear();
        script.execute(S14, Output::Relay { job: RECEIVED, confirm: false });
        let at = script.sim.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
        script.run_until(at + 50);
        assert!(script.take_inputs().contains(&(S14, Input::Relayed(RECEIVED))), "{last}");
        script.execute(S14, Output::Confirm(RECEIVED));
    }
    assert_eq!(script.holders(RECEIVED), [S15]);
}

#[test]
fn page_stays_pending_when_its_relay_is_aborted() {
    let scenario = network(&["lan11.rate=10 kbit/s"]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    script.await_page();
    script.send_document(S14, S15, RECEIVED, (1, HandoverPurpose::Help), Medium::Lan);
    script.execute(S14, Output::Relay { job: RECEIVED, confirm: false });
    script.fail(scenario::Part::Server(S15));
    assert!(script.take_inputs().contains(&(S14, transfer_ended(S15, RECEIVED, 1, false))));
    script.execute(S14, Output::Store { job: RECEIVED, confirm: true });
    assert_eq!(script.holders(RECEIVED), [S14]);
}

#[test]
fn diagnosed_size_counts_the_pending_page_once() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(1);
    script.await_page();
    let parts = Parts::of(&[Part::Storage]);
    let mut sizes = Vec::new();
    for _ in 0..2 {
        script.inputs.clear();
        script.execute(S14, Output::Diagnose { parts, subject: DiagnosisReason::Job(RECEIVED) });
        let at = script.sim.now.since(Time::ZERO).as_nanos() / 1_000_000_000;
        script.run_until(at + 1);
        sizes.extend(script.take_inputs().iter().filter_map(|(_, input)| match input {
            Input::Diagnosed { findings, .. } => Some(findings.size.get()),
            _ => None,
        }));
        script.execute(S14, Output::Store { job: RECEIVED, confirm: false });
    }
    assert_eq!(sizes, [script.stored_octets(S14, RECEIVED); 2]);
}
