//! Converts trace events to the [`Sentence`] values of a story (the event log in sentences),
//! resolving IDs to names. The wording is left to the `message` and `news` modules.

use super::context::{StoryContext, handover_key};
use super::{
    BlockedCallOutcome, CallFailure, CancelReason, JobEnd, JobEvent, MessageKind, NetworkComponent,
    NetworkEvent, Reachability, Sentence, StoryMessage,
};
use crate::base::ids;
use crate::base::ids::ServerId;
use crate::base::units::Time;
use crate::protocol::hardened::RecordMessage;
use crate::protocol::{CallEnd, HandoverSide, Medium, Message, Node, Part, Parts, Request};
use crate::record::events::{Departure, Outcome, Settlement, TraceEvent};
use crate::scenario::Scenario;

/// Returns the number of the job that `message` concerns, or 0 for a custom message without one.
fn job_number(message: &Message) -> Option<u32> {
    message.job().map(|job| job.0).or(message.is_custom().then_some(0))
}

/// Returns the sentence for `event`, or `None` if the story omits it.
pub(crate) fn sentence_for_event<'s>(
    context: &StoryContext<'s>,
    now: Time,
    event: &TraceEvent,
) -> Option<Sentence<'s>> {
    let scenario = context.scenario;
    let name = |id: ServerId| scenario.name_of(Node::Server(id));
    if let Some(network_event) = to_network_event(scenario, event) {
        return Some(Sentence::Network(network_event));
    }
    let (job, job_event) = match *event {
        TraceEvent::Departure(ref departure) => return sentence_for_message(context, departure),
        // The trunk blocked this call, which the sentence for `TurnedAway` has already reported.
        TraceEvent::NotAnswered { job, .. } if context.was_blocked_by_trunk(job) => return None,
        TraceEvent::NotAnswered { server: id, job } => (job, JobEvent::NotAnswered(name(id))),
        TraceEvent::TurnedAway { trunk, server: id, job, is_down, waits } => {
            let trunk = &*scenario.trunks[trunk.index()].name;
            let outcome = match (waits, context.is_incoming(job)) {
                (true, _) => BlockedCallOutcome::Waits,
                (false, true) => BlockedCallOutcome::HearsBusy,
                (false, false) => BlockedCallOutcome::Rejected,
            };
            (job, JobEvent::TurnedAway(name(id), trunk, is_down, outcome))
        }
        TraceEvent::Accepted { server: id, job } => (job, JobEvent::Accepted(name(id))),
        TraceEvent::Unhelped { asker: requester, job } => {
            (job, JobEvent::Unhelped(name(requester)))
        }
        TraceEvent::Reserved { server: id, asker: requester, job, parts } => {
            (job, JobEvent::SetAside(name(id), reservable_parts(parts), name(requester)))
        }
        TraceEvent::Released { server: id, asker: requester, job } => {
            (job, JobEvent::FreeAgain(name(id), name(requester)))
        }
        TraceEvent::Moved { job, from, to } => (job, JobEvent::Moved(name(from), name(to))),
        TraceEvent::ClientMoved { job, from, to } => (job, JobEvent::ClientMoved(name(from), name(to))),
        TraceEvent::TransferBroken { from, to, job } => {
            (job, JobEvent::TransferBroken(name(from), name(to)))
        }
        TraceEvent::Disturbed { from, to, message, effect } => {
            let from = scenario.name_of(from);
            let to = scenario.name_of(to);
            // Faults of heartbeats and state reports are omitted, like the messages themselves.
            job_number(&message)?;
            return Some(Sentence::message_fault(from, to, &message, effect));
        }
        TraceEvent::Elapsed { server, timer } if timer.is_custom() => {
            return Some(Sentence::timer(name(server), timer));
        }
        TraceEvent::Confirmed { server: id, job, page } => {
            (job, JobEvent::PageConfirmed(name(id), page))
        }
        TraceEvent::Held { server: id, job } => {
            (job, JobEvent::Held(name(id), context.has_error_correction(id, job)))
        }
        TraceEvent::HeldNoMore { server: id, job } => (job, JobEvent::HeldNoMore(name(id))),
        // As for `NotAnswered`, the blocked call has already been reported.
        TraceEvent::CallBroken { job, .. } if context.was_blocked_by_trunk(job) => return None,
        TraceEvent::CallBroken { server: id, job, end } => {
            (job, JobEvent::CallFailed(name(id), to_call_failure(end)?))
        }
        TraceEvent::Expired { server: id, job } => (job, JobEvent::Expired(name(id))),
        TraceEvent::InDoubt { server: id, job } => (job, JobEvent::InDoubt(name(id))),
        TraceEvent::Adopted { server: id, job } => (job, JobEvent::TakenOver(name(id))),
        TraceEvent::Duplicated(job) => (job, JobEvent::Duplicated),
        TraceEvent::Settled(ref settlement) => (settlement.job, settlement_event(now, settlement)),
        // The story omits these events. Messages or the job's final outcome already cover most of
        // them, and LAN heartbeats would flood the story.
        TraceEvent::Offered { .. }
        | TraceEvent::Dialled(_)
        | TraceEvent::FirstDialled { .. }
        | TraceEvent::RunsAgain { .. }
        | TraceEvent::Missed { .. }
        | TraceEvent::Delivered(..)
        | TraceEvent::Result(..)
        | TraceEvent::NoResult(_)
        | TraceEvent::Shown(_)
        | TraceEvent::Takeover(_)
        | TraceEvent::TakenOver(_)
        | TraceEvent::Asked { .. }
        | TraceEvent::CallBegins(_)
        | TraceEvent::CallEnds(_)
        | TraceEvent::Elapsed { .. }
        | TraceEvent::CallOver(_)
        | TraceEvent::CallComplete { .. }
        | TraceEvent::Mirrored { .. }
        | TraceEvent::GivenUp(_)
        // The story mentions these only as events of the network, if at all.
        | TraceEvent::Heartbeat { .. }
        | TraceEvent::FaultBegins { .. }
        | TraceEvent::Repaired { .. }
        | TraceEvent::Paused(_)
        | TraceEvent::Resumed(_)
        | TraceEvent::GoesSlow(_)
        | TraceEvent::SlowNoMore(_)
        | TraceEvent::DrainBegins(_)
        | TraceEvent::DrainEnds(_)
        | TraceEvent::Drained(_)
        | TraceEvent::Switchover { .. }
        | TraceEvent::Reach { .. }
        | TraceEvent::WarmUpOver => return None,
    };
    Some(Sentence::Job(job.0, job_event))
}

