//! The breadth-first search. A state is *met* when a step first reaches it, and *expanded* when all
//! its successors are known. Threads expand batches of states, and one thread merges the results in
//! the order of the states. So nothing depends on the number of threads.

use std::collections::{BTreeMap, HashSet, VecDeque};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Mutex, RwLock, mpsc};
use std::thread;

use super::graph::Graph;
use super::reached::Reached;
use super::seen::Seen;
use super::system::{ExtraFaults, Printed, Reductions, Shared, State, Step, System};
use crate::verify::invariants::{self, Violation};
use crate::verify::world::Action;

/// The most states in a batch.
const BATCH: usize = 256;
/// Batches for each thread that wait to be expanded or merged.
const AHEAD: usize = 8;

/// What a search has found so far.
#[derive(Debug)]
pub(super) struct Search<'a> {
    system: &'a System,
    extra: ExtraFaults,
    /// Threads read it while their results are being merged into it.
    seen: RwLock<Seen>,
    pub(super) met: Met,
}

/// What has been merged.
#[derive(Debug, Default)]
pub(super) struct Met {
    pub(super) graph: Graph,
    /// States that no thread has taken yet, in order.
    frontier: VecDeque<Option<Printed>>,
    /// States that have been expanded.
    pub(super) expanded: u32,
    pub(super) transitions: u64,
    pub(super) reached: Reached,
    /// The first state that breaks each law.
    pub(super) broken: Vec<(u32, Violation)>,
}

/// States for a thread to expand. `None` is a state that breaks a law: its successors don't matter.
type Batch = Vec<Option<Printed>>;

/// A successor that a thread has found.
struct Child {
    step: u16,
    print: u64,
    /// The step uses up no fault and no loss.
    is_edge: bool,
    /// The fingerprint was new when the thread looked it up. The state is the next of
    /// [`Successors::new`].
    is_new: bool,
}

enum Fate {
    GoesOn,
    Rests,
    Breaks(Violation),
}

fn fate(state: &State) -> Fate {
    match invariants::always(&state.world) {
        Err(violation) => Fate::Breaks(violation),
        Ok(()) if System::is_at_rest(state) => Fate::Rests,
        Ok(()) => Fate::GoesOn,
    }
}

/// All successors of a state.
#[derive(Default)]
struct Successors {
    children: Vec<Child>,
    new: Vec<(Printed, Fate)>,
    reached: Reached,
}

impl<'a> Search<'a> {
    /// A search that has met the initial states.
    pub(super) fn new(system: &'a System, extra: ExtraFaults) -> Self {
        let (mut seen, mut met) = (Seen::new(), Met::default());
        for (nth, root) in (0..).zip(system.roots_with(extra)) {
            let root = Printed::root(root);
            let print = root.print();
            if seen.get(print).is_none() {
                let number = met.graph.root(nth);
                if seen.lacks_room(1) {
                    seen.grow();
                }
                seen.insert(print, number);
                let fate = fate(&root.state);
                met.meet(number, root, fate);
            }
        }
        Self { system, extra, seen: RwLock::new(seen), met }
    }

    /// Whether every state has been expanded.
    pub(super) fn is_done(&self) -> bool {
        self.met.expanded as usize == self.met.graph.len()
    }

    /// Memory for the table of states and for the graph, in octets, without the states that are
    /// still to be expanded.
    pub(super) fn octets(&self) -> usize {
        self.met.graph.octets() + self.seen.read().expect(NO_PANIC).octets()
    }

    /// Expands one state after the other, until none is left or `go_on`, called after each, returns
    /// false.
    pub(super) fn run(&mut self, threads: usize, mut go_on: impl FnMut(&Met) -> bool) {
        if threads > 1 {
            return self.on_threads(threads, &mut go_on);
        }
        let mut worker = Worker::new(self.system, &self.seen);
        while let Some(batch) = self.met.next_batch() {
            if !self.met.merge(worker.expand_all(batch), &self.seen, &mut go_on) {
                break;
            }
        }
    }

