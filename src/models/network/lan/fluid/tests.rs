//! Tests of the fluid LAN model, driven by a minimal event queue.

mod properties;

use std::collections::BTreeMap;

use super::*;

/// The handle of a scheduled event: its time, and a sequence number that breaks ties.
type TestKey = (Time, u64);

/// Holds the pending events in order, and records the model's output.
#[derive(Default)]
struct TestDriver {
    pending: BTreeMap<TestKey, LanEvent>,
    scheduled_count: u64,
    now: Time,
    /// Each arrival, as (time in nanoseconds, token).
    arrivals: Vec<(u64, u32)>,
    /// Each start or end of congestion, as (time in nanoseconds, LAN, whether it is now congested).
    congestion_changes: Vec<(u64, u32, bool)>,
}

impl LanEventSink for TestDriver {
    type Key = TestKey;

    fn at(&mut self, at: Time, event: LanEvent) -> TestKey {
        assert!(at >= self.now);
        self.scheduled_count += 1;
        self.pending.insert((at, self.scheduled_count), event);
        (at, self.scheduled_count)
    }

    fn cancel(&mut self, key: TestKey) {
        assert!(self.pending.remove(&key).is_some(), "only a pending event is cancelled");
    }

    fn arrived(&mut self, token: u32) {
        self.arrivals.push((self.now.as_nanos(), token));
    }

    fn congestion(&mut self, lan: LanId, congested: bool) {
        self.congestion_changes.push((self.now.as_nanos(), lan.0, congested));
    }
}

/// A network with its driver.
struct Harness {
    fluid: FluidNetwork<TestKey>,
    driver: TestDriver,
}

/// One millisecond, in nanoseconds.
const MS: u64 = 1_000_000;
const SECOND: u64 = 1_000 * MS;
const A: LanId = LanId(0);
const B: LanId = LanId(1);
const BRIDGE: BridgeId = BridgeId(0);

/// Returns a LAN with 8 Mbit/s of payload, so that a megabyte takes one second, and 1 ms of delay.
fn lan() -> LanConfig {
    LanConfig {
        ideal: false,
        rate: BitRate::new(10_000_000),
        efficiency: 0.8,
        delay: Span::from_millis(1),
        congested_below: 0.2,
        clear_above: 0.4,
        congested_after: Span::from_millis(100),
        clear_after: Span::from_millis(300),
    }
}

/// Returns a bridge between A and B, with 800 kbit/s and 10 ms of delay.
fn bridge() -> BridgeConfig {
    BridgeConfig { joins: vec![A, B], rate: BitRate::new(800_000), delay: Span::from_millis(10) }
}

impl Harness {
    fn new(lans: &[LanConfig], bridges: &[BridgeConfig]) -> Self {
        Self { fluid: FluidNetwork::new(lans, bridges), driver: TestDriver::default() }
    }

    /// Creates the LANs A and B, joined by the bridge. The delays on the path from A to B add up to
    /// 12 ms.
    fn two_lans() -> Self {
        Self::new(&[lan(), lan()], &[bridge()])
    }

    /// Handles all events up to and including time `nanos`.
    fn run_until(&mut self, nanos: u64) {
        while let Some((&(at, order), &event)) = self.driver.pending.first_key_value() {
            if at.as_nanos() > nanos {
                break;
            }
            self.driver.pending.remove(&(at, order));
            self.driver.now = at;
            self.fluid.handle(at, event, &mut self.driver);
        }
        self.driver.now = Time::from_nanos(nanos);
    }

    /// Starts sending `bytes` bytes, identified by `token`. Up to 1,460 bytes are a short message,
    /// which does not share bandwidth; anything larger is a transfer.
    fn start(&mut self, token: u32, from: LanId, to: LanId, bytes: u64) {
        let now = self.driver.now;
        self.fluid.start(now, token, from, to, Bytes::new(bytes), &mut self.driver);
    }

    fn cancel(&mut self, token: u32) -> bool {
        self.fluid.cancel(self.driver.now, token, &mut self.driver)
    }

