use std::collections::BTreeSet;

use proptest::prelude::*;

use super::*;

fn at(nanos: u64) -> Time {
    Time::from_nanos(nanos)
}

#[derive(Clone, Debug)]
enum Operation {
    Push {
        delay: u64,
    },
    PushCancellable {
        delay: u64,
    },
    PushFirst {
        delay: u64,
    },
    /// Of the keys ever given out, the one at this index modulo their number.
    Cancel {
        index: usize,
    },
    Pop {
        horizon: u64,
    },
}

/// Mostly few different delays, so that times are often equal; some of every magnitude.
fn delay() -> impl Strategy<Value = u64> {
    prop_oneof![0_u64..4, (0_u32..63).prop_map(|bit| 1 << bit), 0_u64..1_000_000]
}

fn operation() -> impl Strategy<Value = Operation> {
    prop_oneof![
        2 => delay().prop_map(|delay| Operation::Push { delay }),
        2 => delay().prop_map(|delay| Operation::PushCancellable { delay }),
        2 => delay().prop_map(|delay| Operation::PushFirst { delay }),
        2 => any::<usize>().prop_map(|index| Operation::Cancel { index }),
        3 => delay().prop_map(|horizon| Operation::Pop { horizon }),
    ]
}

/// Time, whether the event doesn't come first, and insertion number.
type Position = (u64, bool, u64);

/// The queue beside a sorted set of places, which is right by inspection.
#[derive(Default)]
struct Pair {
    queue: Queue<u64>,
    oracle: BTreeSet<Position>,
    keys: Vec<(Key, Position)>,
    now: u64,
    inserted: u64,
}

impl Pair {
    fn expect(&mut self, delay: u64, comes_first: bool) -> (Time, u64, Position) {
        let place = (self.now.saturating_add(delay), !comes_first, self.inserted);
        self.oracle.insert(place);
        self.inserted += 1;
        (at(place.0), place.2, place)
    }

    fn apply(&mut self, operation: &Operation) {
        match *operation {
            Operation::Push { delay } => {
                let (time, number, _) = self.expect(delay, false);
                self.queue.push(time, number);
            }
            Operation::PushCancellable { delay } => {
                let (time, number, place) = self.expect(delay, false);
                self.keys.push((self.queue.push_cancellable(time, number), place));
            }
            Operation::PushFirst { delay } => {
                let (time, number, place) = self.expect(delay, true);
                self.keys.push((self.queue.push_first(time, number), place));
            }
            Operation::Cancel { index } if !self.keys.is_empty() => {
                let (key, place) = self.keys[index % self.keys.len()];
                assert_eq!(self.queue.cancel(key), self.oracle.remove(&place));
            }
            Operation::Cancel { .. } => {}
            Operation::Pop { horizon } => {
                let limit = self.now.saturating_add(horizon);
                let expected = self.oracle.first().copied().filter(|&(time, ..)| time <= limit);
                if let Some(place) = expected {
                    self.oracle.remove(&place);
                    self.now = place.0;
                }
                let popped = self.queue.pop_until(at(limit));
                let expected = expected.map(|(time, _, number)| (time, number));
                assert_eq!(popped.map(|(time, number)| (time.as_nanos(), number)), expected);
            }
        }
        assert_eq!(self.queue.now(), at(self.now));
        assert_eq!(self.queue.len(), self.oracle.len());
        assert_eq!(self.queue.is_empty(), self.oracle.is_empty());
        let next_odd = self.oracle.iter().find(|(_, _, number)| number % 2 == 1);
        let next_odd = next_odd.map(|&(time, ..)| at(time));
        assert_eq!(self.queue.next_time_of(|number| number % 2 == 1), next_odd);
    }
}

proptest! {
    #[test]
    fn does_what_a_sorted_set_does(
        operations in prop::collection::vec(operation(), 1..400),
    ) {
        let mut pair = Pair::default();
        for operation in &operations {
            pair.apply(operation);
        }
        while !pair.oracle.is_empty() {
            pair.apply(&Operation::Pop { horizon: u64::MAX });
        }
        prop_assert_eq!(pair.queue.pop_until(Time::MAX), None);
    }
}

