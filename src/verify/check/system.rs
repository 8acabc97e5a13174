//! The transition system under test: a few servers that run the real protocol code, their initial
//! states and the steps enabled in each state. A *world* is the state of all servers, messages in
//! flight and jobs. A *host* is the state of one server in a world.
//!
//! Two budgets bound the search: one for faults of all kinds, and one for *losses*. Besides lost
//! messages, losses include duplicated and delayed messages, broken transfers and failed calls.
//! This module alone decides which budget an action consumes.

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;

use smallvec::SmallVec;

use crate::base::engine::FingerprintHasher;
use crate::base::ids::{ClientId, JobId, ServerId};
use crate::node::systems::Policy;
use crate::protocol::{CallEnd, Input, JobOptions, Node, Output, Timer};
use crate::verify::invariants;
use crate::verify::log::{ActionLine, ChosenAction};
use crate::verify::world::{
    Action, ActionKind, Budget, ClientState, CrashPoint, Host, Job, JobSpec, Payload, RunState,
    Setting, World,
};

/// The size of the system to check, and its fault and loss budgets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct System {
    /// The protocol that all servers run. It must be decentralized: a central dispatcher is not
    /// supported.
    pub policy: Policy,
    /// The number of servers. Each has one client.
    pub servers: u32,
    /// The number of one-page faxes. The search covers every mix of outgoing and incoming faxes
    /// across the servers, including several faxes that share one document. All outgoing faxes go
    /// to the same number. With more than one fax, the search is done both with one telephone line
    /// per server and with two.
    pub faxes: u32,
    /// Whether the mixes also include deferred and internal (client-to-client) faxes, both with a
    /// priority and an expiry time.
    pub services: bool,
    /// The capacity of each disk, in pages.
    pub room: u32,
    /// The maximum number of faults, such as the failure of a server or of one of its components
    /// (disk, fax modem or image processing).
    pub faults: u8,
    /// The maximum combined number of lost, delayed or duplicated messages, broken transfers and
    /// failed calls.
    pub losses: u8,
    /// The state-space reductions to apply.
    pub reductions: Reductions,
}

/// Optional kinds of faults, all disabled by default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub(crate) struct ExtraFaults {
    /// Servers can also crash in the middle of a step, before any one of the outputs with which
    /// they react to an input.
    pub(crate) stops_within_steps: bool,
    /// Servers can also freeze and later resume with their volatile state intact.
    pub pauses: bool,
}

/// Returns `policy` with the durations in its settings made equal, as [`Policy::timeless`] does. The
/// search has no clock, so states should not differ in durations alone.
pub fn timeless(policy: Policy) -> Policy {
    policy.timeless()
}

/// State-space reductions that preserve every verdict. The `world` module justifies each of them.
///
/// The following reductions are not implemented, because they save too little or cost more than
/// they save:
/// - Stopping once every job has finished, and failing only servers that have work: saves less than
///   10 %.
/// - Skipping a world already visited with at least as much budget left: saves 3 to 5 % of the
///   states.
/// - Partial-order reduction (exploring one order of steps on different servers): where no fault or
///   loss budget is left, gives 2 to 4 % fewer states in twice the time, because a step's messages
///   are not known in advance.
/// - Confluence (prioritizing a step that commutes with all others): would leave a fifth of the
///   states, but finding such a step requires exploring everything that can happen without it.
/// - Bisimulation (merging states with the same future): where no budget is left, would merge half
///   of the states. But such states differ in many small ways, and removing the three most frequent
///   differences saves only 4 to 9 % of the states.
/// - Skipping a timer that leads deterministically back to the same state: saves 2 %.
/// - Memoizing an action on the data that it reads: saves a quarter of the time with one thread and
///   an eighth with two, but needs a second implementation of the actions.
#[expect(clippy::struct_excessive_bools, reason = "the reductions are independent switches")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reductions {
    /// Renumbers rounds (a server's numbered requests to its peers) canonically, preserving their
    /// order.
    pub rounds: bool,
    /// Immediately delivers no-op messages: those that would have no effect no matter when they
    /// arrive.
    pub idle: bool,
    /// Dead-variable reduction: clears state that can no longer affect behaviour.
    pub dead: bool,
    /// Symmetry reduction: swaps servers that differ only in their IDs.
    pub exchange: bool,
}

