//! The durations behind the percentiles of a run. They become histograms only for those who pool runs.

use std::sync::Arc;

use super::Record;
use super::events::Direction;
use super::metrics::{self, Subject};
use crate::base::statistics::histogram::Histogram;
use crate::base::statistics::quantiles::QuantileSketch;

/// The durations of the faxes of one direction or traffic source.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct FaxTimes {
    pub(crate) delivery: QuantileSketch,
    pub(crate) result: QuantileSketch,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct TimeSamples {
    pub(crate) directions: [Arc<FaxTimes>; 3],
    pub(crate) stored: QuantileSketch,
    pub(crate) wait: QuantileSketch,
    pub(crate) reading: QuantileSketch,
    pub(crate) takeover: QuantileSketch,
}

impl Record {
    /// Returns the histogram behind the metric `percentile`, unless the run has no such durations.
    pub(super) fn histogram(&self, percentile: &str) -> Option<Histogram> {
        let samples = &self.time_samples;
        let sketches: Vec<_> = match metrics::subject(percentile) {
            Subject::DeliveryTime => {
                self.fax_times(percentile).into_iter().map(|times| &times.delivery).collect()
            }
            Subject::ResultTime => {
                self.fax_times(percentile).into_iter().map(|times| &times.result).collect()
            }
            Subject::StoredTime => vec![&samples.stored],
            Subject::Wait => vec![&samples.wait],
            Subject::ReadingTime => vec![&samples.reading],
            Subject::TakeoverTime => vec![&samples.takeover],
            _ => Vec::new(),
        };
        Histogram::from_counts(sketches.into_iter().flat_map(QuantileSketch::counts).collect())
    }

    /// Returns the durations of the faxes that `metric` covers.
    fn fax_times(&self, metric: &str) -> Vec<&FaxTimes> {
        if let Some(name) = metrics::part(metric) {
            let sources = self.traffic.iter().filter(|source| source.name == name);
            return sources.filter_map(|source| Some(&*source.faxes.as_ref()?.times)).collect();
        }
        let directions = metrics::direction(metric).map_or(Direction::ALL.into(), |own| vec![own]);
        directions.into_iter().map(|own| &*self.time_samples.directions[own as usize]).collect()
    }
}
