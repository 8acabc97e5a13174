//! Checks whether a site has enough capacity, and finds the least that meets its targets.
//!
//! `question` turns the options into keys to size. `search` then judges the site as it is, tries the free changes with
//! the design search and its `judge`, and sizes those keys. `details` explains the answer. All share one `budget`.

mod budget;
mod details;
mod errors;
mod guard;
mod judge;
mod question;
mod search;
mod source;
#[cfg(test)]
mod tests;
mod work_peaks;

use self::budget::{BudgetedRuns, PlanBudget};
use self::question::Question;
use self::search::PlanSearch;
use self::source::PlanSource;
use crate::analysis::error::AnalysisError;
use crate::analysis::files::ComparedFile;
use crate::analysis::store::study::check_replications;
use crate::analysis::study_store::manifest::Request;
use crate::analysis::{Analysis, check_least_replications};
use crate::base::units::Time;
use crate::report::origin::{Command, option_args};
use crate::sizing::capacity::PlanJudge;
use crate::sizing::cases::Requirements;
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::report::json;
use crate::sizing::results::capacity::Prices;
use crate::sizing::results::design::EquipmentPrices;
pub use crate::sizing::results::plan::Plan;

/// The options of `faxsim plan`. The default checks the lines or channels that the site has.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct PlanRequest {
    pub(crate) targets: Vec<String>,
    pub(crate) choose: Vec<String>,
    pub(crate) also: Vec<String>,
    pub(crate) replications: Option<u32>,
    /// Each replaces that in the table `[design]`.
    pub(crate) equipment_prices: Option<EquipmentPrices>,
    /// Weighs lines against lost faxes.
    pub(crate) loss_prices: Option<Prices>,
    /// The prices and the ranges of the what-if page as they were typed, for the record.
    pub(crate) price_options: Vec<String>,
    pub(crate) sliders: Vec<String>,
    pub(crate) wants_page: bool,
    /// Leaves out the runs that only the details and the JSON need.
    pub(crate) skips_details: bool,
}

impl PlanRequest {
    /// Adds a target such as `calls.busy <= 1 %`. Without any, the scenario's or the default
    /// targets apply.
    #[must_use]
    pub fn target(mut self, target: &str) -> Self {
        self.targets.push(target.to_owned());
        self
    }

    /// Adds a key to size, as in `fax.lines=1..8`. With several, any prices in the table `[design]` rank
    /// their combinations.
    #[must_use]
    pub fn choose(mut self, values: &str) -> Self {
        self.choose.push(values.to_owned());
        self
    }

    /// Adds a situation in which the targets must hold, such as `40 % more` or `server down`.
    #[must_use]
    pub fn also(mut self, situation: &str) -> Self {
        self.also.push(situation.to_owned());
        self
    }

    /// Limits the runs of each size. By default, it gets as many as its verdict needs.
    #[must_use]
    pub const fn replications(mut self, runs: u32) -> Self {
        self.replications = Some(runs);
        self
    }

    fn requirements<'r>(&'r self, work_peaks: &'r [Time]) -> Requirements<'r> {
        Requirements { targets: &self.targets, situations: &self.also, work_peaks }
    }

    /// Returns the command line with only the options that define the results and the report's
    /// contents. Options such as `--out`, `--jobs` and `--json` are omitted.
    pub(crate) fn command_line(&self, file: &ComparedFile) -> Command {
        let words = ["plan".to_owned(), file.name.clone()].into_iter();
        let words = words
            .chain(option_args("--target", &self.targets))
            .chain(option_args("--choose", &self.choose))
            .chain(option_args("--also", &self.also))
            .chain(self.price_options.clone())
            .chain(option_args("--set", file.loaded.overrides()))
            .chain(option_args("--vary", &self.sliders))
            .chain(option_args("--replications", self.replications));
        Command::new(words, Some(file.loaded.input_hash("")))
    }
}

