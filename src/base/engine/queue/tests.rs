//! Tests the event queue against a sorted set, and checks its ordering, cancellation and memory
//! use.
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
    /// Cancels the key at `index`, modulo the number of keys issued so far.
    Cancel {
        index: usize,
    },
    /// Pops an event if one is due within `horizon` nanoseconds from now.
    Pop {
        horizon: u64,
    },
}

/// Generates delays of every magnitude, many of them tiny so that times often coincide.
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

/// The order in which events must be popped: (time, whether the event lacks priority, insertion
/// number).
type SortKey = (u64, bool, u64);

/// The queue under test, paired with an oracle: a sorted set that serves as the reference
/// implementation. Each event is its own insertion number.
#[derive(Default)]
struct CheckedQueue {
    queue: EventQueue<u64>,
    oracle: BTreeSet<SortKey>,
    /// Every cancellation key issued so far, including stale ones.
    keys: Vec<(EventKey, SortKey)>,
    now: u64,
    insertion_count: u64,
}

impl CheckedQueue {
    /// Adds an event to the oracle. Returns its time, insertion number and sort key.
    fn push_to_oracle(&mut self, delay: u64, has_priority: bool) -> (Time, u64, SortKey) {
        let sort_key = (self.now.saturating_add(delay), !has_priority, self.insertion_count);
        self.oracle.insert(sort_key);
        self.insertion_count += 1;
        (at(sort_key.0), sort_key.2, sort_key)
    }

    fn apply(&mut self, operation: &Operation) {
        match *operation {
            Operation::Push { delay } => {
                let (time, number, _) = self.push_to_oracle(delay, false);
                self.queue.push(time, number);
            }
            Operation::PushCancellable { delay } => {
                let (time, number, sort_key) = self.push_to_oracle(delay, false);
                self.keys.push((self.queue.push_cancellable(time, number), sort_key));
            }
            Operation::PushFirst { delay } => {
                let (time, number, sort_key) = self.push_to_oracle(delay, true);
                self.keys.push((self.queue.push_first(time, number), sort_key));
            }
            Operation::Cancel { index } if !self.keys.is_empty() => {
                let (key, sort_key) = self.keys[index % self.keys.len()];
                assert_eq!(self.queue.cancel(key), self.oracle.remove(&sort_key));
            }
            Operation::Cancel { .. } => {}
            Operation::Pop { horizon } => {
                let limit = self.now.saturating_add(horizon);
                let expected = self.oracle.first().copied().filter(|&(time, ..)| time <= limit);
                if let Some(sort_key) = expected {
                    self.oracle.remove(&sort_key);
                    self.now = sort_key.0;
                }
                let popped = self.queue.pop_until(at(limit));
                let expected = expected.map(|(time, _, number)| (time, number));
                assert_eq!(popped.map(|(time, number)| (time.as_nanos(), number)), expected);
            }
        }
        assert_eq!(self.queue.now(), at(self.now));
        assert_eq!(self.queue.len(), self.oracle.len());
        assert_eq!(self.queue.is_empty(), self.oracle.is_empty());
        // Test `next_time_matching` with an arbitrary predicate: an odd insertion number.
        let next_odd = self.oracle.iter().find(|(_, _, number)| number % 2 == 1);
        let next_odd = next_odd.map(|&(time, ..)| at(time));
        assert_eq!(self.queue.next_time_matching(|number| number % 2 == 1), next_odd);
    }
}

proptest! {
    #[test]
    fn queue_behaves_like_a_sorted_set(
        operations in prop::collection::vec(operation(), 1..400),
    ) {
        let mut checked = CheckedQueue::default();
        for operation in &operations {
            checked.apply(operation);
        }
        while !checked.oracle.is_empty() {
            checked.apply(&Operation::Pop { horizon: u64::MAX });
        }
        prop_assert_eq!(checked.queue.pop_until(Time::MAX), None);
    }
}

