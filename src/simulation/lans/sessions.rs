//! The sessions over the LANs, with what is in them, on its way or waiting to be let in. Whatever is asked of
//! them costs no more when there is more elsewhere. They must never know what a message does.

use std::collections::{BTreeSet, HashMap};

use smallvec::SmallVec;

use crate::engine::{Key, Lookup};
use crate::ids::{JobId, ServerId};
use crate::network::transport::{Direction, Transport};
use crate::ordering::StableSort as _;
use crate::protocol::{JobOptions, Message, Node};
use crate::simulation::connections::{Connections, Connects};
use crate::simulation::faxes::references::Reference;
use crate::units::Octets;

/// Something on its way in a session.
#[derive(Debug)]
pub(crate) struct Transfer {
    pub(crate) from: Node,
    pub(crate) to: Node,
    pub(crate) octets: Octets,
    pub(crate) load: Load,
    /// The job that it is about.
    job: Option<Reference>,
    /// It is the header of a document whose image the receiver has.
    pub(crate) header_only: bool,
    /// Its session.
    pub(crate) direction: Direction,
    /// How many transfers there were before it.
    place: u64,
    /// It is in its session; a document's room at the receiver is taken.
    let_in: bool,
    /// Others were before it in its session when it was let in.
    has_queued: bool,
    /// The receiver's storage is taking it in until this event.
    writing: Option<Key>,
}

impl Transfer {
    /// The job that it is about.
    pub(crate) fn job(&self) -> Option<JobId> {
        self.job.as_ref().map(Reference::id)
    }

    /// What it says, or the header of what it carries.
    pub(crate) const fn message(&self) -> Message {
        self.load.message()
    }

    pub(crate) const fn is_document(&self) -> bool {
        self.load.is_document()
    }

    /// A terminal submits a document by it.
    pub(crate) const fn is_submission(&self) -> bool {
        matches!(self.from, Node::Terminal(_)) && self.is_document()
    }

    pub(crate) const fn is_heartbeat(&self) -> bool {
        matches!(self.message(), Message::Heartbeat { .. })
    }

    /// How urgent the document is that a terminal submits by it: the lowest number goes first. All else is as urgent as most
    /// documents.
    pub(crate) fn priority(&self) -> u8 {
        let header = self.message().header().filter(|_| self.is_submission());
        header.map_or(JobOptions::PLAIN.priority, |header| header.handling.priority)
    }

    /// It is in its session.
    pub(crate) const fn is_let_in(&self) -> bool {
        self.let_in
    }

    /// Whether it carries an image that is as good as a coded one, where one is wanted.
    pub(crate) const fn carries_image(&self, coded: bool) -> bool {
        self.is_document() && !self.header_only && (!coded || self.load.is_coded())
    }
}

impl Connects for Transfer {
    fn ends(&self) -> [Option<ServerId>; 2] {
        [self.from, self.to].map(server)
    }
}

/// The server that a node is, if it is one.
pub(crate) const fn server(node: Node) -> Option<ServerId> {
    match node {
        Node::Server(server) => Some(server),
        Node::Terminal(_) | Node::Facsimile(_) => None,
    }
}

/// What a transfer carries.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Load {
    /// A short message.
    Control(Message),
    /// A whole document.
    Document(Message),
    /// Some pages of a document that is being handed over; the last make it whole.
    Pages { message: Message, first: bool, last: bool },
}

impl Load {
    pub(crate) const fn message(&self) -> Message {
        match *self {
            Self::Control(message) | Self::Document(message) | Self::Pages { message, .. } => {
                message
            }
        }
    }

    /// The job of a document.
    pub(crate) fn job(&self) -> JobId {
        self.message().job().expect("a document has a job")
    }

    pub(crate) const fn is_document(&self) -> bool {
        !matches!(self, Self::Control(_))
    }

    /// Whether it is coded data.
    pub(crate) const fn is_coded(&self) -> bool {
        matches!(self.message(), Message::CodedData { .. })
    }
}

/// All sessions of a network.
#[derive(Debug)]
pub(crate) struct Sessions {
    /// Servers, with the queue where there is one: terminals are numbered after them.
    servers: u32,
    transfers: Connections<Transfer>,
    transport: Transport,
    /// How many transfers say the same in the same session, of those that had to queue there.
    queued: HashMap<(Direction, Message), u32>,
    /// The transfers that carry the document of a job.
    documents: Lookup<JobId, SmallVec<[u32; 2]>>,
    /// Documents that terminals submit and that their servers have not let in.
    outside: BTreeSet<(JobId, u32)>,
    /// How many transfers there have been.
    count: u64,
}

impl Sessions {
    /// Sessions without transfers, in a network of so many servers.
    pub(crate) fn new(servers: usize) -> Self {
        Self {
            servers: servers as u32,
            transfers: Connections::new(servers),
            transport: Transport::default(),
            queued: HashMap::new(),
            documents: Lookup::default(),
            outside: BTreeSet::new(),
            count: 0,
        }
    }