impl Reductions {
    /// All reductions.
    pub const ALL: Self = Self { rounds: true, idle: true, dead: true, exchange: true };
    /// No reductions.
    pub const NONE: Self = Self { rounds: false, idle: false, dead: false, exchange: false };
    /// The reductions for replay logs. Logs contain the real round numbers, so rounds are not
    /// renumbered.
    pub(in crate::verify) const FOR_REPLAY: Self = Self { idle: true, ..Self::NONE };

    /// Reduces `world` to the canonical form shared by all equivalent worlds. Symmetry depends on
    /// the remaining budget too, so it is left to [`System::canonicalized`].
    pub(in crate::verify) fn canonicalize(self, world: &mut World) {
        // A heartbeat is delivered in the step that sends it, or not at all.
        world.drop_heartbeats();
        world.sort_and_dedup();
        if self.idle {
            world.deliver_noop_messages();
        }
        if self.dead {
            world.forget_dead_variables();
        }
        // Deadlines are kept by their timers, whose rounds must therefore stay.
        if self.rounds && !(world.is_timed() && world.policy().is_custom()) {
            world.renumber_rounds();
        }
    }
}

/// A search state: a world and its remaining fault and loss budgets.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// The servers, the messages and transfers in flight, and the progress of each job.
    pub world: World,
    /// The remaining fault budget.
    pub faults: u8,
    /// The remaining loss budget.
    pub losses: u8,
}

impl State {
    /// Like [`World::depends_on_names`], but only for the steps that the remaining budget allows.
    pub fn depends_on_names(&self) -> bool {
        depends_on_names(&self.world, self.losses)
    }
}

fn depends_on_names(world: &World, losses: u8) -> bool {
    // A submission that overtakes fast work costs a loss.
    let may_submit =
        || losses > 0 || !PendingWork::new(world, &world.enabled(), false).has_fast_action;
    world.needs_client_failover() && may_submit() || world.has_tied_takeovers()
}

/// A transition: an action and the random choices that servers make during it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// A crash in the middle of the step's last action.
    pub(super) crash: Option<Action>,
    /// The action that is applied first.
    pub action: Action,
    /// A second action in the same step: the delivery of a heartbeat or of the first copy of a
    /// duplicated message, or the timer that ends a wait.
    pub then: Option<Action>,
    /// The option selected at each random choice.
    pub choices: Vec<u32>,
}

impl Step {
    /// Returns the step's actions in order. All random choices are attached to the last action,
    /// because the earlier ones make none.
    pub fn actions(&self) -> impl Iterator<Item = ChosenAction> {
        let choices = self.choices.clone();
        let (first, last) = match self.then {
            None => (None, self.action),
            Some(then) => (Some(self.action), then),
        };
        let first = first.into_iter().chain(self.crash).map(ChosenAction::plain);
        first.chain([ChosenAction { action: last, choices }])
    }
}

impl fmt::Display for Step {
    /// Formats the actions as in a replay log, one per line.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, entry) in self.actions().enumerate() {
            let separator = if index == 0 { "" } else { "\n" };
            write!(f, "{separator}{}", ActionLine::from_action(&entry))?;
        }
        Ok(())
    }
}

/// The source, destination and handling of a fax in the workload.
#[derive(Clone, Copy, Debug)]
enum FaxKind {
    /// From a client to a remote fax machine.
    Outgoing,
    /// Outgoing, with the same document as the preceding outgoing fax.
    SameDocument,
    /// From a remote fax machine to a client.
    Incoming,
    /// Outgoing, with a priority, a send time and an expiry time.
    Deferred,
    /// From one client to another, with the same priority, send time and expiry time options as a
    /// deferred fax.
    Internal,
}

