//! An M/M/10 queue: ten lines, an unbounded waiting queue, Poisson arrivals and exponential holding
//! times, with an offered load of 8 erlangs. Runs with the same random numbers on either the
//! engine's event queue or a hand-written one based on `BinaryHeap`.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use faxsim::internals::engine::{Distribution, EventQueue, RandomStream, RandomStreams};
use faxsim::units::{Span, Time};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CallEvent {
    Arrival,
    Departure,
}

/// A queue of future events, ordered by time.
pub(crate) trait FutureEventList: Default {
    fn schedule(&mut self, at: Time, event: CallEvent);
    fn pop_next(&mut self) -> (Time, CallEvent);
}

impl FutureEventList for EventQueue<CallEvent> {
    fn schedule(&mut self, at: Time, event: CallEvent) {
        self.push(at, event);
    }

    fn pop_next(&mut self) -> (Time, CallEvent) {
        self.pop_until(Time::MAX).expect("arrivals never end")
    }
}

/// The baseline event queue. Each heap entry holds the time, a sequence number that breaks ties,
/// and the event.
#[derive(Default)]
pub(crate) struct HeapQueue {
    heap: BinaryHeap<Reverse<(Time, u64, CallEvent)>>,
    sequence: u64,
}

impl FutureEventList for HeapQueue {
    fn schedule(&mut self, at: Time, event: CallEvent) {
        self.sequence += 1;
        self.heap.push(Reverse((at, self.sequence, event)));
    }

    fn pop_next(&mut self) -> (Time, CallEvent) {
        let Reverse((at, _, event)) = self.heap.pop().expect("arrivals never end");
        (at, event)
    }
}

/// The queueing model, generic over its event queue. Its distributions are in seconds.
pub(crate) struct Mm10Model<Q> {
    event_queue: Q,
    arrival_stream: RandomStream,
    holding_stream: RandomStream,
    interarrival_time: Distribution,
    holding_time: Distribution,
    free_lines: u32,
    waiting_calls: u32,
}

impl<Q: FutureEventList> Mm10Model<Q> {
    pub(crate) fn new() -> Self {
        let streams = RandomStreams::new(1993, 0);
        let mut event_queue = Q::default();
        event_queue.schedule(Time::ZERO, CallEvent::Arrival);
        Self {
            event_queue,
            arrival_stream: streams.stream("arrivals"),
            holding_stream: streams.stream("holding"),
            interarrival_time: Distribution::Exponential { mean: 12.5 },
            holding_time: Distribution::Exponential { mean: 100.0 },
            free_lines: 10,
            waiting_calls: 0,
        }
    }

    /// Processes `event_count` events. Returns the number of calls still waiting and the time of
    /// the last event.
    pub(crate) fn run(&mut self, event_count: u64) -> (u32, Time) {
        let mut last_time = Time::ZERO;
        for _ in 0..event_count {
            let (now, event) = self.event_queue.pop_next();
            last_time = now;
            match event {
                CallEvent::Arrival => {
                    let gap = self.interarrival_time.sample(&mut self.arrival_stream);
                    self.event_queue.schedule(now + Span::from_secs_f64(gap), CallEvent::Arrival);
                    if self.free_lines > 0 {
                        self.free_lines -= 1;
                        self.start_call(now);
                    } else {
                        self.waiting_calls += 1;
                    }
                }
                CallEvent::Departure if self.waiting_calls > 0 => {
                    self.waiting_calls -= 1;
                    self.start_call(now);
                }
                CallEvent::Departure => self.free_lines += 1,
            }
        }
        (self.waiting_calls, last_time)
    }

    fn start_call(&mut self, now: Time) {
        let holding_time = self.holding_time.sample(&mut self.holding_stream);
        self.event_queue.schedule(now + Span::from_secs_f64(holding_time), CallEvent::Departure);
    }
}
