//! Gives equivalent worlds the same form, so that a search meets them once.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use smallvec::SmallVec;

use super::{Action, Budget, Mail, Parcel, Site, World};
use crate::ids::ServerId;
use crate::protocol::{Node, Timer};

impl World {
    /// Sorts the diagnoses under way, whose order means nothing. Of equal messages on their way,
    /// keeps one: they come together.
    pub fn put_in_order(&mut self) {
        for site in &mut self.sites {
            if !site.diagnoses.is_sorted() {
                Arc::make_mut(site).diagnoses.sort_unstable();
            }
        }
        self.mail.dedup();
    }

    /// Drops the heartbeats of servers whose heartbeats come at once or not at all.
    pub fn drop_heartbeats(&mut self) {
        let Self { mail, sites, .. } = self;
        let is_prompt = |mail: &Mail| matches!(mail.from, Node::Server(from) if sites[from.index()].logic().heartbeat().is_some());
        mail.retain(|mail| !(mail.is_heartbeat() && is_prompt(mail)));
    }

    /// Whether a server sends heartbeats that come at once or not at all.
    pub(in crate::verify) fn is_prompt_heartbeat(&self, action: &Action) -> bool {
        matches!(action, Action::Elapse(id, Timer::Heartbeat) if self.site(*id).logic().heartbeat().is_some())
    }

    /// The heartbeats that would change something if they came now.
    pub fn heeded_heartbeats(&self) -> SmallVec<[Mail; 4]> {
        let up = || self.sites.iter().enumerate().filter(|&(id, _)| self.is_responsive(id.into()));
        let mut heeded = SmallVec::new();
        for (id, site) in
            up().filter(|(_, site)| site.station.volatile.timers.contains_key(&Timer::Heartbeat))
        {
            let Some(message) = site.logic().heartbeat() else { continue };
            let from = ServerId::from(id);
            let heed =
                |&(to, peer): &(usize, &Arc<Site>)| to != id && peer.logic().heeds(from, &message);
            heeded.extend(up().filter(heed).map(|(to, _)| Mail {
                from: Node::Server(from),
                to: Node::Server(to.into()),
                parcel: Parcel::Message(message),
            }));
        }
        heeded
    }

    /// Makes one of each kind the whole budget, so that worlds don't differ in it.
    pub fn forget_budget(&mut self) {
        let once = 1;
        self.budget = Budget {
            losses: once,
            doubles: once,
            stops: once,
            deaths: once,
            failures: once,
            storages: once,
        };
    }

    /// Hashes everything that tells worlds apart except the servers: their lines, jobs, and what is on its way.
    pub fn hash_between(&self, hasher: &mut impl Hasher) {
        self.lines.hash(hasher);
        self.jobs.hash(hasher);
        self.mail.hash(hasher);
        self.transfers.hash(hasher);
        self.flaw.hash(hasher);
        self.paused.hash(hasher);
        self.dials.hash(hasher);
    }
}
