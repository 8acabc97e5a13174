//! Estimates a working server's backlog. Here that means the extra queueing delay at the server
//! that is due to the outage of a part (a component such as a server, line or trunk).
//!
//! In a FIFO queue, an outage delays a fax by the extra work that it puts ahead of the fax. If the
//! outage postponed or diverted a fax, each call for that fax is such extra work. The call adds its
//! duration, divided by the number of busy lines, to the backlog. Any other call adds to the
//! backlog only while some capacity is lost and the rest is saturated. Its contribution is computed
//! in the same way, then multiplied by the fraction of the capacity that is lost. The backlog is
//! capped at the work that the failed part could have done during the outage.
//!
//! A fax's queueing time is attributed to the outage only up to this backlog. The rest is
//! attributed to a lack of lines, so a site that is overloaded anyway still reports that as the
//! cause.

use super::{Accounts, Blame};
use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::{Span, Time};
use crate::record::causes::{Cause, MIN_NOTICEABLE_DELAY};
use crate::scenario::Scenario;
use crate::simulation::Context;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::servers::Servers;

/// The backlog that outages have added to each server's queue for lines, or to the one queue of all servers.
pub(crate) struct Backlogs {
    by_queue: Vec<Option<Backlog>>,
    has_common_queue: bool,
}

impl Backlogs {
    pub(crate) fn new(servers: &Servers<'_>, context: &Context<'_>) -> Self {
        Self {
            by_queue: vec![None; servers.len()],
            has_common_queue: servers.have_common_queue(context),
        }
    }

    #[inline(always)]
    const fn queue_of(&self, server: ServerId) -> usize {
        if self.has_common_queue { 0 } else { server.index() }
    }

    #[inline(always)]
    fn get(&self, server: ServerId) -> Option<Backlog> {
        self.by_queue[self.queue_of(server)]
    }

    fn set(&mut self, server: ServerId, backlog: Option<Backlog>) {
        let queue = self.queue_of(server);
        self.by_queue[queue] = backlog;
    }
}

/// The extra queueing delay at a server, and the failed part that has added most to it.
#[derive(Clone, Copy, Debug)]
struct Backlog {
    part: Part,
    delay: Span,
    /// The part's accumulated downtime before the outage that started this backlog.
    earlier_downtime: Span,
    /// By how much `part` leads the other parts in a majority vote, which their additions weight.
    lead: Span,
}

impl Backlog {
    /// Adds `later`, which has the new delay and the part that has just added to it. A trivial fault thus does
    /// not take over the backlog of a grave one.
    fn followed_by(self, later: Self) -> Self {
        if later.part == self.part {
            Self { lead: self.lead + later.lead, ..later }
        } else if later.lead > self.lead {
            Self { lead: later.lead.saturating_sub(self.lead), ..later }
        } else {
            Self { delay: later.delay, lead: self.lead.saturating_sub(later.lead), ..self }
        }
    }
}

impl Accounts<'_, '_> {
    /// Updates the backlog of `server` when a call for job `id` is about to release its line after
    /// `holding_time`.
    #[inline(always)]
    pub(crate) fn update_outage_delay_estimate(
        &mut self,
        server: ServerId,
        id: JobId,
        holding_time: Span,
    ) {
        if !self.outages.down().is_empty() || self.faxes.get(id).attribution.affected_by.is_some() {
            self.reborrow().add_call_to_backlog(server, id, holding_time);
        }
    }

    fn add_call_to_backlog(&mut self, server: ServerId, id: JobId, holding_time: Span) {
        let job = self.faxes.get(id);
        let (spent, outage) = job.time_account.totals_at(self.context.now);
        // The time for which an outage blocked the fax directly, as opposed to through a backlog.
        let postponed_for =
            spent.on(Cause::Down).saturating_sub(outage.map_or(Span::ZERO, |it| it.in_backlog));
        // If an outage displaced this fax, its whole call counts as extra work (a fraction of 1).
        let displacing_part = job.attribution.affected_by.filter(|&part| {
            postponed_for >= MIN_NOTICEABLE_DELAY || !self.blame().has_equal_standby(part)
        });
        let Some((part, fraction)) = displacing_part
            .map(|part| (part, 1.0))
            .or_else(|| self.blame().largest_capacity_loss(server))
        else {
            return;
        };
        let host = &self.servers[server];
        let is_saturated = host.lines.spare() == 0 || self.telephony.trunks_are_full(server, 1);
        if !is_saturated && postponed_for < MIN_NOTICEABLE_DELAY {
            return;
        }
        let [downtime, latest_outage_duration] = self.outages.downtime(part, self.context.now);
        let backlog_of_same_part = self.backlogs.get(server).filter(|backlog| backlog.part == part);
        let earlier_downtime = backlog_of_same_part
            .map_or(downtime.saturating_sub(latest_outage_duration), |it| it.earlier_downtime);
        let lost_work_seconds = downtime.saturating_sub(earlier_downtime).as_secs_f64()
            * relative_capacity(self.context.scenario, part, server);
        let busy_lines = if self.backlogs.has_common_queue {
            self.servers.iter().map(|host| host.lines.busy()).sum()
        } else {
            host.lines.busy()
        };
        let added_seconds = holding_time.as_secs_f64() * fraction / f64::from(busy_lines.max(1));
        let added = Span::from_secs_f64(added_seconds);
        let old = self.backlogs.get(server);
        let old_delay = old.map_or(Span::ZERO, |backlog| backlog.delay);
        let max_delay = Span::from_secs_f64(lost_work_seconds).max(postponed_for).max(old_delay);
        let delay = (old_delay + added).min(max_delay);
        let new = Backlog { part, delay, earlier_downtime, lead: added };
        self.backlogs.set(server, Some(old.map_or(new, |old| old.followed_by(new))));
    }

