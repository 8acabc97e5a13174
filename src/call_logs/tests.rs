//! Records of many systems, and what is understood of them: the same few calls, written by each.

use std::fs;

use super::*;

type SomeCall = (u32, &'static str, Option<u64>, u64, &'static str, bool);

/// Calls of the site 5550100 in May 2026: day, time, seconds to the answer (none without one) and to the end, the other
/// number, and whether that was called.
const CALLS: [SomeCall; 7] = [
    (11, "08:05:48", Some(5), 253, "5550266", false),
    (11, "08:28:04", None, 3, "5550273", true),
    (11, "08:31:07", Some(5), 63, "5550273", true),
    (12, "09:00:10", Some(4), 70, "5550515", true),
    (13, "10:00:00", Some(5), 90, "5550908", false),
    (14, "11:00:20", Some(5), 100, "5550515", true),
    (14, "11:00:50", Some(5), 60, "5550630", true),
];

fn start(call: usize) -> Date {
    let (day, time, ..) = CALLS[call];
    let written = Written::read(&format!("2026-05-{day:02} {time}")).expect("a date");
    written.date(true).expect("a date")
}

/// A row for each call, made of its start, answer, end, ends and whether it was busy.
fn rows(row: impl Fn(Date, Option<Date>, Date, [&str; 2], bool) -> String) -> String {
    let rows = CALLS.iter().enumerate().map(|(number, &(_, _, answer, end, other, is_sent))| {
        let start = start(number);
        let ends = if is_sent { ["5550100", other] } else { [other, "5550100"] };
        let later = |seconds: u64| start + Span::from_secs(seconds);
        row(start, answer.map(later), later(end), ends, answer.is_none())
    });
    rows.collect()
}

fn shown(date: Date, format: &str) -> String {
    date.format(format)
}

fn iso(date: Date) -> String {
    shown(date, "%Y-%m-%d %H:%M:%S")
}

fn read_with(texts: &[&[u8]], reading: &Reading) -> Result<CallLog, String> {
    let folder = tempfile::tempdir().expect("a folder");
    let paths: Vec<_> =
        (0..texts.len()).map(|number| folder.path().join(format!("log{number}"))).collect();
    for (path, text) in paths.iter().zip(texts) {
        fs::write(path, text).expect("a file");
    }
    CallLog::open(&paths, reading).map_err(|wrong| match wrong {
        Wrong::Unreadable(_, why) => why,
        Wrong::Content { location, message } => {
            format!(
                "{}: {message}",
                location.replace(&*folder.path().to_string_lossy(), "").trim_start_matches('/')
            )
        }
    })
}

fn read(text: &str) -> CallLog {
    read_with(&[text.as_bytes()], &Reading::default()).unwrap_or_else(|why| panic!("{why}\n{text}"))
}

/// What counts of a log: each call with its start, direction, other end, how it ended, and how many faxes there are.
fn account(log: &CallLog) -> (Vec<String>, usize) {
    let call = |call: &Call| {
        let far = log.text(call.far.text).trim_start_matches("49");
        format!("{} {:?} {far} {:?}", iso(call.date), call.direction, call.end)
    };
    (log.calls.iter().map(call).collect(), log.faxes().len())
}

fn minutes(log: &CallLog) -> u64 {
    log.calls.iter().filter_map(|call| call.time).map(|time| time.as_nanos() / 1_000_000_000).sum()
}

fn freeswitch() -> String {
    rows(|start, answer, end, [from, to], is_busy| {
        let cause = if is_busy { "USER_BUSY" } else { "NORMAL_CLEARING" };
        let talk = answer.map_or(0, |answer| end.since(answer).as_nanos() / 1_000_000_000);
        let all = end.since(start).as_nanos() / 1_000_000_000;
        format!(
            "\"Fax\",\"{from}\",\"{to}\",\"public\",\"{}\",\"{}\",\"{}\",\"{all}\",\"{talk}\",\"{cause}\",\"0-1\",\"\",\"\"\n",
            iso(start),
            answer.map(iso).unwrap_or_default(),
            iso(end),
        )
    })
}