/// The budget that a step consumes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum StepCost {
    Free,
    Fault,
    Loss,
}

impl System {
    /// Returns one configuration for each mix of faxes and each number of lines per server. Each
    /// configuration gives an initial state. Servers are interchangeable, so each fax is placed
    /// either at a server that already has one or at the first server without one.
    pub(crate) fn settings(&self) -> Vec<Setting> {
        let all_kinds =
            [FaxKind::Outgoing, FaxKind::Incoming, FaxKind::Deferred, FaxKind::Internal];
        let kinds = if self.services { &all_kinds[..] } else { &all_kinds[..2] };
        // A mix lists the server index and kind of each fax.
        let mut mixes: Vec<Vec<(u32, FaxKind)>> = vec![Vec::new()];
        for _ in 0..self.faxes {
            mixes = mixes
                .into_iter()
                .flat_map(|mix| {
                    let first_unused =
                        mix.iter().map(|&(server_index, _)| server_index + 1).max().unwrap_or(0);
                    let server_indices = 0..(first_unused + 1).min(self.servers);
                    let next_faxes = server_indices.flat_map(|server_index| {
                        kinds.iter().map(move |&kind| (server_index, kind))
                    });
                    // An outgoing fax can also be followed by another with the same document.
                    let repeatable = mix.last().filter(|(_, kind)| {
                        matches!(kind, FaxKind::Outgoing | FaxKind::SameDocument)
                    });
                    next_faxes
                        .chain(
                            repeatable
                                .map(|&(server_index, _)| (server_index, FaxKind::SameDocument)),
                        )
                        .map(move |fax| mix.iter().copied().chain([fax]).collect())
                        .collect::<Vec<_>>()
                })
                .collect();
        }
        let line_counts = 1..=self.faxes.min(2);
        let with_lines = |lines| mixes.iter().map(move |mix| self.setting(mix, lines));
        line_counts.flat_map(with_lines).collect()
    }

    fn setting(&self, mix: &[(u32, FaxKind)], lines: u32) -> Setting {
        let deferred_options = JobOptions { priority: 0, deferred: true, expires: true };
        let job_spec = |&(server_index, kind): &(u32, FaxKind)| {
            let client = ClientId(server_index);
            match kind {
                // Every fax has one page.
                FaxKind::Outgoing => JobSpec::Outgoing(client, 1, JobOptions::PLAIN),
                FaxKind::SameDocument => JobSpec::Again(client, 1, JobOptions::PLAIN),
                FaxKind::Incoming => JobSpec::Incoming(client, 1),
                FaxKind::Deferred => JobSpec::Outgoing(client, 1, deferred_options),
                FaxKind::Internal => JobSpec::Internal(client, 1, deferred_options),
            }
        };
        Setting {
            policy: self.policy,
            servers: self.servers,
            lines,
            room: self.room,
            attempts: 2,
            jobs: mix.iter().map(job_spec).collect(),
            budget: self.budget(),
        }
    }

    /// Returns the limits on each kind of loss and fault.
    pub(super) fn budget(&self) -> Budget {
        let faults = self.faults.into();
        let losses = self.losses.into();
        Budget {
            losses,
            doubles: losses,
            stops: faults,
            deaths: faults,
            failures: faults,
            disks: faults,
        }
    }

    /// Returns the initial states, one for each of [`System::settings`]. Each random choice of a
    /// starting server takes its first option; [`check`](super::check) also tries the others.
    #[doc(hidden)]
    pub fn roots(&self) -> Vec<State> {
        self.settings().iter().map(|setting| self.initial_state(World::new(setting))).collect()
    }

    pub(super) fn initial_state(&self, world: World) -> State {
        let faults = self.faults;
        let losses = self.losses;
        self.canonicalized(State { world, faults, losses })
    }

