//! End-to-end tests of `faxsim test`: how expectations are evaluated and reported.
//!
//! A check is one thing that `faxsim test` evaluates, such as an expectation. In `OFFICE`, a peer
//! takes over one of the three faxes, so `takeovers` is 1.

use std::fs;
use std::process::Stdio;

use super::results::Verdict::{Failed, Invalid, Passed, Undecided, Vacuous};
use super::results::{TestResults, numbers_in, option_value};
use crate::cli::{CommandOutput, OFFICE, TestDir, native};
#[cfg(unix)]
use crate::cli::{endless_office, interrupt};
use crate::support::repository;

/// Returns an office scenario with random arrivals, so that results depend on the seed.
pub(super) fn busy_office() -> String {
    OFFICE.replace("\"20 min\"", "\"4 h\"").replace("at = [\"0 s\", \"1 s\"]", "rate = \"20 /h\"")
}

/// Returns `office` with one `[[expect]]` table for each table body in `expectations`.
pub(super) fn with_expectations(office: &str, expectations: &[&str]) -> String {
    let tables = expectations.iter().map(|body| format!("\n[[expect]]\n{body}\n"));
    format!("{office}{}", tables.collect::<String>())
}

/// Returns the 1-based number of the first line of `text` that contains `needle`.
fn line_of(text: &str, needle: &str) -> usize {
    text.lines().position(|line| line.contains(needle)).unwrap() + 1
}

impl CommandOutput {
    /// Asserts exit code `code` and an empty stderr, and returns stdout. `faxsim test` exits with 0
    /// if all checks pass, 1 if one fails, 2 for invalid input, 4 if a check is vacuous (has
    /// nothing to evaluate), and 5 if one is inconclusive.
    #[track_caller]
    pub(in crate::cli) fn expect_verdict(self, code: i32) -> String {
        assert_eq!((self.code, self.stderr.as_str()), (code, ""), "{}", self.stdout);
        self.stdout
    }
}

/// Tests `office` with these `expectations`.
fn test_expectations(office: &str, expectations: &[&str]) -> TestResults {
    TestDir::new(&with_expectations(office, expectations)).test("office.toml")
}

/// Returns the value of `metric` in the run that `command` makes.
fn metric_of_run(dir: &TestDir, command: &str, metric: &str) -> f64 {
    let results = dir.faxsim(&format!("{command} --json --causes none")).json();
    results["metrics"][metric].as_f64().expect(metric)
}

/// Runs `faxsim` with additional environment variables.
pub(super) fn run_with_env(
    dir: &TestDir,
    variables: &[(&str, &str)],
    command_line: &str,
) -> CommandOutput {
    let mut command = dir.command(command_line.split_whitespace());
    CommandOutput::from(command.envs(variables.iter().copied()).output().unwrap())
}

#[test]
fn passing_expectations_show_the_observed_value() {
    let claims = [
        ("lost", "== 0"),
        ("delivery_time.p95", "< 10 min"),
        ("server14.lines_busy.mean", "< 1 erlang"),
    ];
    let names = claims.map(|(metric, limit)| format!("{metric} {limit}"));
    let dir = TestDir::new(&with_expectations(OFFICE, &[&format!("that = {names:?}")]));
    dir.faxsim("test office.toml").expect_verdict(0);
    assert_eq!(dir.file_names(), ["office.toml"]);
    let results = dir.test("office.toml").expect_code(0);
    assert_eq!(results.verdicts(), [Passed; 3]);
    for (name, (metric, _)) in names.iter().zip(claims) {
        let seen = results.check_with(name).value();
        let expected = metric_of_run(&dir, "run office.toml", metric);
        // Times of over a minute are rounded to whole seconds.
        assert!((seen - expected).abs() <= 0.01 * expected, "{metric}: {seen}, not {expected}");
    }
}

#[test]
fn failing_expectation_shows_its_line_and_a_replay_command() {
    let office =
        with_expectations(OFFICE, &["that = \"offered == 3\"", "that = \"takeovers < 1\""]);
    let dir = TestDir::new(&office);
    let results = dir.test("office.toml").expect_code(1);
    assert_eq!(results.verdicts(), [Passed, Failed]);
    let failure = &results.checks[1];
    assert_eq!((failure.line, &*failure.seen), (Some(line_of(&office, "takeovers < 1")), "1"));
    assert_eq!(results.commands("run"), ["run office.toml"]);
    // The report includes the story (the event log in sentences) of the fax that a peer took over.
    let command = "trace office.toml --job 2 --format story";
    assert_eq!(results.commands("trace"), [command]);
    let story = dir.faxsim(command).expect_success();
    let story = story.lines().map(|line| format!("    {line}\n")).collect::<Vec<_>>().concat();
    assert!(results.output.stdout.contains(&story), "{results:#?}");
}

