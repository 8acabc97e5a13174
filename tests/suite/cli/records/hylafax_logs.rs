//! Tests of replaying and fitting the logs of a real HylaFAX (see `tests/fixtures/README.md`), and
//! generated logs with the same features: failed calls, and calls that carry several faxes.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;

use faxsim::internals::engine::RandomStreams;
use serde_json::Value as Json;

use crate::cli::TestDir;
use crate::cli::output::{observe, unwrapped, warnings};
use crate::support::repository;

const POLICIES: [&str; 5] = ["conventional", "patent", "hardened", "shared-queue", "ideal-pool"];

/// Returns the log of a calibration run, or else the fixture called `name`.
fn real_log(name: &str) -> String {
    let tests = repository().join("tests");
    fs::read_to_string(tests.join(format!("references/hylafax/calibration/{name}/xferfaxlog")))
        .or_else(|_| {
            fs::read_to_string(tests.join(format!("fixtures/xferfaxlogs/{name}.xferfaxlog")))
        })
        .unwrap()
}

/// A `SEND` or `RECV` row: its modem, pages and seconds, and whether it succeeded.
type Row = (String, u32, u32, bool);

fn rows(log: &str, kinds: &[&str]) -> Vec<Row> {
    let fields = log.lines().map(|line| line.split('\t').collect::<Vec<_>>());
    let row = |fields: Vec<&str>| {
        let seconds =
            fields[11].split(':').fold(0, |sum, it| sum * 60 + it.parse::<u32>().unwrap());
        (fields[3].to_owned(), fields[10].parse().unwrap(), seconds, fields[13] == "\"\"")
    };
    fields.filter(|fields| kinds.contains(&fields[1])).map(row).collect()
}

/// Returns the rows without their modems, in sorted order.
fn attempts(log: &str) -> Vec<(u32, u32, bool)> {
    let rows = rows(log, &["SEND"]).into_iter();
    let mut attempts: Vec<_> =
        rows.map(|(_, pages, seconds, is_sent)| (pages, seconds, is_sent)).collect();
    attempts.sort_unstable();
    attempts
}

/// Returns the communication IDs in `log`.
fn call_ids(log: &str) -> BTreeSet<&str> {
    log.lines().filter_map(|line| line.split('\t').nth(2)).collect()
}

/// Replays `log` on a HylaFAX server. Returns the results, and the log that the run writes.
fn replay(log: &str, lines: u32, policy: &str) -> (Json, String) {
    let dir = TestDir::new(&format!(
        "policy = '{policy}'\nlength = '12 h'\n[servers.fax]\nlines = {lines}\nprofile = 'hylafax'\n\
         [[traffic]]\nlog = 'xferfaxlog'\n"
    ));
    fs::write(dir.path("xferfaxlog"), log).unwrap();
    let output = dir.faxsim("run office.toml --json --causes none --out out");
    assert_eq!(output.code, 0, "{}", output.stderr);
    let written = fs::read_to_string(dir.path("out/data/xferfaxlog")).unwrap();
    (serde_json::from_str(&output.stdout).unwrap(), written)
}

fn fit(log: &str) -> (String, String) {
    let dir = TestDir::new("");
    fs::write(dir.path("xferfaxlog"), log).unwrap();
    let output = dir.faxsim("new site.toml --from-log xferfaxlog").expect_success();
    (output, fs::read_to_string(dir.path("site.toml")).unwrap())
}

#[test]
fn failed_calls_are_replayed_with_their_time_and_pages() {
    for policy in POLICIES {
        for (name, delivered, failed) in [("c-cut", 1, 0), ("c-fates-x5", 0, 4)] {
            let log = real_log(name);
            let (results, written) = replay(&log, 4, policy);
            assert_eq!(attempts(&written), attempts(&log), "{name} {policy}");
            let faxes = &results["faxes"];
            assert_eq!([&faxes["delivered"], &faxes["failed"]], [delivered, failed], "{policy}");
            let harms = results["harms"].to_string();
            assert!(!harms.contains("expired") && !harms.contains("wrong_number"), "{harms}");
        }
    }
}

