//! Tests of reservations: lines and disk space held for one job of a peer until they are used or
//! released.
//!
//! Server 15 (`hosts[1]`, with two lines by default) makes the reservations for server 14. The last
//! argument of `reserve` is the disk space in bytes. A spare line is idle and not reserved.

use super::*;
use crate::protocol::{CallEnd, DiagnosisResult};

/// Takes the recorded inputs, and returns the result of the first diagnosis (a server's check of
/// its resources) among them. In the result, `free.memory` is the free disk space.
fn take_diagnosis_result(script: &mut ScriptedRun) -> DiagnosisResult {
    let found = script.take_inputs().into_iter().find_map(|(_, input)| match input {
        Input::Diagnosed { findings, .. } => Some(findings),
        _ => None,
    });
    found.expect("a diagnosis has finished")
}

/// A request for help from a peer that has no idle line. It reserves an outbound line and disk
/// space. In contrast, `RequestTopic::LineUse` reserves a line for a call from the peer.
const LINE_SHORTAGE: RequestTopic = RequestTopic::Trouble(Part::Line);

#[test]
fn reserved_resources_are_unavailable_to_other_jobs() {
    let scenario =
        network(&["server15.lines=1", "server15.disk=1 MiB", "server15.low-water=1 KiB"]);
    let mut script = ScriptedRun::new(&scenario);
    script.reserve(S15, S14, OUTGOING_JOB, LINE_SHORTAGE, 700_000);
    let first = take_diagnosis_result(&mut script);
    assert!(first.unusable.is_empty());
    assert_eq!((first.free.lines, first.free.memory.get()), (1, 1 << 20));
    script.reserve(S15, S14, INCOMING_JOB, LINE_SHORTAGE, 700_000);
    let second = take_diagnosis_result(&mut script);
    assert_eq!(second.unusable, Parts::of(&[Part::Disk, Part::Line]));
    assert_eq!((second.free.lines, second.free.memory.get()), (0, (1 << 20) - 700_000));
    let diagnose = Output::Diagnose {
        parts: Parts::of(&[Part::Line]),
        subject: DiagnosisReason::Job(OUTGOING_JOB),
    };
    script.execute(S15, diagnose);
    script.run_until(20);
    assert!(
        take_diagnosis_result(&mut script).unusable.has(Part::Line),
        "the line is unavailable to local jobs too"
    );
    let is_reservation = |event: &&TraceEvent| matches!(event, TraceEvent::Reserved { .. });
    assert_eq!(script.sim.state.observer.0.iter().filter(is_reservation).count(), 1);
}

#[test]
fn reservation_is_all_or_nothing() {
    let scenario = network(&["server15.disk=1 MiB"]);
    let mut script = ScriptedRun::new(&scenario);
    script.reserve(S15, S14, OUTGOING_JOB, LINE_SHORTAGE, 2_000_000);
    assert_eq!(take_diagnosis_result(&mut script).unusable, Parts::of(&[Part::Disk]));
    assert_eq!(script.sim.state.servers[S15].lines.spare(), 2);
}

#[test]
fn new_reservation_replaces_the_previous_one() {
    let scenario =
        network(&["server15.lines=1", "server15.disk=1 MiB", "server15.low-water=1 KiB"]);
    let mut script = ScriptedRun::new(&scenario);
    for _ in 0..2 {
        script.reserve(S15, S14, OUTGOING_JOB, LINE_SHORTAGE, 700_000);
        assert!(take_diagnosis_result(&mut script).unusable.is_empty());
    }
    assert_eq!(script.sim.state.servers[S15].station.disk.free().get(), (1 << 20) - 700_000);
}

#[test]
fn release_frees_resources_and_notifies_the_protocol() {
    let scenario = network(&["server15.lines=1"]);
    let mut script = ScriptedRun::new(&scenario);
    script.reserve(S15, S14, OUTGOING_JOB, LINE_SHORTAGE, 700_000);
    script.inputs.clear();
    script.execute(S15, Output::Free { asker: S14, job: OUTGOING_JOB });
    assert_eq!(script.inputs, [(S15, Input::Usable(Part::Line))]);
    assert_eq!(script.sim.state.servers[S15].lines.spare(), 1);
    assert_eq!(script.sim.state.servers[S15].station.disk.free(), scenario.servers[1].disk);
    script.inputs.clear();
    script.execute(S15, Output::Free { asker: S14, job: OUTGOING_JOB });
    assert_eq!(script.inputs, [], "a second release has no effect");
}

