//! Logs as people have them, replayed by `faxsim run`: each is in a folder with a small office.

use std::collections::BTreeSet;
use std::fs;

use super::Place;

/// Its length, and when it starts, are those of the log.
const OFFICE: &str = r#"
rules = "conventional"
[lans.lan1]
[servers.fax]
lan = "lan1"
lines = 4
[terminals.pc]
count = 6
lan = "lan1"
server = "fax"
[facsimiles.others]
count = 9
[documents.letter]
pages = ["itu1"]
"#;

const LOG: &str = "[[traffic]]\nname = \"log\"\nxferfaxlog = \"log\"\nterminals = \"pc\"\n\
                   facsimiles = \"others\"\ndocuments = \"letter\"\n";
const TABLE: &str = "[[traffic]]\nname = \"calls\"\nlog = \"calls.csv\"\n";

/// A row: date, kind, modem, job, who sent it, the other end, pages, time, reason.
fn row(fields: [&str; 9]) -> String {
    let [date, kind, modem, job, near, far, pages, time, reason] = fields;
    let ends = match kind {
        "RECV" => format!("fax\t\"{near}\"\t\"{far}\""),
        _ => format!("{near}\t\"{far}\"\t\"\""),
    };
    format!(
        "{date}\t{kind}\t000000007\t{modem}\t{job}\t\"\"\t{ends}\t0\t{pages}\t{time}\t{time}\t\"{reason}\"\n"
    )
}

fn sent(date: &str, job: &str, near: &str) -> String {
    row([date, "SEND", "ttyS0", job, near, "555", "2", "0:01:04", ""])
}

/// What came of a run: rows of jobs.csv, the value of a measure, and what was said beside.
struct Replayed {
    jobs: Vec<Vec<String>>,
    metrics: String,
    notes: String,
}

impl Replayed {
    /// Replays a log, or a table of calls, that holds this.
    fn of(traffic: &str, content: &[u8]) -> Self {
        let place = Place::new(&format!("{OFFICE}{traffic}"));
        let name = if traffic == TABLE { "calls.csv" } else { "log" };
        fs::write(place.path(name), content).unwrap();
        Self::in_place(&place)
    }

    fn in_place(place: &Place) -> Self {
        let ran = place.faxsim("run office.toml --out out");
        assert_eq!(ran.code, 0, "{}", ran.stderr);
        let read = |name: &str| fs::read_to_string(place.path("out").join(name)).unwrap();
        let cells = |line: &str| line.split(',').map(str::to_owned).collect();
        let jobs = read("jobs.csv").lines().skip(1).map(cells).collect();
        Self { jobs, metrics: read("metrics.csv"), notes: ran.stderr }
    }

    /// How many documents came, and of how many senders.
    fn documents_and_senders(&self) -> (usize, usize) {
        let senders: BTreeSet<_> = self.jobs.iter().map(|job| &job[2]).collect();
        (self.jobs.len(), senders.len())
    }
}

/// What is wrong with a log, in words.
fn refused(traffic: &str, name: &str, content: &[u8]) -> String {
    let place = Place::new(&format!("{OFFICE}{traffic}"));
    fs::write(place.path(name), content).unwrap();
    place.faxsim("run office.toml").fails(2)
}

#[test]
fn rows_of_no_document_are_left_out_and_the_others_are_not() {
    let by_another =
        row(["02/01/24 10:02", "PROXY", "south:ttyS1", "8", "ann", "556", "1", "0:00:50", ""]);
    let unheard_of = "02/01/24 10:03\tARCHIVED\t7\n";
    let log = [
        &sent("02/01/24 10:00", "7", "ann"),
        &by_another,
        unheard_of,
        &sent("02/01/24 10:05", "9", "ann"),
    ];
    let replayed = Replayed::of(LOG, log.concat().as_bytes());
    assert_eq!(replayed.jobs.len(), 2);
    assert_eq!(
        replayed.notes,
        "note: log: skipped in its log: 1 PROXY record (faxes sent by another server), 1 other record (unknown record type)\n"
    );
}

#[test]
fn a_row_without_a_date_belongs_to_the_rows_around_it() {
    for missing in ["01/01/01 00:00", "01/01/70 01:00", "", "00/00/00 00:00"] {
        let failed = row([missing, "SEND", "sip0", "8", "ben", "556", "0", "0:00:00", "NO_ANSWER"]);
        let log = [sent("07/09/21 10:00", "7", "ann"), failed, sent("07/09/21 10:04", "9", "ann")];
        let replayed = Replayed::of(LOG, log.concat().as_bytes());
        assert_eq!(replayed.documents_and_senders(), (3, 2), "{missing}");
    }
    // Logs of runs begin on that day.
    let log = sent("01/01/01 00:00", "7", "ann")
        + &sent("01/02/01 00:00", "8", "ann")
        + &sent("01/01/02 00:00", "9", "ann");
    let replayed = Replayed::of(LOG, log.as_bytes());
    let days: Vec<_> =
        replayed.jobs.iter().map(|job| job[5].parse::<f64>().unwrap() / 86_400.0).collect();
    assert_eq!(days, [0.0, 1.0, 365.0]);
}

