//! Tracks the page images that are being encoded for transmission. Documents may share an image, as
//! in a broadcast. Such an image is encoded once, for all jobs that request it before that encoding
//! ends. An image is identified by the ID of the first job that has it.

use std::collections::BTreeMap;

use smallvec::SmallVec;

use super::{DocumentInfo, Environment, EventContext, ServerState, StationEffect};
use crate::base::ids::JobId;
use crate::base::units::Bytes;
use crate::protocol::{Input, Part};

/// For each image being encoded, the jobs that are waiting for the result, not counting the job
/// that started the encoding. Cleared when the server crashes. `J` is the value stored for each
/// waiting job, usually just its ID.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct PendingEncodings<J = JobId>(BTreeMap<JobId, SmallVec<J, 4>>);

impl<J> Default for PendingEncodings<J> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<J> PendingEncodings<J> {
    /// Registers that `job` needs `image` encoded. Returns `true` if the caller must start the
    /// encoding, and `false` if `job` was queued behind an encoding in progress.
    pub(crate) fn request(&mut self, image: JobId, job: J) -> bool {
        match self.0.get_mut(&image) {
            Some(waiting) => waiting.push(job),
            None => return self.0.insert(image, SmallVec::new()).is_none(),
        }
        false
    }

    /// Ends the encoding of `image`, whether it succeeded or failed. Returns the jobs that were
    /// waiting for it.
    pub(crate) fn finish(&mut self, image: JobId) -> SmallVec<J, 4> {
        self.0.remove(&image).unwrap_or_default()
    }
}

impl PendingEncodings {}

impl<K, H> ServerState<K, H> {
    /// Returns whether `job` is waiting for an image that is being encoded for another job.
    pub(crate) fn is_waiting_for_image(&self, job: JobId) -> bool {
        self.encodings.0.values().flatten().any(|(waiting, _)| *waiting == job)
    }
}

impl<W: Environment> EventContext<'_, W> {
    /// Encodes the job's document, unless its shared image is already encoded or being encoded.
    /// `is_encoded` says whether the image is already encoded; if it is `None`, this is looked up
    /// on the server's own disk.
    pub(super) fn encode(&mut self, job: JobId, is_encoded: Option<bool>) {
        let DocumentInfo { image, is_shared, is_outgoing, .. } = self.env.document(job);
        // Only outgoing faxes share the work. An incoming image is decoded separately for each
        // client.
        let shares_encoding = is_shared && is_outgoing;
        if !self.env.imaging_works() {
            self.notify_node(Input::CodingFailed(job));
        } else if shares_encoding && is_encoded.unwrap_or_else(|| self.state.disk.is_encoded(image))
        {
            self.notify_node(Input::Coded(job));
        } else if !shares_encoding
            || self.state.encodings.request(image, (job, self.env.job_handle(job)))
        {
            self.emit(StationEffect::Encode(job));
        }
    }

    /// Replaces the stored bitmap with the encoded image of size `bytes`, if that fits.
    pub(super) fn on_image_replaced(&mut self, job: JobId, bytes: Bytes) {
        let image = self.env.document(job).image;
        let disk = &mut self.state.disk;
        let image_holder = disk.image_holder(image, job);
        disk.mark_encoded(image);
        if disk.has(image_holder) && disk.fits_in_place(image_holder, bytes) {
            disk.replace(image_holder, bytes);
            self.emit(StationEffect::UsageChanged(image_holder));
            self.emit(StationEffect::SpaceFreed);
        }
    }

    /// Notifies the node of an encoded document. A worker of the shared queue that slow rendering has
    /// held back may now take another.
    pub(super) fn on_encoded(&mut self, job: JobId) {
        self.on_encoding_ended(&[job], Input::Coded);
        if std::mem::take(&mut self.state.was_rendering_slowly) {
            self.notify_node(Input::Usable(Part::Imaging));
        }
    }

    /// Notifies the protocol node that the encoding of `jobs` has ended, and then does the same for
    /// the jobs that were waiting for the same images. `make_input` builds the notification, of
    /// success or failure.
    pub(super) fn on_encoding_ended(
        &mut self,
        jobs: &[JobId],
        make_input: impl Fn(JobId) -> Input,
    ) {
        for &job in jobs {
            self.notify_node(make_input(job));
        }
        for &job in jobs {
            let DocumentInfo { image, is_shared, is_outgoing, .. } = self.env.document(job);
            if is_shared && is_outgoing {
                for (waiting_job, _) in self.state.encodings.finish(image) {
                    self.notify_node(make_input(waiting_job));
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn concurrent_requests_share_one_encoding() {
        // An image has the ID of its first job, so `image` also stands for that job. `other` is a
        // second job with the same image, and `third` has an image of its own.
        let [image, other, third] = [1, 2, 3].map(JobId);
        let mut encodings = PendingEncodings::default();
        assert!(encodings.request(image, image) && !encodings.request(image, other));
        assert!(encodings.request(third, third), "a different image is encoded separately");
        assert_eq!(encodings.finish(image)[..], [other]);
        assert!(encodings.finish(image).is_empty() && encodings.request(image, other));
    }
}
