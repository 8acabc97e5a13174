//! The calls of each traffic source, timed by `holding-time`, by a log, or else by T.30.

use super::profile::Load;
use crate::base::engine::Distribution;
use crate::base::ids::{ClientId, FacsimileId};
use crate::base::ordering::CompactMap;
use crate::base::units::{Span, Time};
use crate::models::network::call_timing::CallTiming;
use crate::models::network::facsimile::t30::CallTimes;
use crate::models::network::facsimile::{Capabilities, Coding, negotiate};
use crate::record::window::Window;
use crate::scenario::{
    Arrivals, Direction, DocumentSpec, Endpoint, LogRow, Route, Scenario, Traffic,
};

/// A mean call duration is taken over at most this many clients, and as many remote machines.
const MAX_ENDPOINTS: usize = 16;

/// Calls with remote fax machines in one direction, divided evenly among some clients.
pub(crate) struct CallSource<'s> {
    pub(crate) traffic: &'s Traffic,
    pub(crate) direction: Direction,
    pub(crate) clients: Vec<ClientId>,
    calls: Calls,
}

enum Calls {
    /// The fraction of the faxes that need a call, and its mean duration.
    Expected { fraction: f64, seconds: f64 },
    /// The time and the seconds of each call, in order.
    Logged(Vec<(Time, f64)>),
}

impl<'s> CallSource<'s> {
    pub(crate) fn all(scenario: &'s Scenario) -> Vec<Self> {
        let mut sources = Vec::new();
        for traffic in scenario.active_traffic() {
            match &traffic.arrivals {
                Arrivals::Log(log) => sources.extend(Self::logged(scenario, traffic, &log.rows)),
                _ => sources.extend(Self::expected(scenario, traffic)),
            }
        }
        sources
    }

    fn logged(scenario: &Scenario, traffic: &'s Traffic, rows: &[LogRow]) -> Vec<Self> {
        let mut by_client = CompactMap::<_, Vec<_>>::new();
        for row in rows {
            let document = &scenario.documents[row.document];
            let seconds = row.call_time.map_or_else(
                || {
                    call_secs(
                        scenario,
                        row.direction,
                        (row.client, row.facsimile),
                        document,
                        row.pages,
                    )
                },
                Span::as_secs_f64,
            );
            let key = (row.client, row.direction == Direction::Incoming);
            by_client.entry(key).or_default().push((row.at, seconds));
        }
        let sources = by_client.into_iter().map(|((client, is_incoming), calls)| {
            let direction = if is_incoming { Direction::Incoming } else { Direction::Outgoing };
            Self { traffic, direction, clients: vec![client], calls: Calls::Logged(calls) }
        });
        sources.collect()
    }

    fn expected(scenario: &Scenario, traffic: &'s Traffic) -> Option<Self> {
        let mix = traffic.mix()?;
        let (direction, clients, remotes, fraction) = match &mix.route {
            Route::ToFacsimile(from, to) => (Direction::Outgoing, from, to.clone(), 1.0),
            Route::ToClient(from, to) => (Direction::Incoming, to, from.clone(), 1.0),
            Route::ToAll(_, from, to) => {
                let mut remotes = Vec::new();
                for endpoint in to {
                    if let Endpoint::Facsimile(remote) = endpoint {
                        remotes.push(*remote);
                    }
                }
                let fraction = remotes.len() as f64 / to.len() as f64;
                (Direction::Outgoing, from, remotes, fraction)
            }
            Route::BetweenClients(..) => return None,
        };
        let mut seconds = 0.0;
        let mut total_weight = 0.0;
        for client in spread(clients) {
            for remote in spread(&remotes) {
                for &(document, weight) in &mix.documents {
                    let document = &scenario.documents[document];
                    seconds +=
                        weight * call_secs(scenario, direction, (client, remote), document, None);
                    total_weight += weight;
                }
            }
        }
        let calls = Calls::Expected { fraction, seconds: seconds / total_weight };
        (fraction > 0.0).then(|| Self { traffic, direction, clients: clients.clone(), calls })
    }

    /// Returns the load of the faxes that are submitted in `window`, at one call each.
    pub(crate) fn load_in(&self, scenario: &Scenario, window: Window) -> Load {
        match &self.calls {
            Calls::Expected { fraction, seconds } => {
                let [before, after] = [window.from, window.until]
                    .map(|at| self.traffic.expected_arrivals_until(scenario.load, at));
                let faxes = (after - before) * fraction;
                Load { faxes, seconds: faxes * seconds }
            }
            Calls::Logged(calls) => {
                let first = calls.partition_point(|(at, _)| *at < window.from);
                let end = calls.partition_point(|(at, _)| *at < window.until);
                let seconds = calls[first..end].iter().map(|(_, seconds)| seconds).sum();
                Load { faxes: (end - first) as f64, seconds }
            }
        }
    }
}

/// Returns up to [`MAX_ENDPOINTS`] evenly spaced `endpoints`.
fn spread<T: Copy>(endpoints: &[T]) -> impl Iterator<Item = T> {
    endpoints.iter().copied().step_by(endpoints.len().div_ceil(MAX_ENDPOINTS).max(1))
}

/// Returns the mean seconds of an error-free call between the first server of `client` and `remote`.
fn call_secs(
    scenario: &Scenario,
    direction: Direction,
    (client, remote): (ClientId, FacsimileId),
    document: &DocumentSpec,
    pages: Option<u32>,
) -> f64 {
    if let Some(holding_time) = &document.holding_time {
        return holding_time.mean();
    }
    let server = scenario.clients[client.index()].servers[0];
    let near = &scenario.servers[server.index()];
    let far = &scenario.facsimiles[remote.index()];
    let times = CallTimes::new(negotiate(
        Capabilities { modem: near.modem, ecm: near.ecm, coding: Coding::Mmr },
        Capabilities { modem: far.modem, ecm: far.ecm, coding: far.coding },
    ));
    let timing = near.behaviour.call_timing;
    let mut seconds = transmission_secs(times, timing, document, pages);
    if let Some(own_rate) = scenario.server_v34(server)
        && let Some((rate, share)) = scenario.facsimile_v34(remote)
        && scenario.trunks_of(server).next().is_none_or(|trunk| scenario.trunk_carries_v34(trunk))
    {
        let times = times.with_v34(Some(rate.min(own_rate)));
        seconds += share * (transmission_secs(times, timing, document, pages) - seconds);
    }
    let setup_time = match direction {
        Direction::Outgoing => scenario.setup_time,
        Direction::Incoming => scenario.ringing_time(),
    };
    setup_time.as_secs_f64() + seconds
}

/// Returns the mean seconds from the answer to the end of a call (T.30 phases B to E).
fn transmission_secs(
    times: CallTimes,
    timing: CallTiming,
    document: &DocumentSpec,
    pages: Option<u32>,
) -> f64 {
    let coding = times.capabilities().coding;
    let sizes: Vec<_> = document.pages.iter().map(|page| page.encoded(coding)).collect();
    let overhead = times.whole_call(&[]).as_secs_f64();
    let per_page = (times.whole_call(&sizes).as_secs_f64() - overhead) / sizes.len() as f64;
    let mean_pages = document.count.as_ref().map_or(sizes.len() as f64, Distribution::mean);
    let per_call = overhead + timing.extra_per_call(times).as_secs_f64();
    let per_page = per_page + timing.extra_per_page(times).as_secs_f64();
    per_call + per_page * pages.map_or(mean_pages, f64::from).max(1.0)
}
