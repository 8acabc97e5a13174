//! Writes one random set of calls in every layout, with the extra legs that each system logs and
//! with stray rows, and checks that the same calls are read back.

use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

use super::super::reading::{EXTRA_LEGS, INTERNAL_CALLS, INVALID_ROWS, STRAY_DATES, STUCK_CALLS};
use super::*;
use crate::tests::size::quick_or_full;

/// A call as it took place. Times are in seconds.
#[derive(Clone, Copy)]
struct TrueCall {
    id: u64,
    start: Date,
    ringing: u64,
    /// Zero unless the call was answered.
    talk: u64,
    is_busy: bool,
    /// `None` for an internal call.
    direction: Option<Direction>,
    extension: u64,
    other_party: u64,
    /// Whether the PBX tried other devices, or passed the call on.
    has_detour: bool,
}

/// The start, the duration in seconds, the direction, the remote number and the outcome.
type ReadCall = (Date, u64, Direction, String, CallOutcome);

impl TrueCall {
    fn is_incoming(self) -> bool {
        self.direction == Some(Direction::Incoming)
    }

    fn parties(self) -> (u64, u64) {
        if self.is_incoming() {
            (self.other_party, self.extension)
        } else {
            (self.extension, self.other_party)
        }
    }

    fn length(self) -> u64 {
        self.ringing + self.talk
    }

    fn at(self, seconds: u64) -> Date {
        self.start + Span::from_secs(seconds)
    }

    fn answer(self) -> Option<Date> {
        (self.talk > 0).then(|| self.at(self.ringing))
    }

    /// Chooses among the words for an answered, a busy and an unanswered call.
    fn result<T: Copy>(self, [answered, busy, unanswered]: [T; 3]) -> T {
        if self.talk > 0 {
            answered
        } else if self.is_busy {
            busy
        } else {
            unanswered
        }
    }

    /// Chooses among the words for an incoming, an outgoing and an internal call.
    fn way<T: Copy>(self, words: [T; 3]) -> T {
        words[self.direction.map_or(2, |it| usize::from(it == Direction::Outgoing))]
    }

    fn exactly(self) -> ReadCall {
        let outcome =
            self.result([CallOutcome::Completed, CallOutcome::Busy, CallOutcome::NoAnswer]);
        let direction = self.direction.expect("an external call");
        (self.start, self.length(), direction, self.other_party.to_string(), outcome)
    }

    /// The call as a log without causes shows it.
    fn without_busy(self) -> ReadCall {
        Self { is_busy: false, ..self }.exactly()
    }

    /// Splits an answered call into two legs, of which the second starts after ten seconds of talk.
    fn passed_on(self) -> Option<(Self, Self)> {
        (self.has_detour && self.talk > 0).then(|| {
            let rest = Self {
                start: self.at(self.ringing + 10),
                ringing: 0,
                talk: self.talk - 10,
                ..self
            };
            (Self { talk: 10, extension: 200, ..self }, rest)
        })
    }

    /// The legs that a system with a start time for each leg logs.
    fn legs(self) -> Vec<Self> {
        self.passed_on().map_or(vec![self], |(first, rest)| vec![first, rest])
    }
}

