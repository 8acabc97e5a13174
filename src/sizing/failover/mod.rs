//! Fails each part in turn, ranks the failures, and proposes changes.

mod decision;
mod request;
mod study;
#[cfg(test)]
mod tests;

pub(crate) use self::request::CaseOptions;
pub use self::request::FailoverRequest;
pub(crate) use self::study::FailureStudy;
use crate::analysis::Analysis;
use crate::analysis::error::AnalysisError;
use crate::record::file_changes::FileChanges;
use crate::record::sizing::TargetVerdict;
use crate::scenario::Scenario;
use crate::simulation::RunStopped;
use crate::sizing::impacts::year;
use crate::sizing::report::json::failover;
use crate::sizing::results::decision::Decision;
use crate::sizing::results::failover::FailoverFindings;
use crate::sizing::results::failover_comparison::FailoverComparison;

/// The result of [`Analysis::failover`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Failover {
    /// One for each file.
    pub(crate) by_file: Vec<FailoverFindings>,
    /// The site of each file, without a failure.
    pub(crate) baselines: Vec<Scenario>,
    /// The differences of the other files from the first.
    changes: Vec<FileChanges>,
    pub(crate) decision: Option<Decision>,
    /// The path of the last file, for the commands that repeat a failure.
    pub(crate) file: String,
}

impl Failover {
    /// Returns whether the targets hold in every failure, or `None` if they cover no traffic of the
    /// outage.
    pub fn verdict(&self) -> Option<TargetVerdict> {
        self.findings().verdict()
    }

    /// Returns the name and the verdict of each failure that was tried, the most harmful first. One stands
    /// for all identical parts.
    pub fn failures(&self) -> Vec<(String, Option<TargetVerdict>)> {
        self.findings()
            .main()
            .failures
            .iter()
            .map(|failure| (failure.name(), failure.impact.verdict()))
            .collect()
    }

    /// Returns the [proposed](FailoverRequest::propose) changes as further values of `--set`, and the
    /// verdict with them. The best permitted design may still miss a target, or assume that a part
    /// is redundant.
    pub fn proposal(&self) -> Option<(&[String], TargetVerdict)> {
        let proposal = &self.decision.as_ref()?.proposal;
        Some((&proposal.design.set, proposal.outcome.as_ref()?.verdict()?))
    }

    /// Returns what `faxsim failover --json` prints, with the harm of each failure and any warnings.
    pub fn to_json(&self) -> String {
        self.render_json()
    }

    pub(crate) fn render_json(&self) -> String {
        let comparison = self.comparison();
        failover::render(self.findings(), self.decision.as_ref(), comparison.as_ref(), &self.file)
    }

    /// Returns those of the last file.
    pub(crate) fn findings(&self) -> &FailoverFindings {
        &self.by_file[self.by_file.len() - 1]
    }

    /// Compares the files or policies, if there are several.
    pub(crate) fn comparison(&self) -> Option<FailoverComparison<'_>> {
        FailoverComparison::of(&self.by_file, &self.changes)
    }
}

impl Analysis {
    /// Fails each part in turn, and compares the runs with the same traffic without the failure.
    pub fn failover(&self, request: &FailoverRequest) -> Result<Failover, AnalysisError> {
        let mut request = request.clone();
        request.options.set = self.site().overrides().to_vec();
        let studies = self.failure_studies(&request)?;
        let mut result = self.judge_failures(&request, &studies)?;
        self.add_proposal(&request, &studies, &mut result)?;
        self.check_finished(&result).map(|()| result)
    }

    /// Fails if the search for the design of `result` was cancelled.
    pub(crate) fn check_finished(&self, result: &Failover) -> Result<(), AnalysisError> {
        let is_confirmed =
            result.decision.as_ref().is_none_or(|decision| decision.proposal.outcome.is_some());
        if is_confirmed && self.store.monitor.should_continue() {
            return Ok(());
        }
        Err(self.store.with_resume_hint(RunStopped::Cancelled.into(), "", "the runs"))
    }

    pub(crate) fn judge_failures(
        &self,
        request: &FailoverRequest,
        studies: &[FailureStudy<'_>],
    ) -> Result<Failover, AnalysisError> {
        let mut by_file =
            studies.iter().map(|study| study.findings(request)).collect::<Result<Vec<_>, _>>()?;
        let last = studies.len() - 1;
        if let [findings] = &mut by_file[..] {
            let scenario =
                Scenario { policy: findings.main().policy, ..self.site().scenario.clone() };
            findings.year = year::analyse(&scenario, &mut &self.store)?;
            decision::drop_remedies_that_harm_voice(self.site(), findings, &self.store)?;
            if findings.policies.len() == 1 {
                findings.batch_advice = request.batch_advice(self.site(), findings, &self.store)?;
            }
        }
        let set = Vec::from_iter(
            request.options.policies.first().map(|policy| format!("policy={policy}")),
        );
        Ok(Failover {
            by_file,
            baselines: studies.iter().map(|study| study.design.baseline().into_owned()).collect(),
            changes: self.files[1..]
                .iter()
                .map(|file| file.changes_from(&self.files[0], &set))
                .collect(),
            decision: None,
            file: self.files[last].loaded.file().name.to_owned(),
        })
    }

    /// Searches for a design, if `request` names a file for one. `result` has the failures of `studies`.
    pub(crate) fn add_proposal(
        &self,
        request: &FailoverRequest,
        studies: &[FailureStudy<'_>],
        result: &mut Failover,
    ) -> Result<(), AnalysisError> {
        if let ([study], Some(file)) = (studies, &request.proposed_file) {
            self.store.monitor.set_searching(true);
            let decision =
                request.decide(study, (self.site(), result.findings()), file, &self.store);
            self.store.monitor.set_searching(false);
            result.decision = Some(decision?);
        }
        self.store.note_saved_runs();
        Ok(())
    }
}
