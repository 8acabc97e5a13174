//! Validates the significance tests that compare policies. Policies that are equal in theory differ
//! significantly only at the nominal false positive rate, and a small real difference is detected.
//! Unlike in a normal comparison, the two sides use different seeds, so the tests get no variance
//! reduction from common random numbers.

use std::num::NonZeroUsize;
use std::thread;

use faxsim::internals::experiment::design::{Design, WorkUnit};
use faxsim::internals::experiment::{Source, Variation, in_order};
use faxsim::internals::statistics::interval::DEFAULT_CONFIDENCE;
use faxsim::internals::statistics::moments::Moments;
use faxsim::internals::statistics::significance::difference;
use faxsim::record::study::PairedVerdict;

use crate::support::seeds::first_seed;

/// Two servers, each of which takes over the other's calls when all of the other's lines are busy.
/// The total number of busy lines is the same stochastic process under every strategy for selecting
/// a peer, so the blocking probability is the same too.
const OVERFLOW_PAIR: &str = include_str!("../../scenarios/reference/O15-takeover-2-4-lines.toml");

/// Returns a study of [`OVERFLOW_PAIR`] with the `--set` options in `set`, which measures one
/// metric. The first of the `policies` is its baseline.
fn design(set: &[&str], policies: &[&str], metric: &str) -> Design {
    let set = set.iter().map(|&option| option.to_owned()).collect();
    let variations = vec![Variation { name: "all".to_owned(), set }];
    let source = Source { name: "tests/scenarios/reference/O15.toml", text: OVERFLOW_PAIR };
    Design::new(source, variations, policies, 0, &[metric])
        .unwrap_or_else(|error| panic!("{error}"))
}

/// Returns the value of the design's only metric under its first policy, for each of the
/// `replications`. A replication's number is its random seed.
fn run_metric(design: &Design, replications: std::ops::Range<u32>) -> Vec<f64> {
    let replications: Vec<_> = replications.collect();
    let threads = thread::available_parallelism().unwrap_or(NonZeroUsize::MIN);
    in_order::map(&replications, threads, |&replication| {
        let metric_values = design.run(WorkUnit { variation: 0, replication }, &mut || true);
        metric_values.expect("the run is not cancelled")[0][0].expect("the metric has a value")
    })
}

/// Returns the verdict of a paired comparison of the two samples.
fn verdict(left: &[f64], right: &[f64]) -> PairedVerdict {
    let differences: Moments = left.iter().zip(right).map(|(left, right)| left - right).collect();
    difference(&differences, DEFAULT_CONFIDENCE, 1).expect("there are pairs").verdict
}

/// Calls last 61.2 s on average instead of the scenario's 60 s. With ample lines, that raises the
/// mean number of faxes in the system by 2 %.
#[test]
fn two_percent_difference_is_detected() {
    let ample_lines = ["length=1500 min", "s0.lines=100", "s1.lines=100"];
    let longer_calls: Vec<_> =
        ample_lines.into_iter().chain(["call.holding-time={ exponential = \"61.2 s\" }"]).collect();
    let [baseline, longer] = [&ample_lines[..], &longer_calls]
        .map(|set| design(set, &["conventional"], "in_system.mean"));
    let baseline = run_metric(&baseline, 1..41);
    let longer = run_metric(&longer, 41..81);
    assert_eq!(verdict(&longer, &baseline), PairedVerdict::More);
}

mod experiments {
    use super::*;

    #[test]
    #[ignore = "runs 1,000 studies"]
    fn false_positive_rate_is_five_percent() {
        const STUDIES: u32 = 1_000;
        const PAIRS: u32 = 8;
        let short_run = ["length=25 min", "warm-up=5 min"];
        // Two selection strategies of the patent's protocol.
        let [random, listed_order] = ["patent/random", "patent/listed-order"]
            .map(|policy| design(&short_run, &[policy], "blocked"));
        let first = u32::try_from(first_seed(1)).expect("the seed must be below 2^32");
        let runs = STUDIES * PAIRS;
        let left = run_metric(&random, first..first + runs);
        let right = run_metric(&listed_order, first + runs..first + 2 * runs);
        let studies = left.chunks(PAIRS as usize).zip(right.chunks(PAIRS as usize));
        let significant = studies.filter(|(left, right)| {
            matches!(verdict(left, right), PairedVerdict::More | PairedVerdict::Less)
        });
        let significant = significant.count();
        println!("{significant} of {STUDIES} studies found a difference");
        // The expected count is 50. The binomial count falls outside 29 to 72 with probability 0.003.
        assert!((29..=72).contains(&significant), "{significant} of {STUDIES}");
    }
}
