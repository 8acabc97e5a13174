//! The repair crews, of which a scenario may have fewer than it has failed parts.

use std::collections::VecDeque;

use crate::base::units::{Span, Time};
use crate::models::network::gauge::TimeWeighted;

/// The repairs in progress, and those that wait for a crew.
#[derive(Debug)]
pub(super) struct RepairCrews {
    /// The number of crews, if it is limited.
    limit: Option<u32>,
    /// The number of parts under repair, which equals the number of busy crews.
    under_repair: TimeWeighted,
    waiting: VecDeque<Repair>,
}

/// The work of one crew on one occurrence of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Repair {
    /// The index of the fault in the scenario.
    pub(super) fault: u32,
    pub(super) duration: Span,
}

impl RepairCrews {
    pub(super) fn new(limit: Option<u32>) -> Self {
        Self { limit, under_repair: TimeWeighted::default(), waiting: VecDeque::new() }
    }

    /// Returns `repair` if a crew starts it now, and otherwise queues it.
    pub(super) fn request(&mut self, now: Time, repair: Repair) -> Option<Repair> {
        let busy_crews = self.under_repair.level();
        if self.limit.is_some_and(|crews| busy_crews >= u64::from(crews)) {
            self.waiting.push_back(repair);
            return None;
        }
        self.under_repair.set(now, busy_crews + 1);
        Some(repair)
    }

    /// Frees a crew, and returns the repair that it starts next.
    pub(super) fn finish(&mut self, now: Time) -> Option<Repair> {
        self.under_repair.set(now, self.under_repair.level() - 1);
        let next = self.waiting.pop_front()?;
        self.request(now, next)
    }

    /// Returns the number of parts under repair, integrated over time.
    pub(super) fn busy_integral(&self, now: Time) -> u128 {
        self.under_repair.integral(now)
    }

    pub(super) fn reset_metrics(&mut self, now: Time) {
        self.under_repair.reset(now);
    }
}
