//! The storage (64) as its server accounts for it: documents by job, those that are still coming in, and room that is set
//! aside for them. An image that several documents share is stored once.
//!
//! It counts octets and keeps no content. It must never know what a server does when room is low.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};

use smallvec::SmallVec;

use crate::engine::FastMap;
use crate::ids::{JobId, ServerId};
use crate::ordering::CollectByInsertion as _;
use crate::units::Octets;

/// How much room a storage has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Room {
    /// More than the low-water mark is free.
    Plenty,
    /// The low-water mark or less is free.
    Low,
    /// Nothing fits.
    None,
}

/// A document that is coming in: its job, and the server that sends it; `None` if a terminal does.
pub type Incoming = (JobId, Option<ServerId>);

/// The storage (64) of one server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Storage {
    capacity: Octets,
    low_water: Octets,
    documents: Documents,
    /// Documents that are not complete yet. An earlier document of the same job stays until they
    /// are.
    incoming: BTreeMap<Incoming, Octets>,
    /// Room for documents of which nothing, or not all, has come yet.
    set_aside: BTreeMap<(JobId, ServerId), Octets>,
    /// Images that several documents share, by the first job of these.
    images: BTreeMap<JobId, Image>,
    /// Octets in documents, whole or coming in.
    used: Octets,
    /// The sum of what is set aside.
    all_set_aside: Octets,
    failed: bool,
}

/// The size of each document. A run may have very many, a search has few in each of very many storages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Documents(FastMap<JobId, Octets>);

impl Documents {
    fn jobs(&self) -> SmallVec<[JobId; 8]> {
        let mut jobs: SmallVec<_> = self.0.keys().copied().collect();
        jobs.sort_unstable();
        jobs
    }
}

impl Hash for Documents {
    fn hash<H: Hasher>(&self, state: &mut H) {
        for job in self.jobs() {
            (job, self.0[&job]).hash(state);
        }
    }
}

/// A shared image. One of its documents keeps it, and of the others there is a header each.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Image {
    keeper: JobId,
    others: BTreeSet<JobId>,
    is_coded: bool,
}

impl Storage {
    /// An empty storage of `capacity` in which room is low when `low_water` or less is free.
    pub fn new(capacity: Octets, low_water: Octets) -> Self {
        Self {
            capacity,
            low_water,
            documents: Documents::default(),
            incoming: BTreeMap::new(),
            set_aside: BTreeMap::new(),
            images: BTreeMap::new(),
            used: Octets::ZERO,
            all_set_aside: Octets::ZERO,
            failed: false,
        }
    }

    /// Its size.
    pub const fn capacity(&self) -> Octets {
        self.capacity
    }

    /// Whether it works.
    pub const fn works(&self) -> bool {
        !self.failed
    }

    /// Octets that anybody can still store; none when it has failed.
    pub fn free(&self) -> Octets {
        if self.failed { Octets::ZERO } else { self.capacity - self.used - self.all_set_aside }
    }

    /// Octets stored.
    pub const fn used(&self) -> Octets {
        self.used
    }

    /// Whether documents leave the low-water mark or less.
    pub fn is_short(&self) -> bool {
        self.capacity - self.used <= self.low_water
    }

    /// Octets stored for `job`; zero when there is no document of it.
    pub fn held(&self, job: JobId) -> Octets {
        self.documents.0.get(&job).copied().unwrap_or_default()
    }

    /// Whether there is a document of `job`, or a part of one.
    pub fn has(&self, job: JobId) -> bool {
        self.documents.0.contains_key(&job)
    }

    /// Whether there is anything of a document of `job`, or anything comes.
    pub fn is_about(&self, job: JobId) -> bool {
        let comes = || {
            let mut incoming = self.incoming.range((job, None)..=(job, Some(ServerId(u32::MAX))));
            incoming.next().is_some()
        };
        self.has(job) || !self.incoming.is_empty() && comes()
    }

    /// The jobs of which there is a document, or a part of one, lowest first.
    pub fn jobs(&self) -> impl Iterator<Item = JobId> {
        self.documents.jobs().into_iter()
    }

    /// Whether `octets` more can be stored.
    pub fn fits(&self, octets: Octets) -> bool {
        !self.failed && octets <= self.free()
    }

    /// Whether the document of `job` can be [replaced](Self::replace) by one of `octets`.
    pub fn fits_in_place(&self, job: JobId, octets: Octets) -> bool {
        !self.failed && octets <= self.free() + self.held(job)
    }