    fn set_background(&mut self, lan: LanId, fraction: f64) {
        self.fluid.set_other_traffic(self.driver.now, lan, fraction, &mut self.driver);
    }

    fn set_lan_up(&mut self, lan: LanId, up: bool) {
        self.fluid.set_lan_up(self.driver.now, lan, up, &mut self.driver);
    }

    fn set_bridge_up(&mut self, up: bool) {
        self.fluid.set_bridge_up(self.driver.now, BRIDGE, up, &mut self.driver);
    }

    fn carried(&self, lan: LanId) -> u64 {
        self.fluid.bytes_carried(lan, self.driver.now).get()
    }
}

#[test]
fn lan_event_fits_in_eight_bytes() {
    assert!(size_of::<LanEvent>() <= 8);
}

#[test]
fn single_transfer_takes_transmission_time_plus_delay() {
    let mut harness = Harness::two_lans();
    harness.start(7, A, A, 1_000_000);
    harness.run_until(500 * MS);
    assert_eq!(harness.carried(A), 500_000);
    harness.run_until(10 * SECOND);
    assert_eq!(harness.driver.arrivals, [(SECOND + MS, 7)]);
    assert_eq!((harness.carried(A), harness.carried(B)), (1_000_000, 0));
}

#[test]
fn two_transfers_share_bandwidth_until_one_ends() {
    let mut harness = Harness::two_lans();
    harness.start(1, A, A, 1_000_000);
    harness.start(2, A, A, 1_500_000);
    harness.run_until(10 * SECOND);
    assert_eq!(harness.driver.arrivals, [(2 * SECOND + MS, 1), (2 * SECOND + 500 * MS + MS, 2)]);
}

#[test]
fn simultaneous_completions_arrive_in_start_order() {
    let mut harness = Harness::two_lans();
    for token in [5, 3, 9, 1, 2] {
        harness.start(token, A, A, 100_000);
    }
    harness.cancel(3);
    harness.run_until(10 * SECOND);
    let at = 400 * MS + MS;
    assert_eq!(harness.driver.arrivals, [(at, 5), (at, 9), (at, 1), (at, 2)]);
}

#[test]
fn bandwidth_unused_behind_slow_bridge_is_not_redistributed() {
    let mut harness = Harness::two_lans();
    // The bridge limits transfer 1 to 0.8 Mbit/s. Transfer 2 still gets only half of A's 8 Mbit/s.
    harness.start(1, A, B, 100_000);
    harness.start(2, A, A, 500_000);
    harness.run_until(10 * SECOND);
    let bridged_arrival = SECOND + 12 * MS;
    assert_eq!(harness.driver.arrivals, [(SECOND + MS, 2), (bridged_arrival, 1)]);
    let carried = harness.fluid.bytes_carried_by_bridge(BRIDGE, harness.driver.now);
    assert_eq!(carried, Bytes::new(100_000));
    assert_eq!((harness.carried(A), harness.carried(B)), (600_000, 100_000));
}

#[test]
fn short_message_gets_new_transfer_rate_on_each_hop() {
    let mut harness = Harness::two_lans();
    harness.start(1, A, B, 1_000);
    harness.run_until(SECOND);
    // Transmission takes 1 ms on each of the two LANs and 10 ms on the bridge. The delays add 12
    // ms.
    assert_eq!(harness.driver.arrivals, [(24 * MS, 1)]);
    harness.start(2, A, A, 1_000_000);
    harness.start(3, A, A, 1_000);
    harness.run_until(3 * SECOND);
    // Message 3 gets half of the LAN's rate because of transfer 2, so its transmission takes 2 ms.
    assert_eq!(harness.driver.arrivals[1..], [(SECOND + 3 * MS, 3), (2 * SECOND + MS, 2)]);
    assert_eq!((harness.carried(A), harness.carried(B)), (1_002_000, 1_000));
}

