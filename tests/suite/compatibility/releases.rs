//! The files that each release wrote can still be read. `tests/stored/README.md` describes them.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use faxsim::internals::record::revision::REVISION;
use tempfile::TempDir;

use super::names_revision;
use super::tables::{DIFFERENCES, FAXES, MEANS, RUNS, assert_same_values, cells};
use crate::support::folders::entry_names;
use crate::support::{programs, repository, tools};

/// The commit hash of each release before 0.2, which also names its folder under `tests/stored`. Later folders
/// have another layout.
const RELEASES: [&str; 9] = [
    "bd33768", "ce3e518", "46c1795", "69334d15", "980094f6", "852759ee", "478abab4", "e5eba6e1",
    "e2e835d8",
];

/// A temporary copy of one release's files, so that no command can change the originals.
pub(super) struct ReleaseFiles {
    release: &'static str,
    folder: TempDir,
}

fn copy_recursively(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("the folder can be created");
    for entry in fs::read_dir(from).expect("the folder is readable") {
        let entry = entry.expect("the directory entry is readable");
        let target = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy_recursively(&entry.path(), &target);
        } else {
            fs::copy(entry.path(), target).expect("the file can be copied");
        }
    }
}

impl ReleaseFiles {
    pub(super) fn new(release: &'static str) -> Self {
        let folder = TempDir::new().expect("a temporary folder can be created");
        copy_recursively(&repository().join("tests/stored").join(release), folder.path());
        Self { release, folder }
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub(super) fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect(name)
    }

    pub(super) fn json(&self, name: &str) -> serde_json::Value {
        serde_json::from_str(&self.read(name)).expect(name)
    }

    /// Runs `program` in the folder, asserts that it exits with `exit_code`, and returns its
    /// standard output followed by its standard error.
    #[track_caller]
    fn run(&self, program: &Path, command_line: &str, exit_code: i32) -> String {
        let mut command = Command::new(program);
        // A no-break space stands for a space within an argument.
        let arguments = command_line.split(' ').map(|it| it.replace('\u{a0}', " "));
        command.args(arguments).current_dir(self.folder.path());
        command.env_remove("GITHUB_ACTIONS").env_remove("GITHUB_STEP_SUMMARY");
        let output = command.output().expect("the program starts");
        let printed = String::from_utf8([output.stdout, output.stderr].concat())
            .expect("the output is UTF-8");
        assert_eq!(
            output.status.code(),
            Some(exit_code),
            "{}: {command_line}\n{printed}",
            self.release
        );
        printed
    }

    #[track_caller]
    pub(super) fn faxsim(&self, command_line: &str, exit_code: i32) -> String {
        self.run(Path::new(programs::faxsim_path()), command_line, exit_code)
    }

    /// Takes the changelog's step for the earlier equipment in the scenario `name`.
    fn state_equipment(&self, name: &str) {
        let text = format!("equipment = \"1993\"\n{}", self.read(name));
        fs::write(self.path(name), text).expect("the file can be written");
    }

    /// Returns the value of a metric from the `metrics.csv` in `folder`.
    fn metric(&self, folder: &str, name: &str) -> String {
        let table = self.read(&format!("{folder}/metrics.csv"));
        let row = table.lines().find_map(|row| row.strip_prefix(name)?.strip_prefix(','));
        row.and_then(|row| row.split(',').next()).expect(name).to_owned()
    }
}

/// Returns the lines that `faxsim test` has printed for the checks that passed.
pub(super) fn passed_checks(printed: &str) -> Vec<&str> {
    printed.lines().filter(|line| line.starts_with("ok ")).collect()
}

fn releases() -> impl Iterator<Item = ReleaseFiles> {
    RELEASES.into_iter().map(ReleaseFiles::new)
}

#[test]
fn released_scenarios_still_run() {
    for files in releases() {
        files.faxsim("run new.toml", 0);
        // `explained.toml` is `site.toml` as printed by the release's `faxsim explain`, with every
        // default written out. Equal results therefore show that `equipment` restores those defaults.
        files.state_equipment("site.toml");
        files.state_equipment("explained.toml");
        files.faxsim("run site.toml --out short", 0);
        files.faxsim("run explained.toml --out explained", 0);
        assert_eq!(files.read("explained/data/faxes.csv"), files.read("short/data/faxes.csv"));
    }
}

