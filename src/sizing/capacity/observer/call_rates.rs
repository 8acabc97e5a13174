//! Tells waits for a trunk's limit on new calls from waits for lines or channels. A fax's time
//! account does not, because it keeps the cause with which a wait began.

use std::collections::BTreeMap;

use crate::base::ids::{JobId, Part, TrunkId};
use crate::base::units::{Span, Time};
use crate::record::causes::{Cause, LatencyBreakdown};
use crate::record::events::{DialAttempt, DialOutcome};
use crate::scenario::Scenario;
use crate::simulation::Settlement;

/// A limit is to blame for a wait in which this fraction of the permitted calls started.
const SATURATION: f64 = 0.9;

/// A limit on the new calls of one server's working trunks together.
#[derive(Clone, Copy)]
struct Limit {
    /// The first of those trunks.
    trunk: TrunkId,
    calls: u32,
    period: Span,
}

/// The outgoing calls of the servers whose trunks all limit new calls.
pub(super) struct CallRates {
    /// By server.
    limits: Vec<Vec<Limit>>,
    /// By trunk, in ascending order.
    starts: Vec<Vec<Time>>,
    /// The faxes whose latest rejected call was over a limit.
    rejected: BTreeMap<JobId, TrunkId>,
}

impl CallRates {
    /// Returns `None` if no server is limited while `failed_parts` are down.
    pub(super) fn new(scenario: &Scenario, failed_parts: &[Part]) -> Option<Self> {
        let mut limits = vec![Vec::new(); scenario.servers.len()];
        for (server, limits) in limits.iter_mut().enumerate() {
            let mut trunks: Vec<_> = scenario.trunks_of(server.into()).collect();
            // The backlog of a server that loses all its trunks meets their limits after the repair.
            if trunks.iter().any(|&trunk| !failed_parts.contains(&Part::Trunk(trunk))) {
                trunks.retain(|&trunk| !failed_parts.contains(&Part::Trunk(trunk)));
            }
            let Some(&trunk) = trunks.first() else { continue };
            let keys = trunks.iter().map(|&trunk| scenario.call_limits(trunk));
            let per_second: Option<u32> = keys.clone().map(|keys| keys.max_calls_per_second).sum();
            let per_minute: Option<u32> = keys.map(|keys| keys.max_calls_per_minute).sum();
            for (calls, secs) in [(per_second, 1), (per_minute, 60)] {
                limits.extend(calls.map(|calls| Limit {
                    trunk,
                    calls,
                    period: Span::from_secs(secs),
                }));
            }
        }
        if limits.iter().all(Vec::is_empty) {
            return None;
        }
        Some(Self {
            limits,
            starts: vec![Vec::new(); scenario.trunks.len()],
            rejected: BTreeMap::new(),
        })
    }

    /// Records an outgoing call, and returns the trunk whose limit has rejected it, if any.
    #[inline(never)]
    pub(super) fn record_dial(&mut self, now: Time, dial: &DialAttempt) -> Option<TrunkId> {
        let limits = self.limits.get(dial.server.index())?;
        let trunk = limits.first()?.trunk;
        let starts = &mut self.starts[trunk.index()];
        match dial.finds {
            DialOutcome::NoLine => {}
            DialOutcome::NoChannel => {
                for limit in limits {
                    let oldest = starts.iter().nth_back(limit.calls as usize - 1);
                    if oldest.is_some_and(|&start| start + limit.period > now) {
                        self.rejected.insert(dial.job, trunk);
                        return Some(trunk);
                    }
                }
                self.rejected.remove(&dial.job);
            }
            _ => starts.push(now),
        }
        None
    }

    /// Returns the trunk whose limit held up an outgoing fax that seemed to lack a line or channel.
    pub(super) fn limiting_trunk(
        &self,
        now: Time,
        job: &Settlement,
        breakdown: &LatencyBreakdown,
    ) -> Option<TrunkId> {
        if let Some(&trunk) = self.rejected.get(&job.job) {
            return Some(trunk);
        }
        let in_backlog = breakdown.outage.map_or(Span::ZERO, |outage| outage.in_backlog);
        let wait =
            breakdown.spent.on(Cause::Line) + breakdown.spent.on(Cause::Channel) + in_backlog;
        let call_time = breakdown.spent.on(Cause::Call);
        for limit in self.limits.get(job.home.index())? {
            // The wait is taken to end where the fax's calls begin.
            let (starts, span) = (&self.starts[limit.trunk.index()], wait.max(limit.period));
            let started = starts.partition_point(|&start| start + call_time <= now)
                - starts.partition_point(|&start| start + call_time + span < now);
            let periods = span.as_nanos() / limit.period.as_nanos();
            if started as f64 >= SATURATION * f64::from(limit.calls) * periods as f64 {
                return Some(limit.trunk);
            }
        }
        None
    }
}
