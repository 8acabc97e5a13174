//! The model checker's state graph, with states identified by index. For each state it stores the
//! step (transition) that first reached it, and its outgoing edges.
//!
//! The edges are used to check that every state can reach quiescence, in which all work is
//! finished, without further faults or message losses. Steps that inject a fault or loss are
//! therefore not recorded as edges.

/// The transition by which a state was first reached.
#[derive(Clone, Copy, Debug)]
struct Parent {
    state: u32,
    /// Index of the transition among the parent's steps.
    step: u16,
}

/// The state graph. States are numbered in order of discovery.
#[derive(Debug, Default)]
pub(super) struct StateGraph {
    /// For each state, the state from which it was first reached, or `NO_PARENT`.
    parents: Vec<u32>,
    /// For each state, the step that first reached it, as an index among its parent's steps. An
    /// initial state (a root) has 0.
    steps: Vec<u16>,
    /// The final states, which need no path to quiescence: they are quiescent or violate an
    /// invariant.
    final_states: Vec<u32>,
    /// The number of edges from each expanded state, that is, each state whose successors are
    /// known.
    out_degrees: Vec<u16>,
    /// Edge targets, grouped by source state in state order.
    edges: Vec<u32>,
}

/// Sentinel for the parent of an initial state.
const NO_PARENT: u32 = u32::MAX;

impl StateGraph {
    /// Returns the number of states.
    pub(super) fn len(&self) -> usize {
        self.parents.len()
    }

    /// Adds an initial state and returns its state index. All roots come before any other state.
    pub(super) fn add_root(&mut self) -> u32 {
        self.add_state(Parent { state: NO_PARENT, step: 0 })
    }

    /// Adds a state first reached from `parent` by `step` and returns its state index.
    pub(super) fn add_child(&mut self, parent: u32, step: u16) -> u32 {
        self.add_state(Parent { state: parent, step })
    }

    fn add_state(&mut self, Parent { state, step }: Parent) -> u32 {
        self.parents.push(state);
        self.steps.push(step);
        (self.parents.len() - 1) as u32
    }

    /// Marks `state` as needing no path to quiescence.
    pub(super) fn mark_final(&mut self, state: u32) {
        self.final_states.push(state);
    }

    /// Starts expanding the next state in index order. Edges added afterwards leave that state.
    pub(super) fn expand_next(&mut self) {
        self.out_degrees.push(0);
    }

    /// Adds an edge from the state that is being expanded.
    pub(super) fn add_edge(&mut self, to: u32) {
        let out_degree = self.out_degrees.last_mut().expect("a state is being expanded");
        let start = self.edges.len() - usize::from(*out_degree);
        if !self.edges[start..].contains(&to) {
            self.edges.push(to);
            *out_degree += 1;
        }
    }

    /// Returns the index of the root from which `state` was reached, and the steps from that root.
    pub(super) fn path(&self, state: u32) -> (u32, Vec<u16>) {
        let mut current = state;
        let mut steps = Vec::new();
        loop {
            let step = self.steps[current as usize];
            match self.parents[current as usize] {
                NO_PARENT => break (current, steps.into_iter().rev().collect()),
                parent => {
                    steps.push(step);
                    current = parent;
                }
            }
        }
    }

    /// Returns the number of steps from the root to `state`.
    pub(super) fn depth(&self, state: u32) -> u32 {
        let parent_of =
            |&child: &u32| Some(self.parents[child as usize]).filter(|&parent| parent != NO_PARENT);
        std::iter::successors(Some(state), parent_of).count() as u32 - 1
    }

    /// Returns, for each depth from 0, the number of states at that depth or less.
    pub(super) fn cumulative_depth_counts(&self) -> Vec<u32> {
        // States are numbered breadth first, so the roots come first and the rest of `parents` is
        // sorted.
        let mut counts = Vec::new();
        // `end` is the number of states up to the current depth. The next depth consists of their
        // children.
        let mut end = self.parents.partition_point(|&parent| parent == NO_PARENT);
        while counts.last() != Some(&(end as u32)) {
            counts.push(end as u32);
            end += self.parents[end..].partition_point(|&parent| (parent as usize) < end);
        }
        counts
    }

    /// Returns the lowest-numbered state from which no final state is reachable.
    pub(super) fn first_stuck_state(&self) -> Option<u32> {
        let mut can_finish = vec![false; self.len()];
        for &final_state in &self.final_states {
            can_finish[final_state as usize] = true;
        }
        // Most edges lead to higher indices, so a few backward passes reach the fixed point.
        let mut has_changed = true;
        while has_changed {
            has_changed = false;
            let mut end = self.edges.len();
            for (state, &out_degree) in self.out_degrees.iter().enumerate().rev() {
                let start = end - usize::from(out_degree);
                if !can_finish[state]
                    && self.edges[start..end].iter().any(|&to| can_finish[to as usize])
                {
                    can_finish[state] = true;
                    has_changed = true;
                }
                end = start;
            }
        }
        can_finish.iter().position(|can_finish| !can_finish).map(|state| state as u32)
    }

    /// Returns the graph's memory use in bytes.
    pub(super) fn memory_usage(&self) -> usize {
        (self.parents.len() + self.edges.len() + self.final_states.len()) * size_of::<u32>()
            + (self.steps.len() + self.out_degrees.len()) * size_of::<u16>()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The edges are 0 → 1, 0 → 2, 1 → 3 and 2 → 2. State 3 is final.
    #[test]
    fn state_without_path_to_final_state_is_stuck() {
        let mut graph = StateGraph::default();
        let root = graph.add_root();
        let children = [graph.add_child(root, 0), graph.add_child(root, 7)];
        let last = graph.add_child(children[0], 2);
        for targets in [&children[..], &[last], &[children[1]], &[]] {
            graph.expand_next();
            for &target in targets {
                graph.add_edge(target);
            }
        }
        graph.mark_final(last);
        assert_eq!(graph.first_stuck_state(), Some(children[1]));
        // The path consists of the root's index and the step indices, as passed above.
        assert_eq!(graph.path(last), (root, vec![0, 2]));
        assert_eq!(graph.depth(last), 2);
        graph.mark_final(children[1]);
        assert_eq!(graph.first_stuck_state(), None);
    }

    /// The edges are 3 → 2, 2 → 0 and 0 → 1. State 1 is final.
    #[test]
    fn final_state_is_reachable_through_back_edges() {
        let mut graph = StateGraph::default();
        let root = graph.add_root();
        let first = graph.add_child(root, 0);
        let second = graph.add_child(root, 1);
        graph.add_child(second, 0);
        for target in [Some(first), None, Some(root), Some(second)] {
            graph.expand_next();
            if let Some(target) = target {
                graph.add_edge(target);
            }
        }
        graph.mark_final(first);
        assert_eq!(graph.first_stuck_state(), None);
    }
}
