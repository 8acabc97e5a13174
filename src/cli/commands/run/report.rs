//! Writes the report of a run (an HTML page, its charts and their data) next to the run's other
//! files.

use std::io::Write as _;

use super::stories;
use crate::cli::exit::Failure;
use crate::cli::output::folder::StagedFolder;
use crate::cli::runner::ConsoleDriver;
use crate::record::Results;
use crate::record::time_series::{RunData, TimeSeries};
use crate::record::timeline::RunTimeline;
use crate::report::busy_calls::CallMetricNames;
use crate::report::origin::Command;
use crate::report::page::run::{self, ExpectationResult, RunReport};
use crate::report::page::{self, FILE};
use crate::report::{csv, format};
use crate::scenario::Scenario;
use crate::trace::{self, animation};
use crate::verify::expect;

/// The files that every output folder has, in addition to `origin.json`.
pub(super) const RESULT_FILES: [&str; 5] =
    ["metrics.csv", "servers.csv", "takeovers.csv", "jobs.csv", "xferfaxlog"];

/// Writes the report page, its supporting files and, if given, `extra_page` as `(file name, HTML)`.
/// Returns the names of the files written.
pub(super) fn write(
    folder: &StagedFolder,
    scenario: &Scenario,
    results: &Results,
    (mut series, timeline): (TimeSeries, &RunTimeline),
    (command, extra_page): (&Command, Option<(&str, String)>),
) -> Result<Vec<String>, Failure> {
    let record = &results.record;
    // `remarkable` holds the failed and the slowest jobs. The report describes their events in
    // sentences.
    stories::fill_in(scenario, record.start, &mut series.remarkable)?;
    folder.write(run::TIME_SERIES_FILE, &|out| csv::time_series(&series, out))?;
    folder.write(run::OUTAGES_FILE, &|out| csv::outages(&series, out))?;
    folder.write(run::DISTRIBUTIONS_FILE, &|out| csv::delivery_times(&series, out))?;
    let run_data = RunData { record, course: &series };
    let (mut figures, diagram) = (run::figures(run_data), run::diagram(scenario, record, timeline));
    figures.retain(|figure| figure.name != run::DIAGRAM_NAME);
    folder.write(run::DELIVERY_CDF_FILE, &|out| run::write_delivery_cdf_csv(timeline, out))?;
    let expectation_results = evaluate_expectations(scenario, results);
    let report = RunReport {
        run: run_data,
        results,
        run_timeline: timeline,
        diagram: Some(&diagram),
        figures: &figures,
        expectations: &expectation_results,
    };
    let charts = report.charts();
    let mut files: Vec<String> =
        [run::TIME_SERIES_FILE, run::OUTAGES_FILE, run::DISTRIBUTIONS_FILE, run::DELIVERY_CDF_FILE]
            .map(str::to_owned)
            .into();
    if !results.record.findings.causes.reruns.is_empty() {
        folder.write(page::causes::FILE, &|out| {
            page::causes::write_csv(&results.record.findings, out)
        })?;
        files.push(page::causes::FILE.to_owned());
    }
    let chart_files = charts.iter().map(|(chart, ..)| (&*chart.name, chart.to_svg()));
    let figure_files = figures.iter().map(|figure| (&*figure.name, figure.svg.clone()));
    for (name, svg) in
        chart_files.chain([(run::DIAGRAM_NAME, diagram.svg.clone())]).chain(figure_files)
    {
        let name = format!("{name}.svg");
        folder.write(&name, &|mut out| Ok(out.write_all(svg.as_bytes())?))?;
        files.push(name);
    }
    if let Some(animation) =
        animation::html_page(&trace::ScenarioRun::new(scenario, &ConsoleDriver), None)?
    {
        folder.write(page::animation::FILE, &|mut out| Ok(out.write_all(animation.as_bytes())?))?;
        files.push(page::animation::FILE.to_owned());
    }
    if let Some((name, page)) = extra_page {
        folder.write(name, &|mut out| Ok(out.write_all(page.as_bytes())?))?;
        files.push(name.to_owned());
    }
    let file_names: Vec<_> =
        RESULT_FILES.into_iter().chain(files.iter().map(String::as_str)).collect();
    let page = report.html(&charts, command, &file_names);
    folder.write(FILE, &|mut out| Ok(out.write_all(page.as_bytes())?))?;
    files.push(FILE.to_owned());
    Ok(files)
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
        let format_value =
            |it| format::value_against_limit(it, claim.unit, claim.limit, &claim.limit_text);
        let mut observed = value.map_or_else(|| "no value".to_owned(), format_value);
        if let Some(call_metrics) = CallMetricNames::for_blocked_metric(&claim.measure, scenario) {
            observed += &call_metrics
                .counts_in_run(&values)
                .map_or_else(String::new, |counts| call_metrics.claim_suffix(&counts));
        }
        ExpectationResult { claim: claim.to_string(), seen: observed, verdict: evaluation.verdict }
    });
    evaluated.collect()
}
