//! A fluid-flow model of all LANs and bridges: transfers share bandwidth, and individual frames are
//! not simulated.
//!
//! A transfer occupies all LANs and bridges on its path at once. Each of them divides its capacity
//! equally among the transfers that cross it, and a transfer runs at the smallest of its shares.
//! These are equal shares, not max-min shares: if a slow bridge limits a transfer, the bandwidth
//! that the transfer leaves unused on a fast LAN is not redistributed. TCP connections that have
//! not yet probed for the spare bandwidth behave in the same way. Equal shares also keep updates
//! cheap, because a change affects only the paths that cross the same LANs and bridges. All
//! transfers on one path run at the same rate and form a flow group.
//!
//! Short messages, which fit in one TCP segment, do not take part in the sharing. They take the
//! path's delay plus their transmission time on each hop, at the rate that a new transfer would get
//! there. A shorter message may overtake a longer one. Data of any size that is sent from a LAN
//! configured as *ideal* is treated as a short message, and takes no time.
//!
//! A transfer whose path is down stalls and resumes later, as a TCP connection does. While stalled,
//! it uses no bandwidth on the hops that are up. A short message waits until its path is up. Once a
//! transfer has been transmitted and only its propagation delay remains, no failure can stop its
//! arrival.
//!
//! The model never sees message contents. It carries only sizes and tokens, the numbers by which
//! the caller identifies its transfers and messages.

#![expect(clippy::inline_always, reason = "on the path of every fax; see benches/README.md")]

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use slab::Slab;

use super::congestion::CongestionMonitor;
use super::flow_group::FlowGroup;
use super::group_ends::GroupEnds;
use super::lone_transfer::LoneTransfer;
use super::paths::PathTable;
use super::sharing::{SharedResource, bytes_to_work, work_to_bytes};
use super::{BridgeConfig, LanConfig, LanEvent, LanEventSink, LanPath};
use crate::base::engine::FastMap;
use crate::base::ids::{BridgeId, LanId, Part};
use crate::base::units::{BitRate, Bytes, Span, Time};

/// The longest message that fits in one TCP segment on Ethernet: an MTU of 1,500 bytes minus the IP
/// (RFC 791 §3.1) and TCP (RFC 793 §3.1) headers.
pub(crate) const MAX_SEGMENT_SIZE: Bytes = Bytes::new(1_460);

/// The LANs and bridges of a network. `K` is the simulation's handle for a scheduled event.
///
/// The times passed to its methods must not decrease. A token identifies one transfer at a time.
#[derive(Clone, Debug)]
pub(crate) struct FluidNetwork<K> {
    lan_rates: Vec<LanRates>,
    monitors: Vec<CongestionMonitor<K>>,
    /// The bandwidth sharing state of all LANs, followed by that of all bridges. A *resource* or
    /// *hop* number is an index into this list.
    resources: Vec<SharedResource>,
    paths: PathTable,
    /// The only transfer, while nothing has changed since its start. It holds its shares, but is in no group.
    lone: Option<LoneTransfer>,
    /// The other running or stalled transfers, grouped by path. A group has the same index as its path.
    groups: Vec<FlowGroup>,
    /// For each resource, the non-empty groups that cross it.
    groups_by_resource: Vec<Vec<u32>>,
    /// The time at which each group's next transfer ends. Stalled groups have no entry.
    group_ends: GroupEnds,
    /// The resources whose bandwidth shares may have changed since the last rebalancing, in
    /// ascending order.
    dirty: Vec<u32>,
    /// The group of each running or stalled transfer.
    group_by_token: FastMap<u32, u32>,
    /// The sequence number for the next transfer that joins a group.
    next_sequence: u64,
    /// Scratch buffer for transfers that have just ended, as (sequence number, token, group).
    ended: Vec<(u64, u32, u32)>,
    /// Short messages whose path is down, in the order in which they were started.
    waiting: Vec<ShortMessage>,
    /// The running, stalled or waiting transfers whose end of transmission is to be reported.
    watched: BTreeSet<u32>,
    /// Transfers and messages with only their propagation delay left.
    in_flight: Slab<InFlight<K>>,
    /// The time and handle of the scheduled [`LanEvent::Completion`].
    completion: Option<(Time, K)>,
}

