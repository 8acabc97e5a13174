//! Evaluates the checks from the outputs of their runs. Each
//! report says what was expected, what was observed, and how to reproduce it.

use super::cases::{CaseKind, CheckSpec, TestSuite};
use super::culprit::FailedRun;
use super::followed::FaxAccount;
use super::protocol_checks::ProtocolChecker;
use super::runs::{RunOutput, RunOutputs, runs_of, seeds};
use super::{Host, TestError};
use super::{golden, violations};
use crate::ids::JobId;
use crate::record::metrics::with_preferred_names;
use crate::record::verdict::{CheckVerdict, ExactComparison};
use crate::report::busy_calls::CallMetricNames;
use crate::report::format::{self, shell_quote};
use crate::scenario::{Comparison, MetricClaim, Scenario, ScenarioError};
use crate::statistics::interval::{Interval, MeanEstimate};
use crate::verify::expect::{self, Agreement};

/// The result of one check.
pub(super) struct CaseResult {
    pub(super) verdict: CheckVerdict,
    /// The observed result, in a few words.
    pub(super) summary: String,
    /// The full, multi-line report.
    pub(super) report: String,
    /// For a comparison with an exact value from theory: how well the mean agrees, and the numbers
    /// compared.
    pub(super) agreement: Option<(Agreement, ExactComparison)>,
    /// The fax that explains the failure, if a single fax does.
    pub(super) culprit: Option<CulpritFax>,
}

/// Identifies the fax that explains a failure: the index of the scenario variant (`None` for the
/// unmodified scenario), the seed (`None` for the scenario's own) and the job.
pub(crate) type CulpritFax = (Option<usize>, Option<u64>, JobId);

impl CaseResult {
    /// Creates a result without an exact-value comparison or a culprit.
    pub(super) const fn new(verdict: CheckVerdict, summary: String, report: String) -> Self {
        Self { verdict, summary, report, agreement: None, culprit: None }
    }

    pub(super) fn passed(summary: impl Into<String>) -> Self {
        Self::new(CheckVerdict::Passed, summary.into(), String::new())
    }

    pub(super) fn with_advice(verdict: CheckVerdict, summary: String, advice: &str) -> Self {
        let report = format!("seen      {summary}\nfix       {advice}\n");
        Self::new(verdict, summary, report)
    }

    /// Creates the result for a file that is missing or invalid.
    pub(super) fn invalid_file(report: impl Into<String>) -> Self {
        let report = report.into();
        let first_line = report.lines().next().unwrap_or_default().to_owned();
        // The verdict `Wrong` refers to the input file, not to the result of a run.
        Self::new(CheckVerdict::Wrong, first_line, report)
    }
}

/// Evaluates checks whose runs have ended.
pub(super) struct Evaluator<'h> {
    host: &'h dyn Host,
    /// Whether golden records are written instead of compared.
    bless: bool,
    protocol_checker: ProtocolChecker<'h>,
}

impl<'h> Evaluator<'h> {
    pub(super) fn new(host: &'h dyn Host, bless: bool) -> Self {
        Self { host, bless, protocol_checker: ProtocolChecker::new(host) }
    }

