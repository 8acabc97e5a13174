//! `faxsim plan --choose`: finds the smallest value in a range that meets the targets, using a
//! study whose runs can be saved. The `Axis` of the search holds the path of the scenario key and
//! its candidate values.

use std::fmt::Write as _;

use super::candidate::{self, CandidateCase, CandidateRuns};
use super::{DEFAULT_SEARCH_REPLICATIONS, Plan, theory, usage};
use crate::cli::busy_signals::BusySignalMetrics;
use crate::cli::exit::{Exit, Failure};
use crate::cli::screen;
use crate::cli::study::{StudyDir, StudyRunner, to_failure};
use crate::experiment::Source;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::capacity::{Situation, assess, search_candidates, situations};
use crate::experiment::criteria::{Criteria, Period, Targets};
use crate::experiment::design::{Design, variations};
use crate::experiment::sizing::Search;
use crate::record::capacity::{
    Assessment, Bottleneck, BusyDaySizing, OutageSpec, OutageSubject, SituationKind,
};
use crate::record::metrics::{canonical_name, offered_metric};
use crate::record::sizing::{ServerOutage, Sizing, TargetVerdict};
use crate::report::capacity::{RunClock, days, details, verdict};
use crate::report::{format, json, sizing};
use crate::scenario::{
    Axis, Combine, LoadedScenario, MetricClaim, Overrides, Scenario, load, unquote,
};
use crate::study_store::manifest::StudyManifest;
use crate::units::{Span, Time};

/// The maximum number of runs for an assessment that only feeds the explanatory notes.
const EXPLANATION_RUNS: u32 = 10;

/// The study of all candidate values.
struct SearchStudy {
    design: Design,
    /// For each candidate value, its variations: one, or one for each server that may fail.
    cases: Vec<Vec<CandidateCase>>,
}

/// The assessments of one candidate value. Each entry has a situation (the baseline or an outage),
/// its assessment, and any bottleneck other than the resource being sized.
type Assessments = Vec<(SituationKind, Assessment, Option<Bottleneck>)>;

impl Plan {
    /// Searches `axis` for the smallest value that meets the targets, and prints the result.
    pub(super) fn search(
        &self,
        loaded: &LoadedScenario,
        targets: &Targets,
        axis: &Axis,
    ) -> Result<(), Failure> {
        let (scenario, claims) = (&loaded.scenario, &targets.claims);
        let outage = self.survive_server.map(|duration| server_outage(scenario, duration));
        let outage_window =
            outage.as_ref().and_then(|it| scenario.outage_window(Time::ZERO + it.after, it.lasts));
        let criteria = Criteria::new(
            scenario,
            targets,
            outage_window.map_or(Period::WholeRun, Period::RunAndOutage),
        );
        let SearchStudy { mut design, cases } =
            self.build_study(loaded, axis, outage.as_ref(), &required_metrics(&criteria))?;
        design.measure_in_windows(&criteria.probes, outage_window);
        let busy_signal_metrics =
            BusySignalMetrics::new(claims.iter().map(|it| &*it.measure), scenario);
        design.request_extra_metrics(busy_signal_metrics.metrics());
        let replications = self.replications.unwrap_or(DEFAULT_SEARCH_REPLICATIONS);
        let manifest = StudyManifest::new(
            &self.file,
            loaded,
            &design.plan,
            replications,
            None,
            &self.command_line(),
        );
        let study_dir = self.study.open_dir(None, manifest, loaded)?;
        let mut runner = StudyRunner::new(&design, &study_dir, None, self.study.jobs)?;
        let max_cases = cases.iter().map(Vec::len).max().unwrap_or(0);
        let mut search = Search::new(axis.values.len(), replications)
            .with_checks(criteria.checks.len() * max_cases);
        let mut tried = Vec::new();
        // The verdict and takeover fraction of the first value tried, which is the largest.
        let mut largest_result = None;
        while let Some(index) = search.next() {
            runner.status = describe_progress(&search, axis);
            let candidate_runs =
                CandidateRuns::evaluate(&mut runner, &search, &cases[index], &criteria)?;
            search.record(index, candidate_runs.verdict());
            tried.extend(candidate_runs.worst_results(unquote(&axis.values[index])));
            largest_result
                .get_or_insert((candidate_runs.verdict(), candidate_runs.takeover_fraction()));
        }
        let Some((largest_verdict, takeover_fraction)) =
            largest_result.filter(|_| tried.iter().any(|it| it.mean.is_some()))
        else {
            let message = format_args!("no run produced a value for {}", claims[0].measure);
            return Err(Failure::new(Exit::Vacuous, message));
        };
        let value_text = |index: usize| unquote(&axis.values[index]).to_owned();
        let answer_index = search.answer();
        let sizing = Sizing {
            target: join_targets(claims),
            // Several targets have no common unit, so use "1", which means dimensionless.
            unit: if let [claim] = &claims[..] { claim.unit } else { "1" },
            tried,
            answer: answer_index.map(value_text),
            undecided: answer_index
                .map_or_else(Vec::new, |_| search.undecided().map(value_text).collect()),
            misses: search.undecided().start.checked_sub(1).map(value_text),
            path: axis.path.clone(),
            outage,
            others: theory::estimates(
                &self.file,
                loaded,
                &self.set,
                axis,
                claims,
                takeover_fraction,
            )?,
        };
        let busy_day = self.search_busy_day(loaded, targets, axis, replications)?;
        let caveats = self.caveats(scenario);
        screen::print(&if self.json {
            json::plan::render_search(
                &sizing,
                &self.assess(loaded, targets, axis, None, replications)?,
                busy_day.as_ref(),
                &caveats,
            )
        } else {
            let reported_index = answer_index.unwrap_or(axis.values.len() - 1);
            let setting = format!("{} = {}", axis.path, value_text(reported_index));
            let busy_calls_note = format_busy_calls(
                &busy_signal_metrics,
                (&study_dir, &design),
                claims,
                (&setting, &cases[reported_index]),
            );
            let (warnings, notes) = self.explain(loaded, targets, axis, &search)?;
            let days = busy_day.map(|it| days::describe_search(&sizing, &it)).unwrap_or_default();
            let caveats = caveats.iter().map(|it| verdict::warning(it) + "\n");
            let warnings = days + &caveats.collect::<String>() + &warnings;
            sizing::text_with_notes(&sizing, &warnings, &(notes + &busy_calls_note))
        })?;
        if answer_index.is_some() { Ok(()) } else { Err(no_answer(largest_verdict)) }
    }