/// With so many fields more than the 16 that are always there.
fn asterisk(more: usize) -> String {
    rows(|start, answer, end, [from, to], is_busy| {
        let disposition = if is_busy { "BUSY" } else { "ANSWERED" };
        let talk = answer.map_or(0, |answer| end.since(answer).as_nanos() / 1_000_000_000);
        let all = end.since(start).as_nanos() / 1_000_000_000;
        let answer = answer.map(|answer| format!("\"{}\"", iso(answer))).unwrap_or_default();
        let fields = ["\"1778486748.7\"", "\"\"", "\"\"", "\"1778486748.7\"", "7"];
        let more = [&[""], &fields[..more]].concat().join(",");
        format!(
            "\"\",\"{from}\",\"{to}\",\"trunk\",\"\"\"A, B\"\" <{from}>\",\"SIP/a-1\",\"SIP/b-1\",\"Dial\",\"SIP/b/{to},60\",\
             \"{}\",{answer},\"{}\",{all},{talk},\"{disposition}\",\"DOCUMENTATION\"{more}\n",
            iso(start),
            iso(end),
        )
    })
}

fn cisco() -> String {
    let epoch = Date::from_ymd(1970, 1, 1).expect("a date");
    let seconds = |date: Date| date.since(epoch).as_nanos() / 1_000_000_000;
    let header = "\"cdrRecordType\",\"dateTimeOrigination\",\"origIpAddr\",\"callingPartyNumber\",\"origCause_value\",\
                  \"destSpan\",\"originalCalledPartyNumber\",\"finalCalledPartyNumber\",\"destCause_value\",\
                  \"dateTimeConnect\",\"dateTimeDisconnect\",\"duration\",\"destCallTerminationOnBehalfOf\",\
                  \"destConversationId\",\"outpulsedLastRedirectingNumber\",\"origMobileCallDuration\"\n\
                  INTEGER,INTEGER,INTEGER,VARCHAR(50),INTEGER,INTEGER,VARCHAR(50),VARCHAR(50),INTEGER,INTEGER,INTEGER,\
                  INTEGER,INTEGER,INTEGER,VARCHAR(50),INTEGER\n";
    let rows = rows(|start, answer, end, [from, to], is_busy| {
        let cause = if is_busy { 17 } else { 16 };
        let talk = answer.map_or(0, |answer| end.since(answer).as_nanos() / 1_000_000_000);
        let answer = answer.map_or(0, seconds);
        format!(
            "1,{},-1139627840,\"{from}\",0,0,\"{to}\",\"{to}\",{cause},{answer},{},{talk},12,0,\"\",0\n",
            seconds(start),
            seconds(end)
        )
    });
    header.to_owned() + &rows
}

/// As `cdr_custom.conf.sample` has it: the caller's name is the first column, and the account one of the last.
fn asterisk_custom() -> String {
    let moved = |line: &str| {
        let (ends, rest) = line["\"\",".len()..].split_once(",\"\"\"").expect("a name");
        let (name, rest) = rest.split_once(">\",").expect("a number");
        format!("\"\"\"{name}>\",{ends},{rest},\"\",\"1778486748.7\"\n")
    };
    asterisk(0).lines().map(moved).collect()
}

#[test]
fn the_same_calls_are_the_same_by_every_system() {
    let expected = account(&read(&freeswitch()));
    assert_eq!(
        expected.1, 6,
        "a call soon after one that found the number busy is for the same fax"
    );
    assert_eq!(expected.0[1], "2026-05-11 08:28:04 Outgoing 5550273 Busy");
    for (what, text) in [
        ("Asterisk", asterisk(0)),
        ("with `loguniqueid`", asterisk(1)),
        ("with all columns", asterisk(5)),
        (
            "settings that changed",
            asterisk(2) + &asterisk(5).lines().next().unwrap().replace("05-11", "05-10"),
        ),
        ("with `cdr_custom`", asterisk_custom()),
        ("Cisco", cisco()),
        ("FreeSWITCH", freeswitch()),
    ] {
        let log = read(&text);
        let (mut calls, mut faxes) = account(&log);
        if what.starts_with("settings") {
            calls.remove(0);
            faxes -= 1;
        } else {
            assert_eq!(minutes(&log), 253 + 3 + 63 + 70 + 90 + 100 + 60, "{what}");
        }
        assert_eq!((calls, faxes), expected, "{what}");
    }
}