#[test]
fn released_golden_files_pass_and_still_detect_changes() {
    for files in releases() {
        files.state_equipment("site.toml");
        assert_eq!(passed_checks(&files.faxsim("test site.toml", 0)).len(), 3, "{}", files.release);
        // The three checks compare the run with the stored golden record, story and message
        // sequence. A second telephone line changes the run, so all three must fail.
        let with_second_line = files.read("site.toml").replacen("lines = 1", "lines = 2", 1);
        fs::write(files.path("site.toml"), with_second_line).expect("the file can be written");
        let failed = files.faxsim("test site.toml", 1);
        assert_eq!(failed.lines().filter(|line| line.starts_with("FAIL  ")).count(), 3, "{failed}");
    }
}

#[test]
fn released_metrics_keep_their_names() {
    for files in releases() {
        let names = cells(&files.read("run/metrics.csv"), &["name"]).concat();
        // `--list` fails for a metric that the scenario lacks.
        let options: Vec<_> =
            names.iter().map(|name| format!("--metric {}", name.replace(' ', "\u{a0}"))).collect();
        files.faxsim(&format!("compare site.toml --list {}", options.join(" ")), 0);
    }
}

#[test]
fn folder_of_an_earlier_version_is_replaced() {
    for files in releases() {
        files.faxsim("run site.toml --out run", 0);
        assert_eq!(
            files.json("run/.faxsim/origin.json")["command"]["version"],
            env!("CARGO_PKG_VERSION")
        );
        assert_eq!(
            entry_names(&files.path("run")),
            [".faxsim", "data", "scenario.toml", "summary.json"]
        );
    }
}

#[test]
fn xferfaxlogs_are_replayed() {
    for files in releases() {
        let site = files.read("site.toml");
        let (network, _) = site.split_once("[[traffic]]").expect("traffic");
        let replay =
            format!("{network}[[traffic]]\nname = \"log\"\nxferfaxlog = \"run/xferfaxlog\"\n");
        fs::write(files.path("replay.toml"), replay).expect("the file can be written");
        files.faxsim("run replay.toml --out replayed", 0);
        for metric in ["outgoing.delivered", "incoming.delivered"] {
            assert_eq!(
                files.metric("replayed/data", metric),
                files.metric("run", metric),
                "{metric}"
            );
        }
    }
}

#[test]
fn studies_are_merged_to_the_same_results() {
    for files in releases() {
        let original = files.read("study/runs.csv");
        fs::remove_file(files.path("study/runs.csv")).expect("the file exists");
        files.faxsim("merge study", 0);
        assert_same_values(&original, &files.read("study/data/runs.csv"), RUNS);
    }
}

/// The folders of `failover` that have results, but no saved answer.
const FAILOVER_FOLDERS: [(&str, &str); 7] = [
    ("69334d15", "failover"),
    ("980094f6", "failover"),
    ("980094f6", "decision"),
    ("852759ee", "failover"),
    ("852759ee", "decision"),
    ("852759ee", "two-designs"),
    ("852759ee/shared-number", "failover"),
];

#[test]
fn failover_folder_shows_its_saved_results() {
    for (release, folder) in FAILOVER_FOLDERS {
        let files = ReleaseFiles::new(release);
        let before = contents_of(&files.path(folder));
        let results = files.json(&format!("{folder}/failover.json"));
        // Exit code 1 says that a failure misses a target.
        for (format, name) in [("json", "failover.json"), ("csv", "failures.csv")] {
            let printed = files.faxsim(&format!("merge {folder} --format {format}"), 1);
            assert!(printed.starts_with(&files.read(&format!("{folder}/{name}"))), "{printed}");
        }
        let printed = files.faxsim(&format!("merge {folder} --report"), 1);
        assert!(notes_name_revision(&printed, &results), "{printed}");
        for failure in results["failures"].as_array().unwrap() {
            let start = format!("{} ", failure["part"].as_str().unwrap());
            let row = printed.lines().find(|line| line.starts_with(&start)).expect(&printed);
            let late: f64 = row.split_whitespace().nth(2).unwrap().parse().unwrap();
            assert!((late - failure["late"].as_f64().unwrap()).abs() < 0.51, "{row}");
            for remedy in failure["remedies"].as_array().into_iter().flatten() {
                assert!(printed.contains(remedy["remedy"].as_str().unwrap()), "{printed}");
            }
        }
        assert!(contents_of(&files.path(folder)) == before, "{release}/{folder} has changed");
    }
}

