//! Runs one trial: a simulation of one fuzzing plan. The invariants are checked after every event,
//! and the run must become quiescent once all faults have ended.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use super::coverage_points::CoverageCounts;
use super::invariants::incremental::SafetyChecker;
use super::invariants::{self, ObservedRun};
use super::monitor::LivenessMonitor;
use super::observer::InvariantObserver;
use super::plan::{BaseNetwork, FuzzPlan};
use crate::base::engine::Digest;
use crate::base::ids::JobId;
use crate::base::units::{Span, Time};
use crate::node::systems::crash;
use crate::protocol::PropertyKind;
use crate::scenario::{Arrivals, FaultSchedule, Scenario, ScenarioError, Traffic};
use crate::simulation::Simulation;
use crate::verify::invariants::Violation;
use crate::verify::own_marks::OwnMarks;

/// A run in which no job settles for this long is stuck. This is longer than any timeout in a
/// network.
pub(super) const STALL_TIMEOUT: Span = Span::from_secs(9 * 3_600);

/// How long a protocol's timers keep running after the last fax, before its conditions for the end are
/// checked. One that holds at first might not last.
const SETTLING_TIME: Span = Span::from_secs(3_600);

/// A protocol whose counter grows for ever always has a new state, so the wait for it needs limits.
const MAX_NEW_STATES: usize = 2_000;
const LONGEST_RUN: Span = Span::from_secs(20 * 365 * 86_400);

/// The result of one checked run.
#[derive(Clone, Debug, Default)]
pub struct TrialResult {
    /// The coverage points that the run hit.
    pub marks: CoverageCounts,
    /// The first invariant violation, if any.
    pub broken: Option<Violation>,
    /// The time at which the run ended.
    pub end: Time,
    /// The number of events processed.
    pub events: u64,
    /// The digest of the whole run.
    pub digest: Digest,
    /// The number of messages affected by each of the scenario's disturbances, which drop,
    /// duplicate or delay messages.
    pub(crate) disturbed: Vec<u32>,
}

/// A trial with the marks that a custom protocol has reached.
#[derive(Default)]
pub(crate) struct MarkedTrial {
    pub(crate) result: TrialResult,
    pub(crate) own_marks: OwnMarks,
}

/// Runs `plan` on `network`. Fails if the plan does not produce a valid scenario.
pub fn run(network: &BaseNetwork, plan: &FuzzPlan) -> Result<TrialResult, ScenarioError> {
    Ok(run_scenario(&network.apply_plan(plan)?))
}

/// Like [`run`], but takes a scenario. A panic counts as a violation.
pub fn run_scenario(scenario: &Scenario) -> TrialResult {
    run_marked(scenario).result
}

pub(super) fn run_marked(scenario: &Scenario) -> MarkedTrial {
    run_checked(scenario, run_to_quiescence)
}

/// Like [`run_scenario`], but runs for at least the scenario's length, even if it becomes quiescent
/// earlier. If the scenario's traffic or faults recur indefinitely, the run ends at that length and
/// need not be quiescent.
pub fn run_full_length(scenario: &Scenario) -> TrialResult {
    run_checked(scenario, |run, monitor, scenario| {
        let end = Time::ZERO + scenario.length;
        while advance(run, monitor, end)? {}
        let has_finite_arrivals = |traffic: &Traffic| {
            !traffic.active || matches!(traffic.arrivals, Arrivals::At { .. } | Arrivals::Log(_))
        };
        let all_finite = scenario.traffic.iter().all(has_finite_arrivals)
            && !scenario
                .faults
                .iter()
                .any(|it| it.active && matches!(it.when, FaultSchedule::Random { .. }));
        if all_finite { run_to_quiescence(run, monitor, scenario) } else { Ok(()) }
    })
    .result
}

