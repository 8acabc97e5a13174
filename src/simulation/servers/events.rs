//! Gives stations their events, and shows them their surroundings.

use super::site::Site;
use crate::engine::{Key, Stream, Streams};
use crate::ids::{FacsimileId, JobId, ServerId};
use crate::network::imaging::Imaging;
use crate::network::pstn::TrunkGroup;
use crate::protocol::{Assumptions, DiagnosisReason, DispatcherAction, Input, Output, Part, Timer};
use crate::scenario::Scenario;
use crate::simulation::Simulation;
use crate::simulation::faxes::Faxes;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::faxes::references::Reference;
use crate::simulation::lans::messages::CONTROL;
use crate::simulation::observer::Observer;
use crate::simulation::telephony::Telephony;
use crate::simulation::telephony::hours::next_window;
use crate::station::{DocumentInfo, Environment, Event, StationEffect};
use crate::systems::Logic;
use crate::units::{Octets, Time};

/// What comes out of the stations, and what is drawn for them.
pub(crate) struct Steps {
    /// For choices by chance, by site.
    choices: Vec<Stream>,
    /// What the last step has drawn, if somebody follows the steps.
    drawn: Option<Vec<u32>>,
    /// The outputs of the last step.
    acts: Vec<DispatcherAction>,
    /// A stack: a deed may lead to another event, whose deeds are done before the next.
    pub(super) deeds: Vec<StationEffect<Key>>,
    /// The station that has the dispatcher, if there is one.
    dispatcher: ServerId,
}

impl Steps {
    pub(crate) fn new(scenario: &Scenario, streams: &Streams, are_followed: bool) -> Self {
        let choices = |name: &str| streams.stream(&format!("choices {name}"));
        let choices = scenario.sites().iter().map(|spec| choices(&spec.name)).collect();
        let (acts, deeds) = Default::default();
        Self { choices, drawn: are_followed.then(Vec::new), acts, deeds, dispatcher: ServerId(0) }
    }

    /// What the last step has drawn, if somebody follows the steps.
    pub(crate) fn drawn(&mut self) -> Option<Vec<u32>> {
        self.drawn.as_mut().map(std::mem::take)
    }

    /// The streams of which anything was drawn.
    pub(crate) fn streams(&self) -> impl Iterator<Item = &Stream> {
        self.choices.iter().filter(|stream| stream.has_drawn())
    }
}

impl<O: Observer> Simulation<'_, O> {
    /// A station takes an event, and its deeds are done.
    #[expect(clippy::inline_always, reason = "callers know their event, so that one arm is left")]
    #[inline(always)]
    pub(crate) fn befalls(&mut self, server: ServerId, event: Event<'_, Key>) {
        if self.assumes.one_dispatcher {
            self.lend_dispatcher(server);
        }
        let store = self.store_of(server).map(|store| self.storage(store).free());
        let Self { scenario, assumes, now, sites, steps, faxes, telephony, .. } = self;
        let Site { station, lines, imaging, .. } = &mut sites[server.index()];
        let (first, now) = (steps.deeds.len(), *now);
        let mut around = Around {
            server,
            now,
            scenario,
            assumes,
            faxes,
            telephony,
            lines,
            imaging,
            store,
            steps,
        };
        station.handle_event(event, &mut around);
        if self.steps.deeds.len() > first {
            self.do_deeds(server, first);
        }
    }

    #[cold]
    fn lend_dispatcher(&mut self, to: ServerId) {
        let from = std::mem::replace(&mut self.steps.dispatcher, to);
        if let Ok([from, to]) = self.sites.get_disjoint_mut([from.index(), to.index()]) {
            to.station.swap_dispatcher(&mut from.station);
        }
    }

    /// The site that has this server's node and its queues for numbers: as a rule its own.
    pub(crate) fn deciding(&self, server: ServerId) -> &Site {
        &self.sites
            [if self.assumes.one_dispatcher { self.steps.dispatcher } else { server }.index()]
    }

    /// The node of this server, or the one dispatcher.
    pub(crate) fn node(&self, server: ServerId) -> &Logic {
        self.deciding(server).station.node()
    }

    /// A node takes an input, and its outputs are carried out.
    pub(crate) fn step(&mut self, id: ServerId, input: Input) {
        if self.sites[id.index()].pause.is_some() && self.holds_input(id, input) {
            return;
        }
        // A dispatcher that sees all hears of servers that are stopped, too.
        if self.sites[id.index()].is_up() || self.assumes.one_dispatcher {
            self.befalls(id, Event::Input(&input));
            let mut acts = std::mem::take(&mut self.steps.acts);
            self.carry_out(id, &input, &mut acts);
            self.steps.acts = acts;
            if let Some(waiting) = self.node(id).waiting_for_line() {
                self.sites[id.index()].waiting_for_line.set(self.now, waiting as u64);
            }
            if let Input::Diagnosed { subject: DiagnosisReason::Job(job), .. } = input {
                self.held_if_waiting(id, job);
            }
        }
    }

    /// The dispatcher does what is to be done before this part, or the whole server, fails.
    pub(crate) fn dispatcher_foresees(&mut self, server: ServerId, part: Option<Part>) {
        self.befalls(server, Event::FaultImminent(part));
        // It is no step that anybody follows.
        self.steps.drawn();
        let mut acts = std::mem::take(&mut self.steps.acts);
        self.perform_all(&mut acts);
    }

    /// Does what a node has decided, in order.
    pub(crate) fn perform_all(&mut self, acts: &mut Vec<DispatcherAction>) {
        for act in &*acts {
            match *act {
                DispatcherAction::At(server, output) => self.perform(server, output),
                DispatcherAction::Move { job, from } => self.move_document(job, from),
            }
        }
        acts.clear();
    }

    /// Gives an output to its station, unless it is about something that only runs have.
    pub(crate) fn perform(&mut self, server: ServerId, output: Output) {
        // After a stop a server may speak of a job that was over long ago for everybody else.
        if output.job().is_some_and(|job| !self.faxes.is_alive(job)) {
            return;
        }
        match output {
            Output::Code(job) => return self.wants_coding(server, job),
            Output::Store { job, .. } if self.assumes.one_dispatcher => {
                return self.store_in_pool(server, job);
            }
            Output::Dial { job, .. } if self.waits_for_hours(server, job) => return,
            Output::Discard(job) if self.keeps_pages_for_next_call(server, job) => return,
            Output::Disarm(Timer::Heartbeat) => self.lans.heartbeats().end(server),
            _ => {}
        }
        self.befalls(server, Event::Output(&output));
    }
}

