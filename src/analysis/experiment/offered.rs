//! Measures the traffic offered to each server's lines. It equals the traffic that the lines carry
//! in pilot runs with unlimited capacity, in which no call is rejected, queued or passed to a peer.

use std::ops::AddAssign;

use super::theory;
use crate::base::units::{Bytes, Span, Time};
use crate::record::events::Annotation;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::simulation::{Observer, RunStopped, Simulation, TraceEvent};

/// A line count that is large enough for no server ever to run out of lines.
pub(crate) const UNLIMITED_LINES: u32 = 10_000;
/// A disk size that is large enough for no server ever to run out of space.
pub(super) const UNLIMITED_DISK: Bytes = Bytes::new(1 << 50);
/// Maximum time by which a run is extended past the measured period, so that calls in progress can
/// finish.
const MAX_RUN_EXTENSION: Span = Span::from_secs(3 * 3_600);
/// The number of calls needed to estimate the mean to about 1 %. No further pilot run starts once
/// this many have been observed.
const TARGET_CALLS: f64 = 10_000.0;
/// The maximum number of pilot runs.
const MAX_RUNS: u64 = 10;

/// The load offered to a server's lines after the warm-up.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct OfferedLoad {
    /// The mean traffic, in erlangs.
    pub erlang: f64,
    /// Calls per second.
    pub calls: f64,
    /// Pages per second.
    pub pages: f64,
}

impl AddAssign for OfferedLoad {
    fn add_assign(&mut self, other: Self) {
        self.erlang += other.erlang;
        self.calls += other.calls;
        self.pages += other.pages;
    }
}

/// Returns the load offered to each server. Fails if `should_continue` cancels the pilot runs.
/// The load includes line turnaround. If the total load is known analytically, the results are
/// scaled to match it.
pub fn offered(
    scenario: &Scenario,
    should_continue: &mut dyn FnMut() -> bool,
) -> Result<Vec<OfferedLoad>, RunStopped> {
    let unconstrained = with_unlimited_capacity(scenario);
    let measured_secs = scenario.length.saturating_sub(scenario.warm_up).as_secs_f64();
    let mut per_server = vec![OfferedLoad::default(); scenario.servers.len()];
    let mut total = OfferedLoad::default();
    let analytic = theory::total_traffic(scenario);
    // If the total is known, the runs are needed mainly to divide it among the servers, so a single
    // server gets only one run.
    let max_runs = if analytic.is_some() && per_server.len() == 1 { 1 } else { MAX_RUNS };
    let mut runs = 0;
    while runs < max_runs && total.calls < TARGET_CALLS {
        // Pilot runs use the largest random seeds, which no replication uses.
        let seed = i64::MAX as u64 - runs;
        let run = Scenario { seed, ..unconstrained.clone() };
        let mut observer = CallObserver { window: scenario.measured_window(), per_server };
        // Use a trait object, so that the simulation is not compiled again for this observer type.
        Simulation::new(&run, &mut observer).run(&mut |_| should_continue())?;
        per_server = observer.per_server;
        total = sum(&per_server);
        runs += 1;
    }
    // So far the loads are sums over all runs. Convert them to rates, either by dividing by the
    // measured time or, if the total is known, by scaling them to that total.
    let total_secs = runs as f64 * measured_secs;
    let analytic = analytic.filter(|_| total.calls > 0.0);
    let (erlang_factor, call_factor) = analytic
        .map_or((1.0 / total_secs, 1.0 / total_secs), |(erlang, calls)| {
            (erlang / total.erlang, calls / total.calls)
        });
    for load in &mut per_server {
        load.erlang *= erlang_factor;
        load.calls *= call_factor;
        load.pages *= call_factor;
    }
    Ok(per_server)
}

/// Returns the total load offered to all servers.
pub(crate) fn sum(per_server: &[OfferedLoad]) -> OfferedLoad {
    per_server.iter().fold(OfferedLoad::default(), |mut sum, it| {
        sum += *it;
        sum
    })
}

/// Returns a copy of `scenario` with the same traffic but unlimited capacity and no faults, in
/// which each server makes its own calls. The copy runs for longer, so that the last calls can
/// finish.
fn with_unlimited_capacity(scenario: &Scenario) -> Scenario {
    let mut unconstrained = scenario.clone();
    // The mean load is the same on average days, and a few runs estimate it far better.
    unconstrained.remove_day_variation();
    for server in &mut unconstrained.servers {
        let spec = &mut server.spec;
        (spec.lines, spec.own_lines, spec.disk) = (UNLIMITED_LINES, 0, UNLIMITED_DISK);
    }
    // Under the "conventional" policy, each server works alone instead of sharing a queue.
    if theory::has_shared_queue(scenario) {
        unconstrained.policy = "conventional";
    }
    unconstrained.remove_trunk_capacity_limits();
    unconstrained.faults.clear();
    unconstrained.drains.clear();
    unconstrained.disturbances.clear();
    unconstrained.length = unconstrained.length + unconstrained.length.min(MAX_RUN_EXTENSION);
    unconstrained
}

/// For each server, sums the line seconds, calls and pages of its calls with remote fax machines.
/// Only calls and turnarounds that begin in `window` count. The `erlang` field holds line seconds
/// until `offered` converts the sums to rates.
struct CallObserver {
    window: Window,
    per_server: Vec<OfferedLoad>,
}

impl Observer for CallObserver {
    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        if let Annotation::Turnaround(turnaround) = *annotation
            && turnaround.is_over
            && self.window.contains(turnaround.started_at)
        {
            let line_seconds = now.since(turnaround.started_at).as_secs_f64();
            self.per_server[turnaround.server.index()].erlang += line_seconds;
        }
    }

    fn see(&mut self, now: Time, event: &TraceEvent) {
        let TraceEvent::CallOver(call) = event else { return };
        if call.dialled < self.window.until {
            let line_seconds = now.since(call.dialled).as_secs_f64();
            let pages = if call.is_complete() { f64::from(call.pages) } else { 0.0 };
            self.per_server[call.server.index()] +=
                OfferedLoad { erlang: line_seconds, calls: 1.0, pages };
        }
    }
}
