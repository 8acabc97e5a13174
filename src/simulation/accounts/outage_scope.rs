//! Decides which faxes an outage meets, and in which group of its account each belongs.

use crate::base::ids::{LanId, Part, ServerId};
use crate::record::events::Direction;
use crate::record::outage_account::FaxGroup;
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::Job;
use crate::simulation::servers::Servers;
use crate::simulation::servers::standby::StandbyState;

/// The servers and clients that depend on a part.
#[derive(Clone, Copy, Debug)]
pub(super) struct OutageScope {
    pub(super) part: Part,
    /// If the part is that of an active standby, the server whose clients it has.
    replaced: Option<ServerId>,
}

impl OutageScope {
    pub(super) fn new(part: Part, servers: &Servers<'_>) -> Self {
        let mut takeovers = servers.standbys().iter().filter_map(StandbyState::takeover);
        let replaced = takeovers
            .find(|&(_, standby)| Some(standby) == part.server())
            .map(|(primary, _)| primary);
        Self { part, replaced }
    }

    /// Returns whether `server` has the part or uses it. All servers use the shared queue.
    pub(super) fn has_server(self, scenario: &Scenario, server: ServerId) -> bool {
        if let Some(owner) = self.part.server() {
            return owner == server || owner == scenario.queue_id();
        }
        let Some(spec) = scenario.servers.get(server.index()) else { return false };
        match self.part {
            Part::Trunk(trunk) => scenario.trunks_of(server).any(|own| own == trunk),
            _ => self.has_lan(scenario, spec.lan.id()),
        }
    }

    fn has_lan(self, scenario: &Scenario, lan: LanId) -> bool {
        match self.part {
            Part::Lan(own) => own == lan,
            Part::Bridge(bridge) => {
                scenario.bridges[bridge.index()].joins.iter().any(|joined| joined.id() == lan)
            }
            _ => false,
        }
    }

    /// Returns whether `job` is offered by or for one of the part's clients.
    pub(super) fn has_client_of(self, scenario: &Scenario, job: &Job) -> bool {
        let is_incoming = job.direction == Direction::Incoming;
        let client = if is_incoming { job.client } else { job.sender };
        let spec = &scenario.clients[client.index()];
        match self.part {
            Part::Client(failed) => failed == client,
            Part::Facsimile(remote) => {
                job.direction != Direction::Internal && job.facsimile == remote
            }
            Part::Balancer(_) => {
                is_incoming && scenario.number_of_client(client).owner() == self.part
            }
            _ => {
                let servers = if is_incoming {
                    &spec.number.servers[..]
                } else {
                    &scenario.clients[job.submitted_for.index()].servers[..1]
                };
                self.has_lan(scenario, spec.lan.id())
                    || servers.iter().any(|&server| {
                        self.replaced == Some(server) || self.has_server(scenario, server)
                    })
            }
        }
    }

    /// Returns the group of an unfinished `job` at the failure, if it has one. `calling_server` is the server of
    /// its call with a remote fax machine. Such a call counts only if the failure goes on to drop it.
    pub(super) fn group_at_failure(
        self,
        scenario: &Scenario,
        job: &Job,
        calling_server: Option<ServerId>,
    ) -> Option<FaxGroup> {
        let has_server = |server| self.has_server(scenario, server);
        match (job.direction, job.acceptance) {
            (Direction::Outgoing, Some((accepted_by, _))) => {
                let place = calling_server.or(job.taken_by).unwrap_or(accepted_by);
                if has_server(place) || self.part == Part::Facsimile(job.facsimile) {
                    calling_server.is_none().then_some(FaxGroup::Waiting)
                } else {
                    has_server(accepted_by).then_some(FaxGroup::AtPeer)
                }
            }
            (_, Some(_)) => {
                let keeps_from_reader =
                    matches!(self.part, Part::Server(_) | Part::Disk(_)) || self.part.is_network();
                let is_only_there =
                    !job.holders.is_empty() && job.holders.iter().copied().all(has_server);
                (keeps_from_reader && is_only_there).then_some(FaxGroup::Unread)
            }
            _ if calling_server.is_some() || !self.has_client_of(scenario, job) => None,
            (Direction::Incoming, None) => Some(FaxGroup::Redialling),
            (_, None) => Some(FaxGroup::Waiting),
        }
    }
}
