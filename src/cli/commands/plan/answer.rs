//! The capacity assessment of `faxsim plan`: reports whether the scenario's lines or channels are
//! sufficient, as a summary and optionally as an HTML page. If `--choose` is given without
//! `--also` or costs, the `search` module handles the command instead.

use super::executor::search_in_folder;
use super::{Plan, early_verdict, usage};
use crate::cli::exit::{Exit, Failure};
use crate::cli::output::reporting::ReportWriter;
use crate::cli::output::scenario_notes;
use crate::cli::output::{screen, what_if};
use crate::cli::study::output::report_location;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::capacity::{CapacityRequest, plan_capacity, plan_capacity_reporting};
use crate::experiment::cases::{CaseRules, Requirements};
use crate::experiment::evaluation::RunLimit;
use crate::ordering::StableSort as _;
use crate::record::capacity::{CapacityPlan, Remedy, SituationKind};
use crate::report::origin::Command;
use crate::report::page::capacity::ScenarioSource;
use crate::report::{capacity, json, page};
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
        resource: &SizedResource,
        axis: Option<&Axis>,
    ) -> Result<(), Failure> {
        let command = self.report_command(loaded);
        let report = self.start_report(&command)?;
        let current = self.build_request(loaded, resource.clone(), axis, CaseRules::Current)?;
        let (mut answer, revision) = search_in_folder(&self.study, &|rules, source| {
            if rules != CaseRules::Current {
                return plan_capacity(
                    &self.build_request(loaded, resource.clone(), axis, rules)?,
                    source,
                );
            }
            plan_capacity_reporting(&current, source, &mut |assessment| {
                early_verdict::print(&loaded.scenario, resource, assessment);
            })
        })?;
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
            json::pretty_print(&json::plan::plan_json(revision, &answer))
        } else {
            scenario_notes::remove_printed(&mut answer.caveats);
            capacity::render_text(&answer)
        })?;
        self.open_report()?;
        check_conclusive(&answer)
    }

    /// Returns the command that a report records.
    pub(super) fn report_command(&self, loaded: &LoadedScenario) -> Command {
        let mut command = self.command_line();
        command.blake3 = Some(fingerprint(loaded, ""));
        command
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
        let diagram = report.add_diagram(&loaded.scenario)?;
        let source = ScenarioSource {
            title: &loaded.scenario.title,
            name: &name,
            text: loaded.text(),
            diagram,
        };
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

    /// Prints where the report is, and opens it in the browser if `--open` was given.
    pub(super) fn open_report(&self) -> Result<(), Failure> {
        if let Some(folder) = self.report.as_ref().filter(|_| !self.json) {
            screen::print(&format!("\n{}", report_location(folder)))?;
        }
        match &self.report {
            Some(path) if self.open => screen::open(&path.join(page::FILE)),
            _ => Ok(()),
        }
    }

    pub(super) fn build_request(
        &self,
        loaded: &LoadedScenario,
        resource: SizedResource,
        axis: Option<&Axis>,
        rules: CaseRules,
    ) -> Result<CapacityRequest, Failure> {
        let scenario = &loaded.scenario;
        let mut situations = Requirements { rules, ..self.requirements() }.situations(loaded)?;
        if let Some(factor) = scenario.busy_day_factor() {
            situations.insert(1, (SituationKind::BusyDay(factor), situations[0].1.clone()));
        }
        let limit = RunLimit::new(self.replications, scenario, rules);
        let request = CapacityRequest::new(loaded, resource, situations, limit);
        let (wants_curves, prices) = (self.report.is_some(), self.prices.parse(axis)?);
        let candidates = axis.map(candidate_counts).transpose()?.unwrap_or_default();
        Ok(CapacityRequest { candidates, prices, wants_curves, ..request? })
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
    numbers.stable_sort();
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
        .filter(|situation| {
            situation.needed.is_out_of_reach()
                || !situation.remedy.as_ref().is_some_and(Remedy::is_sized)
        })
        .map(|situation| &situation.needed)
        .filter(|needed| needed.min_sufficient.is_none());
    let noun = answer.resource;
    if let Some(needed) = unresolved.clone().find(|needed| needed.is_out_of_reach()) {
        let scope = capacity::capacity_scope(answer);
        let message =
            format_args!("a target is missed even with {} {noun}{scope}", needed.max_tried);
        return Err(Failure::result(Exit::CheckFailed, message));
    }
    if unresolved.next().is_some() {
        let message = format_args!(
            "too few runs to determine how many {noun} are needed; increase --replications"
        );
        return Err(Failure::result(Exit::Undecided, message));
    }
    Ok(())
}

#[cfg(test)]
#[path = "answer_tests.rs"]
mod tests;
