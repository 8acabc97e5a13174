//! What is said in a story of what happens in a run: names in place of identities, and values that
//! stand for words. Never knows the words.

use super::scene::{Scene, tie};
use super::{
    CallTrouble, End, JobNews, NetworkNews, Reach, Sentence, Thing, Turned, Void, What,
    message as words,
};
use crate::ids::ServerId;
use crate::protocol::{CallEnd, HandoverSide, Medium, Message, Node, Part, Parts, Request, Timer};
use crate::record::events::{Departure, Outcome, Settlement, TraceEvent};
use crate::scenario::{self, Scenario};
use crate::units::Time;

/// What is said about a happening, if anything.
pub(crate) fn sentence<'s>(
    scene: &Scene<'s>,
    now: Time,
    happening: &TraceEvent,
) -> Option<Sentence<'s>> {
    let scenario = scene.scenario;
    let server = |id: ServerId| scenario.name_of(Node::Server(id));
    let network = |news| Some(Sentence::Network(news));
    let (job, news) = match *happening {
        TraceEvent::Departure(ref departure) => return message(scene, departure),
        TraceEvent::FaultBegins { part, line } => {
            return network(NetworkNews::Fails(thing(scenario, part, line)));
        }
        TraceEvent::Repaired { part, line } => {
            return network(NetworkNews::Works(thing(scenario, part, line)));
        }
        TraceEvent::GoesSlow(id) => return network(NetworkNews::GoesSlow(server(id))),
        TraceEvent::SlowNoMore(id) => return network(NetworkNews::SlowNoMore(server(id))),
        TraceEvent::DrainBegins(id) => return network(NetworkNews::DrainBegins(server(id))),
        TraceEvent::DrainEnds(id) => return network(NetworkNews::DrainEnds(server(id))),
        TraceEvent::Drained(id) => return network(NetworkNews::Drained(server(id))),
        TraceEvent::Reach { server: id, peer, way, .. } => {
            return network(NetworkNews::Reach(server(id), server(peer), reach(way)));
        }
        TraceEvent::Heartbeat { from, to, way: Medium::Pstn } => {
            return network(NetworkNews::Calls(server(from), server(to)));
        }
        TraceEvent::WarmUpOver => return network(NetworkNews::WarmUpOver),
        TraceEvent::NotAnswered { job, .. } if scene.was_turned_away(job) => return None,
        TraceEvent::NotAnswered { server: id, job } => (job, JobNews::NotAnswered(server(id))),
        TraceEvent::TurnedAway { trunk, server: id, job, is_down, waits } => {
            let trunk = &*scenario.trunks[trunk.index()].name;
            let what = match (waits, scene.comes_in(job)) {
                (true, _) => Turned::Waits,
                (false, true) => Turned::HearsBusy,
                (false, false) => Turned::Rejected,
            };
            (job, JobNews::TurnedAway(server(id), trunk, is_down, what))
        }
        TraceEvent::Accepted { server: id, job } => (job, JobNews::Accepted(server(id))),
        TraceEvent::Unhelped { asker, job } => (job, JobNews::Unhelped(server(asker))),
        TraceEvent::Reserved { server: id, asker, job, parts } => {
            (job, JobNews::SetAside(server(id), set_aside(parts), server(asker)))
        }
        TraceEvent::Released { server: id, asker, job } => {
            (job, JobNews::FreeAgain(server(id), server(asker)))
        }
        TraceEvent::Moved { job, from, to } => (job, JobNews::Moved(server(from), server(to))),
        TraceEvent::TransferBroken { from, to, job } => {
            (job, JobNews::TransferBroken(server(from), server(to)))
        }
        TraceEvent::Disturbed { from, to, message, effect } => {
            let (from, to) = (scenario.name_of(from), scenario.name_of(to));
            (message.job()?, JobNews::Disturbed(from, to, message.letter(), effect))
        }
        TraceEvent::Confirmed { server: id, job, page } => {
            (job, JobNews::PageConfirmed(server(id), page))
        }
        TraceEvent::Held { server: id, job } => {
            (job, JobNews::Held(server(id), scene.has_error_correction(id, job)))
        }
        TraceEvent::HeldNoMore { server: id, job } => (job, JobNews::HeldNoMore(server(id))),
        TraceEvent::CallBroken { job, .. } if scene.was_turned_away(job) => return None,
        TraceEvent::CallBroken { server: id, job, end } => {
            (job, JobNews::CallFailed(server(id), call_trouble(end)?))
        }
        TraceEvent::Expired { server: id, job } => (job, JobNews::Expired(server(id))),
        TraceEvent::InDoubt { server: id, job } => (job, JobNews::InDoubt(server(id))),
        TraceEvent::Adopted { server: id, job } => (job, JobNews::TakenOver(server(id))),
        TraceEvent::Doubled(job) => (job, JobNews::Doubled),
        TraceEvent::Settled(ref settlement) => (settlement.job, settled(now, settlement)),
        // A message tells of these, or of their jobs' end, and heartbeats would drown the rest.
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
        | TraceEvent::Heartbeat { way: Medium::Lan, .. } => return None,
    };
    Some(Sentence::Job(job.0, news))
}