/// The rate of a new transfer, with and without the other transfers on its path.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PathRates {
    pub(crate) shared: BitRate,
    pub(crate) alone: BitRate,
}

/// The rates of a LAN in bits per second.
#[derive(Clone, Copy, Debug)]
struct LanRates {
    /// Whether the LAN is ideal: data sent from it arrives instantly.
    ideal: bool,
    /// The part of the wire rate that is available for payload.
    payload: u64,
}

/// A message that does not take part in the bandwidth sharing. It either fits in one segment, or is
/// sent from an ideal LAN, where a message of any size takes no time.
#[derive(Clone, Copy, Debug)]
struct ShortMessage {
    token: u32,
    /// The index of the message's path.
    path: u32,
    bytes: Bytes,
    /// The number of identical messages that travel together.
    count: u32,
    /// Whether the message is sent from an ideal LAN.
    ideal: bool,
}

/// A fully transmitted transfer or message that has not reached its receiver yet.
#[derive(Clone, Copy, Debug)]
struct InFlight<K> {
    token: u32,
    /// The handle of the scheduled arrival event.
    key: K,
}

impl LanRates {
    fn new(config: &LanConfig) -> Self {
        let efficiency = config.efficiency;
        assert!(efficiency > 0.0 && efficiency <= 1.0, "invalid LAN efficiency {efficiency}");
        let rate = config.rate.get();
        let payload = (rate as f64 * efficiency).round() as u64;
        Self { ideal: config.ideal, payload }
    }

    /// Returns the payload rate that remains when background traffic uses `fraction` of the wire
    /// rate. `tests/references/lan/` has measurements of Linux TCP that agree with this.
    fn available_payload(self, fraction: f64) -> u64 {
        let remaining = (self.payload as f64 * (1.0 - fraction)).round() as u64;
        remaining.max(1)
    }
}

impl<K: Copy> FluidNetwork<K> {
    /// Creates a network in which everything is up, uncongested and idle. LANs and bridges are
    /// numbered in the order given.
    ///
    /// Panics if an efficiency is not in (0, 1], if a LAN's `congested_below` exceeds its
    /// `clear_above`, or if a bridge joins a LAN that does not exist.
    pub(crate) fn new(lans: &[LanConfig], bridges: &[BridgeConfig]) -> Self {
        let lan_rates: Vec<LanRates> = lans.iter().map(LanRates::new).collect();
        let new_monitor = |(index, config)| CongestionMonitor::new(LanId::from(index), config);
        let capacities = lan_rates.iter().map(|rates| rates.payload);
        let capacities = capacities.chain(bridges.iter().map(|bridge| bridge.rate.get()));
        let resources: Vec<SharedResource> = capacities.map(SharedResource::new).collect();
        let paths = PathTable::new(lans, bridges);
        Self {
            monitors: lans.iter().enumerate().map(new_monitor).collect(),
            lone: None,
            groups: vec![FlowGroup::default(); paths.len()],
            groups_by_resource: vec![Vec::new(); resources.len()],
            group_ends: GroupEnds::new(paths.len()),
            // Start dirty, so that each congestion monitor gets an initial observation.
            dirty: (0..resources.len() as u32).collect(),
            group_by_token: FastMap::default(),
            next_sequence: 0,
            ended: Vec::new(),
            resources,
            paths,
            lan_rates,
            waiting: Vec::new(),
            watched: BTreeSet::new(),
            in_flight: Slab::new(),
            completion: None,
        }
    }

    /// Starts sending `bytes` from a host on `from` to a host on `to`. Panics if there is no path.
    pub(crate) fn start(
        &mut self,
        now: Time,
        token: u32,
        from: LanId,
        to: LanId,
        bytes: Bytes,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        if bytes <= MAX_SEGMENT_SIZE {
            self.start_batch(now, token, [from, to], bytes, 1, sink);
        } else {
            self.start_shared(now, token, [from, to], bytes, sink);
        }
    }

