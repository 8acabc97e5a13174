//! Programs written against each released commit still compile and run, and the files that each wrote still open.
//! `tests/stored/README.md` describes the files.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

use super::examples;

const RELEASES: [&str; 3] = ["bd33768", "ce3e518", "46c1795"];

/// A copy of the files of one release, so that no command can change the originals.
struct Stored {
    release: &'static str,
    folder: TempDir,
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("a folder");
    for entry in fs::read_dir(from).expect("a folder") {
        let entry = entry.expect("an entry");
        let target = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy(&entry.path(), &target);
        } else {
            fs::copy(entry.path(), target).expect("a copy");
        }
    }
}

impl Stored {
    fn of(release: &'static str) -> Self {
        let folder = TempDir::new().expect("a folder");
        copy(&Path::new("tests/stored").join(release), folder.path());
        Self { release, folder }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect(name)
    }

    /// Runs a program in the folder, expects this exit code, and returns all that it prints.
    #[track_caller]
    fn run(&self, program: &Path, line: &str, code: i32) -> String {
        let mut command = Command::new(program);
        command.args(line.split(' ')).current_dir(self.folder.path());
        command.env_remove("GITHUB_ACTIONS").env_remove("GITHUB_STEP_SUMMARY");
        let output = command.output().expect("it runs");
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).expect("text");
        assert_eq!(output.status.code(), Some(code), "{}: {line}\n{printed}", self.release);
        printed
    }

    #[track_caller]
    fn faxsim(&self, line: &str, code: i32) -> String {
        self.run(Path::new(env!("CARGO_BIN_EXE_faxsim")), line, code)
    }

    /// The value of a metric in the folder of `faxsim run --out`.
    fn metric(&self, folder: &str, name: &str) -> String {
        let table = self.read(&format!("{folder}/metrics.csv"));
        let row = table.lines().find_map(|row| row.strip_prefix(name)?.strip_prefix(','));
        row.and_then(|row| row.split(',').next()).expect(name).to_owned()
    }
}

fn releases() -> impl Iterator<Item = Stored> {
    RELEASES.into_iter().map(Stored::of)
}

#[test]
fn scenarios_run() {
    for stored in releases() {
        stored.faxsim("run new.toml", 0);
        // `explain` spelled out every default of its release, so this also shows that none has changed.
        stored.faxsim("run site.toml --out short", 0);
        stored.faxsim("run explained.toml --out explained", 0);
        assert_eq!(stored.read("explained/jobs.csv"), stored.read("short/jobs.csv"));
    }
}

#[test]
fn golden_records_stories_and_message_files_pass_and_are_compared() {
    for stored in releases() {
        let passed = stored.faxsim("test site.toml", 0);
        assert!(passed.contains("3 passed"), "{}: {passed}", stored.release);
        let no_takeover = stored.read("site.toml").replacen("lines = 1", "lines = 2", 1);
        fs::write(stored.path("site.toml"), no_takeover).expect("a file");
        let failed = stored.faxsim("test site.toml", 1);
        assert_eq!(failed.lines().filter(|line| line.starts_with("FAIL  ")).count(), 3, "{failed}");
    }
}

#[test]
fn result_tables_keep_their_columns_and_metrics() {
    for stored in releases() {
        stored.faxsim("run site.toml --out now", 0);
        for table in ["jobs.csv", "metrics.csv", "servers.csv", "takeovers.csv"] {
            let [then, now] = ["run", "now"].map(|it| stored.read(&format!("{it}/{table}")));
            let [then, now] =
                [&then, &now].map(|it| it.lines().next().expect("a header").split(','));
            // In order, though others may have come between them.
            let mut now = now;
            for column in then {
                assert!(now.any(|it| it == column), "{}, {table}: {column}", stored.release);
            }
        }
        for row in stored.read("run/metrics.csv").lines().skip(1) {
            stored.metric("now", row.split(',').next().expect("a name"));
        }
    }
}

