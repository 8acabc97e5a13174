//! Tests that read the same few calls in the log formats of many systems.

use std::fs;

use super::*;

mod ambiguity;
mod asterisk;
mod corrections;
mod encodings;
mod exports;
mod freeswitch;
mod generated;
mod mappings;
mod meanings;
mod mutation;
mod rules;
mod sites;
mod systems;
mod years;

type TestCall = (u32, &'static str, Option<u64>, u64, &'static str, bool);

/// Calls to and from the site's own number, 5550100, in May 2026. Each has the day of the month,
/// the start time, the seconds until the answer (`None` if the number was busy), the seconds until
/// the end, the remote number, and whether the call is outgoing. The third call retries the second,
/// so the seven calls make six faxes.
const CALLS: [TestCall; 7] = [
    (11, "08:05:48", Some(5), 253, "5550266", false),
    (11, "08:28:04", None, 3, "5550273", true),
    (11, "08:31:07", Some(5), 63, "5550273", true),
    (12, "09:00:10", Some(4), 70, "5550515", true),
    (13, "10:00:00", Some(5), 90, "5550908", false),
    (14, "11:00:20", Some(5), 100, "5550515", true),
    (14, "11:00:50", Some(5), 60, "5550630", true),
];

fn call_start(index: usize) -> Date {
    let (day, time, ..) = CALLS[index];
    let parsed = ParsedDate::parse(&format!("2026-05-{day:02} {time}")).expect("a date");
    parsed.resolve(true).expect("a date")
}

/// Formats each of the [`CALLS`] with `format_row`, which receives the start, answer and end times,
/// the caller and callee, and whether the number was busy.
fn format_rows(format_row: impl Fn(Date, Option<Date>, Date, [&str; 2], bool) -> String) -> String {
    let rows = CALLS.iter().enumerate().map(
        |(index, &(_, _, answer_seconds, end_seconds, remote, is_outgoing))| {
            let start = call_start(index);
            let parties = if is_outgoing { ["5550100", remote] } else { [remote, "5550100"] };
            let after_start = |seconds: u64| start + Span::from_secs(seconds);
            format_row(
                start,
                answer_seconds.map(after_start),
                after_start(end_seconds),
                parties,
                answer_seconds.is_none(),
            )
        },
    );
    rows.collect()
}

fn format_date(date: Date, format: &str) -> String {
    date.format(format)
}

fn iso(date: Date) -> String {
    format_date(date, "%Y-%m-%d %H:%M:%S")
}

/// Reads `texts` as one log whose files are called `log0`, `log1` and so on.
fn read_with(texts: &[&[u8]], options: &ReadOptions) -> Result<CallLog, String> {
    let names: Vec<_> = (0..texts.len()).map(|number| format!("log{number}")).collect();
    read_named(&names, texts, options)
}

fn read_named(
    names: &[impl AsRef<Path>],
    texts: &[&[u8]],
    options: &ReadOptions,
) -> Result<CallLog, String> {
    read_files(names, texts, options).map_err(|error| match error {
        CallLogError::Unreadable(_, reason) => reason,
        CallLogError::Content { location, message } => format!("{location}: {message}"),
    })
}

/// Reads `texts` as one log whose files have these `names`.
fn read_files(
    names: &[impl AsRef<Path>],
    texts: &[&[u8]],
    options: &ReadOptions,
) -> Result<CallLog, CallLogError> {
    let paths: Vec<_> = names.iter().map(|name| name.as_ref().to_owned()).collect();
    let load = |path: &Path| {
        let index = paths.iter().position(|it| it == path).expect("one of the paths");
        LogText::decode(texts[index].to_vec())
    };
    CallLog::read(&paths, options, &load)
}

fn with_mapping(text: &str) -> ReadOptions {
    let mapping =
        Mapping::parse("map.toml", text).unwrap_or_else(|error| panic!("{error:?}\n{text}"));
    ReadOptions { mapping, ..ReadOptions::default() }
}

/// Returns the numbers of sent faxes, received faxes and voice calls.
fn counts(log: &CallLog) -> [usize; 3] {
    let sent = rules::outgoing_count(log);
    [sent, log.calls.len() - sent, log.other_calls.len()]
}

fn written_calls(log: &CallLog) -> String {
    let mut text = Vec::new();
    log.write_calls(&mut text).expect("writing to memory succeeds");
    String::from_utf8(text).expect("UTF-8")
}

