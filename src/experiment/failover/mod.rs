//! Contingency analysis (N-1): fails each part in turn, compares the runs with those of the same
//! traffic without the failure, and simulates remedies for the worst failures. The caller supplies
//! the runs.
//!
//! - `failures` chooses which parts fail, and `remedies` what to change.
//! - `design` numbers the resulting scenarios, called cases.
//! - `splicing` runs a case, with the help of the `baselines`, and `harm` observes the run.
//! - `measurement` summarises the runs of a case.
//! - `joint` combines remedies until the targets hold in every failure.

mod baselines;
mod design;
mod failures;
mod harm;
mod joint;
mod measurement;
mod remedies;
mod sizes;
mod splicing;

use std::collections::BTreeMap;

use self::design::{Cases, PolicyCases, RemedyCases};
pub(crate) use self::design::{FailoverDesign, FailoverRequest};
pub(crate) use self::joint::find_changes;
pub(crate) use self::measurement::RunValues;
use super::cases::CaseRules;
use super::sampling::SequentialTest;
use crate::ordering::StableSort as _;
use crate::record::capacity::{TargetResult, incomplete_count_caveat};
use crate::record::events::Direction;
use crate::record::failover::{
    DOMAIN_KIND, FailoverFindings, FailureFinding, Impact, PolicyFindings, RemedyFinding,
    is_above_zero,
};
use crate::record::sizing::TargetVerdict;
use crate::scenario::Part;
use crate::simulation::ServiceModel;
use crate::units::Span;

/// The number of runs of each case, unless the user chooses it.
pub(crate) const DEFAULT_REPLICATIONS: u32 = 20;
/// The limit on the runs of a case whose inconclusive target keeps the overall verdict open.
const MAX_REPLICATIONS: u32 = 200;
/// The number of failures for which remedies are simulated.
const REMEDIED_FAILURES: usize = 3;
/// If a run ends sooner than this after the repair, faxes of the outage may still wait for ordinary
/// retries, even if the failure adds no unfinished ones.
const TIME_TO_FINISH: Span = Span::from_secs(3_600);

const NO_REROUTING: &str = "faxsim does not reroute around a failed bridge or LAN, so redundant \
    bridges give no protection here. With spanning tree or dynamic routing, real ones do.";

/// Executes and keeps runs, each given as a case and a replication number. The analysis reads them
/// case by case, so that its memory does not grow with their number.
pub(crate) trait RunSource {
    type Error;

    /// Executes those of `runs` that are missing. `purpose` says what they are for.
    fn execute(&mut self, purpose: &str, runs: &[(usize, u32)]) -> Result<(), Self::Error>;

    fn values(&mut self, run: (usize, u32)) -> Result<RunValues, Self::Error>;
}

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
    source: &mut dyn RunSource<Error = E>,
) -> Result<FailoverFindings, E> {
    let count = replications.unwrap_or(DEFAULT_REPLICATIONS);
    let mut analysis = Analysis::new(design, count, source);
    analysis.execute("failures", &failure_runs(design, count))?;
    let scenario = design.baseline();
    let mut findings = FailoverFindings {
        outages: design.measurements.iter().map(|it| it.outage).collect(),
        measured: scenario.measured_window(),
        start: scenario.start.since_monday(),
        late_after: scenario.late_after,
        has_chosen_parts: design.has_chosen_parts,
        replications: count,
        runs: 0,
        policies: analysis.findings_by_policy()?,
        caveats: scenario.caveats(),
        dead_trunk_note: None,
        year: None,
    };
    findings.caveats.extend(scenario.has_redundant_bridges().then(|| NO_REROUTING.to_owned()));
    let baselines = design.policies.iter().filter_map(|it| design.scenario(it.baseline[0]));
    findings.caveats.extend(baselines.filter_map(|it| it.availability_warning()));
    if replications.is_none() && findings.verdict() == Some(TargetVerdict::Undecided) {
        analysis.settle_targets()?;
        findings.policies = analysis.findings_by_policy()?;
    }
    let is_cut_short =
        findings.outages.iter().any(|&it| it.until + TIME_TO_FINISH > findings.measured.until);
    let impacts = findings.policies.iter().flat_map(PolicyFindings::impacts);
    let open = impacts.filter(|(failure, impact)| {
        is_cut_short || failure.is_some() && is_above_zero(&impact.faxes.unfinished)
    });
    let caveat = incomplete_count_caveat(open.flat_map(|(_, impact)| &impact.targets));
    findings.caveats.extend(caveat);
    if scenario.has_traffic(findings.measured, Some(Direction::Outgoing)) {
        let failures = design.policies[0].failures.iter().zip(&findings.policies[0].failures);
        let harmful = failures.filter(|(_, finding)| finding.impact.is_harmful());
        let parts =
            harmful.flat_map(|((index, _), _)| design.failures[*index].parts.iter().copied());
        findings.dead_trunk_note = scenario.dead_trunk_note(parts);
    }
    analysis.add_remedies(&mut findings.policies[0].failures)?;
    for policy in &mut findings.policies {
        policy.failures.stable_sort_by(|a, b| b.impact.compare(&a.impact));
    }
    findings.runs = analysis.run_counts.values().map(|&count| count as usize).sum();
    Ok(findings)
}

