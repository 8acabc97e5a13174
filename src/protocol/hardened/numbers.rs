//! Lists every field with a round number, and the server that issued it. Servers only compare round numbers and increment
//! their own last one, so a search can renumber them: states that differ in nothing else become equal. No step uses this.

use super::Server;
use super::job::{Copy, HandOver, Job, SendingPhase, Task, Whereabouts};
use crate::ids::ServerId;
use crate::protocol::message::HandoverId;

/// The same walk through shared and through exclusive references.
macro_rules! walk {
    ($server:ident, $hand_over:ident, $job:ident, $iter:ident, $($reference:tt)+) => {
        impl Server {
            /// Visits every number of a round but the last that it issued, with the server that issued it.
            pub(super) fn $server(
                $($reference)+ self,
                each: &mut impl FnMut(ServerId, $($reference)+ HandoverId),
            ) {
                let own = self.setup.id;
                for job in self.jobs.$iter() {
                    $job(job, own, each);
                }
                for round in $($reference)+ self.open {
                    each(own, round);
                }
                for peer in $($reference)+ self.peers {
                    each(peer.id, $($reference)+ peer.heard);
                    each(peer.id, $($reference)+ peer.mirrored);
                }
                for promise in $($reference)+ self.promises {
                    each(promise.asker, $($reference)+ promise.round);
                }
            }
        }

        fn $hand_over(
            hand_over: $($reference)+ HandOver,
            own: ServerId,
            each: &mut impl FnMut(ServerId, $($reference)+ HandoverId),
        ) {
            each(own, $($reference)+ hand_over.link.round);
            if let Some(copy) = $($reference)+ hand_over.assigned {
                each(own, copy);
            }
        }

        fn $job(
            job: $($reference)+ Job,
            own: ServerId,
            each: &mut impl FnMut(ServerId, $($reference)+ HandoverId),
        ) {
            for link in [$($reference)+ job.delegator, $($reference)+ job.replica_of].into_iter().flatten() {
                each(link.peer, $($reference)+ link.round);
            }
            match $($reference)+ job.task {
                Task::Send(sending) => match $($reference)+ sending.phase {
                    SendingPhase::Handing(it) => $hand_over(it, own, each),
                    SendingPhase::With(link) => each(own, $($reference)+ link.round),
                    _ => {}
                },
                Task::Receive(inbound) => match $($reference)+ inbound.place {
                    Whereabouts::Handing(it) => $hand_over(it, own, each),
                    Whereabouts::At(link) => each(own, $($reference)+ link.round),
                    Whereabouts::Here => {}
                },
            }
            if let Copy::Sending { link, .. } | Copy::At(link) = $($reference)+ job.copy {
                each(own, $($reference)+ link.round);
            }
            if let Some(link) = $($reference)+ job.former_copy {
                each(own, $($reference)+ link.round);
            }
            if let Some(inquiry) = $($reference)+ job.inquiry {
                each(own, $($reference)+ inquiry.round);
            }
        }
    };
}

walk!(numbers, of_hand_over, of_job, iter, &);
walk!(numbers_mut, of_hand_over_mut, of_job_mut, iter_mut, &mut);
