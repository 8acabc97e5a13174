//! Trunks: groups of PSTN channels shared by servers. If a server uses trunks, each of its calls,
//! incoming or outgoing, needs a trunk channel as well as a server line.
//!
//! A server "tracks channels" if it knows when its trunks are full and then waits. Otherwise it
//! dials regardless, and the network rejects the call.

use super::Telephony;
use super::call_rates::{CallRateLimit, NextCall};
use super::caller_protection::CallerProtection;
use super::trunk_pools::TrunkPools;
use crate::base::engine::{Distribution, RandomStream, RandomStreams};
use crate::base::ids::{JobId, Part, ServerId, TrunkId};
use crate::base::units::{Span, Time};
use crate::models::network::gauge::TimeWeighted;
use crate::models::network::pstn::CallerReserve;
use crate::protocol::CallEnd;
use crate::record::events::Annotation;
use crate::scenario::{FaxNumber, RateStage, Scenario, WhenFull};
use crate::simulation::faults::access::{Access, TrunkAccess};
use crate::simulation::faxes::jobs::Job;
use crate::simulation::faxes::traffic::next_poisson_arrival;
use crate::simulation::observer::TraceEvent;
use crate::simulation::{Context, Core, Direction, FollowUp, SimEvent};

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

    pub(crate) const fn trunk(self) -> TrunkId {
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
    /// Empty if the scenario has no trunks.
    by_server: Vec<ServerTrunks>,
    pub(super) pools: TrunkPools,
    max_channels_per_call: u32,
    /// Servers whose trunks are all down while a peer can still call. They report no idle line, so
    /// that their faxes go to that peer. If no peer can call either, a server is not listed here:
    /// it dials anyway, and its calls fail.
    pub(super) cut_off: Vec<ServerId>,
    update_count: u64,
}

/// The trunks of one server, in the order in which its calls try them.
#[derive(Debug)]
struct ServerTrunks {
    all: Vec<(TrunkId, TrunkAccess)>,
    /// Those that are not blocked.
    tried: Vec<TrunkId>,
}

/// The effects of a new [`Access`].
#[derive(Default)]
pub(super) struct TrunkChanges {
    /// Whether anything has changed.
    pub(super) exist: bool,
    /// The trunks that some server can try again.
    pub(super) regained: Vec<TrunkId>,
    /// The servers that have lost a trunk for whose channels they waited.
    pub(super) deprived: Vec<ServerId>,
}

/// A group of channels shared by servers.
#[derive(Debug)]
struct Trunk {
    channels: u32,
    /// The number of channels reserved for incoming calls (index 0) and for outgoing calls (index
    /// 1).
    reserved: [u32; 2],
    caller_protection: CallerProtection,
    /// The channels that the servers leave to callers because of recent calls.
    caller_reserve: CallerReserve,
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
    /// The incoming ones among them.
    blocked_callers: u64,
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
    /// The incoming ones among them.
    pub(crate) blocked_callers: u64,
}

/// The busy channels of a trunk, by the kind of call.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ChannelsInUse {
    pub(crate) incoming: u32,
    pub(crate) outgoing: u32,
    pub(crate) background: u32,
    /// The idle channels that outgoing calls leave because of recent callers.
    pub(crate) kept_for_callers: u32,
    /// Whether the limit on new calls keeps outgoing ones from the idle channels.
    pub(crate) is_throttled: bool,
}

