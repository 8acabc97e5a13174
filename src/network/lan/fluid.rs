//! All LANs and bridges of a network as one fluid: transfers share rates, and no frame is seen.
//!
//! A transfer crosses the LANs and bridges of its path at once. Each of them gives every transfer
//! that crosses it an equal part of its capacity, and the transfer runs at the smallest of its
//! parts. These are equal shares, not max-min shares: if a slow bridge holds a transfer back,
//! nobody gets what it leaves unused on a fast LAN. TCP connections that have not found the spare
//! rate behave like that. It also keeps a change cheap, which affects only the lanes that cross the
//! same LANs and bridges. A lane holds all transfers on one path, which run at one rate.
//!
//! Messages of one TCP segment do not take part in the sharing: they take the path's delay and
//! their own length at the rate that a new transfer would get on each hop. A shorter one may
//! overtake a longer one.
//!
//! A transfer whose path is down stalls and goes on later, as a TCP connection does. Meanwhile it
//! takes no part of the hops that are up. A short message waits for its path. Once a transfer has
//! been carried and only its delay is left, it arrives whatever happens.
//!
//! The model knows tokens and lengths, never messages; it must never know who sends or why.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use slab::Slab;

use super::congestion::Monitor;
use super::lane::Lane;
use super::paths::Paths;
use super::sharing::{Resource, octets, work};
use super::{BridgeConfig, LanConfig, LanEvent, Path, Sink};
use crate::engine::FastMap;
use crate::ids::{BridgeId, LanId, Part};
use crate::units::{BitRate, Octets, Span, Time};

/// The longest message that goes in one TCP segment on Ethernet: an MTU of 1,500 octets less the
/// headers of IP (RFC 791 §3.1) and TCP (RFC 793 §3.1).
pub const ONE_SEGMENT: Octets = Octets::new(1_460);

/// Part of a LAN's rate that other stations always leave over.
const ALWAYS_LEFT: u64 = 1_000;

/// The LANs and bridges of a network; `K` names a pending event of the driver's.
///
/// Times given to it never go back. A token names one transfer at a time.
#[derive(Clone, Debug)]
pub struct Fluid<K> {
    wires: Vec<Wire>,
    monitors: Vec<Monitor<K>>,
    /// LANs, then bridges.
    resources: Vec<Resource>,
    paths: Paths,
    /// The transfers that share or stall, by the place of their path.
    lanes: Vec<Lane>,
    /// For each resource, the lanes with transfers that cross it.
    crossing: Vec<Vec<u32>>,
    /// When the next transfer of each lane ends, sorted by time. Lanes that stall are left out.
    ends: BTreeSet<(Time, u32)>,
    /// The entries of `ends`, by lane.
    ends_at: Vec<Option<Time>>,
    /// Resources whose shares may have changed.
    touched: Vec<u32>,
    /// The lane of each transfer that is in one.
    lane_of: FastMap<u32, u32>,
    /// How many transfers were ever put into a lane.
    started: u64,
    /// Those that have just ended: number, token, lane.
    ended: Vec<(u64, u32, u32)>,
    /// Short messages whose path is down, in the order they were started.
    waiting: Vec<Short>,
    /// Transfers and messages that only have their delay left.
    on_the_way: Slab<OnTheWay<K>>,
    completion: Option<(Time, K)>,
}

/// The rates of a LAN in bits a second.
#[derive(Clone, Copy, Debug)]
struct Wire {
    ideal: bool,
    rate: u64,
    payload: u64,
}

/// A message of one segment, or any on an ideal LAN, which takes no time there.
#[derive(Clone, Copy, Debug)]
struct Short {
    token: u32,
    path: u32,
    octets: Octets,
    /// How many equal messages travel together.
    count: u32,
    ideal: bool,
}

#[derive(Clone, Copy, Debug)]
struct OnTheWay<K> {
    token: u32,
    key: K,
}

impl Wire {
    fn new(config: &LanConfig) -> Self {
        let efficiency = config.efficiency;
        assert!(efficiency > 0.0 && efficiency <= 1.0, "efficiency {efficiency} of a LAN");
        let rate = config.rate.get();
        let payload = (rate as f64 * efficiency).round() as u64;
        Self { ideal: config.ideal, rate, payload }
    }

