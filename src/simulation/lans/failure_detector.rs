//! Batches LAN heartbeats and the timeouts that detect a silent server.
//!
//! The peers of a server that share a LAN and a clock rate form a group, which receives the
//! server's heartbeat as one message. Usually a heartbeat only shows that the server is up, so its
//! arrival is implicit: the time is recorded, but no event is scheduled. Each peer has a silence
//! timer that expires if heartbeats stop. One timeout event replaces these timers for the whole
//! group, and is scheduled only if the next heartbeat may be late. A shared queue is the only peer of
//! each server in this sense.
//!
//! A heartbeat is delivered only to subscribers: the peers in which it may do more than restart the
//! silence timer. This module does not depend on what else it does there.
//!
//! During a period in which nothing but heartbeats occurs, all heartbeats of that period are
//! processed at once.

use std::collections::{BTreeSet, VecDeque};
use std::ops::Range;

use smallvec::SmallVec;

use super::Lans;
use super::messages::CONTROL_MESSAGE_SIZE;
use super::sink::LanSink;
use crate::base::engine::EventKey;
use crate::base::ids::{LanId, ServerId};
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::node::station;
use crate::protocol::{HandoverId, Input, Message, Node, Output, Timer};
use crate::scenario::Scenario;
use crate::simulation::observer::Observer;
use crate::simulation::servers::Servers;
use crate::simulation::{Context, Core, SimEvent};

/// The LAN model identifies what it carries by a token. Tokens from this value up identify a
/// heartbeat group, and lower ones a transfer.
const FIRST_GROUP_TOKEN: u32 = 1 << 31;

/// The heartbeat with the greatest possible effect. A heartbeat lets its receiver release the
/// offers of help that it made before round `open_from`, and this one releases them all. If it
/// would not change a node's state, no other heartbeat would.
const MAXIMAL_HEARTBEAT: Message = Message::Heartbeat { open_from: HandoverId::MAX };

/// The schedule and delivery state of batched LAN heartbeats.
#[derive(Debug, Default)]
pub(crate) struct HeartbeatScheduler {
    interval: Span,
    /// Sorted by sender, then by LAN and clock rate.
    groups: Vec<HeartbeatGroup>,
    /// The index of each sender's first group, followed by the total number of groups. Empty if
    /// heartbeats are not batched.
    group_offsets: Vec<usize>,
    /// The scheduled ticks, earliest first.
    ticks: VecDeque<HeartbeatTick>,
    /// The time of each server's next heartbeat.
    next_send: Vec<Option<Time>>,
    /// The heartbeat that a node (a server's protocol logic) is sending to its peers while it
    /// handles the current input.
    pub(crate) pending: Option<Message>,
    /// The number of heartbeats sent to groups so far, used as a sequence number.
    sent_count: u64,
    /// The pending [`SimEvent::HeartbeatMissed`] events, as `(deadline, sequence number of the last
    /// heartbeat received, group index)`. The sequence number orders equal deadlines by when the
    /// last heartbeat was received.
    timeouts: BTreeSet<(Time, u64, usize)>,
}

/// An instant at which the next heartbeats of one or more servers are due.
#[derive(Debug)]
struct HeartbeatTick {
    at: Time,
    /// May include servers that have stopped since the tick was scheduled.
    servers: SmallVec<ServerId, 4>,
    /// The number of events other than [`SimEvent::HeartbeatsDue`] that had been handled when the
    /// tick was scheduled.
    event_count: u64,
}

/// The peers of one server that share a LAN and a clock rate, and so receive and miss its
/// heartbeats at the same time.
#[derive(Debug)]
struct HeartbeatGroup {
    from: ServerId,
    key: GroupKey,
    peers: Vec<ServerId>,
    /// The failure detection timeout, adjusted for the peers' clock rate.
    timeout: Span,
    /// The arrival time and sequence number of the last heartbeat received.
    last_received: (Time, u64),
    in_flight: Option<InFlightHeartbeat>,
    timeout_state: TimeoutState,
    /// The peers to which heartbeats are delivered. Also includes peers that have their own silence
    /// timer, which the next heartbeat must restart or cancel.
    subscribers: BTreeSet<ServerId>,
}

