//! Tests logs in which every cell is valid, but whose meaning is easily mistaken.

use serde_json::json;

use super::rules::table;
use super::*;
use crate::tests::repository;

fn read_fixtures(names: &[&str], fax_numbers: &[&str]) -> CallLog {
    let folder = repository().join("tests/fixtures/meanings");
    let paths: Vec<_> = names.iter().map(|name| folder.join(name)).collect();
    let mut options = ReadOptions::default();
    fax_numbers.iter().try_for_each(|number| options.add_fax_number(number)).unwrap();
    CallLog::open(&paths, &options).unwrap()
}

fn fixture(name: &str) -> CallLog {
    read_fixtures(&[name], &[])
}

#[test]
fn fixtures_give_their_known_counts_without_a_warning() {
    for (name, fax_numbers, expected) in [
        ("many-numbers-freeswitch.csv.gz", &[][..], [6_000, 4_000, 0]),
        ("many-numbers-cisco.csv.gz", &[], [300, 200, 0]),
        ("many-numbers-cisco.csv.gz", &["2025550100-2025550119"], [300, 200, 0]),
        ("many-numbers-cisco.csv.gz", &["20255501*"], [300, 200, 0]),
        ("sendfax.csv", &[], [24, 16, 0]),
        ("sendfax.csv", &["2025550100"], [24, 16, 0]),
        ("receivefax-and-modems.csv", &[], [24, 16, 0]),
        ("modems-many-numbers.csv.gz", &[], [300, 200, 0]),
        ("faxes-in-the-middle.json.gz", &[], [24, 16, 960]),
        ("mailing.csv.gz", &["2025550100"], [100, 0, 0]),
        ("interfax-inbound.json", &[], [0, 16, 0]),
        ("inbox.csv.gz", &[], [0, 900, 0]),
        ("inbox.csv.gz", &["3125550100"], [0, 900, 0]),
        ("inbox.json", &[], [0, 16, 0]),
        ("headed-received.csv", &[], [0, 30, 0]),
        ("status-zero.json", &[], [0, 16, 0]),
        ("connection-id.json", &[], [14, 16, 0]),
        ("keyed-by-id.json", &[], [14, 16, 0]),
        ("wrapper-with-range.json", &[], [14, 16, 0]),
    ] {
        let log = read_fixtures(&[name], fax_numbers);
        assert_eq!(
            (counts(&log), &log.reading.ambiguity),
            (expected, &None),
            "{name} {fax_numbers:?}"
        );
        assert!(log.calls.iter().all(|call| call.outcome == CallOutcome::Completed), "{name}");
    }
}

#[test]
fn similar_fields_are_not_taken_for_durations_or_numbers() {
    assert_eq!(total_seconds(&fixture("answer-delay.csv")), 2_940);
    assert_eq!(total_seconds(&fixture("connection-id.json")), 2_915);
    let sinch = fixture("create-time.json");
    assert!(sinch.calls.iter().all(|call| call.duration.is_none() && call.submitted.is_some()));
    for name in ["station-id.json", "recipients.json"] {
        let log = fixture(name);
        let sent = log.calls.iter().filter(|call| call.direction == Direction::Outgoing);
        assert_eq!(
            sent.filter(|call| log.resolve(call.far.name).len() == 11).count(),
            14,
            "{name}"
        );
    }
}

#[test]
fn lists_of_unknown_services_with_such_fields_read_alike() {
    for (name, mark) in [
        ("create-time.json", "serviceId"),
        ("connection-id.json", "quality"),
        ("recipients.json", "is_test"),
        ("inbox.json", "EpochTime"),
    ] {
        let path = repository().join("tests/fixtures/meanings").join(name);
        let unknown = read(&fs::read_to_string(path).unwrap().replace(mark, "x"));
        let known = fixture(name);
        assert_eq!(unknown.formats, ["CDR table"]);
        assert_eq!(
            (summarize(&unknown), total_seconds(&unknown)),
            (summarize(&known), total_seconds(&known)),
            "{name}"
        );
    }
}

