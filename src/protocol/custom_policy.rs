//! Custom policies for selecting a helper, the peer that takes over a fax from a server that lacks
//! a resource. Here, a *policy* is a strategy for that selection, not a whole protocol.
//!
//! A scenario defines an expression, which is evaluated for each peer's offer to find the best one.
//! This module also defines the variables that such expressions can use.

use std::sync::{Mutex, PoisonError};

use super::expression::Expression;
use super::message::FreeCapacity;
use super::parts::Part;
use super::setup::ServerSetup;
use crate::base::ids::ServerId;
use crate::base::ordering::CompactSet;
use crate::base::units::{Bytes, Span};

/// The criterion by which a custom policy ranks offers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct OfferRanking {
    /// The expression that is evaluated for each offer.
    pub expression: Expression,
    /// Whether the highest value wins, rather than the lowest.
    pub is_highest: bool,
    /// Whether ties are broken at random, rather than by arrival order.
    pub by_chance: bool,
}

impl OfferRanking {
    pub(crate) const fn new(expression: Expression, is_highest: bool, by_chance: bool) -> Self {
        Self { expression, is_highest, by_chance }
    }
}

/// A selection strategy defined in a scenario. Definitions are interned for the lifetime of the
/// process, so that this type is `Copy` like the built-in strategies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CustomPolicy(&'static PolicyDefinition);

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct PolicyDefinition {
    name: String,
    ranking: OfferRanking,
    /// The cost of a call from each server, indexed by server. A cost is expressed as the delay
    /// that a user would accept to avoid it. All servers know these costs in advance.
    call_costs: Vec<Span>,
}

impl CustomPolicy {
    /// Interns a policy. `call_costs` is indexed by server.
    pub(crate) fn new(name: &str, ranking: &OfferRanking, call_costs: Vec<Span>) -> Self {
        static INTERNED: Mutex<CompactSet<&PolicyDefinition>> = Mutex::new(CompactSet::new());
        let definition =
            PolicyDefinition { name: name.to_owned(), ranking: ranking.clone(), call_costs };
        Self(intern(&INTERNED, Box::new(definition)))
    }

    /// Returns the policy's name in the scenario.
    pub fn name(self) -> &'static str {
        &self.0.name
    }

    /// Returns the criterion by which the policy ranks offers.
    pub fn order(self) -> &'static OfferRanking {
        &self.0.ranking
    }

    /// Whether the expression uses the queue length, `waiting`.
    pub(crate) fn compares_queues(self) -> bool {
        let waiting_index = POLICY_VARIABLES.iter().position(|variable| variable.name == "waiting");
        waiting_index.is_some_and(|index| self.order().expression.uses_variable(index))
    }

    /// Returns the sort key of a candidate's offer. The lowest key wins, whether the policy prefers
    /// low or high values.
    pub(super) fn rank(self, candidate: &Candidate) -> i64 {
        let value = self.evaluate(candidate, |_, _| {});
        // Bitwise NOT reverses the order and, unlike negation, cannot overflow.
        if self.order().is_highest { !value } else { value }
    }

    /// Evaluates the expression for `candidate`, passing the operands of each division to
    /// `on_division`.
    pub(super) fn evaluate(self, candidate: &Candidate, on_division: impl FnMut(i64, i64)) -> i64 {
        let value_of = |index: usize| (POLICY_VARIABLES[index].value)(candidate, self);
        self.order().expression.evaluate(value_of, on_division)
    }
}

/// Returns the entry of `pool` that equals `value`. If there is none, leaks `value` and adds it.
pub(crate) fn intern<T: Ord + ?Sized>(
    pool: &Mutex<CompactSet<&'static T>>,
    value: Box<T>,
) -> &'static T {
    let mut pool = pool.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(existing) = pool.get(&*value) {
        return existing;
    }
    let value = Box::leak(value);
    pool.insert(value);
    value
}

/// The reason for a request for help.
#[derive(Clone, Copy, Debug)]
pub(super) struct HelpRequest {
    /// The part (disk, line, fax modem or image processor) that the requester lacks.
    pub(super) shortage: Part,
    /// The size of the document, or of the pages received so far.
    pub(super) size: Bytes,
}

