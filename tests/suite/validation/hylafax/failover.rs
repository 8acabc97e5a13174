//! Compares failover with that of two real servers behind keepalived's floating address.

use std::fmt::{self, Write as _};
use std::path::PathBuf;

use super::comparison::Pair;
use super::defaults::Row;
use super::deliveries::{self, Delivery, MAX_RIG_DELAY_SECONDS, take_delivery};
use super::experiment::{Experiment, Preset, read};
use super::published::{count, link};
use crate::support::{doc_figures, programs, repository};

const CRASH: &str = "v-pair-crash";
const CUT_LINK: &str = "v-pair-link";
const DEAD_MODEMS: &str = "v-pair-modems";
const VALIDATION: [&str; 3] = [CRASH, CUT_LINK, DEAD_MODEMS];

/// In the order of the scenarios.
const SERVERS: [&str; 2] = ["primary", "backup"];

// These limits were set before the runs.
const MIN_SAME_SERVER_PERCENT: usize = 90;
const MAX_MEAN_ERROR_PERCENT: f64 = 10.0;
const MAX_RESUMPTION_ERROR_SECONDS: f64 = 5.0;

struct PairRun {
    folder: PathBuf,
    experiment: Experiment,
    events: String,
}

impl PairRun {
    fn load(name: &str) -> Self {
        let folder = repository().join("tests/references/hylafax/validation").join(name);
        let experiment = Experiment::load(&folder.join("scenario.toml"));
        Self { experiment, events: read(&folder.join("events.tsv")), folder }
    }

    /// Returns the times of the fault and of its repair.
    fn outage(&self) -> (f64, f64) {
        let root: toml::Table = read(&self.experiment.scenario).parse().unwrap();
        let [at, duration] = ["at", "repair-after"].map(|key| -> f64 {
            root["faults"][0][key].as_str().unwrap().trim_end_matches(" s").parse().unwrap()
        });
        (at, at + duration)
    }

    /// Compares the recording with a simulation that has the further `options`.
    fn compare(&self, options: &[&str]) -> Failover {
        self.compare_with_trace(&deliveries::simulate(&self.experiment.scenario, options))
    }

    fn compare_with_preset(&self, preset: Preset) -> Failover {
        let options = preset.options(&SERVERS);
        self.compare_with_trace(&deliveries::simulate(&self.experiment.scenario, &options))
    }

    /// Compares the recording with the prediction that was saved before the run.
    fn compare_as_predicted(&self) -> Failover {
        self.compare_with_trace(&read(&self.folder.join("prediction.txt")))
    }

    fn compare_with_trace(&self, trace: &str) -> Failover {
        let mut measured = deliveries::read_recording(&self.folder, &SERVERS);
        let mut predicted = deliveries::read_trace(trace, &SERVERS);
        let (fault_at, repair_at) = self.outage();
        let faxes = self.experiment.faxes.iter().map(|fax| ComparedFax {
            at: fax.at,
            measured: take_delivery(&mut measured, &fax.number),
            predicted: take_delivery(&mut predicted, &fax.number),
        });
        Failover { fault_at, repair_at, faxes: faxes.collect() }
    }
}

struct ComparedFax {
    at: f64,
    measured: Option<Delivery>,
    predicted: Option<Delivery>,
}

impl ComparedFax {
    fn has_predicted_server(&self) -> bool {
        let deliveries = self.measured.as_ref().zip(self.predicted.as_ref());
        deliveries.is_some_and(|(measured, predicted)| measured.server == predicted.server)
    }

    /// Returns a `time` of the delivery. Without one it is infinite, which fails every limit.
    fn times(&self, time: impl Fn(&Delivery) -> f64) -> Pair<f64> {
        Pair {
            measured: self.measured.as_ref().map_or(f64::INFINITY, &time),
            predicted: self.predicted.as_ref().map_or(f64::INFINITY, &time),
        }
    }
}

/// The comparison of one run. Its figures cover the faxes submitted during the outage.
struct Failover {
    fault_at: f64,
    repair_at: f64,
    faxes: Vec<ComparedFax>,
}

impl Failover {
    fn during_outage(&self) -> impl Iterator<Item = &ComparedFax> {
        self.faxes.iter().filter(|fax| (self.fault_at..self.repair_at).contains(&fax.at))
    }

