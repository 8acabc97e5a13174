//! Verification: checks that the protocol never loses or duplicates a fax, and that its behaviour
//! has not changed.
//!
//! The real server logic runs in an untimed model, the `world`, which must satisfy the
//! `invariants`. A random `walk` samples the model's states, and the model checker ([`check`])
//! explores them exhaustively. Each violation comes with a `log` of actions that `replay` can
//! repeat. The `mutants` of the protocol, each with a deliberate bug, show that the invariants
//! detect bugs. The world uses no network model: anything that the server logic's interface allows
//! can happen in it.
//!
//! Full simulation runs are checked too. `fuzz` generates random runs and checks invariants on
//! them, and `expect` evaluates the expectations that a scenario states about its own results.
//! Runs are also compared with `golden` records and with expected message sequences, written with
//! a one-letter code for each message type (`letters`). When an expectation fails, `suspect`
//! finds a fax that illustrates the failure.

pub mod check;
pub(crate) mod exemptions;
pub(crate) mod expect;
mod exposure;
pub(crate) mod fuzz;
pub(crate) mod golden;
pub(crate) mod invariants;
pub(crate) mod ledger;
pub(crate) mod letters;
pub(crate) mod log;
pub(crate) mod mutants;
pub(crate) mod own_marks;
mod plurals;
pub(crate) mod replay;
pub(crate) mod sequence;
pub(crate) mod suspect;
pub(crate) mod walk;
pub(crate) mod world;
