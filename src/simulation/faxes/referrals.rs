//! Referrals: a server without disk space for a client's fax redirects the client to a peer that
//! has space, if the protocol [supports this](crate::protocol::Assumptions::refers_clients). The
//! peer then owns the fax.

use std::cmp::Reverse;

use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::StableSort as _;
use crate::base::units::{Bytes, Span};
use crate::protocol::{Medium, Part};
use crate::record::events::Annotation;
use crate::simulation::lans::sessions::Transfer;
use crate::simulation::server_choice::ServerChoice;
use crate::simulation::servers::{Servers, takeovers};
use crate::simulation::{Context, Core, SimEvent};

/// How often a server tries to refer waiting clients. Referral is not immediate, because the server
/// often frees enough space in the meantime by encoding or sending other faxes.
const REFERRAL_INTERVAL: Span = Span::from_secs(30);

/// Free space for this many faxes is as good as more.
const AMPLE_FAXES: u64 = 100;

impl Core<'_, '_> {
    /// Refers the faxes waiting at `server` to peers that have space. A fax that fits on no peer
    /// does not hold up the faxes queued behind it. Schedules another attempt if any are left.
    pub(crate) fn refer_clients(&mut self, server: ServerId) {
        self.servers[server].is_referral_scheduled = false;
        let mut peers = self.servers.peers_of(server);
        // Keep the peers that are available, have space and can make calls. A peer that cannot make
        // calls would fill its disk with faxes that it must pass on. That would leave it no space
        // for second copies (replicas of other servers' faxes).
        peers.retain(|&peer| {
            self.servers.is_peer_available(server, peer)
                && self.blame().failed_link(server, peer).is_none()
                && self.servers.has_space(peer, Bytes::ZERO)
                && self.servers[peer].can_call()
        });
        if self.servers[server].accepts_jobs() && !peers.is_empty() {
            // Ties go to the peer that comes next after the last one to get a fax.
            let last = self.servers[server].last_referral;
            peers.stable_sort_by_key(|&peer| (Some(peer) <= last, peer));
            let mut spare_lines: Vec<_> = peers
                .iter()
                .map(|&peer| (peer, i64::from(self.servers[peer].lines.idle_for_dials())))
                .collect();
            for job in self.servers[server]
                .admission_queue
                .submissions()
                .map(|it| self.lans.sessions().get(it).payload.job())
                .collect::<Vec<_>>()
            {
                self.refer_to_peer(server, job, &mut spare_lines);
            }
        }
        if self.servers[server].admission_queue.has_submissions() {
            schedule_referrals(&mut self.servers, &mut self.context, server);
        }
    }

    /// Redirects a fax's client to the peer with the most free space, if any has enough. Among
    /// peers with ample space, it takes one of the `spare_lines` of the peer that has the most.
    fn refer_to_peer(&mut self, server: ServerId, job: JobId, spare_lines: &mut [(ServerId, i64)]) {
        let client = &self.context.scenario.clients[self.faxes.get(job).sender.index()];
        if self
            .lans
            .model()
            .failed_hop(self.servers[server].config.lan(), client.lan.id())
            .is_some()
        {
            // The client cannot be told.
            return;
        }
        let bytes = self.faxes.get(job).raw_size(&self.context.scenario.documents);
        let can_store_fax = |&peer: &ServerId| {
            self.servers.has_space(peer, bytes)
                && ServerChoice::of_sender(self, job).reaches(peer)
                && bytes <= self.servers.max_document_size(&self.context, peer)
                && !self.is_link_backlogged(job, peer, bytes)
        };
        let ample = bytes.get().saturating_mul(AMPLE_FAXES);
        let best = spare_lines.iter_mut().filter(|(peer, _)| can_store_fax(peer)).min_by_key(
            |(peer, lines)| Reverse((self.servers.disk(*peer).free().get().min(ample), *lines)),
        );
        let Some(&mut (peer, ref mut lines)) = best else { return };
        *lines -= 1;
        let is_waiting = |(_, it): &(u32, &Transfer)| it.is_submission() && !it.is_admitted();
        let Some((token, _)) = self.lans.sessions().document_transfers(job).find(is_waiting) else {
            return;
        };
        self.withdraw_submission(token);
        self.servers[server].last_referral = Some(peer);
        self.annotate(job, Annotation::Referred(job));
        let request = (self.context.now, Some(Part::Disk));
        takeovers::report_handover(self, job, [server, peer], request, Medium::Lan);
        // While this flag is set, the submission skips the peer's admission queue.
        self.faxes.get_mut(job).is_referred = true;
        self.submit_document_to(peer, job);
        self.faxes.get_mut(job).is_referred = false;
        // Other submissions may have been queued behind this one, so let them try again.
        self.servers.notify_space_freed(&mut self.context, server);
    }

    /// Returns whether `peer` is behind a bridge, and other transfers would delay an upload of `bytes`
    /// by the client of `job` beyond the next attempt to refer it.
    ///
    /// An upload holds its space from the start. If uploads queued for a thin link, they would fill the
    /// peer's disk, whose own clients would then be sent the other way, and neither side would recover.
    fn is_link_backlogged(&self, job: JobId, peer: ServerId, bytes: Bytes) -> bool {
        let client = self.faxes.get(job).sender;
        let client_lan = self.context.scenario.clients[client.index()].lan.id();
        let peer_lan = self.servers[peer].config.lan();
        if client_lan == peer_lan || self.lans.model().is_ideal(client_lan) {
            return false;
        }
        let rates = self.lans.model().path_rates([client_lan, peer_lan]);
        let time_limit = rates.alone.time_for(bytes) + REFERRAL_INTERVAL;
        let mut total_size = Bytes::ZERO;
        for size in self.lans.sessions().upload_sizes(client, peer).chain([bytes]) {
            total_size += size;
            if rates.shared.time_for(total_size) > time_limit {
                return true;
            }
        }
        false
    }
}

/// Schedules a referral attempt if there is none pending, the protocol supports referrals and
/// there are other servers. Called when a client has to wait at `server`.
pub(crate) fn schedule_referrals(
    servers: &mut Servers<'_>,
    context: &mut Context<'_>,
    server: ServerId,
) {
    let host = &mut servers[server];
    if context.assumptions.refers_clients
        && !host.is_referral_scheduled
        && context.scenario.servers.len() > 1
    {
        host.is_referral_scheduled = true;
        context.queue.push(context.now + REFERRAL_INTERVAL, SimEvent::ReferClients { server });
    }
}
