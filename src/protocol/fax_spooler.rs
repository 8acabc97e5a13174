//! Ordinary fax handling as a building block for custom protocols, which add load sharing and
//! failover on top.

use serde::{Deserialize, Serialize};

use super::NodeView;
use super::interface::{Input, Medium, Node, Outbox, Output};
use super::message::Message;
use super::parts::Part;
use super::retries::RetryPolicy;
use super::spooler::{
    ExpiryPolicy, FaxPhase, NotifyPolicy, PrecheckPolicy, SharingState, SpooledFax, Spooler,
    SpoolerConfig, SpoolerStep,
};
use crate::base::ids::{JobId, ServerId};

/// A spooler configuration that tolerates server crashes and clients that miss a reply.
const CONFIG: SpoolerConfig = SpoolerConfig {
    sends_accept: true,
    precheck: PrecheckPolicy::Never,
    notify: NotifyPolicy::UntilAcknowledged,
    expiry: ExpiryPolicy::RearmEachPhase,
    tolerates_lost_replies: true,
};

/// Handles the faxes of one server on behalf of a custom protocol.
///
/// The spooler accepts faxes from clients, fax machines and other servers. It
/// encodes, dials, retries and notifies clients, and resumes after a crash. The protocol passes its
/// inputs to [`step`](FaxSpooler::step) and implements only the cooperation between servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FaxSpooler {
    retries: RetryPolicy,
    #[serde(rename = "desk")]
    spooler: Spooler<Delegator>,
}

/// The server that permanently handed a fax over to this one, if any. For such a fax, this server
/// notifies the client directly, rather than through the delegator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Delegator(Option<ServerId>);

impl SharingState for Delegator {}

/// A fax in a [`FaxSpooler`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FaxSummary {
    /// The fax's job.
    pub job: JobId,
    /// Its status in the spooler.
    pub status: FaxStatus,
    /// Its rank in the queue for a line. Lower values go first.
    pub priority: u8,
    /// The server that handed it over to this one, if any.
    pub delegator: Option<ServerId>,
}

/// The status of a fax in a [`FaxSpooler`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FaxStatus {
    /// The outbound fax is being rendered, or waits until rendering works again.
    Rendering,
    /// The fax waits for its send time or for a retry.
    Scheduled,
    /// The fax is queued for a line. Only such a fax can be handed over.
    WaitingForLine,
    /// The fax is being sent, or waits for other calls to its number or for its send window.
    Calling,
    /// The fax is being handed over.
    HandingOver,
    /// The fax has a result, which the client has yet to acknowledge.
    Reporting,
    /// The inbound fax's call is in progress.
    Receiving,
    /// The inbound fax is complete, and its client has yet to fetch it.
    Received,
}

impl FaxStatus {
    const fn of(fax: &SpooledFax<Delegator>) -> Self {
        match fax.phase {
            FaxPhase::Receiving { .. } => Self::Receiving,
            _ if fax.destination.is_none() => Self::Received,
            FaxPhase::WaitingToDial => Self::Scheduled,
            FaxPhase::WaitingForLine => Self::WaitingForLine,
            FaxPhase::Calling => Self::Calling,
            FaxPhase::Delegated => Self::HandingOver,
            FaxPhase::Ended(_) => Self::Reporting,
            _ => Self::Rendering,
        }
    }
}

impl FaxSpooler {
    /// Creates an empty spooler that retries failed calls according to `retries`, usually
    /// [`ServerSetup::retries`](super::ServerSetup::retries).
    pub fn new(retries: RetryPolicy) -> Self {
        Self { retries, spooler: Spooler::default() }
    }

    fn step_context<'a, O>(&'a mut self, out: &'a mut O) -> SpoolerStep<'a, Delegator, O> {
        SpoolerStep { spooler: &mut self.spooler, retries: &self.retries, config: &CONFIG, out }
    }

