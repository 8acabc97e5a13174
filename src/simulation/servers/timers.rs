//! Server timers, implemented as events in the simulation's queue. Each server's node (its protocol
//! state machine) arms them and is notified when they expire.

use crate::base::ids::ServerId;
use crate::base::units::Span;
use crate::node::station;
use crate::protocol::{CallEnd, Output, Timer};
use crate::record::causes::Cause;
use crate::simulation::accounts::attribution::Attribution;
use crate::simulation::lans::failure_detector::adjust_for_clock;
use crate::simulation::observer::TraceEvent;
use crate::simulation::{Core, SimEvent};

impl Core<'_, '_> {
    /// Arms `timer` to expire after `span` on the server's own clock.
    pub(crate) fn arm_timer(&mut self, server: ServerId, timer: Timer, span: Span) {
        self.arm_timer_at_rate(server, timer, span, self.servers[server].config.clock_rate());
    }

    /// Arms `timer` to expire after `span` on a clock that runs at `clock_rate` times the speed of
    /// simulated time.
    fn arm_timer_at_rate(&mut self, server: ServerId, timer: Timer, span: Span, clock_rate: f64) {
        // A node knows only one retry interval for each way in which a call can fail. If the
        // scenario lists several, the job holds the next one, which overrides `span`.
        let retry_interval = match timer {
            Timer::Redial(job) => self.faxes.get_mut(job).retry_interval.take(),
            _ => None,
        };
        let span = retry_interval.unwrap_or(span);
        if let Timer::Redial(job) = timer {
            let fax = self.faxes.get(job);
            // Attribute the wait to the fax's earliest send time, to a full trunk, or to the
            // ordinary retry interval (`Cause::Pause`).
            let cause = match fax.attribution {
                _ if fax.due > self.context.now => Cause::Later,
                Attribution { saturated: Some(_), failed: None, .. } => Cause::Channel,
                // The server only checks the send time. Any further wait is for a peer's vote.
                _ if fax.dials == 0 && span == Span::ZERO => Cause::Peers,
                _ => Cause::Pause,
            };
            self.accounts().set_time_cause_at(server, job, cause);
        }
        let at = self.context.now + adjust_for_clock(span, clock_rate);
        match timer {
            // Servers that receive a peer's heartbeats as one batch share one timeout, which makes
            // this timer unnecessary.
            Timer::Silence(peer) if self.is_covered_by_group_timeout(server, peer, at) => {
                return self.execute_output(server, Output::Disarm(timer));
            }
            Timer::Lease { .. } if timer.is_custom() => {}
            // Both timers depend on the peer's heartbeats. A lease is the time limit on resources
            // reserved for the peer, and its heartbeats say when it no longer needs them.
            Timer::Silence(peer) | Timer::Lease { asker: peer, .. } => {
                self.subscribe_to_heartbeats(server, peer);
            }
            Timer::Heartbeat => {
                if let Some(message) = self.lans.heartbeats_mut().pending.take() {
                    return self.send_batched_heartbeats(server, message);
                }
            }
            _ => {}
        }
        let key = self.context.queue.push_cancellable(at, SimEvent::Timer { server, timer });
        self.dispatch_event(server, station::Event::TimerArmed(timer, key));
        if let Timer::Redial(job) = timer {
            let calls = &mut self.faxes.get_mut(job).calls;
            calls.retry_at = Some((server, at));
            if calls.given_up.is_some() {
                self.expire_given_up_fax(server, job);
            }
        }
    }

    /// Arms `timer` for its job's expiry, or its earliest send time or stored retry time. All are
    /// wall-clock times on which all servers agree, so the server's clock rate does not apply.
    pub(crate) fn arm_job_time_timer(&mut self, server: ServerId, timer: Timer) {
        let Some(fax) = timer.job().map(|fax| self.faxes.get(fax)) else { return };
        let at = match timer {
            Timer::Expiry(_) => fax.expires,
            _ => self.stored_retry_time(server, fax.id).max(Some(fax.due)),
        };
        if let Some(at) = at {
            self.arm_timer_at_rate(
                server,
                timer,
                at.max(self.context.now).since(self.context.now),
                1.0,
            );
        }
    }

    pub(crate) fn on_timer_elapsed(&mut self, server: ServerId, timer: Timer) {
        // A timer that expires while the server is frozen fires when the server resumes.
        if let Some(until) = self.servers[server].lifecycle.paused_until() {
            let key = self.context.queue.push_cancellable(until, SimEvent::Timer { server, timer });
            return self.dispatch_event(server, station::Event::TimerArmed(timer, key));
        }
        if let Timer::Silence(peer) = timer {
            self.record_missed_heartbeats(server, peer);
        }
        let event = TraceEvent::Elapsed { server, timer };
        match timer.job() {
            Some(job) if !timer.is_custom() || self.faxes.is_alive(job) => {
                self.emit_for_job(job, event);
            }
            _ if timer.is_custom() => self.emit(&event),
            _ => {}
        }
        if let Timer::Redial(job) = timer {
            self.on_retry_due(server, job);
        }
        self.dispatch_event(server, station::Event::TimerElapsed(timer));
        // A shared queue or a central dispatcher never dials, so no call attempt would record that
        // the fax is now waiting for a line.
        match timer {
            Timer::Redial(job) if self.context.is_shared_queue(server) => {
                self.start_dial_wait(server, job);
            }
            Timer::Redial(job) if self.servers.queues_for_all(&self.context, server) => {
                self.record_line_wait(server, job);
            }
            _ => {}
        }
        if let Timer::Expiry(job) = timer {
            self.cancel_postponed_dial(server, job, CallEnd::Broken);
        }
    }
}
