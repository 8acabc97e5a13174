//! Produces the stories of a few selected jobs by repeating the run. A story describes a job's
//! events in sentences.

use std::cell::RefCell;

use crate::base::ids::JobId;
use crate::base::units::{Span, Time};
use crate::cli::exit::Failure;
use crate::cli::runner::ConsoleDriver;
use crate::record::causes::LatencyBreakdown;
use crate::record::time_series::NotableJob;
use crate::report::format::Timestamp;
use crate::report::story::{self, Sentence};
use crate::scenario::Scenario;
use crate::trace::ScenarioRun;
use crate::trace::listener::{TraceListener, TraceNotification, TraceObserver};
use crate::trace::story::Narrator;

const MAX_STORY_LINES: usize = 60;

/// Fills in the story of each of `jobs`. `start` is the start of the run, as an offset from Monday
/// 00:00. If it is given, each line also shows the weekday and time of day.
pub(super) fn fill_in(
    scenario: &Scenario,
    start: Option<Span>,
    jobs: &mut [NotableJob],
) -> Result<(), Failure> {
    if jobs.is_empty() {
        return Ok(());
    }
    let lines_by_job: Vec<_> = jobs.iter().map(|_| RefCell::new(Vec::new())).collect();
    let narrators = jobs.iter().zip(&lines_by_job).map(|(job, lines)| {
        let on_sentence = |at, sentence: &Sentence<'_>| {
            lines.borrow_mut().push(story::line_with_clock(
                start,
                Timestamp::Instant(at),
                sentence,
            ));
        };
        (JobId(job.job), Narrator::new(Some(JobId(job.job)), on_sentence))
    });
    let mut observer = TraceObserver::with_early_call_reports(
        scenario,
        JobDispatcher { narrators: narrators.collect() },
    );
    ScenarioRun::new(scenario, &ConsoleDriver).follow_while(&mut observer, &|| true)?;
    for (_, narrator) in observer.listener.narrators {
        narrator.finish();
    }
    for (job, lines) in jobs.iter_mut().zip(lines_by_job) {
        let lines = lines.into_inner();
        let omitted = lines.len().saturating_sub(MAX_STORY_LINES);
        job.story = lines.into_iter().take(MAX_STORY_LINES).collect();
        if omitted > 0 {
            job.story.push(format!("... and {omitted} more"));
        }
    }
    Ok(())
}

/// Forwards each event to the narrator of its job, which turns it into sentences. Sentences about
/// the network go to all narrators.
struct JobDispatcher<'s, F> {
    narrators: Vec<(JobId, Narrator<'s, F>)>,
}

impl<'s, F: FnMut(Time, &Sentence<'s>)> TraceListener<'s> for JobDispatcher<'s, F> {
    fn follows(&self, job: JobId) -> bool {
        self.narrators.iter().any(|(narrated_job, _)| *narrated_job == job)
    }

    fn on_event(&mut self, event: &TraceNotification<'s>) {
        let event_job = event.event.job();
        if event_job.is_none() && event.sentence.as_ref().is_none_or(Sentence::concerns_all_jobs) {
            return;
        }
        for (job, narrator) in &mut self.narrators {
            if event_job.is_none_or(|event_job| event_job == *job) {
                narrator.on_event(event);
            }
        }
    }

    fn on_job_settled(&mut self, at: Time, job: JobId, breakdown: &LatencyBreakdown) {
        for (narrated_job, narrator) in &mut self.narrators {
            if *narrated_job == job {
                narrator.on_job_settled(at, job, breakdown);
            }
        }
    }
}
