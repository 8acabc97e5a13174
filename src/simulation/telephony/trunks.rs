//! Trunks: groups of PSTN channels shared by servers. If a server uses trunks, each of its calls,
//! incoming or outgoing, needs a trunk channel as well as a server line.
//!
//! A server "tracks channels" if it knows when its trunks are full and then waits. Otherwise it
//! dials regardless, and the network rejects the call.

use smallvec::SmallVec;

use crate::engine::{Distribution, RandomStream, RandomStreams};
use crate::ids::{JobId, ServerId, TrunkId};
use crate::network::gauge::TimeWeighted;
use crate::protocol::{CallEnd, Input, Output, Part};
use crate::scenario::{RateStage, Scenario, WhenFull};
use crate::simulation::faxes::traffic::next_poisson_arrival;
use crate::simulation::observer::{Observer, TraceEvent};
use crate::simulation::{FollowUp, SimEvent, Simulation};
use crate::units::{Span, Time};

/// The kind of call that occupies a channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChannelUse {
    /// A call to a server.
    Incoming,
    /// A call from a server.
    Outgoing,
    /// Non-fax traffic, such as voice.
    Background,
}

/// The channels allocated to a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ChannelGrant {
    trunk: TrunkId,
    usage: ChannelUse,
    count: u32,
}

impl ChannelGrant {
    pub(super) const fn trunk(self) -> TrunkId {
        self.trunk
    }
}

/// The result of requesting channels for a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TrunkRoute {
    /// The server uses no trunk, so the call needs no channel.
    NoTrunk,
    /// The call can use these channels.
    Via(ChannelGrant),
    /// The server tracks channel usage and knows that too few are idle, so it does not dial.
    Full,
    /// The trunk is full or down, and the network rejects the call with this result.
    Rejected(CallEnd),
}

/// All trunks of a scenario, and their assignment to servers.
#[derive(Debug)]
pub(crate) struct TrunkTable {
    trunks: Vec<Trunk>,
    /// Each server's trunks, in the order in which its calls try them. Empty if the scenario has no
    /// trunks.
    by_server: Vec<Vec<TrunkId>>,
    max_channels_per_call: u32,
    /// Servers whose trunks are all down while a peer can still call. They report no idle line, so
    /// that their faxes go to that peer. If no peer can call either, a server is not listed here:
    /// it dials anyway, and its calls fail.
    cut_off: Vec<ServerId>,
}

/// A group of channels shared by servers.
#[derive(Debug)]
struct Trunk {
    channels: u32,
    /// The number of channels reserved for incoming calls (index 0) and for outgoing calls (index
    /// 1).
    reserved: [u32; 2],
    when_full: WhenFull,
    servers: Vec<ServerId>,
    /// The round-robin position in `servers`. It decides which server gets an idle channel when the
    /// protocol cannot say which fax each server would send next.
    next_server: usize,
    /// Channels in use, indexed by [`ChannelUse`].
    used: [u32; 3],
    is_up: bool,
    background: Option<BackgroundCalls>,
    /// The number of channels in use, over time.
    busy: TimeWeighted,
    /// Over time: 1 while all channels are busy, and otherwise 0.
    all_busy: TimeWeighted,
    /// The number of servers' calls that found no idle channel. Background calls are not counted.
    blocked: u64,
}

/// The arrival process of a trunk's non-fax calls.
#[derive(Debug)]
struct BackgroundCalls {
    /// The arrival rate, as a sequence of stages.
    stages: Vec<RateStage>,
    /// The period after which `stages` repeats, if it does.
    period: Option<Span>,
    stream: RandomStream,
}

/// The usage statistics of a trunk.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TrunkMetrics {
    /// Channel-nanoseconds in use.
    pub(crate) busy: u128,
    /// The largest number of channels in use at once.
    pub(crate) peak: u64,
    /// Nanoseconds during which all channels were busy.
    pub(crate) all_busy: u128,
    /// The number of servers' calls that found no idle channel. Background calls are not counted.
    pub(crate) blocked: u64,
}

