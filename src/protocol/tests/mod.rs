//! Black-box tests of the step functions of `FaxSpooler` and of the decentralised policies (those
//! in which each server decides for itself). Most of the tests use arbitrary inputs.

mod arbitrary;
mod fax_spooler;
mod responses;
pub(super) mod stored_text;
mod totality;