    /// Returns the bounds in words, such as "2 servers, 1 fax, 1 fault, 1 loss".
    pub(crate) fn describe(&self) -> String {
        let quantities = [
            (self.servers, "server", "servers"),
            (self.faxes, "fax", "faxes"),
            (self.faults.into(), "fault", "faults"),
            (self.losses.into(), "loss", "losses"),
        ];
        let phrases = quantities.map(|(count, singular, plural)| {
            format!("{count} {}", if count == 1 { singular } else { plural })
        });
        phrases.join(", ")
    }

    /// Returns the canonical form of `state`, which all equivalent states share.
    pub(super) fn canonicalized(&self, mut state: State) -> State {
        // `State` counts the remaining faults and losses. The world's own budget only determines
        // which kinds of them are possible, so reset its counts to a canonical value.
        state.world.normalize_budget();
        if state.faults == 0 {
            let losses_only =
                Budget { stops: 0, deaths: 0, failures: 0, disks: 0, ..state.world.budget() };
            state.world.set_budget(losses_only);
        }
        self.reductions.canonicalize(&mut state.world);
        if self.reductions.exchange {
            state.world.reduce_symmetry_unless(|world| depends_on_names(world, state.losses));
        }
        state
    }

    /// Calls `visit` with every enabled step and its successor state, in an order that depends only
    /// on `state`.
    #[doc(hidden)]
    pub fn steps(&self, state: &State, mut visit: impl FnMut(Step, State)) {
        self.steps_with_buffer(state, &mut Vec::new(), &mut visit);
    }

    /// Like [`System::steps`], reusing `actions` as a scratch buffer.
    pub(super) fn steps_with_buffer(
        &self,
        state: &State,
        actions: &mut Vec<Action>,
        visit: &mut dyn FnMut(Step, State),
    ) {
        state.world.enabled_into(actions);
        let heartbeat_is_due = self.visit_heartbeats(state, visit);
        let pending = PendingWork::new(&state.world, actions, heartbeat_is_due);
        let before_timers = state.world.is_timed().then(|| {
            let prompt: Vec<_> =
                actions.iter().copied().filter(|action| !state.world.is_delayed(action)).collect();
            PendingWork::new(&state.world, &prompt, heartbeat_is_due)
        });
        for &action in actions.iter() {
            let pending = before_timers
                .as_ref()
                .filter(|_| matches!(action, Action::Elapse(..) | Action::Wait))
                .unwrap_or(&pending);
            let Some((faults, losses)) = remaining_budgets(state, &action, pending) else {
                continue;
            };
            let budgets = (faults, losses);
            match action {
                // Duplicate the message and deliver the first copy in the same step. Mid-step
                // crashes are skipped: a server handles that copy exactly like a single message, so
                // the plain delivery already covers them.
                Action::Double(envelope) => {
                    let then = Some(Action::Deliver(envelope));
                    self.visit_step(&state.world, budgets, (None, action, then), visit);
                }
                // One loss pays for both the wait and the timer that comes before the delayed work.
                Action::Wait if pending.has_fast_action => {
                    let mut world = state.world.clone();
                    if let Some(delayed) = pending.only_fast_action {
                        world.delay(delayed);
                    }
                    for timeout in timeouts_after_wait(&world) {
                        self.visit_step_and_crashes(
                            &world,
                            budgets,
                            (Action::Wait, Some(timeout)),
                            visit,
                        );
                    }
                }
                _ => self.visit_step_and_crashes(&state.world, budgets, (action, None), visit),
            }
        }
    }

    /// Visits the step itself and, if mid-step crashes are enabled, one variant for each crash
    /// point.
    fn visit_step_and_crashes(
        &self,
        world: &World,
        (faults, losses): (u8, u8),
        (action, then): (Action, Option<Action>),
        visit: &mut dyn FnMut(Step, State),
    ) {
        self.visit_step(world, (faults, losses), (None, action, then), visit);
        if let Some(faults) = faults.checked_sub(1).filter(|_| world.allows_mid_step_crashes()) {
            for crash in crash_points(world, action, then) {
                self.visit_step(world, (faults, losses), (Some(crash), action, then), visit);
            }
        }
    }

