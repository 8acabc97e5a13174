//! PSTN numbers in a scenario file. A number belongs either to one server or to a load balancer.

use serde_json::{Value as Json, json};

use super::call_paths::{FaxNumber, Place};
use super::load_balancers::LoadBalancer;
use crate::base::ids::{ClientId, LanId, ServerId};
use crate::scenario::Scenario;
use crate::scenario::syntax::entity_tables::named_tables;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::{NAME_PATTERN, Name};
use crate::scenario::syntax::parsers::{ValueParser, list, name, reject_duplicates};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{Section, keys_of, section};
use crate::scenario::syntax::tree::{Node, Table, Value};

section! {
    /// A PSTN number that several servers answer. By default a call goes to the first available
    /// server: one that is up and not drained, with a working fax modem and an idle line.
    pub(crate) struct LoadBalancerSpec => Self, check_load_balancer {
        /// The servers of the load balancer or hunt group, in the order in which they are tried.
        servers: Vec<Name<ServerId>> = list(name::<ServerId>()).at_least(1), required;
        /// The LANs on which it stands. Empty if it always reaches every server.
        place: Vec<LanId> = keys_of::<Place>(), included;
        /// How it distributes its calls.
        balancer: LoadBalancer = keys_of::<LoadBalancer>(), included;
    }
}

/// A PSTN number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PhoneNumber {
    /// The servers that answer the number, in the order in which they are tried. Never empty.
    pub servers: Vec<ServerId>,
    pub(crate) owner: FaxNumber,
}

impl PhoneNumber {
    /// Returns the number of a server's own lines.
    pub(super) fn of_server(server: ServerId) -> Self {
        Self { servers: vec![server], owner: FaxNumber::Server(server) }
    }
}

/// Returns the index of the number to dial on the 1-based `attempt`. Attempts cycle through the
/// recipient's own number (index 0) and the traffic source's alternative numbers (from index 1).
pub(crate) const fn dialled_number_index(alternative_count: usize, attempt: u32) -> usize {
    (attempt as usize - 1) % (alternative_count + 1)
}

impl Scenario {
    /// Returns the number that a remote caller dials on its 1-based `attempt` to send a fax to
    /// `client`. `source` is the index of the fax's traffic source.
    pub(crate) fn dialled_number(
        &self,
        source: u32,
        client: ClientId,
        attempt: u32,
    ) -> &PhoneNumber {
        let alternatives = &self.traffic[source as usize].other_numbers;
        match dialled_number_index(alternatives.len(), attempt) {
            0 => &self.clients[client.index()].number,
            index => &alternatives[index - 1],
        }
    }
}

/// Accepts the name of a server or load balancer, and yields its number.
pub(super) fn phone_number() -> PhoneNumberParser {
    PhoneNumberParser
}

/// See [`phone_number`].
pub(in crate::scenario) struct PhoneNumberParser;

impl ValueParser for PhoneNumberParser {
    type Output = PhoneNumber;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": NAME_PATTERN })
    }

    fn expected(&self) -> String {
        "the name of a server or load balancer".to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<PhoneNumber, ScenarioError> {
        let owner = FaxNumberParser.read(node, reader)?;
        let index = match owner {
            FaxNumber::Server(server) => return Ok(PhoneNumber::of_server(server)),
            FaxNumber::Balancer(index) => index as usize,
        };
        // The `Scenario` does not exist yet, so read the load balancer from its TOML table.
        let group = named_tables(reader.root, EntityKind::LoadBalancer).nth(index);
        let (_, group) = group.expect("load balancers are read before their names are used");
        let servers = LoadBalancerSpec::read(group, reader)?.servers;
        Ok(PhoneNumber { servers: servers.iter().map(Name::id).collect(), owner })
    }
}

/// Like [`PhoneNumberParser`], but yields the number's owner.
pub(super) struct FaxNumberParser;

impl ValueParser for FaxNumberParser {
    type Output = FaxNumber;

    fn schema(&self) -> Json {
        PhoneNumberParser.schema()
    }

    fn expected(&self) -> String {
        PhoneNumberParser.expected()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<FaxNumber, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        match reader.names.resolve(text, &[EntityKind::Server, EntityKind::LoadBalancer]) {
            Ok((EntityKind::Server, index)) => Ok(FaxNumber::Server(index.into())),
            Ok((_, index)) => Ok(FaxNumber::Balancer(index as u32)),
            Err(message) => Err(reader.error_at(&node.location, message)),
        }
    }
}

fn check_load_balancer(
    mut group: LoadBalancerSpec,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<LoadBalancerSpec, ScenarioError> {
    reject_duplicates(&group.servers, "servers", table, reader)?;
    group.balancer.servers = group.servers.iter().map(Name::id).collect();
    Ok(group)
}
