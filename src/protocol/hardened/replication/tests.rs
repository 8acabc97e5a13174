//! The text in which live journals and action logs store the custom values of replication. It never
//! changes, whatever the Rust names become.

use smallvec::SmallVec;

use super::bypass::BypassMessage;
use super::record::{
    Appointment, Custody, Errand, Phase, Progress, Record, RecordMessage, Release, Vote,
};
use super::timers::{ReplicationTimer, record_timer};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::protocol::tests::stored_text::assert_variants_stored_as;
use crate::protocol::{CallResult, CustomValue, Term};

// Flags that are left out when false are set, so that their names appear.
const RECORD: Record =
    Record { progress: Progress { may_be_outdated: true, ..Progress::NEW }, ..Record::NONE };
const VOTE: Vote = Vote {
    promise: Term::NONE,
    record: RECORD,
    custody: Custody::Holds,
    is_verified: true,
    is_only_bypassed: true,
    is_draining: false,
    vouches_for_peers: true,
};
const RELEASE: Release =
    Release { term: Term::NONE, version: 1, keeps_record: true, is_withdrawal: true };

#[test]
fn record_messages_keep_their_text() {
    let appointment = Appointment {
        record: RECORD,
        members: SmallVec::from([(ServerId(2), true)]),
        is_verified: true,
        is_takeover: true,
        needs_renewal: true,
    };
    assert_variants_stored_as(&[
        (
            RecordMessage::Update {
                record: RECORD,
                errand: Errand::Note,
                is_verified: true,
                by_phone: true,
            },
            r#"{"Update":{"record":{"term":{"number":0,"server":0},"version":0,"progress":{"phase":"Queued","calls":0,"failures":{"dials":0,"tries":0},"in_doubt":false,"is_accepted":false,"may_be_outdated":true}},"errand":"Note","is_verified":true,"by_phone":true}}"#,
        ),
        (
            RecordMessage::Claim { term: Term::NONE, by_phone: true },
            r#"{"Claim":{"term":{"number":0,"server":0},"by_phone":true}}"#,
        ),
        (
            RecordMessage::Vote(VOTE),
            r#"{"Vote":{"promise":{"number":0,"server":0},"record":{"term":{"number":0,"server":0},"version":0,"progress":{"phase":"Queued","calls":0,"failures":{"dials":0,"tries":0},"in_doubt":false,"is_accepted":false,"may_be_outdated":true}},"custody":"Holds","is_verified":true,"is_only_bypassed":true,"is_draining":false,"vouches_for_peers":true}}"#,
        ),
        (
            RecordMessage::Poll(VOTE),
            r#"{"Poll":{"promise":{"number":0,"server":0},"record":{"term":{"number":0,"server":0},"version":0,"progress":{"phase":"Queued","calls":0,"failures":{"dials":0,"tries":0},"in_doubt":false,"is_accepted":false,"may_be_outdated":true}},"custody":"Holds","is_verified":true,"is_only_bypassed":true,"is_draining":false,"vouches_for_peers":true}}"#,
        ),
        (
            RecordMessage::Appoint(appointment),
            r#"{"Appoint":{"record":{"term":{"number":0,"server":0},"version":0,"progress":{"phase":"Queued","calls":0,"failures":{"dials":0,"tries":0},"in_doubt":false,"is_accepted":false,"may_be_outdated":true}},"members":[[2,true]],"is_verified":true,"is_takeover":true,"needs_renewal":true}}"#,
        ),
        (
            RecordMessage::Release { release: RELEASE, by_phone: true },
            r#"{"Release":{"release":{"term":{"number":0,"server":0},"version":1,"keeps_record":true,"is_withdrawal":true},"by_phone":true}}"#,
        ),
        (
            RecordMessage::Released(RELEASE),
            r#"{"Released":{"term":{"number":0,"server":0},"version":1,"keeps_record":true,"is_withdrawal":true}}"#,
        ),
        (RecordMessage::LineFreed, r#""LineFreed""#),
    ]);
    assert_variants_stored_as(&[
        (Phase::Queued, r#""Queued""#),
        (Phase::Retrying(CallResult::Busy), r#"{"Retrying":"Busy"}"#),
        (Phase::Dialling, r#""Dialling""#),
        (Phase::Ended(CallResult::Sent), r#"{"Ended":"Sent"}"#),
        (Phase::Closed, r#""Closed""#),
    ]);
    assert_variants_stored_as(&[
        (Errand::Note, r#""Note""#),
        (Errand::Store(Bytes::ZERO), r#"{"Store":"0 B"}"#),
        (Errand::Keep, r#""Keep""#),
        (Errand::StoreOverdue, r#""StoreOverdue""#),
    ]);
    assert_variants_stored_as(&[
        (Custody::Holds, r#""Holds""#),
        (Custody::Lacks, r#""Lacks""#),
        (Custody::Ready, r#""Ready""#),
        (Custody::Receiving, r#""Receiving""#),
        (Custody::Full, r#""Full""#),
        (Custody::Unavailable, r#""Unavailable""#),
    ]);
}

#[test]
fn record_messages_keep_their_labels() {
    for (errand, label) in [
        (Errand::Note, "Note: queued, 0.0"),
        (Errand::Store(Bytes::ZERO), "Store: queued, 0.0"),
        (Errand::Keep, "Keep: queued, 0.0"),
        (Errand::StoreOverdue, "Store: queued, 0.0"),
    ] {
        let update =
            RecordMessage::Update { record: RECORD, errand, is_verified: true, by_phone: false };
        assert_eq!(format!("{update:?}"), label);
    }
    for (custody, word) in [
        (Custody::Holds, "holds"),
        (Custody::Lacks, "lacks"),
        (Custody::Ready, "ready"),
        (Custody::Receiving, "receiving"),
        (Custody::Full, "full"),
        (Custody::Unavailable, "unavailable"),
    ] {
        let vote = RecordMessage::Vote(Vote { custody, ..VOTE });
        assert_eq!(format!("{vote:?}"), format!("Vote: queued, 0.0 in term 0, {word}"));
    }
}

#[test]
fn bypass_messages_and_timers_keep_their_text() {
    assert_variants_stored_as(&[
        (BypassMessage::Announce(1), r#"{"Announce":1}"#),
        (BypassMessage::Acknowledge(1), r#"{"Acknowledge":1}"#),
    ]);
    assert_variants_stored_as(&[
        (ReplicationTimer::Acceptance, r#""Acceptance""#),
        (ReplicationTimer::Bypass, r#""Bypass""#),
    ]);
    assert_eq!(
        serde_json::to_string(&record_timer(JobId(1))).unwrap(),
        r#"{"Lease":{"asker":{"type":"faxsim::protocol::hardened::replication::RecordTimer","json":"null","label":"record","bytes":4},"job":1}}"#
    );
}

#[test]
fn types_keep_their_names() {
    assert_eq!(
        RecordMessage::stored_type_name(),
        "faxsim::protocol::hardened::replication::record::RecordMessage"
    );
    assert_eq!(BypassMessage::stored_type_name(), "faxsim::protocol::hardened::BypassMessage");
    assert_eq!(
        ReplicationTimer::stored_type_name(),
        "faxsim::protocol::hardened::ReplicationTimer"
    );
}
