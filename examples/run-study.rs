//! Compares three policies at normal and double load, and prints the mean of each metric with its
//! 95 % confidence interval. Without a path, it uses the template that `faxsim new` writes.
//!
//!     cargo run --example run-study
//!     cargo run --example run-study -- scenarios/office-1993.toml

use std::env;
use std::process::ExitCode;

use faxsim::analysis::{Analysis, AnalysisError, CompareRequest};
use faxsim::record::study::Finding;
use faxsim::scenario;

const POLICIES: [&str; 3] = ["conventional", "patent", "hardened"];
const METRICS: [&str; 2] = ["late", "delivery_time.mean"];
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

fn compare_policies() -> Result<(), AnalysisError> {
    let site = match env::args().nth(1) {
        Some(path) => Analysis::load(path, &[])?,
        None => Analysis::parse("template", scenario::template(), &[])?,
    };
    let mut request = CompareRequest::default().vary("load=1,2").replications(REPLICATIONS);
    for policy in POLICIES {
        request = request.policy(policy);
    }
    for metric in METRICS {
        request = request.metric(metric);
    }

    let comparison = site.compare(&request)?;
    for metric in METRICS {
        println!("{metric}");
        for policy in POLICIES {
            for (variation, finding) in comparison.findings(policy, metric).unwrap_or_default() {
                println!("  {variation}, {policy:<14} {}", format_mean(finding));
            }
        }
    }
    Ok(())
}

fn format_mean(finding: &Finding) -> String {
    let Some(mean) = finding.mean else { return "no data".to_owned() };
    match mean.interval {
        Some(interval) => format!("{:7.1} ± {:.1}", mean.value, interval.high - mean.value),
        None => format!("{:7.1}", mean.value),
    }
}
