//! Dispatches events to stations, and implements the environment that a station sees. A station is
//! a server's protocol node plus its resources.

use super::host::Host;
use super::loop_guard::{ChainGuard, LoopGuard};
use super::renderer::Renderer;
use crate::base::engine::{EventKey, RandomStream, RandomStreams};
use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span, Time};
use crate::models::network::pstn::TrunkGroup;
use crate::node::station::{
    DiagnosisRequest, DocumentInfo, Environment, Event, JobAddresses, StationEffect,
    find_wrong_address,
};
use crate::node::systems::{Policy, crash, step_log};
use crate::protocol::{
    Assumptions, DiagnosisReason, DispatcherAction, Input, Outbox, Output, Part, Timer,
};
use crate::record::events::{Annotation, CallFact};
use crate::scenario::{Scenario, ServerBehaviour};
use crate::simulation::faxes::Faxes;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::faxes::references::JobRef;
use crate::simulation::lans::messages::CONTROL_MESSAGE_SIZE;
use crate::simulation::telephony::Telephony;
use crate::simulation::telephony::channel_waits::{DialPreparations, TurnaroundAdmission};
use crate::simulation::telephony::schedules::next_window_opening;
use crate::simulation::{Context, Core};

/// Output buffers and random streams for stepping the stations.
pub(crate) struct StepState {
    /// For each host (a server or the shared queue), the stream from which its node's random
    /// choices are drawn.
    choice_streams: Vec<RandomStream>,
    /// The random choices of the last step, or `None` if the observer does not follow steps.
    recorded_choices: Option<Vec<u32>>,
    /// Whether the protocol is a custom one, whose steps are guarded and logged.
    is_custom: bool,
    loop_guard: LoopGuard,
    /// Only if a checker can report the loop.
    chain_guard: Option<ChainGuard>,
    /// The longest delay for which a custom protocol has set a timer of its own.
    pub(in crate::simulation) longest_own_timer: Span,
    /// The actions being executed. Like `effects`, they form a stack.
    pub(super) actions: Vec<DispatcherAction>,
    /// The effects being applied. They form a stack, because applying one effect can trigger a
    /// nested event. The effects of that event are applied before the remaining effects of the
    /// outer one.
    pub(super) effects: Vec<StationEffect<EventKey>>,
}

impl StepState {
    /// Returns whether a node must be offered idle lines even if nothing waits for one. A custom node may then ask its
    /// peers for work, and saved journals have these steps.
    pub(crate) const fn needs_every_line_offer(&self) -> bool {
        self.is_custom || self.recorded_choices.is_some()
    }

    pub(crate) fn new(
        scenario: &Scenario,
        policy: &Policy,
        streams: &RandomStreams,
        record_choices: bool,
    ) -> Self {
        let choice_stream = |name: &str| streams.stream(&format!("choices {name}"));
        let choice_streams =
            scenario.hosts().iter().map(|spec| choice_stream(&spec.name)).collect();
        let (actions, effects) = Default::default();
        Self {
            choice_streams,
            recorded_choices: record_choices.then(Vec::new),
            is_custom: policy.is_custom(),
            loop_guard: LoopGuard::default(),
            chain_guard: crash::is_caught().then(ChainGuard::default),
            longest_own_timer: Span::ZERO,
            actions,
            effects,
        }
    }

    /// Takes the random choices of the last step, if they are recorded.
    pub(crate) fn take_choices(&mut self) -> Option<Vec<u32>> {
        self.recorded_choices.as_mut().map(std::mem::take)
    }

    fn choose(&mut self, server: ServerId, n: u32) -> u32 {
        let choice = self.choice_streams[server.index()].below(n);
        if let Some(recorded) = &mut self.recorded_choices {
            recorded.push(choice);
        }
        choice
    }

    /// Returns the random streams that have been used.
    pub(crate) fn used_streams(&self) -> impl Iterator<Item = &RandomStream> {
        self.choice_streams.iter().filter(|stream| stream.has_drawn())
    }
}

