//! Holds back the other faxes for a number while one of them waits for its retry.
//!
//! The station sees a hold as a call that is still in progress. The hold lasts from the failed call
//! until the fax is dialled again, or until its retry timer shows that it will not be.

use std::collections::BTreeMap;

use super::Telephony;
use super::batches::SCHEDULER_DELAY;
use crate::base::engine::EventKey;
use crate::base::ids::{JobId, ServerId};
use crate::node::station;
use crate::protocol::Timer;
use crate::simulation::faxes::references::JobRef;
use crate::simulation::{Context, Core, FollowUp, SimEvent};

/// The holds, by the fax that waits for its retry and by its server.
pub(crate) type NumberHolds = BTreeMap<(JobId, ServerId), NumberHold>;

#[derive(Debug)]
pub(crate) struct NumberHold {
    _job: JobRef,
    /// Once the retry is due, the event that ends the hold if the fax is not dialled.
    timeout: Option<EventKey>,
}

impl Core<'_, '_> {
    /// Holds the number of `job` after a call. The server's node has yet to decide on a retry, so
    /// [`Self::release_hold_without_retry`] must follow.
    pub(super) fn hold_number(&mut self, server: ServerId, job: JobId) {
        self.release_hold(server, job);
        let hold = NumberHold { _job: self.faxes.reference(job), timeout: None };
        self.telephony.holds.insert((job, server), hold);
    }

    /// Ends the hold of `job`, unless the server holds numbers during retries and has one planned.
    pub(crate) fn release_hold_without_retry(&mut self, server: ServerId, job: JobId) {
        let Some(hold) = self.telephony.holds.get(&(job, server)) else { return };
        let host = &self.servers[server];
        let has_retry = hold.timeout.is_some()
            || host.station.volatile.timers.contains_key(&Timer::Redial(job));
        // A machine with several lines stands for many numbers.
        let to = &self.context.scenario.facsimiles[self.faxes.get(job).facsimile.index()];
        let shares_number = to.lines == 1 && !self.has_wrong_number(job);
        if !(host.config.behaviour().hold_number_during_retry && has_retry && shares_number) {
            self.release_hold(server, job);
        }
    }

    /// Limits the hold of `job`, whose retry is due, to the time that the node needs to dial it.
    /// The node may instead queue the fax for a line, or hand it to a peer.
    pub(crate) fn on_retry_due(&mut self, server: ServerId, job: JobId) {
        if let Some(hold @ NumberHold { timeout: None, .. }) =
            self.telephony.holds.get_mut(&(job, server))
        {
            let at =
                self.context.now + self.servers[server].config.diagnosis_time() + SCHEDULER_DELAY;
            hold.timeout =
                Some(self.context.queue.push_cancellable(at, SimEvent::HoldEnds { server, job }));
        }
    }

    /// Ends the holds of `job`, which has joined the queue for its number. In an ideal pool, the
    /// retry may be at another server than the failed call.
    pub(crate) fn release_holds_of(&mut self, job: JobId) {
        let range = (job, ServerId(0))..=(job, ServerId(u32::MAX));
        while let Some((&(_, server), _)) = self.telephony.holds.range(range.clone()).next() {
            self.release_hold(server, job);
        }
    }

    pub(super) fn release_all_holds(&mut self, server: ServerId) {
        let holds = self.telephony.holds.keys().filter(|(_, holder)| *holder == server);
        for job in holds.map(|&(job, _)| job).collect::<Vec<_>>() {
            self.release_hold(server, job);
        }
    }

    pub(crate) fn on_hold_timeout(&mut self, server: ServerId, job: JobId) {
        if let Some(hold) = self.telephony.holds.get_mut(&(job, server)) {
            hold.timeout = None;
        }
        self.release_hold(server, job);
    }

    fn release_hold(&mut self, server: ServerId, job: JobId) {
        let Some(hold) = self.telephony.holds.remove(&(job, server)) else { return };
        if let Some(timeout) = hold.timeout {
            self.context.queue.cancel(timeout);
        }
        let to = self.faxes.get(job).facsimile;
        self.dispatch_event(server, station::Event::OutboundCallEnded(to));
    }
}

impl Telephony {
    /// Queues a check of whether `job` still waits for its retry, if it holds its number.
    pub(crate) fn review_hold(&self, context: &mut Context<'_>, server: ServerId, job: JobId) {
        if self.holds.contains_key(&(job, server)) {
            context.follow_ups.push_back(FollowUp::ReviewHold(server, job));
        }
    }
}
