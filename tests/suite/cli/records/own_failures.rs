//! Tests that a model fitted to a HylaFAX log tells the site's own failures and retry limits from
//! the habits of its far ends. The logs are written here, without the simulator.

use std::fmt::Write as _;
use std::fs;

use faxsim::internals::engine::RandomStreams;

use super::round_trip::Model;
use crate::cli::TestDir;
use crate::support::size::first_if_quick;

const BUSY: &str = "Busy signal detected";
const NO_ANSWER: &str = "No answer from remote";
const NO_CARRIER: &str = "No carrier detected";
const NO_DIALTONE: &str = "No local dialtone";
const DROPPED: &str = "Unspecified Transmit Phase C error";
const LOCKED: &str = "Can not lock modem device";
const MINUTES_PER_DAY: u32 = 24 * 60;

/// A row of a log that starts on Monday, 2 March 2026.
#[derive(Clone, Copy)]
struct Row {
    minute: u32,
    kind: &'static str,
    modem: u32,
    job: u32,
    number: u32,
    /// Empty if the call succeeds.
    reason: &'static str,
}

impl Row {
    const fn new(minute: u32, kind: &'static str, job: u32, reason: &'static str) -> Self {
        Self { minute, kind, modem: 0, job, number: job, reason }
    }
}

fn format_log(rows: &[Row]) -> String {
    let mut log = String::new();
    for (id, Row { minute, kind, modem, job, number, reason }) in rows.iter().enumerate() {
        let (pages, times) = match (*kind, *reason) {
            ("SUBMIT" | "UNSENT", _) | (_, LOCKED) => (0, "0:00\t0:00"),
            ("RECV", "") => (1, "1:00\t1:00"),
            ("RECV" | "CALL", _) => (0, "1:00\t1:00"),
            (_, "") => (1, "0:45\t0:33"),
            (_, DROPPED) => (0, "0:20\t0:12"),
            _ => (0, "0:15\t0:00"),
        };
        let day = 2 + minute / MINUTES_PER_DAY;
        let time = format!("{:02}:{:02}", minute / 60 % 24, minute % 60);
        let _ = writeln!(
            log,
            "03/{day:02}/26 {time}\t{kind}\t{id}\tttyS{modem}\t{job}\t\"\"\tann\t\"555{number:04}\"\t\"\"\t0\t\
             {pages}\t{times}\t\"{reason}\""
        );
    }
    log
}

/// Returns the summary on the screen, and the model.
fn fit(rows: &[Row]) -> (String, Model) {
    fit_text(&format_log(rows))
}

fn fit_text(log: &str) -> (String, Model) {
    let dir = TestDir::new("");
    fs::write(dir.path("xferfaxlog"), log).unwrap();
    let output = dir.faxsim("new site.toml --from-log xferfaxlog").expect_success();
    (output, Model(fs::read_to_string(dir.path("site.toml")).unwrap()))
}

/// Returns the rows of faxes that arrive every 6 minutes from 08:00 to 16:00 on `days` days. They
/// use `modems` in turn, and `reason` decides each call. A fax is retried after 5 minutes for as
/// long as `is_retried` accepts its failures.
fn office(
    days: u32,
    modems: u32,
    mut reason: impl FnMut(Row) -> &'static str,
    is_retried: impl Fn(&[&str]) -> bool,
) -> Vec<Row> {
    let mut rows = Vec::new();
    for job in 0..days * 80 {
        let mut minute = job / 80 * MINUTES_PER_DAY + 8 * 60 + job % 80 * 6;
        let mut failures = Vec::new();
        loop {
            let mut row =
                Row { modem: rows.len() as u32 % modems, ..Row::new(minute, "SEND", job, "") };
            row.reason = reason(row);
            rows.push(row);
            failures.push(row.reason);
            if row.reason.is_empty() || !is_retried(&failures) {
                break;
            }
            minute += 5;
        }
    }
    rows.sort_by_key(|row| row.minute);
    rows
}

fn twelve_dials(failures: &[&str]) -> bool {
    failures.len() < 12
}

/// Returns the figure for the whole log in the row `label` of the summary.
fn logged<'o>(output: &'o str, label: &str) -> &'o str {
    let row = output.lines().find_map(|line| line.strip_prefix(label)).expect(output);
    row.split_whitespace().next().unwrap()
}

