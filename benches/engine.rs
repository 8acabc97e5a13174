//! Benchmarks the simulation engine: the event queue (in the classic "hold" benchmark, with timer
//! resets, and driving an M/M/10 queue), the random samplers and the digest (the running hash of a
//! run). A hand-written event loop serves as a baseline. Results are in README.md.

mod cpu_time;
mod mm10;

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::hint::black_box;

use cpu_time::CpuTime;
use criterion::{Criterion, Throughput};
use faxsim::internals::engine::{
    Digest, DigestLevel, Distribution, EventKey, EventQueue, RandomStreams,
};
use faxsim::units::{Span, Time};
use mm10::{CallEvent, FutureEventList, HeapQueue, Mm10Model};

/// A 16-byte event, the same size as a simulation's events.
type Event = [u32; 4];

/// Delays sampled in advance, so that the benchmark measures the queue and not the sampler.
struct DelayPool {
    delays: Vec<Span>,
    position: usize,
}

impl DelayPool {
    /// The size of the pool. It is a power of two, so that wrapping around needs no division.
    const COUNT: usize = 1 << 16;

    fn new() -> Self {
        let mut stream = RandomStreams::new(1, 0).stream("delays");
        let distribution = Distribution::Exponential { mean: 1.0 };
        let delays = (0..Self::COUNT)
            .map(|_| Span::from_secs_f64(distribution.sample(&mut stream)))
            .collect();
        Self { delays, position: 0 }
    }

    fn next_delay(&mut self) -> Span {
        self.position = (self.position + 1) % Self::COUNT;
        self.delays[self.position]
    }
}

/// The hold model (Jones 1986): pops one event and pushes one, so the number of pending events
/// stays constant.
fn bench_hold(criterion: &mut Criterion<CpuTime>) {
    let mut group = criterion.benchmark_group("hold");
    for pending in [100, 10_000, 1_000_000] {
        let mut delays = DelayPool::new();
        let mut queue: EventQueue<Event> = EventQueue::new();
        for _ in 0..pending {
            queue.push(Time::ZERO + delays.next_delay(), [0; 4]);
        }
        let mut step = || {
            let (now, event) = queue.pop_until(Time::MAX).expect("the queue is never empty");
            queue.push(now + delays.next_delay(), black_box(event));
        };
        // Warm up, so that the event times reach their steady-state distribution.
        (0..3 * pending).for_each(|_| step());
        group.bench_function(format!("{pending} pending"), |bencher| {
            bencher.iter(&mut step);
        });
    }
    group.finish();
}

/// Like [`bench_hold`], but each event also has a timer, which is cancelled and restarted whenever
/// the event is popped. An event's payload is the index of its timer in `timers`.
fn bench_timer_reset(criterion: &mut Criterion<CpuTime>) {
    let mut group = criterion.benchmark_group("hold, and a timer set anew");
    for pending in [100_u32, 10_000] {
        let mut delays = DelayPool::new();
        let mut queue: EventQueue<Event> = EventQueue::new();
        let timeout = Span::from_secs(30);
        let mut timers: Vec<EventKey> = Vec::new();
        for index in 0..pending {
            queue.push(Time::ZERO + delays.next_delay(), [index; 4]);
            timers.push(queue.push_cancellable(Time::ZERO + timeout, [index; 4]));
        }
        let mut step = || {
            let (now, event) = queue.pop_until(Time::MAX).expect("the queue is never empty");
            let timer = &mut timers[event[0] as usize];
            queue.cancel(*timer);
            *timer = queue.push_cancellable(now + timeout, event);
            queue.push(now + delays.next_delay(), black_box(event));
        };
        (0..3 * pending).for_each(|_| step());
        group.bench_function(format!("{pending} and {pending} pending"), |bencher| {
            bencher.iter(&mut step);
        });
    }
    group.finish();
}

/// Runs the M/M/10 model for `event_count` events, with an event queue of type `Q`. Returns the
/// number of calls still waiting and the time of the last event.
fn run_mm10<Q: FutureEventList>(event_count: u64) -> (u32, Time) {
    black_box(Mm10Model::<Q>::new().run(event_count))
}

