//! Checks the commands in the README and the docs: commands in indented code blocks must run, and
//! transcripts must match what a terminal of 80 columns shows.
//!
//! A transcript is a `console` code block in which each line `$ faxsim …` is followed by its
//! output. A line `...` matches any number of lines. A `toml` block that starts with `# FILE` or
//! `# Add to FILE`, and a `diff` block that starts with `# FILE`, edit that file.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

use crate::support::{doc_figures, programs, repository};

/// Something that a page tells its reader to do.
enum Step<'p> {
    Run(&'p str),
    Transcript { command: &'p str, expected: Vec<&'p str> },
    Write { file: &'p str, text: &'p str },
    Append { file: &'p str, text: &'p str },
    Patch { file: &'p str, diff: &'p str },
}

fn parse_steps(page: &str) -> Vec<Step<'_>> {
    let mut steps = Vec::new();
    for (index, part) in page.split("\n```").enumerate() {
        let is_code_block = index % 2 == 1;
        if is_code_block {
            steps.extend(parse_code_block(part));
            continue;
        }
        for line in part.lines() {
            if line.starts_with("    faxsim ") || line.starts_with("    cd ") {
                steps.push(Step::Run(line.trim()));
            }
        }
    }
    steps
}

/// Parses a `block` that starts with the name of its language.
fn parse_code_block(block: &str) -> Vec<Step<'_>> {
    if let Some(transcript) = block.strip_prefix("console") {
        return transcript.split("\n$ ").skip(1).map(parse_transcript).collect();
    }
    let Some((language, rest)) = block.split_once("\n# ") else { return Vec::new() };
    let Some((comment, text)) = rest.split_once('\n') else { return Vec::new() };
    match (language, comment.strip_prefix("Add to ")) {
        ("toml", Some(file)) => vec![Step::Append { file, text }],
        ("toml", None) if comment.contains(".toml") && !comment.contains(' ') => {
            vec![Step::Write { file: comment, text }]
        }
        ("diff", _) => vec![Step::Patch { file: comment, diff: text }],
        _ => Vec::new(),
    }
}

fn parse_transcript(text: &str) -> Step<'_> {
    let mut lines = text.lines();
    let command = lines.next().expect("a transcript begins with a command");
    Step::Transcript { command, expected: lines.collect() }
}

/// Returns the text before a `diff` for the sign `-`, and the text after it for `+`.
fn diff_side(diff: &str, sign: char) -> String {
    diff.lines().filter_map(|line| line.strip_prefix(sign)).collect::<Vec<_>>().join("\n")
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
    exit_codes: &'static [i32],
}

impl Shell {
    fn in_empty_folder() -> Self {
        let folder = TempDir::new().expect("a temporary folder can be created");
        // Some examples show a failing check (exit code 1), or run only one shard of a distributed
        // study, which leaves the study incomplete (exit code 5).
        Self { working_folder: folder.path().to_owned(), _folder: folder, exit_codes: &[0, 1, 5] }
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
        self.run_with(Command::new("sh").arg("-c"), command)
    }

    /// Returns what a pseudo-terminal shows of `command`, without styles or progress bars.
    fn run_on_terminal(&self, command: &str) -> String {
        let mut script = Command::new("script");
        script.envs([("TERM", "dumb"), ("COLUMNS", "80"), ("SHELL", "/bin/sh")]);
        script.args(["--quiet", "--return", "/dev/null", "--command"]);
        self.run_with(&mut script, command).replace('\r', "")
    }

    fn run_with(&self, shell: &mut Command, command: &str) -> String {
        if TESTED_ELSEWHERE.contains(&command) {
            return String::new();
        }
        let command =
            SUBSTITUTIONS.iter().fold(command.to_owned(), |text, (original, replacement)| {
                text.replace(original, replacement)
            });
        // A shell function makes every `faxsim` in the command run the binary under test.
        shell.arg(format!("faxsim() {{ '{}' \"$@\"; }}\n{command}", programs::faxsim_path()));
        // Run as on a developer's machine: `--bless` refuses to write when `CI` is set.
        for variable in ["CI", "GITHUB_ACTIONS", "GITHUB_STEP_SUMMARY"] {
            shell.env_remove(variable);
        }
        for role in ["AUTHOR", "COMMITTER"] {
            shell
                .env(format!("GIT_{role}_NAME"), "faxsim")
                .env(format!("GIT_{role}_EMAIL"), "faxsim@example.org");
        }
        let output = shell.current_dir(&self.working_folder).output().expect("the shell starts");
        let stdout = String::from_utf8(output.stdout).expect("the output is UTF-8");
        assert!(
            output.status.code().is_some_and(|code| self.exit_codes.contains(&code)),
            "{command}: {} {stdout}{}",
            output.status,
            String::from_utf8_lossy(&output.stderr)
        );
        stdout
    }

