//! Tests of `faxsim new --example`, and of resuming a study (the runs of `faxsim compare`) after
//! its scenario file was edited.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value as Json;

use crate::cli::output::{assert_refused, lines_naming, numbers};
use crate::cli::{OFFICE, TestDir};
use crate::support::folders::read_table;
use crate::support::size::quick_or_full;

const EXAMPLES_DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios");

fn find_scenarios(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let files =
        paths.flat_map(|path| if path.is_dir() { find_scenarios(&path) } else { vec![path] });
    files.filter(|path| path.extension().is_some_and(|extension| extension == "toml")).collect()
}

#[test]
fn every_example_is_listed_and_loads_outside_the_repository() {
    let list = TestDir::new("").faxsim("new --list-examples").expect_success();
    let examples = find_scenarios(Path::new(EXAMPLES_DIR));
    assert_eq!(list.lines().count(), examples.len(), "{list}");
    for line in list.lines().step_by(quick_or_full(4, 1)) {
        let (name, title) = line.split_once("  ").expect("a name and a title");
        assert!(!title.trim().is_empty(), "{line}");
        let dir = TestDir::new("");
        dir.faxsim(&format!("new site.toml --example {name}")).expect_success();
        // A `.letters` file holds the expected message sequence. Not every example has one.
        for extension in ["toml", "letters"] {
            let original = fs::read_to_string(format!("{EXAMPLES_DIR}/{name}.{extension}")).ok();
            let expected =
                original.map(|text| text.replace(&format!("scenarios/{name}.toml"), "site.toml"));
            let copy = fs::read_to_string(dir.path(&format!("site.{extension}"))).ok();
            assert_eq!(copy, expected, "{name}.{extension}");
        }
        dir.faxsim("explain site.toml").expect_success();
    }
}

/// Returns the arguments of each command in the comments of `scenario`. Between backticks, a command
/// without arguments is only a mention.
fn commands_in_comments(scenario: &str) -> Vec<&str> {
    let mut commands = Vec::new();
    for comment in scenario.lines().filter_map(|line| line.strip_prefix('#')) {
        if let Some(command) = comment.trim().strip_prefix("faxsim ") {
            commands.extend(command.split('#').next().map(str::trim));
        }
        let quotations = comment.split('`').filter_map(|text| text.strip_prefix("faxsim "));
        commands.extend(quotations.filter(|text| text.contains(".toml") || text.contains("trace")));
    }
    commands
}

#[test]
#[ignore = "makes thousands of runs"]
fn commands_in_the_comments_of_examples_work_outside_the_repository() {
    let list = TestDir::new("").faxsim("new --list-examples").expect_success();
    let mut count = 0;
    for name in list.lines().filter_map(|line| line.split(' ').next()) {
        let dir = TestDir::new("");
        dir.faxsim(&format!("new site.toml --example {name}")).expect_success();
        let scenario = fs::read_to_string(dir.path("site.toml")).unwrap();
        for command in commands_in_comments(&scenario) {
            // Two replications keep the studies short, and can leave a verdict inconclusive.
            let is_study = command.starts_with("compare") || command.starts_with("failover");
            let options = if is_study { "--replications 2" } else { "" };
            let output = dir.faxsim(&format!("{} {options}", command.trim_end_matches(" --open")));
            assert!([0, 1, 5].contains(&output.code), "{name}: {command}: {}", output.stderr);
            count += 1;
        }
    }
    assert!(count > 0);
}

#[test]
fn index_of_the_examples_names_each_file_or_its_folder() {
    let index = fs::read_to_string(format!("{EXAMPLES_DIR}/README.md")).unwrap();
    for entry in fs::read_dir(EXAMPLES_DIR).unwrap() {
        let name = entry.unwrap().file_name().into_string().unwrap();
        let is_example = name != "README.md" && !name.starts_with('.');
        assert!(!is_example || index.contains(&format!("]({name})")), "{name}");
    }
}

#[test]
fn example_files_are_written_all_or_nothing() {
    let dir = TestDir::new("");
    // The example consists of a scenario and two logs, `north.xferfaxlog` and `south.xferfaxlog`.
    fs::write(dir.path("south.xferfaxlog"), "mine").unwrap();
    let error = dir.faxsim("new site.toml --example replay/hylafax").expect_error(2);
    assert!(error.contains("south.xferfaxlog, which already exists"), "{error}");
    assert_eq!(fs::read_to_string(dir.path("south.xferfaxlog")).unwrap(), "mine");
    assert!(!dir.path("site.toml").exists() && !dir.path("north.xferfaxlog").exists());
}

#[test]
fn an_unknown_example_gets_a_suggestion() {
    let dir = TestDir::new("");
    let error = dir.faxsim("new site.toml --example hospital").expect_error(2);
    assert!(error.contains("`hospital-2026`"), "{error}");
    dir.faxsim("new site.toml --example office-1993 --lines 3").expect_error(2);
    assert!(!dir.path("site.toml").exists());
}