impl Core<'_, '_> {
    /// Passes `event` to the station of `server` and applies the resulting effects.
    #[expect(
        clippy::inline_always,
        reason = "callers pass a known variant, so inlining leaves a single match arm"
    )]
    #[inline(always)]
    pub(crate) fn dispatch_event(&mut self, server: ServerId, event: Event<'_, EventKey>) {
        self.servers.bring_node_to(server);
        let shared_store_space =
            self.context.shared_store_of(server).map(|store| self.servers.disk(store).free());
        let Self { context, servers, step_state, faxes, telephony, .. } = self;
        let Host { station, lines, renderer, config, dial_preparations, .. } = &mut servers[server];
        let Context { scenario, assumptions, now, .. } = context;
        let first_effect = step_state.effects.len();
        let now = *now;
        let mut environment = SimEnvironment {
            server,
            now,
            scenario,
            assumptions,
            faxes,
            telephony,
            lines,
            behaviour: config.behaviour(),
            dial_preparations,
            renderer,
            shared_store_space,
            step_state,
        };
        station.handle_event(event, &mut environment);
        if self.step_state.effects.len() > first_effect {
            self.apply_effects(server, first_effect);
        }
    }

    /// Passes `input` to the node of `server` and executes the resulting actions.
    pub(crate) fn step_node(&mut self, server: ServerId, input: Input) {
        self.step_node_with(server, &input);
    }

    /// Like [`Self::step_node`], without copying the input.
    #[inline(always)]
    pub(crate) fn step_node_with(&mut self, server: ServerId, input: &Input) {
        let host = &self.servers[server];
        if host.is_responsive()
            && !host.config.reorders_dials()
            && self.servers.dispatcher().is_none()
        {
            self.run_step(server, input);
        } else {
            self.prepare_and_run_step(server, *input);
        }
    }

    /// Steps a node that may be paused or down, reorder its dials, or be a dispatcher.
    #[inline(never)]
    fn prepare_and_run_step(&mut self, server: ServerId, input: Input) {
        if self.servers[server].lifecycle.is_paused() && self.defer_input_if_paused(server, input) {
            return;
        }
        if self.servers.is_node_up(server) {
            let reorders_dials = self.servers[server].config.reorders_dials();
            let input = if reorders_dials { self.direct_line_offer(server, input) } else { input };
            self.servers.bring_node_to(server);
            // A disk failure is not deferred, and must not overtake the news that a peer has a document.
            while input == Input::DiskFailed
                && let Some((arrival, _job)) =
                    self.servers[server].lifecycle.take_deferred_arrival()
            {
                self.run_step(server, &arrival);
            }
            self.run_step(server, &input);
        }
    }

    /// Steps the node that the station of `server` holds, and executes its actions.
    fn run_step(&mut self, server: ServerId, input: &Input) {
        let diagnosed_job = match input {
            Input::Diagnosed { subject: DiagnosisReason::Job(job), .. } => Some(*job),
            _ => None,
        };
        let first_action = self.step_state.actions.len();
        if self.step_state.is_custom {
            self.step_custom_node(server, input);
        } else {
            let mut outbox = StepOutbox { server, step_state: &mut self.step_state };
            self.servers[server].station.node_mut().step_for(server, *input, &mut outbox);
        }
        if self.step_state.recorded_choices.is_some() || self.faults.has_crash_points() {
            self.execute_watched_step(server, input, first_action);
        } else {
            for index in first_action..self.step_state.actions.len() {
                match self.step_state.actions[index] {
                    DispatcherAction::At(server, output) => self.route_output(server, &output),
                    DispatcherAction::Move { job, from } => self.move_document(job, from),
                }
            }
            self.step_state.actions.truncate(first_action);
        }
        let waiting = self.servers.node(server).waiting_for_line();
        let host = &mut self.servers[server];
        if let Some(waiting) = waiting {
            host.waiting_for_line.set(self.context.now, waiting as u64);
        }
        let needs_turnarounds = waiting != Some(0)
            && host.config.behaviour().turnaround.before_dial.duration > Span::ZERO;
        if host.config.reorders_dials() {
            self.index_job_of(server, input);
        }
        if self.context.assumptions.has_queue {
            self.prepare_dials_for_queue(server, input);
        } else if needs_turnarounds {
            self.start_advance_turnarounds(server);
        }
        if waiting != Some(0) {
            self.telephony.claim_line(server);
            if self.telephony.may_leave_line_idle(input, &self.servers) {
                self.review_lines_for_next_fax(server);
            }
        }
        // The node has checked its resources for this job. If a page is still unconfirmed, the
        // node is withholding the confirmation.
        if let Some(job) = diagnosed_job {
            self.report_if_page_held(server, job);
        }
    }

    /// Steps a node that may loop, or emit wrong addresses.
    #[inline(never)]
    fn step_custom_node(&mut self, server: ServerId, input: &Input) {
        let now = self.context.now;
        let first_action = self.step_state.actions.len();
        let parts = self.context.scenario.servers.iter().map(|spec| 1 + u64::from(spec.lines));
        self.step_state
            .loop_guard
            .count_step(now, || parts.sum::<u64>() + self.faxes.alive_count());
        step_log::set_time(Some(now));
        step_log::begin_step(server, input);
        let mut outbox = StepOutbox { server, step_state: &mut self.step_state };
        self.servers[server].station.node_mut().step_for(server, *input, &mut outbox);
        let outputs = self.step_state.actions[first_action..].iter().filter_map(output_of);
        step_log::end_step(self.servers.node(server), outputs);
        self.check_addresses(first_action);
        let StepState { actions, longest_own_timer, chain_guard, .. } = &mut self.step_state;
        if let Some(guard) = chain_guard {
            guard.follow(server, input, actions[first_action..].iter().filter_map(output_of));
        }
        for action in &actions[first_action..] {
            if let DispatcherAction::At(_, output @ Output::Arm { span, .. }) = action
                && output.is_custom()
            {
                *longest_own_timer = (*longest_own_timer).max(*span);
            }
        }
    }

    /// Panics if one of the actions from index `first` upwards has a wrong address.
    fn check_addresses(&self, first: usize) {
        let addresses_of = |id: JobId| {
            if self.faxes.is_alive(id) {
                let job = self.faxes.get(id);
                let is_outgoing = job.direction == Direction::Outgoing;
                JobAddresses::Known(job.client, is_outgoing.then_some(job.facsimile))
            } else if (JobId(1)..=self.faxes.newest_id()).contains(&id) {
                JobAddresses::Forgotten
            } else {
                JobAddresses::NeverExisted
            }
        };
        for action in &self.step_state.actions[first..] {
            if let DispatcherAction::At(_, output) = action
                && let Some(fault) = find_wrong_address(output, self.servers.len(), addresses_of)
            {
                panic!("{fault}");
            }
        }
    }

    /// Updates the index of the faxes that wait for a line, after a step with `input`.
    #[inline(never)]
    fn index_job_of(&mut self, server: ServerId, input: &Input) {
        if let Some(job) = input.job() {
            self.index_line_waiter(server, job);
        }
    }

    /// Lets the dispatcher act just before `part` of `server` fails. If `part` is `None`, the whole
    /// server is about to fail.
    pub(super) fn step_dispatcher_before_fault(&mut self, server: ServerId, part: Option<Part>) {
        let first_action = self.step_state.actions.len();
        self.dispatch_event(server, Event::FaultImminent(part));
        // This step is not reported to observers, so discard its random choices.
        self.step_state.take_choices();
        let mut actions = self.step_state.actions.split_off(first_action);
        self.execute_actions(&mut actions);
    }

    /// Executes a node's actions in order, and clears `actions`.
    pub(crate) fn execute_actions(&mut self, actions: &mut Vec<DispatcherAction>) {
        for &action in &*actions {
            match action {
                DispatcherAction::At(server, output) => self.execute_output(server, output),
                DispatcherAction::Move { job, from } => self.move_document(job, from),
            }
        }
        actions.clear();
    }

    /// Passes `output` to the station of `server`, after intercepting the cases that exist only in
    /// the simulator.
    #[inline(never)]
    pub(crate) fn execute_output(&mut self, server: ServerId, output: Output) {
        self.route_output(server, &output);
    }

    #[inline(always)]
    fn route_output(&mut self, server: ServerId, output: &Output) {
        // After a restart, a server may refer to a job that has long since been removed from
        // memory. Ignore such an output, unless the job is only the label of a custom value.
        if output.job().is_some_and(|job| !self.faxes.is_alive(job)) && !output.is_custom() {
            return;
        }
        match *output {
            // The station would pass these on unchanged, and they are the most frequent.
            Output::Send { to, message, way: medium } => {
                return self.send_server_message(server, to, message, medium);
            }
            Output::Diagnose { parts, subject } => {
                return self
                    .start_diagnosis(server, DiagnosisRequest { parts, subject, reserve: None });
            }
            Output::Answer(job) => return self.answer_call(job),
            Output::Accept(job) => return self.accept_submission(server, job),
            Output::Arm { timer, span } => return self.arm_timer(server, timer, span),
            Output::Await(timer) => return self.arm_job_time_timer(server, timer),
            Output::Code(job) => return self.request_encoding(server, job),
            Output::Store { job, .. } if self.servers.dispatcher().is_some() => {
                return self.store_page_in_pool(server, job);
            }
            Output::Dial { job, .. } => {
                self.annotate(job, Annotation::Call(job, CallFact::DialRequested(server)));
                if !self.skip_dial_if_expired(server, job)
                    && !self.postpone_if_outside_window(server, job)
                    && !self.wait_for_preceding_fax(server, job)
                    && !self.wait_for_retry_time(server, job)
                {
                    self.dispatch_event(server, Event::Output(output));
                }
                return self.release_holds_of(job);
            }
            Output::Disarm(Timer::Redial(job)) => {
                self.telephony.review_hold(&mut self.context, server, job);
            }
            Output::Discard(job)
                if self.faxes.keeps_pages_for_next_call(&self.context, server, job) =>
            {
                return;
            }
            Output::Disarm(Timer::Heartbeat) => self.lans.heartbeats_mut().stop_sending(server),
            _ => {}
        }
        self.dispatch_event(server, Event::Output(output));
    }
}

