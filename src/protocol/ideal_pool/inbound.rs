//! Documents received for terminals: stored wherever there is room, decoded by any processor.

use super::job::{Coming, Inbound, Job, Showing, Task};
use super::{Outbox, Step};
use crate::ids::{JobId, ServerId, TerminalId};
use crate::protocol::{CallEnd, Handling, Output};

impl<O: Outbox> Step<'_, O> {
    pub(super) fn inbound(&mut self, id: JobId) -> Option<&mut Inbound> {
        match self.pool.jobs.get_mut(&id) {
            Some(Job { task: Task::Receive(inbound), .. }) => Some(inbound),
            _ => None,
        }
    }

    pub(super) fn rings(&mut self, at: ServerId, id: JobId, terminal: TerminalId) {
        let phase = Coming::Receiving(at);
        let task = Task::Receive(Inbound { phase, showing: Showing::NotAsked });
        let handling = Handling::PLAIN;
        self.pool.jobs.insert(id, Job { id, terminal, handling, clock: None, at, task });
        self.pool.receiving.insert(id, at);
        self.put(at, Output::Answer(id));
    }

    /// A page goes into the storage that has the others, or into one with room for all.
    pub(super) fn page_has_come(&mut self, at: ServerId, id: JobId) {
        if self.inbound(id).is_some() {
            self.put(at, Output::Store { job: id, confirm: true });
        }
    }

    /// Room is free: a page that waits for it is stored.
    pub(super) fn pages_try_again(&mut self) {
        for (id, by) in self.pool.receiving.clone() {
            self.put(by, Output::Store { job: id, confirm: true });
        }
    }

    pub(super) fn call_ended(&mut self, at: ServerId, id: JobId, end: CallEnd) {
        match self.inbound(id).map(|inbound| inbound.phase) {
            Some(Coming::Receiving(by)) if by == at => {
                if end == CallEnd::Complete {
                    self.tell_of(id);
                } else {
                    // The sender knows that its document did not get through.
                    self.forget(id);
                }
            }
            Some(_) => {}
            None => self.sending_call_ended(at, id, end),
        }
    }

    /// The terminal is told that its document has come (**e**), by whichever server.
    pub(super) fn tell_of(&mut self, id: JobId) {
        let Some(job) = self.pool.jobs.get(&id) else { return };
        let (speaker, terminal) = (self.pool.speaker(job.terminal), job.terminal);
        if let Some(inbound) = self.inbound(id) {
            inbound.phase = Coming::Telling(speaker);
            self.pool.receiving.remove(&id);
        }
        if let Some(server) = speaker {
            self.put(server, Output::tell_of(terminal, id));
        }
    }

    /// The terminal asks this server what has come for it (**S**), wherever it is stored.
    pub(super) fn searched(&mut self, at: ServerId, terminal: TerminalId) {
        let has_come = |job: &Job| match &job.task {
            Task::Receive(inbound) => !matches!(inbound.phase, Coming::Receiving(_)),
            Task::Send(_) => false,
        };
        let its = self.pool.jobs.values().filter(|job| job.terminal == terminal && has_come(job));
        for id in its.map(|job| job.id).collect::<Vec<_>>() {
            self.put(at, Output::tell_of(terminal, id));
        }
    }

    /// The terminal knows the result, or that its document has come.
    pub(super) fn told(&mut self, id: JobId) {
        match self.inbound(id) {
            Some(inbound) => inbound.phase = Coming::Told,
            None => self.forget(id),
        }
    }

    pub(super) fn image_requested(&mut self, at: ServerId, id: JobId) {
        if let Some(inbound) = self.inbound(id)
            && !matches!(inbound.phase, Coming::Receiving(_))
            && inbound.showing == Showing::NotAsked
        {
            inbound.showing = Showing::Decoding(at);
            self.needs_coding(id);
        }
    }

    pub(super) fn decoded(&mut self, id: JobId) {
        if let Some(Inbound { showing: Showing::Decoding(by), .. }) = self.inbound(id) {
            let by = *by;
            self.show(id, by);
        }
    }

    pub(super) fn show(&mut self, id: JobId, by: ServerId) {
        let Some(inbound) = self.inbound(id) else { return };
        inbound.showing = Showing::Sent(by);
        let terminal = self.pool.jobs[&id].terminal;
        self.put(by, Output::show(terminal, id));
    }

    /// The terminal has its image.
    pub(super) fn shown(&mut self, id: JobId) {
        if self.inbound(id).is_some() {
            self.forget(id);
        }
    }
}
