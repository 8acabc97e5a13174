//! Adds runs to one design until it is clear whether it meets its targets in all cases. A check is
//! one target in one time window.

use super::judge::{Evidence, Judge};
use super::run_limit::RunLimit;
use crate::analysis::experiment::run_source::{CaseRun, Extent, RunSource};
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, MeanEstimate};
use crate::record::outage_means::Censoring;
use crate::record::run_row::RunRow;
use crate::record::sizing::TargetVerdict;
use crate::scenario::Scenario;
use crate::sizing::cases::criteria::Criteria;
use crate::sizing::cases::excerpts::CorrectedEstimate;
use crate::sizing::results::capacity::{FailedParts, ServiceTarget, TargetResult};

/// A check that excerpts can measure gets up to this many of them for each full run.
const EXCERPTS_PER_RUN: u32 = 10;

/// The most runs that are fetched at once, since each may have its own copy of the scenario.
const MAX_BATCH: usize = 1_024;

/// The source of a design's runs, and the progress message for it.
type Runs<'r, R, E> = (&'r mut dyn RunSource<CaseRun, R, E>, &'r str);

/// The runs of one design, and their verdicts. `R` is the result of a run, which provides the value
/// of each probe of the criteria.
#[derive(Clone, Debug)]
pub(crate) struct Evaluator<'c, R> {
    criteria: &'c Criteria,
    judge: Judge,
    extent: Extent,
    /// Indexed by case, then by replication.
    runs: Vec<Vec<R>>,
    /// For each case, whether its runs are copies of one that chance cannot change.
    exact_cases: Vec<bool>,
    /// Indexed by case, then by check.
    verdicts: Vec<Vec<TargetVerdict>>,
    /// Each `(case, check)` that does not apply.
    skipped: Vec<(usize, usize)>,
    /// Whether a missed target leaves the others to be decided.
    settles_each_target: bool,
    /// The targets that other runs have shown to be missed.
    missed_elsewhere: Vec<usize>,
    /// The evaluator of some of the checks on excerpts alone, if the scenario has any.
    excerpts: Option<Box<Self>>,
}

impl<'c, R: AsRef<RunRow>> Evaluator<'c, R> {
    pub(crate) fn new(criteria: &'c Criteria, cases: usize, judge: Judge) -> Self {
        Self {
            criteria,
            judge,
            extent: Extent::Full,
            runs: (0..cases).map(|_| Vec::new()).collect(),
            exact_cases: vec![false; cases],
            verdicts: vec![vec![TargetVerdict::Undecided; criteria.checks.len()]; cases],
            skipped: Vec::new(),
            settles_each_target: false,
            missed_elsewhere: Vec::new(),
            excerpts: None,
        }
    }

    /// Returns the value of each target in some `runs` of `scenario`, without judging it.
    pub(crate) fn measure(
        criteria: &'c Criteria,
        scenario: &Scenario,
        runs: Vec<R>,
    ) -> Vec<TargetResult> {
        let judge = Judge::rough(RunLimit::fixed(runs.len() as u32));
        let mut evaluator = Self { runs: vec![runs], ..Self::new(criteria, 1, judge) };
        evaluator.skip_inapplicable_checks(0, scenario);
        evaluator.target_results(&|_| None)
    }

    /// Allows excerpts for the checks in `criteria`, or for none.
    pub(crate) fn use_excerpts(&mut self, criteria: Option<&'c Criteria>) {
        let excerpts = criteria.map(|criteria| Self::new(criteria, self.runs.len(), self.judge));
        self.excerpts =
            excerpts.map(|excerpts| Box::new(Self { extent: Extent::Excerpt, ..excerpts }));
    }

    /// Leaves out the checks that do not apply in `case`, like any window without traffic.
    pub(crate) fn skip_inapplicable_checks(&mut self, case: usize, scenario: &Scenario) {
        for check in (0..self.criteria.checks.len())
            .filter(|&check| self.criteria.is_inapplicable(check, scenario))
        {
            self.skipped.push((case, check));
            self.verdicts[case][check] = TargetVerdict::Yes;
        }
        if let Some(excerpts) = &mut self.excerpts {
            excerpts.skip_inapplicable_checks(case, scenario);
        }
    }

    /// Lets sampling go on after a miss, for a report that shows the verdict of every target.
    pub(crate) const fn settle_each_target(&mut self) {
        self.settles_each_target = true;
    }

