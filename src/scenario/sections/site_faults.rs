//! Questions about the faults of a scenario, and changes to them.

use std::ops::Range;

use super::faults::{Fault, FaultSchedule};
use super::root::Scenario;
use crate::base::ids::{Part, ServerId};
use crate::base::units::Span;
use crate::record::findings::PartState;
use crate::record::outage_account::FailedParts;
use crate::scenario::calendar::DAY;
use crate::scenario::run_length::MAX_REPAIR_DAYS;

impl Fault {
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
    /// Returns the faults that are enabled.
    pub(crate) fn active_faults(&self) -> impl Iterator<Item = &Fault> {
        self.faults.iter().filter(|fault| fault.active)
    }

    pub(crate) fn has_faults(&self) -> bool {
        self.active_faults().next().is_some()
    }

    /// Returns whether any fault, active or not, leaves its part down for good.
    pub(crate) fn has_permanent_fault(&self) -> bool {
        self.faults.iter().any(|fault| match fault.when {
            FaultSchedule::At { repair_after, .. }
            | FaultSchedule::Between { repair_after, .. }
            | FaultSchedule::Outputs { repair_after, .. } => {
                repair_after.is_none_or(|time| time > DAY * MAX_REPAIR_DAYS)
            }
            FaultSchedule::Random { .. } => false,
        })
    }

    /// Returns what fails and for how long, if one fault happens once and nothing else does.
    pub(crate) fn sole_outage(&self) -> Option<(FailedParts, Span)> {
        let index = self.faults.iter().position(|fault| fault.active)?;
        let joint = &self.faults[Fault::joint_range(&self.faults, index)];
        let has_others = self.active_faults().count() > joint.len()
            || self.drains.iter().any(|drain| drain.active);
        let fault = &joint[0];
        let duration = match &fault.when {
            _ if has_others => return None,
            FaultSchedule::At { instants, repair_after } if instants.len() == 1 => (*repair_after)?,
            FaultSchedule::Between { repair_after, .. } => (*repair_after)?,
            _ => return None,
        };
        let state = match (fault.slows_to, fault.paused_server()) {
            (Some(_), _) => PartState::Slow,
            (None, Some(_)) => PartState::Paused,
            (None, None) => PartState::Down,
        };
        let parts: Vec<_> = joint.iter().map(|fault| fault.part).collect();
        Some((self.failed_parts(&parts, self.domain_of_fault(index), state), duration))
    }

    /// Returns whether the scenario has any active faults, drains or disturbances.
    pub(crate) fn has_incidents(&self) -> bool {
        self.has_faults()
            || self.drains.iter().any(|drain| drain.active)
            || self.disturbances.iter().any(|disturbance| disturbance.active)
    }

    /// Removes all faults, drains and disturbances.
    pub(crate) fn remove_incidents(&mut self) {
        self.faults.clear();
        self.drains.clear();
        self.disturbances.clear();
    }

    /// Replaces all faults. Those of load balancers and clients follow the others of their domain, or
    /// else come last. This decides the order of simultaneous failures.
    pub(crate) fn set_faults(&mut self, faults: Vec<Fault>) {
        let (of_entry_points, mut ordered): (Vec<_>, Vec<_>) =
            faults.into_iter().partition(|fault| fault.part.is_entry_point());
        for fault in of_entry_points {
            let last_joint = ordered.iter().rposition(|other| fault.is_joint_with(other));
            ordered.insert(last_joint.map_or(ordered.len(), |index| index + 1), fault);
        }
        self.faults = ordered;
    }
}
