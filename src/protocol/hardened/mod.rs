//! The rules `hardened`: the patent's protocol with its holes filled, so that a takeover can't lose a
//! fax.
//!
//! - A hand-over is named by the sending server, the job and a round that is never used twice. A
//!   helper takes a document only for a promise that it has given in that round, once; so
//!   messages that are lost, doubled, reordered or late change nothing but time.
//! - Offers set aside what they offer until a lease ends. What is handed over is frozen: the asking
//!   server keeps its copy until the helper has confirmed it (**d**) or its result has come (**m**).
//! - What does not come is asked for: either side of a tie may ask the other how it stands
//!   ([`Message::StatusRequest`]), and every answer follows from what
//!   the other side's journal says. `waits` is the one place that says how long
//!   anything is waited for.
//! - The journal is the state: each step is durable before its outputs leave. A restart forgets
//!   calls, diagnoses, promises and timers, and asks the other sides before it goes on.
//! - With two copies a job is accepted when a mirror has it, too; the mirror of a dead server takes
//!   the job over, asks who works on it, and tells the server when it is back.
//! - Takeovers are numbered ([`Term`]): of several servers that take a job for their own the one that
//!   has taken it over last has it.
//!
//! `job` says what is known of a job, and which of it goes together; `waits` how long it waits for what.
//!
//! - `sending` and `inbound` are main control (59), `reception` is 19;
//! - `rounds`, then `hand_over`: a server in trouble asks its peers, and gives a job to one of them; `turns` says which
//!   job is next, `places` where a job waits that nobody has an idle line for;
//! - `promises`, then `from_peers`: a peer sets aside what it offers, and takes the document;
//! - `handover_status`: either side asks how a hand-over stands;
//! - `copies` are second copies, `mirror_repair` replaces lost ones, `takeover` and `claims` say what becomes of a dead server's jobs;
//! - `peers` tells the living from the dead, `recovery` is for restarts and failed storage, `drain` for a server that
//!   is taken out of use.

mod claims;
mod copies;
mod drain;
mod from_peers;
mod hand_over;
mod handover_status;
mod inbound;
mod job;
mod mirror_repair;
mod mutant;
mod names;
mod node;
mod numbers;
mod peers;
mod places;
mod promises;
mod reception;
mod recovery;
mod rounds;
mod sending;
mod settings;
mod state_reduction;
mod takeover;
mod turns;
mod waits;

use std::collections::VecDeque;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::Setup;
use super::choice::{self, Choose, Memory};
use super::interface::{DiagnosisReason, Node, Outbox, Output, Timer, Way};
use super::line_queue::LineQueue;
use super::message::{HandoverId, Message, Term};
use super::options::WaitsAt;
use super::parts::Parts;
use super::table::Table;
use crate::ids::{JobId, ServerId};
use job::{Job, Task};

pub use mutant::Mutant;
pub(crate) use settings::{AllSettings, Settings};
pub use settings::{HardenedSettings, Section};

/// A FAX server under the rules `hardened`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Server {
    #[serde(with = "super::setup::shared_setup")]
    setup: Arc<Setup>,
    jobs: Table<Job>,
    waiting_for_line: LineQueue,
    /// What the LAN interface (61) has measured last.
    congested: bool,
    /// The last number of a hand-over, a copy or a claim.
    round: HandoverId,
    /// The rounds of asking that are open, in order: those of the jobs' inquiries.
    open: VecDeque<HandoverId>,
    draining: bool,
    peers: Vec<peers::Peer>,
    promises: Vec<promises::Promise>,
    memory: Memory,
    adopted: Vec<Takeover>,
}

/// A job that was taken over for good, here or from here, and whose former server does not know it yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Takeover {
    job: JobId,
    former: ServerId,
    /// Whose it is now.
    term: Term,
}

impl Server {
    /// A server without jobs.
    pub(super) fn new(setup: Setup) -> Self {
        let peers = setup.peers.iter().map(|&id| peers::Peer::new(id)).collect();
        Self {
            setup: Arc::new(setup),
            jobs: Table::default(),
            waiting_for_line: LineQueue::default(),
            congested: false,
            round: 0,
            open: VecDeque::new(),
            draining: false,
            peers,
            promises: Vec::new(),
            memory: Memory::default(),
            adopted: Vec::new(),
        }
    }

    /// Whether the rounds that it takes to be open are those of its jobs.
    #[cfg(test)]
    pub(super) fn knows_its_rounds(&self) -> bool {
        let inquiries = self.jobs.iter().filter_map(|job| job.inquiry.as_ref());
        let rounds = inquiries.map(|inquiry| inquiry.round).filter(|&round| round > 0);
        let rounds: std::collections::BTreeSet<_> = rounds.collect();
        rounds.iter().eq(&self.open)
    }

    #[cfg(test)]
    pub(super) fn knows(&self, id: JobId) -> bool {
        self.jobs.get(id).is_some()
    }
}

/// One step under way: the server, its settings and where the outputs go.
struct Step<'a, O> {
    server: &'a mut Server,
    settings: &'a Settings,
    out: &'a mut O,
    /// A peer that may not hear this server on the LAN. In this step, messages to it go over the PSTN as well.
    deaf_peer: Option<ServerId>,
}