/// Returns the event for a job's final outcome, which it reaches at `now`.
fn settlement_event(now: Time, settlement: &Settlement) -> JobEvent<'static> {
    let outcome = match settlement.outcome {
        Some(Outcome::Delivered) => JobEnd::Delivered,
        Some(Outcome::Rejected) => JobEnd::Rejected,
        Some(Outcome::Failed) => JobEnd::Failed,
        Some(Outcome::Lost) => JobEnd::Lost,
        None => JobEnd::InFlight,
    };
    JobEvent::Settled(outcome, now.since(settlement.arrived).as_secs_f64())
}

/// Converts an event that concerns the network rather than one job, if the story mentions it.
fn to_network_event<'s>(scenario: &'s Scenario, event: &TraceEvent) -> Option<NetworkEvent<'s>> {
    let name = |id: ServerId| scenario.name_of(Node::Server(id));
    Some(match *event {
        TraceEvent::FaultBegins { part, line } => {
            NetworkEvent::Fails(to_component(scenario, part, line)?)
        }
        TraceEvent::Repaired { part, line } => {
            NetworkEvent::Works(to_component(scenario, part, line)?)
        }
        TraceEvent::Paused(id) => NetworkEvent::Pauses(name(id)),
        TraceEvent::Resumed(id) => NetworkEvent::Resumes(name(id)),
        TraceEvent::GoesSlow(id) => NetworkEvent::GoesSlow(name(id)),
        TraceEvent::SlowNoMore(id) => NetworkEvent::SlowNoMore(name(id)),
        TraceEvent::DrainBegins(id) => NetworkEvent::DrainBegins(name(id)),
        TraceEvent::DrainEnds(id) => NetworkEvent::DrainEnds(name(id)),
        TraceEvent::Drained(id) => NetworkEvent::Drained(name(id)),
        TraceEvent::Switchover { standby, primary, is_active: true } => {
            NetworkEvent::StandbyTakesOver(name(standby), name(primary))
        }
        TraceEvent::Switchover { standby, primary, is_active: false } => {
            NetworkEvent::StandbyRetires(name(standby), name(primary))
        }
        TraceEvent::Reach { server, peer, way, .. } => {
            NetworkEvent::Reach(name(server), name(peer), to_reachability(way))
        }
        TraceEvent::Heartbeat { from, to, way: Medium::Pstn } => {
            NetworkEvent::Calls(name(from), name(to))
        }
        TraceEvent::WarmUpOver => NetworkEvent::WarmUpOver,
        _ => return None,
    })
}

