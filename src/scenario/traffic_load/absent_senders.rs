//! The traffic that is not offered, or is offered later, because its clients are down.

use crate::ids::TerminalId;
use crate::ids::parts::Part;
use crate::record::events;
use crate::record::window::Window;
use crate::scenario::{Arrivals, Direction, FaultSchedule, Route, Scenario, Traffic};
use crate::units::{Span, Time};

impl Scenario {
    /// Returns the scenario without the sources and logged faxes whose senders are all down throughout
    /// `window`, or `None` if no client is. The sources of [held batches](Self::held_batches) stay.
    pub(crate) fn without_absent_senders(&self, window: Window) -> Option<Self> {
        let mut outages = self.client_outages();
        outages.retain(|(_, outage)| outage.intersection(window) == Some(window));
        if outages.is_empty() {
            return None;
        }
        let is_present = |client: &TerminalId| outages.iter().all(|(absent, _)| absent != client);
        let mut scenario = self.clone();
        for traffic in &mut scenario.traffic {
            if let Arrivals::Log(replay) = &mut traffic.arrivals {
                replay.rows.retain(|row| {
                    row.direction == Direction::Incoming || is_present(&row.terminal)
                });
            } else if let Some(senders) = senders_of(traffic) {
                traffic.active &=
                    senders.iter().any(is_present) || self.has_deferred_faxes(traffic, window);
            }
        }
        for (source, _) in self.held_batches(window) {
            let traffic = &mut scenario.traffic[source];
            traffic.active = true;
            if let Arrivals::At { instants, .. } = &mut traffic.arrivals {
                *instants = vec![window.from];
            }
        }
        Some(scenario)
    }

    /// Extends `window` to just after the submission of its [held batches](Self::held_batches).
    pub(crate) fn including_held_batches(&self, window: Window) -> Window {
        let repair = self.held_batches(window).into_iter().map(|(_, repair)| repair).max();
        Window {
            until: repair.map_or(window.until, |repair| repair + Span::from_nanos(1)),
            ..window
        }
    }

    /// Returns the sources whose batches wait for a repair and are judged with `window`, and the time of
    /// that repair. Such batches belong to the last window of the outage in which faxes are to be sent.
    fn held_batches(&self, window: Window) -> Vec<(usize, Time)> {
        let mut batches = Vec::new();
        for (client, outage) in self.client_outages() {
            let rest = Window { from: window.until, until: outage.until };
            let is_last = outage.from < rest.from
                && rest.from <= rest.until
                && rest.until < Time::ZERO + self.length
                && !self.has_traffic(rest, Some(events::Direction::Outgoing));
            for (source, traffic) in
                self.traffic.iter().enumerate().filter(|(_, traffic)| is_last && traffic.active)
            {
                if let Arrivals::At { instants, .. } = &traffic.arrivals
                    && instants.iter().any(|&at| outage.contains(at))
                    && senders_of(traffic).is_some_and(|senders| senders.contains(&client))
                {
                    batches.push((source, outage.until));
                }
            }
        }
        batches
    }

    /// Returns whether faxes that were submitted before `window` become due in it.
    fn has_deferred_faxes(&self, traffic: &Traffic, window: Window) -> bool {
        let earlier = Window { from: Time::ZERO, until: window.from };
        (traffic.send_at.is_some() || traffic.hours.is_some())
            && traffic.due_in(self, window, None) > 0.0
            && traffic.expected_arrivals_until(self.load, window.from)
                > traffic.due_in(self, earlier, None) + 0.5
    }

    fn client_outages(&self) -> Vec<(TerminalId, Window)> {
        let mut outages = Vec::new();
        for fault in self.active_faults() {
            if let (Part::Client(client), FaultSchedule::At { instants, repair_after }) =
                (fault.part, fault.when)
            {
                outages.extend(
                    instants
                        .iter()
                        .filter_map(|&at| Some((client, self.outage_window(at, repair_after)?))),
                );
            }
        }
        outages
    }
}

fn senders_of(traffic: &Traffic) -> Option<&[TerminalId]> {
    match &traffic.mix()?.route {
        Route::ToFacsimile(senders, _)
        | Route::BetweenTerminals(senders, _)
        | Route::ToAll(_, senders, _) => Some(senders),
        Route::ToTerminal(..) => None,
    }
}
