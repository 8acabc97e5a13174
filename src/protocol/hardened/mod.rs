//! The `hardened` protocol: the patent's protocol with its gaps closed, so that a takeover cannot
//! lose a fax.
//!
//! A *job* is one fax. Its *owner* is the server that deals with its client. A *diagnosis* is a
//! server's check of its own parts, such as its disk and lines. Bold letters such as **d** name the
//! [messages](Message).
//!
//! - A handover is identified by the sending server, the job and a round number that is never
//!   reused. A helper accepts a document only against a reservation from that round, and only once,
//!   so lost, duplicated, reordered or late messages affect only timing.
//! - An offer reserves its resources until a lease expires. A document is frozen during its
//!   handover: the requester keeps its copy until the helper confirms reception (**d**) or reports
//!   the result (**m**).
//! - If a reply is missing, either side of a handover may query its status
//!   ([`Message::StatusRequest`]). The other side answers from its durable state. All retry
//!   timeouts are defined in `retry_delays`.
//! - The state after each step is durable (journalled) before the step's outputs are sent. A
//!   restart loses calls, diagnoses, reservations and timers, and the server queries its peers
//!   before it resumes a job.
//! - With one copy, the peer that gets a document is a *helper*: it processes the job for its
//!   *delegator*, and becomes the owner only if that server dies or drains.
//! - With two copies, a replicated record decides who owns the job, and a handover passes the
//!   ownership on. There are no helpers then.
//!
//! The modules are:
//!
//! - `job`: the state of a job and its invariants.
//! - `outbound` and `inbound`: the patent's main control (reference numeral 59). `dispatch`: its
//!   message reception (reference numeral 19).
//! - `inquiries`, then `handover`: a server that lacks a part asks its peers for offers and hands
//!   the job to one of them. `ask_in_turn` decides which queued job asks next, and `shortest_queue`
//!   where a job waits if no server has an idle line.
//! - `reservations`, then `peer_documents`: a peer reserves the resources it offers, and accepts
//!   the document.
//! - `handover_status`: status queries and their replies.
//! - `replication`: ownership with two copies.
//! - `adoption` and `claims`: ownership with one copy.
//! - `peers`: the failure detector. `lan_paths`: LAN paths that fail in one direction.
//! - `recovery`: restarts, disk failures and retry timeouts.
//! - `drain`: taking a server out of service.

mod adoption;
mod ask_in_turn;
mod claims;
mod dispatch;
mod drain;
mod handover;
mod handover_status;
mod inbound;
mod inquiries;
mod job;
mod lan_paths;
mod mutant;
mod node;
mod outbound;
mod peer_documents;
mod peers;
mod recovery;
mod renumbering;
mod replication;
mod reservations;
mod retry_delays;
mod settings;
mod shortest_queue;
mod slow_renderer;
mod state_reduction;
mod symmetry;

use std::collections::VecDeque;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::ServerSetup;
use super::interface::{DiagnosisReason, Medium, Node, Outbox, Output, Timer};
use super::job_table::JobTable;
use super::line_queue::LineQueue;
use super::message::{HandoverId, Message, Term};
use super::options::WaitsAt;
use super::parts::Parts;
use super::selection::{self, HelperSelector, SelectionStrategy};
use crate::base::ids::{JobId, ServerId};
use job::{Job, Task};

pub use mutant::Mutant;
pub(crate) use replication::RecordMessage;
pub use settings::{Fencing, HardenedSettings};

/// A fax server that runs the `hardened` protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Server {
    #[serde(with = "super::setup::shared_setup")]
    setup: Arc<ServerSetup>,
    jobs: JobTable<Job>,
    waiting_for_line: LineQueue,
    #[serde(default)]
    slow_renderer: slow_renderer::SlowRenderer,
    /// Whether the LAN interface currently reports congestion.
    congested: bool,
    /// The last round number issued. Each request for help, second copy and claim gets a new one.
    #[serde(rename = "round")]
    last_round: HandoverId,
    /// The round numbers of the jobs' open inquiries (requests for help or claims), in ascending
    /// order.
    #[serde(rename = "open")]
    open_rounds: VecDeque<HandoverId>,
    draining: bool,
    peers: Vec<peers::PeerState>,
    #[serde(rename = "promises")]
    reservations: Vec<reservations::Reservation>,
    /// State of the strategy that selects helpers.
    #[serde(rename = "memory")]
    selection_state: HelperSelector,
    #[serde(rename = "adopted")]
    takeover_notices: Vec<TakeoverNotice>,
    #[serde(default)]
    replicas: JobTable<replication::Replica>,
    #[serde(default)]
    intents: replication::Intents,
    #[serde(default)]
    isolation: replication::Isolation,
    /// Some peer has other peers than this server has, as with the `neighbours` setting.
    #[serde(default)]
    has_partial_peers: bool,
    /// The peers of peers that are not this server's own, sorted. It gets no heartbeats from them.
    #[serde(default)]
    indirect_peers: Vec<ServerId>,
}