    /// Evaluates a check of `suite`, which has this index in `runs`.
    pub(super) fn evaluate(
        &mut self,
        suite: &TestSuite,
        suite_index: usize,
        kind: &CaseKind,
        runs: &RunOutputs,
    ) -> Result<CaseResult, TestError> {
        let Self { host, bless, .. } = *self;
        let (variant, seeds) = runs_of(kind).unwrap_or_default();
        let output_for_seed = |seed| runs.get(suite_index, variant, seed);
        let own_runs: Vec<_> =
            seeds.into_iter().map(|seed| (seed, output_for_seed(seed))).collect();
        match *kind {
            CaseKind::Protocol(ref case) => match self
                .protocol_checker
                .check(suite, case, &own_runs)
            {
                Err(TestError::Input(problem)) => Ok(CaseResult::invalid_file(problem.to_string())),
                result => result,
            },
            _ if let Some(failure) = find_crash(suite, variant, &own_runs)? => Ok(failure),
            CaseKind::Invalid(ref problem) => Ok(invalid_scenario_result(suite, problem)),
            CaseKind::NoChecks => Ok(no_checks_result(suite)),
            CaseKind::Claim(spec) => check_claim(host, suite, spec, &output_for_seed),
            CaseKind::Messages(spec) => check_messages(host, suite, spec, &output_for_seed),
            CaseKind::Golden => {
                golden::check_golden_file(host, suite, output_for_seed(None), bless)
            }
            CaseKind::Letters => golden::check_letters(suite, output_for_seed(None), bless),
            CaseKind::Story => golden::check_story(host, suite, output_for_seed(None), bless),
        }
    }
}

/// Returns the failure for the first of `runs` in which the protocol has crashed.
fn find_crash(
    suite: &TestSuite,
    variant: Option<usize>,
    runs: &[(Option<u64>, &RunOutput)],
) -> Result<Option<CaseResult>, TestError> {
    match runs.iter().find(|(_, output)| output.has_crashed) {
        Some((seed, RunOutput { checked: Some(checked), .. })) => {
            violations::in_scenario(suite, variant, *seed, &checked.trial.result)
        }
        _ => Ok(None),
    }
}

/// Returns the result for a scenario that cannot be loaded. The file may not exist at all, because
/// a golden record is enough for a scenario to be discovered.
fn invalid_scenario_result(suite: &TestSuite, problem: &ScenarioError) -> CaseResult {
    if suite.path.exists() {
        return CaseResult::invalid_file(problem.to_full_text());
    }
    CaseResult::invalid_file(format!(
        "a golden record exists, but {} does not; delete the record, or rename it to match its scenario",
        suite.file
    ))
}

