//! Tests of replaying HylaFAX activity logs (`xferfaxlog`): row selection, arrival times and
//! errors.

use super::{with_placeholder, with_unix_wording};
use crate::base::ids::{ClientId, FacsimileId};
use crate::base::units::{Span, Time};
use crate::scenario::{Arrivals, Direction, LoadedScenario, Overrides, Replay, parse};

/// Four rows of a real log; see `tests/fixtures/README.md`.
const REAL_LOG: &str = include_str!("../../../tests/fixtures/xferfaxlog");

/// A scenario without traffic: one server, two clients and two facsimiles (remote
/// fax machines).
const NETWORK: &str = r#"
length = "1 d"
[lans.lan11]
[servers.server14]
lan = "lan11"
[clients.pc52]
lan = "lan11"
server = "server14"
[clients.pc53]
lan = "lan11"
server = "server14"
[facsimiles.fax57]
[facsimiles.fax58]
[documents.letter]
pages = ["itu1", "itu4"]
"#;

/// A traffic source that replays the log file `first`. The listed clients and facsimiles stand in
/// for logged names that match nothing in the scenario.
const LOG_TRAFFIC: &str = "[[traffic]]\nlog = \"first\"\nclients = [\"pc52\", \"pc53\"]\n\
                       facsimiles = [\"fax57\", \"fax58\"]\ndocuments = \"letter\"\n";

/// Loads [`NETWORK`] with the given top-level keys and traffic. The `logs` are written to files
/// called `first` and `second`.
fn load_with_logs(
    top_level_keys: &str,
    traffic: &str,
    logs: &[&str],
) -> Result<LoadedScenario, String> {
    let directory = tempfile::tempdir().unwrap();
    for (name, log) in ["first", "second"].iter().zip(logs) {
        std::fs::write(directory.path().join(name), log).unwrap();
    }
    let scenario_path = directory.path().join("office.toml").display().to_string();
    let text = format!("{top_level_keys}{NETWORK}{traffic}");
    parse(&scenario_path, &text, &Overrides::default())
        .map_err(|error| with_placeholder(&error.to_string(), directory.path()))
}

fn replays(loaded: &LoadedScenario) -> Vec<&Replay> {
    let traffic = loaded.scenario.traffic.iter();
    let replays = traffic.map(|traffic| match &traffic.arrivals {
        Arrivals::Log(replay) => replay,
        _ => panic!("expected replayed traffic"),
    });
    replays.collect()
}

/// Returns the arrival time in seconds and the page count of each fax in `log`.
fn times_and_pages(log: &str) -> Vec<(f64, Option<u32>)> {
    let loaded = load_with_logs("", LOG_TRAFFIC, &[log]).unwrap();
    replays(&loaded)[0].rows.iter().map(|row| (row.at.as_secs_f64(), row.pages)).collect()
}

/// Formats a 14-field log row, with fixed values for the fields that the tests do not vary. Every
/// call is on the modem `ttyS0` and lasts 0:57.
///
/// `job` is the job ID of a `SEND` row, or the file name of a `RECV` row. `endpoints` holds the
/// sender, the called number and the remote machine's station ID. `reason` is the error message, or
/// empty if the call succeeded.
fn row(
    time_of_day: &str,
    kind: &str,
    job: &str,
    endpoints: [&str; 3],
    pages: u32,
    reason: &str,
) -> String {
    let [sender, number, station_id] = endpoints;
    format!(
        "03/30/08 {time_of_day}\t{kind}\t000000001\tttyS0\t{job}\t\"\"\t{sender}\t\"{number}\"\t\"{station_id}\"\t\
         0\t{pages}\t0:57\t0:42\t\"{reason}\"\n"
    )
}

fn send_row(time_of_day: &str, job: &str, pages: u32, reason: &str) -> String {
    row(time_of_day, "SEND", job, ["anna@host", "555", ""], pages, reason)
}

