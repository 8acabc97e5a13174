//! Tests of `faxsim failover`, and of what other commands say about outages.

mod assumptions;
mod availability;
mod comparison;
mod contingency;
mod decision;
mod generated_designs;
mod lookalikes;
mod offices;
mod orders;
mod outages;
mod peaks;
mod proposal;
mod single_points;
mod worst_moment;
mod year;