/// An analysis in progress. Until it ends, findings are in the order of [`PolicyCases::failures`].
struct Analysis<'a, 's, E> {
    design: &'a FailoverDesign<'a>,
    replications: u32,
    source: &'s mut dyn RunSource<Error = E>,
    /// The number of runs of each case so far.
    run_counts: BTreeMap<usize, u32>,
    /// The targets of the cases that got further runs.
    settled: BTreeMap<usize, Vec<TargetResult>>,
}

impl<'a, 's, E> Analysis<'a, 's, E> {
    fn new(
        design: &'a FailoverDesign<'a>,
        replications: u32,
        source: &'s mut dyn RunSource<Error = E>,
    ) -> Self {
        Self { design, replications, source, run_counts: BTreeMap::new(), settled: BTreeMap::new() }
    }

    /// Executes all replications of `cases`, which may have duplicates.
    fn execute_cases(&mut self, purpose: &str, cases: &[usize]) -> Result<(), E> {
        let mut cases = cases.to_vec();
        cases.sort_unstable();
        cases.dedup();
        let of_replication = |number| cases.iter().map(move |&case| (case, number));
        self.execute(purpose, &(1..=self.replications).flat_map(of_replication).collect::<Vec<_>>())
    }

    fn execute(&mut self, purpose: &str, runs: &[(usize, u32)]) -> Result<(), E> {
        for &(case, number) in runs {
            let count = self.run_counts.entry(case).or_default();
            *count = number.max(*count);
        }
        self.source.execute(purpose, runs)
    }

    fn values(&mut self, run @ (case, _): (usize, u32)) -> Result<RunValues, E> {
        Ok(self.source.values(run)?[self.design.columns(case)].to_vec())
    }

    fn runs_of(&mut self, case: usize) -> Result<Vec<RunValues>, E> {
        (1..=self.replications).map(|number| self.values((case, number))).collect()
    }

    fn impact_of_case(&mut self, case: usize, baseline: Option<usize>) -> Result<Impact, E> {
        let (runs, baseline) =
            (self.runs_of(case)?, baseline.map(|it| self.runs_of(it)).transpose()?);
        let mut impact = self.design.measurement(case).summarise(&runs, baseline.as_deref());
        if let Some(targets) = self.settled.get(&case) {
            impact.targets.clone_from(targets);
        }
        if impact.service_stop > 0.0 && !impact.stops_service() {
            let scenario = self.design.scenario(case).expect("only valid cases are run");
            let age = impact.outage.length();
            let down: Vec<_> = scenario.faults.iter().map(|fault| (fault.part, age)).collect();
            let model = ServiceModel::new(&scenario);
            impact.cut_off_at_end = model.cut_off(model.served_after(&down, &[]));
        }
        Ok(impact)
    }

    /// Returns the case with the worst of the outage times, and its impact. Each target has its
    /// worst result at any of the times.
    fn worst_impact(
        &mut self,
        cases: &Cases,
        baseline: Option<&Cases>,
    ) -> Result<(usize, Impact), E> {
        let mut impacts = Vec::new();
        for (time, &case) in cases.iter().enumerate() {
            impacts
                .push((case, self.impact_of_case(case, baseline.map(|baseline| baseline[time]))?));
        }
        let worse_of = |a: (usize, Impact), b: (usize, Impact)| {
            let (mut worse, milder) = if b.1.compare(&a.1).is_gt() { (b, a) } else { (a, b) };
            worse.1.include_targets(milder.1);
            worse
        };
        Ok(impacts.into_iter().reduce(worse_of).expect("there is an outage time"))
    }

    fn findings_by_policy(&mut self) -> Result<Vec<PolicyFindings>, E> {
        self.design.policies.iter().map(|cases| self.policy_findings(cases)).collect()
    }

    fn policy_findings(&mut self, cases: &PolicyCases) -> Result<PolicyFindings, E> {
        let (design, mut failures) = (self.design, Vec::new());
        for (index, failed) in &cases.failures {
            let failure = &design.failures[*index];
            let (case, impact) = self.worst_impact(failed, Some(&cases.baseline))?;
            let lacks_second_copy = impact.stops_service()
                && design
                    .scenario(case)
                    .is_some_and(|it| remedies::lacks_second_copy(&it, failure));
            failures.push(FailureFinding {
                parts: failure.names.clone(),
                kind: failure.kind,
                loses_data: failure.parts.iter().any(|part| matches!(part, Part::Storage(_))),
                lacks_second_copy,
                identical: failure.identical.clone(),
                impact,
                replay: design.options(case).to_vec(),
                remedies: None,
            });
        }
        let (_, baseline) = self.worst_impact(&cases.baseline, None)?;
        Ok(PolicyFindings { policy: cases.policy, baseline, failures })
    }

