//! The job ledger: the ground truth about each job, whatever the servers believe, including the
//! progress of its client or remote fax machine.

use std::collections::BTreeSet;

use super::JobSpec;
use crate::base::ids::{ClientId, JobId, ServerId};
use crate::protocol::{CallResult, JobOptions};

/// The ledger entry for one fax.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Job {
    /// The client that sends or receives the fax. For a fax between two clients, this is the
    /// recipient.
    pub client: ClientId,
    /// The number of pages.
    pub pages: u32,
    /// The ID of the first job that has the same document image. It identifies the image on disk,
    /// and is usually this job's own ID.
    pub image: JobId,
    /// The priority, deferral and expiry requested by the sender.
    pub handling: JobOptions,
    /// The direction and progress of the fax.
    pub(crate) progress: JobProgress,
    /// Whether the servers have accepted responsibility for the job.
    pub accepted: bool,
    /// Whether a server has declared that it cannot tell if the recipient got the fax.
    pub in_doubt: bool,
    /// Whether a server has taken over the job from a dead or draining server.
    pub(crate) taken_over: bool,
    /// Whether the servers have abandoned the job: it has expired, or a server has started to
    /// report its failure. No server needs to keep it after that.
    pub(crate) given_up: bool,
    /// The number of complete copies permanently lost since the job was last fully replicated.
    pub(crate) copies_lost: u32,
    /// Whether a replacement copy has been made since the last copy was lost.
    pub(crate) made_good: bool,
}

/// The direction of a fax and its progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum JobProgress {
    /// From a client to a remote fax machine.
    Outgoing {
        /// The submission state of the sending client.
        client: ClientState,
        /// The number of times that the recipient has received the complete document.
        deliveries: u32,
        /// The results reported to the client, each with the reporting server.
        reports: BTreeSet<(ServerId, CallResult)>,
    },
    /// To a client, from a remote fax machine or from another client.
    Incoming {
        /// The submission state of the sending client, or `None` if a remote fax machine sends the
        /// fax.
        client: Option<ClientState>,
        /// The number of confirmed pages, which the caller need not resend.
        confirmed: u32,
        /// The incoming call in progress, if any.
        call: Option<IncomingCall>,
        /// Whether the remote fax machine has stopped calling. Always true if no remote fax machine
        /// sends the fax.
        given_up: bool,
        /// The servers that have notified the client of the fax's arrival, and from which the
        /// client can request it.
        told: BTreeSet<ServerId>,
        /// Whether the client has received the image.
        shown: bool,
    },
}

/// The submission state of a client that sends a document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ClientState {
    /// The client has not submitted the document yet, or must resubmit it.
    Waits,
    /// The client is uploading the document to the given server.
    Sends(ServerId),
    /// The given server has received the document but not yet accepted it.
    Sent(ServerId),
    /// The document has been accepted, or the client knows that the job failed.
    Done,
}

/// A call from a remote fax machine to a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct IncomingCall {
    /// The server being called.
    pub server: ServerId,
    /// The current stage of the call.
    pub stage: CallStage,
}

/// The stage of an incoming call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum CallStage {
    /// The call has not been answered yet.
    Ringing,
    /// The caller is sending the next page.
    Paging,
    /// A page has arrived and awaits confirmation.
    Holding,
    /// Every page has been confirmed.
    Closing,
}

impl JobProgress {
    const fn incoming(client: Option<ClientState>, no_more_calls: bool) -> Self {
        let notified_by = BTreeSet::new();
        Self::Incoming {
            client,
            confirmed: 0,
            call: None,
            given_up: no_more_calls,
            told: notified_by,
            shown: false,
        }
    }
}

impl Job {
    /// Creates the ledger entry for job `id`, which may share its image with the `previous` job.
    pub(super) fn new(id: JobId, spec: JobSpec, previous: Option<&Self>) -> Self {
        let job_with_same_image = previous.filter(|previous| match spec {
            JobSpec::Again(client, pages, _) => {
                previous.sender().is_some() && (previous.client, previous.pages) == (client, pages)
            }
            _ => false,
        });
        let (client, pages, options, progress) = match spec {
            JobSpec::Outgoing(client, pages, options) | JobSpec::Again(client, pages, options) => {
                let reports = BTreeSet::new();
                let state = ClientState::Waits;
                (
                    client,
                    pages,
                    options,
                    JobProgress::Outgoing { client: state, deliveries: 0, reports },
                )
            }
            JobSpec::Internal(client, pages, options) => {
                (client, pages, options, JobProgress::incoming(Some(ClientState::Waits), true))
            }
            JobSpec::Incoming(client, pages) => {
                (client, pages, JobOptions::PLAIN, JobProgress::incoming(None, false))
            }
            JobSpec::Nothing => {
                (ClientId(0), 1, JobOptions::PLAIN, JobProgress::incoming(None, true))
            }
        };
        Self {
            client,
            pages,
            image: job_with_same_image.map_or(id, |previous| previous.image),
            handling: options,
            progress,
            accepted: false,
            in_doubt: false,
            taken_over: false,
            given_up: false,
            copies_lost: 0,
            made_good: false,
        }
    }

    /// Returns the home server of the job's client: the server that the client tries first, which
    /// has the same index.
    pub const fn home(&self) -> ServerId {
        ServerId(self.client.0)
    }

    /// Returns the stage of the job's incoming call to `server`, if there is one.
    pub(crate) fn call_at(&self, server: ServerId) -> Option<CallStage> {
        match self.progress {
            JobProgress::Incoming { call: Some(call), .. } if call.server == server => {
                Some(call.stage)
            }
            _ => None,
        }
    }

    /// Returns whether a remote fax machine can start a call for this job: the job is unaccepted,
    /// no call is in progress and the caller has not given up.
    pub(crate) const fn can_start_incoming_call(&self) -> bool {
        !self.accepted
            && matches!(self.progress, JobProgress::Incoming { call: None, given_up: false, .. })
    }

    /// Returns whether the document has reached its recipient.
    pub const fn is_delivered(&self) -> bool {
        match self.progress {
            JobProgress::Outgoing { deliveries, .. } => deliveries > 0,
            JobProgress::Incoming { shown, .. } => shown,
        }
    }

    /// Returns the submission state of the sending client, if a client sends this job.
    pub const fn sender(&self) -> Option<ClientState> {
        match self.progress {
            JobProgress::Outgoing { client, .. } => Some(client),
            JobProgress::Incoming { client, .. } => client,
        }
    }

    pub(super) fn sender_mut(&mut self) -> Option<&mut ClientState> {
        match &mut self.progress {
            JobProgress::Outgoing { client, .. } => Some(client),
            JobProgress::Incoming { client, .. } => client.as_mut(),
        }
    }

    /// Returns the slot for the job's incoming call, or `None` if the job is outgoing. The slot is
    /// empty while no call is in progress.
    pub(super) fn incoming_call_mut(&mut self) -> Option<&mut Option<IncomingCall>> {
        match &mut self.progress {
            JobProgress::Outgoing { .. } => None,
            JobProgress::Incoming { call, .. } => Some(call),
        }
    }
}