impl Analysis {
    /// Finds the smallest design that meets the targets, with 95 % confidence.
    pub fn plan(&self, request: &PlanRequest) -> Result<Plan, AnalysisError> {
        let mut plan = self.plan_until_cancelled(request)?;
        match plan.cancellation.take() {
            Some(progress) => Err(AnalysisError::Cancelled(progress)),
            None => Ok(plan),
        }
    }

    /// Like [`Self::plan`], but keeps an answer that was finished before a cancellation.
    pub(crate) fn plan_until_cancelled(
        &self,
        request: &PlanRequest,
    ) -> Result<Plan, AnalysisError> {
        self.plan_with(request, &self.store)
    }

    fn plan_with(
        &self,
        request: &PlanRequest,
        source: &dyn PlanSource,
    ) -> Result<Plan, AnalysisError> {
        check_least_replications(request.replications)?;
        check_replications(request.replications.unwrap_or(0).into())?;
        let loaded = self.site();
        let policy = loaded.scenario.configured_policy().name();
        self.open_folder(self.manifest(
            request.command_line(&self.files[0]),
            &[policy],
            Request::Plan,
        ))?;
        let targets = request.requirements(&[]).targets(loaded)?.claims;
        let question = &Question::new(request, loaded, &*self.store.monitor)?;
        let scenario = &question.site.scenario;
        let limit = RunLimit::new(request.replications, scenario);
        let has_open_time = request.requirements(&[]).has_open_time();
        let work_peaks = &if has_open_time { self.store.work_peaks(scenario)? } else { Vec::new() };
        let searches = (1 + request.also.len()) * question.axes.len().max(1);
        let budget = &PlanBudget::new(scenario, limit, searches);
        let runs = BudgetedRuns { store: &self.store, source, budget, is_optional: false };
        let result = complete_plan(PlanSearch { request, question, work_peaks, limit, runs });
        self.store.monitor.end_budget();
        let mut plan = result?;
        if !request.targets.is_empty() || scenario.targets().is_empty() {
            plan.unstated_targets = targets.iter().map(ToString::to_string).collect();
        }
        plan.caveats.extend(guard::fault_warning(scenario, &targets, limit));
        self.store.note_saved_runs();
        Ok(plan)
    }
}

/// Finds the answer and its details. A cancellation keeps an answer that is finished.
fn complete_plan(search: PlanSearch<'_>) -> Result<Plan, AnalysisError> {
    let mut runs = search.runs;
    let mut judge = PlanJudge::new(search.candidates(), search.limit, &mut runs);
    let mut plan = search.answer(&mut judge)?;
    if plan.sizes.enough.is_empty() {
        plan.caveats.extend(search.candidates().order_warning());
    }
    match search.add_details(&mut judge, &mut plan) {
        Err(AnalysisError::Cancelled(progress)) => plan.cancellation = Some(progress),
        result => result?,
    }
    Ok(plan)
}

impl Plan {
    /// Returns the smallest or cheapest sizes that are known to meet the targets in all requested situations,
    /// without any other change: one value for each chosen key, such as `6` or `16 MiB`. Without such keys, it is the
    /// number of channels, or else of lines per server. If the parts differ, it has the lines of each server and the
    /// channels of each trunk, which are enough, but need not be the fewest.
    ///
    /// Returns `None` if no sizes were shown to meet the targets.
    pub fn minimum(&self) -> Option<Vec<String>> {
        Some(self.sizes.enough.first()?.values.iter().map(|(_, value)| value.clone()).collect())
    }

    /// Returns the advised design as further values of `--set`. Returns `None` if the site needs no change, or if no
    /// design was shown to meet the targets.
    pub fn changes(&self) -> Option<&[String]> {
        Some(&self.advice()?.design.set)
    }

    /// Returns what `faxsim plan --json` prints, with the inconclusive sizes and any warnings.
    pub fn to_json(&self) -> String {
        json::plan::render(self)
    }
}
