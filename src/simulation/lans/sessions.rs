//! Tracks the transfers in each LAN session, whether in transit, queued or waiting for admission.
//!
//! A session carries transfers from one node (a server or client) to another, in order. A
//! transfer is identified by a number, its token. A document is admitted to its session once the
//! receiver has space for it. A submission is a document from a client.
//!
//! The cost of an operation does not grow with the traffic in other sessions. This module does not
//! depend on what the messages mean.

use std::collections::BTreeSet;
use std::collections::hash_map::Entry;

use smallvec::SmallVec;

use crate::base::engine::{EventKey, FastMap};
use crate::base::ids::{ClientId, JobId, ServerId};
use crate::base::ordering::StableSort as _;
use crate::base::units::{Bytes, Time};
use crate::models::network::transport::{Direction, Transport};
use crate::protocol::{JobOptions, Message, Node};
use crate::simulation::connections::{Connection, ConnectionTable};
use crate::simulation::faxes::references::JobRef;

/// A message or document sent from one node to another.
#[derive(Debug)]
pub(crate) struct Transfer {
    pub(crate) from: Node,
    pub(crate) to: Node,
    pub(super) bytes: Bytes,
    pub(crate) payload: Payload,
    /// Keeps the message's job alive.
    job_ref: Option<JobRef>,
    /// Whether only the document's header (the job's metadata) is sent, because the receiver
    /// already has the image.
    pub(super) header_only: bool,
    /// The session, identified by its sender and receiver.
    pub(crate) session_id: Direction,
    /// Orders transfers by creation.
    sequence: u64,
    /// Whether the transfer is in its session. For a document, this means that the receiver has
    /// allocated space.
    is_admitted: bool,
    /// Whether other transfers were in the session when this one was admitted.
    was_queued: bool,
    /// The event at which the receiver finishes writing the transfer to disk, or at which a paused
    /// receiver resumes and takes delivery.
    pub(super) write_event: Option<EventKey>,
    pub(super) stage: Stage,
}

/// How far a transfer has got in its session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    /// It is queued or in transit.
    UnderWay,
    /// It is in transit, and the next transfer waits for the end of its transmission.
    Awaited,
    /// It has reached its receiver, which has not yet taken delivery.
    Arrived,
}

impl Transfer {
    pub(crate) fn job(&self) -> Option<JobId> {
        self.job_ref.as_ref().map(JobRef::id)
    }

    /// Returns the control message, or the message that describes the document.
    pub(crate) const fn message(&self) -> Message {
        self.payload.message()
    }

    pub(crate) const fn is_document(&self) -> bool {
        self.payload.is_document()
    }

    /// Returns whether this is a document submitted by a client.
    pub(crate) const fn is_submission(&self) -> bool {
        matches!(self.from, Node::Client(_)) && self.is_document()
    }

    pub(crate) const fn is_heartbeat(&self) -> bool {
        matches!(self.message(), Message::Heartbeat { .. })
    }

    /// Returns the priority of a submission, or the default priority for any other transfer. Lower
    /// values go first.
    pub(crate) fn priority(&self) -> u8 {
        let header = if self.is_submission() { self.message().header() } else { None };
        header.map_or(JobOptions::PLAIN.priority, |header| header.handling.priority)
    }

    pub(crate) const fn is_admitted(&self) -> bool {
        self.is_admitted
    }

    /// Returns whether the transfer carries an image, which must be encoded if `must_be_encoded` is
    /// set.
    pub(crate) const fn carries_image(&self, must_be_encoded: bool) -> bool {
        self.is_document() && !self.header_only && (!must_be_encoded || self.payload.is_encoded())
    }
}

impl Connection for Transfer {
    fn server_ends(&self) -> [Option<ServerId>; 2] {
        [self.from, self.to].map(server_id)
    }
}

/// Returns the node's server ID, or `None` if it is not a server.
pub(crate) const fn server_id(node: Node) -> Option<ServerId> {
    match node {
        Node::Server(server) => Some(server),
        Node::Client(_) | Node::Facsimile(_) => None,
    }
}

