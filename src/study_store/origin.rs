//! Which study a folder holds, kept in it as `study.json`: everything that decides what is found, and what
//! is needed to tell it. No dates and no paths, so that it is the same on every machine.

use std::fs;
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use tempfile::NamedTempFile;

use super::StoreError;
use super::fingerprint::{fingerprint, fingerprint_as};
use super::journal::heads;
use crate::experiment::Source as Text;
use crate::experiment::design::Design;
use crate::record::metrics;
use crate::record::revision::REVISION;
use crate::record::study::{ExactValues, StudyMetric, StudyPlan, Variation};
use crate::report::origin::Command;
use crate::report::page::study::StudyProvenance;
use crate::scenario::equivalence::are_equivalent;
use crate::scenario::{LoadedScenario, Overrides, load};

/// How files begin that are not finished: they get their names when they are.
pub(crate) const UNFINISHED: &str = ".faxsim-";

/// The name of the file.
pub(crate) const FILE: &str = "study.json";

/// What the field `program` says.
const PROGRAM: &str = "faxsim";

/// A study.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Origin {
    program: String,
    /// The version of the program.
    version: String,
    /// Of the model with which its first runs were made; none in studies that are older than such numbers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    revision: Option<u32>,
    /// The scenario file's name.
    scenario: String,
    /// What the scenario calls itself.
    title: String,
    /// BLAKE3 of the scenario file and of the rows of its logs.
    blake3: String,
    rules: Vec<String>,
    baseline: String,
    metrics: Vec<Metric>,
    variations: Vec<Varied>,
    /// Of each variation, or at most so many where a precision is asked for.
    pub(crate) replications: u32,
    /// What `--precision` asks for.
    pub(crate) precision: Option<String>,
    /// Into how many batches each run is cut.
    batches: u32,
    /// What its journals have measured that don't say that themselves, where that is not `metrics`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    measured: Option<Vec<String>>,
    /// What to type in the folder to make it again; none in studies of the first release.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    command: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Metric {
    name: String,
    unit: String,
    /// What theory knows of it: by which formula, and the value in each variation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    exact: Option<(String, Vec<Option<f64>>)>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Varied {
    name: String,
    set: Vec<String>,
}

impl Origin {
    /// The study of this plan.
    pub(crate) fn new(
        scenario: &Path,
        loaded: &LoadedScenario,
        plan: &StudyPlan,
        replications: u32,
        precision: Option<String>,
        command: &Command,
    ) -> Self {
        let metric = |of: &StudyMetric| Metric {
            name: of.name.clone(),
            unit: of.unit.to_owned(),
            exact: of.exact.clone().map(|ExactValues { formula, values }| (formula, values)),
        };
        let varied = |of: &Variation| Varied { name: of.name.clone(), set: of.set.clone() };
        let name = scenario.file_name().unwrap_or(scenario.as_os_str());
        Self {
            program: PROGRAM.to_owned(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            revision: Some(REVISION),
            scenario: name.to_string_lossy().into_owned(),
            title: loaded.scenario.title.clone(),
            blake3: fingerprint(loaded, ""),
            rules: plan.rules.clone(),
            baseline: plan.baseline().to_owned(),
            metrics: plan.metrics.iter().map(metric).collect(),
            variations: plan.variations.iter().map(varied).collect(),
            replications,
            precision,
            batches: plan.batches,
            measured: None,
            command: Some(command.line()),
        }
    }

    /// The names of its metrics.
    fn names(&self) -> Vec<String> {
        self.metrics.iter().map(|it| it.name.clone()).collect()
    }

    /// What its journals have measured that don't say that themselves.
    pub(crate) fn measured(&self) -> Vec<String> {
        self.measured.clone().unwrap_or_else(|| self.names())
    }

    /// This study in a folder that holds another one already; why its runs can't be used for it, where they can't.
    pub(crate) fn beside(
        mut self,
        there: &Self,
        folder: &Path,
        scenario: &LoadedScenario,
    ) -> Result<Result<Self, &'static str>, StoreError> {
        let measured = there.measured();
        if self.blake3 != there.blake3 && !there.has_equivalent(folder, scenario) {
            return Ok(Err("a different scenario"));
        }
        if let Some(what) = self.difference(there) {
            return Ok(Err(what));
        }
        let heads = heads(folder, &measured)?;
        if !heads.iter().all(|head| head.has(&self.names())) {
            return Ok(Err("different metrics"));
        }
        if !heads.is_empty() {
            self.revision = there.revision;
        }
        self.measured = Some(measured).filter(|measured| *measured != self.names());
        Ok(Ok(self))
    }

    /// Whether the study's copy of its scenario differs from this one only in wording and layout, and replays the same rows.
    fn has_equivalent(&self, folder: &Path, scenario: &LoadedScenario) -> bool {
        self.scenario_copy(folder).is_some_and(|copy| {
            fingerprint_as(&copy, scenario, "") == self.blake3
                && are_equivalent(&copy, scenario.text())
        })
    }

    /// The value of `--rules` in the command that began the study.
    pub(crate) fn rules_option(&self) -> Option<&str> {
        let words = self.command.iter().flat_map(|command| command.split(' '));
        words.skip_while(|word| *word != "--rules").nth(1)
    }

    /// The text of the study's copy of its scenario, if it can be read.
    pub(crate) fn scenario_copy(&self, folder: &Path) -> Option<String> {
        fs::read_to_string(folder.join(&self.scenario)).ok()
    }

