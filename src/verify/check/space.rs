//! The bounds and initial states of one search.

use std::collections::HashSet;
use std::ops::ControlFlow;

use super::starts::{self, Start};
use super::system::{ExtraFaults, HashedState, Reductions, State, System};
use crate::verify::invariants;
use crate::verify::log::{ActionLine, LogStart};
use crate::verify::world::{Action, Budget, Setting, StartingWorld, TimerOrder, World};

/// The number of states that [`SearchSpace::has_hidden_state`] expands twice.
const AUDITED_STATES: usize = 5_000;

#[derive(Clone, Debug)]
pub(crate) struct SearchSpace {
    timer_order: TimerOrder,
    pub(crate) system: System,
    pub(crate) extra_faults: ExtraFaults,
    /// One for each mix of faxes and number of lines.
    pub(super) settings: Vec<Setting>,
}

impl SearchSpace {
    pub(crate) fn new(system: System, extra_faults: ExtraFaults, timer_order: TimerOrder) -> Self {
        Self { timer_order, system, extra_faults, settings: system.settings() }
    }

    pub(crate) fn is_timed(&self) -> bool {
        self.timer_order == TimerOrder::ByDeadline
    }

    /// Returns the behaviours that have the servers and faxes of a log, and at most as many faults and
    /// losses as its header allows or its `lines` use.
    pub(crate) fn around_log(start: &LogStart, lines: &[ActionLine]) -> Self {
        let mut faults = 0;
        let mut losses = 0;
        let mut extra_faults = ExtraFaults::default();
        for ActionLine { action, .. } in lines {
            let verb = action.split(' ').next().unwrap_or_default();
            match verb {
                "stop" | "die" | "pause" | "fail" | "congest" | "drain" => faults += 1,
                "lose" | "double" => losses += 1,
                "call-ends" if !action.ends_with("Complete") => losses += 1,
                // The search breaks a stalled transfer free of charge.
                "break" => losses = losses.max(1),
                _ => {}
            }
            extra_faults.pauses |= verb == "pause";
            extra_faults.stops_within_steps |= Action::parse_stop_within(action).is_some();
        }
        let Setting { policy, servers, room, budget, .. } = start.setting;
        let Budget { stops, deaths, failures, disks, .. } = budget;
        let faults = stops.max(deaths).max(failures).max(disks).max(faults);
        let losses = budget.losses.max(budget.doubles).max(losses);
        let timer_order = TimerOrder::timed_if(
            lines.iter().any(|line| line.action == Action::StartClock.to_string()),
        );
        let system = System {
            policy: timer_order.prepare(policy),
            servers,
            faxes: start.setting.jobs.len() as u32,
            services: false,
            room,
            faults: faults.try_into().unwrap_or(u8::MAX),
            losses: losses.try_into().unwrap_or(u8::MAX),
            reductions: Reductions::ALL,
        };
        let setting =
            Setting { policy: system.policy, budget: system.budget(), ..start.setting.clone() };
        Self { timer_order, system, extra_faults, settings: vec![setting] }
    }

    pub(super) fn with_reductions(&self, reductions: Reductions) -> Self {
        Self { system: System { reductions, ..self.system }, ..self.clone() }
    }

    /// Returns an initial state for each setting, in which every random choice took its first option.
    pub(super) fn roots(&self) -> Vec<State> {
        let settings = 0..self.settings.len();
        settings.map(|setting| self.root(&Start { setting, choices: Vec::new() })).collect()
    }

    pub(super) fn root(&self, start: &Start) -> State {
        let mut choices = start.choices.iter().copied();
        let world = StartingWorld::new(&self.settings[start.setting], self.timer_order);
        self.initial_state(world.finish(&mut |_| choices.next().unwrap_or(0)))
    }

    /// Calls `visit` with the initial states that follow from other random choices than those of
    /// [`Self::roots`], until it breaks.
    pub(super) fn visit_other_roots(
        &self,
        visit: &mut dyn FnMut(Start, State) -> ControlFlow<()>,
    ) -> ControlFlow<()> {
        for (index, setting) in self.settings.iter().enumerate() {
            let starting = StartingWorld::new(setting, self.timer_order);
            starts::visit_outcomes(&starting, &mut |choices, world| {
                if choices.iter().all(|&choice| choice == 0) {
                    return ControlFlow::Continue(());
                }
                visit(Start { setting: index, choices }, self.initial_state(world))
            })?;
        }
        ControlFlow::Continue(())
    }

    fn initial_state(&self, world: World) -> State {
        let mut root = self.system.initial_state(world);
        if self.extra_faults.stops_within_steps {
            root.world.enable_mid_step_crashes();
        }
        if self.extra_faults.pauses {
            root.world.enable_pauses();
        }
        root
    }

    /// Returns whether symmetry reduction applies to any initial state.
    pub(super) fn uses_symmetry(&self) -> bool {
        self.system.reductions.exchange
            && self.roots().iter().any(|root| root.world.with_servers_swapped().is_some())
    }

    /// Returns whether a custom protocol in Rust depends on more than its nodes, such as a global
    /// variable. The first states are expanded, and then again in reverse order. Other programs have
    /// an audit of their own.
    pub(crate) fn has_hidden_state(&self) -> bool {
        if !self.system.policy.is_custom() || self.system.policy.program().is_some() {
            return false;
        }
        let mut states = self.roots();
        let root_count = states.len();
        let mut visited = HashSet::new();
        let mut first_results = vec![];
        while first_results.len() < AUDITED_STATES.min(states.len()) {
            let (fingerprints, successors) = self.expand(&states[first_results.len()]);
            for (&fingerprint, successor) in fingerprints.iter().zip(successors) {
                if visited.insert(fingerprint) {
                    states.push(successor);
                }
            }
            first_results.push(fingerprints);
        }
        let mut expanded = states.iter().zip(first_results).rev();
        expanded.any(|(state, first_result)| self.expand(state).0 != first_result)
            || self.roots() != states[..root_count]
    }

    /// Returns the fingerprints of the successors of `state`, and those states.
    fn expand(&self, state: &State) -> (Vec<u64>, Vec<State>) {
        let mut fingerprints = Vec::new();
        let mut successors = Vec::new();
        if invariants::check_safety(&state.world).is_ok() {
            self.system.steps(state, |_, next| {
                let next = HashedState::new(next);
                fingerprints.push(next.fingerprint());
                successors.push(next.state);
            });
        }
        (fingerprints, successors)
    }
}
