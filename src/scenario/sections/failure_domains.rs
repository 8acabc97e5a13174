//! Failure domains: named sets of parts that fail together, such as a data centre.
//!
//! A [`Fault`] has one part, so a fault of a domain is stored as consecutive faults, one for each
//! part, with the same name and schedule. [`Fault::joint_range`] finds them again.

use super::faults::{ComponentParser, Fault};
use super::root::Scenario;
use crate::base::ids::Part;
use crate::base::ordering::StableSort as _;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::{list, named_tables};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::{Node, Table, Value};

section! {
    /// Parts that fail together, such as a data centre, a rack or a virtualisation host.
    pub(crate) struct FailureDomain => Self, check_domain {
        /// The group of parts that fail together, as in an office, data centre or SBC: anything that a
        /// fault's `part` can name, except `.line` and `.hook`. A fault of the domain fails and
        /// repairs them all at the same instants. Its clients submit and read nothing meanwhile.
        /// An empty list turns the domain off.
        parts: Vec<Part> = list(ComponentParser), required;
    }
}

impl Scenario {
    /// Returns, for each failure domain, the servers whose disks are lost with it, sorted.
    pub(crate) fn disks_by_domain(&self) -> Vec<Vec<crate::base::ids::ServerId>> {
        let mut domains = Vec::new();
        for domain in &self.failure_domains {
            let disks =
                domain.parts.iter().filter(|it| matches!(it, Part::Server(_) | Part::Disk(_)));
            let mut servers: Vec<_> = disks.filter_map(|it| it.server()).collect();
            servers.stable_sort();
            servers.dedup();
            domains.push(servers);
        }
        domains
    }

    /// Returns the name of the failure domain whose parts the fault at `index` fails, if it has several.
    pub(crate) fn domain_of_fault(&self, index: usize) -> Option<&str> {
        let joint = &self.faults[Fault::joint_range(&self.faults, index)];
        let mut domains = self.failure_domains.iter().filter(|it| it.parts.len() > 1);
        let domain = domains.find(|it| it.parts.iter().eq(joint.iter().map(|it| &it.part)));
        domain.map(|it| it.name.as_str())
    }

    /// Returns the name of the failure domain with which `part` fails, if all of its faults are
    /// those of that one domain.
    pub(crate) fn failed_domain_of(&self, part: Part) -> Option<&str> {
        let faults = self.faults.iter().enumerate().filter(|(_, it)| it.active && it.part == part);
        let mut names = faults.map(|(index, _)| self.domain_of_fault(index));
        let first = names.next()??;
        names.all(|it| it == Some(first)).then_some(first)
    }
}

/// Returns the index of the failure domain that `node` names, if it names one.
pub(super) fn domain_index(node: &Node, reader: &ScenarioReader) -> Option<usize> {
    let Value::Text(name) = &node.value else { return None };
    let (kind, index) = reader.names.find(name)?;
    (kind == EntityKind::FailureDomain).then_some(index)
}

/// Returns the first part of the domain at `index`, which stands in for all of them until
/// [`expand_faults`] runs. Any part will do for an empty domain.
pub(super) fn first_part(index: usize, reader: &ScenarioReader) -> Result<Part, ScenarioError> {
    let parser = named_tables::<FailureDomain>();
    let domains = reader.required(reader.root, "failure_domains", &parser)?;
    Ok(domains[index].parts.first().copied().unwrap_or(Part::Server(crate::base::ids::ServerId(0))))
}

/// Rejects the keys of a fault that need a single part, if its `part` is a domain.
pub(super) fn check_fault(table: &Table, reader: &ScenarioReader) -> Result<(), ScenarioError> {
    if table.get("part").and_then(|node| domain_index(node, reader)).is_none() {
        return Ok(());
    }
    let keys = ["before-output", "lines", "hangs", "slows-to"];
    let Some(key) = keys.into_iter().find(|key| table.get(key).is_some()) else { return Ok(()) };
    let advice = if key == "hangs" {
        " (its trunks fail silently if they have a `health-check-delay`)"
    } else {
        ""
    };
    let message =
        format!("`{key}` applies to a single part, not to a failure domain{advice}; remove it");
    Err(reader.error_at_keys(table, &[key], &message))
}

/// Stores `faults`, one for each table, in `scenario`. That of a domain becomes one for each of its parts.
pub(in crate::scenario) fn expand_faults(
    scenario: &mut Scenario,
    faults: Vec<Fault>,
    reader: &ScenarioReader,
) {
    let mut expanded = Vec::new();
    for (fault, table) in faults.into_iter().zip(reader.root.tables(EntityKind::Fault.key())) {
        let Some(index) = table.get("part").and_then(|node| domain_index(node, reader)) else {
            expanded.push(fault);
            continue;
        };
        for &part in &scenario.failure_domains[index].parts {
            expanded.push(Fault { part, hangs: scenario.fails_silently(part), ..fault.clone() });
        }
    }
    scenario.set_faults(expanded);
}

fn check_domain(
    mut domain: FailureDomain,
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
    // This is the order of `Scenario::set_faults`.
    domain.parts.stable_sort_by_key(|part| part.is_entry_point());
    Ok(domain)
}