#[test]
fn crash_ends_every_reservation() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.reserve(S15, S14, OUTGOING_JOB, LINE_SHORTAGE, 700_000);
    script.reserve(S15, S14, OUTGOING_JOB, RequestTopic::LineUse, 0);
    assert_eq!(script.sim.state.servers[S15].lines.spare(), 0);
    script.fail(ids::Part::Server(S15));
    assert_eq!(script.sim.state.servers[S15].lines.spare(), 2);
    assert_eq!(script.sim.state.servers[S15].station.disk.free(), scenario.servers[1].disk);
}

#[test]
fn disk_failure_ends_only_space_reservations() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.reserve(S15, S14, OUTGOING_JOB, LINE_SHORTAGE, 700_000);
    script.fail(ids::Part::Disk(S15));
    script.repair(ids::Part::Disk(S15));
    assert_eq!(script.sim.state.servers[S15].lines.spare(), 1);
    assert_eq!(script.sim.state.servers[S15].station.disk.free(), scenario.servers[1].disk);
}

#[test]
fn reserved_line_is_used_only_to_dial_its_job() {
    let scenario = network(&["server15.lines=1"]);
    let mut script = ScriptedRun::new(&scenario);
    script.reserve(S15, S14, OUTGOING_JOB, LINE_SHORTAGE, 0);
    script.inputs.clear();
    script.execute(S15, Output::Dial { job: INCOMING_JOB, to: FAX });
    let not_dialled = Input::CallEnded { job: INCOMING_JOB, end: CallEnd::NotDialled };
    assert_eq!(script.take_inputs(), [(S15, not_dialled)]);
    script.execute(S15, Output::Dial { job: OUTGOING_JOB, to: FAX });
    assert_eq!(script.take_inputs(), []);
    assert_eq!(
        (script.sim.state.servers[S15].lines.busy(), script.sim.state.servers[S15].lines.spare()),
        (1, 0)
    );
    assert!(script.sim.state.servers[S15].station.volatile.reservations.is_empty());
}

#[test]
fn handover_call_uses_its_reserved_line() {
    let scenario = network(&["server15.lines=1"]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(0);
    script.run_until(300);
    script.reserve(S15, S14, INCOMING_JOB, RequestTopic::LineUse, 0);
    assert_eq!(script.sim.state.servers[S15].lines.spare(), 0);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Pstn);
    assert_eq!(script.sim.state.servers[S15].lines.busy(), 1);
    script.inputs.clear();
    script.run_until(600);
    let inputs = script.take_inputs();
    assert_eq!(inputs[0], (S15, arriving(S14, INCOMING_JOB, 1)));
    assert_eq!(inputs[1], (S14, transfer_ended(S15, INCOMING_JOB, 1, true)));
    assert!(matches!(inputs[2], (S15, Input::Received { .. })));
    assert_eq!(script.holders(INCOMING_JOB), [S14, S15]);
}

#[test]
fn document_uses_its_reserved_space() {
    let scenario = network(&["server15.disk=600 KiB", "server15.low-water=1 KiB"]);
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(0);
    script.run_until(300);
    let bytes = script.stored_bytes(S14, INCOMING_JOB);
    script.reserve(S15, S14, INCOMING_JOB, LINE_SHORTAGE, bytes);
    // Reserve all but 2,000 bytes of the rest, so that the document fits only into its own
    // reservation.
    script.reserve(S15, S14, OUTGOING_JOB, LINE_SHORTAGE, 600 * 1024 - bytes - 2_000);
    script.send_document(S14, S16, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Lan);
    script.send_document(S14, S15, INCOMING_JOB, (2, HandoverPurpose::Help), Medium::Lan);
    script.run_until(320);
    assert_eq!(script.holders(INCOMING_JOB), [S14, S15, S16]);
    assert_eq!(script.sim.state.servers[S15].station.disk.free().get(), 2_000);
}
