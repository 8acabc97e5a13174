//! Evaluates the checks from the outputs of their runs. Each
//! report says what was expected, what was observed, and how to reproduce it.

use super::cases::{CaseKind, CheckSpec, TestSuite};
use super::culprit::FailedRun;
use super::protocol_checks::ProtocolChecker;
use super::runs::{RunOutput, RunOutputs, runs_of, seeds};
use super::targets::TargetChecker;
use super::{Host, TestError, claims, golden, violations};
use crate::base::ids::JobId;
use crate::record::verdict::{CheckVerdict, ExactComparison};
use crate::report::format::{self, shell_quote};
use crate::scenario::{Scenario, ScenarioError};
use crate::verify::expect::Agreement;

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
    pub(super) evidence: Option<Evidence>,
}

/// The material from which a report draws a failure.
pub(crate) enum Evidence {
    /// One fax of a run. The variant is `None` for the unmodified scenario, and the seed for its own.
    Fax { variant: Option<usize>, seed: Option<u64>, job: JobId },
    /// The sequence chart of a counterexample, as SVG.
    Chart(String),
}

impl CaseResult {
    /// Creates a result without an exact-value comparison or evidence.
    pub(super) const fn new(verdict: CheckVerdict, summary: String, report: String) -> Self {
        Self { verdict, summary, report, agreement: None, evidence: None }
    }

    pub(super) fn passed(summary: impl Into<String>) -> Self {
        Self::new(CheckVerdict::Passed, summary.into(), String::new())
    }

    pub(super) fn with_advice(verdict: CheckVerdict, summary: String, advice: &str) -> Self {
        let report = format!("seen      {summary}\nfix       {advice}\n");
        Self::new(verdict, summary, report)
    }

    /// Turns a pass into a vacuous check if a scheduled fault has happened in none of its `runs`.
    pub(super) fn requiring_faults(self, scenario: &Scenario, runs: &[&RunOutput]) -> Self {
        if self.verdict != CheckVerdict::Passed {
            return self;
        }
        let is_untriggered = runs.iter().all(|run| run.untriggered_faults > 0);
        let (reason, remedy) = match scenario.unmeasured_faults() {
            Some(reason) => (reason, "change `length`, `warm-up` or the fault's time"),
            None if is_untriggered
                && let Some(reason) = scenario.untriggered_fault_warning(1, 1) =>
            {
                (reason, "change the fault's trigger")
            }
            None => return self,
        };
        let advice = format!("{remedy}, or switch the fault off with `active = false`");
        Self::with_advice(CheckVerdict::Vacuous, reason, &advice)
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
    target_checker: TargetChecker,
}

impl<'h> Evaluator<'h> {
    pub(super) fn new(host: &'h dyn Host, bless: bool) -> Self {
        Self {
            host,
            bless,
            protocol_checker: ProtocolChecker::new(host),
            target_checker: TargetChecker::default(),
        }
    }

    /// Evaluates a check of `suite`, which has this index in `runs`.
    pub(super) fn evaluate(
        &mut self,
        suite: &TestSuite,
        suite_index: usize,
        kind: &CaseKind,
        runs: &mut RunOutputs,
    ) -> Result<CaseResult, TestError> {
        let Self { host, bless, .. } = *self;
        if let CaseKind::Claim(spec) = *kind {
            return claims::check(host, (suite_index, suite), spec, runs);
        }
        let (variant, seeds) = runs_of(kind).unwrap_or_default();
        let output_for_seed = |seed| runs.get(suite_index, variant, seed);
        let own_runs: Vec<_> =
            seeds.into_iter().map(|seed| (seed, output_for_seed(seed))).collect();
        let result = match *kind {
            CaseKind::Protocol(ref case) => match self
                .protocol_checker
                .check(suite, case, &own_runs)
            {
                Err(TestError::Input(problem)) => Ok(CaseResult::invalid_file(problem.to_string())),
                result => result,
            },
            _ if let Some(failure) = find_crash(suite, variant, &own_runs)? => Ok(failure),
            CaseKind::Invalid(ref problem) => Ok(invalid_scenario_result(suite, problem)),
            CaseKind::Target(index) => self.target_checker.check(host, suite, suite_index, index),
            CaseKind::NoChecks => Ok(no_checks_result(suite)),
            CaseKind::Claim(_) => unreachable!("claims choose their own runs"),
            CaseKind::Messages(spec) => check_messages(host, suite, spec, &output_for_seed),
            CaseKind::Golden => {
                golden::check_golden_file(host, suite, output_for_seed(None), bless)
            }
            CaseKind::Letters => golden::check_letters(suite, output_for_seed(None), bless),
            CaseKind::Story => golden::check_story(host, suite, output_for_seed(None), bless),
        }?;
        if own_runs.is_empty() || bless {
            return Ok(result);
        }
        let outputs: Vec<_> = own_runs.iter().map(|&(_, output)| output).collect();
        Ok(result.requiring_faults(suite.scenario(variant), &outputs))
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
        let report =
            "the scenario has no expectations or targets, and --set skips golden records\n";
        return CaseResult::new(
            CheckVerdict::Vacuous,
            "there is nothing to check".to_owned(),
            report.to_owned(),
        );
    }
    let report = format!(
        "the scenario has no expectations, targets or golden record; add an [[expect]] table, or run\n\
         faxsim test {} --bless\n",
        format::path_argument(&suite.file)
    );
    CaseResult::new(CheckVerdict::Vacuous, "there is nothing to check".to_owned(), report)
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
            let last_matched = &expected[matched_count - 1];
            let next = &expected[matched_count];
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
    let evidence = job.map(|job| Evidence::Fax { variant: spec.variant, seed: failing_seed, job });
    Ok(CaseResult { evidence, ..CaseResult::new(verdict, summary, report) })
}

/// Returns the command that repeats a run.
pub(super) fn replay_command(file: &str, seed: Option<u64>, options: &[String]) -> String {
    format!("{} {}", format::command("run"), run_arguments(file, seed, options))
}

/// Formats the command-line arguments that identify a run: file, seed and `--set` options.
pub(super) fn run_arguments(file: &str, seed: Option<u64>, options: &[String]) -> String {
    let seed = seed.map_or(String::new(), |seed| format!(" --seed {seed}"));
    let display_option = |option: &String| match option.strip_prefix("policy=") {
        Some(policy) => format!("policy={policy}"),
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
    fn replay_command_is_quoted_for_the_shell() {
        assert_eq!(replay_command("a/b.toml", Some(7), &[]), "faxsim run a/b.toml --seed 7");
        assert_eq!(
            replay_command("a b.toml", None, &["policy=patent".to_owned()]),
            "faxsim run \"a b.toml\" --set policy=patent"
        );
    }
}
