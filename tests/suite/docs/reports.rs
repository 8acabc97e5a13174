//! Runs the commands that generate the sample reports committed in `reports/`, and checks the
//! resulting pages in a browser.

use std::fs;
use std::path::PathBuf;

use assert_cmd::Command;
use tempfile::TempDir;

use crate::browser;
use crate::support::folders::read_table;
use crate::support::{doc_figures, programs, repository, showcase};

fn faxsim() -> Command {
    Command::from_std(programs::faxsim())
}

/// Generates a report with `command`, which must exit with `exit_code`, checks it in a browser, and
/// compares it with the folder `committed`. Returns the folder of the generated report.
#[track_caller]
fn generate_and_publish(command: &[&str], exit_code: i32, committed: &str) -> TempDir {
    let folder = TempDir::new().expect("a temporary folder can be created");
    faxsim().args(command).arg("--report").arg(folder.path()).assert().code(exit_code);
    showcase::publish(folder.path(), committed);
    folder
}

/// Returns the sorted file stems of the entries in `folder` that `is_wanted` selects.
fn file_stems(folder: &str, is_wanted: fn(&PathBuf) -> bool) -> Vec<String> {
    let paths = fs::read_dir(repository().join(folder))
        .expect(folder)
        .map(|entry| entry.expect("the directory entry is readable").path());
    let stem = |path: PathBuf| {
        path.file_stem().expect("the path has a file name").to_string_lossy().into_owned()
    };
    let mut stems: Vec<_> = paths.filter(is_wanted).map(stem).collect();
    stems.sort_unstable();
    stems
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "compares a published report"]
    fn published_sequences_of_the_patent() {
        let names =
            file_stems("scenarios/patent", |path| path.extension().is_some_and(|it| it == "toml"));
        assert!(names.len() >= 8, "the patent's figures and claims have scenarios");
        for name in &names {
            let scenario = format!("scenarios/patent/{name}.toml");
            generate_and_publish(&["trace", &scenario], 0, &format!("reports/patent/{name}"));
        }
        assert_eq!(
            file_stems("reports/patent", |_| true),
            names,
            "there is exactly one report per scenario"
        );
    }

    /// `docs/patent.md` embeds this animation.
    #[test]
    #[ignore = "compares a published report"]
    fn published_animation_of_a_takeover() {
        let args = ["trace", "scenarios/patent/embodiment-4.toml", "--format", "animation"];
        let result = faxsim().args(args).assert().success();
        doc_figures::check_image("reports/takeover/embodiment-4.svg", &result.get_output().stdout);
    }

    #[test]
    #[ignore = "compares a published report"]
    fn published_day_at_the_office() {
        let report =
            generate_and_publish(&["run", "scenarios/office-1993.toml"], 0, "reports/office-1993");
        browser::assert_printed_sheets(report.path(), 2);
    }

    /// Capacity planning for an office in two commands: `new`, then `plan`. The report is published in
    /// the folder `answer`.
    #[test]
    #[ignore = "compares a published report"]
    fn published_capacity_plan_for_an_office() {
        let folder = TempDir::new().expect("a temporary folder can be created");
        let run = |command: &str, extra_args: &[&str]| {
            faxsim()
                .current_dir(folder.path())
                .args(command.split(' '))
                .args(extra_args)
                .assert()
                .success();
        };
        let new_command = "new office.toml --servers 2 --channels 14 --faxes 500/day --received 1000/day --pages 2";
        run(new_command, &[]);
        let what_if_args = ["--also", "40 % more", "--also", "server down at 10:00 for 4 h"];
        run("plan office.toml --report answer", &what_if_args);
        let report = folder.path().join("answer");
        showcase::publish(&report, "reports/answer");
        browser::assert_printed_sheets(&report, 1);
    }

    #[test]
    #[ignore = "compares a published report"]
    fn published_first_picture_matches_its_caption() {
        let command = ["compare", "scenarios/failed-modem.toml"];
        let report = generate_and_publish(&command, 0, "reports/failed-modem");
        let outages = read_table(&report.path().join("data/outages.csv"));
        let [alone, together] =
            [0, 1].map(|row| outages[row]["backlog_gone_after_s"].parse::<f64>().unwrap() / 60.0);
        let caption = format!(
            "the backlog is gone {alone:.0} minutes after the repair. If peers take over, it takes {together:.0}."
        );
        let readme =
            fs::read_to_string(repository().join("README.md")).expect("the README is readable");
        assert!(readme.contains(&caption), "the caption should end with: {caption}");
    }

    #[test]
    #[ignore = "compares a published report"]
    fn published_study_of_neighbours() {
        generate_and_publish(
            &["compare", "scenarios/study/neighbours.toml"],
            0,
            "reports/neighbours",
        );
    }

    #[test]
    #[ignore = "compares a published report"]
    fn published_fuzzing_of_the_patent() {
        let command = ["fuzz", "scenarios/office-1993.toml", "--set", "policy=patent"];
        generate_and_publish(&command, 1, "reports/patent-random-runs");
    }

    #[test]
    #[ignore = "compares a published report"]
    fn published_model_checking_of_the_patent() {
        generate_and_publish(&["check", "--policy", "patent"], 1, "reports/patent-search");
    }

    /// Runs `faxsim mutants` in full: both the model checker and the fuzzer must find every mutant (a
    /// deliberately injected bug).
    #[test]
    #[ignore = "needs up to 20,000 random runs for each mutant"]
    fn published_mutant_campaign() {
        let report = generate_and_publish(&["mutants"], 0, "reports/mutants");
        let table = fs::read_to_string(report.path().join("data/mutants.csv"))
            .expect("the report contains the table");
        for row in table.lines().skip(1) {
            // The last column is the number of runs that the fuzzer needed to find the mutant.
            let (_, runs) = row.rsplit_once(',').expect("the row ends with a run count");
            assert!(runs.parse::<u64>().is_ok(), "no random run finds {row}");
        }
    }
}