/// Returns whether a note in `printed` names the revision of a folder's `manifest`.
fn notes_name_revision(printed: &str, manifest: &serde_json::Value) -> bool {
    let revision = manifest["revision"].as_u64().unwrap() as u32;
    printed.lines().any(|line| line.starts_with("note: ") && names_revision(line, revision))
}

/// Asserts that `merge` lists every value in the journal of `folder`.
#[track_caller]
fn assert_journal_is_listed(files: &ReleaseFiles, folder: &str, exit_code: i32) {
    let before = contents_of(&files.path(folder));
    let journal = files.read(&format!("{folder}/journal-0-of-1.csv"));
    let mut runs: Vec<Vec<_>> =
        journal.lines().skip(1).map(|line| line.split(',').collect()).collect();
    runs.sort_by_key(|cells| [cells[0], cells[1]].map(|cell| cell.parse::<u32>().unwrap()));
    let expected = runs.iter().flat_map(|cells| &cells[2..]).filter(|cell| !cell.is_empty());
    let expected: Vec<_> = expected.copied().collect();

    let printed = files.faxsim(&format!("merge {folder} --format csv"), exit_code);
    let rows = printed.lines().filter(|line| line.contains(".toml,"));
    let listed: Vec<_> = rows.filter_map(|row| row.rsplit(',').next()).collect();
    // The files that the study is compared with come first.
    assert!(!expected.is_empty() && listed.ends_with(&expected), "{}/{folder}", files.release);
    let printed = files.faxsim(&format!("merge {folder}"), exit_code);
    let manifest = files.json(&format!("{folder}/study.json"));
    assert!(printed.contains(manifest["metrics"][0]["name"].as_str().unwrap()), "{printed}");
    assert!(notes_name_revision(&printed, &manifest), "{printed}");
    assert!(contents_of(&files.path(folder)) == before, "{folder} has changed");
}

fn remove_last_line(files: &ReleaseFiles, name: &str) {
    let text = files.read(name);
    let (other_lines, _) = text.trim_end().rsplit_once('\n').unwrap();
    fs::write(files.path(name), format!("{other_lines}\n")).unwrap();
}

#[test]
fn unfinished_failover_folder_lists_its_runs() {
    for (release, folder) in FAILOVER_FOLDERS {
        let files = ReleaseFiles::new(release);
        fs::remove_file(files.path(folder).join("failover.json")).unwrap();
        remove_last_line(&files, &format!("{folder}/journal-0-of-1.csv"));
        assert_journal_is_listed(&files, folder, 5);
    }
}

#[test]
fn search_along_one_key_shows_its_journal() {
    for files in ["69334d15", "980094f6", "852759ee"].map(ReleaseFiles::new) {
        let journal = files.read("plan/journal-0-of-1.csv");
        let printed = files.faxsim("merge plan", 0);
        assert!(printed.contains("fax.lines=3"), "{printed}");
        assert!(notes_name_revision(&printed, &files.json("plan/study.json")), "{printed}");
        let metrics = files.json("plan/study.json")["metrics"].as_array().unwrap().len();
        let runs = journal.lines().skip(1).count();
        assert_eq!(files.read("plan/data/runs.csv").lines().skip(1).count(), runs * metrics);
        assert_eq!(files.read("plan/journal-0-of-1.csv"), journal);
        // A search leaves out the runs that it does not need.
        remove_last_line(&files, "plan/journal-0-of-1.csv");
        assert_journal_is_listed(&files, "plan", 0);
    }
}

/// Returns the contents of all files in `folder` and its subfolders, by their paths.
pub(super) fn contents_of(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut contents = BTreeMap::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            contents.extend(contents_of(&path));
        } else {
            contents.insert(path.clone(), fs::read(path).unwrap());
        }
    }
    contents
}

#[test]
fn study_of_another_revision_is_no_baseline() {
    let files = ReleaseFiles::new("e2e835d8");
    let command = "compare site.toml --policy hardened --metric delivered --against study";
    let printed = files.faxsim(command, 2);
    assert!(printed.contains("--against study") && names_revision(&printed, REVISION), "{printed}");
}

