//! Tests of document transfers between servers, including concurrent transfers of one job.
//!
//! A `Help` transfer hands a job over to a helper (a peer that takes over the fax), and a `Mirror`
//! transfer gives a peer a second copy. The number that accompanies the purpose identifies the
//! transfer. The last argument of `transfer_ended` says whether the transfer completed. `hosts[0]`
//! to `hosts[2]` are the servers 14 to 16.

use super::*;
/// Returns a run at 300 s in which server 14 holds the complete document of `INCOMING_JOB`.
fn script_with_document(scenario: &Scenario) -> ScriptedRun<'_> {
    let mut script = ScriptedRun::new(scenario);
    script.receive_all_but(0);
    script.run_until(300);
    assert_eq!(script.holders(INCOMING_JOB), [S14]);
    script.inputs.clear();
    script
}

#[test]
fn mirroring_and_handover_run_concurrently() {
    let scenario = network(&["lan11.rate=100 kbit/s"]);
    let mut script = script_with_document(&scenario);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Mirror), Medium::Lan);
    script.send_document(S14, S16, INCOMING_JOB, (2, HandoverPurpose::Help), Medium::Lan);
    assert_eq!(script.sim.state.faxes.get(INCOMING_JOB).handovers().len(), 2);
    assert_eq!(
        script.take_inputs(),
        [(S15, arriving(S14, INCOMING_JOB, 1)), (S16, arriving(S14, INCOMING_JOB, 2)),]
    );
    script.run_until(400);
    let inputs = script.take_inputs();
    assert!(inputs.contains(&(S14, transfer_ended(S15, INCOMING_JOB, 1, true))));
    assert!(inputs.contains(&(S14, transfer_ended(S16, INCOMING_JOB, 2, true))));
    assert_eq!(script.stored_bytes(S15, INCOMING_JOB), script.stored_bytes(S14, INCOMING_JOB));
    let mirrored = TraceEvent::Mirrored { from: S14, to: S15, job: INCOMING_JOB };
    assert!(script.sim.state.observer.0.contains(&mirrored));
}

#[test]
fn aborting_one_transfer_leaves_the_other_running() {
    let scenario = network(&["lan11.rate=10 kbit/s"]);
    let mut script = script_with_document(&scenario);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Mirror), Medium::Lan);
    script.send_document(S14, S16, INCOMING_JOB, (2, HandoverPurpose::Help), Medium::Lan);
    script.inputs.clear();
    script.execute(S14, Output::Abort { job: INCOMING_JOB, to: S16 });
    assert_eq!(
        script.take_inputs(),
        [
            (S14, transfer_ended(S16, INCOMING_JOB, 2, false)),
            (S16, transfer_ended(S14, INCOMING_JOB, 2, false)),
        ]
    );
    assert_eq!(script.sim.state.servers[S16].station.disk.used().get(), 0);
    script.run_until(900);
    assert_eq!(script.holders(INCOMING_JOB), [S14, S15]);
}

#[test]
fn stored_copy_survives_an_aborted_newer_transfer() {
    let scenario = network(&["lan11.rate=10 kbit/s"]);
    let mut script = script_with_document(&scenario);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Mirror), Medium::Lan);
    script.run_until(900);
    let bytes = script.stored_bytes(S15, INCOMING_JOB);
    script.send_document(S14, S15, INCOMING_JOB, (2, HandoverPurpose::Help), Medium::Lan);
    assert_eq!(
        script.sim.state.servers[S15].station.disk.used().get(),
        2 * bytes,
        "both copies use space"
    );
    script.execute(S14, Output::Abort { job: INCOMING_JOB, to: S15 });
    assert_eq!(script.sim.state.servers[S15].station.disk.used().get(), bytes);
    assert_eq!(script.holders(INCOMING_JOB), [S14, S15]);
    script.send_document(S14, S15, INCOMING_JOB, (3, HandoverPurpose::Help), Medium::Lan);
    script.run_until(1_800);
    assert_eq!(
        script.sim.state.servers[S15].station.disk.used().get(),
        bytes,
        "the new copy replaces the old one"
    );
}

#[test]
fn stopped_server_refuses_a_transfer_immediately() {
    let scenario = network(&[]);
    let mut script = script_with_document(&scenario);
    script.fail(ids::Part::Server(S15));
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Pstn);
    assert_eq!(script.take_inputs(), [(S14, transfer_ended(S15, INCOMING_JOB, 1, false))]);
    assert!(script.sim.state.faxes.get(INCOMING_JOB).handovers().is_empty());
}

#[test]
fn crash_aborts_transfers_and_notifies_the_surviving_end() {
    let scenario = network(&["lan11.rate=10 kbit/s"]);
    let mut script = script_with_document(&scenario);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Lan);
    script.send_document(S14, S16, INCOMING_JOB, (2, HandoverPurpose::Mirror), Medium::Lan);
    script.inputs.clear();
    script.fail(ids::Part::Server(S15));
    assert_eq!(script.take_inputs(), [(S14, transfer_ended(S15, INCOMING_JOB, 1, false))]);
    script.fail(ids::Part::Server(S14));
    assert_eq!(script.take_inputs(), [(S16, transfer_ended(S14, INCOMING_JOB, 2, false))]);
}

