//! Follows the calls that get past a server or trunk that drops every fax, because it is busy.

use super::{CallLoad, NetworkState};
use crate::base::ids::{Part, ServerId, TrunkId};
use crate::base::units::Span;
use crate::record::events::Direction;
use crate::simulation::call_loads::CallFailure;

impl NetworkState<'_, '_> {
    /// Returns the number of calls in `direction` that `trunk` can take for `server` at once.
    pub(super) fn calls_on_trunk(
        &self,
        server: ServerId,
        trunk: TrunkId,
        direction: Direction,
    ) -> u32 {
        let spec = &self.model.scenario.trunks[trunk.index()];
        let is_incoming = direction == Direction::Incoming;
        let reserved = if is_incoming { spec.outgoing_only } else { spec.incoming_only };
        let is_delivered =
            !is_incoming || self.model.scenario.trunk_delivers(trunk, self.dialled_at(server));
        if is_delivered && self.access.trunk(server, trunk).blocking_part().is_none() {
            spec.channels.saturating_sub(reserved) / self.channels
        } else {
            0
        }
    }

    /// Returns the number of calls that the trunks of `server` can carry at once.
    pub(super) fn calls_on_trunks(&self, server: ServerId, direction: Direction) -> u32 {
        let scenario = self.model.scenario;
        if direction == Direction::Incoming
            && !(self.reaches_balancer(server)
                && scenario.is_wired_to(self.dialled_at(server), server))
        {
            return 0;
        }
        let trunks = scenario.trunks_of(server);
        let calls = trunks.map(|trunk| self.calls_on_trunk(server, trunk, direction));
        calls.reduce(u32::saturating_add).unwrap_or(u32::MAX)
    }

    fn call_failure(&self) -> CallFailure {
        if self.access.silent.is_empty() { CallFailure::Drop } else { CallFailure::Timeout }
    }

    /// Returns the part of the site's load that falls on this many of its lines, if their calls fail.
    pub(super) fn load_on(&self, lines: u32) -> CallLoad {
        let model = self.model;
        let all_lines: u32 = model.scenario.servers.iter().map(|server| server.lines).sum();
        let failure = self.call_failure();
        let load = model.site_loads[failure as usize]
            .get_or_init(|| CallLoad::of_site(model.scenario, failure));
        load.scaled(f64::from(lines) / f64::from(all_lines))
    }

    /// Returns the fraction of the faxes of `server` that are not lost to a trunk that is silent or
    /// drops every call. Calls reach the next only while it is full, or with `retry-on-next-trunk`.
    pub(super) fn trunk_share(&self, server: ServerId, direction: Direction) -> f64 {
        let scenario = self.model.scenario;
        let faxless = &self.model.faxless_trunks;
        let silent = &self.access.silent;
        if faxless.is_empty() && silent.is_empty() {
            return 1.0;
        }
        if direction == Direction::Incoming && self.meets_silence(server) {
            return 0.0;
        }
        let moves_on =
            direction == Direction::Outgoing && scenario.line_use(server).retry_on_next_trunk;
        let attempts = self.call_failure().attempts(&scenario.servers[server.index()]) as usize;
        let mut trunks: Vec<_> = scenario.trunks_of(server).collect();
        trunks.retain(|&trunk| self.calls_on_trunk(server, trunk, direction) > 0);
        match trunks.iter().position(|trunk| !faxless.contains(trunk) && !silent.contains(trunk)) {
            None => trunks.is_empty().into(),
            Some(first_sound) if first_sound == 0 || moves_on && first_sound < attempts => 1.0,
            Some(first_sound) => self.share_past_trunks(server, &trunks[..first_sound], direction),
        }
    }

    fn share_past_trunks(&self, server: ServerId, trunks: &[TrunkId], direction: Direction) -> f64 {
        let scenario = self.model.scenario;
        let mut lines = 0;
        for server in self.model.servers() {
            if self.has_line(server)
                && scenario.trunks_of(server).any(|trunk| trunks.contains(&trunk))
            {
                lines += self.working_lines(server);
            }
        }
        let mut calls = 0;
        let mut voice_erlangs = 0.0;
        let mut is_rate_limited = false;
        for &trunk in trunks {
            let mut capacity = self.calls_on_trunk(server, trunk, direction);
            // A call takes about a minute, so a limit per minute acts like as many channels.
            if let Some(limit) = scenario.call_limits(trunk).max_calls_per_minute
                && direction == Direction::Outgoing
            {
                capacity = capacity.min(limit);
                is_rate_limited = true;
            }
            calls += capacity;
            let stages = scenario.trunks[trunk.index()].other_traffic.iter();
            let loads = stages.map(|stage| stage.load.call_rate(Span::from_secs(1)).per_second());
            if self.works(Part::Trunk(trunk)) {
                voice_erlangs += loads.fold(0.0, f64::max);
            }
        }
        let can_fill = lines > calls || voice_erlangs > 0.0 || is_rate_limited;
        if can_fill { self.load_on(lines).overflow_share(calls, voice_erlangs) } else { 0.0 }
    }

    /// Returns the fraction of `load` that gets through although `first` answers and stores nothing.
    /// While it is busy, calls go to the `later` servers in order.
    pub(super) fn share_past_server(
        &self,
        first: ServerId,
        later: &[ServerId],
        load: &dyn Fn() -> CallLoad,
        stores: &dyn Fn(ServerId) -> f64,
    ) -> f64 {
        let scenario = self.model.scenario;
        let mut lines = self.ringing_lines(first);
        for &server in later {
            let lacks_channel = scenario.trunks_of(server).eq(scenario.trunks_of(first))
                && self.calls_on_trunks(server, Direction::Incoming) <= lines;
            if server == first || lacks_channel || !self.takes_calls(server) {
                continue;
            }
            let fraction = stores(server);
            if fraction > 0.0 {
                return fraction * load().overflow_share(lines, 0.0);
            }
            lines += self.ringing_lines(server);
        }
        0.0
    }

    /// Returns the number of inbound calls that `server` can take at once.
    fn ringing_lines(&self, server: ServerId) -> u32 {
        let hung = self.hung_parts.iter().filter(|&&part| part == Part::Line(server)).count();
        (self.working_lines(server) + hung as u32)
            .min(self.calls_on_trunks(server, Direction::Incoming))
    }
}
