//! Compares faxsim with a real HylaFAX. The rig in `tests/references/hylafax` stages a scenario on real servers and
//! records the calls; these tests simulate the same scenario and compare it with the recording.
//!
//! The constants of the profile and the defaults were taken from the runs in `calibration/`. The runs
//! in `validation/` were made afterwards. `docs/accuracy.md` has the results.

mod comparison;
mod crashes;
mod defaults;
mod deliveries;
mod experiment;
mod failover;
mod gain_plot;
mod live;
mod plot;
mod published;
mod sharing;

use std::path::PathBuf;

use comparison::Comparison;
use experiment::{Experiment, Preset};

use crate::support::repository;

/// The calibration runs that test times.
const TIMED: [&str; 8] =
    ["t-mmr", "t-mh", "a-batch", "e-poisson", "b-same", "d-behindbatch", "c-cut", "h-expiry"];

/// The calibration runs that test the number and order of dials.
const RETRIED: [&str; 3] = ["c-samebusy", "c-backlog", "c-bulk"];

const VALIDATION: [&str; 4] = [CHOPPED, "v-mixed-again", "v-two-way", "v-failures"];

/// The validation run in which HylaFAX sent only the top of some pages.
const CHOPPED: &str = "v-mixed";

/// An experiment with its recording.
struct RecordedRun {
    folder: PathBuf,
    experiment: Experiment,
}

impl RecordedRun {
    fn load(kind: &str, name: &str) -> Self {
        let folder = repository().join("tests/references/hylafax").join(kind).join(name);
        Self { experiment: Experiment::load(&folder.join("scenario.toml")), folder }
    }

    fn compare(&self, preset: Preset) -> Comparison<'_> {
        Comparison {
            experiment: &self.experiment,
            measured: self.experiment.measured(&self.folder),
            predicted: self.experiment.predicted(preset),
        }
    }

    /// Compares the recording with the prediction that was saved before the run.
    fn compare_as_predicted(&self) -> Comparison<'_> {
        let trace = experiment::read(&self.folder.join("prediction.txt"));
        Comparison {
            experiment: &self.experiment,
            measured: self.experiment.measured(&self.folder),
            predicted: self.experiment.read_trace(&trace, Preset::Profile),
        }
    }
}

#[test]
fn the_profile_reproduces_the_times_of_the_calibration_runs() {
    for name in TIMED {
        let run = RecordedRun::load("calibration", name);
        let comparison = run.compare(Preset::Profile);
        assert!(comparison.times_agree(), "{comparison}");
        let dials = comparison.pair(|timeline| timeline.dials.len());
        assert_eq!(dials.predicted, dials.measured, "{comparison}");
    }
}

#[test]
fn the_profile_reproduces_the_dials_of_the_calibration_runs() {
    for name in RETRIED {
        let run = RecordedRun::load("calibration", name);
        let comparison = run.compare(Preset::Profile);
        assert!(comparison.dials_agree(), "{comparison}");
    }
}

#[test]
fn every_calibration_run_fails_with_the_equipment_of_1993() {
    for name in TIMED {
        let run = RecordedRun::load("calibration", name);
        let comparison = run.compare(Preset::Of1993);
        assert!(comparison.time_to_finish().error() < -3.0, "{comparison}");
        assert!(!comparison.times_agree(), "{comparison}");
    }
    for name in RETRIED {
        let run = RecordedRun::load("calibration", name);
        let comparison = run.compare(Preset::Of1993);
        assert!(!comparison.dials_agree(), "{comparison}");
    }
}

/// The model may improve, but must not fall much behind what it predicted before each run.
#[test]
fn errors_in_the_validation_runs_do_not_grow() {
    let errors = |comparison: &Comparison<'_>| {
        let finish = comparison.time_to_finish();
        let mean = comparison.mean_completion_time();
        [finish.error(), mean.error(), comparison.fax_by_fax_error()]
    };
    let miscounts = |comparison: &Comparison<'_>| {
        let dials = comparison.pair(|timeline| timeline.dials.len());
        let counts = [dials, comparison.delivered(false), comparison.delivered(true)];
        counts.map(|count| count.predicted.abs_diff(count.measured))
    };
    for name in VALIDATION {
        let run = RecordedRun::load("validation", name);
        let now = run.compare(Preset::Profile);
        let before = run.compare_as_predicted();
        for (error, seen) in errors(&now).into_iter().zip(errors(&before)) {
            assert!(error.abs() <= seen.abs() + 2.0, "{error:+.1} %, was {seen:+.1} %: {now}");
        }
        for (miscount, seen) in miscounts(&now).into_iter().zip(miscounts(&before)) {
            assert!(miscount <= seen, "a count is off by {miscount}, was {seen}: {now}");
        }
        // Shown with `--nocapture`.
        println!("{now}");
    }
}