impl Trunk {
    /// Returns the number of channels available for `usage`.
    #[inline]
    fn idle(&self, usage: ChannelUse) -> u32 {
        let [incoming, outgoing, background] = self.used;
        let [reserved_in, reserved_out] = self.reserved;
        let unavailable = match usage {
            ChannelUse::Incoming => incoming + background + outgoing.max(reserved_out),
            ChannelUse::Outgoing => outgoing + background + incoming.max(reserved_in),
            ChannelUse::Background => {
                background + incoming.max(reserved_in) + outgoing.max(reserved_out)
            }
        };
        if self.is_up { self.channels.saturating_sub(unavailable) } else { 0 }
    }

    /// Whether the trunk is up and its servers wait for an idle channel instead of dialling
    /// blindly.
    fn makes_servers_wait(&self) -> bool {
        self.is_up && self.when_full == WhenFull::Wait
    }

    fn set_used(&mut self, now: Time, usage: ChannelUse, used: u32) {
        self.used[usage as usize] = used;
        let busy = self.used.iter().sum::<u32>();
        self.busy.set(now, busy.into());
        self.all_busy.set(now, u64::from(busy == self.channels));
    }
}

impl TrunkTable {
    pub(crate) fn new(scenario: &Scenario, streams: &RandomStreams) -> Self {
        let servers = || (0..scenario.servers.len()).map(ServerId::from);
        let uses_trunk = |server, trunk| scenario.trunks_of(server).any(|it| it == trunk);
        let trunks = scenario.trunks.iter().enumerate().map(|(index, spec)| Trunk {
            channels: spec.channels,
            reserved: [spec.incoming_only, spec.outgoing_only],
            when_full: spec.when_full,
            servers: servers().filter(|&server| uses_trunk(server, index.into())).collect(),
            next_server: 0,
            used: [0; 3],
            is_up: true,
            background: spec.background_stages(scenario.start).map(|(stages, period)| {
                BackgroundCalls {
                    stages,
                    period,
                    stream: streams.stream(&format!("other calls {}", spec.name)),
                }
            }),
            busy: TimeWeighted::default(),
            all_busy: TimeWeighted::default(),
            blocked: 0,
        });
        let by_server = servers().map(|server| scenario.trunks_of(server).collect());
        Self {
            trunks: trunks.collect(),
            by_server: if scenario.trunks.is_empty() { Vec::new() } else { by_server.collect() },
            max_channels_per_call: scenario
                .traffic
                .iter()
                .map(|flow| flow.channels)
                .max()
                .unwrap_or(1),
            cut_off: Vec::new(),
        }
    }

    fn trunks_of(&self, server: ServerId) -> impl Iterator<Item = &Trunk> {
        let trunks = self.by_server.get(server.index()).map_or(&[][..], Vec::as_slice);
        trunks.iter().map(|trunk| &self.trunks[trunk.index()])
    }

    /// Whether `server` refrains from dialling when its trunks have no idle channel.
    fn tracks_channels(&self, server: ServerId) -> bool {
        self.trunks_of(server).any(Trunk::makes_servers_wait) || self.is_cut_off(server)
    }

    /// Returns the number of channels available for calls from `server`, or `u32::MAX` if it does
    /// not track channels.
    #[inline]
    fn idle_channels(&self, server: ServerId) -> u32 {
        let (mut idle, mut waits) = (0, false);
        for trunk in self.trunks_of(server) {
            idle += trunk.idle(ChannelUse::Outgoing);
            waits |= trunk.makes_servers_wait();
        }
        if waits || !self.cut_off.is_empty() && self.is_cut_off(server) { idle } else { u32::MAX }
    }

    #[inline(never)]
    fn is_cut_off(&self, server: ServerId) -> bool {
        self.cut_off.contains(&server)
    }

    /// Returns the number of idle channels of `server` that only incoming calls can use.
    pub(super) fn idle_inbound_only_channels(&self, server: ServerId) -> u32 {
        let inbound_only = |trunk: &Trunk| {
            trunk.idle(ChannelUse::Incoming).saturating_sub(trunk.idle(ChannelUse::Outgoing))
        };
        self.trunks_of(server).map(inbound_only).sum()
    }

