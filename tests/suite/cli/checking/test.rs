//! End-to-end tests of `faxsim test`: how expectations are evaluated and reported.
//!
//! A check is one thing that `faxsim test` evaluates, such as an expectation. In `OFFICE`, a peer
//! takes over one of the three faxes, so `takeovers` is 1.

use std::fs;
use std::process::Stdio;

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
    let office = with_expectations(
        OFFICE,
        &[
            "that = \"lost == 0\"",
            "that = \"delivery_time.p95 < 10 min\"",
            "that = \"server14.disk.max <= 20 MiB\"",
            "that = \"server14.lines_busy.mean < 1 erlang\"",
        ],
    );
    let dir = TestDir::new(&office);
    let text = dir.faxsim("test office.toml").expect_verdict(0);
    let lines: Vec<_> = text.lines().collect();
    assert_eq!(lines[0], "ok    office.toml: lost == 0: 0");
    assert!(lines[1].starts_with("ok    office.toml: delivery_time.p95 < 10 min: "), "{text}");
    assert!(lines[1].ends_with(" s") && lines[2].ends_with(" B"), "{text}");
    assert!(lines[3].ends_with(" erlang"), "{text}");
    assert_eq!(lines[4..], ["", "4 passed"]);
    assert_eq!(dir.file_names(), ["office.toml"]);
}

#[test]
fn failing_expectation_shows_its_line_and_a_replay_command() {
    let office =
        with_expectations(OFFICE, &["that = \"offered == 3\"", "that = \"takeovers < 1\""]);
    let dir = TestDir::new(&office);
    let text = dir.faxsim("test office.toml").expect_verdict(1);
    let line = line_of(&office, "takeovers < 1");
    // The report includes the story (the event log in sentences) of the fax that a peer took over.
    let command = "trace office.toml --job 2 --format story";
    let story = dir.faxsim(command).expect_success();
    let story = story.lines().map(|line| format!("    {line}\n")).collect::<Vec<_>>().concat();
    let report = format!(
        "\nFAIL office.toml:{line}: takeovers < 1\n  expected  takeovers < 1\n  seen      1\n  \
         replay    faxsim run office.toml\n  fax       job 2, from faxsim {command}\n{story}\n\
         1 passed, 1 failed\n"
    );
    assert!(text.ends_with(&report), "{text}");
}

#[test]
fn mean_is_checked_by_confidence_interval_and_names_worst_seed() {
    let dir = TestDir::new(&with_expectations(
        &busy_office(),
        &[
            "that = \"offered > 10\"\nreplications = 10",
            "that = \"offered > 500\"\nreplications = 10",
        ],
    ));
    let text = dir.faxsim("test office.toml").expect_verdict(1);
    assert!(text.starts_with("ok    office.toml: offered > 10, mean of 10 runs: "), "{text}");
    let failure_report = text.split("\n\nFAIL ").nth(1).unwrap();
    assert!(failure_report.contains("\n  expected  offered > 500, mean of 10 runs\n"), "{text}");
    assert!(failure_report.contains(", 95 % interval "), "{text}");
    // The replay command reproduces the worst run.
    let worst = failure_report.lines().find_map(|line| line.strip_prefix("  worst     ")).unwrap();
    let (value, seed) = worst.split_once(", with seed ").unwrap();
    assert!(
        failure_report.contains(&format!("  replay    faxsim run office.toml --seed {seed}\n"))
    );
    dir.faxsim(&format!("run office.toml --seed {seed} --out out")).expect_success();
    let metrics = fs::read_to_string(dir.path("out/data/metrics.csv")).unwrap();
    assert!(metrics.contains(&format!("\noffered,{value},faxes\n")), "{worst}\n{metrics}");
    // With the mean itself as the limit, the result is inconclusive.
    let mean = failure_report.split("seen      ").nth(1).unwrap().split(',').next().unwrap();
    let inconclusive_expectation = format!("that = \"offered < {mean}\"\nreplications = 10");
    let dir = TestDir::new(&with_expectations(&busy_office(), &[&inconclusive_expectation]));
    let text = dir.faxsim("test office.toml").expect_verdict(5);
    assert!(text.starts_with("NOT DECIDED  office.toml: "), "{text}");
    assert!(text.contains("\n  fix       set `replications` above 10"), "{text}");
    assert!(text.ends_with("\n1 not decided\n"), "{text}");
}

