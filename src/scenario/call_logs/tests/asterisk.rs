//! Tests what Asterisk's records show of its settings: the clock, and the logging of failed calls.

use super::*;

/// Monday 2 March 2026 at 16:00 UTC.
const FIRST_CALL: u64 = 1_772_467_200;
const MASTER: &str = "accountcode,src,dst,dcontext,clid,channel,dstchannel,lastapp,lastdata,start,\
                      answer,end,duration,billsec,disposition,amaflags";

/// The way of an outgoing fax through Asterisk.
#[derive(Clone, Copy)]
struct Route {
    channel: &'static str,
    second_channel: &'static str,
    application: &'static str,
    result: &'static str,
}

const SENT: Route = Route {
    channel: "PJSIP/trunk",
    second_channel: "",
    application: "SendFAX",
    result: "ANSWERED",
};
const FROM_MODEM: Route =
    Route { channel: "IAX2/iaxmodem0", second_channel: "PJSIP/trunk", application: "Dial", ..SENT };

/// Writes a call for each of `routes`, with the times at `utc_offset` seconds from UTC.
fn rows(columns: &str, routes: &[Route], utc_offset: i64) -> String {
    let mut text = String::new();
    for (index, route) in (0..).zip(routes) {
        let unix_time = FIRST_CALL + 1_013 * index;
        let start = Date::from_ymd(1970, 1, 1).unwrap()
            + Span::from_secs(unix_time.strict_add_signed(utc_offset));
        let is_answered = route.result != "BUSY";
        let cell = |column| match column {
            "src" => "3035550100".to_owned(),
            "dst" => "2025550111".to_owned(),
            "dcontext" => "from-internal".to_owned(),
            "channel" => format!("{}-{index:08x}", route.channel),
            "dstchannel" if !route.second_channel.is_empty() => {
                format!("{}-{index:08x}", route.second_channel)
            }
            "lastapp" => route.application.to_owned(),
            "start" | "calldate" => iso(start),
            "answer" if is_answered => iso(start + Span::from_secs(5)),
            "end" => iso(start + Span::from_secs(60)),
            "duration" => "60".to_owned(),
            "billsec" => if is_answered { "55" } else { "0" }.to_owned(),
            "disposition" => route.result.to_owned(),
            "uniqueid" => format!("{unix_time}.{index}"),
            "linkedid" => format!("pbx-1-{unix_time}.{index}"),
            _ => String::new(),
        };
        text += &(columns.split(',').map(cell).collect::<Vec<_>>().join(",") + "\n");
    }
    text
}

/// Returns the same calls in each layout that has an identifier.
fn layouts(routes: &[Route], utc_offset: i64) -> Vec<String> {
    let mut logs = Vec::new();
    for further in ["uniqueid", "uniqueid,userfield", "peeraccount,linkedid,sequence"] {
        logs.push(rows(&format!("{MASTER},{further}"), routes, utc_offset));
    }
    for columns in [
        "calldate,src,dst,dcontext,channel,dstchannel,lastapp,duration,billsec,disposition,uniqueid",
        "calldate,src,dst,dcontext,lastapp,duration,billsec,disposition,uniqueid",
    ] {
        logs.push(format!("{columns}\n{}", rows(columns, routes, utc_offset)));
    }
    logs
}

fn omits_calls(log: &CallLog) -> bool {
    matches!(&log.reading.failure_gap, Some(FailureGap::Calls { reason }) if reason.contains("`unanswered = yes`"))
}

#[test]
fn failures_of_sendfax_are_missing_unless_one_is_logged() {
    for text in layouts(&[SENT; 3], 0) {
        let log = read(&text);
        assert!(omits_calls(&log) && !log.capabilities.has_failures, "{text}");
    }
    let busy = Route { result: "BUSY", ..SENT };
    let not_started = Route { application: "AppDial2", ..busy };
    let dialled_locally = Route { channel: "Local/2025550111@out", result: "BUSY", ..FROM_MODEM };
    for failure in [busy, not_started, dialled_locally] {
        for text in layouts(&[SENT, failure, SENT], 0).iter().take(4) {
            let log = read(text);
            assert_eq!((counts(&log), &log.reading.failure_gap), ([3, 0, 0], &None), "{text}");
        }
    }
}

#[test]
fn failures_of_modems_are_logged_but_say_nothing_of_sendfax() {
    let log = read(&rows(MASTER, &[FROM_MODEM; 3], 0));
    assert!(log.reading.failure_gap.is_none() && log.capabilities.has_failures);
    let log = read(&rows(MASTER, &[SENT, Route { result: "BUSY", ..FROM_MODEM }, FROM_MODEM], 0));
    assert!(omits_calls(&log) && log.capabilities.has_failures);
    assert_eq!(log.calls[1].outcome, CallOutcome::Busy);
}

#[test]
fn freeswitch_omits_no_failures_with_the_columns_of_asterisk() {
    let old_asterisk = Route { application: "TxFAX", ..SENT };
    assert!(omits_calls(&read(&rows(MASTER, &[old_asterisk], 0))));
    let freeswitch = Route { application: "txfax", result: "NORMAL_CLEARING", ..SENT };
    assert_eq!(read(&rows(MASTER, &[freeswitch], 0)).reading.failure_gap, None);
}

#[test]
fn identifiers_tell_utc_from_local_time() {
    let mut in_zone = ReadOptions::default();
    in_zone.set_time_zone("America/Denver").unwrap();
    for minutes in [0, 60, -7 * 60, 5 * 60 + 45, 13 * 60] {
        for count in [1, 40] {
            for text in layouts(&vec![SENT; count], minutes * 60) {
                let log = read(&text);
                assert_eq!(
                    (log.capabilities.is_utc, log.notes()),
                    (minutes == 0, vec![]),
                    "{text}"
                );

                let log = read_with(&[text.as_bytes()], &in_zone).unwrap();
                let is_warned = log.notes().concat().contains("shifts the times a second time");
                assert_eq!((log.capabilities.is_utc, is_warned), (false, minutes != 0), "{text}");
            }
        }
    }
}

#[test]
fn local_time_that_equals_utc_only_in_winter_is_not_utc() {
    let columns = format!("{MASTER},uniqueid");
    let winter = rows(&columns, &[SENT; 30], 0);
    let summer = rows(&columns, &[SENT; 40], 3_600);
    let text = winter + &summer.split_inclusive('\n').skip(30).collect::<String>();
    assert!(!read(&text).capabilities.is_utc);
}

#[test]
fn unrelated_identifiers_say_nothing_of_the_clock() {
    let text = rows(&format!("{MASTER},uniqueid"), &[SENT; 9], 0).replace(",17724", ",9");
    assert!(!read(&text).capabilities.is_utc);
}