/// Returns the result for a scenario that the user named but that has nothing to check.
fn no_checks_result(suite: &TestSuite) -> CaseResult {
    if !suite.options(None).is_empty() {
        let report = "the scenario has no expectations, and --set skips golden records\n";
        return CaseResult::new(
            CheckVerdict::Vacuous,
            "there is nothing to check".to_owned(),
            report.to_owned(),
        );
    }
    let report = format!(
        "the scenario has no expectations and no golden record; add an [[expect]] table, or run\n\
         faxsim test {} --bless\n",
        format::path_argument(&suite.file)
    );
    CaseResult::new(CheckVerdict::Vacuous, "there is nothing to check".to_owned(), report)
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

/// Evaluates a claim about a metric, such as `lost == 0`. `output_for_seed` returns the output of
/// the run with a given seed.
fn check_claim<'r>(
    host: &dyn Host,
    suite: &TestSuite,
    spec: CheckSpec,
    output_for_seed: &dyn Fn(Option<u64>) -> &'r RunOutput,
) -> Result<CaseResult, TestError> {
    let expectation = &suite.scenario(None).expect[spec.expectation];
    let claim = &expectation.that[spec.claim];
    let runs: Vec<_> = seeds(spec.replications).into_iter().map(output_for_seed).collect();
    let mut values: Vec<_> =
        runs.iter().filter_map(|output| Some((output.seed, output.value(spec)?))).collect();
    if suite.scenario(spec.variant).is_scripted()
        && values.iter().all(|(_, run)| *run == values[0].1)
    {
        // The runs repeat each other, so their calls are no sample.
        for (_, run) in &mut values {
            run.weight = None;
        }
    }
    let is_mean_claim = spec.replications.is_some();
    let is_exact_comparison = claim.comparison == Comparison::Agrees;
    let max_half_width = expect::max_half_width(claim, expectation.within);
    // The allowance is how far the exact value may lie outside the confidence interval.
    let relative_allowance = expectation.allowance.unwrap_or(0.0);
    let allowance = relative_allowance * claim.limit;
    let mut evaluation = if is_exact_comparison {
        expect::evaluate_pooled_agreement(
            claim,
            relative_allowance,
            spec.limits_interval_width.then_some(max_half_width),
            &values,
        )
    } else {
        expect::evaluate_pooled(claim, is_mean_claim, &values)
    };
    let account = FaxAccount::total(runs.iter().filter_map(|output| output.account(spec)));
    if account.are_most_undelivered(claim) {
        evaluation.verdict = CheckVerdict::Failed;
    }
    let mut summary = match evaluation.mean {
        Some(mean) if is_mean_claim => {
            format_mean(claim, mean) + format::per_run_note(&claim.measure)
        }
        Some(mean) => format_value(claim, mean.value),
        None if !runs.iter().any(|output| output.has_jobs) => "no faxes were submitted".to_owned(),
        None => format!("{} has no value", claim.measure),
    };
    let note = match evaluation.verdict {
        CheckVerdict::Passed => account.note_on_pass(claim),
        _ => account.note_on_miss(claim, runs.len()),
    };
    summary.extend(note.map(|note| format!("; {note}")));
    summary.extend(busy_calls_note(claim, suite.scenario(spec.variant), spec, &runs));
    summary.extend(claim.triviality_error().map(|reason| format!(" (warning: {reason})")));
    let worst = evaluation.worst.filter(|_| is_mean_claim);
    let mean_text =
        spec.replications.map_or(String::new(), |count| format!(", the mean of {count} runs"));
    let options = suite.options(spec.variant);
    let policy = options.iter().find_map(|option| option.strip_prefix("rules="));
    let policy_text =
        policy.map_or(String::new(), |policy| format!(", under {}", format::policy_name(policy)));
    let mut lines = vec![
        format!("expected  {}{mean_text}{policy_text}", with_preferred_names(&claim.to_string())),
        format!("seen      {summary}"),
    ];
    if let Some((seed, value)) = worst {
        lines.push(format!("worst     {}, with seed {seed}", format_value(claim, value)));
    }
    if evaluation.verdict == CheckVerdict::Undecided {
        lines.push(if is_exact_comparison {
            let max_half_width_text = format_precise(claim, max_half_width);
            format!(
                "fix       use more or longer runs: the confidence interval must be within {max_half_width_text}"
            )
        } else {
            "fix       raise `replications`, or move the limit away from the mean".to_owned()
        });
    }
    let worst_seed = worst.map(|(seed, _)| seed);
    lines.push(format!("replay    {}", replay_command(&suite.file, worst_seed, &options)));
    let mut report = lines.join("\n") + "\n";
    let mut culprit = None;
    if let (CheckVerdict::Failed, false, Some((_, value))) =
        (evaluation.verdict, is_exact_comparison, evaluation.worst)
    {
        let failed_run = FailedRun { host, suite, variant: spec.variant, seed: worst_seed };
        let followed = output_for_seed(worst_seed).account(spec).and_then(|own| own.culprit);
        let suspect = match followed {
            Some(job) => Some(job),
            None => failed_run.find_culprit(claim, value)?,
        };
        if let Some(job) = suspect {
            report += &failed_run.format_story(job)?;
            culprit = Some((spec.variant, worst_seed, job));
        }
    }
    let exact = evaluation.mean.and_then(|MeanEstimate { value: mean, interval, .. }| {
        let Interval { low, high } = interval?;
        Some(ExactComparison { value: claim.limit, mean, low, high, allowance })
    });
    Ok(CaseResult {
        agreement: evaluation.agreement.zip(exact),
        culprit,
        ..CaseResult::new(evaluation.verdict, summary, report)
    })
}

