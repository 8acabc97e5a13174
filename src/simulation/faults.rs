//! Failures and repairs of parts, and other traffic on the LANs: what the scenario does to the
//! network from outside.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::observer::{Observer, Step, TraceEvent, has_number};
use super::running::Running;
use super::{Event, Simulation, Todo};
use crate::engine::{Distribution, Stream, Streams};
use crate::ids::{JobId, LanId, ServerId};
use crate::network::facsimile::Coding;
use crate::network::measure::TimeWeighted;
use crate::protocol::{CallEnd, Input, Part};
use crate::record::findings::PartState;
use crate::scenario::{self, Scenario, When};
use crate::station;
use crate::systems::DispatcherAction;
use crate::units::{Span, Time};

/// What is done to the parts in a run, and how they stand.
pub(super) struct Faults {
    /// The faults of the scenario.
    all: Vec<Fault>,
    /// How often each part has failed and not been repaired.
    failures: BTreeMap<scenario::Part, u32>,
    /// Of each drain, whether its server has been stopped.
    drained: Vec<bool>,
    /// Of each server that stops in the middle of what it does.
    cuts: BTreeMap<ServerId, Cuts>,
    /// How often a server has stopped so.
    stopped_within_steps: u32,
    crews: Crews,
    /// Servers that run.
    running: Running,
}

impl Faults {
    pub(super) fn new(scenario: &Scenario, streams: &Streams) -> Self {
        let stream = |name: &str| streams.stream(&format!("fault {name}"));
        let all = scenario
            .faults
            .iter()
            .map(|fault| Fault { stream: stream(&fault.name), lines: VecDeque::new() });
        Self {
            all: all.collect(),
            failures: BTreeMap::new(),
            drained: vec![false; scenario.drains.len()],
            cuts: BTreeMap::new(),
            stopped_within_steps: 0,
            crews: Crews::default(),
            running: Running::new(scenario.servers.len()),
        }
    }

    /// What each fault has drawn by chance.
    pub(super) fn streams(&self) -> impl Iterator<Item = &Stream> {
        self.all.iter().map(|fault| &fault.stream)
    }

    /// Whether this drain has stopped its server.
    pub(super) fn drained(&mut self, drain: u32) -> &mut bool {
        &mut self.drained[drain as usize]
    }

    /// How often a server has stopped in the middle of what it does.
    pub(super) const fn stopped_within_steps(&self) -> u32 {
        self.stopped_within_steps
    }

    /// How many servers run, over time.
    pub(super) const fn running(&self) -> &Running {
        &self.running
    }

    /// Parts under repair, integrated over time.
    pub(super) fn under_repair(&self, now: Time) -> u128 {
        self.crews.under_repair.integral(now)
    }

    pub(super) fn reset_measures(&mut self, now: Time) {
        self.crews.under_repair.reset(now);
        self.running.reset(now);
    }
}

/// A fault of the scenario in a run.
struct Fault {
    stream: Stream,
    /// The lines that each failure took, in the order in which they will be repaired.
    lines: VecDeque<Vec<u32>>,
}

/// A server that stops before it carries out some of its outputs.
#[derive(Default)]
struct Cuts {
    /// Outputs that it has carried out.
    done: u64,
    /// Before which ones it stops, and by which fault.
    before: BTreeSet<(u32, u32)>,
}

impl Cuts {
    /// The server is to do this in a step. Says how much of it it will, and which fault then stops it.
    fn cut(&mut self, acts: &[DispatcherAction]) -> Option<(usize, u32)> {
        for (place, _) in acts.iter().enumerate().filter(|(_, act)| has_number(act)) {
            let next = self.before.first().copied();
            if let Some((_, fault)) = next.filter(|(number, _)| u64::from(*number) <= self.done + 1)
            {
                self.before.pop_first();
                return Some((place, fault));
            }
            self.done += 1;
        }
        None
    }
}

