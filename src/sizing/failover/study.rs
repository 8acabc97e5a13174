//! The cases of a failure analysis as the variations of a study. With several files, each has a study
//! of its own. That of the last is in the output folder, and the others are in folders within it.
//! The runs of remedies are in the store's log, so that the study does not depend on prices or sizes.

use std::path::Path;
use std::slice;

use super::request::{CaseOptions, FailoverRequest};
use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::experiment::design::WorkUnit;
use crate::analysis::experiment::run_source::{Measured, RunSource, ShouldContinue};
use crate::analysis::files::ComparedFile;
use crate::analysis::store::folder::StudyDir;
use crate::analysis::store::saved_runs::RunSubject;
use crate::analysis::store::study::{Simulator, StudyRuns, check_replications};
use crate::analysis::study_store::manifest::{FailoverEntry, StudyManifest};
use crate::analysis::study_store::ownership::Outputs;
use crate::analysis::study_store::shard::Shard;
use crate::analysis::{Analysis, check_least_replications};
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::base::user_files::layout::STATE_FOLDER;
use crate::record::study::ReplicationValues;
use crate::scenario::alignment::TrafficAlignment;
use crate::sizing::failures::{
    FailoverDesign, FailureQuery, KeyedCase, RunValues, analyse, failure_classes, failure_runs,
    pilot_runs, settle_classes,
};
use crate::sizing::results::failover::FailoverFindings;

/// More runs than this for pairs of failures get a warning.
const MANY_RUNS: u64 = 50_000;

/// The cases of one file, and their runs so far.
pub(crate) struct FailureStudy<'a> {
    pub(super) query: FailureQuery<'a>,
    pub(super) design: FailoverDesign<'a>,
    pub(crate) runs: StudyRuns<'a>,
}

