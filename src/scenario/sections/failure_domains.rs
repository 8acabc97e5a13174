//! Failure domains: named sets of parts that fail together, such as a data centre.
//!
//! A [`Fault`] has one part, so a fault of a domain is stored as consecutive faults, one for each
//! part, with the same name and schedule. [`Scenario::joint_faults`] finds them again.

use std::ops::Range;

use super::faults::{ComponentParser, Fault, Part};
use super::root::Scenario;
use crate::ordering::StableSort as _;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::Named;
use crate::scenario::syntax::parsers::{list, named_tables};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{Extensible as _, section};
use crate::scenario::syntax::tree::{Node, Table, Value};

section! {
    /// The failure domains of a scenario.
    pub(in crate::scenario) struct FailureDomains {
        /// Failure domains, by name: parts that fail together.
        failure_domains: Vec<Named<FailureDomain>> = named_tables::<FailureDomain>(), default "{}";
    }
}

section! {
    /// Parts that fail together, such as a data centre, a rack or a virtualisation host.
    pub(crate) struct FailureDomain => Self, check_domain {
        /// The group of parts that fail together, as in a data centre or rack: anything that a
        /// fault's `part` can name, except `.line` and `.hook`. A fault of the domain fails and
        /// repairs them all at the same instants.
        parts: Vec<Part> = list(ComponentParser).at_least(1), required;
    }
}

impl Scenario {
    /// Returns the failure domains, in file order.
    pub(crate) fn failure_domains(&self) -> &[Named<FailureDomain>] {
        &self.settings.extensions.failure_domains
    }

    /// Returns, for each failure domain, the servers whose disks are lost with it, sorted.
    pub(crate) fn disks_by_domain(&self) -> Vec<Vec<crate::ids::ServerId>> {
        let mut domains = Vec::new();
        for domain in self.failure_domains() {
            let disks =
                domain.parts.iter().filter(|it| matches!(it, Part::Server(_) | Part::Storage(_)));
            let mut servers: Vec<_> = disks.filter_map(|it| it.server()).collect();
            servers.stable_sort();
            servers.dedup();
            domains.push(servers);
        }
        domains
    }

    /// Returns the name of the failure domain with which `part` fails, if all of its faults are
    /// those of that one domain.
    pub(crate) fn failed_domain_of(&self, part: Part) -> Option<&str> {
        let domain_of_fault = |index: usize| {
            let joint = &self.faults[self.joint_faults(index)];
            let mut domains = self.failure_domains().iter().filter(|it| it.parts.len() > 1);
            let domain = domains.find(|it| it.parts.iter().eq(joint.iter().map(|it| &it.part)));
            domain.map(|it| it.name.as_str())
        };
        let faults = self.faults.iter().enumerate().filter(|(_, it)| it.active && it.part == part);
        let mut names = faults.map(|(index, _)| domain_of_fault(index));
        let first = names.next()??;
        names.all(|it| it == Some(first)).then_some(first)
    }

    /// Returns the indices of the faults that make up one fault together with the one at `index`.
    /// Unless parts fail together, as those of a failure domain do, the range holds only `index`.
    pub(crate) fn joint_faults(&self, index: usize) -> Range<usize> {
        let fault = &self.faults[index];
        let is_plain = |it: &Fault| {
            !matches!(it.part, Part::Line(_) | Part::Hook(_)) && !it.hangs && it.slows_to.is_none()
        };
        if !is_plain(fault) {
            return index..index + 1;
        }
        let is_joint = |other: &&Fault| {
            (&other.name, &other.when, other.active) == (&fault.name, &fault.when, fault.active)
                && is_plain(other)
        };
        let before = self.faults[..index].iter().rev().take_while(is_joint).count();
        index - before..index + self.faults[index..].iter().take_while(is_joint).count()
    }
}

/// Returns the index of the failure domain that `node` names, if it names one.
pub(super) fn domain_index(node: &Node, reader: &ScenarioReader) -> Option<usize> {
    let Value::Text(name) = &node.value else { return None };
    let (kind, index) = reader.names.find(name)?;
    (kind == EntityKind::FailureDomain).then_some(index)
}

/// Returns the first part of the domain at `index`, which stands in for all of them until
/// [`expand_faults`] runs.
pub(super) fn first_part(index: usize, reader: &ScenarioReader) -> Result<Part, ScenarioError> {
    Ok(FailureDomains::read_fields(reader.root, reader)?.failure_domains[index].parts[0])
}

/// Rejects the keys of a fault that need a single part, if its `part` is a domain.
pub(super) fn check_fault(table: &Table, reader: &ScenarioReader) -> Result<(), ScenarioError> {
    if table.get("part").and_then(|node| domain_index(node, reader)).is_none() {
        return Ok(());
    }
    let keys = ["before-output", "lines", "hangs", "slows-to"];
    let Some(key) = keys.into_iter().find(|key| table.get(key).is_some()) else { return Ok(()) };
    let message = format!("`{key}` applies to a single part, not to a failure domain; remove it");
    Err(reader.error_at_keys(table, &[key], &message))
}

/// Replaces each fault of a domain with one fault for each of its parts.
pub(in crate::scenario) fn expand_faults(
    scenario: &mut Scenario,
    root: &Table,
    reader: &ScenarioReader,
) {
    let faults = std::mem::take(&mut scenario.faults);
    for (fault, table) in faults.into_iter().zip(root.tables(EntityKind::Fault.key())) {
        match table.get("part").and_then(|node| domain_index(node, reader)) {
            Some(index) => {
                let parts = &scenario.settings.extensions.failure_domains[index].parts;
                scenario.faults.extend(parts.iter().map(|&part| Fault { part, ..fault.clone() }));
            }
            None => scenario.faults.push(fault),
        }
    }
}

fn check_domain(
    domain: FailureDomain,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<FailureDomain, ScenarioError> {
    let Some(Value::List(nodes)) = table.get("parts").map(|node| &node.value) else {
        return Ok(domain);
    };
    for (index, (part, node)) in domain.parts.iter().zip(nodes).enumerate() {
        let message = if matches!(part, Part::Line(_) | Part::Hook(_)) {
            "single lines cannot be in a failure domain; list the server's `.modem`, which has all \
             its lines"
        } else if domain.parts[..index].contains(part) {
            "this part is listed twice; list each part only once"
        } else {
            continue;
        };
        return Err(reader.error_at(&node.location, message));
    }
    Ok(domain)
}
