//! Maps the endpoints named in a call log to clients and facsimiles (remote fax
//! machines) of the scenario.
//!
//! An endpoint maps to the entity of the same name if there is one. Otherwise it is assigned a
//! stand-in: one of the entities that the traffic source lists for this purpose, in round-robin
//! order. The endpoint keeps its stand-in for later calls. If that stand-in is busy with another
//! call, the endpoint is assigned an additional one. Every unnamed endpoint counts as a different
//! party.

use std::collections::HashMap;

use crate::base::ids::ServerId;
use crate::base::units::Date;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::{EntityId, Name};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::Value;

/// Returns the ID of the server called `name`.
pub(super) fn find_server(name: &str, reader: &ScenarioReader) -> Option<ServerId> {
    let found = reader.names.find(name).filter(|(kind, _)| *kind == EntityKind::Server);
    found.map(|(_, index)| index.into())
}

/// Returns the primary server of the client called `client`.
fn primary_server(client: &str, reader: &ScenarioReader) -> Option<ServerId> {
    let configured = reader.root.table(EntityKind::Client.key())?.table(client)?.get("server")?;
    let first = match &configured.value {
        Value::List(servers) => servers.first()?,
        _ => configured,
    };
    match &first.value {
        Value::Text(name) => find_server(name, reader),
        _ => None,
    }
}

/// Maps logged endpoints to entities with the ID type `I`.
pub(in crate::scenario) struct EndpointMapper<'a, I> {
    stand_ins: &'a [Name<I>],
    /// The scenario key that lists the stand-ins, for error messages.
    key: &'static str,
    reader: &'a ScenarioReader<'a>,
    /// The primary server of each stand-in, or `None` if the stand-in is not a client.
    primary_servers: Vec<Option<ServerId>>,
    /// The end of each stand-in's latest call.
    busy_until: Vec<Option<Date>>,
    /// The indices of the stand-ins assigned to each endpoint name.
    assigned: HashMap<String, Vec<usize>>,
    /// The index at which the round-robin search for a stand-in starts.
    next_index: usize,
}

impl<'a, I: EntityId> EndpointMapper<'a, I> {
    pub(in crate::scenario) fn new(
        stand_ins: &'a [Name<I>],
        key: &'static str,
        reader: &'a ScenarioReader<'a>,
    ) -> Self {
        let primary_server_of = |name: &Name<I>| primary_server(&name.to_string(), reader);
        let busy_until = vec![None; stand_ins.len()];
        let assigned = HashMap::new();
        Self {
            stand_ins,
            key,
            reader,
            primary_servers: stand_ins.iter().map(primary_server_of).collect(),
            busy_until,
            assigned,
            next_index: 0,
        }
    }

    /// Returns the entity that represents `endpoint` in a call from `call_start` to `call_end`. For
    /// `user@host`, `user` is also tried as a name. The stand-in is one of `server` if that has any,
    /// also for a number that several servers share. Fails if the name matches nothing and there are no
    /// stand-ins.
    pub(in crate::scenario) fn resolve(
        &mut self,
        endpoint: &str,
        (call_start, call_end): (Date, Date),
        server: Option<ServerId>,
    ) -> Result<I, String> {
        let user = endpoint.split('@').next().unwrap_or(endpoint);
        let find_entity = |name| self.reader.names.find(name).filter(|(kind, _)| *kind == I::KIND);
        if let Some((_, index)) = find_entity(endpoint).or_else(|| find_entity(user)) {
            return Ok(I::from(index));
        }
        let count = self.stand_ins.len();
        if count == 0 {
            let noun = I::KIND.noun();
            let key = self.key;
            let endpoint = if endpoint.is_empty() {
                "with an empty name".to_owned()
            } else {
                format!("called `{endpoint}`")
            };
            return Err(format!(
                "there is no {noun} {endpoint}; list stand-ins for unknown names in `{key}`"
            ));
        }
        let is_free =
            |&stand_in: &usize| self.busy_until[stand_in].is_none_or(|until| until <= call_start);
        let server = server.filter(|_| self.primary_servers.contains(&server));
        let is_preferred =
            |stand_in: &usize| server.is_none() || self.primary_servers[*stand_in] == server;
        let already_assigned = self
            .assigned
            .get(endpoint)
            .filter(|_| !endpoint.is_empty())
            .map_or(&[][..], Vec::as_slice);
        let round_robin = || (0..count).map(|offset| (self.next_index + offset) % count);
        let (stand_in, is_new_assignment) = if let Some(&stand_in) =
            already_assigned.iter().find(|stand_in| is_free(stand_in) && is_preferred(stand_in))
        {
            (stand_in, false)
        } else {
            let preferred = round_robin().filter(is_preferred).find(is_free);
            let free = preferred.or_else(|| round_robin().find(is_free));
            match (free, already_assigned.first()) {
                (Some(stand_in), _) => (stand_in, true),
                // If all stand-ins are busy, one of them takes an overlapping call.
                (None, Some(&stand_in)) => (stand_in, false),
                (None, None) => (self.next_index % count, true),
            }
        };
        if is_new_assignment {
            self.next_index = (stand_in + 1) % count;
            if !endpoint.is_empty() {
                self.assigned.entry(endpoint.to_owned()).or_default().push(stand_in);
            }
        }
        self.busy_until[stand_in] = self.busy_until[stand_in].max(Some(call_end));
        Ok(self.stand_ins[stand_in].id())
    }
}