#[test]
fn limit_for_wrong_numbers_is_not_that_of_busy_ones() {
    let calls = [
        (480, 1, NO_CARRIER),
        (486, 1, NO_CARRIER),
        (540, 2, NO_CARRIER),
        (546, 2, NO_CARRIER),
        (900, 3, BUSY),
        (903, 3, BUSY),
        (907, 3, ""),
    ];
    let (output, model) =
        fit(&calls.map(|(minute, job, reason)| Row::new(minute, "SEND", job, reason)));
    assert_eq!([model.number("dials"), model.number("dials-to-person")], [Some(12.0), Some(2.0)]);
    assert_eq!(
        [model.number("no-answer"), model.number("person-answers")],
        [Some(0.0), Some(0.6666)]
    );
    assert!(output.contains("`dials = 12` and `tries = 3` by default"), "{output}");
}

#[test]
fn each_cause_of_failure_gets_its_own_limit() {
    // The limits for all calls, and for those that are busy, unanswered and dropped.
    for (seed, limits) in
        first_if_quick(1, [[12, 12, 2, 3], [12, 2, 12, 1], [3, 3, 3, 2], [12, 3, 2, 2]])
            .into_iter()
            .enumerate()
    {
        let mut stream = RandomStreams::new(seed as u64, 0).stream("calls");
        let reason = |_| [BUSY, NO_ANSWER, DROPPED, "", ""][stream.below(5) as usize];
        let is_retried = |failures: &[&str]| {
            let count = |reason| failures.iter().filter(|it| **it == reason).count();
            let counts = [failures.len(), count(BUSY), count(NO_ANSWER), count(DROPPED)];
            counts.iter().zip(limits).all(|(count, limit)| *count < limit)
        };
        let (output, model) = fit(&office(10, 4, reason, is_retried));
        let dials = model.number("dials").unwrap();
        let fitted = ["dials", "dials-if-busy", "dials-if-no-answer", "tries"]
            .map(|key| model.number(key).unwrap_or(dials) as usize);
        assert_eq!(fitted, limits, "{}", model.0);
        assert!(!output.contains("outage"), "{output}");
    }
}

#[test]
fn no_limit_is_below_the_calls_of_a_delivered_fax() {
    let reason = |row: Row| if row.job.is_multiple_of(20) { BUSY } else { "" };
    let mut rows = office(2, 2, reason, |failures| failures.len() < 2);
    for (index, reason) in [BUSY, BUSY, BUSY, BUSY, ""].into_iter().enumerate() {
        rows.push(Row::new(1_000 + 5 * index as u32, "SEND", 999, reason));
    }
    let (_, model) = fit(&rows);
    assert_eq!(model.number("dials-if-busy"), Some(5.0), "{}", model.0);
}

#[test]
fn hours_in_which_every_call_failed_become_a_fault() {
    let outage = 2 * MINUTES_PER_DAY + 600..2 * MINUTES_PER_DAY + 780;
    for failure in first_if_quick(1, [NO_ANSWER, BUSY, DROPPED, NO_CARRIER, NO_DIALTONE]) {
        let reason = |row: Row| if outage.contains(&row.minute) { failure } else { "" };
        let (output, model) = fit(&office(5, 3, reason, twelve_dials));
        assert!(
            output
                .contains("From 2026-03-04 10:00 to 12:59, every outgoing call of the site failed"),
            "{output}"
        );
        assert!(!output.contains("failed its holdout test"), "{output}");
        for key in ["busy", "no-answer", "fails-in-page", "person-answers"] {
            assert_eq!(model.number(key).unwrap_or(0.0), 0.0, "{}", model.0);
        }
        assert!(!model.0.contains("facsimiles.dead"), "{}", model.0);
        assert!(model.0.contains("active = false\npart = \"others\""), "{}", model.0);

        let dir = TestDir::new(&model.0);
        let late_faxes = |options: &str| {
            let output = dir.faxsim(&format!("run office.toml --causes none --json{options}"));
            let results: serde_json::Value = serde_json::from_str(&output.stdout).unwrap();
            results["metrics"]["late"].as_f64().unwrap()
                + results["metrics"]["undelivered"].as_f64().unwrap()
        };
        assert_eq!(late_faxes(""), 0.0);
        assert!(late_faxes(" --set outage.active=true") > 10.0);
    }
}

