//! Writes a run as a story: its event log in sentences. Sentences are buffered briefly so that
//! related ones can be merged or cancel each other. The wording is defined in `report::story`.

use std::collections::VecDeque;
use std::io::Write;

use super::listener::{TraceListener, TraceNotification};
use super::{TraceError, TraceSource, WriteErrorSlot, has_letters};
use crate::base::ids::JobId;
use crate::base::units::{Span, Time};
use crate::node::systems::step_log::{StepLog, StepNote};
use crate::protocol::Node;
use crate::record::causes::{FailureReason, LatencyBreakdown};
use crate::report::story::NetworkEvent;
use crate::report::story::{self, JobEvent, Sentence};
use crate::scenario::Scenario;
use crate::simulation::TraceEvent;

/// How long a sentence is buffered, during which a later one may merge with it or cancel it. For
/// example, if a server keeps a sending fax machine waiting (T.30 RNR) for less than this, neither
/// the start nor the end of the wait is reported.
pub(super) const DEBOUNCE: Span = Span::from_secs(1);

/// Writes the story to `out`, limited to `job` if given. Returns the number of sentences. With a
/// `job`, the network events that are included as context are not counted.
pub(crate) fn write<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let write_error = WriteErrorSlot::default();
    let has_letters = has_letters(source.scenario());
    let write_line = |at, sentence: &Sentence<'_>| {
        let line = story::line_with_clock(source.clock_start(), P::position(at), sentence);
        if let Err(error) = writeln!(out, "{}", worded(line, has_letters)) {
            write_error.borrow_mut().get_or_insert(error);
        }
    };
    let mut narrator = Narrator::new(job, write_line);
    source.narrate(&mut narrator, &write_error)?;
    let count = narrator.finish();
    let flushed = out.flush();
    write_error.take().map_or(flushed, Err).map(|()| count).map_err(TraceError::Write)
}

/// Returns the lines of the story, limited to `job` if given. If `start`, an offset from Monday
/// 00:00, is given, the lines show weekdays and times of day.
pub(crate) fn lines<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    start: Option<Span>,
) -> Result<Vec<String>, TraceError> {
    Ok(in_words_of(source.scenario(), lines_with_letters(source, job, start)?))
}

/// Removes the patent's letters from the `lines` of a story, if `scenario` has a protocol of the user's.
pub(crate) fn in_words_of(scenario: &Scenario, lines: Vec<String>) -> Vec<String> {
    let has_letters = has_letters(scenario);
    lines.into_iter().map(|line| worded(line, has_letters)).collect()
}

fn worded(line: String, has_letters: bool) -> String {
    if has_letters { line } else { story::without_letter(&line) }
}

/// Like [`lines`], with the letters of messages under any policy.
pub(crate) fn lines_with_letters<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    start: Option<Span>,
) -> Result<Vec<String>, TraceError> {
    let mut lines = Vec::new();
    let on_sentence = |at, sentence: &Sentence<'_>| {
        lines.push(story::line_with_clock(start, P::position(at), sentence));
    };
    let mut narrator = Narrator::new(job, on_sentence);
    source.narrate(&mut narrator, &WriteErrorSlot::default())?;
    narrator.finish();
    Ok(lines)
}

/// Like [`lines`], with what `steps` records inside the nodes. Each such line follows the sentences of
/// its instant. For a source that replays a recording, `steps` must have run during that recording.
pub(crate) fn lines_with_steps<P: TraceSource>(
    source: &P,
    job: Option<JobId>,
    steps: StepLog,
) -> Result<Vec<String>, TraceError> {
    let start = source.clock_start();
    let mut sentences = Vec::new();
    let has_letters = has_letters(source.scenario());
    let mut narrator = Narrator::new(job, |at, sentence: &Sentence<'_>| {
        let order = if sentence.is_end() { Time::MAX } else { at };
        let line = story::line_with_clock(start, P::position(at), sentence);
        sentences.push((order, worded(line, has_letters)));
    });
    source.narrate(&mut narrator, &WriteErrorSlot::default())?;
    if narrator.finish() == 0 && job.is_some() {
        return Ok(Vec::new());
    }
    let mut sentences = sentences.into_iter().peekable();
    let mut lines = Vec::new();
    for StepNote { at, server, jobs, text } in steps.finish() {
        while let Some((_, line)) = sentences.next_if(|(order, _)| *order <= at) {
            lines.push(line);
        }
        if job.zip(jobs).is_none_or(|(job, jobs)| jobs.contains(&job)) {
            let name = source.scenario().name_of(Node::Server(server));
            lines.push(story::line_with_clock(start, P::position(at), &format!("{name} {text}")));
        }
    }
    lines.extend(sentences.map(|(_, line)| line));
    Ok(lines)
}

