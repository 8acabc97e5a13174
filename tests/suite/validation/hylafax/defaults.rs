//! Compares the defaults with the validation runs: the scenarios state the rig's setup time, but no
//! profile.

use std::fmt::Write as _;
use std::fs;

use super::comparison::Pair;
use super::experiment::Preset;
use super::published::{delivered, link, seconds_and_error};
use super::{RecordedRun, VALIDATION, crashes, failover, sharing};
use crate::support::{doc_figures, repository};

/// The limit for the error of the mean completion time.
pub(super) const MAX_MEAN_ERROR_PERCENT: f64 = 10.0;

/// One recording in the published table.
pub(super) struct Row {
    /// A link to its scenario.
    pub(super) run: String,
    pub(super) delivered: String,
    /// The mean completion time, predicted with the defaults.
    pub(super) mean: Pair<f64>,
    pub(super) mean_of_1993: Pair<f64>,
}

fn rows_of_single_servers() -> Vec<Row> {
    let mut rows = Vec::new();
    for name in VALIDATION {
        let run = RecordedRun::load("validation", name);
        let comparison = run.compare(Preset::Defaults);
        rows.push(Row {
            run: link(&run.folder),
            delivered: delivered(&comparison),
            mean: comparison.mean_completion_time(),
            mean_of_1993: run.compare(Preset::Of1993).mean_completion_time(),
        });
    }
    rows
}

#[test]
fn the_defaults_predict_the_mean_of_mixed_traffic_and_of_failed_calls() {
    for name in ["v-mixed-again", "v-failures"] {
        let run = RecordedRun::load("validation", name);
        let comparison = run.compare(Preset::Defaults);
        let error = comparison.mean_completion_time().error();
        assert!(error.abs() <= MAX_MEAN_ERROR_PERCENT, "{comparison}");
    }
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "checks the docs"]
    fn published_hylafax_defaults() {
        let mut table = String::from(
            "| Run | Delivered | Mean completion time, error | Error with `equipment = \"1993\"` |\n\
         |---|--:|--:|--:|\n",
        );
        let groups = [
            rows_of_single_servers(),
            crashes::rows_of_defaults(),
            sharing::rows_of_defaults(),
            failover::rows_of_defaults(),
        ];
        for Row { run, delivered, mean, mean_of_1993 } in groups.into_iter().flatten() {
            let mean = seconds_and_error(mean);
            let error_of_1993 = mean_of_1993.error();
            writeln!(table, "| {run} | {delivered} | {mean} | {error_of_1993:+.0} % |").unwrap();
        }
        for entry in fs::read_dir(repository().join("tests/references/hylafax/validation")).unwrap()
        {
            let run = link(&entry.unwrap().path());
            assert!(table.contains(&run), "the table lacks {run}");
        }
        // The links start in `docs`.
        let table = table.replace("../tests/references/hylafax/", "");
        doc_figures::check_section(
            "tests/references/hylafax/README.md",
            "defaults-validation",
            &table,
        );
    }
}
