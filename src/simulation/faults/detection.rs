//! Tracks which failures the bridges, clients, standbys and trunk health checks have noticed.
//!
//! Noticing a failure takes time, but a repair counts at once. Runs and the availability model both
//! use this state machine, whose only inputs are the time and the parts that are down.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::base::ids::{LanId, Part, ServerId, TrunkId};
use crate::base::units::{Span, Time};
use crate::models::network::lan::PathTable;
use crate::scenario::Scenario;
use crate::simulation::faults::access::Access;
use crate::simulation::routes::Routes;

/// Longer than all delays together, each of which is at most 30 days.
const SETTLED_AGE: Span = Span::from_secs(100 * 86_400);

/// Conditions that hold now, each with the time since which it has held without interruption.
#[derive(Clone)]
struct Onsets<K>(BTreeMap<K, Time>);

impl<K: Copy + Ord> Onsets<K> {
    fn observe(&mut self, now: Time, holding: Vec<K>) {
        let earlier = std::mem::take(&mut self.0);
        for key in holding {
            self.0.insert(key, earlier.get(&key).copied().unwrap_or(now));
        }
    }

    /// Returns each condition with the time at which it has lasted for `delay`.
    fn deadlines(&self, delay: Span) -> impl Iterator<Item = (K, Time)> {
        self.0.iter().map(move |(&key, &since)| (key, since + delay))
    }
}

#[derive(Clone)]
pub(crate) struct Detection<'s> {
    scenario: &'s Scenario,
    routes: Routes<'s>,
    reroute_time: Option<Span>,
    failover_time: Span,
    now: Time,
    has_failed_hop: bool,
    needs_client_review: bool,
    access: Access<'s>,
    hung_trunks: Onsets<TrunkId>,
    /// Failed LANs and bridges. Empty if there is no second path.
    failed_hops: Onsets<Part>,
    /// The servers that the clients on each LAN should leave. Empty if they do so at once.
    unusable: Onsets<(LanId, ServerId)>,
    /// The servers whose own numbers should move to their peers. Empty if they do so at once.
    unanswering: Onsets<ServerId>,
    /// Pairs of a primary that has a standby, and a LAN that none of its clients reach.
    cut_off_lans: Onsets<(ServerId, LanId)>,
}

impl<'s> Detection<'s> {
    pub(crate) fn new(scenario: &'s Scenario) -> Self {
        Self {
            scenario,
            routes: Routes::new(scenario),
            reroute_time: scenario.reroute_time(),
            failover_time: scenario.failover_time(),
            now: Time::ZERO,
            has_failed_hop: false,
            needs_client_review: false,
            access: Access { scenario, down: Vec::new(), paths: None, silent: Vec::new() },
            hung_trunks: Onsets(BTreeMap::new()),
            failed_hops: Onsets(BTreeMap::new()),
            unusable: Onsets(BTreeMap::new()),
            unanswering: Onsets(BTreeMap::new()),
            cut_off_lans: Onsets(BTreeMap::new()),
        }
    }

    /// Returns the times that noticing a failure can take, apart from zero.
    pub(crate) fn delays(&self) -> impl Iterator<Item = Span> {
        let trunks = (0..self.scenario.trunks.len()).map(TrunkId::from);
        self.reroute_time
            .into_iter()
            .chain([self.failover_time])
            .chain(trunks.filter_map(|trunk| self.scenario.trunk_check_delay(trunk)))
            .filter(|&delay| delay > Span::ZERO)
    }

