//! The manifest `.faxsim/study.json`, which says whose runs a folder holds. It has no dates or absolute paths, so it is
//! the same on every machine.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::StoreError;
use super::comparison::SavedComparison;
use super::originals::Original;
use super::staged_files::{EarlierFiles, StagedFiles};
use crate::analysis::experiment::design::Design;
use crate::migrate;
use crate::node::systems;
use crate::record::revision::REVISION;
use crate::record::study::StudyPlan;
use crate::report::origin::{Command, PROGRAM};
use crate::scenario::Overrides;

pub(crate) const MANIFEST_FILE: &str = ".faxsim/study.json";

/// The version of the manifest and of the logs of runs.
const FORMAT: u32 = 2;

/// The runs that a folder holds.
pub(crate) enum SavedStudy {
    None,
    Current(Box<Manifest>),
    /// Those of another model revision, which only `migrate` can show.
    OtherRevision(u32),
}

impl SavedStudy {
    /// Opens `folder`. This is the one test of a folder's revision.
    pub(crate) fn read(folder: &Path) -> Result<Self, StoreError> {
        #[derive(Deserialize)]
        struct Header {
            revision: u32,
        }
        if let Some(revision) = migrate::folder::revision_of_earlier_format(folder) {
            return Ok(Self::OtherRevision(revision));
        }
        Ok(match read_as(folder)? {
            None => Self::None,
            Some(Header { revision: REVISION }) => {
                read_as(folder)?.map_or(Self::None, Self::Current)
            }
            Some(Header { revision }) => Self::OtherRevision(revision),
        })
    }
}

