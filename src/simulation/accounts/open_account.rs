//! The account of one outage while the run goes on.

use smallvec::SmallVec;

use super::outage_scope::OutageScope;
use super::recovery::{FaxEnd, Recovery};
use super::service_return::ServiceReturn;
use crate::base::ids::{Part, ServerId};
use crate::base::units::{Span, Time};
use crate::record::causes::{Cause, LatencyBreakdown, TimeByCause};
use crate::record::events::{Direction, Outcome};
use crate::record::findings::PartState;
use crate::record::outage_account::{FaxGroup, Notice, OutageAccount, OutageTime};
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::Job;

/// An entry of the scenario that causes outages, by its index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Incident {
    Fault(u32),
    Drain(u32),
}

/// One occurrence of an incident.
#[derive(Clone, Copy, Debug)]
pub(super) struct OutageCause {
    pub(super) incident: Incident,
    pub(super) state: PartState,
    /// When the repair ends unless it has to wait for a crew. `None` if there is no repair.
    pub(super) repair_due: Option<Time>,
}

impl OutageCause {
    pub(super) fn new_account(
        self,
        scenario: &Scenario,
        number: u32,
        now: Time,
        parts: &[Part],
    ) -> OutageAccount {
        let (name, domain) = match self.incident {
            Incident::Fault(index) => {
                (&scenario.faults[index as usize].name, scenario.domain_of_fault(index as usize))
            }
            Incident::Drain(index) => (&scenario.drains[index as usize].name, None),
        };
        let failed = scenario.failed_parts(parts, domain, self.state);
        OutageAccount::new(number, name.clone(), failed, now)
    }
}

/// The effect of an outage on one of its faxes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Membership {
    pub(super) group: FaxGroup,
    /// Whether the outage delayed the fax or made it fail.
    pub(super) is_blamed: bool,
}

pub(super) struct OpenAccount {
    /// The account so far, without the times that `service` and `recovery` give.
    account: OutageAccount,
    pub(super) cause: OutageCause,
    pub(super) scope: OutageScope,
    pub(super) service: ServiceReturn,
    pub(super) recovery: Recovery,
    /// The parts that have been declared dead.
    noticed: SmallVec<Part, 1>,
    /// The latest end of a fax that is blamed on the outage.
    affects_until: Time,
}

impl OpenAccount {
    pub(super) fn new(
        account: OutageAccount,
        cause: OutageCause,
        scope: OutageScope,
        served_before: [f64; 3],
        usual_backlog: u64,
    ) -> Self {
        let down_at = account.down_at;
        Self {
            account,
            cause,
            scope,
            service: ServiceReturn::new(down_at, served_before),
            recovery: Recovery::new(down_at, usual_backlog),
            noticed: SmallVec::new(),
            affects_until: down_at,
        }
    }

    pub(super) const fn down_at(&self) -> Time {
        self.account.down_at
    }

    /// Returns the time of the repair, once it has happened.
    pub(super) const fn repaired_at(&self) -> Option<Time> {
        self.account.up_at
    }

    /// Returns whether the parts have been repaired, or will be.
    pub(super) const fn has_repair(&self) -> bool {
        self.cause.repair_due.is_some()
    }

    pub(super) const fn record_repair(&mut self, now: Time) {
        self.account.up_at = Some(now);
    }

    pub(super) const fn mark_as_begun_before_run(&mut self) {
        self.account.began_before_run = true;
    }

    /// If the outage was under way at the start of the run, returns when the model last let a direction through
    /// again before `until`.
    pub(super) fn end_of_initial_failover(&self, until: Time) -> Option<Time> {
        if !self.account.began_before_run {
            return None;
        }
        self.service.modelled_at().into_iter().flatten().filter(|&at| at < until).max()
    }

    /// Returns the first failure or repair of this outage within the run.
    pub(super) const fn first_change(&self) -> Option<Time> {
        if self.account.began_before_run { self.repaired_at() } else { Some(self.account.down_at) }
    }

    pub(super) fn record_switchover(&mut self, standby: ServerId) {
        self.account.standby.get_or_insert(standby);
    }

