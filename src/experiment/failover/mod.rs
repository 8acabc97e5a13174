//! Contingency analysis (N-1): fails each part in turn, compares the runs with those of the same
//! traffic without the failure, and simulates remedies for the worst failures. The caller supplies
//! the runs.
//!
//! - `outage` chooses when parts fail, `failures` which, and `remedies` what to change.
//! - `design` numbers the resulting scenarios, called cases.
//! - `measurement` runs a case and summarises its runs.

mod design;
mod failures;
mod measurement;
mod outage;
mod remedies;

use std::collections::BTreeMap;

use self::design::{Cases, PolicyCases, RemedyCases};
pub(crate) use self::design::{FailoverDesign, FailoverRequest};
pub(crate) use self::measurement::RunValues;
use super::sampling::SequentialTest;
use crate::ordering::StableSort as _;
use crate::record::capacity::TargetResult;
use crate::record::failover::{
    FailoverFindings, FailureFinding, Impact, PolicyFindings, RemedyFinding,
};
use crate::record::sizing::TargetVerdict;
use crate::scenario::Part;
use crate::scenario::Scenario;
use crate::simulation::ServiceModel;

/// The number of runs of each case, unless the user chooses it.
pub(crate) const DEFAULT_REPLICATIONS: u32 = 20;
/// The limit on the runs of a case whose inconclusive target keeps the overall verdict open.
const MAX_REPLICATIONS: u32 = 200;
/// The number of failures for which remedies are simulated.
const REMEDIED_FAILURES: usize = 3;

const NO_REROUTING: &str = "faxsim does not reroute around a failed bridge or LAN, so redundant \
    bridges give no protection here. With spanning tree or dynamic routing, real ones do.";

/// Returns the values of runs, each given as a case and a replication number, in the same order.
/// The text says what they are for.
pub(crate) type RunSource<'s, E> =
    &'s mut dyn FnMut(&str, &[(usize, u32)]) -> Result<Vec<RunValues>, E>;

/// Returns the runs that every analysis needs, whatever their results.
pub(crate) fn failure_runs(design: &FailoverDesign<'_>, replications: u32) -> Vec<(usize, u32)> {
    let of_replication = |number| (0..design.failure_case_count).map(move |case| (case, number));
    (1..=replications).flat_map(of_replication).collect()
}

/// Runs the analysis. Without `replications`, each case gets [`DEFAULT_REPLICATIONS`] runs, and
/// more if the overall verdict depends on them.
pub(crate) fn analyse<E>(
    design: &FailoverDesign<'_>,
    replications: Option<u32>,
    source: RunSource<'_, E>,
) -> Result<FailoverFindings, E> {
    let count = replications.unwrap_or(DEFAULT_REPLICATIONS);
    let (runs, settled) = (BTreeMap::new(), BTreeMap::new());
    let mut analysis = Analysis { design, replications: count, source, runs, settled };
    analysis.fetch("failures", &failure_runs(design, count))?;
    let scenario = design.baseline();
    let mut findings = FailoverFindings {
        outages: design.measurements.iter().map(|it| it.outage).collect(),
        measured: scenario.measured_window(),
        start: scenario.start.since_monday(),
        late_after: scenario.late_after,
        has_chosen_parts: design.has_chosen_parts,
        replications: count,
        runs: 0,
        policies: analysis.findings_by_policy(),
        caveats: scenario.caveats(),
        year: None,
    };
    findings.caveats.extend(scenario.has_redundant_bridges().then(|| NO_REROUTING.to_owned()));
    let baselines = design.policies.iter().filter_map(|it| design.scenario(it.baseline[0]));
    findings.caveats.extend(baselines.filter_map(Scenario::availability_warning));
    if replications.is_none() && findings.verdict() == Some(TargetVerdict::Undecided) {
        analysis.settle_targets()?;
        findings.policies = analysis.findings_by_policy();
    }
    analysis.add_remedies(&mut findings.policies[0].failures)?;
    for policy in &mut findings.policies {
        policy.failures.stable_sort_by(|a, b| b.impact.compare(&a.impact));
    }
    findings.runs = analysis.runs.values().map(Vec::len).sum();
    Ok(findings)
}

