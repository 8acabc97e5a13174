//! The schedule and the state of a run's faults. [`fault_path`](super::fault_path) follows one of them.
//!
//! - `crews` repair parts, and `crash_points` interrupt a node's step.
//! - `lines`, `slowdowns`, `pauses` and `drain` are the faults that do not simply switch a part off.
//! - `outages` lists the impaired parts, and `availability` counts the servers that are up.
//! - `detection` knows which failures have been noticed, `access` which trunks and load balancers a server
//!   can still use, and `reactions` what has been done about them. Load balancers use a `health_check`.

pub(crate) mod access;
mod availability;
mod crash_points;
mod crews;
pub(crate) mod detection;
pub(crate) mod drain;
pub(crate) mod health_check;
mod lines;
pub(crate) mod outages;
mod pauses;
pub(crate) mod reactions;
mod slowdowns;

pub(crate) use crash_points::MidStepCrash;

use std::collections::{BTreeMap, VecDeque};

use self::crash_points::CrashPoints;
use self::crews::{Repair, RepairCrews};
use crate::base::engine::{Distribution, RandomStream, RandomStreams};
use crate::base::ids::{Part, ServerId};
use crate::base::units::{Span, Time};
use crate::node::systems::DispatcherAction;
use crate::scenario::{Fault, FaultSchedule, RepairTime, Scenario};
use crate::simulation::faults::availability::Availability;
use crate::simulation::servers::Servers;
use crate::simulation::{Context, SimEvent};

/// The state of all faults, failed parts and repairs in a run.
pub(crate) struct Faults {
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
    pub(crate) fn new(scenario: &Scenario, streams: &RandomStreams) -> Self {
        let forced = scenario.forced_fault();
        let mut states = Vec::new();
        for (index, fault) in scenario.faults.iter().enumerate() {
            states.push(FaultState {
                stream: streams.stream(&format!("fault {}", fault.name)),
                start: FaultStart::draw(scenario, fault, forced == Some(index), streams),
                failed_lines: VecDeque::new(),
            });
        }
        Self {
            states,
            switch_off_counts: BTreeMap::new(),
            stopped_by_drain: vec![false; scenario.drains.len()],
            crash_points: BTreeMap::new(),
            mid_step_crashes: 0,
            crews: RepairCrews::new(scenario.repair_crews),
            availability: Availability::new(scenario.servers.len()),
        }
    }

    /// Returns the random stream of each fault.
    pub(crate) fn streams(&self) -> impl Iterator<Item = &RandomStream> {
        self.states.iter().map(|fault| &fault.stream)
    }

    pub(crate) fn has_crash_points(&self) -> bool {
        !self.crash_points.is_empty()
    }

    pub(crate) const fn mid_step_crashes(&self) -> u32 {
        self.mid_step_crashes
    }

    pub(crate) const fn availability(&self) -> &Availability {
        &self.availability
    }

    /// Returns the number of parts under repair, integrated over time.
    pub(crate) fn under_repair_integral(&self, now: Time) -> u128 {
        self.crews.busy_integral(now)
    }

    pub(crate) fn reset_metrics(&mut self, now: Time) {
        self.crews.reset_metrics(now);
        self.availability.reset(now);
    }

    /// Schedules the first occurrence of each fault whose part exists.
    pub(crate) fn schedule(&mut self, context: &mut Context<'_>, servers: &Servers<'_>) {
        let faults = &context.scenario.faults;
        for (index, fault) in faults.iter().enumerate() {
            // The first of several joint faults stands for them all.
            let joint = Fault::joint_range(faults, index);
            if fault.active
                && joint.start == index
                && faults[joint].iter().any(|member| servers.has_part(member.part))
            {
                self.schedule_first_failure(context, servers, index as u32);
            }
        }
    }

