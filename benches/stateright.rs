//! Cross-checks faxsim's model checker against the `stateright` crate, which has its own search,
//! threads and fingerprints. Both must report the same number of states and transitions, and the
//! same maximum depth.

use std::num::NonZeroUsize;

use faxsim::internals::verify::check::{State, timeless};
use faxsim::internals::verify::invariants;
use faxsim::protocol::{self, HardenedSettings, PatentSettings};
use faxsim::systems::{Policy, SharedQueueSettings};
use faxsim::verify::check::{Limits, Reductions, System, check};
use stateright::{Checker, Model, Property};

#[derive(Clone)]
struct StaterightModel(System);

impl StaterightModel {
    fn successors(&self, state: &State) -> Vec<State> {
        let mut successors = Vec::new();
        self.0.steps(state, |_, next| successors.push(next));
        successors
    }
}

impl Model for StaterightModel {
    type State = State;
    /// An index into the list of the state's successors.
    type Action = usize;

    fn init_states(&self) -> Vec<State> {
        self.0.roots()
    }

    fn actions(&self, state: &State, actions: &mut Vec<usize>) {
        // As in faxsim's checker, a state that violates a safety invariant is not expanded.
        if invariants::check_safety(&state.world).is_ok() {
            actions.extend(0..self.successors(state).len());
        }
    }

    fn next_state(&self, state: &State, action: usize) -> Option<State> {
        Some(self.successors(state).swap_remove(action))
    }

    fn properties(&self) -> Vec<Property<Self>> {
        // `stateright` stops once it has found an example or counterexample for every property. No
        // state satisfies this property, so the search is exhaustive.
        vec![Property::sometimes("never", |_, _| false)]
    }
}

#[test]
fn stateright_reports_the_same_counts() {
    let hardened = timeless(protocol::Policy::Hardened(HardenedSettings::default()).into());
    let patent = Policy::from(protocol::Policy::Patent(PatentSettings::default()));
    let shared_queue = timeless(Policy::SharedQueue(SharedQueueSettings::default()));
    let no_symmetry = Reductions { exchange: false, ..Reductions::ALL };
    // `exchange` is the symmetry reduction. `idle` is the reduction that immediately delivers
    // messages that have no effect.
    let no_symmetry_or_noop_delivery = Reductions { idle: false, ..no_symmetry };
    // `faults` is the budget for failures of servers and their components. `losses` is the budget
    // for lost or duplicated messages, broken transfers and failed calls.
    for (reductions, policy, faults, losses) in [
        (Reductions::ALL, hardened, 0, 1),
        (Reductions::NONE, hardened, 0, 1),
        (no_symmetry_or_noop_delivery, hardened, 1, 0),
        (Reductions::ALL, hardened, 1, 0),
        (Reductions::ALL, patent, 1, 0),
        (Reductions::NONE, patent, 1, 0),
        (Reductions::ALL, shared_queue, 0, 1),
        (Reductions::NONE, shared_queue, 0, 0),
    ] {
        // There are no deferred or internal faxes (`services`), and a disk holds two pages
        // (`room`).
        let system = System {
            policy,
            servers: 2,
            faxes: 1,
            services: false,
            room: 2,
            faults,
            losses,
            reductions,
        };
        let threads = NonZeroUsize::new(2).expect("2 is not zero");
        let ours = check(&system, &Limits { states: 4_000_000, threads }, |_| true);
        let theirs = StaterightModel(system).checker().spawn_bfs().join();
        assert_eq!(theirs.unique_state_count(), ours.states as usize, "{system:?}");
        // `state_count` counts one state per transition, plus the initial states. `stateright`
        // numbers depths from 1, whereas faxsim starts at 0.
        let generated = ours.transitions as usize + system.roots().len();
        assert_eq!(theirs.state_count(), generated, "{system:?}");
        assert_eq!(theirs.max_depth(), ours.depth as usize + 1, "{system:?}");
    }
}
