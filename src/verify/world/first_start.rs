//! The first start of the servers, in which they may make random choices.

use smallvec::SmallVec;

use super::{Setting, TimerOrder, World};

/// A world whose servers are starting. It advances one server at a time, so that a search can merge
/// choices with the same effect before it combines them with those of the next server.
#[derive(Clone, Hash)]
pub(in crate::verify) struct StartingWorld {
    world: World,
    started_servers: usize,
}

impl StartingWorld {
    pub(in crate::verify) fn new(setting: &Setting, timer_order: TimerOrder) -> Self {
        Self { world: World::before_start(setting, timer_order), started_servers: 0 }
    }

    pub(in crate::verify) fn has_unstarted_server(&self) -> bool {
        self.started_servers < self.world.hosts.len()
    }

    pub(in crate::verify) fn start_next_server(&mut self, choose: &mut dyn FnMut(u32) -> u32) {
        self.started_servers += 1;
        self.world.step_once(&mut SmallVec::new(), &mut |_, _, _| {}, choose);
    }

    /// Starts the remaining servers, and handles the inputs that the starts have caused.
    pub(in crate::verify) fn finish(mut self, choose: &mut dyn FnMut(u32) -> u32) -> World {
        while self.has_unstarted_server() {
            self.start_next_server(choose);
        }
        self.world.step_until_idle(&mut |_, _, _| {}, choose);
        self.world.tidy_deadlines();
        self.world
    }
}
