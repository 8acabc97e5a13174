//! Connects the LAN model to the event queue of the simulation.

use std::collections::VecDeque;

use crate::engine::{Key, Queue};
use crate::ids::LanId;
use crate::network::lan::{LanEvent, Sink};
use crate::simulation::{Event, Todo};
use crate::units::Time;

/// Takes what the model of the LANs asks for.
pub(crate) struct LanSink<'a> {
    pub(super) queue: &'a mut Queue<Event>,
    pub(super) todo: &'a mut VecDeque<Todo>,
}

impl Sink for LanSink<'_> {
    type Key = Key;

    fn at(&mut self, at: Time, event: LanEvent) -> Key {
        self.queue.push_cancellable(at, Event::Lan(event))
    }

    fn cancel(&mut self, key: Key) {
        self.queue.cancel(key);
    }

    fn arrived(&mut self, token: u32) {
        self.todo.push_back(Todo::Arrived(token));
    }

    fn congestion(&mut self, lan: LanId, congested: bool) {
        self.todo.push_back(Todo::Congestion(lan, congested));
    }
}
