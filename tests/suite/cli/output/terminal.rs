//! On a terminal, each main command answers on one screen.

use std::fs;

use super::numbers;
use crate::cli::{OFFICE, TestDir};
use crate::support::size::{first_if_quick, quick_or_full};
use crate::support::{doc_figures, programs, recipes, repository};

const BUSY_OFFICE: &str = include_str!("../../../../scenarios/office-1993.toml");

/// Returns what `faxsim` shows on a terminal of 80 columns, with these `variables` in its environment.
fn show(dir: &TestDir, arguments: &str, variables: &str) -> String {
    let command = format!("{variables} COLUMNS=80 '{}' {arguments}", programs::faxsim_path());
    let mut script = dir.command_for("script", ["--quiet", "--command", &command, "/dev/null"]);
    let output = script.output().expect("util-linux has `script`");
    String::from_utf8(output.stdout).unwrap().replace('\r', "")
}

impl TestDir {
    /// Returns both output streams of `faxsim` on a terminal that has neither styles nor progress bars.
    pub(in crate::cli) fn on_terminal(&self, arguments: &str) -> String {
        show(self, arguments, "TERM=dumb")
    }
}

/// Only a command, or the quotation of a file in an error, may be wider.
fn assert_fits_80_columns(text: &str) {
    for line in text.lines().filter(|line| line.chars().count() > 80) {
        let is_command =
            line.trim_start_matches('(').starts_with('`') && line.matches('`').count() == 2;
        assert!(is_command || line.contains(" | "), "{line}\nin\n{text}");
    }
}

fn assert_four_commands_fit(dir: &TestDir, file: &str) {
    for command in [
        "run --causes none",
        "compare --replications 2",
        "plan --replications 2",
        "failover --replications 2",
    ] {
        let text = dir.on_terminal(&format!("{command} {file}"));
        assert!(text.contains("`--all`") || text.contains("error: "), "{command} {file}: {text}");
        assert_fits_80_columns(&text);
    }
}

#[test]
fn every_example_fits_80_columns() {
    let dir = TestDir::new("");
    let list = dir.faxsim("new --list-examples").expect_success();
    let names: Vec<_> = list.lines().filter_map(|line| line.split_whitespace().next()).collect();
    assert!(names.len() > 40, "{list}");
    for name in first_if_quick(1, names) {
        let dir = TestDir::new("");
        assert_eq!(dir.faxsim(&format!("new site.toml --example {name}")).code, 0, "{name}");
        assert_four_commands_fit(&dir, "site.toml");
    }
}

#[test]
fn every_recipe_fits_80_columns() {
    for recipe in first_if_quick(1, recipes::all()) {
        assert_four_commands_fit(&TestDir::new(&recipes::site_with(&[&recipe])), "office.toml");
    }
}

/// Returns the README, and a folder that has its small scenario.
fn readme_and_its_folder() -> (String, TestDir) {
    let readme = fs::read_to_string(repository().join("README.md")).unwrap();
    let (_, rest) = readme.split_once("```toml\n").unwrap();
    let (scenario, _) = rest.split_once("```").unwrap();
    let dir = TestDir::new("");
    fs::write(dir.path("small.toml"), scenario).unwrap();
    (readme, dir)
}

/// Checks the README's excerpt of what its command `name` prints, which is the first `paragraphs`.
fn check_readme_excerpt(name: &str, paragraphs: usize) {
    let (readme, dir) = readme_and_its_folder();
    dir.faxsim("new centres.toml --example two-data-centres").expect_success();
    let mut commands = readme.lines().filter_map(|line| line.strip_prefix("    faxsim "));
    let command = commands.find(|command| command.starts_with(name)).unwrap();
    // Standard error has only the progress of the search.
    let text = dir.on_terminal(&format!("{} 2> /dev/null", command.trim_end_matches(" --open")));
    let excerpt = text.split("\n\n").take(paragraphs).collect::<Vec<_>>().join("\n\n");
    doc_figures::check_section("README.md", name, &format!("```text\n{excerpt}\n...\n```\n"));
}

#[test]
#[ignore = "checks the README"]
fn published_readme_shows_what_a_terminal_gets() {
    check_readme_excerpt("run", 4);
}

#[test]
#[ignore = "makes hundreds of runs"]
fn published_readme_shows_the_answer_of_plan() {
    check_readme_excerpt("plan", 2);
}

#[test]
#[ignore = "makes thousands of runs"]
fn readme_commands_fit_one_screen() {
    let (readme, dir) = readme_and_its_folder();
    let mut transcript = Vec::new();
    for command in readme.lines().filter_map(|line| line.strip_prefix("    faxsim ")) {
        let text = dir.on_terminal(command.trim_end_matches(" --open"));
        if ["run", "compare", "plan", "failover"].iter().any(|name| command.starts_with(name)) {
            let has_proposal = text.contains("The design is in");
            let rows = text.lines().count();
            let words = text.split_whitespace().count();
            assert!(if has_proposal { rows <= 40 && words <= 300 } else { rows <= 24 }, "{text}");
            assert_fits_80_columns(&text);
        }
        if command.starts_with("plan") || command.starts_with("failover") {
            transcript.push(format!("$ faxsim {command}\n{text}"));
        }
    }
    insta::assert_snapshot!(transcript.join("\n"));
}

#[test]
fn answer_on_a_busy_office_fits_one_screen() {
    let dir = TestDir::new(BUSY_OFFICE);
    for command in first_if_quick(
        2,
        [
            "run office.toml",
            "plan office.toml --replications 2",
            "compare office.toml --replications 2 --policy conventional,patent",
            "failover office.toml --replications 2",
            "failover office.toml --replications 2 --policy conventional,patent",
        ],
    ) {
        let text = dir.on_terminal(&format!("{command} 2> /dev/null"));
        assert!(text.lines().count() <= 23 && text.contains("`--all`"), "{text}");
    }
}