    /// Adds runs to the cases with an inconclusive target, until one misses a target.
    fn settle_targets(&mut self) -> Result<(), E> {
        let design = self.design;
        let cases = design.policies.iter().flat_map(|policy| {
            policy.failures.iter().flat_map(|(_, cases)| cases).chain(&policy.baseline)
        });
        for &case in cases {
            if self.settle_case(case)? == Some(TargetVerdict::No) {
                break;
            }
        }
        Ok(())
    }

    /// Adds runs to `case` if a target is inconclusive, and returns the new verdict.
    fn settle_case(&mut self, case: usize) -> Result<Option<TargetVerdict>, E> {
        if self.impact_of_case(case, None)?.verdict() != Some(TargetVerdict::Undecided) {
            return Ok(None);
        }
        let measurement = self.design.measurement(case);
        let search = measurement.search(MAX_REPLICATIONS);
        let mut test = SequentialTest::new(&measurement.criteria, 1);
        let mut sampler = |requested: &[(usize, u32)]| {
            let wanted: Vec<_> = requested.iter().map(|it| (case, it.1)).collect();
            self.execute("inconclusive targets", &wanted)?;
            wanted.into_iter().map(|run| self.values(run)).collect()
        };
        test.extend(&[0], DEFAULT_REPLICATIONS, &mut sampler)?;
        let verdict = test.decide(&search, &mut sampler)?;
        self.settled.insert(case, test.target_results(&search, &|_| None));
        Ok(Some(verdict))
    }

    /// Returns the indices of those of the first policy's `failures` that get remedies: the worst of
    /// each kind, or all if the user chose them.
    fn failures_to_remedy(&self, failures: &[FailureFinding]) -> Vec<usize> {
        let design = self.design;
        let needs_remedy = |index: &usize| {
            let impact = &failures[*index].impact;
            design.has_chosen_parts
                || impact.is_harmful()
                || impact.verdict() == Some(TargetVerdict::No)
        };
        let mut worst: Vec<_> = (0..failures.len()).filter(needs_remedy).collect();
        worst.stable_sort_by(|&a, &b| failures[b].impact.compare(&failures[a].impact));
        if design.has_chosen_parts {
            return worst;
        }
        // Pairs would crowd out the single failures, which are far more likely.
        let (pairs, singles): (Vec<_>, Vec<_>) =
            worst.iter().partition(|&&it| failures[it].is_pair());
        let mut chosen = Vec::new();
        for group in [singles, pairs] {
            let mut kinds = Vec::new();
            let is_new_kind = |&index: &usize| {
                let failure = &failures[index];
                // Domains and pairs are of one kind if they get the same remedies.
                let is_mixed = failure.is_pair() || failure.kind == DOMAIN_KIND;
                let proposed = design.remedies_of(index).iter().filter(|_| is_mixed);
                let names: Vec<_> = proposed.map(|it| &it.remedy.description).collect();
                let is_new = !kinds.contains(&(failure.kind, names.clone()));
                kinds.push((failure.kind, names));
                is_new || design.rules == CaseRules::Revision4
            };
            chosen.extend(group.into_iter().filter(is_new_kind).take(REMEDIED_FAILURES));
        }
        chosen
    }

    /// Simulates the remedies for the worst of the first policy's `failures`.
    fn add_remedies(&mut self, failures: &mut [FailureFinding]) -> Result<(), E> {
        let (design, worst) = (self.design, self.failures_to_remedy(failures));
        let remedies_for = |index: usize| {
            let proposed = design.remedies_of(index).iter().filter(|it| it.remedy.is_simulated);
            proposed.filter(|it| it.cases().all(|case| design.scenario(case).is_some()))
        };
        let all_remedies = worst.iter().flat_map(|&index| remedies_for(index));
        let cases: Vec<_> = all_remedies.flat_map(RemedyCases::cases).collect();
        self.execute_cases("remedies", &cases)?;
        for index in worst {
            let mut remedies = Vec::new();
            for RemedyCases { remedy, baseline, failed } in remedies_for(index) {
                remedies.push(RemedyFinding {
                    description: remedy.description.clone(),
                    set: remedy.set.clone(),
                    impact: self.worst_impact(failed, Some(baseline))?.1,
                    missed_without_failure: self.impact_of_case(baseline[0], None)?.faxes.missed,
                });
            }
            remedies.retain(|remedy| !remedy.impact.is_like(&failures[index].impact));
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
