//! Finds the busy hours of a run from the expected arrivals of its scenario. Nothing is sampled, so
//! a random burst cannot make an hour the busy hour. ITU-T E.500 averages over several days for a
//! similar reason: no single outlier should dominate.
//!
//! The busy hour is the 60-minute window with the most traffic, whenever it starts (Federal
//! Standard 1037C). Here, start times 15 minutes apart are tried. All hours that tie for the most
//! expected traffic count as busy hours.

use crate::base::units::{Span, Time};
use crate::scenario::Scenario;
use crate::scenario::calendar::Moment;
use crate::scenario::sections::traffic::{Arrivals, RateStage, Route, Traffic};

/// The interval between candidate start times of the busy hour.
const STEP: Span = Span::from_secs(900);
const STEPS_PER_HOUR: usize = 4;
/// Hours whose traffic is within this factor of the maximum count as tied. The margin allows for
/// rounding errors in sums of rates.
const TIE_TOLERANCE: f64 = 1.0 + 1e-9;

/// Returns the times, one [`STEP`] apart, from the end of the warm-up to the end of the run.
pub(crate) fn step_times(scenario: &Scenario) -> Vec<Time> {
    let begin = Time::ZERO + scenario.warm_up;
    let end = Time::ZERO + scenario.length;
    let step_count = end.since(begin).as_nanos().div_ceil(STEP.as_nanos());
    (0..=step_count).map(|step| end.min(begin + STEP * step)).collect()
}

/// Returns the start and end step indices of all busy hours, in order. `cumulative` holds the total
/// traffic up to each step. A run shorter than an hour is its own busy hour.
pub(crate) fn busiest_hours(cumulative: &[f64]) -> Vec<(usize, usize)> {
    busiest_of(all_hours(cumulative.len() - 1), cumulative)
}

/// Returns the start and end step indices of every hour up to the step `last`.
pub(super) fn all_hours(last: usize) -> impl Iterator<Item = (usize, usize)> + Clone {
    (0..=last.saturating_sub(STEPS_PER_HOUR))
        .map(move |step| (step, last.min(step + STEPS_PER_HOUR)))
}

/// Returns those of `hours` that tie for the most traffic.
pub(super) fn busiest_of(
    hours: impl Iterator<Item = (usize, usize)> + Clone,
    cumulative: &[f64],
) -> Vec<(usize, usize)> {
    let volume = |(begin, end): (usize, usize)| cumulative[end] - cumulative[begin];
    let max_volume = hours.clone().map(volume).fold(0.0, f64::max);
    hours.filter(|hour| volume(*hour) * TIE_TOLERANCE >= max_volume).collect()
}

/// Returns a non-overlapping subset of `hours`, in order. Each hour is a pair of start and end step
/// indices.
///
/// Of overlapping hours, the latest is kept. A short burst of traffic makes every hour that
/// contains it a busy hour, and the latest of these is the one that begins with the burst.
pub(crate) fn disjoint_hours(hours: &[(usize, usize)]) -> Vec<(usize, usize)> {
    let mut disjoint: Vec<(usize, usize)> = Vec::new();
    for hour in hours.iter().rev() {
        if disjoint.last().is_none_or(|(begin, _)| hour.1 <= *begin) {
            disjoint.push(*hour);
        }
    }
    disjoint.reverse();
    disjoint
}

impl Traffic {
    /// Returns whether the expected number of arrivals is the same in every hour.
    pub(crate) fn is_stationary(&self) -> bool {
        let has_constant_rate = match &self.arrivals {
            Arrivals::Poisson { stages, .. } => stages.len() == 1,
            Arrivals::Renewal { .. } | Arrivals::Sources { .. } => true,
            Arrivals::At { .. } | Arrivals::Log(_) => false,
        };
        has_constant_rate && self.at_most.is_none() && self.send_at.is_none()
    }

