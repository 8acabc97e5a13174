//! Trunks: groups of PSTN channels shared by servers. If a server uses trunks, each of its calls,
//! incoming or outgoing, needs a trunk channel as well as a server line.
//!
//! A server "tracks channels" if it knows when its trunks are full and then waits. Otherwise it
//! dials regardless, and the network rejects the call.

use super::Telephony;
use super::call_rates::{CallRateLimit, NextCall};
use super::line_assignment::request_line_review;
use super::trunk_pools::TrunkPools;
use crate::engine::{Distribution, RandomStream, RandomStreams};
use crate::ids::{JobId, ServerId, TrunkId};
use crate::network::gauge::TimeWeighted;
use crate::protocol::CallEnd;
use crate::scenario::{RateStage, Scenario, WhenFull};
use crate::simulation::faxes::traffic::next_poisson_arrival;
use crate::simulation::observer::TraceEvent;
use crate::simulation::{Context, Core, FollowUp, SimEvent};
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
    /// The time at which the carrier cuts the call, once that is answered.
    pub(super) cut_at: Option<Time>,
    /// Whether the channels are held for a call that has not been dialled yet.
    is_held: bool,
}

impl ChannelGrant {
    const fn new(trunk: TrunkId, usage: ChannelUse, count: u32) -> Self {
        Self { trunk, usage, count, cut_at: None, is_held: false }
    }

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
    pub(super) pools: TrunkPools,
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
    /// Channels in use, indexed by [`ChannelUse`].
    used: [u32; 3],
    is_up: bool,
    rate_limit: Option<CallRateLimit>,
    /// Whether `rate_limit` admits no outgoing call at present.
    is_throttled: bool,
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

/// The busy channels of a trunk, by the kind of call.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ChannelsInUse {
    pub(crate) incoming: u32,
    pub(crate) outgoing: u32,
    pub(crate) background: u32,
    /// Whether the limit on new calls keeps outgoing ones from the idle channels.
    pub(crate) is_throttled: bool,
}

impl Trunk {
    /// Returns the number of channels available for `usage`.
    #[inline]
    fn idle(&self, usage: ChannelUse) -> u32 {
        let is_barred = self.is_throttled && usage == ChannelUse::Outgoing;
        if is_barred { 0 } else { self.idle_with(self.used, usage) }
    }