/// An analysis in progress. Until it ends, findings are in the order of [`PolicyCases::failures`].
struct Analysis<'a, 's, E> {
    design: &'a FailoverDesign<'a>,
    replications: u32,
    source: RunSource<'s, E>,
    /// The runs of each case so far, by replication.
    runs: BTreeMap<usize, Vec<RunValues>>,
    /// The targets of the cases that got further runs.
    settled: BTreeMap<usize, Vec<TargetResult>>,
}

impl<E> Analysis<'_, '_, E> {
    /// Obtains those of the `wanted` runs that are missing. Each case's must be in order.
    fn fetch(&mut self, purpose: &str, wanted: &[(usize, u32)]) -> Result<(), E> {
        let is_missing = |(case, number): &(usize, u32)| {
            self.runs.get(case).is_none_or(|runs| runs.len() < *number as usize)
        };
        let missing: Vec<_> = wanted.iter().copied().filter(is_missing).collect();
        for (&(case, _), run) in missing.iter().zip((self.source)(purpose, &missing)?) {
            self.runs.entry(case).or_default().push(run[self.design.columns(case)].to_vec());
        }
        Ok(())
    }

    fn impact_of_case(&self, case: usize, baseline: Option<usize>) -> Impact {
        let runs = |case: usize| &self.runs[&case][..self.replications as usize];
        let mut impact = self.design.measurement(case).summarise(runs(case), baseline.map(runs));
        if let Some(targets) = self.settled.get(&case) {
            impact.targets.clone_from(targets);
        }
        if impact.service_stop > 0.0 && !impact.stops_service() {
            let scenario = self.design.scenario(case).expect("only valid cases are run");
            let age = impact.outage.length();
            let down: Vec<_> = scenario.faults.iter().map(|fault| (fault.part, age)).collect();
            let model = ServiceModel::new(scenario);
            impact.cut_off_at_end = model.cut_off(model.served_after(&down, &[]));
        }
        impact
    }

    /// Returns the case with the worst of the outage times, and its impact. Each target has its
    /// worst result at any of the times.
    fn worst_impact(&self, cases: &Cases, baseline: Option<&Cases>) -> (usize, Impact) {
        let impacts = cases.iter().enumerate().map(|(time, &case)| {
            (case, self.impact_of_case(case, baseline.map(|baseline| baseline[time])))
        });
        let worse_of = |a: (usize, Impact), b: (usize, Impact)| {
            let (mut worse, milder) = if b.1.compare(&a.1).is_gt() { (b, a) } else { (a, b) };
            worse.1.include_targets(milder.1);
            worse
        };
        impacts.reduce(worse_of).expect("there is an outage time")
    }

    fn findings_by_policy(&self) -> Vec<PolicyFindings> {
        self.design.policies.iter().map(|cases| self.policy_findings(cases)).collect()
    }

    fn policy_findings(&self, cases: &PolicyCases) -> PolicyFindings {
        let finding = |(index, failed): &(usize, Cases)| {
            let failure = &self.design.failures[*index];
            let (case, impact) = self.worst_impact(failed, Some(&cases.baseline));
            FailureFinding {
                parts: failure.names.clone(),
                kind: failure.kind,
                loses_data: failure.parts.iter().any(|part| matches!(part, Part::Storage(_))),
                identical: failure.identical.clone(),
                impact,
                replay: self.design.options(case).to_vec(),
                remedies: None,
            }
        };
        PolicyFindings {
            policy: cases.policy,
            baseline: self.worst_impact(&cases.baseline, None).1,
            failures: cases.failures.iter().map(finding).collect(),
        }
    }