    /// Returns the first trunk of `server` that is up (if `is_up` is true) or down (if it is
    /// false).
    fn first_in_state(&self, server: ServerId, is_up: bool) -> Option<TrunkId> {
        let trunks = self.by_server.get(server.index())?;
        trunks.iter().copied().find(|trunk| self.trunks[trunk.index()].is_up == is_up)
    }

    /// Returns whether any traffic takes more than one channel for a call.
    pub(crate) const fn has_multi_channel_calls(&self) -> bool {
        self.max_channels_per_call > 1
    }

    pub(crate) fn first_working(&self, server: ServerId) -> Option<TrunkId> {
        self.first_in_state(server, true)
    }

    pub(crate) fn first_down(&self, server: ServerId) -> Option<TrunkId> {
        self.first_in_state(server, false)
    }

    /// Returns the first trunk of `server` if none of its trunks works.
    pub(crate) fn first_if_all_down(&self, server: ServerId) -> Option<TrunkId> {
        self.first_down(server).filter(|_| self.first_working(server).is_none())
    }

    /// Returns the fraction of the channels of `server` that belong to `trunk`.
    pub(crate) fn channel_fraction(&self, trunk: TrunkId, server: ServerId) -> f64 {
        if !self.by_server.get(server.index()).is_some_and(|trunks| trunks.contains(&trunk)) {
            return 0.0;
        }
        let total: u32 = self.trunks_of(server).map(|trunk| trunk.channels).sum();
        f64::from(self.trunks[trunk.index()].channels) / f64::from(total)
    }

    /// Selects a trunk of `server` for a call that needs `count` channels.
    #[inline]
    fn route(&self, server: ServerId, usage: ChannelUse, count: u32) -> TrunkRoute {
        let Some(trunks) = self.by_server.get(server.index()) else { return TrunkRoute::NoTrunk };
        let has_capacity = |trunk: &&TrunkId| self.trunks[trunk.index()].idle(usage) >= count;
        match (trunks.iter().find(has_capacity), trunks.last()) {
            (Some(&trunk), _) => TrunkRoute::Via(ChannelGrant { trunk, usage, count }),
            (None, None) => TrunkRoute::NoTrunk,
            (None, Some(_)) if self.tracks_channels(server) => TrunkRoute::Full,
            (None, Some(last)) => {
                TrunkRoute::Rejected(self.trunks[last.index()].when_full.rejection())
            }
        }
    }

    /// Whether both ends of a call from `from` to `to` can get a channel.
    fn has_channels_between(&self, from: ServerId, to: ServerId) -> bool {
        let calling = self.route(from, ChannelUse::Outgoing, 1);
        let called = self.route(to, ChannelUse::Incoming, 1);
        match (calling, called) {
            (TrunkRoute::Via(calling), TrunkRoute::Via(called))
                if calling.trunk == called.trunk =>
            {
                let idle = |usage| self.trunks[calling.trunk.index()].idle(usage);
                idle(ChannelUse::Outgoing).min(idle(ChannelUse::Incoming)) > 1
            }
            (
                TrunkRoute::Via(_) | TrunkRoute::NoTrunk,
                TrunkRoute::Via(_) | TrunkRoute::NoTrunk,
            ) => true,
            _ => false,
        }
    }

    fn seize(&mut self, now: Time, ChannelGrant { trunk, usage, count }: ChannelGrant) {
        let trunk = &mut self.trunks[trunk.index()];
        trunk.set_used(now, usage, trunk.used[usage as usize] + count);
    }

    /// Releases channels. Returns whether faxes may be waiting for them.
    #[inline]
    fn release(&mut self, now: Time, ChannelGrant { trunk, usage, count }: ChannelGrant) -> bool {
        let max_per_call = self.max_channels_per_call;
        let trunk = &mut self.trunks[trunk.index()];
        let may_have_waiters =
            trunk.when_full == WhenFull::Wait && trunk.idle(ChannelUse::Outgoing) < max_per_call;
        trunk.set_used(now, usage, trunk.used[usage as usize] - count);
        may_have_waiters
    }