/// Who repairs parts.
#[derive(Debug, Default)]
struct Crews {
    /// Parts under repair: one for each crew that is at work.
    under_repair: TimeWeighted,
    /// Faults whose repair waits for a crew, with how long it will take.
    waiting: VecDeque<(u32, Span)>,
}

fn exponential(mean: Span, stream: &mut Stream) -> Span {
    let law = Distribution::Exponential { mean: mean.as_secs_f64() };
    Span::from_secs_f64(law.sample(stream))
}

impl<O: Observer> Simulation<'_, O> {
    pub(super) fn schedule_faults(&mut self) {
        for (index, fault) in self.scenario.faults.iter().enumerate() {
            if !fault.active || !self.has_part(fault.part) {
                continue;
            }
            let index = index as u32;
            match &fault.when {
                When::At { instants, .. } => {
                    for &at in instants {
                        self.queue.push(at, Event::Fault { fault: index });
                    }
                }
                When::Between { earliest, latest, .. } => {
                    let share = self.faults.all[index as usize].stream.unit_open();
                    let after = latest.since(*earliest).as_secs_f64() * share;
                    let at = *earliest + Span::from_secs_f64(after);
                    self.queue.push(at, Event::Fault { fault: index });
                }
                When::Random { .. } => self.schedule_next_failure(index),
                When::Outputs { numbers, .. } => {
                    if let (scenario::Part::Server(server), false) =
                        (fault.part, self.assumes.one_dispatcher)
                    {
                        let cuts = self.faults.cuts.entry(server).or_default();
                        cuts.before.extend(numbers.iter().map(|&number| (number, index)));
                    }
                }
            }
        }
    }

    /// Whether the part is there: the queue only where the rules have one.
    fn has_part(&self, part: scenario::Part) -> bool {
        match part {
            scenario::Part::Server(server) | scenario::Part::Storage(server) => {
                server.index() < self.sites.len()
            }
            _ => true,
        }
    }

    /// A part fails, and its repair is planned.
    pub(super) fn fault(&mut self, index: u32) {
        let fault = &self.scenario.faults[index as usize];
        if let scenario::Part::Hook(server) = fault.part {
            return self.sites[server.index()].pending_stuck_lines.push_back(index);
        }
        let repair_after = self.repair_after(index);
        // A dispatcher can't be frozen: to it, a paused server is a stopped one.
        if let (Some(server), Some(span), false) =
            (fault.pauses(), repair_after, self.assumes.one_dispatcher)
        {
            self.queue.push(self.now + span, Event::PauseEnds { fault: index });
            return self.pause(server, self.now + span);
        }
        match (fault.part, fault.slows_to) {
            (scenario::Part::Line(server), _) => {
                let lines = self.lines_fail(server, fault.lines, fault.hangs);
                if lines.is_empty() {
                    // No line is left to fail; a fault by chance comes again.
                    return self.schedule_next_failure(index);
                }
                self.faults.all[index as usize].lines.push_back(lines);
            }
            (scenario::Part::Imaging(server), Some(_)) => {
                self.foresee(fault.part);
                if self.sites[server.index()].slowed_by.is_empty() {
                    self.observer.see(self.now, &TraceEvent::GoesSlow(server));
                }
                self.sites[server.index()].slowed_by.push(index);
                self.outages.begin(self.now, fault.part, PartState::Slow);
                self.imaging_changes_pace(server);
            }
            (part, _) => self.part_fails_once_more(part),
        }
        match (repair_after, fault.part) {
            (Some(span), _) => self.repair_is_due(index, span),
            (None, scenario::Part::Server(server)) => {
                self.sites[server.index()].gone_for_good = true;
                self.let_go_of_journal(server);
            }
            (None, _) => {}
        }
    }

    /// A pause ends by itself, without a repair crew.
    pub(super) fn pause_ends(&mut self, index: u32) {
        if let Some(server) = self.scenario.faults[index as usize].pauses() {
            self.resume(server);
        }
        self.schedule_next_failure(index);
    }

    /// How long a failure that begins now lasts, if not for ever.
    fn repair_after(&mut self, index: u32) -> Option<Span> {
        match self.scenario.faults[index as usize].when {
            When::At { repair_after, .. }
            | When::Between { repair_after, .. }
            | When::Outputs { repair_after, .. } => repair_after,
            When::Random { mean_time_to_repair, .. } => {
                Some(exponential(mean_time_to_repair, &mut self.faults.all[index as usize].stream))
            }
        }
    }

    /// A crew repairs a part, which takes so long, as soon as there is one.
    fn repair_is_due(&mut self, index: u32, span: Span) {
        let at_work = self.faults.crews.under_repair.level();
        if self.scenario.repair_crews.is_some_and(|crews| at_work >= u64::from(crews)) {
            return self.faults.crews.waiting.push_back((index, span));
        }
        self.faults.crews.under_repair.set(self.now, at_work + 1);
        self.queue.push(self.now + span, Event::Repair { fault: index });
    }

    /// A part is repaired.
    pub(super) fn repair(&mut self, index: u32) {
        self.faults.crews.under_repair.set(self.now, self.faults.crews.under_repair.level() - 1);
        if let Some((next, span)) = self.faults.crews.waiting.pop_front() {
            self.repair_is_due(next, span);
        }
        let fault = &self.scenario.faults[index as usize];
        match (fault.part, fault.slows_to) {
            (scenario::Part::Line(server) | scenario::Part::Hook(server), _) => {
                self.lines_are_repaired(server, index);
            }
            (scenario::Part::Imaging(server), Some(_)) => {
                let slowed_by = &mut self.sites[server.index()].slowed_by;
                if let Some(place) = slowed_by.iter().position(|&fault| fault == index) {
                    slowed_by.remove(place);
                }
                if slowed_by.is_empty() {
                    self.observer.see(self.now, &TraceEvent::SlowNoMore(server));
                }
                self.outages.end(self.now, fault.part, PartState::Slow);
                self.imaging_changes_pace(server);
                self.imaging_is_usable(server);
            }
            (part, _) => self.part_is_repaired_once(part),
        }
        self.schedule_next_failure(index);
    }

    /// Carries out the outputs of a server's step, unless it stops before one of them. Then the step is in its journal, by
    /// which it does in its own storage what is left to do there as soon as it runs again. Nobody hears of the rest.
    pub(super) fn carry_out(
        &mut self,
        server: ServerId,
        input: &Input,
        acts: &mut Vec<DispatcherAction>,
    ) {
        let cuts = self.faults.cuts.get_mut(&server);
        let cut = cuts.and_then(|cuts| cuts.cut(acts));
        if let Some(drawn) = self.steps.drawn() {
            let done = cut.map_or(acts.len(), |(done, _)| done);
            self.show_step(server, input, &drawn, acts, done);
        }
        let Some((done, fault)) = cut else { return self.perform_all(acts) };
        // It may be that nothing but the journal names a job when the rest is not done.
        self.keep_journal(server);
        let accepted = acts.iter().filter_map(|act| match act {
            DispatcherAction::At(_, output) => output.accepted_job(),
            DispatcherAction::Move { .. } => None,
        });
        for job in accepted {
            self.befalls(server, station::Event::AcceptInterrupted(job));
        }
        for (number, act) in acts.drain(..).enumerate() {
            match act {
                DispatcherAction::At(server, output) if number < done => {
                    self.perform(server, output)
                }
                DispatcherAction::At(server, output) => {
                    if let Some(output) = output.durable_effect() {
                        self.perform(server, output);
                    }
                }
                DispatcherAction::Move { .. } => {}
            }
        }
        self.faults.stopped_within_steps += 1;
        self.todo.push_front(Todo::Stops(fault));
    }

    fn show_step(
        &mut self,
        server: ServerId,
        input: &Input,
        drawn: &[u32],
        acts: &[DispatcherAction],
        done: usize,
    ) {
        let job =
            input.job().filter(|&job| self.faxes.is_alive(job)).map(|job| self.faxes.get(job));
        let kinds = job.map_or((0, &[][..]), |job| (job.document, &job.pages[..]));
        let call = job.and_then(|job| job.call).map(|call| &self.telephony[call]);
        let (page, coding) = call.map_or((0, Coding::Mh), |call| (call.confirmed, call.coding));
        let step = Step { server, input, drawn, acts, done, kinds, page, coding };
        self.observer.step(self.now, &step);
    }

    fn see_fault(&mut self, part: scenario::Part, line: Option<u32>) {
        self.observer.see(self.now, &TraceEvent::FaultBegins { part, line });
    }

    fn see_repair(&mut self, part: scenario::Part, line: Option<u32>) {
        self.observer.see(self.now, &TraceEvent::Repaired { part, line });
    }

    fn schedule_next_failure(&mut self, index: u32) {
        let fault = &self.scenario.faults[index as usize];
        if let When::Random { mean_time_to_failure, .. } = fault.when {
            let stream = &mut self.faults.all[index as usize].stream;
            let after = exponential(mean_time_to_failure, stream);
            self.queue.push(self.now + after, Event::Fault { fault: index });
        }
    }

    /// A part that failed twice needs two repairs.
    pub(super) fn part_fails_once_more(&mut self, part: scenario::Part) {
        if self.faults.failures.get(&part).is_none_or(|&failures| failures == 0) {
            self.foresee(part);
        }
        self.outage_begins(part, PartState::Down, &mut |it| it.switch_off(part));
    }

    pub(super) fn part_is_repaired_once(&mut self, part: scenario::Part) {
        self.switch_on(part);
        self.outage_ends(part, PartState::Down);
    }

    /// A part stops working: by a fault, or as planned.
    pub(super) fn switch_off(&mut self, part: scenario::Part) {
        if let scenario::Part::Server(server) = part {
            self.stops_in_pause(server);
        }
        let failures = self.faults.failures.entry(part).or_default();
        *failures += 1;
        if *failures == 1 {
            self.see_fault(part, None);
            self.part_fails(part);
        }
    }

    /// The opposite of [`Self::switch_off`].
    pub(super) fn switch_on(&mut self, part: scenario::Part) {
        let failures = self.faults.failures.entry(part).or_default();
        *failures -= 1;
        if *failures == 0 {
            self.see_repair(part, None);
            self.part_works(part);
        }
    }

    /// So many lines of a server fail, or those that are left; says which.
    fn lines_fail(&mut self, server: ServerId, count: u32, hang: bool) -> Vec<u32> {
        let mut failed = Vec::new();
        while failed.len() < count as usize
            && let Some(line) = self.sites[server.index()].lines.lowest_in_service()
        {
            let part = scenario::Part::Line(server);
            self.see_fault(part, Some(line));
            self.outage_begins(part, PartState::Down, &mut |it| it.line_fails(server, line, hang));
            failed.push(line);
        }
        failed
    }

    /// The lines that this fault took first are idle again.
    fn lines_are_repaired(&mut self, server: ServerId, index: u32) {
        let lines = self.faults.all[index as usize].lines.pop_front().unwrap_or_default();
        let part = self.scenario.faults[index as usize].part;
        for line in lines {
            self.see_repair(part, Some(line));
            let site = &mut self.sites[server.index()];
            site.lines.repair_line(line);
            site.lines.unstick(line);
            self.line_is_idle(server);
            self.outage_ends(part, PartState::Down);
        }
    }

    /// A call on this line ends: says whether the line stays busy, because the far end does not
    /// clear.
    pub(super) fn line_sticks(&mut self, server: ServerId, line: u32, call: u32) -> bool {
        let site = &mut self.sites[server.index()];
        let Some(index) = site.pending_stuck_lines.pop_front() else { return false };
        site.lines.stick(self.now, line, call);
        self.see_fault(scenario::Part::Hook(server), Some(line));
        self.outage_begins(scenario::Part::Hook(server), PartState::Down, &mut |_| {});
        self.faults.all[index as usize].lines.push_back(vec![line]);
        if let Some(span) = self.repair_after(index) {
            self.repair_is_due(index, span);
        }
        true
    }

    /// Image processing goes on at the least share of its rate to which a fault slows it.
    fn imaging_changes_pace(&mut self, server: ServerId) {
        let site = &mut self.sites[server.index()];
        let faults = &self.scenario.faults;
        let shares = site.slowed_by.iter().filter_map(|&fault| faults[fault as usize].slows_to);
        if let Some(end) = site.imaging.slow_to(self.now, shares.fold(1.0, f64::min)) {
            let event = self.queue.push_cancellable(end, Event::Imaging { server });
            if let Some(former) = site.imaging_event.replace(event) {
                self.queue.cancel(former);
            }
        }
    }

    /// The logic learns that image processing is sound again, if it is.
    fn imaging_is_usable(&mut self, server: ServerId) {
        if self.sites[server.index()].imaging.is_sound() {
            self.give(server, Input::Usable(Part::Imaging));
        }
    }

    fn line_fails(&mut self, server: ServerId, line: u32, hangs: bool) {
        let lines = &mut self.sites[server.index()].lines;
        let broken = lines.fail_line(self.now, line);
        if hangs {
            lines.hang_line(line);
        }
        if let Some(call) = broken {
            self.break_call(call, CallEnd::Broken);
        }
    }

    fn part_fails(&mut self, part: scenario::Part) {
        match part {
            scenario::Part::Line(_) | scenario::Part::Hook(_) => {
                unreachable!("lines fail one by one")
            }
            scenario::Part::Unit(server) => self.befalls(server, station::Event::UnitFailed),
            scenario::Part::Storage(server) => {
                self.documents_stop_moving(server);
                self.befalls(server, station::Event::StorageFailed);
            }
            scenario::Part::Imaging(server) => {
                let jobs = self.imaging_stops(server);
                self.befalls(server, station::Event::ImagingFailed(&jobs));
            }
            scenario::Part::Server(server) => self.server_stops(server),
            scenario::Part::Lan(lan) => {
                self.with_lans(|lans, now, sink| lans.set_lan_up(now, lan, false, sink));
            }
            scenario::Part::Bridge(bridge) => {
                self.with_lans(|lans, now, sink| lans.set_bridge_up(now, bridge, false, sink));
            }
            scenario::Part::Trunk(trunk) => self.set_trunk_up(trunk, false),
            scenario::Part::Facsimile(facsimile) => self.set_facsimile_on(facsimile, false),
        }
    }

    fn part_works(&mut self, part: scenario::Part) {
        match part {
            scenario::Part::Line(_) | scenario::Part::Hook(_) => {
                unreachable!("lines are repaired one by one")
            }
            scenario::Part::Unit(server) => self.befalls(server, station::Event::UnitRepaired),
            scenario::Part::Storage(server) => {
                self.befalls(server, station::Event::StorageRepaired)
            }
            scenario::Part::Imaging(server) => {
                // Nothing has been queued since the failure: the logic is told so at once.
                let next = self.sites[server.index()].imaging.repair(self.now);
                assert!(next.is_none(), "a failed processor takes no documents");
                self.imaging_is_usable(server);
            }
            scenario::Part::Server(server) => self.server_starts(server),
            scenario::Part::Lan(lan) => {
                self.with_lans(|lans, now, sink| lans.set_lan_up(now, lan, true, sink));
            }
            scenario::Part::Bridge(bridge) => {
                self.with_lans(|lans, now, sink| lans.set_bridge_up(now, bridge, true, sink));
            }
            scenario::Part::Trunk(trunk) => self.set_trunk_up(trunk, true),
            scenario::Part::Facsimile(facsimile) => self.set_facsimile_on(facsimile, true),
        }
    }

    /// Image processing stops. Returns the documents that it had.
    fn imaging_stops(&mut self, server: ServerId) -> Vec<JobId> {
        let site = &mut self.sites[server.index()];
        if let Some(key) = site.imaging_event.take() {
            self.queue.cancel(key);
        }
        let lost = site.imaging.fail(self.now).into_iter();
        lost.map(|token| site.in_imaging.remove(token as usize).id()).collect()
    }

    /// The node learns that its storage has failed. It may still report on these jobs: they are let go after its step.
    pub(super) fn tell_of_lost_documents(&mut self, server: ServerId) {
        let documents = std::mem::take(&mut self.sites[server.index()].lost_documents);
        self.step(server, Input::StorageFailed);
        for job in documents {
            self.submission_failed(server, job.id());
            self.copy_leaves(server, job.id());
        }
    }

    fn server_stops(&mut self, server: ServerId) {
        self.keep_journal(server);
        self.set_running(server, false);
        let site = &mut self.sites[server.index()];
        site.stopped_at = Some(self.now);
        site.missed_by.clear();
        site.unheard_peers.clear();
        site.incarnation += 1;
        site.waiting_pages.clear();
        let imaging_had_failed = site.imaging.is_failed();
        self.imaging_stops(server);
        if !imaging_had_failed {
            // Image processing itself is sound; only its queue is gone.
            self.sites[server.index()].imaging.repair(self.now);
        }
        self.befalls(server, station::Event::Stopped);
        self.sessions_break(server);
        self.submissions_fail(server);
        self.submissions_move_on();
    }

    /// Records that a server stops or begins to run.
    pub(super) fn set_running(&mut self, server: ServerId, runs: bool) {
        self.sites[server.index()].running.set(self.now, runs.into());
        self.faults.running.change(self.now, server, if runs { 1 } else { -1 });
    }

    /// Keeps the jobs in a stopped server's journal until the server has read it.
    pub(super) fn keep_journal(&mut self, server: ServerId) {
        if self.sessions_tell() && self.sites[server.index()].journal.is_none() {
            self.sites[server.index()].journal = Some(self.faxes.keep_journal());
        }
    }

    pub(super) fn let_go_of_journal(&mut self, server: ServerId) {
        let Some(journal) = self.sites[server.index()].journal.take() else { return };
        for job in self.faxes.let_go_of_journal(journal) {
            self.job_leaves(job);
        }
    }

    fn server_starts(&mut self, server: ServerId) {
        // Its sessions are connected anew: what peers sent to the stopped server is lost.
        self.sessions_break(server);
        self.set_running(server, true);
        if let Some(at) = self.sites[server.index()].stopped_at.take() {
            self.observer
                .see(self.now, &TraceEvent::RunsAgain { server, after: self.now.since(at) });
        }
        let site = &mut self.sites[server.index()];
        let draining = site.drains > 0;
        let congested = self.lans.model().is_congested(site.lan);
        self.befalls(server, station::Event::Restarted { congested, draining });
        self.lines_seen(server);
        self.frees_room(server);
        self.submissions_move_on();
    }

    pub(super) fn schedule_other_traffic(&mut self) {
        for (index, lan) in self.scenario.lans.iter().enumerate() {
            for (stage, other) in lan.other_traffic.iter().enumerate() {
                let event = Event::OtherTraffic { lan: index.into(), stage: stage as u32 };
                self.queue.push(other.at, event);
            }
        }
    }

    pub(super) fn other_traffic(&mut self, lan: LanId, stage: u32) {
        let load = self.scenario.lans[lan.index()].other_traffic[stage as usize].load;
        self.with_lans(|lans, now, sink| lans.set_other_traffic(now, lan, load, sink));
    }
}
