//! Property tests of the fluid LAN model: no transfer is lost or duplicated, and the results do not
//! depend on how often the state is updated.

use std::collections::BTreeMap;

use proptest::prelude::*;

use super::*;

/// One operation in a random test history. LANs are given by their index, 0 to 2.
#[derive(Clone, Debug)]
enum Step {
    Start {
        from: u32,
        to: u32,
        bytes: u64,
    },
    /// Cancels the transfer with this token (its ID). A transfer's token is the index of its
    /// `Start` step in the history.
    Cancel(u32),
    /// Sets the background traffic on a LAN to this fraction of its rate.
    Background(u32, f64),
    LanUp(u32, bool),
    /// Brings the bridge between LANs 0 and 1 up or down. The other bridge is always up.
    BridgeUp(bool),
}

fn step(with_cancel: bool) -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => (0..3u32, 0..3u32, 0..300_000u64)
            .prop_map(|(from, to, bytes)| Step::Start { from, to, bytes }),
        // Small transfers, all addressed to LAN 2.
        2 => (0..3u32, 0..3_000u64)
            .prop_map(|(lan, bytes)| Step::Start { from: lan, to: 2, bytes }),
        u32::from(with_cancel) * 3 => (0..40u32).prop_map(Step::Cancel),
        1 => (0..3u32, 0.0..1.1f64).prop_map(|(lan, fraction)| Step::Background(lan, fraction)),
        1 => (0..3u32, any::<bool>()).prop_map(|(lan, up)| Step::LanUp(lan, up)),
        1 => any::<bool>().prop_map(Step::BridgeUp),
    ]
}

/// Generates steps, each paired with the nanoseconds that pass before it.
fn history(with_cancel: bool) -> impl Strategy<Value = Vec<(u64, Step)>> {
    prop::collection::vec((0..400 * MS, step(with_cancel)), 1..40)
}

/// The final state after running a history.
struct RunResult {
    harness: Harness,
    /// The (source LAN, destination LAN, bytes) of each transfer, by token.
    started: BTreeMap<u32, (u32, u32, u64)>,
    cancelled: Vec<u32>,
    /// The bytes that each LAN had carried before each step.
    carried: Vec<[u64; 3]>,
}

/// When the model's state is updated although nothing has changed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ExtraUpdates {
    Never,
    BetweenSteps,
    /// No transfer then stays alone.
    AfterStarts,
}

/// Runs `history` on a chain of three LANs, repairs everything, and runs to completion. The LANs
/// `A` and `B` have the indices 0 and 1.
fn run_history(history: &[(u64, Step)], extra_updates: ExtraUpdates) -> RunResult {
    let second_bridge = BridgeConfig { joins: vec![B, LanId(2)], ..bridge() };
    let harness = Harness::new(&[lan(), lan(), lan()], &[bridge(), second_bridge]);
    let mut result =
        RunResult { harness, started: BTreeMap::new(), cancelled: Vec::new(), carried: Vec::new() };
    let harness = &mut result.harness;
    for (token, (gap_nanos, step)) in (0..).zip(history) {
        let previous_step_nanos = harness.driver.now.as_nanos();
        if extra_updates == ExtraUpdates::BetweenSteps {
            harness.run_until(previous_step_nanos + gap_nanos / 2);
            // Cancelling an unknown token only brings the model's state up to date.
            harness.cancel(u32::MAX);
        }
        harness.run_until(previous_step_nanos + gap_nanos);
        result.carried.push([A, B, LanId(2)].map(|lan| harness.carried(lan)));
        match *step {
            Step::Start { from, to, bytes } => {
                harness.start(token, LanId(from), LanId(to), bytes);
                result.started.insert(token, (from, to, bytes));
                if extra_updates == ExtraUpdates::AfterStarts {
                    harness.cancel(u32::MAX);
                }
            }
            Step::Cancel(token) => {
                if harness.cancel(token) {
                    result.cancelled.push(token);
                }
            }
            Step::Background(lan, fraction) => harness.set_background(LanId(lan), fraction),
            Step::LanUp(lan, up) => harness.set_lan_up(LanId(lan), up),
            Step::BridgeUp(up) => harness.set_bridge_up(up),
        }
    }
    for lan in [A, B, LanId(2)] {
        harness.set_lan_up(lan, true);
        harness.set_background(lan, 0.0);
    }
    harness.set_bridge_up(true);
    // A message that was sent over full LANs travels at 1 bit/s.
    harness.run_until(100_000 * SECOND);
    result
}

proptest! {
    #[test]
    fn every_byte_sent_arrives_exactly_once(history in history(false)) {
        let result = run_history(&history, ExtraUpdates::Never);
        let mut arrived_tokens: Vec<u32> =
            result.harness.driver.arrivals.iter().map(|&(_, token)| token).collect();
        arrived_tokens.sort_unstable();
        prop_assert_eq!(&arrived_tokens, &result.started.keys().copied().collect::<Vec<_>>());
        for lan in 0..3 {
            let crossing = result.started.values().filter(|&&(from, to, _)| {
                (from.min(to)..=from.max(to)).contains(&lan)
            });
            let bytes: u64 = crossing.map(|&(_, _, bytes)| bytes).sum();
            prop_assert_eq!(result.harness.carried(LanId(lan)), bytes);
        }
        prop_assert!(result.harness.driver.pending.is_empty());
    }

    #[test]
    fn transfer_arrives_if_and_only_if_not_cancelled(history in history(true)) {
        let result = run_history(&history, ExtraUpdates::Never);
        let mut arrived_or_cancelled: Vec<u32> =
            result.harness.driver.arrivals.iter().map(|&(_, token)| token).collect();
        arrived_or_cancelled.extend(&result.cancelled);
        arrived_or_cancelled.sort_unstable();
        prop_assert_eq!(arrived_or_cancelled, result.started.keys().copied().collect::<Vec<_>>());
        prop_assert!(result.harness.driver.pending.is_empty());
        prop_assert!(result.harness.fluid.in_flight.is_empty());
    }

    #[test]
    fn lone_transfer_behaves_like_one_in_a_group(history in history(true)) {
        let alone = run_history(&history, ExtraUpdates::Never);
        let grouped = run_history(&history, ExtraUpdates::AfterStarts);
        prop_assert_eq!(alone.carried, grouped.carried);
        prop_assert_eq!(alone.cancelled, grouped.cancelled);
        let alone = alone.harness.driver;
        let grouped = grouped.harness.driver;
        prop_assert_eq!(alone.arrivals, grouped.arrivals);
        prop_assert_eq!(alone.congestion_changes, grouped.congestion_changes);
        prop_assert_eq!(alone.scheduled_count, grouped.scheduled_count);
    }

    #[test]
    fn extra_state_updates_do_not_change_results(history in history(true)) {
        let normal = run_history(&history, ExtraUpdates::Never).harness;
        let updated_often = run_history(&history, ExtraUpdates::BetweenSteps).harness;
        prop_assert_eq!(normal.driver.arrivals, updated_often.driver.arrivals);
        prop_assert_eq!(normal.driver.congestion_changes, updated_often.driver.congestion_changes);
    }
}