    /// Like [`Self::start`], but shares the bandwidth however short the message is. This is for
    /// messages that may be frequent enough to fill a LAN.
    pub(crate) fn start_shared(
        &mut self,
        now: Time,
        token: u32,
        [from, to]: [LanId; 2],
        bytes: Bytes,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        if self.lan_rates[from.index()].ideal {
            self.start_batch(now, token, [from, to], bytes, 1, sink);
        } else {
            let path = self.paths.index_of(from, to);
            self.complete_due_transfers(now, sink);
            if self.is_idle() && is_up(self.paths.get(path), &self.resources) {
                self.start_alone(now, token, path, bytes, sink);
            } else {
                self.add_to_group(now, token, path, bytes);
                self.rebalance(now, sink);
            }
        }
    }

    /// Sends `count` identical single-segment messages from a host on `from` to `count` hosts on
    /// `to`, which may be the same LAN. They arrive together, under one `token`.
    pub(crate) fn start_batch(
        &mut self,
        now: Time,
        token: u32,
        [from, to]: [LanId; 2],
        bytes: Bytes,
        count: u32,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        if let Some(at) = self.transmit_batch(now, [from, to], bytes, count, sink) {
            schedule_arrival(&mut self.in_flight, at, token, sink);
        } else {
            let path = self.paths.index_of(from, to);
            let ideal = self.lan_rates[from.index()].ideal;
            self.waiting.push(ShortMessage { token, path, bytes, count, ideal });
        }
    }

    /// Like [`Self::start_batch`], but returns the arrival time instead of scheduling the arrival.
    /// Returns `None`, and sends nothing, if the path is down.
    #[inline(always)]
    pub(crate) fn transmit_batch(
        &mut self,
        now: Time,
        [from, to]: [LanId; 2],
        bytes: Bytes,
        count: u32,
        sink: &mut impl LanEventSink<Key = K>,
    ) -> Option<Time> {
        if self.completion.is_some_and(|(at, _)| at <= now) {
            self.complete_due_transfers(now, sink);
            self.rebalance(now, sink);
        }
        let path = self.paths.get(self.paths.index_of(from, to));
        transmit_short_messages(
            bytes,
            count,
            self.lan_rates[from.index()].ideal,
            now,
            path,
            &mut self.resources,
        )
    }

    /// Returns when a single-segment message sent at `now` would arrive, or `None` if its path is
    /// down.
    pub(crate) fn short_message_arrival(
        &self,
        now: Time,
        [from, to]: [LanId; 2],
        bytes: Bytes,
    ) -> Option<Time> {
        let path = self.paths.get(self.paths.index_of(from, to));
        short_message_arrival(bytes, self.lan_rates[from.index()].ideal, now, path, &self.resources)
    }

    /// Returns whether data that is sent from `lan` arrives at once.
    pub(crate) fn is_ideal(&self, lan: LanId) -> bool {
        self.lan_rates[lan.index()].ideal
    }

    /// Returns how long a single-segment message occupies the slowest hop of its path. The next
    /// message can follow after that time. It is zero if the path is down.
    pub(crate) fn short_message_spacing(&self, [from, to]: [LanId; 2], bytes: Bytes) -> Span {
        let path = self.paths.get(self.paths.index_of(from, to));
        let rates = path.hops.iter().map(|&hop| self.resources[hop as usize].new_transfer_rate());
        match rates.min() {
            Some(rate) if is_up(path, &self.resources) => BitRate::new(rate).time_for(bytes),
            _ => Span::ZERO,
        }
    }

    /// Returns the rate of a transfer that starts now, and the rate that it would get if it were the
    /// only one.
    pub(crate) fn path_rates(&self, [from, to]: [LanId; 2]) -> PathRates {
        let mut shared = u64::MAX;
        let mut alone = u64::MAX;
        for &hop in &self.paths.get(self.paths.index_of(from, to)).hops {
            shared = shared.min(self.resources[hop as usize].new_transfer_rate());
            alone = alone.min(self.resources[hop as usize].capacity());
        }
        PathRates { shared: BitRate::new(shared), alone: BitRate::new(alone) }
    }

