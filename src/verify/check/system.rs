//! The system that is checked: a few real servers, their initial states, and everything that can
//! happen next in a state.
//!
//! How much may go wrong is two numbers: one for faults of all kinds, one for losses of all kinds.
//! Only this module decides which actions cost a fault or a loss.

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;

use smallvec::SmallVec;

use super::fingerprint::Fingerprint;
use crate::ids::{JobId, ServerId, TerminalId};
use crate::protocol::{CallEnd, Input, JobOptions, Node, Output, Timer};
use crate::systems::Rules;
use crate::verify::invariants;
use crate::verify::log::{Line, Taken};
use crate::verify::world::{
    Action, Before, Budget, Client, Job, Kind, Offered, Parcel, Setting, Site, State as Runs, World,
};

/// The size of a system, and how much may go wrong in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct System {
    /// The rules of all servers. Each server must decide for itself: no dispatcher decides for all.
    pub rules: Rules,
    /// Servers, each with a terminal.
    pub servers: u32,
    /// The number of faxes, of one page each. The search covers every mix of sent and received
    /// faxes at all servers, and one document for several receivers. All are sent to one number. If there are several, it covers
    /// servers with one line and with two.
    pub faxes: u32,
    /// The mixes also have deferred faxes and documents between terminals, both with priority and
    /// an expiry.
    pub services: bool,
    /// Pages that each storage holds.
    pub room: u32,
    /// How many times a server or a part of one may fail.
    pub faults: u8,
    /// How many messages, documents and calls may be lost, and how many messages may come twice.
    pub losses: u8,
    /// State-space reductions that are made.
    pub reductions: Reductions,
}

/// Kinds of faults that a search has only on request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ExtraFaults {
    /// Servers also stop within steps: before any of their outputs.
    pub stops_within_steps: bool,
    /// Servers also freeze, and continue later with their memory.
    pub pauses: bool,
}

/// These rules with equal spans: a search has no clock, and states must not differ in spans alone.
pub fn timeless(rules: Rules) -> Rules {
    rules.timeless()
}

/// State-space reductions that change no verdict. The code in `world` gives the reason for each.
///
/// These would save too little, or cost more than they save:
/// - To stop once every job is over, and to let only servers with something to do fail: less than a
///   tenth.
/// - To skip a world that was met before with as many faults and losses left, or more: 3 to 5 % of
///   the states.
/// - Partial-order reduction (steps of different servers in one order only): where nothing more may
///   go wrong, 2 to 4 % fewer states in twice the time, since no step says beforehand what it will
///   send.
/// - Confluence (a step that can as well come before all others): it would leave a fifth of the
///   states, but finding such a step takes a look at everything that can happen without it.
/// - Bisimulation (states with the same future): where nothing more may go wrong, it would merge
///   half of the states. But these differ in many small things, and the three most frequent were 4
///   to 9 % of the states.
/// - To skip a timer that leads back to the same state by steps without an alternative: 2 %.
/// - To reuse the result of an action where all that it reads is the same as in another state: a
///   quarter of the time with one thread and an eighth with two, but actions would have a second
///   implementation.
#[expect(clippy::struct_excessive_bools, reason = "each is made use of or not")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reductions {
    /// Renumbers rounds, in their order.
    pub rounds: bool,
    /// Delivers at once the messages that change nothing, whenever they come.
    pub idle: bool,
    /// Forgets what can't matter any more.
    pub dead: bool,
    /// Exchanges servers that differ only in their names.
    pub exchange: bool,
}

impl Reductions {
    /// All reductions.
    pub const ALL: Self = Self { rounds: true, idle: true, dead: true, exchange: true };
    /// No reductions.
    pub const NONE: Self = Self { rounds: false, idle: false, dead: false, exchange: false };
    /// For logs, which have the real round numbers.
    pub(in crate::verify) const OF_LOGS: Self = Self { idle: true, ..Self::NONE };

