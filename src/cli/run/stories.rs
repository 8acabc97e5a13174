//! What happened to a few jobs: the run is played once more, and only they are told of.

use std::cell::RefCell;

use super::super::exit::Failure;
use super::super::running;
use crate::ids::JobId;
use crate::record::causes::LatencyBreakdown;
use crate::record::time_series::NotableJob;
use crate::report::format::Timestamp;
use crate::report::story::{self, Sentence};
use crate::scenario::Scenario;
use crate::simulation::TraceEvent;
use crate::trace::listener::{TraceListener, TraceNotification, TraceObserver};
use crate::trace::story::Narrator;
use crate::units::{Span, Time};

/// Lines of a story, at most.
const LINES: usize = 60;

/// Tells the story of each, by the clock where it is known what that showed at the start.
pub(super) fn tell(
    scenario: &Scenario,
    start: Option<Span>,
    jobs: &mut [NotableJob],
) -> Result<(), Failure> {
    if jobs.is_empty() {
        return Ok(());
    }
    let lines: Vec<_> = jobs.iter().map(|_| RefCell::new(Vec::new())).collect();
    let tellers = jobs.iter().zip(&lines).map(|(job, lines)| {
        let hear = |at, said: &Sentence<'_>| {
            lines.borrow_mut().push(story::line_with_clock(start, Timestamp::Instant(at), said));
        };
        (JobId(job.job), Narrator::new(Some(JobId(job.job)), hear))
    });
    let mut watch =
        TraceObserver::with_early_call_reports(scenario, Few { tellers: tellers.collect() });
    running::look(scenario, &mut watch, &|| true)?;
    for (_, teller) in watch.listener.tellers {
        teller.finish();
    }
    for (job, lines) in jobs.iter_mut().zip(lines) {
        let lines = lines.into_inner();
        let more = lines.len().saturating_sub(LINES);
        job.story = lines.into_iter().take(LINES).collect();
        if more > 0 {
            job.story.push(format!("... and {more} more"));
        }
    }
    Ok(())
}

/// Tellers of a few jobs, each of which hears of its own and of what is nobody's.
struct Few<'s, F> {
    tellers: Vec<(JobId, Narrator<'s, F>)>,
}

impl<'s, F: FnMut(Time, &Sentence<'s>)> TraceListener<'s> for Few<'s, F> {
    fn on_event(&mut self, news: &TraceNotification<'s>) {
        let about = match &news.event {
            TraceEvent::Departure(departure) => departure.message.job(),
            TraceEvent::Settled(settlement) => Some(settlement.job),
            TraceEvent::CallOver(call) => Some(call.job),
            TraceEvent::Confirmed { job, .. } | TraceEvent::Accepted { job, .. } => Some(*job),
            _ => None,
        };
        for (job, teller) in &mut self.tellers {
            if about.is_none_or(|about| about == *job) {
                teller.on_event(news);
            }
        }
    }

    fn on_job_settled(&mut self, at: Time, job: JobId, reckoning: &LatencyBreakdown) {
        for (of, teller) in &mut self.tellers {
            if *of == job {
                teller.on_job_settled(at, job, reckoning);
            }
        }
    }
}
