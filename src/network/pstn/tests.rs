use proptest::prelude::*;

use super::*;

const NOW: Time = Time::ZERO;

#[test]
fn a_call_takes_the_lowest_idle_line() {
    let mut group = TrunkGroup::new(3);
    for (token, line) in [(10, 0), (11, 1), (12, 2)] {
        assert_eq!(group.seize(NOW, token), Some(line));
    }
    assert_eq!(group.seize(NOW, 13), None);
    group.release(NOW, 2, 12);
    group.release(NOW, 0, 10);
    assert_eq!(group.seize(NOW, 14), Some(0));
    assert_eq!(group.line(0), Line::Busy(14));
    assert_eq!((group.idle(), group.busy()), (1, 2));
}

#[test]
fn a_large_group_is_used_to_its_last_line() {
    let mut group = TrunkGroup::new(1_000);
    for line in 0..1_000 {
        assert_eq!(group.seize(NOW, line), Some(line));
    }
    assert_eq!(group.seize(NOW, 0), None);
    group.release(NOW, 999, 999);
    assert_eq!(group.seize(NOW, 7), Some(999));
}

#[test]
fn a_group_without_lines_takes_no_call() {
    let mut group = TrunkGroup::new(0);
    assert_eq!(group.seize(NOW, 1), None);
    assert_eq!(group.lowest_in_service(), None);
}

#[test]
#[should_panic(expected = "the call released on line 0")]
fn a_line_carries_one_call() {
    let mut group = TrunkGroup::new(1);
    group.seize(NOW, 1);
    group.release(NOW, 0, 2);
}

#[test]
fn a_failure_breaks_the_call_on_its_line() {
    let mut group = TrunkGroup::new(2);
    group.seize(NOW, 5);
    assert_eq!(group.fail_line(NOW, 0), Some(5));
    assert_eq!(group.fail_line(NOW, 0), None);
    assert_eq!(group.lowest_in_service(), Some(1));
    assert_eq!((group.in_service(), group.idle(), group.busy()), (1, 1, 0));
    assert_eq!(group.seize(NOW, 6), Some(1));
    assert_eq!(group.seize(NOW, 7), None);
    group.repair_line(1);
    assert_eq!(group.line(1), Line::Busy(6), "a repair leaves a working line alone");
    group.repair_line(0);
    assert_eq!(group.seize(NOW, 8), Some(0));
}

#[test]
fn a_line_that_is_set_aside_is_for_one_call_alone() {
    let mut group = TrunkGroup::new(2);
    assert!(group.set_aside());
    assert_eq!((group.idle(), group.spare(), group.all_set_aside()), (2, 1, 1));
    assert_eq!(group.seize(NOW, 1), Some(0));
    assert_eq!((group.seize(NOW, 2), group.set_aside()), (None, false));
    assert_eq!(group.seize_set_aside(NOW, 3), Some(1));
    assert_eq!((group.idle(), group.all_set_aside()), (0, 0));
}

#[test]
fn what_was_given_back_is_for_everybody() {
    let mut group = TrunkGroup::new(1);
    assert!(group.set_aside());
    group.give_back();
    assert_eq!(group.seize(NOW, 1), Some(0));
}

#[test]
fn a_promise_outlives_the_lines_that_fail() {
    let mut group = TrunkGroup::new(2);
    assert!(group.set_aside() && group.set_aside());
    group.fail_line(NOW, 0);
    assert_eq!((group.idle(), group.spare()), (1, 0));
    assert_eq!(group.seize_set_aside(NOW, 1), Some(1));
    assert_eq!(group.seize_set_aside(NOW, 2), None, "the promise can't be kept");
    assert_eq!(group.all_set_aside(), 0);
    group.repair_line(0);
    assert_eq!(group.spare(), 1);
}

#[test]
#[should_panic(expected = "a line that was set aside")]
fn only_what_was_set_aside_is_given_back() {
    TrunkGroup::new(1).give_back();
}