    /// Gives equivalent worlds the same form.
    pub(in crate::verify) fn tidy(self, world: &mut World) {
        // A heartbeat comes in the step that sends it, or not at all.
        world.drop_heartbeats();
        world.put_in_order();
        if self.idle {
            world.deliver_idle_messages();
        }
        if self.dead {
            world.forget_dead_variables();
        }
        if self.rounds {
            world.number_rounds_anew();
        }
        if self.exchange {
            world.put_servers_in_order();
        }
    }
}

/// A world, and how much may still go wrong in it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// The servers, what is on its way between them, and the ledger of jobs.
    pub world: World,
    /// Faults that may still come.
    pub faults: u8,
    /// Losses that may still come.
    pub losses: u8,
}

/// An action, with the random choices that servers make in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// A server that stops within the last action of the step.
    pub(super) within: Option<Action>,
    /// What happens.
    pub action: Action,
    /// A second action in the same step: the delivery of a heartbeat, or the first one of a message
    /// that comes twice.
    pub then: Option<Action>,
    /// The possibility that was taken at each random choice.
    pub choices: Vec<u32>,
}

impl Step {
    /// The actions, one after the other. (Nobody chooses when a message is doubled.)
    pub fn taken(&self) -> impl Iterator<Item = Taken> {
        let choices = self.choices.clone();
        let (before, last) = match self.then {
            None => (None, self.action),
            Some(then) => (Some(self.action), then),
        };
        let before = before.into_iter().chain(self.within).map(Taken::plain);
        before.chain([Taken { action: last, choices }])
    }
}

impl fmt::Display for Step {
    /// The actions as logs have them, one a line.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, taken) in self.taken().enumerate() {
            let gap = if number == 0 { "" } else { "\n" };
            write!(f, "{gap}{}", Line::of(&taken))?;
        }
        Ok(())
    }
}

/// Where a fax comes from, where it goes, and how it is handled.
#[derive(Clone, Copy, Debug)]
enum Fax {
    /// From a terminal to a facsimile.
    Sent,
    /// The same document as the fax before, which is sent as well.
    Again,
    /// From a facsimile to a terminal.
    Received,
    /// From a terminal to a facsimile, with priority, a time to send it and an expiry.
    Deferred,
    /// From a terminal to a terminal, handled like a deferred one.
    Internal,
}

/// What a step uses up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Cost {
    Nothing,
    Fault,
    Loss,
}

impl System {
    /// The mixes of faxes, each of which gives an initial state. Servers are alike, so that each
    /// fax is at a server that has one already, or at the first that has none.
    pub fn settings(&self) -> Vec<Setting> {
        let all = [Fax::Sent, Fax::Received, Fax::Deferred, Fax::Internal];
        let kinds = if self.services { &all[..] } else { &all[..2] };
        let mut mixes: Vec<Vec<(u32, Fax)>> = vec![Vec::new()];
        for _ in 0..self.faxes {
            mixes = mixes
                .into_iter()
                .flat_map(|mix| {
                    let next = mix.iter().map(|&(home, _)| home + 1).max().unwrap_or(0);
                    let homes = 0..(next + 1).min(self.servers);
                    let faxes = homes.flat_map(|home| kinds.iter().map(move |&kind| (home, kind)));
                    let again = mix.last().filter(|(_, fax)| matches!(fax, Fax::Sent | Fax::Again));
                    faxes
                        .chain(again.map(|&(home, _)| (home, Fax::Again)))
                        .map(move |fax| mix.iter().copied().chain([fax]).collect())
                        .collect::<Vec<_>>()
                })
                .collect();
        }
        let lines = 1..=self.faxes.min(2);
        let with = |lines| mixes.iter().map(move |mix| self.setting(mix, lines));
        lines.flat_map(with).collect()
    }

