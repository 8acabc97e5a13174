//! The ledger: outside the servers, it sees all and says of each job whether it was delivered,
//! refused, abandoned or lost, or is in flight. Deliveries and reports beyond the first count as
//! doubled.

use super::causes::first_cause;
use super::jobs::{Direction, Job, Outcome};
use crate::engine::Grain;
use crate::ids::{JobId, ServerId};
use crate::network::measure::TimeWeighted;
use crate::protocol::CallResult;
use crate::record::causes::{Account, Reckoning};
use crate::record::events::{Annotation, Detail};
use crate::simulation::Simulation;
use crate::simulation::observer::{Observer, Settlement, TraceEvent};
use crate::units::{Span, Time};

/// How many jobs ended how, of those that arrived after the warm-up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Ledger {
    /// Arrived.
    pub offered: u64,
    /// By [`Outcome`], in its order.
    pub settled: [u64; 4],
    /// Neither.
    pub in_flight: u64,
}

impl Ledger {
    /// Each job is in exactly one place.
    pub(crate) fn audit(&self) {
        let settled: u64 = self.settled.iter().sum();
        assert_eq!(self.offered, settled + self.in_flight, "every job is somewhere, once");
    }
}

/// How many faxes there are over time, and how they ended.
#[derive(Debug)]
pub(crate) struct Census {
    ledger: Ledger,
    /// Jobs that have arrived and have no outcome yet.
    in_system: TimeWeighted,
    /// 1 while there are none.
    idle: TimeWeighted,
    /// Coded documents whose first call has not begun.
    waiting: TimeWeighted,
}

impl Default for Census {
    fn default() -> Self {
        let (ledger, in_system, waiting) = Default::default();
        let mut idle = TimeWeighted::default();
        idle.set(Time::ZERO, 1);
        Self { ledger, in_system, idle, waiting }
    }
}

impl Census {
    pub(crate) const fn ledger(&self) -> &Ledger {
        &self.ledger
    }

    /// A fax has arrived, or has its outcome.
    fn changes(&mut self, now: Time, counted: bool, outcome: Option<Outcome>) {
        let before = self.in_system.level();
        let jobs = if outcome.is_none() { before + 1 } else { before - 1 };
        self.in_system.set(now, jobs);
        self.idle.set(now, u64::from(jobs == 0));
        match outcome {
            _ if !counted => {}
            None => {
                self.ledger.offered += 1;
                self.ledger.in_flight += 1;
            }
            Some(outcome) => {
                self.ledger.in_flight -= 1;
                self.ledger.settled[outcome as usize] += 1;
            }
        }
    }

    /// One more document waits for its first call, or one less.
    pub(crate) fn waits(&mut self, now: Time, is_more: bool) {
        let before = self.waiting.level();
        self.waiting.set(now, if is_more { before + 1 } else { before - 1 });
    }

    /// Jobs in the system, times in which there were none, and documents that waited for their first call: each integrated over
    /// time.
    pub(crate) fn integrals(&self, now: Time) -> [u128; 3] {
        [&self.in_system, &self.idle, &self.waiting].map(|level| level.integral(now))
    }

    pub(crate) fn reset_measures(&mut self, now: Time) {
        for level in [&mut self.in_system, &mut self.idle, &mut self.waiting] {
            level.reset(now);
        }
    }
}

pub(crate) fn settlement(job: &Job) -> Settlement {
    Settlement {
        job: job.id,
        direction: job.direction,
        terminal: job.terminal,
        home: job.home,
        pages: job.page_count(),
        arrived: job.arrived,
        outcome: job.outcome,
        dials: job.dials,
        has_result: job.has_result,
        flow: job.flow,
        blocked: job.outcome == Some(Outcome::Refused)
            || job.reports.last() == Some(&CallResult::NoLine),
        coded: job.coded_at,
        stored: job.stored,
        stranded: job.stranded,
    }
}

/// What the time of a job has gone to until now.
pub(crate) fn reckoning(job: &Job, now: Time, late_after: Span) -> Reckoning {
    let is_delivered = job.outcome.is_none_or(|outcome| outcome == Outcome::Delivered);
    let (spent, outage) = job.account.until(now);
    assert_eq!(spent.all(), now.since(job.arrived), "every moment has one cause");
    let until_arrival = match job.direction {
        Direction::Outgoing => (job.outcome == Some(Outcome::Delivered)).then_some(spent),
        Direction::Incoming | Direction::Internal => job.stored.map(|_| job.until_stored),
    };
    let (failed_part, full_part) = if is_delivered {
        let delays = || {
            until_arrival.unwrap_or(spent).behind_lateness(job.due.since(job.arrived) + late_after)
        };
        let has_met_outage = outage.is_some() || job.attribution.met.is_some();
        (
            has_met_outage
                .then(|| job.cause_of_delay(&delays(), outage.map(|it| it.part)))
                .flatten(),
            None,
        )
    } else {
        (job.attribution.failed, job.attribution.full)
    };
    let end = job.end.filter(|_| !is_delivered);
    Reckoning { spent, end, until_arrival, due: job.due, failed_part, full_part, outage }
}

