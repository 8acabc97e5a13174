//! Walks through the state space of the untimed model, the [`World`], either at random or following
//! a log, and then runs the model to quiescence. The invariants are checked after every action. A
//! walk that violates one can be shrunk.

use std::collections::BTreeSet;
use std::fmt;

use super::invariants::{self, EVERY_JOB_COMPLETES, Violation};
use super::log::{self, ChosenAction, LogStart};
use super::world::{
    Action, ActionKind, Budget, Envelope, JobSpec, Payload, RunState, Setting, World,
};
use crate::base::ids::ServerId;
use crate::base::units::Span;
use crate::protocol::{Part, Timer};

/// The relative probability of each kind of action in a random walk. Kinds with no enabled action
/// are ignored.
#[derive(Clone, Copy, Debug)]
pub struct ActionWeights {
    /// One weight per `ActionKind`, in declaration order: progress, timer, transient failure,
    /// fault and recovery.
    pub weights: [u32; 5],
}

impl ActionWeights {
    /// Faults and losses are rare.
    pub const RARE_FAULTS: Self = Self { weights: [40, 6, 1, 1, 2] };
    /// Faults and losses occur occasionally.
    pub const OCCASIONAL_FAULTS: Self = Self { weights: [24, 6, 3, 1, 2] };
    /// Faults and losses are frequent, and timers often fire early.
    pub const FREQUENT_FAULTS: Self = Self { weights: [16, 8, 5, 2, 2] };

    /// Selects one of the enabled `actions` using `random_number`.
    pub(super) fn choose(&self, actions: &[Action], random_number: u32) -> Option<Action> {
        const KINDS: [ActionKind; 5] = [
            ActionKind::Progress,
            ActionKind::Timer,
            ActionKind::Nuisance,
            ActionKind::Fault,
            ActionKind::Cure,
        ];
        let of_kind = |kind: ActionKind| actions.iter().filter(move |action| action.kind() == kind);
        let weights = KINDS.map(|kind| {
            let is_enabled = of_kind(kind).next().is_some();
            if is_enabled { self.weights[kind as usize] } else { 0 }
        });
        let total_weight: u32 = weights.iter().sum();
        // Divide `random_number` by the total weight. The remainder selects the kind, and the
        // quotient selects an action of that kind.
        let mut remainder = random_number.checked_rem(total_weight)?;
        let quotient = random_number / total_weight;
        for (kind, weight) in KINDS.into_iter().zip(weights) {
            if remainder < weight {
                let count = of_kind(kind).count();
                return of_kind(kind).nth(quotient as usize % count).copied();
            }
            remainder -= weight;
        }
        None
    }
}

/// A walk that violates an invariant.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The configuration of the initial world.
    pub setting: Setting,
    /// The actions of the walk.
    pub log: Vec<Action>,
    /// The actions applied after the walk to reach quiescence, up to the violation.
    pub calm: Vec<Action>,
    /// The violated invariant.
    pub violation: Violation,
}

impl fmt::Display for Failure {
    /// Formats a replay log with the initial configuration and the actions. The run to quiescence
    /// and the violation follow as comments.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let start = LogStart { setting: self.setting.clone(), tidied: false };
        let entries = self.log.iter().map(|&action| ChosenAction::plain(action));
        f.write_str(&log::format_log(&start, entries))?;
        f.write_str(&log::format_quiescence_comment(&self.calm))?;
        f.write_str(&log::format_violation_comment(&self.violation))
    }
}

/// Performs a random walk in which each of the random numbers in `choices` selects an enabled
/// action, then runs to quiescence. Returns the walk if it violates an invariant.
pub fn random_walk(setting: &Setting, weights: &ActionWeights, choices: &[u32]) -> Option<Failure> {
    walk(setting, choices, |world, &choice| weights.choose(&world.enabled(), choice))
}

/// Replays `log`, skipping actions that are not enabled, then runs to quiescence. Returns the walk
/// if it violates an invariant.
pub fn follow_log(setting: &Setting, log: &[Action]) -> Option<Failure> {
    walk(setting, log, |_, &action| Some(action))
}

fn walk<T>(
    setting: &Setting,
    steps: &[T],
    next_action: impl Fn(&World, &T) -> Option<Action>,
) -> Option<Failure> {
    let mut world = World::new(setting);
    let mut log = Vec::with_capacity(steps.len());
    let mut quiescence_actions = Vec::new();
    let result = steps.iter().try_for_each(|step| match next_action(&world, step) {
        Some(action) => apply_and_check(&mut world, &mut log, action),
        None => Ok(()),
    });
    let violation =
        result.and_then(|()| run_to_quiescence(&mut world, &mut quiescence_actions)).err()?;
    Some(Failure { setting: setting.clone(), log, calm: quiescence_actions, violation })
}

