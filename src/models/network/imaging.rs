//! Models a server's image processor (reference numeral 62 in the patent), which renders pages to
//! bitmaps one at a time.
//!
//! A task has a bitmap size and a token, a number by which the caller identifies it. Tasks of equal
//! priority finish in the order of submission.

use std::collections::VecDeque;

use super::gauge::TimeWeighted;
use crate::base::units::{BitRate, Bytes, Span, Time};

/// A server's image processor.
///
/// When a method returns a time, that is when the current task ends. The caller must call
/// [`finish`](Self::finish) at that time, unless the processor [fails](Self::fail) first or a later
/// call returns a new time.
#[derive(Clone, Debug)]
pub(crate) struct ImageProcessor {
    /// The rate when the processor is not degraded.
    nominal_rate: BitRate,
    rate: BitRate,
    /// The (token, bitmap size, priority) of each task. The first task is in progress, unless the
    /// processor has failed.
    queue: VecDeque<(u32, Bytes, u8)>,
    /// The total size of the bitmaps in `queue`.
    queued_size: Bytes,
    /// The time at which the current task ends.
    task_end: Time,
    failed: bool,
    /// 1 while a task is in progress, otherwise 0.
    busy: TimeWeighted,
}

impl ImageProcessor {
    /// Creates an idle processor. `rate` is in bitmap bits (one per pel) per second.
    pub(crate) fn new(rate: BitRate) -> Self {
        Self {
            nominal_rate: rate,
            rate,
            queue: VecDeque::new(),
            queued_size: Bytes::ZERO,
            task_end: Time::ZERO,
            failed: false,
            busy: TimeWeighted::default(),
        }
    }

    /// Queues the task `token`, whose bitmap has the size `bytes`, ahead of all waiting tasks with
    /// a larger (less urgent) priority number. Returns the task's end time if it starts at once.
    /// While the processor is down, tasks wait for the repair.
    pub(crate) fn submit_with_priority(
        &mut self,
        now: Time,
        token: u32,
        bytes: Bytes,
        priority: u8,
    ) -> Option<Time> {
        self.queued_size += bytes;
        let waiting = self.queue.iter().skip(1).rev();
        let overtaken = waiting.take_while(|&&(.., other)| other > priority).count();
        if overtaken == 0 {
            self.queue.push_back((token, bytes, priority));
        } else {
            self.queue.insert(self.queue.len() - overtaken, (token, bytes, priority));
        }
        if self.queue.len() == 1 { self.start_next(now) } else { None }
    }

    /// Completes the current task. Returns its token and the end time of the next task, if any.
    ///
    /// Panics if no task is in progress.
    pub(crate) fn finish(&mut self, now: Time) -> (u32, Option<Time>) {
        assert!(!self.failed, "a failed image processor cannot finish a task");
        let (token, bytes, _) = self.queue.pop_front().expect("the imaging queue is not empty");
        self.queued_size -= bytes;
        (token, self.start_next(now))
    }

    /// Marks the processor as failed and drops all tasks. Returns their tokens in queue order.
    pub(crate) fn fail(&mut self, now: Time) -> Vec<u32> {
        self.failed = true;
        self.busy.set(now, 0);
        self.queued_size = Bytes::ZERO;
        self.queue.drain(..).map(|(token, ..)| token).collect()
    }

    /// Repairs the processor and returns the end time of the first waiting task, if any. Does
    /// nothing if the processor has not failed.
    pub(crate) fn repair(&mut self, now: Time) -> Option<Time> {
        if !self.failed {
            return None;
        }
        self.failed = false;
        self.start_next(now)
    }

    /// Sets the rate to `fraction` (above 0, at most 1) of the nominal rate, so 1 restores full
    /// speed. Returns the new end time of the current task, if any.
    pub(crate) fn slow_to(&mut self, now: Time, fraction: f64) -> Option<Time> {
        let old_rate = u128::from(self.rate.get());
        self.rate = BitRate::new(((self.nominal_rate.get() as f64 * fraction) as u64).max(1));
        if self.failed || self.queue.is_empty() {
            return None;
        }
        // Work is measured in bits per second times nanoseconds.
        let remaining_work = u128::from(self.task_end.since(now).as_nanos()) * old_rate;
        let remaining_nanos = remaining_work.div_ceil(u128::from(self.rate.get()));
        self.task_end = now + Span::from_nanos(u64::try_from(remaining_nanos).unwrap_or(u64::MAX));
        Some(self.task_end)
    }

