//! Tests of `TrunkGroup`. A call is identified by a token: `seize(now, token)` returns the call's
//! line, and `release(now, line, token)` ends the call.
use proptest::prelude::*;

use super::*;

const NOW: Time = Time::ZERO;

#[test]
fn call_takes_the_lowest_idle_line() {
    let mut group = TrunkGroup::new(3);
    for (token, line) in [(10, 0), (11, 1), (12, 2)] {
        assert_eq!(group.seize(NOW, token), Some(line));
    }
    assert_eq!(group.seize(NOW, 13), None);
    group.release(NOW, 2, 12);
    group.release(NOW, 0, 10);
    assert_eq!(group.seize(NOW, 14), Some(0));
    assert_eq!(group.line(0), LineState::Busy(14));
    assert_eq!((group.idle(), group.busy()), (1, 2));
}

#[test]
fn large_group_uses_all_its_lines() {
    let mut group = TrunkGroup::new(1_000);
    for line in 0..1_000 {
        assert_eq!(group.seize(NOW, line), Some(line));
    }
    assert_eq!(group.seize(NOW, 0), None);
    group.release(NOW, 999, 999);
    assert_eq!(group.seize(NOW, 7), Some(999));
}

#[test]
fn empty_group_takes_no_call() {
    let mut group = TrunkGroup::new(0);
    assert_eq!(group.seize(NOW, 1), None);
    assert_eq!(group.lowest_in_service(), None);
}

#[test]
#[should_panic(expected = "the call released on line 0")]
fn releasing_with_the_wrong_token_panics() {
    let mut group = TrunkGroup::new(1);
    group.seize(NOW, 1);
    group.release(NOW, 0, 2);
}

#[test]
fn line_failure_drops_its_call() {
    let mut group = TrunkGroup::new(2);
    group.seize(NOW, 5);
    assert_eq!(group.fail_line(NOW, 0), Some(5));
    assert_eq!(group.fail_line(NOW, 0), None);
    assert_eq!(group.lowest_in_service(), Some(1));
    assert_eq!((group.in_service(), group.idle(), group.busy()), (1, 1, 0));
    assert_eq!(group.seize(NOW, 6), Some(1));
    assert_eq!(group.seize(NOW, 7), None);
    group.repair_line(1);
    assert_eq!(group.line(1), LineState::Busy(6), "a repair leaves a working line alone");
    group.repair_line(0);
    assert_eq!(group.seize(NOW, 8), Some(0));
}

#[test]
fn reserved_line_is_unavailable_to_other_calls() {
    let mut group = TrunkGroup::new(2);
    group.set_reserved(1);
    assert_eq!((group.idle(), group.spare(), group.reserved()), (2, 1, 1));
    assert_eq!(group.seize(NOW, 1), Some(0));
    assert_eq!(group.seize(NOW, 2), None);
    group.set_reserved(0);
    assert_eq!(group.seize_idle(NOW, 3), Some(1));
    assert_eq!((group.idle(), group.reserved()), (0, 0));
}

#[test]
fn released_reservation_frees_the_line() {
    let mut group = TrunkGroup::new(1);
    group.set_reserved(1);
    group.set_reserved(0);
    assert_eq!(group.seize(NOW, 1), Some(0));
}

#[test]
fn reservations_survive_line_failures() {
    let mut group = TrunkGroup::new(2);
    group.set_reserved(2);
    group.fail_line(NOW, 0);
    assert_eq!((group.idle(), group.spare()), (1, 0));
    assert_eq!(group.seize_idle(NOW, 1), Some(1));
    assert_eq!(group.seize_idle(NOW, 2), None, "no line is left for the second reservation");
    group.set_reserved(0);
    group.repair_line(0);
    assert_eq!(group.spare(), 1);
}

#[test]
fn stuck_line_is_neither_busy_nor_idle() {
    let mut group = TrunkGroup::new(1);
    group.seize(NOW, 5);
    group.stick(NOW, 0, 5);
    assert_eq!((group.in_service(), group.idle(), group.busy()), (1, 0, 0));
    assert_eq!(group.seize(NOW, 6), None);
    group.unstick(0);
    assert_eq!(group.seize(NOW, 6), Some(0));
    group.unstick(0);
    assert_eq!(group.line(0), LineState::Busy(6), "only a stuck line is unstuck");
}

#[test]
fn failed_stuck_line_stays_out_of_service_until_repaired() {
    let mut group = TrunkGroup::new(1);
    group.seize(NOW, 5);
    group.stick(NOW, 0, 5);
    assert_eq!(group.fail_line(NOW, 0), None);
    group.unstick(0);
    assert_eq!((group.line(0), group.idle()), (LineState::OutOfService, 0));
    group.repair_line(0);
    assert_eq!((group.line(0), group.idle()), (LineState::Idle, 1));
}

