//! Renames server IDs throughout a server's state, for symmetry reduction in the model checker. The
//! protocol itself does not use this module. With two copies there is no symmetry, so replicas are
//! left out.

use std::sync::Arc;

use super::Server;
use super::job::{DocumentLocation, InquiryStage, Job, SendPhase, Task};
use crate::base::ids::ServerId;

impl Server {
    /// Applies `map_id` to every server ID in the state. This server thereby gets the ID of
    /// `other`, so its fixed configuration (`setup`) is replaced by that of `other`.
    pub(super) fn rename_servers(&mut self, other: &Self, map_id: &impl Fn(ServerId) -> ServerId) {
        let rename = |id: &mut ServerId| *id = map_id(*id);
        self.setup = Arc::clone(&other.setup);
        self.jobs.iter_mut().for_each(|job| rename_in_job(job, &rename));
        self.peers.iter_mut().for_each(|peer| rename(&mut peer.id));
        self.peers.sort_unstable_by_key(|peer| peer.id);
        self.reservations.iter_mut().for_each(|reservation| rename(&mut reservation.requester));
        for notice in &mut self.takeover_notices {
            rename(&mut notice.former_owner);
            rename(&mut notice.term.server);
        }
    }
}

/// Applies `rename` to every server ID in the job. The inquiry's `unasked` list is skipped:
/// symmetry reduction is used only with a strategy that asks all peers at once, so that list is
/// empty.
fn rename_in_job(job: &mut Job, rename: &impl Fn(&mut ServerId)) {
    rename(&mut job.term.server);
    job.claimed_from.iter_mut().for_each(rename);
    let helper_link = match &mut job.task {
        Task::Send(outbound) => match &mut outbound.phase {
            SendPhase::HandingOver(handover) => Some(&mut handover.link),
            SendPhase::AtHelper(link) => Some(link),
            _ => None,
        },
        Task::Receive(inbound) => match &mut inbound.location {
            DocumentLocation::HandingOver(handover) => Some(&mut handover.link),
            DocumentLocation::AtHelper(link) => Some(link),
            DocumentLocation::Local => None,
        },
    };
    let links = [
        job.delegator.as_mut(),
        helper_link,
        job.spare_copy.as_mut(),
        job.unconfirmed_adoption.as_mut(),
    ];
    links.into_iter().flatten().for_each(|link| rename(&mut link.peer));
    if let Some(inquiry) = &mut job.inquiry {
        if let InquiryStage::RequestingLine(peer) = &mut inquiry.stage {
            rename(peer);
        }
        for peers in [&mut inquiry.late, &mut inquiry.awaited] {
            peers.iter_mut().for_each(rename);
            peers.sort_unstable();
        }
        inquiry.offers.iter_mut().for_each(|offer| rename(&mut offer.helper));
    }
}
