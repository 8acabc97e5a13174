//! The keys on the way that a call takes: where trunks and load balancers stand, which numbers a trunk
//! delivers, and which lines and trunks a server dials on.

use super::extensions::named_tables;
use super::load_balancers::groups_by_number;
use super::phone_numbers::{FaxNumberParser, PhoneNumber};
use super::root::Scenario;
use super::traffic::{Arrivals, Direction, Route};
use crate::ids::parts::Part;
use crate::ids::{LanId, ServerId, TerminalId, TrunkId};
use crate::ordering::{CompactMap, CompactSet};
use crate::scenario::content_hash::has_content;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::Name;
use crate::scenario::syntax::parsers::{
    boolean, integer, list, name, one_or_many, quantity, reject_duplicates,
};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{Extensible as _, section};
use crate::units::Span;

section! {
    /// Where a trunk or load balancer stands.
    pub(in crate::scenario) struct Place {
        /// The LAN of its gateway or SBC, or a list of LANs for a redundant pair. A server uses it
        /// only while it reaches one of them. Default: every server always reaches it.
        lan: Option<Vec<Name<LanId>>> = one_or_many(name::<LanId>()), optional;
    }
}

section! {
    /// The calls that a trunk gets.
    pub(in crate::scenario) struct TrunkRouting {
        /// The numbers that its carrier delivers over it: load balancers and servers, as in a client's
        /// `number`. An outgoing backup has `[]`. Default: all.
        numbers: Option<Vec<FaxNumber>> = list(FaxNumberParser), optional;
        /// Time until calls avoid it after a silent failure (`hangs`). With this key, it fails silently
        /// in `faxsim failover` and `plan`, and with its failure domain. Default: never noticed.
        health_check_delay: Option<Span> = quantity("0 s", "30 d"), optional;
    }
}

section! {
    /// The lines and trunks on which a server dials.
    pub(crate) struct LineUse {
        /// Receive-only lines, which are kept for callers: outgoing calls use at most the others.
        incoming_only: u32 = integer(0, 10_000), default "0";
        /// Whether the attempt after a failed call takes the next trunk, such as that of another
        /// carrier. Otherwise every attempt starts with the first.
        retry_on_next_trunk: bool = boolean(), default "false";
    }
}

impl LineUse {
    pub(crate) const PLAIN: Self = Self { incoming_only: 0, retry_on_next_trunk: false };
}

/// A number by its owner. A [`PhoneNumber`] knows only the servers that answer it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum FaxNumber {
    Server(ServerId),
    /// An index in the hunt groups.
    Balancer(u32),
}

has_content!(hashed FaxNumber);

impl FaxNumber {
    pub(crate) const fn owner(self) -> Part {
        match self {
            Self::Server(server) => Part::Server(server),
            Self::Balancer(index) => Part::Balancer(index),
        }
    }

    /// Returns the servers that answer the number while nothing is down.
    pub(crate) fn servers(self, scenario: &Scenario) -> Vec<ServerId> {
        match self {
            Self::Server(server) => vec![server],
            Self::Balancer(index) => {
                scenario.hunt_groups[index as usize].servers.iter().map(Name::id).collect()
            }
        }
    }
}

/// The keys of this module, by the names of the parts that set them.
#[derive(Clone, Debug, Default, PartialEq)]
pub(in crate::scenario) struct CallPaths {
    places: CompactMap<String, Vec<LanId>>,
    trunks: CompactMap<String, TrunkRouting>,
    servers: CompactMap<String, LineUse>,
    /// See [`groups_by_number`].
    hunt_groups: CompactMap<(String, usize), usize>,
}

has_content!(struct CallPaths { places, trunks, servers, hunt_groups });

impl CallPaths {
    pub(super) fn read(
        scenario: &Scenario,
        reader: &ScenarioReader,
    ) -> Result<Self, ScenarioError> {
        let groups: Vec<_> = scenario.hunt_groups.iter().map(|group| &group.name).collect();
        let mut paths = Self {
            hunt_groups: groups_by_number(scenario, reader.root, &groups),
            ..Self::default()
        };
        let tables = |kind| named_tables(reader.root, kind);
        for (name, table) in tables(EntityKind::Trunk).chain(tables(EntityKind::HuntGroup)) {
            if let Some(lans) = Place::read_fields(table, reader)?.lan {
                reject_duplicates(&lans, "lan", table, reader)?;
                paths.places.insert(name.to_owned(), lans.iter().map(Name::id).collect());
            }
        }
        for (name, table) in tables(EntityKind::Trunk) {
            let routing = TrunkRouting::read_fields(table, reader)?;
            if routing.numbers.is_some() || routing.health_check_delay.is_some() {
                paths.trunks.insert(name.to_owned(), routing);
            }
        }
        for (server, (name, table)) in scenario.servers.iter().zip(tables(EntityKind::Server)) {
            let line_use = LineUse::read_fields(table, reader)?;
            if line_use.incoming_only > server.lines {
                let message = format!(
                    "{} lines are reserved for callers, but `{name}` has only {}; reserve fewer, or add lines",
                    line_use.incoming_only, server.lines
                );
                return Err(reader.error_at_keys(table, &["incoming-only"], &message));
            }
            if line_use != LineUse::PLAIN {
                paths.servers.insert(name.to_owned(), line_use);
            }
        }
        Ok(paths)
    }

    pub(super) fn check_delays_mut(&mut self) -> impl Iterator<Item = &mut Span> {
        self.trunks.values_mut().filter_map(|routing| routing.health_check_delay.as_mut())
    }

    pub(super) fn has_keys(&self) -> bool {
        !(self.places.is_empty() && self.trunks.is_empty() && self.servers.is_empty())
    }
}

