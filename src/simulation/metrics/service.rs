//! Follows the availability of the fax service, and its backlog.
//!
//! The backlog is the number of unfinished faxes that wait for the fax system. Only a level that lasts counts.
//! Levels that come and go within one instant are artefacts of the order in which events are handled.

use super::service_history::ServiceHistory;
use crate::base::ids::Part;
use crate::base::units::Time;
use crate::record::causes::Cause;
use crate::record::service::ServiceRecord;
use crate::record::window::Window;
use crate::simulation::Core;
use crate::simulation::faxes::jobs::Job;
use crate::simulation::reachability::{Served, ServiceModel, directions_in_use};

/// The highest backlog in one window.
#[derive(Clone, Copy, Debug)]
struct Peak {
    window: Window,
    backlog: u64,
}

/// Returns those of the consecutive `states` that have lasted before `now`, each with its period.
pub(super) fn periods(
    states: &[(Time, Served)],
    now: Time,
) -> impl Iterator<Item = (Window, Served)> {
    states.iter().enumerate().filter_map(move |(index, &(from, served))| {
        let until = states.get(index + 1).map_or(now, |&(next, _)| next.min(now));
        (from < until).then_some((Window { from, until }, served))
    })
}

/// A direction without traffic counts as served.
fn served_fractions(served: Served) -> [f64; 3] {
    served.map(|fraction| fraction.unwrap_or(1.0))
}

/// Follows the service and the backlog through a run.
pub(crate) struct ServiceTracker<'s> {
    /// Built at the first failure.
    model: Option<Box<ServiceModel<'s>>>,
    /// The traffic that the model lets through, from each change on. The last ones lie ahead if a health
    /// check has yet to change its verdict.
    states: Vec<(Time, Served)>,
    /// The index of the first state since the latest failure, repair or switchover.
    latest_change: usize,
    backlog: u64,
    backlog_since: Time,
    /// The current measurement period.
    period: Peak,
    /// The windows added by [`Self::watch`].
    windows: Vec<Peak>,
}

impl ServiceTracker<'_> {
    pub(crate) const fn new() -> Self {
        Self {
            model: None,
            states: Vec::new(),
            latest_change: 0,
            backlog: 0,
            backlog_since: Time::ZERO,
            period: Peak { window: Window { from: Time::ZERO, until: Time::MAX }, backlog: 0 },
            windows: Vec::new(),
        }
    }

    /// Starts a new measurement period.
    pub(crate) fn reset(&mut self, now: Time) {
        self.advance(now);
        self.period = Peak { window: Window { from: now, until: Time::MAX }, backlog: 0 };
    }

    /// Also measures `window`, which must lie ahead. Returns its index in [`Self::window_records`].
    pub(super) fn watch(&mut self, window: Window) -> usize {
        self.windows.iter().position(|it| it.window == window).unwrap_or_else(|| {
            self.windows.push(Peak { window, backlog: 0 });
            self.windows.len() - 1
        })
    }

    pub(super) fn windows(&self) -> impl Iterator<Item = Window> {
        self.windows.iter().map(|peak| peak.window)
    }

    /// Returns the fraction of each direction's traffic that can get through `now`.
    pub(crate) fn served_at(&self, now: Time) -> [f64; 3] {
        let state = self.states.iter().rfind(|&&(from, _)| from <= now);
        state.map_or([1.0; 3], |&(_, served)| served_fractions(served))
    }

    /// Returns whether the service will change after `now`, without a further failure or repair.
    pub(crate) fn has_change_ahead(&self, now: Time) -> bool {
        self.states.last().is_some_and(|&(from, _)| from >= now)
    }

    /// Returns whether all traffic gets through, `now` and from now on.
    pub(crate) fn is_intact(&self, now: Time) -> bool {
        !self.has_change_ahead(now) && self.served_at(now).iter().all(|&served| served >= 1.0)
    }

    /// Accounts for the backlog up to `now`.
    #[inline(always)]
    fn advance(&mut self, now: Time) {
        let since = std::mem::replace(&mut self.backlog_since, now);
        if now == since {
            return;
        }
        self.period.backlog = self.period.backlog.max(self.backlog);
        for peak in &mut self.windows {
            if since < peak.window.until && now > peak.window.from {
                peak.backlog = peak.backlog.max(self.backlog);
            }
        }
    }

    /// Adds a fax to the backlog or removes one, and returns the new level.
    #[inline]
    pub(crate) fn change_backlog(&mut self, now: Time, is_increment: bool) -> u64 {
        self.advance(now);
        self.backlog = if is_increment { self.backlog + 1 } else { self.backlog - 1 };
        self.backlog
    }

    /// Replaces the states that lay ahead.
    fn set_states(&mut self, now: Time, states: Vec<(Time, Served)>) {
        self.latest_change = self.states.partition_point(|&(from, _)| from < now);
        self.states.truncate(self.latest_change);
        self.states.extend(states);
    }

    /// Returns the length and the peak backlog of the current measurement period up to `now`.
    pub(super) fn record(&self, now: Time) -> ServiceRecord {
        self.complete(self.period, now)
    }

    /// Like [`Self::record`], for each watched window.
    pub(super) fn window_records(&self, now: Time) -> Vec<ServiceRecord> {
        self.windows.iter().map(|&peak| self.complete(peak, now)).collect()
    }

    fn complete(&self, peak: Peak, now: Time) -> ServiceRecord {
        let elapsed = |from| Window { from, until: now }.intersection(peak.window);
        let Some(measured) = elapsed(Time::ZERO) else { return ServiceRecord::default() };
        let last_level = elapsed(self.backlog_since).map_or(0, |_| self.backlog);
        ServiceRecord {
            measured: measured.length().as_secs_f64(),
            peak_backlog: peak.backlog.max(last_level),
            ..ServiceRecord::default()
        }
    }
}

