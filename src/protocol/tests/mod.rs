//! Black-box tests of the step functions of `FaxSpooler` and of the decentralised policies, mostly
//! with arbitrary inputs.

mod arbitrary;
mod fax_spooler;
mod responses;
mod totality;
