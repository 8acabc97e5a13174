//! Black-box tests of the step function, with arbitrary inputs under each decentralised policy.

mod arbitrary;
mod fax_spooler;
mod responses;
mod totality;