    /// Visits the step once for every combination of its random choices. `faults` and `losses` are
    /// the budgets left after the step; `crash`, `action` and `then` are as in `Step`.
    fn visit_step(
        &self,
        world: &World,
        (faults, losses): (u8, u8),
        (crash, action, then): (Option<Action>, Action, Option<Action>),
        visit: &mut dyn FnMut(Step, State),
    ) {
        let mut choices = ChoiceEnumerator::default();
        loop {
            let world = apply_step(world, (crash, action, then), |_, _, _| {}, &mut choices);
            let next = self.canonicalized(State { world, faults, losses });
            let step = Step { crash, action, then, choices: choices.selected.clone() };
            // The next step may depend on server IDs. In that case this state cannot stand for the
            // one with the servers swapped, so visit both.
            if self.reductions.exchange
                && next.depends_on_names()
                && let Some(world) = next.world.with_servers_swapped()
            {
                visit(step.clone(), State { world, faults, losses });
            }
            visit(step, next);
            if !choices.advance() {
                break;
            }
        }
    }

    /// Visits the delivery of each heartbeat that its receiver wants to see. Returns whether one of
    /// them changes the state. A node may want to see all heartbeats, and these must not keep every
    /// slow action waiting.
    fn visit_heartbeats(&self, state: &State, visit: &mut dyn FnMut(Step, State)) -> bool {
        let State { world, faults, losses } = state;
        let mut any_has_effect = false;
        for envelope in world.effective_heartbeats() {
            if let Node::Server(from) = envelope.from {
                let action = Action::Elapse(from, Timer::Heartbeat);
                let then = Action::Deliver(envelope);
                let mut has_effect = true;
                let mut compare = |step, next: State| {
                    has_effect &= next != *state;
                    visit(step, next);
                };
                let budgets = (*faults, *losses);
                self.visit_step_and_crashes(world, budgets, (action, Some(then)), &mut compare);
                any_has_effect |= has_effect;
            }
        }
        any_has_effect
    }

    /// Returns whether `state` is quiescent: all repairable faults are repaired, every job has
    /// reached its final outcome and no resources are leaked.
    #[doc(hidden)]
    pub fn is_quiescent(state: &State) -> bool {
        let world = &state.world;
        let is_healthy_or_permanently_failed = |host: &Arc<Host>| match host.state {
            RunState::Up => {
                host.station.modem_works
                    && host.imaging_works
                    && host.station.disk.is_up()
                    && !host.congested
                    && !host.draining
            }
            RunState::Down => false,
            RunState::Gone => true,
        };
        let is_paused = |id: usize| world.is_paused(id.into());
        world.hosts().iter().all(is_healthy_or_permanently_failed)
            && !(0..world.hosts().len()).any(is_paused)
            && invariants::check_quiescent(world).is_ok()
    }
}

/// Returns the actions that fire the timers with the next deadline.
fn timeouts_after_wait(world: &World) -> Vec<Action> {
    let mut later = world.clone();
    later.apply(&Action::Wait);
    let mut actions = later.enabled();
    actions
        .retain(|action| matches!(*action, Action::Elapse(id, timer) if world.is_early(id, timer)));
    actions
}

/// Returns the world after a step. During the last action, `observer` receives each input that a
/// server handles, with the resulting outputs.
fn apply_step(
    world: &World,
    (crash, action, then): (Option<Action>, Action, Option<Action>),
    observer: impl FnMut(ServerId, &Input, &[Output]),
    choices: &mut ChoiceEnumerator,
) -> World {
    let mut world = world.clone();
    if then.is_some() {
        world.apply_choosing(&action, |n| choices.choose(n));
    }
    if let Some(crash) = crash {
        world.apply(&crash);
        world.normalize_budget();
    }
    world.apply_with(&then.unwrap_or(action), observer, |n| choices.choose(n));
    world
}

