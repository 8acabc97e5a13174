//! The manifest `study.json`, which identifies the study (a comparison of policies over many runs)
//! in a folder. It holds everything that determines the results or is needed to report them. It has
//! no dates or absolute paths, so it is the same on every machine. The results of the runs are in separate
//! CSV files, the journals.

use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::StoreError;
use super::fingerprint::{fingerprint, fingerprint_with_text};
use super::journal::read_headers;
use super::originals::{Original, load};
use crate::analysis::experiment::design::Design;
use crate::base::user_files::layout::create_parent;
use crate::base::user_files::text::decode_lossy;
use crate::base::user_files::{hashes, inputs, staging};
use crate::base::words::by_count;
use crate::migrate;
use crate::migrate::folder::state_folder;
use crate::node::systems;
use crate::record::alternatives::Focus;
use crate::record::file_changes::FileChanges;
use crate::record::metrics;
use crate::record::revision::REVISION;
use crate::record::study::{ExactValues, StudyMetric, StudyPlan, Variation};
use crate::record::study_targets::StudyTarget;
use crate::report::origin::Command;
#[cfg(feature = "cli")]
use crate::report::page::study::StudyProvenance;
use crate::scenario::syntax::equivalence::are_equivalent;
use crate::scenario::{LoadedScenario, Overrides};

pub(crate) const MANIFEST_FILE: &str = "study.json";

/// The value of the manifest's `program` field, which marks the file as written by faxsim.
const PROGRAM: &str = "faxsim";

const DIFFERENT_SCENARIO: &str = "a different scenario";
const DIFFERENT_VARIATIONS: &str = "different variations";

/// The contents of `study.json`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct StudyManifest {
    program: String,
    /// The version of the program.
    version: String,
    /// The model revision of the study's first runs; `None` in studies that predate revision
    /// numbers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) revision: Option<u32>,
    /// The scenario file's name.
    pub(super) scenario: String,
    /// The scenario's title.
    pub(crate) title: String,
    /// The BLAKE3 hash of the scenario file and of the rows of its call logs.
    blake3: String,
    /// The hash of all that the runs simulate, which identifies the study.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    content: Option<String>,
    /// For `--against`: the hash of each variation under each policy, apart from the protocol and its settings.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) sites: Vec<String>,
    /// The names of the policies that the study compares.
    policies: Vec<String>,
    /// The name of the policy that the others are compared with.
    baseline: String,
    metrics: Vec<MetricEntry>,
    variations: Vec<VariationEntry>,
    /// Replications of each variation, with any that an undecided study got, or the maximum if `precision` is set.
    pub(crate) replications: u32,
    /// The value of `--precision`: the target width of the confidence intervals.
    pub(crate) precision: Option<String>,
    /// The number of batches into which each run is split.
    batches: u32,
    /// Metric names to assume for journals that do not list their own. `None` if these names are
    /// the same as in `metrics`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "measured")]
    headerless_metrics: Option<Vec<String>>,
    /// The command that repeats the study when run in its folder; `None` in studies of the first
    /// release.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    command: Option<String>,
    /// Present if the study is a failure analysis, whose variations are its cases.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) failover: Option<FailoverEntry>,
    /// The policies that other programs implement.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    nodes: Vec<NodeEntry>,
    /// The sentences that should accompany the results.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) warnings: Vec<String>,
    /// The name and hash of each further scenario file that the study compares.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    further_files: Vec<(String, String)>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) file_changes: Vec<FileChanges>,
    #[serde(default, skip_serializing_if = "Focus::is_default")]
    pub(crate) focus: Focus,
    /// The hash of the text alone, for each scenario file whose fingerprint also covers logs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    text_hashes: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    originals: Vec<Original>,
    /// The key of the command's [answer](super::answers).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) request: Option<String>,
    #[serde(flatten)]
    other_keys: BTreeMap<String, serde_json::Value>,
}

/// A program that was given with `--node`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct NodeEntry {
    name: String,
    /// Only for messages. It is never run.
    command: String,
    fingerprint: String,
}

