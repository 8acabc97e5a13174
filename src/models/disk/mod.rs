//! Space accounting for a server's disk (reference numeral 64 in the patent): stored documents by
//! job, documents still being received, and space reserved for them. A page image that several
//! documents share, as in a broadcast, is stored once. The other documents then consist only of a
//! header (the job's metadata).
//!
//! Only sizes are tracked, never content.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};

use smallvec::SmallVec;

use crate::base::engine::FastMap;
use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::CollectByInsertion as _;
use crate::base::units::Bytes;

/// How much free space a disk has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SpaceLevel {
    /// More than the low-water mark is free.
    Plenty,
    /// The low-water mark or less is free.
    Low,
    /// The disk is full or has failed, or the data in question does not fit.
    None,
}

/// Identifies a document being received: its job, and the sending server (`None` if a client sends it).
pub(crate) type IncomingKey = (JobId, Option<ServerId>);

/// The space accounting of one server's disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Disk {
    capacity: Bytes,
    low_water: Bytes,
    documents: DocumentSizes,
    /// The bytes received so far of each incomplete document. An earlier document of the same job
    /// is kept until the new one is complete.
    incoming: BTreeMap<IncomingKey, Bytes>,
    /// Space reserved for data that has not arrived yet, by job and sending server.
    reservations: BTreeMap<(JobId, ServerId), Bytes>,
    /// Shared images, each identified by the first job that has the image.
    images: BTreeMap<JobId, SharedImage>,
    /// Bytes used by documents, complete or incoming.
    used: Bytes,
    /// The sum of `reservations`.
    total_reserved: Bytes,
    failed: bool,
}

/// The size of each document. This must suit both a simulation, where one disk can hold very many
/// documents, and model checking, where very many disks hold a few each. It is therefore a hash
/// map, whose keys are sorted only when their order matters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct DocumentSizes(FastMap<JobId, Bytes>);

impl DocumentSizes {
    fn sorted_jobs(&self) -> SmallVec<JobId, 8> {
        let mut jobs: SmallVec<_, _> = self.0.keys().copied().collect();
        jobs.sort_unstable();
        jobs
    }
}

impl Hash for DocumentSizes {
    fn hash<H: Hasher>(&self, state: &mut H) {
        for job in self.sorted_jobs() {
            (job, self.0[&job]).hash(state);
        }
    }
}

/// An image shared by several documents. It is stored with the document of `holder`; each of
/// `sharers` stores only a header.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct SharedImage {
    holder: JobId,
    sharers: BTreeSet<JobId>,
    is_encoded: bool,
}

impl Disk {
    /// Creates an empty disk of size `capacity`. Space counts as low when `low_water` or less is
    /// free.
    pub(crate) fn new(capacity: Bytes, low_water: Bytes) -> Self {
        Self {
            capacity,
            low_water,
            documents: DocumentSizes::default(),
            incoming: BTreeMap::new(),
            reservations: BTreeMap::new(),
            images: BTreeMap::new(),
            used: Bytes::ZERO,
            total_reserved: Bytes::ZERO,
            failed: false,
        }
    }

    /// Returns the size of the disk.
    pub(crate) const fn capacity(&self) -> Bytes {
        self.capacity
    }

    /// Returns whether the disk is working.
    pub(crate) const fn is_up(&self) -> bool {
        !self.failed
    }

    /// Returns the space that is neither used nor reserved, or zero if the disk has failed.
    pub(crate) fn free(&self) -> Bytes {
        if self.failed { Bytes::ZERO } else { self.capacity - self.used - self.total_reserved }
    }

    /// Returns the bytes stored.
    pub(crate) const fn used(&self) -> Bytes {
        self.used
    }

    /// Returns whether the unused space, ignoring reservations, is at or below the low-water mark.
    pub(crate) fn is_low_on_space(&self) -> bool {
        self.capacity - self.used <= self.low_water
    }