#[test]
fn short_message_sent_as_transfer_ends_gets_full_rate() {
    let mut harness = Harness::two_lans();
    harness.start(1, A, A, 1_000_000);
    harness.run_until(SECOND - 1);
    // Move the clock to the end of the transfer without handling its completion event.
    harness.driver.now = Time::from_nanos(SECOND);
    harness.start(2, A, A, 1_000);
    harness.run_until(3 * SECOND);
    assert_eq!(harness.driver.arrivals, [(SECOND + MS, 1), (SECOND + 2 * MS, 2)]);
}

#[test]
fn empty_message_takes_only_the_delay() {
    let mut harness = Harness::two_lans();
    harness.start(1, A, A, 0);
    harness.run_until(SECOND);
    assert_eq!(harness.driver.arrivals, [(MS, 1)]);
}

#[test]
fn background_traffic_leaves_the_payload_of_the_rest() {
    let mut harness = Harness::two_lans();
    harness.set_background(A, 0.5);
    harness.start(1, A, A, 500_000);
    harness.run_until(500 * MS);
    harness.set_background(A, 0.998_75);
    harness.run_until(100 * SECOND);
    // Half is carried in the first 0.5 s, at 4 Mbit/s. The remaining 99,500 ms run at 10 kbit/s,
    // which is 1,250 bytes per second.
    assert_eq!(harness.carried(A), 250_000 + 99_500 * 1_250 / 1_000);
    harness.set_background(A, 0.0);
    harness.run_until(1_000 * SECOND);
    assert_eq!(harness.driver.arrivals.len(), 1);
}

#[test]
fn transfer_stalls_during_outage_and_resumes() {
    let mut harness = Harness::two_lans();
    harness.start(1, A, B, 100_000);
    harness.run_until(400 * MS);
    harness.set_bridge_up(false);
    harness.run_until(5 * SECOND);
    harness.set_lan_up(B, false);
    harness.set_bridge_up(true);
    harness.run_until(6 * SECOND);
    harness.set_lan_up(B, true);
    harness.run_until(10 * SECOND);
    // After 400 ms of transmission, 600 ms remain when the whole path is up again. The delays add
    // 12 ms.
    assert_eq!(harness.driver.arrivals, [(6 * SECOND + 612 * MS, 1)]);
}

#[test]
fn stalled_transfer_uses_no_bandwidth() {
    let mut harness = Harness::two_lans();
    harness.set_bridge_up(false);
    harness.start(1, A, B, 100_000);
    harness.start(2, A, A, 1_000_000);
    assert!(harness.cancel(1));
    harness.start(3, A, B, 100_000);
    harness.run_until(SECOND + MS);
    assert_eq!(harness.driver.arrivals, [(SECOND + MS, 2)]);
    harness.set_bridge_up(true);
    harness.run_until(10 * SECOND);
    assert_eq!(harness.driver.arrivals[1..], [(2 * SECOND + 13 * MS, 3)]);
}

#[test]
fn outage_delays_new_short_messages_but_not_those_in_flight() {
    let mut harness = Harness::two_lans();
    harness.start(1, A, A, 1_000);
    harness.set_lan_up(A, false);
    harness.start(2, A, A, 1_000);
    harness.start(3, B, B, 1_000);
    harness.start(4, A, B, 1_000);
    harness.run_until(SECOND);
    assert_eq!(harness.driver.arrivals, [(2 * MS, 1), (2 * MS, 3)]);
    harness.set_lan_up(A, true);
    harness.run_until(2 * SECOND);
    assert_eq!(harness.driver.arrivals[2..], [(SECOND + 2 * MS, 2), (SECOND + 24 * MS, 4)]);
}

