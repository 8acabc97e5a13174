//! Renumbers rounds: of each server's numbers that are in use, the lowest becomes 1, the next 2,
//! and so on. That changes nothing: servers only compare numbers, and add one to their own last
//! number, which becomes that of the highest one in use.

use std::sync::Arc;

use smallvec::SmallVec;

use super::{Mail, Parcel, Site, World};
use crate::ids::ServerId;
use crate::protocol::{DiagnosisReason, HandoverId, Message, Node};

/// The numbers of one server that are in use, in order.
type InUse = SmallVec<[HandoverId; 8]>;

impl World {
    /// Numbers the rounds of each server anew, in their order, where servers allow that.
    pub fn number_rounds_anew(&mut self) {
        if !self.sites.iter().all(|site| site.logic().renumbers()) {
            return;
        }
        let mut in_use: SmallVec<[InUse; 4]> = self.sites.iter().map(|_| InUse::new()).collect();
        self.rounds(|server, round| {
            let rounds = &mut in_use[server.index()];
            if round > 0 && !rounds.contains(&round) {
                rounds.push(round);
            }
        });
        in_use.iter_mut().for_each(|rounds| rounds.sort_unstable());
        let is_numbered = |(site, rounds): (&Arc<Site>, &InUse)| {
            let lasts = [rounds.last().copied(), site.logic().last_round()];
            lasts.into_iter().flatten().all(|last| last as usize == rounds.len())
        };
        if self.sites.iter().zip(&in_use).all(is_numbered) {
            return;
        }
        let mut anew = |server: ServerId, round: &mut HandoverId| {
            let numbers = in_use[server.index()].partition_point(|&other| other <= *round);
            *round = numbers as HandoverId;
        };
        for (id, site) in self.sites.iter_mut().enumerate() {
            let site = Arc::make_mut(site);
            site.station.node_mut().rounds_mut(id.into(), &mut anew);
            if let Some(last) = site.station.node_mut().last_round_mut() {
                anew(id.into(), last);
            }
            for diagnosis in &mut site.diagnoses {
                if let DiagnosisReason::Peer { asker, round, .. } = &mut diagnosis.subject {
                    anew(*asker, round);
                }
            }
            site.diagnoses.sort_unstable();
        }
        for mail in &mut self.mail {
            if let Parcel::Message(message) = &mut mail.parcel {
                of_message(message, mail.from, mail.to, &mut anew);
            }
        }
        self.mail.sort_unstable();
        for transfer in &mut self.transfers {
            let (from, to) = (Node::Server(transfer.tie.from), Node::Server(transfer.tie.to));
            anew(transfer.tie.from, &mut transfer.tie.round);
            of_message(&mut transfer.message, from, to, &mut anew);
        }
    }

    fn rounds(&self, mut each: impl FnMut(ServerId, HandoverId)) {
        for (id, site) in self.sites.iter().enumerate() {
            site.logic().rounds(id.into(), &mut |server, &round| each(server, round));
            for diagnosis in &site.diagnoses {
                if let DiagnosisReason::Peer { asker, round, .. } = diagnosis.subject {
                    each(asker, round);
                }
            }
        }
        for mail in &self.mail {
            rounds_of(mail, &mut each);
        }
        for transfer in &self.transfers {
            each(transfer.tie.from, transfer.tie.round);
        }
    }
}

fn rounds_of(mail: &Mail, each: &mut impl FnMut(ServerId, HandoverId)) {
    if let Parcel::Message(mut message) = mail.parcel {
        of_message(&mut message, mail.from, mail.to, &mut |server, round| each(server, *round));
    }
}

fn of_message(
    message: &mut Message,
    from: Node,
    to: Node,
    each: &mut impl FnMut(ServerId, &mut HandoverId),
) {
    let (senders, receivers) = message.rounds_mut();
    if let Node::Server(server) = from {
        senders.into_iter().flatten().for_each(|round| each(server, round));
    }
    if let (Node::Server(server), Some(round)) = (to, receivers) {
        each(server, round);
    }
}
