//! End-to-end tests of the command line. This module holds the shared harness: a temporary folder
//! to run `faxsim` in, assertions on its output, and a small office scenario.
//!
//! The exit codes are: 0 success, 1 a failed check or violated invariant, 2 invalid input, 4
//! vacuous (nothing to evaluate), 5 inconclusive, 6 output could not be written, and 130
//! interrupted.

mod analysis;
mod checking;
mod one_verdict;
mod output;
mod records;
mod scenarios;
mod sizing;
mod studies;

use std::ffi::{OsStr, OsString};
use std::path::{MAIN_SEPARATOR_STR, PathBuf};
use std::process::{Command, Output};
use std::sync::LazyLock;
use std::{env, fs};

use faxsim::internals::experiment::describe_used_runs;
use tempfile::TempDir;

use crate::support::folders::{entry_names, file_names};
use crate::support::programs;

/// Returns the part of a standalone SVG file that HTML pages inline: everything between the first
/// pattern definition and the closing tag.
fn svg_body(svg: &str) -> &str {
    let body = svg.split_once("</pattern>").expect("the SVG defines a pattern").1;
    body.trim_end().strip_suffix("</svg>").expect("the SVG has a closing tag")
}

/// Two servers with one line each, and three faxes. The client `pc52` submits jobs 1 and 2 to
/// `server14`, one second apart. The line of `server14` is then busy, so `server15` sends job 2.
/// Job 3 comes in from the remote fax machine `fax57` after ten minutes.
const OFFICE: &str = r#"
title = "An office"
length = "20 min"
policy = "patent"
equipment = "1993"
[lans.lan1]
[servers.server14]
lan = "lan1"
[servers.server15]
lan = "lan1"
[clients.pc52]
lan = "lan1"
server = "server14"
read-after = "1 min"
[facsimiles.fax57]
lines = 2
[documents.letter]
pages = ["itu1"]

[[traffic]]
name = "out"
from = "pc52"
to = "fax57"
documents = "letter"
at = ["0 s", "1 s"]

[[traffic]]
name = "in"
from = "fax57"
to = "pc52"
documents = "letter"
at = ["10 min"]
"#;

/// Returns [`OFFICE`] with another `policy`.
fn office_under(policy: &str) -> String {
    OFFICE.replace("\"patent\"", &format!("\"{policy}\""))
}

/// Returns [`OFFICE`] with 100 years of traffic, which no test runs to completion.
fn endless_office() -> String {
    OFFICE
        .replace("\"20 min\"", "\"36500 d\"")
        .replace("at = [\"0 s\", \"1 s\"]", "rate = \"20 /h\"")
}

/// `PATH`, with the folder of the real Python first. A version manager's wrapper can take ten times
/// as long to start, and the tests start hundreds of nodes.
static SEARCH_PATH: LazyLock<OsString> = LazyLock::new(|| {
    let script = "import os, sys; print(os.path.dirname(sys.executable), end='')";
    let output = Command::new("python3").args(["-c", script]).output();
    let output = output.ok().filter(|output| output.status.success());
    let folder = output.and_then(|output| String::from_utf8(output.stdout).ok());
    let folder = folder.filter(|folder| !folder.is_empty()).map(PathBuf::from);
    let path = env::var_os("PATH").unwrap_or_default();
    env::join_paths(folder.into_iter().chain(env::split_paths(&path))).unwrap()
});

/// A temporary working directory that contains `office.toml` and is deleted on drop.
struct TestDir {
    folder: TempDir,
    /// Whether the commands that have the option `--all` get it.
    has_details: bool,
}

/// The commands that answer on one screen unless they have the option `--all`.
const BRIEF_COMMANDS: [&str; 5] = ["run", "compare", "plan", "failover", "merge"];

impl TestDir {
    /// Creates the directory and writes `scenario` to `office.toml`.
    fn new(scenario: &str) -> Self {
        let dir = Self { folder: TempDir::new().unwrap(), has_details: false };
        fs::write(dir.path("office.toml"), scenario).unwrap();
        dir
    }

