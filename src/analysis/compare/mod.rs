//! Runs alternatives many times, and ranks them. An alternative is a policy, a value of a varied key,
//! or a file.

pub(crate) mod added_runs;
mod default_metrics;
mod definition;
pub(crate) mod first_runs;
pub(crate) mod results;
mod saved_baseline;
mod steady_state;
pub(crate) mod targets;
#[cfg(all(test, feature = "cli"))]
mod tests;

use std::path::PathBuf;

use self::added_runs::{AddedRuns, Question};
use self::definition::DEFAULT_REPLICATIONS;
use self::results::StudyResults;
use self::saved_baseline::SavedBaseline;
use super::Analysis;
use super::busy_signals::BusySignalMetrics;
use super::error::{AnalysisError, invalid};
use super::files::ComparedFile;
use super::policies::queue_warning;
use super::store::RunStore;
use super::store::study::{check_replications, units_between};
use crate::analysis::experiment::design::Design;
use crate::analysis::experiment::stopping::StoppingRule;
use crate::analysis::study_store::StoreError;
use crate::analysis::study_store::breakdowns;
use crate::analysis::study_store::comparison::SavedComparison;
use crate::analysis::study_store::manifest::{Manifest, Request};
use crate::analysis::study_store::pooling::StoredFindings;
use crate::analysis::study_store::shard::Shard;
use crate::analysis::study_store::study_runs::StudyRuns;
use crate::base::statistics::interval::DEFAULT_CONFIDENCE;
use crate::base::words::capitalise;
use crate::record::metrics::is_about_availability;
use crate::record::study::{Finding, StudyPlan};
use crate::report::model::{Block, Report};
use crate::report::origin::{Command, option_args};
use crate::report::rare_faults;
use crate::scenario::canonical_metric_name;
use crate::scenario::fault_odds::FaultOdds;
use crate::scenario::{Scenario, canonical_policy_name};

/// The value of `--warm-up` that estimates the warm-up from pilot runs, using the Marginal Standard
/// Error Rule with batches of 5.
const MSER_5: &str = "mser-5";

/// The options of `faxsim compare`. What is left out comes from the scenario's `[study]` table.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct CompareRequest {
    pub(crate) policies: Vec<String>,
    pub(crate) baseline: Option<String>,
    /// The folder of the study whose runs are the baseline.
    pub(crate) against: Option<PathBuf>,
    /// The Git revision that has made those runs, if their folder is a temporary one.
    pub(crate) revision: Option<String>,
    pub(crate) vary: Vec<String>,
    pub(crate) x: Option<String>,
    pub(crate) lockstep: bool,
    pub(crate) only: Vec<String>,
    pub(crate) metrics: Vec<String>,
    pub(crate) warm_up: Option<String>,
    pub(crate) replications: Option<u32>,
    pub(crate) batches: Option<u32>,
    pub(crate) precision: Option<String>,
    /// Whether the study is only listed, so that few of its scenarios need to be loaded.
    pub(crate) is_listing: bool,
    pub(crate) question: Question,
}

impl CompareRequest {
    /// Adds a policy. The others are compared with the first.
    #[must_use]
    pub fn policy(mut self, name: &str) -> Self {
        self.policies.push(name.to_owned());
        self
    }

    /// Varies a key, as in `load=0.5,1,2` or `fax.lines=1..8`. All combinations are run.
    #[must_use]
    pub fn vary(mut self, values: &str) -> Self {
        self.vary.push(values.to_owned());
        self
    }

    /// Adds a metric, as `faxsim metrics` names it. With `+` before its name, the default metrics stay.
    #[must_use]
    pub fn metric(mut self, name: &str) -> Self {
        self.metrics.push(name.to_owned());
        self
    }

    /// Sets the number of runs of each alternative. Without it, an undecided comparison gets more runs.
    #[must_use]
    pub const fn replications(mut self, runs: u32) -> Self {
        self.replications = Some(runs);
        self
    }

