//! Writes the report of a run (an HTML page and its charts) next to the run's other
//! files.

use super::stories;
use crate::analysis::study_store::staged_files::StagedFiles;
use crate::base::user_files::layout::chart_file;
use crate::cli::exit::Failure;
use crate::cli::runner::ConsoleDriver;
use crate::record::Results;
use crate::record::outage_account::OutageCourse;
use crate::record::state_history::StateHistory;
use crate::record::time_series::{RunData, TimeSeries};
use crate::record::timeline::RunTimeline;
use crate::report::busy_calls::CallMetricNames;
use crate::report::format;
use crate::report::origin::Command;
use crate::report::outage::picture::OutagePicture;
use crate::report::outage::qualify;
use crate::report::page::run::{self, ExpectationResult, RunReport};
use crate::report::page::{self, FILE};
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
    command: &Command,
    mut files: Vec<String>,
) -> Result<(), Failure> {
    let RunCourse { mut series, timeline, outages, history } = course;
    let record = &results.record;
    // `remarkable` holds the failed and the slowest jobs. The report describes their events in
    // sentences.
    stories::fill_in(scenario, record.start, &mut series.remarkable)?;
    let run_data = RunData { record, course: &series };
    let diagram = run::diagram(scenario, record, &timeline);
    let outage = OutagePicture::of(vec![(record.policy.clone(), &outages)]);
    let report = RunReport {
        run: run_data,
        results,
        run_timeline: &timeline,
        outage: outage.as_ref(),
        diagram: Some(&diagram),
        figures: &run::figures(run_data),
        expectations: &evaluate_expectations(scenario, results),
    };
    let charts = report.charts();
    let mut texts = vec![diagram.file()];
    let outage_chart = outage.as_ref().map(|picture| picture.draw(None));
    for chart in charts.iter().map(|(chart, ..)| chart).chain(&outage_chart) {
        texts.extend(chart.name.map(|name| (chart_file(name), chart.to_svg())));
    }
    if let Some(history) = history {
        let run = trace::ScenarioRun::new(scenario, &ConsoleDriver);
        let film = animation::html_page_of(&run, &history, None)?;
        texts.push((page::animation::FILE.to_owned(), film));
    }
    for (name, text) in texts {
        folder.write_bytes(&name, text.as_bytes())?;
        files.push(name);
    }
    let file_names: Vec<_> = files.iter().map(String::as_str).collect();
    Ok(folder.write_bytes(FILE, report.html(&charts, command, &file_names).as_bytes())?)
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
