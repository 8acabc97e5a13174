//! Fault injection: failures and repairs of parts, and background traffic on the LANs.
//!
//! A part is any component that can fail, such as a server, one of its disks or lines, a LAN or a
//! trunk. A fault is an entry of the scenario that makes a part fail, and is identified by its
//! index.
//!
//! In one step, a server's node (its protocol logic) handles one input and outputs a list of
//! actions. A fault can also crash a server in the middle of a step, between two of those actions.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::availability::Availability;
use super::faxes::client_outages;
use super::observer::{Step, TraceEvent, is_crash_point};
use super::servers::imaging::announce_imaging;
use super::{Context, Core, FollowUp, SimEvent};
use crate::base::engine::{Distribution, RandomStream, RandomStreams};
use crate::base::ids::{Part, ServerId};
use crate::base::units::{Span, Time};
use crate::models::network::facsimile::Coding;
use crate::models::network::gauge::TimeWeighted;
use crate::node::station;
use crate::node::systems::DispatcherAction;
use crate::protocol::Input;
use crate::record::findings::PartState;
use crate::scenario::{Fault, FaultSchedule, Scenario};

/// The state of all faults, failed parts and repairs in a run.
pub(super) struct Faults {
    /// One entry for each fault of the scenario.
    states: Vec<FaultState>,
    /// For each part, the number of unrepaired failures and drains that keep it switched off.
    switch_off_counts: BTreeMap<Part, u32>,
    /// For each drain (planned maintenance of a server), whether it has stopped its server.
    stopped_by_drain: Vec<bool>,
    /// The pending mid-step crashes of each server.
    crash_points: BTreeMap<ServerId, CrashPoints>,
    /// The number of mid-step crashes so far.
    mid_step_crashes: u32,
    crews: RepairCrews,
    availability: Availability,
}

impl Faults {
    pub(super) fn new(scenario: &Scenario, streams: &RandomStreams) -> Self {
        let stream = |name: &str| streams.stream(&format!("fault {name}"));
        let states = scenario
            .faults
            .iter()
            .map(|fault| FaultState { stream: stream(&fault.name), failed_lines: VecDeque::new() });
        Self {
            states: states.collect(),
            switch_off_counts: BTreeMap::new(),
            stopped_by_drain: vec![false; scenario.drains.len()],
            crash_points: BTreeMap::new(),
            mid_step_crashes: 0,
            crews: RepairCrews::default(),
            availability: Availability::new(scenario.servers.len()),
        }
    }

    /// Returns the random stream of each fault.
    pub(super) fn streams(&self) -> impl Iterator<Item = &RandomStream> {
        self.states.iter().map(|fault| &fault.stream)
    }

    /// Returns the flag that records whether `drain` has stopped its server.
    pub(super) fn stopped_by_drain_mut(&mut self, drain: u32) -> &mut bool {
        &mut self.stopped_by_drain[drain as usize]
    }

    pub(super) fn has_crash_points(&self) -> bool {
        !self.crash_points.is_empty()
    }

    pub(super) const fn mid_step_crashes(&self) -> u32 {
        self.mid_step_crashes
    }

    pub(super) const fn availability(&self) -> &Availability {
        &self.availability
    }

    /// Returns the number of parts under repair, integrated over time.
    pub(super) fn under_repair_integral(&self, now: Time) -> u128 {
        self.crews.under_repair.integral(now)
    }

    pub(super) fn reset_metrics(&mut self, now: Time) {
        self.crews.under_repair.reset(now);
        self.availability.reset(now);
    }

    /// Returns the repair time for a new occurrence of fault `index`, or `None` if the failure is
    /// permanent.
    fn sample_repair_time(&mut self, context: &Context<'_>, index: u32) -> Option<Span> {
        match context.scenario.faults[index as usize].when {
            FaultSchedule::At { repair_after, .. }
            | FaultSchedule::Between { repair_after, .. }
            | FaultSchedule::Outputs { repair_after, .. } => repair_after,
            FaultSchedule::Random { mean_time_to_repair, .. } => Some(sample_exponential(
                mean_time_to_repair,
                &mut self.states[index as usize].stream,
            )),
        }
    }