    /// Attributes the queueing time of the fax that `server` is dialling to the server's backlog,
    /// if it has one. The backlog is cleared first if it has evidently gone: no capacity is lost,
    /// and the fax has neither queued for a second or more nor been affected by an outage.
    #[inline(always)]
    pub(crate) fn update_backlog_on_dial(&mut self, server: ServerId, id: JobId) {
        if self.backlogs.get(server).is_some() {
            self.reborrow().charge_or_clear_backlog(server, id);
        }
    }

    fn charge_or_clear_backlog(&mut self, server: ServerId, id: JobId) {
        let job = self.faxes.get(id);
        let (spent, outage) = job.time_account.totals_at(self.context.now);
        let is_undelayed = outage.is_none() && spent.queueing_time() < Span::from_secs(1);
        let is_displaced =
            job.attribution.affected_by.is_some_and(|part| !self.blame().has_equal_standby(part));
        if is_undelayed && !is_displaced {
            // While capacity is lost, the delay stays, but it belongs to whichever part adds to it next.
            let lacks_capacity = self.blame().largest_capacity_loss(server).is_some();
            let kept = if lacks_capacity { self.backlogs.get(server) } else { None };
            self.backlogs.set(server, kept.map(|backlog| Backlog { lead: Span::ZERO, ..backlog }));
        }
        self.faxes.get_mut(id).attribution.server = server;
        self.charge_backlog(id);
    }

    /// Attributes a fax's queueing time, up to the size of its server's backlog, to the outage that
    /// caused that backlog.
    pub(crate) fn charge_backlog(&mut self, id: JobId) {
        let job = self.faxes.get_mut(id);
        if let Some(Backlog { part, delay, .. }) = self.backlogs.get(job.attribution.server) {
            job.time_account.charge_backlog(self.context.now, part, delay);
        }
    }

    /// Charges a fax that is unfinished at the end of a run. One that only waits for its reader has left
    /// the queue, so the present backlog has not delayed it.
    pub(crate) fn charge_final_backlog(&mut self, id: JobId) {
        let job = self.faxes.get(id);
        if job.direction == Direction::Outgoing || job.stored_at.is_none() {
            self.charge_backlog(id);
        }
    }
}

impl Blame<'_, '_> {
    /// Returns whether a standby with as many lines has taken over from the server of `part`. A fax that goes
    /// there takes no line from another.
    fn has_equal_standby(&self, part: Part) -> bool {
        let Some(primary) = part.server() else { return false };
        let standby = self.servers.acting_server(primary);
        let servers = &self.context.scenario.servers;
        standby != primary && servers[standby.index()].lines >= servers[primary.index()].lines
    }

    /// Returns the failed part that removes the largest fraction of the capacity available to
    /// `server`, and that fraction.
    fn largest_capacity_loss(&self, server: ServerId) -> Option<(Part, f64)> {
        let parts_and_fractions = self
            .outages
            .down()
            .iter()
            .map(|&part| (part, self.lost_capacity_fraction(part, server)));
        parts_and_fractions
            .filter(|(_, fraction)| *fraction > 0.0)
            .max_by(|a, b| a.1.total_cmp(&b.1))
    }

