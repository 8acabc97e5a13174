//! Compares the calls around a crash: their times, the pages that they carry, and each job's end.
//!
//! The rig submits its faxes on the server itself. These runs therefore have an ideal LAN, because
//! a second of upload time can decide in which page a crash strikes.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::PathBuf;

use assert_cmd::Command;
use serde_json::Value as Json;

use super::experiment::{Experiment, read, rows};
use crate::support::{doc_figures, programs, repository};

const CALIBRATION: [&str; 6] =
    ["k-mid-page", "k-every-page", "k-last-page", "k-retry-wait", "k-receiving", "k-far-end"];
const VALIDATION: [&str; 3] = ["v-crash-twice", "v-cut-then-crash", "v-crash-backlog"];

/// HylaFAX's scheduler runs once a second, and dialled the fourth fax of this run together with the
/// third. The crash tells calls apart by less than that second.
const EARLY_DIAL: (&str, &str) = ("k-last-page", "traffic.4.at=2 s");

const MAX_DIAL_ERROR_SECONDS: f64 = 3.0;
/// HylaFAX's number for the state of a job that has been sent.
const STATE_SENT: &str = "7";

/// The calls of one outbound fax.
#[derive(Debug, Default)]
struct JobCalls {
    dials: Vec<f64>,
    /// The pages of each call that no crash of the server cut. HylaFAX logs no others.
    pages: Vec<u32>,
    is_sent: bool,
}

/// The outbound faxes by job ID, and the number of inbound faxes that arrived.
#[derive(Debug, Default)]
struct Course {
    jobs: BTreeMap<usize, JobCalls>,
    received: usize,
}

struct CrashRun {
    folder: PathBuf,
    experiment: Experiment,
    events: String,
}

impl CrashRun {
    fn load(kind: &str, name: &str) -> Self {
        let folder = repository().join("tests/hylafax").join(kind).join(name);
        let experiment = Experiment::load(&folder.join("scenario.toml"));
        Self { experiment, events: read(&folder.join("events.tsv")), folder }
    }

    /// Reads the recording. Each outbound fax of these runs has a number of its own.
    fn measured(&self) -> Course {
        let mut course = Course::default();
        for row in rows(&self.events).filter(|row| row[1] == "dial") {
            let index = self.experiment.faxes.iter().position(|fax| fax.number == row[3]).unwrap();
            course.jobs.entry(index + 1).or_default().dials.push(row[0].parse().unwrap());
        }
        for row in rows(&read(&self.folder.join("xferfaxlog"))) {
            if row[1] == "SEND" {
                course.job(row[4]).pages.push(row[10].parse().unwrap());
            }
            course.received += usize::from(row[1] == "RECV" && row[13] == "\"\"");
        }
        for row in rows(&read(&self.folder.join("states.tsv"))).filter(|row| row[1] == STATE_SENT) {
            course.job(row[0]).is_sent = true;
        }
        course
    }

    /// Simulates the run with the further options `set`.
    fn simulated(&self, set: &[&str]) -> Course {
        let folder = tempfile::tempdir().unwrap();
        let faxsim = |command: &str| {
            let mut faxsim = Command::from_std(programs::faxsim());
            faxsim.arg(command).arg(&self.experiment.scenario);
            let early_dial = self.folder.ends_with(EARLY_DIAL.0).then_some(EARLY_DIAL.1);
            let options = ["fax.profile=hylafax", "lans.lan.ideal=true"].into_iter();
            for option in options.chain(early_dial).chain(set.iter().copied()) {
                faxsim.args(["--set", option]);
            }
            faxsim
        };
        faxsim("run").arg("--out").arg(folder.path()).assert().success();
        let trace = faxsim("trace").args(["--format", "chrome"]).output().unwrap().stdout;
        let log = read(&folder.path().join("xferfaxlog"));
        self.read_prediction(&String::from_utf8(trace).unwrap(), &log)
    }

    /// Reads the prediction that was saved before the run.
    fn as_predicted(&self) -> Course {
        let file = |name: &str| read(&self.folder.join(name));
        self.read_prediction(&file("prediction.txt"), &file("prediction.xferfaxlog"))
    }