/// Checks that every run has a fax whose messages include the expected sequence.
fn check_messages<'r>(
    host: &dyn Host,
    suite: &TestSuite,
    spec: CheckSpec,
    output_for_seed: &dyn Fn(Option<u64>) -> &'r RunOutput,
) -> Result<CaseResult, TestError> {
    let expected = &suite.scenario(None).expect[spec.expectation].messages;
    let seeds = seeds(spec.replications);
    let lacks_full_match = |seed: &&Option<u64>| {
        output_for_seed(**seed)
            .longest_match(spec)
            .is_none_or(|(_, matched_count)| matched_count < expected.len())
    };
    let Some(&failing_seed) = seeds.iter().find(lacks_full_match) else {
        let first_run_match = output_for_seed(seeds[0]).longest_match(spec);
        return Ok(CaseResult::passed(
            first_run_match.map_or_else(String::new, |(job, _)| format!("job {}", job.0)),
        ));
    };
    let output = output_for_seed(failing_seed);
    let longest_match = output.longest_match(spec);
    let (verdict, summary) = match longest_match {
        _ if !output.has_jobs => (CheckVerdict::Vacuous, "no faxes were submitted".to_owned()),
        None => (CheckVerdict::Failed, format!("no fax has {}", expected[0])),
        Some((job, matched_count)) => {
            let (last_matched, next) = (&expected[matched_count - 1], &expected[matched_count]);
            (
                CheckVerdict::Failed,
                format!("job {} has {last_matched}, and no {next} after it", job.0),
            )
        }
    };
    let options = suite.options(spec.variant);
    let mut report = format!(
        "expected  a fax with {}\nseen      {summary}\nreplay    {}\n",
        expected.join(", then "),
        replay_command(&suite.file, failing_seed, &options)
    );
    let job = longest_match.filter(|_| verdict == CheckVerdict::Failed).map(|(job, _)| job);
    if let Some(job) = job {
        report += &FailedRun { host, suite, variant: spec.variant, seed: failing_seed }
            .format_story(job)?;
    }
    let culprit = job.map(|job| (spec.variant, failing_seed, job));
    Ok(CaseResult { culprit, ..CaseResult::new(verdict, summary, report) })
}

fn format_mean(claim: &MetricClaim, MeanEstimate { value, interval, .. }: MeanEstimate) -> String {
    let (format, confidence_percent): (fn(&MetricClaim, f64) -> String, _) = match claim.comparison
    {
        Comparison::Agrees => (format_precise, 99),
        _ => (format_value, 95),
    };
    let mean = format(claim, value);
    let Some(Interval { low, high }) = interval else {
        return format!("{mean}, from a single run");
    };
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

/// Returns the command that repeats a run.
fn replay_command(file: &str, seed: Option<u64>, options: &[String]) -> String {
    format!("{} {}", format::command("run"), run_arguments(file, seed, options))
}

/// Formats the command-line arguments that identify a run: file, seed and `--set` options.
pub(super) fn run_arguments(file: &str, seed: Option<u64>, options: &[String]) -> String {
    let seed = seed.map_or(String::new(), |seed| format!(" --seed {seed}"));
    let display_option = |option: &String| match option.strip_prefix("rules=") {
        Some(policy) => format!("rules={}", format::policy_name(policy)),
        None => option.clone(),
    };
    let options =
        options.iter().flat_map(|it| [" --set ".to_owned(), shell_quote(&display_option(it))]);
    format!("{}{seed}{}", format::path_argument(file), options.collect::<String>())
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
        assert_eq!(formatted("s", 143.217_4), "143.217 s");
        assert_eq!(formatted("s", 120.0), "120 s");
        assert_eq!(formatted("B", 1_000.0), "1000 B");
        assert_eq!(formatted("1", 100.0), "100");
        assert_eq!(formatted("1", 0.123_45), "0.1235");
        assert_eq!(formatted("erlang", 1.5), "1.5 erlang");
    }

    #[test]
    fn replay_command_is_quoted_for_the_shell() {
        assert_eq!(replay_command("a/b.toml", Some(7), &[]), "faxsim run a/b.toml --seed 7");
        assert_eq!(
            replay_command("a b.toml", None, &["rules=seed".to_owned()]),
            "faxsim run \"a b.toml\" --set rules=seed"
        );
    }
}
