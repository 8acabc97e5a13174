//! A server's image processor with its jobs and slowdowns.

use crate::base::engine::EventKey;
use crate::base::ids::JobId;
use crate::base::units::{BitRate, Bytes, Span, Time};
use crate::models::network::imaging::ImageProcessor;
use crate::models::network::page::charts::STANDARD_PAGE;
use crate::node::station::ImagingState;
use crate::simulation::faxes::references::JobRef;
use slab::Slab;

/// Renders the jobs of one server, one at a time.
///
/// A method that returns a time gives the new end of the job in progress. The caller schedules
/// [`Self::finish`] for then, and leaves the key of that event with [`Self::replace_end_event`].
#[derive(Debug)]
pub(crate) struct Renderer {
    processor: ImageProcessor,
    /// The queued jobs, indexed by the token that identifies each to the processor.
    jobs: Slab<JobRef>,
    end_event: Option<EventKey>,
    slowdowns: Vec<Slowdown>,
    /// The time beyond which rendering counts as slow, if the protocol diagnoses that.
    slow_after: Option<Span>,
}

#[derive(Clone, Copy, Debug)]
struct Slowdown {
    fault: u32,
    /// The remaining fraction of the nominal speed.
    speed: f64,
}

impl Renderer {
    pub(crate) fn new(rate: BitRate, slow_after: Option<Span>) -> Self {
        Self {
            processor: ImageProcessor::new(rate),
            jobs: Slab::new(),
            end_event: None,
            slowdowns: Vec::new(),
            slow_after,
        }
    }

    /// Queues `job` ahead of the waiting jobs with a larger `priority`. Returns its end if it starts at once.
    #[inline]
    pub(crate) fn submit(
        &mut self,
        now: Time,
        job: JobRef,
        bitmap: Bytes,
        priority: u8,
    ) -> Option<Time> {
        let token = self.jobs.insert(job) as u32;
        self.processor.submit_with_priority(now, token, bitmap, priority)
    }

    /// Returns the job that ends `now`, and the end of the next one.
    #[inline]
    pub(crate) fn finish(&mut self, now: Time) -> (JobRef, Option<Time>) {
        self.end_event = None;
        let (token, next_end) = self.processor.finish(now);
        (self.jobs.remove(token as usize), next_end)
    }

    /// Stores the event for the end of the job in progress, and returns the one that is now obsolete.
    pub(crate) const fn replace_end_event(&mut self, event: Option<EventKey>) -> Option<EventKey> {
        std::mem::replace(&mut self.end_event, event)
    }

    /// Fails, and returns the jobs that were queued or in progress.
    pub(crate) fn fail(&mut self, now: Time) -> Vec<JobId> {
        let tokens = self.processor.fail(now);
        tokens.into_iter().map(|token| self.jobs.remove(token as usize).id()).collect()
    }

    /// Ends a failure. The node learnt of that at once, so it has queued no job since.
    pub(crate) fn repair(&mut self, now: Time) {
        let next_end = self.processor.repair(now);
        assert!(next_end.is_none(), "a failed image processor accepts no documents");
    }

    /// Drops all jobs, as a crash of the server does. A failure or slowdown continues.
    pub(crate) fn clear(&mut self, now: Time) {
        let had_failed = self.is_failed();
        self.fail(now);
        if !had_failed {
            self.repair(now);
        }
    }

    /// Slows down to the fraction `speed`, unless another fault already slows it more.
    pub(crate) fn slow_down(&mut self, now: Time, fault: u32, speed: f64) -> Option<Time> {
        self.slowdowns.push(Slowdown { fault, speed });
        self.update_speed(now)
    }

    pub(crate) fn end_slowdown(&mut self, now: Time, fault: u32) -> Option<Time> {
        if let Some(position) = self.slowdowns.iter().position(|slowdown| slowdown.fault == fault) {
            self.slowdowns.remove(position);
        }
        self.update_speed(now)
    }

    fn update_speed(&mut self, now: Time) -> Option<Time> {
        let speed = self.slowdowns.iter().map(|slowdown| slowdown.speed).fold(1.0, f64::min);
        self.processor.slow_to(now, speed)
    }

    pub(crate) const fn is_failed(&self) -> bool {
        self.processor.is_failed()
    }

