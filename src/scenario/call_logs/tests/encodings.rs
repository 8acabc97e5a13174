//! Logs in Windows-1252 read unless a result depends on their undecodable bytes.

use encoding_rs::WINDOWS_1252;

use super::{read, read_with, with_mapping, written_calls};
use crate::scenario::call_logs::{CallLog, ReadOptions};

const PROBLEM: &str = "invalid UTF-8, possibly Latin-1 or Windows-1252; save the file as UTF-8";
const TABLE: &str = "\
Gesprächsliste März
Start;Direction;Caller;Callee;Duration;Status;Caller name;Gebühr (€)
2026-03-02 09:00:00;outgoing;5550100;5550201;60;completed;Müller;2€
2026-03-02 09:10:00;outgoing;Möller <5550100>;5550202;70;completed;Möller;2€
2026-03-02 09:20:00;incoming;5550203;5550100;80;busy;Faxgerät;0€
Übertrag;;;;;;;4€
";

fn read_windows_1252(text: &str, options: &ReadOptions) -> Result<CallLog, String> {
    read_with(&[&WINDOWS_1252.encode(text).0], options)
}

fn error_for(text: &str) -> String {
    read_windows_1252(text, &ReadOptions::default()).map(|_| ()).unwrap_err()
}

#[test]
fn titles_names_and_prices_do_no_harm() {
    let log = read_windows_1252(TABLE, &ReadOptions::default()).unwrap();
    assert_eq!(log.calls.len() + log.other_calls.len(), 3);
    assert_eq!(written_calls(&log), written_calls(&read(TABLE)));
}

#[test]
fn cells_that_are_used_are_an_error() {
    for (cell, replacement, place) in [
        ("5550202", "Jäger", "4:47"),
        ("busy", "occupé", "5:49"),
        ("incoming", "reçu", "5:21"),
        ("2026-03-02 09:10:00", "2 März 2026 09:10:00", "4:1"),
    ] {
        assert_eq!(
            error_for(&TABLE.replace(cell, replacement)),
            format!("log0:{place}: {PROBLEM}")
        );
    }
}

#[test]
fn column_of_undecodable_results_is_not_passed_over() {
    let table = TABLE.replace("completed", "réussi").replace("busy", "échec");
    assert_eq!(error_for(&table), format!("log0:3:49: {PROBLEM}"));
}

#[test]
fn headings_that_give_a_meaning_are_an_error() {
    for (heading, replacement) in [("Duration", "Durée"), ("Start", "Début"), ("Status", "État")]
    {
        assert_eq!(error_for(&TABLE.replace(heading, replacement)), format!("log0:2:1: {PROBLEM}"));
    }
}

#[test]
fn unrecognised_table_names_the_encoding_as_a_possible_cause() {
    let error = error_for("x;y;z\n1;2;Müller\n");
    assert!(error.contains("unrecognised call log format"), "{error}");
    assert!(error.ends_with(&format!("The cause may be in line 2: {PROBLEM}")), "{error}");
}

#[test]
fn names_are_an_error_if_a_rule_needs_their_letters() {
    let read_by_rule = |name: &str| {
        let mapping = format!("rules = [{{ is = \"fax\", caller-name = \"{name}\" }}]");
        read_windows_1252(TABLE, &with_mapping(&mapping)).map(|_| ())
    };
    assert_eq!(read_by_rule("Miller"), Ok(()));
    assert_eq!(read_by_rule("Müller"), Err(format!("log0:4:30: {PROBLEM}")));
}

#[test]
fn hylafax_rows_need_only_the_fields_that_are_used() {
    let row = |job_tag: &str, sender: &str| {
        format!(
            "03/30/08 03:38\tSEND\t1\tttyS0\t5\t{job_tag}\t{sender}\t555\t\t0\t1\t0:57\t0:42\t\n"
        )
    };
    let log = read_windows_1252(&row("Büro", "ann"), &ReadOptions::default()).unwrap();
    assert_eq!(log.calls.len(), 1);
    assert_eq!(error_for(&row("", "Müller")), format!("log0:1:32: {PROBLEM}"));
}

#[test]
fn utf16_without_a_byte_order_mark_is_named() {
    let bytes: Vec<_> = TABLE.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let error = read_with(&[&bytes], &ReadOptions::default()).map(|_| ()).unwrap_err();
    assert_eq!(
        error,
        "line 1: this looks like UTF-16 without a byte order mark; save the file as UTF-8"
    );
}
