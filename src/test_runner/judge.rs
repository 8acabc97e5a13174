//! Makes the checks: runs what they need, judges, and puts into words what was expected, what was
//! seen, and how to see it again.

use std::time::{Duration, Instant};

use super::cases::{About, Case, Subject, What};
use super::fax::Wrong;
use super::golden;
use super::plan::{Ran, Runs, seeds};
use super::{Host, TestError};
use crate::ids::JobId;
use crate::record::verdict::{CheckRecord, CheckVerdict, ExactComparison};
use crate::report::busy_calls::CallMetricNames;
use crate::report::format::{self, shell_quote};
use crate::scenario::{Comparison, MetricClaim, ScenarioError};
use crate::statistics::interval::{Interval, MeanEstimate};
use crate::verify::expect::{self, Agreement};

/// How a check came out.
pub(super) struct Found {
    pub(super) verdict: CheckVerdict,
    /// What was seen, in a few words.
    pub(super) seen: String,
    /// All there is to say, in lines.
    pub(super) report: String,
    /// Of a claim that agrees with an exact value: how it stands to that.
    pub(super) agreement: Option<(Agreement, ExactComparison)>,
    /// The fax that shows why it failed, if one alone can.
    pub(super) fax: Option<Fax>,
}

/// A fax of a run: the variant of the scenario, the seed where that is not its own, and the job.
pub(crate) type Fax = (Option<usize>, Option<u64>, JobId);

/// Of each check the fax that shows why it failed, if one does.
pub(crate) type Faxes = Vec<Option<Fax>>;

impl Found {
    /// What is not about an exact value.
    pub(super) const fn new(verdict: CheckVerdict, seen: String, report: String) -> Self {
        Self { verdict, seen, report, agreement: None, fax: None }
    }

    /// It is as it should be.
    pub(super) fn passed(seen: impl Into<String>) -> Self {
        Self::new(CheckVerdict::Passed, seen.into(), String::new())
    }

    /// A file is wrong.
    pub(super) fn wrong(report: impl Into<String>) -> Self {
        let report = report.into();
        let first = report.lines().next().unwrap_or_default().to_owned();
        Self::new(CheckVerdict::Wrong, first, report)
    }
}

/// Makes all checks, in order, and says how long each took, and which fax shows why it failed. With `bless` golden records
/// are written, not compared.
pub(crate) fn all(
    host: &dyn Host,
    subjects: &[Subject],
    bless: bool,
) -> Result<(Vec<CheckRecord>, Vec<Duration>, Faxes), TestError> {
    let mut runs = Runs::make(host, subjects)?;
    let (mut checks, mut times, mut faxes) = (Vec::new(), Vec::new(), Vec::new());
    let mut agreements = Vec::new();
    for (number, subject) in subjects.iter().enumerate() {
        for Case { name, line, what } in &subject.cases {
            let took = runs.time_of(number, what);
            let begun = Instant::now();
            let found = match *what {
                What::Nothing(ref problem) => nothing(subject, problem),
                What::NoChecks => no_checks(subject),
                What::Claim(about) => {
                    claim(host, subject, about, &|seed| runs.of(number, about.variant, seed))?
                }
                What::Messages(about) => {
                    messages(host, subject, about, &|seed| runs.of(number, about.variant, seed))?
                }
                What::Golden => golden::record(host, subject, runs.of(number, None, None), bless)?,
                What::Letters => golden::letters(subject, runs.of(number, None, None), bless)?,
                What::Story => golden::story(host, subject, runs.of(number, None, None), bless)?,
            };
            let Found { verdict, seen, report, agreement, fax } = found;
            let (agreement, exact) = agreement.unzip();
            let (file, line, name) = (subject.file.clone(), *line, name.clone());
            checks.push(CheckRecord { file, line, name, verdict, seen, report, exact });
            agreements.push(agreement);
            faxes.push(fax);
            times.push(took + begun.elapsed());
        }
    }
    forgive_misses(&mut checks, &agreements);
    Ok((checks, times, faxes))
}

/// One exact value in a hundred lies outside its interval by chance: where no more do than that explains,
/// of all values together, they pass.
fn forgive_misses(checks: &mut [CheckRecord], agreements: &[Option<Agreement>]) {
    let values = agreements.iter().flatten().count();
    let missed = agreements.iter().filter(|it| **it == Some(Agreement::Missed)).count();
    let allowed = expect::misses_allowed(values);
    for (check, _) in
        checks.iter_mut().zip(agreements).filter(|(_, it)| **it == Some(Agreement::Missed))
    {
        let note = format!(
            "outside the interval; misses: {missed} of {values}, sampling error allows {allowed}"
        );
        check.seen = format!("{} ({note})", check.seen);
        check.report.insert_str(0, &format!("sampling  {note}\n"));
        if missed <= allowed {
            check.verdict = CheckVerdict::Passed;
        }
    }
}

