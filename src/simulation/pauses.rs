//! Pauses: a server freezes, as in a VM migration or a long garbage collection, and then continues with its memory.
//!
//! Its calls break, since a frozen modem misses T.30's timeouts. Callers, clients and peers get no answer meanwhile. Messages wait in
//! their sessions, and timers that run out fire late, when it continues.

use super::Simulation;
use super::faxes::references::Reference;
use super::observer::{Observer, TraceEvent};
use crate::ids::{Part, ServerId};
use crate::protocol::{CallEnd, Input};
use crate::record::findings::PartState;
use crate::units::Time;

/// The pause of a server.
#[derive(Debug)]
pub(crate) struct Pause {
    pub(crate) until: Time,
    /// Inputs that the node takes when it continues, in order.
    held: Vec<(Input, Option<Reference>)>,
}

impl<O: Observer> Simulation<'_, O> {
    /// Freezes a server, or extends its pause.
    pub(super) fn pause(&mut self, server: ServerId, until: Time) {
        let site = &mut self.sites[server.index()];
        if let Some(pause) = &mut site.pause {
            return pause.until = pause.until.max(until);
        }
        if !site.is_up() {
            return self.stays_down(server, until);
        }
        self.outage_begins(Part::Server(server), PartState::Paused, &mut |it| {
            it.observer.see(it.now, &TraceEvent::pause_begins(server));
            it.keep_journal(server);
            it.sites[server.index()].pause = Some(Pause { until, held: Vec::new() });
            it.set_running(server, false);
            it.break_calls(server, CallEnd::Broken);
            it.submissions_move_on();
        });
    }

    /// A pause overlaps a stop. The server has no memory to continue with, and restarts when both are over.
    fn stays_down(&mut self, server: ServerId, until: Time) {
        let before = self.sites[server.index()].stays_down_until;
        self.sites[server.index()].stays_down_until = before.max(Some(until));
        if before.is_none() {
            self.part_fails_once_more(Part::Server(server));
        }
    }

    /// A server is about to stop. If it is paused, the inputs that were held are lost.
    pub(super) fn stops_in_pause(&mut self, server: ServerId) {
        let Some(pause) = self.end_pause(server) else { return };
        self.stays_down(server, pause.until);
    }

    /// Keeps an input for a paused server. Returns false for one that the node takes all the same: after a disk failure, it must
    /// not act on documents that are gone.
    #[cold]
    pub(super) fn holds_input(&mut self, server: ServerId, input: Input) -> bool {
        let job =
            input.job().filter(|&job| self.faxes.is_alive(job)).map(|job| self.faxes.refer(job));
        let Some(pause) = &mut self.sites[server.index()].pause else { return false };
        match input {
            Input::StorageFailed => return false,
            // The pause has broken this call, which says nothing about the peer.
            Input::PeerCalled { .. } => {}
            _ => pause.held.push((input, job)),
        }
        true
    }

    /// A server continues, if its pause is over.
    pub(super) fn resume(&mut self, server: ServerId) {
        let now = self.now;
        if self.sites[server.index()].stays_down_until.take_if(|until| *until <= now).is_some() {
            return self.part_is_repaired_once(Part::Server(server));
        }
        if self.sites[server.index()].paused_until().is_none_or(|until| until > self.now) {
            return;
        }
        let Some(pause) = self.end_pause(server) else { return };
        for &(input, _) in &pause.held {
            self.give(server, input);
        }
        self.todo.push_back(super::Todo::JournalIsRead(server));
        self.lines_are_usable(server);
        self.lines_seen(server);
        self.frees_room(server);
        self.submissions_move_on();
        self.finish_instant();
    }

    /// Ends a server's pause, if it has one.
    fn end_pause(&mut self, server: ServerId) -> Option<Pause> {
        let pause = self.sites[server.index()].pause.take()?;
        self.observer.see(self.now, &TraceEvent::pause_ends(server));
        self.set_running(server, true);
        self.outage_ends(Part::Server(server), PartState::Paused);
        Some(pause)
    }
}
