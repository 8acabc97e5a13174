//! Keeps lines for callers, under the policies that [protect](crate::protocol::Assumptions::protects_callers) them.
//!
//! A caller gives up after a few redials, while an outgoing fax can wait. Each server therefore estimates its incoming
//! load from its own recent calls, and keeps outgoing faxes off that many lines and off its last idle one. It gives
//! those lines up while an overdue fax waits for one. `docs/policies.md` has the measurements.
//!
//! Incoming calls in progress count against the kept lines, and one line is always left for
//! sending. A server with a single line asks its peers before it dials, and lends that line only to
//! an overdue fax.
//!
//! The servers of a trunk keep its channels by the same rule, from the load of that trunk.

use std::collections::BTreeSet;

use crate::base::ids::{JobId, ServerId, TrunkId};
use crate::base::units::{Span, Time};
use crate::models::network::pstn::CallerReserve;
use crate::record::causes::Cause;
use crate::simulation::servers::host::Host;
use crate::simulation::{Core, SimEvent};

/// The time between two samples of the load.
const SAMPLE_INTERVAL: Span = Span::from_secs(60);
/// The time constant of the moving average, in samples. It follows the hours of a day, but not single calls.
const AVERAGED_SAMPLES: u64 = 30;
/// A server that has had no call for this long keeps no line.
const QUIET_TIME: Span = Span::from_secs(3_600);
/// The load is a fixed-point number, with this value for one erlang.
const ERLANG: u64 = 1 << 10;
/// A fax is overdue once it has waited for this part of the time after which it is late. Half of that time made
/// too many faxes late on busy sites.
const OVERDUE_DIVISOR: u64 = 4;
/// A pool waits longer, because an overdue fax in its one queue frees the reserves of all its servers.
const POOL_OVERDUE_DIVISOR: u64 = 2;

/// The lines of a server, or the channels of a trunk.
#[derive(Clone, Copy, Debug)]
pub(crate) enum LineGroup {
    Server(ServerId),
    Trunk(TrunkId),
}

impl LineGroup {
    const fn review(self) -> SimEvent {
        match self {
            Self::Server(server) => SimEvent::ReviewCallerReserve(server),
            Self::Trunk(trunk) => SimEvent::ReviewTrunkReserve(trunk),
        }
    }
}

/// The estimate of the load of a server or trunk that has lately received calls.
#[derive(Clone, Copy, Debug)]
struct IncomingLoad {
    /// The exponential moving average of the lines that carry incoming calls.
    average: u64,
    sampled_at: Time,
    /// The time at which the server stops keeping lines, unless another call comes.
    quiet_at: Time,
    /// The time of the review that counts. A review that was scheduled for another time has been replaced.
    review_at: Time,
}

impl IncomingLoad {
    fn after_first_call(now: Time) -> Self {
        let quiet_at = now + QUIET_TIME;
        Self { average: 0, sampled_at: now, quiet_at, review_at: quiet_at }
    }

    /// Adds a sample. Samples are skipped only while there is no incoming call, so those count as zero.
    fn sample(&mut self, now: Time, incoming_lines: u32) {
        while self.sampled_at + SAMPLE_INTERVAL <= now {
            self.sampled_at = self.sampled_at + SAMPLE_INTERVAL;
            let lines = if self.sampled_at == now { incoming_lines } else { 0 };
            self.average = (self.average * (AVERAGED_SAMPLES - 1) + u64::from(lines) * ERLANG)
                / AVERAGED_SAMPLES;
        }
    }

    fn next_sample_after(&self, now: Time) -> Time {
        let skipped = now.since(self.sampled_at).as_nanos() / SAMPLE_INTERVAL.as_nanos();
        self.sampled_at + SAMPLE_INTERVAL * (skipped + 1)
    }

    /// Returns a reserve of one line per erlang, and of at least one.
    fn reserve(&self) -> CallerReserve {
        CallerReserve { lines: ((self.average + ERLANG / 2) / ERLANG).max(1) as u32 }
    }
}

/// The state from which the reserve of one server or trunk is computed.
#[derive(Debug, Default)]
pub(crate) struct CallerProtection {
    /// Whether the server keeps lines when it receives calls.
    is_enabled: bool,
    load: Option<IncomingLoad>,
    /// The faxes that have begun to wait for a line, by the time at which they are overdue. Some may no longer wait.
    /// The first server of a pool has those of all its servers, and a trunk has none.
    waits: BTreeSet<(Time, JobId)>,
}

