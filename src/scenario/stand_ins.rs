//! Whom the ends in a log stand for in a scenario: the part that is called like one, or else one of those that stand
//! in for others, in turn. Each is always the same, unless it is in several calls at once: it has as many
//! stand-ins then. Those without a name are each somebody else.

use std::collections::HashMap;

use crate::ids::ServerId;
use crate::scenario::kind::Kind;
use crate::scenario::names::{Identity, Name};
use crate::scenario::reader::Reader;
use crate::scenario::tree::Value;
use crate::units::Date;

/// The server of this name.
pub(super) fn server(name: &str, reader: &Reader) -> Option<ServerId> {
    let found = reader.names.find(name).filter(|(kind, _)| *kind == Kind::Server);
    found.map(|(_, number)| number.into())
}

/// The server whose client the terminal of this name is.
fn server_of(terminal: &str, reader: &Reader) -> Option<ServerId> {
    let own = reader.root.table(Kind::Terminal.key())?.table(terminal)?.get("server")?;
    let first = match &own.value {
        Value::List(servers) => servers.first()?,
        _ => own,
    };
    match &first.value {
        Value::Text(name) => server(name, reader),
        _ => None,
    }
}

/// The parts that the ends in a log are.
pub(super) struct Ends<'a, I> {
    stand_ins: &'a [Name<I>],
    /// The key that gives those.
    key: &'static str,
    reader: &'a Reader<'a>,
    /// The servers of those that are clients of one.
    servers: Vec<Option<ServerId>>,
    /// Until when each has calls.
    until: Vec<Option<Date>>,
    /// Stand-ins of each name, by their numbers.
    known: HashMap<String, Vec<usize>>,
    /// Who is next.
    next: usize,
}

impl<'a, I: Identity> Ends<'a, I> {
    pub(super) fn new(stand_ins: &'a [Name<I>], key: &'static str, reader: &'a Reader<'a>) -> Self {
        let server = |name: &Name<I>| server_of(&name.to_string(), reader);
        let (until, known) = (vec![None; stand_ins.len()], HashMap::new());
        Self {
            stand_ins,
            key,
            reader,
            servers: stand_ins.iter().map(server).collect(),
            until,
            known,
            next: 0,
        }
    }

    /// The part that is meant by this end of a call from one date to another. What stands before an `@` is a
    /// name, too. Clients of `server` are the first to stand in for others.
    pub(super) fn find(
        &mut self,
        end: &str,
        (begin, over): (Date, Date),
        server: Option<ServerId>,
    ) -> Result<I, String> {
        let user = end.split('@').next().unwrap_or(end);
        let is_part = |name| self.reader.names.find(name).filter(|(kind, _)| *kind == I::KIND);
        if let Some((_, number)) = is_part(end).or_else(|| is_part(user)) {
            return Ok(I::from(number));
        }
        let count = self.stand_ins.len();
        if count == 0 {
            let (noun, key) = (I::KIND.noun(), self.key);
            let end = if end.is_empty() {
                "with an empty name".to_owned()
            } else {
                format!("called `{end}`")
            };
            return Err(format!(
                "there is no {noun} {end}; list stand-ins for unknown names in `{key}`"
            ));
        }
        let is_free = |&at: &usize| self.until[at].is_none_or(|until| until <= begin);
        let is_near = |at: &usize| server.is_none() || self.servers[*at] == server;
        let own = self.known.get(end).filter(|_| !end.is_empty()).map_or(&[][..], Vec::as_slice);
        let in_turn = || (0..count).map(|number| (self.next + number) % count);
        let (at, is_given) = if let Some(&at) = own.iter().find(|at| is_free(at)) {
            (at, false)
        } else {
            let near = in_turn().filter(is_near).find(is_free);
            let any = near.or_else(|| in_turn().find(is_free));
            match (any, own.first()) {
                (Some(at), _) => (at, true),
                (None, Some(&at)) => (at, false),
                (None, None) => (self.next % count, true),
            }
        };
        if is_given {
            self.next = (at + 1) % count;
            if !end.is_empty() {
                self.known.entry(end.to_owned()).or_default().push(at);
            }
        }
        self.until[at] = self.until[at].max(Some(over));
        Ok(self.stand_ins[at].id())
    }
}
