//! Gives idle lines and trunk channels to the faxes that wait for them.
//!
//! A line that becomes idle is offered to its server's node. A channel for which servers have been
//! waiting is assigned before that, in one step that covers all servers of the trunk pool and all
//! their trunks. An offer may leave a line idle, for example if its fax has expired, so a review
//! follows it and assigns whatever is left. The invariants in `verify::fuzz::invariants::waste`
//! check the result.

use smallvec::SmallVec;

use super::Telephony;
use super::trunk_pools::planned_calls;
use super::trunks::ChannelGrant;
use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::base::units::Time;
use crate::node::station;
use crate::protocol::{CallEnd, Input, Output, Part};
use crate::simulation::servers::Servers;
use crate::simulation::{Context, Core, FollowUp};

/// The reviews of a server's idle lines.
///
/// A review can cause inputs that ask for another one. It is not repeated in a situation that it has
/// met since the last event, so that an instant ends even if a node keeps returning the line.
#[derive(Debug, Default)]
pub(crate) struct LineReviews {
    is_queued: bool,
    /// The time and number of the last event that was followed by a review.
    event: (Time, u64),
    reviewed: Vec<LineDemand>,
}

/// The idle lines of a server and the faxes that want them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct LineDemand {
    spare_lines: u32,
    waiting_faxes: Option<usize>,
    next_fax: Option<(u8, JobId)>,
    next_in_destination_queue: Option<JobId>,
}

impl LineReviews {
    /// Allows all reviews again, because a trunk has changed in the middle of an event.
    pub(super) fn forget(&mut self) {
        self.reviewed.clear();
    }

    /// Records a review after `event`. Returns `false` if it would be a repeat.
    fn record(&mut self, event: (Time, u64), demand: LineDemand) -> bool {
        if std::mem::replace(&mut self.event, event) != event {
            self.reviewed.clear();
        }
        let is_new = !self.reviewed.contains(&demand);
        self.reviewed.extend(is_new.then_some(demand));
        is_new
    }
}

/// Lines and channels that have become idle.
impl Core<'_, '_> {
    /// Offers a line of `server` that has just become idle to its node, and to its faxes that are
    /// queued for a number.
    pub(super) fn offer_freed_line(&mut self, server: ServerId) {
        self.offer_idle_line(server);
        self.servers.wake_destination_queue(&mut self.context, server);
    }

    /// Offers an idle line to the node of `server`, if the server could use it. Without a channel,
    /// the line can still go through its turnaround for a waiting fax.
    pub(crate) fn offer_idle_line(&mut self, server: ServerId) {
        if self.ignores_idle_lines(server) {
            return;
        }
        if self.servers[server].can_call() && self.spare_lines(server) > 0 {
            self.context.follow_ups.push_back(FollowUp::OfferLine(server));
        } else {
            self.start_advance_turnarounds(server);
        }
    }

    /// Returns whether an offer of a line can change nothing at `server`.
    #[inline]
    pub(crate) fn ignores_idle_lines(&self, server: ServerId) -> bool {
        !self.step_state.needs_every_line_offer() && !self.servers.has_claim_to_line(server)
    }

    /// Offers each spare line of `server` (see [`Self::spare_lines`]) to its node.
    pub(crate) fn offer_all_idle_lines(&mut self, server: ServerId) {
        for _ in 0..self.spare_lines(server).max(1) {
            self.offer_idle_line(server);
        }
    }

    /// Tells the node of `server` of an idle line, unless it or the last channel has been taken.
    pub(crate) fn deliver_line_offer(&mut self, server: ServerId) {
        if self.spare_lines(server) > 0 {
            // A probe that finds no line in this step keeps waiting.
            let served_probes = self.servers[server].waiting_probes;
            self.step_node(server, Input::Usable(Part::Line));
            let probes = &mut self.servers[server].waiting_probes;
            *probes = probes.saturating_sub(served_probes);
            if self.servers[server].lines.spare() > 0 && self.servers.may_want_line(server) {
                request_line_review(&mut self.servers, &mut self.context, server);
            }
        } else {
            self.start_advance_turnarounds(server);
        }
    }

    /// Releases the channels of a finished call, and assigns them if a server has been short of
    /// channels. The call's lines must still be busy: they are offered separately.
    #[inline]
    pub(crate) fn release_channels(&mut self, grants: [Option<ChannelGrant>; 2]) {
        for grant in grants.into_iter().flatten() {
            let servers = self.telephony.trunks.servers_if_scarce(grant.trunk());
            let needs_channel = |&&server: &&ServerId| {
                self.telephony.trunks.tried_by(server).contains(&grant.trunk())
                    && self.is_short_of_channels(server)
            };
            if let Some(&server) = servers.iter().find(needs_channel) {
                self.context.follow_ups.push_back(FollowUp::AssignLines(server));
            }
            self.telephony.trunks.release(self.context.now, grant);
            self.telephony.cancel_hold(&mut self.context, grant);
        }
    }