/// A LAN and the bit pattern of an `f64` clock rate.
type GroupKey = (LanId, u64);

/// A heartbeat in transit to a group.
#[derive(Clone, Copy, Debug)]
struct InFlightHeartbeat {
    message: Message,
    sequence: u64,
    arrival: HeartbeatArrival,
}

#[derive(Clone, Copy, Debug)]
enum HeartbeatArrival {
    /// The heartbeat arrives at this time, without an event.
    Implicit(Time),
    /// The heartbeat arrives with this scheduled event.
    Event(EventKey),
    /// The heartbeat is queued in the LAN model, which will report its arrival.
    ReportedByLan,
}

/// How the silence timers of a group are represented.
#[derive(Debug, PartialEq, Eq)]
enum TimeoutState {
    /// Each peer has its own timer.
    PerPeer,
    /// No event is scheduled, because the next heartbeat is expected before the deadline. Any code
    /// that delays that heartbeat must schedule the timeout.
    Deferred,
    /// One event at the deadline replaces the timers of all peers.
    Scheduled(EventKey),
}

impl HeartbeatGroup {
    const fn has_implicit_arrival(&self) -> bool {
        matches!(
            self.in_flight,
            Some(InFlightHeartbeat { arrival: HeartbeatArrival::Implicit(_), .. })
        )
    }

    /// Returns the time at which the peers consider the server silent.
    fn deadline(&self) -> Time {
        self.last_received.0 + self.timeout
    }
}

impl HeartbeatScheduler {
    /// Builds the groups from `peers`, which lists the receivers of each server's heartbeats. They are
    /// sent at an `interval`, and so many `misses` count as silence. If the scenario rules out batching,
    /// there are no groups and heartbeats are sent as ordinary messages.
    pub(crate) fn new<'p>(
        scenario: &Scenario,
        servers: &Servers<'_>,
        (interval, misses): (Span, u32),
        peers: impl Iterator<Item = &'p [ServerId]>,
    ) -> Self {
        // Disturbances (injected message faults) and paused servers affect heartbeats individually,
        // which rules out batching.
        let has_pauses = scenario.faults.iter().any(|it| it.active && it.paused_server().is_some());
        if has_pauses || !scenario.disturbances.is_empty() {
            return Self::default();
        }
        let group_key = |peer: &ServerId| heartbeat_group_key(servers, *peer);
        let mut groups = Vec::<HeartbeatGroup>::new();
        let mut group_offsets = vec![0];
        for (from, peers) in peers.enumerate() {
            let mut peers = peers.to_vec();
            peers.stable_sort_by_key(group_key);
            let chunks = peers.chunk_by(|a, b| group_key(a) == group_key(b));
            groups.extend(chunks.map(|peers| HeartbeatGroup {
                from: from.into(),
                key: group_key(&peers[0]),
                peers: peers.to_vec(),
                timeout: adjust_for_clock(
                    interval * u64::from(misses),
                    f64::from_bits(group_key(&peers[0]).1),
                ),
                last_received: (Time::ZERO, 0),
                in_flight: None,
                // Every server sends its first heartbeat at the start of the run.
                timeout_state: TimeoutState::Deferred,
                subscribers: BTreeSet::new(),
            }));
            if peers == [scenario.queue_id()] {
                // The queue watches a server only once it has heard from it.
                let group = groups.last_mut().expect("the queue has a group");
                group.timeout_state = TimeoutState::PerPeer;
                group.subscribers.insert(scenario.queue_id());
            }
            // Do not batch this sender's heartbeats if a group's timeout can expire between two
            // consecutive heartbeats, or if the clocks split a LAN's peers, who would then hear it in another order.
            let first_group = group_offsets[from];
            let send_interval = adjust_for_clock(interval, scenario.servers[from].clock);
            let own_groups = &groups[first_group..];
            let splits_a_lan =
                own_groups.array_windows().any(|[first, second]| first.key.0 == second.key.0);
            if splits_a_lan || own_groups.iter().any(|group| group.timeout <= send_interval) {
                groups.truncate(first_group);
            }
            group_offsets.push(groups.len());
        }
        let next_send = vec![None; group_offsets.len() - 1];
        Self { interval, groups, group_offsets, next_send, ..Self::default() }
    }

    /// Returns the index of the group that a LAN token identifies, or `None` for a transfer's
    /// token.
    pub(crate) fn group_for_token(token: u32) -> Option<usize> {
        token.checked_sub(FIRST_GROUP_TOKEN).map(|index| index as usize)
    }

    fn groups_of(&self, from: ServerId) -> Range<usize> {
        let bounds = self.group_offsets.get(from.index()..from.index() + 2);
        bounds.map_or(0..0, |bounds| bounds[0]..bounds[1])
    }

    /// Returns the index of the group in which peers with `key` receive the heartbeats of `from`.
    fn find_group(&self, key: GroupKey, from: ServerId) -> Option<usize> {
        let range = self.groups_of(from);
        let offset = self.groups[range.clone()].binary_search_by_key(&key, |it| it.key).ok()?;
        Some(range.start + offset)
    }

    /// Returns a group, after recording any implicit arrival up to `now`.
    fn refresh_group(&mut self, index: usize, now: Time) -> &mut HeartbeatGroup {
        let group = &mut self.groups[index];
        if let Some(InFlightHeartbeat { sequence, arrival: HeartbeatArrival::Implicit(at), .. }) =
            group.in_flight
            && at <= now
        {
            group.last_received = (at, sequence);
            group.in_flight = None;
        }
        group
    }

    /// Schedules a server's next heartbeat for `at`. Returns whether this creates a new tick, which
    /// needs its own event.
    fn schedule(&mut self, from: ServerId, at: Time, event_count: u64) -> bool {
        self.next_send[from.index()] = Some(at);
        // Search from the back: the new time is almost always the latest.
        let earlier = self.ticks.iter().rposition(|tick| tick.at <= at);
        match earlier.map(|index| &mut self.ticks[index]) {
            Some(tick) if tick.at == at => {
                tick.servers.push(from);
                tick.event_count = event_count;
                return false;
            }
            _ => {
                let tick = HeartbeatTick { at, servers: SmallVec::from([from]), event_count };
                self.ticks.insert(earlier.map_or(0, |index| index + 1), tick);
            }
        }
        true
    }

    pub(crate) fn stop_sending(&mut self, from: ServerId) {
        if let Some(next) = self.next_send.get_mut(from.index()) {
            *next = None;
        }
    }
}

