//! Keeps the [account](OutageAccount) of each outage, from the true state of the run and so alike under every
//! policy.

use super::outage_scope::OutageScope;
use crate::base::engine::FastMap;
use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::Time;
use crate::record::events::{Direction, Noticer, Outcome};
use crate::record::findings::PartState;
use crate::record::outage_account::{
    AccountEntry, FaxGroup, GroupTally, Notice, OutageAccount, OutageTotals,
};
use crate::record::service::{ServiceRecord, UNRECOVERED};
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::Job;
use smallvec::SmallVec;

/// Differences in the served fraction of the traffic below this are rounding errors.
const SERVICE_TOLERANCE: f64 = 1e-9;

/// The account of an outage while the run goes on. Its times may lie beyond the end of the run.
struct OpenAccount {
    account: OutageAccount,
    scope: OutageScope,
    /// The number of faults and drains that impair the part.
    causes: u32,
    /// The fraction of each direction's traffic that could get through before the failure.
    served_before: [f64; 3],
    /// The latest end of a held fax, which is `Time::MAX` if one has none.
    held_until: Time,
    /// The same for the faxes that clients submitted during the outage.
    submitted_until: Time,
    /// The number of faxes of these two kinds that are still followed.
    unfinished: u32,
}

/// A fax that must end before the backlog of an outage is gone, whichever account lists the fax.
#[derive(Clone, Copy)]
struct Claim {
    index: usize,
    is_held: bool,
}

/// The accounts of all outages of a run.
#[derive(Default)]
pub(crate) struct OutageBook {
    accounts: Vec<OpenAccount>,
    /// The indices of the outages whose part is still impaired, the earliest first.
    ongoing: Vec<usize>,
    /// The indices of the outages after which service is not back yet.
    awaiting_service: Vec<usize>,
    claims: FastMap<JobId, SmallVec<Claim, 2>>,
}

impl OutageBook {
    pub(super) const fn has_ongoing(&self) -> bool {
        !self.ongoing.is_empty()
    }

    fn ongoing_index(&self, part: Part) -> Option<usize> {
        self.ongoing.iter().copied().find(|&index| self.accounts[index].scope.part == part)
    }

    /// Records one cause of an outage. Returns the outage's index if the part was intact. `served` is the
    /// fraction of each direction's traffic that can get through.
    pub(super) fn begin(
        &mut self,
        now: Time,
        scenario: &Scenario,
        scope: OutageScope,
        state: PartState,
        served: [f64; 3],
    ) -> Option<usize> {
        if let Some(index) = self.ongoing_index(scope.part) {
            let open = &mut self.accounts[index];
            open.causes += 1;
            if state == PartState::Down {
                open.account.state = state;
            }
            return None;
        }
        // Parts that fail together are all measured against the time before the first.
        let simultaneous = self.accounts.last().filter(|last| last.account.down_at == now);
        let served_before = simultaneous.map_or(served, |last| last.served_before);
        let index = self.accounts.len();
        let account = OutageAccount {
            number: index as u32 + 1,
            component: scenario.component(scope.part),
            state,
            down_at: now,
            up_at: None,
            notice: None,
            service_back_at: [None; 3],
            standby: None,
            backlog_gone_at: None,
            groups: Vec::new(),
            waited_for_repair: 0,
        };
        self.accounts.push(OpenAccount {
            account,
            scope,
            causes: 1,
            served_before,
            held_until: now,
            submitted_until: now,
            unfinished: 0,
        });
        self.ongoing.push(index);
        self.awaiting_service.push(index);
        Some(index)
    }

    /// Records that one cause of the outage of `part` has ended.
    pub(super) fn end(&mut self, now: Time, part: Part) {
        let Some(index) = self.ongoing_index(part) else { return };
        let open = &mut self.accounts[index];
        open.causes -= 1;
        if open.causes == 0 {
            open.account.up_at = Some(now);
            self.ongoing.retain(|&other| other != index);
        }
    }

