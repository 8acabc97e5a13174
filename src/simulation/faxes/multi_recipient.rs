//! Documents with several recipients (patent \[0007\]), and the due and expiry times of jobs.
//!
//! The sender creates one job per recipient, as a HylaFAX client does. The jobs of a broadcast or
//! bulletin board are submitted together and share one image. In a circulation, each recipient
//! forwards the document to the next. The servers are unaware of these services.
//!
//! A circular is forwarded by its reader, or when it expires unread. Without `expires-after`, a
//! lost copy ends the circulation.

use super::jobs::{Circulation, Direction, ImageGroup, Outcome, ReadState, SubmissionState};
use crate::base::ids::{ClientId, JobId, ServerId};
use crate::base::units::Time;
use crate::protocol::{Message, Node};
use crate::record::causes::FailureReason;
use crate::scenario::{Endpoint, Scenario, Service};
use crate::simulation::lans::messages::CONTROL_MESSAGE_SIZE;
use crate::simulation::lans::sessions::Payload;
use crate::simulation::observer::TraceEvent;
use crate::simulation::{Context, Core};

impl Core<'_, '_> {
    /// Creates a job for each of `recipients`. Submits all of them, or only the first for a
    /// circulation. `source` is the index of the traffic source, and `document` that of the document
    /// type.
    pub(crate) fn submit_to_recipients(
        &mut self,
        source: u32,
        service: Service,
        sender: ClientId,
        recipients: &[Endpoint],
        document: usize,
    ) {
        let jobs: Vec<JobId> = recipients
            .iter()
            .map(|&recipient| match recipient {
                Endpoint::Client(to) => {
                    self.faxes.new_internal_job(&self.context, source, sender, to, document)
                }
                Endpoint::Facsimile(to) => {
                    self.faxes.new_outgoing_job(&self.context, source, sender, to, document)
                }
            })
            .collect();
        let first = jobs[0];
        self.faxes.sample_pages(&mut self.context, first, document, None);
        let pages = self.faxes.get(first).pages.clone();
        for (index, &id) in jobs.iter().enumerate() {
            let job = self.faxes.get_mut(id);
            job.pages.clone_from(&pages);
            if service == Service::Circulation {
                let next = jobs.get(index + 1).copied();
                job.circulation = Circulation::Forward { next, originator: sender };
                // Each job after the first enters the metrics only when the document is forwarded
                // to its recipient.
                job.counted &= index == 0;
            } else {
                job.image_group = ImageGroup { first, count: jobs.len() as u32 };
            }
            if service == Service::Board {
                job.submitted_for = sender;
            }
        }
        self.limits.count_new_pages(self.context.now, &self.faxes, first, jobs.len());
        let submitted = if service == Service::Circulation { &jobs[..1] } else { &jobs[..] };
        for &id in submitted {
            self.record_arrival(id);
            self.start_submission(id);
        }
    }

    /// If the document of job `id` circulates, forwards it from client `holder` to the next
    /// recipient. Called once the job has been delivered or has failed. If `was_delivered`, also
    /// notifies the originator, the document's first sender.
    #[inline]
    pub(crate) fn advance_circulation(&mut self, id: JobId, holder: ClientId, was_delivered: bool) {
        let circulation =
            std::mem::replace(&mut self.faxes.get_mut(id).circulation, Circulation::Inactive);
        let Circulation::Forward { next, originator } = circulation else { return };
        if was_delivered && holder != originator && !super::client_outages::is_down(self, holder) {
            let from = Node::Client(holder);
            let to = Node::Client(originator);
            self.send_over_lan(from, to, CONTROL_MESSAGE_SIZE, Payload::Control(Message::Read(id)));
        }
        let Some(next) = next else { return };
        let job = self.faxes.get(next);
        let (due, expires) =
            due_and_expiry(self.context.scenario, job.source, job.direction, self.context.now);
        let now = self.context.now;
        let counted = self.context.measures_arrivals();
        let job = self.faxes.get_mut(next);
        job.sender = holder;
        (job.arrived, job.counted, job.due) = (now, counted, due);
        job.options.deferred = due > now;
        job.expires = expires;
        // The client of an outgoing fax is its sender, which is now `holder`.
        if job.direction == Direction::Outgoing {
            (job.client, job.submitted_for) = (holder, holder);
        }
        self.record_arrival(next);
        self.start_submission(next);
    }