/// The content of a transfer.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Payload {
    /// A short control message.
    Control(Message),
    /// A complete document.
    Document(Message),
    /// Some pages of a document that is being relayed to a peer while it is still being received.
    /// `first` marks the chunk that starts the transfer, and `last` the one that completes the
    /// document.
    Pages { message: Message, first: bool, last: bool },
}

impl Payload {
    pub(crate) const fn message(&self) -> Message {
        *self.as_message()
    }

    /// Like [`Self::message`], without the copy.
    pub(crate) const fn as_message(&self) -> &Message {
        match self {
            Self::Control(message) | Self::Document(message) | Self::Pages { message, .. } => {
                message
            }
        }
    }

    /// Returns the job of a document. Panics for a message without a job.
    pub(crate) fn job(&self) -> JobId {
        self.as_message().job().expect("a document has a job")
    }

    pub(crate) const fn is_document(&self) -> bool {
        !matches!(self, Self::Control(_))
    }

    pub(crate) const fn is_encoded(&self) -> bool {
        matches!(self.as_message(), Message::CodedData { .. })
    }
}

/// All LAN sessions of a network.
#[derive(Debug)]
pub(crate) struct Sessions {
    /// The number of servers, including the shared queue if there is one. Clients are numbered
    /// after them.
    server_count: u32,
    transfers: ConnectionTable<Transfer>,
    transport: Transport,
    /// For each session and message, the number of such transfers that were admitted behind others
    /// (see `Transfer::was_queued`). Lets `contains_message` avoid scanning the session.
    queued_counts: FastMap<(Direction, Message), u32>,
    /// The tokens of the transfers that carry each job's document.
    document_tokens: FastMap<JobId, SmallVec<u32, 2>>,
    /// The job and token of each submission that its server has not admitted.
    unadmitted: BTreeSet<(JobId, u32)>,
    /// The last sequence number that was used.
    created_count: u64,
}

impl Sessions {
    pub(crate) fn new(server_count: usize) -> Self {
        Self {
            server_count: server_count as u32,
            transfers: ConnectionTable::new(server_count),
            transport: Transport::default(),
            queued_counts: FastMap::default(),
            document_tokens: FastMap::default(),
            unadmitted: BTreeSet::new(),
            created_count: 0,
        }
    }

    /// Returns the session for `message`. Heartbeats use a separate session, so that documents
    /// cannot delay them.
    fn session_for(&self, from: Node, to: Node, message: &Message) -> Direction {
        // Heartbeat sessions use addresses from 2^24 up.
        let address_offset = u32::from(matches!(message, Message::Heartbeat { .. })) << 24;
        let address = |node| match node {
            Node::Server(server) => server.0 + address_offset,
            Node::Client(client) => self.server_count + client.0 + address_offset,
            Node::Facsimile(_) => unreachable!("a facsimile is on no LAN"),
        };
        (address(from), address(to))
    }

    /// Creates a transfer that is not yet admitted, and returns its token.
    #[inline(always)]
    pub(crate) fn add(
        &mut self,
        from: Node,
        to: Node,
        bytes: Bytes,
        (payload, job_ref): (Payload, Option<JobRef>),
        header_only: bool,
    ) -> u32 {
        let session_id = self.session_for(from, to, payload.as_message());
        if payload.is_document() {
            self.document_tokens.entry(payload.job()).or_default().push(self.transfers.next_id());
        }
        let is_admitted = false;
        let was_queued = false;
        let write_event = None;
        self.created_count += 1;
        self.transfers.add(Transfer {
            from,
            to,
            bytes,
            payload,
            job_ref,
            header_only,
            session_id,
            sequence: self.created_count,
            is_admitted,
            was_queued,
            write_event,
            stage: Stage::UnderWay,
        })
    }

    pub(crate) fn get(&self, token: u32) -> &Transfer {
        &self.transfers[token]
    }

    pub(super) fn get_mut(&mut self, token: u32) -> &mut Transfer {
        &mut self.transfers[token]
    }

    pub(super) fn contains(&self, token: u32) -> bool {
        self.transfers.get(token).is_some()
    }

    /// Returns a new sequence number.
    pub(crate) const fn next_sequence(&mut self) -> u64 {
        self.created_count += 1;
        self.created_count
    }

