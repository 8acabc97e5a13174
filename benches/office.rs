//! Benchmarks complete runs of two built-in scenarios, in events per second. Each runs once without
//! an observer ("unwatched") and once with all metrics collected ("measured").

use std::path::Path;

use criterion::{Criterion, Throughput, criterion_group, criterion_main};
use faxsim::internals::simulation::Simulation;
use faxsim::scenario::{self, Overrides};
use faxsim::simulation;

fn bench_scenarios(criterion: &mut Criterion) {
    for name in ["office-1993", "hospital-2026"] {
        let path = format!("../scenarios/{name}.toml");
        let scenario = match scenario::load(Path::new(&path), &Overrides::default()) {
            Ok(loaded) => loaded.scenario,
            Err(error) => panic!("{error}"),
        };
        let run_unobserved =
            || Simulation::new(&scenario, ()).run(&mut |_| true).expect("the run is not cancelled");
        let mut group = criterion.benchmark_group(name);
        group.throughput(Throughput::Elements(run_unobserved().events));
        group.bench_function("unwatched", |bencher| bencher.iter(run_unobserved));
        group.bench_function("measured", |bencher| {
            bencher.iter(|| {
                let finished = simulation::run(&scenario, &mut (), &mut |_| true);
                finished.expect("the run is not cancelled").results(&scenario).record
            });
        });
        group.finish();
    }
}

criterion_group!(benches, bench_scenarios);
criterion_main!(benches);
