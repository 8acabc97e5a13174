//! Models of LANs and the bridges between them (in the patent, reference numerals 11, 12 and 51 for
//! LANs, and 13 for a bridge).
//!
//! This module defines their configuration ([`LanConfig`], [`BridgeConfig`]) and their interface to
//! the simulation: the events that they schedule, and the [`LanEventSink`] that receives their
//! output. The models never see message contents, only a size and a *token*: a number by which the
//! caller identifies a transfer.

mod congestion;
mod flow_group;
pub(crate) mod fluid;
mod group_ends;
mod lone_transfer;
mod paths;
mod sharing;

pub(crate) use paths::LanPath;
pub(crate) use paths::PathTable;

use crate::base::ids::LanId;
use crate::base::units::{BitRate, Span, Time};

/// The configuration of a LAN.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LanConfig {
    /// Whether all messages arrive instantly. If so, the other fields are ignored.
    pub ideal: bool,
    /// The bit rate on the wire.
    pub rate: BitRate,
    /// The fraction of `rate` available for payload, above 0 and at most 1.
    pub efficiency: f64,
    /// The one-way delay between any two hosts on this LAN.
    pub delay: Span,
    /// The LAN becomes congested when a new transfer would get less than this fraction of `rate`.
    pub(crate) congested_below: f64,
    /// Congestion clears when a new transfer would get more than this fraction of `rate`. Must be
    /// at least `congested_below`.
    pub(crate) clear_above: f64,
    /// How long the bandwidth that a new transfer would get must stay below `congested_below`
    /// before the LAN counts as congested.
    pub(crate) congested_after: Span,
    /// How long the bandwidth that a new transfer would get must stay above `clear_above` before
    /// the congestion counts as cleared.
    pub(crate) clear_after: Span,
}

/// The configuration of a bridge or router.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct BridgeConfig {
    /// The LANs that the bridge connects, two or more.
    pub joins: Vec<LanId>,
    /// The forwarding capacity, in payload bits per second.
    pub rate: BitRate,
    /// The one-way delay across the bridge.
    pub delay: Span,
}

/// An event that the LAN model schedules for itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LanEvent {
    /// One of the running transfers, the earliest to finish, has put its last bit on the wire.
    Completion,
    /// The transfer or message in this slot of the model's in-flight list reaches its receiver.
    Arrival(u32),
    /// The bandwidth that a new transfer would get on this LAN has been past a threshold for long
    /// enough that congestion starts or clears. The thresholds are in [`LanConfig`].
    Congestion(LanId),
}

/// Receives the output of the LAN model: events to schedule, arrivals and congestion changes.
pub(crate) trait LanEventSink {
    /// A handle for cancelling a scheduled event.
    type Key: Copy;

    /// Schedules `event` at time `at`. Events at the same time must be delivered in the order in
    /// which they were scheduled.
    fn at(&mut self, at: Time, event: LanEvent) -> Self::Key;

    /// Cancels a pending event.
    fn cancel(&mut self, key: Self::Key);

    /// Reports that the transfer `token` has completely reached its receiver.
    fn arrived(&mut self, token: u32);

    /// Reports that the transfer `token`, for which another one waits, has left its sender. Only the
    /// simulator asks for such reports.
    fn transmitted(&mut self, _token: u32) {}

    /// Reports that the LAN interfaces on `lan` have detected the start or end of congestion.
    fn congestion(&mut self, lan: LanId, congested: bool);
}