/// A scenario that can't be run; one that is not there has left a golden record behind.
fn nothing(subject: &Subject, problem: &ScenarioError) -> Found {
    if subject.path.exists() {
        return Found::wrong(problem.to_string());
    }
    Found::wrong(format!(
        "a golden record exists, but {} does not; delete the record, or rename it to match its scenario",
        subject.file
    ))
}

/// A scenario that was named and says nothing of how it should be.
fn no_checks(subject: &Subject) -> Found {
    if !subject.options(None).is_empty() {
        let report = "the scenario has no expectations, and --set skips golden records\n";
        return Found::new(
            CheckVerdict::Vacuous,
            "there is nothing to check".to_owned(),
            report.to_owned(),
        );
    }
    let report = format!(
        "the scenario has no expectations and no golden record; add an [[expect]] table, or run\n\
         faxsim test {} --bless\n",
        format::path_argument(&subject.file)
    );
    Found::new(CheckVerdict::Vacuous, "there is nothing to check".to_owned(), report)
}

/// Judges a claim by its runs.
fn claim<'r>(
    host: &dyn Host,
    subject: &Subject,
    about: About,
    run: &dyn Fn(Option<u64>) -> &'r Ran,
) -> Result<Found, TestError> {
    let expectation = &subject.scenario(None).expect[about.expectation];
    let that = &expectation.that[about.claim];
    let runs: Vec<_> = seeds(about).into_iter().map(run).collect();
    let values: Vec<_> = runs.iter().map(|ran| (ran.seed, ran.value(about))).collect();
    let is_about_mean = about.replications.is_some();
    let agrees = that.comparison == Comparison::Agrees;
    let width = expect::max_half_width(that, expectation.within);
    let share_allowed = expectation.allowance.unwrap_or(0.0);
    let allowance = share_allowed * that.limit;
    let judgement = if agrees {
        expect::evaluate_agreement(that, share_allowed, about.full.then_some(width), &values)
    } else {
        expect::evaluate(that, is_about_mean, &values)
    };
    let seen = match judgement.mean {
        Some(mean) if is_about_mean => mean_in_words(that, mean),
        Some(mean) => amount(that, mean.value),
        None if !runs.iter().any(|ran| ran.offered) => "no faxes were submitted".to_owned(),
        None => format!("{} has no value", that.measure),
    };
    let heard = runs.iter().filter_map(|ran| ran.heard(about)).reduce(|one, other| one + other);
    let calls = CallMetricNames::for_blocked_metric(&that.measure, subject.scenario(about.variant))
        .zip(heard);
    let seen = seen + &calls.map_or_else(String::new, |(calls, heard)| calls.claim_suffix(&heard));
    let warning = that.triviality_error().map(|said| format!(" (warning: {said})"));
    let seen = seen + &warning.unwrap_or_default();
    let worst = judgement.worst.filter(|_| is_about_mean);
    let of_mean = about.replications.map_or(String::new(), |of| format!(", the mean of {of} runs"));
    let options = subject.options(about.variant);
    let rules = options.iter().find_map(|option| option.strip_prefix("rules="));
    let under =
        rules.map_or(String::new(), |rules| format!(", under {}", format::policy_name(rules)));
    let mut lines = vec![format!("expected  {that}{of_mean}{under}"), format!("seen      {seen}")];
    if let Some((seed, value)) = worst {
        lines.push(format!("worst     {}, with seed {seed}", amount(that, value)));
    }
    if judgement.verdict == CheckVerdict::Undecided {
        lines.push(if agrees {
            let width = precise(that, width);
            format!(
                "fix       use more or longer runs: the confidence interval must be within {width}"
            )
        } else {
            "fix       raise `replications`, or move the limit away from the mean".to_owned()
        });
    }
    let of_worst = worst.map(|(seed, _)| seed);
    lines.push(format!("replay    {}", replay(&subject.file, of_worst, &options)));
    let mut report = lines.join("\n") + "\n";
    let mut fax = None;
    if let (CheckVerdict::Failed, false, Some((_, value))) =
        (judgement.verdict, agrees, judgement.worst)
    {
        let wrong = Wrong { host, subject, variant: about.variant, seed: of_worst };
        if let Some(job) = wrong.by_claim(that, value)? {
            report += &wrong.tell(job)?;
            fax = Some((about.variant, of_worst, job));
        }
    }
    let exact = judgement.mean.and_then(|MeanEstimate { value: mean, interval, .. }| {
        let Interval { low, high } = interval?;
        Some(ExactComparison { value: that.limit, mean, low, high, allowance })
    });
    Ok(Found {
        agreement: judgement.agreement.zip(exact),
        fax,
        ..Found::new(judgement.verdict, seen, report)
    })
}