#[test]
fn study_that_replays_a_log_opens_without_it() {
    let files = ReleaseFiles::new("e2e835d8");
    let summary = files.read("replay/summary.csv");
    fs::remove_file(files.path("run/xferfaxlog")).unwrap();
    let printed = files.faxsim("merge replay --format csv", 0);
    assert_same_values(&summary, &printed, MEANS);
    assert_same_values(&summary, &printed, DIFFERENCES);
}

#[test]
fn unfinished_comparison_lists_its_runs() {
    let files = ReleaseFiles::new("e2e835d8");
    let whole = files.read("two-files/runs.csv");
    remove_last_line(&files, "two-files/journal-0-of-1.csv");
    let printed = files.faxsim("merge two-files --format csv", 5);
    let listed: Vec<_> = printed.lines().filter(|line| line.contains(",delivered,")).collect();
    let values = cells(&whole, &["value"]).concat();
    assert_eq!(listed.len(), values.len() - 1);
    assert!(
        listed.iter().all(|row| values.iter().any(|value| row.ends_with(&format!(",{value}")))),
        "{listed:?}"
    );
}

#[test]
fn failover_folder_without_its_printed_answer_shows_its_results() {
    for (release, state, results) in
        [("e2e835d8", "", "failover.json"), ("da12d7c2", ".faxsim/", "summary.json")]
    {
        let files = ReleaseFiles::new(release);
        fs::remove_file(files.path(&format!("failover/{state}answers.json"))).unwrap();
        let printed = files.faxsim("merge failover --format json", 1);
        assert!(printed.starts_with(&files.read(&format!("failover/{results}"))), "{printed}");
    }
}

#[test]
fn command_stored_with_rules_is_shown_with_policy() {
    let files = ReleaseFiles::new("e2e835d8");
    let manifest = files.read("study/study.json");
    assert!(manifest.contains("--rules conventional,hardened"));
    files.faxsim("merge study", 0);
    let command = files.json("study/summary.json")["command"].take();
    assert!(command.as_str().unwrap().contains("--policy conventional,hardened"), "{command}");
}

#[test]
fn saved_proposal_and_its_page_stay() {
    let files = ReleaseFiles::new("852759ee");
    let saved = || {
        (files.read("decision/index.html"), files.json("decision/failover.json")["proposal"].take())
    };
    let before = saved();
    for command in ["merge decision", "merge decision --report"] {
        let printed = files.faxsim(command, 1);
        assert!(
            printed.contains(before.1["changes"][0]["description"].as_str().unwrap()),
            "{printed}"
        );
    }
    assert_eq!(saved(), before);
    files.faxsim("run decision/proposed.toml", 0);
}

#[test]
fn comparison_of_two_files_is_merged_to_the_same_results() {
    for files in ["852759ee", "478abab4", "e5eba6e1", "e2e835d8"].map(ReleaseFiles::new) {
        let tables =
            ["runs.csv", "summary.csv", "differences.csv"].map(|name| format!("two-files/{name}"));
        let [runs, means, differences] = tables.each_ref().map(|table| files.read(table));
        // The folder has its own copies of both scenarios.
        for name in tables.iter().map(String::as_str).chain(["busy.toml", "larger.toml"]) {
            fs::remove_file(files.path(name)).expect("the file exists");
        }
        let printed = files.faxsim("merge two-files --all", 0);
        let is_change = |line: &str| line.split_whitespace().eq(["servers.fax.lines", "2", "3"]);
        assert!(printed.lines().any(is_change), "{printed}");
        assert_same_values(&runs, &files.read("two-files/data/runs.csv"), RUNS);
        let summary = files.read("two-files/data/summary.csv");
        assert_same_values(&means, &summary, MEANS);
        assert_same_values(&differences, &summary, DIFFERENCES);
    }
}

/// The log has 60 outgoing faxes, 60 incoming ones and 60 voice calls. Only the mapping says which
/// extension is the fax.
#[test]
fn saved_mapping_keeps_its_meaning() {
    for files in ["852759ee", "478abab4", "e5eba6e1", "e2e835d8", "da12d7c2"].map(ReleaseFiles::new)
    {
        files.faxsim("new again.toml --from-log calls.csv --mapping mapping.toml", 0);
        for name in ["fitted.toml", "again.toml"] {
            let model = files.read(name);
            for expected in
                ["{ fax-sent = 60 }", "{ fax-received = 60 }", "other-call-time = \"300 s\""]
            {
                assert!(model.contains(expected), "{name} lacks {expected}:\n{model}");
            }
            files.faxsim(&format!("run {name}"), 0);
        }
    }
}

