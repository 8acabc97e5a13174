//! Contingency analysis (N-1): fails each part in turn, compares the runs with those of the same
//! traffic without the failure, and simulates remedies for the parts that the user names. The caller supplies
//! the runs.
//!
//! - `selection` chooses which parts fail.
//! - `design` numbers the resulting scenarios, called cases. A `keyed_case` is saved by its content.
//! - `splicing` runs a case, with the help of the `baselines`, and `harm` observes the run.
//! - `measurement` summarises the runs of a case.
//! - `year` computes the availability in an average year.

mod baselines;
pub(crate) mod design;
mod harm;
mod keyed_case;
pub(crate) mod measurement;
pub(crate) mod selection;
mod splicing;
#[cfg(test)]
mod tests;
pub(crate) mod year;

use std::ops::Range;

use self::design::{Cases, PolicyCases, RemedyCases};
pub(crate) use self::design::{FailoverDesign, FailureQuery};
pub(crate) use self::keyed_case::{KeyedCase, KeyedCaseRun};
pub(crate) use self::measurement::RunValues;
use crate::analysis::experiment::run_source::{CaseRun, Measured, RunSource};
use crate::base::ids::Part;
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::record::events::Direction;
use crate::record::sizing::TargetVerdict;
use crate::scenario::Scenario;
use crate::simulation::ServiceModel;
use crate::sizing::cases::evaluation::worst_time::{PILOT_RUNS, Pilot, TimeChoice};
use crate::sizing::cases::evaluation::{Evaluator, Judge, RunLimit};
use crate::sizing::cases::moved_numbers;
use crate::sizing::results::capacity::{TargetResult, keep_worse_results};
use crate::sizing::results::failover::{
    FailoverFindings, FailureFinding, Impact, PolicyFindings, RemedyFinding,
};

/// The number of runs of each case, unless the user chooses it.
pub(crate) const DEFAULT_REPLICATIONS: u32 = 20;
/// The usual runs after which the verdict on a remedy stays inconclusive. Remedies are ranked by their harm.
const REMEDY_RUNS: u32 = 50;
/// The progress message for the runs after the first.
const FURTHER_RUNS: &str = "inconclusive targets";

/// Executes and keeps runs, each given as a case and a replication number. The analysis reads them
/// case by case, so that its memory does not grow with their number.
type FailoverRuns<'r, E> = &'r mut dyn RunSource<(usize, u32), RunValues, E>;

/// Returns the cases of each failure under each policy, each with those of the site without it.
/// Lookalikes are left out.
fn failure_cases<'d>(design: &'d FailoverDesign<'_>) -> Vec<[&'d Cases; 2]> {
    let mut all = Vec::new();
    for policy @ PolicyCases { baseline, failures, .. } in &design.policies {
        all.push([baseline, baseline]);
        for (position, (_, failed)) in failures.iter().enumerate() {
            all.extend(policy.lookalike_of(position).is_none().then_some([failed, baseline]));
        }
    }
    all
}

/// Returns whether pilots choose among the `cases`, which differ in their times.
fn needs_pilots(design: &FailoverDesign<'_>, [cases, baseline]: [&Cases; 2]) -> bool {
    design.has_pilots
        && (cases != baseline
            || cases[1..].iter().any(|&case| !design.criteria(case).checks.is_empty()))
}

/// Returns some `replications` of each of `cases`, which may have duplicates.
fn runs_of_cases(mut cases: Vec<usize>, replications: u32) -> Vec<(usize, u32)> {
    cases.stable_sort();
    cases.dedup();
    (1..=replications).flat_map(|number| cases.iter().map(move |&case| (case, number))).collect()
}

fn pilot_runs_of(design: &FailoverDesign<'_>, failures: &[[&Cases; 2]]) -> Vec<(usize, u32)> {
    let piloted = failures.iter().filter(|&&cases| needs_pilots(design, cases));
    runs_of_cases(
        piloted.flat_map(|[cases, _]| *cases).map(|&case| design.auxiliary_of(case)).collect(),
        PILOT_RUNS,
    )
}

