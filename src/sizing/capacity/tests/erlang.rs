//! A source of runs that answers from Erlang B and simulates nothing, so that every search has an exact
//! right answer. It shares no formula with the product.
//!
//! Its sites get only incoming calls, at a constant rate, with a `holding-time` and without redials. The
//! working servers behind a number are one group, which carries as many calls as it has lines, or channels on its
//! working trunks if those are fewer. If no such server works and the site has `failover`, the others take the
//! calls. Groups must not share a server, or a trunk that can be full.
//!
//! The blocked calls of a run are random, and their mean is exactly that of the formula. As in simulated runs,
//! all sizes get the same random numbers.

use std::cell::Cell;
use std::collections::BTreeMap;

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use crate::analysis::experiment::run_source::{Measured, RunSource};
use crate::base::ids::{Part, ServerId};
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::record::metrics;
use crate::record::run_row::RunRow;
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::{FaultSchedule, Scenario};
use crate::sizing::capacity::{RunObservation, RunSpec};
use crate::sizing::results::capacity::{Counter, Counters};

/// Calls are blocked in bursts of this size, so runs vary more than independent calls would make them.
const BURST: f64 = 2.0;
/// Longer windows get larger bursts, which keeps their runs cheap.
const MAX_BURSTS: f64 = 500.0;

/// The duration of a call in [`loss_site`], in seconds.
const CALL_SECONDS: f64 = 120.0;

/// Returns the fraction of calls that find all `lines` busy.
pub(crate) fn erlang_b(lines: u32, erlangs: f64) -> f64 {
    let mut blocking = 1.0;
    for line in 1..=lines {
        blocking = erlangs * blocking / (f64::from(line) + erlangs * blocking);
    }
    blocking
}

/// Returns the fewest lines that block at most the fraction `limit` of `erlangs`.
pub(crate) fn lines_for(erlangs: f64, limit: f64) -> u32 {
    (1..1_000).find(|&lines| erlang_b(lines, erlangs) <= limit).expect("the load is moderate")
}

/// Returns a limit on blocking that `lines` meet and one fewer misses, both by the same factor.
pub(crate) fn limit_that_needs(lines: u32, erlangs: f64) -> f64 {
    (erlang_b(lines, erlangs) * erlang_b(lines - 1, erlangs)).sqrt()
}

/// Returns the target that lets the fraction `limit` of calls go unanswered.
pub(crate) fn blocking_target(limit: f64) -> String {
    format!("calls.incoming.answered >= {}", 1.0 - limit)
}

/// Returns a site whose number gets `erlangs` of calls. `parts` is TOML that declares its servers, which
/// must include a group `fax`, and anything else.
pub(crate) fn loss_site(erlangs: f64, parts: &str) -> String {
    let rate = erlangs * 3_600.0 / CALL_SECONDS;
    format!(
        "policy = 'conventional'\nlength = '8 h'\nfailover = true\n{parts}\n\
         load-balancers.main.servers = ['fax']\nclients.desk = {{ server = 'fax1', number = 'main' }}\n\
         documents.letter = {{ pages = ['itu1'], holding-time = '{CALL_SECONDS} s' }}\n\
         traffic = [{{ from = 'remote', rate = '{rate} /h', redials = 0 }}]\n"
    )
}

/// Answers runs from the formula.
pub(crate) struct ErlangRuns {
    /// Gives this source its own random numbers.
    seed: u64,
    run_count: Cell<u64>,
}

impl ErlangRuns {
    pub(crate) const fn new(seed: u64) -> Self {
        Self { seed, run_count: Cell::new(0) }
    }

    /// Returns the number of runs that have been asked for, including repeated ones.
    pub(crate) const fn run_count(&self) -> u64 {
        self.run_count.get()
    }

    /// Returns the values of `probes` in the run with `seed`. Metrics that the formula lacks have none.
    pub(crate) fn measure(
        &self,
        scenario: &Scenario,
        seed: u64,
        probes: &[WindowedMetric],
    ) -> Measured<RunRow> {
        Measured { value: self.start(scenario, seed).values(probes), is_exact: false }
    }

