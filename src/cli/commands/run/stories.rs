//! Produces the stories of a few selected jobs by repeating the run. A story describes a job's
//! events in sentences.

use std::cell::RefCell;

use crate::base::ids::JobId;
use crate::base::units::Time;
use crate::cli::exit::Failure;
use crate::cli::runner::ConsoleDriver;
use crate::record::causes::LatencyBreakdown;
use crate::record::time_series::NotableJob;
use crate::report::story::Sentence;
use crate::scenario::Scenario;
use crate::trace::ScenarioRun;
use crate::trace::listener::{TraceListener, TraceNotification, TraceObserver};
use crate::trace::story::Narrator;

const MAX_STORY_LINES: usize = 60;

pub(super) fn fill_in(scenario: &Scenario, jobs: &mut [NotableJob]) -> Result<(), Failure> {
    if jobs.is_empty() {
        return Ok(());
    }
    let lines_by_job: Vec<_> = jobs.iter().map(|_| RefCell::new(Vec::new())).collect();
    let narrators = jobs.iter().zip(&lines_by_job).map(|(job, lines)| {
        let on_sentence = |at: Time, sentence: &Sentence<'_>| {
            lines.borrow_mut().push((at.as_secs_f64(), sentence.to_plain_text(None)));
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
        job.story = lines.into_inner();
        if let Some(&(at, _)) = job.story.get(MAX_STORY_LINES) {
            let omitted = job.story.split_off(MAX_STORY_LINES).len();
            job.story.push((at, format!("{omitted} more events follow.")));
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
