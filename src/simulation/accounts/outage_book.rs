//! Keeps the [account](OutageAccount) of each outage, from the true state of the run and so alike under every
//! policy.

use super::open_account::{Incident, Membership, OpenAccount, OutageCause};
use super::outage_scope::OutageScope;
use super::recovery::UsualBacklog;
use super::watchlist::{Outages, Watchlist};
use crate::base::ids::{Part, ServerId};
use crate::base::ordering::CompactMap;
use crate::base::units::Time;
use crate::record::causes::{Cause, LatencyBreakdown, MIN_NOTICEABLE_DELAY};
use crate::record::events::{Direction, Noticer};
use crate::record::outage_account::{AccountEntry, FaxGroup, OutageAccount, OutageTotals};
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::Job;

/// The accounts of all outages of a run.
pub(crate) struct OutageBook {
    /// The run's length. No account closes later, because later faxes are not measured.
    end: Time,
    accounts: Vec<OpenAccount>,
    /// The indices of each part's outages, in the order in which they began.
    by_part: CompactMap<Part, Vec<usize>>,
    /// The indices of the outages that are not repaired yet, the earliest first.
    ongoing: Vec<usize>,
    /// The indices of the outages after which the model has no service back yet.
    awaiting_service: Vec<usize>,
    /// The indices of the accounts that have not [closed](super::recovery).
    recovering: Vec<usize>,
    pub(super) watched: Watchlist,
    backlog: u64,
    backlog_since: Time,
    usual_backlog: UsualBacklog,
}

/// The course of the outages.
impl OutageBook {
    pub(crate) fn new(scenario: &Scenario) -> Self {
        Self {
            end: Time::ZERO + scenario.length,
            accounts: Vec::new(),
            by_part: CompactMap::new(),
            ongoing: Vec::new(),
            awaiting_service: Vec::new(),
            recovering: Vec::new(),
            watched: Watchlist::default(),
            backlog: 0,
            backlog_since: Time::ZERO,
            usual_backlog: UsualBacklog::default(),
        }
    }

    pub(super) const fn has_ongoing(&self) -> bool {
        !self.ongoing.is_empty()
    }

    fn ongoing_accounts(&self) -> impl Iterator<Item = &OpenAccount> {
        self.ongoing.iter().map(|&index| &self.accounts[index])
    }

    /// Returns whether a part is down that will be repaired.
    pub(crate) fn awaits_repair(&self) -> bool {
        self.ongoing_accounts().any(OpenAccount::has_repair)
    }

    /// Returns whether a part is down for good.
    pub(crate) fn lacks_repair(&self) -> bool {
        !self.ongoing_accounts().all(OpenAccount::has_repair)
    }

    /// Returns whether the model has not had service back since some failure.
    pub(crate) const fn awaits_service(&self) -> bool {
        !self.awaiting_service.is_empty()
    }

    /// Opens the account of an outage, and returns its index. `served` is the fraction of each direction's
    /// traffic that can get through.
    pub(super) fn begin(
        &mut self,
        now: Time,
        scenario: &Scenario,
        cause: OutageCause,
        scope: OutageScope,
        served: [f64; 3],
    ) -> usize {
        self.record_backlog_so_far(now);
        // Faults that begin together are all measured against the time before the first.
        let simultaneous = self.accounts.last().filter(|last| last.down_at() == now);
        let served_before = simultaneous.map_or(served, |last| last.service.served_before());
        let index = self.accounts.len();
        for &part in scope.parts() {
            self.by_part.entry(part).or_default().push(index);
        }
        let account = cause.new_account(scenario, index as u32 + 1, now, scope.named_parts());
        let usual_backlog = self.usual_backlog.level();
        self.accounts.push(OpenAccount::new(account, cause, scope, served_before, usual_backlog));
        self.ongoing.push(index);
        self.awaiting_service.push(index);
        self.recovering.push(index);
        index
    }

    pub(crate) fn mark_latest_as_begun_before_run(&mut self) {
        self.accounts.last_mut().expect("an account has been opened").mark_as_begun_before_run();
    }