    /// Makes the next sequence number at least `sequence`.
    pub(crate) fn skip_to_sequence(&mut self, sequence: u64) {
        self.created_count = self.created_count.max(sequence - 1);
    }

    /// Orders a transfer as if it had been created with `sequence`.
    pub(crate) fn set_sequence(&mut self, token: u32, sequence: u64) {
        self.transfers[token].sequence = sequence;
    }

    /// Records that a submission is waiting for admission.
    pub(crate) fn mark_unadmitted(&mut self, token: u32) {
        self.unadmitted.insert((self.transfers[token].payload.job(), token));
    }

    /// Adds a transfer to the end of its session, but ahead of any less urgent transfers that are
    /// waiting there if it `may_overtake`. Returns whether it is alone there, and so must be
    /// transmitted `now`.
    #[inline(always)]
    pub(crate) fn admit(&mut self, token: u32, may_overtake: bool, now: Time) -> bool {
        let transfer = &mut self.transfers[token];
        if !self.unadmitted.is_empty() && transfer.is_submission() {
            self.unadmitted.remove(&(transfer.payload.job(), token));
        }
        transfer.is_admitted = true;
        let session_id = transfer.session_id;
        let transfers = &self.transfers;
        let is_less_urgent =
            |other: u32| may_overtake && transfers[other].priority() > transfers[token].priority();
        let is_queued = self.transport.put_ahead_of(session_id, token, now, is_less_urgent);
        if is_queued {
            let transfer = &mut self.transfers[token];
            transfer.was_queued = true;
            *self.queued_counts.entry((session_id, transfer.message())).or_default() += 1;
        }
        !is_queued
    }

    /// Marks the session's first waiting transfer as in transit.
    pub(super) fn mark_sent(&mut self, session_id: Direction, now: Time) {
        self.transport.mark_sent_at(session_id, now);
    }

    pub(super) fn last_sent_at(&self, session_id: Direction) -> Time {
        self.transport.last_sent_at(session_id)
    }

    /// Returns the tokens of the transfers that are in transit or await delivery, and of those that
    /// wait behind them.
    pub(super) fn sent_and_waiting(&self, session_id: Direction) -> (&[u32], &[u32]) {
        self.transport.sent_and_waiting(session_id)
    }

    /// Returns whether an admitted transfer is the next that its session delivers.
    #[inline(always)]
    pub(super) fn is_first(&self, token: u32) -> bool {
        let transfer = &self.transfers[token];
        !transfer.was_queued || self.transport.tokens(transfer.session_id).first() == Some(&token)
    }

    /// Removes a transfer that has been delivered. Returns it, and whether its session has others.
    #[inline(always)]
    pub(crate) fn complete(&mut self, token: u32) -> (Transfer, bool) {
        let Transfer { session_id, was_queued, .. } = self.transfers[token];
        let has_others = self.transport.pop_arrived(session_id);
        if was_queued {
            self.decrement_queued(token);
        }
        self.unindex(token);
        (self.transfers.remove(token), has_others)
    }

    /// Takes a transfer out of its session, if it is admitted. Returns whether it was in transit,
    /// and its pending write event.
    pub(crate) fn detach(&mut self, token: u32) -> (bool, Option<EventKey>) {
        let was_in_transit = self.transport.remove(self.transfers[token].session_id, token);
        self.decrement_queued(token);
        let transfer = &mut self.transfers[token];
        transfer.is_admitted = false;
        transfer.stage = Stage::UnderWay;
        (was_in_transit, transfer.write_event.take())
    }

    /// Removes a transfer from `queued_counts`, if it is counted there.
    fn decrement_queued(&mut self, token: u32) {
        let transfer = &mut self.transfers[token];
        if std::mem::take(&mut transfer.was_queued) {
            let key = (transfer.session_id, transfer.message());
            let count = self
                .queued_counts
                .get_mut(&key)
                .expect("a queued transfer was counted on admission");
            *count -= 1;
            if *count == 0 {
                self.queued_counts.remove(&key);
            }
        }
    }

    /// Removes a transfer that is not in a session.
    pub(crate) fn remove(&mut self, token: u32) -> Transfer {
        self.unindex(token);
        self.transfers.remove(token)
    }

