//! Tests that scenarios built from call detail records capture the important properties of a site.
//! Most logs are generated here, so those properties are known.
//!
//! A "model" is the scenario that `faxsim new --from-log` fits to a log. A facsimile is a remote
//! fax machine.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::fs;

use crate::cli::TestDir;
use crate::cli::output::{assert_message, numbers, observe};
use crate::support::repository;
use crate::support::size::first_if_quick;

/// Formats one HylaFAX log row. `minute` counts from Monday 08:00, `kind` is `SEND` or `RECV`,
/// `job` is the job ID or file name, and `endpoints` is `[local, remote]`. `reason` says why the
/// call failed, and is empty or `OK` if it succeeded.
fn log_row(
    minute: u32,
    kind: &str,
    modem: &str,
    job: &str,
    endpoints: [&str; 2],
    (pages, seconds): (u32, u32),
    reason: &str,
) -> String {
    let day = minute / 1_440;
    let minute_of_day = minute % 1_440 + 480;
    let [local, remote] = endpoints;
    let endpoints = match kind {
        "RECV" => format!("fax\t\"{local}\"\t\"{remote}\""),
        _ => format!("{local}\t\"{remote}\"\t\"\""),
    };
    let duration = format!("0:{:02}:{:02}", seconds / 60, seconds % 60);
    format!(
        "04/{:02}/26 {:02}:{:02}\t{kind}\t1\t{modem}\t{job}\t\"\"\t{endpoints}\t0\t{pages}\t{duration}\t{duration}\t\"{reason}\"\n",
        13 + day,
        minute_of_day / 60,
        minute_of_day % 60,
    )
}

/// Runs `faxsim new --from-log` on `log` and returns its stdout and the generated scenario (the
/// "model").
fn fit_model(log: &str) -> (String, String) {
    let dir = TestDir::new("");
    fs::write(dir.path("xferfaxlog"), log).unwrap();
    let stdout = dir.faxsim("new site.toml --from-log xferfaxlog").expect_success();
    (stdout, fs::read_to_string(dir.path("site.toml")).unwrap())
}

/// Returns the cells in the row for the metric `name`: 0 is its value in the whole log, 1 its value
/// in the log's last days, 2 its value in the model, and 3 the verdict on whether model and log
/// agree.
fn metric_row<'t>(stdout: &'t str, name: &str) -> Vec<&'t str> {
    let row = stdout
        .lines()
        .find(|line| line.starts_with(name))
        .unwrap_or_else(|| panic!("{name}: {stdout}"));
    row[name.len()..].split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect()
}

/// Yields arrival times in minutes, `interval` apart, from 08:00 to 18:00 on five days.
fn arrival_minutes(interval: u32) -> impl Iterator<Item = u32> {
    (0..5).flat_map(move |day| {
        (0..600).step_by(interval as usize).map(move |minute| day * 1_440 + minute)
    })
}

#[test]
fn dead_numbers_are_modelled_separately() {
    let mut log = String::new();
    for (index, minute) in (0..).zip(arrival_minutes(5)) {
        let job = format!("{index}");
        // Every twentieth fax goes to a number that never answers, except late in the day.
        if index % 20 == 3 && minute % 1_440 < 500 {
            for attempt in 0..12 {
                let endpoints = ["anna", "5559999"];
                log += &log_row(
                    minute + 6 * attempt,
                    "SEND",
                    "ttyS1",
                    &job,
                    endpoints,
                    (0, 60),
                    "No answer from remote",
                );
            }
        } else {
            log += &log_row(
                minute,
                "SEND",
                "ttyS0",
                &job,
                ["anna", &format!("555{index:04}")],
                (1, 70),
                "",
            );
        }
    }
    let (stdout, model) = fit_model(&log);
    assert_eq!(
        metric_row(&stdout, "delivered within 5 min of first attempt").last(),
        Some(&"no significant difference"),
        "{stdout}"
    );
    assert!(
        model.contains("[facsimiles.dead]\n")
            && model.contains("# numbers that never answer (1 in the log)"),
        "{model}"
    );
    assert!(
        model.contains("[facsimiles.others]\nlines = 1000") && model.contains("\nno-answer = 0.0 "),
        "{model}"
    );
}