    /// What a report says of it, when so many replications of each variation were made with this revision of the model.
    pub(crate) fn source(&self, plan: &StudyPlan, made: &[u32], revision: u32) -> StudyProvenance {
        StudyProvenance {
            title: self.title.clone(),
            scenario: self.scenario.clone(),
            version: format!("{}, revision {revision} of the model", self.version),
            blake3: self.blake3.clone(),
            made: replications(plan, made),
        }
    }

    /// The study in a folder; `None` where it holds none.
    pub(crate) fn read(folder: &Path) -> Result<Option<Self>, StoreError> {
        let path = folder.join(FILE);
        let text = match fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(StoreError::reading(&path, error)),
        };
        let read = serde_json::from_str(&text).ok().filter(|it: &Self| it.program == PROGRAM);
        read.map(Some).ok_or_else(|| {
            let message = format_args!(
                "{} is not a valid faxsim study file; choose another folder",
                path.display()
            );
            StoreError::unusable(message)
        })
    }

    /// Writes it into its folder with a copy of the scenario, each whole or not at all.
    pub(crate) fn write(&self, folder: &Path, scenario: &str) -> Result<(), StoreError> {
        let text = serde_json::to_string_pretty(self).expect("plain values") + "\n";
        replace(&folder.join(FILE), |out| out.write_all(text.as_bytes()))?;
        replace(&folder.join(&self.scenario), |out| out.write_all(scenario.as_bytes()))
    }

    /// In what else than its scenario it differs from another study whose runs can't be used for it: how many replications there are to be
    /// makes no difference to any of them, nor what is taken from them.
    fn difference(&self, other: &Self) -> Option<&'static str> {
        let differs = [
            ("different policies", self.rules != other.rules),
            ("different variations", self.variations != other.variations),
            ("a different number of batches", self.batches != other.batches),
        ];
        differs.into_iter().find(|(_, differs)| *differs).map(|(what, _)| what)
    }

    /// The plan of the study; `None` where it speaks of what this program does not know.
    pub(crate) fn plan(&self) -> Option<StudyPlan> {
        let measured = |metric: &Metric| {
            let unit = metrics::all().find(|known| known.unit == metric.unit)?.unit;
            let name = metric.name.clone();
            let exact =
                metric.exact.clone().map(|(formula, values)| ExactValues { formula, values });
            Some(StudyMetric { better: metrics::better(&name), name, unit, exact })
        };
        let variation = |it: &Varied| Variation { name: it.name.clone(), set: it.set.clone() };
        Some(StudyPlan {
            variations: self.variations.iter().map(variation).collect(),
            rules: self.rules.clone(),
            baseline: self.rules.iter().position(|rules| *rules == self.baseline)?,
            metrics: self.metrics.iter().map(measured).collect::<Option<_>>()?,
            batches: self.batches,
        })
    }

    /// What can be run of it, from the scenario in its folder; `None` where that is not all it takes.
    pub(crate) fn design(&self, folder: &Path, plan: &StudyPlan) -> Option<Design> {
        let path = folder.join(&self.scenario);
        let loaded = load(&path, &Overrides::default()).ok()?;
        let name = path.display().to_string();
        let source = Text { name: &name, text: loaded.text() };
        let rules: Vec<_> = plan.rules.iter().map(String::as_str).collect();
        let metrics: Vec<_> = plan.metrics.iter().map(|metric| metric.name.as_str()).collect();
        let variations = plan.variations.clone();
        let design = Design::new(source, variations, &rules, plan.baseline, &metrics);
        let mut design = design.ok().filter(|_| fingerprint(&loaded, "") == self.blake3)?;
        design.plan.batches = plan.batches;
        (design.plan == *plan).then_some(design)
    }
}

/// Whether a folder is on a disk that can't be written to, or is somebody else's.
pub(crate) fn is_read_only(folder: &Path) -> bool {
    let file = tempfile::Builder::new().prefix(UNFINISHED).tempfile_in(folder);
    let kinds = [ErrorKind::ReadOnlyFilesystem, ErrorKind::PermissionDenied];
    file.is_err_and(|error| kinds.contains(&error.kind()))
}

/// Writes a file so that it is there whole or not at all; an older one is replaced.
pub(crate) fn replace<E: std::error::Error + Send + 'static>(
    path: &PathBuf,
    write: impl FnOnce(&mut NamedTempFile) -> Result<(), E>,
) -> Result<(), StoreError> {
    let folder = path.parent().unwrap_or(path);
    let file = tempfile::Builder::new().prefix(UNFINISHED).tempfile_in(folder);
    let mut file = file.map_err(|error| StoreError::writing(path, error))?;
    write(&mut file).map_err(|error| StoreError::writing(path, error))?;
    // As any other file, not for its writer's eyes alone.
    #[cfg(unix)]
    {
        use std::os::unix::fs::PermissionsExt as _;
        let permissions = fs::Permissions::from_mode(0o644);
        file.as_file()
            .set_permissions(permissions)
            .map_err(|error| StoreError::writing(path, error))?;
    }
    file.persist(path).map_err(|error| StoreError::writing(path, error.error)).map(drop)
}

/// How many replications of each variation were made, in words.
pub(crate) fn replications(plan: &StudyPlan, made: &[u32]) -> String {
    let [least, most] = [made.iter().min(), made.iter().max()].map(|it| it.copied().unwrap_or(0));
    let each = if least == most { most.to_string() } else { format!("{least} to {most}") };
    let replications = if most == 1 { "replication" } else { "replications" };
    match plan.batches {
        1 => format!("{each} {replications}"),
        batches => format!("{each} {replications} in {batches} batches"),
    }
}