/// A pending notice that tells a job's former owner of a takeover. This server either is the new
/// owner, or has itself lost the job to a later takeover.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct TakeoverNotice {
    job: JobId,
    #[serde(rename = "former")]
    former_owner: ServerId,
    /// The term of the current owner.
    term: Term,
}

impl Server {
    /// Creates a server without jobs.
    pub(super) fn new(setup: ServerSetup) -> Self {
        let peers = setup.peers.iter().map(|&id| peers::PeerState::new(id)).collect();
        Self {
            setup: Arc::new(setup),
            jobs: JobTable::default(),
            waiting_for_line: LineQueue::default(),
            slow_renderer: slow_renderer::SlowRenderer::default(),
            congested: false,
            last_round: 0,
            open_rounds: VecDeque::new(),
            draining: false,
            peers,
            reservations: Vec::new(),
            selection_state: HelperSelector::default(),
            takeover_notices: Vec::new(),
            replicas: JobTable::default(),
            intents: replication::Intents::default(),
            isolation: replication::Isolation::default(),
            has_partial_peers: false,
            indirect_peers: Vec::new(),
        }
    }

    /// Returns whether `open_rounds` matches the inquiries of the jobs.
    #[cfg(test)]
    pub(super) fn has_consistent_open_rounds(&self) -> bool {
        let inquiries = self.jobs.iter().filter_map(|job| job.inquiry.as_ref());
        // Round 0 marks a placeholder inquiry in which no peer was asked.
        let rounds = inquiries.map(|inquiry| inquiry.round).filter(|&round| round > 0);
        let rounds: std::collections::BTreeSet<_> = rounds.collect();
        rounds.iter().eq(&self.open_rounds)
    }

    #[cfg(test)]
    pub(super) fn has_job(&self, id: JobId) -> bool {
        self.jobs.get(id).is_some()
    }
}

/// The context for one step, which is the handling of one input: the server, its settings and the
/// outbox.
struct StepContext<'a, O> {
    server: &'a mut Server,
    settings: &'a HardenedSettings,
    out: &'a mut O,
    /// A peer that may not be receiving this server's LAN traffic. During this step, control
    /// messages to that peer are also sent over the PSTN.
    pstn_fallback_peer: Option<ServerId>,
    /// The fax whose record timer has fired in this step.
    repeated_record: Option<JobId>,
    /// A peer has failed to take a second copy in this step.
    has_new_setback: bool,
}