/// Returns whether `job` waits for the fax system. A fax that is in a call, or waits for its send
/// window, its reader or a retry of a busy number, does so only if a failed part is the reason.
fn is_waiting(job: &Job) -> bool {
    job.outcome.is_none()
        && match job.time_account.cause() {
            Cause::Later => false,
            Cause::Call | Cause::Reader | Cause::Pause => job.time_account.blocked_by().is_some(),
            _ => true,
        }
        // A lost fax has no outcome for as long as its client keeps asking for it.
        && !job.has_no_copy()
}

impl Job {
    /// Notes whether the job belongs to the backlog, and returns the answer if it has changed.
    #[inline]
    pub(crate) fn update_backlog_flag(&mut self) -> Option<bool> {
        let is_waiting = is_waiting(self);
        let was_waiting = std::mem::replace(&mut self.is_in_backlog, is_waiting);
        if is_waiting == was_waiting { None } else { Some(is_waiting) }
    }
}

impl<'s> Core<'s, '_> {
    /// Shows the accounts of the outages which traffic has got through since the latest change.
    pub(crate) fn record_service_so_far(&mut self) {
        let states = &self.service.states[self.service.latest_change..];
        for (period, served) in periods(states, self.context.now) {
            self.outage_book.record_service(period, served_fractions(served));
        }
    }

    /// Determines which traffic gets through from now on.
    pub(crate) fn update_service_state(&mut self) {
        self.record_service_so_far();
        let scenario = self.context.scenario;
        let upcoming = self.upcoming_reactions();
        let mut hung_parts = Vec::new();
        for part in self.outages.down() {
            if let Part::Line(server) = *part
                && !hung_parts.contains(part)
            {
                let count = self.servers[server].lines.leading_hung_lines();
                hung_parts.extend(std::iter::repeat_n(*part, count));
            }
        }
        let model = self.service.model.get_or_insert_with(|| Box::new(ServiceModel::new(scenario)));
        let mut states = Vec::new();
        for (at, reactions) in &upcoming {
            states.push((*at, model.served_with(self.outages.down(), &hung_parts, reactions)));
        }
        self.service.set_states(self.context.now, states);
    }

    /// Returns the service of the run so far: that of the model, less the faxes that were stranded.
    pub(super) fn service_history(&self) -> ServiceHistory<'_, 's> {
        let scenario = self.context.scenario;
        let model = self.service.model.as_deref();
        let mut history =
            ServiceHistory::new(model, self.service.states.clone(), directions_in_use(scenario));
        // A real site would have failed over before the run began.
        if let Some(end) = self.outage_book.end_of_initial_failover() {
            history.start_with_state_at(end);
        }
        if let Some(model) = model {
            for (period, scope) in self.outage_book.stranded_periods() {
                let is_stranded = |lan, server| scope.has_client(scenario, lan, server);
                history.cut_off_outgoing(period, model.outgoing_share(&is_stranded));
            }
        }
        history
    }
}
