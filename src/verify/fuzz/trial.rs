//! Runs a plan. The laws are checked after every event, and the run must come to rest once every
//! fault is over.

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::laws::{self, Run};
use super::marks::Marks;
use super::monitor::Monitor;
use super::plan::{Network, Plan};
use super::watch::Watch;
use crate::engine::Digest;
use crate::scenario::{Arrivals, FaultSchedule, Scenario, ScenarioError, Traffic};
use crate::simulation::Simulation;
use crate::units::{Span, Time};
use crate::verify::invariants::Violation;

/// Longer than anything that a network waits for. A run without progress for so long is stuck.
pub(super) const PATIENCE: Span = Span::from_secs(9 * 3_600);

/// The result of a run.
#[derive(Clone, Debug, Default)]
pub struct Trial {
    /// The marks that the run has reached.
    pub marks: Marks,
    /// The law that the run broke first, or at its end.
    pub broken: Option<Violation>,
    /// When the run ended.
    pub end: Time,
    /// Events in it.
    pub events: u64,
    /// The digest of the whole run.
    pub digest: Digest,
    /// How many messages each disturbance has affected.
    pub disturbed: Vec<u32>,
}

/// Runs a plan on a network. Fails if the plan makes no valid scenario of it.
pub fn run(network: &Network, plan: &Plan) -> Result<Trial, ScenarioError> {
    Ok(run_scenario(&network.with(plan)?))
}

/// As [`run`], for a scenario. A panic counts as a broken law.
pub fn run_scenario(scenario: &Scenario) -> Trial {
    judged(scenario, judge)
}

/// As [`run_scenario`], for a scenario that goes on for its length at least, whatever is at rest before. Where its documents come
/// again and again for ever, it ends then, and nothing need be at rest.
pub fn run_whole(scenario: &Scenario) -> Trial {
    judged(scenario, |run, monitor, scenario| {
        let end = Time::ZERO + scenario.length;
        while advance(run, monitor, end)? {}
        let comes_to_an_end = |traffic: &Traffic| {
            !traffic.active || matches!(traffic.arrivals, Arrivals::At { .. } | Arrivals::Log(_))
        };
        let has_end = scenario.traffic.iter().all(comes_to_an_end)
            && !scenario
                .faults
                .iter()
                .any(|it| it.active && matches!(it.when, FaultSchedule::Random { .. }));
        if has_end { judge(run, monitor, scenario) } else { Ok(()) }
    })
}

fn judged(
    scenario: &Scenario,
    judge: impl FnOnce(&mut Run<'_>, &mut Monitor, &Scenario) -> Result<(), Violation>,
) -> Trial {
    let mut simulation = match caught(|| Simulation::new(scenario, Watch::new(scenario))) {
        Ok(simulation) => simulation,
        Err(violation) => return Trial { broken: Some(violation), ..Trial::default() },
    };
    let mut monitor = Monitor::default();
    let broken =
        caught(|| judge(&mut simulation, &mut monitor, scenario)).and_then(|judged| judged).err();
    let stops_within_steps = simulation.mid_step_crashes();
    let mut marks = simulation.observer().marks().with_stops_within_steps(stops_within_steps);
    marks.add_run(&monitor.marks);
    Trial {
        marks,
        broken,
        end: simulation.now(),
        events: simulation.events(),
        digest: *simulation.digest(),
        disturbed: simulation.disturbed().to_vec(),
    }
}

/// The result of `run`, or a broken law if it panics.
fn caught<T>(run: impl FnOnce() -> T) -> Result<T, Violation> {
    catch_unwind(AssertUnwindSafe(run)).map_err(|panic| {
        let text = panic.downcast_ref::<String>().cloned();
        let text = text.or_else(|| panic.downcast_ref::<&str>().map(|text| (*text).to_owned()));
        Violation { law: "nothing panics", what: text.unwrap_or_default() }
    })
}

/// Handles the next event until `end` and checks the laws, with the monitor's samples that are due before it. Returns whether
/// there was an event.
fn advance(run: &mut Run<'_>, monitor: &mut Monitor, end: Time) -> Result<bool, Violation> {
    loop {
        let events = run.events();
        if !run.advance(end.min(monitor.next)) {
            if monitor.next > end {
                return Ok(false);
            }
            monitor.sample(run)?;
        } else if run.events() > events {
            // (Otherwise only heartbeats have left.)
            laws::always(run)?;
            return Ok(true);
        }
    }
}

/// Runs until everything is at rest. Otherwise runs for the length of the scenario at least, and
/// then on for as long as jobs still get settled.
fn judge(run: &mut Run<'_>, monitor: &mut Monitor, scenario: &Scenario) -> Result<(), Violation> {
    let calm = calm_from(scenario);
    let mut end = calm.max(Time::ZERO + scenario.length.saturating_sub(PATIENCE));
    let mut open = None;
    loop {
        while advance(run, monitor, end)? {
            run.audit();
            if run.now() > calm && laws::is_at_rest(run) {
                return monitor.check_losses(run);
            }
        }
        monitor.check_losses(run)?;
        let still = Some(laws::open(run));
        if still == open {
            return laws::at_rest(run);
        }
        (open, end) = (still, end + PATIENCE);
    }
}

/// The time after which nothing is done to the network any more.
pub(super) fn calm_from(scenario: &Scenario) -> Time {
    let arrivals = scenario.traffic.iter().filter_map(|traffic| match &traffic.arrivals {
        Arrivals::At { instants, .. } => instants.last().copied(),
        Arrivals::Log(replay) => replay.rows.last().map(|row| row.at),
        Arrivals::Poisson { .. } | Arrivals::Renewal { .. } | Arrivals::Sources { .. } => None,
    });
    let faults = scenario.faults.iter().filter_map(|fault| match &fault.when {
        FaultSchedule::At { instants, repair_after } => {
            Some(*instants.last()? + repair_after.unwrap_or(Span::ZERO))
        }
        FaultSchedule::Between { latest, repair_after, .. } => {
            Some(*latest + repair_after.unwrap_or(Span::ZERO))
        }
        FaultSchedule::Random { .. } | FaultSchedule::Outputs { .. } => None,
    });
    let drains = scenario.drains.iter().map(|drain| drain.at + drain.r#for);
    let disturbances = scenario.disturbances.iter().map(|it| it.at + it.r#for + it.by);
    let other = scenario.lans.iter().filter_map(|lan| Some(lan.other_traffic.last()?.at));
    let all = arrivals.chain(faults).chain(drains).chain(disturbances).chain(other);
    all.max().unwrap_or(Time::ZERO)
}
