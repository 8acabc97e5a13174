//! The results of `plan` and `failover` as JSON. `faxsim schema` is generated from these types, so their
//! comments are written for users.

mod batch_advice;
pub(crate) mod failover;
pub(crate) mod plan;
pub(crate) mod situation;
mod year;