#[test]
fn real_log_is_replayed() {
    // Prepend a byte order mark, as some editors do.
    let loaded = load_with_logs("", LOG_TRAFFIC, &[&format!("\u{feff}{REAL_LOG}")]).unwrap();
    assert_eq!(loaded.scenario.start.to_string(), "Sun 03:09", "the start is taken from the log");
    let replay = replays(&loaded)[0];
    let rows: Vec<_> = replay
        .rows
        .iter()
        .map(|row| {
            (row.at.as_secs_f64() / 60.0, row.direction, row.client, row.facsimile, row.pages)
        })
        .collect();
    let pc52 = ClientId(0);
    let pc53 = ClientId(1);
    let fax57 = FacsimileId(0);
    let fax58 = FacsimileId(1);
    let outgoing = Direction::Outgoing;
    // Minutes since the start, direction, client, facsimile and page count (`None` if no page was
    // logged). The log's first two rows are attempts to send the same fax.
    let expected = [
        (0.0, outgoing, pc52, fax57, None),
        (26.0, outgoing, pc52, fax58, None),
        (29.0, outgoing, pc53, fax58, Some(1)),
    ];
    assert_eq!(rows, expected);
    assert!(replay.left_out.is_empty());
    // 8 h 51 min after the start at 03:09.
    let noon = loaded.scenario.date(Time::ZERO + Span::from_secs(8 * 3_600 + 51 * 60));
    assert_eq!(noon.to_string(), "03/30/08 12:00");
}

#[test]
fn attempts_of_one_job_are_one_fax() {
    let log = [
        send_row("08:00", "7", 0, "Busy signal detected"),
        send_row("08:03", "7", 2, "No carrier detected"),
        send_row("08:05", "8", 4, ""),
        send_row("08:06", "7", 3, ""),
        send_row("08:09", "7", 5, ""),
    ];
    // The first three rows of job 7 are one fax of 0 + 2 + 3 pages. Its fourth row follows a
    // successful delivery, so it is a new fax.
    let expected = [(0.0, Some(5)), (300.0, Some(4)), (540.0, Some(5))];
    assert_eq!(times_and_pages(&log.concat()), expected);
}

/// A job ID alone does not identify a fax: IDs eventually wrap around, and each server assigns its
/// own.
#[test]
fn same_job_id_to_another_number_is_a_separate_fax() {
    let to_other_number = row("08:01", "SEND", "7", ["anna@host", "556", ""], 1, "");
    // The first call fails, so only the different phone number shows that the second row is not a
    // retry.
    let log = send_row("08:00", "7", 1, "No answer from remote") + &to_other_number;
    assert_eq!(times_and_pages(&log), [(0.0, Some(1)), (60.0, Some(1))]);
}

#[test]
fn each_file_received_is_a_separate_fax() {
    let receive = |time_of_day, file, reason| {
        row(time_of_day, "RECV", file, ["fax", "100", "555"], 2, reason)
    };
    let log = [
        receive("08:00", "fax1.tif", ""),
        receive("08:01", "fax2.tif", "T.30 T2 timeout"),
        // HylaFAX before 4.2 did not log the file name.
        receive("08:02", "", ""),
        receive("08:03", "", ""),
    ]
    .concat();
    let loaded = load_with_logs("", LOG_TRAFFIC, &[&log]).unwrap();
    let rows = &replays(&loaded)[0].rows;
    assert_eq!(rows.len(), 4);
    assert!(rows.iter().all(|row| row.direction == Direction::Incoming));
}

#[test]
fn jobinfo_field_supplies_total_page_count() {
    // The last of these extra fields is `jobinfo`, which begins with the total page count.
    let extra_fields = "\t\"\"\t\"\"\t\"\"\t\"anna\"\t\"\"\t9/1/1/1/12/1/3\n";
    let log = send_row("08:00", "7", 2, "No carrier detected").replace('\n', extra_fields);
    assert_eq!(times_and_pages(&log), [(0.0, Some(9))]);
}

