//! Congestion detection by a LAN interface (reference numeral 61 in the patent). It has hysteresis
//! in level and in time: congestion starts and clears at different rates, and only after the rate
//! has stayed past the threshold for a while.
//!
//! The monitored quantity is the rate that a new transfer would get. That rate changes only at
//! discrete events, so no sampling is needed: one timer per LAN gives exact results.

use super::{LanConfig, LanEvent, LanEventSink};
use crate::base::ids::LanId;
use crate::base::units::{Span, Time};
use crate::models::network::gauge::TimeWeighted;

/// Tracks whether one LAN is congested. `K` is the simulation's handle for a scheduled event.
#[derive(Clone, Debug)]
pub(super) struct CongestionMonitor<K> {
    lan: LanId,
    /// The rate below which congestion starts, in bits per second.
    congested_below: u64,
    /// The rate above which congestion clears, in bits per second.
    clear_above: u64,
    /// How long the rate must stay below `congested_below`.
    congested_after: Span,
    /// How long the rate must stay above `clear_above`.
    clear_after: Span,
    /// The scheduled state change, while the rate is past the threshold.
    timer: Option<K>,
    /// 1 while the LAN is congested, otherwise 0.
    congested: TimeWeighted,
}

impl<K: Copy> CongestionMonitor<K> {
    /// Creates a monitor that initially considers `lan` uncongested.
    pub(super) fn new(lan: LanId, config: &LanConfig) -> Self {
        assert!(
            config.congested_below <= config.clear_above,
            "`congested_below` must not exceed `clear_above`"
        );
        // The configured thresholds are fractions of the LAN's rate.
        let rate = config.rate.get() as f64;
        Self {
            lan,
            congested_below: (rate * config.congested_below).round() as u64,
            clear_above: (rate * config.clear_above).round() as u64,
            congested_after: config.congested_after,
            clear_after: config.clear_after,
            timer: None,
            congested: TimeWeighted::default(),
        }
    }

    /// Records that from `now` on a new transfer would get `rate` bits per second.
    #[inline]
    pub(super) fn observe(&mut self, now: Time, rate: u64, sink: &mut impl LanEventSink<Key = K>) {
        if rate < self.congested_below || self.is_congested() || self.timer.is_some() {
            self.update_timer(now, rate, sink);
        }
    }

    /// Starts or cancels the change of state.
    #[inline(never)]
    fn update_timer(&mut self, now: Time, rate: u64, sink: &mut impl LanEventSink<Key = K>) {
        let (is_past_threshold, required_duration) = if self.is_congested() {
            (rate > self.clear_above, self.clear_after)
        } else {
            (rate < self.congested_below, self.congested_after)
        };
        match self.timer {
            None if is_past_threshold && required_duration == Span::ZERO => self.toggle(now, sink),
            None if is_past_threshold => {
                self.timer = Some(sink.at(now + required_duration, LanEvent::Congestion(self.lan)));
            }
            Some(key) if !is_past_threshold => {
                sink.cancel(key);
                self.timer = None;
            }
            _ => {}
        }
    }

    /// Flips the congestion state, once the rate has been beyond the threshold for long enough.
    pub(super) fn toggle(&mut self, now: Time, sink: &mut impl LanEventSink<Key = K>) {
        self.timer = None;
        let congested = !self.is_congested();
        self.congested.set(now, congested.into());
        sink.congestion(self.lan, congested);
    }

    pub(super) const fn is_congested(&self) -> bool {
        self.congested.level() == 1
    }

    /// Returns the total time in the congested state since the metrics were last reset.
    pub(super) fn time_congested(&self, now: Time) -> Span {
        Span::from_nanos(self.congested.integral(now) as u64)
    }

    /// Restarts the metrics at `now`.
    pub(super) fn reset_measures(&mut self, now: Time) {
        self.congested.reset(now);
    }
}