/// A table with a header, as people's systems, spreadsheets and languages have it.
#[test]
fn columns_are_found_by_their_names_in_any_order() {
    let expected = account(&read(&freeswitch()));
    let plain = rows(|start, _, end, [from, to], is_busy| {
        let all = end.since(start).as_nanos() / 1_000_000_000;
        format!("{},{all},{from},{to},{}\n", iso(start), if is_busy { "busy" } else { "completed" })
    });
    let german = rows(|start, _, end, [from, to], is_busy| {
        let all = end.since(start).as_nanos() / 1_000_000_000;
        let ended = if is_busy { "besetzt" } else { "verbunden" };
        format!(
            "{ended};0,0{all};{};+49 {to};0:{:02}:{:02};{};+49 {from}\r\n",
            shown(start, "%d.%m.%Y"),
            all / 60,
            all % 60,
            shown(start, "%H:%M:%S")
        )
    });
    let american = rows(|start, _, end, [from, to], is_busy| {
        let all = end.since(start).as_nanos() / 1_000_000_000;
        let status = if is_busy { "Busy" } else { "Answered" };
        format!("{from}\t{to}\t{}\t{all}\t{status}\n", shown(start, "%-m/%-d/%Y %-I:%M:%S %p"))
    });
    let zoned = rows(|start, _, end, [from, to], is_busy| {
        let status = if is_busy { "486" } else { "200" };
        format!(
            "{}+02:00|{}+02:00|{from}|{to}|{status}\n",
            shown(start, "%Y-%m-%dT%H:%M:%S"),
            shown(end, "%Y-%m-%dT%H:%M:%S")
        )
    });
    // 3CX: what rang and what was talked stand apart.
    let apart = rows(|start, answer, end, [from, to], is_busy| {
        let [ringing, talking] =
            [answer.unwrap_or(end).since(start), end.since(answer.unwrap_or(end))];
        let clock = |span: Span| shown(Date::MONDAY + span, "%H:%M:%S");
        let (status, why) =
            if is_busy { ("unanswered", "Busy") } else { ("answered", "Terminated") };
        format!(
            "{},Anna ({from}),{to},{status},{},{},0.02,{why}\n",
            shown(start, "%m/%d/%Y %I:%M:%S %p"),
            clock(ringing),
            clock(talking)
        )
    });
    // RightFax: when a fax was made, and when it was sent.
    let fax_server = rows(|start, _, end, [from, to], is_busy| {
        let (way, status) = (
            if from == "5550100" { "Sent" } else { "Received" },
            if is_busy { "Busy" } else { "OK" },
        );
        format!(
            "F1\tANNA\t{to}\t{from}\t{way}\t{status}\t{}\t{}\n",
            shown(start, "%m/%d/%Y %I:%M:%S %p"),
            end.since(start).as_nanos() / 1_000_000_000
        )
    });
    for text in [
        format!("Call Time,Caller ID,Destination,Status,Ringing,Talking,Cost,Reason\n{apart}"),
        format!(
            "Unique ID\tOwner ID\tTo Fax Number\tFrom Fax Number\tSent/Received\tFax Status\tSend Time\t\
             Elapsed Time\n{fax_server}"
        ),
        format!("startTime,duration,caller,callee,status\n{plain}"),
        format!("Call Start,Call Duration (s),From,To,Result\n{plain}"),
        format!(
            "Calls of May\n\nBegin,Seconds,Source Number,Destination Number,Outcome\n{plain}\n,,,,\nSum,639,,,\n"
        ),
        format!("Ergebnis;Kosten;Datum;Zielrufnummer;Dauer;Uhrzeit;Anrufer\r\n{german}"),
        format!("Calling number\tDialed number\tDate\tElapsed\tStatus\n{american}"),
        format!("Start|End|Caller|Called|SIP status\n{zoned}"),
    ] {
        let log = read(&text);
        assert_eq!(account(&log), expected, "{text}");
        assert_eq!(minutes(&log), 253 + 3 + 63 + 70 + 90 + 100 + 60, "{text}");
    }
    // Latin-1, as old programs write it.
    let latin1: Vec<u8> =
        format!("Müller;;\r\nErgebnis;Kosten (€);Datum;An;Dauer;Uhrzeit;Von\r\n{german}")
            .chars()
            .map(|c| u8::try_from(c).unwrap_or(0x80))
            .collect();
    let log = read_with(&[&latin1], &Reading::default()).expect("a log");
    assert_eq!(account(&log), expected);
}