    /// Returns whether `token` is still running, stalled or waiting for its path. If so,
    /// [`LanEventSink::transmitted`] will report the end of that.
    pub(crate) fn watch(&mut self, token: u32) -> bool {
        let is_pending = self.lone.is_some_and(|lone| lone.token == token)
            || self.group_by_token.contains_key(&token)
            || self.waiting.iter().any(|message| message.token == token);
        if is_pending {
            self.watched.insert(token);
        }
        is_pending
    }

    /// Adds to the traffic counters what `repeats` calls of [`Self::transmit_batch`] would have
    /// added, without sending anything.
    pub(crate) fn count_repeated_batch(
        &mut self,
        [from, to]: [LanId; 2],
        bytes: Bytes,
        count: u32,
        repeats: u64,
    ) {
        let path = self.paths.get(self.paths.index_of(from, to));
        for &hop in &path.hops {
            self.resources[hop as usize]
                .add_carried(bytes_to_work(bytes) * u128::from(count) * u128::from(repeats));
        }
    }

    /// Cancels the transfer or short message `token`, whether it is running, waiting for its path
    /// or already propagating. Returns whether it existed.
    pub(crate) fn cancel(
        &mut self,
        now: Time,
        token: u32,
        sink: &mut impl LanEventSink<Key = K>,
    ) -> bool {
        self.complete_due_transfers(now, sink);
        self.watched.remove(&token);
        let dropped = self.drop_transfer(now, token)
            || self.drop_waiting(token)
            || self.drop_in_flight(token, sink);
        self.rebalance(now, sink);
        dropped
    }

    /// Sets the background traffic on `lan` to `fraction` of its rate. Transfers share the payload
    /// of the rest, which is at least 1 bit/s. Has no effect on an ideal LAN.
    pub(crate) fn set_other_traffic(
        &mut self,
        now: Time,
        lan: LanId,
        fraction: f64,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        if self.lan_rates[lan.index()].ideal {
            return;
        }
        self.complete_due_transfers(now, sink);
        let available = self.lan_rates[lan.index()].available_payload(fraction);
        self.resources[lan.index()].set_capacity(available);
        mark_dirty(&mut self.dirty, &[lan.0]);
        self.rebalance(now, sink);
    }

    /// Marks a LAN as up or down.
    pub(crate) fn set_lan_up(
        &mut self,
        now: Time,
        lan: LanId,
        up: bool,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        self.set_resource_up(now, lan.index(), up, sink);
    }

    /// Marks a bridge as up or down.
    pub(crate) fn set_bridge_up(
        &mut self,
        now: Time,
        bridge: BridgeId,
        up: bool,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        self.set_resource_up(now, self.lan_rates.len() + bridge.index(), up, sink);
    }

    /// Moves all traffic to `paths`. Transfers keep their progress, as TCP connections do.
    pub(crate) fn reroute(
        &mut self,
        now: Time,
        paths: PathTable,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        self.complete_due_transfers(now, sink);
        for group in 0..self.groups.len() as u32 {
            let count = self.groups[group as usize].len();
            if count == 0 || self.paths.get(group) == paths.get(group) {
                continue;
            }
            self.advance_group(group, now);
            let old = self.paths.get(group);
            let new = paths.get(group);
            release_shares(old, count, &mut self.resources);
            acquire_shares(new, count, &mut self.resources);
            for &hop in &old.hops {
                self.groups_by_resource[hop as usize].retain(|&other| other != group);
            }
            for &hop in &new.hops {
                self.groups_by_resource[hop as usize].push(group);
            }
            mark_dirty(&mut self.dirty, &old.hops);
            mark_dirty(&mut self.dirty, &new.hops);
        }
        self.paths = paths;
        self.rebalance(now, sink);
        self.send_waiting_messages(now, sink);
    }

