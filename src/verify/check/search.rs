//! The model checker's parallel breadth-first search. A state is *discovered* when a step
//! (transition) first reaches it, and *expanded* once all its successors are known. Worker threads
//! expand batches of states, and one thread merges the results in state order, so the result does
//! not depend on the number of threads.

use std::collections::{BTreeMap, HashSet, VecDeque};
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Mutex, RwLock, mpsc};
use std::thread;

use super::coverage::ActionCoverage;
use super::graph::StateGraph;
use super::memory::MemoryEstimate;
use super::size_limit::SizeLimit;
use super::space::SearchSpace;
use super::starts::Start;
use super::system::{HashedState, Reductions, State, StateInterner, Step, System};
use super::visited::VisitedTable;
use crate::node::systems::Policy;
use crate::verify::exemptions::ExemptionUses;
use crate::verify::invariants::{self, NO_CRASH, Violation};
use crate::verify::own_marks::OwnMarks;
use crate::verify::world::{Action, Payload, World};

/// The maximum number of states in a batch.
const BATCH_SIZE: usize = 256;
/// The maximum number of batches per thread that are waiting to be expanded or merged.
const MAX_BATCHES_PER_THREAD: usize = 8;
/// The number of successors that those batches may be expected to have. The memory estimate leaves them
/// out, so they must not grow with the number of threads.
const MAX_UNMERGED_SUCCESSORS: u64 = 100_000;

/// A breadth-first search over the states of a [`System`].
#[derive(Debug)]
pub(super) struct Search<'a> {
    space: &'a SearchSpace,
    /// Read by the workers while the merging thread inserts into it.
    visited: RwLock<VisitedTable>,
    /// The origin of each initial state, by state index.
    starts: Vec<Start>,
    /// False if the search had to end before it had listed its initial states.
    has_all_roots: bool,
    pub(super) explored: ExploredSpace,
}

/// The part of the state space that has been explored and merged.
#[derive(Debug, Default)]
pub(super) struct ExploredSpace {
    pub(super) graph: StateGraph,
    /// Discovered states not yet assigned to a worker, in index order. One queue of states would
    /// take up to three times their memory as it grows.
    frontier: VecDeque<Batch>,
    memory: MemoryEstimate,
    /// The number of expanded states.
    pub(super) expanded: u32,
    pub(super) transitions: u64,
    pub(super) coverage: ActionCoverage,
    pub(super) own_marks: OwnMarks,
    /// For each violated invariant, the index of the first state that violates it, and the
    /// violation.
    pub(super) violations: Vec<(u32, Violation)>,
}

/// States for a worker to expand. `None` stands for a state that violates an invariant, whose
/// successors are not explored.
type Batch = Vec<Option<HashedState>>;

/// A transition to a successor state, as found by a worker.
struct Transition {
    /// The index of the step among those enabled in the parent state.
    step: u16,
    /// The hash of the successor state.
    fingerprint: u64,
    /// Whether the step is recorded as an edge of the graph. A step that injects a fault or a
    /// message loss is not.
    is_edge: bool,
    /// Whether the fingerprint was unknown when the worker looked it up. If so, the state is the
    /// next entry of [`Successors::new_states`].
    is_new: bool,
}

enum StateStatus {
    /// Some work is unfinished, or some fault is not yet repaired.
    Active(ExemptionUses),
    /// All work is finished and all repairable faults are repaired.
    Quiescent(ExemptionUses),
    Violating(Violation),
}

fn classify(state: &State) -> StateStatus {
    let mut uses = ExemptionUses::default();
    match invariants::check_safety_with(&state.world, &mut uses) {
        Err(violation) => StateStatus::Violating(violation),
        Ok(()) if System::is_quiescent(state) => {
            let _ = invariants::check_quiescent_with(&state.world, &mut uses);
            StateStatus::Quiescent(uses)
        }
        Ok(()) => StateStatus::Active(uses),
    }
}

/// All successors of a state.
#[derive(Default)]
struct Successors {
    transitions: Vec<Transition>,
    new_states: Vec<(HashedState, StateStatus)>,
    coverage: ActionCoverage,
    /// The marks that the worker has seen so far, if this state has added one.
    own_marks: Option<OwnMarks>,
}