    /// Returns whether the processor has failed.
    pub(crate) const fn is_failed(&self) -> bool {
        self.failed
    }

    /// Returns whether the processor is up and running at its full rate.
    pub(crate) fn is_healthy(&self) -> bool {
        !self.failed && self.rate == self.nominal_rate
    }

    /// Returns how long a bitmap of the size `bytes` takes at the present rate, without a queue.
    pub(crate) const fn time_for(&self, bytes: Bytes) -> Span {
        self.rate.time_for(bytes)
    }

    /// Returns the total size of the bitmaps in the queue, including all of the current one.
    pub(crate) const fn queued_size(&self) -> Bytes {
        self.queued_size
    }

    /// Returns how long a working processor needs for its queue and a further bitmap of the size
    /// `bytes`, at the present rate.
    pub(crate) fn time_with_queue(&self, now: Time, bytes: Bytes) -> Span {
        let Some(&(_, current_size, _)) = self.queue.front() else { return self.time_for(bytes) };
        self.task_end.since(now) + self.time_for(self.queued_size - current_size + bytes)
    }

    /// Returns the busy time in nanoseconds since the metrics were last reset.
    pub(crate) fn busy_integral(&self, now: Time) -> u128 {
        self.busy.integral(now)
    }

    /// Restarts the metrics at `now`.
    pub(crate) fn reset_measures(&mut self, now: Time) {
        self.busy.reset(now);
    }

