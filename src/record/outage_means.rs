//! The figures of the [outage accounts](super::outage_account) of many runs, as means with intervals.

use crate::base::statistics::estimate::{Observation, PooledSample};
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, MeanEstimate};

/// One figure of an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OutageFigure {
    Outages,
    NoticedAfter,
    ServiceBackAfter,
    ServiceNeverBack,
    BacklogGoneAfter,
    BacklogNeverGone,
    BacklogLowerBound,
    SentByPeers,
    Delayed,
    Late,
    Undelivered,
    Duplicated,
    Held,
    InCall,
    WaitedForRepair,
    HeldUndelivered,
    During,
    DuringUndelivered,
}

impl OutageFigure {
    /// All figures, in the order of their discriminants.
    pub(crate) const ALL: [Self; 18] = [
        Self::Outages,
        Self::NoticedAfter,
        Self::ServiceBackAfter,
        Self::ServiceNeverBack,
        Self::BacklogGoneAfter,
        Self::BacklogNeverGone,
        Self::BacklogLowerBound,
        Self::SentByPeers,
        Self::Delayed,
        Self::Late,
        Self::Undelivered,
        Self::Duplicated,
        Self::Held,
        Self::InCall,
        Self::WaitedForRepair,
        Self::HeldUndelivered,
        Self::During,
        Self::DuringUndelivered,
    ];

    pub(crate) const fn metric(self) -> &'static str {
        match self {
            Self::Outages => "outage.count",
            Self::NoticedAfter => "outage.noticed_after",
            Self::ServiceBackAfter => "outage.service_back_after",
            Self::ServiceNeverBack => "outage.service_back_after.never",
            Self::BacklogGoneAfter => "recovery_time",
            Self::BacklogNeverGone => "recovery_time.never",
            Self::BacklogLowerBound => "recovery_time.lower_bound",
            Self::SentByPeers => "outage.sent_by_peers",
            Self::Delayed => "outage.delayed",
            Self::Late => "outage.late",
            Self::Undelivered => "outage.undelivered",
            Self::Duplicated => "outage.duplicated",
            Self::Held => "outage.held",
            Self::InCall => "outage.in_call",
            Self::WaitedForRepair => "outage.waited_for_repair",
            Self::HeldUndelivered => "outage.held_undelivered",
            Self::During => "outage.during",
            Self::DuringUndelivered => "outage.during_undelivered",
        }
    }

    pub(crate) const fn is_time(self) -> bool {
        matches!(self, Self::NoticedAfter | Self::ServiceBackAfter | Self::BacklogGoneAfter)
    }
}

/// The runs in which a time is not known exactly.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Censoring {
    /// The number of all runs.
    pub(crate) runs: usize,
    /// The runs in which the moment never came. They have no value.
    pub(crate) never: usize,
    /// The runs whose value is only a lower bound.
    pub(crate) lower_bounds: usize,
}

impl std::ops::AddAssign for Censoring {
    fn add_assign(&mut self, other: Self) {
        self.runs += other.runs;
        self.never += other.never;
        self.lower_bounds += other.lower_bounds;
    }
}

impl Censoring {
    /// Describes one run, from the values of a time's [flags](super::metrics::never_flag) in it.
    pub(crate) fn of_run(never: Option<f64>, lower_bound: Option<f64>) -> Self {
        Self {
            runs: 1,
            never: usize::from(never > Some(0.0)),
            lower_bounds: usize::from(lower_bound > Some(0.0)),
        }
    }
}

/// The values of [`OutageFigure::ALL`] in one run.
pub(crate) type OutageValues = [Option<f64>; OutageFigure::ALL.len()];

/// The figures of one alternative. A count is the mean of all runs, and a time that of the runs which have it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OutageMeans {
    pub(crate) runs: usize,
    pub(crate) runs_with_outage: usize,
    /// `None` for a time that no run has, or a figure that an older study lacks.
    means: [Option<MeanEstimate>; OutageFigure::ALL.len()],
}

impl OutageMeans {
    /// Returns `None` if none of the `runs` has an outage.
    pub(crate) fn of(runs: &[OutageValues]) -> Option<Self> {
        let runs_with_outage = runs.iter().filter(|run| has_outage(run)).count();
        let means = OutageFigure::ALL.map(|figure| mean_of(figure, runs));
        (runs_with_outage > 0).then_some(Self { runs: runs.len(), runs_with_outage, means })
    }

    pub(crate) const fn get(&self, figure: OutageFigure) -> Option<MeanEstimate> {
        self.means[figure as usize]
    }

    /// Returns the sum of a count or a flag over all runs.
    pub(crate) fn total(&self, figure: OutageFigure) -> usize {
        self.get(figure).map_or(0, |mean| (mean.value * mean.count as f64).round() as usize)
    }

    /// Returns the runs in which `metric` is not known exactly. There are none unless it is a time of the account.
    pub(crate) fn censoring(&self, metric: &str) -> Censoring {
        let mut censoring = Censoring { runs: self.runs, ..Censoring::default() };
        if metric == OutageFigure::ServiceBackAfter.metric() {
            censoring.never = self.total(OutageFigure::ServiceNeverBack);
        } else if metric == OutageFigure::BacklogGoneAfter.metric() {
            censoring.never = self.total(OutageFigure::BacklogNeverGone);
            censoring.lower_bounds = self.total(OutageFigure::BacklogLowerBound);
        }
        censoring
    }
}

fn has_outage(run: &OutageValues) -> bool {
    run[OutageFigure::Outages as usize] > Some(0.0)
}

fn mean_of(figure: OutageFigure, runs: &[OutageValues]) -> Option<MeanEstimate> {
    runs.iter().find(|run| run[figure as usize].is_some())?;
    let mut sample = PooledSample::default();
    for run in runs {
        let value = match run[figure as usize] {
            value if !figure.is_time() => value.unwrap_or(0.0),
            Some(value) if has_outage(run) => value,
            _ => continue,
        };
        sample.add(Observation { value, weight: None });
    }
    sample.estimate(false).at_confidence(DEFAULT_CONFIDENCE)
}
