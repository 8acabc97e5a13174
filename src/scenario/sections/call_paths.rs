//! The keys on the way that a call takes: where trunks and load balancers stand, which numbers a trunk
//! delivers, and which lines and trunks a server dials on.

use super::phone_numbers::FaxNumberParser;
use super::root::Scenario;
use super::traffic::{Arrivals, Direction, Route};
use crate::base::ids::{ClientId, LanId, Part, ServerId, TrunkId};
use crate::base::ordering::CompactSet;
use crate::base::units::Span;
use crate::scenario::content_hash::has_content;
use crate::scenario::syntax::entity_tables::named_tables;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::Name;
use crate::scenario::syntax::parsers::{
    boolean, integer, list, name, one_or_many, quantity, reject_duplicates,
};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::Table;

section! {
    /// Where a trunk or load balancer stands.
    pub(in crate::scenario) struct Place => Vec<LanId>, resolve_place {
        /// The LAN of its gateway or SBC, or a list of LANs for a redundant pair. A server uses it
        /// only while it reaches one of them. Default: every server always reaches it.
        lan: Option<Vec<Name<LanId>>> = one_or_many(name::<LanId>()), optional;
    }
}

section! {
    /// The calls that a trunk gets.
    pub(crate) struct TrunkRouting {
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

/// The owner of a [`PhoneNumber`](super::phone_numbers::PhoneNumber).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum FaxNumber {
    Server(ServerId),
    /// An index in the load balancers.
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
                scenario.load_balancers[index as usize].servers.iter().map(Name::id).collect()
            }
        }
    }
}

impl TrunkRouting {
    pub(in crate::scenario) const fn has_keys(&self) -> bool {
        self.numbers.is_some() || self.health_check_delay.is_some()
    }
}

fn resolve_place(
    place: Place,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<Vec<LanId>, ScenarioError> {
    let lans = place.lan.unwrap_or_default();
    reject_duplicates(&lans, "lan", table, reader)?;
    Ok(lans.iter().map(Name::id).collect())
}

/// Checks that no server reserves more lines for callers than it has.
pub(in crate::scenario) fn check_reserved_lines(
    scenario: &Scenario,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    let tables = named_tables(reader.root, EntityKind::Server);
    for (server, (name, table)) in scenario.servers.iter().zip(tables) {
        if server.line_use.incoming_only > server.lines {
            let message = format!(
                "{} lines are reserved for callers, but `{name}` has only {}; reserve fewer, or add lines",
                server.line_use.incoming_only, server.lines
            );
            return Err(reader.error_at_keys(table, &["incoming-only"], &message));
        }
    }
    Ok(())
}

impl Scenario {
    /// Returns whether the scenario sets any key of this module.
    pub(super) fn has_call_path_keys(&self) -> bool {
        self.has_places()
            || self.trunks.iter().any(|trunk| trunk.routing.has_keys())
            || self.servers.iter().any(|server| server.line_use != LineUse::PLAIN)
    }

    /// Returns the name and the LANs of each trunk and load balancer.
    pub(in crate::scenario) fn places(&self) -> impl Iterator<Item = (&String, &Vec<LanId>)> {
        let of_trunks = self.trunks.iter().map(|trunk| (&trunk.name, &trunk.place));
        of_trunks.chain(self.load_balancers.iter().map(|group| (&group.name, &group.place)))
    }

    pub(crate) fn has_places(&self) -> bool {
        self.places().any(|(_, lans)| !lans.is_empty())
    }

    /// Returns the LANs of the trunk or load balancer called `name`, or none if it has no place.
    pub(crate) fn place_of(&self, name: &str) -> &[LanId] {
        self.places().find(|(other, _)| *other == name).map_or(&[], |(_, lans)| lans)
    }

    /// Returns whether the load balancer called `name` has a place, and is no redundant pair.
    pub(crate) fn is_single_balancer(&self, name: &str) -> bool {
        self.place_of(name).len() == 1
    }

    pub(crate) fn line_use(&self, server: ServerId) -> &LineUse {
        self.servers.get(server.index()).map_or(&LineUse::PLAIN, |spec| &spec.line_use)
    }

    /// Returns whether `server` keeps all its lines for callers, or all its trunks their channels.
    pub(crate) fn only_receives(&self, server: ServerId) -> bool {
        let mut trunks = self.trunks_of(server).map(|trunk| &self.trunks[trunk.index()]).peekable();
        self.line_use(server).incoming_only >= self.servers[server.index()].lines
            || trunks.peek().is_some() && trunks.all(|trunk| trunk.incoming_only >= trunk.channels)
    }

    /// Returns the number of lines that all servers together keep for callers.
    pub(crate) fn incoming_only_lines(&self) -> u32 {
        self.servers.iter().map(|server| server.line_use.incoming_only).sum()
    }

    /// Returns the time after which a silent failure of `trunk` is noticed, if it ever is.
    pub(crate) fn trunk_check_delay(&self, trunk: TrunkId) -> Option<Span> {
        self.trunks[trunk.index()].routing.health_check_delay
    }

    /// Returns whether `part` hangs when an analysis or its domain fails it.
    pub(crate) fn fails_silently(&self, part: Part) -> bool {
        matches!(part, Part::Trunk(trunk) if self.trunk_check_delay(trunk).is_some())
    }

    /// Returns the `numbers` of `trunk`, or `None` if it delivers all.
    pub(crate) fn numbers_of_trunk(&self, trunk: TrunkId) -> Option<&[FaxNumber]> {
        self.trunks[trunk.index()].routing.numbers.as_deref()
    }

    pub(crate) fn has_listed_numbers(&self) -> bool {
        self.trunks.iter().any(|trunk| trunk.routing.numbers.is_some())
    }

    #[inline]
    pub(crate) fn trunk_delivers(&self, trunk: TrunkId, number: FaxNumber) -> bool {
        self.numbers_of_trunk(trunk).is_none_or(|numbers| numbers.contains(&number))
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
        let mut lists = self.trunks.iter().filter_map(|trunk| trunk.routing.numbers.as_ref());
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

    pub(crate) fn number_of_client(&self, client: ClientId) -> FaxNumber {
        self.clients[client.index()].number.owner
    }

    /// Returns the `other-numbers` of a traffic source.
    pub(crate) fn numbers_of_traffic(&self, source: usize) -> Vec<FaxNumber> {
        self.traffic[source].other_numbers.iter().map(|number| number.owner).collect()
    }

    /// Returns the numbers that the active traffic dials.
    pub(crate) fn dialled_numbers(&self) -> CompactSet<FaxNumber> {
        let mut called = CompactSet::new();
        let mut numbers = CompactSet::new();
        for (source, traffic) in
            self.traffic.iter().enumerate().filter(|(_, traffic)| traffic.active)
        {
            if let Arrivals::Log(replay) = &traffic.arrivals {
                called.extend(
                    replay
                        .rows
                        .iter()
                        .filter(|row| row.direction == Direction::Incoming)
                        .map(|row| row.client),
                );
            } else if let Some(Route::ToClient(_, clients)) = traffic.mix().map(|mix| &mix.route) {
                called.extend(clients.iter().copied());
            }
            numbers.extend(self.numbers_of_traffic(source));
        }
        numbers.extend(called.into_iter().map(|client| self.number_of_client(client)));
        numbers
    }
}
