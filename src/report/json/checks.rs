//! The results of `faxsim check` and `faxsim fuzz` as JSON.

use std::collections::BTreeMap;

use serde::Serialize;

use super::Keyed;

/// The output of `faxsim check --json`.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct CheckJson {
    #[serde(flatten)]
    pub(crate) protocol: ProtocolJson,
    pub(crate) bounds: BoundsJson,
    /// Whether every state within the bounds was visited.
    pub(crate) complete: bool,
    pub(crate) states: u32,
    pub(crate) transitions: u64,
    pub(crate) depth: u32,
    /// The built-in kinds of messages, timers and faults that never occurred.
    pub(crate) not_covered: Vec<&'static str>,
    /// The faxes to which each exemption from an invariant applied.
    pub(crate) exemptions: Keyed<u32>,
    pub(crate) violations: Vec<ViolationJson>,
}

/// The options of the same names.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[expect(clippy::struct_excessive_bools, reason = "each is an option")]
pub(crate) struct BoundsJson {
    pub(crate) servers: u32,
    pub(crate) faxes: u32,
    pub(crate) faults: u32,
    pub(crate) losses: u32,
    pub(crate) room: u32,
    pub(crate) services: bool,
    pub(crate) stop_within_steps: bool,
    pub(crate) pauses: bool,
    pub(crate) timed: bool,
}

/// The output of `faxsim fuzz --json`.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct FuzzJson {
    #[serde(flatten)]
    pub(crate) protocol: ProtocolJson,
    pub(crate) first_seed: u64,
    pub(crate) runs: u64,
    /// The kinds of faults that were left out.
    pub(crate) without: Vec<&'static str>,
    pub(crate) failed_runs: usize,
    /// The runs that reached each coverage point.
    pub(crate) marks: Keyed<u32>,
    /// The faxes to which each exemption from an invariant applied.
    pub(crate) exemptions: Keyed<u32>,
    pub(crate) violations: Vec<ViolationJson>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct ProtocolJson {
    pub(crate) policy: String,
    /// `passed`, `failed`, `vacuous` or `undecided`.
    pub(crate) verdict: &'static str,
    /// The invariants that a custom protocol declares.
    pub(crate) own_invariants: Vec<&'static str>,
    /// What it declares to hold once a run has settled.
    pub(crate) eventually: Vec<&'static str>,
    /// The runs or searches in which each of its situations occurred.
    pub(crate) sometimes: BTreeMap<&'static str, u32>,
    /// The same for each of its messages.
    pub(crate) messages: BTreeMap<&'static str, u32>,
    /// The same for each of its timers.
    pub(crate) timers: BTreeMap<&'static str, u32>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct ViolationJson {
    pub(crate) invariant: String,
    pub(crate) description: String,
    /// The steps of the counterexample, in words.
    pub(crate) events: Vec<String>,
    /// The text that `faxsim replay` reads.
    pub(crate) log: String,
    /// Where that text was written.
    pub(crate) log_file: Option<String>,
    /// For `fuzz`, the random seeds of the runs that violate the invariant.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) seeds: Vec<u64>,
}
