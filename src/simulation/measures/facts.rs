//! What is true in a run as it stands, for whoever judges it: of each job, whatever the servers
//! believe, and of each server. Facts are only read; they change nothing.

use crate::engine::Digest;
use crate::ids::{JobId, LanId, ServerId};
use crate::protocol::{CallResult, Message, Node, NodeView, Timer};
use crate::simulation::Simulation;
use crate::simulation::faxes::jobs;
use crate::simulation::faxes::jobs::{Outcome, PassingOn, Submission};
use crate::simulation::observer::Observer;
use crate::simulation::servers::site::Site;
use crate::simulation::telephony::calls::Kind;
use crate::units::{Octets, Time};

/// What is true of a job.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is true or not, whatever the others are")]
pub struct JobFacts<'s> {
    /// Which.
    pub id: JobId,
    /// How it ended, if it has.
    pub outcome: Option<Outcome>,
    /// The servers have taken the responsibility for it.
    pub accepted: bool,
    /// Its sender, a terminal, keeps the document still.
    pub is_kept: bool,
    /// Servers that hold every page.
    pub whole_at: &'s [ServerId],
    /// It is on its way from one server to another.
    pub moves: bool,
    /// How often it has been delivered.
    pub deliveries: u32,
    /// The results that its client has been told.
    pub reports: &'s [CallResult],
    /// Its client knows how it ended, or that the document has come.
    pub has_result: bool,
    /// The next in a circulation, which nobody submits before this one has been there or failed.
    pub next: Option<JobId>,
}

impl JobFacts<'_> {
    fn of(job: &jobs::Job) -> JobFacts<'_> {
        JobFacts {
            id: job.id,
            outcome: job.outcome,
            accepted: job.accepted,
            is_kept: job.submission() != Submission::Over,
            whole_at: &job.whole_at,
            moves: !job.hand_overs().is_empty(),
            deliveries: job.deliveries,
            reports: &job.reports,
            has_result: job.has_result,
            next: match job.passing_on {
                PassingOn::To { next, .. } => next,
                PassingOn::Nothing => None,
            },
        }
    }
}

/// What is true of a server, or of the queue.
#[derive(Clone, Copy, Debug)]
pub struct ServerFacts {
    /// What its logic has to do.
    pub view: NodeView,
    /// What its storage holds.
    pub stored: Octets,
    /// It has set something aside for a peer.
    pub sets_aside: bool,
}

/// How full a server is, or the queue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Levels {
    /// Lines that are busy.
    pub lines_busy: u32,
    /// Documents that wait for a line.
    pub waiting: u64,
    /// What its storage holds.
    pub stored: Octets,
}

impl<O: Observer> Simulation<'_, O> {
    /// The time of the last event.
    pub const fn now(&self) -> Time {
        self.now
    }

    /// Who watches.
    pub const fn observer(&self) -> &O {
        &self.observer
    }

    /// Events handled so far, but for those at which servers send heartbeats.
    pub const fn events(&self) -> u64 {
        self.events
    }

    /// How its digest stands.
    pub const fn digest(&self) -> &Digest {
        &self.digest
    }

    /// The name of a server, or of the queue.
    pub fn name_of(&self, server: ServerId) -> &str {
        self.scenario.server_name(server)
    }

    /// Whether the result of this job is on its way to its client.
    pub fn is_being_told(&self, id: JobId) -> bool {
        let tells = |message| matches!(message, Message::Result { job, .. } if job == id);
        self.lans.sessions().iter().any(|transfer| tells(transfer.message()))
    }

    /// Of each disturbance of the scenario, how many messages it has disturbed.
    pub fn disturbed(&self) -> &[u32] {
        self.lans.disturbed()
    }

    /// How often a server has stopped in the middle of what it does.
    pub(crate) const fn stopped_within_steps(&self) -> u32 {
        self.faults.stopped_within_steps()
    }

    /// The jobs that anything names still, in order of arrival.
    pub fn jobs(&self) -> impl Iterator<Item = JobFacts<'_>> {
        self.faxes.iter().map(JobFacts::of)
    }

    /// The servers in order, then the queue where there is one.
    pub fn servers(&self) -> impl Iterator<Item = ServerFacts> {
        (0..self.sites.len()).map(|number| {
            let (id, site) = (ServerId::from(number), &self.sites[number]);
            ServerFacts {
                view: self.node(id).view_of(id),
                stored: site.station.storage.used(),
                sets_aside: !site.station.volatile.promises.is_empty(),
            }
        })
    }

    /// Whether a storage has a document, or some of it.
    pub(crate) fn holds(&self, server: ServerId, job: JobId) -> bool {
        self.storage(server).held(job) > Octets::ZERO
    }

    /// How full a server is, or the queue.
    pub fn levels(&self, server: ServerId) -> Levels {
        let site = &self.sites[server.index()];
        Levels {
            lines_busy: site.lines.busy(),
            waiting: site.waiting_for_line.level(),
            stored: site.station.storage.used(),
        }
    }

    /// Whether the LAN interfaces (61) on a LAN find it congested.
    pub fn is_congested(&self, lan: LanId) -> bool {
        self.lans.model().is_congested(lan)
    }

    /// The server that calls this job's facsimile without having the document. (Where one dispatcher sees all
    /// storages, any server may send what one of them has.)
    pub fn calls_without_document(&self, job: JobId) -> Option<ServerId> {
        let job = self.faxes.get(job);
        let call = &self.telephony[job.call?];
        let is_there = |server: &ServerId| self.assumes.one_dispatcher || *server == call.server;
        let has_it = job.whole_at.iter().any(is_there);
        (call.kind == Kind::Outgoing && !has_it).then_some(call.server)
    }

    /// Whether the document of a job is on its way from one part to another, other than in a facsimile's call.
    pub fn is_moving(&self, job: JobId, from: Node, to: Node) -> bool {
        if let (Node::Server(from), Node::Server(to)) = (from, to) {
            let mut jobs = self.faxes.is_alive(job).then(|| self.faxes.get(job)).into_iter();
            return jobs
                .any(|job| job.hand_overs().iter().any(|it| it.from == from && it.to == to));
        }
        !self.lans.sessions().documents_between(job, from, to).is_empty()
    }

    /// Whether a server has stopped and will never come back.
    pub fn is_gone_for_good(&self, server: ServerId) -> bool {
        self.sites[server.index()].gone_for_good
    }

    /// Of the servers that may run again, those whose storages can hold this document as its terminal
    /// submits it: that which the terminal deals with, its peers, and the queue. None where the first is gone.
    pub fn storages_for(&self, id: JobId) -> usize {
        let server = self.server_for_document(id);
        if self.is_gone_for_good(server) {
            return 0;
        }
        let peers = self.peers.of(server);
        let is_near = |id: ServerId| {
            id == server || peers.contains(&id) || id.index() >= self.scenario.servers.len()
        };
        let octets = self.faxes.get(id).raw_size(&self.scenario.documents);
        let holds = |site: &Site| !site.gone_for_good && site.station.storage.capacity() >= octets;
        let sites = self.sites.iter().enumerate();
        sites.filter(|(id, site)| is_near((*id).into()) && holds(site)).count()
    }

    /// The timers of a server that name a job, each with it.
    pub fn timers(&self, server: ServerId) -> impl Iterator<Item = (Timer, JobId)> {
        let timers = self.sites[server.index()].station.volatile.timers.keys();
        timers.filter_map(|&timer| Some((timer, timer.job()?)))
    }
}