impl NodeEntry {
    /// Returns the entry for the policy `name`, if a program currently implements it.
    fn current(name: &str) -> Option<Self> {
        let program =
            systems::entries().find(|it| it.name() == name)?.default_policy().program()?;
        program.mark_as_used();
        let (command, fingerprint) = (program.command.clone(), program.fingerprint.clone());
        Some(Self { name: name.to_owned(), command, fingerprint })
    }
}

/// The options of `faxsim failover`, with which `faxsim merge` finishes the analysis.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct FailoverEntry {
    /// The options that determine the results of single runs.
    pub(crate) options: serde_json::Value,
    /// The value of `--replications`, if it was given.
    pub(crate) replications: Option<u32>,
    /// The folders, within the study's, of the files with which its own is compared.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) earlier_files: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct MetricEntry {
    name: String,
    unit: String,
    /// The analytic result, if there is one: the formula's name and its value for each variation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    exact: Option<(String, Vec<Option<f64>>)>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct VariationEntry {
    name: String,
    /// The overrides that define the variation, as arguments of `--set`.
    set: Vec<String>,
}

impl StudyManifest {
    /// Creates the manifest for `plan`.
    pub(crate) fn new(
        scenario_path: &Path,
        loaded: &LoadedScenario,
        plan: &StudyPlan,
        replications: u32,
        precision: Option<String>,
        command: &Command,
    ) -> Self {
        let metric_entry = |it: &StudyMetric| MetricEntry {
            name: it.name.clone(),
            unit: it.unit.to_owned(),
            exact: it.exact.clone().map(|ExactValues { formula, values }| (formula, values)),
        };
        let variation_entry =
            |it: &Variation| VariationEntry { name: it.name.clone(), set: it.set.clone() };
        let file_name = scenario_path.file_name().unwrap_or(scenario_path.as_os_str());
        Self {
            program: PROGRAM.to_owned(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            revision: Some(REVISION),
            scenario: file_name.to_string_lossy().into_owned(),
            title: loaded.scenario.title.clone(),
            blake3: fingerprint(loaded, ""),
            content: None,
            sites: Vec::new(),
            policies: plan.policies.clone(),
            baseline: plan.baseline().to_owned(),
            metrics: plan.metrics.iter().map(metric_entry).collect(),
            variations: plan.variations.iter().map(variation_entry).collect(),
            replications,
            precision,
            batches: plan.batches,
            headerless_metrics: None,
            command: Some(command.line()),
            failover: None,
            nodes: Vec::new(),
            warnings: Vec::new(),
            further_files: Vec::new(),
            file_changes: Vec::new(),
            focus: Focus::default(),
            text_hashes: Vec::from_iter(text_hash(loaded)),
            originals: Vec::new(),
            request: None,
            other_keys: BTreeMap::new(),
        }
    }

    /// Identifies the study by the hash of its `content`, and by the nodes among its `policies`.
    pub(crate) fn identify(&mut self, content: String, policies: &[&str]) {
        self.content = Some(content);
        self.nodes = policies.iter().copied().filter_map(NodeEntry::current).collect();
    }

    /// Returns whether the study is known to have simulated something other than `design`.
    pub(crate) fn differs_from(&self, design: &Design) -> bool {
        // The cases of a search cannot be listed without its request.
        self.revision == Some(REVISION)
            && !self.is_search()
            && self.content != Some(design.content_hash())
    }

    pub(crate) const fn has_nodes(&self) -> bool {
        !self.nodes.is_empty()
    }

    /// Adds a file to those that the study compares.
    pub(crate) fn add_file(&mut self, loaded: &LoadedScenario, changes: FileChanges) {
        self.further_files.push((changes.file.clone(), fingerprint(loaded, "")));
        self.text_hashes.extend(text_hash(loaded));
        self.warnings.extend(changes.traffic_warning());
        self.file_changes.push(changes);
    }

    /// Returns the name and hash of each scenario file.
    pub(crate) fn files(&self) -> impl Iterator<Item = (&str, &str)> {
        let further = self.further_files.iter().map(|(name, hash)| (&**name, &**hash));
        std::iter::once((&*self.scenario, &*self.blake3)).chain(further)
    }

    /// Adapts the copies of the `scenarios` to `folder`.
    pub(crate) fn place_in(&mut self, folder: &Path, scenarios: &[&LoadedScenario]) {
        self.originals = self
            .files()
            .zip(scenarios)
            .filter_map(|((name, _), loaded)| Original::of(loaded, folder, name))
            .collect();
    }

    pub(super) fn original(&self, name: &str) -> Option<&Original> {
        self.originals.iter().find(|original| original.name == name)
    }

    /// Returns the texts of the folder's copies of the `scenarios`.
    pub(crate) fn copies(&self, scenarios: &[&LoadedScenario]) -> Vec<String> {
        let mut texts = Vec::new();
        for ((name, _), loaded) in self.files().zip(scenarios) {
            texts.push(
                self.original(name).map_or(loaded.text(), |original| &original.copy).to_owned(),
            );
        }
        texts
    }

    /// Returns the path of the study's copy of its scenario.
    pub(crate) fn scenario_path(&self, folder: &Path) -> PathBuf {
        folder.join(&self.scenario)
    }

    /// Returns whether any variation has this value of `--set`.
    pub(crate) fn has_override(&self, option: &String) -> bool {
        self.variations.iter().any(|variation| variation.set.contains(option))
    }

    /// Returns the command that repeats the study in its folder.
    pub(crate) fn command(&self) -> Option<&str> {
        self.command.as_deref()
    }

    /// Returns a key of the file that faxsim does not write.
    pub(super) fn unknown_key(&self) -> Option<&String> {
        self.other_keys.keys().next()
    }

    /// Returns whether `text` may be the study's unedited scenario `name`. It differs from the text
    /// that is to replace it, which has the `new_fingerprint`.
    pub(super) fn could_be_scenario(&self, name: &str, text: &str, new_fingerprint: &str) -> bool {
        let Some((_, hash)) = self.files().find(|(known, _)| *known == name) else { return false };
        let has_fingerprint = |text: &str| blake3::hash(text.as_bytes()).to_hex()[..] == *hash;
        // The fingerprint also covers logs, which the folder lacks.
        let is_unverifiable =
            self.text_hashes.is_empty() && replays_logs(text) && hash != new_fingerprint;
        // Git may have converted the line endings.
        has_fingerprint(text)
            || has_fingerprint(&text.replace("\r\n", "\n"))
            || self.text_hashes.contains(&hashes::of_text(text))
            || self.original(name).is_some_and(|original| original.has_copy(text))
            || is_unverifiable
    }

    pub(crate) fn metric_names(&self) -> Vec<String> {
        self.metrics.iter().map(|it| it.name.clone()).collect()
    }

    /// Returns today's names for what the metrics `names` meant when the study was made.
    pub(crate) fn stored_meanings(&self, names: &[String]) -> Vec<String> {
        let upgrade = |name: &String| migrate::metrics::upgrade_name(name, self.revision);
        names.iter().map(upgrade).collect()
    }

    /// Metric names to assume for journals that do not list their own.
    pub(crate) fn default_journal_metrics(&self) -> Vec<String> {
        self.headerless_metrics.clone().unwrap_or_else(|| self.metric_names())
    }

    /// Returns this manifest, adapted to continue the `existing` study in `folder`. The outer error
    /// is a failure to read the folder. The inner error names the difference that prevents reuse of
    /// the existing runs.
    pub(crate) fn resume_from(
        mut self,
        existing: &Self,
        folder: &Path,
        scenarios: &[&LoadedScenario],
    ) -> Result<Result<Self, &'static str>, StoreError> {
        let journal_metrics = existing.default_journal_metrics();
        let difference = if existing.revision == Some(REVISION) {
            self.difference_in_content(existing)
        } else if existing.has_scenarios(folder, scenarios) {
            self.incompatibility(existing)
        } else {
            Some(DIFFERENT_SCENARIO)
        };
        if let Some(difference) = difference {
            return Ok(Err(difference));
        }
        let headers = read_headers(folder, &journal_metrics)?;
        let mut needed = self.metric_names();
        if existing.revision == Some(REVISION) {
            needed.extend(self.focus.limits.iter().flat_map(StudyTarget::peak_columns).flatten());
        }
        if !headers.iter().all(|header| header.has_metrics(&needed)) {
            return Ok(Err("different metrics"));
        }
        if !headers.is_empty() {
            self.revision = existing.revision;
            self.headerless_metrics.clone_from(&existing.headerless_metrics);
            if self.revision != Some(REVISION) {
                // The runs keep the identity, the targets and the warnings with which they were made.
                self.request.clone_from(&existing.request);
                self.content.clone_from(&existing.content);
                self.sites.clone_from(&existing.sites);
                self.focus.limits.clone_from(&existing.focus.limits);
                if !existing.warnings.is_empty() {
                    self.warnings.clone_from(&existing.warnings);
                }
                self.originals.retain(|_| !existing.originals.is_empty());
            }
        }
        Ok(Ok(self))
    }