impl ServerTrunks {
    fn new(tried: Vec<TrunkId>) -> Self {
        Self { all: tried.iter().map(|&trunk| (trunk, TrunkAccess::Open)).collect(), tried }
    }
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
            ChannelUse::Outgoing => {
                outgoing + background + incoming.max(reserved_in) + self.kept_for_callers(used)
            }
            ChannelUse::Background => {
                background + incoming.max(reserved_in) + outgoing.max(reserved_out)
            }
        };
        self.channels.saturating_sub(unavailable)
    }

    /// Returns the idle channels of the [`CallerReserve`], if the channels in use were `used`.
    #[inline]
    fn kept_for_callers(&self, used: [u32; 3]) -> u32 {
        if self.caller_reserve.lines == 0 {
            return 0;
        }
        let [incoming, outgoing, background] = used;
        let closed_to_callers = incoming + background + outgoing.max(self.reserved[1]);
        let kept = self.caller_reserve.idle_lines_to_keep(incoming);
        kept.min(self.channels.saturating_sub(closed_to_callers))
    }

    /// Whether its servers wait for an idle channel instead of dialling blindly.
    fn makes_servers_wait(&self) -> bool {
        self.when_full == WhenFull::Wait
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
        let trunks = scenario.trunks.iter().enumerate().map(|(index, spec)| Trunk {
            channels: spec.channels,
            reserved: [spec.incoming_only, spec.outgoing_only],
            caller_protection: CallerProtection::default(),
            caller_reserve: CallerReserve::default(),
            when_full: spec.when_full,
            used: [0; 3],
            is_up: true,
            rate_limit: CallRateLimit::new(scenario.call_limits(index.into())),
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
            blocked_callers: 0,
        });
        let mut by_server: Vec<Vec<_>> = Vec::new();
        if !scenario.trunks.is_empty() {
            by_server.extend(servers().map(|server| scenario.trunks_of(server).collect()));
        }
        let max_channels_per_call =
            scenario.traffic.iter().map(|source| source.channels).max().unwrap_or(1);
        Self {
            trunks: trunks.collect(),
            pools: TrunkPools::new(scenario, &by_server, max_channels_per_call),
            by_server: by_server.into_iter().map(ServerTrunks::new).collect(),
            max_channels_per_call,
            cut_off: Vec::new(),
            update_count: 0,
        }
    }

    /// Takes over the answers of `access`, so that calls need not ask it.
    pub(super) fn update(&mut self, access: &Access<'_>) -> TrunkChanges {
        self.update_count += 1;
        let mut changes = TrunkChanges::default();
        for (index, trunk) in self.trunks.iter_mut().enumerate() {
            let is_up = !access.down.contains(&Part::Trunk(index.into()));
            changes.exist |= std::mem::replace(&mut trunk.is_up, is_up) != is_up;
        }
        for (server, ServerTrunks { all, tried }) in (0..).map(ServerId).zip(&mut self.by_server) {
            tried.clear();
            for (trunk, state) in all {
                let earlier = std::mem::replace(state, access.trunk(server, *trunk));
                changes.exist |= earlier != *state;
                match (earlier.blocking_part(), state.blocking_part()) {
                    (Some(_), None) if !changes.regained.contains(trunk) => {
                        changes.regained.push(*trunk);
                    }
                    (None, Some(_)) if self.trunks[trunk.index()].makes_servers_wait() => {
                        changes.deprived.push(server);
                    }
                    _ => {}
                }
                tried.extend(state.blocking_part().is_none().then_some(*trunk));
            }
        }
        changes
    }

    /// Returns a number that grows whenever the access of a server to a trunk may have changed.
    pub(crate) const fn update_count(&self) -> u64 {
        self.update_count
    }

    fn all_of(&self, server: ServerId) -> &[(TrunkId, TrunkAccess)] {
        self.by_server.get(server.index()).map_or(&[], |trunks| &trunks.all)
    }

    pub(super) fn tried_by(&self, server: ServerId) -> &[TrunkId] {
        self.by_server.get(server.index()).map_or(&[], |trunks| &trunks.tried)
    }

    /// Returns the trunks that `server` takes to be working.
    fn trunks_of(&self, server: ServerId) -> impl Iterator<Item = &Trunk> {
        self.tried_by(server).iter().map(|trunk| &self.trunks[trunk.index()])
    }

    /// Returns whether a call on these channels gets no response.
    pub(crate) fn is_silent(&self, grant: ChannelGrant) -> bool {
        !self.trunks[grant.trunk.index()].is_up
    }

    pub(super) fn idle_for_callers(&self, trunk: TrunkId) -> u32 {
        self.trunks[trunk.index()].idle(ChannelUse::Incoming)
    }

    /// Whether `server` refrains from dialling when its trunks have no idle channel.
    pub(super) fn tracks_channels(&self, server: ServerId) -> bool {
        self.trunks_of(server).any(Trunk::makes_servers_wait) || self.is_cut_off(server)
    }

    /// Returns the number of channels available for calls from `server`, or `u32::MAX` if it does
    /// not track channels.
    #[inline]
    pub(crate) fn idle_channels(&self, server: ServerId) -> u32 {
        let mut idle = 0;
        let mut waits = false;
        for trunk in self.trunks_of(server) {
            idle += trunk.idle(ChannelUse::Outgoing);
            waits |= trunk.makes_servers_wait();
        }
        if waits || !self.cut_off.is_empty() && self.is_cut_off(server) { idle } else { u32::MAX }
    }

    #[inline(never)]
    pub(super) fn is_cut_off(&self, server: ServerId) -> bool {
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

    /// Returns whether any traffic takes more than one channel for a call.
    pub(crate) const fn has_multi_channel_calls(&self) -> bool {
        self.max_channels_per_call > 1
    }

    pub(crate) fn first_working(&self, server: ServerId) -> Option<TrunkId> {
        self.tried_by(server).first().copied()
    }

    /// Returns the first failed part that blocks a trunk of `server`.
    pub(crate) fn first_obstacle(&self, server: ServerId) -> Option<Part> {
        self.all_of(server).iter().find_map(|(_, access)| access.blocking_part())
    }

    /// Like [`Self::first_obstacle`], if all trunks of `server` are blocked.
    pub(crate) fn cut_off_by(&self, server: ServerId) -> Option<Part> {
        let obstacle = self.first_obstacle(server)?;
        self.first_working(server).is_none().then_some(obstacle)
    }

    /// Returns a trunk that has failed silently, if `server` has no other for its calls.
    pub(crate) fn silenced_by(&self, server: ServerId) -> Option<Part> {
        let trunks = self.all_of(server);
        if trunks.iter().any(|&(_, access)| access == TrunkAccess::Open) {
            return None;
        }
        let (silent, _) = trunks.iter().find(|&&(_, access)| access == TrunkAccess::Silent)?;
        Some(Part::Trunk(*silent))
    }

    /// Returns the fraction of the channels of `server` that the failure of `part` takes away.
    pub(crate) fn fraction_lost_to(&self, part: Part, server: ServerId) -> f64 {
        let mut lost = 0;
        let mut total = 0;
        for &(trunk, access) in self.all_of(server) {
            let channels = self.trunks[trunk.index()].channels;
            total += channels;
            if part == Part::Trunk(trunk) || access == TrunkAccess::Blocked(part) {
                lost += channels;
            }
        }
        f64::from(lost) / f64::from(total.max(1))
    }

    /// Selects a trunk for a call from `server` that needs `count` channels. The search starts `after` a
    /// trunk, or else at the first.
    #[inline]
    fn outgoing_route(&self, server: ServerId, count: u32, after: Option<TrunkId>) -> TrunkRoute {
        let mut free = self
            .tried_by(server)
            .iter()
            .copied()
            .filter(|trunk| self.trunks[trunk.index()].idle(ChannelUse::Outgoing) >= count);
        let Some(first) = free.next() else { return self.route_without_channel(server) };
        let is_later = |trunk: &TrunkId| Some(*trunk) > after;
        let trunk = if is_later(&first) { first } else { free.find(is_later).unwrap_or(first) };
        TrunkRoute::Via(ChannelGrant::new(trunk, ChannelUse::Outgoing, count))
    }

    /// Selects a trunk for a call to `number` at `server` that needs `count` channels.
    #[inline]
    fn incoming_route(
        &self,
        scenario: &Scenario,
        server: ServerId,
        number: FaxNumber,
        count: u32,
    ) -> TrunkRoute {
        for &trunk in self.tried_by(server) {
            if self.trunks[trunk.index()].is_up
                && self.idle_for_callers(trunk) >= count
                && scenario.trunk_delivers(trunk, number)
            {
                return TrunkRoute::Via(ChannelGrant::new(trunk, ChannelUse::Incoming, count));
            }
        }
        self.route_without_channel(server)
    }

    #[inline]
    fn route_without_channel(&self, server: ServerId) -> TrunkRoute {
        match self.all_of(server).last() {
            None => TrunkRoute::NoTrunk,
            Some(_) if self.tracks_channels(server) => TrunkRoute::Full,
            Some((last, _)) => {
                TrunkRoute::Rejected(self.trunks[last.index()].when_full.rejection())
            }
        }
    }

    /// Whether both ends of a call from `from` to the own number of `to` can get a working channel.
    pub(crate) fn has_channels_between(
        &self,
        access: &Access<'_>,
        from: ServerId,
        to: ServerId,
    ) -> bool {
        let calling_trunk = match self.outgoing_route(from, 1, None) {
            TrunkRoute::Via(grant) if !self.is_silent(grant) => Some(grant.trunk),
            TrunkRoute::NoTrunk => None,
            _ => return false,
        };
        let number = FaxNumber::Server(to);
        let can_receive = |id: TrunkId| {
            let trunk = &self.trunks[id.index()];
            let mut used = trunk.used;
            used[ChannelUse::Outgoing as usize] += u32::from(calling_trunk == Some(id));
            trunk.idle_with(used, ChannelUse::Incoming) > 0
                && access.scenario.trunk_delivers(id, number)
        };
        self.all_of(to).is_empty()
            || self.tried_by(to).iter().copied().any(can_receive)
                && access.silent_trunk_on_the_way(to, number, &can_receive).is_none()
    }

    /// Whether `server` has the channels for this many outgoing calls of any traffic, or dials
    /// regardless of channels.
    pub(super) fn has_channels_for(&self, server: ServerId, calls: u32) -> bool {
        let calls_on =
            |trunk: &Trunk| trunk.idle(ChannelUse::Outgoing) / self.max_channels_per_call;
        self.trunks_of(server).map(calls_on).sum::<u32>() >= calls || !self.tracks_channels(server)
    }

    /// Returns the servers that trunk `id` may be holding up, which are none if it has ample idle
    /// channels, or if no fax or probe waits in its pool.
    #[inline]
    pub(super) fn servers_if_scarce(&self, id: TrunkId) -> &[ServerId] {
        let trunk = &self.trunks[id.index()];
        let idle = if trunk.is_up { trunk.idle(ChannelUse::Outgoing) } else { 0 };
        let pool = self
            .pools
            .of_trunk(id)
            .filter(|pool| idle < pool.ample_channels && !pool.claimants.is_empty());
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

    /// Returns the channels in use on trunk `id`.
    pub(crate) fn channels_in_use(&self, id: TrunkId) -> ChannelsInUse {
        let Trunk { is_throttled, used: [incoming, outgoing, background], .. } =
            self.trunks[id.index()];
        let kept_for_callers =
            self.trunks[id.index()].kept_for_callers([incoming, outgoing, background]);
        ChannelsInUse { incoming, outgoing, background, kept_for_callers, is_throttled }
    }

    /// Lets the servers keep channels for callers on each trunk that can run short of them, unless the file reserves
    /// some. Servers that dial blindly do not know how many are idle.
    fn protect_callers(&mut self, scenario: &Scenario) {
        let mut lines = vec![0; self.trunks.len()];
        for (spec, trunks) in scenario.servers.iter().zip(&self.by_server) {
            for (trunk, _) in &trunks.all {
                lines[trunk.index()] += u64::from(spec.lines * self.max_channels_per_call);
            }
        }
        for (trunk, lines) in self.trunks.iter_mut().zip(lines) {
            let can_run_short = u64::from(trunk.channels) < lines || trunk.background.is_some();
            if can_run_short && trunk.reserved[0] == 0 && trunk.makes_servers_wait() {
                trunk.caller_protection = CallerProtection::enabled();
            }
        }
    }

    pub(super) fn caller_protection(&mut self, id: TrunkId) -> &mut CallerProtection {
        &mut self.trunks[id.index()].caller_protection
    }

    /// Keeps the channels of `reserve` for callers, apart from those of one call. Returns whether that frees any.
    pub(super) fn set_caller_reserve(&mut self, id: TrunkId, reserve: CallerReserve) -> bool {
        let trunk = &mut self.trunks[id.index()];
        let idle_before = trunk.idle(ChannelUse::Outgoing);
        let most = trunk.channels.saturating_sub(self.max_channels_per_call);
        trunk.caller_reserve = CallerReserve { lines: reserve.lines.min(most) };
        trunk.idle(ChannelUse::Outgoing) > idle_before
    }

    /// Returns the metrics of each trunk up to `now`.
    pub(crate) fn metrics(&self, now: Time) -> impl Iterator<Item = TrunkMetrics> {
        self.trunks.iter().map(move |trunk| TrunkMetrics {
            busy: trunk.busy.integral(now),
            peak: trunk.busy.peak(),
            all_busy: trunk.all_busy.integral(now),
            blocked: trunk.blocked,
            blocked_callers: trunk.blocked_callers,
        })
    }

    /// Restarts the measurement at `now`.
    pub(crate) fn reset_metrics(&mut self, now: Time) {
        for trunk in &mut self.trunks {
            trunk.busy.reset(now);
            trunk.all_busy.reset(now);
            trunk.blocked = 0;
            trunk.blocked_callers = 0;
        }
    }
}

impl super::Telephony {
    pub(crate) fn protect_callers_of_trunks(&mut self, scenario: &Scenario) {
        self.trunks.protect_callers(scenario);
    }

    /// Returns the number of channels available for calls from `server`, or `u32::MAX` if it does
    /// not track channels.
    pub(crate) fn idle_channels(&self, server: ServerId) -> u32 {
        self.trunks.idle_channels(server)
    }

    /// Whether `server` knows that its trunks are too full for a call that needs `channels`
    /// channels.
    pub(crate) fn trunks_are_full(&self, server: ServerId, channels: u32) -> bool {
        let is_full = |trunk: &Trunk| trunk.idle(ChannelUse::Outgoing) < channels;
        // The first tests are implied by the last, but are faster and usually decide.
        !self.trunks.by_server.is_empty()
            && self.trunks.trunks_of(server).next().is_none_or(is_full)
            && self.trunks.outgoing_route(server, channels, None) == TrunkRoute::Full
    }
}

impl Core<'_, '_> {
    /// Returns how many more calls `server` believes it can make. Each needs an idle line that is
    /// not reserved, and a channel if the server tracks channels.
    pub(crate) fn spare_lines(&self, server: ServerId) -> u32 {
        self.servers[server].lines.spare().min(self.telephony.trunks.idle_channels(server))
    }

    /// Selects a trunk of `server` for a call that carries `job`. If the server's trunks have too
    /// few idle channels for an outgoing call, counts the call as blocked.
    pub(crate) fn route_call(
        &mut self,
        server: ServerId,
        usage: ChannelUse,
        job: JobId,
    ) -> TrunkRoute {
        let route = self.telephony.find_trunk_route(
            self.context.scenario,
            server,
            usage,
            Some(self.faxes.get(job)),
        );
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
        let fax = self.faxes.get(job);
        let scenario = self.context.scenario;
        let is_caller = fax.direction == Direction::Incoming;
        let is_tried = |trunk| {
            !is_caller || scenario.trunk_delivers(trunk, self.telephony.numbers.dialled(fax))
        };
        let Some(&(trunk, access)) =
            self.telephony.trunks.all_of(server).iter().rfind(|(trunk, _)| is_tried(*trunk))
        else {
            return;
        };
        let state = &mut self.telephony.trunks.trunks[trunk.index()];
        state.blocked += 1;
        state.blocked_callers += u64::from(is_caller);
        let is_down = access != TrunkAccess::Open;
        self.emit_for_job(job, TraceEvent::TurnedAway { trunk, server, job, is_down, waits });
    }
}

/// Background calls, such as voice.
impl Core<'_, '_> {
    pub(crate) fn on_background_call_end(&mut self, id: TrunkId) {
        self.release_channels([Some(ChannelGrant::new(id, ChannelUse::Background, 1)), None]);
    }
}

impl Telephony {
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

    pub(super) fn assign_channels_of(&self, context: &mut Context<'_>, id: TrunkId) {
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

    /// Handles the arrival of a background call, which is lost if no channel is idle. Returns its outcome,
    /// unless the trunk is down.
    pub(crate) fn on_background_call(
        &mut self,
        context: &mut Context<'_>,
        id: TrunkId,
    ) -> Option<Annotation> {
        self.schedule_background_call(context, id);
        let trunk = &mut self.trunks.trunks[id.index()];
        if !trunk.is_up {
            return None;
        }
        if trunk.idle(ChannelUse::Background) == 0 {
            return Some(Annotation::VoiceBlocked(id));
        }
        let mean = context.scenario.trunks[id.index()].other_call_time.as_secs_f64();
        let background = trunk.background.as_mut().expect("the trunk has background traffic");
        let holding_secs = Distribution::Exponential { mean }.sample(&mut background.stream);
        let grant = ChannelGrant::new(id, ChannelUse::Background, 1);
        self.trunks.seize(context.now, grant);
        let length = Span::from_secs_f64(holding_secs);
        context.queue.push(context.now + length, SimEvent::BackgroundCallEnd { trunk: id });
        Some(Annotation::VoiceCall(id, length))
    }
}

/// The channels of new calls.
impl Telephony {
    /// Selects a trunk of `server` for a call, which needs one channel unless the traffic source of
    /// `job` specifies more.
    fn find_trunk_route(
        &self,
        scenario: &Scenario,
        server: ServerId,
        usage: ChannelUse,
        job: Option<&Job>,
    ) -> TrunkRoute {
        let trunks = &self.trunks;
        if trunks.by_server.is_empty() {
            return TrunkRoute::NoTrunk;
        }
        let count = job.map_or(1, |job| scenario.traffic[job.source as usize].channels);
        if usage == ChannelUse::Incoming {
            let number = job.map_or(FaxNumber::Server(server), |job| self.numbers.dialled(job));
            return trunks.incoming_route(scenario, server, number, count);
        }
        let failed = job.and_then(|job| job.calls.failed_trunk);
        trunks.outgoing_route(
            server,
            count,
            if failed.is_some() && scenario.line_use(server).retry_on_next_trunk {
                failed
            } else {
                None
            },
        )
    }

    /// Seizes the trunk channels for a new call at `server`, if it needs any.
    pub(crate) fn seize_channels(
        &mut self,
        context: &mut Context<'_>,
        server: ServerId,
        usage: ChannelUse,
        job: Option<&Job>,
    ) -> Option<ChannelGrant> {
        let TrunkRoute::Via(grant) = self.find_trunk_route(context.scenario, server, usage, job)
        else {
            return None;
        };
        self.trunks.seize(context.now, grant);
        if usage == ChannelUse::Outgoing {
            let now = context.now;
            self.update_call_rate(context, grant.trunk, &|limit| limit.record_start(now));
        }
        Some(grant)
    }

    /// Seizes the trunk channels for a call that `server` will dial once its node confirms it.
    pub(super) fn hold_channels(
        &mut self,
        context: &mut Context<'_>,
        server: ServerId,
        job: Option<&Job>,
    ) -> Option<ChannelGrant> {
        let route = self.find_trunk_route(context.scenario, server, ChannelUse::Outgoing, job);
        let TrunkRoute::Via(grant) = route else { return None };
        self.trunks.seize(context.now, grant);
        self.update_call_rate(context, grant.trunk, &CallRateLimit::begin_hold);
        Some(ChannelGrant { is_held: true, ..grant })
    }
}