    /// Handles an event that the model scheduled earlier.
    pub(crate) fn handle(
        &mut self,
        now: Time,
        event: LanEvent,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        match event {
            LanEvent::Completion => {
                self.completion = None;
                if let Some(lone) = self.lone.take() {
                    self.complete_alone(now, lone, sink);
                } else {
                    self.complete_due_transfers(now, sink);
                    self.rebalance(now, sink);
                }
            }
            LanEvent::Arrival(slot) => {
                let arrival = self.in_flight.remove(slot as usize);
                sink.arrived(arrival.token);
            }
            LanEvent::Congestion(lan) => self.monitors[lan.index()].toggle(now, sink),
        }
    }

    /// Returns whether the LAN interfaces on `lan` consider it congested.
    pub(crate) fn is_congested(&self, lan: LanId) -> bool {
        self.monitors[lan.index()].is_congested()
    }

    /// Returns the first LAN or bridge that is down on the path from `from` to `to`.
    pub(crate) fn failed_hop(&self, from: LanId, to: LanId) -> Option<Part> {
        let path = self.paths.find(self.paths.index_of(from, to))?;
        let mut hops = path.hops.iter().map(|&hop| hop as usize);
        let hop = hops.find(|&hop| !self.resources[hop].is_up())?;
        Some(match hop.checked_sub(self.lan_rates.len()) {
            Some(bridge) => Part::Bridge(bridge.into()),
            None => Part::Lan(hop.into()),
        })
    }

    /// Returns the total time for which `lan` has been congested, from the last reset of the
    /// metrics to `now`.
    pub(crate) fn time_congested(&self, lan: LanId, now: Time) -> Span {
        self.monitors[lan.index()].time_congested(now)
    }

    /// Returns the payload bytes that `lan` has carried from the last reset of the metrics to
    /// `now`, rounded down. A short message counts in full as soon as it is sent.
    pub(crate) fn bytes_carried(&self, lan: LanId, now: Time) -> Bytes {
        self.carried(lan.index(), now)
    }

    /// Like [`bytes_carried`](Self::bytes_carried), but for `bridge`.
    pub(crate) fn bytes_carried_by_bridge(&self, bridge: BridgeId, now: Time) -> Bytes {
        self.carried(self.lan_rates.len() + bridge.index(), now)
    }

    /// Restarts the metrics at `now`.
    pub(crate) fn reset_measures(&mut self, now: Time) {
        self.group_lone_transfer();
        for group in 0..self.groups.len() as u32 {
            self.advance_group(group, now);
        }
        self.resources.iter_mut().for_each(SharedResource::reset_carried);
        self.monitors.iter_mut().for_each(|monitor| monitor.reset_measures(now));
    }

    /// Marks the LAN or bridge `resource` as up or down. Stalls or resumes the transfers that cross
    /// it, and sends the waiting messages whose path is now up.
    fn set_resource_up(
        &mut self,
        now: Time,
        resource: usize,
        up: bool,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        self.complete_due_transfers(now, sink);
        // Only transfers whose whole path is up hold shares. Release the shares under the old state
        // and acquire them again under the new one.
        let groups = std::mem::take(&mut self.groups_by_resource[resource]);
        for &group in &groups {
            release_shares(
                self.paths.get(group),
                self.groups[group as usize].len(),
                &mut self.resources,
            );
        }
        self.resources[resource].set_up(up);
        mark_dirty(&mut self.dirty, &[resource as u32]);
        for &group in &groups {
            let path = self.paths.get(group);
            acquire_shares(path, self.groups[group as usize].len(), &mut self.resources);
            mark_dirty(&mut self.dirty, &path.hops);
        }
        self.groups_by_resource[resource] = groups;
        self.rebalance(now, sink);
        self.send_waiting_messages(now, sink);
    }

    fn send_waiting_messages(&mut self, now: Time, sink: &mut impl LanEventSink<Key = K>) {
        let Self { waiting, watched, paths, resources, in_flight, .. } = self;
        waiting.retain(|&ShortMessage { token, path, bytes, count, ideal }| {
            let arrival =
                transmit_short_messages(bytes, count, ideal, now, paths.get(path), resources);
            if let Some(at) = arrival {
                schedule_arrival(in_flight, at, token, sink);
                report_if_watched(watched, token, sink);
            }
            arrival.is_none()
        });
    }