#[test]
fn arrivals_within_a_minute_are_spread_evenly() {
    let log = [
        send_row("08:01", "1", 1, ""),
        send_row("08:00", "2", 2, ""),
        send_row("08:00", "3", 3, ""),
        send_row("08:00", "4", 4, ""),
    ];
    let expected = [(0.0, Some(2)), (20.0, Some(3)), (40.0, Some(4)), (60.0, Some(1))];
    assert_eq!(times_and_pages(&log.concat()), expected);
}

#[test]
fn endpoints_map_to_entities_of_the_same_name() {
    let log = row("08:00", "SEND", "1", ["pc53@office", "fax58", ""], 1, "")
        + &row("08:01", "RECV", "f", ["fax", "pc53", "fax58"], 1, "");
    let traffic = "[[traffic]]\nlog = \"first\"\ndocuments = \"letter\"\n";
    let loaded = load_with_logs("", traffic, &[&log]).unwrap();
    for row in &replays(&loaded)[0].rows {
        assert_eq!((row.client, row.facsimile), (ClientId(1), FacsimileId(1)));
    }
}

#[test]
fn rows_of_other_kinds_are_skipped_and_counted() {
    let call = row("07:59", "POLL", "", ["fax", "100", ""], 0, "");
    let submit = "03/30/08 08:00\tSUBMIT\t\"\"\t\"\"\t7\n";
    let log = [&call, submit, &call, &send_row("08:00", "7", 1, "")].concat();
    let loaded = load_with_logs("", LOG_TRAFFIC, &[&log]).unwrap();
    let replay = replays(&loaded)[0];
    assert_eq!(replay.left_out, [("POLL", 2)]);
    assert_eq!(replay.rows[0].at, Time::ZERO + Span::from_secs(60), "the log begins with a call");
}

#[test]
fn call_row_is_replayed_unless_it_has_a_fax() {
    let [call, fax] =
        ["CALL", "RECV"].map(|kind| row("08:00", kind, "", ["fax", "100", ""], 1, ""));
    let voice_call = row("09:00", "CALL", "", ["fax", "100", ""], 0, "No sender protocol");
    for rows in [[&fax, &call, &voice_call], [&voice_call, &call, &fax]] {
        let log = rows.map(String::as_str).concat();
        let loaded = load_with_logs("", LOG_TRAFFIC, &[&log]).unwrap();
        assert_eq!(replays(&loaded)[0].rows.len(), 2, "{log}");
    }
}

/// HylaFAX+ logs a `SUBMIT` row when a job is submitted.
#[test]
fn fax_arrives_at_its_submission_time() {
    let submit =
        |time: &str, job: u32| format!("03/30/08 {time}\tSUBMIT\t\t\t{job}\t\"\"\tanna@host\n");
    let log = [
        submit("08:00", 7),
        submit("08:00", 8),
        send_row("08:00", "7", 1, ""),
        send_row("08:20", "8", 2, ""),
        send_row("08:30", "9", 3, ""),
        submit("09:00", 7),
        send_row("09:10", "7", 4, ""),
    ];
    // The first two submissions are spread over their minute. Job 9 has no `SUBMIT` row, so it
    // arrives at its call. The ID 7 is then reused for a new fax.
    let expected = [(0.0, Some(1)), (30.0, Some(2)), (1_800.0, Some(3)), (3_600.0, Some(4))];
    assert_eq!(times_and_pages(&log.concat()), expected);
}

/// A modem does not start a call before its previous call has ended.
#[test]
fn calls_on_one_modem_do_not_overlap() {
    let short_call = |time: &str, job: &str| send_row(time, job, 1, "").replace("0:57", "0:40");
    let call_on_other_modem =
        |time: &str, job: &str| short_call(time, job).replace("ttyS0", "ttyS1");
    let log =
        short_call("08:00", "1") + &short_call("08:00", "2") + &call_on_other_modem("08:00", "3");
    let times: Vec<_> = times_and_pages(&log).into_iter().map(|(time, _)| time).collect();
    // Even spacing would give 0, 20 and 40 s, but the second call must wait for the first, which
    // lasts 40 s.
    assert_eq!(times, [0.0, 40.0, 40.0]);
}

