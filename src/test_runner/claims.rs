//! Evaluates a claim about a metric, such as `lost == 0`, in as many runs as it needs.

use super::cases::{CheckSpec, TestSuite};
use super::culprit::FailedRun;
use super::evaluate::Evidence;
use super::evaluate::{CaseResult, replay_command};
use super::fax_account::FaxAccount;
use super::runs::{RunOutput, RunOutputs, seeds};
use super::sampling::{RUN_COUNTS, Sampling, accepts_forced_faults, affordable_runs};
use super::{Host, TestError, violations};
use crate::analysis::experiment::target_windows::TargetWindows;
use crate::base::statistics::interval::{Interval, MeanEstimate};
use crate::base::statistics::percentile::PooledPercentile;
use crate::record::metrics::{self, UNTRIGGERED_FAULTS};
use crate::record::outage_means::Censoring;
use crate::record::verdict::{CheckVerdict, ExactComparison};
use crate::report::busy_calls::CallMetricNames;
use crate::report::format;
use crate::report::outage::describe_censoring;
use crate::report::rare_faults;
use crate::scenario::fault_odds::{FaultOdds, RandomFailure};
use crate::scenario::{Comparison, Expectation, MetricClaim, Scenario};
use crate::verify::expect::{self, Evaluation};

/// Evaluates the claim `spec` of a suite, which has this index in `outputs`. Adds runs if it needs them.
pub(super) fn check(
    host: &dyn Host,
    (suite_index, suite): (usize, &TestSuite),
    spec: CheckSpec,
    outputs: &mut RunOutputs,
) -> Result<CaseResult, TestError> {
    let expectation = &suite.scenario(None).expect[spec.expectation];
    let claim = &expectation.that[spec.claim];
    let sampling = match spec.replications {
        None if outputs.get(suite_index, spec.variant, None).is_random => {
            Sampling::of_random_scenario(claim)
        }
        None | Some(1) => Sampling::OneRun,
        Some(_) => Sampling::of_replications(claim),
    };
    let odds = FaultOdds::of(suite.scenario(spec.variant));
    let check = ClaimCheck { host, suite, spec, expectation, claim, sampling, odds };
    if spec.replications.is_some() || sampling == Sampling::OneRun {
        let output_for_seed = |seed| outputs.get(suite_index, spec.variant, seed);
        let runs: Vec<_> = seeds(spec.replications).into_iter().map(output_for_seed).collect();
        return check.result(&runs);
    }
    let mut decisive_count = 0;
    for count in RUN_COUNTS {
        decisive_count = count;
        let runs = outputs.sample(host, (suite_index, suite), spec.variant, count)?;
        if runs.iter().any(|run| run.has_crashed) || !check.wants_runs(&runs) {
            break;
        }
    }
    check.result(&outputs.sample(host, (suite_index, suite), spec.variant, decisive_count)?)
}

struct ClaimCheck<'c> {
    host: &'c dyn Host,
    suite: &'c TestSuite,
    spec: CheckSpec,
    expectation: &'c Expectation,
    claim: &'c MetricClaim,
    sampling: Sampling,
    odds: FaultOdds,
}