/// Records the messages and situations of a custom protocol in a state that is being expanded.
fn record_own_marks(marks: &mut OwnMarks, world: &World) {
    let Policy::Registered(protocol) = world.policy() else { return };
    marks.record_situations(*protocol, world.node_states());
    for envelope in world.in_flight() {
        if let Payload::Message(message) = &envelope.parcel {
            marks.record_message(message);
        }
    }
}

impl<'a> Search<'a> {
    /// Creates a search in which the initial states have been discovered, as far as `limit` allows.
    pub(super) fn new(space: &'a SearchSpace, limit: SizeLimit) -> Self {
        let mut search = Self {
            space,
            visited: RwLock::new(VisitedTable::new()),
            starts: Vec::new(),
            has_all_roots: false,
            explored: ExploredSpace::default(),
        };
        for (setting, root) in space.roots().into_iter().enumerate() {
            search.add_root(Start { setting, choices: Vec::new() }, HashedState::new(root));
        }
        let mut interner = StateInterner::default();
        let listing = space.visit_other_roots(&mut |start, root| {
            if !search.explored.may_grow(limit) {
                return ControlFlow::Break(());
            }
            let mut root = HashedState::new(root);
            interner.intern(&mut root);
            search.add_root(start, root);
            ControlFlow::Continue(())
        });
        search.has_all_roots = listing.is_continue();
        search
    }

    fn add_root(&mut self, start: Start, root: HashedState) {
        let visited = self.visited.get_mut().expect(NO_PANIC);
        let fingerprint = root.fingerprint();
        if visited.get(fingerprint).is_none() {
            let index = self.explored.graph.add_root();
            if visited.must_grow(1) {
                visited.grow();
            }
            visited.insert(fingerprint, index);
            self.starts.push(start);
            let status = classify(&root.state);
            self.explored.add_discovered(index, root, status);
        }
    }

    /// Returns whether every reachable state has been expanded.
    pub(super) fn is_done(&self) -> bool {
        self.has_all_roots && self.explored.expanded as usize == self.explored.graph.len()
    }

    /// Returns the memory used by the visited-state table and the graph, in bytes. The frontier is
    /// not included.
    pub(super) fn memory_usage(&self) -> usize {
        self.explored.graph.memory_usage() + self.visited.read().expect(NO_PANIC).memory_usage()
    }

    /// Expands states until none is left or `should_continue`, which is called after each state,
    /// returns false.
    pub(super) fn run(
        &mut self,
        threads: usize,
        mut should_continue: impl FnMut(&ExploredSpace) -> bool,
    ) {
        if threads > 1 {
            return self.run_parallel(threads, &mut should_continue);
        }
        let mut worker = Worker::new(&self.space.system, &self.visited);
        while let Some(batch) = self.explored.next_batch() {
            if !self.explored.merge(worker.expand_batch(batch), &self.visited, &mut should_continue)
            {
                break;
            }
        }
    }