/// Returns the first `head_len` and last `tail_len` of `lines`, with a note if any lie between.
pub(crate) fn without_middle(
    mut lines: Vec<String>,
    (head_len, tail_len): (usize, usize),
) -> Vec<String> {
    let omitted = lines.len().saturating_sub(head_len + tail_len);
    if omitted > 0 {
        lines.splice(head_len..head_len + omitted, [format!("  ... {omitted} more ...")]);
    }
    lines
}

/// Filters and merges the sentences of a run, and passes them to a callback in chronological order.
pub(crate) struct Narrator<'r, F> {
    /// The selected job, or `None` to report all jobs.
    job: Option<u32>,
    /// Sentences that may still be merged or cancelled, with their times.
    recent: VecDeque<(Time, Sentence<'r>)>,
    /// The time at which the selected job was submitted.
    submitted_at: Option<Time>,
    /// Network events, such as failures, that are emitted only if a sentence about the selected job
    /// follows. An event from before the job's submission is dropped once the condition that it
    /// reports has ended.
    deferred: Vec<(Time, Sentence<'r>)>,
    /// The servers that peers have called since the selected job was submitted, to see whether they are up.
    probed: Vec<&'r str>,
    /// The number of sentences emitted, excluding network events that are only context for the
    /// selected job.
    sentence_count: u64,
    on_sentence: F,
}

impl<'r, F: FnMut(Time, &Sentence<'r>)> TraceListener<'r> for Narrator<'r, F> {
    fn follows(&self, job: JobId) -> bool {
        self.job.is_none_or(|selected| selected == job.0)
    }

    fn on_event(&mut self, notification: &TraceNotification<'r>) {
        if matches!(notification.event, TraceEvent::Offered { job, .. } if Some(job.0) == self.job)
        {
            self.submitted_at.get_or_insert(notification.at);
        }
        match &notification.sentence {
            Some(sentence) => self.push(notification.at, sentence.clone()),
            None => self.flush(Some(notification.at)),
        }
    }

    fn on_job_settled(&mut self, at: Time, job: JobId, breakdown: &LatencyBreakdown) {
        // Report the latency breakdown only for a selected job. In the story of a whole run, it
        // would add a sentence to every job.
        if self.job == Some(job.0) && breakdown.spent.total() > Span::ZERO {
            let durations_by_cause = breakdown.spent.by_size().into_iter();
            let durations_by_cause = durations_by_cause
                .map(|(cause, span)| (cause.story_words(), span.as_secs_f64()))
                .collect();
            let end_reason = breakdown.end.map(FailureReason::story_words);
            self.push(at, Sentence::Job(job.0, JobEvent::Reckoned(durations_by_cause, end_reason)));
        }
    }
}