    /// The room that would be left with a pending page of `octets` stored.
    pub fn room_for(&self, octets: Octets) -> Room {
        let free = self.free();
        if octets > free || free == Octets::ZERO {
            Room::None
        } else if free - octets <= self.low_water {
            Room::Low
        } else {
            Room::Plenty
        }
    }

    /// The document of `job` grows by `octets`, or begins with them; panics when they don't fit.
    pub fn add(&mut self, job: JobId, octets: Octets) {
        assert!(self.fits(octets), "no room for {octets:?} of {job:?}");
        *self.documents.0.entry(job).or_default() += octets;
        self.used += octets;
    }

    /// The document of `job` has `octets` from now on; panics when they don't fit.
    pub fn replace(&mut self, job: JobId, octets: Octets) {
        let held = self.documents.0.entry(job).or_default();
        self.used -= std::mem::replace(held, octets);
        let fits = !self.failed && octets + self.used + self.all_set_aside <= self.capacity;
        assert!(fits, "no room for {octets:?} of {job:?}");
        self.used += octets;
    }

    /// The document of `job` is deleted; returns its octets, zero when there is none.
    pub fn remove(&mut self, job: JobId) -> Octets {
        let octets = self.documents.0.remove(&job).unwrap_or_default();
        self.used -= octets;
        octets
    }

    /// Sets `octets` aside for the document of `job` that `from` may send, in addition to what is
    /// set aside for it already; panics when they don't fit.
    pub fn set_aside(&mut self, job: JobId, from: ServerId, octets: Octets) {
        assert!(self.fits(octets), "no room to set {octets:?} aside for {job:?}");
        *self.set_aside.entry((job, from)).or_default() += octets;
        self.all_set_aside += octets;
    }

    /// Octets set aside for the document of `job` that `from` may send.
    pub fn held_ready(&self, job: JobId, from: ServerId) -> Octets {
        self.set_aside.get(&(job, from)).copied().unwrap_or_default()
    }

    /// What is set aside for the document of `job` that `from` may send is free again; returns its
    /// octets.
    pub fn give_back(&mut self, job: JobId, from: ServerId) -> Octets {
        let octets = self.set_aside.remove(&(job, from)).unwrap_or_default();
        self.all_set_aside -= octets;
        octets
    }

    /// Whether this document is coming in.
    pub(crate) fn is_coming(&self, document: Incoming) -> bool {
        self.incoming.contains_key(&document)
    }

    /// Octets that have come of a document; zero when none comes.
    pub fn come(&self, document: Incoming) -> Octets {
        self.incoming.get(&document).copied().unwrap_or_default()
    }

    /// Whether `octets` more of a document that is coming in can be stored, into what is set aside
    /// for it or beyond that.
    pub fn takes(&self, (job, from): Incoming, octets: Octets) -> bool {
        let ready = from.map_or(Octets::ZERO, |from| self.held_ready(job, from));
        !self.failed && octets <= self.free() + ready
    }

    /// `octets` more of a document have come in; they use up what is set aside for it first. Panics
    /// when they don't fit.
    pub fn comes(&mut self, document: Incoming, octets: Octets) {
        assert!(self.takes(document, octets), "no room for {octets:?} of {document:?}");
        let (job, from) = document;
        if let Some(from) = from {
            let left = self.give_back(job, from).saturating_sub(octets);
            if left > Octets::ZERO {
                self.set_aside.insert((job, from), left);
                self.all_set_aside += left;
            }
        }
        *self.incoming.entry(document).or_default() += octets;
        self.used += octets;
    }

    /// A document is complete, and replaces what was stored for its job. Room that is still set
    /// aside for it becomes free.
    pub fn is_whole(&mut self, document: Incoming) {
        let (job, from) = document;
        let octets = self.broke_off(document);
        if let Some(from) = from {
            self.give_back(job, from);
        }
        self.replace(job, octets);
    }

    /// A document will not come in whole; returns the octets that had come.
    pub fn broke_off(&mut self, document: Incoming) -> Octets {
        let octets = self.incoming.remove(&document).unwrap_or_default();
        self.used -= octets;
        octets
    }

