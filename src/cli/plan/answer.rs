//! Whether what a file has is enough, as a page and in a few lines.

use super::{Plan, claim, usage};
use crate::cli::exit::{Exit, Failure};
use crate::cli::reporting::Report;
use crate::cli::{screen, what_if};
use crate::experiment::Source;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::capacity::{CapacityRequest, plan_capacity, situations};
use crate::experiment::criteria::Targets;
use crate::record::capacity::{CapacityPlan, OutageTarget, SituationKind};
use crate::report::page::{self, capacity as page_of_answer};
use crate::report::{capacity as words, json};
use crate::scenario::{Axis, LoadedScenario, unquote};
use crate::study_store::fingerprint::fingerprint;
use crate::what_if::PageInput;

/// Runs with each number, at most, where nobody says so.
const REPLICATIONS: u32 = 200;

impl Plan {
    pub(super) fn answer(
        &self,
        loaded: &LoadedScenario,
        targets: &Targets,
        axis: Option<&Axis>,
    ) -> Result<(), Failure> {
        if self.keeping.out.is_some() {
            return Err(usage(
                "--out works only with --choose, and not with --also, --report or costs; use --report to save the result",
            ));
        }
        let mut command = self.command();
        command.blake3 = Some(fingerprint(loaded, ""));
        let begin = |place| Report::begin(place, self.keeping.force, &command);
        let report = self.report.as_deref().map(begin).transpose()?;
        let question = self.question(loaded, targets, axis)?;
        let answer =
            plan_capacity(&question, &mut |known, runs, work| self.make_runs(known, runs, work))?;
        if answer.situations[0].expected_faxes <= 0.0 {
            return Err(Failure::new(
                Exit::Vacuous,
                "the scenario has no traffic, so there is nothing to size",
            ));
        }
        if let Some(mut report) = report {
            let name = self.file.file_name().unwrap_or(self.file.as_os_str()).to_string_lossy();
            let title = &loaded.scenario.title;
            let source = page_of_answer::ScenarioSource { title, name: &name, text: loaded.text() };
            let asked = PageInput {
                targets: self.targets.clone(),
                choose: self.choose.clone(),
                vary: self.varied.vary.clone(),
                ..PageInput::default()
            };
            if let Some(page) = what_if::page(&self.file, loaded, asked) {
                report.add_text(page::WHAT_IF_FILE, &page)?;
            }
            report.finish(&[], |(command, files)| {
                page_of_answer::html(&answer, &source, command, files)
            })?;
        }
        screen::print(&if self.json {
            json::plan::render_plan(&answer)
        } else {
            words::render_text(&answer)
        })?;
        if let (Some(place), true) = (&self.report, self.open) {
            screen::open(&place.join(page::FILE))?;
        }
        decided(&answer)
    }

    fn question(
        &self,
        loaded: &LoadedScenario,
        targets: &Targets,
        axis: Option<&Axis>,
    ) -> Result<CapacityRequest, Failure> {
        let scenario = &loaded.scenario;
        let name = self.file.display().to_string();
        let source = Source { name: &name, text: loaded.text() };
        let supply = match axis {
            Some(axis) => SizedResource::from_axis(source, &self.set, axis).ok_or_else(|| {
                usage(format!(
                    "--report, --also and costs can size only lines or channels, not {}",
                    axis.path
                ))
            })?,
            None => SizedResource::from_scenario(scenario).map_err(usage)?,
        };
        let mut situations = vec![(SituationKind::Baseline, targets.clone())];
        for text in &self.also {
            let wrong = |message: String| usage(format_args!("--also \"{text}\": {message}"));
            let (kind, own) = situations::parse(text, scenario).map_err(wrong)?;
            let claims: Vec<_> =
                own.into_iter().map(|target| claim(target, loaded)).collect::<Result<_, _>>()?;
            let own = if claims.is_empty() {
                targets.clone()
            } else {
                Targets { claims, are_default: false }
            };
            situations.push((kind, own));
        }
        if let Some(lasts) = self.survive_server {
            let outage =
                situations::schedule_outage(OutageTarget::EachServer, None, lasts, scenario)
                    .map_err(usage)?;
            situations.push((SituationKind::Outage(outage), targets.clone()));
        }
        let most = self.replications.unwrap_or(REPLICATIONS);
        let question = CapacityRequest::new(source, &self.set, scenario, supply, situations, most);
        let (curves, prices) = (self.report.is_some(), self.prices.of(axis)?);
        let numbers = axis.map(numbers).transpose()?.unwrap_or_default();
        Ok(CapacityRequest {
            candidates: numbers,
            prices,
            wants_curves: curves,
            ..question.map_err(usage)?
        })
    }
}

/// The numbers of lines or channels that may be chosen.
fn numbers(axis: &Axis) -> Result<Vec<u32>, Failure> {
    let number = |value: &String| {
        let wrong = || usage(format_args!("--choose {}: {value} is not a whole number", axis.path));
        unquote(value).parse::<u32>().map_err(|_| wrong())
    };
    let mut numbers = axis.values.iter().map(number).collect::<Result<Vec<_>, _>>()?;
    numbers.sort_unstable();
    numbers.dedup();
    Ok(numbers)
}

/// How the command ends: well where it is known how many are enough, as with a range.
fn decided(answer: &CapacityPlan) -> Result<(), Failure> {
    let judged = answer.situations.iter().filter(|found| !found.present.is_vacuous());
    let mut unknown =
        judged.map(|found| &found.needed).filter(|needed| needed.min_sufficient.is_none());
    let noun = answer.resource;
    if let Some(needed) = unknown.clone().find(|needed| needed.is_out_of_reach()) {
        let each = if answer.servers > 1 { " per server" } else { "" };
        let message =
            format_args!("a target is missed even with {} {noun}{each}", needed.max_tried);
        return Err(Failure::new(Exit::CheckFailed, message));
    }
    if unknown.next().is_some() {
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