impl ClaimCheck<'_> {
    fn scenario(&self) -> &Scenario {
        self.suite.scenario(self.spec.variant)
    }

    fn is_exact_comparison(&self) -> bool {
        self.claim.comparison == Comparison::Agrees
    }

    fn max_half_width(&self) -> f64 {
        expect::max_half_width(self.claim, self.expectation.within)
    }

    fn account(&self, runs: &[&RunOutput]) -> FaxAccount {
        FaxAccount::total(runs.iter().filter_map(|output| output.account(self.spec)))
    }

    fn censoring(&self, runs: &[&RunOutput]) -> Censoring {
        let mut total = Censoring::default();
        for run in runs {
            total += run.censoring(self.spec);
        }
        total
    }

    /// Returns whether the claim is about outages, and none of `runs` has one. Its zeros then prove nothing.
    fn lacks_outage(&self, runs: &[&RunOutput]) -> bool {
        self.claim.measure.starts_with("outage.") && runs.iter().all(|run| run.outages == 0)
    }

    /// Pools the claim's metric, if it is a percentile of several `runs` that differ.
    fn percentile<'r>(&self, runs: &[&'r RunOutput]) -> Option<PooledPercentile<'r>> {
        let level = metrics::percentile_level(&self.claim.measure)?;
        if self.sampling != Sampling::Mean || self.are_repetitions(runs) {
            return None;
        }
        let durations = runs.iter().map(|run| {
            (run.value(self.spec).map(|observation| observation.value), run.histogram(self.spec))
        });
        PooledPercentile::new(level, durations)
    }

    /// Returns whether the `runs` repeat each other, so that their calls are no sample.
    fn are_repetitions(&self, runs: &[&RunOutput]) -> bool {
        let values: Vec<_> = runs.iter().filter_map(|run| run.value(self.spec)).collect();
        self.scenario().is_scripted() && values.iter().all(|value| *value == values[0])
    }

    /// Returns whether further runs may decide the claim, or would cover further random faults.
    fn wants_runs(&self, runs: &[&RunOutput]) -> bool {
        let evaluation = self.evaluate(runs);
        let most = affordable_runs(self.scenario());
        match evaluation.verdict {
            CheckVerdict::Undecided => true,
            CheckVerdict::Passed | CheckVerdict::Vacuous => {
                let missing = self.missing_failure(&evaluation, runs);
                runs.len() < self.odds.runs_to_cover(most) as usize
                    || missing.is_some_and(|failure| failure.runs_needed() <= most)
            }
            CheckVerdict::Failed | CheckVerdict::Wrong => false,
        }
    }

    /// Returns a random failure without which the claim cannot pass, and which `runs` do not cover.
    fn missing_failure(
        &self,
        evaluation: &Evaluation,
        runs: &[&RunOutput],
    ) -> Option<RandomFailure> {
        let claim = self.claim;
        // A further check forces the faults for such a claim.
        if accepts_forced_faults(claim) {
            return None;
        }
        let needed = match (claim.as_share(), self.percentile(runs)) {
            (Some(share), Some(percentile)) => {
                self.odds.needed_for(&share, claim.share_of(&percentile).value()?)
            }
            _ if metrics::is_about_outages(&claim.measure) => {
                self.odds.needed_for(claim, evaluation.mean.map_or(0.0, |mean| mean.value))
            }
            _ => self.odds.needed_for(claim, evaluation.mean?.value),
        };
        let is_spared = runs.iter().all(|run| run.outages == 0);
        needed.filter(|failure| is_spared || runs.len() < failure.runs_needed() as usize)
    }

    fn evaluate(&self, runs: &[&RunOutput]) -> Evaluation {
        let Self { spec, claim, .. } = *self;
        let mut values: Vec<_> =
            runs.iter().filter_map(|output| Some((output.seed, output.value(spec)?))).collect();
        if self.lacks_outage(runs) {
            values.clear();
        }
        if self.are_repetitions(runs) {
            for (_, run) in &mut values {
                run.weight = None;
            }
        }
        let percentile = self.percentile(runs);
        let mut evaluation = if self.is_exact_comparison() {
            let allowance = self.expectation.allowance.unwrap_or(0.0);
            let max_half_width = spec.limits_interval_width.then(|| self.max_half_width());
            let stand_ins = percentile.map_or_default(|percentile| percentile.linearised());
            for ((_, run), stand_in) in values.iter_mut().zip(stand_ins.into_iter().flatten()) {
                *run = stand_in;
            }
            expect::evaluate_pooled_agreement(claim, allowance, max_half_width, &values)
        } else if let Some(percentile) = &percentile {
            expect::evaluate_pooled(claim, true, &values).with_percentile(claim, percentile)
        } else {
            expect::evaluate_pooled(claim, self.sampling == Sampling::Mean, &values)
        };
        if self.account(runs).are_most_undelivered() {
            evaluation.verdict = CheckVerdict::Failed;
        }
        evaluation.with_censoring(claim, self.censoring(runs))
    }

    /// Returns the failure for the first of `runs` in which the protocol has crashed, or has broken an invariant
    /// that no other check reports. That is so in the runs that a claim has added.
    fn find_violation(&self, runs: &[&RunOutput]) -> Result<Option<CaseResult>, TestError> {
        for (position, run) in runs.iter().enumerate() {
            let is_added = self.spec.replications.is_none() && position > 0;
            let seed = (is_added || self.spec.replications > Some(1)).then_some(run.seed);
            if let Some(checked) = run.checked.as_ref().filter(|_| run.has_crashed || is_added)
                && let Some(failure) = violations::in_scenario(
                    self.suite,
                    self.spec.variant,
                    seed,
                    &checked.trial.result,
                )?
            {
                return Ok(Some(failure));
            }
        }
        Ok(None)
    }

    fn result(&self, runs: &[&RunOutput]) -> Result<CaseResult, TestError> {
        if let Some(failure) = self.find_violation(runs)? {
            return Ok(failure);
        }
        let Self { host, suite, spec, claim, .. } = *self;
        let evaluation = self.evaluate(runs);
        if evaluation.verdict != CheckVerdict::Failed
            && let Some(failure) = self.missing_failure(&evaluation, runs)
        {
            return Ok(self.undecided_without(&failure, &evaluation, runs));
        }
        let mut summary = self.summary(&evaluation, runs);
        let rare = self.odds.rare_in(runs.len() as u32);
        if evaluation.verdict == CheckVerdict::Passed && !rare.is_empty() {
            summary = format!("{summary}; {}", rare_faults::describe(rare));
        }
        let worst = evaluation.worst.filter(|_| self.sampling != Sampling::OneRun);
        let worst_seed = worst.map(|(seed, _)| seed);
        let mut report = self.report(&summary, evaluation.verdict, worst, runs);
        let mut evidence = None;
        if let (CheckVerdict::Failed, Some((_, value))) = (evaluation.verdict, evaluation.worst) {
            let failed_run = FailedRun { host, suite, variant: spec.variant, seed: worst_seed };
            if let Some(job) = failed_run.find_culprit(claim, value)? {
                report += &failed_run.format_story(job)?;
                evidence = Some(Evidence::Fax { variant: spec.variant, seed: worst_seed, job });
            }
        }
        // The allowance is how far the exact value may lie outside the confidence interval.
        let allowance = self.expectation.allowance.unwrap_or(0.0) * claim.limit;
        let exact = evaluation.mean.and_then(|MeanEstimate { value: mean, interval, .. }| {
            let Interval { low, high } = interval?;
            Some(ExactComparison { value: claim.limit, mean, low, high, allowance })
        });
        let result = CaseResult {
            agreement: evaluation.agreement.zip(exact),
            evidence,
            ..CaseResult::new(evaluation.verdict, summary, report)
        };
        // A claim about the faults that never happen expects them.
        Ok(if claim.measure == UNTRIGGERED_FAULTS {
            result
        } else {
            result.requiring_faults(self.scenario(), runs)
        })
    }

    /// Returns the result of `runs` that lack a `failure` which the claim needs.
    fn undecided_without(
        &self,
        failure: &RandomFailure,
        evaluation: &Evaluation,
        runs: &[&RunOutput],
    ) -> CaseResult {
        let reason = rare_faults::describe(std::slice::from_ref(failure));
        let summary = match evaluation.mean {
            Some(mean) => format!("{}, but {reason}", format_value(self.claim, mean.value)),
            None => reason,
        };
        // Longer runs may leave the budget no room for more than the least number.
        let least = runs.len().min(self.spec.replications.map_or(RUN_COUNTS[0], |_| usize::MAX));
        let mut remedy = rare_faults::remedy(failure, self.scenario(), least as u32);
        let metric = &self.claim.measure;
        let is_total = !metrics::is_fraction(metric) && !metrics::is_extremum(metric);
        if is_total && metrics::is_about_outages(metric) {
            remedy += ". The limit is for one run, so scale it with `length`";
        }
        CaseResult::with_advice(CheckVerdict::Undecided, summary, &remedy)
    }

    /// Says that the claim covers the whole run, if a target would also cover its peak hours.
    fn scope_note(&self) -> &'static str {
        let metric = &self.claim.measure;
        let scenario = self.scenario().with_timed_batches();
        let has_peaks = !TargetWindows::new(&scenario).peak_hours(metric).is_empty();
        if has_peaks && !metrics::is_of_busy_hour(metric) { " over the whole run" } else { "" }
    }

    /// Describes what was seen, in one line.
    fn summary(&self, evaluation: &Evaluation, runs: &[&RunOutput]) -> String {
        let claim = self.claim;
        let censoring = self.censoring(runs);
        let mut summary = match (evaluation.mean, self.sampling) {
            _ if censoring.never > 0 => "never".to_owned(),
            (Some(mean), Sampling::OneRun) => format_value(claim, mean.value),
            (Some(_), Sampling::EachRun) => self.describe_each_run(evaluation, runs),
            (Some(mean), Sampling::Mean) => {
                let text = format_mean(claim, mean, self.scope_note())
                    + format::per_run_note(&claim.measure);
                // Otherwise the name of the check has the number of runs.
                match self.spec.replications {
                    None => text + &self.sampling.describe(runs.len()),
                    Some(_) => text,
                }
            }
            (None, _) if !runs.iter().any(|output| output.has_jobs) => {
                "no faxes were submitted".to_owned()
            }
            (None, _) if claim.measure.starts_with("outage.") && !self.scenario().has_faults() => {
                format!("{} has no value, because no fault is active", claim.measure)
            }
            (None, _) if self.lacks_outage(runs) => {
                format!("{} has no value, because no fault has happened", claim.measure)
            }
            (None, _) if claim.measure == "recovery_time" => {
                "recovery_time has no value, because no part has been repaired".to_owned()
            }
            (None, _) => format!("{} has no value", claim.measure),
        };
        let counts = describe_censoring(censoring);
        if censoring.never > 0 {
            summary = counts.unwrap_or(summary);
        } else if censoring.lower_bounds > 0 {
            summary = format!(
                "at least {summary}{}",
                counts.map_or_default(|counts| format!("; {counts}"))
            );
        }
        summary.extend(self.account(runs).note().map(|note| format!("; {note}")));
        summary.extend(busy_calls_note(claim, self.scenario(), self.spec, runs));
        summary.extend(claim.triviality_error().map(|reason| format!(" (warning: {reason})")));
        summary
    }

    fn describe_each_run(&self, evaluation: &Evaluation, runs: &[&RunOutput]) -> String {
        let Self { claim, spec, .. } = *self;
        let (_, worst) = evaluation.worst.expect("a run has a value");
        let values: Vec<_> = runs.iter().filter_map(|run| Some(run.value(spec)?.value)).collect();
        let misses = values.iter().filter(|&&value| !claim.comparison.holds(value, claim.limit));
        let worst_text = format_value(claim, worst);
        let count = runs.len();
        if values.len() == count && values.iter().all(|value| value.total_cmp(&worst).is_eq()) {
            return format!("{worst_text} in each of {count} runs");
        }
        match misses.count() {
            0 => format!("{worst_text} in the worst of {count} runs"),
            failing => format!("{worst_text} in the worst of {count} runs; missed in {failing}"),
        }
    }

    /// Returns the lines that say what was expected and seen in `runs`, and how to repeat the `worst`.
    fn report(
        &self,
        summary: &str,
        verdict: CheckVerdict,
        worst: Option<(u64, f64)>,
        runs: &[&RunOutput],
    ) -> String {
        let count = runs.len();
        let Self { suite, claim, .. } = *self;
        let options = suite.options(self.spec.variant);
        let policy = options.iter().find_map(|option| option.strip_prefix("policy="));
        let policy_text = policy.map_or(String::new(), |policy| format!(", under {policy}"));
        let condition = &claim.to_string();
        let runs_text = self.sampling.describe(count);
        let mut lines = vec![
            format!("expected  {condition}{runs_text}{policy_text}"),
            format!("seen      {summary}"),
        ];
        if let Some((seed, value)) = worst {
            lines.push(format!("worst     {}, with seed {seed}", format_value(claim, value)));
        }
        if verdict == CheckVerdict::Undecided {
            lines.push(if self.is_exact_comparison() {
                let half_width = format_precise(claim, self.max_half_width());
                format!("fix       use more or longer runs: the confidence interval must be within {half_width}")
            } else {
                format!("fix       set `replications` above {count}, or move the limit away from the mean")
            });
        }
        let endless_run = runs.iter().find(|run| count > 1 && run.censoring(self.spec).never > 0);
        let worst_seed = worst.map(|(seed, _)| seed).or(endless_run.map(|run| run.seed));
        lines.push(format!("replay    {}", replay_command(&suite.file, worst_seed, &options)));
        lines.join("\n") + "\n"
    }
}