    /// Keeps only the faxes that the real backup sent.
    fn sent_by_backup(mut self) -> Self {
        self.faxes.retain(|fax| fax.measured.as_ref().is_some_and(|call| call.server == "backup"));
        self
    }

    fn through_predicted_server(&self) -> usize {
        self.during_outage().filter(|fax| fax.has_predicted_server()).count()
    }

    fn mean_completion_time(&self) -> Pair<f64> {
        let count = self.during_outage().count() as f64;
        let mut mean = Pair { measured: 0.0, predicted: 0.0 };
        for fax in self.during_outage() {
            let completion_time = fax.times(|delivery| delivery.hang_up - fax.at);
            mean.measured += completion_time.measured / count;
            mean.predicted += completion_time.predicted / count;
        }
        mean
    }

    /// The time from the fault to the first dial that delivers a fax submitted after it.
    fn resumption(&self) -> Pair<f64> {
        let mut first = Pair { measured: f64::INFINITY, predicted: f64::INFINITY };
        for fax in self.during_outage() {
            let dial = fax.times(|delivery| delivery.dial - self.fault_at);
            first.measured = first.measured.min(dial.measured);
            first.predicted = first.predicted.min(dial.predicted);
        }
        first
    }

    fn resumption_error(&self) -> f64 {
        let resumption = self.resumption();
        resumption.predicted - resumption.measured
    }

    fn agrees(&self) -> bool {
        let count = self.during_outage().count();
        100 * self.through_predicted_server() >= MIN_SAME_SERVER_PERCENT * count
            && self.mean_completion_time().error().abs() <= MAX_MEAN_ERROR_PERCENT
            && self.resumption_error().abs() <= MAX_RESUMPTION_ERROR_SECONDS
    }
}

impl fmt::Display for Failover {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "submitted  {:21}  predicted", "measured")?;
        for fax in &self.faxes {
            write!(f, "{:9.1}", fax.at)?;
            for delivery in [&fax.measured, &fax.predicted] {
                match delivery {
                    Some(Delivery { server, dial, hang_up, .. }) => {
                        write!(f, "  {server:7} {dial:6.1} {hang_up:6.1}")?;
                    }
                    None => write!(f, "  {:21}", "not delivered")?,
                }
            }
            writeln!(f)?;
        }
        let mean = self.mean_completion_time().error();
        let resumption = self.resumption_error();
        writeln!(f, "mean completion time {mean:+.1} %, service resumes {resumption:+.1} s")
    }
}

#[test]
fn the_rig_kept_time_while_it_ran_the_pair() {
    for name in VALIDATION {
        let delay = deliveries::longest_rig_delay(&PairRun::load(name).events);
        assert!(delay <= MAX_RIG_DELAY_SECONDS, "{name}: {delay} s");
    }
}

#[test]
fn the_validation_runs_of_a_crash_and_a_cut_link_meet_every_limit() {
    for name in [CRASH, CUT_LINK] {
        let run = PairRun::load(name);
        let now = run.compare(&[]);
        let before = run.compare_as_predicted();
        assert!(before.agrees(), "{name} as predicted\n{before}");
        assert!(now.agrees(), "{name}\n{now}");
        // Shown with `--nocapture`.
        println!("{name}\n{now}");
    }
}

/// HylaFAX gave one fax to a dead modem, and then put it off until long after the repair. faxsim
/// sends it at the repair. The model may improve, but the error must not grow.
#[test]
fn dead_modems_miss_the_mean_of_the_validation_runs_because_of_one_requeued_fax() {
    let run = PairRun::load(DEAD_MODEMS);
    let now = run.compare(&[]);
    let before = run.compare_as_predicted();
    println!("{DEAD_MODEMS}\n{now}");
    let seen = before.mean_completion_time().error();
    assert!(seen < -MAX_MEAN_ERROR_PERCENT, "{before}");
    assert!(now.mean_completion_time().error().abs() <= seen.abs().ceil(), "{now}");
    for failover in [now, before] {
        let count = failover.during_outage().count();
        assert_eq!(failover.through_predicted_server(), count, "{failover}");
        let others = failover.sent_by_backup();
        assert_eq!(others.during_outage().count(), count - 1, "{others}");
        assert!(others.agrees(), "{others}");
    }
}

