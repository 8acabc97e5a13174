//! `faxsim plan --choose`: finds the smallest value in a range that meets the targets, and lists the
//! values that were tried.

use std::fmt::Write as _;
use std::ops::Add;

use super::{Answer, Plan, PlanSearch, with_free_settings};
use crate::analysis::error::{AnalysisError, invalid};
use crate::base::words::capitalise;
use crate::record::sizing::{AnalyticEstimates, Sizing, SizingTrial, TargetVerdict};
use crate::report::busy_calls::{BusyCallCounts, CallMetricNames};
use crate::scenario::{Axis, MetricClaim, Scenario, unquote};
use crate::sizing::capacity::candidates::{Assessments, CandidateError, Candidates};
use crate::sizing::capacity::designs::{DesignRequest, FoundDesigns, ValueBounds};
use crate::sizing::capacity::formula::comparison;
use crate::sizing::capacity::resource::SizedResource;
use crate::sizing::capacity::{Situation, outage_notes, plan_capacity};
use crate::sizing::cases::CaseError;
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::design::change_for;
use crate::sizing::report::capacity::summary::ResultColumn;
use crate::sizing::report::capacity::{RunClock, details, verdict};
use crate::sizing::results::capacity::{BusyDaySizing, SituationKind, TargetResult};

/// A smaller fraction of busy signals would be shown as 0.0 %.
const MIN_BUSY_FRACTION: f64 = 0.0005;

/// The maximum number of runs for an assessment that only feeds the explanatory notes.
const EXPLANATION_RUNS: u32 = 10;

