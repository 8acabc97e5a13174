//! Summarises what decides the future of a run, so that two runs of one site with the same traffic
//! can be seen to have the same future. Statistics of the past are left out.

use std::hash::{Hash, Hasher as _};
use std::mem::discriminant;

use super::faxes::jobs::Job;
use super::{Core, SimEvent};
use crate::engine::{Digest, DigestLevel, FingerprintHasher};
use crate::units::Time;

/// The state of a run in which everything works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct StateSummary {
    /// Only for comparisons within one process.
    pub(crate) fingerprint: u64,
    /// The arrival of the oldest fax that anything still refers to, or else the current time.
    pub(crate) oldest_arrival: Time,
    /// The level to which the backlog would have to return after a failure.
    pub(crate) normal_backlog: u64,
}

impl StateSummary {
    /// Returns `None` during an outage and the recovery from it.
    pub(super) fn of(run: &mut Core<'_, '_>) -> Option<Self> {
        let normal_backlog = run.service.normal_backlog(run.context.now)?;
        let mut hasher = FingerprintHasher::new();
        run.faxes.iter().for_each(|job| hash_job(job, &mut hasher));
        for site in run.servers.iter() {
            (site.station.held_node(), site.station.storage.used(), site.active_drains)
                .hash(&mut hasher);
            (&site.known_facsimiles, &site.unreachable_peers).hash(&mut hasher);
            // A restart shifts the phase of a server's heartbeats for good.
            run.context.assumptions.heartbeat.map(|_| site.incarnation).hash(&mut hasher);
        }
        run.telephony.hash_state(run.context.now, &mut hasher);
        let mut draws = Digest::default();
        run.step_state.used_streams().for_each(|stream| stream.fold_into(&mut draws));
        draws.get(DigestLevel::Draws).hash(&mut hasher);
        // The runs differ in their faults. A sum does not depend on the order of the events.
        let events = run
            .context
            .queue
            .pending()
            .filter(|(_, event)| !matches!(event, SimEvent::Fault { .. }));
        let events =
            events.map(|(at, event)| FingerprintHasher::fingerprint(&(at, discriminant(event))));
        events.fold(0, u64::wrapping_add).hash(&mut hasher);
        let oldest_arrival =
            run.faxes.iter().map(|job| job.arrived).min().unwrap_or(run.context.now);
        Some(Self { fingerprint: hasher.finish(), oldest_arrival, normal_backlog })
    }
}

/// The time account holds the job's whole history, to the nanosecond.
fn hash_job(job: &Job, hasher: &mut FingerprintHasher) {
    (job.id, job.outcome, &job.time_account, job.stored_at, job.accepted, job.has_result)
        .hash(hasher);
    (job.home, job.receiver, &job.holders[..], job.call.is_some(), job.handovers().len())
        .hash(hasher);
    (job.dials, job.redials_left, job.calls, job.pages_received, job.deliveries).hash(hasher);
}