    /// Returns the outage of `--survive-server`, if that is given.
    fn scheduled_outage(&self, scenario: &Scenario) -> Option<OutageSpec> {
        let duration = self.survive_server?;
        situations::schedule_outage(OutageSubject::EachServer, None, duration, scenario).ok()
    }

    /// Returns the scenario's caveats, and a warning if the outage leaves a peak untested.
    fn caveats(&self, scenario: &Scenario) -> Vec<String> {
        let outage = self.scheduled_outage(scenario);
        let warning = outage.and_then(|it| situations::untested_peak_warning(&it, scenario));
        scenario.caveats().into_iter().chain(warning).collect()
    }

    /// Repeats the search for a busy day, if the volume varies from day to day.
    fn search_busy_day(
        &self,
        loaded: &LoadedScenario,
        targets: &Targets,
        axis: &Axis,
        max_runs: u32,
    ) -> Result<Option<BusyDaySizing>, Failure> {
        let Some(factor) = loaded.scenario.busy_day_factor() else { return Ok(None) };
        let situation_for = |index: usize| {
            let scenario = self.scenario_with(axis, Some(&axis.values[index]))?;
            Situation::new(SituationKind::BusyDay(factor), scenario, targets, None).map_err(usage)
        };
        let search = search_candidates(
            axis.values.len(),
            max_runs,
            &situation_for,
            &mut |status, runs, work| self.run_batch(status, runs, work),
            "busy day",
        )?;
        let value_text = |index: usize| unquote(&axis.values[index]).to_owned();
        Ok(Some(BusyDaySizing {
            factor,
            min_sufficient: search.answer().map(value_text),
            undecided: search
                .answer()
                .map_or_else(Vec::new, |_| search.undecided().map(value_text).collect()),
            max_insufficient: search.undecided().start.checked_sub(1).map(value_text),
        }))
    }

    /// Loads the scenario with the key of `axis` set to `value`, if one is given.
    fn scenario_with(&self, axis: &Axis, value: Option<&str>) -> Result<Scenario, Failure> {
        let value_override = value.map(|value| format!("{}={value}", axis.path));
        let set = self.set.iter().cloned().chain(value_override).collect();
        Ok(load(&self.file, &Overrides { seed: None, set })?.scenario)
    }