    /// Returns the metrics of each trunk up to `now`.
    pub(crate) fn metrics(&self, now: Time) -> impl Iterator<Item = TrunkMetrics> {
        self.trunks.iter().map(move |trunk| TrunkMetrics {
            busy: trunk.busy.integral(now),
            peak: trunk.busy.peak(),
            all_busy: trunk.all_busy.integral(now),
            blocked: trunk.blocked,
        })
    }

    /// Restarts the measurement at `now`.
    pub(crate) fn reset_metrics(&mut self, now: Time) {
        for trunk in &mut self.trunks {
            trunk.busy.reset(now);
            trunk.all_busy.reset(now);
            trunk.blocked = 0;
        }
    }
}

impl super::Telephony {
    /// Returns the number of channels available for calls from `server`, or `u32::MAX` if it does
    /// not track channels.
    pub(crate) fn idle_channels(&self, server: ServerId) -> u32 {
        self.trunks.idle_channels(server)
    }

    /// Whether `server` knows that its trunks are too full for a call that needs `channels`
    /// channels.
    pub(crate) fn trunks_are_full(&self, server: ServerId, channels: u32) -> bool {
        let is_full = |trunk: &Trunk| trunk.idle(ChannelUse::Outgoing) < channels;
        // The first test is implied by the second, but is faster and usually decides.
        self.trunks.trunks_of(server).next().is_some_and(is_full)
            && self.trunks.route(server, ChannelUse::Outgoing, channels) == TrunkRoute::Full
    }
}