#[test]
fn idle_line_failure_drops_no_call() {
    let mut group = TrunkGroup::new(1);
    assert_eq!(group.fail_line(NOW, 0), None);
    assert_eq!((group.lowest_in_service(), group.seize(NOW, 1)), (None, None));
}

#[test]
fn busy_lines_are_measured_over_time() {
    let mut group = TrunkGroup::new(4);
    group.seize(Time::from_nanos(10), 1);
    group.seize(Time::from_nanos(20), 2);
    group.release(Time::from_nanos(25), 0, 1);
    // One line is busy for 10 ns, two for 5 ns, and then one again for 5 ns.
    assert_eq!(group.busy_integral(Time::from_nanos(30)), 10 + 2 * 5 + 5);
    assert_eq!(group.peak_busy(), 2);
    // No line is busy for 10 ns, one for 15 ns, and two for 5 ns.
    assert_eq!(group.busy_squared_integral(Time::from_nanos(30)), 15 + 4 * 5);
    assert_eq!(group.none_busy_integral(Time::from_nanos(30)), 10);
    assert_eq!(group.all_busy_integral(Time::from_nanos(30)), 0);
    group.reset_measures(Time::from_nanos(30));
    group.fail_line(Time::from_nanos(33), 1);
    assert_eq!(group.busy_integral(Time::from_nanos(40)), 3);
    assert_eq!(group.peak_busy(), 1);
}

#[test]
fn time_with_all_lines_busy_is_measured() {
    let mut group = TrunkGroup::new(2);
    group.seize(Time::from_nanos(10), 1);
    group.seize(Time::from_nanos(20), 2);
    group.release(Time::from_nanos(25), 0, 1);
    assert_eq!(group.all_busy_integral(Time::from_nanos(30)), 5);
    group.reset_measures(Time::from_nanos(30));
    assert_eq!(group.all_busy_integral(Time::from_nanos(40)), 0);
}

proptest! {
    #[test]
    fn every_line_is_idle_busy_stuck_or_out_of_service(
        line_count in 1..200u32,
        steps in prop::collection::vec((0..8u8, any::<u32>()), 1..400),
    ) {
        let mut group = TrunkGroup::new(line_count);
        let mut expected = vec![LineState::Idle; line_count as usize];
        // `number` selects the line and is also the token of a new call. Operation 0 fails the
        // line. Operations 1 and 2 both restore a stuck or failed line; on a busy line, 1 makes it
        // stuck and 2 releases it. All other operations start a call.
        for (operation, number) in steps {
            let line = number % line_count;
            let expected_state = &mut expected[line as usize];
            match (operation, *expected_state) {
                (0, LineState::Busy(token)) => {
                    prop_assert_eq!(group.fail_line(NOW, line), Some(token));
                    *expected_state = LineState::OutOfService;
                }
                (0, _) => {
                    prop_assert_eq!(group.fail_line(NOW, line), None);
                    *expected_state = LineState::OutOfService;
                }
                (1, LineState::Busy(token)) => {
                    group.stick(NOW, line, token);
                    *expected_state = LineState::Stuck;
                }
                (1 | 2, LineState::Stuck) => {
                    group.unstick(line);
                    *expected_state = LineState::Idle;
                }
                (1 | 2, LineState::OutOfService) => {
                    group.repair_line(line);
                    *expected_state = LineState::Idle;
                }
                (2, LineState::Busy(token)) => {
                    group.release(NOW, line, token);
                    *expected_state = LineState::Idle;
                }
                (1 | 2, LineState::Idle) => {}
                _ => {
                    let lowest = expected.iter().position(|&state| state == LineState::Idle);
                    prop_assert_eq!(group.seize(NOW, number), lowest.map(|line| line as u32));
                    if let Some(line) = lowest {
                        expected[line] = LineState::Busy(number);
                    }
                }
            }
            prop_assert_eq!(&group.lines, &expected);
            let count = |predicate: fn(&LineState) -> bool| {
                expected.iter().filter(|&state| predicate(state)).count() as u32
            };
            prop_assert_eq!(group.idle(), count(|&state| state == LineState::Idle));
            prop_assert_eq!(group.in_service(), count(|&state| state != LineState::OutOfService));
            let busy = count(|state| matches!(state, LineState::Busy(_)));
            prop_assert_eq!(group.busy(), busy);
        }
    }
}
