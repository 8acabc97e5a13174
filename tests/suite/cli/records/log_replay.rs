//! Tests that `faxsim run` replays real-world fax logs (HylaFAX's `xferfaxlog`) and CSV tables of
//! calls, including files with irregular rows, encodings or layouts.

use std::collections::BTreeSet;
use std::fs;

use crate::cli::TestDir;
use crate::cli::output::{assert_message, numbers};
use crate::support::folders::{Row, read_table};

/// A small office without `length` or `start`, so that both come from the log.
const OFFICE: &str = r#"
policy = "conventional"
[lans.lan1]
[servers.fax]
lan = "lan1"
lines = 4
[clients.pc]
count = 6
lan = "lan1"
server = "fax"
[facsimiles.others]
count = 9
[documents.letter]
pages = ["itu1"]
"#;

/// A traffic source that replays the `xferfaxlog` in the file `log`. The source is also named
/// `log`, which is how the notes refer to it.
const LOG_TRAFFIC: &str = "[[traffic]]\nname = \"log\"\nlog = \"log\"\nclients = \"pc\"\n\
                   facsimiles = \"others\"\ndocuments = \"letter\"\n";
/// A traffic source that replays the table in `calls.csv`.
const CSV_TRAFFIC: &str = "[[traffic]]\nname = \"calls\"\nlog = \"calls.csv\"\n";

/// Formats one `xferfaxlog` row from `[date, kind, modem, job, local, remote, pages, duration,
/// reason]`. `job` is the job number or the received file's name, and `local` is the sending user
/// or the called number. `reason` says why the call failed, and is empty if it succeeded.
fn log_row(fields: [&str; 9]) -> String {
    let [date, kind, modem, job, local, remote, pages, duration, reason] = fields;
    let endpoints = match kind {
        "RECV" => format!("fax\t\"{local}\"\t\"{remote}\""),
        _ => format!("{local}\t\"{remote}\"\t\"\""),
    };
    format!(
        "{date}\t{kind}\t000000007\t{modem}\t{job}\t\"\"\t{endpoints}\t0\t{pages}\t{duration}\t{duration}\t\"{reason}\"\n"
    )
}

/// Formats the row of a successful two-page fax from the user `sender`.
fn sent_row(date: &str, job: &str, sender: &str) -> String {
    log_row([date, "SEND", "ttyS0", job, sender, "555", "2", "0:01:04", ""])
}

/// The results of replaying a log.
struct ReplayResult {
    /// The rows of `faxes.csv`.
    jobs: Vec<Row>,
    /// The text of `metrics.csv`.
    metrics: String,
    /// The notes printed to stderr.
    notes: String,
}

impl ReplayResult {
    /// Writes `content` to the file that the `[[traffic]]` table `traffic` reads, and replays it.
    fn from_log(traffic: &str, content: &[u8]) -> Self {
        let dir = TestDir::new(&format!("{OFFICE}{traffic}"));
        let name = if traffic == CSV_TRAFFIC { "calls.csv" } else { "log" };
        fs::write(dir.path(name), content).unwrap();
        Self::from_dir(&dir)
    }

    /// Runs the scenario in `dir`, whose log files must already be written.
    fn from_dir(dir: &TestDir) -> Self {
        let output = dir.faxsim("run office.toml --out out");
        assert_eq!(output.code, 0, "{}", output.stderr);
        let read = |name: &str| fs::read_to_string(dir.path("out").join(name)).unwrap();
        let jobs = read_table(&dir.path("out/data/faxes.csv"));
        Self { jobs, metrics: read("data/metrics.csv"), notes: output.stderr }
    }

    /// Returns the number of jobs and the number of distinct clients. For outgoing faxes, each
    /// client stands for one sender in the log.
    fn job_and_sender_counts(&self) -> (usize, usize) {
        let senders: BTreeSet<_> = self.jobs.iter().map(|job| &job["client"]).collect();
        (self.jobs.len(), senders.len())
    }
}

/// Writes `content` to the file `name` and returns the error that replaying it produces.
fn replay_error(traffic: &str, name: &str, content: &[u8]) -> String {
    let dir = TestDir::new(&format!("{OFFICE}{traffic}"));
    fs::write(dir.path(name), content).unwrap();
    dir.faxsim("run office.toml").expect_error(2)
}