    fn start<'s>(&self, scenario: &'s Scenario, seed: u64) -> Run<'s> {
        assert!(scenario.has_constant_traffic(), "the formula needs a constant rate");
        self.run_count.update(|count| count + 1);
        Run { scenario, seed: (self.seed << 32) + seed, tallies: Vec::new() }
    }

    fn observe(&self, spec: &RunSpec<'_>) -> RunObservation {
        let mut run = self.start(&spec.scenario, spec.scenario.seed);
        let whole = run.tally(spec.scenario.measured_window());
        let in_scope = run.tally(spec.scope().window);
        let mut counts = Counters::default();
        counts.add(Counter::IncomingCalls, whole.calls);
        counts.add(Counter::Unanswered, whole.blocked);
        counts.add(Counter::Undelivered, whole.blocked);
        counts.add(Counter::CompletedCalls, whole.calls - whole.blocked);
        counts.add(Counter::CallSeconds, whole.call_seconds);
        counts.add(Counter::CallerGaveUp, in_scope.blocked);
        let carried = whole.call_seconds / spec.scenario.measured_window().length().as_secs_f64();
        RunObservation {
            values: run.values(&spec.situation.criteria.probes),
            counts,
            in_use: vec![[carried; 2]; 24],
            longest_line_wait: Span::ZERO,
        }
    }
}

impl<E> RunSource<RunSpec<'_>, RunObservation, E> for &ErlangRuns {
    fn fetch(&mut self, _: &str, runs: &[RunSpec<'_>]) -> Result<Vec<Measured<RunObservation>>, E> {
        Ok(runs.iter().map(|run| Measured { value: self.observe(run), is_exact: false }).collect())
    }
}

/// The calls of one window.
#[derive(Clone, Default)]
struct Tally {
    calls: f64,
    blocked: f64,
    call_seconds: f64,
}

/// The calls that are offered to one group of servers.
#[derive(Default)]
struct Offer {
    calls: f64,
    call_seconds: f64,
}

struct Run<'s> {
    scenario: &'s Scenario,
    seed: u64,
    /// Those of the windows so far.
    tallies: Vec<(Window, Tally)>,
}

impl Run<'_> {
    fn values(&mut self, probes: &[WindowedMetric]) -> RunRow {
        probes.iter().map(|probe| self.value(probe)).collect()
    }

    fn value(&mut self, probe: &WindowedMetric) -> Option<f64> {
        let read: fn(&Tally) -> f64 = match metrics::without_busy_hour(&probe.metric) {
            "calls.incoming.answered" => |tally| 1.0 - tally.blocked / tally.calls,
            "calls.busy"
            | "calls.incoming.busy"
            | "calls.busy_or_unanswered"
            | "calls.incoming.busy_or_unanswered"
            | "blocked" => |tally| tally.blocked / tally.calls,
            "undelivered" | "faxes:missed" => |tally| tally.blocked,
            "offered" | "incoming.offered" => |tally| tally.calls,
            name if metrics::without_weight(name) != name => |tally| tally.calls,
            _ => return None,
        };
        let measured = self.scenario.measured_window();
        let window = probe.window.unwrap_or(measured).intersection(measured)?;
        Some(read(&self.tally(window)))
    }

    fn tally(&mut self, window: Window) -> Tally {
        if let Some((_, tally)) = self.tallies.iter().find(|(known, _)| *known == window) {
            return tally.clone();
        }
        let outages = outages_of(self.scenario);
        let mut edges = vec![window.from, window.until];
        for (_, outage) in &outages {
            edges.extend([outage.from, outage.until].into_iter().filter(|&at| window.contains(at)));
        }
        edges.stable_sort();
        edges.dedup();
        let mut tally = Tally::default();
        for &[from, until] in edges.array_windows() {
            let current = outages.iter().filter(|(_, outage)| outage.contains(from));
            let down: Vec<_> = current.map(|(part, _)| *part).collect();
            self.add_period(&mut tally, Window { from, until }, &down);
        }
        self.tallies.push((window, tally.clone()));
        tally
    }

    /// Adds the calls of a `period` in which the same parts are `down` throughout.
    fn add_period(&self, tally: &mut Tally, period: Window, down: &[Part]) {
        let mut random = ChaCha8Rng::seed_from_u64(self.seed);
        random.set_stream(period.from.as_nanos());
        for (servers, offer) in offers(self.scenario, period, down) {
            let capacity = capacity_of(self.scenario, &servers, down);
            let blocking = erlang_b(capacity, offer.call_seconds / period.length().as_secs_f64());
            let bursts = (offer.calls / BURST).clamp(1.0, MAX_BURSTS) as u32;
            // These tests are unoptimised, and one call for all numbers is much faster there.
            let mut draws = vec![0_u32; bursts as usize];
            random.fill(&mut draws[..]);
            let threshold = blocking * (f64::from(u32::MAX) + 1.0);
            let mut blocked_bursts = 0_u32;
            for draw in draws {
                blocked_bursts += u32::from(f64::from(draw) < threshold);
            }
            let blocked_fraction = f64::from(blocked_bursts) / f64::from(bursts);
            let blocked = offer.calls * blocked_fraction;
            tally.calls += offer.calls;
            tally.blocked += blocked;
            tally.call_seconds += offer.call_seconds * (1.0 - blocked_fraction);
        }
    }
}

