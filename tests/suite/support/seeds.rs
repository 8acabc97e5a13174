//! The seeds of experiments, which `FAXSIM_FIRST_SEED` moves. Repeating an experiment with its
//! default seeds shows nothing new. The unit tests include this file too.

use std::env;
use std::ops::Range;

/// Returns the value of `FAXSIM_FIRST_SEED`, or `default` if it is not set.
pub(crate) fn first_seed(default: u64) -> u64 {
    match env::var("FAXSIM_FIRST_SEED") {
        Ok(text) => text.parse().expect("FAXSIM_FIRST_SEED must be a whole number"),
        Err(_) => default,
    }
}

/// Returns as many seeds as `default` has, starting with [`first_seed`].
pub(crate) fn experiment_seeds(default: Range<u64>) -> Range<u64> {
    let first = first_seed(default.start);
    let seeds = first..first + (default.end - default.start);
    println!("seeds {first} to {}", seeds.end - 1);
    seeds
}
