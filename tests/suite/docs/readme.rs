//! Checks the commands in the README and the docs: commands in indented code blocks must run, and
//! transcripts must match the actual output.
//!
//! A transcript is a `console` code block in which each line `$ faxsim …` is followed by its
//! output. A line `...` matches any number of lines.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

use crate::support::{doc_figures, programs, repository};

/// Returns the `faxsim` commands of a page in order, each with the lines of its expected output.
fn parse_commands(text: &str) -> Vec<(&str, Vec<&str>)> {
    let (mut commands, mut in_transcript) = (Vec::new(), false);
    for line in text.lines() {
        match (in_transcript, line) {
            (false, "```console") => in_transcript = true,
            (true, "```") => in_transcript = false,
            (true, _) => match line.strip_prefix("$ ") {
                Some(command) => commands.push((command, Vec::new())),
                None => commands.last_mut().expect("a transcript begins with `$`").1.push(line),
            },
            _ if line.starts_with("    faxsim ") || line.starts_with("    cd ") => {
                commands.push((line.trim(), vec!["..."]));
            }
            (false, _) => {}
        }
    }
    commands
}

/// Returns whether `printed` matches the `expected` lines, in which `...` is a wildcard.
fn matches_transcript(expected: &[&str], printed: &[&str]) -> bool {
    match expected.split_first() {
        None => printed.is_empty(),
        Some((&"...", rest)) => {
            (0..=printed.len()).any(|skipped| matches_transcript(rest, &printed[skipped..]))
        }
        Some((line, rest)) => printed
            .split_first()
            .is_some_and(|(first, others)| first == line && matches_transcript(rest, others)),
    }
}

/// Runs documented commands in a temporary folder.
pub(super) struct Shell {
    _folder: TempDir,
    working_folder: PathBuf,
}

impl Shell {
    fn in_empty_folder() -> Self {
        let folder = TempDir::new().expect("a temporary folder can be created");
        Self { working_folder: folder.path().to_owned(), _folder: folder }
    }

    pub(super) fn in_clone() -> Self {
        let shell = Self::in_empty_folder();
        for name in ["scenarios", "tests", "benches"] {
            std::os::unix::fs::symlink(repository().join(name), shell.working_folder.join(name))
                .expect("the link can be created");
        }
        shell
    }

    /// Returns the standard output of `command`, which must give a result.
    pub(super) fn run(&self, command: &str) -> String {
        if TESTED_ELSEWHERE.contains(&command) {
            return String::new();
        }
        let command =
            SUBSTITUTIONS.iter().fold(command.to_owned(), |text, (original, replacement)| {
                text.replace(original, replacement)
            });
        // A shell function makes every `faxsim` in the command run the binary under test.
        let script = format!("faxsim() {{ \"$0\" \"$@\"; }}\n{command}");
        let mut shell = Command::new("sh");
        shell.args(["-c", &script, programs::faxsim_path()]).current_dir(&self.working_folder);
        // Run as on a developer's machine: `--bless` refuses to write when `CI` is set.
        for variable in ["CI", "GITHUB_ACTIONS", "GITHUB_STEP_SUMMARY"] {
            shell.env_remove(variable);
        }
        let output = shell.output().expect("the shell starts");
        // Some examples show a failing check (exit code 1), or run only one shard of a distributed
        // study, which leaves the study incomplete (exit code 5).
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(
            matches!(output.status.code(), Some(0 | 1 | 5)),
            "{command}: {} {stderr}",
            output.status
        );
        String::from_utf8(output.stdout).expect("the output is UTF-8")
    }

    /// Runs the commands of `page` in order. Transcripts are excerpts, so `FAXSIM_BLESS=1` does not
    /// rewrite them: edit a stale one by hand.
    fn follow(&mut self, page: &Path) {
        let text = fs::read_to_string(repository().join(page)).expect("the page is readable");
        for (name, scenario) in named_scenarios(&text) {
            fs::write(self.working_folder.join(name), scenario)
                .expect("the scenario can be written");
        }
        for (index, section) in text.split("```toml\n# Add to ").enumerate() {
            if index > 0 {
                let (name, lines) = section.split("```").next().unwrap().split_once('\n').unwrap();
                let path = self.working_folder.join(name);
                fs::write(&path, fs::read_to_string(&path).unwrap() + lines).unwrap();
            }
            self.run_commands(page, section);
        }
    }

    fn run_commands(&mut self, page: &Path, text: &str) {
        for (command, expected) in parse_commands(&text.replace("\\\n", "")) {
            if let Some(folder) = command.strip_prefix("cd ") {
                self.working_folder.push(folder);
                continue;
            }
            let printed = self.run(command);
            let lines: Vec<_> = printed.trim_end().lines().collect();
            assert!(
                matches_transcript(&expected, &lines),
                "{}: `{command}` prints\n{printed}",
                page.display()
            );
        }
    }

