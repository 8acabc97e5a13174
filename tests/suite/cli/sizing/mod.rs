//! Tests of `faxsim plan` and `faxsim failover`. `cargo test -- --skip sizing::` leaves out these and the
//! unit tests of `src/sizing`.

mod failover;
mod plan;