fn read(text: &str) -> CallLog {
    read_with(&[text.as_bytes()], &ReadOptions::default())
        .unwrap_or_else(|reason| panic!("{reason}\n{text}"))
}

/// Summarises a log for comparison: one line per call with its start, direction, remote number and
/// outcome, and the number of faxes.
fn summarize(log: &CallLog) -> (Vec<String>, usize) {
    let format_call = |call: &Call| {
        let far = log.resolve(call.far.name).trim_start_matches("49");
        format!("{} {:?} {far} {:?}", iso(call.start), call.direction, call.outcome)
    };
    (log.calls.iter().map(format_call).collect(), log.faxes().len())
}

fn total_seconds(log: &CallLog) -> u64 {
    log.calls
        .iter()
        .filter_map(|call| call.duration)
        .map(|duration| duration.as_nanos() / 1_000_000_000)
        .sum()
}

/// Returns a FreeSWITCH `Master.csv` in which every caller's name is `Fax` and every UUID is `0-1`.
fn freeswitch_log() -> String {
    format_rows(|start, answer, end, [from, to], is_busy| {
        let cause = if is_busy { "USER_BUSY" } else { "NORMAL_CLEARING" };
        let talk = answer.map_or(0, |answer| end.since(answer).as_nanos() / 1_000_000_000);
        let duration = end.since(start).as_nanos() / 1_000_000_000;
        format!(
            "\"Fax\",\"{from}\",\"{to}\",\"public\",\"{}\",\"{}\",\"{}\",\"{duration}\",\"{talk}\",\"{cause}\",\"0-1\",\"\",\"\"\n",
            iso(start),
            answer.map_or_default(iso),
            iso(end),
        )
    })
}

/// Returns an Asterisk `Master.csv` with `extra_fields` fields after the 16 standard ones.
fn asterisk_log(extra_fields: usize) -> String {
    format_rows(|start, answer, end, [from, to], is_busy| {
        let disposition = if is_busy { "BUSY" } else { "ANSWERED" };
        let talk = answer.map_or(0, |answer| end.since(answer).as_nanos() / 1_000_000_000);
        let duration = end.since(start).as_nanos() / 1_000_000_000;
        let answer = answer.map_or_default(|answer| format!("\"{}\"", iso(answer)));
        let optional_fields = ["\"1778486748.7\"", "\"\"", "\"\"", "\"1778486748.7\"", "7"];
        let extra_text = [&[""], &optional_fields[..extra_fields]].concat().join(",");
        format!(
            "\"\",\"{from}\",\"{to}\",\"trunk\",\"\"\"A, B\"\" <{from}>\",\"SIP/a-1\",\"SIP/b-1\",\"Dial\",\"SIP/b/{to},60\",\
             \"{}\",{answer},\"{}\",{duration},{talk},\"{disposition}\",\"DOCUMENTATION\"{extra_text}\n",
            iso(start),
            iso(end),
        )
    })
}

fn cisco_log() -> String {
    let epoch = Date::from_ymd(1970, 1, 1).expect("a date");
    let unix_seconds = |date: Date| date.since(epoch).as_nanos() / 1_000_000_000;
    let header = "\"cdrRecordType\",\"dateTimeOrigination\",\"origIpAddr\",\"callingPartyNumber\",\"origCause_value\",\
                  \"destSpan\",\"originalCalledPartyNumber\",\"finalCalledPartyNumber\",\"destCause_value\",\
                  \"dateTimeConnect\",\"dateTimeDisconnect\",\"duration\",\"destCallTerminationOnBehalfOf\",\
                  \"destConversationId\",\"outpulsedLastRedirectingNumber\",\"origMobileCallDuration\"\n\
                  INTEGER,INTEGER,INTEGER,VARCHAR(50),INTEGER,INTEGER,VARCHAR(50),VARCHAR(50),INTEGER,INTEGER,INTEGER,\
                  INTEGER,INTEGER,INTEGER,VARCHAR(50),INTEGER\n";
    let rows = format_rows(|start, answer, end, [from, to], is_busy| {
        // Q.850 cause codes: 17 is user busy, 16 is normal clearing.
        let cause = if is_busy { 17 } else { 16 };
        let talk = answer.map_or(0, |answer| end.since(answer).as_nanos() / 1_000_000_000);
        let answer = answer.map_or(0, unix_seconds);
        format!(
            "1,{},-1139627840,\"{from}\",0,0,\"{to}\",\"{to}\",{cause},{answer},{},{talk},12,0,\"\",0\n",
            unix_seconds(start),
            unix_seconds(end)
        )
    });
    header.to_owned() + &rows
}

