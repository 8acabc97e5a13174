//! Writes the events of a run as JSON lines. `event` names them and fills their fields.
//!
//! The trace goes on beyond the end of the run, for the faxes that were offered by then, so that each has its outcome.

mod event;

use std::io::Write;

use self::event::JsonEvent;
use super::listener::{TraceListener, TraceNotification, TraceObserver};
use super::{RunError, TraceError, WriteErrorSlot};
use crate::base::ids::JobId;
use crate::base::units::Time;
use crate::record::causes::{FailureReason, LatencyBreakdown};
use crate::record::events::{Annotation, TraceEvent};
use crate::scenario::Scenario;
use crate::simulation::Observer;

/// Simulates with an observer, for as long as a function returns true.
type Simulate<'f> = &'f mut dyn FnMut(&mut dyn Observer, &dyn Fn() -> bool) -> Result<(), RunError>;

/// Writes the events of a run, or those of `job` with the failures and repairs that it meets. Returns their number,
/// without those failures and repairs.
pub(super) fn write(
    scenario: &Scenario,
    job: Option<JobId>,
    out: &mut dyn Write,
    simulate: Simulate<'_>,
) -> Result<u64, TraceError> {
    let write_error = WriteErrorSlot::default();
    let mut writer = EventWriter {
        scenario,
        selected: job,
        last_offered: 0,
        settled: None,
        context: Vec::new(),
        count: 0,
        out,
        write_error: &write_error,
    };
    simulate(&mut TraceObserver::with_early_call_reports(scenario, &mut writer), &|| {
        write_error.borrow().is_none()
    })?;
    let flushed = writer.out.flush();
    write_error.take().map_or(flushed, Err).map(|()| writer.count).map_err(TraceError::Write)
}

struct EventWriter<'s, 'w> {
    scenario: &'s Scenario,
    selected: Option<JobId>,
    /// The highest number of a fax that was offered within the length of the run.
    last_offered: u32,
    /// An outcome that waits for its reason.
    settled: Option<JsonEvent<'s>>,
    /// The events of the site that are written if another one of the selected fax follows.
    context: Vec<JsonEvent<'s>>,
    count: u64,
    out: &'w mut dyn Write,
    write_error: &'w WriteErrorSlot,
}

impl<'s> EventWriter<'s, '_> {
    fn add(&mut self, at: Time, event: JsonEvent<'s>) {
        let is_after_end = at > Time::ZERO + self.scenario.length;
        if is_after_end
            && !event.fax.map_or_else(|| event.is_change_of_site(), |fax| fax <= self.last_offered)
        {
            return;
        }
        let Some(JobId(selected)) = self.selected else {
            self.count += 1;
            return self.write(&event);
        };
        if event.fax == Some(selected) {
            self.count += 1;
            for event in std::mem::take(&mut self.context).iter().chain([&event]) {
                self.write(event);
            }
        } else if self.count == 0 && event.is_repair() {
            // An outage that is over before the fax is offered does not concern it.
            self.context.retain(|earlier| earlier.part != event.part);
        } else if event.is_change_of_site() {
            self.context.push(event);
        }
    }

    fn write(&mut self, event: &JsonEvent<'_>) {
        let written = serde_json::to_writer(&mut *self.out, event).map_err(Into::into);
        if let Err(error) = written.and_then(|()| self.out.write_all(b"\n")) {
            self.write_error.borrow_mut().get_or_insert(error);
        }
    }
}

impl<'s> TraceListener<'s> for EventWriter<'s, '_> {
    fn on_event(&mut self, notification: &TraceNotification<'s>) {
        let at = notification.at;
        let Some(event) = JsonEvent::of_notification(self.scenario, notification) else { return };
        match notification.event {
            TraceEvent::Settled(_) => self.settled = Some(event),
            TraceEvent::Offered { job, .. } => {
                self.last_offered = self.last_offered.max(job.0);
                self.add(at, event);
            }
            _ => self.add(at, event),
        }
    }

    fn on_annotation(&mut self, at: Time, annotation: &Annotation) {
        if let Some(event) = JsonEvent::of_annotation(self.scenario, at, annotation) {
            self.add(at, event);
        }
    }

    fn on_job_settled(&mut self, at: Time, _: JobId, breakdown: &LatencyBreakdown) {
        if let Some(event) = self.settled.take() {
            self.add(at, JsonEvent { reason: breakdown.end.map(FailureReason::name), ..event });
        }
    }
}
