//! Policies of a scenario's own: an expression that is worked out for each peer that has offered to help, and
//! says which is the best. Here is all that such an expression can speak of.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

use super::expression::Expression;
use super::message::Free;
use super::parts::Part;
use super::setup::Setup;
use crate::ids::ServerId;
use crate::units::{Octets, Span};

/// By what offers are compared.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Order {
    /// What is worked out for each.
    pub expression: Expression,
    /// The best one has the highest value, not the lowest.
    pub is_highest: bool,
    /// Chance decides between equal ones, not which came first.
    pub by_chance: bool,
}

impl Order {
    pub(crate) const fn new(expression: Expression, is_highest: bool, by_chance: bool) -> Self {
        Self { expression, is_highest, by_chance }
    }
}

/// A way of picking a helper that a scenario defines. Equal ones are one, which stays for as long as the
/// program runs: so it can be copied like those that have always been there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Policy(&'static Definition);

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Definition {
    name: String,
    order: Order,
    /// What a call costs at each server, which all know beforehand.
    call_costs: Vec<Span>,
}

impl Policy {
    /// The policy of this name, where a call costs so much at each of the servers.
    pub(crate) fn new(name: &str, order: &Order, call_costs: Vec<Span>) -> Self {
        static ALL: Mutex<BTreeSet<&Definition>> = Mutex::new(BTreeSet::new());
        let definition = Definition { name: name.to_owned(), order: order.clone(), call_costs };
        Self(for_good(&ALL, Box::new(definition)))
    }

    /// What the scenario calls it.
    pub fn name(self) -> &'static str {
        &self.0.name
    }

    /// By what it compares offers.
    pub fn order(self) -> &'static Order {
        &self.0.order
    }

    /// Whether its expression speaks of how many documents wait.
    pub(crate) fn compares_queues(self) -> bool {
        let waiting = FACTS.iter().position(|fact| fact.name == "waiting");
        waiting.is_some_and(|fact| self.order().expression.speaks_of(fact))
    }

    /// The place of a peer among those that have offered to help: the lowest helps.
    pub(super) fn rank(self, peer: &Candidate) -> i64 {
        let Order { expression, is_highest, .. } = self.order();
        let value = expression.value(|fact| (FACTS[fact].value)(peer, self));
        // This turns the order round, and no value is too large for it.
        if *is_highest { !value } else { value }
    }
}

/// The one of all values that equals this one; it stays for as long as the program runs.
pub(crate) fn for_good<T: Ord + ?Sized>(
    all: &Mutex<BTreeSet<&'static T>>,
    value: Box<T>,
) -> &'static T {
    let mut all = all.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(known) = all.get(&*value) {
        return known;
    }
    let value = Box::leak(value);
    all.insert(value);
    value
}

/// What help is wanted for.
#[derive(Clone, Copy, Debug)]
pub(super) struct Need {
    /// What has dropped out.
    pub(super) trouble: Part,
    /// The size of the document as far as it is known.
    pub(super) size: Octets,
}

/// A peer that has offered to help, as the asking server sees it; or, where queues are compared, that server itself.
pub(super) struct Candidate<'a> {
    pub(super) setup: &'a Setup,
    pub(super) need: Need,
    /// The peer that helped last.
    pub(super) last: Option<ServerId>,
    pub(super) id: ServerId,
    pub(super) free: Free,
}

impl Candidate<'_> {
    pub(super) fn is_near(&self) -> bool {
        self.id == self.setup.id || self.setup.near.contains(&self.id)
    }

    /// What is left of the part that dropped out.
    pub(super) fn left(&self) -> i64 {
        whole(self.free.left(self.need.trouble))
    }

    /// How much of that part is in use.
    pub(super) fn load(&self) -> i64 {
        whole(self.free.load(self.need.trouble))
    }

    /// Its place in the list of peers, from 1; the server itself has 0.
    pub(super) fn place(&self) -> i64 {
        self.place_of(self.id)
    }

    fn place_of(&self, id: ServerId) -> i64 {
        let place = self.setup.peers.iter().position(|&peer| peer == id);
        place.map_or(0, |place| place as i64 + 1)
    }

    /// Its place where the list begins after the peer that helped last.
    pub(super) fn turn(&self) -> i64 {
        let last = self.last.map_or(0, |last| self.place_of(last));
        let turn = self.place() - last;
        if turn > 0 { turn } else { turn + self.setup.peers.len() as i64 }
    }

    fn is_in_trouble(&self, part: Part) -> i64 {
        (self.need.trouble == part).into()
    }
}

fn whole(number: u64) -> i64 {
    number.try_into().unwrap_or(i64::MAX)
}

/// Something that a server knows of a peer that has offered to help, or of the document.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fact {
    /// What expressions call it.
    pub(crate) name: &'static str,
    pub(crate) unit: &'static str,
    pub(crate) meaning: &'static str,
    value: fn(&Candidate, Policy) -> i64,
}

