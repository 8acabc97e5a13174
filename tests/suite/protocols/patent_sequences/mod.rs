//! Tests of the patent's message sequences. They cover its figures as published, and variants in
//! which the servers swap roles (the patent says that help works "in every direction") or in which
//! the patent specifies no behaviour. These are black-box tests of the output of
//! `faxsim trace --format letters`. Each line of that output holds a message's sender, its
//! receiver, the letter by which the patent labels it, and the medium (`lan` or `pstn`).
//! `docs/node-format.md` lists the letters. The numbers in names such as `server14` are the patent's
//! reference numerals.
//!
//! Each test lists the regressions in `src/protocol` that it detects: see [`golden::Regression`].

mod claims;
mod disk;
mod golden;
mod sending;

use golden::{Regression, assert_sequence, sequences, trace_letters};

/// Figures 6 and 7 of the patent: a standalone server, without peers.
#[test]
fn conventional_server_sends_and_reports() {
    let expected = "pc52 server58 a lan | server58 fax57 k pstn | server58 pc52 m lan";
    assert_figure("conventional", expected, &[Regression::ResultNotReported]);
}

/// Figure 2.
#[test]
fn embodiment_1_disk_runs_out_while_receiving() {
    let expected = "fax57 server14 a pstn | server14 server15 b lan | server14 server16 b lan
        | server15 server14 c lan | server16 server14 b lan | server14 server15 a lan
        | server15 server14 d lan | server14 pc52 e lan | pc52 server14 f lan
        | server14 server15 g lan | server15 pc52 a lan | server15 server14 h lan";
    let detects = [
        Regression::PeersNotifiedInReverse,
        Regression::NoDiagnosisStarted,
        Regression::EveryAnswerPositive,
        Regression::FirstAnswerConcludes,
        Regression::NoReceptionComplete,
        Regression::NoImageReceived,
        Regression::ForwardedRequestIgnored,
        Regression::NoTransferComplete,
        Regression::WaitingPageNotRelayed,
    ];
    assert_figure("embodiment-1", expected, &detects);
}

/// Figure 3.
#[test]
fn embodiment_2_the_line_is_busy() {
    let expected = "pc52 server14 a lan | server14 server15 i lan | server14 server16 i lan
        | server15 server14 j lan | server16 server14 i lan | server14 server15 k lan
        | server15 fax57 k pstn | server15 server14 m lan | server14 pc52 m lan";
    let detects =
        [Regression::NotEncodedFirst, Regression::HelpsWithoutLine, Regression::ResultNotReported];
    assert_figure("embodiment-2", expected, &detects);
}

/// Figure 4. The modem is the server's modem, which the patent calls "FAX communication
/// control".
#[test]
fn embodiment_3_the_modem_has_failed() {
    let expected = "pc52 server14 a lan | server14 server15 n lan | server14 server16 n lan
        | server15 server14 p lan | server16 server14 q lan | server14 server15 k lan
        | server15 fax57 k pstn | server15 server14 m lan | server14 pc52 m lan";
    let detects =
        [Regression::NotEncodedFirst, Regression::HelpsWithoutModem, Regression::ResultNotReported];
    assert_figure("embodiment-3", expected, &detects);
}

/// Figure 5.
#[test]
fn embodiment_4_the_lan_is_congested() {
    let expected = "fax57 server14 a pstn | server14 server15 b lan | server14 server16 b lan
        | server15 server14 c lan | server16 server14 b lan | server14 server15 n lan
        | server15 server14 j lan | server14 server15 a pstn | server15 server14 d lan
        | server14 pc52 e lan | pc52 server14 f lan | server14 server15 g lan
        | server15 pc52 a lan | server15 server14 h lan";
    let detects = [Regression::ImageStaysOnLan, Regression::EverythingLeavesLan];
    assert_figure("embodiment-4", expected, &detects);
}

/// Claim 5: the questions and answers about disk space and lines, the image data for the peer, and
/// the forwarded request for the image (**g**) bypass the congested LAN. The peer's confirmations
/// (**d** and **h**) and all traffic to and from the client still use the LAN.
#[test]
fn claim_5_everything_goes_over_the_pstn() {
    let expected = "fax57 server14 a pstn | server14 server15 b pstn | server14 server16 b pstn
        | server15 server14 c pstn | server16 server14 b pstn | server14 server15 n pstn
        | server15 server14 j pstn | server14 server15 a pstn | server15 server14 d lan
        | server14 pc52 e lan | pc52 server14 f lan | server14 server15 g pstn
        | server15 pc52 a lan | server15 server14 h lan";
    assert_figure(
        "claim-5",
        expected,
        &[Regression::ImageStaysOnLan, Regression::ControlStaysOnLan],
    );
}

/// Asserts that tracing the built-in `scenario` prints exactly `expected`, whose lines are
/// separated by `|`.
fn assert_figure(scenario: &str, expected: &str, detects: &[Regression]) {
    let lines: Vec<_> = expected.split('|').map(str::trim).collect();
    assert_sequence(
        scenario,
        &trace_letters(scenario, &[], ""),
        &(lines.join("\n") + "\n"),
        detects,
    );
}

// The built-in scenarios without changes (`as-shipped`), compared with golden files.
sequences! {
    embodiment_5_all_three_diagnoses_in_sequence {
        scenario: "embodiment-5", change: "as-shipped", set: [],
        detects: [LastOfferTaken, NotEncodedFirst, NoReceptionComplete],
    }
    claim_4_each_server_helps_the_other {
        scenario: "claim-4", change: "as-shipped", set: [],
        detects: [LastOfferTaken, NotEncodedFirst, NoReceptionComplete],
    }
}

/// A golden file that no test reads proves nothing.
#[test]
fn every_golden_file_belongs_to_a_test() {
    let mut known: Vec<String> = [VARIANTS, disk::VARIANTS, sending::VARIANTS, claims::VARIANTS]
        .iter()
        .flat_map(|variants| variants.iter().map(golden::Variant::file_name))
        .collect();
    known.sort();
    assert_eq!(golden::file_names(), known);
}