#[test]
fn mean_is_checked_by_confidence_interval_and_names_worst_seed() {
    let expectation = "that = [\"offered > 10\", \"offered > 500\"]\nreplications = 10";
    let dir = TestDir::new(&with_expectations(&busy_office(), &[expectation]));
    let results = dir.test("office.toml").expect_code(1);
    assert_eq!(results.verdicts(), [Passed, Failed]);
    let offered: Vec<_> = (1..=10)
        .map(|seed| metric_of_run(&dir, &format!("run office.toml --seed {seed}"), "offered"))
        .collect();
    let mean = offered.iter().sum::<f64>() / 10.0;
    assert!((results.checks[1].value() - mean).abs() < 0.01, "{mean}: {results:#?}");
    // The replay command reproduces the worst run.
    let replayed = metric_of_run(&dir, results.commands("run")[0], "offered");
    assert!(offered.iter().all(|&count| replayed <= count), "{replayed}: {offered:?}");
    // With the mean itself as the limit, the result is inconclusive.
    let inconclusive = format!("that = \"offered < {mean}\"\nreplications = 10");
    let results = test_expectations(&busy_office(), &[&inconclusive]).expect_code(5);
    assert_eq!(results.verdicts(), [Undecided]);
}

#[test]
fn exact_value_must_lie_in_the_confidence_interval() {
    // 20 faxes an hour for 4 hours make 80. An expectation with `~` states the exact theoretical
    // mean of a metric.
    let expectation = "that = [\"offered ~ 80\", \"offered ~ 120\"]\nreplications = 20";
    let office = with_expectations(&busy_office(), &[expectation]);
    let results = TestDir::new(&office).test("office.toml").expect_code(1);
    assert_eq!(results.verdicts(), [Passed, Failed]);
    assert_eq!(results.checks[1].line, Some(line_of(&office, "offered ~ 120")));
    // `allowance` is how far the exact value may lie outside the interval, as a fraction of that
    // value.
    let with_allowance = expectation.replace("replications", "allowance = 0.4\nreplications");
    let dir = TestDir::new(&with_expectations(&busy_office(), &[&with_allowance]));
    dir.faxsim("test office.toml").expect_verdict(0);
}

#[test]
fn full_option_uses_longer_runs_for_exact_values() {
    // `offered ~ 160` holds only for the 8 h of `[full]`. `within` is the maximum half-width of the
    // confidence interval, as a fraction of the exact value.
    let expectation = "that = \"offered ~ 160\"\nreplications = 5\nwithin = 0.2\n\n[full]\nlength = \"8 h\"\nreplications = 20";
    let dir = TestDir::new(&with_expectations(&busy_office(), &[expectation]));
    dir.faxsim("test office.toml").expect_verdict(1);
    let results = dir.test("office.toml --full").expect_code(0);
    assert_eq!(numbers_in(&results.checks[0].name), [160, 20], "the value and the runs");
    let strict_expectation = expectation.replace("within = 0.2", "within = 0.0001");
    let dir = TestDir::new(&with_expectations(&busy_office(), &[&strict_expectation]));
    let results = dir.test("office.toml --full").expect_code(5);
    // This is the half-width that is needed: 0.0001 of 160.
    assert!(results.output.stdout.contains(" 0.016"), "{results:#?}");
    assert_eq!(results.commands("run"), ["run office.toml --set \"length=8 h\""]);
}

#[test]
fn expectation_can_override_scenario_values() {
    let with_override = "that = \"offered > 100\"\nset = [\"length=40 h\"]\npolicy = [\"patent\"]";
    let results = test_expectations(&busy_office(), &["that = \"offered < 120\"", with_override]);
    assert_eq!(results.verdicts(), [Passed; 2]);
    // 20 faxes an hour make 800, with a standard deviation of 28 in one run.
    let offered = results.check_with("length=40 h").value();
    assert!((offered - 800.0).abs() < 28.0, "{offered}");
}