impl<'r, F: FnMut(Time, &Sentence<'r>)> Narrator<'r, F> {
    pub(super) fn selected_job(&self) -> Option<JobId> {
        self.job.map(JobId)
    }

    /// Adds `sentence` to the story if it is relevant to the selected job.
    pub(crate) fn push(&mut self, now: Time, sentence: Sentence<'r>) {
        self.flush(Some(now));
        let sentence_job = sentence.job();
        // A sentence without a job is context for the selected job, unless it applies to all jobs
        // alike and would only add clutter.
        let is_relevant =
            sentence_job == self.job || sentence_job.is_none() && !sentence.concerns_all_jobs();
        if self.job.is_none() || is_relevant {
            self.buffer(now, sentence);
        }
    }

    /// Creates a narrator for `job`, or for all jobs if `None`.
    pub(crate) fn new(job: Option<JobId>, on_sentence: F) -> Self {
        Self {
            job: job.map(|job| job.0),
            recent: VecDeque::new(),
            submitted_at: None,
            deferred: Vec::new(),
            probed: Vec::new(),
            sentence_count: 0,
            on_sentence,
        }
    }

    /// Flushes the buffered sentences after the run and returns the number of sentences, excluding
    /// network events that are only context for the selected job.
    pub(crate) fn finish(mut self) -> u64 {
        self.flush(None);
        self.sentence_count
    }

    /// Buffers `sentence`. If it cancels a recent sentence, both are dropped, and if it can be
    /// merged into one, it is. Otherwise it is inserted, ahead of any simultaneous sentence that
    /// reports one of its consequences.
    fn buffer(&mut self, now: Time, sentence: Sentence<'r>) {
        let recent = &mut self.recent;
        if let Some(index) = recent.iter().position(|(_, earlier)| sentence.undoes(earlier)) {
            recent.remove(index);
        } else if !recent.iter_mut().any(|(at, earlier)| earlier.try_merge(&sentence, *at == now)) {
            let is_consequence =
                |(at, other): &(Time, Sentence)| *at == now && sentence.leads_to(other);
            let index = recent.iter().position(is_consequence).unwrap_or(recent.len());
            recent.insert(index, (now, sentence));
        }
    }

    /// Flushes the sentences that are too old to change at `now`, or all sentences if `now` is
    /// `None`.
    fn flush(&mut self, now: Option<Time>) {
        let is_final = |at: Time| now.is_none_or(|now| now.since(at) >= DEBOUNCE);
        while let Some((at, mut sentence)) = self.recent.pop_front_if(|(at, _)| is_final(*at)) {
            // With a selected job, sentences about no job are only context.
            let is_main_sentence = self.job.is_none() || sentence.job().is_some();
            if !is_main_sentence && self.submitted_at.is_none_or(|submitted_at| at < submitted_at) {
                // The job has not been submitted yet, so keep only the conditions that still hold.
                self.deferred.retain(|(_, earlier)| !sentence.outdates(earlier));
                if sentence.lasts() {
                    self.deferred.push((at, sentence));
                }
                continue;
            }
            self.submitted_at.get_or_insert(at);
            if !is_main_sentence && let Sentence::Network(NetworkEvent::Calls(_, peer)) = sentence {
                if self.probed.contains(&peer) {
                    continue;
                }
                self.probed.push(peer);
                sentence = Sentence::Network(NetworkEvent::KeepsBeingCalled(peer));
            }
            // A closing sentence, such as an invariant violation, is emitted unless the story is
            // empty.
            let ends_story = self.sentence_count > 0 && sentence.is_end();
            self.deferred.push((at, sentence));
            if is_main_sentence || ends_story {
                self.sentence_count += 1;
                for (at, sentence) in self.deferred.drain(..) {
                    (self.on_sentence)(at, &sentence);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{self, Overrides, Scenario};
    use crate::simulation::Simulation;
    use crate::tests::size::quick_or_full;
    use crate::trace::listener::TraceObserver;
    use crate::verify::fuzz::generator;
    use crate::verify::fuzz::plan::BaseNetwork;

    const NETWORK: &str = include_str!("../../scenarios/study/holes.toml");

    /// Makes an observer pass on the events of all jobs, or of none.
    struct FollowsAll(bool);

    impl TraceListener<'_> for FollowsAll {
        fn follows(&self, _: JobId) -> bool {
            self.0
        }

        fn on_event(&mut self, _: &TraceNotification<'_>) {}
    }

    fn story_of(
        scenario: &Scenario,
        job: JobId,
        other_listener: FollowsAll,
    ) -> Vec<(Time, String)> {
        let mut story = Vec::new();
        let narrator = Narrator::new(Some(job), |at, sentence: &Sentence<'_>| {
            story.push((at, sentence.to_string()));
        });
        let mut observer =
            TraceObserver::with_early_call_reports(scenario, (narrator, other_listener));
        let mut run = Simulation::new(scenario, &mut observer);
        while run.advance(Time::ZERO + Span::from_secs(3_600)) {}
        drop(run);
        observer.listener.0.finish();
        story
    }

    #[test]
    fn story_of_a_job_needs_no_events_of_other_jobs() {
        let seeds = quick_or_full(2, 8);
        let mut sentence_count = 0;
        for policy in ["patent", "hardened", "shared-queue", "ideal-pool"] {
            let overrides = Overrides { seed: None, set: vec![format!("policy={policy}")] };
            let loaded = scenario::parse("holes.toml", NETWORK, &overrides).unwrap();
            let network = BaseNetwork::new("holes.toml", &loaded);
            for seed in 1..=seeds {
                let scenario = network.apply_plan(&generator::plan(&network, seed)).unwrap();
                let job = JobId(seed as u32);
                let story = story_of(&scenario, job, FollowsAll(false));
                assert_eq!(
                    story,
                    story_of(&scenario, job, FollowsAll(true)),
                    "{policy}, seed {seed}"
                );
                sentence_count += story.len();
            }
        }
        assert!(sentence_count as u64 > 25 * seeds, "{sentence_count}");
    }
}
