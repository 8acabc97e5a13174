//! How fast the engine is: the event queue under the hold model and with timers that are set anew,
//! a station of ten lines built on it, the samplers, the digest. Figures stand in README.md.

mod cpu_time;
mod station;

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::hint::black_box;

use cpu_time::CpuTime;
use criterion::{Criterion, Throughput};
use faxsim::engine::{Digest, DigestLevel, Distribution, EventKey, EventQueue, RandomStreams};
use faxsim::units::{Span, Time};
use station::{Agenda, ByHand, Call, Station};

/// An event of 16 octets, as those of a simulation.
type Event = [u32; 4];

/// Delays drawn beforehand, so that the queue is measured and not the sampler.
struct Delays {
    spans: Vec<Span>,
    next: usize,
}

impl Delays {
    /// A power of two: taking turns costs no division.
    const COUNT: usize = 1 << 16;

    fn new() -> Self {
        let mut stream = RandomStreams::new(1, 0).stream("delays");
        let law = Distribution::Exponential { mean: 1.0 };
        let spans =
            (0..Self::COUNT).map(|_| Span::from_secs_f64(law.sample(&mut stream))).collect();
        Self { spans, next: 0 }
    }

    fn draw(&mut self) -> Span {
        self.next = (self.next + 1) % Self::COUNT;
        self.spans[self.next]
    }
}

/// One event out, one in, at a constant number pending (Jones 1986).
fn hold(criterion: &mut Criterion<CpuTime>) {
    let mut group = criterion.benchmark_group("hold");
    for pending in [100, 10_000, 1_000_000] {
        let mut delays = Delays::new();
        let mut queue: EventQueue<Event> = EventQueue::new();
        for _ in 0..pending {
            queue.push(Time::ZERO + delays.draw(), [0; 4]);
        }
        let mut step = || {
            let (now, event) = queue.pop_until(Time::MAX).expect("the queue is never empty");
            queue.push(now + delays.draw(), black_box(event));
        };
        (0..3 * pending).for_each(|_| step());
        group.bench_function(format!("{pending} pending"), |bencher| {
            bencher.iter(&mut step);
        });
    }
    group.finish();
}

/// As [`hold`], where each event also cancels one of as many timers and sets it anew.
fn timer_set_anew(criterion: &mut Criterion<CpuTime>) {
    let mut group = criterion.benchmark_group("hold, and a timer set anew");
    for pending in [100_u32, 10_000] {
        let mut delays = Delays::new();
        let mut queue: EventQueue<Event> = EventQueue::new();
        let timeout = Span::from_secs(30);
        let mut timers: Vec<EventKey> = Vec::new();
        for index in 0..pending {
            queue.push(Time::ZERO + delays.draw(), [index; 4]);
            timers.push(queue.push_cancellable(Time::ZERO + timeout, [index; 4]));
        }
        let mut step = || {
            let (now, event) = queue.pop_until(Time::MAX).expect("the queue is never empty");
            let timer = &mut timers[event[0] as usize];
            queue.cancel(*timer);
            *timer = queue.push_cancellable(now + timeout, event);
            queue.push(now + delays.draw(), black_box(event));
        };
        (0..3 * pending).for_each(|_| step());
        group.bench_function(format!("{pending} and {pending} pending"), |bencher| {
            bencher.iter(&mut step);
        });
    }
    group.finish();
}

/// How a station stands after so many events.
fn on<A: Agenda>(events: u64) -> (u32, Time) {
    black_box(Station::<A>::new().run(events))
}

/// An event comes at one of a thousand places and goes on to another after a while (PHOLD), in a loop as one
/// would write it by hand.
fn hold_by_hand(criterion: &mut Criterion<CpuTime>) {
    let mut stream = RandomStreams::new(1, 0).stream("hold");
    let law = Distribution::Exponential { mean: 1.0 };
    let mut heap: BinaryHeap<_> =
        (0..1_000_u32).map(|place| Reverse((Time::ZERO, place))).collect();
    criterion.bench_function("PHOLD by hand", |bencher| {
        bencher.iter(|| {
            let Reverse((now, _)) = heap.pop().expect("always as many");
            let at = now + Span::from_secs_f64(law.sample(&mut stream));
            heap.push(Reverse((at, stream.below(1_000))));
        });
    });
}

fn station(criterion: &mut Criterion<CpuTime>) {
    const EVENTS: u64 = 100_000;
    let mut group = criterion.benchmark_group("station");
    group.throughput(Throughput::Elements(EVENTS));
    assert_eq!(on::<EventQueue<Call>>(EVENTS), on::<ByHand>(EVENTS), "the same station");
    group
        .bench_function("M/M/10 at 0.8", |bencher| bencher.iter(|| on::<EventQueue<Call>>(EVENTS)));
    group.bench_function("the same by hand", |bencher| bencher.iter(|| on::<ByHand>(EVENTS)));
    group.finish();
}

fn samplers(criterion: &mut Criterion<CpuTime>) {
    let mut group = criterion.benchmark_group("draw");
    let streams = RandomStreams::new(1993, 0);
    let mut stream = streams.stream("draws");
    group.bench_function("64 bits", |bencher| bencher.iter(|| stream.next_u64()));
    group.bench_function("one of 10", |bencher| {
        bencher.iter(|| stream.below(black_box(10)));
    });
    let keyed = streams.keyed("items");
    let mut item = 0;
    group.bench_function("64 bits of an item", |bencher| {
        bencher.iter(|| {
            item += 1;
            keyed.at(item, 0).next_u64()
        });
    });
    let laws = [
        ("uniform", Distribution::Uniform { low: 1.0, high: 5.0 }),
        ("exponential", Distribution::Exponential { mean: 300.0 }),
        ("erlang of 3", Distribution::Erlang { stages: 3, mean: 300.0 }),
        ("lognormal", Distribution::Lognormal { mean: 300.0, cv: 0.5 }),
        ("weibull", Distribution::Weibull { shape: 1.5, mean: 300.0 }),
        ("geometric", Distribution::Geometric { mean: 2.5 }),
        ("empirical of 2", Distribution::Empirical { values: vec![(1.0, 0.7), (2.0, 0.3)] }),
    ];
    for (name, law) in laws {
        group.bench_function(name, |bencher| bencher.iter(|| law.sample(&mut stream)));
    }
    group.finish();
}

fn digest(criterion: &mut Criterion<CpuTime>) {
    let mut digest = Digest::EMPTY;
    criterion.bench_function("digest/fold", |bencher| {
        bencher.iter(|| digest.fold(DigestLevel::Timing, black_box(1993)));
    });
    black_box(digest);
}

fn main() {
    let mut criterion = Criterion::default().with_measurement(CpuTime).configure_from_args();
    hold(&mut criterion);
    timer_set_anew(&mut criterion);
    station(&mut criterion);
    hold_by_hand(&mut criterion);
    samplers(&mut criterion);
    digest(&mut criterion);
    criterion.final_summary();
}
