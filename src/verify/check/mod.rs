//! An explicit-state model checker. It explores every behaviour of a small system: all
//! interleavings of message deliveries, timers, faults and message losses, and all random choices.
//! The search is breadth first, so it finds the shortest counterexample to each invariant.
//!
//! `system` defines the transitions, `space` bounds them, `starts` lists the initial states,
//! `search` explores them, `visited` and `graph` store the
//! states, and `coverage` records which kinds of messages, timers and faults occurred. A search ends
//! early at its `size_limit`, for which `memory` estimates its size.

mod coverage;
mod graph;
mod memory;
mod search;
mod size_limit;
mod space;
mod starts;
pub(crate) mod system;
#[cfg(test)]
mod tests;
mod visited;
pub(crate) mod within_steps;

use std::fmt;
use std::num::NonZeroUsize;

pub(crate) use coverage::ActionCoverage;
use search::Search;
pub(crate) use size_limit::SizeLimit;
pub(crate) use space::SearchSpace;
pub(crate) use system::{ExtraFaults, Step, timeless};
pub use system::{Reductions, System};

use super::invariants::{EVERY_JOB_COMPLETES, Violation};
use super::log::{self, LogStart};
use super::own_marks::OwnMarks;
use super::plurals::format_job_ids;
use super::replay::{Replayer, ViolationPoint};
pub(crate) use super::world::TimerOrder;
use super::world::{Action, Setting};
use crate::base::ids::JobId;
use crate::base::ordering::StableSort as _;

/// Resource limits for a search.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The maximum number of states.
    pub states: u32,
    /// The number of threads. It affects only the running time, not the result.
    pub threads: NonZeroUsize,
}

/// The result of a search.
#[derive(Clone, Debug)]
pub struct Report {
    /// Whether the whole state space was explored. If false, the search was stopped early.
    pub is_exhausted: bool,
    /// The number of states discovered.
    pub states: u32,
    /// The number of transitions explored.
    #[doc(hidden)]
    pub transitions: u64,
    /// The depth of the last state whose successors were explored.
    #[doc(hidden)]
    pub depth: u32,
    /// For each depth from 0, the number of states at that depth or less.
    pub(crate) by_depth: Vec<u32>,
    /// Memory used by the visited-state table and the graph, in bytes.
    #[doc(hidden)]
    pub bytes: usize,
    /// Coverage: the kinds of messages, timers and faults that occurred.
    #[doc(hidden)]
    pub reached: ActionCoverage,
    /// Counterexamples: the shortest one for each violated invariant, sorted by length.
    pub broken: Vec<CounterexampleTrace>,
}

/// The shortest trace that violates an invariant.
#[derive(Clone, Debug)]
pub struct CounterexampleTrace {
    /// The configuration of the initial state.
    #[doc(hidden)]
    pub setting: Setting,
    /// The steps that lead to the violation.
    #[doc(hidden)]
    pub steps: Vec<Step>,
    /// The violated invariant and a description of the violation.
    #[doc(hidden)]
    pub violation: Violation,
    /// The number of states discovered when the violation was found.
    pub(crate) states: u32,
}

impl CounterexampleTrace {
    /// Formats the counterexample as a log that can be replayed. Replaying it violates the same
    /// invariant, provided that the search used all [`Reductions`].
    pub fn log(&self) -> String {
        let text = log::format_log(&self.start(), self.steps.iter().flat_map(Step::actions));
        text + &log::format_violation_comment(&self.violation)
    }

    /// Returns whether an untimed counterexample of a custom protocol fires a timer before one that is due earlier.
    pub(crate) fn breaks_order_of_timers(&self) -> bool {
        self.setting.policy.is_custom()
            && self.steps.iter().all(|step| step.action != Action::StartClock)
            && !Replayer::new(&self.start())
                .can_follow_with_clock(self.steps.iter().flat_map(Step::actions))
    }

    fn start(&self) -> LogStart {
        LogStart { setting: self.setting.clone(), tidied: true }
    }

    /// Returns what a replay finds unfinished once all faults are repaired. The search itself knows
    /// only that no final state can be reached, not whether a job is stuck or something is left over.
    fn violation_at_rest(&self) -> Option<Violation> {
        let mut replayer = Replayer::new(&self.start());
        for action in self.steps.iter().flat_map(Step::actions) {
            replayer.take(&action, &mut ());
        }
        match replayer.run_to_quiescence(&mut Vec::new(), &mut ()) {
            Err((ViolationPoint::Rest, violation)) => Some(violation),
            _ => None,
        }
    }
}

impl fmt::Display for CounterexampleTrace {
    /// Formats the jobs, the actions (one per line) and the violation.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, job) in (1..).zip(&self.setting.jobs) {
            writeln!(f, "job {number}: {job}")?;
        }
        for step in &self.steps {
            for line in step.to_string().lines() {
                writeln!(f, "  {line}")?;
            }
        }
        write!(f, "{}", self.violation)
    }
}

/// The progress of a running search.
#[derive(Clone, Copy, Debug)]
pub struct Progress {
    /// The number of states discovered.
    pub states: u32,
    /// The number of transitions explored.
    pub transitions: u64,
    /// The depth of the last state whose successors were explored.
    pub depth: u32,
    /// The number of violated invariants found so far.
    pub broken: usize,
}

