//! End-to-end tests of `faxsim new --from-log`, which fits a model (a scenario) to the call log of
//! a real site. Here a simulated site writes the log. The model is fitted to the first part of the
//! log, and its output is compared with the rest. The last tests check that the model reveals no
//! confidential names or numbers.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::atomic::{AtomicU32, Ordering};
use std::thread;

use crate::support::{programs, repository};

/// A row of an xferfaxlog (HylaFAX's call log) written by a run, with dates in January 2001.
struct CallRow<'l> {
    /// Minutes since the start of the month.
    minute: f64,
    is_outgoing: bool,
    /// Identifies the fax, which may take several calls.
    job: &'l str,
    pages: f64,
    /// The duration of the call.
    duration_seconds: f64,
    is_successful: bool,
}

fn parse_rows(text: &str) -> Vec<CallRow<'_>> {
    let number = |text: &str| text.parse::<f64>().unwrap_or_else(|_| panic!("{text}"));
    let parse_row = |line| {
        // Columns: 0 date and time, 1 direction, 4 job ID, 10 pages, 11 duration, 13 failure
        // reason.
        let fields: Vec<&str> = str::split(line, '\t').collect();
        let (date, time) = fields[0].split_once(' ').expect("a date and a time");
        assert!(date.starts_with("01/") && date.ends_with("/01"), "{date}");
        let day = number(&date[3..5]) - 1.0;
        let parse_base_60 =
            |text: &str| text.split(':').fold(0.0, |sum, part| sum * 60.0 + number(part));
        CallRow {
            minute: day * 1_440.0 + parse_base_60(time),
            is_outgoing: fields[1] == "SEND",
            job: fields[4],
            pages: number(fields[10]),
            duration_seconds: parse_base_60(fields[11]),
            is_successful: fields[13] == "\"\"",
        }
    };
    text.lines().map(parse_row).collect()
}