/// Returns an Asterisk log in the format of `cdr_custom.conf.sample`, which has the caller's name
/// first and the account code near the end.
fn asterisk_custom_log() -> String {
    let reorder = |line: &str| {
        let (parties, rest) = line["\"\",".len()..].split_once(",\"\"\"").expect("a name");
        let (name, rest) = rest.split_once(">\",").expect("a number");
        format!("\"\"\"{name}>\",{parties},{rest},\"\",\"1778486748.7\"\n")
    };
    asterisk_log(0).lines().map(reorder).collect()
}

#[test]
fn all_cdr_formats_give_the_same_calls() {
    let expected = summarize(&read(&freeswitch_log()));
    assert_eq!(expected.1, 6, "a retry after a busy signal belongs to the same fax");
    assert_eq!(expected.0[1], "2026-05-11 08:28:04 Outgoing 5550273 Busy");
    for (case, text) in [
        ("Asterisk", asterisk_log(0)),
        ("with `loguniqueid`", asterisk_log(1)),
        ("with all columns", asterisk_log(5)),
        (
            "settings that changed",
            asterisk_log(2) + &asterisk_log(5).lines().next().unwrap().replace("05-11", "05-10"),
        ),
        ("with `cdr_custom`", asterisk_custom_log()),
        ("Cisco", cisco_log()),
        ("FreeSWITCH", freeswitch_log()),
    ] {
        let log = read(&text);
        let (mut calls, mut faxes) = summarize(&log);
        if case.starts_with("settings") {
            // Discount the extra call on 10 May that this case appends.
            calls.remove(0);
            faxes -= 1;
        } else {
            assert_eq!(total_seconds(&log), 253 + 3 + 63 + 70 + 90 + 100 + 60, "{case}");
        }
        assert_eq!((calls, faxes), expected, "{case}");
    }
}

