//! The report of a run: a page, its pictures and their values, beside the other files of the run.

use std::io::Write as _;

use super::super::exit::Failure;
use super::super::folder::Folder;
use super::super::running::Console;
use super::stories;
use crate::record::Results;
use crate::record::time_series::{RunData, TimeSeries};
use crate::record::timeline::RunTimeline;
use crate::report::busy_calls::CallMetricNames;
use crate::report::csv;
use crate::report::format;
use crate::report::origin::Command;
use crate::report::page::run::{self, ExpectationResult, RunReport};
use crate::report::page::{self, FILE};
use crate::scenario::Scenario;
use crate::trace::{self, animation};
use crate::verify::expect;

/// The files in every folder beside `origin.json`.
pub(super) const FILES: [&str; 5] =
    ["metrics.csv", "servers.csv", "takeovers.csv", "jobs.csv", "xferfaxlog"];

/// Writes the page and what belongs to it, with another page beside it; the names of the files.
pub(super) fn write(
    folder: &Folder<'_>,
    scenario: &Scenario,
    results: &Results,
    (mut course, day): (TimeSeries, &RunTimeline),
    (command, other): (&Command, Option<(&str, String)>),
) -> Result<Vec<String>, Failure> {
    let record = &results.record;
    stories::tell(scenario, record.start, &mut course.remarkable)?;
    folder.write(run::TIME_SERIES_FILE, &|out| csv::time_series(&course, out))?;
    folder.write(run::OUTAGES_FILE, &|out| csv::outages(&course, out))?;
    folder.write(run::DISTRIBUTIONS_FILE, &|out| csv::delivery_times(&course, out))?;
    let seen = RunData { record, course: &course };
    let figures = run::figures(seen);
    folder.write(run::ARRIVALS_FILE, &|out| run::write_arrivals_csv(day, out))?;
    let expected = expected(scenario, results);
    let report = RunReport { run: seen, results, day, figures: &figures, expected: &expected };
    let pictures = report.charts();
    let mut files: Vec<String> =
        [run::TIME_SERIES_FILE, run::OUTAGES_FILE, run::DISTRIBUTIONS_FILE, run::ARRIVALS_FILE]
            .map(str::to_owned)
            .into();
    let drawn = pictures.iter().map(|(picture, ..)| (&*picture.name, picture.to_svg()));
    let all = figures.iter().map(|figure| (&*figure.name, figure.svg.clone()));
    for (name, svg) in drawn.chain(all) {
        let name = format!("{name}.svg");
        folder.write(&name, &|mut out| Ok(out.write_all(svg.as_bytes())?))?;
        files.push(name);
    }
    if let Some(film) = animation::html_page(&trace::ScenarioRun::new(scenario, &Console), None)? {
        folder.write(page::animation::FILE, &|mut out| Ok(out.write_all(film.as_bytes())?))?;
        files.push(page::animation::FILE.to_owned());
    }
    if let Some((name, page)) = other {
        folder.write(name, &|mut out| Ok(out.write_all(page.as_bytes())?))?;
        files.push(name.to_owned());
    }
    let beside: Vec<_> = FILES.into_iter().chain(files.iter().map(String::as_str)).collect();
    let page = report.html(&pictures, command, &beside);
    folder.write(FILE, &|mut out| Ok(out.write_all(page.as_bytes())?))?;
    files.push(FILE.to_owned());
    Ok(files)
}

/// What the scenario expects of this very run, judged.
fn expected(scenario: &Scenario, results: &Results) -> Vec<ExpectationResult> {
    let of_this_run = scenario.expect.iter().filter(|expectation| {
        let rules = expectation.rules.as_ref();
        expectation.replications.is_none()
            && expectation.set.is_empty()
            && rules.is_none_or(|rules| rules.contains(&scenario.rules))
    });
    let claims = of_this_run.flat_map(|expectation| &expectation.that);
    let values = results.values();
    let judged = claims.map(|claim| {
        let value = expect::find_metric_value(claim, &values);
        let judgement = expect::evaluate(claim, false, &[(results.record.seed, value)]);
        let beside =
            |it| format::value_against_limit(it, claim.unit, claim.limit, &claim.limit_text);
        let mut seen = value.map_or_else(|| "no value".to_owned(), beside);
        if let Some(calls) = CallMetricNames::for_blocked_metric(&claim.measure, scenario) {
            seen += &calls
                .counts_in_run(&values)
                .map_or_else(String::new, |heard| calls.claim_suffix(&heard));
        }
        ExpectationResult { claim: claim.to_string(), seen, verdict: judgement.verdict }
    });
    judged.collect()
}
