//! Invariant: no accepted job is lost while fewer of its copies are destroyed than it had. The
//! disk of a permanently crashed server counts as failed. An abandoned job does not count as lost
//! while its result is in transit to the client.

use std::cell::LazyCell;

use super::ObservedRun;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::simulation::JobFacts;
use crate::verify::exemptions::{Exemption, ExemptionUses};

/// Reports one of the `lost_jobs`, whose final outcome is "lost". The simulation removes such a job from
/// its job list, so `find_violation` cannot see it.
pub(super) fn find_settled_loss(
    run: &ObservedRun<'_>,
    lost_jobs: &[JobId],
    uses: &mut ExemptionUses,
) -> Option<String> {
    let job = lost_jobs.iter().find(|&&job| !uses.excuse(job, loss_exemption(run, job)))?;
    Some(format!("job {} was lost", job.0))
}

/// Reports an accepted job that has no outcome yet, but of which no copy remains.
#[inline]
pub(super) fn find_violation(
    run: &ObservedRun<'_>,
    job: &JobFacts<'_>,
    uses: &mut ExemptionUses,
) -> Option<String> {
    let is_gone = job.accepted && job.outcome.is_none() && has_no_copy(run, job);
    (is_gone
        && !run.is_result_in_transit(job.id)
        && !uses.excuse(job.id, loss_exemption(run, job.id)))
    .then(|| format!("job {} was accepted, but no server has it", job.id.0))
}

/// Returns whether only a result in transit keeps `job` from being a violation.
pub(super) fn depends_on_result(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> bool {
    job.accepted
        && job.outcome.is_none()
        && has_no_copy(run, job)
        && loss_exemption(run, job.id).is_none()
}

/// Returns whether no copy of the job remains: no server stores it, apart from permanently crashed
/// ones, and it is not in transit between servers.
pub(in crate::verify::fuzz) fn has_no_copy(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> bool {
    job.whole_at.iter().all(|&server| run.is_gone_for_good(server)) && !job.moves
}

/// Returns the number of copies of `job` that were lost with a disk or a permanently crashed server.
pub(in crate::verify::fuzz) fn lost_copy_count(run: &ObservedRun<'_>, job: JobId) -> u32 {
    let observer = run.observer();
    let holders = observer.ledger.holders(job).iter();
    let dead_holders = holders.filter(|&&server| run.is_gone_for_good(server)).count() as u32;
    observer.evidence.lost_copies.get(&job).copied().unwrap_or(0) + dead_holders
}

pub(super) fn loss_exemption(run: &ObservedRun<'_>, job: JobId) -> Option<Exemption> {
    let observer = run.observer();
    let copies = if observer.evidence.single_copies.contains(&job) { 1 } else { observer.copies };
    (lost_copy_count(run, job) >= copies).then_some(Exemption::LostCopies)
}

/// Reports an accepted job that the loss of one failure domain would destroy, although nothing has
/// kept a peer outside the domains of its holders from storing a copy.
#[inline]
pub(super) fn find_copies_in_one_domain(
    run: &ObservedRun<'_>,
    job: &JobFacts<'_>,
    uses: &mut ExemptionUses,
) -> Option<String> {
    let observer = run.observer();
    let is_open = job.accepted && job.outcome.is_none();
    if !observer.guarantees.spans_domains || !is_open {
        return None;
    }
    let holds_all = |domain: &Vec<ServerId>| job.whole_at.iter().all(|it| domain.contains(it));
    let index = observer.domains.iter().position(holds_all)?;
    if observer.ledger.is_disrupted(job.id) || observer.evidence.single_copies.contains(&job.id) {
        uses.excuse(job.id, Some(Exemption::DisruptedCopy));
        return None;
    }
    let is_apart = |peer: &ServerId| {
        let shares = |it: &Vec<ServerId>| {
            it.contains(peer) && job.whole_at.iter().any(|holder| it.contains(holder))
        };
        !observer.domains.iter().any(shares)
    };
    // A disk with this margin has had space since the job arrived.
    let backlog = LazyCell::new(|| run.jobs().map(|it| run.bitmap_size(it.id)).sum::<Bytes>());
    let could_store = |peer: &ServerId| {
        run.has_spare_space(
            *peer,
            *backlog + *backlog + Bytes::new(run.scenario().servers[peer.index()].disk.get() / 2),
        ) && job
            .whole_at
            .iter()
            .all(|&it| run.peers_of(it).contains(peer) && run.are_connected(run.now(), it, *peer))
    };
    let peers = (0..run.scenario().servers.len()).map(ServerId::from);
    // An idle standby stores no copies.
    let was_in_service =
        |peer: &ServerId| run.last_switchover(*peer) < Some(observer.evidence.arrival(job.id));
    let peer = peers.filter(was_in_service).filter(is_apart).filter(could_store).find(|&peer| {
        // A peer with a slow disk or an overloaded link may miss the owner's timeout.
        let is_slow = run.scenario().servers[peer.index()].diagnosis_time >= Span::from_secs(1);
        let was_unavailable = is_slow
            || observer.evidence.timeouts.contains(&job.id)
            || observer.evidence.was_unavailable_for(job.id, peer);
        !uses.excuse(job.id, was_unavailable.then_some(Exemption::DisruptedCopy))
    })?;
    let domain = &run.scenario().failure_domains[index].name;
    let peer = run.name_of(peer);
    Some(format!("job {} is stored only in {domain}, although {peer} had space", job.id.0))
}
