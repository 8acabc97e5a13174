//! Compares the gain of load sharing with that of three real servers and their agents.
//!
//! Each experiment was recorded twice with the same arrivals: under `conventional` and `patent`.

use std::fmt::{self, Write as _};
use std::path::PathBuf;

use super::comparison::Pair;
use super::defaults::{self, Row};
use super::deliveries::{self, Delivery, MAX_RIG_DELAY_SECONDS, take_delivery};
use super::experiment::{Experiment, Preset, read, rows};
use super::gain_plot::{self, Bars};
use super::published::{count, link, seconds_and_error};
use crate::support::{doc_figures, repository};

const CALIBRATION: &str = "calibration/c-share";
const VALIDATION: [&str; 3] =
    ["validation/v-share-uneven", "validation/v-share-batch", "validation/v-share-modems"];

/// In the order of the scenarios.
const SERVERS: [&str; 3] = ["sales", "support", "legal"];
const ALONE: &str = "conventional";
const SHARING: &str = "patent";

// These limits were set before the runs.
const MAX_SHARE_ERROR_POINTS: f64 = 10.0;
const MAX_MEAN_ERROR_PERCENT: f64 = 10.0;
const MAX_SAVING_ERROR_PERCENT: f64 = 15.0;

struct GroupRun {
    folder: PathBuf,
    experiment: Experiment,
}

impl GroupRun {
    fn load(name: &str) -> Self {
        let folder = repository().join("tests/references/hylafax").join(name);
        Self { experiment: Experiment::load(&folder.join("scenario.toml")), folder }
    }

    fn events(&self, policy: &str) -> String {
        read(&self.folder.join(policy).join("events.tsv"))
    }

    /// Compares the recording under `policy` with a Chrome trace.
    fn compare(&self, policy: &str, trace: &str) -> Outcome {
        let recorded = deliveries::read_recording(&self.folder.join(policy), &SERVERS);
        Outcome {
            measured: self.summarise(recorded),
            predicted: self.summarise(deliveries::read_trace(trace, &SERVERS)),
        }
    }

    /// Fails the test unless every fax was delivered exactly once.
    fn summarise(&self, mut deliveries: Vec<Delivery>) -> Summary {
        let count = self.experiment.faxes.len() as f64;
        let mut summary = Summary { mean_completion_time: 0.0, sent: [0; SERVERS.len()] };
        for fax in &self.experiment.faxes {
            let Some(delivery) = take_delivery(&mut deliveries, &fax.number) else {
                panic!("{}: {} got no fax", self.folder.display(), fax.number);
            };
            summary.mean_completion_time += (delivery.hang_up - fax.at) / count;
            let server = SERVERS.iter().position(|&server| server == delivery.server).unwrap();
            summary.sent[server] += 1;
        }
        summary
    }

    /// Compares the recording under `policy` with a simulation that has these `options`.
    fn compare_with_simulation(&self, policy: &str, options: &[&str]) -> Outcome {
        self.compare(policy, &deliveries::simulate(&self.experiment.scenario, options))
    }

    /// Compares the recording under `policy` with a simulation under that policy and `preset`.
    fn compare_with_preset(&self, policy: &str, preset: Preset) -> Outcome {
        let mut options = preset.options(&SERVERS);
        options.push(format!("--policy={policy}"));
        self.compare(policy, &deliveries::simulate(&self.experiment.scenario, &options))
    }

    /// Compares both recordings with today's model.
    fn gain(&self) -> Gain {
        Gain {
            alone: self.compare_with_preset(ALONE, Preset::Profile),
            sharing: self.compare_with_preset(SHARING, Preset::Profile),
        }
    }

    /// Compares both recordings with the predictions that were saved before them.
    fn gain_as_predicted(&self) -> Gain {
        let [alone, sharing] = [ALONE, SHARING].map(|policy| {
            self.compare(policy, &read(&self.folder.join(policy).join("prediction.txt")))
        });
        Gain { alone, sharing }
    }
}

/// One run, measured or predicted.
#[derive(Clone, Copy)]
struct Summary {
    /// From submission to hang-up, in seconds.
    mean_completion_time: f64,
    /// The number of faxes that each server sent.
    sent: [usize; SERVERS.len()],
}

type Outcome = Pair<Summary>;

impl Outcome {
    fn mean_completion_time(self) -> Pair<f64> {
        Pair {
            measured: self.measured.mean_completion_time,
            predicted: self.predicted.mean_completion_time,
        }
    }

    /// Returns the largest error of a server's share of the faxes, in percentage points.
    fn share_error(self) -> f64 {
        let counts = self.measured.sent.into_iter().zip(self.predicted.sent);
        let largest = counts.map(|(measured, predicted)| measured.abs_diff(predicted)).max();
        100.0 * largest.unwrap() as f64 / self.measured.sent.iter().sum::<usize>() as f64
    }

    fn agrees(self) -> bool {
        self.share_error() <= MAX_SHARE_ERROR_POINTS
            && self.mean_completion_time().error().abs() <= MAX_MEAN_ERROR_PERCENT
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (side, summary) in [("measured", self.measured), ("predicted", self.predicted)] {
            let Summary { mean_completion_time, sent } = summary;
            writeln!(f, "  {side:9} {mean_completion_time:6.1} s, faxes of each server {sent:?}")?;
        }
        Ok(())
    }
}

struct Gain {
    alone: Outcome,
    sharing: Outcome,
}

impl Gain {
    /// Returns the seconds by which sharing shortens the mean completion time.
    fn saving(&self) -> Pair<f64> {
        let alone = self.alone.mean_completion_time();
        let sharing = self.sharing.mean_completion_time();
        Pair {
            measured: alone.measured - sharing.measured,
            predicted: alone.predicted - sharing.predicted,
        }
    }

