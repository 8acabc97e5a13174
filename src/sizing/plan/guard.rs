//! Lets `faxsim test` guard the answer of a plan, by judging a file's targets as a plan does.

use crate::analysis::Analysis;
use crate::analysis::error::AnalysisError;
use crate::base::words::capitalise;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::record::verdict::{CheckVerdict, JudgedTarget};
use crate::report::{format, rare_faults};
use crate::scenario::fault_odds::FaultOdds;
use crate::scenario::{MetricClaim, Scenario};
use crate::sizing::capacity::candidates::Candidates;
use crate::sizing::capacity::{PlanJudge, RunSpec};
use crate::sizing::cases::Requirements;
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::report::clock::RunClock;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::plan::Condition;

impl Analysis {
    /// Judges the targets that the file states, in that order, with the runs and windows of a plan.
    pub(crate) fn judge_stated_targets(&self) -> Result<Vec<JudgedTarget>, AnalysisError> {
        let loaded = self.site();
        let scenario = &loaded.scenario;
        let requirements = Requirements::default();
        let claims = requirements.targets(loaded)?.claims;
        let candidates = Candidates { loaded, axes: &[], requirements, resource: None };
        let limit = RunLimit::new(None, scenario);
        let source = &mut |purpose: &str, runs: &[RunSpec<'_>]| self.store.results(purpose, runs);
        let results = PlanJudge::new(candidates, limit, source)
            .assess(&[], &[Condition::AsWritten], "targets")?
            .remove(0)
            .targets;
        let mut judged = Vec::new();
        for (result, claim) in results.iter().zip(&claims).take(scenario.targets().len()) {
            let mut seen = describe_result(result, scenario);
            let warning = fault_warning(scenario, std::slice::from_ref(claim), limit);
            seen.extend(warning.map(|warning| format!(". {}", warning.trim_end_matches('.'))));
            let verdict = match result.verdict {
                _ if !result.applies => CheckVerdict::Vacuous,
                TargetVerdict::Yes => CheckVerdict::Passed,
                TargetVerdict::No => CheckVerdict::Failed,
                TargetVerdict::Undecided => CheckVerdict::Undecided,
            };
            judged.push(JudgedTarget { verdict, seen });
        }
        Ok(judged)
    }
}

/// Returns a phrase such as "98.4 % answered, from 10:00 to 11:00".
fn describe_result(result: &TargetResult, scenario: &Scenario) -> String {
    let mut text = result.rounded_result().unwrap_or_else(|| "no value".to_owned());
    let clock =
        RunClock { start: scenario.start.since_monday(), end: scenario.measured_window().until };
    text.extend(result.window.map(|window| format!(", {}", clock.format_window(window))));
    if result.applies && result.verdict == TargetVerdict::Undecided {
        text += ", which the runs cannot tell from the limit";
    }
    text
}

/// Names the random faults that the runs of a plan do not cover, and says if a target needs them.
pub(super) fn fault_warning(
    scenario: &Scenario,
    targets: &[MetricClaim],
    limit: RunLimit,
) -> Option<String> {
    let odds = FaultOdds::of(scenario);
    if let Some(claim) = targets.iter().find(|claim| metrics::is_about_outages(&claim.measure)) {
        let rare = odds.rare_in(limit.most);
        let remedy = rare_faults::remedy(rare.first()?, scenario, limit.usual);
        return Some(format!("To judge `{claim}`, {}; {remedy}.", rare_faults::describe(rare)));
    }
    let rare = odds.rare_in(limit.usual);
    (!rare.is_empty()).then(|| {
        let failover = format::command("failover");
        format!("{}, which `{failover}` tries.", capitalise(&rare_faults::describe(rare)))
    })
}