/// Covers the headers of various phone systems, spreadsheets and languages.
#[test]
fn columns_are_detected_by_name_in_any_order() {
    let expected = summarize(&read(&freeswitch_log()));
    let plain = format_rows(|start, _, end, [from, to], is_busy| {
        let duration = end.since(start).as_nanos() / 1_000_000_000;
        format!(
            "{},{duration},{from},{to},{}\n",
            iso(start),
            if is_busy { "busy" } else { "completed" }
        )
    });
    let german = format_rows(|start, _, end, [from, to], is_busy| {
        let duration = end.since(start).as_nanos() / 1_000_000_000;
        let status = if is_busy { "besetzt" } else { "verbunden" };
        format!(
            "{status};0,0{duration};{};+49 {to};0:{:02}:{:02};{};+49 {from}\r\n",
            format_date(start, "%d.%m.%Y"),
            duration / 60,
            duration % 60,
            format_date(start, "%H:%M:%S")
        )
    });
    let american = format_rows(|start, _, end, [from, to], is_busy| {
        let duration = end.since(start).as_nanos() / 1_000_000_000;
        let status = if is_busy { "Busy" } else { "Answered" };
        format!(
            "{from}\t{to}\t{}\t{duration}\t{status}\n",
            format_date(start, "%-m/%-d/%Y %-I:%M:%S %p")
        )
    });
    let with_utc_offsets = format_rows(|start, _, end, [from, to], is_busy| {
        let status = if is_busy { "486" } else { "200" };
        format!(
            "{}+02:00|{}+02:00|{from}|{to}|{status}\n",
            format_date(start, "%Y-%m-%dT%H:%M:%S"),
            format_date(end, "%Y-%m-%dT%H:%M:%S")
        )
    });
    // 3CX has separate columns for ring time and talk time.
    let three_cx = format_rows(|start, answer, end, [from, to], is_busy| {
        let ringing = answer.unwrap_or(end).since(start);
        let talking = end.since(answer.unwrap_or(end));
        let format_duration = |span: Span| format_date(Date::MONDAY + span, "%H:%M:%S");
        let (status, reason) =
            if is_busy { ("unanswered", "Busy") } else { ("answered", "Terminated") };
        format!(
            "{},Anna ({from}),{to},{status},{},{},0.02,{reason}\n",
            format_date(start, "%m/%d/%Y %I:%M:%S %p"),
            format_duration(ringing),
            format_duration(talking)
        )
    });
    // RightFax has a `Sent/Received` column and calls the start time `Send Time`.
    let rightfax = format_rows(|start, _, end, [from, to], is_busy| {
        let direction = if from == "5550100" { "Sent" } else { "Received" };
        let status = if is_busy { "Busy" } else { "OK" };
        format!(
            "F1\tANNA\t{to}\t{from}\t{direction}\t{status}\t{}\t{}\n",
            format_date(start, "%m/%d/%Y %I:%M:%S %p"),
            end.since(start).as_nanos() / 1_000_000_000
        )
    });
    for text in [
        format!("Call Time,Caller ID,Destination,Status,Ringing,Talking,Cost,Reason\n{three_cx}"),
        format!(
            "Unique ID\tOwner ID\tTo Fax Number\tFrom Fax Number\tSent/Received\tFax Status\tSend Time\t\
             Elapsed Time\n{rightfax}"
        ),
        format!("startTime,duration,caller,callee,status\n{plain}"),
        format!("Call Start,Call Duration (s),From,To,Result\n{plain}"),
        format!(
            "Calls of May\n\nBegin,Seconds,Source Number,Destination Number,Outcome\n{plain}\n,,,,\nSum,639,,,\n"
        ),
        format!("Ergebnis;Kosten;Datum;Zielrufnummer;Dauer;Uhrzeit;Anrufer\r\n{german}"),
        format!("Calling number\tDialed number\tDate\tElapsed\tStatus\n{american}"),
        format!("Start|End|Caller|Called|SIP status\n{with_utc_offsets}"),
    ] {
        let log = read(&text);
        assert_eq!(summarize(&log), expected, "{text}");
        assert_eq!(total_seconds(&log), 253 + 3 + 63 + 70 + 90 + 100 + 60, "{text}");
    }
    // Windows-1252, whose undecodable bytes are only in the title and an unused heading.
    let latin1: Vec<u8> =
        format!("Müller;;\r\nErgebnis;Kosten (€);Datum;An;Dauer;Uhrzeit;Von\r\n{german}")
            .chars()
            .map(|c| u8::try_from(c).unwrap_or(0x80))
            .collect();
    let log = read_with(&[&latin1], &ReadOptions::default()).expect("a log");
    assert_eq!(summarize(&log), expected);
}

#[test]
fn log_of_answered_calls_reports_limited_capabilities() {
    let answered = format_rows(|start, answer, end, [from, to], _| {
        let Some(answer) = answer else { return String::new() };
        let direction = if from == "5550100" { "outbound" } else { "inbound" };
        let _ = start;
        format!(
            "{},{},+1{from},+1{to},{direction},0.01\n",
            iso(answer),
            end.since(answer).as_nanos() / 1_000_000_000
        )
    });
    let log = read(&format!("startTime,duration,caller,callee,direction,price\n{answered}"));
    assert_eq!((log.calls.len(), log.faxes().len()), (6, 6));
    let LogCapabilities { has_failures, has_pages, includes_dialling, has_seconds, .. } =
        log.capabilities;
    assert_eq!(
        [has_failures, has_pages, includes_dialling, has_seconds],
        [false, false, false, true]
    );
}

/// FreeSWITCH's `opencdrrate` template has no start time, so the answer time is used, or the end
/// time for an unanswered call.
#[test]
fn missing_start_falls_back_to_answer_time() {
    let text = format_rows(|_, answer, end, [from, to], _| {
        let direction = if from == "5550100" { "outbound" } else { "inbound" };
        let talk = answer.map_or(0, |answer| end.since(answer).as_nanos() / 1_000_000_000);
        format!(
            "\"0-1\",\"\",\"{direction}\",\"{from}\",\"{to}\",\"{}\",\"{}\",\"{talk}\",\"\",\"\"\n",
            answer.map_or_default(iso),
            iso(end)
        )
    });
    let log = read(&text);
    assert_eq!((log.calls.len(), log.faxes().len()), (7, 6));
    // Only the talk times of the six answered calls are known.
    assert_eq!(total_seconds(&log), 248 + 58 + 66 + 85 + 95 + 55);
    assert_eq!(iso(log.calls[1].start), "2026-05-11 08:28:07");
    assert!(!log.capabilities.includes_dialling && log.capabilities.has_failures);
    assert_eq!(log.reading.failure_gap, Some(FailureGap::Causes));
}