/// What a server waits for until this timer runs out.
pub(crate) const fn timer(timer: Timer) -> &'static str {
    match timer {
        Timer::Answers(_) => "the answers",
        Timer::LineUse(_) => "the answer about a line",
        Timer::Redial(_) => "the next dial",
        Timer::Retry(_) => "the next try",
        Timer::Expiry(_) => "the end",
        Timer::Lease { .. } => "the lease",
        Timer::Heartbeat => "the next heartbeat",
        Timer::State => "its state",
        Timer::Silence(_) => "a sign of life",
    }
}

fn settled(now: Time, settlement: &Settlement) -> JobNews<'static> {
    let end = match settlement.outcome {
        Some(Outcome::Delivered) => End::Delivered,
        Some(Outcome::Refused) => End::Refused,
        Some(Outcome::Abandoned) => End::Abandoned,
        Some(Outcome::Lost) => End::Lost,
        None => End::InFlight,
    };
    JobNews::Settled(end, now.since(settlement.arrived).as_secs_f64())
}

fn thing(scenario: &Scenario, part: scenario::Part, line: Option<u32>) -> Thing<'_> {
    let server = |id: ServerId| scenario.name_of(Node::Server(id));
    let line = line.map_or(0, |line| line + 1);
    match part {
        scenario::Part::Server(id) if line > 0 => Thing::Line(server(id), 0),
        scenario::Part::Server(id) => Thing::Server(server(id)),
        scenario::Part::Line(id) => Thing::Line(server(id), line),
        scenario::Part::Hook(id) => Thing::Hook(server(id), line),
        scenario::Part::Unit(id) => Thing::Unit(server(id)),
        scenario::Part::Storage(id) => Thing::Storage(server(id)),
        scenario::Part::Imaging(id) => Thing::Imaging(server(id)),
        scenario::Part::Lan(id) => Thing::Link(&scenario.lans[id.index()].name),
        scenario::Part::Bridge(id) => Thing::Link(&scenario.bridges[id.index()].name),
        scenario::Part::Trunk(id) => Thing::Trunk(&scenario.trunks[id.index()].name),
        scenario::Part::Facsimile(id) => Thing::Facsimile(&scenario.facsimiles[id.index()].name),
    }
}

/// Those parts of which something can be set aside.
fn set_aside(parts: Parts) -> Vec<Part> {
    [Part::Storage, Part::Line].into_iter().filter(|&part| parts.has(part)).collect()
}

const fn reach(way: Option<Medium>) -> Reach {
    match way {
        Some(Medium::Lan) => Reach::Lan,
        Some(Medium::Pstn) => Reach::PublicLine,
        None => Reach::Dead,
    }
}

const fn call_trouble(end: CallEnd) -> Option<CallTrouble> {
    match end {
        CallEnd::Complete => None,
        CallEnd::Busy => Some(CallTrouble::Busy),
        CallEnd::NoAnswer => Some(CallTrouble::NoAnswer),
        CallEnd::Broken | CallEnd::Unconfirmed => Some(CallTrouble::Broken),
        CallEnd::UnitFailed => Some(CallTrouble::UnitFailed),
        CallEnd::NotDialled => Some(CallTrouble::NotDialled),
    }
}