#[test]
fn machines_that_are_off_every_afternoon_are_no_outage() {
    let reason = |row: Row| if row.minute % MINUTES_PER_DAY >= 15 * 60 { NO_ANSWER } else { "" };
    let (output, model) = fit(&office(5, 3, reason, |failures| failures.len() < 2));
    assert!(!output.contains("outage") && model.number("no-answer") > Some(0.1), "{output}");
}

#[test]
fn dead_modem_is_named_and_has_no_line() {
    for failure in [NO_DIALTONE, NO_CARRIER] {
        let reason = |row: Row| if row.modem == 2 { failure } else { "" };
        let (output, model) = fit(&office(3, 3, reason, twelve_dials));
        assert!(output.contains("every outgoing call of modem `ttyS2` failed"), "{output}");
        assert_eq!([model.number("lines"), model.number("no-answer")], [Some(2.0), Some(0.0)]);
        assert!(!model.0.contains("ttyS2") && !model.0.contains("[[faults]]"), "{}", model.0);
    }
}

#[test]
fn modem_that_fails_for_a_day_keeps_its_line_and_gets_a_fault() {
    for failure in [NO_DIALTONE, NO_ANSWER, LOCKED] {
        let reason = |row: Row| {
            if row.modem == 1 && row.minute / MINUTES_PER_DAY == 1 { failure } else { "" }
        };
        let (output, model) = fit(&office(4, 3, reason, twelve_dials));
        assert!(
            output.contains("From 2026-03-03 08:") && output.contains("modem `ttyS1`"),
            "{output}"
        );
        assert_eq!([model.number("lines"), model.number("no-answer")], [Some(3.0), Some(0.0)]);
        assert!(model.0.contains("part = \"server1.line\"\nat = \"Tue 08:"), "{}", model.0);
    }
}

#[test]
fn locked_modem_makes_no_call() {
    let rows = [Row::new(480, "SEND", 1, LOCKED), Row::new(481, "SEND", 1, "")];
    let (output, model) = fit(&rows);
    assert_eq!([model.number("lines"), model.number("no-answer")], [Some(1.0), Some(0.0)]);
    assert!(output.contains("locked: 1 on modem `ttyS0` at 2026-03-02 08:00"), "{output}");
}

#[test]
fn fax_that_expired_in_the_queue_counts_as_undelivered() {
    let expired = "Kill time expired {E325}";
    let mut rows: Vec<_> = (1..=5).map(|job| Row::new(480, "SUBMIT", job, "Submitted")).collect();
    rows.extend([
        Row::new(480, "SEND", 1, ""),
        Row::new(481, "SEND", 2, ""),
        Row::new(482, "SEND", 3, BUSY),
        Row::new(500, "UNSENT", 5, "Job aborted by request"),
        Row::new(660, "UNSENT", 3, expired),
        Row::new(660, "UNSENT", 4, expired),
    ]);
    let (output, _) = fit(&rows);
    assert_eq!(
        [logged(&output, "faxes  "), logged(&output, "delivered within 5 min")],
        ["4", "50.0"]
    );
}

#[test]
fn call_without_a_fax_takes_line_time() {
    let no_fax = "No sender protocol (T.30 T1 timeout)";
    let (output, _) = fit(&[Row::new(480, "RECV", 1, ""), Row::new(540, "CALL", 2, no_fax)]);
    assert_eq!([logged(&output, "faxes  "), logged(&output, "line minutes")], ["1", "2"]);
}

#[test]
fn two_faxes_to_one_number_do_not_raise_the_limit_of_a_log_without_job_numbers() {
    let reason = |row: Row| if row.job.is_multiple_of(10) { NO_ANSWER } else { "" };
    let mut rows = office(5, 4, reason, |failures| failures.len() < 4);
    for row in &mut rows {
        // Each day, one of the unanswered faxes has the number of the one before it.
        if row.job % 80 == 10 {
            row.number -= 10;
        }
    }
    let mut log = String::new();
    for line in format_log(&rows).lines() {
        let mut fields: Vec<_> = line.split('\t').collect();
        fields[4] = "";
        log += &(fields.join("\t") + "\n");
    }
    let (_, model) = fit_text(&log);
    let limits = [model.number("dials"), model.number("dials-if-no-answer")];
    assert_eq!(limits, [Some(12.0), Some(4.0)], "{}", model.0);
}
