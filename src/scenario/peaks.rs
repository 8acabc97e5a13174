//! Finds the peaks of traffic that one outage leaves untested.
//!
//! The busy hour of all arrivals is not the worst time for every failure. Inbound and outbound
//! faxes, or those of different clients, may peak at different times and depend on different parts.
//! Deferred faxes are sent long after they arrive.

use std::collections::BTreeMap;

use super::Scenario;
use super::busy_hour::{busiest_hours, step_times};
use super::traffic::{Route, Traffic};
use crate::ids::TerminalId;
use crate::ordering::StableSort as _;
use crate::record::events::Direction;
use crate::record::window::Window;
use crate::units::{Span, Time};

const MINUTE: Span = Span::from_secs(60);
const HOUR: Span = Span::from_secs(3_600);
/// An outage tests a peak if it meets at least this fraction of the peak's load.
const MIN_COVERAGE: f64 = 0.9;
/// Some clients' peak counts only if it has at least this fraction of their direction's.
const MIN_SHARE: f64 = 0.1;
/// The fewest faxes that make a burst.
const MIN_BURST: f64 = 10.0;
/// The most outages that are added to the first.
const MAX_OTHER_PEAKS: usize = 3;

/// The start of a peak of traffic.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Peak {
    pub(crate) from: Time,
    /// Whether most faxes of the hour become due in its first minute, as a batch does.
    pub(crate) is_burst: bool,
}

/// The faxes of some sources, in one direction or in all.
struct Stream<'s> {
    scenario: &'s Scenario,
    sources: Vec<&'s Traffic>,
    direction: Option<Direction>,
}

impl Stream<'_> {
    fn volume(&self, window: Window) -> f64 {
        self.sources.iter().map(|it| it.due_in(self.scenario, window, self.direction)).sum()
    }

    /// Returns the first of the busiest hours between `steps`, and its volume.
    fn busiest_hour(&self, steps: &[Time]) -> (Window, f64) {
        let mut cumulative = vec![0.0];
        for step in steps.windows(2) {
            let volume = self.volume(Window { from: step[0], until: step[1] });
            cumulative.push(cumulative[cumulative.len() - 1] + volume);
        }
        let (first, last) = busiest_hours(&cumulative)[0];
        (Window { from: steps[first], until: steps[last] }, cumulative[last] - cumulative[first])
    }

    /// Returns the start of the minute in which most faxes of `hour` become due, if there is one.
    fn burst_in(&self, hour: Window) -> Option<Time> {
        let threshold = (self.volume(hour) / 2.0).max(MIN_BURST);
        let mut minutes = (0..60).map(|it| hour.from + MINUTE * it).filter(|&it| hour.contains(it));
        minutes.find(|&from| self.volume(Window { from, until: from + MINUTE }) >= threshold)
    }

    /// Returns the volume of the busiest hour in `outage`, or of the whole outage if it is shorter.
    fn load(&self, outage: Window, steps: &[Time]) -> f64 {
        let starts = steps.iter().copied().filter(|&it| outage.contains(it)).chain([outage.from]);
        let hours =
            starts.filter_map(|from| Window { from, until: from + HOUR }.intersection(outage));
        hours.map(|hour| self.volume(hour)).fold(0.0, f64::max)
    }

    /// Returns whether `outage` tests `peak` about as well as `ideal`, an outage made for it.
    fn is_tested_by(&self, outage: Window, (peak, ideal): (Peak, Window), steps: &[Time]) -> bool {
        if peak.is_burst {
            // The faxes of a burst meet only the part of the outage that follows it.
            let needed = MIN_COVERAGE * ideal.length().min(HOUR).as_secs_f64();
            outage.contains(peak.from) && outage.until.since(peak.from).as_secs_f64() >= needed
        } else {
            self.load(outage, steps) >= MIN_COVERAGE * self.load(ideal, steps)
        }
    }
}

/// Returns the clients that send or receive a source's faxes. None are known for a log.
fn clients(traffic: &Traffic) -> &[TerminalId] {
    traffic.mix().map_or(&[], |mix| match &mix.route {
        Route::ToFacsimile(clients, _)
        | Route::ToTerminal(_, clients)
        | Route::BetweenTerminals(clients, _)
        | Route::ToAll(_, clients, _) => clients,
    })
}

impl Scenario {
    /// Returns the start of the minute in which most faxes of the hour after `from` become due, if
    /// there is such a minute.
    pub(crate) fn burst_after(&self, from: Time) -> Option<Time> {
        let sources = self.traffic.iter().filter(|it| it.active).collect();
        let hour = Window { from, until: from + HOUR }.intersection(self.measured_window())?;
        Stream { scenario: self, sources, direction: None }.burst_in(hour)
    }

    /// Returns further outages, in order of time, for the peaks that `first` does not test: that of
    /// each direction, and those of the larger groups of clients. `outage_at` places an outage at a
    /// peak.
    pub(crate) fn outages_at_other_peaks(
        &self,
        first: Window,
        outage_at: &dyn Fn(Peak) -> Option<Window>,
    ) -> Vec<Window> {
        let active = || self.traffic.iter().filter(|it| it.active);
        if active().all(Traffic::is_stationary) {
            return Vec::new();
        }
        let (steps, run) = (step_times(self), self.measured_window());
        let mut peaks = Vec::new();
        for direction in Direction::ALL.map(Some) {
            let stream = |sources| Stream { scenario: self, sources, direction };
            let all = stream(active().filter(|it| it.due_in(self, run, direction) > 0.0).collect());
            let mut by_clients = BTreeMap::<_, Vec<_>>::new();
            for &source in &all.sources {
                by_clients.entry(clients(source)).or_default().push(source);
            }
            let (hour, total) = all.busiest_hour(&steps);
            peaks.extend((total > 0.0).then_some((true, total, hour, all)));
            for part in by_clients.into_values().map(stream) {
                let (hour, volume) = part.busiest_hour(&steps);
                peaks.extend((volume >= MIN_SHARE * total).then_some((false, volume, hour, part)));
            }
        }
        // Whole directions come first, so that the limit never drops one.
        peaks.stable_sort_by(|a, b| b.0.cmp(&a.0).then(b.1.total_cmp(&a.1)));
        let mut outages = vec![first];
        for (_, _, hour, stream) in peaks {
            let burst = stream.burst_in(hour);
            let peak = Peak { from: burst.unwrap_or(hour.from), is_burst: burst.is_some() };
            if let Some(ideal) = outage_at(peak).filter(|_| outages.len() <= MAX_OTHER_PEAKS)
                && !outages.iter().any(|&it| stream.is_tested_by(it, (peak, ideal), &steps))
            {
                outages.push(ideal);
            }
        }
        let mut others = outages.split_off(1);
        others.stable_sort_by_key(|outage| outage.from);
        others
    }
}