impl CallerProtection {
    pub(crate) fn enabled() -> Self {
        Self { is_enabled: true, ..Self::default() }
    }

    pub(crate) const fn is_enabled(&self) -> bool {
        self.is_enabled
    }
}

impl Host {
    /// Returns whether the server protects callers, and has a single idle line that is not reserved.
    pub(crate) fn has_only_last_line(&self) -> bool {
        self.caller_protection.load.is_some() && self.lines.idle() == self.lines.reserved() + 1
    }
}

impl Core<'_, '_> {
    /// Notes that a call is offered to `group`, whether or not it finds a line.
    pub(super) fn record_call_offered(&mut self, group: LineGroup) {
        let now = self.context.now;
        let protection = self.protection_of(group);
        match &mut protection.load {
            Some(load) => load.quiet_at = now + QUIET_TIME,
            None if protection.is_enabled => {
                let reserve = protection.load.insert(IncomingLoad::after_first_call(now)).reserve();
                self.set_reserve(group, reserve);
            }
            None => return,
        }
        self.resume_reviews_of(group);
    }

    /// Notes that `job` waits for a line at `server`, so that it can become overdue there.
    pub(crate) fn watch_line_wait(&mut self, server: ServerId, job: JobId) {
        if !self.context.keeps_lines_for_callers {
            return;
        }
        let wait = (self.overdue_at(job), job);
        // This also forgets ended waits, which no review does at a server without callers.
        let was_anyone_waiting =
            self.earliest_wait(server).is_some_and(|earliest| earliest != wait);
        let keeper = self.keeper_of_waits(server);
        self.servers[keeper].caller_protection.waits.insert(wait);
        if !self.is_pool() {
            self.resume_reserve_reviews(server);
        } else if !was_anyone_waiting {
            for member in 0..self.context.scenario.servers.len() {
                self.resume_reserve_reviews(member.into());
            }
        }
    }

    /// Samples the load of `group`, and offers the waiting faxes any lines that it no longer keeps.
    pub(crate) fn review_caller_reserve(&mut self, group: LineGroup) {
        let now = self.context.now;
        let earliest_wait = self.earliest_wait_for(group);
        let Some(mut load) = self.protection_of(group).load.filter(|load| load.review_at == now)
        else {
            return;
        };
        let incoming = match group {
            LineGroup::Server(server) => self.servers[server].lines.incoming(),
            LineGroup::Trunk(trunk) => self.telephony.trunks.channels_in_use(trunk).incoming,
        };
        load.sample(now, incoming);
        let receives_calls = now < load.quiet_at;
        let has_overdue_fax = earliest_wait.is_some_and(|overdue_at| overdue_at <= now);
        let reserve = if receives_calls && !has_overdue_fax {
            load.reserve()
        } else {
            CallerReserve::default()
        };
        let frees_lines = self.set_reserve(group, reserve);
        if receives_calls {
            // Skipping reviews that can change nothing lets a run skip its idle periods. No wait resumes those of a trunk.
            let is_steady = incoming == 0
                && reserve.lines == 1
                && earliest_wait.is_none()
                && matches!(group, LineGroup::Server(server) if self.servers[server].lines.are_all_working());
            load.review_at = if is_steady { load.quiet_at } else { load.next_sample_after(now) };
            self.context.queue.push(load.review_at, group.review());
        }
        self.protection_of(group).load = receives_calls.then_some(load);
        match group {
            _ if !frees_lines => {}
            LineGroup::Server(server) => self.offer_all_idle_lines(server),
            LineGroup::Trunk(trunk) => self.telephony.assign_channels_of(&mut self.context, trunk),
        }
    }

    /// Makes sure that `server` takes its next sample, if it receives calls.
    pub(crate) fn resume_reserve_reviews(&mut self, server: ServerId) {
        self.resume_reviews_of(LineGroup::Server(server));
    }

    fn resume_reviews_of(&mut self, group: LineGroup) {
        let now = self.context.now;
        let Some(load) = &mut self.protection_of(group).load else { return };
        let next_sample = load.next_sample_after(now);
        if next_sample < load.review_at {
            load.review_at = next_sample;
            self.context.queue.push(next_sample, group.review());
        }
    }

