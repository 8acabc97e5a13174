//! Lists every field with a server's id, so that a search can swap two servers that differ in nothing else. No step uses
//! this.

use std::sync::Arc;

use super::Server;
use super::job::{Copy, Job, SendingPhase, Stage, Task, Whereabouts};
use crate::ids::ServerId;

impl Server {
    /// Becomes a copy of `other` in which `name` has renamed all servers.
    pub(super) fn rename_as(&mut self, other: &Self, name: &impl Fn(ServerId) -> ServerId) {
        let rename = |id: &mut ServerId| *id = name(*id);
        self.setup = Arc::clone(&other.setup);
        self.jobs.iter_mut().for_each(|job| of_job(job, &rename));
        self.peers.iter_mut().for_each(|peer| rename(&mut peer.id));
        self.peers.sort_unstable_by_key(|peer| peer.id);
        self.promises.iter_mut().for_each(|promise| rename(&mut promise.asker));
        for it in &mut self.adopted {
            rename(&mut it.former);
            rename(&mut it.term.server);
        }
    }
}

fn of_job(job: &mut Job, rename: &impl Fn(&mut ServerId)) {
    rename(&mut job.term.server);
    job.claimed_from.iter_mut().for_each(rename);
    let of_task = match &mut job.task {
        Task::Send(sending) => match &mut sending.phase {
            SendingPhase::Handing(hand_over) => Some(&mut hand_over.link),
            SendingPhase::With(link) => Some(link),
            _ => None,
        },
        Task::Receive(inbound) => match &mut inbound.place {
            Whereabouts::Handing(hand_over) => Some(&mut hand_over.link),
            Whereabouts::At(link) => Some(link),
            Whereabouts::Here => None,
        },
    };
    let of_copy = match &mut job.copy {
        Copy::Sending { link, .. } | Copy::At(link) => Some(link),
        Copy::None | Copy::Wanted(_) => None,
    };
    let of_former = job.former_copy.as_mut();
    let links = [job.delegator.as_mut(), job.replica_of.as_mut(), of_task, of_copy, of_former];
    links.into_iter().flatten().for_each(|link| rename(&mut link.peer));
    if let Some(inquiry) = &mut job.inquiry {
        if let Stage::AskingLine(peer) = &mut inquiry.stage {
            rename(peer);
        }
        for peers in [&mut inquiry.late, &mut inquiry.waiting] {
            peers.iter_mut().for_each(rename);
            peers.sort_unstable();
        }
        inquiry.offers.iter_mut().for_each(|offer| rename(&mut offer.helper));
    }
}