    fn run_parallel(
        &mut self,
        threads: usize,
        should_continue: &mut impl FnMut(&ExploredSpace) -> bool,
    ) {
        let Self { space, visited, explored, .. } = self;
        let system = &space.system;
        let visited = &*visited;
        let (batch_tx, batch_rx) = mpsc::channel();
        let (result_tx, result_rx) = mpsc::channel();
        let batch_rx = Mutex::new(batch_rx);
        thread::scope(|scope| {
            for _ in 0..threads {
                let batch_rx = &batch_rx;
                let result_tx = result_tx.clone();
                scope.spawn(move || run_worker(Worker::new(system, visited), batch_rx, &result_tx));
            }
            let mut sent_count = 0;
            let mut merged_count = 0;
            let mut out_of_order = BTreeMap::new();
            'all: loop {
                while sent_count - merged_count < explored.max_unmerged_batches(threads)
                    && let Some(batch) = explored.next_batch()
                {
                    batch_tx.send((sent_count, batch)).expect(NO_PANIC);
                    sent_count += 1;
                }
                if sent_count == merged_count {
                    break;
                }
                let (batch_index, successors) = result_rx.recv().expect(NO_PANIC);
                out_of_order
                    .insert(batch_index, successors.unwrap_or_else(|panic| resume_unwind(panic)));
                while let Some(successors) = out_of_order.remove(&merged_count) {
                    merged_count += 1;
                    if !explored.merge(successors, visited, should_continue) {
                        break 'all;
                    }
                }
            }
            // Closing the channels makes the workers exit.
            drop((batch_tx, result_rx));
        });
    }

    /// Returns the initial state and the steps that lead from it to `state`.
    ///
    /// Servers number their requests to peers, and these numbers are called rounds. The search
    /// renumbers rounds canonically. To recover the real numbers, this function follows the same
    /// path in parallel without that reduction.
    pub(super) fn trace(&self, state: u32) -> (&Start, Vec<Step>) {
        let (root, step_indices) = self.explored.graph.path(state);
        let start = &self.starts[root as usize];
        let system = &self.space.system;
        let real_space =
            self.space.with_reductions(Reductions { rounds: false, ..system.reductions });
        let mut canonical = self.space.root(start);
        let mut real = real_space.root(start);
        let mut steps = Vec::with_capacity(step_indices.len());
        for step_index in step_indices {
            let mut successors = Vec::new();
            system.steps(&canonical, |_, next| successors.push(next));
            canonical = successors.swap_remove(step_index.into());
            let is_equivalent = |next: &State| system.canonicalized(next.clone()) == canonical;
            let mut found = None;
            real_space.system.steps(&real, |step, next| {
                if found.is_none() && is_equivalent(&next) {
                    found = Some((step, next));
                }
            });
            let (step, next) = found.expect("the search took an equivalent step");
            steps.push(step);
            real = next;
        }
        (start, steps)
    }
}

const NO_PANIC: &str = "no thread has panicked";

impl ExploredSpace {
    /// Returns the depth of the last expanded state.
    pub(super) fn depth(&self) -> u32 {
        if self.expanded == 0 { 0 } else { self.graph.depth(self.expanded - 1) }
    }

    /// Returns whether the search is below `limit`, and no node has crashed. Each further exception
    /// would cost the start of a process.
    pub(super) fn may_grow(&self, limit: SizeLimit) -> bool {
        self.graph.len() < limit.states as usize
            && self.memory.bytes() < limit.bytes
            && self.violations.iter().all(|(_, violation)| violation.invariant != NO_CRASH)
    }

    fn add_discovered(&mut self, index: u32, state: HashedState, status: StateStatus) {
        self.memory.on_discovery(&state);
        let mut state = Some(state);
        match status {
            StateStatus::Active(uses) => self.coverage.exemptions.add(&uses.counts()),
            StateStatus::Quiescent(uses) => {
                self.coverage.exemptions.add(&uses.counts());
                self.graph.mark_final(index);
            }
            StateStatus::Violating(violation) => {
                state = None;
                self.graph.mark_final(index);
                if !self.violations.iter().any(|(_, other)| other.invariant == violation.invariant)
                {
                    self.violations.push((index, violation));
                }
            }
        }
        match self.frontier.back_mut() {
            Some(batch) if batch.len() < BATCH_SIZE => batch.push(state),
            _ => {
                let mut batch = Vec::with_capacity(BATCH_SIZE);
                batch.push(state);
                self.frontier.push_back(batch);
            }
        }
    }

    fn max_unmerged_batches(&self, threads: usize) -> usize {
        let Some(per_state) = self.transitions.checked_div(self.expanded.into()) else { return 1 };
        let affordable = MAX_UNMERGED_SUCCESSORS / (per_state.max(1) * BATCH_SIZE as u64);
        (affordable as usize).clamp(2, threads * MAX_BATCHES_PER_THREAD)
    }

    fn next_batch(&mut self) -> Option<Batch> {
        self.frontier.pop_front()
    }

    /// Merges the successors of the next states in index order. Returns whether to continue.
    fn merge(
        &mut self,
        results: Vec<Successors>,
        visited: &RwLock<VisitedTable>,
        should_continue: &mut impl FnMut(&Self) -> bool,
    ) -> bool {
        for successors in results {
            // Grow the table if the new states do not fit. Some of them may have been inserted
            // since the worker looked them up, so count again before growing.
            let count_new = |visited: &VisitedTable| {
                successors
                    .transitions
                    .iter()
                    .filter(|transition| visited.get(transition.fingerprint).is_none())
                    .count()
            };
            let must_grow = {
                let visited = visited.read().expect(NO_PANIC);
                visited.must_grow(successors.new_states.len())
                    && visited.must_grow(count_new(&visited))
            };
            if must_grow {
                visited.write().expect(NO_PANIC).grow();
            }
            self.merge_one(successors, &visited.read().expect(NO_PANIC));
            if !should_continue(self) {
                return false;
            }
        }
        true
    }

