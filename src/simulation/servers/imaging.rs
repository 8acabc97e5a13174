//! Applies slowdowns, failures and repairs to a server's image processor.

use super::Servers;
use crate::ids::{JobId, ServerId};
use crate::protocol::{Input, Part};
use crate::simulation::{Context, SimEvent};

impl Servers<'_> {
    /// Sets the speed of image processing to the smallest factor among the active slowdown faults.
    pub(crate) fn update_imaging_speed(&mut self, context: &mut Context<'_>, server: ServerId) {
        let site = &mut self[server];
        let faults = &context.faults;
        let factors = site.slowed_by.iter().filter_map(|&fault| faults[fault as usize].slows_to);
        if let Some(done_at) = site.imaging.slow_to(context.now, factors.fold(1.0, f64::min)) {
            let event = context.queue.push_cancellable(done_at, SimEvent::ImagingDone { server });
            if let Some(previous) = site.imaging_event.replace(event) {
                context.queue.cancel(previous);
            }
        }
    }

    /// Notifies the node if image processing is working at full speed again.
    pub(crate) fn notify_if_imaging_healthy(&self, context: &mut Context<'_>, server: ServerId) {
        if self[server].imaging.is_healthy() {
            context.enqueue_input(server, Input::Usable(Part::Imaging));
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
