//! The load that a scenario offers in a stretch of time, by its rates alone, and the outages that it schedules.

use super::Scenario;
use super::busy_hour::steps;
use super::faults::{Fault, Part, When};
use super::traffic::{Arrivals, Mix, Route, Traffic};
use crate::record::events::Direction;
use crate::record::window::Window;
use crate::units::{Span, Time};

const HOUR: Span = Span::from_secs(3_600);
/// Loads that differ by less than this factor are equal: sums of rates are rounded.
const EQUAL: f64 = 1.0 + 1e-6;

impl Traffic {
    /// Its routes and documents; a log has none.
    pub(crate) const fn mix(&self) -> Option<&Mix> {
        match &self.arrivals {
            Arrivals::At { mix, .. }
            | Arrivals::Poisson { mix, .. }
            | Arrivals::Renewal { mix, .. }
            | Arrivals::Sources { mix, .. } => Some(mix),
            Arrivals::Log(_) => None,
        }
    }

    /// The mean length of its calls in seconds, if the scenario gives that.
    pub(crate) fn call_time(&self, scenario: &Scenario) -> Option<f64> {
        if let Arrivals::Log(replay) = &self.arrivals {
            let seconds = replay.rows.iter().map(|row| Some(row.call_time?.as_secs_f64()));
            let all = seconds.sum::<Option<f64>>().filter(|_| !replay.rows.is_empty())?;
            return Some(all / replay.rows.len() as f64);
        }
        let documents = &self.mix()?.documents;
        let weights: f64 = documents.iter().map(|(_, weight)| weight).sum();
        let time = |(document, weight): &(usize, f64)| {
            Some(scenario.documents[*document].holding_time.as_ref()?.mean() * weight / weights)
        };
        documents.iter().map(time).sum()
    }

    /// The expected faxes in a window, of one direction or of any. `until` gives those up to an instant.
    fn faxes_in(
        &self,
        window: Window,
        direction: Option<Direction>,
        until: &dyn Fn(Time) -> f64,
    ) -> f64 {
        let is_meant = |own: Direction| direction.is_none_or(|wanted| wanted == own);
        if let Arrivals::Log(replay) = &self.arrivals {
            let [first, end] = [window.from, window.until]
                .map(|at| replay.rows.partition_point(|row| row.at < at));
            let rows = replay.rows[first..end].iter().filter(|row| match row.direction {
                super::Direction::Outgoing => is_meant(Direction::Outgoing),
                super::Direction::Incoming => is_meant(Direction::Incoming),
            });
            return rows.count() as f64;
        }
        let has_direction = self.mix().is_some_and(|mix| match mix.route {
            Route::ToFacsimile(..) => is_meant(Direction::Outgoing),
            Route::ToTerminal(..) => is_meant(Direction::Incoming),
            Route::BetweenTerminals(..) => is_meant(Direction::Internal),
            Route::ToAll(..) => is_meant(Direction::Outgoing) || is_meant(Direction::Internal),
        });
        if has_direction { until(window.until) - until(window.from) } else { 0.0 }
    }

    /// The expected faxes that become due in a window.
    fn due_in(&self, scenario: &Scenario, window: Window, direction: Option<Direction>) -> f64 {
        // Faxes that are released at an instant belong to the window that opens then.
        let before = |at: Time| {
            Time::from_nanos(at.as_nanos().saturating_sub(self.send_at.is_some().into()))
        };
        self.faxes_in(window, direction, &|at| self.due_until(scenario, before(at)))
    }
}

impl Scenario {
    /// The time after the warm-up.
    pub(crate) fn measured(&self) -> Window {
        Window { from: Time::ZERO + self.warm_up, until: Time::ZERO + self.length }
    }

    fn active_traffic(&self) -> impl Iterator<Item = &Traffic> {
        self.traffic.iter().filter(|traffic| traffic.active)
    }

    /// Whether any fax of this direction, or of any, is expected to be offered or to become due in a window.
    pub(crate) fn has_traffic(&self, window: Window, direction: Option<Direction>) -> bool {
        self.active_traffic().any(|traffic| {
            let offered =
                traffic.faxes_in(window, direction, &|at| traffic.come_until(self.load, at));
            offered > 0.0 || traffic.due_in(self, window, direction) > 0.0
        })
    }

