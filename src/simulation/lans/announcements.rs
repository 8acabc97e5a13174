//! Batches announcements: the state messages that a server sends to all its peers, as in the
//! `ranked` policy.
//!
//! A state message only updates what its receiver knows about the sender. The messages that a
//! server sends together can therefore share one arrival event, instead of each travelling as a
//! transfer in its own session. This requires that nothing that could interact with them happens
//! before they arrive.

use slab::Slab;

use super::messages::CONTROL_MESSAGE_SIZE;
use super::sink::LanSink;
use crate::base::ids::ServerId;
use crate::base::units::Time;
use crate::protocol::{DiagnosisReason, Medium, Message, Node, Timer};
use crate::simulation::servers::Servers;
use crate::simulation::{Context, Core, SimEvent};

/// The batched state messages in transit.
#[derive(Debug, Default)]
pub(crate) struct Announcements {
    /// The payload of each pending [`SimEvent::AnnouncementReceived`].
    in_transit: Slab<Announcement>,
    latest_batch: Option<AnnouncementBatch>,
}

/// A server's state message, and the peers that receive it at the same time.
#[derive(Debug)]
struct Announcement {
    from: ServerId,
    message: Message,
    peers: Vec<ServerId>,
}

/// The messages sent so far for the most recent state announcement.
#[derive(Debug)]
struct AnnouncementBatch {
    from: ServerId,
    at: Time,
    message: Message,
    /// The time of the next event that could interact with these messages. Only messages that
    /// arrive earlier are batched.
    quiet_until: Time,
    /// Each distinct arrival time, with its key in `Announcements::in_transit`. Arrival times
    /// differ between LANs.
    arrivals: Vec<(Time, usize)>,
}

impl Core<'_, '_> {
    /// Tries to add a state message to the batch that `from` is sending now. Returns `false` if it
    /// must be sent as an ordinary message.
    pub(crate) fn try_batch_announcement(
        &mut self,
        from: ServerId,
        to: ServerId,
        message: Message,
    ) -> bool {
        let now = self.context.now;
        let sender = Node::Server(from);
        let receiver = Node::Server(to);
        let previous_batch = self.lans.announcements.latest_batch.take();
        let is_same_announcement =
            |it: &AnnouncementBatch| (it.from, it.at, it.message) == (from, now, message);
        let mut batch = previous_batch.filter(is_same_announcement).unwrap_or_else(|| {
            let quiet_until = next_interfering_event_time(&self.servers, &self.context, from);
            AnnouncementBatch { from, at: now, message, quiet_until, arrivals: Vec::new() }
        });
        let lans = [from, to].map(|server| self.servers[server].config.lan());
        let arrival = self.lans.model.short_message_arrival(now, lans, CONTROL_MESSAGE_SIZE);
        let arrival = arrival.filter(|&at| {
            at < batch.quiet_until && !self.lans.sessions.is_in_use(sender, receiver, &message)
        });
        if let Some(at) = arrival {
            let mut sink = LanSink {
                queue: &mut self.context.queue,
                follow_ups: &mut self.context.follow_ups,
            };
            // Charge the LANs for one message.
            self.lans.model.transmit_batch(now, lans, CONTROL_MESSAGE_SIZE, 1, &mut sink);
            self.record_message_sent(sender, receiver, Medium::Lan, message);
            let in_transit = &mut self.lans.announcements.in_transit;
            if let Some(&(_, key)) = batch.arrivals.iter().find(|arrival| arrival.0 == at) {
                in_transit[key].peers.push(to);
            } else {
                let key = in_transit.insert(Announcement { from, message, peers: vec![to] });
                batch.arrivals.push((at, key));
                self.context
                    .queue
                    .push(at, SimEvent::AnnouncementReceived { announcement: key as u32 });
            }
        }
        self.lans.announcements.latest_batch = Some(batch);
        arrival.is_some()
    }

    /// Delivers a state message to each peer of the announcement in turn.
    pub(crate) fn deliver_announcement(&mut self, key: u32) {
        let Announcement { from, message, peers } =
            self.lans.announcements.in_transit.remove(key as usize);
        for to in peers {
            self.deliver_message(Node::Server(from), Node::Server(to), message);
            self.run_follow_ups();
        }
    }
}

/// Returns the time of the next event that could interact with an announcement by `from`. Any
/// event could, except new job arrivals, deliveries of announcements, and the timers and
/// diagnoses (checks of a server's own resources) that prepare other servers' announcements.
///
/// Returns the current time, which rules out batching, if work is pending at this instant or
/// the scenario has disturbances (injected message faults).
fn next_interfering_event_time(
    servers: &Servers<'_>,
    context: &Context<'_>,
    from: ServerId,
) -> Time {
    let has_disturbances = !context.scenario.disturbances.is_empty();
    if has_disturbances || !context.follow_ups.is_empty() {
        return context.now;
    }
    let next = context.queue.next_time_matching(|event| match *event {
        SimEvent::AnnouncementReceived { .. }
        | SimEvent::Arrival { .. }
        | SimEvent::SpacedArrival { .. } => false,
        SimEvent::Timer { server, timer: Timer::State } => server == from,
        SimEvent::DiagnosisDone { server, diagnosis } => {
            let request = servers.diagnosis_request(diagnosis);
            request.subject != DiagnosisReason::State || server == from
        }
        _ => true,
    });
    next.unwrap_or(Time::MAX)
}
