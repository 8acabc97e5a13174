//! No command answers from the runs of another model revision, and `merge` shows all that their folder holds.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use faxsim::internals::record::revision::REVISION;
use serde_json::Value as Json;

use super::names_revision;
use super::releases::{ReleaseFiles, contents_of};
use crate::support::folders::{entry_names, file_names};
use crate::support::repository;
use crate::support::size::quick_or_full;

/// Each is followed by its folder.
const COMMANDS: [&str; 3] = [
    "compare site.toml --policy conventional,hardened --replications 2 --metric delivered --out",
    "plan site.toml --replications 2 --target lost<=0 --out",
    "failover site.toml --for 15min --at 1s --replications 2 --out",
];

/// The files in which releases up to 0.2 kept runs and answers.
fn is_saved_state(path: &Path) -> bool {
    let name = path.file_name().unwrap().to_string_lossy();
    name.starts_with("journal-")
        || name.ends_with("-runs.jsonl")
        || ["study.json", "answers.json"].contains(&&*name)
}

fn saved_state(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut files = contents_of(folder);
    files.retain(|path, _| is_saved_state(path));
    files
}

/// Returns each release, with the names of its folders that have runs.
fn stored_folders() -> Vec<(ReleaseFiles, Vec<String>)> {
    let stored = repository().join("tests/stored");
    let mut releases = entry_names(&stored);
    releases.push("852759ee/shared-number".to_owned());
    releases.retain(|release| stored.join(release).join("site.toml").exists());
    let mut folders = Vec::new();
    for release in releases {
        let mut names = entry_names(&stored.join(&release));
        names.retain(|name| {
            let path = stored.join(&release).join(name);
            path.is_dir() && name != "shared-number" && !saved_state(&path).is_empty()
        });
        folders.push((ReleaseFiles::new(release.leak()), names));
    }
    let count: usize = folders.iter().map(|(_, names)| names.len()).sum();
    // This is the number of folders with a `study.json` or a `plan-runs.jsonl`.
    assert!(count >= 68, "only {count} folders");
    folders
}

/// Asserts that `command` is refused, because `folder` is from another revision.
#[track_caller]
fn assert_refused(files: &ReleaseFiles, command: &str, folder: &str) {
    let before = contents_of(&files.path(folder));
    let printed = files.faxsim(&format!("{command} {folder}"), 2);
    let has_advice =
        printed.contains(&format!("`faxsim merge {folder}`")) && printed.contains("--force");
    assert!(has_advice && names_revision(&printed, REVISION), "{printed}");
    assert!(contents_of(&files.path(folder)) == before, "{command} has changed {folder}");
}

#[test]
fn every_stored_folder_is_refused() {
    for (files, folders) in stored_folders() {
        for (index, folder) in folders.iter().enumerate() {
            let one_command = &COMMANDS[index % COMMANDS.len()..][..1];
            for command in quick_or_full(one_command, &COMMANDS) {
                assert_refused(&files, command, folder);
            }
        }
    }
}

#[test]
fn force_leaves_nothing_of_a_stored_folder_but_its_scenarios() {
    for (files, folders) in stored_folders() {
        for folder in folders.iter().step_by(quick_or_full(3, 1)) {
            // That release has not recorded whether it wrote this file, so it stays.
            let _ = fs::remove_file(files.path(folder).join("scenario.toml"));
            files.faxsim(&format!("{} {folder} --force", COMMANDS[0]), 0);
            files.faxsim(&format!("{} fresh-{folder}", COMMANDS[0]), 0);
            let [forced, fresh] = [folder.clone(), format!("fresh-{folder}")].map(|name| {
                let mut names = file_names(&files.path(&name));
                names.retain(|name| {
                    Path::new(name).extension().is_none_or(|extension| extension != "toml")
                });
                names
            });
            assert_eq!(forced, fresh, "{}", files.path(folder).display());
        }
    }
}

/// Returns the answers that `folder` has saved as they were printed.
fn printed_answers(files: &ReleaseFiles, folder: &str) -> Vec<Json> {
    let mut names =
        ["answers.json", ".faxsim/answers.json"].map(|name| format!("{folder}/{name}")).into_iter();
    let name = names.find(|name| files.path(name).exists());
    name.map_or_default(|name| files.json(&name).as_object().unwrap().values().cloned().collect())
}

