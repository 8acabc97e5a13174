//! Records the time series of a run.
//!
//! Time-weighted metrics are sampled at a fixed number of instants, so memory use is constant and
//! event handling is unaffected. An observer records the other data, such as takeovers.
//! In a takeover, a fax moves from a server that needs help to a peer, its helper.

use crate::base::ids::ServerId;
use crate::base::ordering::CompactMap;
use crate::base::units::Time;
use crate::record::Results;
use crate::record::causes::LatencyBreakdown;
use crate::record::state_history::StateHistory;
use crate::record::time_series::{
    LanSeries, NotableJob, OutagePeriod, ServerSeries, TimeSeries, TrunkSeries,
};
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::Outcome;
use crate::simulation::observer::{Observer, Settlement, TraceEvent};
use crate::simulation::{Core, Progress, RunStopped, Simulation};

/// The number of intervals in a time series.
pub(crate) const INTERVAL_COUNT: usize = 360;

/// The maximum number of outages that charts show.
const MAX_OUTAGES: usize = 200;

/// The maximum number of example jobs recorded for each outcome.
const MAX_NOTABLE_JOBS: usize = 5;

/// An observer that records the parts of a time series that do not come from time-weighted metrics.
#[derive(Debug)]
struct TimeSeriesRecorder<'s> {
    scenario: &'s Scenario,
    /// For each server, the number of documents handed over (index 0) and taken over (index 1) in
    /// each interval.
    takeovers: Vec<[Vec<u32>; 2]>,
    /// For each trunk, the number of calls rejected in each interval.
    rejected_calls: Vec<Vec<u32>>,
    /// The delivered jobs that took longest, slowest first.
    slowest: Vec<NotableJob>,
    /// For each outcome other than delivery, the first few jobs with that outcome. Jobs still in
    /// flight count as one such outcome.
    undelivered: CompactMap<&'static str, Vec<NotableJob>>,
}

impl<'s> TimeSeriesRecorder<'s> {
    fn new(scenario: &'s Scenario) -> Self {
        let host_count = scenario.hosts().len();
        let zeros = || [vec![0; INTERVAL_COUNT], vec![0; INTERVAL_COUNT]];
        Self {
            scenario,
            takeovers: (0..host_count).map(|_| zeros()).collect(),
            rejected_calls: vec![vec![0; INTERVAL_COUNT]; scenario.trunks.len()],
            slowest: Vec::new(),
            undelivered: CompactMap::new(),
        }
    }

    /// Returns the index of the interval that contains `now`, or `None` if that time is not measured.
    fn interval_index(&self, now: Time) -> Option<usize> {
        let Scenario { warm_up, length, .. } = *self.scenario;
        let elapsed = now.since(Time::ZERO).as_nanos().checked_sub(warm_up.as_nanos())?;
        let total = length.as_nanos() - warm_up.as_nanos();
        let index = u128::from(elapsed) * INTERVAL_COUNT as u128 / u128::from(total.max(1));
        (elapsed <= total).then_some((index as usize).min(INTERVAL_COUNT - 1))
    }

    fn on_takeover(&mut self, now: Time, requester: ServerId, helper: ServerId) {
        if let Some(interval) = self.interval_index(now) {
            self.takeovers[requester.index()][0][interval] += 1;
            self.takeovers[helper.index()][1][interval] += 1;
        }
    }

    fn on_settled(&mut self, now: Time, settlement: &Settlement, breakdown: &LatencyBreakdown) {
        let outcome = match settlement.outcome {
            Some(Outcome::Delivered) => "delivered",
            Some(Outcome::Rejected) => "rejected",
            Some(Outcome::Failed) => "failed",
            Some(Outcome::Lost) => "lost",
            None => "in flight",
        };
        // This is the time by which a fax is late.
        let took = match breakdown.spent_until_destination {
            Some(spent) if settlement.outcome == Some(Outcome::Delivered) => {
                spent.total().saturating_sub(breakdown.due.since(settlement.arrived))
            }
            _ => now.since(settlement.arrived),
        };
        let job = NotableJob {
            job: settlement.job.0,
            outcome,
            arrived: settlement.arrived.as_secs_f64(),
            took: took.as_secs_f64(),
            story: Vec::new(),
        };
        if settlement.outcome == Some(Outcome::Delivered) {
            let index = self.slowest.partition_point(|slower| slower.took >= job.took);
            self.slowest.insert(index, job);
            self.slowest.truncate(MAX_NOTABLE_JOBS);
        } else {
            let examples = self.undelivered.entry(outcome).or_default();
            if examples.len() < MAX_NOTABLE_JOBS {
                examples.push(job);
            }
        }
    }
}

impl Observer for TimeSeriesRecorder<'_> {
    fn heartbeats(&mut self, _: Time, _: ServerId, _: &[ServerId], _: u64) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn reckon(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        self.on_settled(now, job, breakdown);
    }

    fn see(&mut self, now: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::Takeover(takeover) => {
                self.on_takeover(now, takeover.asker, takeover.helper);
            }
            TraceEvent::TurnedAway { trunk, .. } => {
                if let Some(interval) = self.interval_index(now) {
                    self.rejected_calls[trunk.index()][interval] += 1;
                }
            }
            _ => {}
        }
    }
}

/// The time integrals of the resource metrics up to one instant. The LANs have running totals
/// instead.
struct IntegralSnapshot {
    /// For each server: busy lines, bytes stored, and documents waiting for a line.
    servers: Vec<[u128; 3]>,
    /// For each LAN: bytes carried.
    lans: Vec<u128>,
    /// For each trunk: busy channels, and time with all channels busy.
    trunks: Vec<[u128; 2]>,
    /// The number of faxes in the system.
    in_system: u128,
}