    /// Returns `(warnings, notes)`. The warnings name failures that the targets do not measure. The
    /// notes describe:
    ///
    /// - the effect of an outage at the smallest sufficient value, or at the largest value if none
    ///   suffices;
    /// - the bottleneck, if no value suffices;
    /// - the faxes that fail at the largest insufficient value.
    fn explain(
        &self,
        loaded: &LoadedScenario,
        targets: &Targets,
        axis: &Axis,
        search: &Search,
    ) -> Result<(String, String), Failure> {
        let clock = RunClock {
            start: loaded.scenario.start.since_monday(),
            end: loaded.scenario.measured_window().until,
        };
        let assess = |index: usize| {
            self.assess(loaded, targets, axis, Some(&axis.values[index]), EXPLANATION_RUNS)
        };
        let reported_index = search.answer().unwrap_or(axis.values.len() - 1);
        let (mut warnings, mut notes) = (String::new(), String::new());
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
            for warning in verdict::blind_spot_warnings(clock, kind, assessment) {
                let _ = writeln!(warnings, "{warning}");
            }
            if kind.outage().is_some() && !assessment.is_vacuous() {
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
        Ok((warnings, notes))
    }

    /// Assesses the baseline and any `--survive-server` outage, with the key of `axis` set to
    /// `value`. If `value` is `None`, the key keeps the value that the scenario gives it.
    fn assess(
        &self,
        loaded: &LoadedScenario,
        targets: &Targets,
        axis: &Axis,
        value: Option<&str>,
        max_runs: u32,
    ) -> Result<Assessments, Failure> {
        let scenario = self.scenario_with(axis, value)?;
        let name = self.file.display().to_string();
        let resource =
            SizedResource::from_axis(Source { name: &name, text: loaded.text() }, &self.set, axis);
        let outage = self.scheduled_outage(&loaded.scenario).map(SituationKind::Outage);
        let kinds = std::iter::once(SituationKind::Baseline).chain(outage);
        let assess_kind = |kind: SituationKind| {
            let situation =
                Situation::new(kind.clone(), scenario.clone(), targets, resource.clone())
                    .map_err(usage)?;
            let (assessment, bottleneck) =
                assess(&situation, max_runs, &mut |status, runs, work| {
                    self.run_batch(status, runs, work)
                })?;
            Ok((kind, assessment, bottleneck))
        };
        kinds.map(assess_kind).collect()
    }

    /// Builds a study with one variation for each candidate value or, if there is an `outage`, for
    /// each combination of a value and a failing server.
    fn build_study(
        &self,
        loaded: &LoadedScenario,
        axis: &Axis,
        outage: Option<&ServerOutage>,
        metrics: &[String],
    ) -> Result<SearchStudy, Failure> {
        let varied = std::slice::from_ref(axis);
        let candidate_variations =
            variations(varied, Combine::Cartesian, &[], &self.set).map_err(usage)?;
        let count = candidate_variations.len();
        let metrics: Vec<_> = metrics.iter().map(String::as_str).collect();
        let name = self.file.display().to_string();
        let source = Source { name: &name, text: loaded.text() };
        let policies = [loaded.scenario.rules];
        let design = Design::new(source, candidate_variations, &policies, 0, &metrics)
            .map_err(to_failure)?;
        let Some(ServerOutage { after, lasts: duration, .. }) = outage else {
            let case = |variation| {
                vec![CandidateCase { variation: variation as u32, failed_server: None }]
            };
            return Ok(SearchStudy { design, cases: (0..count).map(case).collect() });
        };
        let (design, outages) = design.with_outages(Time::ZERO + *after, *duration);
        let mut cases = vec![Vec::new(); count];
        for (variation, outage) in (0..).zip(outages) {
            // `outage.of` is the index of the candidate value.
            cases[outage.of].push(CandidateCase { variation, failed_server: Some(outage.server) });
        }
        if cases.iter().any(Vec::is_empty) {
            return Err(usage(
                "the scenario has no server that could fail; remove --survive-server",
            ));
        }
        Ok(SearchStudy { design, cases })
    }
}

/// Returns the failure of a search without an answer, given the verdict on its largest value.
fn no_answer(verdict: TargetVerdict) -> Failure {
    if verdict == TargetVerdict::No {
        return Failure::new(Exit::CheckFailed, "the largest value does not meet the target");
    }
    let message =
        "it is inconclusive whether the largest value meets the target; increase --replications";
    Failure::new(Exit::Undecided, message)
}

/// Formats the busy-signal rates at one candidate value. They supplement targets on blocked faxes,
/// which count only the callers who give up after redialling. `setting` names the value, as in
/// "fax.lines = 6".
fn format_busy_calls(
    busy_signal_metrics: &BusySignalMetrics,
    (study_dir, design): (&StudyDir, &Design),
    claims: &[MetricClaim],
    (setting, cases): (&str, &[CandidateCase]),
) -> String {
    let notes = busy_signal_metrics.totals(study_dir, &design.plan).into_iter().filter_map(|(metric_names, totals)| {
        let is_reported =
            |variation: usize| cases.iter().any(|case| case.variation as usize == variation);
        // The totals are keyed by `[variation index, policy index]`.
        let totals = totals.into_iter().filter(|([variation, _], _)| is_reported(*variation));
        let (_, worst) =
            totals.max_by(|(_, a), (_, b)| a.busy_fraction().total_cmp(&b.busy_fraction()))?;
        let claim = claims.iter().find(|claim| claim.measure == metric_names.blocked_faxes)?;
        let target = MetricClaim { measure: metric_names.busy_fraction.clone(), ..claim.clone() };
        let description = worst.describe();
        Some(format!(
            "Callers redial: with {setting}, {description}. To limit busy signals, use --target \"{target}\".\n"
        ))
    });
    notes.collect()
}

/// Describes the progress of a search, such as "fax.lines = 6 is enough, 4 is not".
fn describe_progress(search: &Search, axis: &Axis) -> String {
    let value = |index: usize| unquote(&axis.values[index]);
    let too_small = search.undecided().start.checked_sub(1).map(value);
    match (search.best_so_far().map(value), too_small) {
        (None, None) => String::new(),
        (None, Some(too_small)) => format!("{} = {too_small} is not enough", axis.path),
        (Some(sufficient), None) => format!("{} = {sufficient} is enough", axis.path),
        (Some(sufficient), Some(too_small)) => {
            format!("{} = {sufficient} is enough, {too_small} is not", axis.path)
        }
    }
}

/// Joins the targets with "and".
fn join_targets(claims: &[MetricClaim]) -> String {
    let claims: Vec<_> = claims.iter().map(ToString::to_string).collect();
    claims.join(" and ")
}

/// Returns the outage that `--survive-server` simulates.
fn server_outage(scenario: &Scenario, duration: Option<Span>) -> ServerOutage {
    let at = situations::default_failure_time(scenario);
    ServerOutage::new(scenario.start.after(at).to_string(), at.since(Time::ZERO), duration)
}

/// Returns the metrics to record over the whole run, without duplicates: the targets' metrics, the
/// takeover counts, the counts of offered faxes, and any other metric that the criteria need.
fn required_metrics(criteria: &Criteria) -> Vec<String> {
    let mut names: Vec<String> = Vec::new();
    let targets = criteria.claims.iter().map(|claim| claim.measure.clone());
    let offered = criteria.claims.iter().map(|claim| offered_metric(&claim.measure));
    let probes = criteria.probes.iter().map(|probe| probe.metric.clone());
    for metric in
        targets.chain(candidate::TAKEOVER_METRICS.map(str::to_owned)).chain(offered).chain(probes)
    {
        if !names.iter().any(|name| canonical_name(name) == canonical_name(&metric)) {
            names.push(metric);
        }
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_names_the_bounds_found_so_far() {
        let axis = Axis::parse("fax.lines=1..8").unwrap();
        let mut search = Search::new(8, 100);
        assert_eq!(describe_progress(&search, &axis), "");
        // `record` takes an index into the values, so 7 stands for 8 lines and 3 for 4 lines.
        search.record(7, TargetVerdict::Yes);
        assert_eq!(describe_progress(&search, &axis), "fax.lines = 8 is enough");
        search.record(3, TargetVerdict::No);
        assert_eq!(describe_progress(&search, &axis), "fax.lines = 8 is enough, 4 is not");
    }
}