    /// Removes a transfer from `document_tokens` and `unadmitted`.
    #[inline(always)]
    fn unindex(&mut self, token: u32) {
        let transfer = &self.transfers[token];
        if transfer.is_document() {
            let job = transfer.payload.job();
            let Entry::Occupied(mut tokens) = self.document_tokens.entry(job) else {
                panic!("a document transfer is indexed by its job");
            };
            if tokens.get().len() == 1 {
                tokens.remove();
            } else {
                tokens.get_mut().retain(|other| *other != token);
            }
            if !self.unadmitted.is_empty() && transfer.is_submission() {
                self.unadmitted.remove(&(job, token));
            }
        }
    }

    pub(crate) fn transfer_count(&self) -> usize {
        self.transfers.len()
    }

    /// Returns whether an identical message is queued or in transit from `from` to `to`.
    pub(crate) fn contains_message(&self, from: Node, to: Node, message: Message) -> bool {
        let session_id = self.session_for(from, to, &message);
        match self.transport.tokens(session_id) {
            [] => false,
            [first, others @ ..] => {
                self.transfers[*first].message() == message
                    || !others.is_empty() && self.queued_counts.contains_key(&(session_id, message))
            }
        }
    }

    /// Returns whether the session that `message` would use contains any transfer.
    pub(crate) fn is_in_use(&self, from: Node, to: Node, message: &Message) -> bool {
        !self.transport.tokens(self.session_for(from, to, message)).is_empty()
    }

    /// Returns the sizes of the admitted transfers from `client` to `server`.
    pub(crate) fn upload_sizes(
        &self,
        client: ClientId,
        server: ServerId,
    ) -> impl Iterator<Item = Bytes> {
        let tokens = self.transport.tokens((self.server_count + client.0, server.0));
        tokens.iter().map(|&token| self.transfers[token].bytes)
    }

    /// Returns whether any transfer from or to `server` concerns a job. Ignores submissions that
    /// the server has not admitted.
    pub(crate) fn has_job_transfers(&self, server: ServerId) -> bool {
        self.transfers.of_server(server).any(|(_, transfer)| {
            let is_unadmitted_submission = transfer.is_submission() && !transfer.is_admitted;
            transfer.message().job().is_some() && !is_unadmitted_submission
        })
    }

    /// Returns the tokens of the transfers from or to `server` that match `filter`, in order of
    /// creation.
    pub(crate) fn transfers_of(
        &self,
        server: ServerId,
        filter: impl Fn(&Transfer) -> bool,
    ) -> Vec<u32> {
        let mut tokens = self.transfers.ids_of_server_where(server, filter);
        tokens.stable_sort_by_key(|&token| self.transfers[token].sequence);
        tokens
    }

    /// Returns the tokens of all transfers that `sender` has started.
    pub(crate) fn transfers_from(&self, sender: Node) -> Vec<u32> {
        self.transfers.ids_where(|transfer| transfer.from == sender)
    }

    /// Returns the transfers that carry the job's document, with their tokens.
    pub(crate) fn document_transfers(&self, job: JobId) -> impl Iterator<Item = (u32, &Transfer)> {
        let tokens = self.document_tokens.get(&job).into_iter().flatten();
        tokens.map(|&token| (token, &self.transfers[token]))
    }

    /// Returns the tokens of the transfers that carry the job's document from `from` to `to`, in
    /// order of creation.
    pub(crate) fn document_transfers_between(&self, job: JobId, from: Node, to: Node) -> Vec<u32> {
        let matching =
            self.document_transfers(job).filter(|(_, it)| (it.from, it.to) == (from, to));
        let mut tokens: Vec<u32> = matching.map(|(token, _)| token).collect();
        tokens.stable_sort_by_key(|&token| self.transfers[token].sequence);
        tokens
    }

    /// Returns the job and token of each submission waiting for admission, in order of job arrival.
    pub(crate) fn unadmitted_submissions(&self) -> impl Iterator<Item = (JobId, u32)> {
        self.unadmitted.iter().copied()
    }

