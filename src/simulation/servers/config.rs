//! The properties of a server that do not change during a run.

use super::host::server_capabilities;
use crate::base::ids::{LanId, ServerId};
use crate::base::units::{BitRate, Bytes, Span};
use crate::models::network::facsimile::Capabilities;
use crate::scenario::Scenario;
use crate::scenario::{ServerBehaviour, ServerSpec};

/// The settings of one server, or of the shared queue.
#[derive(Debug)]
pub(crate) struct ServerConfig {
    lan: LanId,
    behaviour: ServerBehaviour,
    reorders_dials: bool,
    capabilities: Capabilities,
    diagnosis_time: Span,
    disk_rate: Option<BitRate>,
    clock_rate: f64,
    own_lines: u32,
    only_receives: bool,
    max_peer_capacity: Bytes,
}

impl ServerConfig {
    /// Returns the settings of the shared queue, which makes no calls.
    pub(super) fn of_queue(spec: &ServerSpec) -> Self {
        Self {
            lan: spec.lan.id(),
            behaviour: ServerBehaviour::PLAIN,
            reorders_dials: false,
            capabilities: server_capabilities(spec),
            diagnosis_time: spec.diagnosis_time,
            disk_rate: spec.disk_rate,
            clock_rate: spec.clock,
            own_lines: spec.own_lines,
            only_receives: false,
            max_peer_capacity: Bytes::ZERO,
        }
    }

    /// Returns the settings of `server`, which can keep second copies at its `mirrors`.
    pub(super) fn of_server(scenario: &Scenario, server: ServerId, mirrors: &[ServerId]) -> Self {
        let behaviour = scenario.behaviour_of(server);
        // An idle standby takes no copies.
        let active_mirrors = mirrors.iter().filter(|&&peer| scenario.standby(peer).is_none());
        let capacities = active_mirrors.map(|peer| scenario.servers[peer.index()].disk);
        Self {
            behaviour: behaviour.clone(),
            reorders_dials: behaviour.faxes_per_call > 1
                || behaviour.hold_number_during_retry
                || behaviour.retry_changes_priority,
            only_receives: scenario.only_receives(server),
            max_peer_capacity: capacities.max().unwrap_or_default(),
            ..Self::of_queue(&scenario.servers[server.index()])
        }
    }

    pub(crate) const fn lan(&self) -> LanId {
        self.lan
    }

    pub(crate) const fn behaviour(&self) -> &ServerBehaviour {
        &self.behaviour
    }

    /// Returns whether the server's behaviour changes the order of its dials.
    pub(crate) const fn reorders_dials(&self) -> bool {
        self.reorders_dials
    }

    pub(crate) const fn capabilities(&self) -> Capabilities {
        self.capabilities
    }

    /// Returns how long the server takes to check the state of its own resources.
    pub(crate) const fn diagnosis_time(&self) -> Span {
        self.diagnosis_time
    }

    /// Returns the disk's write rate for documents received over the LAN, if it is limited.
    pub(crate) const fn disk_rate(&self) -> Option<BitRate> {
        self.disk_rate
    }

    /// Returns the speed of the server's clock relative to simulated time.
    pub(crate) const fn clock_rate(&self) -> f64 {
        self.clock_rate
    }

    /// Returns the number of idle lines that the server keeps for its own clients, and offers no peer.
    pub(crate) const fn own_lines(&self) -> u32 {
        self.own_lines
    }

    /// Returns whether no line or no trunk ever carries an outgoing call.
    pub(crate) const fn only_receives(&self) -> bool {
        self.only_receives
    }

    /// Returns the largest disk among the peers that could hold a second copy.
    pub(crate) const fn max_peer_capacity(&self) -> Bytes {
        self.max_peer_capacity
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    #[test]
    fn second_copies_need_the_disk_of_a_peer_that_is_no_standby() {
        let text = "servers.a = { disk = '1 GB' }\nservers.b = { disk = '2 GB' }\n\
                    servers.spare = { disk = '9 GB', standby-for = ['a'], switchover-time = '0 s' }";
        let scenario = parse("site.toml", text, &Overrides::default()).unwrap().scenario;
        let config = ServerConfig::of_server(&scenario, ServerId(0), &[ServerId(1), ServerId(2)]);
        assert_eq!(config.max_peer_capacity(), scenario.servers[1].disk);
        let alone = ServerConfig::of_server(&scenario, ServerId(0), &[]);
        assert_eq!(alone.max_peer_capacity(), Bytes::ZERO);
    }
}