impl<O: Observer> Simulation<'_, O> {
    /// Returns how many more calls `server` believes it can make. Each needs an idle line that is
    /// not reserved, and a channel if the server tracks channels.
    pub(crate) fn spare_lines(&self, server: ServerId) -> u32 {
        self.sites[server.index()].lines.spare().min(self.telephony.trunks.idle_channels(server))
    }

    /// Whether both ends of a call from `from` to `to` can get a channel.
    pub(crate) fn has_channels_between(&self, from: ServerId, to: ServerId) -> bool {
        self.telephony.trunks.has_channels_between(from, to)
    }

    /// Selects a trunk of `server` for a call, which needs one channel unless the traffic flow of
    /// `job` specifies more.
    fn find_trunk_route(
        &self,
        server: ServerId,
        usage: ChannelUse,
        job: Option<JobId>,
    ) -> TrunkRoute {
        let flow = job.map(|job| &self.scenario.traffic[self.faxes.get(job).flow as usize]);
        self.telephony.trunks.route(server, usage, flow.map_or(1, |flow| flow.channels))
    }

    /// Selects a trunk of `server` for a call that carries `job`. If the server's trunks have too
    /// few idle channels for an outgoing call, counts the call as blocked.
    pub(crate) fn route_call(
        &mut self,
        server: ServerId,
        usage: ChannelUse,
        job: JobId,
    ) -> TrunkRoute {
        let route = self.find_trunk_route(server, usage, Some(job));
        if usage == ChannelUse::Outgoing
            && matches!(route, TrunkRoute::Full | TrunkRoute::Rejected(_))
        {
            self.record_blocked_call(server, job, route == TrunkRoute::Full);
        }
        route
    }

    /// Records that no trunk of `server` could carry a call for `job`. `waits` is true if the job
    /// waits for a channel instead of failing.
    pub(crate) fn record_blocked_call(&mut self, server: ServerId, job: JobId, waits: bool) {
        // Count the call against the last trunk that it would have tried.
        let Some(&trunk) = self.telephony.trunks.by_server[server.index()].last() else { return };
        let last_trunk = &mut self.telephony.trunks.trunks[trunk.index()];
        last_trunk.blocked += 1;
        let is_down = !last_trunk.is_up;
        self.emit_for_job(job, TraceEvent::TurnedAway { trunk, server, job, is_down, waits });
    }

    /// Seizes the trunk channels for a new call at `server`, if it needs any.
    pub(crate) fn seize_channels(
        &mut self,
        server: ServerId,
        usage: ChannelUse,
        job: Option<JobId>,
    ) -> Option<ChannelGrant> {
        let TrunkRoute::Via(grant) = self.find_trunk_route(server, usage, job) else { return None };
        self.telephony.trunks.seize(self.now, grant);
        Some(grant)
    }

    /// Releases the channels of a finished call, and wakes any faxes that may be waiting for them.
    #[inline]
    pub(crate) fn release_channels(&mut self, grants: [Option<ChannelGrant>; 2]) {
        for grant in grants {
            if let Some(grant) = grant
                && self.telephony.trunks.release(self.now, grant)
            {
                self.follow_ups.push_back(FollowUp::ChannelIdle(grant.trunk));
            }
        }
    }

    /// Offers an idle line to the protocol node of `server`, unless the server cannot call or
    /// [`Self::spare_lines`] is zero. If the server shares a trunk with others and has faxes
    /// waiting, they compete with the other servers' faxes instead.
    pub(crate) fn offer_idle_line(&mut self, server: ServerId) {
        if !self.sites[server.index()].can_call() || self.spare_lines(server) == 0 {
            return;
        }
        let is_shared = |trunk: &&TrunkId| {
            let trunk = &self.telephony.trunks.trunks[trunk.index()];
            trunk.servers.len() > 1 && trunk.makes_servers_wait()
        };
        let trunks = self.telephony.trunks.by_server.get(server.index());
        let shared_trunk = trunks.and_then(|trunks| trunks.iter().find(is_shared)).copied();
        if let Some(trunk) =
            shared_trunk.filter(|_| self.node(server).waiting_for_line() != Some(0))
        {
            // Faxes queued at other servers on this trunk may have priority.
            self.follow_ups.push_back(FollowUp::ChannelIdle(trunk));
        } else {
            self.enqueue_input(server, Input::Usable(Part::Line));
        }
    }

    /// Assigns the idle channels of trunk `id` to the faxes waiting at any of its servers, by
    /// priority and then in arrival order.
    pub(crate) fn assign_idle_channels(&mut self, id: TrunkId) {
        // The servers whose queue did not shrink when they were offered a line.
        let mut declined: SmallVec<[ServerId; 8]> = SmallVec::new();
        while self.telephony.trunks.trunks[id.index()].idle(ChannelUse::Outgoing) > 0 {
            let Some(server) = self.next_server_for_channel(id, &declined) else { break };
            let waiting_before = self.node(server).waiting_for_line();
            self.step_node(server, Input::Usable(Part::Line));
            if self.node(server).waiting_for_line() >= waiting_before {
                declined.push(server);
            }
        }
        for index in 0..self.telephony.trunks.trunks[id.index()].servers.len() {
            self.wake_destination_queue(self.telephony.trunks.trunks[id.index()].servers[index]);
        }
    }

    /// Returns the server whose fax gets the next channel of trunk `id`. Skips servers in
    /// `declined` and those without an idle line.
    fn next_server_for_channel(&mut self, id: TrunkId, declined: &[ServerId]) -> Option<ServerId> {
        let trunk = &self.telephony.trunks.trunks[id.index()];
        let is_candidate = |&(_, &server): &(usize, &ServerId)| {
            let site = &self.sites[server.index()];
            site.can_call()
                && site.lines.spare() > 0
                && self.node(server).waiting_for_line() != Some(0)
                && !declined.contains(&server)
                && !self.is_overcommitted(server)
        };
        let rank = |&(index, &server): &(usize, &ServerId)| {
            let round_robin_offset =
                (index + trunk.servers.len() - trunk.next_server) % trunk.servers.len();
            let next_job = self.next_job_for_line(server);
            (next_job.is_none(), next_job, round_robin_offset)
        };
        let (index, &server) =
            trunk.servers.iter().enumerate().filter(is_candidate).min_by_key(rank)?;
        self.telephony.trunks.trunks[id.index()].next_server =
            (index + 1) % self.telephony.trunks.trunks[id.index()].servers.len();
        Some(server)
    }

    /// Returns the priority and ID of the job that would get the next line of `server`. If the
    /// protocol cannot report this but dials by priority, offers a line to a clone of the server's
    /// protocol node to find out.
    fn next_job_for_line(&self, server: ServerId) -> Option<(u8, JobId)> {
        let node = self.node(server);
        node.next_for_line().or_else(|| {
            let mut copy = self.assumptions.dials_by_priority.then(|| node.clone())?;
            let mut outputs = Vec::new();
            copy.step(Input::Usable(Part::Line), &mut outputs);
            let job = outputs.iter().find_map(Output::job)?;
            Some((self.faxes.get(job).options.priority, job))
        })
    }

    /// Offers each spare line of `server` (see [`Self::spare_lines`]) to its protocol node.
    pub(crate) fn offer_all_idle_lines(&mut self, server: ServerId) {
        for _ in 0..self.spare_lines(server) {
            self.offer_idle_line(server);
        }
    }

    /// Recomputes `cut_off`: the servers whose trunks are all down while a peer can still call.
    /// Servers that leave that list can dial again.
    fn update_cut_off_servers(&mut self) {
        let trunks = &self.telephony.trunks;
        let servers = || (0..self.scenario.servers.len()).map(ServerId::from);
        let has_trunk_access = |server| trunks.first_if_all_down(server).is_none();
        let has_peer_that_can_call = |server| {
            if self.assumptions.has_queue || self.assumptions.one_dispatcher {
                servers().any(has_trunk_access)
            } else {
                self.assumptions.knows_peers
                    && self.peers.peers_of(server).into_iter().any(has_trunk_access)
            }
        };
        let cut_off = servers()
            .filter(|&server| !has_trunk_access(server) && has_peer_that_can_call(server))
            .collect();
        for server in std::mem::replace(&mut self.telephony.trunks.cut_off, cut_off) {
            self.offer_all_idle_lines(server);
        }
    }

    /// Restores trunk `id`, or takes it out of service and drops its calls.
    pub(crate) fn set_trunk_up(&mut self, id: TrunkId, is_up: bool) {
        self.telephony.trunks.trunks[id.index()].is_up = is_up;
        self.update_cut_off_servers();
        if is_up {
            self.follow_ups.push_back(FollowUp::ChannelIdle(id));
            return;
        }
        for call in self
            .telephony
            .calls
            .ids_where(|call| call.channels.iter().flatten().any(|it| it.trunk == id))
        {
            self.drop_call(call, CallEnd::Broken);
        }
    }
}