#[test]
fn unknown_endpoints_get_default_stand_ins() {
    let log =
        send_row("08:00", "1", 1, "") + &row("08:01", "RECV", "f", ["fax", "100", "555"], 2, "");
    let loaded = load_with_logs("", "[[traffic]]\nlog = \"first\"\n", &[&log]).unwrap();
    let scenario = &loaded.scenario;
    for row in &replays(&loaded)[0].rows {
        assert_eq!(scenario.clients[row.client.index()].name, "clients");
        assert_eq!(scenario.facsimiles[row.facsimile.index()].name, "remote");
    }
    assert_eq!(scenario.traffic[0].redials, 0, "the log already contains every retry");
}

#[test]
fn logs_of_several_servers_share_one_start_date() {
    let second_traffic = LOG_TRAFFIC.replace("first", "second");
    let logs = [&*send_row("08:30", "1", 1, ""), &*send_row("08:10", "1", 1, "")];
    let traffic = format!("{LOG_TRAFFIC}{second_traffic}");
    let loaded = load_with_logs("", &traffic, &logs).unwrap();
    let first_arrival_minutes = |loaded: &LoadedScenario| {
        let minutes = |replay: &&Replay| replay.rows[0].at.as_secs_f64() / 60.0;
        replays(loaded).iter().map(minutes).collect::<Vec<_>>()
    };
    assert_eq!(loaded.scenario.start.to_string(), "Sun 08:10");
    assert_eq!(first_arrival_minutes(&loaded), [20.0, 0.0]);
    let loaded = load_with_logs("start = \"Sun 08:00\"\n", &traffic, &logs).unwrap();
    assert_eq!(first_arrival_minutes(&loaded), [30.0, 10.0]);
    assert_eq!(loaded.scenario.date(Time::ZERO).to_string(), "03/30/08 08:00");
    assert!(loaded.explain().contains("log = \"second\""));
}

#[test]
fn log_errors_include_line_and_column() {
    let good = send_row("08:00", "1", 1, "");
    let bad = good.replace("\t1\t0:57", "\tone\t0:57");
    let call = row("07:59", "CALL", "", ["fax", "100", ""], 0, "");
    let traffic_with = |key: &str| format!("{LOG_TRAFFIC}{key}\n");
    let traffic_without = |key: &str| {
        let lines = LOG_TRAFFIC.lines().filter(|line| !line.starts_with(key));
        lines.collect::<Vec<_>>().join("\n")
    };
    let with_two_documents = LOG_TRAFFIC.replace("\"letter\"", "{ letter = 1, other = 2 }")
        + "[documents.other]\npages = [\"itu1\"]\n";
    // Pairs of a traffic section and the content of its log.
    let cases = [
        (LOG_TRAFFIC.to_owned(), format!("{good}\n{bad}")),
        (LOG_TRAFFIC.to_owned(), call),
        (LOG_TRAFFIC.to_owned(), String::new()),
        (LOG_TRAFFIC.replace("\"first\"", "\"nowhere\""), good.clone()),
        (LOG_TRAFFIC.replace("\"first\"", "5"), good.clone()),
        (with_two_documents, good.clone()),
        (traffic_with("from = \"pc52\""), good.clone()),
        (traffic_with("service = \"broadcast\""), good.clone()),
        (traffic_with("rate = \"1 /h\""), good.clone()),
        (traffic_without("log"), good),
    ];
    let messages =
        cases.iter().map(|(traffic, log)| load_with_logs("", traffic, &[log]).unwrap_err());
    insta::assert_snapshot!(with_unix_wording(&messages.collect::<Vec<_>>().join("\n")));
}