    /// The session of a message; heartbeats have one of their own, so that no document is in their
    /// way.
    fn direction(&self, from: Node, to: Node, message: &Message) -> Direction {
        let shift = u32::from(matches!(message, Message::Heartbeat { .. })) << 24;
        let station = |node| match node {
            Node::Server(server) => server.0 + shift,
            Node::Terminal(terminal) => self.servers + terminal.0 + shift,
            Node::Facsimile(_) => unreachable!("a facsimile is on no LAN"),
        };
        (station(from), station(to))
    }

    /// Adds a transfer, which is not in its session yet.
    pub(crate) fn add(
        &mut self,
        from: Node,
        to: Node,
        octets: Octets,
        (load, job): (Load, Option<Reference>),
        header_only: bool,
    ) -> u32 {
        let direction = self.direction(from, to, &load.message());
        let (let_in, has_queued, writing) = (false, false, None);
        self.count += 1;
        let token = self.transfers.add(Transfer {
            from,
            to,
            octets,
            load,
            job,
            header_only,
            direction,
            place: self.count,
            let_in,
            has_queued,
            writing,
        });
        if load.is_document() {
            self.documents.entry(load.job()).or_default().push(token);
        }
        token
    }

    pub(crate) fn get(&self, token: u32) -> &Transfer {
        &self.transfers[token]
    }

    /// A document that a terminal submits is not let in.
    pub(crate) fn waits_outside(&mut self, token: u32) {
        self.outside.insert((self.transfers[token].load.job(), token));
    }

    /// A transfer goes to the end of its session, but before submissions that are less urgent.
    pub(crate) fn let_in(&mut self, token: u32) {
        let transfer = &mut self.transfers[token];
        if transfer.is_submission() {
            self.outside.remove(&(transfer.load.job(), token));
        }
        transfer.let_in = true;
        let (direction, message) = (transfer.direction, transfer.message());
        if !self.transport.tokens(direction).is_empty() {
            transfer.has_queued = true;
            *self.queued.entry((direction, message)).or_default() += 1;
        }
        let priority = self.transfers[token].priority();
        let is_less_urgent = |other: u32| self.transfers[other].priority() > priority;
        self.transport.put_before(direction, token, is_less_urgent);
    }

    /// What is to be sent in a session now, if anything is.
    pub(crate) fn send_next(&mut self, direction: Direction) -> Option<u32> {
        let token = self.transport.ready(direction)?;
        self.transport.sending(direction);
        Some(token)
    }

    /// The receiver's storage takes a transfer in until this event.
    pub(crate) fn is_written(&mut self, token: u32, until: Key) {
        self.transfers[token].writing = Some(until);
    }

    /// A transfer is where it was to go.
    pub(crate) fn arrives(&mut self, token: u32) -> Transfer {
        self.transport.arrived(self.transfers[token].direction);
        self.leaves_session(token);
        self.remove(token)
    }

    /// Takes a transfer out of its session, if it is in it. Says whether it was on the LANs, and by which
    /// event it would have been written.
    pub(crate) fn take_back(&mut self, token: u32) -> (bool, Option<Key>) {
        let was_sent = self.transport.remove(self.transfers[token].direction, token);
        self.leaves_session(token);
        let transfer = &mut self.transfers[token];
        transfer.let_in = false;
        (was_sent, transfer.writing.take())
    }

    fn leaves_session(&mut self, token: u32) {
        let transfer = &mut self.transfers[token];
        if std::mem::take(&mut transfer.has_queued) {
            let same = (transfer.direction, transfer.message());
            let count = self.queued.get_mut(&same).expect("it was counted");
            *count -= 1;
            if *count == 0 {
                self.queued.remove(&same);
            }
        }
    }

    /// Removes a transfer that has left its session.
    pub(crate) fn remove(&mut self, token: u32) -> Transfer {
        let transfer = self.transfers.remove(token);
        if transfer.is_document() {
            let job = transfer.load.job();
            let documents = self.documents.get_mut(&job).expect("it carries one");
            documents.retain(|other| *other != token);
            if documents.is_empty() {
                self.documents.remove(&job);
            }
            if transfer.is_submission() {
                self.outside.remove(&(job, token));
            }
        }
        transfer
    }

    /// Whether the very same message is in its session.
    pub(crate) fn is_under_way(&self, from: Node, to: Node, message: Message) -> bool {
        let direction = self.direction(from, to, &message);
        match self.transport.tokens(direction) {
            [] => false,
            [first, others @ ..] => {
                self.transfers[*first].message() == message
                    || !others.is_empty() && self.queued.contains_key(&(direction, message))
            }
        }
    }

    /// Whether anything is in the session of such a message.
    pub(crate) fn is_in_use(&self, from: Node, to: Node, message: &Message) -> bool {
        !self.transport.tokens(self.direction(from, to, message)).is_empty()
    }

