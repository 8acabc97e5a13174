//! Model checker: explores everything that can happen in a small system, with all orders of
//! deliveries, timers, faults and losses, and all random choices. It searches breadth first, and so
//! finds the shortest way to break a law.
//!
//! `system` says what can happen next, `search` explores it, `seen` and `graph` hold the states,
//! `fingerprint` tells them apart, and `reached` lists the kinds of messages, timers and faults
//! that occurred.

mod fingerprint;
mod graph;
mod reached;
mod search;
mod seen;
mod system;

use std::fmt;
use std::num::NonZeroUsize;

pub use reached::Reached;
use search::Search;
pub use system::{ExtraFaults, Reductions, State, Step, System, timeless};

use super::invariants::{COMES_TO_AN_END, Violation};
use super::log::{self, Start};
use super::world::Setting;
use crate::ordering::StableSort as _;

/// How far a search may go.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The largest number of states.
    pub states: u32,
    /// The number of threads. It changes nothing but the time.
    pub threads: NonZeroUsize,
}

/// What a search has found.
#[derive(Clone, Debug)]
pub struct Report {
    /// Every state has been expanded. Otherwise the search was stopped.
    pub is_exhausted: bool,
    /// States that were met.
    pub states: u32,
    /// Steps from one to another.
    pub transitions: u64,
    /// The depth of the last state that was expanded.
    pub depth: u32,
    /// How many states are at most 0, 1, 2 and more steps deep.
    pub by_depth: Vec<u32>,
    /// Memory for the table of states and for the graph, in octets.
    pub octets: usize,
    /// The kinds of messages, timers and faults that occurred.
    pub reached: Reached,
    /// The shortest way to break each law that can be broken, shortest first.
    pub broken: Vec<Broken>,
}

/// The shortest way to break a law.
#[derive(Clone, Debug)]
pub struct Broken {
    /// Where it begins.
    pub setting: Setting,
    /// What happens.
    pub steps: Vec<Step>,
    /// The law, and what is wrong.
    pub violation: Violation,
    /// States that had been met when it was found.
    pub states: u32,
}

impl Broken {
    /// The log of this breach. Replayed, it breaks the same law, if the search had all
    /// [`Reductions`].
    pub fn log(&self) -> String {
        let start = Start { setting: self.setting.clone(), tidied: true };
        let text = log::text(&start, self.steps.iter().flat_map(Step::taken));
        text + &log::law(&self.violation)
    }
}

impl fmt::Display for Broken {
    /// The log, one action a line, and the law that does not hold after it.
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

/// How far a search is.
#[derive(Clone, Copy, Debug)]
pub struct Progress {
    /// States that were met.
    pub states: u32,
    /// Steps between them.
    pub transitions: u64,
    /// The depth of the last state that was expanded.
    pub depth: u32,
    /// Laws that are broken.
    pub broken: usize,
}

/// [`Progress`] is reported after every so many states, and whenever one more law is broken.
const TOLD: u32 = 512;

/// Explores everything that can happen in `system`, until a limit is reached or `go_on` returns
/// false.
pub fn check(system: &System, limits: &Limits, mut go_on: impl FnMut(Progress) -> bool) -> Report {
    check_with(system, ExtraFaults::default(), limits, &mut go_on)
}

/// As [`check`], and servers also stop within steps: before any of their outputs.
pub fn check_within_steps(
    system: &System,
    limits: &Limits,
    mut go_on: impl FnMut(Progress) -> bool,
) -> Report {
    check_with(system, ExtraFaults { stops_within_steps: true, pauses: false }, limits, &mut go_on)
}

/// As [`check`], with more kinds of faults.
pub fn check_with(
    system: &System,
    extra: ExtraFaults,
    limits: &Limits,
    go_on: &mut dyn FnMut(Progress) -> bool,
) -> Report {
    if !system.exchanges_servers(extra) {
        return search(system, extra, limits, go_on);
    }
    let mut until_broken = |progress: Progress| progress.broken == 0 && go_on(progress);
    let report = search(system, extra, limits, &mut until_broken);
    if report.broken.is_empty() {
        return report;
    }
    // A breach is reported with the real names of the servers. So the search runs again without
    // exchanging servers, and may meet twice as many states.
    let reductions = Reductions { exchange: false, ..system.reductions };
    let limits = Limits { states: limits.states.saturating_mul(2), ..*limits };
    search(&System { reductions, ..*system }, extra, &limits, go_on)
}

fn search(
    system: &System,
    extra: ExtraFaults,
    limits: &Limits,
    go_on: &mut dyn FnMut(Progress) -> bool,
) -> Report {
    let mut search = Search::new(system, extra);
    let mut broken = 0;
    search.run(limits.threads.get(), |met| {
        let states = met.graph.len() as u32;
        let is_told = met.expanded % TOLD == 0 || met.broken.len() > broken;
        broken = met.broken.len();
        let progress = || {
            let (transitions, depth) = (met.transitions, met.depth());
            Progress { states, transitions, depth, broken }
        };
        states < limits.states && (!is_told || go_on(progress()))
    });
    let is_exhausted = search.is_done();
    if is_exhausted && let Some(state) = search.met.graph.first_without_end() {
        let what = "from this state on, a job never finishes or is never cleaned up".to_owned();
        search.met.broken.push((state, Violation { law: COMES_TO_AN_END, what }));
    }
    let settings = system.settings();
    let tell = |&(state, ref violation): &(u32, Violation)| {
        let (root, steps) = search.trace(state);
        let states = if violation.law == COMES_TO_AN_END {
            search.met.graph.len() as u32
        } else {
            state + 1
        };
        Broken { setting: settings[root].clone(), steps, violation: violation.clone(), states }
    };
    let mut broken: Vec<Broken> = search.met.broken.iter().map(tell).collect();
    broken.stable_sort_by_key(|broken| broken.steps.len());
    Report {
        is_exhausted,
        states: search.met.graph.len() as u32,
        transitions: search.met.transitions,
        depth: search.met.depth(),
        by_depth: search.met.graph.by_depth(),
        octets: search.octets(),
        reached: search.met.reached,
        broken,
    }
}
