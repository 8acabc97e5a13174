//! `faxsim plan --choose`: finds the smallest value in a range that meets the targets, and lists the
//! values that were tried.

use std::fmt::Write as _;

use super::pilot_runs::PilotRuns;
use super::study::{JournalRuns, SearchStudy};
use super::{Answer, Plan, PlanSearch, with_free_settings};
use crate::analysis::compare::recorded_metrics;
use crate::analysis::error::AnalysisError;
use crate::analysis::store::folder::{Storage, StudyDir};
use crate::analysis::store::study::StudyRuns;
use crate::analysis::study_store::manifest::StudyManifest;
use crate::analysis::study_store::run_log;
use crate::base::words::capitalise;
use crate::record::sizing::{AnalyticEstimates, Sizing, SizingTrial, TargetVerdict};
use crate::scenario::{Axis, MetricClaim, Scenario, unquote};
use crate::sizing::capacity::bisection::{self, Bisection};
use crate::sizing::capacity::candidates::{Assessments, Candidates};
use crate::sizing::capacity::designs::DesignRequest;
use crate::sizing::capacity::formula::comparison;
use crate::sizing::capacity::resource::SizedResource;
use crate::sizing::capacity::search::Search;
use crate::sizing::capacity::{outage_notes, plan_capacity};
use crate::sizing::cases::evaluation::{Judge, RunLimit};
use crate::sizing::design::change_for;
use crate::sizing::report::capacity::summary::ResultColumn;
use crate::sizing::report::capacity::{RunClock, details, verdict};
use crate::sizing::results::capacity::{BusyDaySizing, SituationKind, TargetResult};

/// A smaller fraction of busy signals would be shown as 0.0 %.
const MIN_BUSY_FRACTION: f64 = 0.0005;

/// The maximum number of runs for an assessment that only feeds the explanatory notes.
const EXPLANATION_RUNS: u32 = 10;

/// The result of a search along one key.
#[derive(Clone, Debug)]
pub(crate) struct KeySearch {
    pub(crate) sizing: Sizing,
    pub(crate) largest_verdict: TargetVerdict,
    pub(super) busy_day: Option<BusyDaySizing>,
    /// The results of the scenario as written, which only the JSON has.
    pub(super) as_written: Assessments,
    pub(super) warnings: Vec<String>,
    pub(super) notes: String,
    /// The notes that are particular to the site, as paragraphs.
    pub(super) findings: Vec<String>,
    /// The results of the values that decide the answer, in their order.
    pub(super) columns: Vec<ResultColumn>,
    /// The same result with the further figures of a report.
    pub(crate) page: Option<Answer>,
}