    /// Returns the command line that defines the study, without the options for storage and output
    /// format.
    pub(crate) fn command_line(&self, files: &[ComparedFile]) -> Command {
        // A duration for the warm-up is the last override.
        let set = files[0].loaded.overrides();
        let set = &set[..set.len() - self.overrides_with_warm_up(&[]).len()];
        let words = std::iter::once("compare".to_owned())
            .chain(files.iter().map(|file| file.name.clone()))
            .chain(option_args("--set", set))
            .chain(self.options());
        Command::new(words, Some(files[0].loaded.input_hash("")))
    }

    /// Returns the options of `faxsim compare` that make this request.
    pub(crate) fn options(&self) -> Vec<String> {
        let comma_list_args = |name: &str, values: &[String]| {
            let joined = (!values.is_empty()).then(|| values.join(","));
            option_args(name, joined).collect::<Vec<_>>()
        };
        let folder = self.against.as_ref().map(|folder| folder.display().to_string());
        comma_list_args("--policy", &self.policies)
            .into_iter()
            .chain(option_args("--baseline", &self.baseline))
            .chain(option_args("--against", self.revision.clone().or(folder)))
            .chain(option_args("--vary", &self.vary))
            .chain(option_args("--x", &self.x))
            .chain(self.lockstep.then(|| "--lockstep".to_owned()))
            .chain(option_args("--only", &self.only))
            .chain(comma_list_args("--metric", &self.metrics))
            .chain(option_args("--warm-up", &self.warm_up))
            .chain(option_args("--replications", self.replications))
            .chain(option_args("--batches", self.batches))
            .chain(option_args("--precision", &self.precision))
            .collect()
    }
}

/// The result of [`Analysis::compare`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Comparison {
    plan: StudyPlan,
    findings: Vec<Finding>,
    json: String,
}

impl Comparison {
    /// Returns the name of each variation with its estimate of `metric` under `policy`, at 95 %
    /// confidence. Fractions and means are pooled over the calls or faxes of all runs. Returns `None`
    /// if the comparison lacks the policy or the metric.
    pub fn findings(&self, policy: &str, metric: &str) -> Option<Vec<(&str, &Finding)>> {
        let StudyPlan { variations, policies, metrics, .. } = &self.plan;
        let policy = policies.iter().position(|name| *name == canonical_policy_name(policy))?;
        let metric =
            metrics.iter().position(|known| known.name == canonical_metric_name(metric))?;
        let own = self.findings.iter().filter(|finding| finding.at[1..] == [policy, metric]);
        Some(own.map(|finding| (variations[finding.at[0]].name.as_str(), finding)).collect())
    }

    /// Returns what `faxsim compare --json` prints, with the ranking and any warnings.
    pub fn to_json(&self) -> String {
        self.json.clone()
    }
}

/// A comparison that is ready to run.
pub(crate) struct Study {
    pub(crate) design: Design,
    pub(crate) stopping: StoppingRule,
    /// Present if the study may get more runs than the stopping rule gives it.
    pub(crate) added_runs: Option<AddedRuns>,
    pub(crate) manifest: Manifest,
    /// Whether a random fault is so rare that only `force-faults` shows what it does.
    pub(crate) needs_forced_faults: bool,
    busy_signals: BusySignalMetrics,
    queue_warning: Option<String>,
}

impl Analysis {
    /// Runs the policies and variations of `request` with the same traffic, and ranks them.
    pub fn compare(&self, request: &CompareRequest) -> Result<Comparison, AnalysisError> {
        let mut study = self.define_study(request)?;
        let runs = self.open_study(&mut study)?;
        let results = study.run(&self.store, &runs)?;
        let json = results.to_json(&results.rank_for_reports(&runs, None)?);
        Ok(Comparison { plan: study.design.plan.clone(), findings: results.findings, json })
    }