    /// Records that `part` is declared dead. Returns whether that is news of this outage.
    pub(super) fn notice(&mut self, now: Time, part: Part, by: &str) -> bool {
        if !self.scope.parts().contains(&part) || self.noticed.contains(&part) {
            return false;
        }
        self.noticed.push(part);
        self.account.notice.get_or_insert_with(|| Notice { at: now, by: by.to_owned() });
        true
    }

    /// Returns the group of a `job` that is blamed on the outage without being a member yet.
    pub(super) fn group_of_newcomer(&self, scenario: &Scenario, job: &Job) -> FaxGroup {
        let outage =
            Window { from: self.down_at(), until: self.repaired_at().unwrap_or(Time::MAX) };
        if outage.contains(job.arrived) && self.scope.has_client_of(scenario, job) {
            FaxGroup::during(job.direction)
        } else {
            FaxGroup::Others
        }
    }

    pub(super) fn record_duplicate(&mut self, group: FaxGroup) {
        self.account.tally_mut(group).duplicates += 1;
    }

    /// Counts a member that has its outcome, or is no longer followed.
    pub(super) fn add_fax(
        &mut self,
        now: Time,
        scenario: &Scenario,
        job: &Job,
        breakdown: &LatencyBreakdown,
        membership: Membership,
    ) {
        let end = self.end_of(now, job);
        self.add_to_group(now, job, membership.group);
        let is_held = membership.group.is_before_failure().unwrap_or(job.arrived < self.down_at());
        let period = if is_held { &mut self.account.held } else { &mut self.account.during };
        period.faxes += 1;
        period.undelivered += u64::from(is_undelivered(job));
        // A lost fax may get its outcome long after it has left the backlog.
        let is_lost = job.outcome == Some(Outcome::Lost);
        if is_held && !is_lost && self.has_waited_for_repair(now, job, membership) {
            self.account.waited_for_repair += 1;
        }
        if let Some(peer) = self.sending_peer(scenario, job, membership.group) {
            self.account.sent_by_peers.add(peer);
        }
        if membership.is_blamed {
            self.add_harm(scenario, job, breakdown);
            self.affects_until = self.affects_until.max(received_at(job).unwrap_or(now));
            if !is_lost {
                self.recovery.record_fax(job.due, end);
            }
        }
    }

    fn end_of(&self, now: Time, job: &Job) -> FaxEnd {
        if let Some(at) = received_at(job) {
            return FaxEnd::At(at);
        }
        // A caller who gives up has not waited for the part.
        let waits_for_part = job.direction != Direction::Incoming
            && job.time_account.blocked_by().is_some_and(|part| self.scope.parts().contains(&part));
        match job.outcome {
            Some(Outcome::Delivered) => FaxEnd::At(now),
            _ if waits_for_part && !self.has_repair() && job.due <= now => FaxEnd::Never,
            Some(_) => FaxEnd::At(now),
            None => FaxEnd::After(now),
        }
    }

    fn add_to_group(&mut self, now: Time, job: &Job, group: FaxGroup) {
        let tally = self.account.tally_mut(group);
        tally.faxes += 1;
        tally.lost += u64::from(job.outcome == Some(Outcome::Lost));
        tally.undelivered += u64::from(is_undelivered(job));
        if is_delivered(job) {
            tally.delivered += 1;
            let shown_at = match group {
                FaxGroup::Unread => job.outcome.map(|_| now),
                _ => Some(received_at(job).unwrap_or(now)),
            };
            tally.last_at = tally.last_at.max(shown_at);
            if let Some(server) = job.handled_by.or(job.acceptance.map(|(server, _)| server)) {
                tally.by_server.add(server);
            }
        }
    }