#[test]
fn faxes_of_one_call_stay_one_call_on_one_line() {
    for policy in POLICIES {
        for (name, lines) in
            [("b-same.remote", 1), ("b-same.remote", 4), ("b-same", 1), ("b-same", 4)]
        {
            let (results, written) = replay(&real_log(name), lines, policy);
            assert_eq!(results["faxes"]["delivered"], 10, "{name} {policy}");
            assert_eq!(results["metrics"]["fax.lines_busy.max"], 1.0, "{name} {policy}");
            let calls = &results["metrics"]["calls.made"];
            assert_eq!(*calls, call_ids(&written).len() as f64);
            assert!(
                calls == 1.0 || policy == "shared-queue",
                "{name} {policy}: {calls}\n{written}"
            );
        }
    }
}

#[test]
fn blocked_call_loses_all_its_faxes() {
    let log = real_log("b-same.remote");
    let earlier = "12/25/26 12:54\tRECV\t9\tttyR1\tf.tif\t\"\"\tfax\t\"1\"\t\"2\"\t0\t9\t0:09:00\t0:09:00\t\"\"\n";
    let (results, _) = replay(&format!("{earlier}{log}"), 1, "conventional");
    assert_eq!([&results["faxes"]["offered"], &results["faxes"]["delivered"]], [11, 1]);
    assert_eq!(results["metrics"]["calls.made"], 2.0);
}

#[test]
fn received_calls_last_as_long_as_their_call_rows() {
    let log = real_log("c-cut.remote");
    let seconds = |rows: Vec<Row>| rows.into_iter().map(|row| row.2).collect::<Vec<_>>();
    let (_, written) = replay(&log, 2, "conventional");
    assert_eq!(seconds(rows(&written, &["RECV"])), seconds(rows(&log, &["CALL"])));
    // The call of 277 s, and 5 s of ringing.
    let (output, model) = fit(&real_log("b-same.remote"));
    assert!(
        model.contains("count = 10\nholding-time = \"282 s\"") && model.contains("lines = 1 "),
        "{model}"
    );
    assert!(output.contains(": 10 faxes") && output.contains("\ntransmissions "), "{output}");
}

/// Generates the log of two modems that make 60 calls. A call may carry several faxes and may fail,
/// and a failed fax may be retried.
fn generated_log(seed: u64) -> String {
    let mut stream = RandomStreams::new(seed, 0).stream("log");
    let mut log = String::new();
    let mut job = 0;
    let mut id = 0;
    for modem in 0..2 {
        let mut now = 0;
        for number in 0..30 {
            let mut write = |id, job, now: &mut u32, (pages, seconds, dialling), reason: &str| {
                let [total, connected] = [seconds, seconds - dialling]
                    .map(|it: u32| format!("0:{:02}:{:02}", it / 60, it % 60));
                let _ = writeln!(
                    log,
                    "03/02/26 {:02}:{:02}\tSEND\t{id}\ttty{modem}\t{job}\t\"\"\tann\t\"55{modem}{number}\"\t\"\"\t0\t\
                     {pages}\t{total}\t{connected}\t\"{reason}\"",
                    8 + *now / 3_600,
                    *now / 60 % 60,
                );
                *now += seconds;
            };
            job += 1;
            let failures = stream.below(3);
            for _ in 0..failures {
                let (call, reason) = match stream.below(3) {
                    0 => ((0, 6, 6), "Busy signal detected"),
                    1 => ((0, 45, 45), "No answer from remote"),
                    _ => ((1, 30 + stream.below(30), 7), "Unspecified Transmit Phase C error"),
                };
                id += 1;
                write(id, job, &mut now, call, reason);
                now += 120;
            }
            id += 1;
            let faxes = if failures > 0 { stream.below(2) } else { 1 + stream.below(4) };
            for fax in 0..faxes {
                job += u32::from(fax > 0);
                let call =
                    (1 + stream.below(3), 25 + stream.below(60), if fax == 0 { 7 } else { 0 });
                write(id, job, &mut now, call, "");
            }
            now += 15 + stream.below(200);
        }
    }
    log
}