#[test]
fn expectation_can_list_other_policies() {
    let expectation =
        "that = \"takeovers > 0\"\npolicy = [\"patent\", \"hardened\", \"conventional\"]";
    let results = test_expectations(OFFICE, &[expectation]).expect_code(1);
    assert_eq!(results.verdicts(), [Passed, Passed, Failed]);
    for (policy, takeovers) in [("patent", "1"), ("hardened", "1"), ("conventional", "0")] {
        assert_eq!(results.check_with(policy).seen, takeovers);
    }
    assert_eq!(results.commands("run"), ["run office.toml --set policy=conventional"]);
}

#[test]
fn expectation_on_a_metric_without_a_value_is_vacuous() {
    // The office has neither internal traffic nor a fault.
    let claims = "that = ['internal.delivery_time.max < 1 h', 'outage.held == 0', 'internal.lost == 0', 'internal.offered == 0']";
    let results = test_expectations(OFFICE, &[claims]).expect_code(4);
    assert_eq!(results.verdicts(), [Vacuous, Vacuous, Vacuous, Passed]);
    let no_traffic_after_warm_up =
        OFFICE.replace("length = \"20 min\"", "length = \"20 min\"\nwarm-up = \"15 min\"");
    let results = test_expectations(&no_traffic_after_warm_up, &["that = \"lost == 0\""]);
    assert_eq!(results.expect_code(4).verdicts(), [Vacuous]);
}

#[test]
fn named_scenario_without_checks_is_vacuous() {
    let dir = TestDir::new(OFFICE);
    let results = dir.test("office.toml").expect_code(4);
    assert_eq!(results.verdicts(), [Vacuous]);
    assert_eq!(results.commands("test"), ["test office.toml --bless"]);
    // When a folder is tested, such a scenario is skipped.
    let stderr = dir.faxsim("test").expect_error(4);
    assert!(stderr.contains("[[expect]]"), "{stderr}");
    fs::write(dir.path("other.toml"), with_expectations(OFFICE, &["that = \"lost == 0\""]))
        .unwrap();
    assert_eq!(dir.test("").expect_code(0).verdicts(), [Passed]);
}

#[test]
fn invalid_scenario_is_reported_and_the_others_still_run() {
    let dir = TestDir::new(&with_expectations(OFFICE, &["that = \"lost == 0\""]));
    let invalid = with_expectations(OFFICE, &["that = \"delivery_time.p59 < 2 min\""]);
    fs::write(dir.path("wrong.toml"), &invalid).unwrap();
    let results = dir.test("").expect_code(2);
    assert_eq!(results.verdicts(), [Passed, Invalid]);
    let line = line_of(&invalid, "p59");
    let error = &results.checks[1];
    assert_eq!((&*error.file, error.line), ("wrong.toml", Some(line)));
    for expected in [&format!("wrong.toml:{line}:9:"), "`delivery_time.p59`", "`delivery_time.p50`"]
    {
        assert!(error.seen.contains(expected), "{error:?}");
    }
    // No filter hides an invalid scenario, because its expectations are unknown.
    assert_eq!(dir.test("--filter lost").expect_code(2).verdicts(), [Passed, Invalid]);
    let stderr = dir.faxsim("test nowhere").expect_error(2);
    assert!(stderr.starts_with("error: nowhere: "), "{stderr}");
}

#[test]
fn scenarios_with_checks_are_discovered_in_sorted_order() {
    let dir = TestDir::new(OFFICE);
    fs::write(dir.path("Cargo.toml"), "[package]\nname = \"expectation\"\n").unwrap();
    for folder in ["b", "a", ".hidden"] {
        fs::create_dir(dir.path(folder)).unwrap();
        let office = with_expectations(OFFICE, &["that = \"lost == 0\"", "that = \"late == 0\""]);
        fs::write(dir.path(folder).join("of.toml"), office).unwrap();
    }
    let all_checks = native(
        "a/of.toml: lost == 0\na/of.toml: late == 0\n\
         b/of.toml: lost == 0\nb/of.toml: late == 0\n",
    );
    assert_eq!(dir.faxsim("test --list").expect_success(), all_checks);
    assert_eq!(dir.faxsim("test ./ b a/of.toml --list").expect_success(), all_checks);
    let filtered = dir.faxsim(&native("test --list --filter b/of.toml")).expect_success();
    assert_eq!(filtered, native("b/of.toml: lost == 0\nb/of.toml: late == 0\n"));
    assert_eq!(dir.test("a b --filter late").expect_code(0).verdicts(), [Passed; 2]);
    let stderr = dir.faxsim("test --filter happiness").expect_error(4);
    assert!(stderr.contains("`happiness`"), "{stderr}");
    // The output must not depend on the order in which threads finish.
    let outputs: Vec<_> = (0..5).map(|_| dir.faxsim("test").expect_verdict(0)).collect();
    assert!(outputs.iter().all(|output| *output == outputs[0]));
}