/// Returns the simulated time in which a clock running at `clock_rate` measures `span`.
pub(crate) fn adjust_for_clock(span: Span, clock_rate: f64) -> Span {
    #[expect(clippy::float_cmp, reason = "an accurate clock has a rate of exactly 1")]
    if clock_rate == 1.0 { span } else { Span::from_secs_f64(span.as_secs_f64() / clock_rate) }
}

impl Core<'_, '_> {
    /// Sends the heartbeats of the earliest scheduled tick.
    pub(crate) fn on_heartbeats_due(&mut self) {
        let Some(tick) = self.lans.heartbeats.ticks.pop_front() else { return };
        if tick.event_count == self.event_count && self.fast_forward_heartbeats(&tick) {
            return;
        }
        let HeartbeatTick { at, servers, .. } = tick;
        for from in servers {
            if self.lans.heartbeats.next_send[from.index()] != Some(at) {
                continue;
            }
            if let Some(message) = self.servers.node(from).heartbeat() {
                self.send_batched_heartbeats(from, message);
            } else {
                // The node no longer provides a fixed heartbeat to send on its behalf. Fire its
                // heartbeat timer, so that the node itself decides whether to send one.
                self.lans.heartbeats.stop_sending(from);
                for index in self.lans.heartbeats.groups_of(from) {
                    self.lans.heartbeats.refresh_group(index, at);
                    self.lans.schedule_group_timeout(&mut self.context, index);
                }
                self.context.enqueue_input(from, Input::Elapsed(Timer::Heartbeat));
            }
            self.run_follow_ups();
        }
    }

