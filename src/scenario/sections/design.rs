//! The table `[design]`: the changes that a site can make, and their prices. No run depends on it.

use super::design_sizes::{SizeList, SizesParser, check_sizes};
use super::policy_names::PolicyNameParser;
use crate::migrate::words;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::groups::{self, COUNT_KEY};
use crate::scenario::syntax::hints::hint;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::declared_names;
use crate::scenario::syntax::parsers::{float, list, text};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{KeyContent, SectionDescription, section};
use crate::scenario::syntax::tree::{Table, Value};
use crate::scenario::{DESCRIPTION, LoadedScenario, canonical_policy_name};

pub(in crate::scenario) const DESIGN_KEY: &str = "design";

/// The highest price of an item, which keeps all sums finite.
pub(crate) const MAX_PRICE: f64 = 1e15;

/// Stands for every name in a path.
pub(super) const ANY_NAME: &str = "*";

section! {
    /// The changes that `faxsim failover` may propose, and their prices.
    pub(crate) struct DesignOptions {
        /// Other policies that the site could run. Default: its policy stays.
        policies: Option<Vec<&'static str>> = list(PolicyNameParser), optional;
        /// Parts and keys that may not change, such as "pri", "fax.lines" or "failover". A key
        /// without a name, such as "lines", is kept in all parts, and "count" forbids new servers.
        keep: Option<Vec<String>> = list(text()), optional;
        /// The numbers of lines or channels that can be bought, with names as in `keep`. The most
        /// specific name applies. Default: any number.
        sizes: Option<Vec<SizeList>> = SizesParser, optional;
        /// The price of a line in a proposal. `faxsim plan` uses it only when it compares designs, as
        /// with several `--choose` options or parts of different sizes. Default: a relative weight of 1.
        line_cost: Option<f64> = float(0.0, MAX_PRICE), optional;
        /// The price of a trunk's channel, used like `line-cost`. Default: a relative weight of 1.
        channel_cost: Option<f64> = float(0.0, MAX_PRICE), optional;
        /// The price of a larger disk. Default: a relative weight of 10.
        disk_cost: Option<f64> = float(0.0, MAX_PRICE), optional;
        /// The price of a bridge. Default: a relative weight of 50.
        bridge_cost: Option<f64> = float(0.0, MAX_PRICE), optional;
        /// The price of making a load balancer a redundant pair. Default: a relative weight of 50.
        load_balancer_cost: Option<f64> = float(0.0, MAX_PRICE), optional;
        /// The price of a trunk without its channels. Default: a relative weight of 50.
        trunk_cost: Option<f64> = float(0.0, MAX_PRICE), optional;
        /// The price of a server without its lines, used like `line-cost`. Default: a relative
        /// weight of 100.
        server_cost: Option<f64> = float(0.0, MAX_PRICE), optional;
    }
}

impl DesignOptions {
    pub(crate) fn allows_queue(&self) -> bool {
        self.policies.iter().flatten().any(|&policy| policy == "shared-queue")
    }

    /// Checks the names in the table against `root`, whose groups are not expanded.
    pub(in crate::scenario) fn check_names(
        &self,
        root: &Table,
        reader: &ScenarioReader,
    ) -> Result<(), ScenarioError> {
        check_sizes(root, reader)?;
        let kept = root.table(DESIGN_KEY).and_then(|design| design.get("keep"));
        let Some(Value::List(nodes)) = kept.map(|node| &node.value) else { return Ok(()) };
        for (path, node) in self.keep.iter().flatten().zip(nodes) {
            let name = path.split('.').next().unwrap_or_default();
            // `plan --choose` may try a smaller group.
            if full_paths(root, path).is_empty()
                && reader.names.group_of_absent_member(name).is_none()
            {
                return Err(reader.error_at(&node.location, describe_unknown(root, path)));
            }
        }
        Ok(())
    }
}

impl LoadedScenario {
    /// Returns whether `[design]` permits the `--set` option, or any change to a bare path.
    pub(crate) fn permits(&self, option: &str) -> bool {
        let (path, value) = option.split_once('=').unwrap_or((option, ""));
        if path == "policy" && !value.is_empty() {
            let policy = canonical_policy_name(value);
            if !self.scenario.design.policies.iter().flatten().any(|listed| *listed == policy) {
                return false;
            }
        }
        let mut changed = full_paths(&self.root, path);
        if changed.is_empty() {
            // The path is that of a new part.
            changed.push(path.split('.').map(str::to_owned).collect());
        }
        let is_new_part = value.starts_with('{');
        for kept in self.kept_paths() {
            let applies =
                !is_new_part || kept.len() == 1 || kept == ["servers", ANY_NAME, COUNT_KEY];
            if applies && changed.iter().any(|changed| overlap(&kept, changed)) {
                return false;
            }
        }
        true
    }