impl Analysis {
    /// Returns the study of each file.
    pub(crate) fn failure_studies(
        &self,
        request: &FailoverRequest,
    ) -> Result<Vec<FailureStudy<'_>>, AnalysisError> {
        check_least_replications(request.replications)?;
        let policies: Vec<_> =
            request.options.policies.iter().map(|name| vec![format!("policy={name}")]).collect();
        let mut subfolders: Vec<_> =
            (1..self.files.len()).map(|number| format!("{STATE_FOLDER}/file-{number}")).collect();
        let mut planned = Vec::new();
        for (index, file) in self.files.iter().enumerate() {
            self.store.monitor.notes_for_choices(&file.loaded, &policies);
            let mut storage = self.storage.clone();
            if let (Some(folder), Some(name)) = (&mut storage.folder, subfolders.get(index)) {
                folder.push(name);
                storage.outputs = Outputs::Runs;
            }
            planned.push((file, self.list_cases(request, file)?, storage));
        }
        let (command, count, mut studies) =
            (request.command_line(&self.files), request.first_replications(), Vec::new());
        // The output folder comes first, while it is still empty.
        for (file, (query, design), storage) in planned.into_iter().rev() {
            let plan = design.study_plan();
            check_replications(u64::from(count) * design.case_count() as u64)?;
            let mut manifest =
                StudyManifest::new(file.name.as_ref(), &file.loaded, &plan, count, None, &command);
            manifest.identify(design.content_hash(), &design.policy_names());
            manifest.request = Some(self.request_key(&command));
            manifest.failover = Some(FailoverEntry {
                options: serde_json::to_value(&request.options)
                    .expect("the options are serializable"),
                replications: request.replications,
                earlier_files: std::mem::take(&mut subfolders),
            });
            let metrics = manifest.metric_names();
            let dir = StudyDir::new(&storage, manifest, &[&file.loaded], &self.store)?;
            let runs =
                StudyRuns::open(&self.store, (dir, storage.shard), plan, &metrics, Some(&design))?;
            studies.insert(0, FailureStudy { query, design, runs });
        }
        Ok(studies)
    }

    /// Returns whether `request` on these files made the `study` in `folder`. This recognises a study that
    /// has no key of its request.
    pub(crate) fn repeats_failover(
        &self,
        request: &FailoverRequest,
        study: &StudyManifest,
        folder: &Path,
    ) -> bool {
        let Some(entry) = &study.failover else { return false };
        let has_same_options = entry.replications == request.replications
            && serde_json::to_value(&request.options).is_ok_and(|options| options == entry.options);
        let mut folders: Vec<_> =
            entry.earlier_files.iter().map(|name| folder.join(name)).collect();
        folders.push(folder.to_owned());
        if !has_same_options || folders.len() != self.files.len() {
            return false;
        }
        folders.iter().zip(&self.files).all(|(folder, file)| {
            let Ok(Some(study)) = StudyManifest::read(folder) else { return false };
            study.has_same_nodes() && study.has_scenarios(folder, &[&file.loaded])
        })
    }

    /// With pairs, which may take hours, also says how many runs they need.
    fn list_cases<'a>(
        &self,
        request: &FailoverRequest,
        file: &'a ComparedFile,
    ) -> Result<(FailureQuery<'a>, FailoverDesign<'a>), AnalysisError> {
        let (monitor, count) = (&self.store.monitor, request.first_replications());
        let options = options_for(&request.options, file, &self.files)?;
        let loaded = file.loaded.file().load(options.set.clone())?;
        let mut query = options.query(file.loaded.file(), &loaded)?;
        query.compares_times |= self.files.len() > 1;
        query.tries_remedies = !request.skips_remedies && self.files.len() == 1;
        let pairs = query.max_pairs(&loaded.scenario);
        let most_runs = pairs * u64::from(count) * query.policies.len().max(1) as u64;
        if most_runs > MANY_RUNS {
            let warning = format!(
                "there are up to {pairs} pairs, which need {most_runs} runs unless some are \
                 identical; choose parts with --part, or divide the work with --shard"
            );
            monitor.message("warning: ", &warning);
        }
        // All files are tried at the same times.
        for other in self.files.iter().filter(|_| query.at.is_none()) {
            let set = options_for(&request.options, other, &self.files)?.set;
            query
                .work_peaks
                .extend(self.store.work_peaks(&other.loaded.file().load(set)?.scenario)?);
        }
        let mut design = FailoverDesign::new(&query, &loaded.scenario)?;
        if query.tries_pairs {
            monitor.note(&format!(
                "the failures and their pairs need {} runs",
                design.run_count(count)
            ));
        }
        if self.files.len() > 1 {
            design.clear_remedies();
        }
        Ok((query, design))
    }
}

/// Leaves out the parts that only other `files` have. The traffic follows the last file, so that
/// its verdict is the same as when it is analysed alone.
fn options_for(
    given: &CaseOptions,
    file: &ComparedFile,
    files: &[ComparedFile],
) -> Result<CaseOptions, AnalysisError> {
    if files.len() == 1 {
        return Ok(given.clone());
    }
    let mut options = CaseOptions { parts: Vec::new(), ..given.clone() };
    for part in &given.parts {
        let has_part = |file: &ComparedFile| file.loaded.parts_named(part).is_ok();
        if has_part(file) || !files.iter().any(has_part) {
            options.parts.push(part.clone());
        }
    }
    if options.parts.is_empty() && !given.parts.is_empty() {
        return Err(invalid(format_args!(
            "--part names no part of {}; add one that it has",
            file.name
        )));
    }
    let last = &files[files.len() - 1];
    options.set.extend(TrafficAlignment::new(&file.loaded, &last.loaded).overrides());
    Ok(options)
}

impl FailureStudy<'_> {
    /// Settles the classes of failures that belong to `shard`, under all policies and in all `studies`.
    /// Returns the number of their runs.
    pub(crate) fn run_shard(
        studies: &mut [Self],
        shard: Shard,
        request: &FailoverRequest,
    ) -> Result<usize, AnalysisError> {
        let mut known = CompactSet::new();
        let mut owned = Vec::new();
        for class in studies.iter().flat_map(|study| failure_classes(&study.design)) {
            let index = known.len() as u64;
            if known.insert(class) && shard.contains(index) {
                owned.push(class.to_vec());
            }
        }
        drop(known);
        let owned: Vec<_> = owned.iter().map(Vec::as_slice).collect();
        let mut count = 0;
        for Self { design, runs, .. } in studies {
            let mut source = CaseRuns { design, runs };
            count += settle_classes(design, &owned, request.replications, &mut source)?;
        }
        Ok(count)
    }

    pub(super) fn findings(
        &mut self,
        request: &FailoverRequest,
    ) -> Result<FailoverFindings, AnalysisError> {
        let mut source = CaseRuns { design: &self.design, runs: &mut self.runs };
        if request.is_merge {
            source.check_complete(&pilot_runs(&self.design))?;
            let runs = failure_runs(&self.design, request.replications, &mut source)?;
            source.check_complete(&runs)?;
        }
        analyse(&self.design, request.replications, &mut source)
    }
}

