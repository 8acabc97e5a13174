//! Finds the cases that are to become binding: those that the user's site misses, and then those that a
//! design misses although it passes the binding ones.

use super::acceptance::is_met;
use super::binding::{Case, Trial};
use super::candidate::Candidate;
use super::screening::Effort;
use super::{Search, SearchError};
use crate::base::ordering::StableSort as _;
use crate::sizing::cases::evaluation::worst_time::TimeChoice;
use crate::sizing::results::capacity::{TargetResult, keep_worse_results};
use crate::sizing::results::failover::Impact;

/// The number of times that confirmation may contradict the screening.
const MAX_CONTRADICTIONS: usize = 6;

impl Search<'_, '_> {
    /// Returns the site without a failure, and each failure that it misses at its worst time.
    pub(super) fn missed_by_site(&self) -> Vec<Case> {
        let mut missed = vec![Case::NO_FAILURE];
        let mut add = |failure: Option<String>, impact: &Impact| {
            if let Some(result) = impact.worst_target().filter(|result| !is_met(result)) {
                missed.extend(self.screened_case(failure, impact, result));
            }
        };
        add(None, &self.findings.baseline);
        for failure in &self.findings.failures {
            for name in failure.all_names() {
                add(Some(name), &failure.impact);
            }
        }
        self.sort_by_original_slack(&mut missed);
        missed
    }

    /// Puts first the cases that the unchanged site misses by most, after the site without a failure if that
    /// misses too.
    pub(super) fn sort_by_original_slack(&self, cases: &mut [Case]) {
        let slack_in = |case: &Case| {
            let worst =
                self.original_impact(case.failure.as_deref()).and_then(Impact::worst_target);
            let slack = worst.map_or(0.0, |result| result.slack);
            if case.failure.is_none() && slack < 0.0 { f64::MIN } else { slack }
        };
        cases.stable_sort_by(|a, b| slack_in(a).total_cmp(&slack_in(b)));
    }

    /// Returns the case in which `failure` has this `result` of its `impact`, if screening has that time.
    fn screened_case(
        &self,
        failure: Option<String>,
        impact: &Impact,
        result: &TargetResult,
    ) -> Option<Case> {
        let at_time = impact.by_time.iter().find(|other| other.targets.contains(result));
        let time = self.screener.time_of(at_time.unwrap_or(impact).outage)?;
        let has_targets = failure.is_some() || self.screener.normal_times().contains(&time);
        has_targets.then_some(Case { failure, trial: Trial::Screening(time) })
    }

    /// Returns cases that `design` misses, apart from the binding ones. It stems from one that has been
    /// `screened` in all cases, and is screened again if it does with less equipment.
    pub(super) fn missed_by(
        &mut self,
        design: &Candidate,
        screened: &Candidate,
    ) -> Result<Vec<Case>, SearchError> {
        if design.cost(&self.prices) < screened.cost(&self.prices) {
            let missed = self.missed_in_screening(design)?;
            if !missed.is_empty() {
                return Ok(missed);
            }
        }
        self.runs.stage = "confirming the design";
        Ok(Vec::from_iter(self.missed_in_confirmation(design)?))
    }

    /// Screens each kind of failure at the times that its pilots choose. That finds most misses with a fraction
    /// of the runs that confirmation takes.
    pub(super) fn missed_in_screening(
        &mut self,
        design: &Candidate,
    ) -> Result<Vec<Case>, SearchError> {
        self.runs.stage = "trying every failure";
        let binding = self.binding.of(&design.structure);
        let cases_by_failure = self.all_cases(design)?;
        self.screener.prepare(design, &cases_by_failure.concat(), Effort::Pilot, &mut self.runs)?;
        let mut missed = Vec::new();
        for cases in cases_by_failure.iter().filter(|cases| !cases.is_empty()) {
            let mut pilots = Vec::new();
            for case in cases {
                pilots.push(self.screener.pilot(design, case, &mut self.runs)?);
            }
            let choice = TimeChoice::new(&pilots);
            let mut judged = Vec::new();
            let mut worst_results = Vec::new();
            while let Some(index) = choice.next(&judged, &worst_results) {
                let case = &cases[index];
                let results = self.screen(design, case, Effort::Verdict)?.results;
                if !binding.contains(case) && !self.unmet(design, case)?.is_empty() {
                    missed.push(case.clone());
                }
                keep_worse_results(&mut worst_results, results);
                judged.push(index);
            }
            for (case, pilot) in cases.iter().zip(&pilots) {
                for &target in &pilot.targets_beside_batch {
                    if !missed.contains(case) {
                        missed.extend(self.missed_in_quiet_hours(design, case, target)?);
                    }
                }
            }
        }
        Ok(missed)
    }