    /// Makes no further runs for the targets that `results` of the same design have as missed.
    pub(crate) fn accept_misses(&mut self, results: &[TargetResult]) {
        let targets = 0..results.len();
        self.missed_elsewhere =
            targets.filter(|&target| results[target].verdict == TargetVerdict::No).collect();
    }

    /// Like [`Self::decide`], but starts with only `first` runs, and stops as soon as every check is
    /// [plain](Evidence::plain_verdict). This is for a search whose result other runs confirm.
    pub(crate) fn decide_early<E>(
        &mut self,
        first: u32,
        (source, purpose): Runs<'_, R, E>,
    ) -> Result<(), E> {
        for count in self.judge.early_checkpoints(first) {
            self.judge_early(count, (source, purpose))?;
            if self.cases().into_iter().all(|case| self.open_checks(case).next().is_none()) {
                break;
            }
        }
        self.update_verdicts();
        self.skip_quiet_checks();
        Ok(())
    }

    /// Takes one step of [`Self::decide_early`]: gives `count` runs to each case that is still undecided.
    fn judge_early<E>(&mut self, count: u32, runs: Runs<'_, R, E>) -> Result<(), E> {
        let is_first_step = self.runs.iter().all(Vec::is_empty);
        let mut cases = self.cases();
        cases.retain(|&case| {
            is_first_step || self.verdicts[case].contains(&TargetVerdict::Undecided)
        });
        self.extend_cases(&cases, count, runs)?;
        if is_first_step {
            self.skip_quiet_checks();
        }
        self.settle_plain_checks();
        if count >= self.judge.first_checkpoint() {
            self.update_verdicts();
        }
        Ok(())
    }

    /// Leaves out the checks that show [only noise](Evidence::is_only_noise), for a search whose result other
    /// runs confirm.
    pub(crate) fn skip_quiet_checks(&mut self) {
        for case in self.cases() {
            for check in 0..self.criteria.checks.len() {
                if self.verdicts[case][check] != TargetVerdict::No
                    && self.evidence(case, check).is_only_noise()
                {
                    self.skipped.push((case, check));
                    self.verdicts[case][check] = TargetVerdict::Yes;
                }
            }
        }
    }

    /// Decides the checks that are far from their limits.
    fn settle_plain_checks(&mut self) {
        for case in self.cases() {
            for check in 0..self.criteria.checks.len() {
                if self.verdicts[case][check] != TargetVerdict::Undecided {
                    continue;
                }
                let runs = self.runs[case].chunks(1);
                let slacks: Vec<_> =
                    runs.map(|run| self.evidence_from(check, run).slack()).collect();
                let is_large_batch = self.criteria.checks[check].is_of_large_batch;
                self.verdicts[case][check] =
                    self.evidence(case, check).plain_verdict(&slacks, is_large_batch);
            }
        }
    }

    pub(crate) const fn judge(&self) -> Judge {
        self.judge
    }

    /// Returns the full runs of `case`.
    pub(crate) fn runs(&self, case: usize) -> &[R] {
        &self.runs[case]
    }

    pub(crate) fn is_exact(&self, case: usize) -> bool {
        self.exact_cases[case]
    }

    fn cases(&self) -> Vec<usize> {
        (0..self.runs.len()).collect()
    }

    /// Runs every case until it has `count` replications.
    pub(crate) fn extend<E>(&mut self, count: u32, runs: Runs<'_, R, E>) -> Result<(), E> {
        self.extend_cases(&self.cases(), count, runs)
    }

    fn extend_cases<E>(
        &mut self,
        cases: &[usize],
        count: u32,
        (source, purpose): Runs<'_, R, E>,
    ) -> Result<(), E> {
        let mut missing = Vec::new();
        for replication in 1..=count {
            let behind = cases.iter().filter(|&&case| self.runs[case].len() < replication as usize);
            missing.extend(behind.map(|&case| CaseRun { case, replication, extent: self.extent }));
        }
        for batch in missing.chunks(MAX_BATCH) {
            for (run, result) in batch.iter().zip(source.fetch(purpose, batch)?) {
                self.exact_cases[run.case] = result.is_exact;
                self.runs[run.case].push(result.value);
            }
        }
        Ok(())
    }

