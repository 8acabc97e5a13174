//! Invariant: no accepted job is lost while fewer disks have failed than the job has copies. The
//! disk of a permanently crashed server counts as failed. An abandoned job does not count as lost
//! while its result is in transit to the client.

use super::ObservedRun;
use crate::ids::ServerId;
use crate::simulation::JobFacts;
use crate::units::{Octets, Span};

/// Reports a job whose final outcome is "lost". The simulation removes such a job from its job
/// list, so `find_violation` cannot see it.
pub(super) fn find_settled_loss(run: &ObservedRun<'_>) -> Option<String> {
    let job = run.observer().lost.filter(|_| !is_loss_allowed(run))?;
    Some(format!("job {} was lost", job.0))
}

/// Reports an accepted job that has no outcome yet, but of which no copy remains.
#[inline]
pub(super) fn find_violation(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> Option<String> {
    let is_gone = job.accepted && job.outcome.is_none() && has_no_copy(run, job);
    (is_gone && !is_loss_allowed(run) && !run.is_result_in_transit(job.id))
        .then(|| format!("job {} was accepted, but no server has it", job.id.0))
}

/// Returns whether no copy of the job remains: no server stores it, apart from permanently crashed
/// ones, and it is not in transit between servers.
pub(in crate::verify::fuzz) fn has_no_copy(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> bool {
    job.whole_at.iter().all(|&server| run.is_gone_for_good(server)) && !job.moves
}

/// Returns the number of disks that have failed or belong to permanently crashed servers.
pub(in crate::verify::fuzz) fn lost_disk_count(run: &ObservedRun<'_>) -> u32 {
    let dead_server_count =
        run.server_ids().filter(|&server| run.is_gone_for_good(server)).count() as u32;
    run.observer().storages_failed + dead_server_count
}

/// Returns whether enough disks have been lost that losing a job is allowed. One disk is enough
/// once any job has been accepted with a single copy.
pub(super) fn is_loss_allowed(run: &ObservedRun<'_>) -> bool {
    let observer = run.observer();
    lost_disk_count(run) >= if observer.has_single_copies { 1 } else { observer.copies }
}

/// Reports an accepted job that the loss of one failure domain would destroy, although nothing has
/// kept a peer outside the domains of its holders from storing a copy.
#[inline]
pub(super) fn find_copies_in_one_domain(
    run: &ObservedRun<'_>,
    job: &JobFacts<'_>,
) -> Option<String> {
    let observer = run.observer();
    let is_open = job.accepted && job.outcome.is_none();
    if !observer.guarantees.spans_domains || observer.ledger.is_disrupted() || !is_open {
        return None;
    }
    let holds_all = |domain: &Vec<ServerId>| job.whole_at.iter().all(|it| domain.contains(it));
    let index = observer.domains.iter().position(holds_all)?;
    let is_apart = |peer: &ServerId| {
        let shares = |it: &Vec<ServerId>| {
            it.contains(peer) && job.whole_at.iter().any(|holder| it.contains(holder))
        };
        !observer.domains.iter().any(shares)
    };
    // A disk with this margin has had space since the job arrived.
    let backlog: Octets = run.jobs().map(|it| run.bitmap_size(it.id)).sum();
    let could_store = |peer: &ServerId| {
        run.has_spare_space(
            *peer,
            backlog + backlog + Octets::new(run.scenario().servers[peer.index()].storage.get() / 2),
        ) && job
            .whole_at
            .iter()
            .all(|&it| run.peers_of(it).contains(peer) && run.are_connected(run.now(), it, *peer))
    };
    // A peer that takes long to check its disk may miss the owner's timeout.
    let is_prompt =
        |peer: &ServerId| run.scenario().servers[peer.index()].diagnosis_time < Span::from_secs(1);
    let peers = (0..run.scenario().servers.len()).map(ServerId::from);
    let peer = peers.filter(is_apart).filter(is_prompt).find(could_store)?;
    let (domain, peer) = (&run.scenario().failure_domains()[index].name, run.name_of(peer));
    Some(format!("job {} is stored only in {domain}, although {peer} had space", job.id.0))
}
