//! Collects the rows of `takeovers.csv`: one for each handover that a server starts, as the metric
//! `takeovers` counts them.

use std::io::Write;

use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::CompactMap;
use crate::base::units::Time;
use crate::record::events::{Annotation, Takeover, TraceEvent};
use crate::scenario::Scenario;
use crate::simulation::{Observer, medium_label, takeover_cause_label};

struct Handover {
    start: Time,
    takeover: Takeover,
    is_completed: bool,
}

/// An observer that collects the handovers of a run.
#[derive(Default)]
pub(in crate::cli) struct TakeoverTable {
    handovers: Vec<Handover>,
    /// The index of each fax's latest handover, until that is complete.
    open: CompactMap<JobId, usize>,
}

impl TakeoverTable {
    pub(in crate::cli) fn write(&self, scenario: &Scenario, out: impl Write) -> csv::Result<()> {
        let mut out = csv::Writer::from_writer(out);
        out.write_record([
            "time_s",
            "fax",
            "from_server",
            "to_server",
            "reason",
            "via",
            "completed",
        ])?;
        for Handover { start, takeover, is_completed } in &self.handovers {
            out.write_record([
                &start.as_secs_f64().to_string(),
                &takeover.job.0.to_string(),
                scenario.server_name(takeover.asker),
                scenario.server_name(takeover.helper),
                takeover_cause_label(takeover.cause),
                medium_label(takeover.way),
                &is_completed.to_string(),
            ])?;
        }
        Ok(out.flush()?)
    }
}

impl Observer for TakeoverTable {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        if let TraceEvent::Takeover(takeover) = *event {
            self.open.insert(takeover.job, self.handovers.len());
            self.handovers.push(Handover { start: now, takeover, is_completed: false });
        }
    }

    fn heartbeats(&mut self, _: Time, _: ServerId, _: &[ServerId], _: u64) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn annotate(&mut self, _: Time, annotation: &Annotation) {
        if let Annotation::TookOver(job, kind) = *annotation
            && let Some(index) = self.open.remove(&job)
        {
            let handover = &mut self.handovers[index];
            handover.is_completed = handover.takeover.helper == kind.to;
        }
    }
}