    /// Samples until all checks are met, one is missed, or the judge gives up on the rest.
    pub(crate) fn decide<E>(
        &mut self,
        (source, purpose): Runs<'_, R, E>,
    ) -> Result<TargetVerdict, E> {
        self.decide_within(u32::MAX, (source, purpose))
    }

    /// Returns the full runs that [`Self::decide`] would add to bring the open cases to `count`.
    pub(crate) fn missing_runs(&self, count: u32) -> Vec<CaseRun> {
        let mut missing = Vec::new();
        for case in self.cases().into_iter().filter(|&case| self.open_checks(case).next().is_some())
        {
            let replications = self.runs[case].len() as u32 + 1..=count;
            missing.extend(replications.map(|replication| CaseRun {
                case,
                replication,
                extent: self.extent,
            }));
        }
        missing
    }

    /// Like [`Self::decide`], but pauses after `most` full runs, so that several designs can take turns.
    pub(crate) fn decide_within<E>(
        &mut self,
        most: u32,
        (source, purpose): Runs<'_, R, E>,
    ) -> Result<TargetVerdict, E> {
        let judge = self.judge;
        if self.runs.iter().all(|runs| runs.len() >= judge.first_checkpoint() as usize) {
            self.update_verdicts();
        }
        for count in judge.checkpoints().take_while(|&count| count <= most) {
            let mut cases = self.cases();
            // Reports describe the runs even of a case whose checks are all skipped.
            cases.retain(|&case| {
                self.open_checks(case).next().is_some()
                    || !self.skipped.is_empty() && self.runs[case].is_empty()
            });
            if cases.is_empty() {
                break;
            }
            self.extend_cases(&cases, count, (source, purpose))?;
            self.update_verdicts();
            let excerpt_counts = count + 1..=count.saturating_mul(EXCERPTS_PER_RUN);
            for count in judge.checkpoints().filter(|count| excerpt_counts.contains(count)) {
                let mut cases = self.cases();
                cases.retain(|&case| self.excerpts.is_some() && self.wants_excerpts(case, count));
                let Some(excerpts) = self.excerpts.as_mut().filter(|_| !cases.is_empty()) else {
                    break;
                };
                excerpts.extend_cases(&cases, count, (source, purpose))?;
                self.update_verdicts();
            }
        }
        Ok(self.verdict())
    }

    /// Decides the checks that excerpts can measure, from excerpts alone. A miss is final, but a
    /// pass needs full runs as well. Returns `None` if there are no such checks.
    pub(crate) fn screen<E>(&mut self, runs: Runs<'_, R, E>) -> Result<Option<TargetVerdict>, E> {
        self.excerpts.as_mut().map(|excerpts| excerpts.decide(runs)).transpose()
    }

    /// Returns whether excerpts cannot measure some window, such as the hour of a batch.
    pub(crate) fn has_unscreened_window(&self) -> bool {
        let mut checks = self.criteria.checks.iter().enumerate();
        checks.any(|(index, check)| {
            self.criteria.probes[check.value_probe].window.is_some()
                && self.excerpts_for(index).is_none()
        })
    }

    /// Returns whether the value of every check is on the passing side of its limit, in the excerpts
    /// if there are any and otherwise in the full runs. This is no test of significance.
    pub(crate) fn values_meet_targets(&self) -> bool {
        for (case, runs) in self.excerpts.as_deref().unwrap_or(self).runs.iter().enumerate() {
            for check in 0..self.criteria.checks.len() {
                if self.evidence_from(check, runs).slack() < 0.0
                    && !self.skipped.contains(&(case, check))
                {
                    return false;
                }
            }
        }
        true
    }

    /// Returns the checks of `case` that are undecided, and worth further runs.
    fn open_checks(&self, case: usize) -> impl Iterator<Item = usize> {
        let is_missed = self.verdict() == TargetVerdict::No || !self.missed_elsewhere.is_empty();
        (0..self.criteria.checks.len()).filter(move |&check| {
            if self.is_target_missed(check)
                || self.verdicts[case][check] != TargetVerdict::Undecided
            {
                return false;
            }
            let evidence = self.evidence(case, check);
            // A value that fails alike in all runs needs only a few more, and must not be shown as in doubt.
            if is_missed && !self.settles_each_target && !evidence.is_constant_miss() {
                return false;
            }
            // After a miss, a value between half and twice the limit is not worth its many runs, and no
            // other value is worth more than the usual ones.
            let is_costly = is_missed
                && ((-1.0..0.5).contains(&evidence.slack())
                    || evidence.full_runs >= self.judge.limit().usual as usize);
            !is_costly && self.judge.wants_runs(&evidence)
        })
    }

