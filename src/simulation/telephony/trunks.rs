//! Trunks: channels to the public network that servers share. Each of their calls, in or out, takes a channel
//! beside its line. It must never know who calls whom.

use smallvec::SmallVec;

use crate::engine::{Distribution, Stream, Streams};
use crate::ids::{JobId, ServerId, TrunkId};
use crate::network::measure::TimeWeighted;
use crate::protocol::{CallEnd, Input, Output, Part};
use crate::scenario::{Scenario, Stage, WhenFull};
use crate::simulation::faxes::traffic::next_poisson;
use crate::simulation::observer::{Observer, TraceEvent};
use crate::simulation::{Event, Simulation, Todo};
use crate::units::{Span, Time};

/// Who takes a channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Use {
    /// A call from outside to a server.
    Incoming,
    /// A call that a server makes.
    Outgoing,
    /// Other calls, such as voice.
    Other,
}

/// Channels that a call has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Taken {
    trunk: TrunkId,
    by: Use,
    count: u32,
}

/// What comes of a call's wish for a channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Route {
    /// It needs none.
    Free,
    /// It takes these.
    By(Taken),
    /// The server counts the channels, and knows that none is idle.
    Full,
    /// The network rejects it, or is out of service: the server hears this.
    Rejected(CallEnd),
}

/// All trunks of a scenario, and which of them each server has.
#[derive(Debug)]
pub(crate) struct Trunks {
    all: Vec<Trunk>,
    /// In the order in which its calls take them; empty where there are no trunks at all.
    of_server: Vec<SmallVec<[TrunkId; 2]>>,
    /// The most channels that one call takes.
    most_for_one: u32,
    /// Servers whose trunks are all down while a peer can call. They have no line, so that their faxes go to that peer. Where no
    /// peer can call either, a server dials, and its calls fail.
    cut_off: Vec<ServerId>,
}

/// Channels that servers share.
#[derive(Debug)]
struct Trunk {
    channels: u32,
    /// Kept for calls from outside, and for calls of servers.
    kept: [u32; 2],
    when_full: WhenFull,
    servers: Vec<ServerId>,
    /// Round robin for servers that don't tell the next document of their queues: the index of the one whose turn it is.
    next: usize,
    /// Channels in use, by [`Use`].
    used: [u32; 3],
    is_up: bool,
    others: Option<Others>,
    busy: TimeWeighted,
    /// 1 while all channels are busy.
    all_busy: TimeWeighted,
    /// Calls that found no idle channel.
    blocked: u64,
}

/// Other calls that a trunk carries.
#[derive(Debug)]
struct Others {
    stages: Vec<Stage>,
    period: Option<Span>,
    stream: Stream,
}

/// What a trunk has measured.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Measured {
    /// Channel-nanoseconds in use.
    pub(crate) busy: u128,
    /// The most in use at once.
    pub(crate) most: u64,
    /// Nanoseconds in which all were.
    pub(crate) all_busy: u128,
    /// Calls that found no idle channel.
    pub(crate) blocked: u64,
}

impl Trunk {
    /// How many channels are idle for this use.
    fn idle(&self, by: Use) -> u32 {
        let [incoming, outgoing, other] = self.used;
        let [kept_in, kept_out] = self.kept;
        let taken = match by {
            Use::Incoming => incoming + other + outgoing.max(kept_out),
            Use::Outgoing => outgoing + other + incoming.max(kept_in),
            Use::Other => other + incoming.max(kept_in) + outgoing.max(kept_out),
        };
        if self.is_up { self.channels.saturating_sub(taken) } else { 0 }
    }

    fn is_counted(&self) -> bool {
        self.is_up && self.when_full == WhenFull::Wait
    }

    fn change(&mut self, now: Time, by: Use, used: u32) {
        self.used[by as usize] = used;
        let busy = self.used.iter().sum::<u32>();
        self.busy.set(now, busy.into());
        self.all_busy.set(now, u64::from(busy == self.channels));
    }
}

