//! Sizes the lines of a small site, fails its servers, and proposes the changes that it needs.
//!
//!     cargo run --example size-site

use faxsim::analysis::{Analysis, AnalysisError, FailoverRequest, PlanRequest};

const SITE: &str = r#"
policy = "conventional"
length = "3 h"
servers.fax = { count = 2, lines = 2 }
traffic = [{ from = "remote", rate = "60 /h" }]
targets = ["calls.incoming.answered >= 90 %"]
"#;

fn main() -> Result<(), AnalysisError> {
    let site = Analysis::parse("site.toml", SITE, &[])?;

    match site.plan(&PlanRequest::default().also("50 % more").replications(20))?.minimum() {
        Some(lines) => println!("Lines per server, with room to grow: {}", lines[0]),
        None => println!("No number of lines was shown to meet the target."),
    }

    let request = FailoverRequest::default().part("fax1").part("fax2").replications(20);
    let failover = site.failover(&request.propose("better.toml"))?;
    for (part, verdict) in failover.failures() {
        println!("Is the target met without {part}? {verdict:?}");
    }
    if let Some((changes, verdict)) = failover.proposal() {
        println!("And with {}? {verdict:?}", changes.join(", "));
    }
    Ok(())
}
