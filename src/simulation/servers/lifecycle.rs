//! The crashes, restarts, pauses and drains of one server.

use crate::base::ids::ServerId;
use crate::base::units::{Span, Time};
use crate::models::network::gauge::TimeWeighted;
use crate::protocol::{HandoverSide, Input};
use crate::simulation::faxes::jobs::JournalPin;
use crate::simulation::faxes::references::JobRef;

/// Whether a server has stopped, is frozen or is being drained, and since when.
#[derive(Debug)]
pub(crate) struct Lifecycle {
    /// The time at which the server stopped, while it is down.
    stopped_at: Option<Time>,
    /// The peers that have detected the latest stop through missed heartbeats.
    detected_by: Vec<ServerId>,
    incarnation: u32,
    is_permanently_down: bool,
    pause: Option<Pause>,
    /// When the latest pause ended. The timers that ran out in it fire at that instant, one by one.
    resumed_at: Option<Time>,
    /// The end of a pause that overlaps a crash; the server stays down until then.
    stays_down_until: Option<Time>,
    /// The number of drains in progress, plus one for an idle standby.
    drains: u32,
    /// While the server is down or paused, keeps in memory the jobs that its journal may mention.
    journal_pin: Option<JournalPin>,
    /// A gauge that is 1 while the server is up and not paused, and 0 otherwise.
    uptime: TimeWeighted,
}

/// A period in which a server is frozen.
#[derive(Debug)]
pub(crate) struct Pause {
    until: Time,
    /// Inputs to deliver on resuming, in order, each with a reference that keeps its job alive.
    deferred: Vec<(Input, Option<JobRef>)>,
}

impl Pause {
    pub(crate) const fn until(&self) -> Time {
        self.until
    }

    pub(crate) fn deferred_inputs(&self) -> impl Iterator<Item = Input> {
        self.deferred.iter().map(|&(input, _)| input)
    }
}

/// The action to take when one of a server's pauses reaches its end.
#[derive(Debug)]
pub(crate) enum Resumption {
    /// A later pause has extended this one.
    NotYet,
    /// The server has crashed meanwhile, and the pause no longer keeps it down.
    Repair,
    /// The server runs again, and must get the deferred inputs.
    Replay(Pause),
}

impl Lifecycle {
    /// Returns the state of a server that is up from the start of the run.
    pub(crate) fn new() -> Self {
        let mut uptime = TimeWeighted::default();
        uptime.set(Time::ZERO, 1);
        Self {
            stopped_at: None,
            detected_by: Vec::new(),
            incarnation: 0,
            is_permanently_down: false,
            pause: None,
            resumed_at: None,
            stays_down_until: None,
            drains: 0,
            journal_pin: None,
            uptime,
        }
    }

    pub(crate) fn stop(&mut self, now: Time) {
        self.uptime.set(now, 0);
        self.stopped_at = Some(now);
        self.detected_by.clear();
        self.incarnation += 1;
    }

    /// Returns for how long the server was down.
    pub(crate) fn start(&mut self, now: Time) -> Option<Span> {
        self.uptime.set(now, 1);
        self.stopped_at.take().map(|stopped_at| now.since(stopped_at))
    }

    pub(crate) const fn is_stopped(&self) -> bool {
        self.stopped_at.is_some()
    }

    /// Returns the number of stops so far, by which work from before a stop can be recognised.
    pub(crate) const fn incarnation(&self) -> u32 {
        self.incarnation
    }

    pub(crate) const fn mark_permanently_down(&mut self) {
        self.is_permanently_down = true;
    }

    pub(crate) const fn is_permanently_down(&self) -> bool {
        self.is_permanently_down
    }

    /// Notes that `peer` misses the server's heartbeats. Returns the time since the stop, unless the server
    /// is up or that peer has already detected this stop.
    pub(crate) fn record_detection(&mut self, now: Time, peer: ServerId) -> Option<Span> {
        let stopped_at = self.stopped_at?;
        if self.detected_by.contains(&peer) {
            return None;
        }
        self.detected_by.push(peer);
        Some(now.since(stopped_at))
    }

    /// Freezes a running server.
    pub(crate) fn pause(&mut self, now: Time, until: Time) {
        self.pause = Some(Pause { until, deferred: Vec::new() });
        self.uptime.set(now, 0);
    }

    /// Makes the current pause last at least until `until`. Returns `false` if there is none.
    pub(crate) fn extend_pause(&mut self, until: Time) -> bool {
        let Some(pause) = &mut self.pause else { return false };
        pause.until = pause.until.max(until);
        true
    }

    /// Keeps a crashed server down at least until `until`. Returns `false` if a pause already keeps it down.
    pub(crate) fn keep_down_until(&mut self, until: Time) -> bool {
        let previous = self.stays_down_until;
        self.stays_down_until = previous.max(Some(until));
        previous.is_none()
    }

    /// Keeps `input` for the end of the pause. Returns `false` if the server must handle it now.
    pub(crate) fn defer(&mut self, input: Input, job: Option<JobRef>) -> bool {
        let Some(pause) = &mut self.pause else { return false };
        match input {
            // The server must never act on lost documents.
            Input::DiskFailed => return false,
            // The pause broke this heartbeat call, so its result says nothing about the peer.
            Input::PeerCalled { .. } => {}
            _ => pause.deferred.push((input, job)),
        }
        true
    }

