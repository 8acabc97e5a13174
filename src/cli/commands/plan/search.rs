//! `faxsim plan --choose`: finds the smallest value in a range that meets the targets, and lists the
//! values that were tried.

use std::fmt::Write as _;

use serde_json::Value as Json;

use super::executor::Executor;
use super::study::{SearchStudy, StudyExecutor};
use super::{DEFAULT_SEARCH_REPLICATIONS, Plan};
use crate::cli::exit::{Exit, Failure};
use crate::cli::output::busy_signals::BusySignalMetrics;
use crate::cli::output::reporting::ReportWriter;
use crate::cli::output::scenario_notes;
use crate::cli::output::screen;
use crate::cli::runner::is_interrupted;
use crate::cli::study::{StudyDir, StudyRunner};
use crate::experiment::capacity::bisection::{self, Bisection};
use crate::experiment::capacity::candidates::{Assessments, Candidates};
use crate::experiment::capacity::designs::DesignRequest;
use crate::experiment::capacity::plan_capacity;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::cases::CaseRules;
use crate::experiment::evaluation::{Judge, RunLimit};
use crate::experiment::formula::comparison;
use crate::experiment::sizing::Search;
use crate::record::capacity::SituationKind;
use crate::record::capacity::{OutageSpec, TargetResult};
use crate::record::revision::REVISION;
use crate::record::sizing::{ServerOutage, Sizing, SizingTrial, TargetVerdict};
use crate::report::capacity::{RunClock, days, details, verdict};
use crate::report::{format, json, page, sizing};
use crate::scenario::{Axis, MetricClaim, Scenario, unquote};
use crate::study_store::manifest::StudyManifest;
use crate::study_store::ownership::Outputs;
use crate::units::Time;

/// A smaller fraction of busy signals would be shown as 0.0 %.
const MIN_BUSY_FRACTION: f64 = 0.0005;

/// The maximum number of runs for an assessment that only feeds the explanatory notes.
const EXPLANATION_RUNS: u32 = 10;

const OUTDATED_OUTAGE: &str = "The saved search tested only one outage, which may not be the worst, and not \
    its first hour. The details of single outages are from new runs. To search again, add --force.";

impl Plan {
    /// Searches the only axis of `candidates` for the smallest value that meets the targets, and
    /// prints the result.
    pub(super) fn search(&self, candidates: Candidates<'_>) -> Result<(), Failure> {
        let (loaded, axis) = (candidates.loaded, &candidates.axes[0]);
        let (scenario, claims) =
            (&loaded.scenario, &candidates.requirements.targets(loaded)?.claims);
        let mut study = SearchStudy::new(&self.set, candidates)?;
        let busy_signals = BusySignalMetrics::new(claims.iter().map(|it| &*it.measure), scenario);
        study.design.request_extra_metrics(busy_signals.metrics());
        let limit = self.search_limit(candidates);
        let candidates =
            Candidates { search_judge: Some(Judge::new(limit, study.max_checks)), ..candidates };
        let report_command = self.report_command(loaded);
        let report = self.start_report(&report_command)?;
        let (plan, command) = (&study.design.plan, self.command_line());
        let manifest = StudyManifest::new(&self.file, loaded, plan, limit.most, None, &command);
        let dir = self.study.open_dir(None, manifest, &[loaded], Outputs::Runs)?;
        let runner = StudyRunner::new(&study.design, &dir, None, self.study.jobs)?;
        let revision = runner.journal.revision();
        let mut executor = StudyExecutor::new(&study, runner);
        let found = bisection::search(candidates, limit, &mut executor)?;
        let mut sizing = summarise(&found, axis, claims);
        if sizing.tried.iter().all(|trial| trial.mean.is_none() && trial.met != TargetVerdict::No) {
            let message = format_args!("no run produced a value for {}", claims[0].measure);
            return Err(Failure::new(Exit::Vacuous, message));
        }
        let situations = candidates.requirements.situations(loaded)?;
        let outages: Vec<_> = situations.iter().filter_map(|(kind, _)| kind.outage()).collect();
        sizing.outage = outages.first().map(|outage| server_outage(scenario, outage));
        let takeovers = executor.takeover_fraction();
        if let Some(resource) = sized_resource(candidates) {
            let sized = (&resource, axis.path.as_str());
            sizing.others = comparison::estimates(scenario, sized, claims, takeovers, &mut || {
                !is_interrupted()
            });
            if is_interrupted() {
                return Err(Failure::interrupted());
            }
        }
        let mut threads = Executor::new(self.study.jobs);
        let busy_day = bisection::search_busy_day(candidates, found.count, limit, &mut threads)?;
        let index = found.search.answer().unwrap_or(axis.values.len() - 1);
        let mut warnings = search_warnings(candidates, &found, !outages.is_empty())?;
        let notes = self.explain(candidates, &found.search, &mut warnings)?;
        let page =
            report.map(|report| self.write_page(report, candidates, &warnings)).transpose()?;
        screen::print(&if self.json {
            let as_written = self.assess(candidates, &[], limit)?;
            let search = json::plan::search_json(
                revision,
                &sizing,
                &as_written,
                busy_day.as_ref(),
                &warnings,
            );
            json::plan::render_search(&search, page)
        } else {
            let setting = format!("{} = {}", axis.path, unquote(&axis.values[index]));
            let busy_calls =
                format_busy_calls(&busy_signals, (&dir, &study), claims, (&setting, index));
            let mut remarks =
                busy_day.map(|day| days::describe_search(&sizing, &day)).unwrap_or_default();
            scenario_notes::remove_printed(&mut warnings);
            remarks.extend(warnings.iter().map(|warning| verdict::warning(warning) + "\n"));
            let notes = describe_other_peaks(scenario, &outages) + &notes + &busy_calls;
            sizing::text_with_notes(&sizing, &remarks, &notes)
        })?;
        self.open_report()?;
        if sizing.answer.is_some() { Ok(()) } else { Err(no_answer(found.tried[0].1.verdict)) }
    }

