//! Checks that the protocol still does what it did, and whether it can ever lose or double a fax.
//! The real servers run in a [`world`] without time, which must keep [`invariants`]. Random
//! [`walk`]s go through that world, and a [`check`] explores everything that can happen in it. A
//! broken law comes with a [`log`] that can be [`replay`]ed. [`mutants`] of the protocol show that
//! the laws find mistakes.
//!
//! Whole runs with the models are checked, too. [`fuzz`] makes random ones and judges them, a
//! scenario may [`expect`] things of its runs, and runs are compared with [`golden`] records and
//! with sequences of [`letters`]. Where a run is not as expected, `suspect` finds a fax that shows
//! it.
//!
//! The world knows no models of the network: whatever the interface of the servers' logic allows
//! can happen in it.

pub mod check;
pub mod expect;
pub mod fuzz;
pub mod golden;
pub mod invariants;
pub mod letters;
pub mod log;
pub mod mutants;
pub mod replay;
pub(crate) mod sequence;
pub(crate) mod suspect;
pub mod walk;
mod wording;
pub mod world;