    /// Returns the bytes that `resource` has carried up to `now`, including the progress of running
    /// transfers.
    fn carried(&self, resource: usize, now: Time) -> Bytes {
        let groups = self.groups_by_resource[resource].iter();
        let in_progress = groups.map(|&group| self.groups[group as usize].progress(now));
        let mut work = self.resources[resource].carried() + in_progress.sum::<u128>();
        if let Some(lone) = &self.lone
            && self.paths.get(lone.path).hops.contains(&(resource as u32))
        {
            work += lone.progress(now);
        }
        work_to_bytes(work)
    }

    /// Returns whether there is no transfer, and nothing left to rebalance.
    fn is_idle(&self) -> bool {
        self.completion.is_none() && self.group_by_token.is_empty() && self.dirty.is_empty()
    }

    /// Starts a transfer on a working path of an idle network.
    fn start_alone(
        &mut self,
        now: Time,
        token: u32,
        path_index: u32,
        bytes: Bytes,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        let path = self.paths.get(path_index);
        acquire_shares(path, 1, &mut self.resources);
        mark_dirty(&mut self.dirty, &path.hops);
        let rate = smallest_share(path, &self.resources);
        let lone = LoneTransfer { token, path: path_index, bytes, started_at: now, rate };
        let end = lone.end();
        self.lone = Some(lone);
        self.completion = Some((end, sink.at(end, LanEvent::Completion)));
        self.update_monitors(now, sink);
    }

    fn complete_alone(
        &mut self,
        now: Time,
        lone: LoneTransfer,
        sink: &mut impl LanEventSink<Key = K>,
    ) {
        let path = self.paths.get(lone.path);
        for &hop in &path.hops {
            let resource = &mut self.resources[hop as usize];
            resource.add_carried(bytes_to_work(lone.bytes));
            resource.remove_transfers(1);
        }
        mark_dirty(&mut self.dirty, &path.hops);
        schedule_arrival(&mut self.in_flight, now + path.delay(), lone.token, sink);
        report_if_watched(&mut self.watched, lone.token, sink);
        self.update_monitors(now, sink);
    }

    /// Moves the lone transfer, if any, into its group, as if it had started there.
    fn group_lone_transfer(&mut self) {
        let Some(LoneTransfer { token, path, bytes, started_at, .. }) = self.lone.take() else {
            return;
        };
        release_shares(self.paths.get(path), 1, &mut self.resources);
        self.add_to_group(started_at, token, path, bytes);
        self.update_rate(path, started_at);
        // The shares are as before.
        self.dirty.clear();
    }

    /// Advances the transfers of `group` to `now`, at the rate that has held since its last change.
    #[inline(always)]
    fn advance_group(&mut self, group: u32, now: Time) {
        let progress = self.groups[group as usize].advance(now);
        if progress == 0 {
            return;
        }
        for &hop in &self.paths.get(group).hops {
            self.resources[hop as usize].add_carried(progress);
        }
    }

    /// Adds a transfer to the group of its path. The transfer gets its rate in the next
    /// [`Self::rebalance`].
    fn add_to_group(&mut self, now: Time, token: u32, path_index: u32, bytes: Bytes) {
        self.advance_group(path_index, now);
        let group = &mut self.groups[path_index as usize];
        let path = self.paths.get(path_index);
        if group.is_empty() {
            group.set_rate(0);
            path.hops
                .iter()
                .for_each(|&hop| self.groups_by_resource[hop as usize].push(path_index));
        }
        group.start(token, self.next_sequence, bytes);
        self.next_sequence += 1;
        self.group_by_token.insert(token, path_index);
        acquire_shares(path, 1, &mut self.resources);
        mark_dirty(&mut self.dirty, &path.hops);
    }