/// For a claim about blocked faxes, returns the note that counts the calls with a busy signal.
fn busy_calls_note(
    claim: &MetricClaim,
    scenario: &Scenario,
    spec: CheckSpec,
    runs: &[&RunOutput],
) -> Option<String> {
    let counts = runs.iter().filter_map(|output| output.busy_calls(spec));
    let total = counts.reduce(|sum, next| sum + next)?;
    Some(CallMetricNames::for_blocked_metric(&claim.measure, scenario)?.claim_suffix(&total))
}

fn format_mean(
    claim: &MetricClaim,
    MeanEstimate { value, interval, .. }: MeanEstimate,
    scope: &str,
) -> String {
    let (format, confidence_percent): (fn(&MetricClaim, f64) -> String, _) = match claim.comparison
    {
        Comparison::Agrees => (format_precise, 99),
        _ => (format_value, 95),
    };
    let mean = format(claim, value) + scope;
    let Some(Interval { low, high }) = interval else {
        return format!("{mean}, from a single run");
    };
    let high = if metrics::is_fraction(&claim.measure) { high.min(1.0) } else { high };
    format!(
        "{mean}, {confidence_percent} % interval {} to {}",
        // No metric can be negative.
        format(claim, low.max(0.0)),
        format(claim, high)
    )
}

