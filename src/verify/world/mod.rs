//! The world of searches, walks and replays: the real [servers](crate::station), with their queue where they have
//! one, but without time and without the models of the network. Everything that can happen next is
//! an [`Action`]. The whole world is one value.
//!
//! Any message on its way may be the next that comes, gets lost or comes twice. An armed timer may
//! run out at any moment. Documents have pages, and pages have no size. A ledger outside the
//! servers ([`Job`]) holds what is true of each document, whatever the servers believe. The world
//! leaves chance to its callers: they choose the next action, and what servers choose in it.

mod action;
mod canonical;
mod dial_log;
mod enabled;
mod events;
mod exchange;
mod faults;
mod happen;
mod idle;
mod job;
mod numbers;
mod offered;
mod pauses;
mod perform;
mod setting;
mod site;
mod state_reduction;
mod within_step;

pub(crate) use action::PAUSE;
pub use action::{Action, Before, Kind, Mail, Parcel, TimerName};

#[doc(hidden)]
pub use crate::compat::verify_world::*;

pub(in crate::verify) use dial_log::WrongCall;
pub use job::{Call, Client, Job, Journey, Stage};
pub use offered::Offered;
pub use setting::{Budget, Setting};
use site::size;
pub use site::{Diagnosis, Site, State};

/// The former name of [`Reservation`](crate::station::Reservation).
pub use crate::station::Reservation;
pub use crate::station::{PageState, TransferKey};

use std::collections::VecDeque;
use std::sync::Arc;

use smallvec::SmallVec;

use crate::ids::{FacsimileId, JobId, ServerId};
use crate::protocol::{ClusterLayout, HandoverSide, Input, Message, Output};
use crate::station::Event;
use crate::systems::Rules;
use crate::units::Octets;

/// A document on its way between servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Transfer {
    /// Who sends what to whom.
    pub tie: TransferKey,
    /// The message that carries the document.
    pub message: Message,
    /// It goes in a call, which takes a line on both sides.
    pub in_call: bool,
    /// The receiver takes it in.
    pub begun: bool,
    /// Its receiver has stopped, and its sender does not know yet.
    pub broken: bool,
    /// Pages that have arrived.
    pub pages: u32,
}

/// The servers, what is on its way between them, and the ledger of jobs.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct World {
    rules: Rules,
    lines: u32,
    /// Shared with the worlds before and after this one, as far as nothing has changed.
    sites: SmallVec<[Arc<Site>; 4]>,
    jobs: SmallVec<[Arc<Job>; 4]>,
    /// Messages on their way, sorted.
    mail: Vec<Mail>,
    transfers: Vec<Transfer>,
    budget: Budget,
    /// An impossible request of a server to its driver, if there was one.
    flaw: Option<&'static str>,
    /// Who stops within the next action, and where; nobody between steps of a search.
    stops_within: Option<(ServerId, Before)>,
    /// A search lets servers stop within steps, too.
    has_stops_within: bool,
    /// Servers may pause.
    has_pauses: bool,
    /// The servers that are paused, in order.
    paused: SmallVec<[ServerId; 2]>,
    dials: dial_log::DialLog,
    /// The nodes can be renamed, which symmetry reduction relies on.
    can_rename: bool,
    /// Inputs that the current action has still to give to servers; none between actions.
    todo: VecDeque<(ServerId, Input)>,
}

/// The one number that everybody calls. It has one line.
const NUMBER: FacsimileId = FacsimileId(0);

/// The most steps of servers that one action may cause. More are taken for an endless loop.
const MOST_STEPS: usize = 200;