impl PlanSearch<'_> {
    /// Searches the only axis for the smallest value that meets the targets.
    pub(super) fn along_key(&self, storage: &Storage) -> Result<Plan, AnalysisError> {
        let (loaded, axis, mut store) = (self.site, &self.axes[0], &self.analysis.store);
        let resource = SizedResource::from_axis(loaded, axis);
        let candidates = self.candidates(resource.as_ref());
        let mut source = self.open_study(SearchStudy::new(candidates)?, storage)?;
        let advice = self.first_steps(&candidates.present_situations())?;
        let candidates = Candidates {
            search_judge: Some(Judge::new(self.limit, source.study.max_checks)),
            ..candidates
        };
        let found = bisection::search(candidates, self.limit, &mut source)
            .map_err(|error| with_free_settings(error, &advice))?;
        let situations = self.requirements.situations(loaded)?;
        let claims = &situations[0].1.claims;
        let mut sizing = summarise(&found, axis, claims);
        if sizing.tried.iter().all(|trial| trial.mean.is_none() && trial.met != TargetVerdict::No) {
            return Err(AnalysisError::vacuous(format_args!(
                "no run produced a value for {}",
                claims[0].measure
            )));
        }
        if let Some(resource) = &resource {
            sizing.others = self.estimates(resource, claims, source.takeover_sums)?;
        }
        let index = found.search.answer().unwrap_or(axis.values.len() - 1);
        let mut warnings = Scenario::warnings_of(&[&candidates.load(&[index])?.scenario]);
        warnings.extend(found.warning.clone().into_iter().chain(candidates.order_warning()));
        warnings.extend(outage_notes(&candidates.situations(&[index])?));
        let busy_day = bisection::search_busy_day(candidates, found.count, self.limit, &mut store)?;
        let setting = format!("{} = {}", axis.path, unquote(&axis.values[index]));
        let mut findings = Vec::new();
        let busy_calls = format_busy_calls(&source, claims, (&setting, index));
        let notes =
            self.explain(candidates, &found.search, &mut warnings, &mut findings)? + &busy_calls;
        findings.extend(busy_calls.lines().map(str::to_owned));
        let columns = deciding_columns(&found, axis);
        let mut page = self
            .request
            .wants_page
            .then(|| self.page(candidates, &found, busy_day.as_ref()))
            .transpose()?;
        if let Some(page) = &mut page {
            page.warnings_mut().clone_from(&warnings);
        }
        let as_written = if self.request.skips_json {
            Vec::new()
        } else {
            candidates.assess(&[], self.limit, &mut store)?
        };
        let largest_verdict = found.tried[0].1.verdict;
        let search = KeySearch {
            sizing,
            largest_verdict,
            busy_day,
            as_written,
            warnings,
            notes,
            findings,
            columns,
            page,
        };
        Ok(Plan::new(Answer::KeySearch(Box::new(search)), advice))
    }

    fn open_study(
        &self,
        study: SearchStudy,
        storage: &Storage,
    ) -> Result<JournalRuns<'_>, AnalysisError> {
        let (loaded, store, plan) = (self.site, &self.analysis.store, study.design.plan.clone());
        let command = self.request.command_line(&self.analysis.files[0]);
        let mut manifest = StudyManifest::new(
            self.analysis.files[0].name.as_ref(),
            loaded,
            &plan,
            self.limit.most,
            None,
            &command,
        );
        manifest.identify(study.design.content_hash(), &plan.policies());
        let dir = StudyDir::new(storage, manifest, &[loaded], store)?;
        let metrics = recorded_metrics(&study.design, &dir);
        let runs = StudyRuns::open(store, (dir, None), plan, metrics, None)?;
        runs.attach_log(run_log::FILE)?;
        Ok(JournalRuns { study, runs, takeover_sums: [0.0; 2] })
    }

    /// Returns what formulas and rules of thumb give.
    fn estimates(
        &self,
        resource: &SizedResource,
        claims: &[MetricClaim],
        [offered, taken_over]: [f64; 2],
    ) -> Result<Option<AnalyticEstimates>, AnalysisError> {
        let mut failure = None;
        let mut measure_load = |scenario: &Scenario| match self
            .analysis
            .store
            .results("pilots", &[PilotRuns(scenario)])
        {
            Ok(runs) => Some(runs[0].value.iter().copied().map(PilotRuns::load_of).collect()),
            Err(error) => {
                failure = Some(error);
                None
            }
        };
        let (scenario, sized) = (&self.site.scenario, (resource, self.axes[0].path.as_str()));
        let estimates = comparison::estimates(
            scenario,
            sized,
            claims,
            taken_over / offered.max(1.0),
            &mut measure_load,
        );
        failure.map_or(Ok(estimates), Err)
    }

    /// Adds the curves, the headroom and the needs of single situations to what was `found`.
    fn page(
        &self,
        candidates: Candidates<'_>,
        found: &Bisection,
        busy_day: Option<&BusyDaySizing>,
    ) -> Result<Answer, AnalysisError> {
        let mut store = &self.analysis.store;
        let Some(resource) = candidates.resource else {
            let request = DesignRequest { candidates, prices: None, limit: self.limit };
            return Ok(Answer::Designs(Box::new(request.plan_of_bisection(found, &mut store)?)));
        };
        let (mut request, values, open) =
            (self.capacity_request(resource)?, &self.axes[0].values, found.search.undecided());
        let number = |value: Option<&String>| {
            unquote(value.unwrap_or(&values[values.len() - 1])).parse().unwrap_or(1)
        };
        for situation in &mut request.situations {
            let bounds = if let (SituationKind::BusyDay(_), Some(day)) = (&situation.kind, busy_day)
            {
                [day.undecided.first().or(day.min_sufficient.as_ref()), day.min_sufficient.as_ref()]
            } else {
                situation.search_judge = candidates.search_judge;
                [values.get(open.start), values.get(open.end)]
            };
            situation.known_answer = Some(bounds.map(number));
        }
        Ok(Answer::Capacity(Box::new(plan_capacity(&request, &mut store)?)))
    }

    /// Adds the failures that the targets do not measure to `warnings`, and returns notes on:
    ///
    /// - the bottleneck, if no value suffices;
    /// - the faxes that fail at the largest insufficient value.
    ///
    /// `findings` gets the same without the method.
    fn explain(
        &self,
        candidates: Candidates<'_>,
        search: &Search,
        warnings: &mut Vec<String>,
        findings: &mut Vec<String>,
    ) -> Result<String, AnalysisError> {
        let (loaded, axis) = (candidates.loaded, &candidates.axes[0]);
        let clock = RunClock {
            start: loaded.scenario.start.since_monday(),
            end: loaded.scenario.measured_window().until,
        };
        let limit = RunLimit::new(None, &loaded.scenario).rough(EXPLANATION_RUNS);
        let limit = if self.request.replications.is_some() {
            RunLimit::fixed(EXPLANATION_RUNS)
        } else {
            limit
        };
        let assess = |index: usize| {
            Candidates { search_judge: None, ..candidates }.assess(
                &[index],
                limit,
                &mut &self.analysis.store,
            )
        };
        let reported_index = search.answer().unwrap_or(axis.values.len() - 1);
        let mut assessments = assess(reported_index)?;
        let mut notes = details::describe_windows(clock, &assessments[0].1) + "\n";
        let mut last_heading_index = None;
        let mut add_notes = |index: usize, sentences: &[String]| {
            for sentence in sentences {
                if last_heading_index.replace(index) != Some(index) {
                    let _ =
                        writeln!(notes, "With {} = {}:", axis.path, unquote(&axis.values[index]));
                }
                let _ = writeln!(notes, "  {sentence}");
            }
        };
        let mut add_findings = |index: usize, sentences: &[String]| {
            if !sentences.is_empty() {
                let value = unquote(&axis.values[index]);
                findings.push(format!("With {} = {value}: {}", axis.path, sentences.join(" ")));
            }
        };
        for (kind, assessment, _) in &assessments {
            warnings.extend(verdict::design_warnings(clock, kind, assessment));
            let harm =
                verdict::describe_uncounted(assessment).map(|harm| format!("On average, {harm}."));
            add_notes(reported_index, harm.as_slice());
            add_findings(reported_index, harm.as_slice());
        }
        let bottleneck = assessments
            .iter()
            .find_map(|(.., bottleneck)| bottleneck.as_ref())
            .filter(|_| search.answer().is_none());
        if let Some(cause) = bottleneck {
            let text = verdict::describe_bottleneck(cause, change_for(self.site, cause).as_slice());
            let sentences = [capitalise(&text) + "."];
            add_notes(reported_index, &sentences);
            add_findings(reported_index, &sentences);
        }
        // The index just before the undecided range is the largest one known to be insufficient.
        if let Some(insufficient_index) =
            search.last_miss().or(search.answer().is_none().then_some(reported_index))
        {
            if insufficient_index != reported_index {
                assessments = assess(insufficient_index)?;
            }
            // The first assessment is that of the baseline.
            let sentences = details::unsent_fax_notes(&assessments[0].1);
            add_notes(insufficient_index, &sentences);
            add_findings(insufficient_index, &sentences);
        }
        Ok(notes)
    }
}