    fn on_threads(&mut self, threads: usize, go_on: &mut impl FnMut(&Met) -> bool) {
        let Self { system, seen, met, .. } = self;
        let (system, seen) = (*system, &*seen);
        let (give, take) = mpsc::channel();
        let (give_back, take_back) = mpsc::channel();
        let take = Mutex::new(take);
        thread::scope(|scope| {
            for _ in 0..threads {
                let (take, give_back) = (&take, give_back.clone());
                scope.spawn(move || work(Worker::new(system, seen), take, &give_back));
            }
            let (mut given, mut done) = (0, 0);
            let mut early = BTreeMap::new();
            'all: loop {
                while given - done < threads * AHEAD
                    && let Some(batch) = met.next_batch()
                {
                    give.send((given, batch)).expect(NO_PANIC);
                    given += 1;
                }
                if given == done {
                    break;
                }
                let (number, successors) = take_back.recv().expect(NO_PANIC);
                early.insert(number, successors.unwrap_or_else(|panic| resume_unwind(panic)));
                while let Some(successors) = early.remove(&done) {
                    done += 1;
                    if !met.merge(successors, seen, go_on) {
                        break 'all;
                    }
                }
            }
            // Without their channels the threads end.
            drop((give, take_back));
        });
    }

    /// The way from a root to a state, with the round numbers that the servers really give.
    pub(super) fn trace(&self, state: u32) -> (usize, Vec<Step>) {
        let (root, numbers) = self.met.graph.path(state);
        let plain = System {
            reductions: Reductions { rounds: false, ..self.system.reductions },
            ..*self.system
        };
        let mut at = self.system.roots_with(self.extra).swap_remove(root.into());
        let mut real = plain.roots_with(self.extra).swap_remove(root.into());
        let mut steps = Vec::with_capacity(numbers.len());
        for wanted in numbers {
            let mut nexts = Vec::new();
            self.system.steps(&at, |_, next| nexts.push(next));
            at = nexts.swap_remove(wanted.into());
            let is_wanted = |next: &State| self.system.tidied(next.clone()) == at;
            let mut found = None;
            plain.steps(&real, |step, next| {
                if found.is_none() && is_wanted(&next) {
                    found = Some((step, next));
                }
            });
            let (step, next) = found.expect("a step that was taken before");
            steps.push(step);
            real = next;
        }
        (root.into(), steps)
    }
}

const NO_PANIC: &str = "no thread has panicked";

impl Met {
    /// The depth of the last state that was expanded.
    pub(super) fn depth(&self) -> u32 {
        if self.expanded == 0 { 0 } else { self.graph.depth(self.expanded - 1) }
    }

    fn meet(&mut self, number: u32, state: Printed, fate: Fate) {
        let mut state = Some(state);
        match fate {
            Fate::GoesOn => {}
            Fate::Rests => self.graph.end(number),
            Fate::Breaks(violation) => {
                state = None;
                self.graph.end(number);
                if !self.broken.iter().any(|(_, other)| other.law == violation.law) {
                    self.broken.push((number, violation));
                }
            }
        }
        self.frontier.push_back(state);
    }

    fn next_batch(&mut self) -> Option<Batch> {
        let count = self.frontier.len().min(BATCH);
        (count > 0).then(|| self.frontier.drain(..count).collect())
    }

    /// Merges the successors of the next states. Returns whether to go on.
    fn merge(
        &mut self,
        all: Vec<Successors>,
        seen: &RwLock<Seen>,
        go_on: &mut impl FnMut(&Self) -> bool,
    ) -> bool {
        for successors in all {
            // Some may have been met since a thread called them new.
            let new = |seen: &Seen| {
                successors.children.iter().filter(|child| seen.get(child.print).is_none()).count()
            };
            let lacks_room = {
                let seen = seen.read().expect(NO_PANIC);
                seen.lacks_room(successors.new.len()) && seen.lacks_room(new(&seen))
            };
            if lacks_room {
                seen.write().expect(NO_PANIC).grow();
            }
            self.merge_one(successors, &seen.read().expect(NO_PANIC));
            if !go_on(self) {
                return false;
            }
        }
        true
    }

    fn merge_one(&mut self, Successors { children, new, reached }: Successors, seen: &Seen) {
        let of = self.expanded;
        self.expanded += 1;
        self.graph.expand_next();
        self.reached.add(reached);
        self.transitions += children.len() as u64;
        let mut new = new.into_iter();
        for Child { step, print, is_edge, is_new } in children {
            let new = if is_new { new.next() } else { None };
            let number = seen.get(print).unwrap_or_else(|| {
                let number = self.graph.child(of, step);
                seen.insert(print, number);
                let (state, fate) = new.expect("a state that no thread knew");
                self.meet(number, state, fate);
                number
            });
            if is_edge {
                self.graph.edge(number);
            }
        }
    }
}