impl World {
    /// The servers of `setting`, started, and its jobs, of which nobody has heard yet. Panics if
    /// one dispatcher decides for all servers.
    pub fn new(setting: &Setting) -> Self {
        let servers = setting.servers as usize;
        let setups = (0..servers).map(|id| site::setup(id.into(), servers, setting.attempts));
        let setups: Vec<_> = setups.collect();
        assert!(!setting.rules.are_ideal(), "each node decides for itself");
        let nodes = setting.rules.nodes(&ClusterLayout::new(&setups, &[]));
        let mutant = setting.rules.mutant();
        let site = |node| Arc::new(Site::new(node, mutant, size(setting.room)));
        let mut jobs: SmallVec<[Arc<Job>; 4]> = SmallVec::new();
        for (index, &offered) in setting.jobs.iter().enumerate() {
            let before = jobs.last().map(|job| &**job);
            jobs.push(Arc::new(Job::new((index + 1).into(), offered, before)));
        }
        let mut world = Self {
            rules: setting.rules,
            lines: setting.lines,
            sites: nodes.into_iter().map(site).collect(),
            jobs,
            mail: Vec::new(),
            transfers: Vec::new(),
            budget: setting.budget,
            flaw: None,
            stops_within: None,
            has_stops_within: false,
            has_pauses: false,
            paused: SmallVec::new(),
            dials: dial_log::DialLog::new(setting),
            can_rename: false,
            todo: VecDeque::new(),
        };
        world.can_rename = world.nodes_are_symmetric();
        for id in 0..world.sites.len() {
            world.give(id.into(), Input::Restarted);
        }
        world.step_until_idle(|_, _, _| {}, &mut |_| 0);
        world
    }

    /// Lets `action` happen. If it can't, changes nothing and returns false.
    pub fn apply(&mut self, action: &Action) -> bool {
        self.apply_choosing(action, |_| 0)
    }

    /// As [`World::apply`]; `choose` makes the random choices: it is given the number of
    /// possibilities, and returns the number of one, from 0.
    pub fn apply_choosing(&mut self, action: &Action, choose: impl FnMut(u32) -> u32) -> bool {
        self.apply_with(action, |_, _, _| {}, choose)
    }

    /// As [`World::apply_choosing`]; `watch` sees each step of a server: what it is given and what it does.
    pub fn apply_with(
        &mut self,
        action: &Action,
        watch: impl FnMut(ServerId, &Input, &[Output]),
        mut choose: impl FnMut(u32) -> u32,
    ) -> bool {
        let fits = self.fits(action);
        if let Action::StopWithin(server, before) = *action
            && fits
        {
            self.budget.stops -= 1;
            self.stops_within = Some((server, before));
        } else if fits {
            self.happen(*action);
            self.step_until_idle(watch, &mut choose);
            self.keep_count_of_copies();
            let sites = &self.sites;
            self.dials.retain(|job, server| sites[server.index()].station.storage.has(job));
        }
        fits
    }

    /// The servers, then the queue where there is one.
    pub fn sites(&self) -> &[Arc<Site>] {
        &self.sites
    }

    /// As [`World::sites`], to replace them by equal ones that are shared with other worlds.
    pub(in crate::verify) fn sites_mut(&mut self) -> &mut [Arc<Site>] {
        &mut self.sites
    }

    /// As [`World::jobs`], to replace them by equal ones that are shared with other worlds.
    pub(in crate::verify) fn jobs_mut(&mut self) -> &mut [Arc<Job>] {
        &mut self.jobs
    }

    /// The ledger of jobs; the first has number 1.
    pub fn jobs(&self) -> &[Arc<Job>] {
        &self.jobs
    }

    /// Messages on their way, sorted.
    pub fn mail(&self) -> &[Mail] {
        &self.mail
    }

    /// Documents on their way between servers.
    pub fn transfers(&self) -> &[Transfer] {
        &self.transfers
    }

    /// Whether each storage has room for all documents at once.
    pub fn has_ample_room(&self) -> bool {
        let all: u32 = self.jobs.iter().map(|job| job.pages).sum();
        self.sites.iter().all(|site| site.station.storage.capacity() >= size(all))
    }

    /// The rules that the servers follow.
    pub const fn rules(&self) -> &Rules {
        &self.rules
    }