    fn setting(&self, mix: &[(u32, Fax)], lines: u32) -> Setting {
        let urgent = JobOptions { priority: 0, deferred: true, expires: true };
        let offered = |&(home, fax): &(u32, Fax)| {
            let terminal = TerminalId(home);
            match fax {
                Fax::Sent => Offered::Outgoing(terminal, 1, JobOptions::PLAIN),
                Fax::Again => Offered::Again(terminal, 1, JobOptions::PLAIN),
                Fax::Received => Offered::Incoming(terminal, 1),
                Fax::Deferred => Offered::Outgoing(terminal, 1, urgent),
                Fax::Internal => Offered::Internal(terminal, 1, urgent),
            }
        };
        Setting {
            rules: self.rules,
            servers: self.servers,
            lines,
            room: self.room,
            attempts: 2,
            jobs: mix.iter().map(offered).collect(),
            budget: Budget {
                losses: self.losses.into(),
                doubles: self.losses.into(),
                stops: self.faults.into(),
                deaths: self.faults.into(),
                failures: self.faults.into(),
                storages: self.faults.into(),
            },
        }
    }

    /// The initial states, one for each mix.
    pub fn roots(&self) -> Vec<State> {
        let begin = |setting: &Setting| {
            let (faults, losses) = (self.faults, self.losses);
            self.tidied(State { world: World::new(setting), faults, losses })
        };
        self.settings().iter().map(begin).collect()
    }

    /// As [`System::roots`], with these faults in what follows.
    pub(super) fn roots_with(&self, extra: ExtraFaults) -> Vec<State> {
        let mut roots = self.roots();
        for root in &mut roots {
            if extra.stops_within_steps {
                root.world.have_stops_within();
            }
            if extra.pauses {
                root.world.have_pauses();
            }
        }
        roots
    }

    /// Whether an initial state has servers that can be exchanged.
    pub(super) fn exchanges_servers(&self, extra: ExtraFaults) -> bool {
        self.reductions.exchange
            && self.roots_with(extra).iter().any(|root| root.world.twin().is_some())
    }

    /// The reduced form of a state, which all equivalent states have.
    pub(super) fn tidied(&self, mut state: State) -> State {
        // `State` counts the faults and losses that may still come. The world's budget only says
        // which kinds can.
        state.world.forget_budget();
        if state.faults == 0 {
            let losses_alone =
                Budget { stops: 0, deaths: 0, failures: 0, storages: 0, ..state.world.budget() };
            state.world.allow(losses_alone);
        }
        self.reductions.tidy(&mut state.world);
        state
    }

    /// Everything that can happen next, in an order that depends on the state alone.
    pub fn steps(&self, state: &State, each: impl FnMut(Step, State)) {
        self.steps_by(state, &mut Vec::new(), each);
    }

    /// As [`System::steps`], with a buffer for actions that is used again.
    pub(super) fn steps_by(
        &self,
        state: &State,
        actions: &mut Vec<Action>,
        mut each: impl FnMut(Step, State),
    ) {
        state.world.enabled_into(actions);
        let is_due = self.heartbeats(state, &mut each);
        let pace = Pace::of(&state.world, actions, is_due);
        for &action in actions.iter() {
            let Some((faults, losses)) = left(state, &action, &pace) else { continue };
            let left = (faults, losses);
            match action {
                // (What a server does about the first of two is no other than about one.)
                Action::Double(mail) => {
                    let then = Some(Action::Deliver(mail));
                    self.step(&state.world, left, (None, action, then), &mut each);
                }
                _ => self.step_and_stops(&state.world, left, (action, None), &mut each),
            }
        }
    }

    /// One action, and the same with a server that stops within it, if the search has that.
    fn step_and_stops(
        &self,
        world: &World,
        (faults, losses): (u8, u8),
        (action, then): (Action, Option<Action>),
        each: &mut impl FnMut(Step, State),
    ) {
        self.step(world, (faults, losses), (None, action, then), each);
        if let Some(faults) = faults.checked_sub(1).filter(|_| world.has_stops_within()) {
            for within in places_to_stop(world, action, then) {
                self.step(world, (faults, losses), (Some(within), action, then), each);
            }
        }
    }

