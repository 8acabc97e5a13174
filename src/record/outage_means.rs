//! The figures of the [outage accounts](super::outage_account) of many runs, as means with intervals.

use super::service::is_unrecovered;
use crate::base::statistics::estimate::{Observation, PooledSample};
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, MeanEstimate};

/// One figure of an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OutageFigure {
    Outages,
    NoticedAfter,
    ServiceBackAfter,
    Held,
    InCall,
    WaitedForRepair,
    HeldUndelivered,
    During,
    DuringUndelivered,
    BacklogGoneAfter,
}

impl OutageFigure {
    /// All figures, in the order of their discriminants.
    pub(crate) const ALL: [Self; 10] = [
        Self::Outages,
        Self::NoticedAfter,
        Self::ServiceBackAfter,
        Self::Held,
        Self::InCall,
        Self::WaitedForRepair,
        Self::HeldUndelivered,
        Self::During,
        Self::DuringUndelivered,
        Self::BacklogGoneAfter,
    ];

    pub(crate) const fn metric(self) -> &'static str {
        match self {
            Self::Outages => "outage.count",
            Self::NoticedAfter => "outage.noticed_after",
            Self::ServiceBackAfter => "outage.service_back_after",
            Self::Held => "outage.held",
            Self::InCall => "outage.in_call",
            Self::WaitedForRepair => "outage.waited_for_repair",
            Self::HeldUndelivered => "outage.held_undelivered",
            Self::During => "outage.during",
            Self::DuringUndelivered => "outage.during_undelivered",
            Self::BacklogGoneAfter => "recovery_time",
        }
    }

    pub(crate) const fn is_time(self) -> bool {
        matches!(self, Self::NoticedAfter | Self::ServiceBackAfter | Self::BacklogGoneAfter)
    }
}

/// The values of [`OutageFigure::ALL`] in one run.
pub(crate) type OutageValues = [Option<f64>; OutageFigure::ALL.len()];

/// The figures of those runs of one alternative that have an outage.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OutageMeans {
    pub(crate) runs: usize,
    /// A mean leaves out the runs in which its moment never came.
    means: [Option<MeanEstimate>; OutageFigure::ALL.len()],
}

impl OutageMeans {
    /// Returns `None` if none of the `runs` has an outage.
    pub(crate) fn of(mut runs: Vec<OutageValues>) -> Option<Self> {
        runs.retain(|values| values[OutageFigure::Held as usize].is_some());
        let means = OutageFigure::ALL.map(|figure| mean_of(figure, &runs));
        (!runs.is_empty()).then_some(Self { runs: runs.len(), means })
    }

    pub(crate) const fn get(&self, figure: OutageFigure) -> Option<MeanEstimate> {
        self.means[figure as usize]
    }
}

fn mean_of(figure: OutageFigure, runs: &[OutageValues]) -> Option<MeanEstimate> {
    let values = runs.iter().filter_map(|values| values[figure as usize]);
    let known = values.filter(|&value| !is_unrecovered(value));
    let sample: PooledSample = known.map(|value| Observation { value, weight: None }).collect();
    sample.estimate(false).at_confidence(DEFAULT_CONFIDENCE)
}