/// A peer that has offered to help, as seen by the requester (the server that asked). When a policy
/// compares queue lengths, the requester is a candidate too.
pub(super) struct Candidate<'a> {
    /// The requester's configuration.
    pub(super) setup: &'a ServerSetup,
    pub(super) request: HelpRequest,
    /// The peer that the requester last chose as a helper.
    pub(super) last_helper: Option<ServerId>,
    /// The candidate's ID.
    pub(super) id: ServerId,
    /// The free capacity that the candidate reported.
    pub(super) free: FreeCapacity,
}

impl Candidate<'_> {
    pub(super) fn is_on_same_lan(&self) -> bool {
        self.id == self.setup.id || self.setup.near.contains(&self.id)
    }

    /// Returns the candidate's free disk space in bytes if the requester lacks disk space,
    /// otherwise its idle lines.
    pub(super) fn available(&self) -> i64 {
        saturate_to_i64(self.free.available(self.request.shortage))
    }

    /// Returns the candidate's disk utilisation if the requester lacks disk space, otherwise its
    /// line utilisation, in thousandths.
    pub(super) fn load(&self) -> i64 {
        saturate_to_i64(self.free.utilisation_permille(self.request.shortage))
    }

    /// Returns the candidate's position in the peer list, starting at 1. The requester itself has
    /// position 0.
    pub(super) fn position(&self) -> i64 {
        self.position_of(self.id)
    }

    fn position_of(&self, id: ServerId) -> i64 {
        let position = self.setup.peers.iter().position(|&peer| peer == id);
        position.map_or(0, |position| position as i64 + 1)
    }

    /// Returns the candidate's position in the peer list, counted cyclically so that the peer after
    /// the most recently chosen helper has position 1.
    pub(super) fn round_robin_position(&self) -> i64 {
        let last_helper_position = self.last_helper.map_or(0, |helper| self.position_of(helper));
        let offset = self.position() - last_helper_position;
        if offset > 0 { offset } else { offset + self.setup.peers.len() as i64 }
    }

    /// Returns 1 if the requester is short of `part`, otherwise 0.
    fn shortage_flag(&self, part: Part) -> i64 {
        (self.request.shortage == part).into()
    }
}

fn saturate_to_i64(number: u64) -> i64 {
    number.try_into().unwrap_or(i64::MAX)
}

/// A variable that expressions can use: a property of the offering peer, the document or the
/// requester's shortage.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PolicyVariable {
    /// The identifier used in expressions.
    pub(crate) name: &'static str,
    /// The unit shown in the documentation. "1" marks a plain number.
    pub(crate) unit: &'static str,
    pub(crate) description: &'static str,
    value: fn(&Candidate, CustomPolicy) -> i64,
}

macro_rules! variables {
    ($($name:ident, $unit:literal, $description:literal, $value:expr;)*) => {
        [$(PolicyVariable {
            name: stringify!($name),
            unit: $unit,
            description: $description,
            value: $value,
        }),*]
    };
}

