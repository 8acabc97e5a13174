//! A station of ten lines with a waiting room, Poisson arrivals and exponential holding times, at 8 erlang:
//! M/M/10. It runs on the engine's queue or on a heap of the standard library, as one would write such a loop
//! by hand, with the same draws.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use faxsim::engine::{Distribution, EventQueue, RandomStream, RandomStreams};
use faxsim::units::{Span, Time};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Call {
    Arrives,
    Ends,
}

/// Events to come, of which the next comes out.
pub(crate) trait Agenda: Default {
    fn put(&mut self, at: Time, call: Call);
    fn next(&mut self) -> (Time, Call);
}

impl Agenda for EventQueue<Call> {
    fn put(&mut self, at: Time, call: Call) {
        self.push(at, call);
    }

    fn next(&mut self) -> (Time, Call) {
        self.pop_until(Time::MAX).expect("arrivals never end")
    }
}

/// The time, how many were put in before, and the event.
#[derive(Default)]
pub(crate) struct ByHand {
    heap: BinaryHeap<Reverse<(Time, u64, Call)>>,
    put: u64,
}

impl Agenda for ByHand {
    fn put(&mut self, at: Time, call: Call) {
        self.put += 1;
        self.heap.push(Reverse((at, self.put, call)));
    }

    fn next(&mut self) -> (Time, Call) {
        let Reverse((at, _, call)) = self.heap.pop().expect("arrivals never end");
        (at, call)
    }
}

pub(crate) struct Station<A> {
    agenda: A,
    arrivals: RandomStream,
    holding: RandomStream,
    between_arrivals: Distribution,
    holding_time: Distribution,
    free_lines: u32,
    waiting: u32,
}

impl<A: Agenda> Station<A> {
    pub(crate) fn new() -> Self {
        let streams = RandomStreams::new(1993, 0);
        let mut agenda = A::default();
        agenda.put(Time::ZERO, Call::Arrives);
        Self {
            agenda,
            arrivals: streams.stream("arrivals"),
            holding: streams.stream("holding"),
            between_arrivals: Distribution::Exponential { mean: 12.5 },
            holding_time: Distribution::Exponential { mean: 100.0 },
            free_lines: 10,
            waiting: 0,
        }
    }

    /// Runs for so many events; says how many calls wait then, and when that is.
    pub(crate) fn run(&mut self, events: u64) -> (u32, Time) {
        let mut last = Time::ZERO;
        for _ in 0..events {
            let (now, call) = self.agenda.next();
            last = now;
            match call {
                Call::Arrives => {
                    let gap = self.between_arrivals.sample(&mut self.arrivals);
                    self.agenda.put(now + Span::from_secs_f64(gap), Call::Arrives);
                    if self.free_lines > 0 {
                        self.free_lines -= 1;
                        self.begin(now);
                    } else {
                        self.waiting += 1;
                    }
                }
                Call::Ends if self.waiting > 0 => {
                    self.waiting -= 1;
                    self.begin(now);
                }
                Call::Ends => self.free_lines += 1,
            }
        }
        (self.waiting, last)
    }

    fn begin(&mut self, now: Time) {
        let holding_time = self.holding_time.sample(&mut self.holding);
        self.agenda.put(now + Span::from_secs_f64(holding_time), Call::Ends);
    }
}
