//! Connects the LAN model to the event queue of the simulation.

use std::collections::VecDeque;

use crate::base::engine::{EventKey, EventQueue};
use crate::base::ids::LanId;
use crate::base::units::Time;
use crate::models::network::lan::{LanEvent, LanEventSink};
use crate::simulation::{FollowUp, SimEvent};

/// Forwards the LAN model's timers to the event queue, and its notifications to the queue of
/// follow-ups (work to do at the current instant).
pub(crate) struct LanSink<'a> {
    pub(super) queue: &'a mut EventQueue<SimEvent>,
    pub(super) follow_ups: &'a mut VecDeque<FollowUp>,
}

impl LanEventSink for LanSink<'_> {
    type Key = EventKey;

    #[inline(always)]
    fn at(&mut self, at: Time, event: LanEvent) -> EventKey {
        self.queue.push_cancellable(at, SimEvent::Lan(event))
    }

    fn cancel(&mut self, key: EventKey) {
        self.queue.cancel(key);
    }

    #[inline(always)]
    fn arrived(&mut self, token: u32) {
        self.follow_ups.push_back(FollowUp::Arrived(token));
    }

    fn transmitted(&mut self, token: u32) {
        self.follow_ups.push_back(FollowUp::Transmitted(token));
    }

    fn congestion(&mut self, lan: LanId, congested: bool) {
        self.follow_ups.push_back(FollowUp::Congestion(lan, congested));
    }
}
