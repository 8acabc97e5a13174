//! `faxsim new --from-log` from end to end: a network writes its log, a model is made of the first part of it, and is
//! held against the rest.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::atomic::{AtomicU32, Ordering};
use std::thread;

/// A row of a log that a run has written, with dates in January 2001.
struct Row<'l> {
    /// Minutes since the month began.
    minute: f64,
    is_sent: bool,
    job: &'l str,
    pages: f64,
    seconds: f64,
    is_through: bool,
}

fn rows(text: &str) -> Vec<Row<'_>> {
    let number = |text: &str| text.parse::<f64>().unwrap_or_else(|_| panic!("{text}"));
    let row = |line| {
        let fields: Vec<&str> = str::split(line, '\t').collect();
        let (date, time) = fields[0].split_once(' ').expect("a date and a time");
        assert!(date.starts_with("01/") && date.ends_with("/01"), "{date}");
        let day = number(&date[3..5]) - 1.0;
        let parts = |text: &str| text.split(':').fold(0.0, |sum, part| sum * 60.0 + number(part));
        Row {
            minute: day * 1_440.0 + parts(time),
            is_sent: fields[1] == "SEND",
            job: fields[4],
            pages: number(fields[10]),
            seconds: parts(fields[11]),
            is_through: fields[13] == "\"\"",
        }
    };
    text.lines().map(row).collect()
}

/// Faxes, pages, minutes that lines were busy, and the time within which 95 % of the faxes sent were delivered, in seconds.
/// Beside the first three the share by which chance changes them (95 %, compound Poisson).
fn measure(rows: &[Row<'_>]) -> [(f64, f64); 4] {
    #[derive(Default)]
    struct Fax {
        first: f64,
        delivered: Option<f64>,
        pages: f64,
        minutes: f64,
    }
    let mut faxes: BTreeMap<&str, Fax> = BTreeMap::new();
    for row in rows {
        let fax = faxes.entry(row.job).or_insert(Fax { first: f64::INFINITY, ..Fax::default() });
        fax.first = fax.first.min(row.minute);
        fax.pages += row.pages;
        fax.minutes += row.seconds / 60.0;
        if row.is_sent && row.is_through {
            fax.delivered = Some(row.minute * 60.0 + row.seconds);
        }
    }
    let sum = |value: fn(&Fax) -> f64| {
        let sum: f64 = faxes.values().map(value).sum();
        let squares: f64 = faxes.values().map(|fax| value(fax) * value(fax)).sum();
        (sum, 1.96 * squares.sqrt() / sum)
    };
    let times = faxes.values().filter_map(|fax| Some(fax.delivered? - fax.first * 60.0));
    let mut times: Vec<_> = times.collect();
    times.sort_by(f64::total_cmp);
    let p95 = times[(times.len() as f64 * 0.95).ceil() as usize - 1];
    [sum(|_| 1.0), sum(|fax| fax.pages), sum(|fax| fax.minutes), (p95, 0.0)]
}

fn faxsim(place: &Path, line: &str) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_faxsim"));
    let ran = command.args(line.split(' ')).current_dir(place).output().expect("the program");
    assert!(ran.status.success(), "{line}: {}", String::from_utf8_lossy(&ran.stderr));
    String::from_utf8(ran.stdout).expect("text")
}