impl IntegralSnapshot {
    fn capture(simulation: &Core<'_, '_>) -> Self {
        let now = simulation.context.now;
        let servers = simulation.servers.iter().map(|host| {
            let waiting = host.waiting_for_line.integral(now);
            [host.lines.busy_integral(now), host.occupancy.used.integral(now), waiting]
        });
        let lans = 0..simulation.context.scenario.lans.len();
        let bytes = |lan: usize| simulation.lans.model().bytes_carried(lan.into(), now).get();
        Self {
            servers: servers.collect(),
            lans: lans.map(|lan| bytes(lan).into()).collect(),
            trunks: simulation
                .telephony
                .trunks()
                .metrics(now)
                .map(|it| [it.busy, it.all_busy])
                .collect(),
            in_system: simulation.faxes.stats().integrals(now)[0],
        }
    }
}

/// Returns the mean of a metric in each interval between consecutive snapshots.
fn interval_means(
    snapshots: &[IntegralSnapshot],
    interval_nanos: f64,
    integral: impl Fn(&IntegralSnapshot) -> u128,
) -> Vec<f64> {
    snapshots
        .windows(2)
        .map(|pair| (integral(&pair[1]) - integral(&pair[0])) as f64 / interval_nanos)
        .collect()
}

/// Runs a scenario and returns its results and time series. `observer` receives every event.
pub fn results_with_time_series(
    scenario: &Scenario,
    observer: &mut dyn Observer,
    progress: Progress,
) -> Result<(Results, TimeSeries), RunStopped> {
    run_sampled(scenario, observer, progress, None)
}

/// Like [`results_with_time_series`], with the history of the site's state unless the site is too large.
pub fn results_with_state_history(
    scenario: &Scenario,
    observer: &mut dyn Observer,
    progress: Progress,
) -> Result<(Results, TimeSeries, Option<StateHistory>), RunStopped> {
    let mut history = None;
    let (results, time_series) = run_sampled(scenario, observer, progress, Some(&mut history))?;
    Ok((results, time_series, history))
}

/// Also records the site's state into `history`, if that is given.
fn run_sampled(
    scenario: &Scenario,
    observer: &mut dyn Observer,
    progress: Progress,
    history: Option<&mut Option<StateHistory>>,
) -> Result<(Results, TimeSeries), RunStopped> {
    let mut recorder = TimeSeriesRecorder::new(scenario);
    let mut simulation = Simulation::measured(scenario, (&mut recorder, observer));
    if history.is_some() {
        simulation.record_state();
    }
    let measured_nanos = scenario.length.as_nanos() - scenario.warm_up.as_nanos();
    let mut snapshots = Vec::with_capacity(INTERVAL_COUNT + 1);
    for boundary in 0..=INTERVAL_COUNT {
        let run = simulation.core_mut();
        let until = run.context.end_of_interval(boundary, INTERVAL_COUNT);
        run.run_until(until, progress)?;
        snapshots.push(IntegralSnapshot::capture(run));
    }
    if let Some(history) = history {
        *history = simulation.take_state_history();
    }
    let finished = simulation.core_mut().finish_measured(progress)?;
    let results = finished.results(scenario);
    let interval_nanos = measured_nanos as f64 / INTERVAL_COUNT as f64;
    let hosts = scenario.hosts();
    // `metric` is an index into an entry of `IntegralSnapshot::servers`.
    let server_means = |server: usize, metric: usize| {
        interval_means(&snapshots, interval_nanos, |snapshot| snapshot.servers[server][metric])
    };
    let servers = hosts.iter().zip(recorder.takeovers).enumerate();
    let servers = servers.map(|(server, (spec, [handed_over, helped]))| ServerSeries {
        name: spec.name.clone(),
        lines_busy: server_means(server, 0),
        stored: server_means(server, 1),
        waiting: server_means(server, 2),
        handed_over,
        helped,
    });
    let lans = scenario.lans.iter().enumerate().map(|(index, lan)| {
        // The LAN's capacity in bytes per nanosecond.
        let capacity = lan.rate.get() as f64 / 8e9;
        let throughput =
            interval_means(&snapshots, interval_nanos, |snapshot| snapshot.lans[index]);
        LanSeries {
            name: lan.name.clone(),
            utilisation: throughput
                .into_iter()
                .map(|bytes_per_nano| bytes_per_nano / capacity)
                .collect(),
        }
    });
    let trunks = scenario.trunks.iter().zip(recorder.rejected_calls).enumerate();
    // `metric` is an index into an entry of `IntegralSnapshot::trunks`.
    let trunk_means = |trunk: usize, metric: usize| {
        interval_means(&snapshots, interval_nanos, |snapshot| snapshot.trunks[trunk][metric])
    };
    let trunks = trunks.map(|(index, (trunk, rejected_calls))| TrunkSeries {
        name: trunk.name.clone(),
        channels: trunk.channels,
        channels_busy: trunk_means(index, 0),
        full: trunk_means(index, 1),
        turned_away: rejected_calls,
    });
    let trunks = trunks.collect();
    let undelivered = recorder.undelivered.into_values().flatten();
    let accounts = results.record.outage_accounts.iter();
    let end = Time::ZERO + scenario.length;
    let periods = accounts.flat_map(|account| OutagePeriod::of_parts(account, end));
    let outages = periods.take(MAX_OUTAGES).collect();
    let time_series = TimeSeries {
        from: scenario.warm_up.as_secs_f64(),
        stretch: interval_nanos / 1e9,
        servers: servers.collect(),
        lans: lans.collect(),
        trunks,
        in_system: interval_means(&snapshots, interval_nanos, |snapshot| snapshot.in_system),
        outages,
        remarkable: undelivered.chain(recorder.slowest).collect(),
    };
    Ok((results, time_series))
}