#[test]
fn exact_value_must_lie_in_the_confidence_interval() {
    // 20 faxes an hour for 4 hours make 80. An expectation with `~` states the exact theoretical
    // mean of a metric.
    let expectation = "that = [\"offered ~ 80\", \"offered ~ 120\"]\nreplications = 20";
    let office = with_expectations(&busy_office(), &[expectation]);
    let dir = TestDir::new(&office);
    let text = dir.faxsim("test office.toml").expect_verdict(1);
    assert!(text.starts_with("ok    office.toml: offered ~ 80, mean of 20 runs: "), "{text}");
    assert!(text.contains(", 99 % interval "), "{text}");
    let line = line_of(&office, "offered ~ 120");
    let failure_heading = format!("\nFAIL office.toml:{line}: offered ~ 120, mean of 20 runs\n");
    assert!(text.contains(&failure_heading), "{text}");
    assert!(text.ends_with("\n1 passed, 1 failed\n"), "{text}");
    assert!(!text.contains("sampling error"), "the miss is too large for sampling error: {text}");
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
    let text = dir.faxsim("test office.toml --full").expect_verdict(0);
    assert!(text.starts_with("ok    office.toml: offered ~ 160, mean of 20 runs: "), "{text}");
    let strict_expectation = expectation.replace("within = 0.2", "within = 0.0001");
    let dir = TestDir::new(&with_expectations(&busy_office(), &[&strict_expectation]));
    let text = dir.faxsim("test office.toml --full").expect_verdict(5);
    assert!(text.contains(
        "  fix       use more or longer runs: the confidence interval must be within 0.016"
    ));
    assert!(text.contains("  replay    faxsim run office.toml --set \"length=8 h\"\n"), "{text}");
}

#[test]
fn expectation_can_override_scenario_values() {
    let with_override = "that = \"offered > 100\"\nset = [\"length=40 h\"]\npolicy = [\"patent\"]";
    let dir = TestDir::new(&with_expectations(
        &busy_office(),
        &["that = \"offered < 120\"", with_override],
    ));
    let text = dir.faxsim("test office.toml").expect_verdict(0);
    assert!(
        text.contains("\nok    office.toml: offered > 100, length=40 h, under patent: "),
        "{text}"
    );
}

#[test]
fn expectation_can_list_other_policies() {
    let expectation =
        "that = \"takeovers > 0\"\npolicy = [\"patent\", \"hardened\", \"conventional\"]";
    let dir = TestDir::new(&with_expectations(OFFICE, &[expectation]));
    let text = dir.faxsim("test office.toml").expect_verdict(1);
    let verdicts: Vec<_> = text.lines().take(3).collect();
    assert_eq!(
        verdicts,
        [
            "ok    office.toml: takeovers > 0, under patent: 1",
            "ok    office.toml: takeovers > 0, under hardened: 1",
            "FAIL  office.toml: takeovers > 0, under conventional: 0",
        ]
    );
    assert!(
        text.contains("replay    faxsim run office.toml --set policy=conventional\n"),
        "{text}"
    );
}