/// Returns the runs that choose the times of the failures.
pub(crate) fn pilot_runs(design: &FailoverDesign<'_>) -> Vec<(usize, u32)> {
    pilot_runs_of(design, &failure_cases(design))
}

/// Makes the [`pilot_runs`], and returns the further runs that the analysis needs whatever their results.
pub(crate) fn failure_runs<E>(
    design: &FailoverDesign<'_>,
    replications: Option<u32>,
    source: FailoverRuns<'_, E>,
) -> Result<Vec<(usize, u32)>, E> {
    Analysis::new(design, replications, source).first_runs(&failure_cases(design))
}

/// The names of the parts of a failure, which also stands for its lookalikes. The site without a failure has none.
pub(crate) type FailureClass<'d> = &'d [String];

/// Returns the classes that shards divide among themselves. One may be listed for each policy.
pub(crate) fn failure_classes<'d>(design: &'d FailoverDesign<'_>) -> Vec<FailureClass<'d>> {
    let mut classes = vec![&[][..]];
    for policy in &design.policies {
        for (position, (index, _)) in policy.failures.iter().enumerate() {
            if policy.lookalike_of(position).is_none() {
                classes.push(&design.failures[*index].names);
            }
        }
    }
    classes
}

/// Makes all runs that decide the verdicts of some `classes`, as [`analyse`] would. Returns their number.
pub(crate) fn settle_classes<E>(
    design: &FailoverDesign<'_>,
    classes: &[FailureClass<'_>],
    replications: Option<u32>,
    source: FailoverRuns<'_, E>,
) -> Result<usize, E> {
    let mut owned = Vec::new();
    for policy @ PolicyCases { baseline, failures, .. } in &design.policies {
        if classes.contains(&&[][..]) {
            owned.push([baseline, baseline]);
        }
        for (position, (index, failed)) in failures.iter().enumerate() {
            let class = &design.failures[*index].names[..];
            if policy.lookalike_of(position).is_none() && classes.contains(&class) {
                owned.push([failed, baseline]);
            }
        }
    }
    let mut analysis = Analysis::new(design, replications, source);
    let runs = analysis.first_runs(&owned)?;
    analysis.execute("failures", &runs)?;
    analysis.decide_together(&owned)?;
    for [cases, baseline] in owned {
        analysis.worst_impact(cases, (cases != baseline).then_some(baseline))?;
    }
    Ok(analysis.run_count())
}

/// Runs the analysis. Without `replications`, each case gets [`DEFAULT_REPLICATIONS`] runs, and
/// more until its verdict is settled.
pub(crate) fn analyse<E>(
    design: &FailoverDesign<'_>,
    replications: Option<u32>,
    source: FailoverRuns<'_, E>,
) -> Result<FailoverFindings, E> {
    let count = replications.unwrap_or(DEFAULT_REPLICATIONS);
    let mut analysis = Analysis::new(design, replications, source);
    let failures = failure_cases(design);
    let runs = analysis.first_runs(&failures)?;
    analysis.execute("failures", &runs)?;
    analysis.decide_together(&failures)?;
    let scenario = design.baseline();
    let mut findings = FailoverFindings {
        outages: design.measurements.iter().map(|it| it.outage).collect(),
        measured: scenario.measured_window(),
        start: scenario.start.since_monday(),
        late_limits: scenario.late_limits(),
        has_chosen_parts: design.has_chosen_parts,
        replications: count,
        runs: 0,
        is_exact: false,
        policies: analysis.findings_by_policy()?,
        caveats: design.caveats.clone(),

        assumed_redundant: design.assumed_redundant(),
        load_balancers: design.untried_balancers(),
        year: None,
        batch_advice: None,
    };

    let baselines = design.policies.iter().filter_map(|it| design.scenario(it.baseline[0]));
    let baselines: Vec<_> = baselines.collect();
    findings
        .caveats
        .extend(Scenario::input_warnings(&baselines.iter().map(AsRef::as_ref).collect::<Vec<_>>()));
    if scenario.has_traffic(findings.measured, Some(Direction::Outgoing)) {
        let failures = design.policies[0].failures.iter().zip(&findings.policies[0].failures);
        let harmful = failures.filter(|(_, finding)| finding.impact.is_harmful());
        let parts = harmful.map(|((index, _), _)| &design.failures[*index].parts[..]);
        findings.caveats.extend(scenario.dead_trunk_note(parts));
    }
    analysis.add_remedies(&mut findings.policies[0].failures)?;
    for policy in &mut findings.policies {
        policy.failures.stable_sort_by(|a, b| b.impact.compare_failures(&a.impact));
    }
    findings.is_exact = analysis.exact_cases.len() == analysis.run_counts.len();
    findings.runs = analysis.run_count();
    Ok(findings)
}

/// An analysis in progress. Until it ends, findings are in the order of [`PolicyCases::failures`].
pub(crate) struct Analysis<'a, 's, E> {
    design: &'a FailoverDesign<'a>,
    replications: u32,
    source: FailoverRuns<'s, E>,
    /// The number of runs of each case so far.
    run_counts: CompactMap<usize, u32>,
    /// The cases whose runs are copies of one.
    exact_cases: CompactSet<usize>,
    limit: RunLimit,
}

impl<'a, 's, E> Analysis<'a, 's, E> {
    pub(crate) fn new(
        design: &'a FailoverDesign<'a>,
        chosen: Option<u32>,
        source: FailoverRuns<'s, E>,
    ) -> Self {
        let limit = RunLimit::new(chosen, &design.baseline());
        let replications = chosen.unwrap_or(DEFAULT_REPLICATIONS);
        Self {
            design,
            replications,
            source,
            run_counts: CompactMap::new(),
            exact_cases: CompactSet::new(),
            limit,
        }
    }

    /// Returns the number of runs so far, without the copies of exact ones.
    fn run_count(&self) -> usize {
        let mut total = 0;
        for (case, &count) in &self.run_counts {
            total += if self.exact_cases.contains(case) { 1 } else { count as usize };
        }
        total
    }

    /// Chooses the times of some `failures`, and returns the runs at those that are always judged.
    pub(crate) fn first_runs(&mut self, failures: &[[&Cases; 2]]) -> Result<Vec<(usize, u32)>, E> {
        self.execute("worst times", &pilot_runs_of(self.design, failures))?;
        let mut chosen = Vec::new();
        for &[cases, baseline] in failures {
            for time in self.choose_times([cases, baseline])?.first {
                chosen.extend([cases[time], baseline[time]]);
            }
        }
        Ok(runs_of_cases(chosen, self.replications))
    }

    /// Chooses among the `cases` of one failure. Without a failure, they are those of the `baseline`.
    fn choose_times(&mut self, [cases, baseline]: [&Cases; 2]) -> Result<TimeChoice, E> {
        let design = self.design;
        if !needs_pilots(design, [cases, baseline]) {
            return Ok(TimeChoice::of_all(if design.has_pilots { 1 } else { cases.len() }));
        }
        let mut pilots = Vec::new();
        for &case in cases {
            let runs =
                self.fetch(design.auxiliary_of(case), 1..=PILOT_RUNS, design.columns(case))?;
            let runs: Vec<_> = runs.into_iter().map(|run| run.value).collect();
            let criteria = design.criteria(case);
            let harm = design.measurement(case).mean_harm(&runs);
            let scenario = design.scenario(case).expect("only valid cases are run");
            let results = Evaluator::measure(criteria, &scenario, runs);
            pilots.push(Pilot::new(criteria, results, harm));
        }
        let mut choice = TimeChoice::new(&pilots);
        // The runs of the first time cover the peaks of the site without a failure.
        if cases == baseline && choice.first[0] != 0 {
            choice.first.insert(0, 0);
        }
        Ok(choice)
    }

    pub(crate) fn execute(&mut self, purpose: &str, runs: &[(usize, u32)]) -> Result<(), E> {
        for &(case, number) in runs {
            // Short runs continue the numbers of their case.
            let case = if number > PILOT_RUNS { self.design.case_of(case).0 } else { case };
            let count = self.run_counts.entry(case).or_default();
            *count = number.max(*count);
        }
        self.source.prepare(purpose, runs)
    }

    /// Returns the `columns` of some `replications` of `case`.
    fn fetch(
        &mut self,
        case: usize,
        replications: impl Iterator<Item = u32>,
        columns: Range<usize>,
    ) -> Result<Vec<Measured<RunValues>>, E> {
        let runs: Vec<_> = replications.map(|replication| (case, replication)).collect();
        self.execute(FURTHER_RUNS, &runs)?;
        let rows = self.source.fetch(FURTHER_RUNS, &runs)?;
        if rows.iter().any(|row| row.is_exact) {
            self.exact_cases.insert(case);
        }
        let select = |values: RunValues| values.select(columns.clone().map(Some));
        Ok(rows.into_iter().map(|row| row.map(select)).collect())
    }

    fn runs_of(&mut self, case: usize) -> Result<Vec<RunValues>, E> {
        let runs = self.fetch(case, 1..=self.replications, self.design.columns(case))?;
        Ok(runs.into_iter().map(|run| run.value).collect())
    }

    fn impact_of_case(
        &mut self,
        case: usize,
        baseline: Option<usize>,
        known: &[TargetResult],
    ) -> Result<Impact, E> {
        let runs = self.runs_of(case)?;
        let baseline = baseline.map(|it| self.runs_of(it)).transpose()?;
        let scenario = self.design.scenario(case).expect("only valid cases are run");
        let targets = self.judge_case(case, known)?;
        let mut impact =
            self.design.measurement(case).summarise(&runs, baseline.as_deref(), targets);
        if impact.service_stop > 0.0 && !impact.stops_service() {
            let age = impact.outage.length();

            let model = ServiceModel::new(&scenario);
            impact.cut_off_at_end = model.cut_off(model.served_in_own_faults(age));
        }
        let down: Vec<_> = scenario.active_faults().map(|fault| fault.part).collect();
        impact.moved_numbers = moved_numbers(&scenario, &down);
        Ok(impact)
    }

    /// Returns the worst results in the first runs of `cases`, at the times that are always judged. A miss that is plain
    /// at one time would take many runs to prove at a quiet one.
    fn first_results(
        &mut self,
        cases: &Cases,
        choice: &TimeChoice,
    ) -> Result<Vec<TargetResult>, E> {
        let mut results = Vec::new();
        if self.design.has_pilots {
            for &time in &choice.first {
                let mut evaluator = self.start_judging(cases[time])?;
                evaluator.update_verdicts();
                keep_worse_results(&mut results, evaluator.target_results(&|_| None));
            }
        }
        Ok(results)
    }

    /// Makes the further runs that [`Self::worst_impact`] will need at the first time of each of `failures`. The next runs
    /// of all undecided cases form one batch, which keeps many cores busy.
    fn decide_together(&mut self, failures: &[[&Cases; 2]]) -> Result<(), E> {
        let design = self.design;
        let mut open = Vec::new();
        for &[cases, baseline] in failures {
            let choice = self.choose_times([cases, baseline])?;
            let Some(time) = choice.next(&[], &[]) else { continue };
            let mut evaluator = self.start_judging(cases[time])?;
            evaluator.accept_misses(&self.first_results(cases, &choice)?);
            evaluator.update_verdicts();
            if !evaluator.missing_runs(self.replications + 1).is_empty() {
                open.push((cases[time], evaluator));
            }
        }
        let first_runs = self.replications;
        for count in Judge::new(self.limit, 1).checkpoints().filter(|&count| count > first_runs) {
            open.retain(|(_, evaluator)| !evaluator.missing_runs(count).is_empty());
            if open.len() < 2 {
                break;
            }
            let mut batch = Vec::new();
            for (case, evaluator) in &open {
                let missing = evaluator.missing_runs(count);
                batch.extend(
                    missing.iter().map(|run| (design.further_runs_of(*case), run.replication)),
                );
            }
            self.execute(FURTHER_RUNS, &batch)?;
            for (case, evaluator) in &mut open {
                let mut source = |_: &str, runs: &[CaseRun]| self.probes_of(*case, runs);
                evaluator.decide_within(count, (&mut source, ""))?;
            }
        }
        Ok(())
    }

    /// Returns the case with the worst of the outage times, and its impact. Each target has its
    /// worst result at any of the times that are judged.
    pub(crate) fn worst_impact(
        &mut self,
        cases: &Cases,
        baseline: Option<&Cases>,
    ) -> Result<(usize, Impact), E> {
        let choice = self.choose_times([cases, baseline.unwrap_or(cases)])?;
        let mut impacts = Vec::new();
        let mut times = Vec::new();
        let mut results = Vec::new();
        let design = self.design;
        let mut known = self.first_results(cases, &choice)?;
        while let Some(time) = choice.next(&times, &results) {
            let unfailed = baseline.map(|baseline| baseline[time]);
            let impact = self.impact_of_case(cases[time], unfailed, &known)?;
            if design.has_pilots {
                keep_worse_results(&mut known, impact.targets.clone());
            }
            keep_worse_results(&mut results, impact.targets.clone());
            impacts.push((cases[time], impact));
            times.push(time);
        }
        let worse_of = |a: (usize, Impact), b: (usize, Impact)| {
            let (mut worse, milder) = if b.1.compare(&a.1).is_gt() { (b, a) } else { (a, b) };
            worse.1.include_targets(milder.1);
            worse
        };
        let by_time =
            impacts.iter().filter(|_| cases.len() > 1).map(|(_, impact)| impact.clone()).collect();
        let (case, worst) = impacts.into_iter().reduce(worse_of).expect("there is an outage time");
        Ok((case, Impact { by_time, ..worst }))
    }

    fn findings_by_policy(&mut self) -> Result<Vec<PolicyFindings>, E> {
        self.design.policies.iter().map(|cases| self.policy_findings(cases)).collect()
    }

    /// Returns the finding of the failure at `position`. Lookalikes share one sample, which is that
    /// of the first. `earlier` has any findings of the first failures.
    pub(crate) fn finding(
        &mut self,
        cases: &PolicyCases,
        position: usize,
        earlier: &[FailureFinding],
    ) -> Result<FailureFinding, E> {
        let design = self.design;
        let (index, failed) = &cases.failures[position];
        let failure = &design.failures[*index];
        let scenario = design.scenario(cases.baseline[0]).expect("it was validated");
        let lookalike = match cases.lookalike_of(position) {
            Some(first) if first < earlier.len() => Some(earlier[first].clone()),
            Some(first) => Some(self.finding(cases, first, &[])?),
            None => None,
        };
        let copied_from = lookalike.as_ref().map(FailureFinding::name);
        let (case, impact) = match lookalike {
            Some(FailureFinding { impact, .. }) => {
                let time = design
                    .measurements
                    .iter()
                    .position(|measurement| measurement.outage == impact.outage);
                (
                    failed[time.unwrap_or(0)],
                    Impact { moved_numbers: moved_numbers(&scenario, &failure.parts), ..impact },
                )
            }
            None => self.worst_impact(failed, Some(&cases.baseline))?,
        };
        Ok(FailureFinding {
            parts: failure.names.clone(),
            kind: failure.kind,
            loses_data: failure.parts.iter().any(|part| matches!(part, Part::Disk(_))),
            lacks_second_copy: impact.stops_service() && failure.lacks_second_copy(&scenario),
            identical: failure.identical.clone(),
            copied_from,
            impact,
            replay: design.options(case).to_vec(),
            remedies: None,
        })
    }

    pub(crate) fn policy_findings(&mut self, cases: &PolicyCases) -> Result<PolicyFindings, E> {
        let design = self.design;
        let mut failures = Vec::new();
        for position in 0..cases.failures.len() {
            failures.push(self.finding(cases, position, &failures)?);
        }
        let (_, mut baseline) = self.worst_impact(&cases.baseline, None)?;
        if design.measurements[0].normal.is_some() {
            let missed =
                baseline.worst_target().filter(|result| result.verdict == TargetVerdict::No);
            let start = missed.and_then(|result| Some(result.window?.from));
            baseline.missed_only_at = start.filter(|start| *start != baseline.outage.from);
        }
        Ok(PolicyFindings { policy: cases.policy, baseline, failures })
    }

    /// Returns the values of the targets' probes in some `runs` of `case`.
    fn probes_of(&mut self, case: usize, runs: &[CaseRun]) -> Result<Vec<Measured<RunValues>>, E> {
        let first_column = self.design.columns(case).start;
        let probes = first_column..first_column + self.design.criteria(case).probes.len();
        let is_further = runs[0].replication > self.replications;
        let number = if is_further { self.design.further_runs_of(case) } else { case };
        self.fetch(number, runs.iter().map(|run| run.replication), probes)
    }

    /// Returns the evaluator of `case`, with its first runs.
    fn start_judging(&mut self, case: usize) -> Result<Evaluator<'a, RunValues>, E> {
        let design = self.design;
        let criteria = design.criteria(case);
        let count = self.replications;
        let mut evaluator =
            Evaluator::new(criteria, 1, Judge::new(self.limit, criteria.checks.len()));
        evaluator
            .skip_inapplicable_checks(0, &design.scenario(case).expect("only valid cases are run"));
        evaluator.settle_each_target();
        let mut source = |_: &str, runs: &[CaseRun]| self.probes_of(case, runs);
        evaluator.extend(count, (&mut source, ""))?;
        Ok(evaluator)
    }

    /// Returns the result of each target in `case`. Those that are not missed at `other_times` get as many further runs
    /// as they need.
    fn judge_case(
        &mut self,
        case: usize,
        other_times: &[TargetResult],
    ) -> Result<Vec<TargetResult>, E> {
        let mut evaluator = self.start_judging(case)?;
        evaluator.accept_misses(other_times);
        let mut source = |_: &str, runs: &[CaseRun]| self.probes_of(case, runs);
        evaluator.decide((&mut source, ""))?;
        Ok(evaluator.target_results(&|_| None))
    }

    /// Simulates the remedies of the first policy's `failures`, which have some only if the user has named their parts.
    fn add_remedies(&mut self, failures: &mut [FailureFinding]) -> Result<(), E> {
        let design = self.design;
        let mut worst: Vec<_> = (0..failures.len()).filter(|_| design.has_chosen_parts).collect();
        worst.retain(|&index| failures[index].copied_from.is_none());
        let remedies_for = |index: usize| {
            let proposed = design.remedies_of(index).iter();
            proposed.filter(|it| it.cases().all(|case| design.scenario(case).is_some()))
        };
        let all_remedies = worst.iter().flat_map(|&index| remedies_for(index));
        let cases: Vec<_> = all_remedies.map(|remedy| [&remedy.failed, &remedy.baseline]).collect();
        let runs = self.first_runs(&cases)?;
        self.execute("remedies", &runs)?;
        if !self.limit.is_fixed {
            self.limit = self.limit.rough(REMEDY_RUNS);
        }
        for index in worst {
            let mut remedies = Vec::new();
            for RemedyCases { remedy, baseline, failed } in remedies_for(index) {
                let (case, impact) = self.worst_impact(failed, Some(baseline))?;
                let unfailed =
                    baseline[failed.iter().position(|&other| other == case).unwrap_or(0)];
                let normal = design.measurement(unfailed).summarise(
                    &self.runs_of(unfailed)?,
                    None,
                    Vec::new(),
                );
                remedies.push(RemedyFinding {
                    description: remedy.description.clone(),
                    set: remedy.set.clone(),
                    impact,
                    missed_without_failure: normal.faxes.missed,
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