#[test]
fn transfer_can_be_cancelled_in_every_state() {
    let mut harness = Harness::two_lans();
    harness.start(1, A, A, 1_000_000);
    harness.start(2, A, A, 1_000_000);
    harness.start(3, A, A, 1_000);
    harness.set_bridge_up(false);
    harness.start(4, A, B, 1_000);
    harness.run_until(MS);
    // Transfer 2 is running, message 3 is on its way, and message 4 is waiting for the bridge.
    for token in [2, 3, 4] {
        assert!(harness.cancel(token));
        assert!(!harness.cancel(token));
    }
    harness.set_bridge_up(true);
    // Transfer 1 shares the LAN for 1 ms and then runs alone, so it is fully transmitted after
    // 1,000.5 ms. It is cancelled below during its propagation delay.
    harness.run_until(SECOND + MS);
    assert!(harness.cancel(1));
    harness.run_until(10 * SECOND);
    assert_eq!(harness.driver.arrivals, []);
    assert!(harness.driver.pending.is_empty());
}

#[test]
fn congestion_has_hysteresis_in_level_and_time() {
    let mut harness = Harness::two_lans();
    // With n transfers, a new one would get 8 Mbit/s / (n + 1). The LAN is congested below 2 Mbit/s
    // and clear above 4 Mbit/s.
    for token in 1..=3 {
        harness.start(token, A, A, 10_000_000);
    }
    harness.run_until(200 * MS);
    // The only pending event is the next completion.
    assert!(
        harness.driver.pending.len() == 1,
        "no congestion timer runs, because 2 Mbit/s is not below the threshold"
    );
    harness.start(4, A, A, 10_000_000);
    harness.run_until(299 * MS);
    harness.cancel(4);
    harness.start(5, A, A, 10_000_000);
    harness.run_until(398 * MS);
    assert!(!harness.fluid.is_congested(A), "the congestion timer restarts");
    harness.run_until(400 * MS);
    assert_eq!(harness.driver.congestion_changes, [(399 * MS, 0, true)]);
    harness.cancel(5);
    harness.cancel(3);
    harness.cancel(2);
    harness.run_until(SECOND);
    assert!(harness.fluid.is_congested(A), "4 Mbit/s is not above 4 Mbit/s");
    harness.cancel(1);
    harness.run_until(2 * SECOND);
    assert_eq!(harness.driver.congestion_changes[1..], [(1_300 * MS, 0, false)]);
    assert!(!harness.fluid.is_congested(A));
    assert_eq!(harness.fluid.time_congested(A, harness.driver.now), Span::from_millis(901));
}

#[test]
fn congestion_without_time_hysteresis_is_reported_immediately() {
    let without_time_hysteresis =
        LanConfig { congested_after: Span::ZERO, clear_after: Span::ZERO, ..lan() };
    let mut harness = Harness::new(&[lan(), without_time_hysteresis], &[]);
    harness.set_background(B, 0.875);
    assert_eq!(harness.driver.congestion_changes, [(0, 1, true)]);
    harness.set_background(B, 0.3);
    assert_eq!(harness.driver.congestion_changes[1..], [(0, 1, false)]);
    assert!(harness.driver.pending.is_empty());
}

#[test]
fn down_lan_counts_as_congested() {
    let mut harness = Harness::two_lans();
    harness.set_lan_up(B, false);
    harness.run_until(SECOND);
    harness.set_lan_up(B, true);
    harness.run_until(2 * SECOND);
    assert_eq!(harness.driver.congestion_changes, [(100 * MS, 1, true), (1_300 * MS, 1, false)]);
}

#[test]
fn reset_clears_metrics() {
    let mut harness = Harness::two_lans();
    // This leaves 1 Mbit/s, so the LAN is congested and the transfer takes one second.
    harness.set_background(A, 0.875);
    harness.start(1, A, A, 125_000);
    harness.run_until(600 * MS);
    harness.fluid.reset_measures(harness.driver.now);
    assert_eq!(harness.carried(A), 0);
    harness.run_until(2 * SECOND);
    assert_eq!(harness.carried(A), 50_000);
    assert_eq!(harness.fluid.time_congested(A, harness.driver.now), Span::from_millis(1_400));
    assert_eq!(harness.driver.arrivals, [(SECOND + MS, 1)]);
}

#[test]
#[should_panic(expected = "a path between these LANs")]
fn start_without_a_path_panics() {
    Harness::new(&[lan(), lan()], &[]).start(1, A, B, 5_000);
}
