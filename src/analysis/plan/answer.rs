//! The result of a plan, in the shape that its request calls for.

use serde_json::Value as Json;

use super::search::KeySearch;
use crate::experiment::failover::proposal::{add_changes, change_for};
use crate::record::batch_advice::BatchAdvice;
use crate::record::capacity::{CapacityPlan, SituationKind};
use crate::record::designs::DesignPlan;
use crate::record::revision::REVISION;
use crate::report::capacity::{self, days, verdict};
use crate::report::format::with_patent_name;
use crate::report::{batch_advice, json, sizing};
use crate::scenario::LoadedScenario;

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
    /// The model revision of the runs.
    pub(crate) revision: u32,
    /// Whether the folder is from another revision, and so takes no further files.
    pub(crate) has_outdated_folder: bool,
}

impl Plan {
    pub(super) const fn new(answer: Answer) -> Self {
        Self { answer, revision: REVISION, has_outdated_folder: false }
    }

    /// Returns the smallest or cheapest design that is known to meet the targets in all requested
    /// situations: one value for each chosen key, such as `6` or `16 MiB`. Without such keys, it is the
    /// number of channels, or else of lines per server. Returns `None` if no design was shown to
    /// meet them.
    pub fn minimum(&self) -> Option<Vec<String>> {
        match &self.answer {
            Answer::KeySearch(search) => Some(vec![search.sizing.answer.clone()?]),
            Answer::Designs(plan) => Some(plan.sufficient.first()?.values.clone()),
            Answer::Capacity(plan) => {
                let mut most = None;
                for situation in &plan.situations {
                    if !situation.at_current_capacity.is_vacuous()
                        && !matches!(situation.kind, SituationKind::BusyDay(_))
                    {
                        most = most.max(Some(situation.needed.min_sufficient?));
                    }
                }
                Some(vec![most?.to_string()])
            }
        }
    }

    /// Returns what `faxsim plan --json` prints, with the inconclusive sizes and any warnings.
    pub fn to_json(&self) -> String {
        with_patent_name(|| self.render_json())
    }

    pub(crate) fn render_json(&self) -> String {
        let mut document = self.answer.to_json(self.revision);
        batch_advice::add_to_json(&mut document, self.answer.batch_advice());
        json::pretty_print(&document)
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

    pub(super) fn set_batch_advice(&mut self, advice: Option<BatchAdvice>) {
        match self {
            Self::Capacity(plan) => plan.batch_advice = advice,
            Self::Designs(plan) => plan.batch_advice = advice,
            Self::KeySearch(search) => {
                search.batch_advice.clone_from(&advice);
                if let Some(page) = &mut search.page {
                    page.set_batch_advice(advice);
                }
            }
        }
    }

    pub(super) fn set_purchase_advice(&mut self, advice: Vec<String>) {
        match self {
            Self::Capacity(plan) => plan.purchase_advice = advice,
            Self::Designs(plan) => plan.purchase_advice = advice,
            Self::KeySearch(search) => {
                search.purchase_advice.clone_from(&advice);
                if let Some(page) = &mut search.page {
                    page.set_purchase_advice(advice);
                }
            }
        }
    }

    const fn batch_advice(&self) -> Option<&BatchAdvice> {
        match self {
            Self::Capacity(plan) => plan.batch_advice.as_ref(),
            Self::Designs(plan) => plan.batch_advice.as_ref(),
            Self::KeySearch(search) => search.batch_advice.as_ref(),
        }
    }

    fn to_json(&self, revision: u32) -> Json {
        match self {
            Self::Capacity(plan) => json::plan::plan_json(revision, plan),
            Self::Designs(plan) => json::plan::designs_json(revision, plan),
            Self::KeySearch(search) => {
                let KeySearch { sizing, as_written, busy_day, warnings, page, .. } = &**search;
                let own = json::plan::search_json(
                    revision,
                    sizing,
                    as_written,
                    busy_day.as_ref(),
                    &[&warnings[..], &search.purchase_advice].concat(),
                );
                json::plan::with_page(own, page.as_ref().map(|page| page.to_json(revision)))
            }
        }
    }

    pub(crate) fn to_text(&self) -> String {
        match self {
            Self::Capacity(plan) => capacity::render_text(plan),
            Self::Designs(plan) => capacity::designs::render_text(plan),
            Self::KeySearch(search) => {
                let KeySearch { sizing, busy_day, warnings, notes, .. } = &**search;
                let mut remarks = busy_day
                    .as_ref()
                    .map(|day| days::describe_search(sizing, day))
                    .unwrap_or_default();
                remarks.extend(search.purchase_advice.iter().map(|advice| format!("{advice}\n")));
                remarks.extend(warnings.iter().map(|warning| verdict::warning(warning) + "\n"));
                let advice = batch_advice::sentences(self.batch_advice()).into_iter();
                advice.map(|sentence| sentence + "\n").collect::<String>()
                    + &sizing::text_with_notes(sizing, &remarks, notes)
            }
        }
    }
}