/// Returns a crash action for each point in a step at which a crash has a different effect from a
/// crash before or after the step. These points are: after a received document is stored but before
/// the protocol durably records it, before each externally visible output, and just after a job is
/// accepted.
fn crash_points(world: &World, action: Action, then: Option<Action>) -> Vec<Action> {
    let mut points = Vec::new();
    let receiver = match action {
        Action::Arrive(job) => match world.job(job).sender() {
            Some(ClientState::Sends(to)) => Some(to),
            _ => None,
        },
        Action::Carry(key) => Some(key.to),
        _ => None,
    };
    points.extend(receiver.map(|to| Action::StopWithin(to, CrashPoint::Input)));
    let mut choices = ChoiceEnumerator::default();
    loop {
        let mut output_counts: SmallVec<u32, 4> = world.hosts().iter().map(|_| 0).collect();
        let observer = |server: ServerId, _: &Input, outputs: &[Output]| {
            let output_count = &mut output_counts[server.index()];
            let mut add_point_before = |number: u32| {
                let point = Action::StopWithin(server, CrashPoint::Output(number));
                if !points.contains(&point) {
                    points.push(point);
                }
            };
            for output in outputs {
                *output_count += 1;
                if output.sends_message_or_confirmation() {
                    add_point_before(*output_count);
                }
            }
            // A server may also crash just after accepting a job.
            if outputs.iter().any(|output| matches!(output, Output::Accept(_))) {
                add_point_before(*output_count + 1);
            }
        };
        apply_step(world, (None, action, then), observer, &mut choices);
        if !choices.advance() {
            return points;
        }
    }
}

/// Returns the fault and loss budgets left after `action`, or `None` if the action is not explored
/// in `state`.
fn remaining_budgets(state: &State, action: &Action, pending: &PendingWork) -> Option<(u8, u8)> {
    let State { world, faults, losses } = state;
    // `visit_heartbeats` covers these actions.
    if world.is_instant_heartbeat(action) {
        return None;
    }
    match cost(world, action, pending) {
        StepCost::Free => Some((*faults, *losses)),
        StepCost::Fault => Some((faults.checked_sub(1)?, *losses)),
        StepCost::Loss => Some((*faults, losses.checked_sub(1)?)),
    }
}

/// Returns the budget that `action` consumes.
fn cost(world: &World, action: &Action, pending: &PendingWork) -> StepCost {
    match *action {
        // The peer is up but its heartbeats are missing, so the link between the two servers has
        // failed.
        Action::Elapse(_, Timer::Silence(peer)) if world.is_responsive(peer) => StepCost::Fault,
        // The pause has paid for the order in which its server catches up.
        Action::Elapse(id, timer) if world.is_overdue(id, timer) => StepCost::Free,
        // Timing is assumed to be normal: pending fast work finishes before a slow action. If the
        // slow action comes first, that work was delayed, which counts as a loss.
        _ if is_slow(action) && pending.is_overtaken_by(action) => StepCost::Loss,
        // A remote fax machine that is kept waiting eventually hangs up. That is normal behaviour,
        // so it costs nothing.
        Action::Hang(_) => StepCost::Free,
        // A server likewise hangs up a call to a peer if the transfer in that call cannot make
        // progress. Any other broken transfer is a loss.
        Action::Break(key) => {
            let progress_actions = [Action::Begin(key), Action::Pass(key), Action::Carry(key)];
            let in_call = world.transfers().iter().any(|it| it.tie == key && it.in_call);
            let can_progress = progress_actions.iter().any(|action| world.is_enabled(action));
            if in_call && !can_progress { StepCost::Free } else { StepCost::Loss }
        }
        // A `Nuisance` is a loss in the broad sense of the module comment, and a `Cure` ends a
        // fault.
        _ => match action.kind() {
            ActionKind::Fault => StepCost::Fault,
            ActionKind::Nuisance => StepCost::Loss,
            ActionKind::Progress | ActionKind::Timer | ActionKind::Cure => StepCost::Free,
        },
    }
}

