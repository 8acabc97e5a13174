//! One line of the JSON trace. A received fax is `accepted` when it is stored, and `delivered` when
//! it is opened.
//!
//! | Subject | Events | Further fields |
//! |---|---|---|
//! | Parts | `down`, `up`, `declared_dead`, `reachable`, `noticed`, `drain_started`, `drained`, `drain_ended`, `standby_active`, `standby_idle` | `part`; `by` for the first notice |
//! | Submission | `offered`, `client_moved`, `accepted` | `direction` and `source` of an offer |
//! | Copies | `stored`, `deleted`, `handed_over`, `returned`, `adopted`, `moved`, `transfer_dropped`, `reserved`, `released`, `no_peer_available` | |
//! | Calls | `call_started`, `page_confirmed`, `call_dropped`, `call_failed`, `call_ended`, `not_answered`, `no_channel`, `caller_held`, `caller_released` | |
//! | Outcomes | `delivered`, `rejected`, `failed`, `lost`, `unfinished`, `duplicated`, `in_doubt`, `expired` | |
//! | Messages | `message`, `message_fault` | `from`, `to`, `letter`, `message`, `way` |
//! | Other | `peer_call_started`, `peer_call_ended`, `probe`, `timer`, `warm_up_over` | |
//!
//! Without `--job`, the trace continues after the end of the run until each fax has its outcome.

use serde::Serialize;

use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::Time;
use crate::protocol::{CallEnd, Medium, Node};
use crate::record::events::{
    Annotation, CallParties, Departure, MessageFault, Noticer, Outcome, TraceEvent,
};
use crate::report::story::Sentence;
use crate::scenario::Scenario;
use crate::trace::listener::TraceNotification;
use crate::trace::route_names;

#[derive(Default, Serialize)]
pub(super) struct JsonEvent<'s> {
    pub(super) time_s: f64,
    pub(super) event: &'static str,
    pub(super) fax: Option<u32>,
    /// The server that acts, or to which the event happens.
    pub(super) server: Option<&'s str>,
    /// The other server, if two are involved.
    pub(super) peer: Option<&'s str>,
    pub(super) reason: Option<&'static str>,
    /// The part that fails, is repaired or is noticed, as `[[faults]]` names it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) part: Option<String>,
    #[serde(flatten)]
    pub(super) details: Option<Details<'s>>,
    /// The sentence in the event log, if the event has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) text: Option<String>,
}

/// The fields that only one event has.
#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum Details<'s> {
    Offer { direction: &'static str, source: &'s str },
    Message { from: &'s str, to: &'s str, letter: char, message: String, way: &'static str },
    Notice { by: &'s str },
}

/// Creates the events of one scenario, with the names of its parts.
struct Names<'s>(&'s Scenario);

impl<'s> JsonEvent<'s> {
    pub(super) fn of_notification(
        scenario: &'s Scenario,
        notification: &TraceNotification<'s>,
    ) -> Option<Self> {
        let TraceNotification { at, event, sentence } = notification;
        let names = Names(scenario);
        // Any other event without a sentence repeats one that has been reported.
        let converted =
            match names.convert_step(event).or_else(|| names.convert_change_of_site(event)) {
                Some(converted) => converted,
                None if sentence.is_some() => names.convert_narrated(event)?,
                None => return None,
            };
        Some(Self {
            time_s: at.as_secs_f64(),
            text: sentence.as_ref().map(Sentence::to_string),
            ..converted
        })
    }

    pub(super) fn of_annotation(
        scenario: &'s Scenario,
        at: Time,
        annotation: &Annotation,
    ) -> Option<Self> {
        let names = Names(scenario);
        let converted = match *annotation {
            Annotation::Stored(job, server) => names.at_server("stored", job, server),
            Annotation::Deleted(job, server) => names.at_server("deleted", job, server),
            Annotation::Returned(job, server) => names.at_server("returned", job, server),
            Annotation::TookOver(job, kind) => {
                names.between("handed_over", job, kind.from, kind.to).because(kind.reason.name())
            }
            Annotation::Noticed(part, by) => Self {
                server: if let Noticer::Server(server) = by {
                    Some(scenario.server_name(server))
                } else {
                    None
                },
                details: Some(Details::Notice { by: scenario.noticer_name(by) }),
                ..names.of_part("noticed", part)
            },
            _ => return None,
        };
        Some(Self { time_s: at.as_secs_f64(), ..converted })
    }

    pub(super) const fn is_change_of_site(&self) -> bool {
        self.part.is_some()
    }