    /// Starts the first queued task and returns its end time. Returns `None` if the queue is empty
    /// or the processor has failed.
    #[inline]
    fn start_next(&mut self, now: Time) -> Option<Time> {
        let first = if self.failed { None } else { self.queue.front() };
        self.busy.set(now, first.is_some().into());
        let bytes = first?.1;
        self.task_end = now + self.rate.time_for(bytes);
        Some(self.task_end)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a processor that takes one nanosecond per byte.
    fn imaging() -> ImageProcessor {
        ImageProcessor::new(BitRate::new(8_000_000_000))
    }

    fn at(nanos: u64) -> Time {
        Time::from_nanos(nanos)
    }

    #[test]
    fn tasks_run_in_submission_order() {
        let mut imaging = imaging();
        assert_eq!(imaging.submit_with_priority(at(5), 1, Bytes::new(10), u8::MAX), Some(at(15)));
        assert_eq!(imaging.submit_with_priority(at(6), 2, Bytes::new(20), u8::MAX), None);
        assert_eq!(imaging.submit_with_priority(at(7), 3, Bytes::ZERO, u8::MAX), None);
        assert_eq!(imaging.finish(at(15)), (1, Some(at(35))));
        assert_eq!(imaging.finish(at(35)), (2, Some(at(35))));
        assert_eq!(imaging.finish(at(35)), (3, None));
        assert_eq!(imaging.submit_with_priority(at(40), 4, Bytes::new(1), u8::MAX), Some(at(41)));
        // The processor was busy from 5 to 35, and is busy from 40 on because task 4 was never
        // finished.
        assert_eq!(imaging.busy_integral(at(50)), 30 + 10);
    }

    #[test]
    fn failure_drops_queue_and_new_tasks_wait_for_repair() {
        let mut imaging = imaging();
        imaging.submit_with_priority(at(0), 1, Bytes::new(10), u8::MAX);
        imaging.submit_with_priority(at(0), 2, Bytes::new(10), u8::MAX);
        assert_eq!(imaging.fail(at(4)), [1, 2]);
        assert!(imaging.is_failed());
        assert_eq!(imaging.submit_with_priority(at(5), 3, Bytes::new(10), u8::MAX), None);
        assert_eq!(imaging.busy_integral(at(20)), 4);
        assert_eq!(imaging.repair(at(20)), Some(at(30)));
        assert_eq!(imaging.repair(at(21)), None);
        assert_eq!(imaging.finish(at(30)), (3, None));
        assert_eq!(imaging.busy_integral(at(40)), 14);
    }

    #[test]
    fn repair_with_empty_queue_starts_nothing() {
        let mut imaging = imaging();
        assert!(imaging.fail(at(1)).is_empty());
        assert_eq!(imaging.repair(at(2)), None);
        assert_eq!(imaging.submit_with_priority(at(3), 1, Bytes::new(1), u8::MAX), Some(at(4)));
    }

    #[test]
    fn current_task_continues_at_the_new_rate() {
        let mut imaging = imaging();
        assert_eq!(imaging.slow_to(at(0), 0.5), None, "no task is in progress");
        assert_eq!(imaging.submit_with_priority(at(0), 1, Bytes::new(10), u8::MAX), Some(at(20)));
        assert_eq!(imaging.slow_to(at(10), 0.25), Some(at(30)), "half of the task remains");
        assert!(!imaging.is_healthy() && !imaging.is_failed());
        assert_eq!(imaging.submit_with_priority(at(11), 2, Bytes::new(10), u8::MAX), None);
        assert_eq!(imaging.slow_to(at(22), 1.0), Some(at(24)));
        assert!(imaging.is_healthy());
        assert_eq!(imaging.finish(at(24)), (1, Some(at(34))));
        assert_eq!(imaging.busy_integral(at(34)), 34);
    }

    #[test]
    fn slowdown_persists_across_failure_and_repair() {
        let mut imaging = imaging();
        imaging.submit_with_priority(at(0), 1, Bytes::new(10), u8::MAX);
        imaging.slow_to(at(0), 0.5);
        assert_eq!(imaging.fail(at(4)), [1]);
        assert_eq!(imaging.slow_to(at(5), 0.1), None);
        assert_eq!(imaging.submit_with_priority(at(6), 2, Bytes::new(1), u8::MAX), None);
        assert_eq!(imaging.repair(at(8)), Some(at(18)));
        assert!(!imaging.is_healthy());
    }

    #[test]
    fn predicted_time_is_that_at_which_a_further_task_ends() {
        let mut imaging = imaging();
        imaging.submit_with_priority(at(0), 1, Bytes::new(99), u8::MAX);
        imaging.fail(at(1));
        imaging.repair(at(2));
        for (token, size) in [(2, 10), (3, 20), (4, 30)] {
            imaging.submit_with_priority(at(2), token, Bytes::new(size), u8::MAX);
        }
        imaging.finish(at(12));
        let mut task_end = imaging.slow_to(at(17), 0.5).expect("a task is in progress");
        let predicted_end = at(20) + imaging.time_with_queue(at(20), Bytes::new(5));
        imaging.submit_with_priority(at(20), 5, Bytes::new(5), u8::MAX);
        while let (_, Some(next_end)) = imaging.finish(task_end) {
            task_end = next_end;
        }
        assert_eq!(task_end, predicted_end);
    }

    #[test]
    fn rate_never_drops_to_zero() {
        let mut imaging = ImageProcessor::new(BitRate::new(1_000));
        imaging.slow_to(at(0), 1e-300);
        assert!(imaging.submit_with_priority(at(0), 1, Bytes::new(1), u8::MAX).is_some());
        assert_eq!(imaging.slow_to(at(0), 1.0), Some(at(8_000_000)));
    }

    #[test]
    fn reset_clears_busy_time() {
        let mut imaging = imaging();
        imaging.submit_with_priority(at(0), 1, Bytes::new(10), u8::MAX);
        imaging.reset_measures(at(6));
        imaging.finish(at(10));
        assert_eq!(imaging.busy_integral(at(20)), 4);
    }

    #[test]
    #[should_panic(expected = "the imaging queue is not empty")]
    fn finish_without_a_task_panics() {
        imaging().finish(at(1));
    }
}