    /// The hour of highest offered load in a window: the last, if several are equal. `None` if it is no busier than the window as a
    /// whole. Calls count by their length where the scenario gives that for all traffic.
    pub(crate) fn busy_hour_within(
        &self,
        window: Window,
        direction: Option<Direction>,
    ) -> Option<Window> {
        let last_start = window.from + window.length().saturating_sub(HOUR);
        let times: Option<Vec<f64>> = self.active_traffic().map(|it| it.call_time(self)).collect();
        let rate = |window: Window| {
            let loads = self.active_traffic().enumerate().map(|(number, traffic)| {
                traffic.due_in(self, window, direction)
                    * times.as_ref().map_or(1.0, |it| it[number])
            });
            loads.sum::<f64>() / window.length().as_secs_f64()
        };
        let inner = steps(self).into_iter().filter(|&at| window.from < at && at < last_start);
        let starts = std::iter::once(window.from).chain(inner).chain([last_start]);
        let hours =
            starts.filter_map(|from| Window { from, until: from + HOUR }.intersection(window));
        let hours: Vec<_> = hours.map(|hour| (hour, rate(hour))).collect();
        let highest = hours.iter().map(|(_, rate)| *rate).fold(0.0, f64::max);
        let (hour, _) = hours.into_iter().rfind(|(_, rate)| rate * EQUAL >= highest)?;
        (highest > rate(window) * EQUAL).then_some(hour)
    }

    /// The outages of servers, their units and disks, and trunks that the file schedules for given instants.
    pub(crate) fn scheduled_outages(&self) -> Vec<Window> {
        let stops_service = |fault: &&Fault| {
            fault.active
                && matches!(
                    fault.part,
                    Part::Server(_) | Part::Unit(_) | Part::Storage(_) | Part::Trunk(_)
                )
        };
        let mut windows = Vec::new();
        for fault in self.faults.iter().filter(stops_service) {
            let When::At { instants, repair_after } = &fault.when else { continue };
            for window in instants.iter().filter_map(|&at| self.outage_window(at, *repair_after)) {
                if !windows.contains(&window) {
                    windows.push(window);
                }
            }
        }
        windows
    }

    /// The measured part of an outage that begins `at` an instant, and lasts so long or to the end.
    pub(crate) fn outage_window(&self, at: Time, lasts: Option<Span>) -> Option<Window> {
        let until = lasts.map_or(Time::MAX, |lasts| at + lasts);
        Window { from: at, until }.intersection(self.measured())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Overrides, parse};

    /// The busy hour between two times of a day that begins at midnight, in minutes.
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

    const PEAK_AT_TWO: &str = "[[traffic]]\nfrom = \"remote\"\nstages = [{ at = \"00:00\", rate = \"10 /h\" }, \
                               { at = \"02:00\", rate = \"20 /h\" }, { at = \"03:00\", rate = \"10 /h\" }]\n";

    #[test]
    fn the_busy_hour_lies_within_the_window() {
        assert_eq!(busy_hour(PEAK_AT_TWO, [10, 400], None), Some([120, 180]));
        assert_eq!(busy_hour(PEAK_AT_TWO, [130, 400], None), Some([130, 190]));
        assert_eq!(busy_hour(PEAK_AT_TWO, [10, 140], None), Some([80, 140]));
        assert_eq!(busy_hour(PEAK_AT_TWO, [180, 400], None), None, "all hours are equal");
        assert_eq!(busy_hour(PEAK_AT_TWO, [100, 150], None), None, "it is shorter than an hour");
    }

    #[test]
    fn deferred_faxes_count_when_they_are_due() {
        let both =
            format!("{PEAK_AT_TWO}[[traffic]]\nat = \"1 min\"\nbatch = 100\nsend-at = \"05:00\"\n");
        assert_eq!(busy_hour(&both, [0, 600], None), Some([300, 360]));
        assert_eq!(busy_hour(&both, [0, 600], Some(Direction::Incoming)), Some([120, 180]));
    }
}