    /// What other stations leave of the payload when they use `fraction` of the rate.
    fn left_by(self, fraction: f64) -> u64 {
        let others = (self.rate as f64 * fraction).round() as u64;
        let least = self.payload.min(self.rate / ALWAYS_LEFT);
        self.payload.saturating_sub(others).max(least)
    }
}

impl<K: Copy> Fluid<K> {
    /// All up, clear and idle; LANs and bridges are numbered in the order given.
    ///
    /// Panics when an efficiency is not in (0, 1], when a LAN would be clear at a rate at which it
    /// is congested, and when a bridge joins a LAN that does not exist.
    pub fn new(lans: &[LanConfig], bridges: &[BridgeConfig]) -> Self {
        let wires: Vec<Wire> = lans.iter().map(Wire::new).collect();
        let monitor = |(place, config)| Monitor::new(LanId::from(place), config);
        let capacities = wires.iter().map(|wire| wire.payload);
        let capacities = capacities.chain(bridges.iter().map(|bridge| bridge.rate.get()));
        let resources: Vec<Resource> = capacities.map(Resource::new).collect();
        let paths = Paths::new(lans, bridges);
        Self {
            monitors: lans.iter().enumerate().map(monitor).collect(),
            lanes: vec![Lane::default(); paths.len()],
            crossing: vec![Vec::new(); resources.len()],
            ends: BTreeSet::new(),
            ends_at: vec![None; paths.len()],
            // No monitor has seen its LAN yet.
            touched: (0..resources.len() as u32).collect(),
            lane_of: FastMap::default(),
            started: 0,
            ended: Vec::new(),
            resources,
            paths,
            wires,
            waiting: Vec::new(),
            on_the_way: Slab::new(),
            completion: None,
        }
    }

    /// Sends `octets` from a station on `from` to one on `to`; panics when there is no path.
    pub fn start(
        &mut self,
        now: Time,
        token: u32,
        from: LanId,
        to: LanId,
        octets: Octets,
        sink: &mut impl Sink<Key = K>,
    ) {
        if octets <= ONE_SEGMENT || self.wires[from.index()].ideal {
            self.start_alike(now, token, [from, to], octets, 1, sink);
        } else {
            let path = self.paths.place(from, to);
            self.end_due(now, sink);
            self.enter_lane(now, token, path, octets);
            self.share_out(now, sink);
        }
    }

    /// Sends `count` equal messages of one segment from a station on one LAN to as many stations on
    /// another or the same. They arrive together, and `token` names them all.
    pub fn start_alike(
        &mut self,
        now: Time,
        token: u32,
        [from, to]: [LanId; 2],
        octets: Octets,
        count: u32,
        sink: &mut impl Sink<Key = K>,
    ) {
        if let Some(at) = self.pass_alike(now, [from, to], octets, count, sink) {
            send_on(&mut self.on_the_way, at, token, sink);
        } else {
            let path = self.paths.place(from, to);
            let ideal = self.wires[from.index()].ideal;
            self.waiting.push(Short { token, path, octets, count, ideal });
        }
    }

    /// As [`Self::start_alike`], but leaves the arrival to the driver, and returns when that is.
    /// `None` if the path is down: the messages are not sent.
    pub fn pass_alike(
        &mut self,
        now: Time,
        [from, to]: [LanId; 2],
        octets: Octets,
        count: u32,
        sink: &mut impl Sink<Key = K>,
    ) -> Option<Time> {
        if self.completion.is_some_and(|(at, _)| at <= now) {
            self.end_due(now, sink);
            self.share_out(now, sink);
        }
        let path = self.paths.get(self.paths.place(from, to));
        pass_short(octets, count, self.wires[from.index()].ideal, now, path, &mut self.resources)
    }

    /// When a message of one segment would arrive if it left now; `None` if its path is down.
    pub(crate) fn arrival_of_short(
        &self,
        now: Time,
        [from, to]: [LanId; 2],
        octets: Octets,
    ) -> Option<Time> {
        let path = self.paths.get(self.paths.place(from, to));
        arrival_of_short(octets, self.wires[from.index()].ideal, now, path, &self.resources)
    }

    /// Sends the messages of a [`Self::pass_alike`] `times` more, and counts them at once.
    pub(crate) fn pass_again(
        &mut self,
        [from, to]: [LanId; 2],
        octets: Octets,
        count: u32,
        times: u64,
    ) {
        let path = self.paths.get(self.paths.place(from, to));
        for &hop in &path.hops {
            self.resources[hop as usize]
                .carry(work(octets) * u128::from(count) * u128::from(times));
        }
    }

