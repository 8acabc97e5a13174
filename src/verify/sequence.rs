//! Checks whether any one fax's messages contain an expected sequence, allowing other messages in
//! between. The sequences come from the `messages` key of the scenario's `expect` entries.

use super::letters;
use crate::base::ids::JobId;
use crate::base::ordering::CompactMap;
use crate::base::units::Time;
use crate::scenario::Scenario;
use crate::simulation::{Observer, TraceEvent};

/// Matches the messages of every fax in a run against expected sequences.
pub(crate) struct SequenceMatcher<'s> {
    scenario: &'s Scenario,
    sequences: Vec<SequenceProgress<'s>>,
}

struct SequenceProgress<'s> {
    /// The expected messages, as written in the scenario.
    expected: &'s [String],
    /// The number of expected messages that each fax has matched.
    matched: CompactMap<JobId, usize>,
    best: BestMatch,
}

/// The fax that matched the most messages, with that count. In a tie, the fax that reached the
/// count first wins. `None` if no fax matched the first message.
pub(crate) type BestMatch = Option<(JobId, usize)>;

impl<'s> SequenceMatcher<'s> {
    /// Creates a matcher for the scenario's expectations with the given indices.
    pub(crate) fn new(
        scenario: &'s Scenario,
        expectation_indices: impl IntoIterator<Item = usize>,
    ) -> Self {
        let new_progress = |index: usize| SequenceProgress {
            expected: &scenario.expect[index].messages,
            matched: CompactMap::new(),
            best: None,
        };
        Self { scenario, sequences: expectation_indices.into_iter().map(new_progress).collect() }
    }

    /// Returns the best match for each expectation.
    pub(crate) fn finish(self) -> impl Iterator<Item = BestMatch> {
        self.sequences.into_iter().map(|sequence| sequence.best)
    }
}

impl Observer for SequenceMatcher<'_> {
    fn see(&mut self, _: Time, event: &TraceEvent) {
        let TraceEvent::Departure(departure) = event else { return };
        let Some(job) = departure.message.job() else { return };
        for SequenceProgress { expected, matched, best } in &mut self.sequences {
            let count = matched.get(&job).copied().unwrap_or(0);
            let Some(next) = expected.get(count) else { continue };
            // An expected message is either its one-letter type code alone, or a full line `<from>
            // <to> <letter> <route>`, where the route is `lan` or `pstn`.
            let is_next = match next.len() {
                1 => next.starts_with(departure.message.letter()),
                _ => *next == letters::format_line(self.scenario, departure),
            };
            if is_next {
                matched.insert(job, count + 1);
                if best.is_none_or(|(_, best_count)| count + 1 > best_count) {
                    *best = Some((job, count + 1));
                }
            }
        }
    }
}