    /// One action, with all results of its random choices.
    fn step(
        &self,
        world: &World,
        (faults, losses): (u8, u8),
        (within, action, then): (Option<Action>, Action, Option<Action>),
        each: &mut impl FnMut(Step, State),
    ) {
        let mut choices = Choices::default();
        loop {
            let world = happen(world, (within, action, then), |_, _, _| {}, &mut choices);
            let next = self.tidied(State { world, faults, losses });
            let step = Step { within, action, then, choices: choices.taken.clone() };
            // The next step may depend on names, so that the state can't stand for its twin: both
            // follow.
            if self.reductions.exchange
                && next.world.depends_on_names()
                && let Some(world) = next.world.twin()
            {
                each(step.clone(), State { world, faults, losses });
            }
            each(step, next);
            if !choices.next() {
                break;
            }
        }
    }

    /// The heartbeats that change something at their receivers. Returns whether there are any.
    fn heartbeats(&self, state: &State, each: &mut impl FnMut(Step, State)) -> bool {
        let State { world, faults, losses } = state;
        let heeded = world.heeded_heartbeats();
        for &mail in &heeded {
            if let Node::Server(from) = mail.from {
                let (action, then) =
                    (Action::Elapse(from, Timer::Heartbeat), Action::Deliver(mail));
                self.step_and_stops(world, (*faults, *losses), (action, Some(then)), each);
            }
        }
        !heeded.is_empty()
    }

    /// Whether everything is over: nothing is broken, every job is settled and nothing is left behind.
    pub fn is_at_rest(state: &State) -> bool {
        let world = &state.world;
        let well = |site: &Arc<Site>| match site.state {
            Runs::Up => {
                site.station.unit_works
                    && site.imaging_works
                    && site.station.storage.is_up()
                    && !site.congested
                    && !site.draining
            }
            Runs::Down => false,
            Runs::Gone => true,
        };
        let is_paused = |id: usize| world.is_paused(id.into());
        world.sites().iter().all(well)
            && !(0..world.sites().len()).any(is_paused)
            && invariants::at_rest(world).is_ok()
    }
}

/// What a step makes of a world. `watch` sees the steps of servers in its last action.
fn happen(
    world: &World,
    (within, action, then): (Option<Action>, Action, Option<Action>),
    watch: impl FnMut(ServerId, &Input, &[Output]),
    choices: &mut Choices,
) -> World {
    let mut world = world.clone();
    if then.is_some() {
        world.apply_choosing(&action, |n| choices.take(n));
    }
    if let Some(within) = within {
        world.apply(&within);
        world.forget_budget();
    }
    world.apply_with(&then.unwrap_or(action), watch, |n| choices.take(n));
    world
}

/// The places in a step at which a server can stop and leave something else behind than if it had stopped before the step
/// or after it: between a document and the journal, and before each output that somebody else notices.
fn places_to_stop(world: &World, action: Action, then: Option<Action>) -> Vec<Action> {
    let mut places = Vec::new();
    let receiver = match action {
        Action::Arrive(job) => match world.job(job).sender() {
            Some(Client::Sends(to)) => Some(to),
            _ => None,
        },
        Action::Carry(tie) => Some(tie.to),
        _ => None,
    };
    places.extend(receiver.map(|to| Action::StopWithin(to, Before::Input)));
    let mut choices = Choices::default();
    loop {
        let mut done: SmallVec<[u32; 4]> = world.sites().iter().map(|_| 0).collect();
        let watch = |server: ServerId, _: &Input, outputs: &[Output]| {
            let number = &mut done[server.index()];
            let mut may_stop_before = |number: u32| {
                let place = Action::StopWithin(server, Before::Output(number));
                if !places.contains(&place) {
                    places.push(place);
                }
            };
            for output in outputs {
                *number += 1;
                if output.is_externally_visible() {
                    may_stop_before(*number);
                }
            }
            if outputs.iter().any(|output| matches!(output, Output::Accept(_))) {
                may_stop_before(*number + 1);
            }
        };
        happen(world, (None, action, then), watch, &mut choices);
        if !choices.next() {
            return places;
        }
    }
}