    /// Observes the parts that are `down` from `now` on, of which some are `hung`. Call it again at
    /// [`Self::next_change`].
    pub(crate) fn advance(&mut self, now: Time, down: &[Part], hung: &[Part]) {
        self.now = now;
        let hops: Vec<_> = down.iter().copied().filter(|part| part.is_network()).collect();
        let had_failed_hop = std::mem::replace(&mut self.has_failed_hop, !hops.is_empty());
        // While the only LAN is down, no server is better than another. After its repair, one may be.
        self.needs_client_review |= had_failed_hop && !self.has_failed_hop
            || self.has_failed_hop && self.scenario.lans.len() > 1
            || self.failover_time > Span::ZERO
            || self.scenario.has_service_check();
        if self.reroute_time.is_some() {
            self.failed_hops.observe(now, hops.clone());
        }
        self.hung_trunks.observe(now, find_hung_trunks(down, hung));
        let silent = self.trunk_verdicts().filter(|&(_, at)| at.is_none_or(|at| at > now));
        self.access =
            self.access_with(down, &self.avoided(), silent.map(|(trunk, _)| trunk).collect());
        if self.failover_time > Span::ZERO {
            self.unusable.observe(now, self.find_unusable(down, &hops));
            self.unanswering.observe(now, self.find_unanswering(down));
        }
        self.cut_off_lans.observe(now, self.find_cut_off_lans(&hops));
    }