    /// Adds runs to the cases with an inconclusive target, until one misses a target.
    fn settle_targets(&mut self) -> Result<(), E> {
        let design = self.design;
        let cases = design.policies.iter().flat_map(|policy| {
            policy.failures.iter().flat_map(|(_, cases)| cases).chain(&policy.baseline)
        });
        for &case in cases {
            if self.impact_of_case(case, None).verdict() != Some(TargetVerdict::Undecided) {
                continue;
            }
            let measurement = design.measurement(case);
            let search = measurement.search(MAX_REPLICATIONS);
            let mut test = SequentialTest::new(&measurement.criteria, 1);
            let mut sampler = |requested: &[(usize, u32)]| {
                let wanted: Vec<_> = requested.iter().map(|it| (case, it.1)).collect();
                self.fetch("inconclusive targets", &wanted)?;
                Ok(wanted.iter().map(|it| self.runs[&case][it.1 as usize - 1].clone()).collect())
            };
            test.extend(&[0], DEFAULT_REPLICATIONS, &mut sampler)?;
            let verdict = test.decide(&search, &mut sampler)?;
            self.settled.insert(case, measurement.target_results(&test, &search));
            if verdict == TargetVerdict::No {
                break;
            }
        }
        Ok(())
    }

    /// Simulates the remedies for the worst of the first policy's `failures`, or for all if the
    /// user chose them.
    fn add_remedies(&mut self, failures: &mut [FailureFinding]) -> Result<(), E> {
        let design = self.design;
        let needs_remedy = |index: &usize| {
            let impact = &failures[*index].impact;
            design.has_chosen_parts
                || impact.is_harmful()
                || impact.verdict() == Some(TargetVerdict::No)
        };
        let mut worst: Vec<_> = (0..failures.len()).filter(needs_remedy).collect();
        worst.stable_sort_by(|&a, &b| failures[b].impact.compare(&failures[a].impact));
        if !design.has_chosen_parts {
            // Pairs would crowd out the single failures, which are far more likely.
            let (pairs, singles): (Vec<_>, Vec<_>) =
                worst.iter().partition(|&&index| failures[index].is_pair());
            let first = |indices: Vec<usize>| indices.into_iter().take(REMEDIED_FAILURES);
            worst = first(singles).chain(first(pairs)).collect();
        }
        let remedies_for = |index: usize| {
            let proposed = design.remedies[design.policies[0].failures[index].0].iter();
            let proposed = proposed.filter(|it| it.remedy.is_simulated);
            proposed.filter(|it| it.cases().all(|case| design.scenario(case).is_some()))
        };
        let all_remedies = worst.iter().flat_map(|&index| remedies_for(index));
        let mut cases: Vec<_> = all_remedies.flat_map(RemedyCases::cases).collect();
        cases.sort_unstable();
        cases.dedup();
        let of_replication = |number| cases.iter().map(move |&case| (case, number));
        let wanted: Vec<_> = (1..=self.replications).flat_map(of_replication).collect();
        self.fetch("remedies", &wanted)?;
        for index in worst {
            let finding = |RemedyCases { remedy, baseline, failed }: &RemedyCases| RemedyFinding {
                description: remedy.description.clone(),
                set: remedy.set.clone(),
                impact: self.worst_impact(failed, Some(baseline)).1,
                missed_without_failure: self.impact_of_case(baseline[0], None).faxes.missed,
            };
            let mut remedies: Vec<_> = remedies_for(index).map(finding).collect();
            // A remedy that makes ordinary days worse must not rank first.
            let missed =
                |it: &RemedyFinding| it.impact.faxes.missed.value + it.missed_without_failure.value;
            remedies.stable_sort_by(|a, b| {
                missed(a).total_cmp(&missed(b)).then(a.impact.compare(&b.impact))
            });
            failures[index].remedies = Some(remedies);
        }
        Ok(())
    }
}
