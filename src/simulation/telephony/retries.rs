//! Applies a server's retry rules to a call that has ended. The protocol decides on a retry by the
//! limits that it knows. A server that gives up earlier does so by letting the fax expire, which
//! every protocol supports.

use super::call_history::EndedCall;
use super::calls::{Call, RemoteEnd};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Time;
use crate::models::network::facsimile::Modem;
use crate::protocol::{Assumptions, CallResult, RetryPolicy};
use crate::protocol::{CallEnd, Timer, priority_after_failure};
use crate::record::causes::{Cause, FailureReason};
use crate::scenario::CrashRecovery;
use crate::simulation::Core;
use crate::simulation::accounts::causes::failure_reason_for;
use crate::simulation::context::Context;
use crate::simulation::faxes::jobs::Job;

impl Core<'_, '_> {
    /// Prepares the next attempt after the outgoing `call`. Returns the end to report to the
    /// protocol.
    pub(crate) fn apply_retry_rules(&mut self, call: &Call, end: CallEnd) -> CallEnd {
        let server = call.server;
        let id = call.job();
        let host = &self.servers[server];
        let behaviour = host.config.behaviour();
        let has_crashed = host.lifecycle.is_stopped();
        if end == CallEnd::Complete && !has_crashed {
            return end;
        }
        let logged_reason = self.faxes.logged_failure_reason(id);
        let fax = self.faxes.get_mut(id);
        let page_count = fax.page_count();
        let pages_confirmed = call.pages_known_delivered(self.context.now, page_count);
        let ended = EndedCall { server, end, pages_confirmed, page_count };
        if has_crashed {
            fax.calls.record_crash(ended, behaviour);
        } else {
            fax.calls.record_failure(ended, behaviour);
        }
        if end == CallEnd::Complete {
            return end;
        }
        if let Some(grant) = call.channels[0] {
            fax.calls.failed_trunk = Some(grant.trunk());
        }
        fax.retry_interval =
            self.context.scenario.servers[server.index()].pauses.after(end, fax.dials);
        let is_unnoticed = has_crashed && behaviour.after_crash == CrashRecovery::Hylafax;
        if behaviour.retry_changes_priority && end != CallEnd::ModemFailed && !is_unnoticed {
            fax.dial_priority = priority_after_failure(fax.dial_priority);
        }
        if matches!(call.remote, RemoteEnd::Person) && end == CallEnd::NoAnswer {
            // As in HylaFAX, earlier busy or unanswered calls count too.
            let is_at_limit = behaviour.dials_to_person.is_some_and(|limit| fax.dials >= limit);
            if is_at_limit || fax.calls.given_up.is_some() {
                fax.calls.given_up = Some(FailureReason::WrongNumber);
            }
        }
        fax.calls.given_up = logged_reason.or(fax.calls.given_up);
        let was_given_up = fax.calls.given_up.is_some();
        let is_last_attempt = !has_crashed && count_attempt(&self.context, fax, call, end);
        // A fax is given up when its retry is scheduled, which a protocol need not do after a
        // dropped call, but must after an unanswered one.
        let needs_retry =
            was_given_up || is_last_attempt && self.context.assumptions.one_dispatcher;
        if needs_retry && end == CallEnd::Broken { CallEnd::NoAnswer } else { end }
    }

    /// Returns the slower modem that `server` uses for `job`, if one of its calls has dropped.
    pub(crate) fn retry_modem(&self, server: ServerId, job: JobId) -> Option<Modem> {
        let modem = self.servers[server].config.behaviour().retry_modem;
        if modem.is_some() && self.faxes.get(job).calls.has_dropped() { modem } else { None }
    }

    /// Lets `job` expire at `server`, which has just scheduled a retry that must not take place.
    pub(crate) fn expire_given_up_fax(&mut self, server: ServerId, job: JobId) {
        self.faxes.get_mut(job).expires = Some(self.context.now);
        self.arm_job_time_timer(server, Timer::Expiry(job));
    }

    /// Returns the time of the next attempt of `job`, if `server` knows it without a running timer:
    /// from its disk, or from the record that the servers with a copy share.
    pub(crate) fn stored_retry_time(&self, server: ServerId, job: JobId) -> Option<Time> {
        let (scheduler, at) = self.faxes.get(job).calls.retry_at?;
        let is_on_disk =
            scheduler == server && self.servers[server].config.behaviour().keeps_retry_times;
        (is_on_disk || self.context.assumptions.copies > 1).then_some(at)
    }

    /// Holds back the dial of `job` until its stored retry time, whose timer a restart has lost.
    /// Returns whether it did.
    pub(crate) fn wait_for_retry_time(&mut self, server: ServerId, job: JobId) -> bool {
        if !self.servers[server].config.behaviour().keeps_retry_times {
            return false;
        }
        let retry_time = self.stored_retry_time(server, job).filter(|&at| at > self.context.now);
        if let Some(at) = retry_time {
            self.postpone_dial(server, job, at, Cause::Pause);
        }
        retry_time.is_some()
    }
}

/// Counts a failed call against `dials` and `tries`. Returns whether that gives the fax up.
fn count_attempt(context: &Context<'_>, fax: &mut Job, call: &Call, end: CallEnd) -> bool {
    let Assumptions { one_dispatcher, has_queue, copies, .. } = context.assumptions;
    // A shared queue or a replicated record has the whole count.
    if has_queue || copies != 1 {
        return false;
    }
    let Some(result) = end.result() else { return false };
    // A dispatcher counts no dropped call, because it takes each for a failure of its own parts.
    let is_uncounted = one_dispatcher && result == CallResult::Broken;
    if is_uncounted && (call.dropped_by.is_none() || end == CallEnd::Unconfirmed) {
        return false;
    }
    let server = if one_dispatcher { fax.home } else { call.server };
    let spec = &context.scenario.servers[server.index()];
    let limits = RetryPolicy { dials: spec.dials, tries: spec.tries, ..RetryPolicy::default() };
    fax.calls.attempts.record(result, &limits);
    if is_uncounted {
        fax.calls.attempts.hand_over();
    }
    let is_last = fax.calls.attempts.needs_expiry(&limits);
    if is_last {
        let is_person = matches!(call.remote, RemoteEnd::Person);
        let reason =
            if is_person { FailureReason::WrongNumber } else { failure_reason_for(result) };
        fax.calls.given_up.get_or_insert(reason);
    }
    is_last
}
