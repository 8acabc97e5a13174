//! Symmetry reduction (Ip and Dill, Formal Methods in System Design 9, 1996): two servers that
//! differ only in their IDs can be swapped. Of two states related by such a swap, the model checker
//! visits only the one in which the first server has less work, as judged by a few counters.
//!
//! The reduction applies to the last two servers, provided that their clients have no faxes and the
//! protocol declares that IDs do not matter (as `hardened` does with one copy). IDs still matter in
//! two cases:
//!
//! - Between two takeovers with the same term number, the higher server ID wins.
//! - A client whose server is down fails over to the next running server.
//!
//! A state whose next step may be such a case is not equivalent to its swapped counterpart. An
//! earlier swap may have hidden that counterpart, so whenever the model checker reaches such a
//! state, it visits the counterpart too.
//!
//! Counterexamples must use the servers' real IDs, so after a violation the model checker runs
//! again without this reduction.

use std::sync::Arc;

use smallvec::SmallVec;

use super::{ClientState, Diagnosis, Envelope, Host, Job, JobProgress, Payload, World};
use crate::base::ids::ServerId;
use crate::base::ordering::CollectByInsertion as _;
use crate::protocol::{DiagnosisReason, Message, Node, Term};

impl World {
    /// Orders the two symmetric servers, if any, so that the one with less work comes first. The
    /// caller may explore only some of the enabled actions.
    pub(in crate::verify) fn reduce_symmetry_unless(
        &mut self,
        depends_on_names: impl Fn(&Self) -> bool,
    ) {
        if let Some([first, second]) = self.symmetric_pair()
            && self.workload_key(first) > self.workload_key(second)
            && !depends_on_names(self)
        {
            self.swap_servers(first, second);
        }
    }

    /// Returns a copy of the world with its two symmetric servers swapped, if it has such a pair.
    pub fn with_servers_swapped(&self) -> Option<Self> {
        self.symmetric_pair().map(|[first, second]| {
            let mut swapped = self.clone();
            swapped.swap_servers(first, second);
            swapped
        })
    }

    /// Returns the last two servers if they can be swapped: their clients have no faxes and IDs do
    /// not matter.
    fn symmetric_pair(&self) -> Option<[ServerId; 2]> {
        let first = self.hosts.len().checked_sub(2)?;
        let have_no_jobs = self.jobs.iter().all(|job| job.home().index() < first);
        (have_no_jobs && self.is_symmetric).then(|| [first, first + 1].map(ServerId::from))
    }

    /// Returns whether two conditions hold: the protocol declares that IDs do not matter, and
    /// swapping the last two servers leaves the initial protocol nodes unchanged. The second test
    /// is needed because a protocol that wraps another may inherit the declaration without
    /// forwarding [`take_place_of`](crate::protocol::Protocol::take_place_of).
    pub(super) fn nodes_are_symmetric(&self) -> bool {
        let Some(first) = self.hosts.len().checked_sub(2) else { return false };
        if self.policy.assumptions().names_matter {
            return false;
        }
        let mut swapped = self.clone();
        swapped.swap_servers(first.into(), (first + 1).into());
        swapped.hosts.iter().zip(&self.hosts).all(|(swapped, host)| swapped.logic() == host.logic())
    }

    /// Returns whether the next step may depend on the IDs of the two symmetric servers: both have
    /// takeovers with the same term number, or a client whose server is down has a document to
    /// submit.
    pub fn depends_on_names(&self) -> bool {
        self.needs_client_failover() || self.has_tied_takeovers()
    }

    /// Returns whether a client whose server is down may have to choose a symmetric server.
    pub(in crate::verify) fn needs_client_failover(&self) -> bool {
        let needs_failover = |job: &Arc<Job>| {
            job.sender() == Some(ClientState::Waits) && !self.host(job.home()).is_up()
        };
        self.symmetric_pair().is_some() && self.jobs.iter().any(needs_failover)
    }

