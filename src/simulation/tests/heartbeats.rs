//! Tests of heartbeats: LAN messages that never pile up, and PSTN calls whose result reveals the
//! peer's state.

use super::*;
use crate::protocol::CallEnd;

fn heartbeat_to(to: ServerId, medium: Medium) -> Output {
    Output::Send { to: Node::Server(to), message: Message::Heartbeat { open_from: 0 }, way: medium }
}

fn heartbeat_count(script: &ScriptedRun) -> usize {
    let events = script.sim.state.observer.0.iter();
    events.filter(|event| matches!(event, TraceEvent::Heartbeat { .. })).count()
}

/// Returns the input that server 15 gets when a heartbeat from server 14 arrives.
fn heartbeat_received() -> (ServerId, Input) {
    (S15, Input::Received { from: Node::Server(S14), message: Message::Heartbeat { open_from: 0 } })
}

/// Returns a network whose traffic starts only long after the tests end. It also has a message
/// disturbance far in the future, only because that makes the simulator deliver each heartbeat
/// individually instead of in batches.
fn idle_network(overrides: &[&str]) -> Scenario {
    let no_traffic = ["traffic.traffic1.at=20 h", "traffic.traffic2.at=20 h"];
    let disturbance = "[[disturbances]]\nat = \"20 h\"\nfor = \"1 s\"\neffect = \"lost\"";
    network_with(&[&no_traffic[..], overrides].concat(), disturbance)
}

#[test]
fn heartbeat_is_not_traced_or_hashed_as_an_ordinary_message() {
    let scenario = idle_network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    let heartbeats_before = heartbeat_count(&script);
    let digest_before =
        script.sim.state.context.digest.get(crate::base::engine::DigestLevel::Messages);
    script.execute(S14, heartbeat_to(S15, Medium::Lan));
    script.run_until(21);
    assert_eq!(script.take_inputs(), [heartbeat_received()]);
    assert_eq!(heartbeat_count(&script), heartbeats_before + 1);
    assert_eq!(
        script.sim.state.context.digest.get(crate::base::engine::DigestLevel::Messages),
        digest_before
    );
    let is_departure = |event: &&TraceEvent| matches!(event, TraceEvent::Departure(_));
    assert_eq!(script.sim.state.observer.0.iter().filter(is_departure).count(), 0);
}

#[test]
fn heartbeats_do_not_pile_up_while_the_lan_is_down() {
    let scenario = idle_network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    script.fail(ids::Part::Lan(crate::base::ids::LanId(0)));
    for _ in 0..10 {
        script.execute(S14, heartbeat_to(S15, Medium::Lan));
    }
    // Only one heartbeat is waiting for the LAN.
    assert_eq!(script.sim.state.lans.sessions().iter().count(), 1);
    script.repair(ids::Part::Lan(crate::base::ids::LanId(0)));
    script.run_until(30);
    assert_eq!(script.take_inputs(), [heartbeat_received()]);
    script.execute(S14, heartbeat_to(S15, Medium::Lan));
    script.run_until(40);
    assert_eq!(script.take_inputs(), [heartbeat_received()]);
}

#[test]
fn delayed_heartbeat_neither_blocks_others_nor_lets_them_pile_up() {
    let delay_one_message = "[[disturbances]]\nat = \"30 s\"\nfor = \"20 s\"\neffect = \"late\"\nby = \"10 s\"\nmessages = 1";
    let no_traffic = ["traffic.traffic1.at=20 h", "traffic.traffic2.at=20 h"];
    let scenario = network_with(&no_traffic, delay_one_message);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(35);
    script.inputs.clear();
    script.execute(S14, heartbeat_to(S15, Medium::Lan));
    script.run_until(36);
    assert_eq!(script.take_inputs(), []);
    script.execute(S14, heartbeat_to(S15, Medium::Lan));
    script.run_until(37);
    assert_eq!(script.take_inputs(), [heartbeat_received()]);
    // The delayed heartbeat arrives while another is waiting for the LAN to be repaired.
    script.fail(ids::Part::Lan(crate::base::ids::LanId(0)));
    script.execute(S14, heartbeat_to(S15, Medium::Lan));
    script.run_until(50);
    assert_eq!(script.take_inputs(), [heartbeat_received()]);
    script.execute(S14, heartbeat_to(S15, Medium::Lan));
    // The waiting heartbeat is still the only one: the latest was not queued behind it.
    assert_eq!(script.sim.state.lans.sessions().iter().count(), 1);
}

