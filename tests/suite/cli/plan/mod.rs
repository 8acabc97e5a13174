//! Tests of `faxsim plan`.

mod agreement;
mod designs;
mod estimates;
mod formula;
mod questions;
mod redials;
mod replays;
mod several_trunks;
mod sizing;
mod verdicts;