#[test]
fn study_resumes_after_cosmetic_edits_but_not_real_changes() {
    let scenario_with =
        |policy| format!("{OFFICE}\n[study]\npolicy = [\"conventional\", \"{policy}\"]\n");
    let compare_command = |replications, out| {
        format!("compare office.toml --replications {replications} --out {out}")
    };
    let dir = TestDir::new(&scenario_with("seed"));
    dir.faxsim(&compare_command(2, "resumed")).expect_success();
    let saved_runs = || fs::read_to_string(dir.path("resumed/.faxsim/runs-0-of-1.jsonl")).unwrap();
    let first_runs = saved_runs();

    // Add a comment, and call the policy by its name of today.
    fs::write(dir.path("office.toml"), format!("# Reworded.\n{}", scenario_with("patent")))
        .unwrap();
    dir.faxsim(&compare_command(4, "resumed")).expect_success();
    // Chance plays no part in this office, so its first runs stand for all four.
    assert_eq!(saved_runs(), first_runs);
    dir.faxsim(&compare_command(4, "fresh")).expect_success();
    for file in ["data/runs.csv", ".faxsim/study.json", "scenario.toml"] {
        let [resumed, fresh] = ["resumed", "fresh"]
            .map(|folder| fs::read(dir.path(&format!("{folder}/{file}"))).unwrap());
        assert!(resumed == fresh, "{file}");
    }

    // A real change is rejected even if the study's copy of the scenario is edited to match.
    let changed = format!("load = 2\n{}", scenario_with("patent"));
    for file in ["office.toml", "resumed/office.toml"] {
        fs::write(dir.path(file), &changed).unwrap();
        assert_refused(
            dir.faxsim(&compare_command(6, "resumed")),
            "error: ",
            &["resumed", "--force"],
        );
    }
}

/// Returns the number of faxes that a run delivers, and the sum of the times at which it does.
fn deliveries(dir: &TestDir, policy: &str) -> (usize, f64) {
    dir.faxsim(&format!("run site.toml --policy {policy} --causes none --out {policy}"))
        .expect_success();
    let mut faxes = read_table(&dir.path(&format!("{policy}/data/faxes.csv")));
    faxes.retain(|fax| fax["outcome"] == "delivered");
    let ends: Vec<f64> = faxes.iter().map(|fax| fax["finished_s"].parse().unwrap()).collect();
    (ends.len(), ends.iter().sum())
}

/// Returns the events of a trace in which a peer takes over a fax.
fn handovers(dir: &TestDir, arguments: &str) -> Vec<Json> {
    let trace = dir.faxsim(&format!("trace {arguments} --format json")).expect_success();
    lines_naming(&trace, &["\"handed_over\""]).iter().map(|line| line.parse().unwrap()).collect()
}

/// Returns the number of faxes in the takeovers of `run --all` that name both `north` and `south`.
fn faxes_reported_as_taken_over(dir: &TestDir, options: &str) -> u64 {
    let text =
        dir.faxsim(&format!("run office.toml --all --causes none {options}")).expect_success();
    let (_, rest) = text.split_once("Faxes that a peer took over").unwrap_or_default();
    lines_naming(rest.split("\n\n").next().unwrap(), &["north", "south"])
        .iter()
        .map(|line| numbers(line)[0] as u64)
        .sum()
}

#[test]
fn takeover_helps_in_every_example_of_the_patent_and_has_its_reason() {
    let disk = "disk_full";
    let line = "lines_";
    let modem = "modem_down";
    let cases: [(&str, &[_]); 12] = [
        ("embodiment-1", &[(15, 14, disk)]),
        ("embodiment-2", &[(15, 14, line)]),
        ("embodiment-3", &[(15, 14, modem)]),
        ("embodiment-4", &[(15, 14, disk)]),
        ("embodiment-5", &[(15, 14, disk), (15, 14, line), (15, 14, modem)]),
        ("claim-1", &[(15, 14, line)]),
        ("claim-2", &[(16, 14, disk)]),
        ("claim-3", &[(16, 14, modem)]),
        ("claim-4", &[(15, 14, disk), (14, 15, line)]),
        ("claim-5", &[(15, 14, disk)]),
        ("slowdown", &[(15, 14, "rendering")]),
        ("overload", &[(15, 14, "rendering")]),
    ];
    for (name, takeovers) in cases {
        let dir = TestDir::new("");
        dir.faxsim(&format!("new site.toml --example patent/{name}")).expect_success();
        dir.faxsim("test site.toml").expect_success();
        let [alone, shared] = ["conventional", "patent"].map(|policy| deliveries(&dir, policy));
        assert!(shared.0 > alone.0 || shared.0 == alone.0 && shared.1 < alone.1 - 60.0, "{name}");
        let is_over_pstn = ["embodiment-4", "claim-5"].contains(&name);
        let table = read_table(&dir.path("patent/data/takeovers.csv"));
        assert_eq!(table.iter().any(|row| row["via"] == "pstn"), is_over_pstn, "{name}");

        let events = handovers(&dir, "site.toml");
        assert_eq!(events.len(), takeovers.len(), "{name}: {events:?}");
        for (helper, requester, reason) in takeovers {
            let is_expected = |event: &Json| {
                event["peer"] == format!("server{helper}")
                    && event["server"] == format!("server{requester}")
                    && event["reason"].as_str().unwrap().starts_with(reason)
            };
            assert!(events.iter().any(is_expected), "{name}: {events:?}");
        }
    }
}

