use super::*;

#[test]
fn news_of_jobs_read_well() {
    let sentences = [
        JobNews::NotAnswered("server14"),
        JobNews::Unhelped("server14"),
        JobNews::SetAside("server15", vec![Part::Storage, Part::Line], "server14"),
        JobNews::FreeAgain("server15", "server14"),
        JobNews::TransferBroken("server14", "server15"),
        JobNews::Disturbed("server14", "server15", 'd', Mishap::Lost),
        JobNews::Disturbed("server15", "pc52", 'm', Mishap::Doubled),
        JobNews::PageConfirmed("server15", 3),
        JobNews::Held("server14", true),
        JobNews::Held("server14", false),
        JobNews::HeldNoMore("server14"),
        JobNews::CallFailed("server14", CallTrouble::Busy),
        JobNews::CallFailed("server14", CallTrouble::UnitFailed),
        JobNews::InDoubt("server14"),
        JobNews::Settled(End::Delivered, 92.0),
        JobNews::Settled(End::Lost, 92.0),
    ]
    .map(|news| news.sentence(7));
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
fn what_goes_wrong_without_time_reads_well() {
    let of_a_job = [
        JobNews::MessageLost("s0", "t0", 'e'),
        JobNews::MessageTwice("s0", "s1", 'b'),
        JobNews::TakenUnheard("s0", "t0"),
        JobNews::GivenUpCalling,
        JobNews::TimerOver("s0", "the answers"),
    ]
    .map(|news| news.sentence(7));
    let expected = [
        "The message of s0 to t0 about job 7 is lost (e).",
        "The message of s0 to s1 about job 7 comes twice (b).",
        "s0 does not hear that t0 has taken what it told of job 7.",
        "The facsimile does not call with job 7 any more.",
        "The timer of s0 for the answers of job 7 runs out.",
    ];
    assert_eq!(of_a_job, expected);
    let of_the_network = [
        NetworkNews::StopsForGood("s0"),
        NetworkNews::Congestion("s0", true),
        NetworkNews::Congestion("s0", false),
        NetworkNews::DrainEnds("s0"),
        NetworkNews::MessageLost("s0", "s1", 't'),
        NetworkNews::MessageTwice("s0", "s1", 't'),
        NetworkNews::TimerOver("s0", "the next heartbeat"),
        NetworkNews::Silence("s0", "s1"),
        NetworkNews::LawBroken("no job is lost: job 1 is"),
    ]
    .map(|news| news.to_string());
    let expected = [
        "s0 stops for good, and what it has stored is gone.",
        "s0 finds its LAN congested.",
        "s0 finds its LAN congested no longer.",
        "s0 is no longer to be taken out of use.",
        "A message of s0 to s1 is lost (t).",
        "A message of s0 to s1 comes twice (t).",
        "The timer of s0 for the next heartbeat runs out.",
        "s0 has heard nothing from s1 for too long.",
        "Violated: no job is lost: job 1 is.",
    ];
    assert_eq!(of_the_network, expected);
}

#[test]
fn what_fails_and_works_again_is_named() {
    let sentences = [
        NetworkNews::Fails(Thing::Server("server14")),
        NetworkNews::Works(Thing::Server("server14")),
        NetworkNews::Fails(Thing::Line("server14", 2)),
        NetworkNews::Works(Thing::Line("server14", 2)),
        NetworkNews::Fails(Thing::Hook("server14", 2)),
        NetworkNews::Works(Thing::Hook("server14", 2)),
        NetworkNews::Fails(Thing::Storage("server14")),
        NetworkNews::GoesSlow("server14"),
        NetworkNews::SlowNoMore("server14"),
        NetworkNews::Works(Thing::Imaging("server14")),
        NetworkNews::Works(Thing::Link("bridge13")),
        NetworkNews::Calls("server14", "server15"),
        NetworkNews::Reach("server14", "server15", Reach::Dead),
        NetworkNews::Reach("server14", "server15", Reach::Lan),
        NetworkNews::CanTake("server14", "queue", 0),
        NetworkNews::CanTake("server14", "queue", 1),
        NetworkNews::CanTake("server14", "queue", 2),
        NetworkNews::AsksWhat("queue", "server14"),
        NetworkNews::Searches("pc52", "server14", "pc52"),
        NetworkNews::Searches("server14", "queue", "pc52"),
    ]
    .map(|news| news.to_string());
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