    /// Takes back one of the equal messages that `token` names, unless they have left.
    #[deprecated(note = "messages alike leave together")]
    pub fn one_less(&mut self, token: u32) {
        if let Some(message) = self.waiting.iter_mut().find(|message| message.token == token) {
            message.count -= 1;
        }
    }

    /// Drops the transfer `token` in whatever state it is; says whether there was one.
    pub fn cancel(&mut self, now: Time, token: u32, sink: &mut impl Sink<Key = K>) -> bool {
        self.end_due(now, sink);
        let dropped = self.drop_transfer(now, token)
            || self.drop_waiting(token)
            || self.drop_on_the_way(token, sink);
        self.share_out(now, sink);
        dropped
    }

    /// Other stations use `fraction` of the rate of `lan` from now on; they always leave a
    /// thousandth of it.
    pub fn set_other_traffic(
        &mut self,
        now: Time,
        lan: LanId,
        fraction: f64,
        sink: &mut impl Sink<Key = K>,
    ) {
        if self.wires[lan.index()].ideal {
            return;
        }
        self.end_due(now, sink);
        let left = self.wires[lan.index()].left_by(fraction);
        self.resources[lan.index()].set_capacity(left);
        self.touched.push(lan.0);
        self.share_out(now, sink);
    }

    /// A LAN fails or is repaired.
    pub fn set_lan_up(&mut self, now: Time, lan: LanId, up: bool, sink: &mut impl Sink<Key = K>) {
        self.set_up(now, lan.index(), up, sink);
    }

    /// A bridge fails or is repaired.
    pub fn set_bridge_up(
        &mut self,
        now: Time,
        bridge: BridgeId,
        up: bool,
        sink: &mut impl Sink<Key = K>,
    ) {
        self.set_up(now, self.wires.len() + bridge.index(), up, sink);
    }

    /// Takes an event that it has asked for.
    pub fn handle(&mut self, now: Time, event: LanEvent, sink: &mut impl Sink<Key = K>) {
        match event {
            LanEvent::Completion => {
                self.completion = None;
                self.end_due(now, sink);
                self.share_out(now, sink);
            }
            LanEvent::Arrival(place) => {
                let arrival = self.on_the_way.remove(place as usize);
                sink.arrived(arrival.token);
            }
            LanEvent::Congestion(lan) => self.monitors[lan.index()].turn(now, sink),
        }
    }

    /// Whether the LAN interfaces (61) on `lan` find it congested.
    pub fn is_congested(&self, lan: LanId) -> bool {
        self.monitors[lan.index()].is_congested()
    }

    /// The first LAN or bridge that is down on the path between two LANs.
    pub(crate) fn failed_hop(&self, from: LanId, to: LanId) -> Option<Part> {
        let path = self.paths.find(self.paths.place(from, to))?;
        let mut hops = path.hops.iter().map(|&hop| hop as usize);
        let hop = hops.find(|&hop| !self.resources[hop].is_up())?;
        Some(match hop.checked_sub(self.wires.len()) {
            Some(bridge) => Part::Bridge(bridge.into()),
            None => Part::Lan(hop.into()),
        })
    }

    /// How long `lan` has been congested, until `now`.
    pub fn time_congested(&self, lan: LanId, now: Time) -> Span {
        self.monitors[lan.index()].time_congested(now)
    }

    /// Octets of payload that `lan` has carried until `now`, rounded down. A short message counts
    /// at once when it is sent.
    pub fn octets_carried(&self, lan: LanId, now: Time) -> Octets {
        self.carried(lan.index(), now)
    }

    /// Octets of payload that `bridge` has carried until `now`, as
    /// [`octets_carried`](Self::octets_carried).
    pub fn octets_carried_by_bridge(&self, bridge: BridgeId, now: Time) -> Octets {
        self.carried(self.wires.len() + bridge.index(), now)
    }

    /// Measures anew from `now` on.
    pub fn reset_measures(&mut self, now: Time) {
        for place in 0..self.lanes.len() as u32 {
            self.run_lane(place, now);
        }
        self.resources.iter_mut().for_each(Resource::forget);
        self.monitors.iter_mut().for_each(|monitor| monitor.reset_measures(now));
    }