    /// Returns the bytes stored for `job`, or zero if it has no document here. A shared image
    /// counts only for the job that stores it; see also [`Self::size`].
    pub(crate) fn stored_size(&self, job: JobId) -> Bytes {
        self.documents.0.get(&job).copied().unwrap_or_default()
    }

    /// Returns whether a document of `job`, or part of one, is stored.
    pub(crate) fn has(&self, job: JobId) -> bool {
        self.documents.0.contains_key(&job)
    }

    /// Returns whether a document of `job` is stored, even in part, or is being received.
    #[expect(clippy::inline_always, reason = "on the path of every fax; see benches/README.md")]
    #[inline(always)]
    pub(crate) fn has_or_is_receiving(&self, job: JobId) -> bool {
        let is_receiving = || {
            let mut incoming = self.incoming.range((job, None)..=(job, Some(ServerId(u32::MAX))));
            incoming.next().is_some()
        };
        self.has(job) || !self.incoming.is_empty() && is_receiving()
    }

    /// Returns the jobs for which a document, or part of one, is stored, in ascending order.
    pub(crate) fn jobs(&self) -> impl Iterator<Item = JobId> {
        self.documents.sorted_jobs().into_iter()
    }

    /// Returns whether `bytes` more bytes can be stored.
    pub(crate) fn fits(&self, bytes: Bytes) -> bool {
        !self.failed && bytes <= self.free()
    }

    /// Returns whether the document of `job` can be [replaced](Self::replace) by one of size
    /// `bytes`.
    pub(crate) fn fits_in_place(&self, job: JobId, bytes: Bytes) -> bool {
        !self.failed && bytes <= self.free() + self.stored_size(job)
    }

    /// Returns the space level that would result from storing `bytes` more bytes.
    pub(crate) fn space_level_after(&self, bytes: Bytes) -> SpaceLevel {
        let free = self.free();
        if bytes > free || free == Bytes::ZERO {
            SpaceLevel::None
        } else if free - bytes <= self.low_water {
            SpaceLevel::Low
        } else {
            SpaceLevel::Plenty
        }
    }

    /// Grows the document of `job` by `bytes`, creating it if necessary. Panics if the bytes do
    /// not fit.
    #[inline]
    pub(crate) fn add(&mut self, job: JobId, bytes: Bytes) {
        assert!(self.fits(bytes), "no room for {bytes:?} of {job:?}");
        *self.documents.0.entry(job).or_default() += bytes;
        self.used += bytes;
    }

    /// Sets the size of the document of `job` to `bytes`. Panics if it does not fit.
    pub(crate) fn replace(&mut self, job: JobId, bytes: Bytes) {
        let size = self.documents.0.entry(job).or_default();
        self.used -= std::mem::replace(size, bytes);
        let fits = !self.failed && bytes + self.used + self.total_reserved <= self.capacity;
        assert!(fits, "no room for {bytes:?} of {job:?}");
        self.used += bytes;
    }

    /// Deletes the document of `job` and returns its size, or zero if there is none.
    #[inline]
    pub(crate) fn remove(&mut self, job: JobId) -> Bytes {
        let bytes = self.documents.0.remove(&job).unwrap_or_default();
        self.used -= bytes;
        bytes
    }

    /// Reserves `bytes` for the document of `job` that `from` may send, in addition to any
    /// existing reservation. Panics if the space is not available.
    pub(crate) fn reserve(&mut self, job: JobId, from: ServerId, bytes: Bytes) {
        assert!(self.fits(bytes), "no space to reserve {bytes:?} for {job:?}");
        *self.reservations.entry((job, from)).or_default() += bytes;
        self.total_reserved += bytes;
    }

    /// Returns the space reserved for the document of `job` that `from` may send.
    pub(crate) fn reserved_for(&self, job: JobId, from: ServerId) -> Bytes {
        self.reservations.get(&(job, from)).copied().unwrap_or_default()
    }