/// How many faults and losses are left after `action`; `None` where it can't happen.
fn left(state: &State, action: &Action, pace: &Pace) -> Option<(u8, u8)> {
    let State { world, faults, losses } = state;
    // `heartbeats` has these.
    if world.is_prompt_heartbeat(action) {
        return None;
    }
    match cost(world, action, pace) {
        Cost::Nothing => Some((*faults, *losses)),
        Cost::Fault => Some((faults.checked_sub(1)?, *losses)),
        Cost::Loss => Some((*faults, losses.checked_sub(1)?)),
    }
}

/// What an action uses up.
fn cost(world: &World, action: &Action, pace: &Pace) -> Cost {
    match *action {
        // The peer runs, and its heartbeats are missing: the connection between the two is broken.
        Action::Elapse(_, Timer::Silence(peer)) if world.is_responsive(peer) => Cost::Fault,
        // Something quicker should have come before, and is late or lost.
        _ if is_slow(action) && pace.is_overtaken_by(action) => Cost::Loss,
        // A facsimile that is kept waiting hangs up in the end.
        Action::Hang(_) => Cost::Nothing,
        // And so does a server whose call to another can't go on.
        Action::Break(tie) => {
            let goes_on = [Action::Begin(tie), Action::Pass(tie), Action::Carry(tie)];
            let in_call = world.transfers().iter().any(|it| it.tie == tie && it.in_call);
            let goes_on = goes_on.iter().any(|action| world.fits(action));
            if in_call && !goes_on { Cost::Nothing } else { Cost::Loss }
        }
        _ => match action.kind() {
            Kind::Fault => Cost::Fault,
            Kind::Nuisance => Cost::Loss,
            Kind::Progress | Kind::Timer | Kind::Cure => Cost::Nothing,
        },
    }
}

/// Whether an action takes longer than messages do: timers, and what people do or repair.
const fn is_slow(action: &Action) -> bool {
    matches!(
        action,
        Action::Elapse(..)
            | Action::Restart(_)
            | Action::Repair(..)
            | Action::Congest(_, false)
            | Action::Drain(_, false)
            | Action::Submit(..)
            | Action::Call(_)
            | Action::Read(..)
            | Action::Hang(_)
    )
}

/// What is under way and comes before slow actions.
struct Pace {
    /// There is something quick: a message, a document on the LAN, a diagnosis, coding, or a
    /// heartbeat that would change something.
    quick: bool,
    /// Jobs with something under way, even if it is a call.
    jobs: SmallVec<[JobId; 4]>,
}

impl Pace {
    fn of(world: &World, actions: &[Action], heartbeat_is_due: bool) -> Self {
        let quick = |action: &Action| match *action {
            Action::Deliver(_)
            | Action::Arrive(_)
            | Action::LearnBroken(_)
            | Action::Diagnose(..)
            | Action::KeepLines(..)
            | Action::Code(..)
            | Action::Dial(..)
            | Action::Probe(..) => true,
            Action::Begin(tie) | Action::Pass(tie) | Action::Carry(tie) => {
                world.transfers().iter().any(|it| it.tie == tie && !it.in_call)
            }
            _ => false,
        };
        let quick = heartbeat_is_due || actions.iter().any(quick);
        Self { quick, jobs: actions.iter().filter_map(job_under_way).collect() }
    }

    fn is_overtaken_by(&self, action: &Action) -> bool {
        let job = match *action {
            Action::Elapse(_, timer) => timer.job(),
            Action::Submit(job, _)
            | Action::Call(job)
            | Action::Read(job, _)
            | Action::Hang(job) => Some(job),
            _ => None,
        };
        self.quick || job.is_some_and(|job| self.jobs.contains(&job))
    }
}

/// The job that this action goes on with.
fn job_under_way(action: &Action) -> Option<JobId> {
    match *action {
        Action::Arrive(job)
        | Action::Page(job)
        | Action::End(job)
        | Action::Code(_, job)
        | Action::Dial(_, job)
        | Action::Confirm(_, job)
        | Action::CallEnds(_, job, CallEnd::Complete) => Some(job),
        Action::Deliver(mail) => match mail.parcel {
            Parcel::Message(message) => message.job(),
            Parcel::Told(job) | Parcel::Shown(job) => Some(job),
        },
        Action::Begin(tie) | Action::Pass(tie) | Action::Carry(tie) | Action::LearnBroken(tie) => {
            Some(tie.job)
        }
        Action::Diagnose(_, diagnosis) | Action::KeepLines(_, diagnosis) => diagnosis.subject.job(),
        _ => None,
    }
}

