//! Derives variants of a loaded scenario, so that names on the command line mean exactly what they
//! would mean in its file.

use super::logs::cache::{LogCache, SharedLogs};
use super::sections::root::Scenario;
use super::syntax::error::ScenarioSource;
use super::syntax::groups;
use super::syntax::section::Section as _;
use super::syntax::tree::{Node, quote_string};
use super::{LoadedScenario, Overrides, ScenarioError, build_reader, parse_file};
use crate::base::ids::Part;
use crate::base::units::Span;
use crate::record::revision::REVISION;

/// A scenario file without any overrides. However often it is loaded, each of its logs is read once.
#[derive(Clone, Debug)]
pub(crate) struct ScenarioFile<'a> {
    /// The path, as in [`super::parse`].
    pub(crate) name: &'a str,
    pub(super) text: &'a str,
    pub(super) logs: SharedLogs,
    /// The model revision whose defaults apply. `None` is one from before stored data named it.
    pub(super) revision: Option<u32>,
    /// The least [default length](super::run_length), which other variants need.
    pub(super) min_length: Span,
}

impl<'a> ScenarioFile<'a> {
    pub(crate) fn new(name: &'a str, text: &'a str) -> Self {
        Self {
            name,
            text,
            logs: SharedLogs::default(),
            revision: Some(REVISION),
            min_length: Span::ZERO,
        }
    }

    /// Returns this file for runs that last at least `length`, unless it states their length.
    pub(crate) fn with_min_length(&self, length: Span) -> Self {
        Self { min_length: self.min_length.max(length), ..self.clone() }
    }

    pub(super) fn source(&self, overrides: &Overrides) -> ScenarioSource {
        ScenarioSource {
            name: self.name.to_owned(),
            text: self.text.to_owned(),
            set_options: overrides.set.clone(),
        }
    }

    /// Loads the scenario with the `--set` options in `set`.
    pub(crate) fn load(&self, set: Vec<String>) -> Result<LoadedScenario, ScenarioError> {
        parse_file(self, &Overrides { seed: None, set })
    }
}

impl LoadedScenario {
    /// Returns the values of `--set` with which the file was loaded.
    pub(crate) fn overrides(&self) -> &[String] {
        &self.source.set_options
    }

    /// Returns the file, whose variants last at least as long as this one.
    pub(crate) fn file(&self) -> ScenarioFile<'_> {
        ScenarioFile {
            name: &self.source.name,
            text: self.text(),
            logs: self.logs.clone(),
            revision: self.revision,
            min_length: if self.scenario.has_default_length() {
                self.scenario.length
            } else {
                Span::ZERO
            },
        }
    }

    /// Loads the scenario again with the defaults of the model `revision` that stored it, or its results.
    pub(crate) fn as_of(&self, revision: Option<u32>) -> Result<Self, ScenarioError> {
        if revision == self.revision {
            return Ok(self.clone());
        }
        let file = ScenarioFile { text: &self.source.text, revision, ..self.file() };
        file.load(self.overrides().to_vec())
    }

    /// Loads the scenario again with the further `--set` options in `set`.
    pub(crate) fn with_overrides(&self, set: &[String]) -> Result<Self, ScenarioError> {
        let set = self.source.set_options.iter().chain(set).cloned().collect();
        self.file().load(set)
    }

    /// Returns this scenario with the longest default length that any of its `variants` needs. Each is a list
    /// of `--set` options. Invalid ones are left to whoever loads them.
    pub(crate) fn with_length_of(&self, variants: &[Vec<String>]) -> Result<Self, ScenarioError> {
        let mut longest = self.scenario.length;
        for set in
            variants.iter().filter(|set| self.scenario.has_default_length() && !set.is_empty())
        {
            if let Ok(Self { scenario, .. }) = self.with_overrides(set)
                && scenario.has_default_length()
            {
                longest = longest.max(scenario.length);
            }
        }
        if longest == self.scenario.length {
            return Ok(self.clone());
        }
        self.file().with_min_length(longest).load(self.overrides().to_vec())
    }

    /// Returns a server that `original` lacks and that is on no trunk, although the first of its
    /// group is. It gets direct lines, and so would seem to relieve the trunk.
    pub(crate) fn added_server_without_trunk(&self, original: &super::Scenario) -> Option<&str> {
        let servers = &self.scenario.servers;
        let has_trunk = |index: usize| self.scenario.trunk_of(index.into()).is_some();
        let is_in_group_with_trunk = |name: &str| {
            let first = self.server_group(name).map(|(group, _)| groups::member_name(group, 1));
            servers.iter().position(|it| Some(&it.name) == first.as_ref()).is_some_and(has_trunk)
        };
        let is_added = |name: &str| original.servers.iter().all(|it| it.name != name);
        let without_trunk = (0..servers.len()).filter(|&index| !has_trunk(index));
        let mut names = without_trunk.map(|index| servers[index].name.as_str());
        names.find(|name| is_added(name) && is_in_group_with_trunk(name))
    }

    /// Returns the parts that a `[[faults]]` table with `part = name` takes down: one, or all the
    /// members of a group.
    pub(crate) fn parts_named(&self, name: &str) -> Result<Vec<Part>, ScenarioError> {
        let mut root = self.root().clone();
        let part = quote_string(name);
        let faults = format!(r#"[{{ name = "part-lookup", part = {part}, at = "0 s" }}]"#);
        root.set("faults", Node::parse_default(&faults));
        let (expanded, groups) = groups::expand(&root);
        let logs = LogCache::new(&self.logs);
        let reader = build_reader(&self.source, &expanded, groups, &logs)?;
        let faults = Scenario::read(&expanded, &reader)?.faults;
        Ok(faults.iter().map(|fault| fault.part).collect())
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn variants_share_the_logs_of_their_file_but_a_new_load_reads_them_again() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("site.toml");
        let log = folder.path().join("a.csv");
        let text = "servers.fax = {}\ntraffic = [{ name = 'calls', log = 'a.csv' }]";
        fs::write(&log, "start,direction,duration,pages\n2026-03-02 09:00:00,outbound,60,2\n")
            .unwrap();
        let loaded = ScenarioFile::new(path.to_str().unwrap(), text).load(Vec::new()).unwrap();
        fs::remove_file(log).unwrap();

        let variant = loaded.with_overrides(&["fax.lines=3".to_owned()]).unwrap();
        assert_eq!(variant.scenario.traffic, loaded.scenario.traffic);
        assert!(variant.parts_named("fax").is_ok());
        for other_reading in ["calls.log=b.csv", "calls.date-order=year-first"] {
            assert!(loaded.with_overrides(&[other_reading.to_owned()]).is_err());
        }
        assert!(ScenarioFile::new(path.to_str().unwrap(), text).load(Vec::new()).is_err());
    }
}
