//! Finds the suspect: the fax that best illustrates why a metric is higher or lower than the
//! scenario expects.

use std::collections::BTreeMap;

use crate::base::ids::JobId;
use crate::base::units::{Span, Time};
use crate::protocol::Node;
use crate::record::causes::LatencyBreakdown;
use crate::record::events::Annotation;
use crate::record::findings::HarmKind;
use crate::record::lateness::LateLimits;
use crate::record::metrics;
use crate::record::metrics::Subject;
use crate::scenario::Scenario;
use crate::simulation::{
    CallParties, Direction, Observer, Outcome, Settlement, TraceEvent, classify_harm,
};

/// Observes a run to find an example fax for a metric.
pub(crate) struct SuspectFinder {
    criterion: Criterion,
    late_limits: LateLimits,
    /// Restricts the search to one direction, if the metric is specific to one.
    direction: Option<Direction>,
    /// Restricts the search to one traffic source, by its index in the scenario, if the metric is
    /// specific to one.
    source_index: Option<u32>,
    /// For `SlowestResult`, the submission time of each fax that awaits a result. For
    /// `LongestWait`, the time of each fax's first call.
    timestamps: BTreeMap<JobId, Time>,
    /// The selected fax so far, with the duration by which it is ranked. The `First*` criteria rank
    /// every fax with zero, so that the first one stays selected.
    best: Option<(Span, JobId)>,
}

/// The criterion for selecting a fax.
#[derive(Clone, Copy)]
enum Criterion {
    /// The first fax whose settlement (the record of how it ended) satisfies the predicate.
    FirstSettlement(fn(&Settlement) -> bool),
    /// The first fax that is not delivered within this time.
    FirstOverdue(Span),
    /// The first fax that is unfinished when the run reaches its length.
    FirstInFlight,
    FirstLate,
    /// The first fax that the function extracts from an event.
    FirstEvent(fn(&TraceEvent) -> Option<JobId>),
    /// The fax with the longest delivery time.
    SlowestDelivery,
    /// The fax whose client waited longest for a result.
    SlowestResult,
    /// The fax that waited longest between being encoded and its first call.
    LongestWait,
}

impl Criterion {
    /// Returns the criterion for a `metric` that is too high or too low, or `None` if no single fax
    /// can illustrate that.
    fn for_metric(metric: &str, is_too_high: bool) -> Option<Self> {
        use Outcome::{Delivered, Failed, Lost, Rejected};

        Some(match (metrics::subject(metric), is_too_high) {
            (Subject::Lost, true) => Self::FirstSettlement(|it| it.outcome == Some(Lost)),
            (Subject::Rejected, true) | (Subject::Accessibility, false) => {
                Self::FirstSettlement(|it| it.outcome == Some(Rejected))
            }
            (Subject::Failed, true) => Self::FirstSettlement(|it| it.outcome == Some(Failed)),
            (Subject::Undelivered, true) => {
                Self::FirstSettlement(|job| matches!(job.outcome, Some(Lost | Rejected | Failed)))
            }
            (Subject::InFlight, true) => Self::FirstInFlight,
            (Subject::Pending, true) => Self::FirstSettlement(|it| it.outcome.is_none()),
            (Subject::Late, true) => Self::FirstLate,
            (Subject::Delivered | Subject::DeliveredShare, false) => {
                Self::FirstSettlement(|it| it.outcome != Some(Delivered))
            }
            (Subject::Blocked, true) => Self::FirstSettlement(|it| it.blocked),
            (Subject::Stranded, true) => Self::FirstSettlement(|it| it.stranded),
            // The `within` metric names a time limit for delivery.
            (Subject::Within, false) => Self::FirstOverdue(metrics::span(metric)?),
            (Subject::BusySignals, true) => Self::FirstEvent(|it| match it {
                TraceEvent::Dialled(dial) if dial.finds.is_busy() => Some(dial.job),
                _ => None,
            }),
            (Subject::Duplicates, true) => Self::FirstEvent(|it| match it {
                TraceEvent::Duplicated(job) => Some(*job),
                _ => None,
            }),
            (Subject::InDoubt, true) => Self::FirstEvent(|event| match event {
                TraceEvent::InDoubt { job, .. } => Some(*job),
                _ => None,
            }),
            (Subject::GivenUp, true) => Self::FirstEvent(|it| match it {
                TraceEvent::GivenUp(job) => Some(*job),
                _ => None,
            }),
            (Subject::Adopted, true) => Self::FirstEvent(|it| match it {
                TraceEvent::Adopted { job, .. } => Some(*job),
                _ => None,
            }),
            (Subject::Takeovers, true) => Self::FirstEvent(|it| match it {
                TraceEvent::Takeover(takeover) => Some(takeover.job),
                _ => None,
            }),
            (Subject::DeliveryTime, true) => Self::SlowestDelivery,
            (Subject::ResultTime | Subject::LateResults, true) => Self::SlowestResult,
            (Subject::Wait | Subject::LongWait, true) => Self::LongestWait,
            _ => return None,
        })
    }
}