/// Returns the shortest log found that violates the same invariant. Removes jobs, then chunks of
/// the log of decreasing size down to single actions, until the log stops shrinking.
pub fn shorten(failure: Failure) -> Failure {
    let mut best = failure;
    loop {
        let previous_len = best.log.len();
        for job_index in 0..best.setting.jobs.len() {
            let mut setting = best.setting.clone();
            setting.jobs[job_index] = JobSpec::Nothing;
            let log = best.log.clone();
            replace_if_smaller(&mut best, &setting, &log);
        }
        let mut chunk_len = previous_len.div_ceil(2);
        while chunk_len > 0 {
            let mut start = 0;
            while start < best.log.len() {
                let mut log = best.log.clone();
                log.drain(start..(start + chunk_len).min(log.len()));
                let setting = best.setting.clone();
                if !replace_if_smaller(&mut best, &setting, &log) {
                    start += chunk_len;
                }
            }
            chunk_len /= 2;
        }
        if best.log.len() == previous_len {
            return best;
        }
    }
}

/// Replays `log` in `setting`. Replaces `best` if the walk violates the same invariant with fewer
/// jobs or actions, and returns whether it did.
fn replace_if_smaller(best: &mut Failure, setting: &Setting, log: &[Action]) -> bool {
    match follow_log(setting, log) {
        Some(candidate)
            if candidate.violation.invariant == best.violation.invariant
                && (candidate.setting != best.setting || candidate.log.len() < best.log.len()) =>
        {
            *best = candidate;
            true
        }
        _ => false,
    }
}

/// The number of timer rounds within which the world must become quiescent. A timer round fires
/// each armed timer once.
const MAX_TIMER_ROUNDS: usize = 40;
/// The number of timer rounds after which a draining server must be empty.
const DRAIN_ROUNDS: usize = 12;
/// The maximum number of actions between two timer rounds.
const MAX_ACTIONS_PER_ROUND: usize = 2_000;

/// The fault budget while running to quiescence. It allows only losses, because dropping a stalled
/// call counts as a loss.
pub(super) const SETTLE_BUDGET: Budget =
    Budget { losses: u32::MAX, doubles: 0, stops: 0, deaths: 0, failures: 0, disks: 0 };

/// Runs `world` to quiescence: repairs every fault, applies all pending progress actions and, when
/// none is left, fires every timer in turn. Draining servers must become empty first, and are then
/// returned to service. Fails if an invariant is violated or quiescence is not reached.
pub fn run_to_quiescence(world: &mut World, log: &mut Vec<Action>) -> Result<(), Violation> {
    world.set_budget(SETTLE_BUDGET);
    world.cancel_pending_crash();
    repair_all(world, log)?;
    if world.hosts().iter().any(|host| host.is_up() && host.draining) {
        for _ in 0..DRAIN_ROUNDS {
            run_until_idle(world, log)?;
            fire_timers(world, log)?;
            retry_stalled(world, log, |action| matches!(action, Action::Hang(_)))?;
        }
        invariants::check_drained(world)?;
        for id in servers(world) {
            apply_and_check(world, log, Action::Drain(id, false))?;
        }
    }
    let mut result = Ok(());
    for round in 0..MAX_TIMER_ROUNDS {
        run_until_idle(world, log)?;
        result = invariants::check_quiescent(world);
        if result.is_ok() {
            break;
        }
        fire_timers(world, log)?;
        // Clients retry one at a time; otherwise they could block each other forever.
        let retrying_job = world.job_ids().nth(round % world.jobs().len());
        retry_stalled(world, log, |action| match *action {
            Action::Hang(_) | Action::Read(..) => true,
            Action::Submit(job, _) | Action::Call(job) => Some(job) == retrying_job,
            _ => false,
        })?;
    }
    result
}

/// Fires the armed timers. With a clock, that takes until the last of their deadlines.
fn fire_timers(world: &mut World, log: &mut Vec<Action>) -> Result<(), Violation> {
    let mut time_left = world.time_to_last_deadline().unwrap_or_default();
    for _ in 0..MAX_ACTIONS_PER_ROUND {
        fire_due_timers(world, log)?;
        if time_left == Span::ZERO || world.time_to_last_deadline().is_none() {
            break;
        }
        time_left = time_left.saturating_sub(world.time_to_next_deadline().unwrap_or_default());
        apply_and_check(world, log, Action::Wait)?;
    }
    Ok(())
}