    pub(crate) const fn access(&self) -> &Access<'s> {
        &self.access
    }

    /// Returns the access in another state than the present one.
    pub(crate) fn access_with(
        &self,
        down: &[Part],
        avoided: &[Part],
        silent: Vec<TrunkId>,
    ) -> Access<'s> {
        let needs_paths = self.scenario.has_places() && down.iter().any(|part| part.is_network());
        Access {
            scenario: self.scenario,
            down: down.to_vec(),
            paths: needs_paths.then(|| self.paths_avoiding(avoided)),
            silent,
        }
    }

    /// Returns each hung trunk with the time at which its health check fails, if it has one.
    fn trunk_verdicts(&self) -> impl Iterator<Item = (TrunkId, Option<Time>)> {
        let onsets = self.hung_trunks.deadlines(Span::ZERO);
        onsets.map(|(trunk, since)| {
            (trunk, self.scenario.trunk_check_delay(trunk).map(|delay| since + delay))
        })
    }

    /// Returns the state after `failures` of an intact site, each a part and the time since it failed.
    pub(crate) fn after(&self, failures: &[(Part, Span)], hung: &[Part]) -> Self {
        let mut state = self.clone();
        let end = Time::ZERO + SETTLED_AGE;
        let onsets = failures
            .iter()
            .map(|&(part, age)| (part, Time::ZERO + SETTLED_AGE.saturating_sub(age)));
        let mut now = Time::ZERO;
        while now <= end {
            let down: Vec<_> =
                onsets.clone().filter(|&(_, at)| at <= now).map(|(part, _)| part).collect();
            state.advance(now, &down, hung);
            let later = onsets.clone().map(|(_, at)| at).filter(|&at| at > now);
            now = later.chain(state.next_change()).min().unwrap_or(Time::MAX);
        }
        state.now = end;
        state
    }

    /// Returns whether clients may have found a reason to move, other than a crash that they notice at
    /// once.
    pub(crate) const fn needs_client_review(&self) -> bool {
        self.needs_client_review
    }

    pub(crate) fn take_client_review(&mut self) -> bool {
        std::mem::take(&mut self.needs_client_review)
    }

    /// Returns the next time at which a failure is noticed.
    pub(crate) fn next_change(&self) -> Option<Time> {
        let hops = self.failed_hops.deadlines(self.reroute_time.unwrap_or_default());
        let servers = self.unusable.deadlines(self.failover_time).map(|(_, at)| at);
        let numbers = self.unanswering.deadlines(self.failover_time).map(|(_, at)| at);
        let trunks = self.trunk_verdicts().filter_map(|(_, at)| at);
        hops.map(|(_, at)| at)
            .chain(servers)
            .chain(numbers)
            .chain(trunks)
            .filter(|&at| at > self.now)
            .min()
    }

    /// Returns the failed LANs and bridges around which the routes lead.
    pub(crate) fn avoided(&self) -> Vec<Part> {
        let hops = self.failed_hops.deadlines(self.reroute_time.unwrap_or_default());
        hops.filter(|&(_, at)| at <= self.now).map(|(part, _)| part).collect()
    }

    pub(crate) fn paths_avoiding(&self, parts: &[Part]) -> Arc<PathTable> {
        self.routes.avoiding(parts)
    }

    /// Returns whether the clients on `lan` have yet to notice that they should leave `server`.
    pub(crate) fn is_unnoticed(&self, lan: LanId, server: ServerId) -> bool {
        self.unusable
            .0
            .get(&(lan, server))
            .is_some_and(|&since| self.now < since + self.failover_time)
    }

    /// Returns all pairs for which [`Self::is_unnoticed`] holds, in order.
    pub(crate) fn unnoticed(&self) -> Vec<(LanId, ServerId)> {
        self.unusable
            .0
            .keys()
            .copied()
            .filter(|&(lan, server)| self.is_unnoticed(lan, server))
            .collect()
    }

    /// Returns the failed servers whose own numbers have not moved to their peers yet.
    pub(crate) fn unmoved_numbers(&self) -> impl Iterator<Item = ServerId> {
        let deadlines = self.unanswering.deadlines(self.failover_time);
        deadlines.filter(|&(_, at)| self.now < at).map(|(server, _)| server)
    }

    fn find_unanswering(&self, down: &[Part]) -> Vec<ServerId> {
        let mut unanswering = Vec::new();
        if down.is_empty() || !self.scenario.failover {
            return unanswering;
        }
        for (index, spec) in self.scenario.servers.iter().enumerate() {
            let server = ServerId::from(index);
            let failed_lines = down.iter().filter(|&&part| part == Part::Line(server)).count();
            if down.contains(&Part::Server(server))
                || down.contains(&Part::Modem(server))
                || failed_lines >= spec.lines.max(1) as usize
                || self.access.failed_service_check(server).is_some()
            {
                unanswering.push(server);
            }
        }
        unanswering
    }

    /// Returns for how long the clients of `primary` have not reached `server`, if some reach `other`.
    pub(crate) fn cut_off_for(
        &self,
        primary: ServerId,
        server: ServerId,
        other: ServerId,
    ) -> Option<Span> {
        let onset = |server: ServerId| {
            let lan = self.scenario.servers[server.index()].lan.id();
            self.cut_off_lans.0.get(&(primary, lan))
        };
        let since = onset(server)?;
        onset(other).is_none().then(|| self.now.since(*since))
    }

    fn find_unusable(&self, down: &[Part], failed_hops: &[Part]) -> Vec<(LanId, ServerId)> {
        let scenario = self.scenario;
        let paths = self.paths_avoiding(&self.avoided());
        let mut lans: Vec<_> = scenario.clients.iter().map(|client| client.lan.id()).collect();
        lans.sort_unstable();
        lans.dedup();
        let mut unusable = Vec::new();
        for (index, spec) in scenario.servers.iter().enumerate() {
            let server = ServerId::from(index);
            let has_failed = down.contains(&Part::Server(server))
                || self.access.failed_service_check(server).is_some();
            for &lan in &lans {
                if has_failed
                    || !failed_hops.is_empty() && !paths.connects(lan, spec.lan.id(), failed_hops)
                {
                    unusable.push((lan, server));
                }
            }
        }
        unusable
    }

    fn find_cut_off_lans(&self, failed_hops: &[Part]) -> Vec<(ServerId, LanId)> {
        let scenario = self.scenario;
        let mut pairs = Vec::new();
        if failed_hops.is_empty() || !scenario.has_standby() {
            return pairs;
        }
        let paths = self.paths_avoiding(&self.avoided());
        for primary in (0..scenario.servers.len()).map(ServerId::from) {
            if scenario.standbys_for(primary).next().is_none() {
                continue;
            }
            for lan in (0..scenario.lans.len()).map(LanId::from) {
                let is_reached = scenario.clients.iter().any(|client| {
                    client.servers.contains(&primary)
                        && paths.connects(client.lan.id(), lan, failed_hops)
                });
                pairs.extend((!is_reached).then_some((primary, lan)));
            }
        }
        pairs
    }
}

/// A trunk that has also failed outright rejects its calls.
fn find_hung_trunks(down: &[Part], hung: &[Part]) -> Vec<TrunkId> {
    let mut trunks = Vec::new();
    for part in hung {
        let failures = down.iter().filter(|other| *other == part).count();
        let hangs = hung.iter().filter(|other| *other == part).count();
        if let Part::Trunk(trunk) = *part
            && (1..=hangs).contains(&failures)
        {
            trunks.push(trunk);
        }
    }
    trunks
}