#[test]
fn proxy_and_unknown_rows_are_skipped_with_a_note() {
    let proxy_row =
        log_row(["02/01/24 10:02", "PROXY", "south:ttyS1", "8", "ann", "556", "1", "0:00:50", ""]);
    let unknown_row = "02/01/24 10:03\tARCHIVED\t7\n";
    let log = [
        &sent_row("02/01/24 10:00", "7", "ann"),
        &proxy_row,
        unknown_row,
        &sent_row("02/01/24 10:05", "9", "ann"),
    ];
    let result = ReplayResult::from_log(LOG_TRAFFIC, log.concat().as_bytes());
    assert_eq!(result.jobs.len(), 2);
    assert_message(&result.notes, "note: log: ", &["PROXY"]);
    assert_eq!(numbers(&result.notes), [1.0, 1.0], "one row of each kind");
}

#[test]
fn undated_row_takes_its_date_from_neighbouring_rows() {
    for placeholder_date in ["01/01/01 00:00", "01/01/70 01:00", "", "00/00/00 00:00"] {
        let failed = log_row([
            placeholder_date,
            "SEND",
            "sip0",
            "8",
            "ben",
            "556",
            "0",
            "0:00:00",
            "NO_ANSWER",
        ]);
        let log = [
            sent_row("07/09/21 10:00", "7", "ann"),
            failed,
            sent_row("07/09/21 10:04", "9", "ann"),
        ];
        let result = ReplayResult::from_log(LOG_TRAFFIC, log.concat().as_bytes());
        assert_eq!(result.job_and_sender_counts(), (3, 2), "{placeholder_date}");
    }
    // In the logs above, 01/01/01 is a placeholder for a missing date. Logs written by faxsim
    // really start on that date, so it must count as a real date in a log like the following.
    let log = sent_row("01/01/01 00:00", "7", "ann")
        + &sent_row("01/02/01 00:00", "8", "ann")
        + &sent_row("01/01/02 00:00", "9", "ann");
    let result = ReplayResult::from_log(LOG_TRAFFIC, log.as_bytes());
    let days: Vec<_> =
        result.jobs.iter().map(|job| job["offered_s"].parse::<f64>().unwrap() / 86_400.0).collect();
    assert_eq!(days, [0.0, 1.0, 365.0]);
}

#[test]
fn rows_with_an_invalid_duration_are_still_replayed() {
    for duration in ["??:??:??", "-0:59:58", ""] {
        let invalid_row =
            log_row(["02/01/24 10:02", "SEND", "ttyS0", "8", "ann", "555", "1", duration, ""]);
        assert_eq!(
            ReplayResult::from_log(
                LOG_TRAFFIC,
                (sent_row("02/01/24 10:00", "7", "ann") + &invalid_row).as_bytes()
            )
            .jobs
            .len(),
            2
        );
    }
}

