//! Tests of `faxsim failover`, and of what other commands say about outages.

mod assumptions;
mod availability;
mod comparison;
mod contingency;
mod decision;
mod outages;
mod peaks;
mod single_points;
mod year;
