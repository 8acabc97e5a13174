//! The properties by which logic tells metrics apart. Each row of the table states them, so that no code has to
//! look for words in a name, which may be that of a user's server or traffic source.

/// The quantity that a metric measures, whatever its scope, direction and statistic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    Offered,
    Delivered,
    DeliveredShare,
    Rejected,
    Failed,
    Lost,
    Undelivered,
    InFlight,
    Pending,
    Blocked,
    Stranded,
    Accessibility,
    Duplicates,
    Late,
    LateResults,
    InDoubt,
    GivenUp,
    Adopted,
    Takeovers,
    /// The fraction of faxes that arrive within a time.
    Within,
    DeliveryTime,
    StoredTime,
    ResultTime,
    ReadingTime,
    TakeoverTime,
    /// The wait for the first call.
    Wait,
    /// The fraction of faxes that wait longer than is acceptable.
    LongWait,
    CallsMade,
    /// Calls that find no free line or channel at the site.
    BusySignals,
    AnsweredCalls,
    FarEndBusy,
    /// Calls that a trunk has carried or dropped.
    TrunkCalls,
    BlockedVoice,
    /// The times at which the service is up, which depend on the peers that a protocol tries.
    Availability,
    /// An index of the servers' loads, for which 1 is even.
    Fairness,
    /// A quantity that no logic treats specially.
    Other,
}

impl Subject {
    /// Returns whether the metric counts call attempts rather than faxes.
    pub(crate) const fn is_about_calls(self) -> bool {
        matches!(
            self,
            Self::CallsMade
                | Self::BusySignals
                | Self::AnsweredCalls
                | Self::FarEndBusy
                | Self::TrunkCalls
        )
    }

    pub(crate) const fn is_about_waiting(self) -> bool {
        matches!(self, Self::Wait | Self::LongWait)
    }
}

/// The way in which a metric sums up many values of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Statistic {
    Mean,
    Median,
    P95,
    P99,
    Max,
}

impl Statistic {
    /// Returns the fraction of the values that exceed a percentile, or `None` for another statistic.
    pub(crate) const fn fraction_above(self) -> Option<f64> {
        match self {
            Self::Median => Some(0.50),
            Self::P95 => Some(0.05),
            Self::P99 => Some(0.01),
            Self::Mean | Self::Max => None,
        }
    }

    pub(crate) const fn title(self) -> &'static str {
        match self {
            Self::Mean => "mean",
            Self::Median => "median",
            Self::P95 => "95th percentile",
            Self::P99 => "99th percentile",
            Self::Max => "maximum",
        }
    }
}