    /// Whether `server` has a spare line, but may lack the channels for the calls that it plans.
    /// A server without a working trunk has no use for a channel that is released.
    fn is_short_of_channels(&self, server: ServerId) -> bool {
        let host = &self.servers[server];
        let lines = host.lines.spare() + host.dial_preparations.pending;
        let calls =
            planned_calls(self.context.assumptions.has_queue, host.config.behaviour(), lines);
        host.lines.spare() > 0
            && !self.telephony.trunks.has_channels_for(server, calls)
            && !self.telephony.trunks.is_cut_off(server)
    }

    /// Dials the next fax of `server` for the number `to`. If that fax needs more channels than are
    /// idle, those behind it get their turn.
    pub(crate) fn on_destination_free(&mut self, server: ServerId, to: FacsimileId) {
        self.dispatch_event(server, station::Event::DestinationAvailable(to));
        if self.servers.destination_awaiting_line(server).is_none() {
            return;
        }
        self.telephony.claim_line(server);
        // The servers of a pool share the queue, so the next fax may be another one's.
        let idle = self
            .servers
            .dispatcher()
            .and_then(|dispatcher| dispatcher.servers().find(|&other| self.can_start_dial(other)));
        request_line_review(&mut self.servers, &mut self.context, idle.unwrap_or(server));
    }

    /// Reviews the lines on which the first fax in the queue of the node of `server` could be
    /// dialled. They may be idle because an earlier fax needed more channels, or because this one
    /// has lost its line before the dial.
    #[cold]
    pub(crate) fn review_lines_for_next_fax(&mut self, server: ServerId) {
        let node = self.servers.node(server);
        let has_own_queue = node.waiting_for_line().is_some();
        let next =
            if has_own_queue { self.next_job_for_line(server) } else { node.next_for_line() };
        let Some((_, job)) = next.filter(|&(_, job)| self.faxes.is_alive(job)) else { return };
        let channels = self.context.scenario.traffic[self.faxes.get(job).source as usize].channels;
        let servers = if has_own_queue {
            server.index()..server.index() + 1
        } else {
            0..self.context.scenario.servers.len()
        };
        for server in servers.map(ServerId::from) {
            if (has_own_queue || self.servers[server].accepts_jobs())
                && self.can_start_dial(server)
                && !self.telephony.trunks_are_full(server, channels)
            {
                request_line_review(&mut self.servers, &mut self.context, server);
            }
        }
    }
}

/// The assignment step.
impl Core<'_, '_> {
    /// Assigns the lines of `server` that are still idle. Waits for all other follow-ups first,
    /// because they may be about to use those lines.
    pub(crate) fn review_lines(&mut self, server: ServerId) {
        if self.context.follow_ups.iter().any(|it| !matches!(it, FollowUp::ReviewLines(_))) {
            return self.context.follow_ups.push_back(FollowUp::ReviewLines(server));
        }
        self.servers[server].line_reviews.is_queued = false;
        if !self.can_start_dial(server) || !self.servers.may_want_line(server) {
            return;
        }
        let event = (self.context.now, self.event_count);
        let demand = self.line_demand(server);
        if self.servers[server].line_reviews.record(event, demand) {
            self.assign_lines(server);
        }
    }

    fn line_demand(&self, server: ServerId) -> LineDemand {
        let node = self.servers.node(server);
        let station = &self.servers.controlling_host(server).station;
        let destination = self.servers.destination_awaiting_line(server);
        LineDemand {
            spare_lines: self.spare_lines(server),
            waiting_faxes: node.waiting_for_line(),
            next_fax: node.next_for_line(),
            next_in_destination_queue: destination.and_then(|to| station.destinations.first(to)),
        }
    }