    /// Makes the commands in this directory print their detailed text.
    fn with_details(self) -> Self {
        Self { has_details: true, ..self }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Builds a `faxsim` command that runs in this directory. The command does not inherit the
    /// environment variables that control colour, output width and CI behaviour.
    fn command<I: AsRef<OsStr>>(&self, arguments: impl IntoIterator<Item = I>) -> Command {
        let mut command = self.command_for(programs::faxsim_path(), arguments);
        let is_brief = command
            .get_args()
            .next()
            .is_some_and(|name| BRIEF_COMMANDS.iter().any(|brief| name == *brief));
        let has_format = command
            .get_args()
            .any(|word| ["--all", "--json", "--format"].iter().any(|option| word == *option));
        if self.has_details && is_brief && !has_format {
            command.arg("--all");
        }
        command
    }

    /// Like [`TestDir::command`], but for another program.
    fn command_for<I: AsRef<OsStr>>(
        &self,
        program: impl AsRef<OsStr>,
        arguments: impl IntoIterator<Item = I>,
    ) -> Command {
        let mut command = Command::new(program);
        command.args(arguments).current_dir(self.folder.path()).env("PATH", &*SEARCH_PATH);
        let terminal_variables = ["COLUMNS", "NO_COLOR", "CLICOLOR", "CLICOLOR_FORCE"];
        for variable in terminal_variables.into_iter().chain([
            "CI",
            "GITHUB_ACTIONS",
            "GITHUB_STEP_SUMMARY",
            "GITHUB_WORKSPACE",
        ]) {
            command.env_remove(variable);
        }
        command
    }

    /// Runs `faxsim` to completion, splitting `command_line` into arguments at whitespace.
    fn faxsim(&self, command_line: &str) -> CommandOutput {
        self.run(command_line.split_whitespace())
    }

    /// Runs `faxsim` to completion with `arguments`, which may contain spaces.
    fn run<I: AsRef<OsStr>>(&self, arguments: impl IntoIterator<Item = I>) -> CommandOutput {
        CommandOutput::from(self.command(arguments).output().unwrap())
    }

    /// Returns the sorted names of the entries in this directory.
    fn file_names(&self) -> Vec<String> {
        entry_names(self.folder.path())
    }
}

/// Replaces each `/` in `text` with the platform's path separator, which faxsim prints between a
/// folder and a name that it has added. The part of a path that the user gave is printed as given.
fn native(text: &str) -> String {
    text.replace('/', MAIN_SEPARATOR_STR)
}

/// Sends SIGINT to `child`, as Ctrl-C does, and waits for it to exit.
#[cfg(unix)]
fn interrupt(child: std::process::Child) -> CommandOutput {
    let kill = Command::new("kill").args(["-INT", &child.id().to_string()]).status();
    assert!(kill.unwrap().success());
    CommandOutput::from(child.wait_with_output().unwrap())
}

/// The exit code and output of a finished command.
#[derive(Debug)]
struct CommandOutput {
    code: i32,
    stdout: String,
    /// Without the lines of progress, and the notes that the other fields have.
    stderr: String,
    /// The scenarios that `test` names as not checked.
    unchecked: Vec<String>,
    /// The number of saved runs that the command says it has used.
    saved_runs: Option<usize>,
}

/// Returns the number in `line`, if that is the note on the saved runs that were used, however it is worded.
fn count_of_saved_runs(line: &str) -> Option<usize> {
    let note = line.strip_prefix("note: ")?;
    let count = note.split_whitespace().find_map(|word| word.parse().ok())?;
    note.starts_with(&describe_used_runs(count)).then_some(count)
}

impl From<Output> for CommandOutput {
    fn from(output: Output) -> Self {
        let stderr = String::from_utf8(output.stderr).unwrap();
        let (unchecked, others): (Vec<&str>, Vec<&str>) = stderr
            .split_inclusive('\n')
            .filter(|line| !line.starts_with("progress: "))
            .partition(|line| line.starts_with("note: not checked: ") && line.contains(".toml "));
        let (saved_run_notes, others): (Vec<&str>, Vec<&str>) =
            others.into_iter().partition(|line| count_of_saved_runs(line).is_some());
        assert!(saved_run_notes.len() <= 1, "{saved_run_notes:?}");
        Self {
            saved_runs: saved_run_notes.first().and_then(|line| count_of_saved_runs(line)),
            unchecked: unchecked
                .iter()
                .filter_map(|line| line.split(' ').nth(3))
                .map(str::to_owned)
                .collect(),
            code: output.status.code().expect("the process was not killed by a signal"),
            stdout: String::from_utf8(output.stdout).unwrap(),
            stderr: others.concat(),
        }
    }
}

impl CommandOutput {
    /// Asserts exit code 0 and an empty stderr, and returns stdout.
    #[track_caller]
    fn expect_success(self) -> String {
        assert_eq!((self.code, self.stderr.as_str()), (0, ""));
        self.stdout
    }

    /// Parses stdout as JSON.
    #[track_caller]
    fn json(&self) -> serde_json::Value {
        serde_json::from_str(&self.stdout).unwrap_or_else(|error| panic!("{error}: {self:?}"))
    }

    /// Asserts exit code `code`, an empty stdout and a non-empty stderr, and returns stderr.
    #[track_caller]
    fn expect_error(self, code: i32) -> String {
        assert_eq!((self.code, self.stdout.as_str()), (code, ""), "{}", self.stderr);
        assert_ne!(self.stderr, "");
        self.stderr
    }
}