    /// Returns the job and token of every submission, admitted or not, in order of job arrival.
    pub(crate) fn submissions(&self) -> Vec<(JobId, u32)> {
        let mut submissions = Vec::new();
        for (&job, tokens) in &self.document_tokens {
            let submitted = tokens.iter().filter(|&&token| self.transfers[token].is_submission());
            submissions.extend(submitted.map(|&token| (job, token)));
        }
        submissions.sort_unstable();
        submissions
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Transfer> {
        self.transfers.iter()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::ClientId;
    use crate::protocol::{CallResult, Header, Request};

    const SERVER: Node = Node::Server(ServerId(0));
    const PEER: Node = Node::Server(ServerId(1));
    const PC: Node = Node::Client(ClientId(0));

    fn document(job: u32) -> Payload {
        let request = Request::Keep(ClientId(0));
        let header = Header::of_client(ClientId(0));
        Payload::Document(Message::Image { job: JobId(job), request, header })
    }

    const fn result_message(job: u32) -> Message {
        Message::Result { job: JobId(job), round: 0, result: CallResult::Sent }
    }

    fn send(sessions: &mut Sessions, from: Node, to: Node, payload: Payload) -> u32 {
        let token = sessions.add(from, to, Bytes::new(1), (payload, None), false);
        sessions.admit(token, true, Time::ZERO);
        token
    }

    #[test]
    fn identical_message_is_found_anywhere_in_its_session() {
        let mut sessions = Sessions::new(2);
        let contains =
            |sessions: &Sessions, job| sessions.contains_message(SERVER, PC, result_message(job));
        let tokens: Vec<u32> = [1, 2, 2, 3]
            .map(|job| send(&mut sessions, SERVER, PC, Payload::Control(result_message(job))))
            .into();
        assert!((1..=3).all(|job| contains(&sessions, job)) && !contains(&sessions, 4));
        assert!(
            !sessions.contains_message(SERVER, PEER, result_message(1)),
            "the message is in a different session"
        );
        let session_id = sessions.get(tokens[0]).session_id;
        // After each delivery, the messages of these jobs must still be in the session. `[3, 3]`
        // stands for job 3 alone.
        for (&token, expected_jobs) in tokens.iter().zip([[2, 3], [2, 3], [3, 3]]) {
            if token != tokens[0] {
                sessions.mark_sent(session_id, Time::ZERO);
            }
            sessions.complete(token);
            let found_jobs: Vec<u32> = (1..=3).filter(|&job| contains(&sessions, job)).collect();
            assert!(
                expected_jobs.iter().all(|job| found_jobs.contains(job))
                    && !found_jobs.contains(&1),
                "{found_jobs:?}"
            );
        }
        // The last transfer is not in transit and has no write event.
        assert_eq!(sessions.detach(tokens[3]), (false, None));
        assert!(!contains(&sessions, 3));
    }

    #[test]
    fn document_transfers_are_indexed_by_job_and_server() {
        let mut sessions = Sessions::new(2);
        let submission = sessions.add(PC, SERVER, Bytes::new(9), (document(1), None), false);
        sessions.mark_unadmitted(submission);
        assert!(!sessions.has_job_transfers(ServerId(0)), "the submission is not admitted yet");
        assert_eq!(sessions.unadmitted_submissions().collect::<Vec<_>>(), [(JobId(1), submission)]);
        sessions.admit(submission, true, Time::ZERO);
        assert!(
            sessions.has_job_transfers(ServerId(0))
                && sessions.unadmitted_submissions().next().is_none()
        );
        let peer_transfer = send(&mut sessions, SERVER, PEER, document(1));
        assert_eq!(sessions.document_transfers_between(JobId(1), SERVER, PEER), [peer_transfer]);
        assert_eq!(
            sessions.transfers_of(ServerId(0), Transfer::is_document),
            [submission, peer_transfer]
        );
        assert_eq!(sessions.transfers_of(ServerId(1), Transfer::is_document), [peer_transfer]);
        sessions.detach(peer_transfer);
        sessions.remove(peer_transfer);
        assert_eq!(sessions.document_transfers(JobId(1)).count(), 1);
        assert!(!sessions.has_job_transfers(ServerId(1)));
    }
}