/// A message as a sentence; heartbeats are left out, and what servers say of all jobs is news.
fn message<'s>(scene: &Scene<'s>, departure: &Departure) -> Option<Sentence<'s>> {
    let scenario = scene.scenario;
    let Departure { from, to, way, message, header_only } = departure;
    let (sender, receiver) = (scenario.name_of(*from), scenario.name_of(*to));
    match *message {
        Message::WorkWanted { lines, .. } | Message::CanTake { lines, .. } => {
            return Some(Sentence::Network(NetworkNews::CanTake(sender, receiver, lines)));
        }
        Message::Search(terminal) => {
            let whose = scenario.name_of(Node::Terminal(terminal));
            return Some(Sentence::Network(NetworkNews::Searches(sender, receiver, whose)));
        }
        Message::QueueRuns => {
            return Some(Sentence::Network(NetworkNews::AsksWhat(sender, receiver)));
        }
        _ => {}
    }
    let what = what(scene, *from, *to, message)?;
    let message = words::Message {
        from: sender,
        job: message.job()?.0,
        what,
        letter: message.letter(),
        round: round(message),
        header_only: *header_only,
        public_line: *way == Medium::Pstn,
    };
    Some(Sentence::Message(message, vec![receiver]))
}

fn what<'s>(scene: &Scene<'s>, from: Node, to: Node, message: &Message) -> Option<What<'s>> {
    let node = |node| scene.scenario.name_of(node);
    Some(match *message {
        Message::Image { request, header, .. } => match (from, to, request) {
            (Node::Server(_), queue, _) if scene.is_queue(queue) => What::IntoQueue,
            (queue, Node::Server(_), _) if scene.is_queue(queue) => What::FromQueue,
            (Node::Server(_), Node::Server(_), _) => What::HandOver(header.purpose),
            (_, Node::Terminal(terminal), _) => {
                What::Image(scene.scenario.terminals[terminal.index()].resolution)
            }
            (Node::Terminal(_), _, Request::Send(facsimile)) => {
                What::Submission(node(Node::Facsimile(facsimile)))
            }
            (Node::Terminal(_), _, Request::Keep(terminal)) => {
                What::Submission(node(Node::Terminal(terminal)))
            }
            (_, _, Request::Send(facsimile)) => What::Submission(node(Node::Facsimile(facsimile))),
            (_, _, Request::Keep(terminal)) => What::Reception(node(Node::Terminal(terminal))),
        },
        Message::CodedData { header, .. } => match to {
            Node::Server(_) => What::HandOver(header.purpose),
            _ => What::Sending,
        },
        Message::Notice { .. } if scene.is_leaving(from) => What::Leaving,
        Message::Notice { trouble, .. } => What::Question(trouble),
        Message::Answer { trouble, usable: true, free, .. } => {
            What::Offer(trouble, free.memory, free.lines)
        }
        Message::Answer { usable: false, .. } => What::Refusal,
        Message::LineUse { .. } => What::LineWanted,
        Message::LineUseAnswer { usable: true, .. } => What::LineGranted,
        Message::LineUseAnswer { usable: false, .. } => What::LineRefused,
        Message::ReceptionComplete { job, round } => {
            What::Stored(scene.stored(tie(from, to, HandoverSide::Taker, job, round)))
        }
        Message::ImageReceived(_) => What::HasCome,
        Message::ImageRequest(_) => What::Request,
        Message::ForwardedRequest { terminal, .. } => {
            What::PassedOn(node(Node::Terminal(terminal)))
        }
        Message::TransferComplete { .. } => What::Shown,
        Message::Result { result, .. } => What::Report(result),
        Message::Acknowledged { .. } => What::Acknowledgement,
        Message::StatusRequest { .. } => What::StatusRequest,
        Message::Wanted { job, round, side } => {
            What::Wanted(scene.wanted(tie(from, to, side, job, round), side))
        }
        Message::Void { .. } if scene.is_queue(to) => What::Void(Void::GivenBack),
        Message::Void { job, round, side } => {
            What::Void(scene.void(tie(from, to, side, job, round), side))
        }
        Message::Assigned { purpose: of, .. } => What::Assignment(of),
        Message::Claim { of, .. } => What::Claim(node(Node::Server(of))),
        Message::Adopted { .. } => What::Adopted,
        Message::Read(_) => What::Read,
        Message::Own { .. } => What::Own,
        // They are about no job.
        Message::Heartbeat { .. }
        | Message::State { .. }
        | Message::WorkWanted { .. }
        | Message::CanTake { .. }
        | Message::QueueRuns
        | Message::Search(_) => return None,
    })
}

/// The round, where a reader may have to tell it from others of the same job.
const fn round(message: &Message) -> Option<u32> {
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