    /// Assigns idle lines and channels to the faxes that wait at `server` and at the other servers
    /// of its trunk pool, by priority and then in arrival order.
    pub(crate) fn assign_lines(&mut self, server: ServerId) {
        if let Some(pool) = self.telephony.trunks.pools.of_server_mut(server) {
            let has_claim = |other: &ServerId| self.servers.has_claim_to_line(*other);
            pool.claimants.retain(has_claim);
            debug_assert!(pool.servers.iter().filter(|other| has_claim(other)).eq(&pool.claimants));
        }
        for index in 0..self.telephony.competing_servers(&server).len() {
            let server = self.telephony.competing_servers(&server)[index];
            if self.servers[server].has_probe_to_dial() {
                self.deliver_line_offer(server);
            }
        }
        // The servers that made no use of a line that they were offered.
        let mut declined: SmallVec<ServerId, 8> = SmallVec::new();
        while let Some(next) = self.next_server_for_line(server, &declined) {
            let (waiting_before, spare_before) = self.servers.waiting_faxes_and_spare_lines(next);
            self.step_node(next, Input::Usable(Part::Line));
            let (waiting, spare) = self.servers.waiting_faxes_and_spare_lines(next);
            if waiting >= waiting_before && spare >= spare_before {
                declined.push(next);
            }
        }
        for index in 0..self.telephony.competing_servers(&server).len() {
            let server = self.telephony.competing_servers(&server)[index];
            if self.can_start_dial(server) {
                self.servers.wake_destination_queue(&mut self.context, server);
            }
        }
    }

    fn can_start_dial(&self, server: ServerId) -> bool {
        self.servers[server].can_call()
            && self.spare_lines(server) > 0
            && !self.is_overcommitted(server)
    }

    /// Returns the server whose fax gets the next line and channel, among `first` and those that
    /// compete with it. Skips the servers in `declined`.
    fn next_server_for_line(&mut self, first: ServerId, declined: &[ServerId]) -> Option<ServerId> {
        let trunks = &self.telephony.trunks;
        let servers = self.telephony.competing_servers(&first);
        let in_turn =
            trunks.pools.of_server(first).map_or(first, |pool| pool.servers[pool.next_server]);
        let is_candidate = |&server: &ServerId| {
            self.can_start_dial(server)
                && (server == first || trunks.tracks_channels(server))
                && self.servers.node(server).waiting_for_line() != Some(0)
                && !declined.contains(&server)
        };
        let rank = |&server: &ServerId| {
            let next_job = self.next_job_for_line(server);
            (next_job.is_none(), next_job, server < in_turn)
        };
        let server = servers.iter().copied().filter(is_candidate).min_by_key(rank)?;
        if let Some(pool) = self.telephony.trunks.pools.of_server_mut(first) {
            pool.next_server =
                pool.servers.partition_point(|&other| other <= server) % pool.servers.len();
        }
        Some(server)
    }

    /// Returns the priority and ID of the job that would get the next line of `server`. If the
    /// protocol cannot report this but dials by priority, offers a line to a clone of the server's
    /// protocol node to find out.
    fn next_job_for_line(&self, server: ServerId) -> Option<(u8, JobId)> {
        let node = self.servers.node(server);
        node.next_for_line().or_else(|| {
            let mut copy = self.context.assumptions.dials_by_priority.then(|| node.clone())?;
            let mut outputs = Vec::new();
            copy.step(Input::Usable(Part::Line), &mut outputs);
            let job =
                outputs.iter().find_map(Output::job).filter(|&job| self.faxes.is_alive(job))?;
            Some((self.faxes.get(job).options.priority, job))
        })
    }
}

impl Telephony {
    /// Whether a step with `input` may put a fax at the head of the queue while a line that it could
    /// use is idle.
    #[inline]
    pub(crate) fn may_leave_line_idle(&self, input: &Input, servers: &Servers<'_>) -> bool {
        match input {
            Input::CallEnded { end: CallEnd::NotDialled, .. } => true,
            // A review of this server follows. In a pool, the next fax may fit another server's trunk.
            Input::Usable(Part::Line) if servers.dispatcher().is_none() => false,
            _ => self.trunks.has_multi_channel_calls(),
        }
    }

    /// Lets `server` take part in assignments, until it [has no claim](Servers::has_claim_to_line).
    #[inline]
    pub(crate) fn claim_line(&mut self, server: ServerId) {
        if let Some(pool) = self.trunks.pools.of_server_mut(server)
            && pool.claimants.len() < pool.servers.len()
            && let Err(position) = pool.claimants.binary_search(&server)
        {
            pool.claimants.insert(position, server);
        }
    }

    /// Returns the claimants in the trunk pool of `server`, or just that server if it has none.
    fn competing_servers<'a>(&'a self, server: &'a ServerId) -> &'a [ServerId] {
        let pool = self.trunks.pools.of_server(*server);
        pool.map_or(std::slice::from_ref(server), |pool| &pool.claimants)
    }
}

/// Queues an assignment for `server`, to run after all other work of this instant.
pub(crate) fn request_line_review(
    servers: &mut Servers<'_>,
    context: &mut Context<'_>,
    server: ServerId,
) {
    if !std::mem::replace(&mut servers[server].line_reviews.is_queued, true) {
        context.follow_ups.push_back(FollowUp::ReviewLines(server));
    }
}