    /// Records that `part` is declared dead. Returns whether that is news.
    pub(super) fn notice(
        &mut self,
        now: Time,
        scenario: &Scenario,
        part: Part,
        by: Noticer,
    ) -> bool {
        let Some(index) = self.ongoing_index(part) else { return false };
        let notice = &mut self.accounts[index].account.notice;
        if notice.is_some() {
            return false;
        }
        *notice = Some(Notice { at: now, by: scenario.noticer_name(by).to_owned() });
        true
    }

    pub(crate) fn record_switchover(
        &mut self,
        scenario: &Scenario,
        primary: ServerId,
        standby: ServerId,
    ) {
        for &index in &self.ongoing {
            let open = &mut self.accounts[index];
            if open.scope.has_server(scenario, primary) {
                open.account.standby.get_or_insert(standby);
            }
        }
    }

    /// Records the fraction of each direction's traffic that could get through throughout `period`.
    pub(crate) fn record_service(&mut self, period: Window, served: [f64; 3]) {
        self.awaiting_service.retain(|&index| {
            let OpenAccount { account, served_before, .. } = &mut self.accounts[index];
            if period.until > account.down_at {
                for (direction, back_at) in account.service_back_at.iter_mut().enumerate() {
                    if served[direction] + SERVICE_TOLERANCE >= served_before[direction] {
                        back_at.get_or_insert(period.from.max(account.down_at));
                    }
                }
            }
            account.service_back_at.contains(&None)
        });
    }

    /// Enters `job` in `group` of the outage at `index`, unless an earlier outage has it.
    pub(super) fn enter(&mut self, index: usize, job: &mut Job, group: FaxGroup) {
        let entry = AccountEntry { outage: index as u32 + 1, group };
        // A call that drops replaces the group in which the same outage found the fax.
        if job.account.is_none_or(|earlier| earlier.outage == entry.outage) {
            job.account = Some(entry);
        }
        if group.is_held() || group == FaxGroup::DuringOutgoing {
            let claims = self.claims.entry(job.id).or_default();
            if claims.iter().all(|claim| claim.index != index) {
                claims.push(Claim { index, is_held: group.is_held() });
                self.accounts[index].unfinished += 1;
            }
        }
    }

    /// Enters a `job` that has just been offered in the ongoing outages that concern its client.
    #[cold]
    pub(super) fn enter_offer(&mut self, scenario: &Scenario, job: &mut Job) {
        let group = match job.direction {
            Direction::Incoming => FaxGroup::DuringIncoming,
            Direction::Outgoing | Direction::Internal => FaxGroup::DuringOutgoing,
        };
        for position in 0..self.ongoing.len() {
            let index = self.ongoing[position];
            if self.accounts[index].scope.has_client_of(scenario, job) {
                self.enter(index, job, group);
            }
        }
    }

    /// Enters `job`, whose call at `server` has dropped, in an outage that has begun at this very instant. Of
    /// several, one that concerns the server comes first.
    pub(super) fn enter_dropped_call(
        &mut self,
        now: Time,
        scenario: &Scenario,
        job: &mut Job,
        server: ServerId,
    ) {
        let new = self
            .ongoing
            .iter()
            .copied()
            .filter(|&index| self.accounts[index].account.down_at == now);
        if let Some(index) =
            new.min_by_key(|&index| !self.accounts[index].scope.has_server(scenario, server))
        {
            self.enter(index, job, FaxGroup::InCall);
        }
    }

    fn tally_of(&mut self, entry: AccountEntry) -> &mut GroupTally {
        let groups = &mut self.accounts[entry.outage as usize - 1].account.groups;
        let position = groups.partition_point(|(group, _)| *group < entry.group);
        if groups.get(position).is_none_or(|(group, _)| *group != entry.group) {
            groups.insert(position, (entry.group, GroupTally::default()));
        }
        &mut groups[position].1
    }

    pub(super) fn record_duplicate(&mut self, entry: AccountEntry) {
        self.tally_of(entry).duplicates += 1;
    }

    /// Counts a `job` that has its outcome, or is no longer followed.
    #[inline]
    pub(super) fn settle(&mut self, now: Time, job: &Job) {
        if let Some(entry) = job.account {
            self.settle_entry(now, job, entry);
        }
    }

