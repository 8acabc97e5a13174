//! Invariants of the untimed model, the [`World`]: those that hold after every action
//! ([`check_safety`]) and those that hold at quiescence ([`check_quiescent`]). The `hardened`
//! protocol satisfies all of them. The checks are in the submodules.

mod calls;
mod delivered_once;
mod drained;
mod durability;
mod quiescence;
mod reported_once;
mod valid_requests;
mod waits;

use std::fmt;

use super::ledger::RESULTS_ARE_TRUE;
use super::world::World;
use crate::node::systems::crash::Crash;
use crate::node::systems::{BrokenInvariant, Policy};
use crate::protocol::PropertyKind;
use crate::verify::exemptions::ExemptionUses;

/// A violated invariant and a description of the violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The name of the invariant.
    pub invariant: &'static str,
    /// A description of the violation.
    pub what: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.invariant, self.what)
    }
}

impl Violation {
    pub(crate) fn of_crash(Crash(message): &Crash) -> Self {
        Self { invariant: NO_CRASH, what: message.to_string() }
    }

    /// Converts the violation of one of a protocol's own invariants.
    pub(super) fn of_protocol(BrokenInvariant { name, description }: BrokenInvariant) -> Self {
        Self { invariant: name, what: description }
    }
}

/// Servers keep an accepted job until it is delivered or abandoned, unless faults destroy all its
/// copies.
pub const NO_JOB_LOST: &str = "no fax is lost";
/// A client gets one result for a job, and a different one only if the job is in doubt, that is, a
/// server could not determine whether it was delivered.
pub const REPORTED_ONCE: &str = "at most one result per fax";
/// A recipient gets a document a second time only if the first delivery is in doubt, that is, a
/// server could not determine whether it succeeded.
pub const DELIVERED_ONCE: &str = "no undetected duplicates";
/// No server sends, relays or confirms a document that it does not have.
pub const REQUESTS_ARE_VALID: &str = "servers request only valid operations";
/// Once faults have ceased, every job is settled and its client knows the result.
pub const EVERY_JOB_COMPLETES: &str = "every job completes";
/// Once every job is settled, no server holds any document or reservation.
pub const NO_RESOURCE_LEAKED: &str = "no leaked state";

/// No step ends in a panic or an exception, and time does not stand still.
pub(crate) const NO_CRASH: &str = "no panic, exception or endless loop";

/// No fax is dialled before its `send-at` time, or outside its permitted `hours`.
pub(crate) const SEND_WINDOW_RESPECTED: &str = "no call is made outside the send window";
/// A server makes no more calls for a fax than the `dials` setting allows.
pub(crate) const DIAL_LIMIT_RESPECTED: &str = "no server exceeds the attempt limit";

/// The copies of a fax are in different failure domains, if a peer allows that.
pub(crate) const COPIES_SPAN_DOMAINS: &str = "no failure domain holds every copy";

/// Turns the description that a check returns into a violation of `invariant`.
pub(super) fn to_result(
    invariant: &'static str,
    description: Option<String>,
) -> Result<(), Violation> {
    description.map_or(Ok(()), |what| Err(Violation { invariant, what }))
}

/// Checks the invariants that hold after every action, including the protocol's own.
pub fn check_safety(world: &World) -> Result<(), Violation> {
    check_safety_with(world, &mut ExemptionUses::default())
}

/// Like [`check_safety`], and adds the exemptions that the state needs to `uses`.
pub(super) fn check_safety_with(world: &World, uses: &mut ExemptionUses) -> Result<(), Violation> {
    if let Some(crash) = world.failed_step() {
        return Err(Violation::of_crash(crash));
    }
    uses.merge(world.calls().exemptions());
    to_result(NO_JOB_LOST, durability::find_violation(world, uses))?;
    to_result(REPORTED_ONCE, reported_once::find_violation(world, uses))?;
    to_result(RESULTS_ARE_TRUE, reported_once::find_false_success(world))?;
    to_result(DELIVERED_ONCE, delivered_once::find_violation(world, uses))?;
    to_result("every wait has a timer", waits::find_violation(world))?;
    to_result(REQUESTS_ARE_VALID, valid_requests::find_violation(world))?;
    to_result(SEND_WINDOW_RESPECTED, calls::find_early_call(world))?;
    to_result(DIAL_LIMIT_RESPECTED, calls::find_excess_call(world))?;
    to_result(COPIES_SPAN_DOMAINS, durability::find_copies_in_one_domain(world, uses))?;
    world.calls().check()?;
    check_own(world, PropertyKind::Always)
}

fn check_own(world: &World, kind: PropertyKind) -> Result<(), Violation> {
    let Policy::Registered(protocol) = world.policy() else { return Ok(()) };
    protocol.check_invariants(kind, world.node_states()).map_err(Violation::of_protocol)
}

/// Checks that draining servers have no jobs of their own. Call this once everything else is idle.
/// Clients need not have requested their received faxes yet.
pub(crate) fn check_drained(world: &World) -> Result<(), Violation> {
    to_result("a drained server is empty", drained::find_violation(world))
}

/// Checks the invariants that hold once all faults are repaired and the world is quiescent.
pub(crate) fn check_quiescent(world: &World) -> Result<(), Violation> {
    check_quiescent_with(world, &mut ExemptionUses::default())
}

pub(super) fn check_quiescent_with(
    world: &World,
    uses: &mut ExemptionUses,
) -> Result<(), Violation> {
    to_result(EVERY_JOB_COMPLETES, quiescence::find_unsettled_job(world, uses))?;
    to_result(NO_RESOURCE_LEAKED, quiescence::find_leak(world, uses))?;
    check_own(world, PropertyKind::Eventually)
}