/// The run as one station sees it.
struct Around<'a> {
    server: ServerId,
    now: Time,
    scenario: &'a Scenario,
    assumes: &'a Assumptions,
    faxes: &'a Faxes,
    telephony: &'a Telephony,
    lines: &'a TrunkGroup,
    imaging: &'a Imaging,
    store: Option<Octets>,
    steps: &'a mut Steps,
}

impl Environment for Around<'_> {
    type TimerKey = Key;
    type JobHandle = Reference;
    const HEADER_SIZE: Octets = CONTROL;
    const SIZE_ROUNDING: Octets = Octets::ZERO;

    #[inline]
    fn push_effect(&mut self, deed: StationEffect<Key>) {
        self.steps.deeds.push(deed);
    }

    #[inline]
    fn queue_output(&mut self, act: DispatcherAction) {
        self.steps.acts.push(act);
    }

    fn choose(&mut self, n: u32) -> u32 {
        let choice = self.steps.choices[self.server.index()].below(n);
        if let Some(drawn) = &mut self.steps.drawn {
            drawn.push(choice);
        }
        choice
    }

    fn server(&self) -> ServerId {
        self.server
    }

    #[inline]
    fn job_handle(&self, job: JobId) -> Reference {
        self.faxes.refer(job)
    }

    #[inline]
    fn document(&self, job: JobId) -> DocumentInfo {
        let job = self.faxes.get(job);
        DocumentInfo {
            image: job.legs.first,
            is_shared: job.legs.count > 1,
            is_outgoing: job.direction == Direction::Outgoing,
            to: job.facsimile,
            priority: job.handling.priority,
            is_overdue: job.expires.is_some_and(|at| at <= self.now),
        }
    }

    fn has_page(&self, job: JobId) -> bool {
        let job = self.faxes.get(job);
        job.call.is_some_and(|call| self.telephony[call].confirmed < job.pages_stored)
            || job.whole_at.contains(&self.server)
    }

    fn is_handing_over(&self, job: JobId) -> bool {
        self.faxes.get(job).passed_on_by(self.server).is_some()
    }

    fn shared_store_space(&self) -> Option<Octets> {
        self.store
    }

    fn imaging_works(&self) -> bool {
        !self.imaging.is_failed()
    }

    fn idle_lines(&self) -> u32 {
        self.lines.idle()
    }

    fn takes_back_dials(&self) -> bool {
        self.assumes.takes_back_dials
    }

    fn is_in_send_window(&self, job: JobId) -> bool {
        next_window(self.scenario, self.faxes.get(job), self.now).is_none()
    }

    fn idle_channels(&self) -> u32 {
        self.telephony.idle_channels(self.server)
    }

    fn trunks_are_full(&self, job: JobId) -> bool {
        let flow = &self.scenario.traffic[self.faxes.get(job).flow as usize];
        self.telephony.trunks_are_full(self.server, flow.channels)
    }

    fn destination_lines(&self, to: FacsimileId) -> u32 {
        self.scenario.facsimiles[to.index()].lines
    }
}
