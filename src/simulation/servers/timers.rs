//! The clocks of the servers: a timer is an event in the run's queue.

use crate::ids::ServerId;
use crate::protocol::{CallEnd, Output, Timer};
use crate::record::causes::Cause;
use crate::simulation::faxes::attribution::Attribution;
use crate::simulation::lans::audiences::by_clock;
use crate::simulation::observer::{Observer, TraceEvent};
use crate::simulation::{Event, Simulation};
use crate::station;
use crate::units::Span;

impl<O: Observer> Simulation<'_, O> {
    /// Arms a timer, by the server's own clock.
    pub(crate) fn arm(&mut self, server: ServerId, timer: Timer, span: Span) {
        self.arm_by(server, timer, span, self.sites[server.index()].clock);
    }

    fn arm_by(&mut self, server: ServerId, timer: Timer, span: Span, clock: f64) {
        // A server knows one pause for each cause. If the scenario lists several, the job has the next of them.
        let pause = match timer {
            Timer::Redial(job) => self.faxes.get_mut(job).pause.take(),
            _ => None,
        };
        let span = pause.unwrap_or(span);
        if let Timer::Redial(job) = timer {
            let this = self.faxes.get(job);
            let cause = match this.attribution {
                _ if this.due > self.now => Cause::Later,
                Attribution { full: Some(_), failed: None, .. } => Cause::Channel,
                _ => Cause::Pause,
            };
            self.goes_to_at(server, job, cause);
        }
        let at = self.now + by_clock(span, clock);
        match timer {
            Timer::Silence(peer) if self.waits_with_others(server, peer, at) => {
                return self.perform(server, Output::Disarm(timer));
            }
            // A heartbeat may say that nobody asks any more.
            Timer::Silence(peer) | Timer::Lease { asker: peer, .. } => self.listens(server, peer),
            Timer::Heartbeat => {
                if let Some(message) = self.lans.heartbeats().to_leave.take() {
                    return self.beats(server, message);
                }
            }
            _ => {}
        }
        let key = self.queue.push_cancellable(at, Event::Timer { server, timer });
        self.befalls(server, station::Event::TimerArmed(timer, key));
    }

    /// Arms a timer for the time that its document says, if it says one. That is a time of day, which all servers agree on,
    /// however fast their timers run.
    pub(super) fn await_time(&mut self, server: ServerId, timer: Timer) {
        let Some(job) = timer.job().map(|job| self.faxes.get(job)) else { return };
        let at = match timer {
            Timer::Expiry(_) => job.expires,
            _ => Some(job.due),
        };
        if let Some(at) = at {
            self.arm_by(server, timer, at.max(self.now).since(self.now), 1.0);
        }
    }

    pub(crate) fn timer_elapsed(&mut self, server: ServerId, timer: Timer) {
        if let Some(until) = self.sites[server.index()].paused_until() {
            let key = self.queue.push_cancellable(until, Event::Timer { server, timer });
            return self.befalls(server, station::Event::TimerArmed(timer, key));
        }
        if let Timer::Silence(peer) = timer {
            self.misses(server, peer);
        }
        if let Some(job) = timer.job() {
            self.tell_of(job, TraceEvent::Elapsed { server, timer });
        }
        self.befalls(server, station::Event::TimerElapsed(timer));
        match timer {
            Timer::Redial(job) if self.is_queue(server) => self.is_ready(server, job),
            Timer::Redial(job) if self.assumes.one_dispatcher => self.waits_for_line(server, job),
            _ => {}
        }
        if let Timer::Expiry(job) = timer {
            self.stops_waiting_for_hours(server, job, CallEnd::Broken);
        }
    }

    /// A server has missed the heartbeats of a peer: the first time since that stopped, if it has.
    fn misses(&mut self, server: ServerId, peer: ServerId) {
        let site = &mut self.sites[peer.index()];
        if let Some(at) = site.stopped_at
            && !site.missed_by.contains(&server)
        {
            site.missed_by.push(server);
            let after = self.now.since(at);
            self.observer.see(self.now, &TraceEvent::Missed { peer, after });
        }
    }
}