/// The number of expanded states between [`Progress`] reports. A new violation triggers an extra
/// report.
const PROGRESS_INTERVAL: u32 = 64;

/// Explores the state space of `system` until every state has been explored, the state limit is
/// reached or `should_continue` returns false.
pub fn check(
    system: &System,
    limits: &Limits,
    mut should_continue: impl FnMut(Progress) -> bool,
) -> Report {
    check_with(system, ExtraFaults::default(), limits, &mut should_continue)
}

/// Like [`check`], with the additional kinds of faults enabled in `extra`.
pub(crate) fn check_with(
    system: &System,
    extra: ExtraFaults,
    limits: &Limits,
    should_continue: &mut dyn FnMut(Progress) -> bool,
) -> Report {
    let space = SearchSpace::new(*system, extra, TimerOrder::Any);
    explore(&space, SizeLimit::of_states(limits.states), limits.threads, should_continue).0
}

/// Like [`check`], and returns the marks that a custom protocol has reached.
pub(crate) fn explore(
    space: &SearchSpace,
    limit: SizeLimit,
    threads: NonZeroUsize,
    should_continue: &mut dyn FnMut(Progress) -> bool,
) -> (Report, OwnMarks) {
    let extent = Extent { until_violation: limit, afterwards: limit };
    if !space.uses_symmetry() {
        return search(space, extent, threads, should_continue);
    }
    let mut until_violation =
        |progress: Progress| progress.broken == 0 && should_continue(progress);
    let (report, marks) = search(space, extent, threads, &mut until_violation);
    if report.broken.is_empty() {
        return (report, marks);
    }
    // Symmetry reduction swaps server IDs, but a counterexample must use the real ones. So repeat
    // the search without that reduction. This search may visit twice as many states, so double the
    // limit. The further memory is only for finding that violation again.
    let reductions = Reductions { exchange: false, ..space.system.reductions };
    let extent = Extent {
        until_violation: limit.doubled(),
        afterwards: SizeLimit { bytes: limit.bytes, ..limit.doubled() },
    };
    search(&space.with_reductions(reductions), extent, threads, should_continue)
}

/// The limits of one search, before and after its first violation.
#[derive(Clone, Copy)]
struct Extent {
    until_violation: SizeLimit,
    afterwards: SizeLimit,
}

fn search(
    space: &SearchSpace,
    extent: Extent,
    threads: NonZeroUsize,
    should_continue: &mut dyn FnMut(Progress) -> bool,
) -> (Report, OwnMarks) {
    let mut search = Search::new(space, extent.until_violation);
    let mut violation_count = 0;
    search.run(threads.get(), |explored| {
        let states = explored.graph.len() as u32;
        let should_report = explored.expanded % PROGRESS_INTERVAL == 0
            || explored.violations.len() > violation_count;
        violation_count = explored.violations.len();
        let progress = || {
            let transitions = explored.transitions;
            let depth = explored.depth();
            Progress { states, transitions, depth, broken: violation_count }
        };
        let limit = if violation_count == 0 { extent.until_violation } else { extent.afterwards };
        explored.may_grow(limit) && (!should_report || should_continue(progress()))
    });
    let is_exhausted = search.is_done();
    // Check liveness, which needs the complete graph.
    if is_exhausted && let Some(state) = search.explored.graph.first_stuck_state() {
        let jobs = format_job_ids((1..=space.system.faxes).map(JobId), "or");
        let description =
            format!("from this state on, {jobs} never finishes or is never cleaned up");
        search
            .explored
            .violations
            .push((state, Violation { invariant: EVERY_JOB_COMPLETES, what: description }));
    }
    let build_trace = |&(state, ref violation): &(u32, Violation)| {
        let (start, mut steps) = search.trace(state);
        if space.is_timed() {
            steps.insert(
                0,
                Step { crash: None, action: Action::StartClock, then: None, choices: Vec::new() },
            );
        }
        if !start.choices.is_empty() {
            let choices = start.choices.clone();
            steps.insert(0, Step { crash: None, action: Action::FirstStart, then: None, choices });
        }
        // A violation of `EVERY_JOB_COMPLETES` is found only after the whole search. Any other is
        // found when its state is discovered.
        let states = if violation.invariant == EVERY_JOB_COMPLETES {
            search.explored.graph.len() as u32
        } else {
            state + 1
        };
        let setting = space.settings[start.setting].clone();
        let mut trace =
            CounterexampleTrace { setting, steps, violation: violation.clone(), states };
        if violation.invariant == EVERY_JOB_COMPLETES
            && let Some(cause) = trace.violation_at_rest()
        {
            trace.violation = cause;
        }
        trace
    };
    let mut counterexamples: Vec<CounterexampleTrace> =
        search.explored.violations.iter().map(build_trace).collect();
    counterexamples.stable_sort_by_key(|counterexample| counterexample.steps.len());
    let report = Report {
        is_exhausted,
        states: search.explored.graph.len() as u32,
        transitions: search.explored.transitions,
        depth: search.explored.depth(),
        by_depth: search.explored.graph.cumulative_depth_counts(),
        bytes: search.memory_usage(),
        reached: search.explored.coverage,
        broken: counterexamples,
    };
    (report, search.explored.own_marks)
}
