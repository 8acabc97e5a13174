//! Referrals: a server without disk space for a client's fax sends the client to a peer that has space, if its protocol
//! [does that](crate::protocol::Assumptions::refers_clients). The peer then owns the fax.

use std::cmp::Reverse;

use crate::ids::{JobId, ServerId};
use crate::record::events::Detail;
use crate::simulation::lans::sessions::Transfer;
use crate::simulation::observer::Observer;
use crate::simulation::{Event, Simulation};
use crate::station::Room;
use crate::units::{Octets, Span};

/// Space often becomes free by itself, when a fax is coded or sent. So a server looks for a peer only this often.
const BETWEEN_REFERRALS: Span = Span::from_secs(30);

impl<O: Observer> Simulation<'_, O> {
    /// A client waits at this server.
    pub(crate) fn schedule_referrals(&mut self, server: ServerId) {
        let site = &mut self.sites[server.index()];
        if self.assumes.refers_clients && !site.is_referring && self.scenario.servers.len() > 1 {
            site.is_referring = true;
            self.queue.push(self.now + BETWEEN_REFERRALS, Event::Refer { server });
        }
    }

    /// Refers the faxes that wait at this server to peers, as far as these have space. That includes small faxes that wait
    /// behind one that fits nowhere.
    pub(crate) fn refer_clients(&mut self, server: ServerId) {
        self.sites[server.index()].is_referring = false;
        let mut peers = self.peers.of(server);
        // A peer that can't call would fill up with faxes that it has to hand over, and crowd out second copies.
        peers.retain(|&peer| {
            self.is_heard(server, peer)
                && self.has_space(peer, Octets::ZERO)
                && self.sites[peer.index()].can_call()
        });
        if self.sites[server.index()].takes_jobs() && !peers.is_empty() {
            for job in self.sites[server.index()]
                .outside
                .submissions()
                .map(|it| self.lans.sessions().get(it).load.job())
                .collect::<Vec<_>>()
            {
                self.refer(server, job, &peers);
            }
        }
        if self.sites[server.index()].outside.has_submissions() {
            self.schedule_referrals(server);
        }
    }

    /// Sends a fax's client to the peer with the most space, if any has enough.
    fn refer(&mut self, server: ServerId, job: JobId, peers: &[ServerId]) {
        let octets = self.faxes.get(job).raw_size(&self.scenario.documents);
        let takes = |&peer: &ServerId| {
            self.has_space(peer, octets) && octets <= self.largest_document(peer)
        };
        let best = peers
            .iter()
            .copied()
            .filter(takes)
            .min_by_key(|&peer| Reverse(self.storage(peer).free()));
        let Some(peer) = best else { return };
        let waits = |(_, it): &(u32, &Transfer)| it.is_submission() && !it.is_let_in();
        let Some((token, _)) = self.lans.sessions().documents(job).find(waits) else { return };
        self.withdraw_submission(token);
        self.annotate(job, Detail::Referred);
        self.faxes.get_mut(job).is_referred = true;
        self.submit_document_to(peer, job);
        self.faxes.get_mut(job).is_referred = false;
        // Others may have waited behind this one.
        self.frees_room(server);
    }

    /// Whether a server could store so much more beside its reserve.
    fn has_space(&self, server: ServerId, octets: Octets) -> bool {
        self.storage(server).works() && self.storage(server).room_for(octets) == Room::Plenty
    }

    /// Whether a peer takes jobs, and the server gets its heartbeats.
    fn is_heard(&self, server: ServerId, peer: ServerId) -> bool {
        self.sites[peer.index()].takes_jobs()
            && !self.sites[server.index()].unheard_peers.contains(&peer)
    }

    /// This server, or a peer if only that can ever hold the fax.
    pub(crate) fn large_enough(&self, server: ServerId, job: JobId) -> ServerId {
        if !self.assumes.refers_clients {
            return server;
        }
        let octets = self.faxes.get(job).raw_size(&self.scenario.documents);
        if octets <= self.largest_document(server) || !self.sites[server.index()].takes_jobs() {
            return server;
        }
        let peers = self.peers.of(server).into_iter();
        let large = peers.filter(|&peer| octets <= self.largest_document(peer));
        large.min_by_key(|&peer| !self.sites[peer.index()].takes_jobs()).unwrap_or(server)
    }
}
