//! Checks the commands in the README and the docs: commands in indented code blocks must run, and
//! transcripts must match the actual output.
//!
//! A transcript is a `console` code block in which each line `$ faxsim …` is followed by its
//! output. A line `...` matches any number of lines.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::support::{programs, repository};

/// Returns the line number, arguments and expected output of each command in the transcripts of
/// `text`.
fn parse_transcripts(text: &str) -> Vec<(usize, String, String)> {
    let mut commands: Vec<(usize, String, String)> = Vec::new();
    let mut in_transcript = false;
    for (index, line) in text.lines().enumerate() {
        match (in_transcript, line) {
            (false, "```console") => in_transcript = true,
            (true, "```") => in_transcript = false,
            (true, _) => match (line.strip_prefix("$ faxsim "), commands.last_mut()) {
                (Some(command), _) => commands.push((index + 1, command.to_owned(), String::new())),
                (None, Some((_, _, output))) => output.extend([line, "\n"]),
                (None, None) => panic!("line {}: a transcript begins with `$ faxsim`", index + 1),
            },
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

/// Runs faxsim through a shell with `arguments`, and returns its standard output. Exit code 1 is
/// accepted too, because some examples show a failing check.
fn output_of(arguments: &str) -> String {
    let script = format!("\"$0\" {arguments}");
    let mut shell = Command::new("sh");
    let output = shell
        .current_dir(repository())
        .args(["-c", &script, programs::faxsim_path()])
        .output()
        .expect("the shell starts");
    assert!(matches!(output.status.code(), Some(0 | 1)), "faxsim {arguments}: {output:?}");
    String::from_utf8(output.stdout).expect("the output is UTF-8")
}

#[test]
fn readme_examples_run() {
    let examples = parse_transcripts(
        &fs::read_to_string(repository().join("README.md")).expect("the README is readable"),
    );
    assert!(!examples.is_empty(), "the README has a transcript");
    for (line, command, _) in examples {
        assert!(!output_of(&command).is_empty(), "README.md:{line} prints nothing");
    }
}

/// Runs the README's first command, writing the report to `folder`, and returns its standard
/// output.
fn run_first_command(folder: &Path) -> String {
    let readme =
        fs::read_to_string(repository().join("README.md")).expect("the README is readable");
    let first = readme.lines().find_map(|line| line.strip_prefix("    cargo run --release -- "));
    let (command, _) =
        first.and_then(|it| it.split_once("--report ")).expect("the first command writes a report");
    output_of(&format!("{command} --report '{}'", folder.display()))
}

#[test]
fn first_command_fits_one_screen_and_prints_report_path() {
    let folder = tempfile::TempDir::new().expect("a temporary folder can be created");
    let printed = run_first_command(folder.path());
    assert!(printed.lines().count() <= 30, "{printed}");
    let page = folder.path().join("index.html");
    assert!(page.is_file() && printed.contains(&page.display().to_string()), "{printed}");
    assert!(folder.path().join(FIRST_CHART).is_file());
}

/// The file name of a chart in the report of the README's first command.
const FIRST_CHART: &str = "01-refused-means.svg";

#[test]
#[ignore = "compares a picture in the docs"]
fn published_chart_of_the_first_command() {
    let folder = tempfile::TempDir::new().expect("a temporary folder can be created");
    run_first_command(folder.path());
    let chart = fs::read(folder.path().join(FIRST_CHART)).expect("the report contains the chart");
    crate::support::doc_figures::check_image("docs/comparison.svg", &chart);
}

/// Transcripts are excerpts, so `FAXSIM_BLESS=1` does not rewrite them: edit a stale one by hand.
#[test]
#[ignore = "compares figures in the docs"]
fn published_transcripts_match_actual_output() {
    let docs = fs::read_dir(repository().join("docs"))
        .expect("docs")
        .map(|entry| entry.expect("the directory entry is readable").path());
    let mut pages: Vec<_> =
        docs.filter(|path| path.extension().is_some_and(|it| it == "md")).collect();
    pages.push(repository().join("README.md"));
    for page in pages {
        let text = fs::read_to_string(&page).expect("the page is readable");
        for (line, command, expected_output) in parse_transcripts(&text) {
            let printed = output_of(&command);
            let [expected, actual] = [&expected_output, &printed]
                .map(|text| text.trim_end().lines().collect::<Vec<_>>());
            assert!(
                matches_transcript(&expected, &actual),
                "{}:{line}: the actual output is\n{printed}",
                page.display()
            );
        }
    }
}

/// Documented commands that are skipped here because other tests run them, in full or in a
/// shortened form.
const TESTED_ELSEWHERE: [&str; 4] = [
    "faxsim compare scenarios/office-1993.toml --report study",
    "faxsim mutants",
    "faxsim test tests/scenarios/reference",
    "faxsim test tests/scenarios/reference --full",
];

/// Pairs of text in a documented command and its replacement. They replace arguments that would
/// take too long, open a browser, or name files that do not exist here.
const SUBSTITUTIONS: [(&str, &str); 5] = [
    (" --open", ""),
    ("--runs 1000000", "--runs 1000"),
    ("/var/spool/hylafax/etc/xferfaxlog*", "tests/fixtures/xferfaxlog"),
    ("--from-log Master.csv", "--from-log tests/fixtures/Master.csv"),
    // Each command has a shell of its own.
    ("faxsim test --node \"ring=", "cd my-ring; faxsim test --node \"ring="),
];

/// Returns the indented `faxsim` commands in `text`, with continuation lines joined.
fn indented_commands(text: &str) -> Vec<String> {
    let mut commands: Vec<String> = Vec::new();
    let mut is_continued = false;
    for line in text.lines() {
        if is_continued || line.starts_with("    faxsim ") {
            let fragment = line.trim();
            match commands.last_mut() {
                Some(command) if is_continued => command.push_str(fragment.trim_end_matches('\\')),
                _ => commands.push(fragment.trim_end_matches('\\').to_owned()),
            }
            is_continued = fragment.ends_with('\\');
        }
    }
    commands
}

/// Returns the name and text of each TOML block whose first line is a comment with a file name.
fn named_scenarios(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let scenarios = text.split("```toml\n").skip(1).filter_map(|block| block.split("```").next());
    scenarios.filter_map(|scenario| {
        let name = scenario.lines().next()?.strip_prefix("# ")?;
        (name.contains(".toml") && !name.contains(' ')).then_some((name, scenario))
    })
}

/// Runs the commands of `page` in order, in a temporary folder that contains the files they refer
/// to.
fn run_page_commands(page: &Path) {
    let folder = tempfile::TempDir::new().expect("a temporary folder can be created");
    for name in ["scenarios", "tests", "benches"] {
        std::os::unix::fs::symlink(repository().join(name), folder.path().join(name))
            .expect("the link can be created");
    }
    // The same file that `faxsim new office.toml` writes.
    fs::write(folder.path().join("office.toml"), faxsim::scenario::template())
        .expect("the scenario can be written");
    let text = fs::read_to_string(page).expect("the page is readable");
    for (name, scenario) in named_scenarios(&text) {
        fs::write(folder.path().join(name), scenario).expect("the scenario can be written");
    }
    let commands = indented_commands(&text);
    for command in commands.into_iter().filter(|it| !TESTED_ELSEWHERE.contains(&it.as_str())) {
        let command = SUBSTITUTIONS
            .iter()
            .fold(command, |text, (original, replacement)| text.replace(original, replacement));
        // A shell function makes every `faxsim` in the command run the binary under test.
        let script = format!("faxsim() {{ \"$0\" \"$@\"; }}\n{command}");
        let mut shell = Command::new("sh");
        shell.args(["-c", &script, programs::faxsim_path()]).current_dir(folder.path());
        // Run as on a developer's machine: `--bless` refuses to write when `CI` is set.
        shell.env_remove("CI");
        let output = shell.output().expect("the shell starts");
        // Some examples show a failing check (exit code 1), or run only one shard of a distributed
        // study, which leaves the study incomplete (exit code 5).
        let is_expected_status = matches!(output.status.code(), Some(0 | 1 | 5));
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(is_expected_status, "{}: {command}: {:?} {stderr}", page.display(), output.status);
    }
}

#[test]
#[ignore = "takes minutes"]
fn every_documented_command_works() {
    let pages = fs::read_dir(repository().join("docs"))
        .expect("docs")
        .map(|entry| entry.expect("the directory entry is readable").path());
    let mut pages: Vec<_> =
        pages.filter(|path| path.extension().is_some_and(|it| it == "md")).collect();
    // `sizing_guide_commands_print_the_documented_output` runs these, and checks their output too.
    pages.retain(|page| !page.ends_with("sizing.md"));
    let half = pages.len() / 2;
    std::thread::scope(|scope| {
        for pages_of_thread in [&pages[..half], &pages[half..]] {
            scope.spawn(move || pages_of_thread.iter().for_each(|page| run_page_commands(page)));
        }
    });
}