/// An action log is a counterexample saved by `faxsim check` or `faxsim fuzz`. Exit code 1 means
/// that replaying it violates an invariant. The fuzz log of three releases shows a handover that waited
/// without limit, which expiry now ends.
#[test]
fn action_logs_replay_completely_and_end_in_a_violation_unless_corrected() {
    for files in releases().chain([ReleaseFiles::new("da12d7c2")]) {
        let is_corrected = ["bd33768", "ce3e518", "46c1795"].contains(&files.release);
        for (log, exit_code) in [("check.log", 1), ("fuzz.log", i32::from(!is_corrected))] {
            let replayed = files.faxsim(&format!("replay {log}"), exit_code);
            assert!(replayed.contains("none skipped"), "{}: {replayed}", files.release);
        }
    }
}

#[test]
fn log_that_is_written_from_an_earlier_one_keeps_its_defaults() {
    for files in ["69334d15", "e2e835d8"].map(ReleaseFiles::new) {
        let printed = files.faxsim("replay fuzz.log --format log", 1);
        let (log, _) = printed.rsplit_once("error: ").expect(&printed);
        fs::write(files.path("again.log"), log).unwrap();
        let story = |name| files.faxsim(&format!("replay {name} --format story"), 1);
        assert_eq!(story("again.log"), story("fuzz.log"));
    }
}

/// A journal is the log of steps that a server writes under `faxsim live`.
#[test]
fn live_journals_are_replayed() {
    let commits: [(_, &[&str]); 9] = [
        ("46c1795", &["front", "back"]),
        ("69334d15", &["front", "back"]),
        ("980094f6", &["front", "back"]),
        ("852759ee", &["front", "back"]),
        ("478abab4", &["front", "back"]),
        ("e5eba6e1", &["front", "back"]),
        ("e2e835d8", &["front", "back"]),
        ("da12d7c2", &["front", "back"]),
        ("a4aa317", &["server14", "server15", "server16"]),
    ];
    for (commit, servers) in commits {
        let files = ReleaseFiles::new(commit);
        let journal = |server| files.read(&format!("live/servers/{server}/journal"));
        let step_count: usize = servers.iter().map(|server| journal(server).lines().count()).sum();
        let replayed = files.faxsim("replay live", 0);
        assert!(replayed.contains(&format!(" {step_count} steps")), "{replayed}");
    }
}

/// These journals name the type of the replicated records by the Rust path that it had then. They
/// match until the restart after 41 s, when a LAN session first has two messages to send.
#[test]
fn journals_with_two_copies_match_the_simulation() {
    for files in ["980094f6", "852759ee", "478abab4"].map(ReleaseFiles::new) {
        assert!(files.read("live-two-copies/servers/front/journal").contains("::RecordMessage"));
        let replayed = files.faxsim("replay live-two-copies", 0);
        assert!(replayed.contains("cannot be reproduced beyond 00:00:41."), "{replayed}");
    }
}

#[test]
fn later_journals_with_two_copies_match_to_their_end() {
    for files in ["e5eba6e1", "e2e835d8", "da12d7c2"].map(ReleaseFiles::new) {
        let replayed = files.faxsim("replay live-two-copies", 0);
        assert!(replayed.contains("match the simulation"), "{replayed}");
    }
}

/// The servers of this run keep two copies by a protocol that has since been replaced.
#[test]
fn journals_that_cannot_be_reproduced_are_listed_in_full() {
    let files = ReleaseFiles::new("a4aa317");
    let replayed = files.faxsim("replay live", 0);
    assert!(replayed.contains("An earlier model revision wrote it"), "{replayed}");
    for server in ["server14", "server15", "server16"] {
        let journal = files.read(&format!("live/servers/{server}/journal"));
        let listed = replayed.lines().filter(|line| line.contains(&format!("  {server}  {{")));
        assert_eq!(listed.count(), journal.lines().count(), "{server}");
    }
}

#[test]
fn only_another_revision_excuses_a_journal_that_cannot_be_reproduced() {
    let files = ReleaseFiles::new("a4aa317");
    let replayed = files.faxsim("replay live --format json", 0);
    assert!(replayed.contains("An earlier model revision wrote it"), "{replayed}");
    fs::write(files.path("live/revision"), format!("{REVISION}\n")).unwrap();
    files.faxsim("replay live", 1);
}