#[test]
fn expectation_on_a_metric_without_a_value_is_vacuous() {
    let expectation = "that = \"internal.delivery_time.max < 1 h\"";
    let text = TestDir::new(&with_expectations(OFFICE, &[expectation]))
        .faxsim("test office.toml")
        .expect_verdict(4);
    assert!(text.contains("seen      internal.delivery_time.max has no value"), "{text}");
    let text = TestDir::new(&with_expectations(OFFICE, &["that = \"outage.held == 0\""]))
        .faxsim("test office.toml")
        .expect_verdict(4);
    assert!(text.contains("outage.held has no value, because no fault is active"), "{text}");
    // Without internal traffic, `internal.lost` has no value.
    let internal = ["that = \"internal.lost == 0\"", "that = \"internal.offered == 0\""];
    let text = TestDir::new(&with_expectations(OFFICE, &internal))
        .faxsim("test office.toml")
        .expect_verdict(4);
    assert!(text.contains("seen      internal.lost has no value"), "{text}");
    assert!(text.contains("ok    office.toml: internal.offered == 0: 0\n"), "{text}");
    let no_traffic_after_warm_up =
        OFFICE.replace("length = \"20 min\"", "length = \"20 min\"\nwarm-up = \"15 min\"");
    let text =
        TestDir::new(&with_expectations(&no_traffic_after_warm_up, &["that = \"lost == 0\""]))
            .faxsim("test")
            .expect_verdict(4);
    assert!(text.contains("\n  seen      no faxes were submitted\n"), "{text}");
}

#[test]
fn named_scenario_without_checks_is_vacuous() {
    let dir = TestDir::new(OFFICE);
    let text = dir.faxsim("test office.toml").expect_verdict(4);
    let expected = "\nVACUOUS office.toml: scenario\n  the scenario has no expectations and no golden record; \
                add an [[expect]] table, or run\n  faxsim test office.toml --bless\n";
    assert!(text.contains(expected), "{text}");
    // When a folder is tested, such a scenario is skipped.
    let stderr = dir.faxsim("test").expect_error(4);
    assert!(stderr.contains("add [[expect]] to a scenario"), "{stderr}");
    fs::write(dir.path("other.toml"), with_expectations(OFFICE, &["that = \"lost == 0\""]))
        .unwrap();
    let text = dir.faxsim("test").expect_verdict(0);
    assert!(text.ends_with("\n1 passed\n"), "{text}");
}

#[test]
fn invalid_scenario_is_reported_and_the_others_still_run() {
    let dir = TestDir::new(&with_expectations(OFFICE, &["that = \"lost == 0\""]));
    let invalid = with_expectations(OFFICE, &["that = \"delivery_time.p59 < 2 min\""]);
    fs::write(dir.path("wrong.toml"), &invalid).unwrap();
    let text = dir.faxsim("test").expect_verdict(2);
    let line = line_of(&invalid, "p59");
    let expected = format!(
        "\nWRONG wrong.toml:{line}: scenario\n  wrong.toml:{line}:9: unknown metric \
         `delivery_time.p59`; did you mean `delivery_time.p50`?\n"
    );
    assert!(text.contains(&expected), "{text}");
    assert!(text.ends_with("\n1 passed, 1 invalid\n"), "{text}");
    // No filter hides an invalid scenario, because its expectations are unknown.
    let text = dir.faxsim("test --filter lost").expect_verdict(2);
    assert!(text.ends_with("\n1 passed, 1 invalid\n"), "{text}");
    let stderr = dir.faxsim("test nowhere").expect_error(2);
    assert_eq!(stderr, "error: nowhere: no such file or folder\n");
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
    let text = dir.faxsim("test a b --filter late").expect_verdict(0);
    assert!(text.ends_with("\n2 passed\n"), "{text}");
    let stderr = dir.faxsim("test --filter happiness").expect_error(4);
    assert!(stderr.contains("no check has `happiness` in its name"), "{stderr}");
    // The output must not depend on the order in which threads finish.
    let outputs: Vec<_> = (0..5).map(|_| dir.faxsim("test").expect_verdict(0)).collect();
    assert!(outputs.iter().all(|output| *output == outputs[0]));
}