#[test]
fn rerun_failed_repeats_only_the_failed_checks() {
    let expectations = ["that = \"lost == 0\"", "that = \"takeovers == 0\""];
    let dir = TestDir::new(&with_expectations(OFFICE, &expectations));
    let stderr = dir.faxsim("test --rerun-failed").expect_error(4);
    assert!(stderr.contains("--rerun-failed"), "{stderr}");
    // The failed checks are recorded in `.faxsim-failed`, except under CI.
    run_with_env(&dir, &[("CI", "true")], "test").expect_verdict(1);
    assert_eq!(dir.file_names(), ["office.toml"]);
    dir.faxsim("test").expect_verdict(1);
    assert_eq!(dir.file_names(), [".faxsim-failed", "office.toml"]);
    // A failed check stays on record if this run does not include it.
    dir.faxsim("test --filter lost").expect_verdict(0);
    let failed = dir.faxsim("test --rerun-failed --list").expect_success();
    assert_eq!(failed, "office.toml: takeovers == 0\n");
    let fixed = with_expectations(OFFICE, &expectations)
        .replace("lan = \"lan1\"\n[servers.server15]", {
            "lan = \"lan1\"\nlines = 2\n[servers.server15]"
        });
    fs::write(dir.path("office.toml"), fixed).unwrap();
    assert_eq!(dir.test("--rerun-failed").expect_code(0).verdicts(), [Passed]);
    assert_eq!(dir.file_names(), ["office.toml"]);
}

#[test]
fn ci_gets_junit_xml_and_annotations() {
    let office = with_expectations(OFFICE, &["that = \"lost == 0\"", "that = \"takeovers < 1\""]);
    let dir = TestDir::new(&office);
    let text = dir.faxsim("test --junit results.xml").expect_verdict(1);
    assert!(!text.contains("::error"), "{text}");
    let xml = fs::read_to_string(dir.path("results.xml")).unwrap();
    let case = "<testcase name=\"lost == 0\" classname=\"office\" time=\"0.";
    assert!(xml.contains(case), "{xml}");
    assert_eq!(xml.matches("<failure message=\"1\" type=\"FAIL\">").count(), 1, "{xml}");
    let text = run_with_env(&dir, &[("GITHUB_ACTIONS", "true")], "test").expect_verdict(1);
    let line = line_of(&office, "takeovers < 1");
    let annotation = format!("::error file=office.toml,line={line},title=FAIL%3A takeovers < 1::");
    assert!(text.lines().any(|line| line.starts_with(&annotation)), "{text}");
    // Paths are relative to the repository root.
    fs::create_dir(dir.path("sub")).unwrap();
    fs::rename(dir.path("office.toml"), dir.path("sub/office.toml")).unwrap();
    let root = dir.path("").into_os_string().into_string().unwrap();
    let mut command = dir.command(["test", "office.toml"]);
    let github = [
        ("GITHUB_ACTIONS", "true"),
        ("GITHUB_WORKSPACE", &root),
        ("GITHUB_STEP_SUMMARY", "../summary.md"),
    ];
    let output =
        CommandOutput::from(command.current_dir(dir.path("sub")).envs(github).output().unwrap());
    let text = output.expect_verdict(1);
    assert!(text.contains("\n::error file=sub/office.toml,line="), "{text}");
    let summary = fs::read_to_string(dir.path("summary.md")).unwrap();
    assert_eq!(summary.matches("<details>").count(), 1, "{summary}");
    assert!(summary.contains("<code>sub/office.toml:") && summary.contains("takeovers &lt; 1"));
    fs::rename(dir.path("sub/office.toml"), dir.path("office.toml")).unwrap();
    let output = dir.faxsim("test --junit office.toml/results.xml");
    assert_eq!(output.code, 6, "{}", output.stderr);
    let stderr = dir.faxsim("test --junit office.toml").expect_error(2);
    assert!(stderr.contains("office.toml"), "{stderr}");
    assert_eq!(fs::read_to_string(dir.path("office.toml")).unwrap(), office);
}