#[test]
fn truncated_journal_of_an_earlier_revision_is_a_failure() {
    let files = ReleaseFiles::new("69334d15");
    let name = "live/servers/front/journal";
    let journal = files.read(name);
    let first_lines: String = journal.split_inclusive('\n').take(2).collect();
    fs::write(files.path(name), first_lines).unwrap();
    files.faxsim("replay live", 1);
}

#[test]
fn python_node_of_980094f6_matches_its_golden_record_and_counterexample() {
    assert_python_node_matches_its_files("980094f6", 2);
}

#[test]
fn python_node_of_852759ee_matches_its_golden_record_and_counterexample() {
    assert_python_node_matches_its_files("852759ee", 3);
}

#[test]
fn python_node_of_478abab4_matches_its_golden_record_and_counterexample() {
    assert_python_node_matches_its_files("478abab4", 3);
}

#[test]
fn python_node_of_e5eba6e1_matches_its_golden_record_and_counterexample() {
    assert_python_node_matches_its_files("e5eba6e1", 3);
}

#[test]
fn python_node_of_e2e835d8_matches_its_golden_record_and_counterexample() {
    assert_python_node_matches_its_files("e2e835d8", 3);
}

#[test]
fn python_node_of_da12d7c2_matches_its_golden_record_and_counterexample() {
    assert_python_node_matches_its_files("da12d7c2", 3);
}

/// The rules of the built-in policies for full disks, slow rendering and expiry must not reach
/// a custom protocol that has not asked for them.
#[test]
fn nodes_of_e5eba6e1_keep_their_results_on_a_stressed_site() {
    if !tools::is_installed("python3") {
        return;
    }
    let files = ReleaseFiles::new("e5eba6e1");
    files.state_equipment("stressed/site.toml");
    for (name, script) in [("ring", "node.py"), ("patent", "stressed/patent.py")] {
        let node = format!("--node mine=python3\u{a0}{script} --policy mine");
        files.faxsim(&format!("run stressed/site.toml {node} --causes none --out {name}"), 0);
        let expected = files.read(&format!("stressed/{name}-jobs.csv"));
        let faxes = files.read(&format!("{name}/data/faxes.csv"));
        let mut in_order: Vec<_> = expected.lines().collect();
        in_order.sort_by_key(|line| line.split(',').next().unwrap().parse::<u32>().ok());
        let expected = in_order.join("\n");
        assert_same_values(&expected, &faxes, FAXES);
        let ends = cells(&faxes, &["fax", "outcome", "finished_s", "read_s"]);
        for (older, today) in cells(&expected, &["job", "outcome", "ended_s"]).iter().zip(ends) {
            let (outcome, end) = match &*today[1] {
                "unread" | "in_progress" => ("in_flight", ""),
                "rejected" => ("refused", &*today[2]),
                "failed" => ("abandoned", &*today[2]),
                same => (same, &*today[if today[3].is_empty() { 2 } else { 3 }]),
            };
            assert_eq!(older[1..], [outcome, end], "{name}, fax {}", older[0]);
        }
    }
}

fn assert_python_node_matches_its_files(release: &'static str, checks: usize) {
    if !tools::is_installed("python3") {
        return;
    }
    let files = ReleaseFiles::new(release);
    if RELEASES.contains(&release) {
        files.state_equipment("ring.toml");
    }
    let node = "--node ring=python3\u{a0}node.py";
    let passed = files.faxsim(&format!("test ring.toml {node}"), 0);
    let passed = passed_checks(&passed);
    assert!(
        passed.len() == checks && passed.iter().any(|line| line.contains(": golden: ")),
        "{passed:?}"
    );
    let replayed = files.faxsim(&format!("replay ring.log {node}"), 1);
    assert!(replayed.contains("none skipped"), "{replayed}");
}

/// Model revision 6 gave the calls of these logs to other clients, so today's model would give other runs.
#[test]
fn folders_of_servers_that_share_a_number_open_with_their_own_runs() {
    let files = ReleaseFiles::new("852759ee/shared-number");
    let original = files.read("study/runs.csv");
    fs::remove_file(files.path("study/runs.csv")).unwrap();
    assert!(notes_name_revision(&files.faxsim("merge study", 0), &files.json("study/study.json")));
    assert_same_values(&original, &files.read("study/data/runs.csv"), RUNS);
}
