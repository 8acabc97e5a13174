//! Tests of plans against Erlang's formulas.

mod properties;
mod searches;

use super::source::PlanSource;
use super::{Plan, PlanRequest};
use crate::analysis::Analysis;
use crate::analysis::error::AnalysisError;
use crate::analysis::experiment::run_source::{Measured, RunSource as _};
use crate::sizing::capacity::tests::erlang::{ErlangRuns, blocking_target};
use crate::sizing::capacity::{RunObservation, RunSpec};

impl PlanSource for ErlangRuns {
    fn trials(
        &self,
        purpose: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<Measured<RunObservation>>, AnalysisError> {
        let mut source = self;
        source.fetch(purpose, runs)
    }
}

/// Plans `site` with the runs of `source`. Any simulated run would cancel the plan.
fn plan_from(source: &ErlangRuns, site: &str, request: &PlanRequest) -> Plan {
    let analysis = Analysis::parse("office.toml", site, &[]).unwrap().on_progress(|_| false);
    let plan = analysis.plan_with(request, source);
    let plan = plan.unwrap_or_else(|error| panic!("{error}\n{request:?}\n{site}"));
    assert_eq!(plan.cancellation, None);
    plan
}

fn plan(site: &str, request: &PlanRequest) -> Plan {
    plan_from(&ErlangRuns::new(0), site, request)
}

/// Returns the request that at most the fraction `limit` of calls is blocked.
fn request_for(limit: f64) -> PlanRequest {
    PlanRequest::default().target(&blocking_target(limit))
}

fn servers(count: u32, lines: u32) -> String {
    format!("servers.fax = {{ count = {count}, lines = {lines} }}")
}
