//! Tests of `faxsim plan`.

mod agreement;
mod designs;
mod estimates;
mod formula;
mod questions;
mod redials;
mod replays;
mod service_levels;
mod several_trunks;
mod sizing;
mod verdicts;
