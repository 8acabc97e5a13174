//! Applies crashes, permanent failures, and failures and repairs of parts (a server's components).
//! Discards lost state, aborts calls and transfers, and notifies the affected servers.

use std::sync::Arc;

use super::{ClientState, Host, RunState, TransferKey, World};
use crate::base::ids::{JobId, ServerId};
use crate::node::station::Event;
use crate::protocol::{Input, Node, Part};

impl World {
    /// Stops server `id` and leaves it in `state`: `Down` if it can restart, otherwise `Gone`.
    pub(super) fn crash(&mut self, id: ServerId, state: RunState) {
        let was_up = self.host(id).is_up();
        let host = self.host_mut(id);
        host.state = state;
        if !was_up {
            return;
        }
        host.diagnoses.clear();
        host.coding.clear();
        host.probes.clear();
        self.calls.on_crash(id, self.lines_per_server);
        self.record_server_fault(id);
        self.pending_inputs.retain(|&(server, _)| server != id);
        self.dispatch_event(id, Event::Stopped);
        self.fail_submissions(id);
        let crashed = Node::Server(id);
        self.in_flight.retain(|envelope| {
            envelope.to != crashed && !(envelope.from == crashed && envelope.is_image())
        });
        self.abort_transfers(|key, _| key.from == id);
        let mut calling_peers = Vec::new();
        self.discard_partial_documents(id);
        for transfer in self.transfers.iter_mut().filter(|t| t.tie.to == id) {
            transfer.broken = true;
            transfer.begun = false;
            if std::mem::take(&mut transfer.in_call) {
                calling_peers.push(transfer.tie.from);
            }
        }
        for peer in calling_peers {
            self.notify_line_idle(peer);
        }
    }

    /// Fails the uploads that server `id` has not accepted, so that their clients must resubmit.
    fn fail_submissions(&mut self, id: ServerId) {
        for job in self.job_ids() {
            self.return_to_client(id, job);
            if let Some(client) = self.job_mut(job).sender_mut()
                && *client == ClientState::Sends(id)
            {
                *client = ClientState::Waits;
            }
        }
    }

    pub(super) fn restart(&mut self, id: ServerId) {
        self.calls.on_return(id);
        let host = self.host_mut(id);
        host.state = RunState::Up;
        let congested = host.congested;
        let draining = host.draining;
        self.dispatch_event(id, Event::Restarted { congested, draining });
    }

    pub(super) fn fail_permanently(&mut self, id: ServerId) {
        self.crash(id, RunState::Gone);
        self.lose_documents(id);
        // The server's state is never read again. Reset it, so that it does not distinguish worlds
        // (states of the model) that are otherwise equal.
        let mut node = self.host(id).logic().clone();
        node.begin_anew();
        let host = Host::new(node, None, self.host(id).station.disk.capacity());
        self.hosts[id.index()] = Arc::new(Host { state: RunState::Gone, ..host });
        self.dispatch_event(id, Event::Stopped);
    }

    /// Discards the partial documents that peers were sending to server `id`.
    fn discard_partial_documents(&mut self, id: ServerId) {
        for TransferKey { from, to, job, .. } in
            self.transfers.iter().map(|t| t.tie).collect::<Vec<_>>()
        {
            if to == id {
                self.dispatch_event(id, Event::TransferAborted((job, Some(from))));
            }
        }
    }

    /// Fails the disk of server `id`, permanently losing its contents. A document that is also in
    /// the shared store (the shared queue's disk) does not count as having lost a copy.
    fn lose_documents(&mut self, id: ServerId) {
        self.discard_partial_documents(id);
        let stored = self.host(id).station.disk.jobs().map(|job| (job, self.pages(id, job)));
        let stored: Vec<(JobId, u32)> = stored.collect();
        self.dispatch_event(id, Event::DiskFailed);
        let queue = self.queue();
        for (job, pages) in stored {
            let is_in_shared_store =
                queue.is_some_and(|queue| queue != id && self.pages(queue, job) == pages);
            self.calls.on_lasting_fault(job);
            let job = self.job_mut(job);
            if pages == job.pages && !is_in_shared_store {
                job.copies_lost += 1;
                job.made_good = false;
            }
        }
    }

    pub(super) fn fail_part(&mut self, id: ServerId, part: Part) {
        match part {
            Part::Disk => self.fail_disk(id),
            Part::Modem => self.fail_modem(id),
            Part::Imaging => {
                self.budget.failures -= 1;
                let host = self.host_mut(id);
                host.imaging_works = false;
                let interrupted_jobs = Vec::from_iter(std::mem::take(&mut host.coding));
                self.dispatch_event(id, Event::ImagingFailed(&interrupted_jobs));
            }
            Part::Line => unreachable!("lines never fail in a world"),
        }
    }

    fn fail_disk(&mut self, id: ServerId) {
        self.budget.disks -= 1;
        self.fail_submissions(id);
        self.lose_documents(id);
        self.abort_transfers(|key, _| key.from == id || key.to == id);
        self.in_flight.retain(|envelope| envelope.from != Node::Server(id) || !envelope.is_image());
    }

    fn fail_modem(&mut self, id: ServerId) {
        self.budget.failures -= 1;
        self.dispatch_event(id, Event::ModemFailed);
        self.abort_transfers(|key, in_call| in_call && (key.from == id || key.to == id));
    }

    pub(super) fn repair_part(&mut self, id: ServerId, part: Part) {
        match part {
            Part::Disk => self.dispatch_event(id, Event::DiskRepaired),
            Part::Modem => self.dispatch_event(id, Event::ModemRepaired),
            Part::Imaging => {
                self.host_mut(id).imaging_works = true;
                self.enqueue_input(id, Input::Usable(Part::Imaging));
            }
            Part::Line => unreachable!("lines never fail in a world"),
        }
    }
}
