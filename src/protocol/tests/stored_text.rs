//! The JSON in which live journals store inputs. Journals of earlier releases must still replay, so
//! these texts never change, whatever the Rust names become.

use std::fmt::Debug;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::protocol::*;

const JOB: JobId = JobId(1);
const PEER: ServerId = ServerId(2);
const CLIENT: ClientId = ClientId(4);
const TERM: Term = Term { number: 3, server: PEER };
const HEADER: Header = Header::of_client(CLIENT);

/// Asserts that each value is written as its text and read back, and that `cases` has every variant
/// of the enum.
pub(in crate::protocol) fn assert_variants_stored_as<T: Debug + Serialize + DeserializeOwned>(
    cases: &[(T, &str)],
) {
    for (value, text) in cases {
        assert_eq!(serde_json::to_string(value).unwrap(), *text);
        let read_back: T = serde_json::from_str(text).unwrap();
        assert_eq!(serde_json::to_string(&read_back).unwrap(), *text);
    }
    // The error quotes the unknown name, and then the name of each variant.
    let error = serde_json::from_str::<T>(r#""?""#).unwrap_err().to_string();
    for name in error.split('`').skip(3).step_by(2) {
        let is_pinned = cases.iter().any(|(_, text)| text.split('"').nth(1) == Some(name));
        assert!(is_pinned, "add a case for the variant `{name}`");
    }
}

#[test]
fn inputs_keep_their_text() {
    assert_variants_stored_as(&[
        (
            Input::Received { from: Node::Server(PEER), message: Message::QueueRuns },
            r#"{"Received":{"from":{"Server":2},"message":"QueueRuns"}}"#,
        ),
        (Input::Ringing { job: JOB, client: CLIENT }, r#"{"Ringing":{"job":1,"terminal":4}}"#),
        (Input::Page { job: JOB, last: true }, r#"{"Page":{"job":1,"last":true}}"#),
        (
            Input::CallEnded { job: JOB, end: CallEnd::Busy },
            r#"{"CallEnded":{"job":1,"end":"Busy"}}"#,
        ),
        (
            Input::Diagnosed {
                subject: DiagnosisReason::Work,
                findings: DiagnosisResult {
                    unusable: Parts::NONE,
                    fits: true,
                    free: FreeCapacity::default(),
                    size: Bytes::ZERO,
                },
            },
            r#"{"Diagnosed":{"subject":"Work","findings":{"unusable":0,"fits":true,"free":{"memory":"0 B","memory_in_all":"0 B","lines":0,"lines_in_all":0,"places":0,"waiting":0},"size":"0 B"}}}"#,
        ),
        (Input::Coded(JOB), r#"{"Coded":1}"#),
        (Input::CodingFailed(JOB), r#"{"CodingFailed":1}"#),
        (Input::Shown(JOB), r#"{"Shown":1}"#),
        (Input::Told(JOB), r#"{"Told":1}"#),
        (Input::Relayed(JOB), r#"{"Relayed":1}"#),
        (
            Input::Arriving { from: PEER, job: JOB, round: 5 },
            r#"{"Arriving":{"from":2,"job":1,"round":5}}"#,
        ),
        (
            Input::TransferEnded {
                peer: PEER,
                job: JOB,
                round: 5,
                side: HandoverSide::Giver,
                whole: true,
            },
            r#"{"TransferEnded":{"peer":2,"job":1,"round":5,"side":"Giver","whole":true}}"#,
        ),
        (
            Input::PeerCalled { peer: PEER, end: CallEnd::Busy },
            r#"{"PeerCalled":{"peer":2,"end":"Busy"}}"#,
        ),
        (Input::Usable(Part::Line), r#"{"Usable":"Line"}"#),
        (Input::DiskFailed, r#""StorageFailed""#),
        (Input::Congestion(true), r#"{"Congestion":true}"#),
        (Input::Elapsed(Timer::State), r#"{"Elapsed":"State"}"#),
        (Input::Restarted, r#""Restarted""#),
        (Input::Unheard(JOB), r#"{"Unheard":1}"#),
        (Input::Drain(true), r#"{"Drain":true}"#),
    ]);
}

#[test]
fn messages_keep_their_text() {
    let report = StateReport {
        unusable: Parts::NONE,
        free: FreeCapacity::default(),
        waiting: 6,
        call_cost: Span::from_secs(7),
    };
    assert_variants_stored_as(&[
        (
            Message::Image { job: JOB, request: Request::Keep(CLIENT), header: HEADER },
            r#"{"Image":{"job":1,"request":{"Keep":4},"header":{"terminal":4,"round":0,"purpose":"Help","handling":{"priority":127,"deferred":false,"expires":false},"term":{"number":0,"server":0}}}}"#,
        ),
        (
            Message::CodedData { job: JOB, to: FacsimileId(6), header: HEADER },
            r#"{"CodedData":{"job":1,"to":6,"header":{"terminal":4,"round":0,"purpose":"Help","handling":{"priority":127,"deferred":false,"expires":false},"term":{"number":0,"server":0}}}}"#,
        ),
        (
            Message::Notice { trouble: Part::Line, job: JOB, round: 5, room: Bytes::ZERO },
            r#"{"Notice":{"trouble":"Line","job":1,"round":5,"room":"0 B"}}"#,
        ),
        (
            Message::Answer {
                trouble: Part::Line,
                usable: true,
                job: JOB,
                round: 5,
                free: FreeCapacity::default(),
            },
            r#"{"Answer":{"trouble":"Line","usable":true,"job":1,"round":5,"free":{"memory":"0 B","memory_in_all":"0 B","lines":0,"lines_in_all":0,"places":0,"waiting":0}}}"#,
        ),
        (Message::LineUse { job: JOB, round: 5 }, r#"{"LineUse":{"job":1,"round":5}}"#),
        (
            Message::LineUseAnswer { usable: true, job: JOB, round: 5 },
            r#"{"LineUseAnswer":{"usable":true,"job":1,"round":5}}"#,
        ),
        (
            Message::ReceptionComplete { job: JOB, round: 5 },
            r#"{"ReceptionComplete":{"job":1,"round":5}}"#,
        ),
        (Message::ImageReceived(JOB), r#"{"ImageReceived":1}"#),
        (Message::ImageRequest(JOB), r#"{"ImageRequest":1}"#),
        (
            Message::ForwardedRequest { job: JOB, client: CLIENT },
            r#"{"ForwardedRequest":{"job":1,"terminal":4}}"#,
        ),
        (
            Message::TransferComplete { job: JOB, round: 5 },
            r#"{"TransferComplete":{"job":1,"round":5}}"#,
        ),
        (
            Message::Result { job: JOB, round: 5, result: CallResult::Sent },
            r#"{"Result":{"job":1,"round":5,"result":"Sent"}}"#,
        ),
        (Message::Acknowledged { job: JOB, round: 5 }, r#"{"Acknowledged":{"job":1,"round":5}}"#),
        (
            Message::StatusRequest { job: JOB, round: 5, side: HandoverSide::Giver },
            r#"{"StatusRequest":{"job":1,"round":5,"side":"Giver"}}"#,
        ),
        (
            Message::Wanted { job: JOB, round: 5, side: HandoverSide::Giver },
            r#"{"Wanted":{"job":1,"round":5,"side":"Giver"}}"#,
        ),
        (
            Message::Void { job: JOB, round: 5, side: HandoverSide::Giver },
            r#"{"Void":{"job":1,"round":5,"side":"Giver"}}"#,
        ),
        (
            Message::Assigned { job: JOB, copy: 6, round: 5, purpose: HandoverPurpose::Adopt },
            r#"{"Assigned":{"job":1,"copy":6,"round":5,"purpose":"Adopt"}}"#,
        ),
        (
            Message::Claim { job: JOB, of: PEER, round: 5, term: TERM },
            r#"{"Claim":{"job":1,"of":2,"round":5,"term":{"number":3,"server":2}}}"#,
        ),
        (
            Message::Adopted { job: JOB, term: TERM },
            r#"{"Adopted":{"job":1,"term":{"number":3,"server":2}}}"#,
        ),
        (Message::Heartbeat { open_from: 5 }, r#"{"Heartbeat":{"open_from":5}}"#),
        (
            Message::State(report),
            r#"{"State":{"unusable":0,"free":{"memory":"0 B","memory_in_all":"0 B","lines":0,"lines_in_all":0,"places":0,"waiting":0},"waiting":6,"call_cost":"7 s"}}"#,
        ),
        (Message::WorkWanted { lines: 6, taken: 5 }, r#"{"WorkWanted":{"lines":6,"taken":5}}"#),
        (
            Message::CanTake { lines: 6, taken: 5, number: 7 },
            r#"{"CanTake":{"lines":6,"taken":5,"number":7}}"#,
        ),
        (Message::QueueRuns, r#""QueueRuns""#),
        (Message::Search(CLIENT), r#"{"Search":4}"#),
        (Message::Read(JOB), r#"{"Read":1}"#),
        (
            Message::Own { letter: 'A', job: JOB, value: 6 },
            r#"{"Own":{"letter":"A","job":1,"value":6}}"#,
        ),
    ]);
}

#[test]
fn timers_keep_their_text() {
    assert_variants_stored_as(&[
        (Timer::Answers(JOB), r#"{"Answers":1}"#),
        (Timer::LineUse(JOB), r#"{"LineUse":1}"#),
        (Timer::Redial(JOB), r#"{"Redial":1}"#),
        (Timer::Retry(JOB), r#"{"Retry":1}"#),
        (Timer::Expiry(JOB), r#"{"Expiry":1}"#),
        (Timer::Lease { asker: PEER, job: JOB }, r#"{"Lease":{"asker":2,"job":1}}"#),
        (Timer::Heartbeat, r#""Heartbeat""#),
        (Timer::State, r#""State""#),
        (Timer::Silence(PEER), r#"{"Silence":2}"#),
    ]);
}

#[test]
fn diagnoses_keep_their_text() {
    assert_variants_stored_as(&[
        (DiagnosisReason::Job(JOB), r#"{"Job":1}"#),
        (DiagnosisReason::WayOf(JOB), r#"{"WayOf":1}"#),
        (
            DiagnosisReason::Peer { asker: PEER, about: RequestTopic::LineUse, job: JOB, round: 5 },
            r#"{"Peer":{"asker":2,"about":"LineUse","job":1,"round":5}}"#,
        ),
        (DiagnosisReason::Work, r#""Work""#),
        (DiagnosisReason::State, r#""State""#),
    ]);
    assert_variants_stored_as(&[
        (RequestTopic::Trouble(Part::Line), r#"{"Trouble":"Line"}"#),
        (RequestTopic::LineUse, r#""LineUse""#),
    ]);
}

#[test]
fn parts_keep_their_text() {
    assert_variants_stored_as(&[
        (Part::Disk, r#""Storage""#),
        (Part::Line, r#""Line""#),
        (Part::Modem, r#""Unit""#),
        (Part::Imaging, r#""Imaging""#),
    ]);
    for (part, bits) in
        [(Part::Disk, "1"), (Part::Line, "2"), (Part::Modem, "4"), (Part::Imaging, "8")]
    {
        assert_eq!(serde_json::to_string(&Parts::of(&[part])).unwrap(), bits);
    }
}

#[test]
fn call_outcomes_keep_their_text() {
    assert_variants_stored_as(&[
        (CallEnd::Complete, r#""Complete""#),
        (CallEnd::NotDialled, r#""NotDialled""#),
        (CallEnd::ModemFailed, r#""UnitFailed""#),
        (CallEnd::Busy, r#""Busy""#),
        (CallEnd::NoAnswer, r#""NoAnswer""#),
        (CallEnd::Broken, r#""Broken""#),
        (CallEnd::Unconfirmed, r#""Unconfirmed""#),
    ]);
    assert_variants_stored_as(&[
        (CallResult::Sent, r#""Sent""#),
        (CallResult::Busy, r#""Busy""#),
        (CallResult::NoAnswer, r#""NoAnswer""#),
        (CallResult::Broken, r#""Broken""#),
        (CallResult::TimedOut, r#""TimedOut""#),
        (CallResult::NoLine, r#""NoLine""#),
        (CallResult::DiskFailed, r#""StorageFailed""#),
        (CallResult::Unknown, r#""Unknown""#),
    ]);
}

#[test]
fn nodes_and_handovers_keep_their_text() {
    assert_variants_stored_as(&[
        (Node::Server(PEER), r#"{"Server":2}"#),
        (Node::Client(CLIENT), r#"{"Terminal":4}"#),
        (Node::Facsimile(FacsimileId(6)), r#"{"Facsimile":6}"#),
    ]);
    assert_variants_stored_as(&[
        (Request::Send(FacsimileId(6)), r#"{"Send":6}"#),
        (Request::Keep(CLIENT), r#"{"Keep":4}"#),
    ]);
    assert_variants_stored_as(&[
        (HandoverPurpose::Help, r#""Help""#),
        (HandoverPurpose::Mirror, r#""Mirror""#),
        (HandoverPurpose::Adopt, r#""Adopt""#),
    ]);
    assert_variants_stored_as(&[
        (HandoverSide::Giver, r#""Giver""#),
        (HandoverSide::Taker, r#""Taker""#),
    ]);
}
