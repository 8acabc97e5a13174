//! Computes the offered load of a scenario in a time window, using its arrival rates instead of a
//! simulation. Also lists the scenario's scheduled outages.

use super::busy_hour::step_times;
use crate::base::ids::{ClientId, Part};
use crate::base::units::{Span, Time};
use crate::record::events::Direction;
use crate::record::window::Window;
use crate::scenario::sections::faults::FaultSchedule;
use crate::scenario::sections::traffic::{Arrivals, Route, Traffic, TrafficMix};
use crate::scenario::{Endpoint, Fault, LogRow, Scenario};

const HOUR: Span = Span::from_secs(3_600);
/// Loads within this factor of each other count as equal, to absorb rounding errors in sums of
/// rates.
const TOLERANCE_FACTOR: f64 = 1.0 + 1e-6;

impl Traffic {
    /// Returns the senders, recipients and document types that arrivals are sampled from, or `None`
    /// for a replayed log.
    pub(crate) const fn mix(&self) -> Option<&TrafficMix> {
        match &self.arrivals {
            Arrivals::At { mix, .. }
            | Arrivals::Poisson { mix, .. }
            | Arrivals::Renewal { mix, .. }
            | Arrivals::Sources { mix, .. } => Some(mix),
            Arrivals::Log(_) => None,
        }
    }

    /// Returns the mean call duration in seconds, if the scenario specifies the duration of every
    /// call.
    pub(crate) fn mean_call_secs(&self, scenario: &Scenario) -> Option<f64> {
        if let Arrivals::Log(replay) = &self.arrivals {
            let seconds = replay.rows.iter().map(|row| Some(row.call_time?.as_secs_f64()));
            let total = seconds.sum::<Option<f64>>().filter(|_| !replay.rows.is_empty())?;
            return Some(total / replay.rows.len() as f64);
        }
        let documents = &self.mix()?.documents;
        let total_weight: f64 = documents.iter().map(|(_, weight)| weight).sum();
        let weighted_time = |(document, weight): &(usize, f64)| {
            Some(
                scenario.documents[*document].holding_time.as_ref()?.mean() * weight / total_weight,
            )
        };
        documents.iter().map(weighted_time).sum()
    }

    /// Returns the clients whose servers handle the faxes. A log names them row by row instead.
    pub(crate) fn clients(&self) -> &[ClientId] {
        self.mix().map_or(&[], |mix| match &mix.route {
            Route::ToFacsimile(clients, _)
            | Route::ToClient(_, clients)
            | Route::BetweenClients(_, clients)
            | Route::ToAll(_, clients, _) => clients,
        })
    }

    /// Returns the directions that the faxes may have.
    pub(crate) fn directions(&self) -> Vec<Direction> {
        match &self.arrivals {
            Arrivals::Log(replay) => {
                let mut directions = vec![Direction::Outgoing, Direction::Incoming];
                directions.retain(|&direction| {
                    replay.rows.iter().any(|row| direction_of(row) == direction)
                });
                directions
            }
            _ => {
                Direction::ALL.into_iter().filter(|&direction| self.has_route(direction)).collect()
            }
        }
    }

    pub(super) fn has_route(&self, direction: Direction) -> bool {
        self.mix().is_some_and(|mix| match mix.route {
            Route::ToFacsimile(..) => direction == Direction::Outgoing,
            Route::ToClient(..) => direction == Direction::Incoming,
            Route::BetweenClients(..) => direction == Direction::Internal,
            // The recipients of a broadcast or the like can be remote machines, clients or both.
            Route::ToAll(_, _, ref recipients) => {
                recipients.iter().any(|recipient| match recipient {
                    Endpoint::Facsimile(_) => direction == Direction::Outgoing,
                    Endpoint::Client(_) => direction == Direction::Internal,
                })
            }
        })
    }

    /// Returns the expected number of faxes that are offered in `window`, optionally of one
    /// `direction` only.
    pub(crate) fn offered_in(
        &self,
        scenario: &Scenario,
        window: Window,
        direction: Option<Direction>,
    ) -> f64 {
        if let Arrivals::Log(replay) = &self.arrivals {
            let [first, end] = [window.from, window.until]
                .map(|at| replay.rows.partition_point(|row| row.at < at));
            let Some(direction) = direction else { return (end - first) as f64 };
            return replay.rows[first..end]
                .iter()
                .filter(|row| direction_of(row) == direction)
                .count() as f64;
        }
        if direction.is_some_and(|direction| !self.has_route(direction)) {
            return 0.0;
        }
        self.expected_arrivals_until(scenario.load, window.until)
            - self.expected_arrivals_until(scenario.load, window.from)
    }
}

pub(super) const fn direction_of(row: &LogRow) -> Direction {
    match row.direction {
        crate::scenario::Direction::Outgoing => Direction::Outgoing,
        crate::scenario::Direction::Incoming => Direction::Incoming,
    }
}

impl Scenario {
    /// Returns the window from the end of the warm-up to the end of the run.
    pub(crate) fn measured_window(&self) -> Window {
        Window { from: Time::ZERO + self.warm_up, until: Time::ZERO + self.length }
    }

    pub(crate) fn active_traffic(&self) -> impl Iterator<Item = &Traffic> {
        self.traffic.iter().filter(|traffic| traffic.active)
    }

    /// Returns whether every hour has the same expected traffic.
    pub(crate) fn has_constant_traffic(&self) -> bool {
        self.active_traffic().all(|traffic| traffic.is_stationary() && traffic.hours.is_none())
    }