    /// Names the difference from the `existing` study, unless both simulate the same.
    fn difference_in_content(&self, existing: &Self) -> Option<&'static str> {
        if self.content == existing.content && self.is_search() == existing.is_search() {
            return None;
        }
        // The fingerprint of a file also covers its logs.
        let has_same_texts = self.files().eq(existing.files())
            || !self.text_hashes.is_empty() && self.text_hashes == existing.text_hashes;
        Some(match self.incompatibility(existing) {
            // The cases of a failure analysis follow from its scenario.
            Some(DIFFERENT_VARIATIONS) if self.failover.is_some() => DIFFERENT_SCENARIO,
            Some(difference) => difference,
            None if self.is_search() != existing.is_search() => "a different command",
            None if !has_same_texts => DIFFERENT_SCENARIO,
            None if self.sites == existing.sites && self.sites.contains(&String::new()) => {
                "another baseline"
            }
            None => "different logs, mappings or images",
        })
    }

    /// Returns whether the study in `folder` is one of `scenarios`, judged by their texts and logs. Unlike the
    /// hash of the content, these do not depend on the model revision.
    pub(crate) fn has_scenarios(&self, folder: &Path, scenarios: &[&LoadedScenario]) -> bool {
        self.files().zip(scenarios).all(|((name, hash), scenario)| {
            let original = self.original(name).map(|original| original.text.clone());
            let text = original.or_else(|| fs::read_to_string(folder.join(name)).ok());
            is_same_scenario(text.as_deref(), hash, scenario)
        })
    }

    /// Returns the model revision of the study's runs in `folder`, unless it is the current one.
    pub(crate) fn other_revision(&self, folder: &Path) -> Option<u32> {
        let earlier_files = self.failover.iter().flat_map(|entry| &entry.earlier_files);
        let folders = earlier_files.map(|name| folder.join(name)).chain([folder.to_owned()]);
        let headers = folders.flat_map(|folder| read_headers(&folder, &[]).unwrap_or_default());
        headers.map(|header| header.revision).find(|revision| *revision != REVISION)
    }

    /// Returns whether `faxsim plan` of an earlier release wrote the study. It has only the runs that the search
    /// needed.
    pub(crate) fn is_search(&self) -> bool {
        self.command.as_ref().is_some_and(|command| command.split(' ').nth(1) == Some("plan"))
    }

    /// Returns whether the command that started the study has only options that still exist.
    pub(crate) fn is_repeatable(&self) -> bool {
        self.command.as_deref().is_none_or(migrate::commands::is_repeatable)
    }

    /// Returns the provenance shown in the report. `completed` holds the number of finished
    /// replications of each variation, and `revision` is the revision of the simulation model.
    #[cfg(feature = "cli")]
    pub(crate) fn provenance(
        &self,
        plan: &StudyPlan,
        completed: &[u32],
        revision: u32,
    ) -> StudyProvenance {
        StudyProvenance {
            title: self.title.clone(),
            scenario: self.scenario.clone(),
            version: format!("{}, revision {revision} of the model", self.version),
            blake3: self.blake3.clone(),
            made: format_replications(plan, completed),
        }
    }

    /// Loads the study's copy of its first scenario, if that is possible.
    pub(crate) fn load_copy(&self, folder: &Path) -> Option<LoadedScenario> {
        self.load_as_stored(&self.scenario_path(folder))
    }

    /// Loads the copy at `path` with the defaults of the study's model revision.
    fn load_as_stored(&self, path: &Path) -> Option<LoadedScenario> {
        load(path, &Overrides::default()).ok()?.as_of(self.revision).ok()
    }

    /// Reads the manifest in `folder`; `None` if there is none.
    pub(crate) fn read(folder: &Path) -> Result<Option<Self>, StoreError> {
        let path = state_folder(folder).join(MANIFEST_FILE);
        let text = match fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error)
                if [ErrorKind::NotFound, ErrorKind::NotADirectory].contains(&error.kind()) =>
            {
                return Ok(None);
            }
            Err(error) => return Err(StoreError::reading(&path, error)),
        };
        let document = serde_json::from_str(&text).map(migrate::study::upgrade_manifest);
        let manifest = document
            .and_then(serde_json::from_value)
            .ok()
            .filter(|it: &Self| it.program == PROGRAM);
        manifest.map(Some).ok_or_else(|| {
            let message = format_args!(
                "{} is not a valid faxsim study file; choose another folder",
                path.display()
            );
            StoreError::unusable(message)
        })
    }

    /// Writes the manifest and a copy of each scenario into `folder`, each atomically.
    pub(crate) fn write(&self, folder: &Path, scenario_texts: &[String]) -> Result<(), StoreError> {
        let text = serde_json::to_string_pretty(self).expect("the manifest is serializable") + "\n";
        write_atomically(&state_folder(folder).join(MANIFEST_FILE), &text)?;
        for ((name, _), text) in self.files().zip(scenario_texts) {
            let path = folder.join(name);
            // An input differs at most in its line endings.
            if !inputs::contains(&path)
                && !fs::read_to_string(&path).is_ok_and(|copy| copy == *text)
            {
                write_atomically(&path, text)?;
            }
        }
        Ok(())
    }

    /// Writes the copies of the scenarios that `folder` lacks.
    pub(crate) fn restore_copies(
        &self,
        folder: &Path,
        scenario_texts: &[String],
    ) -> Result<(), StoreError> {
        for ((name, _), text) in self.files().zip(scenario_texts) {
            let path = folder.join(name);
            if path.symlink_metadata().is_err() {
                write_atomically(&path, text)?;
            }
        }
        Ok(())
    }

    /// Returns the first difference from `other` in policies, variations or batches. The replication
    /// count may differ, because it does not affect individual runs.
    fn incompatibility(&self, other: &Self) -> Option<&'static str> {
        let [own_failover, other_failover] =
            [self, other].map(|it| it.failover.as_ref().map(|entry| &entry.options));
        let differences = [
            ("different failures, targets or options", own_failover != other_failover),
            ("different policies", self.policies != other.policies),
            (
                "a different program for --node",
                !self.node_fingerprints().eq(other.node_fingerprints()),
            ),
            (DIFFERENT_VARIATIONS, self.variations != other.variations),
            ("a different number of batches", self.batches != other.batches),
        ];
        differences.into_iter().find(|(_, is_different)| *is_different).map(|(reason, _)| reason)
    }

    fn node_fingerprints(&self) -> impl Iterator<Item = (&str, &str)> {
        self.nodes.iter().map(|node| (&*node.name, &*node.fingerprint))
    }

    /// Returns whether each of `policies` has the same program as in the study, or none in both.
    pub(crate) fn has_current_nodes(&self, policies: &[&str]) -> bool {
        policies.iter().all(|&policy| {
            let saved = self.nodes.iter().find(|node| node.name == policy);
            saved.map(|node| node.fingerprint.clone())
                == NodeEntry::current(policy).map(|node| node.fingerprint)
        })
    }

    /// Returns whether all programs that the study was made with are given again.
    pub(crate) fn has_same_nodes(&self) -> bool {
        self.has_current_nodes(&self.nodes.iter().map(|node| &*node.name).collect::<Vec<_>>())
    }

    /// Returns the value of a `--node` that the study was made with, and that is now missing.
    pub(crate) fn missing_node(&self) -> Option<String> {
        let missing = self.nodes.iter().find(|node| NodeEntry::current(&node.name).is_none())?;
        Some(format!("{}={}", missing.name, missing.command))
    }

    /// Reconstructs the study's plan; `None` if the manifest has an unknown unit or baseline.
    pub(crate) fn plan(&self) -> Option<StudyPlan> {
        let to_plan_metric = |metric: &MetricEntry| {
            let unit = metrics::all().find(|known| known.unit == metric.unit)?.unit;
            let name = metric.name.clone();
            let exact =
                metric.exact.clone().map(|(formula, values)| ExactValues { formula, values });
            Some(StudyMetric { better: metrics::better(&name), name, unit, exact })
        };
        let to_variation =
            |it: &VariationEntry| Variation { name: it.name.clone(), set: it.set.clone() };
        Some(StudyPlan {
            variations: self.variations.iter().map(to_variation).collect(),
            policies: self.policies.clone(),
            baseline: self.policies.iter().position(|policy| *policy == self.baseline)?,
            metrics: self.metrics.iter().map(to_plan_metric).collect::<Option<_>>()?,
            batches: self.batches,
        })
    }

    /// Reconstructs the design (the plan plus the scenarios needed to run it) from the scenario
    /// copy in `folder`. Returns `None` if the copy cannot be loaded, or if it does not reproduce
    /// `plan` or, in a study of another revision, the fingerprint. See also [`Self::differs_from`].
    pub(crate) fn design(&self, folder: &Path, plan: &StudyPlan) -> Option<Design> {
        let mut copies = Vec::new();
        for (name, hash) in self.files() {
            let loaded = self
                .load_as_stored(&folder.join(name))
                .filter(|loaded| self.content.is_some() || fingerprint(loaded, "") == hash)?;
            copies.push((name, loaded));
        }
        let files: Vec<_> = copies.iter().map(|(name, loaded)| (*name, loaded.file())).collect();
        let policies: Vec<_> = plan.policies.iter().map(String::as_str).collect();
        let metrics: Vec<_> = plan.metrics.iter().map(|metric| metric.name.as_str()).collect();
        let variations = plan.variations.clone();
        let mut design =
            Design::of_files(&files, variations, &policies, plan.baseline, &metrics).ok()?;
        design.plan.batches = plan.batches;
        (design.plan == *plan || self.differs_from(&design)).then_some(design)
    }
}

