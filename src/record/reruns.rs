//! The results of repeating a run with changes. A cause is something whose removal helps.

use serde::{Deserialize, Serialize};

use super::events::Direction;
use super::findings::{Component, Harm, HarmKind};

/// The cause that a rerun removes, or the resource that it enlarges. Of two that help equally, the first is the better explanation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ReliefKind {
    Fault,
    Drain,
    Disturbance,
    Batch,
    /// The `hours` and `send-at` that make a batch of steady traffic.
    SendWindow,
    Voice,
    TrunkErrors,
    CallRate,
    Rendering,
    Network,
    Lines,
    Channels,
    Disk,
    /// The remote fax machines: their lines, their hours, and how often they are busy or do not answer.
    FarEnd,
    /// Advice, in the form of `--set` options.
    Setting,
}

impl ReliefKind {
    /// Returns the name used in output files.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Fault => "fault",
            Self::Drain => "drain",
            Self::Disturbance => "disturbance",
            Self::Batch => "batch",
            Self::SendWindow => "send_window",
            Self::Voice => "voice",
            Self::TrunkErrors => "trunk_errors",
            Self::CallRate => "call_rate",
            Self::Rendering => "rendering",
            Self::Network => "network",
            Self::Lines => "lines",
            Self::Channels => "channels",
            Self::Disk => "disk",
            Self::FarEnd => "far_end",
            Self::Setting => "setting",
        }
    }

    pub(crate) const fn is_failure(self) -> bool {
        matches!(self, Self::Fault | Self::Drain | Self::TrunkErrors)
    }

    pub(crate) const fn is_capacity(self) -> bool {
        matches!(
            self,
            Self::CallRate
                | Self::Rendering
                | Self::Network
                | Self::Lines
                | Self::Channels
                | Self::Disk
                | Self::FarEnd
        )
    }
}

/// A change to a scenario that removes one possible cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Relief {
    pub(crate) kind: ReliefKind,
    /// The name of the fault, drain, disturbance or traffic source, or the options of a setting.
    pub(crate) names: Vec<String>,
    pub(crate) parts: Vec<Component>,
}

/// How a fax was harmed, as its sender sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum HarmOutcome {
    Undelivered,
    Late,
    Duplicated,
}

impl HarmOutcome {
    pub(crate) const ALL: [Self; 3] = [Self::Undelivered, Self::Late, Self::Duplicated];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Undelivered => "undelivered",
            Self::Late => "late",
            Self::Duplicated => "duplicated",
        }
    }
}

/// The harms that are tested together. Their reasons may change without any gain, so they do not count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct HarmClass {
    pub(crate) outcome: HarmOutcome,
    pub(crate) direction: Direction,
}

impl HarmClass {
    pub(crate) fn all() -> impl Iterator<Item = Self> {
        HarmOutcome::ALL
            .into_iter()
            .flat_map(|outcome| Direction::ALL.map(|direction| Self { outcome, direction }))
    }

    pub(crate) const fn of(harm: &Harm) -> Self {
        let outcome = match harm.kind {
            HarmKind::Lost | HarmKind::Failed | HarmKind::Rejected => HarmOutcome::Undelivered,
            HarmKind::Late => HarmOutcome::Late,
            HarmKind::Duplicated => HarmOutcome::Duplicated,
        };
        Self { outcome, direction: harm.direction }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EffectVerdict {
    Helps,
    /// The harm is smaller, but chance may explain that.
    Inconclusive,
    NoHelp,
    Harms,
}

impl EffectVerdict {
    /// Returns the name used in output files.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Helps => "helps",
            Self::Inconclusive => "inconclusive",
            Self::NoHelp => "no_help",
            Self::Harms => "harms",
        }
    }
}

/// The number of faxes in one class of harm, in the run and in a rerun with the same seed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Effect {
    pub(crate) class: HarmClass,
    pub(crate) before: u64,
    pub(crate) after: u64,
    /// The mean decrease with other seeds, if any were tried.
    pub(crate) usual_gain: Option<f64>,
    pub(crate) verdict: EffectVerdict,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Rerun {
    pub(crate) reliefs: Vec<Relief>,
    /// One for each class that has faxes before or after.
    pub(crate) effects: Vec<Effect>,
}

impl Rerun {
    pub(crate) fn with_verdict(&self, verdict: EffectVerdict) -> impl Iterator<Item = &Effect> {
        self.effects.iter().filter(move |effect| effect.verdict == verdict)
    }

    /// Returns the number of faxes that the changes are shown to save.
    pub(crate) fn gain(&self) -> u64 {
        self.with_verdict(EffectVerdict::Helps).map(|effect| effect.before - effect.after).sum()
    }

    pub(crate) fn remaining(&self, outcome: HarmOutcome) -> u64 {
        self.effects
            .iter()
            .filter(|effect| effect.class.outcome == outcome)
            .map(|effect| effect.after)
            .sum()
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum TestStatus {
    #[default]
    NotRequested,
    /// The protocol runs in another program, so events do not measure its time.
    ExternalNodes,
    /// The budget did not cover all reruns, or any.
    OverBudget,
    Complete,
}

impl TestStatus {
    /// Returns the name used in output files.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::NotRequested => "not_requested",
            Self::ExternalNodes => "external_nodes",
            Self::OverBudget => "over_budget",
            Self::Complete => "complete",
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct TestedCauses {
    pub(crate) status: TestStatus,
    /// Those that help most come first.
    pub(crate) reruns: Vec<Rerun>,
    /// The number of further runs, with any seed.
    pub(crate) runs: u64,
    /// The run's harms, with the parts that the reruns blame. Empty if there are no reruns.
    pub(crate) harms: Vec<Harm>,
}