impl Scenario {
    const fn call_paths(&self) -> &CallPaths {
        &self.settings.extensions.call_paths
    }

    pub(crate) fn has_places(&self) -> bool {
        !self.call_paths().places.is_empty()
    }

    /// Returns the LANs of the trunk or load balancer called `name`, or none if it has no place.
    pub(crate) fn place_of(&self, name: &str) -> &[LanId] {
        self.call_paths().places.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns whether the load balancer called `name` has a place, and is no redundant pair.
    pub(crate) fn is_single_balancer(&self, name: &str) -> bool {
        self.place_of(name).len() == 1
    }

    pub(crate) fn line_use(&self, server: ServerId) -> &LineUse {
        self.call_paths().servers.get(self.server_name(server)).unwrap_or(&LineUse::PLAIN)
    }

    /// Returns whether `server` keeps all its lines for callers, or all its trunks their channels.
    pub(crate) fn only_receives(&self, server: ServerId) -> bool {
        let mut trunks = self.trunks_of(server).map(|trunk| &self.trunks[trunk.index()]).peekable();
        self.line_use(server).incoming_only >= self.servers[server.index()].lines
            || trunks.peek().is_some() && trunks.all(|trunk| trunk.incoming_only >= trunk.channels)
    }

    /// Returns the number of lines that all servers together keep for callers.
    pub(crate) fn incoming_only_lines(&self) -> u32 {
        self.call_paths().servers.values().map(|line_use| line_use.incoming_only).sum()
    }

    fn trunk_routing(&self, trunk: TrunkId) -> Option<&TrunkRouting> {
        self.call_paths().trunks.get(&self.trunks[trunk.index()].name)
    }

    /// Returns the time after which a silent failure of `trunk` is noticed, if it ever is.
    pub(crate) fn trunk_check_delay(&self, trunk: TrunkId) -> Option<Span> {
        self.trunk_routing(trunk)?.health_check_delay
    }

    /// Returns whether `part` hangs when an analysis or its domain fails it.
    pub(crate) fn fails_silently(&self, part: Part) -> bool {
        matches!(part, Part::Trunk(trunk) if self.trunk_check_delay(trunk).is_some())
    }

    /// Returns the `numbers` of `trunk`, or `None` if it delivers all.
    pub(crate) fn numbers_of_trunk(&self, trunk: TrunkId) -> Option<&[FaxNumber]> {
        self.trunk_routing(trunk)?.numbers.as_deref()
    }

    pub(crate) fn has_listed_numbers(&self) -> bool {
        self.call_paths().trunks.values().any(|routing| routing.numbers.is_some())
    }

    #[inline]
    pub(crate) fn trunk_delivers(&self, trunk: TrunkId, number: FaxNumber) -> bool {
        self.call_paths().trunks.is_empty()
            || self.numbers_of_trunk(trunk).is_none_or(|numbers| numbers.contains(&number))
    }

    /// Returns whether calls to `number` have a way to `server` while everything works. A number that a
    /// trunk lists does not move to the direct lines of another server.
    pub(crate) fn is_wired_to(&self, number: FaxNumber, server: ServerId) -> bool {
        if !self.has_listed_numbers() {
            return true;
        }
        if self.trunk_of(server).is_some() {
            return self.trunks_of(server).any(|trunk| self.trunk_delivers(trunk, number));
        }
        let mut lists =
            self.call_paths().trunks.values().filter_map(|routing| routing.numbers.as_ref());
        let primaries = self.standby(server).map_or(&[][..], |role| &role.primaries);
        !lists.any(|numbers| numbers.contains(&number))
            || number.servers(self).iter().any(|member| {
                *member == server || primaries.contains(member) && self.trunk_of(*member).is_none()
            })
    }

    /// Returns whether calls to `number` have a way to any of its servers while everything works.
    pub(crate) fn is_delivered(&self, number: FaxNumber) -> bool {
        number.servers(self).into_iter().any(|server| self.is_wired_to(number, server))
    }

    pub(crate) fn number_of_client(&self, client: TerminalId) -> FaxNumber {
        let client = &self.terminals[client.index()];
        self.identify_number(&client.name, 0, &client.number)
    }

    /// Returns the `other-numbers` of a traffic source.
    pub(crate) fn numbers_of_traffic(&self, source: usize) -> Vec<FaxNumber> {
        let traffic = &self.traffic[source];
        (1..)
            .zip(&traffic.other_numbers)
            .map(|(position, number)| self.identify_number(&traffic.name, position, number))
            .collect()
    }

    /// Returns the numbers that the active traffic dials.
    pub(crate) fn dialled_numbers(&self) -> CompactSet<FaxNumber> {
        let (mut called, mut numbers) = (CompactSet::new(), CompactSet::new());
        for (source, traffic) in
            self.traffic.iter().enumerate().filter(|(_, traffic)| traffic.active)
        {
            if let Arrivals::Log(replay) = &traffic.arrivals {
                called.extend(
                    replay
                        .rows
                        .iter()
                        .filter(|row| row.direction == Direction::Incoming)
                        .map(|row| row.terminal),
                );
            } else if let Some(Route::ToTerminal(_, clients)) = traffic.mix().map(|mix| &mix.route)
            {
                called.extend(clients.iter().copied());
            }
            numbers.extend(self.numbers_of_traffic(source));
        }
        numbers.extend(called.into_iter().map(|client| self.number_of_client(client)));
        numbers
    }

    fn identify_number(&self, name: &str, position: usize, number: &PhoneNumber) -> FaxNumber {
        match self.call_paths().hunt_groups.get(&(name.to_owned(), position)) {
            // A program may have removed the hunt group.
            Some(&index) if index < self.hunt_groups.len() => FaxNumber::Balancer(index as u32),
            _ => FaxNumber::Server(number.servers[0]),
        }
    }
}
