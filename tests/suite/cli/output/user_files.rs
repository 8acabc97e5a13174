//! Tests that commands neither delete nor overwrite files that faxsim did not write.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use super::assert_refused;
use crate::cli::{TestDir, file_names};
use crate::support::folders::entry_names;
use crate::support::folders::write_file;
use crate::support::repository;
use crate::support::size::{first_if_quick, quick_or_full};

const SITE: &str = "policy = \"conventional\"\nlength = \"30 min\"\n\
                    [servers.fax]\ncount = 2\nlines = 2\n[[traffic]]\nrate = \"60 /h\"\n";

const COMPARE: &str =
    "compare office.toml --policy conventional,hardened --replications 2 --metric wait.mean";
const FAILOVER: &str = "failover office.toml --part fax1 --replications 2 --for 5min --at 5min";
const PLAN: &str = "plan office.toml --target lost<=0 --choose fax.lines=2..3 --replications 2";

/// Names that resemble those of a study's files.
const TEMPTING_NAMES: [&str; 12] = [
    "2026-budget.pdf",
    "01-notes.svg",
    "01-wait.mean-means.pdf",
    "charts/wait.mean-annotated.svg",
    "charts/wait.mean.png",
    "charts/notes.svg",
    "data/notes.csv",
    "99-backlog.svg",
    ".faxsim/runs-notes.jsonl",
    "journal-0-of-1-old.csv",
    ".faxsim/runs-00-of-01.jsonl",
    "origin.json",
];

/// Returns the contents of the files in `folder`, by name.
pub(super) fn contents(folder: &Path) -> BTreeMap<String, Vec<u8>> {
    let read = |name: String| (name.clone(), fs::read(folder.join(name)).unwrap());
    file_names(folder).into_iter().map(read).collect()
}

#[track_caller]
pub(super) fn finish(dir: &TestDir, command: &str) {
    let output = dir.faxsim(command);
    // `plan` and `failover` may miss their targets or be inconclusive.
    assert!([0, 1, 5].contains(&output.code), "{command}: {output:?}");
}

/// Whatever study replaces another, the folder then holds the user's files and what a new folder
/// would hold.
#[test]
fn force_replaces_the_study_and_nothing_else() {
    let dir = TestDir::new(SITE);
    let commands =
        [format!("{COMPARE} --report"), format!("{FAILOVER} --report"), format!("{PLAN} --out")];
    for (index, command) in commands.iter().enumerate() {
        finish(&dir, &format!("{command} fresh{index} --set load=2 --jobs 1"));
    }
    // The files of the user's are copies of a real chart, so their contents do not give them away.
    let chart = fs::read(dir.path("fresh0/charts/wait.mean.svg")).unwrap();
    for (old, new) in first_if_quick(2, [(0, 1), (2, 0), (0, 0), (1, 2)]) {
        let folder = format!("study{old}{new}");
        finish(&dir, &format!("{} {folder}", commands[old]));
        let mut expected = contents(&dir.path(&format!("fresh{new}")));
        for name in TEMPTING_NAMES {
            write_file(&dir.path(&folder).join(name), &chart);
            expected.insert(name.to_owned(), chart.clone());
        }
        finish(&dir, &format!("{} {folder} --set load=2 --jobs 1 --force", commands[new]));
        let actual = contents(&dir.path(&folder));
        assert_eq!(
            actual.keys().collect::<Vec<_>>(),
            expected.keys().collect::<Vec<_>>(),
            "{folder}"
        );
        assert!(actual == expected, "{folder}");
    }
}

#[test]
fn a_users_file_with_the_name_of_a_result_is_kept() {
    let dir = TestDir::new(SITE);
    for (folder, command) in first_if_quick(1, [("compared", COMPARE), ("failed", FAILOVER)]) {
        let command = format!("{command} --report {folder}");
        finish(&dir, &command);
        for (name, original) in contents(&dir.path(folder)).into_iter().step_by(quick_or_full(4, 1))
        {
            // Its contents do not matter, and it is never replaced.
            if name == ".faxsim/lock" {
                continue;
            }
            let path = dir.path(folder).join(&name);
            fs::write(&path, "mine").unwrap();
            let mut attempts = vec![format!("{command} --set load=2 --force")];
            // `merge` only reads the scenario.
            if name != "scenario.toml" {
                attempts.splice(..0, [command.clone(), format!("merge {folder} --report")]);
            }
            for attempt in attempts {
                let output = dir.faxsim(&attempt);
                let is_refused =
                    output.code == 2 && output.stderr.contains(name.rsplit('/').next().unwrap());
                assert!(is_refused, "{attempt}: {output:?}");
                assert_eq!(fs::read(&path).unwrap(), b"mine", "{attempt}: {name}");
            }
            fs::remove_file(&path).unwrap();
            if [".faxsim/study.json", ".faxsim/origin.json", "scenario.toml"].contains(&&*name) {
                fs::write(&path, original).unwrap();
            }
            finish(&dir, &format!("{command} --force"));
        }
    }
}

