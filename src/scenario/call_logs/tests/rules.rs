//! Tests the rules for doubtful rows, and the options that settle them.

use super::super::reading::{INTERNAL_CALLS, INVALID_ROWS, STRAY_DATES, STUCK_CALLS};
use super::*;

/// Returns a table of `count` calls, ten minutes apart. `row` gives the cells after the start.
pub(super) fn table(header: &str, count: u64, row: impl Fn(u64) -> String) -> String {
    let start = |index: u64| Date::from_ymd(2026, 3, 2).unwrap() + Span::from_secs(index * 600 + 7);
    let rows = (0..count).map(|index| format!("{},{}\n", iso(start(index)), row(index)));
    format!("start,{header}\n") + &rows.collect::<String>()
}

fn try_read(
    text: &str,
    set: impl Fn(&mut ReadOptions) -> Result<(), String>,
) -> Result<CallLog, String> {
    let mut options = ReadOptions::default();
    set(&mut options).unwrap();
    read_with(&[text.as_bytes()], &options)
}

fn refusal(text: &str) -> String {
    try_read(text, |_| Ok(())).unwrap_err()
}

pub(super) fn outgoing_count(log: &CallLog) -> usize {
    log.calls.iter().filter(|call| call.direction == Direction::Outgoing).count()
}

#[test]
fn bad_rows_are_tolerated_up_to_five_percent() {
    let with_bad_rows = |bad: u64| {
        table("duration,caller,callee", 600, |index| {
            format!("{},5550100,{}", if index < bad { "soon" } else { "60" }, 5_560_000 + index)
        })
    };
    let log = read(&with_bad_rows(30));
    assert_eq!((log.calls.len(), log.skipped_rows()), (570, vec![(INVALID_ROWS, 30)]));
    let notes = log.notes();
    assert!(notes[0].starts_with("skipped log0:2:21: the duration `soon`"), "{notes:?}");
    assert_eq!(notes.last().unwrap(), "skipped 10 more");
    let message = refusal(&with_bad_rows(31));
    assert!(message.starts_with("log0:2:21: ") && message.contains("31 of 600 rows"), "{message}");
    assert!(message.contains("`columns`"), "{message}");
}

#[test]
fn hylafax_logs_lose_only_their_bad_rows() {
    let row = |date: &str, pages: &str, duration: &str| {
        format!("{date}\tSEND\t1\tttyS0\t1\t\tann\t555\t\t0\t{pages}\t{duration}\t0:50\t\n")
    };
    let good: String =
        (0..60).map(|minute| row(&format!("03/02/26 08:{minute:02}"), "1", "0:55")).collect();
    let text = row("03/02/99 08:00", "1", "0:55")
        + &row("03/02/26 08:00", &"x".repeat(5_000), "0:55")
        + &row("03/02/26 08:00", "1", "9:00:00")
        // A long fax is not stuck.
        + &row("03/02/26 08:00", "400", "3:00:00")
        + &good;
    let log = read(&text);
    assert_eq!(log.calls.len(), 61);
    assert_eq!(log.skipped_rows(), [(INVALID_ROWS, 1), (STRAY_DATES, 1), (STUCK_CALLS, 1)]);
    for (line, note) in (1..).zip(log.notes()) {
        assert!(note.starts_with(&format!("skipped log0:{line}:")) && note.len() < 200, "{note}");
    }
}

#[test]
fn holidays_are_not_strays_and_a_large_gap_is_reported() {
    let calls =
        table("duration,caller,callee", 100, |index| format!("60,5550100,{}", 5_560_000 + index));
    let log = read(&calls.replacen("2026-03-02", "2026-02-18", 2));
    assert_eq!((log.calls.len(), log.long_gap()), (100, None));
    let log = read(&calls.replacen("2026-03-02", "2000-01-01", 20));
    assert_eq!(log.calls.len(), 100);
    assert_eq!(log.long_gap().map(|(from, _)| from.format_day()).as_deref(), Some("2000-01-01"));
}

#[test]
fn unknown_results_are_named_and_never_succeed() {
    let with_unknown = |unknown: u64| {
        table("duration,caller,callee,status", 40, |index| {
            format!(
                "60,5550100,{},{}",
                5_560_000 + index,
                if index < unknown { "Levererat" } else { "OK" }
            )
        })
    };
    let completed =
        |log: &CallLog| log.calls.iter().filter(|it| it.outcome == CallOutcome::Completed).count();
    let log = read(&with_unknown(2));
    assert_eq!(completed(&log), 38);
    assert!(log.notes()[0].contains("`Levererat` (2), first in log0:2"), "{:?}", log.notes());
    let message = refusal(&with_unknown(30));
    assert!(message.contains("`Levererat` (30)") && message.contains("`results`"), "{message}");
    let log = try_read(&with_unknown(30), |it| it.add_result("levererat=completed")).unwrap();
    assert_eq!((completed(&log), log.notes().len()), (40, 0));
    // A program's own numbers are not cause codes.
    assert!(refusal(&with_unknown(0).replace("OK", "3")).contains("`3` (40)"));
}

#[test]
fn unclear_direction_is_refused_until_the_fax_numbers_are_given() {
    let text =
        table("duration,caller,callee", 2, |index| format!("60,555010{index},777010{index}"));
    assert!(refusal(&text).contains("`fax-numbers`"));
    let log = try_read(&text, |options| {
        options.fax_numbers = vec!["7770100".to_owned(), "5550101".to_owned()];
        Ok(())
    });
    assert_eq!(outgoing_count(&log.unwrap()), 1);
}