impl Trunks {
    /// The trunks of a scenario.
    pub(crate) fn new(scenario: &Scenario, streams: &Streams) -> Self {
        let all = || (0..scenario.servers.len()).map(ServerId::from);
        let has = |server, trunk| scenario.trunks_of(server).any(|it| it == trunk);
        let trunks = scenario.trunks.iter().enumerate().map(|(index, spec)| Trunk {
            channels: spec.channels,
            kept: [spec.incoming_only, spec.outgoing_only],
            when_full: spec.when_full,
            servers: all().filter(|&server| has(server, index.into())).collect(),
            next: 0,
            used: [0; 3],
            is_up: true,
            others: spec.other_calls(scenario.start).map(|(stages, period)| Others {
                stages,
                period,
                stream: streams.stream(&format!("other calls {}", spec.name)),
            }),
            busy: TimeWeighted::default(),
            all_busy: TimeWeighted::default(),
            blocked: 0,
        });
        let of_server = all().map(|server| scenario.trunks_of(server).collect());
        Self {
            all: trunks.collect(),
            of_server: if scenario.trunks.is_empty() { Vec::new() } else { of_server.collect() },
            most_for_one: scenario.traffic.iter().map(|flow| flow.channels).max().unwrap_or(1),
            cut_off: Vec::new(),
        }
    }

    fn of(&self, server: ServerId) -> impl Iterator<Item = &Trunk> {
        let trunks = self.of_server.get(server.index()).into_iter().flatten();
        trunks.map(|trunk| &self.all[trunk.index()])
    }

    /// Whether a server makes no call when its trunks have no idle channel.
    fn counts_channels(&self, server: ServerId) -> bool {
        self.of(server).any(Trunk::is_counted) || self.cut_off.contains(&server)
    }

    /// How many calls more this server could make, as far as channels go and it knows of them.
    fn spare(&self, server: ServerId) -> u32 {
        if self.counts_channels(server) {
            self.of(server).map(|trunk| trunk.idle(Use::Outgoing)).sum()
        } else {
            u32::MAX
        }
    }

    /// The first trunk of a server that is up, or the first that is down.
    fn first(&self, server: ServerId, is_up: bool) -> Option<TrunkId> {
        let trunks = self.of_server.get(server.index())?;
        trunks.iter().copied().find(|trunk| self.all[trunk.index()].is_up == is_up)
    }

    /// A trunk of this server that works.
    pub(crate) fn working(&self, server: ServerId) -> Option<TrunkId> {
        self.first(server, true)
    }

    /// A trunk of this server that is down.
    pub(crate) fn any_down(&self, server: ServerId) -> Option<TrunkId> {
        self.first(server, false)
    }

    /// The first trunk of this server, if none of them works.
    pub(crate) fn all_down(&self, server: ServerId) -> Option<TrunkId> {
        self.any_down(server).filter(|_| self.working(server).is_none())
    }

    /// The share of a server's channels that this trunk has.
    pub(crate) fn share_of(&self, trunk: TrunkId, server: ServerId) -> f64 {
        if !self.of_server.get(server.index()).is_some_and(|trunks| trunks.contains(&trunk)) {
            return 0.0;
        }
        let all: u32 = self.of(server).map(|trunk| trunk.channels).sum();
        f64::from(self.all[trunk.index()].channels) / f64::from(all)
    }

    /// By which trunk a call of this server's would go that needs so many channels.
    fn route(&self, server: ServerId, by: Use, count: u32) -> Route {
        let Some(trunks) = self.of_server.get(server.index()) else { return Route::Free };
        let has_room = |trunk: &&TrunkId| self.all[trunk.index()].idle(by) >= count;
        match (trunks.iter().find(has_room), trunks.last()) {
            (Some(&trunk), _) => Route::By(Taken { trunk, by, count }),
            (None, None) => Route::Free,
            (None, Some(_)) if self.counts_channels(server) => Route::Full,
            (None, Some(last)) => Route::Rejected(self.all[last.index()].when_full.rejection()),
        }
    }

