//! Applies slowdowns, failures and repairs to a server's image processor, and judges whether it is
//! slow.

use super::Servers;
use super::site::Site;
use crate::base::ids::{JobId, Part as FailingPart, ServerId};
use crate::base::units::{Bytes, Time};
use crate::models::network::page::charts::STANDARD_PAGE;
use crate::node::station::ImagingState;
use crate::protocol::{Input, Part};
use crate::simulation::{Context, Core, SimEvent};

impl Site {
    /// Returns the state in which a diagnosis finds the image processor.
    #[inline]
    pub(crate) fn imaging_state(&self, now: Time) -> ImagingState {
        match self.slow_imaging_after {
            None if self.imaging.is_healthy() => ImagingState::Ready,
            None => ImagingState::Failed,
            Some(_) if self.imaging.is_failed() => ImagingState::Failed,
            Some(limit) if self.imaging.time_with_queue(now, STANDARD_PAGE) > limit => {
                ImagingState::Backlogged
            }
            Some(_) => ImagingState::Ready,
        }
    }

    /// Returns whether a queue of the size `queued` and one more page would make rendering slow.
    pub(crate) fn is_slow_with_queue(&self, queued: Bytes) -> bool {
        let duration = self.imaging.time_for(queued + STANDARD_PAGE);
        self.slow_imaging_after.is_some_and(|limit| duration > limit)
    }
}

/// Tells the node of `server` that its image processor has been repaired or has changed its speed,
/// unless a diagnosis would find it failed.
pub(crate) fn announce_imaging(run: &mut Core<'_, '_>, server: ServerId) {
    if run.servers[server].imaging_state(run.context.now) != ImagingState::Failed
        && !warn_dispatcher_if_slow(run, server)
    {
        run.context.enqueue_input(server, Input::Usable(Part::Imaging));
    }
}

/// Warns the dispatcher of an ideal pool, which makes no diagnoses and never queues at a server, if
/// `server` takes long for one page. Returns whether it did.
pub(crate) fn warn_dispatcher_if_slow(run: &mut Core<'_, '_>, server: ServerId) -> bool {
    let is_due =
        run.servers.dispatcher().is_some() && run.servers[server].is_slow_with_queue(Bytes::ZERO);
    if is_due {
        run.anticipate_fault(FailingPart::Imaging(server));
    }
    is_due
}

impl Servers<'_> {
    /// Sets the speed of image processing to the smallest factor among the active slowdown faults.
    pub(crate) fn update_imaging_speed(&mut self, context: &mut Context<'_>, server: ServerId) {
        let site = &mut self[server];
        let faults = &context.scenario.faults;
        let factors = site.slowed_by.iter().filter_map(|&fault| faults[fault as usize].slows_to);
        if let Some(done_at) = site.imaging.slow_to(context.now, factors.fold(1.0, f64::min)) {
            let event = context.queue.push_cancellable(done_at, SimEvent::ImagingDone { server });
            if let Some(previous) = site.imaging_event.replace(event) {
                context.queue.cancel(previous);
            }
        }
    }

    /// Stops image processing and returns the jobs that were queued or in progress.
    pub(crate) fn stop_imaging(
        &mut self,
        context: &mut Context<'_>,
        server: ServerId,
    ) -> Vec<JobId> {
        let site = &mut self[server];
        if let Some(key) = site.imaging_event.take() {
            context.queue.cancel(key);
        }
        let lost_tokens = site.imaging.fail(context.now).into_iter();
        lost_tokens.map(|token| site.imaging_jobs.remove(token as usize).id()).collect()
    }
}
