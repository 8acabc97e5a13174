//! Evaluates each check as soon as its runs have ended, and reports the results in order.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use super::cases::{TestCase, TestSuite};
use super::evaluate::{CaseResult, Evaluator, Evidence};
use super::runs::{RunOutput, RunOutputs, RunPlan};
use super::{Host, RunConsumer, TestError};
use crate::record::verdict::{CheckRecord, CheckVerdict};
use crate::verify::expect::{self, Agreement};

/// Executes all checks, and passes each result to the `host`. Returns, for each check, the fax that explains its
/// failure. With `bless`, golden records are written instead of compared.
pub(crate) fn run_checks(
    host: &dyn Host,
    suites: &[TestSuite],
    bless: bool,
) -> Result<Vec<Option<Evidence>>, TestError> {
    let plan = RunPlan::new(suites);
    let mut pending = VecDeque::new();
    for (index, suite) in suites.iter().enumerate() {
        pending.extend(suite.cases.iter().map(|case| (index, case)));
    }
    let mut schedule = Schedule {
        host,
        suites,
        plan: &plan,
        outputs: RunOutputs::default(),
        evaluator: Evaluator::new(host, bless),
        pending,
        evidence: Vec::new(),
        exact_comparisons: 0,
        held_back: Vec::new(),
    };
    schedule.evaluate()?;
    host.run_all(
        plan.len(),
        &|index, progress| plan.execute(suites, index, progress),
        &mut schedule,
    )?;
    schedule.report_held_back();
    Ok(schedule.evidence)
}

/// A result that waits for the end, because it or an earlier one is a miss.
struct HeldResult {
    check: CheckRecord,
    duration: Duration,
    /// Whether an exact value from theory is outside the 99 % confidence interval of the simulated mean.
    is_miss: bool,
}

struct Schedule<'a> {
    host: &'a dyn Host,
    suites: &'a [TestSuite],
    plan: &'a RunPlan,
    outputs: RunOutputs,
    evaluator: Evaluator<'a>,
    /// The checks to come, each with the index of its suite.
    pending: VecDeque<(usize, &'a TestCase)>,
    /// One for each check so far.
    evidence: Vec<Option<Evidence>>,
    exact_comparisons: usize,
    held_back: Vec<HeldResult>,
}

impl Schedule<'_> {
    fn has_runs_of_next_check(&self) -> bool {
        let needed = self.plan.needed_counts.get(self.evidence.len());
        needed.is_some_and(|&count| count <= self.outputs.complete_count)
    }

    fn evaluate_check(&mut self, suite_index: usize, case: &TestCase) -> Result<(), TestError> {
        let suite = &self.suites[suite_index];
        let run_time = self.outputs.take_wall_time(suite_index, &case.kind);
        let start = Instant::now();
        let CaseResult { verdict, summary, report, agreement, evidence } =
            self.evaluator.evaluate(suite, suite_index, &case.kind, &mut self.outputs)?;
        let (agreement, exact) = agreement.unzip();
        let check = CheckRecord {
            file: suite.file.clone(),
            line: case.line,
            name: case.name.clone(),
            verdict,
            seen: summary,
            report,
            exact,
        };
        let duration = run_time + start.elapsed();
        let is_miss = agreement == Some(Agreement::Missed);
        self.evidence.push(evidence);
        self.exact_comparisons += usize::from(agreement.is_some());
        if is_miss || !self.held_back.is_empty() {
            self.held_back.push(HeldResult { check, duration, is_miss });
        } else {
            self.host.report(check, duration);
        }
        Ok(())
    }

    /// Corrects for multiple comparisons. About 1 % of them are misses by chance, so the misses pass unless there
    /// are more than sampling error explains.
    fn report_held_back(&mut self) {
        let comparisons = self.exact_comparisons;
        let missed = self.held_back.iter().filter(|result| result.is_miss).count();
        let allowed = expect::misses_allowed(comparisons);
        let note = format!(
            "outside the interval; misses: {missed} of {comparisons}, sampling error allows {allowed}"
        );
        for HeldResult { mut check, duration, is_miss } in self.held_back.drain(..) {
            if is_miss {
                check.seen = format!("{} ({note})", check.seen);
                check.report.insert_str(0, &format!("sampling  {note}\n"));
                if missed <= allowed {
                    check.verdict = CheckVerdict::Passed;
                }
            }
            self.host.report(check, duration);
        }
    }
}

impl RunConsumer for Schedule<'_> {
    fn accept(&mut self, index: usize, output: RunOutput) -> bool {
        self.outputs.add(self.plan, index, output);
        self.has_runs_of_next_check()
    }

    fn evaluate(&mut self) -> Result<(), TestError> {
        while self.has_runs_of_next_check()
            && let Some((suite_index, case)) = self.pending.pop_front()
        {
            self.evaluate_check(suite_index, case)?;
        }
        Ok(())
    }
}