    /// Starts a repair, or queues it if all crews are busy.
    fn request_repair(&mut self, context: &mut Context<'_>, index: u32, repair_time: Span) {
        let busy_crews = self.crews.under_repair.level();
        if context.scenario.repair_crews.is_some_and(|crews| busy_crews >= u64::from(crews)) {
            return self.crews.waiting.push_back((index, repair_time));
        }
        self.crews.under_repair.set(context.now, busy_crews + 1);
        context.queue.push(context.now + repair_time, SimEvent::Repair { fault: index });
    }

    /// Schedules the next occurrence of fault `index` if it is a random fault.
    fn schedule_next_failure(&mut self, context: &mut Context<'_>, index: u32) {
        let fault = &context.scenario.faults[index as usize];
        if let FaultSchedule::Random { mean_time_to_failure, .. } = fault.when {
            let stream = &mut self.states[index as usize].stream;
            let delay = sample_exponential(mean_time_to_failure, stream);
            context.queue.push(context.now + delay, SimEvent::Fault { fault: index });
        }
    }
}

/// The run-time state of one of the scenario's faults.
struct FaultState {
    stream: RandomStream,
    /// The lines taken out by each unrepaired occurrence of the fault, oldest first.
    failed_lines: VecDeque<Vec<u32>>,
}

/// A server's scheduled mid-step crashes. Each happens just before a given output (an action of its
/// node), counted from the start of the run.
#[derive(Default)]
struct CrashPoints {
    /// The number of outputs that the server has executed, excluding those related to heartbeats.
    outputs_done: u64,
    /// Pairs of a one-based output number and the index of the fault that crashes the server before
    /// that output.
    pending: BTreeSet<(u32, u32)>,
}

impl CrashPoints {
    /// Adds the `actions` of a step to the count of outputs. If a crash point falls among them,
    /// stops there and returns the number of actions before the crash and the index of the fault.
    fn find_crash(&mut self, actions: &[DispatcherAction]) -> Option<(usize, u32)> {
        for (position, _) in actions.iter().enumerate().filter(|(_, action)| is_crash_point(action))
        {
            let next_crash = self.pending.first().copied();
            if let Some((_, fault)) =
                next_crash.filter(|(number, _)| u64::from(*number) <= self.outputs_done + 1)
            {
                self.pending.pop_first();
                return Some((position, fault));
            }
            self.outputs_done += 1;
        }
        None
    }
}

/// The repairs in progress, and those that wait because the scenario limits the number of repair
/// crews.
#[derive(Debug, Default)]
struct RepairCrews {
    /// The number of parts under repair, which equals the number of busy crews.
    under_repair: TimeWeighted,
    /// The faults that wait for a crew, as pairs of a fault index and a repair time.
    waiting: VecDeque<(u32, Span)>,
}

fn sample_exponential(mean: Span, stream: &mut RandomStream) -> Span {
    let distribution = Distribution::Exponential { mean: mean.as_secs_f64() };
    Span::from_secs_f64(distribution.sample(stream))
}

impl Core<'_, '_> {
    pub(super) fn schedule_faults(&mut self) {
        for (index, fault) in self.context.scenario.faults.iter().enumerate() {
            // The first of several joint faults stands for them all.
            let mut joint = Fault::joint_range(&self.context.scenario.faults, index);
            if !fault.active
                || joint.start != index
                || !joint.any(|it| self.servers.has_part(self.context.scenario.faults[it].part))
            {
                continue;
            }
            let index = index as u32;
            match &fault.when {
                FaultSchedule::At { instants, .. } => {
                    for &at in instants {
                        self.context.queue.push(at, SimEvent::Fault { fault: index });
                    }
                }
                FaultSchedule::Between { earliest, latest, .. } => {
                    let fraction = self.faults.states[index as usize].stream.unit_open();
                    let delay = latest.since(*earliest).as_secs_f64() * fraction;
                    let at = *earliest + Span::from_secs_f64(delay);
                    self.context.queue.push(at, SimEvent::Fault { fault: index });
                }
                FaultSchedule::Random { .. } => {
                    self.faults.schedule_next_failure(&mut self.context, index);
                }
                FaultSchedule::Outputs { numbers, .. } => {
                    // A central dispatcher, which controls all servers as one pool, never fails.
                    // Such a run therefore has no crash points.
                    if let Part::Server(server) = fault.part
                        && self.servers.can_nodes_fail()
                    {
                        let crash_points = self.faults.crash_points.entry(server).or_default();
                        crash_points.pending.extend(numbers.iter().map(|&number| (number, index)));
                    }
                }
            }
        }
    }