#[test]
fn rerun_failed_repeats_only_the_failed_checks() {
    let expectations = ["that = \"lost == 0\"", "that = \"takeovers == 0\""];
    let dir = TestDir::new(&with_expectations(OFFICE, &expectations));
    let stderr = dir.faxsim("test --rerun-failed").expect_error(4);
    assert!(stderr.contains("omit --rerun-failed"), "{stderr}");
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
    let text = dir.faxsim("test --rerun-failed").expect_verdict(0);
    assert!(text.ends_with("\n1 passed\n"), "{text}");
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
    assert!(
        xml.contains("<failure message=\"1\" type=\"FAIL\">expected  takeovers &lt; 1"),
        "{xml}"
    );
    let text = run_with_env(&dir, &[("GITHUB_ACTIONS", "true")], "test").expect_verdict(1);
    let line = line_of(&office, "takeovers < 1");
    let annotation = format!(
        "::error file=office.toml,line={line},title=FAIL%3A takeovers < 1::\
         expected  takeovers < 1%0Aseen      1%0A"
    );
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
    assert!(summary.starts_with("### faxsim test: 1 passed, 1 failed\n"), "{summary}");
    assert!(summary.contains("<code>sub/office.toml:") && summary.contains("takeovers &lt; 1"));
    fs::rename(dir.path("sub/office.toml"), dir.path("office.toml")).unwrap();
    let output = dir.faxsim("test --junit office.toml/results.xml");
    assert_eq!(output.code, 6, "{}", output.stderr);
    let stderr = dir.faxsim("test --junit office.toml").expect_error(2);
    assert!(stderr.contains("office.toml exists and is not an unedited JUnit report"), "{stderr}");
    assert_eq!(fs::read_to_string(dir.path("office.toml")).unwrap(), office);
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
    let text = dir.faxsim("test").expect_verdict(2);
    assert!(text.contains("misspelt.toml: scenario: ") && text.contains("`expects`"), "{text}");
    assert!(text.ends_with("\n1 passed, 1 invalid\n"), "{text}");
}

#[test]
fn scenarios_are_discovered_in_any_encoding_and_line_ending() {
    let dir = TestDir::new(&with_expectations(OFFICE, &["that = \"lost == 0\""]));
    let text = fs::read_to_string(dir.path("office.toml")).unwrap();
    let utf16: Vec<_> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(dir.path("utf16.toml"), [b"\xff\xfe", &utf16[..]].concat()).unwrap();
    fs::write(dir.path("mac.toml"), text.replace('\n', "\r")).unwrap();
    let stdout = dir.faxsim("test .").expect_verdict(0);
    assert!(stdout.ends_with("\n3 passed\n"), "{stdout}");

    fs::write(dir.path("utf16.toml"), utf16).unwrap();
    let stdout = dir.faxsim("test .").expect_verdict(2);
    assert!(stdout.contains("UTF-16 without a byte order mark"), "{stdout}");
    assert!(stdout.ends_with("\n2 passed, 1 invalid\n"), "{stdout}");
}

