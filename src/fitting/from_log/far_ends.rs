//! Fits the remote fax machines of a model: how often calls to them and from them fail. Calls that
//! failed because of the site's own equipment do not count.

use super::SiteLog;
use super::model::{CALLERS_NAME, REMOTE_NAME, mean_secs};
use crate::base::ordering::{CompactMap, CompactSet};
use crate::base::statistics::binomial::proportion_interval;
use crate::scenario::ScenarioWriter;
use crate::scenario::call_logs::{Call, CallOutcome, Direction, FailureGap, LoggedFax, StringId};

/// A phone number is considered dead if it was called at least this often and never answered.
const DEAD_NUMBER_MIN_CALLS: usize = 3;
/// The range of a probability has a confidence of 99 %, because all four of a model should hold.
const RANGE_DEVIATIONS: f64 = 2.576;
/// The comment on a probability for which the log lacks calls.
const OMITTED_CALLS_NOTE: &str = "not measured: the system has not logged all unanswered calls";

/// How often something happened in a number of trials.
#[derive(Clone, Copy)]
struct Frequency {
    events: usize,
    trials: usize,
}

impl Frequency {
    /// Returns the probability, rounded down so that those of one call sum to at most 1.
    fn probability(self) -> f64 {
        (self.events as f64 / self.trials.max(1) as f64 * 1e4).floor() / 1e4
    }

    /// Writes the probability as `key` of the current table, with its `meaning` and range.
    fn write(self, key: &str, meaning: &str, writer: &mut ScenarioWriter) {
        let range = proportion_interval(self.events, self.trials.max(1), RANGE_DEVIATIONS);
        let low = (range.low * 1e4).floor() / 1e4;
        let high = (range.high * 1e4).ceil() / 1e4;
        writer.key_with_note(
            key,
            self.probability(),
            &format!("{meaning}; the log allows {low} to {high}"),
        );
    }
}

fn count_with_outcome(calls: &[&Call], outcome: CallOutcome) -> usize {
    calls.iter().filter(|call| call.outcome == outcome).count()
}

impl SiteLog {
    /// Returns the numbers that were called repeatedly, and at which nobody ever answered.
    pub(super) fn dead_numbers(&self) -> CompactSet<StringId> {
        let mut calls_by_number: CompactMap<StringId, usize> = CompactMap::new();
        for call in self.ordinary_outgoing_calls() {
            *calls_by_number.entry(call.far.name).or_default() += 1;
        }
        let number_count = calls_by_number.len();
        let wrong_numbers =
            self.faxes_to_wrong_numbers().into_iter().map(|fax| self.first_call(fax));
        let answered = self.outgoing_calls().filter(|call| call.outcome.is_connected());
        for call in answered.chain(wrong_numbers) {
            calls_by_number.remove(&call.far.name);
        }
        calls_by_number.retain(|number, calls| {
            *calls >= DEAD_NUMBER_MIN_CALLS && !self.log.resolve(*number).is_empty()
        });
        // If every number looks dead, the fault is more likely at the site than at the remote ends,
        // so no number is reported as dead.
        if calls_by_number.len() == number_count {
            return CompactSet::new();
        }
        calls_by_number.into_keys().collect()
    }

    /// Writes the remote fax machines: recipients, callers and dead numbers.
    pub(super) fn write_facsimiles(
        &self,
        dead: &CompactSet<StringId>,
        writer: &mut ScenarioWriter,
    ) {
        let (to_dead, to_live): (Vec<&Call>, Vec<&Call>) =
            self.ordinary_outgoing_calls().partition(|call| dead.contains(&call.far.name));
        writer.table(&["facsimiles", REMOTE_NAME]).key_with_note(
            "lines",
            1_000,
            "all remote fax machines, as one group",
        );
        if !self.recorded_details().has_failures {
            let note = match self.log.reading.failure_gap {
                Some(_) => OMITTED_CALLS_NOTE,
                None => "the log contains only answered calls",
            };
            writer.key_with_note("busy", 0.0, note);
        } else if !to_live.is_empty() {
            self.write_unconnected_calls(&to_live, writer);
        }
        let dropped = count_with_outcome(&to_live, CallOutcome::Dropped);
        if dropped > 0 {
            let pages: usize = to_live
                .iter()
                .map(|it| it.pages.max(u32::from(it.outcome == CallOutcome::Completed)) as usize)
                .sum();
            let drops = Frequency { events: dropped, trials: pages + dropped };
            drops.write("fails-in-page", "probability per page that the call drops", writer);
        }
        if self.caller_name() != REMOTE_NAME {
            let facsimile = writer.table(&["facsimiles", CALLERS_NAME]);
            facsimile.key_with_note("lines", 1_000, "the remote fax machines that call this site");
            if let Some(probability) = self.reception_failure_probability() {
                let note =
                    "probability per call, fitted to the line time of failed calls in the log";
                facsimile.key_with_note("fails-before-page", probability, note);
            }
        }
        if !to_dead.is_empty() {
            let events = count_with_outcome(&to_dead, CallOutcome::Busy);
            let busy = Frequency { events, trials: to_dead.len() }.probability();
            let facsimile = writer.table(&["facsimiles", "dead"]);
            facsimile.key_with_note(
                "lines",
                1_000,
                &format!("numbers that never answer ({} in the log)", dead.len()),
            );
            facsimile.key("busy", busy).key("no-answer", 1.0 - busy);
        }
    }

