//! Counts the faxes that peers take over. Each fax counts once, for the last server that took it.

use std::collections::BTreeMap;

use crate::base::ids::{JobId, ServerId};
use crate::record::events::Direction;
use crate::record::takeovers::{TakenFaxes, TakeoverKind};

#[derive(Clone, Debug, Default)]
pub(super) struct TakeoverTally {
    /// The faxes that are not settled yet, and so may move again.
    open: BTreeMap<JobId, TakeoverKind>,
    /// By direction.
    counts: BTreeMap<TakeoverKind, [u64; 3]>,
}

impl TakeoverTally {
    pub(super) fn add(&mut self, job: JobId, kind: TakeoverKind) {
        let known = self.open.entry(job).or_insert(kind);
        if known.to != kind.to {
            *known = kind;
        }
    }

    pub(super) fn withdraw(&mut self, job: JobId, server: ServerId) {
        if self.open.get(&job).is_some_and(|kind| kind.to == server) {
            self.open.remove(&job);
        }
    }

    #[inline]
    pub(super) fn settle(&mut self, job: JobId, direction: Direction) {
        if !self.open.is_empty()
            && let Some(kind) = self.open.remove(&job)
        {
            self.counts.entry(kind).or_default()[direction as usize] += 1;
        }
    }

    pub(super) fn results(&self) -> Vec<TakenFaxes> {
        let mut results = Vec::new();
        for (&kind, counts) in &self.counts {
            results.extend(Direction::ALL.map(|direction| TakenFaxes {
                kind,
                direction,
                count: counts[direction as usize],
            }));
        }
        results.retain(|faxes| faxes.count > 0);
        results
    }
}