    /// Whether there are channels for a call between these servers.
    fn have_room_for_both(&self, from: ServerId, to: ServerId) -> bool {
        let first = self.route(from, Use::Outgoing, 1);
        let second = self.route(to, Use::Incoming, 1);
        match (first, second) {
            (Route::By(first), Route::By(second)) if first.trunk == second.trunk => {
                let idle = |by| self.all[first.trunk.index()].idle(by);
                idle(Use::Outgoing).min(idle(Use::Incoming)) > 1
            }
            (Route::By(_) | Route::Free, Route::By(_) | Route::Free) => true,
            _ => false,
        }
    }

    fn take(&mut self, now: Time, Taken { trunk, by, count }: Taken) {
        let trunk = &mut self.all[trunk.index()];
        trunk.change(now, by, trunk.used[by as usize] + count);
    }

    /// Gives channels back; says whether documents may have waited for that.
    fn give_back(&mut self, now: Time, Taken { trunk, by, count }: Taken) -> bool {
        let most = self.most_for_one;
        let trunk = &mut self.all[trunk.index()];
        let were_short = trunk.when_full == WhenFull::Wait && trunk.idle(Use::Outgoing) < most;
        trunk.change(now, by, trunk.used[by as usize] - count);
        were_short
    }

    /// What each trunk has measured until `now`.
    pub(crate) fn measured(&self, now: Time) -> impl Iterator<Item = Measured> {
        self.all.iter().map(move |trunk| Measured {
            busy: trunk.busy.integral(now),
            most: trunk.busy.most(),
            all_busy: trunk.all_busy.integral(now),
            blocked: trunk.blocked,
        })
    }

    /// Measures anew from `now` on.
    pub(crate) fn reset_measures(&mut self, now: Time) {
        for trunk in &mut self.all {
            trunk.busy.reset(now);
            trunk.all_busy.reset(now);
            trunk.blocked = 0;
        }
    }
}

impl super::Telephony {
    /// Channels that this server's trunks have left for its calls.
    pub(crate) fn idle_channels(&self, server: ServerId) -> u32 {
        self.trunks.spare(server)
    }

    /// Whether this server knows its trunks to be too full for a call with so many channels.
    pub(crate) fn trunks_are_full(&self, server: ServerId, channels: u32) -> bool {
        self.trunks.route(server, Use::Outgoing, channels) == Route::Full
    }
}

