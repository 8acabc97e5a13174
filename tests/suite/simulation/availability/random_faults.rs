//! A run finds each random fault in its stationary state, so that short runs have the downtime of long ones.

use faxsim::internals::statistics::interval;
use faxsim::scenario::{self, Overrides};

use crate::support::size::quick_or_full;

/// Returns the value of each of `metrics` in the runs of `text` with the seeds from 1.
fn sample<const N: usize>(text: &str, metrics: [&str; N], runs: u64) -> Vec<[Option<f64>; N]> {
    let mut scenario = scenario::parse("site.toml", text, &Overrides::default()).unwrap().scenario;
    let mut values = Vec::new();
    for seed in 1..=runs {
        scenario.seed = seed;
        let run = super::Metrics(faxsim::analysis::run(&scenario).unwrap().values());
        values.push(metrics.map(|metric| run.find(metric)));
    }
    values
}

#[track_caller]
fn assert_mean(values: impl Iterator<Item = Option<f64>>, expected: f64) {
    let mean = interval::mean(&values.map(Option::unwrap).collect::<Vec<_>>(), 0.999).unwrap();
    let bounds = mean.interval.unwrap();
    assert!(bounds.low <= expected && expected <= bounds.high, "{expected} for {mean:?}");
}

#[test]
fn short_runs_have_the_availability_and_the_failures_of_the_long_run() {
    for repair in ["mean-time-to-repair", "repair-after"] {
        let text = format!(
            "length = '6 h'\nservers.a.lines = 2\ntraffic = [{{ rate = '0.1 /h' }}]\n\
             faults = [{{ part = 'a', mean-time-to-failure = '36 h', {repair} = '12 h' }}]"
        );
        let metrics = ["availability", "outage.count", "outage.service_back_after"];
        let runs = sample(&text, metrics, quick_or_full(600, 10_000));
        assert_mean(runs.iter().map(|run| run[0]), 36.0 / 48.0);
        assert_mean(runs.iter().map(|run| run[1]), 6.0 / 48.0);
        for [_, outages, time] in runs {
            assert_eq!(time.is_some(), outages > Some(0.0));
            assert!(repair != "repair-after" || [None, Some(12.0 * 3_600.0)].contains(&time));
        }
    }
}

#[test]
fn failover_before_the_run_is_no_downtime_in_it() {
    let text = "length = '6 h'\nfailover = true\nfailover-time = '1 min'\n\
        servers = { a.lines = 2, b.lines = 2 }\nclients.desk.server = 'a'\ntraffic = [{ rate = '0.1 /h' }]\n\
        faults = [{ part = 'a', mean-time-to-failure = '36 h', repair-after = '12 h' }]";
    let runs = sample(text, ["downtime"], quick_or_full(600, 10_000));
    // A failure in every 48 h costs a minute.
    assert_mean(runs.iter().map(|run| run[0]), 60.0 * 6.0 / 48.0);
}