#[test]
fn the_account_of_each_outage_agrees_with_the_recording() {
    for name in VALIDATION {
        let run = PairRun::load(name);
        let output = programs::faxsim()
            .arg("run")
            .arg(&run.experiment.scenario)
            .arg("--json")
            .output()
            .unwrap();
        let results: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        let account = &results["outage_accounts"][0];
        let failover = run.compare(&[]);

        let moved_after =
            deliveries::time_of_last(&run.events, "takes-address", "backup") - failover.fault_at;
        let error = account["service_back_after_s"].as_f64().unwrap() - moved_after;
        assert!(error.abs() <= MAX_RESUMPTION_ERROR_SECONDS, "{name}: {error} s");

        let during = &account["groups"]["during_outgoing"];
        let count = failover.during_outage().count();
        assert_eq!(during["delivered"], count, "{name}");
        for server in SERVERS {
            let deliveries = failover.during_outage().filter_map(|fax| fax.measured.as_ref());
            let measured = deliveries.filter(|delivery| delivery.server == server).count();
            let reported = during["by_server"][server].as_u64().unwrap_or(0) as usize;
            assert!(
                100 * measured.abs_diff(reported) <= (100 - MIN_SAME_SERVER_PERCENT) * count,
                "{name}, {server}: {reported} for {measured}"
            );
        }
    }
}

#[test]
fn every_fax_of_the_pair_is_delivered_once() {
    for name in VALIDATION {
        let failover = PairRun::load(name).compare(&[]);
        for fax in &failover.faxes {
            assert!(fax.measured.is_some() && fax.predicted.is_some(), "{name}\n{failover}");
        }
    }
}

#[test]
fn the_recordings_reject_other_failover_settings() {
    for (name, setting) in [
        (CRASH, "failover=false"),
        (CRASH, "failover-time=10 s"),
        (CUT_LINK, "failover=false"),
        (CUT_LINK, "failover-time=10 s"),
        (DEAD_MODEMS, "health-check=process"),
        (DEAD_MODEMS, "failover-time=10 s"),
    ] {
        // With the requeued fax, the run with dead modems would disagree under any setting.
        let failover = PairRun::load(name).compare(&["--set", setting]).sent_by_backup();
        assert!(!failover.agrees(), "{name} with {setting}\n{failover}");
    }
}

/// Returns the rows of the table of the defaults, for the faxes submitted during each outage.
pub(super) fn rows_of_defaults() -> Vec<Row> {
    let mut rows = Vec::new();
    for name in VALIDATION {
        let run = PairRun::load(name);
        let failover = run.compare_with_preset(Preset::Defaults);
        let delivered = Pair {
            measured: failover.during_outage().filter(|fax| fax.measured.is_some()).count(),
            predicted: failover.during_outage().filter(|fax| fax.predicted.is_some()).count(),
        };
        rows.push(Row {
            run: link(&run.folder),
            delivered: count(delivered),
            mean: failover.mean_completion_time(),
            mean_of_1993: run.compare_with_preset(Preset::Of1993).mean_completion_time(),
        });
    }
    rows
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "checks the docs"]
    fn published_hylafax_failover() {
        let mut table = String::from(
            "| Run | Fault | Address moves after | Service resumes after, error \
         | Through the predicted server | Mean completion time, error |\n\
         |---|---|--:|--:|--:|--:|\n",
        );
        for name in VALIDATION {
            let run = PairRun::load(name);
            let failover = run.compare_as_predicted();
            let count = failover.during_outage().count();
            let mean = failover.mean_completion_time();
            let address_moves_at = deliveries::time_of_last(&run.events, "takes-address", "backup");
            let cells = [
                link(&run.folder),
                run.experiment.title.clone(),
                format!("{:.1} s", address_moves_at - failover.fault_at),
                format!(
                    "{:.1} s, {:+.1} s",
                    failover.resumption().measured,
                    failover.resumption_error()
                ),
                format!("{} of {count}", failover.through_predicted_server()),
                format!("{:.0} s, {:+.1} %", mean.measured, mean.error()),
            ];
            writeln!(table, "| {} |", cells.join(" | ")).unwrap();
        }
        doc_figures::check_section("docs/accuracy.md", "failover-validation", &table);
    }
}
