//! Symmetry reduction (Ip and Dill, Formal Methods in System Design 9, 1996): two servers that
//! differ only in their names can be exchanged. Of the two states that differ in such an exchange,
//! a search looks at one: that in which the first server has less to do, as far as a few counts
//! tell.
//!
//! These are the last two servers, if none of their terminals has a document, and if the rules say
//! that names of servers don't matter (`hardened` with one copy). Names still matter in two cases:
//! of two takeovers with the same number, that of the higher server counts; and a terminal whose
//! server is down turns to the next one that runs. A state whose next step may be such a case
//! stands only for itself, and what leads to it leads to its twin as well.
//!
//! A breach is reported with the real names of the servers. So when a law is broken, the search
//! runs again with all states.

use std::sync::Arc;

use smallvec::SmallVec;

use super::{Client, Diagnosis, Job, Journey, Mail, Parcel, Site, World};
use crate::ids::ServerId;
use crate::ordering::CollectByInsertion as _;
use crate::protocol::{DiagnosisReason, Message, Node, Term};

impl World {
    /// Puts the two servers that can be exchanged in order, if there are such: the one with less to
    /// do comes first.
    pub fn put_servers_in_order(&mut self) {
        if let Some([first, second]) = self.alike()
            && self.load(first) > self.load(second)
            && !self.depends_on_names()
        {
            self.exchange(first, second);
        }
    }

    /// This world with its two servers exchanged, if it has such.
    pub fn twin(&self) -> Option<Self> {
        self.alike().map(|[first, second]| {
            let mut twin = self.clone();
            twin.exchange(first, second);
            twin
        })
    }

    /// The two servers that can be exchanged: the last ones, if none of their terminals has a
    /// document and names don't matter.
    fn alike(&self) -> Option<[ServerId; 2]> {
        let first = self.sites.len().checked_sub(2)?;
        let are_idle = self.jobs.iter().all(|job| job.home().index() < first);
        (are_idle && self.can_rename).then(|| [first, first + 1].map(ServerId::from))
    }

    /// Whether the protocol declares that names don't matter, and exchanging the last two servers leaves the initial nodes as they
    /// are. A wrapper may inherit the declaration without forwarding
    /// [`take_place_of`](crate::protocol::Protocol::take_place_of).
    pub(super) fn nodes_are_symmetric(&self) -> bool {
        let Some(first) = self.sites.len().checked_sub(2) else { return false };
        if self.rules.assumptions().names_matter {
            return false;
        }
        let mut twin = self.clone();
        twin.exchange(first.into(), (first + 1).into());
        twin.sites.iter().zip(&self.sites).all(|(twin, site)| twin.logic() == site.logic())
    }

    /// Whether the next step may depend on the names of the two servers: there are takeovers of
    /// both with the same number, or a terminal whose server is down has a document to send.
    pub fn depends_on_names(&self) -> bool {
        let Some(alike) = self.alike() else { return false };
        let of_mail = self.mail.iter().filter_map(|mail| match mail.parcel {
            Parcel::Message(message) => message.term(),
            _ => None,
        });
        let of_transfers = self.transfers.iter().filter_map(|transfer| transfer.message.term());
        let mut terms: SmallVec<[Term; 8]> = of_mail.chain(of_transfers).collect();
        self.sites.iter().for_each(|site| site.logic().terms(&mut |term| terms.push(term)));
        terms.retain(|term| alike.contains(&term.server));
        let ties = |a: &Term| terms.iter().any(|b| a.number == b.number && a.server != b.server);
        let turns =
            |job: &Arc<Job>| job.sender() == Some(Client::Waits) && !self.site(job.home()).is_up();
        self.jobs.iter().any(turns) || terms.iter().any(ties)
    }

    /// How much a server has to do, which doesn't depend on its name.
    fn load(&self, id: ServerId) -> impl Ord {
        let site = self.site(id);
        let view = site.logic().view();
        let parts = [site.station.unit_works, site.imaging_works, site.station.storage.is_up()];
        let counts = [
            view.jobs,
            view.helping,
            view.asking,
            view.promised,
            site.station.storage.jobs().count(),
            site.station.volatile.promises.len(),
            site.station.volatile.timers.len(),
            site.diagnoses.len(),
            site.coding.len(),
            site.calls.len(),
            site.probes.len(),
        ];
        (site.state, parts, site.congested, site.draining, counts)
    }

    fn exchange(&mut self, first: ServerId, second: ServerId) {
        let name = |id| match id {
            _ if id == first => second,
            _ if id == second => first,
            _ => id,
        };
        self.dials.rename(&name);
        let before = self.sites.clone();
        self.sites.swap(first.index(), second.index());
        for (site, before) in self.sites.iter_mut().zip(&before) {
            let site = Arc::make_mut(site);
            site.station.node_mut().take_place_of(before.logic(), &name);
            site.rename(&name);
        }
        for Mail { from, to, parcel } in &mut self.mail {
            for node in [from, to] {
                if let Node::Server(id) = node {
                    *id = name(*id);
                }
            }
            if let Parcel::Message(message) = parcel {
                of_message(message, &name);
            }
        }
        self.mail.sort_unstable();
        for transfer in &mut self.transfers {
            transfer.tie.from = name(transfer.tie.from);
            transfer.tie.to = name(transfer.tie.to);
            of_message(&mut transfer.message, &name);
        }
        for job in &mut self.jobs {
            let job = Arc::make_mut(job);
            if let Some(Client::Sends(server) | Client::Sent(server)) = job.client() {
                *server = name(*server);
            }
            match &mut job.journey {
                Journey::Outgoing { reports, .. } => {
                    *reports = reports
                        .iter()
                        .map(|&(id, result)| (name(id), result))
                        .collect_by_insertion();
                }
                Journey::Incoming { told, .. } => {
                    *told = told.iter().map(|&id| name(id)).collect_by_insertion();
                }
            }
        }
    }
}

fn of_message(message: &mut Message, name: &impl Fn(ServerId) -> ServerId) {
    for id in message.servers_mut().into_iter().flatten() {
        *id = name(*id);
    }
}

impl Site {
    fn rename(&mut self, name: &impl Fn(ServerId) -> ServerId) {
        self.station.remap_servers(name);
        self.probes = self.probes.iter().map(|&peer| name(peer)).collect_by_insertion();
        for Diagnosis { subject, .. } in &mut self.diagnoses {
            if let DiagnosisReason::Peer { asker, .. } = subject {
                *asker = name(*asker);
            }
        }
        self.diagnoses.sort_unstable();
    }
}