#[test]
fn a_time_that_nobody_knows_is_none() {
    for time in ["??:??:??", "-0:59:58", ""] {
        let odd = row(["02/01/24 10:02", "SEND", "ttyS0", "8", "ann", "555", "1", time, ""]);
        assert_eq!(
            Replayed::of(LOG, (sent("02/01/24 10:00", "7", "ann") + &odd).as_bytes()).jobs.len(),
            2
        );
    }
}

#[test]
fn numbers_of_jobs_and_names_of_files_begin_again() {
    let day = |date: &str| {
        let received = row([
            &format!("{date} 11:00"),
            "RECV",
            "ttyS0",
            "fax1.tif",
            "100",
            "555",
            "1",
            "0:00:40",
            "",
        ]);
        let failed = row([
            &format!("{date} 12:00"),
            "SEND",
            "ttyS0",
            "2",
            "ben",
            "556",
            "0",
            "0:00:05",
            "Busy signal detected",
        ]);
        [
            sent(&format!("{date} 10:00"), "1", "ann"),
            received,
            failed.clone(),
            failed.replace("12:00", "12:03"),
        ]
        .concat()
    };
    let log = day("02/01/24") + &day("02/02/24") + &sent("02/02/24 10:30", "1", "ann");
    let replayed = Replayed::of(LOG, log.as_bytes());
    assert_eq!(
        replayed.jobs.len(),
        3 + 3 + 1,
        "the last one on the same day, after the first got through"
    );
}

#[test]
fn calls_at_once_are_of_several_callers() {
    for caller in ["", "-", "5550199"] {
        let call = |line: u32| {
            let (modem, file) = (format!("ttyS{line}"), format!("fax{line}.tif"));
            row(["02/01/24 10:00", "RECV", &modem, &file, "100", caller, "9", "0:04:00", ""])
        };
        let replayed = Replayed::of(LOG, (0..4).map(call).collect::<String>().as_bytes());
        assert!(
            replayed.metrics.contains("\nfax.lines_busy.max,4,"),
            "`{caller}`: {}",
            replayed.metrics
        );
    }
}

#[test]
fn senders_are_told_apart_in_any_encoding_and_with_any_line_ends() {
    let log = ["Müller", "Möller", "Mueller", "Müller"]
        .map(|name| sent("02/01/24 10:00", name, name))
        .concat();
    let latin1: Vec<u8> = log.chars().map(|c| c as u8).collect();
    let utf16: Vec<u8> =
        "\u{feff}".encode_utf16().chain(log.encode_utf16()).flat_map(u16::to_le_bytes).collect();
    let old_mac = log.replace('\n', "\r").into_bytes();
    for content in
        [log.clone().into_bytes(), latin1, utf16, old_mac, log.replace('\n', "\r\n").into_bytes()]
    {
        assert_eq!(Replayed::of(LOG, &content).documents_and_senders(), (4, 3));
    }
}

#[test]
fn a_rotated_log_is_one_log() {
    let traffic = LOG.replace("\"log\"\nterm", "[\"xferfaxlog\", \"xferfaxlog.1.gz\"]\nterm");
    let place = Place::new(&format!("{OFFICE}{traffic}"));
    let older = row([
        "02/01/24 23:58",
        "SEND",
        "ttyS0",
        "7",
        "ann",
        "555",
        "0",
        "0:00:05",
        "Busy signal detected",
    ]);
    let newer = sent("02/02/24 00:01", "7", "ann") + &sent("02/02/24 00:09", "8", "ann");
    // The row that was written while the log was rotated stands in both; the last one is being written.
    fs::write(place.path("xferfaxlog"), older.clone() + &newer + "02/02/24 00:1").unwrap();
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    std::io::Write::write_all(&mut packed, older.as_bytes()).unwrap();
    fs::write(place.path("xferfaxlog.1.gz"), packed.finish().unwrap()).unwrap();
    let replayed = Replayed::in_place(&place);
    assert_eq!(replayed.jobs.len(), 2);
    assert_eq!(
        replayed.notes,
        "note: log: skipped in its log: 1 truncated row (at the end of a file), 1 duplicate row (present in two files)\n"
    );
    let explained = place.faxsim("explain office.toml").fine();
    assert!(explained.contains("\nlength = \"1 h\""), "from 23:58 on: {explained}");
    assert!(explained.contains("\nstart = \"Thu 23:58\""), "{explained}");
}

#[test]
fn calls_can_last_as_long_as_they_did() {
    let log = row(["02/01/24 10:00", "SEND", "ttyS0", "7", "ann", "555", "1", "0:07:01", ""])
        + &row(["02/01/24 10:30", "RECV", "ttyS0", "f.tif", "100", "555", "1", "0:08:02", ""]);
    let place = Place::new(&format!("{OFFICE}{LOG}logged-call-times = true\n"));
    fs::write(place.path("log"), &log).unwrap();
    let replayed = Replayed::in_place(&place);
    assert_eq!(replayed.jobs.len(), 2);
    let again = fs::read_to_string(place.path("out/xferfaxlog")).unwrap();
    let times: Vec<_> = again.lines().map(|line| line.split('\t').nth(11).unwrap()).collect();
    assert_eq!(times, ["0:07:01", "0:08:02"]);
    assert!(place.faxsim("explain office.toml").fine().contains("logged-call-times = true"));
}