    /// Returns the number of faults that are still waiting for an output or for the end of a call.
    pub(super) fn untriggered_faults(&self) -> u64 {
        let mut count = 0;
        for (index, fault) in (0_u32..).zip(&self.context.scenario.faults) {
            if !fault.needs_trigger() || !self.servers.has_part(fault.part) {
                continue;
            }
            count += u64::from(if let Part::Hook(server) = fault.part {
                self.servers[server].pending_stuck_lines.contains(&index)
            } else {
                let mut pending =
                    self.faults.crash_points.values().flat_map(|points| &points.pending);
                !self.servers.can_nodes_fail() || pending.any(|&(_, waiting)| waiting == index)
            });
        }
        count
    }

    /// Fails the part of fault `index` and schedules its repair, unless the failure is permanent. A
    /// hook fault (a line stuck off-hook) is only noted here; it takes effect when a call next
    /// ends.
    pub(super) fn on_fault(&mut self, index: u32) {
        let faults = &self.context.scenario.faults;
        let fault = &faults[index as usize];
        if let Part::Hook(server) = fault.part {
            return self.servers[server].pending_stuck_lines.push_back(index);
        }
        let repair_after = self.faults.sample_repair_time(&self.context, index);
        // A paused server hangs and later resumes without restarting. The central dispatcher of the
        // `ideal-pool` policy cannot be paused, so under that policy such a fault stops the server
        // instead.
        if let (Some(server), Some(duration)) = (fault.paused_server(), repair_after)
            && self.servers.can_nodes_fail()
        {
            self.context
                .queue
                .push(self.context.now + duration, SimEvent::PauseEnd { fault: index });
            return self.pause_server(server, self.context.now + duration);
        }
        match (fault.part, fault.slows_to) {
            (Part::Line(server), _) => {
                let lines = self.fail_lines(server, fault.lines, fault.hangs);
                if lines.is_empty() {
                    // No line is left to fail, so there is nothing to repair. If the fault is
                    // random, schedule its next occurrence now.
                    return self.faults.schedule_next_failure(&mut self.context, index);
                }
                self.faults.states[index as usize].failed_lines.push_back(lines);
            }
            (Part::Imaging(server), Some(_)) => {
                if self.servers[server].slowed_by.is_empty() {
                    self.emit(&TraceEvent::GoesSlow(server));
                }
                self.servers[server].slowed_by.push(index);
                self.outages.begin(self.context.now, fault.part, PartState::Slow);
                self.record_service_failure();
                self.servers.update_imaging_speed(&mut self.context, server);
                // A shared queue or a dispatcher assigns faxes without a further diagnosis.
                if self.servers.have_common_queue(&self.context) {
                    announce_imaging(self, server);
                }
            }
            _ => {
                for (position, fault) in
                    self.servers.joint_faults(faults, index).into_iter().enumerate()
                {
                    // The effects of one failure must be complete before the next, as if the faults
                    // were separate.
                    if position > 0 {
                        self.finish_part_of_joint_fault();
                    }
                    self.outages.hung_trunks.extend(fault.hung_part());
                    self.fail_part(fault.part);
                }
            }
        }
        if let Some(repair_time) = repair_after {
            return self.faults.request_repair(&mut self.context, index, repair_time);
        }
        for fault in self.servers.joint_faults(faults, index) {
            if let Part::Server(server) = fault.part {
                self.servers[server].is_permanently_down = true;
                self.unpin_journal_jobs(server);
            }
        }
    }

    /// Ends the pause caused by fault `index`. A pause needs no repair crew.
    pub(super) fn on_pause_end(&mut self, index: u32) {
        if let Some(server) = self.context.scenario.faults[index as usize].paused_server() {
            self.resume_server(server);
        }
        self.faults.schedule_next_failure(&mut self.context, index);
    }