#[test]
fn remote_numbers_without_a_direction_are_reported_as_assumed() {
    let log = read(&table("duration,number", 10, |index| format!("60,{}", 5_560_000 + index)));
    assert_eq!(
        (
            outgoing_count(&log),
            log.reading.mapping.rules.calls(Aspect::Direction, &[Origin::Guessed])
        ),
        (10, 10)
    );
}

#[test]
fn trunk_that_is_named_after_its_number_shows_incoming_calls() {
    let row = |index: u64| format!("60,5560000,555010{index},SIP/555010{index}-0000000{index},");
    let log = read(&table("duration,src,dst,channel,dstchannel", 3, row));
    assert_eq!((log.calls.len(), outgoing_count(&log)), (3, 0));
}

#[test]
fn short_numbers_are_the_site_even_if_they_call_few_others() {
    let text = table("duration,caller,callee", 10, |index| {
        format!("60,{},415555010{}", 210 + index % 5, index % 2)
    });
    assert_eq!(outgoing_count(&read(&text)), 10);
}

#[test]
fn local_is_internal_only_beside_outbound() {
    let with_types = |types: [&'static str; 3]| {
        read(&table("duration,caller,callee,type", 30, |index| match index % 3 {
            0 => format!("60,{},5550100,{}", 5_560_000 + index, types[0]),
            kind => format!("60,5550100,{},{}", 5_560_000 + index, types[kind as usize]),
        }))
    };
    assert_eq!(with_types(["inbound", "outbound", "local"]).skipped_rows(), [(INTERNAL_CALLS, 10)]);
    assert_eq!(outgoing_count(&with_types(["inbound", "national", "local"])), 20);
}

#[test]
fn fax_server_that_is_connected_as_a_trunk_still_sends() {
    let log = read(&asterisk_log(0).replace("\"trunk\"", "\"from-trunk\""));
    assert_eq!(summarize(&log), summarize(&read(&asterisk_log(0))));
}

#[test]
fn one_caller_named_fax_does_not_make_the_other_calls_voice() {
    let text = table("duration,src,dst,clid", 20, |index| match index {
        0 => "60,5560000,5550101,Acme Fax".to_owned(),
        _ => format!("60,{},555010{},", 5_560_000 + index, u8::from(index == 1) * 2),
    });
    let with_direction = text
        .replace(",clid\n", ",clid,direction\n")
        .replace("Fax\n", "Fax,in\n")
        .replace(",\n", ",,in\n");
    assert_eq!(read(&with_direction).calls.len(), 20);
}

#[test]
fn reused_channel_names_do_not_join_calls_that_follow_each_other() {
    let row = |index: u64| {
        format!("{},5550100,{},DAHDI/1-1,x", [599, 60][index as usize % 2], 5_560_000 + index)
    };
    assert_eq!(read(&table("duration,src,dst,channel,dstchannel", 20, row)).calls.len(), 20);
}

#[test]
fn mapping_can_pair_date_and_time_or_correct_one_column() {
    let rows = "2026-03-02,0:01:00,09:00:10,5550100,5560001\n2026-03-02,0:02:00,09:10:10,5550100,5560002\n";
    let map = |text: &str, mappings: &str| {
        try_read(text, |options| {
            mappings.split(',').try_for_each(|it| options.add_column_mapping(it))
        })
    };
    let log = map(rows, "start=1+3,duration=2,caller=4,callee=5").unwrap();
    assert_eq!(
        (iso(log.calls[1].start), total_seconds(&log)),
        ("2026-03-02 09:10:10".to_owned(), 180)
    );
    let log = map(&format!("Date,Length,Time,Wer,To\n{rows}"), "caller=Wer").unwrap();
    assert_eq!((log.resolve(log.calls[0].near.name), total_seconds(&log)), ("5550100", 180));
    let message = refusal("date,seconds,from,to\n2026-03-02,60,5550100,5560001\n");
    assert!(message.contains("start=1+2"), "{message}");
}

#[test]
fn long_lines_are_refused_and_long_cells_shortened() {
    let with_cell = |length: usize| {
        refusal(&format!(
            "start,duration,caller,callee\n2026-03-02 08:00,60,1,2\n2026-03-02 08:00,{},1,2\n",
            "x".repeat(length)
        ))
    };
    for (length, expected) in [
        (60_000, "log0:3:18: the duration `xxx"),
        (70_000, "line 3 is longer than the limit of 64 KiB, at `xxx"),
    ] {
        let message = with_cell(length);
        assert!(message.starts_with(expected) && message.len() < 200, "{message}");
    }
}

#[test]
fn written_calls_keep_text_as_text() {
    let senders = ["=cmd()", "+1 555", "@a", "-2", "'quoted", "a,\"b"];
    let rows = senders.map(|sender| {
        format!("03/02/26 08:00\tSEND\t1\tttyS0\t1\t\t{sender}\t555\t\t0\t1\t0:55\t0:50\t\n")
    });
    let written = written_calls(&read(&rows.concat()));
    for record in csv::Reader::from_reader(written.as_bytes()).records() {
        assert!(
            record.unwrap().iter().all(|cell| !cell.starts_with(['=', '+', '-', '@'])),
            "{written}"
        );
    }
    let log = read(&written);
    assert_eq!(
        log.calls.iter().map(|call| log.resolve(call.near.name)).collect::<Vec<_>>(),
        senders
    );
}