    #[cold]
    fn settle_entry(&mut self, now: Time, job: &Job, entry: AccountEntry) {
        let is_stored = job.direction != Direction::Outgoing && job.accepted;
        let is_delivered = job.outcome.map_or(is_stored, |outcome| outcome == Outcome::Delivered);
        let is_lost = job.outcome == Some(Outcome::Lost);
        let ended_at = match job.outcome {
            _ if is_stored && is_delivered => job.stored_at.unwrap_or(now),
            Some(_) => now,
            None => Time::MAX,
        };

        let tally = self.tally_of(entry);
        tally.faxes += 1;
        tally.lost += u64::from(is_lost);
        if is_delivered {
            tally.delivered += 1;
            let shown_at = if entry.group == FaxGroup::Unread {
                job.outcome.map(|_| now)
            } else {
                Some(ended_at)
            };
            tally.last_at = tally.last_at.max(shown_at);
            if let Some(server) = job.handled_by.or(job.acceptance.map(|(server, _)| server)) {
                tally.add_delivery_by(server);
            }
        } else if job.outcome.is_some() {
            tally.undelivered += 1;
        }

        for Claim { index, is_held } in self.claims.remove(&job.id).unwrap_or_default() {
            let open = &mut self.accounts[index];
            open.unfinished -= 1;
            let repaired_at = open.account.up_at;
            // A lost fax may get its outcome long after it has left the backlog.
            if is_lost || job.due > repaired_at.unwrap_or(now) {
                continue;
            }
            if is_held {
                open.held_until = open.held_until.max(ended_at);
                let has_waited = repaired_at.map_or(ended_at == Time::MAX, |at| ended_at > at);
                open.account.waited_for_repair +=
                    u64::from(has_waited && open.account.number == entry.outage);
            } else {
                open.submitted_until = open.submitted_until.max(ended_at);
            }
        }
    }

    /// Returns the accounts as they stand at `end`, the end of the run, but with the outcomes of all faxes. Leaves
    /// out those that were over before the time `from`.
    pub(crate) fn accounts(&self, from: Time, end: Time) -> impl Iterator<Item = OutageAccount> {
        let measured = Window { from, until: Time::MAX };
        self.accounts
            .iter()
            .filter(move |open| open.overlaps(measured))
            .map(move |open| open.as_of(end))
    }

    /// Adds to `record` the outages that, with their backlogs, overlap `window`. `end` is the end of the run.
    pub(crate) fn sum_up(&self, record: &mut ServiceRecord, window: Window, end: Time) {
        record.outages = OutageTotals::default();
        for open in self.accounts.iter().filter(|open| open.overlaps(window)) {
            let account = open.as_of(end);
            record.outages.add(&account);
            let recovery = match account.backlog_gone_after() {
                Some(after) => after.as_secs_f64(),
                // Its faxes are still being followed.
                None if open.unfinished > 0 => 0.0,
                // A site may cope without a part that stays down, unless that part keeps faxes.
                None if account.up_at.is_none() && open.held_until <= end => 0.0,
                None => UNRECOVERED,
            };
            record.recovery_time = record.recovery_time.max(recovery);
        }
    }
}

impl OpenAccount {
    /// Returns when the part was repaired and all its faxes had ended, or `Time::MAX`.
    fn over_at(&self) -> Time {
        match self.account.up_at {
            Some(up_at) if self.unfinished == 0 => {
                up_at.max(self.held_until).max(self.submitted_until)
            }
            _ => Time::MAX,
        }
    }

    fn overlaps(&self, window: Window) -> bool {
        self.account.down_at < window.until && self.over_at() >= window.from
    }

    fn as_of(&self, end: Time) -> OutageAccount {
        let by_the_end = |time: Option<Time>| time.filter(|&at| at <= end);
        let mut account = self.account.clone();
        account.up_at = by_the_end(account.up_at);
        account.notice.take_if(|notice| notice.at > end);
        account.service_back_at = account.service_back_at.map(by_the_end);
        account.backlog_gone_at = by_the_end(Some(self.over_at()));
        account
    }
}