#[test]
fn equal_times_come_out_in_order_of_insertion() {
    let mut queue = Queue::new();
    queue.push(at(1_000), 0);
    queue.push(at(10), 100);
    queue.push(at(1_000), 1);
    assert_eq!(queue.pop_until(Time::MAX), Some((at(10), 100)));
    queue.push(at(1_000), 2);
    queue.push(at(990), 200);
    assert_eq!(queue.pop_until(Time::MAX), Some((at(990), 200)));
    queue.push(at(1_000), 3);
    for expected in 0..4 {
        assert_eq!(queue.pop_until(Time::MAX), Some((at(1_000), expected)));
    }
}

#[test]
fn nothing_before_the_limit_leaves_the_present_and_earlier_pushes_legal() {
    let mut queue = Queue::new();
    let key = queue.push_cancellable(at(50), 'x');
    queue.push(at(100), 'c');
    queue.cancel(key);
    assert_eq!(queue.pop_until(at(99)), None);
    assert_eq!(queue.now(), at(0));
    queue.push(at(3), 'a');
    queue.push(at(99), 'b');
    let out: Vec<char> =
        std::iter::from_fn(|| queue.pop_until(at(100))).map(|(_, event)| event).collect();
    assert_eq!(out, ['a', 'b', 'c']);
    assert_eq!(queue.pop_until(at(7)), None, "a limit in the past takes nothing");
}

#[test]
#[should_panic(expected = "event at 9 ns is in the past: it is already 10 ns")]
fn an_event_in_the_past_is_refused() {
    let mut queue = Queue::new();
    queue.push(at(10), ());
    queue.pop_until(Time::MAX);
    queue.push(at(9), ());
}

#[test]
fn a_key_is_over_when_its_event_has_fired_or_was_cancelled() {
    let mut queue = Queue::new();
    let fired = queue.push_cancellable(at(1), 'a');
    queue.pop_until(Time::MAX);
    assert!(!queue.cancel(fired));
    let cancelled = queue.push_cancellable(at(2), 'b');
    assert!(queue.cancel(cancelled));
    assert!(!queue.cancel(cancelled));
    let pending = queue.push_cancellable(at(3), 'c');
    assert_eq!((fired.slot, cancelled.slot), (pending.slot, pending.slot));
    assert!(!queue.cancel(fired) && !queue.cancel(cancelled));
    assert_eq!(queue.pop_until(Time::MAX), Some((at(3), 'c')));
}

#[test]
fn a_slot_that_has_used_up_its_generations_is_retired() {
    let mut queue = Queue::new();
    let first = queue.push_cancellable(at(1), ());
    queue.cancel(first);
    queue.generations[0] = u32::MAX - 1;
    let last = queue.push_cancellable(at(1), ());
    assert!(queue.cancel(last) && !queue.cancel(last) && !queue.cancel(first));
    assert_ne!(queue.push_cancellable(at(1), ()).slot, last.slot);
}

#[test]
fn a_million_timers_set_and_cancelled_take_no_room() {
    let mut queue = Queue::new();
    for number in 0..1_000_000_u64 {
        queue.push(at(queue.now().as_nanos() + 10), number);
        let key = queue.push_cancellable(at(queue.now().as_nanos() + 1_000_000_000), number);
        assert!(queue.cancel(key));
        assert!(queue.pop_until(Time::MAX).is_some());
    }
    let room = queue.due[1].capacity() + queue.later.iter().map(Vec::capacity).sum::<usize>();
    assert!(room <= 64 * SWEEP_FLOOR, "{room} entries for one pending event");
    assert!(queue.generations.len() <= 1);
    assert!(queue.is_empty() && queue.dead < SWEEP_FLOOR);
}

#[test]
fn a_key_is_eight_octets() {
    assert_eq!(size_of::<Key>(), 8);
}