    /// Returns whether the target of `check` is missed in any case or window.
    fn is_target_missed(&self, check: usize) -> bool {
        let target = self.criteria.checks[check].target;
        self.missed_elsewhere.contains(&target)
            || self
                .pairs_of(target)
                .any(|(case, check)| self.verdicts[case][check] == TargetVerdict::No)
    }

    /// Returns whether excerpts can measure all open checks of `case`, and one needs `count` of them.
    fn wants_excerpts(&self, case: usize, count: u32) -> bool {
        let open: Vec<_> = self.open_checks(case).collect();
        open.iter().all(|&check| self.excerpts_for(check).is_some())
            && open
                .iter()
                .any(|&check| self.judge.last_checkpoint(&self.evidence(case, check)) >= count)
    }

    fn excerpts_for(&self, check: usize) -> Option<&Self> {
        let check = &self.criteria.checks[check];
        self.excerpts.as_deref().filter(|excerpts| excerpts.criteria.checks.contains(check))
    }

    fn evidence_from(&self, check: usize, runs: &[R]) -> Evidence<'c> {
        let Self { criteria, .. } = *self;
        let own = &criteria.checks[check];
        let mut claim = criteria.claim(check);
        let estimate = if let Some(share_claim) = &criteria.share_claims[own.target]
            && let Some(percentile) = criteria.percentile(own, runs)
        {
            let mut share = claim.share_of(&percentile);
            share.trials.take_if(|_| !criteria.has_trials(own, runs));
            claim = share_claim;
            share
        } else {
            criteria.estimate(own, runs)
        };
        Evidence {
            claim,
            estimate,
            runs_for_faults: criteria.runs_for_faults(check, estimate.value()),
            is_exact: false,
            outlook: Some(estimate.moments),
            runs: runs.len(),
            full_runs: runs.len(),
            days: self.criteria.sampled_days(check, runs.len()),
            has_random_surges: self.criteria.has_random_surges,
            are_most_undelivered: self.criteria.checks[check].are_most_undelivered(runs),
            censoring: self.criteria.checks[check].censoring(runs),
            is_minor: self.criteria.checks[check].is_minor,
            is_beside_batch: self.criteria.checks[check].is_beside_batch,
        }
    }

    /// Combines the full runs with the excerpts, if there are more of those.
    fn evidence(&self, case: usize, check: usize) -> Evidence<'c> {
        if self.exact_cases[case] {
            return Evidence { is_exact: true, ..self.evidence_from(check, &self.runs[case][..1]) };
        }
        let mut evidence = self.evidence_from(check, &self.runs[case]);
        let excerpts = self.excerpts_for(check).map_or(&[][..], |excerpts| &excerpts.runs[case]);
        let check = &self.criteria.checks[check];
        if let Some(corrected) = CorrectedEstimate::new(check, &self.runs[case], excerpts) {
            evidence.estimate = self.criteria.estimate(check, excerpts);
            evidence.estimate.moments = corrected.moments();
            evidence.outlook = corrected.with_all_full_runs().map(|expected| expected.moments());
            evidence.runs = excerpts.len();
        }
        evidence
    }

    /// Judges the undecided checks again, using all runs so far. A check that passed is reopened if
    /// further runs have moved its value to the failing side.
    pub(crate) fn update_verdicts(&mut self) {
        for case in 0..self.runs.len() {
            for check in 0..self.criteria.checks.len() {
                let evidence = self.evidence(case, check);
                let is_open = match self.verdicts[case][check] {
                    TargetVerdict::Undecided => true,
                    TargetVerdict::Yes => evidence.slack() < 0.0,
                    TargetVerdict::No => false,
                };
                if !is_open || self.skipped.contains(&(case, check)) {
                    continue;
                }
                let runs = &self.runs[case];
                if evidence.slack() >= 0.0
                    && !runs.is_empty()
                    && self.criteria.checks[check].has_ended_early(runs)
                {
                    self.skipped.push((case, check));
                    self.verdicts[case][check] = TargetVerdict::Yes;
                } else {
                    self.verdicts[case][check] = self.judge.verdict(&evidence);
                }
            }
        }
    }

    /// Returns the worst verdict over all checks and cases.
    pub(crate) fn verdict(&self) -> TargetVerdict {
        let verdicts = self.verdicts.iter().flatten().copied();
        TargetVerdict::worst(verdicts).unwrap_or(TargetVerdict::Undecided)
    }

    /// Returns the evaluator that has the runs so far: this one, or else that of the excerpts.
    pub(crate) fn with_runs(&self) -> &Self {
        let has_full_runs = self.runs.iter().any(|runs| !runs.is_empty());
        self.excerpts.as_deref().filter(|_| !has_full_runs).unwrap_or(self)
    }

    /// Returns the result of each target in its worst case and window. `failed_parts` names the
    /// parts that are down in a case.
    pub(crate) fn target_results(
        &self,
        failed_parts: &dyn Fn(usize) -> Option<FailedParts>,
    ) -> Vec<TargetResult> {
        let mut results = Vec::new();
        for (index, claim) in self.criteria.claims.iter().enumerate() {
            let mut result = TargetResult {
                target: ServiceTarget {
                    metric: claim.measure.clone(),
                    unit: claim.unit,
                    is_upper_bound: claim.is_upper_bound(),
                    limit: claim.limit,
                    text: format!("{} {}", claim.comparison, claim.limit_text),
                },
                applies: false,
                mean: None,
                censoring: Censoring::default(),
                verdict: TargetVerdict::Undecided,
                slack: 0.0,
                margin: None,
                metric: claim.measure.clone(),
                window: None,
                is_in_outage: false,
                failed_part: None,
            };
            if let Some((case, check)) = self.worst_for_target(index) {
                let probe = self.criteria.probe_of(check);
                let evidence = self.evidence(case, check);
                result = TargetResult {
                    applies: true,
                    mean: evidence.reported_mean(),
                    censoring: evidence.censoring,
                    verdict: self.verdicts[case][check],
                    slack: evidence.slack(),
                    margin: self.judge.margin(&evidence),
                    metric: probe.metric.clone(),
                    window: probe.window,
                    is_in_outage: self.criteria.is_in_outage(check),
                    failed_part: failed_parts(case),
                    ..result
                };
                let percentile =
                    self.criteria.percentile(&self.criteria.checks[check], &self.runs[case]);
                if let (Some(percentile), Some(mean)) = (percentile, &mut result.mean) {
                    // The evidence is that of the equivalent share.
                    *mean = MeanEstimate {
                        count: mean.count,
                        ..percentile.at_confidence(DEFAULT_CONFIDENCE)
                    };
                    result.margin =
                        mean.interval.map(|interval| interval.margin_around(mean.value));
                }
            }
            results.push(result);
        }
        results
    }

    /// Returns each `(case, check)` of `target`.
    fn pairs_of(&self, target: usize) -> impl Iterator<Item = (usize, usize)> {
        let checks = self.criteria.checks_of(target);
        (0..self.runs.len())
            .flat_map(move |case| std::iter::repeat(case).zip(checks.clone()))
            .filter(|pair| !self.skipped.contains(pair))
    }

    /// Returns the `(case, check)` with the worst result for `target`, if it has any checks.
    fn worst_for_target(&self, target: usize) -> Option<(usize, usize)> {
        self.worst(&mut self.pairs_of(target))
    }

    /// Returns the case that limits the design, and the target that does worst in it.
    pub(crate) fn limiting_case(&self) -> (usize, usize) {
        let mut pairs = (0..self.criteria.claims.len()).flat_map(|target| self.pairs_of(target));
        self.worst(&mut pairs)
            .map_or((0, 0), |(case, check)| (case, self.criteria.checks[check].target))
    }

    /// Returns the `(case, check)` with the worst verdict, and among those with the least slack.
    fn worst(&self, pairs: &mut dyn Iterator<Item = (usize, usize)>) -> Option<(usize, usize)> {
        let scored = pairs.map(|(case, check)| {
            ((case, check), self.verdicts[case][check].rank(), self.evidence(case, check).slack())
        });
        scored.min_by(|a, b| a.1.cmp(&b.1).then(a.2.total_cmp(&b.2))).map(|(pair, ..)| pair)
    }
}