/// Reads the manifest in `folder`, if it has one.
pub(crate) fn read_as<T: DeserializeOwned>(folder: &Path) -> Result<Option<T>, StoreError> {
    let path = folder.join(MANIFEST_FILE);
    match fs::read(&path) {
        Ok(bytes) => serde_json::from_slice(&bytes).map_err(|_| {
            StoreError::unusable(format_args!(
                "{} is not a valid faxsim study file; choose another folder",
                path.display()
            ))
        }),
        Err(error) if [ErrorKind::NotFound, ErrorKind::NotADirectory].contains(&error.kind()) => {
            Ok(None)
        }
        Err(error) => Err(StoreError::reading(&path, error)),
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Manifest {
    program: String,
    format: u32,
    /// The model revision of the runs.
    pub(crate) revision: u32,
    /// The command that repeats the study in its folder.
    pub(crate) command: Command,
    /// The folder's copies of the scenarios.
    pub(crate) files: Vec<ScenarioCopy>,
    /// The policies that other programs implement.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    nodes: Vec<Node>,
    /// The hash of all that the study simulates. It is empty for `plan`, whose searches share a folder.
    pub(crate) content: String,
    pub(crate) request: Request,
}

/// The command whose runs these are, with what `faxsim merge` needs besides its words.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Request {
    Compare(Box<SavedComparison>),
    Failover,
    Plan,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct ScenarioCopy {
    pub(crate) name: String,
    /// Present if the copy has other paths than its original.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) original: Option<Original>,
}

/// A program that was given with `--node`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Node {
    name: String,
    /// Only for messages. It is never run.
    command: String,
    fingerprint: String,
}

impl Node {
    /// Returns the entry for the policy `name`, if a program currently implements it.
    fn current(name: &str) -> Option<Self> {
        let entry = systems::entries().find(|entry| entry.name() == name)?;
        let program = entry.default_policy().program()?;
        program.mark_as_used();
        Some(Self {
            name: name.to_owned(),
            command: program.command.clone(),
            fingerprint: program.fingerprint.clone(),
        })
    }
}

impl Manifest {
    /// Describes a study of the scenario files with these `names`, under these `policies`.
    pub(crate) fn new(
        command: Command,
        names: impl IntoIterator<Item = String>,
        policies: &[&str],
        request: Request,
    ) -> Self {
        Self {
            program: PROGRAM.to_owned(),
            format: FORMAT,
            revision: REVISION,
            command,
            files: names.into_iter().map(|name| ScenarioCopy { name, original: None }).collect(),
            nodes: policies.iter().copied().filter_map(Node::current).collect(),
            content: String::new(),
            request,
        }
    }

    pub(crate) fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).expect("the manifest is serializable") + "\n"
    }

    pub(crate) fn comparison(&self) -> Option<&SavedComparison> {
        match &self.request {
            Request::Compare(comparison) => Some(comparison),
            Request::Failover | Request::Plan => None,
        }
    }

    /// Names the difference from the `saved` study, unless both simulate the same.
    pub(crate) fn difference_from(&self, saved: &Self) -> Option<&'static str> {
        if std::mem::discriminant(&self.request) != std::mem::discriminant(&saved.request) {
            return Some("a different command");
        }
        if self.content == saved.content {
            return None;
        }
        if let (Some(own), Some(saved)) = (self.comparison(), saved.comparison())
            && let Some(difference) = own.difference_from(saved)
        {
            return Some(difference);
        }
        Some(if !self.node_fingerprints().eq(saved.node_fingerprints()) {
            "a different program for --node"
        } else if self.command.words != saved.command.words {
            "different options"
        } else {
            "a different scenario, log, image or baseline"
        })
    }

    fn node_fingerprints(&self) -> impl Iterator<Item = (&str, &str)> {
        self.nodes.iter().map(|node| (&*node.name, &*node.fingerprint))
    }

    pub(crate) const fn has_nodes(&self) -> bool {
        !self.nodes.is_empty()
    }

    /// Returns whether each of `policies` has the same program as in the study, or none in both.
    pub(crate) fn has_current_nodes(&self, policies: &[&str]) -> bool {
        policies.iter().all(|&policy| {
            let saved = self.nodes.iter().find(|node| node.name == policy);
            saved.map(|node| node.fingerprint.clone())
                == Node::current(policy).map(|node| node.fingerprint)
        })
    }

    /// Returns the value of a `--node` that the study was made with, and that is now missing.
    pub(crate) fn missing_node(&self) -> Option<String> {
        let missing = self.nodes.iter().find(|node| Node::current(&node.name).is_none())?;
        Some(format!("{}={}", missing.name, missing.command))
    }

    /// Loads the scenarios of the study with this `plan` from their copies in `folder`, if that is possible.
    pub(crate) fn design(&self, folder: &Path, plan: &StudyPlan) -> Option<Design> {
        let mut copies = Vec::new();
        for copy in &self.files {
            let loaded = copy.load(folder, &Overrides::default()).ok()?;
            copies.push((copy.name.as_str(), loaded.as_of(Some(self.revision)).ok()?));
        }
        let files: Vec<_> = copies.iter().map(|(name, loaded)| (*name, loaded.file())).collect();
        let policies: Vec<_> = plan.policies.iter().map(String::as_str).collect();
        let metrics: Vec<_> = plan.metrics.iter().map(|metric| metric.name.as_str()).collect();
        let mut design =
            Design::of_files(&files, plan.variations.clone(), &policies, plan.baseline, &metrics)
                .ok()?;
        design.plan.batches = plan.batches;
        Some(design)
    }

    /// Returns the names of the manifest and of the copies of the scenarios.
    pub(crate) fn file_names(&self) -> Vec<String> {
        let copies = self.files.iter().map(|file| file.name.clone());
        copies.chain([MANIFEST_FILE.to_owned()]).collect()
    }

    /// Starts the results of the study in `folder`. With a page, they replace all earlier ones. Otherwise, any page of the
    /// same request stays.
    pub(crate) fn stage_results(
        &self,
        folder: &Path,
        has_page: bool,
    ) -> Result<StagedFiles, StoreError> {
        let earlier_files = if has_page {
            EarlierFiles::RemoveExcept(self.file_names())
        } else {
            EarlierFiles::Keep
        };
        StagedFiles::new(folder, earlier_files)
    }
}
