//! Checks whether a site has enough capacity, and finds the minimum that meets its targets. Every plan takes
//! three steps:
//!
//! 1. `present` judges the site as it is.
//! 2. If that misses a target, `present` tries the free settings, with the design search and its `judge`: first
//!    alone, and then with the lines or channels that they need.
//! 3. `capacity` sizes the lines or channels without those settings, and `parts` each part by itself where that
//!    is needed. With `--choose`, `designs` sizes the chosen keys instead, and `search` presents a single one.
//!
//! If the site needs a purchase, `alternatives` and `batches` then look for ways to need less. All steps share
//! one `budget`.

mod alternatives;
mod answer;
mod batches;
mod budget;
mod capacity;
mod designs;
mod errors;
mod guard;
mod judge;
mod parts;
mod pilot_runs;
mod present;
mod search;
mod source;
#[cfg(test)]
mod tests;
mod work_peaks;

pub(crate) use self::answer::Answer;
pub use self::answer::Plan;
use self::budget::{BudgetedRuns, PlanBudget};
use self::judge::Goal;
use self::source::PlanSource;
use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::files::ComparedFile;
use crate::analysis::store::study::check_replications;
use crate::analysis::study_store::manifest::Request;
use crate::analysis::{Analysis, check_least_replications};
use crate::base::units::Time;
use crate::base::words::join_with_and;
use crate::record::sizing::TargetVerdict;
use crate::report::origin::{Command, option_args};
use crate::scenario::{Axis, LoadedScenario, unquote};
use crate::sizing::capacity::candidates::Candidates;
use crate::sizing::capacity::resource::SizedResource;
use crate::sizing::capacity::{PlanRuns, RemedyRuns};
use crate::sizing::cases::Requirements;
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::cases::situations;
use crate::sizing::report::capacity::{format_capacity, parts as part_wording};
use crate::sizing::report::failover::set_options;
use crate::sizing::results::capacity::Prices;
use crate::sizing::results::designs::EquipmentPrices;
use crate::sizing::results::plan_advice::PlanAdvice;

/// The runs after which a search along one key gives up on a value that is near its limit.
const KEY_SEARCH_RUNS: u32 = 1_000;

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
    /// Leaves out the runs that only the JSON needs.
    pub(crate) skips_json: bool,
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
        let mut axes = Vec::new();
        for text in &request.choose {
            let parsed = Axis::parse(text);
            axes.push(
                parsed.map_err(|message| invalid(format_args!("--choose {text}: {message}")))?,
            );
        }
        if !axes.iter().any(|axis| axis.path.ends_with("-only")) {
            for chosen in &mut axes {
                self.skip_sizes_below_reservation(chosen);
            }
        }
        self.store.monitor.notes_for_choices(loaded, &ends_of(&axes));
        let mut variants = situations::overrides_of(&request.also);
        variants.extend(ends_of(&axes));
        let loaded = &loaded.with_length_of(&variants)?;
        let limit = RunLimit::new(request.replications, &loaded.scenario);
        let work_peaks = if request.requirements(&[]).has_open_time() {
            self.store.work_peaks(&loaded.scenario)?
        } else {
            Vec::new()
        };
        let requirements = request.requirements(&work_peaks);
        let searches = (1 + request.also.len()) * axes.len().max(1);
        let search = PlanSearch {
            work_peaks: &work_peaks,
            is_brief: false,
            main_result: "the site misses a target",
            budget: &PlanBudget::new(&loaded.scenario, limit, searches),
            is_optional: false,
            analysis: self,
            source,
            site: loaded,
            request,
            axes: &axes,
            requirements,
            limit,
        };
        let result = search.plan();
        self.store.monitor.end_budget();
        let guard = guard::describe(request, &loaded.scenario, &targets);
        let mut plan = Plan { guard, ..result? };
        plan.answer.warnings_mut().extend(guard::fault_warning(&loaded.scenario, &targets, limit));
        plan.answer.add_changes(loaded);
        self.store.note_saved_runs();
        Ok(plan)
    }

    /// Drops the numbers of lines or channels that are fewer than the file reserves, unless that leaves none.
    fn skip_sizes_below_reservation(&self, axis: &mut Axis) {
        let Some(resource) = SizedResource::from_axis(self.site(), axis) else { return };
        let least = resource.min_capacity(&self.site().scenario);
        let mut valid = axis.values.clone();
        valid.retain(|value| !unquote(value).parse().is_ok_and(|size| (1..least).contains(&size)));
        if !valid.is_empty() && valid != axis.values {
            self.store.monitor.note(&format!(
                "--choose {} starts at {least}, because the file reserves so many {}",
                axis.path,
                resource.noun()
            ));
            axis.values = valid;
        }
    }
}