/// A failed check stays on the rerun list after its text is edited, until it passes.
#[test]
fn rerun_failed_includes_a_check_whose_limit_changed() {
    let dir = TestDir::new(&with_expectations(OFFICE, &["that = \"takeovers == 0\""]));
    dir.faxsim("test").expect_verdict(1);
    fs::write(dir.path("office.toml"), with_expectations(OFFICE, &["that = \"takeovers <= 1\""]))
        .unwrap();
    let stderr = dir.faxsim("test --rerun-failed --filter lost").expect_error(4);
    assert!(stderr.contains("no failed check has `lost` in its name"), "{stderr}");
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
        ("delivery_time.max < 1 s", Some(3)),
        ("incoming.delivery_time.max < 1 s", Some(3)),
        ("within(1 min) >= 99 %", Some(2)),
        ("out.takeovers.share > 2", None),
        ("late > 3", None),
        ("result_time.max < 1 s", Some(2)),
        ("server14.lines_busy.max < 1", None),
    ] {
        let dir = TestDir::new(&with_expectations(&office, &[&format!("that = \"{condition}\"")]));
        let text = dir.faxsim("test office.toml").expect_verdict(1);
        let example_job = text.split("\n  fax       job ").nth(1);
        let example_job =
            example_job.map(|rest| rest.split(',').next().unwrap().parse::<u32>().unwrap());
        assert_eq!(example_job, expected_job, "{text}");
    }
    // With several replications, the example fax comes from the worst run.
    let expectation = "that = \"delivery_time.max < 1 s\"\nreplications = 5";
    let text = TestDir::new(&with_expectations(&busy_office(), &[expectation]))
        .faxsim("test")
        .expect_verdict(1);
    let seed = text.split(", with seed ").nth(1).unwrap().lines().next().unwrap();
    let expected = format!(", from faxsim trace office.toml --seed {seed} --job ");
    assert!(text.contains(&expected), "{text}");
}

#[test]
fn set_option_applies_to_all_scenarios() {
    // With the golden record (the stored results of a run) that `--bless` writes, there are two
    // checks. `--set` skips the golden one.
    let dir = TestDir::new(&with_expectations(OFFICE, &["that = \"takeovers == 0\""]));
    dir.faxsim("test office.toml --filter golden --bless").expect_verdict(0);
    assert!(dir.faxsim("test").expect_verdict(1).ends_with("\n1 passed, 1 failed\n"));
    let text = dir.faxsim("test --set policy=conventional").expect_verdict(0);
    assert_eq!(text, "ok    office.toml: takeovers == 0: 0\n\n1 passed\n");
    let text = dir.faxsim("test --set policy=hardened").expect_verdict(1);
    assert!(text.contains("  replay    faxsim run office.toml --set policy=hardened\n"), "{text}");
    let text = dir.faxsim("test --set server99.lines=3").expect_verdict(2);
    assert!(text.contains("`server99` is neither a key nor a name"), "{text}");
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
    let text = dir.faxsim("test").expect_verdict(1);
    let check_name = "a fax with i, then j, then server14 server15 i lan, in each of 2 runs";
    let report = format!(
        ": {check_name}\n  expected  a fax with i, then j, then server14 server15 i lan\n  seen      job 2 has j, and no \
         server14 server15 i lan after it\n  replay    faxsim run office.toml --seed 1\n  fax       job 2, "
    );
    assert!(text.contains(&report), "{text}");
    let text = dir_expecting("messages = \"w\"").faxsim("test").expect_verdict(1);
    assert!(text.contains("\n  seen      no fax has w\n"), "{text}");
    for (messages, expected) in [
        ("\"s\"", ":12: no message about a fax has the letter `s`; "),
        (
            "\"a b\"",
            ":12: `a b` is not a message; expected a message such as \"pc52 server14 a lan\"",
        ),
        (
            "\"pc52 server41 a lan\"",
            ":12: unknown client, server, queue or remote fax machine `server41`",
        ),
        ("[]", "this expectation is empty; add `that = ...`"),
    ] {
        let text =
            dir_expecting(&format!("messages = {messages}")).faxsim("test").expect_verdict(2);
        assert!(text.contains(expected), "{expected}: {text}");
    }
}

/// In a suggested command, a file named `-x.toml` must appear as `./-x.toml`.
#[test]
fn suggested_commands_do_not_mistake_files_for_options() {
    let dir = TestDir::new("");
    fs::write(dir.path("-x.toml"), with_expectations(OFFICE, &["that = \"lost == 7\""])).unwrap();
    let text = dir.faxsim("test -- -x.toml").expect_verdict(1);
    let (_, command) = text.split_once("  replay    faxsim ").unwrap();
    let command = command.lines().next().unwrap();
    assert!(command.starts_with("run ./-x.toml"), "{text}");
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