/// Returns the results of the last value that misses, the last inconclusive one and the answer. If there is
/// none of them, returns those of the largest.
fn deciding_columns(Bisection { search, tried, .. }: &Bisection, axis: &Axis) -> Vec<ResultColumn> {
    let answer = search.answer().or(Some(tried[0].0));
    let indices = [search.last_miss(), search.undecided().next_back(), answer];
    let mut columns: Vec<ResultColumn> = Vec::new();
    for index in indices.into_iter().flatten() {
        let heading = format!("{} = {}", axis.path, unquote(&axis.values[index]));
        if let Some((_, evaluation)) = tried.iter().find(|(own, _)| *own == index)
            && columns.iter().all(|column| column.heading != heading)
        {
            columns.push(ResultColumn { heading, results: evaluation.targets.clone() });
        }
    }
    columns
}

/// Returns the result of a search, without the estimates of formulas.
fn summarise(
    Bisection { search, tried, .. }: &Bisection,
    axis: &Axis,
    claims: &[MetricClaim],
) -> Sizing {
    let value = |index: usize| unquote(&axis.values[index]).to_owned();
    let mut trials = Vec::new();
    for (index, evaluation) in tried {
        for (claim, result) in
            claims.iter().zip(&evaluation.targets).filter(|(_, result)| result.applies)
        {
            let TargetResult { mean, verdict, .. } = result;
            trials.push(SizingTrial {
                value: value(*index),
                target: claim.to_string(),
                unit: claim.unit,
                mean: *mean,
                met: *verdict,
            });
        }
    }
    Sizing {
        target: claims.iter().map(ToString::to_string).collect::<Vec<_>>().join(" and "),
        // Several targets have no common unit, so use "1", which means dimensionless.
        unit: if let [claim] = claims { claim.unit } else { "1" },
        tried: trials,
        answer: search.answer().map(value),
        undecided: search
            .answer()
            .map_or_else(Vec::new, |_| search.undecided().map(value).collect()),
        misses: search.last_miss().map(value),
        path: axis.path.clone(),
        others: None,
    }
}

/// Formats the busy-signal rates at one candidate value. They supplement targets on blocked faxes,
/// which count only the callers who give up after redialling. `setting` names the value, as in
/// "fax.lines = 6".
fn format_busy_calls(
    JournalRuns { study, runs, .. }: &JournalRuns<'_>,
    claims: &[MetricClaim],
    (setting, index): (&str, usize),
) -> String {
    let notes = study.busy_signals.totals(runs).into_iter().filter_map(|(metric_names, totals)| {
        // The totals are keyed by `[variation index, policy index]`.
        let totals = totals.into_iter().filter(|([variation, _], _)| *variation == index);
        let (_, worst) =
            totals.max_by(|(_, a), (_, b)| a.busy_fraction().total_cmp(&b.busy_fraction()))?;
        let claim = claims.iter().find(|claim| claim.measure == metric_names.blocked_faxes);
        let claim = claim.filter(|_| worst.busy_fraction() >= MIN_BUSY_FRACTION)?;
        let target = MetricClaim { measure: metric_names.busy_fraction.clone(), ..claim.clone() };
        let description = worst.describe();
        Some(format!(
            "Callers redial: with {setting}, {description}. To limit busy signals, use --target \"{target}\".\n"
        ))
    });
    notes.collect()
}
