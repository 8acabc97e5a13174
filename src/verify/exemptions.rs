//! The cases in which an invariant does not apply to a fax. Each needs evidence that its cause has
//! touched that fax, and each use is counted.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use crate::base::ids::JobId;

macro_rules! exemptions {
    ($($variant:ident = $name:literal: $reason:literal,)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub(crate) enum Exemption {
            $(#[doc = $reason] $variant,)*
        }

        /// The name of each exemption, and what it excuses for which reason.
        const TABLE: &[(&str, &str)] = &[$(($name, $reason)),*];
    };
}

exemptions! {
    UnconfirmedCall = "unconfirmed-call":
        "Doubt, or a duplicate: a call for the fax dropped after its last page.",
    InterruptedCall = "interrupted-call":
        "Doubt, or a duplicate: a server failed while it had a line for the fax, for at most one fax per line.",
    DisruptedFax = "disrupted-fax":
        "A second result, and unless doubt is bounded also doubt or a duplicate: a fault hit a server, message or call of the fax.",
    LostDial = "lost-dial":
        "Doubt without a call: a server with the fax paused, lost its disk, or could crash between two outputs.",
    TwoOutages = "two-outages":
        "Doubt, or a duplicate: two servers were out, and one of them had the fax, or its client submitted it again.",
    NoWitness = "no-witness":
        "Doubt: the client submitted the fax again while a server was out, and all others had restarted.",
    CutOffServer = "cut-off-server":
        "Doubt, or an undeclared duplicate under `at-least-once`: a server with the fax was cut off, was allowed to commit alone, and failed.",
    NoMajority = "no-majority":
        "An undeclared duplicate or wrong result under `at-least-once`: a server with the fax and another were out, and a third went on without both.",
    FalseSuspicion = "false-suspicion":
        "A duplicate or wrong result: a running server with the fax was declared dead, and no majority could vote.",
    UnmonitoredServer = "unmonitored-server":
        "Doubt: a fault hit the fax, whose servers need not be peers of each other.",
    ForgottenFax = "forgotten-fax":
        "A failure reported for a sent fax, unless the protocol reports doubt: a server with the fax had an outage.",
    LostCopies = "lost-copies":
        "A lost fax or result: faults destroyed every copy that was promised.",
    DisruptedCopy = "disrupted-copy":
        "Both copies in one failure domain: a fault hit the fax, or the peer outside was impaired or slow since it arrived.",
    NoSpace = "no-space":
        "A fax is never accepted: too few of the remaining disks are large enough for it.",
    DeadServer = "dead-server":
        "A fax never completes: a server that it needs has failed permanently.",
    StuckCirculation = "stuck-circulation":
        "A fax is never accepted: the previous recipient of its circulation never got it.",
    Tombstone = "tombstone":
        "A record is left: a permanently failed peer cannot confirm that the fax is over.",
    HeldInDoubt = "held-in-doubt":
        "A long wait: the fax is in doubt under `at-most-once`.",
    AwaitsDeadPeer = "awaits-dead-peer":
        "A long wait under `at-most-once`: a server with the fax was out, and a dead peer may have sent it.",
    AwaitsVote = "awaits-vote":
        "A long wait: a fault hit the fax, and a peer can be neither reached over the LAN nor declared dead.",
    UnreachableMirror = "unreachable-mirror":
        "A long wait: the owner cannot reach the mirror of the fax.",
    DrainingServer = "draining-server":
        "A long wait: the server of the client is being drained, and `failover` is off.",
    SlowDisk = "slow-disk":
        "A long wait: the server with the fax takes over 5 s to write a page.",
}

/// Words in the reasons, each with the sentence that explains it.
const TERMS: [(&str, &str); 3] = [
    ("undeclared", "A duplicate is undeclared if its fax was not recorded as in doubt."),
    ("bounded", "Doubt is bounded if the protocol guarantees `bounds-doubt`."),
    ("vote", "Under `hardened` with two copies, a vote decides which server sends a fax."),
];

/// Explains the exemption that `topic` names, or all of them for "exemptions". Returns `None` for any other topic.
pub(crate) fn help(topic: &str) -> Option<String> {
    let mut paragraphs = Vec::new();
    for (name, reason) in TABLE {
        if topic == *name || matches!(topic, "exemption" | "exemptions") {
            paragraphs.push(format!("{name}\n  {reason}\n"));
        }
    }
    if paragraphs.is_empty() {
        return None;
    }
    let mut text = paragraphs.concat();
    for (word, meaning) in TERMS {
        if text.contains(word) {
            let _ = write!(text, "\n{meaning}\n");
        }
    }
    Some(text)
}

/// The exemptions that the faxes of one run, or of one state, have needed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ExemptionUses(BTreeSet<(Exemption, JobId)>);

impl ExemptionUses {
    /// Records the exemption, if there is one, for a `job` that would otherwise violate an
    /// invariant. Returns whether there is one.
    pub(super) fn excuse(&mut self, job: JobId, exemption: Option<Exemption>) -> bool {
        self.0.extend(exemption.map(|exemption| (exemption, job)));
        exemption.is_some()
    }

    pub(super) fn merge(&mut self, other: &Self) {
        self.0.extend(&other.0);
    }

    pub(super) fn counts(&self) -> ExemptionCounts {
        let mut counts = ExemptionCounts::default();
        for &(exemption, _) in &self.0 {
            counts.faxes[exemption as usize] += 1;
        }
        counts
    }
}

/// How many faxes have needed each exemption.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ExemptionCounts {
    faxes: [u32; TABLE.len()],
    /// The repeated deliveries of those faxes. Only runs count them.
    pub(super) duplicates: u32,
}

impl ExemptionCounts {
    pub(crate) fn add(&mut self, other: &Self) {
        self.duplicates = self.duplicates.saturating_add(other.duplicates);
        for (sum, count) in self.faxes.iter_mut().zip(other.faxes) {
            *sum = sum.saturating_add(count);
        }
    }

    /// Returns the name and count of each exemption that was used.
    pub(crate) fn used(self) -> impl Iterator<Item = (&'static str, u32)> {
        TABLE.iter().map(|&(name, _)| name).zip(self.faxes).filter(|&(_, count)| count > 0)
    }

    /// Returns a clause with the counts, and the reason for the largest, if any exemption was used.
    pub(crate) fn explain(self, unit: &str) -> Option<String> {
        let (commonest, _) = self.used().max_by_key(|&(_, count)| count)?;
        let (_, reason) = TABLE.iter().find(|(name, _)| *name == commonest)?.1.split_once(": ")?;
        let mut used = Vec::new();
        for (name, count) in self.used() {
            let why = if name == commonest {
                format!(" ({})", reason.trim_end_matches('.'))
            } else {
                String::new()
            };
            used.push(format!("{name} {count}{why}"));
        }
        let mut text =
            format!("; allowed effects of faults, which are no bugs ({unit}): {}", used.join(", "));
        text.extend(
            (self.duplicates > 0).then(|| format!("; allowed duplicates: {}", self.duplicates)),
        );
        Some(text)
    }

    /// Says how often each exemption was used. `unit` is what was counted.
    pub(crate) fn describe(self, unit: &str) -> String {
        let used: Vec<_> = self.used().map(|(name, count)| format!("{name} {count}")).collect();
        if used.is_empty() {
            return "No exemption was used.\n".to_owned();
        }
        format!("Exemptions used ({unit}): {}.\n", used.join(", "))
    }
}