    fn set_up(&mut self, now: Time, place: usize, up: bool, sink: &mut impl Sink<Key = K>) {
        self.end_due(now, sink);
        let crossing = std::mem::take(&mut self.crossing[place]);
        for &lane in &crossing {
            leave(self.paths.get(lane), self.lanes[lane as usize].len(), &mut self.resources);
        }
        self.resources[place].set_up(up);
        self.touched.push(place as u32);
        for &lane in &crossing {
            let path = self.paths.get(lane);
            join(path, self.lanes[lane as usize].len(), &mut self.resources);
            self.touched.extend(&path.hops);
        }
        self.crossing[place] = crossing;
        self.share_out(now, sink);
        let Self { waiting, paths, resources, on_the_way, .. } = self;
        waiting.retain(|&Short { token, path, octets, count, ideal }| {
            let arrival = pass_short(octets, count, ideal, now, paths.get(path), resources);
            if let Some(at) = arrival {
                send_on(on_the_way, at, token, sink);
            }
            arrival.is_none()
        });
    }

    fn carried(&self, place: usize, now: Time) -> Octets {
        let crossing = self.crossing[place].iter();
        let lately = crossing.map(|&lane| self.lanes[lane as usize].progress(now));
        octets(self.resources[place].carried() + lately.sum::<u128>())
    }

    /// Runs the transfers of a lane until `now` at the rate that has held since its last change.
    fn run_lane(&mut self, lane: u32, now: Time) {
        if self.lanes[lane as usize].is_empty() {
            return;
        }
        let done = self.lanes[lane as usize].run(now);
        for &hop in &self.paths.get(lane).hops {
            self.resources[hop as usize].carry(done);
        }
    }

    /// A transfer begins; its rate is given with the next [`Self::share_out`].
    fn enter_lane(&mut self, now: Time, token: u32, path: u32, octets: Octets) {
        self.run_lane(path, now);
        let lane = &mut self.lanes[path as usize];
        let way = self.paths.get(path);
        if lane.is_empty() {
            lane.run(now);
            lane.set_rate(0);
            way.hops.iter().for_each(|&hop| self.crossing[hop as usize].push(path));
        }
        lane.start(token, self.started, octets);
        self.started += 1;
        self.lane_of.insert(token, path);
        join(way, 1, &mut self.resources);
        self.touched.extend(&way.hops);
    }

    /// A transfer has left its lane.
    fn has_left_lane(&mut self, token: u32, path: u32) {
        self.lane_of.remove(&token);
        let way = self.paths.get(path);
        leave(way, 1, &mut self.resources);
        self.touched.extend(&way.hops);
        if self.lanes[path as usize].is_empty() {
            for &hop in &way.hops {
                self.crossing[hop as usize].retain(|&lane| lane != path);
            }
            self.set_end(path, None);
        }
    }

    /// Lets transfers that are done go on to their receivers, in the order in which they were
    /// started.
    fn end_due(&mut self, now: Time, sink: &mut impl Sink<Key = K>) {
        let mut ended = std::mem::take(&mut self.ended);
        while let Some(&(at, lane)) = self.ends.first()
            && at <= now
        {
            self.set_end(lane, None);
            self.run_lane(lane, now);
            while let Some(one) = self.lanes[lane as usize].pop_done() {
                ended.push((one.number, one.token, lane));
            }
        }
        ended.sort_unstable();
        for (_, token, lane) in ended.drain(..) {
            self.has_left_lane(token, lane);
            send_on(&mut self.on_the_way, now + self.paths.get(lane).delay(), token, sink);
        }
        self.ended = ended;
    }

    /// Updates the rates of all lanes that cross a touched resource, then the next completion and
    /// the congestion monitors.
    fn share_out(&mut self, now: Time, sink: &mut impl Sink<Key = K>) {
        let mut touched = std::mem::take(&mut self.touched);
        touched.sort_unstable();
        touched.dedup();
        for &place in &touched {
            for index in 0..self.crossing[place as usize].len() {
                self.set_pace(self.crossing[place as usize][index], now);
            }
        }
        let next = self.ends.first().map(|&(at, _)| at);
        if self.completion.map(|(at, _)| at) != next {
            if let Some((_, key)) = self.completion {
                sink.cancel(key);
            }
            self.completion = next.map(|at| (at, sink.at(at, LanEvent::Completion)));
        }
        for &place in touched.iter().take_while(|&&place| (place as usize) < self.wires.len()) {
            let offer = self.resources[place as usize].offer();
            self.monitors[place as usize].observe(now, offer, sink);
        }
        touched.clear();
        self.touched = touched;
    }