/// Judges whether in each run there is a fax with the messages that are expected.
fn messages<'r>(
    host: &dyn Host,
    subject: &Subject,
    about: About,
    run: &dyn Fn(Option<u64>) -> &'r Ran,
) -> Result<Found, TestError> {
    let expected = &subject.scenario(None).expect[about.expectation].messages;
    let seeds = seeds(about);
    let is_without = |seed: &&Option<u64>| {
        run(**seed).farthest(about).is_none_or(|(_, count)| count < expected.len())
    };
    let Some(&which) = seeds.iter().find(is_without) else {
        let first = run(seeds[0]).farthest(about);
        return Ok(Found::passed(
            first.map_or_else(String::new, |(job, _)| format!("job {}", job.0)),
        ));
    };
    let ran = run(which);
    let farthest = ran.farthest(about);
    let (verdict, seen) = match farthest {
        _ if !ran.offered => (CheckVerdict::Vacuous, "no faxes were submitted".to_owned()),
        None => (CheckVerdict::Failed, format!("no fax has {}", expected[0])),
        Some((job, count)) => {
            let (had, next) = (&expected[count - 1], &expected[count]);
            (CheckVerdict::Failed, format!("job {} has {had}, and no {next} after it", job.0))
        }
    };
    let options = subject.options(about.variant);
    let mut report = format!(
        "expected  a fax with {}\nseen      {seen}\nreplay    {}\n",
        expected.join(", then "),
        replay(&subject.file, which, &options)
    );
    let job = farthest.filter(|_| verdict == CheckVerdict::Failed).map(|(job, _)| job);
    if let Some(job) = job {
        report += &Wrong { host, subject, variant: about.variant, seed: which }.tell(job)?;
    }
    let fax = job.map(|job| (about.variant, which, job));
    Ok(Found { fax, ..Found::new(verdict, seen, report) })
}

fn mean_in_words(that: &MetricClaim, MeanEstimate { value, interval, .. }: MeanEstimate) -> String {
    let (amount, level): (fn(&MetricClaim, f64) -> String, _) = match that.comparison {
        Comparison::Agrees => (precise, 99),
        _ => (amount, 95),
    };
    let mean = amount(that, value);
    let Some(Interval { low, high }) = interval else {
        return format!("{mean}, from a single run");
    };
    format!("{mean}, {level} % interval {} to {}", amount(that, low), amount(that, high))
}

/// A value with its unit, to five digits.
fn precise(claim: &MetricClaim, value: f64) -> String {
    let magnitude = if value == 0.0 { 0.0 } else { libm::floor(libm::log10(value.abs())) };
    let decimals = (4.0 - magnitude).clamp(0.0, 12.0) as usize;
    let number = format!("{value:.decimals$}");
    if claim.unit == "1" { number } else { format!("{number} {}", claim.unit) }
}

/// A value of the claim's measure.
fn amount(claim: &MetricClaim, value: f64) -> String {
    format::value_against_limit(value, claim.unit, claim.limit, &claim.limit_text)
}

/// The command that runs it again.
fn replay(file: &str, seed: Option<u64>, options: &[String]) -> String {
    format!("faxsim run {}", arguments(file, seed, options))
}

/// What says which run, behind a verb.
pub(super) fn arguments(file: &str, seed: Option<u64>, options: &[String]) -> String {
    let seed = seed.map_or(String::new(), |seed| format!(" --seed {seed}"));
    let shown = |option: &String| match option.strip_prefix("rules=") {
        Some(policy) => format!("rules={}", format::policy_name(policy)),
        None => option.clone(),
    };
    let options = options.iter().flat_map(|it| [" --set ".to_owned(), shell_quote(&shown(it))]);
    format!("{}{seed}{}", format::path_argument(file), options.collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_have_as_many_decimals_as_they_need() {
        let amount = |unit, value| {
            let measure = String::new();
            let comparison = crate::scenario::Comparison::Less;
            amount(
                &MetricClaim { measure, unit, comparison, limit: 0.0, limit_text: String::new() },
                value,
            )
        };
        assert_eq!(amount("s", 143.217_4), "143.217 s");
        assert_eq!(amount("s", 120.0), "120 s");
        assert_eq!(amount("B", 1_000.0), "1000 B");
        assert_eq!(amount("1", 100.0), "100");
        assert_eq!(amount("1", 0.123_45), "0.1235");
        assert_eq!(amount("erlang", 1.5), "1.5 erlang");
    }

    #[test]
    fn a_command_can_be_copied() {
        assert_eq!(replay("a/b.toml", Some(7), &[]), "faxsim run a/b.toml --seed 7");
        assert_eq!(
            replay("a b.toml", None, &["rules=seed".to_owned()]),
            "faxsim run \"a b.toml\" --set rules=seed"
        );
    }
}