/// A caller's name or a header cell may contain a line break.
#[test]
fn first_record_may_span_several_lines() {
    let text = asterisk_log(0).replacen("A, B", "A,\r\nB", 1);
    assert_eq!(summarize(&read(&text)), summarize(&read(&asterisk_log(0))));
    let rows =
        "2026-05-11 08:00:00,60,5550100,5550200\r\n2026-05-11 08:10:00,x,5550100,5550201\r\n";
    let text = format!("start,\"duration\r\n(seconds)\",caller,callee\r\n{rows}");
    let message = read_with(&[text.as_bytes()], &ReadOptions::default()).unwrap_err();
    assert!(message.starts_with("log0:4:21: the duration `x`"), "{message}");
}

#[test]
fn error_names_the_missing_column() {
    let error_for = |header: &str| {
        let rows =
            format_rows(|start, _, _, [from, to], _| format!("{},{from},{to},3\n", iso(start)));
        read_with(&[format!("{header}\n{rows}").as_bytes()], &ReadOptions::default()).unwrap_err()
    };
    // `Wann` (German for "when") is not a recognised column name, unlike the other three.
    let message = error_for("Wann,Anrufer,Angerufener,Dauer");
    assert!(message.contains("line 1 has duration, caller, callee"), "{message}");
    assert!(message.contains("the start time (`start`)"), "{message}");
}

#[test]
fn voice_calls_are_detected_by_number_name_or_application() {
    // The same calls again, under the name `Anna` and on a second site number, 5550199.
    let voice = freeswitch_log()
        .replace("\"Fax\"", "\"Anna\"")
        .replace("5550100", "5550199")
        .replace("55502", "55602");
    let mixed = freeswitch_log() + &voice;
    let expected = summarize(&read(&freeswitch_log()));
    assert_eq!(summarize(&read(&mixed)), expected, "detected by the name `Fax`");
    let unnamed = mixed.replace("\"Fax\"", "\"\"").replace("\"Anna\"", "\"\"");
    let mut options = ReadOptions::default();
    options.fax_numbers.push("+1 555-0100".to_owned());
    let log = read_with(&[unnamed.as_bytes()], &options).expect("a log");
    assert_eq!(summarize(&log), expected, "detected by the configured number");
    assert_eq!(log.other_calls.len(), CALLS.len());
    assert_eq!(
        read(&unnamed).fax_numbers.len(),
        2,
        "otherwise both site numbers count as fax numbers"
    );
    let unknown_number =
        ReadOptions { fax_numbers: vec!["77".to_owned()], ..ReadOptions::default() };
    assert!(
        read_with(&[unnamed.as_bytes()], &unknown_number)
            .unwrap_err()
            .contains("no call is from or to 77")
    );
    // Asterisk logs the last application that ran: `SendFAX` for a fax, `Dial` for a voice call.
    let fax = asterisk_log(0).replace("\"Dial\"", "\"SendFAX\"");
    let voice = asterisk_log(0).replace("5550", "5560").replace("5560100", "5550100");
    let log = read(&(fax + &voice));
    assert_eq!((log.calls.len(), log.other_calls.len()), (7, 7));
}

