//! The traffic that is not offered, or is offered later, because its clients are down.

use crate::base::ids::{ClientId, Part};
use crate::base::units::{Span, Time};
use crate::record::window::Window;
use crate::scenario::{Arrivals, Direction, FaultSchedule, Route, Scenario, Traffic};

impl Scenario {
    /// Returns the scenario without the sources and logged faxes whose senders are all down throughout
    /// `window`, or `None` if no client is.
    pub(crate) fn without_absent_senders(&self, window: Window) -> Option<Self> {
        let mut outages = self.client_outages();
        outages.retain(|(_, outage)| outage.intersection(window) == Some(window));
        if outages.is_empty() {
            return None;
        }
        let is_present = |client: &ClientId| outages.iter().all(|(absent, _)| absent != client);
        let mut scenario = self.clone();
        for traffic in &mut scenario.traffic {
            if let Arrivals::Log(replay) = &mut traffic.arrivals {
                replay
                    .rows
                    .retain(|row| row.direction == Direction::Incoming || is_present(&row.client));
            } else if let Some(senders) = senders_of(traffic) {
                traffic.active &=
                    senders.iter().any(is_present) || self.has_deferred_faxes(traffic, window);
            }
        }
        Some(scenario)
    }

    /// Returns the [repair hours](Self::repair_hour) of the scheduled faults.
    pub(crate) fn repair_hours(&self) -> Vec<Window> {
        let outages = self.client_outages().into_iter();
        outages
            .filter_map(|(client, outage)| self.repair_hour(Part::Client(client), outage))
            .collect()
    }

    /// Returns the hour after `outage`, if `part` is a client that then submits the batches it has missed.
    pub(crate) fn repair_hour(&self, part: Part, outage: Window) -> Option<Window> {
        let Part::Client(client) = part else { return None };
        let run = self.measured_window();
        if !(run.from..=run.until).contains(&outage.until)
            || !self.active_traffic().any(|traffic| misses_batch(traffic, client, outage))
        {
            return None;
        }
        // The repair may come at the very end of the run.
        let length =
            run.until.since(outage.until).clamp(Span::from_nanos(1), Span::from_secs(3_600));
        Some(Window { from: outage.until, until: outage.until + length })
    }

    /// Returns whether a batch of `traffic` is submitted at the repair with which `hour` begins.
    pub(crate) fn postpones_batch(&self, traffic: &Traffic, hour: Window) -> bool {
        let mut outages = self.client_outages().into_iter();
        outages.any(|(client, outage)| {
            outage.until == hour.from && misses_batch(traffic, client, outage)
        })
    }

    /// Returns whether faxes that were submitted before `window` become due in it.
    fn has_deferred_faxes(&self, traffic: &Traffic, window: Window) -> bool {
        let earlier = Window { from: Time::ZERO, until: window.from };
        traffic.is_deferred()
            && traffic.due_in(self, window, None) > 0.0
            && traffic.expected_arrivals_until(self.load, window.from)
                > traffic.due_in(self, earlier, None) + 0.5
    }

    fn client_outages(&self) -> Vec<(ClientId, Window)> {
        let mut outages = Vec::new();
        for fault in self.active_faults() {
            if let (Part::Client(client), FaultSchedule::At { instants, repair_after }) =
                (fault.part, &fault.when)
            {
                for &from in instants {
                    let until = repair_after.map_or(Time::MAX, |duration| from + duration);
                    outages.push((client, Window { from, until }));
                }
            }
        }
        outages
    }
}

fn misses_batch(traffic: &Traffic, client: ClientId, outage: Window) -> bool {
    let Arrivals::At { instants, .. } = &traffic.arrivals else { return false };
    instants.iter().any(|&at| outage.contains(at))
        && senders_of(traffic).is_some_and(|senders| senders.contains(&client))
}

fn senders_of(traffic: &Traffic) -> Option<&[ClientId]> {
    match &traffic.mix()?.route {
        Route::ToFacsimile(senders, _)
        | Route::BetweenClients(senders, _)
        | Route::ToAll(_, senders, _) => Some(senders),
        Route::ToClient(..) => None,
    }
}