/// Background calls, such as voice.
impl<O: Observer> Simulation<'_, O> {
    pub(crate) fn start_background_calls(&mut self) {
        for trunk in 0..self.telephony.trunks.trunks.len() {
            self.schedule_background_call(trunk.into());
        }
    }

    fn schedule_background_call(&mut self, id: TrunkId) {
        let Some(background) = &mut self.telephony.trunks.trunks[id.index()].background else {
            return;
        };
        let BackgroundCalls { stages, period, stream } = background;
        if let Some(at) = next_poisson_arrival(self.now, 1.0, stages, *period, stream) {
            self.queue.push(at, SimEvent::BackgroundCall { trunk: id });
        }
    }

    /// Handles the arrival of a background call, which is lost if no channel is idle.
    pub(crate) fn on_background_call(&mut self, id: TrunkId) {
        self.schedule_background_call(id);
        let trunk = &mut self.telephony.trunks.trunks[id.index()];
        if trunk.idle(ChannelUse::Background) == 0 {
            return;
        }
        let mean = self.scenario.trunks[id.index()].other_call_time.as_secs_f64();
        let background = trunk.background.as_mut().expect("the trunk has background traffic");
        let holding_secs = Distribution::Exponential { mean }.sample(&mut background.stream);
        let grant = ChannelGrant { trunk: id, usage: ChannelUse::Background, count: 1 };
        self.telephony.trunks.seize(self.now, grant);
        self.queue.push(
            self.now + Span::from_secs_f64(holding_secs),
            SimEvent::BackgroundCallEnd { trunk: id },
        );
    }

    pub(crate) fn on_background_call_end(&mut self, id: TrunkId) {
        self.release_channels([
            Some(ChannelGrant { trunk: id, usage: ChannelUse::Background, count: 1 }),
            None,
        ]);
    }
}
