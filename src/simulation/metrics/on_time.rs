//! Counts how many of the offered faxes are delivered within given time limits. Each fax is timed
//! from its due time, the earliest time at which it may be sent.
//!
//! A fax still in flight at the end of a batch is right-censored. Its probability of being on time
//! is estimated as the on-time fraction of the finished faxes that took longer than its current
//! age. With this estimate, a longer limit never yields a smaller on-time fraction.

use std::iter;
use std::ops::Range;

use super::outcomes::sole_directions;
use crate::base::units::{Span, Time};
use crate::record::metrics::{DEFAULT_LIMITS, span};
use crate::record::{OnTimeCounts, ServiceLevel};
use crate::scenario::calendar::{Clock, Moment};
use crate::scenario::hours::WeeklyHours;
use crate::scenario::traffic_load::due_times::due_time;
use crate::scenario::{Scenario, Traffic};
use crate::simulation::faxes::jobs::{Direction, Outcome};
use crate::simulation::observer::Settlement;

/// Counts on-time deliveries among the jobs that become due in one interval of a run.
#[derive(Debug)]
pub(crate) struct OnTimeCounter {
    /// The calendar time at which the run starts.
    start: Clock,
    /// The `(send-at, hours)` settings of each traffic source, which defer its faxes.
    deferrals: Vec<(Option<Moment>, Option<WeeklyHours>)>,
    /// The start of the interval, which ends at `until`.
    from: Time,
    until: Time,
    /// The time limits, in ascending order.
    limits: Vec<Span>,
    /// Indexed by `Direction`: outgoing, incoming, internal.
    directions: [DirectionCounts; 3],
    /// The same for each traffic source that shares a direction with another.
    sources: Vec<Option<[DirectionCounts; 3]>>,
    /// See [`sole_directions`].
    sole_directions: Vec<Option<Direction>>,
    /// Whether the run goes on until each job has an outcome.
    follows_jobs: bool,
}

/// The counts for the jobs of one direction.
#[derive(Clone, Debug, Default)]
struct DirectionCounts {
    offered: u64,
    /// The number of jobs delivered within each limit. Empty if there are none.
    on_time: Vec<u64>,
    /// For each limit, the jobs that are not among the `offered`, but count as having missed it.
    /// Empty if there are none.
    also_missed: Vec<u64>,
    /// For recently finished jobs: the time to delivery or failure, and whether the job was
    /// delivered.
    samples: Vec<(Span, bool)>,
    /// The current age of each job still in flight.
    in_flight_ages: Vec<Span>,
    /// The longest time from a job's due time to the end of the interval.
    max_observed: Span,
}

/// The maximum number of finished jobs kept to estimate the outcome of jobs in flight.
const MAX_SAMPLES: usize = 1 << 16;

impl OnTimeCounter {
    /// Creates a counter for a whole run. Its limits are the default ones, the deadlines, and any that
    /// appear in the names of the metrics that the scenario reports or asserts on.
    pub(crate) fn new(scenario: &Scenario) -> Self {
        let assertions = scenario.expect.iter().flat_map(|expectation| &expectation.that);
        let asserted_metrics = assertions.map(|assertion| &assertion.measure);
        let metric_names = scenario.study.metrics.iter().flatten().chain(asserted_metrics);
        // `span` extracts the time limit from a metric's name.
        let named_limits = metric_names.filter_map(|name| span(name));
        let mut limits: Vec<_> = DEFAULT_LIMITS.into_iter().chain(named_limits).collect();
        limits.extend(scenario.traffic.iter().filter_map(|traffic| traffic.deadline));
        limits.sort_unstable();
        limits.dedup();
        let deferral = |traffic: &Traffic| (traffic.send_at, traffic.hours.clone());
        let sole_directions = sole_directions(scenario);
        Self {
            start: scenario.start,
            deferrals: scenario.traffic.iter().map(deferral).collect(),
            from: Time::ZERO,
            until: Time::ZERO + scenario.length,
            directions: Default::default(),
            sources: sole_directions
                .iter()
                .map(|sole| sole.is_none().then(Default::default))
                .collect(),
            sole_directions,
            follows_jobs: true,
            limits,
        }
    }

    /// Counts only jobs that become due between `from` and `until`, and treats `until` as the end
    /// of the run.
    pub(crate) fn set_interval(&mut self, from: Time, until: Time) {
        (self.from, self.until, self.follows_jobs) = (from, until, false);
    }

    pub(super) fn ignore_sources(&mut self) {
        self.sources.fill(None);
    }

