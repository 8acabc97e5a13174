//! Servers that stop, for a while or for good, and parts that fail: what is lost, what breaks off,
//! and who is told.

use std::sync::Arc;

use super::{Client, PAUSE, Site, State, TransferKey, World};
use crate::ids::{JobId, ServerId};
use crate::protocol::{Input, Node, Part};
use crate::station::Event;

impl World {
    pub(super) fn stop(&mut self, id: ServerId, state: State) {
        let was_up = self.site(id).is_up();
        let site = self.site_mut(id);
        site.state = state;
        if !was_up {
            return;
        }
        site.diagnoses.clear();
        site.coding.clear();
        site.probes.clear();
        self.todo.retain(|&(server, _)| server != id);
        self.befalls(id, Event::Stopped);
        self.submissions_fail(id);
        let stopped = Node::Server(id);
        self.mail.retain(|mail| mail.to != stopped && !(mail.from == stopped && mail.is_image()));
        self.break_transfers(|tie, _| tie.from == id);
        let mut callers = Vec::new();
        self.drop_incoming(id);
        for transfer in self.transfers.iter_mut().filter(|t| t.tie.to == id) {
            transfer.broken = true;
            transfer.begun = false;
            if std::mem::take(&mut transfer.in_call) {
                callers.push(transfer.tie.from);
            }
        }
        for caller in callers {
            self.line_is_idle(caller);
        }
    }

    /// Terminals have to send again what this server has not accepted.
    fn submissions_fail(&mut self, id: ServerId) {
        for job in self.job_ids() {
            if let Some(client) = self.job_mut(job).client()
                && matches!(*client, Client::Sends(to) | Client::Sent(to) if to == id)
            {
                *client = Client::Waits;
            }
        }
    }

    pub(super) fn restart(&mut self, id: ServerId) {
        let site = self.site_mut(id);
        site.state = State::Up;
        let (congested, draining) = (site.congested, site.draining);
        self.befalls(id, Event::Restarted { congested, draining });
    }

    pub(super) fn die(&mut self, id: ServerId) {
        self.stop(id, State::Gone);
        self.lose_documents(id);
        // Nobody looks at this server any more, so that its state need not tell worlds apart.
        let mut logic = self.site(id).logic().clone();
        logic.begin_anew();
        let site = Site::new(logic, None, self.site(id).station.storage.capacity());
        self.sites[id.index()] = Arc::new(Site { state: State::Gone, ..site });
        self.befalls(id, Event::Stopped);
    }

    /// Nothing of what was coming to this server is kept.
    fn drop_incoming(&mut self, id: ServerId) {
        for TransferKey { from, to, job, .. } in
            self.transfers.iter().map(|t| t.tie).collect::<Vec<_>>()
        {
            if to == id {
                self.befalls(id, Event::TransferAborted((job, Some(from))));
            }
        }
    }

    /// The storage fails, and everything in it is lost for good. A document that is also in the store of all
    /// servers has lost no copy.
    fn lose_documents(&mut self, id: ServerId) {
        self.drop_incoming(id);
        let stored = self.site(id).station.storage.jobs().map(|job| (job, self.pages(id, job)));
        let stored: Vec<(JobId, u32)> = stored.collect();
        self.befalls(id, Event::StorageFailed);
        let queue = self.queue();
        for (job, pages) in stored {
            let is_kept = queue.is_some_and(|queue| queue != id && self.pages(queue, job) == pages);
            let job = self.job_mut(job);
            if pages == job.pages && !is_kept {
                job.copies_lost += 1;
                job.made_good = false;
            }
        }
    }

    pub(super) fn fail(&mut self, id: ServerId, part: Part) {
        match part {
            Part::Storage => self.storage_fails(id),
            Part::Unit => self.unit_fails(id),
            Part::Imaging => {
                self.budget.failures -= 1;
                let site = self.site_mut(id);
                site.imaging_works = false;
                let jobs = Vec::from_iter(std::mem::take(&mut site.coding));
                self.befalls(id, Event::ImagingFailed(&jobs));
            }
            PAUSE => self.pause(id),
        }
    }

    fn storage_fails(&mut self, id: ServerId) {
        self.budget.storages -= 1;
        self.submissions_fail(id);
        self.lose_documents(id);
        self.break_transfers(|tie, _| tie.from == id || tie.to == id);
        self.mail.retain(|mail| mail.from != Node::Server(id) || !mail.is_image());
    }

    fn unit_fails(&mut self, id: ServerId) {
        self.budget.failures -= 1;
        self.befalls(id, Event::UnitFailed);
        self.break_transfers(|tie, in_call| in_call && (tie.from == id || tie.to == id));
    }

    pub(super) fn repair(&mut self, id: ServerId, part: Part) {
        match part {
            Part::Storage => self.befalls(id, Event::StorageRepaired),
            Part::Unit => self.befalls(id, Event::UnitRepaired),
            Part::Imaging => {
                self.site_mut(id).imaging_works = true;
                self.give(id, Input::Usable(Part::Imaging));
            }
            PAUSE => self.resume(id),
        }
    }
}