#[test]
fn order_holds_when_a_sorted_bucket_overflows() {
    for spread in [1, 7, 1_000] {
        let mut checked = CheckedQueue::default();
        // The bucket of this event is sorted, and is wide enough for all that follow.
        checked.apply(&Operation::Push { delay: 1 << 40 });
        checked.apply(&Operation::Pop { horizon: u64::MAX });
        for number in 0..4 * MAX_SORTED as u64 {
            let delay = number * 37 % spread;
            checked.apply(&match number % 5 {
                0 => Operation::PushFirst { delay },
                1 => Operation::Cancel { index: number as usize },
                _ => Operation::PushCancellable { delay },
            });
        }
        assert_eq!(checked.queue.sorted_span, 0, "the entries are back in the buckets");
        while !checked.oracle.is_empty() {
            checked.apply(&Operation::Pop { horizon: 1 });
            checked.apply(&Operation::Pop { horizon: u64::MAX });
        }
    }
}

#[test]
fn equal_times_pop_in_insertion_order() {
    let mut queue = EventQueue::new();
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
fn unsuccessful_pop_does_not_advance_the_clock() {
    let mut queue = EventQueue::new();
    let key = queue.push_cancellable(at(50), 'x');
    queue.push(at(100), 'c');
    queue.cancel(key);
    assert_eq!(queue.pop_until(at(99)), None);
    assert_eq!(queue.now(), at(0));
    queue.push(at(3), 'a');
    queue.push(at(99), 'b');
    let popped: Vec<char> =
        std::iter::from_fn(|| queue.pop_until(at(100))).map(|(_, event)| event).collect();
    assert_eq!(popped, ['a', 'b', 'c']);
    assert_eq!(queue.pop_until(at(7)), None, "a limit in the past pops nothing");
}

#[test]
#[should_panic(expected = "event at 9 ns is in the past: it is already 10 ns")]
fn scheduling_in_the_past_panics() {
    let mut queue = EventQueue::new();
    queue.push(at(10), ());
    queue.pop_until(Time::MAX);
    queue.push(at(9), ());
}

#[test]
fn key_is_stale_after_event_fires_or_is_cancelled() {
    let mut queue = EventQueue::new();
    let fired = queue.push_cancellable(at(1), 'a');
    queue.pop_until(Time::MAX);
    assert!(!queue.cancel(fired));
    let cancelled = queue.push_cancellable(at(2), 'b');
    assert!(queue.cancel(cancelled));
    assert!(!queue.cancel(cancelled));
    let pending = queue.push_cancellable(at(3), 'c');
    // All three keys share one slot, so only their generations tell them apart.
    assert_eq!((fired.slot, cancelled.slot), (pending.slot, pending.slot));
    assert!(!queue.cancel(fired) && !queue.cancel(cancelled));
    assert_eq!(queue.pop_until(Time::MAX), Some((at(3), 'c')));
}

#[test]
fn slot_with_exhausted_generations_is_retired() {
    let mut queue = EventQueue::new();
    let first = queue.push_cancellable(at(1), ());
    queue.cancel(first);
    queue.generations[0] = u32::MAX - 1;
    let last = queue.push_cancellable(at(1), ());
    assert!(queue.cancel(last) && !queue.cancel(last) && !queue.cancel(first));
    assert_ne!(queue.push_cancellable(at(1), ()).slot, last.slot);
}

#[test]
fn cancelled_timers_do_not_accumulate_memory() {
    let mut queue = EventQueue::new();
    for number in 0..1_000_000_u64 {
        queue.push(at(queue.now().as_nanos() + 10), number);
        let key = queue.push_cancellable(at(queue.now().as_nanos() + 1_000_000_000), number);
        assert!(queue.cancel(key));
        assert!(queue.pop_until(Time::MAX).is_some());
    }
    let buckets = queue.later.iter().chain([&queue.sorted]);
    let capacity = queue.due[1].capacity() + buckets.map(Vec::capacity).sum::<usize>();
    assert!(capacity <= 64 * MIN_CANCELLED_FOR_SWEEP, "{capacity} entries for one pending event");
    assert!(queue.generations.len() <= 1);
    assert!(queue.is_empty() && queue.cancelled_count < MIN_CANCELLED_FOR_SWEEP);
}

#[test]
fn key_is_eight_bytes() {
    assert_eq!(size_of::<EventKey>(), 8);
}