/// All variables that expressions can use. Each entry gives a name, a unit, a description, and a
/// function that computes the value from the candidate (`it`) and the policy.
pub(crate) const POLICY_VARIABLES: [PolicyVariable; 16] = variables![
    lines, "1", "number of working lines on the peer", |it, _| it.free.lines_in_all.into();
    idle_lines, "1", "lines that the peer can offer: idle, not reserved, and not held back for its own clients",
        |it, _| it.free.lines.into();
    disk, "B", "size of the peer's disk", |it, _| saturate_to_i64(it.free.memory_in_all.get());
    free_disk, "B", "free disk space on the peer that is not reserved", |it, _| saturate_to_i64(it.free.memory.get());
    free, "1 or B", "`free_disk` if the requesting server is short of disk space, otherwise `idle_lines`", |it, _| it.available();
    load, "1/1000", "the peer's disk utilisation if the requesting server is short of disk space, otherwise its line utilisation", |it, _| it.load();
    waiting, "1", "number of faxes queued for a line on the peer", |it, _| it.free.waiting.into();
    call_cost, "s", "the peer's `call-cost`, in whole seconds", |it, policy| {
        let cost = policy.0.call_costs.get(it.id.index()).copied().unwrap_or_default();
        saturate_to_i64(cost.as_nanos() / 1_000_000_000)
    };
    same_lan, "1", "1 if the peer is on the same LAN as the requesting server, otherwise 0", |it, _| it.is_on_same_lan().into();
    place, "1", "the peer's position in the requesting server's `peers` list, starting at 1", |it, _| it.position();
    turn, "1", "like `place`, but counted from after the peer that last took over a fax (round robin)", |it, _| it.round_robin_position();
    size, "B", "size of the fax, or of the part received so far", |it, _| saturate_to_i64(it.request.size.get());
    disk_trouble, "1", "1 if the requesting server is short of disk space, or is being drained and holds a fax, otherwise 0", |it, _| it.shortage_flag(Part::Disk);
    line_trouble, "1", "1 if the requesting server has no idle line, otherwise 0", |it, _| it.shortage_flag(Part::Line);
    modem_trouble, "1", "1 if the requesting server's fax modem has failed, or the server is being drained and has a fax to \
         send, otherwise 0",
        |it, _| it.shortage_flag(Part::Modem);
    imaging_trouble, "1", "1 if rendering is slow or has failed on the requesting server, otherwise 0", |it, _| it.shortage_flag(Part::Imaging);
];

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a policy in which the lowest value of the expression `text` wins. A call from server
    /// 2 costs 2.9 s.
    fn policy(text: &str) -> CustomPolicy {
        let resolve =
            |name: &str| POLICY_VARIABLES.iter().position(|variable| variable.name == name);
        let expression = Expression::parse(text, &resolve).expect("the expression is valid");
        let call_costs = [0, 0, 2_900].map(Span::from_millis).to_vec();
        CustomPolicy::new("mine", &OfferRanking::new(expression, false, true), call_costs)
    }

    #[test]
    fn each_variable_evaluates_to_its_own_value() {
        let setup = ServerSetup {
            id: ServerId(0),
            peers: [3, 1, 2].map(ServerId).to_vec(),
            near: vec![ServerId(2)],
            waiting_room: None,
            proxy: None,
            call_cost: Span::ZERO,
            retries: crate::protocol::RetryPolicy::default(),
        };
        // The candidate is server 2, third in the peer list. `memory` is its free disk space, and
        // `memory_in_all` its disk size.
        let memory = Bytes::new(70);
        let memory_in_all = Bytes::new(100);
        let free = FreeCapacity {
            memory,
            memory_in_all,
            lines: 4,
            lines_in_all: 5,
            places: 0,
            waiting: 6,
        };
        let format_values = |shortage, last_helper| {
            let request = HelpRequest { shortage, size: Bytes::new(8) };
            let peer = Candidate { setup: &setup, request, last_helper, id: ServerId(2), free };
            let format_value = |variable: &PolicyVariable| {
                format!("{} {}", variable.name, policy(variable.name).rank(&peer))
            };
            POLICY_VARIABLES.iter().map(format_value).collect::<Vec<_>>().join(", ")
        };
        assert_eq!(
            format_values(Part::Line, None),
            "lines 5, idle_lines 4, disk 100, free_disk 70, free 4, load 200, waiting 6, \
             call_cost 2, same_lan 1, place 3, turn 3, size 8, disk_trouble 0, line_trouble 1, \
             modem_trouble 0, imaging_trouble 0"
        );
        let text = format_values(Part::Disk, Some(ServerId(1)));
        assert!(text.contains("free 70, load 300"), "{text}");
        assert!(text.contains("turn 1, size 8, disk_trouble 1, line_trouble 0"), "{text}");
        assert!(format_values(Part::Modem, Some(ServerId(2))).contains("turn 3, size 8"));
    }

    #[test]
    fn equal_policies_are_interned_once() {
        assert_eq!(policy("lines"), policy("lines"));
        assert!(std::ptr::eq(policy("lines").0, policy("lines").0));
        assert_ne!(policy("lines"), policy("lines "));
    }
}