/// Returns whether `action` takes longer than a message delivery: timers, repairs, and actions of
/// users and remote fax machines.
const fn is_slow(action: &Action) -> bool {
    matches!(
        action,
        Action::Elapse(..)
            | Action::Restart(_)
            | Action::Wait
            | Action::Repair(..)
            | Action::Resume(_)
            | Action::Congest(_, false)
            | Action::Drain(_, false)
            | Action::Submit(..)
            | Action::Call(_)
            | Action::Read(..)
            | Action::Hang(_)
    )
}

/// Work in progress that should complete before any slow action.
struct PendingWork {
    /// Whether a fast action is enabled: a message delivery, a LAN transfer, a diagnosis (a
    /// server's check of its own parts), encoding, dialling, a probe call, or a heartbeat that
    /// would have an effect.
    has_fast_action: bool,
    only_fast_action: Option<Action>,
    /// Jobs with any activity in progress, including calls.
    jobs: SmallVec<JobId, 4>,
}

impl PendingWork {
    fn new(world: &World, actions: &[Action], heartbeat_is_due: bool) -> Self {
        let is_fast = |action: &Action| match *action {
            Action::Deliver(_)
            | Action::Arrive(_)
            | Action::LearnBroken(_)
            | Action::Diagnose(..)
            | Action::KeepLines(..)
            | Action::Code(..)
            | Action::Dial(..)
            | Action::Probe(..) => true,
            Action::Begin(key) | Action::Pass(key) | Action::Carry(key) => {
                world.transfers().iter().any(|it| it.tie == key && !it.in_call)
            }
            _ => false,
        };
        let mut fast = actions.iter().copied().filter(is_fast);
        let first = fast.next();
        Self {
            has_fast_action: heartbeat_is_due || first.is_some(),
            only_fast_action: first.filter(|_| fast.next().is_none()),
            jobs: actions.iter().filter_map(job_advanced_by).collect(),
        }
    }

    /// Returns whether the slow `action` would happen before pending work that should precede it.
    fn is_overtaken_by(&self, action: &Action) -> bool {
        let job = match *action {
            Action::Elapse(_, timer) => timer.job(),
            Action::Submit(job, _)
            | Action::Call(job)
            | Action::Read(job, _)
            | Action::Hang(job) => Some(job),
            _ => None,
        };
        self.has_fast_action || job.is_some_and(|job| self.jobs.contains(&job))
    }
}

/// Returns the job that `action` advances.
fn job_advanced_by(action: &Action) -> Option<JobId> {
    match *action {
        Action::Arrive(job)
        | Action::Page(job)
        | Action::End(job)
        | Action::Code(_, job)
        | Action::Dial(_, job)
        | Action::Confirm(_, job)
        | Action::CallEnds(_, job, CallEnd::Complete) => Some(job),
        Action::Deliver(envelope) => match envelope.parcel {
            Payload::Message(message) => message.job(),
            Payload::Told(job) | Payload::Shown(job) => Some(job),
        },
        Action::Begin(key) | Action::Pass(key) | Action::Carry(key) | Action::LearnBroken(key) => {
            Some(key.job)
        }
        Action::Diagnose(_, diagnosis) | Action::KeepLines(_, diagnosis) => diagnosis.subject.job(),
        _ => None,
    }
}

/// Enumerates all combinations of random choices. Each execution of an action uses one combination.
#[derive(Debug, Default)]
pub(super) struct ChoiceEnumerator {
    /// The option selected at each choice in the current execution.
    pub(super) selected: Vec<u32>,
    /// The number of options at each choice.
    option_counts: Vec<u32>,
    /// The index of the next choice in the current execution.
    cursor: usize,
}

impl ChoiceEnumerator {
    pub(super) fn choose(&mut self, option_count: u32) -> u32 {
        if self.cursor == self.selected.len() {
            self.selected.push(0);
            self.option_counts.push(option_count);
        }
        self.cursor += 1;
        self.selected[self.cursor - 1]
    }