#[test]
fn job_logs_are_replayed() {
    for stored in releases() {
        let site = stored.read("site.toml");
        let (network, _) = site.split_once("[[traffic]]").expect("traffic");
        let replay =
            format!("{network}[[traffic]]\nname = \"log\"\nxferfaxlog = \"run/xferfaxlog\"\n");
        fs::write(stored.path("replay.toml"), replay).expect("a file");
        stored.faxsim("run replay.toml --out replayed", 0);
        for metric in ["outgoing.delivered", "incoming.delivered"] {
            assert_eq!(stored.metric("replayed", metric), stored.metric("run", metric), "{metric}");
        }
    }
}

#[test]
fn studies_are_merged_to_the_same_results() {
    for stored in releases() {
        let then = stored.read("study/runs.csv");
        fs::remove_file(stored.path("study/runs.csv")).expect("it was there");
        stored.faxsim("merge study", 0);
        assert_eq!(stored.read("study/runs.csv"), then, "{}", stored.release);
    }
}

/// Runs that do not name their revision are verified and continued. Those of another revision get no more.
#[test]
fn studies_are_extended_or_left_as_they_are() {
    let more = "compare site.toml --rules conventional,hardened --metric delivered --replications 3 --out study";
    for stored in releases() {
        let is_refused = stored.read("study/study.json").contains("\"revision\"");
        stored.faxsim(more, if is_refused { 2 } else { 0 });
        stored.faxsim("merge study", 0);
        let runs = stored.read("study/runs.csv").lines().skip(1).count();
        assert_eq!(runs, if is_refused { 4 } else { 6 }, "{}", stored.release);
    }
}

#[test]
fn action_logs_replay_completely_and_end_in_a_violation() {
    for stored in releases() {
        for log in ["check.log", "fuzz.log"] {
            let replayed = stored.faxsim(&format!("replay {log}"), 1);
            assert!(replayed.contains("none skipped"), "{}: {replayed}", stored.release);
        }
    }
}

#[test]
fn live_journals_are_replayed() {
    let commits: [(_, &[&str]); 2] =
        [("46c1795", &["front", "back"]), ("a4aa317", &["server14", "server15", "server16"])];
    for (commit, servers) in commits {
        let stored = Stored::of(commit);
        let journal = |server| stored.read(&format!("live/servers/{server}/journal"));
        let steps: usize = servers.iter().map(|server| journal(server).lines().count()).sum();
        let replayed = stored.faxsim("replay live", 0);
        assert!(replayed.contains(&format!(" {steps} steps")), "{replayed}");
    }
}

#[test]
fn a_program_of_bd33768_uses_the_library() {
    let printed = Stored::of("bd33768").run(&examples::path("compat-bd33768"), "site.toml", 0);
    // As the same program prints it with the library of that commit.
    assert_eq!(printed, fs::read_to_string("tests/compat/bd33768.txt").expect("its output"));
}

#[test]
fn a_protocol_of_ce3e518_has_the_results_of_the_one_it_wraps() {
    let stored = Stored::of("ce3e518");
    fs::copy("scenarios/office-1993.toml", stored.path("office.toml")).expect("a copy");
    for rules in ["mine", "hardened"] {
        let line = format!("run office.toml --set rules={rules} --out {rules}");
        stored.run(&examples::path("compat-ce3e518"), &line, 0);
    }
    for table in ["jobs.csv", "metrics.csv"] {
        let [mine, shipped] = ["mine", "hardened"].map(|it| stored.read(&format!("{it}/{table}")));
        assert!(mine == shipped, "{table} differs");
    }
    stored.run(&examples::path("compat-ce3e518"), "check --rules mine --losses 0", 0);
}

#[test]
fn a_protocol_of_46c1795_runs_and_is_checked() {
    let (stored, program) = (Stored::of("46c1795"), examples::path("compat-46c1795"));
    stored.run(&program, "run site.toml --set rules=ring --out ring", 0);
    assert_eq!(
        [stored.metric("ring", "delivered"), stored.metric("ring", "takeovers")],
        ["3", "1"]
    );
    // The example has a deliberate bug, which the search must find.
    stored.run(&program, "check --rules ring", 1);
}