impl SuspectFinder {
    /// Creates a finder for a `metric` that is too high or too low. Returns `None` if no single fax
    /// can illustrate that.
    pub(crate) fn new(scenario: &Scenario, metric: &str, is_too_high: bool) -> Option<Self> {
        let direction = metrics::direction(metric);
        let part = metrics::part(metric);
        let source_index = scenario.traffic.iter().position(|traffic| Some(&*traffic.name) == part);
        if part.is_some() && source_index.is_none() {
            return None;
        }
        let criterion = Criterion::for_metric(metric, is_too_high)?;
        // `FirstEvent` cannot filter by traffic source. Its only metric with a direction is about the busy
        // signals of callers, who are the ones that get them.
        if source_index.is_some() && matches!(criterion, Criterion::FirstEvent(_)) {
            return None;
        }
        let source_index = source_index.map(|index| index as u32);
        Some(Self {
            criterion,
            late_limits: scenario.late_limits(),
            direction,
            source_index,
            timestamps: BTreeMap::new(),
            best: None,
        })
    }

    /// Returns the selected fax, once the run has ended at `now`.
    pub(crate) fn finish(mut self, now: Time) -> Option<JobId> {
        if matches!(self.criterion, Criterion::SlowestResult) {
            // These clients are still waiting for a result.
            for (job, submitted_at) in std::mem::take(&mut self.timestamps) {
                self.consider(now.since(submitted_at), job);
            }
        }
        self.best.map(|(_, job)| job)
    }

    fn matches_filter(&self, direction: Direction, source_index: u32) -> bool {
        self.direction.is_none_or(|it| it == direction)
            && self.source_index.is_none_or(|it| it == source_index)
    }

    /// Keeps `job` if its `span` is the longest so far. The earliest wins a tie.
    fn consider(&mut self, span: Span, job: JobId) {
        if self.best.is_none_or(|(longest, _)| span > longest) {
            self.best = Some((span, job));
        }
    }

    fn on_settlement(&mut self, now: Time, settlement: &Settlement) {
        let elapsed = now.since(settlement.arrived);
        match self.criterion {
            Criterion::FirstSettlement(predicate) if predicate(settlement) => {
                self.consider(Span::ZERO, settlement.job);
            }
            Criterion::FirstOverdue(limit) => {
                let has_failed = !matches!(settlement.outcome, None | Some(Outcome::Delivered));
                if has_failed || elapsed > limit {
                    self.consider(Span::ZERO, settlement.job);
                }
            }
            Criterion::SlowestDelivery if settlement.outcome == Some(Outcome::Delivered) => {
                self.consider(elapsed, settlement.job);
            }
            // The sender of a rejected fax learns the result immediately.
            Criterion::SlowestResult if settlement.outcome == Some(Outcome::Rejected) => {
                self.timestamps.remove(&settlement.job);
            }
            Criterion::LongestWait => {
                let first_call_at = self.timestamps.remove(&settlement.job);
                if let (Some(first_call_at), Some(encoded_at)) = (first_call_at, settlement.coded)
                    && first_call_at >= encoded_at
                {
                    self.consider(first_call_at.since(encoded_at), settlement.job);
                }
            }
            _ => {}
        }
    }
}

impl Observer for SuspectFinder {
    fn reckon(&mut self, _: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        if matches!(self.criterion, Criterion::FirstLate)
            && self.matches_filter(job.direction, job.source)
            && let Some((HarmKind::Late, _)) =
                classify_harm(job, breakdown, self.late_limits.of(job.source))
        {
            self.consider(Span::ZERO, job.job);
        }
    }

    fn annotate(&mut self, _: Time, annotation: &Annotation) {
        let (job, span) = match (self.criterion, annotation) {
            (Criterion::FirstInFlight, Annotation::InFlightAtEnd(job)) => (job, Span::ZERO),
            (Criterion::SlowestDelivery, Annotation::NeverDelivered(job, until)) => {
                (job, until.since(job.arrived))
            }
            _ => return,
        };
        if self.matches_filter(job.direction, job.source) {
            self.consider(span, job.job);
        }
    }

    fn see(&mut self, now: Time, event: &TraceEvent) {
        match (self.criterion, event) {
            (Criterion::FirstEvent(extract_job), _) => {
                if let Some(job) = extract_job(event) {
                    self.consider(Span::ZERO, job);
                }
            }
            (_, TraceEvent::Settled(settlement))
                if self.matches_filter(settlement.direction, settlement.source) =>
            {
                self.on_settlement(now, settlement);
            }
            (
                Criterion::SlowestResult,
                &TraceEvent::Offered { job, direction, source, counted: true },
            ) if self.matches_filter(direction, source) => {
                self.timestamps.insert(job, now);
            }
            (Criterion::SlowestResult, TraceEvent::Departure(departure)) => {
                // Message `e` announces a received fax, and message `m` reports the result of a
                // sent one.
                let notifies_client = matches!(departure.to, Node::Client(_))
                    && matches!(departure.message.letter(), 'e' | 'm');
                if let Some(job) = departure.message.job().filter(|_| notifies_client)
                    && let Some(submitted_at) = self.timestamps.remove(&job)
                {
                    self.consider(now.since(submitted_at), job);
                }
            }
            (Criterion::LongestWait, &TraceEvent::CallBegins(CallParties { job, .. })) => {
                self.timestamps.entry(job).or_insert(now);
            }
            _ => {}
        }
    }
}
