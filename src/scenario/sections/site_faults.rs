//! All faults of a scenario. Its public list cannot hold those of load balancers and clients, which are
//! therefore kept in its extensions.

use std::ops::Range;

use serde_json::Value as Json;

use super::faults::{Fault, FaultKeys, FaultSchedule};
use super::root::Scenario;
use crate::ids::ServerId;
use crate::ids::parts::Part;
use crate::scenario::content_hash::has_content;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::parsers::{ValueParser, table_array};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::KeyContent;
use crate::scenario::syntax::tree::Node;

/// Like [`Fault`], for any part.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SiteFault {
    pub(crate) name: String,
    pub(crate) part: Part,
    pub(crate) active: bool,
    pub(crate) when: FaultSchedule,
    pub(crate) lines: u32,
    pub(crate) hangs: bool,
    pub(crate) slows_to: Option<f64>,
}

has_content!(struct SiteFault { name, part, active, when, lines, hangs, slows_to });

impl SiteFault {
    /// Returns whether the fault is enabled and scheduled, but strikes only on an event that a run
    /// may lack: a numbered output, or the end of a call.
    pub(crate) const fn needs_trigger(&self) -> bool {
        self.active
            && match self.when {
                FaultSchedule::Outputs { .. } => true,
                FaultSchedule::Random { .. } => false,
                FaultSchedule::At { .. } | FaultSchedule::Between { .. } => {
                    matches!(self.part, Part::Hook(_))
                }
            }
    }

    /// Returns the server that this fault pauses, if it is a hang of a whole server. A paused
    /// server keeps its memory and later resumes.
    pub(crate) const fn paused_server(&self) -> Option<ServerId> {
        match self.part {
            Part::Server(server) if self.hangs => Some(server),
            _ => None,
        }
    }

    /// Returns the part if it is a line or trunk that goes on getting calls.
    pub(crate) fn hung_part(&self) -> Option<Part> {
        (self.hangs && matches!(self.part, Part::Line(_) | Part::Trunk(_))).then_some(self.part)
    }

    const fn can_be_joint(&self) -> bool {
        !matches!(self.part, Part::Line(_) | Part::Hook(_))
            && self.paused_server().is_none()
            && self.slows_to.is_none()
    }

    fn is_joint_with(&self, other: &Self) -> bool {
        (&other.name, &other.when, other.active) == (&self.name, &self.when, self.active)
            && self.can_be_joint()
            && other.can_be_joint()
    }

    /// Returns the indices of the `faults` that make up one fault together with the one at `index`.
    /// Unless parts fail together, as those of a failure domain do, the range holds only `index`.
    pub(crate) fn joint_range(faults: &[Self], index: usize) -> Range<usize> {
        let is_joint = |other: &&Self| faults[index].is_joint_with(other);
        let before = faults[..index].iter().rev().take_while(is_joint).count();
        index - before..index + 1 + faults[index + 1..].iter().take_while(is_joint).count()
    }
}

impl Scenario {
    /// Returns all faults. Those of load balancers and clients follow the others of their domain.
    pub(crate) fn site_faults(&self) -> Vec<SiteFault> {
        let mut faults = Vec::new();
        for Fault { name, part, active, when, lines, hangs, slows_to } in self.faults.clone() {
            faults.push(SiteFault {
                name,
                part: Part::of(part),
                active,
                when,
                lines,
                hangs,
                slows_to,
            });
        }
        for fault in &self.settings.extensions.private_faults {
            let last_joint = faults.iter().rposition(|other| fault.is_joint_with(other));
            faults.insert(last_joint.map_or(faults.len(), |index| index + 1), fault.clone());
        }
        faults
    }

    /// Returns the faults that are enabled.
    pub(crate) fn active_faults(&self) -> impl Iterator<Item = SiteFault> + use<> {
        self.site_faults().into_iter().filter(|fault| fault.active)
    }

    pub(crate) fn has_faults(&self) -> bool {
        self.active_faults().next().is_some()
    }

    /// Returns whether the scenario has any active faults, drains or disturbances.
    pub(crate) fn has_incidents(&self) -> bool {
        self.has_faults()
            || self.drains.iter().any(|drain| drain.active)
            || self.disturbances.iter().any(|disturbance| disturbance.active)
    }

    /// Removes all faults, drains and disturbances.
    pub(crate) fn remove_incidents(&mut self) {
        self.set_faults(Vec::new());
        self.drains.clear();
        self.disturbances.clear();
    }

    /// Replaces all faults.
    pub(crate) fn set_faults(&mut self, faults: Vec<SiteFault>) {
        self.faults.clear();
        self.settings.extensions.private_faults.clear();
        for fault in faults {
            let Some(part) = fault.part.public() else {
                self.settings.extensions.private_faults.push(fault);
                continue;
            };
            let SiteFault { name, active, when, lines, hangs, slows_to, .. } = fault;
            self.faults.push(Fault { name, part, active, when, lines, hangs, slows_to });
        }
    }
}

/// Describes and validates `[[faults]]`, but yields none: they are stored once the domains are known.
pub(super) struct FaultTables;

impl ValueParser for FaultTables {
    type Output = Vec<Fault>;

    fn schema(&self) -> Json {
        table_array::<FaultKeys>().schema()
    }

    fn expected(&self) -> String {
        table_array::<FaultKeys>().expected()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<Vec<Fault>, ScenarioError> {
        table_array::<FaultKeys>().read(node, reader).map(|_| Vec::new())
    }

    fn content(&self) -> KeyContent {
        table_array::<FaultKeys>().content()
    }
}