/// One of the project's scenarios without faults, every day alike.
fn undisturbed(name: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios").join(name);
    let text = fs::read_to_string(path).expect("a scenario");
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

/// The same calls as FreeSWITCH records them, which knows no fax and no page. Each fax has a number of its own.
fn as_freeswitch(rows: &[&str]) -> String {
    let date = |seconds: f64| {
        let parts = [86_400.0, 3_600.0, 60.0, 1.0];
        let [day, hour, minute, second] =
            parts.map(|unit| (seconds / unit).floor() % if unit < 3_600.0 { 60.0 } else { 24.0 });
        let day = if seconds >= 86_400.0 * 24.0 { (seconds / 86_400.0).floor() } else { day };
        format!("2001-01-{:02} {hour:02}:{minute:02}:{second:02}", day + 1.0)
    };
    let call = |(number, line): (usize, &&str)| {
        let row = &self::rows(line)[0];
        let other: String = row.job.chars().filter(char::is_ascii_digit).collect();
        let other = format!("77{:07}", other.parse::<u32>().expect("a number"));
        let (from, to) = if row.is_sent { ("5550100", &*other) } else { (&*other, "5550100") };
        // Somewhere in its minute.
        let begin = row.minute * 60.0 + (number * 17 % 60) as f64;
        let end = begin + row.seconds;
        let (answer, cause) = match (row.is_through, line.contains("Busy")) {
            (true, _) => (date(begin), "NORMAL_CLEARING"),
            (false, true) => (String::new(), "USER_BUSY"),
            (false, false) => (String::new(), "NO_ANSWER"),
        };
        format!(
            "\"\",\"{from}\",\"{to}\",\"public\",\"{}\",\"{answer}\",\"{}\",\"{}\",\"{}\",\"{cause}\",\"\",\"\",\"\"\n",
            date(begin),
            date(end),
            row.seconds,
            if row.is_through { row.seconds } else { 0.0 },
        )
    };
    rows.iter().enumerate().map(call).collect()
}

/// The mean of so many runs of a model of the first days is near to the days that follow, of which there are as many as
/// the model has.
fn behaves_like(name: &str, first: u32, then: u32, runs: u32) {
    behaves_like_its_records(name, (first, then), runs, |rows| rows.join("\n") + "\n", true);
}

fn behaves_like_its_records(
    name: &str,
    (first, then): (u32, u32),
    runs: u32,
    write: fn(&[&str]) -> String,
    knows_pages: bool,
) {
    let folder = tempfile::tempdir().expect("a folder");
    let place = folder.path();
    fs::write(place.join("site.toml"), undisturbed(name)).expect("a file");
    faxsim(place, &format!("run site.toml --set length={}d --out site", first + then));
    let text = fs::read_to_string(place.join("site/xferfaxlog")).expect("a log");
    let all = rows(&text);
    let begin = all.iter().map(|row| row.minute).fold(f64::INFINITY, f64::min);
    let end = (begin / 60.0).floor() * 60.0 + f64::from(first) * 1_440.0;
    let is_early = |row: &Row<'_>| row.minute < end;
    let early: Vec<_> =
        text.lines().zip(&all).filter(|(_, row)| is_early(row)).map(|it| it.0).collect();
    fs::write(place.join("early"), write(&early)).expect("a file");
    let late: Vec<_> = all.into_iter().filter(|row| !is_early(row)).collect();
    let expected = measure(&late);

    faxsim(place, "new model.toml --from-log early");
    let (next, threads) =
        (AtomicU32::new(1), thread::available_parallelism().map_or(1, usize::from));
    let work = || {
        let mut measured = Vec::new();
        loop {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if seed > runs {
                return measured;
            }
            let out = format!("run{seed}");
            faxsim(
                place,
                &format!("run model.toml --seed {seed} --set length={then}d --out {out}"),
            );
            let log = fs::read_to_string(place.join(&out).join("xferfaxlog")).expect("a log");
            measured.push(measure(&rows(&log)).map(|(value, _)| value));
            fs::remove_dir_all(place.join(out)).expect("a folder");
        }
    };
    let measured: Vec<[f64; 4]> = thread::scope(|scope| {
        let workers: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
        workers.into_iter().flat_map(|worker| worker.join().expect("a worker")).collect()
    });
    let limits = [0.03, 0.03, 0.03, 0.10];
    let whats = ["faxes", "pages", "line minutes", "95 % delivered within"];
    for (number, (what, limit)) in whats.into_iter().zip(limits).enumerate() {
        let model = measured.iter().map(|run| run[number]).sum::<f64>() / f64::from(runs);
        let (site, chance) = expected[number];
        let difference = model / site - 1.0;
        println!("{name}: {what}: site {site:.1}, model {model:.1}, {:+.2} %", difference * 100.0);
        if what == "pages" && !knows_pages {
            continue;
        }
        assert!(
            difference.abs() <= f64::max(limit, chance),
            "{name}: {what}: {site:.1} and {model:.1}"
        );
    }
}

#[test]
fn a_model_behaves_like_the_site_of_its_log() {
    behaves_like("office-1993.toml", 2, 1, 5);
}

#[test]
fn a_model_behaves_like_the_site_of_its_call_records() {
    behaves_like_its_records("office-1993.toml", (2, 1), 5, as_freeswitch, false);
}

#[test]
#[ignore = "takes a minute"]
fn an_office_goes_on_as_its_model() {
    behaves_like("office-1993.toml", 21, 7, 100);
}

#[test]
#[ignore = "takes some minutes"]
fn a_hospital_goes_on_as_its_model() {
    behaves_like("hospital-2026.toml", 21, 7, 100);
}

/// Two servers' logs, with names and numbers that nobody else should see.
#[test]
fn names_are_kept_only_when_that_is_wanted() {
    let folder = tempfile::tempdir().expect("a folder");
    let row = |minute: u32, modem: &str| {
        format!(
            "03/02/26 09:{minute}\tSEND\t1\t{modem}\t{minute}\t\"\"\tanna@clinic\t\"5550301\"\t\"5550301\"\t0\t2\t\
             0:01:04\t0:01:00\t\"\"\n"
        )
    };
    fs::write(folder.path().join("north.xferfaxlog"), row(10, "ttyS0") + &row(20, "ttyS1"))
        .expect("a file");
    fs::write(folder.path().join("south.xferfaxlog"), row(30, "ttyS0")).expect("a file");
    let logs = "--from-log north.xferfaxlog south.xferfaxlog";
    let model = faxsim(folder.path(), &format!("new {logs}"));
    for secret in ["north", "south", "anna", "clinic", "555"] {
        assert!(!model.contains(secret), "{secret}: {model}");
    }
    assert!(model.contains("[servers.server1]\nlan = \"lan\"\nlines = 2 "), "{model}");
    let named = faxsim(folder.path(), &format!("new --keep-names {logs}"));
    assert!(named.contains("[servers.north]") && named.contains("[servers.south]"), "{named}");
    assert!(!named.contains("anna"));
    // What was in the log can be seen beside the model.
    let shown = faxsim(folder.path(), &format!("new site.toml {logs}"));
    assert!(
        shown.lines().any(|line| line.starts_with("faxes  ") && line.contains(" 3 ")),
        "{shown}"
    );
}

/// Records of another system: nothing of those who called and were called is in the model.
#[test]
fn numbers_stay_out_of_the_model() {
    let folder = tempfile::tempdir().expect("a folder");
    let records = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/Master.csv");
    let text = fs::read_to_string(&records).expect("records");
    fs::write(folder.path().join("Anna.csv"), text.replace("\"Fax\"", "\"Fax of Anna\""))
        .expect("a file");
    let model = faxsim(folder.path(), "new --from-log Anna.csv");
    assert!(!model.contains("555") && !model.contains("Anna"), "{model}");
    let shown = faxsim(folder.path(), "new site.toml --from-log Anna.csv");
    assert!(shown.starts_with("Read FreeSWITCH Master.csv (start, answer, end, "), "{shown}");
    assert!(shown.contains("): 78 faxes, 10 calls to a busy number\n"), "{shown}");
    assert!(
        shown.contains("no significant difference")
            && shown.contains("Not in the log: page counts"),
        "{shown}"
    );
    faxsim(folder.path(), "run site.toml");
}