    pub(crate) fn define_study(&self, request: &CompareRequest) -> Result<Study, AnalysisError> {
        let command = request.command_line(&self.files);
        let Some(folder) = &request.against else { return self.define(request, &command, None) };
        if self.files.len() > 1 {
            return Err(invalid(
                "--against takes one scenario file, because its baseline is the saved study",
            ));
        }
        let saved = SavedBaseline::open(folder, self.storage.folder.as_deref())?;
        let mut request = request.clone();
        if request.policies.is_empty() {
            request.policies = saved.policies();
        }
        self.define(&request, &command, Some(saved))
    }

    fn define(
        &self,
        request: &CompareRequest,
        command: &Command,
        saved: Option<SavedBaseline>,
    ) -> Result<Study, AnalysisError> {
        let first = &self.files[0];
        let scenario = &first.loaded.scenario;
        let monitor = &self.store.monitor;
        let mut design = request.design(self, None)?;
        monitor.scenario_notes(&design.all_scenarios());
        let mut focus = request.focus(&first.loaded, &design)?;
        if request.warm_up.as_deref() == Some(MSER_5) && !request.is_listing {
            let warm_up = steady_state::estimate_warm_up(&design, &self.store)?;
            design = request.design(self, Some(warm_up))?;
        }
        let queue_warning =
            queue_warning(scenario, design.plan.policies()).map(|warning| warning + ".");
        let mut warnings = self.warn_about(&design, queue_warning.clone());
        let mut limits = targets::of_site(&first.loaded);
        design.measure_peak_hours(&mut limits);
        limits.retain(|target| focus.targets.contains(&target.metric));
        focus.limits = limits;
        let busy_signals = BusySignalMetrics::new(
            design.plan.metrics.iter().map(|metric| &*metric.name),
            scenario,
        );
        design.request_extra_metrics(busy_signals.metrics());
        design.request_extra_metrics(&StoredFindings::further_metrics(&design.plan, &focus.limits));
        design.request_extra_metrics(&breakdowns::metric_names());
        let mut stopping = request.stopping_rule(&scenario.study, &design.plan)?;
        let keeps_its_runs = self.keeps_its_runs(request, &design);
        if let Some(saved) = saved {
            let versions = saved.versions(&design, &focus.limits)?;
            if !request.is_listing
                && request.revision.is_none()
                && let Some(warning) = saved.sameness_warning(&design)
            {
                monitor.message("warning: ", &warning);
                warnings.push(warning);
            }
            design = design.against(versions);
        }
        if let Some(count) = design.saved_replications().filter(|&count| count < stopping.most) {
            monitor
                .note(&format!("the baseline has only {count} replications, so no more are made"));
            stopping.most = count;
        }
        let added_runs = if keeps_its_runs {
            None
        } else {
            AddedRuns::new(&design, request.question, stopping.most)
        };
        let most = added_runs.map_or(stopping.most, |added| added.most);
        if let Some(precision) = &mut stopping.precision {
            precision.least_replications =
                precision.least_replications.max(design.runs_to_cover_faults(most));
        }
        let needs_forced_faults =
            design.scenarios_to_simulate().any(|scenario| scenario.needs_forced_faults(most));
        if let Some(warning) = rare_fault_warning(&design, most) {
            // A gate goes on to force those faults.
            if request.question == Question::Ranking || !needs_forced_faults {
                monitor.message("warning: ", &warning);
            }
            warnings.push(warning);
        }
        let plan = &design.plan;
        let mut comparison = SavedComparison::new(&scenario.title, plan, stopping.most);
        comparison.precision.clone_from(&request.precision);
        comparison.warnings = warnings;
        comparison.focus = focus;
        let varied = plan.variations[0].varied().skip(1);
        let mut set: Vec<_> = varied.map(|(path, value)| format!("{path}={value}")).collect();
        set.extend((!request.policies.is_empty()).then(|| format!("policy={}", plan.policies[0])));
        for file in &self.files[1..] {
            let changes = file.changes_from(first, &set);
            comparison.warnings.extend(changes.traffic_warning());
            comparison.file_changes.push(changes);
        }
        let manifest = self.manifest(
            command.clone(),
            &plan.policies(),
            Request::Compare(Box::new(comparison)),
        );
        Ok(Study {
            design,
            stopping,
            added_runs,
            manifest,
            needs_forced_faults,
            busy_signals,
            queue_warning,
        })
    }

