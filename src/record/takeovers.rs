//! The faxes that one server really took over from another. The metric `takeovers` counts the handovers
//! that started instead, even if they were repeated, interrupted or rejected.

use super::events::Direction;
use crate::base::ids::ServerId;

/// The state of the server from which a fax was taken over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum TakeoverReason {
    DiskFull,
    DiskDown,
    LinesBusy,
    LinesDown,
    TrunkDown,
    ModemDown,
    Rendering,
    HigherCost,
    Drained,
    ServerDown,
    Unreachable,
}

impl TakeoverReason {
    /// Returns the name used in the JSON trace.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::DiskFull => "disk_full",
            Self::DiskDown => "disk_down",
            Self::LinesBusy => "lines_busy",
            Self::LinesDown => "lines_down",
            Self::TrunkDown => "trunk_down",
            Self::ModemDown => "modem_down",
            Self::Rendering => "rendering",
            Self::HigherCost => "higher_cost",
            Self::Drained => "drained",
            Self::ServerDown => "server_down",
            Self::Unreachable => "unreachable",
        }
    }

    /// Returns whether nothing was wrong with the server.
    pub(crate) fn is_routine(self) -> bool {
        matches!(self, Self::LinesBusy | Self::HigherCost)
    }
}

/// The key by which takeovers are grouped and counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct TakeoverKind {
    pub(crate) from: ServerId,
    pub(crate) to: ServerId,
    pub(crate) reason: TakeoverReason,
    pub(crate) is_over_pstn: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TakenFaxes {
    pub(crate) kind: TakeoverKind,
    pub(crate) direction: Direction,
    pub(crate) count: u64,
}