/// Fires every timer that can fire now, except the heartbeat timeouts for running peers, because those peers'
/// heartbeats arrive in time.
fn fire_due_timers(world: &mut World, log: &mut Vec<Action>) -> Result<(), Violation> {
    let armed = |id: ServerId| {
        world.hosts()[id.index()].station.volatile.timers.keys().map(move |&it| (id, it))
    };
    let timers: Vec<(ServerId, Timer)> = servers(world).flat_map(armed).collect();
    for (id, timer) in timers {
        let is_up = |peer: ServerId| world.hosts()[peer.index()].is_up();
        if !matches!(timer, Timer::Silence(peer) if is_up(peer)) {
            apply_and_check(world, log, Action::Elapse(id, timer))?;
            run_until_idle(world, log)?;
        }
    }
    Ok(())
}

/// Gets stalled work moving: applies the enabled actions that match `predicate`, such as retries
/// and hang-ups, and drops all calls between servers.
fn retry_stalled(
    world: &mut World,
    log: &mut Vec<Action>,
    predicate: impl Fn(&Action) -> bool,
) -> Result<(), Violation> {
    let call_transfers = world.transfers().iter().filter(|transfer| transfer.in_call);
    let call_drops: Vec<_> = call_transfers.map(|transfer| Action::Break(transfer.tie)).collect();
    let retries = world.enabled().into_iter().filter(|action| predicate(action));
    for action in retries.chain(call_drops).collect::<Vec<_>>() {
        apply_and_check(world, log, action)?;
    }
    Ok(())
}

/// Returns whether a client or a caller repeats `action` until it succeeds.
const fn is_retried(action: &Action) -> bool {
    matches!(action, Action::Submit(..) | Action::Call(_) | Action::Read(..))
}

fn servers(world: &World) -> impl Iterator<Item = ServerId> + use<> {
    (0..world.hosts().len()).map(ServerId::from)
}

/// If `action` is enabled, applies it, logs it and checks the safety invariants. Otherwise does
/// nothing.
fn apply_and_check(
    world: &mut World,
    log: &mut Vec<Action>,
    action: Action,
) -> Result<(), Violation> {
    if world.apply(&action) {
        log.push(action);
        invariants::check_safety(world)?;
    }
    Ok(())
}

fn repair_all(world: &mut World, log: &mut Vec<Action>) -> Result<(), Violation> {
    for id in servers(world) {
        apply_and_check(world, log, Action::Resume(id))?;
        for part in [Part::Disk, Part::Modem, Part::Imaging] {
            apply_and_check(world, log, Action::Repair(id, part))?;
        }
        if world.hosts()[id.index()].state != RunState::Gone {
            apply_and_check(world, log, Action::Restart(id))?;
        }
        apply_and_check(world, log, Action::Congest(id, false))?;
    }
    Ok(())
}

/// Applies progress actions until none is enabled. Leaves out the attempts that clients and callers
/// repeat until they succeed (see `is_retried`).
pub(super) fn run_until_idle(world: &mut World, log: &mut Vec<Action>) -> Result<(), Violation> {
    let max_len = log.len() + MAX_ACTIONS_PER_ROUND;
    loop {
        let mut actions = world.enabled();
        actions.retain(|action| action.kind() == ActionKind::Progress && !is_retried(action));
        if actions.is_empty() {
            return Ok(());
        }
        for action in actions {
            apply_and_check(world, log, action)?;
        }
        if log.len() > max_len {
            let what = describe_endless_exchange(&log[log.len() - MAX_ACTIONS_PER_ROUND / 2..]);
            return Err(Violation { invariant: EVERY_JOB_COMPLETES, what });
        }
    }
}

/// Names the protocol's own messages among the `last_actions`.
fn describe_endless_exchange(last_actions: &[Action]) -> String {
    let mut names = BTreeSet::new();
    for action in last_actions {
        if let Action::Deliver(Envelope { parcel: Payload::Message(message), .. }) = action {
            names.extend(message.custom_name());
        }
    }
    let separator = if names.is_empty() { "" } else { ": " };
    format!("messages are exchanged endlessly{separator}{}", Vec::from_iter(names).join(", "))
}