/// A request with the site and the limits for which it is answered.
#[derive(Clone, Copy)]
struct PlanSearch<'a> {
    analysis: &'a Analysis,
    source: &'a dyn PlanSource,
    site: &'a LoadedScenario,
    request: &'a PlanRequest,
    axes: &'a [Axis],
    requirements: Requirements<'a>,
    limit: RunLimit,
    /// Whether only the minimum is wanted.
    is_brief: bool,
    work_peaks: &'a [Time],
    /// The finding on the user's site that the progress messages of settings and advice repeat.
    main_result: &'a str,
    budget: &'a PlanBudget,
    /// Whether the search is for advice, and so ends with the budget.
    is_optional: bool,
}

impl<'a> PlanSearch<'a> {
    const fn runs(&self) -> BudgetedRuns<'a> {
        BudgetedRuns {
            store: &self.analysis.store,
            source: self.source,
            budget: self.budget,
            is_optional: self.is_optional,
        }
    }

    fn candidates(&self, resource: Option<&'a SizedResource>) -> Candidates<'a> {
        let Self { site, axes, requirements, .. } = *self;
        Candidates { loaded: site, axes, requirements, resource }
    }

    /// Finds the answer and the advice. A cancellation keeps an answer that is finished.
    fn plan(self) -> Result<Plan, AnalysisError> {
        let mut plan = self.find_answer()?;
        match self.complete(&mut plan) {
            Err(AnalysisError::Cancelled(progress)) => plan.cancellation = Some(progress),
            result => result?,
        }
        Ok(plan)
    }

    /// Answers a single `--choose` with the values that were tried, and any other request with its situations.
    fn find_answer(mut self) -> Result<Plan, AnalysisError> {
        let PlanRequest { also, equipment_prices, loss_prices, .. } = self.request;
        let has_prices = equipment_prices.is_some() || loss_prices.is_some();
        if self.axes.len() != 1 || !also.is_empty() || has_prices {
            return self.search(&mut self.runs());
        }
        if !self.limit.is_fixed {
            self.limit.usual = self.limit.most.min(KEY_SEARCH_RUNS);
        }
        self.along_key()
    }

    /// Returns the `--set` options for the `values` of [`Plan::minimum`].
    fn chosen_options(&self, values: &[String]) -> Vec<String> {
        let mut options = Vec::new();
        for (axis, value) in self.axes.iter().zip(values) {
            let as_given = axis.values.iter().find(|given| unquote(given) == value);
            options.push(format!("{}={}", axis.path, as_given.unwrap_or(value)));
        }
        options
    }

    /// Adds to a `plan` the sizes of single parts, and the ways to need less.
    fn complete(self, plan: &mut Plan) -> Result<(), AnalysisError> {
        self.add_sizes_by_part(plan)?;
        self.drop_settings_without_gain(plan)?;
        if plan.advice.free_settings().is_some() {
            return Ok(());
        }
        let main_result = &match (&plan.advice.settings, self.name_minimum(plan)) {
            (Some(settings), _) => {
                format!("the targets are met with `{}`", set_options(&settings.set))
            }
            (None, Some(design)) => format!("the targets are met with {design}"),
            (None, None) => "no size was shown to be enough".to_owned(),
        };
        self.budget.start_advice();
        let result = PlanSearch { main_result, is_optional: true, ..self }.add_advice(plan);
        match result {
            Err(AnalysisError::Incomplete(_)) if self.budget.is_spent() => {
                plan.advice.is_cut_short = true;
                Ok(())
            }
            result => result,
        }
    }

    /// Adds the most useful advice first, because the budget may end at any point.
    fn add_advice(&self, plan: &mut Plan) -> Result<(), AnalysisError> {
        let mut missed = plan.advice.present.clone();
        missed.take_if(|present| present.verdict() != TargetVerdict::No);
        if let Some(present) = &missed
            && self.has_large_choice(plan)?
        {
            plan.advice.settings = self.settings_with_purchase(present)?;
            plan.advice.follows_choice = true;
            self.drop_settings_without_gain(plan)?;
        }
        plan.advice.batches = self.batch_advice(plan)?;
        if let (Some(present), None) = (&missed, &plan.advice.settings) {
            plan.advice.without_faults = self.size_without_faults(plan, present)?;
        }
        Ok(())
    }

    /// The values of `--choose` are the user's, so they are not sized again.
    fn add_sizes_by_part(&self, plan: &mut Plan) -> Result<(), AnalysisError> {
        let (Answer::Capacity(capacity), []) = (&mut plan.answer, self.axes) else { return Ok(()) };
        if plan.advice.settings.is_none() {
            capacity.by_part = self.sizes_by_part(capacity, Goal::Sizes)?;
            return Ok(());
        }
        // A setting needs less, so these sizes are given only if few runs find them.
        self.budget.start_unwanted_sizes();
        let search = PlanSearch { is_optional: true, ..*self };
        match search.sizes_by_part(capacity, Goal::UnwantedSizes) {
            Ok(sizes) => {
                capacity.by_part =
                    sizes.filter(|sizes| sizes.design.verdict != TargetVerdict::Undecided);
            }
            Err(AnalysisError::Incomplete(_)) if self.budget.is_spent() => {}
            Err(error) => return Err(error),
        }
        Ok(())
    }

    /// Words the sizes or values that `plan` has found to be enough.
    fn name_minimum(&self, plan: &Plan) -> Option<String> {
        if let (Answer::Capacity(capacity), []) = (&plan.answer, self.axes) {
            if capacity.by_part.is_some() {
                return Some(part_wording::name(&capacity.sufficient_parts()?.parts));
            }
            return Some(format_capacity(capacity, capacity.needed()?));
        }
        let values = self.axes.iter().zip(plan.minimum()?);
        let settings: Vec<_> =
            values.map(|(axis, value)| format!("{} = {value}", axis.path)).collect();
        Some(join_with_and(&settings))
    }

    /// Finds only the minimum, for a changed `site`. Returns `None` if the request does not fit that
    /// site.
    fn brief_plan(self, site: &LoadedScenario) -> Result<Option<Plan>, AnalysisError> {
        let request = &PlanRequest { wants_page: false, loss_prices: None, ..self.request.clone() };
        let search = PlanSearch { site, request, is_brief: true, ..self };
        let source = &mut self.runs();
        match search.search(&mut RemedyRuns { source, result: self.main_result }) {
            Err(AnalysisError::InvalidRequest(_)) => Ok(None),
            result => {
                let mut plan = result?;
                search.add_sizes_by_part(&mut plan)?;
                Ok(Some(plan))
            }
        }
    }

    /// Lines and channels also get formulas, curves and headroom.
    fn search(&self, source: PlanRuns<'_, AnalysisError>) -> Result<Plan, AnalysisError> {
        let loaded = self.site;
        match self.axes {
            _ if self.request.equipment_prices.is_some() => self.designs(source),
            [] => self.capacity(&SizedResource::from_scenario(&loaded.scenario), source),
            [axis] => match SizedResource::from_axis(loaded, axis) {
                Some(resource) => self.capacity(&resource, source),
                None if self.request.loss_prices.is_some() => Err(invalid(format_args!(
                    "--lost-fax-cost can size only lines or channels, not {}",
                    axis.path
                ))),
                None => self.designs(source),
            },
            _ => self.designs(source),
        }
    }
}

/// Adds the settings of `advice` to a cancellation, since they answer the question already.
fn with_free_settings(error: AnalysisError, advice: &PlanAdvice) -> AnalysisError {
    match (error, &advice.settings) {
        (AnalysisError::Cancelled(progress), Some(settings)) if !settings.purchases.is_empty() => {
            let options = set_options(&settings.set);
            AnalysisError::Cancelled(format!(
                "the targets are met with `{options}`; without that: {progress}"
            ))
        }
        (AnalysisError::Cancelled(progress), Some(settings)) => AnalysisError::Cancelled(format!(
            "the present size is enough with `{}`; without that: {progress}",
            set_options(&settings.set)
        )),
        (error, _) => error,
    }
}

/// Returns the overrides that choose the first value of every range, and those for the last.
fn ends_of(ranges: &[Axis]) -> [Vec<String>; 2] {
    let (mut first, mut last) = (Vec::new(), Vec::new());
    for Axis { path, values } in ranges {
        first.extend(values.first().map(|value| format!("{path}={value}")));
        last.extend(values.last().map(|value| format!("{path}={value}")));
    }
    [first, last]
}