    /// Whether anything about a job is on its way from or to this server, other than what terminals
    /// can't submit to it.
    pub(crate) fn has_job_of(&self, server: ServerId) -> bool {
        self.transfers.of(server).any(|(_, transfer)| {
            let is_outside = transfer.is_submission() && !transfer.let_in;
            transfer.message().job().is_some() && !is_outside
        })
    }

    /// The transfers from or to a server that are such, in the order in which they began.
    pub(crate) fn of_server(
        &self,
        server: ServerId,
        which: impl Fn(&Transfer) -> bool,
    ) -> Vec<u32> {
        let mut tokens = self.transfers.select(server, which);
        tokens.stable_sort_by_key(|&token| self.transfers[token].place);
        tokens
    }

    /// The transfers that carry the document of a job, with their numbers.
    pub(crate) fn documents(&self, job: JobId) -> impl Iterator<Item = (u32, &Transfer)> {
        let tokens = self.documents.get(&job).into_iter().flatten();
        tokens.map(|&token| (token, &self.transfers[token]))
    }

    /// Those of them that go from one node to the other, in the order in which they began.
    pub(crate) fn documents_between(&self, job: JobId, from: Node, to: Node) -> Vec<u32> {
        let those = self.documents(job).filter(|(_, it)| (it.from, it.to) == (from, to));
        let mut tokens: Vec<u32> = those.map(|(token, _)| token).collect();
        tokens.stable_sort_by_key(|&token| self.transfers[token].place);
        tokens
    }

    /// The documents that terminals submit and that are not let in, in order of arrival.
    pub(crate) fn outside(&self) -> impl Iterator<Item = (JobId, u32)> {
        self.outside.iter().copied()
    }

    /// Whatever there is.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Transfer> {
        self.transfers.iter()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::TerminalId;
    use crate::protocol::{CallResult, Header, Request};

    const SERVER: Node = Node::Server(ServerId(0));
    const PEER: Node = Node::Server(ServerId(1));
    const PC: Node = Node::Terminal(TerminalId(0));

    fn document(job: u32) -> Load {
        let request = Request::Keep(TerminalId(0));
        let header = Header::of_client(TerminalId(0));
        Load::Document(Message::Image { job: JobId(job), request, header })
    }

    const fn result(job: u32) -> Message {
        Message::Result { job: JobId(job), round: 0, result: CallResult::Sent }
    }

    fn send(sessions: &mut Sessions, from: Node, to: Node, load: Load) -> u32 {
        let token = sessions.add(from, to, Octets::new(1), (load, None), false);
        sessions.let_in(token);
        token
    }

    #[test]
    fn the_same_message_is_known_wherever_it_stands_in_its_session() {
        let mut sessions = Sessions::new(2);
        let is_there = |sessions: &Sessions, job| sessions.is_under_way(SERVER, PC, result(job));
        let tokens: Vec<u32> = [1, 2, 2, 3]
            .map(|job| send(&mut sessions, SERVER, PC, Load::Control(result(job))))
            .into();
        assert!((1..=3).all(|job| is_there(&sessions, job)) && !is_there(&sessions, 4));
        assert!(!sessions.is_under_way(SERVER, PEER, result(1)), "it is in another session");
        let direction = sessions.get(tokens[0]).direction;
        for (&token, left) in tokens.iter().zip([[2, 3], [2, 3], [3, 3]]) {
            assert_eq!(sessions.send_next(direction), Some(token));
            sessions.arrives(token);
            let there: Vec<u32> = (1..=3).filter(|&job| is_there(&sessions, job)).collect();
            assert!(left.iter().all(|job| there.contains(job)) && !there.contains(&1), "{there:?}");
        }
        assert_eq!(sessions.take_back(tokens[3]), (false, None));
        assert!(!is_there(&sessions, 3));
    }

    #[test]
    fn a_document_is_found_by_its_job_and_by_its_servers() {
        let mut sessions = Sessions::new(2);
        let submitted = sessions.add(PC, SERVER, Octets::new(9), (document(1), None), false);
        sessions.waits_outside(submitted);
        assert!(!sessions.has_job_of(ServerId(0)), "nobody has let it in");
        assert_eq!(sessions.outside().collect::<Vec<_>>(), [(JobId(1), submitted)]);
        sessions.let_in(submitted);
        assert!(sessions.has_job_of(ServerId(0)) && sessions.outside().next().is_none());
        let copy = send(&mut sessions, SERVER, PEER, document(1));
        assert_eq!(sessions.documents_between(JobId(1), SERVER, PEER), [copy]);
        assert_eq!(sessions.of_server(ServerId(0), Transfer::is_document), [submitted, copy]);
        assert_eq!(sessions.of_server(ServerId(1), Transfer::is_document), [copy]);
        sessions.take_back(copy);
        sessions.remove(copy);
        assert_eq!(sessions.documents(JobId(1)).count(), 1);
        assert!(!sessions.has_job_of(ServerId(1)));
    }
}