#[test]
fn replay_of_a_generated_log_makes_the_same_calls() {
    for (seed, policy) in (0..10).zip(POLICIES.into_iter().cycle()) {
        let log = generated_log(seed);
        let (results, written) = replay(&log, 1 + seed as u32 % 3, policy);
        // A fax that was given up has only the pages that were confirmed, one of which drops again.
        let without_failed_pages = |log: &str| {
            let mut attempts = attempts(log);
            for (pages, _, is_sent) in &mut attempts {
                *pages *= u32::from(*is_sent);
            }
            attempts.sort_unstable();
            attempts
        };
        assert_eq!(without_failed_pages(&written), without_failed_pages(&log), "{seed} {policy}");
        let ids = call_ids(&log);
        let calls = &results["metrics"]["calls.made"];
        assert!(
            *calls == ids.len() as f64 || policy == "shared-queue",
            "{seed} {policy}: {calls} {}",
            ids.len()
        );
    }
}

#[test]
fn times_without_queueing_are_not_presented_as_delivery_times() {
    let dir = TestDir::new("[servers.fax]\nlines = 2\n[[traffic]]\nlog = 'xferfaxlog'\n");
    fs::write(dir.path("xferfaxlog"), real_log("a-batch")).unwrap();
    let run = observe(&dir, "office.toml");
    let [warning] = warnings(&run)[..] else { panic!("{}", run["warnings"]) };
    for command in ["run office.toml", "plan office.toml --replications 2"] {
        let text = dir.faxsim(command).stdout;
        assert!(unwrapped(&text).contains(warning), "{text}");
    }
    // The same log with submission times needs no warning.
    let mut submissions = String::new();
    for row in real_log("a-batch").lines().filter(|row| row.contains("\tSEND\t")) {
        let fields: Vec<_> = row.split('\t').collect();
        let _ = writeln!(
            submissions,
            "{}\tSUBMIT\t\t\t{}\t\"\"\tann\t{}",
            fields[0], fields[4], fields[7]
        );
    }
    fs::write(dir.path("xferfaxlog"), submissions + &real_log("a-batch")).unwrap();
    assert_eq!(warnings(&observe(&dir, "office.toml")), [""; 0]);
    let (output, _) = fit(&real_log("a-batch"));
    assert!(output.contains("\ndelivered within 5 min of first attempt "), "{output}");
    assert!(output.contains("does not confirm the delivery times"), "{output}");
}

/// Returns the seconds of the first key `key` in `model`.
fn seconds_of(model: &str, key: &str) -> Option<f64> {
    let value = model.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(" = \""))?;
    value.split(' ').next()?.parse().ok()
}

#[test]
fn turnaround_is_estimated_from_back_to_back_calls() {
    // The times from hang-up to the next dial, as the telephone exchange measured them.
    for (name, measured) in [("a-batch", 10.5), ("a-tuned", 4.9)] {
        let (output, model) = fit(&real_log(name));
        let estimate = seconds_of(&model, "turnaround-before-dial").expect(&model);
        assert!((estimate - measured).abs() < 2.0, "{name}: {estimate}");
        assert!(
            model.contains("\nprofile = \"hylafax\"") && output.contains("back-to-back"),
            "{output}"
        );
    }
}

#[test]
fn retry_interval_leaves_out_the_turnaround_of_the_profile() {
    let (output, model) = fit(&real_log("c-fates-x5"));
    assert!(output.contains("profile's 10.5 s stands"), "{output}");
    assert_eq!(seconds_of(&model, "turnaround-before-dial"), None);
    // HylaFAX's `JobReqBusy` and `JobReqNoAnswer`. Each mean comes from 11 starts cut to the
    // minute.
    for (key, configured) in [("redial-after-busy", 180.0), ("redial-after-no-answer", 300.0)] {
        assert!((seconds_of(&model, key).unwrap() - configured).abs() < 7.0, "{model}");
    }
}