#[test]
fn a_list_of_answered_calls_says_what_it_lacks() {
    let answered = rows(|start, answer, end, [from, to], _| {
        let Some(answer) = answer else { return String::new() };
        let way = if from == "5550100" { "outbound" } else { "inbound" };
        let _ = start;
        format!(
            "{},{},+1{from},+1{to},{way},0.01\n",
            iso(answer),
            end.since(answer).as_nanos() / 1_000_000_000
        )
    });
    let log = read(&format!("startTime,duration,caller,callee,direction,price\n{answered}"));
    assert_eq!((log.calls.len(), log.faxes().len()), (6, 6));
    let Known { failures, pages, dialling, seconds, .. } = log.known;
    assert_eq!([failures, pages, dialling, seconds], [false, false, false, true]);
}

/// FreeSWITCH's template `opencdrrate` has the time of the answer, and of a call without one that of its end.
#[test]
fn records_without_a_start_begin_with_the_answer() {
    let text = rows(|_, answer, end, [from, to], _| {
        let way = if from == "5550100" { "outbound" } else { "inbound" };
        let talk = answer.map_or(0, |answer| end.since(answer).as_nanos() / 1_000_000_000);
        format!(
            "\"0-1\",\"\",\"{way}\",\"{from}\",\"{to}\",\"{}\",\"{}\",\"{talk}\",\"\",\"\"\n",
            answer.map(iso).unwrap_or_default(),
            iso(end)
        )
    });
    let log = read(&text);
    assert_eq!((log.calls.len(), log.faxes().len()), (7, 6));
    assert_eq!(minutes(&log), 248 + 58 + 66 + 85 + 95 + 55);
    assert_eq!(iso(log.calls[1].date), "2026-05-11 08:28:07");
    assert!(!log.known.dialling && log.known.failures);
}

/// A name may have a line break in it, as may a header.
#[test]
fn the_first_record_may_have_several_lines() {
    let text = asterisk(0).replacen("A, B", "A,\r\nB", 1);
    assert_eq!(account(&read(&text)), account(&read(&asterisk(0))));
    let rows =
        "2026-05-11 08:00:00,60,5550100,5550200\r\n2026-05-11 08:10:00,x,5550100,5550201\r\n";
    let text = format!("start,\"duration\r\n(seconds)\",caller,callee\r\n{rows}");
    let said = read_with(&[text.as_bytes()], &Reading::default()).unwrap_err();
    assert!(said.starts_with("log0:4:21: the duration `x`"), "{said}");
}

/// A header that names some columns says which one is not known.
#[test]
fn what_a_header_lacks_is_named() {
    let said = |header: &str| {
        let rows = rows(|start, _, _, [from, to], _| format!("{},{from},{to},3\n", iso(start)));
        read_with(&[format!("{header}\n{rows}").as_bytes()], &Reading::default()).unwrap_err()
    };
    let message = said("Wann,Anrufer,Angerufener,Dauer");
    assert!(message.contains("line 1 has duration, caller, callee"), "{message}");
    assert!(message.contains("the start time (`start`)"), "{message}");
}

#[test]
fn voice_calls_are_told_apart_by_number_or_by_the_record() {
    let voice = freeswitch()
        .replace("\"Fax\"", "\"Anna\"")
        .replace("5550100", "5550199")
        .replace("55502", "55602");
    let both = freeswitch() + &voice;
    let expected = account(&read(&freeswitch()));
    assert_eq!(account(&read(&both)), expected, "a name says `Fax`");
    let unnamed = both.replace("\"Fax\"", "\"\"").replace("\"Anna\"", "\"\"");
    let mut reading = Reading::default();
    reading.numbers.push("+1 555-0100".to_owned());
    let log = read_with(&[unnamed.as_bytes()], &reading).expect("a log");
    assert_eq!(account(&log), expected, "the number is given");
    assert_eq!(log.others.len(), CALLS.len());
    assert_eq!(read(&unnamed).numbers.len(), 2, "else all are faxes, and the numbers are named");
    let wrong = Reading { numbers: vec!["77".to_owned()], ..Reading::default() };
    assert!(
        read_with(&[unnamed.as_bytes()], &wrong).unwrap_err().contains("no call is from or to 77")
    );
    // Asterisk says what it ran.
    let fax = asterisk(0).replace("\"Dial\"", "\"SendFAX\"");
    let voice = asterisk(0).replace("5550", "5560").replace("5560100", "5550100");
    let log = read(&(fax + &voice));
    assert_eq!((log.calls.len(), log.others.len()), (7, 7));
}

