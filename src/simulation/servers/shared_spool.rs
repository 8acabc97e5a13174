//! Clusters whose standby mounts the spool of the primary, as Pacemaker does with DRBD or a SAN.
//!
//! Such a cluster restarts one fax service on another machine, with the same journal, disk and settings. The primary's
//! node therefore stands for that service. It has the failures of whichever machine holds its role, and restarts when
//! another machine takes over. The standby's own node never gets work.

use super::Servers;
use crate::base::ids::Part;
use crate::scenario::Scenario;
use crate::simulation::Core;

/// The machines of all such clusters.
#[derive(Debug, Default)]
pub(super) struct Machines {
    /// Their failed parts, each once for every failure.
    down: Vec<Part>,
    /// The parts of the services that have failed with them.
    failed_services: Vec<Part>,
}

impl Machines {
    /// Returns the parts that are `down`, with those of the machines in place of those of the services.
    pub(super) fn with_failed_parts(&self, down: &[Part], scenario: &Scenario) -> Vec<Part> {
        let others = down.iter().filter(|&&part| !scenario.is_part_of_machine(part));
        others.chain(&self.down).copied().collect()
    }
}

impl Servers<'_> {
    /// Returns the part of the simulated servers that fails if `part` does.
    pub(crate) fn affected_part(&self, part: Part) -> Part {
        let roles = &self.standbys.roles;
        match part {
            _ if !roles.scenario.is_part_of_machine(part) => part,
            Part::Server(machine) => Part::Server(roles.place_of(machine)),
            Part::Modem(machine) => Part::Modem(roles.place_of(machine)),
            _ => part,
        }
    }
}

impl Core<'_, '_> {
    /// Fails `part`, for which [`Scenario::is_part_of_machine`] holds.
    pub(crate) fn fail_machine_part(&mut self, part: Part) {
        self.servers.standbys.machines.down.push(part);
        self.follow_machines();
        self.request_review();
    }

    /// Undoes one call of [`Self::fail_machine_part`].
    pub(crate) fn repair_machine_part(&mut self, part: Part) {
        let down = &mut self.servers.standbys.machines.down;
        let index = down.iter().position(|&failed| failed == part).expect("the part has failed");
        down.remove(index);
        self.follow_machines();
        self.request_review();
    }

    /// Gives each service the failures of the machine that holds its role.
    pub(super) fn follow_machines(&mut self) {
        let scenario = self.context.scenario;
        let mut failed = Vec::new();
        for &part in &self.servers.standbys.machines.down {
            let affected = self.servers.affected_part(part);
            let is_of_role = affected.server().and_then(|host| scenario.standby(host)).is_none();
            if is_of_role && !failed.contains(&affected) {
                failed.push(affected);
            }
        }
        let machines = &mut self.servers.standbys.machines;
        let earlier = std::mem::replace(&mut machines.failed_services, failed.clone());
        for &part in failed.iter().filter(|part| !earlier.contains(part)) {
            self.fail_part(part);
        }
        for &part in earlier.iter().filter(|part| !failed.contains(part)) {
            self.repair_part(part);
        }
    }
}
