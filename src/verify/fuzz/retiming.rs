//! Moves the faults of a saved run to the other moments at which they could matter: just after any
//! node has changed its state.

use toml::Value;

use super::plan::{FuzzPlan, PlanAction, PlanActionKind};
use super::trial;
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::scenario::Scenario;

/// The key of a fault that strikes within a step.
const CRASH_POINT_KEY: &str = "before-output";
const NANOS_PER_MILLI: u64 = 1_000_000;

/// Returns at most `limit` plans, each of which has one fault of `plan` at another moment. The nearest
/// moments come first. `scenario` is that of `plan`, whose run lasts until `end`.
pub(crate) fn retimed_plans(
    plan: &FuzzPlan,
    scenario: &Scenario,
    end: Time,
    limit: usize,
) -> Vec<FuzzPlan> {
    let moments = moments_of_change(scenario, end);
    // The rank by distance, the index of the action, and its replacement.
    let mut moves = Vec::new();
    let mut actions: Vec<_> = plan.actions.iter().cloned().enumerate().collect();
    actions.extend(
        plan.actions
            .iter()
            .enumerate()
            .filter_map(|(index, action)| Some((index, as_crash(action)?))),
    );
    for &(index, ref action) in &actions {
        if matches!(action.kind, PlanActionKind::Set | PlanActionKind::Traffic) {
            continue;
        }
        if let Some(&Value::Integer(output)) = action.keys.get(CRASH_POINT_KEY) {
            let distances = 1..=limit as i64 / 2;
            let others =
                distances.flat_map(|distance| [output - distance, output.saturating_add(distance)]);
            for (rank, other) in others.filter(|&other| other > 0).enumerate() {
                moves.push((rank, index, with_value(action, CRASH_POINT_KEY, other.into())));
            }
        }
        let times = start_times(action);
        for (position, &time) in times.iter().enumerate() {
            let mut nearest = moments.clone();
            nearest.retain(|moment| !times.contains(moment));
            nearest.stable_sort_by_key(|moment| moment.abs_diff(time));
            for (rank, moment) in nearest.into_iter().take(limit).enumerate() {
                let mut new_times = times.clone();
                new_times[position] = moment;
                moves.push((rank, index, with_start_times(action, new_times)));
            }
        }
    }
    moves.stable_sort_by_key(|&(rank, ..)| rank);
    let mut plans = Vec::new();
    for (_, index, action) in moves.into_iter().take(limit) {
        let mut changed = plan.clone();
        changed.actions[index] = action;
        plans.push(changed);
    }
    plans
}

/// A drained server picks its own moment to stop, so only a crash can take its place at another.
fn as_crash(drain: &PlanAction) -> Option<PlanAction> {
    if drain.kind != PlanActionKind::Drain {
        return None;
    }
    let mut keys = toml::Table::new();
    for (key, drain_key) in [("part", "server"), ("at", "at"), ("repair-after", "for")] {
        keys.insert(key.to_owned(), drain.keys.get(drain_key)?.clone());
    }
    Some(PlanAction { kind: PlanActionKind::Fault, keys })
}

/// Returns the first millisecond after each change in the state of the nodes.
fn moments_of_change(scenario: &Scenario, end: Time) -> Vec<u64> {
    let mut moments = Vec::new();
    trial::run_checked(scenario, |run, _, _| {
        let mut last_hash = trial::hash_of_nodes(run);
        while run.advance(end) {
            if std::mem::replace(&mut last_hash, trial::hash_of_nodes(run)) != last_hash {
                moments.push(run.now().as_nanos() / NANOS_PER_MILLI + 1);
            }
        }
        Ok(())
    });
    moments.dedup();
    moments
}

/// Returns the times under `at`, in milliseconds.
fn start_times(action: &PlanAction) -> Vec<u64> {
    let values = match action.keys.get("at") {
        Some(Value::Array(values)) => &values[..],
        Some(value) => std::slice::from_ref(value),
        None => &[],
    };
    let times = values.iter().filter_map(|value| value.as_str()?.parse::<Span>().ok());
    times.map(|time| time.as_nanos() / NANOS_PER_MILLI).collect()
}

fn with_start_times(action: &PlanAction, mut times: Vec<u64>) -> PlanAction {
    times.sort_unstable();
    let mut texts: Vec<_> =
        times.iter().map(|&millis| format!("{} s", millis as f64 / 1e3)).collect();
    with_value(action, "at", if texts.len() == 1 { texts.remove(0).into() } else { texts.into() })
}

fn with_value(action: &PlanAction, key: &str, value: Value) -> PlanAction {
    let mut changed = action.clone();
    changed.keys.insert(key.to_owned(), value);
    changed
}
