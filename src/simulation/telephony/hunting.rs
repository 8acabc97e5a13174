//! Whom those outside turn to: the server to which a terminal submits, the one that it asks for an
//! image, and the one that answers a facsimile's call. Never what a server makes of it.

use super::trunks::{Route, Use};
use crate::ids::{JobId, ServerId, TerminalId};
use crate::simulation::Simulation;
use crate::simulation::observer::Observer;

impl<O: Observer> Simulation<'_, O> {
    /// The server that a terminal deals with now: the first of its list that takes jobs, where clients
    /// go on so; its own otherwise, or when none does. One dispatcher for all has any for it.
    pub(crate) fn server_for(&self, terminal: TerminalId) -> ServerId {
        let servers = &self.scenario.terminals[terminal.index()].servers;
        let takes_jobs = |server: &&ServerId| self.sites[server.index()].takes_jobs();
        if self.assumes.one_dispatcher {
            let able = |&server: &ServerId| self.sites[server.index()].takes_jobs();
            self.all_from(servers).find(able).unwrap_or(servers[0])
        } else if self.assumes.clients_go_on {
            *servers.iter().find(takes_jobs).unwrap_or(&servers[0])
        } else {
            servers[0]
        }
    }

    /// The server to which its terminal submits this document now.
    pub(crate) fn server_for_document(&self, id: JobId) -> ServerId {
        let job = self.faxes.get(id);
        let terminal = job.submitted_for;
        if !self.assumes.one_dispatcher {
            let server = self.server_for(terminal);
            let server = if !self.scenario.failover || self.sites[server.index()].takes_jobs() {
                server
            } else {
                self.stand_ins(server, id).first().copied().unwrap_or(server)
            };
            return self.large_enough(server, id);
        }
        self.server_in_pool(id)
    }

    /// The peers of a server that take jobs while it does not, in the order in which this job's client or
    /// caller turns to them: it begins with any of them.
    pub(crate) fn stand_ins(&self, server: ServerId, id: JobId) -> Vec<ServerId> {
        let mut peers = self.peers.of(server);
        peers.retain(|peer| self.sites[peer.index()].takes_jobs());
        if peers.len() > 1 {
            let first =
                self.faxes.draws().stand_in.at(u64::from(id.0), 0).below(peers.len() as u32);
            peers.rotate_left(first as usize);
        }
        peers
    }

    /// A document waits at its client for this server. When that is down and another runs, the job counts
    /// as stranded.
    pub(crate) fn waits_for_server(&mut self, server: ServerId, id: JobId) {
        let is_stranded = !self.sites[server.index()].takes_jobs()
            && self.server_for_document(id) == server
            && !self.stand_ins(server, id).is_empty();
        self.faxes.get_mut(id).stranded |= is_stranded;
    }

    /// All servers, these first.
    pub(crate) fn all_from<'a>(
        &self,
        first: &'a [ServerId],
    ) -> impl Iterator<Item = ServerId> + 'a {
        let others = (0..self.sites.len()).map(ServerId::from);
        first.iter().copied().chain(others.filter(|server| !first.contains(server)))
    }

    /// The server that a terminal asks for this job's image: the one that told it last, as long as that is up.
    /// Where clients don't know their jobs it is the one that answered the call.
    pub(crate) fn server_asked(&self, id: JobId) -> ServerId {
        let job = self.faxes.get(id);
        match job.told_by {
            _ if !self.clients_know_jobs() => job.home,
            Some(server) if !self.assumes.has_queue && self.sites[server.index()].is_up() => server,
            _ => self.server_for(job.terminal),
        }
    }

    /// A facsimile dials: the first server of the number that can answers on a line of its own,
    /// which the call `token` takes; in an ideal pool any other can as well. When none can, the first
    /// server of the number is named. Where all of them are down, their callers may turn to others.
    ///
    /// Each dial goes to the next number: that of the terminal, then the others of the traffic.
    pub(crate) fn hunt(&mut self, id: JobId, token: u32) -> Result<(ServerId, u32), ServerId> {
        let mut without_channel = None;
        let found = self.hunt_by(id, token, &mut without_channel);
        if let (Err(_), Some(server)) = (found, without_channel) {
            self.turned_away(server, id, false);
        }
        found
    }

    /// As [`Self::hunt`]; of servers that have a line and no channel it says the last.
    fn hunt_by(
        &mut self,
        id: JobId,
        token: u32,
        without_channel: &mut Option<ServerId>,
    ) -> Result<(ServerId, u32), ServerId> {
        let job = self.faxes.get(id);
        let number = self.scenario.number_called(job.flow, job.terminal, job.dials);
        for &server in &number.servers {
            if let Some(line) = self.answers(server, (id, token), without_channel) {
                self.faxes.get_mut(id).home = server;
                return Ok((server, line));
            }
        }
        if self.assumes.one_dispatcher {
            for server in (0..self.sites.len()).map(ServerId::from) {
                if let Some(line) = self.answers(server, (id, token), without_channel) {
                    self.faxes.get_mut(id).home = server;
                    return Ok((server, line));
                }
            }
        }
        let first = number.servers[0];
        if number.servers.iter().any(|&server| self.can_be_called(server)) {
            return Err(first);
        }
        let mut stand_ins = self.stand_ins(first, id);
        stand_ins.retain(|&server| self.can_be_called(server));
        if !self.scenario.failover {
            self.faxes.get_mut(id).stranded |= !stand_ins.is_empty();
            return Err(first);
        }
        for server in stand_ins {
            if let Some(line) = self.answers(server, (id, token), without_channel) {
                self.faxes.get_mut(id).home = server;
                return Ok((server, line));
            }
        }
        Err(first)
    }

    /// Whether callers find a server at work, though perhaps busy.
    pub(crate) fn can_be_called(&self, server: ServerId) -> bool {
        let site = &self.sites[server.index()];
        site.takes_jobs() && site.can_call() && site.lines.in_service() > 0
    }

    /// The line on which a server answers this call, if it can.
    fn answers(
        &mut self,
        server: ServerId,
        (id, token): (JobId, u32),
        without_channel: &mut Option<ServerId>,
    ) -> Option<u32> {
        let site = &self.sites[server.index()];
        if !site.takes_jobs() || !site.can_call() || !site.lines.take_calls() {
            return None;
        }
        match self.route(server, Use::Incoming, id) {
            Route::Free | Route::By(_) => {
                self.sites[server.index()].lines.seize_from_outside(self.now, token)
            }
            Route::Full | Route::Rejected(_) => {
                *without_channel = Some(server);
                None
            }
        }
    }
}