#[test]
fn merge_shows_every_stored_folder_and_keeps_its_runs() {
    let mut shown_answers = 0;
    for (files, folders) in stored_folders() {
        for folder in &folders {
            let before = saved_state(&files.path(folder));
            let is_comparison =
                ["study", "two-files", "replay", "outage-study"].contains(&folder.as_str());
            if is_comparison {
                files.faxsim(&format!("merge {folder} --report"), 0);
                assert!(files.path(folder).join("index.html").exists(), "{folder}");
            } else if let [answer] = &printed_answers(&files, folder)[..] {
                let exit_code = answer["exit_code"].as_i64().unwrap() as i32;
                for (format, field) in [("table", "text"), ("json", "json")] {
                    let printed =
                        files.faxsim(&format!("merge {folder} --format {format}"), exit_code);
                    assert!(
                        printed.starts_with(answer[field].as_str().unwrap()),
                        "{folder}: {printed}"
                    );
                }
                shown_answers += 1;
            } else if !before.keys().any(|path| path.ends_with("study.json")) {
                let log = files.read(&format!("{folder}/plan-runs.jsonl"));
                let printed = files.faxsim(&format!("merge {folder} --format json"), 5);
                assert_eq!(printed.matches("\"key\"").count(), log.lines().count() - 1, "{folder}");
            }
            assert!(
                saved_state(&files.path(folder)) == before,
                "the runs in {folder} have changed"
            );
        }
    }
    // Four releases saved answers, each of at least four searches and three failure analyses.
    assert!(shown_answers >= 4 * 7, "{shown_answers}");
}

#[test]
fn the_page_of_a_stored_search_comes_with_its_answer() {
    let files = ReleaseFiles::new("e2e835d8");
    let answer = printed_answers(&files, "plan").remove(0);
    let printed = files.faxsim("merge plan --report", 0);
    assert!(printed.starts_with(answer["text"].as_str().unwrap()), "{printed}");
    assert!(files.read("plan/index.html").contains("fax.lines=3"));
}

#[test]
fn all_answers_of_searches_that_share_a_folder_are_shown() {
    let files = ReleaseFiles::new("da12d7c2");
    let answers = ["plan", "capacity"].map(|folder| printed_answers(&files, folder).remove(0));
    let both = serde_json::json!({ "first": answers[0], "second": answers[1] });
    fs::write(files.path("plan/.faxsim/answers.json"), both.to_string()).unwrap();
    let printed = files.faxsim("merge plan --format json", 0);
    let (list, _) = printed.split_once("note: ").unwrap();
    let expected = answers.map(|answer| answer["json"].as_str().unwrap().parse::<Json>().unwrap());
    assert_eq!(list.parse::<Json>().unwrap(), Json::from(expected));
}

/// Makes the new `folder` look as a later revision finds it.
fn relabel(files: &ReleaseFiles, folder: &str, revision: u32) {
    for (name, label) in [("study.json", "\"revision\": {},"), ("runs-0-of-1.jsonl", "[\"{}-")] {
        let name = format!("{folder}/.faxsim/{name}");
        let [own, other] =
            [REVISION, revision].map(|number| label.replace("{}", &number.to_string()));
        fs::write(files.path(&name), files.read(&name).replace(&own, &other)).unwrap();
    }
}

#[test]
fn folders_of_this_release_are_refused_and_shown_by_other_revisions() {
    const OTHER_REVISION: u32 = 9_999;
    let files = ReleaseFiles::new("da12d7c2");
    for (command, table) in COMMANDS.into_iter().zip(["summary.csv", "targets.csv", "failures.csv"])
    {
        let folder = command.split(' ').next().unwrap().to_owned() + "-new";
        let exit_code = i32::from(command.starts_with("failover"));
        files.faxsim(&format!("{command} {folder}"), exit_code);
        let table = files.read(&format!("{folder}/data/{table}"));
        assert!(
            files.faxsim(&format!("merge {folder} --format csv"), exit_code).starts_with(&table),
            "{command}"
        );
        relabel(&files, &folder, OTHER_REVISION);
        assert_refused(&files, command, &folder);
        let printed = files.faxsim(&format!("merge {folder} --format csv"), exit_code);
        assert!(
            printed.starts_with(&table) && names_revision(&printed, OTHER_REVISION),
            "{printed}"
        );
    }
}