#[test]
fn peer_that_is_down_or_returns_the_fax_took_nothing_over() {
    for (part, expected) in [("south", 0), ("south.line", 0), ("west", 1)] {
        let dir = TestDir::new(&format!(
            "policy = 'static-proxy'\nlength = '10 min'\nservers.north.proxy = 'south'\n\
             servers.south.waiting-room = 0\nservers.west = {{}}\n\
             clients.pc.server = 'north'\ntraffic = [{{ at = '10 s' }}]\n\
             faults = [{{ part = 'north.modem', at = '0 s' }}, {{ part = '{part}', at = '0 s' }}]\n"
        ));
        assert_eq!(faxes_reported_as_taken_over(&dir, ""), expected, "{part}");
    }
}

/// Only `north` has a client, so every fax that `south` sends has been taken over.
#[test]
fn faxes_taken_over_are_those_that_the_peer_sends() {
    let cases = [
        ("patent", "faults = [{ part = 'north.modem', at = '0 s' }]", "modem_down"),
        ("patent", "faults = [{ part = 'sip', at = '0 s' }]", "trunk_down"),
        (
            "patent",
            "trunks.spare.channels = 9\nfaults = [{ part = 'sip', at = '0 s' }]",
            "lines_busy",
        ),
        ("ordered-list", "servers.south.waiting-room = 0", "lines_busy"),
        ("hardened", "faults = [{ part = 'north.imaging', at = '0 s' }]", "rendering"),
        ("hardened", "faults = [{ part = 'north.disk', at = '0 s' }]", "disk_down"),
        ("hardened", "drains = [{ server = 'north', at = '90 s', for = '2 h' }]", "drained"),
        (
            "hardened",
            "faults = [{ part = 'north', at = '90 s' }]\nsettings.hardened.copies = 2",
            "server_down",
        ),
    ];
    for (policy, incident, reason) in cases {
        let dir = TestDir::new(&format!(
            "policy = '{policy}'\nlength = '3 h'\nservers.north.lines = 1\nservers.south.lines = 2\n\
             clients.pc.server = 'north'\n{incident}\n\
             trunks.sip = {{ channels = 4, servers = ['north'] }}\ntraffic = [{{ at = '10 s', batch = 15 }}]\n"
        ));
        for seed in 1..=quick_or_full(1, 3) {
            let taken = faxes_reported_as_taken_over(&dir, &format!("--seed {seed} --out out"));
            let servers = read_table(&dir.path("out/data/servers.csv"));
            assert_eq!(servers[1]["sent"], taken.to_string(), "{incident}");
            let events = handovers(&dir, &format!("office.toml --seed {seed}"));
            assert!(events.iter().any(|event| event["reason"] == reason), "{incident}: {events:?}");
        }
    }
}

#[test]
fn sequence_chart_numbers_its_faxes_explains_its_lanes_and_fits_a_window() {
    let dir = TestDir::new("");
    dir.faxsim("new site.toml --example patent/claim-4").expect_success();
    dir.faxsim("trace site.toml --report chart").expect_success();
    let [chart, messages, page] = ["charts/sequence.svg", "data/messages.csv", "index.html"]
        .map(|name| fs::read_to_string(dir.path(&format!("chart/{name}"))).unwrap());
    let arrows = chart.split("<g class=\"fax ").skip(1);
    let numbers = arrows.map(|arrow| arrow.split_once("</text>").unwrap().0.rsplit('>').next());
    assert!(numbers.eq(messages.lines().skip(1).map(|line| line.split(',').nth(1))));
    assert_eq!(
        [">client<", ">fax server<", ">remote fax machine<"]
            .map(|role| chart.matches(role).count()),
        [2, 3, 1]
    );
    let width = chart.split("width=\"").nth(1).unwrap().split('"').next().unwrap();
    assert!(width.parse::<u32>().unwrap() <= 1_200);
    let headline = page.split("<h1>").nth(1).unwrap().split("</h1>").next().unwrap();
    assert!(headline.contains("server14") && headline.contains("server15"), "{headline}");
}