#[test]
fn crash_discards_the_pending_heartbeat() {
    let scenario = idle_network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    script.fail(ids::Part::Lan(crate::base::ids::LanId(0)));
    script.execute(S14, heartbeat_to(S15, Medium::Lan));
    script.fail(ids::Part::Server(S14));
    script.repair(ids::Part::Server(S14));
    script.repair(ids::Part::Lan(crate::base::ids::LanId(0)));
    script.inputs.clear();
    script.execute(S14, heartbeat_to(S15, Medium::Lan));
    script.run_until(30);
    assert_eq!(script.take_inputs(), [heartbeat_received()]);
}

#[test]
fn queued_heartbeat_arrives_only_if_the_peer_is_up() {
    for (is_repaired, expected) in [(true, vec![heartbeat_received()]), (false, Vec::new())] {
        let scenario = idle_network(&[]);
        let mut script = ScriptedRun::new(&scenario);
        script.run_until(20);
        script.fail(ids::Part::Lan(crate::base::ids::LanId(0)));
        script.execute(S14, heartbeat_to(S15, Medium::Lan));
        script.fail(ids::Part::Server(S15));
        if is_repaired {
            script.repair(ids::Part::Server(S15));
        }
        script.inputs.clear();
        script.repair(ids::Part::Lan(crate::base::ids::LanId(0)));
        script.run_until(30);
        script.inputs.retain(|(_, input)| matches!(input, Input::Received { .. }));
        assert_eq!(script.take_inputs(), expected);
    }
}

/// Makes server 14 place a heartbeat call to server 15. Returns how the call ended, and its
/// duration in whole seconds. The simulation must be at second 20. A call that is not answered
/// lasts 4 s, the default call setup time.
fn heartbeat_call(script: &mut ScriptedRun) -> (CallEnd, u64) {
    let started_at = script.sim.state.context.now;
    script.inputs.clear();
    script.execute(S14, heartbeat_to(S15, Medium::Pstn));
    for second in 20..60 {
        let end = script.inputs.iter().find_map(|(to, input)| match *input {
            Input::PeerCalled { peer: S15, end } if *to == S14 => Some(end),
            _ => None,
        });
        if let Some(end) = end {
            return (
                end,
                script.sim.state.context.now.since(started_at).as_nanos() / 1_000_000_000,
            );
        }
        script.run_until(second);
    }
    panic!("the call did not end");
}

#[test]
fn running_peer_answers() {
    let scenario = idle_network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    assert_eq!(heartbeat_call(&mut script), (CallEnd::Complete, 14));
    assert!(
        !script.inputs.contains(&heartbeat_received()),
        "heartbeat messages are delivered only over the LAN"
    );
    // Both lines of both servers are idle again.
    assert_eq!(
        script.sim.state.servers[S14].lines.idle() + script.sim.state.servers[S15].lines.idle(),
        4
    );
}

#[test]
fn failed_peer_does_not_answer() {
    // Either the whole server fails, or only its fax modem.
    for part in [ids::Part::Server(S15), ids::Part::Modem(S15)] {
        let scenario = idle_network(&[]);
        let mut script = ScriptedRun::new(&scenario);
        script.run_until(20);
        script.fail(part);
        assert_eq!(heartbeat_call(&mut script), (CallEnd::Broken, 4), "{part:?}");
    }
}

#[test]
fn peer_without_an_idle_line_gives_a_busy_signal() {
    let scenario = idle_network(&["server15.lines=1"]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    // Occupy the only line of server 15, with an arbitrary call ID.
    script.sim.state.servers[S15].lines.seize(script.sim.state.context.now, 99);
    assert_eq!(heartbeat_call(&mut script), (CallEnd::Busy, 4));
}

#[test]
fn server_with_a_failed_modem_learns_at_once_that_it_cannot_dial() {
    let scenario = idle_network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    script.fail(ids::Part::Modem(S14));
    assert_eq!(heartbeat_call(&mut script), (CallEnd::NotDialled, 0));
}

#[test]
fn peer_crash_during_the_call_breaks_it() {
    let scenario = idle_network(&[]);
    let mut script = ScriptedRun::new(&scenario);
    script.run_until(20);
    script.execute(S14, heartbeat_to(S15, Medium::Pstn));
    script.run_until(30);
    script.inputs.clear();
    script.fail(ids::Part::Server(S15));
    let end = CallEnd::Broken;
    assert_eq!(script.take_inputs(), [(S14, Input::PeerCalled { peer: S15, end })]);
}