#[test]
fn calls_failing_before_page_one_occupy_lines_but_are_not_faxes() {
    let mut log = String::new();
    for (index, minute) in (0..).zip(arrival_minutes(6)) {
        let file = format!("fax{index}.tif");
        log += &match index % 2 {
            0 => log_row(minute, "RECV", "ttyS0", &file, ["5550100", ""], (2, 70), ""),
            _ => log_row(
                minute,
                "RECV",
                "ttyS0",
                &file,
                ["5550100", ""],
                (0, 20),
                "RSPREC error/got DCN",
            ),
        };
    }
    let (stdout, model) = fit_model(&log);
    assert!(
        stdout.contains("250 faxes") && stdout.contains("250 incoming calls that failed"),
        "{stdout}"
    );
    assert_eq!(metric_row(&stdout, "received")[0], "250");
    for metric in ["received", "pages", "line minutes"] {
        assert_eq!(
            metric_row(&stdout, metric).last(),
            Some(&"no significant difference"),
            "{metric}: {stdout}"
        );
    }
    // The line minutes in the model must match those in the log's last days. That holds only if the
    // failed calls keep their logged 20 s, instead of half of the 70 s that a fax takes.
    let line_minutes: Vec<f64> = metric_row(&stdout, "line minutes")[1..3]
        .iter()
        .map(|cell| cell.parse().unwrap())
        .collect();
    assert!((line_minutes[1] / line_minutes[0] - 1.0).abs() < 0.08, "{stdout}");
    assert!(model.contains("fails-before-page = 0.3"), "{model}");
}

/// Each document has 20 pages. After a dropped call, the next call sends only the remaining pages.
#[test]
fn dropped_calls_resume_with_the_next_page() {
    let mut log = String::new();
    for (job_id, minute) in (0..).zip(arrival_minutes(20)) {
        let job_id: u32 = job_id;
        let first_call_pages = [20, 5, 20, 17, 12][job_id as usize % 5];
        let row = |minute, pages: u32, reason| {
            let endpoints = ["ward", &*format!("555{job_id:04}")];
            log_row(
                minute,
                "SEND",
                "ttyS0",
                &job_id.to_string(),
                endpoints,
                (pages, 30 + pages * 20),
                reason,
            )
        };
        if first_call_pages < 20 {
            log += &row(minute, first_call_pages, "No response to MPS or error sending page");
            log += &row(minute + 8, 20 - first_call_pages, "");
        } else {
            log += &row(minute, 20, "");
        }
    }
    let (stdout, model) = fit_model(&log);
    assert!(stdout.contains("): 150 faxes, "), "{stdout}");
    for metric in ["pages", "line minutes"] {
        let row = metric_row(&stdout, metric);
        let [logged, modelled] = [1, 2].map(|column| row[column].parse::<f64>().unwrap());
        assert!((modelled / logged - 1.0).abs() < 0.05, "{metric}: {stdout}");
    }
    assert!(
        model.contains("fails-in-page = 0.0291"),
        "90 of 3,090 page transmissions fail: {model}"
    );
}

/// Returns the cells of each call in the FreeSWITCH fixture `Master.csv`. It has 88 calls: 78 faxes
/// and 10 calls to a busy number.
fn fixture_calls() -> Vec<Vec<String>> {
    let path = repository().join("tests/fixtures/Master.csv");
    let text = fs::read_to_string(path).unwrap();
    let cells = |line: &str| line[1..line.len() - 1].split("\",\"").map(str::to_owned).collect();
    text.lines().map(cells).collect()
}

