//! Reads the baseline of `compare --against` from the folder of another study, without changing that folder.

use std::fmt::Display;
use std::path::{Path, PathBuf};

use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::experiment::design::{Design, WorkUnit};
use crate::analysis::experiment::saved_version::{POLICY_CHOICE, SavedVersion, simulated_policies};
use crate::analysis::study_store::comparison::SavedComparison;
use crate::analysis::study_store::log_files;
use crate::analysis::study_store::manifest::{Manifest, SavedStudy};
use crate::analysis::study_store::run_log::{RunLog, SharedLog};
use crate::analysis::study_store::study_runs::StudyRuns;
use crate::base::user_files::layout::real_path;
use crate::record::revision::REVISION;
use crate::record::study::StudyPlan;
use crate::record::study_targets::StudyTarget;

const SAVE_AGAIN: &str = "save it again with the same scenario and options";

pub(super) struct SavedBaseline {
    folder: PathBuf,
    manifest: Manifest,
    comparison: SavedComparison,
    plan: StudyPlan,
    runs: StudyRuns,
}

fn refusal(folder: &Path, reason: impl Display) -> AnalysisError {
    invalid(format_args!("--against {}: {reason}", folder.display()))
}

impl SavedBaseline {
    /// `own_folder` is where the new study is to be saved.
    pub(super) fn open(folder: &Path, own_folder: Option<&Path>) -> Result<Self, AnalysisError> {
        let no_study = || {
            refusal(
                folder,
                "this folder has no baseline; save one with `faxsim compare FILE --out DIR`",
            )
        };
        let manifest = match SavedStudy::read(folder)? {
            SavedStudy::Current(manifest) => *manifest,
            SavedStudy::None => return Err(no_study()),
            SavedStudy::OtherRevision(_) => {
                let reason = format_args!(
                    "another revision of the model made these runs, and could alone cause a difference; save them with \
                     revision {REVISION}"
                );
                return Err(refusal(folder, reason));
            }
        };
        if own_folder.is_some_and(|own| real_path(own).starts_with(real_path(folder))) {
            return Err(refusal(
                folder,
                "this folder is only read; give --out or --report another one",
            ));
        }
        let comparison = manifest.comparison().ok_or_else(no_study)?.clone();
        let plan = comparison.plan().ok_or_else(no_study)?;
        let log = RunLog::read(REVISION, &log_files::list(folder)?)?;
        let runs = StudyRuns::new(SharedLog::new(log), &comparison, &plan);
        Ok(Self { folder: folder.to_owned(), manifest, comparison, plan, runs })
    }

    pub(super) fn policies(&self) -> Vec<String> {
        simulated_policies(&self.plan).into_iter().map(str::to_owned).collect()
    }

    /// Returns a warning if the code of the policies of `design` is the code that was saved.
    pub(super) fn sameness_warning(&self, design: &Design) -> Option<String> {
        let is_same = self.runs.log.lock().builds().iter().all(|build| build.is_current())
            && self.manifest.has_current_nodes(&design.plan.policies());
        let consequence = if self.manifest.content == design.content_hash() {
            "and from the same settings, so no difference is to be expected"
        } else {
            "so only a change of settings can make a difference"
        };
        is_same.then(|| {
            format!(
                "The runs in {} are from this same build and code, {consequence}.",
                self.folder.display()
            )
        })
    }

    /// Returns the saved runs for each scenario of `design`, which has these `targets`.
    pub(super) fn versions(
        &self,
        design: &Design,
        targets: &[StudyTarget],
    ) -> Result<Vec<SavedVersion>, AnalysisError> {
        let plan = &design.plan;
        let mut needed: Vec<_> = plan.metrics.iter().map(|metric| metric.name.clone()).collect();
        needed.extend(targets.iter().flat_map(StudyTarget::peak_columns).flatten());
        let count = self.complete_replications();
        if count * self.plan.batches < 2 {
            return Err(refusal(&self.folder, "this study has too few runs; finish it first"));
        }
        let mut versions = Vec::new();
        for (index, hash) in design.site_hashes().iter().enumerate() {
            let name = &plan.variations[index / plan.policies.len()].name;
            let saved_index = self
                .find_site(hash, name)
                .ok_or_else(|| self.mismatch(&plan.policies[index % plan.policies.len()]))?;
            let version = self.read_version(saved_index, count)?;
            if let Some(metric) = needed.iter().find(|metric| !version.metrics.contains(metric)) {
                return Err(refusal(
                    &self.folder,
                    format_args!("these runs lack the metric `{metric}`; {SAVE_AGAIN}"),
                ));
            }
            versions.push(version);
        }
        Ok(versions)
    }

    /// Returns the number of replications before the first that any variation lacks.
    fn complete_replications(&self) -> u32 {
        // Exact runs stand for any number.
        let most = self.comparison.replications.max(self.runs.log.lock().count() as u32);
        let variations = 0..self.plan.variations.len() as u32;
        variations
            .map(|variation| self.runs.finished_replications(variation, most))
            .min()
            .unwrap_or(0)
    }

    /// Returns the index of the saved site with this `hash`. Variations of a setting share their hash, so the `name`
    /// of the variation chooses among them.
    fn find_site(&self, hash: &str, name: &str) -> Option<usize> {
        let sites = &self.comparison.sites;
        let mut matches: Vec<_> = (0..sites.len()).filter(|&index| sites[index] == hash).collect();
        if matches.len() > 1 {
            let policy_suffix = format!(", {POLICY_CHOICE}");
            matches.retain(|index| {
                let saved_name = &self.plan.variations[index / self.plan.policies.len()].name;
                saved_name.split(&policy_suffix).next() == Some(name)
            });
        }
        matches.first().copied()
    }

    fn mismatch(&self, policy: &str) -> AnalysisError {
        if self.policies().iter().all(|saved| saved != policy) {
            return refusal(
                &self.folder,
                format_args!(
                    "this study has no runs of `{policy}`; save it with --policy {policy}"
                ),
            );
        }
        let reason = format_args!(
            "the scenario differs from the saved one in more than the protocol and its settings; {SAVE_AGAIN}, \
             including any --set and --vary"
        );
        refusal(&self.folder, reason)
    }

    /// Reads the first `count` replications of the saved site at `index`.
    fn read_version(&self, index: usize, count: u32) -> Result<SavedVersion, AnalysisError> {
        let policy_count = self.plan.policies.len();
        let first = WorkUnit { variation: (index / policy_count) as u32, replication: 1 };
        let metrics = self.runs.columns().to_vec();
        let names: Vec<_> = metrics.iter().cloned().map(Some).collect();
        let mut runs = Vec::new();
        for replication in 1..=count {
            let rows = self.runs.named_values(WorkUnit { replication, ..first }, &names)?;
            runs.push(rows.into_iter().skip(index % policy_count).step_by(policy_count).collect());
        }
        Ok(SavedVersion { metrics, runs, is_exact: self.runs.is_exact(first) })
    }
}