    /// Records the repair of the oldest ongoing outage of `incident`.
    pub(super) fn end(&mut self, now: Time, incident: Incident) {
        let position = self.ongoing_accounts().position(|open| open.cause.incident == incident);
        if let Some(position) = position {
            let index = self.ongoing.remove(position);
            self.accounts[index].record_repair(now);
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
        let mut is_news = false;
        for &index in &self.ongoing {
            is_news |= self.accounts[index].notice(now, part, scenario.noticer_name(by));
        }
        is_news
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
                open.record_switchover(standby);
            }
        }
    }

    /// Records the fraction of each direction's traffic that the model lets through throughout `period`.
    pub(crate) fn record_service(&mut self, period: Window, served: [f64; 3]) {
        self.awaiting_service.retain(|&index| {
            let service = &mut self.accounts[index].service;
            service.record_model(period, served);
            !service.is_back_in_model()
        });
    }

    /// Records that the site's backlog has this `level` from `now` on.
    #[inline(always)]
    pub(super) fn record_backlog(&mut self, now: Time, level: u64) {
        self.record_backlog_so_far(now);
        self.backlog = level;
    }

    /// Accounts for the backlog up to `now`. Levels that come and go within one instant do not count, since
    /// they are artefacts of the order in which events are handled.
    #[inline(always)]
    pub(crate) fn record_backlog_so_far(&mut self, now: Time) {
        let from = std::mem::replace(&mut self.backlog_since, now);
        if self.recovering.is_empty() {
            self.usual_backlog.add(self.backlog, now.since(from));
        } else if from < now.min(self.end) {
            self.review_recoveries(Window { from, until: now.min(self.end) });
        }
    }

    #[cold]
    fn review_recoveries(&mut self, period: Window) {
        // Life without a part that stays down is the site's new normal.
        if !self.recovering.iter().any(|&index| self.accounts[index].has_repair()) {
            self.usual_backlog.add(self.backlog, period.length());
        }
        self.recovering.retain(|&index| {
            let open = &mut self.accounts[index];
            open.recovery.record_level(period, self.backlog, open.repaired_at());
            open.recovery.closed_at().is_none()
        });
    }

    /// Returns the level to which the backlog would have to return after a failure, or `None` while an account
    /// has not closed.
    pub(crate) fn usual_backlog(&self) -> Option<u64> {
        self.recovering.is_empty().then(|| self.usual_backlog.level())
    }
}

/// The faxes of the outages.
impl OutageBook {
    /// Enters `job` in `group` of the outage at `index`, unless an earlier outage has it.
    pub(super) fn enter(index: usize, job: &mut Job, group: FaxGroup) {
        let entry = AccountEntry { outage: index as u32 + 1, group };
        // A call that drops replaces the group in which the same outage found the fax.
        if job.account.is_none_or(|earlier| earlier.outage == entry.outage) {
            job.account = Some(entry);
        }
    }

    /// Enters a `job` that has just been offered in the earliest ongoing outage that concerns its client.
    pub(super) fn enter_offer(&self, scenario: &Scenario, job: &mut Job) {
        let mut ongoing = self.ongoing.iter().copied();
        let has_client = |&index: &usize| self.accounts[index].scope.has_client_of(scenario, job);
        if let Some(index) = ongoing.find(has_client) {
            Self::enter(index, job, FaxGroup::during(job.direction));
        }
    }

    /// Watches an outgoing `job` for which a server has a line, if the model has these fractions `served` and
    /// so expects it to get through despite an outage of its client.
    pub(super) fn watch(&mut self, scenario: &Scenario, job: &Job, served: [f64; 3]) {
        let mut outages = Outages::new();
        for &index in &self.ongoing {
            let OpenAccount { scope, service, .. } = &self.accounts[index];
            if service.expects_outgoing_service(served) && scope.has_client_of(scenario, job) {
                outages.push(index);
            }
        }
        if !outages.is_empty() {
            self.watched.add(job.arrived, job.id, outages);
        }
    }

    /// Records for how long failures have blocked `job`, if it is watched. It gets its first call `now`, or has
    /// ended without one.
    #[cold]
    pub(super) fn end_watch(&mut self, now: Time, job: &Job) {
        let Some(indices) = self.watched.remove(job.id) else { return };
        let (spent, Some(delay)) = job.time_account.totals_at(now) else { return };
        // A peer that hangs can block the fax too, although its client is none of that peer's.
        let has_blocker =
            |&&index: &&usize| self.accounts[index].scope.parts().contains(&delay.part);
        let index = *indices.iter().find(has_blocker).unwrap_or(&indices[0]);
        let open = &mut self.accounts[index];
        let is_endless = !open.has_repair() && (job.outcome.is_some() || now > self.end);
        let until = if is_endless { Time::MAX } else { delay.blocked_until };
        open.service.record_wait(spent.on(Cause::Down).saturating_sub(delay.in_backlog), until);
    }

    /// Enters `job`, whose call at `server` has dropped, in an outage that has begun at this very instant. Of
    /// several, one that concerns the server comes first.
    pub(super) fn enter_dropped_call(
        &self,
        now: Time,
        scenario: &Scenario,
        job: &mut Job,
        server: ServerId,
    ) {
        let new =
            self.ongoing.iter().copied().filter(|&index| self.accounts[index].down_at() == now);
        if let Some(index) =
            new.min_by_key(|&index| !self.accounts[index].scope.has_server(scenario, server))
        {
            Self::enter(index, job, FaxGroup::InCall);
        }
    }

