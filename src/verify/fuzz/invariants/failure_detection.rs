//! Invariant: no server declares a peer dead if a call to that peer would be answered or get a busy
//! signal.

use super::ObservedRun;

pub(super) fn find_violation(run: &ObservedRun<'_>) -> Option<String> {
    // `buried` holds the first server that declared a live peer dead, and that peer.
    let (server, peer) = run.observer().buried?;
    Some(format!("{} declared {} dead while it was up", run.name_of(server), run.name_of(peer)))
}