#[test]
fn job_numbers_and_file_names_may_be_reused() {
    let rows_for_day = |date: &str| {
        let received = log_row([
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
        let failed = log_row([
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
            sent_row(&format!("{date} 10:00"), "1", "ann"),
            received,
            failed.clone(),
            failed.replace("12:00", "12:03"),
        ]
        .concat()
    };
    let log = rows_for_day("02/01/24")
        + &rows_for_day("02/02/24")
        + &sent_row("02/02/24 10:30", "1", "ann");
    let result = ReplayResult::from_log(LOG_TRAFFIC, log.as_bytes());
    assert_eq!(
        result.jobs.len(),
        3 + 3 + 1,
        "a job number reused on the same day after a success is a new job"
    );
}

#[test]
fn simultaneous_calls_come_from_different_callers() {
    for caller in ["", "-", "5550199"] {
        let call = |line_number: u32| {
            let modem = format!("ttyS{line_number}");
            let file = format!("fax{line_number}.tif");
            log_row(["02/01/24 10:00", "RECV", &modem, &file, "100", caller, "9", "0:04:00", ""])
        };
        let result =
            ReplayResult::from_log(LOG_TRAFFIC, (0..4).map(call).collect::<String>().as_bytes());
        assert!(
            result.metrics.contains("\nfax.lines_busy.max,4,"),
            "`{caller}`: {}",
            result.metrics
        );
    }
}

#[test]
fn senders_are_distinguished_in_any_encoding_and_line_ending() {
    let log = ["Müller", "Möller", "Mueller", "Müller"]
        .map(|name| sent_row("02/01/24 10:00", name, name))
        .concat();
    let latin1: Vec<u8> = log.chars().map(|c| c as u8).collect();
    let utf16: Vec<u8> =
        "\u{feff}".encode_utf16().chain(log.encode_utf16()).flat_map(u16::to_le_bytes).collect();
    let cr_only = log.replace('\n', "\r").into_bytes();
    for content in
        [log.clone().into_bytes(), utf16, cr_only, log.replace('\n', "\r\n").into_bytes()]
    {
        assert_eq!(ReplayResult::from_log(LOG_TRAFFIC, &content).job_and_sender_counts(), (4, 3));
    }
    // Undecoded, Müller and Möller would be one sender.
    let stderr = replay_error(LOG_TRAFFIC, "log", &latin1);
    assert!(stderr.contains("log:1:") && stderr.contains("UTF-8"), "{stderr}");
}

#[test]
fn rotated_log_files_are_merged() {
    let traffic =
        LOG_TRAFFIC.replace("\"log\"\nclients", "[\"xferfaxlog\", \"xferfaxlog.1.gz\"]\nclients");
    let dir = TestDir::new(&format!("{OFFICE}{traffic}"));
    let older = log_row([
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
    let newer = sent_row("02/02/24 00:01", "7", "ann") + &sent_row("02/02/24 00:09", "8", "ann");
    // The row written during rotation is in both files, and the last row is only half written.
    fs::write(dir.path("xferfaxlog"), older.clone() + &newer + "02/02/24 00:1").unwrap();
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    std::io::Write::write_all(&mut encoder, older.as_bytes()).unwrap();
    fs::write(dir.path("xferfaxlog.1.gz"), encoder.finish().unwrap()).unwrap();
    let result = ReplayResult::from_dir(&dir);
    assert_eq!(result.jobs.len(), 2);
    assert_message(&result.notes, "note: log: ", &[]);
    assert_eq!(numbers(&result.notes), [1.0, 1.0], "one half-written row and one repeated row");
    let explained = dir.faxsim("explain office.toml").expect_success();
    assert!(explained.contains("\nlength = \"1 h\""), "from 23:58 on: {explained}");
    assert!(explained.contains("\nstart = \"Thu 23:58\""), "{explained}");
}

#[test]
fn calls_keep_their_logged_durations() {
    let log = log_row(["02/01/24 10:00", "SEND", "ttyS0", "7", "ann", "555", "1", "0:07:01", ""])
        + &log_row(["02/01/24 10:30", "RECV", "ttyS0", "f.tif", "100", "555", "1", "0:08:02", ""]);
    let dir = TestDir::new(&format!("{OFFICE}{LOG_TRAFFIC}"));
    fs::write(dir.path("log"), &log).unwrap();
    let result = ReplayResult::from_dir(&dir);
    assert_eq!(result.jobs.len(), 2);
    let output_log = fs::read_to_string(dir.path("out/data/xferfaxlog")).unwrap();
    // Column 11 of the log, counting from 0, is the duration.
    let durations: Vec<_> =
        output_log.lines().map(|line| line.split('\t').nth(11).unwrap()).collect();
    assert_eq!(durations, ["0:07:01", "0:08:02"]);
    assert!(
        dir.faxsim("explain office.toml").expect_success().contains("logged-call-times = true")
    );
}

#[test]
fn incoming_calls_go_to_their_logged_servers() {
    let office = OFFICE.replace("[clients.pc]", "[servers.south]\nlan = \"lan1\"\n[clients.far]\nlan = \"lan1\"\nserver = \"south\"\n[clients.pc]");
    let traffic = LOG_TRAFFIC.replace("\"pc\"", "[\"far\", \"pc\"]");
    let call = |modem: &str, minute: u32| {
        let date = format!("02/01/24 10:{minute}");
        let file = format!("{minute}.tif");
        log_row([&date, "RECV", modem, &file, &format!("10{minute}"), "555", "1", "0:01:00", ""])
    };
    let dir = TestDir::new(&format!("{office}{traffic}"));
    let log = call("fax.line1", 10)
        + &call("south:ttyS0", 20)
        + &call("fax.line2", 30)
        + &call("south:ttyS0", 40);
    fs::write(dir.path("log"), log).unwrap();
    let servers: Vec<_> =
        ReplayResult::from_dir(&dir).jobs.iter().map(|job| job["home_server"].clone()).collect();
    assert_eq!(servers, ["fax", "south", "fax", "south"]);
}

#[test]
fn faxes_after_the_end_of_the_run_are_noted() {
    let log = sent_row("02/01/24 10:00", "7", "ann")
        + &sent_row("02/01/24 12:00", "8", "ann")
        + &sent_row("02/01/24 13:00", "9", "ann");
    let dir = TestDir::new(&format!("length = \"1 h\"\n{OFFICE}{LOG_TRAFFIC}"));
    fs::write(dir.path("log"), log).unwrap();
    let notes = ReplayResult::from_dir(&dir).notes;
    assert_message(&notes, "note: log: ", &["`length`"]);
    assert_eq!(numbers(&notes), [2.0, 3.0], "two of three faxes are too late");
}

/// Each table holds the same calls in a different CSV dialect.
#[test]
fn spreadsheet_exports_are_parsed() {
    let tables = [
        "at,from,to,document\n2024-02-13 10:00,pc1,others1,letter\n2024-02-13 11:30,others2,pc2,letter\n",
        // A title row, semicolons, extra and reordered columns, and rows out of time order.
        "Faxe im Februar;;;;\n\nAt;Von wem;From;To;Document\n13.02.2024 11:30;B;others2;pc2;letter\n\
         13.02.2024 10:00;A;pc1;others1;letter\n;;;;\n",
        "sep=\t\n\"at\"\t\"from\"\t\"to\"\t\"document\"\t\n2/13/2024 10:00 AM\tpc1\tothers1\tletter\t\n\
         2/13/2024 11:30 AM\tothers2\tpc2\tletter\t\n",
        "at,from,to,document\r13/02/24 10:00,pc1,others1,letter\r13/02/24 11:30,others2,pc2,letter\r",
    ];
    for table in tables {
        let result = ReplayResult::from_log(CSV_TRAFFIC, table.as_bytes());
        let jobs: Vec<_> = result
            .jobs
            .iter()
            .map(|job| (&*job["direction"], &*job["client"], &*job["offered_s"]))
            .collect();
        assert_eq!(jobs, [("outgoing", "pc1", "0.0"), ("incoming", "pc2", "5400.0")], "{table}");
        let all_offered = result.metrics.contains("\noffered,2,");
        assert!(all_offered, "the run is as long as the table: {}", result.metrics);
    }
    let relative_times =
        "at;from;to;document\n1,5 h;pc1;others1;letter\n0,5 h;pc1;others1;letter\n";
    let jobs = ReplayResult::from_log(CSV_TRAFFIC, relative_times.as_bytes()).jobs;
    assert_eq!(jobs.iter().map(|job| &*job["offered_s"]).collect::<Vec<_>>(), ["1800.0", "5400.0"]);
}

#[test]
fn malformed_log_is_rejected_with_its_location() {
    let valid_row = sent_row("02/01/24 10:00", "7", "ann");
    let invalid_row = valid_row.replace("\t2\t", "\ttwo\t");
    let stderr =
        replay_error(LOG_TRAFFIC, "log", (valid_row.clone() + "\n" + &invalid_row).as_bytes());
    assert_message(&stderr, "log:3:57: ", &["`two`"]);
    let stderr = replay_error(LOG_TRAFFIC, "log", b"\xfd7zXZ\0\0");
    assert_message(&stderr, "office.toml:", &["`xz -d`"]);
    let table = "at;from;to;document\n03/04/24 10:00;pc1;others1;letter\n";
    let stderr = replay_error(CSV_TRAFFIC, "calls.csv", table.as_bytes());
    assert_message(&stderr, "calls.csv:2:1: ", &["`03/04/24 10:00`", "2024-04-03", "2024-03-04"]);
    let stderr = replay_error(
        CSV_TRAFFIC,
        "calls.csv",
        b"at,from,to,document\n90 s,pc1,\"others1\",leter\n",
    );
    assert_message(&stderr, "calls.csv:2:20: ", &["`leter`"]);
}
