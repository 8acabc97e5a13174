//! Converts the study in a folder of another model revision to today's manifest and runs, in memory.

use std::path::Path;

use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::analysis::compare::targets;
use crate::analysis::experiment::design::{Design, WorkUnit};
use crate::analysis::experiment::run_source::Measured;
use crate::analysis::store::study::{check_replications, units_between};
use crate::analysis::study_store::comparison::SavedComparison;
use crate::analysis::study_store::manifest::{self, Manifest, Request};
use crate::analysis::study_store::originals::Original;
use crate::analysis::study_store::run_log::{RunLog, SharedLog};
use crate::analysis::study_store::study_runs::StudyRuns;
use crate::analysis::study_store::{StoreError, log_files};
use crate::migrate::journal::{JournalError, Journals};
use crate::migrate::{folder, study};
use crate::record::study::StudyPlan;
use crate::report::origin::Command;
use crate::scenario::Overrides;

/// The fields of an earlier `study.json` that are not those of a [`SavedComparison`].
#[derive(Deserialize)]
struct EarlierManifest {
    version: String,
    /// The name of the first scenario file.
    scenario: String,
    /// The hash of that file and of its logs.
    blake3: String,
    /// The name and the hash of each further file.
    #[serde(default)]
    further_files: Vec<(String, IgnoredAny)>,
    #[serde(default)]
    originals: Vec<NamedOriginal>,
    #[serde(default)]
    command: String,
    /// The columns of the journals that do not name their own.
    #[serde(default)]
    measured: Vec<String>,
    /// Present if the variations are the cases of a failure analysis.
    failover: Option<FailureAnalysis>,
}

#[derive(Deserialize)]
struct NamedOriginal {
    name: String,
    #[serde(flatten)]
    original: Original,
}

#[derive(Deserialize)]
struct FailureAnalysis {
    /// The folders, within the study's, of the files with which its own is compared.
    #[serde(default)]
    earlier_files: Vec<String>,
}

pub(crate) struct StoredStudy {
    pub(crate) manifest: Manifest,
    pub(crate) plan: StudyPlan,
    pub(crate) runs: StudyRuns,
    /// The replications that each variation should have.
    pub(crate) replications: Vec<u32>,
    /// The finished units, sorted.
    pub(super) units: Vec<WorkUnit>,
    /// The folders of the further studies of a failure analysis, or `None` for any other study.
    pub(super) earlier_files: Option<Vec<String>>,
}

impl From<JournalError> for StoreError {
    fn from(error: JournalError) -> Self {
        Self::unusable(error)
    }
}

fn unknown_study(path: &Path) -> StoreError {
    StoreError::unusable(format_args!(
        "{} holds a study of another version of faxsim",
        path.display()
    ))
}

impl StoredStudy {
    /// Returns `None` if the runs in `path` have no names, as those of a search.
    pub(super) fn read(path: &Path) -> Result<Option<Self>, StoreError> {
        if folder::revision_of_earlier_format(path).is_none() {
            return Self::read_todays_format(path);
        }
        let Some(document) = folder::earlier_manifest(path).map(study::upgrade_manifest) else {
            return Ok(None);
        };
        let earlier = EarlierManifest::deserialize(&document).map_err(|_| unknown_study(path))?;
        let mut comparison =
            SavedComparison::deserialize(&document).map_err(|_| unknown_study(path))?;
        let plan = comparison.plan().ok_or_else(|| unknown_study(path))?;
        let journals = Journals::open(path, &earlier.measured)?;
        let revision = journals
            .revision()
            .or_else(|| folder::revision_of_earlier_format(path))
            .unwrap_or_default();
        comparison.columns = journals.common_columns();
        let case_count = plan.variations.len() * plan.policies.len();
        comparison.cases = (0..case_count).map(|case| case.to_string()).collect();
        let runs = StudyRuns::new(SharedLog::new(RunLog::new(revision)), &comparison, &plan);
        let units = import(&journals, &runs, &plan)?;
        let replications = replications_of(&comparison, &runs, &plan);
        let earlier_files =
            earlier.failover.as_ref().map(|analysis| analysis.earlier_files.clone());
        let mut manifest = earlier.into_manifest(comparison);
        manifest.revision = revision;
        restore_limits(&mut manifest, path);
        Ok(Some(Self { manifest, plan, runs, replications, units, earlier_files }))
    }