/// The runs that count the busy signals of callers who retry.
const BUSY_SIGNAL_RUNS: u32 = 40;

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
    pub(super) fn along_key(&self) -> Result<Plan, AnalysisError> {
        let (loaded, axis) = (self.site, &self.axes[0]);
        let source = &mut self.runs();
        let resource = SizedResource::from_axis(loaded, axis);
        let candidates = self.candidates(resource.as_ref());
        for index in 0..axis.values.len() {
            candidates.load(&[index]).map_err(locate_error)?;
        }
        let advice = self.first_steps(&candidates.present_situations())?;
        let request = DesignRequest { candidates, prices: None, limit: self.limit };
        let found = request.search(source).map_err(|error| with_free_settings(error, &advice))?;
        let bounds = found.bounds();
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
            sizing.others = self.estimates(candidates, resource, claims)?;
        }
        let index = bounds.enough.unwrap_or(axis.values.len() - 1);
        let mut warnings = Scenario::warnings_of(&[&candidates.load(&[index])?.scenario]);
        warnings
            .extend(request.ceiling_warning(&found).into_iter().chain(candidates.order_warning()));
        warnings.extend(outage_notes(&candidates.situations(&[index])?));
        let busy_day = request.search_busy_day(&found, source)?;
        let mut findings = Vec::new();
        let busy_calls = self.describe_busy_calls(candidates, claims, index)?;
        let notes = self.explain(candidates, &bounds, &mut warnings, &mut findings)? + &busy_calls;
        findings.extend(busy_calls.lines().map(str::to_owned));
        let columns = self.deciding_columns(candidates, &found)?;
        let mut page = self
            .request
            .wants_page
            .then(|| self.page(&request, &found, busy_day.as_ref()))
            .transpose()?;
        if let Some(page) = &mut page {
            page.warnings_mut().clone_from(&warnings);
        }
        let as_written = if self.request.skips_json {
            Vec::new()
        } else {
            candidates.assess(&[], self.limit, source)?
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

    /// Returns what formulas and rules of thumb give.
    fn estimates(
        &self,
        candidates: Candidates<'_>,
        resource: &SizedResource,
        claims: &[MetricClaim],
    ) -> Result<Option<AnalyticEstimates>, AnalysisError> {
        let largest = &candidates.situations(&candidates.largest())?[0];
        let (mut offered, mut taken_over) = (0.0, 0.0);
        for [faxes, takeovers] in
            largest.sample(["offered", "takeovers"], EXPLANATION_RUNS, &mut self.runs())?
        {
            offered += faxes.unwrap_or(0.0);
            taken_over += takeovers.unwrap_or(0.0);
        }
        let mut failure = None;
        let mut measure_load = |scenario: &Scenario| match self.source.offered_load(scenario) {
            Ok(loads) => Some(loads),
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
            taken_over / f64::max(offered, 1.0),
            &mut measure_load,
        );
        failure.map_or(Ok(estimates), Err)
    }

    /// Adds the curves, the headroom and the needs of single situations to what was `found`.
    fn page(
        &self,
        search: &DesignRequest<'_>,
        found: &FoundDesigns,
        busy_day: Option<&BusyDaySizing>,
    ) -> Result<Answer, AnalysisError> {
        let source = &mut self.runs();
        let Some(resource) = search.candidates.resource else {
            return Ok(Answer::Designs(Box::new(search.plan_of(found, source)?)));
        };
        let mut request = self.capacity_request(resource)?;
        let values = &self.axes[0].values;
        let ValueBounds { enough, too_small, .. } = found.bounds();
        let number = |value: Option<&String>| {
            unquote(value.unwrap_or(&values[values.len() - 1])).parse().unwrap_or(1)
        };
        for situation in &mut request.situations {
            let bounds = if let (SituationKind::BusyDay(_), Some(day)) = (&situation.kind, busy_day)
            {
                [day.undecided.first().or(day.min_sufficient.as_ref()), day.min_sufficient.as_ref()]
            } else {
                let first_possible = too_small.map_or(0, |index| index + 1);
                [values.get(first_possible), enough.map(|index| &values[index])]
            };
            situation.known_answer = Some(bounds.map(number));
        }
        Ok(Answer::Capacity(Box::new(plan_capacity(&request, source)?)))
    }

    /// Returns the results of the last value that misses, the last inconclusive one and the answer. If there is
    /// none of them, returns those of the largest.
    fn deciding_columns(
        &self,
        candidates: Candidates<'_>,
        found: &FoundDesigns,
    ) -> Result<Vec<ResultColumn>, AnalysisError> {
        let ValueBounds { enough, undecided, too_small } = found.bounds();
        let axis = &self.axes[0];
        let tried = &found.tried;
        let indices = [too_small, undecided.last().copied(), enough.or(Some(tried[0].0[0]))];
        let mut columns: Vec<ResultColumn> = Vec::new();
        for index in indices.into_iter().flatten() {
            let heading = format!("{} = {}", axis.path, unquote(&axis.values[index]));
            if let Some((_, evaluation)) = tried.iter().find(|(own, _)| *own == [index])
                && columns.iter().all(|column| column.heading != heading)
            {
                let mut results = evaluation.targets.clone();
                if evaluation.verdict == TargetVerdict::No {
                    self.add_worst_misses(&mut results, &candidates.situations(&[index])?)?;
                }
                columns.push(ResultColumn { heading, results });
            }
        }
        Ok(columns)
    }

    /// Replaces each of `results` with any worse miss that a few runs of the `situations` show. A search leaves a
    /// value at its first proven miss, which need not be in the worst hour.
    fn add_worst_misses(
        &self,
        results: &mut [TargetResult],
        situations: &[Situation],
    ) -> Result<(), AnalysisError> {
        let limit = RunLimit::fixed(self.limit.most.min(EXPLANATION_RUNS));
        for situation in situations.iter().filter(|situation| situation.check_count() > 0) {
            for other in situation.reported_targets(limit, &mut self.runs(), "causes")? {
                if let Some(result) = results.iter_mut().find(|own| own.target == other.target)
                    && other.verdict == TargetVerdict::No
                    && other.rank() < result.rank()
                {
                    *result = other;
                }
            }
        }
        Ok(())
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
        bounds: &ValueBounds,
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
        let assess = |index: usize| candidates.assess(&[index], limit, &mut self.runs());
        let reported_index = bounds.enough.unwrap_or(axis.values.len() - 1);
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
            .filter(|_| bounds.enough.is_none());
        if let Some(cause) = bottleneck {
            let text = verdict::describe_bottleneck(cause, change_for(self.site, cause).as_slice());
            let sentences = [capitalise(&text) + "."];
            add_notes(reported_index, &sentences);
            add_findings(reported_index, &sentences);
        }
        if let Some(insufficient_index) =
            bounds.too_small.or(bounds.enough.is_none().then_some(reported_index))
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

    /// Describes the busy signals at the value at `index`. They supplement targets on blocked faxes, which count
    /// only the callers who give up after their retries.
    fn describe_busy_calls(
        &self,
        candidates: Candidates<'_>,
        claims: &[MetricClaim],
        index: usize,
    ) -> Result<String, AnalysisError> {
        let axis = &self.axes[0];
        let setting = format!("{} = {}", axis.path, unquote(&axis.values[index]));
        let runs = self.limit.usual.min(BUSY_SIGNAL_RUNS);
        let mut notes = String::new();
        for claim in claims {
            let names = CallMetricNames::for_blocked_metric(&claim.measure, &self.site.scenario);
            let Some(CallMetricNames { busy_fraction, attempts, .. }) = names else { continue };
            let baseline = &candidates.situations(&[index])?[0];
            let sample = baseline.sample([&busy_fraction, &attempts], runs, &mut self.runs())?;
            let total = sample.into_iter().filter_map(BusyCallCounts::new).reduce(Add::add);
            if let Some(total) = total.filter(|total| total.busy_fraction() >= MIN_BUSY_FRACTION) {
                let target = MetricClaim { measure: busy_fraction, ..claim.clone() };
                let _ = writeln!(
                    notes,
                    "Callers redial: with {setting}, {}. To limit busy signals, use --target \"{target}\".",
                    total.describe()
                );
            }
        }
        Ok(notes)
    }
}

/// Returns the result of a search, without the estimates of formulas.
fn summarise(found: &FoundDesigns, axis: &Axis, claims: &[MetricClaim]) -> Sizing {
    let ValueBounds { enough, undecided, too_small } = found.bounds();
    let value = |index: usize| unquote(&axis.values[index]).to_owned();
    let mut trials = Vec::new();
    for (point, evaluation) in &found.tried {
        for (claim, result) in
            claims.iter().zip(&evaluation.targets).filter(|(_, result)| result.applies)
        {
            let TargetResult { mean, verdict, .. } = result;
            trials.push(SizingTrial {
                value: value(point[0]),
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
        answer: enough.map(value),
        undecided: undecided.into_iter().map(value).collect(),
        misses: too_small.map(value),
        path: axis.path.clone(),
        others: None,
    }
}

/// The error of a scenario names its place in the file, and the option that caused it.
fn locate_error(error: CandidateError) -> AnalysisError {
    match *error.cause {
        CaseError::Scenario(error) => error.into(),
        cause => invalid(cause),
    }
}
