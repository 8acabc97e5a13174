//! Incoming faxes in the `ideal-pool` policy, which runs all servers as one pool. A fax is stored
//! on any disk with space and decoded by any image processor. Bold letters, as in "message **e**",
//! are the one-letter codes of the message types.

use super::job::{ImageDelivery, InboundFax, InboundPhase, JobTask, PoolJob};
use super::{DispatcherStep, Outbox};
use crate::base::ids::{ClientId, JobId, ServerId};
use crate::protocol::{CallEnd, JobOptions, Output};

impl<O: Outbox> DispatcherStep<'_, O> {
    pub(super) fn inbound(&mut self, id: JobId) -> Option<&mut InboundFax> {
        match self.pool.jobs.get_mut(&id) {
            Some(PoolJob { task: JobTask::Receive(inbound), .. }) => Some(inbound),
            _ => None,
        }
    }

    pub(super) fn on_ringing(&mut self, server_id: ServerId, id: JobId, client: ClientId) {
        let phase = InboundPhase::Receiving(server_id);
        let task = JobTask::Receive(InboundFax { phase, delivery: ImageDelivery::NotRequested });
        let options = JobOptions::PLAIN;
        self.pool.jobs.insert(
            id,
            PoolJob { id, client, options, timer_server: None, stored_at: server_id, task },
        );
        self.pool.receiving.insert(id, server_id);
        self.put(server_id, Output::Answer(id));
    }

    /// Asks the driver to store and confirm a page. The driver uses the disk that has the earlier
    /// pages, or one with space for all of them.
    pub(super) fn on_page(&mut self, server_id: ServerId, id: JobId) {
        if self.inbound(id).is_some() {
            self.put(server_id, Output::Store { job: id, confirm: true });
        }
    }

    /// Called when disk space has been freed. For each call in progress, asks the driver again to
    /// store any page that did not fit.
    pub(super) fn retry_pending_pages(&mut self) {
        for (id, server) in self.pool.receiving.clone() {
            self.put(server, Output::Store { job: id, confirm: true });
        }
    }

    /// Handles the end of a call in either direction.
    pub(super) fn on_call_ended(&mut self, server_id: ServerId, id: JobId, end: CallEnd) {
        match self.inbound(id).map(|inbound| inbound.phase) {
            Some(InboundPhase::Receiving(receiver)) if receiver == server_id => {
                if end == CallEnd::Complete {
                    self.notify_received(id);
                } else {
                    // The caller knows that the fax failed, so the partial document can be deleted.
                    self.discard(id);
                }
            }
            Some(_) => {}
            None => self.on_outgoing_call_ended(server_id, id, end),
        }
    }

    /// Notifies the client of a received fax (message **e**), through any server that is up.
    pub(super) fn notify_received(&mut self, id: JobId) {
        let Some(job) = self.pool.jobs.get(&id) else { return };
        let contact_server = self.pool.contact_server(job.client);
        let client = job.client;
        if let Some(inbound) = self.inbound(id) {
            inbound.phase = InboundPhase::Notifying(contact_server);
            self.pool.receiving.remove(&id);
        }
        if let Some(server) = contact_server {
            self.put(server, Output::notify_received(client, id));
        }
    }

    /// Handles a client's search (message **S**) by sending a notification for each of its
    /// received faxes, wherever they are stored.
    pub(super) fn on_search(&mut self, server_id: ServerId, client: ClientId) {
        let is_received = |job: &PoolJob| match &job.task {
            JobTask::Receive(inbound) => !matches!(inbound.phase, InboundPhase::Receiving(_)),
            JobTask::Send(_) => false,
        };
        let received =
            self.pool.jobs.values().filter(|job| job.client == client && is_received(job));
        for id in received.map(|job| job.id).collect::<Vec<_>>() {
            self.put(server_id, Output::notify_received(client, id));
        }
    }

    /// Handles the client's acknowledgement of a notification. A received fax then waits to be
    /// retrieved. An outgoing fax is deleted, because the client now has its result.
    pub(super) fn on_notification_acknowledged(&mut self, id: JobId) {
        match self.inbound(id) {
            Some(inbound) => inbound.phase = InboundPhase::Notified,
            None => self.discard(id),
        }
    }

    pub(super) fn on_image_request(&mut self, server_id: ServerId, id: JobId) {
        if let Some(inbound) = self.inbound(id)
            && !matches!(inbound.phase, InboundPhase::Receiving(_))
            && inbound.delivery == ImageDelivery::NotRequested
        {
            inbound.delivery = ImageDelivery::Decoding(server_id);
            self.enqueue_conversion(id);
        }
    }

    pub(super) fn on_decoded(&mut self, id: JobId) {
        let Some(&mut InboundFax { delivery: ImageDelivery::Decoding(server), .. }) =
            self.inbound(id)
        else {
            return;
        };
        // A server that was the last to crash had no replacement at the time.
        if self.pool.servers[server.index()].is_up {
            self.deliver_image(id, server);
        } else if let Some(replacement) = self.pool.contact_server(self.pool.jobs[&id].client) {
            self.deliver_image(id, replacement);
        }
    }

    pub(super) fn deliver_image(&mut self, id: JobId, server: ServerId) {
        let Some(inbound) = self.inbound(id) else { return };
        inbound.delivery = ImageDelivery::Transferring(server);
        let client = self.pool.jobs[&id].client;
        self.put(server, Output::deliver_image(client, id));
    }

    pub(super) fn on_delivered(&mut self, id: JobId) {
        if self.inbound(id).is_some() {
            self.discard(id);
        }
    }
}
