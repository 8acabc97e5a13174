//! Tests of lost, duplicated and delayed LAN messages, slow disks and fast clocks.
//!
//! A `Help` transfer hands a job over to a peer. The number that accompanies it identifies the
//! transfer, and the last argument of `transfer_ended` says whether the transfer completed.

use super::*;
use crate::scenario::MessageFault;

/// Returns the test network with a disturbance from 30 s to 50 s. `disturbance` holds its other
/// TOML keys; by default it loses messages.
fn disturbed_network(disturbance: &str) -> Scenario {
    network_with(&[], &format!("[[disturbances]]\nat = \"30 s\"\nfor = \"20 s\"\n{disturbance}"))
}

/// Sends a control message from server 14 to `to`. The tests use `round` only to tell the messages
/// apart.
fn send_message(script: &mut ScriptedRun, to: ServerId, round: HandoverId) {
    let message = Message::ReceptionComplete { job: OUTGOING_JOB, round };
    script.execute(S14, Output::Send { to: Node::Server(to), message, way: Medium::Lan });
}

/// Returns the input with which `to` receives the message that [`send_message`] sent.
fn received_by(to: ServerId, round: HandoverId) -> (ServerId, Input) {
    let message = Message::ReceptionComplete { job: OUTGOING_JOB, round };
    (to, Input::Received { from: Node::Server(S14), message })
}

/// Returns a run advanced to `seconds`, with the inputs so far discarded.
fn script_at(scenario: &Scenario, seconds: u64) -> ScriptedRun<'_> {
    let mut script = ScriptedRun::new(scenario);
    script.run_until(seconds);
    script.take_inputs();
    script
}

#[test]
fn message_loss_affects_one_direction_only() {
    let scenario = disturbed_network("from = \"server14\"\nto = [\"server15\"]");
    let mut script = script_at(&scenario, 35);
    send_message(&mut script, S15, 1);
    send_message(&mut script, S16, 1);
    let message = Message::ReceptionComplete { job: OUTGOING_JOB, round: 2 };
    script.execute(S15, Output::Send { to: Node::Server(S14), message, way: Medium::Lan });
    script.run_until(60);
    let reply = (S14, Input::Received { from: Node::Server(S15), message });
    let mut inputs = script.take_inputs();
    inputs.sort_by_key(|&(server, _)| server);
    assert_eq!(inputs, [reply, received_by(S16, 1)]);
    send_message(&mut script, S15, 3);
    script.run_until(61);
    assert_eq!(script.take_inputs(), [received_by(S15, 3)], "the disturbance has ended");
    let is_loss = |event: &&TraceEvent| {
        matches!(event, TraceEvent::Disturbed { effect: MessageFault::Lost, .. })
    };
    assert_eq!(script.sim.state.observer.0.iter().filter(is_loss).count(), 1);
    // The scenario's only disturbance has affected one message.
    assert_eq!(script.sim.disturbed(), [1]);
}

#[test]
fn disturbance_stops_at_its_message_limit() {
    let scenario = disturbed_network("messages = 2");
    let mut script = script_at(&scenario, 35);
    for round in 1..5 {
        send_message(&mut script, S15, round);
    }
    script.run_until(60);
    assert_eq!(script.take_inputs(), [received_by(S15, 3), received_by(S15, 4)]);
}

#[test]
fn duplicated_message_arrives_again_later() {
    let scenario = disturbed_network("effect = \"duplicated\"\nby = \"1 h\"\nmessages = 1");
    let mut script = script_at(&scenario, 35);
    send_message(&mut script, S15, 1);
    script.run_until(60);
    assert_eq!(script.take_inputs(), [received_by(S15, 1)]);
    script.fail(ids::Part::Server(S14));
    script.run_until(3_700);
    assert!(
        script.take_inputs().contains(&received_by(S15, 1)),
        "the duplicate arrives although its sender is down"
    );
}

