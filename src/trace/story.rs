//! The run as a story: sentences are written soon after what they tell of happens, when it is known
//! which of them become one, or none. Never knows what a sentence says.

use std::collections::VecDeque;
use std::io::Write;

use super::news::{Listener, News};
use super::{Play, TraceError, WriteErrorSlot};
use crate::ids::JobId;
use crate::record::causes::{FailureReason, LatencyBreakdown};
use crate::report::story::{self, JobEvent, Sentence};
use crate::simulation::TraceEvent;
use crate::units::{Span, Time};

/// For how long a sentence may still change: what lasts less is not told.
pub(super) const SOON: Span = Span::from_secs(1);

/// Plays and writes the story, of one job where one is given; how many sentences it has of those
/// asked for.
pub(crate) fn write<P: Play>(
    play: &P,
    job: Option<JobId>,
    out: &mut dyn Write,
) -> Result<u64, TraceError> {
    let trouble = WriteErrorSlot::default();
    let write = |at, said: &Sentence<'_>| {
        if let Err(error) =
            writeln!(out, "{}", story::line_with_clock(play.start(), P::at(at), said))
        {
            trouble.borrow_mut().get_or_insert(error);
        }
    };
    let mut teller = Teller::new(job, write);
    play.tell(&mut teller, &trouble)?;
    let told = teller.finish();
    let flushed = out.flush();
    trouble.take().map_or(flushed, Err).map(|()| told).map_err(TraceError::Write)
}

/// The story, of one job where one is given. It has weekdays and times of day with a `start`: so long after a Monday's midnight.
pub(crate) fn lines<P: Play>(
    play: &P,
    job: Option<JobId>,
    start: Option<Span>,
) -> Result<Vec<String>, TraceError> {
    let mut lines = Vec::new();
    let hear = |at, said: &Sentence<'_>| lines.push(story::line_with_clock(start, P::at(at), said));
    let mut teller = Teller::new(job, hear);
    play.tell(&mut teller, &WriteErrorSlot::default())?;
    teller.finish();
    Ok(lines)
}

/// Tells a run: each sentence with its instant, in order.
pub(crate) struct Teller<'r, F> {
    /// The only job that is told of.
    job: Option<u32>,
    /// Sentences that may still change, and since when.
    recent: VecDeque<(Time, Sentence<'r>)>,
    /// When that job came.
    came: Option<Time>,
    /// What happens to the network between two sentences that were asked for; of what was before the job
    /// came, what is still so.
    held: Vec<(Time, Sentence<'r>)>,
    told: u64,
    hear: F,
}

impl<'r, F: FnMut(Time, &Sentence<'r>)> Listener<'r> for Teller<'r, F> {
    fn hear(&mut self, news: &News<'r>) {
        if matches!(news.what, TraceEvent::Offered { job, .. } if Some(job.0) == self.job) {
            self.came.get_or_insert(news.at);
        }
        match &news.said {
            Some(sentence) => self.say(news.at, sentence.clone()),
            None => self.tell(Some(news.at)),
        }
    }

    fn reckoned(&mut self, at: Time, job: JobId, reckoning: &LatencyBreakdown) {
        // The story of all would have it for each.
        if self.job == Some(job.0) && reckoning.spent.total() > Span::ZERO {
            let times = reckoning.spent.by_size().into_iter();
            let times =
                times.map(|(cause, span)| (cause.story_words(), span.as_secs_f64())).collect();
            let why = reckoning.end.map(FailureReason::story_words);
            self.say(at, Sentence::Job(job.0, JobEvent::Reckoned(times, why)));
        }
    }
}

impl<'r, F: FnMut(Time, &Sentence<'r>)> Teller<'r, F> {
    /// Tells this as well, if it is about what was asked for.
    pub(crate) fn say(&mut self, now: Time, sentence: Sentence<'r>) {
        self.tell(Some(now));
        let about = sentence.job();
        let concerns = about == self.job || about.is_none() && !sentence.concerns_all_jobs();
        if self.job.is_none() || concerns {
            self.add(now, sentence);
        }
    }

    /// Tells of one job where one is given, and of all otherwise.
    pub(crate) fn new(job: Option<JobId>, hear: F) -> Self {
        Self {
            job: job.map(|job| job.0),
            recent: VecDeque::new(),
            came: None,
            held: Vec::new(),
            told: 0,
            hear,
        }
    }

    /// Tells the rest, after the run; how many lines there were of those asked for.
    pub(crate) fn finish(mut self) -> u64 {
        self.tell(None);
        self.told
    }

    fn add(&mut self, now: Time, sentence: Sentence<'r>) {
        let recent = &mut self.recent;
        if let Some(begin) = recent.iter().position(|(_, earlier)| sentence.undoes(earlier)) {
            recent.remove(begin);
        } else if !recent.iter_mut().any(|(at, earlier)| earlier.try_merge(&sentence, *at == now)) {
            let follows = |(at, other): &(Time, Sentence)| *at == now && sentence.leads_to(other);
            let place = recent.iter().position(follows).unwrap_or(recent.len());
            recent.insert(place, (now, sentence));
        }
    }

    /// Tells the sentences that can't change any more, now or ever.
    fn tell(&mut self, now: Option<Time>) {
        let is_over = |at: Time| now.is_none_or(|now| now.since(at) >= SOON);
        while let Some((at, sentence)) = self.recent.pop_front_if(|(at, _)| is_over(*at)) {
            let is_asked_for = self.job.is_none() || sentence.job().is_some();
            if !is_asked_for && self.came.is_none_or(|came| at < came) {
                self.held.retain(|(_, earlier)| !sentence.outdates(earlier));
                if sentence.lasts() {
                    self.held.push((at, sentence));
                }
                continue;
            }
            self.came.get_or_insert(at);
            let is_end = self.told > 0 && sentence.is_end();
            self.held.push((at, sentence));
            if is_asked_for || is_end {
                self.told += 1;
                for (at, sentence) in self.held.drain(..) {
                    (self.hear)(at, &sentence);
                }
            }
        }
    }
}
