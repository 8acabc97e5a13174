//! Servers that are taken out of use as planned: from the beginning of a drain a server takes no
//! new jobs from outside, and it stops when it has nothing left to do. Never how it gets rid of
//! what it has.

use super::observer::{Observer, TraceEvent};
use super::{Event, Simulation};
use crate::ids::ServerId;
use crate::protocol::Input;
use crate::record::findings::PartState;
use crate::scenario;
use crate::units::{Span, Time};

/// What is done about a drain.
#[derive(Clone, Copy, Debug)]
pub(super) enum Stage {
    /// It begins.
    Begins,
    /// The administrator looks whether the server is empty, and stops it then.
    Looks,
    /// The server is put into use again.
    IsOver,
}

/// From one look to the next.
const BETWEEN_LOOKS: Span = Span::from_secs(1);

/// At this interval, faxes that wait for their send window are returned to the node, which retries moving them to a peer.
const LOOKS_BETWEEN_RETRIES: u64 = 60;

impl<O: Observer> Simulation<'_, O> {
    pub(super) fn schedule_drains(&mut self) {
        for (index, drain) in self.scenario.drains.iter().enumerate() {
            if drain.active {
                let drain_event = |stage| Event::Drain { drain: index as u32, stage };
                self.queue.push(drain.at, drain_event(Stage::Begins));
                self.queue.push(drain.at + drain.r#for, drain_event(Stage::IsOver));
            }
        }
    }

    pub(super) fn drain(&mut self, index: u32, stage: Stage) {
        let drain = &self.scenario.drains[index as usize];
        let (server, over_at) = (drain.server.id(), drain.at + drain.r#for);
        let part = scenario::Part::Server(server);
        match stage {
            Stage::Begins => {
                self.observer.see(self.now, &TraceEvent::DrainBegins(server));
                self.outage_begins(part, PartState::Drained, &mut |it| {
                    it.sites[server.index()].drains += 1;
                    it.give(server, Input::Drain(true));
                    it.return_postponed_dials(server);
                    it.submissions_move_on();
                });
                self.look_again(index, over_at);
            }
            Stage::Looks if self.is_empty(server) => {
                *self.faults.drained(index) = true;
                self.observer.see(self.now, &TraceEvent::Drained(server));
                self.foresee(part);
                self.switch_off(part);
            }
            Stage::Looks => {
                let looks = self.now.since(drain.at).as_nanos() / BETWEEN_LOOKS.as_nanos();
                if looks.is_multiple_of(LOOKS_BETWEEN_RETRIES) {
                    self.return_postponed_dials(server);
                }
                self.look_again(index, over_at);
            }
            Stage::IsOver => {
                let site = &mut self.sites[server.index()];
                site.drains -= 1;
                let is_last = site.drains == 0;
                if is_last && !*self.faults.drained(index) {
                    self.observer.see(self.now, &TraceEvent::DrainEnds(server));
                }
                if is_last && self.sites[server.index()].is_up() {
                    self.give(server, Input::Drain(false));
                    self.lines_seen(server);
                    self.frees_room(server);
                    self.submissions_move_on();
                } else if *self.faults.drained(index) {
                    self.switch_on(part);
                }
                self.outage_ends(part, PartState::Drained);
            }
        }
    }

    fn look_again(&mut self, index: u32, over_at: Time) {
        let at = self.now + BETWEEN_LOOKS;
        if at < over_at {
            self.queue.push(at, Event::Drain { drain: index, stage: Stage::Looks });
        }
    }

    /// Whether a server runs and has nothing to do, but for second copies of jobs of its peers.
    fn is_empty(&self, server: ServerId) -> bool {
        let site = &self.sites[server.index()];
        let view = self.node(server).view_of(server);
        site.is_responsive()
            && view.jobs == view.mirrored + view.safe
            && view.promised == 0
            && site.lines.busy() == 0
            && !self.lans.sessions().has_job_of(server)
    }
}
