//! End-to-end tests of selection strategies that a scenario defines under `[policies]`. A selection
//! strategy is an expression that ranks the peers that could take over a fax, and its variables are
//! called facts. `hardened/NAME` is the `hardened` policy with the strategy `NAME`, and `patent/NAME`
//! is the patent's policy with that strategy.

use std::fs;

use crate::cli::output::assert_refused;
use crate::cli::{OFFICE, TestDir, endless_office, file_names};

const STRATEGY_TABLE: &str =
    "\n[policies.by-idle-share]\nhighest = \"idle_lines * 1000 / lines\"\n";

#[test]
fn policy_can_be_defined_and_compared_in_one_command() {
    let dir = TestDir::new(&endless_office().replace("36500 d", "3 h"));
    let strategy = "policies.by-idle-share.highest=idle_lines * 1000 / lines";
    let command = "compare office.toml --replications 2 --metric takeovers --report found --policy \
                   hardened/by-idle-share,hardened/most-free --set";
    let answer = dir.run(command.split_whitespace().chain([strategy, "--json"])).json();
    assert_eq!(answer["baseline"], "hardened/by-idle-share");
    let plot = fs::read_to_string(dir.path("found/charts/takeovers.svg")).unwrap();
    assert!(plot.contains("hardened/by-idle-share"), "{plot}");
    let output = dir.faxsim("compare office.toml --policy hardened/by-idle-share");
    assert_refused(output, "error: --policy hardened/by-idle-share: ", &["--set", "policies."]);
}

#[test]
fn expression_errors_are_reported_with_their_location() {
    let header = OFFICE.lines().count() + 2;
    for (strategy_keys, line, column, names) in [
        ("highest = \"10 * idle_line\"", 1, 17, &["`idle_line`", "`idle_lines`"][..]),
        ("lowest = '-same-lan'", 1, 12, &["`same-lan`", "`same_lan`"]),
        ("lowest = \"free &&load\"", 1, 16, &["`&&`", "`and`"]),
        ("lowest = \"\\u0066ree +\"", 1, 10, &[]),
        ("highest = 5", 1, 11, &[]),
        ("highest = '1'\nlowest = '1'", 2, 10, &["`highest`", "`lowest`"]),
        ("ties = \"first\"", 0, 11, &["`highest`", "`lowest`"]),
    ] {
        let dir = TestDir::new(&format!("{OFFICE}\n[policies.mine]\n{strategy_keys}\n"));
        let place = format!("office.toml:{}:{column}: ", header + line);
        assert_refused(dir.faxsim("run office.toml"), &place, names);
    }
    let dir = TestDir::new(&format!("{OFFICE}{STRATEGY_TABLE}"));
    for (option, name) in [
        ("policy=hardened/by-idle", "`hardened/by-idle`"),
        ("policy=patent/by-idle-shares", "`patent/by-idle-share`"),
        ("policies.by-idle-shre.highest=1", "`by-idle-share`"),
        ("policies.random.highest=1", "`random`"),
    ] {
        let output = dir.run(["run", "office.toml", "--set", option]);
        assert_refused(output, &format!("--set {option}: "), &[name]);
    }
}

#[test]
fn check_and_fuzz_logs_include_the_policy_definition() {
    let dir = TestDir::new(&format!("{OFFICE}{STRATEGY_TABLE}"));
    let check_command = "check --policy patent/by-idle-share --faults 0 --out found";
    let stderr = dir.faxsim(check_command).expect_error(2);
    assert!(
        stderr.contains("name the scenario file that defines its selection strategy"),
        "{stderr}"
    );
    assert_eq!(dir.faxsim(&format!("{check_command} --policies office.toml")).code, 1);
    let log_path = "found/patent-by-idle-share-every-job-completes.log";
    let text = fs::read_to_string(dir.path(log_path)).unwrap();
    let header = "policy = \"patent/by-idle-share\"\n\
                 policies.by-idle-share.highest = \"idle_lines * 1000 / lines\"\n";
    assert!(text.starts_with(header), "{text}");
    fs::remove_file(dir.path("office.toml")).unwrap();
    let replayed = dir.faxsim(&format!("replay {log_path}"));
    assert!(replayed.stderr.contains("every job completes"), "{replayed:?}");
    fs::write(dir.path("office.toml"), OFFICE).unwrap();
    let strategy_options = ["--set", "policy=patent/mine", "--set", "policies.mine.lowest=load"];
    let fuzz = ["fuzz", "office.toml", "--runs", "10", "--out", "by-chance"];
    assert_eq!(dir.run(fuzz.into_iter().chain(strategy_options)).code, 1);
    let written = file_names(&dir.path("by-chance"));
    let log_name = written
        .iter()
        .find(|name| name.contains(".log"))
        .expect("the fuzzer wrote a counterexample log");
    assert_eq!(dir.faxsim(&format!("replay by-chance/{log_name}")).code, 1);
}

/// By default, only servers with an idle line are candidates to take over a fax. Their queues are
/// all empty, so ranking them by the shortest or by the longest queue (`waiting`) gives the same
/// choices.
#[test]
fn identical_policies_get_a_hint_on_the_distinguishing_setting() {
    let dir = TestDir::new(
        "length = \"2 h\"\n[servers.s]\ncount = 3\nlines = 1\n[[traffic]]\nrate = \"150 /h\"\n\
         [policies.shortest]\nlowest = \"waiting\"\n[policies.longest]\nhighest = \"waiting\"\n",
    )
    .with_details();
    let command = "compare office.toml --policy hardened/shortest,hardened/longest --replications 2 --metric wait.mean";
    let text = dir.faxsim(command).expect_success();
    let setting = "settings.hardened.waits-at=\"shortest-queue\"";
    assert!(text.contains(setting), "{text}");
    let changed = format!("{command} --set {setting}");
    let text = dir.faxsim(&changed).expect_success();
    assert!(!text.contains("waits-at"), "{text}");
    for (command, is_identical) in [(command, true), (&changed, false)] {
        let answer = dir.faxsim(&format!("{command} --json")).json();
        assert_eq!(answer["findings"]["comparison"]["result"] == "identical", is_identical);
    }
}