    fn schedule_first_failure(
        &mut self,
        context: &mut Context<'_>,
        servers: &Servers<'_>,
        index: u32,
    ) {
        let fault = &context.scenario.faults[index as usize];
        let event = SimEvent::Fault { fault: index };
        match &fault.when {
            FaultSchedule::At { instants, .. } => {
                for &at in instants {
                    context.queue.push(at, event);
                }
            }
            FaultSchedule::Between { earliest, latest, .. } => {
                let fraction = self.states[index as usize].stream.unit_open();
                let delay = latest.since(*earliest).as_secs_f64() * fraction;
                context.queue.push(*earliest + Span::from_secs_f64(delay), event);
            }
            FaultSchedule::Random { .. } => match self.states[index as usize].start {
                FaultStart::Up => self.schedule_next_failure(context, index),
                FaultStart::Down { .. } => context.queue.push(Time::ZERO, event),
                FaultStart::Forced { at } => context.queue.push(at, event),
            },
            FaultSchedule::Outputs { numbers, .. } => {
                // The dispatcher of an ideal pool never fails, so it has no crash points.
                if let Part::Server(server) = fault.part
                    && servers.can_nodes_fail()
                {
                    self.crash_points.entry(server).or_default().add(index, numbers);
                }
            }
        }
    }

    /// Returns the number of faults that are still waiting for an output or for the end of a call.
    pub(crate) fn untriggered(&self, scenario: &Scenario, servers: &Servers<'_>) -> u64 {
        let mut count = 0;
        for (index, fault) in (0_u32..).zip(&scenario.faults) {
            if !fault.needs_trigger() || !servers.has_part(fault.part) {
                continue;
            }
            let is_waiting = if let Part::Hook(server) = fault.part {
                servers[server].pending_stuck_lines.contains(&index)
            } else {
                !servers.can_nodes_fail()
                    || self.crash_points.values().any(|points| points.awaits(index))
            };
            count += u64::from(is_waiting);
        }
        count
    }

    /// Returns the crash that interrupts the step in which `server` outputs `actions`, if there is one.
    pub(crate) fn find_crash(
        &mut self,
        server: ServerId,
        actions: &[DispatcherAction],
    ) -> Option<MidStepCrash> {
        let crash = self.crash_points.get_mut(&server)?.find_crash(actions)?;
        self.mid_step_crashes += 1;
        Some(crash)
    }

    pub(crate) fn is_switched_off(&self, part: Part) -> bool {
        self.switch_off_counts.get(&part).is_some_and(|&count| count > 0)
    }

    /// Adds a reason for `part` to be off, and returns whether it was on.
    pub(crate) fn switch_off(&mut self, part: Part) -> bool {
        let count = self.switch_off_counts.entry(part).or_default();
        *count += 1;
        *count == 1
    }

    /// Removes a reason for `part` to be off, and returns whether that was the last.
    pub(crate) fn switch_on(&mut self, part: Part) -> bool {
        let count = self.switch_off_counts.entry(part).or_default();
        *count -= 1;
        *count == 0
    }

    pub(crate) fn record_server_down(&mut self, now: Time, server: ServerId) {
        self.availability.record_change(now, server, -1);
    }

    pub(crate) fn record_server_up(&mut self, now: Time, server: ServerId) {
        self.availability.record_change(now, server, 1);
    }

    /// Starts the repair of `fault`, or queues it if all crews are busy.
    pub(crate) fn request_repair(&mut self, context: &mut Context<'_>, fault: u32, duration: Span) {
        if let Some(repair) = self.crews.request(context.now, Repair { fault, duration }) {
            schedule_repair_end(context, repair);
        }
    }

    /// Gives the crew that has finished a repair the next one.
    pub(crate) fn finish_repair(&mut self, context: &mut Context<'_>) {
        if let Some(repair) = self.crews.finish(context.now) {
            schedule_repair_end(context, repair);
        }
    }

