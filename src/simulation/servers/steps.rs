//! Executes the steps that an observer follows, or that a crash may interrupt.

use crate::base::ids::ServerId;
use crate::models::network::facsimile::Coding;
use crate::node::station;
use crate::node::systems::DispatcherAction;
use crate::protocol::Input;
use crate::simulation::faults::MidStepCrash;
use crate::simulation::observer::Step;
use crate::simulation::{Core, FollowUp};

impl Core<'_, '_> {
    /// Executes the actions from index `first` upwards, in a step that an observer follows or that
    /// a crash may interrupt.
    #[inline(never)]
    pub(crate) fn execute_watched_step(&mut self, server: ServerId, input: &Input, first: usize) {
        let mut actions = self.step_state.actions.split_off(first);
        self.execute_step(server, input, &mut actions);
    }

    /// Executes the actions of a step, up to a crash point if there is one.
    ///
    /// A step interrupted by a crash is already in the server's journal, the durable log that it
    /// replays on restart. The replay would complete the step's remaining disk operations, so
    /// they are executed here despite the crash. All other remaining actions are lost.
    fn execute_step(
        &mut self,
        server: ServerId,
        input: &Input,
        actions: &mut Vec<DispatcherAction>,
    ) {
        let crash = self.faults.find_crash(server, actions);
        if let Some(choices) = self.step_state.take_choices() {
            let executed_count = crash.map_or(actions.len(), |crash| crash.executed);
            self.emit_step(server, input, &choices, actions, executed_count);
        }
        let Some(MidStepCrash { executed, fault }) = crash else {
            return self.execute_actions(actions);
        };
        // Once the remaining actions are dropped, the journal may hold the only reference to a job.
        self.pin_journal_jobs(server);
        let accepted_jobs = actions.iter().filter_map(|action| match action {
            DispatcherAction::At(_, output) => output.accepted_job(),
            DispatcherAction::Move { .. } => None,
        });
        for job in accepted_jobs {
            self.dispatch_event(server, station::Event::AcceptInterrupted(job));
        }
        for (position, action) in actions.drain(..).enumerate() {
            match action {
                DispatcherAction::At(server, output) if position < executed => {
                    self.execute_output(server, output);
                }
                DispatcherAction::At(server, output) => {
                    if let Some(output) = output.durable_effect() {
                        self.execute_output(server, output);
                    }
                }
                DispatcherAction::Move { .. } => {}
            }
        }

        self.context.follow_ups.push_front(FollowUp::Crash(fault));
    }

    /// Reports a step to the observer. `choices` are the node's random choices. `executed` is the
    /// number of actions that precede a crash, or the total number if there is no crash.
    fn emit_step(
        &mut self,
        server: ServerId,
        input: &Input,
        choices: &[u32],
        actions: &[DispatcherAction],
        executed: usize,
    ) {
        let job =
            input.job().filter(|&job| self.faxes.is_alive(job)).map(|job| self.faxes.get(job));
        let document_and_page_types =
            job.map_or((0, &[][..]), |job| (job.document, &job.pages[..]));
        let call = job.and_then(|job| job.call).map(|call| &self.telephony[call]);
        let (page_index, coding) =
            call.map_or((0, Coding::Mh), |call| (call.pages_confirmed, call.encoding));
        let step = Step {
            server,
            input,
            drawn: choices,
            acts: actions,
            done: executed,
            kinds: document_and_page_types,
            page: page_index,
            coding,
        };
        self.observer.step(self.context.now, &step);
    }
}