    /// Releases the bandwidth of a transfer that has been removed from its group.
    #[inline(always)]
    fn on_transfer_removed(&mut self, token: u32, path_index: u32) {
        self.group_by_token.remove(&token);
        let path = self.paths.get(path_index);
        release_shares(path, 1, &mut self.resources);
        mark_dirty(&mut self.dirty, &path.hops);
        if self.groups[path_index as usize].is_empty() {
            for &hop in &path.hops {
                let groups = &mut self.groups_by_resource[hop as usize];
                // If several transfers of the group ended at once, the first has unlisted it.
                if let Some(index) = groups.iter().position(|&group| group == path_index) {
                    groups.swap_remove(index);
                }
            }
            self.group_ends.clear(path_index);
        }
    }

    /// Schedules the arrivals of all fully transmitted transfers, in the order in which they were
    /// started. Every change of the shares begins with this, so it leaves no lone transfer.
    #[inline(always)]
    fn complete_due_transfers(&mut self, now: Time, sink: &mut impl LanEventSink<Key = K>) {
        if self.lone.is_some() {
            self.group_lone_transfer();
        }
        if self.first_due_group(now).is_some() {
            self.complete_due_groups(now, sink);
        }
    }

    fn first_due_group(&self, now: Time) -> Option<u32> {
        self.group_ends.first().filter(|&(at, _)| at <= now).map(|(_, group)| group)
    }

    fn complete_due_groups(&mut self, now: Time, sink: &mut impl LanEventSink<Key = K>) {
        while let Some(group) = self.first_due_group(now) {
            self.group_ends.clear(group);
            self.advance_group(group, now);
            while let Some(transfer) = self.groups[group as usize].pop_done() {
                self.ended.push((transfer.sequence, transfer.token, group));
            }
        }
        self.ended.sort_unstable();
        for index in 0..self.ended.len() {
            let (_, token, group) = self.ended[index];
            self.on_transfer_removed(token, group);
            schedule_arrival(&mut self.in_flight, now + self.paths.get(group).delay(), token, sink);
            report_if_watched(&mut self.watched, token, sink);
        }
        self.ended.clear();
    }

    /// Updates the rates of all groups that cross a dirty resource, then the next completion event
    /// and the congestion monitors.
    fn rebalance(&mut self, now: Time, sink: &mut impl LanEventSink<Key = K>) {
        for dirty_index in 0..self.dirty.len() {
            let resource = self.dirty[dirty_index];
            for index in 0..self.groups_by_resource[resource as usize].len() {
                self.update_rate(self.groups_by_resource[resource as usize][index], now);
            }
        }
        let next_end = self.group_ends.first().map(|(at, _)| at);
        if self.completion.map(|(at, _)| at) != next_end {
            if let Some((_, key)) = self.completion {
                sink.cancel(key);
            }
            self.completion = next_end.map(|at| (at, sink.at(at, LanEvent::Completion)));
        }
        self.update_monitors(now, sink);
    }

    /// Shows the congestion monitors the rates of the dirty resources, which are then clean.
    fn update_monitors(&mut self, now: Time, sink: &mut impl LanEventSink<Key = K>) {
        // Only LANs have congestion monitors, and they precede the bridges in the sorted list.
        for &resource in
            self.dirty.iter().take_while(|&&resource| (resource as usize) < self.lan_rates.len())
        {
            let new_transfer_rate = self.resources[resource as usize].new_transfer_rate();
            self.monitors[resource as usize].observe(now, new_transfer_rate, sink);
        }
        self.dirty.clear();
    }

    /// Recomputes the rate of `group` and the time at which its next transfer ends.
    fn update_rate(&mut self, group: u32, now: Time) {
        let rate = smallest_share(self.paths.get(group), &self.resources);
        if rate != self.groups[group as usize].rate() {
            self.advance_group(group, now);
            self.groups[group as usize].set_rate(rate);
        }
        match self.groups[group as usize].next_end() {
            Some(end) => self.group_ends.set(group, end),
            None => self.group_ends.clear(group),
        }
    }

    /// Cancels `token` if it is a running or stalled transfer. Returns whether it was.
    fn drop_transfer(&mut self, now: Time, token: u32) -> bool {
        let Some(&group) = self.group_by_token.get(&token) else { return false };
        self.advance_group(group, now);
        self.groups[group as usize].remove(token);
        self.on_transfer_removed(token, group);
        true
    }