/// Collects a node's actions. A step needs no more than this of the [`SimEnvironment`].
struct StepOutbox<'a> {
    server: ServerId,
    step_state: &'a mut StepState,
}

impl Outbox for StepOutbox<'_> {
    fn put(&mut self, output: Output) {
        self.step_state.actions.push(DispatcherAction::At(self.server, output));
    }

    fn choose(&mut self, n: u32) -> u32 {
        self.step_state.choose(self.server, n)
    }

    fn act(&mut self, action: DispatcherAction) {
        self.step_state.actions.push(action);
    }
}

/// One station's view of the simulation.
struct SimEnvironment<'a> {
    server: ServerId,
    now: Time,
    scenario: &'a Scenario,
    assumptions: &'a Assumptions,
    faxes: &'a Faxes,
    telephony: &'a Telephony,
    lines: &'a TrunkGroup,
    behaviour: &'a ServerBehaviour,
    dial_preparations: &'a DialPreparations,
    renderer: &'a Renderer,
    /// The free space on the shared queue's disk, if this server must reserve space there.
    shared_store_space: Option<Bytes>,
    step_state: &'a mut StepState,
}

impl SimEnvironment<'_> {
    /// Returns the server's view of its trunks, if its dials need a turnaround.
    fn admission(&self) -> Option<TurnaroundAdmission<'_>> {
        let Self { server, telephony, lines, dial_preparations, .. } = *self;
        (self.behaviour.turnaround.before_dial.duration > Span::ZERO).then_some(
            TurnaroundAdmission { server, telephony, lines, preparations: *dial_preparations },
        )
    }
}