impl Simulator for FailoverDesign<'_> {
    fn simulate(
        &self,
        unit: WorkUnit,
        _: &[String],
        should_continue: ShouldContinue<'_>,
    ) -> Result<ReplicationValues, AnalysisError> {
        let run = (self.number_of(unit.variation as usize), unit.replication);
        Ok(vec![self.run(run, should_continue)?])
    }

    fn subject(&self, unit: WorkUnit) -> RunSubject {
        RunSubject::of(slice::from_ref(&self.scenario_of_variation(unit.variation as usize)))
    }
}

struct CaseRuns<'r, 'a> {
    design: &'r FailoverDesign<'a>,
    runs: &'r mut StudyRuns<'a>,
}

impl CaseRuns<'_, '_> {
    /// Returns the unit of the study that has `run`, or `None` for a remedy.
    fn unit_of(&self, &(number, replication): &(usize, u32)) -> Option<WorkUnit> {
        let variation = self.design.variation_of(number)? as u32;
        Some(WorkUnit { variation, replication })
    }

    fn units_of(&self, runs: &[(usize, u32)]) -> Vec<WorkUnit> {
        runs.iter().filter_map(|run| self.unit_of(run)).collect()
    }

    fn check_complete(&self, runs: &[(usize, u32)]) -> Result<(), AnalysisError> {
        match self.runs.missing(&self.units_of(runs)).len() {
            0 => Ok(()),
            missing => Err(AnalysisError::incomplete(format_args!(
                "{missing} of {} runs are missing; rerun the shards",
                runs.len()
            ))),
        }
    }

    /// Returns the results of those of `runs` that try remedies, in order.
    fn remedy_results(
        &self,
        purpose: &str,
        runs: &[(usize, u32)],
    ) -> Result<Vec<Measured<RunValues>>, AnalysisError> {
        let remedy_runs = runs.iter().filter(|run| self.unit_of(run).is_none());
        let mut cases = CompactMap::new();
        for &(number, _) in remedy_runs.clone() {
            cases.entry(number).or_insert_with(|| KeyedCase::new(self.design, number));
        }
        let keyed_runs = remedy_runs.map(|(number, replication)| cases[number].run(*replication));
        self.runs.store.results(purpose, &keyed_runs.collect::<Vec<_>>())
    }
}

impl RunSource<(usize, u32), RunValues, AnalysisError> for CaseRuns<'_, '_> {
    fn prepare(&mut self, purpose: &str, runs: &[(usize, u32)]) -> Result<(), AnalysisError> {
        let mut runs = runs.to_vec();
        runs.stable_sort_by_key(|&run| self.design.execution_rank(run));
        self.runs.complete(&self.units_of(&runs), ["runs", purpose], self.design)?;
        self.remedy_results(purpose, &runs).map(drop)
    }

    fn fetch(
        &mut self,
        purpose: &str,
        runs: &[(usize, u32)],
    ) -> Result<Vec<Measured<RunValues>>, AnalysisError> {
        self.runs.complete(&self.units_of(runs), ["runs", purpose], self.design)?;
        let mut remedy_results = self.remedy_results(purpose, runs)?.into_iter();
        let mut results = Vec::new();
        for run in runs {
            results.push(match self.unit_of(run) {
                Some(unit) => self.runs.row(unit)?,
                None => remedy_results.next().expect("each run of a remedy has a result"),
            });
        }
        Ok(results)
    }
}
