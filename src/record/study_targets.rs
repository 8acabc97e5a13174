//! The targets that a study ranks by, as `study.json` holds them.

use serde::{Deserialize, Serialize};

use super::metrics::{self, Better};

/// Starts the name of a run's column for a peak hour, as in `peak2:outgoing.within(10 min)`.
const PEAK_HOUR_PREFIX: &str = "peak";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Bound {
    #[serde(rename = "<")]
    Below,
    #[serde(rename = "<=")]
    AtMost,
    #[serde(rename = ">")]
    Above,
    #[serde(rename = ">=")]
    AtLeast,
}

impl Bound {
    pub(crate) const fn symbol(self) -> &'static str {
        match self {
            Self::Below => "<",
            Self::AtMost => "<=",
            Self::Above => ">",
            Self::AtLeast => ">=",
        }
    }
}

/// A limit on one metric of a study.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct StudyTarget {
    pub(crate) metric: String,
    pub(crate) comparison: Bound,
    pub(crate) limit: f64,
    /// The most peak hours that any alternative has for this metric. Each has its columns in the saved runs.
    pub(crate) peak_hours: usize,
}

impl StudyTarget {
    pub(crate) const fn better(&self) -> Better {
        match self.comparison {
            Bound::Below | Bound::AtMost => Better::Less,
            Bound::Above | Bound::AtLeast => Better::More,
        }
    }

    pub(crate) const fn is_strict(&self) -> bool {
        matches!(self.comparison, Bound::Below | Bound::Above)
    }

    /// Returns the names of two of a run's columns for each peak hour: the metric, and its weight if it
    /// has one.
    pub(crate) fn peak_columns(&self) -> Vec<Option<String>> {
        let weight = metrics::weight_of(&self.metric);
        let mut columns = Vec::new();
        for hour in 0..self.peak_hours {
            for quantity in [Some(&self.metric), weight.as_ref()] {
                columns.push(quantity.map(|quantity| PeakColumn { hour, quantity }.name()));
            }
        }
        columns
    }
}

/// A run's column for one of an alternative's own peak hours.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PeakColumn<'n> {
    /// The index among the peak hours of the metric.
    pub(crate) hour: usize,
    /// A metric, or its weight.
    pub(crate) quantity: &'n str,
}

impl<'n> PeakColumn<'n> {
    pub(crate) fn parse(name: &'n str) -> Option<Self> {
        let (number, quantity) = name.strip_prefix(PEAK_HOUR_PREFIX)?.split_once(':')?;
        Some(Self { hour: number.parse::<usize>().ok()?.checked_sub(1)?, quantity })
    }

    fn name(self) -> String {
        format!("{PEAK_HOUR_PREFIX}{}:{}", self.hour + 1, self.quantity)
    }
}
