//! Tests the lists of fax services, and values as people and printers write them.

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};

use super::rules::{outgoing_count, table};
use super::*;
use crate::tests::size::quick_or_full;

fn refusal(text: &str) -> String {
    read_with(&[text.as_bytes()], &ReadOptions::default()).unwrap_err()
}

#[test]
fn dates_in_any_style_are_read_as_written_or_refused() {
    const STYLES: [&str; 12] = [
        "%y/%m/%d %H:%M:%S",
        "%y-%m-%d %H:%M:%S",
        "%y.%m.%d %H:%M:%S",
        "%d/%m/%y %H:%M:%S",
        "%m/%d/%y %I:%M:%S %p",
        "%d.%m.%y %H:%M:%S",
        "%a. %m/%d/%Y %I:%M:%S %p",
        "%a %b %e %H:%M:%S CET %Y",
        "%a %m/%d %H:%M:%S",
        "%a %d.%m. %H:%M:%S",
        "%a %d %b %H:%M:%S",
        "%A, %B %-d %H:%M:%S",
    ];
    let mut random = ChaCha8Rng::seed_from_u64(1);
    let logs = quick_or_full(60, 600);
    let mut refused = 0;
    let options = ReadOptions { written: Date::from_ymd(2026, 12, 31), ..ReadOptions::default() };
    for style in STYLES.iter().cycle().take(logs) {
        // A weekday identifies one of the last five years.
        let first = Date::from_ymd(2025, 1, 1).unwrap() + DAY * random.random_range(0..600_u64);
        let days = [1, 3, 20, 90][random.random_range(0..4_usize)];
        let mut starts: Vec<_> = (0..40)
            .map(|_| first + Span::from_secs(random.random_range(0..days * 86_400)))
            .collect();
        starts.sort_unstable();
        let rows =
            (5_550_100..).zip(&starts).map(|(to, at)| format!("{};60;{to}\n", at.format(style)));
        let text = "Start;Duration;Callee\n".to_owned() + &rows.collect::<String>();
        match read_with(&[text.as_bytes()], &options) {
            Ok(log) => {
                let read: Vec<_> = log.calls.iter().map(|call| call.start).collect();
                // In a log of one day, the order of a year and a day below 32 is anyone's guess.
                let is_hopeless =
                    days == 1 && style.starts_with("%y") && first.format("%d").as_str() >= "26";
                assert!(read == starts || is_hopeless, "{text}{}", iso(read[0]));
            }
            Err(message) => {
                assert!(message.contains("`date-order`") && days <= 3, "{message}\n{text}");
                refused += 1;
            }
        }
    }
    assert!(refused < logs / 6, "{refused}");
}

#[test]
fn missing_year_is_named_and_can_be_given() {
    let text = "Date,Time,Number,Duration\n12/30,08:00,5550100,60\n12/31,08:00,5550101,60\n01/02,08:00,5550102,60\n";
    let days = |log: &CallLog| [0, 2].map(|index| log.calls[index].start.format_day());
    let log = read(text);
    assert!(log.notes()[0].contains("have no year") && log.notes()[0].contains("`year`"));
    assert!(log.calls.iter().all(|call| call.start.since_monday() < DAY * 5));
    let options = ReadOptions { year: Some(2021), ..ReadOptions::default() };
    let log = read_with(&[text.as_bytes()], &options).unwrap();
    assert_eq!((days(&log), log.notes()), (["2021-12-30", "2022-01-02"].map(String::from), vec![]));
}

#[test]
fn unreadable_value_is_named_with_its_line() {
    for (header, cells, named) in [
        ("duration,callee", "1x03,5550100", "duration `1x03`"),
        ("pages,duration,callee", "2+1,60,5550100", "pages `2+1`"),
        ("submitted,duration,callee", "9h30,60,5550100", "submitted `9h30`"),
    ] {
        let good =
            cells.replace("1x03", "60").replace("2+1", "3").replace("9h30", "2026-03-02 00:00");
        let log =
            read(&table(
                header,
                30,
                |index| if index == 4 { cells.to_owned() } else { good.clone() },
            ));
        assert!(
            log.notes().iter().any(|it| it.contains("log0:6:") && it.contains(named)),
            "{:?}",
            log.notes()
        );
    }
    for (text, named) in [
        (table("duration,callee,pages", 30, |_| "1x03,5550100,1".to_owned()), "duration `1x03`"),
        (table("duration,callee,pages", 30, |_| "60,5550100,2+1".to_owned()), "pages `2+1`"),
        ("Start,Duration,Callee\n2026-03-02 09:00 XYZT,60,5550100\n".to_owned(), "XYZT`"),
    ] {
        let message = refusal(&text);
        assert!(message.starts_with("log0:2:") && message.contains(named), "{message}");
    }
}

