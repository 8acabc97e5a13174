//! Applies a change in the [`Access`] to trunks and load balancers: drops the calls that have lost their
//! path, and lets waiting faxes use a new one.

use super::calls::{Call, CallKind, RemoteEnd};
use super::line_assignment::request_line_review;
use crate::base::ids::{Part, ServerId};
use crate::protocol::CallEnd;
use crate::simulation::Core;
use crate::simulation::connections::Connection as _;
use crate::simulation::faults::access::{Access, TrunkAccess};

/// Follows the failure or repair of `part`.
pub(crate) fn follow(run: &mut Core<'_, '_>, part: Part) {
    if matches!(part, Part::Trunk(_) | Part::Balancer(_))
        || part.is_network() && run.context.scenario.has_places()
    {
        apply(run);
    }
}

pub(crate) fn apply(run: &mut Core<'_, '_>) {
    let changes = run.telephony.trunks.update(run.detection.access());
    if changes.exist {
        for server in run.servers.ids() {
            run.servers[server].line_reviews.forget();
        }
        update_cut_off_servers(run);
    }
    for trunk in changes.regained {
        run.telephony.assign_channels_of(&mut run.context, trunk);
    }
    for call in
        run.telephony.calls.ids_where(|call| has_lost_path(run, run.detection.access(), call))
    {
        run.drop_call(call, CallEnd::Broken);
    }
    // Servers that have waited for channels may now dial blindly on their other trunks.
    for server in changes.deprived {
        if !run.telephony.trunks.tracks_channels(server) {
            request_line_review(&mut run.servers, &mut run.context, server);
            // A worker has no waiting faxes for a review to find, but must report its lines.
            if run.context.assumptions.has_queue {
                run.offer_idle_line(server);
            }
        }
    }
}

fn has_lost_path(run: &Core<'_, '_>, access: &Access<'_>, call: &Call) -> bool {
    // Such a call waits for its timeout, even if the failure is noticed meanwhile.
    if let RemoteEnd::Silent(trunk) = call.remote {
        return access
            .failed_hop(call.server, &access.scenario.trunks[trunk.index()].place)
            .is_some();
    }
    // A server that has not dialled yet cannot tell that its trunk is silent.
    let is_dialled = call.kind != CallKind::Held || !matches!(call.remote, RemoteEnd::Absent);
    for (server, grant) in call.server_ends().into_iter().zip(call.channels) {
        let (Some(server), Some(grant)) = (server, grant) else { continue };
        let trunk = access.trunk(server, grant.trunk());
        if trunk.blocking_part().is_some() || is_dialled && trunk != TrunkAccess::Open {
            return true;
        }
    }
    call.kind == CallKind::Incoming
        && access
            .cuts_balancer(call.server, run.telephony.numbers.dialled(run.faxes.get(call.job())))
            .is_some()
}

/// Recomputes `cut_off`: the servers whose trunks are all down while a peer can still call.
/// Servers that leave that list can dial again.
fn update_cut_off_servers(run: &mut Core<'_, '_>) {
    let trunks = &run.telephony.trunks;
    let servers = || (0..run.context.scenario.servers.len()).map(ServerId::from);
    let has_trunk_access = |server| trunks.cut_off_by(server).is_none();
    let has_peer_that_can_call = |server| {
        if run.servers.have_common_queue(&run.context) {
            servers().any(has_trunk_access)
        } else {
            run.context.assumptions.knows_peers
                && run.servers.peers_of(server).into_iter().any(has_trunk_access)
        }
    };
    let cut_off = servers()
        .filter(|&server| !has_trunk_access(server) && has_peer_that_can_call(server))
        .collect();
    for server in std::mem::replace(&mut run.telephony.trunks.cut_off, cut_off) {
        run.offer_all_idle_lines(server);
    }
}