#[test]
fn ambiguous_date_order_is_inferred_or_must_be_set() {
    // The calls are moved six days back, to 5 to 8 May, so that no day above 12 reveals the order.
    let table_with_format = |format: &str| {
        let row = |start: Date, _: Option<Date>, end: Date, [from, to]: [&str; 2], _: bool| {
            let duration = end.since(start).as_nanos() / 1_000_000_000;
            format!(
                "{},{duration},{from},{to}\n",
                format_date(start - Span::from_secs(6 * 86_400), format)
            )
        };
        format!("start,duration,caller,callee\n{}", format_rows(row))
    };
    let first_start = |text: &str| iso(read(text).calls[0].start);
    assert_eq!(first_start(&table_with_format("%d/%m/%Y %H:%M:%S")), "2026-05-05 08:05:48");
    assert_eq!(first_start(&table_with_format("%m/%d/%Y %H:%M:%S")), "2026-05-05 08:05:48");
    let one_day = "start,duration,caller,callee\n04/05/2026 09:30,60,5550100,5550200\n04/05/2026 09:40,60,5550300,5550100\n";
    let message = read_with(&[one_day.as_bytes()], &ReadOptions::default()).unwrap_err();
    assert_eq!(
        message,
        "log0:2:1: `04/05/2026 09:30` could be 2026-05-04 or 2026-04-05, and no other date settles the order; set `date-order` to \
         `day-first` or `month-first`"
    );
    let mut options = ReadOptions::default();
    options.set_date_order("month-first").expect("an order");
    let log = read_with(&[one_day.as_bytes()], &options).expect("a log");
    assert_eq!(iso(log.calls[0].start), "2026-04-05 09:30:00");
}

#[test]
fn handles_daylight_saving_and_mixed_utc_offsets() {
    let table = |rows: &str| format!("start,end,caller,callee\n{rows}");
    let across_dst = table(
        "2026-03-28T10:00:00+01:00,2026-03-28T10:01:00+01:00,5550100,5550200\n\
         2026-03-29T01:59:30+01:00,2026-03-29T03:00:30+02:00,5550100,5550201\n\
         2026-03-30T10:00:00+02:00,2026-03-30T10:01:00+02:00,5550202,5550100\n",
    );
    let log = read(&across_dst);
    assert_eq!(total_seconds(&log), 180);
    assert_eq!(iso(log.calls[2].start), "2026-03-30 10:00:00", "local time is kept");
    // Without UTC offsets, a DST change shows as a jump of one hour.
    let log = read(&table(
        "2026-10-25 02:59:30,2026-10-25 02:00:30,5550100,5550200\n2026-10-26 02:00:00,2026-10-26 02:01:00,5550201,5550100\n",
    ));
    assert_eq!(total_seconds(&log), 120);
    let mixed_offsets = table(
        "2026-05-11T08:00:00Z,2026-05-11T08:01:00Z,5550100,5550200\n\
         2026-05-11T10:10:00+02:00,2026-05-11T10:11:00+02:00,5550100,5550201\n\
         2026-05-11T08:20:00Z,2026-05-11T08:21:00Z,5550100,5550202\n\
         2026-05-11T10:30:00+02:00,2026-05-11T10:31:00+02:00,5550100,5550203\n\
         2026-05-11T10:40:00+02:00,2026-05-11T10:41:00+02:00,5550100,5550204\n",
    );
    assert_eq!(
        iso(read(&mixed_offsets).calls[0].start),
        "2026-05-11 10:00:00",
        "converted to the most common offset"
    );
    // Cisco's timestamps are in UTC, which is two hours behind Berlin in May.
    let mut options = ReadOptions::default();
    options.set_time_zone("Europe/Berlin").expect("a zone");
    let log = read_with(&[cisco_log().as_bytes()], &options).expect("a log");
    assert_eq!(iso(log.calls[0].start), "2026-05-11 10:05:48");
}

#[test]
fn columns_option_maps_unrecognised_tables() {
    let unrecognised = format_rows(|start, _, end, [from, to], _| {
        format!(
            "{to} {} 1 {from} {}\n",
            format_date(start, "%Y%m%d%H%M%S"),
            end.since(start).as_nanos() / 1_000_000_000
        )
        .replace(' ', ";")
    });
    let message = read_with(&[unrecognised.as_bytes()], &ReadOptions::default()).unwrap_err();
    assert!(message.contains("start=1") && message.contains("HylaFAX"), "{message}");
    let mut options = ReadOptions::default();
    for column in ["start=2", "duration=5", "caller=4", "callee=1"] {
        options.add_column_mapping(column).expect("a column");
    }
    let log = read_with(&[unrecognised.as_bytes()], &options).expect("a log");
    assert_eq!((log.calls.len(), iso(log.calls[0].start)), (7, "2026-05-11 08:05:48".to_owned()));
    let mut options = ReadOptions::default();
    for column in ["start=Wann", "duration=Wie lange", "caller=Wer", "callee=Wen"] {
        options.add_column_mapping(column).expect("a column");
    }
    let with_header = format!("Wen;Wann;x;Wer;Wie lange\n{unrecognised}");
    assert_eq!(read_with(&[with_header.as_bytes()], &options).expect("a log").calls.len(), 7);
    assert!(
        ReadOptions::default().add_column_mapping("begin=1").unwrap_err().contains("start, answer")
    );
}