    /// Processes at once all repetitions of `tick` up to the next event of another kind, and
    /// returns whether it did. Requires that only heartbeats have occurred since the previous tick,
    /// so that each repetition is identical.
    fn fast_forward_heartbeats(&mut self, tick: &HeartbeatTick) -> bool {
        let &HeartbeatTick { at, ref servers, event_count } = tick;
        let interval = adjust_for_clock(
            self.lans.heartbeats.interval,
            self.servers[servers[0]].config.clock_rate(),
        );
        let mut is_steady = |&from: &ServerId| {
            adjust_for_clock(self.lans.heartbeats.interval, self.servers[from].config.clock_rate())
                == interval
                && self.lans.heartbeats.next_send[from.index()] == Some(at)
                && self.lans.heartbeats.groups_of(from).all(|index| {
                    let group = self.lans.heartbeats.refresh_group(index, at);
                    group.in_flight.is_none()
                        && group.subscribers.is_empty()
                        && group.timeout_state == TimeoutState::Deferred
                        && group.last_received.0 + interval >= at
                })
        };
        if self.observer.needs_heartbeats_in_order() && !self.reporting.hides_traffic
            || !servers.iter().all(&mut is_steady)
            || servers.iter().any(|&from| self.servers.node(from).heartbeat().is_none())
        {
            return false;
        }
        let next_other_event = self
            .context
            .queue
            .next_time_matching(|event| !matches!(event, SimEvent::HeartbeatsDue));
        let idle_time =
            next_other_event.map_or(self.time_limit, |next| next.min(self.time_limit)).since(at);
        let repeats = idle_time.as_nanos() / interval.as_nanos();
        if repeats < 2 {
            return false;
        }
        let skipped = Span::from_nanos(interval.as_nanos() * repeats);
        for &from in servers {
            for index in self.lans.heartbeats.groups_of(from) {
                self.lans.heartbeats.sent_count += 1;
                let group = &mut self.lans.heartbeats.groups[index];
                group.last_received =
                    (group.last_received.0 + skipped, self.lans.heartbeats.sent_count);
                let lans = [self.servers[from].config.lan(), group.key.0];
                self.lans.model.count_repeated_batch(
                    lans,
                    CONTROL_MESSAGE_SIZE,
                    group.peers.len() as u32,
                    repeats,
                );
                if self.reporting.hides_traffic {
                    continue;
                }
                if let Some(collector) = &mut self.reporting.collector {
                    collector.heartbeats(at, from, &group.peers, repeats);
                }
                if self.reporting.is_observed {
                    self.observer.heartbeats(at, from, &group.peers, repeats);
                }
            }
            self.lans.schedule_heartbeats(&mut self.context, from, at + skipped, event_count);
        }
        true
    }

    /// Sends a server's heartbeat to each of its groups and schedules the next one.
    pub(crate) fn send_batched_heartbeats(&mut self, from: ServerId, message: Message) {
        let now = self.context.now;
        for index in self.lans.heartbeats.groups_of(from) {
            let group = self.lans.heartbeats.refresh_group(index, now);
            if group.in_flight.is_some() {
                // The previous heartbeat is still in transit. Skip this one, so that they do not
                // pile up on a blocked link.
                self.lans.schedule_group_timeout(&mut self.context, index);
                continue;
            }
            if !self.reporting.hides_traffic {
                if let Some(collector) = &mut self.reporting.collector {
                    collector.heartbeats(now, from, &group.peers, 1);
                }
                if self.reporting.is_observed {
                    self.observer.heartbeats(now, from, &group.peers, 1);
                }
            }
            let lans = [self.servers[from].config.lan(), group.key.0];
            let peer_count = group.peers.len() as u32;
            let mut sink = LanSink {
                queue: &mut self.context.queue,
                follow_ups: &mut self.context.follow_ups,
            };
            let arrival = self.lans.model.transmit_batch(
                now,
                lans,
                CONTROL_MESSAGE_SIZE,
                peer_count,
                &mut sink,
            );
            let needs_no_event =
                group.subscribers.is_empty() && group.timeout_state == TimeoutState::Deferred;
            let arrival = match arrival {
                Some(at) if needs_no_event && at < group.deadline() => {
                    HeartbeatArrival::Implicit(at)
                }
                Some(at) => {
                    self.lans.schedule_group_timeout(&mut self.context, index);
                    schedule_heartbeat_arrival(&mut self.context, index, at)
                }
                None => {
                    // The path is down. Queue the heartbeat in the LAN model, which will report its
                    // arrival.
                    self.lans.schedule_group_timeout(&mut self.context, index);
                    let token = FIRST_GROUP_TOKEN + index as u32;
                    self.lans.with_lan_model(&mut self.context, |model, now, sink| {
                        model.start_batch(now, token, lans, CONTROL_MESSAGE_SIZE, peer_count, sink);
                    });
                    HeartbeatArrival::ReportedByLan
                }
            };
            self.lans.heartbeats.sent_count += 1;
            let in_flight =
                InFlightHeartbeat { message, sequence: self.lans.heartbeats.sent_count, arrival };
            self.lans.heartbeats.groups[index].in_flight = Some(in_flight);
        }
        let at = now
            + adjust_for_clock(
                self.lans.heartbeats.interval,
                self.servers[from].config.clock_rate(),
            );
        self.lans.schedule_heartbeats(&mut self.context, from, at, self.event_count);
    }

