//! Validates the statistics module against known results: the coverage of t intervals, the variance
//! of run means, and the autocorrelation test. The queues here are simulated by simple loops in
//! this file, independently of faxsim's simulator.

use faxsim::internals::engine::{RandomStream, RandomStreams};
use faxsim::internals::statistics::autocorrelation::SuccessiveDifferences;
use faxsim::internals::statistics::interval;
use faxsim::internals::statistics::moments::Moments;

use crate::support::size::first_if_quick;

use crate::support::size::quick_or_full;

fn exponential(stream: &mut RandomStream, mean: f64) -> f64 {
    -mean * libm::log(stream.unit_open())
}

/// Returns the mean delay of the first 25 customers of an initially empty M/M/1 queue with arrival
/// rate 1 and service rate 10/9 (Lindley's recursion).
fn mean_delay_of_first_25(stream: &mut RandomStream) -> f64 {
    let mut delay = 0.0_f64;
    let mut sum = 0.0;
    for _ in 1..25 {
        let service = exponential(stream, 0.9);
        delay = (delay + service - exponential(stream, 1.0)).max(0.0);
        sum += delay;
    }
    sum / 25.0
}

/// Draws `studies` samples, each of `replications` values from `sample_value`. Returns the fraction
/// of samples whose confidence interval at `level` contains `true_mean`.
fn coverage(
    stream: &mut RandomStream,
    studies: u32,
    replications: usize,
    level: f64,
    true_mean: f64,
    sample_value: impl Fn(&mut RandomStream) -> f64,
) -> f64 {
    let mut hits = 0;
    for _ in 0..studies {
        let sample: Vec<_> = (0..replications).map(|_| sample_value(stream)).collect();
        let bounds = interval::mean(&sample, level).and_then(|mean| mean.interval).unwrap();
        hits += u32::from(bounds.low <= true_mean && true_mean <= bounds.high);
    }
    f64::from(hits) / f64::from(studies)
}

/// Returns four standard errors of a `proportion` estimated from `trials` trials.
fn four_standard_errors(proportion: f64, trials: u32) -> f64 {
    4.0 * (proportion * (1.0 - proportion) / f64::from(trials)).sqrt()
}

#[test]
fn interval_coverage_for_skewed_delay_matches_reference() {
    const STUDIES: u32 = 4_000;
    // Each row holds a confidence level, a number of replications and the reference coverage. Each
    // reference coverage was computed independently from 400,000 studies. The exact mean delay is
    // 2.12448934653.
    let table = [
        (0.90, 5, 0.8360),
        (0.95, 5, 0.8876),
        (0.90, 10, 0.8600),
        (0.95, 10, 0.9069),
        (0.90, 20, 0.8765),
        (0.95, 20, 0.9240),
        (0.90, 40, 0.8862),
        (0.95, 40, 0.9355),
    ];
    for (level, replications, expected) in first_if_quick(4, table) {
        let mut stream =
            RandomStreams::new(1, replications).stream(&format!("coverage at {level}"));
        let count = replications as usize;
        let observed =
            coverage(&mut stream, STUDIES, count, level, 2.124_489_346_53, mean_delay_of_first_25);
        let tolerance = four_standard_errors(expected, STUDIES);
        assert!(
            (observed - expected).abs() < tolerance,
            "{replications} at {level}: {observed}, not {expected}"
        );
    }
}

/// Simulates an initially empty M/M/c/K queue with service rate 1, where c is `lines` and K is
/// `capacity`. Returns the time-average number of jobs and the fraction of blocked arrivals, both
/// measured between the times `from` and `until`.
fn simulate_mmck_queue(
    stream: &mut RandomStream,
    arrival_rate: f64,
    lines: u32,
    capacity: u32,
    [from, until]: [f64; 2],
) -> (f64, f64) {
    let mut now = 0.0;
    let mut jobs_in_system = 0_u32;
    let mut job_time_integral = 0.0;
    let mut offered = 0_u32;
    let mut blocked = 0_u32;
    while now < until {
        let event_rate = arrival_rate + f64::from(jobs_in_system.min(lines));
        let next = now + exponential(stream, 1.0 / event_rate);
        job_time_integral += f64::from(jobs_in_system) * (next.min(until) - now.max(from)).max(0.0);
        now = next;
        let is_arrival = stream.unit_open() * event_rate < arrival_rate;
        if is_arrival {
            let in_window = now > from && now < until;
            offered += u32::from(in_window);
            blocked += u32::from(in_window && jobs_in_system == capacity);
            jobs_in_system += u32::from(jobs_in_system < capacity);
        } else {
            jobs_in_system -= 1;
        }
    }
    (job_time_integral / (until - from), f64::from(blocked) / f64::from(offered))
}