impl<O: Observer> Simulation<'_, O> {
    /// Tells the observer about a job, if it counts.
    pub(crate) fn tell(&mut self, counted: bool, happening: TraceEvent) {
        if counted {
            self.observer.see(self.now, &happening);
        }
    }

    /// Tells the observer about this job, if it counts.
    pub(crate) fn tell_of(&mut self, id: JobId, happening: TraceEvent) {
        let counted = self.faxes.get(id).counted;
        self.tell(counted, happening);
    }

    pub(crate) fn settle(&mut self, id: JobId, outcome: Outcome) {
        if self.faxes.get(id).outcome.is_some() {
            return;
        }
        self.waits_no_longer(id);
        if outcome != Outcome::Delivered {
            self.attribute_failure(id, outcome);
        }
        let counted = self.faxes.get(id).counted;
        self.faxes.census.changes(self.now, counted, Some(outcome));
        self.sender_thinks(self.faxes.get(id).flow);
        let job = self.faxes.get_mut(id);
        job.outcome = Some(outcome);
        let (settlement, reckoning) =
            (settlement(job), reckoning(job, self.now, self.scenario.late_after));
        self.digest.fold(Grain::Outcome, u64::from(id.0) << 8 | outcome as u64);
        self.tell(counted, TraceEvent::Settled(settlement));
        if counted {
            self.observer.reckon(self.now, &settlement, &reckoning);
        }
    }

    /// A fax is delivered once more, or only its result is told once more.
    pub(crate) fn doubled(&mut self, id: JobId, is_result: bool) {
        self.digest.fold(Grain::Outcome, u64::from(id.0) << 8 | 0xff);
        self.tell_of(id, TraceEvent::Doubled(id));
        let job = self.faxes.get(id);
        let (direction, during) = (job.direction, self.suspect(job));
        self.annotate(id, Detail::Duplicate { direction, is_result, during });
    }

    /// Gives the observer a detail about this job, if it counts.
    pub(crate) fn annotate(&mut self, id: JobId, detail: Detail) {
        if self.faxes.get(id).counted {
            self.observer.annotate(self.now, &Annotation(detail));
        }
    }

    /// The servers never took the document.
    pub(crate) fn refused(&mut self, id: JobId) {
        self.settle(id, Outcome::Refused);
        let sender = self.faxes.get(id).sender;
        self.circulates(id, sender, false);
    }

    /// A job that is at its end without its client knowing: after `waits`, or for ever.
    pub(crate) fn without_result(&mut self, id: JobId, waits: Span) {
        let job = self.faxes.get(id);
        if !job.has_result && matches!(job.outcome, Some(Outcome::Delivered | Outcome::Lost)) {
            self.tell(job.counted, TraceEvent::NoResult(waits));
        }
    }

    /// Jobs leave to which nobody refers any more.
    pub(crate) fn jobs_leave(&mut self) {
        while let Some(id) = self.faxes.next_forgotten() {
            self.job_leaves(id);
        }
    }

    /// A job leaves. If it is not settled, the servers had taken it, and nothing is left of it.
    pub(crate) fn job_leaves(&mut self, id: JobId) {
        if self.faxes.get(id).is_gone() {
            self.settle(id, Outcome::Lost);
        }
        self.without_result(id, Span::MAX);
        self.faxes.leave(id);
    }

    /// At the end of a run: what is named still (a terminal goes on asking, say) but has no
    /// copy left is lost, and a server that never comes back takes its documents along.
    pub(crate) fn last_verdicts(&mut self) {
        let gone = |server: &ServerId| self.sites[server.index()].gone_for_good;
        let dead = |job: &&Job| {
            job.accepted && job.hand_overs().is_empty() && job.whole_at.iter().all(gone)
        };
        let lost: Vec<JobId> = self
            .faxes
            .iter()
            .filter(|job| job.outcome.is_none())
            .filter(dead)
            .map(|job| job.id)
            .collect();
        for id in lost {
            self.settle(id, Outcome::Lost);
        }
    }

    /// Counts a job that has just arrived.
    pub(crate) fn offered(&mut self, id: JobId) {
        let job = self.faxes.get_mut(id);
        // One that circulates arrives when it is passed on.
        job.account = Account::new(job.arrived, job.due, first_cause(job.direction));
        let &mut Job { counted, direction, flow: source, .. } = job;
        self.faxes.census.changes(self.now, counted, None);
        self.observer.see(self.now, &TraceEvent::Offered { job: id, direction, source, counted });
    }
}