    /// Returns the earliest time at which `job` could be sent.
    pub(super) fn due_time(&self, job: &Settlement) -> Time {
        if job.direction != Direction::Outgoing {
            return job.arrived;
        }
        let (send_at, hours) = &self.deferrals[job.source as usize];
        due_time(self.start, job.arrived, *send_at, hours.as_ref())
    }

    /// Counts a job that is settled, or still in flight at the end of the interval.
    pub(crate) fn add(&mut self, now: Time, job: &Settlement) {
        let due = self.due_time(job);
        if !(self.from..=self.until).contains(&due) {
            return;
        }
        let is_outgoing = job.direction == Direction::Outgoing;
        // An incoming or internal fax counts as delivered once a server has stored it.
        let delivered_at = match job.outcome {
            Some(Outcome::Delivered) if is_outgoing => Some(now),
            Some(Outcome::Delivered) => job.stored.or(Some(now)),
            None if !is_outgoing => job.stored,
            Some(Outcome::Lost) if job.is_only_unreadable => job.stored,
            _ => None,
        };
        let observed = if self.follows_jobs { Span::MAX } else { self.until.since(due) };
        // A job may fail before it is due.
        let duration = delivered_at.unwrap_or(now).max(due).since(due);
        let first_limit_met = self.limits.partition_point(|&limit| limit < duration);
        for groups in iter::once(&mut self.directions).chain(&mut self.sources[job.source as usize])
        {
            let counts = &mut groups[job.direction as usize];
            counts.offered += 1;
            counts.max_observed = counts.max_observed.max(observed);
            if delivered_at.is_none() && job.outcome.is_none() {
                counts.in_flight_ages.push(duration);
                continue;
            }
            counts.add_sample(duration, delivered_at.is_some());
            if delivered_at.is_some() {
                counts.on_time.resize(self.limits.len(), 0);
                counts.on_time[first_limit_met..].iter_mut().for_each(|count| *count += 1);
            }
        }
    }

    /// Counts a job from outside the interval as offered and late for the limits in `missed`, and not
    /// at all for the others.
    pub(super) fn add_missed(&mut self, job: &Settlement, missed: Range<Span>) {
        for groups in iter::once(&mut self.directions).chain(&mut self.sources[job.source as usize])
        {
            let counts = &mut groups[job.direction as usize].also_missed;
            counts.resize(self.limits.len(), 0);
            for (count, limit) in counts.iter_mut().zip(&self.limits) {
                *count += u64::from(missed.contains(limit));
            }
        }
    }

    /// Returns the service levels of all faxes.
    pub(crate) fn results(&self) -> Vec<ServiceLevel> {
        self.service_levels(&self.directions)
    }

    /// Returns the service levels of the source at index `source`, given those of `all` faxes.
    pub(super) fn results_of_source(
        &self,
        source: usize,
        all: &[ServiceLevel],
    ) -> Vec<ServiceLevel> {
        if let Some(groups) = &self.sources[source] {
            return self.service_levels(groups);
        }
        let mut levels = all.to_vec();
        for ServiceLevel { outgoing, incoming, internal, .. } in &mut levels {
            for (counts, direction) in
                [outgoing, incoming, internal].into_iter().zip(Direction::ALL)
            {
                if self.sole_directions[source] != Some(direction) {
                    *counts = OnTimeCounts::default();
                }
            }
        }
        levels
    }

    fn service_levels(&self, groups: &[DirectionCounts; 3]) -> Vec<ServiceLevel> {
        let [outgoing, incoming, internal] =
            groups.each_ref().map(|counts| counts.estimate_on_time(&self.limits));
        let limits = self.limits.iter().enumerate();
        limits
            .map(|(index, &limit)| ServiceLevel {
                limit,
                outgoing: outgoing[index],
                incoming: incoming[index],
                internal: internal[index],
            })
            .collect()
    }
}

impl DirectionCounts {
    /// Keeps a finished job as a sample. Once `MAX_SAMPLES` are kept, it overwrites an older one.
    fn add_sample(&mut self, duration: Span, is_delivered: bool) {
        if self.samples.len() < MAX_SAMPLES {
            self.samples.push((duration, is_delivered));
        } else {
            self.samples[self.offered as usize % MAX_SAMPLES] = (duration, is_delivered);
        }
    }