    /// Combines the times in a Chrome trace with the pages in faxsim's log.
    fn read_prediction(&self, trace: &str, log: &str) -> Course {
        let is_crash = |row: &Vec<&str>| row[1] == "crash" && row[2] == "hylafax";
        let crashes = rows(&self.events).filter(is_crash);
        let crashes: Vec<f64> = crashes.map(|row| row[0].parse().unwrap()).collect();
        let mut course = Course::default();
        for event in trace.lines().filter(|event| event.contains(r#""ph":"X""#)) {
            let span: Json = serde_json::from_str(event.trim_end_matches(',')).unwrap();
            let id = span["name"].as_str().unwrap().trim_start_matches("job ");
            let is_complete = span["args"]["end"] == "complete";
            if self.experiment.faxes[id.parse::<usize>().unwrap() - 1].is_inbound {
                course.received += usize::from(is_complete);
                continue;
            }
            let seconds = |key: &str| span[key].as_f64().unwrap() / 1e6;
            let end = seconds("ts") + seconds("dur");
            let job = course.jobs.entry(id.parse().unwrap()).or_default();
            let mut logged = rows(log).filter(|row| row[1] == "SEND" && row[4] == id);
            if !crashes.iter().any(|crash| (crash - end).abs() < 0.05) {
                job.pages.push(logged.nth(job.dials.len()).unwrap()[10].parse().unwrap());
            }
            job.dials.push(seconds("ts"));
            job.is_sent = is_complete;
        }
        course
    }
}

impl Course {
    fn job(&mut self, id: &str) -> &mut JobCalls {
        self.jobs.get_mut(&id.parse().unwrap()).unwrap()
    }

    /// Returns the largest difference between the times of a dial here and in `other`, or `None` if
    /// the two differ in their calls, their pages or the end of a fax.
    fn largest_dial_error(&self, other: &Self) -> Option<f64> {
        if self.received != other.received || !self.jobs.keys().eq(other.jobs.keys()) {
            return None;
        }
        let mut largest = 0.0_f64;
        for (own, theirs) in self.jobs.values().zip(other.jobs.values()) {
            if (own.dials.len(), &own.pages, own.is_sent)
                != (theirs.dials.len(), &theirs.pages, theirs.is_sent)
            {
                return None;
            }
            for (a, b) in own.dials.iter().zip(&theirs.dials) {
                largest = largest.max((a - b).abs());
            }
        }
        Some(largest)
    }

    fn agrees_with(&self, other: &Self) -> bool {
        self.largest_dial_error(other).is_some_and(|error| error <= MAX_DIAL_ERROR_SECONDS)
    }
}

fn all_runs() -> impl Iterator<Item = CrashRun> {
    let calibration = CALIBRATION.iter().map(|name| CrashRun::load("calibration", name));
    calibration.chain(VALIDATION.iter().map(|name| CrashRun::load("validation", name)))
}

#[test]
fn the_profile_reproduces_the_dials_pages_and_ends_around_each_crash() {
    for run in all_runs() {
        let (measured, simulated) = (run.measured(), run.simulated(&[]));
        let name = run.folder.display();
        assert!(measured.agrees_with(&simulated), "{name}:\n{measured:?}\n{simulated:?}");
    }
}

#[test]
fn each_crash_key_of_the_profile_is_needed() {
    for option in [
        "fax.after-crash=resume",
        "fax.after-crash=restart",
        "fax.turnaround-after-restart=0 s",
        "fax.keeps-retry-times=false",
    ] {
        let disagrees = |run: CrashRun| !run.measured().agrees_with(&run.simulated(&[option]));
        assert!(all_runs().any(disagrees), "{option}");
    }
}

#[test]
#[ignore = "checks the docs"]
fn published_hylafax_crashes() {
    for (kind, names) in [("calibration", &CALIBRATION[..]), ("validation", &VALIDATION)] {
        let mut table = String::from(
            "| Run | Experiment | Dials | Faxes sent | Pages and outcomes | Largest error of a dial |\n\
             |---|---|--:|--:|---|--:|\n",
        );
        for name in names {
            let run = CrashRun::load(kind, name);
            let measured = run.measured();
            let predicted =
                if kind == "validation" { run.as_predicted() } else { run.simulated(&[]) };
            let jobs = || measured.jobs.values();
            let dials: usize = jobs().map(|job| job.dials.len()).sum();
            let sent =
                format!("{} of {}", jobs().filter(|job| job.is_sent).count(), jobs().count());
            let verdict = match measured.largest_dial_error(&predicted) {
                Some(_) if dials == 0 => "agree | ".to_owned(),
                Some(error) => format!("agree | {error:.1} s"),
                None => "differ | ".to_owned(),
            };
            let title = &run.experiment.title;
            let link = format!("[{name}](../tests/hylafax/{kind}/{name}/scenario.toml)");
            writeln!(table, "| {link} | {title} | {dials} | {sent} | {verdict} |").unwrap();
        }
        let (page, table) = match kind {
            "calibration" => ("tests/hylafax/README.md", table.replace("../tests/hylafax/", "")),
            _ => ("docs/accuracy.md", table),
        };
        doc_figures::check_section(page, &format!("crash-{kind}"), &table);
    }
}