#[test]
#[cfg(unix)]
fn interrupted_test_reports_what_it_has_found() {
    use std::io::{BufRead as _, BufReader};

    let search = "check = { servers = 3, faxes = 2, faults = 2 }";
    for (endless, keys) in
        [(endless_office(), "that = 'lost == 0'"), (crate::cli::office_under("hardened"), search)]
    {
        let dir = TestDir::new(&with_expectations(&endless, &[keys]));
        fs::write(dir.path("fails.toml"), with_expectations(OFFICE, &["that = 'takeovers == 0'"]))
            .unwrap();
        let mut command =
            dir.command(["test", "fails.toml", "office.toml", "--junit", "results.xml"]);
        command.envs([("GITHUB_ACTIONS", "true"), ("GITHUB_STEP_SUMMARY", "summary.md")]);
        let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        let mut first_result = String::new();
        BufReader::new(child.stdout.as_mut().unwrap()).read_line(&mut first_result).unwrap();
        let output = interrupt(child);
        assert_eq!(output.code, 130);
        assert!(output.stdout.contains("::error file=fails.toml,line="), "{output:?}");
        let read = |name| fs::read_to_string(dir.path(name)).unwrap();
        assert!(read("summary.md").contains("takeovers == 0"));
        let junit = read("results.xml");
        assert_eq!(["<failure", "<error"].map(|tag| junit.matches(tag).count()), [1, 1], "{junit}");
    }
}

#[test]
#[cfg(unix)]
fn interrupt_stops_the_run_and_writes_nothing() {
    let dir = TestDir::new(&with_expectations(&endless_office(), &["that = \"lost == 0\""]));
    let mut command = dir.command(["test", "office.toml", "--bless"]);
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // Wait for the SIGINT handler to be installed; before that, the signal would kill the process.
    std::thread::sleep(std::time::Duration::from_millis(500));
    let output = interrupt(child);
    assert_eq!(
        (output.code, output.stdout.as_str(), output.stderr.as_str()),
        (130, "", "interrupted\n")
    );
    assert_eq!(dir.file_names(), ["office.toml"]);
}

#[test]
fn invalid_scenario_in_a_folder_is_not_skipped() {
    let dir = TestDir::new(&with_expectations(OFFICE, &["that = \"lost == 0\""]));
    fs::write(dir.path("misspelt.toml"), format!("{OFFICE}\n[[expects]]\nthat = 1\n")).unwrap();
    fs::write(dir.path("without.toml"), OFFICE).unwrap();
    let results = dir.test("").expect_code(2);
    assert_eq!(results.verdicts(), [Invalid, Passed]);
    let error = &results.checks[0];
    assert!(error.file == "misspelt.toml" && error.seen.contains("`expects`"), "{error:?}");
}

#[test]
fn scenarios_are_discovered_in_any_encoding_and_line_ending() {
    let dir = TestDir::new(&with_expectations(OFFICE, &["that = \"lost == 0\""]));
    let text = fs::read_to_string(dir.path("office.toml")).unwrap();
    let utf16: Vec<_> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(dir.path("utf16.toml"), [b"\xff\xfe", &utf16[..]].concat()).unwrap();
    fs::write(dir.path("mac.toml"), text.replace('\n', "\r")).unwrap();
    assert_eq!(dir.test(".").expect_code(0).verdicts(), [Passed; 3]);

    fs::write(dir.path("utf16.toml"), utf16).unwrap();
    let results = dir.test(".").expect_code(2);
    assert_eq!(results.verdicts(), [Passed, Passed, Invalid]);
    assert!(results.checks[2].seen.contains("UTF-16"), "{results:#?}");
}