/// The loop of a thread: expands batches until there are no more, or nobody wants the results.
fn work(
    mut worker: Worker<'_>,
    take: &Mutex<mpsc::Receiver<(usize, Batch)>>,
    give_back: &mpsc::Sender<(usize, thread::Result<Vec<Successors>>)>,
) {
    loop {
        let batch = take.lock().expect(NO_PANIC).recv();
        let Ok((number, batch)) = batch else { break };
        let found = catch_unwind(AssertUnwindSafe(|| worker.expand_all(batch)));
        if give_back.send((number, found)).is_err() {
            break;
        }
    }
}

/// Expands states, for one thread.
struct Worker<'a> {
    system: &'a System,
    seen: &'a RwLock<Seen>,
    shared: Shared,
    actions: Vec<Action>,
    /// Fingerprints of the new states in this batch.
    met: HashSet<u64>,
}

impl<'a> Worker<'a> {
    fn new(system: &'a System, seen: &'a RwLock<Seen>) -> Self {
        let (shared, actions, met) = (Shared::default(), Vec::new(), HashSet::new());
        Self { system, seen, shared, actions, met }
    }

    /// The successors of these states. The states are dropped here, in the thread, since that takes
    /// as long as making them.
    fn expand_all(&mut self, batch: Batch) -> Vec<Successors> {
        let seen = self.seen.read().expect(NO_PANIC);
        self.met.clear();
        let expand = |it: Option<Printed>| it.map(|it| self.expand(it, &seen)).unwrap_or_default();
        batch.into_iter().map(expand).collect()
    }

    fn expand(&mut self, mut it: Printed, seen: &Seen) -> Successors {
        let Self { system, shared, actions, met, .. } = self;
        // Its successors then share servers and jobs with this thread's earlier states.
        shared.share(&mut it);
        let mut successors = Successors::default();
        let state = &it.state;
        let mut number = 0;
        system.steps_by(state, actions, |Step { within, action, then, .. }, next| {
            for action in [within, Some(action), then].into_iter().flatten() {
                successors.reached.note(&action, &state.world);
            }
            let is_edge = (next.faults, next.losses) == (state.faults, state.losses);
            let mut next = it.next(next);
            let print = next.print();
            let is_new = seen.get(print).is_none() && met.insert(print);
            if is_new {
                let fate = fate(&next.state);
                shared.share(&mut next);
                successors.new.push((next, fate));
            }
            successors.children.push(Child { step: number, print, is_edge, is_new });
            number += 1;
        });
        successors
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::{self, HardenedSettings};
    use crate::systems::{Rules, SharedQueueSettings, wrap_as_registered};
    use crate::verify::check::timeless;

    /// The number of states doesn't depend on who has written a protocol.
    #[test]
    fn a_protocol_that_overrides_every_method_has_the_same_states() {
        let shipped = timeless(Rules::SharedQueue(SharedQueueSettings::default()));
        let [known, own] = [shipped, wrap_as_registered(shipped)].map(|rules| {
            let (servers, faxes, services, room, faults, losses) = (1, 1, false, 2, 1, 0);
            let reductions = Reductions::ALL;
            let system =
                System { rules, servers, faxes, services, room, faults, losses, reductions };
            let mut search = Search::new(&system, ExtraFaults::default());
            search.run(1, |_| true);
            (search.met.graph.len(), search.met.transitions, search.met.broken.len())
        });
        assert!(known.0 > 100, "there is something to compare");
        assert_eq!(own, known);
    }

    /// Despite all reductions, each state can be reached step by step with the real round numbers. That fails if a server compares
    /// its own rounds with a peer's, as owners and mirrors are the most likely to.
    #[test]
    fn every_state_can_be_traced() {
        for (copies, faults, losses, stride) in [(1, 1, 2, 23), (2, 2, 0, 101)] {
            let settings = HardenedSettings { copies, ..HardenedSettings::default() };
            let rules = timeless(protocol::Rules::Hardened(settings).into());
            let (reductions, services, room, servers, faxes) = (Reductions::ALL, false, 2, 2, 1);
            let system =
                System { rules, servers, faxes, services, room, faults, losses, reductions };
            let mut search = Search::new(&system, ExtraFaults::default());
            search.run(1, |_| true);
            for state in (0..search.met.graph.len() as u32).step_by(stride) {
                let (_, steps) = search.trace(state);
                assert_eq!(steps.len() as u32, search.met.graph.depth(state));
            }
        }
    }
}