/// Returns whether `scenario` has this `hash`, or differs from the study's `copy` only in wording and
/// layout, and replays the same log rows.
fn is_same_scenario(copy: Option<&str>, hash: &str, scenario: &LoadedScenario) -> bool {
    fingerprint(scenario, "") == hash
        || copy.is_some_and(|copy| {
            fingerprint_with_text(copy, scenario, "") == hash
                && are_equivalent(copy, scenario.text())
        })
}

/// Returns whether the scenario `text` has traffic from a log.
fn replays_logs(text: &str) -> bool {
    let (text, _) = decode_lossy(text.as_bytes());
    let root: toml::Table = text.parse().unwrap_or_default();
    let traffic = root.get("traffic").and_then(toml::Value::as_array).into_iter().flatten();
    let mut keys = traffic.filter_map(toml::Value::as_table).flat_map(toml::Table::keys);
    keys.any(|key| migrate::words::KEYS.today(key) == "log")
}

fn text_hash(loaded: &LoadedScenario) -> Option<String> {
    replays_logs(loaded.text()).then(|| hashes::of_text(loaded.text()))
}

/// Writes a file atomically, replacing any existing one.
pub(super) fn write_atomically(path: &Path, text: &str) -> Result<(), StoreError> {
    let staged = create_parent(path).and_then(|()| staging::file_with(path, text.as_bytes()));
    staged
        .and_then(|file| staging::publish(file.path(), path))
        .map_err(|error| StoreError::writing(path, error))
}

/// Formats the number of replications per variation, such as "10 to 22 replications".
pub(crate) fn format_replications(plan: &StudyPlan, completed: &[u32]) -> String {
    let [min, max] =
        [completed.iter().min(), completed.iter().max()].map(|it| it.copied().unwrap_or(0));
    let count = if min == max { max.to_string() } else { format!("{min} to {max}") };
    let noun = by_count(max, "replication", "replications");
    match plan.batches {
        1 => format!("{count} {noun}"),
        batches => format!("{count} {noun} in {batches} batches"),
    }
}