    /// It fails and loses every document and promise; returns the jobs of its documents, lowest
    /// first. What was coming in must have broken off before.
    pub fn fail(&mut self) -> Vec<JobId> {
        assert!(self.incoming.is_empty(), "nothing comes into a storage that fails");
        let empty = Self { failed: true, ..Self::new(self.capacity, self.low_water) };
        std::mem::replace(self, empty).documents.jobs().into_vec()
    }

    /// It works again, empty if it had failed.
    pub const fn repair(&mut self) {
        self.failed = false;
    }

    /// The same storage, where servers have other names.
    #[must_use]
    pub fn renamed(&self, name: &impl Fn(ServerId) -> ServerId) -> Self {
        let incoming = self.incoming.iter().map(|(&(job, from), &it)| ((job, from.map(name)), it));
        let set_aside = self.set_aside.iter().map(|(&(job, from), &it)| ((job, name(from)), it));
        let (incoming, set_aside) =
            (incoming.collect_by_insertion(), set_aside.collect_by_insertion());
        Self { incoming, set_aside, ..self.clone() }
    }

    /// Panics unless the documents account for every octet in use, and these and what is set aside
    /// fit.
    pub fn audit(&self) {
        let documents: Octets = self.documents.0.values().copied().sum();
        let stored: Octets = self.incoming.values().copied().sum::<Octets>() + documents;
        assert_eq!(stored, self.used, "octets in documents and octets in use");
        let set_aside: Octets = self.set_aside.values().copied().sum();
        assert_eq!(set_aside, self.all_set_aside, "octets set aside by document and in all");
        let taken = stored + set_aside;
        assert!(taken <= self.capacity, "more stored or set aside than the storage holds");
    }
}

/// Images that several documents share, as those of a broadcast do. Each has the name of the first job with it.
impl Storage {
    /// The document with which the image of `job` is stored: as a rule itself.
    pub fn keeper(&self, image: JobId, job: JobId) -> JobId {
        self.images.get(&image).map_or(job, |image| image.keeper)
    }

    /// The size of a document with its image; zero when there is none.
    pub fn size(&self, image: JobId, job: JobId) -> Octets {
        if self.documents.0.contains_key(&job) {
            self.held(self.keeper(image, job))
        } else {
            Octets::ZERO
        }
    }

    /// Whether a document that comes as a header, coded or not, finds its image.
    pub fn finds_image(&self, image: JobId, job: JobId, coded: bool) -> bool {
        let fits = |image: &Image| image.keeper != job && (image.is_coded || !coded);
        self.images.get(&image).is_some_and(fits)
    }

    /// Whether the image is here at all, in whatever form.
    pub fn has_image(&self, image: JobId) -> bool {
        self.images.contains_key(&image)
    }

    /// Whether the image is here in its coded form.
    pub fn is_coded(&self, image: JobId) -> bool {
        self.images.get(&image).is_some_and(|image| image.is_coded)
    }

    /// The image has been coded, if it is here.
    pub fn codes(&mut self, image: JobId) {
        if let Some(image) = self.images.get_mut(&image) {
            image.is_coded = true;
        }
    }

    /// The document of `job` is whole. If its image is here already, of this one only the `header` stays; says whether that
    /// has freed room.
    pub fn shares(&mut self, image: JobId, job: JobId, is_coded: bool, header: Octets) -> bool {
        let new = || Image { keeper: job, others: BTreeSet::new(), is_coded };
        let shared = self.images.entry(image).or_insert_with(new);
        let keeper = shared.keeper;
        if keeper == job {
            return false;
        }
        shared.others.insert(job);
        let is_first_coded = is_coded && !shared.is_coded;
        let octets = self.held(job);
        if octets <= header {
            return false;
        }
        self.replace(job, header);
        if is_first_coded {
            // The coded form takes the bitmap's place.
            self.codes(image);
            self.replace(keeper, octets);
        }
        true
    }

    /// The document of `job` is about to be deleted: the image, if it keeps one, goes to another that shares it.
    pub fn leaves(&mut self, image: JobId, job: JobId, header: Octets) {
        let Some(shared) = self.images.get_mut(&image) else { return };
        if shared.keeper != job {
            shared.others.remove(&job);
            return;
        }
        match shared.others.pop_first() {
            Some(heir) => {
                shared.keeper = heir;
                let octets = self.held(job);
                self.replace(job, header);
                self.replace(heir, octets);
            }
            None => {
                self.images.remove(&image);
            }
        }
    }
}

#[cfg(test)]
mod tests;
