//! Crashes in the middle of a step.
//!
//! In one step, a server's node handles one input and outputs a list of actions. A fault can crash the
//! server just before a given output, counted from the start of the run.

use std::collections::BTreeSet;

use crate::node::systems::DispatcherAction;
use crate::simulation::observer::is_crash_point;

/// The scheduled crashes of one server.
#[derive(Default)]
pub(super) struct CrashPoints {
    /// The number of outputs that the server has executed, excluding those related to heartbeats.
    outputs_done: u64,
    /// Pairs of a one-based output number and the index of the fault that crashes the server before
    /// that output.
    pending: BTreeSet<(u32, u32)>,
}

/// A crash that interrupts a step.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MidStepCrash {
    /// The number of the step's actions that precede the crash.
    pub(crate) executed: usize,
    pub(crate) fault: u32,
}

impl CrashPoints {
    pub(super) fn add(&mut self, fault: u32, output_numbers: &[u32]) {
        self.pending.extend(output_numbers.iter().map(|&number| (number, fault)));
    }

    pub(super) fn awaits(&self, fault: u32) -> bool {
        self.pending.iter().any(|&(_, pending)| pending == fault)
    }

    /// Adds the `actions` of a step to the count of outputs, up to a crash point among them.
    pub(super) fn find_crash(&mut self, actions: &[DispatcherAction]) -> Option<MidStepCrash> {
        for (executed, action) in actions.iter().enumerate() {
            if !is_crash_point(action) {
                continue;
            }
            if let Some(&(number, fault)) = self.pending.first()
                && u64::from(number) <= self.outputs_done + 1
            {
                self.pending.pop_first();
                return Some(MidStepCrash { executed, fault });
            }
            self.outputs_done += 1;
        }
        None
    }
}