    /// Handles the arrival of a heartbeat at a group: cancels the timeout and delivers the
    /// heartbeat to subscribers that still need it.
    pub(crate) fn on_group_heartbeat(&mut self, index: usize) {
        let group = &mut self.lans.heartbeats.groups[index];
        let Some(in_flight) = group.in_flight.take() else { return };
        let InFlightHeartbeat { message, sequence, .. } = in_flight;
        if let TimeoutState::Scheduled(key) =
            std::mem::replace(&mut group.timeout_state, TimeoutState::Deferred)
        {
            self.context.queue.cancel(key);
            let timeout_entry = (group.deadline(), group.last_received.1, index);
            self.lans.heartbeats.timeouts.remove(&timeout_entry);
        }
        group.last_received = (self.context.now, sequence);
        let from = group.from;
        let peers = &group.peers;
        let subscribers = std::mem::take(&mut group.subscribers);
        let mut subscribers: Vec<_> = subscribers.into_iter().collect();
        if subscribers.len() > 1 && !peers.is_sorted() {
            // Deliver in the order of the sender's peer list.
            subscribers.sort_by_cached_key(|to| peers.iter().position(|peer| peer == to));
        }
        subscribers.retain(|&to| {
            // `heeds` tells whether the heartbeat would do more than restart the silence timer.
            let needs_heartbeat =
                self.servers[to].is_up() && self.servers.node(to).heeds(from, &MAXIMAL_HEARTBEAT);
            if needs_heartbeat {
                self.deliver_message(Node::Server(from), Node::Server(to), message);
            } else {
                self.execute_output(to, Output::Disarm(Timer::Silence(from)));
            }
            needs_heartbeat
        });
        self.lans.heartbeats.groups[index].subscribers.extend(subscribers);
    }

    /// Handles a group's timeout by firing the silence timers that the event replaced.
    pub(crate) fn on_group_timeout(&mut self) {
        let Some((_, _, index)) = self.lans.heartbeats.timeouts.pop_first() else { return };
        let HeartbeatGroup { from, peers, timeout_state, .. } =
            &mut self.lans.heartbeats.groups[index];
        *timeout_state = TimeoutState::PerPeer;
        let timer = Timer::Silence(*from);
        for server in peers.clone() {
            let host = &self.servers[server];
            if host.is_up() && !host.station.volatile.timers.contains_key(&timer) {
                // Like the group's timeout event, the timer runs before other events due now.
                let key = self
                    .context
                    .queue
                    .push_first(self.context.now, SimEvent::Timer { server, timer });
                self.dispatch_event(server, station::Event::TimerArmed(timer, key));
                self.lans.heartbeats.groups[index].subscribers.insert(server);
            }
        }
    }