    fn merge_one(
        &mut self,
        Successors { transitions, new_states, coverage, own_marks }: Successors,
        visited: &VisitedTable,
    ) {
        let parent = self.expanded;
        self.expanded += 1;
        self.graph.expand_next();
        self.memory.on_expansion(transitions.len());
        self.coverage.merge(coverage);
        if let Some(marks) = own_marks {
            self.own_marks.include(&marks);
        }
        self.transitions += transitions.len() as u64;
        let mut new_states = new_states.into_iter();
        for Transition { step, fingerprint, is_edge, is_new } in transitions {
            let new_state = if is_new { new_states.next() } else { None };
            let index = visited.get(fingerprint).unwrap_or_else(|| {
                let index = self.graph.add_child(parent, step);
                visited.insert(fingerprint, index);
                let (state, status) = new_state.expect("the worker returned the unvisited state");
                self.add_discovered(index, state, status);
                index
            });
            if is_edge {
                self.graph.add_edge(index);
            }
        }
    }
}

/// The worker loop: expands batches until either channel is closed.
fn run_worker(
    mut worker: Worker<'_>,
    batch_rx: &Mutex<mpsc::Receiver<(usize, Batch)>>,
    result_tx: &mpsc::Sender<(usize, thread::Result<Vec<Successors>>)>,
) {
    loop {
        let batch = batch_rx.lock().expect(NO_PANIC).recv();
        let Ok((batch_index, batch)) = batch else { break };
        let result = catch_unwind(AssertUnwindSafe(|| worker.expand_batch(batch)));
        if result_tx.send((batch_index, result)).is_err() {
            break;
        }
    }
}

/// Per-thread state for expanding batches.
struct Worker<'a> {
    system: &'a System,
    visited: &'a RwLock<VisitedTable>,
    interner: StateInterner,
    actions: Vec<Action>,
    /// Fingerprints of the new states found in the current batch.
    new_in_batch: HashSet<u64>,
    own_marks: OwnMarks,
}

impl<'a> Worker<'a> {
    fn new(system: &'a System, visited: &'a RwLock<VisitedTable>) -> Self {
        let interner = StateInterner::default();
        let actions = Vec::new();
        let new_in_batch = HashSet::new();
        Self { system, visited, interner, actions, new_in_batch, own_marks: OwnMarks::default() }
    }

    /// Returns the successors of each state in `batch`. The batch is dropped here rather than on
    /// the merging thread, because dropping a state takes as long as creating it.
    fn expand_batch(&mut self, batch: Batch) -> Vec<Successors> {
        let visited = self.visited.read().expect(NO_PANIC);
        self.new_in_batch.clear();
        let expand = |it: Option<HashedState>| it.map_or_default(|it| self.expand(it, &visited));
        batch.into_iter().map(expand).collect()
    }

