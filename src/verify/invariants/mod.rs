//! The laws for worlds without time: those that hold after each action ([`always`]), and those that
//! hold once everything is calm ([`at_rest`]). The rules `hardened` keep them all. Each law has its
//! module.

mod calls;
mod calm;
mod delivered_once;
mod drained;
mod kept;
mod sound;
mod told_once;
mod waits;

use std::fmt;

use super::world::World;

/// A law that does not hold, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The law.
    pub law: &'static str,
    /// What is wrong.
    pub what: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.law, self.what)
    }
}

/// Servers keep an accepted job until it is settled.
pub const NONE_IS_LOST: &str = "no job is lost";
/// A client gets one result for a job, and another only if the job is in doubt.
pub const TOLD_ONCE: &str = "nobody is told twice";
/// A facsimile gets a document again only if nobody can tell whether it has it.
pub const DELIVERED_ONCE: &str = "no document is doubled without a doubt";
/// No server sends, passes on or confirms a document that it doesn't have.
pub const ASKS_FOR_WHAT_IS: &str = "servers ask only for what can be";
/// Once faults are over, every job is settled and its client knows the result.
pub const COMES_TO_AN_END: &str = "every job comes to an end";
/// Once every job is settled, no server keeps anything.
pub const NOTHING_IS_LEFT: &str = "nothing is left behind";

/// No fax is dialled before its `send-at`, or outside its `hours`.
pub(crate) const KEEPS_SEND_TIMES: &str = "no call is made outside the send window";
/// A server calls at most `dials` times for a fax.
pub(crate) const LIMITS_DIALS: &str = "no server exceeds the dial limit";

type Law = (&'static str, fn(&World) -> Option<String>);

const ALWAYS: [Law; 7] = [
    (NONE_IS_LOST, kept::broken),
    (TOLD_ONCE, told_once::broken),
    (DELIVERED_ONCE, delivered_once::broken),
    ("every wait has a timer", waits::broken),
    (ASKS_FOR_WHAT_IS, sound::broken),
    (KEEPS_SEND_TIMES, calls::early),
    (LIMITS_DIALS, calls::surplus),
];

const AT_REST: [Law; 2] =
    [(COMES_TO_AN_END, calm::unsettled), (NOTHING_IS_LEFT, calm::left_behind)];

fn first_broken(laws: &[Law], world: &World) -> Result<(), Violation> {
    for &(law, broken) in laws {
        if let Some(what) = broken(world) {
            return Err(Violation { law, what });
        }
    }
    Ok(())
}

/// The laws that hold after every action.
pub fn always(world: &World) -> Result<(), Violation> {
    first_broken(&ALWAYS, world)
}

/// Checks servers that are being drained, once everything else is calm. No terminal need have asked
/// for its documents yet.
pub fn after_drain(world: &World) -> Result<(), Violation> {
    first_broken(&[("a drained server is empty", drained::broken)], world)
}

/// The laws that hold once faults are cured and everything has come to rest.
pub fn at_rest(world: &World) -> Result<(), Violation> {
    first_broken(&AT_REST, world)
}
