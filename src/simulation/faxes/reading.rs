//! Where documents for terminals end: a terminal is told that one has come, or searches, and asks for
//! its image when it wants to.

use super::jobs::Reading;
use crate::ids::{JobId, ServerId, TerminalId};
use crate::protocol::{Message, Node};
use crate::record::causes::Cause;
use crate::simulation::lans::messages::CONTROL;
use crate::simulation::lans::sessions::Load;
use crate::simulation::observer::{Observer, TraceEvent};
use crate::simulation::{Event, Simulation};
use crate::units::Span;

impl<O: Observer> Simulation<'_, O> {
    /// A document has come whole, and its call is over. Clients that are not told look when they want to
    /// (the patent \[0007\]): those that don't search by themselves know of it at once.
    pub(crate) fn document_has_come(&mut self, id: JobId) {
        let terminal = self.faxes.get(id).terminal;
        let searches = self.scenario.terminals[terminal.index()].search_every.is_some();
        match (self.assumes.clients_look, searches) {
            (true, false) => self.terminal_is_told(id, None),
            (true, true) => self.goes_to(id, Cause::Reader),
            (false, _) => {}
        }
    }

    pub(crate) fn schedule_search(&mut self, terminal: TerminalId) {
        if let Some(span) = self.scenario.terminals[terminal.index()].search_every {
            self.queue.push(self.now + span, Event::Search { terminal });
        }
    }

    /// A terminal asks (**S**) its own server, and those at which documents for it are called in,
    /// what has come for it; not once more while a question is on its way.
    pub(crate) fn search(&mut self, terminal: TerminalId) {
        let own = self.server_for(terminal);
        let number = &self.scenario.terminals[terminal.index()].number.servers;
        let (from, message) = (Node::Terminal(terminal), Message::Search(terminal));
        let others = number.iter().copied().filter(|&server| server != own);
        for server in std::iter::once(own).chain(others).collect::<Vec<_>>() {
            let to = Node::Server(server);
            if !self.lans.sessions().is_under_way(from, to, message) {
                self.submit(from, to, CONTROL, Load::Control(message));
            }
        }
        self.schedule_search(terminal);
    }

    /// A terminal knows that there is a document for it, perhaps from a server (**e**), and asks
    /// for it in a while.
    pub(crate) fn terminal_is_told(&mut self, id: JobId, by: Option<ServerId>) {
        self.has_result(id);
        let asked = self.server_asked(id);
        let job = self.faxes.get_mut(id);
        job.told_by = by.or(job.told_by);
        let is_elsewhere = self.server_asked(id) != asked;
        match &self.faxes.get(id).reading {
            Reading::Unaware => {}
            // The server that was asked and has not answered hasn't got it.
            Reading::Asks { event: (event, _), first_asked: Some(_) } if is_elsewhere => {
                self.queue.cancel(*event);
                return self.read(id);
            }
            _ => return,
        }
        self.goes_to(id, Cause::Reader);
        let terminal = self.faxes.get(id).terminal;
        let law = &self.scenario.terminals[terminal.index()].read_after;
        let mut stream = self.faxes.draws.reading.at(u64::from(id.0), 0);
        let at = self.now + Span::from_secs_f64(law.sample(&mut stream));
        stream.fold_into(&mut self.digest);
        let event = self.queue.push_cancellable(at, Event::Read { job: id });
        let event = (event, self.faxes.refer(id));
        self.faxes.get_mut(id).reading = Reading::Asks { event, first_asked: None };
    }

    /// A terminal asks for its image (**f**), and will ask again if it doesn't come.
    pub(crate) fn read(&mut self, id: JobId) {
        let job = self.faxes.get(id);
        let (terminal, server) = (job.terminal, self.server_asked(id));
        if !matches!(job.reading, Reading::Asks { .. }) {
            return;
        }
        let again = self.now + self.scenario.terminals[terminal.index()].ask_again_after;
        let next = self.queue.push_cancellable(again, Event::Read { job: id });
        if let Reading::Asks { event: (event, _), first_asked } =
            &mut self.faxes.get_mut(id).reading
        {
            *event = next;
            first_asked.get_or_insert(self.now);
        }
        self.goes_to_at(server, id, Cause::Transfer);
        let message = Message::ImageRequest(id);
        let (from, to) = (Node::Terminal(terminal), Node::Server(server));
        self.submit(from, to, CONTROL, Load::Control(message));
    }

    /// A terminal does not look for an image any more.
    pub(crate) fn does_not_read(&mut self, id: JobId) {
        let reading = &mut self.faxes.get_mut(id).reading;
        if let Reading::Asks { event: (event, _), .. } = std::mem::replace(reading, Reading::Over) {
            self.queue.cancel(event);
        }
    }

    /// Whether the terminal has its image already.
    pub(crate) fn has_image(&self, id: JobId) -> bool {
        matches!(self.faxes.get(id).reading, Reading::Done)
    }

    /// A terminal has its image.
    pub(crate) fn terminal_has_image(&mut self, id: JobId) {
        if self.clients_know_jobs() && self.has_image(id) {
            // It goes by the job's identity: this is the same document.
            return;
        }
        self.delivered(id);
        let reader = self.faxes.get(id).terminal;
        self.circulates(id, reader, true);
        let job = self.faxes.get_mut(id);
        if let Reading::Asks { event: (event, _), first_asked } =
            std::mem::replace(&mut job.reading, Reading::Done)
        {
            let counted = job.counted;
            self.queue.cancel(event);
            if let Some(asked) = first_asked {
                let span = self.now.since(asked);
                self.tell(counted, TraceEvent::Shown(span));
            }
        }
    }
}
