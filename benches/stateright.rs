//! The exhaustive search counts the same as `stateright`, which has a search, threads and fingerprints of its
//! own: states, transitions and the longest way.

use std::num::NonZeroUsize;

use faxsim::protocol::{self, HardenedSettings, PatentSettings};
use faxsim::systems::{Rules, SharedQueueSettings};
use faxsim::verify::check::{Limits, Reductions, State, System, check, timeless};
use faxsim::verify::invariants;
use stateright::{Checker, Model, Property};

#[derive(Clone)]
struct Theirs(System);

impl Theirs {
    fn nexts(&self, state: &State) -> Vec<State> {
        let mut nexts = Vec::new();
        self.0.steps(state, |_, next| nexts.push(next));
        nexts
    }
}

impl Model for Theirs {
    type State = State;
    type Action = usize;

    fn init_states(&self) -> Vec<State> {
        self.0.roots()
    }

    fn actions(&self, state: &State, actions: &mut Vec<usize>) {
        if invariants::check_safety(&state.world).is_ok() {
            actions.extend(0..self.nexts(state).len());
        }
    }

    fn next_state(&self, state: &State, action: usize) -> Option<State> {
        Some(self.nexts(state).swap_remove(action))
    }

    fn properties(&self) -> Vec<Property<Self>> {
        // It stops as soon as every property is decided; this one never is.
        vec![Property::sometimes("never", |_, _| false)]
    }
}

#[test]
fn another_checker_counts_the_same() {
    let hardened = timeless(protocol::Rules::Hardened(HardenedSettings::default()).into());
    let seed = Rules::from(protocol::Rules::Seed(PatentSettings::default()));
    let shared_queue = timeless(Rules::SharedQueue(SharedQueueSettings::default()));
    let names_count = Reductions { exchange: false, ..Reductions::ALL };
    let idle_wait = Reductions { idle: false, ..names_count };
    for (reductions, rules, faults, losses) in [
        (Reductions::ALL, hardened, 0, 1),
        (Reductions::NONE, hardened, 0, 1),
        (idle_wait, hardened, 1, 0),
        (Reductions::ALL, hardened, 1, 0),
        (Reductions::ALL, seed, 1, 0),
        (Reductions::NONE, seed, 1, 0),
        (Reductions::ALL, shared_queue, 0, 1),
        (Reductions::NONE, shared_queue, 0, 0),
    ] {
        let system = System {
            rules,
            servers: 2,
            faxes: 1,
            services: false,
            room: 2,
            faults,
            losses,
            reductions,
        };
        let threads = NonZeroUsize::new(2).expect("two");
        let ours = check(&system, &Limits { states: 4_000_000, threads }, |_| true);
        let theirs = Theirs(system).checker().spawn_bfs().join();
        assert_eq!(theirs.unique_state_count(), ours.states as usize, "{system:?}");
        // It counts the states that it generates, those that it begins in among them, and depths from 1.
        let generated = ours.transitions as usize + system.roots().len();
        assert_eq!(theirs.state_count(), generated, "{system:?}");
        assert_eq!(theirs.max_depth(), ours.depth as usize + 1, "{system:?}");
    }
}
