//! Snapshots of the sentences and tables of `run`.

use insta::assert_snapshot;

use super::samples::{self, NORTH};
use super::{details, page, page_text, screen, section};
use crate::base::ids::{Part, TrunkId};
use crate::record::Record;
use crate::record::causes::{Cause, FailureReason};
use crate::record::events::Direction::Outgoing;
use crate::record::findings::{FaxCounts, HarmKind, HarmReason};
use crate::record::reruns::{EffectVerdict, HarmOutcome, ReliefKind};
use crate::record::takeovers::TakeoverReason;

fn assert_screen(name: &str, record: &Record) {
    assert_snapshot!(format!("{name}_screen"), screen(record));
}

#[test]
fn quiet_day() {
    assert_screen("quiet_day", &samples::quiet_day());
}

#[test]
fn overload_with_tested_causes() {
    assert_screen("overload", &samples::overload());
}

#[test]
fn outage_with_takeovers() {
    let record = samples::outage();
    assert_screen("outage", &record);
    assert_snapshot!("outage_all", details(&record));
    assert_snapshot!("outage_page", page_text(&page(&record)));
}

#[test]
fn warnings() {
    assert_screen("warnings", &samples::day_with_warnings());
}

#[test]
fn headlines() {
    let delivered = FaxCounts { offered: 30, delivered: 30, ..FaxCounts::default() };
    let mixed = FaxCounts { delivered: 20, unread: 4, not_due: 1, late: 1, ..delivered };
    let mut headlines = Vec::new();
    for faxes in [
        FaxCounts { duplicates: 24, ..delivered },
        FaxCounts { lost: 3, rejected: 1, failed: 1, ..mixed },
        FaxCounts { offered: 1, lost: 1, ..FaxCounts::default() },
    ] {
        let mut record = samples::quiet_day();
        record.findings.faxes = faxes;
        headlines.push(details(&record).lines().next().unwrap().to_owned());
    }
    assert_snapshot!(headlines.join("\n"));
}

#[test]
fn reasons_for_takeovers() {
    let mut record = samples::quiet_day();
    for reason in [
        TakeoverReason::DiskFull,
        TakeoverReason::DiskDown,
        TakeoverReason::LinesBusy,
        TakeoverReason::LinesDown,
        TakeoverReason::TrunkDown,
        TakeoverReason::ModemDown,
        TakeoverReason::Rendering,
        TakeoverReason::HigherCost,
        TakeoverReason::Drained,
        TakeoverReason::ServerDown,
        TakeoverReason::Unreachable,
    ] {
        record.taken_over.push(samples::taken_over(reason, 1));
    }
    record.taken_over[0].kind.is_over_pstn = true;
    assert_snapshot!(section(&record, "Takeovers"));
}

#[test]
fn changes_of_reruns() {
    let mut record = samples::quiet_day();
    let reason = HarmReason::Failure(FailureReason::Busy);
    samples::set_harms(&mut record, vec![samples::harm(HarmKind::Failed, Outgoing, 9, reason)]);
    let cure = samples::effect(HarmOutcome::Undelivered, Outgoing, 9, (1, EffectVerdict::Helps));
    let trunk = Some(Part::Trunk(TrunkId(0)));
    for (kind, name, part) in [
        (ReliefKind::Fault, "carrier", trunk),
        (ReliefKind::Drain, "patch", Some(Part::Server(NORTH))),
        (ReliefKind::SendWindow, "letters", None),
        (ReliefKind::Voice, "", trunk),
        (ReliefKind::CallRate, "", trunk),
        (ReliefKind::Disk, "", Some(Part::Disk(NORTH))),
        (ReliefKind::Setting, "trunks.sip.outgoing-only=0", None),
    ] {
        samples::add_rerun(&mut record, kind, name, part, vec![cure]);
    }
    assert_snapshot!(section(&record, "Harmed faxes"));
}

/// The page has one heading on the main delay, and one on the time within which faxes were delivered.
#[test]
fn headings_on_delays() {
    let mut headings = Vec::new();
    for (cause, seconds, failed_part, undelivered) in [
        (Cause::Down, 100.0, Some(Part::Modem(NORTH)), 0),
        (Cause::Down, 100.0, Some(Part::Line(NORTH)), 0),
        (Cause::Peers, 100.0, None, 0),
        (Cause::Later, 400.0, None, 0),
        (Cause::Disk, 100.0, None, 0),
        (Cause::Coding, 1_000.0, None, 0),
        (Cause::Caller, 100.0, None, 48),
        (Cause::Pause, 100.0, None, 350),
    ] {
        let mut record = samples::quiet_day();
        samples::set_waits(&mut record, cause, seconds);
        record.findings.outages.extend(failed_part.map(samples::outage_of));
        record.outgoing.delivered -= undelivered;
        let text = page_text(&page(&record));
        let own = text.lines().filter(|line| line.starts_with("# ")).skip(2).take(2);
        headings.push(own.collect::<Vec<_>>().join(" "));
    }
    assert_snapshot!(headings.join("\n"));
}