    /// Returns the cases of the site without a failure, and of each kind of failure, at all times of `design`.
    fn all_cases(&mut self, design: &Candidate) -> Result<Vec<Vec<Case>>, SearchError> {
        let analysis = self.confirmer.design_of(design, &mut self.runs)?;
        let scenario = analysis.baseline();
        // Screening keeps the length of the user's site.
        let end = design.structure.loaded.scenario.measured_window().until;
        let mut times = Vec::new();
        for measurement in &analysis.measurements {
            if measurement.outage.until <= end {
                times.push(self.screener.add_time(&scenario, measurement));
            }
        }
        let cases_at = |failure: Option<&String>, times: &[usize]| -> Vec<Case> {
            let trials = times.iter().map(|&time| Trial::Screening(time));
            trials.map(|trial| Case { failure: failure.cloned(), trial }).collect()
        };
        let mut cases = vec![cases_at(None, &self.screener.normal_times())];
        for alike in &design.structure.failures {
            cases.push(cases_at(Some(&alike[0].names[0]), &times));
        }
        Ok(cases)
    }

    /// Returns the first case in which confirmation rejects `design`. The failures that have rejected a
    /// candidate come first, so that a rejection wastes few runs.
    fn missed_in_confirmation(&mut self, design: &Candidate) -> Result<Option<Case>, SearchError> {
        let structure = &design.structure;
        let binding = self.binding.of(structure);
        let mut failures: Vec<_> = binding.iter().map(|case| case.failure.clone()).collect();
        for failure in structure.failures.iter().flatten() {
            failures.push(Some(failure.names[0].clone()));
        }
        for (index, failure) in failures.iter().enumerate() {
            if failures[..index].contains(failure) {
                continue;
            }
            let impact = self.confirmer.impact(design, failure.as_deref(), &mut self.runs)?;
            for (target, result) in self.unconfirmed(&impact) {
                let screened = self.screened_case(failure.clone(), &impact, &result);
                let screened = screened.and_then(|case| case.in_structure(structure));
                let case = self.case_to_bind(design, failure.as_ref(), screened, target)?;
                if let Some(case) = case.filter(|case| !binding.contains(case)) {
                    return Ok(Some(case));
                }
            }
        }
        Ok(None)
    }

    /// Returns the case that will keep other designs from missing `target` as `design` has in confirmation.
    /// That is the `screened` one, unless screening has overlooked the miss.
    fn case_to_bind(
        &mut self,
        design: &Candidate,
        failure: Option<&String>,
        screened: Option<Case>,
        target: usize,
    ) -> Result<Option<Case>, SearchError> {
        if let Some(case) = screened {
            let results = self.screen(design, &case, Effort::Verdict)?.results;
            let is_new = !self.binding.of(&design.structure).contains(&case);
            let ample = Candidate::new(&design.structure, self.ample_size);
            if is_new && !is_met(&results[target]) || self.misses(&ample, &case, target)? {
                return Ok(Some(case));
            }
        }
        let confirmed = Case { failure: failure.cloned(), trial: Trial::Confirmation };
        Ok((self.binding.confirmation_count() < MAX_CONTRADICTIONS).then_some(confirmed))
    }

    /// Returns `case` with the quiet hours of `target` counted in full, if `design` misses that and it is not yet
    /// binding.
    fn missed_in_quiet_hours(
        &mut self,
        design: &Candidate,
        case: &Case,
        target: usize,
    ) -> Result<Option<Case>, SearchError> {
        let Some(time) = case.trial.time() else { return Ok(None) };
        let trial = Trial::QuietScreening { time, target };
        let quiet = Case { failure: case.failure.clone(), trial };
        let is_new = !self.binding.of(&design.structure).contains(&quiet);
        Ok((is_new && self.misses(design, &quiet, target)?).then_some(quiet))
    }

    fn misses(
        &mut self,
        design: &Candidate,
        case: &Case,
        target: usize,
    ) -> Result<bool, SearchError> {
        Ok(self.unmet(design, case)?.iter().any(|(other, _)| *other == target))
    }
}