    fn protection_of(&mut self, group: LineGroup) -> &mut CallerProtection {
        match group {
            LineGroup::Server(server) => &mut self.servers[server].caller_protection,
            LineGroup::Trunk(trunk) => self.telephony.trunks.caller_protection(trunk),
        }
    }

    /// Returns whether the new `reserve` frees a line for outgoing faxes.
    fn set_reserve(&mut self, group: LineGroup, reserve: CallerReserve) -> bool {
        match group {
            LineGroup::Server(server) => {
                let lines = &mut self.servers[server].lines;
                let usable_before = lines.idle_for_dials();
                lines.set_caller_reserve(reserve);
                lines.idle_for_dials() > usable_before && lines.spare() > 0
            }
            LineGroup::Trunk(trunk) => self.telephony.trunks.set_caller_reserve(trunk, reserve),
        }
    }

    /// Returns when the first fax that waits for `group` is overdue. No fax waits for a trunk while it lacks a line.
    fn earliest_wait_for(&mut self, group: LineGroup) -> Option<Time> {
        let servers = match group {
            LineGroup::Server(server) => return Some(self.earliest_wait(server)?.0),
            LineGroup::Trunk(trunk) => self.telephony.trunks.pools.of_trunk(trunk)?.servers.clone(),
        };
        let mut earliest = None;
        for server in servers {
            if self.servers[server].lines.idle_for_dials() > 0 {
                earliest = earliest.into_iter().chain(self.earliest_wait(server)).min();
            }
        }
        Some(earliest?.0)
    }

    /// Returns whether `server` would rather not use its last idle line for `job`. This matters where the reserve
    /// cannot keep that line, above all on a server with a single line.
    pub(crate) fn spares_last_line(&self, server: ServerId, job: JobId) -> bool {
        self.servers[server].has_only_last_line()
            && !(self.faxes.is_alive(job) && self.overdue_at(job) <= self.context.now)
    }

    /// Returns the waiting fax of `server` that is overdue first, with that time.
    fn earliest_wait(&mut self, server: ServerId) -> Option<(Time, JobId)> {
        let keeper = self.keeper_of_waits(server);
        loop {
            let (overdue_at, id) = *self.servers[keeper].caller_protection.waits.first()?;
            if self.faxes.is_alive(id) {
                let job = self.faxes.get(id);
                let waits_here = self.keeper_of_waits(job.attribution.server) == keeper;
                let lacks_line = matches!(job.time_account.cause(), Cause::Line | Cause::Channel);
                if waits_here && job.outcome.is_none() && lacks_line {
                    return Some((overdue_at, id));
                }
            }
            self.servers[keeper].caller_protection.waits.pop_first();
        }
    }

    fn keeper_of_waits(&self, server: ServerId) -> ServerId {
        if self.is_pool() { ServerId(0) } else { server }
    }

    const fn is_pool(&self) -> bool {
        self.context.assumptions.one_dispatcher
    }

    fn overdue_at(&self, id: JobId) -> Time {
        let job = self.faxes.get(id);
        let divisor = if self.is_pool() { POOL_OVERDUE_DIVISOR } else { OVERDUE_DIVISOR };
        job.due
            + Span::from_nanos(self.context.scenario.late_limit(job.source).as_nanos() / divisor)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn minute(number: u64) -> Time {
        Time::ZERO + SAMPLE_INTERVAL * number
    }

    #[test]
    fn reserve_settles_at_the_mean_number_of_incoming_calls() {
        for mean in 1..40 {
            let mut load = IncomingLoad::after_first_call(Time::ZERO);
            for number in 1..=240 {
                load.sample(minute(number), if number % 2 == 0 { mean - 1 } else { mean + 1 });
            }
            assert_eq!(load.reserve().lines, mean);
        }
    }

    #[test]
    fn skipped_samples_count_as_idle_lines() {
        let mut sampled = IncomingLoad::after_first_call(Time::ZERO);
        sampled.sample(minute(1), 30);
        let mut skipping = sampled;
        for number in 2..20 {
            sampled.sample(minute(number), 0);
        }
        for load in [&mut sampled, &mut skipping] {
            assert_eq!(load.next_sample_after(minute(19)), minute(20));
            load.sample(minute(20), 3);
        }
        assert_eq!(skipping.average, sampled.average);
    }
}