    /// Returns the offered and on-time counts for each limit, including the estimate for jobs in
    /// flight. If there are such jobs, both counts are zero for a limit that is longer than any job
    /// was observed for.
    fn estimate_on_time(&self, limits: &[Span]) -> Vec<OnTimeCounts> {
        if self.offered == 0 && self.also_missed.is_empty() {
            return vec![OnTimeCounts::default(); limits.len()];
        }
        let mut ages = self.in_flight_ages.clone();
        ages.sort_unstable();
        // A sample goes into bucket `i` if its duration exceeds exactly `i` of the values in
        // `ages`. `totals` counts all samples per bucket, and `on_time` counts the on-time ones per
        // limit and bucket.
        let mut totals = vec![0_u64; ages.len() + 1];
        let mut on_time = vec![totals.clone(); limits.len()];
        if !ages.is_empty() {
            for &(duration, is_delivered) in &self.samples {
                let bucket = ages.partition_point(|&age| age < duration);
                totals[bucket] += 1;
                let first_limit_met = limits.partition_point(|&limit| limit < duration);
                if let Some(buckets) = on_time.get_mut(first_limit_met) {
                    buckets[bucket] += u64::from(is_delivered);
                }
            }
            // A sample that meets one limit also meets the later ones.
            for limit in 1..limits.len() {
                let (earlier, later) = on_time.split_at_mut(limit);
                later[0]
                    .iter_mut()
                    .zip(&earlier[limit - 1])
                    .for_each(|(count, sooner)| *count += sooner);
            }
        }
        let per_limit = limits.iter().zip(&on_time).enumerate();
        per_limit
            .map(|(index, (&limit, buckets))| {
                let delivered = self.on_time.get(index).copied().unwrap_or(0);
                let also_missed = self.also_missed.get(index).copied().unwrap_or(0);
                if self.max_observed < limit && !ages.is_empty() {
                    return OnTimeCounts::default();
                }
                // Go through the jobs in flight, oldest first. The two sums cover the samples that
                // took longer than the current job's age.
                let mut total_sum = 0;
                let mut on_time_sum = 0;
                let mut expected_on_time = 0.0;
                for (bucket_total, bucket_on_time) in totals.iter().zip(buckets).skip(1).rev() {
                    (total_sum, on_time_sum) =
                        (total_sum + bucket_total, on_time_sum + bucket_on_time);
                    expected_on_time +=
                        if total_sum > 0 { on_time_sum as f64 / total_sum as f64 } else { 0.0 };
                }
                OnTimeCounts {
                    offered: self.offered + also_missed,
                    delivered: delivered + libm::round(expected_on_time) as u64,
                }
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seconds<const N: usize>(seconds: [u64; N]) -> [Span; N] {
        seconds.map(Span::from_secs)
    }

    /// Returns the on-time count for each limit, given finished jobs as `(seconds, is_delivered)`
    /// and the ages of the jobs in flight.
    fn on_time_counts(samples: &[(u64, bool)], ages: &[u64], limits: &[Span]) -> Vec<u64> {
        let to_sample =
            |&(duration, is_delivered): &(u64, bool)| (Span::from_secs(duration), is_delivered);
        let count = |&limit: &Span| {
            samples
                .iter()
                .map(to_sample)
                .filter(|&(duration, delivered)| delivered && duration <= limit)
                .count()
        };
        let counts = DirectionCounts {
            offered: (samples.len() + ages.len()) as u64,
            on_time: limits.iter().map(|limit| count(limit) as u64).collect(),
            also_missed: Vec::new(),
            samples: samples.iter().map(to_sample).collect(),
            in_flight_ages: ages.iter().map(|&age| Span::from_secs(age)).collect(),
            max_observed: Span::from_secs(1_000),
        };
        counts.estimate_on_time(limits).into_iter().map(|counts| counts.delivered).collect()
    }

    #[test]
    fn in_flight_job_is_estimated_from_slower_finished_jobs() {
        // The count for the last limit is always 0, because no job was observed for longer than
        // 1,000 s.
        let limits = seconds([60, 300, 900, 2_000]);
        // All finished jobs took 2 min, so the job in flight for 90 s is also expected to take 2
        // min.
        assert_eq!(on_time_counts(&[(120, true); 9], &[90], &limits), [0, 10, 10, 0]);
        // No finished job took longer than 3 min, so a job of that age is not counted as on time.
        assert_eq!(on_time_counts(&[(120, true); 9], &[180], &limits), [0, 9, 9, 0]);
        // Half of the finished jobs failed, so two of the four in flight are expected to fail.
        let samples = [(100, true), (100, true), (200, false), (200, false)];
        assert_eq!(on_time_counts(&samples, &[10, 20, 30, 40], &limits), [0, 4, 4, 0]);
    }
}
