//! Compares three policies at normal and double load, and prints the mean of each metric with its
//! 95 % confidence interval. Without a path, it uses the template that `faxsim new` writes.
//!
//!     cargo run --example run-study
//!     cargo run --example run-study -- scenarios/office-1993.toml

use std::error::Error;
use std::process::ExitCode;
use std::{env, fs, thread};

use faxsim::experiment::{self, Effort, Sample, Source, Variation};
use faxsim::scenario;
use faxsim::statistics::interval::DEFAULT_CONFIDENCE;

const POLICIES: [&str; 3] = ["conventional", "patent", "hardened"];
/// The metrics to compare. They are counts, for which a mean of runs is unbiased.
const METRICS: [&str; 2] = ["delivered", "late"];
const REPLICATIONS: u32 = 10;

fn main() -> ExitCode {
    match compare_policies() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn compare_policies() -> Result<(), Box<dyn Error>> {
    let (name, text) = match env::args().nth(1) {
        Some(path) => {
            let text = fs::read_to_string(&path).map_err(|error| format!("{path}: {error}"))?;
            (path, text)
        }
        None => ("template".to_owned(), scenario::template().to_owned()),
    };
    let source = Source { name: &name, text: &text };
    // A variation is a named list of overrides, as for `--set`.
    let variations = ["load=1", "load=2"].map(|assignment| Variation {
        name: assignment.to_owned(),
        set: vec![assignment.to_owned()],
    });
    let effort = Effort {
        replications: REPLICATIONS.try_into()?,
        threads: thread::available_parallelism()?,
    };

    for row in experiment::study(source, &variations, &POLICIES, &METRICS, effort)? {
        println!("{}, {}", row.variation, row.rules);
        for (metric, sample) in METRICS.iter().zip(&row.samples) {
            println!("  {metric:<28} {}", format_mean(sample));
        }
    }
    Ok(())
}

fn format_mean(sample: &Sample) -> String {
    let Some(mean) = sample.mean(DEFAULT_CONFIDENCE) else { return "no data".to_owned() };
    match mean.interval {
        Some(interval) => format!("{:7.1} ± {:.1}", mean.value, interval.high - mean.value),
        None => format!("{:7.1}", mean.value),
    }
}