#[test]
fn same_calls_give_the_same_model_in_every_record_format() {
    let calls = fixture_calls();
    let format_calls = |header: &str, format_row: &dyn Fn(&[&str]) -> String| {
        let rows = calls.iter().map(|call| {
            let fields: Vec<&str> = call.iter().map(String::as_str).collect();
            format_row(&fields) + "\n"
        });
        header.to_owned() + &rows.collect::<String>()
    };
    let freeswitch = format_calls("", &|cells| format!("\"{}\"", cells.join("\",\"")));
    let asterisk = format_calls("", &|cells| {
        let [_, from, to, _, start, answer, end, duration, billed, cause] = cells[..10] else {
            panic!()
        };
        let disposition = if cause == "USER_BUSY" { "BUSY" } else { "ANSWERED" };
        format!(
            "\"\",\"{from}\",\"{to}\",\"trunk\",\"\"\"Fax\"\" <{from}>\",\"SIP/a\",\"SIP/b\",\"Dial\",\"SIP/b\",\"{start}\",\
             \"{answer}\",\"{end}\",{duration},{billed},\"{disposition}\",\"DOCUMENTATION\",\"177.1\",\"\",\"\",\"177.1\",5"
        )
    });
    let unix_time = |text: &str| {
        let date = text.parse::<toml::value::Datetime>().ok()?;
        let time = date.time?;
        let date = date.date?;
        // The first of May 2026 is day 20,574 since 1970.
        let days = 20_573 + i64::from(date.day);
        Some(
            days * 86_400
                + i64::from(time.hour) * 3_600
                + i64::from(time.minute) * 60
                + i64::from(time.second.unwrap_or(0)),
        )
    };
    let cisco = format_calls(
        "cdrRecordType,dateTimeOrigination,callingPartyNumber,origCause_value,finalCalledPartyNumber,destCause_value,\
         dateTimeConnect,dateTimeDisconnect,duration,destCallTerminationOnBehalfOf\n\
         INTEGER,INTEGER,VARCHAR(50),INTEGER,VARCHAR(50),INTEGER,INTEGER,INTEGER,INTEGER,INTEGER\n",
        &|cells| {
            let [_, from, to, _, start, answer, end, _, billed, cause] = cells[..10] else {
                panic!()
            };
            let [start, answer, end] =
                [start, answer, end].map(|date| unix_time(date).unwrap_or(0));
            // Q.850 cause codes: 17 is "user busy", and 16 is "normal call clearing".
            let cause = if cause == "USER_BUSY" { 17 } else { 16 };
            format!("1,{start},{from},0,{to},{cause},{answer},{end},{billed},12")
        },
    );
    let german_csv = format_calls("Status;Von;Nach;Dauer;Datum;Uhrzeit;Kosten\r\n", &|cells| {
        let [_, from, to, _, start, _, _, duration, _, cause] = cells[..10] else { panic!() };
        let disposition = if cause == "USER_BUSY" { "besetzt" } else { "verbunden" };
        let (date, time) = start.split_once(' ').unwrap();
        let day_month_year: Vec<_> = date.rsplit('-').collect();
        format!(
            "{disposition};+4930{from};+4930{to};{duration};{};{time};0,01\r",
            day_month_year.join(".")
        )
    });
    let dir = TestDir::new("");
    let mut models = Vec::new();
    for (name, text) in
        [("freeswitch", freeswitch), ("asterisk", asterisk), ("cisco", cisco), ("list", german_csv)]
    {
        fs::write(dir.path(name), text).unwrap();
        let stdout = dir.faxsim(&format!("new {name}.toml --from-log {name}")).expect_success();
        assert!(stdout.contains("): 78 faxes, 10 calls to a busy number\n"), "{name}: {stdout}");
        models.push(super::without_inference(
            &fs::read_to_string(dir.path(&format!("{name}.toml"))).unwrap(),
        ));
    }
    assert!(models.iter().all(|model| *model == models[0]), "{models:#?}");
}

/// Voice calls on the same trunk are not faxes, but they occupy channels.
#[test]
fn voice_calls_become_background_traffic() {
    let mut text = String::new();
    for cells in fixture_calls() {
        let _ = writeln!(text, "\"{}\"", cells.join("\",\""));
        // Add a four-minute voice call from another number at the site.
        let start = &cells[4];
        // The columns are caller name, from, to, context, start, answer, end, duration, billed
        // seconds and hangup cause.
        let voice = [
            "Anna",
            "5550199",
            "5557000",
            "public",
            start,
            start,
            "",
            "240",
            "240",
            "NORMAL_CLEARING",
        ];
        let _ = writeln!(text, "\"{}\",\"\"", voice.join("\",\""));
    }
    let voice_call_count = fixture_calls().len() as f64;
    let dir = TestDir::new("");
    fs::write(dir.path("Master.csv"), text).unwrap();
    let stdout =
        dir.faxsim("new site.toml --from-log Master.csv --fax-numbers 5550100").expect_success();
    assert!(
        stdout
            .contains("): 78 faxes, 10 calls to a busy number, 88 other calls on the same trunk\n"),
        "{stdout}"
    );
    let model: toml::Table = dir.faxsim("explain site.toml").expect_success().parse().unwrap();
    let trunk = &model["trunks"]["trunk"];
    assert_eq!(trunk["other-call-time"].as_str(), Some("240 s"));
    let stages = trunk["other-traffic"].as_array().unwrap();
    let load =
        |stage: &toml::Value| stage["load"].as_str()?.strip_suffix(" erlang")?.parse::<f64>().ok();
    let peak_load = stages.iter().map(|stage| load(stage).unwrap()).fold(0.0, f64::max);
    // The mean load in erlangs. Each voice call takes 4 min, and the calls are spread evenly over
    // 30 hours: ten on each of three days.
    let mean_load = voice_call_count * 4.0 / 60.0 / 30.0;
    assert!((peak_load / mean_load - 1.0).abs() < 0.1, "{peak_load} and {mean_load}: {trunk}");
    dir.faxsim("run site.toml").expect_success();
}