#[test]
fn dates_are_settled_by_the_others_or_asked_for() {
    let slashed = |format: &str| {
        let row = |start: Date, _: Option<Date>, end: Date, [from, to]: [&str; 2], _: bool| {
            let all = end.since(start).as_nanos() / 1_000_000_000;
            format!("{},{all},{from},{to}\n", shown(start - Span::from_secs(6 * 86_400), format))
        };
        format!("start,duration,caller,callee\n{}", rows(row))
    };
    let first = |text: &str| iso(read(text).calls[0].date);
    assert_eq!(first(&slashed("%d/%m/%Y %H:%M:%S")), "2026-05-05 08:05:48");
    assert_eq!(first(&slashed("%m/%d/%Y %H:%M:%S")), "2026-05-05 08:05:48");
    let one_day = "start,duration,caller,callee\n04/05/2026 09:30,60,5550100,5550200\n04/05/2026 09:40,60,5550300,5550100\n";
    let said = read_with(&[one_day.as_bytes()], &Reading::default()).unwrap_err();
    assert_eq!(
        said,
        "log0:2:1: `04/05/2026 09:30` could be 2026-05-04 or 2026-04-05, and no other date settles the order; set `date-order` to \
         `day-first` or `month-first`"
    );
    let mut reading = Reading::default();
    reading.dates("month-first").expect("an order");
    let log = read_with(&[one_day.as_bytes()], &reading).expect("a log");
    assert_eq!(iso(log.calls[0].date), "2026-04-05 09:30:00");
}

#[test]
fn clocks_of_several_zones_and_of_summer_are_one() {
    let table = |rows: &str| format!("start,end,caller,callee\n{rows}");
    let in_summer = table(
        "2026-03-28T10:00:00+01:00,2026-03-28T10:01:00+01:00,5550100,5550200\n\
         2026-03-29T01:59:30+01:00,2026-03-29T03:00:30+02:00,5550100,5550201\n\
         2026-03-30T10:00:00+02:00,2026-03-30T10:01:00+02:00,5550202,5550100\n",
    );
    let log = read(&in_summer);
    assert_eq!(minutes(&log), 180);
    assert_eq!(iso(log.calls[2].date), "2026-03-30 10:00:00", "the clock on the wall");
    // Without a zone the clock is an hour ahead, or behind.
    let log = read(&table(
        "2026-10-25 02:59:30,2026-10-25 02:00:30,5550100,5550200\n2026-10-26 02:00:00,2026-10-26 02:01:00,5550201,5550100\n",
    ));
    assert_eq!(minutes(&log), 120);
    let two = table(
        "2026-05-11T08:00:00Z,2026-05-11T08:01:00Z,5550100,5550200\n\
         2026-05-11T10:10:00+02:00,2026-05-11T10:11:00+02:00,5550100,5550201\n\
         2026-05-11T08:20:00Z,2026-05-11T08:21:00Z,5550100,5550202\n\
         2026-05-11T10:30:00+02:00,2026-05-11T10:31:00+02:00,5550100,5550203\n\
         2026-05-11T10:40:00+02:00,2026-05-11T10:41:00+02:00,5550100,5550204\n",
    );
    assert_eq!(iso(read(&two).calls[0].date), "2026-05-11 10:00:00", "by the clock of most");
    let mut reading = Reading::default();
    reading.time_zone("Europe/Berlin").expect("a zone");
    let log = read_with(&[cisco().as_bytes()], &reading).expect("a log");
    assert_eq!(iso(log.calls[0].date), "2026-05-11 10:05:48");
}

#[test]
fn an_option_names_the_columns_of_other_tables() {
    let odd = rows(|start, _, end, [from, to], _| {
        format!(
            "{to} {} 1 {from} {}\n",
            shown(start, "%Y%m%d%H%M%S"),
            end.since(start).as_nanos() / 1_000_000_000
        )
        .replace(' ', ";")
    });
    let said = read_with(&[odd.as_bytes()], &Reading::default()).unwrap_err();
    assert!(said.contains("start=1") && said.contains("HylaFAX"), "{said}");
    let mut reading = Reading::default();
    for column in ["start=2", "duration=5", "caller=4", "callee=1"] {
        reading.column(column).expect("a column");
    }
    let log = read_with(&[odd.as_bytes()], &reading).expect("a log");
    assert_eq!((log.calls.len(), iso(log.calls[0].date)), (7, "2026-05-11 08:05:48".to_owned()));
    let mut reading = Reading::default();
    for column in ["start=Wann", "duration=Wie lange", "caller=Wer", "callee=Wen"] {
        reading.column(column).expect("a column");
    }
    let named = format!("Wen;Wann;x;Wer;Wie lange\n{odd}");
    assert_eq!(read_with(&[named.as_bytes()], &reading).expect("a log").calls.len(), 7);
    assert!(Reading::default().column("begin=1").unwrap_err().contains("start, answer"));
}

