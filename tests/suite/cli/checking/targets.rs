//! A target means the same in `test`, `compare`, `plan` and `failover`.

use std::fs;

use serde_json::Value as Json;

use super::results::Verdict;
use crate::cli::TestDir;
use crate::support::size::quick_or_full;

/// Most calls come in one hour, so the day's share hides that of the peak.
const PEAKED_DAY: &str = "length = '12 h'\nservers.fax.lines = 6\n\
    documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
    [[traffic]]\nfrom = 'remote'\nredials = 0\n\
    stages = [{ at = '0 h', rate = '40 /h' }, { at = '5 h', rate = '150 /h' }, { at = '6 h', rate = '40 /h' }]\n";

/// Returns the result of the first target in the situation at `index` of a plan.
fn first_target(plan: &Json, index: usize) -> &Json {
    &plan["situations"][index]["targets"][0]
}

#[test]
fn test_judges_a_target_as_plan_does_and_an_expectation_over_the_whole_run() {
    let limit = "calls.incoming.answered >= 98 %";
    let dir =
        TestDir::new(&format!("targets = ['{limit}']\n{PEAKED_DAY}[[expect]]\nthat = '{limit}'\n"));
    // By Erlang B, 6 lines answer 97.2 % in the peak and 99.3 % in the day. 8 lines answer 99.7 % in the peak.
    for (lines, verdict, word) in [(6, Verdict::Failed, "missed"), (8, Verdict::Passed, "met")] {
        let options = format!("office.toml --set fax.lines={lines}");
        assert_eq!(dir.test(&options).verdicts(), [Verdict::Passed, verdict], "{lines} lines");
        let plan = dir.faxsim(&format!("plan {options} --json")).json();
        assert_eq!(first_target(&plan, 0)["verdict"], word);
    }
}

#[test]
fn line_that_plan_prints_makes_the_file_a_test_of_its_size() {
    let dir = TestDir::new(PEAKED_DAY);
    dir.test("office.toml").expect_code(4);
    let answer = dir.faxsim("plan office.toml --replications 20").stdout;
    let line = answer.split('`').find(|text| text.starts_with("targets = ")).expect(&answer);
    fs::write(dir.path("office.toml"), format!("{line}\n{PEAKED_DAY}")).unwrap();
    let results = dir.test("").expect_code(1);
    assert_eq!(results.check_with("answered").line, Some(1));
    dir.test("--set fax.lines=12").expect_code(0);
}

#[test]
fn compare_marks_every_alternative_that_misses_a_target() {
    let dir = TestDir::new(&format!("targets = ['calls.incoming.answered >= 98 %']\n{PEAKED_DAY}"));
    let screen =
        dir.faxsim("compare office.toml --policy conventional,patent --replications 100").stdout;
    let most_marks = screen.lines().map(|line| line.matches('✗').count()).max();
    assert_eq!(most_marks, Some(2), "{screen}");
}

#[test]
fn server_that_is_down_misses_a_target_on_blocking() {
    let site =
        "length = '6 h'\nservers.fax.lines = 12\ntraffic = [{ from = 'remote', rate = '60 /h' }]\n";
    let fault = "faults = [{ part = 'fax', at = '2 h', repair-after = '2 h' }]\n";
    for metric in quick_or_full(
        &["calls.busy"][..],
        &["calls.busy", "calls.incoming.busy", "fax.calls.busy", "traffic1.calls.busy"],
    ) {
        let target = format!("targets = ['{metric} < 1 %']\n");
        let dir = TestDir::new(&format!("{target}{site}"));
        let plan = dir
            .run(["plan", "office.toml", "--also", "server down at 2 h for 2 h", "--json"])
            .json();
        assert_eq!([0, 1].map(|index| &first_target(&plan, index)["verdict"]), ["met", "missed"]);
        assert_eq!(first_target(&plan, 1)["metric"], format!("{metric}_or_unanswered"));
        assert_eq!(dir.faxsim("failover office.toml --part fax --for 2h").code, 1);

        let dir =
            TestDir::new(&format!("{target}{site}{fault}expect = [{{ that = '{metric} == 0' }}]"));
        assert_eq!(dir.test("office.toml").verdicts(), [Verdict::Passed, Verdict::Failed]);
        let study = dir.faxsim("compare office.toml --policy conventional --replications 3");
        assert!(study.stdout.contains('✗'), "{study:?}");
    }
}

#[test]
fn outage_without_an_end_gets_the_size_of_one_that_outlasts_the_run() {
    for seed in 0..quick_or_full(1, 6) {
        let rate = [60, 25, 110][seed % 3];
        let read_after = ["5 min", "20 min"][seed / 3];
        let dir = TestDir::new(&format!(
            "length = '4 h'\nservers.fax = {{ count = 2, lines = 12 }}\nload-balancers.main.servers = ['fax']\n\
             clients.office = {{ server = ['fax1', 'fax2'], number = 'main', read-after = '{read_after}' }}\n\
             traffic = [{{ from = 'remote', rate = '{rate} /h' }}]\n"
        ));
        let [endless, long] = ["server down at 1 h", "server down at 1 h for 1 d"].map(|outage| {
            let plan = dir.run(["plan", "office.toml", "--also", outage, "--json"]).json();
            ["verdict", "needed"].map(|field| plan["situations"][1][field].clone())
        });
        assert_eq!(endless[0], "met", "seed {seed}");
        assert!(endless[1]["enough"].is_u64(), "seed {seed}: {endless:?}");
        assert_eq!(endless, long, "seed {seed}");
    }
}
