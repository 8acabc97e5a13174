//! The result of a plan, in the shape that its request calls for.

use std::io::Write;

use super::search::KeySearch;
use crate::report::{format, json};
use crate::scenario::LoadedScenario;
use crate::sizing::design::{add_changes, change_for};
use crate::sizing::report::capacity::{self, advice, days, summary};
use crate::sizing::report::json::plan::PlanJson;
use crate::sizing::report::sizing;
use crate::sizing::report::summary::Summary;
use crate::sizing::report::target_table;
use crate::sizing::results::capacity::{Assessment, CapacityPlan, SituationKind};
use crate::sizing::results::designs::DesignPlan;
use crate::sizing::results::plan_advice::PlanAdvice;

#[derive(Clone, Debug)]
pub(crate) enum Answer {
    Capacity(Box<CapacityPlan>),
    Designs(Box<DesignPlan>),
    KeySearch(Box<KeySearch>),
}

/// The result of [`Analysis::plan`](crate::analysis::Analysis::plan).
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Plan {
    pub(crate) answer: Answer,
    pub(crate) advice: PlanAdvice,
    /// Set if the analysis was cancelled when only further advice was left. The text says how far it got.
    pub(crate) cancellation: Option<String>,
    /// Says how `faxsim test` can guard the answer.
    pub(super) guard: String,
}

impl Plan {
    pub(super) const fn new(answer: Answer, advice: PlanAdvice) -> Self {
        Self { answer, advice, cancellation: None, guard: String::new() }
    }

    /// Returns the smallest or cheapest design that is known to meet the targets in all requested
    /// situations: one value for each chosen key, such as `6` or `16 MiB`. Without such keys, it is the
    /// number of channels, or else of lines per server. If the servers differ, it has lines for each that are
    /// enough, but need not be the fewest. Returns `None` if no design was shown to meet the targets.
    pub fn minimum(&self) -> Option<Vec<String>> {
        match &self.answer {
            Answer::KeySearch(search) => Some(vec![search.sizing.answer.clone()?]),
            Answer::Designs(plan) => Some(plan.sufficient.first()?.values.clone()),
            Answer::Capacity(plan) if plan.has_unequal_servers => {
                Some(plan.sufficient_parts()?.design.values.clone())
            }
            Answer::Capacity(plan) => Some(vec![plan.needed()?.to_string()]),
        }
    }

    /// Returns what `faxsim plan --json` prints, with the inconclusive sizes and any warnings.
    pub fn to_json(&self) -> String {
        self.render_json()
    }

    pub(crate) fn render_json(&self) -> String {
        json::pretty_print(&self.answer.to_json().with_advice(&self.advice))
    }

    /// Writes the table of each target in each situation.
    pub(crate) fn write_targets(&self, out: &mut dyn Write) -> csv::Result<()> {
        target_table::write(&self.answer.assessments(), out)
    }

    pub(crate) fn summary(&self) -> Summary {
        let mut summary = self.summary_of_answer();
        summary.next_steps.insert(0, self.guard.clone());
        summary
    }

    fn summary_of_answer(&self) -> Summary {
        match &self.answer {
            Answer::Capacity(plan) => summary::of_capacity(plan, &self.advice),
            Answer::Designs(plan) => summary::of_designs(plan, &self.advice),
            Answer::KeySearch(search) => {
                let KeySearch { sizing, busy_day, warnings, findings, columns, .. } = &**search;
                let mut summary = summary::of_key_search(sizing, columns, &self.advice);
                summary.lead.extend(busy_day.iter().map(|day| days::describe_search(sizing, day)));
                summary.findings.clone_from(findings);
                summary.warnings.clone_from(warnings);
                summary
            }
        }
    }

    pub(crate) fn to_text(&self) -> String {
        format!("{}\n{}\n", self.text_of_answer(), self.guard)
    }

    fn text_of_answer(&self) -> String {
        match &self.answer {
            Answer::Capacity(plan) => capacity::render_text(plan, &self.advice),
            Answer::Designs(plan) => capacity::designs::render_text(plan, &self.advice),
            Answer::KeySearch(search) => {
                let KeySearch { sizing, busy_day, warnings, notes, .. } = &**search;
                let mut remarks =
                    busy_day.as_ref().map_or_default(|day| days::describe_search(sizing, day));
                for sentence in advice::alternatives(&self.advice) {
                    remarks += &(sentence + "\n");
                }
                remarks.extend(warnings.iter().map(|warning| format::warning(warning) + "\n"));
                advice::opening_lines(&self.advice)
                    + &sizing::text_with_notes(sizing, &remarks, notes)
            }
        }
    }
}

impl Answer {
    pub(crate) fn warnings_mut(&mut self) -> &mut Vec<String> {
        match self {
            Self::Capacity(plan) => &mut plan.caveats,
            Self::Designs(plan) => &mut plan.caveats,
            Self::KeySearch(search) => &mut search.warnings,
        }
    }

    /// Looks up the change to `site` for each bottleneck.
    pub(super) fn add_changes(&mut self, site: &LoadedScenario) {
        match self {
            Self::Capacity(plan) => add_changes(plan, site),
            Self::Designs(plan) => {
                let causes = plan.situations.iter().filter_map(|(.., cause)| cause.as_ref());
                plan.changes = causes.filter_map(|cause| change_for(site, cause)).collect();
            }
            Self::KeySearch(search) => {
                if let Some(page) = &mut search.page {
                    page.add_changes(site);
                }
            }
        }
    }

    fn assessments(&self) -> Vec<(&SituationKind, &Assessment)> {
        let situations = match self {
            Self::Capacity(plan) => {
                return plan
                    .situations
                    .iter()
                    .map(|it| (&it.kind, &it.at_current_capacity))
                    .collect();
            }
            Self::Designs(plan) => &plan.situations,
            Self::KeySearch(search) => match &search.page {
                Some(page) => return page.assessments(),
                None => &search.as_written,
            },
        };
        situations.iter().map(|(kind, assessment, _)| (kind, assessment)).collect()
    }

    fn to_json(&self) -> PlanJson<'_> {
        match self {
            Self::Capacity(plan) => PlanJson::of_capacity(plan),
            Self::Designs(plan) => PlanJson::of_designs(plan),
            Self::KeySearch(search) => {
                let KeySearch { sizing, as_written, busy_day, warnings, page, .. } = &**search;
                let own = PlanJson::of_search(sizing, as_written, busy_day.as_ref(), warnings);
                own.with_page(page.as_ref().map(Self::to_json))
            }
        }
    }
}