#[test]
fn column_that_may_hold_the_direction_is_used_or_asked_about() {
    let with_words = |heading: &str, words: [&str; 2]| {
        table(&format!("duration,number,{heading}"), 30, |index| {
            format!("60,{},{}", 5_550_100 + index, words[usize::from(index % 3 == 0)])
        })
    };
    for (heading, words) in [
        ("Folder", ["Inbox", "Sent"]),
        ("Comm.", ["RX", "TX"]),
        ("Status", ["Received", "Sent"]),
        ("incoming_call", ["true", "false"]),
    ] {
        assert_eq!(outgoing_count(&read(&with_words(heading, words))), 10, "{heading}");
    }
    for (heading, words) in
        [("Mode", ["RF", "SF"]), ("Type", ["Mottaget", "Skickat"]), ("x", ["E", "A"])]
    {
        let text = with_words(heading, words);
        assert!(refusal(&text).contains("`results`"), "{heading}");
        let mut options = ReadOptions::default();
        options.add_result(&format!("{}=incoming", words[0])).unwrap();
        options.add_result(&format!("{}=outgoing", words[1])).unwrap();
        assert_eq!(outgoing_count(&read_with(&[text.as_bytes()], &options).unwrap()), 10);
    }
    assert_eq!(outgoing_count(&read(&with_words("Mode", ["ECM", "G3"]))), 30);
}

#[test]
fn call_that_transferred_nothing_or_only_a_part_has_failed() {
    let cells = ["3,90", "0,", ",", "0,20", "1/3,50", "3/3,90"];
    let log =
        read(&table("pages,duration,number", 6, |it| format!("{},555010{it}", cells[it as usize])));
    let completed: Vec<_> =
        log.calls.iter().map(|it| it.outcome == CallOutcome::Completed).collect();
    assert_eq!(completed, [true, false, false, false, false, true]);
}

/// Returns 12 faxes, every third one outgoing, in the form that `describe` gives them. It receives
/// the time, whether the fax is outgoing, and the caller and the callee.
fn faxes(describe: impl Fn(String, bool, [String; 2]) -> Value) -> Vec<Value> {
    let fax = |index: u32| {
        let mut parties = [format!("+1202555{index:04}"), "+13125550100".to_owned()];
        parties.rotate_left(usize::from(index.is_multiple_of(3)));
        describe(format!("2026-03-16T08:{:02}:07Z", 5 * index), index.is_multiple_of(3), parties)
    };
    (0..12).map(fax).collect()
}

#[test]
fn json_lists_of_fax_services_are_read_in_any_wrapping() {
    let direction = |is_outgoing| if is_outgoing { "outbound" } else { "inbound" };
    let signalwire = faxes(|at, is_outgoing, [from, to]| {
        json!({ "date_created": at, "date_updated": "2026-04-01T00:00:00Z", "direction": direction(is_outgoing),
            "from": from, "to": to, "num_pages": "2", "duration": 60, "price": null,
            "status": if is_outgoing { "delivered" } else { "received" }, "links": { "media": "/1" } })
    });
    let ringcentral = faxes(|at, is_outgoing, [from, to]| {
        json!({ "startTime": at, "duration": 60, "type": "Fax", "direction": direction(is_outgoing),
            "result": if is_outgoing { "Sent" } else { "Received" }, "to": { "phoneNumber": to, "name": "A, \"B\"" },
            "from": { "phoneNumber": from }, "legs": [{ "startTime": at, "duration": 55 }, { "duration": 5 }] })
    });
    for list in [signalwire, ringcentral] {
        let lines = list.iter().map(Value::to_string).collect::<Vec<_>>().join("\n");
        for text in [
            json!(list).to_string(),
            format!("{:#}", json!({ "meta": { "links": [{ "rel": "next" }] }, "records": list })),
            format!(
                "{}\n{}\n{}",
                json!({ "data": list[..5] }),
                json!({ "data": list[5..] }),
                json!({ "data": [] })
            ),
            lines,
            json!({ "groups": [{ "name": "a", "calls": list[..5] }, { "name": "b", "calls": list[5..] }] }).to_string(),
        ] {
            let log = read(&text);
            assert_eq!(
                (log.calls.len(), outgoing_count(&log), total_seconds(&log)),
                (12, 4, 720),
                "{text}"
            );
            assert!(log.calls.iter().all(|call| call.outcome == CallOutcome::Completed));
            assert_eq!(iso(log.calls[1].start), "2026-03-16 08:05:07");
            assert_eq!(log.fax_numbers, [("13125550100".to_owned(), 12)]);
        }
    }
}