#[test]
fn document_lost_in_a_disk_failure_is_not_sent() {
    let scenario = network(&[]);
    let mut script = script_with_document(&scenario);
    // Keep the job in memory after its only copy is lost.
    let _reference = script.sim.state.faxes.reference(INCOMING_JOB);
    script.fail(ids::Part::Disk(S14));
    script.inputs.clear();
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Lan);
    assert_eq!(script.take_inputs(), [(S14, transfer_ended(S15, INCOMING_JOB, 1, false))]);
}

#[test]
fn oversized_document_is_refused_and_others_wait_for_space() {
    let scenario = network(&[
        "server15.disk=16 KiB",
        "server15.low-water=1 KiB",
        "server16.disk=64 KiB",
        "server16.low-water=1 KiB",
    ]);
    let mut script = script_with_document(&scenario);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Lan);
    assert_eq!(script.take_inputs(), [(S14, transfer_ended(S15, INCOMING_JOB, 1, false))]);
    // Reserve 16 KiB on server 16, so that the document fits its disk but not its free space.
    script.reserve(S16, S15, OUTGOING_JOB, RequestTopic::Trouble(Part::Disk), 1 << 14);
    script.inputs.clear();
    script.send_document(S14, S16, INCOMING_JOB, (2, HandoverPurpose::Help), Medium::Lan);
    script.run_until(400);
    assert_eq!(script.take_inputs(), [], "the document waits for space");
    script.execute(S16, Output::Free { asker: S15, job: OUTGOING_JOB });
    script.run_until(500);
    assert_eq!(script.holders(INCOMING_JOB), [S14, S16]);
}

#[test]
fn job_is_lost_with_its_last_copy() {
    let scenario = network(&[]);
    let mut script = script_with_document(&scenario);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Mirror), Medium::Lan);
    script.run_until(400);
    script.fail(ids::Part::Disk(S14));
    assert!(!script.sim.state.faxes.get(INCOMING_JOB).has_no_copy(), "the second copy is complete");
    script.fail(ids::Part::Disk(S15));
    let is_settled_as_lost = script.sim.state.observer.0.iter().any(|event| {
        matches!(event, TraceEvent::Settled(settlement) if settlement.job == INCOMING_JOB
            && settlement.outcome == Some(crate::simulation::Outcome::Lost))
    });
    assert!(is_settled_as_lost);
}

#[test]
fn handover_call_drops_when_the_helper_fails() {
    let scenario = network(&[]);
    let mut script = script_with_document(&scenario);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Pstn);
    script.run_until(330);
    assert_eq!(script.take_inputs(), [(S15, arriving(S14, INCOMING_JOB, 1))]);
    assert_eq!(script.sim.state.servers[S15].lines.busy(), 1);
    script.fail(ids::Part::Modem(S15));
    let inputs = script.take_inputs();
    assert!(inputs.contains(&(S14, transfer_ended(S15, INCOMING_JOB, 1, false))), "{inputs:?}");
    assert!(inputs.contains(&(S15, transfer_ended(S14, INCOMING_JOB, 1, false))), "{inputs:?}");
    assert_eq!(script.sim.state.servers[S15].station.disk.used().get(), 0);
}

#[test]
fn peer_document_is_admitted_before_a_client_submission() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    // Size the disk of server 16 to hold just one submitted document. A second client submits
    // `JobId(3)` to that server at 400 s.
    let capacity_kib = script.stored_bytes(S14, OUTGOING_JOB) / 1024 + 1;
    let second_client_toml = "[clients.pc53]\nlan = \"lan12\"\nserver = \"server16\"\n\
                    [[traffic]]\nfrom = \"pc53\"\nto = \"fax57\"\ndocuments = \"letter\"\nat = \"400 s\"";
    let disk_override = format!("server16.disk={capacity_kib} KiB");
    let scenario = network_with(&[&disk_override, "server16.low-water=1 KiB"], second_client_toml);
    let mut script = script_with_document(&scenario);
    // Reserve 16 KiB, which keeps the submission out.
    script.reserve(S16, S15, OUTGOING_JOB, RequestTopic::Trouble(Part::Disk), 1 << 14);
    script.run_until(410);
    assert_eq!(script.stored_bytes(S16, JobId(3)), 0, "the submission does not fit");
    // Reserve most of the remaining space, which keeps the handover out too.
    script.reserve(
        S16,
        S14,
        OUTGOING_JOB,
        RequestTopic::Trouble(Part::Disk),
        (capacity_kib - 40) << 10,
    );
    script.send_document(S14, S16, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Lan);
    assert_eq!(script.stored_bytes(S16, INCOMING_JOB), 0, "the handover does not fit");
    script.execute(S16, Output::Free { asker: S15, job: OUTGOING_JOB });
    script.execute(S16, Output::Free { asker: S14, job: OUTGOING_JOB });
    script.run_until(500);
    assert_eq!(script.holders(INCOMING_JOB), [S14, S16]);
    assert_eq!(script.stored_bytes(S16, JobId(3)), 0, "the handover took the freed space");
}

/// An ideal pool (one dispatcher for all servers) moves documents between disks. After a move, the
/// source server must not keep the job in memory ("alive").
#[test]
fn moved_job_is_removed_with_its_last_copy() {
    let scenario = network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    script.execute(S14, Output::Accept(OUTGOING_JOB));
    script.sim.core_mut().move_document(OUTGOING_JOB, S14);
    script.run_follow_ups();
    assert_eq!(script.holders(OUTGOING_JOB), [S15]);
    script.execute(S15, Output::Discard(OUTGOING_JOB));
    assert!(!script.sim.state.faxes.is_alive(OUTGOING_JOB));
}