#[test]
fn intervals_for_a_loss_system_have_nominal_coverage() {
    let studies = quick_or_full(40, 200);
    let window = [20.0, 1_020.0];
    let blocking = |stream: &mut RandomStream| simulate_mmck_queue(stream, 3.0, 5, 5, window).1;
    let busy_lines = |stream: &mut RandomStream| simulate_mmck_queue(stream, 3.0, 5, 5, window).0;
    // The expected coverages, 94.8 % for blocking and 95.5 % for busy lines, come from 4,000
    // independently computed studies.
    let mut stream = RandomStreams::new(2, 0).stream("blocked");
    // The true means follow from Erlang B for 3 erlangs offered to 5 lines.
    let observed = coverage(&mut stream, studies, 20, 0.95, 0.110_054_347_826, blocking);
    assert!((observed - 0.948).abs() < four_standard_errors(0.948, studies), "{observed}");
    let mut stream = RandomStreams::new(2, 0).stream("busy");
    let observed = coverage(&mut stream, studies, 20, 0.95, 2.669_836_956_52, busy_lines);
    assert!((observed - 0.955).abs() < four_standard_errors(0.955, studies), "{observed}");
}

#[test]
fn variance_of_time_averages_matches_theory() {
    const RUNS: u32 = 300;
    // Load, run length, and the exact asymptotic variance of an M/M/1 queue's time-average length.
    for (load, length, expected) in [(0.5, 4_000.0, 24.0), (0.8, 20_000.0, 1_800.0)] {
        let mut stream = RandomStreams::new(3, 0).stream(&format!("load {load}"));
        let window = [200.0, 200.0 + length];
        let runs = (0..RUNS).map(|_| simulate_mmck_queue(&mut stream, load, 1, u32::MAX, window).0);
        let means: Moments = runs.collect();
        let observed = means.variance().expect("there are runs") * length;
        // The relative standard error of a sample variance is `sqrt(2 / n)`.
        let tolerance = 4.0 * expected * (2.0 / f64::from(RUNS)).sqrt();
        assert!((observed - expected).abs() < tolerance, "{load}: {observed}, not {expected}");
    }
}

/// Generates AR(1) series of 60 values with the given `coefficient`. Returns the fraction of series
/// that test as autocorrelated, and the mean estimated correlation.
fn detect_autocorrelation(coefficient: f64) -> (f64, f64) {
    const SERIES_COUNT: u32 = 1_000;
    let mut stream = RandomStreams::new(4, 0).stream(&format!("rows at {coefficient}"));
    let mut detected = 0;
    let mut correlation_sum = 0.0;
    for _ in 0..SERIES_COUNT {
        let mut differences = SuccessiveDifferences::default();
        let mut moments = Moments::default();
        let mut value = 0.0;
        for _ in 0..60 {
            value = coefficient * value + stream.unit_open() - 0.5;
            differences.add(Some(value));
            moments.add(value);
        }
        let estimate = differences.correlation(&moments, 0.95, 1).unwrap();
        // `is_told` means that the correlation is statistically significant.
        detected += u32::from(estimate.is_told);
        correlation_sum += estimate.value;
    }
    (f64::from(detected) / f64::from(SERIES_COUNT), correlation_sum / f64::from(SERIES_COUNT))
}

#[test]
fn autocorrelation_test_has_nominal_false_positive_rate() {
    let (detection_rate, correlation) = detect_autocorrelation(0.0);
    assert!((detection_rate - 0.05).abs() < four_standard_errors(0.05, 1_000), "{detection_rate}");
    assert!(correlation.abs() < 0.02, "{correlation}");
}

#[test]
fn autocorrelated_series_are_detected() {
    let (detection_rate, correlation) = detect_autocorrelation(0.6);
    assert!(detection_rate > 0.98, "{detection_rate}");
    // The estimator is biased low for such short series.
    assert!((0.5..0.6).contains(&correlation), "{correlation}");
}