    /// Returns whether `[design]` permits one more server like `model`.
    pub(crate) fn permits_copy_of(&self, model: &str) -> bool {
        self.kept_paths().iter().all(|kept| *kept != ["servers", model, COUNT_KEY])
    }

    /// A failure domain stands for its parts, too.
    fn kept_paths(&self) -> Vec<Vec<String>> {
        let mut paths = Vec::new();
        for path in self.scenario.design.keep.iter().flatten() {
            paths.extend(full_paths(&self.root, path));
            let domain = self.scenario.failure_domains.iter().find(|domain| domain.name == *path);
            for &part in domain.iter().flat_map(|domain| &domain.parts) {
                paths.extend(full_paths(&self.root, &self.scenario.component(part).path()));
            }
        }
        paths
    }
}

/// Returns whether one of two paths starts with the other.
pub(super) fn overlap(kept: &[String], changed: &[String]) -> bool {
    kept.iter().zip(changed).all(|(kept, changed)| kept == changed || kept == ANY_NAME)
}

/// Returns the paths from the root that `path` stands for, or none if it names nothing. A group
/// stands for each of its members.
pub(super) fn full_paths(root: &Table, path: &str) -> Vec<Vec<String>> {
    // Only the first and the last word can be an older word, and the name of a part wins over them.
    let mut segments: Vec<_> = path.split('.').collect();
    let mut paths = literal_paths(root, path);
    for index in [segments.len() - 1, 0] {
        if paths.is_empty() {
            segments[index] = words::KEYS.today(segments[index]);
            paths = literal_paths(root, &segments.join("."));
        }
    }
    paths
}

fn literal_paths(root: &Table, path: &str) -> Vec<Vec<String>> {
    let segments: Vec<_> = path.split('.').collect();
    let mut paths = Vec::new();
    for (kind, description) in part_sections() {
        let section = kind.key();
        let Some((name, keys)) = segments.trim_prefix(&[section]).split_first() else {
            continue;
        };
        if has_path(description, keys) {
            for member in groups::members(root, kind, name) {
                paths.push([&[section, &member], keys].concat().join("."));
            }
        }
    }
    // The name of a part wins over a key.
    if paths.is_empty() && has_path(&DESCRIPTION, &segments) {
        paths.push(path.to_owned());
    } else if paths.is_empty() {
        let sections = part_sections().filter(|(_, description)| description.key(path).is_some());
        paths.extend(sections.map(|(kind, _)| format!("{}.{ANY_NAME}.{path}", kind.key())));
    }
    paths.iter().map(|path| path.split('.').map(str::to_owned).collect()).collect()
}

fn part_sections() -> impl Iterator<Item = (EntityKind, &'static SectionDescription)> {
    EntityKind::ALL.into_iter().filter_map(|kind| match &DESCRIPTION.key(kind.key())?.content {
        KeyContent::NamedTables(description) => Some((kind, description)),
        _ => None,
    })
}

fn has_path(description: &SectionDescription, keys: &[&str]) -> bool {
    let Some((first, rest)) = keys.split_first() else { return true };
    match description.key(first).map(|key| &key.content) {
        Some(KeyContent::Table(inner)) => has_path(inner, rest),
        content => content.is_some() && rest.is_empty(),
    }
}

pub(super) fn describe_unknown(root: &Table, path: &str) -> String {
    let mut known: Vec<_> = DESCRIPTION.keys.iter().map(|key| key.name.clone()).collect();
    for (kind, description) in part_sections() {
        known.extend(description.keys.iter().map(|key| key.name.clone()));
        for (name, _) in declared_names(root, kind) {
            known.push(name.to_owned());
            known.extend(description.keys.iter().map(|key| format!("{name}.{}", key.name)));
        }
    }
    let examples = || "write a name, a key or both, as in \"fax.lines\"".to_owned();
    format!("`{path}` is neither a part nor a key; {}", hint(path, &known, examples))
}
