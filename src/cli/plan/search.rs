//! `plan --choose`: the least value in a range that meets the targets, from a study whose runs can be kept.

use std::fmt::Write as _;

use super::trial::{self, Case, Trial};
use super::{Plan, REPLICATIONS, theory, usage};
use crate::cli::callers::Beside;
use crate::cli::exit::{Exit, Failure};
use crate::cli::screen;
use crate::cli::study::{Place, Work, wrong};
use crate::experiment::Source;
use crate::experiment::capacity::resource::SizedResource;
use crate::experiment::capacity::{Situation, assess, situations};
use crate::experiment::criteria::{Criteria, Period, Targets};
use crate::experiment::design::{Design, variations};
use crate::experiment::sizing::Search;
use crate::record::capacity::{Assessment, Bottleneck, OutageTarget, SituationKind};
use crate::record::metrics::{canonical_name, offered_metric};
use crate::record::sizing::{ServerOutage, Sizing, TargetVerdict};
use crate::report::capacity::{RunClock, details, verdict};
use crate::report::{format, json, sizing};
use crate::scenario::{
    Axis, Combine, LoadedScenario, MetricClaim, Overrides, Scenario, load, unquote,
};
use crate::study_store::manifest::StudyManifest;
use crate::units::{Span, Time};

/// Runs behind the sentences that stand beside the answer.
const EXPLAINING_RUNS: u32 = 10;

/// A study of the values from which one is chosen.
struct Study {
    design: Design,
    /// The variations of each value: one, or one for each server that stops.
    cases: Vec<Vec<Case>>,
}

/// The situations with one value, each with its findings and with what limits it other than that value.
type Assessed = Vec<(SituationKind, Assessment, Option<Bottleneck>)>;

impl Plan {
    /// Looks for the least value in a range that meets the targets.
    pub(super) fn search(
        &self,
        loaded: &LoadedScenario,
        targets: &Targets,
        axis: &Axis,
    ) -> Result<(), Failure> {
        let (scenario, claims) = (&loaded.scenario, &targets.claims);
        let outage = self.survive_server.map(|lasts| outage(scenario, lasts));
        let window =
            outage.as_ref().and_then(|it| scenario.outage_window(Time::ZERO + it.after, it.lasts));
        let criteria =
            Criteria::new(scenario, targets, window.map_or(Period::WholeRun, Period::RunAndOutage));
        let Study { mut design, cases } =
            self.study(loaded, axis, outage.as_ref(), &metrics(&criteria))?;
        design.measure_in_windows(&criteria.probes, window);
        let beside = Beside::new(claims.iter().map(|it| &*it.measure), scenario);
        design.request_extra_metrics(beside.metrics());
        let replications = self.replications.unwrap_or(REPLICATIONS);
        let origin = StudyManifest::new(
            &self.file,
            loaded,
            &design.plan,
            replications,
            None,
            &self.command(),
        );
        let place = self.keeping.place(None, origin, loaded)?;
        let mut work = Work::new(&design, &place, None, self.keeping.jobs)?;
        let most = cases.iter().map(Vec::len).max().unwrap_or(0);
        let mut search =
            Search::new(axis.values.len(), replications).with_checks(criteria.checks.len() * most);
        let mut tried = Vec::new();
        // Of the first value, which is the largest.
        let mut largest = None;
        while let Some(value) = search.next() {
            work.known = known_so_far(&search, axis);
            let trial = Trial::make(&mut work, &search, &cases[value], &criteria)?;
            search.record(value, trial.met());
            tried.extend(trial.tried(unquote(&axis.values[value])));
            largest.get_or_insert((trial.met(), trial.takeovers()));
        }
        let Some((largest, taken_over)) =
            largest.filter(|_| tried.iter().any(|it| it.mean.is_some()))
        else {
            let message = format_args!("no run produced a value for {}", claims[0].measure);
            return Err(Failure::new(Exit::Vacuous, message));
        };
        let named = |value: usize| unquote(&axis.values[value]).to_owned();
        let answer = search.answer();
        let sizing = Sizing {
            target: all_of(claims),
            unit: if let [claim] = &claims[..] { claim.unit } else { "1" },
            tried,
            answer: answer.map(named),
            undecided: answer.map_or_else(Vec::new, |_| search.undecided().map(named).collect()),
            misses: search.undecided().start.checked_sub(1).map(named),
            path: axis.path.clone(),
            outage,
            others: theory::others(&self.file, loaded, &self.set, axis, claims, taken_over)?,
        };
        screen::print(&if self.json {
            json::plan::render_search(
                &sizing,
                &self.assess(loaded, targets, axis, None, replications)?,
            )
        } else {
            let told = answer.unwrap_or(axis.values.len() - 1);
            let setting = format!("{} = {}", axis.path, named(told));
            let calls = busy_calls(&beside, (&place, &design), claims, (&setting, &cases[told]));
            let (warnings, notes) = self.explanation(loaded, targets, axis, &search)?;
            sizing::text_with_notes(&sizing, &warnings, &(notes + &calls))
        })?;
        match (answer, largest) {
            (Some(_), _) => Ok(()),
            (None, TargetVerdict::No) => {
                Err(Failure::new(Exit::CheckFailed, "the largest value does not meet the target"))
            }
            (None, _) => Err(Failure::new(
                Exit::Undecided,
                "it is inconclusive whether the largest value meets the target; increase --replications",
            )),
        }
    }