#[test]
fn errors_report_line_and_column() {
    let error_for =
        |text: &str| read_with(&[text.as_bytes()], &ReadOptions::default()).unwrap_err();
    let header = "start,duration,caller,callee\n";
    let good = "2026-05-11 08:00:00,60,5550100,5550200\n";
    assert_eq!(
        error_for(&format!("{header}{good}2026-05-11 08:10:00,\"a, while\",5550100,5550200\n")),
        "log0:3:21: the duration `a, while` is not a valid duration; expected a value such as 248 or 0:04:08"
    );
    let bad = "yesterday,60,5550100,5550200\n";
    assert_eq!(
        error_for(&format!("{header}{good}{bad}{good}")),
        "log0:3:1: the start `yesterday` is not a valid date"
    );
    assert!(
        error_for(&format!("{header}2026-05-11 08:00:00,60,5.5501E+06,5550200\n"))
            .contains("a spreadsheet has truncated")
    );
    assert!(
        error_for("start,duration,caller,callee\n").contains("no calls below the header in line 1")
    );
}

#[test]
fn several_files_are_merged_into_one_log() {
    let text = freeswitch_log();
    let lines: Vec<_> = text.lines().collect();
    // The two files overlap by one row.
    let [older, newer] = [&lines[..4], &lines[3..]].map(|lines| lines.join("\n") + "\n");
    let log =
        read_with(&[newer.as_bytes(), older.as_bytes()], &ReadOptions::default()).expect("a log");
    assert_eq!(summarize(&log), summarize(&read(&text)));
    assert_eq!(log.skipped_rows(), [(DUPLICATE_ROWS, 1)]);
    // The newest file of a log that was just rotated is empty.
    let log = read_with(&[b"", text.as_bytes()], &ReadOptions::default()).expect("a log");
    assert_eq!(summarize(&log), summarize(&read(&text)));
    assert!(
        read_with(&[b"", b"\n"], &ReadOptions::default()).unwrap_err().contains("the log is empty")
    );
}

/// With `legs` set to `ab`, FreeSWITCH writes a row for each of a call's two legs.
#[test]
fn call_legs_are_counted_as_one_call() {
    let legs: String = freeswitch_log()
        .lines()
        .flat_map(|line| {
            [line.to_owned(), "\n".to_owned(), line.replace("0-1", "0-2"), "\n".to_owned()]
        })
        .collect();
    let log = read(&legs);
    assert_eq!(summarize(&log), summarize(&read(&freeswitch_log())));
    assert_eq!(log.skipped_rows(), [("legs", CALLS.len() as u32)]);
}

/// Covers FusionPBX's fax list and a fax server's report.
#[test]
fn fax_lists_provide_page_counts() {
    let fusion = "fax_file_uuid,fax_mode,fax_destination,fax_caller_id_name,fax_caller_id_number,fax_epoch,\
                  fax_document_total_pages\n\
                  a-1,tx,5550200,Fax,5550100,1778486748,3\nb-1,rx,5550100,,5550300,1778487748,2\n";
    let log = read(fusion);
    assert_eq!(
        log.calls.iter().map(|call| (call.direction, call.pages)).collect::<Vec<_>>(),
        [(Direction::Outgoing, 3), (Direction::Incoming, 2)]
    );
    assert!(
        !log.capabilities.has_durations && log.capabilities.has_pages && log.capabilities.is_utc
    );
    let report = "Sent/Received\tFax Number\tPages\tDate\tTime\tElapsed\tStatus\n\
                  Sent\t555-0200\t3\t5/13/2026\t9:30 AM\t2:10\tOK\n\
                  Sent\t555-0201\t0\t5/13/2026\t9:40 AM\t0:20\tBusy\n\
                  Received\t555-0300\t1\t5/13/2026\t9:50 AM\t0:50\tOK\n";
    let log = read(report);
    assert_eq!(
        log.calls.iter().map(|call| call.outcome).collect::<Vec<_>>(),
        [CallOutcome::Completed, CallOutcome::Busy, CallOutcome::Completed]
    );
    assert_eq!(total_seconds(&log), 130 + 20 + 50);
}
