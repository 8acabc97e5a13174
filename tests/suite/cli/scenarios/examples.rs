//! Tests of `faxsim new --example`, and of resuming a study (the runs of `faxsim compare`) after
//! its scenario file was edited.

use std::fs;
use std::path::{Path, PathBuf};

use crate::cli::{OFFICE, TestDir};
use crate::support::folders::read_table;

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
    for line in list.lines() {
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
    // The journal is the file in which a study saves each finished replication.
    let journal = || fs::read_to_string(dir.path("resumed/.faxsim/journal-0-of-1.csv")).unwrap();
    let first_journal = journal();

    // Add a comment, and call the policy by its name of today.
    fs::write(dir.path("office.toml"), format!("# Reworded.\n{}", scenario_with("patent")))
        .unwrap();
    dir.faxsim(&compare_command(4, "resumed")).expect_success();
    assert!(journal().starts_with(&first_journal) && journal().len() > first_journal.len());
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
        let error = dir.faxsim(&compare_command(6, "resumed")).expect_error(2);
        assert!(error.contains("a different scenario"), "{error}");
    }
}

/// Returns the number of faxes that a run delivers, and the sum of the times at which it does.
fn deliveries(dir: &TestDir, policy: &str) -> (usize, f64) {
    dir.faxsim(&format!("run site.toml --policy {policy} --out {policy}")).expect_success();
    let mut faxes = read_table(&dir.path(&format!("{policy}/data/faxes.csv")));
    faxes.retain(|fax| fax["outcome"] == "delivered");
    let ends: Vec<f64> = faxes.iter().map(|fax| fax["finished_s"].parse().unwrap()).collect();
    (ends.len(), ends.iter().sum())
}

#[test]
fn takeover_helps_in_every_example_of_the_patent_and_its_run_says_why() {
    let [disk, line, modem] = ["disk space", "line", "modem"];
    let cases: [(&str, &[_]); 12] = [
        ("embodiment-1", &[(15, 14, disk)]),
        ("embodiment-2", &[(15, 14, line)]),
        ("embodiment-3", &[(15, 14, modem)]),
        ("embodiment-4", &[(15, 14, "PSTN")]),
        ("embodiment-5", &[(15, 14, disk), (15, 14, line), (15, 14, modem)]),
        ("claim-1", &[(15, 14, line)]),
        ("claim-2", &[(16, 14, disk)]),
        ("claim-3", &[(16, 14, modem)]),
        ("claim-4", &[(15, 14, disk), (14, 15, line)]),
        ("claim-5", &[(15, 14, "PSTN")]),
        ("slowdown", &[(15, 14, "slow")]),
        ("overload", &[(15, 14, "slow")]),
    ];
    for (name, takeovers) in cases {
        let dir = TestDir::new("").with_details();
        dir.faxsim(&format!("new site.toml --example patent/{name}")).expect_success();
        dir.faxsim("test site.toml").expect_success();
        let [alone, shared] = ["conventional", "patent"].map(|policy| deliveries(&dir, policy));
        assert!(shared.0 > alone.0 || shared.0 == alone.0 && shared.1 < alone.1 - 60.0, "{name}");

        let text = dir.faxsim("run site.toml").expect_success();
        assert_eq!(text.matches(" took over ").count(), takeovers.len(), "{text}");
        for (helper, requester, reason) in takeovers {
            let (who, whom) =
                (format!("server{helper} took over 1 "), format!(" fax from server{requester}"));
            assert!(
                text.lines().any(|line| line.starts_with(&who)
                    && line.contains(&whom)
                    && line.contains(reason)),
                "{text}"
            );
        }
    }
}

#[test]
fn peer_that_is_down_or_returns_the_fax_took_nothing_over() {
    for (part, is_taken_over) in [("b", false), ("b.line", false), ("c", true)] {
        let dir = TestDir::new(&format!(
            "policy = 'static-proxy'\nlength = '10 min'\nservers.a.proxy = 'b'\nservers.b.waiting-room = 0\nservers.c = {{}}\n\
             clients.pc.server = 'a'\ntraffic = [{{ at = '10 s' }}]\n\
             faults = [{{ part = 'a.modem', at = '0 s' }}, {{ part = '{part}', at = '0 s' }}]\n"
        ));
        let text = dir.faxsim("run office.toml").stdout;
        assert_eq!(text.contains("b took over"), is_taken_over, "{text}");
    }
}

/// Only `a` has a client, so every fax that `b` sends has been taken over.
#[test]
fn faxes_taken_over_are_those_that_the_peer_sends() {
    let cases = [
        ("patent", "faults = [{ part = 'a.modem', at = '0 s' }]", "modem was down"),
        ("patent", "faults = [{ part = 'sip', at = '0 s' }]", "no working trunk"),
        (
            "patent",
            "trunks.spare.channels = 9\nfaults = [{ part = 'sip', at = '0 s' }]",
            "no free line",
        ),
        ("ordered-list", "servers.b.waiting-room = 0", "no free line"),
        ("hardened", "faults = [{ part = 'a.imaging', at = '0 s' }]", "rendering"),
        ("hardened", "faults = [{ part = 'a.disk', at = '0 s' }]", "disk had failed"),
        ("hardened", "drains = [{ server = 'a', at = '90 s', for = '2 h' }]", "drained"),
        (
            "hardened",
            "faults = [{ part = 'a', at = '90 s' }]\nsettings.hardened.copies = 2",
            "was down",
        ),
    ];
    for (policy, incident, reason) in cases {
        let dir = TestDir::new(&format!(
            "policy = '{policy}'\nlength = '3 h'\nservers.a.lines = 1\nservers.b.lines = 2\nclients.pc.server = 'a'\n{incident}\n\
             trunks.sip = {{ channels = 4, servers = ['a'] }}\ntraffic = [{{ at = '10 s', batch = 15 }}]\n"
        )).with_details();
        for seed in 1..=3 {
            let text =
                dir.faxsim(&format!("run office.toml --seed {seed} --out {seed}")).expect_success();
            let sentences: Vec<_> =
                text.lines().filter_map(|line| line.strip_prefix("b took over ")).collect();
            let taken: u32 = sentences
                .iter()
                .map(|sentence| sentence.split(' ').next().unwrap().parse::<u32>().unwrap())
                .sum();
            let metrics =
                fs::read_to_string(dir.path(&format!("{seed}/data/metrics.csv"))).unwrap();
            assert!(metrics.contains(&format!("\nb.sent,{taken},")), "{incident}: {text}");
            assert!(sentences.concat().contains(reason), "{incident}: {text}");
        }
    }
}

#[test]
fn takeovers_after_a_failure_come_first_and_all_can_be_listed() {
    let dir = TestDir::new(
        "policy = 'patent'\nlength = '4 h'\nservers = { a.lines = 1, b.lines = 1, c.lines = 1, d.lines = 1 }\n\
         clients.pc.server = 'a'\ntraffic = [{ rate = '150 /h' }]\n\
         faults = [{ part = 'a.modem', at = '1 h', repair-after = '3 min' }]\n",
    ).with_details();
    let [brief, all] =
        ["run office.toml", "run office.toml --all"].map(|run| dir.faxsim(run).expect_success());
    let first = brief.lines().find(|line| line.contains(" took over ")).unwrap();
    assert!(first.contains("modem was down"), "{brief}");
    assert!(all.matches(" took over ").count() > 3 && !all.contains(" taken over."), "{all}");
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
    assert!(
        page.split("<h1>").nth(1).unwrap().split("</h1>").next().unwrap().contains("took over")
    );
}