    /// The node with the queue and the store of all servers, where there is one. Each terminal then
    /// deals only with its own server.
    pub fn queue(&self) -> Option<ServerId> {
        self.rules.have_queue().then(|| (self.sites.len() - 1).into())
    }

    /// Whether this node is the queue, which has no line, no unit and no terminal.
    pub fn is_queue(&self, id: ServerId) -> bool {
        self.queue() == Some(id)
    }

    /// What may still go wrong.
    pub const fn budget(&self) -> Budget {
        self.budget
    }

    /// Sets what may go wrong from now on.
    pub const fn allow(&mut self, budget: Budget) {
        self.budget = budget;
    }

    /// An impossible request of a server to its driver, if there was one.
    pub const fn flaw(&self) -> Option<&'static str> {
        self.flaw
    }

    /// A call that a server should not have made, if there was one.
    pub(in crate::verify) const fn wrong_call(&self) -> Option<WrongCall> {
        self.dials.wrong
    }

    /// How many storages must hold a job before it is accepted.
    pub const fn copies(&self) -> u32 {
        self.rules.assumptions().copies
    }

    /// The job of this number. Panics when there is none: servers make no jobs.
    pub fn job(&self, id: JobId) -> &Job {
        &self.jobs[id.index() - 1]
    }

    /// The numbers of all jobs.
    pub fn job_ids(&self) -> impl Iterator<Item = JobId> + use<> {
        (1..=self.jobs.len()).map(JobId::from)
    }

    /// The servers that hold every page of a job and are not gone for good.
    pub fn holders(&self, id: JobId) -> impl Iterator<Item = ServerId> {
        let pages = self.job(id).pages;
        let servers = (0..self.sites.len()).map(ServerId::from);
        servers.filter(move |&server| self.pages(server, id) == pages)
    }

    /// Pages of a job that this server has stored.
    pub fn pages(&self, server: ServerId, id: JobId) -> u32 {
        self.site(server).station.storage.size(self.job(id).image, id).get() as u32
    }

    /// Whether a transfer of this job will make its receiver a holder without any more help from
    /// the sender.
    pub fn whole_on_its_way(&self, id: JobId) -> bool {
        let pages = self.job(id).pages;
        self.transfers.iter().any(|t| t.tie.job == id && !t.broken && t.pages == pages)
    }

    fn job_mut(&mut self, id: JobId) -> &mut Job {
        Arc::make_mut(&mut self.jobs[id.index() - 1])
    }

    fn site(&self, id: ServerId) -> &Site {
        &self.sites[id.index()]
    }

    fn site_mut(&mut self, id: ServerId) -> &mut Site {
        Arc::make_mut(&mut self.sites[id.index()])
    }

    /// Queues an input for a server that is up. Others never get it.
    fn give(&mut self, server: ServerId, input: Input) {
        if self.site(server).is_up() {
            self.todo.push_back((server, input));
        }
    }

    /// Steps the servers until no input is left.
    fn step_until_idle(
        &mut self,
        mut watch: impl FnMut(ServerId, &Input, &[Output]),
        choose: &mut dyn FnMut(u32) -> u32,
    ) {
        let mut outputs = SmallVec::new();
        // One action can begin with many inputs, such as one for each line that works again.
        for _ in 0..MOST_STEPS + self.todo.len() {
            let Some((server, input)) = self.todo.pop_front() else {
                if self.stops_now() {
                    continue;
                }
                return;
            };
            self.befalls_choosing(server, Event::Input(&input), &mut outputs, choose);
            let stops = self.is_cut_short(server, &mut outputs);
            watch(server, &input, &outputs);
            for output in outputs.drain(..) {
                self.perform(server, output);
            }
            if stops {
                self.stops_now();
            }
        }
        self.flaw = Some("an action never terminates");
        self.todo.clear();
    }

    /// Counts no copies of a job as lost once it has all of them again. For that, a copy must have
    /// been made since the last was lost, and a server that runs must own the job. And no server
    /// may count on a lost copy, or be about to hear that one is safe.
    fn keep_count_of_copies(&mut self) {
        for id in self.job_ids() {
            let is_stale = |mail: &Mail| {
                matches!(mail.parcel, Parcel::Message(
                    Message::ReceptionComplete { job, .. }
                    | Message::Adopted { job, .. }
                    | Message::Void { job, side: HandoverSide::Giver, .. },
                ) if job == id)
            };
            // A server that is down may drop its copy when it is back.
            let holders = self.holders(id).filter(|&holder| self.site(holder).is_up()).count();
            let pages = self.job(id).pages;
            let is_misled = |site: &Arc<Site>| {
                let peer = site.logic().counts_on(id).filter(|_| site.is_up());
                peer.is_some_and(|peer| self.pages(peer, id) < pages)
            };
            let is_owned = |site: &Arc<Site>| site.is_up() && site.logic().owns(id);
            if self.job(id).copies_lost > 0
                && self.job(id).made_good
                && self.sites.iter().any(is_owned)
                && holders as u32 >= self.copies()
                && !self.mail.iter().any(is_stale)
                && !self.sites.iter().any(is_misled)
            {
                let job = self.job_mut(id);
                (job.copies_lost, job.made_good) = (0, false);
            }
        }
    }

    /// Lines of a server that are in no call.
    fn idle_lines(&self, server: ServerId) -> u32 {
        if self.is_queue(server) {
            return 0;
        }
        let incoming = self.jobs.iter().filter(|job| job.call_at(server).is_some()).count();
        let moving = |t: &&Transfer| t.in_call && (t.tie.from == server || t.tie.to == server);
        let moving = self.transfers.iter().filter(moving).count();
        self.lines.saturating_sub((self.site(server).calls.len() + incoming + moving) as u32)
    }

    /// Lines of a server that are idle and promised to nobody.
    fn free_lines(&self, server: ServerId) -> u32 {
        self.idle_lines(server).saturating_sub(self.site(server).station.volatile.promises.lines())
    }

    /// Room that the store keeps free for nobody.
    fn room_in_store(&self, store: ServerId) -> Octets {
        self.site(store).station.storage.free().saturating_sub(self.set_aside_in_store())
    }

    /// What the store, where there is one, keeps free for documents that servers have taken
    /// in from clients and callers. The servers pass them on to the store. Without that room both
    /// could be full of documents for each other.
    fn set_aside_in_store(&self) -> Octets {
        let servers = (0..self.sites.len()).map(ServerId::from);
        let of = |server| {
            let jobs = self.site(server).station.storage.jobs();
            jobs.map(move |job| self.room_set_aside_in_store(server, job)).sum::<Octets>()
        };
        servers.map(of).sum()
    }

    /// What the store keeps free for this job, since the server has it.
    fn room_set_aside_in_store(&self, server: ServerId, job: JobId) -> Octets {
        let Some(store) = self.queue().filter(|&store| store != server) else {
            return Octets::ZERO;
        };
        let begun =
            |t: &Transfer| t.begun && (t.tie.from, t.tie.to, t.tie.job) == (server, store, job);
        let has_it = self.site(store).station.storage.has(job) || self.transfers.iter().any(begun);
        if has_it { Octets::ZERO } else { self.site(server).station.storage.stored_size(job) }
    }

    /// Whether the store, where there is one, has so much room more.
    fn store_has_room(&self, octets: Octets) -> bool {
        self.queue().is_none_or(|store| octets <= self.room_in_store(store))
    }

    /// The server to which a terminal gives its document: its own, or else the next that is up.
    /// Where there is a queue, only its own.
    fn server_for(&self, job: &Job) -> Option<ServerId> {
        if self.queue().is_some() {
            return Some(job.home()).filter(|&home| self.is_responsive(home));
        }
        let servers = self.sites.len();
        let all = (0..servers).map(|next| ServerId::from((job.home().index() + next) % servers));
        all.into_iter().find(|&server| self.is_responsive(server))
    }
}
