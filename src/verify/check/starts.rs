//! Lists the ways in which the servers of a search can start: one for each distinct outcome of their
//! random choices.

use std::collections::HashSet;
use std::ops::ControlFlow;

use super::system::ChoiceEnumerator;
use crate::base::engine::FingerprintHasher;
use crate::verify::world::{StartingWorld, World};

/// Identifies an initial state.
#[derive(Clone, Debug)]
pub(super) struct Start {
    /// The index of its setting in the search space.
    pub(super) setting: usize,
    /// The random choices of the servers. A missing one takes its first option.
    pub(super) choices: Vec<u32>,
}

/// Sees a started world with the choices that led to it.
type Visitor<'a> = &'a mut dyn FnMut(Vec<u32>, World) -> ControlFlow<()>;

/// Calls `visit` with each outcome of starting `world`, until it breaks. There may be too many to store.
pub(super) fn visit_outcomes(world: &StartingWorld, visit: Visitor<'_>) -> ControlFlow<()> {
    visit_outcomes_after(world, &[], visit)
}

fn visit_outcomes_after(
    world: &StartingWorld,
    earlier_choices: &[u32],
    visit: Visitor<'_>,
) -> ControlFlow<()> {
    let mut enumerator = ChoiceEnumerator::default();
    let mut seen = HashSet::new();
    loop {
        let mut next = world.clone();
        if next.has_unstarted_server() {
            next.start_next_server(&mut |options| enumerator.choose(options));
            if seen.insert(FingerprintHasher::fingerprint(&next)) {
                let choices = [earlier_choices, &enumerator.selected].concat();
                visit_outcomes_after(&next, &choices, visit)?;
            }
        } else {
            let started = next.finish(&mut |options| enumerator.choose(options));
            visit([earlier_choices, &enumerator.selected].concat(), started)?;
        }
        if !enumerator.advance() {
            return ControlFlow::Continue(());
        }
    }
}