    /// Writes how often `calls`, which are outgoing, reach no fax machine.
    fn write_unconnected_calls(&self, calls: &[&Call], writer: &mut ScenarioWriter) {
        let trials = calls.iter().filter(|call| !self.log.is_continuation(call)).count();
        let busy = Frequency { events: count_with_outcome(calls, CallOutcome::Busy), trials };
        let wrong_numbers = self.faxes_to_wrong_numbers();
        let calls_to_wrong_numbers = wrong_numbers.iter().flat_map(|fax| self.calls_of(fax));
        let answered_by_person = calls_to_wrong_numbers
            .filter(|call| call.outcome == CallOutcome::NoCarrier && self.is_ordinary(call))
            .count();
        let unanswered = calls.iter().filter(|call| call.outcome.is_unanswered()).count();
        let no_answer = Frequency { events: unanswered - answered_by_person, trials };
        match self.log.reading.failure_gap {
            None => {
                busy.write("busy", "probability that the far end is busy", writer);
                no_answer.write("no-answer", "probability that nobody answers", writer);
            }
            Some(FailureGap::Causes) => {
                writer.key_with_note("busy", 0.0, "not measured: it is part of `no-answer`");
                no_answer.write("no-answer", "probability of a busy number or no answer", writer);
            }
            Some(FailureGap::Calls { .. }) => {
                writer.key_with_note("busy", busy.probability(), OMITTED_CALLS_NOTE);
                writer.key_with_note("no-answer", no_answer.probability(), OMITTED_CALLS_NOTE);
            }
        }

        if !wrong_numbers.is_empty() {
            let is_connected =
                |fax: &&LoggedFax| self.calls_of(fax).any(|it| it.outcome.is_connected());
            let connected = self.faxes(Direction::Outgoing).filter(is_connected).count();
            let events = wrong_numbers.len();
            let wrong = Frequency { events, trials: events + connected };
            wrong.write("person-answers", "share of faxes to wrong numbers", writer);
        }
    }

    fn ordinary_outgoing_calls(&self) -> impl Iterator<Item = &Call> {
        self.outgoing_calls().filter(|call| self.is_ordinary(call))
    }

    /// Returns the incoming calls that ended before the first page, apart from those in outages.
    pub(super) fn ordinary_failed_receptions(&self) -> impl Iterator<Item = &Call> {
        let calls = self.failed_receptions.iter().map(|fax| self.first_call(fax));
        calls.filter(|call| self.is_ordinary(call))
    }

    /// Returns the name of the facsimile that originates incoming calls. It differs from the one
    /// that receives outgoing calls if the log has failed receptions or dropped outgoing calls, so
    /// that each direction has its own failure rate.
    pub(super) fn caller_name(&self) -> &'static str {
        let has_incoming = self.faxes(Direction::Incoming).next().is_some();
        let has_failures = self.ordinary_failed_receptions().next().is_some()
            || self.ordinary_outgoing_calls().any(|it| it.outcome == CallOutcome::Dropped);
        if has_incoming && has_failures { CALLERS_NAME } else { REMOTE_NAME }
    }

    /// Returns the probability that an incoming call fails before the first page, if any did.
    ///
    /// In the simulation, such a call takes on average half as long as a successful one, whereas
    /// the logged ones may be shorter or longer. The probability is therefore fitted to the total
    /// line time of the failed calls, not to their number.
    pub(super) fn reception_failure_probability(&self) -> Option<f64> {
        let failed_calls = self.ordinary_failed_receptions().count() as f64;
        let received = self.faxes(Direction::Incoming);
        let mean_success_secs =
            mean_secs(received.filter_map(|fax| self.log.calls[fax.last_call()].duration));
        let mean_failure_secs =
            mean_secs(self.ordinary_failed_receptions().filter_map(|call| call.duration));
        let equivalent_failures = match (mean_failure_secs, mean_success_secs) {
            (Some(mean_failure_secs), Some(mean_success_secs)) => {
                failed_calls * mean_failure_secs * 2.0 / mean_success_secs
            }
            _ => failed_calls,
        };
        let received_count = self.faxes(Direction::Incoming).count() as f64;
        let probability = (equivalent_failures / (equivalent_failures + received_count)).min(0.99);
        let probability = (probability * 1e4).round() / 1e4;
        (0.0 < probability && received_count > 0.0).then_some(probability)
    }
}