    /// Returns whether a fault slows it down.
    pub(crate) const fn is_slowed(&self) -> bool {
        !self.slowdowns.is_empty()
    }

    /// Returns the state that a diagnosis finds.
    #[inline]
    pub(crate) fn state(&self, now: Time) -> ImagingState {
        match self.slow_after {
            None if self.processor.is_healthy() => ImagingState::Ready,
            None => ImagingState::Failed,
            Some(_) if self.is_failed() => ImagingState::Failed,
            Some(limit) if self.processor.time_with_queue(now, STANDARD_PAGE) > limit => {
                ImagingState::Backlogged
            }
            Some(_) => ImagingState::Ready,
        }
    }

    /// Returns whether a single page takes too long.
    pub(crate) fn is_slow_when_idle(&self) -> bool {
        self.is_slow_for(STANDARD_PAGE)
    }

    /// Returns whether one more page would take too long, if none of the queue were done yet.
    pub(crate) fn is_slow_with_whole_queue(&self) -> bool {
        self.is_slow_for(self.processor.queued_size() + STANDARD_PAGE)
    }

    fn is_slow_for(&self, bitmap: Bytes) -> bool {
        self.slow_after.is_some_and(|limit| self.processor.time_for(bitmap) > limit)
    }

    /// Returns the busy time in nanoseconds since the metrics were last reset.
    pub(crate) fn busy_integral(&self, now: Time) -> u128 {
        self.processor.busy_integral(now)
    }

    pub(crate) fn reset_metrics(&mut self, now: Time) {
        self.processor.reset_measures(now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::simulation::faxes::references::JobRefCounts;

    const TEN_SECONDS_OF_WORK: Bytes = Bytes::new(10_000_000);

    fn at(seconds: u64) -> Time {
        Time::ZERO + Span::from_secs(seconds)
    }

    /// Returns a renderer to which jobs 1 to 3 were submitted at time zero. The last is urgent.
    fn busy_renderer(jobs: &mut JobRefCounts) -> Renderer {
        let mut renderer = Renderer::new(BitRate::new(8_000_000), Some(Span::from_secs(25)));
        for (slot, priority) in [5, 5, 0].into_iter().enumerate() {
            jobs.assign(slot, JobId(slot as u32 + 1));
            let end = renderer.submit(at(0), jobs.acquire(slot), TEN_SECONDS_OF_WORK, priority);
            assert_eq!(end, (slot == 0).then_some(at(10)));
        }
        renderer
    }

    #[test]
    fn urgent_job_overtakes_only_those_that_wait() {
        let mut renderer = busy_renderer(&mut JobRefCounts::default());
        assert_eq!(renderer.state(at(0)), ImagingState::Backlogged);
        for (now, expected_job, expected_end) in
            [(10, 1, Some(20)), (20, 3, Some(30)), (30, 2, None)]
        {
            let (job, next_end) = renderer.finish(at(now));
            assert_eq!((job.id(), next_end), (JobId(expected_job), expected_end.map(at)));
            assert_eq!(renderer.state(at(now)), ImagingState::Ready);
        }
    }

    #[test]
    fn slowest_of_overlapping_slowdowns_applies() {
        let mut renderer = busy_renderer(&mut JobRefCounts::default());
        assert_eq!(renderer.slow_down(at(2), 0, 0.25), Some(at(34)));
        assert_eq!(renderer.slow_down(at(6), 1, 0.5), Some(at(34)));
        assert_eq!(renderer.end_slowdown(at(10), 0), Some(at(22)));
        assert!(renderer.is_slowed());
        assert_eq!(renderer.end_slowdown(at(12), 1), Some(at(17)));
        assert!(!renderer.is_slowed());
    }

    #[test]
    fn failure_releases_the_jobs_and_outlasts_a_crash() {
        let mut jobs = JobRefCounts::default();
        let mut renderer = busy_renderer(&mut jobs);
        assert_eq!(renderer.fail(at(1)), [1, 3, 2].map(JobId));
        assert!((0..3).all(|slot| !jobs.is_referenced(slot)));
        renderer.clear(at(2));
        assert_eq!(renderer.state(at(2)), ImagingState::Failed);
        renderer.repair(at(3));
        renderer.clear(at(4));
        assert_eq!(renderer.state(at(4)), ImagingState::Ready);
    }
}