#[test]
fn scenarios_in_a_study_folder_are_kept() {
    let dir = TestDir::new(SITE);
    let compare = |file: &str| {
        dir.faxsim(&format!("{} --out study --force", COMPARE.replace("office.toml", file)))
    };
    compare("office.toml").expect_success();
    // The study's own copy is replaced.
    let doubled = format!("load = 2\n{SITE}");
    fs::write(dir.path("office.toml"), &doubled).unwrap();
    compare("office.toml").expect_success();
    assert_eq!(fs::read_to_string(dir.path("study/scenario.toml")).unwrap(), doubled);
    // An edited copy is not, and the old study then stays whole.
    let mine = format!(
        "load = 3
{SITE}"
    );
    fs::write(dir.path("study/scenario.toml"), &mine).unwrap();
    fs::write(dir.path("other.toml"), SITE).unwrap();
    let before = contents(&dir.path("study"));
    assert_refused(compare("other.toml"), "error: ", &["scenario.toml"]);
    assert_eq!(contents(&dir.path("study")), before);
    // A scenario that is run from the folder outlasts its study.
    compare("study/scenario.toml").expect_success();
    fs::write(dir.path("study/other.toml"), SITE).unwrap();
    assert_refused(compare("study/other.toml"), "error: ", &["scenario.toml"]);
    fs::rename(dir.path("study/scenario.toml"), dir.path("mine.toml")).unwrap();
    compare("study/other.toml").expect_success();
    compare("office.toml").expect_success();
    assert_eq!(fs::read_to_string(dir.path("study/other.toml")).unwrap(), SITE);
}

#[test]
fn users_conversions_of_a_chart_are_kept() {
    let dir = TestDir::new(SITE);
    finish(&dir, &format!("{COMPARE} --report study --figure-size 85x60"));
    let conversions = ["wait.mean.pdf", "wait.mean.png"];
    for name in conversions {
        fs::write(dir.path("study/charts").join(name), "%PDF-1.7 /Producer (svg2pdf)").unwrap();
    }
    finish(&dir, &format!("{COMPARE} --out study --set load=2 --force"));
    assert_eq!(file_names(&dir.path("study/charts")), conversions);
}

#[test]
fn report_leaves_nothing_of_an_earlier_one() {
    let dir = TestDir::new(SITE);
    let plan = "plan office.toml --replications 2";
    let commands =
        first_if_quick(3, ["run office.toml", "trace office.toml", plan, COMPARE, FAILOVER]);
    for (index, command) in commands.iter().enumerate() {
        finish(&dir, &format!("{command} --report fresh{index}"));
    }
    // The first three save no runs, so any command may replace them.
    for (old, earlier) in commands[..3].iter().enumerate() {
        for (new, later) in commands.iter().enumerate() {
            let is_next = new == (old + 1) % 3;
            if !quick_or_full(is_next, true) {
                continue;
            }
            let folder = format!("both{old}{new}");
            finish(&dir, &format!("{earlier} --report {folder}"));
            finish(&dir, &format!("{later} --report {folder}"));
            let expected = file_names(&dir.path(&format!("fresh{new}")));
            assert_eq!(file_names(&dir.path(&folder)), expected, "{earlier}, then {later}");
        }
    }
}

