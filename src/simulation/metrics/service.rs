//! Measures the availability of the fax service, and its backlog.
//!
//! The backlog is the number of unfinished faxes that wait for the fax system. A disruption lasts from a
//! failure until the backlog is back to its normal level. That is the level just before the failure, or the mean
//! level of undisturbed operation since the first fax, if that is higher. An empty queue would be the wrong test,
//! because the queue of a busy site is seldom empty.
//!
//! Only a level that lasts counts. Levels that come and go within one instant are artefacts of the
//! order in which events are handled.

use crate::base::ids::Part;
use crate::base::units::{Span, Time};
use crate::record::causes::Cause;
use crate::record::outage_account::OutageTotals;
use crate::record::service::{ServiceRecord, UNRECOVERED};
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::simulation::Core;
use crate::simulation::faxes::jobs::Job;
use crate::simulation::reachability::{ServiceModel, directions_in_use, is_service_down};

/// The service metrics of one window, as they accumulate.
#[derive(Clone, Copy, Debug)]
struct Tally {
    window: Window,
    downtime: [Span; 3],
    any_downtime: Span,
    weighted_seconds: f64,
    /// The length of the service outage that is in progress.
    current_outage: Span,
    longest_outage: Span,
    peak_backlog: u64,
}

impl Tally {
    const fn new(window: Window) -> Self {
        Self {
            window,
            downtime: [Span::ZERO; 3],
            any_downtime: Span::ZERO,
            weighted_seconds: 0.0,
            current_outage: Span::ZERO,
            longest_outage: Span::ZERO,
            peak_backlog: 0,
        }
    }

    /// Adds consecutive `states`, each with its start, up to `now`.
    fn add_states(&mut self, states: &[(Time, ServiceState)], now: Time) {
        for (period, state) in periods(states, now) {
            self.add_state(period, state);
        }
    }

    /// Adds a `period` in which the service was in one state.
    fn add_state(&mut self, period: Window, state: ServiceState) {
        let Some(length) = period.intersection(self.window).map(Window::length) else { return };
        for (downtime, served) in self.downtime.iter_mut().zip(state.served) {
            *downtime += if served == 0.0 { length } else { Span::ZERO };
        }
        self.weighted_seconds += state.cut_off * length.as_secs_f64();
        if state.is_down {
            self.any_downtime += length;
            self.current_outage += length;
            self.longest_outage = self.longest_outage.max(self.current_outage);
        } else {
            self.current_outage = Span::ZERO;
        }
    }

    /// Returns whether any part of `from..=until` lies in the window.
    fn overlaps(&self, from: Time, until: Time) -> bool {
        from < self.window.until && until >= self.window.from
    }
}

#[derive(Clone, Copy, Debug)]
struct ServiceState {
    /// The fraction of each direction's traffic that can get through.
    served: [f64; 3],
    is_down: bool,
    /// The fraction of all traffic that cannot get through.
    cut_off: f64,
}

/// Returns those of the consecutive `states` that have lasted before `now`, each with its period.
fn periods(
    states: &[(Time, ServiceState)],
    now: Time,
) -> impl Iterator<Item = (Window, ServiceState)> {
    states.iter().enumerate().filter_map(move |(index, &(from, state))| {
        let until = states.get(index + 1).map_or(now, |&(next, _)| next.min(now));
        (from < until).then_some((Window { from, until }, state))
    })
}

/// The time from a failure until all parts are repaired and the backlog is back to normal.
#[derive(Clone, Copy, Debug)]
struct Disruption {
    /// The earliest failure from which the service has not yet recovered.
    began: Time,
    normal_backlog: u64,
    /// The repair that started the recovery in progress.
    repaired_at: Option<Time>,
    /// The latest time at which the backlog was normal.
    last_normal: Time,
}

/// Follows the service and the backlog through a run.
pub(crate) struct ServiceTracker<'s> {
    /// Built at the first failure.
    model: Option<Box<ServiceModel<'s>>>,
    /// The states since the latest failure, repair or switchover, each with its start. There are
    /// several if a health check has yet to change its verdict.
    states: Vec<(Time, ServiceState)>,
    /// The number of failures that are not yet repaired.
    impairments: u32,
    disruption: Option<Disruption>,
    backlog: u64,
    backlog_since: Time,
    /// The level before `backlog_since`.
    previous_backlog: u64,
    /// The integral of the backlog outside disruptions, in fax-nanoseconds.
    undisturbed_integral: u128,
    undisturbed_time: Span,
    /// The current measurement period.
    period: Tally,
    /// The windows added by [`Self::watch`].
    windows: Vec<Tally>,
}

