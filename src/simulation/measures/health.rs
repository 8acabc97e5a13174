//! Which servers could do what at this moment, for invariants about progress. These are facts about the models, whatever the servers
//! believe, and share no code with the way in which servers find help.

use crate::ids::{JobId, Part, ServerId};
use crate::protocol::Node;
use crate::record::causes::Cause;
use crate::scenario::Scenario;
use crate::simulation::Simulation;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::observer::Observer;
use crate::simulation::telephony::calls::Kind;
use crate::station::Room;
use crate::units::{Octets, Span, Time};

/// About the bitmap of one page.
const PAGE: Octets = Octets::new(256 * 1024);
/// A disk that takes so long for a page is no help: a queue of faxes would take hours.
const SLOW_WRITE: Span = Span::from_secs(5);

impl<O: Observer> Simulation<'_, O> {
    pub(crate) const fn scenario(&self) -> &Scenario {
        self.scenario
    }

    pub(crate) fn peers_of(&self, server: ServerId) -> Vec<ServerId> {
        self.peers.of(server)
    }

    /// Whether a server runs and is not paused.
    pub(crate) fn is_responsive(&self, server: ServerId) -> bool {
        self.sites[server.index()].is_responsive()
    }

    pub(crate) fn is_draining(&self, server: ServerId) -> bool {
        self.sites[server.index()].drains > 0
    }

    /// Whether a server takes jobs, and could soon store so much more beside its reserve.
    pub(crate) fn has_spare_space(&self, server: ServerId, octets: Octets) -> bool {
        let storage = self.storage(server);
        self.sites[server.index()].takes_jobs()
            && self.has_fast_disk(server)
            && storage.works()
            && storage.room_for(octets) == Room::Plenty
    }

    /// Whether a server takes documents in fast enough not to hold up the messages behind them.
    pub(crate) fn has_fast_disk(&self, server: ServerId) -> bool {
        self.sites[server.index()].storage_rate.is_none_or(|rate| rate.time_for(PAGE) < SLOW_WRITE)
    }

    /// Whether a server's fax unit works.
    pub(crate) fn can_call(&self, server: ServerId) -> bool {
        self.sites[server.index()].can_call()
    }

    /// Whether a server could code a fax for a peer, and call with it.
    pub(crate) fn has_spare_line(&self, server: ServerId) -> bool {
        let site = &self.sites[server.index()];
        site.can_call()
            && site.imaging.is_sound()
            && self.spare_lines(server) > site.own_lines
            && self.telephony.trunks().all_down(server).is_none()
    }

    /// Whether the LANs work and are not congested.
    pub(crate) fn are_lans_sound(&self) -> bool {
        let is_of_lans = |part: &Part| matches!(part, Part::Lan(_) | Part::Bridge(_));
        !self.outages.down().iter().any(is_of_lans)
            && !(0..self.scenario.lans.len()).any(|lan| self.is_congested(lan.into()))
    }

    /// Whether nothing disturbs the messages between two servers at this time, and their clocks agree well enough for them to
    /// hear each other's heartbeats in time.
    pub(crate) fn are_connected(&self, at: Time, one: ServerId, other: ServerId) -> bool {
        let ratio = self.sites[one.index()].clock / self.sites[other.index()].clock;
        if self
            .assumes
            .heartbeat
            .is_some_and(|(_, misses)| ratio.max(1.0 / ratio) >= f64::from(misses))
        {
            return false;
        }
        let (one, other) = (Node::Server(one), Node::Server(other));
        let mut disturbances = self.scenario.disturbances.iter();
        !disturbances.any(|it| it.is_about(at, one, other) || it.is_about(at, other, one))
    }

    /// Whether everything works at this time, except servers that are gone for good or being drained.
    pub(crate) fn is_calm(&self, at: Time) -> bool {
        let is_excused = |part: &Part| matches!(*part, Part::Server(id) if self.is_gone_for_good(id) || self.is_draining(id));
        self.outages.down().iter().all(is_excused)
            && self.are_lans_sound()
            && self.sites.iter().all(|site| site.slowed_by.is_empty() && site.pause.is_none())
            && !self
                .scenario
                .disturbances
                .iter()
                .any(|it| (it.at..it.at + it.r#for + it.by).contains(&at))
    }

    /// The size of a fax as a bitmap, which no coded form exceeds.
    pub(crate) fn size_of(&self, job: JobId) -> Octets {
        self.faxes.get(job).raw_size(&self.scenario.documents)
    }

    /// A server that runs and regards itself as the job's owner.
    pub(crate) fn owner_of(&self, job: JobId) -> Option<ServerId> {
        let mut servers = (0..self.scenario.servers.len()).map(ServerId::from);
        servers.find(|&server| self.is_responsive(server) && self.node(server).owns(job))
    }

    /// The peer on which this server relies for the job's second copy.
    pub(crate) fn mirror_of(&self, server: ServerId, job: JobId) -> Option<ServerId> {
        self.node(server).counts_on(job)
    }

    /// The server at which a client's fax waits for a line, a trunk, disk space or a second copy.
    pub(crate) fn waits_for_resource(&self, job: JobId) -> Option<ServerId> {
        let job = self.faxes.get(job);
        let waits = match job.account.cause() {
            Cause::Line | Cause::Storage | Cause::SecondCopy => true,
            // A server takes a call that a full trunk rejects for one that the remote machine has not taken.
            Cause::Channel => job.attribution.full.is_none(),
            Cause::Pause | Cause::Call => matches!(job.attribution.failed, Some(Part::Trunk(_))),
            _ => false,
        };
        let is_clients = job.direction == Direction::Outgoing
            || job.direction == Direction::Internal && !job.accepted;
        (waits && is_clients && job.outcome.is_none()).then_some(job.attribution.server)
    }

    /// The server that has dialled this job's current call before its `send-at` or outside its `hours`.
    pub(crate) fn calls_outside_window(&self, job: JobId) -> Option<ServerId> {
        let call = &self.telephony[self.faxes.get(job).call?];
        (call.kind == Kind::Outgoing && !self.may_be_dialled(job, call.dialled))
            .then_some(call.server)
    }

    /// Whether a time is after the job's `send-at` and within its `hours`.
    pub(crate) fn may_be_dialled(&self, job: JobId, at: Time) -> bool {
        let job = self.faxes.get(job);
        let hours = self.scenario.traffic[job.flow as usize].hours.as_ref();
        at >= job.due && hours.is_none_or(|it| it.include(self.scenario.start, at))
    }

    /// The server of this job's current call.
    pub(crate) fn caller_of(&self, job: JobId) -> Option<ServerId> {
        Some(self.telephony[self.faxes.get(job).call?].server)
    }

    /// Whether any fax waits for its hours.
    pub(crate) fn has_postponed_dials(&self) -> bool {
        self.telephony.has_postponed_dials()
    }
}