/// A failed check stays on the rerun list after its text is edited, until it passes.
#[test]
fn rerun_failed_includes_a_check_whose_limit_changed() {
    let dir = TestDir::new(&with_expectations(OFFICE, &["that = \"takeovers == 0\""]));
    dir.faxsim("test").expect_verdict(1);
    fs::write(dir.path("office.toml"), with_expectations(OFFICE, &["that = \"takeovers <= 1\""]))
        .unwrap();
    let stderr = dir.faxsim("test --rerun-failed --filter lost").expect_error(4);
    assert!(stderr.contains("`lost`"), "{stderr}");
    dir.faxsim("test --rerun-failed").expect_verdict(0);
    assert_eq!(dir.file_names(), ["office.toml"]);
}

#[test]
fn broken_pipe_does_not_change_the_verdict() {
    let dir = TestDir::new(&with_expectations(OFFICE, &["that = \"takeovers == 0\""]));
    let mut command = dir.command(["test", "--junit", "results.xml"]);
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    drop(child.stdout.take());
    let output = CommandOutput::from(child.wait_with_output().unwrap());
    assert_eq!((output.code, output.stderr.as_str()), (1, ""));
    assert!(dir.path("results.xml").exists());
}

#[test]
fn failing_metric_names_an_example_fax() {
    // The remote fax machine has one line, which the first fax occupies for more than a minute.
    let office = OFFICE.replace("lines = 2", "lines = 1");
    for (condition, expected_job) in [
        ("delivery_time.max < 1 s", Some("3")),
        ("incoming.delivery_time.max < 1 s", Some("3")),
        ("within(1 min) >= 99 %", Some("2")),
        ("out.takeovers.share > 2", None),
        ("late > 3", None),
        ("result_time.max < 1 s", Some("2")),
        ("server14.lines_busy.max < 1", None),
    ] {
        let results =
            test_expectations(&office, &[&format!("that = \"{condition}\"")]).expect_code(1);
        let example_job =
            results.commands("trace").pop().and_then(|trace| option_value(trace, "--job"));
        assert_eq!(example_job, expected_job, "{results:#?}");
    }
    // With several replications, the example fax comes from the worst run.
    let expectation = "that = \"delivery_time.max < 1 s\"\nreplications = 5";
    let results = test_expectations(&busy_office(), &[expectation]).expect_code(1);
    let worst_seed = option_value(results.commands("run")[0], "--seed").unwrap();
    assert_eq!(option_value(results.commands("trace")[0], "--seed"), Some(worst_seed));
}

#[test]
fn set_option_applies_to_all_scenarios() {
    // With the golden record (the stored results of a run) that `--bless` writes, there are two
    // checks. `--set` skips the golden one.
    let dir = TestDir::new(&with_expectations(OFFICE, &["that = \"takeovers == 0\""]));
    dir.faxsim("test office.toml --filter golden --bless").expect_verdict(0);
    assert_eq!(dir.test("").expect_code(1).verdicts(), [Failed, Passed]);
    assert_eq!(dir.test("--set policy=conventional").expect_code(0).verdicts(), [Passed]);
    let results = dir.test("--set policy=hardened").expect_code(1);
    assert_eq!(results.commands("run"), ["run office.toml --set policy=hardened"]);
    let results = dir.test("--set server99.lines=3").expect_code(2);
    assert!(results.checks[0].seen.contains("`server99`"), "{results:#?}");
    dir.faxsim("test --set policy=hardened --bless").expect_error(2);
}

/// An expectation names a message either by its one-letter type code from the patent, or in full as
/// "sender receiver letter medium".
#[test]
fn message_expectation_requires_the_given_order() {
    let dir_expecting =
        |expectation: &str| TestDir::new(&with_expectations(OFFICE, &[expectation]));
    for messages in ["[\"a\", \"m\"]", "\"k\"", "[\"i\", \"server15 server14 j lan\", \"m\"]"] {
        dir_expecting(&format!("messages = {messages}")).faxsim("test").expect_verdict(0);
    }
    let dir =
        dir_expecting("messages = [\"i\", \"j\", \"server14 server15 i lan\"]\nreplications = 2");
    let results = dir.test("").expect_code(1);
    assert!(results.checks[0].seen.contains("server14 server15 i lan"), "{results:#?}");
    assert_eq!(results.commands("run"), ["run office.toml --seed 1"]);
    assert_eq!(option_value(results.commands("trace")[0], "--job"), Some("2"));
    let results = dir_expecting("messages = \"w\"").test("").expect_code(1);
    assert_eq!(results.commands("trace").len(), 0, "no fax comes near");
    for (messages, column, offender) in [
        ("\"s\"", ":12: ", "`s`"),
        ("\"a b\"", ":12: ", "`a b`"),
        ("\"pc52 server41 a lan\"", ":12: ", "`server41`"),
        ("[]", ":1: ", "`that = ...`"),
    ] {
        let results = dir_expecting(&format!("messages = {messages}")).test("").expect_code(2);
        let error = &results.checks[0].seen;
        assert!(error.contains(column) && error.contains(offender), "{error}");
    }
}

