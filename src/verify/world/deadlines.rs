//! The optional clock of the model. Each timer has the time that is left to it, and fires only when that is zero.
//!
//! Time passes only in the action [`Action::Wait`], which leads to the next deadline. Everything else thus happens just
//! before or just after some deadline. A state has no absolute time, so periodic timers keep the search finite.

use std::collections::BTreeMap;

use super::{Action, World};
use crate::base::ids::ServerId;
use crate::base::units::Span;
use crate::node::systems::Policy;
use crate::protocol::{Node, Timer};

/// The order in which timers fire.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TimerOrder {
    Any,
    ByDeadline,
}

impl TimerOrder {
    pub(crate) const fn timed_if(is_timed: bool) -> Self {
        if is_timed { Self::ByDeadline } else { Self::Any }
    }

    /// Without a clock, states should not differ in durations alone.
    pub(crate) fn prepare(self, policy: Policy) -> Policy {
        if self == Self::Any { policy.timeless() } else { policy }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Deadline {
    In(Span),
    /// The deadline passed while the server was paused.
    Missed,
}

/// The deadlines of the timers that have a delay. The send time and the expiry of a fax can be any time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Deadlines {
    timers: BTreeMap<(ServerId, Timer), Deadline>,
    /// The messages and transfers for whose delay a search has spent a loss, with the time that they may still take.
    delays: BTreeMap<Action, Span>,
}

impl Deadlines {
    pub(super) fn set(&mut self, server: ServerId, timer: Timer, delay: Option<Span>) {
        match delay {
            Some(delay) => self.timers.insert((server, timer), Deadline::In(delay)),
            None => self.timers.remove(&(server, timer)),
        };
    }

    fn times_left(&self) -> impl Iterator<Item = (ServerId, Span)> {
        self.timers.iter().map(|(&(server, _), deadline)| match *deadline {
            Deadline::In(left) => (server, left),
            Deadline::Missed => (server, Span::ZERO),
        })
    }

    /// Returns the time to the next deadline, unless a server that is not `paused` has a timer to fire first.
    fn next(&self, paused: &[ServerId]) -> Option<Span> {
        let binding = self
            .times_left()
            .filter(|(server, left)| *left > Span::ZERO || !paused.contains(server));
        binding.map(|(_, left)| left).min().filter(|&left| left > Span::ZERO)
    }

    fn advance(&mut self, time: Span) {
        self.delays.retain(|_, left| *left >= time);
        self.delays.values_mut().for_each(|left| *left = left.saturating_sub(time));
        for deadline in self.timers.values_mut() {
            *deadline = match *deadline {
                Deadline::In(left) if left >= time => Deadline::In(left.saturating_sub(time)),
                _ => Deadline::Missed,
            };
        }
    }
}

impl World {
    pub(in crate::verify) const fn is_timed(&self) -> bool {
        self.deadlines.is_some()
    }

    /// Returns the time that [`Action::Wait`] lets pass, if that is enabled.
    pub(crate) fn time_to_next_deadline(&self) -> Option<Span> {
        self.deadlines.as_ref()?.next(&self.paused)
    }

    pub(in crate::verify) fn time_to_last_deadline(&self) -> Option<Span> {
        self.deadlines.as_ref()?.times_left().map(|(_, left)| left).max()
    }

    fn deadline(&self, server: ServerId, timer: Timer) -> Option<Deadline> {
        self.deadlines.as_ref()?.timers.get(&(server, timer)).copied()
    }

    /// Returns whether an armed `timer` has to wait for the clock.
    pub(in crate::verify) fn is_early(&self, server: ServerId, timer: Timer) -> bool {
        matches!(self.deadline(server, timer), Some(Deadline::In(left)) if left > Span::ZERO)
    }

    pub(in crate::verify) fn is_overdue(&self, server: ServerId, timer: Timer) -> bool {
        self.deadline(server, timer) == Some(Deadline::Missed)
    }

    /// Returns whether `server` has yet to fire a timer that it missed in a pause.
    pub(super) fn is_behind(&self, server: ServerId) -> bool {
        self.is_timed()
            && self
                .host(server)
                .station
                .volatile
                .timers
                .keys()
                .any(|&timer| self.is_overdue(server, timer))
    }

    /// Lets `action` outlast every running timer, so that a short timer does not hide a race with a long one.
    /// The messages of built-in protocols are renumbered, and so cannot be followed.
    pub(in crate::verify) fn delay(&mut self, action: Action) {
        let is_between_servers = match action {
            Action::Deliver(envelope) => {
                matches!((envelope.from, envelope.to), (Node::Server(_), Node::Server(_)))
            }
            _ => matches!(action, Action::Begin(_) | Action::Pass(_) | Action::Carry(_)),
        };
        if is_between_servers
            && self.policy().is_custom()
            && let (Some(time), Some(deadlines)) =
                (self.time_to_last_deadline(), &mut self.deadlines)
        {
            deadlines.delays.insert(action, time);
        }
    }

    /// Returns whether `action` may still come after the next timer. A second, equal message may not.
    pub(in crate::verify) fn is_delayed(&self, action: &Action) -> bool {
        let left = self.deadlines.as_ref().and_then(|deadlines| deadlines.delays.get(action));
        left.is_some_and(|&left| Some(left) >= self.time_to_next_deadline())
            && self
                .in_flight
                .iter()
                .filter(|&&envelope| Action::Deliver(envelope) == *action)
                .count()
                < 2
    }

    pub(super) fn wait(&mut self) {
        if let (Some(time), Some(deadlines)) = (self.time_to_next_deadline(), &mut self.deadlines) {
            deadlines.advance(time);
        }
    }

    /// Forgets the deadlines of timers that have fired or are cancelled.
    pub(super) fn tidy_deadlines(&mut self) {
        let mut delays = self
            .deadlines
            .as_mut()
            .map_or_default(|deadlines| std::mem::take(&mut deadlines.delays));
        delays.retain(|action, _| self.is_enabled(action));
        let Self { deadlines: Some(deadlines), hosts, in_flight, paused, .. } = self else {
            return;
        };
        deadlines.delays = delays;
        deadlines.timers.retain(|(server, timer), _| {
            let host = &hosts[server.index()];
            // A heartbeat that arrives at once or never keeps its own rules.
            let is_instant = matches!(timer, Timer::Heartbeat | Timer::Silence(_))
                && host.logic().heartbeat().is_some();
            !is_instant && host.station.volatile.timers.contains_key(timer)
        });
        // A pause can be of any length, so repeated messages would pile up without bound.
        in_flight.dedup_by(|later, earlier| {
            later == earlier && matches!(later.to, Node::Server(to) if paused.contains(&to))
        });
    }
}
