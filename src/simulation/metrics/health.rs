//! Queries about what each server could do right now, used by the liveness invariants.
//!
//! The answers about resources come from the simulated hardware rather than from what the servers
//! believe. The queries share no code with the protocols' search for a helper (a peer that takes
//! over a fax).

use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::{Bytes, Span, Time};
use crate::node::station::{ImagingState, SpaceLevel};
use crate::protocol::Node;
use crate::record::causes::Cause;
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::server_choice::ServerChoice;
use crate::simulation::telephony::calls::CallKind;
use crate::simulation::{Observer, Simulation};

/// The approximate size of one page as a bitmap.
const TYPICAL_PAGE_SIZE: Bytes = Bytes::new(256 * 1024);
/// A disk that takes this long to write a page is too slow to help: a queue of faxes would take
/// hours.
const SLOW_WRITE: Span = Span::from_secs(5);

impl<O: Observer> Simulation<'_, O> {
    pub(crate) const fn scenario(&self) -> &Scenario {
        self.state.context.scenario
    }

    pub(crate) fn peers_of(&self, server: ServerId) -> Vec<ServerId> {
        self.state.servers.peers_of(server)
    }

    /// Returns when `server` last took over as a standby.
    pub(crate) fn last_switchover(&self, server: ServerId) -> Option<Time> {
        self.state.servers.last_switchover(server)
    }

    /// Returns whether `server` is up and not paused.
    pub(crate) fn is_responsive(&self, server: ServerId) -> bool {
        self.state.servers[server].is_responsive()
    }

    pub(crate) fn is_draining(&self, server: ServerId) -> bool {
        self.state.servers[server].lifecycle.drain_count()
            > u32::from(self.state.servers.is_idle_standby(server))
    }

    /// Returns whether `server` accepts jobs and could promptly store `bytes` more without its
    /// free space falling below the low-water mark.
    pub(crate) fn has_spare_space(&self, server: ServerId, bytes: Bytes) -> bool {
        let disk = self.state.servers.disk(server);
        self.state.servers[server].accepts_jobs()
            && self.has_fast_disk(server)
            && disk.is_up()
            && disk.space_level_after(bytes) == SpaceLevel::Plenty
    }

    /// Returns whether `server` writes documents fast enough not to delay the messages queued
    /// behind them.
    pub(crate) fn has_fast_disk(&self, server: ServerId) -> bool {
        self.state.servers[server]
            .config
            .disk_rate()
            .is_none_or(|rate| rate.time_for(TYPICAL_PAGE_SIZE) < SLOW_WRITE)
    }

    /// Returns whether `server` has stopped at some time in this run.
    pub(crate) fn has_restarted(&self, server: ServerId) -> bool {
        self.state.servers[server].lifecycle.incarnation() > 0
    }

    /// Returns whether the server can make and answer calls: it is up and not paused, and its fax
    /// modem works.
    pub(crate) fn can_call(&self, server: ServerId) -> bool {
        self.state.servers[server].can_call()
    }

    /// Returns whether `server` could encode and send a fax for a peer, without using the lines
    /// that it keeps for its own clients.
    pub(crate) fn has_spare_line(&self, server: ServerId) -> bool {
        let host = &self.state.servers[server];
        host.can_call()
            && host.renderer.state(self.state.context.now) == ImagingState::Ready
            && self.core().spare_lines(server) > host.config.own_lines()
            && self.has_working_trunk(server)
    }

    /// Returns whether `server` has a trunk that is up, or needs none.
    pub(crate) fn has_working_trunk(&self, server: ServerId) -> bool {
        self.state.telephony.trunks().cut_off_by(server).is_none()
    }

    /// Returns whether all LANs and bridges work and no LAN is congested.
    pub(crate) fn are_lans_healthy(&self) -> bool {
        !self.state.outages.down().iter().any(|part| part.is_network())
            && !(0..self.state.context.scenario.lans.len()).any(|lan| self.is_congested(lan.into()))
    }

    /// Returns whether a working route joins two servers, and neither has a congested LAN.
    pub(crate) fn has_clear_path(&self, first: ServerId, second: ServerId) -> bool {
        self.core().blame().failed_link(first, second).is_none()
            && ![first, second]
                .iter()
                .any(|&server| self.is_congested(self.state.servers[server].config.lan()))
    }

    pub(crate) fn does_sender_reach(&self, job: JobId, server: ServerId) -> bool {
        ServerChoice::of_sender(self.core(), job).reaches(server)
    }

    pub(crate) fn is_due(&self, job: JobId) -> bool {
        self.state.faxes.get(job).due <= self.now()
    }

    /// Returns whether no disturbance (scheduled loss, duplication or delay) affects messages
    /// between the two servers at time `at`, and their clock rates are close enough for heartbeats
    /// to arrive in time.
    pub(crate) fn are_connected(&self, at: Time, first: ServerId, second: ServerId) -> bool {
        let clock_ratio = self.state.servers[first].config.clock_rate()
            / self.state.servers[second].config.clock_rate();
        if self
            .state
            .context
            .assumptions
            .heartbeat
            .is_some_and(|(_, misses)| clock_ratio.max(1.0 / clock_ratio) >= f64::from(misses))
        {
            return false;
        }
        let first = Node::Server(first);
        let second = Node::Server(second);
        let mut disturbances = self.state.context.scenario.disturbances.iter();
        !disturbances.any(|it| it.applies_to(at, first, second) || it.applies_to(at, second, first))
    }

    /// Returns whether everything works at time `at`. Servers that have stopped permanently or are
    /// being drained are disregarded.
    pub(crate) fn is_fault_free(&self, at: Time) -> bool {
        let is_exempt = |part: &Part| {
            matches!(
                *part,
                Part::Server(id) if self.is_gone_for_good(id) || self.is_draining(id)
            )
        };
        self.state.outages.down().iter().all(is_exempt)
            && self.are_lans_healthy()
            && self.state.servers.iter().all(|host| !host.renderer.is_slowed() && !host.lifecycle.is_paused())
            // A disturbance starts at `it.at` and lasts for `it.r#for`. A message that it delays
            // may arrive up to `it.by` after that.
            && !self.state.context.scenario
                .disturbances
                .iter()
                .any(|it| (it.at..it.at + it.r#for + it.by).contains(&at))
    }

    /// Returns the size of a fax as a bitmap, which is an upper bound on its encoded size.
    pub(crate) fn bitmap_size(&self, job: JobId) -> Bytes {
        self.state.faxes.get(job).raw_size(&self.state.context.scenario.documents)
    }

    /// Returns a responsive server that considers itself the job's owner.
    pub(crate) fn owner_of(&self, job: JobId) -> Option<ServerId> {
        let mut servers = (0..self.state.context.scenario.servers.len()).map(ServerId::from);
        servers
            .find(|&server| self.is_responsive(server) && self.state.servers.node(server).owns(job))
    }

    /// Returns the job's mirror: the peer that `server` relies on to hold the second copy.
    pub(crate) fn mirror_of(&self, server: ServerId, job: JobId) -> Option<ServerId> {
        self.state.servers.node(server).counts_on(job)
    }

    /// Returns the server at which a client's fax is waiting for a line, a trunk, disk space or a
    /// second copy. Returns `None` if the fax is not waiting for any of these, or did not come from
    /// a client.
    pub(crate) fn server_lacking_resource(&self, job: JobId) -> Option<ServerId> {
        let job = self.state.faxes.get(job);
        let is_waiting = match job.time_account.cause() {
            Cause::Line | Cause::Disk | Cause::SecondCopy => true,
            // If a full trunk rejected the fax's call, the fax does not count as waiting. Its
            // server cannot distinguish that rejection from one by the remote machine.
            Cause::Channel => job.attribution.saturated.is_none(),
            // A fax that is being retried because its trunk has failed counts as waiting for that
            // trunk, unless its server has another, which is then full.
            Cause::Pause | Cause::Call => {
                matches!(
                    job.attribution.failed,
                    Some(Part::Trunk(_) | Part::Lan(_) | Part::Bridge(_))
                ) && !self.has_working_trunk(job.attribution.server)
            }
            _ => false,
        };
        let is_from_client = job.direction == Direction::Outgoing
            || job.direction == Direction::Internal && !job.accepted;
        (is_waiting && is_from_client && job.outcome.is_none()).then_some(job.attribution.server)
    }

    /// Returns the server that dialled the job's current call, if it did so outside the job's send
    /// window (see [`Self::is_in_send_window`]).
    pub(crate) fn caller_outside_send_window(&self, job: JobId) -> Option<ServerId> {
        let call = &self.state.telephony[self.state.faxes.get(job).call?];
        (call.kind == CallKind::Outgoing && !self.is_in_send_window(job, call.dialled_at))
            .then_some(call.server)
    }

    /// Returns whether `at` is in the job's send window: no earlier than the `send-at` time of its
    /// traffic source, and within that source's `hours`.
    pub(crate) fn is_in_send_window(&self, job: JobId, at: Time) -> bool {
        let job = self.state.faxes.get(job);
        let hours = self.state.context.scenario.traffic[job.source as usize].hours.as_ref();
        at >= job.due && hours.is_none_or(|it| it.include(self.state.context.scenario.start, at))
    }

    /// Returns the server at the near end of the job's current call, whether it made or answered
    /// the call.
    pub(crate) fn server_in_call(&self, job: JobId) -> Option<ServerId> {
        Some(self.state.telephony[self.state.faxes.get(job).call?].server)
    }

    /// Returns whether any fax is waiting for its send window to open.
    pub(crate) fn has_postponed_dials(&self) -> bool {
        self.state.telephony.has_postponed_dials()
    }
}