    fn search_limit(&self, candidates: Candidates<'_>) -> RunLimit {
        if self.replications.is_some() || candidates.requirements.rules != CaseRules::Current {
            return RunLimit::fixed(self.replications.unwrap_or(DEFAULT_SEARCH_REPLICATIONS));
        }
        let limit = RunLimit::new(None, &candidates.loaded.scenario, CaseRules::Current);
        RunLimit { usual: limit.most.min(DEFAULT_SEARCH_REPLICATIONS), ..limit }
    }

    /// Writes the page, and returns its figures as JSON. They have the runs and the judge of the search,
    /// and so the same verdicts.
    fn write_page(
        &self,
        report: ReportWriter<'_>,
        candidates: Candidates<'_>,
        warnings: &[String],
    ) -> Result<Json, Failure> {
        let (loaded, limit) = (candidates.loaded, self.search_limit(candidates));
        let mut threads = Executor::new(self.study.jobs);
        let Some(resource) = sized_resource(candidates) else {
            let mut plan =
                DesignRequest { candidates, prices: None, limit }.search(&mut threads)?;
            plan.caveats = warnings.to_vec();
            self.finish_report(Some(report), loaded, None, &|source, command, files| {
                page::designs::html(&plan, source, command, files)
            })?;
            return Ok(json::plan::designs_json(REVISION, &plan));
        };
        let mut request =
            self.build_request(loaded, resource, candidates.axes.first(), CaseRules::Current)?;
        request.limit = limit;
        for situation in &mut request.situations {
            let is_searched = !matches!(situation.kind, SituationKind::BusyDay(_));
            situation.search_judge = candidates.search_judge.filter(|_| is_searched);
        }
        let mut plan = plan_capacity(&request, &mut threads)?;
        plan.caveats = warnings.to_vec();
        self.finish_report(
            Some(report),
            loaded,
            self.choose.first(),
            &|source, command, files| page::capacity::html(&plan, source, command, files),
        )?;
        Ok(json::plan::plan_json(REVISION, &plan))
    }

    /// Adds the failures that the targets do not measure to `warnings`, and returns notes on:
    ///
    /// - the effect of an outage at the smallest sufficient value, or at the largest value if none
    ///   suffices;
    /// - the bottleneck, if no value suffices;
    /// - the faxes that fail at the largest insufficient value.
    fn explain(
        &self,
        candidates: Candidates<'_>,
        search: &Search,
        warnings: &mut Vec<String>,
    ) -> Result<String, Failure> {
        let (loaded, axis) = (candidates.loaded, &candidates.axes[0]);
        let clock = RunClock {
            start: loaded.scenario.start.since_monday(),
            end: loaded.scenario.measured_window().until,
        };
        let limit = RunLimit::new(None, &loaded.scenario, candidates.requirements.rules)
            .rough(EXPLANATION_RUNS);
        let limit =
            if self.replications.is_some() { RunLimit::fixed(EXPLANATION_RUNS) } else { limit };
        let assess = |index: usize| {
            self.assess(Candidates { search_judge: None, ..candidates }, &[index], limit)
        };
        let reported_index = search.answer().unwrap_or(axis.values.len() - 1);
        let mut notes = String::new();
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
        let mut assessments = assess(reported_index)?;
        for (kind, assessment, _) in &assessments {
            warnings.extend(verdict::design_warnings(clock, kind, assessment));
            if kind.outage().is_none() {
                add_notes(
                    reported_index,
                    verdict::describe_uncounted(assessment)
                        .map(|harm| format!("On average, {harm}."))
                        .as_slice(),
                );
            }
            if let Some(outage) = kind.outage().filter(|_| !assessment.is_vacuous()) {
                // The first assessment is that of the baseline.
                if assessments.len() > 2 {
                    add_notes(
                        reported_index,
                        &[format!("Outage {}:", clock.format_window(outage.window))],
                    );
                }
                add_notes(reported_index, &details::outage_notes(clock, kind, assessment));
            }
        }
        let bottleneck = assessments
            .iter()
            .find_map(|(.., bottleneck)| bottleneck.as_ref())
            .filter(|_| search.answer().is_none());
        add_notes(
            reported_index,
            &Vec::from_iter(
                bottleneck.map(|it| format::capitalise(&verdict::describe_bottleneck(it)) + "."),
            ),
        );
        // The index just before the undecided range is the largest one known to be insufficient.
        if let Some(insufficient_index) = search
            .undecided()
            .start
            .checked_sub(1)
            .or(search.answer().is_none().then_some(reported_index))
        {
            if insufficient_index != reported_index {
                assessments = assess(insufficient_index)?;
            }
            // The first assessment is that of the baseline.
            add_notes(insufficient_index, &details::unsent_fax_notes(&assessments[0].1));
        }
        Ok(notes)
    }