    fn agrees(&self) -> bool {
        self.alone.agrees()
            && self.sharing.agrees()
            && self.saving().error().abs() <= MAX_SAVING_ERROR_PERCENT
    }
}

impl fmt::Display for Gain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "alone\n{}sharing\n{}", self.alone, self.sharing)?;
        writeln!(f, "error of the time saved {:+.1} %", self.saving().error())
    }
}

#[test]
fn the_rig_kept_time_while_it_ran_the_group() {
    for name in VALIDATION {
        let run = GroupRun::load(name);
        for policy in [ALONE, SHARING] {
            let delay = deliveries::longest_rig_delay(&run.events(policy));
            assert!(delay <= MAX_RIG_DELAY_SECONDS, "{name}, {policy}: {delay} s");
        }
    }
}

#[test]
fn every_scenario_has_the_diagnosis_time_of_the_calibration_run() {
    let events = GroupRun::load(CALIBRATION).events(SHARING);
    let diagnoses = rows(&events).filter(|row| row[1] == "diagnosis");
    let mut seconds: Vec<f64> = diagnoses.map(|row| row[4].parse().unwrap()).collect();
    seconds.sort_by(f64::total_cmp);
    let median = format!("{:.0} ms", 1000.0 * seconds[seconds.len() / 2]);
    for name in VALIDATION {
        let root: toml::Table = read(&GroupRun::load(name).experiment.scenario).parse().unwrap();
        for server in SERVERS {
            assert_eq!(
                root["servers"][server]["diagnosis-time"].as_str(),
                Some(&*median),
                "{name}"
            );
        }
    }
}

#[test]
fn the_gain_of_load_sharing_meets_every_limit() {
    for name in VALIDATION {
        let run = GroupRun::load(name);
        let before = run.gain_as_predicted();
        assert!(before.agrees(), "{name} as predicted\n{before}");
        let now = run.gain();
        assert!(now.agrees(), "{name}\n{now}");
        // Shown with `--nocapture`.
        println!("{name}\n{now}");
    }
}

#[test]
fn the_defaults_predict_the_mean_alone_and_with_sharing() {
    for name in VALIDATION {
        let run = GroupRun::load(name);
        for policy in [ALONE, SHARING] {
            let outcome = run.compare_with_preset(policy, Preset::Defaults);
            let error = outcome.mean_completion_time().error();
            assert!(error.abs() <= defaults::MAX_MEAN_ERROR_PERCENT, "{name}, {policy}\n{outcome}");
        }
    }
}

#[test]
fn every_recording_of_load_sharing_rejects_servers_that_work_alone() {
    for name in VALIDATION {
        let outcome = GroupRun::load(name).compare_with_simulation(SHARING, &["--policy", ALONE]);
        assert!(!outcome.agrees(), "{name}\n{outcome}");
    }
}

/// A model that shared the load in another way would miss a limit in at least one experiment.
#[test]
fn the_recordings_reject_other_ways_to_share_the_load() {
    let others: [&[&str]; 2] = [
        &["--policy", SHARING, "--set", "settings.patent.waiting-threshold=3"],
        &["--policy", SHARING, "--set", "support.own-lines=1", "--set", "legal.own-lines=1"],
    ];
    let runs = VALIDATION.map(GroupRun::load);
    for options in others {
        let all_agree =
            runs.iter().all(|run| run.compare_with_simulation(SHARING, options).agrees());
        assert!(!all_agree, "no experiment rejects {options:?}");
    }
}

/// Returns the rows of the table of the defaults: each experiment under each policy.
pub(super) fn rows_of_defaults() -> Vec<Row> {
    let mut rows = Vec::new();
    for name in VALIDATION {
        let run = GroupRun::load(name);
        for (policy, label) in [(ALONE, "alone"), (SHARING, "with sharing")] {
            let outcome = run.compare_with_preset(policy, Preset::Defaults);
            let delivered = Pair {
                measured: outcome.measured.sent.iter().sum(),
                predicted: outcome.predicted.sent.iter().sum(),
            };
            rows.push(Row {
                run: format!("{}, {label}", link(&run.folder)),
                delivered: count(delivered),
                mean: outcome.mean_completion_time(),
                mean_of_1993: run
                    .compare_with_preset(policy, Preset::Of1993)
                    .mean_completion_time(),
            });
        }
    }
    rows
}

fn counts(summary: Summary) -> String {
    summary.sent.map(|count| count.to_string()).join(", ")
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "checks the docs"]
    fn published_hylafax_load_sharing() {
        let mut table = String::from(
            "| Run | Experiment | Mean completion time alone, error | With sharing, error \
         | Time saved, error | Faxes of each server with sharing (predicted) |\n\
         |---|---|--:|--:|--:|--:|\n",
        );
        let mut experiments = Vec::new();
        for name in VALIDATION {
            let run = GroupRun::load(name);
            let gain = run.gain_as_predicted();
            let cells = [
                link(&run.folder),
                run.experiment.title.clone(),
                seconds_and_error(gain.alone.mean_completion_time()),
                seconds_and_error(gain.sharing.mean_completion_time()),
                seconds_and_error(gain.saving()),
                format!("{} ({})", counts(gain.sharing.measured), counts(gain.sharing.predicted)),
            ];
            writeln!(table, "| {} |", cells.join(" | ")).unwrap();
            experiments.push(Bars {
                title: run.experiment.title.clone(),
                alone: gain.alone.mean_completion_time(),
                sharing: gain.sharing.mean_completion_time(),
            });
        }
        doc_figures::check_section("docs/accuracy.md", "sharing-validation", &table);
        doc_figures::check_image(
            "docs/images/sharing-gain.svg",
            gain_plot::draw(&experiments).as_bytes(),
        );
    }
}