    /// Completes the repair of fault `index` and gives the crew the next queued repair.
    pub(super) fn on_repair_done(&mut self, index: u32) {
        self.faults
            .crews
            .under_repair
            .set(self.context.now, self.faults.crews.under_repair.level() - 1);
        if let Some((next_fault, repair_time)) = self.faults.crews.waiting.pop_front() {
            self.faults.request_repair(&mut self.context, next_fault, repair_time);
        }
        let faults = &self.context.scenario.faults;
        let fault = &faults[index as usize];
        match (fault.part, fault.slows_to) {
            (Part::Line(server) | Part::Hook(server), _) => {
                self.repair_lines(server, index);
            }
            (Part::Imaging(server), Some(_)) => {
                let slowed_by = &mut self.servers[server].slowed_by;
                if let Some(position) = slowed_by.iter().position(|&fault| fault == index) {
                    slowed_by.remove(position);
                }
                if slowed_by.is_empty() {
                    self.emit(&TraceEvent::SlowNoMore(server));
                }
                self.outages.end(self.context.now, fault.part, PartState::Slow);
                self.record_service_repair();
                self.servers.update_imaging_speed(&mut self.context, server);
                announce_imaging(self, server);
            }
            _ => {
                for (position, fault) in
                    self.servers.joint_faults(faults, index).into_iter().enumerate()
                {
                    // Otherwise a repaired trunk could offer a server a channel before that server
                    // has handled its restart.
                    if position > 0 {
                        self.finish_part_of_joint_fault();
                    }
                    let hung = &mut self.outages.hung_trunks;
                    if let Some(entry) =
                        hung.iter().position(|&part| Some(part) == fault.hung_part())
                    {
                        hung.remove(entry);
                    }
                    self.repair_part(fault.part);
                }
            }
        }
        self.faults.schedule_next_failure(&mut self.context, index);
    }

