//! Images that are being coded. One that several documents share is coded once, for all that ask meanwhile.

use std::collections::BTreeMap;

use smallvec::SmallVec;

use super::{Books, Deed, Document, Surroundings, Turn};
use crate::ids::JobId;
use crate::protocol::Input;
use crate::units::Octets;

/// Jobs by the image that they wait for, while image processing (62) works on it for another job. A stop ends it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Coding<J = JobId>(BTreeMap<JobId, SmallVec<[J; 4]>>);

impl<J> Default for Coding<J> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<J> Coding<J> {
    /// A job needs this image coded. Says whether image processing has to begin with it; otherwise the job waits for the one
    /// for which it has begun.
    pub fn needs(&mut self, image: JobId, job: J) -> bool {
        match self.0.get_mut(&image) {
            Some(waiting) => waiting.push(job),
            None => return self.0.insert(image, SmallVec::new()).is_none(),
        }
        false
    }

    /// Image processing has done with this image, or failed. Returns who has waited for it.
    pub fn ends(&mut self, image: JobId) -> SmallVec<[J; 4]> {
        self.0.remove(&image).unwrap_or_default()
    }
}

impl Coding {
    /// Whether a job waits for an image that is being coded for another.
    pub fn has(&self, job: JobId) -> bool {
        self.0.values().any(|waiting| waiting.contains(&job))
    }
}

impl<K, H> Books<K, H> {
    /// Whether a job waits for an image that is being coded for another.
    pub(crate) fn waits_for_image(&self, job: JobId) -> bool {
        self.coding.0.values().flatten().any(|(waiting, _)| *waiting == job)
    }
}

impl<W: Surroundings> Turn<'_, W> {
    /// The own storage knows whether the image `is_coded` already, unless that is given.
    pub(super) fn code(&mut self, job: JobId, is_coded: Option<bool>) {
        let Document { image, is_shared, is_outgoing, .. } = self.world.document(job);
        // Each terminal gets its image decoded for itself.
        let shares = is_shared && is_outgoing;
        if !self.world.imaging_works() {
            self.tell(Input::CodingFailed(job));
        } else if shares && is_coded.unwrap_or_else(|| self.books.storage.is_coded(image)) {
            self.tell(Input::Coded(job));
        } else if !shares || self.books.coding.needs(image, (job, self.world.hold(job))) {
            self.does(Deed::Code(job));
        }
    }

    pub(super) fn recoded(&mut self, job: JobId, octets: Octets) {
        let (image, storage) = (self.world.document(job).image, &mut self.books.storage);
        let keeper = storage.keeper(image, job);
        storage.codes(image);
        if storage.has(keeper) && storage.fits_in_place(keeper, octets) {
            storage.replace(keeper, octets);
            self.does(Deed::Booked(keeper));
            self.does(Deed::FreesRoom);
        }
    }

    /// The node is told of these documents, then of those that have waited for the same images.
    pub(super) fn coding_ends(&mut self, jobs: &[JobId], told: impl Fn(JobId) -> Input) {
        for &job in jobs {
            self.tell(told(job));
        }
        for &job in jobs {
            let Document { image, is_shared, is_outgoing, .. } = self.world.document(job);
            if is_shared && is_outgoing {
                for (other, _) in self.books.coding.ends(image) {
                    self.tell(told(other));
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_image_is_coded_for_all_that_ask_meanwhile() {
        let [image, other, third] = [1, 2, 3].map(JobId);
        let mut coding = Coding::default();
        assert!(coding.needs(image, image) && !coding.needs(image, other));
        assert!(coding.needs(third, third), "another image");
        assert_eq!(coding.ends(image)[..], [other]);
        assert!(coding.ends(image).is_empty() && coding.needs(image, other));
    }
}
