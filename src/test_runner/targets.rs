//! Checks the `targets` of a file.

use super::cases::TestSuite;
use super::evaluate::{CaseResult, run_arguments};
use super::{Host, TestError};
use crate::analysis::error::AnalysisError;
use crate::record::verdict::JudgedTarget;
use crate::report::format;

/// Keeps the results of the latest file, because its targets share their runs.
#[derive(Default)]
pub(super) struct TargetChecker {
    suite_index: Option<usize>,
    results: Vec<JudgedTarget>,
}

impl TargetChecker {
    /// Checks the target at `index` of a suite, which has this `suite_index`.
    pub(super) fn check(
        &mut self,
        host: &dyn Host,
        suite: &TestSuite,
        suite_index: usize,
        index: usize,
    ) -> Result<CaseResult, TestError> {
        let loaded = suite.loaded.as_ref().expect("only loaded scenarios have targets");
        if self.suite_index != Some(suite_index) {
            self.results = match host.judge_targets(loaded) {
                Err(AnalysisError::InvalidRequest(message)) => {
                    return Ok(CaseResult::invalid_file(message));
                }
                results => results.map_err(TestError::Targets)?,
            };
            self.suite_index = Some(suite_index);
        }
        let JudgedTarget { verdict, seen } = &self.results[index];
        let report = format!(
            "expected  {}\nseen      {seen}\nexplain   {} {}\n",
            loaded.scenario.targets()[index],
            format::command("plan"),
            run_arguments(&suite.file, None, &suite.options(None))
        );
        Ok(CaseResult::new(*verdict, seen.clone(), report))
    }
}