    /// Takes the steps of `page` in order. Transcripts are excerpts, so `FAXSIM_BLESS=1` does not
    /// rewrite them: edit a stale one by hand.
    fn follow(&mut self, page: &Path) {
        let text = fs::read_to_string(repository().join(page)).expect("the page is readable");
        for step in parse_steps(&text.replace("\\\n", "")) {
            match step {
                Step::Run(command) | Step::Transcript { command, .. }
                    if command.starts_with("cd ") =>
                {
                    self.working_folder.push(&command["cd ".len()..]);
                }
                Step::Run(command) => _ = self.run(command),
                Step::Transcript { command, expected } => {
                    let printed = self.run_on_terminal(command);
                    let lines: Vec<_> = printed.trim_end().lines().collect();
                    let is_match = matches_transcript(&expected, &lines);
                    assert!(is_match, "{}: `{command}` prints\n{printed}", page.display());
                }
                Step::Write { file, text } => self.write(file, &format!("# {file}\n{text}\n")),
                Step::Append { file, text } => {
                    self.write(file, &format!("{}{text}\n", self.read(file)));
                }
                Step::Patch { file, diff } => {
                    let text = self.read(file);
                    assert!(text.contains(&diff_side(diff, '-')), "{file} lacks\n{diff}");
                    self.write(file, &text.replace(&diff_side(diff, '-'), &diff_side(diff, '+')));
                }
            }
        }
    }

    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.working_folder.join(file)).expect("the file is readable")
    }

    fn write(&self, file: &str, text: &str) {
        fs::write(self.working_folder.join(file), text).expect("the file can be written");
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
    let command = format!("faxsim {command} --report '{}' 2> /dev/null", folder.display());
    Shell::in_clone().run_on_terminal(&command)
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
#[cfg(target_os = "linux")]
fn tutorial_works_in_an_empty_folder() {
    Shell::in_empty_folder().follow(Path::new("docs/tutorial.md"));
}

#[test]
#[ignore = "makes thousands of runs"]
fn published_readme_and_worked_example_work_in_one_empty_folder() {
    let mut shell = Shell::in_empty_folder();
    shell.follow(Path::new("docs/worked-example.md"));
    shell.check_picture("site.svg", "docs/images/two-offices.svg");
    shell.check_picture("decision/charts/proposed-site.svg", "docs/images/proposed.svg");
    shell.follow(Path::new("README.md"));
    shell.check_picture("../balance.svg", "docs/images/load-balance.svg");
}

#[test]
#[ignore = "makes thousands of runs"]
fn published_charts_of_the_patent() {
    let mut shell = Shell::in_empty_folder();
    shell.follow(Path::new("docs/patent.md"));
    shell.check_picture("failures/charts/ranking.svg", "docs/images/failover.svg");
}

#[test]
#[ignore = "fuzzes a node in Python"]
fn published_counterexample_of_the_ring() {
    let mut shell = Shell::in_empty_folder();
    shell.follow(Path::new("docs/writing-protocols.md"));
    shell.check_picture("../bug.svg", "docs/images/counterexample.svg");
}

#[test]
#[ignore = "takes a minute or two"]
fn every_command_of_the_sizing_guide_succeeds() {
    let mut shell = Shell { exit_codes: &[0], ..Shell::in_empty_folder() };
    shell.follow(Path::new("docs/sizing.md"));
}

#[test]
#[ignore = "makes hundreds of runs"]
fn every_command_of_the_guides_to_runs_and_policies_succeeds() {
    for page in ["scenarios", "results", "outages", "policies"] {
        let mut shell = Shell { exit_codes: &[0], ..Shell::in_empty_folder() };
        shell.follow(Path::new(&format!("docs/{page}.md")));
    }
    for page in ["docs/equipment.md", "docs/hardened.md", "scenarios/README.md"] {
        let mut shell = Shell { exit_codes: &[0], ..Shell::in_clone() };
        shell.follow(Path::new(page));
    }
}

#[test]
#[ignore = "makes hundreds of runs"]
fn published_sweep_of_load_and_imbalance() {
    let mut shell = Shell::in_clone();
    shell.follow(Path::new("reports/imbalance.md"));
    for name in ["load", "imbalance"] {
        let chart = format!("by-{name}/charts/outgoing.within(5 min).svg");
        shell.check_picture(&chart, &format!("docs/images/sweep-{name}.svg"));
    }
}

#[test]
#[ignore = "makes hundreds of runs"]
fn published_figures_of_plot() {
    let mut shell = Shell::in_clone();
    shell.follow(Path::new("docs/studies.md"));
    for name in ["balance", "recovery", "servers"] {
        shell.check_picture(&format!("{name}.svg"), &format!("docs/images/plot-{name}.svg"));
    }
}

#[test]
#[ignore = "makes hundreds of runs"]
fn published_study_of_routing_methods() {
    let mut shell = Shell::in_clone();
    shell.follow(Path::new("docs/redundancy.md"));
    shell.check_picture("routing/charts/calls.busy.svg", "docs/images/routing.svg");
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
const SUBSTITUTIONS: [(&str, &str); 5] = [
    (" --open", ""),
    ("--runs 1000000", "--runs 1000"),
    ("--seed 500001 --runs 5000", "--seed 500001 --runs 100"),
    ("/var/spool/hylafax/etc/xferfaxlog*", "tests/fixtures/xferfaxlog"),
    ("--from-log Master.csv", "--from-log tests/fixtures/Master.csv"),
];

#[test]
#[ignore = "takes minutes"]
fn every_documented_command_works() {
    // Other tests follow these pages.
    let skipped = [
        "equipment.md",
        "hardened.md",
        "outages.md",
        "patent.md",
        "policies.md",
        "redundancy.md",
        "results.md",
        "scenarios.md",
        "sizing.md",
        "studies.md",
        "tutorial.md",
        "worked-example.md",
        "writing-protocols.md",
    ];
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
