//! The differences between a measured and a predicted timeline.

use std::fmt;

use super::experiment::{Experiment, Timeline};

/// A quantity as measured and as predicted.
#[derive(Clone, Copy)]
pub(super) struct Pair<T> {
    pub(super) measured: T,
    pub(super) predicted: T,
}

impl Pair<f64> {
    /// Returns the error of the prediction in percent; NaN if either side has no value.
    pub(super) fn error(self) -> f64 {
        100.0 * (self.predicted / self.measured - 1.0)
    }
}

pub(super) struct Comparison<'e> {
    pub(super) experiment: &'e Experiment,
    pub(super) measured: Timeline,
    pub(super) predicted: Timeline,
}

impl Comparison<'_> {
    pub(super) fn pair<T>(&self, quantity: impl Fn(&Timeline) -> T) -> Pair<T> {
        Pair { measured: quantity(&self.measured), predicted: quantity(&self.predicted) }
    }

    /// Returns the times of submission and hang-up of the outbound faxes that were delivered.
    fn sent(&self, timeline: &Timeline) -> Vec<(f64, f64)> {
        let faxes = self.experiment.faxes.iter().zip(&timeline.hang_ups);
        let outbound = faxes.filter(|(fax, _)| !fax.is_inbound);
        outbound.filter_map(|(fax, &hang_up)| Some((fax.at, hang_up?))).collect()
    }

    /// The time from the start until the last outbound fax has been delivered.
    pub(super) fn time_to_finish(&self) -> Pair<f64> {
        self.pair(|timeline| self.sent(timeline).iter().map(|fax| fax.1).fold(f64::NAN, f64::max))
    }

    /// The mean time from submission to hang-up of the outbound faxes that were delivered.
    pub(super) fn mean_completion_time(&self) -> Pair<f64> {
        self.pair(|timeline| {
            let sent = self.sent(timeline);
            sent.iter().map(|(at, hang_up)| hang_up - at).sum::<f64>() / sent.len() as f64
        })
    }

    /// The time from submission to hang-up of each outbound fax that both sides delivered.
    pub(super) fn completion_times(&self) -> Vec<Pair<f64>> {
        let times = self.experiment.indices(false).into_iter().filter_map(|index| {
            let at = self.experiment.faxes[index].at;
            Some(Pair {
                measured: self.measured.hang_ups[index]? - at,
                predicted: self.predicted.hang_ups[index]? - at,
            })
        });
        times.collect()
    }

    /// The absolute errors of the completion times, in percent of their sum. Unlike the error of
    /// the mean, this does not shrink when early and late faxes cancel out.
    pub(super) fn fax_by_fax_error(&self) -> f64 {
        let times = self.completion_times();
        let errors = times.iter().map(|time| (time.predicted - time.measured).abs());
        100.0 * errors.sum::<f64>() / times.iter().map(|time| time.measured).sum::<f64>()
    }

    /// The number of faxes in one direction that were delivered.
    pub(super) fn delivered(&self, is_inbound: bool) -> Pair<usize> {
        let indices = self.experiment.indices(is_inbound);
        self.pair(|timeline| indices.iter().filter_map(|&index| timeline.hang_ups[index]).count())
    }

    /// Returns whether the same faxes were delivered, with the time to finish within 3 % and the
    /// mean completion time within 10 %.
    pub(super) fn times_agree(&self) -> bool {
        self.measured.deliveries() == self.predicted.deliveries()
            && self.time_to_finish().error().abs() <= 3.0
            && self.mean_completion_time().error().abs() <= 10.0
    }

    /// Returns whether the same numbers were dialled in the same order.
    pub(super) fn dials_agree(&self) -> bool {
        self.measured.dialled_numbers() == self.predicted.dialled_numbers()
    }
}

impl fmt::Display for Comparison<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.experiment.scenario.display())?;
        writeln!(f, "fax  way   number  submitted   measured  predicted")?;
        for (index, fax) in self.experiment.faxes.iter().enumerate() {
            let Pair { measured, predicted } = self.pair(|timeline| {
                timeline.hang_ups[index].map_or_else(|| "-".to_owned(), |at| format!("{at:.1}"))
            });
            let job = index + 1;
            let way = if fax.is_inbound { "in" } else { "out" };
            let number = &fax.number;
            let at = fax.at;
            writeln!(f, "{job:3}  {way:3}  {number} {at:10.1} {measured:>10} {predicted:>10}")?;
        }
        for (side, timeline) in [("measured", &self.measured), ("predicted", &self.predicted)] {
            write!(f, "{side} dials:")?;
            for (at, number) in &timeline.dials {
                write!(f, " {number}@{at:.0}")?;
            }
            writeln!(f)?;
        }
        let finish = self.time_to_finish().error();
        let mean = self.mean_completion_time().error();
        writeln!(f, "time to finish {finish:+.1} %, mean completion time {mean:+.1} %")
    }
}
