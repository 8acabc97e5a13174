//! What the README and the docs show is what the program prints, and each of their commands works. A transcript is a block ```` ```console ```` with
//! lines `$ faxsim …`, each followed by what is printed. A line `...` stands for any number of lines.

use std::fs;
use std::path::Path;
use std::process::Command;

/// The commands of a page's transcripts, each with its line and what it is said to print.
fn transcripts(text: &str) -> Vec<(usize, String, String)> {
    let mut found: Vec<(usize, String, String)> = Vec::new();
    let mut shown = false;
    for (at, line) in text.lines().enumerate() {
        match (shown, line) {
            (false, "```console") => shown = true,
            (true, "```") => shown = false,
            (true, _) => match (line.strip_prefix("$ faxsim "), found.last_mut()) {
                (Some(command), _) => found.push((at + 1, command.to_owned(), String::new())),
                (None, Some((_, _, output))) => output.extend([line, "\n"]),
                (None, None) => panic!("line {}: a transcript begins with `$ faxsim`", at + 1),
            },
            (false, _) => {}
        }
    }
    found
}

/// Whether these lines are what is shown.
fn agree(shown: &[&str], printed: &[&str]) -> bool {
    match shown.split_first() {
        None => printed.is_empty(),
        Some((&"...", rest)) => (0..=printed.len()).any(|skipped| agree(rest, &printed[skipped..])),
        Some((line, rest)) => printed
            .split_first()
            .is_some_and(|(first, others)| first == line && agree(rest, others)),
    }
}

/// Runs the command of a transcript, as a shell reads it, and returns what it prints.
fn output_of(command: &str) -> String {
    let script = format!("\"$0\" {command}");
    let mut shell = Command::new("sh");
    let done = shell.args(["-c", &script, env!("CARGO_BIN_EXE_faxsim")]).output().expect("a shell");
    assert!(matches!(done.status.code(), Some(0 | 1)), "faxsim {command}: {done:?}");
    String::from_utf8(done.stdout).expect("text")
}

#[test]
fn the_examples_of_the_readme_run() {
    let examples = transcripts(&fs::read_to_string("README.md").expect("the README"));
    assert!(!examples.is_empty(), "the README has a transcript");
    for (line, command, _) in examples {
        assert!(!output_of(&command).is_empty(), "README.md:{line} prints nothing");
    }
}

/// Runs the README's first command with its report in `folder`, and returns what it prints.
fn run_first_command(folder: &Path) -> String {
    let readme = fs::read_to_string("README.md").expect("the README");
    let first = readme.lines().find_map(|line| line.strip_prefix("    cargo run --release -- "));
    let (command, _) = first.and_then(|it| it.split_once("--report ")).expect("it writes a report");
    output_of(&format!("{command} --report '{}'", folder.display()))
}

#[test]
fn the_first_command_fits_on_a_screen_and_says_where_its_plots_are() {
    let folder = tempfile::TempDir::new().expect("a folder");
    let printed = run_first_command(folder.path());
    assert!(printed.lines().count() <= 30, "{printed}");
    let page = folder.path().join("index.html");
    assert!(page.is_file() && printed.contains(&page.display().to_string()), "{printed}");
    assert!(folder.path().join(FIRST_PLOT).is_file());
}

const FIRST_PLOT: &str = "01-refused-means.svg";

#[test]
#[ignore = "compares a picture in the docs"]
fn published_picture_of_the_first_command() {
    let folder = tempfile::TempDir::new().expect("a folder");
    run_first_command(folder.path());
    let drawn = fs::read(folder.path().join(FIRST_PLOT)).expect("a plot");
    super::pages::check_picture("docs/comparison.svg", &drawn);
}

/// Transcripts are excerpts, so blessing does not rewrite them: edit a stale one by hand.
#[test]
#[ignore = "compares figures in the docs"]
fn published_transcripts_are_what_is_printed() {
    let docs = fs::read_dir("docs").expect("docs").map(|entry| entry.expect("a page").path());
    let mut pages: Vec<_> =
        docs.filter(|path| path.extension().is_some_and(|it| it == "md")).collect();
    pages.push("README.md".into());
    for page in pages {
        let text = fs::read_to_string(&page).expect("a page");
        for (line, command, output) in transcripts(&text) {
            let printed = output_of(&command);
            let [shown, said] =
                [&output, &printed].map(|text| text.trim_end().lines().collect::<Vec<_>>());
            assert!(agree(&shown, &said), "{}:{line}: it prints\n{printed}", page.display());
        }
    }
}