/// Converts a failed or repaired `part` to a component with a name. `line` is zero-based. Stories
/// do not mention the failures of load balancers and clients.
fn to_component(
    scenario: &Scenario,
    part: ids::Part,
    line: Option<u32>,
) -> Option<NetworkComponent<'_>> {
    let server_name = |id: ServerId| scenario.name_of(Node::Server(id));
    // Number lines from 1, so that 0 means no line.
    let line_number = line.map_or(0, |line| line + 1);
    Some(match part {
        ids::Part::Server(id) => NetworkComponent::Server(server_name(id)),
        ids::Part::Line(id) => NetworkComponent::Line(server_name(id), line_number),
        ids::Part::Hook(id) => NetworkComponent::Hook(server_name(id), line_number),
        ids::Part::Modem(id) => NetworkComponent::Modem(server_name(id)),
        ids::Part::Disk(id) => NetworkComponent::Disk(server_name(id)),
        ids::Part::Imaging(id) => NetworkComponent::Imaging(server_name(id)),
        ids::Part::Lan(id) => NetworkComponent::Link(&scenario.lans[id.index()].name),
        ids::Part::Bridge(id) => NetworkComponent::Link(&scenario.bridges[id.index()].name),
        ids::Part::Trunk(id) => NetworkComponent::Trunk(&scenario.trunks[id.index()].name),
        ids::Part::Facsimile(id) => {
            NetworkComponent::Facsimile(&scenario.facsimiles[id.index()].name)
        }
        ids::Part::Balancer(_) | ids::Part::Client(_) => return None,
    })
}

/// Returns those of a server's `parts` (its resources) that can be reserved: disk space and lines.
fn reservable_parts(parts: Parts) -> Vec<Part> {
    [Part::Disk, Part::Line].into_iter().filter(|&part| parts.has(part)).collect()
}

const fn to_reachability(medium: Option<Medium>) -> Reachability {
    match medium {
        Some(Medium::Lan) => Reachability::Lan,
        Some(Medium::Pstn) => Reachability::PublicLine,
        None => Reachability::Dead,
    }
}

/// Returns why a call failed, or `None` if it was completed.
const fn to_call_failure(end: CallEnd) -> Option<CallFailure> {
    match end {
        CallEnd::Complete => None,
        CallEnd::Busy => Some(CallFailure::Busy),
        CallEnd::NoAnswer => Some(CallFailure::NoAnswer),
        CallEnd::Broken | CallEnd::Unconfirmed => Some(CallFailure::Broken),
        CallEnd::ModemFailed => Some(CallFailure::ModemFailed),
        CallEnd::NotDialled => Some(CallFailure::NotDialled),
    }
}

/// Returns the sentence for a sent message. Heartbeats and state reports are omitted. Other
/// messages that concern no particular job become network events.
fn sentence_for_message<'s>(
    context: &StoryContext<'s>,
    departure: &Departure,
) -> Option<Sentence<'s>> {
    let scenario = context.scenario;
    let Departure { from, to, way: medium, message, header_only } = departure;
    let sender = scenario.name_of(*from);
    let receiver = scenario.name_of(*to);
    match *message {
        Message::WorkWanted { lines, .. } | Message::CanTake { lines, .. } => {
            return Some(Sentence::Network(NetworkEvent::CanTake(sender, receiver, lines)));
        }
        Message::Search(client) => {
            let client_name = scenario.name_of(Node::Client(client));
            return Some(Sentence::Network(NetworkEvent::Searches(sender, receiver, client_name)));
        }
        Message::QueueRuns => {
            return Some(Sentence::Network(NetworkEvent::AsksWhat(sender, receiver)));
        }
        _ => {}
    }
    let kind = message_kind(context, *from, *to, message)?;
    let message = StoryMessage {
        from: sender,
        job: job_number(message)?,
        what: kind,
        letter: message.letter(),
        round: displayed_round(message),
        header_only: *header_only,
        public_line: *medium == Medium::Pstn,
    };
    Some(Sentence::Message(message, vec![receiver]))
}