/// Formats `value` with its unit and five significant digits, or more if the integer part is
/// longer.
fn format_precise(claim: &MetricClaim, value: f64) -> String {
    let magnitude = if value == 0.0 { 0.0 } else { libm::floor(libm::log10(value.abs())) };
    let decimals = (4.0 - magnitude).clamp(0.0, 12.0) as usize;
    let number = format!("{value:.decimals$}");
    // The unit "1" marks a dimensionless metric.
    if claim.unit == "1" { number } else { format!("{number} {}", claim.unit) }
}

/// Formats a value of the claim's metric.
fn format_value(claim: &MetricClaim, value: f64) -> String {
    format::value_against_limit(value, claim.unit, claim.limit, &claim.limit_text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_have_as_many_decimals_as_they_need() {
        let formatted = |unit, value| {
            let measure = String::new();
            let comparison = crate::scenario::Comparison::Less;
            format_value(
                &MetricClaim { measure, unit, comparison, limit: 0.0, limit_text: String::new() },
                value,
            )
        };
        assert_eq!(formatted("s", 143.217_4), "2 min 23 s");
        assert_eq!(formatted("s", 120.0), "2 min");
        assert_eq!(formatted("B", 1_000.0), "1000 B");
        assert_eq!(formatted("1", 100.0), "100");
        assert_eq!(formatted("1", 0.123_45), "0.1235");
        assert_eq!(formatted("erlang", 1.5), "1.5 erlang");
    }
}
