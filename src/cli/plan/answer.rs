//! The capacity assessment of `faxsim plan`: reports whether the scenario's lines or channels are
//! sufficient, as a summary and optionally as an HTML page. If `--choose` is given without
//! `--report`, `--also` or costs, the `search` module handles the command instead.

use super::{Plan, early_verdict, parse_target, usage};
use crate::cli::exit::{Exit, Failure};
use crate::cli::reporting::ReportWriter;
use crate::cli::{screen, what_if};
use crate::experiment::Source;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::capacity::{
    CapacityRequest, default_max_runs, plan_capacity_reporting, situations,
};
use crate::experiment::criteria::{Criteria, Period, Targets};
use crate::record::capacity::{CapacityPlan, OutageSubject, SituationKind};
use crate::report::origin::Command;
use crate::report::page;
use crate::report::page::capacity::ScenarioSource;
use crate::report::{capacity, json};
use crate::scenario::{Axis, LoadedScenario, unquote};
use crate::study_store::fingerprint::fingerprint;
use crate::what_if::PageInput;

/// Renders a report's page from the scenario, the command and the names of the files beside it.
type RenderPage<'f> = &'f dyn Fn(&ScenarioSource<'_>, &Command, &[&str]) -> String;

impl Plan {
    /// Sizes the lines or channels for each situation (the baseline, an outage, or another `--also`
    /// condition) and prints the answer. `axis` is the range of `--choose`, if given.
    pub(super) fn assess_capacity(
        &self,
        loaded: &LoadedScenario,
        targets: &Targets,
        axis: Option<&Axis>,
    ) -> Result<(), Failure> {
        let command = self.report_command(loaded)?;
        let report = self.start_report(&command)?;
        let request = self.build_request(loaded, targets, axis)?;
        let answer = plan_capacity_reporting(
            &request,
            &mut |status, runs, work| self.run_batch(status, runs, work),
            &mut |assessment| early_verdict::print(&loaded.scenario, &request.resource, assessment),
        )?;
        // The first situation is the baseline.
        if answer.situations[0].expected_faxes <= 0.0 {
            return Err(Failure::new(
                Exit::Vacuous,
                "the scenario has no traffic, so there is nothing to size",
            ));
        }
        self.finish_report(report, loaded, self.choose.first(), &|source, command, files| {
            page::capacity::html(&answer, source, command, files)
        })?;
        screen::print(&if self.json {
            json::plan::render_plan(&answer)
        } else {
            capacity::render_text(&answer)
        })?;
        self.open_report()?;
        check_conclusive(&answer)
    }

    /// Returns the command that a report records. Fails with `--out`, which stores only the runs of
    /// a plain search.
    pub(super) fn report_command(&self, loaded: &LoadedScenario) -> Result<Command, Failure> {
        if self.study.out.is_some() {
            return Err(usage(
                "--out works only with a single --choose, and not with --also, --report or costs; use --report to save the result",
            ));
        }
        let mut command = self.command_line();
        command.blake3 = Some(fingerprint(loaded, ""));
        Ok(command)
    }

    pub(super) fn start_report<'c>(
        &self,
        command: &'c Command,
    ) -> Result<Option<ReportWriter<'c>>, Failure> {
        let start = |path| ReportWriter::start(path, self.study.force, command);
        self.report.as_deref().map(start).transpose()
    }

    /// Writes the page that `html` renders and the what-if page, if there is a `report`. `choose`
    /// is the range of the what-if page's first slider.
    pub(super) fn finish_report(
        &self,
        report: Option<ReportWriter<'_>>,
        loaded: &LoadedScenario,
        choose: Option<&String>,
        html: RenderPage<'_>,
    ) -> Result<(), Failure> {
        let Some(mut report) = report else { return Ok(()) };
        let name = self.file.file_name().unwrap_or(self.file.as_os_str()).to_string_lossy();
        let source =
            ScenarioSource { title: &loaded.scenario.title, name: &name, text: loaded.text() };
        let page_options = PageInput {
            targets: self.targets.clone(),
            choose: choose.cloned(),
            vary: self.sliders.vary.clone(),
            ..PageInput::default()
        };
        if let Some(page) = what_if::page(&self.file, loaded, page_options) {
            report.add_text(page::WHAT_IF_FILE, &page)?;
        }
        report.finish(&[], |(command, files)| html(&source, command, files))
    }

    /// Opens the report in the browser if `--open` was given.
    pub(super) fn open_report(&self) -> Result<(), Failure> {
        match &self.report {
            Some(path) if self.open => screen::open(&path.join(page::FILE)),
            _ => Ok(()),
        }
    }

    /// Returns the baseline and the situations of `--also` and `--survive-server`, each with its
    /// targets. Outages at other peaks come last, so that the rest keep their positions, and
    /// are left out if no target covers their traffic.
    pub(super) fn situations(
        &self,
        loaded: &LoadedScenario,
        targets: &Targets,
    ) -> Result<Vec<(SituationKind, Targets)>, String> {
        let mut situations = vec![(SituationKind::Baseline, targets.clone())];
        let mut at_other_peaks = Vec::new();
        for text in &self.also {
            let invalid = |message: String| format!("--also \"{text}\": {message}");
            let (mut kinds, target_texts) = situations::parse(text, loaded).map_err(invalid)?;
            let claims: Vec<_> = target_texts
                .into_iter()
                .map(|target| parse_target(target, loaded))
                .collect::<Result<_, _>>()?;
            let situation_targets = if claims.is_empty() {
                targets.clone()
            } else {
                Targets { claims, are_default: false }
            };
            at_other_peaks.extend(kinds.drain(1..).map(|kind| (kind, situation_targets.clone())));
            situations.push((kinds.remove(0), situation_targets));
        }
        if let Some(duration) = self.survive_server {
            let (subject, scenario) = (OutageSubject::EachServer, &loaded.scenario);
            let outage = situations::schedule_outage(subject, None, duration, scenario)?;
            let situation = |outage| (SituationKind::Outage(outage), targets.clone());
            let others = situations::at_other_peaks(&outage, scenario);
            at_other_peaks.extend(others.into_iter().map(situation));
            situations.push(situation(outage));
        }
        at_other_peaks.retain(|(kind, targets)| {
            let period = kind.outage().map_or(Period::WholeRun, |it| Period::Outage(it.window));
            !Criteria::new(&loaded.scenario, targets, period).checks.is_empty()
        });
        situations.extend(at_other_peaks);
        Ok(situations)
    }

    fn build_request(
        &self,
        loaded: &LoadedScenario,
        targets: &Targets,
        axis: Option<&Axis>,
    ) -> Result<CapacityRequest, Failure> {
        let scenario = &loaded.scenario;
        let name = self.file.display().to_string();
        let source = Source { name: &name, text: loaded.text() };
        let resource = match axis {
            Some(axis) => SizedResource::from_axis(source, &self.set, axis).ok_or_else(|| {
                usage(format!(
                    "--report, --also and costs can size only lines or channels, not {}",
                    axis.path
                ))
            })?,
            None => SizedResource::from_scenario(scenario).map_err(usage)?,
        };
        let mut situations = self.situations(loaded, targets).map_err(usage)?;
        if let Some(factor) = scenario.busy_day_factor() {
            situations.insert(1, (SituationKind::BusyDay(factor), targets.clone()));
        }
        let max_runs = self.replications.unwrap_or_else(|| default_max_runs(scenario));
        let request =
            CapacityRequest::new(source, &self.set, scenario, resource, situations, max_runs);
        let (wants_curves, prices) = (self.report.is_some(), self.prices.parse(axis)?);
        let candidates = axis.map(candidate_counts).transpose()?.unwrap_or_default();
        Ok(CapacityRequest { candidates, prices, wants_curves, ..request.map_err(usage)? })
    }
}