    /// Returns whether any fax (of `direction`, if given) is expected to be offered or to become
    /// due in `window`.
    pub(crate) fn has_traffic(&self, window: Window, direction: Option<Direction>) -> bool {
        self.active_traffic().any(|traffic| {
            traffic.offered_in(self, window, direction) > 0.0
                || traffic.due_in(self, window, direction) > 0.0
        })
    }

    /// Returns the hour with the highest offered load in `window`, preferring the latest on a tie,
    /// or `None` if no hour is busier than the window's average. If the scenario specifies call
    /// durations for all traffic, each fax is weighted by its source's mean duration; otherwise all
    /// faxes count equally.
    pub(crate) fn busy_hour_within(
        &self,
        window: Window,
        direction: Option<Direction>,
    ) -> Option<Window> {
        let last_start = window.from + window.length().saturating_sub(HOUR);
        let call_times: Option<Vec<f64>> =
            self.active_traffic().map(|it| it.mean_call_secs(self)).collect();
        let mean_load = |window: Window| {
            let loads = self.active_traffic().enumerate().map(|(index, traffic)| {
                traffic.due_in(self, window, direction)
                    * call_times.as_ref().map_or(1.0, |it| it[index])
            });
            loads.sum::<f64>() / window.length().as_secs_f64()
        };
        let intermediate_starts =
            step_times(self).into_iter().filter(|&at| window.from < at && at < last_start);
        let starts = std::iter::once(window.from).chain(intermediate_starts).chain([last_start]);
        let hours =
            starts.filter_map(|from| Window { from, until: from + HOUR }.intersection(window));
        let hours: Vec<_> = hours.map(|hour| (hour, mean_load(hour))).collect();
        let highest = hours.iter().map(|(_, load)| *load).fold(0.0, f64::max);
        let (hour, _) = hours.into_iter().rfind(|(_, load)| load * TOLERANCE_FACTOR >= highest)?;
        (highest > mean_load(window) * TOLERANCE_FACTOR).then_some(hour)
    }

    /// Returns the outages of servers, fax modems, disks, trunks and load balancers that are scheduled
    /// at fixed times, clipped to the time after the warm-up.
    pub(crate) fn scheduled_outages(&self) -> Vec<Window> {
        let is_service_outage = |fault: &&Fault| {
            fault.active
                && matches!(
                    fault.part,
                    Part::Server(_)
                        | Part::Modem(_)
                        | Part::Disk(_)
                        | Part::Trunk(_)
                        | Part::Balancer(_)
                )
        };
        let mut windows = Vec::new();
        for fault in self.faults.iter().filter(is_service_outage) {
            let FaultSchedule::At { instants, repair_after } = &fault.when else { continue };
            for window in instants.iter().filter_map(|&at| self.outage_window(at, *repair_after)) {
                if !windows.contains(&window) {
                    windows.push(window);
                }
            }
        }
        windows
    }

    /// Returns the window of an outage that starts at `at`, clipped to the measured window. Without
    /// a `duration`, the outage lasts until the end of the run.
    pub(crate) fn outage_window(&self, at: Time, duration: Option<Span>) -> Option<Window> {
        let until = duration.map_or(Time::MAX, |duration| at + duration);
        Window { from: at, until }.intersection(self.measured_window())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    /// Returns the start and end of the busy hour within the window `minutes`, for a scenario with
    /// one server and the TOML text `traffic`. All times are in minutes since the run starts at
    /// midnight.
    fn busy_hour(
        traffic: &str,
        minutes: [u64; 2],
        direction: Option<Direction>,
    ) -> Option<[u64; 2]> {
        let text = format!("[servers.fax]\n{traffic}");
        let scenario = parse("site.toml", &text, &Overrides::default()).unwrap().scenario;
        let [from, until] = minutes.map(|it| Time::ZERO + Span::from_secs(60 * it));
        let hour = scenario.busy_hour_within(Window { from, until }, direction)?;
        Some([hour.from, hour.until].map(|at| at.as_nanos() / 60_000_000_000))
    }

    /// Incoming traffic whose rate doubles from 02:00 to 03:00 (minutes 120 to 180).
    const PEAK_AT_TWO: &str = "[[traffic]]\nfrom = \"remote\"\nstages = [{ at = \"00:00\", rate = \"10 /h\" }, \
                               { at = \"02:00\", rate = \"20 /h\" }, { at = \"03:00\", rate = \"10 /h\" }]\n";

    #[test]
    fn busy_hour_lies_within_the_window() {
        assert_eq!(busy_hour(PEAK_AT_TWO, [10, 400], None), Some([120, 180]));
        assert_eq!(busy_hour(PEAK_AT_TWO, [130, 400], None), Some([130, 190]));
        assert_eq!(busy_hour(PEAK_AT_TWO, [10, 140], None), Some([80, 140]));
        assert_eq!(busy_hour(PEAK_AT_TWO, [180, 400], None), None, "all hours are equal");
        assert_eq!(
            busy_hour(PEAK_AT_TWO, [100, 150], None),
            None,
            "the window is shorter than an hour"
        );
    }

    #[test]
    fn deferred_faxes_count_when_they_are_due() {
        // Adds 100 outgoing faxes that arrive in minute 1 but are deferred until 05:00 (minute
        // 300).
        let traffic =
            format!("{PEAK_AT_TWO}[[traffic]]\nat = \"1 min\"\nbatch = 100\nsend-at = \"05:00\"\n");
        assert_eq!(busy_hour(&traffic, [0, 600], None), Some([300, 360]));
        assert_eq!(busy_hour(&traffic, [0, 600], Some(Direction::Incoming)), Some([120, 180]));
    }
}