#[test]
fn line_count_comes_from_modem_names_or_peak_concurrency() {
    // Fits a model to a log with three simultaneous calls per minute. `modem` names the modem of
    // each call.
    let model_for = |modem: fn(u32) -> String| {
        let call = |index: u32| {
            let file = format!("fax{index}.tif");
            log_row(
                60 + index / 3,
                "RECV",
                &modem(index),
                &file,
                ["5550100", "5550300"],
                (1, 59),
                "OK",
            )
        };
        fit_model(&(0..60).map(call).collect::<String>()).1
    };
    assert!(
        model_for(|_| "freeswitch".to_owned()).contains("\nlines = 3 "),
        "one modem name for all calls"
    );
    assert!(
        model_for(|index| format!("call-{index}")).contains("\nlines = 3 "),
        "one modem name per call"
    );
    assert!(
        model_for(|index| format!("ttyS{}", index % 4)).contains("\nlines = 4 "),
        "four modems"
    );
}

/// HylaFAX+ logs submission times, so faxes queue for the line both in a replay and in the fitted
/// model.
#[test]
fn submission_records_reproduce_waiting_for_a_line() {
    let mut log = String::new();
    for job in 0..30 {
        let _ = writeln!(log, "04/13/26 08:00\tSUBMIT\t\t\t{job}\t\"\"\tanna\t\"5550100\"");
    }
    for job in 0..30 {
        log += &log_row(
            job * 11 / 6,
            "SEND",
            "ttyS0",
            &job.to_string(),
            ["anna", "5550100"],
            (2, 110),
            "",
        );
    }
    let dir = TestDir::new("[servers.fax]\n[[traffic]]\nlog = \"xferfaxlog\"\n");
    fs::write(dir.path("xferfaxlog"), &log).unwrap();
    let in_time =
        observe(&dir, "office.toml")["metrics"]["outgoing.within(5 min)"].as_f64().unwrap();
    assert!((in_time - 2.0 / 30.0).abs() < 1e-6, "{in_time}");
    let (stdout, model) = fit_model(&log);
    assert_eq!(metric_row(&stdout, "delivered within 5 min")[0], "6.7 %");
    assert!(model.contains("batch = { empirical = [[30, 1]] }"), "{model}");
}

#[test]
fn anonymous_callers_are_spread_over_all_facsimiles() {
    let call = |index: u32| {
        let file = format!("fax{index}.tif");
        log_row(6 * index, "RECV", "ttyS0", &file, ["5551000", "<UNSPECIFIED>"], (2, 60), "")
    };
    let scenario = "[servers.fax]\n[facsimiles.m]\ncount = 20\n[[traffic]]\nlog = \"xferfaxlog\"\nfacsimiles = \"m\"\n";
    let dir = TestDir::new(scenario);
    fs::write(dir.path("xferfaxlog"), (0..40).map(call).collect::<String>()).unwrap();
    dir.faxsim("run office.toml --out out").expect_success();
    let log = fs::read_to_string(dir.path("out/data/xferfaxlog")).unwrap();
    // Column 8 of the log, counting from 0, is the caller.
    let callers: std::collections::BTreeSet<_> =
        log.lines().map(|line| line.split('\t').nth(8).unwrap()).collect();
    assert_eq!(callers.len(), 20);
}

