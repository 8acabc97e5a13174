//! States that servers tell to all their peers, as under `ranked`. Such a message only changes what its receiver
//! remembers. So where nothing else happens until they arrive, those that a server sends together take one event, and no
//! place in their sessions.

use slab::Slab;

use super::messages::CONTROL;
use super::sink::LanSink;
use crate::ids::ServerId;
use crate::protocol::{DiagnosisReason, Medium, Message, Node, Timer};
use crate::simulation::observer::Observer;
use crate::simulation::{Event, Simulation};
use crate::units::Time;

/// States on their way.
#[derive(Debug, Default)]
pub(crate) struct Announcements {
    /// What arrives with each [`Event::StatesHeard`].
    arriving: Slab<Announcement>,
    latest: Option<Latest>,
}

/// A server's state, and who hears it at the same time.
#[derive(Debug)]
struct Announcement {
    from: ServerId,
    message: Message,
    peers: Vec<ServerId>,
}

/// What the server sends that was the last to tell its state.
#[derive(Debug)]
struct Latest {
    from: ServerId,
    at: Time,
    message: Message,
    /// When something else happens that may meet it.
    quiet_until: Time,
    /// When it arrives, and by which event: on some LANs sooner than on others.
    arrivals: Vec<(Time, usize)>,
}

impl<O: Observer> Simulation<'_, O> {
    /// Sends a server's state with what it tells others now. Says whether it does: if not, the message goes as all others do.
    pub(crate) fn announces(&mut self, from: ServerId, to: ServerId, message: Message) -> bool {
        let (now, sender, receiver) = (self.now, Node::Server(from), Node::Server(to));
        let latest = self.lans.announcements.latest.take();
        let is_same = |it: &Latest| (it.from, it.at, it.message) == (from, now, message);
        let mut latest = latest.filter(is_same).unwrap_or_else(|| {
            let quiet_until = self.quiet_until(from);
            Latest { from, at: now, message, quiet_until, arrivals: Vec::new() }
        });
        let lans = [from, to].map(|server| self.sites[server.index()].lan);
        let arrival = self.lans.model.arrival_of_short(now, lans, CONTROL);
        let arrival = arrival.filter(|&at| {
            at < latest.quiet_until && !self.lans.sessions.is_in_use(sender, receiver, &message)
        });
        if let Some(at) = arrival {
            let mut sink = LanSink { queue: &mut self.queue, todo: &mut self.todo };
            self.lans.model.pass_alike(now, lans, CONTROL, 1, &mut sink);
            self.depart(sender, receiver, Medium::Lan, message);
            let arriving = &mut self.lans.announcements.arriving;
            if let Some(&(_, event)) = latest.arrivals.iter().find(|arrival| arrival.0 == at) {
                arriving[event].peers.push(to);
            } else {
                let event = arriving.insert(Announcement { from, message, peers: vec![to] });
                latest.arrivals.push((at, event));
                self.queue.push(at, Event::StatesHeard { announcement: event as u32 });
            }
        }
        self.lans.announcements.latest = Some(latest);
        arrival.is_some()
    }

    /// When the next event is due that is more than others telling their states, or than a document that a terminal begins to
    /// submit; at once where something is left to do.
    fn quiet_until(&self, from: ServerId) -> Time {
        let is_disturbed = !self.scenario.disturbances.is_empty();
        if is_disturbed || !self.todo.is_empty() {
            return self.now;
        }
        let next = self.queue.next_time_of(|event| match *event {
            Event::StatesHeard { .. } | Event::Arrival { .. } => false,
            Event::Timer { server, timer: Timer::State } => server == from,
            Event::Diagnosis { server, diagnosis } => {
                let (diagnosis, ..) = &self.diagnoses[diagnosis as usize];
                diagnosis.subject != DiagnosisReason::State || server == from
            }
            _ => true,
        });
        next.unwrap_or(Time::MAX)
    }

    /// Some peers hear a server's state, one after the other.
    pub(crate) fn states_are_heard(&mut self, announcement: u32) {
        let Announcement { from, message, peers } =
            self.lans.announcements.arriving.remove(announcement as usize);
        for to in peers {
            self.received(Node::Server(from), Node::Server(to), message);
            self.finish_instant();
        }
    }
}