#[test]
fn pipe_gets_the_same_screen_and_all_gets_the_rest() {
    let dir = TestDir::new(OFFICE);
    for command in [
        "run office.toml",
        "compare office.toml --replications 2 --policy conventional,patent",
        "plan office.toml --replications 2",
        "failover office.toml --replications 2 --part server14 --at 9min --for 5min --policy conventional,patent",
        "check --policy patent --losses 0",
    ] {
        let brief = dir.on_terminal(&format!("{command} 2> /dev/null"));
        let piped_in = |columns: Option<&str>| {
            let mut faxsim = dir.command(command.split(' '));
            let output = faxsim.envs(columns.map(|it| ("COLUMNS", it))).output().unwrap();
            String::from_utf8(output.stdout).unwrap()
        };
        assert!(brief.lines().count() <= 30 && brief.contains("`--all`"), "{brief}");
        let full = dir.faxsim(&format!("{command} --all")).stdout;
        assert!(full.len() > brief.len() && !full.contains("`--all`"), "{full}");
        // The last lines of `check` have its time.
        let length = if command.starts_with("check") { 10 } else { usize::MAX };
        for (left, right) in
            [(brief, piped_in(Some("80"))), (piped_in(None), piped_in(Some("100")))]
        {
            assert!(left.lines().take(length).eq(right.lines().take(length)), "{left}\n{right}");
        }
    }
}

#[test]
fn long_table_keeps_the_values_that_matter() {
    let dir = TestDir::new(
        "length = '4 h'\nservers.fax = { count = 2, lines = 1 }\n\
         clients.desk = { server = 'fax1' }\ntraffic = [{ rate = '30 /h' }]",
    );
    let command = "compare office.toml --replications 5 --policy conventional";
    let loads = quick_or_full("0.6..2.8:0.1", "0.2..8:0.1");
    let text = dir.on_terminal(&format!("{command},patent --vary load={loads} 2> /dev/null"));
    let headings = numbers(text.lines().find(|row| row.starts_with("load ")).expect(&text));
    assert!(headings.len() < 15, "{text}");
    // For each policy, it has the highest load that meets the target, and the next.
    // The target has a block of its own only if it decides the ranking. Otherwise `?` marks the values near its limit.
    let block = text.split_once("\nsent in 10 min, at worst\n").or(text.split_once("\ntargets\n"));
    for row in block.expect(&text).1.lines().take(2) {
        let first_miss = headings.len() - row.matches('✗').count();
        let mut ends = first_miss - row.matches('?').count()..=first_miss;
        assert!(ends.any(|end| (headings[end] - headings[end - 1] - 0.1).abs() < 1e-9), "{text}");
    }

    let sweep = "--metric outgoing.delivery_time.mean --vary fax1.turnaround-before-dial=\
                 300s,280s,260s,240s,220s,200s,180s,160s,140s,120s,100s,80s,0s";
    let text = show(&dir, &format!("{command} {sweep} 2> /dev/null"), "TERM=dumb");
    let (verdict, table) = text.split_once("\n\n").unwrap();
    let setting = verdict.split_whitespace().find(|word| word.contains('=')).expect(&text);
    let headings: Vec<_> = table.lines().next().unwrap().split_whitespace().collect();
    let (_, best) = setting.split_once('=').unwrap();
    assert!(
        headings.len() < 13 && headings.iter().any(|heading| best.starts_with(heading)),
        "{text}"
    );
}

#[test]
#[cfg(not(feature = "what-if"))]
fn missing_what_if_page_is_mentioned_only_if_a_slider_is_requested() {
    let dir = TestDir::new(OFFICE);
    let command = "run office.toml --causes none --report";
    assert!(!dir.on_terminal(&format!("{command} plain")).contains("what-if"));
    let text = dir.on_terminal(&format!("{command} sliders --vary load=1..2:1"));
    assert!(text.contains("--features what-if"), "{text}");
}

#[test]
fn colour_marks_met_and_missed_unless_it_is_unwanted() {
    let red = "\u{1b}[31m";
    let green = "\u{1b}[32m";
    let dir = TestDir::new(OFFICE);
    let command =
        "failover office.toml --part server14 --at 9min --for 5min --replications 20 2> /dev/null";
    let text = show(&dir, command, "TERM=xterm");
    assert!(
        text.contains(&format!("{red}✗ 0 %")) && text.contains(&format!("{green}100 %")),
        "{text}"
    );
    assert!(!show(&dir, command, "TERM=xterm NO_COLOR=1").contains('\u{1b}'));
}

#[test]
fn warnings_of_a_pipe_show_on_a_terminal_too() {
    let dir = TestDir::new(&recipes::site_with(&[]));
    let plan =
        "plan office.toml --replications 5 --target 'calls.busy<50%' --also 'server down at 10:00'";
    for command in [
        plan,
        &format!("{plan} --choose fax.lines=3..4"),
        &format!("{plan} --choose fax.lines=3..4 --choose load=1"),
    ] {
        let brief = dir.on_terminal(command).replace('\n', " ");
        let full = dir.on_terminal(&format!("{command} --all"));
        let warnings: Vec<_> = full.lines().filter(|line| line.starts_with("Warning")).collect();
        assert!(!warnings.is_empty(), "{full}");
        assert!(warnings.iter().all(|warning| brief.contains(warning)), "{brief}");
    }
}