/// Returns each part that fails, with the time for which it is down.
fn outages_of(scenario: &Scenario) -> Vec<(Part, Window)> {
    let mut outages = Vec::new();
    for fault in scenario.active_faults() {
        let FaultSchedule::At { instants, repair_after } = &fault.when else {
            panic!("the formula needs faults at fixed times")
        };
        for &from in instants {
            let until = repair_after.map_or(Time::MAX, |duration| from + duration);
            outages.push((fault.part, Window { from, until }));
        }
    }
    outages
}

fn working_servers(servers: impl Iterator<Item = ServerId>, down: &[Part]) -> Vec<ServerId> {
    let mut working = Vec::new();
    for server in servers {
        let parts = [Part::Server(server), Part::Modem(server), Part::Disk(server)];
        if !parts.iter().any(|part| down.contains(part)) {
            working.push(server);
        }
    }
    working
}

fn all_servers(scenario: &Scenario) -> impl Iterator<Item = ServerId> {
    (0..scenario.servers.len()).map(ServerId::from)
}

/// Returns the calls of `period`, by the working servers that may answer them.
fn offers(scenario: &Scenario, period: Window, down: &[Part]) -> BTreeMap<Vec<ServerId>, Offer> {
    let mut offers = BTreeMap::<_, Offer>::new();
    for traffic in scenario.active_traffic() {
        let clients = traffic.clients();
        let calls = traffic.offered_in(scenario, period, None) / clients.len() as f64;
        let seconds = traffic.mean_call_secs(scenario).expect("the documents have a holding time");
        for client in clients {
            let number = &scenario.clients[client.index()].number;
            let mut servers = working_servers(number.servers.iter().copied(), down);
            if servers.is_empty() && scenario.failover {
                servers = working_servers(all_servers(scenario), down);
            }
            let offer = offers.entry(servers).or_default();
            offer.calls += calls;
            offer.call_seconds += calls * seconds;
        }
    }
    offers
}

/// Returns the number of calls that `servers` can carry at once.
fn capacity_of(scenario: &Scenario, servers: &[ServerId], down: &[Part]) -> u32 {
    let lines = servers.iter().map(|server| scenario.servers[server.index()].lines).sum();
    let mut trunks: Vec<_> =
        servers.iter().flat_map(|&server| scenario.trunks_of(server)).collect();
    trunks.stable_sort();
    trunks.dedup();
    let working = trunks.iter().filter(|&&trunk| !down.contains(&Part::Trunk(trunk)));
    let channels = working.map(|trunk| scenario.trunks[trunk.index()].channels).sum();
    if trunks.is_empty() { lines } else { u32::min(lines, channels) }
}

/// The values are from the usual tables of Erlang B.
#[test]
fn formula_matches_the_published_tables() {
    assert_eq!(erlang_b(1, 1.0), 0.5);
    assert_eq!([lines_for(4.0, 0.01), lines_for(9.0, 0.02), lines_for(10.0, 0.01)], [10, 15, 18]);
    assert!((erlang_b(10, 4.461) - 0.01).abs() < 1e-5);
}