    /// Releases the reservation for the document of `job` that `from` may send, and returns its
    /// size.
    pub(crate) fn release_reservation(&mut self, job: JobId, from: ServerId) -> Bytes {
        let bytes = self.reservations.remove(&(job, from)).unwrap_or_default();
        self.total_reserved -= bytes;
        bytes
    }

    pub(crate) fn is_receiving(&self, document: IncomingKey) -> bool {
        self.incoming.contains_key(&document)
    }

    /// Returns the bytes of `document` received so far, or zero if it is not being received.
    pub(crate) fn received_size(&self, document: IncomingKey) -> Bytes {
        self.incoming.get(&document).copied().unwrap_or_default()
    }

    /// Returns whether `bytes` more bytes of an incoming document fit into its reservation plus
    /// the free space.
    pub(crate) fn fits_incoming(&self, (job, from): IncomingKey, bytes: Bytes) -> bool {
        let reserved = from.map_or(Bytes::ZERO, |from| self.reserved_for(job, from));
        !self.failed && bytes <= self.free() + reserved
    }

    /// Stores `bytes` more bytes of an incoming document, using up its reservation first. Panics
    /// if they do not fit.
    pub(crate) fn append_incoming(&mut self, document: IncomingKey, bytes: Bytes) {
        assert!(self.fits_incoming(document, bytes), "no room for {bytes:?} of {document:?}");
        let (job, from) = document;
        if let Some(from) = from {
            let remaining = self.release_reservation(job, from).saturating_sub(bytes);
            if remaining > Bytes::ZERO {
                self.reservations.insert((job, from), remaining);
                self.total_reserved += remaining;
            }
        }
        *self.incoming.entry(document).or_default() += bytes;
        self.used += bytes;
    }

    /// Completes an incoming document, which replaces anything stored for its job. Releases the
    /// rest of its reservation.
    pub(crate) fn complete_incoming(&mut self, document: IncomingKey) {
        let (job, from) = document;
        let bytes = self.abort_incoming(document);
        if let Some(from) = from {
            self.release_reservation(job, from);
        }
        self.replace(job, bytes);
    }

    /// Discards a partly received document and returns the number of bytes that had arrived. The
    /// rest of its reservation is kept.
    pub(crate) fn abort_incoming(&mut self, document: IncomingKey) -> Bytes {
        let bytes = self.incoming.remove(&document).unwrap_or_default();
        self.used -= bytes;
        bytes
    }

    /// Marks the disk as failed, losing all documents and reservations. Returns the jobs of the
    /// lost documents in ascending order. All incoming documents must have been aborted first.
    pub(crate) fn fail(&mut self) -> Vec<JobId> {
        assert!(
            self.incoming.is_empty(),
            "incoming documents must be aborted before the disk fails"
        );
        let empty = Self { failed: true, ..Self::new(self.capacity, self.low_water) };
        std::mem::replace(self, empty).documents.sorted_jobs().into_vec()
    }

    /// Marks the disk as working. A disk that had failed is empty.
    pub(crate) const fn repair(&mut self) {
        self.failed = false;
    }

    /// Returns a copy in which every server ID is mapped through `rename`.
    #[must_use]
    pub(crate) fn renamed(&self, rename: &impl Fn(ServerId) -> ServerId) -> Self {
        let incoming =
            self.incoming.iter().map(|(&(job, from), &size)| ((job, from.map(rename)), size));
        let reservations =
            self.reservations.iter().map(|(&(job, from), &size)| ((job, rename(from)), size));
        let incoming = incoming.collect_by_insertion();
        let reservations = reservations.collect_by_insertion();
        Self { incoming, reservations, ..self.clone() }
    }

    /// Checks the accounting. Panics unless the documents and reservations add up to their totals
    /// and fit on the disk.
    pub(crate) fn audit(&self) {
        let documents: Bytes = self.documents.0.values().copied().sum();
        let stored: Bytes = self.incoming.values().copied().sum::<Bytes>() + documents;
        assert_eq!(stored, self.used, "document sizes must add up to the used space");
        let reserved: Bytes = self.reservations.values().copied().sum();
        assert_eq!(reserved, self.total_reserved, "reservations must add up to their total");
        let committed = stored + reserved;
        assert!(committed <= self.capacity, "used and reserved space exceed the capacity");
    }
}