    /// Executes the actions of a step, up to a crash point if there is one.
    ///
    /// A step interrupted by a crash is already in the server's journal, the durable log that it
    /// replays on restart. The replay would complete the step's remaining disk operations, so
    /// they are executed here despite the crash. All other remaining actions are lost.
    pub(super) fn execute_step(
        &mut self,
        server: ServerId,
        input: &Input,
        actions: &mut Vec<DispatcherAction>,
    ) {
        let crash_points = self.faults.crash_points.get_mut(&server);
        let crash = crash_points.and_then(|crash_points| crash_points.find_crash(actions));
        if let Some(choices) = self.step_state.take_choices() {
            let executed_count = crash.map_or(actions.len(), |(executed, _)| executed);
            self.emit_step(server, input, &choices, actions, executed_count);
        }
        let Some((executed, fault)) = crash else { return self.execute_actions(actions) };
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
        self.faults.mid_step_crashes += 1;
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

    fn emit_fault(&mut self, part: Part, line: Option<u32>) {
        self.emit(&TraceEvent::FaultBegins { part, line });
    }

    fn emit_repair(&mut self, part: Part, line: Option<u32>) {
        self.emit(&TraceEvent::Repaired { part, line });
    }

    /// Fails `part` and records the outage. Failures nest: a part that failed twice needs two
    /// repairs.
    pub(super) fn fail_part(&mut self, part: Part) {
        if self.faults.switch_off_counts.get(&part).is_none_or(|&count| count == 0) {
            self.anticipate_fault(part);
        }
        self.start_outage(part, PartState::Down, &mut |sim| sim.switch_off(part));
    }

    /// Undoes one call of [`Self::fail_part`].
    pub(super) fn repair_part(&mut self, part: Part) {
        self.switch_on(part);
        self.end_outage(part, PartState::Down);
    }

    /// Takes `part` out of service, because of a fault or a drain. Unlike [`Self::fail_part`], this
    /// does not record an outage. A part that was switched off twice must be switched on twice.
    pub(super) fn switch_off(&mut self, part: Part) {
        if let Part::Server(server) = part {
            self.convert_pause_to_crash(server);
        }
        let count = self.faults.switch_off_counts.entry(part).or_default();
        *count += 1;
        if *count == 1 {
            self.emit_fault(part, None);
            self.on_part_down(part);
        }
    }

    /// Undoes one call of [`Self::switch_off`].
    pub(super) fn switch_on(&mut self, part: Part) {
        let count = self.faults.switch_off_counts.entry(part).or_default();
        *count -= 1;
        if *count == 0 {
            self.emit_repair(part, None);
            self.on_part_up(part);
        }
    }

    /// Fails up to `count` working lines of `server` and returns their numbers. If `hangs` is set,
    /// the lines let incoming calls ring unanswered.
    fn fail_lines(&mut self, server: ServerId, count: u32, hangs: bool) -> Vec<u32> {
        let mut failed = Vec::new();
        while failed.len() < count as usize
            && let Some(line) = self.servers[server].lines.lowest_in_service()
        {
            let part = Part::Line(server);
            self.emit_fault(part, Some(line));
            self.start_outage(part, PartState::Down, &mut |sim| sim.fail_line(server, line, hangs));
            failed.push(line);
        }
        if hangs {
            self.update_service_state();
        }
        failed
    }

    /// Repairs the lines taken out by the oldest unrepaired occurrence of fault `index`.
    fn repair_lines(&mut self, server: ServerId, index: u32) {
        let lines = self.faults.states[index as usize].failed_lines.pop_front().unwrap_or_default();
        let part = self.context.scenario.faults[index as usize].part;
        for line in lines {
            self.emit_repair(part, Some(line));
            let site = &mut self.servers[server];
            site.lines.record_usage(self.context.now);
            site.lines.repair_line(line);
            site.lines.unstick(line);
            self.offer_idle_line(server);
            self.end_outage(part, PartState::Down);
        }
    }

    /// Applies a pending stuck-line fault, if there is one, when `call` on `line` ends. Returns
    /// whether the line is now stuck, that is, stays busy because the far end does not clear the
    /// call.
    pub(super) fn try_stick_line(&mut self, server: ServerId, line: u32, call: u32) -> bool {
        let site = &mut self.servers[server];
        let Some(index) = site.pending_stuck_lines.pop_front() else { return false };
        site.lines.stick(self.context.now, line, call);
        self.emit_fault(Part::Hook(server), Some(line));
        self.start_outage(Part::Hook(server), PartState::Down, &mut |_| {});
        self.faults.states[index as usize].failed_lines.push_back(vec![line]);
        if let Some(repair_time) = self.faults.sample_repair_time(&self.context, index) {
            self.faults.request_repair(&mut self.context, index, repair_time);
        }
        true
    }

    /// Fails one line and drops the call on it, if any. See [`Self::fail_lines`] for `hangs`.
    fn fail_line(&mut self, server: ServerId, line: u32, hangs: bool) {
        let lines = &mut self.servers[server].lines;
        let token = lines.fail_line(self.context.now, line);
        if hangs {
            lines.hang_line(line);
        }
        if let Some(token) = token {
            self.on_busy_line_failed(server, token);
        }
    }

    fn on_part_down(&mut self, part: Part) {
        match part {
            Part::Line(_) | Part::Hook(_) => {
                unreachable!("lines fail one by one")
            }
            Part::Modem(server) => self.dispatch_event(server, station::Event::ModemFailed),
            Part::Disk(server) => {
                self.abort_document_transfers(server);
                self.dispatch_event(server, station::Event::DiskFailed);
                // A shared queue assigns faxes unasked, so a worker must notice even if nothing is lost.
                if self.context.assumptions.has_queue && server != self.context.scenario.queue_id()
                {
                    self.context.enqueue_input(server, Input::DiskFailed);
                }
                self.context.follow_ups.push_back(FollowUp::RedirectSubmissions);
            }
            Part::Imaging(server) => {
                let jobs = self.servers.stop_imaging(&mut self.context, server);
                self.dispatch_event(server, station::Event::ImagingFailed(&jobs));
            }
            Part::Server(server) => self.stop_server(server),
            Part::Lan(lan) => {
                self.lans.with_lan_model(&mut self.context, |lans, now, sink| {
                    lans.set_lan_up(now, lan, false, sink);
                });
            }
            Part::Bridge(bridge) => {
                self.lans.with_lan_model(&mut self.context, |lans, now, sink| {
                    lans.set_bridge_up(now, bridge, false, sink);
                });
            }
            // These follow the list of outages; see `telephony::path_changes`.
            Part::Trunk(_) | Part::Balancer(_) => {}
            Part::Client(client) => client_outages::interrupt(self, client),
            Part::Facsimile(facsimile) => self.set_facsimile_on(facsimile, false),
        }
    }

    fn on_part_up(&mut self, part: Part) {
        match part {
            Part::Line(_) | Part::Hook(_) => {
                unreachable!("lines are repaired one by one")
            }
            Part::Modem(server) => {
                self.dispatch_event(server, station::Event::ModemRepaired);
            }
            Part::Disk(server) => {
                self.dispatch_event(server, station::Event::DiskRepaired);
            }
            Part::Imaging(server) => {
                // The repair has no document to start on. The node was notified of the failure
                // immediately, so it has queued none since.
                let next_done_at = self.servers[server].imaging.repair(self.context.now);
                assert!(next_done_at.is_none(), "a failed image processor accepts no documents");
                announce_imaging(self, server);
            }
            Part::Server(server) => self.start_server(server),
            Part::Lan(lan) => {
                self.lans.with_lan_model(&mut self.context, |lans, now, sink| {
                    lans.set_lan_up(now, lan, true, sink);
                });
            }
            Part::Bridge(bridge) => {
                self.lans.with_lan_model(&mut self.context, |lans, now, sink| {
                    lans.set_bridge_up(now, bridge, true, sink);
                });
            }
            Part::Trunk(_) | Part::Balancer(_) => {}
            // The rest of its domain is repaired first.
            Part::Client(_) => self.context.queue.push(self.context.now, SimEvent::ClientsResume),
            Part::Facsimile(facsimile) => self.set_facsimile_on(facsimile, true),
        }
    }

    /// Notifies the node that its disk has failed. The references to the jobs lost with the disk
    /// are dropped only after the node has handled this, because it may still report on those jobs.
    pub(super) fn notify_disk_failure(&mut self, server: ServerId) {
        let lost_jobs = std::mem::take(&mut self.servers[server].lost_documents);
        self.step_node(server, Input::DiskFailed);
        for job in lost_jobs {
            self.faxes.fail_submission(&mut self.context, server, job.id());
            self.on_copy_removed(server, job.id());
            self.update_backlog(job.id());
        }
    }

    fn stop_server(&mut self, server: ServerId) {
        self.pin_journal_jobs(server);
        self.record_availability(server, false);
        let site = &mut self.servers[server];
        site.stopped_at = Some(self.context.now);
        site.detected_by.clear();
        site.unreachable_peers.clear();
        site.incarnation += 1;
        site.calls_awaiting_space.clear();
        let imaging_had_failed = site.imaging.is_failed();
        self.servers.stop_imaging(&mut self.context, server);
        if !imaging_had_failed {
            // `stop_imaging` marked image processing as failed only to empty its queue, so undo
            // that.
            self.servers[server].imaging.repair(self.context.now);
        }
        self.dispatch_event(server, station::Event::Stopped);
        self.break_sessions(server);
        self.faxes.fail_unaccepted_submissions(&mut self.context, server);
        self.redirect_queued_submissions();
    }

    /// Records in the availability metrics that `server` went up or down.
    pub(super) fn record_availability(&mut self, server: ServerId, is_up: bool) {
        self.servers[server].uptime.set(self.context.now, is_up.into());
        self.faults.availability.record_change(
            self.context.now,
            server,
            if is_up { 1 } else { -1 },
        );
    }

    /// Keeps alive all jobs that the journal of `server` may mention, until the server has replayed
    /// it. Does nothing under protocols whose nodes are not told how their transfers and calls
    /// ended.
    pub(super) fn pin_journal_jobs(&mut self, server: ServerId) {
        if self.context.reports_how_transfers_end() && self.servers[server].journal_pin.is_none() {
            self.servers[server].journal_pin = Some(self.faxes.pin_for_journal());
        }
    }

    pub(super) fn unpin_journal_jobs(&mut self, server: ServerId) {
        let Some(pin) = self.servers[server].journal_pin.take() else { return };
        for job in self.faxes.release_journal_pin(pin) {
            self.remove_job(job);
        }
    }

    fn start_server(&mut self, server: ServerId) {
        // The restarted server opens new sessions, so anything that peers sent while it was down is
        // lost.
        self.break_sessions(server);
        self.record_availability(server, true);
        if let Some(stopped_at) = self.servers[server].stopped_at.take() {
            self.emit(&TraceEvent::RunsAgain { server, after: self.context.now.since(stopped_at) });
        }
        self.start_turnarounds_after_restart(server);
        let site = &mut self.servers[server];
        let draining = site.active_drains > 0;
        let congested = self.lans.model().is_congested(site.lan);
        self.dispatch_event(server, station::Event::Restarted { congested, draining });
        self.offer_lines_to_dispatcher(server);
        self.servers.notify_space_freed(&mut self.context, server);
        self.redirect_queued_submissions();
    }
}

pub(super) fn schedule_background_traffic(context: &mut Context<'_>) {
    for (index, lan) in context.scenario.lans.iter().enumerate() {
        for (stage, background) in lan.other_traffic.iter().enumerate() {
            let event = SimEvent::BackgroundTraffic { lan: index.into(), stage: stage as u32 };
            context.queue.push(background.at, event);
        }
    }
}