    fn has_waited_for_repair(&self, now: Time, job: &Job, membership: Membership) -> bool {
        // A stored fax waits only if the outage keeps its recipient from it.
        let is_unreadable = membership.group == FaxGroup::Unread && membership.is_blamed;
        let end = match job.outcome {
            Some(_) if is_unreadable => FaxEnd::At(now),
            None if is_unreadable => FaxEnd::After(now),
            _ => self.end_of(now, job),
        };
        let repaired_at = self.repaired_at();
        match end {
            _ if job.due > repaired_at.unwrap_or(now) => false,
            FaxEnd::At(at) => repaired_at.is_some_and(|repaired_at| at > repaired_at),
            FaxEnd::After(_) | FaxEnd::Never => true,
        }
    }

    /// Returns the server that has sent `job` in place of one that the outage concerns, if one has.
    fn sending_peer(&self, scenario: &Scenario, job: &Job, group: FaxGroup) -> Option<ServerId> {
        let is_sent = job.direction == Direction::Outgoing && is_delivered(job);
        let server = job.handled_by?;
        let is_peer = server != scenario.clients[job.submitted_for.index()].servers[0]
            && !self.scope.has_server(scenario, server);
        (is_sent && is_peer && group != FaxGroup::Others).then_some(server)
    }

    fn add_harm(&mut self, scenario: &Scenario, job: &Job, breakdown: &LatencyBreakdown) {
        let account = &mut self.account;
        if is_undelivered(job) {
            account.undelivered += 1;
            return;
        }
        if is_delivered(job) {
            account.delayed += 1;
            account.longest_delay = account.longest_delay.max(delay(breakdown, &breakdown.spent));
        }
        let spent = breakdown.spent_until_destination.as_ref().unwrap_or(&breakdown.spent);
        let allowed = job.due.since(job.arrived) + scenario.late_limit(job.source);
        let without_outage = spent.total().saturating_sub(delay(breakdown, spent));
        account.late += u64::from(without_outage <= allowed && allowed < spent.total());
    }

    /// Returns whether the outage, with its backlog, overlaps `window`.
    pub(super) fn overlaps(&self, window: Window) -> bool {
        let over_at = self.recovery.closed_at().unwrap_or(Time::MAX).max(self.affects_until);
        self.down_at() < window.until && over_at >= window.from
    }

    /// Returns the account of a run that has measured up to `end`.
    pub(super) fn to_account(&self, end: Time) -> OutageAccount {
        let mut account = self.account.clone();
        // A run is not followed to a repair for which nothing waits.
        let repair_due = self.cause.repair_due.map(|due| due.max(end));
        account.up_at = repair_due.map(|due| self.repaired_at().unwrap_or(due));
        account.service_back_at = self.service.back_at();
        if self.repaired_at().is_none() && self.has_repair() {
            // Only a batch of a run ends before the repair that brings the service back.
            account.service_back_at = account.service_back_at.map(|at| at.or(account.up_at));
        }
        let is_served = !account.service_back_at.contains(&None);
        account.backlog_gone_after = match account.up_at {
            _ if account.began_before_run => OutageTime::Undefined,
            Some(up_at) => self.recovery.time_after_repair(up_at),
            None if is_served && self.recovery.copes_without_repair(end) => OutageTime::Undefined,
            None => OutageTime::Never,
        };
        account
    }
}

/// Returns when a fax for a client was stored, unless it has been lost since.
fn received_at(job: &Job) -> Option<Time> {
    let is_received = job.direction != Direction::Outgoing && job.accepted && !is_undelivered(job);
    if is_received { job.stored_at } else { None }
}

fn is_undelivered(job: &Job) -> bool {
    job.outcome.is_some_and(|outcome| outcome != Outcome::Delivered)
}

/// A fax for a client is delivered even if it is never opened.
fn is_delivered(job: &Job) -> bool {
    job.outcome == Some(Outcome::Delivered) || received_at(job).is_some()
}

/// Returns the part of the time `spent` that a fax has lost to an outage. A slow renderer blocks no fax, so the
/// time counts as rendering.
fn delay(breakdown: &LatencyBreakdown, spent: &TimeByCause) -> Span {
    match breakdown.failed_part {
        Some(Part::Imaging(_)) => spent.on(Cause::Down) + spent.on(Cause::Coding),
        _ => spent.on(Cause::Down),
    }
}