impl<O: Outbox> StepContext<'_, O> {
    /// Returns whether the bug `mutant` is injected.
    fn has_mutant(&self, mutant: Mutant) -> bool {
        self.settings.has_mutant(mutant)
    }

    fn job(&mut self, id: JobId) -> Option<&mut Job> {
        self.server.jobs.get_mut(id)
    }

    /// Collects the IDs of all jobs, so that the caller can modify jobs while iterating.
    fn job_ids(&self) -> Vec<JobId> {
        self.server.jobs.iter().map(|job| job.id).collect()
    }

    fn next_round(&mut self) -> HandoverId {
        self.server.last_round += 1;
        self.server.last_round
    }

    /// Sends `message` to `peer`. If `peer` is the `pstn_fallback_peer`, a control message (one
    /// that carries no document) that goes over the LAN is repeated over the PSTN.
    fn send(&mut self, peer: ServerId, message: Message) {
        let medium = self.medium_for(peer, &message);
        let to = Node::Server(peer);
        self.out.put(Output::Send { to, message, way: medium });
        if self.pstn_fallback_peer == Some(peer)
            && medium == Medium::Lan
            && message.header().is_none()
        {
            self.out.put(Output::Send { to, message, way: Medium::Pstn });
        }
    }

    /// Requests a diagnosis of the local parts that the job needs.
    fn diagnose(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let parts = match &job.task {
            Task::Send(outbound) => Parts::needed_to_send(outbound.encoded),
            Task::Receive(_) => Parts::of(&[super::Part::Disk]),
        };
        self.out.put(Output::Diagnose { parts, subject: DiagnosisReason::Job(id) });
    }

    /// Brings the job's record and retry timer up to date. Must be called for every job that a step
    /// has changed.
    fn review_job(&mut self, id: JobId) {
        if self.settings.copies > 1 {
            self.reconcile(id);
        }
        let settings = self.settings;
        let Some(job) = self.server.jobs.get(id) else { return };
        debug_assert_eq!(job.violated_invariant(), None, "{job:?}");
        let peers = &self.server.peers;
        let has_chosen_queue = job.delegator.is_some() || job.was_given_queue_slot();
        let stays_in_this_queue = settings.waits_at == WaitsAt::ShortestQueue && has_chosen_queue;
        let context = retry_delays::RetryContext {
            should_evacuate: self.should_evacuate(),
            asks_while_queued: !peers.is_empty() && !stays_in_this_queue,
            needs_adoption: self.needs_adoption(job),
        };
        let delay = job.retry_delay(settings, context, |peer| peers::is_dead(peers, peer));
        if delay == job.armed_retry {
            return;
        }
        if let Some(job) = self.job(id) {
            job.armed_retry = delay;
        }
        let timer = Timer::Retry(id);
        self.out.put(match delay {
            Some(span) => Output::Arm { timer, span },
            None => Output::Disarm(timer),
        });
    }

    /// Under the gossip strategy for selecting helpers, starts a report of this server's state to
    /// its peers and schedules the next one.
    fn gossip_state(&mut self) {
        if let SelectionStrategy::Gossip(interval) = self.settings.choose {
            selection::start_state_report(interval, &self.server.setup, self.out);
        }
    }

    fn review_all_jobs(&mut self) {
        for id in self.job_ids().into_iter().chain(self.replica_ids()) {
            self.review_job(id);
        }
    }

    /// Removes the job, along with its timers, reservation and place in the line queue. Its
    /// document stays on the disk.
    fn remove_job(&mut self, id: JobId) {
        self.cancel_inquiry(id);
        self.leave_queue(id);
        if self.settings.copies > 1 {
            self.leave_intent_queue(id);
            self.release_used_reservation(id);
        }
        let cleanup_fields = |job: &Job| (job.armed_retry, job.options, job.delegator);
        let Some((armed_retry, options, delegator)) = self.server.jobs.remove(id, cleanup_fields)
        else {
            return;
        };
        if armed_retry.is_some() {
            self.out.put(Output::Disarm(Timer::Retry(id)));
        }
        if options.expires {
            self.out.put(Output::Disarm(Timer::Expiry(id)));
        }
        if let Some(link) = delegator {
            self.release_reservation(link.peer, id);
        }
    }

    /// Removes the job and its document.
    fn discard_job(&mut self, id: JobId) {
        self.remove_job(id);
        self.out.put(Output::Discard(id));
    }

    /// Sends the acceptance if a client is waiting for one, so that the client can delete its
    /// copy.
    fn accept_if_submitted(&mut self, id: JobId) {
        if self.job(id).is_some_and(|job| job.is_awaiting_acceptance()) {
            self.out.put(Output::Accept(id));
        }
    }

    /// Arms the expiry timer if the document has an expiry time.
    fn arm_expiry_timer(&mut self, id: JobId) {
        if self.job(id).is_some_and(|job| job.options.expires) {
            self.out.put(Output::Await(Timer::Expiry(id)));
        }
    }

    fn on_timer(&mut self, timer: Timer) {
        match timer {
            Timer::Answers(job) => self.on_answer_timeout(job),
            Timer::LineUse(job) => self.on_line_held(job),
            Timer::Redial(_) if self.has_mutant(Mutant::RedialForgotten) => {}
            Timer::Redial(job) => self.on_redial_timer(job),
            Timer::Expiry(job) => self.on_expired(job),
            Timer::Retry(_) if self.has_mutant(Mutant::RetryIgnored) => {}
            Timer::Retry(job) => {
                if let Some(job) = self.job(job) {
                    job.armed_retry = None;
                }
                self.on_retry_timeout(job);
            }
            Timer::Lease { job: JobId(0), .. } if timer == lan_paths::ping_timer() => {
                self.on_ping_timeout();
            }
            Timer::Lease { job, .. } if timer.is_custom() => self.on_replication_timer(timer, job),
            Timer::Lease { .. } if self.has_mutant(Mutant::LeaseIgnored) => {}
            Timer::Lease { asker: requester, job } => self.on_lease_expired(requester, job),
            Timer::Heartbeat => self.send_heartbeats(),
            Timer::State => self.gossip_state(),
            Timer::Silence(_) if self.has_mutant(Mutant::SilenceIgnored) => {}
            Timer::Silence(peer) => self.on_silence_timeout(peer),
        }
    }
}

#[cfg(test)]
mod tests;
