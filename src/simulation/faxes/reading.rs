//! Models how a client fetches a received document. The client learns of the
//! document from a notification or by polling its servers. After a delay, it requests the
//! document's image.
//!
//! Bold letters such as **e** are the short names of protocol messages; see [`Message`].

use super::Faxes;
use super::client_outages;
use super::jobs::ReadState;
use crate::base::ids::{ClientId, JobId, ServerId};
use crate::base::units::Span;
use crate::protocol::{Input, Message, Node};
use crate::record::causes::Cause;
use crate::record::events::Direction;
use crate::simulation::lans::messages::CONTROL_MESSAGE_SIZE;
use crate::simulation::lans::sessions::Payload;
use crate::simulation::observer::TraceEvent;
use crate::simulation::server_choice::{ServerChoice, retrieval_server};
use crate::simulation::{Context, Core, SimEvent};

impl Core<'_, '_> {
    /// Handles a fully received document, if the protocol leaves it to clients to check for
    /// documents (patent \[0007\]). Does nothing if the protocol notifies them.
    ///
    /// A client that is not configured to poll is assumed to learn of the document immediately.
    pub(crate) fn on_document_received(&mut self, id: JobId) {
        let client = self.faxes.get(id).client;
        let spec = &self.context.scenario.clients[client.index()];
        let client_polls = spec.search_every.is_some();
        // `clients_look` means that the protocol does not notify clients. `Cause::Reader`
        // attributes the fax's time to the wait for its recipient's request.
        match (self.context.assumptions.clients_look, client_polls) {
            (true, false) => self.notify_client(id, None),
            (true, true) => {
                if self.context.scenario.failover || spec.servers.len() > 1 {
                    self.faxes.diverted.insert((client, id));
                }
                self.accounts().charge_time_to(id, Cause::Reader);
            }
            (false, _) => {}
        }
    }

    /// Sends a poll for new documents (message **S**) to the server that the client currently
    /// uses, to the servers that answer its fax number, and to those that failover has given its
    /// faxes. Skips servers to which a poll is still in transit. Then schedules the next poll.
    pub(crate) fn poll_for_documents(&mut self, client: ClientId) {
        if client_outages::is_down(self, client) {
            return schedule_poll(&mut self.context, client);
        }
        let current_server = ServerChoice::of(self, client).reading_server();
        let answering_servers = &self.context.scenario.clients[client.index()].number.servers;
        let from = Node::Client(client);
        let message = Message::Search(client);
        let others = answering_servers.iter().copied().filter(|&server| server != current_server);
        // A standby keeps the faxes that it received in its primary's place.
        let standbys =
            answering_servers.iter().flat_map(|&it| self.context.scenario.replacements_for(it));
        let diverted = self.faxes.servers_with_unseen_faxes(client);
        for server in std::iter::once(current_server)
            .chain(others)
            .chain(standbys)
            .chain(diverted)
            .collect::<Vec<_>>()
        {
            let to = Node::Server(server);
            if !self.lans.sessions().contains_message(from, to, message) {
                self.send_over_lan(from, to, CONTROL_MESSAGE_SIZE, Payload::Control(message));
            }
        }
        schedule_poll(&mut self.context, client);
    }

    /// Notifies a client of a received document. The first notification schedules the client's
    /// request for the image. `notifier` is the server that sent the notification (message **e**),
    /// if any.
    pub(crate) fn notify_client(&mut self, id: JobId, notifier: Option<ServerId>) {
        self.mark_client_notified(id);
        let previous_server = retrieval_server(self, id);
        let job = self.faxes.get_mut(id);
        // An internal fax whose acceptance was interrupted is submitted again, so two servers may
        // hold it. Only a protocol that is told of the resubmission can find that out by itself.
        if let Some(earlier) = notifier.and_then(|server| job.notified_by.replace(server))
            && Some(earlier) != notifier
            && job.direction == Direction::Internal
            && self.context.clients_know_jobs()
            && !self.context.assumptions.clients_mark_resubmissions
        {
            self.faxes.earlier_notifiers.push((id, earlier));
        }
        let has_server_changed = retrieval_server(self, id) != previous_server;
        match &self.faxes.get(id).read_state {
            ReadState::Unaware => {}
            // The client's unanswered request went to a different server than the one that now
            // offers the document, so repeat the request immediately.
            ReadState::Requesting { event: (event, _), first_request: Some(_) }
                if has_server_changed =>
            {
                self.context.queue.cancel(*event);
                return self.request_image(id);
            }
            _ => return,
        }
        self.accounts().charge_time_to(id, Cause::Reader);
        let client = self.faxes.get(id).client;
        let read_delay = &self.context.scenario.clients[client.index()].read_after;
        let mut stream = self.faxes.job_streams.reading.at(u64::from(id.0), 0);
        let at = self.context.now + Span::from_secs_f64(read_delay.sample(&mut stream));
        stream.fold_into(&mut self.context.digest);
        let event_key = self.context.queue.push_cancellable(at, SimEvent::Read { job: id });
        let event = (event_key, self.faxes.reference(id));
        self.faxes.get_mut(id).read_state = ReadState::Requesting { event, first_request: None };
    }