#[test]
fn studies_of_earlier_releases_are_replaced() {
    let releases = entry_names(&repository().join("tests/stored")).into_iter();
    let mut folders: Vec<_> = releases.map(|name| format!("tests/stored/{name}/study")).collect();
    folders.extend(["tests/stored/study", "reports/office-1993-study"].map(str::to_owned));
    folders.retain(|folder| repository().join(folder).is_dir());
    assert!(folders.len() >= 5, "{folders:?}");
    for source in folders.into_iter().step_by(quick_or_full(3, 1)) {
        let dir = TestDir::new(SITE);
        fs::create_dir(dir.path("study")).unwrap();
        let mut expected = Vec::from(TEMPTING_NAMES.map(str::to_owned));
        let mut stored = contents(&repository().join(&source));
        // Nothing shows that faxsim wrote this file, so it would be in the way.
        stored.remove("scenario.toml");
        for (name, bytes) in stored {
            write_file(&dir.path("study").join(&name), bytes);
            expected.extend(has_extension(&name, "toml").then_some(name));
        }
        for name in TEMPTING_NAMES {
            write_file(&dir.path("study").join(name), "mine\n");
        }
        finish(&dir, &format!("{PLAN} --out study --force"));
        expected.extend(
            [
                ".faxsim/lock",
                ".faxsim/origin.json",
                ".faxsim/runs-0-of-1.jsonl",
                ".faxsim/study.json",
                "data/targets.csv",
                "scenario.toml",
                "summary.json",
            ]
            .map(str::to_owned),
        );
        expected.sort();
        expected.dedup();
        assert_eq!(file_names(&dir.path("study")), expected, "{source}");
    }
}

#[test]
fn every_command_refuses_to_replace_an_edited_file() {
    let dir = TestDir::new(&format!("{SITE}[[expect]]\nthat = \"lost == 0\"\n"));
    dir.faxsim("run office.toml --report out").expect_success();
    fs::write(dir.path("out/index.html"), "mine").unwrap();
    let before = contents(&dir.path("out"));
    for command in [
        "run office.toml --report",
        "trace office.toml --report",
        "test office.toml --report",
        "check --policy hardened --report",
        "fuzz office.toml --set policy=hardened --runs 1 --report",
        "mutants --report",
        "plan office.toml --force --report",
        "compare office.toml --replications 2 --force --report",
        "failover office.toml --force --report",
        "live office.toml --set policy=hardened --keep",
        "new --protocol mine",
    ] {
        let stderr = dir.faxsim(&format!("{command} out")).expect_error(2);
        assert!(stderr.split([' ', '/', '\\']).any(|word| word == "out"), "{command}: {stderr}");
        assert!(contents(&dir.path("out")) == before, "{command}");
    }
    // This command writes no page, so the edited one is not in its way.
    let output = dir.faxsim("run office.toml --out out");
    assert!(output.code == 0 && output.stderr.contains("index.html"), "{output:?}");
    assert_eq!(fs::read_to_string(dir.path("out/index.html")).unwrap(), "mine");
}

#[test]
fn bless_overwrites_only_records() {
    for name in ["office.golden", "office.story", "office.letters"] {
        let dir = TestDir::new(SITE);
        let notes = "We bought 2 servers in 2019.\n";
        fs::write(dir.path(name), notes).unwrap();
        let output = dir.faxsim("test --bless");
        assert!(output.code == 2 && output.stdout.contains(name), "{output:?}");
        assert_eq!(fs::read_to_string(dir.path(name)).unwrap(), notes);
        // An empty file asks for a record, and a merge conflict does not disguise one.
        fs::write(dir.path(name), "").unwrap();
        dir.faxsim("test --bless").expect_success();
        let record = fs::read_to_string(dir.path(name)).unwrap();
        fs::write(dir.path(name), format!("<<<<<<< HEAD\n{record}=======\n")).unwrap();
        dir.faxsim("test --bless").expect_success();
        assert_eq!(fs::read_to_string(dir.path(name)).unwrap(), record);
    }
}

fn has_extension(name: &str, extension: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, actual)| actual == extension)
}

#[test]
fn changed_file_in_a_report_is_kept() {
    let dir = TestDir::new("length = '1 h'\nservers.fax.lines = 4\ntraffic = [{ rate = '30 /h' }]");
    for command in
        ["plan office.toml --replications 2 --report plan", "run office.toml --report run"]
    {
        let page = dir.path(&format!("{}/index.html", command.rsplit(' ').next().unwrap()));
        dir.faxsim(command);
        let written = fs::read_to_string(&page).unwrap();
        fs::write(&page, written.replace('\n', "\r\n")).unwrap();
        finish(&dir, command);
        fs::write(&page, written + "my notes").unwrap();
        let force = if command.starts_with("plan") { "--force" } else { "" };
        assert_refused(dir.faxsim(&format!("{command} {force}")), "error: ", &["index.html"]);
        assert!(fs::read_to_string(&page).unwrap().ends_with("my notes"));
    }
}