    /// Assesses the value at `point`, or the scenario as written if that is empty.
    fn assess(
        &self,
        mut candidates: Candidates<'_>,
        point: &[usize],
        limit: RunLimit,
    ) -> Result<Assessments, Failure> {
        // These runs are not stored, so they need not be the single case of revision 4.
        if candidates.requirements.rules == CaseRules::Revision4 {
            candidates.requirements.rules = CaseRules::Revision5;
        }
        candidates.assess(
            point,
            sized_resource(candidates).as_ref(),
            limit,
            &mut Executor::new(self.study.jobs),
        )
    }
}

fn sized_resource(candidates: Candidates<'_>) -> Option<SizedResource> {
    SizedResource::from_axis(candidates.loaded, &candidates.axes[0])
}

/// Returns the result of a search, without its outage and the estimates of formulas.
fn summarise(
    Bisection { search, tried, .. }: &Bisection,
    axis: &Axis,
    claims: &[MetricClaim],
) -> Sizing {
    let value = |index: usize| unquote(&axis.values[index]).to_owned();
    let mut trials = Vec::new();
    for (index, evaluation) in tried {
        for (claim, result) in claims.iter().zip(&evaluation.targets).filter(|it| it.1.applies) {
            let TargetResult { failed_part, mean, verdict, .. } = result;
            trials.push(SizingTrial {
                value: value(*index),
                target: claim.to_string(),
                unit: claim.unit,
                without: failed_part.as_ref().map(|parts| parts[0].path()),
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
        misses: search.undecided().start.checked_sub(1).map(value),
        path: axis.path.clone(),
        outage: None,
        others: None,
    }
}

/// Returns the warnings about the scenario with the value that was found, and about the search.
fn search_warnings(
    candidates: Candidates<'_>,
    found: &Bisection,
    has_outages: bool,
) -> Result<Vec<String>, Failure> {
    let (answer, rules) = (found.search.answer(), candidates.requirements.rules);
    let loaded = candidates.load(&[answer.unwrap_or(candidates.axes[0].values.len() - 1)])?;
    let mut warnings = Scenario::warnings_of(&[&loaded.scenario]);
    warnings.extend(found.warning.clone());
    warnings.extend(candidates.order_warning());
    warnings.extend(rules.caveat());
    warnings
        .extend((rules == CaseRules::Revision4 && has_outages).then(|| OUTDATED_OUTAGE.to_owned()));
    Ok(warnings)
}

/// Returns the failure of a search without an answer, given the verdict on its largest value.
fn no_answer(verdict: TargetVerdict) -> Failure {
    if verdict == TargetVerdict::No {
        return Failure::result(Exit::CheckFailed, "the largest value does not meet the target");
    }
    let message =
        "it is inconclusive whether the largest value meets the target; increase --replications";
    Failure::result(Exit::Undecided, message)
}

/// Formats the busy-signal rates at one candidate value. They supplement targets on blocked faxes,
/// which count only the callers who give up after redialling. `setting` names the value, as in
/// "fax.lines = 6".
fn format_busy_calls(
    busy_signal_metrics: &BusySignalMetrics,
    (study_dir, study): (&StudyDir, &SearchStudy),
    claims: &[MetricClaim],
    (setting, index): (&str, usize),
) -> String {
    let notes = busy_signal_metrics.totals(study_dir, &study.design.plan).into_iter().filter_map(|(metric_names, totals)| {
        let is_reported = |variation: usize| study.variations_of(index).any(|it| it == variation);
        // The totals are keyed by `[variation index, policy index]`.
        let totals = totals.into_iter().filter(|([variation, _], _)| is_reported(*variation));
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

fn server_outage(
    scenario: &Scenario,
    OutageSpec { at, duration, .. }: &OutageSpec,
) -> ServerOutage {
    ServerOutage::new(scenario.start.after(*at).to_string(), at.since(Time::ZERO), *duration)
}

/// Names the times of all `outages` but the first.
fn describe_other_peaks(scenario: &Scenario, outages: &[&OutageSpec]) -> String {
    let times = outages.iter().skip(1).map(|outage| scenario.start.after(outage.at).to_string());
    match &times.collect::<Vec<_>>()[..] {
        [] => String::new(),
        times => format!(
            "Traffic has several peaks, so each server also fails at {}, in separate runs.\n",
            format::join_with_and(times)
        ),
    }
}