    /// Sends a client's request for the image (message **f**) and schedules a retry.
    pub(crate) fn request_image(&mut self, id: JobId) {
        let job = self.faxes.get(id);
        let client = job.client;
        let server = retrieval_server(self, id);
        if !matches!(job.read_state, ReadState::Requesting { .. })
            || client_outages::holds_read(self, id)
        {
            return;
        }
        let retry_at =
            self.context.now + self.context.scenario.clients[client.index()].ask_again_after;
        let retry_event = self.context.queue.push_cancellable(retry_at, SimEvent::Read { job: id });
        if let ReadState::Requesting { event: (event, _), first_request } =
            &mut self.faxes.get_mut(id).read_state
        {
            *event = retry_event;
            first_request.get_or_insert(self.context.now);
        }
        self.accounts().set_time_cause_at(server, id, Cause::Transfer);
        let message = Message::ImageRequest(id);
        let from = Node::Client(client);
        let to = Node::Server(server);
        self.send_over_lan(from, to, CONTROL_MESSAGE_SIZE, Payload::Control(message));
    }

    /// Handles the arrival of the image at the recipient client.
    pub(crate) fn on_image_delivered(&mut self, id: JobId) {
        if self.context.clients_know_jobs() && self.faxes.is_image_delivered(id) {
            // The client recognizes the duplicate by its job ID and ignores it.
            return;
        }
        self.record_delivery(id, None);
        // A server that is down announces its copy again after the restart.
        for (_, server) in self.faxes.earlier_notifiers.extract_if(.., |(job, _)| *job == id) {
            if self.servers[server].is_up() {
                self.context.enqueue_input(server, Input::Shown(id));
            }
        }
        let reader = self.faxes.get(id).client;
        // If the document circulates (passes from one recipient to the next), forward it. `true`
        // means that it was delivered.
        self.advance_circulation(id, reader, true);
        let job = self.faxes.get_mut(id);
        if let ReadState::Requesting { event: (event, _), first_request } =
            std::mem::replace(&mut job.read_state, ReadState::Done)
        {
            let counted = job.counted;
            self.context.queue.cancel(event);
            if let Some(requested_at) = first_request {
                let fetch_time = self.context.now.since(requested_at);
                self.emit_if_counted(counted, TraceEvent::Shown(fetch_time));
            }
        }
    }
}

pub(crate) fn schedule_poll(context: &mut Context<'_>, client: ClientId) {
    if let Some(interval) = context.scenario.clients[client.index()].search_every {
        context.queue.push(context.now + interval, SimEvent::Poll { client });
    }
}

impl Faxes {
    /// Returns the servers with a diverted fax of which `client` has not learnt yet.
    fn servers_with_unseen_faxes(&mut self, client: ClientId) -> Vec<ServerId> {
        let mut servers = Vec::new();
        let own_faxes = self.diverted.range((client, JobId(0))..=(client, JobId(u32::MAX)));
        for (_, id) in own_faxes.copied().collect::<Vec<_>>() {
            if self.is_alive(id) && matches!(self.get(id).read_state, ReadState::Unaware) {
                servers.push(self.get(id).home);
            } else {
                self.diverted.remove(&(client, id));
            }
        }
        servers
    }

    /// Stops the client from requesting the image of an expired document.
    pub(super) fn cancel_image_request(&mut self, context: &mut Context<'_>, id: JobId) {
        let state = &mut self.get_mut(id).read_state;
        if let ReadState::Requesting { event: (event, _), .. } =
            std::mem::replace(state, ReadState::Expired)
        {
            context.queue.cancel(event);
        }
    }

    /// Returns whether the recipient client already has the image.
    pub(crate) fn is_image_delivered(&self, id: JobId) -> bool {
        matches!(self.get(id).read_state, ReadState::Done)
    }
}