/// The scenario need not define a client or a remote fax machine for each phone number in the
/// records. Calls keep their logged durations.
#[test]
fn pbx_call_records_are_replayed() {
    let records = repository().join("tests/fixtures/Master.csv");
    let dir = TestDir::new("[servers.fax]\nlines = 4\n[[traffic]]\nlog = \"Master.csv\"\n");
    fs::copy(records, dir.path("Master.csv")).unwrap();
    dir.faxsim("run office.toml --out out").expect_success();
    let jobs = fs::read_to_string(dir.path("out/data/faxes.csv")).unwrap();
    assert_eq!(jobs.lines().count(), 1 + 78);
    let explained = dir.faxsim("explain office.toml").expect_success();
    for key in
        ["start = \"Mon 08:", "logged-call-times = true", "redials = 0", "[facsimiles.remote]"]
    {
        assert!(explained.contains(key), "{key}: {explained}");
    }
    let calls_csv =
        "at,from,to,document,duration\n2026-05-11 09:00,pc,+49 30 5550123,letter,0:07:00\n";
    let scenario = "[servers.fax]\n[clients.pc]\n[documents.letter]\npages = [\"itu1\"]\n[[traffic]]\nlog = \"calls.csv\"\n";
    let dir = TestDir::new(scenario);
    fs::write(dir.path("calls.csv"), calls_csv).unwrap();
    dir.faxsim("run office.toml --out out").expect_success();
    let log = fs::read_to_string(dir.path("out/data/xferfaxlog")).unwrap();
    // Column 11 of the log, counting from 0, is the duration.
    assert_eq!(log.split('\t').nth(11), Some("0:07:00"), "{log}");
}

fn record_fixture(name: &str) -> std::path::PathBuf {
    repository().join("tests/fixtures/records").join(name)
}

/// Runs `faxsim new --from-log` on a fixture, and returns stdout and stderr. `arguments` start with
/// the fixture's name. Checks that the listed rows add up.
fn read_fixture(arguments: &str) -> (String, String) {
    let name = arguments.split(' ').next().unwrap();
    let dir = TestDir::new("");
    fs::copy(record_fixture(name), dir.path(name)).unwrap();
    let output = dir.faxsim(&format!("new site.toml --from-log {arguments}"));
    assert_eq!(output.code, 0, "{name}: {}", output.stderr);
    let count = |line: &str| line.split_whitespace().next()?.parse::<u32>().ok();
    let mut account =
        output.stdout.lines().skip_while(|line| !line.ends_with(" rows:")).map_while(count);
    assert_eq!(account.next(), Some(account.sum()), "{name}: {}", output.stdout);
    (output.stdout, output.stderr)
}

fn logged(stdout: &str, metric: &str) -> u32 {
    metric_row(stdout, metric)[0].parse().unwrap()
}

/// Each case has the faxes sent and received, and ranges for the line minutes (ringing may count or
/// not) and for the peak of concurrent calls.
#[test]
fn records_of_other_systems_give_their_known_figures() {
    let avaya = "avaya-smdr.csv --columns start=1,talk=2,ringing=3,caller=4,direction=5,callee=6";
    for (arguments, faxes, minutes, peak) in [
        ("freepbx-queue.csv", [0, 10], 23..=26, 2..=2),
        ("ring-group-Master.csv", [0, 10], 19..=22, 2..=2),
        ("transfer-Master.csv", [0, 10], 25..=28, 2..=2),
        ("ring-all.csv.gz", [0, 30], 30..=32, 1..=1),
        ("next-modem.csv.gz", [0, 30], 30..=32, 1..=1),
        ("many-send-to-few.csv", [10, 0], 23..=26, 2..=2),
        ("cdr-table-no-header.csv", [3, 7], 24..=27, 2..=2),
        ("fairfax.csv", [0, 31], 31..=34, 1..=1),
        ("avaya-smdr.csv", [3, 7], 25..=29, 2..=2),
        (avaya, [3, 7], 25..=29, 2..=2),
        ("3cx-cdr.csv", [5, 5], 22..=25, 2..=2),
        ("3cx-report-named-fax.csv", [2, 4], 16..=19, 1..=1),
        ("3cx-inbound-report.csv", [0, 10], 27..=30, 2..=2),
        ("fritzbox.csv", [3, 7], 22..=34, 1..=3),
        ("panasonic.txt", [3, 7], 26..=29, 1..=3),
        ("international.csv", [3, 7], 25..=28, 2..=2),
        ("call-type.csv", [30, 0], 30..=30, 1..=1),
        ("duration-ms.csv", [3, 7], 28..=31, 3..=3),
        ("duration-ms-no-direction.csv", [30, 0], 30..=30, 1..=1),
        ("billed-seconds.csv", [3, 7], 23..=27, 2..=2),
        ("whole-minutes.csv", [0, 40], 29..=31, 2..=3),
        ("date-and-time-apart.tsv", [3, 7], 19..=22, 2..=2),
        ("calls.xlsx", [3, 7], 23..=26, 2..=2),
    ] {
        let (stdout, stderr) = read_fixture(arguments);
        let context = format!("{arguments}: {stdout}");
        assert_eq!(stderr, "", "{context}");
        assert_eq!(["sent", "received"].map(|it| logged(&stdout, it)), faxes, "{context}");
        assert!(minutes.contains(&logged(&stdout, "line minutes")), "{context}");
        assert!(peak.contains(&logged(&stdout, "peak concurrent calls")), "{context}");
        assert!(!stdout.contains("that failed before"), "{context}");
    }
}

