//! Tests the wording of job and network events. A job is one fax, and a facsimile is a remote fax
//! machine. A character such as `'d'` is the one-letter code of a message type, which the sentence
//! shows in parentheses.
//!
//! Sentences that `.story` files can contain are compared in their earlier wording. The golden stories
//! show the current one.
use super::*;
use crate::migrate::story::in_earlier_wording;

fn message_fault<'a>(
    from: &'a str,
    to: &'a str,
    letter: char,
    fault: MessageFault,
) -> JobEvent<'a> {
    JobEvent::Disturbed { from, to, letter, label: None, fault }
}

#[test]
fn job_events_match_stored_stories() {
    let sentences = [
        JobEvent::NotAnswered("server14"),
        JobEvent::Unhelped("server14"),
        JobEvent::SetAside("server15", vec![Part::Disk, Part::Line], "server14"),
        JobEvent::FreeAgain("server15", "server14"),
        JobEvent::TransferBroken("server14", "server15"),
        message_fault("server14", "server15", 'd', MessageFault::Lost),
        message_fault("server15", "pc52", 'm', MessageFault::Duplicated),
        JobEvent::PageConfirmed("server15", 3),
        // The flag is whether the server signals RNR (receiver not ready).
        JobEvent::Held("server14", true),
        JobEvent::Held("server14", false),
        JobEvent::HeldNoMore("server14"),
        JobEvent::CallFailed("server14", CallFailure::Busy),
        JobEvent::CallFailed("server14", CallFailure::ModemFailed),
        JobEvent::InDoubt("server14"),
        // The number is the time in seconds since the job was offered.
        JobEvent::Settled(JobEnd::Delivered, 92.0),
        JobEvent::Settled(JobEnd::Lost, 92.0),
    ]
    .map(|event| in_earlier_wording(&event.sentence(7)));
    let expected = [
        "server14 does not answer the call that brings job 7.",
        "Nobody can help server14 with job 7 now.",
        "server15 sets room and a line aside for job 7 of server14.",
        "What server15 set aside for job 7 of server14 and did not use is free again.",
        "The transfer of job 7 from server14 to server15 breaks off.",
        "What server14 tells server15 of job 7 (d) gets lost on its way.",
        "What server15 tells pc52 of job 7 (m) comes, and comes once more later.",
        "Page 3 of job 7 is confirmed in the call of server15.",
        "server14 keeps the facsimile of job 7 waiting (RNR).",
        "server14 keeps the facsimile of job 7 waiting.",
        "server14 keeps the facsimile of job 7 waiting no longer.",
        "server14 finds the facsimile of job 7 busy.",
        "The call of server14 for job 7 breaks off: its FAX unit has failed.",
        "server14 can't tell whether the facsimile has job 7.",
        "Job 7 is delivered, 1 min 32 s after it came.",
        "Job 7 is lost: it exists nowhere any more.",
    ];
    assert_eq!(sentences, expected);
}

#[test]
fn model_checker_events_have_the_expected_wording() {
    // The model checker names its servers `s0`, `s1`, ... and its client PCs `t0`, `t1`, ...
    let job_sentences = [
        message_fault("s0", "t0", 'e', MessageFault::Lost),
        message_fault("s0", "s1", 'b', MessageFault::Duplicated),
        JobEvent::TakenUnheard("s0", "t0"),
        JobEvent::GivenUpCalling,
        JobEvent::TimerOver("s0", "answer"),
    ]
    .map(|event| event.sentence(7));
    let expected = [
        "The message from s0 to t0 about job 7 (e) is lost.",
        "The message from s0 to s1 about job 7 (b) is duplicated.",
        "s0 misses t0's acknowledgement for job 7.",
        "The caller of job 7 stops redialling.",
        "The answer timer for job 7 fires at s0.",
    ];
    assert_eq!(job_sentences, expected);
    let network_sentences = [
        NetworkEvent::StopsForGood("s0"),
        NetworkEvent::Congestion("s0", true),
        NetworkEvent::Congestion("s0", false),
        NetworkEvent::DrainEnds("s0"),
        NetworkEvent::TimerOver("s0", "heartbeat"),
        NetworkEvent::Silence("s0", "s1"),
        NetworkEvent::InvariantViolated("no fax is lost: job 1 is"),
    ]
    .map(|event| event.to_string());
    let expected = [
        "s0 fails permanently, and its disk is lost.",
        "s0 finds its LAN congested.",
        "s0 finds its LAN no longer congested.",
        "s0 stops draining and returns to service.",
        "The heartbeat timer fires at s0.",
        "s0 has heard nothing from s1 for too long.",
        "Violated: no fax is lost: job 1 is.",
    ];
    assert_eq!(network_sentences, expected);
}

#[test]
fn network_events_match_stored_stories() {
    let sentences = [
        NetworkEvent::Fails(NetworkComponent::Server("server14")),
        NetworkEvent::Works(NetworkComponent::Server("server14")),
        NetworkEvent::Fails(NetworkComponent::Line("server14", 2)),
        NetworkEvent::Works(NetworkComponent::Line("server14", 2)),
        NetworkEvent::Fails(NetworkComponent::Hook("server14", 2)),
        NetworkEvent::Works(NetworkComponent::Hook("server14", 2)),
        NetworkEvent::Fails(NetworkComponent::Disk("server14")),
        NetworkEvent::GoesSlow("server14"),
        NetworkEvent::SlowNoMore("server14"),
        NetworkEvent::Works(NetworkComponent::Imaging("server14")),
        NetworkEvent::Works(NetworkComponent::Link("bridge13")),
        NetworkEvent::Calls("server14", "server15"),
        NetworkEvent::Reach("server14", "server15", Reachability::Dead),
        NetworkEvent::Reach("server14", "server15", Reachability::Lan),
        NetworkEvent::CanTake("server14", "queue", 0),
        NetworkEvent::CanTake("server14", "queue", 1),
        NetworkEvent::CanTake("server14", "queue", 2),
        NetworkEvent::AsksWhat("queue", "server14"),
        NetworkEvent::Searches("pc52", "server14", "pc52"),
        NetworkEvent::Searches("server14", "queue", "pc52"),
    ]
    .map(|event| in_earlier_wording(&event.to_string()));
    let expected = [
        "server14 stops.",
        "server14 runs again.",
        "Line 2 of server14 is out of use.",
        "Line 2 of server14 can be used again.",
        "Line 2 of server14 stays busy after its call.",
        "Line 2 of server14 is idle at last.",
        "The storage of server14 fails and loses everything.",
        "The image processing of server14 goes slow.",
        "The image processing of server14 has its own pace again.",
        "The image processing of server14 works again.",
        "bridge13 works again.",
        "server14 calls server15, of which it hears nothing by the LAN (t by the public line).",
        "server14 takes server15 for dead.",
        "server14 reaches server15 by the LAN again.",
        "server14 can take no document from queue now (l).",
        "server14 can take a document from queue (l).",
        "server14 can take 2 documents from queue (l).",
        "queue asks server14 how many documents it can take (o).",
        "pc52 asks server14 what has come for it (S).",
        "server14 asks queue what has come for pc52 (S).",
    ];
    assert_eq!(sentences, expected);
}
