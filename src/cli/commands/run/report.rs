//! Writes the report of a run (an HTML page and its charts) next to the run's other
//! files.

use super::stories;
use crate::analysis::study_store::staged_files::StagedFiles;
use crate::cli::exit::Failure;
use crate::cli::runner::ConsoleDriver;
use crate::cli::study::figure_options::FigureOptions;
use crate::record::Results;
use crate::record::outage_account::OutageCourse;
use crate::record::state_history::StateHistory;
use crate::record::time_series::{RunData, TimeSeries};
use crate::record::timeline::RunTimeline;
use crate::report::busy_calls::CallMetricNames;
use crate::report::format;
use crate::report::origin::Command;
use crate::report::outage::picture::{OutagePicture, PicturedRun};
use crate::report::outage::qualify;
use crate::report::page::{self, FILE};
use crate::report::run::page::{ExpectationResult, RunPage};
use crate::scenario::Scenario;
use crate::trace::{self, animation};
use crate::verify::expect;

/// What was recorded over the time of a run.
pub(super) struct RunCourse {
    pub(super) series: TimeSeries,
    pub(super) timeline: RunTimeline,
    pub(super) outages: OutageCourse,
    /// `None` if the site is too large for an animation.
    pub(super) history: Option<StateHistory>,
}

/// Writes the page, the animation and the charts. The page also lists the other `files`.
pub(super) fn write(
    folder: &mut StagedFiles,
    scenario: &Scenario,
    results: &Results,
    course: RunCourse,
    figures: FigureOptions,
    command: &Command,
    mut files: Vec<String>,
) -> Result<(), Failure> {
    let RunCourse { mut series, timeline, outages, history } = course;
    let record = &results.record;
    stories::fill_in(scenario, &mut series.remarkable)?;
    if let Some(history) = history {
        let run = trace::ScenarioRun::new(scenario, &ConsoleDriver);
        let film = animation::html_page_of(&run, &history, None)?;
        folder.write_bytes(page::animation::FILE, film.as_bytes())?;
        files.push(page::animation::FILE.to_owned());
    }
    let outage = OutagePicture::of(vec![PicturedRun {
        name: record.policy.clone(),
        summary: "",
        course: &outages,
    }]);
    let page = RunPage {
        run: RunData { record, course: &series },
        results,
        timeline: &timeline,
        outage: outage.as_ref(),
        scenario: Some(scenario),
        expectations: &evaluate_expectations(scenario, results),
        size: figures.size,
        command,
        files: &files.iter().map(String::as_str).collect::<Vec<_>>(),
    };
    let report = page.report();
    figures.stage_charts(folder, &report)?;
    Ok(folder.write_bytes(FILE, page.render(&report).as_bytes())?)
}

/// Evaluates the scenario's expectations that apply to this single run. It skips those that need
/// several replications, overridden values or another policy.
fn evaluate_expectations(scenario: &Scenario, results: &Results) -> Vec<ExpectationResult> {
    let applicable = scenario.expect.iter().filter(|expectation| {
        let policies = expectation.policy.as_ref();
        expectation.replications.is_none()
            && expectation.set.is_empty()
            && policies.is_none_or(|policies| policies.contains(&scenario.policy))
    });
    let claims = applicable.flat_map(|expectation| &expectation.that);
    let values = results.values();
    let evaluated = claims.map(|claim| {
        let value = expect::find_metric_value(claim, &values);
        let evaluation = expect::evaluate(claim, false, &[(results.record.seed, value)]);
        let censoring = expect::find_censoring(claim, &values);
        let evaluation = evaluation.with_censoring(claim, censoring);
        let format_value =
            |it| format::value_against_limit(it, claim.unit, claim.limit, &claim.limit_text);
        let mut observed =
            qualify(value.map(format_value), censoring).unwrap_or_else(|| "no value".to_owned());
        if let Some(call_metrics) = CallMetricNames::for_blocked_metric(&claim.measure, scenario) {
            observed += &call_metrics
                .counts_in_run(&values)
                .map_or_else(String::new, |counts| call_metrics.claim_suffix(&counts));
        }
        ExpectationResult { claim: claim.to_string(), seen: observed, verdict: evaluation.verdict }
    });
    evaluated.collect()
}