impl Environment for SimEnvironment<'_> {
    type TimerKey = EventKey;
    type JobHandle = JobRef;
    const HEADER_SIZE: Bytes = CONTROL_MESSAGE_SIZE;
    const SIZE_ROUNDING: Bytes = Bytes::ZERO;

    #[inline]
    fn push_effect(&mut self, effect: StationEffect<EventKey>) {
        self.step_state.effects.push(effect);
    }

    #[inline]
    fn queue_output(&mut self, action: DispatcherAction) {
        self.step_state.actions.push(action);
    }

    fn choose(&mut self, n: u32) -> u32 {
        self.step_state.choose(self.server, n)
    }

    fn server(&self) -> ServerId {
        self.server
    }

    #[inline]
    fn has_job(&self, job: JobId) -> bool {
        self.faxes.is_alive(job)
    }

    #[inline]
    fn job_handle(&self, job: JobId) -> JobRef {
        self.faxes.reference(job)
    }

    #[inline]
    fn document(&self, job: JobId) -> DocumentInfo {
        let job = self.faxes.get(job);
        DocumentInfo {
            image: job.image_group.first,
            is_shared: job.image_group.count > 1,
            is_outgoing: job.direction == Direction::Outgoing,
            to: job.facsimile,
            priority: job.dial_priority,
            is_overdue: job.expires.is_some_and(|at| at <= self.now),
        }
    }

    #[inline]
    fn has_page(&self, job: JobId) -> bool {
        let job = self.faxes.get(job);
        job.call.is_some_and(|call| self.telephony[call].pages_confirmed < job.pages_stored)
            || job.holders.contains(&self.server)
    }

    fn is_handing_over(&self, job: JobId) -> bool {
        self.faxes.get(job).handover_from(self.server).is_some()
    }

    fn shared_store_space(&self) -> Option<Bytes> {
        self.shared_store_space
    }

    fn imaging_works(&self) -> bool {
        !self.renderer.is_failed()
    }

    fn idle_lines(&self) -> u32 {
        self.lines.idle_for_dials()
    }

    fn takes_back_dials(&self) -> bool {
        self.assumptions.takes_back_dials
    }

    fn confirms_dials(&self) -> bool {
        self.assumptions.confirms_dials
    }

    fn is_in_send_window(&self, job: JobId) -> bool {
        next_window_opening(self.scenario, self.faxes.get(job), self.now).is_none()
    }

    fn idle_channels(&self) -> u32 {
        match self.admission() {
            Some(admission) => admission.idle_channels(self.assumptions.has_queue),
            None => self.telephony.idle_channels(self.server),
        }
    }

    fn trunks_are_full(&self, job: JobId) -> bool {
        let job = self.faxes.get(job);
        let channels = self.scenario.traffic[job.source as usize].channels;
        match self.admission() {
            Some(admission) => admission.must_wait(channels, job.was_queued),
            None => self.telephony.trunks_are_full(self.server, channels),
        }
    }

    #[inline]
    fn lacks_channels_for(&self, job: JobId) -> bool {
        self.telephony.trunks().has_multi_channel_calls() && self.faxes.is_alive(job) && {
            let job = self.faxes.get(job);
            let channels = self.scenario.traffic[job.source as usize].channels;
            job.direction == Direction::Outgoing
                && channels > 1
                && self.telephony.trunks_are_full(self.server, channels)
        }
    }

    fn destination_lines(&self, to: FacsimileId) -> u32 {
        self.scenario.facsimiles[to.index()].lines
    }
}

const fn output_of(action: &DispatcherAction) -> Option<&Output> {
    match action {
        DispatcherAction::At(_, output) => Some(output),
        DispatcherAction::Move { .. } => None,
    }
}
