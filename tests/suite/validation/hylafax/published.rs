//! The plot and the tables in `docs/accuracy.md`.

use std::path::Path;

use super::comparison::{Comparison, Pair};
use super::experiment::Preset;
use super::plot::{self, Panel};
use super::{CHOPPED, RETRIED, RecordedRun, TIMED, VALIDATION};
use crate::support::{doc_figures, repository};

pub(super) const PAGE: &str = "docs/accuracy.md";

fn calibration_runs() -> Vec<RecordedRun> {
    TIMED.iter().chain(&RETRIED).map(|name| RecordedRun::load("calibration", name)).collect()
}

fn validation_runs() -> Vec<RecordedRun> {
    VALIDATION.iter().map(|name| RecordedRun::load("validation", name)).collect()
}

/// Returns a link from [`PAGE`] to the scenario of the run in `folder`.
pub(super) fn link(folder: &Path) -> String {
    let name = folder.file_name().unwrap().display();
    let path = folder.strip_prefix(repository()).unwrap().display();
    format!("[{name}](../{path}/scenario.toml)")
}

pub(super) fn seconds_and_error(time: Pair<f64>) -> String {
    unless_nan(time.measured, |measured| format!("{measured:.0} s, {:+.1} %", time.error()))
}

/// Shows the predicted count only where it differs.
pub(super) fn count(Pair { measured, predicted }: Pair<usize>) -> String {
    if measured == predicted { measured.to_string() } else { format!("{measured} ({predicted})") }
}

/// Shows the delivered faxes, by direction if the experiment has both.
pub(super) fn delivered(comparison: &Comparison<'_>) -> String {
    let outbound = count(comparison.delivered(false));
    if comparison.experiment.indices(true).is_empty() {
        return outbound;
    }
    format!("{outbound} out, {} in", count(comparison.delivered(true)))
}

fn unless_nan(value: f64, format: impl Fn(f64) -> String) -> String {
    if value.is_nan() { String::new() } else { format(value) }
}

fn table(runs: &[RecordedRun], compare: impl Fn(&RecordedRun) -> Comparison<'_>) -> String {
    let rows = runs.iter().map(|run| {
        let comparison = compare(run);
        let cells = [
            link(&run.folder),
            run.experiment.title.clone(),
            count(comparison.pair(|timeline| timeline.dials.len())),
            delivered(&comparison),
            seconds_and_error(comparison.time_to_finish()),
            seconds_and_error(comparison.mean_completion_time()),
            unless_nan(comparison.fax_by_fax_error(), |error| format!("{error:.1} %")),
        ];
        format!("| {} |\n", cells.join(" | "))
    });
    let header = "| Run | Experiment | Dials | Delivered | Time to finish, error \
                  | Mean completion time, error | Fax by fax |\n\
                  |---|---|--:|--:|--:|--:|--:|\n";
    rows.fold(header.to_owned(), |table, row| table + &row)
}

fn panel(
    title: &'static str,
    runs: &[RecordedRun],
    compare: impl Fn(&RecordedRun) -> Comparison<'_>,
) -> Panel {
    let mut panel = Panel { title, ..Panel::default() };
    for run in runs {
        if run.folder.ends_with(CHOPPED) {
            panel.chopped.extend(compare(run).completion_times());
        } else {
            panel.with_profile.extend(compare(run).completion_times());
            panel.with_defaults.extend(run.compare(Preset::Defaults).completion_times());
        }
    }
    panel
}

fn compare_today(run: &RecordedRun) -> Comparison<'_> {
    run.compare(Preset::Profile)
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "checks the docs"]
    fn published_hylafax_tables() {
        doc_figures::check_section(
            "tests/references/hylafax/README.md",
            "calibration",
            &table(&calibration_runs(), compare_today).replace("../tests/references/hylafax/", ""),
        );
        let validation = table(&validation_runs(), RecordedRun::compare_as_predicted);
        doc_figures::check_section(PAGE, "validation", &validation);
    }

    #[test]
    #[ignore = "checks the docs"]
    fn published_hylafax_plot() {
        let svg = plot::draw(&[
            panel("Validation runs", &validation_runs(), RecordedRun::compare_as_predicted),
            panel("Calibration runs", &calibration_runs(), compare_today),
        ]);
        doc_figures::check_image("docs/images/accuracy.svg", svg.as_bytes());
    }
}
