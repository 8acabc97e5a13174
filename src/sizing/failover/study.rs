//! The cases of a failure analysis, and their runs. With several files, each has a study of its own.

use super::request::{CaseOptions, FailoverRequest};
use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::experiment::run_source::{Measured, RunSource};
use crate::analysis::files::ComparedFile;
use crate::analysis::store::RunStore;
use crate::analysis::store::study::check_replications;
use crate::analysis::study_store::manifest::Request;
use crate::analysis::study_store::shard::Shard;
use crate::analysis::{Analysis, check_least_replications};
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::scenario::alignment::TrafficAlignment;
use crate::scenario::content_hash::hash_of;
use crate::sizing::impacts::{
    FailoverDesign, FailureQuery, KeyedCase, KeyedCaseRun, RunValues, analyse, failure_classes,
    failure_runs, pilot_runs, settle_classes,
};
use crate::sizing::results::failover::FailoverFindings;

/// More runs than this for pairs of failures get a warning.
const MANY_RUNS: u64 = 50_000;

/// The cases of one file.
pub(crate) struct FailureStudy<'a> {
    pub(super) query: FailureQuery<'a>,
    pub(super) design: FailoverDesign<'a>,
    store: &'a RunStore,
}

impl Analysis {
    /// Returns the study of each file, and reads the runs that any folder has so far.
    pub(crate) fn failure_studies(
        &self,
        request: &FailoverRequest,
    ) -> Result<Vec<FailureStudy<'_>>, AnalysisError> {
        check_least_replications(request.replications)?;
        let policies: Vec<_> =
            request.options.policies.iter().map(|name| vec![format!("policy={name}")]).collect();
        let mut studies = Vec::new();
        let mut content_hashes = Vec::new();
        let mut policy_names = CompactSet::new();
        for file in &self.files {
            self.store.monitor.notes_for_choices(&file.loaded, &policies);
            let (query, design) = self.list_cases(request, file)?;
            check_replications(
                u64::from(request.first_replications()) * design.case_count() as u64,
            )?;
            content_hashes.push(design.content_hash());
            policy_names.extend(design.policy_names());
            studies.push(FailureStudy { query, design, store: &self.store });
        }
        let command = request.command_line(&self.files);
        let mut manifest = self.manifest(command, &Vec::from_iter(policy_names), Request::Failover);
        manifest.content = hash_of(&[&content_hashes]);
        self.open_folder(manifest)?;
        Ok(studies)
    }

    /// With pairs, which may take hours, also says how many runs they need.
    fn list_cases<'a>(
        &self,
        request: &FailoverRequest,
        file: &'a ComparedFile,
    ) -> Result<(FailureQuery<'a>, FailoverDesign<'a>), AnalysisError> {
        let monitor = &self.store.monitor;
        let count = request.first_replications();
        let options = options_for(&request.options, file, &self.files)?;
        let loaded = file.loaded.file().load(options.set.clone())?;
        let mut query = options.query(file.loaded.file(), &loaded)?;
        query.compares_times |= self.files.len() > 1;
        query.tries_remedies &= self.files.len() == 1;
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
        let design = FailoverDesign::new(&query, &loaded.scenario)?;
        if query.tries_pairs {
            monitor.note(&format!(
                "the failures and their pairs need {} runs",
                design.run_count(count)
            ));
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
        studies: &[Self],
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
        for study in studies {
            count +=
                settle_classes(&study.design, &owned, request.replications, &mut study.runs())?;
        }
        Ok(count)
    }

    const fn runs(&self) -> CaseRuns<'_> {
        CaseRuns { design: &self.design, store: self.store, keys: CompactMap::new() }
    }

    pub(super) fn findings(
        &self,
        request: &FailoverRequest,
    ) -> Result<FailoverFindings, AnalysisError> {
        let mut source = self.runs();
        if request.is_merge {
            source.check_complete(&pilot_runs(&self.design))?;
            let runs = failure_runs(&self.design, request.replications, &mut source)?;
            source.check_complete(&runs)?;
        }
        analyse(&self.design, request.replications, &mut source)
    }
}

/// Gets each run, by the number of its case and its replication, from the store.
struct CaseRuns<'r> {
    design: &'r FailoverDesign<'r>,
    store: &'r RunStore,
    /// By the number of the case. A key needs its scenario to be parsed.
    keys: CompactMap<usize, String>,
}

impl CaseRuns<'_> {
    fn with_keys(&mut self, runs: &[(usize, u32)]) -> Vec<KeyedCaseRun<'_>> {
        let design = self.design;
        for &(number, _) in runs {
            self.keys.entry(number).or_insert_with(|| KeyedCase::new(design, number).key);
        }
        let mut keyed_runs = Vec::new();
        for &(number, replication) in runs {
            keyed_runs.push(KeyedCaseRun { design, number, key: &self.keys[&number], replication });
        }
        keyed_runs
    }

    fn check_complete(&mut self, runs: &[(usize, u32)]) -> Result<(), AnalysisError> {
        let log = self.store.log.lock();
        let keyed_runs = self.with_keys(runs);
        match keyed_runs.iter().filter(|run| !log.contains(run.key, run.replication.into())).count()
        {
            0 => Ok(()),
            missing => Err(AnalysisError::incomplete(format_args!(
                "{missing} of {} runs are missing; rerun the shards",
                runs.len()
            ))),
        }
    }
}

impl RunSource<(usize, u32), RunValues, AnalysisError> for CaseRuns<'_> {
    fn prepare(&mut self, purpose: &str, runs: &[(usize, u32)]) -> Result<(), AnalysisError> {
        let mut runs = runs.to_vec();
        runs.stable_sort_by_key(|&run| self.design.execution_rank(run));
        self.store.complete(purpose, &self.with_keys(&runs))
    }

    fn fetch(
        &mut self,
        purpose: &str,
        runs: &[(usize, u32)],
    ) -> Result<Vec<Measured<RunValues>>, AnalysisError> {
        self.store.results(purpose, &self.with_keys(runs))
    }
}