/// Returns the candidate numbers of lines or channels, sorted and without duplicates.
fn candidate_counts(axis: &Axis) -> Result<Vec<u32>, Failure> {
    let number = |value: &String| {
        let invalid =
            || usage(format_args!("--choose {}: {value} is not a whole number", axis.path));
        unquote(value).parse::<u32>().map_err(|_| invalid())
    };
    let mut numbers = axis.values.iter().map(number).collect::<Result<Vec<_>, _>>()?;
    numbers.sort_unstable();
    numbers.dedup();
    Ok(numbers)
}

/// Succeeds if the required capacity was found for every situation that has traffic. As with a
/// `--choose` search, it does not matter whether the current capacity is sufficient. The busy day
/// does not count, because the user did not ask for the targets to hold on it.
fn check_conclusive(answer: &CapacityPlan) -> Result<(), Failure> {
    let situations_with_traffic = answer.situations.iter().filter(|it| {
        !it.at_current_capacity.is_vacuous() && !matches!(it.kind, SituationKind::BusyDay(_))
    });
    let mut unresolved = situations_with_traffic
        .map(|situation| &situation.needed)
        .filter(|needed| needed.min_sufficient.is_none());
    let noun = answer.resource;
    if let Some(needed) = unresolved.clone().find(|needed| needed.is_out_of_reach()) {
        let scope = capacity::capacity_scope(answer);
        let message =
            format_args!("a target is missed even with {} {noun}{scope}", needed.max_tried);
        return Err(Failure::new(Exit::CheckFailed, message));
    }
    if unresolved.next().is_some() {
        let message = format_args!(
            "too few runs to determine how many {noun} are needed; increase --replications"
        );
        return Err(Failure::new(Exit::Undecided, message));
    }
    Ok(())
}

#[cfg(test)]
#[path = "answer_tests.rs"]
mod tests;
