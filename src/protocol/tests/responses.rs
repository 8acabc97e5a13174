//! Generates possible responses to a server's outputs, including ones that no correct peer would
//! send. Such responses take a test deeper into a message exchange than arbitrary inputs do.

use crate::base::ids::{ClientId, FacsimileId};
use crate::base::units::Bytes;
use crate::protocol::*;

const FREE_CAPACITY: FreeCapacity = FreeCapacity {
    memory: Bytes::ZERO,
    memory_in_all: Bytes::ZERO,
    lines: 1,
    lines_in_all: 1,
    places: 0,
    waiting: 0,
};

/// Appends to `inputs` the inputs that could follow `output`.
pub(super) fn push_responses(output: &Output, inputs: &mut Vec<Input>) {
    match *output {
        Output::Send { to: responder @ Node::Server(peer), message, .. } => {
            let received = |message| Input::Received { from: responder, message };
            inputs.extend(peer_replies(message, peer).into_iter().map(received));
            if let (Some(job), Some(Header { round, .. })) = (message.job(), message.header()) {
                let side = HandoverSide::Giver;
                let ended = |is_complete| Input::TransferEnded {
                    peer,
                    job,
                    round,
                    side,
                    whole: is_complete,
                };
                // A complete transfer is listed twice, so that it is picked more often.
                inputs.extend([true, true, false].map(ended));
            }
        }
        Output::Send { to: responder @ Node::Client(_), message, .. } => {
            if let Some(job) = message.job() {
                let message = Message::ImageRequest(job);
                let request = Input::Received { from: responder, message };
                // The client has been notified, has received the image, or requests the image.
                inputs.extend([Input::Told(job), Input::Shown(job), request]);
            }
        }
        Output::Diagnose { parts, subject } | Output::Reserve { parts, subject, .. } => {
            let line = Parts::of(&[Part::Line]);
            let disk = Parts::of(&[Part::Disk]);
            inputs.extend([Parts::NONE, line, disk, parts].map(|unusable| {
                // The document fits unless all the parts in question are unusable.
                let fits = unusable != parts;
                let diagnosis =
                    DiagnosisResult { unusable, fits, free: FREE_CAPACITY, size: Bytes::ZERO };
                Input::Diagnosed { subject, findings: diagnosis }
            }));
        }
        Output::Arm { timer, .. } | Output::Await(timer) => inputs.push(Input::Elapsed(timer)),
        Output::Code(job) => inputs.extend([Input::Coded(job), Input::CodingFailed(job)]),
        Output::Relay { job, .. } => inputs.push(Input::Relayed(job)),
        Output::Dial { job, .. } => {
            use CallEnd::{Broken, Busy, Complete, ModemFailed, NotDialled, Unconfirmed};
            let ends = [Complete, NotDialled, ModemFailed, Busy, Broken, Unconfirmed];
            inputs.extend(ends.map(|end| Input::CallEnded { job, end }));
        }
        Output::Answer(job) | Output::Confirm(job) | Output::Store { job, .. } => {
            inputs.extend([true, false].map(|is_last| Input::Page { job, last: is_last }));
            let ends = [CallEnd::Complete, CallEnd::Broken];
            inputs.extend(ends.map(|end| Input::CallEnded { job, end }));
        }
        _ => {}
    }
}

/// Returns the messages that `peer` could send in reply to `message`.
fn peer_replies(message: Message, peer: crate::base::ids::ServerId) -> Vec<Message> {
    let term = Term { number: 3, server: peer };
    match message {
        Message::Notice { trouble: shortage, job, round, .. } => {
            let answer = |usable| Message::Answer {
                trouble: shortage,
                usable,
                job,
                round,
                free: FREE_CAPACITY,
            };
            [true, false].map(answer).to_vec()
        }
        Message::LineUse { job, round } => {
            [true, false].map(|usable| Message::LineUseAnswer { usable, job, round }).to_vec()
        }
        // The server has offered to help. The peer accepts the offer and sends a document: either
        // an encoded outbound fax, or a received fax to keep for a client.
        Message::Answer { job, round, usable: true, .. } => {
            let header =
                |purpose| Header { round, purpose, term, ..Header::of_client(ClientId(0)) };
            let to = FacsimileId(0);
            let client = ClientId(0);
            let document_messages = |purpose| {
                let header = header(purpose);
                let incoming_fax = Message::Image { job, request: Request::Keep(client), header };
                [Message::CodedData { job, to, header }, incoming_fax]
            };
            [HandoverPurpose::Help, HandoverPurpose::Adopt]
                .into_iter()
                .flat_map(document_messages)
                .collect()
        }
        Message::Image { job, header: Header { round, .. }, .. }
        | Message::CodedData { job, header: Header { round, .. }, .. }
        | Message::StatusRequest { job, round, .. }
        | Message::Assigned { job, round, .. }
        | Message::Claim { job, round, .. }
        | Message::ReceptionComplete { job, round } => {
            let next_round = round + 1;
            let purpose = HandoverPurpose::Help;
            let shortage = Part::Line;
            let space = Bytes::ZERO;
            let result = CallResult::Sent;
            let status_messages = |side| {
                let void = Message::Void { job, round, side };
                [
                    void,
                    Message::Wanted { job, round, side },
                    Message::StatusRequest { job, round, side },
                ]
            };
            let others = [
                Message::ReceptionComplete { job, round },
                Message::TransferComplete { job, round },
                Message::Result { job, round, result },
                Message::Acknowledged { job, round },
                Message::Adopted { job, term },
                Message::Assigned { job, copy: round, round: next_round, purpose },
                Message::Claim { job, of: peer, round: next_round, term },
                Message::Notice { trouble: shortage, job, round: next_round, room: space },
            ];
            [HandoverSide::Giver, HandoverSide::Taker]
                .into_iter()
                .flat_map(status_messages)
                .chain(others)
                .collect()
        }
        _ => Vec::new(),
    }
}