    /// Returns the expected number of faxes that are due by `until`: they have arrived, and their
    /// send time (`send-at`), if any, has been reached.
    pub(crate) fn expected_due_until(&self, scenario: &Scenario, until: Time) -> f64 {
        let last_send_time = |moment: Moment| moment.last_occurrence(scenario.start, until);
        let arrival_cutoff = self.send_at.map_or(Some(until), last_send_time);
        arrival_cutoff.map_or(0.0, |cutoff| self.expected_arrivals_until(scenario.load, cutoff))
    }

    /// Returns the expected number of faxes that arrive before `until`, counting one per recipient.
    /// `load` is the scenario's multiplier for Poisson arrival rates.
    pub(crate) fn expected_arrivals_until(&self, load: f64, until: Time) -> f64 {
        let seconds = until.as_secs_f64();
        let (batches, mix) = match &self.arrivals {
            Arrivals::At { instants, mix } => {
                (instants.partition_point(|at| *at < until) as f64, mix)
            }
            Arrivals::Poisson { stages, period, mix } => {
                (load * expected_events(stages, *period, until), mix)
            }
            Arrivals::Renewal { interval, mix } => (seconds / interval.mean().max(1e-3), mix),
            // An upper bound, which assumes that sending a fax takes no time.
            Arrivals::Sources { sources, think_time, mix } => {
                (f64::from(*sources) * seconds / think_time.mean().max(1e-3), mix)
            }
            Arrivals::Log(replay) => {
                return replay.rows.partition_point(|row| row.at < until) as f64;
            }
        };
        let faxes = batches * self.batch.mean();
        let max_faxes = self.at_most.map_or(f64::INFINITY, |max_faxes| max_faxes as f64);
        let recipients = if let Route::ToAll(_, _, to) = &mix.route { to.len() } else { 1 };
        faxes.min(max_faxes) * recipients as f64
    }
}

/// Returns the expected events before `until`, at rates that repeat with `period`, if any.
pub(super) fn expected_events(stages: &[RateStage], period: Option<Span>, until: Time) -> f64 {
    let Some(period) = period else { return integrate_rate(stages, until) };
    let full_periods = until.as_nanos() / period.as_nanos();
    let remainder = Time::from_nanos(until.as_nanos() % period.as_nanos());
    full_periods as f64 * integrate_rate(stages, Time::ZERO + period)
        + integrate_rate(stages, remainder)
}

/// Integrates a piecewise constant rate from time zero to `until`.
fn integrate_rate(stages: &[RateStage], until: Time) -> f64 {
    let mut sum = 0.0;
    for (index, stage) in stages.iter().enumerate() {
        if stage.at >= until {
            break;
        }
        let end = stages.get(index + 1).map_or(until, |next| next.at.min(until));
        sum += stage.rate.per_second() * end.since(stage.at).as_secs_f64();
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tied_hours_all_count_as_busy_hours() {
        let cumulative = |quarter_hour_traffic: &[f64]| -> Vec<f64> {
            let sums = quarter_hour_traffic.iter().scan(0.0, |sum, it| {
                *sum += it;
                Some(*sum)
            });
            std::iter::once(0.0).chain(sums).collect()
        };
        let hours = |quarter_hour_traffic: &[f64]| {
            disjoint_hours(&busiest_hours(&cumulative(quarter_hour_traffic)))
        };
        // The input is the traffic per quarter of an hour. Each result is `(start, end)`, in
        // quarters of an hour.
        assert_eq!(hours(&[1.0; 8]), [(0, 4), (4, 8)]);
        assert_eq!(hours(&[0.0, 0.0, 0.0, 0.0, 3.0, 0.0, 0.0, 0.0]), [(4, 8)]);
        assert_eq!(hours(&[2.0, 2.0, 2.0, 2.0, 1.0, 2.0, 2.0, 2.0, 2.0]), [(0, 4), (5, 9)]);
        assert_eq!(hours(&[5.0, 0.0]), [(0, 2)], "less than an hour");
    }
}