    /// Handles a job's expiry on the client side. The sender withdraws the job if no server has
    /// received it in full, and the job is then settled as rejected. A circulating document moves on
    /// to the next recipient. The recipient of an internal fax will not request the image if it has
    /// not done so yet.
    pub(crate) fn on_client_expiry(&mut self, id: JobId) {
        self.faxes.get_mut(id).expiry_event = None;
        let job = self.faxes.get(id);
        let sender = job.sender;
        // The shared queue sends a fax even if its server failed before it could accept it.
        let is_on_no_server = !job.accepted
            && !matches!(job.submission(), SubmissionState::ReceivedBy(_))
            && !job.holders.iter().any(|&holder| self.context.is_shared_queue(holder));
        if is_on_no_server && job.outcome.is_none() {
            let from = Node::Client(sender);
            let upload_transfers = self
                .lans
                .sessions()
                .document_transfers(id)
                .filter(|(_, transfer)| transfer.from == from);
            let upload_tokens = upload_transfers.map(|(token, _)| token).collect();
            self.drop_transfers(upload_tokens);
            self.faxes.set_failure_reason(id, FailureReason::Expired);
            self.settle_as_rejected(id);
            self.faxes.release_client_copy(id);
        }
        self.advance_circulation(id, sender, false);
        let job = self.faxes.get_mut(id);
        let is_unrequested = match job.read_state {
            ReadState::Unaware => true,
            ReadState::Requesting { first_request, .. } => first_request.is_none(),
            ReadState::Expired | ReadState::Done => false,
        };
        if job.direction == Direction::Internal && is_unrequested {
            self.faxes.cancel_image_request(&mut self.context, id);
        }
    }

    /// Handles a job's expiry on the server side: `server` reports that it has deleted the
    /// document. The job is normally settled as failed. However, the server may be wrong in
    /// believing that it had a copy. If no copy exists on a server that is up or will restart, the
    /// job is settled as lost.
    pub(crate) fn on_server_expiry(&mut self, server: ServerId, id: JobId) {
        self.emit_for_job(id, TraceEvent::Expired { server, job: id });
        let is_permanently_down =
            |&holder: &ServerId| self.servers[holder].lifecycle.is_permanently_down();
        let is_lost = self.faxes.get(id).holders.iter().all(is_permanently_down);
        self.faxes.set_failure_reason(id, FailureReason::Expired);
        self.accounts().settle(id, if is_lost { Outcome::Lost } else { Outcome::Failed });
        self.faxes.cancel_image_request(&mut self.context, id);
        self.faxes.release_client_copy(id);
    }
}

/// Returns the next `send-at` time of traffic source `source`, or the current time if it has
/// none.
pub(super) fn requested_send_time(context: &Context<'_>, source: u32) -> Time {
    let send_at = context.scenario.traffic[source as usize].send_at;
    send_at.map_or(context.now, |moment| moment.next(context.scenario.start, context.now))
}

/// Returns the first time from `earliest` on at which a job of traffic source `source` may be
/// sent, and the time at which the job expires. If the source has a send window, only the time
/// inside it counts towards the expiry.
pub(super) fn due_and_expiry(
    scenario: &Scenario,
    source: u32,
    direction: Direction,
    earliest: Time,
) -> (Time, Option<Time>) {
    let spec = &scenario.traffic[source as usize];
    let lifetime = spec.lifetime(direction);
    match &spec.hours {
        Some(hours) if direction == Direction::Outgoing => {
            let due = hours.next(scenario.start, earliest);
            (due, lifetime.map(|lifetime| hours.after(scenario.start, due, lifetime)))
        }
        _ => (earliest, lifetime.map(|lifetime| earliest + lifetime)),
    }
}
