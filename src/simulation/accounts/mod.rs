//! Accounts for every fax: its outcome, the cause of each moment that it takes, and the part to blame.
//!
//! This code sees the run through two views, [`Accounts`] and [`Blame`]. Both hold the servers, calls and
//! LANs by shared reference, so accounting cannot change what it measures.
//!
//! - `ledger` records outcomes, and `causes` divides a fax's time among its causes.
//! - `blame` finds the failed part behind a wait, and `calls` the one behind a failed call. A fax keeps the
//!   result in its `attribution`.
//! - `backlog` estimates the queueing delay that an outage leaves behind.
//! - `outage_book` keeps the account of each outage, from its `outage_events` and its `outage_scope`.
//!   An `open_account` counts the faxes, and has its times from `recovery` and `service_return`, for which
//!   the `watchlist` has the faxes that should get through.

pub(crate) mod attribution;
pub(crate) mod backlog;
mod blame;
mod calls;
pub(crate) mod causes;
pub(crate) mod ledger;
pub(crate) mod open_account;
pub(crate) mod outage_book;
mod outage_events;
mod outage_scope;
mod recovery;
pub(crate) mod service_return;
mod watchlist;

use self::backlog::Backlogs;
use self::outage_book::OutageBook;
use super::faults::detection::Detection;
use super::faults::outages::Outages;
use super::lans::Lans;
use super::metrics::service::ServiceTracker;
use super::recorder::Recorder;
use super::telephony::Telephony;
use crate::simulation::faxes::Faxes;
use crate::simulation::servers::Servers;
use crate::simulation::{Context, Core};

/// A read-only view of the run, which finds the failed part behind a wait or a failure.
pub(crate) struct Blame<'r, 's> {
    context: &'r Context<'s>,
    faxes: &'r Faxes,
    servers: &'r Servers<'s>,
    telephony: &'r Telephony,
    lans: &'r Lans,
    outages: &'r Outages,
    detection: &'r Detection<'s>,
}

/// A view of the run that can change the records of faxes and report events, but only read the site.
pub(crate) struct Accounts<'r, 's> {
    /// Mutable for the digest, and for the next fax of a sender that waits for the outcome of its last.
    context: &'r mut Context<'s>,
    faxes: &'r mut Faxes,
    service: &'r mut ServiceTracker<'s>,
    backlogs: &'r mut Backlogs,
    outage_book: &'r mut OutageBook,
    recorder: Recorder<'r>,
    servers: &'r Servers<'s>,
    telephony: &'r Telephony,
    lans: &'r Lans,
    outages: &'r Outages,
    detection: &'r Detection<'s>,
}

impl<'s> Core<'s, '_> {
    #[inline(always)]
    pub(crate) const fn blame(&self) -> Blame<'_, 's> {
        let Self { context, faxes, servers, telephony, lans, outages, detection, .. } = self;
        Blame { context, faxes, servers, telephony, lans, outages, detection }
    }

    #[inline(always)]
    pub(crate) fn accounts(&mut self) -> Accounts<'_, 's> {
        Accounts {
            recorder: Recorder {
                now: self.context.now,
                reporting: &mut self.reporting,
                observer: &mut self.observer,
            },
            context: &mut self.context,
            faxes: &mut self.faxes,
            service: &mut self.service,
            backlogs: &mut self.backlogs,
            outage_book: &mut self.outage_book,
            servers: &self.servers,
            telephony: &self.telephony,
            lans: &self.lans,
            outages: &self.outages,
            detection: &self.detection,
        }
    }
}

impl<'s> Accounts<'_, 's> {
    #[inline(always)]
    const fn blame(&self) -> Blame<'_, 's> {
        let Self { context, faxes, servers, telephony, lans, outages, detection, .. } = self;
        Blame { context, faxes, servers, telephony, lans, outages, detection }
    }

    /// Returns a copy of the view, for the rare branch of an inlined method. The view then has to be in memory
    /// only on that branch.
    #[inline(always)]
    fn reborrow(&mut self) -> Accounts<'_, 's> {
        let Recorder { now, reporting, observer } = &mut self.recorder;
        Accounts {
            recorder: Recorder { now: *now, reporting, observer: &mut **observer },
            context: self.context,
            faxes: self.faxes,
            service: self.service,
            backlogs: self.backlogs,
            outage_book: self.outage_book,
            ..*self
        }
    }
}