    /// Returns whether the study of `request` gets no further runs if it is undecided.
    fn keeps_its_runs(&self, request: &CompareRequest, design: &Design) -> bool {
        let is_sweep = design.plan.variations.len() > self.files.len();
        request.states_runs(&self.site().scenario.study)
            || design.plan.batches > 1
            || is_sweep
            || self.storage.shard.is_some()
    }

    /// Returns the most replications that the study of `request` can need of a saved baseline.
    pub(crate) fn most_replications(&self, request: &CompareRequest) -> Result<u32, AnalysisError> {
        let design = request.design(self, None)?;
        let first = request.stopping_rule(&self.site().scenario.study, &design.plan)?.most;
        if self.keeps_its_runs(request, &design) {
            return Ok(first);
        }
        Ok(AddedRuns::new(&design, request.question, first).map_or(first, |added| added.most))
    }

    /// Shows the notes about `design`, and returns the warnings that accompany its results.
    fn warn_about(&self, design: &Design, queue_warning: Option<String>) -> Vec<String> {
        let monitor = &self.store.monitor;
        let scenarios = design.all_scenarios();
        let seed_notes =
            self.files.iter().filter_map(|file| file.loaded.scenario.unused_seed_note());
        for note in Scenario::caveats_of(&scenarios).into_iter().chain(seed_notes) {
            monitor.note(&note);
        }
        let mut warnings = Scenario::warnings_of(&scenarios);
        let reports_availability =
            design.plan.metrics.iter().any(|metric| is_about_availability(&metric.name));
        for note in scenarios.into_iter().filter_map(Scenario::availability_warning) {
            if reports_availability {
                monitor.note(&note);
            } else {
                warnings.retain(|warning| *warning != note);
            }
        }
        warnings.extend(queue_warning);
        warnings
    }

    /// Lists the runs of `study` in its manifest, and reads those that any folder has so far.
    pub(crate) fn open_study(&self, study: &mut Study) -> Result<StudyRuns, AnalysisError> {
        let Study { design, stopping, manifest, .. } = study;
        if stopping.precision.is_none() {
            check_replications(u64::from(stopping.most) * design.plan.variations.len() as u64)?;
        }
        manifest.content = design.content_hash();
        let columns = self.recorded_columns(design, manifest)?;
        let Request::Compare(comparison) = &mut manifest.request else {
            unreachable!("this is a comparison")
        };
        comparison.cases = design.case_keys(&columns);
        comparison.columns = columns;
        if self.storage.folder.is_some() {
            comparison.sites = design.site_hashes();
        }
        let runs = StudyRuns::new(self.store.log.clone(), comparison, &design.plan);
        self.open_folder(manifest.clone())?;
        Ok(runs)
    }

    /// A folder records all metrics, because a later command may ask for others. That command keeps its columns, unless
    /// they lack one.
    fn recorded_columns(
        &self,
        design: &Design,
        manifest: &Manifest,
    ) -> Result<Vec<String>, AnalysisError> {
        if self.storage.folder.is_none() {
            return Ok(design.requested.clone());
        }
        if let Some(saved) = self.storage.saved_manifest()?
            && saved.content == manifest.content
            && let Request::Compare(comparison) = saved.request
            && design.requested.iter().all(|name| comparison.columns.contains(name))
        {
            return Ok(comparison.columns);
        }
        Ok(design.columns.clone())
    }
}