/// Each case has the calls sent, received and failed, their pages and their minutes, as counted in
/// the list that `--write-calls` writes.
#[test]
fn exports_of_fax_systems_give_their_known_calls() {
    let directions = "mode-column.csv --results SF=outgoing,RF=incoming";
    for (arguments, expected, minutes) in [
        ("fusionpbx-fax-logs.csv", [15, 15, 2, 69], Some(23)),
        ("freeswitch-public-Master.csv", [0, 40, 0, 0], Some(74)),
        (directions, [17, 23, 0, 0], None),
        ("never-reached-a-trunk.csv", [10, 0, 0, 0], None),
        ("star-codes.csv", [10, 0, 0, 0], None),
        ("ringcentral-legs.csv", [8, 27, 0, 0], None),
        ("no-pages-no-duration.csv", [40, 0, 8, 78], None),
        ("pages-as-fraction.csv", [30, 0, 0, 74], None),
        ("duration-with-primes.csv", [16, 14, 0, 74], Some(52)),
        ("journal-without-year.csv", [11, 19, 0, 93], Some(60)),
        ("cloud-list.json", [3, 9, 0, 31], Some(21)),
        ("cloud-list.csv", [3, 9, 0, 31], Some(21)),
        ("printer-activity-log.csv", [4, 16, 0, 47], Some(33)),
        ("panasonic-incoming.txt", [10, 20, 0, 0], None),
    ] {
        let name = arguments.split(' ').next().unwrap();
        let dir = TestDir::new("");
        fs::copy(record_fixture(name), dir.path(name)).unwrap();
        let output =
            dir.faxsim(&format!("new site.toml --write-calls list.csv --from-log {arguments}"));
        // Nothing in that journal says whether its faxes were sent or received.
        let warnings = usize::from(name == "pages-as-fraction.csv");
        assert_eq!(
            (output.code, output.stdout.matches("Warning").count()),
            (0, warnings),
            "{name}: {output:?}"
        );
        let mut reader = csv::Reader::from_path(dir.path("list.csv")).unwrap();
        let rows: Vec<BTreeMap<String, String>> =
            reader.deserialize().map(Result::unwrap).collect();
        let cells = |column: &'static str| rows.iter().filter_map(move |row| row.get(column));
        let count = |column, word: &str| cells(column).filter(|cell| *cell == word).count();
        let sum = |column| cells(column).filter_map(|cell| cell.parse::<f64>().ok()).sum::<f64>();
        let failed = cells("result").count() - count("result", "completed");
        let pages = if expected[3] > 0 { sum("pages") as usize } else { 0 };
        assert_eq!(
            [count("direction", "outgoing"), count("direction", "incoming"), failed, pages],
            expected,
            "{name}"
        );
        assert!(minutes.is_none_or(|it| (sum("duration") / 60.0).round() as u32 == it), "{name}");
    }
}