/// Returns what `message` means when it is sent from `from` to `to`, or `None` if it concerns no
/// particular job.
fn message_kind<'s>(
    context: &StoryContext<'s>,
    from: Node,
    to: Node,
    message: &Message,
) -> Option<MessageKind<'s>> {
    let name_of = |node| context.scenario.name_of(node);
    Some(match *message {
        // An `Image` message carries a document. Its meaning depends on who sends it to whom.
        Message::Image { request, header, .. } => match (from, to, request) {
            (Node::Server(_), queue, _) if context.is_queue(queue) => MessageKind::IntoQueue,
            (queue, Node::Server(_), _) if context.is_queue(queue) => MessageKind::FromQueue,
            (Node::Server(_), Node::Server(_), _) => MessageKind::HandOver(header.purpose),
            (_, Node::Client(client), _) => {
                MessageKind::Image(context.scenario.clients[client.index()].resolution)
            }
            (Node::Client(_), _, Request::Keep(client)) => {
                MessageKind::Submission(name_of(Node::Client(client)))
            }
            (_, _, Request::Send(facsimile)) => {
                MessageKind::Submission(name_of(Node::Facsimile(facsimile)))
            }
            (_, _, Request::Keep(client)) => MessageKind::Reception(name_of(Node::Client(client))),
        },
        Message::CodedData { header, .. } => match to {
            Node::Server(_) => MessageKind::HandOver(header.purpose),
            _ => MessageKind::Sending,
        },
        Message::Notice { .. } if context.is_draining(from) => MessageKind::Leaving,
        Message::Notice { trouble: shortage, .. } => MessageKind::Question(shortage),
        Message::Answer { trouble: shortage, usable: true, free, .. } => {
            MessageKind::Offer(shortage, free.memory, free.lines)
        }
        Message::Answer { usable: false, .. } => MessageKind::Refusal,
        Message::LineUse { .. } => MessageKind::LineWanted,
        Message::LineUseAnswer { usable: true, .. } => MessageKind::LineGranted,
        Message::LineUseAnswer { usable: false, .. } => MessageKind::LineRefused,
        Message::ReceptionComplete { job, round } => MessageKind::Stored(
            context.handover_purpose(handover_key(from, to, HandoverSide::Taker, job, round)),
        ),
        Message::ImageReceived(_) => MessageKind::HasCome,
        Message::ImageRequest(_) => MessageKind::Request,
        Message::ForwardedRequest { client, .. } => {
            MessageKind::PassedOn(name_of(Node::Client(client)))
        }
        Message::TransferComplete { .. } => MessageKind::Shown,
        Message::Result { result, .. } => MessageKind::Report(result),
        Message::Acknowledged { .. } => MessageKind::Acknowledgement,
        Message::StatusRequest { .. } => MessageKind::StatusRequest,
        Message::Wanted { job, round, side } => MessageKind::Wanted(
            context.continue_reason(handover_key(from, to, side, job, round), side),
        ),
        Message::Void { .. } if context.is_queue(to) => MessageKind::Void(CancelReason::GivenBack),
        Message::Void { job, round, side } => {
            MessageKind::Void(context.cancel_reason(handover_key(from, to, side, job, round), side))
        }
        Message::Assigned { purpose, .. } => MessageKind::Assignment(purpose),
        Message::Claim { of: dead_server, .. } => {
            MessageKind::Claim(name_of(Node::Server(dead_server)))
        }
        Message::Adopted { .. } => MessageKind::Adopted,
        Message::Read(_) => MessageKind::Read,
        Message::Own { .. } if RecordMessage::decode(message).is_some() => {
            MessageKind::Record(*message)
        }
        Message::Own { .. } => message.custom_label().map_or(MessageKind::Own, MessageKind::Custom),
        // These messages concern no particular job.
        Message::Heartbeat { .. }
        | Message::State { .. }
        | Message::WorkWanted { .. }
        | Message::CanTake { .. }
        | Message::QueueRuns
        | Message::Search(_) => return None,
    })
}

/// Returns the round number of a message, if the story shows one for its type. The number
/// distinguishes the successive queries and handovers of one job.
const fn displayed_round(message: &Message) -> Option<u32> {
    match *message {
        Message::Notice { round, .. }
        | Message::StatusRequest { round, .. }
        | Message::Wanted { round, .. }
        | Message::Void { round, .. }
        | Message::Assigned { round, .. }
        | Message::Claim { round, .. } => Some(round),
        _ => None,
    }
}
