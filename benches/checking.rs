//! Benchmarks the model checker: transitions per second of CPU time on one thread.

mod cpu_time;

use std::num::NonZeroUsize;

use cpu_time::CpuTime;
use criterion::{Criterion, Throughput, criterion_group, criterion_main};
use faxsim::internals::verify::check::timeless;
use faxsim::protocol::{HardenedSettings, Policy};
use faxsim::verify::check::{Limits, Reductions, System, check};

fn bench_model_checker(criterion: &mut Criterion<CpuTime>) {
    // The model checker has no clock, so `timeless` makes all durations in the settings equal.
    let policy = timeless(Policy::Hardened(HardenedSettings::default()).into());
    // `losses` is the budget for lost or duplicated messages, broken transfers and failed calls.
    // `faults` is the budget for failures of servers and their components.
    //
    // The other fields select one fax, no deferred or internal faxes (`services`), and disks of two
    // pages (`room`).
    for (servers, losses) in [(2, 1), (3, 0), (3, 1)] {
        let system = System {
            policy,
            servers,
            faxes: 1,
            services: false,
            room: 2,
            faults: 1,
            losses,
            reductions: Reductions::ALL,
        };
        let run_checker =
            || check(&system, &Limits { states: 1_000_000, threads: NonZeroUsize::MIN }, |_| true);
        let mut group = criterion.benchmark_group("check");
        group.sample_size(10);
        group.throughput(Throughput::Elements(run_checker().transitions));
        let name = format!("{servers} servers, 1 fault, {losses} losses");
        group.bench_function(name, |bencher| bencher.iter(run_checker));
        group.finish();
    }
}

criterion_group! {
    name = benches;
    config = Criterion::default().with_measurement(CpuTime);
    targets = bench_model_checker
}
criterion_main!(benches);
