//! Visits every round number in a server's state, together with the server that issued it. A round
//! number identifies one request for help, handover or second copy.
//!
//! Servers only compare round numbers and increment their own counter. The exhaustive search (the
//! model checker) can therefore renumber the rounds, to merge states that differ only in these
//! numbers. The protocol itself does not use this module.

use super::Server;
use super::job::{DocumentLocation, Handover, Job, SendPhase, Task};
use crate::base::ids::ServerId;
use crate::protocol::message::HandoverId;

/// Generates the same traversal for shared and for mutable references. The arguments are the names
/// of the three generated functions, the methods that iterate over a table and return a copy's
/// round, and `&` or `&mut`.
macro_rules! define_round_visitors {
    ($visit_server:ident, $visit_handover:ident, $visit_job:ident, $iter:ident, $copy_round:ident, $($reference:tt)+) => {
        impl Server {
            /// Visits every round number, with its issuer, except the `last_round` counter.
            pub(super) fn $visit_server(
                $($reference)+ self,
                visit: &mut impl FnMut(ServerId, $($reference)+ HandoverId),
            ) {
                let own_id = self.setup.id;
                for job in self.jobs.$iter() {
                    $visit_job(job, own_id, visit);
                }
                for round in self.replicas.$iter().filter_map(|it| it.$copy_round()) {
                    visit(own_id, round);
                }
                for round in $($reference)+ self.open_rounds {
                    visit(own_id, round);
                }
                for peer in $($reference)+ self.peers {
                    visit(peer.id, $($reference)+ peer.last_notice_round);
                }
                for reservation in $($reference)+ self.reservations {
                    visit(reservation.requester, $($reference)+ reservation.round);
                }
            }
        }

        fn $visit_handover(
            handover: $($reference)+ Handover,
            own_id: ServerId,
            visit: &mut impl FnMut(ServerId, $($reference)+ HandoverId),
        ) {
            visit(own_id, $($reference)+ handover.link.round);
        }

        fn $visit_job(
            job: $($reference)+ Job,
            own_id: ServerId,
            visit: &mut impl FnMut(ServerId, $($reference)+ HandoverId),
        ) {
            // The peer issued these two rounds. This server issued all the others.
            if let Some(link) = $($reference)+ job.unconfirmed_adoption {
                visit(link.peer, $($reference)+ link.round);
            }
            if let Some(link) = $($reference)+ job.delegator {
                visit(link.peer, $($reference)+ link.round);
            }
            match $($reference)+ job.task {
                Task::Send(outbound) => match $($reference)+ outbound.phase {
                    SendPhase::HandingOver(handover) => {
                        $visit_handover(handover, own_id, visit);
                    }
                    SendPhase::AtHelper(link) => visit(own_id, $($reference)+ link.round),
                    _ => {}
                },
                Task::Receive(inbound) => match $($reference)+ inbound.location {
                    DocumentLocation::HandingOver(handover) => {
                        $visit_handover(handover, own_id, visit);
                    }
                    DocumentLocation::AtHelper(link) => visit(own_id, $($reference)+ link.round),
                    DocumentLocation::Local => {}
                },
            }
            if let Some(link) = $($reference)+ job.spare_copy {
                visit(own_id, $($reference)+ link.round);
            }
            if let Some(inquiry) = $($reference)+ job.inquiry {
                visit(own_id, $($reference)+ inquiry.round);
            }
        }
    };
}

define_round_visitors!(visit_rounds, visit_handover, visit_job, iter, copy_round, &);
define_round_visitors!(visit_rounds_mut, visit_handover_mut, visit_job_mut, iter_mut, copy_round_mut, &mut);