#[test]
fn dates_with_the_year_first_or_in_workbooks_are_right() {
    for name in ["year-first.csv", "serial-1904.xlsx", "hidden-sheet.xlsx", "notes-sheet.xlsx"] {
        let (stdout, stderr) = read_fixture(name);
        let row = stdout.lines().find(|line| line.contains("30 fax calls")).unwrap();
        assert!(
            row.contains("on 2026-03-17") || row.contains("from 2026-03-17 to 2026-03-21"),
            "{name}: {row}"
        );
        assert_eq!(stderr.contains("only the sheet `Calls`"), name.contains("sheet"), "{stderr}");
    }
}

#[test]
fn limit_on_bad_input_counts_calls() {
    let dir = TestDir::new("");
    fs::copy(record_fixture("limit-diluted.csv"), dir.path("calls.csv")).unwrap();
    let stderr = dir.faxsim("new site.toml --from-log calls.csv").stderr;
    assert!(stderr.contains("10 of 50 fax calls") && !dir.path("site.toml").exists(), "{stderr}");
}

#[test]
fn comparison_has_only_what_the_log_records_and_in_its_form() {
    let (stdout, _) = read_fixture("failures-last-0-s.csv");
    assert!(!stdout.contains("differs") && !stdout.contains("Warning"), "{stdout}");
    let (stdout, _) = read_fixture("no-durations.csv");
    assert!(!stdout.contains("line minutes") && !stdout.contains("delivered within"), "{stdout}");
}

#[test]
fn result_words_give_the_delivered_fraction() {
    for (name, delivered) in [("no-error.csv", "100.0 %"), ("not-delivered.csv", "50.0 %")] {
        let (stdout, _) = read_fixture(name);
        assert_eq!(
            metric_row(&stdout, "delivered within 5 min of first attempt")[0],
            delivered,
            "{stdout}"
        );
    }
}

#[test]
fn one_bad_row_is_skipped_and_named() {
    for (name, line, faxes) in [
        ("call-in-progress.csv", 2, 9),
        ("negative-duration.csv", 6, 9),
        ("stuck-call.csv", 5, 9),
        ("comma-in-name.csv", 5, 9),
        // A sheet with a title, and with dates, times and durations as typed cells.
        ("typed-cells.xlsx", 8, 11),
        ("one-old-date.csv", 2, 30),
        ("one-endless-call.csv", 5, 29),
    ] {
        let (stdout, stderr) = read_fixture(name);
        assert!(stderr.starts_with(&format!("note: skipped {name}:{line}:")), "{stderr}");
        assert_eq!((stderr.lines().count(), logged(&stdout, "faxes")), (1, faxes), "{stdout}");
        assert!((17..=30).contains(&logged(&stdout, "line minutes")), "{stdout}");
    }
}

#[test]
fn summary_shows_the_columns_and_the_fate_of_each_row() {
    let (stdout, _) = read_fixture("duration-ms.csv");
    assert!(
        stdout.contains("2 duration_ms = duration (milliseconds), 3 from = caller"),
        "{stdout}"
    );
    let (stdout, _) = read_fixture("avaya-smdr.csv");
    // The rows are 10 fax calls, 1 internal call and 7 further legs.
    let account = stdout.split_once("18 rows:\n").expect(&stdout).1;
    let counts: Vec<_> = account.lines().take(3).map(|line| numbers(line)[0]).collect();
    assert_eq!(counts, [10.0, 1.0, 7.0], "{stdout}");
    assert!(account.contains("10 fax calls on 2026-03-17"), "{stdout}");
}

#[test]
fn replay_names_bad_rows_and_accepts_result_words() {
    let scenario =
        "[servers.fax]\n[[traffic]]\nlog = \"calls.csv\"\nresults = \"Levererat=completed\"\n";
    let dir = TestDir::new(scenario);
    let calls = fs::read_to_string(record_fixture("no-error.csv")).unwrap();
    fs::write(
        dir.path("calls.csv"),
        calls.replace("No error", "Levererat").replacen("2026", "2000", 1),
    )
    .unwrap();
    for command in ["run office.toml --out out", "explain office.toml"] {
        let output = dir.faxsim(command);
        assert_eq!(output.code, 0, "{}", output.stderr);
        assert_message(&output.stderr, "note: ", &["calls.csv:2:1: ", "2000-03-02"]);
    }
    assert_eq!(fs::read_to_string(dir.path("out/data/faxes.csv")).unwrap().lines().count(), 1 + 29);
}