    /// Returns the index of the outage of `part` that was in effect `at` a time, or else of the last one before.
    /// Of two that overlap, it is the one that ends later.
    fn occurrence(&self, part: Part, at: Time) -> Option<usize> {
        let indices = self.by_part.get(&part)?;
        let begun = indices.partition_point(|&index| self.accounts[index].down_at() <= at);
        let mut chosen = *indices[..begun].last()?;
        for &earlier in indices[..begun - 1].iter().rev() {
            let [earlier_end, chosen_end] = [earlier, chosen]
                .map(|index| self.accounts[index].repaired_at().unwrap_or(Time::MAX));
            if earlier_end < chosen_end {
                break;
            }
            chosen = earlier;
        }
        Some(chosen)
    }

    /// Returns the index of the outage that is to blame for a fax: that of its failed part, or else of the part
    /// that delayed it noticeably.
    fn blamed_outage(&self, now: Time, breakdown: &LatencyBreakdown) -> Option<usize> {
        let failed_part =
            if breakdown.is_dropped_by_trunk() { None } else { breakdown.failed_part };
        if let Some(part) = failed_part {
            let own_delay = breakdown.outage.filter(|delay| delay.part == part);
            if let Some(index) = self.occurrence(part, own_delay.map_or(now, |delay| delay.since)) {
                return Some(index);
            }
        }
        if breakdown.spent.on(Cause::Down) <= MIN_NOTICEABLE_DELAY {
            return None;
        }
        let delay = breakdown.outage?;
        self.occurrence(delay.part, delay.since)
    }

    /// Counts a duplicate of `job`, for which the `suspected` part may be to blame.
    pub(super) fn record_duplicate(&mut self, now: Time, job: &Job, suspected: Option<Part>) {
        let own = job.account.map(|entry| entry.outage as usize - 1);
        let Some(index) = suspected.and_then(|part| self.occurrence(part, now)).or(own) else {
            return;
        };
        let entry = if own == Some(index) { job.account } else { None };
        self.accounts[index].record_duplicate(entry.map_or(FaxGroup::Others, |entry| entry.group));
    }

    /// Counts a `job` that has its outcome, or is no longer followed. If it is blamed on an outage, it becomes a
    /// member of that one.
    #[inline(always)]
    pub(super) fn settle(
        &mut self,
        now: Time,
        scenario: &Scenario,
        job: &mut Job,
        breakdown: &LatencyBreakdown,
    ) {
        if job.account.is_some() || breakdown.failed_part.is_some() || breakdown.outage.is_some() {
            self.settle_affected(now, scenario, job, breakdown);
        }
    }

    #[cold]
    fn settle_affected(
        &mut self,
        now: Time,
        scenario: &Scenario,
        job: &mut Job,
        breakdown: &LatencyBreakdown,
    ) {
        if job.direction == Direction::Outgoing {
            self.end_watch(now, job);
        }
        let blamed = self.blamed_outage(now, breakdown);
        if let Some(index) = blamed
            && job.account.is_none_or(|entry| entry.outage as usize != index + 1)
        {
            let group = self.accounts[index].group_of_newcomer(scenario, job);
            job.account = Some(AccountEntry { outage: index as u32 + 1, group });
        }
        if let Some(AccountEntry { outage, group }) = job.account {
            let membership = Membership { group, is_blamed: blamed.is_some() };
            self.accounts[outage as usize - 1].add_fax(now, scenario, job, breakdown, membership);
        }
    }
}

/// The results. `period` is the time that the run has measured, although its faxes may have been followed further.
impl OutageBook {
    /// Returns the accounts of the outages that were not over before `period`.
    pub(crate) fn accounts(&self, period: Window) -> impl Iterator<Item = OutageAccount> {
        let measured = Window { until: Time::MAX, ..period };
        let overlapping = self.accounts.iter().filter(move |open| open.overlaps(measured));
        overlapping.map(move |open| open.to_account(period.until))
    }

    /// Sums up the outages that, with their backlogs, overlap `window`.
    pub(crate) fn totals(&self, window: Window, period: Window) -> OutageTotals {
        let mut totals = OutageTotals::default();
        for open in self.accounts.iter().filter(|open| open.overlaps(window)) {
            totals.add(&open.to_account(period.until));
        }
        totals
    }

    /// Returns when the site had failed over from the outages that were under way at the start of the run.
    /// Service that returns after any further failure or repair need not be due to that.
    pub(crate) fn end_of_initial_failover(&self) -> Option<Time> {
        let changes = self.accounts.iter().filter_map(OpenAccount::first_change);
        let until = changes.min().unwrap_or(Time::MAX);
        self.accounts.iter().filter_map(|open| open.end_of_initial_failover(until)).max()
    }

    /// Returns each period in which faxes were [stranded](super::service_return), with the scope of its outage.
    pub(crate) fn stranded_periods(&self) -> impl Iterator<Item = (Window, &OutageScope)> {
        self.accounts.iter().filter_map(|open| Some((open.service.stranded_period()?, &open.scope)))
    }
}