/// Creates a simulation of `scenario`, lets `drive` run it, and collects the result. A panic counts
/// as a violation.
pub(super) fn run_checked(
    scenario: &Scenario,
    drive: impl FnOnce(&mut ObservedRun<'_>, &mut LivenessMonitor, &Scenario) -> Result<(), Violation>,
) -> MarkedTrial {
    let mut simulation =
        match catch_panic(|| Simulation::new(scenario, InvariantObserver::new(scenario))) {
            Ok(simulation) => simulation,
            Err(violation) => {
                let result = TrialResult { broken: Some(violation), ..TrialResult::default() };
                return MarkedTrial { result, ..MarkedTrial::default() };
            }
        };
    let mut monitor = LivenessMonitor::default();
    let violation = catch_panic(|| drive(&mut simulation, &mut monitor, scenario))
        .and_then(|result| result)
        .err();
    let mid_step_crashes = simulation.mid_step_crashes();
    let mut coverage = simulation.observer().marks().with_mid_step_crashes(mid_step_crashes);
    coverage.add_run(&monitor.coverage);
    monitor.exemptions.merge(simulation.observer().ledger.exemptions());
    coverage.exemptions = monitor.exemptions.counts();
    coverage.exemptions.duplicates = simulation.observer().ledger.duplicates();
    monitor.own_marks.include(&simulation.observer().own_marks);
    let result = TrialResult {
        marks: coverage,
        broken: violation,
        end: simulation.now(),
        events: simulation.events(),
        digest: *simulation.digest(),
        disturbed: simulation.disturbed().to_vec(),
    };
    MarkedTrial { result, own_marks: monitor.own_marks }
}

/// Calls `operation` and converts a panic into a violation.
fn catch_panic<T>(operation: impl FnOnce() -> T) -> Result<T, Violation> {
    crash::catch(operation).map_err(|crash| Violation::of_crash(&crash))
}

/// Returns how long `run` may stand still, which allows for the protocol's own timers.
pub(super) fn stall_timeout(run: &ObservedRun<'_>) -> Span {
    const LONGEST_TIMER: Span = Span::from_secs(365 * 86_400);
    STALL_TIMEOUT.max(run.longest_own_timer().min(LONGEST_TIMER) * 3)
}

pub(super) fn hash_of_nodes(run: &ObservedRun<'_>) -> u64 {
    let mut hasher = DefaultHasher::default();
    run.node_states().for_each(|state| state.node.hash(&mut hasher));
    hasher.finish()
}

/// Decides when a run whose faults have ended is over.
#[derive(Default)]
pub(super) struct Settling {
    /// A job that was not settled at the previous event, and most likely still is not.
    unsettled_job: Option<JobId>,
    quiescent_since: Option<Time>,
    /// The hashes of the nodes since then.
    states: BTreeSet<u64>,
    has_new_state: bool,
}

impl Settling {
    pub(super) fn is_complete(&mut self, run: &ObservedRun<'_>) -> bool {
        if self.unsettled_job.is_none_or(|job| invariants::is_settled(run, job)) {
            self.unsettled_job = invariants::first_unsettled_job(run);
        }
        if self.unsettled_job.is_some() || invariants::has_leftovers(run) {
            return false;
        }
        let since = *self.quiescent_since.get_or_insert(run.now());
        if !invariants::declares(run, PropertyKind::Eventually) {
            return true;
        }
        if self.states.len() < MAX_NEW_STATES {
            self.has_new_state |= self.states.insert(hash_of_nodes(run));
        }
        run.now() >= since + SETTLING_TIME
            && invariants::check_own(run, PropertyKind::Eventually).is_ok()
    }

    /// Returns whether the nodes have been in a new state since the last call, and so may yet meet
    /// their conditions for the end.
    pub(super) fn is_progressing(&mut self, now: Time) -> bool {
        std::mem::take(&mut self.has_new_state) && now < Time::ZERO + LONGEST_RUN
    }
}

/// Takes any monitor samples that are due, handles the next event up to `end`, and checks the
/// invariants. Returns whether there was an event.
fn advance(
    run: &mut ObservedRun<'_>,
    monitor: &mut LivenessMonitor,
    end: Time,
) -> Result<bool, Violation> {
    loop {
        let events_before = run.events();
        if !run.advance(end.min(monitor.next_sample_at)) {
            if run.check_limits().is_err() {
                let what = "too many faxes, pages or messages exist at once".to_owned();
                return Err(Violation { invariant: "the run stays within the limits", what });
            }
            if monitor.next_sample_at > end {
                return Ok(false);
            }
            monitor.sample(run)?;
        } else if run.events() > events_before {
            // An advance that only sent heartbeats leaves the event count unchanged. It skips this
            // branch, and the loop continues.
            monitor.after_event(run)?;
            return Ok(true);
        }
    }
}

/// Runs until the system is quiescent. If that does not happen, the run lasts for at least the
/// scenario's length. It then ends with a violation once no job has settled for `STALL_TIMEOUT`.
fn run_to_quiescence(
    run: &mut ObservedRun<'_>,
    monitor: &mut LivenessMonitor,
    scenario: &Scenario,
) -> Result<(), Violation> {
    let last_action_at = last_action_time(scenario);
    let mut end = last_action_at.max(Time::ZERO + scenario.length.saturating_sub(STALL_TIMEOUT));
    let mut previously_unsettled = None;
    let mut settling = Settling::default();
    let mut waited = Span::ZERO;
    run.audit(&run.server_ids().collect::<Vec<_>>());
    loop {
        while advance(run, monitor, end)? {
            monitor.safety.audit_event(run);
            if run.now() > last_action_at && settling.is_complete(run) {
                SafetyChecker::check_all(run, &mut monitor.exemptions)?;
                invariants::check_quiescent_with(run, &mut monitor.exemptions)?;
                return monitor.check_restored_jobs_survive(run);
            }
        }
        monitor.check_restored_jobs_survive(run)?;
        let unsettled = Some(invariants::unsettled_jobs(run));
        if !settling.is_progressing(end)
            && unsettled == previously_unsettled
            && waited == stall_timeout(run)
        {
            SafetyChecker::check_all(run, &mut monitor.exemptions)?;
            return invariants::check_quiescent_with(run, &mut monitor.exemptions);
        }
        waited = stall_timeout(run);
        (previously_unsettled, end) = (unsettled, end + waited);
    }
}

/// Returns the time of the scenario's last scheduled arrival, fault, repair, drain, disturbance or
/// load change.
pub(super) fn last_action_time(scenario: &Scenario) -> Time {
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
    let load_changes = scenario.lans.iter().filter_map(|lan| Some(lan.other_traffic.last()?.at));
    let times = arrivals.chain(faults).chain(drains).chain(disturbances).chain(load_changes);
    times.max().unwrap_or(Time::ZERO)
}