impl<O: Observer> Simulation<'_, O> {
    /// How many calls more this server could make, as it knows: each takes a line, and a channel where it counts these.
    pub(crate) fn spare_lines(&self, server: ServerId) -> u32 {
        self.sites[server.index()].lines.spare().min(self.telephony.trunks.spare(server))
    }

    /// Whether there are channels for a call between these servers.
    pub(crate) fn channels_for_both(&self, from: ServerId, to: ServerId) -> bool {
        self.telephony.trunks.have_room_for_both(from, to)
    }

    /// By which trunk a call of this server's would go, with this job or without one.
    fn way_out(&self, server: ServerId, by: Use, job: Option<JobId>) -> Route {
        let flow = job.map(|job| &self.scenario.traffic[self.faxes.get(job).flow as usize]);
        self.telephony.trunks.route(server, by, flow.map_or(1, |flow| flow.channels))
    }

    /// By which trunk a server can call for this job, or be called with it.
    pub(crate) fn route(&mut self, server: ServerId, by: Use, job: JobId) -> Route {
        let route = self.way_out(server, by, Some(job));
        if by == Use::Outgoing && matches!(route, Route::Full | Route::Rejected(_)) {
            self.turned_away(server, job, route == Route::Full);
        }
        route
    }

    /// No trunk of this server's has carried a call.
    pub(crate) fn turned_away(&mut self, server: ServerId, job: JobId, waits: bool) {
        // The one that would have taken it last.
        let Some(&trunk) = self.telephony.trunks.of_server[server.index()].last() else { return };
        let this = &mut self.telephony.trunks.all[trunk.index()];
        this.blocked += 1;
        let is_down = !this.is_up;
        self.tell_of(job, TraceEvent::TurnedAway { trunk, server, job, is_down, waits });
    }

    /// A call of this server's begins, for which there are channels.
    pub(crate) fn takes_channels(
        &mut self,
        server: ServerId,
        by: Use,
        job: Option<JobId>,
    ) -> Option<Taken> {
        let Route::By(taken) = self.way_out(server, by, job) else { return None };
        self.telephony.trunks.take(self.now, taken);
        Some(taken)
    }

    /// A call is over, and its line is idle. Where no channel was, others may have waited for this.
    pub(crate) fn leaves_channels(&mut self, taken: [Option<Taken>; 2]) {
        for taken in taken.into_iter().flatten() {
            if self.telephony.trunks.give_back(self.now, taken) {
                self.todo.push_back(Todo::ChannelIsIdle(taken.trunk));
            }
        }
    }

    /// A line of this server's is idle, unless it can't call or the line is set aside.
    pub(crate) fn line_is_idle(&mut self, server: ServerId) {
        if !self.sites[server.index()].can_call() || self.spare_lines(server) == 0 {
            return;
        }
        let is_shared = |trunk: &&TrunkId| {
            let trunk = &self.telephony.trunks.all[trunk.index()];
            trunk.servers.len() > 1 && trunk.is_counted()
        };
        let trunks = self.telephony.trunks.of_server.get(server.index());
        let shared = trunks.and_then(|trunks| trunks.iter().find(is_shared)).copied();
        if let Some(trunk) = shared.filter(|_| self.node(server).waiting_for_line() != Some(0)) {
            // Documents of other servers may come first.
            self.todo.push_back(Todo::ChannelIsIdle(trunk));
        } else {
            self.give(server, Input::Usable(Part::Line));
        }
    }

    /// Documents that wait at the servers of a trunk get its idle channels: the most urgent first, and of these the one that came
    /// first, wherever it waits.
    pub(crate) fn channel_is_idle(&mut self, id: TrunkId) {
        let mut had_turn: SmallVec<[ServerId; 8]> = SmallVec::new();
        while self.telephony.trunks.all[id.index()].idle(Use::Outgoing) > 0 {
            let Some(server) = self.next_for_channel(id, &had_turn) else { break };
            let before = self.node(server).waiting_for_line();
            self.step(server, Input::Usable(Part::Line));
            if self.node(server).waiting_for_line() >= before {
                had_turn.push(server);
            }
        }
        for place in 0..self.telephony.trunks.all[id.index()].servers.len() {
            self.numbers_want_line(self.telephony.trunks.all[id.index()].servers[place]);
        }
    }

    /// The server whose document gets the next channel of this trunk. It must have an idle line.
    fn next_for_channel(&mut self, id: TrunkId, had_turn: &[ServerId]) -> Option<ServerId> {
        let trunk = &self.telephony.trunks.all[id.index()];
        let wants = |&(_, &server): &(usize, &ServerId)| {
            let site = &self.sites[server.index()];
            site.can_call()
                && site.lines.spare() > 0
                && self.node(server).waiting_for_line() != Some(0)
                && !had_turn.contains(&server)
        };
        let turn = |&(place, &server): &(usize, &ServerId)| {
            let after_last = (place + trunk.servers.len() - trunk.next) % trunk.servers.len();
            let is_known = self.next_for_line(server);
            (is_known.is_none(), is_known, after_last)
        };
        let (place, &server) = trunk.servers.iter().enumerate().filter(wants).min_by_key(turn)?;
        self.telephony.trunks.all[id.index()].next =
            (place + 1) % self.telephony.trunks.all[id.index()].servers.len();
        Some(server)
    }

    /// The job that gets this server's next line, with its priority. If the node does not say, a copy of it is offered a line.
    fn next_for_line(&self, server: ServerId) -> Option<(u8, JobId)> {
        let node = self.node(server);
        node.next_for_line().or_else(|| {
            let mut copy = self.assumes.dials_by_priority.then(|| node.clone())?;
            let mut outputs = Vec::new();
            copy.step(Input::Usable(Part::Line), &mut outputs);
            let job = outputs.iter().find_map(Output::job)?;
            Some((self.faxes.get(job).handling.priority, job))
        })
    }

    /// Offers each idle line of a server to its node.
    pub(crate) fn lines_are_usable(&mut self, server: ServerId) {
        for _ in 0..self.spare_lines(server) {
            self.line_is_idle(server);
        }
    }

    /// Finds the servers that depend on a peer's trunk. Those that no longer do can dial again.
    fn update_cut_off(&mut self) {
        let trunks = &self.telephony.trunks;
        let all = || (0..self.scenario.servers.len()).map(ServerId::from);
        let can_call = |server| trunks.all_down(server).is_none();
        let has_way_out = |server| {
            if self.assumes.has_queue || self.assumes.one_dispatcher {
                all().any(can_call)
            } else {
                self.assumes.knows_peers && self.peers.of(server).into_iter().any(can_call)
            }
        };
        let cut_off = all().filter(|&server| !can_call(server) && has_way_out(server)).collect();
        for server in std::mem::replace(&mut self.telephony.trunks.cut_off, cut_off) {
            self.lines_are_usable(server);
        }
    }

    /// The network of this trunk is out of service, or works again.
    pub(crate) fn set_trunk_up(&mut self, id: TrunkId, is_up: bool) {
        self.telephony.trunks.all[id.index()].is_up = is_up;
        self.update_cut_off();
        if is_up {
            self.todo.push_back(Todo::ChannelIsIdle(id));
            return;
        }
        for call in self
            .telephony
            .calls
            .numbers(|call| call.channels.iter().flatten().any(|it| it.trunk == id))
        {
            self.break_call(call, CallEnd::Broken);
        }
    }
}

