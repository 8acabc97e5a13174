//! The configuration of the untimed model and its fault budget.

use super::job_spec::JobSpec;
use crate::node::systems::Policy;

/// The configuration of the untimed model: its servers, jobs and fault budget.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Setting {
    /// The protocol that all servers run. It must be decentralized: a central dispatcher is not
    /// supported.
    pub policy: Policy,
    /// The number of servers. Each has one client with the same index. The shared queue, if any, is
    /// numbered after the servers.
    pub servers: u32,
    /// The number of lines per server.
    pub lines: u32,
    /// The capacity of each disk, in pages.
    pub room: u32,
    /// The number of dial attempts for a job before it is reported as failed.
    pub attempts: u32,
    /// The jobs that will be submitted, numbered from 1.
    pub jobs: Vec<JobSpec>,
    /// The initial fault budget.
    pub budget: Budget,
}

/// The remaining number of faults allowed of each kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Budget {
    /// Lost messages, broken transfers and failed calls.
    pub losses: u32,
    /// Duplicated messages.
    pub doubles: u32,
    /// Server crashes from which the server can restart. Pauses, in which a server freezes for a
    /// while, also count.
    pub stops: u32,
    /// Permanent server failures.
    pub deaths: u32,
    /// Failures of a fax modem or of image processing. LAN congestion and drains also count.
    pub failures: u32,
    /// Disk failures.
    pub disks: u32,
}

impl Setting {
    /// Returns the number of hosts: the servers plus the shared queue, if any.
    pub const fn hosts(&self) -> u32 {
        self.servers + self.policy.have_queue() as u32
    }
}
