//! The configuration of a world and its fault budget.

use super::offered::Offered;
use crate::systems::Rules;

/// What a world is made of.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Setting {
    /// The rules of all servers. Each server must decide for itself: no dispatcher decides for all.
    pub rules: Rules,
    /// How many servers there are; each has one terminal with the same number. The shared queue, where
    /// there is one, is numbered after them.
    pub servers: u32,
    /// Lines of each server.
    pub lines: u32,
    /// Pages that each storage holds.
    pub room: u32,
    /// Dials for one job before its client is told that it could not be sent.
    pub attempts: u32,
    /// The jobs that there will be, numbered from 1.
    pub jobs: Vec<Offered>,
    /// What may go wrong.
    pub budget: Budget,
}

/// How often each kind of thing may still go wrong.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Budget {
    /// Messages and documents that get lost, calls that break.
    pub losses: u32,
    /// Messages that come twice.
    pub doubles: u32,
    /// Servers that stop and come back.
    pub stops: u32,
    /// Servers that stop for good.
    pub deaths: u32,
    /// Parts that fail: units and image processing.
    pub failures: u32,
    /// Storages that fail.
    pub storages: u32,
}

impl Setting {
    /// How many servers there are, with the queue where there is one.
    pub const fn sites(&self) -> u32 {
        self.servers + self.rules.have_queue() as u32
    }
}
