//! Compares the calls around a crash: their times, the pages that they carry, and each job's end.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::PathBuf;

use assert_cmd::Command;
use serde_json::Value as Json;

use super::comparison::Pair;
use super::defaults::Row;
use super::experiment::{Experiment, Preset, SERVER, read, rows};
use super::published::{count, link};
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
    /// The end of its last call.
    hang_up: f64,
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
        let folder = repository().join("tests/references/hylafax").join(kind).join(name);
        let experiment = Experiment::load(&folder.join("scenario.toml"));
        Self { experiment, events: read(&folder.join("events.tsv")), folder }
    }

    /// Reads the recording. Each outbound fax of these runs has a number of its own.
    fn measured(&self) -> Course {
        let mut course = Course::default();
        for row in rows(&self.events).filter(|row| ["dial", "end"].contains(&row[1])) {
            let index = self.experiment.faxes.iter().position(|fax| fax.number == row[3]).unwrap();
            let job = course.jobs.entry(index + 1).or_default();
            let at = row[0].parse().unwrap();
            if row[1] == "dial" {
                job.dials.push(at);
            } else {
                job.hang_up = at;
            }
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

    /// Simulates the run with `preset` and the further options `set`.
    fn simulated(&self, preset: Preset, set: &[&str]) -> Course {
        let folder = tempfile::tempdir().unwrap();
        let faxsim = |command: &str| {
            let mut faxsim = Command::from_std(programs::faxsim());
            faxsim.arg(command).arg(&self.experiment.scenario).args(preset.options(&[SERVER]));
            let early_dial = self.folder.ends_with(EARLY_DIAL.0).then_some(EARLY_DIAL.1);
            for option in early_dial.iter().chain(set) {
                faxsim.args(["--set", option]);
            }
            faxsim
        };
        faxsim("run").arg("--out").arg(folder.path()).assert().success();
        let trace = faxsim("trace").args(["--format", "chrome"]).output().unwrap().stdout;
        let log = read(&folder.path().join("data/xferfaxlog"));
        self.read_prediction(&String::from_utf8(trace).unwrap(), &log)
    }

    /// Reads the prediction that was saved before the run.
    fn as_predicted(&self) -> Course {
        let file = |name: &str| read(&self.folder.join(name));
        self.read_prediction(&file("prediction.txt"), &file("prediction.xferfaxlog"))
    }

    /// Returns the mean time from submission to hang-up of the faxes that both sides sent.
    fn mean_completion_time(&self, predicted: &Course) -> Pair<f64> {
        let mut total = Pair { measured: 0.0, predicted: 0.0 };
        let mut faxes = 0.0;
        for (id, job) in &self.measured().jobs {
            if job.is_sent && predicted.jobs[id].is_sent {
                let submitted = self.experiment.faxes[id - 1].at;
                total.measured += job.hang_up - submitted;
                total.predicted += predicted.jobs[id].hang_up - submitted;
                faxes += 1.0;
            }
        }
        Pair { measured: total.measured / faxes, predicted: total.predicted / faxes }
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
            job.hang_up = end;
        }
        course
    }
}

impl Course {
    fn job(&mut self, id: &str) -> &mut JobCalls {
        self.jobs.get_mut(&id.parse().unwrap()).unwrap()
    }

    fn sent(&self) -> usize {
        self.jobs.values().filter(|job| job.is_sent).count()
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
        let measured = run.measured();
        let simulated = run.simulated(Preset::Profile, &[]);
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
        let disagrees =
            |run: CrashRun| !run.measured().agrees_with(&run.simulated(Preset::Profile, &[option]));
        assert!(all_runs().any(disagrees), "{option}");
    }
}

/// Returns the rows of the table of the defaults.
pub(super) fn rows_of_defaults() -> Vec<Row> {
    let mut rows = Vec::new();
    for name in VALIDATION {
        let run = CrashRun::load("validation", name);
        let predicted = run.simulated(Preset::Defaults, &[]);
        rows.push(Row {
            run: link(&run.folder),
            delivered: count(Pair { measured: run.measured().sent(), predicted: predicted.sent() }),
            mean: run.mean_completion_time(&predicted),
            mean_of_1993: run.mean_completion_time(&run.simulated(Preset::Of1993, &[])),
        });
    }
    rows
}

mod before_release {
    use super::*;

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
                let predicted = if kind == "validation" {
                    run.as_predicted()
                } else {
                    run.simulated(Preset::Profile, &[])
                };
                let dials: usize = measured.jobs.values().map(|job| job.dials.len()).sum();
                let sent = format!("{} of {}", measured.sent(), measured.jobs.len());
                let verdict = match measured.largest_dial_error(&predicted) {
                    Some(_) if dials == 0 => "agree | ".to_owned(),
                    Some(error) => format!("agree | {error:.1} s"),
                    None => "differ | ".to_owned(),
                };
                let title = &run.experiment.title;
                let link = link(&run.folder);
                writeln!(table, "| {link} | {title} | {dials} | {sent} | {verdict} |").unwrap();
            }
            let page = "tests/references/hylafax/README.md";
            let table = table.replace("../tests/references/hylafax/", "");
            doc_figures::check_section(page, &format!("crash-{kind}"), &table);
        }
    }
}