/// Returns four statistics: the number of faxes, the number of pages, the total call time in
/// minutes, and the 95th percentile of outgoing delivery time in seconds. Each of the three totals
/// is paired with its relative sampling error, at 95 % confidence for a compound Poisson sum. The
/// percentile's error is not estimated, and is given as zero.
fn summarize(rows: &[CallRow<'_>]) -> [(f64, f64); 4] {
    #[derive(Default)]
    struct FaxTotals {
        first_minute: f64,
        delivered_at_second: Option<f64>,
        pages: f64,
        line_minutes: f64,
    }
    let mut faxes: BTreeMap<&str, FaxTotals> = BTreeMap::new();
    for row in rows {
        let fax = faxes
            .entry(row.job)
            .or_insert(FaxTotals { first_minute: f64::INFINITY, ..FaxTotals::default() });
        fax.first_minute = fax.first_minute.min(row.minute);
        fax.pages += row.pages;
        fax.line_minutes += row.duration_seconds / 60.0;
        if row.is_outgoing && row.is_successful {
            fax.delivered_at_second = Some(row.minute * 60.0 + row.duration_seconds);
        }
    }
    let total_with_error = |value: fn(&FaxTotals) -> f64| {
        let sum: f64 = faxes.values().map(value).sum();
        let squares: f64 = faxes.values().map(|fax| value(fax) * value(fax)).sum();
        (sum, 1.96 * squares.sqrt() / sum)
    };
    let delivery_times =
        faxes.values().filter_map(|fax| Some(fax.delivered_at_second? - fax.first_minute * 60.0));
    let mut delivery_times: Vec<_> = delivery_times.collect();
    delivery_times.sort_by(f64::total_cmp);
    let p95 = delivery_times[(delivery_times.len() as f64 * 0.95).ceil() as usize - 1];
    [
        total_with_error(|_| 1.0),
        total_with_error(|fax| fax.pages),
        total_with_error(|fax| fax.line_minutes),
        (p95, 0.0),
    ]
}

fn faxsim(dir: &Path, command_line: &str) -> String {
    let mut command = programs::faxsim();
    let output =
        command.args(command_line.split(' ')).current_dir(dir).output().expect("faxsim runs");
    assert!(output.status.success(), "{command_line}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("the output is UTF-8")
}

/// Returns the text of a built-in scenario without its faults and expectations. Traffic whose rate
/// changes in `stages` is made to repeat them every day.
fn fault_free_scenario(name: &str) -> String {
    let path = repository().join("scenarios").join(name);
    let text = fs::read_to_string(path).expect("the scenario file is readable");
    let paragraphs =
        text.split("\n\n").filter(|it| !it.contains("[[faults]]") && !it.contains("[[expect]]"));
    let paragraphs = paragraphs.map(|it| {
        if it.contains("stages = ") && !it.contains("every = ") {
            format!("{}\nevery = \"day\"", it.trim_end())
        } else {
            it.to_owned()
        }
    });
    paragraphs.collect::<Vec<_>>().join("\n\n") + "\n"
}

/// Converts xferfaxlog rows to FreeSWITCH call detail records. Such a record has no page count, and
/// no job ID to show which calls belong to the same fax. Each fax is therefore given its own remote
/// number.
fn to_freeswitch_records(rows: &[&str]) -> String {
    let format_date = |seconds: f64| {
        let units = [86_400.0, 3_600.0, 60.0, 1.0];
        let [day, hour, minute, second] =
            units.map(|unit| (seconds / unit).floor() % if unit < 3_600.0 { 60.0 } else { 24.0 });
        let day = if seconds >= 86_400.0 * 24.0 { (seconds / 86_400.0).floor() } else { day };
        format!("2001-01-{:02} {hour:02}:{minute:02}:{second:02}", day + 1.0)
    };
    let format_call = |(index, line): (usize, &&str)| {
        let row = &self::parse_rows(line)[0];
        let job_digits: String = row.job.chars().filter(char::is_ascii_digit).collect();
        let remote_number = format!("77{:07}", job_digits.parse::<u32>().expect("a number"));
        let (from, to) = if row.is_outgoing {
            ("5550100", &*remote_number)
        } else {
            (&*remote_number, "5550100")
        };
        // The log's times are rounded to the minute, so spread the calls over the seconds of each
        // minute.
        let start = row.minute * 60.0 + (index * 17 % 60) as f64;
        let end = start + row.duration_seconds;
        let (answer_time, hangup_cause) = match (row.is_successful, line.contains("Busy")) {
            (true, _) => (format_date(start), "NORMAL_CLEARING"),
            (false, true) => (String::new(), "USER_BUSY"),
            (false, false) => (String::new(), "NO_ANSWER"),
        };
        format!(
            "\"\",\"{from}\",\"{to}\",\"public\",\"{}\",\"{answer_time}\",\"{}\",\"{}\",\"{}\",\"{hangup_cause}\",\"\",\"\",\"\"\n",
            format_date(start),
            format_date(end),
            row.duration_seconds,
            if row.is_successful { row.duration_seconds } else { 0.0 },
        )
    };
    rows.iter().enumerate().map(format_call).collect()
}

/// Runs the built-in scenario `name`, which plays the real site, and fits a model to the first
/// `training_days` of its log. Asserts that the mean of `runs` runs of the model is close to the
/// log of the `test_days` that follow.
fn assert_model_predicts_site(name: &str, training_days: u32, test_days: u32, runs: u32) {
    assert_model_predicts_site_with_format(
        name,
        (training_days, test_days),
        runs,
        |rows| rows.join("\n") + "\n",
        true,
    );
}

/// Like [`assert_model_predicts_site`], but `format_log` converts the training rows to the log
/// format from which the model is fitted. `has_page_counts` says whether that format includes page
/// counts. If it does not, the predicted number of pages is not checked.
fn assert_model_predicts_site_with_format(
    name: &str,
    (training_days, test_days): (u32, u32),
    runs: u32,
    format_log: fn(&[&str]) -> String,
    has_page_counts: bool,
) {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let dir = folder.path();
    fs::write(dir.join("site.toml"), fault_free_scenario(name)).expect("the file can be written");
    faxsim(
        dir,
        &format!(
            "run site.toml --set length={}d --causes none --out site",
            training_days + test_days
        ),
    );
    let text = fs::read_to_string(dir.join("site/data/xferfaxlog")).expect("the run wrote a log");
    let all_rows = parse_rows(&text);
    let first_minute = all_rows.iter().map(|row| row.minute).fold(f64::INFINITY, f64::min);
    let split_minute = (first_minute / 60.0).floor() * 60.0 + f64::from(training_days) * 1_440.0;
    let is_training = |row: &CallRow<'_>| row.minute < split_minute;
    let training_rows: Vec<_> =
        text.lines().zip(&all_rows).filter(|(_, row)| is_training(row)).map(|it| it.0).collect();
    // The file `early` holds the training part of the log.
    fs::write(dir.join("early"), format_log(&training_rows)).expect("the file can be written");
    let test_rows: Vec<_> = all_rows.into_iter().filter(|row| !is_training(row)).collect();
    let expected = summarize(&test_rows);

    faxsim(dir, "new model.toml --from-log early");
    let next_seed = AtomicU32::new(1);
    let threads = thread::available_parallelism().map_or(1, usize::from);
    let run_worker = || {
        let mut measured = Vec::new();
        loop {
            let seed = next_seed.fetch_add(1, Ordering::Relaxed);
            if seed > runs {
                return measured;
            }
            let out = format!("run{seed}");
            faxsim(
                dir,
                &format!(
                    "run model.toml --seed {seed} --set length={test_days}d --causes none --out {out}"
                ),
            );
            let log = fs::read_to_string(dir.join(&out).join("data/xferfaxlog"))
                .expect("the run wrote a log");
            measured.push(summarize(&parse_rows(&log)).map(|(value, _)| value));
            fs::remove_dir_all(dir.join(out)).expect("the folder can be removed");
        }
    };
    let measured: Vec<[f64; 4]> = thread::scope(|scope| {
        let workers: Vec<_> = (0..threads).map(|_| scope.spawn(run_worker)).collect();
        workers
            .into_iter()
            .flat_map(|worker| worker.join().expect("the worker does not panic"))
            .collect()
    });
    // The allowed relative error of each statistic from `summarize`. If a statistic's sampling
    // error is larger, that is allowed instead.
    let tolerances = [0.03, 0.03, 0.03, 0.10];
    let labels = ["faxes", "pages", "line minutes", "95 % delivered within"];
    for (index, (label, tolerance)) in labels.into_iter().zip(tolerances).enumerate() {
        let model_mean = measured.iter().map(|run| run[index]).sum::<f64>() / f64::from(runs);
        let (site_value, sampling_error) = expected[index];
        let relative_error = model_mean / site_value - 1.0;
        println!(
            "{name}: {label}: site {site_value:.1}, model {model_mean:.1}, {:+.2} %",
            relative_error * 100.0
        );
        if label == "pages" && !has_page_counts {
            continue;
        }
        assert!(
            relative_error.abs() <= f64::max(tolerance, sampling_error),
            "{name}: {label}: {site_value:.1} and {model_mean:.1}"
        );
    }
}

#[test]
fn model_from_xferfaxlog_predicts_the_site() {
    assert_model_predicts_site("office-1993.toml", 2, 1, 5);
}

#[test]
fn model_from_call_records_predicts_the_site() {
    assert_model_predicts_site_with_format(
        "office-1993.toml",
        (2, 1),
        5,
        to_freeswitch_records,
        false,
    );
}

/// Fits a model to the logs of two servers. By default, the model contains neither the servers'
/// names, which come from the file names, nor any user name or phone number. `--keep-names` keeps
/// the servers' names, but still omits the user's.
#[test]
fn server_names_are_kept_only_with_keep_names() {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let row = |minute: u32, modem: &str| {
        format!(
            "03/02/26 09:{minute}\tSEND\t1\t{modem}\t{minute}\t\"\"\tanna@clinic\t\"5550301\"\t\"5550301\"\t0\t2\t\
             0:01:04\t0:01:00\t\"\"\n"
        )
    };
    fs::write(folder.path().join("north.xferfaxlog"), row(10, "ttyS0") + &row(20, "ttyS1"))
        .expect("the file can be written");
    fs::write(folder.path().join("south.xferfaxlog"), row(30, "ttyS0"))
        .expect("the file can be written");
    let logs = "--from-log north.xferfaxlog south.xferfaxlog";
    let model = faxsim(folder.path(), &format!("new {logs}"));
    for confidential_text in ["north", "south", "anna", "clinic", "555"] {
        assert!(!model.contains(confidential_text), "{confidential_text}: {model}");
    }
    assert!(model.contains("[servers.server1]\nlines = 2 "), "{model}");
    let named = faxsim(folder.path(), &format!("new --keep-names {logs}"));
    assert!(named.contains("[servers.north]") && named.contains("[servers.south]"), "{named}");
    assert!(!named.contains("anna"));
    // When the model is written to a file, the command prints a summary that compares it with the
    // log.
    let summary = faxsim(folder.path(), &format!("new site.toml {logs}"));
    assert!(
        summary.lines().any(|line| line.starts_with("faxes  ") && line.contains(" 3 ")),
        "{summary}"
    );
}

/// A model built from FreeSWITCH records contains no names or numbers of callers or recipients.
#[test]
fn phone_numbers_stay_out_of_the_model() {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let records = repository().join("tests/fixtures/Master.csv");
    let text = fs::read_to_string(&records).expect("the fixture is readable");
    fs::write(folder.path().join("Anna.csv"), text.replace("\"Fax\"", "\"Fax of Anna\""))
        .expect("the file can be written");
    let model = faxsim(folder.path(), "new --from-log Anna.csv");
    assert!(!model.contains("555") && !model.contains("Anna"), "{model}");
    let summary = faxsim(folder.path(), "new site.toml --from-log Anna.csv");
    assert!(summary.starts_with("Inferred, since the records do not state it: "), "{summary}");
    assert!(summary.contains("\nRead FreeSWITCH Master.csv (start, answer, end, "), "{summary}");
    assert!(summary.contains("): 78 faxes, 10 calls to a busy number\n"), "{summary}");
    assert!(
        summary.contains("no significant difference")
            && summary.contains("Not in the log: page counts"),
        "{summary}"
    );
    faxsim(folder.path(), "run site.toml --causes none");
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "takes a minute"]
    fn office_model_predicts_the_following_week() {
        assert_model_predicts_site("office-1993.toml", 21, 7, 100);
    }

    #[test]
    #[ignore = "takes some minutes"]
    fn hospital_model_predicts_the_following_week() {
        assert_model_predicts_site("hospital-2026.toml", 21, 7, 100);
    }
}