    /// Arranges for future heartbeats of `from` to be delivered to `to`, whose state they may
    /// change.
    pub(crate) fn subscribe_to_heartbeats(&mut self, to: ServerId, from: ServerId) {
        if let Some(index) =
            self.lans.heartbeats.find_group(heartbeat_group_key(&self.servers, to), from)
        {
            let group = self.lans.heartbeats.refresh_group(index, self.context.now);
            group.subscribers.insert(to);
            if let Some(InFlightHeartbeat {
                message,
                sequence,
                arrival: HeartbeatArrival::Implicit(at),
            }) = group.in_flight
            {
                let arrival = schedule_heartbeat_arrival(&mut self.context, index, at);
                let in_flight = InFlightHeartbeat { message, sequence, arrival };
                self.lans.heartbeats.groups[index].in_flight = Some(in_flight);
            }
        }
    }

    /// Returns whether the group's timeout can stand in for the silence timer with which `to`
    /// monitors `from`. `until` is the time at which that timer would expire.
    pub(crate) fn is_covered_by_group_timeout(
        &mut self,
        to: ServerId,
        from: ServerId,
        until: Time,
    ) -> bool {
        let index = self.lans.heartbeats.find_group(heartbeat_group_key(&self.servers, to), from);
        index.is_some_and(|index| {
            let group = self.lans.heartbeats.refresh_group(index, self.context.now);
            group.timeout_state != TimeoutState::PerPeer && group.deadline() == until
        })
    }
}

impl Lans {
    /// If the heartbeats of `from` are batched, holds back `heartbeat` and returns `true`. The
    /// batch is sent once the node has output the heartbeat for every peer.
    pub(crate) fn try_batch_heartbeat(&mut self, from: ServerId, heartbeat: Message) -> bool {
        let is_batched = !self.heartbeats.groups_of(from).is_empty();
        if is_batched {
            self.heartbeats.pending = Some(heartbeat);
        }
        is_batched
    }

    fn schedule_heartbeats(
        &mut self,
        context: &mut Context<'_>,
        from: ServerId,
        at: Time,
        event_count: u64,
    ) {
        if self.heartbeats.schedule(from, at, event_count) {
            context.queue.push(at, SimEvent::HeartbeatsDue);
        }
    }

    /// Schedules a group's deferred timeout event, unless a heartbeat is about to arrive
    /// implicitly. Called when the next heartbeat may be late, or when its arrival cannot be
    /// implicit.
    fn schedule_group_timeout(&mut self, context: &mut Context<'_>, index: usize) {
        let group = &mut self.heartbeats.groups[index];
        if group.timeout_state == TimeoutState::Deferred && !group.has_implicit_arrival() {
            let deadline = group.deadline();
            // The timers that this event replaces would have been set when the last heartbeat
            // arrived, ahead of events scheduled since. To mimic that order, the event runs before
            // other events due at the same time.
            group.timeout_state = TimeoutState::Scheduled(
                context.queue.push_first(deadline, SimEvent::HeartbeatMissed),
            );
            self.heartbeats.timeouts.insert((deadline, group.last_received.1, index));
        }
    }

    /// Cancels the scheduled and in-flight heartbeats of a server that has stopped.
    pub(super) fn cancel_heartbeats(&mut self, context: &mut Context<'_>, server: ServerId) {
        self.heartbeats.stop_sending(server);
        for index in self.heartbeats.groups_of(server) {
            let in_flight = self.heartbeats.refresh_group(index, context.now).in_flight.take();
            match in_flight.map(|in_flight| in_flight.arrival) {
                Some(HeartbeatArrival::Event(event)) => {
                    context.queue.cancel(event);
                }
                Some(HeartbeatArrival::ReportedByLan) => {
                    self.with_lan_model(context, |model, now, sink| {
                        model.cancel(now, FIRST_GROUP_TOKEN + index as u32, sink);
                    });
                }
                Some(HeartbeatArrival::Implicit(_)) | None => {}
            }
            self.schedule_group_timeout(context, index);
        }
    }
}

fn schedule_heartbeat_arrival(
    context: &mut Context<'_>,
    index: usize,
    at: Time,
) -> HeartbeatArrival {
    let event = SimEvent::HeartbeatReceived { group: index as u32 };
    HeartbeatArrival::Event(context.queue.push_cancellable(at, event))
}

fn heartbeat_group_key(servers: &Servers<'_>, server: ServerId) -> GroupKey {
    let host = &servers[server];
    (host.config.lan(), host.config.clock_rate().to_bits())
}