/// Names the random faults that so many `replications` of `design` do not cover.
fn rare_fault_warning(design: &Design, replications: u32) -> Option<String> {
    design.scenarios_to_simulate().find_map(|scenario| {
        let odds = FaultOdds::of(scenario);
        let rare = odds.rare_in(replications);
        let remedy =
            rare_faults::remedy(rare.first()?, scenario, replications.min(DEFAULT_REPLICATIONS));
        Some(format!("{}; {remedy}.", capitalise(&rare_faults::describe(rare))))
    })
}

impl Study {
    pub(crate) fn comparison(&self) -> &SavedComparison {
        self.manifest.comparison().expect("this is a comparison")
    }

    /// Makes the replications of `shard`, and returns their number.
    pub(crate) fn run_shard(
        &self,
        store: &RunStore,
        runs: &StudyRuns,
        shard: Shard,
    ) -> Result<usize, AnalysisError> {
        let count = self.design.plan.variations.len();
        let all_units = (0..).zip(units_between(&vec![0; count], &vec![self.stopping.most; count]));
        let units: Vec<_> =
            all_units.filter_map(|(index, unit)| shard.contains(index).then_some(unit)).collect();
        store.complete_units(&self.design, runs, &units)?;
        store.note_saved_runs();
        Ok(units.len())
    }

    /// Adds replications until the stopping rule is satisfied, and then while the study is undecided.
    pub(crate) fn run(
        &self,
        store: &RunStore,
        runs: &StudyRuns,
    ) -> Result<StudyResults<'_>, AnalysisError> {
        let plan = &self.design.plan;
        let mut stored = StoredFindings::new(plan, &self.comparison().focus.limits, runs);
        let mut completed = vec![0; plan.variations.len()];
        let mut stopping = self.stopping.clone();
        let results = loop {
            self.run_until(&stopping, store, runs, &mut stored, &mut completed)?;
            let results = StudyResults::new(&self.manifest, stored, completed.clone());
            results.check_has_content()?;
            let Some(added_runs) = self.added_runs else { break results };
            match added_runs.next_count(&results.rank(runs)?, stopping.most) {
                Some(count) => stopping.most = count,
                None => break results,
            }
            stored = results.stored;
        };
        store.record_replications(stopping.most);
        store.note_saved_runs();
        Ok(results)
    }

    /// Adds replications to `stored` and `completed`, until they satisfy `stopping`.
    fn run_until(
        &self,
        stopping: &StoppingRule,
        store: &RunStore,
        runs: &StudyRuns,
        stored: &mut StoredFindings,
        completed: &mut Vec<u32>,
    ) -> Result<(), AnalysisError> {
        loop {
            let mut target = Vec::new();
            for (variation, &count) in completed.iter().enumerate() {
                target.push(stopping.target_replications(
                    &stored.findings,
                    variation,
                    count,
                    DEFAULT_CONFIDENCE,
                ));
            }
            if self.design.plan.compares_files() {
                // Only the runs that all files have can be paired.
                let most = target.iter().copied().max().unwrap_or_default();
                target.fill(most);
            }
            if target == *completed {
                return Ok(());
            }
            check_replications(target.iter().copied().map(u64::from).sum())?;
            let units = units_between(completed, &target);
            store.complete_units(&self.design, runs, &units)?;
            stored.add(runs, &units)?;
            *completed = target;
        }
    }

    /// Adds to `report` what only the scenarios and the single runs show.
    pub(crate) fn add_remarks(
        &self,
        report: &mut Report,
        runs: &StudyRuns,
        replications: &[u32],
    ) -> Result<(), StoreError> {
        let notes = self.busy_signals.format_notes(runs, replications)?;
        let mut paragraphs =
            Vec::from_iter(Scenario::ignored_keys_note(&self.design.all_scenarios()));
        paragraphs.extend((!notes.is_empty()).then_some(notes));
        paragraphs.extend(self.queue_warning.clone());
        report.answer.extend(paragraphs.into_iter().map(Block::Paragraph));
        Ok(())
    }
}