impl ServiceTracker<'_> {
    pub(crate) const fn new() -> Self {
        Self {
            model: None,
            states: Vec::new(),
            impairments: 0,
            disruption: None,
            backlog: 0,
            backlog_since: Time::ZERO,
            previous_backlog: 0,
            undisturbed_integral: 0,
            undisturbed_time: Span::ZERO,
            period: Tally::new(Window { from: Time::ZERO, until: Time::MAX }),
            windows: Vec::new(),
        }
    }

    /// Starts a new measurement period.
    pub(crate) fn reset(&mut self, now: Time) {
        self.advance(now);
        self.period = Tally::new(Window { from: now, until: Time::MAX });
    }

    /// Also measures `window`, which must lie ahead. Returns its index in [`Self::window_records`].
    pub(super) fn watch(&mut self, window: Window) -> usize {
        self.windows.iter().position(|it| it.window == window).unwrap_or_else(|| {
            self.windows.push(Tally::new(window));
            self.windows.len() - 1
        })
    }

    pub(super) fn windows(&self) -> impl Iterator<Item = Window> {
        self.windows.iter().map(|tally| tally.window)
    }

    /// Returns the fraction of each direction's traffic that can get through `now`.
    pub(crate) fn served_at(&self, now: Time) -> [f64; 3] {
        self.states
            .iter()
            .rfind(|&&(from, _)| from <= now)
            .map_or([1.0; 3], |(_, state)| state.served)
    }

    fn tallies(&mut self) -> impl Iterator<Item = &mut Tally> {
        std::iter::once(&mut self.period).chain(&mut self.windows)
    }

    /// Accounts for the backlog up to `now`.
    #[inline(always)]
    fn advance(&mut self, now: Time) {
        let (level, since) = (self.backlog, self.backlog_since);
        if now == since {
            return;
        }
        (self.previous_backlog, self.backlog_since) = (level, now);
        self.period.peak_backlog = self.period.peak_backlog.max(level);
        for tally in &mut self.windows {
            if since < tally.window.until && now > tally.window.from {
                tally.peak_backlog = tally.peak_backlog.max(level);
            }
        }
        match self.disruption {
            Some(disruption) if level > disruption.normal_backlog => {}
            Some(disruption) => self.on_normal_backlog(disruption, now),
            // The time before the first fax says nothing about normal operation.
            None if level == 0 && self.undisturbed_integral == 0 => {}
            None => {
                let elapsed = now.since(since);
                self.undisturbed_integral += u128::from(level) * u128::from(elapsed.as_nanos());
                self.undisturbed_time += elapsed;
            }
        }
    }

    /// Notes that the backlog was normal until `now`, which ends any recovery.
    #[cold]
    fn on_normal_backlog(&mut self, disruption: Disruption, now: Time) {
        let continued = Disruption { repaired_at: None, last_normal: now, ..disruption };
        self.disruption = (self.impairments > 0).then_some(continued);
    }

    /// Adds a fax to the backlog or removes one, and returns the new level.
    #[inline]
    pub(crate) fn change_backlog(&mut self, now: Time, is_increment: bool) -> u64 {
        self.advance(now);
        self.backlog = if is_increment { self.backlog + 1 } else { self.backlog - 1 };
        self.backlog
    }

    fn set_states(&mut self, now: Time, states: Vec<(Time, ServiceState)>) {
        let previous = std::mem::replace(&mut self.states, states);
        self.tallies().for_each(|tally| tally.add_states(&previous, now));
    }

    fn mean_backlog(&self) -> u64 {
        (self.undisturbed_integral / u128::from(self.undisturbed_time.as_nanos().max(1))) as u64
    }

    /// Returns the backlog that would count as normal after a failure `now`, or `None` unless all
    /// parts work, all traffic gets through and every recovery is over.
    pub(crate) fn normal_backlog(&mut self, now: Time) -> Option<u64> {
        self.advance(now);
        let is_cut_off =
            self.states.last().is_some_and(|&(from, it)| from > now || it.cut_off > 0.0);
        let is_normal = self.impairments == 0 && self.disruption.is_none() && !is_cut_off;
        is_normal.then(|| self.backlog.max(self.mean_backlog()))
    }

    fn on_failure(&mut self, now: Time) {
        self.impairments += 1;
        let normal_backlog = self.previous_backlog.max(self.mean_backlog());
        let fresh = Disruption { began: now, normal_backlog, repaired_at: None, last_normal: now };
        let disruption = self.disruption.get_or_insert(fresh);
        // The level before an earlier failure is outdated if the site has been coping with that one.
        if self.previous_backlog <= disruption.normal_backlog {
            disruption.normal_backlog = normal_backlog;
        }
    }

    fn on_repair(&mut self, now: Time, serves_all: bool) {
        self.impairments = self.impairments.saturating_sub(1);
        if let Some(disruption) = self.disruption.as_mut().filter(|_| serves_all) {
            disruption.repaired_at.get_or_insert(now);
        }
    }

    /// Returns the start of the disruption from which a run that ends `now` has not recovered.
    pub(super) fn unrecovered_since(&self, now: Time) -> Option<Time> {
        let Disruption { began, normal_backlog, repaired_at, last_normal } = self.disruption?;
        // A site may cope without a part that stays down. Its backlog then keeps returning to
        // normal, although it need not be normal at the last instant.
        let is_coping = repaired_at.is_none() && now.since(last_normal) <= last_normal.since(began);
        let has_backlog = self.backlog > normal_backlog && !is_coping;
        let state = self.states.iter().rfind(|&&(from, _)| from <= now);
        (state.is_some_and(|(_, it)| it.cut_off > 0.0) || has_backlog).then_some(began)
    }

    /// Returns the metrics of the current measurement period up to `now`.
    pub(super) fn record(&self, scenario: &Scenario, now: Time) -> ServiceRecord {
        self.complete(self.period, scenario, now)
    }

    /// Returns the metrics of each watched window. A window includes the recovery from the outages
    /// that overlap it.
    pub(super) fn window_records(&self, scenario: &Scenario, now: Time) -> Vec<ServiceRecord> {
        self.windows.iter().map(|&tally| self.complete(tally, scenario, now)).collect()
    }

    /// Adds the time since the latest changes to `tally`, and converts it to a record.
    fn complete(&self, mut tally: Tally, scenario: &Scenario, now: Time) -> ServiceRecord {
        let elapsed = |from| Window { from, until: now }.intersection(tally.window);
        let Some(measured) = elapsed(Time::ZERO) else { return ServiceRecord::default() };
        let last_level = elapsed(self.backlog_since).map_or(0, |_| self.backlog);
        tally.add_states(&self.states, now);
        // The accounts of the outages give the recovery time, unless the site cannot cope without a part that
        // is still down.
        let is_over_while_down = now >= Time::ZERO + scenario.length && self.impairments > 0;
        let is_unrecovered = is_over_while_down
            && self.unrecovered_since(now).is_some_and(|began| tally.overlaps(began, now));
        let is_used = directions_in_use(scenario);
        ServiceRecord {
            measured: measured.length().as_secs_f64(),
            downtime: [0, 1, 2].map(|it| is_used[it].then(|| tally.downtime[it].as_secs_f64())),
            any_downtime: tally.any_downtime.as_secs_f64(),
            weighted_downtime: tally.weighted_seconds,
            longest_outage: tally.longest_outage.as_secs_f64(),
            peak_backlog: tally.peak_backlog.max(last_level),
            recovery_time: if is_unrecovered { UNRECOVERED } else { 0.0 },
            outages: OutageTotals::default(),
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

impl Core<'_, '_> {
    /// Updates the service metrics after `outages` has recorded a failure.
    pub(crate) fn record_service_failure(&mut self) {
        self.update_service_state();
        self.service.on_failure(self.context.now);
    }

    /// Updates the service metrics after `outages` has recorded a repair.
    pub(crate) fn record_service_repair(&mut self) {
        self.update_service_state();
        let down = self.outages.down();
        let serves_all = |model: &ServiceModel| model.cut_off(model.served(down)) == 0.0;
        self.service
            .on_repair(self.context.now, self.service.model.as_deref().is_none_or(serves_all));
    }

    /// Shows the accounts of the outages which traffic has got through since the latest change.
    pub(crate) fn record_service_so_far(&mut self) {
        for (period, state) in periods(&self.service.states, self.context.now) {
            self.outage_book.record_service(period, state.served);
        }
    }

    /// Determines which traffic gets through from now on.
    pub(crate) fn update_service_state(&mut self) {
        self.record_service_so_far();
        let (scenario, upcoming) = (self.context.scenario, self.upcoming_reactions());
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
        let states = upcoming.iter().map(|(at, reactions)| {
            let served = model.served_with(self.outages.down(), &hung_parts, reactions);
            let state = ServiceState {
                served: served.map(|fraction| fraction.unwrap_or(1.0)),
                is_down: is_service_down(served),
                cut_off: model.cut_off(served),
            };
            (*at, state)
        });
        let states = states.collect();
        self.service.advance(self.context.now);
        self.service.set_states(self.context.now, states);
    }
}
