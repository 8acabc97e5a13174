//! Decides which faxes an outage meets, and in which group of its account each belongs.

use smallvec::SmallVec;

use crate::base::ids::{LanId, Part, ServerId};
use crate::record::events::Direction;
use crate::record::outage_account::FaxGroup;
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::Job;
use crate::simulation::servers::Servers;

/// The parts that fail together, and the servers and clients that depend on them.
#[derive(Clone, Debug)]
pub(crate) struct OutageScope {
    parts: SmallVec<Part, 1>,
    /// The same as the fault names them. They differ for a machine that has changed places in its cluster.
    named_parts: SmallVec<Part, 1>,
    /// If a part is that of an active standby, the server whose clients it has.
    replaced: SmallVec<ServerId, 1>,
}

impl OutageScope {
    pub(super) fn new(named_parts: SmallVec<Part, 1>, servers: &Servers<'_>) -> Self {
        let parts: SmallVec<_, 1> =
            named_parts.iter().map(|&part| servers.affected_part(part)).collect();
        let mut replaced = SmallVec::new();
        for &(primary, standby) in servers.standbys().replacements() {
            if parts.iter().any(|part| part.server() == Some(standby)) {
                replaced.push(primary);
            }
        }
        Self { parts, named_parts, replaced }
    }

    pub(super) fn named_parts(&self) -> &[Part] {
        &self.named_parts
    }

    pub(super) fn parts(&self) -> &[Part] {
        &self.parts
    }

    /// Returns whether `server` has one of the parts or uses it.
    pub(super) fn has_server(&self, scenario: &Scenario, server: ServerId) -> bool {
        self.parts.iter().any(|&part| is_used_by_server(scenario, part, server))
    }

    /// Returns whether a client on `lan` depends on the parts when it uses `server`.
    pub(crate) fn has_client(&self, scenario: &Scenario, lan: LanId, server: ServerId) -> bool {
        self.parts.iter().any(|&part| is_used_by_lan(scenario, part, lan))
            || self.replaced.contains(&server)
            || self.has_server(scenario, server)
    }

    /// Returns whether `job` is offered by or for one of the parts' clients.
    pub(super) fn has_client_of(&self, scenario: &Scenario, job: &Job) -> bool {
        let is_incoming = job.direction == Direction::Incoming;
        let client = if is_incoming { job.client } else { job.sender };
        let is_end_of_job = |&part: &Part| match part {
            Part::Client(failed) => failed == client,
            Part::Facsimile(remote) => {
                job.direction != Direction::Internal && job.facsimile == remote
            }
            Part::Balancer(_) => is_incoming && scenario.number_of_client(client).owner() == part,
            _ => false,
        };
        let spec = &scenario.clients[client.index()];
        let servers = if is_incoming {
            &spec.number.servers[..]
        } else {
            &scenario.clients[job.submitted_for.index()].servers[..1]
        };
        self.parts.iter().any(is_end_of_job)
            || servers.iter().any(|&server| self.has_client(scenario, spec.lan.id(), server))
    }

    /// Returns whether recipients cannot fetch the faxes that `server` stores.
    fn keeps_readers_from(&self, scenario: &Scenario, server: ServerId) -> bool {
        self.parts.iter().any(|&part| {
            (matches!(part, Part::Server(_) | Part::Disk(_)) || part.is_network())
                && is_used_by_server(scenario, part, server)
        })
    }

    /// Returns the group of an unfinished `job` at the failure, if it has one. `calling_server` is the server of
    /// its call with a remote fax machine. Such a call counts only if the failure goes on to drop it.
    pub(super) fn group_at_failure(
        &self,
        scenario: &Scenario,
        job: &Job,
        calling_server: Option<ServerId>,
    ) -> Option<FaxGroup> {
        match (job.direction, job.acceptance) {
            (Direction::Outgoing, Some((accepted_by, _))) => {
                let place = calling_server.or(job.taken_by).unwrap_or(accepted_by);
                if self.has_server(scenario, place)
                    || self.parts.contains(&Part::Facsimile(job.facsimile))
                {
                    calling_server.is_none().then_some(FaxGroup::Waiting)
                } else {
                    self.has_server(scenario, accepted_by).then_some(FaxGroup::AtPeer)
                }
            }
            (_, Some(_)) => {
                let is_only_there = !job.holders.is_empty()
                    && job.holders.iter().all(|&holder| self.keeps_readers_from(scenario, holder));
                is_only_there.then_some(FaxGroup::Unread)
            }
            _ if calling_server.is_some() || !self.has_client_of(scenario, job) => None,
            (Direction::Incoming, None) => Some(FaxGroup::Redialling),
            (_, None) => Some(FaxGroup::Waiting),
        }
    }
}

/// Returns whether `server` has `part` or uses it. All servers use the shared queue.
fn is_used_by_server(scenario: &Scenario, part: Part, server: ServerId) -> bool {
    if let Some(owner) = part.server() {
        return owner == server || owner == scenario.queue_id();
    }
    let Some(spec) = scenario.servers.get(server.index()) else { return false };
    match part {
        Part::Trunk(trunk) => scenario.trunks_of(server).any(|own| own == trunk),
        _ => is_used_by_lan(scenario, part, spec.lan.id()),
    }
}

fn is_used_by_lan(scenario: &Scenario, part: Part, lan: LanId) -> bool {
    match part {
        Part::Lan(own) => own == lan,
        Part::Bridge(bridge) => {
            scenario.bridges[bridge.index()].joins.iter().any(|joined| joined.id() == lan)
        }
        _ => false,
    }
}