#[test]
fn json_errors_have_the_place_in_the_file() {
    let mut list =
        faxes(|at, _, [_, to]| json!({ "start": at, "duration": 60, "to": [to, "+12025559999"] }));
    assert_eq!(read(&json!(list).to_string()).calls.len(), 24);
    list.truncate(3);
    list[2]["duration"] = json!("soon");
    let text = format!("[\n  {},\n\n  {}, {}\n]", list[0], list[1], list[2]);
    let column = list[1].to_string().len() + 5;
    assert!(
        refusal(&text).starts_with(&format!("log0:4:{column}: the duration `soon`")),
        "{}",
        refusal(&text)
    );
    assert!(refusal(&text[..text.len() - 9]).contains("line 4 column"));
}

#[test]
fn answer_and_end_without_a_date_belong_to_the_day_of_the_start() {
    let text = "Line,Direction,Other Number,Date,Start,Answer Time,End\n\
                5550100,Out,5550201,2026-03-16,16:45:00,16:45:05,16:46:10\n\
                5550100,Out,5550202,2026-03-16,17:00:00,,17:00:20\n\
                5550100,In,5550203,2026-03-16,23:59:00,23:59:04,00:00:30\n";
    let log = read(text);
    let seconds: Vec<_> = log.calls.iter().map(|it| it.duration.unwrap().as_secs_f64()).collect();
    assert_eq!(seconds, [70.0, 20.0, 90.0]);
    assert_eq!(log.calls[1].outcome, CallOutcome::NoAnswer);
}

#[test]
fn column_with_the_most_telling_cells_wins_among_similar_headings() {
    let header = "line number,other number,direction,page mode,pages done,duration";
    let log = read(&table(header, 10, |index| format!("5550100,556000{index},in,0,2,60")));
    assert!(
        log.calls.iter().all(|it| it.pages == 2 && log.resolve(it.far.name).starts_with("556"))
    );
}

#[test]
fn type_column_shows_messages_and_missed_calls() {
    let types = ["outgoing", "incoming", "missed", "SMS", "DATA"];
    let log = read(&table("caller,callee,duration,type", 10, |index| {
        format!("555010{index},555020{index},20,{}", types[index as usize % 5])
    }));
    let completed = log.calls.iter().filter(|it| it.outcome == CallOutcome::Completed).count();
    assert_eq!((log.calls.len(), completed, log.skipped_rows()), (6, 4, vec![("messages", 4)]));
}

#[test]
fn unknown_letters_for_directions_are_not_replaced_by_a_guess() {
    let text = table("caller,callee,duration,direction", 30, |index| {
        format!("2001,{},60,{}", 5_550_100 + index, ["S", "E", "I"][index as usize % 3])
    });
    assert!(
        refusal(&text).contains("the directions `E`, `I`, `S` are not known"),
        "{}",
        refusal(&text)
    );
}

#[test]
fn call_that_ends_before_it_starts_is_named_unless_the_clocks_go_back() {
    let row = |hour: u32| {
        format!("start,end,callee\n2026-10-25 {hour:02}:59:30,2026-10-25 {hour:02}:00:30,5550100\n")
    };
    assert_eq!(total_seconds(&read(&row(2))), 60);
    assert_eq!(refusal(&row(14)), "log0:2:21: this call ends before it starts");
}

#[test]
fn type_column_may_hold_results_or_be_about_something_else() {
    let log = read(&table("phone,duration,direction,call_type", 10, |index| {
        format!("555010{index},20,in,{}", ["answered", "missed"][index as usize % 2])
    }));
    assert_eq!(log.calls.iter().filter(|it| it.outcome == CallOutcome::Completed).count(), 5);
    let log = read(&table("phone,duration,customer type", 10, |index| {
        format!("555010{index},20,{}", ["private", "business"][index as usize % 2])
    }));
    assert_eq!(log.calls.len(), 10);
}

#[test]
fn short_numbers_are_outside_if_the_sites_own_are_listed() {
    let text = table("caller,callee,duration", 20, |index| {
        format!("201,{},60", if index == 0 { 2_025_550_100 } else { 3_000 + index })
    });
    assert_eq!(read(&text).calls.len(), 1);
    let options = ReadOptions { fax_numbers: vec!["201".to_owned()], ..ReadOptions::default() };
    assert_eq!(outgoing_count(&read_with(&[text.as_bytes()], &options).unwrap()), 20);
}

#[test]
fn flag_for_completion_and_sparse_page_counts_are_read() {
    let log = read(&table("number,duration,completed,pages", 12, |index| {
        format!("55501{index:02},60,{},{}", index % 2, ["2", "n/a", "-"][index as usize % 3])
    }));
    assert_eq!(log.calls.iter().filter(|it| it.outcome == CallOutcome::Completed).count(), 6);
    assert_eq!(log.calls.iter().map(|it| it.pages).sum::<u32>(), 8);
}