impl<O: Outbox> Step<'_, O> {
    /// Whether this fault is built in.
    fn is(&self, mutant: Mutant) -> bool {
        self.settings.is(mutant)
    }

    fn job(&mut self, id: JobId) -> Option<&mut Job> {
        self.server.jobs.get_mut(id)
    }

    /// The ids of all jobs, for a step that changes several.
    fn ids(&self) -> Vec<JobId> {
        self.server.jobs.iter().map(|job| job.id).collect()
    }

    fn next_round(&mut self) -> HandoverId {
        self.server.round += 1;
        self.server.round
    }

    fn send(&mut self, peer: ServerId, message: Message) {
        let way = self.way_of(peer, &message);
        let to = Node::Server(peer);
        self.out.put(Output::Send { to, message, way });
        if self.deaf_peer == Some(peer) && way == Way::Lan && message.header().is_none() {
            self.out.put(Output::Send { to, message, way: Way::Pstn });
        }
    }

    /// Has the parts looked at that a job of the server's own needs.
    fn diagnose(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let parts = match &job.task {
            Task::Send(sending) => Parts::to_send(sending.coded),
            Task::Receive(_) => Parts::of(&[super::Part::Storage]),
        };
        self.out.put(Output::Diagnose { parts, subject: DiagnosisReason::Job(id) });
    }

    /// Sets the retry timer as the job's state asks for. Every job that a step has changed comes by here after it.
    fn rearm_retry_timer(&mut self, id: JobId) {
        let settings = self.settings;
        let Some(job) = self.server.jobs.get(id) else { return };
        debug_assert_eq!(job.contradiction(), None, "{job:?}");
        let peers = &self.server.peers;
        let joins_queue = settings.waits_at == WaitsAt::ShortestQueue && job.delegator.is_some();
        let context = waits::Context {
            gives_away: self.gives_away(job),
            asks_for_line: !peers.is_empty() && !joins_queue,
            needs_repair: self.copy_repair(job).is_some() || self.wants_adoption(job),
            polls_mirror: self.mirror_to_poll(job).is_some(),
        };
        let wanted = job.retry_delay(settings, context, |peer| peers::is_dead(peers, peer));
        if wanted == job.armed {
            return;
        }
        if let Some(job) = self.job(id) {
            job.armed = wanted;
        }
        let timer = Timer::Retry(id);
        self.out.put(match wanted {
            Some(span) => Output::Arm { timer, span },
            None => Output::Disarm(timer),
        });
    }

    fn look_at_state(&mut self) {
        if let Choose::Gossip(every) = self.settings.choose {
            choice::look_at_state(every, &self.server.setup, self.out);
        }
    }

    fn rearm_retry_timers(&mut self) {
        for id in self.ids() {
            self.rearm_retry_timer(id);
        }
    }

    /// Removes the job with everything that is armed, promised or queued for it.
    fn forget(&mut self, id: JobId) {
        self.stop_inquiry(id);
        self.leave_queue(id);
        self.stop_postponing(id);
        let wanted = |job: &Job| (job.armed, job.handling, job.delegator);
        let Some((armed, handling, delegator)) = self.server.jobs.remove(id, wanted) else {
            return;
        };
        if armed.is_some() {
            self.out.put(Output::Disarm(Timer::Retry(id)));
        }
        if handling.expires {
            self.out.put(Output::Disarm(Timer::Expiry(id)));
        }
        if let Some(link) = delegator {
            self.drop_promise(link.peer, id);
        }
    }

    /// Removes the job and its document.
    fn forget_and_discard(&mut self, id: JobId) {
        self.forget(id);
        self.out.put(Output::Discard(id));
    }

    /// This server has no more to do with it: what is left is a peer's second copy, or nothing.
    fn let_go(&mut self, id: JobId) {
        if self.job(id).is_some_and(|job| job.replica_of.is_some()) {
            self.only_mirrors(id);
        } else {
            self.forget_and_discard(id);
        }
    }

    /// A terminal that has submitted it here need not keep it for longer.
    fn accept_submitted(&mut self, id: JobId) {
        if self.job(id).is_some_and(|job| job.awaits_acceptance()) {
            self.out.put(Output::Accept(id));
        }
    }

    /// Has the job's timer set, where its document says until when it is of use.
    fn await_expiry(&mut self, id: JobId) {
        if self.job(id).is_some_and(|job| job.handling.expires) {
            self.out.put(Output::Await(Timer::Expiry(id)));
        }
    }

    fn elapsed(&mut self, timer: Timer) {
        match timer {
            Timer::Answers(_) if self.is(Mutant::AnswerTimeIgnored) => {}
            Timer::Answers(job) => self.answer_time_is_over(job),
            Timer::LineUse(_) if self.is(Mutant::LineUseTimeIgnored) => {}
            Timer::LineUse(job) => self.line_use_time_is_over(job),
            Timer::Redial(_) if self.is(Mutant::RedialForgotten) => {}
            Timer::Redial(job) => self.redial(job),
            Timer::Expiry(job) => self.expires(job),
            Timer::Retry(_) if self.is(Mutant::RetryIgnored) => {}
            Timer::Retry(job) => {
                if let Some(job) = self.job(job) {
                    job.armed = None;
                }
                self.on_retry_timeout(job);
            }
            Timer::Lease { .. } if self.is(Mutant::LeaseIgnored) => {}
            Timer::Lease { asker, job } => self.lease_is_over(asker, job),
            Timer::Heartbeat => self.beat(),
            Timer::State => self.look_at_state(),
            Timer::Silence(_) if self.is(Mutant::SilenceIgnored) => {}
            Timer::Silence(peer) => self.peer_is_silent(peer),
        }
    }
}

#[cfg(test)]
mod tests;