    fn read_todays_format(path: &Path) -> Result<Option<Self>, StoreError> {
        let Some(manifest) = manifest::read_as::<Manifest>(path)? else { return Ok(None) };
        let Some(comparison) = manifest.comparison() else { return Ok(None) };
        let plan = comparison.plan().ok_or_else(|| unknown_study(path))?;
        let log = RunLog::read(manifest.revision, &log_files::list(path)?)?;
        let runs = StudyRuns::new(SharedLog::new(log), comparison, &plan);
        let replications = replications_of(comparison, &runs, &plan);
        let mut units = units_between(&vec![0; replications.len()], &replications);
        units.retain(|&unit| runs.contains(unit));
        units.sort_unstable();
        Ok(Some(Self { manifest, plan, runs, replications, units, earlier_files: None }))
    }

    /// Returns whether `faxsim compare` made it, rather than `plan` or `failover`.
    pub(super) fn is_comparison(&self) -> bool {
        self.earlier_files.is_none() && !self.is_search()
    }

    pub(crate) fn is_search(&self) -> bool {
        self.manifest.command.words.first().is_some_and(|word| word == "plan")
    }

    /// Returns the units of a finished study, ordered by replication.
    pub(crate) fn all_units(&self) -> Vec<WorkUnit> {
        units_between(&vec![0; self.replications.len()], &self.replications)
    }

    /// Returns whether it has every run that a table of its alternatives needs.
    pub(super) fn is_finished(&self) -> bool {
        self.earlier_files.is_none()
            && !self.replications.contains(&0)
            && check_replications(self.replications.iter().copied().map(u64::from).sum()).is_ok()
            && self.runs.missing(&self.all_units()).is_empty()
    }

    /// Returns its scenarios as its model revision read them, unless the folder's copies give another study.
    pub(crate) fn design(&self, path: &Path) -> Option<Design> {
        self.manifest.design(path, &self.plan).filter(|design| design.plan == self.plan)
    }
}

impl EarlierManifest {
    fn into_manifest(self, comparison: SavedComparison) -> Manifest {
        let words = shlex::split(&self.command).unwrap_or_default().into_iter().skip(1);
        let command =
            Command { version: self.version, words: words.collect(), blake3: Some(self.blake3) };
        let further_names = self.further_files.into_iter().map(|(name, _)| name);
        let names = std::iter::once(self.scenario).chain(further_names);
        let mut manifest =
            Manifest::new(command, names, &[], Request::Compare(Box::new(comparison)));
        for NamedOriginal { name, original } in self.originals {
            if let Some(copy) = manifest.files.iter_mut().find(|copy| copy.name == name) {
                copy.original = Some(original);
            }
        }
        manifest
    }
}

/// Copies the runs of `journals` into the log of `runs`, and returns their units.
fn import(
    journals: &Journals,
    runs: &StudyRuns,
    plan: &StudyPlan,
) -> Result<Vec<WorkUnit>, StoreError> {
    let policy_count = plan.policies.len();
    let mut units = Vec::new();
    let rows_per_unit = policy_count * plan.batches as usize;
    journals.for_each_unit(plan.variations.len(), rows_per_unit, &mut |unit| {
        for (policy, case) in runs.cases_of(unit.variation).iter().enumerate() {
            let batches: Vec<_> = unit.rows.iter().skip(policy).step_by(policy_count).collect();
            let run = Measured { value: batches, is_exact: unit.is_exact };
            runs.log.lock().append(case, unit.replication.into(), &run, false)?;
        }
        units.push(WorkUnit { variation: unit.variation, replication: unit.replication });
        Ok::<_, StoreError>(())
    })?;
    units.sort_unstable();
    Ok(units)
}

/// With `--precision`, each variation has as many replications as it needed.
fn replications_of(comparison: &SavedComparison, runs: &StudyRuns, plan: &StudyPlan) -> Vec<u32> {
    let mut replications = vec![comparison.replications; plan.variations.len()];
    if comparison.precision.is_some() {
        for (variation, count) in (0..).zip(&mut replications) {
            *count = runs.finished_replications(variation, *count);
        }
    }
    replications
}

/// Reads the limits of the targets from the folder's scenario, if the manifest has only their metrics.
fn restore_limits(manifest: &mut Manifest, path: &Path) {
    if let Request::Compare(comparison) = &mut manifest.request
        && comparison.focus.limits.is_empty()
        && let Ok(site) = manifest.files[0].load(path, &Overrides::default())
        && let Ok(site) = site.as_of(Some(manifest.revision))
    {
        let mut limits = targets::of_site(&site);
        limits.retain(|target| comparison.focus.targets.contains(&target.metric));
        comparison.focus.limits = limits;
    }
}