macro_rules! facts {
    ($($name:ident, $unit:literal, $meaning:literal, $value:expr;)*) => {
        [$(Fact { name: stringify!($name), unit: $unit, meaning: $meaning, value: $value }),*]
    };
}

/// Everything that an expression can speak of.
pub(crate) const FACTS: [Fact; 16] = facts![
    lines, "1", "number of working lines on the peer", |it, _| it.free.lines_in_all.into();
    idle_lines, "1", "lines that the peer can offer: idle, not reserved, and not held back for its own clients",
        |it, _| it.free.lines.into();
    storage, "B", "size of the peer's disk", |it, _| whole(it.free.memory_in_all.get());
    free_storage, "B", "free disk space on the peer that is not reserved", |it, _| whole(it.free.memory.get());
    free, "1 or B", "`free_storage` if the requesting server is short of disk space, otherwise `idle_lines`", |it, _| it.left();
    load, "1/1000", "the peer's disk utilisation if the requesting server is short of disk space, otherwise its line utilisation", |it, _| it.load();
    waiting, "1", "number of faxes queued for a line on the peer", |it, _| it.free.waiting.into();
    call_cost, "s", "the peer's `call-cost`, in whole seconds", |it, policy| {
        let cost = policy.0.call_costs.get(it.id.index()).copied().unwrap_or_default();
        whole(cost.as_nanos() / 1_000_000_000)
    };
    same_lan, "1", "1 if the peer is on the same LAN as the requesting server, otherwise 0", |it, _| it.is_near().into();
    place, "1", "the peer's position in the requesting server's `peers` list, starting at 1", |it, _| it.place();
    turn, "1", "like `place`, but counted from after the peer that last took over a fax (round robin)", |it, _| it.turn();
    size, "B", "size of the fax, or of the part received so far", |it, _| whole(it.need.size.get());
    storage_trouble, "1", "1 if the requesting server is short of disk space, or is being drained and holds a fax, otherwise 0", |it, _| it.is_in_trouble(Part::Storage);
    line_trouble, "1", "1 if the requesting server has no idle line, otherwise 0", |it, _| it.is_in_trouble(Part::Line);
    unit_trouble, "1", "1 if the requesting server's fax modem has failed, or the server is being drained and has a fax to \
         send, otherwise 0",
        |it, _| it.is_in_trouble(Part::Unit);
    imaging_trouble, "1", "1 if rendering has failed on the requesting server, otherwise 0", |it, _| it.is_in_trouble(Part::Imaging);
];

#[cfg(test)]
mod tests {
    use super::*;

    fn policy(text: &str) -> Policy {
        let number = |name: &str| FACTS.iter().position(|fact| fact.name == name);
        let expression = Expression::parse(text, &number).expect("an expression");
        let call_costs = [0, 0, 2_900].map(Span::from_millis).to_vec();
        Policy::new("mine", &Order::new(expression, false, true), call_costs)
    }

    #[test]
    fn each_fact_has_its_own_value() {
        let setup = Setup {
            id: ServerId(0),
            peers: [3, 1, 2].map(ServerId).to_vec(),
            near: vec![ServerId(2)],
            waiting_room: None,
            proxy: None,
            call_cost: Span::ZERO,
            retries: crate::protocol::Retries::default(),
        };
        let (memory, memory_in_all) = (Octets::new(70), Octets::new(100));
        let free = Free { memory, memory_in_all, lines: 4, lines_in_all: 5, places: 0, waiting: 6 };
        let values = |trouble, last| {
            let need = Need { trouble, size: Octets::new(8) };
            let peer = Candidate { setup: &setup, need, last, id: ServerId(2), free };
            let value = |fact: &Fact| format!("{} {}", fact.name, policy(fact.name).rank(&peer));
            FACTS.iter().map(value).collect::<Vec<_>>().join(", ")
        };
        assert_eq!(
            values(Part::Line, None),
            "lines 5, idle_lines 4, storage 100, free_storage 70, free 4, load 200, waiting 6, \
             call_cost 2, same_lan 1, place 3, turn 3, size 8, storage_trouble 0, line_trouble 1, \
             unit_trouble 0, imaging_trouble 0"
        );
        let said = values(Part::Storage, Some(ServerId(1)));
        assert!(said.contains("free 70, load 300"), "{said}");
        assert!(said.contains("turn 1, size 8, storage_trouble 1, line_trouble 0"), "{said}");
        assert!(values(Part::Unit, Some(ServerId(2))).contains("turn 3, size 8"));
    }

    #[test]
    fn equal_policies_are_one() {
        assert_eq!(policy("lines"), policy("lines"));
        assert!(std::ptr::eq(policy("lines").0, policy("lines").0));
        assert_ne!(policy("lines"), policy("lines "));
    }
}