    /// Returns the repair time for a new occurrence of fault `index`, or `None` if the failure is
    /// permanent.
    pub(crate) fn sample_repair_time(&mut self, context: &Context<'_>, index: u32) -> Option<Span> {
        match context.scenario.faults[index as usize].when {
            FaultSchedule::At { repair_after, .. }
            | FaultSchedule::Between { repair_after, .. }
            | FaultSchedule::Outputs { repair_after, .. } => repair_after,
            FaultSchedule::Random { repair, .. } => {
                let FaultState { start, stream, .. } = &mut self.states[index as usize];
                Some(match (*start, repair) {
                    (FaultStart::Down { remaining }, _) => remaining,
                    (_, RepairTime::Exponential(mean)) => sample_exponential(mean, stream),
                    (_, RepairTime::Fixed(time)) => time,
                })
            }
        }
    }

    /// Returns whether the present occurrence of fault `index` was under way when the run began.
    pub(crate) fn began_before_run(&self, index: u32) -> bool {
        matches!(self.states[index as usize].start, FaultStart::Down { .. })
    }

    /// Schedules the next occurrence of fault `index` if it is a random fault.
    pub(crate) fn schedule_next_failure(&mut self, context: &mut Context<'_>, index: u32) {
        let fault = &context.scenario.faults[index as usize];
        if let FaultSchedule::Random { mean_time_to_failure, .. } = fault.when {
            let FaultState { start, stream, .. } = &mut self.states[index as usize];
            *start = FaultStart::Up;
            let delay = sample_exponential(mean_time_to_failure, stream);
            context.queue.push(context.now + delay, SimEvent::Fault { fault: index });
        }
    }
}

/// The run-time state of one of the scenario's faults.
struct FaultState {
    stream: RandomStream,
    /// It applies until the first repair.
    start: FaultStart,
    /// The lines taken out by each unrepaired occurrence of the fault, oldest first.
    failed_lines: VecDeque<Vec<u32>>,
}

/// The state in which a run finds a random fault.
#[derive(Clone, Copy)]
enum FaultStart {
    Up,
    Down {
        remaining: Span,
    },
    /// The part is up, and fails at this time because of `force-faults`.
    Forced {
        at: Time,
    },
}

impl FaultStart {
    /// Draws the stationary state, so that short runs have the downtime of long ones. Each fault is drawn by itself,
    /// as if no repair had to wait for a crew.
    fn draw(scenario: &Scenario, fault: &Fault, is_forced: bool, streams: &RandomStreams) -> Self {
        let (true, FaultSchedule::Random { mean_time_to_failure, repair }) =
            (fault.active, &fault.when)
        else {
            return Self::Up;
        };
        let stream = &mut streams.stream(&format!("start of fault {}", fault.name));
        if is_forced {
            let measured = scenario.measured_window();
            return Self::Forced { at: measured.from + sample_uniform(measured.length(), stream) };
        }
        let cycle = *mean_time_to_failure + repair.mean();
        if sample_uniform(cycle, stream) >= repair.mean() {
            return Self::Up;
        }
        let remaining = match *repair {
            RepairTime::Exponential(mean) => sample_exponential(mean, stream),
            RepairTime::Fixed(time) => sample_uniform(time, stream),
        };
        Self::Down { remaining }
    }
}

fn sample_uniform(longest: Span, stream: &mut RandomStream) -> Span {
    Span::from_secs_f64(longest.as_secs_f64() * stream.unit_open())
}

fn schedule_repair_end(context: &mut Context<'_>, repair: Repair) {
    context.queue.push(context.now + repair.duration, SimEvent::Repair { fault: repair.fault });
}

fn sample_exponential(mean: Span, stream: &mut RandomStream) -> Span {
    let distribution = Distribution::Exponential { mean: mean.as_secs_f64() };
    Span::from_secs_f64(distribution.sample(stream))
}

pub(crate) fn schedule_background_traffic(context: &mut Context<'_>) {
    for (index, lan) in context.scenario.lans.iter().enumerate() {
        for (stage, background) in lan.other_traffic.iter().enumerate() {
            let event = SimEvent::BackgroundTraffic { lan: index.into(), stage: stage as u32 };
            context.queue.push(background.at, event);
        }
    }
}
