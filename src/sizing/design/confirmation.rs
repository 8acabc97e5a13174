//! Judges a candidate with the runs that `faxsim failover` would make of the proposed file, and so gives
//! that command's verdict.

use std::rc::Rc;

use super::SearchError;
use super::candidate::Candidate;
use super::runs::{CaseRuns, SearchRuns};
use crate::analysis::experiment::run_source::{KeyedRun as _, Measured, RunSource};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::scenario::content_hash::hash_of;
use crate::sizing::cases::WorkPeaks;
use crate::sizing::cases::evaluation::worst_time::PILOT_RUNS;
use crate::sizing::impacts::design::{FailoverDesign, FailureQuery};
use crate::sizing::impacts::{Analysis, DEFAULT_REPLICATIONS, KeyedCase, RunValues};
use crate::sizing::results::failover::{Impact, PolicyFindings};

pub(super) struct Confirmer<'a> {
    /// Has the options of the user's site, and no list of policies.
    request: FailureQuery<'a>,
    /// The user's number of runs.
    pub(super) replications: Option<u32>,
    /// The options and cases of the candidate that was confirmed last. They keep its baselines.
    last: Option<(Vec<String>, Rc<FailoverDesign<'a>>)>,
}

impl<'a> Confirmer<'a> {
    pub(super) const fn new(request: FailureQuery<'a>, replications: Option<u32>) -> Self {
        Self { request, replications, last: None }
    }

    /// Returns the impact of a `failure` that `candidate` must survive, or of none, at its worst time.
    pub(super) fn impact(
        &mut self,
        candidate: &Candidate,
        failure: Option<&str>,
        runs: &mut SearchRuns<'_>,
    ) -> Result<Impact, SearchError> {
        let design = self.design_of(candidate, runs)?;
        let mut source = ConfirmingRuns { design: &design, replications: self.replications, runs };
        let mut analysis = Analysis::new(&design, self.replications, &mut source);
        let policy = &design.policies[0];
        let position = failure.and_then(|name| design.find_failure(name));
        let sampled = position.map(|position| policy.lookalike_of(position).unwrap_or(position));
        let cases = sampled.map_or(&policy.baseline, |position| &policy.failures[position].1);
        let first_runs = analysis.first_runs(&[[cases, &policy.baseline]])?;
        analysis.execute("failures", &first_runs)?;
        Ok(match position {
            Some(position) => analysis.finding(policy, position, &[])?.impact,
            None => analysis.worst_impact(&policy.baseline, None)?.1,
        })
    }

    /// Returns the findings for all failures that `candidate` must survive.
    pub(super) fn findings(
        &mut self,
        candidate: &Candidate,
        runs: &mut SearchRuns<'_>,
    ) -> Result<PolicyFindings, SearchError> {
        let design = self.design_of(candidate, runs)?;
        let mut source = ConfirmingRuns { design: &design, replications: self.replications, runs };
        let mut analysis = Analysis::new(&design, self.replications, &mut source);
        let mut findings = analysis.policy_findings(&design.policies[0])?;
        findings.failures.retain(|failure| candidate.structure.failure(&failure.name()).is_some());
        findings.failures.stable_sort_by(|a, b| b.impact.compare_failures(&a.impact));
        Ok(findings)
    }

    /// Returns the cases of `candidate`. A larger site can finish a batch sooner, and so has its own times.
    pub(super) fn design_of(
        &mut self,
        candidate: &Candidate,
        runs: &mut SearchRuns<'_>,
    ) -> Result<Rc<FailoverDesign<'a>>, SearchError> {
        let set = [self.request.set.clone(), candidate.options()].concat();
        if let Some((_, design)) = self.last.as_ref().filter(|(options, _)| *options == set) {
            return Ok(Rc::clone(design));
        }
        let loaded = self.request.source.load(set.clone())?;
        let mut request = FailureQuery { set, work_peaks: Vec::new(), ..self.request.clone() };
        if let Some(peaks) = WorkPeaks::of(&loaded.scenario).filter(|_| request.at.is_none()) {
            let case = CaseRuns {
                key: peaks.case_key(),
                scenario: peaks.scenario().into_owned(),
                #[cfg(test)]
                outline: super::tests::RunOutline::default(),
                simulate: Box::new(|_, _, should_continue| peaks.simulate(should_continue)),
            };
            request.work_peaks = WorkPeaks::times(&runs.fetch(&case.list(1..2))?[0].value);
        }
        let design = Rc::new(FailoverDesign::new(&request, &loaded.scenario)?);
        self.last = Some((request.set, Rc::clone(&design)));
        Ok(design)
    }
}

/// Supplies an analysis from the source of the search.
struct ConfirmingRuns<'c, 'a, 's> {
    design: &'c FailoverDesign<'a>,
    replications: Option<u32>,
    runs: &'c mut SearchRuns<'s>,
}

/// Returns the runs of the case with this `number`. The first `complete_runs` keep all their values.
fn case_runs<'d>(
    design: &'d FailoverDesign<'d>,
    number: usize,
    complete_runs: u32,
) -> CaseRuns<'d> {
    let KeyedCase { key, scenario } = KeyedCase::new(design, number);
    let (case, _) = design.case_of(number);
    let target_columns = design.columns(case).start + design.criteria(case).probes.len();
    CaseRuns {
        key: hash_of(&[&key, &complete_runs]),
        scenario: scenario.into_owned(),
        #[cfg(test)]
        outline: super::tests::RunOutline { columns: design.column_metrics(), first_seed: 0 },
        simulate: Box::new(move |_, replication, should_continue| {
            let mut values = design.run((number, replication), should_continue)?;
            if replication > complete_runs.max(PILOT_RUNS) {
                // Further runs serve only the targets, and a small site has many thousands.
                values.truncate(target_columns);
            }
            Ok(values)
        }),
    }
}

impl RunSource<(usize, u32), RunValues, SearchError> for ConfirmingRuns<'_, '_, '_> {
    fn fetch(
        &mut self,
        _: &str,
        runs: &[(usize, u32)],
    ) -> Result<Vec<Measured<RunValues>>, SearchError> {
        let complete_runs = self.replications.unwrap_or(DEFAULT_REPLICATIONS);
        let mut cases = CompactMap::new();
        for &(number, _) in runs {
            cases.entry(number).or_insert_with(|| case_runs(self.design, number, complete_runs));
        }
        let mut batch = Vec::new();
        for (number, replication) in runs {
            batch.extend(cases[number].list(std::iter::once(*replication)));
        }
        self.runs.fetch(&batch)
    }

    fn prepare(&mut self, purpose: &str, runs: &[(usize, u32)]) -> Result<(), SearchError> {
        // The runs of a single case are about to be fetched as one batch anyway.
        if runs.iter().all(|(number, _)| *number == runs[0].0) {
            return Ok(());
        }
        let mut runs = runs.to_vec();
        runs.stable_sort_by_key(|&run| self.design.execution_rank(run));
        self.fetch(purpose, &runs).map(drop)
    }
}
