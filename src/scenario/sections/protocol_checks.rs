//! The keys of `[[expect]]` that check a protocol instead of a metric. No run depends on them.

use super::fault_classes::FaultClass;
use crate::scenario::syntax::parsers::{
    NamesFiles, boolean, choice, integer, one_or_many, table, text,
};
use crate::scenario::syntax::section::{FileUse, section};

section! {
    /// The checks of the protocol that an expectation asks for.
    pub(crate) struct ProtocolChecks {
        /// Whether to check the built-in invariants in its runs. A protocol's own invariants are
        /// checked in any case. Default: false.
        invariants: Option<bool> = boolean(), optional;
        /// Searches every behaviour of a small system under the policy, as `faxsim check` does.
        check: Option<SearchBounds> = table::<SearchBounds>(), optional;
        /// Runs the scenario's network with random traffic and faults, as `faxsim fuzz` does.
        fuzz: Option<FuzzCampaign> = table::<FuzzCampaign>(), optional;
        /// Logs of `check` or `fuzz` that must stay fixed, or folders of them, relative to this
        /// file. Each names its own policy and settings.
        counterexamples: Option<Vec<String>> = NamesFiles(FileUse::Path, one_or_many(text())), optional;
    }
}

section! {
    /// The bounds of an exhaustive search. It uses the scenario's policy and settings, but not its
    /// network.
    pub(crate) struct SearchBounds {
        /// Number of servers.
        servers: u32 = integer(1, 8), default "2";
        /// Number of one-page faxes, in every mix of outgoing and incoming.
        faxes: u32 = integer(1, 4), default "1";
        /// Maximum number of faults.
        faults: u8 = integer(0, u8::MAX), default "1";
        /// Maximum number of messages, transfers and calls that are lost, delayed or duplicated.
        losses: u8 = integer(0, u8::MAX), default "1";
        /// Disk capacity of each server, in pages. Default: the number of faxes plus one.
        room: Option<u32> = integer(1, 9), optional;
        /// Whether to include internal, deferred, urgent and expiring faxes.
        services: bool = boolean(), default "false";
        /// Whether servers also crash between the outputs of a step.
        stop_within_steps: bool = boolean(), default "false";
        /// Whether servers also freeze and resume.
        pauses: bool = boolean(), default "false";
        /// Whether timers fire in the order of their deadlines.
        timed: bool = boolean(), default "false";
        /// The check is not decided if the search needs more states. Default: 5 million, or fewer at
        /// about 2 GB of memory.
        max_states: Option<u32> = integer(1, 4_000_000_000), optional;
    }
}

section! {
    /// A series of runs with random traffic and faults.
    pub(crate) struct FuzzCampaign {
        /// Number of runs.
        runs: u32 = integer(1, 1_000_000_000), default "100";
        /// Random seed of the first run. Later runs use consecutive seeds.
        seed: u64 = integer(0, 1 << 61), default "1";
        /// The kinds of fault that the protocol is not meant to survive. The runs leave them out.
        without: Option<Vec<FaultClass>> = one_or_many(choice(&FaultClass::NAMES)), optional;
    }
}

impl ProtocolChecks {
    /// Returns whether any check uses the expectation's policy.
    pub(crate) fn use_policy(&self) -> bool {
        self.invariants == Some(true) || self.check.is_some() || self.fuzz.is_some()
    }
}
