//! Lists the failures to try, with one representative for each set of identical ones.

use crate::base::ids::{Part, ServerId};
use crate::base::ordering::CompactMap;
use crate::scenario::{LoadedScenario, NetworkGraph, Scenario};
use crate::simulation::Access;
use crate::sizing::results::failover::DOMAIN_KIND;

const PAIR: &str = "pair";

/// Parts that fail together.
#[derive(Clone, Debug)]
pub(crate) struct Failure {
    /// One name as in `[[faults]]`, or two for a pair.
    pub(crate) names: Vec<String>,
    pub(crate) kind: &'static str,
    pub(crate) parts: Vec<Part>,
    /// The `names` of the identical failures that this one stands for.
    pub(crate) identical: Vec<Vec<String>>,
}

impl Failure {
    /// Creates the failure of `parts`, which `[[faults]]` calls `name`.
    pub(crate) fn new(name: String, parts: Vec<Part>, scenario: &Scenario) -> Self {
        let kind = match parts[..] {
            [part] if scenario.component(part).path() == name => match part {
                Part::Server(id) if id == scenario.queue_id() => "shared queue",
                Part::Disk(_) => "disk",
                Part::Modem(_) => "modem",
                _ => part.noun(),
            },
            _ => DOMAIN_KIND,
        };
        Self { names: vec![name], kind, parts, identical: Vec::new() }
    }

    /// Returns whether the failure can occur under the scenario's policy.
    pub(crate) fn applies_to(&self, scenario: &Scenario) -> bool {
        let is_queue = |part: &Part| part.server() == Some(scenario.queue_id());
        let has_queue = scenario.policy_named(scenario.policy).is_some_and(|it| it.have_queue());
        has_queue || self.kind == DOMAIN_KIND || !self.parts.iter().any(is_queue)
    }

    /// Returns whether this is the failure of one part that has redundancy of its own.
    pub(crate) fn is_of_redundant_part(&self, scenario: &Scenario) -> bool {
        self.kind != DOMAIN_KIND
            && matches!(self.parts[..], [part] if scenario.assumed_redundant.contains(&part))
    }

    /// Returns whether some of the running servers lose their modem, disk or trunks, and others do not.
    pub(crate) fn impairs_some_servers(&self, scenario: &Scenario) -> bool {
        let access = Access::settled(scenario, &self.parts);
        let (working, impaired): (Vec<_>, Vec<_>) = (0..scenario.servers.len())
            .map(ServerId::from)
            .filter(|&server| !self.parts.contains(&Part::Server(server)))
            .partition(|&server| access.failed_service_part(server).is_none());
        !working.is_empty() && !impaired.is_empty()
    }

    /// Returns whether one server with a disk is left, which accepts no fax without a second copy.
    pub(super) fn lacks_second_copy(&self, scenario: &Scenario) -> bool {
        let has_disk = |&server: &ServerId| {
            !self.parts.contains(&Part::Server(server)) && !self.parts.contains(&Part::Disk(server))
        };
        let servers = (0..scenario.servers.len()).map(ServerId::from);
        scenario.requires_second_copy() && servers.filter(has_disk).count() == 1
    }

    /// Returns whether `other` takes nothing out of service that this failure leaves working.
    fn covers(&self, other: &Self) -> bool {
        other.parts.iter().all(|&part| {
            let is_in_failed_server =
                matches!(part, Part::Modem(id) if self.parts.contains(&Part::Server(id)));
            is_in_failed_server || self.parts.contains(&part)
        })
    }
}

/// Returns the failure of each server, disk, modem, trunk, LAN, bridge and failure domain, and
/// those of the shared queue and of the load balancers that have a place.
pub(crate) fn of_every_part(scenario: &Scenario) -> Vec<Failure> {
    let servers = (0..scenario.servers.len()).flat_map(|index| {
        [Part::Server(index.into()), Part::Disk(index.into()), Part::Modem(index.into())]
    });
    let groups = (0..scenario.load_balancers.len() as u32).map(Part::Balancer);
    let parts = servers
        .chain([Part::Server(scenario.queue_id()), Part::Disk(scenario.queue_id())])
        .chain((0..scenario.trunks.len()).map(|index| Part::Trunk(index.into())))
        .chain(groups.filter(|group| scenario.is_single_balancer(group.owner(scenario))))
        .chain((0..scenario.lans.len()).map(|index| Part::Lan(index.into())))
        .chain((0..scenario.bridges.len()).map(|index| Part::Bridge(index.into())));
    let single = |part| Failure::new(scenario.component(part).path(), vec![part], scenario);
    let domains = scenario.failure_domains.iter().filter(|domain| !domain.parts.is_empty());
    let domains = domains.map(|it| Failure::new(it.name.clone(), it.parts.clone(), scenario));
    parts.map(single).chain(domains).collect()
}

/// Returns all pairs of `singles` that are more than either of their members.
pub(super) fn pairs_of(singles: &[Failure]) -> Vec<Failure> {
    let mut pairs = Vec::new();
    for (index, first) in singles.iter().enumerate() {
        for second in
            singles[index + 1..].iter().filter(|it| !first.covers(it) && !it.covers(first))
        {
            pairs.push(Failure {
                names: [&first.names[..], &second.names].concat(),
                kind: PAIR,
                parts: [&first.parts[..], &second.parts].concat(),
                identical: Vec::new(),
            });
        }
    }
    pairs
}

/// Keeps the first of each set of failures that are identical in all of `scenarios`, of which there
/// is one for each policy.
pub(super) fn merge_identical(
    failures: Vec<Failure>,
    scenarios: &[LoadedScenario],
) -> Vec<Failure> {
    let graphs: Vec<_> = scenarios.iter().map(|it| (NetworkGraph::new(it), &it.scenario)).collect();
    let mut distinct = Vec::<Failure>::new();
    let mut indices = CompactMap::new();
    for failure in failures {
        let describe = |(graph, scenario): &(NetworkGraph, &Scenario)| {
            graph.describe_failure(&failure.parts, scenario)
        };
        let description: Vec<_> = graphs.iter().flat_map(describe).collect();
        let index = *indices.entry((failure.kind, description)).or_insert(distinct.len());
        match distinct.get_mut(index) {
            Some(representative) => representative.identical.push(failure.names),
            None => distinct.push(failure),
        }
    }
    distinct
}

/// Returns the position of the first of `failures` that looks like each, if that is an earlier one.
/// Lookalikes differ only in their turns at a load balancer that spreads calls evenly.
pub(super) fn first_lookalikes(failures: &[&Failure], site: &LoadedScenario) -> Vec<Option<usize>> {
    let graph = NetworkGraph::of_lookalikes(site);
    let mut positions = CompactMap::new();
    let mut firsts = Vec::new();
    for (position, failure) in failures.iter().enumerate() {
        let description = graph.describe_failure(&failure.parts, &site.scenario);
        let first = *positions.entry((failure.kind, description)).or_insert(position);
        firsts.push((first < position).then_some(first));
    }
    firsts
}
