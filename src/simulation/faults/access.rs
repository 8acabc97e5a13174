//! Decides which trunks and load balancers a server can use while some parts are down. Calls, probes,
//! health checks, availability and the invariants all ask here.

use std::sync::Arc;

use crate::base::ids::{LanId, Part, ServerId, TrunkId};
use crate::base::units::Span;
use crate::models::network::lan::PathTable;
use crate::scenario::{FaxNumber, Scenario};
use crate::simulation::faults::detection::Detection;

/// A trunk as one of its servers finds it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TrunkAccess {
    Open,
    /// The trunk is down, but no health check has detected that. Calls routed to it time out.
    Silent,
    /// The server knows that it cannot use the trunk, because this part is down.
    Blocked(Part),
}

impl TrunkAccess {
    pub(crate) const fn blocking_part(self) -> Option<Part> {
        if let Self::Blocked(part) = self { Some(part) } else { None }
    }
}

/// The state of a site at one moment, as far as calls depend on it.
#[derive(Clone)]
pub(crate) struct Access<'s> {
    pub(crate) scenario: &'s Scenario,
    /// Lists a server's lines once for each that has failed.
    pub(crate) down: Vec<Part>,
    /// The routes in use. `None` if no place can be cut off.
    pub(crate) paths: Option<Arc<PathTable>>,
    /// The trunks whose failure has not been noticed.
    pub(crate) silent: Vec<TrunkId>,
}

impl<'s> Access<'s> {
    /// Returns the state once the failure of `down` has been noticed everywhere.
    pub(crate) fn settled(scenario: &'s Scenario, down: &[Part]) -> Self {
        let failures: Vec<_> = down.iter().map(|&part| (part, Span::MAX)).collect();
        Detection::new(scenario).after(&failures, &[]).access().clone()
    }

    fn if_down(&self, part: Part) -> Option<Part> {
        self.down.contains(&part).then_some(part)
    }

    /// Returns a LAN or bridge whose failure cuts `server` off from the `place` of a trunk or load balancer.
    pub(crate) fn failed_hop(&self, server: ServerId, place: &[LanId]) -> Option<Part> {
        let paths = self.paths.as_ref()?;
        let mut first = None;
        let from = self.scenario.servers[server.index()].lan.id();
        for &to in place {
            let hop = paths.parts_between(from, to)?.find(|hop| self.down.contains(hop))?;
            first.get_or_insert(hop);
        }
        first
    }

    /// Returns whether `server` can use `trunk`, which is one of its own.
    pub(crate) fn trunk(&self, server: ServerId, trunk: TrunkId) -> TrunkAccess {
        let is_silent = self.silent.contains(&trunk);
        let noticed = if is_silent { None } else { self.if_down(Part::Trunk(trunk)) };
        match noticed
            .or_else(|| self.failed_hop(server, &self.scenario.trunks[trunk.index()].place))
        {
            Some(part) => TrunkAccess::Blocked(part),
            None if is_silent => TrunkAccess::Silent,
            None => TrunkAccess::Open,
        }
    }

    /// Returns the part that blocks the first of `trunks`, if all of them are blocked.
    fn blocks_all(
        &self,
        server: ServerId,
        trunks: &mut dyn Iterator<Item = TrunkId>,
    ) -> Option<Part> {
        let mut first = None;
        for trunk in trunks {
            first.get_or_insert(self.trunk(server, trunk).blocking_part()?);
        }
        first
    }

    /// Returns the failed part that leaves `server` without a trunk.
    pub(crate) fn cuts_trunks(&self, server: ServerId) -> Option<Part> {
        self.blocks_all(server, &mut self.scenario.trunks_of(server))
    }

    /// Returns the failed part that keeps the load balancer of `number`, if it has one, from `server`.
    #[inline]
    pub(crate) fn cuts_balancer(&self, server: ServerId, number: FaxNumber) -> Option<Part> {
        let FaxNumber::Balancer(index) = number else { return None };
        let place = &self.scenario.load_balancers[index as usize].place;
        self.if_down(number.owner()).or_else(|| self.failed_hop(server, place))
    }

    /// Returns the failed part that keeps all calls to `number` from `server`.
    pub(crate) fn cuts_number(&self, server: ServerId, number: FaxNumber) -> Option<Part> {
        if self.down.is_empty() {
            return None;
        }
        self.cuts_balancer(server, number)
            .or_else(|| self.blocks_all(server, &mut self.trunks_with(number, server)))
    }

    /// Returns the trunks of `server` over which `number` can arrive, in the order in which it tries them.
    pub(crate) fn trunks_with(
        &self,
        number: FaxNumber,
        server: ServerId,
    ) -> impl Iterator<Item = TrunkId> {
        self.scenario.trunks_of(server).filter(move |&trunk| {
            let spec = &self.scenario.trunks[trunk.index()];
            self.scenario.trunk_delivers(trunk, number) && spec.outgoing_only < spec.channels
        })
    }

    /// Returns the silent trunk at which a call to `number` ends on its way to `server`, if there is one
    /// before the first open trunk that `has_room`.
    #[inline]
    pub(crate) fn silent_trunk_on_the_way(
        &self,
        server: ServerId,
        number: FaxNumber,
        has_room: &dyn Fn(TrunkId) -> bool,
    ) -> Option<TrunkId> {
        if self.silent.is_empty() {
            return None;
        }
        let mut tried = self.trunks_with(number, server).take_while(|&trunk| {
            self.trunk(server, trunk) != TrunkAccess::Open || !has_room(trunk)
        });
        tried.find(|trunk| self.silent.contains(trunk))
    }

    /// Returns a part for which `server` fails the service check, if the scenario has one.
    #[inline]
    pub(crate) fn failed_service_check(&self, server: ServerId) -> Option<Part> {
        if self.down.is_empty() || !self.scenario.has_service_check() {
            return None;
        }
        self.failed_service_part(server)
    }

    /// Returns a part that leaves `server` without a modem, a disk or a trunk.
    pub(crate) fn failed_service_part(&self, server: ServerId) -> Option<Part> {
        let failed_lines = self.down.iter().filter(|&&part| part == Part::Line(server)).count();
        if failed_lines >= self.scenario.servers.get(server.index())?.lines.max(1) as usize {
            return Some(Part::Line(server));
        }
        self.if_down(Part::Modem(server))
            .or(self.if_down(Part::Disk(server)))
            .or_else(|| self.cuts_trunks(server))
    }

    /// Returns the part for which the load balancer `name` should give a running `server` no calls.
    pub(crate) fn failed_health_check(&self, server: ServerId, name: &str) -> Option<Part> {
        self.failed_hop(server, self.scenario.place_of(name))
            .or_else(|| self.failed_service_check(server))
    }
}
