//! Checks that an output names only servers and jobs that exist, and the right client and number.
//! The simulator and the model checker track a fax by its job, so they would otherwise count one that
//! went to the wrong place as delivered.

use crate::base::ids::{ClientId, FacsimileId, JobId};
use crate::protocol::{DiagnosisReason, Node, Output, Timer};

/// A job's addresses, as far as the driver knows them.
#[derive(Clone, Copy, Debug)]
pub(crate) enum JobAddresses {
    NeverExisted,
    /// The job has ended, and is no longer in memory.
    Forgotten,
    /// The client that sends or receives the fax, and the remote fax machine if it is outbound.
    Known(ClientId, Option<FacsimileId>),
}

/// Describes what is wrong with the addresses in `output`, if anything.
pub(crate) fn find_wrong_address(
    output: &Output,
    server_count: usize,
    addresses_of: impl FnOnce(JobId) -> JobAddresses,
) -> Option<&'static str> {
    let peer = match *output {
        Output::Send { to: Node::Facsimile(_), .. } => {
            return Some("a server sends a message to a remote fax machine");
        }
        Output::Send { to: Node::Client(_), message, .. }
            if message.is_custom() || message.job().is_none() =>
        {
            return Some("a server sends a client a message that is meant for servers");
        }
        Output::Send { to: Node::Server(peer), .. }
        | Output::Abort { to: peer, .. }
        | Output::Free { asker: peer, .. }
        | Output::Reach { peer, .. }
        | Output::Diagnose { subject: DiagnosisReason::Peer { asker: peer, .. }, .. }
        | Output::Reserve { subject: DiagnosisReason::Peer { asker: peer, .. }, .. }
        | Output::Arm { timer: Timer::Silence(peer), .. } => Some(peer),
        _ => None,
    };
    if peer.is_some_and(|peer| peer.index() >= server_count) {
        return Some("a server names a peer that does not exist");
    }
    // The job of a custom message or timer is only a label.
    if output.is_custom() {
        return None;
    }
    match (addresses_of(output.job()?), *output) {
        (JobAddresses::NeverExisted, _) => Some("a server names a job that does not exist"),
        (JobAddresses::Known(client, _), Output::Send { to: Node::Client(to), .. })
            if to != client =>
        {
            Some("a server sends a fax or its result to the wrong client")
        }
        (JobAddresses::Known(_, number), Output::Dial { to, .. }) if number != Some(to) => {
            Some("a server dials the wrong number for a fax")
        }
        _ => None,
    }
}