#[test]
fn second_column_of_durations_is_outranked_or_named() {
    let with_heading = |heading: &str| {
        read(&table(&format!("to,{heading},Call duration"), 10, |_| "5560001,20,60".to_owned()))
    };
    assert_eq!(total_seconds(&with_heading("Setup duration")), 600);
    assert!(with_heading("Scan duration").notes()[0].ends_with("set `columns` to duration=4"));
}

#[test]
fn only_context_of_a_log_is_questioned_if_the_numbers_disagree() {
    for (context, expected) in [("default", [0, 20, 0]), ("from-internal", [20, 0, 0])] {
        let header = "caller_id_number,destination_number,context,billsec";
        let text = table(header, 20, |index| format!("3{index:02}5550100,2025550100,{context},60"));
        let log = read(&text.replace("start", "start_stamp"));
        assert_eq!((counts(&log), log.reading.ambiguity.is_some()), (expected, true), "{context}");
    }
}

#[test]
fn rare_type_in_the_middle_of_an_unknown_table_is_found() {
    let text = table("duration,number,direction,type", 1_000, |index| {
        format!("60,5560000,in,{}", if index == 501 { "Fax" } else { "Voice" })
    });
    assert_eq!(counts(&read(&text)), [0, 1, 999]);
}

#[test]
fn rows_with_different_identifiers_are_different_calls() {
    for heading in ["id", "uniqueid", "Session ID"] {
        let row = "2026-03-16 09:00:05,60,5550100,5560001,out";
        let log = read(&format!(
            "start,duration,from,to,direction,{heading}\n{row},1\n{row},2\n{row},2\n"
        ));
        assert_eq!(log.calls.len(), 2, "{heading}");
    }
}

#[test]
fn originated_call_that_never_reached_its_application_is_an_outgoing_fax() {
    let text = table("src,dst,dcontext,channel,dstchannel,lastapp,billsec", 20, |index| {
        format!(
            "5550100,s,from-trunk,SIP/a-{index},,{}",
            if index % 4 == 0 { "AppDial2,0" } else { "SendFAX,60" }
        )
    });
    assert_eq!(counts(&read(&text)), [20, 0, 0]);
}

#[test]
fn unfinished_faxes_are_left_out() {
    let mut list = vec![
        json!({ "createTime": "2026-03-16T08:00:07Z", "numberOfPages": 1, "direction": "OUTBOUND",
        "serviceId": "a", "to": "5560001", "status": "QUEUED" });
        3
    ];
    (list[1]["status"], list[1]["completedTime"]) =
        (json!("COMPLETED"), json!("2026-03-16T08:01:07Z"));
    let log = read(&json!(list).to_string());
    assert_eq!((log.calls.len(), log.skipped_rows()), (1, vec![("ignored", 2)]));
}

#[test]
fn many_recipients_do_not_multiply_long_fields() {
    let mut fax = json!({ "direction": "out", "start": "2026-05-18T09:00:00Z", "duration": 40, "subject": "x".repeat(50_000) });
    fax["recipients"] = json!(vec!["5560001"; 5_000]);
    let texts = LogText::decode(fax.to_string().into_bytes()).unwrap();
    assert!(texts[0].lines().count() == 5_001 && texts[0].contents().len() < 2_000_000);
    for field in 0..450 {
        fax[format!("x{field}")] = json!("x".repeat(250));
    }
    assert!(
        LogText::decode(fax.to_string().into_bytes())
            .is_err_and(|message| message.contains("split the list"))
    );
}

#[test]
fn weeks_and_sheets_are_one_server() {
    let weeks =
        ["calls-week3.csv.gz", "calls-week1.csv.gz", "calls-week4.csv.gz", "calls-week2.csv.gz"];
    for (log, calls) in [(read_fixtures(&weeks, &[]), 3_000), (fixture("two-sheets.xlsx"), 60)] {
        assert_eq!((log.calls.len(), LogServers::new(&log).names.len()), (calls, 1));
    }
}