#[test]
fn what_is_wrong_is_named_with_line_and_column() {
    let said = |text: &str| read_with(&[text.as_bytes()], &Reading::default()).unwrap_err();
    let header = "start,duration,caller,callee\n";
    let good = "2026-05-11 08:00:00,60,5550100,5550200\n";
    assert_eq!(
        said(&format!("{header}{good}2026-05-11 08:10:00,\"a, while\",5550100,5550200\n")),
        "log0:3:21: the duration `a, while` is not a valid duration; expected a value such as 248 or 0:04:08"
    );
    let bad = "yesterday,60,5550100,5550200\n";
    assert_eq!(
        said(&format!("{header}{good}{bad}{good}")),
        "log0:3:1: the start `yesterday` is not a valid date"
    );
    assert!(
        said(&format!("{header}2026-05-11 08:00:00,60,5.5501E+06,5550200\n"))
            .contains("a spreadsheet has truncated")
    );
    assert!(said("start,duration,caller,callee\n").contains("no calls below the header in line 1"));
}

#[test]
fn several_files_are_one_log() {
    let text = freeswitch();
    let lines: Vec<_> = text.lines().collect();
    let [older, newer] = [&lines[..4], &lines[3..]].map(|lines| lines.join("\n") + "\n");
    let log = read_with(&[newer.as_bytes(), older.as_bytes()], &Reading::default()).expect("a log");
    assert_eq!(account(&log), account(&read(&text)));
    assert_eq!(log.left_out(), [(DOUBLE, 1)]);
    // The newest one of a log that was just rotated is empty.
    let log = read_with(&[b"", text.as_bytes()], &Reading::default()).expect("a log");
    assert_eq!(account(&log), account(&read(&text)));
    assert!(
        read_with(&[b"", b"\n"], &Reading::default()).unwrap_err().contains("the log is empty")
    );
}

/// FreeSWITCH with `legs` set to `ab`.
#[test]
fn a_call_with_a_row_for_each_leg_is_one() {
    let legs: String = freeswitch()
        .lines()
        .flat_map(|line| {
            [line.to_owned(), "\n".to_owned(), line.replace("0-1", "0-2"), "\n".to_owned()]
        })
        .collect();
    let log = read(&legs);
    assert_eq!(account(&log), account(&read(&freeswitch())));
    assert_eq!(log.left_out(), [("legs", CALLS.len() as u32)]);
}

/// FusionPBX's list of faxes, and a fax server's report.
#[test]
fn lists_of_faxes_have_pages() {
    let fusion = "fax_file_uuid,fax_mode,fax_destination,fax_caller_id_name,fax_caller_id_number,fax_epoch,\
                  fax_document_total_pages\n\
                  a-1,tx,5550200,Fax,5550100,1778486748,3\nb-1,rx,5550100,,5550300,1778487748,2\n";
    let log = read(fusion);
    assert_eq!(
        log.calls.iter().map(|call| (call.direction, call.pages)).collect::<Vec<_>>(),
        [(Direction::Outgoing, 3), (Direction::Incoming, 2)]
    );
    assert!(!log.known.durations && log.known.pages && log.known.utc);
    let report = "Sent/Received\tFax Number\tPages\tDate\tTime\tElapsed\tStatus\n\
                  Sent\t555-0200\t3\t5/13/2026\t9:30 AM\t2:10\tOK\n\
                  Sent\t555-0201\t0\t5/13/2026\t9:40 AM\t0:20\tBusy\n\
                  Received\t555-0300\t1\t5/13/2026\t9:50 AM\t0:50\tOK\n";
    let log = read(report);
    assert_eq!(
        log.calls.iter().map(|call| call.end).collect::<Vec<_>>(),
        [End::Through, End::Busy, End::Through]
    );
    assert_eq!(minutes(&log), 130 + 20 + 50);
}