    /// Sets the rate of a lane, and when its next transfer ends.
    fn set_pace(&mut self, lane: u32, now: Time) {
        let shares = self.paths.get(lane).hops.iter();
        let shares = shares.map(|&hop| self.resources[hop as usize].share());
        let rate = shares.min().expect("a path has a LAN");
        if rate != self.lanes[lane as usize].rate() {
            self.run_lane(lane, now);
            self.lanes[lane as usize].set_rate(rate);
        }
        self.set_end(lane, self.lanes[lane as usize].next_end());
    }

    fn set_end(&mut self, lane: u32, end: Option<Time>) {
        let former = std::mem::replace(&mut self.ends_at[lane as usize], end);
        if former == end {
            return;
        }
        if let Some(at) = former {
            self.ends.remove(&(at, lane));
        }
        if let Some(at) = end {
            self.ends.insert((at, lane));
        }
    }

    fn drop_transfer(&mut self, now: Time, token: u32) -> bool {
        let Some(&lane) = self.lane_of.get(&token) else { return false };
        self.run_lane(lane, now);
        self.lanes[lane as usize].remove(token);
        self.has_left_lane(token, lane);
        true
    }

    fn drop_waiting(&mut self, token: u32) -> bool {
        let before = self.waiting.len();
        self.waiting.retain(|message| message.token != token);
        self.waiting.len() < before
    }

    fn drop_on_the_way(&mut self, token: u32, sink: &mut impl Sink<Key = K>) -> bool {
        let found = self.on_the_way.iter().find(|(_, one)| one.token == token);
        let Some((place, &OnTheWay { key, .. })) = found else {
            return false;
        };
        sink.cancel(key);
        self.on_the_way.remove(place);
        true
    }
}

fn is_up(path: &Path, resources: &[Resource]) -> bool {
    path.hops.iter().all(|&hop| resources[hop as usize].is_up())
}

/// So many transfers take their part of the hops on `path`, unless they stall.
fn join(path: &Path, transfers: u64, resources: &mut [Resource]) {
    if is_up(path, resources) {
        path.hops.iter().for_each(|&hop| resources[hop as usize].join(transfers));
    }
}

/// So many transfers give their part of the hops on `path` back, unless they stall.
fn leave(path: &Path, transfers: u64, resources: &mut [Resource]) {
    if is_up(path, resources) {
        path.hops.iter().for_each(|&hop| resources[hop as usize].leave(transfers));
    }
}

/// When a short message that takes `path` now, hop by hop, would arrive; `None` if the path is down.
fn arrival_of_short(
    octets: Octets,
    ideal: bool,
    now: Time,
    path: &Path,
    resources: &[Resource],
) -> Option<Time> {
    if !is_up(path, resources) {
        return None;
    }
    let offers = path.hops.iter().map(|&hop| BitRate::new(resources[hop as usize].offer()));
    let duration = offers.fold(path.delay(), |sum, offer| sum + offer.time_for(octets));
    Some(if ideal { now } else { now + duration })
}

/// Carries `count` short messages over `path`. Returns when they arrive; `None` if the path is down.
fn pass_short(
    octets: Octets,
    count: u32,
    ideal: bool,
    now: Time,
    path: &Path,
    resources: &mut [Resource],
) -> Option<Time> {
    let arrival = arrival_of_short(octets, ideal, now, path, resources)?;
    for &hop in &path.hops {
        resources[hop as usize].carry(work(octets) * u128::from(count));
    }
    Some(arrival)
}

/// Asks for the arrival of `token` at `at`.
fn send_on<K: Copy>(
    on_the_way: &mut Slab<OnTheWay<K>>,
    at: Time,
    token: u32,
    sink: &mut impl Sink<Key = K>,
) {
    let place = on_the_way.vacant_entry();
    let key = sink.at(at, LanEvent::Arrival(place.key() as u32));
    place.insert(OnTheWay { token, key });
}