/// Goes through all combinations of random choices. Each run of an action makes one of them.
#[derive(Debug, Default)]
struct Choices {
    /// The possibility taken at each choice of this run.
    taken: Vec<u32>,
    /// The number of possibilities at each choice.
    of: Vec<u32>,
    at: usize,
}

impl Choices {
    fn take(&mut self, n: u32) -> u32 {
        if self.at == self.taken.len() {
            self.taken.push(0);
            self.of.push(n);
        }
        self.at += 1;
        self.taken[self.at - 1]
    }

    /// The next combination, if there is one.
    fn next(&mut self) -> bool {
        self.at = 0;
        while let (Some(taken), Some(of)) = (self.taken.pop(), self.of.pop()) {
            if taken + 1 < of {
                self.taken.push(taken + 1);
                self.of.push(of);
                return true;
            }
        }
        false
    }
}

/// A state with the fingerprints of its servers. A state shares most servers with its successors,
/// whose fingerprints then need not be computed again.
#[derive(Debug)]
pub(super) struct Printed {
    pub(super) state: State,
    sites: SmallVec<[u64; 4]>,
}

impl Printed {
    /// An initial state.
    pub(super) fn root(state: State) -> Self {
        let sites = state.world.sites().iter().map(|site| Fingerprint::of(&**site)).collect();
        Self { state, sites }
    }

    /// A successor of this state.
    pub(super) fn next(&self, state: State) -> Self {
        let before = self.state.world.sites().iter().zip(&self.sites);
        let pairs = state.world.sites().iter().zip(before);
        let print = |(site, (old, &print)): (&Arc<Site>, (&Arc<Site>, &u64))| {
            if Arc::ptr_eq(site, old) { print } else { Fingerprint::of(&**site) }
        };
        let sites = pairs.map(print).collect();
        Self { state, sites }
    }

    /// The fingerprint of the whole state.
    pub(super) fn print(&self) -> u64 {
        use std::hash::Hasher;
        let mut print = Fingerprint::new();
        self.sites.iter().for_each(|&site| print.write_u64(site));
        self.state.world.hash_between(&mut print);
        print.write_u8(self.state.faults);
        print.write_u8(self.state.losses);
        print.finish()
    }
}

/// Keeps one copy of servers and jobs that are the same in many states. Each thread has its own:
/// reference counts that two threads change are slow.
#[derive(Debug, Default)]
pub(super) struct Shared {
    sites: Kept<Site>,
    jobs: Kept<Job>,
}

impl Shared {
    /// Replaces the servers and jobs of a state by equal ones that are kept.
    pub(super) fn share(&mut self, it: &mut Printed) {
        for (site, &print) in it.state.world.sites_mut().iter_mut().zip(&it.sites) {
            self.sites.share(site, print);
        }
        for job in it.state.world.jobs_mut() {
            let print = Fingerprint::of(&**job);
            self.jobs.share(job, print);
        }
    }
}

/// Values by their fingerprints.
#[derive(Debug)]
struct Kept<T>(HashMap<u64, Arc<T>>);

impl<T> Default for Kept<T> {
    fn default() -> Self {
        Self(HashMap::new())
    }
}

impl<T: PartialEq> Kept<T> {
    /// The table is emptied when it has more values than this.
    const MOST: usize = 1 << 15;

    fn share(&mut self, it: &mut Arc<T>, print: u64) {
        if self.0.len() > Self::MOST {
            self.0.clear();
        }
        let kept = self.0.entry(print).or_insert_with(|| Arc::clone(it));
        if !Arc::ptr_eq(kept, it) && *kept == *it {
            *it = Arc::clone(kept);
        }
    }
}