fn clock(seconds: u64) -> String {
    format!("{:02}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
}

fn unix(date: Date) -> u64 {
    date.since(Date::from_ymd(1970, 1, 1).unwrap()).as_nanos() / 1_000_000_000
}

fn whole_minute(date: Date) -> Date {
    date - Span::from_secs(unix(date) % 60)
}

/// Writes Asterisk's rows with the named columns. A detour rings a second device through a `Local`
/// channel, and then passes the call on.
fn asterisk(call: TrueCall, columns: &str) -> Vec<String> {
    let id = call.id;
    let device = |number: u64| format!("PJSIP/{number}-{id:08x}");
    let trunk = format!("PJSIP/carrier-{id:08x}");
    let origin = if call.is_incoming() { trunk.clone() } else { device(call.extension) };
    let mut legs: Vec<_> = Vec::new();
    if call.has_detour {
        let rung = TrueCall { talk: 0, is_busy: false, ringing: 1, ..call };
        let local = |half: u32| format!("Local/299@from-queue-{id:08x};{half}");
        legs.push((TrueCall { extension: 299, ..rung }, local(2), device(299), 1));
        legs.push((rung, origin.clone(), local(1), 0));
    }
    for leg in call.legs() {
        let target = call.way([&device(leg.extension), &trunk, &device(leg.other_party)]).clone();
        legs.push((leg, origin.clone(), target, 0));
    }
    let row = |(leg, channel, target, serial): (TrueCall, String, String, u64)| {
        let value = |name| match name {
            "src" => leg.parties().0.to_string(),
            "dst" => leg.parties().1.to_string(),
            "dcontext" => {
                if call.is_incoming() && serial == 0 { "from-trunk" } else { "from-internal" }
                    .to_owned()
            }
            "clid" => "\"\"Halifax, NS\"\" <1>".to_owned(),
            "channel" => channel.clone(),
            "dstchannel" => target.clone(),
            "lastapp" => "Dial".to_owned(),
            "start" | "calldate" => iso(leg.start),
            "answer" => leg.answer().map_or_default(iso),
            "end" => iso(leg.at(leg.length())),
            "duration" => leg.length().to_string(),
            "billsec" => leg.talk.to_string(),
            "disposition" => leg.result(["ANSWERED", "BUSY", "NO ANSWER"]).to_owned(),
            "uniqueid" => format!("{}.{}", unix(call.start), 2 * id + serial),
            "linkedid" => format!("{}.{}", unix(call.start), 2 * id),
            _ => String::new(),
        };
        format!("\"{}\"", columns.split(',').map(value).collect::<Vec<_>>().join("\",\""))
    };
    legs.into_iter().map(row).collect()
}

const MASTER: &str = "accountcode,src,dst,dcontext,clid,channel,dstchannel,lastapp,lastdata,start,\
                      answer,end,duration,billsec,disposition,amaflags";
const CUSTOM: &str = "clid,src,dst,dcontext,channel,dstchannel,lastapp,lastdata,start,answer,end,\
                      duration,billsec,disposition,amaflags,accountcode,uniqueid,userfield,sequence";
const FREE_PBX: &str = "calldate,clid,src,dst,dcontext,channel,dstchannel,lastapp,lastdata,duration,\
                        billsec,disposition,amaflags,accountcode,uniqueid,userfield,did,\
                        recordingfile,cnum,cnam,outbound_cnum,outbound_cnam,dst_cnam,linkedid";

/// A detour is a second leg, which starts a second later.
fn freeswitch(call: TrueCall) -> Vec<String> {
    let (from, to) = call.parties();
    let row = |delay: u64, ids: String| {
        format!(
            "\"A\",{from},{to},public,{},{},{},{},{},{},{ids},,PCMU,PCMU",
            iso(call.at(delay)),
            call.answer().map_or_default(iso),
            iso(call.at(call.length())),
            call.length() - delay,
            call.talk,
            call.result(["NORMAL_CLEARING", "USER_BUSY", "NO_ANSWER"])
        )
    };
    let second = call.has_detour.then(|| row(1, format!("b-{},", call.id)));
    second.into_iter().chain([row(0, format!("a-{0},b-{0}", call.id))]).collect()
}

const CISCO: &str = "cdrRecordType,globalCallID_callManagerId,globalCallID_callId,\
    dateTimeOrigination,callingPartyNumber,origCause_value,originalCalledPartyNumber,\
    destCause_value,dateTimeConnect,dateTimeDisconnect,duration,origDeviceName,destDeviceName\n\
    INTEGER,INTEGER,INTEGER,INTEGER,VARCHAR(50),INTEGER,VARCHAR(50),INTEGER,INTEGER,INTEGER,INTEGER,\
    VARCHAR(129),VARCHAR(129)";

fn cisco(call: TrueCall) -> Vec<String> {
    let row = |leg: TrueCall| {
        let (from, to) = leg.parties();
        format!(
            "1,{},{},{},{from},0,{to},{},{},{},{},{}",
            // Two nodes count their calls independently.
            1 + call.id % 2,
            1 + call.id / 2,
            unix(leg.start),
            leg.result([16, 17, 19]),
            leg.answer().map_or(0, unix),
            unix(leg.at(leg.length())),
            leg.talk,
            leg.way([
                "trunk,ATA0011223344AB",
                "ATA0011223344AB,trunk",
                "ATA0011223344AB,SEP0011223344CD"
            ])
        )
    };
    call.legs().into_iter().map(row).collect()
}

const THREE_CX_CDR: &str = "historyid,callid,duration,time-start,time-answered,time-end,\
                            reason-terminated,from-no,to-no";

fn three_cx_cdr(call: TrueCall) -> Vec<String> {
    let (from, to) = call.parties();
    let date = |date: Date| date.format("%Y/%m/%d %H:%M:%S");
    vec![format!(
        "Call {0},0000_{0},{1},{2},{3},{4},{5},{6}{from},{7}{to}",
        call.id,
        call.answer().map_or_default(|_| clock(call.talk)),
        date(call.start),
        call.answer().map_or_default(date),
        date(call.at(call.length())),
        call.result(["TerminatedBySrc", "Failed_Busy", "Failed_Cancelled"]),
        call.way(["", "Ext.", "Ext."]),
        call.way(["Ext.", "", "Ext."]),
    )]
}

const THREE_CX_REPORT: &str = "Call Time,Call ID,From,To,Direction,Status,Ringing,Talking,Reason";

fn three_cx_report(call: TrueCall) -> Vec<String> {
    let row = |leg: TrueCall| {
        let (from, to) = leg.parties();
        format!(
            "{},id-{},\"Roe, Ann ({from})\",{to},{},{},{},{},{}",
            leg.start.format("%Y-%m-%dT%H:%M:%S"),
            call.id,
            leg.way(["Inbound", "Outbound", "Internal"]),
            leg.result(["Answered", "Unanswered", "Unanswered"]),
            clock(leg.ringing),
            clock(leg.talk),
            leg.result(["Ended by Ann", "Busy", "No route"]),
        )
    };
    call.legs().into_iter().rev().map(row).collect()
}

/// The first leg of a detour spends four of its seconds on hold.
fn avaya(call: TrueCall) -> Vec<String> {
    let row = |leg: TrueCall| {
        let (from, to) = leg.parties();
        let hold = if leg.talk < call.talk && leg.ringing > 0 { 4 } else { 0 };
        format!(
            "{},{},{},{from},{},{to},{to},,{},{},{},E210,Desk,T9001,Line 1.1,{hold},0,,,,",
            call.start.format("%Y/%m/%d %H:%M:%S"),
            clock(leg.talk - hold),
            leg.ringing,
            leg.way(["I", "O", "O"]),
            leg.way([0, 0, 1]),
            1_000_000 + call.id,
            u8::from(hold > 0),
        )
    };
    call.legs().into_iter().map(row).collect()
}

const PANASONIC: &str = "  Date     Time    Ext CO        Dial Number        Ring Duration  Acc code  CD \n\
                         --------------------------------------------------------------------------------";

/// A detour is the row that announces an incoming call.
fn panasonic(call: TrueCall) -> Vec<String> {
    let row = |condition: &str| {
        let ring = format!("0'{:02}", call.ringing);
        format!(
            "{}   {} {:2} {:26}{:4} {:02}:{:02}'{:02}{:12}{condition}",
            call.at(call.length()).format("%m/%d/%y %I:%M%p"),
            call.extension,
            call.way(["01", "02", ""]),
            format!("{}{}", call.way(["<I>", "", "EXT"]), call.other_party),
            call.way([&*ring, "", ""]),
            call.talk / 3_600,
            call.talk / 60 % 60,
            call.talk % 60,
            ""
        )
    };
    let announcement = (call.has_detour && call.is_incoming()).then(|| row("RC"));
    announcement.into_iter().chain([row(call.result(["", "NA", "NA"]))]).collect()
}

/// The log has the minute of the end, and no time for dialling.
fn as_panasonic_logs(call: TrueCall) -> ReadCall {
    let (_, _, direction, number, outcome) = call.without_busy();
    let length = if call.is_incoming() { call.length() } else { call.talk };
    let likely_end = whole_minute(call.at(call.length())) + Span::from_secs(30);
    (whole_minute(likely_end - Span::from_secs(length)), length, direction, number, outcome)
}

const FRITZ_BOX: &str =
    "sep=;\nTyp;Datum;Name;Rufnummer;Landes-/Ortsnetzbereich;Nebenstelle;Eigene Rufnummer;Dauer";

/// The list omits internal calls.
fn fritz_box(call: TrueCall, outgoing_type: u32) -> Vec<String> {
    let minutes = call.talk.div_ceil(60);
    let row = format!(
        "{};{};;0{};;Fax;Internet: 5550100;{}:{:02}",
        if call.is_incoming() { call.result([1, 2, 2]) } else { outgoing_type },
        call.start.format("%d.%m.%y %H:%M"),
        call.other_party,
        minutes / 60,
        minutes % 60
    );
    call.direction.map(|_| row).into_iter().collect()
}

fn as_fritz_box_logs(call: TrueCall) -> ReadCall {
    let (start, _, direction, number, outcome) = call.without_busy();
    (
        whole_minute(start),
        (call.talk.div_ceil(60) * 60).saturating_sub(30),
        direction,
        number,
        outcome,
    )
}

fn unknown_table(call: TrueCall, date_format: &str, separator: &str) -> Vec<String> {
    let (from, to) = call.parties();
    let cells = [
        call.start.format(date_format),
        call.start.format("%H:%M:%S"),
        format!("{:>11}", call.length() * 1_000),
        format!("{from:<12}"),
        format!("{to:<12}"),
        format!("{:<9}", call.way(["Inbound", "National", "Internal"])),
        call.result(["No error", "Line busy", "Not answered"]).to_owned(),
    ];
    vec![cells.join(separator)]
}

pub(super) struct Layout {
    format: &'static str,
    header: &'static str,
    write: fn(TrueCall) -> Vec<String>,
    expect: fn(TrueCall) -> ReadCall,
}

pub(super) fn layouts() -> Vec<Layout> {
    let exact = |format, header, write| Layout { format, header, write, expect: TrueCall::exactly };
    let with = |expect, layout| Layout { expect, ..layout };
    vec![
        exact("Asterisk Master.csv", "", |call| asterisk(call, MASTER)),
        exact("Asterisk Master.csv", "", |call| {
            asterisk(call, &format!("{MASTER},uniqueid,userfield"))
        }),
        exact("Asterisk Master.csv", "", |call| {
            asterisk(call, &format!("{MASTER},uniqueid,userfield,peeraccount,linkedid,sequence"))
        }),
        exact("Asterisk Master.csv", "", |call| asterisk(call, CUSTOM)),
        exact("Asterisk CDR table", "", |call| asterisk(call, FREE_PBX)),
        exact("Asterisk CDR table", FREE_PBX, |call| asterisk(call, FREE_PBX)),
        exact("FreeSWITCH Master.csv", "", freeswitch),
        exact("Cisco CDR file", CISCO, cisco),
        exact("3CX CDR log", "", three_cx_cdr),
        exact("3CX CDR log", THREE_CX_CDR, three_cx_cdr),
        exact("3CX call report", THREE_CX_REPORT, three_cx_report),
        with(TrueCall::without_busy, exact("Avaya IP Office SMDR", "", avaya)),
        with(as_panasonic_logs, exact("Panasonic SMDR", PANASONIC, panasonic)),
        with(as_panasonic_logs, exact("Panasonic SMDR", "", panasonic)),
        with(as_fritz_box_logs, exact("FRITZ!Box call list", FRITZ_BOX, |call| fritz_box(call, 4))),
        with(as_fritz_box_logs, exact("FRITZ!Box call list", FRITZ_BOX, |call| fritz_box(call, 3))),
        exact("CDR table", "Date;Time;Duration (ms);From;To;Call type;Result", |call| {
            unknown_table(call, "%d%m%Y", ";")
        }),
        exact(
            "CDR table",
            "Date        Time      Duration ms  From          To            Call type  Result",
            |call| unknown_table(call, "%d.%m.%Y", "  "),
        ),
    ]
}

/// Returns `count` external calls on four extensions, many of which overlap.
fn random_calls(random: &mut ChaCha8Rng, count: u64) -> Vec<TrueCall> {
    let mut start = Date::from_ymd(2026, 3, 13).unwrap() + Span::from_secs(23 * 3_600);
    let call = |id: u64| {
        start = start + Span::from_secs(random.random_range(0..200));
        TrueCall {
            id,
            start,
            ringing: random.random_range(2..10),
            talk: if random.random_range(0..5) == 0 { 0 } else { random.random_range(20..400) },
            is_busy: random.random(),
            direction: Some(if random.random() {
                Direction::Incoming
            } else {
                Direction::Outgoing
            }),
            extension: 210 + id % 4,
            other_party: 4_155_550_100 + id,
            has_detour: random.random_range(0..3) == 0,
        }
    };
    (0..count).map(call).collect()
}

impl Layout {
    fn lines(&self, calls: &[TrueCall]) -> Vec<String> {
        let header = self.header.lines().map(str::to_owned);
        header.chain(calls.iter().flat_map(|call| (self.write)(*call))).collect()
    }

    /// Returns a clean log of `count` random calls.
    pub(super) fn sample(&self, count: u64) -> String {
        self.lines(&random_calls(&mut ChaCha8Rng::seed_from_u64(0), count)).join("\n") + "\n"
    }
}

fn read_calls(log: &CallLog) -> Vec<ReadCall> {
    let read = |call: &Call| {
        let seconds = call.duration.unwrap_or_default().as_nanos() / 1_000_000_000;
        (call.start, seconds, call.direction, log.resolve(call.far.name).to_owned(), call.outcome)
    };
    let mut calls: Vec<_> = log.calls.iter().map(read).collect();
    calls.sort_by(|a, b| a.3.cmp(&b.3));
    calls
}

#[test]
fn calls_are_read_back_from_every_layout_despite_extra_legs_and_stray_rows() {
    for seed in 0..quick_or_full(1, 8) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let calls = random_calls(&mut random, 70);
        let plain = |id| TrueCall {
            id,
            talk: 60,
            has_detour: false,
            other_party: 6_175_550_100 + id,
            ..calls[9]
        };
        let internal = TrueCall { direction: None, extension: 210, other_party: 211, ..plain(100) };
        let stray = TrueCall {
            start: Date::from_ymd(2010, 1, 13).unwrap() + Span::from_secs(99),
            ..plain(101)
        };
        let stuck = TrueCall { talk: 5 * 3_600, ..plain(102) };
        for layout in layouts() {
            let mut lines = layout.lines(&calls);
            let header_lines = layout.header.lines().count();
            let leg_count = lines.len() - header_lines - calls.len();
            let bad_rows = [
                (layout.write)(stray).concat(),
                (layout.write)(stuck).concat(),
                "Link 1 is down".to_owned(),
            ];
            let internal_rows = (layout.write)(internal);
            for row in bad_rows.iter().chain(&internal_rows) {
                lines.insert(random.random_range(header_lines + 1..lines.len()), row.clone());
            }
            let text = lines.join("\n") + "\n";
            let log = read(&text);
            let context = format!("seed {seed}:\n{text}");
            assert_eq!(log.formats, [layout.format], "{context}");
            let expected: Vec<_> = calls.iter().copied().map(layout.expect).collect();
            assert_eq!(read_calls(&log), expected, "{context}");

            assert_eq!(log.reading.rows as usize, lines.len() - header_lines, "{context}");
            let counts = [
                (INTERNAL_CALLS, internal_rows.len() as u32),
                (INVALID_ROWS, 1),
                (EXTRA_LEGS, leg_count as u32),
                (STRAY_DATES, 1),
                (STUCK_CALLS, 1),
            ];
            let counts: Vec<_> = counts.into_iter().filter(|(_, count)| *count > 0).collect();
            assert_eq!(log.skipped_rows(), counts, "{context}");
            for row in &bad_rows {
                let place = format!("log0:{}:", 1 + lines.iter().position(|it| it == row).unwrap());
                assert!(log.notes().iter().any(|note| note.contains(&place)), "{place} {context}");
            }

            let again = read(&written_calls(&log));
            assert_eq!(
                (read_calls(&again), again.capabilities),
                (expected, log.capabilities),
                "{context}"
            );
        }
    }
}
