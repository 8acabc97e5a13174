//! Logs the calls of a run in the way that a site logs its own.

use std::collections::HashMap;

use crate::base::units::Time;
use crate::fitting::from_log::SiteLog;
use crate::protocol::CallEnd;
use crate::record::events::Annotation;
use crate::scenario::call_logs::{CallOutcome, Direction, LogCapabilities, ObservedCall};
use crate::simulation::{self, Observer, TraceEvent};

/// Records the calls of a run as the site's log would: details that the log lacks are omitted.
pub(super) struct CallRecorder<'r> {
    site: &'r SiteLog,
    capabilities: LogCapabilities,
    /// The submission time of each job, by job number.
    submitted: HashMap<u32, Time>,
    /// The pages of the call that is about to be reported.
    pages: u32,
    pub(super) calls: Vec<ObservedCall>,
}

impl<'r> CallRecorder<'r> {
    pub(super) fn new(site: &'r SiteLog) -> Self {
        Self {
            site,
            capabilities: site.recorded_details(),
            submitted: HashMap::new(),
            pages: 0,
            calls: Vec::new(),
        }
    }
}

impl Observer for CallRecorder<'_> {
    fn annotate(&mut self, _: Time, annotation: &Annotation) {
        if let Annotation::CallSummary { pages, .. } = *annotation {
            self.pages = pages;
        }
    }

    fn see(&mut self, now: Time, event: &TraceEvent) {
        match event {
            TraceEvent::Offered { job, .. } if self.capabilities.has_submissions => {
                self.submitted.insert(job.0, now);
            }
            TraceEvent::CallOver(call) => {
                let is_outgoing = call.direction == simulation::Direction::Outgoing;
                let includes_call_setup = if is_outgoing {
                    self.capabilities.includes_dialling
                } else {
                    self.capabilities.includes_ringing
                };
                // A log that times its calls from the answer gives failed ones a duration of 0.
                let timed_from =
                    if includes_call_setup { Some(call.dialled) } else { call.answered };
                if timed_from.is_none() && !is_outgoing {
                    return;
                }
                let start = timed_from.unwrap_or(call.dialled);
                let date = |at: Time| self.site.date_at(at);
                self.calls.push(ObservedCall {
                    start: date(start),
                    submitted: self.submitted.get(&call.job.0).map(|at| date(*at)),
                    duration: Some(now.since(timed_from.unwrap_or(now))),
                    direction: if is_outgoing { Direction::Outgoing } else { Direction::Incoming },
                    outcome: match call.end {
                        CallEnd::Complete => CallOutcome::Completed,
                        CallEnd::Busy => CallOutcome::Busy,
                        CallEnd::Broken | CallEnd::Unconfirmed => CallOutcome::Dropped,
                        _ => CallOutcome::NoAnswer,
                    },
                    pages: self.pages,
                    job: call.job.0,
                    server_and_line: (call.server.0, call.line),
                });
            }
            _ => {}
        }
    }
}