    /// Returns whether both symmetric servers have takeovers with the same term number.
    pub(in crate::verify) fn has_tied_takeovers(&self) -> bool {
        let Some(pair) = self.symmetric_pair() else { return false };
        let message_terms = self.in_flight.iter().filter_map(|envelope| match envelope.parcel {
            Payload::Message(message) => message.term(),
            _ => None,
        });
        let transfer_terms = self.transfers.iter().filter_map(|transfer| transfer.message.term());
        let mut terms: SmallVec<Term, 8> = message_terms.chain(transfer_terms).collect();
        self.hosts.iter().for_each(|host| host.logic().terms(&mut |term| terms.push(term)));
        terms.retain(|term| pair.contains(&term.server));
        let is_tied = |a: &Term| terms.iter().any(|b| a.number == b.number && a.server != b.server);
        terms.iter().any(is_tied)
    }

    /// Returns a sort key that summarizes a server's condition and workload and does not depend on
    /// its ID.
    fn workload_key(&self, id: ServerId) -> impl Ord {
        let host = self.host(id);
        let view = host.logic().view();
        let parts_working =
            [host.station.modem_works, host.imaging_works, host.station.disk.is_up()];
        let counts = [
            view.jobs,
            view.helping,
            view.asking,
            view.promised,
            host.station.disk.jobs().count(),
            host.station.volatile.reservations.len(),
            host.station.volatile.timers.len(),
            host.diagnoses.len(),
            host.coding.len(),
            host.calls.len(),
            host.probes.len(),
        ];
        let messages = self.custom_message_counts(id);
        (host.state, parts_working, host.congested, host.draining, counts, messages)
    }

    /// Counts the custom messages in flight from and to a server. They may be all that tells two
    /// servers apart, because a node's view says nothing of its own protocol's work.
    fn custom_message_counts(&self, id: ServerId) -> (usize, usize) {
        let mut sent = 0;
        let mut due = 0;
        for envelope in &self.in_flight {
            if matches!(envelope.parcel, Payload::Message(message) if message.is_custom()) {
                sent += usize::from(envelope.from == Node::Server(id));
                due += usize::from(envelope.to == Node::Server(id));
            }
        }
        (sent, due)
    }

    fn swap_servers(&mut self, first: ServerId, second: ServerId) {
        let map_id = |id| match id {
            _ if id == first => second,
            _ if id == second => first,
            _ => id,
        };
        self.dials.remap_servers(&map_id);
        self.calls.remap_servers(&map_id);
        let original = self.hosts.clone();
        self.hosts.swap(first.index(), second.index());
        for (host, original) in self.hosts.iter_mut().zip(&original) {
            let host = Arc::make_mut(host);
            host.station.node_mut().take_place_of(original.logic(), &map_id);
            host.remap_servers(&map_id);
        }
        for Envelope { from, to, parcel: payload } in &mut self.in_flight {
            for node in [from, to] {
                if let Node::Server(id) = node {
                    *id = map_id(*id);
                }
            }
            if let Payload::Message(message) = payload {
                remap_message(message, &map_id);
            }
        }
        self.in_flight.sort_unstable();
        for transfer in &mut self.transfers {
            transfer.tie.from = map_id(transfer.tie.from);
            transfer.tie.to = map_id(transfer.tie.to);
            remap_message(&mut transfer.message, &map_id);
        }
        for job in &mut self.jobs {
            let job = Arc::make_mut(job);
            if let Some(ClientState::Sends(server) | ClientState::Sent(server)) = job.sender_mut() {
                *server = map_id(*server);
            }
            match &mut job.progress {
                JobProgress::Outgoing { reports, .. } => {
                    *reports = reports
                        .iter()
                        .map(|&(id, result)| (map_id(id), result))
                        .collect_by_insertion();
                }
                JobProgress::Incoming { told: notified_by, .. } => {
                    *notified_by = notified_by.iter().map(|&id| map_id(id)).collect_by_insertion();
                }
            }
        }
    }
}

fn remap_message(message: &mut Message, map_id: &impl Fn(ServerId) -> ServerId) {
    for id in message.servers_mut().into_iter().flatten() {
        *id = map_id(*id);
    }
    message.visit_custom_servers(&mut |id| *id = map_id(*id));
}

impl Host {
    fn remap_servers(&mut self, map_id: &impl Fn(ServerId) -> ServerId) {
        self.station.remap_servers(map_id);
        self.probes = self.probes.iter().map(|&peer| map_id(peer)).collect_by_insertion();
        for Diagnosis { subject, .. } in &mut self.diagnoses {
            if let DiagnosisReason::Peer { asker: requester, .. } = subject {
                *requester = map_id(*requester);
            }
        }
        self.diagnoses.sort_unstable();
    }
}