#[test]
fn written_calls_give_the_same_model() {
    let dir = TestDir::new("");
    let hylafax = |modem: &str| {
        let row = |minute: u32| {
            let reason = if minute.is_multiple_of(7) { "Busy signal detected" } else { "" };
            let size = if reason.is_empty() { (1 + minute % 3, 70) } else { (0, 5) };
            log_row(minute, "SEND", modem, &minute.to_string(), ["anna@pc", "+1 555"], size, reason)
        };
        arrival_minutes(25).map(row).collect::<String>()
    };
    fs::write(dir.path("north"), hylafax("ttyS0")).unwrap();
    fs::write(dir.path("south"), hylafax("ttyS1")).unwrap();
    fs::copy(record_fixture("3cx-report-named-fax.csv"), dir.path("pbx")).unwrap();
    for (index, logs) in ["north south", "pbx"].into_iter().enumerate() {
        let model = dir.faxsim(&format!("new --from-log {logs} --write-calls {index}.csv"));
        let again = dir.faxsim(&format!("new --from-log {index}.csv"));
        // A list of calls does not say which software made them.
        let without_software = |model: &str| -> String {
            let lines = model.split_inclusive('\n');
            lines
                .filter(|it| !it.starts_with("profile = ") && !it.starts_with("turnaround-"))
                .collect()
        };
        assert_eq!(
            (
                model.code,
                again.code,
                without_software(&again.stdout).split_whitespace().collect::<Vec<_>>()
            ),
            (
                0,
                0,
                super::without_inference(&without_software(&model.stdout))
                    .split_whitespace()
                    .collect()
            ),
            "{}",
            again.stderr
        );
    }
    // An existing file, which may be the log itself, is never replaced.
    let stderr = dir.faxsim("new site.toml --from-log pbx --write-calls pbx").expect_error(2);
    assert!(stderr.contains("already exists") && !dir.path("site.toml").exists(), "{stderr}");
}

/// Returns a telephone bill with these `columns`, for ten working days of calls from 08:00 on.
fn itemised_bill(columns: &[&str]) -> String {
    let mut bill = columns.join(",") + ",Direction,To,Duration,Pages\n";
    for day in [2, 3, 4, 5, 6, 9, 10, 11, 12, 13] {
        for call in 0..20 {
            let minute = 480 + call * 29 + day;
            let pages = 1 + (call + day) % 5;
            for &column in columns {
                let _ = match column {
                    "Date" => write!(bill, "2026-03-{day:02},"),
                    "Time" => write!(bill, "{:02}:{:02}:00,", minute / 60, minute % 60),
                    _ => write!(bill, "0.{:02},", 7 * pages),
                };
            }
            let _ = writeln!(bill, "Outgoing,20255501{call:02},{},{pages}", 15 + 30 * pages);
        }
    }
    bill
}

#[test]
fn price_is_never_read_as_the_time_of_day() {
    let settings = |columns: &[&str]| {
        let (_, model) = fit_model(&itemised_bill(columns));
        model.parse::<toml::Table>().unwrap()
    };
    let expected = settings(&["Date", "Time"]);
    for price in first_if_quick(1, ["Extra", "Cost"]) {
        for columns in [["Time", "Date", price], ["Date", price, "Time"], [price, "Time", "Date"]] {
            assert_eq!(settings(&columns), expected, "{columns:?}");
        }
        let dir = TestDir::new("");
        fs::write(dir.path("bill.csv"), itemised_bill(&["Date", price])).unwrap();
        dir.faxsim("new site.toml --from-log bill.csv").expect_error(2);
    }
}

#[test]
fn durations_in_whole_minutes_are_pointed_out() {
    let bill = itemised_bill(&["Date", "Time"]);
    let mut rounded = bill.clone();
    for seconds in [45_u32, 75, 105, 135, 165] {
        rounded = rounded
            .replace(&format!(",{seconds},"), &format!(",{},", seconds.next_multiple_of(60)));
    }
    assert!(fit_model(&rounded).0.contains("whole minutes"));
    assert!(!fit_model(&bill).0.contains("whole minutes"));
}