    /// Advances to the next combination. Returns false if there is none.
    pub(super) fn advance(&mut self) -> bool {
        self.cursor = 0;
        while let (Some(selected), Some(count)) = (self.selected.pop(), self.option_counts.pop()) {
            if selected + 1 < count {
                self.selected.push(selected + 1);
                self.option_counts.push(count);
                return true;
            }
        }
        false
    }
}

/// A state with a cached fingerprint (hash) for each host, the state of one server. A successor
/// shares most hosts with its parent and reuses their fingerprints.
#[derive(Debug)]
pub(super) struct HashedState {
    pub(super) state: State,
    pub(super) host_fingerprints: SmallVec<u64, 4>,
}

impl HashedState {
    /// Hashes an initial state.
    pub(super) fn new(state: State) -> Self {
        let host_fingerprints = state
            .world
            .hosts()
            .iter()
            .map(|host| FingerprintHasher::fingerprint(&**host))
            .collect();
        Self { state, host_fingerprints }
    }

    /// Hashes `state`, a successor of `self`, reusing the fingerprints of unchanged servers.
    pub(super) fn successor(&self, state: State) -> Self {
        let parent_hosts = self.state.world.hosts().iter().zip(&self.host_fingerprints);
        let pairs = state.world.hosts().iter().zip(parent_hosts);
        let fingerprint_of =
            |(host, (parent_host, &parent_fingerprint)): (&Arc<Host>, (&Arc<Host>, &u64))| {
                if Arc::ptr_eq(host, parent_host) {
                    parent_fingerprint
                } else {
                    FingerprintHasher::fingerprint(&**host)
                }
            };
        let host_fingerprints = pairs.map(fingerprint_of).collect();
        Self { state, host_fingerprints }
    }

    /// Returns the fingerprint of the entire state.
    pub(super) fn fingerprint(&self) -> u64 {
        use std::hash::Hasher;
        let mut hasher = FingerprintHasher::new();
        self.host_fingerprints.iter().for_each(|&fingerprint| hasher.write_u64(fingerprint));
        self.state.world.hash_without_hosts(&mut hasher);
        hasher.write_u8(self.state.faults);
        hasher.write_u8(self.state.losses);
        hasher.finish()
    }
}

/// Deduplicates the servers and jobs that many states have in common. Each thread has its own
/// interner, because updating reference counts from several threads is slow.
#[derive(Debug, Default)]
pub(super) struct StateInterner {
    hosts: InternTable<Host>,
    jobs: InternTable<Job>,
}

impl StateInterner {
    /// Replaces the servers and jobs of `hashed` with their interned copies.
    pub(super) fn intern(&mut self, hashed: &mut HashedState) {
        for (host, &fingerprint) in
            hashed.state.world.hosts_mut().iter_mut().zip(&hashed.host_fingerprints)
        {
            self.hosts.intern(host, fingerprint);
        }
        for job in hashed.state.world.jobs_mut() {
            let fingerprint = FingerprintHasher::fingerprint(&**job);
            self.jobs.intern(job, fingerprint);
        }
    }
}

/// A table of interned values is cleared when it grows beyond this size.
pub(super) const MAX_INTERNED: usize = 1 << 15;

/// Interned values, keyed by fingerprint.
#[derive(Debug)]
struct InternTable<T>(HashMap<u64, Arc<T>>);

impl<T> Default for InternTable<T> {
    fn default() -> Self {
        Self(HashMap::new())
    }
}

impl<T: PartialEq> InternTable<T> {
    fn intern(&mut self, value: &mut Arc<T>, fingerprint: u64) {
        if self.0.len() > MAX_INTERNED {
            self.0.clear();
        }
        let interned = self.0.entry(fingerprint).or_insert_with(|| Arc::clone(value));
        if !Arc::ptr_eq(interned, value) && *interned == *value {
            *value = Arc::clone(interned);
        }
    }
}
