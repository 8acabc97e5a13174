//! The disk space of the faxes that a server has forwarded, and keeps until their results arrive.
//!
//! Behind a long queue at the peer, these copies could fill the disk. The server's clients could then
//! submit nothing, and its own lines would idle, so that the overload would never end.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::sharing::Fax;
use crate::base::ids::JobId;
use crate::base::units::Bytes;
use crate::protocol::job_table::JobTable;
use crate::protocol::message::FreeCapacity;
use crate::protocol::spooler::FaxLocation;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct ForwardedCopies {
    sizes: BTreeMap<JobId, Bytes>,
    total_size: Bytes,
}

impl ForwardedCopies {
    pub(super) fn is_empty(&self) -> bool {
        self.sizes.is_empty()
    }

    pub(super) fn add(&mut self, id: JobId, size: Bytes) {
        self.remove(id);
        self.sizes.insert(id, size);
        self.total_size += size;
    }

    fn remove(&mut self, id: JobId) {
        self.total_size -= self.sizes.remove(&id).unwrap_or_default();
    }

    /// Forgets the copy of `id` if that fax has ended, has come back or has lost its document.
    pub(super) fn review(&mut self, id: JobId, faxes: &JobTable<Fax>) {
        if !faxes.get(id).is_some_and(|fax| fax.stored && fax.location != FaxLocation::Local) {
            self.remove(id);
        }
    }

    pub(super) fn review_all(&mut self, faxes: &JobTable<Fax>) {
        for id in self.sizes.keys().copied().collect::<Vec<_>>() {
            self.review(id, faxes);
        }
    }

    /// Returns whether the copies take half of a disk that has the capacity `free`. The faxes of a
    /// broadcast share one image, so the space in use can be less than the total of their sizes.
    pub(super) fn take_half_of(&self, free: &FreeCapacity) -> bool {
        let used = free.memory_in_all.saturating_sub(free.memory);
        self.total_size.min(used).get() >= free.memory_in_all.get().div_ceil(2)
    }
}
