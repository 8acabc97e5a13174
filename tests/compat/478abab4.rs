//! A program for `faxsim::analysis` as of commit `478abab4`, whose example protocol is still that of
//! `852759ee`. Never adapt it to a later API.
#![allow(deprecated, clippy::pedantic)]

use std::num::NonZeroUsize;

use faxsim::analysis::{
    self, Analysis, AnalysisError, CompareRequest, Comparison, Failover, FailoverRequest, Plan,
    PlanRequest,
};
use faxsim::scenario::{self, Overrides};

/// One erlang of calls. By Erlang B, two lines answer 80 % of them, and three lines 94 %.
const CALLERS: &str = r#"
policy = "conventional"
length = "8 h"
servers.fax.lines = 2
documents.letter = { pages = ["itu1"], holding-time = "1 min" }
traffic = [{ from = "remote", rate = "60 /h", redials = 0 }]
"#;
const TARGET: &str = "calls.incoming.answered >= 87 %";

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let loaded = scenario::load("site.toml".as_ref(), &Overrides::default())?;
    let _: faxsim::record::Results = analysis::run(&loaded.scenario)?;

    let site = Analysis::load("site.toml", &[])?.jobs(NonZeroUsize::MIN);
    let request = CompareRequest::default()
        .policy("conventional")
        .policy("hardened")
        .vary("front.lines=1,2")
        .metric("takeovers")
        .replications(2);
    let comparison: Comparison = site.compare(&request)?;
    for (_variation, finding) in comparison.findings("hardened", "takeovers").unwrap() {
        println!("takeovers: {}", finding.mean.unwrap().value);
    }
    let cancelled = Analysis::load("site.toml", &[])?.on_progress(|_runs: u64| false);
    assert!(matches!(cancelled.compare(&request), Err(AnalysisError::Cancelled(_))));

    let site = Analysis::parse("callers.toml", CALLERS, &[])?;
    let request = PlanRequest::default().target(TARGET).choose("fax.lines=1..5").also("10 % more");
    let plan: Plan = site.plan(&request.replications(20))?;
    println!("lines: {}", plan.minimum().unwrap().join(", "));

    let site = Analysis::parse("callers.toml", CALLERS, &["fax.lines=5"])?;
    let request = FailoverRequest::default().target(TARGET).part("fax").at("02:00").duration("1 h");
    let failover: Failover = site.failover(&request.replications(20).propose("better.toml"))?;
    println!("site: {:?}", failover.verdict());
    for (part, verdict) in failover.failures() {
        println!("without {part}: {verdict:?}");
    }
    let (changes, verdict) = failover.proposal().unwrap();
    assert!(!changes.is_empty());
    println!("proposal: {verdict:?}");

    for json in [comparison.to_json(), plan.to_json(), failover.to_json()] {
        assert!(json.starts_with('{'));
    }
    Ok(())
}
