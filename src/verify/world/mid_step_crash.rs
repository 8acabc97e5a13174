//! Crashes in the middle of a step, which is a server's handling of one input. The server's journal
//! (its write-ahead log) has recorded the input, and some of the resulting outputs have been
//! executed. The remaining outputs are lost, except for those that are [already
//! durable](Output::durable_effect).

use smallvec::SmallVec;

use super::{Action, CrashPoint, RunState, World};
use crate::base::ids::{JobId, ServerId};
use crate::node::station::Event;
use crate::protocol::{CallResult, Message, Output};

impl Action {
    /// Parses an [`Action::StopWithin`].
    pub(in crate::verify) fn parse_stop_within(text: &str) -> Option<Self> {
        let (server, point) = text.strip_prefix("stop s")?.split_once(" before ")?;
        let point = match point.strip_prefix("output ") {
            Some(number) => CrashPoint::Output(number.parse().ok().filter(|&number| number > 0)?),
            None => (point == "input").then_some(CrashPoint::Input)?,
        };
        Some(Self::StopWithin(ServerId(server.parse().ok()?), point))
    }
}

impl World {
    pub(in crate::verify) const fn enable_mid_step_crashes(&mut self) {
        self.allows_mid_step_crashes = true;
    }

    pub(in crate::verify) const fn allows_mid_step_crashes(&self) -> bool {
        self.allows_mid_step_crashes
    }

    /// Returns whether `server` can crash during the next action. A server that is down qualifies,
    /// because that action may restart it.
    pub(super) fn can_crash_mid_step(&self, server: ServerId) -> bool {
        let may_crash = self.budget.stops > 0 && self.pending_crash.is_none();
        may_crash && self.host(server).state != RunState::Gone
    }

    /// Crashes `server` if it is due to crash before journaling a received document. Returns
    /// whether it crashed.
    pub(super) fn crash_if_due_before_input(&mut self, server: ServerId) -> bool {
        let is_due = self.pending_crash == Some((server, CrashPoint::Input));
        if is_due {
            self.trigger_pending_crash();
        }
        is_due
    }

    /// If `server` is due to crash during this step, reduces `outputs` to those that take effect
    /// and returns true.
    pub(super) fn truncate_outputs_for_crash(
        &mut self,
        server: ServerId,
        outputs: &mut SmallVec<Output, 8>,
    ) -> bool {
        let Some((crashing, CrashPoint::Output(number))) = &mut self.pending_crash else {
            return false;
        };
        let outputs_before_crash = *number as usize - 1;
        if *crashing != server {
            return false;
        }
        let accepted_jobs: SmallVec<JobId, 2> =
            outputs.iter().filter_map(Output::accepted_job).collect();
        // A step is known to have completed only once the journal records the next one. A server
        // that crashes right after accepting a job therefore cannot tell whether the acceptance was
        // executed. Such a step has an extra crash point after its last output.
        if outputs.len() + usize::from(!accepted_jobs.is_empty()) <= outputs_before_crash {
            // The crash point lies in a later step, so subtract this step's outputs from its
            // number.
            *number -= outputs.len() as u32;
            return false;
        }
        for job in accepted_jobs {
            self.dispatch_event(server, Event::AcceptInterrupted(job));
        }
        let unexecuted: SmallVec<Output, 8> = outputs.drain(outputs_before_crash..).collect();
        for output in unexecuted {
            self.on_output_journaled(server, &output);
            outputs.extend(output.durable_effect());
        }
        true
    }

    /// Updates the job ledger as soon as `output` is journaled, whether or not it is executed: an
    /// output that reports a failure marks the job as abandoned.
    pub(super) fn on_output_journaled(&mut self, server: ServerId, output: &Output) {
        if let Output::Send { message: Message::Result { job, result, .. }, .. } = *output
            && result != CallResult::Sent
        {
            self.job_mut(job).given_up = true;
        }
        if let Output::Dial { job, .. } = *output {
            self.record_dial(job, server);
        }
    }

    /// Crashes the server that was due to crash during this action. Returns whether there was one.
    pub(super) fn trigger_pending_crash(&mut self) -> bool {
        let Some((server, _)) = self.pending_crash.take() else { return false };
        if self.host(server).is_up() {
            self.crash(server, RunState::Down);
        }
        true
    }

    pub(in crate::verify) const fn cancel_pending_crash(&mut self) {
        self.pending_crash = None;
    }
}