#[test]
fn files_are_grouped_by_their_periods_directions_and_names() {
    let names = [
        "north-sent1.csv",
        "south-sent1.csv",
        "south-sent2.csv",
        "north-sent2.csv",
        "south-inbox1.csv",
    ];
    let mut texts = Vec::new();
    for (name, number) in names.iter().zip(5_560_000..) {
        let text = table("duration,number", 20, |_| format!("60,{number}"));
        texts.push(if name.contains('2') { text.replace("03-02", "03-03") } else { text });
    }
    let texts: Vec<_> = texts.iter().map(String::as_bytes).collect();
    let log = read_named(&names, &texts, &ReadOptions::default()).unwrap();
    assert_eq!((counts(&log), &log.file_servers.indices[..]), ([80, 20, 0], &[0, 1, 1, 0, 1][..]));
    let again =
        read_named(&names, &texts, &with_mapping(&log.reading.mapping.to_string())).unwrap();
    assert_eq!(written_calls(&again), written_calls(&log));
    let joined = read_named(&names, &texts, &with_mapping("servers.fax = '*.csv'")).unwrap();
    assert_eq!(LogServers::new(&joined).names, ["fax"]);
}

#[test]
fn failed_originated_call_is_outgoing_in_any_context_and_on_any_trunk() {
    for context in ["from-trunk", "from-internal", "fax-out", "default"] {
        for (trunk, received) in [("carrier", 0), ("carrier", 20), ("a", 0), ("a", 20)] {
            let header = "src,dst,dcontext,channel,dstchannel,lastapp,billsec";
            let text = table(header, 40, |index| {
                let remote = format!("3{index:02}5560000");
                let channel = format!("SIP/{trunk}-{index:08x}");
                if index < received {
                    return format!("{remote},2125550100,from-trunk,{channel},,ReceiveFAX,60");
                }
                let end = if index % 4 == 0 { "AppDial2,0" } else { "SendFAX,60" };
                format!("2125550100,{remote},{context},{channel},,{end}")
            });
            let received = received as usize;
            assert_eq!(counts(&read(&text)), [40 - received, received, 0], "{context} {trunk}");
        }
    }
}

#[test]
fn prefix_matches_every_form_of_a_number_or_gets_a_note() {
    let text = table("duration,from,to", 20, |index| {
        ["60,2125550100,3105560000", "60,3105560000,+12125550101"][index as usize % 2].to_owned()
    });
    for prefix in ["55501*", "21255501*", "+121255501*"] {
        let options = with_mapping(&format!("fax-numbers = ['{prefix}', '99999*']"));
        let log = read_with(&[text.as_bytes()], &options).unwrap();
        assert_eq!(counts(&log), [10, 10, 0], "{prefix}");
        assert!(log.notes().concat().contains("no number starts with `99999*`"));
    }
    assert!(mapping::Mapping::parse("m", "fax-numbers = '5550100,5550101'").is_err());
}

#[test]
fn each_of_two_concurrent_lists_can_be_answered() {
    let texts = [5_560_000, 5_570_000]
        .map(|first| table("duration,number", 20, |index| format!("60,{}", first + index)));
    let read = |options| {
        read_named(
            &["a/march.csv", "b/march.csv"],
            &texts.each_ref().map(String::as_bytes),
            &options,
        )
        .unwrap()
    };
    let guessed = read(ReadOptions::default());
    let warning = guessed.reading.ambiguity.as_ref().unwrap().to_string();
    let answer = warning.lines().find(|line| line.contains("file = \"b/")).unwrap();
    let saved = guessed.reading.mapping.to_string();
    let log = read(with_mapping(&saved.replace("rules = [", &format!("rules = [{answer}"))));
    assert_eq!((counts(&log), LogServers::new(&log).names.len()), ([20, 20, 0], 1));
}