    /// The harm with the answer, or with the largest value if there is none; what limits that one; and the faxes that the largest
    /// value which is too small gives up.
    fn explanation(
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
        let assess = |value: usize| {
            self.assess(loaded, targets, axis, Some(&axis.values[value]), EXPLAINING_RUNS)
        };
        let told = search.answer().unwrap_or(axis.values.len() - 1);
        let (mut warnings, mut text) = (String::new(), String::new());
        let mut heading = None;
        let mut say = |value: usize, sentences: &[String]| {
            for sentence in sentences {
                if heading.replace(value) != Some(value) {
                    let _ =
                        writeln!(text, "With {} = {}:", axis.path, unquote(&axis.values[value]));
                }
                let _ = writeln!(text, "  {sentence}");
            }
        };
        let mut assessed = assess(told)?;
        for (kind, assessment, _) in &assessed {
            for warning in verdict::blind_spot_warnings(clock, kind, assessment) {
                let _ = writeln!(warnings, "{warning}");
            }
            if kind.outage().is_some() && !assessment.is_vacuous() {
                say(told, &details::outage_notes(clock, kind, assessment));
            }
        }
        let limit = assessed
            .iter()
            .find_map(|(.., limit)| limit.as_ref())
            .filter(|_| search.answer().is_none());
        say(
            told,
            &Vec::from_iter(
                limit.map(|it| format::capitalise(&verdict::describe_bottleneck(it)) + "."),
            ),
        );
        if let Some(missed) =
            search.undecided().start.checked_sub(1).or(search.answer().is_none().then_some(told))
        {
            if missed != told {
                assessed = assess(missed)?;
            }
            say(missed, &details::unsent_fax_notes(&assessed[0].1));
        }
        Ok((warnings, text))
    }

    /// Judges the baseline and the outage with one value, or with that of the file.
    fn assess(
        &self,
        loaded: &LoadedScenario,
        targets: &Targets,
        axis: &Axis,
        value: Option<&str>,
        max_runs: u32,
    ) -> Result<Assessed, Failure> {
        let chosen = value.map(|value| format!("{}={value}", axis.path));
        let set = self.set.iter().cloned().chain(chosen).collect();
        let scenario = load(&self.file, &Overrides { seed: None, set })?.scenario;
        let name = self.file.display().to_string();
        let supply =
            SizedResource::from_axis(Source { name: &name, text: loaded.text() }, &self.set, axis);
        let outage = self.survive_server.map(|lasts| {
            situations::schedule_outage(OutageTarget::EachServer, None, lasts, &loaded.scenario)
        });
        let kinds = std::iter::once(SituationKind::Baseline)
            .chain(outage.into_iter().flatten().map(SituationKind::Outage));
        let assess = |kind: SituationKind| {
            let situation = Situation::new(kind.clone(), scenario.clone(), targets, supply.clone())
                .map_err(usage)?;
            let (assessment, limit) = assess(&situation, max_runs, &mut |known, runs, work| {
                self.make_runs(known, runs, work)
            })?;
            Ok((kind, assessment, limit))
        };
        kinds.map(assess).collect()
    }

