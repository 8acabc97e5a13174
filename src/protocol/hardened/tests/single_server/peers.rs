//! Tests for the failure detector. When a peer's heartbeats stop, the tested server *probes* it
//! with a telephone call. A completed call means that the peer is up, and a dropped call that it is
//! dead.

use super::*;

/// The probe call to server 1.
const PROBE: Output = Output::Send {
    to: Node::Server(PEER_1),
    message: Message::Heartbeat { open_from: 0 },
    way: Medium::Pstn,
};

#[test]
fn peer_that_answers_only_probes_is_not_asked_for_a_line() {
    let mut node = TestServer::with_copies(1, Delivery::AtLeastOnce);
    let after_silence = node.step(Input::Elapsed(Timer::Silence(PEER_1)));
    assert!(after_silence.contains(&PROBE));
    node.step(Input::PeerCalled { peer: PEER_1, end: CallEnd::Complete });
    node.submit();
    let media: Vec<_> = node
        .finish_diagnosis(&[Part::Line])
        .iter()
        .filter_map(|output| match output {
            Output::Send { way, .. } => Some(*way),
            _ => None,
        })
        .collect();
    assert_eq!(media, [Medium::Lan], "a server without an idle line could not call server 1");
    let outputs = node.receive(1, Message::Heartbeat { open_from: 0 });
    assert!(outputs.contains(&Output::Reach { peer: PEER_1, way: Some(Medium::Lan) }));
}

/// A probe is blocked if no line is idle. Unless the probe is retried as soon as a line becomes
/// idle, a peer with a fast clock could keep that line busy with its own calls, and block the probe
/// forever.
#[test]
fn blocked_probe_is_retried_when_line_becomes_idle() {
    let mut node = TestServer::with_copies(2, Delivery::AtLeastOnce);
    let silence_timeout = Input::Elapsed(Timer::Silence(PEER_1));
    let line_idle = Input::Usable(Part::Line);
    let probe_ended = |end| Input::PeerCalled { peer: PEER_1, end };
    node.step(silence_timeout);
    node.step(probe_ended(CallEnd::Complete));
    assert_eq!(node.step(line_idle), []);
    assert!(node.step(silence_timeout).contains(&PROBE));
    node.step(probe_ended(CallEnd::NotDialled));
    assert_eq!(node.step(line_idle), [PROBE]);
    assert_eq!(node.step(line_idle), []);
    let declared_dead = Output::Reach { peer: PEER_1, way: None };
    assert!(node.step(probe_ended(CallEnd::Broken)).contains(&declared_dead));
}