    /// Cancels `token` if it is a short message whose path is down. Returns whether it was.
    fn drop_waiting(&mut self, token: u32) -> bool {
        let len_before = self.waiting.len();
        self.waiting.retain(|message| message.token != token);
        self.waiting.len() < len_before
    }

    /// Cancels `token` if only its propagation delay remains. Returns whether it was cancelled.
    fn drop_in_flight(&mut self, token: u32, sink: &mut impl LanEventSink<Key = K>) -> bool {
        let found = self.in_flight.iter().find(|(_, entry)| entry.token == token);
        let Some((slot, &InFlight { key, .. })) = found else {
            return false;
        };
        sink.cancel(key);
        self.in_flight.remove(slot);
        true
    }
}

/// Adds `resources` to the sorted set `dirty`.
#[inline]
fn mark_dirty(dirty: &mut Vec<u32>, resources: &[u32]) {
    for &resource in resources {
        if dirty.last().is_none_or(|&last| last < resource) {
            dirty.push(resource);
        } else if let Err(index) = dirty.binary_search(&resource) {
            dirty.insert(index, resource);
        }
    }
}

fn is_up(path: &LanPath, resources: &[SharedResource]) -> bool {
    path.hops.iter().all(|&hop| resources[hop as usize].is_up())
}

/// Returns the bits per second that each transfer on `path` gets.
fn smallest_share(path: &LanPath, resources: &[SharedResource]) -> u64 {
    let shares = path.hops.iter().map(|&hop| resources[hop as usize].share());
    shares.min().expect("a path has at least one hop")
}

/// Adds `count` transfers to each hop of `path`, unless the path is down.
#[inline(always)]
fn acquire_shares(path: &LanPath, count: u64, resources: &mut [SharedResource]) {
    if is_up(path, resources) {
        path.hops.iter().for_each(|&hop| resources[hop as usize].add_transfers(count));
    }
}

/// Removes `count` transfers from each hop of `path`, unless the path is down.
#[inline(always)]
fn release_shares(path: &LanPath, count: u64, resources: &mut [SharedResource]) {
    if is_up(path, resources) {
        path.hops.iter().for_each(|&hop| resources[hop as usize].remove_transfers(count));
    }
}

/// Returns when a short message sent over `path` at `now` would arrive, or `None` if the path is
/// down. The message is stored and forwarded at each hop, unless it is sent from an `ideal` LAN and
/// arrives at once.
#[inline(always)]
fn short_message_arrival(
    bytes: Bytes,
    ideal: bool,
    now: Time,
    path: &LanPath,
    resources: &[SharedResource],
) -> Option<Time> {
    let mut duration = path.delay();
    for &hop in &path.hops {
        let resource = &resources[hop as usize];
        if !resource.is_up() {
            return None;
        }
        duration += BitRate::new(resource.new_transfer_rate()).time_for(bytes);
    }
    Some(if ideal { now } else { now + duration })
}

/// Transmits `count` short messages over `path`. Returns their arrival time, or `None` if the path
/// is down.
#[inline(always)]
fn transmit_short_messages(
    bytes: Bytes,
    count: u32,
    ideal: bool,
    now: Time,
    path: &LanPath,
    resources: &mut [SharedResource],
) -> Option<Time> {
    let arrival = short_message_arrival(bytes, ideal, now, path, resources)?;
    for &hop in &path.hops {
        resources[hop as usize].add_carried(bytes_to_work(bytes) * u128::from(count));
    }
    Some(arrival)
}

#[inline(always)]
fn report_if_watched(watched: &mut BTreeSet<u32>, token: u32, sink: &mut impl LanEventSink) {
    if !watched.is_empty() && watched.remove(&token) {
        sink.transmitted(token);
    }
}

fn schedule_arrival<K: Copy>(
    in_flight: &mut Slab<InFlight<K>>,
    at: Time,
    token: u32,
    sink: &mut impl LanEventSink<Key = K>,
) {
    let entry = in_flight.vacant_entry();
    let key = sink.at(at, LanEvent::Arrival(entry.key() as u32));
    entry.insert(InFlight { token, key });
}