#[test]
fn a_stuck_line_carries_no_call_and_is_not_idle() {
    let mut group = TrunkGroup::new(1);
    group.seize(NOW, 5);
    group.stick(NOW, 0, 5);
    assert_eq!((group.in_service(), group.idle(), group.busy()), (1, 0, 0));
    assert_eq!(group.seize(NOW, 6), None);
    group.unstick(0);
    assert_eq!(group.seize(NOW, 6), Some(0));
    group.unstick(0);
    assert_eq!(group.line(0), Line::Busy(6), "only a stuck line is unstuck");
}

#[test]
fn a_stuck_line_that_fails_is_out_of_service_until_its_repair() {
    let mut group = TrunkGroup::new(1);
    group.seize(NOW, 5);
    group.stick(NOW, 0, 5);
    assert_eq!(group.fail_line(NOW, 0), None);
    group.unstick(0);
    assert_eq!((group.line(0), group.idle()), (Line::OutOfService, 0));
    group.repair_line(0);
    assert_eq!((group.line(0), group.idle()), (Line::Idle, 1));
}

#[test]
fn an_idle_line_fails_without_a_call() {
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
    assert_eq!(group.busy_integral(Time::from_nanos(30)), 10 + 2 * 5 + 5);
    assert_eq!(group.most_busy(), 2);
    // One line for 15 ns, two for 5, none for 10 before that.
    assert_eq!(group.busy_squared_integral(Time::from_nanos(30)), 15 + 4 * 5);
    assert_eq!(group.none_busy_integral(Time::from_nanos(30)), 10);
    assert_eq!(group.all_busy_integral(Time::from_nanos(30)), 0);
    group.reset_measures(Time::from_nanos(30));
    group.fail_line(Time::from_nanos(33), 1);
    assert_eq!(group.busy_integral(Time::from_nanos(40)), 3);
    assert_eq!(group.most_busy(), 1);
}

#[test]
fn the_time_is_measured_in_which_all_lines_are_busy() {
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
        lines in 1..200u32,
        steps in prop::collection::vec((0..8u8, any::<u32>()), 1..400),
    ) {
        let mut group = TrunkGroup::new(lines);
        let mut expected = vec![Line::Idle; lines as usize];
        for (kind, number) in steps {
            let line = number % lines;
            let state = &mut expected[line as usize];
            match (kind, *state) {
                (0, Line::Busy(token)) => {
                    prop_assert_eq!(group.fail_line(NOW, line), Some(token));
                    *state = Line::OutOfService;
                }
                (0, _) => {
                    prop_assert_eq!(group.fail_line(NOW, line), None);
                    *state = Line::OutOfService;
                }
                (1, Line::Busy(token)) => {
                    group.stick(NOW, line, token);
                    *state = Line::Stuck;
                }
                (1 | 2, Line::Stuck) => {
                    group.unstick(line);
                    *state = Line::Idle;
                }
                (1 | 2, Line::OutOfService) => {
                    group.repair_line(line);
                    *state = Line::Idle;
                }
                (2, Line::Busy(token)) => {
                    group.release(NOW, line, token);
                    *state = Line::Idle;
                }
                (1 | 2, Line::Idle) => {}
                _ => {
                    let lowest = expected.iter().position(|&line| line == Line::Idle);
                    prop_assert_eq!(group.seize(NOW, number), lowest.map(|line| line as u32));
                    if let Some(line) = lowest {
                        expected[line] = Line::Busy(number);
                    }
                }
            }
            prop_assert_eq!(&group.lines, &expected);
            let count = |wanted: fn(&Line) -> bool| {
                expected.iter().filter(|&line| wanted(line)).count() as u32
            };
            prop_assert_eq!(group.idle(), count(|&line| line == Line::Idle));
            prop_assert_eq!(group.in_service(), count(|&line| line != Line::OutOfService));
            let busy = count(|line| matches!(line, Line::Busy(_)));
            prop_assert_eq!(group.busy(), busy);
        }
    }
}