    /// Handles one input. Returns the job, if any, that has just found no idle line or no working
    /// modem. That job is queued for a line, and the caller may [hand it
    /// over](FaxSpooler::hand_over) to a peer.
    pub fn step(&mut self, input: Input, out: &mut impl Outbox) -> Option<JobId> {
        let mut context = self.step_context(out);
        if let Input::Received { from: Node::Server(from), message } = input
            // A peer has handed over an encoded fax.
            && let Message::CodedData { .. } = message
        {
            context.admit(SpooledFax {
                sharing: Delegator(Some(from)),
                ..SpooledFax::from_message(message)?
            });
            return None;
        }
        let (job, missing_part) = context.handle_input(input)?;
        match missing_part {
            Part::Line | Part::Modem => context.enter_phase(job, FaxPhase::WaitingForLine),
            Part::Imaging => context.fax(job)?.phase = FaxPhase::WaitingForImaging,
            Part::Disk => {}
        }
        self.waits_for_line(job).then_some(job)
    }

    /// Whether `job` is waiting for a line, also for
    /// [`Protocol::waits_for_line`](super::Protocol::waits_for_line).
    pub fn waits_for_line(&self, job: JobId) -> bool {
        self.is_in_phase(job, FaxPhase::WaitingForLine)
    }

    /// Returns the priority and ID of the job that gets the next line, for
    /// [`Protocol::next_for_line`](super::Protocol::next_for_line).
    pub fn next_for_line(&self) -> Option<(u8, JobId)> {
        self.spooler.waiting_for_line.first_with_priority()
    }

    /// Returns the server that handed `job` over to this one, if any.
    pub fn delegator(&self, job: JobId) -> Option<ServerId> {
        self.spooler.faxes.get(job)?.sharing.0
    }

    /// Sends a fax that is waiting for a line to the server `to`. When [`Input::TransferEnded`]
    /// reports the outcome, call [`let_go`](FaxSpooler::let_go) on success or
    /// [`take_back`](FaxSpooler::take_back) on failure.
    pub fn hand_over(&mut self, job: JobId, to: ServerId, out: &mut impl Outbox) {
        if let Some(fax) = self.spooler.faxes.get(job)
            && self.waits_for_line(job)
        {
            // A round number identifies the request for help that led to a handover. There was no
            // such request, so the round is 0.
            let message = fax.to_message(0);
            // This only records, for the driver, that the fax is forwarded because it lacks a line.
            out.put(Output::Gives { job, trouble: Some(Part::Line) });
            out.put(Output::Send { to: Node::Server(to), message, way: Medium::Lan });
            self.step_context(out).enter_phase(job, FaxPhase::Delegated);
        }
    }

    /// Deletes the local copy of a fax after a successful handover.
    pub fn let_go(&mut self, job: JobId, out: &mut impl Outbox) {
        if self.is_in_phase(job, FaxPhase::Delegated) {
            self.step_context(out).discard(job);
        }
    }

    /// Resumes sending a fax locally after a failed handover.
    pub fn take_back(&mut self, job: JobId, out: &mut impl Outbox) {
        if self.is_in_phase(job, FaxPhase::Delegated) {
            self.step_context(out).send_locally(job);
        }
    }

    /// Returns the faxes that the spooler holds, in order of their jobs.
    pub fn faxes(&self) -> impl Iterator<Item = FaxSummary> {
        self.spooler.faxes.iter().map(|fax| FaxSummary {
            job: fax.id,
            status: FaxStatus::of(fax),
            priority: fax.options.priority,
            delegator: fax.sharing.0,
        })
    }

    /// Returns the number of jobs, and the number waiting for a line.
    pub fn view(&self) -> NodeView {
        let waiting_for_line = self.spooler.waiting_for_line.len();
        NodeView { jobs: self.spooler.faxes.len(), waiting_for_line, ..NodeView::default() }
    }

    fn is_in_phase(&self, job: JobId, phase: FaxPhase) -> bool {
        self.spooler.faxes.get(job).is_some_and(|fax| fax.phase == phase)
    }
}