/// Commands that are left out here, since other tests run them, or the same for a shorter time.
const ELSEWHERE: [&str; 3] = [
    "faxsim mutants",
    "faxsim test tests/scenarios/reference",
    "faxsim test tests/scenarios/reference --full",
];

/// What stands in for something in a command that takes too long here, or that is not on this machine.
const STAND_INS: [(&str, &str); 5] = [
    (" --open", ""),
    ("--runs 1000000", "--runs 1000"),
    ("/var/spool/hylafax/etc/xferfaxlog*", "tests/fixtures/xferfaxlog"),
    ("--from-log Master.csv", "--from-log tests/fixtures/Master.csv"),
    ("replay changed.log", "replay found/patent-every-job-comes-to-an-end.log"),
];

/// The commands of a page that stand by themselves, indented, with lines that go on.
fn indented(text: &str) -> Vec<String> {
    let mut commands: Vec<String> = Vec::new();
    let mut goes_on = false;
    for line in text.lines() {
        if goes_on || line.starts_with("    faxsim ") {
            let part = line.trim();
            match commands.last_mut() {
                Some(command) if goes_on => command.push_str(part.trim_end_matches('\\')),
                _ => commands.push(part.trim_end_matches('\\').to_owned()),
            }
            goes_on = part.ends_with('\\');
        }
    }
    commands
}

/// The scenarios of a page that begin with the name of their file.
fn named_files(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let scenarios = text.split("```toml\n").skip(1).filter_map(|block| block.split("```").next());
    scenarios.filter_map(|scenario| {
        let name = scenario.lines().next()?.strip_prefix("# ")?;
        (name.contains(".toml") && !name.contains(' ')).then_some((name, scenario))
    })
}

/// Does what a page says, command by command, in a folder that has what it speaks of.
fn follow(page: &Path) {
    let folder = tempfile::TempDir::new().expect("a folder");
    let here = std::env::current_dir().expect("the repository");
    for name in ["scenarios", "tests", "benches"] {
        std::os::unix::fs::symlink(here.join(name), folder.path().join(name)).expect("a link");
    }
    // As `faxsim new office.toml` writes it.
    fs::write(folder.path().join("office.toml"), faxsim::scenario::template()).expect("an office");
    let text = fs::read_to_string(page).expect("a page");
    for (name, scenario) in named_files(&text) {
        fs::write(folder.path().join(name), scenario).expect("a scenario");
    }
    let commands = indented(&text);
    for command in commands.into_iter().filter(|it| !ELSEWHERE.contains(&it.as_str())) {
        let command = STAND_INS.iter().fold(command, |text, (it, other)| text.replace(it, other));
        let script = format!("faxsim() {{ \"$0\" \"$@\"; }}\n{command}");
        let mut shell = Command::new("sh");
        shell.args(["-c", &script, env!("CARGO_BIN_EXE_faxsim")]).current_dir(folder.path());
        // At a desk: `--bless` refuses to write where this is set.
        shell.env_remove("CI");
        let done = shell.output().expect("a shell");
        // Some show a check that fails, or one part of what several machines do.
        let is_fine = matches!(done.status.code(), Some(0 | 1 | 5));
        let said = String::from_utf8_lossy(&done.stderr);
        assert!(is_fine, "{}: {command}: {:?} {said}", page.display(), done.status);
    }
}

#[test]
#[ignore = "takes minutes"]
fn every_command_of_the_docs_works() {
    let pages = fs::read_dir("docs").expect("docs").map(|entry| entry.expect("a page").path());
    let pages: Vec<_> =
        pages.filter(|path| path.extension().is_some_and(|it| it == "md")).collect();
    let half = pages.len() / 2;
    std::thread::scope(|scope| {
        for pages in [&pages[..half], &pages[half..]] {
            scope.spawn(move || pages.iter().for_each(|page| follow(page)));
        }
    });
}