#[test]
fn incoming_calls_go_to_the_servers_that_took_them() {
    let office = OFFICE.replace("[terminals.pc]", "[servers.south]\nlan = \"lan1\"\n[terminals.far]\nlan = \"lan1\"\nserver = \"south\"\n[terminals.pc]");
    let traffic = LOG.replace("\"pc\"", "[\"far\", \"pc\"]");
    let call = |modem: &str, minute: u32| {
        let (date, file) = (format!("02/01/24 10:{minute}"), format!("{minute}.tif"));
        row([&date, "RECV", modem, &file, &format!("10{minute}"), "555", "1", "0:01:00", ""])
    };
    let place = Place::new(&format!("{office}{traffic}"));
    let log = call("fax.line1", 10)
        + &call("south:ttyS0", 20)
        + &call("fax.line2", 30)
        + &call("south:ttyS0", 40);
    fs::write(place.path("log"), log).unwrap();
    let servers: Vec<_> =
        Replayed::in_place(&place).jobs.iter().map(|job| job[3].clone()).collect();
    assert_eq!(servers, ["fax", "south", "fax", "south"]);
}

#[test]
fn what_comes_after_the_end_is_said() {
    let log = sent("02/01/24 10:00", "7", "ann")
        + &sent("02/01/24 12:00", "8", "ann")
        + &sent("02/01/24 13:00", "9", "ann");
    let place = Place::new(&format!("length = \"1 h\"\n{OFFICE}{LOG}"));
    fs::write(place.path("log"), log).unwrap();
    let notes = Replayed::in_place(&place).notes;
    assert_eq!(
        notes,
        "note: log: the run ends before 2 of the 3 faxes in its log; remove `length` to replay them all\n"
    );
}

/// The same calls, as spreadsheets and people save them.
#[test]
fn tables_of_spreadsheets_are_read() {
    let tables = [
        "at,from,to,document\n2024-02-13 10:00,pc1,others1,letter\n2024-02-13 11:30,others2,pc2,letter\n",
        // A title, semicolons, other columns in another order, and the later row first.
        "Faxe im Februar;;;;\n\nAt;Von wem;From;To;Document\n13.02.2024 11:30;B;others2;pc2;letter\n\
         13.02.2024 10:00;A;pc1;others1;letter\n;;;;\n",
        "sep=\t\n\"at\"\t\"from\"\t\"to\"\t\"document\"\t\n2/13/2024 10:00 AM\tpc1\tothers1\tletter\t\n\
         2/13/2024 11:30 AM\tothers2\tpc2\tletter\t\n",
        "at,from,to,document\r13/02/24 10:00,pc1,others1,letter\r13/02/24 11:30,others2,pc2,letter\r",
    ];
    for table in tables {
        let replayed = Replayed::of(TABLE, table.as_bytes());
        let jobs: Vec<_> = replayed.jobs.iter().map(|job| (&*job[1], &*job[2], &*job[5])).collect();
        assert_eq!(jobs, [("outgoing", "pc1", "0.0"), ("incoming", "pc2", "5400.0")], "{table}");
        let dates = replayed.metrics.contains("\noffered,2,");
        assert!(dates, "the run is as long as the table: {}", replayed.metrics);
    }
    let spans = "at;from;to;document\n1,5 h;pc1;others1;letter\n0,5 h;pc1;others1;letter\n";
    let jobs = Replayed::of(TABLE, spans.as_bytes()).jobs;
    assert_eq!(jobs.iter().map(|job| &*job[5]).collect::<Vec<_>>(), ["1800.0", "5400.0"]);
}

#[test]
fn a_malformed_log_is_refused_with_its_place() {
    let good = sent("02/01/24 10:00", "7", "ann");
    let bad = good.replace("\t2\t", "\ttwo\t");
    let said = refused(LOG, "log", (good.clone() + "\n" + &bad).as_bytes());
    assert_eq!(
        said,
        "log:3:57: field 11: `two` is not a page count; expected a whole number from 0 to 10000\n"
    );
    let said = refused(LOG, "log", b"\xfd7zXZ\0\0");
    assert!(
        said.contains(
            "cannot read the log (the file is compressed with xz; decompress it with `xz -d`)"
        ),
        "{said}"
    );
    let table = "at;from;to;document\n03/04/24 10:00;pc1;others1;letter\n";
    assert_eq!(
        refused(TABLE, "calls.csv", table.as_bytes()),
        "calls.csv:2:1: `03/04/24 10:00` could be 2024-04-03 or 2024-03-04; write dates in the form 2024-04-03\n"
    );
    let said = refused(TABLE, "calls.csv", b"at,from,to,document\n90 s,pc1,\"others1\",leter\n");
    assert!(said.starts_with("calls.csv:2:20: unknown document `leter`"), "{said}");
}