    /// Returns the fraction of the line or channel capacity available to `server` that the failure
    /// of `part` removes.
    fn lost_capacity_fraction(&self, part: Part, server: ServerId) -> f64 {
        let line_count =
            |it: ServerId| self.context.scenario.servers.get(it.index()).map_or(0, |it| it.lines);
        let working_lines = |it: ServerId| {
            let lines = &self.servers[it].lines;
            lines.in_service().min(lines.idle() + lines.busy())
        };
        let (affected_server, lost_lines) = match part {
            _ if self.has_equal_standby(part) => return 0.0,
            Part::Trunk(_) | Part::Lan(_) | Part::Bridge(_) => {
                return self.telephony.trunks().fraction_lost_to(part, server);
            }
            Part::Line(affected_server) | Part::Hook(affected_server) => {
                (affected_server, line_count(affected_server) - working_lines(affected_server))
            }
            // A server that is being drained sends its own faxes on all its lines.
            Part::Server(drained) if drained == server && self.servers[server].is_responsive() => {
                return 0.0;
            }
            Part::Server(affected_server) | Part::Modem(affected_server) => {
                (affected_server, line_count(affected_server))
            }
            // A server takes no fax from the shared queue that it cannot store and render.
            Part::Disk(affected_server) | Part::Imaging(affected_server)
                if self.servers.have_common_queue(self.context) =>
            {
                (affected_server, line_count(affected_server))
            }
            _ => return 0.0,
        };
        // Another server's loss matters only if the two share load. It is then measured against all
        // servers that do, as if each had as many lines as `server`.
        let Some(group_size) =
            self.servers.load_sharing_group_size(self.context, affected_server, server)
        else {
            return 0.0;
        };
        let total_lines = line_count(server) * group_size as u32;
        (f64::from(lost_lines) / f64::from(total_lines.max(1))).min(1.0)
    }

    /// Returns the failed part to blame for a working server's lack of lines.
    ///
    /// A failure of the server's own lines or trunks comes first. Otherwise the current calls are
    /// checked for faxes that an outage has diverted or delayed. The part that affected the first
    /// such fax is blamed if these faxes make up at least half of the calls, or if the part is
    /// still down.
    pub(crate) fn part_causing_line_shortage(&self, server: ServerId) -> Option<Part> {
        let local_failure = self.outages.failed_lines(server);
        let local_failure =
            local_failure.or_else(|| self.telephony.trunks().first_obstacle(server));
        if local_failure.is_some() || self.outages.any_down_since(Time::ZERO).is_none() {
            return local_failure;
        }
        let mut call_count = 0;
        let mut displaced_count = 0;
        let mut first_cause = None;
        for job in self.telephony.jobs_on_lines(server).map(|id| self.faxes.get(id)) {
            let (spent, outage) = job.time_account.totals_at(self.context.now);
            let is_delayed_by_outage =
                spent.on(Cause::Down) >= MIN_NOTICEABLE_DELAY.max(spent.queueing_time());
            let mut cause = job.attribution.affected_by;
            if is_delayed_by_outage {
                cause = cause.or(outage.map(|it| it.part));
            }
            if job.calls.is_adopted {
                cause = cause.or(self.outages.part_if_down(Part::Server(job.home)));
            }
            let cause = cause.filter(|&part| !self.outages.was_only_slow(part));
            let cause = cause.filter(|&part| is_delayed_by_outage || !self.has_equal_standby(part));
            // A fax that has mainly waited behind other work shows that the lines would be busy
            // without the outage too.
            let is_in_other_backlog =
                spent.queueing_time() > MIN_NOTICEABLE_DELAY.max(spent.on(Cause::Down));
            let cause = cause
                .filter(|&part| !is_in_other_backlog || self.outages.part_if_down(part).is_some());
            // Ignore callers who arrived after the repair. Otherwise each blocked caller would pass
            // the blame to the next indefinitely.
            let cause = cause.filter(|&part| {
                job.direction != Direction::Incoming
                    || self.outages.was_impaired_since(part, job.arrived)
            });
            call_count += 1;
            displaced_count += u32::from(cause.is_some());
            first_cause = first_cause.or(cause);
        }
        // While the part is still down, one diverted call is enough, since that call takes a line
        // from other faxes.
        first_cause.filter(|&part| {
            2 * displaced_count >= call_count || self.outages.part_if_down(part).is_some()
        })
    }
}

/// Returns an upper bound on the seconds that `server` must work to make up for one second of
/// downtime of `part`.
fn relative_capacity(scenario: &Scenario, part: Part, server: ServerId) -> f64 {
    let line_count = |id: ServerId| {
        f64::from(scenario.servers.get(id.index()).map_or(1, |spec| spec.lines.max(1)))
    };
    match part {
        Part::Server(affected_server)
        | Part::Modem(affected_server)
        | Part::Line(affected_server)
        | Part::Disk(affected_server)
        | Part::Imaging(affected_server) => {
            (line_count(affected_server) / line_count(server)).max(1.0)
        }
        _ => 1.0,
    }
}