    fn study(
        &self,
        loaded: &LoadedScenario,
        axis: &Axis,
        outage: Option<&ServerOutage>,
        metrics: &[String],
    ) -> Result<Study, Failure> {
        let varied = std::slice::from_ref(axis);
        let values = variations(varied, Combine::Cartesian, &[], &self.set).map_err(usage)?;
        let count = values.len();
        let metrics: Vec<_> = metrics.iter().map(String::as_str).collect();
        let name = self.file.display().to_string();
        let source = Source { name: &name, text: loaded.text() };
        let rules = [loaded.scenario.rules];
        let design = Design::new(source, values, &rules, 0, &metrics).map_err(wrong)?;
        let Some(ServerOutage { after, lasts, .. }) = outage else {
            let case = |variation| vec![Case { variation: variation as u32, without: None }];
            return Ok(Study { design, cases: (0..count).map(case).collect() });
        };
        let (design, outages) = design.with_outages(Time::ZERO + *after, *lasts);
        let mut cases = vec![Vec::new(); count];
        for (variation, outage) in (0..).zip(outages) {
            cases[outage.of].push(Case { variation, without: Some(outage.server) });
        }
        if cases.iter().any(Vec::is_empty) {
            return Err(usage(
                "the scenario has no server that could fail; remove --survive-server",
            ));
        }
        Ok(Study { design, cases })
    }
}

/// The calls that get a busy signal with a value, beside targets that count only the callers who give up.
fn busy_calls(
    beside: &Beside,
    (place, design): (&Place, &Design),
    claims: &[MetricClaim],
    (value, cases): (&str, &[Case]),
) -> String {
    let lines = beside.heard(place, &design.plan).into_iter().filter_map(|(calls, heard)| {
        let is_told =
            |variation: usize| cases.iter().any(|case| case.variation as usize == variation);
        let heard = heard.into_iter().filter(|([variation, _], _)| is_told(*variation));
        let (_, worst) =
            heard.max_by(|(_, one), (_, other)| one.busy_fraction().total_cmp(&other.busy_fraction()))?;
        let claim = claims.iter().find(|claim| claim.measure == calls.blocked_metric)?;
        let target = MetricClaim { measure: calls.busy_metric.clone(), ..claim.clone() };
        let said = worst.describe();
        Some(format!(
            "Callers redial: with {value}, {said}. To limit busy signals, use --target \"{target}\".\n"
        ))
    });
    lines.collect()
}

/// The progress of a search, such as "fax.lines = 6 is enough, 4 is not".
fn known_so_far(search: &Search, axis: &Axis) -> String {
    let value = |at: usize| unquote(&axis.values[at]);
    let few = search.undecided().start.checked_sub(1).map(value);
    match (search.best_so_far().map(value), few) {
        (None, None) => String::new(),
        (None, Some(few)) => format!("{} = {few} is not enough", axis.path),
        (Some(enough), None) => format!("{} = {enough} is enough", axis.path),
        (Some(enough), Some(few)) => format!("{} = {enough} is enough, {few} is not", axis.path),
    }
}

/// All targets in a sentence.
fn all_of(claims: &[MetricClaim]) -> String {
    let claims: Vec<_> = claims.iter().map(ToString::to_string).collect();
    claims.join(" and ")
}

/// The outage of `--survive-server`.
fn outage(scenario: &Scenario, lasts: Option<Span>) -> ServerOutage {
    let at = situations::default_failure_time(scenario);
    ServerOutage::new(scenario.start.after(at).to_string(), at.since(Time::ZERO), lasts)
}

/// The whole-run metrics: those of the targets, the takeover counts, and the probes of the criteria.
fn metrics(criteria: &Criteria) -> Vec<String> {
    let mut all: Vec<String> = Vec::new();
    let targets = criteria.claims.iter().map(|claim| claim.measure.clone());
    let offered = criteria.claims.iter().map(|claim| offered_metric(&claim.measure));
    let probes = criteria.probes.iter().map(|probe| probe.metric.clone());
    for metric in targets.chain(trial::TAKEOVERS.map(str::to_owned)).chain(offered).chain(probes) {
        if !all.iter().any(|known| canonical_name(known) == canonical_name(&metric)) {
            all.push(metric);
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_says_what_it_knows_so_far() {
        let axis = Axis::parse("fax.lines=1..8").unwrap();
        let mut search = Search::new(8, 100);
        assert_eq!(known_so_far(&search, &axis), "");
        search.record(7, TargetVerdict::Yes);
        assert_eq!(known_so_far(&search, &axis), "fax.lines = 8 is enough");
        search.record(3, TargetVerdict::No);
        assert_eq!(known_so_far(&search, &axis), "fax.lines = 8 is enough, 4 is not");
    }
}
