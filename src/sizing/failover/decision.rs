//! Runs the analyses that follow the ranking: the advice on batches, and the search for a design.

use super::request::{CaseOptions, FailoverRequest};
use super::study::FailureStudy;
use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::experiment::outage::Outage;
use crate::analysis::store::RunStore;
use crate::record::sizing::TargetVerdict;
use crate::scenario::LoadedScenario;
use crate::sizing::capacity::Situation;
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::cases::{RelaxedBatches, Requirements};
use crate::sizing::design::{SearchError, SearchRun, VoiceGuard, propose};
use crate::sizing::report::failover::describe_unreachable;
use crate::sizing::results::batch_advice::BatchAdvice;
use crate::sizing::results::capacity::SituationKind;
use crate::sizing::results::decision::Decision;
use crate::sizing::results::failover::FailoverFindings;
use crate::sizing::results::proposal::{Miss, Proposal};

impl FailoverRequest {
    /// Searches for a design, which is meant for `file`. If the search is cancelled, it is the best
    /// so far.
    pub(super) fn decide(
        &self,
        FailureStudy { query, design, .. }: &FailureStudy<'_>,
        (site, findings): (&LoadedScenario, &FailoverFindings),
        file: &str,
        store: &RunStore,
    ) -> Result<Decision, AnalysisError> {
        let mut failure = None;
        let mut source = |stage: &str, runs: &[SearchRun<'_>]| {
            store.results(stage, runs).map_err(|error| {
                failure = Some(error);
                SearchError::Stopped
            })
        };
        let report = |misses: &[Miss]| {
            store.monitor.note(&describe_unreachable(misses, findings.main(), site));
        };
        let proposal =
            propose((query, design), self.replications, findings.main(), &mut source, &report)
                .map_err(invalid)?;
        match failure {
            None | Some(AnalysisError::Cancelled(_)) => {}
            Some(error) => return Err(error),
        }
        Ok(Decision {
            options: self.confirming_options(&proposal),
            proposal,
            file: file.to_owned(),
        })
    }

    /// Returns the advice, if the site without a failure misses its targets only for lack of a deadline.
    pub(super) fn batch_advice(
        &self,
        site: &LoadedScenario,
        findings: &FailoverFindings,
        mut store: &RunStore,
    ) -> Result<Option<BatchAdvice>, AnalysisError> {
        if findings.main().baseline.verdict() != Some(TargetVerdict::No) {
            return Ok(None);
        }
        let site = without_incidents(site, findings)?;
        let Some(relaxed) = RelaxedBatches::of(&site, &self.options.targets)? else {
            return Ok(None);
        };
        let targets = Requirements { targets: &relaxed.targets, ..Requirements::default() }
            .targets(&relaxed.site)?;
        let situation =
            Situation::new(SituationKind::Baseline, relaxed.site.scenario, &targets, None)?;
        let verdict =
            situation.verdict(RunLimit::new(self.replications, &site.scenario), &mut store)?;
        Ok((verdict == TargetVerdict::Yes).then_some(relaxed.advice))
    }

    /// Returns the options of this command that the proposed file does not hold.
    fn confirming_options(&self, proposal: &Proposal) -> Option<Vec<String>> {
        let mut options = CaseOptions {
            set: Vec::new(),
            policies: Vec::new(),
            pairs: false,
            ..self.options.clone()
        };
        options.parts.retain(|part| !proposal.assumed_redundant().contains(part));
        (options.parts.is_empty() == self.options.parts.is_empty())
            .then(|| self.option_words(&options).collect())
    }
}

/// Drops the remedies of `findings` that would take the channels of the voice calls of `site`.
pub(super) fn drop_remedies_that_harm_voice(
    site: &LoadedScenario,
    findings: &mut FailoverFindings,
    mut store: &RunStore,
) -> Result<(), AnalysisError> {
    let policy = format!("policy={}", findings.main().policy);
    let site = site.with_overrides(&[policy])?;
    let Some(guard) = VoiceGuard::of(&site) else { return Ok(()) };
    for failure in &mut findings.policies[0].failures {
        let Some(remedies) = &mut failure.remedies else { continue };
        for remedy in std::mem::take(remedies) {
            let changed = site.with_overrides(&remedy.set)?;
            if guard.harm(&changed.scenario, &mut store)?.is_none() {
                remedies.push(remedy);
            }
        }
    }
    Ok(())
}

/// Returns the site under the first policy, without the scenario's own faults, drains and disturbances.
fn without_incidents(
    site: &LoadedScenario,
    findings: &FailoverFindings,
) -> Result<LoadedScenario, AnalysisError> {
    let mut set = Outage::of_nothing(findings.measured).replacing_options(&site.scenario);
    set.push(format!("policy={}", findings.main().policy));
    Ok(site.with_overrides(&set)?)
}