    pub(super) fn is_repair(&self) -> bool {
        matches!(self.event, UP | DRAIN_ENDED | STANDBY_IDLE)
    }

    const fn because(mut self, reason: &'static str) -> Self {
        self.reason = Some(reason);
        self
    }
}

const UP: &str = "up";
const DRAIN_ENDED: &str = "drain_ended";
const STANDBY_IDLE: &str = "standby_idle";

impl<'s> Names<'s> {
    /// Converts the steps of a fax that the event log has no sentence for.
    fn convert_step(&self, event: &TraceEvent) -> Option<JsonEvent<'s>> {
        Some(match *event {
            TraceEvent::Offered { job, direction, source, counted: true } => JsonEvent {
                details: Some(Details::Offer {
                    direction: direction.name(),
                    source: &self.0.traffic[source as usize].name,
                }),
                ..of_fax("offered", job)
            },
            TraceEvent::CallBegins(call) if call.is_between_servers => {
                self.of_call("peer_call_started", call)
            }
            TraceEvent::CallEnds(call) if call.is_between_servers => {
                self.of_call("peer_call_ended", call)
            }
            TraceEvent::CallBegins(call) => self.of_call("call_started", call),
            TraceEvent::CallEnds(call) => self.of_call("call_ended", call),
            _ => return None,
        })
    }

    fn convert_change_of_site(&self, event: &TraceEvent) -> Option<JsonEvent<'s>> {
        Some(match *event {
            TraceEvent::FaultBegins { part, .. } => self.of_part("down", part),
            TraceEvent::Repaired { part, .. } => self.of_part(UP, part),
            TraceEvent::Paused(server) => {
                self.of_part("down", Part::Server(server)).because("paused")
            }
            TraceEvent::Resumed(server) => self.of_part(UP, Part::Server(server)).because("paused"),
            TraceEvent::GoesSlow(server) => {
                self.of_part("down", Part::Imaging(server)).because("slow")
            }
            TraceEvent::SlowNoMore(server) => {
                self.of_part(UP, Part::Imaging(server)).because("slow")
            }
            TraceEvent::DrainBegins(server) => self.of_part("drain_started", Part::Server(server)),
            TraceEvent::Drained(server) => self.of_part("drained", Part::Server(server)),
            TraceEvent::DrainEnds(server) => self.of_part(DRAIN_ENDED, Part::Server(server)),
            TraceEvent::Switchover { standby, primary, is_active } => JsonEvent {
                peer: Some(self.0.server_name(primary)),
                ..self.of_part(
                    if is_active { "standby_active" } else { STANDBY_IDLE },
                    Part::Server(standby),
                )
            },
            TraceEvent::Reach { server, peer, way, .. } => JsonEvent {
                event: if way.is_some() { "reachable" } else { "declared_dead" },
                server: Some(self.0.server_name(server)),
                reason: way.map(|medium| if medium == Medium::Lan { "lan" } else { "pstn" }),
                peer: Some(self.0.server_name(peer)),
                part: Some(self.0.server_name(peer).to_owned()),
                ..JsonEvent::default()
            },
            _ => return None,
        })
    }

    /// Converts the other events that have a sentence.
    fn convert_narrated(&self, event: &TraceEvent) -> Option<JsonEvent<'s>> {
        Some(match *event {
            TraceEvent::Departure(ref departure) => self.of_message("message", departure),
            TraceEvent::Disturbed { from, to, message, effect } => {
                let departure =
                    Departure { from, to, message, way: Medium::Lan, header_only: false };
                self.of_message("message_fault", &departure).because(match effect {
                    MessageFault::Lost => "lost",
                    MessageFault::Duplicated => "duplicated",
                    MessageFault::Late => "delayed",
                })
            }
            TraceEvent::ClientMoved { job, from, to } => {
                self.between("client_moved", job, from, to)
            }
            TraceEvent::Accepted { server, job } => self.at_server("accepted", job, server),
            TraceEvent::Unhelped { asker, job } => self.at_server("no_peer_available", job, asker),
            TraceEvent::Reserved { server, asker, job, .. } => {
                self.between("reserved", job, server, asker)
            }
            TraceEvent::Released { server, asker, job } => {
                self.between("released", job, server, asker)
            }
            TraceEvent::Moved { job, from, to } => self.between("moved", job, from, to),
            TraceEvent::TransferBroken { from, to, job } => {
                self.between("transfer_dropped", job, from, to)
            }
            TraceEvent::Adopted { server, job } => self.at_server("adopted", job, server),
            TraceEvent::NotAnswered { server, job } => self.at_server("not_answered", job, server),
            TraceEvent::TurnedAway { server, job, is_down, .. } => self
                .at_server("no_channel", job, server)
                .because(if is_down { "trunk_down" } else { "trunk_full" }),
            TraceEvent::Confirmed { server, job, .. } => {
                self.at_server("page_confirmed", job, server)
            }
            TraceEvent::Held { server, job } => self.at_server("caller_held", job, server),
            TraceEvent::HeldNoMore { server, job } => {
                self.at_server("caller_released", job, server)
            }
            TraceEvent::CallBroken { server, job, end } => self
                .at_server(if end.is_drop() { "call_dropped" } else { "call_failed" }, job, server)
                .because(call_end_name(end)),
            TraceEvent::InDoubt { server, job } => self.at_server("in_doubt", job, server),
            TraceEvent::Expired { server, job } => self.at_server("expired", job, server),
            TraceEvent::Duplicated(job) => of_fax("duplicated", job),
            TraceEvent::Settled(settlement) => JsonEvent {
                server: settlement.handled_by.map(|server| self.0.server_name(server)),
                ..of_fax(outcome_name(settlement.outcome), settlement.job)
            },
            TraceEvent::Elapsed { server, timer } => JsonEvent {
                event: "timer",
                fax: timer.job().map(|job| job.0),
                server: Some(self.0.server_name(server)),
                ..JsonEvent::default()
            },
            TraceEvent::Heartbeat { from, to, .. } => JsonEvent {
                event: "probe",
                server: Some(self.0.server_name(from)),
                peer: Some(self.0.server_name(to)),
                ..JsonEvent::default()
            },
            TraceEvent::WarmUpOver => JsonEvent { event: "warm_up_over", ..JsonEvent::default() },
            _ => return None,
        })
    }

    fn at_server(&self, event: &'static str, job: JobId, server: ServerId) -> JsonEvent<'s> {
        JsonEvent { server: Some(self.0.server_name(server)), ..of_fax(event, job) }
    }

    fn between(
        &self,
        event: &'static str,
        job: JobId,
        server: ServerId,
        peer: ServerId,
    ) -> JsonEvent<'s> {
        JsonEvent { peer: Some(self.0.server_name(peer)), ..self.at_server(event, job, server) }
    }

    fn of_call(&self, event: &'static str, call: CallParties) -> JsonEvent<'s> {
        JsonEvent {
            peer: call.peer.map(|peer| self.0.server_name(peer)),
            ..self.at_server(event, call.job, call.server)
        }
    }

    fn of_part(&self, event: &'static str, part: Part) -> JsonEvent<'s> {
        let server = part.server().map(|server| self.0.server_name(server));
        JsonEvent {
            event,
            server,
            part: Some(self.0.component(part).path()),
            ..JsonEvent::default()
        }
    }

    fn of_message(&self, event: &'static str, departure: &Departure) -> JsonEvent<'s> {
        let (from, to, way) = route_names(self.0, departure);
        let mut servers =
            [departure.from, departure.to].into_iter().filter_map(|node| match node {
                Node::Server(server) => Some(self.0.server_name(server)),
                Node::Client(_) | Node::Facsimile(_) => None,
            });
        let message = departure.message;
        JsonEvent {
            event,
            fax: message.job().map(|job| job.0),
            server: servers.next(),
            peer: servers.next(),
            details: Some(Details::Message {
                from,
                to,
                letter: message.letter(),
                message: message.to_string(),
                way,
            }),
            ..JsonEvent::default()
        }
    }
}

fn of_fax<'s>(event: &'static str, job: JobId) -> JsonEvent<'s> {
    JsonEvent { event, fax: Some(job.0), ..JsonEvent::default() }
}

const fn outcome_name(outcome: Option<Outcome>) -> &'static str {
    match outcome {
        Some(Outcome::Delivered) => "delivered",
        Some(Outcome::Rejected) => "rejected",
        Some(Outcome::Failed) => "failed",
        Some(Outcome::Lost) => "lost",
        None => "unfinished",
    }
}

const fn call_end_name(end: CallEnd) -> &'static str {
    match end {
        CallEnd::Complete => "complete",
        CallEnd::Busy => "busy",
        CallEnd::NoAnswer => "no_answer",
        CallEnd::Broken => "dropped",
        CallEnd::Unconfirmed => "unconfirmed",
        CallEnd::ModemFailed => "modem_failed",
        CallEnd::NotDialled => "not_dialled",
    }
}