    /// Removes and returns the first deferred notice that a document has arrived at a peer.
    pub(crate) fn take_deferred_arrival(&mut self) -> Option<(Input, Option<JobRef>)> {
        let deferred = &mut self.pause.as_mut()?.deferred;
        let index = deferred.iter().position(|(input, _)| {
            matches!(input, Input::TransferEnded { side: HandoverSide::Giver, whole: true, .. })
        })?;
        Some(deferred.remove(index))
    }

    /// Ends the pause if its time is over.
    pub(crate) fn resume(&mut self, now: Time) -> Resumption {
        if self.stays_down_until.take_if(|until| *until <= now).is_some() {
            return Resumption::Repair;
        }
        if self.paused_until().is_some_and(|until| until <= now)
            && let Some(pause) = self.end_pause(now)
        {
            self.resumed_at = Some(now);
            return Resumption::Replay(pause);
        }
        Resumption::NotYet
    }

    /// Ends and returns the pause, even if its time is not over.
    pub(crate) fn end_pause(&mut self, now: Time) -> Option<Pause> {
        let pause = self.pause.take()?;
        self.uptime.set(now, 1);
        Some(pause)
    }

    pub(crate) const fn is_paused(&self) -> bool {
        self.pause.is_some()
    }

    pub(crate) fn paused_until(&self) -> Option<Time> {
        self.pause.as_ref().map(Pause::until)
    }

    /// Returns whether the server is paused, or still catches up with a pause that ends `now`.
    pub(crate) fn is_paused_or_resuming(&self, now: Time) -> bool {
        self.is_paused() || self.resumed_at == Some(now)
    }

    /// Starts a drain, in which the server accepts no new jobs. Drains can overlap.
    pub(crate) const fn begin_drain(&mut self) {
        self.drains += 1;
    }

    pub(crate) const fn end_drain(&mut self) {
        self.drains -= 1;
    }

    pub(crate) const fn drain_count(&self) -> u32 {
        self.drains
    }

    pub(crate) const fn is_draining(&self) -> bool {
        self.drains > 0
    }

    /// Stores the result of `pin`, unless the journal is already pinned.
    pub(crate) fn pin_journal_with(&mut self, pin: impl FnOnce() -> JournalPin) {
        self.journal_pin.get_or_insert_with(pin);
    }

    pub(crate) const fn take_journal_pin(&mut self) -> Option<JournalPin> {
        self.journal_pin.take()
    }

    /// Returns the nanoseconds for which the server was up and not paused, since the metrics were reset.
    pub(crate) fn uptime(&self, now: Time) -> u128 {
        self.uptime.integral(now)
    }

    pub(crate) fn reset_metrics(&mut self, now: Time) {
        self.uptime.reset(now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u64) -> Time {
        Time::ZERO + Span::from_secs(seconds)
    }

    #[test]
    fn stops_and_pauses_count_against_the_uptime() {
        let mut server = Lifecycle::new();
        server.stop(at(10));
        assert_eq!(server.start(at(40)), Some(Span::from_secs(30)));
        server.pause(at(50), at(55));
        assert!(matches!(server.resume(at(55)), Resumption::Replay(_)));
        assert_eq!(server.uptime(at(100)), u128::from(Span::from_secs(65).as_nanos()));
        assert_eq!(server.incarnation(), 1, "a pause keeps the memory");
    }

    #[test]
    fn each_peer_detects_each_stop_once() {
        let mut server = Lifecycle::new();
        assert_eq!(server.record_detection(at(5), ServerId(1)), None);
        for start in [10, 100] {
            server.stop(at(start));
            assert_eq!(
                server.record_detection(at(start + 3), ServerId(1)),
                Some(Span::from_secs(3))
            );
            assert_eq!(server.record_detection(at(start + 4), ServerId(1)), None);
            assert_eq!(
                server.record_detection(at(start + 4), ServerId(2)),
                Some(Span::from_secs(4))
            );
            server.start(at(start + 20));
        }
    }

    #[test]
    fn overlapping_pauses_replay_their_inputs_in_order_after_the_last() {
        let mut server = Lifecycle::new();
        assert!(!server.extend_pause(at(20)) && !server.defer(Input::Drain(true), None));
        server.pause(at(0), at(10));
        assert!(server.extend_pause(at(30)) && server.extend_pause(at(20)));
        assert!(server.defer(Input::Drain(true), None));
        assert!(!server.defer(Input::DiskFailed, None));
        assert!(server.defer(Input::Drain(false), None));
        assert!(matches!(server.resume(at(10)), Resumption::NotYet));
        assert!(matches!(server.resume(at(20)), Resumption::NotYet));
        let Resumption::Replay(pause) = server.resume(at(30)) else { panic!("the pause is over") };
        let inputs: Vec<_> = pause.deferred_inputs().collect();
        assert_eq!(inputs, [Input::Drain(true), Input::Drain(false)]);
        assert!(server.is_paused_or_resuming(at(30)) && !server.is_paused_or_resuming(at(31)));
    }

    #[test]
    fn pauses_during_a_crash_need_one_repair_after_the_last() {
        let mut server = Lifecycle::new();
        server.stop(at(0));
        assert!(server.keep_down_until(at(20)));
        assert!(!server.keep_down_until(at(10)));
        assert!(matches!(server.resume(at(10)), Resumption::NotYet));
        assert!(matches!(server.resume(at(20)), Resumption::Repair));
        assert!(matches!(server.resume(at(20)), Resumption::NotYet));
    }
}
