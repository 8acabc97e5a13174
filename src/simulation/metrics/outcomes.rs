//! Counts the outcomes and times of faxes, for each direction and for each traffic source.

use std::sync::Arc;

use super::on_time::OnTimeCounter;
use crate::base::units::{Span, Time};
use crate::record::causes::{CauseTotals, LatencyBreakdown};
use crate::record::events::{Direction, Outcome, Settlement};
use crate::record::lateness::LateLimits;
use crate::record::spans::SpanSample;
use crate::record::time_samples::FaxTimes;
use crate::record::{FaxStats, JobCounts, Record};
use crate::scenario::{Scenario, Traffic};

/// Returns for each source the direction that has all its faxes and no others, if there is one. Such a
/// source needs no totals of its own.
pub(super) fn sole_directions(scenario: &Scenario) -> Vec<Option<Direction>> {
    let directions: Vec<_> = scenario.traffic.iter().map(Traffic::directions).collect();
    let mut sources = [0; 3];
    for &direction in directions.iter().flatten() {
        sources[direction as usize] += 1;
    }
    let sole = |own: &Vec<Direction>| match own[..] {
        [direction] if sources[direction as usize] == 1 => Some(direction),
        _ => None,
    };
    directions.iter().map(sole).collect()
}

/// The totals of one direction or source.
#[derive(Clone, Debug, Default)]
pub(super) struct FaxTotals {
    pub(super) jobs: JobCounts,
    /// The faxes that arrived after their limit.
    pub(super) late: u64,
    pub(super) delivery_time: SpanSample,
    /// The time until the client was notified of the result or of the received fax.
    pub(super) result_time: SpanSample,
    pub(super) causes: CauseTotals,
}

impl FaxTotals {
    pub(super) fn times(&self) -> Arc<FaxTimes> {
        let delivery = self.delivery_time.durations();
        Arc::new(FaxTimes { delivery, result: self.result_time.durations() })
    }
}

#[derive(Debug)]
pub(super) struct OutcomeCounter {
    pub(super) directions: [FaxTotals; 3],
    /// The totals of each source, and its faxes with a late result. Empty if they are ignored.
    sources: Vec<(FaxTotals, u64)>,
    sole_directions: Vec<Option<Direction>>,
    /// The faxes with a late result.
    pub(super) late_results: u64,
    pub(super) limits: LateLimits,
    /// The source and the deferral of the fax whose duration comes next. An observer that wraps the
    /// collector may leave them out.
    timed_fax: Option<(u32, Span)>,
}

impl OutcomeCounter {
    pub(super) fn new(scenario: &Scenario) -> Self {
        Self {
            directions: Default::default(),
            sources: vec![Default::default(); scenario.traffic.len()],
            sole_directions: sole_directions(scenario),
            late_results: 0,
            limits: scenario.late_limits(),
            timed_fax: None,
        }
    }

    fn update(
        &mut self,
        direction: Direction,
        source: Option<u32>,
        change: impl Fn(&mut FaxTotals),
    ) {
        change(&mut self.directions[direction as usize]);
        let source =
            source.filter(|&source| self.sole_directions[source as usize] != Some(direction));
        if let Some((totals, _)) = source.and_then(|source| self.sources.get_mut(source as usize)) {
            change(totals);
        }
    }

    pub(super) fn ignore_sources(&mut self) {
        self.sources.clear();
    }

    pub(super) fn add_offer(&mut self, direction: Direction, source: u32) {
        self.update(direction, Some(source), |totals| totals.jobs.offered += 1);
    }

    /// Counts a fax that has no outcome when the run reaches its length.
    pub(super) fn add_in_flight(&mut self, job: &Settlement) {
        self.update(job.direction, Some(job.source), |totals| totals.jobs.in_flight += 1);
    }

    pub(super) fn add_late_fax(&mut self, job: &Settlement) {
        self.update(job.direction, Some(job.source), |totals| totals.late += 1);
    }

    /// Counts a fax that is settled or no longer followed, and became due at `due`.
    pub(super) fn add_settlement(
        &mut self,
        now: Time,
        job: &Settlement,
        due: impl FnOnce() -> Time,
    ) {
        self.update(job.direction, Some(job.source), |FaxTotals { jobs, .. }| match job.outcome {
            Some(Outcome::Delivered) => jobs.delivered += 1,
            Some(Outcome::Rejected) => jobs.rejected += 1,
            Some(Outcome::Failed) => jobs.failed += 1,
            Some(Outcome::Lost) => jobs.lost += 1,
            None => jobs.pending += 1,
        });
        if job.outcome.is_none() && !job.has_result {
            self.announce_duration(job.source, due().max(job.arrived).since(job.arrived));
            self.add_wait_for_result(now.since(job.arrived));
        }
    }

    pub(super) fn add_causes(&mut self, job: &Settlement, breakdown: &LatencyBreakdown) {
        self.update(job.direction, Some(job.source), |totals| totals.causes.add(breakdown));
    }

    /// Says which fax the next duration belongs to.
    pub(super) const fn announce_duration(&mut self, source: u32, deferral: Span) {
        self.timed_fax = Some((source, deferral));
    }

    #[inline(never)]
    pub(super) fn add_delivery(&mut self, direction: Direction, duration: Span) {
        let source = self.timed_fax.take().map(|(source, _)| source);
        self.update(direction, source, |totals| totals.delivery_time.record(duration));
    }

    #[inline(never)]
    pub(super) fn add_result(&mut self, direction: Direction, duration: Span) {
        let source = self.timed_fax.map(|(source, _)| source);
        self.update(direction, source, |totals| totals.result_time.record(duration));
        self.add_wait_for_result(duration);
    }

    /// Counts `waited` as the result time of a fax that is stuck.
    pub(super) fn add_missing_result(&mut self, job: &Settlement, waited: Span) {
        self.update(job.direction, Some(job.source), |totals| totals.result_time.record(waited));
    }

    pub(super) fn add_wait_for_result(&mut self, waited: Span) {
        let Some((source, deferral)) = self.timed_fax.take() else {
            self.late_results += u64::from(waited > self.limits.late_after);
            return;
        };
        if waited > self.limits.for_result(source, deferral) {
            self.late_results += 1;
            if let Some((_, late_results)) = self.sources.get_mut(source as usize) {
                *late_results += 1;
            }
        }
    }

    /// Returns the figures of each source, unless they are ignored. `record` has those of the directions.
    pub(super) fn by_source(&self, on_time: &OnTimeCounter, record: &Record) -> Vec<FaxStats> {
        let mut stats = Vec::new();
        for (source, (own, late_results)) in self.sources.iter().enumerate() {
            let (totals, [delivery_time, result_time]) = match self.sole_directions[source] {
                Some(direction) => (
                    &self.directions[direction as usize],
                    [record.delivery_time, record.result_time].map(|times| {
                        [times.outgoing, times.incoming, times.internal][direction as usize]
                    }),
                ),
                None => (own, [&own.delivery_time, &own.result_time].map(SpanSample::statistics)),
            };
            let times = match self.sole_directions[source] {
                Some(direction) => Arc::clone(&record.time_samples.directions[direction as usize]),
                None => own.times(),
            };
            stats.push(FaxStats {
                jobs: totals.jobs,
                late: totals.late,
                late_results: *late_results,
                delivery_time,
                result_time,
                times,
                causes: totals.causes.clone(),
                within: on_time.results_of_source(source, &record.within),
            });
        }
        stats
    }
}