    fn expand(&mut self, mut parent: HashedState, visited: &VisitedTable) -> Successors {
        let Self { system, interner, actions, new_in_batch, own_marks, .. } = self;
        // Intern the parent so that its successors share servers and jobs with this thread's
        // earlier states.
        interner.intern(&mut parent);
        let mut successors = Successors::default();
        let state = &parent.state;
        let mut step_index = 0;
        let known_marks = own_marks.len();
        record_own_marks(own_marks, &state.world);
        system.steps_with_buffer(state, actions, &mut |Step { crash, action, then, .. }, next| {
            for action in [crash, Some(action), then].into_iter().flatten() {
                successors.coverage.record(&action, &state.world);
            }
            if let Action::Elapse(_, timer) = action {
                own_marks.record_timer(timer);
            }
            let is_edge = (next.faults, next.losses) == (state.faults, state.losses);
            let mut next = parent.successor(next);
            let fingerprint = next.fingerprint();
            let is_new = visited.get(fingerprint).is_none() && new_in_batch.insert(fingerprint);
            if is_new {
                let status = classify(&next.state);
                interner.intern(&mut next);
                successors.new_states.push((next, status));
            }
            successors.transitions.push(Transition {
                step: step_index,
                fingerprint,
                is_edge,
                is_new,
            });
            step_index += 1;
        });
        successors.own_marks = (own_marks.len() > known_marks).then(|| own_marks.clone());
        successors
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::systems::{SharedQueueSettings, wrap_as_registered};
    use crate::protocol::{self, HardenedSettings};
    use crate::tests::size::quick_or_full;
    use crate::verify::check::{ExtraFaults, TimerOrder, timeless};

    /// A user-defined protocol has the same state space as the built-in protocol that it wraps.
    #[test]
    fn wrapped_protocol_has_same_state_space() {
        let built_in = timeless(Policy::SharedQueue(SharedQueueSettings::default()));
        let [built_in_counts, wrapped_counts] =
            [built_in, wrap_as_registered(built_in)].map(|policy| {
                // One server and one plain fax, a disk of two pages, at most one fault and no
                // losses.
                let servers = 1;
                let faxes = 1;
                let services = false;
                let room = 2;
                let faults = quick_or_full(0, 1);
                let losses = 0;
                let reductions = Reductions::ALL;
                let system =
                    System { policy, servers, faxes, services, room, faults, losses, reductions };
                let space = SearchSpace::new(system, ExtraFaults::default(), TimerOrder::Any);
                let mut search = Search::new(&space, SizeLimit::DEFAULT);
                search.run(1, |_| true);
                // The numbers of states, transitions and violations.
                (
                    search.explored.graph.len(),
                    search.explored.transitions,
                    search.explored.violations.len(),
                )
            });
        assert!(built_in_counts.0 > 100, "the state space is not trivial");
        assert_eq!(wrapped_counts, built_in_counts);
    }

    #[test]
    fn memory_limit_stops_at_the_same_state_with_any_threads() {
        let system = System {
            policy: timeless(protocol::Policy::Hardened(HardenedSettings::default()).into()),
            servers: 3,
            faxes: 2,
            services: false,
            room: 3,
            faults: 1,
            losses: 1,
            reductions: Reductions::ALL,
        };
        let space = SearchSpace::new(system, ExtraFaults::default(), TimerOrder::Any);
        let limit = SizeLimit { states: 20_000, bytes: 8_000_000 };
        let mut counts = Vec::new();
        for threads in [1, 3] {
            let mut search = Search::new(&space, limit);
            search.run(threads, |explored| explored.may_grow(limit));
            assert!(!search.is_done());
            counts.push(search.explored.graph.len());
        }
        assert_eq!(counts[0], counts[1]);
        assert!((2 * BATCH_SIZE..20_000).contains(&counts[0]), "{counts:?}");
    }

    /// Every state that the reduced search finds must also be reachable with the real round
    /// numbers; a sample of the states is checked. This fails if a server compares its own round
    /// numbers with a peer's, because renumbering does not preserve that comparison. The mistake is
    /// most likely between the server that owns a fax and its mirror, the peer that keeps the
    /// second copy.
    #[test]
    fn every_state_can_be_traced() {
        let states = quick_or_full(1_000, 60_000);
        for (copies, faults, losses, sample_interval) in [(1, 1, 2, 23), (2, 2, 0, 101)] {
            let settings = HardenedSettings { copies, ..HardenedSettings::default() };
            let policy = timeless(protocol::Policy::Hardened(settings).into());
            let reductions = Reductions::ALL;
            let services = false;
            let room = 2;
            let servers = 2;
            let faxes = 1;
            let system =
                System { policy, servers, faxes, services, room, faults, losses, reductions };
            let space = SearchSpace::new(system, ExtraFaults::default(), TimerOrder::Any);
            let mut search = Search::new(&space, SizeLimit::DEFAULT);
            search.run(1, |explored| explored.graph.len() < states);
            for state in (0..search.explored.graph.len() as u32).step_by(sample_interval) {
                let (_, steps) = search.trace(state);
                assert_eq!(steps.len() as u32, search.explored.graph.depth(state));
            }
        }
    }
}