/// Images shared by several documents, such as those of a broadcast. An image is identified by the
/// first job that has it.
impl Disk {
    /// Returns the job whose document stores `image`, or `job` itself if there is no such shared
    /// image here.
    pub(crate) fn image_holder(&self, image: JobId, job: JobId) -> JobId {
        self.images.get(&image).map_or(job, |shared| shared.holder)
    }

    /// Returns the full size of the document of `job`, or zero if there is no such document. Unlike
    /// [`Self::stored_size`], this counts the shared `image` even if another job's document stores
    /// it.
    #[inline]
    pub(crate) fn size(&self, image: JobId, job: JobId) -> Bytes {
        if self.documents.0.contains_key(&job) {
            self.stored_size(self.image_holder(image, job))
        } else {
            Bytes::ZERO
        }
    }

    /// Returns whether another job's document stores `image`, so that only the header (the
    /// metadata) of `job` needs to be transferred. If `needs_encoded` is true, the stored image
    /// must be encoded; otherwise either form will do.
    pub(crate) fn can_reuse_image(&self, image: JobId, job: JobId, needs_encoded: bool) -> bool {
        let is_usable =
            |shared: &SharedImage| shared.holder != job && (shared.is_encoded || !needs_encoded);
        self.images.get(&image).is_some_and(is_usable)
    }

    /// Returns whether `image` is stored, as a bitmap or encoded.
    pub(crate) fn has_image(&self, image: JobId) -> bool {
        self.images.contains_key(&image)
    }

    /// Returns whether `image` is stored in encoded form.
    pub(crate) fn is_encoded(&self, image: JobId) -> bool {
        self.images.get(&image).is_some_and(|shared| shared.is_encoded)
    }

    /// Marks `image` as encoded, if it is stored.
    pub(crate) fn mark_encoded(&mut self, image: JobId) {
        if let Some(shared) = self.images.get_mut(&image) {
            shared.is_encoded = true;
        }
    }

    /// Registers the complete document of `job` as a user of `image`. `is_encoded` says whether
    /// this document's copy of the image is encoded. If another job already stores the image,
    /// shrinks this document to `header_size`, the size of its metadata alone. Returns whether the
    /// document was shrunk.
    pub(crate) fn share_image(
        &mut self,
        image: JobId,
        job: JobId,
        is_encoded: bool,
        header_size: Bytes,
    ) -> bool {
        let new_image = || SharedImage { holder: job, sharers: BTreeSet::new(), is_encoded };
        let shared = self.images.entry(image).or_insert_with(new_image);
        let holder = shared.holder;
        if holder == job {
            return false;
        }
        shared.sharers.insert(job);
        let is_first_encoded_copy = is_encoded && !shared.is_encoded;
        let bytes = self.stored_size(job);
        if bytes <= header_size {
            return false;
        }
        self.replace(job, header_size);
        if is_first_encoded_copy {
            // The encoded form replaces the bitmap.
            self.mark_encoded(image);
            self.replace(holder, bytes);
        }
        true
    }

    /// Unregisters the document of `job` as a user of `image`, before the document is deleted. If
    /// that document stores the image and another document shares it, the image moves to the other
    /// document, and the document of `job` shrinks to `header_size`.
    pub(crate) fn unshare_image(&mut self, image: JobId, job: JobId, header_size: Bytes) {
        let Some(shared) = self.images.get_mut(&image) else { return };
        if shared.holder != job {
            shared.sharers.remove(&job);
            return;
        }
        match shared.sharers.pop_first() {
            Some(new_holder) => {
                shared.holder = new_holder;
                let bytes = self.stored_size(job);
                self.replace(job, header_size);
                self.replace(new_holder, bytes);
            }
            None => {
                self.images.remove(&image);
            }
        }
    }
}

#[cfg(test)]
mod tests;
