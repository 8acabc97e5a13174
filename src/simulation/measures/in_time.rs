//! How many documents are delivered within given spans, of all that were offered, counted from when they may be sent.
//! A document that is on its way when the run ends has not shown how long it takes. It counts with the share of those
//! that had taken as long and were then delivered in time, so that a longer span never has a smaller share.

use crate::record::metrics::{USUAL_LIMITS, span};
use crate::record::{InTime, Within};
use crate::scenario::calendar::{Clock, Moment};
use crate::scenario::hours::Hours;
use crate::scenario::{Scenario, Traffic};
use crate::simulation::faxes::jobs::{Direction, Outcome};
use crate::simulation::observer::Settlement;
use crate::units::{Span, Time};

/// Counts of the jobs that may be sent in a stretch of a run.
#[derive(Debug)]
pub(crate) struct Counts {
    start: Clock,
    /// Of each source of traffic: when its documents may be sent, if not at once.
    deferrals: Vec<(Option<Moment>, Option<Hours>)>,
    from: Time,
    until: Time,
    limits: Vec<Span>,
    directions: [Jobs; 3],
}

/// Jobs of one direction.
#[derive(Debug, Default)]
struct Jobs {
    offered: u64,
    /// Those that were delivered within each limit.
    in_time: Vec<u64>,
    /// How long the last ones took, to their delivery or failure, and whether it was that.
    taken: Vec<(Span, bool)>,
    /// How long those on their way have taken so far.
    on_their_way: Vec<Span>,
    /// The longest time from when a job might be sent to the end of the stretch.
    watched: Span,
}

/// Of so many jobs it is known how long they took, to tell how others go on.
const KEPT: usize = 1 << 16;

impl Counts {
    /// Of a whole run: for the usual limits, and those that its scenario names.
    pub(crate) fn new(scenario: &Scenario) -> Self {
        let expected = scenario.expect.iter().flat_map(|expectation| &expectation.that);
        let expected = expected.map(|claim| &claim.measure);
        let named = scenario.study.metrics.iter().flatten().chain(expected);
        let named = named.filter_map(|name| span(name));
        let mut limits: Vec<_> = USUAL_LIMITS.into_iter().chain(named).collect();
        limits.sort_unstable();
        limits.dedup();
        let jobs = || Jobs { in_time: vec![0; limits.len()], ..Jobs::default() };
        let deferral = |traffic: &Traffic| (traffic.send_at, traffic.hours.clone());
        Self {
            start: scenario.start,
            deferrals: scenario.traffic.iter().map(deferral).collect(),
            from: Time::ZERO,
            until: Time::ZERO + scenario.length,
            directions: [jobs(), jobs(), jobs()],
            limits,
        }
    }

    /// Only jobs that may be sent from a time in this stretch on count, which ends as a run does.
    pub(crate) fn between(&mut self, from: Time, until: Time) {
        (self.from, self.until) = (from, until);
    }

    /// Since when a job might be sent.
    pub(super) fn due(&self, job: &Settlement) -> Time {
        if job.direction != Direction::Outgoing {
            return job.arrived;
        }
        let (send_at, hours) = &self.deferrals[job.flow as usize];
        let due = send_at.map_or(job.arrived, |moment| moment.next(self.start, job.arrived));
        hours.as_ref().map_or(due, |hours| hours.next(self.start, due))
    }

    /// A job has come to its end, or is in flight at the end of the stretch.
    pub(crate) fn settled(&mut self, now: Time, job: &Settlement) {
        let due = self.due(job);
        if !(self.from..=self.until).contains(&due) {
            return;
        }
        let is_sent = job.direction == Direction::Outgoing;
        let delivered = match job.outcome {
            Some(Outcome::Delivered) if is_sent => Some(now),
            Some(Outcome::Delivered) => job.stored.or(Some(now)),
            None if !is_sent => job.stored,
            _ => None,
        };
        let jobs = &mut self.directions[job.direction as usize];
        jobs.offered += 1;
        jobs.watched = jobs.watched.max(self.until.since(due));
        // A job may fail before it might be sent.
        let took = delivered.unwrap_or(now).max(due).since(due);
        if delivered.is_none() && job.outcome.is_none() {
            jobs.on_their_way.push(took);
            return;
        }
        jobs.takes(took, delivered.is_some());
        if delivered.is_some() {
            let first = self.limits.partition_point(|&limit| limit < took);
            jobs.in_time[first..].iter_mut().for_each(|count| *count += 1);
        }
    }