/// Other calls, such as voice.
impl<O: Observer> Simulation<'_, O> {
    pub(crate) fn other_calls_begin(&mut self) {
        for trunk in 0..self.telephony.trunks.all.len() {
            self.schedule_other_call(trunk.into());
        }
    }

    fn schedule_other_call(&mut self, id: TrunkId) {
        let Some(others) = &mut self.telephony.trunks.all[id.index()].others else { return };
        let Others { stages, period, stream } = others;
        if let Some(at) = next_poisson(self.now, 1.0, stages, *period, stream) {
            self.queue.push(at, Event::OtherCall { trunk: id });
        }
    }

    /// Somebody else's call comes: it is lost where no channel is idle.
    pub(crate) fn other_call(&mut self, id: TrunkId) {
        self.schedule_other_call(id);
        let trunk = &mut self.telephony.trunks.all[id.index()];
        if trunk.idle(Use::Other) == 0 {
            return;
        }
        let mean = self.scenario.trunks[id.index()].other_call_time.as_secs_f64();
        let others = trunk.others.as_mut().expect("only such trunks have other calls");
        let span = Distribution::Exponential { mean }.sample(&mut others.stream);
        let taken = Taken { trunk: id, by: Use::Other, count: 1 };
        self.telephony.trunks.take(self.now, taken);
        self.queue.push(self.now + Span::from_secs_f64(span), Event::OtherCallEnds { trunk: id });
    }

    /// Somebody else's call is over.
    pub(crate) fn other_call_ends(&mut self, id: TrunkId) {
        self.leaves_channels([Some(Taken { trunk: id, by: Use::Other, count: 1 }), None]);
    }
}