    /// Like [`Self::idle`], if the channels in use were `used`.
    #[inline]
    fn idle_with(&self, used: [u32; 3], usage: ChannelUse) -> u32 {
        let [incoming, outgoing, background] = used;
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
    pub(super) fn background_streams(&self) -> impl Iterator<Item = &RandomStream> {
        self.trunks.iter().filter_map(|trunk| Some(&trunk.background.as_ref()?.stream))
    }

    /// Returns the starts of the calls that still count towards a limit on new calls.
    pub(super) fn recent_call_starts(&self, now: Time) -> impl Iterator<Item = Time> {
        let limits = self.trunks.iter().filter_map(|trunk| trunk.rate_limit.as_ref());
        limits.flat_map(move |limit| limit.recent_starts(now))
    }

    pub(crate) fn new(scenario: &Scenario, streams: &RandomStreams) -> Self {
        let servers = || (0..scenario.servers.len()).map(ServerId::from);
        let trunks = scenario.trunks.iter().enumerate().map(|(index, spec)| Trunk {
            channels: spec.channels,
            reserved: [spec.incoming_only, spec.outgoing_only],
            when_full: spec.when_full,
            used: [0; 3],
            is_up: true,
            rate_limit: CallRateLimit::new(&scenario.call_limits(index.into())),
            is_throttled: false,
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
        let mut by_server: Vec<Vec<_>> = Vec::new();
        if !scenario.trunks.is_empty() {
            by_server.extend(servers().map(|server| scenario.trunks_of(server).collect()));
        }
        let max_channels_per_call =
            scenario.traffic.iter().map(|flow| flow.channels).max().unwrap_or(1);
        Self {
            trunks: trunks.collect(),
            pools: TrunkPools::new(scenario, &by_server, max_channels_per_call),
            by_server,
            max_channels_per_call,
            cut_off: Vec::new(),
        }
    }

    fn trunks_of(&self, server: ServerId) -> impl Iterator<Item = &Trunk> {
        let trunks = self.by_server.get(server.index()).map_or(&[][..], Vec::as_slice);
        trunks.iter().map(|trunk| &self.trunks[trunk.index()])
    }

    /// Whether `server` refrains from dialling when its trunks have no idle channel.
    pub(super) fn tracks_channels(&self, server: ServerId) -> bool {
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
            let outgoing = trunk.idle_with(trunk.used, ChannelUse::Outgoing);
            trunk.idle(ChannelUse::Incoming).saturating_sub(outgoing)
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
            (Some(&trunk), _) => TrunkRoute::Via(ChannelGrant::new(trunk, usage, count)),
            (None, None) => TrunkRoute::NoTrunk,
            (None, Some(_)) if self.tracks_channels(server) => TrunkRoute::Full,
            (None, Some(last)) => {
                TrunkRoute::Rejected(self.trunks[last.index()].when_full.rejection())
            }
        }
    }

    /// Whether both ends of a call from `from` to `to` can get a channel.
    fn has_channels_between(&self, from: ServerId, to: ServerId) -> bool {
        let calling_trunk = match self.route(from, ChannelUse::Outgoing, 1) {
            TrunkRoute::Via(grant) => Some(grant.trunk),
            TrunkRoute::NoTrunk => None,
            TrunkRoute::Full | TrunkRoute::Rejected(_) => return false,
        };
        let can_receive = |&id: &TrunkId| {
            let trunk = &self.trunks[id.index()];
            let mut used = trunk.used;
            used[ChannelUse::Outgoing as usize] += u32::from(calling_trunk == Some(id));
            trunk.idle_with(used, ChannelUse::Incoming) > 0
        };
        let called_trunks = self.by_server.get(to.index()).filter(|trunks| !trunks.is_empty());
        called_trunks.is_none_or(|trunks| trunks.iter().any(can_receive))
    }

    /// Whether `server` has the channels for this many outgoing calls of any traffic, or dials
    /// regardless of channels.
    pub(super) fn has_channels_for(&self, server: ServerId, calls: u32) -> bool {
        let calls_on =
            |trunk: &Trunk| trunk.idle(ChannelUse::Outgoing) / self.max_channels_per_call;
        self.trunks_of(server).map(calls_on).sum::<u32>() >= calls || !self.tracks_channels(server)
    }

    /// Returns the servers that trunk `id` may be holding up, which are none if it has ample idle
    /// channels.
    #[inline]
    pub(super) fn servers_if_scarce(&self, id: TrunkId) -> &[ServerId] {
        let idle = self.trunks[id.index()].idle(ChannelUse::Outgoing);
        let pool = self.pools.of_trunk(id).filter(|pool| idle < pool.ample_channels);
        pool.map_or(&[], |pool| &pool.servers)
    }

    fn seize(&mut self, now: Time, ChannelGrant { trunk, usage, count, .. }: ChannelGrant) {
        let trunk = &mut self.trunks[trunk.index()];
        trunk.set_used(now, usage, trunk.used[usage as usize] + count);
    }

    #[inline]
    pub(super) fn release(
        &mut self,
        now: Time,
        ChannelGrant { trunk, usage, count, .. }: ChannelGrant,
    ) {
        let trunk = &mut self.trunks[trunk.index()];
        trunk.set_used(now, usage, trunk.used[usage as usize] - count);
    }

    /// Returns the channels in use on trunk `id`, or `None` if it is down.
    pub(crate) fn channels_in_use(&self, id: TrunkId) -> Option<ChannelsInUse> {
        let Trunk { is_up, is_throttled, used: [incoming, outgoing, background], .. } =
            self.trunks[id.index()];
        is_up.then_some(ChannelsInUse { incoming, outgoing, background, is_throttled })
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

impl Core<'_, '_> {
    /// Returns how many more calls `server` believes it can make. Each needs an idle line that is
    /// not reserved, and a channel if the server tracks channels.
    pub(crate) fn spare_lines(&self, server: ServerId) -> u32 {
        self.servers[server].lines.spare().min(self.telephony.trunks.idle_channels(server))
    }

    /// Selects a trunk of `server` for a call, which needs one channel unless the traffic flow of
    /// `job` specifies more.
    fn find_trunk_route(
        &self,
        server: ServerId,
        usage: ChannelUse,
        job: Option<JobId>,
    ) -> TrunkRoute {
        let flow = job.map(|job| &self.context.scenario.traffic[self.faxes.get(job).flow as usize]);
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
    /// waits for a channel instead of failing. That is one call, however often the job looks for one.
    pub(crate) fn record_blocked_call(&mut self, server: ServerId, job: JobId, waits: bool) {
        if waits && std::mem::replace(&mut self.faxes.get_mut(job).has_found_no_channel, true) {
            return;
        }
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
        self.telephony.trunks.seize(self.context.now, grant);
        if usage == ChannelUse::Outgoing {
            let now = self.context.now;
            self.telephony
                .update_call_rate(&mut self.context, grant.trunk, &|limit| limit.record_start(now));
        }
        Some(grant)
    }

    /// Seizes the trunk channels for a call that `server` will dial once its node confirms it.
    pub(super) fn hold_channels(
        &mut self,
        server: ServerId,
        job: Option<JobId>,
    ) -> Option<ChannelGrant> {
        let route = self.find_trunk_route(server, ChannelUse::Outgoing, job);
        let TrunkRoute::Via(grant) = route else { return None };
        self.telephony.trunks.seize(self.context.now, grant);
        self.telephony.update_call_rate(&mut self.context, grant.trunk, &CallRateLimit::begin_hold);
        Some(ChannelGrant { is_held: true, ..grant })
    }

    /// Recomputes `cut_off`: the servers whose trunks are all down while a peer can still call.
    /// Servers that leave that list can dial again.
    fn update_cut_off_servers(&mut self) {
        let trunks = &self.telephony.trunks;
        let servers = || (0..self.context.scenario.servers.len()).map(ServerId::from);
        let has_trunk_access = |server| trunks.first_if_all_down(server).is_none();
        let has_peer_that_can_call = |server| {
            if self.servers.have_common_queue(&self.context) {
                servers().any(has_trunk_access)
            } else {
                self.context.assumptions.knows_peers
                    && self.servers.peers_of(server).into_iter().any(has_trunk_access)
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
        let made_servers_wait = self.telephony.trunks.trunks[id.index()].makes_servers_wait();
        self.telephony.trunks.trunks[id.index()].is_up = is_up;
        self.update_cut_off_servers();
        if is_up {
            return self.telephony.assign_channels_of(&mut self.context, id);
        }
        for call in self
            .telephony
            .calls
            .ids_where(|call| call.channels.iter().flatten().any(|it| it.trunk == id))
        {
            self.drop_call(call, CallEnd::Broken);
        }
        // Servers that have waited for its channels may now dial blindly on their other trunks.
        for server in (0..self.context.scenario.servers.len()).map(ServerId::from) {
            let trunks = &self.telephony.trunks;
            if made_servers_wait
                && trunks.by_server[server.index()].contains(&id)
                && !trunks.tracks_channels(server)
            {
                request_line_review(&mut self.servers, &mut self.context, server);
                // A worker has no waiting faxes for a review to find, but must report its lines.
                if self.context.assumptions.has_queue {
                    self.offer_idle_line(server);
                }
            }
        }
    }
}

/// Background calls, such as voice.
impl Core<'_, '_> {
    pub(crate) fn on_background_call_end(&mut self, id: TrunkId) {
        self.release_channels([Some(ChannelGrant::new(id, ChannelUse::Background, 1)), None]);
    }
}

impl Telephony {
    /// Whether both ends of a call from `from` to `to` can get a channel.
    pub(crate) fn has_channels_between(&self, from: ServerId, to: ServerId) -> bool {
        self.trunks.has_channels_between(from, to)
    }

    /// Starts the call for which `grant` was held.
    pub(super) fn dial_on_held_channels(
        &mut self,
        context: &mut Context<'_>,
        grant: ChannelGrant,
    ) -> ChannelGrant {
        let now = context.now;
        self.update_call_rate(context, grant.trunk, &|limit| {
            limit.end_hold();
            limit.record_start(now);
        });
        ChannelGrant { is_held: false, ..grant }
    }

    /// Admits another call in place of the one for which `grant` was held, if it was.
    pub(super) fn cancel_hold(&mut self, context: &mut Context<'_>, grant: ChannelGrant) {
        if grant.is_held {
            self.update_call_rate(context, grant.trunk, &CallRateLimit::end_hold);
        }
    }

    /// Applies `change` to the limit on new calls of trunk `id`, if it has one.
    fn update_call_rate(
        &mut self,
        context: &mut Context<'_>,
        id: TrunkId,
        change: &dyn Fn(&mut CallRateLimit),
    ) {
        let Some(limit) = &mut self.trunks.trunks[id.index()].rate_limit else { return };
        change(limit);
        if let NextCall::At(time) = limit.next_call(context.now) {
            context.queue.push_first(time, SimEvent::TrunkAdmitsCalls { trunk: id });
        }
        self.review_call_rate(context, id);
    }

    /// Bars outgoing calls from trunk `id` while it is at its limit on new calls. Afterwards, gives
    /// its channels to the faxes that were held up.
    pub(crate) fn review_call_rate(&mut self, context: &mut Context<'_>, id: TrunkId) {
        let trunk = &mut self.trunks.trunks[id.index()];
        let next_call = trunk.rate_limit.as_ref().map(|limit| limit.next_call(context.now));
        let is_throttled = next_call.is_some_and(|next| next != NextCall::Now);
        if std::mem::replace(&mut trunk.is_throttled, is_throttled) && !is_throttled {
            self.assign_channels_of(context, id);
        }
    }

    fn assign_channels_of(&self, context: &mut Context<'_>, id: TrunkId) {
        let pool = self.trunks.pools.of_trunk(id);
        context.follow_ups.extend(pool.map(|pool| FollowUp::AssignLines(pool.servers[0])));
    }

    pub(crate) fn start_background_calls(&mut self, context: &mut Context<'_>) {
        for trunk in 0..self.trunks.trunks.len() {
            self.schedule_background_call(context, trunk.into());
        }
    }

    fn schedule_background_call(&mut self, context: &mut Context<'_>, id: TrunkId) {
        let Some(background) = &mut self.trunks.trunks[id.index()].background else {
            return;
        };
        let BackgroundCalls { stages, period, stream } = background;
        if let Some(at) = next_poisson_arrival(context.now, 1.0, stages, *period, stream) {
            context.queue.push(at, SimEvent::BackgroundCall { trunk: id });
        }
    }

    /// Handles the arrival of a background call, which is lost if no channel is idle.
    pub(crate) fn on_background_call(&mut self, context: &mut Context<'_>, id: TrunkId) {
        self.schedule_background_call(context, id);
        let trunk = &mut self.trunks.trunks[id.index()];
        if trunk.idle(ChannelUse::Background) == 0 {
            return;
        }
        let mean = context.scenario.trunks[id.index()].other_call_time.as_secs_f64();
        let background = trunk.background.as_mut().expect("the trunk has background traffic");
        let holding_secs = Distribution::Exponential { mean }.sample(&mut background.stream);
        let grant = ChannelGrant::new(id, ChannelUse::Background, 1);
        self.trunks.seize(context.now, grant);
        context.queue.push(
            context.now + Span::from_secs_f64(holding_secs),
            SimEvent::BackgroundCallEnd { trunk: id },
        );
    }
}