    pub(crate) fn record(&self) -> Vec<Within> {
        let [outgoing, incoming, internal] =
            [0, 1, 2].map(|direction| self.directions[direction].within(&self.limits));
        let limits = self.limits.iter().enumerate();
        limits
            .map(|(at, &limit)| Within {
                limit,
                outgoing: outgoing[at],
                incoming: incoming[at],
                internal: internal[at],
            })
            .collect()
    }
}

impl Jobs {
    fn takes(&mut self, took: Span, is_delivered: bool) {
        if self.taken.len() < KEPT {
            self.taken.push((took, is_delivered));
        } else {
            self.taken[self.offered as usize % KEPT] = (took, is_delivered);
        }
    }

    /// What came of the jobs, for each limit; nothing where the stretch is too short to tell.
    fn within(&self, limits: &[Span]) -> Vec<InTime> {
        let mut so_far = self.on_their_way.clone();
        so_far.sort_unstable();
        // Of jobs that took longer than so many of these, and no longer than the next: all, and those delivered within each limit.
        let mut longer = vec![0_u64; so_far.len() + 1];
        let mut in_time = vec![longer.clone(); limits.len()];
        if !so_far.is_empty() {
            for &(took, is_delivered) in &self.taken {
                let place = so_far.partition_point(|&so_far| so_far < took);
                longer[place] += 1;
                let first = limits.partition_point(|&limit| limit < took);
                let first = if is_delivered { first } else { limits.len() };
                in_time[first..].iter_mut().for_each(|places| places[place] += 1);
            }
        }
        let each = limits.iter().zip(&self.in_time).zip(&in_time);
        each.map(|((&limit, &delivered), places)| {
            if self.watched < limit {
                return InTime::default();
            }
            let (mut all, mut some, mut expected) = (0, 0, 0.0);
            for (longer, in_time) in longer.iter().zip(places).skip(1).rev() {
                (all, some) = (all + longer, some + in_time);
                expected += if all > 0 { some as f64 / all as f64 } else { 0.0 };
            }
            InTime { offered: self.offered, delivered: delivered + libm::round(expected) as u64 }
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

    /// Of jobs that took so long, with the others that fail or have taken so long so far: how many are in time.
    fn in_time(taken: &[(u64, bool)], so_far: &[u64], limits: &[Span]) -> Vec<u64> {
        let took = |&(took, is_delivered): &(u64, bool)| (Span::from_secs(took), is_delivered);
        let count = |&limit: &Span| {
            taken.iter().map(took).filter(|&(took, delivered)| delivered && took <= limit).count()
        };
        let jobs = Jobs {
            offered: (taken.len() + so_far.len()) as u64,
            in_time: limits.iter().map(|limit| count(limit) as u64).collect(),
            taken: taken.iter().map(took).collect(),
            on_their_way: so_far.iter().map(|&so_far| Span::from_secs(so_far)).collect(),
            watched: Span::from_secs(1_000),
        };
        jobs.within(limits).into_iter().map(|jobs| jobs.delivered).collect()
    }

    #[test]
    fn a_job_on_its_way_counts_as_those_did_that_had_taken_as_long() {
        let limits = seconds([60, 300, 900, 2_000]);
        // Each of the others took 2 min: so will this one, which has taken 1 min 30 s.
        assert_eq!(in_time(&[(120, true); 9], &[90], &limits), [0, 10, 10, 0]);
        // Nobody took longer than 3 min before.
        assert_eq!(in_time(&[(120, true); 9], &[180], &limits), [0, 9, 9, 0]);
        // Of four on their way half will fail, as others did.
        let taken = [(100, true), (100, true), (200, false), (200, false)];
        assert_eq!(in_time(&taken, &[10, 20, 30, 40], &limits), [0, 4, 4, 0]);
    }
}