/// In a suggested command, a file named `-x.toml` must appear as `./-x.toml`.
#[test]
fn suggested_commands_do_not_mistake_files_for_options() {
    let dir = TestDir::new("");
    fs::write(dir.path("-x.toml"), with_expectations(OFFICE, &["that = \"lost == 7\""])).unwrap();
    let results = dir.test("-- -x.toml").expect_code(1);
    let command = results.commands("run")[0];
    assert_eq!(command, "run ./-x.toml");
    dir.faxsim(command).expect_success();
}

#[test]
fn the_sample_workflows_work() {
    let dir = TestDir::new(OFFICE);
    fs::create_dir(dir.path("scenarios")).unwrap();
    let office = with_expectations(OFFICE, &["that = \"lost == 0\""]);
    fs::write(dir.path("scenarios/office.toml"), office).unwrap();
    let mut commands = Vec::new();
    for (workflow_path, command_count) in
        [("docs/scenarios.yml", 1), ("docs/scenarios.gitlab-ci.yml", 1)]
    {
        let workflow = fs::read_to_string(repository().join(workflow_path)).unwrap();
        // A workflow must not rely on repository variables, because they are empty in builds of a
        // fork's branch.
        assert!(!workflow.contains("vars."), "{workflow_path}");
        let faxsim_lines = workflow.lines().filter_map(|line| {
            let line = line.trim().trim_start_matches("- ").trim_start_matches("run: ");
            line.strip_prefix("bin/").unwrap_or(line).strip_prefix("faxsim ")
        });
        let previous_count = commands.len();
        commands.extend(faxsim_lines.map(str::to_owned));
        assert_eq!(commands.len() - previous_count, command_count, "{commands:?}");
    }
    // A command of both workflows runs once.
    let mut seen = std::collections::BTreeSet::new();
    commands.retain(|command| seen.insert(command.clone()));
    for command in commands {
        let output = dir.faxsim(&command);
        assert_eq!(output.code, 0, "{command}: {}{}", output.stdout, output.stderr);
    }
}

/// The reports of checks are worded while their runs are evaluated, so this snapshot needs runs.
#[test]
fn wording_of_the_reports_of_checks() {
    let claims = "that = ['server14.disk.max <= 20 MiB', 'outage.held == 0', 'internal.lost == 0', 'offered > 3']";
    let dir = TestDir::new(&with_expectations(OFFICE, &[claims, "messages = 'w'"]));
    dir.faxsim("test office.toml --filter golden --bless").expect_verdict(0);
    let golden = fs::read_to_string(dir.path("office.golden")).unwrap();
    fs::write(dir.path("office.golden"), golden.replace("\nlate = 0\n", "\nlate = 1\n")).unwrap();
    fs::write(
        dir.path("office.letters"),
        "# A comment\npc52 server14 a lan\n...\npc52 server15 a lan\n",
    )
    .unwrap();
    let sampled = "that = ['offered > 500', 'offered < 81', 'offered ~ 81']\nreplications = 10";
    let random = with_expectations(&busy_office(), &[sampled, "that = 'lost == 0'"]);
    fs::write(dir.path("random.toml"), random).unwrap();
    fs::write(dir.path("unchecked.toml"), OFFICE).unwrap();
    for (name, busy) in [("some-fail.toml", 0.25), ("most-fail.toml", 0.9)] {
        let site = format!(
            "length = '2 h'\nservers.fax = {{ lines = 9, dials = 1 }}\nfacsimiles.remote = {{ lines = 99, busy = {busy} }}\n\
             traffic = [{{ rate = '60 /h' }}]\nexpect = [{{ that = 'wait.max < 1 min', replications = 1 }}]\n"
        );
        fs::write(dir.path(name), site).unwrap();
    }
    insta::assert_snapshot!(dir.faxsim("test . unchecked.toml").expect_verdict(1));
}