/// Baseline: PHOLD, the standard synthetic workload for simulators, as a hand-written loop. Each
/// event arrives at one of 1,000 nodes and moves to a random node after a delay.
fn bench_phold_baseline(criterion: &mut Criterion<CpuTime>) {
    let mut stream = RandomStreams::new(1, 0).stream("hold");
    let distribution = Distribution::Exponential { mean: 1.0 };
    let mut heap: BinaryHeap<_> = (0..1_000_u32).map(|node| Reverse((Time::ZERO, node))).collect();
    criterion.bench_function("PHOLD by hand", |bencher| {
        bencher.iter(|| {
            let Reverse((now, _)) = heap.pop().expect("the heap is never empty");
            let at = now + Span::from_secs_f64(distribution.sample(&mut stream));
            heap.push(Reverse((at, stream.below(1_000))));
        });
    });
}

fn bench_mm10(criterion: &mut Criterion<CpuTime>) {
    const EVENT_COUNT: u64 = 100_000;
    let mut group = criterion.benchmark_group("station");
    group.throughput(Throughput::Elements(EVENT_COUNT));
    assert_eq!(
        run_mm10::<EventQueue<CallEvent>>(EVENT_COUNT),
        run_mm10::<HeapQueue>(EVENT_COUNT),
        "both event queues give the same result"
    );
    group.bench_function("M/M/10 at 0.8", |bencher| {
        bencher.iter(|| run_mm10::<EventQueue<CallEvent>>(EVENT_COUNT));
    });
    group.bench_function("the same by hand", |bencher| {
        bencher.iter(|| run_mm10::<HeapQueue>(EVENT_COUNT));
    });
    group.finish();
}

fn bench_samplers(criterion: &mut Criterion<CpuTime>) {
    let mut group = criterion.benchmark_group("draw");
    let streams = RandomStreams::new(1993, 0);
    let mut stream = streams.stream("draws");
    group.bench_function("64 bits", |bencher| bencher.iter(|| stream.next_u64()));
    group.bench_function("one of 10", |bencher| {
        bencher.iter(|| stream.below(black_box(10)));
    });
    // Keyed streams give each item, such as a fax, its own random numbers.
    let keyed = streams.keyed("items");
    let mut item = 0;
    group.bench_function("64 bits of an item", |bencher| {
        bencher.iter(|| {
            item += 1;
            keyed.at(item, 0).next_u64()
        });
    });
    let distributions = [
        ("uniform", Distribution::Uniform { low: 1.0, high: 5.0 }),
        ("exponential", Distribution::Exponential { mean: 300.0 }),
        ("erlang of 3", Distribution::Erlang { stages: 3, mean: 300.0 }),
        ("lognormal", Distribution::Lognormal { mean: 300.0, cv: 0.5 }),
        ("weibull", Distribution::Weibull { shape: 1.5, mean: 300.0 }),
        ("geometric", Distribution::Geometric { mean: 2.5 }),
        ("empirical of 2", Distribution::Empirical { values: vec![(1.0, 0.7), (2.0, 0.3)] }),
    ];
    for (name, distribution) in distributions {
        group.bench_function(name, |bencher| bencher.iter(|| distribution.sample(&mut stream)));
    }
    group.finish();
}

fn bench_digest(criterion: &mut Criterion<CpuTime>) {
    let mut digest = Digest::EMPTY;
    criterion.bench_function("digest/fold", |bencher| {
        bencher.iter(|| digest.fold(DigestLevel::Timing, black_box(1993)));
    });
    black_box(digest);
}

fn main() {
    let mut criterion = Criterion::default().with_measurement(CpuTime).configure_from_args();
    bench_hold(&mut criterion);
    bench_timer_reset(&mut criterion);
    bench_mm10(&mut criterion);
    bench_phold_baseline(&mut criterion);
    bench_samplers(&mut criterion);
    bench_digest(&mut criterion);
    criterion.final_summary();
}