    fn check_picture(&self, written: &str, published: &str) {
        let picture =
            fs::read(self.working_folder.join(written)).expect("a command has written it");
        doc_figures::check_image(published, &picture);
    }
}

/// Runs the README's first command on a pseudo-terminal, writing the report to `folder`, and returns its
/// standard output.
#[cfg(target_os = "linux")]
fn run_first_command(folder: &Path) -> String {
    let readme =
        fs::read_to_string(repository().join("README.md")).expect("the README is readable");
    let first = readme.lines().find_map(|line| line.strip_prefix("    cargo run --release -- "));
    let (command, _) =
        first.and_then(|it| it.split_once("--report ")).expect("the first command writes a report");
    let command = format!("'$0' {command} --report '{}' 2> /dev/null", folder.display());
    Shell::in_clone()
        .run(&format!("NO_COLOR=1 script --quiet --return --command \"{command}\" /dev/null"))
}

#[test]
#[cfg(target_os = "linux")]
fn first_command_fits_one_screen_and_prints_report_path() {
    let folder = TempDir::new().expect("a temporary folder can be created");
    let printed = run_first_command(folder.path());
    assert!(printed.lines().count() <= 24, "{printed}");
    let page = folder.path().join("index.html");
    assert!(page.is_file() && printed.contains(&page.display().to_string()), "{printed}");
    assert!(fs::read_to_string(page).expect("the page is readable").contains("id=\"film\""));
}

#[test]
#[ignore = "makes thousands of runs"]
fn published_readme_and_tutorial_work_in_one_empty_folder() {
    let mut shell = Shell::in_empty_folder();
    shell.follow(Path::new("docs/tutorial.md"));
    shell.check_picture("site.svg", "docs/images/two-offices.svg");
    shell.check_picture("decision/00-proposed.svg", "docs/images/proposed.svg");
    shell.follow(Path::new("README.md"));
    shell.check_picture("../balance/load-balance.svg", "docs/images/load-balance.svg");
    shell.check_picture("../failures/comparison.svg", "docs/images/failover.svg");
    shell.check_picture("bug.svg", "docs/images/counterexample.svg");
}

#[test]
#[ignore = "makes hundreds of runs"]
fn published_sweep_of_load_and_imbalance() {
    let mut shell = Shell::in_clone();
    shell.run("faxsim new office.toml");
    shell.follow(Path::new("docs/studies.md"));
    for name in ["load", "imbalance"] {
        let chart = format!("by-{name}/01-outgoing.within(5 min)-means.svg");
        shell.check_picture(&chart, &format!("docs/images/sweep-{name}.svg"));
    }
}

#[test]
#[ignore = "makes hundreds of runs"]
fn published_study_of_routing_methods() {
    let mut shell = Shell::in_clone();
    shell.follow(Path::new("docs/redundancy.md"));
    shell.check_picture("routing/01-calls.busy-means.svg", "docs/images/routing.svg");
}

/// Documented commands that are skipped here because other tests run them, in full or in a
/// shortened form.
const TESTED_ELSEWHERE: [&str; 4] = [
    "faxsim new playground.html --playground",
    "faxsim mutants",
    "faxsim test tests/scenarios/reference",
    "faxsim test tests/scenarios/reference --full",
];

/// Pairs of text in a documented command and its replacement. They replace arguments that would
/// take too long, open a browser, or name files that do not exist here.
const SUBSTITUTIONS: [(&str, &str); 4] = [
    (" --open", ""),
    ("--runs 1000000", "--runs 1000"),
    ("/var/spool/hylafax/etc/xferfaxlog*", "tests/fixtures/xferfaxlog"),
    ("--from-log Master.csv", "--from-log tests/fixtures/Master.csv"),
];

/// Returns the name and text of each TOML block whose first line is a comment with a file name.
fn named_scenarios(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let scenarios = text.split("```toml\n").skip(1).filter_map(|block| block.split("```").next());
    scenarios.filter_map(|scenario| {
        let name = scenario.lines().next()?.strip_prefix("# ")?;
        (name.contains(".toml") && !name.contains(' ')).then_some((name, scenario))
    })
}

#[test]
#[ignore = "takes minutes"]
fn every_documented_command_works() {
    // Other tests follow these pages.
    let skipped = ["redundancy.md", "sizing.md", "tutorial.md"];
    for entry in fs::read_dir(repository().join("docs")).expect("docs") {
        let page = entry.expect("the directory entry is readable").path();
        if page.extension() == Some("md".as_ref())
            && !skipped.iter().any(|name| page.ends_with(name))
        {
            let mut shell = Shell::in_clone();
            shell.run("faxsim new office.toml");
            shell.follow(&page);
        }
    }
}