#[test]
fn delayed_message_is_overtaken() {
    let scenario = disturbed_network("effect = \"late\"\nby = \"2 s\"\nmessages = 1");
    let mut script = script_at(&scenario, 35);
    send_message(&mut script, S15, 1);
    send_message(&mut script, S15, 2);
    script.run_until(60);
    assert_eq!(script.take_inputs(), [received_by(S15, 2), received_by(S15, 1)]);
}

#[test]
fn message_loss_aborts_a_document_transfer() {
    let scenario = network_with(
        &["lan11.rate=100 kbit/s"],
        "[[disturbances]]\nat = \"300 s\"\nfor = \"1 h\"\nto = \"server15\"",
    );
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(0);
    script.run_until(300);
    script.take_inputs();
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Lan);
    script.run_until(600);
    let inputs = script.take_inputs();
    assert!(inputs.contains(&(S14, transfer_ended(S15, INCOMING_JOB, 1, false))), "{inputs:?}");
    assert!(inputs.contains(&(S15, transfer_ended(S14, INCOMING_JOB, 1, false))), "{inputs:?}");
    assert_eq!(script.holders(INCOMING_JOB), [S14]);
    // Nothing remains on the disk of server 15.
    assert_eq!(script.sim.state.servers[S15].station.disk.used().get(), 0);
}

#[test]
fn lost_heartbeat_does_not_block_the_next() {
    let scenario = disturbed_network("to = \"server15\"");
    let mut script = script_at(&scenario, 35);
    let message = Message::Heartbeat { open_from: 0 };
    let heartbeat = || Output::Send { to: Node::Server(S15), message, way: Medium::Lan };
    script.execute(S14, heartbeat());
    script.run_until(55);
    assert_eq!(script.take_inputs(), []);
    script.execute(S14, heartbeat());
    script.run_until(56);
    let received = Input::Received { from: Node::Server(S14), message };
    assert_eq!(script.take_inputs(), [(S15, received)]);
}

#[test]
fn slow_disk_delays_transfer_completion() {
    let scenario = network_with(&["server15.disk-rate=1 kbit/s"], "");
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(0);
    script.run_until(300);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Lan);
    let bytes = script.stored_bytes(S14, INCOMING_JOB);
    // The disk writes 1 kbit/s, which is 125 bytes per second.
    script.run_until(300 + bytes / 125);
    assert_eq!(script.holders(INCOMING_JOB), [S14], "{bytes} bytes at 125 per second");
    script.run_until(300 + bytes / 125 + 2);
    assert_eq!(script.holders(INCOMING_JOB), [S14, S15]);
}

#[test]
fn transfer_can_be_aborted_while_being_written() {
    let scenario = network_with(&["server15.disk-rate=1 kbit/s"], "");
    let mut script = ScriptedRun::new(&scenario);
    script.receive_all_but(0);
    script.run_until(300);
    script.send_document(S14, S15, INCOMING_JOB, (1, HandoverPurpose::Help), Medium::Lan);
    script.run_until(310);
    script.execute(S14, Output::Abort { job: INCOMING_JOB, to: S15 });
    script.send_document(S14, S15, INCOMING_JOB, (2, HandoverPurpose::Help), Medium::Lan);
    script.run_until(20_000);
    let inputs = script.take_inputs();
    assert!(inputs.contains(&(S14, transfer_ended(S15, INCOMING_JOB, 1, false))), "{inputs:?}");
    assert!(inputs.contains(&(S14, transfer_ended(S15, INCOMING_JOB, 2, true))), "{inputs:?}");
}

#[test]
fn fast_clock_shortens_timers() {
    // The clock of server 15 runs four times too fast, so its 100 s timer expires after 25 s.
    let scenario = network_with(&["server15.clock=4"], "");
    let mut script = script_at(&scenario, 20);
    let timer = Timer::Redial(OUTGOING_JOB);
    let span = Span::from_secs(100);
    for server in [S14, S15] {
        script.execute(server, Output::Arm { timer, span });
    }
    let elapsed = |server| (server, Input::Elapsed(timer));
    script.run_until(45);
    assert_eq!(script.take_inputs(), [elapsed(S15)]);
    script.run_until(120);
    assert_eq!(script.take_inputs(), [elapsed(S14)]);
}
